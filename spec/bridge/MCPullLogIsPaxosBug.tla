-------------------------- MODULE MCPullLogIsPaxosBug --------------------------
(***************************************************************************)
(* Deliberate bugs for PullLogIsPaxos. Each model in bugs/ replaces an     *)
(* operator with a broken version, and must then violate a property.       *)
(* Models also use the bugs in MCPullLogBug.                               *)
(***************************************************************************)
EXTENDS MCPullLogIsPaxos, MCPullLogBug

\* The primary's own entries count as accepted only once it reports them. Replaces AsPrimary.
PrimaryNotCounted(s, i) == {}

\* A report accepts only its last entry, and not the entries before it. Replaces ByReport.
ByReportNoPrefix(s, i) ==
    {t \in Ballots : s <= Len(written[t]) /\
        \E r \in reported : r.member = i /\ r.position.term = t /\ r.position.index = s}

\* Each reported entry counts as accepted in the entry's own term. Replaces Accepted.
AcceptedInTermOfEntry(s) ==
    [i \in Voter |-> {<<written[t][s].term, written[t][s]>> : t \in AsPrimary(s, i) \cup ByReport(s, i)}]

\* A pulled entry counts as accepted even without a report. Replaces ByReport.
ByPull(s, i) == {t \in Ballots : s <= Len(written[t]) /\ s <= Len(log[i]) /\ LastTerm(i) = t}

\* A primary commits an entry of any term by counting, and counts itself. Replaces Commit.
CommitOfAnyTerm(i, n) ==
    /\ state[i] = "Primary"
    /\ commitPoint[i].index < n /\ n <= Len(log[i])
    /\ IsQuorum(Reporters(i, n))
    /\ committed' = [k \in 1 .. IF n > Len(committed) THEN n ELSE Len(committed) |->
                       IF k > n \/ (k <= Len(committed) /\ committed[k].entry = log[i][k])
                       THEN committed[k]
                       ELSE [entry |-> log[i][k], term |-> currentTerm[i]]]
    /\ Knows(i, log[i], n)
    /\ UNCHANGED <<currentTerm, state, log, written, standing, votes, reported>>

\* Each slot refines the unmodified Voting, in which a quorum's highest votes must show that a value
\* is safe.
RefinesVotingByShowing ==
    /\ (\A s \in Slots : Slot(s)!Init)
    /\ [][\A s \in Slots : [Slot(s)!Next]_(Slot(s)!vars)]_vars
=============================================================================
