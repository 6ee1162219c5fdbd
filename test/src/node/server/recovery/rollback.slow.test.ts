import { describe, expect, it } from 'vitest';
import type { Settings } from '../../../../../src/node/server/contract/server.ts';
import { examine, MAX_RUNS, type Run } from '../../../../../src/node/server/recovery/history.ts';
import { DivergedError } from '../../../../../src/replica/diverged.ts';
import {
  PROTOCOLS,
  type ProtocolName,
  withProtocol,
} from '../../../../../src/replica/protocols/index.ts';
import { ask, NAMES, type TestCluster, threeServers, total } from '../../cluster.ts';

/** One key of each group. */
const KEYS = ['a', 'z'];
const ELECTION = 300;

type Copies = ReadonlyMap<string, NonNullable<ReturnType<TestCluster['disks']['get']>>>;

/**
 * Three servers with two groups. `copies` were taken after the first of three writes to each key.
 */
class Scene {
  readonly cluster: TestCluster;
  readonly copies: Copies;
  /** The leader of the first group comes first. */
  readonly names: readonly [string, string, string];
  settings: Partial<Settings> = {};

  constructor(protocol: ProtocolName) {
    this.cluster = withProtocol(protocol, (runnable) =>
      threeServers(runnable, { boundaries: ['m'], election: ELECTION }, () => this.settings),
    );
    this.cluster.run(4 * ELECTION);
    this.write('n1');
    this.copies = this.copy();
    this.write('n1');
    this.write('n1');
    const leader = this.cluster.leader() ?? '';
    const [second = '', third = ''] = NAMES.filter((name) => name !== leader);
    this.names = [leader, second, third];
  }

  write(server: string): void {
    const asked = KEYS.map((key) => ask(this.cluster, server, { key, n: 1 }));
    this.cluster.run(ELECTION);
    expect(asked.map(({ result }) => result?.type)).toEqual(['done', 'done']);
  }

  copy(): Copies {
    return new Map([...this.cluster.disks].map(([name, records]) => [name, new Map(records)]));
  }

  restore(names: readonly string[], copies: Copies = this.copies): void {
    for (const name of names) this.cluster.crash(name);
    for (const name of names) {
      this.cluster.disks.set(name, new Map(copies.get(name)));
      this.cluster.boot(name);
    }
  }

  restart(name: string): void {
    this.cluster.crash(name);
    this.cluster.boot(name);
  }

  recoveryOf(name: string): unknown {
    return this.cluster.servers.get(name)?.status().groups[0]?.recovery;
  }

  /**
   * Checks that these servers recover, and that each of them then has this total in its own state.
   */
  expectTotal(sum: number, names: readonly string[] = NAMES): void {
    const { cluster } = this;
    cluster.run(10 * ELECTION);
    const asked = KEYS.map((key) => ask(cluster, names[0] ?? '', { key, n: 0 }));
    cluster.run(ELECTION);
    expect(asked.map(({ result }) => result)).toEqual(
      KEYS.map(() => ({ type: 'done', response: sum })),
    );
    for (const name of names) {
      const values: unknown[] = [];
      for (const group of KEYS.keys())
        cluster.servers.get(name)?.watch(group, (value) => values.push(value))();
      expect(values).toEqual([{ a: sum }, { z: sum }]);
      expect(this.recoveryOf(name)).toBeUndefined();
    }
    expect(cluster.failed).toEqual([]);
  }
}

describe.each(PROTOCOLS)('old copies of data directories, with %s', (protocol) => {
  it('a follower restored from an outdated backup catches up without causing an election', () => {
    const scene = new Scene(protocol);
    const termOf = (): unknown => scene.cluster.servers.get('n1')?.status().groups[0]?.term;
    const term = termOf();
    scene.restore([scene.names[1]]);
    scene.expectTotal(3);
    expect(termOf()).toBe(term);
  });

  it.each(['runs', 'restarts', 'pauses'])(
    'no write is lost if two of three servers are restored from outdated backups (case: the third server %s)',
    (what) => {
      const scene = new Scene(protocol);
      const [leader, second, third] = scene.names;
      scene.restore([leader, second]);
      if (what === 'restarts') scene.restart(third);
      if (what === 'pauses') scene.cluster.stall(third, 2.5 * ELECTION);
      scene.expectTotal(3);
    },
  );

  it('with one of three servers down and another restored from an outdated backup, no leader is elected', () => {
    const scene = new Scene(protocol);
    const [leader, second, third] = scene.names;
    // Only the leader and the second server have the fourth write.
    scene.cluster.cut.add(third);
    scene.cluster.run(4 * ELECTION);
    scene.write(leader);
    scene.cluster.cut.clear();
    scene.cluster.crash(leader);
    for (const start of [
      () => scene.restore([second]),
      () => scene.restart(second),
      () => scene.restore([second]),
    ]) {
      start();
      scene.cluster.run(6 * ELECTION);
      expect(scene.recoveryOf(second)).toEqual({
        state: 'waiting',
        waitingFor: [leader],
        noticedBy: third,
      });
      expect(scene.cluster.leader()).toBeUndefined();
    }
    scene.cluster.boot(leader);
    scene.expectTotal(4);
  });

  it('if all servers are restored from backups of different ages, the cluster recovers the newest of those states', () => {
    const scene = new Scene(protocol);
    const middle = scene.copy();
    scene.write('n1');
    const newest = scene.copy();
    scene.write('n1');
    scene.restore(
      NAMES,
      new Map(
        [scene.copies, middle, newest].map((copies, n) => [
          `n${n + 1}`,
          copies.get(`n${n + 1}`) ?? new Map(),
        ]),
      ),
    );
    scene.expectTotal(4);
  });

  it('the option recoverWithout lets servers restored from backups resume without waiting for a server that is down', () => {
    const scene = new Scene(protocol);
    const [leader, second, third] = scene.names;
    const later = scene.copy();
    scene.cluster.crash(third);
    scene.restore(
      [leader, second],
      new Map([...scene.copies, [second, later.get(second) ?? new Map()]]),
    );
    scene.cluster.run(10 * ELECTION);
    expect(scene.recoveryOf(leader)).toEqual({
      state: 'waiting',
      waitingFor: [third],
      noticedBy: second,
    });
    scene.settings = { recoverWithout: [third] };
    scene.restart(leader);
    scene.expectTotal(3, [leader, second]);
  });

  it.each(['paused', 'down'])(
    'a returning leader shuts down if its peers were restored from backups and accepted new writes in its absence (it was %s)',
    (what) => {
      const scene = new Scene(protocol);
      const { cluster } = scene;
      const [leader, second, third] = scene.names;
      const entries = (): unknown =>
        [...(cluster.disks.get(leader)?.values() ?? [])].filter(([key]) => key.part === 'log');
      const before = entries();
      if (what === 'paused') cluster.stall(leader, 25 * ELECTION);
      else cluster.crash(leader);
      scene.restore([second, third]);
      scene.expectTotal(1, [second, third]);
      scene.write(second);
      if (what === 'down') cluster.boot(leader);
      cluster.run(15 * ELECTION);
      expect(cluster.failed).toEqual([expect.any(DivergedError)]);
      expect(entries()).toEqual(before);
      cluster.failed.pop();
      scene.expectTotal(2, [second, third]);
    },
  );

  it('writes that two of three servers lost in a restore from backup come back if both are restored again while the third is running', () => {
    const scene = new Scene(protocol);
    const [leader, second, third] = scene.names;
    scene.cluster.crash(leader);
    scene.restore([second, third]);
    scene.expectTotal(1, [second, third]);
    scene.write(second);
    scene.cluster.boot(leader);
    scene.cluster.run(ELECTION);
    expect(scene.cluster.failed.splice(0)).toEqual([expect.any(DivergedError)]);
    scene.restart(leader);
    scene.restore([second, third]);
    scene.expectTotal(3);
  });

  it('after a normal restart, a server finishes checking for data loss within a fifth of an election timeout', () => {
    const scene = new Scene(protocol);
    scene.restart('n1');
    expect(scene.recoveryOf('n1')).toEqual({ state: 'checking', waitingFor: ['n2', 'n3'] });
    scene.cluster.run(ELECTION / 5);
    expect(scene.recoveryOf('n1')).toBeUndefined();
    scene.cluster.crash('n3');
    for (const name of ['n1', 'n2']) scene.restart(name);
    scene.expectTotal(3, ['n1', 'n2']);
  });
});

describe.each(PROTOCOLS)('a copy from the time when n1 was the only voter, with %s', (protocol) => {
  const VOTERS = ['AddLearner', 'AddServer'] as const;
  const totals = (cluster: TestCluster, names = NAMES): unknown =>
    names.map((name) => total(cluster, name));

  /**
   * Copies the data directory of n1, adds the other servers, writes, and starts n1 from the copy.
   */
  function restored(changes: readonly (typeof VOTERS)[number][]): TestCluster {
    const cluster = withProtocol(protocol, (runnable) =>
      threeServers(runnable, { members: ['n1'], election: ELECTION }),
    );
    cluster.run(2 * ELECTION);
    const copy = new Map(cluster.disks.get('n1'));
    for (const j of ['n2', 'n3']) {
      for (const type of changes) {
        cluster.servers
          .get('n1')
          ?.change(0, { type, j }, (refusal) => expect(refusal).toBeUndefined());
        cluster.run(2 * ELECTION);
      }
    }
    ask(cluster, 'n1', { key: 'a', n: 1 });
    cluster.run(2 * ELECTION);
    cluster.crash('n1');
    cluster.disks.set('n1', copy);
    cluster.boot('n1');
    return cluster;
  }

  it('a server restored from a backup made when it was the only voter catches up from the voters added since', () => {
    const cluster = restored(VOTERS);
    for (const name of ['n2', 'n3']) cluster.delays.set(`${name} n1`, ELECTION / 5);
    const hasNoticed = (): boolean =>
      cluster.servers.get('n1')?.status().groups[0]?.recovery?.noticedBy !== undefined;
    for (let passed = 0; passed < ELECTION && !hasNoticed(); passed++) cluster.run(1);
    cluster.cut.add('n1');
    cluster.run(4 * ELECTION);
    cluster.cut.clear();
    cluster.run(10 * ELECTION);
    expect([totals(cluster), cluster.failed]).toEqual([[1, 1, 1], []]);
  });

  it.each([0, 5])(
    'a server that acted as the only voter after a restore from an old backup shuts down when it meets the voters added since (case %i)',
    (n) => {
      const cluster = restored(VOTERS);
      cluster.cut.add('n1');
      // After the pause, these servers still consider n1 their leader.
      for (const name of ['n2', 'n3']) cluster.stall(name, 3 * ELECTION);
      const own = ask(cluster, 'n1', { key: 'a', n });
      cluster.run(3 * ELECTION);
      expect(own.result).toEqual({ type: 'done', response: n });
      cluster.cut.clear();
      expect(totals(cluster, ['n2', 'n3'])).toEqual([1, 1]);
      expect(cluster.failed.map(({ message }) => message)).toEqual([
        expect.stringContaining('it has led as the only voter'),
      ]);
    },
  );

  it('a removed member does not shut down with a data-loss error when the remaining server is restored from an outdated backup', () => {
    const cluster = withProtocol(protocol, (runnable) =>
      threeServers(runnable, { members: ['n1'], election: ELECTION }),
    );
    cluster.run(2 * ELECTION);
    const copy = new Map(cluster.disks.get('n1'));
    for (const type of [...VOTERS, 'TransferLeadership', 'RemoveServer'] as const) {
      cluster.servers
        .get(type === 'RemoveServer' ? 'n2' : 'n1')
        ?.change(0, { type, j: 'n2' }, (refusal) => expect(refusal).toBeUndefined());
      cluster.run(4 * ELECTION);
    }
    cluster.crash('n1');
    cluster.disks.set('n1', copy);
    cluster.boot('n1');
    cluster.run(10 * ELECTION);
    expect(cluster.failed).toEqual([]);
  });

  it('restoring the only voter from an outdated backup stops its learners, because they hold writes that it lost', () => {
    const cluster = restored(['AddLearner']);
    expect(total(cluster)).toBe(0);
    expect(cluster.failed).toEqual([expect.any(DivergedError), expect.any(DivergedError)]);
  });
});

describe('comparing a data directory’s history with a peer’s memory of it', () => {
  const memory = { runs: [1, 2], writes: 20, time: 2 };
  const start = [
    { id: 1, time: 1, from: 0 },
    { id: 2, time: 2, from: 10, outcome: 'committed' },
  ] as const;

  it("a server's data directory counts as outdated if a peer remembers more of its writes than it contains", () => {
    expect(examine([...start, { id: 3, time: 3, from: 20 }], memory)).toBe('intact');
    expect(examine([...start, { id: 3, time: 3, from: 19 }], memory)).toBe('old');
    expect(examine([start[0], { id: 3, time: 3, from: 30 }], memory)).toBe('old');
  });

  it('the data-loss check reports "diverged" for a server that was restored from a backup and committed entries before catching up', () => {
    const finding = (outcome: 'committed' | 'recovered'): string =>
      examine(
        [
          ...start,
          { id: 3, time: 3, from: 15 },
          { id: 4, time: 4, from: 16, outcome },
          { id: 5, time: 5, from: 90, outcome: 'committed' },
        ],
        memory,
      );
    expect([finding('committed'), finding('recovered')]).toEqual(['diverged', 'recovered']);
  });

  it('a recovery that follows the remembered run counts, although the clock was set back', () => {
    const recovered = { id: 3, time: 1, from: 15, outcome: 'recovered' } as const;
    const later = { id: 4, time: 4, from: 30, outcome: 'committed' } as const;
    expect(examine([...start, recovered, later], memory)).toBe('recovered');
  });

  it.each([
    ['the remembered run', 2, 'recovered'],
    ['only another run', 8, 'diverged'],
  ])('after the clock was set back, a recovery knew of %s', (_, id, finding) => {
    const recovered = { id: 3, time: 1, from: 5, outcome: 'recovered', lost: [id] } as const;
    const later = { id: 4, time: 1, from: 30, outcome: 'committed' } as const;
    expect(examine([start[0], recovered, later], memory)).toBe(finding);
  });

  it('the data-loss check reports "old", not "diverged", for a server that was restored from a backup and has committed nothing since', () => {
    const unknown = { id: 7, time: 1, from: 5, outcome: 'committed' } as const;
    expect(examine([start[0], unknown, { id: 3, time: 3, from: 30 }], memory)).toBe('old');
  });

  it('a data directory restored from an outdated backup is detected even if the server has restarted more often than its history can record', () => {
    const runs = (from: number): Run[] =>
      Array.from({ length: MAX_RUNS }, (_, n) => ({ id: 9 + n, time: 9 + n, from: from + n }));
    expect([examine(runs(20), memory), examine(runs(1), memory)]).toEqual(['intact', 'old']);
  });
});

it.each(['leader', 'follower'])(
  'MultiPaxos keeps a write that only a departing voter still has, if the %s is restored from a backup during the removal',
  (role) => {
    const cluster = withProtocol('multi-paxos', (runnable) =>
      threeServers(runnable, { election: ELECTION, pipeline: 4 }),
    );
    cluster.run(4 * ELECTION);
    const leader = cluster.leader() ?? '';
    const [follower = '', behind = ''] = NAMES.filter((name) => name !== leader);
    const [restored, departing] = role === 'leader' ? [leader, follower] : [follower, leader];
    const copy = new Map(cluster.disks.get(restored));
    ask(cluster, leader, { key: 'a', n: 1 });
    cluster.run(ELECTION);
    // The last write is accepted before the change, so the leader commits both at once.
    const never = Number.POSITIVE_INFINITY;
    cluster.delays.set(`${follower} ${leader}`, never).set(`${behind} ${leader}`, 20);
    // A leader appends behind an uncommitted change only while an earlier write is open.
    ask(cluster, leader, { key: 'a', n: 1 });
    cluster.run(2);
    cluster.servers
      .get(leader)
      ?.change(0, { type: 'RemoveServer', j: departing, force: true }, () => {});
    cluster.run(5);
    cluster.delays.set(`${follower} ${leader}`, 1).set(`${behind} ${leader}`, never);
    cluster.cut.add(behind);
    ask(cluster, leader, { key: 'a', n: 1 });
    cluster.run(10);
    cluster.cut.clear();
    cluster.run(20);
    const applied: unknown[] = [];
    cluster.servers.get(departing)?.watch(0, (value) => applied.push(value))();
    expect(applied).toEqual([{ a: 3 }]);

    cluster.crash(restored);
    cluster.disks.set(restored, copy);
    cluster.boot(restored);
    cluster.delays.clear();
    cluster.delays.set(`${departing} ${behind}`, never);
    // The departing voter answers the restored server, and is then cut off for a while.
    cluster.run(ELECTION / 3);
    cluster.cut.add(departing);
    cluster.run(10 * ELECTION);
    cluster.cut.clear();
    cluster.delays.clear();
    cluster.run(10 * ELECTION);
    expect(total(cluster, behind)).toBe(3);
    expect(cluster.failed).toEqual([]);
  },
);
