----------------------------- MODULE Paxos_proofs -----------------------------
(***************************************************************************)
(* Paxos.tla is safe, with its messages and crashes, for any processes,    *)
(* values and ballots.  The proof never expands PrepareQuorum, so it also  *)
(* covers Flexible Paxos.  docs/proofs.md says how to check it.            *)
(*                                                                         *)
(* The idea: once v is proposed, no other value can still be chosen at a   *)
(* lower ballot.  The set of pairs that can still be chosen only shrinks,  *)
(* so only Phase2a needs an argument (ProposalIsSafe).                     *)
(***************************************************************************)
EXTENDS Paxos, Basics_proofs

\* Without a quorum of one kind, QuorumAssumption would allow an empty quorum of the other kind.
ASSUME SomeQuorum == Quorum # {} /\ PrepareQuorum # {}

Proposed(b, v) == Msg2a(b, v) \in msgs
Voted(a, b, v) == Msg2b(a, b, v) \in msgs
SentPromises == {m \in msgs : m.type = "1b"}

\* Every acceptor of some quorum has voted for v at b, or may still vote at b.
Choosable(b, v) == \E Q \in Quorum : \A a \in Q : Voted(a, b, v) \/ maxBal[a] <= b

Typed ==
    /\ bal \in [Proposer -> Ballot \cup {-1}]
    /\ phase \in [Proposer -> {"idle", "prepare"}]
    /\ promises \in [Proposer -> SUBSET SentPromises]
    /\ maxBal \in [Acceptor -> Int]
    /\ maxVBal \in [Acceptor -> Ballot \cup {-1}]
    /\ maxVal \in [Acceptor -> Value \cup {None}]
    /\ learned \in [Learner -> Value \cup {None}]

\* A proposer prepares only its own ballots, and never returns to a ballot in which it has proposed.
ProposersInv ==
    /\ PromisesAreForBallot
    /\ \A p \in Proposer : phase[p] = "prepare" => bal[p] \in Ballot /\ Owner[bal[p]] = p
    /\ \A b \in Ballot, v \in Value : Proposed(b, v) =>
        b < bal[Owner[b]] \/ (b = bal[Owner[b]] /\ phase[Owner[b]] = "idle")

\* An acceptor votes only for proposals, and stores its highest vote.
AcceptorsInv ==
    \A a \in Acceptor :
        /\ maxVBal[a] <= maxBal[a]
        /\ maxVBal[a] # -1 => maxVal[a] \in Value /\ Proposed(maxVBal[a], maxVal[a])
        /\ \A b \in Ballot, v \in Value : Voted(a, b, v) => Proposed(b, v) /\ b <= maxVBal[a]

\* A promise reports the highest vote that its sender ever casts below the promised ballot.
PromisesInv ==
    \A m \in SentPromises :
        /\ m.acc \in Acceptor /\ m.bal \in Ballot /\ m.maxVBal \in Ballot \cup {-1}
        /\ m.maxVBal < m.bal /\ m.bal <= maxBal[m.acc]
        /\ m.maxVBal # -1 => m.maxVal \in Value /\ Proposed(m.maxVBal, m.maxVal)
        /\ \A b \in Ballot, v \in Value : Voted(m.acc, b, v) /\ b < m.bal => b <= m.maxVBal

IsSafe(b, v) ==
    /\ \E p \in Proposer : v \in Input[p]
    /\ \A w \in Value : Proposed(b, w) => w = v
    /\ \A c \in Ballot, w \in Value : c < b /\ Choosable(c, w) => w = v

ProposalsInv == \A b \in Ballot, v \in Value : Proposed(b, v) => IsSafe(b, v)

Inv == Typed /\ ProposersInv /\ AcceptorsInv /\ PromisesInv /\ ProposalsInv /\ LearnedIsChosen

-----------------------------------------------------------------------------

USE BallotAssumption DEF proposerVars, acceptorVars, PromisesAreForBallot

LEMMA QuorumsMeet == \A P \in PrepareQuorum, Q \in Quorum : \E a \in Acceptor : a \in P /\ a \in Q
  BY QuorumAssumption, Zenon DEF QuorumsIntersect

LEMMA ChoosableShrinks ==
    ASSUME NEW c, NEW w, Choosable(c, w)',
           \A a \in Acceptor :
               Voted(a, c, w)' \/ maxBal'[a] <= c => Voted(a, c, w) \/ maxBal[a] <= c
    PROVE Choosable(c, w)
<1>1. \A Q \in Quorum : \A a \in Q : a \in Acceptor BY ONLY QuorumAssumption, Zenon
<1> QED BY <1>1 DEF Choosable

LEMMA ProposalIsSafe ==
    ASSUME Inv, NEW p \in Proposer, NEW v \in Value, Phase2a(p, v)
    PROVE /\ phase[p] = "prepare" /\ bal[p] \in Ballot /\ Owner[bal[p]] = p
          /\ IsSafe(bal[p], v)
<1> USE DEF Inv
<1>1. PICK P \in PrepareQuorum : \A a \in P : \E m \in promises[p] : m.acc = a
  BY DEF Phase2a, HasPrepareQuorum, Promised
<1>2. phase[p] = "prepare" /\ bal[p] \in Ballot /\ Owner[bal[p]] = p
  BY <1>1, QuorumsMeet, SomeQuorum DEF ProposersInv
<1>3. \A m \in promises[p] : m \in SentPromises /\ m.bal = bal[p] BY DEF Typed, ProposersInv
<1>4. v \in Proposable(p) BY DEF Phase2a
<1>5. \E q \in Proposer : v \in Input[q]
  BY <1>3, <1>4 DEF Proposable, HighestVotes, PromisesInv, ProposalsInv, IsSafe
<1>6. \A w \in Value : ~ Proposed(bal[p], w) BY <1>2 DEF ProposersInv
<1>7. ASSUME NEW c \in Ballot, NEW w \in Value, c < bal[p], Choosable(c, w) PROVE w = v
  \* Some acceptor is in both quorums. It has left c, so it has voted for w at c.
  <2>1. PICK m \in promises[p] : Voted(m.acc, c, w) \/ maxBal[m.acc] <= c
    BY <1>1, <1>7, QuorumsMeet DEF Choosable
  <2>2. c <= m.maxVBal /\ Proposed(c, w) BY <2>1, <1>3, <1>7 DEF PromisesInv, AcceptorsInv, Typed
  <2>3. \A n \in promises[p] : n.maxVBal \in Nat \cup {-1} /\ n.maxVBal <= bal[p]
    BY <1>3 DEF PromisesInv
  <2>4. HighestVotes(p) # {}
    <3> DEFINE S == {b \in Nat : \E n \in promises[p] : n.maxVBal = b}
    <3>1. S \in SUBSET Nat /\ m.maxVBal \in S /\ bal[p] \in Nat /\ \A y \in S : y <= bal[p]
      BY <1>2, <2>2, <2>3
    <3>2. PICK x \in S : \A y \in S : x >= y
      <4> HIDE DEF S
      <4> QED BY <3>1, HasGreatest
    <3> QED BY <3>2, <2>3 DEF HighestVotes
  \* So v was proposed at c or later, and that proposal was safe.
  <2>5. PICK h \in HighestVotes(p) : h.maxVal = v BY <1>4, <2>4 DEF Proposable
  <2>6. h.maxVBal \in Ballot /\ c <= h.maxVBal /\ Proposed(h.maxVBal, v)
    BY <1>3, <2>2, <2>5 DEF HighestVotes, PromisesInv
  <2> QED BY <1>7, <2>2, <2>6 DEF ProposalsInv, IsSafe
<1> QED BY <1>2, <1>5, <1>6, <1>7 DEF IsSafe

LEMMA ChosenGrows == [Next]_vars => chosen \subseteq chosen'
<1>1. [Next]_vars => msgs \subseteq msgs'
  BY DEF Next, vars, Send, Phase1a, Phase1b, ReceivePromise, Phase2a, Phase2b, Learn,
         RestartProposer, RestartAcceptor, RestartLearner
<1> QED BY <1>1 DEF chosen, HasQuorum, AcceptedBy

SameProposals == \A b, v : Proposed(b, v)' <=> Proposed(b, v)
SameVotes == \A a, b, v : Voted(a, b, v)' <=> Voted(a, b, v)
SamePromises == SentPromises' = SentPromises

LEMMA InvNext == ASSUME Inv, [Next]_vars PROVE Inv'
<1> USE OwnerAssumption DEF Inv, Typed, SameProposals, SameVotes, SamePromises
<1>a. UNCHANGED learned => LearnedIsChosen' BY ChosenGrows DEF LearnedIsChosen
<1>b. UNCHANGED msgs => SameProposals /\ SameVotes /\ SamePromises
  BY DEF Proposed, Voted, SentPromises
<1>c. ASSUME SameProposals, SameVotes, SamePromises, UNCHANGED acceptorVars
      PROVE AcceptorsInv' /\ PromisesInv' /\ ProposalsInv'
  BY ONLY <1>c, Inv DEF AcceptorsInv, PromisesInv, ProposalsInv, IsSafe, Choosable
<1>1. ASSUME NEW p \in Proposer, NEW b \in Ballot, Phase1a(p, b) PROVE Inv'
  <2> USE <1>1 DEF Phase1a
  <2>1. SameProposals /\ SameVotes /\ SamePromises
    BY DEF Send, Proposed, Voted, SentPromises, Msg1a, Msg2a, Msg2b
  <2>2. ProposersInv' BY <2>1 DEF ProposersInv
  <2> QED BY <2>1, <2>2, <1>a, <1>c
<1>2. ASSUME NEW a \in Acceptor, NEW b \in Ballot, Phase1b(a, b) PROVE Inv'
  <2> USE <1>2 DEF Phase1b
  <2>1. SameProposals /\ SameVotes BY DEF Send, Proposed, Voted, Msg1b, Msg2a, Msg2b
  <2>2. SentPromises' = SentPromises \cup {Msg1b(a, b, maxVBal[a], maxVal[a])}
    BY DEF Send, SentPromises, Msg1b
  <2>3. ProposersInv' /\ AcceptorsInv' BY <2>1 DEF ProposersInv, AcceptorsInv
  <2>4. PromisesInv' BY <2>1, <2>2 DEF PromisesInv, AcceptorsInv, Msg1b
  <2>5. \A c \in Ballot, w \in Value : Choosable(c, w)' => Choosable(c, w)
    BY <2>1, ChoosableShrinks
  <2>6. ProposalsInv' BY <2>1, <2>5 DEF ProposalsInv, IsSafe
  <2> QED BY <2>2, <2>3, <2>4, <2>6, <1>a
<1>3. ASSUME NEW p \in Proposer, NEW a \in Acceptor, NEW b \in Ballot, ReceivePromise(p, a, b)
      PROVE Inv'
  <2> USE <1>3 DEF ReceivePromise
  <2>1. Typed' BY DEF SentPromises
  <2>2. ProposersInv' BY <1>b DEF ProposersInv
  <2> QED BY <2>1, <2>2, <1>a, <1>b, <1>c
<1>4. ASSUME NEW p \in Proposer, NEW v \in Value, Phase2a(p, v) PROVE Inv'
  <2>1. phase[p] = "prepare" /\ bal[p] \in Ballot /\ Owner[bal[p]] = p /\ IsSafe(bal[p], v)
    BY <1>4, ProposalIsSafe
  <2> USE <1>4 DEF Phase2a
  <2>2. SameVotes /\ SamePromises BY DEF Send, Voted, SentPromises, Msg2a, Msg2b
  <2>3. \A c, w : Proposed(c, w)' <=> Proposed(c, w) \/ (c = bal[p] /\ w = v)
    BY DEF Send, Proposed, Msg2a
  <2>4. ProposersInv' BY <2>1, <2>3 DEF ProposersInv
  <2>5. AcceptorsInv' /\ PromisesInv' BY <2>2, <2>3 DEF AcceptorsInv, PromisesInv
  <2>6. \A c \in Ballot, w \in Value : Choosable(c, w)' => Choosable(c, w) BY <2>2 DEF Choosable
  <2>7. ProposalsInv' BY <2>1, <2>3, <2>6 DEF ProposalsInv, IsSafe
  <2> QED BY <2>2, <2>4, <2>5, <2>7, <1>a
<1>5. ASSUME NEW a \in Acceptor, NEW b \in Ballot, NEW v \in Value, Phase2b(a, b, v) PROVE Inv'
  <2> USE <1>5 DEF Phase2b
  <2>1. SameProposals /\ SamePromises /\ Proposed(b, v)
    BY DEF Send, Proposed, SentPromises, Msg2a, Msg2b
  <2>2. \A x, c, w : Voted(x, c, w)' <=> Voted(x, c, w) \/ (x = a /\ c = b /\ w = v)
    BY DEF Send, Voted, Msg2b
  <2>3. ProposersInv' /\ AcceptorsInv' BY <2>1, <2>2 DEF ProposersInv, AcceptorsInv
  <2>4. PromisesInv' BY <2>1, <2>2 DEF PromisesInv
  <2>5. \A c \in Ballot, w \in Value : Choosable(c, w)' => Choosable(c, w)
    BY <2>2, ChoosableShrinks
  <2>6. ProposalsInv' BY <2>1, <2>5 DEF ProposalsInv, IsSafe
  <2> QED BY <2>1, <2>3, <2>4, <2>6, <1>a
<1>6. ASSUME NEW l \in Learner, NEW b \in Ballot, NEW v \in Value, Learn(l, b, v) PROVE Inv'
  <2>1. v \in chosen BY <1>6 DEF Learn, chosen
  <2> QED BY <1>6, <2>1, <1>b, <1>c, ChosenGrows DEF Learn, ProposersInv, LearnedIsChosen
<1>7. ASSUME NEW p \in Proposer, RestartProposer(p) PROVE Inv'
  BY <1>7, <1>a, <1>b, <1>c DEF RestartProposer, ProposersInv
<1>8. ASSUME NEW a \in Acceptor, RestartAcceptor(a) PROVE UNCHANGED vars
  BY <1>8 DEF RestartAcceptor, vars
<1>9. ASSUME NEW l \in Learner, RestartLearner(l) PROVE Inv'
  BY <1>9, <1>b, <1>c, ChosenGrows DEF RestartLearner, ProposersInv, LearnedIsChosen
<1>10. CASE UNCHANGED vars BY <1>10, <1>a, <1>b, <1>c DEF vars, ProposersInv
<1> HIDE DEF Inv
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>7, <1>8, <1>9, <1>10 DEF Next

THEOREM InvHolds == Spec => []Inv
<1>1. Init => Inv
  BY DEF Init, Inv, Typed, ProposersInv, AcceptorsInv, PromisesInv, ProposalsInv, LearnedIsChosen,
         Proposed, Voted, SentPromises
<1>2. Inv /\ [Next]_vars => Inv' BY InvNext
<1> QED BY <1>1, <1>2, PTL DEF Spec

-----------------------------------------------------------------------------

LEMMA NoEmptyQuorum == \A Q \in Quorum : \E a \in Acceptor : a \in Q
  BY QuorumsMeet, SomeQuorum

LEMMA OneChoice == Inv => Nontriviality /\ \A v \in chosen : chosen = {v}
<1> HAVE Inv
<1>1. ASSUME NEW v \in chosen
      PROVE v \in Value /\ \E b \in Ballot : Proposed(b, v) /\ Choosable(b, v)
  <2>1. PICK b \in Ballot, Q \in Quorum : v \in Value /\ \A a \in Q : Voted(a, b, v)
    BY DEF chosen, HasQuorum, AcceptedBy, Voted
  <2> QED BY <2>1, NoEmptyQuorum DEF Inv, AcceptorsInv, Choosable
<1>2. \A v, w \in chosen : v = w BY <1>1 DEF Inv, ProposalsInv, IsSafe
<1>3. Nontriviality BY <1>1 DEF Inv, ProposalsInv, IsSafe, Nontriviality
<1> QED BY <1>2, <1>3

THEOREM Safety == Spec => [](Agreement /\ Nontriviality /\ LearnedIsChosen)
<1>1. Inv => Agreement /\ Nontriviality /\ LearnedIsChosen
  <2>1. Inv => chosen = {} \/ \E v : chosen = {v} BY OneChoice
  <2> QED BY <2>1, OneChoice, SmallSets DEF Agreement, Inv
<1> QED BY <1>1, InvHolds, PTL

THEOREM Refinement == Spec => RefinesConsensus
<1> DEFINE Single == \A v \in chosen : chosen = {v}
<1>1. Init => C!Init BY NoEmptyQuorum DEF Init, C!Init, chosen, HasQuorum, AcceptedBy
<1>2. Inv => Single BY OneChoice
<1>3. Single' /\ [Next]_vars => [C!Next]_C!vars
  <2>1. chosen' \subseteq Value BY DEF chosen
  <2>2. Single' /\ [Next]_vars /\ chosen' # chosen => chosen = {} /\ \E v \in Value : chosen' = {v}
    BY <2>1, ChosenGrows
  <2> QED BY <2>2 DEF C!Next, C!Choose, C!vars
<1> HIDE DEF Single
<1> QED BY <1>1, <1>2, <1>3, InvHolds, PTL DEF Spec, RefinesConsensus, C!Spec
=============================================================================
