import { expect, it } from 'vitest';
import type { View } from '../../../src/replica/contract/runnable.ts';
import { Timers } from '../../../src/replica/elections.ts';
import { multiPaxos } from '../../../src/replica/protocols/multi-paxos.ts';
import { pullRaft } from '../../../src/replica/protocols/pull-raft.ts';
import { raft } from '../../../src/replica/protocols/raft.ts';
import { type TestCluster, threeServers } from '../node/cluster.ts';

const NAMES: readonly string[] = ['n1', 'n2', 'n3'];

const clusters: readonly (readonly [name: string, make: () => TestCluster])[] = [
  ['Raft', () => threeServers(raft)],
  ['pull-based Raft', () => threeServers(pullRaft)],
  ['MultiPaxos', () => threeServers(multiPaxos)],
];

/** Election timeouts of the clusters, in milliseconds. */
const ELECTION = 300;

/**
 * Cuts the leader off in one direction during writes.
 * @returns the milliseconds until a new leader completes a write.
 */
function untilAnotherServes(cluster: TestCluster, isDeaf: boolean): number {
  const first = cluster.leader();
  if (first === undefined) throw new Error('nobody leads');
  const write = (name: string, done: () => void): void =>
    cluster.servers
      .get(name)
      ?.submit({ key: 'x', n: 1 }, (result) => void (result.type === 'done' && done()));
  // Some writes are in flight when the links are cut, so the followers' logs differ.
  for (let n = 0; n < 3; n++) {
    write(first, () => {});
    cluster.run(1);
  }
  for (const other of NAMES)
    if (other !== first)
      cluster.delays.set(
        isDeaf ? `${other} ${first}` : `${first} ${other}`,
        Number.POSITIVE_INFINITY,
      );
  const asked = new Set([first]);
  let hasWritten = false;
  let passed = 0;
  for (; !hasWritten && passed < 10 * ELECTION; passed++) {
    cluster.run(1);
    for (const name of NAMES) {
      if (asked.has(name) || cluster.servers.get(name)?.status().groups[0]?.role !== 'leader')
        continue;
      asked.add(name);
      write(name, () => {
        hasWritten = true;
      });
    }
  }
  return passed;
}

it.each(clusters)(
  'within two election timeouts, a %s cluster replaces a leader whose network works in only one direction',
  (_, make) => {
    for (let n = 0; n < 8; n++) {
      const cluster = make();
      cluster.run(2000 + 41 * n);
      expect(untilAnotherServes(cluster, n % 2 === 0)).toBeLessThanOrEqual(2 * ELECTION);
      // The old leader becomes a follower once the links heal.
      cluster.delays.clear();
      cluster.run(1000);
      expect(
        NAMES.filter((name) => cluster.servers.get(name)?.status().groups[0]?.role === 'leader'),
      ).toHaveLength(1);
      expect(cluster.failed).toEqual([]);
    }
  },
);

it.each(clusters)(
  'a %s leader of three servers steps down only after it loses contact with both followers',
  (_, make) => {
    const cluster = make();
    cluster.run(2000);
    const leader = cluster.leader() ?? '';
    const [second = '', third = ''] = NAMES.filter((name) => name !== leader);
    const status = (): unknown => cluster.servers.get(leader)?.status().groups[0];
    const term = cluster.servers.get(leader)?.status().groups[0]?.term;
    cluster.cut.add(second);
    cluster.run(10 * ELECTION);
    cluster.cut.add(third);
    cluster.run(ELECTION - 60);
    expect(status()).toMatchObject({ role: 'leader', term });
    cluster.run(120);
    expect(status()).toMatchObject({ role: 'follower', term });
    expect(cluster.failed).toEqual([]);
  },
);

it('a former MultiPaxos leader that receives no messages never raises its ballot', () => {
  const cluster = threeServers(multiPaxos);
  cluster.run(2000);
  const deaf = cluster.leader() ?? '';
  const term = (): number => cluster.servers.get(deaf)?.status().groups[0]?.term ?? 0;
  const before = term();
  for (const other of NAMES)
    if (other !== deaf) cluster.delays.set(`${other} ${deaf}`, Number.POSITIVE_INFINITY);
  cluster.run(38 * ELECTION);
  expect(term()).toBe(before);
  expect(cluster.failed).toEqual([]);
});

it('a new leader waits one election timeout before it checks whether a majority is still responding', () => {
  let now = 1000;
  const view: View = {
    role: 'leader',
    term: 1,
    leader: 'a',
    commit: 0,
    first: 1,
    last: 0,
    voters: ['a', 'c'],
    learners: ['d'],
    outgoing: ['b'],
  };
  const timers = new Timers(
    { self: 'a', heartbeat: 10, election: 100 },
    { now: () => now, random: () => 0 },
    view,
  );
  const heardAt = (time: number): readonly string[] | undefined => {
    now = time;
    return timers.heardVoters(view);
  };
  timers.leads();
  expect([heardAt(1099), heardAt(1100)]).toEqual([undefined, []]);
  for (const name of ['b', 'c', 'd']) timers.heard(name);
  expect([heardAt(1199), heardAt(1200)]).toEqual([['b', 'c'], []]);
  timers.due(true, 10, view);
  expect([heardAt(1299), heardAt(1300)]).toEqual([undefined, []]);
});
