/** Reads and writes whole arrays, because one system call may transfer only a part. */
import { closeSync, openSync, readSync, writeSync } from 'node:fs';

/** The maximum number of bytes per system call. */
const PIECE = 2 ** 26;

/** Writes a whole array. @param at the offset in the file. Default: the current position. */
export function writeAll(handle: number, array: ArrayBufferView, at?: number): void {
  for (let done = 0; done < array.byteLength; ) {
    done += writeSync(
      handle,
      piece(array, done),
      0,
      undefined,
      at === undefined ? null : at + done,
    );
  }
}

/**
 * Fills an array.
 * @param at the offset in the file. Default: the current position.
 * @throws Error if the file ends early
 */
export function readAll(handle: number, array: ArrayBufferView, at?: number): void {
  for (let done = 0; done < array.byteLength; ) {
    const n = readSync(
      handle,
      piece(array, done),
      0,
      Math.min(array.byteLength - done, PIECE),
      at === undefined ? null : at + done,
    );
    if (n === 0) throw new Error('a file of the search ends early');
    done += n;
  }
}

function piece({ buffer, byteOffset, byteLength }: ArrayBufferView, from: number): Uint8Array {
  return new Uint8Array(buffer, byteOffset + from, Math.min(byteLength - from, PIECE));
}

/** Opens a file for the duration of `use`. */
export function withFile(
  path: string,
  flags: string | number,
  use: (handle: number) => void,
): void {
  const handle = openSync(path, flags);
  try {
    use(handle);
  } finally {
    closeSync(handle);
  }
}
