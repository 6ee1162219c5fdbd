------------------------------ MODULE Synchrony -----------------------------
(***************************************************************************)
(* The timing assumptions that the progress specifications share. A        *)
(* behaviour begins with faults: messages are lost, servers restart, and   *)
(* election timers run out although there is a leader. Then the faults     *)
(* stop, and a quorum stays up. README.md explains each assumption.        *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
    FaultyTerms,  \* the last term or ballot that may start during the faults
    MinDown,      \* the fewest servers that stay down after the faults
    Overlap       \* during the faults, the most messages that are in flight when a timer fires

VARIABLES
    stable,   \* TRUE once the faults have stopped
    up,       \* the servers that take steps
    timedOut  \* the servers whose election timers have run out in the current round

timingVars == <<stable, up, timedOut>>

TimingInit(servers) == stable = FALSE /\ up = servers /\ timedOut = {}

\* True if a fault may happen while these messages are in flight.
MayFail(messages) == ~stable /\ Cardinality(messages) <= Overlap

\* The faults stop. Every server outside `survivors` stays down forever.
Stabilize(survivors) ==
    /\ Cardinality(up \ survivors) >= MinDown
    /\ stable' = TRUE
    /\ up' = survivors
    /\ UNCHANGED timedOut

\* The election timer of i runs out. Each of the `waiting` servers times out once per round, in any
\* order. This stands in for random timeouts, which give every server a chance.
TakeTurn(i, waiting) ==
    /\ stable
    /\ i \in waiting
    /\ IF waiting \subseteq timedOut
       THEN timedOut' = {i}
       ELSE i \notin timedOut /\ timedOut' = timedOut \cup {i}
    /\ UNCHANGED <<stable, up>>

\* The round ends when no server waits for a leader.
EndRound(waiting) ==
    /\ timedOut' = IF waiting = {} THEN {} ELSE timedOut
    /\ UNCHANGED <<stable, up>>
=============================================================================
