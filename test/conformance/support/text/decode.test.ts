import { isUtf8 } from 'node:buffer';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  decodeText,
  hasInvalidBytes,
  LineDecoder,
} from '../../../../conformance/support/text/decode.ts';
import { SAVED } from './saved.ts';

function inPieces(bytes: Uint8Array, size: number): readonly string[] {
  const decoder = new LineDecoder();
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += size)
    lines.push(...decoder.push(bytes.subarray(at, at + size)));
  return [...lines, ...decoder.end()];
}

it.each(SAVED)(
  'text encoded as %s decodes to the same lines whether it is read whole or in small chunks',
  (_, saved) => {
    const lines = ['{"a": "é€😀"}', '', '😀😀', '\ufffd last'];
    const bytes = saved(`${lines.join('\n')}\n`);
    const whole = decodeText(bytes).split(/\r?\n/);
    expect(whole.slice(0, 5)).toEqual([...lines, '']);
    for (let size = 1; size < 9; size++) expect(inPieces(bytes, size)).toEqual(whole);
  },
);

it('decoding text that contains invalid UTF-8 loses nothing: the original bytes can be recovered from the result', () => {
  const byte = fc.constantFrom(
    0x41,
    0x80,
    0x8f,
    0x90,
    0x9f,
    0xa0,
    0xbf,
    0xc0,
    0xc2,
    0xe0,
    0xe4,
    0xed,
    0xf0,
    0xf4,
    0xf5,
    0xfc,
    0xff,
  );
  const encoded = (c: string): Buffer =>
    hasInvalidBytes(c) ? Buffer.of(c.charCodeAt(0) & 0xff) : Buffer.from(c);
  fc.assert(
    fc.property(fc.array(byte, { maxLength: 8 }), fc.integer({ min: 1, max: 5 }), (some, size) => {
      const bytes = Buffer.of(0x41, 0x41, ...some);
      const text = decodeText(bytes);
      expect(Buffer.concat([...text].map(encoded))).toEqual(bytes);
      expect(hasInvalidBytes(text)).toBe(!isUtf8(bytes));
      expect(inPieces(bytes, size)).toEqual([text]);
    }),
    { numRuns: 500 },
  );
});

it('the text decoder flags UTF-16 that is truncated inside a character', () => {
  const bytes = Buffer.from('\ufeffab😀', 'utf16le');
  expect([1, 2, 3].map((n) => hasInvalidBytes(decodeText(bytes.subarray(0, -n))))).toEqual([
    true,
    true,
    true,
  ]);
});
