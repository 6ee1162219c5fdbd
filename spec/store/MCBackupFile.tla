---------------------------- MODULE MCBackupFile ----------------------------
(***************************************************************************)
(* Mistakes in BackupFile, for its bug models.                             *)
(***************************************************************************)
EXTENDS BackupFile

\* Replaces Matches.
OnlyCounted(lines) == Len(lines) = Len(Checksum)

\* Replaces AfterEnd.
RestIgnored == "ended"

\* Replaces IsComplete.
EndOptional(phase) == phase \in {"rows", "ended"}
=============================================================================
