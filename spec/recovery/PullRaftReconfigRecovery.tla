---------------------- MODULE PullRaftReconfigRecovery ----------------------
(***************************************************************************)
(* PullRaftRecovery.tla with changes of voters. The configuration is       *)
(* outside the log, so a directory with the newest log may still list      *)
(* outdated voters.                                                        *)
(***************************************************************************)
EXTENDS PullRaftRecovery, PullRaftReconfig

\* A primary commits only while this holds. If only its own directory had the configuration, no
\* member could tell later whose reports had counted.
VotersKnowConfig(i) == config[i].term = currentTerm[i] => ConfigIsHeld(i)

IsSettled(i) == state[i] = "Primary" /\ LogIsHeld(i) /\ VotersKnowConfig(i)

ConfigViewOf(i) ==
    [term |-> ViewOf(i).term, commit |-> ViewOf(i).commit, rank |-> ViewOf(i).rank,
     voters |-> <<Voters(i)>>, electorates |-> <<Voters(i)>>, configId |-> <<config[i].term, config[i].version>>,
     learners |-> config[i].learners, last |-> IF IsSettled(i) THEN LastIndex(i) ELSE Absent]

ConfigViews == [i \in Server |-> ConfigViewOf(i)]
ConfigAdmitted == Admitted(msgs, ConfigViews, HeaderOf)

\* Primary j would otherwise never resend its configuration to i.
ConfigForgotten(j, i) ==
    [lastPosition |-> Forgotten(j, i).lastPosition, cursor |-> Forgotten(j, i).cursor, heldBy |-> heldBy[j] \ {i}]

FolderOf(i) == [core |-> DataOf(i), config |-> config[i]]

LoadFolder(i, folder) ==
    /\ Load(i, folder.core)
    /\ config' = [config EXCEPT ![i] = folder.config]
    /\ heldBy' = [heldBy EXCEPT ![i] = {}]
    /\ UNCHANGED base

-----------------------------------------------------------------------------
ConfigFilter == Filter(msgs, ConfigAdmitted) /\ UNCHANGED <<forgettable, otherVars, base, configVars>>

\* A member may adopt a configuration before it has the log. So the primary waits until a majority
\* of the new voters has the committed entries, or one old directory among them could lose an entry.
NewVotersHoldLog(i, voters) == IsMajority(Reported(i, commitPoint[i].index), voters)

ConfigProtocolStep ==
    /\ ReconfigNext
    /\ \A i \in Everyone : state[i] = "Primary" /\ commitPoint'[i] # commitPoint[i] => VotersKnowConfig(i)
    /\ \A i \in Everyone :
        state[i] = "Primary" /\ config'[i].voters # Voters(i) => NewVotersHoldLog(i, config'[i].voters)
    /\ \A i \in Everyone :
        state'[i] \in {"DryRunCandidate", "Candidate"} /\ ConfigTimeout(i) => MayCampaign(i, ConfigViews)
    /\ UNCHANGED folderVars

ConfigAsk(i, j) ==
    /\ Greet(i, j, msgs, ConfigViews, HeaderOf)
    /\ IF MustForget(j, i)
       THEN Forget(j, i) /\ heldBy' = [heldBy EXCEPT ![j] = ConfigForgotten(j, i).heldBy]
       ELSE UNCHANGED <<forgettable, heldBy>>
    /\ UNCHANGED <<otherVars, base, config>>

ConfigRestore(i) ==
    /\ copy[i].data # FolderOf(i)
    /\ LoadFolder(i, copy[i].data)
    /\ StartFromCopy(i, ConfigViewOf(i)')
    /\ SomebodyRemembers'

FolderStep(i) ==
    \/ \E j \in Everyone : ConfigAsk(i, j)
    \/ ChangeMode(i, ConfigViews) /\ UNCHANGED reconfigVars
    \/ CopyFolder(i, FolderOf(i)) /\ UNCHANGED reconfigVars
    \/ LoadFolder(i, FolderOf(i)) /\ StartFromOwnFolder(i, ConfigViewOf(i)')
    \/ ConfigRestore(i)

ConfigRecoveryNext ==
    \/ ConfigFilter
    \/ msgs = ConfigAdmitted /\ (ConfigProtocolStep \/ \E i \in Everyone : FolderStep(i))
=============================================================================
