--------------------------- MODULE MCReplicatedLog ---------------------------
(***************************************************************************)
(* Definitions for bounded models of ReplicatedLog, which a .cfg file      *)
(* cannot express.                                                         *)
(***************************************************************************)
EXTENDS ReplicatedLog

CONSTANT MaxLength    \* how long the log of a model gets

\* The entries that one step may choose.
Additions == UNION {[1 .. n -> Value] : n \in 1 .. MaxLength}

\* Replaces Next, which can test a step but cannot generate steps. This generates all steps within
\* the bound. Replaces Next.
NextWithinBound == \E entries \in Additions : Len(chosen) + Len(entries) <= MaxLength /\ Choose(entries)
=============================================================================
