import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, statSync } from 'node:fs';
import { createConnection, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { type Draft, produce } from '../../../core/index.ts';
import { syncFolder } from './files.ts';
import { foreignFiles } from './foreign-files.ts';
import { FILE, FORMAT, type Identity, type Listed, newIdentity, readIdentity, StoreError, writeIdentity } from './identity.ts';
import { LogDisk } from './log-disk.ts';

/** The folder of a server: who it is, whom it knows, and its records. One process has it at a time. */

/**
 * Node has no locks on files, so the lock is a name at which the process listens: the system takes it back when the
 * process dies, however it dies. On Linux the name is in no folder, and is seen by all processes that share a network.
 */
function nameFor(folder: string): string {
  const { dev, ino } = statSync(folder, { bigint: true });
  const name = `lockstep-${createHash('sha256').update(`${dev} ${ino}`).digest('hex').slice(0, 32)}`;
  switch (process.platform) {
    case 'linux':
      return `\0${name}`;
    case 'win32':
      return `\\\\.\\pipe\\${name}`;
    default:
      return join(tmpdir(), name);
  }
}

/** Listens at a name. `undefined`: somebody else does. */
function listen(path: string): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error) => ('code' in error && error.code === 'EADDRINUSE' ? resolve(undefined) : reject(error)));
    server.listen({ path }, () => resolve(server));
  });
}

function isAnswered(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({ path }, () => resolve(true));
    socket.on('error', () => resolve(false)).on('connect', () => socket.destroy());
  });
}

/**
 * Takes a folder for this process.
 * @returns what gives it back
 * @throws StoreError where another process, or another server of this one, has it
 */
async function lockFolder(folder: string): Promise<() => Promise<void>> {
  const path = nameFor(folder);
  let server = await listen(path);
  // Where the name is a file, a killed process may have left it behind.
  if (server === undefined && path.startsWith(tmpdir()) && !(await isAnswered(path))) {
    rmSync(path, { force: true });
    server = await listen(path);
  }
  if (server === undefined) throw new StoreError(`${folder} is in use by another server`);
  const held = server.unref();
  return () => new Promise((done) => held.close(() => done()));
}

type Agreed = Readonly<Record<string, string>>;

/** Whose folder it should be. */
interface Owner {
  readonly name: string;
  /** What the operator says that all servers have agreed on. */
  readonly asked: Agreed;
  /** What a new cluster begins with, beyond that. */
  readonly defaults: Agreed;
  /** The options say everything at each start, so they can be corrected until the server has taken part. */
  readonly isComplete?: boolean;
}

export class DataFolder {
  readonly disk: LogDisk;
  private readonly folder: string;
  private readonly unlock: () => Promise<void>;
  private known: Identity;

  constructor(folder: string, identity: Identity, disk: LogDisk, unlock: () => Promise<void>) {
    [this.folder, this.known, this.disk, this.unlock] = [folder, identity, disk, unlock];
  }

  get identity(): Identity {
    return this.known;
  }

  /** From now on others may rely on what this server says. */
  join(): void {
    this.change((known) => {
      known.joined = true;
    });
  }

  /** From now on, earlier releases refuse the folder. */
  raiseFormat(): void {
    if (this.known.format < FORMAT)
      this.change((known) => {
        known.format = FORMAT;
      });
  }

  /**
   * Another server takes part, with this store. One that had another store before has lost what it had promised.
   * @returns whether it is the first that it is known with, or the same
   */
  knows(name: string, store: string): boolean {
    const before = this.known.peers[name];
    if (before === undefined)
      this.change((known) => {
        known.peers[name] = store;
      });
    return before === undefined || before === store;
  }

  /** Keeps the address of a member. */
  list(name: string, listed: Listed): void {
    this.change((known) => {
      known.addresses = { ...known.addresses, [name]: listed };
    });
  }

  /** Lets go of the folder. */
  async close(): Promise<void> {
    await this.disk.closed();
    await this.unlock();
  }

  private change(recipe: (known: Draft<Identity>) => void): void {
    const identity = produce(this.known, recipe);
    writeIdentity(this.folder, identity);
    this.known = identity;
  }
}

/** Reads whose folder it is. @throws StoreError where it is somebody else's */
function recognize(folder: string, { name, asked, defaults, isComplete }: Owner): Identity {
  const found = readIdentity(folder);
  if (found === undefined) return newIdentity(folder, name, { ...defaults, ...asked });
  if (found.name !== name) throw new StoreError(`${folder} belongs to ${found.name}, not to ${name}`);
  if (isComplete === true && !found.joined) {
    const corrected = { ...found, agreed: { ...defaults, ...asked } };
    writeIdentity(folder, corrected);
    return corrected;
  }
  const other = Object.keys(asked).find((what) => asked[what] !== found.agreed[what]);
  if (other !== undefined)
    throw new StoreError(`${folder} belongs to a cluster with ${other} ${found.agreed[other]}, which cannot change to ${asked[other]}`);
  return found;
}

/** Makes a folder, and all above it that there are not; each is there after a crash, as the folder that names it is synced. */
function makeFolder(folder: string): void {
  const first = mkdirSync(folder, { recursive: true });
  if (first === undefined) return;
  for (let made = resolve(folder); made.length >= resolve(first).length; made = dirname(made)) syncFolder(dirname(made));
}

/**
 * Opens the folder of a server, or makes it.
 * @throws StoreError where it is another server's, or of another cluster, or cannot be read, or is used by another process
 */
export async function openDataFolder(folder: string, owner: Owner, say?: (message: string) => void): Promise<DataFolder> {
  makeFolder(folder);
  const unlock = await lockFolder(folder);
  try {
    // A server that was killed at its very first start may have left a file that is not finished.
    const [foreign] = existsSync(join(folder, FILE)) ? [] : foreignFiles(folder).filter((file) => file !== `${FILE}.new`);
    if (foreign !== undefined)
      throw new StoreError(
        `${folder} has files but no ${FILE} (it contains ${JSON.stringify(foreign)}): it is not the folder of a server, or has lost the file that names its owner`,
      );
    const identity = recognize(folder, owner);
    const disk = new LogDisk(folder, identity.store, undefined, say);
    if (!identity.joined) await disk.begin();
    return new DataFolder(folder, identity, disk, unlock);
  } catch (error) {
    await unlock();
    throw error;
  }
}
