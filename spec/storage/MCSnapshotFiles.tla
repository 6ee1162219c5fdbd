--------------------------- MODULE MCSnapshotFiles --------------------------
(***************************************************************************)
(* The sender's snapshots in the models of SnapshotFiles.                  *)
(***************************************************************************)
EXTENDS SnapshotFiles

\* The first batch overlaps its base. The second snapshot shares no chunk with the first.
TwoOffers == <<Manifest(2, 1, <<Batch(0, 2)>>), Manifest(3, 2, <<Batch(2, 3)>>)>>

\* The sender replaces a base and a batch with one base.
ShortOffers == <<Manifest(1, 0, <<Batch(0, 1)>>), Manifest(2, 2, <<>>)>>

\* The sender's only batch overlaps its base, and the server's own batches.
OverlappingOffer == <<Manifest(2, 1, <<Batch(0, 2)>>)>>
=============================================================================
