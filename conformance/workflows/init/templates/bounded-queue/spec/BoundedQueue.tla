----------------------------- MODULE BoundedQueue -----------------------------
(***************************************************************************)
(* A queue with room for so many items.  Several producers put items into  *)
(* it, one consumer takes them out.  Who finds it full, or empty, waits:   *)
(* the action is not possible.                                             *)
(*                                                                         *)
(* The specification says what a queue is, a sequence, and not how one is  *)
(* made: the code beside it uses a ring of cells.                          *)
(***************************************************************************)
EXTENDS Naturals, Sequences

\* @typeAlias: item = {from: PRODUCER, number: Int};
BoundedQueue_typedefs == TRUE

CONSTANTS
    \* @type: Set(PRODUCER);
    Producer,
    \* @type: Int;
    Capacity,  \* how many items there is room for
    \* @type: Int;
    Count      \* how many items each producer has; they are numbered from 1

VARIABLES
    \* @type: Seq($item);
    queue,     \* what is in the queue, the oldest first
    \* @type: PRODUCER -> Int;
    sent,      \* sent[p]: how many items p has put
    \* @type: PRODUCER -> Int;
    received   \* received[p]: the number of the last item of p that was taken

vars == <<queue, sent, received>>

ASSUME CapacityAssumption == Capacity > 0

-----------------------------------------------------------------------------

Init ==
    /\ queue = <<>>
    /\ sent = [p \in Producer |-> 0]
    /\ received = [p \in Producer |-> 0]

\* Is there room for one more?
HasRoom == Len(queue) < Capacity

\* Producer p puts its next item at the end.
Put(p) ==
    /\ sent[p] < Count
    /\ HasRoom
    /\ queue' = Append(queue, [from |-> p, number |-> sent[p] + 1])
    /\ sent' = [sent EXCEPT ![p] = @ + 1]
    /\ UNCHANGED received

\* The consumer takes the oldest item.
Take ==
    /\ queue # <<>>
    /\ received' = [received EXCEPT ![Head(queue).from] = Head(queue).number]
    /\ queue' = Tail(queue)
    /\ UNCHANGED sent

Next ==
    \/ \E p \in Producer : Put(p)
    \/ Take

\* The consumer and the producers keep taking steps while they can.
Spec == Init /\ [][Next]_vars /\ WF_vars(Take) /\ WF_vars(\E p \in Producer : Put(p))

-----------------------------------------------------------------------------

\* The queue never exceeds its capacity.
Bounded == Len(queue) <= Capacity

\* The items of p that are in the queue, in their order.
ItemsOf(p) ==
    LET \* @type: $item => Bool;
        IsOwn(item) == item.from = p
    IN  SelectSeq(queue, IsOwn)

\* For each producer, the queue holds the items put and not yet taken, in order: nothing is lost, duplicated or reordered.
InOrder ==
    \A p \in Producer :
        /\ Len(ItemsOf(p)) = sent[p] - received[p]
        /\ \A i \in DOMAIN ItemsOf(p) : ItemsOf(p)[i].number = received[p] + i

\* Everything eventually arrives.
Delivered == <>(\A p \in Producer : received[p] = Count)
=============================================================================
