------------------------------ MODULE MCRaftLog ------------------------------
(***************************************************************************)
(* Definitions for bounded models of RaftLog, which a .cfg file cannot     *)
(* express.                                                                *)
(***************************************************************************)
EXTENDS RaftLog

CONSTANTS s1, s2, s3    \* the servers of the models, by name
CONSTANT Value          \* the commands that clients ask for

\* Majorities are the quorums that the paper uses.
Majorities == {Q \in SUBSET Server : 2 * Cardinality(Q) > Cardinality(Server)}

\* The entries: a command, and the term of the leader that wrote it.
Entries == [term : 1 .. MaxTerm, value : Value]

-----------------------------------------------------------------------------
\* Enumerates the states that satisfy IndInv, including unreachable states. Each variable comes
\* before the variables that it constrains.

\* All logs within the bounds whose terms never decrease.
LogsOf(n) == {r \in [1 .. n -> Entries] : \A k \in 2 .. n : r[k - 1].term <= r[k].term}
Logs == UNION {LogsOf(n) : n \in 0 .. MaxIndex}

\* All combinations of the three servers' possible values.
Each(S(_)) == {[i \in Server |-> IF i = s1 THEN a ELSE IF i = s2 THEN b ELSE c] : a \in S(s1), b \in S(s2), c \in S(s3)}

LogsNow(i) == {r \in Logs : AreWritten(r, currentTerm[i])}
VotesNow(i) ==
    IF state[i] = "Candidate" THEN {V \in SUBSET Server : i \in V /\ \A j \in V : HasVoted(j, currentTerm[i])} ELSE {{}}
HeldNow(i) ==
    IF state[i] = "Leader"
    THEN {h \in [Server -> 0 .. Len(log[i])] : h[i] = 0 /\ \A j \in Server : h[j] > 0 => currentTerm[j] >= currentTerm[i]}
    ELSE {Nothing}

\* "= TRUE" stops the checker from generating a state once for each quorum that satisfies a
\* conjunct.
IndInit ==
    /\ written \in [1 .. MaxTerm -> Logs]
    /\ \A t \in 1 .. MaxTerm : AreWritten(written[t], t)
    /\ currentTerm \in [Server -> Terms]
    /\ log \in Each(LogsNow)
    /\ state \in [Server -> {"Follower", "Candidate", "Leader"}]
    /\ \A i \in Server : state[i] = "Leader" => currentTerm[i] > 0 /\ log[i] = written[currentTerm[i]]
    /\ ElectionSafety
    /\ voted \in [Server -> BOOLEAN]
    /\ \A i \in Server : IF state[i] = "Follower" THEN voted[i] => currentTerm[i] > 0 ELSE voted[i] /\ currentTerm[i] > 0
    /\ votes \in Each(VotesNow)
    /\ VotesAreFinal = TRUE
    /\ held \in Each(HeldNow)
    /\ committed \in {r \in Logs : AreWritten(r, MaxTerm)}
    /\ CommitsAreKept = TRUE
=============================================================================
