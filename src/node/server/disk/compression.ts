/** The encoding of a chunk's file: Brotli, or the byte `PLAIN` and the text itself. */

import { isAscii } from 'node:buffer';
import { promisify } from 'node:util';
import { brotliCompress, brotliDecompress, constants } from 'node:zlib';

/** No Brotli stream begins with this byte (RFC 7932, section 9.1). */
const PLAIN = 0x11;

/**
 * Brotli's fastest level. The large buffer saves round trips to the thread pool, and a small window
 * expands faster.
 */
const OPTIONS = {
  params: { [constants.BROTLI_PARAM_QUALITY]: 0, [constants.BROTLI_PARAM_LGWIN]: 18 },
  chunkSize: 2 ** 19,
};

/** Most chunks expand into one buffer of this many bytes, which saves copying them. */
const EXPANDED = 1.25 * 2 ** 20;

/**
 * ASCII stays plain if a sample of this many bytes keeps more than this share of its size.
 * Expanding it would take time and save little.
 */
const SAMPLE = { bytes: 2 ** 16, share: 2 / 3 } as const;

const toBrotli = promisify(brotliCompress);
const fromBrotli = promisify(brotliDecompress);

async function isWorthCompressing(text: Uint8Array): Promise<boolean> {
  // JSON and UTF-8 have doubled the size of binary values, so these need every saving.
  if (text.length <= SAMPLE.bytes || !isAscii(text)) return true;
  const from = Math.floor((text.length - SAMPLE.bytes) / 2);
  const sample = await toBrotli(text.subarray(from, from + SAMPLE.bytes), {
    ...OPTIONS,
    chunkSize: SAMPLE.bytes,
  });
  return sample.length <= SAMPLE.share * SAMPLE.bytes;
}

/** Returns new bytes. Only with `prefersSpeed` can the text stay plain. */
export async function compress(text: Uint8Array, prefersSpeed: boolean): Promise<Uint8Array> {
  return !prefersSpeed || (await isWorthCompressing(text))
    ? toBrotli(text, OPTIONS)
    : Buffer.concat([Uint8Array.of(PLAIN), text]);
}

export async function expand(bytes: Uint8Array): Promise<Uint8Array> {
  return bytes[0] === PLAIN ? bytes.subarray(1) : fromBrotli(bytes, { chunkSize: EXPANDED });
}
