---- MODULE Lru ----
\* A cache that evicts the least recently used key, and purges a key Ttl ticks after its last use.
EXTENDS Integers, Sequences
CONSTANTS Key, Max, Ttl
VARIABLES order, left, size   \* the most recent key is first

Init == order = <<>> /\ left = [k \in Key |-> 0] /\ size = 0

Without(k) == SelectSeq(order, LAMBDA x : x # k)

Keep(o, l) == /\ order' = o /\ size' = Len(o)
              /\ left' = [k \in Key |-> IF \E i \in DOMAIN o : o[i] = k THEN l[k] ELSE 0]

Cut(o) == IF Len(o) > Max THEN SubSeq(o, 1, Max) ELSE o

Set(k) == Keep(Cut(<<k>> \o Without(k)), [left EXCEPT ![k] = Ttl])

Get(k) == left[k] > 0 /\ Keep(<<k>> \o Without(k), [left EXCEPT ![k] = Ttl])

Delete(k) == Keep(Without(k), left)

Tick == Keep(SelectSeq(order, LAMBDA k : left[k] > 1), [k \in Key |-> left[k] - 1])

Next == Tick \/ \E k \in Key : Set(k) \/ Get(k) \/ Delete(k)

Fits == size <= Max
====
