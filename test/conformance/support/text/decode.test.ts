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

it('the decoder flags a line if and only if its bytes are not UTF-8', () => {
  const byte = fc.constantFrom(
    0x41,
    0x80,
    0x8f,
    0x90,
    0x9f,
    0xa0,
    0xbd,
    0xbf,
    0xc0,
    0xc2,
    0xe0,
    0xe4,
    0xed,
    0xef,
    0xf0,
    0xf4,
    0xf5,
    0xfc,
    0xff,
  );
  const part = fc.oneof(
    byte.map((one) => Buffer.of(one)),
    fc.constant(Buffer.from('\ufffd')),
  );
  const line = fc
    .array(part, { maxLength: 5 })
    .map((parts) => Buffer.concat([Buffer.from('AA'), ...parts]));
  fc.assert(
    fc.property(line, line, fc.integer({ min: 1, max: 9 }), (first, second, size) => {
      const bytes = Buffer.concat([first, Buffer.from('\n'), second]);
      const lines = decodeText(bytes).split('\n');
      expect(lines.map(hasInvalidBytes)).toEqual([!isUtf8(first), !isUtf8(second)]);
      expect(lines.join('\n').replace(/\p{Surrogate}/gu, '\ufffd')).toBe(bytes.toString());
      expect(inPieces(bytes, size)).toEqual(lines);
    }),
    { numRuns: 500 },
  );
});

it.each(['', 'a', '\n', '\ufeff', '\ufeffa'])('a file as short as %j is read in pieces', (text) => {
  expect(inPieces(Buffer.from(text), 1)).toEqual(text.replace('\ufeff', '').split('\n'));
});

it('the text decoder flags UTF-16 that is truncated inside a character', () => {
  const bytes = Buffer.from('\ufeffab😀', 'utf16le');
  expect([1, 2, 3].map((n) => hasInvalidBytes(decodeText(bytes.subarray(0, -n))))).toEqual([
    true,
    true,
    true,
  ]);
});
