------------------------ MODULE MCMultiPaxosProgress ------------------------
(***************************************************************************)
(* The constants for models of MultiPaxosProgress, and the broken          *)
(* operators for its bug models.                                           *)
(***************************************************************************)
EXTENDS MultiPaxosProgress

CONSTANTS r1, r2, r3

AllLead == <<r1, r2, r3>>
AnyCommand == [i \in Replica |-> Value]

\* Replaces IsPrepareQuorum. A candidate waits for a promise from every replica.
AllPromise(S) == S = Replica

\* Replaces Resend. A leader sends each proposal only once.
NeverResend(i) == FALSE /\ UNCHANGED vars

\* Replaces HeartbeatReply. A replica does not report the slots that it lacks.
NothingMissing(i, b, round, missing) ==
    [type |-> "HeartbeatReply", to |-> Owner(b), from |-> i, bal |-> b, round |-> round,
     missing |-> 0]
=============================================================================
