---- MODULE Shop ----
EXTENDS Naturals
CONSTANT Item
VARIABLES stock, reply

Init == stock = [i \in Item |-> 2] /\ reply = "none"

Sell(i) ==
  IF stock[i] > 0
  THEN stock' = [stock EXCEPT ![i] = @ - 1] /\ reply' = "sold"
  ELSE UNCHANGED stock /\ reply' = "sold out"

Restock(i) == stock' = [stock EXCEPT ![i] = 2] /\ reply' = "restocked"

Next == \E i \in Item : Sell(i) \/ Restock(i)
====
