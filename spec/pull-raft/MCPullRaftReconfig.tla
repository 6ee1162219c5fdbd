-------------------------- MODULE MCPullRaftReconfig --------------------------
(***************************************************************************)
(* What a bounded model of PullRaftReconfig needs, and the mistakes that   *)
(* people make when members change.  Each mistake stands in for an         *)
(* operator in a PullRaftReconfig_*_bug.cfg model, which must then be      *)
(* violated.                                                               *)
(***************************************************************************)
EXTENDS PullRaftReconfig, MCPullRaftInitialSync

CONSTANT MaxConfigs    \* how many different messages with a configuration may be sent, and how many different answers

ConfigsBound == Sent("ConfigRequest") <= MaxConfigs /\ Sent("ConfigResponse") <= MaxConfigs

\* The second member stands once it has a vote and the log.
SecondFollows == \A i \in Server : currentTerm[i] > 1 => log[s2] # <<>> /\ s2 \in Voters(s2)

\* The second term begins after a change.
AfterAChange == \A i \in Server : currentTerm[i] > 1 => \E j \in Server : config[j].version > 1

\* The second member stands once both others have a vote, and the third one elects it.
NewMembersElect ==
    /\ \A i \in Server : currentTerm[i] > 1 => \E j \in Server : config[j].version = 3
    /\ \A m \in msgs : m.type = "RequestVoteResponse" => m.from = s3

\* s1 changes the members, and then s2 does, each in a term of its own, in which s3 and s4 elect it; the third term is the one of two primaries.
EachChanges ==
    /\ \A i \in Server : currentTerm[i] > 1 => config[s1].version = 2
    /\ \A i \in Server : currentTerm[i] > 2 => config[s2].voters = {s2, s3, s4}
    /\ \A m \in msgs :
        /\ m.type = "RequestVoteResponse" => m.from \in IF m.term < 3 THEN {s3, s4} ELSE {s2, s4}
        /\ m.type = "ConfigRequest" => m.from = s2 /\ m.to = s3

\* The second member has a vote, the log and the configuration, and stands in vain.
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

\* Nobody writes: what is said of elections alone.
NobodyWrites == \A t \in DOMAIN written : written[t] = <<>>

\* Whom a primary may be asked for.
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
TwoJoin == {Members({s1, s2, s3}, {s4, s5}), Members({s1, s2, s3, s4}, {s5}), Members(Server, {})}
SecondLeaves == {Members({s1}, {})}
OthersLeave == {Members({s1, s3}, {}), Members({s1}, {})}
FirstThenThirdLeaves == {Members({s2, s3}, {}), Members({s2}, {})}
OthersCome == {Members({s1, s2}, {}), Members({s1, s2, s3}, {})}
TwoBranches == {Members({s1, s2}, {}), Members({s2, s3, s4}, {})}

\* Who may pull from whom.
NewFromFirst == [i \in Server |-> IF i \in {s2, s4} THEN {s1} ELSE {}]

\* Who may stand in which term.
EachThenBoth == <<{s1}, {s2}, {s1, s3}>>
SecondStands == <<{s2}>>
BothStand == <<{s1, s2}>>
OneThenBoth == <<{s1}, {s1, s2}>>

-----------------------------------------------------------------------------

\* Any members may follow any others: in place of Overlap.
AnyMembers(old, new) == TRUE

\* A condition is not asked for: in place of LogIsHeld.
NotAskedFor(i) == TRUE

\* Any answer in the term of primary i counts, whatever configuration it is about: in place of HandleConfigResponse.
AnyConfigConfirms(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "ConfigResponse" /\ m.to = i /\ m.from = j
        /\ m.term = currentTerm[i]
        /\ heldBy' = [heldBy EXCEPT ![i] = @ \cup {j}]
    /\ UNCHANGED <<syncVars, config>>

\* An answer counts whatever term it is of: in place of HandleConfigResponse.
AnyTermConfirms(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "ConfigResponse" /\ m.to = i /\ m.from = j
        /\ m.config = Id(config[i])
        /\ heldBy' = [heldBy EXCEPT ![i] = @ \cup {j}]
    /\ UNCHANGED <<syncVars, config>>

\* A candidate takes over a configuration, and its votes count among the new voters: in place of HandleConfigRequest.
StillStands(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "ConfigRequest" /\ m.to = i /\ m.from = j
        /\ m.term <= currentTerm[i]
        /\ LET isTaken == state[i] # "Primary" /\ NewerConfig(m.config, config[i])
           IN  /\ config' = [config EXCEPT ![i] = IF isTaken THEN m.config ELSE @]
               /\ heldBy' = [heldBy EXCEPT ![i] = IF isTaken THEN {} ELSE @]
        /\ Send([type |-> "ConfigResponse", to |-> j, from |-> i, term |-> currentTerm[i], config |-> Id(config'[i])])
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, reading, historyVars, base>>

\* A member votes for one whose configuration is older: in place of ConfigHandleRequestVoteRequest.
VotesForAnybody(i, j) == HandleRequestVoteRequest(i, j) /\ UNCHANGED <<base, configVars>>

\* A configuration is not on the disk: in place of ConfigRestart.
RestartForgetsConfig(i) ==
    /\ SyncRestart(i)
    /\ config' = [config EXCEPT ![i] = FirstConfig]
    /\ heldBy' = [heldBy EXCEPT ![i] = {}]

\* The version does not grow with the changes, or too much: in place of Configuration.
SameVersion(voters, learners, version, term) == [voters |-> voters, learners |-> learners, version |-> 1, term |-> term]
VersionTwice(voters, learners, version, term) == [voters |-> voters, learners |-> learners, version |-> 2 * version - 1, term |-> term]

\* A member without a vote stands: in place of ConfigTimeout.
AnybodyStands(i) == MayStand(i) /\ state[i] # "Primary" /\ ConfigStartElection(i)

\* A primary hands over to any member: in place of ConfigStepDown.
HandsOverToAnybody(i, j) == StepDown(i, j) /\ UNCHANGED <<base, configVars>>

\* Configurations have a version and no term: in place of NewerConfig. So nobody brings one into its term, in place of BringConfig, and the first one is the same
\* everywhere, in place of ConfigIsHeld.
NewerVersion(c, d) == c.version > d.version
BringsNothing(i) == FALSE
FirstIsHeld(i) == config[i].version = 1 \/ IsQuorumOf(i, heldBy[i])

\* A member tells others of the first configuration, too: in place of SendConfig.
TellsTheFirst(i, j) ==
    /\ i \in Heartbeating
    /\ j # i
    /\ Send([type |-> "ConfigRequest", to |-> j, from |-> i, term |-> currentTerm[i], config |-> config[i]])
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, reading, historyVars, base, configVars>>

\* A member gives votes for which nobody has asked: in place of ConfigHandleRequestVoteRequest.
VotesUnasked(i, j) ==
    /\ Send(RequestVoteResponse(i, j, FALSE, TRUE))
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, reading, historyVars, base, configVars>>

\* Any member brings its configuration into its term: in place of BringConfig.
AnybodyBrings(i) ==
    /\ config[i].term < currentTerm[i]
    /\ config' = [config EXCEPT ![i].term = currentTerm[i]]
    /\ UNCHANGED <<syncVars, heldBy>>

\* A majority of the first voters confirms reads: in place of ConfigAnswerReads.
FirstVotersConfirm(i) == IsMajority(reading[i].acks, InitVoter) /\ AnswerBatch(i) /\ UNCHANGED <<base, configVars>>

\* A candidate needs no votes: in place of ConfigBecomePrimary.
ElectsItself(i) ==
    /\ state[i] = "Candidate"
    /\ state' = [state EXCEPT ![i] = "Primary"]
    /\ UNCHANGED <<durableVars, votesGranted, sourceVars, positionVars, reading, msgs, historyVars, base, configVars>>
=============================================================================
