----------------------------- MODULE MCVotingBug -----------------------------
(***************************************************************************)
(* Deliberate bugs for Voting. Each model in bugs/ replaces an operator    *)
(* with a broken version, and must then violate a property.                *)
(***************************************************************************)
EXTENDS MCVoting

\* Quorums that do not intersect: two groups that can decide without knowing of each other.
Loners == {{a} : a \in Acceptor}

\* Replaces QuorumsIntersect, so that a model with Loners can run and show the damage.
NotAssumed == TRUE

-----------------------------------------------------------------------------

\* Every value counts as safe at every ballot. Replaces ShowsSafeAt.
AlwaysSafe(Q, b, v) == TRUE

\* An acceptor goes beyond the model's last ballot. Replaces IncreaseMaxBal.
IncreaseMaxBalByOne(a, b) ==
    /\ maxBal' = [maxBal EXCEPT ![a] = IF @ = -1 THEN b ELSE @ + 1]
    /\ UNCHANGED votes

\* An acceptor that goes back to a lower ballot. Replaces IncreaseMaxBal.
DecreaseMaxBal(a, b) ==
    /\ maxBal' = [maxBal EXCEPT ![a] = b]
    /\ UNCHANGED votes

\* An acceptor ignores the other votes in the ballot. Replaces VoteFor.
VoteForAnything(a, b, v) ==
    /\ maxBal[a] <= b
    /\ DidNotVoteAt(a, b)
    /\ \E Q \in Quorum : ShowsSafeAt(Q, b, v)
    /\ votes' = [votes EXCEPT ![a] = @ \cup {<<b, v>>}]
    /\ maxBal' = [maxBal EXCEPT ![a] = b]

\* An acceptor that votes without having seen the ballot. Replaces VoteFor.
VoteForUnseen(a, b, v) ==
    /\ maxBal[a] <= b
    /\ DidNotVoteAt(a, b)
    /\ \A c \in Acceptor : \A w \in Value : VotedFor(c, b, w) => w = v
    /\ \E Q \in Quorum : ShowsSafeAt(Q, b, v)
    /\ votes' = [votes EXCEPT ![a] = @ \cup {<<b, v>>}]
    /\ UNCHANGED maxBal

\* An acceptor that remembers only its last vote. Replaces VoteFor.
VoteForAndForget(a, b, v) ==
    /\ maxBal[a] <= b
    /\ DidNotVoteAt(a, b)
    /\ \A c \in Acceptor : \A w \in Value : VotedFor(c, b, w) => w = v
    /\ \E Q \in Quorum : ShowsSafeAt(Q, b, v)
    /\ votes' = [votes EXCEPT ![a] = {<<b, v>>}]
    /\ maxBal' = [maxBal EXCEPT ![a] = b]
=============================================================================
