-------------------------- MODULE MCConsistentCuts --------------------------
(***************************************************************************)
(* Bounds for ConsistentCuts, and mistakes for its bug models.             *)
(***************************************************************************)
EXTENDS ConsistentCuts

OneGroup == <<3>>
TwoGroups == <<2, 1>>
ThreeGroups == <<1, 1, 1>>
FewRounds == Len(began) <= MaxRounds

\* Replaces Agrees or IsCurrent.
Always(x) == TRUE

\* Replaces IsSkipped.
NeverSkipped(states, n) == FALSE

\* Replaces Answers.
StaleAnswers(r, g) == 0 .. committed[g]
=============================================================================
