--------------------------- MODULE MCPaxosProgress --------------------------
(***************************************************************************)
(* The constants for models of PaxosProgress, and the broken operators for *)
(* its bug models.                                                         *)
(***************************************************************************)
EXTENDS PaxosProgress, MCPaxos

\* Replaces Proposable. A proposer gives up if the promises report another proposer's value.
OnlyOwnValue(p) == {v \in Input[p] : \A m \in HighestVotes(p) : m.maxVal = v}

\* Replaces Learn. A learner waits for every acceptor.
LearnFromAll(l, b, v) ==
    /\ AcceptedBy(b, v) = Acceptor
    /\ learned' = [learned EXCEPT ![l] = v]
    /\ UNCHANGED <<proposerVars, acceptorVars, msgs>>
=============================================================================
