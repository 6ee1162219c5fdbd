-------------------------- MODULE MCPullRaftReconfig --------------------------
(***************************************************************************)
(* The bounds for models of PullRaftReconfig, and broken operators for its *)
(* bug models.                                                             *)
(***************************************************************************)
EXTENDS PullRaftReconfig, MCPullRaftInitialSync

CONSTANT MaxConfigs    \* how many different messages with a configuration may be sent, and how many different answers

ConfigsBound == Sent("ConfigRequest") <= MaxConfigs /\ Sent("ConfigResponse") <= MaxConfigs

\* For running members, which take the later steps of a change by themselves, and so need room in MaxVersion.
ThreeVersions == \A i \in Server : config[i].version <= 3

\* With ReturningMembers, each change may write a no-op. Replaces Indexes.
IndexesWithNoOps == 0 .. MaxIndex + MaxTerm + MaxVersion

\* s2 runs for election once it is a voter and has the log.
SecondFollows == \A i \in Server : currentTerm[i] > 1 => log[s2] # <<>> /\ s2 \in Voters(s2)

\* The second term begins after a change.
AfterAChange == \A i \in Server : currentTerm[i] > 1 => \E j \in Server : config[j].version > 1

\* s2 runs for election once both other members are voters, and s3 elects it.
NewMembersElect ==
    /\ \A i \in Server : currentTerm[i] > 1 => \E j \in Server : config[j].version = 3
    /\ \A m \in msgs : m.type = "RequestVoteResponse" => m.from = s3

\* s1 and then s2 change the members, each in its own term with votes from s3 and s4. The third term
\* can then have two primaries.
EachChanges ==
    /\ \A i \in Server : currentTerm[i] > 1 => config[s1].version = 2
    /\ \A i \in Server : currentTerm[i] > 2 => config[s2].voters = {s2, s3, s4}
    /\ \A m \in msgs :
        /\ m.type = "RequestVoteResponse" => m.from \in IF m.term < 3 THEN {s3, s4} ELSE {s2, s4}
        /\ m.type = "ConfigRequest" => m.from = s2 /\ m.to = s3

\* s2 is a voter with the log and the configuration, but does not win its election.
SecondInVain ==
    /\ \A i \in Server : currentTerm[i] > 1 => log[s2] # <<>> /\ s2 \in Voters(s2) /\ (currentTerm[s1] < 3 => heldBy[s1] = {s1, s2})
    /\ \A m \in msgs :
        /\ m.type = "RequestVoteResponse" => m.from = s2
        /\ m.type = "UpdatePositionRequest" => m.term = 3

\* Of five members, s1 and the learner s4 act. s2 stays primary of term 2 and sends nothing.
FirstAndFourthAct ==
    /\ state[s2] = "Primary" /\ config[s2].term = 1
    /\ \A m \in msgs :
        /\ m.type = "HeartbeatRequest" => m.to = s4
        /\ m.type = "ConfigRequest" => m.to = s4 \/ (m.to = s2 /\ m.config.version < 3 /\ m.term = 1)
        /\ m.type = "RequestVoteResponse" => m.voteGranted /\ m.from = IF m.to = s1 THEN s2 ELSE s3
        /\ m.type \in {"PullEntriesResponse", "SnapshotResponse"} /\ m.to = s2 => m.position.index <= m.index + MaxEntries + 1 /\ m.index >= m.commitPoint.index

\* No member writes, so the model covers only elections.
NobodyWrites == \A t \in DOMAIN written : written[t] = <<>>

\* The memberships that a primary may switch to.
Members(voters, learners) == [voters |-> voters, learners |-> learners]
SecondComes == {Members({s1, s2}, {}), Members({s1, s2, s3}, {}), Members({s1}, {}), Members({}, {s1})}
FirstLeaves == {Members({s1, s2}, {}), Members({s2}, {})}
SecondLearns == {Members({s1}, {s2}), Members({s1, s2}, {})}
AnyOfTwo == UNION {{Members(voters, learners) : learners \in SUBSET ({s1, s2} \ voters)} : voters \in {{s1}, {s2}, {s1, s2}}}
AnyOfFour == UNION {{Members(voters, learners) : learners \in SUBSET ({s4} \ voters)} : voters \in SUBSET {s1, s2, s3, s4} \ {{}}}
AnyOfFive ==
    {Members(voters, Server \ voters) : voters \in {{s1, s2, s3}, {s1, s2, s3, s4}, {s1, s2, s3, s5}, {s1, s4, s5}, {s1, s2}, {s2, s3}, {s4}, Server}}
        \cup {Members(voters, {}) : voters \in {{s1, s2, s3}, {s2, s3, s4, s5}, {s3, s4, s5}, {s1, s2, s4}, {s2}}}
AnyOfAll == UNION {{Members(voters, learners) : learners \in SUBSET (Server \ voters)} : voters \in SUBSET Server \ {{}}}
\* For more servers than AnyOfAll can afford. A wide model overrides VoterSets.
VoterSets == {}
SomeOfAll == UNION {{Members(voters, {}), Members(voters, Server \ voters)} : voters \in VoterSets}
TwoJoin == {Members({s1, s2, s3}, {s4, s5}), Members({s1, s2, s3, s4}, {s5}), Members(Server, {})}
SecondLeaves == {Members({s1}, {})}
OthersLeave == {Members({s1, s3}, {}), Members({s1}, {})}
FirstThenThirdLeaves == {Members({s2, s3}, {}), Members({s2}, {})}
OthersCome == {Members({s1, s2}, {}), Members({s1, s2, s3}, {})}
TwoBranches == {Members({s1, s2}, {}), Members({s2, s3, s4}, {})}

\* Values for SyncFrom.
NewFromFirst == [i \in Server |-> IF i \in {s2, s4} THEN {s1} ELSE {}]

\* Values for Electable.
EachThenBoth == <<{s1}, {s2}, {s1, s3}>>
SecondStands == <<{s2}>>
BothStand == <<{s1, s2}>>
OneThenBoth == <<{s1}, {s1, s2}>>

\* Equals Overlap, but is affordable with many members: some majority of the new members misses Q
\* exactly if those outside Q are a majority. Replaces Overlap in wide models.
LeavesNoMajority(old, new) == \A Q \in SUBSET old : ~ (IsMajority(Q, old) /\ IsMajority(new \ Q, new))

-----------------------------------------------------------------------------

\* A change may replace any members. Replaces Overlap.
AnyMembers(old, new) == TRUE

\* Drops a condition. Replaces LogIsHeld.
NotAskedFor(i) == TRUE

\* Any answer in the term of primary i counts, whatever configuration it is about. Replaces
\* HandleConfigResponse.
AnyConfigConfirms(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "ConfigResponse" /\ m.to = i /\ m.from = j
        /\ m.term = currentTerm[i]
        /\ heldBy' = [heldBy EXCEPT ![i] = @ \cup {j}]
    /\ UNCHANGED <<syncVars, config>>

\* A response from any term counts. Replaces HandleConfigResponse.
AnyTermConfirms(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "ConfigResponse" /\ m.to = i /\ m.from = j
        /\ m.config = Id(config[i])
        /\ heldBy' = [heldBy EXCEPT ![i] = @ \cup {j}]
    /\ UNCHANGED <<syncVars, config>>

\* A candidate takes over a configuration, and its votes count among the new voters. Replaces
\* HandleConfigRequest.
StillStands(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "ConfigRequest" /\ m.to = i /\ m.from = j
        /\ m.term <= currentTerm[i]
        /\ LET isTaken == state[i] # "Primary" /\ NewerConfig(m.config, config[i])
           IN  /\ config' = [config EXCEPT ![i] = IF isTaken THEN m.config ELSE @]
               /\ heldBy' = [heldBy EXCEPT ![i] = IF isTaken THEN {} ELSE @]
        /\ Send([type |-> "ConfigResponse", to |-> j, from |-> i, term |-> currentTerm[i], config |-> Id(config'[i])])
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, reading, historyVars, base>>

\* A member votes for a candidate with an older configuration. Replaces
\* ConfigHandleRequestVoteRequest.
VotesForAnybody(i, j) == HandleRequestVoteRequest(i, j) /\ UNCHANGED <<base, configVars>>

\* A configuration is not on the disk. Replaces ConfigRestart.
RestartForgetsConfig(i) ==
    /\ SyncRestart(i)
    /\ config' = [config EXCEPT ![i] = FirstConfig]
    /\ heldBy' = [heldBy EXCEPT ![i] = {}]

\* A change increases the version by the wrong amount. Replaces Configuration.
SameVersion(voters, learners, version, term) == [voters |-> voters, learners |-> learners, version |-> 1, term |-> term]
VersionTwice(voters, learners, version, term) == [voters |-> voters, learners |-> learners, version |-> 2 * version - 1, term |-> term]

\* A non-voter runs for election. Replaces ConfigTimeout.
AnybodyStands(i) == MayStand(i) /\ state[i] # "Primary" /\ ConfigStartElection(i)

\* A primary hands over to any member. Replaces ConfigStepDown.
HandsOverToAnybody(i, j) == StepDown(i, j) /\ UNCHANGED <<base, configVars>>

\* Configurations have a version but no term. These operators replace NewerConfig, BringConfig and
\* ConfigIsHeld.
NewerVersion(c, d) == c.version > d.version
BringsNothing(i) == FALSE
FirstIsHeld(i) == config[i].version = 1 \/ IsQuorumOf(i, heldBy[i])

\* A member tells others of the first configuration, too. Replaces SendConfig.
TellsTheFirst(i, j) ==
    /\ j # i
    /\ Send([type |-> "ConfigRequest", to |-> j, from |-> i, term |-> currentTerm[i], config |-> config[i]])
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, reading, historyVars, base, configVars>>

\* A member gives votes for which nobody has asked. Replaces ConfigHandleRequestVoteRequest.
VotesUnasked(i, j) ==
    /\ Send(RequestVoteResponse(i, j, FALSE, TRUE))
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, reading, historyVars, base, configVars>>

\* A secondary also stamps its configuration with its term. Replaces BringConfig.
AnybodyBrings(i) ==
    /\ config[i].term < currentTerm[i]
    /\ config' = [config EXCEPT ![i].term = currentTerm[i]]
    /\ UNCHANGED <<syncVars, heldBy>>

\* A majority of the first voters confirms reads. Replaces ConfigAnswerReads.
FirstVotersConfirm(i) == IsMajority(reading[i].acks, InitVoter) /\ AnswerBatch(i) /\ UNCHANGED <<base, configVars>>

\* A candidate needs no votes. Replaces ConfigBecomePrimary.
ElectsItself(i) ==
    /\ state[i] = "Candidate"
    /\ state' = [state EXCEPT ![i] = "Primary"]
    /\ UNCHANGED <<durableVars, votesGranted, sourceVars, positionVars, reading, msgs, historyVars, base, configVars>>
=============================================================================
