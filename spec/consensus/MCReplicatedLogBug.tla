-------------------------- MODULE MCReplicatedLogBug --------------------------
(***************************************************************************)
(* Deliberate bugs for ReplicatedLog. Each model in bugs/ replaces an      *)
(* operator with a broken version, and must then violate a property.       *)
(***************************************************************************)
EXTENDS MCReplicatedLog

CONSTANT Alien    \* something that is not a value

\* Chooses something outside Value.
ChooseAlien(entries) == chosen' = chosen \o <<Alien>>

\* Overwrites the last chosen entry.
ChooseOverwrites(entries) == chosen' = SubSeq(chosen, 1, Len(chosen) - 1) \o entries

\* Removes the last chosen entry.
ChooseTakesBack(entries) == chosen' = IF chosen = <<>> THEN entries ELSE SubSeq(chosen, 1, Len(chosen) - 1)
=============================================================================
