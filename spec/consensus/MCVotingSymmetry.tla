--------------------------- MODULE MCVotingSymmetry ---------------------------
(***************************************************************************)
(* The symmetry of Voting. It is separate from MCVoting because Apalache   *)
(* cannot type a set that permutes both acceptors and values.              *)
(***************************************************************************)
EXTENDS MCVoting, TLC

\* Acceptors are interchangeable, and so are values.
NameSymmetry == Permutations(Acceptor) \cup Permutations(Value)
=============================================================================
