/**
 * The headlines for snapshots, roles, replies, votes and refinements, at the end of a planted bug's
 * counterexample.
 */
import { describe, expect, it } from 'vitest';
import type { View } from '../../../conformance/explorer/api/types.ts';
import { at, plainText } from '../../../conformance/explorer/scenes/table.ts';
import { createLibrary } from '../../../conformance/explorer/session/library.ts';
import { nodeHost } from './host.ts';

// A bug that is planted in a specification needs no code.
const library = await createLibrary({ ...nodeHost, code: async () => new Map() });

/** A protocol and a model, the steps of a counterexample, and the headline. */
const CASES: readonly (readonly [subject: string, steps: string, sentence: string])[] = [
  [
    'raft StateMachineSafety_bug',
    '0.0.1.2.3.4',
    'StateMachineSafety is violated: lastApplied[s1] is 1 and commitIndex[s1] is 0, so lastApplied[i] <= commitIndex[i] is false for i = s1',
  ],
  [
    'raft SnapshotsAreCommitted_bug',
    '0.0.0.1.2.1.3.4.5.5.5.4.0.5.5.6.1.3.4.5.5.5.4.5',
    'SnapshotsAreCommitted is violated: snapshot[i].config = CommittedConfig(Base(i)) is false for i = s3',
  ],
  [
    'raft StateHasItsOwn_bug',
    '0.0.2.3.4.3.5.0.7.1',
    'A step of s1 breaks the rule that only candidates and pre-candidates hold votes, and only leaders hold matchIndex, reads and a transferee',
  ],
  [
    'raft CountedHaveAnswered_bug',
    '0.0.1.4.5',
    'A step of s1 breaks the rule that every vote, matchIndex and read confirmation that a server counts comes from a reply in its current term',
  ],
  [
    'raft OnlyVotersStand_bug',
    '1',
    'A step of s2 breaks the rule that a candidate is a voter in some configuration in its log, or its leader sent it TimeoutNow',
  ],
  [
    'raft OnlyLeadersCommit_bug',
    '0.0.1.0',
    'A step of s1 breaks the rule that only a leader commits new entries, and the last of them is of its own term',
  ],
  [
    'raft StatesInOrder_bug',
    '0.1.2.3.4.0',
    'StatesInOrder is violated: state[s1] is now "Candidate", so state\'[i] = "Follower" is false for i = s1',
  ],
  [
    'raft VotersHaveCaughtUp_bug',
    '0.0.1.1',
    "A step of s1 breaks the rule that a new voter has every entry up to the leader's commitIndex, so that it does not delay commits",
  ],
  [
    'raft TransferIsToEqual_bug',
    '0.0.0.1.2.2.2',
    'A step of s1 breaks the rule that a leader sends TimeoutNow only to a voter that has its whole log, unless that server is already in another term',
  ],
  [
    'raft NextIndexBackOnRefusal_bug',
    '0.0.1.2.3.4.3.5.0.1.3.4.5.7.9.11.7.10.12.11',
    'NextIndexBackOnRefusal is violated for i = s2, j = s3',
  ],
  ['raft TermNeedsMajority_bug', '0', 'TermNeedsMajority is violated for i = s1'],
  [
    'raft history_AckOwnLastIndex_bug',
    '0.1.0.2.0.0.3.5.0.5.2.3.6.0',
    's1 took a step that the abstract version of the protocol does not allow',
  ],
  [
    'raft history_Figure8_bug',
    '0.0.2.3.3.1.3.6.0.3.2.4.1.2.6.0.5.7.0.1.6',
    's1 took a step that the abstract version of the protocol does not allow',
  ],
  [
    'raft history_HalfIsQuorum_bug',
    '1.1',
    's1 took a step that the abstract version of the protocol does not allow',
  ],
  [
    'raft history_NoUpToDateCheck_bug',
    '0.1.0.2.1.1.0.3',
    's1 took a step that the abstract version of the protocol does not allow',
  ],
  [
    'raft history_OldTermAccepted_bug',
    '0.1.0.2.1.1.1.6',
    's2 took a step that the abstract version of the protocol does not allow',
  ],
  [
    'raft history_SentIsHeld_bug',
    '0.1.1.0.0.0.6.6.2.2.7.0.8',
    's1 took a step that the abstract version of the protocol does not allow',
  ],
  [
    'raft history_TruncateWithoutConflict_bug',
    '0.1.1.0.0.4.1.1.3.0',
    's2 took a step that the abstract version of the protocol does not allow',
  ],
  [
    'raft/lease lease_OnlyLeadersHaveLeases_bug',
    '4.1.0.0',
    'A step of s1 breaks the rule that only a leader has a lease',
  ],
  [
    'raft/extended extended_DuplicateChunk_bug',
    '10.0.1.1.2.0.2',
    'StateMachineSafety is violated: machine[i] = CommandsUpTo(IF i \\in Applying THEN lastApplied[i] ELSE Base(i)) is false for i = s3',
  ],
  [
    'raft/extended extended_ReadsAreKept_bug',
    '11.3.15.1.0.1.22.8.15.18.1.2',
    'ReadsAreKept is violated: currentTerm\'[i] > currentTerm[i] \\/ IsSent({"ReadResponse"}, r) \\/ Restart(i) is false for i = s4, r = r1',
  ],
  [
    'pull-raft RollbacksAreCounted_bug',
    '0.0.0.0.3.1.3.4.5.6.5.4.0.4.4.5.6.7',
    "RollbacksAreCounted is violated: rollbackId[s1] stays 0, so rollbackId'[i] > rollbackId[i] is false for i = s1",
  ],
  [
    'pull-raft StateHasItsOwn_bug',
    '0.0.0.1.3.4.5.5.4',
    'StateHasItsOwn is violated: syncSource[i] = Nil \\/ (syncSource[i] # i /\\ ~ Writable(i)) is false for i = s2',
  ],
  ['pull-raft ResponsesHaveRequests_bug', '1.1.2', 'ResponsesHaveRequests is violated'],
  [
    'pull-raft log_LogsAreWritten_bug',
    '0.3.6.4.1.2.3.2.2.0.1.1.3',
    'A step of s1 breaks the rule that a log is the beginning of what the primary of its last term wrote',
  ],
  [
    'multi-paxos LastVoteRemembered_bug',
    '0.0.1.2.1.5',
    'A step of r1 breaks the rule that a replica stores the highest vote that it cast in each slot, so its promises report the truth',
  ],
  [
    'multi-paxos PhaseHasItsOwn_bug',
    '0.0.1',
    "A step of r1 breaks the rule that a candidate's or leader's variables are empty in the other phases, so stale data is never counted",
  ],
  [
    'multi-paxos NobodyAnswersItself_bug',
    '0.2.3.4.2.3',
    'A step of r1 breaks the rule that no replica sends a reply to itself',
  ],
  [
    'multi-paxos NoReadIsLost_bug',
    '0.1.2.3.4.5.4.4',
    'A step of r1 breaks the rule that a leader keeps each pending read until it answers the read or steps down',
  ],
  [
    'multi-paxos/snapshots snapshots_SnapshotsAreTrue_bug',
    '0.0.1.0.0.0.1.2.1.1.0.3.1.0',
    'A step of r1 breaks the rule that a snapshot equals the result of executing the decided commands up to its slot',
  ],
  [
    'multi-paxos/members members_OldPromises_bug',
    '0.0.1.0.0.2.1.0.2.2.2.1.0.0.5.0.0.4',
    'Two different values were chosen for slot 2: v1 and v2',
  ],
  [
    'multi-paxos/members members_EarlyVoters_bug',
    '0.0.0.0.0.0.3.4.0.0',
    'A step of r2 breaks the rule that every entry that a replica has committed was chosen',
  ],
  [
    'multi-paxos/members members_VotersHaveLearned_bug',
    '0.0.0',
    'A step of r1 breaks the rule that a new voter is either the leader or has reported that it is caught up',
  ],
  [
    'multi-paxos/members members_AnyReply_bug',
    '1.1.0.0.0.2.3.0.0.3.5.0',
    'A step of r1 breaks the rule that a new voter is either the leader or has reported that it is caught up',
  ],
  [
    'multi-paxos/extended extended_IncomingIsPrefix_bug',
    '0.0.0.1.1.0.4.5.2.6',
    'A step of r2 breaks the rule that the commands that a replica has received of a snapshot are the first commands of that snapshot',
  ],
  [
    'paxos Nontriviality_bug',
    '0.1.1.2.3.4.2.3',
    'A step of a2 breaks the rule that only what a client asked for is chosen; without this an algorithm that always chooses the same value would do',
  ],
  [
    'paxos AcceptedWasProposed_bug',
    '0.4',
    'A step of a1 breaks the rule that what is accepted was proposed at that ballot: acceptors do not make values up',
  ],
  [
    'paxos VotedBelowSeen_bug',
    '0.1.1.2.3.2.4',
    'A step of a3 breaks the rule that an acceptor never has a vote above the highest ballot that it has seen',
  ],
  [
    'paxos PromisesAreForBallot_bug',
    '0.2.4.1',
    'A step of p1 breaks the rule that a proposer holds promises only for the ballot that it is preparing',
  ],
  [
    'paxos TypeOK_bug',
    '0.0',
    'TypeOK is violated: bal[p1] is 3, so bal[p1] \\in Ballot \\cup {-1} is false',
  ],
  [
    'paxos PromisedWasPrepared_bug',
    '2',
    'A step of a1 breaks the rule that every promise answers a prepare request',
  ],
  [
    'multi-paxos OnlyLeadersPropose_bug',
    '0.1.1.2.0.1.2.3.2.0.0.0.1.0.1.3.1',
    'A step of r1 breaks the rule that only a leader sends proposals, so a restarted replica does not continue with its old ballot',
  ],
  [
    'multi-paxos/snapshots snapshots_SnapshotsTypeOK_bug',
    '0.0.1.0.0.2.2.1.0',
    'SnapshotsTypeOK is violated: snapshot[r1].machine[1] is [val |-> v1, bal |-> 1], so snapshot[r1].machine[1] \\in Value is false',
  ],
  [
    'multi-paxos/members members_PromisesCoverWindow_bug',
    '0.0.1.0.0.2.1.0.1.0.0',
    'A step of r1 breaks the rule that a candidate becomes leader only with the promises of a quorum for every slot in its window',
  ],
  [
    'multi-paxos/members members_ProposedInWindow_bug',
    '1.1.0.0.0.0',
    'A step of r2 breaks the rule that a replica proposes only in slots whose voters it knows',
  ],
  ['multi-paxos/members members_MembersTypeOK_bug', '0.0.0.0.0', 'MembersTypeOK is violated'],
  [
    'multi-paxos/extended extended_RetainedAreDecided_bug',
    '0.0.0.1.1.4',
    'A step of r1 breaks the rule that the retained values are the values that were decided in their slots',
  ],
  [
    'multi-paxos/extended extended_ReadIndexesAreRecent_bug',
    '0.0.0.1.1.1.1',
    'A step of r1 breaks the rule that a read index covers every slot that was committed before the read was requested',
  ],
  [
    'paxos PreparedIsUnused_bug',
    '1',
    'A step of p2 breaks the rule that a proposer prepares only its own ballots, and only those in which no value has been proposed yet',
  ],
  ['raft etcd_TypeOK_bug', '0.0.0.1.2.2', 'EtcdTypeOK is violated'],
  [
    'raft etcd_StatesInOrder_bug',
    '0.0.1',
    "EtcdStatesInOrder is violated: currentTerm'[i] > currentTerm[i] \\/ Restarts(i) \\/ RaftLoseQuorum(i) is false for i = s1",
  ],
  [
    'raft TransferStopsRequests_bug',
    '0.0.2.3.4.6.3',
    "A step of s1 breaks the rule that the leader's log does not grow during a transfer, because the successor might otherwise never catch up",
  ],
  [
    'raft/extended extended_RetainedAreCommitted_bug',
    '10.9.10',
    "A step of s3 breaks the rule that the retained entries are the committed entries that end at the snapshot's last index, and the term before them is right too",
  ],
  [
    'pull-raft/members members_ConfigsAreTold_bug',
    '1',
    'A step of s1 breaks the rule that no member sends a configuration to itself or sends the first configuration, and every response answers a request',
  ],
  [
    'pull-raft/members members_ConfirmedHaveAnswered_bug',
    '0.0.0.0.1.1.3.0.0.2',
    "A step of s1 breaks the rule that every other member in heldBy[i] has confirmed i's configuration, in i's term or an earlier one",
  ],
  [
    'pull-raft/members members_MonotonicConfig_bug',
    '0.0.2.0',
    "A step of s1 breaks the rule that a member's configuration never gets older, even after a crash",
  ],
  [
    'pull-raft/members members_OneConfigPerId_bug',
    '0.0.0.0.1.1.3.0.0',
    'A step of s1 breaks the rule that version and term name one configuration',
  ],
  [
    'pull-raft/members members_ReconfigTypeOK_bug',
    '0.0.0.1.0.0',
    'ReconfigTypeOK is violated: config[s1].version is 3',
  ],
  [
    'pull-raft/reconfig reconfig_PrimaryMakesConfigs_bug',
    '0.0.5',
    "PrimaryMakesConfigs is violated: config[s1].term is now 2 and currentTerm[s1] is now 1, so config'[i].term = currentTerm'[i] is false for i = s1",
  ],
  [
    'pull-raft/arbiters arbiters_ArbitersTypeOK_bug',
    '0.2.7.2',
    'ArbitersTypeOK is violated: candidates[s2] contains s2, so s2 \\in config[i].members \\ Arbiter is false for i = s2',
  ],
  [
    'pull-raft MonotonicLastPosition_bug',
    '0.1.1.2.3.2.2.2.3.5.4.4.5.6',
    'A step of s1 breaks the rule that a primary never replaces a reported position with an older position',
  ],
  [
    'pull-raft PositionsAreReported_bug',
    '0.1.1.2.3.2.2.3.4.5.2.5.6',
    "A step of s2 breaks the rule that a member knows another member's position only from a report or heartbeat, whose term it has adopted",
  ],
  [
    'pull-raft ReadersKnowCommitted_bug',
    '0.0.1.2.3.2.2.2.3.4.4.0.5.6.0.1.2.3.7',
    'A step of s2 breaks the rule that a primary with pending reads knows all entries that were committed in older terms',
  ],
  [
    'pull-raft EntriesAreFromSource_bug',
    '0.1.1.2.3.2.2.3.2.4.5',
    'EntriesAreFromSource is violated for i = s3',
  ],
  ['pull-raft log_TypeOK_bug', '2', 'TypeOK is violated'],
  [
    'multi-paxos RefinesVoting_bug',
    '0.0.1.4.5.4',
    'r1 took a step that the abstract version of the protocol does not allow',
  ],
  [
    'multi-paxos/snapshots snapshots_ForgottenIsInSnapshot_bug',
    '1.0.2.0.0.2.3.2.0.4',
    'A step of r1 breaks the rule that a snapshot covers exactly the slots whose votes the replica has discarded',
  ],
  [
    'multi-paxos/extended extended_ExtendedTypeOK_bug',
    '0.0.3.3.2.2.2.2',
    'ExtendedTypeOK is violated: relayed[r1] contains [from |-> r2, read |-> q1]',
  ],
  [
    'paxos RefinesVoting_bug',
    '0.2.2.3.4.1.5.5',
    'a1 took a step that the abstract version of the protocol does not allow',
  ],
  [
    'raft TypeOK_bug',
    '0.0.2.3.4.3.5.0.2.3.4.5.7.9.11.11.10',
    'TypeOK is violated: nextIndex[s2][s3] is -1',
  ],
  [
    'raft OnlyLeadersLead_bug',
    '1',
    "A step of s2 breaks the rule that only the elected leader of a term appends entries, sends a leader's requests, and has followers in that term",
  ],
  [
    'raft OneChangeAtATime_bug',
    '0.0.0.0',
    'OneChangeAtATime is violated: new.voters \\subseteq old.voters \\cup old.learners is false for i = s1, n = 2',
  ],
  [
    'raft TermsGrow_bug',
    '0.0.0.0.3.1.3.4.5.6.5.4.0.6.7.8.9.9.9.8.9',
    'TermsGrow is violated: TermAt(i, n - 1) <= TermAt(i, n) is false for i = s1, n = 2',
  ],
  [
    'raft/lease lease_RepliesArePromises_bug',
    '0.0.1.0.0',
    'RepliesArePromises is violated: promise[s2] is now 0',
  ],
  [
    'raft core_TypeOK_bug',
    '8.3',
    'TypeOK is violated: log[s1][1].term is 3, so log[s1][1].term \\in 1 .. MaxTerm is false',
  ],
  [
    'raft log_TypeOK_bug',
    '0.6.8.7.6',
    'TypeOK is violated: log[s2][1].term is 3, so log[s2][1].term \\in 1 .. MaxTerm is false',
  ],
  [
    'raft/extended extended_OffsetsAreAcknowledged_bug',
    '10.0.1.2.9.10',
    'A step of s1 breaks the rule that a leader skips only data that the follower has acknowledged for this snapshot and in this term',
  ],
  [
    'raft/extended extended_ExtendedTypeOK_bug',
    '10',
    'ExtendedTypeOK is violated: Len(retained[i].entries) <= MaxRetained is false for i = s1',
  ],
  [
    'pull-raft/initial-sync sync_FromAnybody_bug',
    '0.0.0.0.2.3.2.2.2.2.0.4.6.6.8.9.9.11.0.1.2',
    'SyncEntriesAreFromSource is violated for i = s3',
  ],
  [
    'pull-raft/members members_ConfigsHaveMakers_bug',
    '0.1',
    'ConfigsHaveMakers is violated for i = s1',
  ],
  [
    'pull-raft/arbiters arbiters_ArbitersHoldNothing_bug',
    '0.5.3',
    'A step of s3 breaks the rule that an arbiter holds nothing, and never leads',
  ],
  [
    'pull-raft TermsBeginWithNoOp_bug',
    '0.0.1',
    'TermsBeginWithNoOp is violated: log[s1][1].value is v1, so log[i][n].value = Nil is false for i = s1, n = 1',
  ],
  [
    'pull-raft ReadsWaitOnce_bug',
    '0.0.0.0.0.1.0',
    'A step of s1 breaks the rule that a pending read is in only one queue or batch, and has not been answered',
  ],
  [
    'pull-raft RollbackIsForNewer_bug',
    '0.1.1.2.3.2.2.3.4.5.2.3.5.6',
    'RollbackIsForNewer is violated for i = s3',
  ],
  [
    'pull-raft TypeOK_bug',
    '0.1.1.2.3.2.2.5.6.3.4',
    'TypeOK is violated: lastPosition[s1][s1] is [term |-> 1, index |-> 1], so lastPosition[i][i] = NoPosition is false for i = s1',
  ],
];

async function viewOf(
  subject: string,
  path = CASES.find(([name]) => name === subject)?.[1] ?? '',
): Promise<View> {
  const [protocol = '', model = ''] = subject.split(' ');
  const session = await library.open({ kind: 'model', protocol, model });
  return session.view({ initial: 0, steps: path.split('.').map(Number) });
}

function raw({ variables }: View, variable: string, server: string): string {
  return plainText(at(variables.find(({ name }) => name === variable)?.value, server));
}

describe('a headline', () => {
  it.each(CASES)(
    'the explorer describes the violation in one sentence and marks the servers involved (buggy model: %s)',
    async (subject, steps, sentence) => {
      const { failure } = await viewOf(subject, steps);
      expect(failure?.sentence).toBe(sentence);
      expect(failure?.servers).not.toEqual([]);
    },
  );

  it('the explorer traces a wrong commit of pull-based Raft back to the acknowledgement that carries no term', async () => {
    const session = await (await createLibrary(nodeHost)).open({
      kind: 'model',
      protocol: 'pull-raft',
      model: 'RefinesPullLog_bug',
    });
    const { failure, cause } = await session.view({
      initial: 0,
      steps: [0, 1, 1, 2, 3, 2, 2, 2, 3, 4, 4, 5, 6],
    });
    expect(failure?.sentence).toBe(
      's1 took a step that the abstract version of the protocol does not allow',
    );
    expect(cause?.wrong?.label).toBe('UpdatePosition(s3)');
  });

  it("if a server's state machine differs from the committed log, the explorer shows the commands of both", async () => {
    const view = await viewOf('raft/extended extended_DuplicateChunk_bug');
    expect(raw(view, 'machine', 's3')).toBe('⟨v1, v1, v2⟩');
    expect(view.failure?.notes).toContainEqual({
      server: 's3',
      text: 'changed its machine from ⟨⟩ to ⟨v1, v1, v2⟩',
    });
    expect(view.scene?.decided?.entries.slice(0, 3).map(({ text }) => text)).toEqual([
      'no-op',
      'v1',
      'v2',
    ]);
  });

  it('if a MultiPaxos bug lets two values be chosen for one slot, the diagram shows both values', async () => {
    const { failure } = await viewOf('multi-paxos/members members_OldPromises_bug');
    expect(failure?.decided?.entries.map(({ index, text }) => `${index} ${text}`)).toEqual([
      '1 v1',
      '2 v1',
      '2 v2',
    ]);
    expect(failure?.entries).toContainEqual(
      expect.objectContaining({ server: 'r2', index: 2, text: 'v1', absent: 'replaced' }),
    );
  });

  it('the explorer describes a violated Paxos invariant in plain words, as "This state breaks the rule that ..."', async () => {
    const { failure } = await viewOf('paxos SameChoice_bug', '1.0.0.1.0.1.0.0.0.2.0.0');
    expect(failure?.sentence).toMatch(/^This state breaks the rule that the discarded messages/);
  });
});
