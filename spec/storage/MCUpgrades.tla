----------------------------- MODULE MCUpgrades -----------------------------
(***************************************************************************)
(* The bounds and the mistakes in the models of Upgrades.                  *)
(***************************************************************************)
EXTENDS Upgrades

\* Replaces Kind in the models that omit snapshots.
FormatKinds == {"protocol", "answer", "other"}

Always == TRUE
Always1(a) == TRUE
Always2(a, b) == TRUE
Always3(a, b, c) == TRUE
Never2(a, b) == FALSE

\* Replaces FormatToStore.
FirstFormat(i) == 1
=============================================================================
