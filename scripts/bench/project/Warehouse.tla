---- MODULE Warehouse ----
\* Orders reserve an item, are paid, and are shipped in the order of their payment.
EXTENDS FiniteSets, Naturals, Sequences
CONSTANTS Order, Item, Capacity
VARIABLES stock, orders, queue

Free == [status |-> "free", item |-> "none"]
Held(i) == Cardinality({o \in Order : orders[o].item = i})

Init == stock = [i \in Item |-> 0] /\ orders = [o \in Order |-> Free] /\ queue = <<>>

Restock(i) ==
  /\ stock[i] < Capacity
  /\ stock' = [stock EXCEPT ![i] = @ + 1]
  /\ UNCHANGED <<orders, queue>>

Reserve(o, i) ==
  /\ orders[o].status = "free"
  /\ Held(i) < stock[i]
  /\ orders' = [orders EXCEPT ![o] = [status |-> "reserved", item |-> i]]
  /\ UNCHANGED <<stock, queue>>

Cancel(o) ==
  /\ orders[o].status = "reserved"
  /\ orders' = [orders EXCEPT ![o] = Free]
  /\ UNCHANGED <<stock, queue>>

Pay(o) ==
  /\ orders[o].status = "reserved"
  /\ orders' = [orders EXCEPT ![o].status = "paid"]
  /\ queue' = Append(queue, o)
  /\ UNCHANGED stock

Ship ==
  /\ queue # <<>>
  /\ stock' = [stock EXCEPT ![orders[Head(queue)].item] = @ - 1]
  /\ orders' = [orders EXCEPT ![Head(queue)] = Free]
  /\ queue' = Tail(queue)

Next ==
  \/ \E i \in Item : Restock(i)
  \/ \E o \in Order, i \in Item : Reserve(o, i)
  \/ \E o \in Order : Cancel(o) \/ Pay(o)
  \/ Ship

InStock == \A i \in Item : Held(i) <= stock[i] /\ stock[i] <= Capacity
PaidAreQueued == {o \in Order : orders[o].status = "paid"} = {queue[n] : n \in DOMAIN queue}
====
