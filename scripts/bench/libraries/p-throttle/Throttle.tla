---- MODULE Throttle ----
\* A strict throttle. It may delay a call for longer than necessary, but must run it at once after an idle interval.
EXTENDS Integers
CONSTANTS Limit, Backlog
VARIABLES now, before, waiting   \* runs in this tick and in the last; the interval is two ticks

Init == now = 0 /\ before = 0 /\ waiting = 0

Min(a, b) == IF a < b THEN a ELSE b

Call == /\ waiting < Backlog /\ UNCHANGED before
        /\ \/ now + before < Limit /\ now' = now + 1 /\ UNCHANGED waiting
           \/ now + before + waiting > 0 /\ waiting' = waiting + 1 /\ UNCHANGED now

Tick == before' = now /\ now' \in 0..Min(waiting, Limit - now) /\ waiting' = waiting - now'

Next == Call \/ Tick

WithinLimit == now + before <= Limit
====
