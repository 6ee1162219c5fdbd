import { type ChildProcess, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { afterAll, expect, it } from 'vitest';
import { lockDirectory } from '../../../../../src/node/server/disk/directory-lock.ts';
import { realAbstractSockets, realContainer } from '../../../../conformance/engines/real.ts';

const scratch = mkdtempSync(join(tmpdir(), 'lockstep-lock-'));
const outfile = join(scratch, 'lock.cjs');
const source = fileURLToPath(
  new URL('../../../../../src/node/server/disk/directory-lock.ts', import.meta.url),
);
buildSync({ entryPoints: [source], bundle: true, platform: 'node', outfile });
const children: ChildProcess[] = [];

afterAll(() => {
  for (const child of children) child.kill('SIGKILL');
  rmSync(scratch, { recursive: true, force: true });
});

const IN_USE = 'is in use by another server';
const newFolder = (name = 'data'): string => mkdtempSync(join(scratch, name));
const locking = (folder: string): string =>
  `require(${JSON.stringify(outfile)}).lockDirectory(${JSON.stringify(folder)}).then(() => 'held', String).then(console.log)`;

const WITHOUT_FLOCK = "process.env.PATH = '/nowhere';";

/** Runs a script that stays alive, and returns its first line. */
async function run(script: string, prefix: readonly string[] = []) {
  const [program = '', ...args] = [
    ...prefix,
    process.execPath,
    '-e',
    `process.stdin.resume(); ${script}`,
  ];
  const child = spawn(program, args);
  children.push(child);
  const closed = once(child, 'close');
  const said = String(await Promise.race([once(child.stdout, 'data'), closed])).trim();
  return { child, said, kill: () => child.kill('SIGKILL') && closed };
}

it.for([
  [4, 'a file'],
  [200, 'a file'],
  [200, 'a socket'],
] as const)(
  'a second container cannot lock a data directory until the first dies (%i-character directory name, locked with %s)',
  async ([length, token], ctx) => {
    const folder = newFolder('x'.repeat(length));
    const prefix = realContainer(ctx);
    const holder = await run((token === 'a socket' ? WITHOUT_FLOCK : '') + locking(folder), prefix);
    expect([holder.said, (await run(locking(folder), prefix)).said]).toEqual([
      'held',
      expect.stringContaining(IN_USE),
    ]);
    await holder.kill();
    await expect.poll(async () => (await run(locking(folder), prefix)).said).toBe('held');
  },
);

it('on a system without flock, a paused process keeps its data directory locked, even if another process tries hundreds of times', async () => {
  const folder = newFolder();
  (await run(WITHOUT_FLOCK + locking(folder))).child.kill('SIGSTOP');
  const before = readdirSync(join(folder, 'lock'));
  // This overflows the socket's queue of connections.
  for (let n = 0; n < 600; n++) await expect(lockDirectory(folder)).rejects.toThrow(IN_USE);
  expect(readdirSync(join(folder, 'lock'))).toEqual(before);
});

it('copying a locked data directory does not leave the copy locked, provided that the flock program is installed', async (ctx) => {
  const folder = newFolder();
  const copy = newFolder();
  await run(locking(folder), realContainer(ctx));
  cpSync(folder, copy, { recursive: true });
  expect((await run(WITHOUT_FLOCK + locking(copy))).said).toContain('needs the program flock');
  expect((await run(locking(copy))).said).toBe('held');
});

it('of 20 concurrent attempts to lock a killed server’s data directory, exactly one succeeds', async () => {
  const folder = newFolder('ü'.repeat(100));
  await (await run(locking(folder))).kill();
  mkdirSync(join(folder, 'lock-0123456789abcdef'));
  const results = await Promise.all(
    Array.from({ length: 20 }, () => lockDirectory(folder).catch(String)),
  );
  expect(results.filter((result) => typeof result === 'string')).toEqual(
    Array(19).fill(expect.stringContaining(IN_USE)),
  );
  for (const result of results) if (typeof result === 'function') await result();
  expect(readdirSync(folder)).toEqual([]);
});

it('a file system without sockets is refused, unless the program flock is installed', async (ctx) => {
  realAbstractSockets(ctx);
  const withoutSockets = `
      const { listen } = net.Server.prototype;
      net.Server.prototype.listen = function (options, ...rest) {
        if (options.path.startsWith('\\0')) return listen.call(this, options, ...rest);
        const error = Object.assign(new Error('not supported'), { code: 'ENOTSUP', syscall: 'listen' });
        process.nextTick(() => this.emit('error', error));
      };`;
  const folder = newFolder();
  const refused = await run(WITHOUT_FLOCK + withoutSockets + locking(folder));
  expect(refused.said).toMatch(/^StoreError: .* cannot be locked: .*Install flock/);
  expect(readdirSync(folder)).toEqual([]);
  expect((await run(withoutSockets + locking(folder), realContainer(ctx))).said).toBe('held');
});

it('a server of 0.6.0 that can store no token in the directory, and one that can, exclude each other', async (ctx) => {
  realAbstractSockets(ctx);
  const folder = newFolder();
  const { dev, ino } = statSync(folder, { bigint: true });
  const name = `lockstep-${createHash('sha256').update(`${dev} ${ino}`).digest('hex').slice(0, 32)}`;
  const path = JSON.stringify(`\0${name}`);
  const withoutToken = `net.createServer().on('error', (e) => console.log(e.code)).listen(${path}, () => console.log('held'))`;
  const unlock = await lockDirectory(folder);
  expect((await run(withoutToken)).said).toBe('EADDRINUSE');
  await unlock();
  await run(withoutToken);
  await expect(lockDirectory(folder)).rejects.toThrow(IN_USE);
});

it('if a data directory\'s "lock" subdirectory contains an unknown file, locking fails with the file\'s name and does not delete it', async () => {
  const folder = newFolder();
  mkdirSync(join(folder, 'lock'));
  writeFileSync(join(folder, 'lock', 'notes'), '');
  await expect(lockDirectory(folder)).rejects.toThrow('lock/notes is not a file of a server');
  expect(readdirSync(join(folder, 'lock'))).toEqual(['notes']);
});
