---------------------------- MODULE MCSafeVotingBug ----------------------------
(***************************************************************************)
(* Deliberate bugs for SafeVoting. Each model in bugs/ replaces an         *)
(* operator with a broken version, and must then violate a property.       *)
(* Models also use the bugs in MCVotingBug.                                *)
(***************************************************************************)
EXTENDS MCSafeVoting, MCVotingBug

\* The value need not be safe. Replaces VoteForSafe.
VoteForUnsafe(a, b, v) ==
    /\ maxBal[a] <= b
    /\ DidNotVoteAt(a, b)
    /\ \A c \in Acceptor : \A w \in Value : VotedFor(c, b, w) => w = v
    /\ votes' = [votes EXCEPT ![a] = @ \cup {<<b, v>>}]
    /\ maxBal' = [maxBal EXCEPT ![a] = b]

\* An acceptor ignores the other votes in the ballot. Replaces VoteForSafe.
VoteForAnythingSafe(a, b, v) ==
    /\ maxBal[a] <= b
    /\ DidNotVoteAt(a, b)
    /\ SafeAt(b, v)
    /\ votes' = [votes EXCEPT ![a] = @ \cup {<<b, v>>}]
    /\ maxBal' = [maxBal EXCEPT ![a] = b]
=============================================================================
