/**
 * Checksums for the files of a search. A lost block of the queue or a wrong fingerprint would hide
 * states, and the search would still count as exhaustive.
 *
 * Invariant: a checksum is computed from memory when the data is written, and is kept outside the
 * file. So it also exposes a file that was replaced by another intact file. CRC-32 is enough,
 * because it only has to detect accidents.
 */
import { statSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { type TlaError, usageError } from '../../checker/index.ts';
import { attempt, messageOf } from '../../support/index.ts';
import { readAll, withFile } from './bytes.ts';

/** The length and the checksum of a file. */
export interface FileSum {
  readonly bytes: number;
  readonly checksum: number;
}

/** A file in the temporary folder of a search. */
export interface SearchFile extends FileSum {
  readonly name: string;
  readonly path: string;
}

/** The number of bytes that are read or summed at once. */
const PIECE = 2 ** 20;

/**
 * The result is signed, so that an `Int32Array` can store it.
 * @param before the checksum of the data that precedes the array
 */
export function checksumOf(
  { buffer, byteOffset, byteLength }: ArrayBufferView,
  before = 0,
): number {
  let checksum = before >>> 0;
  for (let at = 0; at < byteLength; at += PIECE)
    checksum = crc32(
      new Uint8Array(buffer, byteOffset + at, Math.min(PIECE, byteLength - at)),
      checksum,
    );
  return checksum | 0;
}

/** The checksum of the first bytes of a file. @throws Error if they cannot be read */
export function checksumOfFile(path: string, bytes: number): number {
  const buffer = new Uint8Array(Math.min(PIECE, bytes));
  let checksum = 0;
  withFile(path, 'r', (handle) => {
    for (let at = 0; at < bytes; at += PIECE) {
      const piece = buffer.subarray(0, bytes - at);
      readAll(handle, piece, at);
      checksum = checksumOf(piece, checksum);
    }
  });
  return checksum;
}

/**
 * Says how a file differs from its sum, or returns `undefined` if it is intact.
 * @param mayGrow whether to ignore data after the summed bytes
 */
export function damageOf(
  path: string,
  { bytes, checksum }: FileSum,
  mayGrow = false,
): string | undefined {
  const size = attempt(() => statSync(path).size);
  if (size === undefined) return 'is missing';
  if (size < bytes || (size > bytes && !mayGrow)) return `has ${size} bytes instead of ${bytes}`;
  const found = attempt(() => checksumOfFile(path, bytes));
  if (found === undefined) return 'cannot be read';
  return found === checksum ? undefined : 'has a wrong checksum';
}

/** @throws TlaError `usage` if a file has changed since it was written */
export function verifyFiles(files: readonly SearchFile[]): void {
  for (const file of files) {
    const damage = damageOf(file.path, file);
    if (damage !== undefined) throw damagedFile(file.path, damage);
  }
}

/** Runs a read of a temporary file. @throws TlaError `usage` if it fails */
export function readingBack<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw damagedFile(path, `cannot be read (${messageOf(error)})`);
  }
}

export function damagedFile(path: string, damage: string): TlaError {
  return usageError(
    `A temporary file of the search is damaged: ${path} ${damage}. Run the check again`,
  );
}
