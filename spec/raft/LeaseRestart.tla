---------------------------- MODULE LeaseRestart ----------------------------
(***************************************************************************)
(* In RaftLease.tla, a server keeps its settings. A real server may        *)
(* restart with a shorter election timeout, or without leases, while a     *)
(* lease still rests on its last promise. This module shows that the       *)
(* server keeps that promise, because it stores the length of its          *)
(* promises. Each step is one turn of the server, with its disk write.     *)
(***************************************************************************)
EXTENDS Integers

CONSTANT Longest   \* the longest election timeout

VARIABLES
    length,    \* how long the promises of this run last, or 0 without leases
    stored,    \* no promise that may still run is longer than this: DURABLE
    promise,   \* RaftLease!promise
    wait,      \* how much longer the server stays out of elections because of an earlier run
    voted,     \* whether the server voted in the last step
    owed       \* history: how much longer some leader relies on the server

vars == <<length, stored, promise, wait, voted, owed>>

Max(a, b) == IF a > b THEN a ELSE b

Init == length = 0 /\ stored = 0 /\ promise = 0 /\ wait = 0 /\ voted = FALSE /\ owed = 0

\* The promise that a server assumes at its start covers the earlier ones, unless those were longer.
WaitFor(n) == IF stored > n THEN stored ELSE 0

\* The record changes only after the wait, because the server may restart again.
Store == stored' = IF wait' = 0 THEN length' ELSE stored

Restart(n) ==
    /\ length' = n /\ promise' = n /\ wait' = WaitFor(n) /\ voted' = FALSE
    /\ Store
    /\ UNCHANGED owed

Elapse ==
    /\ promise' = Max(0, promise - 1) /\ wait' = Max(0, wait - 1) /\ owed' = Max(0, owed - 1) /\ voted' = FALSE
    /\ UNCHANGED length
    /\ Store

HearLeader ==
    /\ promise' = length /\ owed' = Max(owed, length) /\ voted' = FALSE
    /\ UNCHANGED <<length, stored, wait>>

HearCandidate ==
    /\ voted' = (promise = 0 /\ wait = 0)
    /\ UNCHANGED <<length, stored, promise, wait, owed>>

Next == (\E n \in 0 .. Longest : Restart(n)) \/ Elapse \/ HearLeader \/ HearCandidate

Spec == Init /\ [][Next]_vars

\* The server does not vote while a leader relies on it.
PromiseIsKept == voted => owed = 0

-----------------------------------------------------------------------------
\* For the bug models

NoWait(n) == 0
StoreAtOnce == stored' = length'
=============================================================================
