import { expect, it } from 'vitest';
import { Cluster } from '../../../../conformance/clusters/raft-kit/cluster.ts';
import type { Nodes } from '../../../../conformance/clusters/raft-kit/nodes.ts';
import { type Fields, finished } from '../../../../conformance/runner/index.ts';

const FOLLOWER = { term: 1, role: 'follower', log: [], commitIndex: 0, applied: [] };
const log = [{ term: 1, command: 'c1' }];

/**
 * The leader n1 pauses and shows nothing. Meanwhile n2 stores its entry, and then n3 installs a
 * snapshot with this command.
 */
async function brokenBySnapshotOf(command: string) {
  const shown: Fields[] = [
    { ...FOLLOWER, role: 'leader' },
    FOLLOWER,
    FOLLOWER,
    {},
    { ...FOLLOWER, log },
    { ...FOLLOWER, snapshotIndex: 1, applied: [command] },
  ];
  function* next(): ReturnType<Nodes['step']> {
    yield Promise.resolve();
    const variables = shown.shift() ?? expect.fail();
    const paused = variables.term === undefined ? 1 : 0;
    return { variables, status: { supports: [], answers: [], pauses: paused, paused, due: false } };
  }
  const cluster = new Cluster({
    names: ['n1', 'n2', 'n3'],
    nodes: {
      unawaited: [],
      create: next,
      step: next,
      isDue: () => false,
      content: String,
      *close() {},
    },
    faults: { isOrdered: false, duplicates: false, restarts: false, overlaps: false },
    features: new Set(),
    timeout: 300,
    endsAt: () => false,
    onStep() {},
  });
  await finished(cluster.start());
  await finished(cluster.take({ type: 'submit', node: 'n1', hold: 1 }));
  for (const node of ['n2', 'n3']) await finished(cluster.take({ type: 'timer', node }));
  return [...cluster.broken.keys()];
}

it('a snapshot that a leader takes and sends within a pause is judged by the entries of its followers', async () => {
  expect(await brokenBySnapshotOf('c1')).toEqual([]);
  expect(await brokenBySnapshotOf('c2')).toEqual(['StateMachineSafety']);
});
