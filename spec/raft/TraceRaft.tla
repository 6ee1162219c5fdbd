------------------------------ MODULE TraceRaft ------------------------------
(***************************************************************************)
(* What the log of a running server says, in terms of Raft.  `lockstep     *)
(* validate` takes one line after another: a line of server i names an     *)
(* action with its parameters, which is TraceStep, and shows what changed  *)
(* of the server's variables, which has to be as in TraceSeen.             *)
(* docs/trace-log.md says what a log looks like.                           *)
(***************************************************************************)
EXTENDS Raft, TLC

CONSTANT
    Header    \* the constants of the servers, as the first line of their logs has them

\* JSON has lists only.
SetOf(list) == {list[k] : k \in DOMAIN list}

TraceServer == SetOf(Header.Server)
TraceInitVoters == SetOf(Header.InitVoters)
TraceInitLearners == SetOf(Header.InitLearners)
TracePreVote == Header.PreVote
TraceNoOp == Header.NoOp
TraceMaxEntries == Header.MaxEntries
TraceElectable == <<>>

-----------------------------------------------------------------------------
\* What implementations do that Raft.tla leaves out, or does in other portions. Nothing of it can harm.

\* A server stands, whether its timer ran out, others have promised it their votes, or its leader has told it to.
Stand(i) == state[i] # "Leader" /\ MayBeNeeded(i) /\ StartElection(i)

\* Who has heard of no majority for a while (thesis 6.2), or has lost an election, follows, in the same term.
StepDown(i) ==
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ leaderId' = [leaderId EXCEPT ![i] = Nil]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ StopLeading(i)
    /\ UNCHANGED <<durableVars, commitIndex, machineVars, msgs, historyVars>>

\* Who follows a leader may refuse others a vote that it has not given away (thesis 4.2.3).
RefuseVote(i, j) ==
    /\ leaderId[i] # Nil
    /\ \E m \in msgs : m.type = "RequestVoteRequest" /\ m.to = i /\ m.candidateId = j /\ m.term <= currentTerm[i]
    /\ Send(VoteResponse("RequestVoteResponse", i, j, FALSE))
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, leaderVars, historyVars>>

\* Leader i sends j the n entries after index prev. What nextIndex says, and how much fits, is its own affair: j checks.
SendEntries(i, j, prev, n) ==
    /\ state[i] = "Leader"
    /\ j # i
    /\ matchIndex[i][j] <= prev /\ prev + n <= LastIndex(i)
    /\ Send(AppendEntriesRequest(i, j, prev, SubSeq(log[i], prev - Base(i) + 1, prev - Base(i) + n)))
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, leaderVars, historyVars>>

\* For logs that do not say what came of it: i handles the message of j as Raft does, and does nothing where Raft does nothing.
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

\* Modules for the logs of others put something else in its place.
TraceStep(i, line) == RaftStep(i, line)

\* Variables that have a value of their own in the step of a line. Messages: an action takes one that was sent, and it is the one that the
\* line shows. Machines: all commands would be in them, and no action looks at these. Reads: there is no end of their names, so `asked` has the
\* one that is asked for.
RaftGiven(line) ==
    [msgs |-> IF "m" \in DOMAIN line THEN {line.m} ELSE {},
     machine |-> [j \in Server |-> <<>>],
     asked |-> IF "r" \in DOMAIN line THEN line.r :> -1 ELSE <<>>]

TraceGiven(line) == RaftGiven(line)

\* What was sent in a step, besides what was given.
TraceSent == msgs

\* A leader sends its entries while it writes them to its own disk (RaftOnDisk!AppendEntries).
TraceLeavesEarly(m) == m.type = "AppendEntriesRequest"

\* What the snapshots of all servers cover is cut off `committed` now and then: nobody commits it again. One element stands for it, with
\* the index up to which it goes in place of a term. So many elements are missing:
Missing == IF committed # <<>> /\ committed[1].entry.type = "cut" THEN committed[1].term - 1 ELSE 0

\* What the steps of the servers in S can still ask of the history.
TraceKept(S) ==
    LET cut == IF S = {} THEN 0 ELSE CHOOSE n \in {Base(j) : j \in S} : \A j \in S : n <= Base(j)
    IN  [elections |-> {e \in elections : \E j \in S : currentTerm[j] <= e.term},
         committed |-> IF cut <= Missing + 1
                       THEN committed
                       ELSE <<[entry |-> [type |-> "cut"], term |-> cut]>>
                            \o SubSeq(committed, cut + 1 - Missing, Len(committed))]

\* What a log shows of server i.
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

\* What Figure 3 says, of a step of server i: it is checked of the specification, within the bounds of its models; here, within none.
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
\* What the configuration replaces.

\* Whoever wants to stands: the bounds of a model are none of a running server.
TraceMayStand(i) == TRUE

\* The same as Committable and CommittedBy, for a log of thousands of entries: without a look at those that i knows to be committed.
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

\* The configuration needs a next-state relation; the logs say what is next.
TraceNext == UNCHANGED vars
=============================================================================
