---- MODULE Counters ----
\* Independent counters, whose steps cost almost nothing on either side.
EXTENDS Naturals
CONSTANTS N, Limit
VARIABLE counts

Init == counts = [i \in 1..N |-> 0]

Increment(i) ==
  /\ counts[i] < Limit
  /\ counts' = [counts EXCEPT ![i] = @ + 1]

Next == \E i \in 1..N : Increment(i)
====
