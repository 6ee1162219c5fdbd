------------------------------- MODULE MCPaxos -------------------------------
(***************************************************************************)
(* Definitions for bounded models of Paxos, which a .cfg file cannot       *)
(* express.                                                                *)
(***************************************************************************)
EXTENDS Paxos, TLC

\* Owner and Input refer to these proposers and values by name.
CONSTANTS
    \* @type: PROPOSER;
    p1,
    \* @type: PROPOSER;
    p2,
    \* @type: VALUE;
    v1,
    \* @type: VALUE;
    v2

\* Majorities are the quorums that the notes and the paper use.
Majorities == {Q \in SUBSET Acceptor : 2 * Cardinality(Q) > Cardinality(Acceptor)}

\* Quorums that intersect but need not be majorities: the first acceptor with any other, or all the
\* others together.
Uneven ==
    LET first == CHOOSE a \in Acceptor : TRUE
    IN {Q \in SUBSET Acceptor : (first \in Q /\ Q # {first}) \/ Acceptor \ {first} \subseteq Q}

\* Every set with one particular acceptor is a quorum, so a small model can contain conflicting
\* votes. That acceptor is not the first, because code that picks the first reported vote would then
\* pass.
OneDecides ==
    LET first == CHOOSE a \in Acceptor : TRUE
        one == CHOOSE a \in Acceptor : a # first
    IN {Q \in SUBSET Acceptor : one \in Q}

\* Any acceptor chooses by itself, and all have to promise.
Anyone == {{a} : a \in Acceptor}
Everybody == {Acceptor}

\* Ballots in turn: the odd ones are the first proposer's, the even ones the second's, so that each can overtake the other.
InTurn == [b \in Ballot |-> IF b % 2 = 1 THEN p1 ELSE p2]

\* Three proposers own the ballots in turn.
ThreeInTurn == [b \in Ballot |-> IF b % 3 = 0 THEN p1 ELSE IF b % 3 = 1 THEN p2 ELSE CHOOSE p \in Proposer : p \notin {p1, p2}]

\* Flexible quorums: any two acceptors choose a value, so all but one must promise.
AnyTwo == {Q \in SUBSET Acceptor : Cardinality(Q) = 2}
AllButOne == {Acceptor \ {a} : a \in Acceptor}

\* Keeps a random walk from using up its ballots before anything is proposed. Each proposal allows two more ballots, and the
\* proposer of the last allowed ballot does not crash, so that the walk can always go on.
BallotsAreEarned ==
    LET last == 2 + 2 * Cardinality({m \in msgs : m.type = "2a"})
    IN  \A p \in Proposer : bal[p] < last \/ (bal[p] = last /\ phase[p] = "prepare")

\* Each proposer has its own value, which is the smallest input that allows disagreement.
OneEach == [p \in Proposer |-> IF p = p1 THEN {v1} ELSE {v2}]

\* Any proposer may propose any value: the most general case.
Anything == [p \in Proposer |-> Value]

\* Acceptors are interchangeable. Proposers are not, because they own different ballots.
AcceptorSymmetry == Permutations(Acceptor)
=============================================================================
