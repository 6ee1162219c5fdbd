/** Helpers for packing data into strings, which have one character per byte. */

/** Copies a string. In V8, a slice or a concatenation would otherwise keep its sources in memory. */
export function copied(text: string): string {
  return [text.slice(0, 1), text.slice(1)].join('');
}

/** The length of a packed number. */
export const NUMBER = 8;

const scratch = new DataView(new ArrayBuffer(NUMBER));

export function packedNumber(n: number): string {
  scratch.setFloat64(0, n);
  const [a, b] = [scratch.getInt32(0), scratch.getInt32(4)];
  return String.fromCharCode(a >>> 24, (a >>> 16) & 255, (a >>> 8) & 255, a & 255, b >>> 24, (b >>> 16) & 255, (b >>> 8) & 255, b & 255);
}

/** Reads an unsigned 32-bit integer, highest byte first. */
export function wordAt(text: string, at: number): number {
  return ((text.charCodeAt(at) << 24) | (text.charCodeAt(at + 1) << 16) | (text.charCodeAt(at + 2) << 8) | text.charCodeAt(at + 3)) >>> 0;
}

/** The inverse of `packedNumber`. */
export function numberAt(text: string, at: number = 0): number {
  scratch.setUint32(0, wordAt(text, at));
  scratch.setUint32(4, wordAt(text, at + 4));
  return scratch.getFloat64(0);
}
