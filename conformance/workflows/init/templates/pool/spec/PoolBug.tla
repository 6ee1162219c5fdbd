---- MODULE PoolBug ----
EXTENDS Pool

\* Lends a connection although none is free. Pool_overdrawn_bug.cfg puts it in the place of Borrow.
BorrowAnyway(w) ==
    /\ w \notin borrowers
    /\ borrowers' = borrowers \cup {w}
    /\ free' = free - 1
====
