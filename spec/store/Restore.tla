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
    failures,
    broken,    \* the parts whose connection broke in the last three seconds
    delayed    \* the parts in `broken` whose request has not reached the server

network == <<broken, delayed>>
vars == <<list, mark, next, request, doubtful, failures, network>>

Init ==
    /\ list = <<>> /\ mark = 0 /\ next = 1 /\ request = {} /\ doubtful = {} /\ failures = 0
    /\ broken = {} /\ delayed = {}

\* A delayed request reads a fresh mark, so the client waits before it sends a later part or ends.
HasWaited == broken \subseteq {next}

\* The client sends a part, and the server reads the mark.
Send(part) ==
    /\ request = {} /\ part = next /\ HasWaited
    /\ request' = {[part |-> part, mark |-> mark]}
    /\ UNCHANGED <<list, mark, next, doubtful, failures, network>>

IsUnchanged(w) == w.mark = mark

Write(w) ==
    IF IsUnchanged(w)
    THEN list' = Append(SelectSeq(list, LAMBDA part : part < w.part), w.part) /\ mark' = mark + 1
    ELSE UNCHANGED <<list, mark>>

\* The write is executed in time. If the mark has changed, the client must repeat the request.
Execute ==
    /\ \E w \in request : Write(w) /\ next' = IF IsUnchanged(w) THEN next + 1 ELSE next
    /\ request' = {}
    /\ UNCHANGED <<doubtful, failures, network>>

NextAfterFailure == next

TimeOut ==
    /\ request # {} /\ failures < MaxFailures
    /\ doubtful' = doubtful \cup request /\ request' = {}
    /\ next' = NextAfterFailure /\ failures' = failures + 1
    /\ UNCHANGED <<list, mark, network>>

ExecuteLate(w) ==
    /\ w \in doubtful
    /\ Write(w)
    /\ UNCHANGED <<next, request, doubtful, failures, network>>

\* The connection breaks before the server has read the mark. A later break is like a timeout.
Break(part) ==
    /\ request = {} /\ part = next /\ HasWaited /\ failures < MaxFailures
    /\ broken' = broken \cup {part} /\ delayed' = delayed \cup {part} /\ failures' = failures + 1
    /\ UNCHANGED <<list, mark, next, request, doubtful>>

ArriveLate(part) ==
    /\ part \in delayed
    /\ doubtful' = doubtful \cup {[part |-> part, mark |-> mark]} /\ delayed' = delayed \ {part}
    /\ UNCHANGED <<list, mark, next, request, failures, broken>>

\* The assumption about time: a request that has not read its mark after three seconds never will.
DelayedAfterWait == {}

Wait ==
    /\ broken # {}
    /\ broken' = {} /\ delayed' = DelayedAfterWait
    /\ UNCHANGED <<list, mark, next, request, doubtful, failures>>

Next ==
    \/ \E part \in 1 .. Parts : Send(part) \/ Break(part) \/ ArriveLate(part)
    \/ Execute \/ TimeOut \/ Wait
    \/ \E w \in doubtful : ExecuteLate(w)

Spec == Init /\ [][Next]_vars

\* Every acknowledged part stays in its place, also after the restore has ended.
PartsStay == \A part \in 1 .. next - 1 : part \in DOMAIN list /\ list[part] = part
=============================================================================
