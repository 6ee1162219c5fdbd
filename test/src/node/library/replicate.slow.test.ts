/** Members with real data directories and connections. */
import { randomBytes } from 'node:crypto';
import fs, { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Ports } from '../../../../conformance/clusters/local/nodes.ts';
import {
  type Member,
  PROTOCOLS,
  type ReplicateOptions,
  replicate,
} from '../../../../src/node/library/index.ts';
import { Connection } from '../../../../src/node/server/tcp/connection.ts';
import { useLoopClock } from '../loop-clock.ts';

type Options = ReplicateOptions<string[], string, number>;

let scratch = '';
let at: Record<string, string> = {};
let running: Member<string[], string, number>[] = [];

useLoopClock();
beforeEach(async () => {
  scratch = mkdtempSync(join(tmpdir(), 'lockstep-library-'));
  const ports = await new Ports().any(6);
  at = Object.fromEntries([...'abcdef'].map((name, n) => [name, `127.0.0.1:${ports[n]}`]));
});
afterEach(async () => {
  await Promise.all(running.map((member) => member.stop()));
  running = [];
  rmSync(scratch, { recursive: true, force: true });
});

const first = (names: string) =>
  Object.fromEntries([...names].map((name) => [name, at[name] ?? '']));

async function start(
  name: string,
  more: Partial<Options> = {},
): Promise<Member<string[], string, number>> {
  const member = await replicate({
    name,
    members: first('abc'),
    address: at[name],
    data: join(scratch, name),
    bootstrap: true,
    heartbeat: 30,
    election: 300,
    timeout: 30_000,
    log: () => {},
    initial: [],
    apply: (list, item) => ({ state: [...list, item], result: list.length }),
    ...more,
  });
  running.push(member);
  return member;
}

it.each(PROTOCOLS)(
  'members of a %s cluster learn and store the addresses of new members, even after being down',
  async (protocol) => {
    const [a, b, c] = await Promise.all([
      start('a', { protocol }),
      start('b', { protocol }),
      start('c', { protocol }),
    ]);
    expect(await c.submit('x')).toBe(0);
    await c.stop();
    const [d, e] = await Promise.all([start('d', { protocol }), start('e', { protocol })]);
    await a.addMember('d', at.d ?? '');
    await d.addMember('e', at.e ?? '');
    for (const old of [a, b]) {
      await e.removeMember(old.name);
      await old.stop();
    }
    await e.stop();
    // Now d needs c, which knows only a and b.
    expect(await (await start('c')).submit('y')).toBe(1);
    await Promise.all(running.map((member) => member.stop()));
    const again = await Promise.all([start('c'), start('e', { members: first('e') })]);
    expect(await Promise.all(again.map((member) => member.read()))).toEqual([
      ['x', 'y'],
      ['x', 'y'],
    ]);
  },
);

it('a member that was added with a wrong address can have it corrected as long as it is still a learner', async () => {
  const members = first('a');
  const [a, d] = await Promise.all([start('a', { members }), start('d', { members })]);
  await a.submit('x');
  await expect(a.addMember('d', 'nowhere')).rejects.toThrow('not HOST:PORT');
  await a.addMember('d', at.f ?? '', { learner: true });
  await a.addMember('d', at.d ?? '');
  expect(await d.read()).toEqual(['x']);
  await expect(a.addMember('d', at.f ?? '')).rejects.toThrow(`d is a member already, at ${at.d}`);
});

it.each(PROTOCOLS)(
  'in a two-member %s cluster, writes resume after a member restarts at a new address and changeAddress() announces it',
  async (protocol) => {
    const options = { protocol, members: first('ab') };
    const [a, b] = await Promise.all([start('a', options), start('b', options)]);
    await expect(a.changeAddress('z', at.e ?? '')).rejects.toThrow('z is not a member');
    await expect(a.changeAddress('b', 'nowhere')).rejects.toThrow('not HOST:PORT');
    await b.stop();
    const moved = await start('b', { ...options, address: at.e });
    await expect(a.changeAddress('b', at.f ?? '', { timeout: 100 })).rejects.toMatchObject({
      name: 'TimeoutError',
      mayHaveApplied: true,
    });
    await a.changeAddress('b', at.e ?? '');
    await a.stop();
    const again = await start('a', { ...options, address: at.c });
    await again.changeAddress('a', at.c ?? '');
    expect(await moved.submit('x')).toBe(0);
    await Promise.all([again.stop(), moved.stop()]);
    const members = { ...first('a'), b: at.d ?? '' };
    const [last] = await Promise.all([
      start('a', { members, address: at.c }),
      start('b', { members, address: at.d }),
    ]);
    expect([await last.read(), last.clusterId]).toEqual([['x'], moved.clusterId ?? 'an id']);
  },
);

it.each(PROTOCOLS)(
  'an initial member of a %s cluster can be removed, and added again at another address',
  async (protocol) => {
    const options = { protocol, members: first('ab') };
    const [a, b] = await Promise.all([start('a', options), start('b', options)]);
    await a.removeMember('b');
    await b.stop();
    await a.submit('x');
    const moved = await start('b', { ...options, address: at.e });
    await a.addMember('b', at.e ?? '');
    expect(await moved.read()).toEqual(['x']);
  },
);

it('a member that is stopped while a disk write hangs keeps its data directory locked until that write ends', async () => {
  const members = first('a');
  const a = await start('a', { members });
  // A fast disk must not make the member switch to blocking writes.
  for (let n = 0; n < 30; n++) await a.submit('x');
  const { write } = fs;
  const held: (() => void)[] = [];
  const stall = vi
    .spyOn(fs, 'write')
    .mockImplementation((...args) => held.push(() => write(...args)));
  syncBuiltinESMExports();
  try {
    await expect(a.submit('y', { timeout: 1000 })).rejects.toThrow(
      'the disk of a has not finished a write',
    );
    expect(a.status).toMatchObject({ role: 'follower', leader: undefined });
    await a.stop();
    await expect(start('a', { members })).rejects.toThrow('in use by another server');
  } finally {
    stall.mockRestore();
    syncBuiltinESMExports();
    for (const finish of held) finish();
  }
  await expect
    .poll(async () => (await (await start('a', { members })).read()).length)
    .toBeGreaterThanOrEqual(30);
});

it('a member whose data directory is deleted reports a failed disk instead of acknowledging a command', async () => {
  const events: string[] = [];
  const log = (line: string): void => void events.push(JSON.parse(line).event);
  const a = await start('a', { members: first('a'), log });
  const failed = new Promise<Error>((resolve) => a.on('error', resolve));
  await a.submit('x');
  await expect.poll(() => readdirSync(join(scratch, 'a'))).toContain('log-2');
  rmSync(join(scratch, 'a'), { recursive: true });
  await expect(a.submit('y')).rejects.toThrow('log-1 was deleted, moved or replaced');
  await failed;
  expect(events).toContain('disk-failed');
});

it('an idle member with a snapshot reports a failed disk once its data directory is moved away', async () => {
  const events: string[] = [];
  const log = (line: string): void => void events.push(JSON.parse(line).event);
  const a = await start('a', { members: first('a'), log });
  const failed = new Promise<Error>((resolve) => a.on('error', resolve));
  await a.submit('x');
  await a.snapshot();
  fs.renameSync(join(scratch, 'a'), join(scratch, 'moved'));
  expect((await failed).message).toContain('was deleted, moved or replaced while the server was');
  expect(events).toContain('disk-failed');
});

it.each(['a', 'd'])(
  'a member that restarts after its data directory was deleted stops with a StoreError (member "%s")',
  async (name) => {
    const members = first('a');
    const [a, d] = await Promise.all([start('a', { members }), start('d', { members })]);
    await a.addMember('d', at.d ?? '');
    await (name === 'a' ? a : d).stop();
    rmSync(join(scratch, name), { recursive: true });
    const empty = await start(name, { members });
    const error = await new Promise<Error>((resolve) => empty.on('error', resolve));
    expect([error.name, error.message]).toEqual([
      'StoreError',
      expect.stringContaining(`${name} has taken part before`),
    ]);
  },
);

it('a recreated cluster logs a warning and keeps working when a member of the old cluster connects to it', async () => {
  const members = first('ab');
  const [a] = await Promise.all([
    start('a', { members }),
    start('b', { members }),
    start('d', { members }),
  ]);
  await a.addMember('d', at.d ?? '');
  await Promise.all(running.map((member) => member.stop()));
  for (const name of 'ab') rmSync(join(scratch, name), { recursive: true });
  const warnings: string[] = [];
  const log = (message: string) => void warnings.push(message);
  const [fresh] = await Promise.all([start('a', { members, log }), start('b', { members, log })]);
  await fresh.submit('x');
  await start('d', { members });
  // Each member warns again when d reconnects, so a poll could miss any exact number of warnings.
  for (const name of 'ab')
    await expect.poll(() => warnings.join()).toContain(`another cluster than that of ${name}`);
  expect(await fresh.submit('y')).toBe(1);
});

it('starting with a `members` list that does not match the cluster fails with advice, and works once it is corrected', async () => {
  const members = first('a');
  const a = await start('a', { members });
  await expect(start('d', { members: first('ad') })).rejects.toThrow(
    'set address, and call addMember',
  );
  await start('d', { members });
  await a.addMember('d', at.d ?? '');
  await a.stop();
  await expect(start('a', { members: first('ab') })).rejects.toThrow(
    'leave b out, and add it with addMember',
  );
  const again = await start('a', { members: first('ad') });
  await expect(again.addMember('a', at.f ?? '')).rejects.toThrow('move it with changeAddress');
  expect(await again.submit('x')).toBe(0);
});

it('replicate() refuses a data directory that is in use, belongs to another member or protocol, or is damaged', async () => {
  const options = { members: first('a'), data: join(scratch, 'a') };
  const refusal = (words: string) => ({
    name: 'StoreError',
    message: expect.stringContaining(words),
  });
  const a = await start('a', options);
  await expect(start('a', options)).rejects.toMatchObject(refusal('in use'));
  await a.stop();
  await expect(start('b', options)).rejects.toMatchObject(refusal('belongs to a, not to b'));
  await expect(start('a', { ...options, protocol: 'pull-raft' })).rejects.toMatchObject(
    refusal('cannot change to pull-raft'),
  );
  writeFileSync(join(options.data, 'server.json'), '{}');
  await expect(start('a', options)).rejects.toMatchObject(refusal('damaged'));
});

it('the first start waits for the last member although a majority runs, unless isNew is set', async () => {
  let logged = '';
  await start('a', { isNew: true });
  const b = start('b', { log: (line) => (logged += line) });
  await expect.poll(() => logged).toContain('waiting for c');
  await start('c', { isNew: true });
  expect(await (await b).submit('x')).toBe(0);
});

it('after the state has shrunk, saving the whole state frees the space of its earlier snapshot', async () => {
  const a = await start('a', {
    members: first('a'),
    apply: (_, item) => ({ state: [item], result: 0 }),
  });
  const sizeOf = (file: string): number =>
    statSync(join(scratch, 'a', file), { throwIfNoEntry: false })?.size ?? 0;
  const bytes = (): number =>
    readdirSync(join(scratch, 'a')).reduce(
      (sum, file) => sum + (file.startsWith('chunk') ? sizeOf(file) : 0),
      0,
    );
  await a.submit(randomBytes(500_000).toString('hex'));
  await a.snapshot();
  await a.submit('x');
  expect(bytes()).toBeGreaterThan(500_000);
  await a.snapshot();
  await expect.poll(bytes).toBeLessThan(10_000);
});

it('an abort signal cancels the wait for the other members at the first start', async () => {
  await expect(start('a', { signal: AbortSignal.timeout(50) })).rejects.toMatchObject({
    name: 'AbortError',
    cause: { name: 'TimeoutError' },
  });
});

it('a member whose apply throws releases its data directory and port, and resumes once apply is fixed', async () => {
  const members = first('a');
  const broken = await start('a', { members, apply: (_, item) => JSON.parse(item) });
  const failed = new Promise<Error>((resolve) => broken.on('error', resolve));
  await expect(broken.submit('x')).rejects.toMatchObject({
    name: 'StoppedError',
    mayHaveApplied: true,
  });
  expect((await failed).message).toMatch(/committed entry \d+/);
  expect(await (await start('a', { members })).read()).toEqual(['x']);
});

it('a member that is stopped finishes the calls that it has accepted, and refuses later ones', async () => {
  const [a, b] = await Promise.all([start('a'), start('b'), start('c')]);
  await a.transferLeadership('a');
  const calls = [a.submit('x'), a.submit('y')];
  const stopped = a.stop();
  await expect(a.submit('z')).rejects.toMatchObject({
    name: 'StoppedError',
    mayHaveApplied: false,
  });
  expect(await Promise.all(calls)).toEqual([0, 1]);
  await stopped;
  expect([await b.read(), b.status.voters]).toEqual([
    ['x', 'y'],
    ['a', 'b', 'c'],
  ]);
});

it('unsent calls fail with StoppedError when their member stops', async () => {
  const a = await start('a', { isNew: true });
  const calls = Promise.allSettled([a.submit('x'), a.read()]);
  await a.stop();
  const reason = { name: 'StoppedError', mayHaveApplied: false };
  expect([...(await calls), ...(await Promise.allSettled([a.submit('y')]))]).toMatchObject([
    { reason },
    { reason },
    { reason },
  ]);
});

it.each<[Record<string, unknown>, string]>([
  [{ protocol: 'Raft' }, 'there is no protocol Raft'],
  [{ protocl: 'raft' }, 'there is no option protocl'],
  [{ members: ['a'] }, 'members must be an object'],
  [{ name: 'z', address: undefined }, 'members does not list z'],
  [{ name: undefined }, 'undefined cannot be the name of a member'],
  [{ data: undefined }, 'data must be the path'],
  [{ tls: { cert: 'a.crt', key: 'a.key', ca: 'ca.crt' } }, 'not their paths'],
  [{ bootstrap: 'false' }, 'bootstrap must be true or false'],
  [{ address: '0.0.0.0:7001' }, 'without authentication'],
  [{ address: '0.0.0.0:7001', insecure: true }, 'pass the name library'],
  [{ timeout: 0 }, 'timeout must be'],
  [{ apply: async () => ({ state: [] }) }, 'apply must not be async'],
])('replicate() rejects the invalid options %j', async (options, message) => {
  await expect(start('a', options)).rejects.toMatchObject({
    name: 'OptionError',
    message: expect.stringContaining(message),
  });
});

it('a pull-based Raft follower can be configured to pull entries from another follower instead of the leader', async () => {
  const protocol = 'pull-raft';
  const all = await Promise.all([
    start('a', { protocol, syncFrom: ['b'] }),
    start('b', { protocol, syncFrom: ['c'] }),
    start('c', { protocol, syncFrom: ['a'] }),
  ]);
  const isChained = ({ status: { leader, syncSource = leader } }: (typeof all)[0]) =>
    leader !== undefined && syncSource !== leader;
  await expect.poll(() => all.some(isChained)).toBe(true);
  await all[0].submit('x');
  await expect.poll(() => all.map(({ state }) => state)).toEqual([['x'], ['x'], ['x']]);
});

it('a large command crosses the connections in small frames, and arrives unchanged', async () => {
  const members = await Promise.all([start('a'), start('b'), start('c')]);
  const sendAll = vi.spyOn(Connection.prototype, 'sendAll');
  const text = 'a"\u{1F600}\n'.repeat(60_000);
  await members[0].submit(text);
  for (const member of members) expect(await member.read(([only]) => only === text)).toBe(true);
  const lengths = sendAll.mock.calls.flatMap(([frames]) => frames.map(({ length }) => length));
  sendAll.mockRestore();
  expect(lengths.reduce((a, b) => a + b, 0)).toBeGreaterThan(2 * text.length);
  expect(Math.max(...lengths)).toBeLessThan(70_000);
});

it('a real server logs that it cannot save its state, and that it can again', async () => {
  const events: string[] = [];
  const a = await start('a', {
    members: first('a'),
    log: (line) => events.push(JSON.parse(line).event),
    apply: (_, item) => ({ state: [item], result: 0 }),
    codec: { state: { encode: (list) => list, decode: (list: string[]) => list.filter(Boolean) } },
  });
  await a.submit('');
  await expect.poll(() => events).toContain('snapshot-failed');
  expect(a.status.snapshotFailure).toContain('state is different after encode and decode');
  await a.submit('tea');
  await expect.poll(() => events).toContain('snapshot-recovered');
  expect(a.status.snapshotFailure).toBeUndefined();
});

it.each<[string, (a: Member<string[], string, number>) => Promise<unknown>]>([
  ['a snapshot', (a) => a.snapshot()],
  ['a planned stop', (a) => a.stop()],
  [
    'the transfer to a new member',
    async (a) => {
      const b = await start('b', { members: first('a'), bootstrap: false });
      await a.addMember('b', at.b ?? '', { learner: true });
      expect(await b.read((list) => list.length)).toBe(3);
    },
  ],
])('chunks that another program has deleted are written again before %s', async (_, use) => {
  const a = await start('a', { members: first('a') });
  // The state needs several chunks, so that the next base has some of the same.
  const items = [1, 2, 3].map(() => randomBytes(600_000).toString('hex'));
  for (const item of items) await a.submit(item);
  await a.snapshot();
  for (const file of readdirSync(join(scratch, 'a')))
    if (file.startsWith('chunk-')) rmSync(join(scratch, 'a', file), { force: true });
  await use(a);
  await a.stop();
  const again = await start('a', { members: first('a'), bootstrap: false });
  expect(await again.read((list) => list.join() === items.join())).toBe(true);
});
