-------------------------- MODULE PullRaftRecovery --------------------------
(***************************************************************************)
(* Pull-based Raft, when data directories may be replaced with older       *)
(* copies.                                                                 *)
(***************************************************************************)
EXTENDS PullRaft, OldFolders

ViewOf(i) ==
    [term |-> currentTerm[i], commit |-> commitPoint[i].index, rank |-> <<LastTerm(i), LastIndex(i)>>,
     voters |-> <<Voter>>, electorates |-> <<Voter>>,
     last |-> IF state[i] = "Primary" /\ HasCommittedInTerm(i) THEN LastIndex(i) ELSE Absent]

Views == [i \in Server |-> ViewOf(i)]

\* A leadership transfer counts as a vote. Like a dry run, it is about the term after the one in the
\* message.
HeaderOf(m) ==
    LET isGrant == m.type = "StepUpRequest" \/ (m.type = "RequestVoteResponse" /\ m.voteGranted)
        ahead == IF m.type = "StepUpRequest" \/ m.dryRun THEN 1 ELSE 0
    IN  [from |-> m.from, term |-> m.term, isGrant |-> isGrant,
         election |-> IF isGrant \/ m.type = "RequestVoteRequest" THEN m.term + ahead ELSE Absent]

Campaigning(i) == state'[i] \in {"DryRunCandidate", "Candidate"} /\ Timeout(i)

\* The copy also has an old rollback id, so that id no longer shows whether the log of i has changed.
Forgotten(j, i) ==
    [lastPosition |-> [lastPosition[j] EXCEPT ![i] = NoPosition],
     cursor |-> IF syncSource[j] = i THEN -1 ELSE cursor[j]]

Forget(j, i) ==
    /\ lastPosition' = [lastPosition EXCEPT ![j] = Forgotten(j, i).lastPosition]
    /\ cursor' = [cursor EXCEPT ![j] = Forgotten(j, i).cursor]

forgettable == <<lastPosition, cursor>>
otherVars == <<durableVars, electionVars, syncSource, commitPoint, reading, historyVars>>

DataOf(i) == [term |-> currentTerm[i], vote |-> votedFor[i], log |-> log[i], rollbackId |-> rollbackId[i]]
NoData == [term |-> 0, vote |-> Nil, log |-> <<>>, rollbackId |-> 0]

\* Like Restart, but with this durable state.
Load(i, data) ==
    /\ currentTerm' = [currentTerm EXCEPT ![i] = data.term]
    /\ votedFor' = [votedFor EXCEPT ![i] = data.vote]
    /\ log' = [log EXCEPT ![i] = data.log]
    /\ rollbackId' = [rollbackId EXCEPT ![i] = data.rollbackId + IF MayHaveLost(i)' THEN 1 ELSE 0]
    /\ state' = [state EXCEPT ![i] = "Secondary"]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ syncSource' = [syncSource EXCEPT ![i] = Nil]
    /\ cursor' = [cursor EXCEPT ![i] = -1]
    /\ commitPoint' = [commitPoint EXCEPT ![i] = NoPosition]
    /\ lastPosition' = [lastPosition EXCEPT ![i] = NoPositions]
    /\ reading' = [reading EXCEPT ![i] = NoReading]
    /\ UNCHANGED <<msgs, historyVars>>

\* The assumption: each committed entry and the term of each election are still on an intact disk.
SomebodyRemembers ==
    /\ \A k \in DOMAIN committed : \E j \in Intact : Holds(j, k) /\ LastTerm(j) >= committed[k].term
    /\ \A e \in elections : \E j \in Intact : currentTerm[j] >= e.term

-----------------------------------------------------------------------------
\* The protocol sees exactly the messages that servers would handle.
IsFiltered == msgs = Admitted(msgs, Views, HeaderOf)

FilterMessages == Filter(msgs, Admitted(msgs, Views, HeaderOf)) /\ UNCHANGED <<forgettable, otherVars>>

ProtocolStep ==
    /\ IsFiltered
    /\ Next
    /\ \A i \in Everyone : Campaigning(i) => MayCampaign(i, Views)
    /\ UNCHANGED folderVars

Ask(i, j) ==
    /\ Greet(i, j, msgs, Views, HeaderOf)
    /\ IF MustForget(j, i) THEN Forget(j, i) ELSE UNCHANGED forgettable
    /\ UNCHANGED otherVars

Decide(i) == ChangeMode(i, Views) /\ UNCHANGED vars
Copy(i) == CopyFolder(i, DataOf(i)) /\ UNCHANGED vars
Reboot(i) == Load(i, DataOf(i)) /\ StartFromOwnFolder(i, ViewOf(i)')

Restore(i) ==
    /\ copy[i].data # DataOf(i)
    /\ Load(i, copy[i].data)
    /\ StartFromCopy(i, ViewOf(i)')
    /\ SomebodyRemembers'

RecoveryStep == IsFiltered /\ \E i \in Everyone : Decide(i) \/ \E j \in Everyone : Ask(i, j)
OperatorStep == IsFiltered /\ \E i \in Everyone : Copy(i) \/ Reboot(i) \/ Restore(i)
RecoveryNext == FilterMessages \/ ProtocolStep \/ RecoveryStep \/ OperatorStep

RecoverySpec == Init /\ FoldersInit(NoData) /\ [][RecoveryNext]_<<vars, folderVars>>

Safety == ElectionSafety /\ LogsAreWritten /\ LeaderCompleteness /\ CommitPointIsCommitted
=============================================================================
