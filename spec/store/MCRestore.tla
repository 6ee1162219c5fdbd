------------------------------ MODULE MCRestore -----------------------------
(***************************************************************************)
(* Mistakes in Restore, for its bug models.                                *)
(***************************************************************************)
EXTENDS Restore

\* Replaces IsUnchanged.
Unconditional(w) == TRUE

\* Replaces NextAfterFailure.
NoRetry == next + 1

\* Replaces HasWaited.
NoWait == TRUE

\* Replaces DelayedAfterWait.
StillDelayed == delayed
=============================================================================
