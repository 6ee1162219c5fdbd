------------------------- MODULE MultiPaxosProgress -------------------------
(***************************************************************************)
(* Once faults stop, MultiPaxos elects a leader, commits a command, and    *)
(* every server learns that command. The servers take only the actions of  *)
(* MultiPaxos.tla. This module adds when they take them.                   *)
(***************************************************************************)
EXTENDS MultiPaxos, Synchrony

CONSTANTS
    Command,     \* the command that a client submits after the faults
    FaultyIndex  \* the last index that other commands may get during the faults

allVars == <<vars, timingVars>>

HasCommand(slots) == \E s \in DOMAIN slots : slots[s].val = Command

Leaders == {i \in up : phase[i] = "lead"}

\* The servers that get no heartbeats, or only heartbeats from an outdated leader.
Leaderless == {i \in up : \A l \in Leaders : maxBal[l] < maxBal[i]}

\* The steps that i takes without waiting for a timer.
Reaction(i) ==
    \/ BecomeLeader(i) \/ Commit(i)
    \/ \E m \in {n \in msgs : n.to = i} :
        CASE m.type = "1a" -> Phase1b(i, m.bal)
          [] m.type = "1b" -> ReceivePromise(i, m.from)
          [] m.type = "2a" -> Phase2b(i, m.bal, m.slot)
          [] m.type = "2b" -> ReceiveAccepted(i, m.from, m.slot)
          [] m.type = "Heartbeat" -> HandleHeartbeat(i, m.bal)
          [] m.type = "HeartbeatReply" -> HandleHeartbeatReply(i, m.from)

React == (\E i \in up : Reaction(i)) /\ UNCHANGED timingVars

\* True if no message or pending step would change anything.
Settled == ~ENABLED (React /\ vars' # vars)

\* After the faults, timers are slower than messages.
TimerMayFire == IF stable THEN msgs = {} /\ Settled ELSE MayFail(msgs)

\* Empties the network. During the faults, this loses messages. Afterwards, it only removes messages
\* that have had their effect.
ClearNetwork ==
    /\ msgs # {}
    /\ stable => Settled
    /\ msgs' = {}
    /\ EndRound(Leaderless)
    /\ UNCHANGED <<maxBal, votes, commit, leaderVars, historyVars>>

\* The faults stop, and any majority stays up.
StopFaults ==
    /\ MayFail(msgs)
    /\ \E Q \in SUBSET Replica : IsQuorum(Q) /\ Stabilize(Q)
    /\ UNCHANGED vars

\* A restart, an election at any time, or a command that may be left half replicated.
Fault ==
    /\ MayFail(msgs)
    /\ \E i \in Replica :
        \/ i \in Crashable /\ Restart(i)
        \/ Phase1a(i) /\ maxBal'[i] <= FaultyTerms
        \/ Len(votes[i]) < FaultyIndex /\ \E v \in Input[i] \ {Command} : Propose(i, v)
    /\ UNCHANGED timingVars

\* After the faults, only a server without a leader starts an election.
Elect == TimerMayFire /\ \E i \in up : TakeTurn(i, Leaderless) /\ Phase1a(i)

\* The client submits Command to any leader that does not have it.
Submit ==
    /\ stable /\ TimerMayFire
    /\ \E i \in Leaders : ~HasCommand(votes[i]) /\ Propose(i, Command)
    /\ UNCHANGED timingVars

\* One of these leaders sends a heartbeat, or repeats its uncommitted proposals.
Announce(leaders) == TimerMayFire /\ (\E i \in leaders : Heartbeat(i)) /\ UNCHANGED timingVars
Repeat(leaders) == TimerMayFire /\ (\E i \in leaders : Resend(i)) /\ UNCHANGED timingVars

\* Only the leader with the highest ballot needs fairness.
Newest == {i \in Leaders : \A l \in Leaders : maxBal[l] <= maxBal[i]}

ProgressNext ==
    \/ React \/ ClearNetwork \/ Fault \/ StopFaults
    \/ Elect \/ Submit \/ Announce(Leaders) \/ Repeat(Leaders)

\* Timers need strong fairness, because they are disabled while messages are in flight.
ProgressSpec ==
    /\ Init /\ TimingInit(Replica)
    /\ [][ProgressNext]_allVars
    /\ WF_allVars(React \/ ClearNetwork)
    /\ SF_allVars(Elect \/ Submit)
    /\ SF_allVars(Announce(Newest))
    /\ SF_allVars(Repeat(Newest))

-----------------------------------------------------------------------------

\* Each property says that, if the faults stop, a condition eventually holds forever.

\* There is exactly one leader, and every server that is up has its ballot.
LeaderIsElected ==
    <>[](stable => \E l \in up : Leaders = {l} /\ \A i \in up : maxBal[i] = maxBal[l])

\* The command is committed.
CommandCommits == <>[](stable => \E s \in DOMAIN committed : committed[s] = Command)

\* Every server that is up has the command, and knows that it is committed.
EveryoneLearns ==
    <>[](stable => \A i \in up : HasCommand(SubSeq(votes[i], 1, commit[i])))
=============================================================================
