-------------------------- MODULE TwoPhaseCommitBug --------------------------
(***************************************************************************)
(* Mistakes.  A *_bug.cfg puts one of them in the place of what it         *)
(* replaces, and must then be violated: a property that no mistake         *)
(* violates says nothing.                                                  *)
(***************************************************************************)
EXTENDS TwoPhaseCommit

\* A coordinator that does not wait for all; replaces Everybody.
Somebody == ready # {}

\* A participant that has voted yes, and then loses patience; replaces VoteNo.
VoteNoTooLate(p) ==
    /\ state[p] \in {"working", "prepared"}
    /\ state' = [state EXCEPT ![p] = "aborted"]
    /\ Send(Msg("no", p))
    /\ UNCHANGED <<decision, ready>>
=============================================================================
