------------------------------ MODULE TraceRaft ------------------------------
(***************************************************************************)
(* Translates the trace log of a server into steps of Raft, for `lockstep  *)
(* validate`. Each line names an action, which TraceStep takes. The line   *)
(* also lists the changed variables, which must match TraceSeen.           *)
(* docs/reference/trace-logs.md describes the format.                                 *)
(***************************************************************************)
EXTENDS Raft, TLC

CONSTANT
    Header    \* the servers' constants, from the first line of their logs

\* Converts a list to a set, because JSON has no sets.
SetOf(list) == {list[k] : k \in DOMAIN list}

TraceServer == SetOf(Header.Server)
TraceInitVoters == SetOf(Header.InitVoters)
TraceInitLearners == SetOf(Header.InitLearners)
TracePreVote == Header.PreVote
TraceNoOp == Header.NoOp
TraceMaxEntries == Header.MaxEntries
TraceElectable == <<>>

-----------------------------------------------------------------------------
\* Safe steps of real implementations that Raft.tla omits or divides differently

\* A server starts an election, whether after a timeout, a PreVote or TimeoutNow.
Stand(i) == state[i] # "Leader" /\ MayBeNeeded(i) /\ StartElection(i)

\* A server becomes a follower in the same term, because it has lost its quorum (thesis 6.2) or an
\* election.
StepDown(i) ==
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ leaderId' = [leaderId EXCEPT ![i] = Nil]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ StopLeading(i)
    /\ UNCHANGED <<durableVars, commitIndex, machineVars, msgs, historyVars>>

\* A server that follows a leader may refuse a vote even if it has not voted (thesis 4.2.3).
RefuseVote(i, j) ==
    /\ leaderId[i] # Nil
    /\ \E m \in msgs : m.type = "RequestVoteRequest" /\ m.to = i /\ m.candidateId = j /\ m.term <= currentTerm[i]
    /\ Send(VoteResponse("RequestVoteResponse", i, j, FALSE))
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, leaderVars, historyVars>>

\* Leader i sends j the n entries after index prev. This action ignores nextIndex and the size
\* limit, because j runs the consistency check.
SendEntries(i, j, prev, n) ==
    /\ state[i] = "Leader"
    /\ j # i
    /\ matchIndex[i][j] <= prev /\ prev + n <= LastIndex(i)
    /\ Send(AppendEntriesRequest(i, j, prev, SubSeq(log[i], prev - Base(i) + 1, prev - Base(i) + n)))
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, leaderVars, historyVars>>

\* For logs that omit a message's outcome. Server i handles the message of j if Raft can, and
\* otherwise ignores it.
HandleRequest(i, j) ==
    \/ HandleRequestVoteRequest(i, j)
    \/ RefuseVote(i, j)
    \/ HandleAppendEntriesRequest(i, j)
    \/ HandleInstallSnapshotRequest(i, j)

HandleResponse(i, j) ==
    LET Handle ==
            \/ HandleRequestVoteResponse(i, j)
            \/ HandleAppendEntriesResponse(i, j)
            \/ HandleInstallSnapshotResponse(i, j)
    IN  IF ENABLED Handle THEN Handle ELSE UNCHANGED vars

Commit(i) == IF Committable(i) # {} THEN AdvanceCommitIndex(i) ELSE UNCHANGED vars

\* The action that a line names.
RaftStep(i, line) ==
    LET named == line.action IN
    CASE named = "Timeout" -> Timeout(i)
      [] named = "ForgetLeader" -> ForgetLeader(i)
      [] named = "BecomeCandidate" -> BecomeCandidate(i)
      [] named = "UpdateTerm" -> UpdateTerm(i, line.t)
      [] named = "HandleRequestPreVoteRequest" -> HandleRequestPreVoteRequest(i, line.j)
      [] named = "HandleRequestPreVoteResponse" -> HandleRequestPreVoteResponse(i, line.j)
      [] named = "HandleRequestVoteRequest" -> HandleRequestVoteRequest(i, line.j)
      [] named = "HandleRequestVoteResponse" -> HandleRequestVoteResponse(i, line.j)
      [] named = "BecomeLeader" -> BecomeLeader(i)
      [] named = "ClientRequest" -> ClientRequest(i, line.v)
      [] named = "AppendEntries" -> AppendEntries(i, line.j)
      [] named = "HandleAppendEntriesRequest" -> HandleAppendEntriesRequest(i, line.j)
      [] named = "HandleAppendEntriesResponse" -> HandleAppendEntriesResponse(i, line.j)
      [] named = "AdvanceCommitIndex" -> AdvanceCommitIndex(i)
      [] named = "Apply" -> Apply(i)
      [] named = "ClientRead" -> ClientRead(i, line.r)
      [] named = "StartReadRound" -> StartReadRound(i)
      [] named = "AnswerReads" -> AnswerReads(i)
      [] named = "TakeSnapshot" -> TakeSnapshot(i)
      [] named = "InstallSnapshot" -> InstallSnapshot(i, line.j)
      [] named = "HandleInstallSnapshotRequest" -> HandleInstallSnapshotRequest(i, line.j)
      [] named = "HandleInstallSnapshotResponse" -> HandleInstallSnapshotResponse(i, line.j)
      [] named = "AddLearner" -> AddLearner(i, line.j)
      [] named = "ForgetProgress" -> ForgetProgress(i, line.j)
      [] named = "AddServer" -> AddServer(i, line.j)
      [] named = "RemoveServer" -> RemoveServer(i, line.j)
      [] named = "ChangeVoters" -> ChangeVoters(i, SetOf(line.voters))
      [] named = "LeaveJoint" -> LeaveJoint(i)
      [] named = "LoseQuorum" -> LoseQuorum(i, SetOf(line.heard))
      [] named = "Retire" -> Retire(i)
      [] named = "TransferLeadership" -> TransferLeadership(i, line.j)
      [] named = "SendTimeoutNow" -> SendTimeoutNow(i, line.j)
      [] named = "AbortTransfer" -> AbortTransfer(i)
      [] named = "HandleTimeoutNowRequest" -> HandleTimeoutNowRequest(i, line.j)
      [] named = "Restart" -> Restart(i)
      [] named = "Nothing" -> UNCHANGED vars
      [] named = "Stand" -> Stand(i)
      [] named = "StepDown" -> StepDown(i)
      [] named = "SendEntries" -> SendEntries(i, line.j, line.prev, line.n)
      [] named = "HandleRequest" -> HandleRequest(i, line.j)
      [] named = "HandleResponse" -> HandleResponse(i, line.j)
      [] named = "Commit" -> Commit(i)

\* Modules for other implementations replace this definition.
TraceStep(i, line) == RaftStep(i, line)

\* The variables that a line sets before its step. msgs contains only the line's message. State
\* machines are left out, because they would contain every command and no action reads them. `asked`
\* contains only the line's read, because reads are unbounded.
RaftGiven(line) ==
    [msgs |-> IF "m" \in DOMAIN line THEN {line.m} ELSE {},
     machine |-> [j \in Server |-> <<>>],
     asked |-> IF "r" \in DOMAIN line THEN line.r :> -1 ELSE <<>>]

TraceGiven(line) == RaftGiven(line)

\* The messages that a step adds to the given message.
TraceSent == msgs

\* A leader sends its entries while it writes them to its own disk (RaftOnDisk!AppendEntries).
TraceLeavesEarly(m) == m.type = "AppendEntriesRequest"

\* The number of elements that were cut from `committed`. The prefix that all snapshots cover is cut
\* now and then, because no server commits it again. One marker replaces the prefix, and stores its
\* last index in the field term.
Missing == IF committed # <<>> /\ committed[1].entry.type = "cut" THEN committed[1].term - 1 ELSE 0

\* The part of the history that the servers in S can still need.
TraceKept(S) ==
    LET cut == IF S = {} THEN 0 ELSE CHOOSE n \in {Base(j) : j \in S} : \A j \in S : n <= Base(j)
    IN  [elections |-> {e \in elections : \E j \in S : currentTerm[j] <= e.term},
         committed |-> IF cut <= Missing + 1
                       THEN committed
                       ELSE <<[entry |-> [type |-> "cut"], term |-> cut]>>
                            \o SubSeq(committed, cut + 1 - Missing, Len(committed))]

\* The state of server i as a log shows it.
RaftSeen(i) ==
    [currentTerm |-> currentTerm[i],
     votedFor |-> votedFor[i],
     base |-> Base(i),
     lastIndex |-> LastIndex(i),
     lastTerm |-> LastTerm(i),
     log |-> log[i],
     state |-> state[i],
     leaderId |-> leaderId[i],
     votesGranted |-> votesGranted[i],
     commitIndex |-> commitIndex[i],
     lastApplied |-> lastApplied[i],
     nextIndex |-> nextIndex[i],
     matchIndex |-> matchIndex[i],
     transferee |-> transferee[i],
     reading |-> reading[i]]

TraceSeen(i) == RaftSeen(i)

\* The properties of Figure 3, checked at each step of server i without the bounds of a model.
TraceProperties(i) ==
    [ElectionSafety |->
        state[i] # "Leader" /\ state'[i] = "Leader" =>
            \A e \in elections : e.term = currentTerm'[i] => e.leader = i,
     StateMachineSafety |->
        \A k \in Max2(commitIndex[i], Base(i)') + 1 .. commitIndex'[i] :
            /\ k - Missing <= Len(committed')
            /\ committed'[k - Missing].entry = EntryAt(i, k)'
            /\ k - Missing <= Len(committed) => committed'[k - Missing] = committed[k - Missing]]

-----------------------------------------------------------------------------
\* Definitions that the configuration replaces

\* A real server may run for election in any term.
TraceMayStand(i) == TRUE

\* Faster equivalents of Committable and CommittedBy, which skip the entries that i has committed.
TraceCommittable(i) ==
    {n \in Max2(commitIndex[i], Base(i)) + 1 .. LastIndex(i) :
        TermAt(i, n) = currentTerm[i] /\ Decides(Agree(i, n), Config(i))}

TraceCommittedBy(i, n) ==
    LET known == Max2(commitIndex[i], Base(i))
        from == known - Missing
        CommitOf(k, entry) ==
            IF from + k <= Len(committed) /\ committed[from + k].entry = entry
            THEN committed[from + k]
            ELSE [entry |-> entry, term |-> currentTerm[i]]
    IN  SubSeq(committed, 1, from)
        \o MapSeq(CommitOf, SubSeq(log[i], known - Base(i) + 1, n - Base(i)))
        \o SubSeq(committed, n + 1 - Missing, Len(committed))

\* The configuration requires a next-state relation, although the logs determine each step.
TraceNext == UNCHANGED vars
=============================================================================
