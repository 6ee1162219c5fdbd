--------------------------- MODULE MCRaftApplyTime ---------------------------
(***************************************************************************)
(* The changes and bounds of the models of RaftApplyTime.                  *)
(***************************************************************************)
EXTENDS MCRaft, RaftApplyTime

\* A joint change replaces the only voter s1 by s2, and demotes s1.
SwapRoles == {JointConfiguration({s2}, {s1}, {s1}), Configuration({s2}, {s1})}

\* The same in two simple changes: s2 is promoted, and then s1 is demoted.
PromoteThenDemote == {Configuration({s1, s2}, {}), Configuration({s2}, {s1})}

\* A joint change demotes two of three voters.
DemoteTwo == {JointConfiguration({s1}, {s2, s3}, {s1, s2, s3}), Configuration({s1}, {s2, s3})}

\* Every configuration of the servers. MayFollow selects the ones that a leader may propose.
AnyConfig == {config \in Configurations : config.voters \cap config.learners = {}}

\* s1 sends entries only to s2, and only s3 votes for others. Both leaders then have a majority of three voters.
SplitCluster == OthersVote /\ FromOneToNext

\* A client's command comes only after all the changes.
CommandsComeLast == \A i \in Server : \A n \in LogIndexes(i) : EntryAt(i, n).type = "value" => n > MaxConfigs

\* Every request is from the first term and ends with a change.
OnlyChangesAreSent ==
    \A m \in msgs : m.type = "AppendEntriesRequest" => m.term = 1 /\ m.entries # <<>> /\ m.entries[Len(m.entries)].type = "config"

\* The second term starts only after s2 has received all the changes.
SecondTermStartsLate == \A i \in Server : currentTerm[i] > 1 => LastIndex(s2) >= MaxConfigs

\* Only the first leader sends requests.
FirstLeaderSends == \A m \in msgs : m.type \in {"AppendEntriesRequest", "InstallSnapshotRequest"} => m.term = 1
=============================================================================
