import { crc32 } from 'node:zlib';
import { assert } from '../../../core/index.ts';
import type { Key } from '../world/world.ts';
import type { FileSystem } from './system.ts';

/**
 * The binary format of records. Each record starts on its own block, so a torn write cannot damage
 * another record. Its checksum is valid only in this file of this directory (`Good` in
 * spec/storage/LogFile.tla). All numbers are little-endian.
 *
 * | bytes | field |
 * |---|---|
 * | 4 | checksum of the rest, seeded with the directory's id and the file's name |
 * | 4 | length of the contents |
 * | 6 | number of the record in the file, from 0 |
 * | 1 | kind |
 * | ... | contents: a sequence of changes |
 *
 * A change consists of a group (4), a part (1), an index (6), the length of the value (4), and the
 * value in UTF-8. The maximum length marks a deletion.
 */

/** Disks write a block as a whole, or at least without harm to its neighbours. */
export const BLOCK = 4096;
/** The size of a record's header, in bytes. */
export const HEAD = 15;
const CHANGE_HEAD = 15;
const REMOVED = 0xffff_ffff;
/** A part's index is its stored code, and also its sort order. Existing codes must never change. */
const PARTS: readonly Key['part'][] = ['log', 'machine', 'meta', 'snapshot'];

/** Orders keys by group, part and index. */
export function compareKeys(a: Key, b: Key): number {
  return a.group - b.group || PARTS.indexOf(a.part) - PARTS.indexOf(b.part) || a.index - b.index;
}

/** `begin` opens a log file, `changes` holds one write, and `end` closes a file. */
export type Kind = 'begin' | 'changes' | 'end';
const KINDS: readonly Kind[] = ['begin', 'changes', 'end'];

/** A record's header. */
interface Head {
  readonly checksum: number;
  readonly length: number;
  readonly number: number;
  readonly kind: Kind;
}

/** Rounds a size up to whole blocks. */
export function roundUp(size: number): number {
  return Math.ceil(size / BLOCK) * BLOCK;
}

/** The size of a record on disk, including padding to a whole block. */
export function spaceFor(length: number): number {
  return roundUp(HEAD + length);
}

/** The initial value of the checksums in a file. */
export function seedOf(store: string, file: string): number {
  return crc32(`${store} ${file}`);
}

/** Like `Change`, but the value may already be encoded as bytes. */
export interface RawChange {
  readonly key: Key;
  readonly value: string | Uint8Array | undefined;
}

const lengthOf = (value: RawChange['value']): number =>
  typeof value === 'string' ? Buffer.byteLength(value) : (value?.length ?? 0);

/** Encodes a record, padded to whole blocks. */
export function encodeRecord(
  seed: number,
  number: number,
  kind: Kind,
  changes: readonly RawChange[],
): Buffer {
  let length = 0;
  for (const { value } of changes) length += CHANGE_HEAD + lengthOf(value);
  const bytes = Buffer.allocUnsafe(spaceFor(length));
  let at = HEAD;
  for (const { key, value } of changes) {
    const from = at + CHANGE_HEAD;
    const size = typeof value === 'string' ? bytes.write(value, from) : (value?.length ?? 0);
    if (typeof value === 'object') bytes.set(value, from);
    bytes.writeUInt32LE(key.group, at);
    bytes.writeUInt8(PARTS.indexOf(key.part), at + 4);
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

/** The byte range of a value within its record. */
interface Place {
  readonly from: number;
  readonly to: number;
}

/** Computes the byte ranges of values with these lengths, in a record that contains only them. */
export function placesOf(lengths: readonly number[]): readonly Place[] {
  let end = HEAD;
  return lengths.map((length) => {
    const from = end + CHANGE_HEAD;
    end = from + length;
    return { from, to: end };
  });
}

/** Parses the header at the start of a block. Returns `undefined` if it cannot be a header. */
export function headOf(block: Buffer): Head | undefined {
  const kind = block.length < BLOCK ? undefined : KINDS[block.readUInt8(14)];
  if (kind === undefined) return undefined;
  return {
    checksum: block.readUInt32LE(),
    length: block.readUInt32LE(4),
    number: block.readUIntLE(8, 6),
    kind,
  };
}

/** Verifies a record's checksum. */
export function isGood(seed: number, { checksum, length }: Head, bytes: Buffer): boolean {
  return (
    bytes.length >= HEAD + length && crc32(bytes.subarray(4, HEAD + length), seed) === checksum
  );
}

/**
 * Lists the keys in a valid record, each with the byte range of its value. Deletions have no range.
 */
export function changesIn(
  bytes: Buffer,
): readonly { readonly key: Key; readonly place: Place | undefined }[] {
  const changes: { readonly key: Key; readonly place: Place | undefined }[] = [];
  const end = HEAD + bytes.readUInt32LE(4);
  for (let at = HEAD; at < end; ) {
    const size = bytes.readUInt32LE(at + 11);
    const part = PARTS[bytes.readUInt8(at + 4)];
    if (part === undefined) throw new Error('a record with a part that there is not');
    const key: Key = { group: bytes.readUInt32LE(at), part, index: bytes.readUIntLE(at + 5, 6) };
    const from = at + CHANGE_HEAD;
    at = from + (size === REMOVED ? 0 : size);
    changes.push({ key, place: size === REMOVED ? undefined : { from, to: at } });
  }
  return changes;
}

/** The result of scanning a file. */
export interface FileContents {
  /** The number of valid records at the start of the file. */
  readonly count: number;
  /** The offset of the last valid record. `end` is the offset after it. */
  readonly last: number;
  readonly end: number;
  /** Whether the last record is an end record. */
  readonly isEnded: boolean;
  /**
   * Whether a valid record follows an invalid one. A crash cannot cause this, because each record
   * is durable before the next is written, so the disk has lost data.
   */
  readonly isCorrupt: boolean;
  /** The offsets of non-empty blocks after the last valid record, which must be erased. */
  readonly behind: readonly number[];
}

/** Reads `length` bytes, or fewer at the end of the file. */
export function readAt(fs: FileSystem, fd: number, at: number, length: number): Buffer {
  return readInto(fs, Buffer.allocUnsafe(length), fd, at);
}

function readInto(fs: FileSystem, bytes: Buffer, fd: number, at: number): Buffer {
  let done = 0;
  while (done < bytes.length) {
    const n = fs.readSync(fd, bytes, done, bytes.length - done, at + done);
    if (n === 0) break;
    done += n;
  }
  return bytes.subarray(0, done);
}

/** Like `readAt`, but the bytes are valid only until the next call. */
type Read = (at: number, length: number) => Buffer;

/** Reads many blocks at once, because a log has thousands of records of one block. */
function readingAhead(fs: FileSystem, fd: number): Read {
  const buffer = Buffer.allocUnsafe(64 * BLOCK);
  let begin: number = 0;
  let known: Buffer = buffer.subarray(0, 0);
  return (at, length) => {
    if (length > buffer.length) return readAt(fs, fd, at, length);
    if (at < begin || at + length > begin + known.length)
      [begin, known] = [at, readInto(fs, buffer, fd, at)];
    return known.subarray(at - begin, at - begin + length);
  };
}

/**
 * Returns the valid record at this offset, if any.
 * @param least the lowest record number to accept
 */
function recordAt(
  read: Read,
  at: number,
  size: number,
  seed: number,
  least: number,
): { head: Head; bytes: Buffer } | undefined {
  const head = headOf(read(at, BLOCK));
  if (head === undefined || head.number < least || at + spaceFor(head.length) > size)
    return undefined;
  const bytes = read(at, spaceFor(head.length));
  return isGood(seed, head, bytes) ? { head, bytes } : undefined;
}

const EMPTY = Buffer.alloc(BLOCK);

/**
 * Reads the records of a file, in order: spec/storage/LogFile.tla, `Recover` and `Refuse`.
 * @param size the length of the file, in bytes
 * @param seed see `seedOf`
 * @param take gets each record, and must not keep its bytes
 */
export function readRecords(
  fs: FileSystem,
  fd: number,
  size: number,
  seed: number,
  take: (record: Buffer, at: number) => void,
): FileContents {
  const read = readingAhead(fs, fd);
  let count = 0;
  let last = 0;
  let end = 0;
  let isEnded = false;
  while (!isEnded) {
    const record = recordAt(read, end, size, seed, count);
    if (record === undefined || record.head.number !== count) break;
    take(record.bytes, end);
    count += 1;
    [last, end] = [end, end + record.bytes.length];
    isEnded = record.head.kind === 'end';
  }
  const behind: number[] = [];
  let isCorrupt = false;
  for (let at = end; at < size && !isEnded && !isCorrupt; at += BLOCK) {
    if (read(at, BLOCK).equals(EMPTY)) continue;
    behind.push(at);
    isCorrupt = recordAt(read, at, size, seed, count) !== undefined;
  }
  return { count, last, end, isEnded, isCorrupt, behind };
}
