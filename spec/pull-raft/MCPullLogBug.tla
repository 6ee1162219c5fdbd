----------------------------- MODULE MCPullLogBug -----------------------------
(***************************************************************************)
(* Deliberate bugs for PullLog. Each model in bugs/ replaces an operator   *)
(* with a broken version, and must then violate a property.                *)
(***************************************************************************)
EXTENDS MCPullLog

\* A non-voter runs for election. Replaces Stand.
AnybodyStands(i) ==
    /\ state[i] # "Primary"
    /\ currentTerm[i] < MaxTerm
    /\ currentTerm' = [currentTerm EXCEPT ![i] = @ + 1]
    /\ state' = [state EXCEPT ![i] = "Candidate"]
    /\ standing' = standing \cup {[term |-> currentTerm[i] + 1, candidate |-> i, position |-> LastPosition(i)]}
    /\ UNCHANGED <<log, written, votes, reported, commitPoint, committed>>

\* Member i appends entries even if its log is not a prefix of written[t]. Replaces Pull.
PullUnmet(i, t, n, k) ==
    /\ t <= currentTerm[i]
    /\ ~ (state[i] = "Primary" /\ LastTerm(i) = currentTerm[i])
    /\ Len(log[i]) < n /\ n <= Len(written[t])
    /\ k = commitPoint[i].index
    /\ log' = [log EXCEPT ![i] = @ \o SubSeq(written[t], Len(@) + 1, n)]
    /\ UNCHANGED <<currentTerm, state, written, standing, votes, reported, commitPoint, committed>>

\* P1. A position is reported in a later term than its own, and counts. Replaces Report.
ReportInAnyTerm(i, k) ==
    /\ log[i] # <<>>
    /\ k = commitPoint[i].index
    /\ reported' = reported \cup {[member |-> i, position |-> LastPosition(i)]}
    /\ UNCHANGED <<currentTerm, state, log, written, standing, votes, commitPoint, committed>>

\* P9. A member rolls back an entry because it conflicts with an older log. Replaces Rollback.
RollbackToOlder(i) ==
    /\ state[i] # "Primary"
    /\ log[i] # <<>>
    /\ \E t \in 1 .. currentTerm[i] : ~ IsPrefix(log[i], written[t])
    /\ log' = [log EXCEPT ![i] = First(@, Len(@) - 1)]
    /\ state' = [state EXCEPT ![i] = "Secondary"]
    /\ UNCHANGED <<currentTerm, written, standing, votes, reported, commitPoint, committed>>

\* P6. A member learns a commit index without checking that its own entries are the committed
\* entries. Replaces MayKnow.
KnowsTheNumber(i, entries, n) == commitPoint[i].index <= n /\ n <= Min2(Len(entries), Len(committed))

\* A primary commits without any report. Replaces Reporters.
Everybody(i, n) == Voter
=============================================================================
