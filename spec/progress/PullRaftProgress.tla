-------------------------- MODULE PullRaftProgress --------------------------
(***************************************************************************)
(* Once faults stop, pull-based Raft elects a leader, commits a command,   *)
(* and every server learns that command. The servers take only the actions *)
(* of PullRaft.tla. This module adds when they take them.                  *)
(***************************************************************************)
EXTENDS PullRaft, Synchrony

CONSTANTS
    Command,     \* the command that a client submits after the faults
    FaultyIndex  \* the last index that other commands may get during the faults

allVars == <<vars, timingVars>>

HasCommand(entries) == \E n \in DOMAIN entries : entries[n].value = Command

Leaders == {i \in up : state[i] = "Primary"}

\* The servers that get no heartbeats, or only heartbeats from an outdated leader.
Leaderless == {i \in up : \A l \in Leaders : currentTerm[l] < currentTerm[i]}

\* The steps that i takes without waiting for a timer.
Reaction(i) ==
    \/ BecomeCandidate(i) \/ BecomePrimary(i) \/ WriteFirstEntry(i) \/ AdvanceCommitPoint(i)
    \/ \E m \in msgs : UpdateTerm(i, m.term)
    \/ \E j \in Server :
        \/ HandleRequestVoteRequest(i, j) \/ HandleRequestVoteResponse(i, j)
        \/ HandlePullEntriesRequest(i, j) \/ HandlePullEntriesResponse(i, j)
        \/ Rollback(i, j) \/ LeaveSyncSource(i, j)
        \/ HandleUpdatePositionRequest(i, j)
        \/ HandleHeartbeatRequest(i, j) \/ HandleHeartbeatResponse(i, j) \/ ReturnToSecondary(i, j)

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
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, reading, historyVars>>

\* The faults stop, and any majority stays up.
StopFaults ==
    /\ MayFail(msgs)
    /\ \E Q \in SUBSET Server : IsQuorum(Q) /\ Stabilize(Q)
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

\* Member i may choose the primary of its term, or a secondary with more entries of that term.
IsGoodSource(i, j) ==
    /\ LastTerm(j) = currentTerm[i]
    /\ j \in Leaders \/ Newer(LastPosition(j), LastPosition(i))

\* Member i pulls from its source. It chooses a source if it has none, or if its source is down.
Pull(i) ==
    /\ i \in up /\ TimerMayFire
    /\ IF syncSource[i] \in up
       THEN IF cursor[i] = -1 THEN PullEntries(i) ELSE GetMore(i)
       ELSE \E j \in up : IsGoodSource(i, j) /\ ChooseSyncSource(i, j)
    /\ UNCHANGED timingVars

\* True if i knows a position that j has not received.
HasNews(i, j) == \E k \in Server \ {j} : Newer(Positions(i)[k], lastPosition[j][k])

\* A member repeats its report until its source has it, and a primary sends heartbeats to members in
\* other terms. Further heartbeats are left out, because they would hide a bug in reports or pulls.
Inform ==
    /\ TimerMayFire
    /\ \E i, j \in up :
        \/ syncSource[i] = j /\ HasNews(i, j) /\ UpdatePosition(i)
        \/ i \in Leaders /\ currentTerm[j] # currentTerm[i] /\ Heartbeat(i, j)
    /\ UNCHANGED timingVars

ProgressNext ==
    \/ React \/ ClearNetwork \/ Fault \/ StopFaults
    \/ Elect \/ Submit \/ Inform
    \/ \E i \in Server : Pull(i)

\* Timers need strong fairness, because they are disabled while messages are in flight.
ProgressSpec ==
    /\ Init /\ TimingInit(Server)
    /\ [][ProgressNext]_allVars
    /\ WF_allVars(React \/ ClearNetwork)
    /\ SF_allVars(Elect \/ Submit \/ Inform)
    /\ \A i \in Server : SF_allVars(Pull(i))

-----------------------------------------------------------------------------

\* Each property says that, if the faults stop, a condition eventually holds forever.

\* There is exactly one leader, and every server that is up has its term.
LeaderIsElected ==
    <>[](stable => \E l \in up : Leaders = {l} /\ \A i \in up : currentTerm[i] = currentTerm[l])

\* The command is committed.
CommandCommits == <>[](stable => \E n \in DOMAIN committed : committed[n].entry.value = Command)

\* Every server that is up has the command, and knows that it is committed.
EveryoneLearns ==
    <>[](stable => \A i \in up : HasCommand(SubSeq(log[i], 1, commitPoint[i].index)))
=============================================================================
