---------------------------- MODULE MCPageStoreBug ----------------------------
(***************************************************************************)
(* Deliberate bugs for PageStore. Each model in bugs/ replaces an operator *)
(* with a broken version, and must then violate a property.                *)
(***************************************************************************)
EXTENDS MCPageStore

\* The server goes beyond the model's last transaction. Replaces Ack.
AckCountsOn ==
    /\ status = "up"
    /\ phase = Committed
    /\ txn' = txn + 1
    /\ acked' = MaxTxn + txn + 1
    /\ phase' = "idle"
    /\ UNCHANGED <<diskVars, status, rotten>>

\* The reply names the previous transaction. Replaces Ack.
AckOfPrevious ==
    /\ phase = Committed
    /\ txn' = txn + 1
    /\ acked' = txn
    /\ phase' = "idle"
    /\ UNCHANGED <<diskVars, status, rotten>>

\* Recovery takes the older of the two meta pages. Replaces Newest.
Oldest == CHOOSE n \in Readable : \A m \in Readable : m >= n

\* The server waits for the second sync even if it never makes one. Replaces Committed.
AlwaysDurable == "durable"

\* The transaction overwrites the data of the last one, which the meta page still points to.
\* Replaces DataPage.
DataPageInPlace(n) == 2

\* There is one meta page, which is overwritten in place. Replaces MetaPage.
OnlyMetaPage(n) == 0

\* After an fsync that failed the server calls it again. Replaces MaySyncMeta.
MaySyncMetaAgain == MetaSync /\ status \in {"up", "failed"} /\ phase = "meta"

\* The second sync succeeds because it has nothing to do, and the server goes on. Replaces SyncMeta.
SyncMetaAgain ==
    /\ MaySyncMetaAgain
    /\ Fsync
    /\ phase' = "durable"
    /\ status' = "up"
    /\ UNCHANGED <<txn, acked, rotten>>

\* The newest meta page may rot while the older page is readable. Replaces CanRot.
CanRotAnywhere(b) == \E n \in Readable : b = MetaPage(n)

\* The server calls fsync between transactions, too, and goes down when it fails. Replaces
\* MaySyncMeta.
MaySyncWithoutNeed == MetaSync /\ status = "up"
=============================================================================
