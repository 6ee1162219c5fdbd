---- MODULE Pool ----
EXTENDS Integers, FiniteSets, Sequences
CONSTANTS (* @type: Set(Str); *) Worker, (* @type: Int; *) Size
VARIABLES (* @type: Set(Str); *) borrowers, (* @type: Int; *) free

Init == borrowers = {} /\ free = Size

Borrow(w) ==
    /\ free > 0
    /\ w \notin borrowers
    /\ borrowers' = borrowers \cup {w}
    /\ free' = free - 1

GiveBack(w) ==
    /\ w \in borrowers
    /\ borrowers' = borrowers \ {w}
    /\ free' = free + 1

Next == \E w \in Worker : Borrow(w) \/ GiveBack(w)

NotOverdrawn == Cardinality(borrowers) <= Size
NoneLost == free + Cardinality(borrowers) = Size
====
