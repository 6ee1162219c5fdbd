--------------------------- MODULE MultiPaxosOnDisk ---------------------------
(***************************************************************************)
(* In MultiPaxos.tla, a step includes its disk write. Here a replica       *)
(* writes its commit index only with its next vote, so a leader writes     *)
(* once per command instead of twice.                                      *)
(*                                                                         *)
(* This is safe because a decided slot stays decided, and a replica can    *)
(* learn it again.                                                         *)
(***************************************************************************)
EXTENDS MultiPaxos

\* Replica i restarts with the commit index n that it last wrote. That index covers its snapshot,
\* because both are written together.
RestartBehind(i, n) ==
    /\ i \in Crashable
    /\ n < commit[i]
    /\ n >= Base(i)
    /\ StepDown(i)
    /\ commit' = [commit EXCEPT ![i] = n]
    /\ UNCHANGED <<maxBal, votes, msgs, historyVars>>

OnDiskNext == Next \/ \E i \in Replica, n \in 0 .. MaxSlot : RestartBehind(i, n)

OnDiskSpec == Init /\ [][OnDiskNext]_vars
=============================================================================
