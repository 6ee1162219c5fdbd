/** The ordinary seeds that have slow links find each part of flow control missing. */
import { afterEach, expect, it, vi } from 'vitest';
import { mixOf } from '../../../../conformance/clusters/simulation/mix.ts';
import { simulate } from '../../../../conformance/clusters/simulation/run.ts';
import { Commands } from '../../../../src/node/server/requests/leader.ts';
import { Traffic } from '../../../../src/node/server/traffic.ts';
import { Timers } from '../../../../src/replica/elections.ts';
import { LateCommits } from '../../../../src/replica/late-commits.ts';
import { Outbound } from '../../../../src/replica/links/outbound.ts';
import { PROTOCOLS } from '../../../../src/replica/protocols/index.ts';
import { multiPaxos } from '../../../../src/replica/protocols/multi-paxos.ts';
import { pullRaft } from '../../../../src/replica/protocols/pull-raft.ts';
import { Resends } from '../../../../src/replica/resends.ts';

afterEach(() => vi.restoreAllMocks());

/**
 * More seeds than any bug needs, because every change to the servers changes which seeds reveal a
 * bug.
 */
const SEEDS = Array.from({ length: 400 }, (_, n) => n + 1).filter((seed) =>
  mixOf(seed, []).plan.kinds.includes('slow-link'),
);

/** Makes a method do nothing in the calls that `when` selects. */
function without(owner: object, name: string, when = (..._: never[]) => true) {
  const methods = owner as Record<string, (...given: never[]) => unknown>;
  const original = methods[name];
  return () =>
    vi.spyOn(methods, name).mockImplementation(function (this: unknown, ...given) {
      return when(...given) ? undefined : original?.apply(this, given);
    });
}

/**
 * Both ends prevent this. The member never looks for other sources here, so all copies come from
 * one.
 */
function repeatedQueriesAreAnswered() {
  without(pullRaft, 'payload')();
  without(Timers.prototype, 'waitsForLink')();
  vi.spyOn(pullRaft, 'withSyncSources').mockImplementation((c) => ({
    ...c,
    sources: { preferred: [], interval: 1_000_000 },
  }));
}

/** No data travels three times, because the second copy is queued together with the first. */
function everythingIsQueuedTwice() {
  const methods = Outbound.prototype as unknown as { enqueue(...given: unknown[]): void };
  const { enqueue } = methods;
  vi.spyOn(methods, 'enqueue').mockImplementation(function (this: unknown, ...given) {
    enqueue.apply(this, given);
    enqueue.apply(this, given);
  });
}

/** Large commands still travel once, because the link drops their copies. */
function onlyLinksDropCopies() {
  vi.spyOn(Resends.prototype, 'select').mockImplementation((messages) => messages);
}

it.each([
  ['sends everything twice', 'raft', 'SentOnce', everythingIsQueuedTwice],
  ['repeats its open slots', 'multi-paxos', 'SentOnce', without(multiPaxos, 'payload')],
  ['leaves its copies to the link', 'multi-paxos', 'SentOnce', onlyLinksDropCopies],
  ['answers each repeated query', 'pull-raft', 'SentOnce', repeatedQueriesAreAnswered],
  [
    'asks other members for the entries on their way',
    'pull-raft',
    'SentOnce',
    without(Timers.prototype, 'waitsForLink'),
  ],
  [
    'forwards a command again',
    'raft',
    'SentOnce',
    without(Traffic.prototype, 'payloadOf', ({ kind }) => kind === 'request'),
  ],
  ['appends a retried command again', 'raft', 'SentOnce', without(Commands.prototype, 'appended')],
  [
    'gives up on a busy leader',
    'raft',
    'LeaderStays',
    without(Timers.prototype, 'delayed', (_, __, { role }) => role !== 'leader'),
  ],
  [
    'gives up on busy followers',
    'raft',
    'LeaderStays',
    without(Timers.prototype, 'delayed', (_, __, { role }) => role === 'leader'),
  ],
  ...PROTOCOLS.map(
    (protocol) =>
      [
        'keeps its office on slow links',
        protocol,
        'MajorityWorks',
        without(LateCommits.prototype, 'shouldMakeWay'),
      ] as const,
  ),
] as const)('the simulator finds a server that %s (%s)', async (_, protocol, property, plant) => {
  const violated = async (seed: number) =>
    (await simulate({ protocol, nodes: 3, groups: 1, steps: 200, seed })).violation?.property;
  plant();
  let found: number | undefined;
  const judged = SEEDS.filter(
    (seed) => protocol !== 'pull-raft' || mixOf(seed, []).preference === 0,
  );
  for (const seed of judged) found ??= (await violated(seed)) === property ? seed : undefined;
  expect(found).toBeDefined();
  vi.restoreAllMocks();
  expect(await violated(found ?? 0)).toBeUndefined();
});
