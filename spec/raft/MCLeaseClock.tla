---------------------------- MODULE MCLeaseClock ----------------------------
(***************************************************************************)
(* A bound for LeaseClock, and mistakes for its bug models.                *)
(***************************************************************************)
EXTENDS LeaseClock

CONSTANT MaxPause  \* in milliseconds

ShortPauses == \A i \in DOMAIN unread : unread[i] < 100 * MaxPause

\* These replace LeaseTime.
LeaseWithoutMargin == (Election * (100 - Drift)) \div (100 + Drift)
LeaseWithoutDrift == Election - 2

\* Replaces ReadClock.
DropFraction(i) == unread' = [unread EXCEPT ![i] = 0]

\* Replaces HasLease.
HadLease == left > 0

\* Replaces NewPromise.
PromiseFromLastTurn == Now("follower", Election)
=============================================================================
