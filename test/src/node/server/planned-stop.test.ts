import { describe, expect, it } from 'vitest';
import { STOPPING } from '../../../../src/node/server/requests/gateway.ts';
import { PROTOCOLS } from '../../../../src/replica/protocols/index.ts';
import { ask, NAMES } from '../cluster.ts';
import { KEYS, Operated } from './operated.ts';

describe.each(PROTOCOLS)('a planned stop with %s', (protocol) => {
  it('during a rolling restart under load, every command is executed or refused within 300 simulated milliseconds', async () => {
    const operated = new Operated(protocol);
    const { cluster, answers } = operated;
    for (const from of NAMES)
      for (const to of NAMES) cluster.delays.set(`${from} ${to}`, from < to ? 4 : 9);
    operated.load();
    for (const name of [operated.leader, ...operated.followers]) {
      cluster.run(130);
      await operated.stop(name);
      expect([cluster.leader(0), cluster.leader(1)]).not.toContain(undefined);
      cluster.run(400);
      cluster.boot(name);
      cluster.run(400);
      operated.load([name]);
    }
    operated.isLoaded = false;
    cluster.run(2000);
    const failures = answers
      .filter(({ result }) => result.type !== 'done')
      .map(({ result }) => result);
    expect(failures).toEqual(Array(6).fill({ type: 'timeout', message: STOPPING }));
    // In simulated milliseconds. The gateway retries after 500, and an election begins after 1000.
    expect(answers.filter(({ took }) => took >= 300)).toEqual([]);
    const totals = KEYS.map((key) => ask(cluster, 'n1', { key, n: 0 }));
    cluster.run(500);
    const done = KEYS.map(
      (key) => answers.filter((one) => one.key === key && one.result.type === 'done').length,
    );
    expect(totals.map(({ result }) => result)).toEqual(
      done.map((response) => ({ type: 'done', response })),
    );
    expect(operated.events.map(({ event }) => event)).toEqual(['stopping', 'stopping', 'stopping']);
  });

  it('a leader that is shutting down transfers leadership even under continuous writes', async () => {
    const operated = new Operated(protocol, { boundaries: [] });
    const { cluster, leader, followers } = operated;
    const busy = operated.server(followers[0] ?? '');
    const write = (): void => {
      busy.submit({ key: 'a', n: 1 }, () => {});
      busy.control.clock.after(2, write);
    };
    write();
    cluster.run(50);
    expect(await operated.stop(leader)).toBeLessThan(600);
    expect(followers).toContain(cluster.leader());
  });

  it.each([0, 1])(
    'a leader that shuts down transfers leadership to a healthy follower, not to one that is lagging or stopping (case %i)',
    async (n) => {
      for (const trouble of ['behind', 'stopping']) {
        const operated = new Operated(protocol, { boundaries: [] });
        const { cluster, leader, followers } = operated;
        const [troubled = '', healthy] = n === 0 ? followers : followers.toReversed();
        if (trouble === 'stopping') operated.server(troubled).control.isStopping = true;
        else cluster.cut.add(troubled);
        for (let k = 0; k < 20; k++) {
          ask(cluster, leader, { key: 'a', n: 1 });
          cluster.run(10);
        }
        cluster.run(200);
        cluster.delays.set(`${leader} ${troubled}`, trouble === 'behind' ? 80 : 1);
        cluster.cut.clear();
        await operated.stop(leader);
        expect(cluster.leader()).toBe(healthy);
      }
    },
  );

  it('a leader that is cut off from all followers still completes a graceful shutdown', async () => {
    const operated = new Operated(protocol);
    const { cluster, leader, followers } = operated;
    ask(cluster, leader, { key: 'a', n: 1 });
    cluster.run(100);
    for (const name of followers) cluster.cut.add(name);
    const asked = [
      ask(cluster, leader, { key: 'a', n: 1 }),
      ask(cluster, leader, { key: 'a', n: 0 }),
    ];
    cluster.run(2500);
    asked.push(ask(cluster, leader, { key: 'a', n: 1 }));
    expect(await operated.stop(leader)).toBeLessThan(6500);
    expect(asked.map(({ result }) => result?.type)).toEqual(['unknown', 'timeout', 'timeout']);
    expect(operated.events.map(({ event }) => event)).toContain('stop-unfinished');
  });
});
