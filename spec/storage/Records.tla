------------------------------- MODULE Records ------------------------------
(***************************************************************************)
(* The protocols keep their durable variables across a restart. A server   *)
(* stores them as records of a key-value storage, and each atomic write    *)
(* contains only the records that have changed.                            *)
(*                                                                         *)
(* meta stands for the term and the vote, or the ballot. The snapshot      *)
(* covers the entries up to base, and lists the pieces of its state        *)
(* machine. Each piece and each later entry is a record.                   *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANTS Entry, Piece, Machines, MaxMeta, MaxIndex

VARIABLES
    memory,   \* the durable variables, as the protocol has them now
    written,  \* the durable variables at the last write
    disk      \* the records

vars == <<memory, written, disk>>

Last(s) == s.base + Len(s.log)
PiecesOf(s) == {s.machine[k] : k \in DOMAIN s.machine}
EntriesOf(s) == {[index |-> s.base + k, entry |-> s.log[k]] : k \in DOMAIN s.log}

Init ==
    /\ memory = [meta |-> 0, base |-> 0, machine |-> <<>>, log |-> <<>>]
    /\ written = memory
    /\ disk = [meta |-> 0, base |-> 0, machine |-> <<>>, pieces |-> {}, entries |-> {}]

-----------------------------------------------------------------------------
\* A protocol may make any number of these changes between two writes.

Change(new) == memory' = new /\ UNCHANGED <<written, disk>>

RaiseMeta == memory.meta < MaxMeta /\ Change([memory EXCEPT !.meta = @ + 1])

\* Appends an entry, or replaces one as MultiPaxos does.
Put(k, e) ==
    /\ k \in memory.base + 1 .. Last(memory) + 1
    /\ Change([memory EXCEPT !.log = IF k > Last(memory) THEN Append(@, e) ELSE [@ EXCEPT ![k - memory.base] = e]])

Truncate == memory.log # <<>> /\ Change([memory EXCEPT !.log = SubSeq(@, 1, Len(@) - 1)])

\* Takes or installs a snapshot, which may end after the log.
Compact(k, machine) ==
    /\ k > memory.base
    /\ Change([memory EXCEPT !.base = k, !.machine = machine, !.log = SubSeq(@, k - memory.base + 1, Len(@))])

-----------------------------------------------------------------------------

Outdated == EntriesOf(written) \ EntriesOf(memory)

\* A new snapshot deletes the pieces that it does not list.
Write ==
    /\ disk' = [meta |-> memory.meta, base |-> memory.base, machine |-> memory.machine,
                pieces |-> IF memory.base = written.base THEN disk.pieces ELSE PiecesOf(memory),
                entries |-> (disk.entries \ Outdated) \cup (EntriesOf(memory) \ EntriesOf(written))]
    /\ written' = memory
    /\ UNCHANGED memory

\* A piece of the next snapshot is written ahead of time.
Keep(p) == disk' = [disk EXCEPT !.pieces = @ \cup {p}] /\ UNCHANGED <<memory, written>>

Restored ==
    [meta |-> disk.meta, base |-> disk.base,
     machine |-> SelectSeq(disk.machine, LAMBDA p : p \in disk.pieces),
     log |-> [k \in {x.index - disk.base : x \in disk.entries} |-> (CHOOSE x \in disk.entries : x.index = disk.base + k).entry]]

Restart == memory' = Restored /\ UNCHANGED <<written, disk>>

Next ==
    \/ RaiseMeta \/ Truncate \/ Write \/ Restart
    \/ \E k \in 1 .. MaxIndex, e \in Entry : Put(k, e)
    \/ \E k \in 1 .. MaxIndex, machine \in Machines : Compact(k, machine)
    \/ \E p \in Piece : Keep(p)

Spec == Init /\ [][Next]_vars

\* A restart would find exactly the variables of the last write.
RestartRestores == Restored = written
=============================================================================
