---------------------------- MODULE MCRaftRejoin ----------------------------
(***************************************************************************)
(* s1 leads. It removes s2, which loses its log, and then adds s2 again.   *)
(* The earlier messages to and from s2 stay in the network.                *)
(***************************************************************************)
EXTENDS RaftRejoin, MCRaft

IsRemoved == s2 \notin Members(s1) /\ ConfigIsCommitted(s1)

Wipe ==
    /\ IsRemoved
    /\ log' = [log EXCEPT ![s2] = <<>>]
    /\ commitIndex' = [commitIndex EXCEPT ![s2] = 0]
    /\ UNCHANGED <<currentTerm, votedFor, snapshot, electionVars, machineVars, leaderVars, msgs, historyVars>>

RejoinSpec == Init /\ [][Next \/ Wipe \/ ForgetProgress(s1, s2)]_vars

IsOverrated == s2 \in Members(s1) /\ matchIndex[s1][s2] > LastIndex(s2)

\* Lost entries count neither for a commit nor for a promotion.
LostEntriesDoNotCount == IsOverrated => IsCatchingUp(s1, s2)

\* Once s2 has rejected the earliest request that s1 would send, s1 can go back further.
LeaderCanGoBack ==
    \A m \in msgs :
        IsOverrated /\ m.type = "AppendEntriesResponse" /\ m.prevLogIndex = matchIndex[s1][s2] => ENABLED ForgetProgress(s1, s2)

\* Replaces ForgetProgress.
KeepProgress(i, j) == FALSE /\ UNCHANGED vars
=============================================================================
