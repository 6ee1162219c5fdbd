---------------------------- MODULE TraceUpgrades ----------------------------
(***************************************************************************)
(* Explains the logs in which tests record a rolling upgrade. One log      *)
(* describes all servers. The test is the network, so `msgs` stays empty.  *)
(***************************************************************************)
EXTENDS Upgrades

CONSTANT Header

ItemsOf(list) == {list[n] : n \in DOMAIN list}
TraceReleases == ItemsOf(Header.Releases)

TraceSend(m) ==
    /\ m = Message(m.from, m.to, m.kind, m.format)
    /\ MaySend(m)
    /\ UNCHANGED vars

TraceStep(process, line) ==
    CASE line.action = "Restart" -> UNCHANGED vars
      [] line.action = "Enable" -> Enable(line.i, ItemsOf(line.members), line.format)
      [] line.action = "AppendEntry" -> AppendEntry(line.i, line.format)
      [] line.action = "Persist" -> Persist(line.i)
      [] line.action = "Send" -> TraceSend(line.message)
      [] line.action = "Receive" -> Handle(line.message) /\ UNCHANGED msgs
      [] line.action = "Start" -> Start(line.i, line.release)

TraceSeen(process) ==
    [i \in Server |->
        [running |-> node[i].running, enabled |-> node[i].enabled, known |-> node[i].known,
         stored |-> folder[i].enabled]]

TraceProperties(process) ==
    [EntriesAreReadable |-> EntriesAreReadable', NoFounderIsLeftBehind |-> NoFounderIsLeftBehind']
=============================================================================
