import { appendFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type Draft, produce } from '../../../core/index.ts';
import { ChunkFolder } from './chunk-folder.ts';
import { Files, PRIVATE, syncFolder } from './files.ts';
import { lockFolder } from './folder-lock.ts';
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
 * A server's data folder, with its identity and its records. Only one process can open it at a
 * time.
 */

type Agreed = Readonly<Record<string, string>>;

/** The expected owner of a folder. */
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
   * Set if the server's state comes from a backup. Only another restore can open the folder until
   * `finishRestore` is called.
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
   * Stores the folder ids of the servers that had none, and the cluster's id if it is greater.
   * Returns whether anything was new.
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

export class DataFolder extends IdentityStore {
  readonly disk: LogDisk;
  readonly chunks: ChunkFolder;
  readonly folder: string;
  private readonly unlock: () => Promise<void>;
  /** The name of the identity's file. */
  private file: string;

  constructor(
    folder: string,
    identity: Identity,
    disk: LogDisk,
    unlock: () => Promise<void>,
    file: string = FILE,
  ) {
    super(identity, (changed) => writeIdentity(folder, changed, this.file));
    [this.folder, this.disk, this.unlock, this.file] = [folder, disk, unlock, file];
    this.chunks = new ChunkFolder(new Files(folder));
  }

  /** Records that this server has joined, so other servers may now rely on its promises. */
  join(): void {
    this.change((known) => {
      known.joined = true;
    });
  }

  /** Makes the folder usable for later starts. Call it when the restored state is durable. */
  finishRestore(): void {
    const unfinished = join(this.folder, RESTORING);
    const finished = join(this.folder, FILE);
    renameSync(unfinished, finished);
    try {
      syncFolder(this.folder);
    } catch (error) {
      renameSync(finished, unfinished);
      throw error;
    }
    this.file = FILE;
  }

  /** Makes later starts fail. An unfinished restore cannot start anyway, and may be repeated. */
  markSecondCluster(reason: string): void {
    if (this.file === FILE) writeDurably(this.folder, SECOND_CLUSTER, reason);
  }

  /** Brings a folder of format 1 to the current format. */
  raiseFormat(): void {
    if (this.identity.format < FORMAT)
      this.change((known) => {
        known.format = FORMAT;
      });
  }

  /** Closes the files and unlocks the folder. */
  async close(): Promise<void> {
    await this.chunks.close();
    await this.disk.closed();
    await this.unlock();
  }
}

/**
 * Lists the files of an unfinished restore.
 * @throws StoreError unless the folder is missing, is empty or contains such a restore
 */
export function checkRestorable(folder: string): readonly string[] {
  const files = existsSync(folder) ? foreignFiles(folder) : [];
  if (files.includes(FILE) || (files.length > 0 && !files.includes(RESTORING)))
    throw new StoreError(
      `${folder} is not empty: restore into a new directory, or start a restored server with replicate`,
    );
  return files.filter(holdsData);
}

/** Whether a name in a data folder is that of the log, its mark or a snapshot. */
export function holdsData(name: string): boolean {
  return /^(mark|(log|base)-\d+|chunk-[0-9a-f-]+)(\.new)?$/.test(name);
}

/** Discards any earlier attempt, which no client has used. */
function beginRestore(folder: string, { name, asked, defaults }: Owner): Identity {
  for (const file of checkRestorable(folder)) rmSync(join(folder, file));
  return newIdentity(folder, name, { ...defaults, ...asked }, RESTORING);
}

/** @throws StoreError unless a server can begin in this folder, which has no identity */
export function checkUnused(folder: string): void {
  // A server that was killed during its first start may have left an unfinished identity file.
  const files = foreignFiles(folder).filter((file) => file !== `${FILE}.new`);
  if (files.includes(RESTORING))
    throw new StoreError(`the restore into ${folder} has not finished: call restore again`);
  if (files.length > 0)
    throw new StoreError(
      `${folder} has files but no ${FILE} (it contains ${JSON.stringify(files[0])}): it is not the data directory of a server, or has lost the file that names its owner`,
    );
}

/**
 * Reads the folder's identity, or creates one.
 * @throws StoreError if the folder belongs to another server or cluster
 */
function recognize(folder: string, { name, asked, defaults, isComplete }: Owner): Identity {
  const found = readIdentity(folder);
  if (found === undefined) {
    checkUnused(folder);
    return newIdentity(folder, name, { ...defaults, ...asked });
  }
  if (found.name !== name)
    throw new StoreError(
      `${folder} belongs to ${found.name}, not to ${name}: give each server its own data directory`,
    );
  if (existsSync(join(folder, SECOND_CLUSTER)))
    throw new StoreError(`${folder}: ${readFileSync(join(folder, SECOND_CLUSTER), 'utf8')}`);
  rmSync(join(folder, `${FILE}.new`), { force: true });
  if (isComplete === true && !found.joined) {
    const corrected = { ...found, agreed: { ...defaults, ...asked } };
    writeIdentity(folder, corrected);
    return corrected;
  }
  const other = Object.keys(asked).find((what) => asked[what] !== found.agreed[what]);
  if (other !== undefined)
    throw new StoreError(
      `${folder} belongs to a cluster with ${other} ${found.agreed[other]}, which cannot change to ${asked[other]}`,
    );
  return found;
}

/**
 * Creates a folder and its missing parents, and syncs each parent so that the folders survive a
 * crash.
 */
function makeFolder(folder: string, isRestoring: boolean): void {
  const first = mkdirSync(folder, { recursive: true, mode: PRIVATE.folder });
  // Locking takes time and can fail, and an empty folder would start as an empty cluster.
  if (isRestoring && (first !== undefined || foreignFiles(folder).length === 0))
    appendFileSync(join(folder, RESTORING), '', { mode: PRIVATE.file });
  if (first === undefined) return;
  for (let made = resolve(folder); made.length >= resolve(first).length; made = dirname(made))
    syncFolder(dirname(made));
}

/**
 * Opens or creates a server's data folder.
 * @throws StoreError if it belongs to another server or cluster, cannot be read, or is in use
 */
export async function openDataFolder(
  folder: string,
  owner: Owner,
  warn?: (reason: string, event: string) => void,
): Promise<DataFolder> {
  const { isRestoring = false } = owner;
  makeFolder(folder, isRestoring);
  const unlock = await lockFolder(folder, (reason) => warn?.(reason, 'weak-lock'));
  try {
    const identity = isRestoring ? beginRestore(folder, owner) : recognize(folder, owner);
    const disk = new LogDisk(new Files(folder), identity.store, undefined, (reason) =>
      warn?.(reason, 'disk-repaired'),
    );
    if (!identity.joined) await disk.begin();
    const opened = new DataFolder(
      resolve(folder),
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
