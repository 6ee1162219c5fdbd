---------------------------- MODULE PullRaftOnDisk ----------------------------
(***************************************************************************)
(* In PullRaft.tla, a step includes its disk write. Here a primary sends   *)
(* an entry while it is still writing it, so both disks write in parallel. *)
(*                                                                         *)
(* A member handles nothing else during a write, so only a crash makes a   *)
(* difference. Other members may then have an entry that the primary has   *)
(* lost. The primary has not counted its own copy, because it counts only  *)
(* durable entries.                                                        *)
(***************************************************************************)
EXTENDS PullRaft

\* The response of primary i to query m, including the entry that it is still writing.
\* @type: ($message, NAME, $entry) => $message;
EarlyResponse(m, i, entry) ==
    LET longer == Append(log[i], entry)
        from == IF m.exclusive THEN m.index + 1 ELSE Max2(m.index, 1)
    IN  [PullEntriesResponse(i, m.from, m.index, m.exclusive) EXCEPT
            !.entries = SubSeq(longer, from, Min2(m.index + MaxEntries, Len(longer))),
            !.position = LastOf(longer)]

\* Primary i gets a command, answers queries with it, and crashes before it is on the disk. The first entry of a term is written before
\* anybody gets it: without it i would not know, when it restarts, that it has led.
CrashWhileWriting(i, v) ==
    /\ Writable(i)
    /\ LastIndex(i) < MaxIndex
    /\ LET entry == Entry(currentTerm[i], v)
           queries == {m \in msgs : m.type = "PullEntriesRequest" /\ m.to = i}
       IN  /\ msgs' = msgs \cup {EarlyResponse(m, i, entry) : m \in queries}
           /\ written' = [written EXCEPT ![currentTerm[i]] = Append(log[i], entry)]
    /\ Crash(i, MayHaveLost(i))
    /\ UNCHANGED <<elections, committed, asked>>

OnDiskNext == Next \/ \E i \in Crashable, v \in Value : CrashWhileWriting(i, v)

OnDiskSpec == Init /\ [][OnDiskNext]_vars
=============================================================================
