import { appendFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type Draft, produce } from '../../../core/index.ts';
import { ChunkDirectory } from './chunk-directory.ts';
import { lockDirectory } from './directory-lock.ts';
import { Files, PRIVATE, syncDirectory } from './files.ts';
import { foreignFiles } from './foreign-files.ts';
import {
  FILE,
  FORMAT,
  type Identity,
  type Listed,
  newIdentity,
  RESTORING,
  readIdentity,
  SECOND_CLUSTER,
  StoreError,
  writeDurably,
  writeIdentity,
} from './identity.ts';
import { LogDisk } from './log-disk.ts';

/**
 * A server's data directory, with its identity and its records. Only one process can open it at a
 * time.
 */

type Agreed = Readonly<Record<string, string>>;

/** The expected owner of a data directory. */
interface Owner {
  readonly name: string;
  /** The cluster-wide settings that the operator has specified. */
  readonly asked: Agreed;
  /** The defaults for the other cluster-wide settings of a new cluster. */
  readonly defaults: Agreed;
  /**
   * Set if the options give all settings at each start. They can then be corrected until the server
   * has joined.
   */
  readonly isComplete?: boolean;
  /**
   * Set if the server's state comes from a backup. Only another restore can open the data directory
   * until `finishRestore` is called.
   */
  readonly isRestoring?: boolean;
}

/** A server's identity, which calls `write` before each change takes effect. */
export class IdentityStore {
  private known: Identity;
  private readonly write: (identity: Identity) => void;

  constructor(identity: Identity, write: (identity: Identity) => void) {
    [this.known, this.write] = [identity, write];
  }

  get identity(): Identity {
    return this.known;
  }

  /**
   * Stores the data directory ids of the servers that had none, and the cluster's id if it is
   * greater. Returns whether anything was new.
   */
  learn(folders: Readonly<Record<string, string>>, clusterId = ''): boolean {
    const before = this.known;
    this.change((known) => {
      for (const [name, id] of Object.entries(folders))
        if (name !== known.name) known.peers[name] ??= id;
      if (clusterId > (known.clusterId ?? '')) known.clusterId = clusterId;
    });
    return this.known !== before;
  }

  /**
   * Stores the address of a member.
   * @param replaced the address in the options, if the new address overrides it
   */
  list(name: string, listed: Listed, replaced?: string): void {
    this.change((known) => {
      known.addresses = { ...known.addresses, [name]: listed };
      if (replaced === undefined) delete known.replaced?.[name];
      else known.replaced = { ...known.replaced, [name]: replaced };
    });
  }

  protected change(recipe: (known: Draft<Identity>) => void): void {
    const identity = produce(this.known, recipe);
    if (identity !== this.known) this.write(identity);
    this.known = identity;
  }
}

export class DataDirectory extends IdentityStore {
  readonly disk: LogDisk;
  readonly chunks: ChunkDirectory;
  readonly directory: string;
  private readonly unlock: () => Promise<void>;
  /** The name of the identity's file. */
  private file: string;

  constructor(
    directory: string,
    identity: Identity,
    disk: LogDisk,
    unlock: () => Promise<void>,
    file: string = FILE,
  ) {
    super(identity, (changed) => writeIdentity(directory, changed, this.file));
    [this.directory, this.disk, this.unlock, this.file] = [directory, disk, unlock, file];
    this.chunks = new ChunkDirectory(new Files(directory));
  }

  /** Whether `finishRestore` is still to come. */
  get isRestoring(): boolean {
    return this.file === RESTORING;
  }

  /** Records that this server has joined, so other servers may now rely on its promises. */
  join(): void {
    this.change((known) => {
      known.joined = true;
    });
  }

  /**
   * Makes the data directory usable for later starts. Call it when the restored state is durable.
   */
  finishRestore(): void {
    const unfinished = join(this.directory, RESTORING);
    const finished = join(this.directory, FILE);
    renameSync(unfinished, finished);
    try {
      syncDirectory(this.directory);
    } catch (error) {
      renameSync(finished, unfinished);
      throw error;
    }
    this.file = FILE;
  }

  /** Makes later starts fail. An unfinished restore cannot start anyway, and may be repeated. */
  markSecondCluster(reason: string): void {
    if (!this.isRestoring) writeDurably(this.directory, SECOND_CLUSTER, reason);
  }

  /** Brings a data directory of format 1 to the current format. */
  raiseFormat(): void {
    if (this.identity.format < FORMAT)
      this.change((known) => {
        known.format = FORMAT;
      });
  }

  /** Closes the files and unlocks the data directory. */
  async close(): Promise<void> {
    await this.chunks.close();
    await this.disk.closed();
    await this.unlock();
  }
}

/**
 * Lists the files of an unfinished restore.
 * @throws StoreError unless the data directory is missing, is empty or contains such a restore
 */
export function checkRestorable(directory: string): readonly string[] {
  const files = existsSync(directory) ? foreignFiles(directory) : [];
  if (files.includes(FILE) || (files.length > 0 && !files.includes(RESTORING)))
    throw new StoreError(
      `${directory} is not empty: restore into a new directory, or start a restored server with replicate`,
    );
  return files.filter(holdsData);
}

/** Whether a name in a data directory is that of the log, its mark or a snapshot. */
export function holdsData(name: string): boolean {
  return /^(mark|(log|base)-\d+|chunk-[0-9a-f-]+)(\.new)?$/.test(name);
}

/** Discards any earlier attempt, which no client has used. */
function beginRestore(directory: string, { name, asked, defaults }: Owner): Identity {
  for (const file of checkRestorable(directory)) rmSync(join(directory, file));
  return newIdentity(directory, name, { ...defaults, ...asked }, RESTORING);
}

/** @throws StoreError unless a server can begin in this data directory, which has no identity */
export function checkUnused(directory: string): void {
  // A server that was killed during its first start may have left an unfinished identity file.
  const files = foreignFiles(directory).filter((file) => file !== `${FILE}.new`);
  if (files.includes(RESTORING))
    throw new StoreError(`the restore into ${directory} has not finished: call restore again`);
  if (files.length > 0)
    throw new StoreError(
      `${directory} has files but no ${FILE} (it contains ${JSON.stringify(files[0])}): it is not the data directory of a server, or has lost the file that names its owner`,
    );
}

/**
 * Reads the data directory's identity, or creates one.
 * @throws StoreError if the data directory belongs to another server or cluster
 */
function recognize(directory: string, { name, asked, defaults, isComplete }: Owner): Identity {
  const found = readIdentity(directory);
  if (found === undefined) {
    checkUnused(directory);
    return newIdentity(directory, name, { ...defaults, ...asked });
  }
  if (found.name !== name)
    throw new StoreError(
      `${directory} belongs to ${found.name}, not to ${name}: give each server its own data directory`,
    );
  if (existsSync(join(directory, SECOND_CLUSTER)))
    throw new StoreError(`${directory}: ${readFileSync(join(directory, SECOND_CLUSTER), 'utf8')}`);
  rmSync(join(directory, `${FILE}.new`), { force: true });
  if (isComplete === true && !found.joined) {
    const corrected = { ...found, agreed: { ...defaults, ...asked } };
    writeIdentity(directory, corrected);
    return corrected;
  }
  const other = Object.keys(asked).find((what) => asked[what] !== found.agreed[what]);
  if (other !== undefined)
    throw new StoreError(
      `${directory} belongs to a cluster with ${other} ${found.agreed[other]}, which cannot change to ${asked[other]}`,
    );
  return found;
}

/**
 * Creates a directory and its missing parents, and syncs each parent so that the directories
 * survive a crash.
 */
function makeDirectory(directory: string, isRestoring: boolean): void {
  const first = mkdirSync(directory, { recursive: true, mode: PRIVATE.directory });
  // Locking takes time and can fail, and an empty data directory would start as an empty cluster.
  if (isRestoring && (first !== undefined || foreignFiles(directory).length === 0))
    appendFileSync(join(directory, RESTORING), '', { mode: PRIVATE.file });
  if (first === undefined) return;
  for (let made = resolve(directory); made.length >= resolve(first).length; made = dirname(made))
    syncDirectory(dirname(made));
}

/**
 * Opens or creates a server's data directory.
 * @throws StoreError if it belongs to another server or cluster, cannot be read, or is in use
 */
export async function openDataDirectory(
  directory: string,
  owner: Owner,
  warn?: (reason: string, event: string) => void,
): Promise<DataDirectory> {
  const { isRestoring = false } = owner;
  makeDirectory(directory, isRestoring);
  const unlock = await lockDirectory(directory);
  try {
    const identity = isRestoring ? beginRestore(directory, owner) : recognize(directory, owner);
    const disk = new LogDisk(new Files(directory), identity.store, undefined, (reason) =>
      warn?.(reason, 'disk-repaired'),
    );
    if (!identity.joined) await disk.begin();
    const opened = new DataDirectory(
      resolve(directory),
      identity,
      disk,
      unlock,
      isRestoring ? RESTORING : FILE,
    );
    opened.raiseFormat();
    return opened;
  } catch (error) {
    await unlock();
    throw error;
  }
}
