------------------------------ MODULE TraceEtcd ------------------------------
(***************************************************************************)
(* Translates the logs of etcd-io/raft into steps of RaftApplyTime.        *)
(* EtcdSteps lists the steps of each event.  docs/reference/trace-logs.md explains   *)
(* how to write such a module, and what this one does not notice.          *)
(***************************************************************************)
EXTENDS TraceRaft, RaftApplyTime

VARIABLES
    received,    \* received[i]: a set with the message that i is handling, or the empty set
    disk,        \* disk[i]: the durable state in i's last Ready
    phase,       \* phase[i]: "new", then "starting" or "restarting", then "switching" after each new configuration, else "running"
    positions,   \* positions[i]: the indexes at which i's configuration may be, because a log does not show the applied index
    conf         \* conf[i]: AppliedConfig(i), with the outgoing voters that i's events show

etcdVars == <<received, disk, phase, positions, conf>>

\* etcd starts without voters, and adds them with its first entries.  So InitVoters has no effect.
EtcdNoSnapshot == Snapshot(0, 0, Configuration({}, {}), <<>>)

Durable(i) ==
    [currentTerm |-> currentTerm[i], votedFor |-> votedFor[i], log |-> log[i], snapshot |-> snapshot[i], commitIndex |-> commitIndex[i]]

EtcdInit ==
    /\ Init
    /\ received = [i \in Server |-> {}]
    /\ disk = [i \in Server |-> Durable(i)]
    /\ phase = [i \in Server |-> "new"]
    /\ positions = [i \in Server |-> {0}]
    /\ conf = [i \in Server |-> NoSnapshot.config]

-----------------------------------------------------------------------------
\* The state and the messages as a log shows them

Outgoing(config) == IF IsJoint(config) THEN config.outgoing ELSE {}

EtcdSeen(i) ==
    [term |-> currentTerm[i], vote |-> votedFor[i], commit |-> commitIndex[i],
     role |-> "State" \o state[i], log |-> LastIndex(i), conf |-> <<conf[i].voters, Outgoing(conf[i])>>]

\* The field `round` distinguishes heartbeats and their responses from other messages.
HeartbeatRound == 1

\* Raft's message m with etcd's fields. The field `raft` keeps the original.
EtcdMessage(m) ==
    LET Message(type, from) ==
            [type |-> type, term |-> m.term, from |-> from, to |-> m.to, entries |-> 0, logTerm |-> 0, index |-> 0, commit |-> 0,
             vote |-> "0", reject |-> FALSE, rejectHint |-> 0, raft |-> m]
    IN  CASE m.type = "RequestVoteRequest" ->
                [Message("MsgVote", m.candidateId) EXCEPT !.index = m.lastLogIndex, !.logTerm = m.lastLogTerm]
          [] m.type = "RequestVoteResponse" -> [Message("MsgVoteResp", m.from) EXCEPT !.reject = ~m.voteGranted]
          [] m.type = "AppendEntriesRequest" ->
                IF m.round = HeartbeatRound THEN [Message("MsgHeartbeat", m.leaderId) EXCEPT !.commit = m.leaderCommit]
                ELSE [Message("MsgApp", m.leaderId) EXCEPT
                        !.index = m.prevLogIndex, !.logTerm = m.prevLogTerm, !.entries = Len(m.entries), !.commit = m.leaderCommit]
          [] m.type = "AppendEntriesResponse" ->
                IF m.round = HeartbeatRound THEN Message("MsgHeartbeatResp", m.from)
                ELSE IF m.isRefusal
                THEN [Message("MsgAppResp", m.from) EXCEPT
                        !.index = m.prevLogIndex, !.reject = TRUE, !.rejectHint = m.matchIndex, !.logTerm = m.matchTerm]
                ELSE [Message("MsgAppResp", m.from) EXCEPT !.index = m.matchIndex]
          [] m.type = "InstallSnapshotRequest" -> [Message("MsgSnap", m.leaderId) EXCEPT !.entries = m.lastIncludedIndex]
          [] m.type = "InstallSnapshotResponse" -> [Message("MsgAppResp", m.from) EXCEPT !.index = m.matchIndex]

\* PreVote is not in the logs.
EtcdSent == {EtcdMessage(m) : m \in {m \in msgs : m.type # "RequestPreVoteRequest" /\ "isReceived" \notin DOMAIN m}}

-----------------------------------------------------------------------------
\* The steps of each event

\* The snapshot that i has just received, if it is newer than i's commit index.
NewSnapshots(i) == {m \in received[i] : m.type = "InstallSnapshotRequest" /\ m.term = currentTerm[i] /\ m.lastIncludedIndex > commitIndex[i]}

\* True if leader j can send a snapshot that ends at index n.
HasSnapshot(j, n) == state[j] = "Leader" /\ Base(j) <= n /\ n <= commitIndex[j]

\* etcd logs ApplyConfChange whenever it sets a configuration, and shows the new voters but only the old outgoing voters.
ConfigSteps(i, e, shown) ==
    LET voters == [voters |-> IF "newconf" \in DOMAIN e.prop.cc THEN e.prop.cc.newconf ELSE <<>>]
        loaded == [seen |-> e.state @@ [role |-> e.role, log |-> e.log]] @@ voters
    IN  CASE phase[i] = "starting" -> <<[action |-> "LoadFirstSnapshot", n |-> e.log] @@ loaded>>
          [] phase[i] = "restarting" -> <<[action |-> "LoadConfig", n |-> e.state.commit, seen |-> [log |-> e.log]] @@ voters>>
          [] NewSnapshots(i) # {} -> <<[action |-> "LoadSnapshot"] @@ loaded>>
          [] e.log > LastIndex(i) /\ e.state.commit = e.log /\ currentTerm[i] = 1 /\ Base(i) = 0 ->
                <<[action |-> "Nothing", seen |-> [term |-> e.state.term, vote |-> e.state.vote, role |-> e.role, conf |-> e.conf]],
                  [action |-> "Bootstrap"] @@ voters>>
          [] OTHER -> <<[action |-> "Nothing", seen |-> shown], [action |-> "ApplyChange"] @@ voters>>

EtcdSteps(i, e) ==
    LET named == e.name
        shown == e.state @@ [role |-> e.role, log |-> e.log, conf |-> e.conf]
        \* Some events show the server after their step, and others before it.
        After(step) == <<[seen |-> shown] @@ step>>
        Before(step) == <<[action |-> "Nothing", seen |-> shown], step>>
    IN  CASE named = "InitState" -> <<[action |-> "Start", seen |-> IF phase[i] = "new" THEN <<>> ELSE [log |-> e.log]]>>
          [] named = "BecomeFollower" ->
                After(CASE e.state.term > currentTerm[i] -> [action |-> "UpdateTerm", t |-> e.state.term]
                        [] state[i] = "Leader" -> [action |-> "Resign"]
                        [] OTHER -> [action |-> "StepDown"])
          [] named = "BecomeCandidate" -> After([action |-> "Stand"])
          [] named = "BecomeLeader" -> After([action |-> "BecomeLeader"])
          [] named = "Replicate" -> Before([action |-> "ClientRequest", v |-> <<>>])
          [] named = "ChangeConf" -> Before([action |-> "ProposeChange", changes |-> e.prop.cc.changes])
          [] named = "Commit" -> After([action |-> "CommitEntries"])
          [] named = "Ready" -> After([action |-> "Store"])
          [] named = "ApplyConfChange" -> ConfigSteps(i, e, shown)
          [] named = "SendRequestVoteRequest" -> After([action |-> "Nothing", m |-> e.msg])
          [] named = "SendAppendEntriesRequest" ->
                After([j |-> e.msg.to, sent |-> e.msg] @@
                      CASE e.msg.type = "MsgApp" -> [action |-> "SendEntries", prev |-> e.msg.index, n |-> e.msg.entries]
                        [] e.msg.type = "MsgHeartbeat" -> [action |-> "SendHeartbeat"]
                        [] e.msg.type = "MsgSnap" -> [action |-> "SendSnapshot", n |-> e.msg.entries])
          [] named = "SendRequestVoteResponse" ->
                Before([action |-> IF e.msg.to = i THEN "VoteForItself" ELSE "HandleRequest", j |-> e.msg.to, sent |-> e.msg])
          [] named = "SendAppendEntriesResponse" /\ e.msg.to = i ->
                \* A change that names no server, such as the end of a joint configuration, has no event of its own.
                (IF e.log > LastIndex(i) THEN <<[action |-> "ProposeChange", changes |-> <<>>]>> ELSE <<>>)
                \o After([action |-> "AcknowledgeItself", sent |-> e.msg])
          [] named = "SendAppendEntriesResponse" ->
                (IF NewSnapshots(i) = {} THEN <<>> ELSE <<[action |-> "SkipSnapshot", n |-> e.state.commit]>>)
                \o After([action |-> "HandleRequest", j |-> e.msg.to, sent |-> e.msg])
          [] named \in {"ReceiveRequestVoteRequest", "ReceiveAppendEntriesRequest"} ->
                \* An application may send a leader's snapshot itself, without an event.
                Before(IF e.msg.type = "MsgSnap" /\ e.msg.from \in Server /\ HasSnapshot(e.msg.from, e.msg.entries)
                          /\ e.msg.term = currentTerm[e.msg.from]
                       THEN [action |-> "ReceiveSnapshot", j |-> e.msg.from, n |-> e.msg.entries, sent |-> e.msg]
                       ELSE [action |-> "Receive", m |-> e.msg])
          [] named \in {"ReceiveRequestVoteResponse", "ReceiveAppendEntriesResponse"} ->
                Before([action |-> IF e.msg.term > currentTerm[i] THEN "Receive" ELSE "HandleResponse", j |-> e.msg.from, m |-> e.msg])

TraceEventName(x) == x.event.name

TraceNames(x) ==
    IF "event" \notin DOMAIN x THEN {}
    ELSE {x.event.nid} \cup SetOf(x.event.conf[1]) \cup SetOf(x.event.conf[2])
         \cup IF "msg" \in DOMAIN x.event THEN {x.event.msg.to} ELSE {}

\* An event also reveals two earlier steps: the switch to the outgoing voters of a new configuration, and the start of a PreVote.
TraceLines(x) ==
    IF "event" \notin DOMAIN x THEN <<>>
    ELSE LET e == x.event
             i == e.nid
             switch == IF phase[i] = "switching" /\ e.name # "InitState" THEN <<[action |-> "Switch", outgoing |-> e.conf[2]]>> ELSE <<>>
             timeout == IF e.role = "StatePreCandidate" /\ state[i] # "PreCandidate" THEN <<[action |-> "Timeout"]>> ELSE <<>>
             Of(k, step) == [process |-> i] @@ step
         IN  MapSeq(Of, switch \o timeout \o EtcdSteps(i, e))

-----------------------------------------------------------------------------
\* Definitions that TraceEtcd.cfg replaces

EtcdConfig(i) == conf[i]

EtcdLatestConfig(i) == IF UnappliedChanges(i, LastIndex(i)) = {} THEN conf[i] ELSE ConfigAt(i, LastIndex(i))

\* A leader counts itself only once its own disk has the entry.
EtcdAgree(i, n) == {j \in Server : matchIndex[i][j] >= n}

\* A rejection names the last entry that the leader may share, which is the last one whose term is not higher than prevLogTerm. The
\* response to a heartbeat acknowledges no entry.
EtcdResponse(i, j, success, prev, match, round) ==
    LET request == CHOOSE m \in msgs : TRUE
        isRefusal == ~success /\ request.term = currentTerm[i]
        shared == {n \in Max2(Base(i), 1) .. Min2(prev, LastIndex(i)) : TermAt(i, n) <= request.prevLogTerm}
        last == IF round = HeartbeatRound THEN 0 ELSE IF isRefusal THEN Max({0} \cup shared) ELSE match
    IN  [type |-> "AppendEntriesResponse", to |-> j, term |-> currentTerm[i], from |-> i, success |-> success, isRefusal |-> isRefusal,
         prevLogIndex |-> prev, matchIndex |-> last, matchTerm |-> IF isRefusal /\ last > 0 THEN TermAt(i, last) ELSE 0, round |-> round]

\* The history is kept whole, because a restart may undo the installation of a snapshot.
EtcdKept(S) == [committed |-> committed]

EtcdGiven(line) ==
    LET i == line.process
        \* A term may arrive in a message that is not logged, if some server has reached it. Bootstrap starts term 1 without a message.
        isKnown == (line.t = 1 /\ LastIndex(i) = 0) \/ \E j \in Server : currentTerm[j] >= line.t
        isSilent == line.action = "UpdateTerm" /\ isKnown /\ \A m \in received[i] : m.term # line.t
    IN  [msgs |-> IF "m" \in DOMAIN line THEN {line.m.raft}
                  ELSE IF isSilent THEN {[isReceived |-> TRUE, type |-> "", to |-> i, term |-> line.t]} ELSE received[i]]
        @@ CASE line.action = "Start" ->
                    [currentTerm |-> [currentTerm EXCEPT ![i] = disk[i].currentTerm],
                     votedFor |-> [votedFor EXCEPT ![i] = disk[i].votedFor],
                     log |-> [log EXCEPT ![i] = disk[i].log],
                     snapshot |-> [snapshot EXCEPT ![i] = disk[i].snapshot],
                     commitIndex |-> [commitIndex EXCEPT ![i] = disk[i].commitIndex]]
             \* A leader forgets a removed server, so one that is added again has acknowledged nothing.
             [] line.action = "ApplyChange" ->
                    [matchIndex |-> [matchIndex EXCEPT ![i] = [j \in Server |-> IF j \in Members(i) THEN @[j] ELSE 0]]]
             [] OTHER -> <<>>

-----------------------------------------------------------------------------
\* Messages

\* Sends m and changes nothing else.
Says(m) == UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, leaderVars, historyVars>> /\ Send(m)

\* A heartbeat carries the leader's commit index, but only as far as j has acknowledged entries.
Heartbeat(i, j) ==
    LET known == Min2(matchIndex[i][j], commitIndex[i])
    IN  [AppendEntriesRequest(i, j, LastIndex(i), <<>>) EXCEPT !.prevLogIndex = known, !.leaderCommit = known, !.round = HeartbeatRound]

\* Taking a snapshot has no event, so a snapshot may end at any committed index n.
SnapshotOf(i, j, n) ==
    [InstallSnapshotRequest(i, j) EXCEPT !.lastIncludedIndex = n, !.lastIncludedTerm = TermAt(i, n), !.data.config = ConfigAt(i, n)]

\* Request m as a request without entries, which starts at index n of i's log and commits up to there.
EmptyRequest(i, m, n) ==
    [type |-> "AppendEntriesRequest", to |-> i, term |-> m.term, leaderId |-> m.leaderId, prevLogIndex |-> n, prevLogTerm |-> TermAt(i, n),
     entries |-> <<>>, leaderCommit |-> n, round |-> 0, isReceived |-> TRUE]

\* Server i answers a request from before its commit index with that index. A heartbeat has no prevLogTerm to compare.
AsReceived(i, m) ==
    [isReceived |-> TRUE] @@
    CASE m.type = "AppendEntriesRequest" /\ m.round = HeartbeatRound ->
            [m EXCEPT !.prevLogTerm = IF m.prevLogIndex \in Base(i) .. LastIndex(i) THEN TermAt(i, m.prevLogIndex) ELSE 0]
      [] m.type = "AppendEntriesRequest" /\ m.prevLogIndex < commitIndex[i] -> EmptyRequest(i, m, commitIndex[i])
      [] m.type = "InstallSnapshotRequest" /\ m.lastIncludedIndex <= commitIndex[i] -> EmptyRequest(i, m, commitIndex[i])
      [] OTHER -> m

\* Server i does not install snapshot m, and has commit index n afterwards. If its log contains the snapshot's last entry, it only commits
\* that entry. If it is not a member in the snapshot, it ignores the snapshot.
MaySkip(i, m, n) ==
    \/ n = m.lastIncludedIndex /\ n <= LastIndex(i) /\ TermAt(i, n) = m.lastIncludedTerm
    \/ n = commitIndex[i] /\ i \notin Electors(m.data.config)

\* The steps that change only `received`.
ReceiveStep(i, line) ==
    LET named == line.action
        Receives(m) == received' = [received EXCEPT ![i] = {AsReceived(i, m)}]
    IN  CASE named = "Receive" -> line.m.to = i /\ Receives(line.m.raft) /\ UNCHANGED vars
          [] named = "ReceiveSnapshot" -> Says(SnapshotOf(line.j, i, line.n)) /\ Receives(SnapshotOf(line.j, i, line.n))
          [] named = "SkipSnapshot" ->
                \E m \in NewSnapshots(i) : MaySkip(i, m, line.n) /\ Receives(EmptyRequest(i, m, line.n)) /\ UNCHANGED vars

-----------------------------------------------------------------------------
\* Configurations

\* A log never shows learners, so every other server may be a learner at first.
FirstConfig(voters) == Configuration(voters, Server \ voters)

RECURSIVE Changed(_, _)
Changed(config, changes) ==
    IF changes = <<>> THEN config
    ELSE LET j == Head(changes).nid
             With(S, action) == IF Head(changes).action = action THEN S \cup {j} ELSE S \ {j}
         IN  Changed(Configuration(With(config.voters, "AddNewServer"), With(config.learners, "AddLearner")), Tail(changes))

\* The configuration that results from a list of changes. Several changes are always joint. One change is joint if the application asks
\* for that, which ChangeConf does not show. Such an entry is recorded as a simple change, with the outgoing voters that it may have.
Proposed(old, changes) ==
    LET new == Changed(Configuration(old.voters, old.learners), changes)
    IN  CASE Len(changes) = 0 -> new
          [] Len(changes) = 1 -> new @@ [mayBeOutgoing |-> old.voters]
          [] OTHER -> JointConfiguration(new.voters, new.learners, old.voters)

PossibleOutgoing(config) == {Outgoing(config)} \cup IF "mayBeOutgoing" \in DOMAIN config THEN {config.mayBeOutgoing} ELSE {}

\* Server i has applied its log up to one of the indexes in matchingChanges. The highest one counts until a later event rules it out.
AppliedUpTo(i, matchingChanges) ==
    /\ matchingChanges # {}
    /\ positions' = [positions EXCEPT ![i] = matchingChanges]
    /\ lastApplied' = [lastApplied EXCEPT ![i] = Max(matchingChanges)]
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machine, leaderVars, msgs, historyVars>>

WithVoters(i, indexes, voters) == {n \in indexes : ConfigAt(i, n).voters = voters}

\* The first committed change after index n, as a set with at most one index.
NextChange(i, n) ==
    LET later == {k \in n + 1 .. commitIndex[i] : EntryAt(i, k).type = "config"}
    IN  IF later = {} THEN {} ELSE {CHOOSE k \in later : \A other \in later : k <= other}

\* Server i applies the next committed change. The changes of Bootstrap are applied twice, the second time without effect.
ApplyChange(i, voters) ==
    LET repeated == {n \in positions[i] : "isBootstrap" \in DOMAIN ConfigAt(i, n)}
    IN  AppliedUpTo(i, WithVoters(i, repeated \cup UNION {NextChange(i, n) : n \in positions[i]}, voters))

\* After a restart, i loads the configuration of some committed index. Its storage has discarded the entries up to index n.
LoadConfig(i, n, voters) ==
    LET changes == {Base(i)} \cup UnappliedChanges(i, commitIndex[i])
    IN  AppliedUpTo(i, WithVoters(i, {k \in changes : \A next \in NextChange(i, k) : next > n}, voters))

\* The first event after a new configuration shows its outgoing voters.
Switch(i, outgoing) ==
    /\ AppliedUpTo(i, {n \in positions[i] : outgoing \in PossibleOutgoing(ConfigAt(i, n))})
    /\ LET new == AppliedConfig(i)'
       IN  conf' = [conf EXCEPT ![i] = IF outgoing = {} THEN new ELSE JointConfiguration(new.voters, new.learners, outgoing)]

\* The history contains at least these entries, which exist before the first election.
CommittedAtFirst(entries) ==
    LET CommitOf(k, entry) == [entry |-> entry, term |-> 1]
    IN  committed' = committed \o MapSeq(CommitOf, SubSeq(entries, Len(committed) + 1, Len(entries)))

\* Server i starts for the first time, with empty storage or a snapshot of n entries of term 1.
LoadFirstSnapshot(i, n, voters) ==
    /\ snapshot' = [snapshot EXCEPT ![i] = Snapshot(n, Min2(n, 1), FirstConfig(voters), <<>>)]
    /\ commitIndex' = [commitIndex EXCEPT ![i] = n]
    /\ lastApplied' = [lastApplied EXCEPT ![i] = n]
    /\ CommittedAtFirst([k \in 1 .. n |-> NoOpEntry(1)])
    /\ UNCHANGED <<currentTerm, votedFor, log, electionVars, machine, leaderVars, msgs, elections, asked>>

\* Bootstrap appends, commits and applies one change for each initial voter.
Bootstrap(i, voters) ==
    /\ \A n \in ConfigIndexes(i) : "isBootstrap" \in DOMAIN ConfigAt(i, n)
    /\ Cardinality(voters) = LastIndex(i) + 1
    /\ log' = [log EXCEPT ![i] = Append(@, ConfigEntry(1, FirstConfig(voters) @@ [isBootstrap |-> TRUE]))]
    /\ commitIndex' = [commitIndex EXCEPT ![i] = LastIndex(i) + 1]
    /\ lastApplied' = [lastApplied EXCEPT ![i] = LastIndex(i) + 1]
    /\ CommittedAtFirst(log'[i])
    /\ UNCHANGED <<currentTerm, votedFor, snapshot, electionVars, machine, leaderVars, msgs, elections, asked>>

\* The steps that set a configuration. Switch completes each of them.
ConfigStep(i, line) ==
    LET named == line.action
        voters == SetOf(line.voters)
        IsExact == positions' = [positions EXCEPT ![i] = {lastApplied'[i]}]
    IN  /\ CASE named = "ApplyChange" -> ApplyChange(i, voters)
             [] named = "LoadConfig" -> LoadConfig(i, line.n, voters)
             [] named = "LoadFirstSnapshot" -> LoadFirstSnapshot(i, line.n, voters) /\ IsExact
             [] named = "LoadSnapshot" -> (\E j \in Server : HandleInstallSnapshotRequest(i, j)) /\ IsExact
             [] named = "Bootstrap" -> Bootstrap(i, voters) /\ IsExact
        /\ AppliedConfig(i)'.voters = voters
        /\ conf' = [conf EXCEPT ![i] = AppliedConfig(i)']
        /\ phase' = [phase EXCEPT ![i] = "switching"]
        /\ disk' = IF named = "LoadFirstSnapshot" THEN [disk EXCEPT ![i] = Durable(i)'] ELSE disk
        /\ UNCHANGED received

-----------------------------------------------------------------------------

\* The steps that change only Raft's variables.
ProtocolStep(i, line) ==
    LET named == line.action
        LeadsRecipient == state[i] = "Leader" /\ line.j \in Members(i)
    IN  CASE named = "ProposeChange" -> ProposeChange(i, Proposed(LatestConfig(i), line.changes))
          [] named = "CommitEntries" -> IF Committable(i) # {} THEN CommitEntries(i) ELSE UNCHANGED vars
          \* A log does not show whom a leader has heard from lately, so it may have heard from nobody.
          [] named = "Resign" -> LoseQuorum(i, {}) \/ Retire(i)
          [] named = "SendEntries" -> LeadsRecipient /\ SendEntries(i, line.j, line.prev, line.n)
          [] named = "SendHeartbeat" -> LeadsRecipient /\ Says(Heartbeat(i, line.j))
          [] named = "SendSnapshot" -> LeadsRecipient /\ HasSnapshot(i, line.n) /\ Says(SnapshotOf(i, line.j, line.n))
          [] named = "VoteForItself" -> Says(VoteResponse("RequestVoteResponse", i, i, TRUE))
          [] named = "AcknowledgeItself" -> Says(EtcdResponse(i, i, TRUE, 0, LastIndex(i), 0))
          [] OTHER -> RaftStep(i, line)

EtcdStep(i, line) ==
    LET named == line.action
        IsDone == received' = [received EXCEPT ![i] = {}]
    IN  CASE named \in {"ApplyChange", "LoadConfig", "LoadFirstSnapshot", "LoadSnapshot", "Bootstrap"} -> ConfigStep(i, line)
          [] named \in {"Receive", "ReceiveSnapshot", "SkipSnapshot"} -> ReceiveStep(i, line) /\ UNCHANGED <<disk, phase, positions, conf>>
          [] named = "Switch" ->
                Switch(i, SetOf(line.outgoing)) /\ phase' = [phase EXCEPT ![i] = "running"] /\ UNCHANGED <<received, disk>>
          [] named = "Start" ->
                /\ Restart(i) /\ IsDone
                /\ phase' = [phase EXCEPT ![i] = IF @ = "new" THEN "starting" ELSE "restarting"]
                /\ UNCHANGED <<disk, positions, conf>>
          [] named = "Store" -> disk' = [disk EXCEPT ![i] = Durable(i)] /\ IsDone /\ UNCHANGED <<vars, phase, positions, conf>>
          [] named = "HandleRequest" -> HandleRequest(i, line.j) /\ IsDone /\ UNCHANGED <<disk, phase, positions, conf>>
          \* A candidate has applied every committed change, so only the highest position remains.
          [] named = "Stand" ->
                Stand(i) /\ positions' = [positions EXCEPT ![i] = {lastApplied[i]}] /\ UNCHANGED <<received, disk, phase, conf>>
          [] OTHER -> ProtocolStep(i, line) /\ UNCHANGED etcdVars
=============================================================================
