------------------------ MODULE MCMultiPaxosOnDiskBug -----------------------
(***************************************************************************)
(* A mistake in MultiPaxosOnDisk, for a bug model.                         *)
(***************************************************************************)
EXTENDS MCMultiPaxosOnDisk

\* Replaces WrittenBallot. The proposals are sent before their ballot is on disk.
UnwrittenBallot(i) == maxBal[i] - 1
=============================================================================
