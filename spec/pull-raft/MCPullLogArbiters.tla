-------------------------- MODULE MCPullLogArbiters --------------------------
(***************************************************************************)
(* The bounds for models of PullLogArbiters, and broken operators for its  *)
(* bug models.                                                             *)
(***************************************************************************)
EXTENDS PullLogArbiters, MCPullLogReconfig

\* The members change only after the first term.
ChangesLater == \A i \in Server : config[i].version > 1 => config[i].term > 1

\* A new voter may run for election at once. Replaces MayStandNext.
StandsAtOnce(i, standing) == TRUE

\* The members with data can commit, even if no majority knows the last change. Replaces
\* MayFewCommit.
FewAlwaysCommit(i) == TRUE

\* The same, once a majority has heard of it, though some of them may be in a newer term.
FewCommitWithConfig(i) == ConfigIsHeld(i)

\* The same, once a majority is in the primary's term, though some of them may have an older configuration.
FewCommitWithTerm(i) == TermIsHeld(i)

\* A new primary changes the members before it has committed in its term. Replaces DataIsHeld.
OwnDataIsHeld(i) == \A c \in committed : c.term = currentTerm[i] => IsHeldByData(i, c.index)

\* The vote of an arbiter counts as a copy of the data. Replaces Holders.
ArbitersCount(i, n) ==
    {j \in config[i].members : currentTerm[j] = currentTerm[i] /\ (j \in Arbiter \/ Holds(j, i, n))}

\* Arbiters pull, too. Replaces PullData.
ArbitersPull(i, j) == Pull(i, j) /\ UNCHANGED candidates

\* A member adopts the new members, but not the new candidates. Replaces TakeCandidates.
CandidatesStay(i, j) == TakeConfig(i, j) /\ UNCHANGED candidates

\* A member appends another member's next entry without comparing logs. Replaces PullData.
PullsAnyData(i, j) == i \notin Arbiter /\ PullsAnything(i, j) /\ UNCHANGED candidates
=============================================================================
