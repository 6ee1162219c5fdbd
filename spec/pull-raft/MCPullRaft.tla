------------------------------ MODULE MCPullRaft ------------------------------
(***************************************************************************)
(* Definitions for bounded models of PullRaft, which a .cfg file cannot    *)
(* express.                                                                *)
(***************************************************************************)
EXTENDS PullRaft, TLC

\* The members of the models, by name.
CONSTANTS
    \* @type: NAME;
    s1,
    \* @type: NAME;
    s2,
    \* @type: NAME;
    s3,
    \* @type: NAME;
    s4,
    \* @type: NAME;
    s5

CONSTANTS
    \* @type: Int;
    MaxPulls,       \* how many different PullEntries requests may be sent
    \* @type: Int;
    MaxResponses,   \* how many different responses to them may be sent
    \* @type: Int;
    MaxReports,     \* how many different UpdatePosition requests may be sent
    \* @type: Int;
    MaxHeartbeats,  \* how many different heartbeats may be sent, and how many different answers
    \* @type: Int;
    MaxRollbacks,   \* how many entries each member may roll back
    \* @type: Int;
    MaxRefusals     \* how many different refusals of a vote may be sent

\* Values for Electable. Any real voter may run for election, but models restrict that to stay
\* small.
\* @type: Seq(Set(NAME));
OneStands == <<{s1}>>
\* @type: Seq(Set(NAME));
OneThenOther == <<{s1}, {s2}>>
\* @type: Seq(Set(NAME));
TwoStand == <<{s1, s2}>>
\* @type: Seq(Set(NAME));
TwoStandTwice == <<{s1, s2}, {s1, s2}>>
\* @type: Seq(Set(NAME));
ThreeTerms == <<{s1}, {s2}, {s1}>>
\* @type: Seq(Set(NAME));
OneThenThird == <<{s1}, {s3}>>
\* @type: Seq(Set(NAME));
FirstTwice == <<{s1}, {s1}>>
\* @type: Seq(Set(NAME));
FirstAgain == <<{s1}, {s1}, {s2}>>
\* @type: Seq(Set(NAME));
OneByOne == <<{s1}, {s2}, {s3}, {s1}, {s2}, {s3}>>
\* @type: Seq(Set(NAME));
EachTwice == <<{s1}, {s2}, {s1}, {s2}>>
AnyVoter == [t \in 1 .. 12 |-> Voter]
\* The same for any number of terms. A wide model overrides LastElection.
LastElection == 1
AnyVoterOften == [t \in 1 .. LastElection |-> Voter]

\* Values for SyncFrom.
FromAnyone == [i \in Server |-> Server]
\* @type: NAME -> Set(NAME);
FromNobody == [i \in Server |-> {}]
FirstFromSecond == [i \in Server |-> IF i = s1 THEN {s2} ELSE {}]
EachFromOther == [i \in Server |-> IF i = s1 THEN {s2} ELSE IF i = s2 THEN {s1} ELSE {}]
SecondFromFirst == [i \in Server |-> IF i = s2 THEN {s1} ELSE {}]
Chain == [i \in Server |-> IF i = s2 THEN {s1} ELSE IF i = s3 THEN {s2} ELSE {}]
Ring == [i \in Server |-> IF i = s1 THEN {s2} ELSE IF i = s2 THEN {s1, s3} ELSE {}]
OthersFromFirst == [i \in Server |-> IF i = s1 THEN {} ELSE {s1}]
OthersFromSecond == [i \in Server |-> IF i = s2 THEN {} ELSE {s2}]
TowardsFirst == [i \in Server |-> IF i = s1 THEN {s2} ELSE {s1}]
EachOther == [i \in Server |-> IF i = s2 THEN {s3} ELSE IF i = s3 THEN {s1, s2} ELSE {}]
ThirdFromFirst == [i \in Server |-> IF i = s3 THEN {s1} ELSE {}]
ThirdFromBoth == [i \in Server |-> IF i = s3 THEN {s1, s2} ELSE {}]
Tree == [i \in Server |-> IF i = s1 THEN {s2} ELSE IF i = s2 THEN {s1} ELSE IF i = s3 THEN {s1, s2} ELSE IF i = s4 THEN {s2} ELSE {s3}]
SecondAndThirdPull == [i \in Server |-> IF i = s2 THEN {s1} ELSE IF i = s3 THEN {s1, s2} ELSE {}]
FirstAndStale == [i \in Server |-> IF i = s3 THEN {s1} ELSE IF i = s4 THEN {s1, s2} ELSE {}]

\* Models bound the number of messages, because each message may arrive at any later time and so
\* multiplies the states.
Sent(type) == Cardinality({m \in msgs : m.type = type})
PullsBound == Sent("PullEntriesRequest") <= MaxPulls /\ Sent("PullEntriesResponse") <= MaxResponses
ReportsBound == Sent("UpdatePositionRequest") <= MaxReports
HeartbeatsBound == Sent("HeartbeatRequest") <= MaxHeartbeats /\ Sent("HeartbeatResponse") <= MaxHeartbeats
RollbacksBound == \A i \in Server : rollbackId[i] <= MaxRollbacks
RefusalsBound == Cardinality({m \in msgs : m.type = "RequestVoteResponse" /\ ~ m.voteGranted}) <= MaxRefusals

\* Running members review their sync source after this many heartbeat timeouts. With 0, they choose only the primary.
SourceReviewInterval == 0

\* Bounds the messages of all types together. A configuration that uses this bound overrides MaxMessages.
MaxMessages == 0
MessagesBound == Cardinality(msgs) <= MaxMessages

\* True if enough of the members that candidate i has asked would still vote for it.
CanWin(i) ==
    LET others == {m.to : m \in {n \in msgs : n.type = "RequestVoteRequest" /\ n.from = i /\ n.term = currentTerm[i]}}
        Supports(j) ==
            /\ state[i] = "DryRunCandidate" \/ currentTerm[j] < currentTerm[i] \/ votedFor[j] \in {Nil, i}
            /\ ~ Newer(LastPosition(j), LastPosition(i))
    IN  2 * Cardinality({j \in others : Supports(j)}) >= Cardinality(others)

\* True if the newest term has a primary, or a candidate that can win.
IsLed ==
    \E i \in Server :
        /\ state[i] # "Secondary"
        /\ \A j \in Server : currentTerm[j] <= currentTerm[i]
        /\ state[i] = "Primary" \/ CanWin(i)

\* True if message m can tell its receiver something new.
\* @type: $message => Bool;
IsNews(m) ==
    CASE m.type \in {"PullEntriesResponse", "SnapshotResponse"} -> m.index = LastIndex(m.to) /\ syncSource[m.to] = m.from
      [] m.type = "HeartbeatRequest" -> state[m.from] = "Primary" \/ reading[m.to].batch # {}
      [] m.type = "HeartbeatResponse" -> m.term > currentTerm[m.to] \/ (reading[m.to].batch # {} /\ m.round = reading[m.to].round)
      [] m.type = "RequestVoteResponse" -> state[m.to] = IF m.dryRun THEN "DryRunCandidate" ELSE "Candidate"
      [] m.type = "UpdatePositionRequest" -> \E j \in Server \ {m.to} : Newer(m.positions[j], lastPosition[m.to][j])
      [] m.type = "RequestVoteRequest" -> ~ IsLed
      [] OTHER -> TRUE

\* Member i starts an election or a dry run in this step.
Campaigns(i) ==
    IF state'[i] = "DryRunCandidate"
    THEN votesGranted'[i] = {i} /\ (state[i] # "DryRunCandidate" \/ votesGranted[i] # {i})
    ELSE state'[i] # "Secondary" /\ state[i] # "DryRunCandidate" /\ currentTerm'[i] > currentTerm[i]

\* Member i crashes, steps down or leaves its sync source in this step.
FallsBack(i) ==
    /\ state'[i] = "Secondary" /\ currentTerm'[i] = currentTerm[i] /\ log'[i] = log[i]
    /\ \/ state[i] # "Secondary"
       \/ rollbackId'[i] # rollbackId[i]
       \/ syncSource'[i] = Nil /\ syncSource[i] # Nil
       \/ lastPosition'[i] = NoPositions /\ lastPosition[i] # NoPositions
       \/ Newer(commitPoint[i], commitPoint'[i])

\* The number of messages serves as a clock that makes faults rare. Faults wait until the newest term has a primary that has
\* committed. In every third term, the primary need not commit, so that logs diverge.
MayFail ==
    /\ Cardinality(msgs) % 8 = 0
    /\ \E i \in Server :
        /\ Writable(i) /\ (HasCommittedInTerm(i) \/ currentTerm[i] % 3 = 0)
        /\ \A j \in Server : currentTerm[j] <= currentTerm[i]

\* An action constraint that keeps a random walk from spending its steps on useless messages and on faults. `conform` still compares
\* every step from each state that the walk visits.
MakesProgress ==
    IF UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, reading>>
    THEN msgs' = msgs \/ \E m \in msgs' \ msgs : IsNews(m)
    ELSE \A i \in Server :
        /\ FallsBack(i) => MayFail
        /\ Campaigns(i) => IF IsLed THEN MayFail ELSE IsLed'
        /\ written' # written /\ Writable(i) /\ log'[i] # log[i] => LastIndex(i) < commitPoint[i].index + 4
        /\ syncSource'[i] \notin {Nil, syncSource[i]} =>
            LET j == syncSource'[i]
            IN  \/ state[j] = "Primary" /\ (syncSource[i] = Nil \/ currentTerm[j] >= currentTerm[syncSource[i]])
                \/ Chaining /\ Newer(LastPosition(j), LastPosition(i)) /\ (syncSource[i] = Nil \/ MayFail)

\* A candidate that has a heartbeat from the writing primary of its term can become a secondary.
LoserCanFollow ==
    \A m \in msgs :
        /\ m.type = "HeartbeatRequest" /\ state[m.to] = "Candidate"
        /\ Writable(m.from) /\ m.position = LastPosition(m.from) /\ m.term = currentTerm[m.to]
        => ENABLED ReturnToSecondary(m.to, m.from)

\* The first command is always the same one, and later commands differ from it.
CommandsInOrder ==
    \A t \in DOMAIN written : \A n \in 2 .. Len(written[t]) : (n = 2) = (written[t][n].value = CHOOSE v \in Value : TRUE)

\* After the first election, only s3 votes.
OthersVoteLater == \A m \in msgs : m.type = "RequestVoteResponse" => m.from = IF m.term = 1 THEN s2 ELSE s3

\* The two candidates do not vote for each other.
OthersVote == \A m \in msgs : m.type = "RequestVoteResponse" => m.from \notin {s1, s2}

\* s2 elects both s1 and s3.
SecondVotes == \A m \in msgs : m.type = "RequestVoteResponse" => m.from = s2

\* s3 elects both s1 and s2, over three terms.
ThirdVotes == \A m \in msgs : m.type = "RequestVoteResponse" => m.from = s3

\* For members that answer at once: s3 grants every vote, and s1 hears of s2 only after s2 has
\* written.
ElectedByThird ==
    /\ written[2] = <<>> => currentTerm[s1] < 2
    /\ \A m \in msgs : m.type = "RequestVoteResponse" /\ m.from = s3 => m.voteGranted

\* Pulling starts after the third primary has written, and s4 pulls only after a commit. s3 reports
\* its whole log.
LateFourth ==
    \A m \in msgs :
        /\ m.type = "PullEntriesRequest" => written[3] # <<>> /\ (m.from = s4 => committed # <<>>)
        /\ m.type = "PullEntriesResponse" => m.entries # <<>>
        /\ m.type = "UpdatePositionRequest" => m.from = s3 /\ m.positions[s3].index = 2

\* Shortens the cursor scenario. s2 elects s1, which writes one entry in term 1, and s3, which
\* writes two in term 2. s2 pulls from both. Once s1 has its entry, it pulls from s2.
CursorStory ==
    /\ Len(written[1]) <= 1
    /\ \A m \in msgs :
        /\ m.type = "PullEntriesRequest" => (m.to = s1 => m.index = 0) /\ (m.from = s1 => m.index = 1)
        /\ m.type = "PullEntriesResponse" => m.entries # <<>> /\ (m.from = s3 => m.position.index = 2)

\* Fixes the order of events. The first primary writes all its entries before any pull, and a member
\* pulls them all before it reports. The second term starts after a commit, and the third after the
\* second primary has written. Only reads cause heartbeats.
StraightOn ==
    /\ \A i \in Server : currentTerm[i] > 2 => written[2] # <<>>
    /\ \A m \in msgs :
        /\ m.type = "PullEntriesRequest" => Len(written[1]) = MaxIndex
        /\ m.type = "PullEntriesResponse" => m.entries # <<>>
        /\ m.type = "UpdatePositionRequest" => m.positions[m.from].index = MaxIndex
        /\ m.type = "HeartbeatRequest" => m.round > 0
        /\ m.type = "RequestVoteRequest" /\ m.from = s2 => committed # <<>>

\* s1 leads two terms, and reads once in each. The first term ends after its only heartbeat is
\* answered. Every pull returns an entry, which the member reports.
ReadsInTurn ==
    /\ \A i \in Server : currentTerm[i] > 1 => Sent("HeartbeatResponse") > 0
    /\ Cardinality({r \in Read : asked[r] # -1}) <= currentTerm[s1]
    /\ \A m \in msgs :
        /\ m.type = "HeartbeatRequest" => m.round > 0 /\ m.term = 1
        /\ m.type = "PullEntriesRequest" => Len(written[m.index + 1]) > 0
        /\ m.type = "PullEntriesResponse" => m.position.index > m.index

\* s2 reports s1's entry and is elected. s3 then reports both entries to s2, so either primary may
\* commit first. Heartbeats follow s1's commit.
LateCommit ==
    /\ currentTerm[s1] < 2
    /\ currentTerm[s2] = 2 => Sent("UpdatePositionRequest") > 0
    /\ syncSource[s3] # Nil => written[2] # <<>>
    /\ \A m \in msgs :
        /\ m.type = "PullEntriesRequest" => m.index = 0
        /\ m.type = "UpdatePositionRequest" => m.positions[m.from].term = m.term
        /\ m.type = "HeartbeatRequest" => m.commitPoint.index > 0 /\ m.to = s2 /\ Len(committed) = 2

\* The last term has dry runs, but no election.
OnlyAsked == \A i \in Server : currentTerm[i] < MaxTerm

\* Leaves out queries and responses that carry no information.
NoEmptyPulls == \A m \in msgs : m.type = "PullEntriesResponse" => m.position # NoPosition
NoEmptyReports == \A m \in msgs : m.type = "UpdatePositionRequest" => m.positions[m.from] # NoPosition
=============================================================================
