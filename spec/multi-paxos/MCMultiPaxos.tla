---------------------------- MODULE MCMultiPaxos ----------------------------
(***************************************************************************)
(* Definitions for bounded models of MultiPaxos, which a .cfg file cannot  *)
(* express.                                                                *)
(***************************************************************************)
EXTENDS MultiPaxos, TLC
LOCAL INSTANCE Apalache

\* The replicas and the commands, by name.
CONSTANTS
    \* @type: REPLICA;
    r1,
    \* @type: REPLICA;
    r2,
    \* @type: REPLICA;
    r3,
    \* @type: VALUE;
    v1,
    \* @type: VALUE;
    v2

CONSTANT
    \* @type: Int;
    MaxHeartbeats    \* how many different heartbeats may be sent

\* Apalache replaces each operator X by OVERRIDE_X. It needs constant bounds, and no slot is above MaxSlot.
OVERRIDE_Span(first, last) == {s \in 1 .. MaxSlot : first <= s /\ s <= last}
OVERRIDE_OwnBallots(i) == {b \in 1 .. MaxBallot : b > maxBal[i] /\ Owner(b) = i}
\* @type: (Int, Int => a) => Seq(a);
OVERRIDE_Tabulate(n, Element(_)) == SubSeq(MkSeq(MaxSlot, Element), 1, n)

\* Values for Order. A replica outside Order only accepts and learns.
\* @type: Seq(REPLICA);
OneLeads == <<r1>>
\* @type: Seq(REPLICA);
TwoLead == <<r1, r2>>
\* @type: Seq(REPLICA);
ThreeLead == <<r1, r2, r3>>

\* Each leader has a command of its own.
OneEach == [i \in Replica |-> IF i = r1 THEN {v1} ELSE {v2}]

\* Only the first leader has a command.
FirstOnly == [i \in Replica |-> IF i = r1 THEN {v1} ELSE {}]

\* Only the second leader has a command.
SecondOnly == [i \in Replica |-> IF i = r2 THEN {v2} ELSE {}]

\* Only r3 answers the leaders, so they learn of each other's proposals only through r3.
ThirdAnswers == \A m \in msgs : m.type \in {"1b", "2b"} => m.from = r3

\* Bounds the number of different heartbeats, because each heartbeat multiplies the states.
HeartbeatsBound ==
    Cardinality({[bal |-> m.bal, commit |-> m.commit, round |-> m.round] : m \in {n \in msgs : n.type = "Heartbeat"}}) <= MaxHeartbeats

\* Allows only heartbeats that confirm a read after every slot is decided.
LastHeartbeats == \A m \in msgs : m.type = "Heartbeat" => m.round > 0 /\ m.commit = MaxSlot

\* Reads start after a commit, and all share the first round of heartbeats.
LateReads ==
    /\ \A r \in Read : asked[r] # 0
    /\ (\E i \in Replica : reading[i].round > 0) => \A r \in Read : asked[r] # -1

\* Only the third replica confirms that a leader still leads.
ThirdConfirms == \A m \in msgs : m.type = "HeartbeatReply" => m.from = r3

\* Clients bring every command to every replica.
AnyInput == [i \in Replica |-> Value]

-----------------------------------------------------------------------------
\* A random walk that is left alone uses up its ballots and reads before it commits anything. These constraints pace it.

\* Servers assign the ballots from this one on by name, in rounds of 256.
FirstByName == 1073741824

\* The highest ballot that any replica has seen, and its round.
TopBallot == Max({maxBal[i] : i \in Replica})
TopRound == IF TopBallot < FirstByName THEN TopBallot \div Len(Order) ELSE 1 + (TopBallot - FirstByName) \div 256

\* The owner of the highest ballot has given it up, or has no further promise to expect.
IsStalled ==
    LET i == Owner(TopBallot)
        \* @type: $message => Bool;
        helps(m) == \/ m.type = "1a" /\ m.bal = TopBallot /\ maxBal[m.to] < m.bal /\ m.first > Base(m.to)
                    \/ m.type = "1b" /\ m.bal = TopBallot /\ m.from \notin promised[i]
    IN  phase[i] = "idle" \/ (phase[i] = "prepare" /\ ~ \E m \in msgs : helps(m))

\* Every two committed slots allow another round of elections. Otherwise, the highest ballot is left alone while it can make progress.
ElectionsAreEarned ==
    \/ TopRound <= Len(committed) \div 2
    \/ IsStalled
    \/ commit' # commit
    \/ TopBallot' = TopBallot /\ phase'[Owner(TopBallot)] # "idle"

\* Every two committed slots allow another read.
ReadsAreEarned == Cardinality({r \in Read : asked[r] # -1}) <= 2 + Len(committed) \div 2
=============================================================================
