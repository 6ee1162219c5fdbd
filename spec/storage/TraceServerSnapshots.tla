------------------------ MODULE TraceServerSnapshots ------------------------
(***************************************************************************)
(* Explains the logs in which tests record how a real server handles its   *)
(* snapshots. A log describes one server.                                  *)
(***************************************************************************)
EXTENDS ServerSnapshots

CONSTANT Header

NoOffers == <<>>

TraceStep(process, line) ==
    CASE line.action = "Restart" -> UNCHANGED serverVars
      [] line.action = "Crash" -> Crash /\ earlier' = {}
      [] line.action = "Apply" -> Apply /\ UNCHANGED earlier
      [] line.action = "StartRebuild" -> StartRebuild /\ UNCHANGED earlier
      [] line.action = "Persist" -> Persist /\ UNCHANGED earlier
      [] line.action = "Store" -> Store(line.chunk)
      [] line.action = "Delete" -> Delete(line.chunk)
      [] line.action = "AddBatches" -> AddBatches(line.batches)
      [] line.action = "StartOver" -> StartOver
      [] line.action = "UseBase" -> UseBase
      [] line.action = "TakeWith" -> TakeWith(Inlined(line.manifest.batches))
      [] line.action = "TurnTo" -> TurnTo(line.manifest)
      [] line.action = "Enqueue" -> Enqueue
      [] line.action = "HandleWaiting" -> HandleWaiting
      [] line.action = "StartLoad" -> StartLoad
      [] line.action = "EndLoad" -> EndLoad

TraceSeen(process) ==
    [durable |-> durable, held |-> held, commands |-> Len(state), rebuild |-> rebuild,
     files |-> [base |-> files.base, batches |-> files.batches],
     loading |-> loading, incoming |-> incoming, delivered |-> delivered]

TraceProperties(process) ==
    [DurableIsOnDisk |-> DurableIsOnDisk', LoadingIsOnDisk |-> LoadingIsOnDisk',
     SnapshotIsExact |-> held' # held => SnapshotIsExact',
     StateIsExact |-> loading' # loading => StateIsExact']
=============================================================================
