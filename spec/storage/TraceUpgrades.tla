---------------------------- MODULE TraceUpgrades ----------------------------
(***************************************************************************)
(* Explains the logs in which tests record a rolling upgrade. One log      *)
(* describes all servers. The test is the network, so `msgs` stays empty.  *)
(***************************************************************************)
EXTENDS Upgrades

CONSTANT Header

ItemsOf(list) == {list[n] : n \in DOMAIN list}
TraceReleases == ItemsOf(Header.Releases)

TraceSend(m, isToLeader) ==
    /\ m = Message(m.from, m.to, m.kind, m.format)
    /\ MaySend(m, isToLeader)
    /\ UNCHANGED vars

TraceStep(process, line) ==
    CASE line.action = "Restart" -> UNCHANGED vars
      [] line.action = "Start" -> Start(line.i, line.release)
      [] line.action = "Enable" -> Enable(line.i, ItemsOf(line.members), line.format)
      [] line.action = "Seal" -> Seal(line.i, ItemsOf(line.members))
      [] line.action = "UseChunks" -> UseChunks(line.i, ItemsOf(line.members))
      [] line.action = "AppendEntry" -> AppendEntry(line.i, line.format)
      [] line.action = "Persist" -> Persist(line.i)
      [] line.action = "Send" -> TraceSend(line.message, line.isToLeader)
      [] line.action = "Receive" -> Handle(line.message) /\ UNCHANGED msgs

TraceSeen(process) ==
    [i \in Server |->
        [running |-> node[i].running, enabled |-> node[i].enabled, known |-> node[i].known,
         stored |-> folder[i].enabled]]

TraceProperties(process) ==
    [EntriesAreReadable |-> EntriesAreReadable', SnapshotsAreReadable |-> SnapshotsAreReadable',
     NoFounderIsLeftBehind |-> NoFounderIsLeftBehind']
=============================================================================
