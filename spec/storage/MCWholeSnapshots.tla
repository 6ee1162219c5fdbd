-------------------------- MODULE MCWholeSnapshots --------------------------
(***************************************************************************)
(* The mistakes in the models of WholeSnapshots.                           *)
(***************************************************************************)
EXTENDS WholeSnapshots

\* Replaces AfterBase.
NoCommands == <<>>

\* Replaces PreparedAfterLoad.
StillPrepared == prepared
=============================================================================
