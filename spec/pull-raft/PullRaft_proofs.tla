---------------------------- MODULE PullRaft_proofs ----------------------------
(***************************************************************************)
(* Pull-based Raft with snapshots, PullRaftInitialSync.tla, refines        *)
(* ReplicatedLog.tla (Safety). Without snapshots, PullRaft.tla also        *)
(* refines PullLog.tla (Refinement). docs/proofs.md says how to check the  *)
(* proof.                                                                  *)
(*                                                                         *)
(* Inv says that every message tells the truth about its sender. With Inv  *)
(* and PullLog's invariant, a step is a step of PullLog, or one of two     *)
(* steps that PullLog_proofs.tla adds for snapshots (SyncRefines). So      *)
(* PullLog's invariant still holds, and then so does Inv (InvNext).        *)
(***************************************************************************)
EXTENDS PullRaftInitialSync, Basics_proofs

\* The mapping finds a candidacy in the requests for votes, and a single voter sends none.
ASSUME VotersAssumption == IsFiniteSet(Voter) /\ \A i \in Voter : \E j \in Voter : j # i

ASSUME TermAssumption == PositionTerm

ASSUME ElectableAssumption == Electable \in Seq(SUBSET Voter)

\* The mapping of PullRaft.tla, with a name for each part. SameSpecification needs the formulas to
\* be the same, down to the nesting of their conjunctions.
IsCandidacy(m) == m.type = "RequestVoteRequest" /\ ~ m.dryRun
IsVote(m) == m.type = "RequestVoteResponse" /\ ~ m.dryRun /\ m.voteGranted
IsHeartbeat(m) == m.type \in {"HeartbeatRequest", "HeartbeatResponse"}
IsReport(m) ==
    /\ m.type = "UpdatePositionRequest"
    /\ m.term > 0 /\ m.positions[m.from].term = m.term
IsHeartbeatReport(m) ==
    /\ IsHeartbeat(m)
    /\ m.term > 0 /\ m.position.term = m.term

Roles == [i \in Server |-> IF state[i] = "DryRunCandidate" THEN "Secondary" ELSE state[i]]
Candidacies ==
    {[term |-> m.term, candidate |-> m.from, position |-> m.position] : m \in {n \in msgs : IsCandidacy(n)}}
Ballots ==
    {[term |-> m.term, voter |-> m.from, candidate |-> m.to] : m \in {n \in msgs : IsVote(n)}}
Reports ==
    {[member |-> m.from, position |-> m.positions[m.from]] : m \in {n \in msgs : IsReport(n)}}
    \cup {[member |-> m.from, position |-> m.position] : m \in {n \in msgs : IsHeartbeatReport(n)}}

L ==
    INSTANCE PullLog WITH state <- Roles, standing <- Candidacies, votes <- Ballots,
    reported <- Reports

-----------------------------------------------------------------------------
\* The invariant

Logs == Seq(Entries)
Places == [term : Terms, index : Nat]
Begins(r, s) == SameUpTo(r, s, Len(r))
IsLog(w, r, t) == r \in Logs /\ Sorted(r, t) /\ Copied(w, r)

Settled(t, n) == L!Acknowledged(t, n) /\ n <= Len(committed)

\* Position p may be the commit point of a member with log r.
Known(r, p) ==
    /\ p \in Places
    /\ \/ p.term = 0 /\ p.index = 0
       \/ p.term > 0 /\ Has(r, p.term, p.index) /\ Settled(p.term, p.index)

\* Member j has left term t, or its vote in that term is for i.
Pledged(j, i, t) == i \in Server /\ t <= currentTerm[j] /\ (t = currentTerm[j] => votedFor[j] = i)

\* A message or member of term t carries j's position p. If p is of that term too, then j reported
\* it in that term. This holds along a chain only because every report carries its sender's term.
Told(j, p, t) ==
    /\ p \in Places /\ p.term <= t
    /\ p.term = t /\ t > 0 => [member |-> j, position |-> p] \in Reports

\* The log that ends at position p, and the log that the sender of m had.
LogAt(w, p) == IF p.index = 0 THEN <<>> ELSE SubSeq(w[p.term], 1, p.index)
Source(m) == LogAt(written, m.position)

IsBatch(m) == m.type = "PullEntriesResponse"

\* The entries of batch m that its receiver appends.
NewIn(m) == SubSeq(m.entries, IF m.exclusive \/ m.index = 0 THEN 1 ELSE 2, Len(m.entries))

\* Of the entry at m.index only the term counts, because a snapshot may have replaced its value.
IsCutFrom(m, r) ==
    /\ m.index \in Nat /\ m.position = LastOf(r)
    /\ NewIn(m) = SubSeq(r, m.index + 1, Min2(m.index + MaxEntries, Len(r)))
    /\ ~ m.exclusive /\ m.index > 0 =>
           IF m.index <= Len(r) THEN m.entries # <<>> /\ m.entries[1].term = r[m.index].term
           ELSE m.entries = <<>>

\* A member with log r and commit point p may later have log s without a rollback. Either r has
\* grown, or an initial sync has replaced it with a longer snapshot, which ends at index k or before.
Precedes(r, p, s, k) == Begins(r, s) \/ (Len(r) < k /\ (p.index = 0 \/ Has(s, p.term, p.index)))

\* Log r ends at a commit point of term t.
IsSnapshot(r, t) == r \in Logs /\ Has(r, t, Len(r)) /\ Settled(t, Len(r)) /\ Begins(r, written[t])

SnapshotOK(m) ==
    m.index < Len(m.entries) /\ \E t \in 1 .. MaxTerm : t <= m.term /\ IsSnapshot(m.entries, t)

BatchOK(m) ==
    /\ IsLog(written, Source(m), m.term) /\ IsCutFrom(m, Source(m))
    /\ Known(Source(m), m.commitPoint)
    /\ m.rollbackId \in 0 .. rollbackId[m.from]
    /\ m.rollbackId = rollbackId[m.from] =>
           Precedes(Source(m), m.commitPoint, log[m.from], base[m.from])

MessageOK(m) ==
    /\ m.term \in Terms /\ m.from \in Server
    /\ IsCandidacy(m) => m.to \in Voter \ {m.from} /\ Pledged(m.from, m.from, m.term)
    /\ IsVote(m) => Pledged(m.from, m.to, m.term)
    /\ m.type = "PullEntriesRequest" => m.index \in Nat
    /\ IsBatch(m) => BatchOK(m)
    /\ m.type = "SnapshotResponse" => SnapshotOK(m)
    /\ m.type = "UpdatePositionRequest" => \A j \in Server : Told(j, m.positions[j], m.term)
    /\ IsHeartbeat(m) =>
           Told(m.from, m.position, m.term) /\ Known(written[m.commitPoint.term], m.commitPoint)

MessagesInv == \A m \in msgs : MessageOK(m)

Typed ==
    /\ votedFor \in [Server -> Server \cup {Nil}]
    /\ rollbackId \in [Server -> Nat]
    /\ state \in [Server -> {"Secondary", "DryRunCandidate", "Candidate", "Primary"}]
    /\ votesGranted \in [Server -> SUBSET Server]
    /\ syncSource \in [Server -> Server \cup {Nil}]
    /\ cursor \in [Server -> Int]

CandidatesInv ==
    \A i \in Server :
        /\ state[i] = "DryRunCandidate" => MayStand(i)
        /\ state[i] = "Candidate" =>
            \A j \in votesGranted[i] :
                j = i \/ [term |-> currentTerm[i], voter |-> j, candidate |-> i] \in Ballots

PositionsInv ==
    /\ lastPosition \in [Server -> [Server -> Places]]
    /\ \A i, j \in Server : Told(j, lastPosition[i][j], currentTerm[i])

WritersInv == \A i \in Server : Writable(i) => syncSource[i] = Nil

\* Between two rollbacks, a log only grows or is replaced by a longer snapshot. A member sends no batch
\* from within its snapshot. That is why a cursor need not compare entries again.
BatchesInv ==
    \A m, n \in msgs : IsBatch(m) /\ IsBatch(n) /\ m.from = n.from /\ m.rollbackId = n.rollbackId =>
        \/ Precedes(Source(m), m.commitPoint, Source(n), n.index)
        \/ Precedes(Source(n), n.commitPoint, Source(m), m.index)

HasCursor(i) ==
    \E m \in msgs :
        IsBatch(m) /\ m.from = syncSource[i] /\ m.rollbackId = cursor[i]
        /\ Begins(log[i], Source(m)) /\ m.index <= Len(log[i])

CursorsInv == \A i \in Server : cursor[i] # -1 => HasCursor(i)

\* Index n is 0, or a commit point in log r.
IsBase(r, n) == n = 0 \/ \E t \in 1 .. MaxTerm : Has(r, t, n) /\ Settled(t, n)

BasesInv == base \in [Server -> Nat] /\ \A i \in Server : IsBase(log[i], base[i])

Inv ==
    /\ Typed /\ MessagesInv /\ CandidatesInv /\ PositionsInv /\ WritersInv /\ BatchesInv /\ CursorsInv
    /\ BasesInv

\* LogFacts and StepFacts are the results of PullLog_proofs.tla that this proof uses.
LogTypes ==
    /\ currentTerm \in [Server -> Terms] /\ log \in [Server -> Logs]
    /\ commitPoint \in [Server -> Places] /\ Len(committed) \in Nat

LogsOK ==
    /\ \A t \in 1 .. MaxTerm : IsLog(written, written[t], t)
    /\ \A i \in Server : IsLog(written, log[i], currentTerm[i]) /\ Known(log[i], commitPoint[i])

SettledOK ==
    /\ L!Chosen \in Logs /\ Len(L!Chosen) = Len(committed)
    /\ \A t \in 1 .. MaxTerm, n \in Nat : Settled(t, n) =>
        /\ \A k \in 1 .. n : Settled(t, k)
        /\ Has(written[t], t, n) => SameUpTo(written[t], L!Chosen, n)

LogFacts == LogTypes /\ LogsOK /\ SettledOK

StepFacts ==
    /\ \A t \in 1 .. MaxTerm, n \in Nat : Settled(t, n) => Settled(t, n)'
    /\ \A t \in 1 .. MaxTerm : Begins(written[t], written'[t])
    /\ \A i \in Server : UNCHANGED written /\ Writable(i)' => Writable(i)
    /\ \A i \in Server, t \in 1 .. MaxTerm, n \in Nat :
           Settled(t, n) /\ Has(log[i], t, n) => Has(log'[i], t, n)

-----------------------------------------------------------------------------
\* Logs and commit points

LEMMA Constants ==
    MaxTerm \in Nat /\ MaxEntries \in Nat /\ MaxEntries > 0 /\ Nil \notin Server
    /\ Voter \subseteq Server
  BY BoundsAssumption, ElectableAssumption DEF MaxTerm

LEMMA OnlyMembersAct ==
    /\ \A i \in Crashable : i \in Server
    /\ \A i \in Compacting : i \in Server
    /\ \A i \in Heartbeating : i \in Server
    /\ \A i \in Successor : i \in Server
    /\ \A i \in Server : \A j \in SyncFrom[i] : j \in Server
  BY ONLY BoundsAssumption, CompactingAssumption

USE Constants DEF Inv, LogFacts, Terms, Begins, LastIndex

LEMMA LastOfIs ==
    ASSUME NEW r \in Logs
    PROVE /\ Len(r) \in Nat /\ LastOf(r) \in Places /\ LastOf(r) = L!PositionAt(r, Len(r))
          /\ LastOf(r).index = Len(r) /\ LastOf(r).term = IF Len(r) = 0 THEN 0 ELSE r[Len(r)].term
  BY DEF LastOf, Logs, Entries, Places, NoPosition, Position, L!PositionAt, L!Position

LEMMA LogEnds ==
    ASSUME NEW w, NEW r, NEW t \in Terms, IsLog(w, r, t)
    PROVE /\ LastOf(r).term \in 0 .. t /\ (LastOf(r).term > 0 <=> Len(r) > 0)
          /\ Len(r) > 0 => Begins(r, w[LastOf(r).term])
  BY LastOfIs DEF IsLog, Sorted, Copied

LEMMA LogAtIs ==
    ASSUME NEW w, \A u \in 1 .. MaxTerm : IsLog(w, w[u], u), NEW r, NEW t \in Terms, IsLog(w, r, t)
    PROVE LogAt(w, LastOf(r)) = r
<1>1. r \in Logs /\ LastOf(r).index = Len(r) BY LastOfIs DEF IsLog
<1>2. Len(r) > 0 => w[LastOf(r).term] \in Logs /\ Begins(r, w[LastOf(r).term]) BY LogEnds DEF IsLog
<1> QED BY <1>1, <1>2, PrefixIsSame DEF LogAt, Logs

LEMMA BeginsOrders ==
    ASSUME NEW r \in Logs, NEW s \in Logs, NEW x \in Logs
    PROVE /\ Begins(r, s) /\ Begins(s, x) => Begins(r, x)
          /\ Begins(r, x) /\ Begins(s, x) => Begins(r, s) \/ Begins(s, r)
  BY DEF SameUpTo, Logs

LEMMA BeginsItself == \A r \in Logs : Begins(r, r) BY DEF SameUpTo, Logs

\* A member with log r may take a commit point from a log s that does not conflict with r.
LEMMA PointIsLearned ==
    ASSUME LogFacts, NEW r \in Logs, NEW s, NEW t \in Terms, IsLog(written, s, t),
           Begins(r, s) \/ Begins(s, r),
           NEW p, Known(s, p), p.term <= LastOf(r).term
    PROVE Known(r, MinPosition(p, LastOf(r)))
<1>1. PICK q \in Places :
          q = LastOf(r) /\ q.index = Len(r) /\ q.term = IF Len(r) = 0 THEN 0 ELSE r[Len(r)].term
  BY LastOfIs
<1>2. p.term \in Terms /\ p.index \in Nat /\ q.term \in Terms /\ Len(r) \in Nat /\ Len(s) \in Nat
  BY DEF Known, Places, IsLog, Logs
<1>3. CASE Newer(p, q)
  <2>1. q.term = p.term /\ p.term > 0 /\ Settled(p.term, p.index) /\ q.index \in 1 .. p.index
    BY <1>1, <1>2, <1>3 DEF Newer, Known
  <2> QED BY <1>1, <1>2, <1>3, <2>1 DEF SettledOK, Known, Has, MinPosition
<1>4. CASE ~ Newer(p, q)
  <2>1. p.index <= Len(r) BY <1>1, <1>2, <1>4 DEF Newer, Known, Has, IsLog, Sorted, SameUpTo
  <2> QED BY <1>1, <1>2, <1>4, <2>1 DEF Known, Has, SameUpTo, MinPosition
<1> QED BY <1>3, <1>4

Learns(i, r) == \E k \in 0 .. Len(committed) : L!MayKnow(i, r, k) /\ L!Knows(i, r, k)

LEMMA PointMayBeKnown ==
    ASSUME LogFacts, NEW i \in Server, NEW r, NEW t \in Terms, IsLog(written, r, t),
           Known(r, commitPoint[i]),
           NEW q, Known(r, q),
           commitPoint' = [commitPoint EXCEPT ![i] = MaxPosition(commitPoint[i], q)]
    PROVE Learns(i, r)
<1>1. PICK p \in Places : p = MaxPosition(commitPoint[i], q) /\ Known(r, p)
  BY DEF MaxPosition, Known
<1>2. r \in Logs /\ Len(r) \in Nat /\ p.index \in 0 .. Len(committed) /\ p.index <= Len(r)
      /\ p.term \in Terms
  BY <1>1 DEF Known, Has, Settled, IsLog, Logs, LogTypes, Places
<1>3. commitPoint[i].index <= p.index
  BY <1>1, <1>2 DEF MaxPosition, Newer, Known, Has, IsLog, Sorted, Places
<1>4. p = L!PositionAt(r, p.index) BY <1>1, <1>2 DEF Known, Has, Places, L!PositionAt, L!Position
<1>5. ASSUME p.index > 0
      PROVE SameUpTo(r, L!Chosen, p.index) /\ L!Acknowledged(r[p.index].term, p.index)
  <2>1. p.term > 0 /\ Settled(p.term, p.index) /\ r[p.index].term = p.term
        /\ SameUpTo(r, written[p.term], p.index)
    BY <1>1, <1>5 DEF Known, Has, IsLog, Copied
  <2>2. Has(written[p.term], p.term, p.index) BY <2>1, <1>2, <1>5 DEF Has, SameUpTo
  <2>3. SameUpTo(written[p.term], L!Chosen, p.index) BY <1>2, <2>1, <2>2 DEF SettledOK
  <2> QED BY <2>1, <2>3 DEF SameUpTo, Settled
<1>6. SubSeq(r, 1, p.index) = SubSeq(L!Chosen, 1, p.index)
  BY <1>2, <1>5, PrefixesAreEqual DEF SettledOK, Logs
<1>7. L!MayKnow(i, r, p.index) BY <1>2, <1>3, <1>5, <1>6 DEF L!MayKnow, L!Min2, L!First
<1> QED BY <1>1, <1>2, <1>4, <1>7 DEF Learns, L!Knows

LEMMA PointStays == ASSUME LogFacts, NEW i \in Server, UNCHANGED commitPoint PROVE Learns(i, log[i])
<1>1. commitPoint' = [commitPoint EXCEPT ![i] = MaxPosition(commitPoint[i], commitPoint[i])]
  BY DEF LogTypes, MaxPosition
<1> QED BY <1>1, PointMayBeKnown DEF LogsOK, LogTypes

LEMMA HeartbeatTeaches ==
    ASSUME Inv, LogFacts, NEW i \in Server, NEW j, NEW m \in msgs, IsHeartbeat(m),
           LearnByHeartbeat(i, j, m)
    PROVE Learns(i, log[i])
<1>1. CASE m.commitPoint.term # LastTerm(i)
  <2>1. UNCHANGED commitPoint BY <1>1 DEF LearnByHeartbeat, LogTypes
  <2> QED BY <2>1, PointStays
<1>2. CASE m.commitPoint.term = LastTerm(i)
  <2> USE DEF LastTerm, LastPosition
  <2>1. log[i] \in Logs /\ currentTerm[i] \in Terms /\ IsLog(written, log[i], currentTerm[i])
    BY DEF LogsOK, LogTypes
  <2>2. Known(written[LastTerm(i)], m.commitPoint) BY <1>2 DEF MessagesInv, MessageOK
  <2>3. PICK s, t :
            t \in Terms /\ IsLog(written, s, t) /\ Begins(log[i], s) /\ Known(s, m.commitPoint)
    <3>1. LastTerm(i) = 0 => Known(log[i], m.commitPoint) BY <1>2, <2>2 DEF Known
    <3> QED BY <3>1, <2>1, <2>2, LogEnds, BeginsItself DEF LogsOK
  <2>4. Known(log[i], MinPosition(m.commitPoint, LastPosition(i)))
    BY <1>2, <2>1, <2>3, PointIsLearned, LogEnds
  <2> QED BY <1>2, <2>1, <2>4, PointMayBeKnown DEF LearnByHeartbeat, LogsOK
<1> QED BY <1>1, <1>2

LEMMA BatchFacts ==
    ASSUME Inv, LogFacts, NEW i \in Server, NEW j, NEW m \in msgs, Current(i, j, m)
    PROVE /\ IsBatch(m) /\ BatchOK(m) /\ Source(m) \in Logs /\ log[i] \in Logs
          /\ m.index = Len(log[i])
          /\ m.term \in 0 .. currentTerm[i] /\ currentTerm[i] \in Terms
          /\ ~ m.exclusive => (Agrees(i, m) <=> Begins(log[i], Source(m)))
<1>1. IsBatch(m) /\ BatchOK(m) /\ m.index = Len(log[i]) /\ m.term \in 0 .. currentTerm[i]
      /\ currentTerm[i] \in Terms
  BY DEF Current, IsBatch, MessagesInv, MessageOK, LogTypes
<1>2. Source(m) \in Logs /\ log[i] \in Logs /\ Copied(written, Source(m)) /\ Copied(written, log[i])
  BY <1>1 DEF BatchOK, IsLog, LogsOK
<1>3. ASSUME ~ m.exclusive, m.index > 0 PROVE Agrees(i, m) <=> Begins(log[i], Source(m))
  <2>1. Agrees(i, m) <=> Has(Source(m), LastTerm(i), m.index)
    BY <1>1, <1>2, <1>3 DEF Agrees, BatchOK, IsCutFrom, Has, Logs
  <2>2. Has(log[i], LastTerm(i), m.index) BY <1>1, <1>2, <1>3, LastOfIs DEF Has, LastTerm
  <2>3. Begins(log[i], Source(m)) => Agrees(i, m) BY <1>1, <2>1, <2>2 DEF Has, SameUpTo
  <2> QED BY <1>1, <1>2, <2>1, <2>2, <2>3, Matching
<1>4. ~ m.exclusive /\ m.index = 0 => Agrees(i, m) /\ Begins(log[i], Source(m))
  BY <1>1, <1>2 DEF Agrees, SameUpTo, Logs
<1> QED BY <1>1, <1>2, <1>3, <1>4 DEF Logs

\* A batch extends the log along the source's log, or it is a late answer to a cursor and adds
\* nothing.
LEMMA BatchExtends ==
    ASSUME Inv, LogFacts, NEW i \in Server, NEW j, NEW m \in msgs, Current(i, j, m), Agrees(i, m)
    PROVE /\ Appended(i, m) \in Logs /\ Begins(log[i], Appended(i, m))
          /\ \/ Begins(Appended(i, m), Source(m))
             \/ Appended(i, m) = log[i] /\ Known(log[i], m.commitPoint) /\ m.rollbackId = cursor[i]
<1>1. IsBatch(m) /\ BatchOK(m) /\ Source(m) \in Logs /\ log[i] \in Logs /\ m.index = Len(log[i])
  BY BatchFacts
<1>2. CASE Begins(log[i], Source(m))
  <2>1. PICK n \in Nat :
            n = Min2(m.index + MaxEntries, Len(Source(m))) /\ m.index <= n /\ n <= Len(Source(m))
    BY <1>1, <1>2 DEF Min2, SameUpTo, Logs
  <2>2. Appended(i, m) = log[i] \o SubSeq(Source(m), m.index + 1, n)
    BY <1>1, <2>1 DEF BatchOK, IsCutFrom, NewIn, Appended
  <2> QED BY <1>1, <1>2, <2>1, <2>2 DEF SameUpTo, Logs
<1>3. CASE ~ Begins(log[i], Source(m))
  <2>1. m.exclusive /\ m.rollbackId = cursor[i] BY <1>3, BatchFacts DEF Agrees
  <2>2. PICK n \in msgs :
            IsBatch(n) /\ n.from = m.from /\ n.rollbackId = m.rollbackId
            /\ Begins(log[i], Source(n)) /\ n.index <= Len(log[i])
    BY <1>1, <2>1 DEF CursorsInv, HasCursor, Current, BatchOK
  <2>3. Source(n) \in Logs /\ n.index \in Nat
    BY <2>2 DEF MessagesInv, MessageOK, BatchOK, IsLog, IsCutFrom
  <2>4. Len(Source(m)) <= Len(log[i]) /\ Known(log[i], m.commitPoint)
    <3>1. ~ Precedes(Source(n), n.commitPoint, Source(m), m.index)
      BY <1>1, <1>3, <2>2, <2>3 DEF Precedes, SameUpTo, Logs
    <3>2. Precedes(Source(m), m.commitPoint, Source(n), n.index) /\ Known(Source(m), m.commitPoint)
      BY <1>1, <2>2, <3>1 DEF BatchesInv, BatchOK
    <3> QED BY <1>1, <1>3, <2>2, <2>3, <3>2 DEF Precedes, Known, Has, SameUpTo, Logs
  <2>5. NewIn(m) = <<>> BY <1>1, <2>4 DEF BatchOK, IsCutFrom, Logs, Min2
  <2>6. Appended(i, m) = log[i] \o <<>> /\ log[i] \o <<>> = log[i]
    BY <1>1, <2>5 DEF Appended, NewIn, Logs
  <2> QED BY <1>1, <2>1, <2>4, <2>6, BeginsItself
<1> QED BY <1>2, <1>3

-----------------------------------------------------------------------------
\* Every step is a step of PullLog

Refines == [L!Next]_L!vars

IsSilent(m) == ~ IsCandidacy(m) /\ ~ IsVote(m) /\ ~ IsReport(m) /\ ~ IsHeartbeatReport(m)

LEMMA HistoryStays ==
    ASSUME msgs \subseteq msgs'
    PROVE /\ (\A m \in msgs' : m \in msgs \/ ~ IsCandidacy(m)) => UNCHANGED Candidacies
          /\ (\A m \in msgs' : m \in msgs \/ ~ IsVote(m)) => UNCHANGED Ballots
          /\ (\A m \in msgs' : m \in msgs \/ ~ (IsReport(m) \/ IsHeartbeatReport(m))) =>
                 UNCHANGED Reports
  BY DEF Candidacies, Ballots, Reports

LEMMA Unchanged ==
    /\ UNCHANGED msgs => UNCHANGED <<Candidacies, Ballots, Reports>>
    /\ UNCHANGED state => UNCHANGED Roles
  BY HistoryStays DEF Roles

LEMMA RolesAre ==
    ASSUME Typed, NEW i \in Server
    PROVE /\ Roles[i] = IF state[i] = "DryRunCandidate" THEN "Secondary" ELSE state[i]
          /\ \A s \in {"Secondary", "Candidate", "Primary"} :
              state' = [state EXCEPT ![i] = s] => Roles' = [Roles EXCEPT ![i] = s]
  BY DEF Roles, Typed

LEMMA LastIs ==
    ASSUME LogFacts, NEW i \in Server
    PROVE L!LastPosition(i) = LastPosition(i) /\ L!LastTerm(i) = LastTerm(i)
  BY LastOfIs DEF LogTypes, L!LastPosition, LastPosition, L!LastTerm, LastTerm

LEMMA QuorumGrows ==
    ASSUME NEW S, NEW T, IsQuorum(S), \A j \in Voter : j \in S => j \in T PROVE L!IsQuorum(T)
<1>1. IsMajority(S, Voter) /\ S \cap Voter \subseteq T BY DEF IsQuorum, IsMajority
<1>2. IsFiniteSet(Voter) BY VotersAssumption, Zenon
<1>3. IsMajority(T, Voter) BY <1>1, <1>2, Majorities
<1> QED BY <1>3, Zenon DEF L!IsQuorum, IsMajority, L!Cardinality, Cardinality

\* PullLog sees nothing of such a step, except that a member may step down.
Quiet ==
    /\ UNCHANGED <<currentTerm, log, written, commitPoint, committed>>
    /\ msgs \subseteq msgs' /\ \A m \in msgs' : m \in msgs \/ IsSilent(m)
    /\ \/ UNCHANGED state
       \/ \E i \in Server :
              state' = [state EXCEPT ![i] = "Secondary"]
              \/ state' = [state EXCEPT ![i] = "DryRunCandidate"]

LEMMA QuietRefines == ASSUME Inv, Quiet PROVE Refines
<1>1. UNCHANGED <<Candidacies, Ballots, Reports>> BY HistoryStays DEF Quiet, IsSilent
<1>2. CASE Roles' # Roles
  <2>1. PICK i \in Server :
            state' = [state EXCEPT ![i] = "Secondary"]
            \/ state' = [state EXCEPT ![i] = "DryRunCandidate"]
    BY <1>2, Unchanged DEF Quiet
  <2>2. Roles[i] # "Secondary" /\ Roles' = [Roles EXCEPT ![i] = "Secondary"]
    BY <1>2, <2>1 DEF Roles, Typed
  <2> QED BY <1>1, <2>2 DEF Refines, L!Next, L!StepDown, Quiet
<1> QED BY <1>1, <1>2 DEF Refines, L!vars, Quiet

USE DEF Send, SendAll, IsSilent, IsCandidacy, IsVote, IsReport, IsHeartbeatReport,
        durableVars, electionVars, sourceVars, positionVars, historyVars

LEMMA ElectionRefines ==
    ASSUME Inv, LogFacts, NEW i \in Server, MayStand(i), state[i] # "Primary", StartElection(i)
    PROVE Refines
<1> USE DEF StartElection, RunForElection
<1>1. i \in Voter /\ currentTerm'[i] = currentTerm[i] + 1
  BY ElectableAssumption DEF MayStand, MaxTerm, LogTypes
<1>2. PICK j \in Voter : j # i BY ONLY <1>1, VotersAssumption, Zenon
<1>3. RequestVoteRequest(i, j, FALSE) \in VoteRequests(i, FALSE) BY <1>2 DEF VoteRequests
<1>4. \A m \in VoteRequests(i, FALSE) :
          IsCandidacy(m) /\ m.term = currentTerm[i] + 1 /\ m.from = i
          /\ m.position = LastPosition(i)
  BY <1>1 DEF VoteRequests, RequestVoteRequest
<1>5. Candidacies' = Candidacies \cup {[term |-> currentTerm[i] + 1, candidate |-> i, position |-> LastPosition(i)]}
  BY <1>3, <1>4 DEF Candidacies
<1>6. UNCHANGED <<Ballots, Reports>> BY <1>4, HistoryStays DEF IsHeartbeat
<1>7. L!Stand(i) BY <1>1, <1>5, <1>6, RolesAre, LastIs DEF L!Stand, MayStand
<1> QED BY <1>7 DEF Refines, L!Next

LEMMA VoteRefines ==
    ASSUME Inv, LogFacts, NEW i \in Server, NEW j \in Server, HandleRequestVoteRequest(i, j)
    PROVE Refines
<1>1. PICK m \in msgs :
          m.type = "RequestVoteRequest" /\ m.to = i /\ m.from = j /\ Vote(i, j, m, Grants(i, j, m))
  BY DEF HandleRequestVoteRequest
<1>2. CASE m.dryRun \/ ~ Grants(i, j, m)
  BY <1>1, <1>2, QuietRefines DEF Quiet, Vote, RequestVoteResponse, IsHeartbeat
<1>3. CASE ~ m.dryRun /\ Grants(i, j, m)
  <2>1. i \in Voter /\ i # j /\ votedFor[i] \in {Nil, j}
    BY <1>1, <1>3 DEF MessagesInv, MessageOK, Grants
  <2>2. [term |-> m.term, candidate |-> j, position |-> m.position] \in Candidacies
    BY <1>1, <1>3 DEF Candidacies
  <2>3. /\ \A s \in Candidacies : s.term = currentTerm[i] => s.candidate # i
        /\ \A v \in Ballots : v.term = currentTerm[i] /\ v.voter = i => v.candidate = j
    BY <2>1 DEF Candidacies, Ballots, MessagesInv, MessageOK, Pledged
  <2>4. PICK n : Send(n) /\ IsVote(n) /\ n.term = currentTerm[i] /\ n.from = i /\ n.to = j
    BY <1>1, <1>3 DEF Vote, RequestVoteResponse
  <2>5. Ballots' = Ballots \cup {[term |-> currentTerm[i], voter |-> i, candidate |-> j]}
    BY <2>4 DEF Ballots
  <2>6. UNCHANGED <<Candidacies, Reports>> BY <2>4, HistoryStays DEF IsHeartbeat
  <2>7. L!Vote(i, j)
    BY <1>1, <1>3, <2>1, <2>2, <2>3, <2>5, <2>6, Unchanged, LastIs
    DEF L!Vote, Vote, Grants, Newer, L!Newer
  <2> QED BY <2>7 DEF Refines, L!Next
<1> QED BY <1>2, <1>3

LEMMA PullRefines ==
    ASSUME Inv, LogFacts, NEW i \in Server, NEW j \in Server, HandlePullEntriesResponse(i, j)
    PROVE Refines
<1>1. PICK m \in msgs :
          /\ Current(i, j, m) /\ Agrees(i, m) /\ log' = [log EXCEPT ![i] = Appended(i, m)]
          /\ commitPoint' = [commitPoint EXCEPT ![i] = MaxPosition(@, LearnedFrom(m, Appended(i, m)))]
  BY DEF HandlePullEntriesResponse
<1>2. UNCHANGED <<currentTerm, Roles, written, Candidacies, Ballots, Reports, committed>>
  BY Unchanged DEF HandlePullEntriesResponse
<1> DEFINE r == Appended(i, m)  s == Source(m)
<1>3. r \in Logs /\ Begins(log[i], r) /\ (Begins(r, s) \/ (r = log[i] /\ Known(r, m.commitPoint)))
  BY <1>1, BatchExtends
<1>4. /\ IsLog(written, s, m.term) /\ Known(s, m.commitPoint) /\ log[i] \in Logs /\ s \in Logs
      /\ m.term \in 0 .. currentTerm[i] /\ currentTerm[i] \in Terms
  BY <1>1, BatchFacts DEF BatchOK
<1>5. Learns(i, r)
  <2>1. ASSUME Begins(r, s) PROVE IsLog(written, r, currentTerm[i])
    <3>1. Sorted(r, currentTerm[i]) BY <2>1, <1>3, <1>4 DEF IsLog, Sorted, SameUpTo, Logs
    <3>2. Copied(written, r) BY <2>1, <1>3, <1>4 DEF IsLog, Copied, SameUpTo, Logs
    <3> QED BY <1>3, <3>1, <3>2 DEF IsLog
  <2>2. Known(r, commitPoint[i]) BY <1>3, <1>4 DEF LogsOK, Known, Has, SameUpTo, Logs
  <2>3. Known(r, NoPosition) BY DEF Known, NoPosition, Position, Places
  <2>4. Known(r, LearnedFrom(m, r)) BY <1>3, <1>4, <2>3, PointIsLearned DEF LearnedFrom, LogsOK
  <2> QED BY <1>1, <1>3, <1>4, <2>1, <2>2, <2>4, PointMayBeKnown DEF LogsOK
<1>6. CASE r = log[i]
  <2>1. UNCHANGED log BY <1>1, <1>6 DEF LogTypes
  <2> QED BY <1>2, <1>5, <1>6, <2>1 DEF Refines, L!Next, L!Learn, Learns
<1>7. CASE r # log[i]
  <2>1. Len(log[i]) < Len(r) /\ Len(r) > 0 /\ Len(s) > 0 BY <1>3, <1>4, <1>7 DEF SameUpTo, Logs
  <2>2. PICK t \in 1 .. MaxTerm : t <= currentTerm[i] /\ Begins(s, written[t])
    BY <1>4, <2>1, LogEnds
  <2>3. written[t] \in Logs BY DEF LogsOK, IsLog
  <2>4. Begins(r, written[t]) /\ Begins(log[i], written[t])
    BY <1>3, <1>4, <1>7, <2>2, <2>3, BeginsOrders
  <2>5. L!IsPrefix(log[i], written[t]) /\ r = L!First(written[t], Len(r))
        /\ Len(r) \in 1 .. Len(written[t])
    BY <1>3, <1>4, <2>1, <2>3, <2>4, PrefixIsSame DEF L!IsPrefix, L!First, Logs
  <2>6. ~ (Roles[i] = "Primary" /\ L!LastTerm(i) = currentTerm[i])
    BY <1>1, LastIs DEF WritersInv, Writable, Current, Roles
  <2>7. \E k \in 0 .. Len(committed) : L!Pull(i, t, Len(r), k)
    BY <1>1, <1>2, <1>5, <2>1, <2>2, <2>5, <2>6 DEF L!Pull, Learns
  <2> QED BY <2>5, <2>7 DEF Refines, L!Next
<1> QED BY <1>6, <1>7

LEMMA RollbackRefines ==
    ASSUME Inv, LogFacts, NEW i \in Server, NEW j \in Server, Rollback(i, j) PROVE Refines
<1>1. PICK m \in msgs :
          Current(i, j, m) /\ ~ m.exclusive /\ ~ Agrees(i, m) /\ Newer(m.position, LastPosition(i))
  BY DEF Rollback
<1> DEFINE r == log[i]  s == Source(m)
<1>2. /\ r \in Logs /\ s \in Logs /\ ~ Begins(r, s) /\ Newer(LastOf(s), LastOf(r))
      /\ IsLog(written, s, m.term) /\ IsLog(written, r, currentTerm[i])
      /\ m.term \in 0 .. currentTerm[i] /\ currentTerm[i] \in Terms
  BY <1>1, BatchFacts DEF BatchOK, IsCutFrom, LastPosition, LogsOK
<1>3. Len(r) > 0 /\ r # <<>> BY <1>2 DEF SameUpTo, Logs
<1>4. PICK t \in 1 .. MaxTerm :
          t = LastOf(s).term /\ t <= currentTerm[i] /\ Len(s) > 0 /\ Begins(s, written[t])
  BY <1>2, <1>3, LogEnds DEF Newer
<1>5. written[t] \in Logs /\ written[t] # <<>> BY <1>2, <1>4 DEF LogsOK, IsLog, SameUpTo, Logs
<1>6. ~ Begins(s, r)
  <2>1. Sorted(r, currentTerm[i]) BY <1>2 DEF IsLog
  <2>2. Len(s) \in 1 .. Len(s) /\ Len(r) \in 1 .. Len(r) BY <1>2, <1>3, <1>4 DEF Logs
  <2>3. Begins(s, r) => Len(s) <= Len(r) /\ s[Len(s)].term <= r[Len(r)].term
    BY <2>1, <2>2 DEF Sorted, SameUpTo
  <2> QED BY <1>2, <2>2, <2>3, LastOfIs DEF Newer, Places
<1>7. ~ Begins(r, written[t]) BY <1>2, <1>4, <1>5, <1>6, BeginsOrders
<1>8. t \in LastTerm(i) + 1 .. currentTerm[i] BY <1>2, <1>3, <1>4, <1>7, LogEnds DEF Newer, LastTerm
<1>9. ~ L!IsPrefix(r, written[t]) BY <1>2, <1>5, <1>7, PrefixIsSame DEF L!IsPrefix, L!First, Logs
<1>10. L!Rollback(i)
  BY <1>3, <1>5, <1>8, <1>9, RolesAre, LastIs, Unchanged DEF L!Rollback, Rollback, L!First
<1> QED BY <1>10 DEF Refines, L!Next

\* Message m carries the position and the term of its sender i.
Carries(m, i) ==
    /\ m.from = i /\ m.term = currentTerm[i]
    /\ \/ IsHeartbeat(m) /\ m.position = LastPosition(i)
       \/ m.type = "UpdatePositionRequest" /\ m.positions[i] = LastPosition(i)

\* The only use of PositionTerm.
LEMMA ReportHasTerm ==
    ASSUME Inv, NEW i \in Server, NEW j PROVE Carries(UpdatePositionRequest(i, j), i)
  BY TermAssumption DEF Carries, UpdatePositionRequest, ReportTerm, Positions, PositionsInv

LEMMA ReportRefines ==
    ASSUME LogFacts, NEW i \in Server, NEW m, Send(m), Carries(m, i), Learns(i, log[i]),
           UNCHANGED <<currentTerm, state, log, written, committed>>
    PROVE Refines
<1> USE DEF Carries, IsHeartbeat
<1>1. UNCHANGED <<Roles, Candidacies, Ballots>> BY HistoryStays, Unchanged
<1>2. CASE IsSilent(m) BY <1>1, <1>2, HistoryStays DEF Refines, L!Next, L!Learn, Learns
<1>3. CASE ~ IsSilent(m)
  <2>1. LastTerm(i) = currentTerm[i] /\ log[i] # <<>>
    BY <1>3 DEF LastTerm, LastPosition, LastOf, NoPosition, Position
  <2>2. Reports' = Reports \cup {[member |-> i, position |-> LastPosition(i)]} BY <1>3 DEF Reports
  <2> QED BY <1>1, <2>1, <2>2, LastIs DEF Refines, L!Next, L!Report, Learns
<1> QED BY <1>2, <1>3

LEMMA CommitRefines == ASSUME Inv, LogFacts, NEW i \in Server, AdvanceCommitPoint(i) PROVE Refines
<1> DEFINE n == Max(Committable(i))
<1>1. Committable(i) \in SUBSET Nat /\ Len(log[i]) \in Nat /\ \A y \in Committable(i) :
          y <= Len(log[i])
  BY DEF Committable, CommittableBy, LogTypes, Logs
<1>2. \E x \in Committable(i) : \A y \in Committable(i) : x >= y
  BY <1>1, HasGreatest DEF AdvanceCommitPoint
<1>3. n \in Committable(i) BY <1>2 DEF Max
<1>4. n \in 1 .. Len(log[i]) /\ n > commitPoint[i].index /\ log[i][n].term = currentTerm[i]
      /\ IsQuorum(Reported(i, n))
  BY <1>3 DEF Committable, CommittableBy, LogTypes, Logs
<1>5. currentTerm[i] > 0 BY <1>4 DEF LogsOK, IsLog, Sorted
<1>6. \A j \in Voter : j \in Reported(i, n) => j \in L!Reporters(i, n)
  BY <1>4, <1>5 DEF Reported, Positions, PositionsInv, Told, L!Reporters
<1>7. L!IsQuorum(L!Reporters(i, n)) BY <1>4, <1>6, QuorumGrows
<1>8. L!CommittedBy(i, n) = CommittedBy(i, n)
  BY Zenon DEF L!CommittedBy, CommittedBy, L!MapSeq, L!ApaFoldSeqLeft, MapSeq, ApaFoldSeqLeft,
              L!First
<1>9. L!Commit(i, n)
  BY <1>4, <1>7, <1>8, RolesAre, Unchanged
  DEF L!Commit, AdvanceCommitPoint, CommitUpTo, L!Knows, L!PositionAt, L!Position, Position
<1> QED BY <1>4, <1>9 DEF Refines, L!Next

LEMMA StepRefines == ASSUME Inv, LogFacts, [Next]_vars PROVE Refines
<1>1. ASSUME NEW i \in Server,
             Timeout(i) \/ BecomeCandidate(i) \/ \E j \in Server : HandleStepUpRequest(i, j)
      PROVE Refines
  <2>1. StartDryRun(i, VoteRequests(i, TRUE)) => Quiet
    BY DEF StartDryRun, VoteRequests, RequestVoteRequest, Quiet, IsHeartbeat
  <2> QED BY <1>1, <2>1, QuietRefines, ElectionRefines
          DEF Timeout, BecomeCandidate, HandleStepUpRequest, MayStepUp, CandidatesInv
<1>2. ASSUME NEW i \in Server, NEW t \in 1 .. MaxTerm, UpdateTerm(i, t) PROVE L!RaiseTerm(i, t)
  BY <1>2, RolesAre, Unchanged DEF UpdateTerm, L!RaiseTerm
<1>3. ASSUME NEW i \in Server, BecomePrimary(i) PROVE L!BecomePrimary(i)
  <2>1. L!IsQuorum(L!Supporters(i))
    BY <1>3, QuorumGrows DEF BecomePrimary, CandidatesInv, L!Supporters
  <2> QED BY <1>3, <2>1, RolesAre, Unchanged DEF BecomePrimary, TakeOver, L!BecomePrimary
<1>4. ASSUME NEW i \in Server, NEW v \in Value \cup {Nil}, state[i] = "Primary", Write(i, v)
      PROVE Refines
  <2>1. L!Write(i, v) BY <1>4, RolesAre, Unchanged DEF Write, L!Write, Entry, L!Entry
  <2> QED BY <2>1 DEF Refines, L!Next
<1>5. ASSUME NEW i \in Server, UpdatePosition(i) PROVE Refines
  BY <1>5, ReportRefines, ReportHasTerm, PointStays DEF UpdatePosition
<1>6. ASSUME NEW i \in Server, NEW j \in Server, Heartbeat(i, j) \/ HandleHeartbeatRequest(i, j)
      PROVE Refines
  <2>1. Carries(HeartbeatRequest(i, j), i) /\ \A round : Carries(HeartbeatResponse(i, j, round), i)
    BY DEF Carries, IsHeartbeat, HeartbeatRequest, HeartbeatResponse
  <2>2. Learns(i, log[i])
    BY <1>6, PointStays, HeartbeatTeaches DEF Heartbeat, HandleHeartbeatRequest, IsHeartbeat
  <2> QED BY <1>6, <2>1, <2>2, ReportRefines DEF Heartbeat, HandleHeartbeatRequest
<1>7. ASSUME NEW i \in Server, NEW j \in Server, HandleHeartbeatResponse(i, j) PROVE Refines
  <2>1. Learns(i, log[i]) BY <1>7, HeartbeatTeaches DEF HandleHeartbeatResponse, IsHeartbeat
  <2> QED BY <1>7, <2>1, Unchanged DEF HandleHeartbeatResponse, Learns, Refines, L!Next, L!Learn
<1>8. ASSUME NEW i \in Server, Restart(i) PROVE L!Restart(i)
  BY <1>8, RolesAre, Unchanged DEF Restart, Crash, L!Restart, NoPosition, Position, L!Position
<1>9. ASSUME NEW i \in Server,
             \/ PullEntries(i) \/ GetMore(i) \/ AnswerReads(i)
             \/ \E j \in Server : HandlePullEntriesRequest(i, j) \/ StepDown(i, j)
      PROVE Quiet
  BY <1>9 DEF Quiet, IsHeartbeat, PullEntries, GetMore, AnswerReads, AnswerBatch,
              HandlePullEntriesRequest, StepDown, PullEntriesRequest, PullEntriesResponse,
              ReadResponse, StepUpRequest
<1>10. ASSUME NEW i \in Server,
              \/ StartReadRound(i) \/ (\E r \in Read : ClientRead(i, r))
              \/ \E heard \in SUBSET Server : LoseQuorum(i, heard)
              \/ \E j \in Server : \/ HandleRequestVoteResponse(i, j) \/ HandleUpdatePositionRequest(i, j)
                                   \/ ChooseSyncSource(i, j) \/ LeaveSyncSource(i, j)
                                   \/ ReturnToSecondary(i, j)
       PROVE Quiet
  BY <1>10 DEF Quiet, StartReadRound, ClientRead, LoseQuorum, Resign, HandleRequestVoteResponse,
               HandleUpdatePositionRequest, ChooseSyncSource, LeaveSyncSource, ReturnToSecondary
<1>11. UNCHANGED vars => Quiet BY DEF vars, Quiet
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>7, <1>8, <1>9, <1>10, <1>11,
           QuietRefines, VoteRefines, PullRefines, RollbackRefines, CommitRefines, OnlyMembersAct
        DEF Next, WriteFirstEntry, ClientRequest, Writable, Refines, L!Next

-----------------------------------------------------------------------------
\* Snapshots

\* The actions that are the same with and without snapshots.
Common(i) ==
    \/ Timeout(i) \/ BecomeCandidate(i) \/ BecomePrimary(i) \/ WriteFirstEntry(i) \/ PullEntries(i)
    \/ GetMore(i) \/ UpdatePosition(i) \/ AdvanceCommitPoint(i) \/ StartReadRound(i) \/ AnswerReads(i)
    \/ \E t \in 1 .. MaxTerm : UpdateTerm(i, t)
    \/ \E v \in Value : ClientRequest(i, v)
    \/ \E r \in Read : ClientRead(i, r)
    \/ \E heard \in SUBSET Server : LoseQuorum(i, heard)
    \/ \E j \in Server :
        \/ HandleRequestVoteRequest(i, j) \/ HandleRequestVoteResponse(i, j)
        \/ HandlePullEntriesResponse(i, j) \/ Rollback(i, j) \/ LeaveSyncSource(i, j)
        \/ HandleUpdatePositionRequest(i, j) \/ HandleHeartbeatRequest(i, j)
        \/ HandleHeartbeatResponse(i, j) \/ HandleStepUpRequest(i, j) \/ ReturnToSecondary(i, j)
        \/ j \in SyncFrom[i] /\ ChooseSyncSource(i, j)
        \/ i \in Heartbeating /\ Heartbeat(i, j)
        \/ j \in Successor /\ StepDown(i, j)

LEMMA CommonIs ==
    /\ Other <=> UNCHANGED base /\ \E i \in Server : Common(i)
    /\ Next <=> \E i \in Server :
                    \/ Common(i) \/ (i \in Crashable /\ Restart(i))
                    \/ \E j \in Server : HandlePullEntriesRequest(i, j)
  BY OnlyMembersAct
     DEF Other, Next, Common, SyncTimeout, SyncBecomeCandidate, SyncUpdateTerm, SyncBecomePrimary,
         SyncHandleRequestVoteRequest, SyncHandleRequestVoteResponse, SyncWriteFirstEntry,
         SyncClientRequest, SyncChooseSyncSource, SyncPullEntries, SyncGetMore, SyncRollback,
         SyncHandlePullEntriesResponse, SyncLeaveSyncSource, SyncUpdatePosition, SyncHeartbeat,
         SyncHandleUpdatePositionRequest, SyncAdvanceCommitPoint, SyncHandleHeartbeatRequest,
         SyncHandleHeartbeatResponse, SyncClientRead, SyncStartReadRound, SyncAnswerReads,
         SyncStepDown, SyncHandleStepUpRequest, SyncLoseQuorum, SyncReturnToSecondary

\* The only use of MaxRetained, which servers leave at 0.
LEMMA BaseIs ==
    ASSUME Inv, LogFacts, NEW i \in Server
    PROVE /\ log[i] \in Logs /\ base[i] \in Nat /\ base[i] <= Len(log[i]) /\ Oldest(i) = base[i]
          /\ Known(log[i], BasePosition(i))
          /\ base[i] > 0 =>
                 \E t \in 1 .. MaxTerm : t <= currentTerm[i] /\ IsSnapshot(SubSeq(log[i], 1, base[i]), t)
<1> DEFINE r == SubSeq(log[i], 1, base[i])
<1>1. log[i] \in Logs /\ base[i] \in Nat /\ base[i] <= Len(log[i]) /\ Oldest(i) = base[i]
  BY DEF LogTypes, Logs, BasesInv, IsBase, Has, Oldest, MaxRetained, Max2
<1>2. r \in Logs /\ Len(r) = base[i] /\ SameUpTo(r, log[i], base[i]) /\ BasePosition(i) = LastOf(r)
  BY <1>1, Prefixes DEF Logs, BasePosition
<1> HIDE DEF r
<1>3. Known(log[i], BasePosition(i))
  BY <1>1, <1>2, LastOfIs DEF BasesInv, IsBase, Known, Has, SameUpTo
<1>4. ASSUME base[i] > 0 PROVE \E t \in 1 .. MaxTerm : t <= currentTerm[i] /\ IsSnapshot(r, t)
  <2>1. PICK t \in 1 .. MaxTerm : Has(log[i], t, base[i]) /\ Settled(t, base[i])
    BY <1>4 DEF BasesInv, IsBase
  <2>2. t <= currentTerm[i] /\ SameUpTo(log[i], written[t], base[i])
    BY <2>1 DEF LogsOK, IsLog, Sorted, Copied, Has
  <2> QED BY <1>2, <2>1, <2>2 DEF IsSnapshot, Has, SameUpTo
<1> QED BY <1>1, <1>3, <1>4 DEF r

\* Member i answers a query with m.
Answers(i, m) ==
    \E n \in msgs : /\ n.type = "PullEntriesRequest"
                    /\ m = IF n.index < Oldest(i) THEN SnapshotResponse(i, n) ELSE EntriesResponse(i, n)

LEMMA AnswerIs ==
    ASSUME Inv, LogFacts, NEW i \in Server, NEW m, Answers(i, m)
    PROVE /\ m.from = i /\ m.term = currentTerm[i]
          /\ m.commitPoint = commitPoint[i] /\ m.rollbackId = rollbackId[i]
          /\ \/ m.type = "SnapshotResponse" /\ SnapshotOK(m)
             \/ IsBatch(m) /\ IsCutFrom(m, log[i]) /\ base[i] <= m.index
<1> log[i] \in Logs /\ base[i] \in Nat /\ base[i] <= Len(log[i]) /\ Oldest(i) = base[i] BY BaseIs
<1>1. PICK n \in msgs : /\ n.index \in Nat
                        /\ m = IF n.index < base[i] THEN SnapshotResponse(i, n) ELSE EntriesResponse(i, n)
  BY DEF Answers, MessagesInv, MessageOK
<1> DEFINE last == Min2(n.index + MaxEntries, Len(log[i]))
           cut == SubSeq(log[i], IF n.exclusive THEN n.index + 1 ELSE Max2(n.index, 1), last)
           first == Entry(log[i][n.index].term, Nil)
           a == PullEntriesResponse(i, n.from, n.index, n.exclusive)
           Fields(x) == /\ x.from = i /\ x.term = currentTerm[i] /\ x.position = LastOf(log[i])
                        /\ x.commitPoint = commitPoint[i] /\ x.rollbackId = rollbackId[i]
                        /\ x.index = n.index /\ x.exclusive = n.exclusive
<1>2. /\ Fields(a) /\ IsBatch(a) /\ a.entries = cut
      /\ \A x \in {"type", "from", "term", "position", "commitPoint", "rollbackId", "index",
                   "exclusive", "entries"} : x \in DOMAIN a
  BY DEF PullEntriesResponse, IsBatch, LastPosition
<1>3. CASE n.index < base[i]
  <2>1. Fields(m) /\ m.type = "SnapshotResponse" /\ m.entries = SubSeq(log[i], 1, base[i])
    BY <1>1, <1>2, <1>3 DEF SnapshotResponse
  <2> QED BY <1>1, <1>3, <2>1, BaseIs DEF SnapshotOK, Logs
<1>4. CASE base[i] <= n.index
  <2> DEFINE Trimmed == /\ n.index \in 1 .. Len(log[i]) /\ ~ n.exclusive
                        /\ m.entries = <<first>> \o Tail(cut)
  <2>1. Fields(m) /\ IsBatch(m) /\ (m.entries = cut \/ Trimmed)
    BY <1>1, <1>2, <1>4 DEF EntriesResponse, IsBatch
  <2> /\ n.index \in Nat /\ m.index = n.index /\ m.exclusive = n.exclusive
      /\ m.position = LastOf(log[i]) /\ last \in 0 .. Len(log[i])
      /\ n.index <= last <=> n.index <= Len(log[i])
    BY <1>1, <2>1 DEF Min2, Logs
  <2>2. m.entries = cut => IsCutFrom(m, log[i]) BY DEF IsCutFrom, NewIn, Max2, Logs
  <2>3. ASSUME Trimmed PROVE IsCutFrom(m, log[i])
    <3> DEFINE rest == SubSeq(log[i], n.index + 1, last)
    <3>1. first \in Entries /\ first.term = log[i][n.index].term BY <2>3 DEF Entry, Entries, Logs
    <3>2. Tail(cut) = rest /\ rest \in Logs BY <2>3 DEF Max2, Logs
    <3>3. ASSUME NEW e \in Entries, NEW s \in Logs, m.entries = <<e>> \o s
          PROVE m.entries # <<>> /\ m.entries[1] = e /\ SubSeq(m.entries, 2, Len(m.entries)) = s
      BY <3>3 DEF Logs
    <3> QED BY <2>3, <3>1, <3>2, <3>3 DEF IsCutFrom, NewIn
  <2> QED BY <1>4, <2>1, <2>2, <2>3
<1> QED BY <1>1, <1>3, <1>4

\* Member i replaces its log with snapshot r, which is longer and ends in term t.
Syncs(i, t, r) ==
    /\ IsSnapshot(r, t) /\ t <= currentTerm[i] /\ Len(log[i]) < Len(r) /\ ~ Writable(i)
    /\ log' = [log EXCEPT ![i] = r] /\ base' = [base EXCEPT ![i] = Len(r)]
    /\ commitPoint' = [commitPoint EXCEPT ![i] = Position(t, Len(r))]
    /\ UNCHANGED <<currentTerm, Roles, written, Candidacies, Ballots, Reports, committed>>

LEMMA SyncIs ==
    ASSUME Inv, LogFacts, NEW i \in Server, NEW j \in Server, InitialSync(i, j)
    PROVE \E t \in 1 .. MaxTerm, r \in Logs : Syncs(i, t, r)
<1>1. PICK m \in msgs :
          /\ SnapshotOK(m) /\ m.term \in Terms /\ CurrentSnapshot(i, j, m)
          /\ log' = [log EXCEPT ![i] = m.entries] /\ base' = [base EXCEPT ![i] = Len(m.entries)]
          /\ commitPoint' = [commitPoint EXCEPT ![i] = LastOf(m.entries)]
  BY DEF InitialSync, MessagesInv, MessageOK
<1>2. PICK t \in 1 .. MaxTerm : /\ IsSnapshot(m.entries, t) /\ t <= currentTerm[i]
                                /\ Len(log[i]) < Len(m.entries) /\ ~ Writable(i)
  BY <1>1 DEF SnapshotOK, CurrentSnapshot, WritersInv, LogTypes
<1>3. m.entries \in Logs /\ LastOf(m.entries) = Position(t, Len(m.entries))
  BY <1>2 DEF IsSnapshot, Has, LastOf
<1>4. UNCHANGED <<currentTerm, Roles, written, Candidacies, Ballots, Reports, committed>>
  BY Unchanged DEF InitialSync
<1> QED BY <1>1, <1>2, <1>3, <1>4 DEF Syncs

\* Member i restarts with commit point p.
Recalls(i, p) ==
    /\ Known(log[i], p) /\ commitPoint' = [commitPoint EXCEPT ![i] = p]
    /\ Roles' = [Roles EXCEPT ![i] = "Secondary"]
    /\ UNCHANGED <<currentTerm, log, written, Candidacies, Ballots, Reports, committed>>

LEMMA SyncRefines ==
    ASSUME Inv, LogFacts, [SyncNext]_syncVars
    PROVE \/ Refines
          \/ \E i \in Server : Recalls(i, BasePosition(i))
          \/ \E i \in Server, t \in 1 .. MaxTerm, r \in Logs : Syncs(i, t, r)
<1>1. ASSUME NEW i \in Server, NEW j \in Server, SyncHandlePullEntriesRequest(i, j) PROVE Quiet
  <2>1. PICK m : Send(m) /\ Answers(i, m) BY <1>1, Zenon DEF SyncHandlePullEntriesRequest, Answers
  <2>2. IsSilent(m) BY <2>1, AnswerIs DEF IsBatch, IsHeartbeat
  <2> QED BY <1>1, <2>1, <2>2 DEF Quiet, SyncHandlePullEntriesRequest
<1>2. ASSUME NEW i \in Server, SyncRestart(i) PROVE Recalls(i, BasePosition(i))
  BY <1>2, BaseIs, RolesAre, Unchanged DEF SyncRestart, SyncCrash, Recalls
<1> QED
  BY <1>1, <1>2, SyncIs, CommonIs, StepRefines, QuietRefines, OnlyMembersAct
  DEF SyncNext, syncVars, TakeSnapshot

NoSnapshots == base = [i \in Server |-> 0]

LEMMA PlainIsSync ==
    ASSUME Inv, LogFacts, NoSnapshots, NoSnapshots', [Next]_vars PROVE [SyncNext]_syncVars
<1> UNCHANGED base /\ \A i \in Server : base[i] = 0 /\ Oldest(i) = 0 BY BaseIs DEF NoSnapshots
<1>1. ASSUME NEW i \in Server, Restart(i) PROVE SyncRestart(i)
  <2>1. BasePosition(i) = NoPosition BY DEF BasePosition, LastOf, LogTypes, Logs
  <2> QED BY <1>1, <2>1 DEF Restart, Crash, SyncRestart, SyncCrash
<1>2. \A i, j \in Server : HandlePullEntriesRequest(i, j) => SyncHandlePullEntriesRequest(i, j)
  BY DEF HandlePullEntriesRequest, SyncHandlePullEntriesRequest, EntriesResponse, MessagesInv,
         MessageOK
<1> QED BY <1>1, <1>2, CommonIs DEF SyncNext, syncVars

\* Log r has the first n committed entries.
IsCommitted(r, n) == SameUpTo(r, L!Chosen, n)

LEMMA BasesAreCommitted ==
    ASSUME Inv, LogFacts, NEW i \in Server
    PROVE IsCommitted(log[i], base[i]) /\ IsCommitted(log[i], commitPoint[i].index)
<1>1. ASSUME NEW t \in 1 .. MaxTerm, NEW n \in Nat, Has(log[i], t, n), Settled(t, n)
      PROVE IsCommitted(log[i], n)
  <2>1. SameUpTo(log[i], written[t], n) BY <1>1 DEF LogsOK, IsLog, Copied, Has
  <2>2. Has(written[t], t, n) BY <1>1, <2>1 DEF Has, SameUpTo
  <2>3. SameUpTo(written[t], L!Chosen, n) BY <1>1, <2>2 DEF SettledOK
  <2> QED BY <2>1, <2>3 DEF IsCommitted, SameUpTo
<1>2. IsCommitted(log[i], 0) BY DEF IsCommitted, SameUpTo, SettledOK, LogTypes, Logs
<1>3. commitPoint[i].index \in Nat /\ IsBase(log[i], commitPoint[i].index)
  BY DEF LogsOK, Known, Places, IsBase
<1>4. base[i] \in Nat /\ IsBase(log[i], base[i]) BY DEF BasesInv
<1> QED BY <1>1, <1>2, <1>3, <1>4 DEF IsBase

-----------------------------------------------------------------------------
\* The actions that can change each variable

Sends(i, m) ==
    \/ m \in VoteRequests(i, TRUE)
    \/ m \in VoteRequests(i, FALSE) /\ votedFor' = [votedFor EXCEPT ![i] = i]
    \/ \E j \in Server, n \in msgs :
        m = RequestVoteResponse(i, j, n.dryRun, Grants(i, j, n)) /\ Vote(i, j, n, Grants(i, j, n))
    \/ Answers(i, m)
    \/ m = UpdatePositionRequest(i, syncSource[i])
    \/ \E j \in Server : m = HeartbeatRequest(i, j) \/ \E round : m = HeartbeatResponse(i, j, round)
    \/ \E x : \/ m = PullEntriesRequest(i, syncSource[i], x)
              \/ m = StepUpRequest(i, x) \/ m = ReadResponse(x, i)

MessageChanges ==
    msgs \subseteq msgs' /\ \A m \in msgs' : m \in msgs \/ \E i \in Server : Sends(i, m)

ElectionChanges ==
    \/ UNCHANGED <<currentTerm, votedFor, state, votesGranted>>
    \/ \E i \in Server :
        \/ Timeout(i) \/ StartElection(i) \/ TakeOver(i)
        \/ \E t \in 1 .. MaxTerm : UpdateTerm(i, t)
        \/ \E j \in Server : HandleRequestVoteRequest(i, j) \/ HandleRequestVoteResponse(i, j)
        \/ /\ state' = [state EXCEPT ![i] = "Secondary"] /\ UNCHANGED <<currentTerm, votedFor>>
           /\ UNCHANGED votesGranted \/ votesGranted' = [votesGranted EXCEPT ![i] = {}]

SourceChanges ==
    \/ UNCHANGED <<log, written, rollbackId, syncSource, cursor>>
    \/ \E i \in Server :
        \/ WriteFirstEntry(i) \/ SyncRestart(i) \/ (\E v \in Value : ClientRequest(i, v))
        \/ \E j \in Server : \/ ChooseSyncSource(i, j) \/ LeaveSyncSource(i, j)
                             \/ HandlePullEntriesResponse(i, j) \/ Rollback(i, j) \/ InitialSync(i, j)

PositionChanges ==
    \/ UNCHANGED lastPosition
    \/ \E i \in Server :
        \/ lastPosition' = [lastPosition EXCEPT ![i] = NoPositions]
        \/ \E j \in Server : HandleUpdatePositionRequest(i, j)
        \/ \E j \in Server, m \in msgs :
            IsHeartbeat(m) /\ m.from = j /\ m.term <= currentTerm[i] /\ LearnByHeartbeat(i, j, m)

BaseChanges ==
    UNCHANGED base \/ \E i \in Server : TakeSnapshot(i) \/ \E j \in Server : InitialSync(i, j)

LEMMA CommonChanges ==
    ASSUME NEW i \in Server, Common(i)
    PROVE MessageChanges /\ ElectionChanges /\ SourceChanges /\ PositionChanges
<1> USE DEF MessageChanges, ElectionChanges, SourceChanges, PositionChanges, Sends
<1>1. CASE Timeout(i) \/ StartElection(i)
  BY <1>1 DEF Timeout, StartDryRun, StartElection, RunForElection
<1>2. CASE \E j \in Server : HandleRequestVoteRequest(i, j) BY <1>2 DEF HandleRequestVoteRequest, Vote
<1>3. CASE \/ TakeOver(i) \/ Resign(i) \/ (\E t \in 1 .. MaxTerm : UpdateTerm(i, t))
           \/ \E j \in Server : HandleRequestVoteResponse(i, j)
  BY <1>3 DEF TakeOver, Resign, UpdateTerm, HandleRequestVoteResponse
<1>4. CASE WriteFirstEntry(i) \/ AdvanceCommitPoint(i) \/ \E v \in Value : ClientRequest(i, v)
  BY <1>4 DEF WriteFirstEntry, ClientRequest, Write, AdvanceCommitPoint, CommitUpTo
<1>5. CASE \/ PullEntries(i) \/ GetMore(i) \/ UpdatePosition(i)
           \/ \E j \in Server : Heartbeat(i, j) \/ StepDown(i, j)
  BY <1>5 DEF PullEntries, GetMore, UpdatePosition, Heartbeat, StepDown
<1>6. CASE StartReadRound(i) \/ AnswerBatch(i) \/ \E r \in Read : ClientRead(i, r)
  BY <1>6 DEF StartReadRound, AnswerBatch, ClientRead
<1>7. CASE \E j \in Server : \/ ChooseSyncSource(i, j) \/ LeaveSyncSource(i, j)
                             \/ HandlePullEntriesResponse(i, j) \/ Rollback(i, j)
  BY <1>7 DEF ChooseSyncSource, LeaveSyncSource, HandlePullEntriesResponse, Rollback
<1>8. CASE \E j \in Server : HandleHeartbeatRequest(i, j) \/ HandleHeartbeatResponse(i, j)
  BY <1>8 DEF HandleHeartbeatRequest, HandleHeartbeatResponse, IsHeartbeat
<1>9. CASE \E j \in Server : HandleUpdatePositionRequest(i, j) BY <1>9 DEF HandleUpdatePositionRequest
<1> HIDE DEF MessageChanges, ElectionChanges, SourceChanges, PositionChanges, Sends
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>7, <1>8, <1>9
        DEF Common, BecomeCandidate, HandleStepUpRequest, BecomePrimary, LoseQuorum, AnswerReads,
            ReturnToSecondary

LEMMA Changes ==
    ASSUME [SyncNext]_syncVars
    PROVE MessageChanges /\ ElectionChanges /\ SourceChanges /\ PositionChanges /\ BaseChanges
<1> DEFINE Goal == MessageChanges /\ ElectionChanges /\ SourceChanges /\ PositionChanges
<1>1. UNCHANGED vars \/ (\E i \in Server : SyncRestart(i) \/ \E j \in Server : InitialSync(i, j)) => Goal
  BY DEF vars, SyncRestart, SyncCrash, InitialSync, MessageChanges, ElectionChanges, SourceChanges,
         PositionChanges
<1>2. \A i, j \in Server : SyncHandlePullEntriesRequest(i, j) => Goal /\ UNCHANGED base
  BY DEF SyncHandlePullEntriesRequest, Sends, Answers, MessageChanges, ElectionChanges,
         SourceChanges, PositionChanges
<1>3. \A i : (SyncRestart(i) => UNCHANGED base) /\ (TakeSnapshot(i) => UNCHANGED vars)
  BY DEF SyncRestart, SyncCrash, TakeSnapshot
<1> QED BY <1>1, <1>2, <1>3, CommonIs, CommonChanges, OnlyMembersAct
        DEF SyncNext, syncVars, BaseChanges

-----------------------------------------------------------------------------
\* Every step keeps Inv

InStep ==
    /\ Inv /\ LogFacts /\ LogFacts' /\ StepFacts
    /\ MessageChanges /\ ElectionChanges /\ SourceChanges /\ PositionChanges /\ BaseChanges

USE DEF InStep

TermsGrow ==
    \A i \in Server :
        /\ currentTerm[i] <= currentTerm'[i]
        /\ currentTerm'[i] = currentTerm[i] /\ votedFor[i] # Nil => votedFor'[i] = votedFor[i]

LEMMA ElectionsNext ==
    ASSUME InStep
    PROVE /\ TermsGrow /\ CandidatesInv'
          /\ votedFor' \in [Server -> Server \cup {Nil}]
          /\ votesGranted' \in [Server -> SUBSET Server]
          /\ state' \in [Server -> {"Secondary", "DryRunCandidate", "Candidate", "Primary"}]
<1>1. /\ Ballots \subseteq Ballots'
      /\ \A m \in msgs :
             IsVote(m) => [term |-> m.term, voter |-> m.from, candidate |-> m.to] \in Ballots
  BY DEF Ballots, MessageChanges
<1>2. currentTerm \in [Server -> Terms] BY DEF LogTypes
<1> USE <1>2 DEF ElectionChanges, Typed, Timeout, StartDryRun, StartElection, RunForElection,
            TakeOver, UpdateTerm, HandleRequestVoteRequest, Vote, HandleRequestVoteResponse
<1>3. TermsGrow BY DEF TermsGrow, Grants
<1>4. CandidatesInv' BY <1>1 DEF CandidatesInv, MayStand
<1> QED BY <1>3, <1>4

\* A snapshot ends at a commit point, and no member loses the entry at a commit point.
LEMMA BasesNext == ASSUME InStep PROVE BasesInv' /\ \A k \in Server : base[k] <= base'[k]
<1> DEFINE Moves(i, n) == base' = [base EXCEPT ![i] = n] /\ base[i] <= n /\ IsBase(log[i], n)'
<1>1. \A k \in Server, n \in Nat : IsBase(log[k], n) => IsBase(log[k], n)' BY DEF IsBase, StepFacts
<1>2. ASSUME NEW i \in Server, TakeSnapshot(i) PROVE \E n \in Nat : Moves(i, n)
  <2>1. commitPoint[i].index \in Nat /\ IsBase(log[i], commitPoint[i].index)
    BY DEF LogsOK, Known, Places, IsBase
  <2> QED BY <1>1, <1>2, <2>1 DEF TakeSnapshot
<1>3. ASSUME NEW i \in Server, NEW t \in 1 .. MaxTerm, NEW r \in Logs, Syncs(i, t, r)
      PROVE Len(r) \in Nat /\ Moves(i, Len(r))
  <2>1. base[i] \in 0 .. Len(log[i]) /\ Len(log[i]) \in Nat /\ Len(r) \in Nat /\ DOMAIN log = Server
    BY BaseIs DEF Logs, LogTypes
  <2> QED BY <1>3, <2>1 DEF Syncs, IsSnapshot, IsBase, StepFacts
<1>4. UNCHANGED base \/ \E i \in Server, n \in Nat : Moves(i, n) BY <1>2, <1>3, SyncIs DEF BaseChanges
<1> QED BY <1>1, <1>4 DEF BasesInv

\* The effect of a step on the log and the sync source of member k.
SourceEffect(k) ==
    /\ rollbackId[k] <= rollbackId'[k]
    /\ rollbackId'[k] = rollbackId[k] => Begins(log[k], log'[k]) \/ Len(log[k]) < base'[k]
    /\ Writable(k)' => syncSource'[k] = Nil
    /\ cursor'[k] # -1 => \E m \in msgs :
        IsBatch(m) /\ m.from = syncSource'[k] /\ m.rollbackId = cursor'[k]
        /\ Begins(log'[k], Source(m)) /\ m.index <= Len(log'[k])

SourceEffects ==
    /\ rollbackId' \in [Server -> Nat] /\ syncSource' \in [Server -> Server \cup {Nil}]
    /\ cursor' \in [Server -> Int]
    /\ \A k \in Server : SourceEffect(k)

LEMMA SourcesNext == ASSUME InStep PROVE SourceEffects
<1>a. \A k \in Server : Begins(log[k], log[k]) /\ (UNCHANGED written /\ Writable(k)' => Writable(k))
  BY BeginsItself DEF StepFacts, LogTypes
<1>b. log \in [Server -> Logs] BY DEF LogTypes
<1>c. \A k \in Server : Writable(k) => cursor[k] = -1
  BY DEF WritersInv, CursorsInv, HasCursor, MessagesInv, MessageOK
<1>d. ASSUME NEW i \in Server, NEW v \in Value \cup {Nil}, Write(i, v)
      PROVE /\ Begins(log[i], log'[i]) /\ UNCHANGED rollbackId
            /\ \A k \in Server \ {i} : log'[k] = log[k] /\ (Writable(k)' => Writable(k))
  BY <1>b, <1>d DEF Write, SameUpTo, Logs, Writable, LastTerm
<1> USE <1>a, <1>b DEF SourceEffects, SourceEffect, Typed, WritersInv, CursorsInv, HasCursor
<1>1. CASE \E i \in Server : WriteFirstEntry(i) BY <1>1, <1>d DEF WriteFirstEntry
<1>2. CASE \E i \in Server, v \in Value : ClientRequest(i, v) BY <1>2, <1>c, <1>d DEF ClientRequest
<1>3. CASE \E i \in Server : SyncRestart(i) BY <1>3 DEF SyncRestart, SyncCrash
<1>4. CASE \E i, j \in Server : ChooseSyncSource(i, j) \/ LeaveSyncSource(i, j)
  BY <1>4 DEF ChooseSyncSource, LeaveSyncSource
<1>5. ASSUME NEW i \in Server, NEW j \in Server, Rollback(i, j) PROVE SourceEffects
  <2> HIDE DEF Typed, WritersInv, CursorsInv
  <2>1. /\ \A k \in Server \ {i} : log'[k] = log[k]
        /\ rollbackId' = [rollbackId EXCEPT ![i] = @ + 1] /\ UNCHANGED written
        /\ syncSource' = [syncSource EXCEPT ![i] = Nil] /\ cursor' = [cursor EXCEPT ![i] = -1]
    BY <1>5 DEF Rollback
  <2> QED BY <2>1 DEF Typed, WritersInv, CursorsInv
<1>6. CASE \E i, j \in Server : HandlePullEntriesResponse(i, j)
  <2>1. PICK i \in Server, j \in Server, m \in msgs :
            /\ Current(i, j, m) /\ Agrees(i, m) /\ log' = [log EXCEPT ![i] = Appended(i, m)]
            /\ cursor' = [cursor EXCEPT ![i] = IF Cursor THEN m.rollbackId ELSE -1]
            /\ UNCHANGED <<rollbackId, syncSource, written>>
    BY <1>6 DEF HandlePullEntriesResponse
  <2> HIDE DEF Typed, WritersInv, CursorsInv
  <2>2. IsBatch(m) /\ m.from = syncSource[i] /\ m.rollbackId \in Nat
    BY <2>1, BatchFacts DEF Current, BatchOK
  <2>3. /\ Begins(log[i], log'[i])
        /\ Begins(log'[i], Source(m)) \/ (log'[i] = log[i] /\ m.rollbackId = cursor[i])
    BY <2>1, BatchExtends
  <2>4. m.index <= Len(log'[i]) BY <2>1, <2>3 DEF Current, SameUpTo
  <2> QED BY <2>1, <2>2, <2>3, <2>4 DEF Typed, WritersInv, CursorsInv
<1>7. CASE UNCHANGED <<log, written, rollbackId, syncSource, cursor>> BY <1>7
<1>8. ASSUME NEW i \in Server, NEW j \in Server, InitialSync(i, j) PROVE SourceEffects
  <2> HIDE DEF Typed, WritersInv, CursorsInv
  <2>1. Len(log[i]) < base'[i] /\ \A k \in Server \ {i} : log'[k] = log[k]
    BY <1>8, SyncIs DEF Syncs, BasesInv
  <2>2. cursor' = [cursor EXCEPT ![i] = -1] /\ UNCHANGED <<rollbackId, syncSource, written>>
    BY <1>8 DEF InitialSync
  <2> QED BY <2>1, <2>2 DEF Typed, WritersInv, CursorsInv
<1> HIDE DEF SourceEffects
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>7, <1>8 DEF SourceChanges

\* Each definition in use slows tlapm down on every step.
HIDE DEF Send, SendAll, IsSilent, durableVars, electionVars, sourceVars, positionVars, historyVars

LEMMA ToldStays ==
    ASSUME InStep, NEW j, NEW p, NEW t \in Terms, NEW u \in Terms, t <= u, Told(j, p, t)
    PROVE Told(j, p, u)'
<1>1. Reports \subseteq Reports' BY DEF Reports, MessageChanges
<1> QED BY <1>1 DEF Told, Places

LEMMA PositionsNext == ASSUME InStep PROVE PositionsInv'
<1> DEFINE Good(i, j, p) == p \in Places /\ \E t \in Terms : t <= currentTerm[i] /\ Told(j, p, t)
           AllGood(f) == f \in [Server -> [Server -> Places]] /\ \A i, j \in Server :
               Good(i, j, f[i][j])
<1> SUFFICES AllGood(lastPosition')
  BY ToldStays, ElectionsNext DEF PositionsInv, TermsGrow, LogTypes
<1>1. AllGood(lastPosition) BY DEF PositionsInv, LogTypes
<1>2. \A i, j \in Server : Good(i, j, NoPosition)
  BY DEF Told, NoPosition, Position, Places, LogTypes
<1>3. \A i, j \in Server, m \in msgs : m.term <= currentTerm[i] =>
          /\ m.type = "UpdatePositionRequest" => Good(i, j, m.positions[j])
          /\ IsHeartbeat(m) /\ m.from = j => Good(i, j, m.position)
  BY DEF MessagesInv, MessageOK, Told
<1>4. \A i, j, p : Good(i, j, p) => p \in Places OBVIOUS
<1> HIDE DEF Good
<1>5. ASSUME NEW i \in Server, NEW row \in [Server -> Places], \A j \in Server : Good(i, j, row[j]),
             lastPosition' = [lastPosition EXCEPT ![i] = row]
      PROVE AllGood(lastPosition')
  BY <1>1, <1>5
<1>6. NoPositions \in [Server -> Places] /\ \A i, j \in Server : Good(i, j, NoPositions[j])
  BY <1>2, <1>4 DEF NoPositions
<1>7. CASE \E i, j \in Server : HandleUpdatePositionRequest(i, j)
  <2> DEFINE Row(i, m) ==
          [k \in Server |-> IF k = i THEN lastPosition[i][k] ELSE MaxPosition(lastPosition[i][k], m.positions[k])]
  <2>1. PICK i \in Server, m \in msgs :
            /\ m.type = "UpdatePositionRequest" /\ m.term <= currentTerm[i]
            /\ lastPosition' = [lastPosition EXCEPT ![i] = Row(i, m)]
    BY <1>7, Zenon DEF HandleUpdatePositionRequest
  <2>2. \A k \in Server : Good(i, k, Row(i, m)[k]) BY <1>1, <1>3, <2>1 DEF MaxPosition
  <2>3. Row(i, m) \in [Server -> Places] BY <1>4, <2>2
  <2> HIDE DEF Row
  <2> QED BY <1>5, <2>1, <2>2, <2>3
<1>8. CASE \E i, j \in Server, m \in msgs : Good(i, j, m.position) /\ LearnByHeartbeat(i, j, m)
  BY <1>1, <1>4, <1>8 DEF LearnByHeartbeat, MaxPosition
<1> QED BY <1>1, <1>3, <1>5, <1>6, <1>7, <1>8 DEF PositionChanges

LEMMA PointStaysKnown ==
    ASSUME InStep, NEW p, Known(written[p.term], p) PROVE Known(written[p.term], p)'
<1>1. \A t \in 1 .. MaxTerm : Len(written[t]) \in Nat /\ Len(written'[t]) \in Nat
  BY DEF LogsOK, IsLog, Logs
<1> QED BY <1>1 DEF Known, StepFacts, Places, Has, SameUpTo

LEMMA BatchStays ==
    ASSUME InStep, NEW m, m.term \in Terms, m.from \in Server, BatchOK(m)
    PROVE BatchOK(m)' /\ Source(m)' = Source(m)
<1>1. PICK r \in Logs :
          r = Source(m) /\ Sorted(r, m.term) /\ Copied(written, r) /\ m.position = LastOf(r)
  BY DEF BatchOK, IsLog, IsCutFrom
<1>2. ASSUME NEW n \in 1 .. Len(r) PROVE SameUpTo(r, written'[r[n].term], n)
  <2>1. SameUpTo(r, written[r[n].term], n) /\ Begins(written[r[n].term], written'[r[n].term])
    BY <1>1 DEF Sorted, Copied, StepFacts
  <2>2. r[n].term \in 1 .. MaxTerm BY <1>1 DEF Sorted
  <2> QED BY <2>1, <2>2 DEF SameUpTo, LogsOK, IsLog, Logs
<1>3. IsLog(written', r, m.term) BY <1>1, <1>2 DEF IsLog, Copied
<1>4. Source(m)' = r BY <1>1, <1>3, LogAtIs DEF Source, LogsOK
<1>5. Known(r, m.commitPoint)' BY <1>1 DEF BatchOK, Known, StepFacts, Places
<1>6. PICK k \in Server :
          /\ k = m.from /\ m.rollbackId \in 0 .. rollbackId'[k]
          /\ m.rollbackId = rollbackId'[k] =>
                 /\ Precedes(r, m.commitPoint, log[k], base[k])
                 /\ Begins(log[k], log'[k]) \/ Len(log[k]) < base'[k]
  BY <1>1, SourcesNext DEF BatchOK, SourceEffects, SourceEffect, Typed
<1>7. ASSUME m.rollbackId = rollbackId'[k] PROVE Precedes(r, m.commitPoint, log'[k], base'[k])
  <2> DEFINE p == m.commitPoint
  <2>1. log[k] \in Logs /\ log'[k] \in Logs /\ base'[k] \in Nat /\ base[k] \in 0 .. base'[k]
    BY BasesNext DEF LogTypes, BasesInv
  <2>2. p.index = 0 \/ /\ Has(r, p.term, p.index)
                       /\ Has(log[k], p.term, p.index) => Has(log'[k], p.term, p.index)
    BY <1>1 DEF BatchOK, Known, Places, StepFacts
  <2> QED BY <1>6, <1>7, <2>1, <2>2 DEF Precedes, Has, SameUpTo, Logs
<1> QED BY <1>1, <1>3, <1>4, <1>5, <1>6, <1>7 DEF BatchOK

LEMMA MessageStays == ASSUME InStep, NEW m, MessageOK(m) PROVE MessageOK(m)'
<1>1. \A i : Pledged(m.from, i, m.term) => Pledged(m.from, i, m.term)'
  BY ElectionsNext DEF Pledged, TermsGrow, MessageOK, LogTypes
<1>2. ASSUME NEW t \in 1 .. MaxTerm, IsSnapshot(m.entries, t) PROVE IsSnapshot(m.entries, t)'
  <2>1. written[t] \in Logs /\ written'[t] \in Logs BY DEF LogsOK, IsLog
  <2> QED BY <1>2, <2>1, BeginsOrders DEF IsSnapshot, StepFacts, Logs
<1>3. SnapshotOK(m) => SnapshotOK(m)' BY <1>2 DEF SnapshotOK
<1> QED BY <1>1, <1>3, ToldStays, PointStaysKnown, BatchStays DEF MessageOK

\* Batch m was cut from the log that its sender had before this step.
IsFresh(m) ==
    /\ Source(m)' = log[m.from] /\ m.rollbackId = rollbackId[m.from]
    /\ m.from \in Server /\ m.index \in Nat /\ base[m.from] <= m.index

LEMMA NewMessage ==
    ASSUME InStep, NEW i \in Server, NEW m \in msgs', Sends(i, m)
    PROVE MessageOK(m)' /\ (IsBatch(m) => IsFresh(m))
<1> USE DEF IsBatch, IsHeartbeat
<1>a. /\ currentTerm[i] \in Terms /\ currentTerm'[i] \in Terms /\ log[i] \in Logs
      /\ IsLog(written, log[i], currentTerm[i]) /\ Known(log[i], commitPoint[i])
  BY DEF LogTypes, LogsOK
<1>b. ASSUME Carries(m, i), NEW p, p = LastPosition(i) PROVE Told(i, p, m.term)'
  <2>1. p \in Places /\ p.term <= m.term BY <1>a, <1>b, LastOfIs, LogEnds DEF LastPosition, Carries
  <2> QED BY <1>b, <2>1 DEF Told, Reports, Carries
<1>1. CASE m \in VoteRequests(i, TRUE)
           \/ (m \in VoteRequests(i, FALSE) /\ votedFor' = [votedFor EXCEPT ![i] = i])
  <2>1. /\ m.type = "RequestVoteRequest" /\ m.from = i /\ m.term = currentTerm'[i]
        /\ m.to \in Voter \ {i} /\ (m.dryRun \/ votedFor' = [votedFor EXCEPT ![i] = i])
    BY <1>1 DEF VoteRequests, RequestVoteRequest
  <2> QED BY <1>a, <2>1 DEF MessageOK, Pledged, Typed
<1>2. CASE \E j \in Server, n \in msgs :
               m = RequestVoteResponse(i, j, n.dryRun, Grants(i, j, n))
               /\ Vote(i, j, n, Grants(i, j, n))
  BY <1>2, <1>a DEF RequestVoteResponse, Vote, MessageOK, Pledged, Typed
<1>3. CASE Answers(i, m)
  <2>1. /\ m.from = i /\ m.term = currentTerm[i]
        /\ m.commitPoint = commitPoint[i] /\ m.rollbackId = rollbackId[i]
        /\ \/ m.type = "SnapshotResponse" /\ SnapshotOK(m)
           \/ IsBatch(m) /\ IsCutFrom(m, log[i]) /\ base[i] <= m.index
    BY <1>3, AnswerIs
  <2>2. IsBatch(m) => Source(m) = log[i] /\ m.index \in Nat
    BY <1>a, <2>1, LogAtIs DEF Source, IsCutFrom, LogsOK
  <2>3. IsBatch(m) => BatchOK(m) BY <1>a, <2>1, <2>2, BeginsItself DEF BatchOK, Typed, Precedes
  <2>4. MessageOK(m) BY <1>a, <2>1, <2>3 DEF MessageOK
  <2> QED BY <1>a, <2>1, <2>2, <2>3, <2>4, BatchStays, MessageStays DEF IsFresh
<1>4. CASE m = UpdatePositionRequest(i, syncSource[i])
  <2>1. Carries(m, i) BY <1>4, ReportHasTerm
  <2>2. m.type = "UpdatePositionRequest" /\ \A j \in Server \ {i} :
            Told(j, m.positions[j], currentTerm[i])
    BY <1>4 DEF UpdatePositionRequest, Positions, PositionsInv
  <2> QED BY <1>a, <1>b, <2>1, <2>2, ToldStays DEF MessageOK, Carries
<1>5. CASE \E j \in Server :
               m = HeartbeatRequest(i, j) \/ \E round : m = HeartbeatResponse(i, j, round)
  <2>1. IsHeartbeat(m) /\ Carries(m, i) /\ m.commitPoint = commitPoint[i]
    BY <1>5 DEF Carries, HeartbeatRequest, HeartbeatResponse
  <2>2. Known(written[commitPoint[i].term], commitPoint[i])
    BY <1>a DEF Known, IsLog, Copied, Has, SameUpTo
  <2> QED BY <1>a, <1>b, <2>1, <2>2, PointStaysKnown DEF MessageOK, Carries
<1>6. CASE \E x : m = PullEntriesRequest(i, syncSource[i], x) \/ m = StepUpRequest(i, x)
           \/ m = ReadResponse(x, i)
  BY <1>6, <1>a DEF PullEntriesRequest, StepUpRequest, ReadResponse, MessageOK, Logs
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF Sends

LEMMA InvNext == ASSUME InStep PROVE Inv'
<1>1. MessagesInv' BY MessageStays, NewMessage DEF MessagesInv, MessageChanges
<1>2. \A m \in msgs : IsBatch(m) => BatchOK(m) /\ Source(m)' = Source(m)
  BY BatchStays DEF MessagesInv, MessageOK
<1>3. \A m \in msgs' : m \notin msgs /\ IsBatch(m) => IsFresh(m) BY NewMessage DEF MessageChanges
<1>4. BatchesInv'
  <2>1. ASSUME NEW m \in msgs', NEW n \in msgs', IsBatch(m), IsFresh(n), m.from = n.from,
               m.rollbackId = n.rollbackId
        PROVE Precedes(Source(m)', m.commitPoint, Source(n)', n.index)
    <3>1. CASE IsFresh(m) BY <2>1, <3>1, BeginsItself DEF IsFresh, Precedes, LogTypes
    <3>2. CASE BatchOK(m) /\ Source(m)' = Source(m)
      BY <2>1, <3>2 DEF IsFresh, BatchOK, Precedes, BasesInv, IsLog, Logs
    <3> QED BY <1>2, <1>3, <2>1, <3>1, <3>2
  <2> QED BY <1>2, <1>3, <2>1 DEF BatchesInv
<1>5. CursorsInv' /\ WritersInv'
  BY <1>2, SourcesNext DEF CursorsInv, HasCursor, WritersInv, SourceEffects, SourceEffect,
              MessageChanges
<1>6. Typed' BY ElectionsNext, SourcesNext DEF Typed, SourceEffects
<1> QED BY <1>1, <1>4, <1>5, <1>6, ElectionsNext, PositionsNext, BasesNext

LEMMA InvInit == ASSUME SyncInit PROVE Inv /\ L!Init
<1> USE DEF SyncInit, Init, NoPosition, Position
<1>1. PositionsInv BY DEF PositionsInv, NoPositions, Told, Places
<1>2. Inv
  BY <1>1 DEF Typed, MessagesInv, CandidatesInv, WritersInv, BatchesInv, CursorsInv, BasesInv, IsBase
<1>3. Candidacies = {} /\ Ballots = {} /\ Reports = {} BY DEF Candidacies, Ballots, Reports
<1> QED BY <1>2, <1>3, ElectableAssumption DEF L!Init, Roles, L!Position, MaxTerm

-----------------------------------------------------------------------------
\* The theorems. The instance comes last, because tlapm is much slower on every step after it.

P ==
    INSTANCE PullLog_proofs WITH state <- Roles, standing <- Candidacies, votes <- Ballots,
    reported <- Reports

\* tlapm sees that two instances have the same definitions only when it expands them.
LEMMA SameSpecification ==
    /\ L!Init => P!Init /\ PullLog!Init
    /\ Refines => [P!Next]_P!vars /\ [PullLog!Next]_PullLog!vars
<1> USE DEF Refines,
      L!Init, L!Next, L!vars, L!Stand, L!RaiseTerm, L!Vote, L!BecomePrimary, L!Write, L!Pull,
      L!Rollback, L!Learn, L!Report, L!Commit, L!StepDown, L!Restart, L!Min2, L!Entry, L!Position,
      L!Newer, L!PositionAt, L!LastPosition, L!LastTerm, L!First, L!IsPrefix, L!IsQuorum, L!Chosen,
      L!Backs, L!HasWon, L!CountsFor, L!Acknowledged, L!MayKnow, L!Knows, L!Supporters, L!Reporters,
      L!CommittedBy, L!MapSeq, L!ApaFoldSeqLeft, L!Cardinality
<1>1. (L!Init => P!Init) /\ (Refines => [P!Next]_P!vars)
  BY Zenon DEF
      P!Init, P!Next, P!vars, P!Stand, P!RaiseTerm, P!Vote, P!BecomePrimary, P!Write, P!Pull,
      P!Rollback, P!Learn, P!Report, P!Commit, P!StepDown, P!Restart, P!Min2, P!Entry, P!Position,
      P!Newer, P!PositionAt, P!LastPosition, P!LastTerm, P!First, P!IsPrefix, P!IsQuorum, P!Chosen,
      P!Backs, P!HasWon, P!CountsFor, P!Acknowledged, P!MayKnow, P!Knows, P!Supporters, P!Reporters,
      P!CommittedBy, P!MapSeq, P!ApaFoldSeqLeft, P!Cardinality
<1> USE DEF Roles, Candidacies, Ballots, Reports, IsHeartbeat
<1>2. (L!Init => PullLog!Init) /\ (Refines => [PullLog!Next]_PullLog!vars)
  BY Zenon DEF
      PullLog!Init, PullLog!Next, PullLog!vars, PullLog!Stand, PullLog!RaiseTerm, PullLog!Vote,
      PullLog!BecomePrimary, PullLog!Write, PullLog!Pull, PullLog!Rollback, PullLog!Learn,
      PullLog!Report, PullLog!Commit, PullLog!StepDown, PullLog!Restart, PullLog!Min2,
      PullLog!Entry, PullLog!Position, PullLog!Newer, PullLog!PositionAt, PullLog!LastPosition,
      PullLog!LastTerm, PullLog!First, PullLog!IsPrefix, PullLog!IsQuorum, PullLog!Chosen,
      PullLog!Backs, PullLog!HasWon, PullLog!CountsFor, PullLog!Acknowledged, PullLog!MayKnow,
      PullLog!Knows, PullLog!Supporters, PullLog!Reporters, PullLog!CommittedBy, PullLog!MapSeq,
      PullLog!ApaFoldSeqLeft, PullLog!Cardinality
<1> HIDE DEF Refines, L!Init
<1> QED BY <1>1, <1>2, Zenon

HIDE DEF IsCandidacy, IsVote, IsReport, IsHeartbeatReport

LEMMA SameOperators ==
    /\ P!Chosen = L!Chosen /\ P!Logs = Logs /\ P!Positions = Places
    /\ \A t, n : P!Acknowledged(t, n) <=> L!Acknowledged(t, n)
    /\ \A r, s, n : P!SameUpTo(r, s, n) <=> SameUpTo(r, s, n)
    /\ \A r, t, n : P!Has(r, t, n) <=> Has(r, t, n)
    /\ \A r, t : P!Sorted(r, t) <=> Sorted(r, t)
    /\ \A w, r : P!Copied(w, r) <=> Copied(w, r)
  BY Zenon DEF P!Chosen, P!MapSeq, P!ApaFoldSeqLeft, L!Chosen, L!MapSeq, L!ApaFoldSeqLeft,
               P!Acknowledged, P!CountsFor, P!HasWon, P!Backs, P!IsQuorum, P!Cardinality,
               L!Acknowledged, L!CountsFor, L!HasWon, L!Backs, L!IsQuorum, L!Cardinality,
               P!Logs, P!Entries, P!Terms, P!Positions, P!SameUpTo, P!Has, P!Sorted, P!Copied,
               Logs, Entries, Places, SameUpTo, Has, Sorted, Copied

LEMMA FiniteVoters == P!IsFiniteSet(Voter) BY VotersAssumption, Zenon DEF P!IsFiniteSet, IsFiniteSet

LEMMA LogFactsHold == P!Inv => LogFacts
<1> HAVE P!Inv
<1> USE FiniteVoters, SameOperators DEF P!Inv
<1>1. P!Typed /\ P!ChosenOK BY P!Types
<1>2. LogTypes BY DEF P!TypeOK, LogTypes, P!Terms, P!Logs
<1>3. \A i \in Server : Known(log[i], commitPoint[i])
  BY <1>1, <1>2, P!EntryIsWritten DEF P!PointsInv, P!IsCommitPoint, Known, Settled, LogTypes
<1>4. LogsOK BY <1>1, <1>3 DEF LogsOK, IsLog, P!LogsInv, P!Typed
<1>5. ASSUME NEW t \in 1 .. MaxTerm, NEW n \in Nat, Settled(t, n), Has(written[t], t, n)
      PROVE SameUpTo(written[t], L!Chosen, n)
  <2>1. \A k \in 1 .. n : P!Chosen[k] = written[t][k]
    BY <1>1, <1>2, <1>5, P!AcknowledgedAgrees DEF Settled, LogTypes
  <2> QED BY <1>1, <1>5, <2>1 DEF SameUpTo, Has, Settled, P!ChosenOK
<1> QED BY <1>1, <1>2, <1>4, <1>5, P!AcknowledgedBefore DEF SettledOK, Settled, P!ChosenOK, LogTypes

LEMMA StepFactsHold == ASSUME P!InStep, LogFacts, LogFacts' PROVE StepFacts
<1> USE FiniteVoters
<1>1. Len(committed) <= Len(committed') BY P!CommittedNext DEF P!InStep, P!ChosenOK, P!SameUpTo
<1>2. (\A t, n : P!Acknowledged(t, n) <=> L!Acknowledged(t, n))'
  BY Zenon DEF P!Acknowledged, P!CountsFor, P!HasWon, P!Backs, P!IsQuorum, P!Cardinality,
               L!Acknowledged, L!CountsFor, L!HasWon, L!Backs, L!IsQuorum, L!Cardinality
<1>3. \A i \in Server : P!LastTerm(i) = LastTerm(i) /\ P!LastTerm(i)' = LastTerm(i)'
  BY LastOfIs DEF P!LastTerm, P!LastPosition, P!PositionAt, P!Position, LastTerm, LogTypes
<1>4. \A i \in Server : UNCHANGED written /\ Writable(i)' => Writable(i)
  BY <1>3, P!FirstEntryIsWritten DEF Writable, Roles
<1>5. ASSUME NEW i \in Server, NEW t \in 1 .. MaxTerm, NEW n \in Nat, P!Acknowledged(t, n),
             P!Has(log[i], t, n)
      PROVE P!Has(log'[i], t, n)
  BY <1>5, P!EntryIsWritten, P!AcknowledgedIsKept, P!KeptStays DEF P!InStep
<1> QED
  BY <1>1, <1>2, <1>4, <1>5, SameOperators, P!HistoryGrows, P!LogsGrow
  DEF StepFacts, Settled, LogTypes

LEMMA StepIsAnyStep == ASSUME Inv, LogFacts, [SyncNext]_syncVars PROVE P!AnyStep
<1>1. ASSUME NEW i \in Server, NEW p, Recalls(i, p) PROVE p \in P!Positions /\ P!Recall(i, p)
  BY <1>1, SameOperators DEF Recalls, Known, Settled, P!Recall, P!IsCommitPoint
<1>2. ASSUME NEW i \in Server, NEW t, NEW r, Syncs(i, t, r) PROVE r \in P!Logs /\ P!Install(i, t, r)
  <2>1. P!LastTerm(i) = LastTerm(i)
    BY LastOfIs DEF P!LastTerm, P!LastPosition, P!PositionAt, P!Position, LastTerm, LogTypes
  <2> QED BY <1>2, <2>1, SameOperators, RolesAre
          DEF Syncs, IsSnapshot, Settled, Writable, Position, P!Install, P!Position
<1> QED BY <1>1, <1>2, SyncRefines, SameSpecification DEF P!AnyStep, P!SnapshotStep, P!Installs

\* PullLog's theorem is about the entries. Here each entry also keeps the term that committed it.
LEMMA CommittedGrows == ASSUME P!InStep PROVE ReplicatedLog!Next
<1> USE FiniteVoters DEF P!InStep
<1>1. committed \in Seq(P!Commits) /\ committed' \in Seq(P!Commits) BY DEF P!Typed
<1>2. /\ Len(committed) <= Len(committed')
      /\ \A k \in 1 .. Len(committed) : committed'[k].entry = committed[k].entry
  BY <1>1, P!CommittedNext DEF P!ChosenOK, P!SameUpTo
<1>3. SameUpTo(committed, committed', Len(committed))
  BY <1>1, <1>2, P!CommittedByIs DEF P!CommitChanges, P!Commit, P!CommitAt, SameUpTo
<1> QED BY <1>1, <1>3, PrefixIsSame DEF ReplicatedLog!Next, ReplicatedLog!IsPrefix

SafetyInv == Inv /\ P!Inv

LEMMA SafetyInit == SyncInit => SafetyInv /\ PullLog!Init /\ ReplicatedLog!Init
<1>1. SyncInit => ReplicatedLog!Init BY DEF SyncInit, Init, ReplicatedLog!Init
<1> QED BY <1>1, InvInit, SameSpecification, FiniteVoters, P!InvInit DEF SafetyInv

LEMMA SafetyNext ==
    SafetyInv /\ [SyncNext]_syncVars => SafetyInv' /\ [ReplicatedLog!Next]_ReplicatedLog!vars
<1>1. P!Inv' => LogFacts' BY LogFactsHold, PTL
<1>2. SafetyInv /\ [SyncNext]_syncVars => P!InStep /\ P!Inv'
  BY LogFactsHold, StepIsAnyStep, FiniteVoters, P!StepBegins, P!InvNext DEF SafetyInv
<1> QED BY <1>1, <1>2, LogFactsHold, StepFactsHold, Changes, InvNext, CommittedGrows DEF SafetyInv

\* The second half of SnapshotsAreCommitted.
SnapshotsHoldCommitted == \A i \in Server : \A k \in 1 .. base[i] : k <= Len(committed) /\ Holds(i, k)

THEOREM Safety ==
    SyncSpec => RefinesReplicatedLog /\ [](CommitPointIsCommitted /\ SnapshotsHoldCommitted)
<1>1. SafetyInv => CommitPointIsCommitted /\ SnapshotsHoldCommitted
  <2> HAVE SafetyInv
  <2>1. Inv /\ LogFacts /\ P!ChosenOK /\ P!Chosen = L!Chosen
    BY LogFactsHold, FiniteVoters, P!Types, SameOperators DEF SafetyInv, P!Inv
  <2>2. ASSUME NEW i \in Server, NEW n \in Nat, IsCommitted(log[i], n)
        PROVE n <= Len(committed) /\ \A k \in 1 .. n : k <= Len(committed) /\ Holds(i, k)
    BY <2>1, <2>2 DEF IsCommitted, SameUpTo, P!ChosenOK, Holds, LogTypes, Logs
  <2> QED BY <2>1, <2>2, BasesAreCommitted
          DEF CommitPointIsCommitted, SnapshotsHoldCommitted, BasesInv, LogTypes, Places
<1> QED BY <1>1, SafetyInit, SafetyNext, PTL DEF SyncSpec, RefinesReplicatedLog, ReplicatedLog!Spec

\* NoSnapshots restricts nothing in PullRaft.tla, which does not have the variable `base`.
THEOREM Refinement == Spec /\ []NoSnapshots => RefinesPullLog /\ RefinesReplicatedLog
<1>1. Init /\ NoSnapshots => SyncInit BY DEF SyncInit, NoSnapshots
<1>2. SafetyInv /\ NoSnapshots /\ NoSnapshots' /\ [Next]_vars =>
          [SyncNext]_syncVars /\ [PullLog!Next]_PullLog!vars
  BY LogFactsHold, PlainIsSync, StepRefines, SameSpecification DEF SafetyInv
<1> QED BY <1>1, <1>2, SafetyInit, SafetyNext, PTL
        DEF Spec, RefinesPullLog, PullLog!Spec, RefinesReplicatedLog, ReplicatedLog!Spec
=============================================================================
