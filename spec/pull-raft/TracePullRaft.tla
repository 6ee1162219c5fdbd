---------------------------- MODULE TracePullRaft ----------------------------
(***************************************************************************)
(* Translates the trace log of a member into steps of PullRaft.            *)
(* TraceRaft.tla explains the method.                                      *)
(***************************************************************************)
EXTENDS PullRaftReconfig, TLC

CONSTANT
    Header    \* the members' constants, from the first line of their logs

VARIABLE
    revised   \* TRUE if the line follows the rules for returning members, which releases up to 0.5.0 lack

\* Converts a list to a set, because JSON has no sets.
SetOf(list) == {list[k] : k \in DOMAIN list}

TraceServer == SetOf(Header.Server)
TraceVoter == SetOf(Header.Voter)
TracePositionTerm == Header.PositionTerm
TraceSourceTermChecked == Header.SourceTermChecked
TraceChaining == Header.Chaining
TraceDryRun == Header.DryRun
TraceCursor == Header.Cursor
TraceMaxEntries == Header.MaxEntries
TraceElectable == <<>>
TraceSyncFrom == [i \in TraceServer |-> TraceServer]

-----------------------------------------------------------------------------
\* Member i restarts. It may have crashed again before its new rollbackId was durable.
TraceRestart(i) ==
    /\ \E hasLost \in {FALSE, MayHaveLost(i)} : SyncCrash(i, hasLost)
    /\ heldBy' = [heldBy EXCEPT ![i] = {}]
    /\ UNCHANGED <<msgs, historyVars, config>>

\* In the logs of releases 0.2.1 to 0.5.0, the numbers of rounds begin above 2^30, and end in the term's last ten bits.
EarlierStartReadRound(i) ==
    LET start == 2^30 + (currentTerm[i] % 1024)
        round == (IF reading[i].round > start THEN reading[i].round ELSE start) + 1024
    IN  /\ reading[i].queue # {} /\ reading[i].batch = {}
        /\ reading' = [reading EXCEPT ![i] = [queue |-> {}, batch |-> @.queue, round |-> round, acks |-> {i}]]
        /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, msgs, historyVars>>

\* In the logs of releases up to 0.2.0, a member repeats the round of any heartbeat.
EarlierHandleHeartbeatRequest(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "HeartbeatRequest" /\ m.to = i /\ m.from = j
        /\ m.term < currentTerm[i] /\ m.round > 0
        /\ LearnByHeartbeat(i, j, m)
        /\ Send(HeartbeatResponse(i, j, m.round))
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, reading, historyVars>>

\* In the logs of releases up to 0.5.0, a member gives up its dry run with LoseQuorum.
EarlierLoseQuorum(i) == state[i] = "DryRunCandidate" /\ Resign(i) /\ UNCHANGED <<base, configVars>>

\* Later releases mark the lines of this action, so their logs must follow the current rule.
IsEarlier(line) == "revised" \notin DOMAIN line

\* The action of a line, for actions that involve neither snapshots nor membership.
PullRaftStep(i, line) ==
    LET named == line.action IN
    CASE named = "UpdateTerm" -> UpdateTerm(i, line.t)
      [] named = "HandleRequestVoteResponse" -> HandleRequestVoteResponse(i, line.j)
      [] named = "ReturnToSecondary" -> ReturnToSecondary(i, line.j)
      [] named = "WriteFirstEntry" -> WriteFirstEntry(i)
      [] named = "ClientRequest" -> ClientRequest(i, line.v)
      [] named = "ChooseSyncSource" -> ChooseSyncSource(i, line.j)
      [] named = "PullEntries" -> PullEntries(i)
      [] named = "GetMore" -> GetMore(i)
      [] named = "HandlePullEntriesResponse" -> HandlePullEntriesResponse(i, line.j)
      [] named = "Rollback" -> Rollback(i, line.j)
      [] named = "LeaveSyncSource" -> LeaveSyncSource(i, line.j)
      [] named = "UpdatePosition" -> UpdatePosition(i)
      [] named = "HandleUpdatePositionRequest" -> HandleUpdatePositionRequest(i, line.j)
      [] named = "Heartbeat" -> Heartbeat(i, line.j)
      [] named = "HandleHeartbeatRequest" -> HandleHeartbeatRequest(i, line.j) \/ (IsEarlier(line) /\ EarlierHandleHeartbeatRequest(i, line.j))
      [] named = "HandleHeartbeatResponse" -> HandleHeartbeatResponse(i, line.j)
      [] named = "ClientRead" -> ClientRead(i, line.r)
      [] named = "StartReadRound" -> StartReadRound(i) \/ EarlierStartReadRound(i)

\* The actions that involve snapshots.
SyncStep(i, line) ==
    LET named == line.action IN
    CASE named = "TakeSnapshot" -> TakeSnapshot(i)
      [] named = "HandlePullEntriesRequest" -> SyncHandlePullEntriesRequest(i, line.j)
      [] named = "InitialSync" -> InitialSync(i, line.j)

ConfigStep(i, line) ==
    LET named == line.action IN
    CASE named = "Timeout" -> ConfigTimeout(i)
      [] named = "BecomeCandidate" -> ConfigBecomeCandidate(i)
      [] named = "HandleRequestVoteRequest" -> ConfigHandleRequestVoteRequest(i, line.j)
      [] named = "BecomePrimary" -> ConfigBecomePrimary(i)
      [] named = "AdvanceCommitPoint" -> ConfigAdvanceCommitPoint(i)
      [] named = "AnswerReads" -> ConfigAnswerReads(i)
      [] named = "StepDown" -> ConfigStepDown(i, line.j)
      [] named = "HandleStepUpRequest" -> ConfigHandleStepUpRequest(i, line.j)
      [] named = "LoseQuorum" -> ConfigLoseQuorum(i, SetOf(line.heard)) \/ EarlierLoseQuorum(i)
      [] named = "Restart" -> TraceRestart(i)
      [] named = "BringConfig" -> BringConfig(i)
      [] named = "Reconfigure" -> Reconfigure(i, [voters |-> SetOf(line.wanted.voters), learners |-> SetOf(line.wanted.learners)])
      [] named = "SendConfig" -> SendConfig(i, line.j)
      [] named = "HandleConfigRequest" -> HandleConfigRequest(i, line.j)
      [] named = "HandleConfigResponse" -> HandleConfigResponse(i, line.j)
      [] named \in {"TakeSnapshot", "HandlePullEntriesRequest", "InitialSync"} -> SyncStep(i, line) /\ UNCHANGED configVars
      [] OTHER -> PullRaftStep(i, line) /\ UNCHANGED <<base, configVars>>

TraceStep(i, line) == ConfigStep(i, line) /\ UNCHANGED revised

\* The variables that a line sets before its step: its message, its read and its rules.
TraceGiven(line) ==
    [msgs |-> IF "m" \in DOMAIN line THEN {line.m} ELSE {},
     asked |-> IF line.action = "ClientRead" THEN line.r :> -1 ELSE <<>>,
     revised |-> ~ IsEarlier(line)]

\* The messages that a step adds to the given message.
\* A log omits the entries of a snapshot, so it tells two snapshots of one sender apart by their length.
TraceSent == {IF m.type = "SnapshotResponse" THEN m @@ [base |-> Len(m.entries)] ELSE m : m \in msgs}

\* A primary sends entries while it writes them to disk.
TraceLeavesEarly(m) == m.type = "PullEntriesResponse" /\ m.primary

\* No step reads the entries that the snapshots of all members in S cover, except the last entry. To
\* save memory, one placeholder replaces them in the logs and in the history.
Forgotten(s, n) == [k \in 1 .. Min2(n, Len(s)) |-> Nil] \o SubSeq(s, n + 1, Len(s))

TraceKept(S) ==
    LET cut == IF S = {} THEN 0 ELSE (CHOOSE n \in {base[j] : j \in S} : \A j \in S : n <= base[j]) - 1
    IN  IF cut <= 0 THEN <<>> ELSE [log |-> [i \in Server |-> Forgotten(log[i], cut)], committed |-> Forgotten(committed, cut)]

\* The state of member i as a log shows it.
TraceSeen(i) ==
    [currentTerm |-> currentTerm[i],
     votedFor |-> votedFor[i],
     lastIndex |-> LastIndex(i),
     lastTerm |-> LastTerm(i),
     base |-> base[i],
     rollbackId |-> rollbackId[i],
     config |-> IF config[i] = FirstConfig THEN Nil ELSE config[i],
     heldBy |-> heldBy[i],
     state |-> state[i],
     votesGranted |-> votesGranted[i],
     syncSource |-> syncSource[i],
     cursor |-> cursor[i],
     commitPoint |-> commitPoint[i],
     lastPosition |-> lastPosition[i],
     reading |-> reading[i]]

\* The durable state, as a log shows it after a start.
TraceDisk(i) == [log |-> SubSeq(log[i], base[i] + 1, LastIndex(i))]

\* The properties that are checked at each step of member i.
TraceProperties(i) ==
    [ElectionSafety |->
        state[i] # "Primary" /\ state'[i] = "Primary" =>
            \A e \in elections : e.term = currentTerm'[i] => e.primary = i,
     CommitPointIsCommitted |->
        \A k \in commitPoint[i].index + 1 .. commitPoint'[i].index :
            /\ k <= Len(committed')
            /\ committed'[k].entry = log'[i][k]
            /\ k <= Len(committed) => committed'[k] = committed[k]]

-----------------------------------------------------------------------------
\* Definitions that the configuration replaces

TraceReturningMembers == revised

\* A real member may run for election in any term.
TraceMayStand(i) == TRUE

\* Faster equivalents of ConfigCommittable and CommittedBy, which skip the entries that i has
\* committed.
TraceCommittable(i) ==
    {n \in commitPoint[i].index + 1 .. LastIndex(i) : log[i][n].term = currentTerm[i] /\ IsQuorumOf(i, Reported(i, n))}

TraceCommittedBy(i, n) ==
    LET from == commitPoint[i].index
        CommitOf(k, entry) ==
            IF from + k <= Len(committed) /\ committed[from + k].entry = entry
            THEN committed[from + k]
            ELSE [entry |-> entry, term |-> currentTerm[i]]
    IN  SubSeq(committed, 1, from)
        \o MapSeq(CommitOf, SubSeq(log[i], from + 1, n))
        \o SubSeq(committed, n + 1, Len(committed))

\* The configuration requires a next-state relation, although the logs determine each step.
TraceInit == ReconfigInit /\ revised = FALSE
TraceNext == UNCHANGED <<reconfigVars, revised>>
=============================================================================
