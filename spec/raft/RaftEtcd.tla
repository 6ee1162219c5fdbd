------------------------------- MODULE RaftEtcd -------------------------------
(***************************************************************************)
(* Raft as go.etcd.io/raft/v3 v3.7.0 implements it, with fixed members and *)
(* without snapshots, reads or leadership transfer.  etcd.md describes how *)
(* the library is compared with this module.                               *)
(*                                                                         *)
(* There are two kinds of action:                                          *)
(*                                                                         *)
(*  - An action whose name starts with Raft is a step of Raft.tla, because *)
(*    one of its conjuncts is an action of that module.  The others        *)
(*    restrict that action or update the two new variables.                *)
(*                                                                         *)
(*  - Every other action is a deviation.  Its guard is true only where     *)
(*    etcd does something that Raft.tla does not.                          *)
(*                                                                         *)
(* etcd also ignores some requests that Raft.tla answers: most requests    *)
(* from an old term and, with CheckQuorum, requests for a vote in a later  *)
(* term while it knows a leader.  That needs no action, because any        *)
(* message may be lost.                                                    *)
(***************************************************************************)
EXTENDS Raft

CONSTANTS
    MaxInflight,   \* how many unacknowledged requests with entries a leader sends to a follower (Config.MaxInflightMsgs)
    Unreachable    \* the servers that the application may report as unreachable

\* The guards of the deviations depend on this state, which Raft.tla lacks.
VARIABLES
    votesRefused,  \* votesRefused[i]: who has refused candidate or pre-candidate i
    flow           \* flow[i][j]: on leader i, the flow control for follower j (tracker.Progress)

etcdVars == <<votesRefused, flow>>

ASSUME EtcdAssumption ==
    /\ NoOp /\ Pipelining
    /\ Read = {} /\ Compacting = {} /\ Transferable = {} /\ MaxConfigs = 0
    /\ MaxInflight \in Nat \ {0} /\ Unreachable \subseteq Server

\* A leader that is probing sends one request and pauses until it gets a reply. Otherwise it pipelines requests, and `inflight` holds
\* the last index of each unacknowledged one. With CheckQuorum, `active` means that the follower has replied since the last check.
Probing == [probing |-> TRUE, paused |-> FALSE, inflight |-> {}, active |-> FALSE]

EtcdInit ==
    /\ Init
    /\ votesRefused = [i \in Server |-> {}]
    /\ flow = [i \in Server |-> [j \in Server |-> Probing]]

\* Server i starts a new role or term.
Reset(i) ==
    /\ votesRefused' = [votesRefused EXCEPT ![i] = {}]
    /\ flow' = [flow EXCEPT ![i] = [j \in Server |-> Probing]]

\* Server i becomes a follower of `leader`, which may be Nil.
Follow(i, leader) ==
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ leaderId' = [leaderId EXCEPT ![i] = leader]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ Reset(i)

\* Sends m and changes nothing else.
OnlySend(m) ==
    /\ Send(m)
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, leaderVars, historyVars, etcdVars>>

\* True if m has this type, and was sent to i in i's current term.
IsCurrent(m, type, i) == m.type = type /\ m.to = i /\ m.term = currentTerm[i]

-----------------------------------------------------------------------------
\* Elections

RaftTimeout(i) == Timeout(i) /\ Reset(i)

RaftUpdateTerm(i, t) == UpdateTerm(i, t) /\ Reset(i)

RaftHandleRequestVoteRequest(i, j) == HandleRequestVoteRequest(i, j) /\ UNCHANGED etcdVars

\* Only the first answer of each server counts.
RaftHandleRequestVoteResponse(i, j) == j \notin votesRefused[i] /\ HandleRequestVoteResponse(i, j) /\ UNCHANGED etcdVars

RaftBecomeLeader(i) == BecomeLeader(i) /\ Reset(i)

\* Deviation: a server that follows a leader refuses a vote that Raft.tla grants.
RefuseVote(i, j) ==
    /\ votedFor[i] = Nil
    /\ leaderId[i] # Nil
    /\ \E m \in msgs :
        /\ IsCurrent(m, "RequestVoteRequest", i) /\ m.candidateId = j
        /\ UpToDate(i, m.lastLogIndex, m.lastLogTerm)
    /\ OnlySend(VoteResponse("RequestVoteResponse", i, j, FALSE))

\* Deviation: a candidate or pre-candidate counts refusals, which Raft.tla ignores.
CountRefusal(i, j) ==
    /\ state[i] \in {"PreCandidate", "Candidate"}
    /\ j \notin votesGranted[i] \cup votesRefused[i]
    /\ \E m \in msgs :
        /\ IsCurrent(m, IF state[i] = "Candidate" THEN "RequestVoteResponse" ELSE "RequestPreVoteResponse", i) /\ m.from = j
        /\ ~m.voteGranted
    /\ votesRefused' = [votesRefused EXCEPT ![i] = @ \cup {j}]
    /\ UNCHANGED <<vars, flow>>

\* Deviation: a candidate or pre-candidate becomes a follower once the servers that have not refused are no majority.
StepDown(i) ==
    /\ state[i] \in {"PreCandidate", "Candidate"}
    /\ ~Decides(Server \ votesRefused[i], Config(i))
    /\ Follow(i, Nil)
    /\ UNCHANGED <<durableVars, commitIndex, machineVars, leaderVars, msgs, historyVars>>

-----------------------------------------------------------------------------
\* PreVote. As in Raft.tla, a request and a granted PreVote carry the pre-candidate's current term. etcd sends that term plus one.

RaftHandleRequestPreVoteRequest(i, j) == HandleRequestPreVoteRequest(i, j) /\ UNCHANGED etcdVars

RaftHandleRequestPreVoteResponse(i, j) == j \notin votesRefused[i] /\ HandleRequestPreVoteResponse(i, j) /\ UNCHANGED etcdVars

RaftBecomeCandidate(i) == BecomeCandidate(i) /\ Reset(i)

PreVoteGranted(i, m) == [VoteResponse("RequestPreVoteResponse", i, m.candidateId, TRUE) EXCEPT !.term = m.term]

\* Deviation: a server answers a pre-candidate of a later term without adopting that term.
AnswerLaterPreVote(i, j) ==
    \E m \in msgs :
        /\ m.type = "RequestPreVoteRequest" /\ m.to = i /\ m.candidateId = j
        /\ m.term > currentTerm[i]
        /\ CheckQuorum => leaderId[i] = Nil
        /\ OnlySend(IF UpToDate(i, m.lastLogIndex, m.lastLogTerm)
                    THEN PreVoteGranted(i, m)
                    ELSE VoteResponse("RequestPreVoteResponse", i, j, FALSE))

\* Deviation: a server grants a PreVote that Raft.tla refuses. Either it knows a leader, which matters to etcd only with CheckQuorum,
\* or it is already in the term that j wants to start and could still vote for j.
GrantPreVote(i, j) ==
    \E m \in msgs :
        /\ m.type = "RequestPreVoteRequest" /\ m.to = i /\ m.candidateId = j
        /\ \/ m.term = currentTerm[i] /\ leaderId[i] # Nil /\ ~CheckQuorum
           \/ m.term = currentTerm[i] - 1 /\ (votedFor[i] = j \/ (votedFor[i] = Nil /\ leaderId[i] = Nil))
        /\ UpToDate(i, m.lastLogIndex, m.lastLogTerm)
        /\ OnlySend(PreVoteGranted(i, m))

\* Deviation: a pre-candidate counts a PreVote that it was granted in the previous term.
CountOldPreVote(i, j) ==
    /\ state[i] = "PreCandidate"
    /\ j \notin votesGranted[i] \cup votesRefused[i]
    /\ \E m \in msgs :
        /\ m.type = "RequestPreVoteResponse" /\ m.to = i /\ m.from = j
        /\ m.term = currentTerm[i] - 1
        /\ m.voteGranted
    /\ votesGranted' = [votesGranted EXCEPT ![i] = @ \cup {j}]
    /\ UNCHANGED <<durableVars, state, leaderId, commitIndex, machineVars, leaderVars, msgs, historyVars, etcdVars>>

\* Deviation: with PreVote or CheckQuorum, a server tells the leader of an old term about the new term by acknowledging index 0.
\* Raft.tla rejects the request.
AnswerOldLeader(i, j) ==
    /\ PreVote \/ CheckQuorum
    /\ \E m \in msgs :
        /\ m.type \in {"AppendEntriesRequest", "HeartbeatRequest"} /\ m.to = i /\ m.leaderId = j
        /\ m.term < currentTerm[i]
    /\ OnlySend(AppendEntriesResponse(i, j, TRUE, 0, 0, 0))

-----------------------------------------------------------------------------
\* A leader sends entries

RaftClientRequest(i, v) == ClientRequest(i, v) /\ UNCHANGED etcdVars

IsFull(inflight) == Cardinality(inflight) = MaxInflight

\* The numbers of entries that leader i may send to j. etcd limits a request in bytes, so it may send fewer than MaxEntries.
EtcdLengths(i, j) ==
    LET unsent == LastIndex(i) + 1 - nextIndex[i][j]
    IN  IF unsent = 0 \/ IsFull(flow[i][j].inflight) THEN {0} ELSE 1 .. Min2(MaxEntries, unsent)

MaySend(i, j) == state[i] = "Leader" /\ j \in Members(i) \ {i} /\ ~flow[i][j].paused

\* Leader i sends n entries to j. This is not an action itself.
SendRequest(i, j, n) ==
    LET next == nextIndex[i][j]
        inflight == flow[i][j].inflight \cup IF n = 0 THEN {} ELSE {next + n - 1}
    IN  /\ Send(AppendEntriesRequest(i, j, next - 1, SubSeq(log[i], next, next + n - 1)))
        /\ IF flow[i][j].probing
           THEN /\ flow' = [flow EXCEPT ![i][j].paused = n > 0]
                /\ UNCHANGED nextIndex
           ELSE /\ flow' = [flow EXCEPT ![i][j].paused = IsFull(inflight), ![i][j].inflight = inflight]
                /\ nextIndex' = [nextIndex EXCEPT ![i][j] = next + n]
        /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, matchIndex, transferee, reading, historyVars, votesRefused>>

RaftAppendEntries(i, j) ==
    /\ MaySend(i, j)
    /\ \E n \in EtcdLengths(i, j) : SendRequest(i, j, n)
    /\ AppendEntries(i, j)

\* Deviation: a leader probes a follower that has acknowledged entries before, so nextIndex stays. Raft.tla keeps pipelining.
ProbeAgain(i, j) ==
    /\ MaySend(i, j)
    /\ flow[i][j].probing /\ IsPipelined(i, j)
    /\ \E n \in EtcdLengths(i, j) \ {0} : SendRequest(i, j, n)

\* Deviation: a leader pipelines to a follower that has only acknowledged index 0. This follows AnswerOldLeader.
PipelineEarly(i, j) ==
    /\ MaySend(i, j)
    /\ ~flow[i][j].probing /\ ~IsPipelined(i, j)
    /\ \E n \in EtcdLengths(i, j) \ {0} : SendRequest(i, j, n)

-----------------------------------------------------------------------------
\* A follower receives entries

\* etcd agrees with Raft.tla only on the requests that it accepts.
RaftHandleAppendEntriesRequest(i, j) ==
    /\ HandleAppendEntriesRequest(i, j)
    /\ \A m \in msgs' \ msgs : m.success
    /\ IF state'[i] = "Follower" THEN Reset(i) ELSE UNCHANGED etcdVars

\* Server i follows j, sends `reply`, and keeps its log.
OnlyReply(i, j, reply) ==
    /\ Follow(i, j)
    /\ Send(reply)
    /\ UNCHANGED <<durableVars, commitIndex, machineVars, leaderVars, historyVars>>

\* Deviation: a follower answers a request that starts before its commit index with that index, and ignores the entries. Raft.tla
\* gives the same answer only if the request ends at the commit index.
AnswerWithCommitIndex(i, j) ==
    /\ \E m \in msgs :
        /\ IsCurrent(m, "AppendEntriesRequest", i) /\ m.leaderId = j
        /\ m.prevLogIndex < commitIndex[i]
        /\ m.prevLogIndex + Len(m.entries) # commitIndex[i]
    /\ OnlyReply(i, j, AppendEntriesResponse(i, j, TRUE, 0, commitIndex[i], 0))

\* The last index up to n at which i's log has a term of at most t. No later entry can match a log that has term t at index n.
LastUpToTerm(i, n, t) == Max({k \in 0 .. Min2(n, LastIndex(i)) : TermAt(i, k) <= t})

\* A rejection with the additional field matchTerm, which is the term of the entry at the hinted index.
Rejection(i, j, prev, hint) ==
    [type |-> "AppendEntriesResponse", to |-> j, term |-> currentTerm[i], from |-> i, success |-> FALSE,
     prevLogIndex |-> prev, matchIndex |-> hint, matchTerm |-> TermAt(i, hint), round |-> 0]

\* Deviation: the hint in a rejection skips all entries whose term is too high, and includes a term.
RejectWithTerm(i, j) ==
    \E m \in msgs :
        /\ IsCurrent(m, "AppendEntriesRequest", i) /\ m.leaderId = j
        /\ m.prevLogIndex >= commitIndex[i]
        /\ ~LogOk(i, m)
        /\ OnlyReply(i, j, Rejection(i, j, m.prevLogIndex, LastUpToTerm(i, m.prevLogIndex, m.prevLogTerm)))

RaftApply(i) == Apply(i) /\ UNCHANGED etcdVars

-----------------------------------------------------------------------------
\* A leader receives replies

\* True if reply m tells leader i nothing new.
IsStale(i, m) ==
    LET match == matchIndex[i][m.from]
    IN  IF flow[i][m.from].probing
        THEN IF m.success THEN m.matchIndex < match ELSE m.prevLogIndex # nextIndex[i][m.from] - 1
        ELSE IF m.success THEN m.matchIndex <= match ELSE m.prevLogIndex <= match

\* nextIndex after reply m, in etcd and in Raft.tla.
EtcdNextIndex(i, m) ==
    LET j == m.from
    IN  IF IsStale(i, m) THEN nextIndex[i][j]
        ELSE IF m.success THEN (IF flow[i][j].probing THEN m.matchIndex + 1 ELSE Max2(nextIndex[i][j], m.matchIndex + 1))
        ELSE IF flow[i][j].probing THEN Max2(LastUpToTerm(i, m.matchIndex, m.matchTerm), matchIndex[i][j]) + 1
        ELSE matchIndex[i][j] + 1

RaftNextIndex(i, m) ==
    LET j == m.from
    IN  IF m.success THEN Max2(nextIndex[i][j], m.matchIndex + 1)
        ELSE IF IsBehind(i, j, m.prevLogIndex) THEN Max2(m.matchIndex, matchIndex[i][j]) + 1
        ELSE nextIndex[i][j]

\* Leader i handles reply m. A success ends probing, and a rejection starts it. This is not an action itself.
ReceiveReply(i, m) ==
    /\ nextIndex' = [nextIndex EXCEPT ![i][m.from] = EtcdNextIndex(i, m)]
    /\ matchIndex' = [matchIndex EXCEPT ![i][m.from] = IF m.success THEN Max2(@, m.matchIndex) ELSE @]
    /\ flow' = [flow EXCEPT ![i][m.from] =
                   IF IsStale(i, m) THEN [@ EXCEPT !.active = CheckQuorum]
                   ELSE [probing |-> ~m.success, paused |-> FALSE, active |-> CheckQuorum,
                         inflight |-> {n \in flow[i][m.from].inflight : m.success /\ n > m.matchIndex}]]
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, transferee, reading, msgs, historyVars, votesRefused>>

IsReply(m, i, j) == IsCurrent(m, "AppendEntriesResponse", i) /\ m.from = j

RaftHandleAppendEntriesResponse(i, j) ==
    /\ state[i] = "Leader"
    /\ \E m \in msgs : IsReply(m, i, j) /\ ~IsStale(i, m) /\ EtcdNextIndex(i, m) = RaftNextIndex(i, m) /\ ReceiveReply(i, m)
    /\ HandleAppendEntriesResponse(i, j)

\* This is a separate action so that `conform` cannot explain a reaction to a stale reply by a newer reply.
RaftHandleStaleResponse(i, j) ==
    /\ state[i] = "Leader"
    /\ \E m \in msgs : IsReply(m, i, j) /\ IsStale(i, m) /\ ReceiveReply(i, m)
    /\ HandleAppendEntriesResponse(i, j)

\* Deviation: after a rejection, a leader goes back to another index than in Raft.tla. When it is probing, it also skips its own
\* entries whose term is too high. When it is pipelining, it ignores the hint and goes back to matchIndex.
BackOff(i, j) ==
    /\ state[i] = "Leader"
    /\ \E m \in msgs : IsReply(m, i, j) /\ ~m.success /\ EtcdNextIndex(i, m) # RaftNextIndex(i, m) /\ ReceiveReply(i, m)

\* Deviation: a success lowers nextIndex. This happens when a leader that has been elected again receives the reply of AnswerOldLeader.
RewindOnSuccess(i, j) ==
    /\ state[i] = "Leader"
    /\ \E m \in msgs : IsReply(m, i, j) /\ m.success /\ EtcdNextIndex(i, m) # RaftNextIndex(i, m) /\ ReceiveReply(i, m)

\* Deviation: the application reports that a message to j was lost, so leader i stops pipelining.
ReportUnreachable(i, j) ==
    /\ j \in Unreachable
    /\ state[i] = "Leader"
    /\ ~flow[i][j].probing
    /\ nextIndex' = [nextIndex EXCEPT ![i][j] = matchIndex[i][j] + 1]
    /\ flow' = [flow EXCEPT ![i][j] = [Probing EXCEPT !.active = flow[i][j].active]]
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, matchIndex, transferee, reading, msgs, historyVars, votesRefused>>

RaftAdvanceCommitIndex(i) == AdvanceCommitIndex(i) /\ UNCHANGED etcdVars

-----------------------------------------------------------------------------
\* Heartbeats, which in Raft.tla are AppendEntries requests without entries

\* A heartbeat has no consistency check, so its commit index covers only entries that j has acknowledged.
HeartbeatCommit(i, j) == Min2(matchIndex[i][j], commitIndex[i])

\* Deviation: a heartbeat is a message of its own.
SendHeartbeat(i, j) ==
    /\ state[i] = "Leader"
    /\ j \in Members(i) \ {i}
    /\ OnlySend([type |-> "HeartbeatRequest", to |-> j, term |-> currentTerm[i], leaderId |-> i, leaderCommit |-> HeartbeatCommit(i, j)])

\* Deviation: a follower adopts the commit index of a heartbeat.
HandleHeartbeatRequest(i, j) ==
    /\ \E m \in msgs :
        /\ IsCurrent(m, "HeartbeatRequest", i) /\ m.leaderId = j
        /\ commitIndex' = [commitIndex EXCEPT ![i] = Max2(@, m.leaderCommit)]
    /\ Follow(i, j)
    /\ Send([type |-> "HeartbeatResponse", to |-> j, term |-> currentTerm[i], from |-> i])
    /\ UNCHANGED <<durableVars, machineVars, leaderVars, historyVars>>

\* Deviation: the reply to a heartbeat ends a pause, so that a leader repeats a request that was lost.
HandleHeartbeatResponse(i, j) ==
    /\ state[i] = "Leader"
    /\ \E m \in msgs : IsCurrent(m, "HeartbeatResponse", i) /\ m.from = j
    /\ flow' = [flow EXCEPT ![i][j].paused = FALSE, ![i][j].active = CheckQuorum]
    /\ UNCHANGED <<vars, votesRefused>>

-----------------------------------------------------------------------------
\* CheckQuorum

Active(i) == {j \in Server : flow[i][j].active}

RaftLoseQuorum(i) == LoseQuorum(i, Active(i)) /\ Reset(i)

\* Deviation: a leader that has heard from a majority starts counting again. Raft.tla does not record whom a leader has heard from.
KeepQuorum(i) ==
    /\ CheckQuorum
    /\ state[i] = "Leader"
    /\ Decides(Active(i) \cup {i}, Config(i))
    /\ flow' = [flow EXCEPT ![i] = [j \in Server |-> [flow[i][j] EXCEPT !.active = FALSE]]]
    /\ UNCHANGED <<vars, votesRefused>>

-----------------------------------------------------------------------------
\* Restarts

RaftRestart(i) == Restart(i) /\ Reset(i)

\* Deviation: a server restarts with commit index n instead of 0. etcd writes the commit index without waiting for the disk, so n may
\* be any earlier value.
RestartWithCommitIndex(i, n) ==
    /\ n \in 1 .. commitIndex[i]
    /\ commitIndex' = [commitIndex EXCEPT ![i] = n]
    /\ lastApplied' = [lastApplied EXCEPT ![i] = 0]
    /\ machine' = [machine EXCEPT ![i] = <<>>]
    /\ Follow(i, Nil)
    /\ StopLeading(i)
    /\ UNCHANGED <<durableVars, msgs, historyVars>>

-----------------------------------------------------------------------------

RaftStep ==
    \/ \E i \in Server : RaftTimeout(i)
    \/ \E i \in Server, t \in 1 .. MaxTerm : RaftUpdateTerm(i, t)
    \/ \E i, j \in Server : RaftHandleRequestVoteRequest(i, j)
    \/ \E i, j \in Server : RaftHandleRequestVoteResponse(i, j)
    \/ \E i \in Server : RaftBecomeLeader(i)
    \/ \E i, j \in Server : RaftHandleRequestPreVoteRequest(i, j)
    \/ \E i, j \in Server : RaftHandleRequestPreVoteResponse(i, j)
    \/ \E i \in Server : RaftBecomeCandidate(i)
    \/ \E i \in Server, v \in Value : RaftClientRequest(i, v)
    \/ \E i, j \in Server : RaftAppendEntries(i, j)
    \/ \E i, j \in Server : RaftHandleAppendEntriesRequest(i, j)
    \/ \E i, j \in Server : RaftHandleAppendEntriesResponse(i, j)
    \/ \E i, j \in Server : RaftHandleStaleResponse(i, j)
    \/ \E i \in Server : RaftAdvanceCommitIndex(i)
    \/ \E i \in Applying : RaftApply(i)
    \/ \E i \in Server : RaftLoseQuorum(i)
    \/ \E i \in Crashable : RaftRestart(i)

Deviation ==
    \/ \E i, j \in Server : RefuseVote(i, j)
    \/ \E i, j \in Server : CountRefusal(i, j)
    \/ \E i \in Server : StepDown(i)
    \/ \E i, j \in Server : AnswerLaterPreVote(i, j)
    \/ \E i, j \in Server : GrantPreVote(i, j)
    \/ \E i, j \in Server : CountOldPreVote(i, j)
    \/ \E i, j \in Server : AnswerOldLeader(i, j)
    \/ \E i, j \in Server : ProbeAgain(i, j)
    \/ \E i, j \in Server : PipelineEarly(i, j)
    \/ \E i, j \in Server : AnswerWithCommitIndex(i, j)
    \/ \E i, j \in Server : RejectWithTerm(i, j)
    \/ \E i, j \in Server : BackOff(i, j)
    \/ \E i, j \in Server : RewindOnSuccess(i, j)
    \/ \E i, j \in Server : ReportUnreachable(i, j)
    \/ \E i, j \in Server : SendHeartbeat(i, j)
    \/ \E i, j \in Server : HandleHeartbeatRequest(i, j)
    \/ \E i, j \in Server : HandleHeartbeatResponse(i, j)
    \/ \E i \in Server : KeepQuorum(i)
    \/ \E i \in Crashable, n \in Indexes : RestartWithCommitIndex(i, n)

EtcdNext == RaftStep \/ Deviation

EtcdSpec == EtcdInit /\ [][EtcdNext]_<<vars, etcdVars>>

-----------------------------------------------------------------------------
\* These properties replace the ones of Raft.tla that list its messages or name its Restart.

EtcdMessages ==
    Messages
    \cup [type : {"AppendEntriesResponse"}, to : Server, term : Terms, from : Server, success : {FALSE},
          prevLogIndex : Indexes, matchIndex : Indexes, matchTerm : Terms, round : {0}]
    \cup [type : {"HeartbeatRequest"}, to : Server, term : Terms, leaderId : Server, leaderCommit : Indexes]
    \cup [type : {"HeartbeatResponse"}, to : Server, term : Terms, from : Server]

EtcdTypeOK ==
    /\ ServersTypeOK
    /\ msgs \subseteq EtcdMessages
    /\ votesRefused \in [Server -> SUBSET Server]
    /\ flow \in [Server -> [Server -> [probing : BOOLEAN, paused : BOOLEAN, inflight : SUBSET Indexes, active : BOOLEAN]]]

Restarts(i) == i \in Crashable /\ (Restart(i) \/ \E n \in Indexes : RestartWithCommitIndex(i, n))

EtcdMonotonicCommitIndex == [][\A i \in Server : commitIndex'[i] >= commitIndex[i] \/ Restarts(i)]_commitIndex

EtcdStatesInOrder ==
    [][\A i \in Server :
        /\ state'[i] = "Leader" => state[i] \in {"Leader", "Candidate"}
        /\ state[i] = "Leader" /\ state'[i] # "Leader" =>
            state'[i] = "Follower" /\ (currentTerm'[i] > currentTerm[i] \/ Restarts(i) \/ RaftLoseQuorum(i))]_state
=============================================================================
