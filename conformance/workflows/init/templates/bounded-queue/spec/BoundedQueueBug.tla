--------------------------- MODULE BoundedQueueBug ---------------------------
(***************************************************************************)
(* Mistakes.  A *_bug.cfg puts one of them in the place of what it         *)
(* replaces, and must then be violated: a property that no mistake         *)
(* violates says nothing.                                                  *)
(***************************************************************************)
EXTENDS BoundedQueue

\* Allows one item too many; replaces HasRoom.
HasRoomForOneMore == Len(queue) <= Capacity

\* A consumer that takes the newest item, as from a stack; replaces Take.
TakeNewest ==
    /\ queue # <<>>
    /\ LET item == queue[Len(queue)] IN received' = [received EXCEPT ![item.from] = item.number]
    /\ queue' = SubSeq(queue, 1, Len(queue) - 1)
    /\ UNCHANGED sent
=============================================================================
