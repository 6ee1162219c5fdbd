-------------------------- MODULE MCWholeSnapshots --------------------------
(***************************************************************************)
(* The mistakes in the models of WholeSnapshots.                           *)
(***************************************************************************)
EXTENDS WholeSnapshots

\* Replaces AfterBase.
NoCommands == <<>>

\* Replaces PreparedAfterLoad.
StillPrepared == prepared

\* Replaces ChunksAfterLoad.
ChunksKept(n) == UNCHANGED <<snapshot, since, prepared>>
=============================================================================
