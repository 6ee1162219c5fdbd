/**
 * The headline and the marks for each kind of failure of the built-in protocols, at the end of a
 * planted bug's counterexample.
 */
import { describe, expect, it } from 'vitest';
import type { Session, View } from '../../../conformance/explorer/api/types.ts';
import { pictureOf } from '../../../conformance/explorer/scenes/index.ts';
import { createLibrary } from '../../../conformance/explorer/session/library.ts';
import { nodeHost } from './host.ts';

// A bug that is planted in a specification needs no code.
const library = await createLibrary({ ...nodeHost, code: async () => new Map() });

/**
 * A protocol and a model, the steps of its shortest counterexample, the headline, the marked
 * servers and the marked entries.
 */
const CASES: readonly (readonly [
  subject: string,
  steps: string,
  sentence: string,
  servers: string,
  entries: string,
])[] = [
  [
    'basic-pull-raft pull_LeaderCompleteness_bug',
    '3.3.3.4.9.10.11.9.11.4.8.9.10.12.13.13.15.16',
    's1 committed the entry v1, although s2 had won term 2 without it',
    's1 s2',
    's1[1] v1, s2[1] v1 missing',
  ],
  [
    'raft VolatileVote_bug',
    '0.0.0.1.4.5.6.3.4.5',
    'Two leaders in term 1: s1 and s2',
    's1 s2 s3',
    '',
  ],
  [
    'raft TruncateWithoutConflict_bug',
    '0.0.1.2.3.3.2.2.4.4.7.7',
    's1 committed the entry v1, although s2 had already lost its copy',
    's1 s2',
    's1[2] v1, s2[2] v1 lost',
  ],
  [
    'raft core_LeaderCompleteness_bug',
    '6.14.15.16.7',
    's3 leads term 2 without the committed entry v1',
    's3',
    's3[1] v1 missing',
  ],
  [
    'raft core_LeaderAppendOnly_bug',
    '6.14.4.3',
    'The leader s1 overwrote the entry at index 1 in its own log',
    's1',
    's1[1] v1 lost',
  ],
  [
    'raft LogMatching_bug',
    '0.0.1.2.3.3.2.4.4',
    's1 and s2 have different entries of term 1 at index 2',
    's1 s2',
    's1[2] v1, s2[2] no-op',
  ],
  [
    'raft VoteIsFinal_bug',
    '0.0.1.2.3.2.4',
    'A step of s2 breaks the rule that a server never changes its vote within a term',
    's2',
    '',
  ],
  [
    'raft MonotonicMatchIndex_bug',
    '0.0.1.2.3.3.2.2.5.4.6.5',
    'A step of s1 breaks the rule that while a server is leader, only the matchIndex of a learner can decrease',
    's1 s2',
    '',
  ],
  [
    'raft NextIndexAboveMatchIndex_bug',
    '0.0.1.2.3.4.3.5.0.1.3.4.5.7.9.11.7.10.12.11',
    'A step of s2 breaks the rule that a leader never resends an entry that the follower has acknowledged',
    's2 s3',
    '',
  ],
  [
    'raft/lease lease_LeaseIsAlone_bug',
    '4.1.0.2.2.1.1.3.4.5.5',
    'A step of s2 breaks the rule that as long as a lease lasts, nobody has been elected in a later term',
    's2 s1',
    '',
  ],
  [
    'pull-raft CutCommitPoint_bug',
    '0.0.0.0.3.1.3.4.5.6.5.4.0.0.1.3.6.7.6.6.6.6.7.9.10.7.9.10.9.11.12.7.10.1.11.5.7.11.12',
    's4 deleted the committed entry at index 1',
    's4',
    's4[1] no-op lost',
  ],
  [
    'pull-raft CommitPointInLog_bug',
    '0.0.0.1.2.3.2.2.2.2.2.3.4.6.2.5.6.6.8.9.6.7',
    's3 treats index 2 as committed, but has no entry there',
    's3',
    's3[2] v1 missing',
  ],
  [
    'pull-raft/reconfig reconfig_PrimaryAppendOnly_bug',
    '0.0.2.4',
    'A step of s2 breaks the rule that a primary only adds entries of its own term to its log',
    's2',
    's2[1]',
  ],
  [
    'pull-raft/reconfig reconfig_CommitsAgree_bug',
    '0.0.2.4.7.4.8.4.0.2.3.2',
    'Two different entries were committed at index 1: A and B',
    's1 s2',
    's1[1], s2[1], s3[1]',
  ],
  [
    'paxos Agreement_bug',
    '0.0.0.0.1.1.2.3.2.3.2.2.2.3.5.6',
    'Two different values were chosen: v1 and v2',
    'a1 a2',
    'a1[1] v1, a1[2] v2, a2[1] v1, a2[2] v2',
  ],
  [
    'paxos LearnedIsChosen_bug',
    '0.0.0.0.1.3.4.3.4.4.1.3.2.3.6',
    'The learner l1 learned v1, but v1 was never chosen',
    'l1',
    'a1[2] v1, a2[1] v1',
  ],
  [
    'paxos LearnedStable_bug',
    '0.0.0.0.1.1.2.3.2.3.2.2.2.3.5.6.8.9',
    'The learner l1 learned v1 and then v2',
    'l1',
    'a1[1] v1, a1[2] v2, a2[1] v1, a2[2] v2',
  ],
  [
    'paxos OneValuePerBallot_bug',
    '0.1.1.2.3.2.5.0.2.3.3',
    'A step of p1 breaks the rule that at one ballot only one value is proposed, so that acceptors at one ballot cannot disagree',
    'p1',
    '',
  ],
  [
    'paxos PromisesKept_bug',
    '0.0.0.0.1.3.4.4.8.6',
    'A step of a1 breaks the rule that a promise for b is kept: no vote of its sender lies between the vote that it reported and b, now or ever after',
    'a1',
    '',
  ],
  [
    'paxos MonotonicMaxBal_bug',
    '0.1.6',
    'A step of a1 breaks the rule that the highest ballot seen never falls, not even in a crash',
    'a1',
    '',
  ],
  [
    'multi-paxos Agreement_bug',
    '0.0.0.1.1.2.3.2.1.1.3.4',
    'Two different values were chosen for slot 1: v1 and v2',
    'r1 r2 r3',
    'r1[1] v1 replaced, r1[1] v2, r2[1] v2, r3[1] v1',
  ],
  [
    'multi-paxos AnswerUnconfirmed_bug',
    '0.0.0.1.1.2.3.2.1.3.4.5.5.5.5',
    'Stale read: r1 answered without the committed entry v2',
    'r1 Read',
    'Read[1] v2 missing',
  ],
  [
    'multi-paxos LogsAgree_bug',
    '0.0.0.1.1.2.3.2.1.1.4.5.6.5.6',
    'r1 treats v1 as committed, but v2 was committed at slot 1',
    'r1',
    'r1[1] v1, r1[1] v2 missing',
  ],
  [
    'multi-paxos LearnedIsChosen_bug',
    '0.1.1.2.3.4.1.2.7.0.1.1.2.3.4.5.7.8.9',
    'A step of r1 breaks the rule that every entry that a replica has committed was chosen',
    'r1',
    '',
  ],
  [
    'multi-paxos OneValuePerBallot_bug',
    '0.0.1.2.1.2',
    'A step of r1 breaks the rule that at one ballot only one value is proposed in a slot',
    'r1',
    '',
  ],
  ['multi-paxos PromisesKept_bug', '0.0.0.1.1.3.2.4.5', 'PromisesKept is violated', 'r3', ''],
  [
    'multi-paxos MonotonicCommit_bug',
    '0.0.1.2.1.2.4.6.5.3.5.4',
    'A step of r2 breaks the rule that commit never decreases, even across a crash',
    'r2',
    '',
  ],
];

const sessions = new Map<string, Promise<Session>>();

/** The states of a path. */
async function follow(subject: string, path: string): Promise<readonly View[]> {
  const [protocol = '', model = ''] = subject.split(' ');
  const opening = sessions.get(subject) ?? library.open({ kind: 'model', protocol, model });
  sessions.set(subject, opening);
  const session = await opening;
  const steps = path.split('.').map(Number);
  return Promise.all(
    [...steps, 0].map((_, n) => session.view({ initial: 0, steps: steps.slice(0, n) })),
  );
}

async function lastOf(subject: string): Promise<View | undefined> {
  return (await follow(subject, CASES.find(([name]) => name === subject)?.[1] ?? '')).at(-1);
}

async function eventsOf(subject: string, path: string): Promise<unknown> {
  const view = (await follow(subject, path)).at(-1);
  return view?.failure?.notes?.map(
    ({ order = 'now', server, text }) => `${order} ${server}: ${text}`,
  );
}

describe('a failure of a built-in protocol', () => {
  it.each(CASES)(
    'the explorer describes the violation and highlights the servers and log entries involved (buggy model: %s)',
    async (subject, steps, sentence, servers, entries) => {
      const views = await follow(subject, steps);
      const { failure, properties = [], kept = [] } = views.at(-1) ?? {};
      const marks =
        failure?.entries?.map(({ server, index, text, absent }) =>
          `${server}[${index}] ${text} ${absent ?? ''}`.trim(),
        ) ?? [];
      expect([failure?.sentence, failure?.servers.join(' '), marks.sort().join(', ')]).toEqual([
        sentence,
        servers,
        entries,
      ]);
      expect([...properties, ...kept]).toContainEqual({ name: failure?.property, holds: false });
      expect(views.slice(0, -1).flatMap((view) => view.failure ?? [])).toEqual([]);
    },
  );

  it('every Raft and Paxos variant has a diagram', () => {
    const explained = library.protocols
      .map(({ name }) => name)
      .filter((name) => /raft|paxos/.test(name));
    expect(explained.length).toBeGreaterThan(10);
    expect(explained.filter((name) => pictureOf(name) === undefined)).toEqual([]);
  });

  it('for two leaders in one term, the explorer lists in order the votes, restart and elections that caused it', async () => {
    expect(await eventsOf('raft VolatileVote_bug', '0.0.0.1.4.5.6.3.4.5')).toEqual([
      '1 s3: voted for s1 in term 1',
      '2 s1: won term 1 with votes from s1 and s3',
      '3 s3: crashed and restarted',
      '4 s3: voted for s2 in term 1',
      '5 s2: won term 1 with votes from s2 and s3',
    ]);
  });

  it('the explorer explains that an entry was committed with too few voters because a learner was counted', async () => {
    expect(await eventsOf('raft LearnerCounts_bug', '0.0.2.0.2.3.4.5.6.5.8.0.10.11.12')).toEqual([
      '1 s2: won term 2 with votes from s2 and s3',
      '2 s1: committed the entry at index 1 while leading term 1, although only 1 of the 3 voters had it (s4 had it too, but has no vote)',
      'now s2: has a different entry in its place, of term 2',
    ]);
  });

  it("if two Raft servers have applied different membership changes, the diagram shows each server's own set of voters", async () => {
    const view = (
      await follow(
        'raft applytime_VolatileCommitIndex_bug',
        '0.1.0.0.0.0.0.1.2.3.0.0.2.4.4.0.0.6.0.0',
      )
    ).at(-1);
    expect(view?.scene?.servers.map(({ voters }) => voters)).toEqual([['s1'], ['s2']]);
  });

  it('if two servers commit conflicting entries during a membership change, the diagram shows which servers acknowledged each commit', async () => {
    const notes = (await lastOf('pull-raft/reconfig reconfig_CommitsAgree_bug'))?.failure?.notes;
    expect(notes?.filter(({ text }) => text.startsWith('committed'))).toMatchObject([
      { server: 's1', text: expect.stringContaining('when it was on s1 (its voters then: s1)') },
      {
        server: 's2',
        text: expect.stringContaining('when it was on s2 and s3 (its voters then: s1, s2, s3)'),
      },
    ]);
  });

  it("when a lease invariant is violated, the explorer's diagram shows each server's lease", async () => {
    expect(
      (await lastOf('raft/lease lease_LeaseIsAlone_bug'))?.scene?.servers.map(({ lease }) => lease),
    ).toEqual([1, 0, 0]);
    expect((await lastOf('pull-raft CutCommitPoint_bug'))?.scene?.servers.at(-1)).toMatchObject({
      name: 's4',
      voters: ['s1', 's2', 's3'],
    });
  });

  it('a property without a headline of its own notes the values that it reads', async () => {
    expect((await lastOf('raft NextIndexAboveMatchIndex_bug'))?.failure?.notes).toEqual([
      { server: 's2', text: 'changed its nextIndex[s3] from 3 to 1' },
      { server: 's2', text: 'has matchIndex[s3] = 2' },
    ]);
  });

  it("the explorer's Paxos diagram shows each acceptor's vote in every ballot, not only its latest vote", async () => {
    const scene = (await lastOf('paxos Agreement_bug'))?.scene;
    const votes = scene?.servers.map(({ name, log }) =>
      [name, ...log.map(({ index, text }) => `${index}: ${text}`).sort()].join(' '),
    );
    expect(votes).toEqual(['p1 1: v1', 'p2 2: v2', 'a1 1: v1 2: v2', 'a2 1: v1 2: v2', 'a3', 'l1']);
    expect(scene?.decided?.entries.map(({ text }) => text)).toEqual(['v1', 'v2']);
  });

  it('a value is not shown as chosen if its votes come from different ballots', async () => {
    expect((await lastOf('paxos LearnedIsChosen_bug'))?.scene?.decided?.entries).toEqual([]);
  });

  it('by default, the explorer describes a violated property with the words of its TLA+ comment', async () => {
    const { failure } =
      (await follow('paxos SameChoice_bug', '1.0.0.1.0.1.0.0.0.2.0')).at(-1) ?? {};
    expect(failure?.sentence).toMatch(
      /^A step of p1 breaks the rule that the discarded messages do not change which values are chosen/,
    );
    expect(failure?.excerpt?.path).toMatch(/UnrolledDuel.tla$/);
  });

  it('the explorer shows a violation even if the next steps cannot be evaluated in the violating state', async () => {
    const views = await follow('raft LeaderAppendOnly_bug', '0.0.2.3.4.3.5.0.2.3.4.5.7.9.10');
    expect(views.at(-1)?.failure?.sentence).toMatch(
      /^The leader s\d (removed|overwrote) the entry/,
    );
  });
});
