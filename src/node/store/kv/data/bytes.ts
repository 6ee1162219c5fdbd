/** Helpers for packing data into strings, which have one character per byte. */

/** The lengths of a packed 32-bit integer and of a packed number. */
export const WORD = 4;
export const NUMBER = 8;

const scratch = new DataView(new ArrayBuffer(NUMBER));

/** Packs a 32-bit integer, highest byte first. */
export function packedWord(n: number): string {
  return String.fromCharCode(n >>> 24, (n >>> 16) & 255, (n >>> 8) & 255, n & 255);
}

export function packedNumber(n: number): string {
  scratch.setFloat64(0, n);
  return packedWord(scratch.getInt32(0)) + packedWord(scratch.getInt32(WORD));
}

/**
 * Hashes a range of a string to 32 bits, with FNV-1a and a final mix that spreads the high bits.
 * Cursors and random commands depend on it, so it must never change.
 */
export function hashOfRange(text: string, from: number, to: number): number {
  let n = 0x811c_9dc5;
  for (let i = from; i < to; i++) n = Math.imul(n ^ text.charCodeAt(i), 0x0100_0193);
  n = Math.imul(n ^ (n >>> 15), 0x2c1b_3c6d);
  return (n ^ (n >>> 12)) >>> 0;
}

/** The inverse of `packedWord`. The result is unsigned. */
export function wordAt(text: string, at: number): number {
  return (
    ((text.charCodeAt(at) << 24) |
      (text.charCodeAt(at + 1) << 16) |
      (text.charCodeAt(at + 2) << 8) |
      text.charCodeAt(at + 3)) >>>
    0
  );
}

/** The inverse of `packedNumber`. */
export function numberAt(text: string, at: number = 0): number {
  scratch.setUint32(0, wordAt(text, at));
  scratch.setUint32(WORD, wordAt(text, at + WORD));
  return scratch.getFloat64(0);
}
