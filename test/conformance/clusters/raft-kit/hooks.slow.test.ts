import fc from 'fast-check';
import { expect, it } from 'vitest';
import { checkModel } from '../../../../conformance/checker/index.ts';
import { RaftSearch, withSchedule } from '../../../../conformance/clusters/index.ts';
import { scheduleOf } from '../../../../conformance/clusters/raft-kit/findings.ts';
import { HOOKS } from '../../../../conformance/clusters/raft-kit/nodes.ts';
import {
  PROPERTIES,
  type RaftRule,
  RULES,
} from '../../../../conformance/clusters/raft-kit/rules.ts';
import { parseSchedule, scheduleText } from '../../../../conformance/clusters/raft-kit/schedule.ts';
import { subjectOf } from '../../../../conformance/explorer/index.ts';
import { modelOf, specTexts } from '../../../../conformance/explorer/session/spec.ts';
import { finished, gapsIn } from '../../../../conformance/runner/index.ts';
import { findSpec } from '../../../../conformance/runner/index-node.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { FULL_BUGS, type FullOptions, fullAdapter, fullBinding } from './full-planted.ts';
import { bindingOf, reportOf } from './planted.ts';

const COMMIT =
  'nodes 3; timer n1; deliver n1>n2 1; deliver n2>n1 1; submit n1; deliver n1>n2 3; deliver n2>n1 2';

/** Stops at the first schedule that breaks the rule, because looking for other rules takes long. */
async function firstSchedule({ kit }: ReturnType<typeof fullBinding>, rule: RaftRule) {
  const nodes = kit.start('.');
  const search: RaftSearch = new RaftSearch(kit, nodes, { walks: 500, depth: 100, seed: 1 }, () => {
    if (search.found.size > 0) throw new Error('found');
  });
  await expect(finished(search.run()).finally(() => finished(nodes.close()))).rejects.toThrow(
    'found',
  );
  return scheduleText(
    scheduleOf(search.found.get(rule)?.run ?? expect.fail('another rule is broken'), rule),
  );
}

it.each(FULL_BUGS)('the search finds a Raft that %s, by the rule %s', async (_, rule, edits) => {
  const binding = fullBinding(edits, {
    level: 'steps',
    nodes: [rule === 'OneChangeAtATime' ? 4 : 3],
    accept: { broken: RULES.filter((other) => other !== rule) },
  });
  const { findings } = await reportOf(withSchedule(binding, await firstSchedule(binding, rule)));
  expect(findings).toMatchObject([
    { rule, isRepeatable: true, statement: expect.stringMatching(/^[A-Z].+\.$/) },
  ]);
  const { schedule = '', explorer = '' } = findings[0] ?? {};
  expect(
    (await reportOf(withSchedule(fullBinding({}, { level: 'steps' }), schedule))).rules,
  ).toEqual([]);
  const { model } = modelOf(
    specTexts(subjectOf(findSpec('', /explore (\S+)/.exec(explorer)?.[1] ?? '', {}))),
  );
  expect(checkModel(model, {})).toMatchObject(
    PROPERTIES.includes(rule) ? { property: rule } : { verdict: 'ok' },
  );
});

const combinations = fc.record({
  without: fc.subarray([...HOOKS], { maxLength: 2 }),
  network: fc.constantFrom('lossy', 'ordered'),
  isReadLocked: fc.boolean(),
  seed: fc.nat(1000),
});

it.each(fc.sample(combinations, { seed: 1, numRuns: 6 }))(
  'a correct Raft passes: %j',
  async ({ without, network, isReadLocked, seed }) => {
    const { read } = fullAdapter();
    const binding = fullBinding(
      {},
      {
        ...Object.fromEntries(without.map((hook) => [hook, undefined])),
        read: isReadLocked ? (node) => node.queue.then(() => read(node)) : read,
        level: 'steps',
        runs: 25,
        network,
      },
    );
    const { details, limits, result } = await reportOf(binding, seed);
    expect([details, limits, gapsIn(result.caveats), result.message]).toEqual([
      '',
      [],
      [],
      undefined,
    ]);
    expect(result.actions.get('resume')).toBeGreaterThan(0);
  },
);

it('a report shows snapshots and answers', async () => {
  const schedules = [`${COMMIT}; compact n1; restart n1; query n1`];
  const query: FullOptions['query'] = (node) => (node.snapshot.index > 0 ? null : node.query());
  const { details } = await reportOf(fullBinding({}, { runs: 0, schedules, query }));
  expect(details).toMatch(
    /acknowledges c1\n.*compact n1 +n1: log snapshot to index 2 \+ \[\]\n.*answers r1 with no command/s,
  );
});

it('a leader that clears its vote when it steps down is found', async () => {
  const givesUp = {
    '() => this.heartbeat(), 50':
      '() => ++this.silent < 4 ? this.heartbeat() : this.follow(this.disk.votedFor = undefined), 50',
    'if (message.term > this.disk.term) {': 'this.silent = 0; if (message.term > this.disk.term) {',
  };
  expect(await firstSchedule(bindingOf(givesUp), 'ElectionSafety')).toContain('timer');
});

it('handlers do not overlap with `overlaps: false`', async () => {
  const [, , edits = {}] = FULL_BUGS.find(([bug]) => bug.includes('before an await')) ?? [];
  const schedules = [
    'nodes 3; timer n1; timer n2; deliver n1>n3 1 overlap; deliver n2>n3 1; deliver n3>n1 1; deliver n3>n2 1',
  ];
  expect((await reportOf(fullBinding(edits, { runs: 0, schedules }))).rules).toEqual([
    'ElectionSafety',
  ]);
  expect(
    (await reportOf(fullBinding(edits, { runs: 0, schedules, overlaps: false }))).rules,
  ).toEqual([]);
});

const throwing = (error: Error) => () => {
  throw error;
};

it.each<[string, FullOptions]>([
  [
    'led to no reads answered (the last one was rejected: busy)',
    { query: throwing(new Error('busy')) },
  ],
  [
    'no log showed a submitted command (the last one was rejected: busy)',
    { submit: throwing(new Error('busy')), nodes: [2] },
  ],
  ['led to no snapshots', { compact() {} }],
  ['TypeError in `compact`: a typo', { compact: throwing(new TypeError('a typo')) }],
  ['`query` must return the last applied command', { query: () => 'OK' }],
  [
    'members must be the list of voters',
    { read: () => ({ term: 0, role: 'follower', log: [], commitIndex: 0 }) },
  ],
  [
    'members must be a list of some of n1',
    { read: () => ({ term: 0, role: 'follower', log: [], commitIndex: 0, members: ['1'] }) },
  ],
])('a faulty hook does not pass, and the message names the cause: %s', async (message, options) => {
  await expect(expectLockstep(fullBinding({}, { runs: 15, ...options }))).rejects.toThrow(message);
});

it('a schedule keeps its pauses, its times and the steps of hooks', () => {
  const text =
    'nodes 3; submit n1 pause 2; resume n1; deliver n1>n2 1 overlap; query n2; compact n3; transfer n1 n2; remove n1 n3 pause 1; wait n2 for 30 stall 2; deliver n2>n1 1 after 4; heal on one clock without n3';
  expect(scheduleText(parseSchedule(text))).toBe(text);
  for (const step of [
    'restart n1 pause 1',
    'timer n1 overlap',
    'add n1',
    'query n1 n2',
    'timer n1 pause 0',
    'wait n1 for 0',
    'restart n1 after 3',
  ])
    expect(() => parseSchedule(`nodes 3; ${step}`)).toThrow('is not a step');
});
