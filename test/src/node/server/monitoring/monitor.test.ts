import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { GroupStatus } from '../../../../../src/node/server/contract/server.ts';
import { eventLog, type ServerEvent } from '../../../../../src/node/server/monitoring/events.ts';
import { LagMeter } from '../../../../../src/node/server/monitoring/lag.ts';
import { Monitor } from '../../../../../src/node/server/monitoring/monitor.ts';
import { PROTOCOLS, type ProtocolName } from '../../../../../src/replica/protocols/index.ts';
import { ask, NAMES } from '../../cluster.ts';
import { Operated } from '../operated.ts';

const GIB = 2 ** 30;
let diskFree = 0;

beforeEach(() => {
  diskFree = 50 * GIB;
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance', 'Date'], now: 0 });
});
afterEach(() => {
  vi.useRealTimers();
});

/** A cluster with one group, and a monitor on each server. */
class Monitored extends Operated {
  readonly monitors: Map<string, Monitor> = new Map();
  /** Overrides parts of the status of every server. */
  extra: Partial<GroupStatus> = {};
  private readonly logs: Map<string, ServerEvent[]> = new Map();

  constructor(protocol: ProtocolName) {
    super(protocol, { boundaries: [] });
    for (const name of NAMES) this.watch(name);
  }

  watch(name: string): void {
    const server = this.server(name);
    const log = [] as ServerEvent[];
    const monitor = new Monitor({
      status: () => ({
        ...server.status(),
        groups: server.status().groups.map((group) => ({ ...group, ...this.extra })),
      }),
      control: server.control,
      measureSpace: async () => ({ folder: GIB, log: 0, diskFree, diskTotal: 100 * GIB }),
      whyUnreachable: (peer) => (this.cluster.cut.has(peer) ? 'cut' : undefined),
      emit: (event) => void log.push(event),
    });
    this.logs.set(name, log);
    this.monitors.set(name, monitor);
  }

  /** Lets time pass, and returns the server's new events whose names match. */
  async log(name: string, kinds: RegExp, milliseconds = 600): Promise<readonly ServerEvent[]> {
    for (let passed = 0; passed < milliseconds; passed += 100) {
      this.cluster.run(100);
      await new Promise(setImmediate);
      vi.advanceTimersByTime(100);
    }
    return (this.logs.get(name)?.splice(0) ?? []).filter(({ event }) => kinds.test(event));
  }
}

describe.each(PROTOCOLS)('the log of servers with %s', (protocol) => {
  it('after a leadership transfer, every server logs one event that names the new leader and the cause "handover"', async () => {
    const m = new Monitored(protocol);
    const old = m.leader;
    const [next = '', third = ''] = m.followers;
    for (const name of NAMES)
      expect(await m.log(name, /leader/)).toMatchObject([{ leader: old, cause: 'timeout' }]);
    m.server(old).change(0, { type: 'TransferLeadership', j: next }, () => {});
    const lines = await m.log(next, /leader/);
    expect(lines).toMatchObject([
      {
        event: 'leader',
        leader: next,
        cause: 'handover',
        reason: `${old} transferred leadership to ${next}`,
      },
    ]);
    expect(await m.log(third, /leader/, 0)).toEqual(lines);
    expect(await m.log(old, /leader/, 0)).toMatchObject([{ leader: next, cause: 'handover' }]);
  });

  it('after a partition, the old leader logs a lost quorum and a follower logs an election timeout', async () => {
    const m = new Monitored(protocol);
    const old = m.leader;
    const [other = ''] = m.followers;
    for (const name of NAMES) await m.log(name, /./, 200);
    m.cluster.cut.add(old);
    expect(await m.log(old, /leader/, 3000)).toMatchObject([
      { event: 'no-leader', cause: 'lost-quorum' },
    ]);
    const lines = await m.log(other, /^leader|peer/, 0);
    expect(lines).toMatchObject([
      { event: 'peer-down', peer: old },
      { leader: m.leader, cause: 'timeout' },
    ]);
  });

  it('the event log names a member that was removed', async () => {
    const m = new Monitored(protocol);
    const [j = '', other] = m.followers;
    m.server(m.leader).change(0, { type: 'RemoveServer', j }, () => {});
    expect((await m.log(other ?? '', /members/))[0]?.reason).toContain(`${j} is removed`);
  });
});

it('the leader logs when a member falls behind and when it catches up', async () => {
  const m = new Monitored('raft');
  const leader = m.leader;
  const [member = ''] = m.followers;
  m.cluster.cut.add(member);
  expect(await m.log(leader, /behind/, 11_000)).toEqual([]);
  ask(m.cluster, leader, { key: 'a', n: 1 });
  expect(await m.log(leader, /behind/, 11_000)).toMatchObject([{ member, entries: 2 }]);
  m.cluster.cut.clear();
  expect(await m.log(leader, /caught-up/, 1000)).toMatchObject([{ member, entries: 0 }]);
});

it('a server logs a single "limit-near" event while its use of a resource hovers around 80% of the limit', async () => {
  const m = new Monitored('raft');
  const names = async (milliseconds?: number): Promise<string> =>
    (await m.log(m.leader, /^(limit|disk|snapshot|rollback)/, milliseconds))
      .flatMap((e) => (/_bytes/.test(`${e.limit}`) ? [] : [e.event]))
      .join(' ');
  let limit = { name: 'things', used: 79, max: 100, refusals: 0 };
  m.monitors.get(m.leader)?.watch(() => [limit]);
  for (const [used, refusals, line] of [
    [79, 0, ''],
    [80, 0, 'limit-near'],
    [75, 0, ''],
    [81, 0, ''],
    [10, 1, 'limit-reached'],
  ] as const) {
    limit = { ...limit, used, refusals };
    expect(await names()).toBe(line);
  }
  expect(await names(10_000)).toBe('limit-cleared');

  m.cluster.latency = 700;
  ask(m.cluster, m.leader, { key: 'a', n: 1 });
  m.cluster.run(5);
  m.cluster.latency = 1;
  expect(await names(1000)).toBe('disk-slow');
  diskFree = 9 * GIB;
  expect(await names(10_000)).toBe('disk-nearly-full disk-recovered');
  diskFree = 20 * GIB;
  expect(await names(5200)).toBe('disk-recovered');

  const receiving = { from: 'n2', bytes: 1, total: 2 };
  m.extra = { snapshot: { index: 0, bytes: 0, isChunked: true, isLoading: false, receiving } };
  expect(await names()).toBe('snapshot-receiving');
});

it.each(['is over at once', 'waits'])(
  'a server that is restored from an outdated backup logs a "rollback" event, whether or not it can reach all its peers (case %#)',
  async (how) => {
    const m = new Monitored('raft');
    const { cluster, leader, followers } = m;
    const [name = '', other = ''] = followers;
    const copy = new Map(cluster.disks.get(name));
    const events = async (): Promise<readonly string[]> =>
      (await m.log(name, /rollback/)).map(({ event }) => event);
    const restart = (): void => {
      m.monitors.get(name)?.close();
      cluster.crash(name);
      cluster.boot(name);
      m.watch(name);
    };
    ask(cluster, leader, { key: 'a', n: 1 });
    restart();
    expect(await events()).toEqual([]);
    cluster.disks.set(name, copy);
    if (how === 'waits') cluster.cut.add(other);
    restart();
    const first = await events();
    cluster.cut.clear();
    expect(first).toEqual(how === 'waits' ? ['rollback'] : ['rollback', 'rollback-recovered']);
    expect((await events()).at(-1)).toBe(how === 'waits' ? 'rollback-recovered' : undefined);
  },
);

it('the lag in seconds that is reported for a member does not grow while the member stays exactly 100 entries behind', () => {
  const meter = new LagMeter();
  const lags = Array.from(
    { length: 1000 },
    (_, n) => meter.measure(n, new Map([['n2', Math.max(0, n - 100)]]), 200 * n)[0],
  );
  for (const lag of lags.slice(100)) expect(lag).toMatchObject({ entries: 100, seconds: 19.8 });
});

it('a logged event takes exactly one line, whatever characters its fields contain', () => {
  const text = 'a"b\\\n{"event":"leader"}\r\u2028\u0085\u001b[2J';
  const lines: string[] = [];
  eventLog(text, (line) => lines.push(line))({
    level: 'warn',
    event: 'peer-down',
    peer: text,
    reason: text,
  });
  expect(lines).toEqual([expect.stringMatching(/^[ -~]+$/)]);
  const time = '1970-01-01T00:00:00.000Z';
  expect(JSON.parse(lines.join(''))).toEqual({
    time,
    level: 'warn',
    server: text,
    event: 'peer-down',
    peer: text,
    reason: text,
  });
});

it.each(PROTOCOLS)(
  'with %s, a leader whose date is wrong keeps it out of the log, and every server reports it',
  async (protocol) => {
    const m = new Monitored(protocol);
    const member = m.leader;
    const logTime = () => {
      const asked = ask(m.cluster, member, { key: 'a', n: 1 });
      m.cluster.run(100);
      expect(asked.result?.type).toBe('done');
      return m.server(member).firstGroup.machine.time();
    };
    for (const secondsAhead of [31_536_000, -600]) {
      const before = logTime();
      m.cluster.ahead.set(member, 1000 * secondsAhead);
      expect(logTime() - before).toBeLessThan(1000);
      const wrong = [
        { event: 'clock-wrong', member, secondsAhead: expect.closeTo(secondsAhead, 1) },
      ];
      expect(await m.log(member, /clock/, 10_000)).toMatchObject(wrong);
      expect(logTime() - before).toBeGreaterThanOrEqual(10_000);
      for (const name of m.followers) {
        expect(await m.log(name, /clock/, 0)).toMatchObject(wrong);
        const off = m.monitors
          .get(name)
          ?.overview()
          .clocks.filter((one) => one.secondsAhead !== 0);
        expect(off).toMatchObject([{ server: member }]);
      }
      m.cluster.ahead.clear();
      for (const name of NAMES)
        expect(await m.log(name, /clock/)).toMatchObject([{ event: 'clock-right', member }]);
    }
  },
);

it('a server logs once that the clocks give no date, and once that they do again', async () => {
  const m = new Monitored('raft');
  const reason = 'the clock of n2 is behind';
  expect(await m.log(m.leader, /^time-/)).toEqual([]);
  const dispute = vi.spyOn(m.server(m.leader).firstGroup.clock, 'whyDisputed', 'get');
  dispute.mockReturnValue(reason);
  expect(await m.log(m.leader, /^time-/)).toMatchObject([{ event: 'time-unknown', reason }]);
  dispute.mockRestore();
  expect(await m.log(m.leader, /^time-/)).toMatchObject([{ event: 'time-known' }]);
});
