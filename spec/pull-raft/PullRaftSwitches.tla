--------------------------- MODULE PullRaftSwitches ---------------------------
(**************************************************************************************************)
(* Switches that PullRaft.tla needs for its bug models. They are not part of the protocol. In the *)
(* protocol itself, ReportTerm(t) is t and SourceTermOk is TRUE.                                  *)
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
=============================================================================
