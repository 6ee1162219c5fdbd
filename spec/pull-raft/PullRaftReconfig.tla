--------------------------- MODULE PullRaftReconfig ---------------------------
(***************************************************************************)
(* Pull-based Raft whose members change while it runs: MongoDB's logless   *)
(* dynamic reconfiguration (PullLogReconfig.tla, which names the paper),   *)
(* with messages.                                                          *)
(*                                                                         *)
(* Besides its log, each member stores a configuration, which lists the    *)
(* voters and the learners. It also has a version, and the term of the     *)
(* primary that made it. A member uses only its own configuration to ask   *)
(* for votes and to count quorums. A primary sends its configuration to    *)
(* the others, which adopt it if it is newer and answer with the one they  *)
(* now have. The primary thus learns which members have its configuration  *)
(* and are in its term.                                                    *)
(*                                                                         *)
(* No configuration is sent before the first change, so until then the     *)
(* members behave as in PullRaft.tla.                                      *)
(***************************************************************************)
EXTENDS PullRaftInitialSync, Configurations

CONSTANTS
    \* @type: Set(NAME);
    InitVoter,     \* the first voters; Voter contains every member that may ever vote
    \* @type: Set([voters: Set(NAME), learners: Set(NAME)]);
    Wanted,        \* the memberships that an operator may request
    \* @type: Int;
    MaxVersion     \* the highest version of a configuration

VARIABLES
    \* @type: NAME -> [voters: Set(NAME), learners: Set(NAME), version: Int, term: Int];
    config,        \* config[i]: the newest configuration that i has adopted: DURABLE
    \* @type: NAME -> Set(NAME);
    heldBy         \* heldBy[i]: the members that have confirmed i's configuration, in its term

configVars == <<config, heldBy>>
reconfigVars == <<syncVars, configVars>>

ASSUME MembersAssumption ==
    /\ InitVoter # {} /\ InitVoter \subseteq Voter
    /\ \A wanted \in Wanted : wanted.voters \cap wanted.learners = {}

-----------------------------------------------------------------------------

Configuration(voters, learners, version, term) ==
    [voters |-> voters, learners |-> learners, version |-> version, term |-> term]

\* Every member starts with this configuration, so it is never sent.
FirstConfig == Configuration(InitVoter, {}, 1, 0)

\* The version and the term identify a configuration.
Id(c) == [version |-> c.version, term |-> c.term]

\* The voters of i's own configuration. Member i asks them for votes and counts them.
Voters(i) == config[i].voters
IsQuorumOf(i, S) == IsMajority(S, Voters(i))

ReconfigInit ==
    /\ SyncInit
    /\ config = [i \in Server |-> FirstConfig]
    /\ heldBy = [i \in Server |-> {}]

-----------------------------------------------------------------------------
\* Elections work as in PullRaft.tla, among the voters of the member's own configuration

\* A request for a vote names its sender's configuration, unless that is the first one.
\* @type: (NAME, NAME, Bool) => $message;
VoteRequest(i, j, dryRun) ==
    LET m == RequestVoteRequest(i, j, dryRun)
    IN  IF config[i] = FirstConfig THEN m
        ELSE [type |-> m.type, to |-> m.to, from |-> m.from, term |-> m.term, dryRun |-> m.dryRun, position |-> m.position,
              config |-> Id(config[i])]
ConfigIn(m) == IF "config" \in DOMAIN m THEN m.config ELSE Id(FirstConfig)

ConfigVoteRequests(i, dryRun) == {VoteRequest(i, j, dryRun) : j \in Voters(i) \ {i}}
ConfigStartElection(i) == RunForElection(i, ConfigVoteRequests(i, FALSE)) /\ UNCHANGED <<base, configVars>>

\* Only a voter runs for election.
ConfigTimeout(i) ==
    /\ MayStand(i)
    /\ i \in Voters(i)
    /\ state[i] # "Primary"
    /\ IF DryRun THEN StartDryRun(i, ConfigVoteRequests(i, TRUE)) /\ UNCHANGED <<base, configVars>> ELSE ConfigStartElection(i)

ConfigBecomeCandidate(i) ==
    /\ state[i] = "DryRunCandidate"
    /\ IsQuorumOf(i, votesGranted[i])
    /\ ConfigStartElection(i)

\* A member also refuses a candidate whose configuration is older than its own.
ConfigHandleRequestVoteRequest(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "RequestVoteRequest" /\ m.to = i /\ m.from = j
        /\ m.term <= currentTerm[i]
        /\ Vote(i, j, m, Grants(i, j, m) /\ ~ NewerConfig(config[i], ConfigIn(m)))
    /\ UNCHANGED <<base, configVars>>

ConfigBecomePrimary(i) ==
    /\ state[i] = "Candidate"
    /\ IsQuorumOf(i, votesGranted[i])
    /\ TakeOver(i)
    /\ UNCHANGED <<base, configVars>>

-----------------------------------------------------------------------------
\* Commits and reads also count the voters of the primary's configuration

ConfigCommittable(i) == CommittableBy(i, LAMBDA S : IsQuorumOf(i, S))

ConfigAdvanceCommitPoint(i) ==
    /\ state[i] = "Primary"
    /\ ConfigCommittable(i) # {}
    /\ CommitUpTo(i, Max(ConfigCommittable(i)))
    /\ UNCHANGED <<base, configVars>>

ConfigAnswerReads(i) ==
    /\ IsQuorumOf(i, reading[i].acks)
    /\ AnswerBatch(i)
    /\ UNCHANGED <<base, configVars>>

-----------------------------------------------------------------------------
\* Stepping down, and restarts

\* A primary hands over only to a voter.
ConfigStepDown(i, j) ==
    /\ j \in Voters(i)
    /\ StepDown(i, j)
    /\ UNCHANGED <<base, configVars>>

ConfigHandleStepUpRequest(i, j) ==
    /\ MayStepUp(i, j)
    /\ i \in Voters(i)
    /\ ConfigStartElection(i)

\* A primary that has removed itself does not count itself.
ConfigLoseQuorum(i, heard) ==
    /\ CheckQuorum
    /\ state[i] = "Primary"
    /\ ~ IsQuorumOf(i, heard \cup {i})
    /\ Resign(i)
    /\ UNCHANGED <<base, configVars>>

\* A configuration is durable, so a restart keeps it.
ConfigRestart(i) ==
    /\ SyncRestart(i)
    /\ heldBy' = [heldBy EXCEPT ![i] = {}]
    /\ UNCHANGED config

-----------------------------------------------------------------------------
\* Configurations

\* Primary i stamps its configuration with its own term, which makes it newer than any configuration of an earlier primary. The
\* paper does this during the election. Here it may happen later, but before i changes the members.
BringConfig(i) ==
    /\ state[i] = "Primary"
    /\ config[i].term < currentTerm[i]
    /\ config' = [config EXCEPT ![i].term = currentTerm[i]]
    /\ heldBy' = [heldBy EXCEPT ![i] = {i}]
    /\ UNCHANGED syncVars

\* The paper's two quorum conditions. A majority has this configuration, so no older one can elect or commit. That majority is
\* also in i's term, so no primary of a newer term can be using an older configuration. Each member in heldBy[i] has confirmed
\* both.
ConfigIsHeld(i) == config[i].term = currentTerm[i] /\ IsQuorumOf(i, heldBy[i])

\* The paper's log condition. The commit point is in i's term, and a majority of the current voters has reached it.
LogIsHeld(i) == HasCommittedInTerm(i) /\ IsQuorumOf(i, Reported(i, commitPoint[i].index))

\* A removed member may return with an empty disk. The primary cannot just forget its old position,
\* because other members and late messages repeat it. So a member joins as a learner, the primary
\* writes a no-op when it does, and only a learner that has reported the last no-op gets a vote.
\* A snapshot hides where its no-ops were, so its end stands for them.
LastNoOp(i) == Max({base[i]} \cup {n \in base[i] + 1 .. LastIndex(i) : log[i][n].value = Nil})
MayGetVote(i) == config[i].learners \cap Reported(i, LastNoOp(i))
HasNewMember(i, wanted) == ~ (wanted.learners \subseteq Voters(i) \cup config[i].learners)

\* Primary i changes the voters and learners. It may remove itself, as in Raft. It then leads without
\* counting itself until the others have the new configuration, and hands over.
Reconfigure(i, wanted) ==
    /\ state[i] = "Primary"
    /\ config[i].version < MaxVersion
    /\ wanted.voters # {}
    /\ wanted # [voters |-> Voters(i), learners |-> config[i].learners]
    /\ Overlap(Voters(i), wanted.voters)
    /\ ConfigIsHeld(i)
    /\ LogIsHeld(i)
    /\ ReturningMembers => wanted.voters \subseteq Voters(i) \cup MayGetVote(i)
    /\ config' = [config EXCEPT ![i] = Configuration(wanted.voters, wanted.learners, @.version + 1, currentTerm[i])]
    /\ heldBy' = [heldBy EXCEPT ![i] = {i}]
    /\ IF ReturningMembers /\ HasNewMember(i, wanted)
       THEN Write(i, Nil) /\ UNCHANGED <<sourceVars, base>>
       ELSE UNCHANGED syncVars

\* Member i tells j which configuration it has.
SendConfig(i, j) ==
    /\ j # i
    /\ config[i] # FirstConfig
    /\ Send([type |-> "ConfigRequest", to |-> j, from |-> i, term |-> currentTerm[i], config |-> config[i]])
    /\ UNCHANGED <<durableVars, electionVars, sourceVars, positionVars, reading, historyVars, base, configVars>>

\* A member that is not primary adopts a newer configuration. It also abandons any election, because its votes came from the old
\* voters. The response names the configuration that i now has. A request with a newer term waits for UpdateTerm.
HandleConfigRequest(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "ConfigRequest" /\ m.to = i /\ m.from = j
        /\ m.term <= currentTerm[i]
        /\ LET isTaken == state[i] # "Primary" /\ NewerConfig(m.config, config[i])
           IN  /\ config' = [config EXCEPT ![i] = IF isTaken THEN m.config ELSE @]
               /\ heldBy' = [heldBy EXCEPT ![i] = IF isTaken THEN {} ELSE @]
               /\ state' = [state EXCEPT ![i] = IF isTaken THEN "Secondary" ELSE @]
               /\ votesGranted' = [votesGranted EXCEPT ![i] = IF isTaken THEN {} ELSE @]
        /\ Send([type |-> "ConfigResponse", to |-> j, from |-> i, term |-> currentTerm[i], config |-> Id(config'[i])])
    /\ UNCHANGED <<durableVars, sourceVars, positionVars, reading, historyVars, base>>

\* Member j has i's configuration, and is in i's term.
HandleConfigResponse(i, j) ==
    /\ \E m \in msgs :
        /\ m.type = "ConfigResponse" /\ m.to = i /\ m.from = j
        /\ m.term = currentTerm[i]
        /\ m.config = Id(config[i])
        /\ heldBy' = [heldBy EXCEPT ![i] = @ \cup {j}]
    /\ UNCHANGED <<syncVars, config>>

-----------------------------------------------------------------------------

\* The other actions do not depend on the configuration. Each has a name of its own, so that traces and bindings can tell them apart.
ConfigUpdateTerm(i, t) == UpdateTerm(i, t) /\ UNCHANGED <<base, configVars>>
ConfigHandleRequestVoteResponse(i, j) == HandleRequestVoteResponse(i, j) /\ UNCHANGED <<base, configVars>>
ConfigReturnToSecondary(i, j) == ReturnToSecondary(i, j) /\ UNCHANGED <<base, configVars>>
ConfigWriteFirstEntry(i) == WriteFirstEntry(i) /\ UNCHANGED <<base, configVars>>
ConfigClientRequest(i, v) == ClientRequest(i, v) /\ UNCHANGED <<base, configVars>>
ConfigChooseSyncSource(i, j) == ChooseSyncSource(i, j) /\ UNCHANGED <<base, configVars>>
ConfigPullEntries(i) == PullEntries(i) /\ UNCHANGED <<base, configVars>>
ConfigGetMore(i) == GetMore(i) /\ UNCHANGED <<base, configVars>>
ConfigHandlePullEntriesResponse(i, j) == HandlePullEntriesResponse(i, j) /\ UNCHANGED <<base, configVars>>
ConfigRollback(i, j) == Rollback(i, j) /\ UNCHANGED <<base, configVars>>
ConfigLeaveSyncSource(i, j) == LeaveSyncSource(i, j) /\ UNCHANGED <<base, configVars>>
ConfigUpdatePosition(i) == UpdatePosition(i) /\ UNCHANGED <<base, configVars>>
ConfigHandleUpdatePositionRequest(i, j) == HandleUpdatePositionRequest(i, j) /\ UNCHANGED <<base, configVars>>
ConfigHeartbeat(i, j) == Heartbeat(i, j) /\ UNCHANGED <<base, configVars>>
ConfigHandleHeartbeatRequest(i, j) == HandleHeartbeatRequest(i, j) /\ UNCHANGED <<base, configVars>>
ConfigHandleHeartbeatResponse(i, j) == HandleHeartbeatResponse(i, j) /\ UNCHANGED <<base, configVars>>
ConfigClientRead(i, r) == ClientRead(i, r) /\ UNCHANGED <<base, configVars>>
ConfigStartReadRound(i) == StartReadRound(i) /\ UNCHANGED <<base, configVars>>

Same ==
    \/ \E i \in Server, t \in 1 .. MaxTerm : ConfigUpdateTerm(i, t)
    \/ \E i, j \in Server : ConfigHandleRequestVoteResponse(i, j)
    \/ \E i \in Server : ConfigWriteFirstEntry(i)
    \/ \E i \in Server, v \in Value : ConfigClientRequest(i, v)
    \/ \E i \in Server : \E j \in SyncFrom[i] : ConfigChooseSyncSource(i, j)
    \/ \E i \in Server : ConfigPullEntries(i)
    \/ \E i \in Server : ConfigGetMore(i)
    \/ \E i, j \in Server : ConfigHandlePullEntriesResponse(i, j)
    \/ \E i, j \in Server : ConfigRollback(i, j)
    \/ \E i, j \in Server : ConfigLeaveSyncSource(i, j)
    \/ \E i \in Server : ConfigUpdatePosition(i)
    \/ \E i, j \in Server : ConfigHandleUpdatePositionRequest(i, j)
    \/ \E i \in Heartbeating, j \in Server : ConfigHeartbeat(i, j)
    \/ \E i, j \in Server : ConfigHandleHeartbeatRequest(i, j)
    \/ \E i, j \in Server : ConfigReturnToSecondary(i, j)
    \/ \E i, j \in Server : ConfigHandleHeartbeatResponse(i, j)
    \/ \E i \in Server, r \in Read : ConfigClientRead(i, r)
    \/ \E i \in Server : ConfigStartReadRound(i)

\* The actions for snapshots do not depend on it either.
ConfigTakeSnapshot(i) == TakeSnapshot(i) /\ UNCHANGED configVars
ConfigHandlePullEntriesRequest(i, j) == SyncHandlePullEntriesRequest(i, j) /\ UNCHANGED configVars
ConfigInitialSync(i, j) == InitialSync(i, j) /\ UNCHANGED configVars

SameSync ==
    \/ \E i \in Compacting : ConfigTakeSnapshot(i)
    \/ \E i, j \in Server : ConfigHandlePullEntriesRequest(i, j)
    \/ \E i, j \in Server : ConfigInitialSync(i, j)

ReconfigNext ==
    \/ \E i \in Server : ConfigTimeout(i)
    \/ \E i \in Server : ConfigBecomeCandidate(i)
    \/ \E i, j \in Server : ConfigHandleRequestVoteRequest(i, j)
    \/ \E i \in Server : ConfigBecomePrimary(i)
    \/ \E i \in Server : ConfigAdvanceCommitPoint(i)
    \/ \E i \in Server : ConfigAnswerReads(i)
    \/ \E i \in Server, j \in Successor : ConfigStepDown(i, j)
    \/ \E i, j \in Server : ConfigHandleStepUpRequest(i, j)
    \/ \E i \in Server, heard \in SUBSET Server : ConfigLoseQuorum(i, heard)
    \/ \E i \in Crashable : ConfigRestart(i)
    \/ \E i \in Server : BringConfig(i)
    \/ \E i \in Server, wanted \in Wanted : Reconfigure(i, wanted)
    \/ \E i \in Heartbeating, j \in Server : SendConfig(i, j)
    \/ \E i, j \in Server : HandleConfigRequest(i, j)
    \/ \E i, j \in Server : HandleConfigResponse(i, j)
    \/ Same
    \/ SameSync

ReconfigSpec == ReconfigInit /\ [][ReconfigNext]_reconfigVars

-----------------------------------------------------------------------------

\* The values of configurations and of their messages.
Ids == [version : 1 .. MaxVersion, term : Terms]
Configs == [voters : SUBSET Voter \ {{}}, learners : SUBSET Server, version : 1 .. MaxVersion, term : Terms]

\* Every variable has a value of its declared type.
ReconfigTypeOK ==
    /\ MembersOK
    /\ config \in [Server -> Configs]
    /\ heldBy \in [Server -> SUBSET Server]
    /\ \A m \in msgs :
        CASE m.type = "ConfigRequest" -> m.config \in Configs
          [] m.type = "ConfigResponse" -> m.config \in Ids
          [] m.type = "RequestVoteRequest" -> ConfigIn(m) \in Ids
          [] m.type = "SnapshotResponse" -> [m EXCEPT !.type = "PullEntriesResponse"] \in Messages
          [] OTHER -> m \in Messages

\* Version and term name one configuration.
OneConfigPerId == \A i, j \in Server : Id(config[i]) = Id(config[j]) => config[i] = config[j]

\* A member's configuration never gets older, even after a crash.
MonotonicConfig == [][\A i \in Server : ~ NewerConfig(config[i], config'[i])]_config

\* Every other member in heldBy[i] has confirmed i's configuration, in i's term or an earlier one.
ConfirmedHaveAnswered ==
    \A i \in Server : \A j \in heldBy[i] \ {i} :
        \E m \in msgs :
            m.type = "ConfigResponse" /\ m.to = i /\ m.from = j /\ m.term <= currentTerm[i] /\ m.config = Id(config[i])

\* No member sends a configuration to itself or sends the first configuration, and every response answers a request.
ConfigsAreTold ==
    \A m \in msgs :
        /\ m.type = "ConfigRequest" => m.to # m.from /\ m.config # FirstConfig
        /\ m.type = "ConfigResponse" =>
            \E r \in msgs : r.type = "ConfigRequest" /\ r.to = m.from /\ r.from = m.to /\ r.term <= m.term

\* A member's configuration changes only if the member receives one, or is primary and makes one. A primary first stamps its
\* configuration with its term. It changes the members only after a majority has confirmed that configuration and it has committed
\* in its term.
ConfigsHaveMakers ==
    [][\A i \in Server : config'[i] # config[i] =>
        \/ state[i] # "Primary" /\ \E m \in msgs : m.type = "ConfigRequest" /\ m.to = i /\ m.config = config'[i]
        \/ /\ state[i] = "Primary" /\ config'[i].term = currentTerm[i]
           /\ IF config[i].term < currentTerm[i]
              THEN config'[i] = [config[i] EXCEPT !.term = currentTerm[i]]
              ELSE /\ config'[i] # [config[i] EXCEPT !.version = @ + 1]
                   /\ IsQuorumOf(i, heldBy[i])
                   /\ HasCommittedInTerm(i)]_config

\* Only a voter that is not primary runs for election. With dry runs, it must have won a dry run or been asked by a primary.
OnlyVotersStand ==
    [][\A i \in Server : currentTerm'[i] > currentTerm[i] /\ votedFor'[i] = i =>
        /\ i \in Voters(i)
        /\ state[i] # "Primary"
        /\ DryRun => \/ IsQuorumOf(i, votesGranted[i])
                     \/ \E m \in msgs : m.type = "StepUpRequest" /\ m.to = i /\ m.term = currentTerm[i]]_currentTerm

\* Elections, commits and reads each need a majority of the voters in the primary's configuration.
MajoritiesDecide ==
    [][\A i \in Server :
        /\ state[i] # "Primary" /\ state'[i] = "Primary" => IsQuorumOf(i, votesGranted[i])
        /\ committed' # committed /\ commitPoint'[i] # commitPoint[i] =>
            state[i] = "Primary" /\ IsQuorumOf(i, Reported(i, commitPoint'[i].index))
        /\ \A m \in msgs' \ msgs : m.type = "ReadResponse" /\ m.from = i => IsQuorumOf(i, reading[i].acks)]_<<state, committed, msgs>>

\* A primary hands over only to a voter.
HandsOverToVoter == [][\A m \in msgs' \ msgs : m.type = "StepUpRequest" => m.to \in Voters(m.from)]_msgs
=============================================================================
