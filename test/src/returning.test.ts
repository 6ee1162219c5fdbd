/**
 * The exported `step` functions cope with members that return empty. `simulate` cannot show that,
 * because the servers' recovery from old data directories discards a member's earlier messages.
 */
import { expect, it } from 'vitest';
import type { Tagged } from '../../src/core/index.ts';
import * as paxos from '../../src/multi-paxos/index.ts';
import * as pull from '../../src/pull-raft/index.ts';
import * as push from '../../src/raft/index.ts';
import { multiPaxos } from '../../src/replica/protocols/multi-paxos.ts';
import { pullRaft } from '../../src/replica/protocols/pull-raft.ts';
import { raft } from '../../src/replica/protocols/raft.ts';
import { NAMES, type Result, ReturningCluster, type Subject } from './returning-cluster.ts';

const SEEDS = 12;
/** Far more seeds than either bug needs. The search stops at the first that shows it. */
const MAX_SEEDS = 100;

type Run = (seed: number) => Result;

function runOf<C, S, M, I extends Tagged, D>(subject: Subject<C, S, M, I, D>): Run {
  return (seed) => new ReturningCluster(subject, seed).run();
}

const ofRaft = { c: { servers: NAMES, initVoters: NAMES }, step: push.step, adapter: raft };
const ofPullRaft = { c: { servers: NAMES, voters: NAMES }, step: pull.step, adapter: pullRaft };
const ofMultiPaxos = {
  c: { replicas: NAMES, voters: NAMES },
  step: paxos.step,
  adapter: multiPaxos,
};

const keepsProgress: typeof push.step = (c, i, s, event) => {
  const result = push.step(c, i, s, event);
  if (!result.taken.some(({ type }) => type === 'ForgetProgress')) return result;
  return { ...result, state: { ...result.state, matchIndex: s.matchIndex } };
};

it.each([
  ['Raft', runOf(ofRaft)],
  ['pull-based Raft', runOf(ofPullRaft)],
  ['MultiPaxos', runOf(ofMultiPaxos)],
])('%s keeps its committed entries, and emptied members catch up', (_, run) => {
  const results = Array.from({ length: SEEDS }, (_, seed) => ({ seed, ...run(seed) }));
  expect(results.filter(({ failure }) => failure !== undefined)).toEqual([]);
  expect(results.filter(({ emptied }) => emptied > 0).length).toBeGreaterThan(SEEDS / 2);
});

it.each([
  [
    'Raft without ForgetProgress',
    'a member does not catch up',
    runOf({ ...ofRaft, step: keepsProgress }),
  ],
  [
    'pull-based Raft without returningMembers',
    'committed entries differ',
    runOf({ ...ofPullRaft, c: { ...ofPullRaft.c, returningMembers: false } }),
  ],
])('%s fails: %s', (_, failure, run) => {
  const seeds = Array.from({ length: MAX_SEEDS }, (_, seed) => seed);
  expect(seeds.some((seed) => run(seed).failure === failure)).toBe(true);
});
