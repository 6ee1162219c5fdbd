---------------------------- MODULE MCRaftRejoin ----------------------------
(***************************************************************************)
(* Raft in which a removed server returns with an empty disk. Its earlier  *)
(* messages, and those to it, stay in the network. members.md explains the *)
(* assumptions, and each has a bug model that fails without it.            *)
(***************************************************************************)
EXTENDS MCRaft

AllMembers(config) == Electors(config) \cup config.learners

\* The removal of j is committed, and no leader has begun to add j again.
IsRemoved(j) ==
    /\ j \notin AllMembers(CommittedConfig(Len(committed)))
    /\ \A i \in Server \ {j} : \A n \in ConfigIndexes(i) :
        n > Len(committed) => j \notin AllMembers(ConfigAt(i, n))

\* Assumption: every other server has the committed changes of members.
OthersKnow(j) ==
    \A i \in Server \ {j} : \A k \in DOMAIN committed :
        committed[k].entry.type = "config" => Holds(i, k)

\* Assumption: j was never the only voter.
NeverAlone(j) == \A k \in 0 .. Len(committed) : CommittedConfig(k).voters # {j}

\* Assumption: the votes that j was given do not reach it any more.
EarlierVotes(j) == {m \in msgs : m.type = "RequestVoteResponse" /\ m.to = j}

Wipe(j) ==
    /\ IsRemoved(j) /\ OthersKnow(j) /\ NeverAlone(j)
    /\ msgs' = msgs \ EarlierVotes(j)
    /\ currentTerm' = [currentTerm EXCEPT ![j] = 0]
    /\ votedFor' = [votedFor EXCEPT ![j] = Nil]
    /\ log' = [log EXCEPT ![j] = <<>>]
    /\ snapshot' = [snapshot EXCEPT ![j] = NoSnapshot]
    /\ state' = [state EXCEPT ![j] = "Follower"]
    /\ leaderId' = [leaderId EXCEPT ![j] = Nil]
    /\ votesGranted' = [votesGranted EXCEPT ![j] = {}]
    /\ commitIndex' = [commitIndex EXCEPT ![j] = 0]
    /\ lastApplied' = [lastApplied EXCEPT ![j] = 0]
    /\ machine' = [machine EXCEPT ![j] = <<>>]
    /\ StopLeading(j)
    /\ UNCHANGED historyVars

RejoinSpec == Init /\ [][Next \/ \E j \in Server : Wipe(j)]_vars

-----------------------------------------------------------------------------

\* The leader of the newest term believes that its member j has entries that j has lost.
IsOverrated(i, j) ==
    /\ state[i] = "Leader" /\ \A k \in Server : currentTerm[k] <= currentTerm[i]
    /\ j \in Members(i) /\ matchIndex[i][j] > LastIndex(j)

\* Lost entries count neither for a commit nor for a promotion.
LostEntriesDoNotCount ==
    \A i, j \in Server :
        IsOverrated(i, j) => j \in Config(i).learners /\ matchIndex[i][j] < commitIndex[i]

\* Once j has rejected the earliest request that its leader would send, the leader can go back further.
LeaderCanGoBack ==
    \A m \in msgs :
        /\ m.type = "AppendEntriesResponse" /\ m.term = currentTerm[m.to]
        /\ IsOverrated(m.to, m.from) /\ m.prevLogIndex = matchIndex[m.to][m.from]
        => ENABLED ForgetProgress(m.to, m.from)

-----------------------------------------------------------------------------
\* For the bug models

\* Replaces ForgetProgress.
KeepProgress(i, j) == FALSE /\ UNCHANGED vars

\* Replaces IsRemoved, OthersKnow or NeverAlone.
NotRequired(j) == TRUE

\* Replaces EarlierVotes.
NoMessages(j) == {}

\* These values for Electable and constraints shorten the searches.
FirstThenThird == <<{s1}, {s3}>>
OnlyToSecond == \A m \in msgs : m.type = "AppendEntriesRequest" => m.to = s2 /\ m.entries # <<>>
=============================================================================
