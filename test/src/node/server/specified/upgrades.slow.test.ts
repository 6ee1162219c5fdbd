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
  };
  cluster.run(1000);
  work();
  return { servers, change, work, restart };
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
  servers.start('n1', from);
  return servers;
}

it.each([
  [1, 2],
  [2, 3],
])('a rolling upgrade from log format %i to %i takes only specified steps', (from, to) => {
  // Three consecutive seeds give every upgrade every protocol.
  const protocol = PROTOCOLS.at((SEED + from) % PROTOCOLS.length) ?? 'raft';
  const { lines, cluster } = upgrade(protocol, from, to);
  expectValid('spec/storage/TraceUpgrades.tla', { Releases: [from, to] }, [lines]);
  expect(cluster.failed.map(({ message }) => message)).toEqual([
    expect.stringContaining(`the cluster uses log format ${to}`),
  ]);
  const text = JSON.stringify(lines);
  const parts = ['"Enable"', `"AppendEntry","format":${to}`];
  expect(parts.filter((part) => !text.includes(part))).toEqual([]);
});
