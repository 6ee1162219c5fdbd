-------------------------- MODULE RaftHistory_proofs --------------------------
(***************************************************************************)
(* The first part of the proof in Raft_proofs.tla. It describes Raft with  *)
(* fixed members as a few kinds of steps (CoreStep) on whole logs, which   *)
(* include the entries that a snapshot has replaced.                       *)
(*                                                                         *)
(* Each kind keeps Inv, which says that a term has one leader and that     *)
(* messages tell the truth. With Inv, each kind is a step of RaftLog,      *)
(* under the mapping of RaftHistory.tla.                                   *)
(***************************************************************************)
EXTENDS RaftHistory, Basics_proofs

ASSUME CoreAssumption ==
    MaxConfigs = 0 /\ IsFiniteSet(InitVoters) /\ Electable \in Seq(SUBSET Server)

Logs == Seq(Written)
Records == [entry : Written, term : Terms]
TermIn(r, n) == IF n = 0 THEN 0 ELSE r[n].term
EntriesOf(c) == [n \in DOMAIN c |-> c[n].entry]
Wholes == [i \in Server |-> Whole(i)]

IsGrant(m) == m.type = "RequestVoteResponse" /\ m.voteGranted
IsAck(m) ==
    \/ m.type = "AppendEntriesResponse" /\ m.success
    \/ m.type = "InstallSnapshotResponse" /\ m.matchIndex # 0
IsRequest(m) == m.type = "AppendEntriesRequest" \/ m.type = "InstallSnapshotRequest"

\* In term t, server j has sent i its vote, or has acknowledged i's first n entries.
Granted(j, i, t) == \E m \in msgs : IsGrant(m) /\ m.from = j /\ m.to = i /\ m.term = t
Acked(j, i, t, n) ==
    n = 0 \/ \E m \in msgs : IsAck(m) /\ m.from = j /\ m.to = i /\ m.term = t /\ m.matchIndex = n

\* Server j has left term t, or its vote in that term is for i.
Pledged(j, i, t) == t <= currentTerm[j] /\ (t = currentTerm[j] => votedFor[j] = i)

\* No message records a candidate's own vote. So a server backs itself if it can back nobody else.
Backs(j, i, t) ==
    IF j = i THEN Pledged(i, i, t) /\ \A k \in Server : ~ Granted(i, k, t) ELSE Granted(j, i, t)
HasWon(i, t) == IsMajority({j \in Server : Backs(j, i, t)}, InitVoters)

\* The election of term t is over, and only i can have been its leader.
HasLed(i, t) ==
    HasWon(i, t) /\ t \in 1 .. currentTerm[i] /\ ~ (state[i] = "Candidate" /\ currentTerm[i] = t)

ServersOK ==
    /\ currentTerm \in [Server -> Terms]
    /\ votedFor \in [Server -> Server \cup {Nil}]
    /\ state \in [Server -> {"Follower", "PreCandidate", "Candidate", "Leader"}]
    /\ votesGranted \in [Server -> SUBSET Server]

LogsOK == Wholes \in [Server -> Logs]

VotesInv ==
    /\ \A i, j \in Server, t \in Terms :
           Granted(j, i, t) => i # j /\ Pledged(j, i, t) /\ t <= currentTerm[i]
    /\ \A i, j, k \in Server, t \in Terms : Granted(j, i, t) /\ Granted(j, k, t) => i = k
    /\ \A i, j \in Server : votedFor[j] = i /\ i # j => Granted(j, i, currentTerm[j])

CandidatesInv ==
    \A i \in Server :
        /\ state[i] = "PreCandidate" => MayStand(i)
        /\ state[i] = "Candidate" =>
            /\ currentTerm[i] > 0 /\ votedFor[i] = i
            /\ \A j \in votesGranted[i] : j = i \/ Granted(j, i, currentTerm[i])

LeadersInv == \A i \in Server : state[i] = "Leader" => HasLed(i, currentTerm[i])

\* Beyond MaxIndex, a log gains at most one no-op per term.
LengthsInv ==
    \A i \in Server :
        /\ Len(Wholes[i]) <= MaxIndex + currentTerm[i]
        /\ state[i] = "Candidate" => Len(Wholes[i]) < MaxIndex + currentTerm[i]

WrittenInv ==
    /\ written \in [1 .. MaxTerm -> Logs]
    /\ \A t \in 1 .. MaxTerm : Len(written[t]) <= MaxIndex + t
    /\ \A i \in Server : state[i] = "Leader" => written[currentTerm[i]] = Wholes[i]

ProgressInv ==
    /\ nextIndex \in [Server -> [Server -> Nat]] /\ matchIndex \in [Server -> [Server -> Nat]]
    /\ \A i, j \in Server : state[i] = "Leader" =>
        /\ nextIndex[i][j] \in 1 .. Len(Wholes[i]) + 1 /\ matchIndex[i][j] <= Len(Wholes[i])
        /\ Acked(j, i, currentTerm[i], matchIndex[i][j])

\* Request m contains a part of log r.
IsCutFrom(m, r) ==
    /\ m.prevLogIndex \in Nat /\ m.entries \in Logs /\ m.prevLogIndex + Len(m.entries) <= Len(r)
    /\ m.prevLogTerm = TermIn(r, m.prevLogIndex)
    /\ \A k \in 1 .. Len(m.entries) : m.entries[k] = r[m.prevLogIndex + k]

AsksFor(m, i) ==
    /\ i \in Server /\ m.to # i /\ m.term \in 1 .. currentTerm[i]
    /\ state[i] = "Candidate" /\ currentTerm[i] = m.term =>
        m.lastLogIndex = Len(Wholes[i]) /\ m.lastLogTerm = TermIn(Wholes[i], Len(Wholes[i]))

IsWellFormed(m) ==
    m.type = "AppendEntriesResponse" /\ ~ m.success =>
        m.prevLogIndex \in Int /\ m.matchIndex \in Int /\ m.matchIndex <= m.prevLogIndex

MessageOK(m) ==
    /\ IsWellFormed(m)
    /\ m.type = "RequestVoteRequest" => AsksFor(m, m.candidateId)
    /\ IsRequest(m) =>
        m.leaderId \in Server \ {m.to} /\ m.term \in 1 .. MaxTerm /\ HasLed(m.leaderId, m.term)
    /\ m.type = "AppendEntriesRequest" => IsCutFrom(m, written[m.term])
    /\ m.type = "InstallSnapshotRequest" => m.lastIncludedIndex \in 1 .. Len(written[m.term])
    /\ IsAck(m) =>
        /\ m.to \in Server /\ m.term \in 1 .. MaxTerm /\ HasLed(m.to, m.term)
        /\ m.matchIndex \in 0 .. Len(written[m.term])

MessagesInv == \A m \in msgs : MessageOK(m)

CommittedOK == committed \in Seq(Records)

Inv ==
    /\ ServersOK /\ LogsOK /\ VotesInv /\ CandidatesInv /\ LeadersInv /\ LengthsInv /\ WrittenInv
    /\ ProgressInv /\ MessagesInv /\ CommittedOK

-----------------------------------------------------------------------------
\* The kinds of steps

LEMMA Constants ==
    /\ MaxTerm \in Nat /\ MaxIndex \in Nat /\ MaxEntries \in Nat /\ MaxConfigs = 0
    /\ Nil \notin Server /\ InitVoters \subseteq Server /\ IsFiniteSet(InitVoters)
  BY BoundsAssumption, CoreAssumption DEF MaxTerm

USE Constants DEF Inv, Terms, Send, SendAll, IsGrant, IsAck, IsRequest,
                  durableVars, electionVars, machineVars, progressVars, leaderVars, historyVars

\* RaftSnapshots_proofs.tla proves these two facts about the operators of Raft.tla.
WholeLogs ==
    \A i \in Server :
        /\ Wholes[i] \in Logs /\ Len(Wholes[i]) \in Nat /\ LastIndex(i) = Len(Wholes[i])
        /\ LastTerm(i) = TermIn(Wholes[i], Len(Wholes[i]))
FixedVoters == \A i \in Server : \A S : Decides(S, Config(i)) => IsMajority(S, InitVoters)

\* No vote and no entry depends on such a message.
IsNoise(m) ==
    IsWellFormed(m) /\ m.type # "RequestVoteRequest" /\ ~ IsRequest(m) /\ ~ IsGrant(m) /\ ~ IsAck(m)
SendsNoise == msgs \subseteq msgs' /\ \A m \in msgs' : m \in msgs \/ IsNoise(m)

\* Server i at most steps down, or takes part in a PreVote.
Quiet(i) ==
    /\ SendsNoise /\ UNCHANGED <<currentTerm, votedFor, Wholes, committed>>
    /\ \/ UNCHANGED state
       \/ state' = [state EXCEPT ![i] = "Follower"]
       \/ state' = [state EXCEPT ![i] = "PreCandidate"] /\ MayStand(i)
    /\ votesGranted' \in [Server -> SUBSET Server]
    /\ \A k \in Server : state'[k] = "Candidate" => votesGranted'[k] = votesGranted[k]
    /\ UNCHANGED progressVars \/ StopLeading(i)

Stands(i) == MayStand(i) /\ state[i] # "Leader" /\ StartElection(i) /\ UNCHANGED Wholes
Adopts(i, t) == UpdateTerm(i, t) /\ UNCHANGED Wholes
Tallies(i, j) == HandleRequestVoteResponse(i, j) /\ UNCHANGED Wholes

Grants(i, j, m) ==
    /\ AsksFor(m, j) /\ m.to = i /\ m.term = currentTerm[i]
    /\ votedFor[i] \in {Nil, j} /\ UpToDate(i, m.lastLogIndex, m.lastLogTerm)
    /\ votedFor' = [votedFor EXCEPT ![i] = j]
    /\ Send(VoteResponse("RequestVoteResponse", i, j, TRUE))
    /\ UNCHANGED <<currentTerm, Wholes, state, votesGranted, progressVars, committed>>

\* Log s after it has taken the entries of r from prev + 1 to last, as in RaftLog's AppendEntries.
Differs(r, s, prev, last) == \E k \in prev + 1 .. last : k <= Len(s) /\ s[k].term # r[k].term
Taken(r, s, prev, last) ==
    IF last > Len(s) \/ Differs(r, s, prev, last)
    THEN SubSeq(s, 1, prev) \o SubSeq(r, prev + 1, last)
    ELSE s
MayTake(r, s, prev, last) ==
    prev <= last /\ last <= Len(r) /\ prev <= Len(s) /\ TermIn(s, prev) = TermIn(r, prev)

SendsAck(i, j, n) ==
    \E m : Send(m) /\ IsAck(m) /\ m.from = i /\ m.to = j /\ m.term = currentTerm[i] /\ m.matchIndex = n

\* Follower i accepts entries from j. A snapshot counts as all entries from the first one on.
Accepts(i, j, prev, last) ==
    /\ i # j /\ currentTerm[i] \in 1 .. MaxTerm /\ HasLed(j, currentTerm[i])
    /\ MayTake(written[currentTerm[i]], Wholes[i], prev, last)
    /\ state' = [state EXCEPT ![i] = "Follower"] /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ Wholes' = [Wholes EXCEPT ![i] = Taken(written[currentTerm[i]], Wholes[i], prev, last)]
    /\ SendsAck(i, j, last)
    /\ UNCHANGED <<currentTerm, votedFor, progressVars, committed>>
Follows(i) == \E j \in Server, prev \in Nat, last \in Nat : Accepts(i, j, prev, last)

Grows(i) ==
    \/ \E e \in Written :
           e.term = currentTerm[i] /\ Wholes' = [Wholes EXCEPT ![i] = Append(Wholes[i], e)]
    \/ state[i] # "Leader" /\ Wholes' = [Wholes EXCEPT ![i] = Wholes[i]]
Writes(i) == (BecomeLeader(i) \/ \E v \in Value : ClientRequest(i, v)) /\ Grows(i)

\* The number of entries that request m declares to be committed.
CommitIn(m) == IF m.type = "AppendEntriesRequest" THEN m.leaderCommit ELSE m.lastIncludedIndex

Announces(i, m) ==
    /\ m.term = currentTerm[i] /\ CommitIn(m) \in 0 .. commitIndex[i]
    /\ m.type = "InstallSnapshotRequest" => \E j \in Server : m = InstallSnapshotRequest(i, j)
SendsRequest(i) == \E m : Send(m) /\ IsRequest(m) /\ MessageOK(m) /\ Announces(i, m)

\* Leader i may have these values as nextIndex and matchIndex of j.
Fits(i, j, next, match) ==
    /\ next \in 1 .. Len(Wholes[i]) + 1 /\ match \in 0 .. Len(Wholes[i])
    /\ Acked(j, i, currentTerm[i], match)
Tracks(i, j, next, match) ==
    /\ Fits(i, j, next, match) /\ nextIndex' = [nextIndex EXCEPT ![i][j] = next]
    /\ \/ matchIndex' = [matchIndex EXCEPT ![i][j] = match]
       \/ UNCHANGED matchIndex /\ match = matchIndex[i][j]

\* Leader i sends a request, or handles a response.
Leads(i) ==
    /\ state[i] = "Leader"
    /\ UNCHANGED msgs \/ SendsRequest(i)
    /\ UNCHANGED progressVars \/ \E j \in Server : \E next, match : Tracks(i, j, next, match)
    /\ UNCHANGED <<currentTerm, votedFor, Wholes, state, votesGranted, committed>>

MayAdvance(i, n) ==
    /\ state[i] = "Leader" /\ n \in 1 .. Len(Wholes[i]) /\ Wholes[i][n].term = currentTerm[i]
    /\ IsMajority(Agree(i, n), InitVoters)
Overwritten(c, r, n) == SubSeq(r, 1, n) \o SubSeq(c, n + 1, Len(c))

\* Leader i commits its first n entries.
Advances(i, n) ==
    /\ MayAdvance(i, n) /\ CommittedOK'
    /\ EntriesOf(committed') = Overwritten(EntriesOf(committed), Wholes[i], n)
    /\ UNCHANGED <<currentTerm, votedFor, Wholes, state, votesGranted, progressVars, msgs>>

CoreStep(i) ==
    \/ Quiet(i) \/ Stands(i) \/ Writes(i) \/ Leads(i) \/ Follows(i)
    \/ \E n \in Nat : Advances(i, n)
    \/ \E t \in 1 .. MaxTerm : Adopts(i, t)
    \/ \E j \in Server : Tallies(i, j)
    \/ \E j \in Server, m \in msgs : Grants(i, j, m)

-----------------------------------------------------------------------------
\* The effects of a step of server i

Remembers ==
    \/ written' = [t \in 1 .. MaxTerm |-> IF Leading(t)' = {} THEN written[t] ELSE Led(t)']
    \/ UNCHANGED <<currentTerm, state, Wholes, written>>

InStep(i) ==
    /\ Inv /\ WholeLogs /\ FixedVoters /\ CoreStep(i) /\ Remembers
    /\ \A k \in Server : currentTerm[k] \in Terms /\ Len(Wholes[k]) \in Nat
    /\ \A t \in 1 .. MaxTerm : Len(written[t]) \in Nat

USE DEF InStep

SameGrants == \A j, i, t : Granted(j, i, t)' <=> Granted(j, i, t)
SameAcks == \A j, i, t, n : Acked(j, i, t, n)' <=> Acked(j, i, t, n)

LEMMA MessageEffect ==
    ASSUME NEW i \in Server, InStep(i)
    PROVE /\ msgs \subseteq msgs'
          /\ SendsNoise => SameGrants /\ SameAcks
          /\ Stands(i) \/ SendsRequest(i) => SameGrants /\ SameAcks
          /\ \/ SendsNoise \/ Stands(i) \/ SendsRequest(i) \/ Follows(i)
             \/ \E j \in Server, m \in msgs : Grants(i, j, m)
<1>1. \/ SendsNoise \/ Stands(i) \/ SendsRequest(i) \/ Follows(i)
      \/ \E j \in Server, m \in msgs : Grants(i, j, m)
  BY DEF CoreStep, SendsNoise, Quiet, Writes, BecomeLeader, ClientRequest, Advances, Adopts,
         UpdateTerm, Tallies, HandleRequestVoteResponse, Leads
<1>2. msgs \subseteq msgs'
  BY <1>1 DEF SendsNoise, Stands, StartElection, SendsRequest, Grants, Follows, Accepts, SendsAck
<1>3. SendsNoise \/ Stands(i) \/ SendsRequest(i)
          => \A m \in msgs' : IsGrant(m) \/ IsAck(m) => m \in msgs
  BY DEF SendsNoise, IsNoise, Stands, StartElection, VoteRequest, SendsRequest
<1>4. (\A m \in msgs' : IsGrant(m) \/ IsAck(m) => m \in msgs) => SameGrants /\ SameAcks
  BY <1>2 DEF SameGrants, SameAcks, Granted, Acked
<1> QED BY <1>1, <1>2, <1>3, <1>4

LEMMA GrantEffect ==
    ASSUME NEW i, NEW j, NEW m, Grants(i, j, m)
    PROVE /\ SameAcks
          /\ \A a, b, t :
                 Granted(a, b, t)' <=> Granted(a, b, t) \/ (a = i /\ b = j /\ t = currentTerm[i])
<1>1. PICK n : Send(n) /\ IsGrant(n) /\ n.from = i /\ n.to = j /\ n.term = currentTerm[i]
  BY DEF Grants, VoteResponse
<1> QED BY <1>1 DEF SameAcks, Acked, Granted

LEMMA AckEffect ==
    ASSUME NEW i, NEW j, NEW prev, NEW last, Accepts(i, j, prev, last)
    PROVE /\ SameGrants
          /\ \A a, b, t, n : Acked(a, b, t, n)' <=>
              Acked(a, b, t, n)
              \/ (a = i /\ b = j /\ t = currentTerm[i] /\ n = last)
<1>1. PICK r : /\ Send(r) /\ IsAck(r) /\ r.from = i /\ r.to = j /\ r.term = currentTerm[i]
               /\ r.matchIndex = last
  BY DEF Accepts, SendsAck
<1> QED BY <1>1 DEF SameGrants, Acked, Granted

TermEffect(i) ==
    \A k \in Server :
        \/ /\ currentTerm'[k] = currentTerm[k]
           /\ votedFor'[k] = votedFor[k] \/ \E j \in Server, m \in msgs : Grants(i, j, m)
           /\ votedFor[k] # Nil => votedFor'[k] = votedFor[k]
        \/ currentTerm'[k] > currentTerm[k] /\ votedFor'[k] \in {Nil, k}

RoleEffect(i) ==
    \A k \in Server :
        /\ state'[k] = "Candidate" =>
            Wholes'[k] = Wholes[k] /\ (currentTerm'[k] = currentTerm[k] => state[k] = "Candidate")
        /\ state'[k] = "Leader" =>
            currentTerm'[k] = currentTerm[k]
            /\ ((state[k] = "Leader" /\ Wholes'[k] = Wholes[k]) \/ (k = i /\ Writes(i)))

LogEffect(i) ==
    /\ UNCHANGED committed \/ CommittedOK'
    /\ UNCHANGED Wholes \/ Writes(i) \/ Follows(i)
    /\ UNCHANGED progressVars \/ StopLeading(i) \/ BecomeLeader(i) \/ Leads(i)

LEMMA ServersNext ==
    ASSUME NEW i \in Server, InStep(i)
    PROVE ServersOK' /\ TermEffect(i) /\ RoleEffect(i) /\ LogEffect(i) /\ CandidatesInv'
<1>1. \A a, b, t : Granted(a, b, t) => Granted(a, b, t)' BY MessageEffect DEF Granted
<1>2. \A m \in msgs : IsGrant(m) => Granted(m.from, m.to, m.term) BY DEF Granted
<1> DEFINE Goal == ServersOK' /\ TermEffect(i) /\ RoleEffect(i) /\ CandidatesInv'
<1>3. LogEffect(i)
  BY DEF LogEffect, CoreStep, Quiet, Stands, StartElection, Adopts, UpdateTerm, Tallies, Grants,
         HandleRequestVoteResponse, Follows, Accepts, Writes, BecomeLeader, ClientRequest, Advances,
         Leads
<1> SUFFICES Goal BY <1>3
<1>4. CoreStep(i) OBVIOUS
<1> ServersOK /\ CandidatesInv /\ DOMAIN Wholes = Server BY DEF LogsOK
<1> HIDE DEF InStep
<1> USE <1>1 DEF ServersOK, TermEffect, RoleEffect, CandidatesInv, MayStand
<1>5. CASE Quiet(i) BY <1>5 DEF Quiet
<1>6. CASE Stands(i) BY <1>6 DEF Stands, StartElection
<1>7. CASE Writes(i)
  <2>1. \A k \in Server \ {i} : Wholes'[k] = Wholes[k] BY <1>7 DEF Writes, Grows
  <2> QED BY <1>7, <2>1 DEF Writes, BecomeLeader, ClientRequest
<1>8. CASE Leads(i) \/ \E n \in Nat : Advances(i, n) BY <1>8 DEF Leads, Advances
<1>9. CASE Follows(i) BY <1>9 DEF Follows, Accepts
<1>10. CASE \E t \in 1 .. MaxTerm : Adopts(i, t) BY <1>10 DEF Adopts, UpdateTerm
<1>11. CASE \E j \in Server : Tallies(i, j) BY <1>2, <1>11 DEF Tallies, HandleRequestVoteResponse
<1>12. CASE \E j \in Server, m \in msgs : Grants(i, j, m)
  <2>1. PICK j \in Server : /\ votedFor[i] \in {Nil, j} /\ votedFor' = [votedFor EXCEPT ![i] = j]
                            /\ UNCHANGED <<currentTerm, Wholes, state, votesGranted>>
    BY <1>12 DEF Grants
  <2> QED BY <1>12, <2>1
<1> HIDE DEF Goal, ServersOK, TermEffect, RoleEffect, CandidatesInv, MayStand
<1> QED BY <1>4, <1>5, <1>6, <1>7, <1>8, <1>9, <1>10, <1>11, <1>12 DEF CoreStep

-----------------------------------------------------------------------------
\* Every step keeps Inv

LEMMA VotesNext ==
    ASSUME NEW i \in Server, InStep(i)
    PROVE VotesInv' /\ \A a, b \in Server, t \in Terms : Backs(a, b, t) => Backs(a, b, t)'
<1>1. CASE \E j \in Server, m \in msgs : Grants(i, j, m)
  <2>1. PICK j \in Server, m \in msgs : Grants(i, j, m) BY <1>1
  <2>2. /\ i # j /\ currentTerm[i] <= currentTerm[j] /\ votedFor[i] \in {Nil, j}
        /\ votedFor' = [votedFor EXCEPT ![i] = j] /\ UNCHANGED currentTerm
    BY <2>1 DEF Grants, AsksFor, ServersOK
  <2> QED BY <2>1, <2>2, GrantEffect DEF VotesInv, Backs, Pledged, ServersOK
<1>2. CASE ~ \E j \in Server, m \in msgs : Grants(i, j, m)
  <2>1. SameGrants BY <1>2, MessageEffect, AckEffect DEF Follows
  <2>2. ServersOK' /\ TermEffect(i) BY ServersNext
  <2>3. \A a, b \in Server, t \in Terms : /\ Pledged(a, b, t) => Pledged(a, b, t)'
                                          /\ t <= currentTerm[a] => t <= currentTerm'[a]
    BY <2>2 DEF TermEffect, Pledged, ServersOK
  <2>4. \A a, b \in Server :
            votedFor'[a] = b /\ a # b => votedFor[a] = b /\ currentTerm'[a] = currentTerm[a]
    BY <1>2, <2>2 DEF TermEffect
  <2> QED BY <2>1, <2>3, <2>4 DEF SameGrants, VotesInv, Backs
<1> QED BY <1>1, <1>2

OneWinner == \A i, k \in Server, t \in Terms : HasWon(i, t) /\ HasWon(k, t) => i = k

LEMMA WinnerIsUnique == VotesInv => OneWinner
<1> SUFFICES ASSUME VotesInv, NEW i \in Server, NEW k \in Server, NEW t \in Terms, HasWon(i, t),
                    HasWon(k, t)
             PROVE i = k
  BY DEF OneWinner
<1>1. \E j \in Server : Backs(j, i, t) /\ Backs(j, k, t) BY Majorities DEF HasWon
<1> QED BY <1>1 DEF VotesInv, Backs

LEMMA WinnerStaysUnique == VotesInv' => OneWinner' BY WinnerIsUnique, PTL

LEMMA MajorityGrows ==
    ASSUME NEW S, NEW T, IsMajority(S, InitVoters), \A j \in Server : j \in S => j \in T
    PROVE IsMajority(T, InitVoters)
<1>1. S \cap InitVoters \subseteq T OBVIOUS
<1> QED BY <1>1, Majorities

LEMMA NewLeader ==
    ASSUME NEW i \in Server, InStep(i), BecomeLeader(i)
    PROVE HasWon(i, currentTerm[i]) /\ \A k \in Server : ~ HasLed(k, currentTerm[i])
<1>1. state[i] = "Candidate" /\ IsMajority(votesGranted[i], InitVoters)
  BY DEF FixedVoters, BecomeLeader
<1>2. \A j \in votesGranted[i] : Backs(j, i, currentTerm[i])
  BY <1>1 DEF CandidatesInv, VotesInv, Backs, Pledged, ServersOK
<1>3. HasWon(i, currentTerm[i]) BY <1>1, <1>2, MajorityGrows DEF HasWon
<1> QED BY <1>1, <1>3, WinnerIsUnique DEF OneWinner, HasLed, ServersOK

\* The entries that a leader may append in one step.
Batches(t) == {es \in {<<>>} \cup {<<e>> : e \in Written} : \A n \in DOMAIN es : es[n].term = t}

LEMMA WriteEffect ==
    ASSUME NEW i \in Server, InStep(i), Writes(i)
    PROVE /\ currentTerm[i] \in 1 .. MaxTerm /\ state'[i] = "Leader" /\ UNCHANGED currentTerm
          /\ state[i] = "Leader" \/ BecomeLeader(i)
          /\ \E es \in Batches(currentTerm[i]) :
              /\ es \in Logs /\ Wholes' = [Wholes EXCEPT ![i] = Wholes[i] \o es]
              /\ Len(Wholes[i]) + Len(es) <= MaxIndex + currentTerm[i]
              /\ state[i] = "Leader" => Len(es) = 1
<1> DEFINE t == currentTerm[i]
<1>1. t \in 1 .. MaxTerm /\ state'[i] = "Leader" /\ UNCHANGED currentTerm
      /\ (state[i] = "Leader" \/ BecomeLeader(i))
  BY DEF Writes, BecomeLeader, ClientRequest, ServersOK, CandidatesInv, LeadersInv, HasLed
<1>2. Len(Wholes[i]) + 1 <= MaxIndex + t
  BY <1>1 DEF Writes, BecomeLeader, ClientRequest, LengthsInv, WholeLogs
<1>3. \/ \E e \in Written : e.term = t /\ Wholes' = [Wholes EXCEPT ![i] = Append(Wholes[i], e)]
      \/ state[i] # "Leader" /\ Wholes' = [Wholes EXCEPT ![i] = Wholes[i]]
  BY DEF Writes, Grows
<1>4. ASSUME NEW e \in Written, e.term = t
      PROVE <<e>> \in Batches(t) /\ <<e>> \in Logs /\ Len(<<e>>) = 1
            /\ Append(Wholes[i], e) = Wholes[i] \o <<e>>
  BY <1>4 DEF Batches, WholeLogs, Logs
<1>5. <<>> \in Batches(t) /\ <<>> \in Logs /\ Wholes[i] = Wholes[i] \o <<>>
  BY DEF Batches, WholeLogs, Logs
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5

LEMMA LeadersNext ==
    ASSUME NEW i \in Server, InStep(i)
    PROVE LeadersInv' /\ \A k \in Server, t \in Terms : HasLed(k, t) => HasLed(k, t)'
<1>1. ASSUME NEW k \in Server, NEW t \in Terms, HasWon(k, t) PROVE HasWon(k, t)'
  <2>1. \A j \in Server : Backs(j, k, t) => Backs(j, k, t)' BY VotesNext
  <2> QED BY <1>1, <2>1, MajorityGrows DEF HasWon
<1>2. ServersOK' /\ TermEffect(i) /\ RoleEffect(i) BY ServersNext
<1>3. Writes(i) => HasWon(i, currentTerm[i]) /\ currentTerm[i] > 0
  BY WriteEffect, NewLeader DEF LeadersInv, HasLed
<1> QED BY <1>1, <1>2, <1>3 DEF LeadersInv, HasLed, TermEffect, RoleEffect, ServersOK

LEMMA TakenIs ==
    ASSUME NEW r \in Logs, NEW s \in Logs, NEW prev \in Nat, NEW last \in Nat,
           MayTake(r, s, prev, last), NEW x, x = Taken(r, s, prev, last)
    PROVE x \in Logs /\ (x = s \/ Len(x) <= Len(r))
  BY DEF MayTake, Taken, Logs

LEMMA LogsNext ==
    ASSUME NEW i \in Server, InStep(i)
    PROVE LogsOK' /\ LengthsInv' /\ (Writes(i) => SameUpTo(Wholes[i], Wholes'[i], Len(Wholes[i])))
<1> DEFINE Replaced == \E r \in Logs :
        Wholes' = [Wholes EXCEPT ![i] = r] /\ Len(r) <= MaxIndex + currentTerm[i]
<1>1. ServersOK' /\ TermEffect(i) /\ RoleEffect(i) /\ LogEffect(i) BY ServersNext
<1>2. ASSUME Writes(i) PROVE Replaced /\ SameUpTo(Wholes[i], Wholes'[i], Len(Wholes[i]))
  <2>1. PICK es \in Logs :
            Wholes' = [Wholes EXCEPT ![i] = Wholes[i] \o es]
            /\ Len(Wholes[i]) + Len(es) <= MaxIndex + currentTerm[i]
    BY <1>2, WriteEffect
  <2> QED BY <2>1 DEF LogsOK, Logs, SameUpTo
<1>3. ASSUME NEW j \in Server, NEW prev \in Nat, NEW last \in Nat, Accepts(i, j, prev, last)
      PROVE Replaced
  <2>1. PICK r \in Logs : /\ MayTake(r, Wholes[i], prev, last) /\ Len(r) <= MaxIndex + currentTerm[i]
                          /\ Wholes' = [Wholes EXCEPT ![i] = Taken(r, Wholes[i], prev, last)]
    BY <1>3 DEF Accepts, WrittenInv
  <2>2. PICK x \in Logs : x = Taken(r, Wholes[i], prev, last) /\ (x = Wholes[i] \/ Len(x) <= Len(r))
    BY <2>1, TakenIs DEF WholeLogs
  <2> QED BY <2>1, <2>2 DEF LengthsInv, Logs
<1>4. UNCHANGED Wholes \/ Replaced BY <1>1, <1>2, <1>3 DEF LogEffect, Follows
<1>5. /\ LogsOK'
      /\ \A k \in Server : Wholes'[k] = Wholes[k] \/ Len(Wholes'[k]) <= MaxIndex + currentTerm[k]
  BY <1>4 DEF LogsOK
<1>6. LengthsInv'
  <2>1. \A k \in Server : Len(Wholes'[k]) \in Nat BY <1>5 DEF LogsOK, Logs
  <2>2. \A k \in Server : currentTerm'[k] \in Nat /\ currentTerm[k] <= currentTerm'[k]
    BY <1>1 DEF TermEffect, ServersOK
  <2>3. \A k \in Server : state'[k] = "Candidate" => Len(Wholes'[k]) < MaxIndex + currentTerm'[k]
    BY <1>1, <2>2 DEF LengthsInv, RoleEffect
  <2>4. \A k \in Server : Len(Wholes'[k]) <= MaxIndex + currentTerm[k] BY <1>5 DEF LengthsInv
  <2> QED BY <2>1, <2>2, <2>3, <2>4 DEF LengthsInv
<1> QED BY <1>2, <1>5, <1>6

LEMMA WrittenNext ==
    ASSUME NEW i \in Server, InStep(i)
    PROVE /\ WrittenInv'
          /\ written' = IF Writes(i) THEN [written EXCEPT ![currentTerm[i]] = Wholes'[i]] ELSE written
<1>1. ServersOK' /\ RoleEffect(i) /\ LeadersInv' /\ OneWinner' /\ LogsOK' /\ LengthsInv'
  BY ServersNext, LeadersNext, VotesNext, WinnerStaysUnique, LogsNext
<1>2. ASSUME NEW k \in Server, state'[k] = "Leader" PROVE written'[currentTerm'[k]] = Wholes'[k]
  <2>1. PICK t \in 1 .. MaxTerm : t = currentTerm'[k]
    BY <1>1, <1>2 DEF LeadersInv, HasLed, ServersOK
  <2>2. Leading(t)' = {k} BY <1>1, <1>2, <2>1 DEF Leading, LeadersInv, HasLed, OneWinner
  <2>3. Led(t)' = Wholes'[k] BY <2>2 DEF Led, Wholes
  <2> QED BY <1>2, <2>1, <2>2, <2>3 DEF Remembers, WrittenInv
<1>3. \A t \in 1 .. MaxTerm :
          written'[t] = written[t] \/ \E k \in Server : state'[k] = "Leader" /\ currentTerm'[k] = t
  BY DEF Remembers, Leading
<1>4. written' = [t \in 1 .. MaxTerm |-> written'[t]] BY DEF Remembers, WrittenInv
<1>5. Writes(i) => state'[i] = "Leader" /\ UNCHANGED currentTerm BY WriteEffect
<1>6. \A t \in 1 .. MaxTerm :
          written'[t] = IF Writes(i) /\ t = currentTerm[i] THEN Wholes'[i] ELSE written[t]
  BY <1>1, <1>2, <1>3, <1>5 DEF RoleEffect, WrittenInv
<1>7. WrittenInv' BY <1>1, <1>2, <1>4, <1>5, <1>6 DEF WrittenInv, LogsOK, LengthsInv
<1>8. Writes(i) => written' = [written EXCEPT ![currentTerm[i]] = Wholes'[i]]
  BY <1>6, <1>7 DEF WrittenInv
<1>9. ~ Writes(i) => written' = written BY <1>6, <1>7 DEF WrittenInv
<1> QED BY <1>7, <1>8, <1>9

LEMMA MessagesNext == ASSUME NEW i \in Server, InStep(i) PROVE MessagesInv'
<1>1. ASSUME NEW m, MessageOK(m) PROVE MessageOK(m)'
  <2>1. AsksFor(m, m.candidateId) => AsksFor(m, m.candidateId)'
    BY ServersNext DEF AsksFor, TermEffect, RoleEffect, ServersOK
  <2>2. ASSUME NEW k \in Server, NEW t \in 1 .. MaxTerm, HasLed(k, t)
        PROVE /\ HasLed(k, t)' /\ Len(written'[t]) \in Nat /\ Len(written[t]) <= Len(written'[t])
              /\ IsCutFrom(m, written[t]) => IsCutFrom(m, written'[t])
    <3>1. Writes(i) /\ t = currentTerm[i] => state[i] = "Leader" BY <2>2, WriteEffect, NewLeader
    <3>2. written'[t] = written[t] \/ SameUpTo(written[t], written'[t], Len(written[t]))
      BY <3>1, WrittenNext, LogsNext DEF WrittenInv
    <3>3. HasLed(k, t)' /\ Len(written'[t]) \in Nat
      BY <2>2, LeadersNext, WrittenNext DEF WrittenInv, Logs
    <3> QED BY <3>2, <3>3 DEF IsCutFrom, SameUpTo, TermIn, Logs
  <2> QED BY <1>1, <2>1, <2>2 DEF MessageOK
<1> SUFFICES ASSUME NEW m \in msgs', m \notin msgs PROVE MessageOK(m) \/ MessageOK(m)'
  BY <1>1 DEF MessagesInv
<1>2. CASE SendsNoise BY <1>2 DEF SendsNoise, IsNoise, MessageOK
<1>3. ASSUME Stands(i) PROVE MessageOK(m)'
  <2>1. PICK j : j # i /\ m = VoteRequest("RequestVoteRequest", i, j) BY <1>3 DEF Stands, StartElection
  <2>2. currentTerm'[i] = currentTerm[i] + 1 /\ UNCHANGED Wholes
    BY <1>3 DEF Stands, StartElection, ServersOK
  <2>3. m.type = "RequestVoteRequest" /\ AsksFor(m, m.candidateId)'
    BY <2>1, <2>2 DEF VoteRequest, AsksFor, WholeLogs
  <2> QED BY <2>3 DEF MessageOK, IsWellFormed
<1>4. ASSUME NEW j \in Server, NEW n \in msgs, Grants(i, j, n) PROVE MessageOK(m)
  <2>1. m.type = "RequestVoteResponse" BY <1>4 DEF Grants, VoteResponse
  <2> QED BY <2>1 DEF MessageOK, IsWellFormed
<1>5. Follows(i) => MessageOK(m) BY DEF Follows, Accepts, SendsAck, MayTake, MessageOK, IsWellFormed
<1> QED BY <1>2, <1>3, <1>4, <1>5, MessageEffect DEF SendsRequest

LEMMA ProgressNext == ASSUME NEW i \in Server, InStep(i) PROVE ProgressInv'
<1> DEFINE Goal == /\ nextIndex' \in [Server -> [Server -> Nat]]
                   /\ matchIndex' \in [Server -> [Server -> Nat]]
                   /\ \A k, j \in Server :
                       state[k] = "Leader" \/ (k = i /\ BecomeLeader(i)) =>
                           Fits(k, j, nextIndex'[k][j], matchIndex'[k][j])
<1>1. SUFFICES Goal
  <2>1. \A j, k, t, n : Acked(j, k, t, n) => Acked(j, k, t, n)' BY MessageEffect DEF Acked
  <2>2. \A k \in Server : state'[k] = "Leader" =>
            /\ currentTerm'[k] = currentTerm[k] /\ Len(Wholes[k]) <= Len(Wholes'[k])
            /\ state[k] = "Leader" \/ (k = i /\ BecomeLeader(i))
    BY ServersNext, LogsNext DEF RoleEffect, SameUpTo, Writes, ClientRequest
  <2>3. \A k \in Server : Len(Wholes'[k]) \in Nat BY LogsNext DEF LogsOK, Logs
  <2> QED BY <1>1, <2>1, <2>2, <2>3 DEF ProgressInv, Fits
<1>2. \A j : Fits(i, j, 1, 0) /\ Fits(i, j, LastIndex(i) + 1, 0) /\ LastIndex(i) + 1 \in Nat
  BY DEF WholeLogs, Acked, Fits
<1>3. /\ nextIndex \in [Server -> [Server -> Nat]] /\ matchIndex \in [Server -> [Server -> Nat]]
      /\ \A k, j \in Server : state[k] = "Leader" => Fits(k, j, nextIndex[k][j], matchIndex[k][j])
  BY DEF ProgressInv, Fits
<1> HIDE DEF InStep
<1>4. CASE BecomeLeader(i)
  <2> DEFINE next == [j \in Server |-> LastIndex(i) + 1]  match == [j \in Server |-> 0]
  <2>1. nextIndex' = [nextIndex EXCEPT ![i] = next]
        /\ matchIndex' = [matchIndex EXCEPT ![i] = match]
    BY <1>4, Zenon DEF BecomeLeader
  <2>2. next \in [Server -> Nat] /\ match \in [Server -> Nat] BY <1>2, Zenon
  <2>3. \A j \in Server : Fits(i, j, next[j], match[j]) BY <1>2
  <2> HIDE DEF next, match
  <2> QED BY <1>3, <2>1, <2>2, <2>3
<1>5. CASE ~ BecomeLeader(i) /\ (UNCHANGED progressVars \/ StopLeading(i))
  BY <1>2, <1>3, <1>5 DEF StopLeading
<1>6. ASSUME state[i] = "Leader", NEW j \in Server, NEW next, NEW match, Tracks(i, j, next, match)
      PROVE Goal
  <2>1. next \in Nat /\ match \in Nat /\ Fits(i, j, next, match) BY <1>6 DEF Tracks, Fits, InStep
  <2> DEFINE Updates(f, g, x) ==
          /\ g \in [Server -> [Server -> Nat]]
          /\ \A a, b \in Server : g[a][b] = IF a = i /\ b = j THEN x ELSE f[a][b]
  <2>2. ASSUME NEW f \in [Server -> [Server -> Nat]], NEW x \in Nat
        PROVE Updates(f, [f EXCEPT ![i][j] = x], x) /\ Updates(f, f, f[i][j])
    OBVIOUS
  <2>3. Updates(nextIndex, nextIndex', next) /\ Updates(matchIndex, matchIndex', match)
    <3> HIDE DEF Updates
    <3> QED BY <1>3, <1>6, <2>1, <2>2 DEF Tracks
  <2> QED BY <1>3, <1>6, <2>1, <2>3
<1> HIDE DEF Goal
<1> QED BY <1>4, <1>5, <1>6, ServersNext DEF LogEffect, Leads

LEMMA MaxIs ==
    ASSUME NEW S, S # {}, NEW bound \in Nat, \A y \in S : y \in 0 .. bound
    PROVE Max(S) \in S /\ \A y \in S : Max(S) >= y
<1>1. S \in SUBSET Nat OBVIOUS
<1>2. \E x \in S : \A y \in S : x >= y BY <1>1, HasGreatest
<1> QED BY <1>2 DEF Max

LEMMA InvNext == ASSUME NEW i \in Server, InStep(i) PROVE Inv'
<1>1. CommittedOK' BY ServersNext DEF LogEffect, CommittedOK
<1> QED
  BY <1>1, ServersNext, VotesNext, LeadersNext, LogsNext, WrittenNext, MessagesNext, ProgressNext

LEMMA InvInit == ASSUME HistoryInit PROVE Inv /\ Wholes = [i \in Server |-> <<>>]
<1>1. ASSUME NEW i \in Server PROVE Whole(i) = <<>>
  <2>1. Base(i) = 0 /\ log[i] = <<>> BY DEF HistoryInit, Init, Base, NoSnapshot, Snapshot
  <2>2. [n \in 1 .. Base(i) |-> committed[n].entry] = <<>> BY <2>1
  <2> QED BY <2>1, <2>2 DEF Whole
<1>2. Wholes = [i \in Server |-> <<>>] BY <1>1 DEF Wholes
<1> QED
  BY <1>2 DEF HistoryInit, Init, ServersOK, LogsOK, VotesInv, CandidatesInv, LeadersInv, LengthsInv,
              WrittenInv, ProgressInv, MessagesInv, CommittedOK, Granted, Logs

-----------------------------------------------------------------------------
\* Every step is a step of RaftLog

\* The mapping of RaftHistory.tla, with a name for each part.
Roles == [i \in Server |-> IF state[i] = "PreCandidate" THEN "Follower" ELSE state[i]]
Voted == [i \in Server |-> votedFor[i] # Nil]
Ballots == [i \in Server |-> IF state[i] = "Candidate" THEN VotesFor(i) ELSE {}]
Row(i) == [j \in Server |-> IF state[i] = "Leader" THEN HeldBy(j, i) ELSE 0]
Held == [i \in Server |-> Row(i)]

L == INSTANCE RaftLog WITH
    Quorum <- Quorums, Entry <- Written, MaxIndex <- MaxIndex + MaxTerm + MaxConfigs,
    state <- Roles,
    voted <- Voted, votes <- Ballots, log <- Wholes, held <- Held, committed <- EntriesOf(committed)

Refines == [L!Next]_L!vars

VotesAre == \A i \in Server : VotesFor(i) = {j \in Server : j = i \/ Granted(j, i, currentTerm[i])}
HeldIs ==
    \A i, j \in Server :
        /\ HeldBy(j, i) \in Nat /\ Acked(j, i, currentTerm[i], HeldBy(j, i))
        /\ \A n \in Nat : Acked(j, i, currentTerm[i], n) => n <= HeldBy(j, i)
RowsAre == \A i \in Server : state[i] # "Leader" => Row(i) = L!Nothing
Mapped == VotesAre /\ HeldIs /\ RowsAre

LEMMA MappingIs == Inv => Mapped
<1> HAVE Inv
<1>1. VotesAre /\ RowsAre BY DEF VotesAre, VotesFor, Granted, RowsAre, Row, L!Nothing
<1>2. HeldIs
  <2> USE DEF HeldIs
  <2> TAKE i, j \in Server
  <2> DEFINE S == {0} \cup {m.matchIndex : m \in {r \in msgs :
                      /\ r.type \in {"AppendEntriesResponse", "InstallSnapshotResponse"}
                      /\ r.to = i /\ r.from = j /\ r.term = currentTerm[i]
                      /\ r.type = "AppendEntriesResponse" => r.success}}
  <2>1. HeldBy(j, i) = Max(S) BY Zenon DEF HeldBy
  <2>2. \A n : n \in S <=> Acked(j, i, currentTerm[i], n)
    BY DEF Acked
  <2> HIDE DEF S
  <2>3. 0 \in S /\ MaxIndex + MaxTerm \in Nat /\ \A n \in S : n \in 0 .. MaxIndex + MaxTerm
    BY <2>2 DEF Acked, MessagesInv, MessageOK, WrittenInv, Logs
  <2> QED BY <2>1, <2>2, <2>3, MaxIs
<1> QED BY <1>1, <1>2 DEF Mapped

InMappedStep(i) == InStep(i) /\ Mapped /\ Mapped'

USE DEF InMappedStep, Mapped

\* In RaftLog, server i gets this role and these votes, and counts no entries. Nobody else changes.
Becomes(i, role, votes) ==
    /\ Roles' = [Roles EXCEPT ![i] = role] /\ Ballots' = [Ballots EXCEPT ![i] = votes]
    /\ Held' = [Held EXCEPT ![i] = L!Nothing] /\ (state[i] # "Leader" => UNCHANGED Held)

LEMMA OthersStay ==
    ASSUME Mapped, Mapped', NEW k \in Server, currentTerm'[k] = currentTerm[k], state'[k] = state[k]
    PROVE (SameGrants => VotesFor(k)' = VotesFor(k)) /\ (SameAcks => Row(k)' = Row(k))
<1>1. SameGrants => VotesFor(k)' = VotesFor(k) BY Zenon DEF SameGrants, VotesAre
<1>2. SameAcks => \A j \in Server : HeldBy(j, k)' = HeldBy(j, k) BY DEF SameAcks, HeldIs
<1> QED BY <1>1, <1>2 DEF Row

LEMMA RoleChanges ==
    ASSUME NEW i \in Server, InMappedStep(i), SameGrants, SameAcks, NEW s,
           state' = [state EXCEPT ![i] = s],
           \A k \in Server \ {i} :
               currentTerm'[k] = currentTerm[k], s = "Leader" => Row(i)' = L!Nothing
    PROVE Becomes(i, IF s = "PreCandidate" THEN "Follower" ELSE s, IF s = "Candidate" THEN VotesFor(i)' ELSE {})
<1>1. state'[i] = s /\ \A k \in Server :
          k # i => state'[k] = state[k] /\ VotesFor(k)' = VotesFor(k) /\ Row(k)' = Row(k)
  BY OthersStay DEF ServersOK
<1> QED BY <1>1 DEF Becomes, Roles, Ballots, Held, RowsAre

LEMMA Unchanged ==
    ASSUME NEW i \in Server, InMappedStep(i)
    PROVE /\ UNCHANGED msgs => SameGrants /\ SameAcks
          /\ UNCHANGED votedFor => UNCHANGED Voted
          /\ UNCHANGED <<currentTerm, state>> =>
              UNCHANGED Roles /\ (SameGrants => UNCHANGED Ballots) /\ (SameAcks => UNCHANGED Held)
          /\ state'[i] # "Leader" \/ UNCHANGED <<state, Wholes>> => UNCHANGED written
          /\ Roles[i] = IF state[i] = "PreCandidate" THEN "Follower" ELSE state[i]
<1>1. UNCHANGED msgs => SameGrants /\ SameAcks BY MessageEffect DEF SendsNoise
<1>2. Writes(i) => state'[i] = "Leader" BY WriteEffect
<1>3. state'[i] # "Leader" \/ UNCHANGED <<state, Wholes>> => UNCHANGED written
  BY <1>2, WrittenNext DEF WrittenInv
<1> QED BY <1>1, <1>3, OthersStay DEF Voted, Roles, Ballots, Held

LEMMA StutterRefines ==
    ASSUME NEW i \in Server, InMappedStep(i), SameGrants, SameAcks,
           UNCHANGED <<currentTerm, votedFor, Wholes, state, committed>>
    PROVE Refines
  BY Unchanged DEF Refines, L!vars

LEMMA QuietRefines == ASSUME NEW i \in Server, InMappedStep(i), Quiet(i) PROVE Refines
<1>1. SameGrants /\ SameAcks /\ UNCHANGED <<currentTerm, votedFor, Wholes, committed>>
  BY MessageEffect DEF Quiet
<1>2. CASE state' # state
  <2>1. PICK s \in {"Follower", "PreCandidate"} : state' = [state EXCEPT ![i] = s] BY <1>2 DEF Quiet
  <2>2. Becomes(i, "Follower", {}) BY <1>1, <2>1, RoleChanges
  <2>3. UNCHANGED <<Voted, written>> BY <1>1, <2>1, Unchanged DEF ServersOK
  <2>4. Roles[i] = "Follower" => UNCHANGED <<Roles, Ballots, Held>>
    BY <2>2 DEF Becomes, Roles, Ballots
  <2> QED BY <1>1, <2>2, <2>3, <2>4 DEF Refines, L!Next, L!StepDown, L!vars, Becomes
<1> QED BY <1>1, <1>2, StutterRefines

LEMMA StandRefines == ASSUME NEW i \in Server, InMappedStep(i), Stands(i) PROVE L!StartElection(i)
<1>1. SameGrants /\ SameAcks BY MessageEffect
<1> USE DEF Stands, StartElection, MayStand, ServersOK
<1>2. VotesFor(i)' = {i} BY <1>1 DEF VotesAre, SameGrants, VotesInv
<1>3. Becomes(i, "Candidate", {i}) BY <1>1, <1>2, RoleChanges
<1>4. Voted' = [Voted EXCEPT ![i] = TRUE] BY DEF Voted
<1> QED BY <1>3, <1>4, Unchanged DEF L!StartElection, Becomes

LEMMA TermRefines ==
    ASSUME NEW i \in Server, InMappedStep(i), NEW t, Adopts(i, t) PROVE L!UpdateTerm(i, t)
<1> USE Unchanged DEF Adopts, UpdateTerm, ServersOK
<1>1. Becomes(i, "Follower", {}) BY RoleChanges
<1>2. Voted' = [Voted EXCEPT ![i] = FALSE] BY DEF Voted
<1> QED BY <1>1, <1>2 DEF L!UpdateTerm, Becomes

LEMMA GrantRefines ==
    ASSUME NEW i \in Server, InMappedStep(i), NEW j \in Server, NEW m, Grants(i, j, m) PROVE Refines
<1>1. SameAcks /\ \A a, b, t :
          Granted(a, b, t)' <=> Granted(a, b, t) \/ (a = i /\ b = j /\ t = currentTerm[i])
  BY GrantEffect
<1> USE DEF Grants
<1>2. CASE votedFor[i] = j
  <2>1. SameGrants /\ UNCHANGED votedFor BY <1>1, <1>2 DEF SameGrants, VotesInv, AsksFor, ServersOK
  <2> QED BY <1>1, <2>1, StutterRefines
<1>3. CASE votedFor[i] = Nil
  <2> DEFINE Counts == Roles[j] = "Candidate" /\ currentTerm[j] = currentTerm[i]
  <2>1. currentTerm[i] > 0 /\ ~ Voted[i] /\ Voted' = [Voted EXCEPT ![i] = TRUE]
    BY <1>3 DEF Voted, ServersOK, AsksFor
  <2>2. ASSUME NEW k \in Server
        PROVE VotesFor(k)' = IF k = j
              /\ currentTerm[j] = currentTerm[i] THEN VotesFor(k) \cup {i} ELSE VotesFor(k)
    <3>1. \A a : a \in VotesFor(k)' <=> a \in VotesFor(k)
          \/ (a = i /\ k = j /\ currentTerm[j] = currentTerm[i])
      BY <1>1 DEF VotesAre
    <3> QED BY ONLY <3>1, Zenon
  <2>3. IF Counts THEN Ballots' = [Ballots EXCEPT ![j] = @ \cup {i}] ELSE UNCHANGED Ballots
    BY <2>2 DEF Ballots, Roles
  <2>4. Counts => L!UpToDate(Wholes[j], Wholes[i])
    BY DEF Roles, AsksFor, UpToDate, WholeLogs, TermIn, L!UpToDate, L!LastTerm, L!TermAt
  <2>5. L!Vote(i, j) BY <1>1, <2>1, <2>3, <2>4, Unchanged DEF L!Vote
  <2> QED BY <2>5 DEF Refines, L!Next
<1> QED BY <1>2, <1>3

LEMMA MajorityIsQuorum ==
    ASSUME NEW S, IsMajority(S, InitVoters) PROVE S \cap InitVoters \in Quorums
<1>1. InitVoters \in VotersBeforeAndAfter BY DEF VotersBeforeAndAfter
<1> DEFINE Of(V) == {Q \in SUBSET V : 2 * Cardinality(Q) > Cardinality(V)}
<1>2. S \cap InitVoters \in Of(InitVoters) BY DEF IsMajority
<1>3. Quorums = UNION {Of(V) : V \in VotersBeforeAndAfter} BY Zenon DEF Quorums
<1> HIDE DEF Of
<1> QED BY <1>1, <1>2, <1>3

LEMMA WriteRefines == ASSUME NEW i \in Server, InMappedStep(i), Writes(i) PROVE Refines
<1>1. PICK es \in Batches(currentTerm[i]) :
          /\ Wholes' = [Wholes EXCEPT ![i] = Wholes[i] \o es]
          /\ Len(Wholes[i]) + Len(es) <= MaxIndex + MaxTerm
          /\ state[i] = "Leader" => Len(es) = 1
  BY WriteEffect DEF Logs
<1>2. L!Write(i, es) BY <1>1, WrittenNext DEF L!Write, Batches, LogsOK
<1>3. CASE BecomeLeader(i)
  <2>1. SameGrants /\ SameAcks /\ UNCHANGED <<currentTerm, Voted, committed>>
    BY <1>3, Unchanged DEF BecomeLeader
  <2>2. \A j, n : Acked(j, i, currentTerm[i], n) => n = 0
    BY <1>3, NewLeader DEF Acked, MessagesInv, MessageOK
  <2>3. Row(i)' = L!Nothing BY <2>1, <2>2 DEF Row, L!Nothing, HeldIs, SameAcks
  <2>4. Becomes(i, "Leader", {}) BY <1>3, <2>1, <2>3, RoleChanges DEF BecomeLeader
  <2>5. state[i] = "Candidate" /\ votesGranted[i] \cap InitVoters \in Quorums
    BY <1>3, MajorityIsQuorum DEF BecomeLeader, FixedVoters
  <2>6. votesGranted[i] \cap InitVoters \subseteq Ballots[i]
    BY <2>5 DEF Ballots, VotesAre, CandidatesInv
  <2>7. L!BecomeLeader(i, es) BY <1>2, <2>1, <2>4, <2>5, <2>6, Unchanged DEF L!BecomeLeader, Becomes
  <2> QED BY <2>7 DEF Refines, L!Next, Batches
<1>4. CASE state[i] = "Leader" /\ UNCHANGED <<currentTerm, votedFor, state, msgs, committed>>
  <2>1. PICK e \in Written : es = <<e>> BY <1>1, <1>4 DEF Batches
  <2>2. L!ClientRequest(i, e) BY <1>2, <1>4, <2>1, Unchanged DEF L!ClientRequest
  <2> QED BY <2>2 DEF Refines, L!Next
<1> QED BY <1>3, <1>4 DEF Writes, ClientRequest

LEMMA AcceptRefines ==
    ASSUME NEW i \in Server, InMappedStep(i), NEW j \in Server, NEW prev \in Nat, NEW last \in Nat,
           Accepts(i, j, prev, last)
    PROVE Refines /\ L!AppendEntries(i, prev, last)
<1> DEFINE t == currentTerm[i]  r == written[t]
<1>1. /\ t \in 1 .. MaxTerm /\ Len(r) <= MaxIndex + MaxTerm
      /\ UNCHANGED <<currentTerm, votedFor, committed>>
      /\ \A k \in Server : state'[k] = IF k = i THEN "Follower" ELSE state[k]
  BY DEF Accepts, WrittenInv, ServersOK
<1>2. prev <= last /\ last <= Len(r) BY DEF Accepts, MayTake
<1>3. state[i] # "Leader" /\ \A k \in Server : state[k] = "Leader" /\ currentTerm[k] = t => k = j
  BY WinnerIsUnique DEF Accepts, OneWinner, LeadersInv, HasLed
<1>4. L!LogOk(r, Wholes[i], prev) BY DEF L!LogOk, Accepts, MayTake, TermIn, L!TermAt
<1>5. Wholes' = [Wholes EXCEPT ![i] = Taken(r, Wholes[i], prev, last)] BY DEF Accepts
<1>6. Taken(r, Wholes[i], prev, last) =
          IF last > Len(Wholes[i]) \/ L!Conflict(r, Wholes[i], prev, last)
          THEN L!First(Wholes[i], prev) \o SubSeq(r, prev + 1, last)
          ELSE Wholes[i]
  BY Zenon DEF Taken, Differs, L!Conflict, L!First
<1>7. SameGrants /\ \A a, b, u, n :
          Acked(a, b, u, n)' <=> Acked(a, b, u, n) \/ (a = i /\ b = j /\ u = t /\ n = last)
  BY <1>2, AckEffect
<1>8. Roles' = [Roles EXCEPT ![i] = "Follower"] /\ Ballots' = [Ballots EXCEPT ![i] = {}]
  BY <1>1, <1>7, OthersStay DEF Roles, Ballots
<1>9. Held' = [k \in Server |->
                  IF Roles[k] = "Leader"
                  /\ currentTerm[k] = t THEN [Held[k] EXCEPT ![i] = L!Max2(@, last)] ELSE Held[k]]
  <2>1. ASSUME NEW k \in Server, NEW a \in Server
        PROVE HeldBy(a, k)' = IF a = i /\ k = j
              /\ currentTerm[k] = t THEN L!Max2(HeldBy(a, k), last) ELSE HeldBy(a, k)
    BY <1>1, <1>7 DEF HeldIs, L!Max2
  <2>2. ASSUME NEW k \in Server
        PROVE IF state[k] = "Leader" /\ currentTerm[k] = t
              THEN Row(k)' = [Row(k) EXCEPT ![i] = L!Max2(@, last)]
              ELSE Row(k)' = Row(k)
    BY <1>1, <1>3, <2>1 DEF Row
  <2> QED BY <2>2 DEF Held, Roles
<1>10. L!AppendEntries(i, prev, last)
  BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>8, <1>9, Unchanged DEF L!AppendEntries
<1> QED BY <1>1, <1>2, <1>10 DEF Refines, L!Next

LEMMA QuorumHolds ==
    ASSUME Inv, Mapped, NEW i \in Server, NEW n \in Nat, MayAdvance(i, n)
    PROVE Roles[i] = "Leader" /\ \E Q \in Quorums : Q \subseteq L!Holders(i, n)
<1>1. state[i] = "Leader" /\ Agree(i, n) \cap InitVoters \in Quorums
  BY MajorityIsQuorum DEF MayAdvance
<1>2. \A j \in Server : matchIndex[i][j] \in Nat /\ Acked(j, i, currentTerm[i], matchIndex[i][j])
  BY <1>1, Zenon DEF ProgressInv
<1>3. \A j \in Server : matchIndex[i][j] >= n => HeldBy(j, i) >= n BY <1>2 DEF HeldIs
<1>4. Agree(i, n) \cap InitVoters \subseteq L!Holders(i, n)
  BY <1>1, <1>3 DEF Agree, L!Holders, Held, Row
<1> QED BY <1>1, <1>4 DEF Roles

LEMMA CommitRefines ==
    ASSUME NEW i \in Server, InMappedStep(i), NEW n \in Nat, Advances(i, n)
    PROVE Refines /\ n > 0 /\ L!Commit(i, n)
<1>1. UNCHANGED <<currentTerm, Roles, Voted, Ballots, Wholes, written, Held>>
  BY Unchanged DEF Advances
<1>2. n \in 1 .. Len(Wholes[i]) /\ Wholes[i][n].term = currentTerm[i] BY DEF Advances, MayAdvance
<1>3. L!Commit(i, n) BY <1>1, <1>2, QuorumHolds DEF Advances, Overwritten, L!Commit, L!First
<1> QED BY <1>2, <1>3 DEF Refines, L!Next, LengthsInv, ServersOK

LEMMA StepRefines == ASSUME NEW i \in Server, InMappedStep(i) PROVE Refines
<1>1. CASE Leads(i) \/ \E j \in Server : Tallies(i, j)
  <2>1. /\ UNCHANGED <<currentTerm, votedFor, Wholes, state, committed>>
        /\ UNCHANGED msgs \/ SendsRequest(i)
    BY <1>1 DEF Leads, Tallies, HandleRequestVoteResponse
  <2> QED BY <2>1, MessageEffect, Unchanged, StutterRefines
<1>2. CASE Stands(i) \/ \E t \in 1 .. MaxTerm : Adopts(i, t)
  BY <1>2, StandRefines, TermRefines DEF Refines, L!Next
<1> QED
  BY <1>1, <1>2, QuietRefines, GrantRefines, WriteRefines, AcceptRefines, CommitRefines
  DEF CoreStep, Follows

\* tlapm sees that two instances have the same definitions only when it expands them.
LEMMA SameSpecification == (L!Init => RaftLog!Init) /\ (Refines => [RaftLog!Next]_RaftLog!vars)
  BY Zenon DEF Refines, Roles, Voted, Ballots, Wholes, Row, Held, EntriesOf,
      L!Init, L!Next, L!vars, L!UpdateTerm, L!StartElection, L!Vote, L!Write, L!BecomeLeader,
      L!ClientRequest, L!AppendEntries, L!Commit, L!StepDown, L!Max2, L!First, L!TermAt, L!LastTerm,
      L!UpToDate, L!Nothing, L!LogOk, L!Conflict, L!Holders,
      RaftLog!Init, RaftLog!Next, RaftLog!vars, RaftLog!UpdateTerm, RaftLog!StartElection,
      RaftLog!Vote, RaftLog!Write, RaftLog!BecomeLeader, RaftLog!ClientRequest,
      RaftLog!AppendEntries, RaftLog!Commit, RaftLog!StepDown, RaftLog!Max2, RaftLog!First,
      RaftLog!TermAt, RaftLog!LastTerm, RaftLog!UpToDate, RaftLog!Nothing, RaftLog!LogOk,
      RaftLog!Conflict, RaftLog!Holders

LEMMA InitRefines == HistoryInit /\ Mapped => L!Init
  BY InvInit DEF HistoryInit, Init, L!Init, Roles, Voted, Ballots, Held, RowsAre, EntriesOf
=============================================================================
