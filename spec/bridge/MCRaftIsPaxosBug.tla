--------------------------- MODULE MCRaftIsPaxosBug ---------------------------
(***************************************************************************)
(* Deliberate bugs for RaftIsPaxos. Each model in bugs/ replaces an        *)
(* operator with a broken version, and must then violate a property.       *)
(* Models also use the bugs in MCRaftBug.                                  *)
(***************************************************************************)
EXTENDS MCRaftIsPaxos, MCRaftBug

\* An entry counts as accepted in its own term, even if it arrives later. Replaces Accepts.
AcceptsInTermOfEntry(s, j) == IF s <= Len(log'[j]) THEN {<<log'[j][s].term, log'[j][s]>>} ELSE {}
=============================================================================
