---- MODULE Queue ----
\* A queue of tasks that can be paused, and whose limit on running tasks can change.
EXTENDS Integers, Sequences, FiniteSets
CONSTANTS Task, Limits
VARIABLES waiting, running, limit, paused, watching

Init == waiting = <<>> /\ running = {} /\ limit = 1 /\ paused = FALSE /\ watching = FALSE

Min(a, b) == IF a < b THEN a ELSE b

\* Starts as many tasks as fit; drained() resolves when nothing is left.
Settle(q, r, l, p, w) ==
    LET n == IF p \/ Cardinality(r) >= l THEN 0 ELSE Min(Len(q), l - Cardinality(r)) IN
    /\ waiting' = SubSeq(q, n + 1, Len(q))
    /\ running' = r \cup {q[i] : i \in 1..n}
    /\ limit' = l /\ paused' = p
    /\ watching' = (w /\ (q # <<>> \/ r # {}))

New(t) == t \notin running /\ \A i \in DOMAIN waiting : waiting[i] # t

Push(t) == New(t) /\ Settle(Append(waiting, t), running, limit, paused, watching)

Unshift(t) == New(t) /\ Settle(<<t>> \o waiting, running, limit, paused, watching)

Finish(t) == t \in running /\ Settle(waiting, running \ {t}, limit, paused, watching)

SetLimit(n) == Settle(waiting, running, n, paused, watching)

Pause == Settle(waiting, running, limit, TRUE, watching)

Resume == Settle(waiting, running, limit, FALSE, watching)

Drained == ~watching /\ Settle(waiting, running, limit, paused, TRUE)

Next == \/ \E t \in Task : Push(t) \/ Unshift(t) \/ Finish(t)
        \/ \E n \in Limits : SetLimit(n)
        \/ Pause \/ Resume \/ Drained

NoIdleWorker == waiting # <<>> /\ ~paused => Cardinality(running) >= limit
====
