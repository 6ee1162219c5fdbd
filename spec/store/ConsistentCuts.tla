--------------------------- MODULE ConsistentCuts ---------------------------
(***************************************************************************)
(* A server takes the states that all groups had at one moment. It surveys *)
(* each leader for its index until two rounds agree, and then waits until  *)
(* it has applied exactly these indices itself.                            *)
(*                                                                         *)
(* A survey is a linearizable read (SharedReads.tla), and an index stands  *)
(* for the state at that index. Leaders also pause their appends, which    *)
(* only makes the rounds agree sooner.                                     *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANTS
    Lengths,    \* Lengths[g]: the number of entries that group g commits, longest first
    MaxRounds

VARIABLES
    committed,  \* committed[g]: the length of group g's committed log
    applied,    \* applied[g]: the index that this server has applied
    began,      \* began[r]: committed when round r began
    places,     \* the answers in the current round
    before,     \* the answers in the previous round
    kept,       \* kept[g]: the indices whose states this server has kept
    result,     \* the cut, or Unknown
    moments     \* history: every value of committed since the request

vars == <<committed, applied, began, places, before, kept, result, moments>>

Group == DOMAIN Lengths
Index == 0 .. Lengths[1]
Unknown == [g \in Group |-> -1]
IsComplete(p) == \A g \in Group : p[g] # -1

Init ==
    /\ committed = [g \in Group |-> 0] /\ applied = committed
    /\ began = <<>> /\ places = Unknown /\ before = Unknown /\ result = Unknown
    /\ kept = [g \in Group |-> {}] /\ moments = {}

NewRound(previous, states) ==
    /\ began' = Append(began, committed)
    /\ places' = Unknown /\ before' = previous /\ kept' = states
    /\ UNCHANGED result

StartOver == NewRound(Unknown, [g \in Group |-> {applied'[g]}])

Agrees(p) == Len(Lengths) = 1 \/ p = before

\* The first state at or after index n. It is a later one if a snapshot has skipped n.
First(states, n) == CHOOSE k \in states : k >= n /\ \A other \in states : other >= n => k <= other
IsSkipped(states, n) == n \notin states /\ \E k \in states : k > n

\* The server's next move, now that it has the answers p and these states.
Proceed(p, states) ==
    IF IsComplete(p) /\ ~ Agrees(p) THEN NewRound(p, states)
    ELSE IF IsComplete(p) /\ \E g \in Group : IsSkipped(states[g], p[g]) THEN StartOver
    ELSE /\ places' = p /\ kept' = states
         /\ result' = IF IsComplete(p) /\ \A g \in Group : applied'[g] >= p[g]
                      THEN [g \in Group |-> First(states[g], p[g])] ELSE Unknown
         /\ UNCHANGED <<began, before>>

Commit(g) ==
    /\ result = Unknown /\ committed[g] < Lengths[g]
    /\ committed' = [committed EXCEPT ![g] = @ + 1]
    /\ moments' = IF began = <<>> THEN {} ELSE moments \cup {committed'}
    /\ UNCHANGED <<applied, began, places, before, kept, result>>

Take ==
    /\ began = <<>>
    /\ UNCHANGED <<committed, applied>>
    /\ moments' = {committed}
    /\ StartOver

\* The server applies an entry, or jumps ahead with a snapshot.
Apply(g, n) ==
    /\ result = Unknown /\ applied[g] < n /\ n <= committed[g]
    /\ applied' = [applied EXCEPT ![g] = n]
    /\ Proceed(places, IF began = <<>> THEN kept ELSE [kept EXCEPT ![g] = @ \cup {n}])
    /\ UNCHANGED <<committed, moments>>

IsCurrent(r) == r = Len(began)
Answers(r, g) == began[r][g] .. committed[g]

\* An answer to a survey of round r arrives. Late and repeated answers are ignored.
Tell(r, g, n) ==
    /\ r \in DOMAIN began /\ n \in Answers(r, g)
    /\ IsCurrent(r) /\ places[g] = -1
    /\ UNCHANGED <<committed, applied, moments>>
    /\ Proceed([places EXCEPT ![g] = n], kept)

Next ==
    \/ Take
    \/ \E g \in Group : Commit(g)
    \/ \E g \in Group, n \in Index : Apply(g, n)
    \/ \E r \in 1 .. MaxRounds, g \in Group, n \in Index : Tell(r, g, n)

Spec == Init /\ [][Next]_vars

\* All groups had the states of the cut together, at some moment after the request.
CutIsOneMoment == result = Unknown \/ result \in moments
=============================================================================
