import { createHash } from 'node:crypto';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { compress, expand } from '../../../../../src/node/server/disk/compression.ts';

const noise = (length: number): Buffer =>
  createHash('shake256', { outputLength: length }).update('seed').digest();

it.each([
  ['repeated text', Buffer.from('{"name":"value"}\n'.repeat(60_000)), 0.05],
  ['binary values in JSON', Buffer.from(JSON.stringify(noise(500_000).toString('latin1'))), 0.8],
  ['hexadecimal numbers', Buffer.from(noise(500_000).toString('hex')), 0.6],
])(
  'compression shrinks compressible data, and decompression restores it (data: %s)',
  async (_, text, share) => {
    const bytes = await compress(text, true);
    expect(bytes.length).toBeLessThan(share * text.length);
    expect(text.equals(await expand(bytes))).toBe(true);
  },
);

it('when compress() is asked to favour speed, it stores random Base64 text uncompressed, with one extra marker byte', async () => {
  const original = noise(750_000).toString('base64');
  const text = Buffer.from(original);
  const bytes = await compress(text, true);
  // The writer reuses its buffer.
  text.fill(0);
  expect(bytes.length).toBe(text.length + 1);
  expect(Buffer.from(await expand(bytes)).toString() === original).toBe(true);
  expect(() => brotliDecompressSync(bytes)).toThrow('Decompression failed');
});

it('when compress() is not asked to favour speed, it shrinks random Base64 text by more than 20%', async () => {
  const text = Buffer.from(noise(750_000).toString('base64'));
  expect((await compress(text, false)).length).toBeLessThan(0.8 * text.length);
});

it.each(['', '\x11', 'é\n€'])(
  'the short text %j is unchanged after compression and decompression',
  async (text) => {
    expect(Buffer.from(await expand(await compress(Buffer.from(text), true))).toString()).toBe(
      text,
    );
  },
);

it('Brotli data that was compressed with other settings can still be decompressed', async () => {
  expect(Buffer.from(await expand(brotliCompressSync('["a","b"]'))).toString()).toBe('["a","b"]');
});
