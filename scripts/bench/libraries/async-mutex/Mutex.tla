---- MODULE Mutex ----
\* A mutex that clients receive in order. A client may also wait until it is unlocked, and Cancel rejects all queued clients.
EXTENDS Sequences
CONSTANT Client
VARIABLES pc, queue

Init == pc = [c \in Client |-> "idle"] /\ queue = <<>>

Locked == \E c \in Client : pc[c] = "holding"

Acquire(c) ==
    /\ pc[c] = "idle"
    /\ pc' = [pc EXCEPT ![c] = IF Locked THEN "queued" ELSE "holding"]
    /\ queue' = IF Locked THEN Append(queue, c) ELSE queue

Release(c) ==
    /\ pc[c] = "holding"
    /\ IF queue = <<>> THEN pc' = [d \in Client |-> "idle"] /\ UNCHANGED queue
       ELSE pc' = [pc EXCEPT ![c] = "idle", ![Head(queue)] = "holding"] /\ queue' = Tail(queue)

WaitForUnlock(c) ==
    /\ pc[c] = "idle"
    /\ pc' = [pc EXCEPT ![c] = IF Locked THEN "watching" ELSE "idle"]
    /\ UNCHANGED queue

Cancel == pc' = [c \in Client |-> IF pc[c] = "queued" THEN "idle" ELSE pc[c]] /\ queue' = <<>>

Next == Cancel \/ \E c \in Client : Acquire(c) \/ Release(c) \/ WaitForUnlock(c)

Exclusive == \A c, d \in Client : pc[c] = "holding" /\ pc[d] = "holding" => c = d
====
