--------------------------- MODULE MCRaftCoreIsPaxos ---------------------------
(***************************************************************************)
(* Definitions for bounded models of RaftCoreIsPaxos, which a .cfg file    *)
(* cannot express.                                                         *)
(***************************************************************************)
EXTENDS RaftCoreIsPaxos, MCRaftCore, TLC

\* Servers are interchangeable.
ServerSymmetry == Permutations(Server)
=============================================================================
