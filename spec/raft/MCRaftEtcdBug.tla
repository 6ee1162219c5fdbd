----------------------------- MODULE MCRaftEtcdBug -----------------------------
(***************************************************************************)
(* Deliberate bugs in RaftEtcd.  Each model in bugs/ uses one of them, and *)
(* violates a property.                                                    *)
(***************************************************************************)
EXTENDS MCRaftEtcd

\* These two replace HeartbeatCommit.
WholeCommitIndex(i, j) == commitIndex[i]
BeforeFirstIndex(i, j) == matchIndex[i][j] - 1

\* A leader gives up its office and its commit index, although it may not crash.
Resign(i) ==
    /\ state[i] = "Leader"
    /\ commitIndex' = [commitIndex EXCEPT ![i] = 0]
    /\ Follow(i, Nil)
    /\ StopLeading(i)
    /\ UNCHANGED <<durableVars, machineVars, msgs, historyVars>>

ResigningSpec == EtcdInit /\ [][EtcdNext \/ \E i \in Server : Resign(i)]_<<vars, etcdVars>>
=============================================================================
