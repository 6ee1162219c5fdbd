--------------------------- MODULE ServerSnapshots --------------------------
(***************************************************************************)
(* SnapshotFiles.tla with everything that a real server adds. A manifest   *)
(* carries its latest commands inline, and keeps old batches for           *)
(* followers. A batch is written before it is used. A server may drop its  *)
(* files, give up a transfer, and hold several delivered messages.         *)
(*                                                                         *)
(* Tests validate the steps of real servers against these actions.         *)
(***************************************************************************)
EXTENDS SnapshotFiles

VARIABLE earlier  \* the manifests of messages that were delivered before `delivered`, and still wait

serverVars == <<vars, earlier>>

\* Commands that a manifest contains itself. They come after its other batches.
Inline(from, to) == [kind |-> "inline", from |-> from, to |-> to]
Stored(batches) == SelectSeq(batches, LAMBDA b : b.kind = "batch")
Inlined(batches) == SelectSeq(batches, LAMBDA b : b.kind = "inline")

\* Replaces ChunksOf.
StoredChunksOf(m) ==
    {c \in {Base(m.base)} \cup {m.batches[i] : i \in DOMAIN m.batches} : c.kind # "inline" /\ c.to > 0}

\* The position that these batches reach from position n. It stops at a gap.
RECURSIVE Reach(_, _)
Reach(n, batches) ==
    IF batches = <<>> \/ Head(batches).from > n
    THEN n
    ELSE Reach(IF Head(batches).to > n THEN Head(batches).to ELSE n, Tail(batches))

FilesOf(m) == Manifest(Reach(m.base, Stored(m.batches)), m.base, Stored(m.batches))

\* The batches, without some of the first ones that the base includes.
Trimmed(batches, base) ==
    {SubSeq(batches, k + 1, Len(batches)) :
        k \in {n \in 0 .. Len(batches) : \A i \in 1 .. n : batches[i].to <= base}}

\* Real servers have no base at position 0, so 0 means that the files are of no use yet.
HasBase(m) == m.base > 0

-----------------------------------------------------------------------------
\* A write ends. Its chunk may be fetched or built, and may no longer be needed.
Store(c) ==
    /\ disk' = disk \cup {c}
    /\ UNCHANGED <<durable, held, state, files, rebuild, loading, incoming, delivered, offered, earlier>>

\* The second half of WriteBatch.
AddBatches(new) ==
    /\ loading = None
    /\ \A i \in DOMAIN new : new[i] \in disk /\ new[i].to <= Reach(files.n, new) /\ new[i].to <= Len(state)
    /\ \E batches \in Trimmed(files.batches \o new, files.base) :
        files' = Manifest(Reach(files.n, new), files.base, batches)
    /\ UNCHANGED <<disk, durable, held, state, rebuild, loading, incoming, delivered, offered, earlier>>

\* The server drops its files, because writing the whole state is cheaper.
StartOver ==
    /\ loading = None
    /\ files' = Manifest(Len(state), 0, <<>>)
    /\ rebuild' = Len(state)
    /\ UNCHANGED <<disk, durable, held, state, loading, incoming, delivered, offered, earlier>>

\* Like FinishRebuild, but old batches may stay.
UseBase ==
    /\ loading = None /\ rebuild # 0 /\ IsRebuilt
    /\ \E batches \in Trimmed(files.batches, rebuild) :
        files' = Manifest(IF rebuild > files.n THEN rebuild ELSE files.n, rebuild, batches)
    /\ rebuild' = 0
    /\ UNCHANGED <<disk, durable, held, state, loading, incoming, delivered, offered, earlier>>

\* Like TakeSnapshot, but the commands that the files lack are inline.
TakeWith(inline) ==
    /\ loading = None /\ HasBase(files) /\ held.n <= Len(state)
    /\ Reach(files.n, inline) = Len(state)
    /\ held' = Manifest(Len(state), files.base, files.batches \o inline)
    /\ UNCHANGED <<disk, durable, state, files, rebuild, loading, incoming, delivered, offered, earlier>>

\* Like HoldBack, but the server may turn to any sender. With None, it gives the transfer up.
TurnTo(m) ==
    /\ incoming' = m
    /\ UNCHANGED <<disk, durable, held, state, files, rebuild, loading, delivered, offered, earlier>>

LeavesNoGap(own, rest) == Reach(own.n, rest) = incoming.n

\* The batches that follow position n. A server fetches none that its base already includes.
Rest(n) == After(Stored(incoming.batches), n) \o Inlined(incoming.batches)

ServerPlans ==
    LET own == FilesOf(Own)
        rest == Rest(own.n)
        theirs == Manifest(incoming.n, incoming.base, Rest(incoming.base))
    IN  IF HasBase(own) /\ LeavesNoGap(own, rest)
        THEN {theirs, Manifest(incoming.n, own.base, own.batches \o rest)}
        ELSE {theirs}

Waiting == (earlier \cup {delivered}) \ {None}

\* Like Deliver, but other messages may be waiting.
Enqueue ==
    /\ incoming # None
    /\ \E m \in ServerPlans : IsOnDisk(m) /\ delivered' = m
    /\ earlier' = Waiting
    /\ incoming' = None
    /\ UNCHANGED <<disk, durable, held, state, files, rebuild, loading, offered>>

\* Like Install. The protocol may also reject a message, or install a snapshot that adds only entries
\* without commands.
HandleWaiting ==
    /\ held' \in {held} \cup {m \in Waiting : m.n >= Committed}
    /\ delivered' = None /\ earlier' = {}
    /\ UNCHANGED <<disk, durable, state, files, rebuild, loading, incoming, offered>>

StartLoad ==
    /\ loading = None /\ held.n >= Len(state)
    /\ loading' = held
    /\ UNCHANGED <<disk, durable, held, state, files, rebuild, incoming, delivered, offered, earlier>>

\* Like FinishLoad, but the next load is a step of its own.
EndLoad ==
    /\ loading # None
    /\ state' = Restore(state, loading)
    /\ files' = FilesOf(loading)
    /\ rebuild' = IF KeepsRebuild THEN rebuild ELSE 0
    /\ loading' = None
    /\ UNCHANGED <<disk, durable, held, incoming, delivered, offered, earlier>>

Needed == {InUse[i] : i \in DOMAIN InUse} \cup earlier

\* Like Collect, for one chunk.
Delete(c) ==
    /\ MayCollect
    /\ \A m \in Needed : c \notin ChunksOf(m)
    /\ disk' = disk \ {c}
    /\ UNCHANGED <<durable, held, state, files, rebuild, loading, incoming, delivered, offered, earlier>>

-----------------------------------------------------------------------------
\* The models choose the parameters from the commands that the files lack, and from Offers.
Pending(Kind(_, _)) == IF files.n < Len(state) THEN <<Kind(files.n, Len(state))>> ELSE <<>>

ServerInit == Init /\ earlier = {}

ServerNext ==
    \/ (Apply \/ StartRebuild \/ Persist) /\ UNCHANGED earlier
    \/ Crash /\ earlier' = {}
    \/ \E c \in ChunksOf(incoming) \cup ChunksOf(Manifest(0, rebuild, Pending(Batch))) : Store(c)
    \/ AddBatches(Pending(Batch)) \/ StartOver \/ UseBase \/ TakeWith(Pending(Inline))
    \/ \E m \in {Offers[i] : i \in DOMAIN Offers} \cup {None} : TurnTo(m)
    \/ Enqueue \/ HandleWaiting \/ StartLoad \/ EndLoad
    \/ \E c \in disk : Delete(c)

ServerSpec == ServerInit /\ [][ServerNext]_serverVars
=============================================================================
