------------------------------- MODULE Salvage ------------------------------
(***************************************************************************)
(* The library's `restore` computes a state from the folder of one         *)
(* surviving member. The lost members may have acknowledged any command in *)
(* the survivor's log, so it applies the whole log. Beyond the commit      *)
(* index, a log of MultiPaxos may have gaps, and so may lack a client's    *)
(* registration.                                                           *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANTS MaxLength, MaxSerial, MayHaveGaps

VARIABLES
    log,      \* the survivor's log, with one client: Gap, Register, or the serial number of a command
    commit,   \* the survivor's commit index
    restored  \* the commands that a restore of this log executes, in order

vars == <<log, commit, restored>>

Gap == -1
Register == 0
Serial == 1 .. MaxSerial
Range(s) == {s[k] : k \in DOMAIN s}

AcceptsUnknown(k) == MayHaveGaps /\ k > commit
HasSession(k) == AcceptsUnknown(k) \/ Register \in Range(SubSeq(log, 1, k))
IsDuplicate(serial, executed) == serial \in Range(executed)
End == Len(log)

RECURSIVE Replay(_)
Replay(k) ==
    IF k = 0 THEN <<>>
    ELSE LET executed == Replay(k - 1) IN
         IF log[k] \in Serial /\ HasSession(k) /\ ~ IsDuplicate(log[k], executed)
         THEN Append(executed, log[k]) ELSE executed

Init == log = <<>> /\ commit = 0 /\ restored = <<>>

\* The first entry is the registration, unless the survivor has missed it.
Receive(entry) ==
    /\ Len(log) < MaxLength
    /\ entry = Gap => MayHaveGaps
    /\ entry \in Serial => log # <<>>
    /\ log' = Append(log, entry) /\ UNCHANGED commit
    /\ restored' = Replay(End)'

Commit ==
    /\ commit < Len(log) /\ log[commit + 1] # Gap
    /\ commit' = commit + 1 /\ UNCHANGED log
    /\ restored' = Replay(End)'

Next == Commit \/ \E entry \in Gap .. MaxSerial : Receive(entry)

Spec == Init /\ [][Next]_vars

\* Every command that has reached the survivor is executed exactly once.
EachCommandOnce ==
    \A serial \in Serial :
        Len(SelectSeq(restored, LAMBDA other : other = serial)) = IF serial \in Range(log) THEN 1 ELSE 0
=============================================================================
