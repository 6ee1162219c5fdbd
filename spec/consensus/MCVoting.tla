------------------------------- MODULE MCVoting -------------------------------
(***************************************************************************)
(* Definitions for bounded models of Voting, which a .cfg file cannot      *)
(* express.                                                                *)
(***************************************************************************)
EXTENDS Voting

\* Majorities are the quorums that the notes and the paper use.
Majorities == {Q \in SUBSET Acceptor : 2 * Cardinality(Q) > Cardinality(Acceptor)}
=============================================================================
