/** Five replicas of pull-based Raft choose their sync sources, on a simulated clock. */
import { expect, it } from 'vitest';
import { asGiven } from '../../../src/core/assert.ts';
import { at, mapOf } from '../../../src/core/index.ts';
import { createRawNode } from '../../../src/replica/index.ts';
import { protocolFields } from './bodies.ts';
import { Cluster, validated } from './cluster.ts';

const NAMES = ['a', 'b', 'c', 'd', 'e'];
const CHAIN = { c: ['b'], d: ['c', 'b'], e: ['d'] };

/** A cluster that a leads. */
function start(preferred: Readonly<Record<string, readonly string[]>> = {}) {
  const cluster = new Cluster(
    'pull-raft',
    1,
    false,
    mapOf(NAMES, (name) => ({ syncFrom: preferred[name] ?? [] })),
  );
  const machine = (name: string) => at(Object.fromEntries(cluster.machines), name);
  // Without snapshots, the tests see only the choice of sources.
  for (const name of NAMES) machine(name).node.snapshot = () => false;
  cluster.run(2000);
  cluster.leader()?.node.change({ type: 'TransferLeadership', j: 'a' });
  cluster.run(300);
  return {
    cluster,
    machine,
    /** The sources of b, c, d and e. */
    sources: () =>
      NAMES.slice(1)
        .map((name) => machine(name).node.status().syncSource ?? '-')
        .join(''),
    lengths: () => NAMES.map((name) => machine(name).list.length),
    /** Each pair, such as 'ab', loses its link. All other links work. */
    cut: (...pairs: readonly string[]) => {
      cluster.passes = ({ from, to }) => !pairs.includes(from + to) && !pairs.includes(to + from);
    },
    write: (count: number) => {
      for (let n = 0; n < count; n++) {
        expect(cluster.leader()?.node.propose(`${n}`).accepted).toBe(true);
        cluster.run(100);
      }
    },
  };
}

it('when four secondaries are configured to replicate in a chain, the primary sends entries only to the first of them', () => {
  const { cluster, write, sources, lengths } = start(CHAIN);
  write(40);
  expect(sources()).toBe('abcd');
  const served = new Set<string>();
  cluster.passes = ({ from, to, body }) => {
    if (from === 'a' && protocolFields(body).type === 'PullEntriesResponse') served.add(to);
    return true;
  };
  write(20);
  cluster.run(600);
  expect([...served]).toEqual(['b']);
  expect(lengths()).toEqual([60, 60, 60, 60, 60]);
});

it('a secondary in a replication chain pulls from another member while its preferred source is unreachable, then switches back', () => {
  const { cluster, write, sources, lengths, cut } = start(CHAIN);
  cluster.run(1500);
  expect(sources()).toBe('abcd');
  cut('ca', 'cb', 'cd', 'ce');
  write(30);
  expect(sources()).toBe('abbd');
  cut();
  write(30);
  cluster.run(600);
  expect(sources()).toBe('abcd');
  expect(lengths()).toEqual([60, 60, 60, 60, 60]);
  expect(validated('pull-raft', cluster).verdict).toBe('explained');
});

it.each([
  ['two pairs', { b: ['c'], c: ['b'], d: ['e'], e: ['d'] }, 2],
  ['a ring of four', { b: ['c'], c: ['d'], d: ['e'], e: ['b'] }, 1],
])(
  'if secondaries are configured to pull from each other in a cycle, one of them pulls from the primary instead (case: %s)',
  (_, preferred, chains) => {
    const { cluster, write, sources } = start(preferred);
    cluster.run(3000);
    expect(sources()).toContain('a');
    write(30);
    const settled = sources();
    expect(settled.match(/a/g)).toHaveLength(chains);
    for (let n = 0; n < 30; n++) {
      write(1);
      expect(sources()).toBe(settled);
    }
  },
);

it('if three secondaries share one list of preferred peers that names all three, the first pulls from the primary and serves the other two', () => {
  const region = ['c', 'd', 'e'];
  const { write, sources } = start(mapOf(region, () => region));
  write(20);
  expect(sources()).toBe('aacc');
});

it('secondaries that cannot reach the primary still get every write by pulling from other secondaries', () => {
  const { cluster, machine, write, sources, lengths, cut } = start();
  const { term } = machine('a').node.status();
  cut('da', 'dc', 'ea', 'eb', 'ec');
  write(30);
  expect(sources()).toBe('aabd');
  cut('da', 'db', 'ea', 'eb', 'ec');
  write(20);
  cluster.run(2500);
  expect(sources()).toBe('aacd');
  expect(lengths()).toEqual([50, 50, 50, 50, 50]);
  cut();
  cluster.run(300);
  expect([sources(), machine('a').node.status().term]).toEqual(['aaaa', term]);
});

it('a deposed primary discards its uncommitted entries even if it can reach only a secondary', () => {
  const { cluster, machine, write, cut } = start();
  const links = ['ab', 'ac', 'ad', 'ae'];
  cut(...links);
  for (const value of ['x', 'y', 'z', 'w']) machine('a').node.propose(value);
  cluster.run(2500);
  write(1);
  const open = cluster.leader() === machine('b') ? 'ac' : 'ab';
  cut(...links.filter((link) => link !== open));
  cluster.run(3000);
  expect(machine('a').list).toEqual(['0']);
});

it.each([
  ['raft', ['b'], 'raft has no sync sources'],
  ['pull-raft', 'b', 'must be a list'],
  ['pull-raft', ['b,c'], 'cannot be the name of a member'],
] as const)(
  'creating a replica throws if its list of peers to pull from is malformed, or its protocol does not pull (%s, `syncFrom: %j`)',
  (protocol, names, message) => {
    expect(() =>
      createRawNode({ name: 'a', members: NAMES, protocol, syncFrom: asGiven(names) }),
    ).toThrow(message);
  },
);
