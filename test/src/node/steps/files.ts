/**
 * Makes every function of `node:fs` a step of a simulated process. The files are real, but are
 * never synced.
 */
import childProcess from 'node:child_process';
import fs from 'node:fs';
import { basename } from 'node:path';
import { propertiesOf } from '../../../../src/core/assert.ts';
import { read } from '../../../../src/core/index.ts';
import { BackupJobs } from '../../../../src/node/server/disk/backup-directories.ts';
import { LogDisk } from '../../../../src/node/server/disk/log-disk.ts';
import { BLOCK } from '../../../../src/node/server/disk/records.ts';
import { type Call, directly, invoke, patch } from './patch.ts';
import { type Process, systemError } from './processes.ts';

/** The milliseconds of an asynchronous call. */
const LATENCY = 0.1;
/** The inodes with an exclusive lock, by descriptor. */
const locks: Map<number, number> = new Map();

function open(owner: Process, path: string, flags: unknown): number {
  const fd = fs.openSync(
    path,
    typeof flags === 'number' ? flags & ~fs.constants.O_DSYNC : String(flags ?? 'r'),
  );
  const release = (): void => {
    owner.held.delete(fd);
    locks.delete(fd);
    directly(() => fs.closeSync(fd));
  };
  owner.held.set(fd, { what: basename(path), release });
  return fd;
}

function perform(owner: Process, name: string, args: readonly unknown[]): unknown {
  const [target, data] = args;
  const descriptor = owner.held.get(target);
  if (typeof target === 'number' && target > 2 && descriptor === undefined) {
    if (!owner.isDead)
      owner.system.problems.push(`${owner.name} calls ${name} with a closed descriptor`);
    throw systemError('EBADF', name);
  }
  const wasDead = owner.isDead;
  const fails = owner.fails('file', `${name} ${descriptor?.what ?? basename(String(target))}`);
  // A descriptor is released even if closing it fails.
  if (name === 'close') owner.held.get(target)?.release();
  if (fails && !wasDead && name === 'writeFile' && typeof target === 'string')
    fs.writeFileSync(target, String(data).slice(0, 10));
  if (fails && name === 'exists') return false;
  if (fails)
    throw Object.assign(systemError('EIO', name), typeof target === 'string' && { path: target });
  if (name === 'open') return open(owner, String(target), data);
  if (['close', 'fsync', 'fdatasync'].includes(name)) return undefined;
  const unsynced = args.map((arg) =>
    read.peek(arg, 'flush') === true ? { ...propertiesOf(arg), flush: false } : arg,
  );
  return invoke(Reflect.get(fs, `${name}Sync`), unsynced);
}

function performLater(
  owner: Process,
  name: string,
  args: readonly unknown[],
  done: (error: unknown, result?: unknown) => void,
): void {
  owner.later(() => {
    try {
      const result = directly(() => perform(owner, name, args));
      owner.later(() => done(null, result));
    } catch (error) {
      owner.later(() => done(error));
    }
  }, LATENCY);
}

async function promised(owner: Process, name: string, args: readonly unknown[]): Promise<unknown> {
  const result = await new Promise((resolve, reject) =>
    performLater(owner, name, args, (error, x) => (error ? reject(error) : resolve(x))),
  );
  if (name !== 'open') return result;
  return {
    read: async (...rest: readonly unknown[]) => ({
      bytesRead: await promised(owner, 'read', [result, ...rest]),
    }),
    close: () => promised(owner, 'close', [result]),
  };
}

/** Stands in for the program flock, which takes longer to start than a whole server. */
function flock({ owner, args: [program, flags, options] }: Call): object {
  if (program !== 'flock' || owner.fails('file', 'flock')) return { status: null };
  const fd = Number((options as { stdio: unknown[] }).stdio[3]);
  const { ino } = directly(() => fs.fstatSync(fd));
  if ([...locks.values()].includes(ino)) return { status: 1 };
  if (String(flags).includes('-x')) locks.set(fd, ino);
  return { status: 0 };
}

export function patchFiles(): void {
  for (const name of Object.keys(fs).flatMap((key) => /^(.*)Sync$/.exec(key)?.[1] ?? [])) {
    if (typeof Reflect.get(fs, name) !== 'function') continue;
    patch(fs, `${name}Sync`, ({ owner, args }) => directly(() => perform(owner, name, args)));
    patch(fs, name, ({ owner, args }) =>
      performLater(owner, name, args.slice(0, -1), (error, x) =>
        invoke(args.at(-1), [error, x, args[1]]),
      ),
    );
    if (name in fs.promises)
      patch(fs.promises, name, ({ owner, args }) => promised(owner, name, args));
  }
  patch(childProcess, 'spawnSync', flock);
  // The simulated processes share one queue, where the jobs of killed processes would never end.
  patch(BackupJobs.prototype, 'run', ({ args: [, work] }) => invoke(work, []));
  // Short logs are quick to create and to read, and fill up within a test.
  for (const name of ['begin', 'read'])
    patch(LogDisk.prototype, name, ({ self, real }) => {
      Object.assign(self as LogDisk, { leastSize: 32 * BLOCK });
      return real();
    });
}
