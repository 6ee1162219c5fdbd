---------------------------- MODULE RaftApplyTime ----------------------------
(***************************************************************************)
(* Raft with the membership changes of etcd-io/raft.  In Raft.tla a server *)
(* uses a configuration as soon as the entry is in its log.  Here it uses  *)
(* a configuration once it has applied the entry, so the old voters commit *)
(* each change.  A change may also demote a voter to a learner.            *)
(*                                                                         *)
(* The quorums of two consecutive configurations intersect, but those of   *)
(* configurations further apart need not.  So a server that runs for       *)
(* election or commits must be at most one change behind.  Four rules      *)
(* ensure that:                                                            *)
(*                                                                         *)
(*  1. A leader proposes a change only when the previous one is committed. *)
(*     A server that receives the change learns that in the same request.  *)
(*  2. The commit index survives a restart.                                *)
(*  3. A server runs for election only when it has applied every change    *)
(*     that it knows to be committed.                                      *)
(*  4. A leader commits a change only when it has applied the previous     *)
(*     one.                                                                *)
(*                                                                         *)
(* etcd ensures 1 and 4 with one stricter check: it accepts a change only  *)
(* when the previous one is applied.  DisableConfChangeValidation turns    *)
(* that check off, and leaves both rules to the application.               *)
(*                                                                         *)
(* A .cfg file must replace three definitions of Raft.tla:                 *)
(*                                                                         *)
(*     Config <- AppliedConfig                                             *)
(*     MayBeNeeded <- MayCampaign                                          *)
(*     Restart <- RestartWithCommitIndex                                   *)
(***************************************************************************)
EXTENDS Raft

\* The configurations that a leader may propose. A .cfg file overrides this.
NewConfigs == {}

\* Replaces Config: a server uses the latest configuration that it has applied.
AppliedConfig(i) == ConfigAt(i, lastApplied[i])

\* The configuration that i will use once it has applied its whole log.
LatestConfig(i) == ConfigAt(i, LastIndex(i))

\* The indexes of the changes in i's log, up to index n, that i has not applied.
UnappliedChanges(i, n) == {k \in lastApplied[i] + 1 .. n : EntryAt(i, k).type = "config"}

-----------------------------------------------------------------------------
\* Changes

\* A simple change adds, removes, promotes or demotes at most one voter. Learners are in no quorum, so they may change freely.
IsSimpleChange(old, new) == Cardinality((old.voters \ new.voters) \cup (new.voters \ old.voters)) <= 1

\* A joint change may replace any voters, because all the old voters remain as outgoing voters. That includes a voter that the change
\* demotes: it is in both `outgoing` and `learners`, and votes until the joint configuration ends. etcd calls these LearnersNext.
EntersJoint(old, new) == new.outgoing = old.voters

\* The end of a joint configuration drops the outgoing voters, so the demoted ones are now only learners.
LeavesJoint(old, new) == new = Configuration(old.voters, old.learners)

\* True if configuration `new` may follow `old`. Unlike in Raft.tla, a new voter need not have been a learner.
MayFollow(old, new) ==
    /\ new.voters # {}
    /\ new.voters \cap new.learners = {}
    /\ CASE IsJoint(old) -> LeavesJoint(old, new)
         [] IsJoint(new) -> EntersJoint(old, new)
         [] OTHER -> IsSimpleChange(old, new)

\* Rule 1.
MayPropose(i) == ConfigIsCommitted(i)

\* Leader i appends a change. Unlike in Raft.tla, i need not have committed an entry of its own term, because an uncommitted change
\* has no effect. A leader that has demoted itself may go on leading and proposing, or Retire.
ProposeChange(i, config) ==
    /\ state[i] = "Leader"
    /\ transferee[i] = Nil
    /\ Cardinality(ConfigIndexes(i)) < MaxConfigs
    /\ MayPropose(i)
    /\ MayFollow(LatestConfig(i), config)
    /\ Reconfigure(i, config)

-----------------------------------------------------------------------------
\* Restarts, elections and commits

\* Rule 2, which replaces Restart. The state machine starts again from the snapshot, and so does the configuration.
RestartWithCommitIndex(i) ==
    /\ state' = [state EXCEPT ![i] = "Follower"]
    /\ leaderId' = [leaderId EXCEPT ![i] = Nil]
    /\ votesGranted' = [votesGranted EXCEPT ![i] = {}]
    /\ lastApplied' = [lastApplied EXCEPT ![i] = Base(i)]
    /\ machine' = [machine EXCEPT ![i] = snapshot[i].machine]
    /\ StopLeading(i)
    /\ UNCHANGED <<durableVars, commitIndex, msgs, historyVars>>

\* Rule 3, which replaces MayBeNeeded, the guard of Timeout. A learner does not run for election, but it votes when asked, because it
\* may not have applied its promotion yet.
MayCampaign(i) ==
    /\ i \in Electors(Config(i))
    /\ UnappliedChanges(i, commitIndex[i]) = {}

\* Rule 3 also holds for the election that a leader asks for.
CampaignOnRequest(i, j) == MayCampaign(i) /\ HandleTimeoutNowRequest(i, j)

\* Rule 4: true if leader i may advance its commit index to n.
MayCommit(i, n) == \A k \in commitIndex[i] + 1 .. n : EntryAt(i, k).type = "config" => UnappliedChanges(i, k) = {k}

CommitEntries(i) == AdvanceCommitIndex(i) /\ MayCommit(i, commitIndex'[i])

-----------------------------------------------------------------------------

\* The first three actions are new. The others are Raft's, and Apply now switches the configuration.
ApplyTimeNext ==
    \/ \E i \in Server, config \in NewConfigs : ProposeChange(i, config)
    \/ \E i, j \in Server : CampaignOnRequest(i, j)
    \/ \E i \in Server : CommitEntries(i)
    \/ \E i \in Server : Timeout(i)
    \/ \E i \in Server : ForgetLeader(i)
    \/ \E i \in Server : BecomeCandidate(i)
    \/ \E i \in Server, t \in 1 .. MaxTerm : UpdateTerm(i, t)
    \/ \E i, j \in Server : HandleRequestPreVoteRequest(i, j)
    \/ \E i, j \in Server : HandleRequestPreVoteResponse(i, j)
    \/ \E i, j \in Server : HandleRequestVoteRequest(i, j)
    \/ \E i, j \in Server : HandleRequestVoteResponse(i, j)
    \/ \E i \in Server : BecomeLeader(i)
    \/ \E i \in Server, v \in Value : ClientRequest(i, v)
    \/ \E i, j \in Server : AppendEntries(i, j)
    \/ \E i, j \in Server : HandleAppendEntriesRequest(i, j)
    \/ \E i, j \in Server : HandleAppendEntriesResponse(i, j)
    \/ \E i \in Applying : Apply(i)
    \/ \E i \in Server, r \in Read : ClientRead(i, r)
    \/ \E i \in Server : StartReadRound(i)
    \/ \E i \in Server : AnswerReads(i)
    \/ \E i \in Compacting : TakeSnapshot(i)
    \/ \E i, j \in Server : InstallSnapshot(i, j)
    \/ \E i, j \in Server : HandleInstallSnapshotRequest(i, j)
    \/ \E i, j \in Server : HandleInstallSnapshotResponse(i, j)
    \/ \E i \in Server : Retire(i)
    \/ \E i \in Server, j \in Transferable : TransferLeadership(i, j)
    \/ \E i, j \in Server : SendTimeoutNow(i, j)
    \/ \E i \in Server : AbortTransfer(i)
    \/ \E i \in Crashable : Restart(i)
    \/ \E i \in Server, heard \in SUBSET Server : LoseQuorum(i, heard)

ApplyTimeSpec == Init /\ [][ApplyTimeNext]_vars
=============================================================================
