/** Tests membership changes with each protocol. */
import { describe, expect, it } from 'vitest';
import type { Change } from '../../../../../src/node/server/contract/server.ts';
import type { NewVoters } from '../../../../../src/replica/contract/runnable.ts';
import { PROTOCOLS, withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { raft } from '../../../../../src/replica/protocols/raft.ts';
import { ask, NAMES, type TestCluster, threeServers, total } from '../../cluster.ts';

describe.each(PROTOCOLS)('membership changes with %s', (protocol) => {
  it('a write survives adding a server, removing the leader and then transferring leadership', () => {
    const cluster = withProtocol(protocol, (runnable) =>
      threeServers(runnable, { servers: ['n1', 'n2', 'n3', 'n4'] }),
    );
    cluster.run(3000);
    const change = (type: Change['type'], j: string): string | undefined => {
      let refusal: string | undefined = 'nothing was said';
      cluster.servers.get(cluster.leader() ?? '')?.change(0, { type, j }, (why) => {
        refusal = why;
      });
      cluster.run(2000);
      return refusal;
    };
    ask(cluster, 'n4', { key: 'a', n: 1 });
    expect(change('AddServer', 'n4')).toBe(
      'the leader cannot do that now: add n4 as a learner first',
    );
    expect(change('RemoveServer', 'n4')).toBe('the leader cannot do that now: n4 is not a member');
    // A learner may leave, too.
    expect([change('AddLearner', 'n4'), change('RemoveServer', 'n4')]).toEqual([
      undefined,
      undefined,
    ]);
    expect([change('AddLearner', 'n4'), change('AddServer', 'n4')]).toEqual([undefined, undefined]);
    expect(change('AddServer', 'n4')).toBe('the leader cannot do that now: n4 has a vote already');
    expect(change('AddLearner', 'n4')).toBe(
      'the leader cannot do that now: n4 is a member already',
    );
    const leader = cluster.leader() ?? '';
    expect([change('RemoveServer', leader), cluster.leader() === leader]).toEqual([
      undefined,
      false,
    ]);
    let told: unknown;
    cluster.servers.get(leader)?.submit({ key: 'a', n: 1 }, (result) => {
      told = result;
    });
    cluster.run(10);
    expect(told).toMatchObject({
      type: 'timeout',
      message: expect.stringContaining('no longer a member of the cluster'),
    });
    const next = ['n1', 'n2', 'n3', 'n4'].find((s) => s !== leader && s !== cluster.leader()) ?? '';
    expect(change('TransferLeadership', next)).toBeUndefined();
    expect(cluster.leader()).toBe(next);
    expect(change('AddLearner', 'n9')).toBe('n9 is not a server that this one knows');
    // Reads from a remaining member, because the removed server receives no messages.
    expect(total(cluster, next)).toBe(1);
    expect(cluster.servers.get('n4')?.status().groups[0]?.voters).toEqual(
      ['n1', 'n2', 'n3', 'n4'].filter((s) => s !== leader),
    );
  });
});

describe.each(PROTOCOLS)('servers of %s that change several voters at once', (protocol) => {
  const NEW = ['n4', 'n5'];
  const start = (): {
    readonly cluster: TestCluster;
    readonly change: (change: Change | NewVoters) => string | undefined;
  } => {
    const cluster = withProtocol(protocol, (runnable) =>
      threeServers(runnable, { servers: [...NAMES, ...NEW] }),
    );
    cluster.run(3000);
    const change = (wanted: Change | NewVoters): string | undefined => {
      let refusal: string | undefined = 'nothing was said';
      cluster.servers.get(cluster.leader() ?? '')?.change(0, wanted, (why) => {
        refusal = why;
      });
      cluster.run(1000);
      return refusal;
    };
    for (const j of NEW) {
      ask(cluster, j, { key: 'a', n: 1 });
      expect(change({ type: 'AddLearner', j })).toBeUndefined();
    }
    return { cluster, change };
  };

  it('all reads are answered while the voters change', () => {
    const { cluster } = start();
    const leader = cluster.leader() ?? '';
    cluster.servers.get(leader)?.change(0, { type: 'ChangeVoters', voters: [leader] }, () => {});
    const reads = Array.from({ length: 400 }, () => {
      cluster.run(1);
      return ask(cluster, leader, { key: 'a', n: 0 });
    });
    cluster.run(4000);
    expect(reads.filter(({ result }) => result?.type !== 'done')).toEqual([]);
  });

  it('a single membership change can replace two of three voters, including the leader', () => {
    const { cluster, change } = start();
    const [stays = ''] = NAMES.filter((name) => name !== cluster.leader());
    const voters = [stays, ...NEW];
    expect(change({ type: 'ChangeVoters', voters })).toBeUndefined();
    cluster.run(1000);
    expect(voters).toContain(cluster.leader());
    for (const name of voters) {
      const group = cluster.servers.get(name)?.status().groups[0];
      expect([group?.voters, group?.learners, group?.outgoing]).toEqual([voters, [], undefined]);
    }
    expect(total(cluster, 'n5')).toBe(2);
  });

  it('a change of voters waits until majorities of both the old and the new voters are up', () => {
    const { cluster, change } = start();
    const first = cluster.leader() ?? '';
    const [stays = '', away = ''] = NAMES.filter((name) => name !== first);
    for (const name of [stays, away]) cluster.crash(name);
    cluster.servers
      .get(first)
      ?.change(0, { type: 'ChangeVoters', voters: [first, ...NEW] }, () => {});
    cluster.run(2000);
    const group = (): unknown => cluster.servers.get(first)?.status().groups[0];
    // A primary of pull-based Raft adds one voter at a time, and forgets the request when it steps
    // down for lack of a majority.
    const forgets = protocol === 'pull-raft';
    expect(group()).toMatchObject({
      [forgets ? 'voters' : 'outgoing']: expect.arrayContaining([...NAMES]),
    });
    cluster.boot(stays);
    cluster.run(3000);
    if (forgets) expect(change({ type: 'ChangeVoters', voters: [first, ...NEW] })).toBeUndefined();
    expect(group()).toMatchObject({ voters: expect.arrayContaining(NEW) });
    expect(group()).not.toHaveProperty('outgoing');
  });

  it('an invalid change of the voter set is refused with a message that says what is wrong', () => {
    const { cluster, change } = start();
    const refused = (...voters: readonly string[]): string | undefined =>
      change({ type: 'ChangeVoters', voters });
    expect(refused()).toBe('the leader cannot do that now: there must be at least one voter');
    expect(refused(...NAMES)).toBe('the leader cannot do that now: they are the voters already');
    expect(refused('n1', 'n9')).toBe('n9 is not a server that this one knows');
    expect(change({ type: 'RemoveServer', j: 'n5' })).toBeUndefined();
    expect(refused('n1', 'n5')).toBe('the leader cannot do that now: add n5 as a learner first');
    // The next leader has never heard from n4, which lacks that leader's first entry.
    const old = cluster.leader() ?? '';
    for (const name of ['n4', old]) cluster.crash(name);
    cluster.run(3000);
    cluster.boot(old);
    cluster.run(1000);
    expect(refused('n1', 'n4')).toMatch(/n4 has not caught up(: it has \d+ of \d+ entries)?$/);
    const { newVoters: _, ...fixed } = raft;
    const other = threeServers(fixed);
    other.run(3000);
    let why: string | undefined;
    other.servers
      .get(other.leader() ?? '')
      ?.change(0, { type: 'ChangeVoters', voters: ['n1'] }, (refusal) => {
        why = refusal;
      });
    other.run(100);
    expect(why).toBe('the leader cannot do that now: its protocol does not support this change');
  });
});

describe('a server that is removed', () => {
  const MESSAGE = {
    type: 'timeout',
    message: expect.stringContaining('no longer a member of the cluster'),
  };
  const seen = (cluster: TestCluster, server: string): unknown => {
    const { role, voters } = cluster.servers.get(server)?.status().groups[0] ?? {};
    return [role, voters];
  };
  const follower = (cluster: TestCluster): string =>
    NAMES.find((name) => name !== cluster.leader()) ?? '';

  it.each(PROTOCOLS)(
    'a server that was removed from the cluster and then restarted can rejoin as a voter (protocol %s)',
    (protocol) => {
      const cluster = withProtocol(protocol, (runnable) => threeServers(runnable));
      cluster.run(3000);
      const out = follower(cluster);
      ask(cluster, out, { key: 'a', n: 1 });
      cluster.run(100);
      const others = NAMES.filter((name) => name !== out);
      const change = (type: Change['type']): void => {
        cluster.servers.get(cluster.leader() ?? '')?.change(0, { type, j: out }, () => {});
        cluster.run(1500);
      };
      change('RemoveServer');
      const asked = ask(cluster, out, { key: 'a', n: 1 });
      cluster.run(10);
      expect([seen(cluster, out), asked.result]).toEqual([['learner', others], MESSAGE]);
      cluster.crash(out);
      cluster.boot(out);
      cluster.run(1500);
      expect(seen(cluster, out)).toEqual(['learner', others]);
      change('AddLearner');
      change('AddServer');
      expect(seen(cluster, out)).toEqual(['follower', NAMES]);
      expect(total(cluster, out)).toBe(1);
    },
  );

  it.each(PROTOCOLS)(
    'a removed server that keeps running does not prevent a new server from joining (%s)',
    (protocol) => {
      const cluster = withProtocol(protocol, (runnable) =>
        threeServers(runnable, { servers: [...NAMES, 'n4'] }),
      );
      cluster.run(3000);
      const change = (type: Change['type'], j: string): string | undefined => {
        let refusal: string | undefined = 'nothing was said';
        cluster.servers.get(cluster.leader() ?? '')?.change(0, { type, j }, (why) => {
          refusal = why;
        });
        cluster.run(3000);
        return refusal;
      };
      const out = follower(cluster);
      ask(cluster, 'n1', { key: 'a', n: 1 });
      expect(change('RemoveServer', out)).toBeUndefined();
      // The removed server may still run for election, and a new server cannot know that it was
      // removed.
      cluster.run(10_000);
      expect([change('AddLearner', 'n4'), change('AddServer', 'n4')]).toEqual([
        undefined,
        undefined,
      ]);
      expect(total(cluster, 'n4')).toBe(1);
    },
  );

  it('a lagging server does not conclude that it was removed', () => {
    const cluster = threeServers(raft);
    cluster.run(3000);
    const behind = follower(cluster);
    cluster.cut.add(behind);
    for (let n = 0; n < 20; n++) {
      ask(cluster, cluster.leader() ?? '', { key: 'a', n: 1 });
      cluster.run(50);
    }
    cluster.run(1000);
    expect(seen(cluster, behind)).toEqual(['candidate', NAMES]);
    const asked = ask(cluster, behind, { key: 'a', n: 1 });
    cluster.cut.clear();
    const roles = new Set<unknown>();
    for (let n = 0; n < 300; n++) {
      cluster.run(5);
      roles.add(cluster.servers.get(behind)?.status().groups[0]?.role);
    }
    expect([roles, asked.result]).toEqual([
      new Set(['candidate', 'follower']),
      { type: 'done', response: 21 },
    ]);
  });

  it('a server does not consider itself removed while its removal is uncommitted', () => {
    const cluster = threeServers(raft);
    cluster.run(3000);
    const leader = cluster.leader() ?? '';
    const [out = '', other = ''] = NAMES.filter((name) => name !== leader);
    // Only the leader has the removal in its log. It hears only the server that it would remove, so
    // it steps down.
    cluster.cut.add(other);
    cluster.servers.get(leader)?.change(0, { type: 'RemoveServer', j: out, force: true }, () => {});
    cluster.run(5000);
    expect(seen(cluster, leader)).toEqual(['candidate', NAMES.filter((name) => name !== out)]);
    expect(seen(cluster, out)).toEqual(['candidate', NAMES]);
    cluster.cut.clear();
    cluster.run(3000);
    expect(total(cluster, other)).toBe(0);
  });
});
