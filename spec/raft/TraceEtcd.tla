------------------------------ MODULE TraceEtcd ------------------------------
(***************************************************************************)
(* The logs of etcd-io/raft, in terms of Raft: EtcdSteps has the steps     *)
(* that an event is.  docs/other-logs.md explains how to write such a      *)
(* module, and what this one does not notice.                              *)
(***************************************************************************)
EXTENDS TraceRaft

VARIABLES
    received,    \* received[i]: the request that i has not yet responded to, if there is one
    conf,        \* conf[i]: the voters that i has applied, and those before them that still have a say, which the next event tells
    disk         \* disk[i]: what i has given to its disk

EtcdInit ==
    /\ Init
    /\ received = [i \in Server |-> {}]
    /\ conf = [i \in Server |-> <<{}, {}>>]
    /\ disk = [i \in Server |-> [currentTerm |-> 0, votedFor |-> Nil, log |-> <<>>, commitIndex |-> 0]]

\* An entry holds what it changes of the configuration. No event says it where a cluster begins, and where a joint configuration ends.
Unknown == <<[nid |-> "", action |-> "unknown"]>>
EndOfJoint == <<[nid |-> "", action |-> "leave"]>>

-----------------------------------------------------------------------------
\* What a log shows.

EtcdSeen(i) ==
    [term |-> currentTerm[i], vote |-> votedFor[i], commit |-> commitIndex[i],
     role |-> "State" \o state[i], log |-> LastIndex(i), conf |-> conf[i]]

\* The round of reads tells heartbeats, and the responses to them, from other requests.
HeartbeatRound == 1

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
\* The steps of server i that event e is.

EtcdSteps(i, e) ==
    LET named == e.name
        shown == e.state @@ [role |-> e.role, log |-> e.log, conf |-> e.conf]
        \* An event shows the server as it is after its step, or as it was before.
        After(step) == <<[seen |-> shown] @@ step>>
        Before(step) == <<[action |-> "Nothing", seen |-> shown], step>>
        isStarting == e.state.term = 0 /\ currentTerm[i] > 0
    IN  CASE named = "InitState" ->
                IF disk[i].log = <<>> THEN After([action |-> "Load", n |-> e.log]) ELSE <<[action |-> "Restart", seen |-> [log |-> e.log]]>>
          [] named = "BecomeFollower" ->
                After(IF e.state.term > currentTerm[i] THEN [action |-> "UpdateTerm", t |-> e.state.term] ELSE [action |-> "StepDown"])
          [] named = "BecomeCandidate" -> After([action |-> "Stand"])
          [] named = "BecomeLeader" -> After([action |-> "BecomeLeader"])
          [] named = "Replicate" -> Before([action |-> "ClientRequest", v |-> <<>>])
          [] named = "ChangeConf" -> Before([action |-> "ClientRequest", v |-> e.prop.cc.changes])
          [] named = "Commit" -> After([action |-> "Commit"])
          [] named = "Ready" -> After([action |-> "Store"])
          [] named = "ApplyConfChange" ->
                <<[action |-> "Load", n |-> e.log],
                  [action |-> "Nothing", seen |-> IF isStarting THEN [log |-> e.log] ELSE shown],
                  [action |-> "ApplyConf", voters |-> IF "newconf" \in DOMAIN e.prop.cc THEN e.prop.cc.newconf ELSE <<>>]>>
          [] named = "SendRequestVoteRequest" -> After([action |-> "Nothing", m |-> e.msg])
          [] named = "SendAppendEntriesRequest" ->
                After([j |-> e.msg.to, sent |-> e.msg] @@
                      CASE e.msg.type = "MsgApp" -> [action |-> "SendEntries", prev |-> e.msg.index, n |-> e.msg.entries]
                        [] e.msg.type = "MsgHeartbeat" -> [action |-> "SendHeartbeat"]
                        [] e.msg.type = "MsgSnap" -> [action |-> "SendSnapshot", n |-> e.msg.entries])
          [] named = "SendRequestVoteResponse" ->
                Before([action |-> IF e.msg.to = i THEN "VoteForItself" ELSE "HandleRequest", j |-> e.msg.to, sent |-> e.msg])
          [] named = "SendAppendEntriesResponse" ->
                (IF e.msg.to = i /\ e.log > LastIndex(i) THEN <<[action |-> "ClientRequest", v |-> EndOfJoint]>> ELSE <<>>)
                \o After([action |-> IF e.msg.to = i THEN "AcknowledgeItself" ELSE "HandleRequest", j |-> e.msg.to, sent |-> e.msg])
          [] named \in {"ReceiveRequestVoteRequest", "ReceiveAppendEntriesRequest"} -> Before([action |-> "Receive", m |-> e.msg])
          [] named \in {"ReceiveRequestVoteResponse", "ReceiveAppendEntriesResponse"} ->
                Before([action |-> IF e.msg.term > currentTerm[i] THEN "Receive" ELSE "HandleResponse", j |-> e.msg.from, m |-> e.msg])

TraceEventName(x) == x.event.name

TraceNames(x) ==
    IF "event" \notin DOMAIN x THEN {}
    ELSE {x.event.nid} \cup SetOf(x.event.conf[1]) \cup SetOf(x.event.conf[2])
         \cup IF "msg" \in DOMAIN x.event THEN {x.event.msg.to} ELSE {}

TraceLines(x) ==
    IF "event" \notin DOMAIN x THEN <<>>
    ELSE LET i == x.event.nid
             asks == IF x.event.role = "StatePreCandidate" /\ state[i] # "PreCandidate" THEN <<[action |-> "Timeout"]>> ELSE <<>>
             Of(k, step) == [process |-> i] @@ step @@ IF Len(conf[i]) = 1 THEN [outgoing |-> x.event.conf[2]] ELSE <<>>
         IN  MapSeq(Of, asks \o EtcdSteps(i, x.event))

-----------------------------------------------------------------------------
\* What Raft does in another way.

\* A configuration holds once it is applied. In a joint one the outgoing voters have a say, too.
EtcdConfig(i) ==
    IF conf[i][2] = {} THEN [voters |-> conf[i][1], learners |-> {}]
    ELSE [voters |-> conf[i][1], learners |-> {}, outgoing |-> conf[i][2]]

\* A leader has an entry once its own disk has it.
EtcdAgree(i, n) == {j \in Server : matchIndex[i][j] >= n}

\* Who lacks the entry before the new ones names the last of its own that the leader may have: it has no later term.
EtcdResponse(i, j, success, prev, match, round) ==
    LET request == CHOOSE m \in msgs : TRUE
        isRefusal == ~success /\ request.term = currentTerm[i]
        shared == {n \in Max2(Base(i), 1) .. Min2(prev, LastIndex(i)) : TermAt(i, n) <= request.prevLogTerm}
        last == IF isRefusal THEN Max({0} \cup shared) ELSE match
    IN  [type |-> "AppendEntriesResponse", to |-> j, term |-> currentTerm[i], from |-> i, success |-> success, isRefusal |-> isRefusal,
         prevLogIndex |-> prev, matchIndex |-> last, matchTerm |-> IF isRefusal /\ last > 0 THEN TermAt(i, last) ELSE 0, round |-> round]

\* Who gets a snapshot tells all that it has committed.
EtcdSnapshotResponse(i, j, match) ==
    [type |-> "InstallSnapshotResponse", to |-> j, term |-> currentTerm[i], from |-> i, matchIndex |-> Max2(match, commitIndex[i])]

\* A request that begins before what i has committed is to it one without entries, which begins there. A heartbeat has no term to compare.
AsReceived(i, m) ==
    [isReceived |-> TRUE] @@
    IF m.type # "AppendEntriesRequest" THEN m
    ELSE IF m.round = HeartbeatRound
    THEN [m EXCEPT !.prevLogTerm = IF m.prevLogIndex \in Base(i) .. LastIndex(i) THEN TermAt(i, m.prevLogIndex) ELSE 0]
    ELSE IF m.prevLogIndex < commitIndex[i]
    THEN [m EXCEPT !.prevLogIndex = commitIndex[i], !.prevLogTerm = TermAt(i, commitIndex[i]), !.entries = <<>>]
    ELSE m

EtcdGiven(line) ==
    LET i == line.process
        \* Not all messages are in the logs: there are terms of which another server knows. The first one of a cluster begins without a message.
        isKnown == (line.t = 1 /\ log[i] = <<>>) \/ \E j \in Server : currentTerm[j] >= line.t
        isSilent == line.action = "UpdateTerm" /\ isKnown /\ \A m \in received[i] : m.term # line.t
    IN  [msgs |-> IF "m" \in DOMAIN line THEN {line.m.raft}
                  ELSE IF isSilent THEN {[isReceived |-> TRUE, type |-> "", to |-> i, term |-> line.t]} ELSE received[i],
         machine |-> [j \in Server |-> <<>>],
         asked |-> <<>>,
         conf |-> [conf EXCEPT ![i] = IF Len(@) = 1 THEN Append(@, SetOf(line.outgoing)) ELSE @],
         \* What is committed is on the disk, too.
         commitIndex |-> [commitIndex EXCEPT ![i] = Max2(@, disk[i].commitIndex)]]
        @@ IF line.action # "Restart" THEN <<>>
           ELSE [currentTerm |-> [currentTerm EXCEPT ![i] = disk[i].currentTerm],
                 votedFor |-> [votedFor EXCEPT ![i] = disk[i].votedFor],
                 log |-> [log EXCEPT ![i] = disk[i].log]]

-----------------------------------------------------------------------------
\* Steps that Raft does not have in this form.

\* What there is before anything has happened: n entries of term 1, which are committed.
Begin(i, n) ==
    LET entries == [k \in 1 .. n |-> ValueEntry(1, Unknown)]
        CommitOf(k, entry) == [entry |-> entry, term |-> 1]
    IN  /\ log' = [log EXCEPT ![i] = entries]
        /\ commitIndex' = [commitIndex EXCEPT ![i] = n]
        /\ lastApplied' = [lastApplied EXCEPT ![i] = n]
        /\ committed' = IF committed = <<>> THEN MapSeq(CommitOf, entries) ELSE committed
        /\ UNCHANGED <<currentTerm, votedFor, snapshot, electionVars, machine, leaderVars, msgs, elections, asked>>

\* Is a snapshot about to take the place of i's log?
IsRestoring(i) == \E m \in received[i] : m.type = "InstallSnapshotRequest" /\ m.lastIncludedIndex > commitIndex[i]

\* A leader tells j how much is committed of what it is known to hold.
Heartbeat(i, j) ==
    LET known == Min2(matchIndex[i][j], commitIndex[i])
    IN  [AppendEntriesRequest(i, j, LastIndex(i), <<>>) EXCEPT !.prevLogIndex = known, !.leaderCommit = known, !.round = HeartbeatRound]

\* Snapshots are taken, and entries thrown away, without an event.
SnapshotOf(i, j, n) ==
    [type |-> "InstallSnapshotRequest", to |-> j, term |-> currentTerm[i], leaderId |-> i,
     lastIncludedIndex |-> n, lastIncludedTerm |-> TermAt(i, n), data |-> [config |-> <<>>, machine |-> <<>>]]

\* A message is sent, and nothing else changes.
Says(m) == UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, leaderVars, historyVars>> /\ Send(m)

\* The next change of the configuration is applied, which makes these the voters.
ApplyConf(i, voters) ==
    LET changes == {n \in Max2(lastApplied[i], Base(i)) + 1 .. commitIndex[i] : EntryAt(i, n).value # <<>>}
        next == IF changes = {} THEN lastApplied[i] ELSE CHOOSE n \in changes : \A k \in changes : n <= k
        change == IF changes = {} THEN Unknown ELSE EntryAt(i, next).value
        Those(actions) == {change[k].nid : k \in {k \in DOMAIN change : change[k].action \in actions}}
    IN  /\ change = Unknown \/ voters = (conf[i][1] \cup Those({"AddNewServer"})) \ Those({"RemoveServer", "AddLearner"})
        /\ lastApplied' = [lastApplied EXCEPT ![i] = next]
        /\ UNCHANGED <<durableVars, electionVars, commitIndex, machine, leaderVars, msgs, historyVars>>

EtcdStep(i, line) ==
    LET named == line.action IN
    /\ received' = [received EXCEPT ![i] = IF named = "Receive" THEN {AsReceived(i, line.m.raft)} ELSE IF named = "HandleRequest" THEN {} ELSE @]
    /\ conf' = [conf EXCEPT ![i] = IF named = "ApplyConf" THEN <<SetOf(line.voters)>>
                                   ELSE IF named = "Restart" \/ (named = "Load" /\ IsRestoring(i)) THEN <<{}, {}>> ELSE @]
    /\ disk' = IF named # "Store" THEN disk
               ELSE [disk EXCEPT ![i] =
                        [currentTerm |-> currentTerm[i], votedFor |-> votedFor[i], log |-> log[i], commitIndex |-> commitIndex[i]]]
    /\ CASE named = "Load" -> IF IsRestoring(i) THEN \E j \in Server : HandleInstallSnapshotRequest(i, j)
                              ELSE IF LastIndex(i) = 0 /\ line.n > 0 THEN Begin(i, line.n)
                              ELSE UNCHANGED vars
         [] named = "Store" -> UNCHANGED vars
         [] named = "Receive" -> line.m.to = i /\ UNCHANGED vars
         [] named = "ApplyConf" -> ApplyConf(i, SetOf(line.voters))
         [] named = "SendHeartbeat" -> state[i] = "Leader" /\ Says(Heartbeat(i, line.j))
         [] named = "SendSnapshot" -> state[i] = "Leader" /\ line.n <= commitIndex[i] /\ Says(SnapshotOf(i, line.j, line.n))
         [] named = "VoteForItself" -> Says(VoteResponse("RequestVoteResponse", i, i, TRUE))
         [] named = "AcknowledgeItself" -> Says(EtcdResponse(i, i, TRUE, 0, LastIndex(i), 0))
         [] OTHER -> RaftStep(i, line)
=============================================================================
