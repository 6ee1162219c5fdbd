----------------------------- MODULE LeaseClock -----------------------------
(***************************************************************************)
(* RaftLease.tla counts time exactly and at every moment. A server reads   *)
(* its clock only when a turn begins, rounds it down to milliseconds, and  *)
(* may pause between turns. This module shows that a lease still ends      *)
(* before the promise that it rests on.                                    *)
(*                                                                         *)
(* It has a leader and one follower, which stands for each member of the   *)
(* quorum. A turn is one step, because no input arrives during a turn.     *)
(* Time that passes during a turn is counted by the next one.              *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
    Election,  \* the election timeout, in milliseconds
    Drift      \* how much a clock may be fast or slow, in percent

VARIABLES
    unread,    \* unread[i]: the time that server i has not counted yet, in hundredths of a millisecond
    round,     \* the leader's round of reads: "none", "sent" or "confirmed"
    claim,     \* the lease that this round would give, as of the leader's last turn
    left,      \* the rest of the lease, as of the leader's last turn
    promise    \* the rest of the promise, as of the follower's last turn

vars == <<unread, round, claim, left, promise>>

After(rest, passed) == IF rest > passed THEN rest - passed ELSE 0

\* Rounding can shorten a promise by almost a millisecond. The second millisecond is a reserve.
LeaseTime == After(((Election - 1) * (100 - Drift)) \div (100 + Drift), 1)

\* What remains of a lease or promise if server i begins a turn now.
Now(i, rest) == After(rest, unread[i] \div 100)

\* The fraction of a millisecond stays for the next turn.
ReadClock(i) == unread' = [unread EXCEPT ![i] = @ % 100]

Init ==
    /\ unread = [leader |-> 0, follower |-> 0]
    /\ round = "none" /\ claim = 0 /\ left = 0 /\ promise = Election

Rates == {100 - Drift, 100, 100 + Drift}

\* The leader's clock advances by a, and the follower's by b.
Pass(a, b) ==
    /\ unread' = [leader |-> unread.leader + a, follower |-> unread.follower + b]
    /\ UNCHANGED <<round, claim, left, promise>>

\* Whether the leader may answer a read in this turn without a round.
HasLease == left' > 0

\* The leader may hear the follower's reply, start a round, and serve a read under its lease.
LeaderTurn(hears, starts, serves) ==
    /\ hears => round = "confirmed"
    /\ starts => hears \/ round = "none"
    /\ ReadClock("leader")
    /\ left' = Now("leader", IF hears THEN claim ELSE left)
    /\ claim' = IF starts THEN LeaseTime ELSE IF hears THEN 0 ELSE Now("leader", claim)
    /\ round' = IF starts THEN "sent" ELSE IF hears THEN "none" ELSE round
    /\ serves => HasLease
    /\ UNCHANGED promise

\* The clock is read before the request is handled, so earlier time does not count.
NewPromise == Election

\* The follower may hear the leader's request.
FollowerTurn(hears) ==
    /\ hears => round = "sent"
    /\ ReadClock("follower")
    /\ promise' = IF hears THEN NewPromise ELSE Now("follower", promise)
    /\ round' = IF hears THEN "confirmed" ELSE round
    /\ UNCHANGED <<claim, left>>

\* The follower restarts. The time before its start does not count.
Crash ==
    /\ ReadClock("follower")
    /\ promise' = Election
    /\ UNCHANGED <<round, claim, left>>

Next ==
    \/ \E a, b \in Rates : Pass(a, b)
    \/ \E hears, starts, serves \in BOOLEAN : LeaderTurn(hears, starts, serves)
    \/ \E hears \in BOOLEAN : FollowerTurn(hears)
    \/ Crash

Spec == Init /\ [][Next]_vars

WouldRefuseVote == Now("follower", promise) > 0

\* Whenever the leader serves a read under its lease, the follower cannot have voted.
ReadsArePromised ==
    [][(\E hears, starts \in BOOLEAN : LeaderTurn(hears, starts, TRUE)) => WouldRefuseVote]_vars

\* The same holds for a read that could arrive now.
LeaseEndsFirst == Now("leader", left) > 0 => WouldRefuseVote
=============================================================================
