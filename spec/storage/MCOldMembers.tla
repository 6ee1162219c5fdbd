---------------------------- MODULE MCOldMembers ----------------------------
(***************************************************************************)
(* The bounds and the mistakes in the models of OldMembers.                *)
(***************************************************************************)
EXTENDS OldMembers, MCUpgrades

\* Replace Kind and Format.
SnapshotKinds == {"offer", "report", "other"}
OneFormat == {1}

Never3(a, b, c) == FALSE
=============================================================================
