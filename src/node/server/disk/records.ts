import { readSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { assert } from '../../../core/index.ts';
import type { Key } from '../world/world.ts';

/**
 * The records of a file, as bytes. Each begins at a block of its own, so that one that is torn spoils no other, and has a checksum that is
 * right in this file of this store alone (spec/storage/LogFile.tla: `Good`). All numbers are little-endian.
 *
 * | bytes | what |
 * |---|---|
 * | 4 | checksum of all that follows, begun with that of the store and the file |
 * | 4 | length of the contents |
 * | 6 | number of the record in the file, from 0 |
 * | 1 | kind |
 * | ... | contents: changes, one after another |
 *
 * A change is a group (4), a part (1), an index (6), the length of the value (4; the greatest number: the record is removed), and the value
 * in UTF-8.
 */

/** Disks write a block as a whole, or at least without harm to its neighbours. */
export const BLOCK = 4096;
/** The bytes of a record before its contents. */
export const HEAD = 15;
const CHANGE_HEAD = 15;
const REMOVED = 0xffff_ffff;
/** What stands for a part in a file, and its order. Whoever adds a part gives it the next number: those that there are stay as they are. */
const CODES: Readonly<Record<Key['part'], number>> = { log: 0, machine: 1, meta: 2, snapshot: 3 };
const PARTS: ReadonlyMap<number, Key['part']> = new Map(
  Object.entries(CODES).flatMap(([name, code]) => (isPart(name) ? [[code, name] as const] : [])),
);

function isPart(name: string): name is Key['part'] {
  return Object.hasOwn(CODES, name);
}

/** By group, part and index. */
export function compareKeys(a: Key, b: Key): number {
  return a.group - b.group || CODES[a.part] - CODES[b.part] || a.index - b.index;
}

/** `begin`: the file is in use; `changes`: one write; `end`: there is no more in this file. */
export type Kind = 'begin' | 'changes' | 'end';
const KINDS: readonly Kind[] = ['begin', 'changes', 'end'];

/** What a record says of itself. */
interface Head {
  readonly checksum: number;
  readonly length: number;
  readonly number: number;
  readonly kind: Kind;
}

/** The bytes that a record takes, with the rest of its last block. */
export function spaceFor(length: number): number {
  return Math.ceil((HEAD + length) / BLOCK) * BLOCK;
}

/** The value that the checksums of a file begin with. */
export function seedOf(store: string, file: string): number {
  return crc32(`${store} ${file}`);
}

/** As `Change` of the server; the value may be the bytes that it has on the disk. */
export interface RawChange {
  readonly key: Key;
  readonly value: string | Uint8Array | undefined;
}

const lengthOf = (value: RawChange['value']): number => (typeof value === 'string' ? Buffer.byteLength(value) : (value?.length ?? 0));

/** A record, ready to be written at the beginning of a block. */
export function encodeRecord(seed: number, number: number, kind: Kind, changes: readonly RawChange[]): Buffer {
  let length = 0;
  for (const { value } of changes) length += CHANGE_HEAD + lengthOf(value);
  const bytes = Buffer.allocUnsafe(spaceFor(length));
  let at = HEAD;
  for (const { key, value } of changes) {
    const from = at + CHANGE_HEAD;
    const size = typeof value === 'string' ? bytes.write(value, from) : (value?.length ?? 0);
    if (typeof value === 'object') bytes.set(value, from);
    bytes.writeUInt32LE(key.group, at);
    bytes.writeUInt8(CODES[key.part], at + 4);
    bytes.writeUIntLE(key.index, at + 5, 6);
    bytes.writeUInt32LE(value === undefined ? REMOVED : size, at + 11);
    at = from + size;
  }
  assert(at === HEAD + length, 'a record is not as long as it says');
  bytes.fill(0, at);
  bytes.writeUInt32LE(length, 4);
  bytes.writeUIntLE(number, 8, 6);
  bytes.writeUInt8(KINDS.indexOf(kind), 14);
  bytes.writeUInt32LE(crc32(bytes.subarray(4, HEAD + length), seed));
  return bytes;
}

/** Where the value of a change stands in its record, in bytes. */
interface Place {
  readonly from: number;
  readonly to: number;
}

/** Where values of these lengths stand in a record that has nothing else. */
export function placesOf(lengths: readonly number[]): readonly Place[] {
  let end = HEAD;
  return lengths.map((length) => {
    const from = end + CHANGE_HEAD;
    end = from + length;
    return { from, to: end };
  });
}

/** What stands at the beginning of a block, if it can be a record. */
export function headOf(block: Buffer): Head | undefined {
  const kind = KINDS[block.readUInt8(14)];
  if (kind === undefined) return undefined;
  return { checksum: block.readUInt32LE(), length: block.readUInt32LE(4), number: block.readUIntLE(8, 6), kind };
}

/** Is it what was written here? */
export function isGood(seed: number, { checksum, length }: Head, bytes: Buffer): boolean {
  return bytes.length >= HEAD + length && crc32(bytes.subarray(4, HEAD + length), seed) === checksum;
}

/** The changes of a good record: where their values stand. */
export function changesIn(bytes: Buffer): readonly { readonly key: Key; readonly place: Place | undefined }[] {
  const changes: { readonly key: Key; readonly place: Place | undefined }[] = [];
  const end = HEAD + bytes.readUInt32LE(4);
  for (let at = HEAD; at < end; ) {
    const size = bytes.readUInt32LE(at + 11);
    const part = PARTS.get(bytes.readUInt8(at + 4));
    if (part === undefined) throw new Error('a record with a part that there is not');
    const key: Key = { group: bytes.readUInt32LE(at), part, index: bytes.readUIntLE(at + 5, 6) };
    const from = at + CHANGE_HEAD;
    at = from + (size === REMOVED ? 0 : size);
    changes.push({ key, place: size === REMOVED ? undefined : { from, to: at } });
  }
  return changes;
}

/** What a file of records has. */
export interface FileContents {
  /** How many records can be read from the beginning. */
  readonly count: number;
  /** Where the last of them begins, and where the next one would, in bytes. */
  readonly last: number;
  readonly end: number;
  /** Does the last one say that there is no more? */
  readonly isEnded: boolean;
  /**
   * Is there a good record behind one that cannot be read? As a record is written when the one before it is on the disk, that was no tail which
   * was being written when the machine stopped: the disk has lost what it had.
   */
  readonly isCorrupt: boolean;
  /** The blocks behind the end that are not empty: a tail that has to be erased. */
  readonly behind: readonly number[];
}

/** Bytes of a file, as many as there are. */
export function readAt(fd: number, at: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  let done = 0;
  while (done < length) {
    const n = readSync(fd, bytes, done, length - done, at + done);
    if (n === 0) break;
    done += n;
  }
  return bytes.subarray(0, done);
}

/** The good record that begins with this block, if one does. @param least numbers below are those of other records */
function recordAt(
  fd: number,
  at: number,
  block: Buffer,
  size: number,
  seed: number,
  least: number,
): { head: Head; bytes: Buffer } | undefined {
  const head = block.length < BLOCK ? undefined : headOf(block);
  if (head === undefined || head.number < least || at + spaceFor(head.length) > size) return undefined;
  const space = spaceFor(head.length);
  const bytes = space === BLOCK ? block : readAt(fd, at, space);
  return isGood(seed, head, bytes) ? { head, bytes } : undefined;
}

const EMPTY = Buffer.alloc(BLOCK);

/**
 * Reads the records of a file, in order: spec/storage/LogFile.tla, `Recover` and `Refuse`.
 * @param size the length of the file, in bytes
 * @param seed see `seedOf`
 */
export function readRecords(fd: number, size: number, seed: number, take: (record: Buffer, at: number) => void): FileContents {
  let [count, last, end, isEnded] = [0, 0, 0, false];
  while (!isEnded) {
    const record = recordAt(fd, end, readAt(fd, end, BLOCK), size, seed, count);
    if (record === undefined || record.head.number !== count) break;
    take(record.bytes, end);
    count += 1;
    [last, end] = [end, end + record.bytes.length];
    isEnded = record.head.kind === 'end';
  }
  const behind: number[] = [];
  let isCorrupt = false;
  for (let at = end; at < size && !isEnded && !isCorrupt; at += BLOCK) {
    const block = readAt(fd, at, BLOCK);
    if (block.equals(EMPTY)) continue;
    behind.push(at);
    isCorrupt = recordAt(fd, at, block, size, seed, count) !== undefined;
  }
  return { count, last, end, isEnded, isCorrupt, behind };
}
