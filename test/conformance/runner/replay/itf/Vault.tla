---- MODULE Vault ----
EXTENDS Integers, Variants
CONSTANT
  \* @type: Int;
  Unit
VARIABLES
  \* @type: USER -> Int;
  held,
  \* @type: Start(UNIT) | Put({ who: USER, n: Int });
  last
Users == {"a_OF_USER", "b_OF_USER"}
CInit == Unit = 10000000000000000001
Init == (\E k \in 1..5 : held = [u \in Users |-> k]) /\ last = Variant("Start", UNIT)
Next == \E u \in Users, n \in 1..2 : held' = [held EXCEPT ![u] = @ + n * Unit] /\ last' = Variant("Put", [who |-> u, n |-> n])
Inv == \E u \in Users : held[u] < 3 * Unit
====
