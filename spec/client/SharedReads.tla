----------------------------- MODULE SharedReads ----------------------------
(***************************************************************************)
(* A server lets many readers share one read of its protocol, and serves   *)
(* them from its own state machine, which may lag behind the protocol.     *)
(*                                                                         *)
(* The protocol appears only through its ReadsAreLinearizable: a read's    *)
(* index covers all that was committed when the read began. So the read    *)
(* may be a leader's, a follower's, or one that another server makes on    *)
(* request.                                                                *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS Reader, MaxReads, MaxIndex

VARIABLES
    committed,  \* the length of the cluster's committed log
    began,      \* began[r]: committed when read r began, or -1
    arrived,    \* the readers without a read
    open,       \* pairs of a reader and its read
    answered,   \* pairs of a reader and the index that it waits for
    asked,      \* history: asked[c] is committed when reader c arrived, or -1
    served      \* history: pairs of a reader and the applied index that it saw

vars == <<committed, began, arrived, open, answered, asked, served>>

Read == 1 .. MaxReads
ReadersIn(pairs) == {x[1] : x \in pairs}

Init ==
    /\ committed = 0 /\ began = [r \in Read |-> -1] /\ asked = [c \in Reader |-> -1]
    /\ arrived = {} /\ open = {} /\ answered = {} /\ served = {}

Commit ==
    /\ committed < MaxIndex
    /\ committed' = committed + 1
    /\ UNCHANGED <<began, arrived, open, answered, asked, served>>

Arrive(c) ==
    /\ asked[c] = -1
    /\ asked' = [asked EXCEPT ![c] = committed]
    /\ arrived' = arrived \cup {c}
    /\ UNCHANGED <<committed, began, open, answered, served>>

\* The protocol accepts a read with a new name.
Begin(r) ==
    /\ began[r] = -1
    /\ began' = [began EXCEPT ![r] = committed]
    /\ open' = open \cup (arrived \X {r})
    /\ arrived' = {}
    /\ UNCHANGED <<committed, answered, asked, served>>

Sharing(r) == {c \in Reader : <<c, r>> \in open}

\* The protocol answers read r with index n, possibly late or again.
Answer(r, n) ==
    /\ began[r] # -1 /\ n \in began[r] .. committed
    /\ answered' = answered \cup (Sharing(r) \X {n})
    /\ open' = {x \in open : x[2] # r}
    /\ UNCHANGED <<committed, began, arrived, asked, served>>

\* The state machine has applied n entries.
Serve(n) ==
    /\ n <= committed
    /\ served' = served \cup (ReadersIn({x \in answered : x[2] <= n}) \X {n})
    /\ answered' = {x \in answered : x[2] > n}
    /\ UNCHANGED <<committed, began, arrived, open, asked>>

\* The server's term or role has changed, so the protocol may have dropped its reads.
StartOver ==
    /\ arrived' = arrived \cup ReadersIn(open \cup answered)
    /\ open' = {} /\ answered' = {}
    /\ UNCHANGED <<committed, began, asked, served>>

Next ==
    \/ Commit \/ StartOver
    \/ \E c \in Reader : Arrive(c)
    \/ \E r \in Read : Begin(r)
    \/ \E r \in Read, n \in 0 .. MaxIndex : Answer(r, n)
    \/ \E n \in 0 .. MaxIndex : Serve(n)

Spec == Init /\ [][Next]_vars

\* A reader sees all that was committed when it arrived.
ServedAreFresh == \A x \in served : asked[x[1]] <= x[2]
=============================================================================
