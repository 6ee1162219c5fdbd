----------------------------- MODULE RaftRollback -----------------------------
(***************************************************************************)
(* Raft, when an operator replaces a server's data directory with an older *)
(* copy.  The server has then forgotten terms, votes and entries that it   *)
(* had confirmed.  rollback.md explains the rules that keep Raft safe.     *)
(*                                                                         *)
(* The rules only disable actions of Raft.tla, except that a leader resets *)
(* its matchIndex for a server that was rolled back.  All servers are      *)
(* voters, and the configuration does not change.                          *)
(***************************************************************************)
EXTENDS Raft

CONSTANTS
    Restorable,    \* the servers whose directories may be replaced
    Copyable,      \* the servers whose directories may be copied at any time; the copies of the others are empty
    MaxRestores    \* how often a directory may be replaced

VARIABLES
    mode,          \* mode[i]: "normal", "checking" after a start, or "waiting" and then "catching-up" with an old directory
    floor,         \* floor[i]: i may have voted in any term up to this one: DURABLE
    rank,          \* rank[i]: the end of the log with which i started, while its directory is old
    answers,       \* answers[i][j]: the latest answer of j since i started, or Nil
    witnesses,     \* witnesses[i]: the servers that remember a write that i's directory lacks: DURABLE on those servers
    copy,          \* copy[i]: the operator's copy of i's directory
    restores       \* how often a directory was replaced

recoveryVars == <<mode, floor, rank, answers, witnesses>>
operatorVars == <<copy, restores>>
rollbackVars == <<vars, recoveryVars, operatorVars>>

\* True if i knows that its directory is an old copy. This fact is durable.
IsOld(i) == mode[i] \in {"waiting", "catching-up"}

\* False while i handles no messages of Raft, and sends none.
TakesPart(i) == mode[i] \in {"normal", "catching-up"}

NoAnswers == [j \in Server |-> Nil]
NoRank == <<0, 0>>
EndOfLog(i) == <<LastTerm(i), LastIndex(i)>>
Folder(i) ==
    [term |-> currentTerm[i], vote |-> votedFor[i], log |-> log[i], snapshot |-> snapshot[i], floor |-> floor[i], isOld |-> IsOld(i)]

\* A fixed order of the servers, which breaks ties. The code compares names.
Place == CHOOSE f \in [Server -> 1 .. Cardinality(Server)] : \A i, j \in Server : i # j => f[i] # f[j]

\* True if server j with rank a comes before server i with rank b.
Outranks(j, a, i, b) == a[1] > b[1] \/ (a[1] = b[1] /\ a[2] > b[2]) \/ (a = b /\ Place[j] < Place[i])

RecoveryInit ==
    /\ mode = [i \in Server |-> "normal"]
    /\ floor = [i \in Server |-> 0]
    /\ rank = [i \in Server |-> NoRank]
    /\ answers = [i \in Server |-> NoAnswers]
    /\ witnesses = [i \in Server |-> {}]
    /\ copy = [i \in Server |-> [term |-> 0, vote |-> Nil, log |-> <<>>, snapshot |-> NoSnapshot, floor |-> 0, isOld |-> FALSE]]
    /\ restores = 0

RollbackInit == Init /\ RecoveryInit

-----------------------------------------------------------------------------
\* The operator

\* The operator copies the directory of i.
Copy(i) ==
    /\ i \in Copyable /\ restores < MaxRestores
    /\ copy' = [copy EXCEPT ![i] = Folder(i)]
    /\ UNCHANGED <<vars, recoveryVars, restores>>

\* True if the disk of j shows that election e has happened, or rules out another leader in its term.
Recalls(j, e) == currentTerm[j] > e.term \/ (currentTerm[j] = e.term /\ (votedFor[j] = e.leader \/ LastTerm(j) = e.term))

\* The assumption under which anything can be promised: every committed entry and every election is still on some disk, and every
\* server that has not noticed its rollback has a witness.
SomebodyRemembers ==
    /\ \A k \in DOMAIN committed : \E j \in Server : Holds(j, k)
    /\ \A e \in elections : \E j \in Server : Recalls(j, e)
    /\ \A j \in Server : mode[j] = "checking" => witnesses[j] # {}

\* The operator stops i, puts the copy back, and starts i. Server w remembers a later write of i. What i remembered of others is lost.
Restore(i, w) ==
    /\ i \in Restorable /\ restores < MaxRestores
    /\ w # i /\ copy[i] # Folder(i)
    /\ currentTerm' = [currentTerm EXCEPT ![i] = copy[i].term]
    /\ votedFor' = [votedFor EXCEPT ![i] = copy[i].vote]
    /\ log' = [log EXCEPT ![i] = copy[i].log]
    /\ snapshot' = [snapshot EXCEPT ![i] = copy[i].snapshot]
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ leaderId' = [leaderId EXCEPT ![i] = Nil]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ commitIndex' = [commitIndex EXCEPT ![i] = copy[i].snapshot.lastIncludedIndex]
    /\ lastApplied' = [lastApplied EXCEPT ![i] = copy[i].snapshot.lastIncludedIndex]
    /\ machine' = [machine EXCEPT ![i] = copy[i].snapshot.machine]
    /\ StopLeading(i)
    /\ UNCHANGED <<msgs, historyVars, copy>>
    /\ mode' = [mode EXCEPT ![i] = IF copy[i].isOld THEN "waiting" ELSE "checking"]
    /\ floor' = [floor EXCEPT ![i] = copy[i].floor]
    /\ rank' = [rank EXCEPT ![i] = EndOfLog(i)']
    /\ answers' = [answers EXCEPT ![i] = NoAnswers]
    /\ witnesses' = [j \in Server |-> IF j = i THEN {w} ELSE witnesses[j] \ {i}]
    /\ restores' = restores + 1
    /\ SomebodyRemembers'

-----------------------------------------------------------------------------
\* Detection and recovery

\* The server that sent a message.
SenderOf(m) == IF "from" \in DOMAIN m THEN m.from ELSE IF "leaderId" \in DOMAIN m THEN m.leaderId ELSE m.candidateId

\* The messages from i to j.
Between(i, j) == {m \in msgs : m.to = j /\ SenderOf(m) = i}

\* True if every other server has answered i.
HasHeardAll(i) == \A j \in Server \ {i} : answers[i][j] # Nil

\* Witness j tells i that its directory is old. i records that on its disk, and asks everybody
\* again.
Notice(i, j) ==
    /\ mode[i] = "checking" /\ j \in witnesses[i]
    /\ mode' = [mode EXCEPT ![i] = "waiting"]
    /\ answers' = [answers EXCEPT ![i] = NoAnswers]
    /\ UNCHANGED <<vars, floor, rank, witnesses, operatorVars>>

\* What j tells a server that asks. `last` is the end of a leader's log.
Standing(j) ==
    [term |-> currentTerm[j], isOld |-> IsOld(j), rank |-> IF IsOld(j) THEN rank[j] ELSE NoRank,
     last |-> IF state[j] = "Leader" THEN LastIndex(j) ELSE -1]

\* The answer to a server that only checks.
NoObjection == [term |-> 0, isOld |-> FALSE, rank |-> NoRank, last |-> -1]

\* Server j answers i, and learns the rank of i from the question. If i says that its directory is
\* old, j forgets what i had confirmed. A server that learns of another's start ignores the messages
\* from before that start.
Answer(i, j) ==
    /\ i # j /\ mode[i] # "normal"
    /\ j \in witnesses[i] => IsOld(i)
    /\ answers' = [answers EXCEPT ![i][j] = IF IsOld(i) THEN Standing(j) ELSE NoObjection,
                                  ![j][i] = IF IsOld(j) /\ @ # Nil THEN Standing(i) ELSE @]
    /\ witnesses' = [witnesses EXCEPT ![i] = @ \ {j}]
    /\ msgs' = (msgs \ (IF answers[i][j] = Nil THEN Between(i, j) ELSE {})) \ (IF TakesPart(j) THEN {} ELSE Between(j, i))
    /\ matchIndex' = [matchIndex EXCEPT ![j][i] = IF IsOld(i) /\ answers[i][j] = Nil THEN 0 ELSE @]
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, nextIndex, transferee, reading, historyVars>>
    /\ UNCHANGED <<mode, floor, rank, operatorVars>>

\* True if i may end its check. A real server also ends it after a timeout, so the model assumes that witnesses answer in time.
HasChecked(i) == HasHeardAll(i)

\* Nobody remembers more than i has, so i takes part as usual.
Pass(i) ==
    /\ mode[i] = "checking" /\ HasChecked(i)
    /\ mode' = [mode EXCEPT ![i] = "normal"]
    /\ rank' = [rank EXCEPT ![i] = NoRank]
    /\ answers' = [answers EXCEPT ![i] = NoAnswers]
    /\ witnesses' = [witnesses EXCEPT ![i] = {}]
    /\ UNCHANGED <<vars, floor, operatorVars>>

\* The servers that have answered i.
Heard(i) == {j \in Server : answers[i][j] # Nil}

\* The highest term in which i may have voted. The candidate of that term has answered with at least that term.
HighestTerm(i) == Max({floor[i], currentTerm[i]} \cup {answers[i][j].term : j \in Heard(i)})

\* True if i knows enough to begin its recovery. This wait has no timeout.
HasSurveyed(i) == HasHeardAll(i)

\* Server i begins to catch up.
Rejoin(i) ==
    /\ mode[i] = "waiting" /\ HasSurveyed(i)
    /\ mode' = [mode EXCEPT ![i] = "catching-up"]
    /\ floor' = [floor EXCEPT ![i] = HighestTerm(i)]
    /\ UNCHANGED <<vars, rank, answers, witnesses, operatorVars>>

\* True if i has committed the whole log of a leader that is at least as new as any that i had followed.
HasCaughtUp(i) ==
    /\ currentTerm[i] >= floor[i]
    /\ \/ \E j \in Heard(i) : answers[i][j].term >= floor[i] /\ answers[i][j].last \in 0 .. commitIndex[i]
       \/ state[i] = "Leader" /\ commitIndex[i] = LastIndex(i)

\* Server i has everything again that it may have confirmed.
Recover(i) ==
    /\ mode[i] = "catching-up" /\ HasCaughtUp(i)
    /\ mode' = [mode EXCEPT ![i] = "normal"]
    /\ rank' = [rank EXCEPT ![i] = NoRank]
    /\ answers' = [answers EXCEPT ![i] = NoAnswers]
    /\ UNCHANGED <<vars, floor, witnesses, operatorVars>>

\* An ordinary restart. A server with an old directory has to ask everybody again.
RestartAndAsk(i) ==
    /\ Restart(i)
    /\ mode' = [mode EXCEPT ![i] = IF IsOld(i) THEN "waiting" ELSE @]
    /\ rank' = [rank EXCEPT ![i] = IF mode[i] = "normal" THEN @ ELSE EndOfLog(i)]
    /\ answers' = [answers EXCEPT ![i] = NoAnswers]
    /\ UNCHANGED <<floor, witnesses, operatorVars>>

-----------------------------------------------------------------------------
\* The guards on Raft's actions

\* True if no quorum can form without i from the intact servers and the better copies. The servers that may vote are then exactly one
\* quorum, so a candidate needs the vote of every intact server.
IsNeeded(i) == ~IsQuorum({j \in Heard(i) : ~answers[i][j].isOld \/ Outranks(j, answers[i][j].rank, i, rank[i])}, Server)

\* True if i cannot have voted in its current term before its rollback.
IsFreshTerm(i) == currentTerm[i] > floor[i]

\* True if i may give a vote, or count its own.
MayVote(i) == TakesPart(i) /\ IsFreshTerm(i) /\ (IsOld(i) => IsNeeded(i))

\* True if i may accept entries. It must not help a leader that it had already voted out.
MayFollow(i) == TakesPart(i) /\ currentTerm[i] >= floor[i]

\* The actions of Raft!Next without reads, PreVote, and changes of members or leader.
GuardedRaft ==
    \/ \E i \in Server : TakesPart(i) /\ Timeout(i)
    \/ \E i \in Server, t \in 1 .. MaxTerm : TakesPart(i) /\ UpdateTerm(i, t)
    \/ \E i, j \in Server : MayVote(i) /\ HandleRequestVoteRequest(i, j)
    \/ \E i, j \in Server : MayVote(i) /\ HandleRequestVoteResponse(i, j)
    \/ \E i \in Server : BecomeLeader(i)
    \/ \E i \in Server, v \in Value : ClientRequest(i, v)
    \/ \E i, j \in Server : AppendEntries(i, j) \/ InstallSnapshot(i, j)
    \/ \E i, j \in Server : MayFollow(i) /\ (HandleAppendEntriesRequest(i, j) \/ HandleInstallSnapshotRequest(i, j))
    \/ \E i, j \in Server : HandleAppendEntriesResponse(i, j) \/ HandleInstallSnapshotResponse(i, j)
    \/ \E i \in Server : AdvanceCommitIndex(i)
    \/ \E i \in Applying : Apply(i)
    \/ \E i \in Compacting : TakeSnapshot(i)

RollbackNext ==
    \/ GuardedRaft /\ UNCHANGED <<recoveryVars, operatorVars>>
    \/ \E i \in Server : Copy(i)
    \/ \E i, w \in Server : Restore(i, w)
    \/ \E i, j \in Server : Notice(i, j)
    \/ \E i, j \in Server : Answer(i, j)
    \/ \E i \in Server : Pass(i)
    \/ \E i \in Server : Rejoin(i)
    \/ \E i \in Server : Recover(i)
    \/ \E i \in Crashable : RestartAndAsk(i)

RollbackSpec == RollbackInit /\ [][RollbackNext]_rollbackVars

-----------------------------------------------------------------------------
\* Raft's ElectionSafety, LogMatching, LeaderCompleteness and StateMachineSafety still hold. So does this property.

\* Once all answers are current, the servers that may vote are a quorum. So the rule "may not vote" cannot block every election.
VotersRemain ==
    LET IsCurrent(i) == \A j \in Heard(i) : answers[i][j].isOld = IsOld(j) /\ (IsOld(j) => answers[i][j].rank = rank[j])
    IN  (\A i \in Server : TakesPart(i) /\ IsCurrent(i)) => IsQuorum({i \in Server : IsOld(i) => IsNeeded(i)}, Server)
=============================================================================
