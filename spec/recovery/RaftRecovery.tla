---------------------------- MODULE RaftRecovery ----------------------------
(***************************************************************************)
(* Raft, when data directories may be replaced with older copies.          *)
(***************************************************************************)
EXTENDS Raft, OldFolders

IsSettledLeader(i) ==
    /\ state[i] = "Leader" /\ HasCommittedInTerm(i)
    /\ transferee[i] = Nil /\ ~IsJoint(Config(i)) /\ ConfigIsCommitted(i)

ViewOf(i) ==
    LET sets == IF IsJoint(Config(i)) THEN <<Voters(i), Config(i).outgoing>> ELSE <<Voters(i)>>
    IN  [term |-> currentTerm[i], commit |-> commitIndex[i], rank |-> <<LastTerm(i), LastIndex(i)>>,
         voters |-> sets, electorates |-> sets, learners |-> Config(i).learners,
         last |-> IF IsSettledLeader(i) THEN LastIndex(i) ELSE Absent]

Views == [i \in Server |-> ViewOf(i)]

\* A leadership transfer counts as a vote, because an only voter needs nothing more to win.
IsHandover(m) == m.type = "TimeoutNowRequest"

\* A pre-vote and a leadership transfer are about the term after the one in the message.
HeaderOf(m) ==
    LET isGrant == IsHandover(m) \/ ("voteGranted" \in DOMAIN m /\ m.voteGranted)
        ahead == IF IsHandover(m) \/ m.type \in {"RequestPreVoteRequest", "RequestPreVoteResponse"} THEN 1 ELSE 0
    IN  [from |-> m[CHOOSE field \in {"from", "leaderId", "candidateId"} : field \in DOMAIN m],
         term |-> m.term, isGrant |-> isGrant,
         election |-> IF isGrant \/ "candidateId" \in DOMAIN m THEN m.term + ahead ELSE Absent]

\* With PreVote, any server may time out to forget a silent leader, unless it would win alone.
Campaigning(i) ==
    /\ state'[i] \in {"PreCandidate", "Candidate"} /\ Timeout(i)
    /\ PreVote => Decides({i}, Config(i))

\* Leader j would otherwise never resend the entries that i has lost.
Forgotten(j, i) == [matchIndex |-> [matchIndex[j] EXCEPT ![i] = 0]]
Forget(j, i) == matchIndex' = [matchIndex EXCEPT ![j] = Forgotten(j, i).matchIndex]

forgettable == matchIndex
otherVars == <<durableVars, electionVars, commitIndex, machineVars, nextIndex, transferee, reading, historyVars>>

DataOf(i) == [term |-> currentTerm[i], vote |-> votedFor[i], log |-> log[i], snapshot |-> snapshot[i]]
NoData == [term |-> 0, vote |-> Nil, log |-> <<>>, snapshot |-> NoSnapshot]

\* Like Restart, but with this durable state.
Load(i, data) ==
    /\ currentTerm' = [currentTerm EXCEPT ![i] = data.term]
    /\ votedFor' = [votedFor EXCEPT ![i] = data.vote]
    /\ log' = [log EXCEPT ![i] = data.log]
    /\ snapshot' = [snapshot EXCEPT ![i] = data.snapshot]
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ leaderId' = [leaderId EXCEPT ![i] = Nil]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ commitIndex' = [commitIndex EXCEPT ![i] = data.snapshot.lastIncludedIndex]
    /\ lastApplied' = [lastApplied EXCEPT ![i] = data.snapshot.lastIncludedIndex]
    /\ machine' = [machine EXCEPT ![i] = data.snapshot.machine]
    /\ StopLeading(i)
    /\ UNCHANGED <<msgs, historyVars>>

\* The assumption: each committed entry and the term of each election are still on an intact disk.
SomebodyRemembers ==
    /\ \A k \in DOMAIN committed : \E j \in Intact : Holds(j, k) /\ LastTerm(j) >= committed[k].term
    /\ \A e \in elections : \E j \in Intact : currentTerm[j] >= e.term

-----------------------------------------------------------------------------
\* The protocol sees exactly the messages that servers would handle.
IsFiltered == msgs = Admitted(msgs, Views, HeaderOf)

FilterMessages == Filter(msgs, Admitted(msgs, Views, HeaderOf)) /\ UNCHANGED <<forgettable, otherVars>>

\* A leader commits nothing by a configuration that its majority lacks. If only the leader's
\* directory had the configuration, no server could tell later whose acknowledgements had counted.
CoversConfig(i, n) == \A k \in ConfigIndexes(i) : k <= n

ProtocolStep ==
    /\ IsFiltered
    /\ Next
    /\ \A i \in Everyone : state'[i] = "Leader" /\ commitIndex'[i] > commitIndex[i] => CoversConfig(i, commitIndex'[i])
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

Safety == ElectionSafety /\ LogMatching /\ LeaderCompleteness /\ StateMachineSafety
=============================================================================
