import { describe, expect, it } from 'vitest';
import { withSchedule } from '../../../../conformance/clusters/index.ts';
import { type RaftRule, RULES } from '../../../../conformance/clusters/raft-kit/rules.ts';
import { gapsIn } from '../../../../conformance/runner/index.ts';
import { FULL_BUGS } from './full-planted.ts';
import { BUGS, bindingOf, type Edits, edited, type Options, reportOf, stateOf } from './planted.ts';

const BREAKS = {
  ElectionSafety: { ' && (votedFor ?? from) === from': '' },
  LeaderAppendOnly: { 'this.disk.log.push(': 'this.disk.log.splice(-1, 1, ' },
  LogMatching: BUGS['ignores the term of the previous entry'],
  LeaderCompleteness: BUGS['loses its last entry in a restart'],
  StateMachineSafety: {
    'this.disk.log.slice(this.commitIndex, index)': 'this.disk.log.slice(this.applied.length)',
  },
  Progress: BUGS['never lowers nextIndex'],
  RecoversInTime: BUGS['has a fixed timeout, and resets it at every new term'],
  LeaderStays: BUGS['ignores empty heartbeats when it resets its timer'],
  NoExceptions: { '[index - 1]?.term ?? 0': '[index - 1].term' },
  TermNeverDecreases: BUGS['forgets its term in a restart'],
  CandidateStartsNewTerm: { 'this.disk.term += 1;': '' },
  ElectedByMajority: { ' && isUpToDate': '' },
  LeaderWritesOwnTerm: { '{ term: this.disk.term, command }': '{ term: 1, command }' },
  FollowerCopiesLeader: BUGS['accepts entries from a deposed leader'],
  DeletesOnlyConflicts: BUGS['truncates its log at every request'],
  CommitsWithMajority: BUGS['takes any acknowledgement for one of its whole log'],
  CommitsOwnTerm: BUGS['commits an entry of an older term (Figure 8)'],
  OnlyLeaderCommits: { 'Math.min(request.commitIndex, ': '(' },
  CommitIndexWithinLog: {
    'if (isCurrent) this.follow();':
      'if (isCurrent) { this.follow(); this.commit(request.commitIndex); }',
  },
  CommitIndexNeverDecreases: { 'Math.max(this.commitIndex, index)': 'index' },
  RestartKeepsLog: BUGS['loses its last entry in a restart'],
  RestartEndsLeadership: {
    'log: [] };': "log: [] }; if (disk?.votedFor === id) this.role = 'leader';",
  },
  OnlyCompleteLogsCanWin: BUGS['loses its last entry in a restart'],
} satisfies Partial<Record<RaftRule, Edits>>;

it('every rule has a planted bug, here or in the tests of the hooks', () => {
  expect(new Set([...Object.keys(BREAKS), ...FULL_BUGS.map(([, rule]) => rule)])).toEqual(
    new Set(RULES),
  );
});

it.each(Object.entries(BREAKS))(
  'a bug that breaks %s gets a schedule that fails with the bug and passes without it',
  async (rule, edits) => {
    const options = {
      level: 'steps',
      accept: { broken: RULES.filter((other) => other !== rule) },
      nodes: [3],
      runs: 25,
    } as const;
    const { findings } = await reportOf(bindingOf(edits, options));
    expect(findings).toMatchObject([
      { rule, isRepeatable: true, statement: expect.stringMatching(/^[A-Z].+\.$/) },
    ]);
    const schedule = findings[0]?.schedule ?? '';
    expect(schedule.split(';').length).toBeLessThan(25);
    expect((await reportOf(withSchedule(bindingOf(edits, options), schedule))).rules).toEqual([
      rule,
    ]);
    expect(
      (await reportOf(withSchedule(bindingOf({}, { level: 'steps' }), schedule))).rules,
    ).toEqual([]);
  },
);

it('the first level finds the lost entry of Figure 8', async () => {
  const { rules } = await reportOf(bindingOf(BREAKS.CommitsOwnTerm, { nodes: [3], runs: 150 }));
  expect(rules).toEqual(['LeaderCompleteness']);
});

it('a duplicated vote that counts twice is reported only if the network duplicates messages', async () => {
  const schedules = ['nodes 5; timer n1; deliver n1>n2 1; deliver n2>n1 1; deliver n2>n1 1'];
  const rulesWith = async (options: Options) =>
    (
      await reportOf(
        bindingOf(BUGS['counts a duplicated vote twice'], {
          level: 'steps',
          schedules,
          runs: 0,
          ...options,
        }),
      )
    ).rules;
  expect(await rulesWith({})).toContain('ElectedByMajority');
  expect(await rulesWith({ duplicates: false })).toEqual([]);
  expect(await rulesWith({ network: 'ordered' })).toEqual([]);
});

describe('legal variations', () => {
  const Plain = edited({});
  const VARIATIONS: Record<string, readonly [Edits, Options?]> = {
    'follows Figure 2': [{}],
    'starts each term with a no-op entry': [
      {
        'this.matchIndex.clear();':
          'this.matchIndex.clear(); this.disk.log.push({ term: this.disk.term });',
      },
    ],
    'starts with a committed entry in term 1': [
      {
        'term: 0, votedFor: undefined, log: [] };':
          "term: 1, log: [{ term: 1, command: 'members' }] }; this.commit(1);",
      },
    ],
    'commits an old entry once all nodes have it': [
      {
        '&& this.termAt(index) === this.disk.term':
          '&& (this.termAt(index) === this.disk.term || copies > this.peers.length)',
      },
    ],
    'sends one entry per heartbeat': [
      {
        'log.slice(prevIndex)': 'log.slice(prevIndex, prevIndex + 1)',
        'this.replicate(from);': '',
      },
    ],
    'has timeouts of 15 to 30 ms': [{ ', 50)': ', 4)', '150 + 150 *': '15 + 15 *' }],
    'has timeouts of 15 to 30 s': [{ ', 50)': ', 5000)', '150 + 150 *': '15000 + 15000 *' }],
    'has a different fixed timeout on each node': [{ '150 * Math.random()': '37 * this.id[1]' }],
    'polls every 5 ms': [{ 'this.send = send;': 'this.send = send; setInterval(() => {}, 5);' }],
    'sends each message after 5 ms': [
      { 'this.send = send;': 'this.send = (to, message) => setTimeout(send, 5, to, message);' },
    ],
    'ignores candidates while it has a leader': [
      {
        'if (isCurrent) this.follow();':
          'if (isCurrent) { this.follow(); this.heard = Date.now(); }',
        'if (message.term > this.disk.term) {':
          "if (message.type === 'RequestVote' && Date.now() - this.heard < 150) return; if (message.term > this.disk.term) {",
      },
    ],
    'compacts its committed entries': [
      {},
      {
        read: (node) => ({
          ...stateOf(node),
          snapshotIndex: node.commitIndex >> 1,
          log: node.disk.log.slice(node.commitIndex >> 1),
        }),
      },
    ],
    'has its timeouts called through tick': [
      {},
      {
        sharedClock: false,
        tick: (node) =>
          Reflect.get(node, node.role === 'leader' ? 'heartbeat' : 'startElection').call(node),
      },
    ],
    'awaits the replies to its requests': [
      {},
      {
        restarts: false,
        create(world) {
          const node = new Plain(world.node, world.peers, async (to, message) => {
            if (message.type === 'Vote' || message.type === 'Appended')
              Reflect.set(node, 'reply', message);
            else
              await world.call<typeof message>(to, message).then(
                (reply) => node.receive(to, reply),
                () => {},
              );
          });
          return node;
        },
        async deliver(node, message, from) {
          await new Promise(setImmediate);
          node.receive(from, message);
          return Reflect.get(node, 'reply');
        },
      },
    ],
  };

  it.each(Object.entries(VARIATIONS))(
    'neither level reports a correct Raft that %s',
    async (_, [edits, options]) => {
      const { details, limits, result } = await reportOf(
        bindingOf(edits, { level: 'steps', runs: 20, ...options }),
      );
      expect([details, limits, gapsIn(result.caveats), result.verdict]).toEqual([
        '',
        [],
        [],
        'identical',
      ]);
      expect(result.actions.get('recoveries')).toBeGreaterThanOrEqual(4);
    },
  );
});

it('the timers with which a candidate repeats its requests do not use up the timeouts for Progress', async () => {
  const edits = {
    '150 + 150 *': '1500 + 1500 *',
    'this.send = send;': `this.send = (to, message) => {
      send(to, message);
      const isOpen = () => this.role === 'candidate' && this.disk.term === message.term;
      if (message.type === 'RequestVote') setTimeout(() => isOpen() && this.send(to, message), 50);
    };`,
  };
  const { rules, result } = await reportOf(
    withSchedule(bindingOf(edits), 'nodes 3; timer n1; timer n2; timer n3; heal'),
  );
  expect([rules, result.actions.get('recoveries')]).toEqual([[], 1]);
});
