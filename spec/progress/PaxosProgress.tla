---------------------------- MODULE PaxosProgress ---------------------------
(***************************************************************************)
(* Once faults stop, Paxos chooses a value, and every learner learns it.   *)
(* The processes take only the actions of Paxos.tla. This module adds when *)
(* they take them. Paxos has no lasting leader, so proposers take turns    *)
(* until all learners know the value.                                      *)
(***************************************************************************)
EXTENDS Paxos, Synchrony

allVars == <<vars, timingVars>>

AllHaveLearned == \A l \in Learner : learned[l] # None

\* The proposers that will try again.
Retrying == IF AllHaveLearned THEN {} ELSE Proposer \cap up

\* The steps that i takes without waiting for a timer.
Reaction(i) ==
    \/ i \in Proposer /\ \E v \in Value : Phase2a(i, v)
    \/ \E m \in msgs :
        CASE m.type = "1a" -> i \in Acceptor /\ Phase1b(i, m.bal)
          [] m.type = "1b" -> i \in Proposer /\ ReceivePromise(i, m.acc, m.bal)
          [] m.type = "2a" -> i \in Acceptor /\ Phase2b(i, m.bal, m.val)
          [] m.type = "2b" -> i \in Learner /\ Learn(i, m.bal, m.val)

React == (\E i \in up : Reaction(i)) /\ UNCHANGED timingVars

\* True if no message or pending step would change anything.
Settled == ~ENABLED (React /\ vars' # vars)

\* After the faults, timers are slower than messages.
TimerMayFire == IF stable THEN msgs = {} /\ Settled ELSE MayFail(msgs)

\* Empties the network. During the faults, this loses messages. Afterwards, it only removes messages
\* that have had their effect.
ClearNetwork ==
    /\ msgs # {}
    /\ stable => Settled
    /\ msgs' = {}
    /\ EndRound(Retrying)
    /\ UNCHANGED <<proposerVars, acceptorVars, learned>>

\* The faults stop, and a quorum, at least one proposer and the learners stay up.
StopFaults ==
    /\ MayFail(msgs)
    /\ \E Q \in Quorum, P \in SUBSET Proposer : P # {} /\ Stabilize(Q \cup P \cup Learner)
    /\ UNCHANGED vars

\* A restart, or a new ballot at any time.
Fault ==
    /\ MayFail(msgs)
    /\ \/ \E p \in Proposer : RestartProposer(p) \/ \E b \in 1 .. FaultyTerms : Phase1a(p, b)
       \/ \E a \in Acceptor : RestartAcceptor(a)
       \/ \E l \in Learner : RestartLearner(l)
    /\ UNCHANGED timingVars

Unused(p) == {b \in Ballot : Owner[b] = p /\ b > bal[p]}

\* A proposer starts its next ballot. It does not know which ballots the acceptors have seen.
Retry ==
    /\ TimerMayFire
    /\ \E p \in Proposer : \E b \in Unused(p) :
        /\ \A c \in Unused(p) : b <= c
        /\ TakeTurn(p, Retrying)
        /\ Phase1a(p, b)

ProgressNext ==
    \/ React \/ ClearNetwork \/ Fault \/ StopFaults
    \/ Retry

\* Retry needs only weak fairness, because no other timer sends messages.
ProgressSpec ==
    /\ Init /\ TimingInit(Proposer \cup Acceptor \cup Learner)
    /\ [][ProgressNext]_allVars
    /\ WF_allVars(React \/ ClearNetwork)
    /\ WF_allVars(Retry)

-----------------------------------------------------------------------------

\* A quorum accepts a value at one ballot. ClearNetwork later removes the messages that show it.
ValueIsChosen == (<>stable) => <>(chosen # {})

\* Every learner knows the value.
EveryoneLearns == <>[](stable => AllHaveLearned)
=============================================================================
