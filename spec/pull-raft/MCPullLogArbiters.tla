-------------------------- MODULE MCPullLogArbiters --------------------------
(***************************************************************************)
(* What a bounded model of PullLogArbiters needs, and the mistakes that    *)
(* people make with arbiters.  Each mistake stands in for an operator in a *)
(* PullLogArbiters_*_bug.cfg model, which must then be violated.           *)
(***************************************************************************)
EXTENDS PullLogArbiters, MCPullLogReconfig

\* The members change only after the first term.
ChangesLater == \A i \in Server : config[i].version > 1 => config[i].term > 1

\* Who gets a vote may stand at once: in place of MayStandNext.
StandsAtOnce(i, standing) == TRUE

\* All that have data commit, whoever has heard of the last change: in place of MayFewCommit.
FewAlwaysCommit(i) == TRUE

\* The same, once a majority has heard of it, though some of them may be in a newer term.
FewCommitWithConfig(i) == ConfigIsHeld(i)

\* The same, once a majority is in the primary's term, though some of them may have an older configuration.
FewCommitWithTerm(i) == TermIsHeld(i)

\* A new primary changes the members before it has committed in its term: in place of DataIsHeld.
OwnDataIsHeld(i) == \A c \in committed : c.term = currentTerm[i] => IsHeldByData(i, c.index)

\* The vote of an arbiter counts as a copy of the data: in place of Holders.
ArbitersCount(i, n) ==
    {j \in config[i].members : currentTerm[j] = currentTerm[i] /\ (j \in Arbiter \/ Holds(j, i, n))}

\* Arbiters pull, too: in place of PullData.
ArbitersPull(i, j) == Pull(i, j) /\ UNCHANGED candidates

\* A member hears who the others are, but not who of them may stand: in place of TakeCandidates.
CandidatesStay(i, j) == TakeConfig(i, j) /\ UNCHANGED candidates

\* A member takes the next entry of anybody, whatever it has before that: in place of PullData.
PullsAnyData(i, j) == i \notin Arbiter /\ PullsAnything(i, j) /\ UNCHANGED candidates
=============================================================================
