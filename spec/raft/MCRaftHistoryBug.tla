--------------------------- MODULE MCRaftHistoryBug ---------------------------
(***************************************************************************)
(* Deliberate bugs for RaftHistory. Each model in bugs/ replaces an        *)
(* operator with a broken version, and must then violate a property.       *)
(* Models also use the bugs in MCRaftBug.                                  *)
(***************************************************************************)
EXTENDS MCRaftHistory, MCRaftBug
=============================================================================
