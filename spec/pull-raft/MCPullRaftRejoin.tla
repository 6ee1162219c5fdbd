-------------------------- MODULE MCPullRaftRejoin --------------------------
(***************************************************************************)
(* Pull-based Raft in which a removed member returns with an empty disk.   *)
(* Its earlier messages, and those to it, stay in the network. The         *)
(* assumptions are those of MCRaftRejoin.tla.                              *)
(***************************************************************************)
EXTENDS MCPullRaftReconfig

\* All other members have the same configuration, which lacks j, and whose change is complete.
IsRemoved(j) ==
    \E i \in Server \ {j} :
        /\ j \notin Voters(i) \cup config[i].learners
        /\ config[i] = FirstConfig \/ ConfigIsHeld(i)
        /\ \A k \in Server \ {j} : config[k] = config[i]

NeverAlone(j) ==
    /\ InitVoter # {j}
    /\ \A m \in msgs : m.type = "ConfigRequest" => m.config.voters # {j}

EarlierVotes(j) == {m \in msgs : m.type = "RequestVoteResponse" /\ m.to = j}

Wipe(j) ==
    /\ IsRemoved(j) /\ NeverAlone(j)
    /\ msgs' = msgs \ EarlierVotes(j)
    /\ currentTerm' = [currentTerm EXCEPT ![j] = 0]
    /\ votedFor' = [votedFor EXCEPT ![j] = Nil]
    /\ log' = [log EXCEPT ![j] = <<>>]
    /\ base' = [base EXCEPT ![j] = 0]
    /\ rollbackId' = [rollbackId EXCEPT ![j] = 0]
    /\ state' = [state EXCEPT ![j] = "Secondary"]
    /\ votesGranted' = [votesGranted EXCEPT ![j] = {}]
    /\ syncSource' = [syncSource EXCEPT ![j] = Nil]
    /\ cursor' = [cursor EXCEPT ![j] = -1]
    /\ commitPoint' = [commitPoint EXCEPT ![j] = NoPosition]
    /\ lastPosition' = [lastPosition EXCEPT ![j] = NoPositions]
    /\ reading' = [reading EXCEPT ![j] = NoReading]
    /\ config' = [config EXCEPT ![j] = FirstConfig]
    /\ heldBy' = [heldBy EXCEPT ![j] = {}]
    /\ UNCHANGED historyVars

RejoinSpec == ReconfigInit /\ [][ReconfigNext \/ \E j \in Server : Wipe(j)]_reconfigVars

-----------------------------------------------------------------------------
\* Bounds

\* s2 joins s1, and then replaces it.
SecondTakesOver == {Members({s1}, {s2}), Members({s1, s2}, {}), Members({s2}, {})}

\* s1 sends only the configurations in which s2 votes, and s2 stands once it is the only voter.
TakingOver ==
    /\ \A m \in msgs : m.type = "ConfigRequest" => s2 \in m.config.voters
    /\ currentTerm[s2] > 1 => Voters(s2) = {s2}

\* s4 has no vote. It pulls the only entry of s1, and later the two of s2. s1 pulls from s4.
AroundFourth == [i \in Server |-> IF i = s1 THEN {s4} ELSE IF i = s4 THEN {s1, s2} ELSE {}]
ThroughFourth ==
    /\ Len(written[1]) <= 1 /\ \A i \in Server : config[i] = FirstConfig
    /\ syncSource[s4] # Nil => Len(written[2]) = 2
    /\ \A m \in msgs :
        /\ m.type = "RequestVoteResponse" => m.from = s3
        /\ m.type = "PullEntriesRequest" => m.index = IF m.from = s1 THEN 1 ELSE 0

\* Replaces HasNewMember, so that the primary writes no no-op.
NoNewMember(i, wanted) == FALSE
=============================================================================
