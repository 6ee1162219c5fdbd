------------------------- MODULE MCSnapshotFilesBug -------------------------
(***************************************************************************)
(* Mistakes in the handling of chunks. Each operator replaces one of       *)
(* SnapshotFiles in a *_bug.cfg model, which must then fail.               *)
(***************************************************************************)
EXTENDS MCSnapshotFiles

\* These two replace a guard.
Always == TRUE
AlwaysFor(x) == TRUE

\* The liveness bugs need no commands from the log, and their models are much smaller without them. Replaces HasNextCommand.
Never == FALSE

\* The server deletes the chunks of a message that waits for the protocol. Replaces InUse.
InUseButDelivered == <<held, files, loading, incoming>>

\* A newer snapshot arrives during a load, and the server deletes the chunks that it is loading. Replaces InUse.
InUseButLoading == <<held, files, incoming, delivered>>

\* A load applies a whole batch, although the state has some of its commands. Replaces Unapplied.
WholeBatch(s, b) == Commands(b.from, b.to)

\* The server ignores a newer offer, and waits for chunks that the sender has deleted. Replaces Supersedes.
FirstOfferOnly(m) == incoming = None

\* The server deletes the chunks that it has fetched so far. Replaces InUse.
InUseButIncoming == <<held, files, loading, delivered>>
=============================================================================
