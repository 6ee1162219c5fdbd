------------------------- MODULE MCMultiPaxosMembers --------------------------
(***************************************************************************)
(* Bounds for MultiPaxosMembers.                                           *)
(***************************************************************************)
EXTENDS MultiPaxosMembers, MCMultiPaxos

\* The vote goes to the second replica.
SecondVotes == v1 :> {r2}

\* The first replica votes alone.
FirstVotes == v1 :> {r1}

\* Both replicas vote.
BothVote == v1 :> {r1, r2}

\* The first replica votes alone, whoever learns; and then the second one does, or both.
LearnsAndVotes == v1 :> {r1} @@ v2 :> {r2}
LearnsAndJoins == v1 :> {r1} @@ v2 :> {r1, r2}

\* For random walks: all three replicas vote, or the last two do.
AllOrLastTwo == v1 :> {r1, r2, r3} @@ v2 :> {r2, r3}

\* Who may lead: the second replica alone, or before the first one.
SecondLeads == <<r2>>
SecondLeadsFirst == <<r2, r1>>

\* The first replica changes who votes, and the second one has a command; or the other way round; or one has both, or each.
ChangeFirst == [i \in Replica |-> IF i = r1 THEN {v1} ELSE {v2}]
ChangeSecond == [i \in Replica |-> IF i = r2 THEN {v1} ELSE {v2}]
FirstBoth == [i \in Replica |-> IF i = r1 THEN {v1, v2} ELSE {}]
AllBoth == [i \in Replica |-> {v1, v2}]

\* Only heartbeats that say that something is decided.
TellingHeartbeats == \A m \in msgs : m.type = "Heartbeat" => m.commit > 0

\* Only the first ballot meets a log in which nothing is decided.
DecidedFirst == (\E i \in Replica : maxBal[i] > 1) => committed # <<>>

\* The second command follows the first one.
InOrder == \A c \in cast : (c.slot = 1 => c.val # v1) /\ (c.slot = 2 => c.val # v2)

\* For random walks: only two of every five slots may change the members, so that leaders also commit other commands.
FewChanges == \A c \in cast : IsChange(c.val) => c.slot % 5 \in {2, 3}

\* Only the second leader is asked to read.
SecondReads == (\A i \in Replica : maxBal[i] <= 1) => \A r \in Read : asked[r] = -1
=============================================================================
