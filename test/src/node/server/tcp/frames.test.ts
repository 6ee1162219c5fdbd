import { randomBytes } from 'node:crypto';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  authentication,
  checksum,
  encodeFrame,
  FrameReader,
  type Seal,
} from '../../../../../src/node/server/tcp/frames.ts';

const KEY = randomBytes(32);
const SEALS: readonly (readonly [name: string, () => Seal])[] = [
  ['a checksum', () => checksum],
  ['a key', () => authentication(KEY)],
];

/** The frames that a reader decodes, followed by its error if there is one. */
function read(chunks: readonly Buffer[], seal: Seal, limit = 1000): readonly string[] {
  const reader = new FrameReader(seal, limit);
  const found: string[] = [];
  try {
    for (const chunk of chunks) {
      reader.push(chunk);
      for (let body = reader.next(); body !== undefined; body = reader.next())
        found.push(body.toString());
    }
  } catch (error) {
    return [...found, `${error}`];
  }
  return found;
}

/** The bytes, cut at some places. */
function cut(bytes: Buffer, at: readonly number[]): readonly Buffer[] {
  const places = [...new Set(at.map((n) => n % (bytes.length + 1)))].sort((a, b) => a - b);
  return [0, ...places].map((from, n) => bytes.subarray(from, places[n] ?? bytes.length));
}

describe.each(SEALS)('frames with %s', (_, seal) => {
  const encode = (texts: readonly string[]): readonly Buffer[] => {
    const own = seal();
    return texts.map((text) => encodeFrame(text, own));
  };

  it('frames decode correctly however the byte stream is split', () => {
    fc.assert(
      fc.property(
        fc.array(fc.string({ unit: 'grapheme', maxLength: 50 })),
        fc.array(fc.nat()),
        (texts, at) => {
          expect(read(cut(Buffer.concat(encode(texts)), at), seal())).toEqual(texts);
        },
      ),
    );
  });

  it('a frame with a flipped bit is never delivered', () => {
    fc.assert(
      fc.property(
        fc.array(fc.string(), { minLength: 1, maxLength: 5 }),
        fc.nat(),
        fc.nat(7),
        (texts, at, bit) => {
          const bytes = Buffer.concat(encode(texts));
          const place = at % bytes.length;
          bytes[place] = (bytes[place] ?? 0) ^ (1 << bit);
          const found = read([bytes], seal());
          const good = found.filter((text) => !text.startsWith('FrameError'));
          expect(good).toEqual(texts.slice(0, good.length));
          expect(good.length).toBeLessThan(texts.length);
        },
      ),
    );
  });

  it('an oversized frame is rejected from its length prefix alone', () => {
    const head = Buffer.from([0, 0, 3, 233]);
    expect(read([head], seal())).toEqual([
      'FrameError: a frame of 1001 bytes, where 1000 are the most',
    ]);
    expect(read([Buffer.from([255, 255, 255, 255])], seal())).toHaveLength(1);
    expect(read([Buffer.from([0, 0, 3, 232])], seal())).toEqual([]);
  });
});

it('an authenticated frame is rejected if it is replayed, out of order or made with another key', () => {
  const seal = authentication(KEY);
  const [a, b, c] = ['a', 'b', 'c'].map((text) => encodeFrame(text, seal));
  if (a === undefined || b === undefined || c === undefined) throw new Error('three frames');
  const wrong = 'FrameError: a frame that is not as it was sent';
  expect(read([a, b, c], authentication(KEY))).toEqual(['a', 'b', 'c']);
  expect(read([a, a], authentication(KEY))).toEqual(['a', wrong]);
  expect(read([b], authentication(KEY))).toEqual([wrong]);
  expect(read([a, c], authentication(KEY))).toEqual(['a', wrong]);
  expect(read([a], authentication(randomBytes(32)))).toEqual([wrong]);
});
