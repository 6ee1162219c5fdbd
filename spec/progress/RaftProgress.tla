---------------------------- MODULE RaftProgress ----------------------------
(***************************************************************************)
(* Once faults stop, Raft elects a leader, commits a command, and every    *)
(* server learns that command. The servers take only the actions of        *)
(* Raft.tla. This module adds when they take them.                         *)
(***************************************************************************)
EXTENDS Raft, Synchrony

CONSTANTS
    Command,     \* the command that a client submits after the faults
    FaultyIndex  \* the last index that other commands may get during the faults

allVars == <<vars, timingVars>>

IsSubmitted(entry) == entry.type = "value" /\ entry.value = Command
HasCommand(entries) == \E n \in DOMAIN entries : IsSubmitted(entries[n])

Leaders == {i \in up : state[i] = "Leader"}

\* The servers that get no heartbeats, or only heartbeats from an outdated leader.
Leaderless == {i \in up : \A l \in Leaders : currentTerm[l] < currentTerm[i]}

\* The steps that i takes without waiting for a timer.
Reaction(i) ==
    \/ BecomeCandidate(i) \/ BecomeLeader(i) \/ AdvanceCommitIndex(i)
    \/ \E m \in msgs : UpdateTerm(i, m.term)
    \/ \E j \in Server :
        \/ HandleRequestPreVoteRequest(i, j) \/ HandleRequestPreVoteResponse(i, j)
        \/ HandleRequestVoteRequest(i, j) \/ HandleRequestVoteResponse(i, j)
        \/ HandleAppendEntriesRequest(i, j) \/ HandleAppendEntriesResponse(i, j)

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
    /\ UNCHANGED <<durableVars, electionVars, commitIndex, machineVars, leaderVars, historyVars>>

\* The faults stop, and any majority stays up.
StopFaults ==
    /\ MayFail(msgs)
    /\ \E Q \in SUBSET Server : IsQuorum(Q, InitVoters) /\ Stabilize(Q)
    /\ UNCHANGED vars

\* A restart, an election at any time, or a command that may be left half replicated.
Fault ==
    /\ MayFail(msgs)
    /\ \E i \in Server :
        \/ i \in Crashable /\ Restart(i)
        \/ currentTerm[i] < FaultyTerms /\ Timeout(i)
        \/ LastIndex(i) < FaultyIndex /\ \E v \in Value \ {Command} : ClientRequest(i, v)
    /\ UNCHANGED timingVars

\* After the faults, only a server without a leader starts an election.
Elect == TimerMayFire /\ \E i \in up : TakeTurn(i, Leaderless) /\ Timeout(i)

\* The client submits Command to any leader that does not have it.
Submit ==
    /\ stable /\ TimerMayFire
    /\ \E i \in Leaders : ~HasCommand(log[i]) /\ ClientRequest(i, Command)
    /\ UNCHANGED timingVars

\* A leader sends j entries or a heartbeat.
Replicate(j) ==
    /\ j \in up /\ TimerMayFire
    /\ \E i \in Leaders : AppendEntries(i, j)
    /\ UNCHANGED timingVars

ProgressNext ==
    \/ React \/ ClearNetwork \/ Fault \/ StopFaults
    \/ Elect \/ Submit
    \/ \E j \in Server : Replicate(j)

\* Timers need strong fairness, because they are disabled while messages are in flight.
ProgressSpec ==
    /\ Init /\ TimingInit(Server)
    /\ [][ProgressNext]_allVars
    /\ WF_allVars(React \/ ClearNetwork)
    /\ SF_allVars(Elect \/ Submit)
    /\ \A j \in Server : SF_allVars(Replicate(j))

-----------------------------------------------------------------------------

\* Each property says that, if the faults stop, a condition eventually holds forever.

\* There is exactly one leader, and every server that is up has its term.
LeaderIsElected ==
    <>[](stable => \E l \in up : Leaders = {l} /\ \A i \in up : currentTerm[i] = currentTerm[l])

\* The command is committed.
CommandCommits == <>[](stable => \E n \in DOMAIN committed : IsSubmitted(committed[n].entry))

\* Every server that is up has the command, and knows that it is committed.
EveryoneLearns ==
    <>[](stable => \A i \in up : HasCommand(SubSeq(log[i], 1, commitIndex[i])))
=============================================================================
