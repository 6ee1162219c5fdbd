-------------------------- MODULE MCServerSnapshots -------------------------
(***************************************************************************)
(* The sender's snapshots and the mistakes in the models of                *)
(* ServerSnapshots.                                                        *)
(***************************************************************************)
EXTENDS ServerSnapshots

\* The sender keeps an old batch, and has its last command inline.
InlineOffer == <<Manifest(2, 1, <<Batch(0, 1), Inline(1, 2)>>)>>

\* The sender replaces that snapshot with one base.
TwoOffers == Append(InlineOffer, Manifest(2, 2, <<>>))

FewWait == \A a, b \in earlier : a = b
NoRebuild == rebuild = 0

\* Replaces HasNextCommand.
Never == FALSE

\* Replaces HasBase.
AlwaysFor(m) == TRUE

\* Replaces Needed.
NeededButEarlier == {InUse[i] : i \in DOMAIN InUse}
=============================================================================
