---------------------------- MODULE Configurations ----------------------------
(***************************************************************************)
(* The operators on configurations that PullLogReconfig.tla and            *)
(* PullRaftReconfig.tla share.                                             *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

\* Configurations are compared by term first, then by version.
NewerConfig(c, d) == c.term > d.term \/ (c.term = d.term /\ c.version > d.version)

\* True if S contains a majority of these members. Other servers in S do not count.
IsMajority(S, members) == 2 * Cardinality(S \cap members) > Cardinality(members)

\* Does every majority of the ones have a member in common with every majority of the others? Where one member comes or goes, it does.
Overlap(old, new) ==
    \A Q \in SUBSET old, R \in SUBSET new : IsMajority(Q, old) /\ IsMajority(R, new) => Q \cap R # {}
=============================================================================
