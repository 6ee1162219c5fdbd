----------------------------- MODULE MCRaftCore -----------------------------
(***************************************************************************)
(* Definitions for bounded models of RaftCore, which a .cfg file cannot    *)
(* express.                                                                *)
(***************************************************************************)
EXTENDS RaftCore

\* Majorities are the quorums that the paper uses.
Majorities == {Q \in SUBSET Server : 2 * Cardinality(Q) > Cardinality(Server)}

\* All logs within the bounds whose terms never decrease.
LogsOf(n) == {r \in [1 .. n -> Entries] : \A k \in 2 .. n : r[k - 1].term <= r[k].term}
Logs == UNION {LogsOf(n) : n \in 0 .. MaxIndex}

\* The inductive invariant for those logs. A model checks it by starting in every state that
\* satisfies it, and finding no other state. Conditions on the logs come first, to prune the
\* enumeration early. "= TRUE" stops the checker from generating a state once for each quorum that
\* satisfies a conjunct.
IndInv ==
    /\ log \in [Server -> Logs]
    /\ LogMatching /\ TermsBeginTogether
    /\ currentTerm \in [Server -> Terms]
    /\ TermsGrow
    /\ state \in [Server -> {"Follower", "Leader"}]
    /\ LeadersAreSafe = TRUE
    /\ committed \in Logs
    /\ CommitsAreSafe = TRUE
=============================================================================
