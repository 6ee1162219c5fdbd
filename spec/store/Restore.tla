------------------------------- MODULE Restore ------------------------------
(***************************************************************************)
(* `lockstep restore` writes a large list in parts, one request after      *)
(* another. It repeats a request that has failed. But a write that has     *)
(* timed out may still be executed later, and a part replaces all that     *)
(* follows it. So the server first reads the key's mark, and writes only   *)
(* if the mark is unchanged.                                               *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANTS Parts, MaxFailures

VARIABLES
    list,      \* the parts that the key holds
    mark,      \* changes with each write of the key
    next,      \* the first part that is not acknowledged
    request,   \* the write that the server waits for: a set of at most one
    doubtful,  \* the writes that have timed out
    failures

vars == <<list, mark, next, request, doubtful, failures>>

Init == list = <<>> /\ mark = 0 /\ next = 1 /\ request = {} /\ doubtful = {} /\ failures = 0

\* The client sends a part, and the server reads the mark.
Send(part) ==
    /\ request = {} /\ part = next
    /\ request' = {[part |-> part, mark |-> mark]}
    /\ UNCHANGED <<list, mark, next, doubtful, failures>>

IsUnchanged(w) == w.mark = mark

Write(w) ==
    IF IsUnchanged(w)
    THEN list' = Append(SelectSeq(list, LAMBDA part : part < w.part), w.part) /\ mark' = mark + 1
    ELSE UNCHANGED <<list, mark>>

\* The write is executed in time. If the mark has changed, the client must repeat the request.
Execute ==
    /\ \E w \in request : Write(w) /\ next' = IF IsUnchanged(w) THEN next + 1 ELSE next
    /\ request' = {}
    /\ UNCHANGED <<doubtful, failures>>

NextAfterFailure == next

TimeOut ==
    /\ request # {} /\ failures < MaxFailures
    /\ doubtful' = doubtful \cup request /\ request' = {}
    /\ next' = NextAfterFailure /\ failures' = failures + 1
    /\ UNCHANGED <<list, mark>>

ExecuteLate(w) ==
    /\ w \in doubtful
    /\ Write(w)
    /\ UNCHANGED <<next, request, doubtful, failures>>

Next ==
    \/ \E part \in 1 .. Parts : Send(part)
    \/ Execute \/ TimeOut
    \/ \E w \in doubtful : ExecuteLate(w)

Spec == Init /\ [][Next]_vars

\* Every acknowledged part stays in its place, also after the restore has ended.
PartsStay == \A part \in 1 .. next - 1 : part \in DOMAIN list /\ list[part] = part
=============================================================================
