----------------------- MODULE MCMultiPaxosExtendedBug ------------------------
(***************************************************************************)
(* Mistakes in the options of MultiPaxosExtended.  Each operator here      *)
(* replaces one of that module in a *_bug.cfg model, and the model must    *)
(* then be violated.                                                       *)
(***************************************************************************)
EXTENDS MCMultiPaxosExtended

\* Replaces Due. A follower answers as soon as it has a read index, although it has not committed that slot.
DueAtOnce(i) == waiting[i]

\* Replaces Answer. The leader gives follower r2 the index of its snapshot instead of its last committed slot.
AnswerWithBase(i, r) == ReadIndexResponse(i, r2, r, Base(i))

\* Replaces Answer. The leader sends follower r2 a heartbeat instead of the read index.
AnswerWithHeartbeat(i, r) == HeartbeatMsg(r2, maxBal[i], commit[i], reading[i].round)

\* Replaces KeepRelayed. The leader remembers the followers' reads after it has answered them.
KeepAllRelayed == UNCHANGED relayed

\* Replaces Retain. The replica keeps the first values after its old snapshot instead of the last ones.
RetainFirst(i) == [k \in 1 .. Min2(MaxRetained, commit[i] - Base(i)) |-> votes[i][Base(i) + k].val]

\* Replaces SnapshotChunk. Each chunk starts one command too late.
ChunkSkipsOne(i, j, offset) ==
    LET machine == snapshot[i].machine
    IN  [type |-> "SnapshotChunk", to |-> j, from |-> i, slot |-> snapshot[i].slot, offset |-> offset,
         data |-> SubSeq(machine, offset + 2, Min2(Len(machine), offset + 1 + ChunkSize)), done |-> offset + ChunkSize >= Len(machine)]

\* Replaces OwnBallots. A replica uses the ballots of its place, even if another name owns them.
BallotsOfPlace(i) == {b \in {NextAtPlace(Order, PlaceOf(i), maxBal[i])} : b <= MaxBallot}
=============================================================================
