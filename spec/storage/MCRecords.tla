------------------------------ MODULE MCRecords -----------------------------
(***************************************************************************)
(* Bounds for Records, and a mistake for a bug model.                      *)
(***************************************************************************)
EXTENDS Records

\* The snapshots share a piece, and one lists a piece twice.
TwoMachines == {<<"p">>, <<"q", "p", "q">>}

\* Replaces Outdated. The records of a truncated log stay on the disk.
OutdatedUpToLast == {x \in EntriesOf(written) \ EntriesOf(memory) : x.index <= Last(memory)}
=============================================================================
