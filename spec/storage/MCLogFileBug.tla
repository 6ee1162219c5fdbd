----------------------------- MODULE MCLogFileBug -----------------------------
(***************************************************************************)
(* Deliberate bugs for LogFile. Each model in bugs/ replaces an operator   *)
(* with a broken version, and must then violate a property. A label such   *)
(* as S1 names the mutant that puts the same bug into the code.            *)
(***************************************************************************)
EXTENDS MCLogFile

\* Recovery counts the file's blocks instead of its records. Replaces Recover.
RecoverCountsPlaces ==
    /\ status = "down"
    /\ Readable >= Marked
    /\ Write(Behind, [b \in Behind |-> Empty])
    /\ status' = IF Behind = {} THEN "up" ELSE "repair"
    /\ length' = Readable
    /\ synced' = Last
    /\ UNCHANGED <<machineVars, historyVars>>

\* S1. The server acknowledges a record before it is durable. Replaces Acknowledgeable.
Written == length

\* S3. The server ignores a failed fsync. Replaces SyncFails.
SyncFailsUnnoticed(kept, torn) ==
    /\ dirty # {}
    /\ FsyncFails(kept, torn)
    /\ status' = "up"
    /\ synced' = length
    /\ UNCHANGED <<length, machineVars, historyVars>>

\* S4. The server retries a failed fsync, which then succeeds without writing anything. Replaces
\* MaySync.
MaySyncAgain == status \in {"failed", "repair"} \/ (status = "up" /\ synced < length)

\* S5. Recovery ignores checksums. Replaces Good.
\* @type: ($content) => Bool;
NotEmpty(r) == r # Empty

\* S6. Recovery ignores the marks, so it treats every unreadable record as a torn tail. Replaces
\* Marked.
NothingMarked == 0

\* Recovery treats a bad record before a good record as corruption, although a crash can cause that.
\* Replaces Marked.
LastGood == CHOOSE n \in 0 .. Last :
    /\ n = 0 \/ Good(disk[n])
    /\ \A b \in Block : Good(disk[b]) => b <= n

\* A mark counts the written records instead of the durable records. Replaces Mark.
MarkOfWritten == length

\* The mark is one too low, so the loss of the last durable record goes unnoticed. Replaces Mark.
MarkTooLow == IF synced > 0 THEN synced - 1 ELSE 0

\* Recovery erases only the first block after the log. Replaces Behind.
NextBehind == {b \in Block : b = Readable + 1 /\ disk[b] # Empty}

\* The server calls fsync only if a block is dirty, so it waits forever once the kernel has written the blocks. Replaces MaySync.
MaySyncIfDirty == status \in {"up", "repair"} /\ dirty # {}

\* The state machine restarts empty instead of loading its page. Replaces Crash.
CrashIgnoresPage(kept, torn) ==
    /\ status # "down"
    /\ PowerFails(kept, torn)
    /\ status' = "down"
    /\ length' = 0
    /\ synced' = 0
    /\ memory' = Fresh
    /\ UNCHANGED <<page, historyVars>>

\* Recovery leaves old blocks after the log, so they reappear after the next record. Replaces
\* Behind.
NothingBehind == {}

\* S7. A record is applied when it is in the log, though the page may be saved before the record is
\* durable. Replaces Applicable.
ApplicableAtOnce == length

\* S8. The state is saved first, and the index of the last record applied with the next page.
\* Replaces Saved.
SavedInTwo ==
    IF page.state # memory.state THEN [state |-> memory.state, index |-> page.index] ELSE memory

\* Even the last record may rot, which cannot be distinguished from a torn tail. Replaces CanRot.
CanRotAnywhere(b) == b \in Block

\* The process may also exit without a machine crash. The cache then keeps blocks that are not on
\* disk. Replaces Crash.
CrashOrExit(kept, torn) ==
    /\ status # "down"
    /\ \/ PowerFails(kept, torn)
       \/ kept = {} /\ torn = {} /\ UNCHANGED diskVars
    /\ status' = "down"
    /\ length' = 0
    /\ synced' = 0
    /\ memory' = page
    /\ UNCHANGED <<page, historyVars>>

\* Recovery reads the cache, and assumes that its contents are durable. Replaces Readable.
ReadableInCache == CHOOSE n \in 0 .. Last : (\A m \in 1 .. n : Good(cache[m])) /\ (n < Last => ~ Good(cache[n + 1]))

\* The server starts its acknowledgements again from the first record. Replaces Ack.
AckAnew(n) ==
    /\ status = "up"
    /\ n <= Acknowledgeable
    /\ acked' = First(log, n)
    /\ UNCHANGED <<diskVars, status, length, synced, machineVars, wrote, rotten>>

\* After a failed fsync, the server still acknowledges earlier records. Replaces Ack.
AckAfterFailure(n) ==
    /\ status \in {"up", "failed"}
    /\ n > Len(acked)
    /\ n <= Acknowledgeable
    /\ acked' = First(log, n)
    /\ UNCHANGED <<diskVars, status, length, synced, machineVars, wrote, rotten>>

\* The server calls fsync whether it has written something or not, and goes down when it fails.
\* Replaces SyncFails.
SyncFailsWithoutNeed(kept, torn) ==
    /\ status \in {"up", "repair"}
    /\ FsyncFails(kept, torn)
    /\ status' = "failed"
    /\ UNCHANGED <<length, synced, machineVars, historyVars>>
=============================================================================
