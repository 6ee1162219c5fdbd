------------------------------ MODULE Election ------------------------------
(* One round of an election.  Each server has one vote, and a majority wins. *)
EXTENDS Naturals, FiniteSets

CONSTANTS
    \* @type: Set(SERVER);
    Server,
    \* @type: SERVER;
    Nobody

VARIABLES
    \* @type: SERVER -> SERVER;
    votedFor,
    \* @type: Set(SERVER);
    leaders

Init ==
    /\ votedFor = [s \in Server |-> Nobody]
    /\ leaders = {}

\* Server s votes for candidate c.
Vote(s, c) ==
    /\ votedFor[s] = Nobody
    /\ votedFor' = [votedFor EXCEPT ![s] = c]
    /\ UNCHANGED leaders

\* Candidate c has the votes of a majority.
Win(c) ==
    /\ c \notin leaders
    /\ 2 * Cardinality({s \in Server : votedFor[s] = c}) > Cardinality(Server)
    /\ leaders' = leaders \cup {c}
    /\ UNCHANGED votedFor

Next ==
    \/ \E s, c \in Server : Vote(s, c)
    \/ \E c \in Server : Win(c)

OneLeader == Cardinality(leaders) <= 1
=============================================================================
