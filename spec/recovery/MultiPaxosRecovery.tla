------------------------- MODULE MultiPaxosRecovery -------------------------
(***************************************************************************)
(* MultiPaxos, when data directories may be replaced with older copies.    *)
(***************************************************************************)
EXTENDS MultiPaxos, OldFolders

ViewOf(i) ==
    [term |-> maxBal[i], commit |-> commit[i], rank |-> <<commit[i], Len(votes[i])>>,
     voters |-> <<Replica>>, electorates |-> <<Replica>>, promised |-> promised[i],
     last |-> IF phase[i] = "lead" THEN Len(votes[i]) ELSE Absent]

Views == [i \in Replica |-> ViewOf(i)]

\* A promise counts as a vote in an election, and so does the leadership transfer of
\* MultiPaxosMembers.tla.
HeaderOf(m) ==
    [from |-> IF "from" \in DOMAIN m THEN m.from ELSE Owner(m.bal), term |-> m.bal,
     isGrant |-> m.type \in {"1b", "HandOver"},
     election |-> IF m.type \in {"1a", "1b"} THEN m.bal ELSE IF m.type = "HandOver" THEN m.bal + 1 ELSE Absent]

Campaigning(i) == phase'[i] = "prepare" /\ maxBal'[i] > maxBal[i]

\* A leader forgets nothing, because a replica asks for the slots that it lacks.
Forgotten(j, i) == [acks |-> acks[j]]
Forget(j, i) == acks' = [acks EXCEPT ![j] = Forgotten(j, i).acks]

forgettable == acks
otherVars == <<maxBal, votes, commit, phase, promised, best, reading, historyVars>>

DataOf(i) == [maxBal |-> maxBal[i], votes |-> votes[i], commit |-> commit[i]]
NoData == [maxBal |-> 0, votes |-> <<>>, commit |-> 0]

\* Like Restart, but with this durable state.
Load(i, data) ==
    /\ maxBal' = [maxBal EXCEPT ![i] = data.maxBal]
    /\ votes' = [votes EXCEPT ![i] = data.votes]
    /\ commit' = [commit EXCEPT ![i] = data.commit]
    /\ StepDown(i)
    /\ UNCHANGED <<msgs, historyVars>>

\* The assumption: each committed entry and each leader's ballot are still on an intact disk.
SomebodyRemembers ==
    /\ \A k \in DOMAIN committed : \E j \in Intact : VoteAt(votes[j], k).val = committed[k]
    /\ \A c \in cast : \E j \in Intact : maxBal[j] >= c.bal

\* The committed entries of every replica are those that leaders have committed.
CommitsAgree ==
    \A i \in Replica : \A k \in 1 .. commit[i] : k <= Len(committed) /\ votes[i][k].val = committed[k]

\* A leader with the highest ballot has every committed entry.
LeaderHasCommitted ==
    \A i \in Replica : (phase[i] = "lead" /\ \A c \in cast : c.bal <= maxBal[i]) =>
        \A k \in DOMAIN committed : VoteAt(votes[i], k).val = committed[k]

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

Safety == OneValuePerBallot /\ CommitsAgree /\ LeaderHasCommitted
=============================================================================
