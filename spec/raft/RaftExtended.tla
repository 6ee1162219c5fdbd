----------------------------- MODULE RaftExtended -----------------------------
(***************************************************************************)
(* Three options that production systems add to Raft:                      *)
(*                                                                         *)
(*  - Follower reads (thesis 6.4).  A follower asks the leader for a read  *)
(*    index, and answers from its own state machine.                       *)
(*                                                                         *)
(*  - Snapshots in chunks (Figure 13).  A transfer resumes where the       *)
(*    follower says that it stopped.                                       *)
(*                                                                         *)
(*  - Retained entries.  A server keeps some entries that its snapshot     *)
(*    covers, so that a slightly slow follower needs no snapshot.          *)
(*                                                                         *)
(* They work with each other, with all of Raft.tla, and with the leases of *)
(* RaftLease.tla.  All of their state is volatile.                         *)
(***************************************************************************)
EXTENDS RaftLease

CONSTANTS
    FollowerReads,  \* BOOLEAN: followers and learners accept reads
    ChunkSize,      \* how many values of a snapshot's state machine one chunk carries; 0: a snapshot is sent in one piece
    MaxRetained     \* how many entries a server keeps behind its snapshot

VARIABLES
    asking,    \* asking[i]: the reads for which follower i has no read index yet
    waiting,   \* waiting[i]: the reads that follower i answers once it has applied their index
    incoming,  \* incoming[i]: the last index of the snapshot that i is receiving, and the data so far
    offsets,   \* offsets[i][j]: on leader i, how much of its snapshot's data j has reported to have
    retained   \* retained[i]: the entries that end at Base(i), and the term of the entry before them

extraVars    == <<asking, waiting, incoming, offsets, retained>>
extendedVars == <<timedVars, extraVars>>

ASSUME OptionsAssumption == FollowerReads \in BOOLEAN /\ ChunkSize \in Nat /\ MaxRetained \in Nat

\* A model turns leases off with LeaseTime = 0.
Leases == LeaseTime > 0

NoIncoming == [index |-> 0, data |-> <<>>]
NoOffsets == [j \in Server |-> 0]
NoRetained == [prevTerm |-> 0, entries |-> <<>>]

ExtendedInit ==
    /\ TimedInit
    /\ asking = [i \in Server |-> {}]
    /\ waiting = [i \in Server |-> {}]
    /\ incoming = [i \in Server |-> NoIncoming]
    /\ offsets = [i \in Server |-> NoOffsets]
    /\ retained = [i \in Server |-> NoRetained]

-----------------------------------------------------------------------------
\* How the new variables follow the steps of Raft

\* The index before the retained entries of i.
RetainedBase(i) == Base(i) - Len(retained[i].entries)

\* The term at index k, from RetainedBase(i) on.
RetainedTermAt(i, k) ==
    CASE k >= Base(i) -> TermAt(i, k)
      [] k < Base(i) /\ k = RetainedBase(i) -> retained[i].prevTerm
      [] OTHER -> retained[i].entries[k - RetainedBase(i)].term

\* The retained entries of i once its snapshot ends at index n. A snapshot from the leader ends after i's commitIndex. Nothing is
\* retained behind it, because i's entries may be missing or wrong there.
Retain(i, n) ==
    IF MaxRetained = 0 \/ n > commitIndex[i] THEN NoRetained
    ELSE LET all == retained[i].entries \o SubSeq(log[i], 1, n - Base(i))
             count == Min2(MaxRetained, Len(all))
         IN  [prevTerm |-> RetainedTermAt(i, n - count), entries |-> SubSeq(all, Len(all) - count + 1, Len(all))]

\* The partial snapshot of i after a step. The next leader may encode the same state differently, so chunks count only in their term.
KeptIncoming(i) == IF currentTerm'[i] = currentTerm[i] /\ commitIndex'[i] < incoming[i].index THEN incoming[i] ELSE NoIncoming

\* The offsets of i after a step. They refer to one snapshot of one leader.
KeptOffsets(i) == IF state'[i] = "Leader" /\ Base(i)' = Base(i) THEN offsets[i] ELSE NoOffsets

\* A follower drops its reads in a new term, as a leader does, and their clients ask again.
Upkeep ==
    /\ asking' = [i \in Server |-> IF currentTerm'[i] = currentTerm[i] THEN asking[i] ELSE {}]
    /\ waiting' = [i \in Server |-> IF currentTerm'[i] = currentTerm[i] THEN waiting[i] ELSE {}]
    /\ incoming' = [i \in Server |-> KeptIncoming(i)]
    /\ offsets' = [i \in Server |-> KeptOffsets(i)]
    /\ retained' = [i \in Server |-> IF Base(i)' = Base(i) THEN retained[i] ELSE Retain(i, Base(i)')]

\* Completes an action of Raft.tla that does not involve time.
Rest == UNCHANGED leaseVars /\ Upkeep

\* Takes the action of RaftLease.tla if leases are on, and otherwise the action of Raft.tla.
Either(timed, plain) == IF Leases THEN timed ELSE plain /\ UNCHANGED leaseVars

\* The variables of a server that no new action changes, except when it installs a snapshot.
logVars == <<durableVars, commitIndex, machineVars, matchIndex, transferee, elections, committed, leaseVars>>

-----------------------------------------------------------------------------
\* Follower reads (thesis 6.4)

ReadIndexRequest(i, j, r) == [type |-> "ReadIndexRequest", to |-> j, term |-> currentTerm[i], from |-> i, read |-> r]

ReadIndexResponse(i, j, r, index) ==
    [type |-> "ReadIndexResponse", to |-> j, term |-> currentTerm[i], from |-> i, read |-> r, index |-> index]

\* A server that follows a leader accepts read r.
FollowerRead(i, r) ==
    /\ FollowerReads
    /\ leaderId[i] \notin {Nil, i}
    /\ asked[r] = -1
    /\ asking' = [asking EXCEPT ![i] = @ \cup {r}]
    /\ asked' = [asked EXCEPT ![r] = Len(committed)]
    /\ UNCHANGED <<logVars, electionVars, nextIndex, reading, msgs, waiting, incoming, offsets, retained>>

\* Follower i asks its leader for the read index of r. It may ask again, because messages get lost.
RequestReadIndex(i, r) ==
    /\ r \in asking[i]
    /\ leaderId[i] # Nil
    /\ Send(ReadIndexRequest(i, leaderId[i], r))
    /\ UNCHANGED <<logVars, electionVars, nextIndex, reading, asked, extraVars>>

\* The read index is the commitIndex of leader i. With a lease, i replies at once. Otherwise it queues the read like one of its own,
\* together with the sender, because it must first confirm that it is still leader.
HandleReadIndexRequest(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "ReadIndexRequest" /\ m.to = i /\ m.from = j
        /\ m.term = currentTerm[i]
        /\ state[i] = "Leader"
        /\ HasCommittedInTerm(i)
        /\ \A q \in reading[i].queue \cup reading[i].batch : q.read # m.read
        /\ IF lease[i].left > 0
           THEN Send(ReadIndexResponse(i, j, m.read, commitIndex[i])) /\ UNCHANGED reading
           ELSE /\ reading' = [reading EXCEPT ![i].queue = @ \cup {[read |-> m.read, index |-> commitIndex[i], from |-> j]}]
                /\ UNCHANGED msgs
    /\ UNCHANGED <<logVars, electionVars, nextIndex, asked, extraVars>>

\* The reads of followers in the current round of leader i.
Forwarded(i) == {q \in reading[i].batch : "from" \in DOMAIN q}

\* A quorum has confirmed the round, so leader i sends the read indexes. It need not have applied them itself.
SendReadIndexes(i) ==
    /\ Forwarded(i) # {}
    /\ Decides(reading[i].acks, Config(i))
    /\ SendAll({ReadIndexResponse(i, q.from, q.read, q.index) : q \in Forwarded(i)})
    /\ reading' = [reading EXCEPT ![i].batch = @ \ Forwarded(i)]
    /\ UNCHANGED <<logVars, electionVars, nextIndex, asked, extraVars>>

\* Follower i learns the read index. The name of the read identifies the request, because no name is used twice.
HandleReadIndexResponse(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "ReadIndexResponse" /\ m.to = i /\ m.from = j
        /\ m.read \in asking[i]
        /\ asking' = [asking EXCEPT ![i] = @ \ {m.read}]
        /\ waiting' = [waiting EXCEPT ![i] = @ \cup {[read |-> m.read, index |-> m.index]}]
    /\ UNCHANGED <<timedVars, incoming, offsets, retained>>

\* The reads whose index follower i has applied.
Answerable(i) == {q \in waiting[i] : q.index <= lastApplied[i]}

\* Follower i answers from its own state machine.
AnswerFollowerReads(i) ==
    /\ Answerable(i) # {}
    /\ SendAll({ReadResponse(q.read, lastApplied[i]) : q \in Answerable(i)})
    /\ waiting' = [waiting EXCEPT ![i] = @ \ Answerable(i)]
    /\ UNCHANGED <<logVars, electionVars, nextIndex, reading, asked, asking, incoming, offsets, retained>>

-----------------------------------------------------------------------------
\* Retained entries

\* Leader i sends j retained entries, in an ordinary AppendEntries request. The request ends at the snapshot's last entry at the latest.
AppendRetained(i, j) ==
    /\ state[i] = "Leader"
    /\ j \in Members(i) \ {i}
    /\ nextIndex[i][j] \in RetainedBase(i) + 1 .. Base(i)
    /\ LET prev == nextIndex[i][j] - 1
           most == Min2(MaxEntries, Base(i) - prev)
           skip == prev - RetainedBase(i)
       IN  \E n \in IF Pipelining THEN 0 .. most ELSE {most} :
            /\ Send([AppendEntriesRequest(i, j, Base(i), SubSeq(retained[i].entries, skip + 1, skip + n))
                         EXCEPT !.prevLogIndex = prev, !.prevLogTerm = RetainedTermAt(i, prev)])
            /\ nextIndex' = [nextIndex EXCEPT ![i][j] = IF IsPipelined(i, j) THEN @ + n ELSE @]
    /\ UNCHANGED <<logVars, electionVars, reading, asked, extraVars>>

\* True if j needs an entry that leader i has neither in its log nor among its retained entries.
NeedsSnapshot(i, j) == nextIndex[i][j] <= RetainedBase(i)

-----------------------------------------------------------------------------
\* Snapshots in chunks (Figure 13)

\* The data of i's snapshot, and the state machine that the complete data means. All snapshots here start with the same values, so
\* mixed chunks would do no harm. A model can override both with an encoding that differs between snapshots, as real ones do.
Encoded(i) == snapshot[i].machine
Decoded(m, data) == data

\* The chunk of i's snapshot after the first `offset` values. The configuration is small, so every chunk carries it.
SnapshotChunkRequest(i, j, offset) ==
    LET all == Encoded(i)
    IN  [type |-> "SnapshotChunkRequest", to |-> j, term |-> currentTerm[i], leaderId |-> i,
         lastIncludedIndex |-> Base(i), lastIncludedTerm |-> snapshot[i].lastIncludedTerm, config |-> snapshot[i].config,
         offset |-> offset, data |-> SubSeq(all, offset + 1, Min2(offset + ChunkSize, Len(all))),
         done |-> offset + ChunkSize >= Len(all)]

\* offset is the number of values that i has of the snapshot that ends at `index`.
SnapshotChunkResponse(i, j, index, offset) ==
    [type |-> "SnapshotChunkResponse", to |-> j, term |-> currentTerm[i], from |-> i, lastIncludedIndex |-> index, offset |-> offset]

\* Leader i sends the chunk that j has asked for, or the first one.
SendSnapshotChunk(i, j) ==
    /\ ChunkSize > 0
    /\ state[i] = "Leader"
    /\ j \in Members(i) \ {i}
    /\ NeedsSnapshot(i, j)
    /\ Send(SnapshotChunkRequest(i, j, offsets[i][j]))
    /\ UNCHANGED <<logVars, electionVars, nextIndex, reading, asked, extraVars>>

\* The data that i has of the snapshot to which chunk m belongs. Within a term, the last index identifies a snapshot.
Received(i, m) == IF m.lastIncludedIndex = incoming[i].index THEN incoming[i].data ELSE <<>>

\* True if chunk m continues the partial snapshot of i, or starts a later snapshot.
Continues(i, m) == m.lastIncludedIndex >= incoming[i].index /\ m.offset = Len(Received(i, m))

\* Figure 13, receiver: (2 to 4) i appends a chunk that continues its data, and replies with the length of its data in any case. The
\* last chunk completes the snapshot, which i then handles as in Raft.tla. A chunk from an old term, or of a snapshot that i does not
\* need, gets the same reply as a whole snapshot.
HandleSnapshotChunkRequest(i, j) ==
    \E m \in msgs :
        /\ m.type = "SnapshotChunkRequest" /\ m.to = i /\ m.leaderId = j
        /\ m.term <= currentTerm[i]
        /\ LET data == IF Continues(i, m) THEN Received(i, m) \o m.data ELSE Received(i, m)
           IN  IF m.term < currentTerm[i] \/ m.lastIncludedIndex <= commitIndex[i] \/ (Continues(i, m) /\ m.done)
               THEN /\ ReceiveSnapshot(i, j, [m EXCEPT !.data = [config |-> m.config, machine |-> Decoded(m, data)]])
                    /\ UNCHANGED <<currentTerm, votedFor, leaderVars, historyVars>>
                    /\ Rest
               ELSE /\ state' = [state EXCEPT ![i] = "Follower"]
                    /\ leaderId' = [leaderId EXCEPT ![i] = j]
                    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
                    /\ incoming' = [incoming EXCEPT ![i] = IF Continues(i, m) THEN [index |-> m.lastIncludedIndex, data |-> data] ELSE @]
                    /\ Send(SnapshotChunkResponse(i, j, m.lastIncludedIndex, Len(data)))
                    /\ UNCHANGED <<logVars, nextIndex, reading, asked, asking, waiting, offsets, retained>>

\* Leader i continues where j says. The offset may decrease, because j loses its partial snapshot in a restart. A reply that repeats
\* the known offset is ignored, so that a duplicate does not make a running server send every later chunk twice.
HandleSnapshotChunkResponse(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "SnapshotChunkResponse" /\ m.to = i /\ m.from = j
        /\ m.term = currentTerm[i]
        /\ state[i] = "Leader"
        /\ m.lastIncludedIndex = Base(i)
        /\ m.offset # offsets[i][j]
        /\ offsets' = [offsets EXCEPT ![i][j] = m.offset]
    /\ UNCHANGED <<timedVars, asking, waiting, incoming, retained>>

-----------------------------------------------------------------------------
\* The actions of Raft.tla and RaftLease.tla, with an X before their names. Only the first three change.

\* A leader answers its own reads after it has sent the read indexes of the same round.
XAnswerReads(i) ==
    /\ Forwarded(i) = {}
    /\ Either(TimedAnswerReads(i), AnswerReads(i))
    /\ Upkeep

XInstallSnapshot(i, j) ==
    /\ ChunkSize = 0
    /\ NeedsSnapshot(i, j)
    /\ InstallSnapshot(i, j)
    /\ Rest

XRestart(i) ==
    /\ Either(TimedRestart(i), Restart(i))
    /\ asking' = [asking EXCEPT ![i] = {}]
    /\ waiting' = [waiting EXCEPT ![i] = {}]
    /\ incoming' = [incoming EXCEPT ![i] = NoIncoming]
    /\ offsets' = [offsets EXCEPT ![i] = NoOffsets]
    /\ retained' = [retained EXCEPT ![i] = NoRetained]

XTimeout(i) == Either(TimedTimeout(i), Timeout(i)) /\ Upkeep
XForgetLeader(i) == ForgetLeader(i) /\ Rest
XBecomeCandidate(i) == BecomeCandidate(i) /\ Rest
XUpdateTerm(i, t) == Either(TimedUpdateTerm(i, t), UpdateTerm(i, t)) /\ Upkeep
XHandleRequestPreVoteRequest(i, j) == Either(TimedHandleRequestPreVoteRequest(i, j), HandleRequestPreVoteRequest(i, j)) /\ Upkeep
XHandleRequestPreVoteResponse(i, j) == HandleRequestPreVoteResponse(i, j) /\ Rest
XHandleRequestVoteRequest(i, j) == Either(TimedHandleRequestVoteRequest(i, j), HandleRequestVoteRequest(i, j)) /\ Upkeep
XHandleRequestVoteResponse(i, j) == HandleRequestVoteResponse(i, j) /\ Rest
XBecomeLeader(i) == BecomeLeader(i) /\ Rest
XClientRequest(i, v) == ClientRequest(i, v) /\ Rest
XAppendEntries(i, j) == AppendEntries(i, j) /\ Rest
XHandleAppendEntriesRequest(i, j) == Either(TimedHandleAppendEntriesRequest(i, j), HandleAppendEntriesRequest(i, j)) /\ Upkeep
XHandleAppendEntriesResponse(i, j) == Either(TimedHandleAppendEntriesResponse(i, j), HandleAppendEntriesResponse(i, j)) /\ Upkeep
XAdvanceCommitIndex(i) == AdvanceCommitIndex(i) /\ Rest
XApply(i) == Apply(i) /\ Rest
XClientRead(i, r) == ClientRead(i, r) /\ Rest
XStartReadRound(i) == Either(TimedStartReadRound(i), StartReadRound(i)) /\ Upkeep
XTakeSnapshot(i) == TakeSnapshot(i) /\ Rest
XHandleInstallSnapshotRequest(i, j) == HandleInstallSnapshotRequest(i, j) /\ Rest
XHandleInstallSnapshotResponse(i, j) == HandleInstallSnapshotResponse(i, j) /\ Rest
XAddLearner(i, j) == AddLearner(i, j) /\ Rest
XAddServer(i, j) == AddServer(i, j) /\ EndLease(i) /\ Upkeep
XRemoveServer(i, j) == RemoveServer(i, j) /\ EndLease(i) /\ Upkeep
XRetire(i) == Either(TimedRetire(i), Retire(i)) /\ Upkeep
XForgetProgress(i, j) == ForgetProgress(i, j) /\ Rest
XTransferLeadership(i, j) == TransferLeadership(i, j) /\ Rest
XSendTimeoutNow(i, j) == Either(TimedSendTimeoutNow(i, j), SendTimeoutNow(i, j)) /\ Upkeep
XAbortTransfer(i) == AbortTransfer(i) /\ Rest
XHandleTimeoutNowRequest(i, j) == Either(TimedHandleTimeoutNowRequest(i, j), HandleTimeoutNowRequest(i, j)) /\ Upkeep
XChangeVoters(i, voters) == ChangeVoters(i, voters) /\ EndLease(i) /\ Upkeep
XLeaveJoint(i) == LeaveJoint(i) /\ EndLease(i) /\ Upkeep
XLoseQuorum(i, heard) == Either(TimedLoseQuorum(i, heard), LoseQuorum(i, heard)) /\ Upkeep
XLeaseRead(i, r) == LeaseRead(i, r) /\ Upkeep
XElapse(d) == Leases /\ Elapse(d) /\ Upkeep

ExtendedNext ==
    \/ \E i \in Server, r \in Read : FollowerRead(i, r)
    \/ \E i \in Server, r \in Read : RequestReadIndex(i, r)
    \/ \E i, j \in Server : HandleReadIndexRequest(i, j)
    \/ \E i \in Server : SendReadIndexes(i)
    \/ \E i, j \in Server : HandleReadIndexResponse(i, j)
    \/ \E i \in Server : AnswerFollowerReads(i)
    \/ \E i, j \in Server : AppendRetained(i, j)
    \/ \E i, j \in Server : SendSnapshotChunk(i, j)
    \/ \E i, j \in Server : HandleSnapshotChunkRequest(i, j)
    \/ \E i, j \in Server : HandleSnapshotChunkResponse(i, j)
    \/ \E i \in Server : XTimeout(i)
    \/ \E i \in Server : XForgetLeader(i)
    \/ \E i \in Server : XBecomeCandidate(i)
    \/ \E i \in Server, t \in 1 .. MaxTerm : XUpdateTerm(i, t)
    \/ \E i, j \in Server : XHandleRequestPreVoteRequest(i, j)
    \/ \E i, j \in Server : XHandleRequestPreVoteResponse(i, j)
    \/ \E i, j \in Server : XHandleRequestVoteRequest(i, j)
    \/ \E i, j \in Server : XHandleRequestVoteResponse(i, j)
    \/ \E i \in Server : XBecomeLeader(i)
    \/ \E i \in Server, v \in Value : XClientRequest(i, v)
    \/ \E i, j \in Server : XAppendEntries(i, j)
    \/ \E i, j \in Server : XHandleAppendEntriesRequest(i, j)
    \/ \E i, j \in Server : XHandleAppendEntriesResponse(i, j)
    \/ \E i \in Server : XAdvanceCommitIndex(i)
    \/ \E i \in Applying : XApply(i)
    \/ \E i \in Server, r \in Read : XClientRead(i, r)
    \/ \E i \in Server : XStartReadRound(i)
    \/ \E i \in Server : XAnswerReads(i)
    \/ \E i \in Compacting : XTakeSnapshot(i)
    \/ \E i, j \in Server : XInstallSnapshot(i, j)
    \/ \E i, j \in Server : XHandleInstallSnapshotRequest(i, j)
    \/ \E i, j \in Server : XHandleInstallSnapshotResponse(i, j)
    \/ \E i, j \in Server : XAddLearner(i, j)
    \/ \E i, j \in Server : XAddServer(i, j)
    \/ \E i \in Server, j \in Removable : XRemoveServer(i, j)
    \/ \E i \in Server : XRetire(i)
    \/ \E i, j \in Server : XForgetProgress(i, j)
    \/ \E i \in Server, j \in Transferable : XTransferLeadership(i, j)
    \/ \E i, j \in Server : XSendTimeoutNow(i, j)
    \/ \E i \in Server : XAbortTransfer(i)
    \/ \E i, j \in Server : XHandleTimeoutNowRequest(i, j)
    \/ \E i \in Crashable : XRestart(i)
    \/ \E i \in Server, voters \in NewVoters : XChangeVoters(i, voters)
    \/ \E i \in Server : XLeaveJoint(i)
    \/ \E i \in Server, heard \in SUBSET Server : XLoseQuorum(i, heard)
    \/ \E i \in Server, r \in Read : XLeaseRead(i, r)
    \/ \E d \in [Server -> Rates] : XElapse(d)

ExtendedSpec == ExtendedInit /\ [][ExtendedNext]_extendedVars

-----------------------------------------------------------------------------

ExtraMessages ==
    [type : {"ReadIndexRequest"}, to : Server, term : Terms, from : Server, read : Read]
    \cup [type : {"ReadIndexResponse"}, to : Server, term : Terms, from : Server, read : Read, index : Indexes]
    \cup [type : {"SnapshotChunkRequest"}, to : Server, term : Terms, leaderId : Server, lastIncludedIndex : Indexes,
          lastIncludedTerm : Terms, config : Configurations, offset : Indexes, data : Seq(Value), done : BOOLEAN]
    \cup [type : {"SnapshotChunkResponse"}, to : Server, term : Terms, from : Server, lastIncludedIndex : Indexes, offset : Indexes]

\* Every variable has its declared type. Rounds have no bound here, because a duplicated request may start another round.
ExtendedTypeOK ==
    /\ ServersTypeOK
    /\ \A m \in msgs : (IF "round" \in DOMAIN m THEN [m EXCEPT !.round = 0] ELSE m) \in Messages \/ m \in ExtraMessages
    /\ \A i \in Server :
        /\ \A q \in reading[i].queue \cup reading[i].batch :
            q \in [read : Read, index : Indexes] \/ q \in [read : Read, index : Indexes, from : Server]
        /\ asking[i] \subseteq Read
        /\ waiting[i] \subseteq [read : Read, index : Indexes]
        /\ incoming[i] \in [index : Indexes, data : Seq(Value)]
        /\ offsets[i] \in [Server -> Indexes]
        /\ retained[i] \in [prevTerm : Terms, entries : Seq(Entries)] /\ Len(retained[i].entries) <= MaxRetained

\* A leader skips only data that the follower has acknowledged for this snapshot and in this term.
OffsetsAreAcknowledged ==
    \A i, j \in Server : offsets[i][j] > 0 =>
        [SnapshotChunkResponse(j, i, Base(i), offsets[i][j]) EXCEPT !.term = currentTerm[i]] \in msgs

\* The retained entries are the committed entries that end at the snapshot's last index, and the term before them is right too.
RetainedAreCommitted ==
    \A i \in Server : retained[i].entries # <<>> =>
        /\ \A k \in DOMAIN retained[i].entries : retained[i].entries[k] = committed[RetainedBase(i) + k].entry
        /\ retained[i].prevTerm = IF RetainedBase(i) = 0 THEN 0 ELSE committed[RetainedBase(i)].entry.term

\* Replaces NoReadIsLost. A leader keeps a read until it has replied or steps down. A follower keeps
\* a read until it has answered, enters a new term or restarts.
ReadsAreKept ==
    LET OfLeader(i) == {q.read : q \in reading[i].queue \cup reading[i].batch}
        OfFollower(i) == asking[i] \cup {q.read : q \in waiting[i]}
        IsSent(types, r) == \E m \in msgs' : m.type \in types /\ m.read = r
    IN  [][\A i \in Server :
            /\ \A r \in OfLeader(i) \ OfLeader(i)' : state'[i] # "Leader" \/ IsSent({"ReadResponse", "ReadIndexResponse"}, r)
            /\ \A r \in OfFollower(i) \ OfFollower(i)' :
                currentTerm'[i] > currentTerm[i] \/ IsSent({"ReadResponse"}, r) \/ Restart(i)]_<<reading, asking, waiting>>
=============================================================================
