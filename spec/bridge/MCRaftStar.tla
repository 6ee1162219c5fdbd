------------------------------ MODULE MCRaftStar ------------------------------
(***************************************************************************)
(* Definitions for bounded models of RaftStar, which a .cfg file cannot    *)
(* express.                                                                *)
(***************************************************************************)
EXTENDS RaftStar, TLC

\* Majorities are the quorums that the paper uses.
Majorities == {Q \in SUBSET Server : 2 * Cardinality(Q) > Cardinality(Server)}

\* Servers are interchangeable, and so are commands.
NameSymmetry == Permutations(Server) \cup Permutations(Value)
=============================================================================
