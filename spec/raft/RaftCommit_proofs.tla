--------------------------- MODULE RaftCommit_proofs ---------------------------
(***************************************************************************)
(* What a server of RaftLog may know to be committed.  RaftLog has no      *)
(* commitIndex, so Raft_proofs.tla applies these lemmas to Raft's.         *)
(* docs/proofs.md says how to check the proof.                             *)
(***************************************************************************)
EXTENDS RaftLog_proofs

\* The first n entries were committed in term t or earlier, so no leader from term t on lacks them.
Final(t, n) ==
    n = 0 \/ \E r \in Logs, k \in Nat, u \in 1 .. MaxTerm, Q \in Quorum :
        n <= k /\ u <= t /\ Same(r, committed, k) /\ u = r[k].term /\ Kept(r, k, u, Q)

Knows(j, n) == Final(currentTerm[j], n) /\ Same(log[j], committed, n)

LEMMA FinalStays ==
    ASSUME Inv, [Next]_vars, NEW t \in Nat, NEW n \in Nat, Final(t, n) PROVE Final(t, n)'
<1> SUFFICES ASSUME n > 0 PROVE Final(t, n)' BY DEF Final
<1>1. PICK r \in Logs, k \in Nat, u \in 1 .. MaxTerm, Q \in Quorum :
          n <= k /\ u <= t /\ Same(r, committed, k) /\ u = r[k].term /\ Kept(r, k, u, Q)
  BY DEF Final
<1>2. Inv' /\ Same(committed, committed', Len(committed)) BY InvNext, CommittedNext DEF Inv
<1>3. Same(r, committed', k) /\ k \in 1 .. Len(r) BY <1>1, <1>2 DEF Same, Inv, TypeOK, Logs
<1>4. Q \in SUBSET Server /\ Blocks(Q, u) BY QuorumAssumption DEF Blocks
<1>5. Kept(r, k, u, Q)' BY <1>1, <1>2, <1>3, <1>4, KeptStays DEF Inv
<1> QED BY <1>1, <1>3, <1>5 DEF Final

LEMMA FinalIsWritten ==
    ASSUME Inv, NEW t \in 1 .. MaxTerm, written[t] # <<>>, NEW n \in Nat, Final(t, n)
    PROVE Same(committed, written[t], n)
<1>0. committed \in Logs /\ written[t] \in Logs BY DEF Inv, TypeOK, Logs
<1> SUFFICES ASSUME n > 0 PROVE Same(committed, written[t], n) BY <1>0 DEF Same, Logs
<1>1. PICK r \in Logs, k \in Nat, u \in 1 .. MaxTerm, Q \in Quorum :
          n <= k /\ u <= t /\ Same(r, committed, k) /\ u = r[k].term /\ Kept(r, k, u, Q)
  BY DEF Final
<1>2. u < t => Same(r, written[t], k) BY <1>1 DEF Kept, InLeaders, HasLeader
<1>3. k \in 1 .. Len(committed) /\ committed[k].term = u BY <1>0, <1>1 DEF Same, Logs
<1>4. Same(committed, written[u], k) BY <1>3 DEF Inv, CommittedInv, MadeOf
<1> QED BY <1>0, <1>1, <1>2, <1>4, BoundsAssumption DEF Same, Logs

\* A follower keeps the entries that are final in its term.
LEMMA FollowerHolds ==
    ASSUME Inv, NEW j \in Server, NEW m \in Nat, NEW n \in Nat, AppendEntries(j, m, n),
           NEW k \in Nat, Final(currentTerm[j], k), k <= n \/ Same(log[j], committed, k)
    PROVE Same(log'[j], committed', k)
<1>1. PICK t \in 1 .. MaxTerm : t = currentTerm[j]
  BY BoundsAssumption DEF AppendEntries, Inv, TypeOK, Terms
<1>2. /\ written \in Writings /\ written[t] \in Logs /\ log[j] \in Logs /\ committed \in Logs
      /\ MadeOf(written, log[j], t) /\ MadeOf(written, written[t], t) /\ DOMAIN log = Server
  BY <1>1 DEF Inv, TypeOK, LogsInv, Logs, Writings
<1>3. PICK x : /\ x = log'[j] /\ m <= n /\ n <= Len(written[t]) /\ LogOk(written[t], log[j], m)
               /\ x = IF n > Len(log[j]) \/ Conflict(written[t], log[j], m, n)
                      THEN First(log[j], m) \o SubSeq(written[t], m + 1, n) ELSE log[j]
  BY <1>1 DEF AppendEntries, Inv, TypeOK
<1>4. /\ x \in Logs /\ Same(x, written[t], n)
      /\ x = log[j] \/ n > Len(log[j]) \/ ~ Same(log[j], written[t], n)
  BY <1>2, <1>3, MadeOfTaken
<1>5. n = 0 \/ Same(committed, written[t], k) BY <1>1, <1>3, FinalIsWritten
<1>6. Same(x, committed, k) BY <1>2, <1>4, <1>5 DEF Same, Logs
<1> QED BY <1>3, <1>6 DEF AppendEntries

LEMMA KnowledgeStays ==
    ASSUME Inv, [Next]_vars, NEW j \in Server, NEW k \in Nat, Knows(j, k) PROVE Knows(j, k)'
<1>1. Inv' /\ Same(committed, committed', Len(committed)) BY InvNext, CommittedNext DEF Inv
<1>2. PICK t \in Nat, u \in Nat : t = currentTerm[j] /\ u = currentTerm'[j] /\ t <= u
  BY <1>1, TermsRise DEF Inv, TypeOK, Terms
<1>3. Final(t, k)' BY <1>2, FinalStays DEF Knows
<1>4. \/ log'[j] = log[j] \/ (\E es \in Logs : log'[j] = log[j] \o es)
      \/ \E m, n \in Nat : AppendEntries(j, m, n)
  <2>1. \/ UNCHANGED log \/ (\E i \in Server, es \in Logs : Write(i, es))
        \/ \E i \in Server, m, n \in Nat : AppendEntries(i, m, n)
    BY DEF Next, vars, Vote, StartElection, StepDown, UpdateTerm, Commit, BecomeLeader,
           ClientRequest, Logs
  <2>2. \A i \in Server \ {j}, m, n \in Nat : AppendEntries(i, m, n) => log'[j] = log[j]
    BY DEF AppendEntries, Inv, TypeOK
  <2> QED BY <2>1, <2>2 DEF Write, Inv, TypeOK
<1>5. log[j] \in Logs /\ committed \in Logs /\ committed' \in Logs BY <1>1 DEF Inv, TypeOK, Logs
<1>6. (\E m, n \in Nat : AppendEntries(j, m, n)) => Same(log'[j], committed', k)
  BY FollowerHolds DEF Knows
<1>7. Same(log'[j], committed', k) BY <1>1, <1>4, <1>5, <1>6 DEF Knows, Same, Logs
<1> QED BY <1>2, <1>3, <1>7 DEF Knows, Final

LEMMA NothingIsKnown == Inv => \A j \in Server : Knows(j, 0) BY DEF Knows, Final, Same, Inv, TypeOK

\* c is the leader's commit index.
LEMMA FollowerKnows ==
    ASSUME Inv, [Next]_vars, NEW j \in Server, NEW m \in Nat, NEW n \in Nat, AppendEntries(j, m, n),
           NEW t \in Nat, t = currentTerm[j], NEW c \in Nat, Final(t, c),
           NEW k \in Nat, k <= c, k <= n
    PROVE Knows(j, k)'
<1>1. Final(t, k) BY DEF Final
<1>2. Final(t, k)' /\ Same(log'[j], committed', k) BY <1>1, FinalStays, FollowerHolds
<1> QED BY <1>2 DEF Knows, Final, AppendEntries

LEMMA KnowsLess ==
    ASSUME Inv, NEW j \in Server, NEW n \in Nat, Knows(j, n), NEW k \in Nat, k <= n PROVE Knows(j, k)
<1>1. Same(log[j], committed, k) BY DEF Knows, Same, Inv, TypeOK
<1> QED BY <1>1 DEF Knows, Final

\* A leader that may commit n entries agrees with the committed ones. Raft's snapshots need that
\* before the step is known to be a step of RaftLog, because their contents are read from `committed`.
LEMMA CommitAgrees ==
    ASSUME Inv, NEW i \in Server, state[i] = "Leader", NEW n \in 1 .. Len(log[i]),
           log[i][n].term = currentTerm[i], NEW Q \in Quorum, Q \subseteq Holders(i, n)
    PROVE \A k \in 1 .. n : k <= Len(committed) => log[i][k] = committed[k]
<1> DEFINE t == currentTerm[i]  last == Len(committed)
<1> committed \in Logs /\ log[i] \in Logs BY DEF Inv, TypeOK, Logs
<1> SUFFICES ASSUME last \in 1 .. last
             PROVE \A k \in 1 .. n : k <= last => log[i][k] = committed[k]
  BY DEF Logs
<1>1. PICK u \in 1 .. MaxTerm : u = committed[last].term /\ t \in 1 .. MaxTerm
  BY EntryAssumption DEF Logs
<1>2. InLeaders(log[i], n, t) /\ log[i] = written[t] BY DEF Inv, KeptInv, MayCommit, Kept, LogsInv
<1>3. InLeaders(committed, last, u) /\ Same(committed, written[u], last)
  BY <1>1 DEF Inv, CommittedInv, Ends, Kept, MadeOf
<1>4. HasLeader(t) /\ HasLeader(u) BY <1>3 DEF HasLeader, Same
<1>5. Same(committed, log[i], last) \/ Same(log[i], written[u], n)
  BY <1>1, <1>2, <1>3, <1>4 DEF InLeaders
<1> QED BY <1>3, <1>5 DEF Same

LEMMA LeaderKnows ==
    ASSUME Inv, NEW i \in Server, NEW n \in Nat, n > 0, Commit(i, n) PROVE Knows(i, n)'
<1>1. PICK r \in Logs, t \in 1 .. MaxTerm : r = log[i] /\ t = r[n].term /\ t = currentTerm[i]
  BY EntryAssumption DEF Commit, Inv, TypeOK, Logs
<1>2. PICK Q \in Quorum : Q \subseteq Holders(i, n) BY DEF Commit
<1>3. Kept(r, n, t, Holders(i, n)) BY <1>1, <1>2 DEF Commit, Inv, KeptInv, MayCommit, Logs
<1>4. Kept(r, n, t, Q)'
  BY <1>2, <1>3 DEF Commit, Kept, InLeaders, InHolders, InCandidates, HasLeader
<1>5. Same(r, committed', n) BY <1>1 DEF Commit, Inv, TypeOK, First, Same, Logs
<1> QED BY <1>1, <1>4, <1>5 DEF Commit, Knows, Final
=============================================================================
