--------------------------- MODULE PullRaftSwitches ---------------------------
(**************************************************************************************************)
(* Switches that PullRaft.tla needs for its bug models. They are not part of the protocol. In the *)
(* protocol itself, ReportTerm(t) is t, SourceTermOk is TRUE, and NextRound(r, t) is r + 1.       *)
(**************************************************************************************************)
EXTENDS Integers

CONSTANTS
    \* @type: Bool;
    PositionTerm,       \* TRUE in the protocol. FALSE omits UpdatePosition's term (SERVER-22136).
    \* @type: Bool;
    SourceTermChecked   \* FALSE in the protocol. TRUE ignores a sync source with an older term.

\* The term that a member in term t puts in UpdatePosition.
ReportTerm(t) == IF PositionTerm THEN t ELSE 0

\* Raft's rule that a member in term t rejects entries from an older term. The rule is safe, but it
\* cannot replace the term in UpdatePosition (PullRaft_SourceTermNotEnough_bug.cfg).
\* @type: (Int, Int) => Bool;
SourceTermOk(sourceTerm, t) == SourceTermChecked => sourceTerm = t

\* BOOLEAN: rounds of reads have different numbers in different terms. No server or model turns this
\* on. Removing it changes a module that the proofs depend on, so tlapm must then check them again.
DistinctRounds == FALSE

\* The number of the round that follows round r in term t.
NextRound(r, t) ==
    LET start == 2^30 + (t % 1024)
    IN  IF DistinctRounds THEN (IF r > start THEN r ELSE start) + 1024 ELSE r + 1

\* An upper bound on the number of a term's n-th round.
MaxRound(n) == IF DistinctRounds THEN 2^30 + 1024 * (n + 1) ELSE n
=============================================================================
