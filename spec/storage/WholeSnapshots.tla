--------------------------- MODULE WholeSnapshots ---------------------------
(***************************************************************************)
(* The snapshots that a server takes while a member may run a release      *)
(* before 0.2.0. A snapshot is the state after `base` commands, and the    *)
(* commands since. A new base is serialized over several turns, while the  *)
(* server applies more commands. A command is its position in the log.     *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANT MaxCommand

VARIABLES
    applied,   \* the number of commands in the state
    snapshot,  \* the last snapshot
    since,     \* the commands that were applied after it
    prepared   \* the base that is being serialized, and how many commands of `since` it includes

vars == <<applied, snapshot, since, prepared>>

None == [base |-> -1, includes |-> 0]
Snapshot(base, commands) == [base |-> base, commands |-> commands]
Between(from, to) == [k \in 1 .. to - from |-> from + k]

Init == applied = 0 /\ snapshot = Snapshot(0, <<>>) /\ since = <<>> /\ prepared = None

Apply(n) ==
    /\ n > applied
    /\ applied' = n /\ since' = since \o Between(applied, n)
    /\ UNCHANGED <<snapshot, prepared>>

Prepare ==
    /\ prepared = None
    /\ prepared' = [base |-> applied, includes |-> Len(since)]
    /\ UNCHANGED <<applied, snapshot, since>>

AfterBase == SubSeq(since, prepared.includes + 1, Len(since))

Take ==
    /\ snapshot' = IF prepared = None THEN [snapshot EXCEPT !.commands = @ \o since]
                   ELSE Snapshot(prepared.base, AfterBase)
    /\ since' = <<>> /\ prepared' = None
    /\ UNCHANGED applied

PreparedAfterLoad == None

\* The server loads another server's snapshot, or its own after a restart.
Load(base, n) ==
    /\ base \in 0 .. n
    /\ snapshot' = Snapshot(base, Between(base, n))
    /\ applied' = n /\ since' = <<>> /\ prepared' = PreparedAfterLoad

\* Chunks start from a base of the live state. From here on, `snapshot` stands for the chunks that the
\* next snapshot will use, and ServerSnapshots has the details of Prepare and Take.
StartChunks(n) == snapshot' = Snapshot(n, <<>>) /\ since' = <<>> /\ prepared' = None

MoveToChunks == StartChunks(applied) /\ UNCHANGED applied

ChunksAfterLoad(n) == StartChunks(n)

\* A server that has moved to chunks loads a whole snapshot. Its chunks lack the commands that it skips.
LoadAfterMove(n) == applied' = n /\ ChunksAfterLoad(n)

Next ==
    \/ Prepare \/ Take \/ MoveToChunks
    \/ \E n \in 0 .. MaxCommand : Apply(n) \/ LoadAfterMove(n) \/ \E base \in 0 .. n : Load(base, n)

Spec == Init /\ [][Next]_vars

\* The snapshot and the commands after it give the state, with each command once.
SnapshotIsExact ==
    snapshot.base <= applied /\ snapshot.commands \o since = Between(snapshot.base, applied)
=============================================================================
