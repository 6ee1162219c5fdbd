/** A format is enabled only if the current members of every group support it. */
import { describe, expect, it, vi } from 'vitest';
import type { Change } from '../../../../../src/node/server/contract/server.ts';
import { createServer } from '../../../../../src/node/server/create-server.ts';
import { Census } from '../../../../../src/node/server/upgrades/census.ts';
import type { World } from '../../../../../src/node/server/world/world.ts';
import type { View } from '../../../../../src/replica/contract/runnable.ts';
import {
  PROTOCOLS,
  type ProtocolName,
  withProtocol,
} from '../../../../../src/replica/protocols/index.ts';
import { counters, NAMES, TestCluster } from '../../cluster.ts';

const SERVERS = [...NAMES, 'n4'];
const SETTINGS = {
  members: NAMES,
  servers: SERVERS,
  boundaries: ['m'],
  heartbeat: 100,
  election: 600,
  pipeline: 1,
  batchSize: 1000,
};

/** Two groups of n1, n2 and n3, with n4 as a spare. */
class Upgrade {
  readonly cluster: TestCluster;
  /**
   * This server gets all envelopes except those of the second group, so its view of that group
   * lags.
   */
  lagging: string | undefined;
  private readonly versions = new Map<string, number>();

  constructor(protocol: ProtocolName) {
    this.cluster = new TestCluster(SERVERS, (self, world) => {
      const formats = { latest: this.versions.get(self) ?? 1, of: () => 1, ofValue: () => 1 };
      const gateway = { client: `${self}.${world.now()}`, window: 100, patience: 3000, retry: 500 };
      const settings = {
        ...SETTINGS,
        self,
        gateway,
        snapshotSize: 1_000_000,
        sessionTimeout: 1_000_000,
      };
      const send: World['send'] = (to, all) => {
        const kept = all.filter(({ group }) => group !== 1 || to !== this.lagging);
        world.send(to, kept);
      };
      return withProtocol(protocol, (runnable) =>
        createServer(settings, runnable, { ...counters, formats }, { ...world, send }),
      );
    });
    this.cluster.run(1500);
  }

  get enabled(): readonly (number | undefined)[] {
    return NAMES.map((name) => this.cluster.servers.get(name)?.status().format?.enabled);
  }

  start(version: number, ...names: readonly string[]): void {
    for (const name of names) {
      this.cluster.crash(name);
      this.versions.set(name, version);
      this.cluster.boot(name);
    }
    this.cluster.run(2000);
  }

  change(group: number, change: Change): void {
    this.cluster.servers.get(this.cluster.leader(group) ?? '')?.change(group, change, () => {});
    this.cluster.run(600);
  }

  /** Makes the servers lead the groups, in this order. */
  lead(...names: readonly string[]): void {
    for (const [group, j] of names.entries()) this.change(group, { type: 'TransferLeadership', j });
    expect(names.map((_, group) => this.cluster.leader(group))).toEqual(names);
  }
}

describe.each(PROTOCOLS)('%s', (protocol) => {
  it('the leader of one group waits for an old member of another group, of which it has not heard', () => {
    const upgrade = new Upgrade(protocol);
    upgrade.lead('n1', 'n2');
    upgrade.lagging = 'n1';
    upgrade.change(1, { type: 'AddLearner', j: 'n4' });
    upgrade.start(2, ...NAMES);
    upgrade.lead('n1', 'n2');
    expect(upgrade.enabled).toEqual([1, 1, 1]);
    upgrade.start(2, 'n4');
    expect(upgrade.enabled).toEqual([2, 2, 2]);
  });

  it('a member that was rolled back unnoticed still holds up the upgrade, until it is removed', () => {
    const upgrade = new Upgrade(protocol);
    upgrade.start(2, 'n1', 'n2');
    upgrade.lead('n1', 'n1');
    upgrade.cluster.cut.add('n2');
    upgrade.start(1, 'n2');
    upgrade.start(2, 'n3');
    // After its restart, n3 waits for n2 for a while before it votes.
    upgrade.cluster.run(1000);
    upgrade.lead('n1', 'n1');
    expect(upgrade.cluster.servers.get('n1')?.status().format).toEqual({
      supported: 2,
      enabled: 1,
      lacking: ['n2'],
    });
    for (const group of [0, 1]) upgrade.change(group, { type: 'RemoveServer', j: 'n2' });
    expect(upgrade.enabled).toEqual([2, 1, 2]);
  });
});

it.each([
  ['confirms the format that its members had when the read began', undefined, 1, 2],
  ['confirms nothing during a change of members', 'a change is open', 1, 0],
  ['confirms nothing if it was deposed and elected again during the read', undefined, 3, 0],
])('a leader %s', (_, unsettled, term, confirmed) => {
  const view: View = {
    role: 'leader',
    leader: 'n1',
    term: 1,
    commit: 1,
    first: 1,
    last: 1,
    voters: NAMES,
    learners: [],
  };
  const reads: (() => void)[] = [];
  const group = {
    loop: { view },
    replica: { whyUnsettled: () => unsettled },
    survey: (tell: () => void) => reads.push(tell),
  };
  const announcedBy = vi.fn(() => 2);
  const now = vi.fn(() => 0);
  const census = new Census({
    settings: { ...SETTINGS, self: 'n1' },
    world: { now },
    groups: () => [group],
    announcedBy,
    send: () => {},
  });
  census.ask(NAMES);
  expect(census.confirmed).toBe(0);
  announcedBy.mockReturnValue(3);
  group.loop.view = { ...view, term };
  for (const tell of reads) tell();
  expect(census.confirmed).toBe(confirmed);
  now.mockReturnValue(SETTINGS.election);
  expect(census.confirmed).toBe(0);
});
