--------------------- MODULE MCPullRaftReconfigRecovery ---------------------
(***************************************************************************)
(* The initial state of the models of PullRaftReconfigRecovery.            *)
(***************************************************************************)
EXTENDS PullRaftReconfigRecovery, MCPullRaftRecovery

FromThird == [i \in Server |-> {s3} \ {i}]
SecondFromFirst == [i \in Server |-> IF i = s2 THEN {s1} ELSE {}]
AllVote == {[voters |-> Server, learners |-> {}]}
AnyVoters == [voters : SUBSET Server, learners : {{}}]

\* s1 committed one entry as the only voter, and its directory was copied. It then made the others
\* voters, without a new entry.
Grown(later) ==
    /\ CommittedState(Everyone, later)
    /\ base = [i \in Server |-> 0]
    /\ config = [i \in Server |-> Configuration(Server, {}, 3, 1)]
    /\ heldBy = [i \in Server |-> IF i = s1 THEN Server ELSE {}]
    /\ FoldersInit([core |-> DataOf(s1), config |-> FirstConfig])

ThirdLeads == Grown({s2, s3}) /\ [][ConfigRecoveryNext]_<<reconfigVars, folderVars>>

\* An action constraint: s3 commits an entry with s2 in three messages. Then the directory of s1 is
\* replaced, and s2 sends nothing more.
CommitComesFirst ==
    /\ restores = 0 => Cardinality(msgs') <= 3 /\ currentTerm' = currentTerm /\ syncSource'[s1] = Nil
    /\ restores' = 1 => Len(committed) = 2
    /\ \A m \in msgs' \ (msgs \cup blocked) :
        /\ m.type # "HeartbeatRequest"
        /\ restores = 1 => s2 \notin {m.from, m.to} /\ unaware[s1] = {} /\ m.type # "UpdatePositionRequest"

\* A primary with the outdated configuration would commit alone.
PrimariesKnowVoters == \A i \in Server : state[i] = "Primary" => Voters(i) = Server

-----------------------------------------------------------------------------
\* s1 has committed one entry with any quorum, and all have confirmed its configuration. Changes, losses
\* and restores follow in any order.
Confirmed ==
    /\ \E holders \in SUBSET Server : s1 \in holders /\ IsMajority(holders, InitVoter) /\ CommittedState(holders, {})
    /\ base = [i \in Server |-> 0]
    /\ config = [i \in Server |-> Configuration(InitVoter, Server \ InitVoter, 1, 1)]
    /\ heldBy = [i \in Server |-> IF i = s1 THEN Server ELSE {}]
    /\ FoldersInit([core |-> NoData, config |-> FirstConfig])

Lose == LoseAll(msgs) /\ UNCHANGED <<forgettable, otherVars, base, configVars>>
AnyOrder == Confirmed /\ [][ConfigRecoveryNext \/ Lose]_<<reconfigVars, folderVars>>

IsReply(m) == m.type \in {"RequestVoteResponse", "PullEntriesResponse", "HeartbeatResponse", "ConfigResponse"}
InTurns == OneExchangeAtATime(msgs, <<log[s1], commitPoint[s1]>>, IsReply) /\ AnswersComeFirst(ConfigViews)

\* Only an election follows the restore, and no election precedes it.
EndsWithElection ==
    /\ restores' = 0 => UNCHANGED currentTerm
    /\ restores = MaxRestores => UNCHANGED <<log, config, syncSource>> /\ \A m \in msgs' : HeaderOf(m).election # Absent
=============================================================================
