import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { read } from '../../../core/index.ts';
import { messageOf } from '../world/errors.ts';
import { PRIVATE, syncDirectory } from './files.ts';

/** The JSON file that says which server and cluster a data directory belongs to. */

/**
 * The format of a data directory. Format 1 has no chunks of snapshots. Opening
 * it raises its format, because the releases that know only format 1 would skip what they cannot
 * decode.
 */
export const FORMAT = 2;
export const FILE = 'server.json';
/**
 * The file's name until a restore has stored its state. No release starts a server in a data
 * directory that has files but lacks `FILE`.
 */
export const RESTORING = 'unfinished-restore.json';
/**
 * A server refuses to start while its data directory contains this file, which gives the reason.
 */
export const SECOND_CLUSTER = 'second-cluster';

/** The facts that a server stores about itself and the others, for any protocol. */
export interface Identity {
  readonly format: number;
  readonly name: string;
  /**
   * The data directory's unique id. A server that comes back with a different id has lost its data.
   */
  readonly store: string;
  /**
   * Whether the server has joined the cluster. Until then it has made no promise that it could
   * forget.
   */
  readonly joined: boolean;
  /** The cluster-wide settings, fixed when the cluster was created. */
  readonly agreed: Readonly<Record<string, string>>;
  /** The data directory ids of the other servers that have joined, by server name. */
  readonly peers: Readonly<Record<string, string>>;
  /**
   * Where the other members listen, in a cluster that takes members at run time (see `Directory`).
   */
  readonly addresses?: Readonly<Record<string, Listed>>;
  /** The cluster's unique id (see `isSameCluster`). */
  readonly clusterId?: string;
  /**
   * The addresses in this server's options that a change of address has made obsolete, by server
   * name.
   */
  readonly replaced?: Readonly<Record<string, string>>;
}

/**
 * Release 0.6.0 rejects new fields, but must open the data directory if an upgrade is rolled back.
 * So the file stores the later fields in `peers`, under keys with a comma, which no name contains.
 */
const CLUSTER_ID = ',cluster-id';
const REPLACED = ',replaced,';

/** Separates the data directory ids in a stored `peers` from the other fields. */
function unpackPeers(
  stored: Readonly<Record<string, string>>,
): Pick<Identity, 'peers' | 'clusterId' | 'replaced'> {
  const { [CLUSTER_ID]: clusterId, ...others } = stored;
  const entries = Object.entries(others);
  const replaced = entries.flatMap(([key, address]) =>
    key.startsWith(REPLACED) ? [[key.slice(REPLACED.length), address]] : [],
  );
  return {
    peers: Object.fromEntries(entries.filter(([key]) => !key.startsWith(REPLACED))),
    ...(clusterId !== undefined && { clusterId }),
    ...(replaced.length > 0 && { replaced: Object.fromEntries(replaced) }),
  };
}

/** The address of a server. A correction has a higher version. */
export interface Listed {
  readonly address: string;
  readonly version: number;
}

/** Validates untrusted data as a table of addresses. */
export const readAddresses: (x: unknown) => Readonly<Record<string, Listed>> | undefined =
  read.record(read.object<Listed>({ address: read.name, version: read.index }));

const { fieldsOf, flag, name, peek, record, text } = read;

/**
 * The data directory is damaged, in use, or belongs to another server or cluster, so the server
 * must not start with it.
 */
export class StoreError extends Error {
  override name = 'StoreError';
}

/** Replaces a file atomically, and blocks until it is durable. */
export function writeDurably(directory: string, file: string, text: string): void {
  const path = join(directory, file);
  const temporary = `${path}.new`;
  try {
    writeFileSync(temporary, text, { flush: true, mode: PRIVATE.file });
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
  syncDirectory(directory);
}

/**
 * Encodes a checksum of the JSON as spaces and tabs, to be appended to it. Release 0.6.0 expects
 * it there, and would reject a new field.
 */
function sealOf(text: string): string {
  return crc32(text).toString(2).padStart(32, '0').replaceAll('0', ' ').replaceAll('1', '\t');
}

/** Verifies the checksum. Files from earlier versions have none, and pass. */
function hasValidSeal(text: string): boolean {
  const end = text.lastIndexOf('}') + 1;
  const seal = text.slice(end).replaceAll('\n', '');
  return seal === '' || seal === sealOf(text.slice(0, end));
}

/** Returns `undefined` if the data directory has no identity yet. @throws StoreError */
export function readIdentity(directory: string): Identity | undefined {
  const path = join(directory, FILE);
  if (!existsSync(path)) return undefined;
  const written = readFileSync(path, 'utf8');
  let said: unknown;
  try {
    said = JSON.parse(written);
  } catch (error) {
    throw new StoreError(`${path} cannot be read: ${messageOf(error)}`);
  }
  const format = peek(said, 'format');
  if (typeof format === 'number' && format > FORMAT)
    throw new StoreError(
      `${directory} was written by a newer version of lockstep (it has format ${format}, but this version reads up to ${FORMAT})`,
    );
  const addresses = readAddresses(peek(said, 'addresses'));
  const [, ...fields] =
    fieldsOf(said, [
      'format',
      'name',
      'store',
      'joined',
      'agreed',
      'peers',
      ...(addresses ? ['addresses'] : []),
    ]) ?? [];
  const found = [
    name(fields[0]),
    name(fields[1]),
    flag(fields[2]),
    record(text)(fields[3]),
    record(name)(fields[4]),
  ] as const;
  if ((format !== 1 && format !== FORMAT) || !hasValidSeal(written) || !read.all(found))
    throw new StoreError(`${path} is damaged, or is not a lockstep file`);
  const [server, store, joined, agreed, peers] = found;
  return {
    format,
    name: server,
    store,
    joined,
    agreed,
    ...unpackPeers(peers),
    ...(addresses && { addresses }),
  };
}

/** @throws Error if the write fails */
export function writeIdentity(
  directory: string,
  { clusterId, replaced = {}, ...identity }: Identity,
  file: string = FILE,
): void {
  const obsolete = Object.fromEntries(
    Object.entries(replaced).map(([name, address]) => [REPLACED + name, address]),
  );
  const said = JSON.stringify(
    { ...identity, peers: { ...identity.peers, [CLUSTER_ID]: clusterId, ...obsolete } },
    undefined,
    2,
  );
  writeDurably(directory, file, `${said}\n${sealOf(said)}\n`);
}

/**
 * Ends the id of a data directory that a restore has created. As a part of the id, it reaches all
 * members.
 */
const RESTORED = '-restored';

export const isRestored = (id = ''): boolean => id.endsWith(RESTORED);

/** A UUID of version 7, which begins with its creation time in milliseconds. */
export function newDirectoryId(time: number, isForRestore = false): string {
  const digits = Math.floor(time).toString(16).padStart(12, '0');
  return `${digits.slice(0, 8)}-${digits.slice(8)}-7${randomUUID().slice(15)}${isForRestore ? RESTORED : ''}`;
}

/**
 * Returns a key that sorts data directory ids by age. The random ids of earlier releases count as
 * the oldest.
 */
export const createdAt = (id = ''): string => (id.charAt(14) === '7' ? id.slice(0, 13) : '');

/** Creates and stores the identity of a new data directory. */
export function newIdentity(
  directory: string,
  server: string,
  agreed: Readonly<Record<string, string>>,
  file: string = FILE,
): Identity {
  const identity = {
    format: FORMAT,
    name: server,
    store: newDirectoryId(Date.now(), file === RESTORING),
    joined: false,
    agreed,
    peers: {},
  };
  writeIdentity(directory, identity, file);
  return identity;
}
