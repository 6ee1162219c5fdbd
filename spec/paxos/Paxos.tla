-------------------------------- MODULE Paxos --------------------------------
(***************************************************************************)
(* Paxos for one decision, after Leslie Lamport, "Paxos Made Simple"       *)
(* (2001), to whose sections the comments refer.                           *)
(*                                                                         *)
(* Two phases: a proposer first collects promises from a quorum of         *)
(* acceptors, then asks them to accept a value.  Each acceptor keeps two   *)
(* numbers: the highest ballot it has SEEN, and the highest ballot it has  *)
(* ACCEPTED, with the value.  The first keeps old proposers out; the       *)
(* second tells new proposers what may have been chosen already.  A value  *)
(* is chosen when a quorum accepted it at the SAME ballot.                 *)
(*                                                                         *)
(* What may go wrong is part of the module:                                *)
(*                                                                         *)
(*  - Messages are lost, duplicated, delayed and reordered.  The network   *)
(*    is a set that only grows, which stands for all four: a message that  *)
(*    nobody ever receives is a lost one, a message received again is a    *)
(*    duplicate, and a set has no order.  Nothing forces a step that       *)
(*    receives, so an explicit action that loses a message would only add  *)
(*    states in which less can happen.                                     *)
(*                                                                         *)
(*  - Processes crash and restart.  A process that is down takes no step,  *)
(*    and no other process can tell that from a slow one; so what matters  *)
(*    of a crash is what is gone afterwards, and crash and restart are one *)
(*    action, named Restart, for each role.  It resets what is volatile    *)
(*    and keeps what is durable.  A step and the write to disk that it     *)
(*    needs are one action too: messages leave after the write, so a crash *)
(*    before the write is a step that never happened.                      *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

\* The types are only for Apalache. It uses one record type for all messages, and each message has some of the fields.
\* @typeAlias: message = [type: Str, acc: ACCEPTOR, bal: Int, val: VALUE, maxVBal: Int, maxVal: VALUE];
Paxos_typedefs == TRUE

CONSTANTS
    \* @type: Set(VALUE);
    Value,     \* the values that can be chosen
    \* @type: Set(PROPOSER);
    Proposer,  \* the processes that start ballots
    \* @type: Set(ACCEPTOR);
    Acceptor,  \* the processes whose votes choose
    \* @type: Set(LEARNER);
    Learner,   \* the processes that find out what was chosen
    \* @type: Set(Set(ACCEPTOR));
    Quorum,    \* the sets of acceptors that suffice to choose: majorities, or anything else that intersects
    \* @type: Set(Int);
    Ballot,    \* the proposal numbers: naturals, so that -1 can mean "none yet"
    \* @type: Int -> PROPOSER;
    Owner,     \* Owner[b]: the only proposer who may use ballot b, so that no two ever share a number (section 2.5)
    \* @type: PROPOSER -> Set(VALUE);
    Input,     \* Input[p]: the values that clients asked proposer p to propose; it is free to propose these only
    \* @type: VALUE;
    None       \* the value of an acceptor that has accepted nothing, and of a learner that has learned nothing

VARIABLES
    \* @type: PROPOSER -> Int;
    bal,       \* bal[p]: the highest ballot that proposer p has started: DURABLE, or a number would be used twice
    \* @type: PROPOSER -> Str;
    phase,     \* phase[p]: "prepare" while p collects promises for bal[p], otherwise "idle": volatile
    \* @type: PROPOSER -> Set($message);
    promises,  \* promises[p]: the promises for bal[p] that p has received: volatile
    \* @type: ACCEPTOR -> Int;
    maxBal,    \* maxBal[a]: the highest ballot that acceptor a has seen: DURABLE, or a promise would be broken
    \* @type: ACCEPTOR -> Int;
    maxVBal,   \* maxVBal[a]: the highest ballot in which a has accepted a value: DURABLE, or a choice would be lost
    \* @type: ACCEPTOR -> VALUE;
    maxVal,    \* maxVal[a]: the value it accepted there: DURABLE, with maxVBal
    \* @type: LEARNER -> VALUE;
    learned,   \* learned[l]: the value that learner l has learned: volatile, as it can be learned again
    \* @type: Set($message);
    msgs       \* every message ever sent

\* The variables of each role, to keep UNCHANGED short.
proposerVars == <<bal, phase, promises>>
acceptorVars == <<maxBal, maxVBal, maxVal>>

\* One name for the whole state, because [Next]_vars needs it.
vars == <<bal, phase, promises, maxBal, maxVBal, maxVal, learned, msgs>>

\* The sets of acceptors whose promises allow a proposal. A configuration may replace this definition. It is not a constant, so
\* that other configurations need not mention it.
\* @type: Set(Set(ACCEPTOR));
PrepareQuorum == Quorum

\* Every prepare quorum intersects every quorum, so a proposer hears of any value chosen before. Two quorums need not intersect,
\* because a ballot has one value (Howard, Malkhi and Spiegelman, "Flexible Paxos", 2016). This is an operator as well as an
\* ASSUME, so that a bug model can remove it and show the consequence.
QuorumsIntersect == \A Q \in PrepareQuorum, R \in Quorum : Q \cap R # {}

\* The one fact about quorums that the algorithm rests on; that they are majorities is never used.
ASSUME QuorumAssumption == QuorumsIntersect /\ \A Q \in PrepareQuorum \cup Quorum : Q \subseteq Acceptor

\* Ballots are compared with each other and with -1, below all of them.
ASSUME BallotAssumption == Ballot \subseteq Nat

\* The ballots are divided among the proposers, and clients ask for values.
ASSUME OwnerAssumption == Owner \in [Ballot -> Proposer] /\ Input \in [Proposer -> SUBSET Value]

-----------------------------------------------------------------------------

\* The messages of the two phases. A promise contains the acceptor's latest vote, because the proposer needs it to pick a
\* value.
Msg1a(b) == [type |-> "1a", bal |-> b]
Msg1b(a, b, vb, v) == [type |-> "1b", acc |-> a, bal |-> b, maxVBal |-> vb, maxVal |-> v]
Msg2a(b, v) == [type |-> "2a", bal |-> b, val |-> v]
Msg2b(a, b, v) == [type |-> "2b", acc |-> a, bal |-> b, val |-> v]

\* The set of all possible messages, for TypeOK.
Message ==
    {Msg1a(b) : b \in Ballot}
    \cup {Msg1b(a, b, vb, v) : a \in Acceptor, b \in Ballot, vb \in Ballot \cup {-1}, v \in Value \cup {None}}
    \cup {Msg2a(b, v) : b \in Ballot, v \in Value}
    \cup {Msg2b(a, b, v) : a \in Acceptor, b \in Ballot, v \in Value}

\* Sending a message again changes nothing, because the network may duplicate any message anyway.
Send(m) == msgs' = msgs \cup {m}

\* S contains a quorum that can choose a value.
HasQuorum(S) == \E Q \in Quorum : Q \subseteq S

\* S contains a quorum whose promises allow a proposal.
HasPrepareQuorum(S) == \E Q \in PrepareQuorum : Q \subseteq S

-----------------------------------------------------------------------------

\* At first no ballot was started, nobody promised or accepted anything, and the network is empty.
Init ==
    /\ bal = [p \in Proposer |-> -1]
    /\ phase = [p \in Proposer |-> "idle"]
    /\ promises = [p \in Proposer |-> {}]
    /\ maxBal = [a \in Acceptor |-> -1]
    /\ maxVBal = [a \in Acceptor |-> -1]
    /\ maxVal = [a \in Acceptor |-> None]
    /\ learned = [l \in Learner |-> None]
    /\ msgs = {}

\* Phase 1(a), section 2.2: proposer p starts its own ballot b, higher than any that it started before, and asks for promises.
\* It discards the promises that it holds, because they were for a lower ballot.
Phase1a(p, b) ==
    /\ Owner[b] = p
    /\ b > bal[p]
    /\ bal' = [bal EXCEPT ![p] = b]
    /\ phase' = [phase EXCEPT ![p] = "prepare"]
    /\ promises' = [promises EXCEPT ![p] = {}]
    /\ Send(Msg1a(b))
    /\ UNCHANGED <<acceptorVars, learned>>

\* Phase 1(b), section 2.2: acceptor a promises to accept nothing below b, if b is higher than all that it has seen, and
\* reports the highest ballot in which it accepted, with the value.
Phase1b(a, b) ==
    /\ Msg1a(b) \in msgs
    /\ b > maxBal[a]
    /\ maxBal' = [maxBal EXCEPT ![a] = b]
    /\ Send(Msg1b(a, b, maxVBal[a], maxVal[a]))
    /\ UNCHANGED <<proposerVars, maxVBal, maxVal, learned>>

\* The acceptors whose promises p holds.
Promised(p) == {m.acc : m \in promises[p]}

\* Between the phases, section 2.2: proposer p receives a's promise for ballot b. It counts only for the ballot that p is
\* preparing, because promises for different ballots do not form a quorum. Once a quorum has promised, further promises are
\* ignored. An acceptor promises each ballot at most once, so a and b determine the message.
ReceivePromise(p, a, b) ==
    /\ \E m \in msgs :
        /\ m.type = "1b" /\ m.acc = a /\ m.bal = b
        /\ phase[p] = "prepare"
        /\ b = bal[p]
        /\ ~ HasPrepareQuorum(Promised(p))
        /\ promises' = [promises EXCEPT ![p] = @ \cup {m}]
    /\ UNCHANGED <<bal, phase, acceptorVars, learned, msgs>>

\* The promises that report a vote at the highest reported ballot. The set is empty if no promise reports a vote.
HighestVotes(p) ==
    {m \in promises[p] : m.maxVBal # -1 /\ \A n \in promises[p] : n.maxVBal <= m.maxVBal}

\* The rule of section 2.2 that makes Paxos safe: if any acceptor of the quorum accepted something, the value accepted at
\* the highest ballot must be proposed, because it may have been chosen; only if none did is the proposer free.
Proposable(p) ==
    IF HighestVotes(p) = {} THEN Input[p] ELSE {m.maxVal : m \in HighestVotes(p)}

\* Phase 2(a), section 2.2: with promises from a quorum, proposer p asks the acceptors to accept v. It then discards the
\* promises, because it must never propose a second value at the same ballot. A proposer holds promises only while it is
\* preparing, so the action needs no guard on the phase.
Phase2a(p, v) ==
    /\ HasPrepareQuorum(Promised(p))
    /\ v \in Proposable(p)
    /\ phase' = [phase EXCEPT ![p] = "idle"]
    /\ promises' = [promises EXCEPT ![p] = {}]
    /\ Send(Msg2a(bal[p], v))
    /\ UNCHANGED <<bal, acceptorVars, learned>>

\* Phase 2(b), section 2.2: acceptor a accepts v at b unless it has promised a higher ballot. It also raises maxBal, so that it
\* accepts no lower ballot afterwards.
Phase2b(a, b, v) ==
    /\ Msg2a(b, v) \in msgs
    /\ b >= maxBal[a]
    /\ maxBal' = [maxBal EXCEPT ![a] = b]
    /\ maxVBal' = [maxVBal EXCEPT ![a] = b]
    /\ maxVal' = [maxVal EXCEPT ![a] = v]
    /\ Send(Msg2b(a, b, v))
    /\ UNCHANGED <<proposerVars, learned>>

\* The acceptors that reported accepting v at b. Votes for the same value at different ballots, such as (1, v) and (3, v), do
\* not form a quorum.
AcceptedBy(b, v) == {a \in Acceptor : Msg2b(a, b, v) \in msgs}

\* Learning, section 2.3: learner l has heard from a quorum that accepted v at b. The acceptances that it has received are not
\* modelled, because the step can simply wait for a quorum, and a crash would lose them anyway.
Learn(l, b, v) ==
    /\ HasQuorum(AcceptedBy(b, v))
    /\ learned' = [learned EXCEPT ![l] = v]
    /\ UNCHANGED <<proposerVars, acceptorVars, msgs>>

\* Proposer p crashes and restarts. It loses its promises, and no longer knows whether it has proposed a value in its ballot. So
\* it may continue only with a higher ballot, which is why bal is durable.
RestartProposer(p) ==
    /\ phase' = [phase EXCEPT ![p] = "idle"]
    /\ promises' = [promises EXCEPT ![p] = {}]
    /\ UNCHANGED <<bal, acceptorVars, learned, msgs>>

\* Acceptor a crashes and restarts. All that it knows is durable, so nothing changes: that IS the requirement of section
\* 2.5, stable storage. The code has to go through its disk and come back the same, and the bug models show
\* what happens when it does not.
RestartAcceptor(a) ==
    /\ maxBal' = [maxBal EXCEPT ![a] = @]
    /\ maxVBal' = [maxVBal EXCEPT ![a] = @]
    /\ maxVal' = [maxVal EXCEPT ![a] = @]
    /\ UNCHANGED <<proposerVars, learned, msgs>>

\* Learner l crashes and restarts, and has forgotten what it learned. That is harmless: the acceptors still know.
RestartLearner(l) ==
    /\ learned' = [learned EXCEPT ![l] = None]
    /\ UNCHANGED <<proposerVars, acceptorVars, msgs>>

\* Every process may take any of its steps at any time; the choices are all over constants, so that every engine names
\* every step by the same action and parameters.
Next ==
    \/ \E p \in Proposer, b \in Ballot : Phase1a(p, b)
    \/ \E a \in Acceptor, b \in Ballot : Phase1b(a, b)
    \/ \E p \in Proposer, a \in Acceptor, b \in Ballot : ReceivePromise(p, a, b)
    \/ \E p \in Proposer, v \in Value : Phase2a(p, v)
    \/ \E a \in Acceptor, b \in Ballot, v \in Value : Phase2b(a, b, v)
    \/ \E l \in Learner, b \in Ballot, v \in Value : Learn(l, b, v)
    \/ \E p \in Proposer : RestartProposer(p)
    \/ \E a \in Acceptor : RestartAcceptor(a)
    \/ \E l \in Learner : RestartLearner(l)

\* The specification has no fairness. By the FLP theorem, no such algorithm can guarantee a decision.
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------

\* The shapes of the variables; also, that ballots stay within those that the model has.
TypeOK ==
    /\ bal \in [Proposer -> Ballot \cup {-1}]
    /\ phase \in [Proposer -> {"idle", "prepare"}]
    /\ \A p \in Proposer : promises[p] \subseteq msgs
    /\ maxBal \in [Acceptor -> Ballot \cup {-1}]
    /\ maxVBal \in [Acceptor -> Ballot \cup {-1}]
    /\ maxVal \in [Acceptor -> Value \cup {None}]
    /\ learned \in [Learner -> Value \cup {None}]
    /\ msgs \subseteq Message

\* The values chosen so far, by the definition of section 2.2: a quorum accepted the value, all at one ballot.
chosen == {v \in Value : \E b \in Ballot : HasQuorum(AcceptedBy(b, v))}

\* The property that Paxos is for (section 2.1): two values are never both chosen.
Agreement == Cardinality(chosen) <= 1

\* Only what a client asked for is chosen (section 2.1); without this an algorithm that always chooses the same value would do.
Nontriviality == \A v \in chosen : \E p \in Proposer : v \in Input[p]

\* A learner never believes that something was chosen that was not (section 2.1).
LearnedIsChosen == \A l \in Learner : learned[l] # None => learned[l] \in chosen

\* At one ballot only one value is proposed, so that acceptors at one ballot cannot disagree.
OneValuePerBallot ==
    \A b \in Ballot, v, w \in Value : Msg2a(b, v) \in msgs /\ Msg2a(b, w) \in msgs => v = w

\* What is accepted was proposed at that ballot: acceptors do not make values up.
AcceptedWasProposed ==
    \A m \in msgs : m.type = "2b" => Msg2a(m.bal, m.val) \in msgs

\* An acceptor never has a vote above the highest ballot that it has seen.
VotedBelowSeen == \A a \in Acceptor : maxVBal[a] <= maxBal[a]

\* An acceptor stores its highest vote, so its promises report the truth.
LastVoteRemembered ==
    \A a \in Acceptor :
        /\ maxVBal[a] # -1 => Msg2b(a, maxVBal[a], maxVal[a]) \in msgs
        /\ \A m \in msgs : m.type = "2b" /\ m.acc = a => m.bal <= maxVBal[a]

\* A promise for b is kept: no vote of its sender lies between the vote that it reported and b, now or ever after.
PromisesKept ==
    \A m, n \in msgs :
        m.type = "1b" /\ n.type = "2b" /\ n.acc = m.acc => n.bal <= m.maxVBal \/ n.bal >= m.bal

\* Every promise answers a prepare request.
PromisedWasPrepared ==
    \A m \in msgs : m.type = "1b" => Msg1a(m.bal) \in msgs

\* A proposer holds promises only for the ballot that it is preparing.
PromisesAreForBallot ==
    \A p \in Proposer : \A m \in promises[p] : phase[p] = "prepare" /\ m.bal = bal[p]

\* A proposer prepares only its own ballots, and only those in which no value has been proposed yet.
PreparedIsUnused ==
    \A p \in Proposer : phase[p] = "prepare" => Owner[bal[p]] = p /\ \A v \in Value : Msg2a(bal[p], v) \notin msgs

\* The ballot of a proposer never falls, not even in a crash.
MonotonicBal == [][\A p \in Proposer : bal'[p] >= bal[p]]_vars

\* The highest ballot seen never falls, not even in a crash.
MonotonicMaxBal == [][\A a \in Acceptor : maxBal'[a] >= maxBal[a]]_vars

\* The highest ballot accepted never falls, not even in a crash.
MonotonicMaxVBal == [][\A a \in Acceptor : maxVBal'[a] >= maxVBal[a]]_vars

\* A learner may forget, but it never learns a second value in place of the first.
LearnedStable == [][\A l \in Learner : learned[l] # None => learned'[l] \in {learned[l], None}]_vars

-----------------------------------------------------------------------------

\* Voting's votes are the 2b messages, because a crash cannot take those back.
votes == [a \in Acceptor |-> {<<m.bal, m.val>> : m \in {n \in msgs : n.type = "2b" /\ n.acc = a}}]

\* Paxos is Voting with messages. maxBal is the same in both, and an acceptor's votes are its 2b messages. The other variables
\* let a proposer establish ShowsSafeAt without reading the acceptors' state.
V == INSTANCE Voting

\* Safety follows from this refinement. A step that is not a step of Voting must leave votes and maxBal unchanged.
RefinesVoting == V!Spec

\* The guarantee to users. It follows from RefinesVoting, and is also checked directly.
C == INSTANCE Consensus

\* Only one choice is ever made, and it is never taken back.
RefinesConsensus == C!Spec
=============================================================================
