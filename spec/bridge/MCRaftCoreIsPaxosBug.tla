------------------------- MODULE MCRaftCoreIsPaxosBug -------------------------
(***************************************************************************)
(* Deliberate bugs for RaftCoreIsPaxos. Each model in bugs/ replaces an    *)
(* operator with a broken version, and must then violate a property.       *)
(* Models also use the bugs in MCRaftCoreBug.                              *)
(***************************************************************************)
EXTENDS MCRaftCoreIsPaxos, MCRaftCoreBug

-----------------------------------------------------------------------------
\* Wrong rules for acceptance. Each replaces Accepts. Replaces Accepts.

\* The naive rule: a server accepts every entry that it receives in its current term, whatever the
\* entry's term.
AcceptsWhatItTakes(s, j) ==
    IF s <= Len(log'[j]) /\ log'[j] # log[j] THEN {<<currentTerm'[j], log'[j][s]>>} ELSE {}

\* An entry counts as accepted in its own term, even if it arrives later.
AcceptsInTermOfEntry(s, j) == IF s <= Len(log'[j]) THEN {<<log'[j][s].term, log'[j][s]>>} ELSE {}

\* A server's whole log counts as accepted in its current term, even without an entry of that term.
AcceptsUnwritten(s, j) == IF s <= Len(log'[j]) THEN {<<currentTerm'[j], log'[j][s]>>} ELSE {}

\* Only the entries of the term are accepted in it, and not those before them.
AcceptsNoPrefix(s, j) ==
    IF s <= Len(log'[j]) /\ log'[j][s].term = currentTerm'[j] THEN {<<currentTerm'[j], log'[j][s]>>} ELSE {}

\* An acceptance counts for the next term.
AcceptsForNextTerm(s, j) ==
    IF s <= Len(log'[j]) /\ LastTerm(log'[j]) = currentTerm'[j] THEN {<<currentTerm'[j] + 1, log'[j][s]>>} ELSE {}

\* An entry that is removed from the log no longer counts as accepted. Replaces Remembered.
Forgotten(s, j) == {}

-----------------------------------------------------------------------------
\* Mistakes in Raft.

\* Terms are ignored when entries are appended and when replicas are counted. Replaces AppendEntries
\* and Holds.
AppendEntriesOfAnyTerm(i, j, n) ==
    /\ state[i] = "Leader"
    /\ i # j
    /\ n <= Len(log[i])
    /\ LogOk(log[i], log[j], n)
    /\ log' = [log EXCEPT ![j] =
                  IF n <= Len(@) /\ TermAt(@, n) = log[i][n].term THEN @ ELSE Append(First(@, n - 1), log[i][n])]
    /\ UNCHANGED <<currentTerm, state, committed>>
HoldsInAnyTerm(j, t, entries, n) == n <= Len(log[j]) /\ log[j][n].term = entries[n].term

\* The longer log is the newer one, whatever its last term. Replaces UpToDate.
LongerIsUpToDate(r, s) == Len(r) >= Len(s)

-----------------------------------------------------------------------------
\* Plausible claims about Raft that are false.

\* Each slot refines the unmodified Voting, in which a quorum's highest votes must show that a value
\* is safe. This is false because a server's highest vote may no longer be in its log, and a
\* candidate never asks for entries beyond its own log.
RefinesVotingByShowing ==
    /\ (\A s \in Slots : Slot(s)!Init)
    /\ [][\A s \in Slots :
             \/ \E A \in SUBSET Server, b \in Ballots : Slot(s)!LeaveTogether(A, b)
             \/ [Slot(s)!Next]_(Slot(s)!vars)]_bridgeVars

\* An entry that a quorum stores is chosen.
HeldIsChosen ==
    \A s \in Slots, Q \in Quorum :
        (\A j \in Q : s <= Len(log[j])) =>
            \A e \in Entries : (\A j \in Q : log[j][s] = e) => e \in Slot(s)!chosen
=============================================================================
