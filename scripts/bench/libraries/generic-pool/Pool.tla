---- MODULE Pool ----
\* A pool whose resources take time to create. No resource may outlive a shutdown.
EXTENDS Integers
CONSTANTS MinSize, MaxSize, Clients
VARIABLES creating, alive, lent, waiting, phase

Min(a, b) == IF a < b THEN a ELSE b

Max(a, b) == IF a > b THEN a ELSE b

Init == creating = MinSize /\ alive = 0 /\ lent = 0 /\ waiting = 0 /\ phase = "open"

\* Lends what is idle and creates what is missing. Shutdown is drain(), then clear().
Settle(c, a, l, w, p) ==
    LET n == Min(w, a - l)
        want == Max(Min(w - n, MaxSize - a), IF p = "open" THEN MinSize - a ELSE 0)
        over == p # "open" /\ w = 0 /\ l = 0 /\ c = 0 IN
    /\ lent' = l + n /\ waiting' = w - n /\ creating' = Max(c, want)
    /\ alive' = IF over THEN 0 ELSE a
    /\ phase' = IF over THEN "closed" ELSE p

Acquire == phase = "open" /\ lent + waiting < Clients /\ Settle(creating, alive, lent, waiting + 1, phase)

Created == creating > 0 /\ Settle(creating - 1, alive + 1, lent, waiting, phase)

Release == lent > 0 /\ Settle(creating, alive, lent - 1, waiting, phase)

Destroy == lent > 0 /\ Settle(creating, alive - 1, lent - 1, waiting, phase)

Shutdown == phase = "open" /\ Settle(creating, alive, lent, waiting, "closing")

Next == Acquire \/ Created \/ Release \/ Destroy \/ Shutdown

Bounded == alive + creating <= MaxSize

NoLeak == phase = "closed" => alive + creating = 0
====
