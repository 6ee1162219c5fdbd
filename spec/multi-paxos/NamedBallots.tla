---------------------------- MODULE NamedBallots ----------------------------
(***************************************************************************)
(* The ballots of servers, whose members are not all known at the start.   *)
(* The first members own the low ballots in turn. From 2^30 on, ballots    *)
(* come in rounds of 256, and a later member's place in a round is a hash  *)
(* of its name. So every replica can compute a ballot's owner.             *)
(*                                                                         *)
(* Two names may have the same place. Only the first of them in sorted     *)
(* order owns its ballots. The other can vote and learn, but never leads.  *)
(***************************************************************************)
EXTENDS Integers, Sequences

LOCAL First == 1073741824
LOCAL RoundSize == 256

\* The place of a later member, from the UTF-16 codes of its name. The first members have the places below Len(order).
HashedPlace(order, codes) ==
    LET hash[n \in 0 .. Len(codes)] == IF n = 0 THEN 0 ELSE (31 * hash[n - 1] + codes[n]) % (RoundSize - Len(order))
    IN  Len(order) + hash[Len(codes)]

\* The owner of ballot b. names is the sorted sequence of all replicas.
NamedOwner(order, names, Place(_), b) ==
    IF b < First
    THEN order[((b - 1) % Len(order)) + 1]
    ELSE Head(SelectSeq(names, LAMBDA i : Place(i) = b % RoundSize))

\* The first ballot above b that has this place.
NextAtPlace(order, place, b) ==
    LET low == b + 1 + ((place - b) % Len(order))
        from == IF b < First THEN First ELSE b + 1
    IN  IF place < Len(order) /\ low < First THEN low ELSE from + ((place - from) % RoundSize)
=============================================================================
