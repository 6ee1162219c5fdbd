---------------------------- MODULE TraceUpgrades ----------------------------
(***************************************************************************)
(* Explains the logs in which tests record a rolling upgrade. One log      *)
(* describes all servers. The test is the network, so `msgs` stays empty.  *)
(***************************************************************************)
EXTENDS OldMembers

CONSTANT Header

ItemsOf(list) == {list[n] : n \in DOMAIN list}
TraceReleases == ItemsOf(Header.Releases)

TraceSend(m, isToLeader) ==
    /\ m = Message(m.from, m.to, m.kind, m.format)
    /\ MaySend(m, isToLeader)
    /\ UNCHANGED vars

TraceWork(line) ==
    CASE line.action = "Restart" -> UNCHANGED vars
      [] line.action = "Enable" -> Enable(line.i, ItemsOf(line.members), line.format)
      [] line.action = "Seal" -> Seal(line.i, ItemsOf(line.members))
      [] line.action = "UseChunks" -> UseChunks(line.i, ItemsOf(line.members))
      [] line.action = "AppendEntry" -> AppendEntry(line.i, line.format)
      [] line.action = "Persist" -> Persist(line.i)
      [] line.action = "Send" -> TraceSend(line.message, line.isToLeader)
      [] line.action = "Change" ->
            line.isRefused = Refuses(line.i, ItemsOf(line.members), line.change) /\ UNCHANGED vars

TraceStep(process, line) ==
    CASE line.action = "Start" -> Start(line.i, line.release) /\ Forget(line.i)
      [] line.action = "Receive" -> Handle(line.message) /\ Hear(line.message) /\ UNCHANGED msgs
      [] line.action = "UseChunks" /\ line.length > MaxWhole -> MoveEarly(line.i, line.length)
      [] OTHER -> TraceWork(line) /\ UNCHANGED <<heard, movedEarly>>

TraceSeen(process) ==
    [i \in Server |->
        [running |-> node[i].running, enabled |-> node[i].enabled, known |-> node[i].known,
         stored |-> folder[i].enabled]]

TraceProperties(process) ==
    [EntriesAreReadable |-> EntriesAreReadable', SnapshotsAreReadable |-> SnapshotsAreReadable',
     NoFounderIsLeftBehind |-> movedEarly' \/ NoFounderIsLeftBehind']
=============================================================================
