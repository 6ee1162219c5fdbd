/** The headlines for snapshots, roles, replies, votes and refinements, at the end of a planted bug's counterexample. */
import { describe, expect, it } from 'vitest';
import type { View } from '../../../conformance/explorer/api/types.ts';
import { at, plainText } from '../../../conformance/explorer/scenes/table.ts';
import { createLibrary } from '../../../conformance/explorer/session/library.ts';
import { nodeHost } from './host.ts';

// A bug that is planted in a specification needs no code.
const library = await createLibrary({ ...nodeHost, code: async () => new Map() });

/** A protocol and a model, the steps of a counterexample, and the headline. */
const CASES: readonly (readonly [subject: string, steps: string, sentence: string])[] = [
  ['raft StateMachineSafety_bug', '0.0.1.2.3.4', 's1 applied the entry at index 1, which it did not know to be committed'],
  ['raft SnapshotsAreCommitted_bug', '0.0.0.1.2.1.3.4.5.5.5.4.0.5.5.6.1.3.4.5.5.5.4.5', 'The snapshot of s3 records the wrong members'],
  ['raft StateHasItsOwn_bug', '0.0.2.3.4.3.5.0.7.1', 's1 no longer leads, but kept its record of how far the log of s2 reaches'],
  ['raft CountedHaveAnswered_bug', '0.0.1.4.5', 's1 counts a vote that s2 never gave it in term 2'],
  ['raft OnlyVotersStand_bug', '1', 's2 runs for election, although it is not a voter'],
  ['raft OnlyLeadersCommit_bug', '0.0.1.0', 's1 committed the entry at index 1, although it does not lead'],
  ['raft StatesInOrder_bug', '0.1.2.3.4.0', 's1 started an election while it was leading'],
  ['raft VotersHaveCaughtUp_bug', '0.0.1.1', 's1 made s2 a voter before s2 had caught up'],
  ['raft TransferIsToEqual_bug', '0.0.0.1.2.2.2', 's1 hands over leadership to s2, whose log is behind'],
  [
    'raft NextIndexBackOnRefusal_bug',
    '0.0.1.2.3.4.3.5.0.1.3.4.5.7.9.11.7.10.12.11',
    's2 went back to resend index 1 to s3, although s3 did not reject its latest request',
  ],
  ['raft TermNeedsMajority_bug', '0', 's1 raised its term without winning a pre-vote'],
  ['raft history_AckOwnLastIndex_bug', '0.1.0.2.0.0.3.5.0.5.2.3.6.0', 's1 confirmed index 1 to the leader s2, but their logs differ there'],
  ['raft history_Figure8_bug', '0.0.2.3.3.1.3.6.0.3.2.4.1.2.6.0.5.7.0.1.6', 's1 committed the entry v1, which is from an older term'],
  ['raft history_HalfIsQuorum_bug', '1.1', 's1 began to lead without a majority of the votes'],
  ['raft history_NoUpToDateCheck_bug', '0.1.0.2.1.1.0.3', 's1 voted for s2, whose log is behind its own'],
  [
    'raft history_OldTermAccepted_bug',
    '0.1.0.2.1.1.1.6',
    's2 is already in term 2, but accepted an entry from s1, the leader of the older term 1',
  ],
  ['raft history_SentIsHeld_bug', '0.1.1.0.0.0.6.6.2.2.7.0.8', 's1 committed the entry at index 2 before a majority had stored it'],
  ['raft history_TruncateWithoutConflict_bug', '0.1.1.0.0.4.1.1.3.0', 's2 lost the entry v1, although no other entry replaced it'],
  ['raft/lease lease_OnlyLeadersHaveLeases_bug', '4.1.0.0', 's1 no longer leads, but did not clear its read lease'],
  ['raft/extended extended_DuplicateChunk_bug', '10.0.1.1.2.0.2', 'The state machine of s3 contains v1 twice'],
  ['raft/extended extended_ReadsAreKept_bug', '11.3.15.1.0.1.22.8.15.18.1.2', "s4 dropped a client's read without answering it"],
  ['pull-raft RollbacksAreCounted_bug', '0.0.0.0.3.1.3.4.5.6.5.4.0.4.4.5.6.7', 's1 rolled back an entry without counting the rollback'],
  ['pull-raft StateHasItsOwn_bug', '0.0.0.1.3.4.5.5.4', 'The primary s2 writes entries while it still copies from s1'],
  ['pull-raft ResponsesHaveRequests_bug', '1.1.2', 's1 sent its reply to itself, but s2 had asked'],
  ['pull-raft log_LogsAreWritten_bug', '0.3.6.4.1.2.3.2.2.0.1.1.3', 'The log of s1 differs at index 1 from that of the primary of term 2'],
  ['multi-paxos LastVoteRemembered_bug', '0.0.1.2.1.5', 'r1 forgot that it accepted v1 for slot 1 in ballot 1'],
  ['multi-paxos PhaseHasItsOwn_bug', '0.0.1', 'r1 is no longer a candidate, but kept the promises that it had collected'],
  ['multi-paxos NobodyAnswersItself_bug', '0.2.3.4.2.3', 'r1 sent a message to itself'],
  ['multi-paxos NoReadIsLost_bug', '0.1.2.3.4.5.4.4', "r1 dropped a client's read without answering it"],
  [
    'multi-paxos/snapshots snapshots_SnapshotsAreTrue_bug',
    '0.0.1.0.0.0.1.2.1.1.0.3.1.0',
    'The snapshot of r1 has only 1 of the 2 committed commands',
  ],
  [
    'multi-paxos/members members_OldPromises_bug',
    '0.0.1.0.0.2.1.0.2.2.2.1.0.0.5.0.0.4',
    'Two different values were chosen for slot 2: v1 and v2',
  ],
  [
    'multi-paxos/members members_EarlyVoters_bug',
    '0.0.0.0.0.0.3.4.0.0',
    "r2 committed v1 in slot 2, although no quorum of that slot's voters accepted it",
  ],
  ['multi-paxos/members members_VotersHaveLearned_bug', '0.0.0', 'r1 agreed to make r2 a voter before r2 had caught up'],
  [
    'multi-paxos/members members_AnyReply_bug',
    '1.1.0.0.0.2.3.0.0.3.5.0',
    'r1 marked r2 as ready to become a voter, but r2 never reported that it has caught up',
  ],
  ['multi-paxos/extended extended_IncomingIsPrefix_bug', '0.0.0.1.1.0.1.4.2.6', 'r2 skipped v1 while it received a snapshot'],
  ['paxos Nontriviality_bug', '0.1.1.2.3.4.2.3', 'v3 was chosen, but no client asked for it'],
  ['paxos AcceptedWasProposed_bug', '0.4', 'a1 accepted v1, which nobody proposed in ballot 1'],
  ['paxos VotedBelowSeen_bug', '0.1.1.2.3.2.4', 'a3 accepted v1 in ballot 1 without raising its own ballot'],
  ['paxos PromisesAreForBallot_bug', '0.2.4.1', 'p1 counts a promise for ballot 1 towards ballot 3'],
  ['paxos TypeOK_bug', '0.0', 'p1 started ballot 3, but this model allows ballots only up to 2'],
  ['paxos PromisedWasPrepared_bug', '2', 'a1 promised ballot 1, although nobody asked for it'],
  ['multi-paxos OnlyLeadersPropose_bug', '0.1.1.2.0.1.2.3.2.0.0.0.1.0.1.3.1', 'r1 proposed v1, although it does not lead'],
  ['multi-paxos/snapshots snapshots_SnapshotsTypeOK_bug', '0.0.1.0.0.2.2.1.0', 'r1 put a whole vote into its snapshot'],
  ['multi-paxos/members members_PromisesCoverWindow_bug', '0.0.1.0.0.2.1.0.1.0.0', 'r1 began to lead without a promise from r2'],
  ['multi-paxos/members members_ProposedInWindow_bug', '1.1.0.0.0.0', 'r2 proposed v2 for slot 2 before it knew who votes there'],
  ['multi-paxos/members members_MembersTypeOK_bug', '0.0.0.0.0', 'r1 put a whole message into its list of caught-up replicas'],
  [
    'multi-paxos/extended extended_RetainedAreDecided_bug',
    '0.0.0.1.1.1',
    'The spare copy of slot 2 on r1 is v1, but v2 was committed there',
  ],
  [
    'multi-paxos/extended extended_ReadIndexesAreRecent_bug',
    '0.0.0.1.1.1.1',
    'r1 allowed r2 to answer a read without the committed entry v1',
  ],
  ['paxos PreparedIsUnused_bug', '1', 'p2 uses ballot 1, which belongs to p1'],
  ['raft etcd_TypeOK_bug', '0.0.0.1.2.2', 's1 sent a message with invalid contents'],
  ['raft etcd_StatesInOrder_bug', '0.0.1', 's1 stopped leading without a reason'],
  ['raft TransferStopsRequests_bug', '0.0.2.3.4.6.3', 's1 wrote the entry v1 while it was handing over leadership to s2'],
  ['raft/extended extended_RetainedAreCommitted_bug', '10.9.10', 'The spare copy of index 3 on s3 is no-op, but v2 was committed there'],
  ['pull-raft/members members_ConfigsAreTold_bug', '1', 's1 sent s2 a useless message: the initial member list'],
  [
    'pull-raft/members members_ConfirmedHaveAnswered_bug',
    '0.0.0.0.1.1.3.0.0.2',
    's1 believes that s2 has its newest member list, but s2 never confirmed that',
  ],
  ['pull-raft/members members_MonotonicConfig_bug', '0.0.2.0', 's1 went back to an older member list'],
  ['pull-raft/members members_OneConfigPerId_bug', '0.0.0.0.1.1.3.0.0', 's1 and s2 have different member lists with the same version'],
  ['pull-raft/members members_ReconfigTypeOK_bug', '0.0.0.1.0.0', 's1 raised the version of the member list from 1 to 3 in one step'],
  ['pull-raft/reconfig reconfig_PrimaryMakesConfigs_bug', '0.0.5', 's1 adopted the member list of s2 without stepping down'],
  ['pull-raft/arbiters arbiters_ArbitersTypeOK_bug', '0.2.7.2', 's2 lists itself as a possible primary, although s2 is no longer a member'],
  [
    'pull-raft MonotonicLastPosition_bug',
    '0.1.1.2.3.2.2.2.3.5.4.4.5.6',
    's1 knew that s3 has index 1, but now believes that the log of s3 is empty',
  ],
  ['pull-raft PositionsAreReported_bug', '0.1.1.2.3.2.2.3.4.5.2.5.6', 's2 accepted a message of term 1 from s3, but stayed in term 0'],
  [
    'pull-raft ReadersKnowCommitted_bug',
    '0.0.1.2.3.2.2.2.3.4.4.0.5.6.0.1.2.3.7',
    's2 accepted a read before it knew that the entry at index 1 is committed',
  ],
  ['pull-raft EntriesAreFromSource_bug', '0.1.1.2.3.2.2.3.2.4.5', 's3 stored an entry from s1, although it now copies from s2'],
  ['pull-raft log_TypeOK_bug', '2', 's3 runs for election, although it is not a voter'],
  ['multi-paxos RefinesVoting_bug', '0.0.1.4.5.4', 'r1 proposed v1 in ballot 3 without the promises of a quorum'],
  [
    'multi-paxos/snapshots snapshots_ForgottenIsInSnapshot_bug',
    '1.0.2.0.0.2.3.2.0.4',
    'r1 has moved slot 1 into its snapshot, but no longer knows that the slot is committed',
  ],
  [
    'multi-paxos/extended extended_ExtendedTypeOK_bug',
    '0.0.3.3.2.2.2.2',
    'r1 answered a read request from r2, but still lists the request as waiting',
  ],
  ['paxos RefinesVoting_bug', '0.2.2.3.4.1.5.5', 'p1 proposed v1 in ballot 3 without the promises of a quorum'],
  ['raft TypeOK_bug', '0.0.2.3.4.3.5.0.2.3.4.5.7.9.11.11.10', 's2 set its next index for s3 to -1, below the minimum of 0'],
  ['raft OnlyLeadersLead_bug', '1', 's2 acts as the leader, although it does not lead'],
  ['raft OneChangeAtATime_bug', '0.0.0.0', 's1 made the new server s2 a voter without letting it catch up first'],
  ['raft TermsGrow_bug', '0.0.0.0.3.1.3.4.5.6.5.4.0.6.7.8.9.9.9.8.9', 's1 kept an old entry of term 1 after a snapshot of term 2'],
  ['raft/lease lease_RepliesArePromises_bug', '0.0.1.0.0', 's2 confirmed the leader s1, but did not block its own vote'],
  ['raft core_TypeOK_bug', '8.3', 's1 has an entry of term 3, although it is only in term 2'],
  ['raft log_TypeOK_bug', '0.6.8.7.6', 's2 has an entry of term 3, although it is only in term 1'],
  [
    'raft/extended extended_OffsetsAreAcknowledged_bug',
    '10.0.1.2.9.10',
    's1 will skip the start of its new snapshot when it sends it to s3',
  ],
  ['raft/extended extended_ExtendedTypeOK_bug', '10', 's1 keeps 3 entries that its snapshot covers, but the limit is 1'],
  [
    'pull-raft/initial-sync sync_FromAnybody_bug',
    '0.0.0.0.2.3.2.2.2.2.0.4.6.6.8.9.9.11.0.1.2',
    's3 copied from s2, which is not the primary',
  ],
  ['pull-raft/members members_ConfigsHaveMakers_bug', '0.1', 's1 changed its member list by itself, although it is only a candidate'],
  ['pull-raft/arbiters arbiters_ArbitersHoldNothing_bug', '0.5.3', 'The arbiter s3 stored an entry'],
  ['pull-raft TermsBeginWithNoOp_bug', '0.0.1', 'Term 1 begins with the command v1, and not with a no-op'],
  ['pull-raft ReadsWaitOnce_bug', '0.0.0.0.0.1.0', 's1 accepted the same read twice'],
  ['pull-raft RollbackIsForNewer_bug', '0.1.1.2.3.2.2.3.4.5.2.3.5.6', 's3 threw away an entry to match s2, whose log is older'],
  ['pull-raft TypeOK_bug', '0.1.1.2.3.2.2.5.6.3.4', 's1 stored a second-hand report of how far the log of s1 reaches'],
];

async function viewOf(subject: string, path = CASES.find(([name]) => name === subject)?.[1] ?? ''): Promise<View> {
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

  it('the explorer explains that a pull-based Raft leader wrongly committed an entry by counting an acknowledgement that carries no term', async () => {
    const session = await (await createLibrary(nodeHost)).open({ kind: 'model', protocol: 'pull-raft', model: 'RefinesPullLog_bug' });
    const { failure } = await session.view({ initial: 0, steps: [0, 1, 1, 2, 3, 2, 2, 2, 3, 4, 4, 5, 6] });
    expect(failure?.sentence).toBe('s1 committed an entry by counting a confirmation from s3 that names no term');
  });

  it("if a server's state machine differs from the committed log, the explorer shows the commands of both", async () => {
    const view = await viewOf('raft/extended extended_DuplicateChunk_bug');
    expect(raw(view, 'machine', 's3')).toBe('⟨v1, v1, v2⟩');
    expect(view.failure?.notes).toEqual([
      { server: 's3', text: 'its state machine holds v1, v1, v2, but the committed log up to index 3 holds v1, v2' },
    ]);
  });

  it('if a MultiPaxos bug lets two values be chosen for one slot, the diagram shows both values', async () => {
    const { failure } = await viewOf('multi-paxos/members members_OldPromises_bug');
    expect(failure?.decided?.entries.map(({ index, text }) => `${index} ${text}`)).toEqual(['1 v1', '2 v1', '2 v2']);
    expect(failure?.entries).toContainEqual(expect.objectContaining({ server: 'r2', index: 2, text: 'v1', absent: 'replaced' }));
  });

  it('the explorer describes a violated Paxos invariant in plain words, as "This state breaks the rule that ..."', async () => {
    const { failure } = await viewOf('paxos SameChoice_bug', '1.0.0.1.0.1.0.0.0.2.0.0');
    expect(failure?.sentence).toMatch(/^This state breaks the rule that the discarded messages/);
  });
});
