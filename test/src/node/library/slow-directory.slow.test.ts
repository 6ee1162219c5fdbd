/** Backups and trace logs in a directory that does not answer. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Ports } from '../../../../conformance/clusters/local/nodes.ts';
import { type MemberOptions, replicate, restore } from '../../../../src/node/library/index.ts';
import { useLoopClock } from '../loop-clock.ts';
import { sum } from './changes.ts';

type Functions = Record<string, (...args: unknown[]) => unknown>;

const running: { stop(): Promise<void> }[] = [];
let scratch = '';
let ports: readonly number[] = [];
/** The synchronous calls in slow directories, and the asynchronous calls that wait there. */
let blocking: string[] = [];
let held: (() => void)[] = [];
let isAsleep = false;

/** Wraps the file functions. A directory is slow if its name begins with `share`. */
function interceptFiles(): void {
  const plain = fs as unknown as Functions;
  const promised = fs.promises as unknown as Functions;
  const descriptors = new Set<unknown>();
  const isSlow = (target: unknown): boolean =>
    descriptors.has(target) || String(target).startsWith(join(scratch, 'share'));
  const awake = (): Promise<void> =>
    new Promise((resolve) => (isAsleep ? held.push(resolve) : resolve()));
  const wrap = (
    owner: Functions,
    name: string,
    slow: (call: () => unknown, args: unknown[]) => unknown,
  ): void => {
    const real = owner[name];
    if (real)
      vi.spyOn(owner, name).mockImplementation((...args) =>
        isSlow(args[0]) ? slow(() => real(...args), args) : real(...args),
      );
  };
  for (const name of [
    'exists',
    'stat',
    'lstat',
    'fstat',
    'readdir',
    'open',
    'write',
    'writeFile',
    'fsync',
    'close',
    'rename',
    'rm',
  ]) {
    wrap(plain, `${name}Sync`, (call) => blocking.push(name) && call());
    wrap(promised, name, (call) => awake().then(call));
    wrap(plain, name, (call, args) => {
      const done = args.at(-1) as Functions[string];
      if (name === 'open')
        args[args.length - 1] = (error: unknown, fd: unknown) =>
          descriptors.add(fd) && done(error, fd);
      if (name === 'close') descriptors.delete(args[0]);
      return void awake().then(call);
    });
  }
  syncBuiltinESMExports();
}

function wake(): void {
  isAsleep = false;
  for (const resume of held.splice(0)) resume();
}

useLoopClock();
beforeEach(async () => {
  scratch = fs.mkdtempSync(join(tmpdir(), 'lockstep-slow-folder-'));
  ports = await new Ports().any(3);
  [blocking, held] = [[], []];
  for (const name of ['share', 'share2']) fs.mkdirSync(join(scratch, name));
  interceptFiles();
});
afterEach(async () => {
  wake();
  await Promise.all(running.splice(0).map((member) => member.stop()));
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  fs.rmSync(scratch, { recursive: true });
  expect(blocking).toEqual([]);
});

const at = (name: string): string => `127.0.0.1:${ports['abr'.indexOf(name)]}`;
const options = (name: string) => ({
  ...sum,
  name,
  members: { [name]: at(name) },
  data: join(scratch, name),
  bootstrap: true,
  timeout: 30_000,
  log() {},
});

async function start(name: string, more: Partial<MemberOptions> = {}) {
  const member = await replicate({ ...options(name), ...more });
  running.push(member);
  return member;
}

async function stateIn(file: string): Promise<number> {
  const member = await restore(file, { ...options('r'), cluster: 'restored' });
  running.push(member);
  return member.read();
}

it('exports to slow directories leave threads for commands and for other exports', async () => {
  const a = await start('a');
  const exportsTo = (folder: string) =>
    [...'12345'].map((name) => a.exportSnapshot(join(scratch, folder, name)));
  isAsleep = true;
  const exports = exportsTo('share');
  await a.exportSnapshot(join(scratch, 'local'));
  exports.push(...exportsTo('share2'));
  await a.submit(1);
  expect(held).toHaveLength(3);
  wake();
  await Promise.all(exports);
  expect(await stateIn(join(scratch, 'share/1'))).toBe(1);
});

it('stop() waits for an export whose directory answers late, and refuses new exports meanwhile', async () => {
  const a = await start('a');
  const file = join(scratch, 'share/backup');
  await a.submit(1);
  isAsleep = true;
  const exported = a.exportSnapshot(file);
  const stopped = a.stop();
  await expect(a.exportSnapshot(join(scratch, 'local'))).rejects.toMatchObject({
    name: 'StoppedError',
  });
  expect(held).toHaveLength(1);
  wake();
  await Promise.all([exported, stopped]);
  expect(await stateIn(file)).toBe(1);
});

it('an export that has read the state finishes after its member has stopped', async () => {
  const a = await start('a');
  const file = join(scratch, 'share/backup');
  await a.submit(1);
  vi.mocked(fs.promises.rename).mockImplementationOnce(async (from, to) => {
    await a.stop();
    await fs.promises.rename(from, to);
  });
  await a.exportSnapshot(file);
  expect(await stateIn(file)).toBe(1);
});

it('an export fails and keeps the old backup if its directory answers only after the member has stopped', async () => {
  const a = await start('a');
  const file = join(scratch, 'share/backup');
  await a.submit(1);
  await a.exportSnapshot(file);
  await a.submit(1);
  isAsleep = true;
  const exported = a.exportSnapshot(file);
  await a.stop();
  wake();
  await expect(exported).rejects.toMatchObject({ name: 'StoppedError', mayHaveApplied: false });
  expect(await fs.promises.readdir(join(scratch, 'share'))).toEqual(['backup']);
  expect(await stateIn(file)).toBe(1);
});

it('the slow export of a stopped member does not replace a later state', async () => {
  const a = await start('a');
  const file = join(scratch, 'share/backup');
  await a.submit(1);
  isAsleep = true;
  const exported = a.exportSnapshot(file);
  await a.stop();
  isAsleep = false;
  const again = await start('a');
  await again.submit(1);
  await again.exportSnapshot(file);
  wake();
  await expect(exported).rejects.toMatchObject({ name: 'StoppedError' });
  expect(await stateIn(file)).toBe(2);
});

it('a stalled trace log holds back the commands that it lacks, but blocks neither the process nor stop()', async () => {
  const a = await start('a', { trace: join(scratch, 'share/trace'), heartbeat: 30, election: 300 });
  await a.submit(1);
  isAsleep = true;
  const late = a.submit(1);
  await expect.poll(() => a.status.leader).toBeUndefined();
  expect(a.state).toBe(1);
  wake();
  await late;
  isAsleep = true;
  await expect(a.submit(1, { timeout: 100 })).rejects.toMatchObject({ name: 'TimeoutError' });
  await a.stop();
});
