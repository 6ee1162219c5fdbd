--------------------------- MODULE MCRaftCoreBug ---------------------------
(***************************************************************************)
(* Deliberate bugs for RaftCore. Each model in bugs/ replaces an operator  *)
(* with a broken version, and must then violate a property.                *)
(***************************************************************************)
EXTENDS MCRaftCore

\* Quorums that do not intersect: two groups that elect and commit without knowing of each other.
Loners == {{i} : i \in Server}

\* Replaces QuorumsIntersect, or a part of the inductive invariant, to drop that assumption.
NotAssumed == TRUE

-----------------------------------------------------------------------------

\* A server votes in a term in which it may already have voted. Replaces BecomeLeader.
BecomeLeaderOfTermSeen(i, t, Q) ==
    /\ i \in Q
    /\ \A j \in Q : currentTerm[j] <= t /\ UpToDate(log[i], log[j])
    /\ currentTerm' = [j \in Server |-> IF j \in Q THEN t ELSE currentTerm[j]]
    /\ state' = [j \in Server |-> IF j = i THEN "Leader" ELSE state[j]]
    /\ UNCHANGED <<log, committed>>

\* A voter does not compare logs. Replaces UpToDate.
AlwaysUpToDate(r, s) == TRUE

\* A leader writes an entry with a term that is too high. Replaces ClientRequest.
ClientRequestOfNextTerm(i, v) ==
    /\ state[i] = "Leader"
    /\ Len(log[i]) < MaxIndex
    /\ log' = [log EXCEPT ![i] = Append(@, [term |-> currentTerm[i] + 1, value |-> v])]
    /\ UNCHANGED <<currentTerm, state, committed>>

\* A leader discards its log when it writes. Replaces ClientRequest.
ClientRequestBeginsAnew(i, v) ==
    /\ state[i] = "Leader"
    /\ log' = [log EXCEPT ![i] = <<[term |-> currentTerm[i], value |-> v]>>]
    /\ UNCHANGED <<currentTerm, state, committed>>

\* The follower does not compare the term of the entry before. Replaces LogOk.
PrevTermUnchecked(r, s, n) == n - 1 <= Len(s)

\* The leader does not ask whether the others hold the entry. Replaces Holds.
NobodyIsAsked(j, t, entries, n) == TRUE

\* An entry of an old term is committed by counting, as in Figure 8. Replaces Commit.
CommitOfAnyTerm(i, n, Q) ==
    /\ state[i] = "Leader"
    /\ n <= Len(log[i])
    /\ \A j \in Q : Holds(j, currentTerm[i], log[i], n)
    /\ committed' = First(log[i], n) \o SubSeq(committed, n + 1, Len(committed))
    /\ UNCHANGED <<currentTerm, state, log>>
=============================================================================
