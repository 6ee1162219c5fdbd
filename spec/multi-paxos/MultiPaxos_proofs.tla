--------------------------- MODULE MultiPaxos_proofs ---------------------------
(***************************************************************************)
(* MultiPaxos.tla is safe, with all its actions, for any finite set of     *)
(* replicas and any number of ballots and slots.  docs/proofs.md says how  *)
(* to check it.                                                            *)
(*                                                                         *)
(* The idea is the same as in Paxos_proofs, for each slot: once v is       *)
(* proposed, no other value can still be chosen at a lower ballot.  A      *)
(* leader's log contains every value that can, so the leader may propose   *)
(* any entry of its log, and any value after its end.  Only BecomeLeader   *)
(* needs an argument about quorums (PromisesShowAll).                      *)
(*                                                                         *)
(* tlapm's provers cannot read a set {e : x \in S, y \in T}, so            *)
(* ProposeAgain and Resend build their messages with UNION.                *)
(***************************************************************************)
EXTENDS MultiPaxos, Basics_proofs

ASSUME FiniteReplicas == IsFiniteSet(Replica) /\ Replica # {}

Pos == Nat \ {0}
Commands == {v \in Entries : v = NoOp \/ \E i \in Replica : v \in Input[i]}
Records == [bal : Nat, val : Commands \cup {None}]
Casts == [acc : Replica, slot : Pos, bal : Pos, val : Commands]
Quorums == {Q \in SUBSET Replica : IsQuorum(Q)}

\* The proof uses only these facts about quorums, so it also covers Flexible Paxos.
QuorumsOK ==
    /\ Replica # {}
    /\ \A P \in SUBSET Replica, Q \in Quorums : IsPrepareQuorum(P) => \E a \in P : a \in Q
    /\ \A Q \in Quorums : Q \subseteq Replica /\ \E a \in Replica : a \in Q
    /\ \A Q \in Quorums, S \in SUBSET Replica : Q \subseteq S => IsQuorum(S)

Voted(a, s, b, v) == [acc |-> a, slot |-> s, bal |-> b, val |-> v] \in cast
Accepted(a, s, b) == \E v \in Commands : Voted(a, s, b, v)
ChosenAt(s, b, v) == \E Q \in Quorums : \A a \in Q : Voted(a, s, b, v)

\* v was proposed in slot s at ballot b. A vote counts, because a lone replica sends no messages.
Offered(s, b, v) ==
    \/ \E a \in Replica : Voted(a, s, b, v)
    \/ \E m \in msgs : m.type = "2a" /\ m.slot = s /\ m.bal = b /\ m.val = v

\* Every replica of some quorum has voted for v at b, or may still vote at b.
Choosable(s, b, v) == \E Q \in Quorums : \A a \in Q : Voted(a, s, b, v) \/ maxBal[a] <= b

\* Ballot b must not propose any value other than v in slot s.
Forced(s, b, v) == Offered(s, b, v) \/ \E c \in Nat : c < b /\ Choosable(s, c, v)

\* v is the committed entry of slot s, and was chosen at ballot b or below.
Known(s, b, v) ==
    s \in 1 .. Len(committed) /\ committed[s] = v /\ \E c \in Nat : c <= b /\ ChosenAt(s, c, v)

\* The stored or reported vote x is either empty or for a proposal.
Genuine(s, x) == x.bal # 0 => x.val \in Commands /\ Offered(s, x.bal, x.val)

\* Replica a has promised b, and has no vote in slot s between the ballots n and b.
Covers(a, s, b, n) ==
    /\ a \in Replica /\ b \in Nat /\ b <= maxBal[a]
    /\ \A c \in Nat : Accepted(a, s, c) /\ c < b => c <= n

Domains ==
    /\ DOMAIN maxBal = Replica /\ DOMAIN votes = Replica /\ DOMAIN commit = Replica
    /\ DOMAIN phase = Replica /\ DOMAIN promised = Replica /\ DOMAIN best = Replica
    /\ DOMAIN acks = Replica

\* The types that matter for safety, and the lengths of each replica's logs.
Typed ==
    /\ Domains /\ cast \subseteq Casts /\ committed \in Seq(Commands)
    /\ \A i \in Replica :
        /\ maxBal[i] \in Nat /\ commit[i] \in Nat /\ phase[i] \in {"idle", "prepare", "lead"}
        /\ votes[i] \in Seq(Records) /\ best[i] \in Seq(Records)
        /\ promised[i] \in SUBSET Replica /\ acks[i] \in Seq(SUBSET Replica)
        /\ commit[i] <= Len(votes[i])
        /\ phase[i] # "idle" => maxBal[i] > 0 /\ Owner(maxBal[i]) = i
        /\ phase[i] = "prepare" => Len(votes[i]) <= Len(best[i])
        /\ phase[i] = "lead" => Len(votes[i]) = commit[i] + Len(acks[i])
        /\ phase[i] # "lead" => Len(acks[i]) = 0

\* A replica stores its highest vote in each slot.
VotesOK(i) ==
    \A s \in Pos :
        /\ Genuine(s, VoteAt(votes[i], s))
        /\ \A b \in Nat : Accepted(i, s, b) => b <= VoteAt(votes[i], s).bal /\ b <= maxBal[i]

\* A replica's committed entries were chosen at ballots that it has seen. So every proposal that
\* it can still accept in these slots has the same value.
CommitOK(i) == \A s \in 1 .. commit[i] : Known(s, maxBal[i], votes[i][s].val)

\* A replica never prepares a ballot in which it has already proposed.
OwnerOK(i) ==
    \A s \in Pos, b \in Nat, v \in Commands : Offered(s, b, v) /\ Owner(b) = i =>
        b < maxBal[i] \/ (b = maxBal[i] /\ phase[i] # "prepare")

\* In each uncommitted slot, a candidate holds the highest vote of the replicas that have promised.
CandidateOK(i) ==
    phase[i] = "prepare" => \A s \in Pos : s > commit[i] =>
        /\ Genuine(s, VoteAt(best[i], s))
        /\ \A a \in promised[i] : Covers(a, s, maxBal[i], VoteAt(best[i], s).bal)

\* Leader i has v in slot s of its log, and its ballot is b.
Holds(i, s, b, v) ==
    phase[i] = "lead" /\ b = maxBal[i] /\ s \in 1 .. Len(votes[i]) /\ v = votes[i][s].val

\* A leader's log has no gaps, and contains every value that is forced at its ballot.
LeaderOK(i) ==
    phase[i] = "lead" =>
        /\ \A s \in 1 .. Len(votes[i]) : votes[i][s].val \in Commands
        /\ \A s \in Pos, v \in Commands : Forced(s, maxBal[i], v) => Holds(i, s, maxBal[i], v)

\* A leader counts only acceptances of its own ballot.
AcksOK(i) ==
    \A n \in 1 .. Len(acks[i]) : \A a \in acks[i][n] : Accepted(a, commit[i] + n, maxBal[i])

\* A promise reports its sender's highest vote in every slot that its receiver has not committed.
Reported(m, s) == VoteAt(m.votes, s - m.first + 1)
PromiseOK(m) ==
    /\ m.to \in Replica /\ m.first \in 1 .. commit[m.to] + 1 /\ m.votes \in Seq(Records)
    /\ \A s \in Pos : s >= m.first =>
        Genuine(s, Reported(m, s)) /\ Covers(m.from, s, m.bal, Reported(m, s).bal)

\* Messages tell the truth, and a leader receives no proposal or heartbeat of its own ballot.
MessageOK(m) ==
    /\ m.type = "1a" => Owner(m.bal) \in Replica /\ m.first \in 1 .. commit[Owner(m.bal)] + 1
    /\ m.type = "1b" => PromiseOK(m)
    /\ m.type = "2a" => m.to # Owner(m.bal) /\ m.val \in Commands
    /\ m.type = "2b" => Accepted(m.from, m.slot, m.bal)
    /\ m.type = "Heartbeat" =>
        /\ m.to # Owner(m.bal) /\ m.commit \in Nat
        /\ \A s \in 1 .. m.commit : \E v \in Commands : Known(s, m.bal, v)
    /\ m.type = "HeartbeatReply" => m.from # m.to /\ m.missing \in Nat

\* No proposal contradicts a forced value.
OffersOK ==
    \A s \in Pos, b \in Nat, v, w \in Commands : Offered(s, b, v) /\ Forced(s, b, w) => v = w

\* Every committed entry was chosen.
LogOK == \A s \in 1 .. Len(committed) : \E b \in Nat : Known(s, b, committed[s])

Inv ==
    /\ QuorumsOK /\ Typed /\ OffersOK /\ LogOK
    /\ \A m \in msgs : MessageOK(m)
    /\ \A i \in Replica :
        VotesOK(i) /\ CommitOK(i) /\ OwnerOK(i) /\ CandidateOK(i) /\ LeaderOK(i) /\ AcksOK(i)

-----------------------------------------------------------------------------
\* Numbers, sequences and chosen values

USE DEF Pos, Domains, leaderVars, historyVars, Span, Others, Send, SendAll

LEMMA Constants ==
    /\ MaxBallot \in Nat /\ MaxSlot \in Nat /\ MaxEntries \in Nat
    /\ NoOp \in Commands /\ None \notin Commands /\ NoVote \in Records
    /\ NoVote.bal = 0 /\ NoVote.val = None
  BY BoundsAssumption DEF Commands, Entries, NoVote, Vote, Records

LEMMA MaxIsMember ==
    ASSUME NEW S, NEW n \in Nat, S \subseteq 0 .. n, S # {} PROVE Max(S) \in S
<1>1. S \in SUBSET Nat /\ \A y \in S : y <= n OBVIOUS
<1> QED BY <1>1, HasGreatest, Zenon DEF Max

LEMMA Tabulated ==
    ASSUME NEW S, NEW n \in Nat, NEW f \in [1 .. n -> S] PROVE f \in Seq(S) /\ Len(f) = n
  OBVIOUS

LEMMA VoteAtType ==
    \A log \in Seq(Records), s \in Pos : VoteAt(log, s) \in Records /\ VoteAt(log, s).bal \in Nat
  BY Constants DEF VoteAt, Records

LEMMA ChosenIsOffered ==
    ASSUME Inv, NEW s, NEW b, NEW v, ChosenAt(s, b, v) PROVE Offered(s, b, v) /\ Choosable(s, b, v)
  BY Zenon DEF Inv, QuorumsOK, ChosenAt, Offered, Choosable

\* A proposal has the chosen value if its ballot is high enough, or if it can still be chosen.
LEMMA ChosenIsFinal ==
    ASSUME Inv, NEW s \in Pos, NEW b \in Nat, NEW v \in Commands, ChosenAt(s, b, v),
           NEW c \in Nat, NEW w \in Commands, Offered(s, c, w), b <= c \/ Choosable(s, c, w)
    PROVE v = w
<1>1. Offered(s, b, v) /\ Choosable(s, b, v) BY ChosenIsOffered
<1>2. Forced(s, c, v) \/ Forced(s, b, w) BY <1>1 DEF Forced
<1> QED BY <1>1, <1>2 DEF Inv, OffersOK

LEMMA KnownIsFinal ==
    ASSUME Inv, NEW s, NEW b \in Nat, NEW v, Known(s, b, v),
           NEW c \in Nat, NEW w \in Commands, Offered(s, c, w), b <= c \/ Choosable(s, c, w)
    PROVE v = w
<1>1. s \in Pos /\ v \in Commands BY DEF Inv, Typed, Known
<1>2. PICK d \in Nat : ChosenAt(s, d, v) /\ (d <= c \/ Choosable(s, c, w)) BY DEF Known
<1> QED BY <1>1, <1>2, ChosenIsFinal, Zenon

LEMMA KnownLater == \A s, v : \A b, c \in Nat : Known(s, b, v) /\ b <= c => Known(s, c, v)
  BY DEF Known

LEMMA CommittedAreCommands ==
    ASSUME Inv, NEW i \in Replica
    PROVE Base(i) = 0 /\ \A s \in 1 .. commit[i] : votes[i][s].val \in Commands
<1>1. \A s \in 1 .. commit[i] : votes[i][s].val \in Commands BY DEF Inv, Typed, CommitOK, Known
<1>2. {0} \cup {s \in Span(1, commit[i]) : VoteAt(votes[i], s) = NoVote} = {0}
  BY <1>1, Constants DEF Inv, Typed, VoteAt
<1>3. Max({0}) = 0 BY DEF Max
<1> QED BY <1>1, <1>2, <1>3, Zenon DEF Base

-----------------------------------------------------------------------------
\* What all actions have in common

LogGrows == SameUpTo(committed, committed', Len(committed))

\* The part of the invariant that a proof of Step needs besides Typed'.
LEMMA Basics ==
    ASSUME Inv
    PROVE /\ Domains /\ \A i \in Replica : maxBal[i] \in Nat /\ commit[i] \in Nat
          /\ UNCHANGED committed => LogGrows
  BY DEF Inv, Typed, LogGrows, SameUpTo

\* Only replica i acts. It votes only at its highest ballot, and proposes only from a leader's log.
Step(i) ==
    /\ Typed' /\ LogGrows /\ msgs \subseteq msgs' /\ cast \subseteq cast'
    /\ \A j \in Replica \ {i} :
        /\ maxBal'[j] = maxBal[j] /\ votes'[j] = votes[j] /\ commit'[j] = commit[j]
        /\ phase'[j] = phase[j] /\ promised'[j] = promised[j] /\ best'[j] = best[j]
        /\ acks'[j] = acks[j]
    /\ maxBal[i] <= maxBal'[i] /\ commit[i] <= commit'[i]
    /\ phase'[i] = "prepare" => phase[i] = "prepare" \/ maxBal[i] < maxBal'[i]
    /\ \A m \in msgs' \ msgs : m.type = "2a" => Holds(i, m.slot, m.bal, m.val)'
    /\ \A c \in cast' \ cast :
        /\ c.acc = i /\ c.bal = maxBal'[i]
        /\ Offered(c.slot, c.bal, c.val) \/ Holds(i, c.slot, c.bal, c.val)'

\* The facts that no step can undo.
Stable ==
    /\ \A a, s, b : Accepted(a, s, b) => Accepted(a, s, b)'
    /\ \A s, x : Genuine(s, x) => Genuine(s, x)'
    /\ \A s, b, v : Known(s, b, v) => Known(s, b, v)'
    /\ \A a, s, b, n : Covers(a, s, b, n) => Covers(a, s, b, n)'

\* The facts that only a vote or proposal of i can add.
Added(i) ==
    /\ \A a, s, b : Accepted(a, s, b)' => Accepted(a, s, b) \/ (a = i /\ b = maxBal'[i])
    /\ \A s, b, v : Offered(s, b, v)' => Offered(s, b, v) \/ Holds(i, s, b, v)'
    /\ \A s, b, v : Forced(s, b, v)' => Forced(s, b, v) \/ Holds(i, s, b, v)'

LEMMA StepFacts ==
    ASSUME Inv, NEW i \in Replica, Step(i)
    PROVE Stable /\ Added(i) /\ \A m : MessageOK(m) => MessageOK(m)'
<1>1. \A a \in Replica : /\ maxBal[a] \in Nat /\ maxBal'[a] \in Nat /\ maxBal[a] <= maxBal'[a]
                         /\ commit[a] \in Nat /\ commit'[a] \in Nat /\ commit[a] <= commit'[a]
  BY DEF Inv, Step, Typed
<1>2. \A a, s, b, v : Voted(a, s, b, v) => Voted(a, s, b, v)' BY DEF Step, Voted
<1>3. \A a, s, b, v : Voted(a, s, b, v)' /\ ~ Voted(a, s, b, v) =>
          a = i /\ b = maxBal'[i] /\ (Offered(s, b, v) \/ Holds(i, s, b, v)')
  BY DEF Step, Voted
<1>4. \A s, b, v : Offered(s, b, v)' => Offered(s, b, v) \/ Holds(i, s, b, v)'
  BY <1>3 DEF Step, Offered
<1>5. \A s, v : \A b \in Nat : Choosable(s, b, v)' => Choosable(s, b, v)
  <2>1. \A s, v : \A b \in Nat, a \in Replica :
            Voted(a, s, b, v)' \/ maxBal'[a] <= b => Voted(a, s, b, v) \/ maxBal[a] <= b
    BY <1>1, <1>3
  <2> QED BY <2>1 DEF Choosable, Quorums
<1>6. Added(i) BY <1>3, <1>4, <1>5 DEF Added, Accepted, Forced
<1>7. \A s, x : Genuine(s, x) => Genuine(s, x)' BY <1>2 DEF Step, Genuine, Offered
<1>8. \A s, b, v : Known(s, b, v) => Known(s, b, v)'
  <2>1. LogGrows /\ Len(committed) \in Nat /\ Len(committed') \in Nat BY DEF Inv, Step, Typed
  <2>2. \A s, b, v : ChosenAt(s, b, v) => ChosenAt(s, b, v)' BY <1>2 DEF ChosenAt
  <2> QED BY <2>1, <2>2 DEF Known, LogGrows, SameUpTo
<1>9. \A a, s, b, n : Covers(a, s, b, n) => Covers(a, s, b, n)' BY <1>1, <1>6 DEF Covers, Added
<1>10. Stable BY <1>2, <1>7, <1>8, <1>9 DEF Stable, Accepted
<1>11. \A m : PromiseOK(m) => PromiseOK(m)' BY <1>1, <1>7, <1>9 DEF PromiseOK
<1>12. \A m : MessageOK(m) => MessageOK(m)' BY <1>1, <1>10, <1>11 DEF MessageOK, Stable
<1> QED BY <1>6, <1>10, <1>12

\* A step has to restore only the invariants whose variables it changes.
Restores(i) ==
    /\ \A m \in msgs' \ msgs : MessageOK(m) \/ MessageOK(m)'
    /\ UNCHANGED committed \/ LogOK'
    /\ UNCHANGED <<votes, cast>> \/ VotesOK(i)'
    /\ UNCHANGED <<votes, commit>> \/ CommitOK(i)'
    /\ \/ phase'[i] # "prepare" \/ CandidateOK(i)'
       \/ UNCHANGED <<maxBal, commit, phase, promised, best>>
    /\ phase'[i] # "lead" \/ UNCHANGED <<maxBal, votes, phase>> \/ LeaderOK(i)'
    /\ phase'[i] # "lead" \/ UNCHANGED <<maxBal, commit, acks>> \/ AcksOK(i)'

Keeps == Inv' /\ LogGrows

LEMMA StepKeeps == ASSUME Inv, NEW i \in Replica, Step(i), Restores(i) PROVE Keeps
<1>1. Stable /\ Added(i) /\ \A m : MessageOK(m) => MessageOK(m)' BY StepFacts
<1>2. \A s, b, v : Holds(i, s, b, v)' => phase'[i] = "lead" /\ b = maxBal'[i] /\ Owner(b) = i
  BY DEF Step, Typed, Holds
<1>3. ASSUME NEW j \in Replica
      PROVE (VotesOK(j) /\ CommitOK(j) /\ OwnerOK(j) /\ CandidateOK(j) /\ LeaderOK(j) /\ AcksOK(j))'
  <2>1. VotesOK(j) /\ CommitOK(j) /\ OwnerOK(j) /\ CandidateOK(j) /\ LeaderOK(j) /\ AcksOK(j)
    BY DEF Inv
  <2>2. /\ maxBal[j] \in Nat /\ maxBal'[j] \in Nat /\ maxBal[j] <= maxBal'[j]
        /\ phase'[j] = "prepare" => phase[j] = "prepare" \/ maxBal[j] < maxBal'[j]
        /\ phase'[j] = "lead" => Owner(maxBal'[j]) = j
        /\ phase'[j] # "lead" => Len(acks'[j]) = 0
    BY DEF Inv, Step, Typed
  <2>3. j # i => /\ maxBal'[j] = maxBal[j] /\ votes'[j] = votes[j] /\ commit'[j] = commit[j]
                 /\ phase'[j] = phase[j] /\ promised'[j] = promised[j] /\ best'[j] = best[j]
                 /\ acks'[j] = acks[j]
    BY DEF Step
  <2> USE <1>1, <2>1, <2>2, <2>3 DEF Restores
  <2>4. UNCHANGED cast => \A s, b : Accepted(j, s, b)' => Accepted(j, s, b) BY DEF Accepted, Voted
  <2>5. VotesOK(j)' BY <2>4 DEF VotesOK, Stable, Added
  <2>6. CommitOK(j)' BY KnownLater DEF CommitOK, Stable
  <2>7. OwnerOK(j)' BY <1>2 DEF OwnerOK, Added
  <2>8. CandidateOK(j)' BY DEF CandidateOK, Stable
  <2>9. LeaderOK(j)' BY <1>2 DEF LeaderOK, Added, Holds
  <2>10. AcksOK(j)' BY DEF AcksOK, Stable
  <2> QED BY <2>5, <2>6, <2>7, <2>8, <2>9, <2>10
<1>4. OffersOK'
  <2> SUFFICES ASSUME NEW s \in Pos, NEW b \in Nat, NEW v \in Commands, NEW w \in Commands,
                      Offered(s, b, v)', Forced(s, b, w)'
               PROVE v = w
    BY DEF OffersOK
  <2>1. CASE phase'[i] = "lead" /\ b = maxBal'[i]
    <3>1. LeaderOK(i)' /\ Forced(s, b, v)' BY <1>3 DEF Forced
    <3> QED BY <2>1, <3>1 DEF LeaderOK, Holds
  <2> QED BY <1>1, <1>2, <2>1 DEF Inv, OffersOK, Added
<1>5. LogOK' BY <1>1 DEF Inv, Restores, LogOK, Stable
<1>6. \A m \in msgs' : MessageOK(m)' BY <1>1 DEF Inv, Restores
<1> QED BY <1>3, <1>4, <1>5, <1>6 DEF Keeps, Inv, Step

-----------------------------------------------------------------------------
\* Phase 1

LEMMA Phase1aKeeps == ASSUME Inv, NEW i \in Replica, Phase1a(i) PROVE Keeps
<1> DEFINE b == Min(OwnBallots(i))
<1>1. Typed /\ VotesOK(i) BY DEF Inv
<1>2. b \in Nat /\ b > maxBal[i] /\ Owner(b) = i
  <2>1. OwnBallots(i) \in SUBSET Nat BY <1>1, Constants DEF Typed, OwnBallots
  <2>2. b \in OwnBallots(i) BY <2>1, HasLeast, Zenon DEF Phase1a, Min
  <2> QED BY <1>1, <2>2, Constants DEF Typed, OwnBallots
<1>3. /\ maxBal' = [maxBal EXCEPT ![i] = b] /\ phase' = [phase EXCEPT ![i] = "prepare"]
      /\ promised' = [promised EXCEPT ![i] = {i}] /\ best' = [best EXCEPT ![i] = votes[i]]
      /\ phase[i] # "lead" /\ UNCHANGED <<votes, commit, acks, cast, committed>>
  BY DEF Phase1a
<1>4. msgs \subseteq msgs' /\ \A m \in msgs' \ msgs : \E j : m = Msg1a(j, b, commit[i] + 1)
  BY Zenon DEF Phase1a
<1> HIDE DEF b
<1>5. \A m \in msgs' \ msgs : m.type # "2a" /\ MessageOK(m)
  <2>1. commit[i] \in Nat BY <1>1 DEF Typed
  <2> QED BY <1>2, <1>4, <2>1 DEF MessageOK, Msg1a
<1>6. Step(i)
  <2>1. Typed' BY <1>1, <1>2, <1>3 DEF Typed
  <2>2. msgs \subseteq msgs' BY <1>4
  <2> QED BY <1>2, <1>3, <1>5, <2>1, <2>2, Basics DEF Step
<1>7. CandidateOK(i)'
  <2>1. maxBal'[i] = b /\ promised'[i] = {i} /\ best'[i] = votes[i] /\ UNCHANGED cast
    BY <1>3, Basics
  <2>2. Stable BY <1>6, StepFacts
  <2> QED BY <1>1, <1>2, <2>1, <2>2 DEF CandidateOK, VotesOK, Stable, Covers, Accepted, Voted
<1> QED BY <1>3, <1>5, <1>6, <1>7, Basics, StepKeeps DEF Restores

LEMMA Suffixes ==
    ASSUME NEW log \in Seq(Records), NEW first \in Pos
    PROVE /\ SubSeq(log, first, Len(log)) \in Seq(Records)
          /\ \A s \in Pos : s >= first =>
              VoteAt(SubSeq(log, first, Len(log)), s - first + 1) = VoteAt(log, s)
  BY DEF VoteAt

LEMMA Phase1bKeeps == ASSUME Inv, NEW i \in Replica, NEW b \in Pos, Phase1b(i, b) PROVE Keeps
<1>1. Typed /\ VotesOK(i) BY DEF Inv
<1>2. PICK r \in msgs : /\ r.type = "1a" /\ r.bal = b /\ b > maxBal[i]
                        /\ Send(Msg1b(i, b, r.first, SubSeq(votes[i], r.first, Len(votes[i]))))
  BY Zenon DEF Phase1b
<1> DEFINE m == Msg1b(i, b, r.first, SubSeq(votes[i], r.first, Len(votes[i])))
<1>3. Owner(b) \in Replica /\ r.first \in 1 .. commit[Owner(b)] + 1
  BY <1>2, Zenon DEF Inv, MessageOK
<1>4. PICK p : /\ p = m /\ p.type = "1b" /\ p.to = Owner(b) /\ p.from = i /\ p.bal = b
               /\ p.first = r.first /\ p.votes = SubSeq(votes[i], r.first, Len(votes[i]))
  BY DEF Msg1b
<1>5. /\ p.votes \in Seq(Records)
      /\ \A s \in Pos : s >= p.first => Reported(p, s) = VoteAt(votes[i], s)
  <2>1. votes[i] \in Seq(Records) /\ r.first \in Pos BY <1>1, <1>3 DEF Typed
  <2> QED BY <1>4, <2>1, Suffixes DEF Reported
<1>6. /\ msgs' = msgs \cup {p} /\ maxBal' = [maxBal EXCEPT ![i] = b] /\ StepDown(i)
      /\ UNCHANGED <<votes, commit, cast, committed>>
  BY <1>2, <1>4 DEF Phase1b
<1>7. Step(i) /\ maxBal'[i] = b /\ phase'[i] = "idle"
  <2>1. Typed' BY <1>1, <1>6 DEF Typed, StepDown
  <2>2. b > maxBal[i] /\ p.type = "1b" BY <1>2, <1>4
  <2> QED BY <1>6, <2>1, <2>2, Basics DEF Step, StepDown
<1>8. Stable BY <1>7, StepFacts
<1>9. \A s \in Pos : Genuine(s, VoteAt(votes[i], s))' /\ Covers(i, s, b, VoteAt(votes[i], s).bal)'
  BY <1>1, <1>6, <1>7, <1>8 DEF VotesOK, Stable, Covers, Accepted, Voted
<1>10. MessageOK(p)'
  <2>1. UNCHANGED <<votes, commit>> BY <1>6
  <2> QED BY <1>3, <1>4, <1>5, <1>9, <2>1 DEF MessageOK, PromiseOK
<1> QED BY <1>6, <1>7, <1>10, StepKeeps DEF Restores

LEMMA HigherIsHighest ==
    \A x, y \in Records :
        Higher(x, y) \in {x, y} /\ x.bal <= Higher(x, y).bal /\ y.bal <= Higher(x, y).bal
  BY DEF Higher, Records

LEMMA ReceivePromiseKeeps ==
    ASSUME Inv, NEW i \in Replica, NEW j \in Replica, ReceivePromise(i, j) PROVE Keeps
<1> DEFINE Best(m, s) == IF s < m.first THEN VoteAt(best[i], s)
                         ELSE Higher(VoteAt(best[i], s), Reported(m, s))
           Size(m) == Max2(Len(best[i]), m.first - 1 + Len(m.votes))
<1>1. Typed /\ CandidateOK(i) BY DEF Inv
<1>2. PICK m \in msgs : /\ m.type = "1b" /\ m.to = i /\ m.from = j /\ m.bal = maxBal[i]
                        /\ best' = [best EXCEPT ![i] = [s \in 1 .. Size(m) |-> Best(m, s)]]
  BY Zenon DEF ReceivePromise, Tabulate, MkSeq, Reported
<1> DEFINE log == [s \in 1 .. Size(m) |-> Best(m, s)]
<1>3. PromiseOK(m) BY <1>2 DEF Inv, MessageOK
<1>4. m.first \in Pos /\ m.votes \in Seq(Records) /\ best[i] \in Seq(Records)
  BY <1>1, <1>3 DEF Typed, PromiseOK
<1>5. \A s \in Pos : VoteAt(best[i], s) \in Records /\ (s >= m.first => Reported(m, s) \in Records)
  BY <1>4, VoteAtType DEF Reported
<1>6. /\ log \in Seq(Records) /\ Len(best[i]) <= Len(log)
      /\ \A s \in Pos : s >= m.first => VoteAt(log, s) = Higher(VoteAt(best[i], s), Reported(m, s))
  <2>1. Size(m) \in Nat /\ Size(m) >= Len(best[i]) BY <1>4 DEF Max2
  <2>2. \A s \in Pos : Best(m, s) \in Records BY <1>4, <1>5 DEF Higher
  <2>3. \A s \in Pos : s >= m.first /\ s > Size(m) => Best(m, s) = NoVote
    BY <1>4 DEF Max2, Reported, VoteAt, Higher
  <2> HIDE DEF Best, Size
  <2>4. log \in Seq(Records) /\ Len(log) = Size(m) BY <2>1, <2>2, Tabulated
  <2>5. \A s \in Pos : s >= m.first => VoteAt(log, s) = Best(m, s) BY <2>1, <2>3, <2>4 DEF VoteAt
  <2> HIDE DEF log
  <2> QED BY <1>4, <2>1, <2>4, <2>5 DEF Best
<1>7. /\ best' = [best EXCEPT ![i] = log] /\ promised' = [promised EXCEPT ![i] = @ \cup {j}]
      /\ phase[i] = "prepare" /\ UNCHANGED <<maxBal, votes, commit, phase, acks, msgs, historyVars>>
  BY <1>2, Zenon DEF ReceivePromise
<1> HIDE DEF log, Best, Size
<1>8. Step(i)
  <2>1. Typed' BY <1>1, <1>6, <1>7 DEF Typed
  <2> QED BY <1>7, <2>1, Basics DEF Step
<1>9. ASSUME NEW s \in Pos, s > commit[i], NEW x, x = VoteAt(log, s)
      PROVE Genuine(s, x) /\ \A a \in promised[i] \cup {j} : Covers(a, s, maxBal[i], x.bal)
  <2>1. s >= m.first /\ Genuine(s, Reported(m, s)) /\ Covers(j, s, maxBal[i], Reported(m, s).bal)
    BY <1>1, <1>2, <1>3, <1>9 DEF Typed, PromiseOK
  <2>2. /\ x \in {VoteAt(best[i], s), Reported(m, s)}
        /\ VoteAt(best[i], s).bal <= x.bal /\ Reported(m, s).bal <= x.bal
    BY <1>5, <1>6, <1>9, <2>1, HigherIsHighest
  <2>3. VoteAt(best[i], s).bal \in Nat /\ Reported(m, s).bal \in Nat BY <1>5, <2>1 DEF Records
  <2> QED BY <1>1, <1>7, <1>9, <2>1, <2>2, <2>3 DEF CandidateOK, Covers
<1>10. CandidateOK(i)'
  <2>1. Stable BY <1>8, StepFacts
  <2>2. best'[i] = log /\ promised'[i] = promised[i] \cup {j} /\ UNCHANGED <<maxBal, commit>>
    BY <1>1, <1>7 DEF Typed
  <2> QED BY <1>9, <2>1, <2>2 DEF CandidateOK, Stable
<1> QED BY <1>7, <1>8, <1>10, StepKeeps DEF Restores

\* With a quorum of promises, a candidate has committed or been told of every forced value.
LEMMA PromisesShowAll ==
    ASSUME Inv, NEW i \in Replica, phase[i] = "prepare", IsPrepareQuorum(promised[i]),
           NEW s \in Pos, NEW v \in Commands, Forced(s, maxBal[i], v)
    PROVE s <= Len(best[i]) /\ v = IF s <= commit[i] THEN votes[i][s].val ELSE Proposal(i, s)
<1>1. CommitOK(i) /\ OwnerOK(i) /\ CandidateOK(i) /\ OffersOK /\ QuorumsOK BY DEF Inv
<1>2. /\ maxBal[i] \in Nat /\ commit[i] \in Nat /\ best[i] \in Seq(Records)
      /\ promised[i] \in SUBSET Replica /\ Owner(maxBal[i]) = i /\ commit[i] <= Len(best[i])
  BY DEF Inv, Typed
<1>3. PICK c \in Nat : c < maxBal[i] /\ Choosable(s, c, v) BY <1>1, <1>2 DEF Forced, OwnerOK
\* Some replica is in both quorums. It has left c, so it has voted for v at c.
<1>4. PICK a \in promised[i] : Voted(a, s, c, v) \/ maxBal[a] <= c
  BY <1>1, <1>2, <1>3, Zenon DEF Choosable, QuorumsOK
<1>5. Voted(a, s, c, v)
  <2>1. Covers(a, commit[i] + 1, maxBal[i], VoteAt(best[i], commit[i] + 1).bal)
    BY <1>1, <1>2 DEF CandidateOK
  <2> QED BY <1>3, <1>4, <2>1 DEF Covers, Inv, Typed
<1>6. Offered(s, c, v) /\ Accepted(a, s, c) BY <1>2, <1>5 DEF Offered, Accepted
<1>7. CASE s <= commit[i]
  <2>1. Known(s, maxBal[i], votes[i][s].val) BY <1>1, <1>2, <1>7 DEF CommitOK
  <2>2. votes[i][s].val = v BY <1>2, <1>3, <1>6, <2>1, KnownIsFinal
  <2> QED BY <1>2, <1>7, <2>2
\* The highest reported vote is at c or later, and was for a proposal.
<1>8. CASE s > commit[i]
  <2> DEFINE x == VoteAt(best[i], s)
  <2>1. Genuine(s, x) /\ c <= x.bal BY <1>1, <1>3, <1>6, <1>8 DEF CandidateOK, Covers
  <2>2. c > 0 BY <1>5 DEF Inv, Typed, Casts, Voted
  <2>3. x.bal \in Nat BY <1>2, VoteAtType
  <2>4. Forced(s, x.bal, v) BY <1>3, <1>6, <2>1, <2>3 DEF Forced
  <2>5. x.val = v BY <1>1, <2>1, <2>2, <2>3, <2>4 DEF Genuine, OffersOK
  <2> QED BY <1>2, <1>8, <2>1, <2>2, <2>5, Constants DEF Proposal, VoteAt
<1> QED BY <1>2, <1>7, <1>8

\* Replica i leads, and log is its new log.
Leads(i, log) ==
    /\ votes' = [votes EXCEPT ![i] = log] /\ UNCHANGED <<maxBal, commit, committed>>
    /\ \/ phase[i] = "lead" /\ UNCHANGED <<phase, promised, best>>
       \/ /\ phase' = [phase EXCEPT ![i] = "lead"] /\ promised' = [promised EXCEPT ![i] = {}]
          /\ best' = [best EXCEPT ![i] = <<>>]

\* Replica i proposes and accepts the entries of log in the slots New.
Proposes(i, log, New) ==
    /\ msgs \subseteq msgs'
    /\ \A m \in msgs' \ msgs :
        \E j \in Others(i), s \in New : m = Msg2a(j, maxBal[i], s, log[s].val)
    /\ cast' = cast \cup
           {[acc |-> i, slot |-> s, bal |-> maxBal[i], val |-> log[s].val] : s \in New}

LEMMA ProposalsKeep ==
    ASSUME Inv, NEW i \in Replica, phase[i] # "idle", NEW log \in Seq(Records), NEW n,
           n = Proposed(i), Len(votes[i]) <= Len(log),
           Leads(i, log), Proposes(i, log, n + 1 .. Len(log)),
           \A s \in 1 .. n : log[s] = votes[i][s],
           \A s \in n + 1 .. Len(log) : log[s].bal = maxBal[i] /\ log[s].val \in Commands,
           \E own \in Seq({{i}}) : Len(own) = Len(log) - n /\ acks' = [acks EXCEPT ![i] = @ \o own],
           \A s \in Pos, v \in Commands : Forced(s, maxBal[i], v) => s <= Len(log) /\ v = log[s].val
    PROVE Keeps
<1> DEFINE b == maxBal[i]  New == n + 1 .. Len(log)
<1>1. Typed /\ VotesOK(i) /\ CommitOK(i) /\ LeaderOK(i) /\ AcksOK(i) BY DEF Inv
<1>2. /\ b \in Pos /\ Owner(b) = i /\ commit[i] \in Nat /\ votes[i] \in Seq(Records)
      /\ acks[i] \in Seq(SUBSET Replica) /\ n = commit[i] + Len(acks[i]) /\ n <= Len(votes[i])
      /\ n \in Nat /\ (phase[i] = "lead" \/ n = commit[i])
  BY <1>1 DEF Typed, Proposed
<1>3. votes'[i] = log /\ phase'[i] = "lead" /\ UNCHANGED <<maxBal, commit, committed>>
  BY Basics DEF Leads
<1>4. msgs \subseteq msgs' /\ \A m \in msgs' \ msgs :
          m.type = "2a" /\ m.to # i /\ m.bal = b /\ m.slot \in New /\ m.val = log[m.slot].val
  BY DEF Proposes, Msg2a
<1>5. /\ cast \subseteq cast' /\ \A s \in New : Voted(i, s, b, log[s].val)'
      /\ \A c \in cast' \ cast : \E s \in New :
          c = [acc |-> i, slot |-> s, bal |-> b, val |-> log[s].val]
  BY <1>3, Zenon DEF Proposes, Voted
<1>6. PICK row \in Seq(SUBSET Replica) :
          /\ acks' = [acks EXCEPT ![i] = row] /\ Len(log) = commit[i] + Len(row)
          /\ \A k \in 1 .. Len(row) : row[k] = IF k <= Len(acks[i]) THEN acks[i][k] ELSE {i}
  <2>1. PICK own \in Seq({{i}}) :
            Len(own) = Len(log) - n /\ acks' = [acks EXCEPT ![i] = acks[i] \o own]
    BY Zenon
  <2>2. own \in Seq(SUBSET Replica) OBVIOUS
  <2>3. acks[i] \o own \in Seq(SUBSET Replica) BY <1>2, <2>2
  <2> QED BY <1>2, <2>1, <2>2, <2>3
<1>7. Step(i)
  <2>1. \A c \in cast' \ cast : c \in Casts /\ c.acc = i /\ c.bal = b /\ c.slot \in New
                                /\ c.val = log[c.slot].val
    <3>1. b \in Pos /\ \A s \in New : s \in Pos /\ log[s].val \in Commands BY <1>2
    <3> QED BY <1>5, <3>1 DEF Casts
  <2>2. cast' \subseteq Casts BY <1>1, <2>1, Zenon DEF Typed
  <2>3. acks' = [acks EXCEPT ![i] = row] /\ Len(log) = commit[i] + Len(row) BY <1>6
  <2>4. Typed' BY <1>1, <2>2, <2>3 DEF Typed, Leads
  <2>5. \A s \in New : Holds(i, s, b, log[s].val)' BY <1>2, <1>3 DEF Holds
  <2>6. cast \subseteq cast' BY <1>5
  <2> QED BY <1>4, <2>1, <2>3, <2>4, <2>5, <2>6, Basics DEF Step, Leads
<1>8. Stable /\ Added(i) BY <1>7, StepFacts
<1>9. \A s \in New : Accepted(i, s, b)' /\ Genuine(s, log[s])'
  BY <1>3, <1>5 DEF Accepted, Genuine, Offered
<1>10. VotesOK(i)'
  <2>1. \A s, c : Accepted(i, s, c)' => Accepted(i, s, c) \/ (s \in New /\ c = b)
    <3>1. \A s, c, v : Voted(i, s, c, v)' => Voted(i, s, c, v) \/ (s \in New /\ c = b)
      BY ONLY <1>5 DEF Voted
    <3> QED BY <3>1, Zenon DEF Accepted
  <2>2. \A s \in Pos : VoteAt(log, s) = IF s \in New THEN log[s] ELSE VoteAt(votes[i], s)
    BY <1>2, <1>3 DEF VoteAt
  <2> QED BY <1>1, <1>2, <1>3, <1>8, <1>9, <2>1, <2>2 DEF VotesOK, Stable
<1>11. CommitOK(i)' BY <1>1, <1>2, <1>3, <1>8 DEF CommitOK, Stable
<1>12. \A s \in 1 .. Len(log) : log[s].val \in Commands
  BY <1>1, <1>2, <1>3, CommittedAreCommands DEF LeaderOK
<1>13. LeaderOK(i)' BY <1>3, <1>8, <1>12 DEF LeaderOK, Added, Holds
<1>14. AcksOK(i)'
  <2>1. acks'[i] = row /\ UNCHANGED <<maxBal, commit>> BY <1>1, <1>3, <1>6 DEF Typed
  <2> QED BY <1>1, <1>2, <1>6, <1>8, <1>9, <2>1 DEF AcksOK, Stable
<1>15. \A m \in msgs' \ msgs : MessageOK(m) BY <1>2, <1>3, <1>4 DEF MessageOK
<1>16. Restores(i) BY <1>3, <1>10, <1>11, <1>13, <1>14, <1>15 DEF Restores
<1> QED BY <1>7, <1>16, StepKeeps

LEMMA BecomeLeaderKeeps == ASSUME Inv, NEW i \in Replica, BecomeLeader(i) PROVE Keeps
<1> DEFINE n == Proposed(i)  last == Len(best[i])  New == n + 1 .. last
           again == [s \in New |-> Proposal(i, s)]
           log == [s \in 1 .. last |-> IF s \in New THEN Vote(maxBal[i], again[s]) ELSE votes[i][s]]
           own == [k \in 1 .. last + 1 - (n + 1) |-> {i}]
<1>1. phase[i] = "prepare" /\ IsPrepareQuorum(promised[i]) BY DEF BecomeLeader
<1>2. /\ maxBal[i] \in Nat /\ votes[i] \in Seq(Records) /\ best[i] \in Seq(Records) /\ n \in Nat
      /\ n = commit[i] /\ n <= Len(votes[i]) /\ Len(votes[i]) <= last
  BY <1>1 DEF Inv, Typed, Proposed
<1>3. \A s \in New : Proposal(i, s) \in Commands
  BY <1>1, <1>2, Constants DEF Inv, CandidateOK, Genuine, Proposal, VoteAt
<1>4. log \in Seq(Records) /\ Len(log) = last
  <2>1. log \in [1 .. last -> Records] /\ last \in Nat BY <1>2, <1>3 DEF Vote, Records
  <2> HIDE DEF log
  <2> QED BY <2>1, Tabulated
<1>5. /\ \A s \in 1 .. n : log[s] = votes[i][s]
      /\ \A s \in New : log[s].bal = maxBal[i] /\ log[s].val = again[s] /\ again[s] = Proposal(i, s)
  BY <1>2 DEF Vote
<1>6. own \in Seq({{i}}) /\ Len(own) = last - n BY <1>2, Tabulated
<1>7. Leads(i, log) /\ acks' = [acks EXCEPT ![i] = @ \o own]
  <2>1. ~ (last < last) BY <1>2
  <2> QED BY <2>1, Zenon DEF BecomeLeader, ProposeAgain, Tabulate, MkSeq, Leads
<1>8. /\ SendAll(UNION {{Msg2a(j, maxBal[i], s, again[s]) : j \in Others(i)} : s \in DOMAIN again})
      /\ cast' = cast \cup Votes(i, maxBal[i], again)
  BY Zenon DEF BecomeLeader, ProposeAgain
<1>9. Proposes(i, log, New)
  <2>1. DOMAIN again = New /\ \A s \in New : log[s].val = again[s] BY <1>5
  <2> HIDE DEF New, log, again
  <2>2. \A m \in msgs' \ msgs : \E j \in Others(i), s \in New : m = Msg2a(j, maxBal[i], s, again[s])
    BY ONLY <1>8, <2>1
  <2>3. msgs \subseteq msgs' /\ cast' = cast \cup Votes(i, maxBal[i], again) BY ONLY <1>8
  <2> QED BY ONLY <2>1, <2>2, <2>3 DEF Proposes, Votes
<1> HIDE DEF log, own, again
<1>10. \A s \in Pos, v \in Commands : Forced(s, maxBal[i], v) => s <= Len(log) /\ v = log[s].val
  BY <1>1, <1>2, <1>4, <1>5, PromisesShowAll
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>7, <1>9, <1>10, ProposalsKeep

-----------------------------------------------------------------------------
\* Phase 2

LEMMA ProposeKeeps == ASSUME Inv, NEW i \in Replica, NEW v \in Input[i], Propose(i, v) PROVE Keeps
<1> DEFINE n == Len(votes[i])  log == Append(votes[i], Vote(maxBal[i], v))
<1>1. phase[i] = "lead" /\ v \in Commands BY BoundsAssumption DEF Propose, Commands, Entries
<1>2. votes[i] \in Seq(Records) /\ Vote(maxBal[i], v) \in Records /\ n = Proposed(i)
  BY <1>1 DEF Inv, Typed, Proposed, Vote, Records
<1>3. /\ log \in Seq(Records) /\ n \in Nat /\ Len(log) = n + 1 /\ n + 1 .. Len(log) = {n + 1}
      /\ log[n + 1].bal = maxBal[i] /\ log[n + 1].val = v /\ \A s \in 1 .. n : log[s] = votes[i][s]
  BY <1>2 DEF Vote
<1>4. <<{i}>> \in Seq({{i}}) /\ Len(<<{i}>>) = 1 /\ Append(acks[i], {i}) = acks[i] \o <<{i}>>
  BY DEF Inv, Typed
<1>5. Leads(i, log) /\ acks' = [acks EXCEPT ![i] = Append(@, {i})] BY DEF Propose, Leads
<1> HIDE DEF log
<1>6. Proposes(i, log, {n + 1})
  <2>1. log[n + 1].val = v BY <1>3
  <2> QED BY <2>1 DEF Propose, Proposes, Votes
<1>7. \A s \in Pos, w \in Commands : Forced(s, maxBal[i], w) => s <= Len(log) /\ w = log[s].val
  BY <1>1, <1>3 DEF Inv, LeaderOK, Holds
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>7, ProposalsKeep

LEMMA PromiseIsKept ==
    ASSUME Typed, NEW i \in Replica, NEW b \in Pos, NEW s, Phase2b(i, b, s)
    PROVE maxBal[i] <= maxBal'[i] /\ maxBal'[i] = b
  BY DEF Typed, Phase2b, See

\* After replica i has seen another replica's ballot, it is idle.
Follows(i, b) ==
    /\ maxBal' = [maxBal EXCEPT ![i] = b] /\ phase'[i] = "idle"
    /\ StepDown(i) \/ UNCHANGED <<phase, promised, best, acks>>

LEMMA SeeFollows ==
    ASSUME Typed, NEW i \in Replica, NEW b \in Pos, b >= maxBal[i], Owner(b) # i, See(i, b)
    PROVE Follows(i, b)
  BY DEF Typed, See, Follows, StepDown

LEMMA PutFacts ==
    ASSUME NEW log \in Seq(Records), NEW s \in Pos, NEW x \in Records
    PROVE /\ Put(log, s, x) \in Seq(Records) /\ Len(log) <= Len(Put(log, s, x))
          /\ \A k \in Pos : VoteAt(Put(log, s, x), k) = IF k = s THEN x ELSE VoteAt(log, k)
<1> DEFINE n == Max2(s, Len(log))
<1>1. n \in Nat /\ s <= n /\ Len(log) <= n BY DEF Max2
<1>2. Put(log, s, x) = [k \in 1 .. n |-> IF k = s THEN x ELSE VoteAt(log, k)]
  BY DEF Put, Tabulate, MkSeq
<1>3. Put(log, s, x) \in [1 .. n -> Records] BY <1>1, <1>2, VoteAtType
<1>4. Put(log, s, x) \in Seq(Records) /\ Len(Put(log, s, x)) = n BY <1>1, <1>3, Tabulated, Zenon
<1> QED BY <1>1, <1>2, <1>4 DEF VoteAt

LEMMA Phase2bKeeps ==
    ASSUME Inv, NEW i \in Replica, NEW b \in Pos, NEW s \in Pos, Phase2b(i, b, s) PROVE Keeps
<1>1. Typed /\ VotesOK(i) /\ CommitOK(i) BY DEF Inv
<1>2. PICK v \in Commands :
          /\ Offered(s, b, v) /\ Owner(b) # i /\ cast' = cast \cup Votes(i, b, [k \in {s} |-> v])
          /\ votes' = [votes EXCEPT ![i] = Put(votes[i], s, Vote(b, v))]
  <2>1. ~ (s <= Base(i)) BY CommittedAreCommands
  <2> QED BY <2>1 DEF Phase2b, Inv, MessageOK, Offered
<1> DEFINE log == Put(votes[i], s, Vote(b, v))
<1>3. /\ maxBal[i] \in Nat /\ commit[i] \in Nat /\ votes[i] \in Seq(Records)
      /\ commit[i] <= Len(votes[i]) /\ maxBal[i] <= b /\ maxBal'[i] = b /\ votes'[i] = log
  BY <1>1, <1>2, PromiseIsKept DEF Typed
<1>4. Vote(b, v) \in Records /\ Vote(b, v).bal = b /\ Vote(b, v).val = v BY DEF Vote, Records
<1>5. /\ log \in Seq(Records) /\ Len(votes[i]) <= Len(log) /\ votes' = [votes EXCEPT ![i] = log]
      /\ \A k \in Pos : VoteAt(log, k) = IF k = s THEN Vote(b, v) ELSE VoteAt(votes[i], k)
  BY <1>2, <1>3, <1>4, PutFacts
<1> HIDE DEF log
<1>6. Follows(i, b) /\ Send(Msg2b(i, b, s)) /\ UNCHANGED <<commit, committed>>
  BY <1>1, <1>2, <1>3, SeeFollows DEF Phase2b
<1>7. cast' = cast \cup {[acc |-> i, slot |-> s, bal |-> b, val |-> v]} BY <1>2 DEF Votes
<1>8. Step(i)
  <2>1. Typed' BY <1>1, <1>5, <1>6, <1>7 DEF Typed, Casts, Follows, StepDown
  <2> QED BY <1>2, <1>3, <1>5, <1>6, <1>7, <2>1, Basics DEF Step, Follows, StepDown, Msg2b
<1>9. Stable BY <1>8, StepFacts
<1>10. \A k, c : Accepted(i, k, c)' <=> Accepted(i, k, c) \/ (k = s /\ c = b)
  BY <1>7 DEF Accepted, Voted
<1>11. Genuine(s, Vote(b, v)) BY <1>2, <1>4 DEF Genuine
<1>12. VotesOK(i)' BY <1>1, <1>3, <1>4, <1>5, <1>9, <1>10, <1>11 DEF VotesOK, Stable
<1>13. CommitOK(i)'
  <2>1. s \in 1 .. commit[i] => votes[i][s].val = v
    BY <1>1, <1>2, <1>3, KnownIsFinal DEF CommitOK
  <2>2. \A k \in 1 .. commit[i] : log[k].val = votes[i][k].val BY <1>3, <1>4, <1>5, <2>1 DEF VoteAt
  <2> QED BY <1>1, <1>3, <1>6, <1>9, <2>2, KnownLater DEF CommitOK, Stable
<1>14. Restores(i) BY <1>6, <1>10, <1>12, <1>13 DEF Restores, Follows, MessageOK, Msg2b
<1> QED BY <1>8, <1>14, StepKeeps

LEMMA ReceiveAcceptedKeeps ==
    ASSUME Inv, NEW i \in Replica, NEW j \in Replica, NEW s \in Pos, ReceiveAccepted(i, j, s)
    PROVE Keeps
<1> DEFINE n == s - commit[i]  row == [acks[i] EXCEPT ![n] = @ \cup {j}]
<1>1. Typed /\ AcksOK(i) BY DEF Inv
<1>2. Accepted(j, s, maxBal[i]) BY DEF ReceiveAccepted, Inv, MessageOK
<1>3. n \in 1 .. Len(acks[i]) /\ s = commit[i] + n /\ acks[i] \in Seq(SUBSET Replica)
  BY <1>1 DEF ReceiveAccepted, Typed, Proposed
<1>4. /\ acks' = [acks EXCEPT ![i] = row]
      /\ UNCHANGED <<maxBal, votes, commit, phase, promised, best, msgs, historyVars>>
  BY DEF ReceiveAccepted
<1> HIDE DEF n
<1>5. /\ row \in Seq(SUBSET Replica) /\ Len(row) = Len(acks[i])
      /\ \A k \in 1 .. Len(row) : \A a \in row[k] : a \in acks[i][k] \/ (k = n /\ a = j)
  BY <1>3
<1> HIDE DEF row
<1>6. Step(i) /\ acks'[i] = row
  <2>1. Typed' BY <1>1, <1>4, <1>5 DEF Typed
  <2> QED BY <1>4, <2>1, Basics DEF Step
<1>7. AcksOK(i)' BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6 DEF AcksOK, Accepted, Voted
<1> QED BY <1>4, <1>6, <1>7, StepKeeps DEF Restores

LEMMA DecidedIsChosen ==
    ASSUME Inv, NEW i \in Replica, NEW n \in Decided(i), NEW s \in 1 .. n
    PROVE /\ votes[i][s].val \in Commands
          /\ \E c \in Nat : c <= maxBal[i] /\ ChosenAt(s, c, votes[i][s].val)
<1> DEFINE k == s - commit[i]  Q == acks[i][k]
<1>1. CommitOK(i) /\ LeaderOK(i) /\ AcksOK(i) BY DEF Inv
<1>2. phase[i] = "lead" /\ s \in 1 .. Len(votes[i]) /\ maxBal[i] \in Nat /\ commit[i] \in Nat
  BY DEF Inv, Typed, Decided, Proposed
<1>3. CASE s > commit[i]
  <2>1. k \in 1 .. Len(acks[i]) /\ s = commit[i] + k /\ Q \in SUBSET Replica /\ IsQuorum(Q)
    BY <1>3 DEF Inv, Typed, Decided, Proposed
  <2> HIDE DEF k
  <2>2. ASSUME NEW a \in Q PROVE Voted(a, s, maxBal[i], votes[i][s].val)
    <3>1. PICK v \in Commands : Voted(a, s, maxBal[i], v) BY <1>1, <2>1 DEF AcksOK, Accepted
    <3>2. Forced(s, maxBal[i], v) BY <2>1, <3>1 DEF Forced, Offered
    <3> QED BY <1>1, <1>2, <3>1, <3>2 DEF LeaderOK, Holds
  <2>3. ChosenAt(s, maxBal[i], votes[i][s].val) BY <2>1, <2>2, Zenon DEF ChosenAt, Quorums
  <2> QED BY <1>1, <1>2, <2>3 DEF LeaderOK
<1> QED BY <1>1, <1>2, <1>3 DEF CommitOK, Known, LeaderOK

LEMMA CommitKeeps == ASSUME Inv, NEW i \in Replica, Commit(i) PROVE Keeps
<1> DEFINE n == Max(Decided(i))  size == Max2(n, Len(committed))
           row == SubSeq(acks[i], n - commit[i] + 1, Len(acks[i]))
<1>1. Typed /\ LogOK /\ AcksOK(i) BY DEF Inv
<1>2. /\ commit[i] \in Nat /\ maxBal[i] \in Nat /\ acks[i] \in Seq(SUBSET Replica)
      /\ committed \in Seq(Commands)
  BY <1>1 DEF Typed
<1>3. n \in Decided(i)
  <2>1. Proposed(i) \in Nat /\ Decided(i) \subseteq 0 .. Proposed(i) BY <1>2 DEF Decided, Proposed
  <2> QED BY <2>1, MaxIsMember, Zenon DEF Commit
<1>4. /\ commit' = [commit EXCEPT ![i] = n] /\ acks' = [acks EXCEPT ![i] = row]
      /\ committed' = CommittedBy(i, n)
      /\ UNCHANGED <<maxBal, votes, phase, promised, best, msgs, cast>>
  BY DEF Commit
<1> HIDE DEF n
<1>5. n \in commit[i] + 1 .. commit[i] + Len(acks[i]) BY <1>3 DEF Decided, Proposed
<1>6. \A s \in 1 .. n : /\ votes[i][s].val \in Commands
                        /\ \E c \in Nat : c <= maxBal[i] /\ ChosenAt(s, c, votes[i][s].val)
  BY <1>3, DecidedIsChosen, Zenon
<1>7. size \in Nat /\ n <= size /\ Len(committed) <= size /\ size \in {n, Len(committed)}
  BY <1>2, <1>5 DEF Max2
<1>8. /\ committed' \in Seq(Commands) /\ Len(committed') = size
      /\ \A s \in 1 .. size : committed'[s] = IF s \in 1 .. n THEN votes[i][s].val ELSE committed[s]
  <2>1. committed' = [s \in 1 .. size |-> IF s \in 1 .. n THEN votes[i][s].val ELSE committed[s]]
    BY <1>4, CommittedAreCommands DEF CommittedBy, Tabulate, MkSeq
  <2>2. committed' \in [1 .. size -> Commands] BY <1>2, <1>6, <1>7, <2>1
  <2> QED BY <1>7, <2>1, <2>2, Tabulated
<1>9. ASSUME NEW s \in 1 .. n, s \in 1 .. Len(committed) PROVE committed[s] = votes[i][s].val
  <2>1. PICK b \in Nat : Known(s, b, committed[s]) BY <1>1, <1>9 DEF LogOK
  <2>2. PICK c \in Nat : Offered(s, c, votes[i][s].val) /\ Choosable(s, c, votes[i][s].val)
    BY <1>6, ChosenIsOffered, Zenon
  <2> QED BY <1>6, <2>1, <2>2, KnownIsFinal
<1>10. /\ row \in Seq(SUBSET Replica) /\ n + Len(row) = commit[i] + Len(acks[i])
       /\ \A k \in 1 .. Len(row) : row[k] = acks[i][k + n - commit[i]]
  BY <1>2, <1>5
<1> HIDE DEF size, row
<1>11. LogGrows BY <1>2, <1>7, <1>8, <1>9 DEF LogGrows, SameUpTo
<1>12. Step(i) /\ commit'[i] = n /\ acks'[i] = row /\ phase'[i] = "lead"
  <2>1. committed' \in Seq(Commands) BY <1>8
  <2>2. Typed' /\ phase[i] = "lead" BY <1>1, <1>4, <1>5, <1>10, <2>1 DEF Typed
  <2> QED BY <1>4, <1>5, <1>11, <2>2, Basics DEF Step
<1>13. Stable BY <1>12, StepFacts
<1>14. \A s, c, v : ChosenAt(s, c, v) => ChosenAt(s, c, v)' BY <1>4 DEF ChosenAt, Voted
<1>15. CommitOK(i)' BY <1>4, <1>5, <1>6, <1>7, <1>8, <1>12, <1>14 DEF CommitOK, Known
<1>16. LogOK'
  BY <1>1, <1>2, <1>4, <1>7, <1>8, <1>12, <1>13, <1>15 DEF LogOK, CommitOK, Stable
<1>17. AcksOK(i)'
  <2>1. ASSUME NEW k \in 1 .. Len(row), NEW a \in row[k] PROVE Accepted(a, n + k, maxBal[i])
    <3>1. PICK l \in 1 .. Len(acks[i]) : l = k + n - commit[i] BY <1>2, <1>5, <1>10
    <3> QED BY <1>1, <1>2, <1>5, <1>10, <3>1 DEF AcksOK
  <2> QED BY <1>4, <1>12, <1>13, <2>1 DEF AcksOK, Stable
<1> QED BY <1>4, <1>12, <1>15, <1>16, <1>17, StepKeeps DEF Restores

-----------------------------------------------------------------------------
\* Learning, and the other actions

LEMMA LearnedFacts ==
    ASSUME NEW i, commit[i] \in Nat, NEW b, NEW n \in Nat
    PROVE /\ Learned(i, b, n) \in Nat /\ commit[i] <= Learned(i, b, n)
          /\ \A s \in commit[i] + 1 .. Learned(i, b, n) : s <= n /\ VoteAt(votes[i], s).bal = b
<1> DEFINE S == {commit[i]} \cup {k \in Span(commit[i] + 1, n) :
                                      \A s \in Span(commit[i] + 1, k) : VoteAt(votes[i], s).bal = b}
<1>1. commit[i] + n \in Nat /\ S \subseteq 0 .. commit[i] + n /\ S # {} OBVIOUS
<1>2. Learned(i, b, n) = Max(S) BY Zenon DEF Learned
<1>3. Learned(i, b, n) \in S
  <2> HIDE DEF S
  <2> QED BY <1>1, <1>2, MaxIsMember, Zenon
<1> QED BY <1>3

LEMMA HandleHeartbeatKeeps ==
    ASSUME Inv, NEW i \in Replica, NEW b \in Pos, HandleHeartbeat(i, b) PROVE Keeps
<1>1. Typed /\ VotesOK(i) /\ CommitOK(i) BY DEF Inv
<1>2. maxBal[i] \in Nat /\ commit[i] \in Nat /\ votes[i] \in Seq(Records) BY <1>1 DEF Typed
<1>3. PICK m \in msgs : \E n :
          /\ m.type = "Heartbeat" /\ m.to = i /\ m.bal = b /\ b >= maxBal[i]
          /\ n = Learned(i, b, m.commit) /\ commit' = [commit EXCEPT ![i] = n]
          /\ Send(HeartbeatReply(i, b, m.round, IF n < m.commit THEN n + 1 ELSE 0))
  BY Zenon DEF HandleHeartbeat
<1> DEFINE n == Learned(i, b, m.commit)
<1>4. /\ Owner(b) # i /\ m.commit \in Nat
      /\ \A s \in 1 .. m.commit : \E v \in Commands : Known(s, b, v)
  BY <1>3 DEF Inv, MessageOK
<1>5. /\ n \in Nat /\ commit[i] <= n
      /\ \A s \in commit[i] + 1 .. n : s <= m.commit /\ VoteAt(votes[i], s).bal = b
  BY <1>2, <1>4, LearnedFacts, Zenon
<1>6. /\ Follows(i, b) /\ b >= maxBal[i] /\ commit' = [commit EXCEPT ![i] = n]
      /\ UNCHANGED <<votes, historyVars>>
  BY <1>1, <1>3, <1>4, SeeFollows DEF HandleHeartbeat
<1>7. msgs \subseteq msgs' /\ \A r \in msgs' \ msgs : r.type # "2a" /\ MessageOK(r)
  BY <1>3, <1>4, <1>5 DEF MessageOK, HeartbeatReply
<1> HIDE DEF n
<1>8. ASSUME NEW s \in 1 .. n PROVE s <= Len(votes[i]) /\ Known(s, b, votes[i][s].val)
  <2>1. CASE s <= commit[i] BY <1>1, <1>6, <2>1, KnownLater DEF CommitOK, Typed
  <2>2. CASE s > commit[i]
    <3>1. s \in 1 .. m.commit /\ VoteAt(votes[i], s).bal = b BY <1>2, <1>4, <1>5, <2>2
    <3>2. s <= Len(votes[i]) /\ votes[i][s].val \in Commands /\ Offered(s, b, votes[i][s].val)
      BY <1>1, <3>1, Constants DEF VotesOK, Genuine, VoteAt
    <3>3. PICK v \in Commands : Known(s, b, v) BY <1>4, <3>1
    <3>4. v = votes[i][s].val BY <3>2, <3>3, KnownIsFinal
    <3> QED BY <3>2, <3>3, <3>4
  <2> QED BY <1>2, <2>1, <2>2
<1>9. n <= Len(votes[i]) BY <1>2, <1>5, <1>8
<1>10. Step(i) /\ maxBal'[i] = b /\ commit'[i] = n
  <2>1. Typed' BY <1>1, <1>5, <1>6, <1>9 DEF Typed, Follows, StepDown
  <2> QED BY <1>5, <1>6, <1>7, <2>1, Basics DEF Step, Follows, StepDown
<1>11. Stable BY <1>10, StepFacts
<1>12. CommitOK(i)' BY <1>6, <1>8, <1>10, <1>11 DEF CommitOK, Stable
<1> QED BY <1>6, <1>7, <1>10, <1>12, StepKeeps DEF Restores, Follows

\* Replica i changes nothing that matters, except that it may send messages or step down.
Quiet(i) ==
    /\ UNCHANGED <<maxBal, votes, commit, cast, committed>> /\ msgs \subseteq msgs'
    /\ UNCHANGED <<phase, promised, best, acks>> \/ (StepDown(i) /\ UNCHANGED msgs)
    /\ \A m \in msgs' \ msgs : MessageOK(m) /\ (m.type = "2a" => Holds(i, m.slot, m.bal, m.val))

LEMMA QuietKeeps == ASSUME Inv, NEW i \in Replica, Quiet(i) PROVE Keeps
<1>1. Typed' BY DEF Inv, Typed, Quiet, StepDown
<1>2. Step(i) BY <1>1, Basics DEF Quiet, Step, StepDown, Holds
<1>3. Restores(i) BY Basics DEF Quiet, Restores, StepDown
<1> QED BY <1>2, <1>3, StepKeeps

LEMMA LeaderIsQuiet ==
    ASSUME Inv, NEW i \in Replica, NEW j, Resend(i) \/ Heartbeat(i) \/ HandleHeartbeatReply(i, j)
    PROVE Quiet(i)
<1>1. /\ phase[i] = "lead" /\ Owner(maxBal[i]) = i /\ commit[i] \in Nat /\ Len(votes[i]) \in Nat
      /\ commit[i] <= Len(votes[i]) /\ Proposed(i) = Len(votes[i])
  BY DEF Inv, Typed, Proposed, Resend, Heartbeat, HandleHeartbeatReply, HandleReply
<1>2. \A s \in 1 .. Len(votes[i]) : votes[i][s].val \in Commands BY <1>1 DEF Inv, LeaderOK
<1> USE <1>1, <1>2 DEF Quiet, MessageOK, Holds
<1>3. CASE Resend(i) BY <1>3 DEF Resend, Msg2a
<1>4. CASE Heartbeat(i)
  <2>1. \A s \in 1 .. commit[i] : \E v \in Commands : Known(s, maxBal[i], v) BY DEF Inv, CommitOK
  <2> QED BY <1>4, <2>1 DEF Heartbeat, HeartbeatMsg
<1>5. ASSUME NEW m \in msgs, HandleReply(i, j, m) PROVE Quiet(i)
  <2> DEFINE last == IF m.missing = 0 THEN -1 ELSE Min2(commit[i], m.missing + MaxEntries - 1)
             S == Span(Max2(m.missing, Base(i) + 1), last)
  <2>1. j # i /\ m.missing \in Nat BY <1>5 DEF Inv, HandleReply
  <2>2. S \subseteq 1 .. Len(votes[i]) BY <2>1, Constants, CommittedAreCommands DEF Min2, Max2
  <2>3. /\ SendAll({Msg2a(j, maxBal[i], s, votes[i][s].val) : s \in S})
        /\ UNCHANGED <<maxBal, votes, commit, phase, promised, best, acks, historyVars>>
    BY <1>5, Zenon DEF HandleReply
  <2> HIDE DEF S
  <2> QED BY <2>1, <2>2, <2>3 DEF Msg2a
<1> QED BY <1>3, <1>4, <1>5, Zenon DEF HandleHeartbeatReply

LEMMA NextKeeps == ASSUME Inv, [Next]_vars PROVE Keeps
<1>1. ASSUME NEW i \in Replica,
             \/ StartReadRound(i) \/ AnswerReads(i) \/ Restart(i) \/ UNCHANGED vars
             \/ \E x : ClientRead(i, x) \/ LoseQuorum(i, x)
      PROVE Quiet(i)
  BY <1>1 DEF Quiet, StartReadRound, AnswerReads, Restart, vars, ClientRead, LoseQuorum, MessageOK,
              ReadResponse
<1>2. \E i \in Replica : TRUE BY DEF Inv, QuorumsOK
<1>3. 1 .. MaxBallot \subseteq Pos /\ 1 .. MaxSlot \subseteq Pos /\ Crashable \subseteq Replica
  BY Constants, BoundsAssumption
<1> QED
  BY <1>1, <1>2, <1>3, Phase1aKeeps, Phase1bKeeps, ReceivePromiseKeeps, BecomeLeaderKeeps,
     ProposeKeeps, Phase2bKeeps, ReceiveAcceptedKeeps, CommitKeeps, HandleHeartbeatKeeps,
     LeaderIsQuiet, QuietKeeps
  DEF Next

LEMMA InitInv == ASSUME QuorumsOK, Init PROVE Inv
<1> USE DEF Init
<1>1. Typed BY DEF Typed
<1>2. \A a, s, b, v : ~ Accepted(a, s, b) /\ ~ Offered(s, b, v) BY DEF Accepted, Offered, Voted
<1>3. \A i \in Replica : VotesOK(i) BY <1>2, Constants DEF VotesOK, Genuine, VoteAt
<1> QED BY <1>1, <1>2, <1>3
        DEF Inv, OffersOK, LogOK, CommitOK, OwnerOK, CandidateOK, LeaderOK, AcksOK

-----------------------------------------------------------------------------
\* What follows from the invariant

LEMMA NextRefines == ASSUME Inv, [Next]_vars PROVE [ReplicatedLog!Next]_ReplicatedLog!vars
<1>1. committed \in Seq(Commands) /\ committed' \in Seq(Commands) /\ LogGrows
  BY NextKeeps, Zenon DEF Keeps, Inv, Typed
<1> QED BY <1>1, PrefixIsSame DEF LogGrows, ReplicatedLog!Next, ReplicatedLog!IsPrefix

LEMMA ChosenIs ==
    ASSUME QuorumsOK, Typed, NEW s, NEW v
    PROVE v \in Chosen(s) <=> v \in Commands /\ \E b \in Nat : ChosenAt(s, b, v)
<1> DEFINE InSlot == {d \in cast : d.slot = s}
           Voters(b) == {c.acc : c \in {d \in InSlot : d.bal = b /\ d.val = v}}
           Bals == {d.bal : d \in InSlot}
<1>1. cast \subseteq [acc : Replica, slot : Pos, bal : Pos, val : Commands] BY DEF Typed, Casts
<1>2. v \in Chosen(s) <=> v \in Entries /\ \E b \in Bals : IsQuorum(Voters(b)) BY Zenon DEF Chosen
<1>3. \A a, b : Voted(a, s, b, v) => a \in Voters(b) /\ b \in Bals /\ v \in Commands
  BY <1>1 DEF Voted
<1>4. \A b : \A a \in Voters(b) : a \in Replica /\ Voted(a, s, b, v) BY <1>1 DEF Voted
<1>5. Bals \subseteq Nat /\ Commands \subseteq Entries BY <1>1 DEF Commands
<1> HIDE DEF Voters, Bals
<1>6. ASSUME NEW b PROVE IsQuorum(Voters(b)) <=> ChosenAt(s, b, v)
  <2>1. Voters(b) \in SUBSET Replica BY <1>4
  <2>2. IsQuorum(Voters(b)) => ChosenAt(s, b, v) BY <1>4, <2>1, Zenon DEF ChosenAt, Quorums
  <2> QED BY <1>3, <2>1, <2>2, Zenon DEF ChosenAt, QuorumsOK
<1>7. \A b : ChosenAt(s, b, v) => b \in Bals /\ v \in Commands BY <1>3 DEF ChosenAt, QuorumsOK
<1> QED BY <1>2, <1>5, <1>6, <1>7

\* The entries that a replica has committed are a prefix of the log of the refinement.
LearnedIsCommitted ==
    \A i \in Replica : \A s \in 1 .. commit[i] :
        s <= Len(committed) /\ votes[i][s].val = committed[s]

Safe == Agreement /\ Nontriviality /\ LearnedIsChosen /\ LogsAgree /\ LearnedIsCommitted

LEMMA InvIsSafe == ASSUME Inv PROVE Safe
<1>1. QuorumsOK /\ Typed BY DEF Inv
<1>2. ASSUME NEW s \in Pos PROVE Cardinality(Chosen(s)) <= 1
  <2>1. ASSUME NEW v \in Chosen(s), NEW w \in Chosen(s) PROVE v = w
    <3>1. PICK b, c \in Nat : {v, w} \subseteq Commands /\ ChosenAt(s, b, v) /\ ChosenAt(s, c, w)
      BY <1>1, ChosenIs
    <3> QED BY <1>1, <3>1, ChosenIsOffered, ChosenIsFinal
  <2>2. Chosen(s) = {} \/ \E v : Chosen(s) = {v} BY <2>1, Zenon
  <2> QED BY <2>2, SmallSets
<1>3. Agreement BY <1>2, Constants DEF Agreement
<1>4. Nontriviality BY <1>1, ChosenIs DEF Nontriviality, Commands
<1>5. \A i \in Replica : /\ Base(i) = 0 /\ commit[i] \in Nat /\ CommitOK(i)
                         /\ \A s \in 1 .. commit[i] :
                             VoteAt(votes[i], s) = votes[i][s] /\ votes[i][s].val \in Commands
  BY CommittedAreCommands DEF Inv, Typed, VoteAt
<1>6. LearnedIsChosen BY <1>1, <1>5, ChosenIs DEF LearnedIsChosen, CommitOK, Known
<1>7. LearnedIsCommitted BY <1>5 DEF LearnedIsCommitted, CommitOK, Known
<1>8. LogsAgree BY <1>5, <1>7 DEF LogsAgree, LearnedIsCommitted, Max2, Min2
<1> QED BY <1>3, <1>4, <1>6, <1>7, <1>8 DEF Safe

-----------------------------------------------------------------------------

\* tlapm's library comes last, because it slows down every obligation after it.
Library == INSTANCE FiniteSetTheorems

LEMMA MajoritiesAreQuorums == QuorumsOK
<1>1. \A S \in SUBSET Replica : Cardinality(S) \in Nat
  BY FiniteReplicas, Library!FS_Subset, Library!FS_CardinalityType, Zenon
  DEF Cardinality, IsFiniteSet, Library!Cardinality, Library!IsFiniteSet
<1>2. ASSUME NEW S \in SUBSET Replica PROVE IsQuorum(S) <=> IsMajority(S, Replica)
  <2>1. S \cap Replica = S /\ Cardinality(S) \in Nat /\ Cardinality(Replica) \in Nat BY <1>1, Zenon
  <2> QED BY <2>1 DEF IsQuorum, AcceptSize, IsMajority
<1>3. \A P, Q \in Quorums : \E a \in Replica : a \in P /\ a \in Q
  BY <1>2, FiniteReplicas, Majorities DEF Quorums
<1>4. \A Q \in Quorums, S \in SUBSET Replica : Q \subseteq S => IsQuorum(S)
  BY <1>2, FiniteReplicas, Majorities, Zenon DEF Quorums
<1> QED BY <1>3, <1>4, FiniteReplicas, Zenon DEF QuorumsOK, Quorums, IsPrepareQuorum, PrepareSize

THEOREM InvHolds == Spec => []Inv
<1>1. Init => Inv BY InitInv, MajoritiesAreQuorums
<1>2. Inv /\ [Next]_vars => Inv' BY NextKeeps DEF Keeps
<1> QED BY <1>1, <1>2, PTL DEF Spec

THEOREM Safety == Spec => []Safe
<1>1. Inv => Safe BY InvIsSafe
<1> QED BY <1>1, InvHolds, PTL

THEOREM Refinement == Spec => ReplicatedLog!Spec
<1>1. Init => ReplicatedLog!Init BY DEF Init, ReplicatedLog!Init
<1>2. Inv /\ [Next]_vars => [ReplicatedLog!Next]_ReplicatedLog!vars BY NextRefines
<1> QED BY <1>1, <1>2, InvHolds, PTL DEF Spec, ReplicatedLog!Spec
=============================================================================
