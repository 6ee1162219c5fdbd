----------------------------- MODULE MCUpgrades -----------------------------
(***************************************************************************)
(* The mistakes in the models of Upgrades.                                 *)
(***************************************************************************)
EXTENDS Upgrades

Always == TRUE
Always1(a) == TRUE
Always2(a, b) == TRUE
Always3(a, b, c) == TRUE

\* Replaces FormatToStore.
FirstFormat(i) == 1
=============================================================================
