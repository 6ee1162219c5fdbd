------------------------------ MODULE MCSalvage -----------------------------
(***************************************************************************)
(* Mistakes in Salvage, for its bug models.                                *)
(***************************************************************************)
EXTENDS Salvage

\* Replaces End.
OnlyCommitted == commit

\* Replaces AcceptsUnknown.
NeedsSession(k) == FALSE

\* Replaces IsDuplicate.
NoFilter(serial, executed) == FALSE
=============================================================================
