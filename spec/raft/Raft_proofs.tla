------------------------------ MODULE Raft_proofs ------------------------------
(***************************************************************************)
(* Raft.tla, with snapshots, refines ReplicatedLog.tla and satisfies       *)
(* StateMachineSafety if the members are fixed (Safety, the last theorem). *)
(* docs/proofs.md says how to check the proof.                             *)
(*                                                                         *)
(* RaftSnapshots_proofs.tla and RaftHistory_proofs.tla show that a step is *)
(* a step of RaftLog if LogFacts holds before it. So RaftLog's invariant   *)
(* still holds afterwards, and with RaftCommit_proofs.tla it implies       *)
(* LogFacts again.                                                         *)
(***************************************************************************)
EXTENDS RaftSnapshots_proofs

USE Constants

\* RaftLog assumes that a quorum exists. Adding InitVoters shows that without counting, which would
\* need tlapm's library.
AllQuorums == Quorums \cup {InitVoters}

LEMMA QuorumsMeet == AllQuorums # {} /\ \A Q, R \in AllQuorums : Q \cap R # {} /\ Q \subseteq Server
<1>1. VotersBeforeAndAfter = {InitVoters} BY DEF VotersBeforeAndAfter
<1>2. ASSUME NEW Q \in Quorums PROVE Q \subseteq InitVoters /\ IsMajority(Q, InitVoters)
  <2> DEFINE Of(V) == {R \in SUBSET V : 2 * Cardinality(R) > Cardinality(V)}
  <2>1. Quorums = UNION {Of(V) : V \in VotersBeforeAndAfter} BY Zenon DEF Quorums
  <2>2. Q \in Of(InitVoters)
    <3> HIDE DEF Of
    <3> QED BY <1>1, <2>1
  <2>3. Q \cap InitVoters = Q BY <2>2
  <2> QED BY <2>2, <2>3 DEF IsMajority
<1>3. \A Q, R \in Quorums : \E x \in InitVoters : x \in Q /\ x \in R BY <1>2, Majorities
<1> QED BY <1>2, <1>3, BoundsAssumption DEF AllQuorums

LEMMA WrittenTerms == \A e \in Written : e.term \in 1 .. MaxTerm BY DEF Written

\* The instance comes last, because tlapm is much slower on every step after it.
P == INSTANCE RaftCommit_proofs WITH
    Quorum <- AllQuorums, Entry <- Written, MaxIndex <- MaxIndex + MaxTerm + MaxConfigs,
    state <- Roles,
    voted <- Voted, votes <- Ballots, log <- Wholes, held <- Held, committed <- EntriesOf(committed)

\* tlapm makes the ASSUMEs of RaftLog and RaftLog_proofs hypotheses of each lemma of P.
LEMMA Assumptions ==
    /\ P!QuorumsIntersect /\ AllQuorums # {} /\ \A Q \in AllQuorums : Q \subseteq Server
    /\ \A e \in Written : e.term \in 1 .. MaxTerm
    /\ MaxTerm \in Nat /\ MaxIndex + MaxTerm + MaxConfigs \in Nat
<1>1. P!QuorumsIntersect /\ AllQuorums # {} /\ \A Q \in AllQuorums : Q \subseteq Server
  BY ONLY QuorumsMeet, Zenon DEF P!QuorumsIntersect
<1> QED BY <1>1, WrittenTerms

\* tlapm sees that two instances have the same definitions only when it expands them.
LEMMA SameActions ==
    /\ L!Init => P!Init
    /\ Refines => [P!Next]_P!vars
    /\ \A i, n : L!Commit(i, n) => P!Commit(i, n)
    /\ \A j, m, n : L!AppendEntries(j, m, n) => P!AppendEntries(j, m, n)
<1>1. /\ \A i, n : L!Commit(i, n) => P!Commit(i, n)
      /\ \A i, es : L!BecomeLeader(i, es) => P!BecomeLeader(i, es)
  BY Zenon DEF AllQuorums, L!Commit, L!First, L!Holders, L!BecomeLeader, L!Write,
                           P!Commit, P!First, P!Holders, P!BecomeLeader, P!Write
<1>2. ASSUME L!Init PROVE P!Init BY ONLY <1>2, Zenon DEF L!Init, L!Nothing, P!Init, P!Nothing
<1>3. ASSUME NEW i, NEW j, L!Vote(i, j) PROVE P!Vote(i, j)
  BY ONLY <1>3, Zenon DEF L!Vote, L!UpToDate, L!LastTerm, L!TermAt,
                          P!Vote, P!UpToDate, P!LastTerm, P!TermAt
<1>4. ASSUME NEW j, NEW m, NEW n, L!AppendEntries(j, m, n) PROVE P!AppendEntries(j, m, n)
  BY ONLY <1>4, Zenon DEF L!AppendEntries, L!LogOk, L!TermAt, L!Conflict, L!First, L!Max2,
                          P!AppendEntries, P!LogOk, P!TermAt, P!Conflict, P!First, P!Max2
<1>5. ASSUME NEW i, NEW t, L!UpdateTerm(i, t) PROVE P!UpdateTerm(i, t)
  BY ONLY <1>5, Zenon DEF L!UpdateTerm, L!Nothing, P!UpdateTerm, P!Nothing
<1>6. ASSUME NEW i, NEW e, L!ClientRequest(i, e) PROVE P!ClientRequest(i, e)
  BY ONLY <1>6, Zenon DEF L!ClientRequest, L!Write, P!ClientRequest, P!Write
<1>7. ASSUME NEW i
      PROVE (L!StartElection(i) => P!StartElection(i)) /\ (L!StepDown(i) => P!StepDown(i))
  BY ONLY Zenon DEF L!StartElection, L!StepDown, L!Nothing, P!StartElection, P!StepDown, P!Nothing
<1> QED
  BY ONLY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>7 DEF Refines, L!Next, L!vars, P!Next, P!vars

\* Every commit index, on a server or in a message, counts only entries that are final in its term.
ServersKnow == \A i \in Server, n \in Nat : n = commitIndex[i] => P!Knows(i, n)
RequestsKnow ==
    \A m \in msgs, t \in Nat, n \in Nat :
        IsRequest(m) /\ t = m.term /\ n = CommitIn(m) => P!Final(t, n)

SafetyInv == Inv /\ StoresInv /\ RequestsInv /\ P!Inv /\ ServersKnow /\ RequestsKnow

USE Assumptions DEF SafetyInv

LEMMA FactsHold == ASSUME SafetyInv PROVE Facts
<1>1. \A i \in Server : \E n \in Nat : n = commitIndex[i] /\ P!Knows(i, n)
  BY DEF ServersKnow, StoresInv, StoreOK
<1>2. HoldsCommitted BY <1>1 DEF HoldsCommitted, P!Knows, P!Same, SameUpTo, Chosen
<1>3. \A t \in 1 .. MaxTerm, n \in Nat :
          Len(written[t]) > 0 /\ P!Final(t, n) => SameUpTo(Chosen, written[t], n)
  BY P!FinalIsWritten DEF P!Same, SameUpTo, Chosen
<1>4. LeadersAgree BY <1>1, <1>3 DEF LeadersAgree, P!Knows
<1>5. ASSUME NEW m \in msgs, m.type = "InstallSnapshotRequest"
      PROVE SameUpTo(Chosen, written[m.term], m.lastIncludedIndex)
  <2>1. m.term \in 1 .. MaxTerm /\ m.lastIncludedIndex \in 1 .. Len(written[m.term])
    BY <1>5 DEF Inv, MessagesInv, MessageOK, IsRequest
  <2>2. PICK t \in Nat, n \in Nat : t = m.term /\ n = m.lastIncludedIndex /\ Len(written[t]) > 0
    BY <2>1 DEF Inv, WrittenInv, Logs
  <2> QED BY <1>3, <1>5, <2>1, <2>2 DEF RequestsKnow, IsRequest, CommitIn
<1>6. LogsAreCopied BY DEF LogsAreCopied, Copied, SameUpTo, P!Inv, P!LogsInv, P!MadeOf, P!Same
<1>7. ASSUME NEW i \in Server, NEW n \in Nat, MayAdvance(i, n)
      PROVE \A k \in 1 .. n : k <= Len(Chosen) => Wholes[i][k] = Chosen[k]
  <2>1. Roles[i] = "Leader" /\ \E Q \in AllQuorums : Q \subseteq P!Holders(i, n)
    BY <1>7, MappingIs, QuorumHolds DEF AllQuorums, L!Holders, P!Holders
  <2> QED BY <1>7, <2>1, P!CommitAgrees DEF MayAdvance, Chosen
<1> QED BY <1>2, <1>4, <1>5, <1>6, <1>7 DEF Facts, LogFacts, SnapshotsAgree, CommitsAgree

LEMMA ServersKnowNext ==
    ASSUME NEW i \in Server, InMappedStep(i), CommitStep(i), SafetyInv, [P!Next]_P!vars
    PROVE ServersKnow'
<1> SUFFICES ASSUME NEW k \in Server, NEW n \in Nat, n = commitIndex'[k], ~ P!Knows(k, n)
             PROVE P!Knows(k, n)'
  BY P!KnowledgeStays DEF ServersKnow
<1>1. ~ (n <= commitIndex[k]) BY P!KnowsLess DEF ServersKnow, StoresInv, StoreOK
<1>2. k = i /\ (Advances(i, n) \/ Learns(i, n)) BY <1>1 DEF CommitStep, StoresInv, Domains
<1>3. Advances(i, n) => P!Knows(i, n)' BY CommitRefines, SameActions, P!LeaderKnows
<1>4. ASSUME Learns(i, n) PROVE P!Knows(i, n)'
  <2>1. PICK j \in Server, prev \in Nat, last \in Nat, t \in Nat, c \in Nat :
            Accepts(i, j, prev, last) /\ t = currentTerm[i] /\ P!Final(t, c) /\ n <= c /\ n <= last
    BY <1>4 DEF Learns, RequestsKnow, RequestsInv, Inv, ServersOK, Terms
  <2>2. P!AppendEntries(i, prev, last) BY <2>1, AcceptRefines, SameActions
  <2> QED BY <2>1, <2>2, P!FollowerKnows
<1> QED BY <1>2, <1>3, <1>4

LEMMA MappingStays == Inv' => Mapped' BY ONLY MappingIs, PTL

LEMMA SafetyNext ==
    ASSUME SafetyInv, [HistoryNext]_varsAndHistory
    PROVE SafetyInv' /\ Refines /\ ReplicatedLog!Next
<1>1. PICK i \in Server : Facts /\ InStep(i) /\ SafeStep(i) BY FactsHold, StepIsSafe
<1>2. Inv' /\ InMappedStep(i) BY <1>1, InvNext, MappingIs, MappingStays DEF InMappedStep
<1>3. Refines /\ [P!Next]_P!vars BY <1>2, StepRefines, SameActions
<1>4. ASSUME NEW m \in msgs', NEW t \in Nat, NEW n \in Nat, IsRequest(m), t = m.term, n = CommitIn(m)
      PROVE P!Final(t, n)
  <2>1. m \notin msgs => t = currentTerm[i] /\ P!Knows(i, n)
    BY <1>1, <1>4, NewRequests, P!KnowsLess DEF Announces, ServersKnow, StoresInv, StoreOK
  <2> QED BY <1>4, <2>1 DEF RequestsKnow, P!Knows
<1>5. RequestsKnow' BY <1>3, <1>4, P!FinalStays DEF RequestsKnow
<1> QED BY <1>1, <1>2, <1>3, <1>5, P!InvNext, RequestsNext, ServersKnowNext DEF SafeStep

LEMMA SafetyInit == ASSUME HistoryInit PROVE SafetyInv /\ L!Init /\ ReplicatedLog!Init
<1>1. Inv /\ L!Init BY InvInit, MappingIs, InitRefines
<1>2. P!Inv BY <1>1, SameActions, P!InvInit
<1>3. ServersKnow /\ RequestsKnow /\ ReplicatedLog!Init
  BY <1>2, P!NothingIsKnown DEF HistoryInit, Init, ServersKnow, RequestsKnow, ReplicatedLog!Init
<1> QED BY <1>1, <1>2, <1>3, StoresInit DEF HistoryInit

\* HistorySpec is Raft's Spec with the history variable `written`, which only RefinesRaftLog mentions.
THEOREM Safety ==
    HistorySpec => /\ RefinesRaftLog /\ RefinesReplicatedLog
                   /\ [](StateMachineSafety /\ SnapshotsAreCommitted)
<1> HIDE DEF SafetyInv
<1>1. HistoryInit => SafetyInv /\ RaftLog!Init /\ ReplicatedLog!Init BY SafetyInit, SameSpecification
<1>2. SafetyInv /\ [HistoryNext]_varsAndHistory =>
          SafetyInv' /\ [RaftLog!Next]_RaftLog!vars /\ [ReplicatedLog!Next]_ReplicatedLog!vars
  BY SafetyNext, SameSpecification
<1>3. SafetyInv => StateMachineSafety /\ SnapshotsAreCommitted BY FactsHold, StoresAreSafe
<1> QED
  BY <1>1, <1>2, <1>3, PTL
  DEF HistorySpec, RefinesRaftLog, RaftLog!Spec, RefinesReplicatedLog, ReplicatedLog!Spec
=============================================================================
