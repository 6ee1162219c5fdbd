import { spawnSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { createConnection, createServer, type Server } from 'node:net';
import { join, resolve } from 'node:path';
import { read } from '../../../core/index.ts';
import { messageOf } from '../world/errors.ts';
import { closeQuietly, hasCode } from './files.ts';
import { StoreError } from './identity.ts';

/**
 * The lock of a data directory. The holder keeps a token in the subdirectory `lock`. The kernel
 * shows any container whether the token's owner is alive, even if it is paused. The token is a
 * locked file or, without the program flock, a listening socket. A file is better because some
 * tools cannot copy a socket.
 *
 * A server prepares a subdirectory with its token, and renames it to `lock`. That succeeds only if
 * `lock` is missing or empty, so only one server wins. No name of a token is used twice, so
 * deleting a dead token cannot hit a live one.
 */

const LOCK = 'lock';
/** The size of a socket's address on Linux. Longer paths are cut off without an error. */
const ADDRESS_BYTES = 108;
/** A directory with a path of this length leaves room for the socket's name, also on macOS. */
const SHORT_PATH = 60;
/** The flag of macOS that locks a file as it is opened. Node does not export it. */
const O_EXLOCK = 0x20;
/** The errors of a file system that cannot store sockets. */
const UNSUPPORTED = ['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EINVAL'];

/** Whether an entry of a data directory belongs to the lock. */
export function isLockFile(name: string): boolean {
  return /^lock(-[0-9a-f]{16})?$/.test(name);
}

const inUse = (directory: string): StoreError =>
  new StoreError(`${directory} is in use by another server`);

/** Returns `undefined` if another process has deleted the file, or does not let this one see it. */
function ifPossible<T>(access: () => T): T | undefined {
  try {
    return access();
  } catch {
    return undefined;
  }
}

function listen(path: string): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy()).on('error', reject);
    // Without `exclusive`, the workers of `node:cluster` would share one socket.
    server.listen({ path, exclusive: true }, () => resolve(server.unref()));
  });
}

/** A paused holder's queue of connections may be full, which gives EAGAIN. */
function isAlive(path: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const socket = createConnection({ path }, () => resolve(true)).on('connect', () =>
      socket.destroy(),
    );
    socket.on('error', (error) => {
      if (hasCode(error, 'EAGAIN')) resolve(true);
      else if (hasCode(error, 'ECONNREFUSED', 'ENOENT', 'ENOTSOCK')) resolve(false);
      else reject(error);
    });
  });
}

/**
 * Node has no file locks. But a lock belongs to the open file, so it outlasts the program that
 * takes it (flock(2)).
 * @returns 0 for success, and 1 if another process has the lock
 */
function flock(fd: number, mode: '-s' | '-x'): number | null | undefined {
  return ifPossible(
    () =>
      spawnSync('flock', ['-n', mode, '3'], { stdio: ['ignore', 'ignore', 'ignore', fd] }).status,
  );
}

async function isHeld(token: string): Promise<boolean> {
  if (fs.statSync(token, { throwIfNoEntry: false })?.isFile() !== true) return isAlive(token);
  const fd = ifPossible(() => fs.openSync(token, 'r'));
  if (fd === undefined) return fs.existsSync(token);
  const status = flock(fd, '-s');
  fs.closeSync(fd);
  if (status === 0 || status === 1) return status === 1;
  throw new Error(
    `testing its lock needs the program flock: install that, or delete the subdirectory ${LOCK} if no server uses the data directory`,
  );
}

/** Calls `use` with a path to the directory that fits into a socket's address. */
async function withShortPath(
  directory: string,
  use: (path: string) => Promise<void>,
): Promise<void> {
  if (Buffer.byteLength(directory) <= SHORT_PATH) return use(directory);
  if (fs.existsSync('/proc/self/fd')) {
    const fd = fs.openSync(directory, 'r');
    return use(`/proc/self/fd/${fd}`).finally(() => fs.closeSync(fd));
  }
  const link = `/tmp/lockstep-${randomBytes(8).toString('hex')}`;
  fs.symlinkSync(directory, link);
  return use(link).finally(() => fs.unlinkSync(link));
}

class DirectoryLock {
  /** The path as the user gave it. */
  private readonly shown: string;
  private readonly directory: string;
  private readonly id: string = randomBytes(8).toString('hex');
  private readonly sockets: Server[] = [];
  private readonly files: number[] = [];

  constructor(directory: string) {
    [this.shown, this.directory] = [directory, resolve(directory)];
  }

  async take(): Promise<void> {
    // On macOS, a paused holder whose queue of connections is full would look dead.
    if (process.platform === 'darwin')
      this.files.push(fs.openSync(this.directory, O_EXLOCK | fs.constants.O_NONBLOCK));
    try {
      await withShortPath(this.directory, (path) => this.takeInside(path));
    } catch (error) {
      if (read.peek(error, 'syscall') !== 'listen' || !hasCode(error, ...UNSUPPORTED)) throw error;
      // Only macOS has locked the directory itself. Elsewhere another container would see no lock.
      if (process.platform !== 'darwin')
        throw new Error(
          `the program flock is missing or fails there, and the file system cannot store a socket (${messageOf(error)}). Install flock, which is part of util-linux, or move the directory to another file system`,
          { cause: error },
        );
    }
    if (process.platform === 'linux') await this.takeOutside();
  }

  async release(): Promise<void> {
    for (const socket of this.sockets.splice(0).reverse())
      await new Promise((done) => socket.close(done));
    // A leftover does no harm, and the next holder may already own `lock`.
    await fs.promises.unlink(join(this.directory, LOCK, this.id)).catch(() => {});
    for (const name of [LOCK, `${LOCK}-${this.id}`])
      await fs.promises.rmdir(join(this.directory, name)).catch(() => {});
    for (const fd of this.files.splice(0)) closeQuietly(fd);
  }

  private async takeInside(directory: string): Promise<void> {
    const lock = join(directory, LOCK);
    const own = join(directory, `${LOCK}-${this.id}`);
    for (const name of ifPossible(() => fs.readdirSync(lock)) ?? []) {
      if (!/^[0-9a-f]{16}$/.test(name))
        throw new Error(`${LOCK}/${name} is not a file of a server, so move it away`);
      if (await isHeld(join(lock, name))) throw inUse(this.shown);
      fs.rmSync(join(lock, name), { force: true });
    }
    fs.mkdirSync(own);
    try {
      // The next server may run as another user. Whoever may write to the directory must be able to
      // test and delete the token.
      const mode = fs.statSync(directory).mode & 0o777;
      ifPossible(() => fs.chmodSync(own, mode | 0o700));
      await this.createToken(join(own, this.id));
      ifPossible(() => fs.chmodSync(join(own, this.id), 0o666));
      fs.renameSync(own, lock);
    } catch (error) {
      const hasLost = hasCode(error, 'ENOTEMPTY', 'EEXIST') || !fs.existsSync(own);
      fs.rmSync(own, { recursive: true, force: true });
      throw hasLost ? inUse(this.shown) : error;
    }
    // A winner deletes the preparations of the others, because they may have been killed.
    if (!fs.existsSync(join(lock, this.id))) throw inUse(this.shown);
    for (const name of fs.readdirSync(directory))
      if (name !== LOCK && isLockFile(name))
        ifPossible(() => fs.rmSync(join(directory, name), { recursive: true }));
  }

  private async createToken(path: string): Promise<void> {
    const fd = fs.openSync(path, 'wx');
    if (flock(fd, '-x') === 0) return void this.files.push(fd);
    fs.closeSync(fd);
    fs.unlinkSync(path);
    this.sockets.push(await listen(path));
  }

  /**
   * Also listens on an abstract socket that is named after the directory. That is the only lock of
   * a server of 0.6.0 that can store no token, and it remains if someone deletes the token.
   */
  private async takeOutside(): Promise<void> {
    const { dev, ino } = fs.statSync(this.directory, { bigint: true });
    const name = `lockstep-${createHash('sha256').update(`${dev} ${ino}`).digest('hex').slice(0, 32)}`;
    this.sockets.push(await listen(`\0${name}`));
    // Node 20 pads an abstract name with zeros, and later versions do not. On Node 20, this second
    // name is therefore taken by the first.
    const padded = await listen(`\0${name}`.padEnd(ADDRESS_BYTES, '\0')).catch(() => undefined);
    if (padded !== undefined) this.sockets.push(padded);
  }
}

/**
 * Locks a directory, and returns a function that unlocks it.
 * @throws StoreError if another server holds the lock, in this or another process, or if the
 *   directory cannot store a token
 */
export async function lockDirectory(directory: string): Promise<() => Promise<void>> {
  if (process.platform === 'win32')
    throw new StoreError(
      'a server cannot make its writes durable on Windows: run it on Linux or macOS',
    );
  const lock = new DirectoryLock(directory);
  try {
    await lock.take();
    return () => lock.release();
  } catch (error) {
    await lock.release();
    if (error instanceof StoreError) throw error;
    throw hasCode(error, 'EADDRINUSE', 'EAGAIN')
      ? inUse(directory)
      : new StoreError(`${directory} cannot be locked: ${messageOf(error)}`);
  }
}
