---------------------------- MODULE BallotOwners ----------------------------
(***************************************************************************)
(* Two names may hash to the same ballots (NamedBallots.tla), and a        *)
(* replica learns names only as it meets them. This module describes one   *)
(* replica, which first leads and adds members, and then follows.          *)
(*                                                                         *)
(* A request does not name its sender, so the reply goes to the ballot's   *)
(* owner. A sender may know fewer names than this replica, and wrongly     *)
(* consider itself the owner.                                              *)
(***************************************************************************)
EXTENDS Naturals, Sequences

\* The later names, in sorted order. The first two have the same hash, and each has one ballot.
Names == <<"Aa", "BB", "Ca">>
Name == {Names[k] : k \in DOMAIN Names}
BallotOf(n) == IF n = "Ca" THEN 2 ELSE 1

VARIABLES
    known,     \* the names that the replica has met
    added,     \* the names that have ever been members
    learners,  \* the names that are members now
    leads,     \* whether the replica still leads
    maxBal,    \* the highest ballot of a later name that the replica has seen
    replies    \* the replies that the latest step has sent

vars == <<known, added, learners, leads, maxBal, replies>>

Init == known = {} /\ added = {} /\ learners = {} /\ leads = TRUE /\ maxBal = 0 /\ replies = {}

Owner(names, b) == Head(SelectSeq(Names, LAMBDA n : n \in names /\ BallotOf(n) = b))

\* The replica hears of a name, from a directory or from any message.
Meet(n) == known' = known \cup {n} /\ replies' = {} /\ UNCHANGED <<added, learners, leads, maxBal>>

\* A removed member counts too, because it may still run for election.
Rivals == known

\* A refused name stays unknown, because it could otherwise take a member's ballots.
AddLearner(n) ==
    /\ leads /\ n \notin added
    /\ IF \E other \in Rivals \ {n} : BallotOf(other) = BallotOf(n)
       THEN UNCHANGED <<known, added, learners>>
       ELSE known' = known \cup {n} /\ added' = added \cup {n} /\ learners' = learners \cup {n}
    /\ UNCHANGED <<leads, maxBal, replies>>

RemoveServer(n) ==
    /\ leads /\ n \in learners
    /\ learners' = learners \ {n}
    /\ UNCHANGED <<known, added, leads, maxBal, replies>>

\* The known names are assumed to survive, in the directory or in the option `others`. Requests
\* depend only on those names, so the model restarts only a replica that has added nobody.
Restart == leads /\ added = {} /\ leads' = FALSE /\ UNCHANGED <<known, added, learners, maxBal, replies>>

IsFromOwner(n) == Owner(known \cup {n}, BallotOf(n)) = n

Request(n, kind) ==
    /\ ~leads
    /\ known' = known \cup {n}
    /\ IF IsFromOwner(n) /\ BallotOf(n) >= maxBal + (IF kind = "1a" THEN 1 ELSE 0)
       THEN maxBal' = BallotOf(n) /\ replies' = {[asker |-> n, to |-> Owner(known', BallotOf(n))]}
       ELSE maxBal' = maxBal /\ replies' = {}
    /\ UNCHANGED <<added, learners, leads>>

Next ==
    \/ Restart
    \/ \E n \in Name : Meet(n) \/ AddLearner(n) \/ RemoveServer(n)
    \/ \E n \in Name, kind \in {"1a", "2a", "Heartbeat"} : Request(n, kind)

Spec == Init /\ [][Next]_vars

MembersHaveOwnBallots == \A m, n \in added : BallotOf(m) = BallotOf(n) => m = n

\* Otherwise an owner would count promises and votes that were given to another name.
RepliesGoToAsker == \A r \in replies : r.to = r.asker

\* Two mistakes, which replace Rivals and IsFromOwner in bug models.
CurrentMembers == learners
Anyone(n) == TRUE
=============================================================================
