----------------------------- MODULE DivergedLog ----------------------------
(***************************************************************************)
(* If other servers have lost data unnoticed, a leader may lack committed  *)
(* entries. A follower then stops before its log changes on the disk. It   *)
(* compares only its last committed entry, which takes constant time.      *)
(*                                                                         *)
(* The code is Loop.deliver in src/replica/loop.ts.                        *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS MaxTerm, MaxIndex

VARIABLES
    term,
    log,        \* the values on the disk: a command is the term that proposed it
    committed,  \* the prefix of the log that was committed
    stopped

vars == <<term, log, committed, stopped>>

NoOp == 0

Init == term = 0 /\ log = <<>> /\ committed = <<>> /\ stopped = FALSE

IsCut(new) == Len(new) < Len(committed)
IsReplaced(new) == Len(committed) \in DOMAIN new /\ new[Len(committed)] # log[Len(committed)]

\* A new leader replaces the log from index `first` on, and commits all of its entries or none.
Receive(first, last, isNoOp, commits) ==
    LET new == [k \in 1 .. last |-> IF k < first THEN log[k] ELSE IF isNoOp THEN NoOp ELSE term + 1]
    IN  /\ ~stopped /\ term < MaxTerm /\ first <= last /\ first <= Len(log) + 1
        /\ term' = term + 1
        /\ stopped' = (IsCut(new) \/ IsReplaced(new))
        /\ log' = IF stopped' THEN log ELSE new
        /\ committed' = IF commits /\ ~stopped' THEN new ELSE committed

Next == \E first, last \in 1 .. MaxIndex, isNoOp, commits \in BOOLEAN : Receive(first, last, isNoOp, commits)

Spec == Init /\ [][Next]_vars

\* The check cannot tell two entries without a command apart.
IsProtected(entries) == entries # <<>> /\ entries[Len(entries)] # NoOp

CommittedEntriesStay == IsProtected(committed) => \A k \in DOMAIN committed : k \in DOMAIN log /\ log[k] = committed[k]

\* Each bug model replaces one rule with one of these operators.
Always(x) == TRUE
Never(x) == FALSE
=============================================================================
