---------------------------- MODULE TracePullRaft ----------------------------
(***************************************************************************)
(* What the log of a running member says, in terms of PullRaft: as         *)
(* TraceRaft for Raft, which says more about it.                           *)
(***************************************************************************)
EXTENDS PullRaftReconfig, TLC

CONSTANT
    Header    \* the constants of the members, as the first line of their logs has them

\* JSON has lists only.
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
\* Member i restarts. It may have crashed again before it had written that it may have lost something.
TraceRestart(i) ==
    /\ \E hasLost \in {FALSE, MayHaveLost(i)} : SyncCrash(i, hasLost)
    /\ heldBy' = [heldBy EXCEPT ![i] = {}]
    /\ UNCHANGED <<msgs, historyVars, config>>

\* Members of earlier releases number the rounds of each term from 1, and repeat the round of any heartbeat. Their logs stay valid.
EarlierStartReadRound(i) ==
    /\ reading[i].queue # {} /\ reading[i].batch = {}
    /\ reading' = [reading EXCEPT ![i] = [queue |-> {}, batch |-> @.queue, round |-> @.round + 1, acks |-> {i}]]
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, msgs, historyVars>>

EarlierHandleHeartbeatRequest(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "HeartbeatRequest" /\ m.to = i /\ m.from = j
        /\ m.term < currentTerm[i] /\ m.round > 0
        /\ LearnByHeartbeat(i, j, m)
        /\ Send(HeartbeatResponse(i, j, m.round))
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, reading, historyVars>>

\* Later releases mark the lines of these two actions, so their logs must follow the current rules.
IsEarlier(line) == "revised" \notin DOMAIN line

\* The action that a line names, for those that have nothing to do with snapshots, nor with who the members are.
PullRaftStep(i, line) ==
    LET named == line.action IN
    CASE named = "UpdateTerm" -> UpdateTerm(i, line.t)
      [] named = "HandleRequestVoteResponse" -> HandleRequestVoteResponse(i, line.j)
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
      [] named = "StartReadRound" -> StartReadRound(i) \/ (IsEarlier(line) /\ EarlierStartReadRound(i))

\* Those that have to do with snapshots.
SyncStep(i, line) ==
    LET named == line.action IN
    CASE named = "TakeSnapshot" -> TakeSnapshot(i)
      [] named = "HandlePullEntriesRequest" -> SyncHandlePullEntriesRequest(i, line.j)
      [] named = "InitialSync" -> InitialSync(i, line.j)

TraceStep(i, line) ==
    LET named == line.action IN
    CASE named = "Timeout" -> ConfigTimeout(i)
      [] named = "BecomeCandidate" -> ConfigBecomeCandidate(i)
      [] named = "HandleRequestVoteRequest" -> ConfigHandleRequestVoteRequest(i, line.j)
      [] named = "BecomePrimary" -> ConfigBecomePrimary(i)
      [] named = "AdvanceCommitPoint" -> ConfigAdvanceCommitPoint(i)
      [] named = "AnswerReads" -> ConfigAnswerReads(i)
      [] named = "StepDown" -> ConfigStepDown(i, line.j)
      [] named = "HandleStepUpRequest" -> ConfigHandleStepUpRequest(i, line.j)
      [] named = "LoseQuorum" -> ConfigLoseQuorum(i, SetOf(line.heard))
      [] named = "Restart" -> TraceRestart(i)
      [] named = "BringConfig" -> BringConfig(i)
      [] named = "Reconfigure" -> Reconfigure(i, [voters |-> SetOf(line.wanted.voters), learners |-> SetOf(line.wanted.learners)])
      [] named = "SendConfig" -> SendConfig(i, line.j)
      [] named = "HandleConfigRequest" -> HandleConfigRequest(i, line.j)
      [] named = "HandleConfigResponse" -> HandleConfigResponse(i, line.j)
      [] named \in {"TakeSnapshot", "HandlePullEntriesRequest", "InitialSync"} -> SyncStep(i, line) /\ UNCHANGED configVars
      [] OTHER -> PullRaftStep(i, line) /\ UNCHANGED <<base, configVars>>

\* Variables that have a value of their own in the step of a line: the message that it shows, and the read that it asks for.
TraceGiven(line) ==
    [msgs |-> IF "m" \in DOMAIN line THEN {line.m} ELSE {},
     asked |-> IF line.action = "ClientRead" THEN line.r :> -1 ELSE <<>>]

\* What was sent in a step, besides what was given.
TraceSent == msgs

\* A primary gives entries to others while it writes them.
TraceLeavesEarly(m) == m.type = "PullEntriesResponse" /\ m.primary

\* What the snapshots of all members in S cover, no step of theirs looks at any more, but for the last entry. One value stands for each of the others,
\* in the logs and in the history alike, so that all of them together take little memory.
Forgotten(s, n) == [k \in 1 .. Min2(n, Len(s)) |-> Nil] \o SubSeq(s, n + 1, Len(s))

TraceKept(S) ==
    LET cut == IF S = {} THEN 0 ELSE (CHOOSE n \in {base[j] : j \in S} : \A j \in S : n <= base[j]) - 1
    IN  IF cut <= 0 THEN <<>> ELSE [log |-> [i \in Server |-> Forgotten(log[i], cut)], committed |-> Forgotten(committed, cut)]

\* What a log shows of member i.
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

\* What is on its disk, as its log shows it after a start.
TraceDisk(i) == [log |-> SubSeq(log[i], base[i] + 1, LastIndex(i))]

\* What must be true of a step of member i.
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
\* What the configuration replaces.

\* Whoever wants to stands: the bounds of a model are none of a running member.
TraceMayStand(i) == TRUE

\* The same as ConfigCommittable and CommittedBy, for a log of thousands of entries: without a look at those that i knows to be committed.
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

\* The configuration needs a next-state relation; the logs say what is next.
TraceNext == UNCHANGED reconfigVars
=============================================================================
