------------------------- MODULE RaftSnapshots_proofs -------------------------
(***************************************************************************)
(* The second part of the proof in Raft_proofs.tla. Each action of         *)
(* Raft.tla, which sees only a snapshot and the entries after it, is a     *)
(* CoreStep of RaftHistory_proofs.tla on whole logs. Taking a snapshot     *)
(* changes no whole log, and installing one is like accepting all of its   *)
(* entries.                                                                *)
(*                                                                         *)
(* That holds because snapshots and state machines contain only committed  *)
(* entries (StoresInv), with which later leaders agree (LogFacts).         *)
(***************************************************************************)
EXTENDS RaftHistory_proofs

USE Constants

-----------------------------------------------------------------------------
\* Sequences

LEMMA EntriesAre ==
    ASSUME NEW c \in Seq(Records)
    PROVE /\ EntriesOf(c) \in Seq(Written) /\ Len(EntriesOf(c)) = Len(c)
          /\ \A k \in 1 .. Len(c) : EntriesOf(c)[k] = c[k].entry
  BY DEF EntriesOf, Records

\* The two halves of CommandsUpTo, for any sequence of committed entries.
Values(s) == MapSeq(LAMBDA k, x : x.entry.value, s)
OnlyCommands(c) == SelectSeq(c, LAMBDA x : x.entry.type = "value")

LEMMA ValuesAre ==
    ASSUME NEW s \in Seq(Records)
    PROVE /\ Values(s) \in Seq({x.entry.value : x \in Records}) /\ Len(Values(s)) = Len(s)
          /\ \A k \in 1 .. Len(s) : Values(s)[k] = s[k].entry.value
<1> DEFINE S == {x.entry.value : x \in Records}
           r == [k \in 1 .. Len(s) |-> s[k].entry.value]
           Step(f) == [k \in 0 .. Len(s) |->
                          IF k = 0 THEN <<>> ELSE Append(f[k - 1], s[k].entry.value)]
           fold == CHOOSE f : f = Step(f)
<1>1. Values(s) = fold[Len(s)] BY Zenon DEF Values, MapSeq, ApaFoldSeqLeft
<1>2. r \in Seq(S) /\ Len(r) = Len(s) /\ \A k \in 1 .. Len(s) : r[k] = s[k].entry.value OBVIOUS
<1> HIDE DEF S, r, Step, fold
<1>3. PICK g \in [0 .. Len(r) -> Seq(S)] : Builds(g, r) BY <1>2, FoldExists
<1>4. g = Step(g) BY <1>2, <1>3 DEF Step, Builds
<1>5. fold = Step(fold) BY <1>4, Zenon DEF fold
<1>6. Appends(fold, r) BY <1>2, <1>5 DEF Step, Appends
<1>7. Values(s) = r BY <1>1, <1>2, <1>6, FoldComputes
<1> QED BY <1>2, <1>7, Zenon DEF S

Commands(c, n) == Values(OnlyCommands(SubSeq(c, 1, n)))

LEMMA CommandsAre ==
    ASSUME NEW c \in Seq(Records)
    PROVE /\ Commands(c, 0) = <<>>
          /\ \A n \in 0 .. Len(c) - 1 :
                 Commands(c, n + 1) = IF c[n + 1].entry.type = "value"
                                      THEN Append(Commands(c, n), c[n + 1].entry.value)
                                      ELSE Commands(c, n)
<1>1. OnlyCommands(SubSeq(c, 1, 0)) = <<>> /\ Values(<<>>) = <<>> BY ValuesAre DEF OnlyCommands
<1>2. ASSUME NEW s \in Seq(Records), NEW x \in Records
      PROVE /\ OnlyCommands(s) \in Seq(Records)
            /\ OnlyCommands(Append(s, x)) =
                   IF x.entry.type = "value" THEN Append(OnlyCommands(s), x) ELSE OnlyCommands(s)
  BY DEF OnlyCommands
<1>3. ASSUME NEW s \in Seq(Records), NEW x \in Records
      PROVE Values(Append(s, x)) = Append(Values(s), x.entry.value)
  <2> DEFINE S == {y.entry.value : y \in Records}  t == Append(s, x)
  <2>1. t \in Seq(Records) /\ x.entry.value \in S OBVIOUS
  <2>2. /\ Values(s) \in Seq(S) /\ Values(t) \in Seq(S) /\ Len(Values(s)) = Len(s)
        /\ Len(Values(t)) = Len(t) /\ \A k \in 1 .. Len(t) : Values(t)[k] = t[k].entry.value
        /\ \A k \in 1 .. Len(s) : Values(s)[k] = s[k].entry.value
    BY <2>1, ValuesAre
  <2> HIDE DEF S
  <2> QED BY <2>1, <2>2
<1>4. ASSUME NEW n \in 0 .. Len(c) - 1
      PROVE /\ SubSeq(c, 1, n) \in Seq(Records) /\ c[n + 1] \in Records
            /\ SubSeq(c, 1, n + 1) = Append(SubSeq(c, 1, n), c[n + 1])
  OBVIOUS
<1> QED BY <1>1, <1>2, <1>3, <1>4 DEF Commands

\* The entries of log s after the first b.
After(s, b) == SubSeq(s, b + 1, Len(s))

LEMMA AfterIs ==
    ASSUME NEW s \in Logs, NEW b \in Nat, b <= Len(s)
    PROVE /\ After(s, b) \in Logs /\ Len(After(s, b)) = Len(s) - b
          /\ \A k \in 1 .. Len(s) - b : After(s, b)[k] = s[b + k]
  BY DEF After, Logs

LEMMA AfterTwice ==
    ASSUME NEW s \in Logs, NEW b \in Nat, NEW n \in Nat, b <= n, n <= Len(s)
    PROVE SubSeq(After(s, b), n - b + 1, Len(After(s, b))) = After(s, n)
  BY DEF After, Logs

\* Whole, for any committed entries c, base b and log s.
Joined(c, b, s) == [n \in 1 .. b |-> c[n].entry] \o s

LEMMA JoinedIs ==
    ASSUME NEW c \in Seq(Records), NEW b \in Nat, b <= Len(c), NEW s \in Logs
    PROVE /\ Joined(c, b, s) \in Logs /\ SameUpTo(Joined(c, b, s), EntriesOf(c), b)
          /\ After(Joined(c, b, s), b) = s
<1> DEFINE p == [n \in 1 .. b |-> c[n].entry]
<1>1. p \in Logs /\ Len(p) = b /\ \A k \in 1 .. b : p[k] = c[k].entry BY DEF Logs, Records
<1>2. Joined(c, b, s) = p \o s BY Zenon DEF Joined
<1> HIDE DEF p
<1>3. p \o s \in Logs /\ After(p \o s, b) = s BY <1>1 DEF Logs, After
<1>4. SameUpTo(p \o s, EntriesOf(c), b) BY <1>1, EntriesAre DEF Logs, SameUpTo
<1> QED BY <1>2, <1>3, <1>4

LEMMA Rejoined ==
    ASSUME NEW c \in Seq(Records), NEW b \in Nat, NEW s \in Logs, SameUpTo(s, EntriesOf(c), b)
    PROVE Joined(c, b, After(s, b)) = s /\ After(s, b) \in Logs
<1>1. b <= Len(s) /\ \A k \in 1 .. b : c[k].entry = s[k] BY EntriesAre DEF SameUpTo
<1>2. [n \in 1 .. b |-> c[n].entry] = SubSeq(s, 1, b) BY <1>1 DEF Logs
<1>3. SubSeq(s, 1, b) \o After(s, b) = s BY <1>1 DEF After, Logs
<1> QED BY <1>1, <1>2, <1>3, AfterIs DEF Joined

-----------------------------------------------------------------------------
\* The invariant

Chosen == EntriesOf(committed)

\* Snapshot s replaces a prefix of the committed entries c.
IsSnapshot(s, c) ==
    /\ s.lastIncludedIndex \in Nat /\ s.lastIncludedIndex <= Len(c)
    /\ s.lastIncludedTerm = TermIn(EntriesOf(c), s.lastIncludedIndex)
    /\ s.config = Configuration(InitVoters, InitLearners)
    /\ s.machine = Commands(c, s.lastIncludedIndex)

SnapshotIn(m) == Snapshot(m.lastIncludedIndex, m.lastIncludedTerm, m.data.config, m.data.machine)

StoreOK(i) ==
    /\ IsSnapshot(snapshot[i], committed) /\ log[i] \in Logs
    /\ machine[i] = Commands(committed, lastApplied[i])
    /\ Base(i) \in Nat /\ lastApplied[i] \in Nat /\ commitIndex[i] \in Nat
    /\ Base(i) <= lastApplied[i] /\ lastApplied[i] <= commitIndex[i]
    /\ i \in Applying \/ lastApplied[i] = Base(i)

Domains ==
    /\ DOMAIN log = Server /\ DOMAIN snapshot = Server /\ DOMAIN machine = Server
    /\ DOMAIN lastApplied = Server /\ DOMAIN commitIndex = Server

StoresInv == Domains /\ \A i \in Server : StoreOK(i)

RequestsInv ==
    \A m \in msgs : /\ IsRequest(m) => CommitIn(m) \in Nat
                    /\ m.type = "InstallSnapshotRequest" => IsSnapshot(SnapshotIn(m), committed)

\* Raft_proofs.tla derives the next five facts from RaftLog's invariant.
HoldsCommitted == \A i \in Server : SameUpTo(Wholes[i], Chosen, commitIndex[i])

LeadersAgree ==
    \A i \in Server, t \in 1 .. MaxTerm :
        t = currentTerm[i] /\ Len(written[t]) > 0 => SameUpTo(Chosen, written[t], commitIndex[i])

SnapshotsAgree ==
    \A m \in msgs :
        m.type = "InstallSnapshotRequest" => SameUpTo(Chosen, written[m.term], m.lastIncludedIndex)

LogsAreCopied ==
    /\ \A i \in Server : Copied(written, Wholes[i])
    /\ \A t \in 1 .. MaxTerm : Copied(written, written[t])

CommitsAgree ==
    \A i \in Server, n \in Nat : MayAdvance(i, n) =>
        \A k \in 1 .. n : k <= Len(Chosen) => Wholes[i][k] = Chosen[k]

LogFacts == HoldsCommitted /\ LeadersAgree /\ SnapshotsAgree /\ LogsAreCopied /\ CommitsAgree

Facts == Inv /\ StoresInv /\ RequestsInv /\ LogFacts

USE DEF Facts, Inv, LogFacts

-----------------------------------------------------------------------------
\* The operators of Raft.tla, in terms of whole logs

LEMMA ChosenIs ==
    ASSUME Facts
    PROVE /\ committed \in Seq(Records) /\ Chosen \in Logs /\ Len(Chosen) = Len(committed)
          /\ \A k \in 1 .. Len(committed) : Chosen[k] = committed[k].entry
  BY EntriesAre DEF CommittedOK, Chosen, Logs

LEMMA WholeIs ==
    ASSUME Facts, NEW i \in Server
    PROVE /\ Wholes[i] \in Logs /\ Len(Wholes[i]) \in Nat /\ LastIndex(i) = Len(Wholes[i])
          /\ Base(i) \in Nat /\ commitIndex[i] \in Nat /\ Base(i) <= commitIndex[i]
          /\ commitIndex[i] <= Len(Wholes[i]) /\ commitIndex[i] <= Len(committed)
          /\ SameUpTo(Wholes[i], Chosen, Base(i)) /\ log[i] = After(Wholes[i], Base(i))
<1>1. /\ Base(i) \in Nat /\ Base(i) <= Len(committed) /\ log[i] \in Logs
      /\ commitIndex[i] \in Nat /\ Base(i) <= commitIndex[i]
  BY DEF StoresInv, StoreOK, IsSnapshot, Base
<1>2. Wholes[i] = Joined(committed, Base(i), log[i]) BY Zenon DEF Wholes, Whole, Joined
<1>3. Wholes[i] \in Logs /\ SameUpTo(Wholes[i], Chosen, Base(i)) /\ log[i] = After(Wholes[i], Base(i))
  BY <1>1, <1>2, JoinedIs DEF CommittedOK, Chosen
<1>4. commitIndex[i] <= Len(Wholes[i]) /\ commitIndex[i] <= Len(committed)
  BY ChosenIs DEF HoldsCommitted, SameUpTo
<1> QED BY <1>1, <1>3, <1>4 DEF LastIndex, After, Logs

LEMMA EntryIs ==
    ASSUME Facts, NEW i \in Server, NEW n \in Nat, Base(i) <= n, n <= Len(Wholes[i])
    PROVE TermAt(i, n) = TermIn(Wholes[i], n) /\ (n > Base(i) => EntryAt(i, n) = Wholes[i][n])
<1>1. n > Base(i) => EntryAt(i, n) = Wholes[i][n] BY WholeIs DEF EntryAt, After, Logs
<1>2. snapshot[i].lastIncludedTerm = TermIn(Chosen, Base(i))
  BY DEF StoresInv, StoreOK, IsSnapshot, Base, Chosen
<1> QED BY <1>1, <1>2, WholeIs DEF TermAt, TermIn, SameUpTo

LEMMA NoConfigs == \A e \in Written : e.type # "config" BY DEF Written

LEMMA ConfigIs ==
    ASSUME Facts, NEW i \in Server, NEW n \in Nat, n <= LastIndex(i)
    PROVE ConfigAt(i, n) = Configuration(InitVoters, InitLearners)
<1> DEFINE s == SubSeq(log[i], 1, n - Base(i))
           C == SelectSeq(s, LAMBDA entry : entry.type = "config")
<1>1. s \in Seq(Written) BY DEF StoresInv, StoreOK, LastIndex, Logs
<1>2. C = <<>>
  <2> HIDE DEF s
  <2>1. C \in Seq(Written) /\ (Len(C) > 0 => C[1].type = "config") BY <1>1
  <2> HIDE DEF C
  <2> QED BY <2>1, NoConfigs
<1> QED BY <1>2 DEF ConfigAt, StoresInv, StoreOK, IsSnapshot

LEMMA MembersAreFixed ==
    ASSUME Facts, NEW i \in Server
    PROVE /\ ~ MayReconfigure(i) /\ ~ IsJoint(Config(i))
          /\ \A S : Decides(S, Config(i)) => IsMajority(S, InitVoters)
<1>1. Config(i) = Configuration(InitVoters, InitLearners) BY WholeIs, ConfigIs DEF Config
<1>2. log[i] \in Logs /\ Base(i) \in Nat BY DEF StoresInv, StoreOK
<1>3. ConfigIndexes(i) = {} BY <1>2, NoConfigs DEF ConfigIndexes, LogIndexes, EntryAt, Logs
<1> QED BY <1>1, <1>3, SmallSets
        DEF MayReconfigure, IsJoint, Decides, IsQuorum, IsMajority, Configuration

\* The only way in which a whole log changes. Server i stores log s as a snapshot and a suffix.
LEMMA WholeBecomes ==
    ASSUME Facts, NEW i \in Server, NEW s \in Logs, NEW b \in Nat, SameUpTo(s, Chosen, b),
           UNCHANGED committed, log' = [log EXCEPT ![i] = After(s, b)],
           \A k \in Server : Base(k)' = IF k = i THEN b ELSE Base(k)
    PROVE Wholes' = [Wholes EXCEPT ![i] = s] /\ After(s, b) \in Logs
<1>1. \A k \in Server : /\ Whole(k) = Joined(committed, Base(k), log[k])
                        /\ Whole(k)' = Joined(committed', Base(k)', log'[k])
  BY Zenon DEF Whole, Joined
<1>2. Joined(committed, b, After(s, b)) = s /\ After(s, b) \in Logs
  BY Rejoined DEF CommittedOK, Chosen
<1>3. \A k \in Server : Whole(k)' = IF k = i THEN s ELSE Whole(k) BY <1>1, <1>2 DEF StoresInv, Domains
<1> QED BY <1>2, <1>3 DEF Wholes

LEMMA WholesStay == UNCHANGED <<log, snapshot, committed>> => UNCHANGED Wholes
  BY DEF Wholes, Whole, Base

LEMMA SameWhole == \A i \in Server : [Wholes EXCEPT ![i] = Wholes[i]] = Wholes BY DEF Wholes

\* Sequence d continues the committed entries c.
Continues(c, d) == d \in Seq(Records) /\ SameUpTo(c, d, Len(c))

LEMMA SnapshotsStay ==
    ASSUME NEW c \in Seq(Records), NEW d, Continues(c, d)
    PROVE /\ \A n \in 0 .. Len(c) : Commands(d, n) = Commands(c, n)
          /\ \A s : IsSnapshot(s, c) => IsSnapshot(s, d)
<1>1. \A n \in 0 .. Len(c) : Commands(d, n) = Commands(c, n)
  BY PrefixesAreEqual DEF Continues, Commands, SameUpTo
<1>2. \A n \in 0 .. Len(c) : n <= Len(d) /\ TermIn(EntriesOf(d), n) = TermIn(EntriesOf(c), n)
  BY DEF Continues, SameUpTo, TermIn, EntriesOf
<1> QED BY <1>1, <1>2 DEF IsSnapshot

-----------------------------------------------------------------------------
\* The result of a step of server i

\* Follower i accepts a request, from which it learns that n entries are committed.
Learns(i, n) ==
    \E j \in Server, m \in msgs, prev \in Nat, last \in Nat :
        /\ Accepts(i, j, prev, last) /\ IsRequest(m) /\ m.term = currentTerm[i]
        /\ n <= last /\ n <= CommitIn(m)

CommitStep(i) ==
    \/ UNCHANGED commitIndex
    \/ \E n \in Nat : /\ commitIndex' = [commitIndex EXCEPT ![i] = n]
                      /\ n <= commitIndex[i] \/ Advances(i, n) \/ Learns(i, n)

SafeStep(i) ==
    /\ CoreStep(i) /\ CommitStep(i) /\ StoresInv'
    /\ UNCHANGED committed \/ Continues(committed, committed')

SameStores == UNCHANGED <<log, snapshot, commitIndex, lastApplied, machine, committed>>

\* Most actions change no store. Their proofs may assume that they change no whole log.
LightStep(i) == SameStores /\ (UNCHANGED Wholes => CoreStep(i))

LEMMA LightIsSafe == ASSUME Facts, NEW i \in Server, LightStep(i) PROVE SafeStep(i)
  BY WholesStay DEF LightStep, SameStores, SafeStep, CommitStep, StoresInv, Domains, StoreOK, Base

USE DEF Send, durableVars, electionVars, machineVars, progressVars, leaderVars, historyVars

\* Server i sends only noise, and at most becomes a follower.
Idles(i) ==
    /\ UNCHANGED <<currentTerm, votedFor, committed>>
    /\ UNCHANGED msgs \/ SendsNoise \/ \E m : Send(m) /\ IsNoise(m)
    /\ UNCHANGED progressVars \/ StopLeading(i)
    /\ \/ UNCHANGED <<state, votesGranted>>
       \/ /\ state' = [state EXCEPT ![i] = "Follower"]
          /\ UNCHANGED votesGranted \/ votesGranted' = [votesGranted EXCEPT ![i] = {}]

LEMMA IdleIsCore ==
    ASSUME Facts, NEW i \in Server, Idles(i)
    PROVE (UNCHANGED Wholes => CoreStep(i)) /\ (SameStores => LightStep(i))
<1>1. SendsNoise BY DEF Idles, SendsNoise
<1>2. UNCHANGED Wholes => Quiet(i) BY <1>1 DEF Idles, Quiet, ServersOK
<1> QED BY <1>2 DEF CoreStep, LightStep

-----------------------------------------------------------------------------
\* Elections, reads and handover

LEMMA VoteStep ==
    ASSUME Facts, NEW i \in Server, NEW j \in Server, HandleRequestVoteRequest(i, j)
    PROVE LightStep(i)
<1> DEFINE refusal == VoteResponse("RequestVoteResponse", i, j, FALSE)
<1> SUFFICES ASSUME UNCHANGED Wholes, ~ \E m \in msgs : Grants(i, j, m) PROVE Idles(i)
  BY IdleIsCore DEF LightStep, CoreStep, SameStores, HandleRequestVoteRequest
<1>1. \A m \in msgs : m.type = "RequestVoteRequest" => AsksFor(m, m.candidateId)
  BY DEF MessagesInv, MessageOK
<1>2. votedFor' = [votedFor EXCEPT ![i] = votedFor[i]] /\ Send(refusal)
  BY <1>1 DEF HandleRequestVoteRequest, Grants
<1>3. IsNoise(refusal) BY DEF VoteResponse, IsNoise, IsWellFormed, IsRequest, IsGrant, IsAck
<1>4. UNCHANGED votedFor BY <1>2 DEF ServersOK
<1> QED BY <1>2, <1>3, <1>4 DEF HandleRequestVoteRequest, Idles

Campaigns(i) ==
    \/ Timeout(i) \/ BecomeCandidate(i) \/ (\E t \in 1 .. MaxTerm : UpdateTerm(i, t))
    \/ \E j \in Server : \/ HandleTimeoutNowRequest(i, j) \/ HandleRequestVoteResponse(i, j)
                         \/ HandleRequestPreVoteResponse(i, j)

LEMMA CampaignStep == ASSUME Facts, NEW i \in Server, Campaigns(i) PROVE LightStep(i)
<1> SUFFICES ASSUME UNCHANGED Wholes PROVE CoreStep(i)
  BY DEF LightStep, SameStores, Campaigns, Timeout, BecomeCandidate, StartElection, UpdateTerm,
         HandleTimeoutNowRequest, HandleRequestVoteResponse, HandleRequestPreVoteResponse
<1>1. ASSUME Timeout(i), PreVote PROVE Quiet(i)
  <2>1. SendsNoise
    BY <1>1 DEF Timeout, SendsNoise, SendAll, VoteRequest,
                IsNoise, IsWellFormed, IsRequest, IsGrant, IsAck
  <2> QED BY <1>1, <2>1 DEF Timeout, Quiet, ServersOK
<1>2. \A j \in Server : HandleRequestPreVoteResponse(i, j) => Quiet(i)
  BY DEF HandleRequestPreVoteResponse, Quiet, SendsNoise, ServersOK
<1> QED BY <1>1, <1>2 DEF Campaigns, CoreStep, Stands, Adopts, Tallies, Timeout, BecomeCandidate,
                          HandleTimeoutNowRequest, CandidatesInv

SendsOnlyNoise(i) ==
    AnswerReads(i) \/ \E j \in Server : HandleRequestPreVoteRequest(i, j) \/ SendTimeoutNow(i, j)

SendsNothing(i) ==
    \/ UNCHANGED vars \/ ForgetLeader(i) \/ StartReadRound(i) \/ Retire(i) \/ AbortTransfer(i)
    \/ \E x : ClientRead(i, x) \/ LoseQuorum(i, x) \/ TransferLeadership(i, x)

LEMMA IdleStep ==
    ASSUME Facts, NEW i \in Server, SendsOnlyNoise(i) \/ SendsNothing(i) PROVE LightStep(i)
<1>1. ASSUME SendsOnlyNoise(i) PROVE Idles(i) /\ SameStores
  <2>1. \A x, y : /\ IsNoise(ReadResponse(x, y)) /\ IsNoise(TimeoutNowRequest(i, x))
                  /\ IsNoise(VoteResponse("RequestPreVoteResponse", i, x, y))
    BY DEF ReadResponse, TimeoutNowRequest, VoteResponse,
           IsNoise, IsWellFormed, IsRequest, IsGrant, IsAck
  <2>2. AnswerReads(i) => SendsNoise BY <2>1 DEF AnswerReads, SendsNoise, SendAll
  <2> QED BY <1>1, <2>1, <2>2
          DEF SendsOnlyNoise, Idles, SameStores, AnswerReads, HandleRequestPreVoteRequest,
              SendTimeoutNow
<1>2. SendsNothing(i) => Idles(i) /\ SameStores
  BY DEF SendsNothing, Idles, SameStores, vars, ForgetLeader, StartReadRound, Retire, AbortTransfer,
         ClientRead, LoseQuorum, TransferLeadership
<1> QED BY <1>1, <1>2, IdleIsCore

-----------------------------------------------------------------------------
\* Leaders

LEMMA WriteStep ==
    ASSUME Facts, NEW i \in Server, BecomeLeader(i) \/ \E v \in Value : ClientRequest(i, v)
    PROVE SafeStep(i)
<1> DEFINE t == currentTerm[i]  s == Wholes[i]
<1>1. t \in 1 .. MaxTerm /\ UNCHANGED <<snapshot, commitIndex, lastApplied, machine, committed>>
  BY DEF BecomeLeader, ClientRequest, ServersOK, CandidatesInv, LeadersInv, HasLed, Terms
<1>2. \/ \E e \in Written : e.term = t /\ log' = [log EXCEPT ![i] = Append(log[i], e)]
      \/ state[i] # "Leader" /\ log' = [log EXCEPT ![i] = log[i]]
  <2>1. /\ NoOpEntry(t) \in Written /\ NoOpEntry(t).term = t
        /\ \A v \in Value : ValueEntry(t, v) \in Written /\ ValueEntry(t, v).term = t
    BY <1>1 DEF Written, NoOpEntry, ValueEntry
  <2> QED BY <2>1 DEF BecomeLeader, ClientRequest
<1>3. s \in Logs /\ Base(i) \in Nat /\ SameUpTo(s, Chosen, Base(i)) /\ log[i] = After(s, Base(i))
  BY WholeIs
<1>4. ASSUME NEW e \in Written
      PROVE /\ Append(s, e) \in Logs /\ SameUpTo(Append(s, e), Chosen, Base(i))
            /\ Append(After(s, Base(i)), e) = After(Append(s, e), Base(i))
  BY <1>3 DEF Logs, SameUpTo, After
<1>5. ASSUME NEW x \in Logs, SameUpTo(x, Chosen, Base(i)),
             log' = [log EXCEPT ![i] = After(x, Base(i))]
      PROVE Wholes' = [Wholes EXCEPT ![i] = x] /\ StoresInv'
  <2>1. Wholes' = [Wholes EXCEPT ![i] = x] /\ After(x, Base(i)) \in Logs
    BY <1>1, <1>3, <1>5, WholeBecomes DEF Base
  <2> QED BY <1>1, <1>5, <2>1 DEF StoresInv, Domains, StoreOK, Base
<1>6. Grows(i) /\ StoresInv' BY <1>2, <1>3, <1>4, <1>5 DEF Grows
<1> QED BY <1>1, <1>6 DEF SafeStep, CoreStep, Writes, CommitStep

LEMMA LeaderIs ==
    ASSUME Facts, NEW i \in Server, state[i] = "Leader", NEW j \in Server
    PROVE /\ HasLed(i, currentTerm[i]) /\ currentTerm[i] \in 1 .. MaxTerm
          /\ written[currentTerm[i]] = Wholes[i] /\ Fits(i, j, nextIndex[i][j], matchIndex[i][j])
<1>1. Fits(i, j, nextIndex[i][j], matchIndex[i][j]) BY DEF ProgressInv, Fits
<1> QED BY <1>1 DEF LeadersInv, HasLed, ServersOK, WrittenInv, Terms

LEMMA RequestStep ==
    ASSUME Facts, NEW i \in Server, NEW j \in Server, AppendEntries(i, j) \/ InstallSnapshot(i, j)
    PROVE LightStep(i)
<1> /\ i # j /\ HasLed(i, currentTerm[i]) /\ currentTerm[i] \in 1 .. MaxTerm
    /\ written[currentTerm[i]] = Wholes[i] /\ Fits(i, j, nextIndex[i][j], matchIndex[i][j])
  BY LeaderIs DEF AppendEntries, InstallSnapshot
<1>1. ASSUME InstallSnapshot(i, j) PROVE SendsRequest(i)
  <2> DEFINE m == InstallSnapshotRequest(i, j)
  <2>1. Send(m) /\ Base(i) \in 1 .. Len(Wholes[i]) /\ Base(i) \in 0 .. commitIndex[i]
    BY <1>1, WholeIs DEF InstallSnapshot, Fits
  <2>2. /\ m.type = "InstallSnapshotRequest" /\ m.to = j /\ m.leaderId = i
        /\ m.term = currentTerm[i] /\ m.lastIncludedIndex = Base(i)
    BY DEF InstallSnapshotRequest, Base
  <2>3. IsRequest(m) /\ MessageOK(m) /\ Announces(i, m)
    BY <2>1, <2>2 DEF IsRequest, MessageOK, IsWellFormed, IsAck, Announces, CommitIn
  <2> QED BY <2>1, <2>3 DEF SendsRequest
<1>2. ASSUME AppendEntries(i, j)
      PROVE SendsRequest(i) /\ \E x : Tracks(i, j, x, matchIndex[i][j])
  <2> DEFINE next == nextIndex[i][j]
             Cut(n) == SubSeq(log[i], next - Base(i), (next - Base(i)) + n - 1)
  <2>1. PICK n \in Lengths(i, j) :
            /\ Send(AppendEntriesRequest(i, j, next - 1, Cut(n))) /\ UNCHANGED matchIndex
            /\ nextIndex' = [nextIndex EXCEPT ![i][j] = IF IsPipelined(i, j) THEN next + n ELSE next]
            /\ next > Base(i)
    BY <1>2 DEF AppendEntries
  <2>2. n \in Nat /\ next \in Nat /\ next > Base(i) /\ next + n - 1 <= Len(Wholes[i])
    BY <2>1, WholeIs DEF Lengths, Min2, Fits
  <2>3. /\ Cut(n) \in Logs /\ Len(Cut(n)) = n
        /\ \A k \in 1 .. n : Cut(n)[k] = Wholes[i][(next - 1) + k]
    BY <2>2, WholeIs DEF After, Logs
  <2> HIDE DEF Cut
  <2>4. TermAt(i, next - 1) = TermIn(Wholes[i], next - 1) BY <2>2, WholeIs, EntryIs
  <2> DEFINE m == AppendEntriesRequest(i, j, next - 1, Cut(n))
  <2>5. IsCutFrom(m, Wholes[i]) BY <2>2, <2>3, <2>4, WholeIs DEF IsCutFrom, AppendEntriesRequest
  <2>6. IsRequest(m) /\ MessageOK(m) /\ Announces(i, m)
    <3>1. /\ m.type = "AppendEntriesRequest" /\ m.to = j /\ m.leaderId = i
          /\ m.term = currentTerm[i] /\ m.leaderCommit = commitIndex[i]
      BY DEF AppendEntriesRequest
    <3> QED BY <2>5, <3>1, WholeIs DEF IsRequest, MessageOK, IsWellFormed, IsAck, Announces, CommitIn
  <2>7. Fits(i, j, next + n, matchIndex[i][j]) BY <2>2, WholeIs DEF Fits
  <2> QED BY <2>1, <2>6, <2>7 DEF SendsRequest, Tracks
<1> QED BY <1>1, <1>2 DEF LightStep, SameStores, CoreStep, Leads, AppendEntries, InstallSnapshot

LEMMA ResponseStep ==
    ASSUME Facts, NEW i \in Server, NEW j \in Server,
           HandleAppendEntriesResponse(i, j) \/ HandleInstallSnapshotResponse(i, j)
    PROVE LightStep(i)
<1> DEFINE next == nextIndex[i][j]  match == matchIndex[i][j]
<1>1. /\ state[i] = "Leader" /\ SameStores
      /\ UNCHANGED <<currentTerm, votedFor, state, votesGranted, committed, msgs>>
  BY DEF HandleAppendEntriesResponse, HandleInstallSnapshotResponse, SameStores
<1>2. Fits(i, j, next, match) /\ written[currentTerm[i]] = Wholes[i] /\ Len(Wholes[i]) \in Nat
  BY <1>1, LeaderIs, WholeIs
<1>3. ASSUME NEW m \in msgs, m.to = i, m.from = j, m.term = currentTerm[i],
             m.type = "InstallSnapshotResponse" \/ (m.type = "AppendEntriesResponse" /\ m.success)
      PROVE Fits(i, j, Max2(next, m.matchIndex + 1), Max2(match, m.matchIndex))
  <2>1. m.matchIndex \in 0 .. Len(Wholes[i]) /\ Acked(j, i, currentTerm[i], m.matchIndex)
    BY <1>2, <1>3 DEF MessagesInv, MessageOK, Acked, IsAck
  <2> QED BY <1>2, <2>1 DEF Fits, Max2
<1>4. ASSUME NEW m \in msgs, m.type = "AppendEntriesResponse", ~ m.success,
             IsBehind(i, j, m.prevLogIndex)
      PROVE Fits(i, j, Max2(m.matchIndex, match) + 1, match)
  <2>1. IsWellFormed(m) BY DEF MessagesInv, MessageOK
  <2> QED BY <1>2, <1>4, <2>1 DEF Fits, Max2, IsBehind, IsWellFormed
<1>5. \E x, y : Tracks(i, j, x, y)
  BY <1>2, <1>3, <1>4 DEF Tracks, HandleAppendEntriesResponse, HandleInstallSnapshotResponse
<1> QED BY <1>1, <1>5 DEF LightStep, CoreStep, Leads

LEMMA ForgetStep ==
    ASSUME Facts, NEW i \in Server, NEW j \in Server, ForgetProgress(i, j) PROVE LightStep(i)
<1>1. /\ state[i] = "Leader" /\ SameStores
      /\ UNCHANGED <<currentTerm, votedFor, state, votesGranted, committed, msgs, nextIndex>>
      /\ matchIndex' = [matchIndex EXCEPT ![i][j] = 0]
  BY DEF ForgetProgress, SameStores
<1>2. Fits(i, j, nextIndex[i][j], 0) BY <1>1, LeaderIs, WholeIs DEF Fits, Acked
<1>3. nextIndex = [nextIndex EXCEPT ![i][j] = nextIndex[i][j]] BY DEF ProgressInv
<1>4. Tracks(i, j, nextIndex[i][j], 0) BY <1>1, <1>2, <1>3 DEF Tracks
<1> QED BY <1>1, <1>4 DEF LightStep, CoreStep, Leads

\* The record of an entry that leader i commits at index k.
RecordAt(i, k, entry) ==
    IF k <= Len(committed) /\ committed[k].entry = entry
    THEN committed[k]
    ELSE [entry |-> entry, term |-> currentTerm[i]]

LEMMA CommittedByIs ==
    ASSUME Facts, NEW i \in Server, NEW n \in Nat, Base(i) < n, n <= Len(Wholes[i]),
           NEW c, c = CommittedBy(i, n)
    PROVE /\ c \in Seq(Records) /\ Len(c) = IF n > Len(committed) THEN n ELSE Len(committed)
          /\ \A k \in 1 .. Len(c) :
                 c[k] = IF Base(i) < k /\ k <= n THEN RecordAt(i, k, Wholes[i][k]) ELSE committed[k]
<1> DEFINE b == Base(i)
           s == SubSeq(log[i], 1, n - b)
           At(k, entry) == RecordAt(i, b + k, entry)
           r == [k \in 1 .. Len(s) |-> At(k, s[k])]
           Step(f) == [k \in 0 .. Len(s) |->
                          IF k = 0 THEN <<>> ELSE Append(f[k - 1], At(Len(f[k - 1]) + 1, s[k]))]
           fold == CHOOSE f : f = Step(f)
<1> b \in Nat /\ b <= Len(committed) /\ committed \in Seq(Records) BY WholeIs DEF CommittedOK
<1>1. Len(s) = n - b /\ \A k \in 1 .. n - b : s[k] = Wholes[i][b + k] /\ s[k] \in Written
  BY WholeIs DEF After, Logs
<1>2. CommittedBy(i, n) =
          SubSeq(committed, 1, b) \o fold[Len(s)] \o SubSeq(committed, n + 1, Len(committed))
  BY Zenon DEF CommittedBy, RecordAt, MapSeq, ApaFoldSeqLeft
<1> HIDE DEF s, At, r, Step, fold
<1>3. \A k \in 1 .. Len(s) : At(k, s[k]) \in Records BY <1>1 DEF At, RecordAt, Records, ServersOK
<1>4. r \in Seq(Records) /\ Len(r) = Len(s) /\ \A k \in 1 .. Len(s) : r[k] = At(k, s[k])
  BY <1>1, <1>3 DEF r
<1>5. PICK g \in [0 .. Len(r) -> Seq(Records)] : Builds(g, r) BY <1>4, FoldExists
<1>6. g = Step(g) BY <1>4, <1>5 DEF Step, Builds
<1>7. fold = Step(fold) BY <1>6, Zenon DEF fold
<1>8. Appends(fold, r) BY <1>4, <1>7 DEF Step, Appends
<1>9. c = SubSeq(committed, 1, b) \o r \o SubSeq(committed, n + 1, Len(committed))
  BY <1>2, <1>4, <1>8, FoldComputes
<1>10. r \in Seq(Records) /\ Len(r) = n - b BY <1>1, <1>4
<1>11. /\ c \in Seq(Records) /\ Len(c) = IF n > Len(committed) THEN n ELSE Len(committed)
       /\ \A k \in 1 .. Len(c) : c[k] = IF b < k /\ k <= n THEN r[k - b] ELSE committed[k]
  BY <1>9, <1>10
<1>12. ASSUME NEW k \in b + 1 .. n PROVE r[k - b] = RecordAt(i, k, Wholes[i][k])
  BY <1>1, <1>4 DEF At
<1> QED BY <1>11, <1>12

LEMMA CommittableIs ==
    ASSUME Facts, NEW i \in Server, state[i] = "Leader", NEW n \in Committable(i)
    PROVE n \in Nat /\ n > commitIndex[i] /\ n <= Len(Wholes[i]) /\ MayAdvance(i, n)
<1>1. n \in Nat /\ n > 0 /\ n > Base(i) /\ n <= Len(Wholes[i])
  BY WholeIs DEF Committable, LogIndexes, LastIndex, StoresInv, StoreOK, Logs
<1>2. TermAt(i, n) = Wholes[i][n].term BY <1>1, WholeIs, EntryIs DEF TermIn
<1> QED BY <1>1, <1>2, MembersAreFixed DEF Committable, MayAdvance

LEMMA AdvanceStep == ASSUME Facts, NEW i \in Server, AdvanceCommitIndex(i) PROVE SafeStep(i)
<1>1. PICK n \in Nat : /\ n > commitIndex[i] /\ n <= Len(Wholes[i]) /\ MayAdvance(i, n)
                       /\ committed' = CommittedBy(i, n)
                       /\ commitIndex' = [commitIndex EXCEPT ![i] = n]
  <2>1. Len(Wholes[i]) \in Nat /\ \A n \in Committable(i) : n \in 0 .. Len(Wholes[i])
    BY WholeIs, CommittableIs DEF AdvanceCommitIndex
  <2>2. Max(Committable(i)) \in Committable(i) BY <2>1, MaxIs DEF AdvanceCommitIndex
  <2> QED BY <2>2, CommittableIs DEF AdvanceCommitIndex
<1>2. /\ committed \in Seq(Records) /\ Wholes[i] \in Logs /\ n <= Len(Wholes[i])
      /\ Base(i) \in 0 .. Len(committed) /\ Base(i) < n
  BY <1>1, WholeIs DEF CommittedOK
<1>3. \A k \in 1 .. n : k <= Len(committed) => Wholes[i][k] = committed[k].entry
  BY <1>1, ChosenIs DEF CommitsAgree
<1>4. /\ committed' \in Seq(Records)
      /\ Len(committed') = IF n > Len(committed) THEN n ELSE Len(committed)
      /\ \A k \in 1 .. Len(committed') : committed'[k] =
             IF Base(i) < k /\ k <= n THEN RecordAt(i, k, Wholes[i][k]) ELSE committed[k]
  BY <1>1, <1>2, CommittedByIs
<1>5. Continues(committed, committed') BY <1>2, <1>3, <1>4 DEF Continues, SameUpTo, RecordAt
<1>6. EntriesOf(committed') = Overwritten(Chosen, Wholes[i], n)
  <2> DEFINE Is(x) == /\ x \in Logs /\ Len(x) = IF n > Len(committed) THEN n ELSE Len(committed)
                      /\ \A k \in 1 .. Len(x) :
                             x[k] = IF k <= n THEN Wholes[i][k] ELSE committed[k].entry
  <2>1. Is(EntriesOf(committed')) BY <1>2, <1>3, <1>4, EntriesAre DEF RecordAt, Logs
  <2>2. Is(Overwritten(Chosen, Wholes[i], n)) BY <1>2, ChosenIs DEF Overwritten, Logs
  <2> QED BY <2>1, <2>2 DEF Logs
<1>7. UNCHANGED <<log, snapshot, lastApplied, machine>> BY DEF AdvanceCommitIndex
<1>8. ASSUME NEW k \in Server PROVE Whole(k)' = Whole(k) /\ StoreOK(k)'
  <2>1. StoreOK(k) /\ Base(k) \in 0 .. Len(committed) /\ lastApplied[k] \in 0 .. Len(committed)
    BY <1>2, WholeIs DEF StoresInv, StoreOK
  <2>2. [x \in 1 .. Base(k)' |-> committed'[x].entry] = [x \in 1 .. Base(k) |-> committed[x].entry]
    BY <1>2, <1>5, <1>7, <2>1 DEF Continues, SameUpTo, Base
  <2>3. StoreOK(k)' BY <1>1, <1>2, <1>5, <1>7, <2>1, SnapshotsStay DEF StoresInv, Domains, StoreOK, Base
  <2> QED BY <1>7, <2>2, <2>3 DEF Whole
<1>9. UNCHANGED Wholes /\ StoresInv' BY <1>1, <1>7, <1>8 DEF Wholes, StoresInv, Domains
<1>10. Advances(i, n)
  BY <1>1, <1>5, <1>6, <1>9 DEF Advances, AdvanceCommitIndex, CommittedOK, Continues, Chosen
<1> QED BY <1>1, <1>5, <1>9, <1>10 DEF SafeStep, CoreStep, CommitStep

-----------------------------------------------------------------------------
\* Followers

\* The follower skips the entries that its snapshot covers. That is safe because log r has them too.
LEMMA MergedIs ==
    ASSUME Facts, NEW i \in Server, NEW m, NEW r \in Logs, IsCutFrom(m, r), LogOk(i, m),
           \A k \in 1 .. Base(i) : k <= Len(r) => r[k] = Wholes[i][k],
           NEW prev \in Nat, prev = m.prevLogIndex, NEW last \in Nat, last = prev + Len(m.entries)
    PROVE LET x == Taken(r, Wholes[i], prev, last)
          IN  /\ MayTake(r, Wholes[i], prev, last) /\ x \in Logs
              /\ SameUpTo(x, Chosen, Base(i)) /\ Merged(i, m) = After(x, Base(i))
<1> DEFINE s == Wholes[i]  b == Base(i)  x == SubSeq(s, 1, prev) \o SubSeq(r, prev + 1, last)
<1> s \in Logs /\ b \in Nat /\ Len(s) \in Nat /\ b <= Len(s) /\ LastIndex(i) = Len(s) BY WholeIs
<1> prev <= last /\ last <= Len(r) /\ Len(r) \in Nat /\ prev <= Len(s) BY DEF IsCutFrom, LogOk, Logs
<1>1. MayTake(r, s, prev, last) BY EntryIs DEF MayTake, LogOk, IsCutFrom, TermIn
<1>2. Conflict(i, m) <=> Differs(r, s, prev, last)
  <2>1. \A k \in DOMAIN m.entries : prev + k \in prev + 1 .. last /\ m.entries[k] = r[prev + k]
    BY DEF IsCutFrom, Logs
  <2>2. \A n \in Nat : b < n /\ n <= Len(s) => TermAt(i, n) = s[n].term BY EntryIs DEF TermIn
  <2>3. Conflict(i, m) => Differs(r, s, prev, last) BY <2>1, <2>2 DEF Conflict, Differs
  <2>4. ASSUME NEW n \in prev + 1 .. last, n <= Len(s), s[n].term # r[n].term PROVE Conflict(i, m)
    <3>1. n - prev \in DOMAIN m.entries /\ prev + (n - prev) = n BY DEF IsCutFrom, Logs
    <3> QED BY <2>1, <2>2, <2>4, <3>1 DEF Conflict
  <2> QED BY <2>3, <2>4 DEF Differs
<1>3. SameUpTo(s, Chosen, b) /\ log[i] = After(s, b) BY WholeIs
<1> DEFINE kept == SubSeq(After(s, b), 1, prev - b)
           added == SubSeq(m.entries, Max2(0, b - prev) + 1, Len(m.entries))
<1> HIDE DEF x, kept, added
<1>4. ASSUME last > Len(s) \/ Differs(r, s, prev, last)
      PROVE x \in Logs /\ SameUpTo(x, Chosen, b) /\ kept \o added = After(x, b)
  <2>1. last > b BY <1>4 DEF Differs
  <2>2. x \in Logs /\ Len(x) = last /\ \A k \in 1 .. last : x[k] = IF k <= prev THEN s[k] ELSE r[k]
    BY DEF x, Logs
  <2>3. SameUpTo(x, Chosen, b) BY <1>3, <2>1, <2>2 DEF SameUpTo
  <2>4. PICK p \in b .. last : p = Max2(b, prev) BY <2>1 DEF Max2
  <2>5. kept = SubSeq(x, b + 1, p) BY <2>2, <2>4 DEF kept, After, Max2, Logs
  <2>6. added = SubSeq(x, p + 1, last)
    <3>1. PICK d \in Nat : d = Max2(0, b - prev) /\ p = prev + d BY <2>4 DEF Max2
    <3>2. /\ added \in Logs /\ Len(added) = last - p
          /\ \A k \in 1 .. last - p : added[k] = r[p + k]
      BY <3>1 DEF added, IsCutFrom, Logs
    <3> QED BY <2>2, <3>1, <3>2 DEF Logs
  <2>7. SubSeq(x, b + 1, p) \o SubSeq(x, p + 1, last) = After(x, b) BY <2>2 DEF After, Logs
  <2> QED BY <2>2, <2>3, <2>5, <2>6, <2>7
<1> QED BY <1>1, <1>2, <1>3, <1>4 DEF Merged, Taken, x, kept, added

\* The case of HandleAppendEntriesRequest in which follower i accepts request m.
Merges(i, j, m) ==
    LET last == m.prevLogIndex + Len(m.entries)
    IN  /\ m.type = "AppendEntriesRequest" /\ m.to = i /\ m.leaderId = j /\ m.term = currentTerm[i]
        /\ LogOk(i, m) /\ log' = [log EXCEPT ![i] = Merged(i, m)]
        /\ state' = [state EXCEPT ![i] = "Follower"]
        /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
        /\ commitIndex' = [commitIndex EXCEPT ![i] = Max2(@, Min2(m.leaderCommit, last))]
        /\ Send(AppendEntriesResponse(i, j, TRUE, 0, last, m.round))
        /\ UNCHANGED <<currentTerm, votedFor, snapshot, machineVars, progressVars, committed>>

LEMMA MergeStep ==
    ASSUME Facts, NEW i \in Server, NEW j \in Server, NEW m \in msgs, Merges(i, j, m)
    PROVE SafeStep(i)
<1> DEFINE t == currentTerm[i]  r == written[t]
<1>1. /\ i # j /\ t \in 1 .. MaxTerm /\ HasLed(j, t) /\ IsCutFrom(m, r) /\ LogOk(i, m)
      /\ IsRequest(m) /\ m.term = t
  <2>1. m.type = "AppendEntriesRequest" /\ m.to = i /\ m.leaderId = j /\ m.term = t /\ LogOk(i, m)
    BY Zenon DEF Merges
  <2> QED BY <2>1 DEF MessagesInv, MessageOK, IsRequest
<1>2. r \in Logs BY <1>1 DEF WrittenInv
<1>3. PICK prev \in Nat, last \in Nat : prev = m.prevLogIndex /\ last = prev + Len(m.entries)
  BY <1>1 DEF IsCutFrom, Logs
<1>4. \A k \in 1 .. Base(i) : k <= Len(r) => r[k] = Wholes[i][k]
  BY <1>1, <1>2, WholeIs DEF LeadersAgree, SameUpTo, Logs
<1> DEFINE x == Taken(r, Wholes[i], prev, last)
           n == Max2(commitIndex[i], Min2(m.leaderCommit, last))
<1>5. /\ MayTake(r, Wholes[i], prev, last) /\ x \in Logs
      /\ SameUpTo(x, Chosen, Base(i)) /\ Merged(i, m) = After(x, Base(i))
  BY <1>1, <1>2, <1>3, <1>4, MergedIs
<1>6. /\ log' = [log EXCEPT ![i] = After(x, Base(i))] /\ commitIndex' = [commitIndex EXCEPT ![i] = n]
      /\ UNCHANGED <<snapshot, lastApplied, machine, committed>>
      /\ CommitIn(m) = m.leaderCommit
  BY <1>3, <1>5 DEF Merges, CommitIn
<1>7. Wholes' = [Wholes EXCEPT ![i] = x] /\ After(x, Base(i)) \in Logs
  BY <1>5, <1>6, WholeIs, WholeBecomes DEF Base
<1>8. SendsAck(i, j, last)
  <2> DEFINE ack == AppendEntriesResponse(i, j, TRUE, 0, last, m.round)
  <2>1. Send(ack) BY <1>3 DEF Merges
  <2>2. IsAck(ack) /\ ack.from = i /\ ack.to = j /\ ack.term = t /\ ack.matchIndex = last
    BY Zenon DEF AppendEntriesResponse, IsAck
  <2> QED BY <2>1, <2>2 DEF SendsAck
<1>9. Accepts(i, j, prev, last) BY <1>1, <1>5, <1>7, <1>8 DEF Merges, Accepts
<1>10. n \in Nat /\ n >= commitIndex[i] /\ (n <= commitIndex[i] \/ (n <= last /\ n <= CommitIn(m)))
  BY <1>1, <1>6, WholeIs DEF RequestsInv, Max2, Min2
<1>11. StoresInv' BY <1>6, <1>7, <1>10 DEF StoresInv, Domains, StoreOK, Base
<1> QED BY <1>1, <1>6, <1>9, <1>10, <1>11 DEF SafeStep, CoreStep, Follows, CommitStep, Learns

LEMMA FollowerStep ==
    ASSUME Facts, NEW i \in Server, NEW j \in Server, HandleAppendEntriesRequest(i, j)
    PROVE SafeStep(i)
<1>1. ASSUME NEW m \in msgs, m.type = "AppendEntriesRequest"
      PROVE /\ m.term <= currentTerm[i] => m.term < currentTerm[i] \/ m.term = currentTerm[i]
            /\ IsNoise(AppendEntriesResponse(i, j, FALSE, m.prevLogIndex, 0, 0))
            /\ IsNoise(AppendEntriesResponse(i, j, FALSE, m.prevLogIndex,
                                             Min2(m.prevLogIndex - 1, LastIndex(i)), m.round))
  <2>1. m.prevLogIndex \in Nat /\ LastIndex(i) \in Nat
    BY <1>1, WholeIs DEF MessagesInv, MessageOK, IsCutFrom
  <2>2. ASSUME NEW match, NEW round
        PROVE LET r == AppendEntriesResponse(i, j, FALSE, m.prevLogIndex, match, round)
              IN  /\ r.type = "AppendEntriesResponse" /\ r.success = FALSE
                  /\ r.prevLogIndex = m.prevLogIndex /\ r.matchIndex = match
    BY Zenon DEF AppendEntriesResponse
  <2> QED BY <2>1, <2>2 DEF Min2, IsNoise, IsWellFormed, IsRequest, IsGrant, IsAck
<1>2. (Idles(i) /\ SameStores) \/ \E m \in msgs : Merges(i, j, m)
  BY <1>1 DEF HandleAppendEntriesRequest, Idles, SameStores, Merges
<1> QED BY <1>2, MergeStep, IdleIsCore, LightIsSafe

-----------------------------------------------------------------------------
\* State machines and snapshots

LEMMA ApplyStep == ASSUME Facts, NEW i \in Server, i \in Applying, Apply(i) PROVE SafeStep(i)
<1>1. PICK n \in Nat : /\ n = lastApplied[i] /\ Base(i) <= n /\ n < commitIndex[i]
                       /\ machine[i] = Commands(committed, n)
  BY DEF Apply, StoresInv, StoreOK
<1>2. EntryAt(i, n + 1) = Wholes[i][n + 1] BY <1>1, WholeIs, EntryIs
<1>3. n \in 0 .. Len(committed) - 1 /\ Wholes[i][n + 1] = committed[n + 1].entry
  BY <1>1, WholeIs, ChosenIs DEF HoldsCommitted, SameUpTo
<1>4. machine' = [machine EXCEPT ![i] = Commands(committed, n + 1)]
  BY <1>1, <1>2, <1>3, CommandsAre DEF Apply, CommittedOK
<1>5. StoresInv' BY <1>1, <1>4 DEF Apply, StoresInv, Domains, StoreOK, Base
<1>6. Idles(i) /\ UNCHANGED <<Wholes, commitIndex, committed>> BY WholesStay DEF Apply, Idles
<1> QED BY <1>5, <1>6, IdleIsCore DEF SafeStep, CommitStep

LEMMA RestartStep == ASSUME Facts, NEW i \in Server, Restart(i) PROVE SafeStep(i)
<1>1. snapshot[i].machine = Commands(committed, Base(i)) BY DEF StoresInv, StoreOK, IsSnapshot, Base
<1>2. StoresInv' BY <1>1 DEF Restart, StoresInv, Domains, StoreOK, Base
<1>3. Idles(i) /\ UNCHANGED <<Wholes, committed>> BY WholesStay DEF Restart, Idles
<1>4. CommitStep(i) BY WholeIs DEF Restart, CommitStep
<1> QED BY <1>2, <1>3, <1>4, IdleIsCore DEF SafeStep

\* A snapshot ends at an applied entry, which is committed. So the whole log stays as it is.
LEMMA SnapshotStep == ASSUME Facts, NEW i \in Server, TakeSnapshot(i) PROVE SafeStep(i)
<1> DEFINE n == lastApplied[i]  s == Snapshot(n, TermAt(i, n), ConfigAt(i, n), machine[i])
<1>1. /\ snapshot' = [snapshot EXCEPT ![i] = s]
      /\ log' = [log EXCEPT ![i] = SubSeq(log[i], n - Base(i) + 1, Len(log[i]))]
      /\ UNCHANGED <<commitIndex, lastApplied, machine, committed>> /\ Idles(i)
  BY DEF TakeSnapshot, Idles
<1>2. n \in Nat /\ Base(i) <= n /\ n <= commitIndex[i] /\ machine[i] = Commands(committed, n)
  BY DEF StoresInv, StoreOK
<1>3. SameUpTo(Wholes[i], Chosen, n) /\ n <= Len(committed) /\ n <= Len(Wholes[i])
  BY <1>2, WholeIs, ChosenIs DEF HoldsCommitted, SameUpTo
<1>4. TermAt(i, n) = TermIn(Chosen, n) BY <1>2, <1>3, EntryIs DEF TermIn, SameUpTo
<1>5. IsSnapshot(s, committed) /\ s.lastIncludedIndex = n
  BY <1>2, <1>3, <1>4, WholeIs, ConfigIs DEF IsSnapshot, Snapshot, Chosen
<1>6. log' = [log EXCEPT ![i] = After(Wholes[i], n)] BY <1>1, <1>2, <1>3, WholeIs, AfterTwice
<1>7. \A k \in Server : Base(k)' = IF k = i THEN n ELSE Base(k)
  BY <1>1, <1>5 DEF Base, StoresInv, Domains
<1>8. UNCHANGED Wholes /\ After(Wholes[i], n) \in Logs
  BY <1>1, <1>2, <1>3, <1>6, <1>7, WholeIs, WholeBecomes, SameWhole
<1>9. StoresInv' BY <1>1, <1>5, <1>6, <1>8 DEF StoresInv, Domains, StoreOK, Base
<1> QED BY <1>1, <1>8, <1>9, IdleIsCore DEF SafeStep, CommitStep

\* By log matching, the term at index n alone tells whether log s has the first n entries of r.
LEMMA PrefixIsTaken ==
    ASSUME NEW r \in Logs, NEW s \in Logs, Copied(written, r), Copied(written, s),
           NEW n \in 1 .. Len(r), NEW x, x = Taken(r, s, 0, n)
    PROVE /\ MayTake(r, s, 0, n) /\ x \in Logs /\ SameUpTo(x, r, n)
          /\ IF Has(s, r[n].term, n) THEN x = s ELSE After(x, n) = <<>>
<1>1. MayTake(r, s, 0, n) /\ Has(r, r[n].term, n) BY DEF MayTake, TermIn, Has, Logs
<1>2. CASE Has(s, r[n].term, n)
  <2>1. SameUpTo(s, r, n) BY <1>1, <1>2, Matching
  <2>2. x = s BY <2>1 DEF Taken, Differs, SameUpTo, Logs
  <2> QED BY <1>1, <1>2, <2>1, <2>2
<1>3. CASE ~ Has(s, r[n].term, n)
  <2>1. x = SubSeq(s, 1, 0) \o SubSeq(r, 1, n) BY <1>3 DEF Taken, Differs, Has, Logs
  <2> QED BY <1>1, <1>3, <2>1 DEF After, SameUpTo, Logs
<1> QED BY <1>2, <1>3

\* The effect of a snapshot of the current term on the store of follower i.
Installs(i, m) ==
    LET n == m.lastIncludedIndex
    IN  /\ log' = [log EXCEPT ![i] = IF n <= LastIndex(i) /\ TermAt(i, n) = m.lastIncludedTerm
                                     THEN SubSeq(@, n - Base(i) + 1, Len(@))
                                     ELSE <<>>]
        /\ snapshot' = [snapshot EXCEPT ![i] = SnapshotIn(m)]
        /\ commitIndex' = [commitIndex EXCEPT ![i] = n]
        /\ lastApplied' = [lastApplied EXCEPT ![i] = n]
        /\ machine' = [machine EXCEPT ![i] = m.data.machine]

LEMMA InstallStep ==
    ASSUME Facts, NEW i \in Server, NEW j \in Server, HandleInstallSnapshotRequest(i, j)
    PROVE SafeStep(i)
<1>1. PICK m \in msgs : /\ m.type = "InstallSnapshotRequest" /\ m.to = i /\ m.leaderId = j
                        /\ m.term <= currentTerm[i] /\ ReceiveSnapshot(i, j, m)
                        /\ UNCHANGED <<currentTerm, votedFor, nextIndex, matchIndex, committed>>
  BY DEF HandleInstallSnapshotRequest
<1> USE <1>1
<1> SUFFICES ASSUME m.term = currentTerm[i] PROVE SafeStep(i)
  <2>1. IsNoise(InstallSnapshotResponse(i, j, 0))
    BY DEF InstallSnapshotResponse, IsNoise, IsWellFormed, IsRequest, IsGrant, IsAck
  <2>2. m.term < currentTerm[i] => Idles(i) /\ SameStores
    BY <2>1 DEF ReceiveSnapshot, Idles, SameStores
  <2> QED BY <2>2, IdleIsCore, LightIsSafe
<1> DEFINE t == currentTerm[i]  r == written[t]  n == m.lastIncludedIndex
           x == Taken(r, Wholes[i], 0, n)
<1>2. /\ state' = [state EXCEPT ![i] = "Follower"] /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
      /\ Send(InstallSnapshotResponse(i, j, n))
      /\ IF n <= commitIndex[i] THEN SameStores ELSE Installs(i, m)
  BY DEF ReceiveSnapshot, SameStores, Installs, SnapshotIn
<1>3. i # j /\ t \in 1 .. MaxTerm /\ HasLed(j, t) /\ n \in 1 .. Len(r) /\ SameUpTo(Chosen, r, n)
  BY DEF MessagesInv, MessageOK, IsRequest, SnapshotsAgree
<1>4. /\ MayTake(r, Wholes[i], 0, n) /\ x \in Logs /\ SameUpTo(x, r, n)
      /\ IF Has(Wholes[i], r[n].term, n) THEN x = Wholes[i] ELSE After(x, n) = <<>>
  BY <1>3, PrefixIsTaken DEF LogsAreCopied, WrittenInv, LogsOK
<1>5. ASSUME n <= commitIndex[i], SameStores
      PROVE Wholes' = [Wholes EXCEPT ![i] = x] /\ StoresInv' /\ UNCHANGED commitIndex
  <2>1. Has(Wholes[i], r[n].term, n) BY <1>3, <1>5, WholeIs DEF HoldsCommitted, SameUpTo, Has
  <2>2. StoresInv' BY <1>5 DEF SameStores, StoresInv, Domains, StoreOK, Base
  <2> QED BY <1>4, <1>5, <2>1, <2>2, WholesStay, SameWhole DEF SameStores
<1>6. ASSUME ~ (n <= commitIndex[i]), Installs(i, m)
      PROVE /\ Wholes' = [Wholes EXCEPT ![i] = x] /\ StoresInv'
            /\ commitIndex' = [commitIndex EXCEPT ![i] = n]
  <2>1. /\ IsSnapshot(SnapshotIn(m), committed) /\ SnapshotIn(m).lastIncludedIndex = n /\ n \in Nat
        /\ m.lastIncludedTerm = TermIn(Chosen, n) /\ m.data.machine = Commands(committed, n)
    BY DEF RequestsInv, IsSnapshot, SnapshotIn, Snapshot, Chosen
  <2>2. SameUpTo(x, Chosen, n) /\ m.lastIncludedTerm = r[n].term
    BY <1>3, <1>4, <2>1 DEF SameUpTo, TermIn
  <2>3. (n <= LastIndex(i) /\ TermAt(i, n) = m.lastIncludedTerm) <=> Has(Wholes[i], r[n].term, n)
    BY <1>3, <1>6, <2>2, WholeIs, EntryIs DEF Has, TermIn
  <2>4. n <= LastIndex(i) => SubSeq(log[i], n - Base(i) + 1, Len(log[i])) = After(Wholes[i], n)
    BY <1>6, <2>1, WholeIs, AfterTwice
  <2>5. log' = [log EXCEPT ![i] = After(x, n)] BY <1>4, <1>6, <2>3, <2>4 DEF Installs
  <2>6. \A k \in Server : Base(k)' = IF k = i THEN n ELSE Base(k)
    BY <1>6, <2>1 DEF Installs, Base, StoresInv, Domains
  <2>7. Wholes' = [Wholes EXCEPT ![i] = x] /\ After(x, n) \in Logs
    BY <1>4, <2>1, <2>2, <2>5, <2>6, WholeBecomes
  <2> QED BY <1>6, <2>1, <2>5, <2>7 DEF Installs, StoresInv, Domains, StoreOK, Base
<1>7. SendsAck(i, j, n) BY <1>2, <1>3 DEF SendsAck, IsAck, InstallSnapshotResponse
<1>8. Accepts(i, j, 0, n) /\ n \in Nat BY <1>2, <1>3, <1>4, <1>5, <1>6, <1>7 DEF Accepts
<1>9. Follows(i) /\ Learns(i, n) BY <1>8 DEF Follows, Learns, IsRequest, CommitIn
<1> QED BY <1>2, <1>5, <1>6, <1>8, <1>9 DEF SafeStep, CoreStep, CommitStep

-----------------------------------------------------------------------------
\* All steps

LEMMA StepIsSafe ==
    ASSUME Facts, [HistoryNext]_varsAndHistory PROVE \E i \in Server : InStep(i) /\ SafeStep(i)
<1>1. [Next]_vars /\ Remembers
  BY WholesStay DEF HistoryNext, varsAndHistory, vars, Remembers
<1>2. /\ \E i : i \in Server
      /\ \A i \in Crashable \cup Applying \cup Compacting : i \in Server
  BY BoundsAssumption, Zenon
<1>3. \E i \in Server : SafeStep(i) \/ LightStep(i)
  BY <1>1, <1>2, VoteStep, CampaignStep, IdleStep, WriteStep, RequestStep, ResponseStep, AdvanceStep,
     FollowerStep, ApplyStep, RestartStep, SnapshotStep, InstallStep, ForgetStep, MembersAreFixed
  DEF Next, Campaigns, SendsOnlyNoise, SendsNothing, AddLearner, AddServer, RemoveServer,
      ChangeVoters, LeaveJoint
<1>4. WholeLogs /\ FixedVoters
  BY WholeIs, EntryIs, MembersAreFixed DEF WholeLogs, LastTerm, FixedVoters
<1>5. \A i \in Server : CoreStep(i) => InStep(i)
  BY <1>1, <1>4 DEF InStep, ServersOK, LogsOK, WrittenInv, Logs
<1> QED BY <1>3, <1>5, LightIsSafe DEF SafeStep

LEMMA NewRequests ==
    ASSUME NEW i \in Server, InStep(i), NEW m \in msgs', m \notin msgs, IsRequest(m)
    PROVE Announces(i, m)
<1>1. ~ SendsNoise /\ ~ Stands(i)
  BY DEF SendsNoise, IsNoise, Stands, StartElection, SendAll, VoteRequest, IsRequest
<1>2. ~ Follows(i) /\ \A j, n : ~ Grants(i, j, n)
  BY DEF Grants, VoteResponse, Follows, Accepts, SendsAck, IsAck, IsRequest
<1> QED BY <1>1, <1>2, MessageEffect DEF SendsRequest

LEMMA RequestsNext ==
    ASSUME Facts, NEW i \in Server, InStep(i), SafeStep(i) PROVE RequestsInv' /\ ReplicatedLog!Next
<1>1. committed \in Seq(Records) /\ Continues(committed, committed')
  BY DEF SafeStep, Continues, SameUpTo, CommittedOK
<1>2. \A j : IsSnapshot(SnapshotIn(InstallSnapshotRequest(i, j)), committed)
  BY DEF StoresInv, StoreOK, IsSnapshot, SnapshotIn, Snapshot, InstallSnapshotRequest
<1>3. RequestsInv' BY <1>1, <1>2, NewRequests, SnapshotsStay DEF RequestsInv, Announces, IsRequest
<1> QED BY <1>1, <1>3, PrefixIsSame DEF Continues, ReplicatedLog!Next, ReplicatedLog!IsPrefix

LEMMA StoresInit == ASSUME Init PROVE StoresInv /\ RequestsInv
<1>1. Commands(<<>>, 0) = <<>> BY CommandsAre
<1>2. IsSnapshot(NoSnapshot, <<>>) /\ NoSnapshot.lastIncludedIndex = 0
  BY <1>1 DEF IsSnapshot, NoSnapshot, Snapshot, TermIn
<1> QED BY <1>1, <1>2 DEF Init, RequestsInv, Logs, StoresInv, Domains, StoreOK, Base

LEMMA StoresAreSafe == ASSUME Facts PROVE StateMachineSafety /\ SnapshotsAreCommitted
<1>1. \A n : CommandsUpTo(n) = Commands(committed, n)
  BY Zenon DEF CommandsUpTo, Commands, Values, OnlyCommands
<1>2. ASSUME NEW i \in Server, NEW k \in Base(i) + 1 .. commitIndex[i] PROVE Holds(i, k)
  BY WholeIs, EntryIs, ChosenIs DEF Holds, HoldsCommitted, SameUpTo
<1>3. StateMachineSafety BY <1>1, <1>2, WholeIs DEF StateMachineSafety, StoresInv, StoreOK
<1>4. ASSUME NEW n PROVE CommittedConfig(n) = Configuration(InitVoters, InitLearners)
  <2>1. {k \in DOMAIN committed : k <= n /\ committed[k].entry.type = "config"} = {}
    BY NoConfigs DEF CommittedOK, Records
  <2> QED BY <2>1 DEF CommittedConfig, NoSnapshot, Snapshot
<1> QED BY <1>3, <1>4, ChosenIs
        DEF SnapshotsAreCommitted, StoresInv, StoreOK, IsSnapshot, Base, TermIn, Chosen
=============================================================================
