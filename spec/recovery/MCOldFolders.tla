---------------------------- MODULE MCOldFolders ----------------------------
(***************************************************************************)
(* The bounds and the mistakes that the models of all protocols share.     *)
(***************************************************************************)
EXTENDS OldFolders

CONSTANTS s1, s2, s3, MaxMessages

Three == <<s1, s2, s3>>

\* The servers that may run for election in each term.
Rivals == <<{s1, s3}>>
ThenThird == <<{s1}, {s3}>>
ThenAnyone == <<{s1}, Everyone>>
ThenFirstAgain == <<{s1}, {s3}, {s1}>>
AnyoneAlways == [t \in 1 .. 8 |-> Everyone]

IsBounded(net) == Cardinality(net \cup blocked) <= MaxMessages

\* An action constraint: all folders are replaced before anything else happens.
RestoresComeFirst == restores < MaxRestores => restores' > restores \/ blocked' # blocked

-----------------------------------------------------------------------------
\* Each bug model replaces one rule with one of these operators.

Always(x) == TRUE
AlwaysFor(x, y) == TRUE
Never(x) == FALSE
Nobody(x) == {}
NobodyFor(x, y) == {}

\* Replaces HasChecked.
QuorumHasChecked(i, views) == 2 * Cardinality(unaware[i]) < Cardinality(Everyone)

\* Replaces HasSurveyed.
QuorumHasAnswered(s) == 2 * Cardinality(Silent(s)) < Cardinality(Everyone)
=============================================================================
