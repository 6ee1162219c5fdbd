------------------------ MODULE MCDuellingProposersBug ------------------------
(***************************************************************************)
(* Broken variants of DuellingProposers, for its bug models.               *)
(***************************************************************************)
EXTENDS MCDuellingProposers

\* Renumber subtracts 1, which changes the owner of each ballot. Replaces Round.
OneBallot == 1

\* Like OracleSpec, but prepare requests may never arrive, so a single leader is not enough.
UndeliveredSpec == DuelSpec /\ WF_vars(Renumber) /\ FairProposers /\ FairCollecting /\ FairAccepts /\ OneLeader
=============================================================================
