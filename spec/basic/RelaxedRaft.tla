---------------------------------------- MODULE RelaxedRaft ----------------------------------------
\* BasicRaft with the safe variations that implementations commonly make. It allows every step of
\* BasicRaft under the same name. docs/validate.md shows how to validate a cluster's logs with it.
EXTENDS Integers, Sequences

\* BasicRaft explains these names.
CONSTANTS Server, Value, Nil
VARIABLES
    currentTerm, votedFor, log, state, votesGranted, commitIndex, lastApplied, matchIndex, msgs

\* There is no nextIndex. It is only the leader's guess, and the follower checks every guess.
Basic == INSTANCE BasicRaft WITH nextIndex <- [i \in Server |-> [j \in Server |-> 1]]

termVars     == <<currentTerm, votedFor>>
electionVars == <<state, votesGranted>>
commitVars   == <<commitIndex, lastApplied>>
vars         == <<termVars, log, electionVars, commitVars, matchIndex, msgs>>

Send(type, i, j, body) == Basic!Send(Basic!Message(type, i, j, body))

Init == Basic!Init

----------------------------------------------------------------------------------------------------
\* ALL SERVERS

\* A server may keep commitIndex and its state machine on disk, where they may be out of date.
Restart(i) == \E commit \in 0 .. commitIndex[i] :
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ commitIndex' = [commitIndex EXCEPT ![i] = commit]
    /\ \E applied \in 0 .. Basic!Min(lastApplied[i], commit) :
        lastApplied' = [lastApplied EXCEPT ![i] = applied]
    /\ matchIndex' = [matchIndex EXCEPT ![i] = [j \in Server |-> 0]]
    /\ UNCHANGED <<termVars, log, msgs>>

\* A server may learn a term from a message that Figure 2 lacks, such as a refused pre-vote. So the
\* sender j is not compared. Some m has that term, because a candidate asked everyone for a vote.
UpdateTerm(i, j) == \E m \in msgs :
    /\ m.to = i /\ i # j
    /\ m.term > currentTerm[i]
    /\ currentTerm' = [currentTerm EXCEPT ![i] = m.term]
    /\ votedFor' = [votedFor EXCEPT ![i] = Nil]
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ UNCHANGED <<log, votesGranted, commitVars, matchIndex, msgs>>

\* A leader or candidate may give up at any time. It keeps its vote, because the term is the same.
StepDown(i) ==
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ UNCHANGED <<termVars, log, votesGranted, commitVars, matchIndex, msgs>>

\* A server may apply several entries at once, up to index n.
Apply(i) == \E n \in lastApplied[i] + 1 .. Len(log[i]) :
    /\ n <= commitIndex[i]
    /\ lastApplied' = [lastApplied EXCEPT ![i] = n]
    /\ UNCHANGED <<termVars, log, electionVars, commitIndex, matchIndex, msgs>>

----------------------------------------------------------------------------------------------------
\* ELECTIONS

\* A request of Timeout may be sent late or again, and then describes the current log. That log
\* differs only if the election is over for the sender, which then counts no more votes of its term.
RequestVote(i, j) == \E m \in Basic!Received(j, i, "RequestVote") :
    LET last == [lastLogIndex |-> Len(log[i]), lastLogTerm |-> Basic!LastTerm(i)]
    IN  /\ Basic!Send([m EXCEPT !.body = last])
        /\ UNCHANGED <<termVars, log, electionVars, commitVars, matchIndex>>

\* A server may refuse any vote, for example because it has just heard from a leader.
HandleRequestVote(i, j) == \E m \in Basic!Received(i, j, "RequestVote"), granted \in BOOLEAN :
    /\ IF granted THEN Basic!Grants(i, m) /\ votedFor' = [votedFor EXCEPT ![i] = j]
                  ELSE UNCHANGED votedFor
    /\ Send("RequestVoteResponse", i, j, [voteGranted |-> granted])
    /\ UNCHANGED <<currentTerm, log, electionVars, commitVars, matchIndex>>

\* This is BasicRaft's action without nextIndex.
BecomeLeader(i) ==
    /\ state[i] = "Candidate"
    /\ Basic!IsMajority(votesGranted[i])
    /\ state' = [state EXCEPT ![i] = "Leader"]
    /\ matchIndex' = [matchIndex EXCEPT ![i] = [j \in Server |-> 0]]
    /\ UNCHANGED <<termVars, log, votesGranted, commitVars, msgs>>

----------------------------------------------------------------------------------------------------
\* REPLICATION

\* A leader may write an entry without a command, so that it can commit those of earlier terms.
AppendNoOp(i) ==
    /\ state[i] = "Leader"
    /\ log' = [log EXCEPT ![i] = Append(@, [term |-> currentTerm[i], value |-> Nil])]
    /\ UNCHANGED <<termVars, electionVars, commitVars, matchIndex, msgs>>

\* A leader may send any part of its log: the entries after index prev, up to index n. So it may
\* go back by many entries after a rejection, or send more before a response arrives.
AppendEntries(i, j) == \E prev \in 0 .. Len(log[i]) : \E n \in prev .. Len(log[i]) :
    LET body == [prevLogIndex |-> prev, prevLogTerm |-> Basic!TermAt(i, prev),
                 entries |-> SubSeq(log[i], prev + 1, n), leaderCommit |-> commitIndex[i]]
    IN  /\ state[i] = "Leader"
        /\ i # j
        /\ Send("AppendEntries", i, j, body)
        /\ UNCHANGED <<termVars, log, electionVars, commitVars, matchIndex>>

\* A server may reject any request, for example because its disk is full.
RejectAppendEntries(i, j) == \E m \in Basic!Received(i, j, "AppendEntries") :
    /\ Send("AppendEntriesResponse", i, j, [success |-> FALSE, matchIndex |-> 0])
    /\ UNCHANGED <<termVars, log, electionVars, commitVars, matchIndex>>

\* A candidate may become a follower in this same step, and commitIndex may rise late or in part.
AcceptAppendEntries(i, j) == \E m \in Basic!Received(i, j, "AppendEntries") :
    LET last == m.body.prevLogIndex + Len(m.body.entries)
        known == Basic!Max(commitIndex[i], Basic!Min(m.body.leaderCommit, last))
    IN  /\ Basic!Accepts(i, m)
        /\ state' = [state EXCEPT ![i] = "Follower"]
        /\ log' = [log EXCEPT ![i] = Basic!Merged(i, m.body.prevLogIndex, m.body.entries)]
        /\ \E commit \in commitIndex[i] .. known : commitIndex' = [commitIndex EXCEPT ![i] = commit]
        /\ Send("AppendEntriesResponse", i, j, [success |-> TRUE, matchIndex |-> last])
        /\ UNCHANGED <<termVars, votesGranted, lastApplied, matchIndex>>

\* A follower may answer with its commitIndex and compare no entries, because the leader of its term
\* holds every committed entry.
AcknowledgeCommitted(i, j) == \E m \in Basic!Received(i, j, "AppendEntries") :
    /\ state[i] = "Follower"
    /\ m.term = currentTerm[i]
    /\ Send("AppendEntriesResponse", i, j, [success |-> TRUE, matchIndex |-> commitIndex[i]])
    /\ UNCHANGED <<termVars, log, electionVars, commitVars, matchIndex>>

\* A leader may ignore a response, or let a delayed one lower matchIndex. Both only delay a commit.
HandleAppendEntriesResponse(i, j) == \E m \in Basic!Received(i, j, "AppendEntriesResponse") :
    /\ state[i] = "Leader"
    /\ m.term = currentTerm[i]
    /\ \E matched \in {matchIndex[i][j], m.body.matchIndex} :
        matchIndex' = [matchIndex EXCEPT ![i][j] = matched]
    /\ UNCHANGED <<termVars, log, electionVars, commitVars, msgs>>

Next ==
    \/ \E i \in Server : Restart(i)
    \/ \E i, j \in Server : UpdateTerm(i, j)
    \/ \E i \in Server : StepDown(i)
    \/ \E i \in Server : Apply(i)
    \/ \E i \in Server : Basic!Timeout(i)
    \/ \E i, j \in Server : RequestVote(i, j)
    \/ \E i, j \in Server : HandleRequestVote(i, j)
    \/ \E i, j \in Server : Basic!HandleRequestVoteResponse(i, j)
    \/ \E i \in Server : BecomeLeader(i)
    \/ \E i \in Server, v \in Value : Basic!ClientRequest(i, v)
    \/ \E i \in Server : AppendNoOp(i)
    \/ \E i, j \in Server : AppendEntries(i, j)
    \/ \E i, j \in Server : Basic!ReturnToFollower(i, j)
    \/ \E i, j \in Server : RejectAppendEntries(i, j)
    \/ \E i, j \in Server : AcceptAppendEntries(i, j)
    \/ \E i, j \in Server : AcknowledgeCommitted(i, j)
    \/ \E i, j \in Server : HandleAppendEntriesResponse(i, j)
    \/ \E i \in Server : Basic!AdvanceCommitIndex(i)

Spec == Init /\ [][Next]_vars

\* For `lockstep validate`: a server may be killed after it has written its disk, and before it has
\* logged the steps of that write. For example, it counts a vote, wins, and appends an entry.
UnloggedBefore == [Restart |-> 3]

\* The guarantees are those of BasicRaft. A configuration cannot name a definition of an instance.
ElectionSafety     == Basic!ElectionSafety
LeaderAppendOnly   == Basic!LeaderAppendOnly
LogMatching        == Basic!LogMatching
LeaderCompleteness == Basic!LeaderCompleteness
StateMachineSafety == Basic!StateMachineSafety
CommittedStays     == Basic!CommittedStays
====================================================================================================
