----------------------------- MODULE RaftRejoin -----------------------------
(***************************************************************************)
(* In Raft.tla, a server keeps what it has acknowledged, so a leader never *)
(* sends the entries up to matchIndex again. A removed server that returns *)
(* with an empty disk would then never catch up under the same leader.     *)
(*                                                                         *)
(* Resetting matchIndex in AddLearner is not enough, because a delayed     *)
(* reply would raise it again. So the leader resets matchIndex whenever a  *)
(* learner rejects the entry that it has acknowledged.                     *)
(***************************************************************************)
EXTENDS Raft

\* True if j is a learner that leader i would not promote. Its matchIndex counts for nothing.
IsCatchingUp(i, j) == j \in Config(i).learners /\ matchIndex[i][j] < commitIndex[i]

\* The rejection may also be an old one. That costs only a round trip.
ForgetProgress(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "AppendEntriesResponse" /\ m.to = i /\ m.from = j
        /\ m.term = currentTerm[i] /\ ~m.success
        /\ m.prevLogIndex > 0 /\ m.prevLogIndex = matchIndex[i][j]
    /\ IsCatchingUp(i, j)
    /\ matchIndex' = [matchIndex EXCEPT ![i][j] = 0]
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, nextIndex, transferee, reading, msgs, historyVars>>
=============================================================================
