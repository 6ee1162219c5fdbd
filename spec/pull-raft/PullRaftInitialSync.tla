-------------------------- MODULE PullRaftInitialSync --------------------------
(***************************************************************************)
(* Pull-based Raft whose logs are cut.  A member keeps what its first      *)
(* entries have made, a snapshot, and of the entries only those after it   *)
(* (MongoDB: the data, and the window of the oplog).  Whoever asks for     *)
(* entries that its sync source no longer has gets that source's snapshot, *)
(* and starts anew from it (initial sync).                                 *)
(*                                                                         *)
(* log[i] still has all of i's entries, so that whatever PullRaft.tla says *)
(* of logs is said of these too; base[i] says how many of them are in the  *)
(* snapshot alone.  Of those a member knows nothing but the term of the    *)
(* last one, and what all of them have made.                               *)
(*                                                                         *)
(* Five rules make that safe, and MCPullRaftInitialSync.tla has a mistake  *)
(* for each:                                                               *)
(*                                                                         *)
(*  - A snapshot ends at the commit point: not after it, because what      *)
(*    comes after may be rolled back, and not before it, because there the *)
(*    last entry may be of an older term than the one that committed it,   *)
(*    and a log that lacks it would look newer.                            *)
(*                                                                         *)
(*  - Any member may give its snapshot to any other from which that may    *)
(*    pull.  It is committed, so a source that rolls back meanwhile keeps  *)
(*    all that it has given.                                               *)
(*                                                                         *)
(*  - A member takes a snapshot only in answer to what it would ask now.   *)
(*    An older one may lack what the member has reported since.            *)
(*                                                                         *)
(*  - It starts anew with its log and its data, not with its term and its  *)
(*    vote.                                                                *)
(*                                                                         *)
(*  - It goes on after the last entry of the snapshot, and first compares  *)
(*    that one, as after any change of its sync source.                    *)
(***************************************************************************)
EXTENDS PullRaft

CONSTANT
    \* @type: Set(NAME);
    Compacting    \* the members that may replace the beginning of their log by a snapshot

VARIABLE
    \* @type: NAME -> Int;
    base          \* base[i]: the entries up to this index are in i's snapshot alone: DURABLE

syncVars == <<vars, base>>

ASSUME CompactingAssumption == Compacting \subseteq Server

-----------------------------------------------------------------------------

SyncInit ==
    /\ Init
    /\ base = [i \in Server |-> 0]

\* The position of the last entry in i's snapshot.
BasePosition(i) == LastOf(SubSeq(log[i], 1, base[i]))

\* How many of the entries that a snapshot covers are kept with it, so that a slightly slow member needs no initial sync. MongoDB's
\* oplog likewise reaches back beyond the last checkpoint. A configuration may override this definition, as in `MaxRetained = 2`.
MaxRetained == 0

\* Member i can send the entries after this index. Of the entry at this index, it knows only the term.
Oldest(i) == Max2(base[i] - MaxRetained, 0)

\* Member i replaces its committed entries with a snapshot.
TakeSnapshot(i) ==
    /\ commitPoint[i].index > base[i]
    /\ base' = [base EXCEPT ![i] = commitPoint[i].index]
    /\ UNCHANGED vars

\* The entries that i sends in answer to query m. The entry at Oldest(i) has no value, because only its term is compared.
\* @type: (NAME, $message) => $message;
EntriesResponse(i, m) ==
    LET answer == PullEntriesResponse(i, m.from, m.index, m.exclusive)
    IN  IF m.index = Oldest(i) /\ m.index > 0 /\ ~ m.exclusive
        THEN [answer EXCEPT !.entries = <<Entry(log[i][m.index].term, Nil)>> \o Tail(@)]
        ELSE answer

\* The response to a query for compacted entries. The model represents the snapshot's data by the
\* entries themselves.
\* @type: (NAME, $message) => $message;
SnapshotResponse(i, m) ==
    [PullEntriesResponse(i, m.from, m.index, m.exclusive) EXCEPT
        !.type = "SnapshotResponse", !.entries = SubSeq(log[i], 1, base[i])]

\* Any member answers any query, with entries or with its snapshot.
SyncHandlePullEntriesRequest(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "PullEntriesRequest" /\ m.to = i /\ m.from = j
        /\ Send(IF m.index < Oldest(i) THEN SnapshotResponse(i, m) ELSE EntriesResponse(i, m))
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, reading, historyVars, base>>

\* True if snapshot m answers the query that i would now send to its sync source j, as in Current.
\* @type: (NAME, NAME, $message) => Bool;
CurrentSnapshot(i, j, m) ==
    /\ m.to = i /\ m.from = j
    /\ m.term <= currentTerm[i]
    /\ syncSource[i] = j
    /\ m.index = LastIndex(i)
    /\ SourceTermOk(m.term, currentTerm[i])

\* Member i replaces its log with its sync source's snapshot. Its divergent entries are lost, as in
\* a rollback.
InitialSync(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "SnapshotResponse"
        /\ CurrentSnapshot(i, j, m)
        /\ Allowed(m)
        /\ log' = [log EXCEPT ![i] = m.entries]
        /\ base' = [base EXCEPT ![i] = Len(m.entries)]
        /\ commitPoint' = [commitPoint EXCEPT ![i] = LastOf(m.entries)]
    /\ cursor' = [cursor EXCEPT ![i] = -1]
    /\ UNCHANGED <<currentTerm, votedFor, rollbackId, electionVars, syncSource, lastPosition, reading, msgs, historyVars>>

\* Member i crashes and restarts. It still knows that its snapshot is committed.
SyncCrash(i, hasLost) ==
    /\ rollbackId' = [rollbackId EXCEPT ![i] = IF hasLost THEN @ + 1 ELSE @]
    /\ state' = [state EXCEPT ![i] = "Secondary"]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ syncSource' = [syncSource EXCEPT ![i] = Nil]
    /\ cursor' = [cursor EXCEPT ![i] = -1]
    /\ commitPoint' = [commitPoint EXCEPT ![i] = BasePosition(i)]
    /\ lastPosition' = [lastPosition EXCEPT ![i] = NoPositions]
    /\ reading' = [reading EXCEPT ![i] = NoReading]
    /\ UNCHANGED <<currentTerm, votedFor, log, base>>

SyncRestart(i) ==
    /\ SyncCrash(i, MayHaveLost(i))
    /\ UNCHANGED <<msgs, historyVars>>

\* The other actions of PullRaft do not involve snapshots. Each has a name of its own, so that traces and bindings can tell them apart.
SyncTimeout(i) == Timeout(i) /\ UNCHANGED base
SyncBecomeCandidate(i) == BecomeCandidate(i) /\ UNCHANGED base
SyncUpdateTerm(i, t) == UpdateTerm(i, t) /\ UNCHANGED base
SyncHandleRequestVoteRequest(i, j) == HandleRequestVoteRequest(i, j) /\ UNCHANGED base
SyncHandleRequestVoteResponse(i, j) == HandleRequestVoteResponse(i, j) /\ UNCHANGED base
SyncBecomePrimary(i) == BecomePrimary(i) /\ UNCHANGED base
SyncReturnToSecondary(i, j) == ReturnToSecondary(i, j) /\ UNCHANGED base
SyncWriteFirstEntry(i) == WriteFirstEntry(i) /\ UNCHANGED base
SyncClientRequest(i, v) == ClientRequest(i, v) /\ UNCHANGED base
SyncChooseSyncSource(i, j) == ChooseSyncSource(i, j) /\ UNCHANGED base
SyncPullEntries(i) == PullEntries(i) /\ UNCHANGED base
SyncGetMore(i) == GetMore(i) /\ UNCHANGED base
SyncHandlePullEntriesResponse(i, j) == HandlePullEntriesResponse(i, j) /\ UNCHANGED base
SyncRollback(i, j) == Rollback(i, j) /\ UNCHANGED base
SyncLeaveSyncSource(i, j) == LeaveSyncSource(i, j) /\ UNCHANGED base
SyncUpdatePosition(i) == UpdatePosition(i) /\ UNCHANGED base
SyncHandleUpdatePositionRequest(i, j) == HandleUpdatePositionRequest(i, j) /\ UNCHANGED base
SyncAdvanceCommitPoint(i) == AdvanceCommitPoint(i) /\ UNCHANGED base
SyncHeartbeat(i, j) == Heartbeat(i, j) /\ UNCHANGED base
SyncHandleHeartbeatRequest(i, j) == HandleHeartbeatRequest(i, j) /\ UNCHANGED base
SyncHandleHeartbeatResponse(i, j) == HandleHeartbeatResponse(i, j) /\ UNCHANGED base
SyncClientRead(i, r) == ClientRead(i, r) /\ UNCHANGED base
SyncStartReadRound(i) == StartReadRound(i) /\ UNCHANGED base
SyncAnswerReads(i) == AnswerReads(i) /\ UNCHANGED base
SyncStepDown(i, j) == StepDown(i, j) /\ UNCHANGED base
SyncHandleStepUpRequest(i, j) == HandleStepUpRequest(i, j) /\ UNCHANGED base
SyncLoseQuorum(i, heard) == LoseQuorum(i, heard) /\ UNCHANGED base

Other ==
    \/ \E i \in Server : SyncTimeout(i)
    \/ \E i \in Server : SyncBecomeCandidate(i)
    \/ \E i \in Server, t \in 1 .. MaxTerm : SyncUpdateTerm(i, t)
    \/ \E i, j \in Server : SyncHandleRequestVoteRequest(i, j)
    \/ \E i, j \in Server : SyncHandleRequestVoteResponse(i, j)
    \/ \E i \in Server : SyncBecomePrimary(i)
    \/ \E i \in Server : SyncWriteFirstEntry(i)
    \/ \E i \in Server, v \in Value : SyncClientRequest(i, v)
    \/ \E i \in Server : \E j \in SyncFrom[i] : SyncChooseSyncSource(i, j)
    \/ \E i \in Server : SyncPullEntries(i)
    \/ \E i \in Server : SyncGetMore(i)
    \/ \E i, j \in Server : SyncHandlePullEntriesResponse(i, j)
    \/ \E i, j \in Server : SyncRollback(i, j)
    \/ \E i, j \in Server : SyncLeaveSyncSource(i, j)
    \/ \E i \in Server : SyncUpdatePosition(i)
    \/ \E i, j \in Server : SyncHandleUpdatePositionRequest(i, j)
    \/ \E i \in Server : SyncAdvanceCommitPoint(i)
    \/ \E i \in Heartbeating, j \in Server : SyncHeartbeat(i, j)
    \/ \E i, j \in Server : SyncHandleHeartbeatRequest(i, j)
    \/ \E i, j \in Server : SyncReturnToSecondary(i, j)
    \/ \E i, j \in Server : SyncHandleHeartbeatResponse(i, j)
    \/ \E i \in Server, r \in Read : SyncClientRead(i, r)
    \/ \E i \in Server : SyncStartReadRound(i)
    \/ \E i \in Server : SyncAnswerReads(i)
    \/ \E i \in Server, j \in Successor : SyncStepDown(i, j)
    \/ \E i, j \in Server : SyncHandleStepUpRequest(i, j)
    \/ \E i \in Server, heard \in SUBSET Server : SyncLoseQuorum(i, heard)

SyncNext ==
    \/ \E i \in Compacting : TakeSnapshot(i)
    \/ \E i, j \in Server : SyncHandlePullEntriesRequest(i, j)
    \/ \E i, j \in Server : InitialSync(i, j)
    \/ \E i \in Crashable : SyncRestart(i)
    \/ Other

SyncSpec == SyncInit /\ [][SyncNext]_syncVars

-----------------------------------------------------------------------------

\* The types of all variables.
SyncTypeOK ==
    /\ MembersOK
    /\ {[m EXCEPT !.type = IF @ = "SnapshotResponse" THEN "PullEntriesResponse" ELSE @] : m \in msgs} \subseteq Messages
    /\ base \in [Server -> Indexes]

\* A snapshot contains only committed entries, and ends at or before its member's commit point.
SnapshotsAreCommitted ==
    \A i \in Server :
        /\ base[i] <= commitPoint[i].index
        /\ \A k \in 1 .. base[i] : k <= Len(committed) /\ Holds(i, k)

\* A member never undoes its snapshot.
SnapshotsStay ==
    [][\A i \in Server :
        /\ base'[i] >= base[i] /\ LastIndex(i)' >= base[i]
        /\ SubSeq(log'[i], 1, base[i]) = SubSeq(log[i], 1, base[i])]_<<log, base>>

\* A member gets entries and snapshots only from its sync source, in a term that it has seen. The
\* source must satisfy Chaining and SourceTermOk.
SyncEntriesAreFromSource ==
    [][\A i \in Server : LastIndex(i)' > LastIndex(i) /\ written' = written =>
        \E m \in msgs :
            /\ m.type \in {"PullEntriesResponse", "SnapshotResponse"} /\ m.to = i /\ m.from = syncSource[i]
            /\ m.term <= currentTerm[i]
            /\ \E n \in DOMAIN m.entries : m.entries[n] = log'[i][LastIndex(i)']
            /\ Chaining \/ m.primary
            /\ SourceTermOk(m.term, currentTerm'[i])]_log
=============================================================================
