---------------------------- MODULE PullLog_proofs ----------------------------
(***************************************************************************)
(* PullLog.tla is safe for any fixed members and executions of any length. *)
(* docs/proofs.md says how to check the proof.                             *)
(*                                                                         *)
(* The idea: an entry is "open" while a majority counts for it or has not  *)
(* left its term.  Every later primary has every open entry (KeptInv).     *)
(* An entry never becomes open again, because a member reports it only in  *)
(* the entry's own term.  That step, the lemma ReportsAreInTerm, is the    *)
(* one that needs the term in UpdatePosition.                              *)
(***************************************************************************)
EXTENDS PullLog, Basics_proofs

\* MaxTerm may be any number, so every finite execution is covered.
ASSUME MembersAssumption == IsFiniteSet(Voter) /\ Voter \subseteq Server /\ MaxTerm \in Nat

Active(i) == state[i] # "Secondary"

\* A member votes once per term, and a primary has a majority of the votes.
VotesInv ==
    /\ \A i, j \in Server, t \in Terms :
           Backs(j, i, t) => t <= currentTerm[j] /\ t <= currentTerm[i]
    /\ \A i, j, k \in Server, t \in Terms : Backs(j, i, t) /\ Backs(j, k, t) => i = k
    /\ \A i \in Server : Active(i) => currentTerm[i] > 0 /\ Backs(i, i, currentTerm[i])
    /\ \A i \in Server : state[i] = "Primary" => HasWon(i, currentTerm[i])

\* Only the winner of a term writes in it, and a primary has all that it wrote.
WritersInv ==
    \A t \in 1 .. MaxTerm : Len(written[t]) > 0 =>
        /\ Has(written[t], t, Len(written[t]))
        /\ \E i \in Server :
            /\ HasWon(i, t)
            /\ Active(i) /\ currentTerm[i] = t => state[i] = "Primary" /\ log[i] = written[t]

\* All logs consist of what primaries wrote.
LogsInv ==
    /\ \A t \in 1 .. MaxTerm : Sorted(written[t], t) /\ Copied(written, written[t])
    /\ \A i \in Server : Sorted(log[i], currentTerm[i]) /\ Copied(written, log[i])

\* A candidate may pull, but it never falls behind the position with which it asked for votes.
StandingInv ==
    \A i \in Server, s \in standing :
        s.candidate = i /\ Active(i) /\ currentTerm[i] = s.term =>
            ~ Newer(s.position, LastPosition(i))

ReportsInv ==
    \A r \in reported : r.position.term > 0 /\ r.position.index <= Len(written[r.position.term])

\* The entry of term t at index n is acknowledged, or may still become so.
Open(t, n) == IsQuorum({j \in Server : CountsFor(j, t, n) \/ currentTerm[j] <= t})

\* Later primaries have that entry. So do the members that count for it, and their later candidates.
Kept(t, n) ==
    /\ \A u \in 1 .. MaxTerm : u > t /\ Len(written[u]) > 0 => Has(written[u], t, n)
    /\ \A j \in Server : CountsFor(j, t, n) => Has(log[j], t, n)
    /\ \A i, j \in Server :
        CountsFor(j, t, n) /\ Active(i) /\ currentTerm[i] > t /\ Backs(j, i, currentTerm[i])
            => Has(log[i], t, n)

KeptInv ==
    \A t \in 1 .. MaxTerm : \A n \in 1 .. Len(written[t]) :
        Has(written[t], t, n) /\ Open(t, n) => Kept(t, n)

\* The committed log is a primary's log, up to an acknowledged entry.
CommittedInv ==
    /\ \A t \in 1 .. MaxTerm, k \in 1 .. Len(committed) :
        committed[k].term = t /\ Chosen[k].term = t => Acknowledged(t, k)
    /\ Len(committed) > 0 => \E t \in 1 .. MaxTerm :
        /\ committed[Len(committed)].term = t
        /\ Has(written[t], t, Len(committed))
        /\ SameUpTo(Chosen, written[t], Len(committed))

\* Position p is before the first entry, or at an acknowledged and committed entry of log r.
IsCommitPoint(r, p) ==
    \/ p.term = 0 /\ p.index = 0
    \/ Has(r, p.term, p.index) /\ Acknowledged(p.term, p.index) /\ p.index <= Len(committed)

PointsInv == \A i \in Server : IsCommitPoint(log[i], commitPoint[i])

Inv ==
    /\ TypeOK /\ VotesInv /\ WritersInv /\ LogsInv /\ StandingInv /\ ReportsInv
    /\ KeptInv /\ CommittedInv /\ PointsInv

-----------------------------------------------------------------------------
\* Quorums, sequences and types

USE MembersAssumption DEF Inv, Terms, Active

Logs == Seq(Entries)
Commits == [entry : Entries, term : Terms]

LEMMA QuorumsMeet ==
    ASSUME NEW S, NEW T, IsQuorum(S), IsQuorum(T) PROVE \E j \in Server : j \in S /\ j \in T
<1>1. IsMajority(S, Voter) /\ IsMajority(T, Voter) BY DEF IsQuorum, IsMajority
<1> QED BY <1>1, Majorities

LEMMA QuorumGrows ==
    ASSUME NEW S, NEW T, IsQuorum(S), \A j \in Server : j \in S => j \in T PROVE IsQuorum(T)
<1>1. IsMajority(S, Voter) /\ S \cap Voter \subseteq T BY DEF IsQuorum, IsMajority
<1>2. IsMajority(T, Voter) BY <1>1, Majorities
<1> QED BY <1>2 DEF IsQuorum, IsMajority

EntriesOf(s) == MapSeq(LAMBDA k, c : c.entry, s)

LEMMA EntriesOfIs ==
    ASSUME NEW s \in Seq(Commits) PROVE EntriesOf(s) = [k \in 1 .. Len(s) |-> s[k].entry]
<1> DEFINE r == [k \in 1 .. Len(s) |-> s[k].entry]
           Step(f) == [k \in 0 .. Len(s) |-> IF k = 0 THEN <<>> ELSE Append(f[k - 1], s[k].entry)]
           fold == CHOOSE f : f = Step(f)
<1>1. r \in Seq(Entries) /\ Len(r) = Len(s) /\ \A k \in 1 .. Len(s) : r[k] = s[k].entry
  BY DEF Commits
<1>2. EntriesOf(s) = fold[Len(s)] BY Zenon DEF EntriesOf, MapSeq, ApaFoldSeqLeft
<1> HIDE DEF r, Step, fold
<1>3. PICK g \in [0 .. Len(r) -> Seq(Entries)] : Builds(g, r) BY <1>1, FoldExists
<1>4. g = Step(g) BY <1>1, <1>3 DEF Step, Builds
<1>5. fold = Step(fold) BY <1>4, Zenon DEF fold
<1>6. Appends(fold, r) BY <1>1, <1>5 DEF Step, Appends
<1>7. fold[Len(r)] = r BY <1>1, <1>6, FoldComputes
<1> QED BY <1>1, <1>2, <1>7 DEF r

ChosenOK ==
    /\ Chosen \in Logs /\ Len(Chosen) = Len(committed)
    /\ \A k \in 1 .. Len(committed) : Chosen[k] = committed[k].entry

\* The consequences of TypeOK that most steps need.
Typed ==
    /\ \A i \in Server : currentTerm[i] \in Terms /\ log[i] \in Logs /\ Len(log[i]) \in Nat
    /\ \A t \in 1 .. MaxTerm : written[t] \in Logs /\ Len(written[t]) \in Nat
    /\ committed \in Seq(Commits)

LEMMA Types == TypeOK => Typed /\ ChosenOK
<1>1. Chosen = EntriesOf(committed) BY Zenon DEF Chosen, EntriesOf
<1>2. TypeOK => Typed BY DEF TypeOK, Typed, Logs, Commits
<1>3. Typed => Chosen = [k \in 1 .. Len(committed) |-> committed[k].entry]
  BY <1>1, EntriesOfIs DEF Typed
<1> QED BY <1>2, <1>3 DEF Typed, ChosenOK, Logs, Commits

LEMMA TypesAfter == TypeOK' => Typed' /\ ChosenOK' BY Types, PTL

CommitAt(i, k, entry) ==
    IF k <= Len(committed) /\ committed[k].entry = entry
    THEN committed[k]
    ELSE [entry |-> entry, term |-> currentTerm[i]]

LEMMA CommittedByIs ==
    ASSUME Typed, NEW i \in Server, NEW n \in 1 .. Len(log[i]), NEW c, c = CommittedBy(i, n)
    PROVE /\ c \in Seq(Commits) /\ Len(c) = IF n > Len(committed) THEN n ELSE Len(committed)
          /\ \A k \in 1 .. Len(c) :
                 c[k] = IF k <= n THEN CommitAt(i, k, log[i][k]) ELSE committed[k]
<1> DEFINE s == First(log[i], n)
           r == [k \in 1 .. n |-> CommitAt(i, k, s[k])]
           Step(f) == [k \in 0 .. Len(s) |->
                          IF k = 0 THEN <<>>
                          ELSE Append(f[k - 1], CommitAt(i, Len(f[k - 1]) + 1, s[k]))]
           fold == CHOOSE f : f = Step(f)
<1>0. Len(s) = n /\ \A k \in 1 .. n : s[k] = log[i][k] /\ CommitAt(i, k, s[k]) \in Commits
  BY DEF Typed, Logs, First, CommitAt, Commits
<1>1. r \in Seq(Commits) /\ Len(r) = Len(s) /\ \A k \in 1 .. Len(s) : r[k] = CommitAt(i, k, s[k])
  BY <1>0
<1>2. CommittedBy(i, n) = fold[Len(s)] \o SubSeq(committed, n + 1, Len(committed))
  BY Zenon DEF CommittedBy, CommitAt, MapSeq, ApaFoldSeqLeft
<1> HIDE DEF s, r, Step, fold
<1>3. PICK g \in [0 .. Len(r) -> Seq(Commits)] : Builds(g, r) BY <1>1, FoldExists
<1>4. g = Step(g) BY <1>1, <1>3 DEF Step, Builds
<1>5. fold = Step(fold) BY <1>4, Zenon DEF fold
<1>6. Appends(fold, r) BY <1>1, <1>5 DEF Step, Appends
<1>7. c = r \o SubSeq(committed, n + 1, Len(committed)) BY <1>1, <1>2, <1>6, FoldComputes
<1> QED BY <1>0, <1>1, <1>7 DEF Typed

LEMMA PositionType ==
    ASSUME NEW r \in Logs, NEW n \in 0 .. Len(r) PROVE PositionAt(r, n) \in Positions
  BY DEF Logs, PositionAt, Position, Positions, Entries

-----------------------------------------------------------------------------
\* The actions that can change each variable

Writes(i) == \E value \in Value \cup {Nil} : Write(i, value)
Pulls(i) ==
    \E t \in 1 .. MaxTerm :
        \E n \in 1 .. Len(written[t]), k \in 0 .. Len(committed) : Pull(i, t, n, k)

\* Snapshots add two kinds of steps, which PullLog.tla lacks. They keep Inv too. In the first, member
\* i replaces its log, even a diverged one, with a longer log r that ends at a commit point of term t.
Install(i, t, r) ==
    /\ t <= currentTerm[i] /\ ~ (state[i] = "Primary" /\ LastTerm(i) = currentTerm[i])
    /\ Len(log[i]) < Len(r) /\ SameUpTo(r, written[t], Len(r))
    /\ Has(r, t, Len(r)) /\ Acknowledged(t, Len(r)) /\ Len(r) <= Len(committed)
    /\ log' = [log EXCEPT ![i] = r] /\ commitPoint' = [commitPoint EXCEPT ![i] = Position(t, Len(r))]
    /\ UNCHANGED <<currentTerm, state, written, standing, votes, reported, committed>>
Installs(i) == \E t \in 1 .. MaxTerm, r \in Logs : Install(i, t, r)

\* In the second, member i restarts with the commit point p of its snapshot.
Recall(i, p) ==
    /\ IsCommitPoint(log[i], p)
    /\ state' = [state EXCEPT ![i] = "Secondary"] /\ commitPoint' = [commitPoint EXCEPT ![i] = p]
    /\ UNCHANGED <<currentTerm, log, written, standing, votes, reported, committed>>

SnapshotStep == \E i \in Server : Installs(i) \/ \E p \in Positions : Recall(i, p)
AnyStep == [Next]_vars \/ SnapshotStep

RoleChanges ==
    /\ currentTerm' \in [Server -> Terms]
    /\ state' \in [Server -> {"Secondary", "Candidate", "Primary"}]
    /\ \A i \in Server :
        /\ currentTerm[i] <= currentTerm'[i]
        /\ Active(i)' => \/ Stand(i)
                         \/ /\ Active(i) /\ currentTerm'[i] = currentTerm[i]
                            /\ state'[i] = state[i] \/ BecomePrimary(i)

VoteChanges ==
    UNCHANGED <<standing, votes>> \/ \E i \in Server : Stand(i) \/ \E j \in Server : Vote(i, j)
LogChanges ==
    UNCHANGED <<log, written>> \/ \E i \in Server : Writes(i) \/ Pulls(i) \/ Rollback(i) \/ Installs(i)
ReportChanges == UNCHANGED reported \/ \E i \in Server, k \in 0 .. Len(committed) : Report(i, k)
CommitChanges == UNCHANGED committed \/ \E i \in Server : \E n \in 1 .. Len(log[i]) : Commit(i, n)
PointChanges ==
    \/ UNCHANGED commitPoint
    \/ \E i \in Server :
        \/ Restart(i)
        \/ \E n \in 1 .. Len(log[i]) : Commit(i, n)
        \/ \E k \in 0 .. Len(committed) : MayKnow(i, log'[i], k) /\ Knows(i, log'[i], k)
        \/ \E p \in Positions :
               IsCommitPoint(log'[i], p) /\ commitPoint' = [commitPoint EXCEPT ![i] = p]

LEMMA NextChanges ==
    ASSUME TypeOK, [Next]_vars
    PROVE RoleChanges /\ VoteChanges /\ LogChanges /\ ReportChanges /\ CommitChanges /\ PointChanges
<1> USE DEF Next, vars, RaiseTerm, Learn, StepDown
<1>1. RoleChanges
  BY DEF RoleChanges, TypeOK, Stand, Vote, BecomePrimary, Write, Pull, Rollback, Report, Commit,
         Restart
<1>2. VoteChanges BY DEF VoteChanges, BecomePrimary, Write, Pull, Rollback, Report, Commit, Restart
<1> USE DEF Stand, Vote, BecomePrimary
<1>3. LogChanges BY DEF LogChanges, Writes, Pulls, Report, Commit, Restart
<1> USE DEF Write, Pull, Rollback
<1>4. ReportChanges BY DEF ReportChanges, Commit, Restart
<1>5. CommitChanges BY DEF CommitChanges, Report, Restart
<1>6. PointChanges BY DEF PointChanges, TypeOK, Report, Knows
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6

LEMMA Changes ==
    ASSUME TypeOK, AnyStep
    PROVE RoleChanges /\ VoteChanges /\ LogChanges /\ ReportChanges /\ CommitChanges /\ PointChanges
<1>1. SnapshotStep => VoteChanges /\ LogChanges /\ ReportChanges /\ CommitChanges
  BY DEF SnapshotStep, Installs, Install, Recall, VoteChanges, LogChanges, ReportChanges,
         CommitChanges
<1>2. ASSUME NEW i \in Server, NEW t \in 1 .. MaxTerm, NEW r \in Logs, Install(i, t, r)
      PROVE RoleChanges /\ PointChanges
  <2>1. Position(t, Len(r)) \in Positions /\ IsCommitPoint(r, Position(t, Len(r)))
    BY <1>2 DEF Install, Position, Positions, IsCommitPoint, Logs
  <2> QED BY <1>2, <2>1 DEF Install, RoleChanges, PointChanges, TypeOK
<1>3. \A i \in Server, p \in Positions : Recall(i, p) => RoleChanges /\ PointChanges
  BY DEF Recall, RoleChanges, PointChanges, TypeOK
<1> QED BY <1>1, <1>2, <1>3, NextChanges DEF AnyStep, SnapshotStep, Installs

LEMMA TypeNext == ASSUME TypeOK, AnyStep PROVE TypeOK'
<1> USE Changes DEF TypeOK
<1>1. \A i \in Server : LastPosition(i) \in Positions BY PositionType DEF LastPosition, Logs
<1>2. /\ standing' \subseteq [term : Terms, candidate : Voter, position : Positions]
      /\ votes' \subseteq [term : Terms, voter : Voter, candidate : Voter]
  BY <1>1 DEF VoteChanges, Stand, Vote
<1>3. log' \in [Server -> Seq(Entries)] /\ written' \in [1 .. MaxTerm -> Seq(Entries)]
  <2>1. \A i \in Server, v \in Value \cup {Nil} : Entry(currentTerm[i], v) \in Entries
    BY DEF Entry, Entries
  <2>2. \A r \in Seq(Entries), n \in Int : n <= Len(r) => First(r, n) \in Seq(Entries) BY DEF First
  <2>3. CASE \E i \in Server : Writes(i) BY <2>1, <2>3 DEF Writes, Write
  <2>4. CASE \E i \in Server : Pulls(i) BY <2>2, <2>4 DEF Pulls, Pull
  <2>5. CASE \E i \in Server : Rollback(i) BY <2>2, <2>5 DEF Rollback
  <2>6. CASE \E i \in Server : Installs(i) BY <2>6 DEF Installs, Install, Logs
  <2> QED BY <2>3, <2>4, <2>5, <2>6 DEF LogChanges
<1>4. reported' \subseteq [member : Server, position : Positions] BY <1>1 DEF ReportChanges, Report
<1>5. committed' \in Seq(Commits)
  <2> HIDE DEF TypeOK
  <2> QED BY Types, CommittedByIs DEF CommitChanges, Commit, Typed
<1>6. commitPoint' \in [Server -> Positions]
  <2>1. Position(0, 0) \in Positions BY DEF Position, Positions
  <2> QED BY <2>1, <1>3, PositionType DEF PointChanges, Restart, Commit, MayKnow, Knows, Min2, Logs
<1> QED BY <1>2, <1>3, <1>4, <1>5, <1>6 DEF RoleChanges, Commits

\* The hypothesis of the lemmas about one step.
InStep ==
    /\ Inv /\ Typed /\ ChosenOK /\ TypeOK' /\ Typed' /\ ChosenOK'
    /\ RoleChanges /\ VoteChanges /\ LogChanges /\ ReportChanges /\ CommitChanges /\ PointChanges

LEMMA StepBegins == Inv /\ AnyStep => InStep BY Types, TypesAfter, TypeNext, Changes DEF InStep

USE DEF InStep

-----------------------------------------------------------------------------
\* Elections

LEMMA OneWinner ==
    ASSUME VotesInv, NEW t \in Terms, NEW i \in Server, NEW k \in Server, HasWon(i, t), HasWon(k, t)
    PROVE i = k /\ t <= currentTerm[i]
<1>1. \E j \in Server : Backs(j, i, t) /\ Backs(j, k, t) BY QuorumsMeet DEF HasWon
<1> QED BY <1>1 DEF VotesInv

\* Votes and reports are never taken back.
LEMMA HistoryGrows ==
    ASSUME InStep
    PROVE /\ \A i, j, t : Backs(j, i, t) => Backs(j, i, t)'
          /\ \A i, t : HasWon(i, t) => HasWon(i, t)'
          /\ \A t, n : Acknowledged(t, n) => Acknowledged(t, n)'
<1>1. \A i, j, t : Backs(j, i, t) => Backs(j, i, t)' BY DEF VoteChanges, Stand, Vote, Backs
<1>2. \A i, t : HasWon(i, t) => HasWon(i, t)' BY <1>1, QuorumGrows DEF HasWon
<1>3. \A j, t, n : CountsFor(j, t, n) => CountsFor(j, t, n)'
  BY <1>2 DEF CountsFor, ReportChanges, Report
<1> QED BY <1>1, <1>2, <1>3, QuorumGrows DEF Acknowledged

LEMMA NewVote ==
    ASSUME InStep, NEW i \in Server, NEW j \in Server, NEW t, Backs(j, i, t)', ~ Backs(j, i, t)
    PROVE (Stand(i) /\ j = i /\ t = currentTerm[i] + 1) \/ (Vote(j, i) /\ t = currentTerm[j])
<1>1. ASSUME NEW x, Stand(x) PROVE x = i /\ j = i /\ t = currentTerm[i] + 1 BY <1>1 DEF Stand, Backs
<1>2. ASSUME NEW x, NEW y, Vote(x, y) PROVE x = j /\ y = i /\ t = currentTerm[j]
  BY <1>2 DEF Vote, Backs
<1> QED BY <1>1, <1>2 DEF VoteChanges, Backs

LEMMA VotesNext == ASSUME InStep PROVE VotesInv'
<1>1. ASSUME NEW i \in Server, NEW j \in Server, NEW t \in Terms, Backs(j, i, t)', ~ Backs(j, i, t)
      PROVE /\ t <= currentTerm'[j] /\ t <= currentTerm'[i]
            /\ \A k \in Server : Backs(j, k, t)' => k = i
  <2>1. CASE Stand(i) /\ j = i /\ t = currentTerm[i] + 1
    <3>1. \A k \in Server : ~ Backs(j, k, t) BY <2>1 DEF VotesInv, Typed
    <3> QED BY <2>1, <3>1 DEF Stand, Backs, TypeOK
  <2>2. CASE Vote(j, i) /\ t = currentTerm[j]
    <3>1. Backs(i, i, t) /\ UNCHANGED currentTerm /\ \A k \in Server : Backs(j, k, t)' => k = i
      BY <2>2 DEF Vote, Backs
    <3> QED BY <2>2, <3>1 DEF VotesInv
  <2> QED BY <1>1, <2>1, <2>2, NewVote
<1>2. ASSUME NEW i \in Server, Stand(i)
      PROVE currentTerm'[i] > 0 /\ Backs(i, i, currentTerm[i])' /\ state'[i] = "Candidate"
  BY <1>2 DEF Stand, Backs, TypeOK
<1>3. ASSUME NEW i \in Server, BecomePrimary(i) PROVE HasWon(i, currentTerm[i])
  <2>1. Backs(i, i, currentTerm[i]) BY <1>3 DEF BecomePrimary, VotesInv
  <2>2. \A j \in Supporters(i) : Backs(j, i, currentTerm[i]) BY <2>1 DEF Supporters, Backs
  <2> QED BY <1>3, <2>2, QuorumGrows DEF BecomePrimary, HasWon
<1> QED BY <1>1, <1>2, <1>3, HistoryGrows DEF VotesInv, RoleChanges, Typed

-----------------------------------------------------------------------------
\* Logs

OthersKeepLogs(i) == \A j \in Server : j # i => log'[j] = log[j]

LEMMA WriteEffect ==
    ASSUME InStep, NEW i \in Server, Writes(i)
    PROVE LET t == currentTerm[i]
          IN  /\ t \in 1 .. MaxTerm /\ state[i] = "Primary" /\ HasWon(i, t)
              /\ UNCHANGED <<currentTerm, state, standing, votes, reported>> /\ OthersKeepLogs(i)
              /\ Len(log'[i]) = Len(log[i]) + 1 /\ SameUpTo(log[i], log'[i], Len(log[i]))
              /\ Has(log'[i], t, Len(log'[i]))
              /\ Len(written[t]) > 0 => written[t] = log[i]
              /\ \A u \in 1 .. MaxTerm : written'[u] = IF u = t THEN log'[i] ELSE written[u]
<1> DEFINE t == currentTerm[i]
<1>1. t \in 1 .. MaxTerm /\ state[i] = "Primary" /\ HasWon(i, t)
  BY DEF Writes, Write, VotesInv, Typed
<1>2. Len(written[t]) > 0 => written[t] = log[i] BY <1>1, OneWinner DEF WritersInv
<1>3. PICK e \in Entries : e.term = t /\ log'[i] = Append(log[i], e)
  BY DEF Writes, Write, TypeOK, Entry, Entries
<1>4. /\ Len(log'[i]) = Len(log[i]) + 1 /\ SameUpTo(log[i], log'[i], Len(log[i]))
      /\ Has(log'[i], t, Len(log'[i]))
  BY <1>3 DEF Typed, Logs, SameUpTo, Has
<1> QED BY <1>1, <1>2, <1>4 DEF Writes, Write, TypeOK, OthersKeepLogs

LEMMA PullEffect ==
    ASSUME InStep, NEW i \in Server, Pulls(i)
    PROVE /\ UNCHANGED written /\ OthersKeepLogs(i) /\ SameUpTo(log[i], log'[i], Len(log[i]))
          /\ \E t \in 1 .. MaxTerm :
                 t <= currentTerm[i] /\ SameUpTo(log'[i], written[t], Len(log'[i]))
<1>1. PICK t \in 1 .. MaxTerm, n \in Nat, k \in Nat : Pull(i, t, n, k) BY DEF Pulls, Typed
<1>2. log'[i] = SubSeq(written[t], 1, n) /\ OthersKeepLogs(i)
  BY <1>1 DEF Pull, TypeOK, First, OthersKeepLogs
<1>3. SameUpTo(log[i], written[t], Len(log[i]))
  BY <1>1, PrefixIsSame DEF Pull, IsPrefix, First, Typed, Logs
<1>4. Len(log'[i]) = n /\ SameUpTo(log'[i], written[t], n)
  BY <1>1, <1>2, Prefixes DEF Pull, Typed, Logs
<1>5. SameUpTo(log[i], log'[i], Len(log[i])) BY <1>1, <1>3, <1>4 DEF Pull, SameUpTo, Typed
<1> QED BY <1>1, <1>2, <1>4, <1>5 DEF Pull

LEMMA RollbackEffect ==
    ASSUME InStep, NEW i \in Server, Rollback(i)
    PROVE /\ UNCHANGED written /\ OthersKeepLogs(i) /\ ~ Active(i)'
          /\ Len(log'[i]) = Len(log[i]) - 1 /\ SameUpTo(log'[i], log[i], Len(log'[i]))
<1>1. /\ UNCHANGED written /\ OthersKeepLogs(i) /\ ~ Active(i)'
      /\ log'[i] = SubSeq(log[i], 1, Len(log[i]) - 1) /\ Len(log[i]) > 0
  BY DEF Rollback, TypeOK, First, OthersKeepLogs
<1> QED BY <1>1, Prefixes DEF Typed, Logs

\* The replaced log has no entry of a later term, because such entries come after the commit point.
LEMMA InstallEffect ==
    ASSUME InStep, NEW i \in Server, Installs(i)
    PROVE /\ UNCHANGED written /\ OthersKeepLogs(i) /\ Len(log[i]) < Len(log'[i])
          /\ \E t \in 1 .. MaxTerm :
                 /\ t <= currentTerm[i] /\ SameUpTo(log'[i], written[t], Len(log'[i]))
                 /\ Has(log'[i], t, Len(log'[i])) /\ \A k \in 1 .. Len(log[i]) : log[i][k].term <= t
<1>1. PICK t \in 1 .. MaxTerm, r \in Logs : Install(i, t, r) BY DEF Installs
<1>2. Has(written[t], t, Len(r)) /\ Acknowledged(t, Len(r)) /\ Len(log[i]) < Len(r)
  BY <1>1 DEF Install, Has, SameUpTo
<1>3. Open(t, Len(r)) BY <1>2, QuorumGrows DEF Open, Acknowledged
<1>4. Kept(t, Len(r)) BY <1>2, <1>3 DEF KeptInv, Has
<1>5. ASSUME NEW k \in 1 .. Len(log[i]) PROVE log[i][k].term <= t
  <2>1. Sorted(log[i], currentTerm[i]) /\ Copied(written, log[i]) BY DEF LogsInv
  <2>2. PICK u \in 1 .. MaxTerm : u = log[i][k].term /\ SameUpTo(log[i], written[u], k)
    BY <2>1 DEF Sorted, Copied, Typed
  <2>3. Has(written[u], u, k) /\ Len(written[u]) > 0 /\ k <= Len(r)
    BY <1>2, <2>2 DEF Has, SameUpTo, Typed
  <2>4. Sorted(written[u], u) /\ (u > t => Has(written[u], t, Len(r))) BY <1>4, <2>3 DEF Kept, LogsInv
  <2> QED BY <2>2, <2>3, <2>4 DEF Has, Sorted
<1> QED BY <1>1, <1>5 DEF Install, TypeOK, OthersKeepLogs

LEMMA LogsGrow ==
    ASSUME InStep
    PROVE /\ UNCHANGED written \/ \E i \in Server : Writes(i)
          /\ \A i \in Server : log'[i] = log[i] \/ Writes(i) \/ Pulls(i) \/ Rollback(i) \/ Installs(i)
          /\ \A i \in Server :
                 SameUpTo(log[i], log'[i], Len(log[i])) \/ (Rollback(i) /\ ~ Active(i)') \/ Installs(i)
          /\ \A t \in 1 .. MaxTerm : SameUpTo(written[t], written'[t], Len(written[t]))
<1>1. \A r, s \in Logs : r = s \/ Len(r) = 0 => SameUpTo(r, s, Len(r)) BY DEF SameUpTo, Logs
<1> QED BY <1>1, WriteEffect, PullEffect, RollbackEffect, InstallEffect
        DEF LogChanges, OthersKeepLogs, Typed

LEMMA WritersNext == ASSUME InStep PROVE WritersInv'
<1> SUFFICES ASSUME NEW t \in 1 .. MaxTerm, Len(written'[t]) > 0
             PROVE /\ Has(written'[t], t, Len(written'[t]))
                   /\ \E i \in Server :
                       /\ HasWon(i, t)
                       /\ Active(i)' /\ currentTerm'[i] = t =>
                              state'[i] = "Primary" /\ log'[i] = written'[t]
  BY HistoryGrows DEF WritersInv
<1>1. CASE \E i \in Server : Writes(i) /\ currentTerm[i] = t BY <1>1, WriteEffect
<1>2. CASE ~ \E i \in Server : Writes(i) /\ currentTerm[i] = t
  <2>1. written'[t] = written[t] BY <1>2, LogsGrow, WriteEffect
  <2>2. PICK i \in Server :
            /\ HasWon(i, t) /\ Has(written[t], t, Len(written[t]))
            /\ Active(i) /\ currentTerm[i] = t => state[i] = "Primary" /\ log[i] = written[t]
    BY <2>1 DEF WritersInv
  <2> SUFFICES ASSUME Active(i)', currentTerm'[i] = t
               PROVE state'[i] = "Primary" /\ log'[i] = written[t]
    BY <2>1, <2>2
  <2>3. ~ Stand(i) BY <2>2, OneWinner DEF Stand, TypeOK
  <2>4. currentTerm[i] = t /\ state[i] = "Primary" /\ state'[i] = "Primary"
    BY <2>2, <2>3 DEF RoleChanges, BecomePrimary
  <2>5. ~ Pulls(i) /\ ~ Rollback(i) /\ ~ Installs(i)
    BY <2>2, <2>4
    DEF Pulls, Pull, Rollback, Installs, Install, Has, LastTerm, LastPosition, PositionAt, Position
  <2> QED BY <1>2, <2>2, <2>4, <2>5, LogsGrow
<1> QED BY <1>1, <1>2

LEMMA LogsNext == ASSUME InStep PROVE LogsInv'
<1> DEFINE Good(r, t) == Sorted(r, t) /\ Copied(written', r)
<1>1. ASSUME NEW r \in Logs, NEW s \in Logs, NEW t \in Terms, NEW u \in Terms, t <= u,
             Sorted(s, t), Copied(written, s), r = s \/ SameUpTo(r, s, Len(r))
      PROVE Good(r, u)
  <2>1. Sorted(r, u) BY <1>1 DEF Sorted, SameUpTo, Logs
  <2>2. ASSUME NEW n \in 1 .. Len(r) PROVE SameUpTo(r, written'[r[n].term], n)
    <3>1. n \in 1 .. Len(s) /\ r[n] = s[n] /\ SameUpTo(r, s, n) BY <1>1 DEF SameUpTo, Logs
    <3>2. PICK x \in 1 .. MaxTerm : x = s[n].term /\ SameUpTo(s, written[x], n)
      BY <1>1, <3>1 DEF Sorted, Copied
    <3>3. SameUpTo(written[x], written'[x], Len(written[x])) BY LogsGrow
    <3> QED BY <3>1, <3>2, <3>3 DEF SameUpTo, Typed
  <2> QED BY <2>1, <2>2 DEF Copied
<1>2. ASSUME NEW i \in Server, Writes(i) PROVE Good(log'[i], currentTerm[i])
  <2>1. Good(log[i], currentTerm[i]) BY <1>1 DEF LogsInv, Typed
  <2>2. /\ Len(log'[i]) = Len(log[i]) + 1 /\ SameUpTo(log[i], log'[i], Len(log[i]))
        /\ Len(log[i]) \in Nat
        /\ Has(log'[i], currentTerm[i], Len(log'[i]))
        /\ currentTerm[i] \in 1 .. MaxTerm /\ written'[currentTerm[i]] = log'[i]
    BY <1>2, WriteEffect DEF Typed
  <2>3. Sorted(log'[i], currentTerm[i]) BY <2>1, <2>2 DEF Sorted, SameUpTo, Has
  <2> QED BY <2>1, <2>2, <2>3 DEF Copied, SameUpTo, Has
<1>3. ASSUME NEW t \in 1 .. MaxTerm PROVE Good(written'[t], t)
  <2>1. Good(written[t], t) BY <1>1 DEF LogsInv, Typed
  <2> QED BY <2>1, <1>2, LogsGrow, WriteEffect
<1>4. ASSUME NEW i \in Server PROVE Good(log'[i], currentTerm'[i])
  <2> currentTerm[i] <= currentTerm'[i] BY DEF RoleChanges
  <2>1. CASE log'[i] = log[i] \/ Rollback(i) BY <2>1, <1>1, RollbackEffect DEF LogsInv, Typed
  <2>2. CASE Pulls(i) \/ Installs(i) BY <2>2, <1>1, PullEffect, InstallEffect DEF LogsInv, Typed
  <2> QED BY <2>1, <2>2, <1>2, LogsGrow, WriteEffect
<1> QED BY <1>3, <1>4 DEF LogsInv

LEMMA StandingNext == ASSUME InStep PROVE StandingInv'
<1> SUFFICES ASSUME NEW i \in Server, NEW s \in standing', s.candidate = i, Active(i)',
                    currentTerm'[i] = s.term
             PROVE ~ Newer(s.position, LastPosition(i)')
  BY DEF StandingInv
<1>1. s.position \in Positions /\ LastPosition(i) \in Positions /\ LastPosition(i)' \in Positions
  BY PositionType DEF TypeOK, LastPosition, Logs
<1>2. ~ Newer(LastPosition(i), LastPosition(i)')
  <2>1. (SameUpTo(log[i], log'[i], Len(log[i])) \/ Installs(i)) /\ Sorted(log'[i], currentTerm'[i])
    BY LogsGrow, LogsNext DEF LogsInv
  <2>2. PICK m \in Nat, n \in Nat : m = Len(log[i]) /\ n = Len(log'[i]) /\ m <= n
    BY <2>1, InstallEffect DEF Typed, SameUpTo
  <2>3. m > 0 => log[i][m].term <= log'[i][n].term
    BY <2>1, <2>2, InstallEffect DEF SameUpTo, Sorted, Has
  <2> QED BY <1>1, <2>2, <2>3 DEF Newer, LastPosition, PositionAt, Position, Positions
<1>3. s \notin standing => s.position = LastPosition(i) BY DEF VoteChanges, Stand, Vote
<1>4. ASSUME s \in standing PROVE ~ Newer(s.position, LastPosition(i))
  <2>1. Backs(i, i, s.term) BY <1>4 DEF Backs
  <2>2. ~ Stand(i) BY <2>1 DEF VotesInv, Stand, TypeOK
  <2> QED BY <1>4, <2>2 DEF RoleChanges, StandingInv
<1> QED BY <1>1, <1>2, <1>3, <1>4 DEF Newer, Positions

LEMMA LastEntry ==
    ASSUME Inv, Typed, NEW i \in Server, log[i] # <<>>
    PROVE /\ LastTerm(i) \in 1 .. MaxTerm /\ Has(log[i], LastTerm(i), Len(log[i]))
          /\ LastPosition(i).index = Len(log[i])
          /\ SameUpTo(log[i], written[LastTerm(i)], Len(log[i]))
<1>1. Len(log[i]) \in 1 .. Len(log[i]) /\ currentTerm[i] \in Terms BY DEF Typed, Logs
<1>2. Sorted(log[i], currentTerm[i]) /\ Copied(written, log[i]) BY DEF LogsInv
<1> QED BY <1>1, <1>2 DEF Sorted, Copied, Has, LastTerm, LastPosition, PositionAt, Position

\* A primary gets the first entry of its term only by writing it. PullRaft_proofs.tla needs this.
LEMMA FirstEntryIsWritten ==
    ASSUME InStep, UNCHANGED written, NEW i \in Server, state'[i] = "Primary",
           LastTerm(i)' = currentTerm'[i]
    PROVE state[i] = "Primary" /\ LastTerm(i) = currentTerm[i]
<1>1. PICK t \in 1 .. MaxTerm : t = currentTerm'[i] /\ HasWon(i, t)'
  BY VotesNext DEF VotesInv, Typed
<1>2. Active(i) /\ currentTerm[i] = t BY <1>1 DEF RoleChanges, Stand, TypeOK
<1>3. Has(log'[i], t, Len(log'[i])) /\ Copied(written, log'[i])
  BY <1>1, LogsNext DEF LogsInv, Has, LastTerm, LastPosition, PositionAt, Position, Typed
<1>4. Len(written[t]) > 0 BY <1>3 DEF Has, Copied, SameUpTo, Typed
<1>5. ASSUME NEW k \in Server, HasWon(k, t)' PROVE k = i
  <2>1. \E j \in Server : Backs(j, i, t)' /\ Backs(j, k, t)' BY <1>1, <1>5, QuorumsMeet DEF HasWon
  <2> QED BY <2>1, VotesNext DEF VotesInv
<1>6. state[i] = "Primary" /\ Has(log[i], t, Len(log[i]))
  BY <1>2, <1>4, <1>5, HistoryGrows DEF WritersInv
<1> QED BY <1>2, <1>6 DEF Has, LastTerm, LastPosition, PositionAt, Position

LEMMA ReportsNext == ASSUME InStep PROVE ReportsInv'
<1>1. \A t \in 1 .. MaxTerm : Len(written[t]) <= Len(written'[t]) BY LogsGrow DEF SameUpTo
<1>2. \A r \in reported' : r.position.term > 0 /\ r.position.index <= Len(written[r.position.term])
  BY LastEntry DEF ReportsInv, ReportChanges, Report, LastTerm, SameUpTo
<1>3. \A r \in reported' : r.position.term \in Terms /\ r.position.index \in Nat
  BY DEF TypeOK, Positions
<1> QED BY <1>1, <1>2, <1>3 DEF ReportsInv, Typed

-----------------------------------------------------------------------------
\* Open entries are kept

\* A member begins to count for an entry only while it is in that entry's term. Without the term in
\* UpdatePosition, it could vote in a later term first, and then pull and report the entry.
LEMMA ReportsAreInTerm ==
    ASSUME InStep, NEW t \in 1 .. MaxTerm, NEW n \in Nat, Has(written[t], t, n),
           NEW j \in Server, CountsFor(j, t, n)', ~ CountsFor(j, t, n)
    PROVE currentTerm[j] = t /\ currentTerm'[j] = t /\ Has(log'[j], t, n)
<1>1. PICK i \in Server : HasWon(i, t) BY DEF WritersInv, Has, Typed
<1>2. ~ HasWon(j, t)'
  <2>1. i # j /\ HasWon(i, t)' BY <1>1, HistoryGrows DEF CountsFor
  <2>2. ~ \E x \in Server : Backs(x, i, t)' /\ Backs(x, j, t)' BY <2>1, VotesNext DEF VotesInv
  <2> QED BY <2>1, <2>2, QuorumsMeet DEF HasWon
<1>3. /\ currentTerm[j] = t /\ UNCHANGED <<currentTerm, log>>
      /\ log[j] # <<>> /\ LastTerm(j) = t /\ LastPosition(j).index >= n
  BY <1>2 DEF CountsFor, ReportChanges, Report, LastTerm
<1> QED BY <1>3, LastEntry DEF Has, SameUpTo, Typed

\* The winner of a later term has the vote of a member that counts for the open entry.
LEMMA WinnerHasHeard ==
    ASSUME Inv, Typed, NEW t \in 1 .. MaxTerm, NEW n \in Nat, Open(t, n),
           NEW i \in Server, NEW u \in 1 .. MaxTerm, u > t, HasWon(i, u)
    PROVE \E j \in Server : Backs(j, i, u) /\ CountsFor(j, t, n) /\ currentTerm[j] > t
<1>1. \E j \in Server : Backs(j, i, u) /\ (CountsFor(j, t, n) \/ currentTerm[j] <= t)
  BY QuorumsMeet DEF Open, HasWon
<1> QED BY <1>1 DEF VotesInv, Typed

\* A log that is not behind a log with a kept entry has that entry too.
LEMMA NewerLogHas ==
    ASSUME Inv, Typed, NEW t \in 1 .. MaxTerm, NEW n \in Nat, Has(written[t], t, n), Kept(t, n),
           NEW i \in Server, NEW j \in Server, Has(log[j], t, n),
           ~ Newer(LastPosition(j), LastPosition(i))
    PROVE Has(log[i], t, n)
<1>1. Sorted(log[j], currentTerm[j]) BY DEF LogsInv
<1>2. Len(log[i]) > 0 /\ (LastTerm(i) > t \/ (LastTerm(i) = t /\ Len(log[i]) >= n))
  <2>1. Len(log[j]) \in 1 .. Len(log[j]) /\ n <= Len(log[j]) /\ Len(log[i]) \in Nat BY DEF Has, Typed
  <2>2. t <= log[j][Len(log[j])].term BY <1>1, <2>1 DEF Sorted, Has
  <2>3. LastTerm(i) \in Nat /\ LastTerm(j) \in Nat
    BY PositionType DEF LastTerm, LastPosition, Positions, Typed
  <2> QED BY <2>1, <2>2, <2>3 DEF Newer, LastTerm, LastPosition, PositionAt, Position
<1>3. PICK u \in 1 .. MaxTerm :
          u = LastTerm(i) /\ Has(log[i], u, Len(log[i]))
          /\ SameUpTo(log[i], written[u], Len(log[i]))
  BY <1>2, LastEntry
<1>4. Has(written[u], t, n) /\ Sorted(written[u], u)
  BY <1>2, <1>3 DEF Kept, SameUpTo, LogsInv, Typed
<1>5. Has(written[u], u, Len(log[i])) BY <1>3 DEF Has, SameUpTo
<1>6. Len(log[i]) <= n => u <= t BY ONLY <1>4, <1>5 DEF Has, Sorted
<1> QED BY <1>2, <1>3, <1>4, <1>6 DEF Has, SameUpTo

\* No member rolls back a kept entry, because all later primaries have it.
LEMMA KeptStays ==
    ASSUME InStep, NEW t \in 1 .. MaxTerm, NEW n \in Nat, Kept(t, n), NEW i \in Server,
           Has(log[i], t, n)
    PROVE Has(log'[i], t, n)
<1>1. ASSUME Rollback(i), n = Len(log[i]) PROVE FALSE
  <2>1. LastTerm(i) = t BY <1>1 DEF Has, LastTerm, LastPosition, PositionAt, Position
  <2>2. PICK u \in 1 .. MaxTerm : u > t /\ Len(written[u]) > 0 /\ ~ IsPrefix(log[i], written[u])
    BY <1>1, <2>1 DEF Rollback, Typed, Logs
  <2>3. SameUpTo(log[i], written[u], n) BY <2>2, Matching DEF Kept, LogsInv
  <2> QED BY <1>1, <2>2, <2>3, PrefixIsSame DEF IsPrefix, First, Typed, Logs
<1>2. \/ SameUpTo(log[i], log'[i], Len(log[i])) \/ Installs(i)
      \/ n <= Len(log'[i]) /\ SameUpTo(log'[i], log[i], Len(log'[i]))
  BY <1>1, LogsGrow, RollbackEffect DEF Has, Typed
<1>3. CASE Installs(i)
  <2>1. PICK u \in 1 .. MaxTerm :
            t <= u /\ n < Len(log'[i]) /\ SameUpTo(log'[i], written[u], Len(log'[i]))
    BY <1>3, InstallEffect DEF Has, Typed
  <2>2. SameUpTo(log[i], written[t], n) BY DEF LogsInv, Copied, Has
  <2>3. u > t => Has(written[u], t, n) BY <2>1 DEF Kept, SameUpTo, Typed
  <2> QED BY <2>1, <2>2, <2>3 DEF Has, SameUpTo, Typed
<1> QED BY <1>2, <1>3 DEF Has, SameUpTo, Typed

LEMMA OldEntryIsKept ==
    ASSUME InStep, NEW t \in 1 .. MaxTerm, NEW n \in Nat, Has(written[t], t, n), Open(t, n)'
    PROVE Kept(t, n)'
<1>1. \A j \in Server :
          CountsFor(j, t, n)' \/ currentTerm'[j] <= t => CountsFor(j, t, n) \/ currentTerm[j] <= t
  BY ReportsAreInTerm DEF RoleChanges, Typed
<1>2. Open(t, n) BY <1>1, QuorumGrows DEF Open
<1>3. Kept(t, n) BY <1>2 DEF KeptInv, Has
<1>4. \A i \in Server : Has(log[i], t, n) => Has(log'[i], t, n) BY <1>3, KeptStays
<1>5. ASSUME NEW u \in 1 .. MaxTerm, u > t, written'[u] # written[u] PROVE Has(written'[u], t, n)
  <2>1. PICK i \in Server : currentTerm[i] = u /\ Active(i) /\ HasWon(i, u) /\ written'[u] = log'[i]
    BY <1>5, LogsGrow, WriteEffect
  <2> QED BY <1>2, <1>3, <1>4, <1>5, <2>1, WinnerHasHeard DEF Kept
<1>6. \A j \in Server : CountsFor(j, t, n)' => Has(log'[j], t, n)
  BY <1>3, <1>4, ReportsAreInTerm DEF Kept
<1>7. ASSUME NEW i \in Server, NEW j \in Server, NEW u \in Terms, u = currentTerm'[i], u > t,
             CountsFor(j, t, n)', Active(i)', Backs(j, i, u)'
      PROVE Has(log[i], t, n)
  <2>1. CountsFor(j, t, n) BY <1>7, VotesNext, ReportsAreInTerm DEF VotesInv
  <2>2. Has(log[j], t, n) BY <2>1, <1>3 DEF Kept
  <2>3. CASE Backs(j, i, u)
    <3>1. ~ Stand(i) BY <2>3, <1>7 DEF VotesInv, Stand, TypeOK
    <3> QED BY <3>1, <2>1, <2>3, <1>3, <1>7 DEF Kept, RoleChanges
  <2>4. CASE Vote(j, i) /\ u = currentTerm[j]
    <3>1. PICK s \in standing :
              ~ Newer(LastPosition(j), s.position) /\ ~ Newer(s.position, LastPosition(i))
      BY <2>4, <1>7 DEF Vote, StandingInv
    <3>2. s.position \in Positions /\ LastPosition(i) \in Positions /\ LastPosition(j) \in Positions
      BY PositionType DEF TypeOK, LastPosition, Logs
    <3>3. ~ Newer(LastPosition(j), LastPosition(i)) BY <3>1, <3>2 DEF Newer, Positions
    <3> QED BY <3>3, <2>2, <1>3, NewerLogHas
  <2> QED BY <1>7, <2>2, <2>3, <2>4, NewVote
<1> QED BY <1>3, <1>4, <1>5, <1>6, <1>7 DEF Kept, Typed

\* Only its writer counts for a new entry. So the entry is open only if nobody has won a later term.
LEMMA NewEntryIsKept ==
    ASSUME InStep, NEW t \in 1 .. MaxTerm, NEW n \in Nat,
           ~ Has(written[t], t, n), Has(written'[t], t, n), Open(t, n)'
    PROVE Kept(t, n)'
<1>1. PICK i \in Server :
          /\ currentTerm[i] = t /\ HasWon(i, t)
          /\ UNCHANGED <<currentTerm, standing, votes, reported>>
          /\ \A u \in 1 .. MaxTerm : written'[u] = IF u = t THEN log'[i] ELSE written[u]
  BY LogsGrow, WriteEffect
<1>2. n > Len(written[t]) BY LogsGrow DEF Has, SameUpTo, Typed
<1>3. \A j \in Server : CountsFor(j, t, n) => j = i
  <2>1. \A r \in reported : r.position.index \in Nat BY DEF TypeOK, Positions
  <2> QED BY <2>1, <1>1, <1>2, OneWinner DEF CountsFor, ReportsInv, Typed
<1>4. \A j, k, u : Backs(j, k, u)' => Backs(j, k, u) BY <1>1 DEF Backs
<1>5. \A j : HasWon(j, t)' => HasWon(j, t) BY <1>4, QuorumGrows DEF HasWon
<1>6. \A j : CountsFor(j, t, n)' => CountsFor(j, t, n) BY <1>1, <1>5 DEF CountsFor
<1>7. Open(t, n) BY <1>1, <1>6, QuorumGrows DEF Open
<1>8. \A u \in 1 .. MaxTerm : u > t => ~ (Len(written[u]) > 0)
  BY <1>1, <1>3, <1>7, WinnerHasHeard DEF WritersInv
<1> QED BY <1>1, <1>3, <1>4, <1>6, <1>8 DEF Kept, VotesInv, Typed

-----------------------------------------------------------------------------
\* Commits

LEMMA AcknowledgedBefore ==
    ASSUME TypeOK, NEW t, NEW n \in Nat, Acknowledged(t, n), NEW k \in 1 .. n
    PROVE Acknowledged(t, k)
<1>1. \A j : CountsFor(j, t, n) => CountsFor(j, t, k) BY DEF CountsFor, TypeOK, Positions
<1> QED BY <1>1, QuorumGrows DEF Acknowledged

LEMMA AcknowledgedIsKept ==
    ASSUME Inv, NEW t \in 1 .. MaxTerm, NEW n \in Nat, Has(written[t], t, n), Acknowledged(t, n)
    PROVE /\ Open(t, n) /\ Kept(t, n)
          /\ \A u \in 1 .. MaxTerm :
                 u >= t /\ Len(written[u]) > 0 => SameUpTo(written[t], written[u], n)
<1>1. Open(t, n) BY QuorumGrows DEF Open, Acknowledged
<1>2. Kept(t, n) BY <1>1 DEF KeptInv, Has
<1> QED BY <1>1, <1>2, Matching DEF Kept, LogsInv

LEMMA LastCommit ==
    ASSUME Inv, Typed, Len(committed) > 0
    PROVE \E t \in 1 .. MaxTerm :
            /\ committed[Len(committed)].term = t /\ Acknowledged(t, Len(committed))
            /\ Has(written[t], t, Len(committed)) /\ SameUpTo(Chosen, written[t], Len(committed))
  BY DEF CommittedInv, Has, SameUpTo, Typed

LEMMA EntryIsWritten ==
    ASSUME Inv, Typed, NEW i \in Server, NEW t, NEW n, Has(log[i], t, n)
    PROVE t \in 1 .. MaxTerm /\ n \in Nat /\ Has(written[t], t, n)
          /\ SameUpTo(log[i], written[t], n)
<1>1. Sorted(log[i], currentTerm[i]) /\ Copied(written, log[i]) BY DEF LogsInv
<1>2. t \in 1 .. MaxTerm /\ SameUpTo(log[i], written[t], n) BY <1>1 DEF Sorted, Copied, Has, Typed
<1> QED BY <1>2 DEF Has, SameUpTo, Typed

\* Of two acknowledged entries, the primary of the later one has both. So their logs do not
\* conflict.
LEMMA AcknowledgedAgrees ==
    ASSUME Inv, Typed, NEW t \in 1 .. MaxTerm, NEW n \in Nat, Has(written[t], t, n),
           Acknowledged(t, n),
           NEW k \in 1 .. n, k <= Len(committed)
    PROVE Chosen[k] = written[t][k]
<1>1. PICK u \in 1 .. MaxTerm, m \in Nat :
          k <= m /\ Acknowledged(u, m) /\ Has(written[u], u, m) /\ SameUpTo(Chosen, written[u], m)
  BY LastCommit DEF Typed
<1>2. Len(written[t]) > 0 /\ Len(written[u]) > 0 BY <1>1 DEF Has, Typed
<1>3. SameUpTo(written[t], written[u], n) \/ SameUpTo(written[u], written[t], m)
  BY <1>1, <1>2, AcknowledgedIsKept
<1> QED BY <1>1, <1>3 DEF SameUpTo

LEMMA CommitIsAcknowledged ==
    ASSUME Inv, NEW i \in Server, NEW n \in 1 .. Len(log[i]), Commit(i, n)
    PROVE Has(log[i], currentTerm[i], n) /\ Acknowledged(currentTerm[i], n)
<1>1. \A j \in Reporters(i, n) : CountsFor(j, currentTerm[i], n)
  BY DEF Commit, Reporters, CountsFor, VotesInv
<1> QED BY <1>1, QuorumGrows DEF Commit, Acknowledged, Has

LEMMA CommittedNext == ASSUME InStep PROVE CommittedInv' /\ SameUpTo(Chosen, Chosen', Len(Chosen))
<1>1. CASE UNCHANGED committed
  <2>1. Chosen' = Chosen BY <1>1 DEF ChosenOK, Logs
  <2>2. ASSUME NEW t \in 1 .. MaxTerm, NEW n \in Nat, Has(written[t], t, n),
               SameUpTo(Chosen, written[t], n)
        PROVE Has(written'[t], t, n) /\ SameUpTo(Chosen, written'[t], n)
    BY <2>2, LogsGrow DEF Has, SameUpTo, Typed
  <2>3. CommittedInv' BY <1>1, <2>1, <2>2, HistoryGrows DEF CommittedInv, Typed
  <2> QED BY <2>1, <2>3 DEF SameUpTo, ChosenOK, Logs
<1>2. CASE committed' # committed
  <2>1. PICK i \in Server, n \in Nat : n \in 1 .. Len(log[i]) /\ Commit(i, n)
    BY <1>2 DEF CommitChanges, Typed
  <2>2. PICK t \in 1 .. MaxTerm :
            /\ t = currentTerm[i] /\ Acknowledged(t, n)
            /\ Has(written[t], t, n) /\ SameUpTo(log[i], written[t], n)
    BY <2>1, CommitIsAcknowledged, EntryIsWritten
  <2>3. \A k \in 1 .. n : k <= Len(committed) => committed[k].entry = log[i][k]
    BY <2>2, AcknowledgedAgrees DEF ChosenOK, SameUpTo, Typed
  <2>4. /\ Len(committed') = IF n > Len(committed) THEN n ELSE Len(committed)
        /\ \A k \in 1 .. Len(committed') :
            committed'[k] = IF k <= n THEN CommitAt(i, k, log[i][k]) ELSE committed[k]
    BY <2>1, CommittedByIs DEF Commit
  <2>5. \A k \in 1 .. Len(committed') :
            committed'[k] = IF k <= Len(committed) THEN committed[k]
            ELSE [entry |-> log[i][k], term |-> t]
    BY <2>2, <2>3, <2>4 DEF CommitAt, Typed
  <2>6. n > Len(committed) /\ Len(committed') = n BY <1>2, <2>4, <2>5 DEF Typed
  <2>7. SameUpTo(Chosen', written[t], n) /\ SameUpTo(Chosen, Chosen', Len(Chosen))
    BY <2>2, <2>3, <2>5, <2>6 DEF ChosenOK, SameUpTo, Typed
  <2>8. ASSUME NEW k \in 1 .. n PROVE Acknowledged(t, k) BY <2>2, AcknowledgedBefore
  <2>9. \A u \in 1 .. MaxTerm, k \in 1 .. n :
            committed'[k].term = u /\ Chosen'[k].term = u => Acknowledged(u, k)
    BY <2>5, <2>6, <2>8 DEF CommittedInv, ChosenOK, Typed
  <2>10. committed'[n].term = t /\ UNCHANGED written BY <2>1, <2>5, <2>6 DEF Commit, Typed
  <2> QED BY <2>2, <2>6, <2>7, <2>9, <2>10, HistoryGrows DEF CommittedInv
<1> QED BY <1>1, <1>2

LEMMA PointsNext == ASSUME InStep PROVE PointsInv'
<1> SUFFICES ASSUME NEW i \in Server, NEW t \in Terms, NEW n \in Nat,
                    t = commitPoint'[i].term, n = commitPoint'[i].index, ~ (t = 0 /\ n = 0)
             PROVE Has(log'[i], t, n) /\ Acknowledged(t, n) /\ n <= Len(committed')
  BY HistoryGrows DEF PointsInv, IsCommitPoint, TypeOK, Positions
<1>1. Len(committed) \in 0 .. Len(committed') /\ Len(committed') \in Nat
  BY CommittedNext DEF SameUpTo, ChosenOK, Typed
<1>2. CASE commitPoint'[i] = commitPoint[i]
  <2>1. Has(log[i], t, n) /\ Acknowledged(t, n) /\ n <= Len(committed)
    BY <1>2 DEF PointsInv, IsCommitPoint
  <2> QED BY <1>1, <2>1, EntryIsWritten, AcknowledgedIsKept, KeptStays
<1>3. ASSUME NEW j \in Server, NEW k \in 1 .. Len(log[j]), Commit(j, k),
             commitPoint'[i] # commitPoint[i]
      PROVE Has(log'[i], t, n) /\ Acknowledged(t, n) /\ n <= Len(committed')
  <2>1. j = i /\ k = n /\ t = currentTerm[i] /\ log' = log /\ committed' = CommittedBy(j, k)
    BY <1>3 DEF Commit, Knows, TypeOK, PositionAt, Position
  <2> QED BY <1>1, <1>3, <2>1, CommitIsAcknowledged, CommittedByIs
<1>4. ASSUME NEW j \in Server, NEW k \in 0 .. Len(committed), MayKnow(j, log'[j], k),
             Knows(j, log'[j], k),
             commitPoint'[i] # commitPoint[i]
      PROVE Has(log'[i], t, n) /\ Acknowledged(t, n) /\ n <= Len(committed')
  <2>1. j = i /\ k = n /\ n > 0 /\ t = log'[i][n].term
    BY <1>4 DEF Knows, TypeOK, PositionAt, Position
  <2>2. Has(log'[i], t, n) BY <1>4, <2>1 DEF MayKnow, Min2, Has, Typed
  <2>3. SameUpTo(log'[i], Chosen, n)
    BY <1>4, <2>1, <2>2, PrefixesAreEqual DEF MayKnow, First, Has, Typed, ChosenOK, Logs
  <2>4. t > 0 BY <2>2, LogsNext DEF LogsInv, Sorted, Has, Typed
  <2> QED BY <1>1, <1>4, <2>1, <2>2, <2>3, <2>4 DEF MayKnow, CommittedInv, SameUpTo
<1>5. \A j \in Server : Restart(j) => commitPoint'[i] = commitPoint[i]
  BY DEF Restart, TypeOK, Position
<1>6. ASSUME NEW j \in Server, NEW p \in Positions, IsCommitPoint(log'[j], p),
             commitPoint' = [commitPoint EXCEPT ![j] = p], commitPoint'[i] # commitPoint[i]
      PROVE Has(log'[i], t, n) /\ Acknowledged(t, n) /\ n <= Len(committed')
  BY <1>1, <1>6 DEF IsCommitPoint, TypeOK
<1> QED BY <1>2, <1>3, <1>4, <1>5, <1>6 DEF PointChanges

-----------------------------------------------------------------------------
\* The theorems

LEMMA InvInit == Init => Inv
<1> HAVE Init
<1> USE DEF Init
<1>1. TypeOK BY DEF TypeOK, Position, Positions
<1>2. LogsInv BY DEF LogsInv, Sorted, Copied
<1> QED BY <1>1, <1>2 DEF VotesInv, Backs, WritersInv, StandingInv, ReportsInv, KeptInv,
            CommittedInv, PointsInv, IsCommitPoint, Position

LEMMA InvNext == Inv /\ AnyStep => Inv'
<1>1. InStep => KeptInv' BY OldEntryIsKept, NewEntryIsKept DEF KeptInv, Typed
<1> QED BY <1>1, StepBegins, VotesNext, WritersNext, LogsNext, StandingNext, ReportsNext,
           CommittedNext, PointsNext

THEOREM InvHolds == Spec => []Inv BY InvInit, InvNext, PTL DEF Spec, AnyStep

LEMMA CommittedIsHeld == ASSUME Inv, Typed, ChosenOK PROVE LeaderCompleteness /\ CommittedIsDurable
<1> SUFFICES ASSUME Len(committed) > 0 PROVE LeaderCompleteness /\ CommittedIsDurable
  BY DEF LeaderCompleteness, CommittedIsDurable, Typed
<1>1. PICK t \in 1 .. MaxTerm, n \in Nat :
          /\ n = Len(committed) /\ committed[n].term = t /\ Acknowledged(t, n)
          /\ Has(written[t], t, n) /\ SameUpTo(Chosen, written[t], n)
  BY LastCommit DEF Typed
<1>2. Open(t, n) /\ Kept(t, n) BY <1>1, AcknowledgedIsKept
<1>3. \A i \in Server : Has(log[i], t, n) => SameUpTo(Chosen, log[i], n)
  BY <1>1, EntryIsWritten DEF SameUpTo
<1>4. ASSUME NEW i \in Server, state[i] = "Primary", currentTerm[i] >= t
      PROVE IsPrefix(Chosen, log[i])
  <2>1. HasWon(i, currentTerm[i]) /\ currentTerm[i] \in 1 .. MaxTerm BY <1>4 DEF VotesInv, Typed
  <2>2. currentTerm[i] = t => CountsFor(i, t, n) BY <2>1 DEF CountsFor
  <2>3. Has(log[i], t, n) BY <1>2, <1>4, <2>1, <2>2, WinnerHasHeard DEF Kept
  <2> QED BY <1>1, <1>3, <2>3, PrefixIsSame DEF IsPrefix, First, ChosenOK, Typed, Logs
<1>5. \A k \in 1 .. n, j \in Server :
          CountsFor(j, t, n) => k <= Len(log[j]) /\ log[j][k] = Chosen[k]
  BY <1>2, <1>3 DEF Kept, SameUpTo, Typed
<1>6. CommittedIsDurable BY <1>1, <1>5, QuorumsMeet DEF CommittedIsDurable, Acknowledged
<1> QED BY <1>1, <1>4, <1>6 DEF LeaderCompleteness

LEMMA PointsAreCommitted == ASSUME Inv, Typed, ChosenOK PROVE CommitPointIsCommitted
<1> SUFFICES ASSUME NEW i \in Server, NEW n \in Nat, n = commitPoint[i].index
             PROVE n <= Min2(Len(log[i]), Len(committed)) /\ First(log[i], n) = First(Chosen, n)
  BY DEF CommitPointIsCommitted, TypeOK, Positions
<1>1. ASSUME n > 0 PROVE SameUpTo(log[i], Chosen, n)
  <2>1. PICK t \in 1 .. MaxTerm :
            Acknowledged(t, n) /\ n <= Len(committed) /\ Has(written[t], t, n)
            /\ SameUpTo(log[i], written[t], n)
    BY <1>1, EntryIsWritten DEF PointsInv, IsCommitPoint
  <2> QED BY <2>1, AcknowledgedAgrees DEF SameUpTo, ChosenOK, Typed
<1> QED BY <1>1 DEF SameUpTo, ChosenOK, Typed, Logs, Min2, First

THEOREM Safety ==
    Spec => [](TypeOK /\ LogsAreWritten /\ LeaderCompleteness /\ CommittedIsDurable
               /\ CommitPointIsCommitted)
<1>1. Inv /\ Typed => LogsAreWritten
  BY LastEntry, PrefixIsSame DEF LogsAreWritten, IsPrefix, First, Typed, Logs
<1>2. Inv => LogsAreWritten /\ LeaderCompleteness /\ CommittedIsDurable /\ CommitPointIsCommitted
  BY <1>1, Types, CommittedIsHeld, PointsAreCommitted
<1> QED BY <1>2, InvHolds, PTL

THEOREM Refinement == Spec => RefinesReplicatedLog
<1>1. Init => ReplicatedLog!Init BY InvInit, Types DEF Init, ReplicatedLog!Init, ChosenOK, Logs
<1>2. Inv /\ [Next]_vars => [ReplicatedLog!Next]_ReplicatedLog!vars
  BY StepBegins, CommittedNext, PrefixIsSame
  DEF AnyStep, ReplicatedLog!Next, ReplicatedLog!IsPrefix, ChosenOK, Logs
<1> QED BY <1>1, <1>2, InvHolds, PTL DEF Spec, RefinesReplicatedLog, ReplicatedLog!Spec
=============================================================================
