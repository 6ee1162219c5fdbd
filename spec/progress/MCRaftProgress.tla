--------------------------- MODULE MCRaftProgress ---------------------------
(***************************************************************************)
(* The constants for models of RaftProgress, and the broken operators for  *)
(* its bug models.                                                         *)
(***************************************************************************)
EXTENDS RaftProgress

CONSTANTS s1, s2, s3

\* During the faults, s1 runs in term 1 and s2 in term 2. Any server may run after the faults.
MayStandInTurn(i) ==
    /\ currentTerm[i] < MaxTerm
    /\ stable \/ i = IF currentTerm[i] = 0 THEN s1 ELSE s2

\* More terms than any behaviour needs.
EnoughTerms == [t \in 1 .. FaultyTerms + 6 |-> Server]

\* Replaces UpToDate. A server refuses a candidate whose log equals its own.
StrictlyNewer(i, lastLogIndex, lastLogTerm) ==
    \/ lastLogTerm > LastTerm(i)
    \/ lastLogTerm = LastTerm(i) /\ lastLogIndex > LastIndex(i)

\* Replaces IsBehind. An off-by-one error makes every rejection look stale.
NeverBehind(i, j, prev) == prev = nextIndex[i][j]

\* Replaces Lengths. A leader sends no request without entries.
NoHeartbeats(i, j) == {Min2(MaxEntries, LastIndex(i) + 1 - nextIndex[i][j])} \ {0}

\* Replaces TakeTurn. The same server may always time out first.
AnyTurn(i, waiting) == stable /\ i \in waiting /\ UNCHANGED timingVars
=============================================================================
