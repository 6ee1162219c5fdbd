------------------------- MODULE MCMultiPaxosMembers --------------------------
(***************************************************************************)
(* Bounds for MultiPaxosMembers.                                           *)
(***************************************************************************)
EXTENDS MultiPaxosMembers, MCMultiPaxos

\* The second replica becomes the voter.
SecondVotes == v1 :> {r2}

\* The first replica votes alone.
FirstVotes == v1 :> {r1}

\* Both replicas vote.
BothVote == v1 :> {r1, r2}

\* The first replica is the only voter. Later the second replica replaces it or joins it.
LearnsAndVotes == v1 :> {r1} @@ v2 :> {r2}
LearnsAndJoins == v1 :> {r1} @@ v2 :> {r1, r2}

\* For random walks: all three replicas vote, or the last two do.
AllOrLastTwo == v1 :> {r1, r2, r3} @@ v2 :> {r2, r3}

\* For wide models: the third replica joins the first two, or leaves them.
TwoOrThree == v1 :> {r1, r2} @@ v2 :> {r1, r2, r3}

\* Values for Order: the second replica alone, or before the first.
SecondLeads == <<r2>>
SecondLeadsFirst == <<r2, r1>>

\* Values for Input, which divide a membership change and a command between two replicas.
ChangeFirst == [i \in Replica |-> IF i = r1 THEN {v1} ELSE {v2}]
ChangeSecond == [i \in Replica |-> IF i = r2 THEN {v1} ELSE {v2}]
FirstBoth == [i \in Replica |-> IF i = r1 THEN {v1, v2} ELSE {}]
AllBoth == [i \in Replica |-> {v1, v2}]

\* Allows only heartbeats that announce a committed slot.
TellingHeartbeats == \A m \in msgs : m.type = "Heartbeat" => m.commit > 0

\* Later ballots start only after a slot is decided.
DecidedFirst == (\E i \in Replica : maxBal[i] > 1) => committed # <<>>

\* The second command follows the first one.
InOrder == \A c \in cast : (c.slot = 1 => c.val # v1) /\ (c.slot = 2 => c.val # v2)

\* Only the first slot gets a command. The others are for the no-ops before a change takes effect.
OneCommand == \A c \in cast : c.slot > 1 => c.val = NoOp

\* Each further ballot follows a commit, and only the last leader is asked to read.
LastReads ==
    /\ \A i \in Replica : maxBal[i] <= Len(committed) + 1
    /\ \A r \in Read : asked[r] \in {-1, MaxSlot}

\* For random walks: only two of every five slots may change the members, so that leaders also commit other commands.
FewChanges == \A c \in cast : IsChange(c.val) => c.slot % 5 \in {2, 3}

\* Only the second leader is asked to read.
SecondReads == (\A i \in Replica : maxBal[i] <= 1) => \A r \in Read : asked[r] = -1
=============================================================================
