import { describe, expect, it } from 'vitest';
import type { Result, Settings } from '../../../../src/node/server/contract/server.ts';
import { PROTOCOLS, withProtocol } from '../../../../src/replica/protocols/index.ts';
import { pullRaft } from '../../../../src/replica/protocols/pull-raft.ts';
import { raft } from '../../../../src/replica/protocols/raft.ts';
import {
  ask,
  counters,
  NAMES,
  type TestCluster,
  threeServers,
  threeServersOf,
  total,
} from '../cluster.ts';

describe.each(PROTOCOLS)('three servers of %s', (protocol) => {
  const start = (settings: Partial<Settings> = {}): TestCluster =>
    withProtocol(protocol, (runnable) => threeServers(runnable, settings));

  it('the servers elect one leader, and all of them know it', () => {
    const cluster = start();
    cluster.run(3000);
    const leader = cluster.leader();
    expect(leader).toBeDefined();
    expect([...cluster.servers.values()].map((s) => s.status().groups[0]?.leader)).toEqual([
      leader,
      leader,
      leader,
    ]);
  });

  it('a single member becomes leader without waiting for an election timeout', () => {
    const cluster = start({ members: ['n1'] });
    cluster.run(150);
    expect(cluster.leader()).toBe('n1');
  });

  it('commands submitted to different servers execute in a single order', () => {
    const cluster = start();
    cluster.run(3000);
    const asked = ['n1', 'n2', 'n3'].flatMap((s) =>
      Array.from({ length: 20 }, () => ask(cluster, s, { key: 'a', n: 1 })),
    );
    cluster.run(2000);
    const responses = asked.map((a) => (a.result?.type === 'done' ? a.result.response : -1));
    expect(responses.toSorted((a, b) => a - b)).toEqual(
      Array.from({ length: 60 }, (_, n) => n + 1),
    );
    expect(total(cluster)).toBe(60);
    // The sixty commands were batched into a few entries.
    expect(cluster.servers.get('n1')?.status().groups[0]?.last).toBeLessThan(20);
  });

  it('no command is lost or executed twice when leaders crash or are partitioned', () => {
    const cluster = start();
    cluster.run(3000);
    const asked: { result?: Result<number> }[] = [];
    for (let round = 0; round < 6; round++) {
      for (let n = 0; n < 10; n++)
        asked.push(ask(cluster, n % 2 === 0 ? 'n1' : 'n3', { key: 'a', n: 1 }));
      cluster.run(3);
      const leader = cluster.leader();
      if (leader !== undefined && leader === 'n2') cluster.crash(leader);
      else if (leader !== undefined) cluster.cut.add(leader);
      cluster.run(2500);
      cluster.cut.clear();
      if (!cluster.servers.has('n2')) cluster.boot('n2');
      cluster.run(2500);
    }
    cluster.run(10_000);
    expect(asked.map((a) => a.result?.type)).toEqual(asked.map(() => 'done'));
    expect(total(cluster)).toBe(60);
    expect(
      new Set(asked.map((a) => (a.result?.type === 'done' ? a.result.response : 0))).size,
    ).toBe(60);
  });

  it('a command is logged only once, although it is retried while the disks are slow', () => {
    // A long timeout prevents elections.
    const cluster = start({ election: 5000 });
    cluster.run(15_000);
    const leader = cluster.leader() ?? '';
    ask(cluster, leader, { key: 'a', n: 1 });
    cluster.run(200);
    const commands = (): number => cluster.servers.get(leader)?.status().groups[0]?.commands ?? 0;
    const before = commands();
    // The gateways retry before any disk write completes.
    cluster.latency = 600;
    const asked = Array.from({ length: 3 }, () => ask(cluster, leader, { key: 'a', n: 1 }));
    cluster.run(200);
    asked.push(...Array.from({ length: 3 }, () => ask(cluster, leader, { key: 'a', n: 1 })));
    cluster.run(20_000);
    expect(asked.map(({ result }) => result?.type)).toEqual(asked.map(() => 'done'));
    expect(commands() - before).toBe(6);
  });

  it('the state survives a restart of all servers', () => {
    const cluster = start();
    cluster.run(3000);
    for (let n = 0; n < 30; n++) {
      ask(cluster, 'n1', { key: 'a', n: 1 });
      cluster.run(50);
    }
    for (const name of NAMES) cluster.crash(name);
    for (const name of NAMES) cluster.boot(name);
    cluster.run(3000);
    expect(total(cluster)).toBe(30);
  });

  it('a restarted server applies a long log over several turns of the event loop instead of blocking it', () => {
    const known = new Map<string, Set<number>>();
    const execute: typeof counters.machine.execute = (value, op) => {
      known.get(op.key)?.add(cluster.steps);
      return counters.machine.execute(value, op);
    };
    const app = { ...counters, machine: { ...counters.machine, execute } };
    const cluster = withProtocol(protocol, (runnable) =>
      threeServersOf(app, runnable, { snapshotSize: 1e9 }),
    );
    cluster.run(3000);
    const key = 'k'.repeat(8000);
    for (let n = 0; n < 40; n++) {
      ask(cluster, 'n1', { key, n: 1 });
      cluster.run(20);
    }
    for (const name of NAMES) cluster.crash(name);
    known.set(key, new Set());
    cluster.boot('n1');
    cluster.boot('n2');
    cluster.run(3000);
    // 320,000 characters, and no more than 65,536 at once.
    expect(known.get(key)?.size).toBeGreaterThanOrEqual(5);
    const asked = ask(cluster, 'n1', { key, n: 0 });
    cluster.run(100);
    expect(asked.result).toEqual({ type: 'done', response: 40 });
  });

  it('a pause of all servers causes no election', () => {
    const cluster = start();
    cluster.run(3000);
    const leader = cluster.leader() ?? '';
    const term = (): number | undefined => cluster.servers.get(leader)?.status().groups[0]?.term;
    const before = term();
    for (let round = 0; round < 10; round++) {
      // The followers wake up first. The leader is paused too, because it would otherwise step down
      // for lack of a quorum.
      for (const name of NAMES) cluster.stall(name, name === leader ? 1100 : 1000);
      cluster.run(1500);
    }
    expect(cluster.leader()).toBe(leader);
    expect(term()).toBe(before);
  });

  it('a server that was down catches up after its restart', () => {
    const cluster = start();
    cluster.run(3000);
    const away = NAMES.find((s) => s !== cluster.leader()) ?? '';
    const other = NAMES.find((s) => s !== away) ?? '';
    cluster.crash(away);
    for (let n = 0; n < 100; n++) {
      ask(cluster, other, { key: 'a', n: 1 });
      cluster.run(20);
    }
    expect(cluster.servers.get(other)?.status().groups[0]?.last).toBeGreaterThan(90);
    cluster.boot(away);
    cluster.run(1000);
    expect(cluster.servers.get(away)?.status().groups[0]?.applied).toBe(
      cluster.servers.get(other)?.status().groups[0]?.applied,
    );
    expect(total(cluster, away)).toBe(100);
  });

  it('a read sees every acknowledged write, even on a leader that does not know it was deposed', () => {
    const cluster = start();
    cluster.run(3000);
    for (let round = 1; round <= 4; round++) {
      const old = cluster.leader() ?? '';
      const next = NAMES.find((s) => s !== old) ?? '';
      cluster.cut.add(old);
      const early = ask(cluster, old, { key: 'a', n: 0 });
      const write = ask(cluster, next, { key: 'a', n: 1 });
      cluster.run(2500);
      expect(write.result).toEqual({ type: 'done', response: round });
      const late = NAMES.map((s) => ask(cluster, s, { key: 'a', n: 0 }));
      cluster.run(20);
      expect(late.map(({ result }, n) => NAMES[n] === old || result?.type === 'done')).toEqual([
        true,
        true,
        true,
      ]);
      cluster.cut.clear();
      cluster.run(2000);
      expect(late.map(({ result }) => result)).toEqual(
        late.map(() => ({ type: 'done', response: round })),
      );
      expect(early.result?.type).toBe('done');
    }
  });

  it('with several replication groups, each command runs in the group that owns its key', () => {
    const cluster = start({ boundaries: ['h', 'p'] });
    cluster.run(3000);
    const asked = ['a', 'k', 'z', 'p', 'h'].map((key) => ask(cluster, 'n2', { key, n: 1 }));
    cluster.run(1000);
    expect(asked.map((a) => a.result)).toEqual(asked.map(() => ({ type: 'done', response: 1 })));
    // Two commands each in the last two groups, and a session in each.
    expect(
      cluster.servers
        .get('n2')
        ?.status()
        .groups.map((g) => g.commands),
    ).toEqual([2, 3, 3]);
  });

  it('a follower can forward writes again after a partition that lasted longer than the session timeout', () => {
    const cluster = start({ sessionTimeout: 10_000 });
    cluster.run(3000);
    ask(cluster, 'n1', { key: 'a', n: 1 });
    cluster.run(60_000);
    const late = ask(cluster, 'n1', { key: 'a', n: 1 });
    cluster.run(1000);
    expect(late.result).toEqual({ type: 'done', response: 2 });
    // This server is cut off for longer than its session lasts, while other writes advance the
    // log's time.
    const away = ['n1', 'n2', 'n3'].find((s) => s !== cluster.leader()) ?? '';
    const other = ['n1', 'n2', 'n3'].find((s) => s !== away) ?? '';
    ask(cluster, away, { key: 'a', n: 1 });
    cluster.run(1000);
    cluster.cut.add(away);
    for (let n = 0; n < 4; n++) {
      ask(cluster, other, { key: 'b', n: 1 });
      cluster.run(5000);
    }
    cluster.cut.clear();
    cluster.run(100);
    const expired = ask(cluster, away, { key: 'a', n: 1 });
    cluster.run(2000);
    const again = ask(cluster, away, { key: 'a', n: 1 });
    cluster.run(2000);
    expect([expired.result?.type, again.result]).toEqual([
      'unknown',
      { type: 'done', response: 4 },
    ]);
  });

  it('reads and writes fail after a timeout when there is no leader', () => {
    const cluster = start();
    cluster.run(3000);
    cluster.cut.add('n1').add('n2').add('n3');
    cluster.run(2000);
    const write = ask(cluster, 'n1', { key: 'a', n: 1 });
    const read = ask(cluster, 'n2', { key: 'a', n: 0 });
    cluster.run(6000);
    expect([
      write.result?.type === 'timeout' || write.result?.type === 'unknown',
      read.result?.type,
    ]).toEqual([true, 'timeout']);
  });
});

describe.each(['raft', 'pull-raft'] as const)('snapshots with %s', (protocol) => {
  const start = (): TestCluster =>
    withProtocol(protocol, (runnable) => threeServers(runnable, { snapshotSize: 300 }));

  it('restarted servers recover their state from a snapshot and the later entries', () => {
    const cluster = start();
    cluster.run(3000);
    for (let n = 0; n < 30; n++) {
      ask(cluster, 'n1', { key: 'a', n: 1 });
      cluster.run(50);
    }
    expect(cluster.servers.get('n2')?.status().groups[0]?.first).toBeGreaterThan(10);
    for (const name of ['n1', 'n2', 'n3']) cluster.crash(name);
    for (const name of ['n1', 'n2', 'n3']) cluster.boot(name);
    cluster.run(3000);
    expect(total(cluster)).toBe(30);
  });

  it('a server that was down catches up from a snapshot', () => {
    const cluster = start();
    cluster.run(3000);
    const away = ['n2', 'n3'].find((s) => s !== cluster.leader()) ?? '';
    cluster.crash(away);
    for (let n = 0; n < 30; n++) {
      ask(cluster, 'n1', { key: 'a', n: 1 });
      cluster.run(50);
    }
    cluster.boot(away);
    cluster.run(3000);
    expect(cluster.servers.get(away)?.status().groups[0]).toMatchObject({
      commands: 31,
      applied: cluster.servers.get('n1')?.status().groups[0]?.applied,
    });
  });
});

describe('leadership transfer with Raft', () => {
  it('a leader keeps serving if the target of a leadership transfer is down', () => {
    const cluster = threeServers(raft);
    cluster.run(3000);
    const leader = cluster.leader() ?? '';
    const away = ['n1', 'n2', 'n3'].find((s) => s !== leader) ?? '';
    cluster.crash(away);
    ask(cluster, leader, { key: 'a', n: 1 });
    cluster.run(1000);
    cluster.servers.get(leader)?.change(0, { type: 'TransferLeadership', j: away }, () => {});
    const meanwhile = ask(cluster, leader, { key: 'a', n: 1 });
    cluster.run(2000);
    expect([meanwhile.result, cluster.leader()]).toEqual([{ type: 'done', response: 2 }, leader]);
  });
});

describe('three servers of pull-based Raft', () => {
  it('a pull-based Raft leader transfers leadership to the chosen server', () => {
    const cluster = threeServers(pullRaft);
    cluster.run(3000);
    const next = NAMES.find((s) => s !== cluster.leader()) ?? '';
    let refusal: string | undefined = 'nothing was said';
    cluster.servers
      .get(cluster.leader() ?? '')
      ?.change(0, { type: 'TransferLeadership', j: next }, (why) => {
        refusal = why;
      });
    cluster.run(100);
    expect([refusal, cluster.leader()]).toEqual([undefined, next]);
  });
});

describe('a leader', () => {
  // The leader and its followers write to their disks in parallel.
  it.each(['raft', 'pull-raft', 'multi-paxos'] as const)(
    'a leader replicates in parallel with its own disk write, so a command waits for only one disk write (protocol %s)',
    (protocol) => {
      const cluster = withProtocol(protocol, (runnable) => threeServers(runnable, {}));
      cluster.run(3000);
      const leader = cluster.leader() ?? '';
      // The first command opens the session.
      ask(cluster, leader, { key: 'a', n: 1 });
      cluster.run(100);
      cluster.latency = 50;
      const asked = ask(cluster, leader, { key: 'a', n: 1 });
      cluster.run(45);
      expect(asked.result).toBeUndefined();
      cluster.run(25);
      expect(asked.result).toEqual({ type: 'done', response: 2 });
    },
  );
});
