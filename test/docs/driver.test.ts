/** Runs docs/examples/api/driver.ts with each protocol, under load, loss and crashes. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { items } from '../../src/core/index.ts';
import type { MultiPaxosState } from '../../src/multi-paxos/index.ts';
import type { PullRaftState } from '../../src/pull-raft/index.ts';
import type { RaftState } from '../../src/raft/index.ts';
import { randomOf } from '../../src/replica/random.ts';

const driver = readFileSync(new URL('../../docs/examples/api/driver.ts', import.meta.url), 'utf8');
const folder = mkdtempSync(join(tmpdir(), 'lockstep-driver-'));
afterAll(() => rmSync(folder, { recursive: true }));

const servers = ['a', 'b', 'c'];

const PROTOCOLS = {
  raft: {
    config: { servers, initVoters: servers },
    committed: (s: RaftState) => items(s.machine),
  },
  'pull-raft': {
    config: { servers, voters: servers },
    committed: (s: PullRaftState) =>
      s.log.slice(0, s.commitPoint.index).flatMap(({ value }) => value ?? []),
  },
  'multi-paxos': {
    config: { replicas: servers, voters: servers },
    committed: (s: MultiPaxosState) =>
      s.votes.slice(0, s.commit).flatMap(({ val }) => (val?.type === 'value' ? val.value : [])),
  },
};
type Name = keyof typeof PROTOCOLS;

interface Server {
  handle(event: object): boolean;
  state(): never;
  receive(from: string, data: unknown): void;
  stop(): void;
}

/** The driver, with the changes that its comment names for this protocol. */
async function driverFor(protocol: Name) {
  const source = fileURLToPath(new URL(`../../src/${protocol}/published.ts`, import.meta.url));
  const text = driver.replaceAll("'lockstep-consensus/raft'", JSON.stringify(source));
  const file = join(folder, `${protocol}.mts`);
  writeFileSync(
    file,
    protocol === 'pull-raft' ? text.replace(/\bprotocol(?=[.,])/g, 'runningProtocol') : text,
  );
  return (await import(file)).start;
}

async function clusterOf(protocol: Name, seed: number, changes: object = {}) {
  const start = await driverFor(protocol);
  const stream = randomOf(seed, 'driver');
  const random = () => stream.next();
  vi.spyOn(Math, 'random').mockImplementation(random);
  const { config, committed } = PROTOCOLS[protocol];
  const disks = new Map<string, string>();
  const running = new Map<string, Server>();
  const network = { loss: 0, sent: 0 };

  const boot = (name: string): void => {
    const host = {
      load: () => disks.get(name),
      save: (text: string) => disks.set(name, text),
      send(m: { to: string }) {
        network.sent += 1;
        const deliver = () => running.get(m.to)?.receive(name, JSON.parse(JSON.stringify(m)));
        if (random() >= network.loss) setTimeout(deliver, 5 + 10 * random());
      },
    };
    running.set(name, start({ ...config, ...changes }, name, host));
  };
  servers.forEach(boot);
  vi.advanceTimersByTime(3000);

  let writes = 0;
  return {
    network,
    boot,
    /** Offers the event to each server, and returns the one that takes it. */
    offer: (event: object) => servers.find((name) => running.get(name)?.handle(event)),
    logs: () => [...running.values()].map((server) => committed(server.state())),
    crash(name: string): void {
      running.get(name)?.stop();
      running.delete(name);
    },
    /** Offers a command every 5 ms, without waiting for commits. */
    write(count: number): void {
      for (let n = 0; n < count; n++) {
        const v = `v${writes++}`;
        [...running.values()].some((server) => server.handle({ type: 'ClientRequest', v }));
        vi.advanceTimersByTime(5);
      }
    },
  };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

describe.each(['raft', 'pull-raft', 'multi-paxos'] as const)('%s', (protocol) => {
  test.each([1, 2])(
    'keeps what was committed under loss and crashes, with seed %i',
    async (seed) => {
      const cluster = await clusterOf(protocol, seed);
      cluster.network.loss = 0.1;
      const seen = [];
      for (const name of servers) {
        cluster.write(40);
        seen.push(...cluster.logs());
        cluster.crash(name);
        vi.advanceTimersByTime(4000);
        cluster.write(40);
        seen.push(...cluster.logs());
        cluster.boot(name);
      }
      for (const name of servers) cluster.crash(name);
      servers.forEach(cluster.boot);
      vi.advanceTimersByTime(10_000);

      const [log = [], ...others] = cluster.logs();
      expect(others).toEqual([log, log]);
      expect(log.length).toBeGreaterThan(120);
      expect(new Set(log).size).toBe(log.length);
      for (const earlier of seen) expect(log.slice(0, earlier.length)).toEqual(earlier);
    },
  );
});

test('a Raft leader takes commands again after it has tried to hand over to a dead server', async () => {
  const cluster = await clusterOf('raft', 1);
  const leader = cluster.offer({ type: 'ClientRequest', v: 'before' });
  const j = servers.find((name) => name !== leader) ?? '';
  cluster.crash(j);
  expect(cluster.offer({ type: 'TransferLeadership', j })).toBe(leader);
  vi.advanceTimersByTime(499);
  expect(cluster.offer({ type: 'ClientRequest', v: 'during' })).toBeUndefined();
  vi.advanceTimersByTime(502);
  expect(cluster.offer({ type: 'ClientRequest', v: 'after' })).toBe(leader);
});

test.each([
  ['raft', {}, 0],
  ['raft', {}, 0.1],
  ['raft', { pipelining: false }, 0],
  ['raft', { pipelining: false }, 0.1],
  ['pull-raft', {}, 0],
  ['pull-raft', {}, 0.1],
  ['multi-paxos', {}, 0],
  ['multi-paxos', {}, 0.1],
] as const)(
  '%s with %j and a loss of %d needs few messages for each write, however long the load lasts',
  async (protocol, changes, loss) => {
    const cluster = await clusterOf(protocol, 1, changes);
    cluster.network.loss = loss;
    cluster.write(300);
    cluster.network.sent = 0;
    cluster.write(100);
    expect(cluster.network.sent / 100).toBeLessThan(15);
    vi.advanceTimersByTime(3000);
    for (const log of cluster.logs()) expect(log.length).toBeGreaterThan(360);
  },
);
