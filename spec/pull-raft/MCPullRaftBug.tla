---------------------------- MODULE MCPullRaftBug ----------------------------
(***************************************************************************)
(* Deliberate bugs for PullRaft. Each model in bugs/ replaces an operator  *)
(* with a broken version, and must then violate a property. A label such   *)
(* as P1 names the mutant that puts the same bug into the code.            *)
(***************************************************************************)
EXTENDS MCPullRaft

\* More values for SyncFrom.
ThroughFourth == [i \in Server |-> IF i = s3 THEN {s4} ELSE IF i = s4 THEN {s1} ELSE {}]
FourthFromFirst == [i \in Server |-> IF i = s4 THEN {s1} ELSE {}]

\* An invalid Electable, in which a non-voter runs for election.
FourthStands == <<{s4}>>

-----------------------------------------------------------------------------
\* Elections

\* Half of the voters are enough. Replaces IsQuorum.
HalfIsQuorum(S) == 2 * Cardinality(S \cap Voter) >= Cardinality(Voter)

\* P15. Non-voters count for a majority. Replaces IsQuorum.
NonVotersCount(S) == 2 * Cardinality(S) > Cardinality(Voter)

\* Shared by the voting bugs: i answers the request of j.
Answers(i, j, m, granted) ==
    /\ m.type = "RequestVoteRequest" /\ m.to = i /\ m.from = j
    /\ m.term <= currentTerm[i]
    /\ votedFor' = [votedFor EXCEPT ![i] = IF granted /\ ~ m.dryRun THEN j ELSE @]
    /\ Send(RequestVoteResponse(i, j, m.dryRun, granted))

\* A member votes for several candidates in one term. Replaces HandleRequestVoteRequest.
VoteIsTakenBack(i, j) ==
    /\ \E m \in msgs : Answers(i, j, m, m.term = currentTerm[i] /\ ~ Newer(LastPosition(i), m.position))
    /\ UNCHANGED <<currentTerm, log, rollbackId, electionVars, sourceVars, positionVars, reading, historyVars>>

\* A voter does not compare logs. Replaces HandleRequestVoteRequest.
LogsAreNotCompared(i, j) ==
    /\ \E m \in msgs : Answers(i, j, m, m.term = currentTerm[i] /\ (m.dryRun \/ votedFor[i] \in {Nil, j}))
    /\ UNCHANGED <<currentTerm, log, rollbackId, electionVars, sourceVars, positionVars, reading, historyVars>>

\* The answers to a dry run count as votes. Replaces HandleRequestVoteResponse.
DryRunVoteCounts(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "RequestVoteResponse" /\ m.to = i /\ m.from = j
        /\ state[i] \in {"Candidate", "DryRunCandidate"}
        /\ m.voteGranted
        /\ votesGranted' = [votesGranted EXCEPT ![i] = @ \cup {j}]
    /\ UNCHANGED <<durableVars, state, sourceVars, positionVars, reading, msgs, historyVars>>

\* A member raises its term when it asks whether it would be elected. Replaces Timeout.
DryRunRaisesTerm(i) ==
    /\ MayStand(i)
    /\ state[i] # "Primary"
    /\ currentTerm' = [currentTerm EXCEPT ![i] = @ + 1]
    /\ state' = [state EXCEPT ![i] = "DryRunCandidate"]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {i}]
    /\ SendAll({RequestVoteRequest(i, j, TRUE) : j \in Voter \ {i}})
    /\ UNCHANGED <<votedFor, log, rollbackId, sourceVars, positionVars, reading, historyVars>>

-----------------------------------------------------------------------------
\* Pulling

\* P9. A member rolls back whenever the logs diverge, even for an older log (SERVER-27403). Replaces
\* Rollback.
RollbackToOlder(i, j) ==
    /\ \E m \in msgs :
        /\ Current(i, j, m)
        /\ ~ m.exclusive
        /\ ~ Agrees(i, m)
        /\ state[i] # "Primary"
        /\ log' = [log EXCEPT ![i] = SubSeq(@, 1, LastIndex(i) - 1)]
    /\ rollbackId' = [rollbackId EXCEPT ![i] = @ + 1]
    /\ state' = [state EXCEPT ![i] = "Secondary"]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ syncSource' = [syncSource EXCEPT ![i] = Nil]
    /\ cursor' = [cursor EXCEPT ![i] = -1]
    /\ UNCHANGED <<currentTerm, votedFor, positionVars, reading, msgs, historyVars>>

\* A member rolls back without changing its rollbackId. Replaces Rollback.
RollbackUncounted(i, j) ==
    /\ \E m \in msgs :
        /\ Current(i, j, m)
        /\ Allowed(m)
        /\ ~ m.exclusive
        /\ ~ Agrees(i, m)
        /\ Newer(m.position, LastPosition(i))
        /\ state[i] # "Primary"
        /\ log' = [log EXCEPT ![i] = SubSeq(@, 1, LastIndex(i) - 1)]
    /\ state' = [state EXCEPT ![i] = "Secondary"]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ syncSource' = [syncSource EXCEPT ![i] = Nil]
    /\ cursor' = [cursor EXCEPT ![i] = -1]
    /\ UNCHANGED <<currentTerm, votedFor, rollbackId, positionVars, reading, msgs, historyVars>>

\* P14. A member learns the commit point of the source to which it rolls back (SERVER-54374).
\* Replaces Rollback.
RollbackLearns(i, j) ==
    /\ \E m \in msgs :
        /\ Current(i, j, m)
        /\ ~ m.exclusive
        /\ ~ Agrees(i, m)
        /\ Newer(m.position, LastPosition(i))
        /\ state[i] # "Primary"
        /\ log' = [log EXCEPT ![i] = SubSeq(@, 1, LastIndex(i) - 1)]
        /\ commitPoint' = [commitPoint EXCEPT ![i] = MaxPosition(@, m.commitPoint)]
    /\ rollbackId' = [rollbackId EXCEPT ![i] = @ + 1]
    /\ state' = [state EXCEPT ![i] = "Secondary"]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ syncSource' = [syncSource EXCEPT ![i] = Nil]
    /\ cursor' = [cursor EXCEPT ![i] = -1]
    /\ UNCHANGED <<currentTerm, votedFor, lastPosition, reading, msgs, historyVars>>

\* P10. A query is continued although the source has rolled back. Replaces Agrees.
RollbackIdIgnored(i, m) ==
    m.exclusive \/ m.index = 0 \/ (m.entries # <<>> /\ m.entries[1].term = LastTerm(i))

\* P11. A member does not compare the first entry of a response. Replaces Agrees.
FirstEntryIgnored(i, m) == m.exclusive \/ m.index = 0 \/ m.entries # <<>>

\* Shared by the bugs in responses: the logs match, so i appends the new entries and learns the
\* given commit point.
AppendAndLearn(i, j, m, point) ==
    /\ log' = [log EXCEPT ![i] = Appended(i, m)]
    /\ commitPoint' = [commitPoint EXCEPT ![i] = point]
    /\ cursor' = [cursor EXCEPT ![i] = IF Cursor THEN m.rollbackId ELSE -1]
    /\ UNCHANGED <<currentTerm, votedFor, rollbackId, electionVars, syncSource, lastPosition, reading, msgs, historyVars>>

\* P7. A member adopts a commit point beyond the end of its log (SERVER-39831). Replaces
\* HandlePullEntriesResponse.
CommitPointUnclamped(i, j) ==
    \E m \in msgs : Current(i, j, m) /\ Agrees(i, m) /\ AppendAndLearn(i, j, m, MaxPosition(commitPoint[i], m.commitPoint))

\* A member limits its source's commit point to its own log, but ignores the term of its last entry.
\* Replaces LearnedFrom.
CutToLog(m, entries) == MinPosition(m.commitPoint, LastOf(entries))

\* An old response lowers the commit point. Replaces HandlePullEntriesResponse.
CommitPointFalls(i, j) ==
    \E m \in msgs : Current(i, j, m) /\ Agrees(i, m) /\ AppendAndLearn(i, j, m, MinPosition(m.commitPoint, LastOf(Appended(i, m))))

\* P8. A member never learns the commit point from its sync source's entries. Replaces
\* HandlePullEntriesResponse.
LearnsByHeartbeatAlone(i, j) ==
    \E m \in msgs : Current(i, j, m) /\ Agrees(i, m) /\ AppendAndLearn(i, j, m, commitPoint[i])

\* P13. After its first write, a primary still appends the response to an earlier query. Replaces
\* HandlePullEntriesResponse.
PrimaryPulls(i, j) ==
    \E m \in msgs :
        /\ m.type = "PullEntriesResponse" /\ m.to = i /\ m.from = j
        /\ m.term <= currentTerm[i]
        /\ Agrees(i, m)
        /\ AppendAndLearn(i, j, m, commitPoint[i])

-----------------------------------------------------------------------------
\* Positions and the commit point

\* Shared by the bugs in reports: i updates its positions from a report of j.
Merge(i, j, m, k) == IF k = i THEN NoPosition ELSE MaxPosition(lastPosition[i][k], m.positions[k])

\* P2. A member passes on a report of a newer term before it has adopted the term. Replaces
\* HandleUpdatePositionRequest.
RelayBeforeTerm(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "UpdatePositionRequest" /\ m.to = i /\ m.from = j
        /\ state[i] = "Primary" => m.term <= currentTerm[i]
        /\ lastPosition' = [lastPosition EXCEPT ![i] = [k \in Server |-> Merge(i, j, m, k)]]
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, commitPoint, reading, msgs, historyVars>>

\* P4. A late report overwrites a newer position. Replaces HandleUpdatePositionRequest.
ReportReplaces(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "UpdatePositionRequest" /\ m.to = i /\ m.from = j
        /\ m.term <= currentTerm[i]
        /\ lastPosition' = [lastPosition EXCEPT ![i] = [k \in Server |-> IF k = i THEN NoPosition ELSE m.positions[k]]]
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, commitPoint, reading, msgs, historyVars>>

\* A member stores reports of its own position. Replaces HandleUpdatePositionRequest.
ToldOfItself(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "UpdatePositionRequest" /\ m.to = i /\ m.from = j
        /\ m.term <= currentTerm[i]
        /\ lastPosition' = [lastPosition EXCEPT ![i] = [k \in Server |-> MaxPosition(@[k], m.positions[k])]]
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, commitPoint, reading, msgs, historyVars>>

\* P3. Positions are compared only by index. Replaces Reported.
ReportedByIndex(i, n) == {j \in Server : Positions(i)[j].index >= n}

\* A primary commits its entries before other members have them. Replaces Committable.
CommittableAlone(i) == {n \in commitPoint[i].index + 1 .. LastIndex(i) : log[i][n].term = currentTerm[i]}

\* P6. A commit point is learned by heartbeat whatever its term is (SERVER-27123). Replaces
\* LearnByHeartbeat.
HeartbeatTermIgnored(i, j, m) ==
    /\ lastPosition' = [lastPosition EXCEPT ![i][j] = MaxPosition(@, m.position)]
    /\ commitPoint' = [commitPoint EXCEPT ![i] = MaxPosition(@, MinPosition(m.commitPoint, LastPosition(i)))]

-----------------------------------------------------------------------------
\* Reads

\* A primary answers without having heard that it still is primary. Replaces AnswerReads.
AnswerUnconfirmed(i) ==
    /\ reading[i].batch # {}
    /\ SendAll({ReadResponse(r, i) : r \in reading[i].batch})
    /\ reading' = [reading EXCEPT ![i].batch = {}, ![i].acks = {}]
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, historyVars>>

\* An answer to a heartbeat confirms the primary even if that was sent before the reads came.
\* Replaces HandleHeartbeatResponse.
OldAnswerConfirms(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "HeartbeatResponse" /\ m.to = i /\ m.from = j
        /\ m.term <= currentTerm[i]
        /\ LearnByHeartbeat(i, j, m)
        /\ reading' = [reading EXCEPT ![i].acks = IF reading[i].batch # {} /\ m.term = currentTerm[i] THEN @ \cup {j} ELSE @]
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, msgs, historyVars>>

\* A read is taken before an entry of the primary's own term is committed. Replaces
\* HasCommittedInTerm.
NeedNotHaveCommitted(i) == TRUE

-----------------------------------------------------------------------------
\* Crashes

\* Shared by the durability bugs: i restarts with this term, vote, log and rollbackId.
RestartWith(i, term, vote, entries, id) ==
    /\ currentTerm' = [currentTerm EXCEPT ![i] = term]
    /\ votedFor' = [votedFor EXCEPT ![i] = vote]
    /\ log' = [log EXCEPT ![i] = entries]
    /\ rollbackId' = [rollbackId EXCEPT ![i] = id]
    /\ state' = [state EXCEPT ![i] = "Secondary"]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ syncSource' = [syncSource EXCEPT ![i] = Nil]
    /\ cursor' = [cursor EXCEPT ![i] = -1]
    /\ commitPoint' = [commitPoint EXCEPT ![i] = NoPosition]
    /\ lastPosition' = [lastPosition EXCEPT ![i] = NoPositions]
    /\ reading' = [reading EXCEPT ![i] = NoReading]
    /\ UNCHANGED <<msgs, historyVars>>

\* The term was not on the disk, and so neither was the vote in it. Replaces Restart.
RestartForgetsTerm(i) ==
    /\ RestartWith(i, 0, Nil, log[i], rollbackId[i])

\* The vote was not on the disk. Replaces Restart.
RestartForgetsVote(i) ==
    /\ RestartWith(i, currentTerm[i], Nil, log[i], rollbackId[i])

\* P5. The last entry was reported before it was on the disk. Replaces Restart.
RestartForgetsEntry(i) ==
    /\ RestartWith(i, currentTerm[i], votedFor[i], SubSeq(log[i], 1, LastIndex(i) - 1), rollbackId[i])

\* The rollbackId was not on the disk, and counts from zero again. Replaces Restart.
RestartForgetsRollbackId(i) ==
    /\ RestartWith(i, currentTerm[i], votedFor[i], log[i], 0)

-----------------------------------------------------------------------------

\* A primary times out and runs for election. Replaces Timeout.
TimeoutOfAnybody(i) ==
    /\ MayStand(i)
    /\ StartElection(i)

\* A primary keeps its sync source when it has written. Replaces WriteFirstEntry.
WriteFirstEntryKeepsSource(i) ==
    /\ state[i] = "Primary"
    /\ LastTerm(i) # currentTerm[i]
    /\ Write(i, Nil)
    /\ UNCHANGED sourceVars

\* A new batch of reads overwrites an unconfirmed batch. Replaces StartReadRound.
StartReadRoundTooEarly(i) ==
    /\ reading[i].queue # {}
    /\ reading' = [reading EXCEPT ![i] = [queue |-> {}, batch |-> @.queue, round |-> @.round + 1, acks |-> {i}]]
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, msgs, historyVars>>

\* A primary takes commands before it has written an entry of its own. Replaces ClientRequest.
ClientRequestAtOnce(i, v) ==
    /\ state[i] = "Primary"
    /\ LastIndex(i) < MaxIndex
    /\ Write(i, v)
    /\ UNCHANGED sourceVars

\* A primary takes a read that it already has. Replaces ClientRead.
ReadIsTakenAgain(i, r) ==
    /\ state[i] = "Primary"
    /\ HasCommittedInTerm(i)
    /\ reading' = [reading EXCEPT ![i].queue = @ \cup {r}]
    /\ asked' = [asked EXCEPT ![r] = Len(committed)]
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, msgs, elections, written, committed>>

\* A member handles a response from its former sync source. Replaces Current.
FormerSourceIsCurrent(i, j, m) ==
    /\ m.type = "PullEntriesResponse" /\ m.to = i /\ m.from = j
    /\ m.term <= currentTerm[i]
    /\ m.index = LastIndex(i)

\* A member sends a response to a member that did not ask. Replaces HandlePullEntriesRequest.
AnswerToAnother(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "PullEntriesRequest" /\ m.to = i
        /\ Send(PullEntriesResponse(i, j, m.index, m.exclusive))
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, reading, historyVars>>

\* A primary hands over to a member that may lack its last entries. Replaces StepDown.
StepDownAtOnce(i, j) ==
    /\ Writable(i)
    /\ j \in Voter \ {i}
    /\ state' = [state EXCEPT ![i] = "Secondary"]
    /\ reading' = [reading EXCEPT ![i] = NoReading]
    /\ Send(StepUpRequest(i, j))
    /\ UNCHANGED <<durableVars, votesGranted, sourceVars, positionVars, historyVars>>

\* P20. A candidate never gives up. Replaces ReturnToSecondary.
StaysCandidate(i, j) == FALSE /\ UNCHANGED vars
=============================================================================
