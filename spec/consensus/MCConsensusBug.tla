---------------------------- MODULE MCConsensusBug ----------------------------
(***************************************************************************)
(* Deliberate bugs for Consensus. Each model in bugs/ replaces an operator *)
(* with a broken version, and must then violate a property.                *)
(***************************************************************************)
EXTENDS Consensus

CONSTANT Alien    \* something that is not a value

\* Chooses something outside Value.
ChooseAlien(v) == chosen' = {Alien}

\* Chooses although something is chosen already.
ChooseMore(v) == chosen' = chosen \cup {v}

\* Replaces the chosen value. Two values are never chosen at once, but this is not consensus.
ChooseAnew(v) == chosen' = {v}
=============================================================================
