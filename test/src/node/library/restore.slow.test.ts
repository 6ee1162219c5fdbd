/** New clusters from exported snapshots and from the data directories of survivors. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Ports } from '../../../../conformance/clusters/local/nodes.ts';
import { NoVote } from '../../../../src/multi-paxos/log.ts';
import {
  createTestCluster,
  PROTOCOLS,
  type ProtocolName,
  replicate,
  restore,
  SortedMap,
} from '../../../../src/node/library/index.ts';
import { isChecksumRecord } from '../../../../src/node/server/checksums/track.ts';
import { openDataDirectory } from '../../../../src/node/server/disk/data-directory.ts';
import { useLoopClock } from '../loop-clock.ts';

const list = {
  initial: [] as string[],
  apply: (items: string[], item: string) => ({ state: [...items, item] }),
};
const running: { stop(): Promise<void> }[] = [];
let scratch = '';
let ports = [] as readonly number[];
let logged = '';

useLoopClock();
beforeEach(async () => {
  [scratch, ports, logged] = [
    mkdtempSync(join(tmpdir(), 'lockstep-restore-')),
    await new Ports().any(3),
    '',
  ];
});
afterEach(async () => {
  await stopAll();
  rmSync(scratch, { recursive: true, force: true });
});

const stopAll = () => Promise.all(running.splice(0).map((member) => member.stop()));
const at = (name: string) => `127.0.0.1:${ports['abc'.indexOf(name)]}`;

async function kept<T extends { stop(): Promise<void> }>(start: Promise<T>): Promise<T> {
  running.push(await start);
  return start;
}

function options(cluster: string, name: string, first = 'a', protocol: ProtocolName = 'raft') {
  const members = Object.fromEntries([...first].map((one) => [one, at(one)]));
  const log = (line: string) => {
    logged += line;
  };
  const timing = { heartbeat: 30, election: 300, timeout: 30_000 };
  return {
    ...list,
    ...timing,
    cluster,
    bootstrap: cluster === 'old',
    name,
    members,
    protocol,
    log,
    address: at(name),
    data: join(scratch, cluster, name),
  };
}

const keeping = { encode: (items: string[]) => items, decode: (items: string[]) => items };
const shortening = { ...keeping, decode: (items: string[]) => items.slice(0, 2000) };
const long = Array.from({ length: 2000 }, String);

it('exportSnapshot() fails and keeps the earlier file if the codec would lose a part of the state', async () => {
  const machine = { initial: long, codec: { state: shortening }, digests: false };
  const a = await kept(replicate({ ...options('old', 'a'), ...machine, bootstrap: true }));
  const file = join(scratch, 'backup');
  writeFileSync(file, 'earlier');
  await a.submit('x');
  await expect(a.exportSnapshot(file)).rejects.toMatchObject({ name: 'InvalidValueError' });
  expect(readFileSync(file, 'utf8')).toBe('earlier');
});

it.each(['backup', 'old/a'])(
  'restore() refuses a codec that loses a part of the saved state (from %s)',
  async (source) => {
    const machine = { initial: long, codec: { state: keeping } };
    const a = await kept(replicate({ ...options('old', 'a'), ...machine, bootstrap: true }));
    await a.submit('x');
    await a.snapshot();
    await a.exportSnapshot(join(scratch, 'backup'));
    await stopAll();
    const restoring = (state: typeof keeping) =>
      restore(join(scratch, source), { ...options('new', 'a'), ...machine, codec: { state } });
    await expect(restoring(shortening)).rejects.toThrow('another state');
    expect(await (await kept(restoring(keeping))).read()).toEqual([...long, 'x']);
  },
);

it.each(PROTOCOLS)(
  'restore() starts a new %s cluster with all writes from one surviving data directory, and old members cannot join it',
  async (protocol) => {
    const old = (name: string) => kept(replicate(options('old', name, 'abc', protocol)));
    const [a, b] = await Promise.all([old('a'), old('b'), old('c')]);
    await b.submit('x');
    await a.snapshot();
    await b.submit('y');
    await a.read();
    const source = join(scratch, 'old/a');
    const fresh = options('new', 'a', 'a', protocol);
    await expect(restore(source, fresh)).rejects.toThrow('in use');
    await stopAll();
    await expect(
      restore(source, { ...fresh, apply: (state) => ({ state }) }),
    ).rejects.toMatchObject({ name: 'DivergenceError' });
    await (await restore(source, fresh)).stop();
    const [founder, joiner] = await Promise.all([
      kept(replicate(fresh)),
      kept(replicate(options('new', 'b', 'a', protocol))),
      old('c'),
    ]);
    await founder.addMember('b', at('b'));
    await expect.poll(() => logged).toContain('c has cluster old');
    await joiner.submit('z');
    expect(await joiner.read()).toEqual(['x', 'y', 'z']);
  },
);

it('restore() from a MultiPaxos log with a missing slot still recovers the commands after the gap', async () => {
  const old = options('old', 'a', 'a', 'multi-paxos');
  const a = await replicate(old);
  for (const item of ['missed', 'x', 'y']) await a.submit(item);
  await a.stop();
  const store = await openDataDirectory(old.data, { name: 'a', asked: {}, defaults: {} });
  const records = store.disk.read();
  const gap = records.findLast(([, value]) => value.includes('missed'))?.[0].index ?? 0;
  const changes = records.map(([key, value]) => {
    if (key.part === 'log' && key.index <= gap) return { key, value: JSON.stringify(NoVote) };
    if (key.part === 'meta' && key.index === 0)
      return { key, value: JSON.stringify({ ...JSON.parse(value), commit: 0 }) };
    return { key, value: isChecksumRecord(key) ? undefined : value };
  });
  await new Promise((done) => store.disk.write(changes, done));
  await store.close();
  expect(await (await kept(restore(old.data, options('new', 'a')))).read()).toEqual(['x', 'y']);
});

it('restore() loads an exported snapshot into an empty data directory and migrates its state to the new version', async () => {
  const file = join(scratch, 'snapshot');
  const copy = join(scratch, 'copy');
  const fresh = options('new', 'a');
  const items = ['é\n\u2028\ud800', 'x'.repeat(300_000)];
  const a = await kept(replicate(options('old', 'a')));
  for (const item of items) await a.submit(item);
  await a.exportSnapshot(file);
  await expect(a.exportSnapshot(join(scratch, 'no/folder'))).rejects.toMatchObject({
    code: 'ENOENT',
  });
  await a.submit('later');
  await stopAll();
  const text = readFileSync(file, 'utf8');
  for (const damaged of [
    '',
    text.replace('xx', 'xy'),
    text.slice(0, text.lastIndexOf('{')),
    text + text,
  ]) {
    writeFileSync(copy, damaged);
    await expect(restore(copy, fresh)).rejects.toThrow('truncated or damaged');
  }
  await expect(restore(scratch, fresh)).rejects.toThrow('not the data directory');
  await expect(restore(file, { ...fresh, cluster: 'old' })).rejects.toThrow(
    'set cluster to a new name',
  );
  await expect(restore(file, options('new', 'a', 'ab'))).rejects.toThrow(
    'members must list only a',
  );
  const second = {
    ...fresh,
    version: 2,
    previous: list,
    migrate: (old: string[]) => [...old, 'migrated'],
  };
  await (await restore(file, second)).stop();
  await expect(restore(file, second)).rejects.toThrow('is not empty');
  expect(await (await kept(replicate(second))).read()).toEqual([...items, 'migrated']);
});

it.each(PROTOCOLS)(
  'a restored %s data directory has a command that timed out in its log, and lacks the commands that never reached it',
  async (protocol) => {
    const old = (name: string) =>
      kept(replicate({ ...options('old', name, 'abc', protocol), election: 1000 }));
    const [a, b, c] = await Promise.all([old('a'), old('b'), old('c')]);
    await c.submit('x');
    await c.read();
    await c.stop();
    await a.transferLeadership('a');
    await a.submit('y');
    await b.stop();
    await expect(a.submit('late', { timeout: 300 })).rejects.toMatchObject({
      name: 'TimeoutError',
      mayHaveApplied: true,
    });
    await stopAll();
    const stateOf = async (name: string) =>
      (await kept(restore(join(scratch, 'old', name), options('new', name, name)))).read();
    expect(await stateOf('a')).toEqual(['x', 'y', 'late']);
    expect(await stateOf('c')).toEqual(['x']);
  },
);

it('a data directory whose apply() was not deterministic can be restored only with digests: false', async () => {
  const old = options('old', 'a');
  const a = await kept(
    replicate({
      ...old,
      apply: (items: string[], item: string) => list.apply(items, item + Math.random()),
    }),
  );
  for (const item of 'xy') await a.submit(item);
  await stopAll();
  await expect(restore(old.data, options('new', 'a'))).rejects.toMatchObject({
    name: 'DivergenceError',
  });
  await (await restore(old.data, { ...options('new', 'a'), digests: false })).stop();
  expect(await (await kept(replicate(options('new', 'a')))).read()).toEqual(['x', 'y']);
});

it('only restore() opens the data directory of an aborted restore, and of two concurrent calls one succeeds', async () => {
  const file = join(scratch, 'snapshot');
  const fresh = options('new', 'a');
  const old = createTestCluster(list).member('a');
  await old.submit('x');
  await old.exportSnapshot(file);
  const aborted = { ...fresh, cluster: 'misspelt', signal: AbortSignal.abort() };
  await expect(restore(file, aborted)).rejects.toMatchObject({ name: 'AbortError' });
  await expect(replicate(fresh)).rejects.toThrow('has not finished: call restore again');
  writeFileSync(join(fresh.data, 'notes'), 'kept');
  const outcomes = await Promise.allSettled([
    kept(restore(file, fresh)),
    kept(restore(file, fresh)),
  ]);
  expect(outcomes.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  await stopAll();
  expect(await (await kept(replicate(fresh))).read()).toEqual(['x']);
  expect(readFileSync(join(fresh.data, 'notes'), 'utf8')).toBe('kept');
});

it('overlapping exports of two members to one path all succeed, as does an export just before stop()', async () => {
  const file = join(scratch, 'snapshot');
  const [a, b] = await Promise.all([
    kept(replicate(options('old', 'a', 'ab'))),
    kept(replicate(options('old', 'b', 'ab'))),
  ]);
  const items = Array.from({ length: 30 }, (_, n) => `${n}`);
  await Promise.all(
    items.map((item, n) => a.submit(item).then(() => (n % 2 === 0 ? a : b).exportSnapshot(file))),
  );
  await stopAll();
  const restored = await kept(restore(file, options('new', 'a')));
  expect(await restored.read()).toEqual(items);
  await Promise.all([restored.exportSnapshot(file), restored.stop()]);
  expect(readdirSync(scratch)).toEqual(['new', 'old', 'snapshot']);
});

it('the snapshot of a cluster without commands contains its initial state', async () => {
  const file = join(scratch, 'snapshot');
  await createTestCluster({ ...list, initial: ['first'] })
    .member('b')
    .exportSnapshot(file);
  expect(await (await kept(restore(file, options('new', 'a')))).read()).toEqual(['first']);
});

it('restore() brings back a SortedMap from a file and from a data directory', async () => {
  const keyed = {
    initial: new SortedMap([['z', 0]]),
    apply: (map: SortedMap<number>, key: string) => ({ state: map.with(key, map.size) }),
  };
  const a = await kept(replicate({ ...options('old', 'a'), ...keyed }));
  await a.submit('__proto__');
  await a.exportSnapshot(join(scratch, 'file'));
  for (const [n, source] of ['file', 'old/a'].entries()) {
    await stopAll();
    const restored = await kept(
      restore(join(scratch, source), { ...options(`new${n}`, 'a'), ...keyed }),
    );
    await restored.submit('b');
    expect(JSON.stringify(await restored.read())).toBe('{"__proto__":1,"b":2,"z":0}');
  }
});

it.each(PROTOCOLS)(
  'time does not go back in a restored %s cluster whose clock is behind',
  async (protocol) => {
    const clock = {
      initial: 0,
      apply: (last: number, _: null, { time }: { time: number }) => ({
        state: time,
        result: time - last,
      }),
    };
    const timed = (cluster: string, name: string) => ({
      ...options(cluster, name, 'a', protocol),
      ...clock,
    });
    const ahead = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 86_400_000);
    const old = await kept(replicate(timed('old', 'a')));
    await old.submit(null).finally(() => ahead.mockRestore());
    await old.exportSnapshot(join(scratch, 'file'));
    for (const [n, source] of ['file', 'old/a', 'new0/b'].entries()) {
      await stopAll();
      await (await restore(join(scratch, source), timed(`new${n}`, 'a'))).stop();
      const [a, b] = await Promise.all([
        kept(replicate(timed(`new${n}`, 'a'))),
        kept(replicate(timed(`new${n}`, 'b'))),
      ]);
      await a.addMember('b', at('b'));
      await a.transferLeadership('b');
      expect(await b.submit(null)).toBeGreaterThanOrEqual(0);
    }
  },
);
