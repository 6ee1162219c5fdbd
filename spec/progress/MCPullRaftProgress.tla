------------------------- MODULE MCPullRaftProgress -------------------------
(***************************************************************************)
(* The constants for models of PullRaftProgress, and the broken operators  *)
(* for its bug models.                                                     *)
(***************************************************************************)
EXTENDS PullRaftProgress

CONSTANTS s1, s2, s3

\* During the faults, s1 runs in term 1 and s2 in term 2. Any server may run after the faults.
MayStandInTurn(i) ==
    /\ currentTerm[i] < MaxTerm
    /\ stable \/ i = IF currentTerm[i] = 0 THEN s1 ELSE s2

\* More terms than any behaviour needs.
EnoughTerms == [t \in 1 .. FaultyTerms + 6 |-> Server]

FromAnyone == [i \in Server |-> Server]

\* These two replace IsGoodSource to keep a model small. Members pull only from the primary. During
\* the faults, only s2 pulls, or no member does.
PrimaryForSecond(i, j) == (stable \/ i = s2) /\ j \in Leaders /\ LastTerm(j) = currentTerm[i]
PrimaryOnceStable(i, j) == stable /\ j \in Leaders /\ LastTerm(j) = currentTerm[i]

\* Replaces Grants. A member refuses a candidate whose log equals its own.
GrantsOnlyNewer(i, j, m) ==
    /\ m.term = currentTerm[i]
    /\ m.dryRun \/ votedFor[i] \in {Nil, j}
    /\ Newer(m.position, LastPosition(i))

\* Replaces Reported. The primary does not count itself.
ReportedByOthers(i, n) ==
    {j \in Server : lastPosition[i][j].term = currentTerm[i] /\ lastPosition[i][j].index >= n}

\* Replaces LearnedFrom. A member ignores the commit point in a response without new entries.
LearnedWithEntries(m, entries) ==
    IF Len(entries) > m.index /\ m.commitPoint.term <= LastOf(entries).term
    THEN MinPosition(m.commitPoint, LastOf(entries))
    ELSE NoPosition
=============================================================================
