------------------------- MODULE TraceWholeSnapshots -------------------------
(***************************************************************************)
(* Explains the logs in which tests record a real server's whole           *)
(* snapshots.                                                              *)
(***************************************************************************)
EXTENDS WholeSnapshots

CONSTANT Header

TraceStep(process, line) ==
    CASE line.action = "Restart" -> UNCHANGED vars
      [] line.action = "Apply" -> Apply(line.n)
      [] line.action = "Prepare" -> Prepare
      [] line.action = "Take" -> Take
      [] line.action = "Load" -> Load(line.base, line.n)
      [] line.action = "MoveToChunks" -> MoveToChunks
      [] line.action = "LoadAfterMove" -> LoadAfterMove(line.n)

TraceSeen(process) == [snapshot |-> snapshot]
TraceProperties(process) == [SnapshotIsExact |-> SnapshotIsExact']
=============================================================================
