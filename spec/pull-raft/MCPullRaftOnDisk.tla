--------------------------- MODULE MCPullRaftOnDisk ---------------------------
(***************************************************************************)
(* The bounds and a broken operator for models of PullRaftOnDisk.          *)
(***************************************************************************)
EXTENDS PullRaftOnDisk, MCPullRaft

\* s1 leads twice. s2 pulls from the start, and then after each entry. It reports the second entry,
\* which s1 may have lost.
LeadsTwice ==
    \A m \in msgs :
        /\ m.type = "PullEntriesRequest" => written[1] # <<>> /\ m.exclusive = (m.index > 0)
        /\ m.type = "PullEntriesResponse" => m.entries # <<>>
        /\ m.type = "UpdatePositionRequest" => m.positions[m.from] = Position(1, 2)

\* A restarted primary assumes that it has lost no entry. Replaces MayHaveLost.
HasLostNothing(i) == FALSE
=============================================================================
