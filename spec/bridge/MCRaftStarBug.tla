----------------------------- MODULE MCRaftStarBug -----------------------------
(***************************************************************************)
(* Deliberate bugs for RaftStar. Each model in bugs/ replaces an operator  *)
(* with a broken version, and must then violate a property.                *)
(***************************************************************************)
EXTENDS MCRaftStar

\* A follower deletes entries that the leader lacks, as in Raft. Replaces MayReplace.
MayErase(entries, n) == TRUE

\* Voters do not send their entries beyond the candidate's log, as in Raft. Replaces Merged.
NotMerged(i, Q) == [s \in DOMAIN log[i] |-> log[i][s].value]

\* The leader's older entries keep their stamps, as in Raft. Replaces Stamp.
OldStamp(i, s) == IF s <= Len(log[i]) THEN log[i][s].term ELSE currentTerm[i]

\* A voter does not compare logs. Replaces UpToDate.
AlwaysUpToDate(r, s) == TRUE
=============================================================================
