import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { Ports } from '../../../../conformance/clusters/local/nodes.ts';
import { boundariesFor, checkOptions } from '../../../../src/node/server/contract/options.ts';
import { startEmbedded } from '../../../../src/node/server/start.ts';
import { checkHost } from '../../../../src/node/store/access/port.ts';
import type { KvOp, KvResponse } from '../../../../src/node/store/kv/operations.ts';
import {
  type NodeOptions,
  type RunningNode,
  startNode,
} from '../../../../src/node/store/start-node.ts';
import { type Counters, counters } from '../cluster.ts';
import { useLoopClock } from '../loop-clock.ts';

const NAMES = ['n1', 'n2', 'n3'] as const;
type Name = (typeof NAMES)[number];

let scratch = '';
let peers: Readonly<Record<string, string>> = {};
const running = new Map<Name, RunningNode>();

beforeAll(async () => {
  scratch = mkdtempSync(join(tmpdir(), 'lockstep-start-'));
  const ports = await new Ports().any(3);
  peers = Object.fromEntries(NAMES.map((name, n) => [name, `127.0.0.1:${ports[n]}`]));
});
afterEach(async () => {
  await Promise.all([...running.values()].map((node) => node.stop()));
  running.clear();
});
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

const optionsFor = (
  self: string,
  cluster: string,
  more: Partial<NodeOptions> = {},
): NodeOptions => ({
  self,
  peers,
  data: join(scratch, cluster, self),
  bootstrap: true,
  respPort: 0,
  httpPort: 0,
  tuning: { heartbeat: 50, election: 500 },
  ...more,
});

async function start(
  name: Name,
  cluster: string,
  more: Partial<NodeOptions> = {},
): Promise<RunningNode> {
  const node = await startNode(optionsFor(name, cluster, more));
  running.set(name, node);
  return node;
}

async function stop(name: Name): Promise<void> {
  await running.get(name)?.stop();
  running.delete(name);
}

const startAll = (
  cluster: string,
  more: Partial<NodeOptions> = {},
): Promise<readonly RunningNode[]> => Promise.all(NAMES.map((name) => start(name, cluster, more)));

async function submit(node: RunningNode | undefined, op: KvOp): Promise<KvResponse> {
  const result = await new Promise<Parameters<Parameters<RunningNode['server']['submit']>[1]>[0]>(
    (done) => node?.server.submit(op, done),
  );
  if (result.type !== 'done') throw new Error(result.message);
  return result.response;
}

const leader = (): Name | undefined =>
  NAMES.find((name) => running.get(name)?.server.status().groups[0]?.role === 'leader');

async function newLeader(): Promise<Name> {
  for (;;) {
    const name = leader();
    if (name !== undefined) return name;
    await sleep(5);
  }
}

describe('a cluster of servers', () => {
  useLoopClock();

  it('a member whose data directory was deleted cannot rejoin its cluster until the directory is put back', async () => {
    const cluster = 'one';
    // A small snapshotSize forces snapshots.
    await startAll(cluster, {
      groups: 2,
      protocol: 'raft',
      tuning: { heartbeat: 50, election: 500, snapshotSize: 1000 },
    });
    for (let n = 0; n < 20; n++)
      await submit(running.get('n1'), { type: 'set', key: `b${n}`, value: 'x'.repeat(200) });
    expect(await submit(running.get('n1'), { type: 'set', key: 'a', value: 'é\0' })).toEqual({
      type: 'done',
      changed: true,
    });
    expect(await submit(running.get('n2'), { type: 'set', key: 'z', value: '2' })).toEqual({
      type: 'done',
      changed: true,
    });
    expect(running.get('n1')?.server.status().groups).toHaveLength(2);
    // A follower applies a command a moment after the leader has answered.
    await expect.poll(() => running.get('n1')?.server.status().groups[1]?.first).toBeGreaterThan(1);
    // All members announce their log formats, so the releases that read only format 1 are kept out.
    await expect
      .poll(
        () => JSON.parse(readFileSync(join(scratch, cluster, 'n1', 'server.json'), 'utf8')).format,
      )
      .toBe(2);
    for (const name of NAMES) await stop(name);

    // The agreed settings are read from the data directory.
    await startAll(cluster);
    expect(await submit(running.get('n3'), { type: 'get', key: 'a' })).toEqual({
      type: 'value',
      value: 'é\0',
    });
    expect(await submit(running.get('n3'), { type: 'get', key: 'z' })).toEqual({
      type: 'value',
      value: '2',
    });
    expect(await submit(running.get('n3'), { type: 'get', key: 'b7' })).toEqual({
      type: 'value',
      value: 'x'.repeat(200),
    });

    await stop('n3');
    const folder = join(scratch, cluster, 'n3');
    cpSync(folder, `${folder}-kept`, { recursive: true });
    rmSync(folder, { recursive: true });
    await expect(start('n3', cluster, { groups: 2 })).rejects.toThrow(
      /^n[12] refuses: n3 has taken part before, and has lost what it knew/,
    );
    // The others refuse the server even if it claims to be new.
    const said: string[] = [];
    await start('n3', cluster, {
      groups: 2,
      isNew: true,
      log: (line) => line.includes('connection-problem') && said.push(line),
    });
    for (const name of ['n1', 'n2'])
      await expect.poll(() => said.join()).toContain(`${name}: n3 has taken part before`);
    await stop('n3');
    rmSync(folder, { recursive: true });
    cpSync(`${folder}-kept`, folder, { recursive: true });
    await start('n3', cluster);
    expect(await submit(running.get('n3'), { type: 'get', key: 'a' })).toEqual({
      type: 'value',
      value: 'é\0',
    });
  });

  it('stopping the leader transfers leadership to another server', async () => {
    const lines: string[] = [];
    const log = (line: string): void => void lines.push(line);
    await startAll('two', { isNew: true, log });
    // On a busy host, an election timeout may replace the leader first, so the stop is repeated.
    const causesOfChange = async (): Promise<readonly string[]> => {
      const first = await newLeader();
      await submit(running.get(first), { type: 'set', key: 'a', value: '1' });
      await stop(first);
      await newLeader();
      await start(first, 'two', { log });
      return lines
        .map((line) => JSON.parse(line))
        .flatMap(({ leader: next, cause }) => (next === undefined ? [] : [cause]));
    };
    await expect.poll(causesOfChange).toContain('handover');
  });
});

describe('starting a server', () => {
  it('a restarting server finishes startup without waiting to load a newer snapshot that the leader sends', async () => {
    let loads = 0;
    let isSlow = () => false;
    const loader = () => {
      const pieces: unknown[] = [];
      const add = (piece: unknown): boolean => {
        if (piece !== null) pieces.push(piece);
        else if (isSlow()) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
        return true;
      };
      const finish = () => {
        loads += 1;
        return counters.load(pieces);
      };
      return { add, finish };
    };
    const app = {
      ...counters,
      loader,
      save: (value: Counters) => [...counters.save(value), ...Array(1000).fill(null)],
    };
    const tuning = { heartbeat: 50, election: 2000, snapshotSize: 40_000 };
    const begin = (self: string) =>
      startEmbedded(
        { self, peers, data: join(scratch, 'newer', self), bootstrap: true, tuning },
        app,
      );
    const servers = await Promise.all(NAMES.map(begin));
    const statusOf = (n: number) => servers[n]?.server.status().groups[0];
    const write = async (count: number): Promise<void> => {
      for (let n = 0; n < count; n++)
        await new Promise((done) =>
          servers[0]?.server.submit({ key: `${n % 5}`.padEnd(2000), n: 1 }, done),
        );
    };
    try {
      while (statusOf(2)?.snapshot?.isChunked !== true) await write(30);
      await servers[2]?.stop();
      await write(100);
      const commit = statusOf(0)?.commit ?? 0;
      const hasCaughtUp = (name: string): boolean =>
        (servers[0]?.server.control.reports.of(name)?.groups[0]?.commit ?? 0) >= commit;
      loads = 0;
      // The first load lasts until the leader's snapshot has arrived, and the second until the
      // start has ended.
      isSlow = () => loads > 0 || !hasCaughtUp('n3');
      servers[2] = await begin('n3');
      isSlow = () => false;
      expect(loads).toBe(1);
      await expect
        .poll(() => statusOf(2)?.applied)
        .toBeGreaterThanOrEqual(statusOf(0)?.applied ?? 0);
      expect(loads).toBeGreaterThan(1);
    } finally {
      await Promise.all(servers.map((server) => server.stop()));
    }
  });

  it('aborting a new server while it waits for its peers releases its data directory and port', async () => {
    const stopping = new AbortController();
    const said: string[] = [];
    const starting = startNode(
      optionsFor('n1', 'alone', { signal: stopping.signal, log: (message) => said.push(message) }),
    );
    setTimeout(() => stopping.abort(), 200);
    await expect(starting).rejects.toThrow('stopped before it took part');
    // The aborted start has released its data directory and port.
    const again = await start('n1', 'alone', { isNew: true });
    expect(again.server.status().groups[0]?.role).toBe('follower');
  });

  it('starting a server fails if the AbortSignal in its options is already aborted', async () => {
    await expect(
      startNode(optionsFor('n1', 'early', { signal: AbortSignal.abort() })),
    ).rejects.toThrow('stopped before it took part');
  });

  it('a server refuses a data directory that is in use, damaged, or made for another server or other settings', async () => {
    const node = await start('n1', 'mine', { isNew: true });
    const folder = join(scratch, 'mine', 'n1');
    await expect(startNode(optionsFor('n1', 'mine'))).rejects.toThrow(
      `${folder} is in use by another server`,
    );
    await node.stop();
    running.clear();

    const other = (more: Partial<NodeOptions>, self = 'n1'): Promise<RunningNode> =>
      startNode(optionsFor(self, 'mine', { data: folder, ...more }));
    await expect(other({}, 'n2')).rejects.toThrow(`${folder} belongs to n1, not to n2`);
    await expect(other({ protocol: 'multi-paxos' })).rejects.toThrow(
      'belongs to a cluster with protocol raft, which cannot change to multi-paxos',
    );
    await expect(other({ groups: 3 })).rejects.toThrow('with boundaries []');
    await expect(other({ members: ['n1'] })).rejects.toThrow(
      'with members n1,n2,n3, which cannot change to n1',
    );
    await expect(other({ data: scratch })).rejects.toThrow(/has files but no server\.json/);

    const path = join(folder, 'server.json');
    const text = readFileSync(path, 'utf8');
    writeFileSync(path, text.replace(/"format": \d/, '"format": 3'));
    await expect(other({})).rejects.toThrow('was written by a newer version of lockstep');
    writeFileSync(path, text.slice(0, 100));
    await expect(other({})).rejects.toThrow(`${path} cannot be read`);
    writeFileSync(path, text.replace('"joined": true', '"joined": "yes"'));
    await expect(other({})).rejects.toThrow('is damaged, or is not a lockstep file');
    // Flips one bit in the store's id, which leaves the JSON valid.
    writeFileSync(
      path,
      text.replace(/"store": ".*"/, (store) =>
        store.replace(/\d/, (digit) => `${Number(digit) ^ 1}`),
      ),
    );
    await expect(other({})).rejects.toThrow('is damaged, or is not a lockstep file');
    writeFileSync(path, text);
    rmSync(join(folder, 'log-1'));
    await expect(other({})).rejects.toThrow('damaged: log-1 is missing');
  });

  it.each<readonly [string, Partial<NodeOptions>, string]>([
    [
      'a name that is not among the servers',
      { self: 'n9' },
      'n9 is not among the servers: n1, n2, n3',
    ],
    ['an address without a port', { peers: { n1: 'localhost' } }, 'not HOST:PORT: "localhost"'],
    [
      'a member that is not among the servers',
      { members: ['n7'] },
      'the member n7 is not among the servers',
    ],
    ['boundaries that descend', { boundaries: ['b', 'a'] }, 'the boundaries of groups must ascend'],
    ['too many groups', { groups: 1001 }, 'a server has at most 1000 groups'],
    ['a short key', { key: 'secret' }, 'a key needs 16 characters or more'],
    [
      'a public address and no authentication',
      { listen: '0.0.0.0:1' },
      'servers would connect on 0.0.0.0 without authentication',
    ],
  ])(
    'invalid server options are rejected with an error that names the problem (for example, %s)',
    (_, more, why) => {
      expect(() =>
        checkOptions(
          optionsFor('n1', 'x', {
            peers: { n1: 'localhost:1', n2: '[::1]:2', n3: '127.0.0.3:3' },
            ...more,
          }),
        ),
      ).toThrow(why);
    },
  );

  it('a server may listen on a public address if it has a shared key or the option `insecure`', () => {
    const open = { listen: '0.0.0.0:1' };
    expect(() =>
      checkOptions(optionsFor('n1', 'x', { ...open, key: 'x'.repeat(16) })),
    ).not.toThrow();
    expect(() => checkOptions(optionsFor('n1', 'x', { ...open, insecure: true }))).not.toThrow();
    expect(() => checkHost('0.0.0.0', true)).not.toThrow();
    expect(() => checkHost('10.0.0.1', false)).toThrow(
      'clients would be served on 10.0.0.1, without authentication',
    );
  });

  // No machine has this address (RFC 5737), so a server that passes all checks fails to listen.
  const REMOTE = '192.0.2.1';
  const NOT_HERE = { code: 'EADDRNOTAVAIL' };
  const remote = { listen: `${REMOTE}:7001`, isNew: true };

  it('allowing remote clients does not admit servers without a key', async () => {
    const options = { ...remote, host: REMOTE, insecure: true, cluster: 'shop' };
    await expect(start('n1', 'clients', options)).rejects.toThrow(
      /servers would connect on .* without authentication.*--insecure-peers/,
    );
    for (const more of [{ key: 'x'.repeat(16) }, { insecurePeers: true }])
      await expect(start('n1', 'clients', { ...options, ...more })).rejects.toMatchObject(NOT_HERE);
  });

  it('admitting servers without a key does not allow remote clients', async () => {
    await expect(start('n1', 'peers', { host: REMOTE, insecurePeers: true })).rejects.toThrow(
      'clients would be served on',
    );
  });

  it('an empty server that any machine may reach needs a cluster name or a key', async () => {
    const open = { ...remote, insecurePeers: true };
    await expect(start('n1', 'unnamed', open)).rejects.toThrow(
      /would join any cluster.*pass the name lockstep$/,
    );
    expect(existsSync(join(scratch, 'unnamed'))).toBe(false);
    for (const more of [{ key: 'x'.repeat(16) }, { cluster: 'lockstep' }])
      await expect(start('n1', 'unnamed', { ...open, ...more })).rejects.toMatchObject(NOT_HERE);

    await (await start('n1', 'unnamed', { isNew: true })).stop();
    await expect(start('n1', 'unnamed', open)).rejects.toMatchObject(NOT_HERE);
  });
});

it('the default keys that divide the key space among replication groups are distinct and sorted', () => {
  expect(boundariesFor(1)).toEqual([]);
  expect(boundariesFor(3).map((key) => key[0])).toEqual(['I', 'b']);
  const many = boundariesFor(1000);
  expect(many).toEqual([...new Set(many)].sort());
});
