/** A later leader may find and commit a change that a deposed leader has only proposed. */
import { expect, it } from 'vitest';
import { type MultiPaxosEvent, Newest } from '../../../src/multi-paxos/index.ts';
import { whyNotNow } from '../../../src/multi-paxos/members.ts';
import { Cluster } from './cluster.ts';

const replicas = ['a', 'b', 'c', 'd', 'e'];

/** `a` is cut off, and proposes a command and then this change. `b` takes over. */
function depose(cluster: Cluster, change: MultiPaxosEvent): void {
  cluster.isLost = () => true;
  cluster.handle('a', { type: 'ClientRequest', v: 'x' });
  cluster.handle('a', change);
  expect(cluster.state('a').votes.at(-1)?.val?.members).toBeDefined();
  cluster.isLost = (m) => m.to === 'a';
  cluster.handle('b', { type: 'ElectionTimeout' });
}

/** `b` has been asked to remove the learner `d`, whose promotion only `a` knows. */
function removingLearner(areNoOpsLost: boolean): Cluster {
  const cluster = new Cluster({ replicas, voters: ['a', 'b', 'c'] });
  cluster.handle('a', { type: 'AddLearner', j: 'd' });
  cluster.beat();
  cluster.beat();
  depose(cluster, { type: 'AddServer', j: 'd' });
  cluster.isLost = (m) =>
    m.to === 'a' || (areNoOpsLost && m.type === '2a' && m.val.type === 'noop');
  cluster.handle('b', { type: 'RemoveServer', j: 'd' });
  expect(Newest(cluster.config, cluster.state('b')).learners).toEqual([]);
  return cluster;
}

it('an idle cluster finishes a change that undoes an unfinished removal', () => {
  const cluster = new Cluster({ replicas, voters: ['a', 'b', 'c', 'd'] });
  depose(cluster, { type: 'AddLearner', j: 'e' });
  // `a` is back in time to promise the ballot that follows the removal.
  cluster.isLost = (m) => m.to === 'c' && m.type === '1a';
  cluster.handle('b', { type: 'RemoveServer', j: 'd' });
  const s = cluster.state('b');
  expect(Newest(cluster.config, s)).toEqual({ voters: ['a', 'b', 'c', 'd'], learners: ['e'] });
  expect([s.phase, whyNotNow(cluster.config, s)]).toEqual(['lead', undefined]);
});

it('the removal of a learner is unfinished while an old promotion can undo it', () => {
  const cluster = removingLearner(true);
  expect(whyNotNow(cluster.config, cluster.state('b'))).toBeDefined();
  // A snapshot would hide that from the next leader.
  cluster.handle('c', { type: 'TakeSnapshot' });
  expect(cluster.state('c').snapshot).toBeUndefined();
});

it('an old promotion cannot give a vote to a learner whose removal is finished', () => {
  const cluster = removingLearner(false);
  expect(whyNotNow(cluster.config, cluster.state('b'))).toBeUndefined();
  cluster.isLost = () => false;
  cluster.handle('b', { type: 'HeartbeatTimeout' });
  cluster.handle('a', { type: 'ElectionTimeout' });
  const s = cluster.state('a');
  expect([s.phase, Newest(cluster.config, s).voters]).toEqual(['lead', ['a', 'b', 'c']]);
});
