---------------------------- MODULE SnapshotFiles ---------------------------
(***************************************************************************)
(* A server keeps its snapshots in immutable files, called chunks. The     *)
(* consensus protocol stores only a manifest that names the chunks.        *)
(*                                                                         *)
(* This module models one server that takes its own snapshots, receives    *)
(* snapshots from a sender, deletes unused chunks, and crashes. The        *)
(* commands are the numbers 1, 2, 3, ..., so a correct state is <<1, ...,  *)
(* n>>. snapshot-files.md explains the design.                             *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS
    MaxCommand,  \* the number of commands in the log
    Offers       \* the manifests of the sender's snapshots, oldest first

VARIABLES
    disk,       \* the chunks on the server's disk
    durable,    \* the manifest in the protocol's durable state
    held,       \* the manifest in the protocol's memory
    state,      \* the commands that the state machine has applied
    files,      \* the manifest that the next snapshot will have
    rebuild,    \* the position of the base that is being built, or 0
    loading,    \* the manifest that is being loaded
    incoming,   \* the manifest of the sender's message that is held back
    delivered,  \* the manifest of a message that waits for the protocol
    offered     \* the number of snapshots that the sender has taken

vars == <<disk, durable, held, state, files, rebuild, loading, incoming, delivered, offered>>

-----------------------------------------------------------------------------
\* A chunk's name is a hash of its contents, so the model identifies the two.
Base(n) == [kind |-> "base", from |-> 0, to |-> n]
Batch(from, to) == [kind |-> "batch", from |-> from, to |-> to]

\* The state after n commands: the base at position `base`, then the batches.
Manifest(n, base, batches) == [n |-> n, base |-> base, batches |-> batches]
None == Manifest(0, 0, <<>>)

\* The initial state needs no chunk.
ChunksOf(m) == ({Base(m.base)} \ {Base(0)}) \cup {m.batches[i] : i \in DOMAIN m.batches}

\* The commands after position `from`, up to position `to`.
Commands(from, to) == [i \in 1 .. (to - from) |-> from + i]

After(batches, n) == SelectSeq(batches, LAMBDA b : b.to > n)

\* Batches may overlap, so a state skips the commands that it already has.
Unapplied(s, b) == Commands(IF Len(s) > b.from THEN Len(s) ELSE b.from, b.to)

RECURSIVE Replay(_, _)
Replay(s, batches) == IF batches = <<>> THEN s ELSE Replay(s \o Unapplied(s, Head(batches)), Tail(batches))

\* The result of loading m over the state s. A state that has reached the base needs only the batches.
Restore(s, m) == Replay(IF Len(s) >= m.base THEN s ELSE Commands(0, m.base), After(m.batches, Len(s)))

Committed == IF held.n > Len(state) THEN held.n ELSE Len(state)

\* A snapshot is loaded if it is ahead of the state.
ToLoad(m, s) == IF m.n > Len(s) THEN m ELSE None

-----------------------------------------------------------------------------
Init ==
    /\ disk = {}
    /\ durable = None /\ held = None /\ files = None
    /\ loading = None /\ incoming = None /\ delivered = None
    /\ state = <<>>
    /\ rebuild = 0
    /\ offered = 0

(* The server takes its own snapshots. *)

HasNextCommand == Len(state) < MaxCommand

Apply ==
    /\ loading = None
    /\ HasNextCommand
    /\ state' = Append(state, Len(state) + 1)
    /\ UNCHANGED <<disk, durable, held, files, rebuild, loading, incoming, delivered, offered>>

WriteBatch ==
    /\ loading = None
    /\ files.n < Len(state)
    /\ LET b == Batch(files.n, Len(state))
       IN  /\ disk' = disk \cup {b}
           /\ files' = Manifest(b.to, files.base, Append(files.batches, b))
    /\ UNCHANGED <<durable, held, state, rebuild, loading, incoming, delivered, offered>>

StartRebuild ==
    /\ loading = None
    /\ rebuild = 0
    /\ files.base < Len(state)
    /\ rebuild' = Len(state)
    /\ UNCHANGED <<disk, durable, held, state, files, loading, incoming, delivered, offered>>

WriteBase ==
    /\ rebuild # 0
    /\ disk' = disk \cup {Base(rebuild)}
    /\ UNCHANGED <<durable, held, state, files, rebuild, loading, incoming, delivered, offered>>

IsRebuilt == Base(rebuild) \in disk

FinishRebuild ==
    /\ loading = None
    /\ rebuild # 0
    /\ IsRebuilt
    /\ files' = Manifest(IF rebuild > files.n THEN rebuild ELSE files.n, rebuild, After(files.batches, rebuild))
    /\ rebuild' = 0
    /\ UNCHANGED <<disk, durable, held, state, loading, incoming, delivered, offered>>

TakeSnapshot ==
    /\ loading = None
    /\ files.n = Len(state)
    /\ held' = files
    /\ UNCHANGED <<disk, durable, state, files, rebuild, loading, incoming, delivered, offered>>

Persist ==
    /\ durable' = held
    /\ UNCHANGED <<disk, held, state, files, rebuild, loading, incoming, delivered, offered>>

(* The server receives a snapshot. Each offer and each chunk that was ever sent can arrive late, often or never. *)

\* The sender takes a snapshot, and deletes the chunks of the one before.
Offer ==
    /\ offered < Len(Offers)
    /\ offered' = offered + 1
    /\ UNCHANGED <<disk, durable, held, state, files, rebuild, loading, incoming, delivered>>

Supersedes(m) == m.n > incoming.n

HoldBack(m) ==
    /\ m.n > Committed
    /\ Supersedes(m)
    /\ incoming' = m
    /\ UNCHANGED <<disk, durable, held, state, files, rebuild, loading, delivered, offered>>

\* A requested chunk arrives. A late reply can bring a chunk that the sender has deleted since.
Fetch(c) ==
    /\ c \notin disk
    /\ disk' = disk \cup {c}
    /\ UNCHANGED <<durable, held, state, files, rebuild, loading, incoming, delivered, offered>>

\* During a load, `files` still belongs to the state before it.
Own == IF loading = None THEN files ELSE held

\* The server's own files can replace the sender's base if the sender's batches continue them without a gap.
Continues(batches) == IF batches = <<>> THEN Own.n = incoming.n ELSE Head(batches).from <= Own.n

Plans ==
    LET rest == After(incoming.batches, Own.n)
    IN  {incoming} \cup IF Continues(rest) THEN {Manifest(incoming.n, Own.base, Own.batches \o rest)} ELSE {}

IsOnDisk(m) == ChunksOf(m) \subseteq disk

Deliver(m) ==
    /\ incoming # None
    /\ delivered = None
    /\ IsOnDisk(m)
    /\ delivered' = m
    /\ incoming' = None
    /\ UNCHANGED <<disk, durable, held, state, files, rebuild, loading, offered>>

\* The protocol handles the message, and ignores a snapshot of commands that it knows to be committed.
Install ==
    /\ delivered # None
    /\ held' = IF delivered.n > Committed THEN delivered ELSE held
    /\ loading' = IF loading = None THEN ToLoad(held', state) ELSE loading
    /\ delivered' = None
    /\ UNCHANGED <<disk, durable, state, files, rebuild, incoming, offered>>

\* The loaded batches may not reach back to an older base.
KeepsRebuild == rebuild > loading.base

FinishLoad ==
    /\ loading # None
    /\ state' = Restore(state, loading)
    /\ files' = loading
    /\ rebuild' = IF KeepsRebuild THEN rebuild ELSE 0
    /\ loading' = ToLoad(held, state')
    /\ UNCHANGED <<disk, durable, held, incoming, delivered, offered>>

(* The server deletes unused chunks, and crashes. *)

MayCollect == durable = held
InUse == <<held, files, loading, incoming, delivered>>

Collect ==
    /\ MayCollect
    /\ disk' = {c \in disk : c = Base(rebuild) \/ \E i \in DOMAIN InUse : c \in ChunksOf(InUse[i])}
    /\ UNCHANGED <<durable, held, state, files, rebuild, loading, incoming, delivered, offered>>

\* A crash and the restart. The chunks survive, so a transfer resumes with the next offer.
Crash ==
    /\ held' = durable /\ loading' = durable
    /\ files' = None /\ incoming' = None /\ delivered' = None
    /\ state' = <<>>
    /\ rebuild' = 0
    /\ UNCHANGED <<disk, durable, offered>>

Next ==
    \/ Apply \/ WriteBatch \/ StartRebuild \/ WriteBase \/ FinishRebuild \/ TakeSnapshot \/ Persist
    \/ Offer
    \/ \E i \in 1 .. offered : HoldBack(Offers[i])
    \/ \E c \in ChunksOf(incoming) : Fetch(c)
    \/ \E m \in Plans : Deliver(m)
    \/ Install \/ FinishLoad \/ Collect \/ Crash

Spec == Init /\ [][Next]_vars

Latest == IF offered = 0 THEN None ELSE Offers[offered]

\* Offers and requests are repeated, but the sender can supply only its latest snapshot. `Apply` is not fair, because the sender has dropped those log entries.
Transfer ==
    \/ HoldBack(Latest)
    \/ \E c \in ChunksOf(incoming) \cap ChunksOf(Latest) : Fetch(c)
    \/ \E m \in Plans : Deliver(m)
    \/ Install \/ FinishLoad

FairSpec == Spec /\ WF_vars(Transfer)

-----------------------------------------------------------------------------
TypeOK ==
    /\ Len(state) <= MaxCommand
    /\ rebuild \in 0 .. Len(state)
    /\ \A c \in disk : c.from < c.to /\ c.to <= MaxCommand

\* A restart finds every chunk of its snapshot.
DurableIsOnDisk == ChunksOf(durable) \subseteq disk

\* No chunk is deleted while a load may still read it.
LoadingIsOnDisk == ChunksOf(loading) \subseteq disk

\* Loading a snapshot from nothing gives the commands 1 .. n, each once.
SnapshotIsExact == Restore(<<>>, held) = Commands(0, held.n)

\* The same holds for the state machine, which may load a snapshot over an older state.
StateIsExact == state = Commands(0, Len(state))

\* If the crashes stop, the server reaches the sender's latest snapshot.
TransferEnds == <>[][~ Crash]_vars => <>[](Len(state) >= Latest.n)
=============================================================================
