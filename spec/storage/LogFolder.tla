------------------------------ MODULE LogFolder ------------------------------
(***************************************************************************)
(* The files in which a real server stores its records. It appends to one  *)
(* log until that is full, continues in the next, and compacts the earlier *)
(* files into a base. The mark says how far the logs were durable.         *)
(*                                                                         *)
(* A file is the sequence of its valid records, and a missing file is      *)
(* empty. LogFile.tla describes the blocks within one file.                *)
(***************************************************************************)
EXTENDS Integers, Sequences, TLC

CONSTANTS
    MaxFile,      \* the highest number of a file
    Key,
    ChangesTo(_)  \* the possible writes to these values. Each maps a key to a value, Absent or Keep

VARIABLES
    cache,     \* the files, as the process sees them
    disk,      \* the files, as far as they are known to be durable
    torn,      \* whether a part of a record follows the valid records of a log
    damaged,   \* whether the disk has ever lost durable data
    server,    \* the memory of the process
    promised,  \* the values after the last acknowledged write, or the last start
    latest     \* the same, with the write that is under way

files == <<cache, disk, torn, damaged>>
vars == <<files, server, promised, latest>>

Absent == 0
Keep == -1
NoValues == [k \in Key |-> Absent]
NoChange == [k \in Key |-> Keep]
Apply(values, change) == [k \in Key |-> IF change[k] = Keep THEN values[k] ELSE change[k]]

Record(kind, change) == [kind |-> kind, change |-> change]
Begin == Record("begin", NoChange)
End == Record("end", NoChange)
Position(n, count) == [log |-> n, count |-> count]

Number == 1 .. MaxFile
Log(n) == "log-" \o ToString(n)
Base(n) == "base-" \o ToString(n)
File == {"mark", Log(MaxFile + 1)} \cup {Log(n) : n \in Number} \cup {Base(n) : n \in Number}

Exists(file) == file # <<>>
IsEnded(file) == Exists(file) /\ file[Len(file)] = End
IsDurable(f) == disk[f] = cache[f]
HasDurableName(f) == Exists(disk[f]) = Exists(cache[f])

\* `plans` contains the bases that are still to be written. `reached` is the next mark.
Down == [phase |-> "down", log |-> 0, change |-> NoChange, plans |-> {}, reached |-> Position(0, 0)]
IsUp == server.phase # "down"
Current == Log(server.log)

-----------------------------------------------------------------------------
\* A start reads the newest base, and the logs after it up to the first that has no end record.
RECURSIVE BaseUpTo(_), OpenLogFrom(_), RecordsOf(_, _), Replay(_, _)
BaseUpTo(n) == IF n = 0 \/ Exists(cache[Base(n)]) THEN n ELSE BaseUpTo(n - 1)
OpenLogFrom(n) == IF IsEnded(cache[Log(n)]) THEN OpenLogFrom(n + 1) ELSE n
RecordsOf(from, to) == IF from > to THEN <<>> ELSE cache[Log(from)] \o RecordsOf(from + 1, to)
Replay(values, records) ==
    IF records = <<>> THEN values ELSE Replay(Apply(values, Head(records).change), Tail(records))

LastBase == BaseUpTo(MaxFile)
LastLog == OpenLogFrom(LastBase + 1)
Recovered ==
    LET base == IF LastBase = 0 THEN <<>> ELSE cache[Base(LastBase)]
    IN  Replay(NoValues, base \o RecordsOf(LastBase + 1, LastLog))

IsBeforeMark(n, count) ==
    LET mark == cache["mark"][1] IN n < mark.log \/ (n = mark.log /\ count < mark.count)

ReachesMark == Exists(cache["mark"]) /\ ~IsBeforeMark(LastLog, Len(cache[Log(LastLog)]))
NextLogIsUnused == Len(cache[Log(LastLog + 1)]) <= 1
LooksWhole == Exists(cache[Log(LastLog)]) /\ ReachesMark /\ NextLogIsUnused

\* After a kill, the process can read names and records that are not on the disk.
NamesAreDurable == \A f \in File : HasDurableName(f)
LogsAreDurable == \A n \in LastBase + 1 .. LastLog : IsDurable(Log(n))

\* An interrupted compaction starts again. Its base then includes the changes in the last log,
\* which is harmless because replaying them gives the same values.
Start ==
    /\ ~IsUp /\ LooksWhole /\ ~torn
    /\ NamesAreDurable /\ LogsAreDurable
    /\ server' = [Down EXCEPT
          !.phase = "idle",
          !.log = LastLog,
          !.reached = Position(LastLog, Len(cache[Log(LastLog)])),
          !.plans = IF LastLog > LastBase + 1 THEN {[n |-> LastLog - 1, values |-> Recovered]} ELSE {}]
    /\ promised' = Recovered /\ latest' = Recovered
    /\ UNCHANGED files

Refuse == ~IsUp /\ ~LooksWhole /\ UNCHANGED vars

Erase ==
    /\ ~IsUp /\ LooksWhole /\ torn
    /\ torn' = FALSE
    /\ UNCHANGED <<cache, disk, damaged, server, promised, latest>>

-----------------------------------------------------------------------------
Put(f, records) ==
    /\ cache' = [cache EXCEPT ![f] = records]
    /\ UNCHANGED <<disk, torn, damaged, promised, latest>>

Submit(change) ==
    /\ server.phase = "idle"
    /\ server' = [server EXCEPT !.phase = "submitted", !.change = change]
    /\ latest' = Apply(promised, change)
    /\ UNCHANGED <<files, promised>>

NextLogIsReady == Exists(disk[Log(server.log + 1)])

EndLog ==
    /\ server.phase = "submitted" /\ NextLogIsReady
    /\ Put(Current, Append(cache[Current], End))
    /\ server' = [server EXCEPT !.phase = "ending"]

WriteTo(n, plans) ==
    /\ Put(Log(n), Append(cache[Log(n)], Record("changes", server.change)))
    /\ server' = [server EXCEPT !.phase = "writing", !.log = n, !.change = NoChange, !.plans = plans]

Write == server.phase = "submitted" /\ WriteTo(server.log, server.plans)

EndIsDurable == IsDurable(Current)

WriteToNextLog ==
    /\ server.phase = "ending" /\ EndIsDurable
    /\ WriteTo(server.log + 1, server.plans \cup {[n |-> server.log, values |-> promised]})

RecordIsDurable == IsDurable(Current)

Acknowledge ==
    /\ server.phase = "writing" /\ RecordIsDurable
    /\ server' = [server EXCEPT !.phase = "idle", !.reached = Position(server.log, Len(cache[Current]))]
    /\ promised' = latest
    /\ UNCHANGED <<files, latest>>

NextMark == server.reached
WriteMark == IsUp /\ Put("mark", <<NextMark>>) /\ UNCHANGED server

\* A new file is written and synced under a temporary name. MakeLog and MakeBase rename it.
MakeLog ==
    /\ IsUp /\ server.log < MaxFile /\ ~Exists(cache[Log(server.log + 1)])
    /\ Put(Log(server.log + 1), <<Begin>>)
    /\ UNCHANGED server

MakeBase ==
    \E plan \in server.plans :
        /\ \A other \in server.plans : plan.n <= other.n
        /\ Put(Base(plan.n), <<Record("end", plan.values)>>)
        /\ server' = [server EXCEPT !.plans = @ \ {plan}]

IsUsableBase(n) == Exists(disk[Base(n)])

Delete ==
    /\ IsUp /\ LastBase > 0 /\ IsUsableBase(LastBase)
    /\ \E f \in {Log(n) : n \in 1 .. LastBase} \cup {Base(n) : n \in 1 .. LastBase - 1} :
        Exists(cache[f]) /\ Put(f, <<>>)
    /\ UNCHANGED server

-----------------------------------------------------------------------------
Unsynced == {f \in File : ~IsDurable(f)}
DiskWith(S) == [f \in File |-> IF f \in S THEN cache[f] ELSE disk[f]]
Sync(S) == disk' = DiskWith(S) /\ UNCHANGED <<cache, torn, damaged, server, promised, latest>>

SyncFile == \E f \in Unsynced : HasDurableName(f) /\ Sync({f})
SyncFolder == Sync({f \in Unsynced : ~HasDurableName(f)})

\* The process is killed, or stops after a failed write. The cache stays.
Kill == server' = Down /\ UNCHANGED <<files, promised, latest>>

\* Each unsynced write, rename and deletion takes effect or not, in any combination.
PowerFails ==
    /\ \E S \in SUBSET Unsynced : disk' = DiskWith(S)
    /\ cache' = disk' /\ torn' \in BOOLEAN /\ server' = Down
    /\ UNCHANGED <<damaged, promised, latest>>

\* Without the mark or a later log, lost records look like a write that never ended.
IsNoticeable(n, count) == IsBeforeMark(n, count) \/ Len(cache[Log(n + 1)]) > 1

\* Once, the disk loses a whole file or the end of a log.
Damage ==
    /\ ~IsUp /\ ~damaged /\ Unsynced = {}
    /\ \/ \E f \in File : Exists(disk[f]) /\ disk' = [disk EXCEPT ![f] = <<>>]
       \/ \E n \in Number : \E count \in 1 .. Len(disk[Log(n)]) - 1 :
            IsNoticeable(n, count) /\ disk' = [disk EXCEPT ![Log(n)] = SubSeq(@, 1, count)]
    /\ cache' = disk' /\ damaged' = TRUE
    /\ UNCHANGED <<torn, server, promised, latest>>

-----------------------------------------------------------------------------
Init ==
    /\ disk = ("mark" :> <<Position(1, 1)>>) @@ (Log(1) :> <<Begin>>) @@ [f \in File |-> <<>>]
    /\ cache = disk /\ torn = FALSE /\ damaged = FALSE
    /\ server = Down /\ promised = NoValues /\ latest = NoValues

SystemCall ==
    \/ Erase \/ Write \/ EndLog \/ WriteToNextLog \/ WriteMark
    \/ MakeLog \/ MakeBase \/ Delete \/ SyncFile \/ SyncFolder

Next ==
    \/ Start \/ Refuse \/ Acknowledge \/ SystemCall
    \/ \E change \in ChangesTo(promised) : Submit(change)
    \/ Kill \/ PowerFails \/ Damage

Spec == Init /\ [][Next]_vars

\* A start finds every acknowledged write, and all or nothing of the write that was under way.
NothingIsLost == ~IsUp /\ LooksWhole => Recovered \in {promised, latest}

\* Crashes alone never make a server refuse its directory.
OpensUnlessDamaged == ~IsUp /\ ~damaged => LooksWhole
=============================================================================
