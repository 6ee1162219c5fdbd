------------------------------- MODULE LogFile -------------------------------
(***************************************************************************)
(* The log of a server as a file of records, and the state machine that    *)
(* applies it.                                                             *)
(*                                                                         *)
(* Record n stands in block n, with a checksum: a record that was torn is  *)
(* known to be none.  Several records may be appended before one fsync     *)
(* makes all of them durable, and only then is the client told.            *)
(*                                                                         *)
(* After a crash the log is read from the beginning.  A record that cannot *)
(* be read is one of two things, which ask for opposite answers:           *)
(*                                                                         *)
(*  - a torn TAIL: it was being written when the machine stopped, nobody   *)
(*    was told of it, and it is cut off, with all that follows;            *)
(*                                                                         *)
(*  - a corrupt MIDDLE: it was durable, and clients were told of it, but   *)
(*    the disk has lost it since.  To cut it off would be to lose what was *)
(*    acknowledged: the server must refuse to serve.                       *)
(*                                                                         *)
(* To tell them apart each record carries a mark: how many records were    *)
(* durable when it was written.  Whatever a mark covers was no tail.  That *)
(* a good record follows is no sign of it: of several that were not synced *)
(* the later ones may have reached the disk alone.                         *)
(*                                                                         *)
(* The state machine keeps its state, and the index of the last record     *)
(* applied, in a page that is replaced as a whole (PageStore shows how).   *)
(* If that page is mapped into memory, to change it is to allow the kernel *)
(* to save it at once; otherwise it is saved when the program says so.     *)
(***************************************************************************)
EXTENDS Disk, FiniteSets, Sequences

\* @typeAlias: content = { value: VALUE, mark: Int };
\* @typeAlias: machine = { state: Seq(VALUE), index: Int };
LogFile_typedefs == TRUE

CONSTANTS
    \* @type: Set(VALUE);
    Value,    \* the values of records
    \* @type: VALUE;
    None,     \* the value of a record that was never written
    \* @type: VALUE;
    Garbage   \* the value of a record that was torn, for a reader who does not look at the checksum

VARIABLES
    \* @type: Str;
    status,   \* "up"; "repair" while a tail is cut off; "failed" after an fsync that failed; "down"; "refused": volatile
    \* @type: Int;
    length,   \* how many records the log has: volatile, it is read again
    \* @type: Int;
    synced,   \* how many of them are known to be durable: volatile
    \* @type: $machine;
    memory,   \* the state machine in memory: its state, and the index of the last record applied: volatile
    \* @type: $machine;
    page,     \* the state machine on the disk: DURABLE
    \* @type: Seq(VALUE);
    wrote,    \* history: the log as it was when something was appended to it the last time
    \* @type: Seq(VALUE);
    acked,    \* history: the records that were acknowledged
    \* @type: Bool;
    rotten    \* history: has the disk lost a record that it had?

\* Groups of variables, to keep the UNCHANGED clauses short.
machineVars == <<memory, page>>
historyVars == <<wrote, acked, rotten>>

\* One name for the whole state, because [Next]_vars needs it.
vars == <<diskVars, status, length, synced, machineVars, historyVars>>

\* The blocks of the file are the places for records, from 1.
Last == Cardinality(Block)
ASSUME BlocksAssumption == Block = 1 .. Last

-----------------------------------------------------------------------------

\* A record contains a value and a mark, which counts the records that were durable when it was
\* written. Good stands in for the checksum.
\* @type: (VALUE, Int) => $content;
Record(v, m) == [value |-> v, mark |-> m]

\* The place of a record that was never written, or that was erased.
Empty == Record(None, 0)

\* The record that is read where one was torn (Torn of Disk).
TornRecord == Record(Garbage, 0)

\* Is the checksum right?
\* @type: ($content) => Bool;
Good(r) == r.value \in Value

\* The values in the log, as its readers see them.
log == [n \in 1 .. length |-> cache[n].value]

\* The first n elements of a sequence; r is the beginning of s.
\* @type: (Seq(VALUE), Int) => Seq(VALUE);
First(s, n) == SubSeq(s, 1, n)
\* @type: (Seq(VALUE), Seq(VALUE)) => Bool;
IsPrefix(r, s) == Len(r) <= Len(s) /\ r = First(s, Len(r))

\* The state machine that has applied nothing.
\* @type: $machine;
Fresh == [state |-> <<>>, index |-> 0]

\* How many records can be read from the beginning until one cannot.
Readable == CHOOSE n \in 0 .. Last : (\A m \in 1 .. n : Good(disk[m])) /\ (n < Last => ~ Good(disk[n + 1]))

\* The number of records that were once durable, according to the marks of the good records.
Marked == CHOOSE n \in 0 .. Last :
    /\ n = 0 \/ \E b \in Block : Good(disk[b]) /\ disk[b].mark = n
    /\ \A b \in Block : Good(disk[b]) => disk[b].mark <= n

\* The mark of a new record.
Mark == synced

-----------------------------------------------------------------------------

\* At first the file is there, and has no record.
Init ==
    /\ disk = [b \in Block |-> Empty]
    /\ cache = disk
    /\ dirty = {}
    /\ status = "up"
    /\ length = 0
    /\ synced = 0
    /\ memory = Fresh
    /\ page = Fresh
    /\ wrote = <<>>
    /\ acked = <<>>
    /\ rotten = FALSE

\* The server writes a record behind the last one.
WriteRecord(v) ==
    /\ status = "up"
    /\ length < Last
    /\ Write({length + 1}, [b \in {length + 1} |-> Record(v, Mark)])
    /\ length' = length + 1
    /\ wrote' = Append(log, v)
    /\ UNCHANGED <<status, synced, machineVars, acked, rotten>>

\* The server calls fsync if it has unsynced writes, even if the kernel has already written them, because it cannot know that. It never
\* calls fsync after a failure, because that call would have nothing to do, and succeed.
MaySync == status = "repair" \/ (status = "up" /\ synced < length)

\* fsync succeeds. Any erasure of a torn tail is now durable too.
Sync ==
    /\ MaySync
    /\ Fsync
    /\ status' = "up"
    /\ synced' = length
    /\ UNCHANGED <<length, machineVars, historyVars>>

\* fsync fails to write the dirty blocks. The cache no longer shows what is on the disk, so the server must stop.
SyncFails(kept, torn) ==
    /\ dirty # {}
    /\ FsyncFails(kept, torn)
    /\ status' = "failed"
    /\ UNCHANGED <<length, synced, machineVars, historyVars>>

\* The kernel writes a dirty block without an fsync.
WriteBack(b) ==
    /\ Mapped
    /\ KernelWrites(b)
    /\ UNCHANGED <<status, length, synced, machineVars, historyVars>>

\* Only records that are known to be durable may be acknowledged.
Acknowledgeable == synced

\* The client of the first n records is told: they are durable.
Ack(n) ==
    /\ status = "up"
    /\ n > Len(acked)
    /\ n <= Acknowledgeable
    /\ acked' = First(log, n)
    /\ UNCHANGED <<diskVars, status, length, synced, machineVars, wrote, rotten>>

\* Which records may be applied. A page that is mapped may be saved as soon as it is changed, so it must not know of a record that the
\* next crash may take away. In memory of the program's own it does no harm.
Applicable == IF Mapped THEN synced ELSE length

\* The state machine applies the next record.
Apply ==
    /\ status = "up"
    /\ memory.index < Applicable
    /\ memory' = [state |-> Append(memory.state, log[memory.index + 1]), index |-> memory.index + 1]
    /\ UNCHANGED <<diskVars, status, length, synced, page, historyVars>>

\* The page as it is saved: state and index at once.
Saved == memory

\* The page is saved: by the program, when the log is durable as far as the page goes; or by the kernel, whenever it likes.
Save ==
    /\ status = "up"
    /\ page # memory
    /\ Mapped \/ memory.index <= synced
    /\ page' = Saved
    /\ UNCHANGED <<diskVars, status, length, synced, memory, historyVars>>

\* The machine stops, possibly during recovery. Each dirty block is written, lost or torn.
Crash(kept, torn) ==
    /\ status # "down"
    /\ PowerFails(kept, torn)
    /\ status' = "down"
    /\ length' = 0
    /\ synced' = 0
    /\ memory' = page
    /\ UNCHANGED <<page, historyVars>>

\* The loss of a record can be noticed if the mark of a good record covers it. No mark covers its own record.
CanRot(b) == \E n \in Block : Good(disk[n]) /\ disk[n].mark >= b

\* The disk loses a record that it had. That it happens once is a bound of the model.
Rot(b) ==
    /\ status = "down"
    /\ ~ rotten
    /\ Good(disk[b])
    /\ CanRot(b)
    /\ disk' = [disk EXCEPT ![b] = Torn]
    /\ cache' = disk'
    /\ rotten' = TRUE
    /\ UNCHANGED <<dirty, status, length, synced, machineVars, wrote, acked>>

\* The non-empty blocks after the log. They must be erased before an append, or they would later
\* look like part of the log.
Behind == {b \in Block : b > Readable /\ disk[b] # Empty}

\* Recovery finds every record that was once durable, and cuts off the torn tail.
Recover ==
    /\ status = "down"
    /\ Readable >= Marked
    /\ Write(Behind, [b \in Behind |-> Empty])
    /\ status' = IF Behind = {} THEN "up" ELSE "repair"
    /\ length' = Readable
    /\ synced' = Readable
    /\ UNCHANGED <<machineVars, historyVars>>

\* The log is read, and a record is missing that was durable once: the server does not serve.
Refuse ==
    /\ status = "down"
    /\ Readable < Marked
    /\ status' = "refused"
    /\ UNCHANGED <<diskVars, length, synced, machineVars, historyVars>>

\* The blocks that a fault may keep or tear. A model with a long log leaves out the blocks that are durable from the start, because
\* Next has 4^n instances of each fault for n blocks.
OpenBlocks == Block

\* Whatever can happen, in any order.
Next ==
    \/ \E v \in Value : WriteRecord(v)
    \/ Sync
    \/ \E kept, torn \in SUBSET OpenBlocks : SyncFails(kept, torn)
    \/ \E b \in Block : WriteBack(b)
    \/ \E n \in Block : Ack(n)
    \/ Apply
    \/ Save
    \/ \E kept, torn \in SUBSET OpenBlocks : Crash(kept, torn)
    \/ \E b \in Block : Rot(b)
    \/ Recover
    \/ Refuse

\* Spec has no fairness, so it only describes safety.
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------

\* The values of each variable.
Records == [value : Value, mark : 0 .. Last] \cup {Empty, TornRecord}
Logs == UNION {[1 .. n -> Value] : n \in 0 .. Last}
Machines == [state : Logs, index : 0 .. Last]

\* The types of all variables.
TypeOK ==
    /\ cache \in [Block -> Records]
    /\ disk \in [Block -> Records]
    /\ dirty \subseteq Block
    /\ status \in {"up", "repair", "failed", "down", "refused"}
    /\ length \in 0 .. Last
    /\ synced \in 0 .. length
    /\ memory \in Machines
    /\ page \in Machines
    /\ wrote \in Logs
    /\ acked \in Logs
    /\ rotten \in BOOLEAN

\* Does the server serve?
Serves == status = "up"

\* While the server is serving, every clean block is on the disk.
CleanIsDurable == Serves => \A b \in Block \ dirty : disk[b] = cache[b]

\* Every record that the server considers durable is on the disk.
SyncedIsDurable == Serves => \A n \in 1 .. synced : Good(disk[n]) /\ disk[n] = cache[n]

\* The records that a mark covers are on the disk, unless they have rotted.
MetaImpliesData ==
    ~ rotten => \A b \in Block : Good(disk[b]) => \A n \in 1 .. disk[b].mark : n # b => Good(disk[n])

\* An acknowledged record survives every crash.
AckedSurvivesCrash == Serves => IsPrefix(acked, log)

\* Each index contains the record that was appended there. In a cluster, other servers have that
\* same record.
LogMatching == Serves => \A n \in 1 .. length : n <= Len(wrote) => log[n] = wrote[n]

\* The log after a crash is a beginning of the log before it.
RecoveredIsPrefix == Serves => IsPrefix(log, wrote)

\* The state machine matches the log, both in memory and on disk.
StateMatchesLog == Serves => \A m \in {memory, page} : IsPrefix(m.state, log)

\* The state machine has applied each record up to its index exactly once.
AppliedOnce == Serves => Len(memory.state) = memory.index

\* A server refuses to serve only after corruption, and never after a mere crash.
RefusesOnlyCorrupt == status = "refused" => rotten

\* While the server serves, the file is empty after the log's end, so no old record can reappear there.
TailIsErased == Serves => \A b \in Block : b > length => disk[b] = Empty /\ cache[b] = Empty

\* An acknowledgement is never withdrawn, even in a crash.
MonotonicAcked == [][IsPrefix(acked, acked')]_vars

\* Fail-stop: a server that is not serving acknowledges, saves and applies nothing.
FailStop == [][~ Serves => UNCHANGED <<page, wrote, acked>> /\ (memory' = memory \/ status' = "down")]_vars

\* A server stops itself only when it has something to write.
FailsOnlyWriting == [][status' = "failed" => status = "failed" \/ dirty # {}]_vars

\* A new record's mark covers every record that is synced or acknowledged, so recovery notices the loss of any of them.
MarksCoverSynced == [][Serves /\ length' > length => cache'[length'].mark >= synced /\ synced >= Len(acked)]_vars

\* The saved state machine never goes back, and a restart continues from it.
MonotonicPage == [][page'.index >= page.index /\ memory'.index >= page'.index]_vars

\* The server takes every step that it can. Nothing forces a fault to happen.
FairSpec ==
    /\ Spec
    /\ \A v \in Value : WF_vars(WriteRecord(v))
    /\ \A n \in Block : WF_vars(Ack(n))
    /\ WF_vars(Sync) /\ WF_vars(Apply) /\ WF_vars(Save) /\ WF_vars(Recover) /\ WF_vars(Refuse)

\* If the faults stop, the log fills up, and every record is acknowledged, applied and saved.
EventuallySaved ==
    \/ []<>(status \in {"failed", "refused"})
    \/ []<><<status' = "down">>_status
    \/ <>[](Serves /\ Len(acked) = Last /\ page.index = Last)
=============================================================================
