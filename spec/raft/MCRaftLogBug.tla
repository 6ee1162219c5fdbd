----------------------------- MODULE MCRaftLogBug -----------------------------
(***************************************************************************)
(* Deliberate bugs for RaftLog. Each model in bugs/ replaces an operator   *)
(* with a broken version, and must then violate a property.                *)
(***************************************************************************)
EXTENDS MCRaftLog

\* Quorums that do not intersect: two groups that elect and commit without knowing of each other.
Loners == {{i} : i \in Server}

\* Replaces QuorumsIntersect, to drop that assumption.
NotAssumed == TRUE

\* No server has to keep an uncommitted entry. Replaces MayCommit.
Never(i, n) == FALSE

\* Entries with a term beyond the model's last term.
LateEntries == [term : {MaxTerm + 1}, value : Value]

-----------------------------------------------------------------------------

\* A server forgets that it has voted. Replaces Vote.
VoteAgain(i, j) ==
    /\ state[j] = "Candidate" /\ currentTerm[j] = currentTerm[i]
    /\ UpToDate(log[j], log[i])
    /\ votes' = [votes EXCEPT ![j] = @ \cup {i}]
    /\ UNCHANGED <<currentTerm, state, voted, log, written, held, committed>>

\* A voter does not compare logs. Replaces UpToDate.
AlwaysUpToDate(r, s) == TRUE

\* A leader writes an entry with a term that is too high. Replaces ClientRequest.
ClientRequestOfNextTerm(i, e) ==
    /\ state[i] = "Leader"
    /\ Len(log[i]) < MaxIndex
    /\ log' = [log EXCEPT ![i] = Append(@, [e EXCEPT !.term = MaxTerm + 1])]
    /\ UNCHANGED <<currentTerm, state, voted, votes, written, held, committed>>

\* A leader discards its log when it writes. Replaces ClientRequest.
ClientRequestBeginsAnew(i, e) ==
    /\ state[i] = "Leader"
    /\ e.term = currentTerm[i]
    /\ log' = [log EXCEPT ![i] = <<e>>]
    /\ written' = [written EXCEPT ![currentTerm[i]] = <<e>>]
    /\ UNCHANGED <<currentTerm, state, voted, votes, held, committed>>

\* The follower does not compare the term of the entry before. Replaces LogOk.
PrevTermUnchecked(r, s, m) == m <= Len(s)

\* The leader does not ask whether the others hold the entry. Replaces Holders.
Everybody(i, n) == Server

\* An entry of an old term is committed by counting, as in Figure 8. Replaces Commit.
CommitOfAnyTerm(i, n) ==
    /\ state[i] = "Leader"
    /\ n <= Len(log[i])
    /\ \E Q \in Quorum : Q \subseteq Holders(i, n)
    /\ committed' = First(log[i], n) \o SubSeq(committed, n + 1, Len(committed))
    /\ UNCHANGED <<currentTerm, state, voted, votes, log, written, held>>
=============================================================================
