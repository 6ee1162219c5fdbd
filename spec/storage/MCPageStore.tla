----------------------------- MODULE MCPageStore -----------------------------
(***************************************************************************)
(* Definitions for bounded models of PageStore, which a .cfg file cannot   *)
(* express.                                                                *)
(***************************************************************************)
EXTENDS PageStore

\* The meta pages and the data pages.
Blocks == 0 .. (1 + DataPages)

\* Faults are rare, so that walks get deep. They hit every fourth transaction while both of its pages are dirty, and pages rot late.
FewFaults ==
    /\ Serves /\ ~ Serves' => txn % 4 = 3 /\ Cardinality(dirty) > 1
    /\ rotten' => acked > 20
=============================================================================
