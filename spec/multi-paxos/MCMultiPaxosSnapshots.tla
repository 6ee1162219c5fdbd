------------------------ MODULE MCMultiPaxosSnapshots ------------------------
(***************************************************************************)
(* Bounds for MultiPaxosSnapshots.                                         *)
(***************************************************************************)
EXTENDS MultiPaxosSnapshots, MultiPaxosOnDisk, MCMultiPaxos

\* A replica may crash before its commit index is durable, as in MultiPaxosOnDisk.
SnapshotsOnDiskNext ==
    \/ SnapshotsNext
    \/ \E i \in Crashable, n \in 0 .. MaxSlot : RestartBehind(i, n) /\ UNCHANGED snapshotVars

SnapshotsOnDiskSpec == SnapshotsInit /\ [][SnapshotsOnDiskNext]_allVars
=============================================================================
