---------------------- MODULE MultiPaxosMembersRecovery ---------------------
(***************************************************************************)
(* MultiPaxosRecovery.tla with changes of voters. A candidate may need the *)
(* promises of two sets of voters, but only one set has chosen each slot.  *)
(***************************************************************************)
EXTENDS MultiPaxosRecovery

CONSTANTS Alpha, FirstVoters, Change, Successor
VARIABLES snapshot, copies, current, heard

Members == INSTANCE MultiPaxosMembers WITH Compacting <- {}
addedVars == <<snapshot, copies, current, heard>>

OneOrBoth(a, b) == IF a = b THEN <<a>> ELSE <<a, b>>

IsSettled(i) ==
    /\ best[i] = <<>> /\ Members!IsSettled(i)
    /\ \A k \in commit[i] + 1 .. Len(votes[i]) : ~Members!IsChange(votes[i][k].val)

\* A server makes one change at a time, so there are at most two sets.
ConfigViewOf(i) ==
    LET inForce == Members!VotersAt(i, commit[i] + 1)
    IN  [term |-> ViewOf(i).term, commit |-> ViewOf(i).commit, rank |-> ViewOf(i).rank, promised |-> promised[i],
         voters |-> OneOrBoth(Members!Newest(i, Len(votes[i])), inForce),
         electorates |-> OneOrBoth(Members!Newest(i, commit[i]), inForce),
         last |-> IF IsSettled(i) THEN ViewOf(i).last ELSE Absent]

ConfigViews == [i \in Replica |-> ConfigViewOf(i)]
ConfigAdmitted == Admitted(msgs, ConfigViews, HeaderOf)
ConfigForgotten(j, i) == Forgotten(j, i)

-----------------------------------------------------------------------------
ConfigFilter == Filter(msgs, ConfigAdmitted) /\ UNCHANGED <<forgettable, otherVars, addedVars>>

ConfigProtocolStep ==
    /\ Members!MembersNext
    /\ \A i \in Everyone : Campaigning(i) => MayCampaign(i, ConfigViews)
    /\ UNCHANGED folderVars

ConfigRestore(i) ==
    /\ copy[i].data # DataOf(i)
    /\ Load(i, copy[i].data)
    /\ StartFromCopy(i, ConfigViewOf(i)')
    /\ SomebodyRemembers'

FolderStep(i) ==
    /\ UNCHANGED <<snapshot, copies>>
    /\ \/ \E j \in Everyone : Greet(i, j, msgs, ConfigViews, HeaderOf) /\ UNCHANGED <<forgettable, otherVars>>
       \/ ChangeMode(i, ConfigViews) /\ UNCHANGED vars
       \/ Copy(i)
       \/ Load(i, DataOf(i)) /\ StartFromOwnFolder(i, ConfigViewOf(i)')
       \/ ConfigRestore(i)
    /\ Members!KeepCurrent

ConfigRecoveryNext ==
    \/ ConfigFilter
    \/ msgs = ConfigAdmitted /\ (ConfigProtocolStep \/ \E i \in Everyone : FolderStep(i))
=============================================================================
