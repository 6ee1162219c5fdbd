import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { read } from '../../../core/index.ts';
import { syncFolder } from './files.ts';

/** Whose folder it is: one file of JSON beside the records, written whole. */

/**
 * The newest format of a folder. A folder begins with format 1. Format 2 has the same files, and keeps out the releases before 0.2.0, which skip
 * commands that they cannot decode.
 */
export const FORMAT = 2;
export const FILE = 'server.json';

/** What a server knows of itself and of the others, whatever its protocol. */
export interface Identity {
  readonly format: number;
  readonly name: string;
  /** A name that no other store has: a server that comes back with another one has lost its disk. */
  readonly store: string;
  /** Has it taken part? Before that, nobody has heard anything of it that it could have forgotten. */
  readonly joined: boolean;
  /** What was agreed on when the cluster began. */
  readonly agreed: Readonly<Record<string, string>>;
  /** The stores of the other servers, by name, as they have taken part. */
  readonly peers: Readonly<Record<string, string>>;
  /** Where the other members listen, in a cluster that takes members at run time (../directory.ts). */
  readonly addresses?: Readonly<Record<string, Listed>>;
}

/** The address of a server. A correction has a higher version. */
export interface Listed {
  readonly address: string;
  readonly version: number;
}

/** Reads addresses from data of unknown origin. */
export const readAddresses: (x: unknown) => Readonly<Record<string, Listed>> | undefined = read.record(
  read.object<Listed>({ address: read.name, version: read.index }),
);

const { fieldsOf, flag, name, peek, record, text } = read;

/** A folder that is not this server's, or that cannot be read: the server must not take part with it. */
export class StoreError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'StoreError';
  }
}

/** Puts a file in its place as a whole, and returns when it is on the disk. */
function writeDurably(folder: string, file: string, text: string): void {
  const path = join(folder, file);
  const temporary = `${path}.new`;
  writeFileSync(temporary, text, { flush: true });
  renameSync(temporary, path);
  syncFolder(folder);
}

/**
 * The checksum of a text of JSON, as blanks and tabs. It follows the text, where an earlier version passes over it: that knows exactly the fields that there are.
 */
function sealOf(text: string): string {
  return crc32(text).toString(2).padStart(32, '0').replaceAll('0', ' ').replaceAll('1', '\t');
}

/** Is the text as it was written? One of an earlier version has no seal. */
function isWhole(text: string): boolean {
  const end = text.lastIndexOf('}') + 1;
  const seal = text.slice(end).replaceAll('\n', '');
  return seal === '' || seal === sealOf(text.slice(0, end));
}

/** What the folder says; `undefined` where there is nothing yet. @throws StoreError */
export function readIdentity(folder: string): Identity | undefined {
  const path = join(folder, FILE);
  if (!existsSync(path)) return undefined;
  const written = readFileSync(path, 'utf8');
  let said: unknown;
  try {
    said = JSON.parse(written);
  } catch (error) {
    throw new StoreError(`${path} cannot be read: ${error instanceof Error ? error.message : error}`);
  }
  const format = peek(said, 'format');
  if (typeof format === 'number' && format > FORMAT)
    throw new StoreError(
      `${folder} was written by a newer version of lockstep (it has format ${format}, but this version reads up to ${FORMAT})`,
    );
  const addresses = readAddresses(peek(said, 'addresses'));
  const [, ...fields] = fieldsOf(said, ['format', 'name', 'store', 'joined', 'agreed', 'peers', ...(addresses ? ['addresses'] : [])]) ?? [];
  const found = [name(fields[0]), name(fields[1]), flag(fields[2]), record(text)(fields[3]), record(name)(fields[4])] as const;
  if ((format !== 1 && format !== FORMAT) || !isWhole(written) || !read.all(found))
    throw new StoreError(`${path} is damaged, or is not a lockstep file`);
  const [server, store, joined, agreed, peers] = found;
  return { format, name: server, store, joined, agreed, peers, ...(addresses && { addresses }) };
}

/** @throws Error where the disk does not take it */
export function writeIdentity(folder: string, identity: Identity): void {
  const said = JSON.stringify(identity, undefined, 2);
  writeDurably(folder, FILE, `${said}\n${sealOf(said)}\n`);
}

/** An identity for a folder that has none. */
export function newIdentity(folder: string, server: string, agreed: Readonly<Record<string, string>>): Identity {
  const identity = { format: 1, name: server, store: randomUUID(), joined: false, agreed, peers: {} };
  writeIdentity(folder, identity);
  return identity;
}
