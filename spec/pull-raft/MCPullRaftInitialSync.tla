------------------------ MODULE MCPullRaftInitialSync ------------------------
(***************************************************************************)
(* The bounds for models of PullRaftInitialSync, and broken operators for  *)
(* its bug models.                                                         *)
(***************************************************************************)
EXTENDS PullRaftInitialSync, MCPullRaft

CONSTANT MaxSnapshots    \* how many different answers with a snapshot may be sent

SnapshotsBound == Sent("SnapshotResponse") <= MaxSnapshots

\* Only s3 asks for entries that are in a snapshot.
ThirdIsBehind == \A m \in msgs : m.type = "SnapshotResponse" => m.to = s3

\* The primary writes its second entry when the first one is in a snapshot, and s3 asks nobody before that.
SnapshotFirst ==
    /\ \A i \in Server : LastIndex(i) > 1 => base[s1] > 0
    /\ \A m \in msgs : m.type = "PullEntriesRequest" /\ m.from = s3 => base[s1] > 0

\* No member asks for entries after the model's last entry.
NoLastPulls == \A m \in msgs : m.type = "PullEntriesRequest" => m.index < MaxIndex

\* Nobody asks s2 before it has a snapshot.
SecondHasSnapshot == \A m \in msgs : m.type = "PullEntriesRequest" /\ m.to = s2 => base[s2] > 0

\* s1, which was deposed, asks s2 once that has a snapshot.
FirstIsLate ==
    \A m \in msgs : m.type = "PullEntriesRequest" /\ m.from = s1 => base[s2] > 0

-----------------------------------------------------------------------------

\* A snapshot includes uncommitted entries. Replaces TakeSnapshot.
SnapshotOfAll(i) ==
    /\ LastIndex(i) > base[i]
    /\ base' = [base EXCEPT ![i] = LastIndex(i)]
    /\ UNCHANGED vars

\* A snapshot ends one entry before the commit point, so its last entry may be older than the term
\* that committed it. Replaces TakeSnapshot.
SnapshotBeforeCommitPoint(i) ==
    /\ commitPoint[i].index > base[i] + 1
    /\ base' = [base EXCEPT ![i] = commitPoint[i].index - 1]
    /\ UNCHANGED vars

\* A member answers a query for compacted entries with its remaining entries. Replaces
\* SnapshotResponse.
WindowAsAnswer(i, m) ==
    [PullEntriesResponse(i, m.from, m.index, m.exclusive) EXCEPT !.entries = SubSeq(log[i], base[i] + 1, LastIndex(i))]

\* A member skips the last entry of its snapshot in a response. Replaces EntriesResponse.
WithoutFirstEntry(i, m) ==
    LET answer == PullEntriesResponse(i, m.from, m.index, m.exclusive)
    IN  IF m.index = base[i] /\ base[i] > 0 /\ ~ m.exclusive THEN [answer EXCEPT !.entries = Tail(@)] ELSE answer

\* A member sends a response to a member that did not ask. Replaces SyncHandlePullEntriesRequest.
AnswersAnother(i, j) ==
    /\ \E m \in msgs, k \in Server \ {i, j} :
        /\ m.type = "PullEntriesRequest" /\ m.to = i /\ m.from = j
        /\ Send(PullEntriesResponse(i, k, m.index, m.exclusive))
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, reading, historyVars, base>>

\* A member takes any snapshot of its sync source, even an old one. Replaces CurrentSnapshot.
OldSnapshotIsCurrent(i, j, m) == m.to = i /\ m.from = j /\ m.term <= currentTerm[i] /\ syncSource[i] = j

\* An initial sync also erases the member's vote. Replaces InitialSync.
InitialSyncForgetsVote(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "SnapshotResponse"
        /\ CurrentSnapshot(i, j, m)
        /\ log' = [log EXCEPT ![i] = m.entries]
        /\ base' = [base EXCEPT ![i] = Len(m.entries)]
        /\ commitPoint' = [commitPoint EXCEPT ![i] = LastOf(m.entries)]
    /\ votedFor' = [votedFor EXCEPT ![i] = Nil]
    /\ cursor' = [cursor EXCEPT ![i] = -1]
    /\ UNCHANGED <<currentTerm, rollbackId, electionVars, syncSource, lastPosition, reading, msgs, historyVars>>

\* A member that restarts does not know that its snapshot is committed. Replaces SyncRestart.
RestartForgetsSnapshot(i) == Restart(i) /\ UNCHANGED base

\* A member installs a secondary's snapshot although chaining is off. Replaces InitialSync.
InitialSyncFromAnybody(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "SnapshotResponse"
        /\ CurrentSnapshot(i, j, m)
        /\ log' = [log EXCEPT ![i] = m.entries]
        /\ base' = [base EXCEPT ![i] = Len(m.entries)]
        /\ commitPoint' = [commitPoint EXCEPT ![i] = LastOf(m.entries)]
    /\ cursor' = [cursor EXCEPT ![i] = -1]
    /\ UNCHANGED <<currentTerm, votedFor, rollbackId, electionVars, syncSource, lastPosition, reading, msgs, historyVars>>

\* A new snapshot counts the entries of the old snapshot twice. Replaces TakeSnapshot.
SnapshotCountsAgain(i) ==
    /\ commitPoint[i].index > 0
    /\ base' = [base EXCEPT ![i] = @ + commitPoint[i].index]
    /\ UNCHANGED vars
=============================================================================
