------------------------------------- MODULE MCRelaxedRaftBug --------------------------------------
\* Variations that look like those of RelaxedRaft, but are not safe. Each model in bugs/ adds one of
\* them to a model that passes, which shows that its bounds are wide enough to find such a mistake.
EXTENDS MCRelaxedRaft

\* A server that steps down forgets its vote.
ForgetsVote == Next \/ \E i \in Server :
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ votedFor' = [votedFor EXCEPT ![i] = Nil]
    /\ UNCHANGED <<currentTerm, log, votesGranted, commitVars, matchIndex, msgs>>

\* A leader takes back the entries that it has not committed.
TakesBack == Next \/ \E i \in Server :
    /\ state[i] = "Leader"
    /\ log' = [log EXCEPT ![i] = SubSeq(@, 1, commitIndex[i])]
    /\ UNCHANGED <<termVars, electionVars, commitVars, matchIndex, msgs>>

\* A follower deletes all that follows the previous entry of a request, even without a conflict.
Truncates == Next \/ \E i, j \in Server : \E m \in Basic!Received(i, j, "AppendEntries") :
    /\ Basic!Accepts(i, m)
    /\ log' = [log EXCEPT ![i] = SubSeq(@, 1, m.body.prevLogIndex)]
    /\ UNCHANGED <<termVars, electionVars, commitVars, matchIndex, msgs>>

\* A follower appends entries that start at the end of its log, without comparing the previous term.
TrustsIndex == Next \/ \E i, j \in Server : \E m \in Basic!Received(i, j, "AppendEntries") :
    /\ m.term = currentTerm[i]
    /\ m.body.prevLogIndex = Len(log[i])
    /\ log' = [log EXCEPT ![i] = @ \o m.body.entries]
    /\ UNCHANGED <<termVars, electionVars, commitVars, matchIndex, msgs>>

\* A server that restarts takes its whole log as committed.
ReplaysAll == Next \/ \E i \in Server :
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ commitIndex' = [commitIndex EXCEPT ![i] = Len(log[i])]
    /\ UNCHANGED <<termVars, log, votesGranted, lastApplied, matchIndex, msgs>>

\* A leader commits an entry of an earlier term by counting.
CommitsAnyTerm == Next \/ \E i \in Server : \E n \in commitIndex[i] + 1 .. Len(log[i]) :
    /\ state[i] = "Leader"
    /\ Basic!IsMajority({j \in Server : j = i \/ matchIndex[i][j] >= n})
    /\ commitIndex' = [commitIndex EXCEPT ![i] = n]
    /\ UNCHANGED <<termVars, log, electionVars, lastApplied, matchIndex, msgs>>
====================================================================================================
