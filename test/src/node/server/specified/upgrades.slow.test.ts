/**
 * Upgrades real servers under load, with a rollback, partitions and an old server that joins, and
 * validates their steps.
 */
import { expect, it } from 'vitest';
import type { Change } from '../../../../../src/node/server/contract/server.ts';
import { PROTOCOLS, type ProtocolName } from '../../../../../src/replica/protocols/index.ts';
import { randomOf } from '../../../../../src/replica/random.ts';
import { SEED } from '../../../../seed.ts';
import { ask, NAMES } from '../../cluster.ts';
import { UpgradeCluster } from './upgrade-cluster.ts';
import { expectValid } from './validate.ts';

const FIRST = { action: 'Restart', seen: { snapshot: { base: 0, commands: [] } } };

function operate(protocol: ProtocolName, from: number, to: number) {
  const random = randomOf(SEED, `${protocol} ${from} ${to}`);
  const servers = new UpgradeCluster(protocol, from);
  const { cluster } = servers;
  const change = (wanted: Change): void =>
    cluster.servers.get(cluster.leader() ?? '')?.change(0, wanted, () => {});
  const follower = (): string =>
    NAMES.filter((name) => name !== cluster.leader())[random.below(2)] ?? '';
  /** Submits commands of all formats, while some servers fall behind. */
  const work = (...away: readonly string[]): void => {
    for (const name of away) cluster.cut.add(name);
    for (let n = 0; n < 15; n++) {
      ask(cluster, random.pick(['n1', 'n2', 'n3']), {
        key: `format-${random.pick([1, 1, 2, 3])} ${random.below(3)}`,
        n: 1 + n,
      });
      cluster.run(random.below(8));
    }
    cluster.cut.clear();
    cluster.run(700);
  };
  const lead = (name: string): void => {
    change({ type: 'TransferLeadership', j: name });
    cluster.run(200);
  };
  const restart = (name: string, release: number): void => {
    servers.start(name, release);
    work();
    lead(name);
    work(follower());
    if (release >= 3) servers.tryChanges(name);
  };
  cluster.run(1000);
  work();
  return { servers, change, work, lead, restart };
}

function upgrade(protocol: ProtocolName, from: number, to: number): UpgradeCluster {
  const { servers, change, work, restart } = operate(protocol, from, to);
  restart('n1', to);
  restart('n2', to);
  restart('n1', from);
  restart('n1', to);
  restart('n3', to);
  change({ type: 'AddLearner', j: 'n4' });
  work();
  for (const name of NAMES) servers.start(name);
  work();
  restart('n4', to);
  // An older release would refuse the folder's format, which the simulated disk lacks.
  if (from === 3) servers.start('n1', from);
  return servers;
}

it.each([
  ['an imitation of f39d29c to the current release', 1, 3],
  ['an imitation of 13ecaca0 to the current release', 2, 3],
  ['the current release to one with a new log format', 3, 4],
])('a rolling upgrade from %s takes only specified steps', (_, from, to) => {
  // Three consecutive seeds give every upgrade every protocol.
  const { lines, snapshots, cluster } = upgrade(
    PROTOCOLS.at((SEED + from) % PROTOCOLS.length) ?? 'raft',
    from,
    to,
  );
  expectValid('spec/storage/TraceUpgrades.tla', { Releases: [from, to] }, [lines]);
  if (from < 3) {
    const whole = snapshots.lives.flat();
    expectValid('spec/storage/TraceWholeSnapshots.tla', {}, [[FIRST, ...whole]]);
    expect(whole.map(({ action }) => action)).toEqual(
      expect.arrayContaining(['Load', 'Apply', 'Prepare', 'Take', 'MoveToChunks']),
    );
  }
  const stops = from === 3 ? [expect.stringContaining('the cluster uses log format 3')] : [];
  expect(cluster.failed.map(({ message }) => message)).toEqual(stops);
  const text = JSON.stringify(lines);
  const parts = [
    '"Enable"',
    '"Seal"',
    '"UseChunks"',
    '"offer"',
    `"AppendEntry","format":${to - 1}`,
  ];
  expect(parts.filter((part) => !text.includes(part))).toEqual([]);
});

/**
 * n1 moves to chunks beside old members, leads one that needs a snapshot, and then falls behind an
 * old leader.
 */
function moveEarly(protocol: ProtocolName): UpgradeCluster {
  const { servers, work, lead, restart } = operate(protocol, 1, 3);
  restart('n1', 3);
  for (const length of [200_000_000, 200_000_001]) {
    servers.inflate('n1', length);
    work();
  }
  work('n3');
  lead('n2');
  for (let n = 0; n < 3; n++) work('n1');
  servers.start('n1');
  servers.tryChanges('n1');
  restart('n2', 3);
  return servers;
}

it('beside old members, a server that refuses changes, moves a long snapshot to chunks and loads a whole one takes only specified steps', () => {
  const runs = PROTOCOLS.map(moveEarly);
  const steps = runs.map(({ lines }) => lines);
  const whole = runs.map(({ snapshots }) => [FIRST, ...snapshots.lives.flat()]);
  expectValid('spec/storage/TraceUpgrades.tla', { Releases: [1, 3] }, steps);
  expectValid('spec/storage/TraceWholeSnapshots.tla', {}, whole);
  expect(runs.flatMap(({ cluster }) => cluster.failed)).toEqual([]);
  for (const [n, protocol] of PROTOCOLS.entries()) {
    const text = JSON.stringify([steps[n], whole[n]]);
    const missing = ['"isRefused":true', '"length":200000001', '"LoadAfterMove"'].filter(
      (part) => !text.includes(part),
    );
    expect(missing, protocol).toEqual([]);
  }
});
