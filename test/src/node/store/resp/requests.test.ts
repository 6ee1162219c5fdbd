import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  type Limits,
  type Oversized,
  type Request,
  RequestReader,
} from '../../../../../src/node/store/resp/requests.ts';

const LIMITS: Limits = { words: 10, request: 300 };
const bytes = fc.string({
  unit: fc.integer({ min: 0, max: 255 }).map((n) => String.fromCharCode(n)),
  maxLength: 20,
});
const request = fc.array(bytes, { minLength: 1, maxLength: 5 });

const encoded = (words: Request): string =>
  `*${words.length}\r\n${words.map((w) => `$${w.length}\r\n${w}\r\n`).join('')}`;

/** Splits a string at the given positions. */
function cut(text: string, places: readonly number[]): readonly string[] {
  const at = [0, ...places.map((p) => p % (text.length + 1)), text.length].sort((a, b) => a - b);
  return at.slice(1).map((end, n) => text.slice(at[n], end));
}

interface Read {
  readonly requests: readonly (Request | Oversized)[];
  readonly error: string | undefined;
}

function read(chunks: readonly string[], limits = LIMITS): Read {
  const reader = new RequestReader(limits);
  const requests = chunks.flatMap((chunk) => reader.push(chunk));
  return { requests, error: reader.error };
}

describe('the requests of a connection', () => {
  it('requests are parsed correctly however the byte stream is split', () => {
    fc.assert(
      fc.property(fc.array(request), fc.array(fc.nat()), (requests, places) => {
        expect(read(cut(requests.map(encoded).join(''), places))).toEqual({
          requests,
          error: undefined,
        });
      }),
    );
  });

  it('arbitrary bytes give the same requests and error however the stream is split', () => {
    // Protocol fragments in random order, so most inputs become invalid at some point.
    const piece = fc.oneof(
      request.map(encoded),
      fc.constantFrom(
        '*',
        '$',
        '\r\n',
        '\n',
        '\r',
        ' ',
        '"',
        "'",
        '\\',
        '-1',
        '0',
        '3',
        '*2\r\n$1\r\na\r\n',
        'PING\r\n',
        'set a "b c"\n',
      ),
      bytes,
    );
    fc.assert(
      fc.property(fc.array(piece), fc.array(fc.nat(), { maxLength: 20 }), (pieces, places) => {
        const text = pieces.join('');
        expect(read(cut(text, places))).toEqual(read([text]));
        expect(read([...text])).toEqual(read([text]));
      }),
      { numRuns: 500 },
    );
  });

  it.each([
    ['ping', ['ping']],
    ['  set  a\tb  ', ['set', 'a', 'b']],
    ['set a "b c\\r\\n\\x00\\"" d', ['set', 'a', 'b c\r\n\0"', 'd']],
    ["set a 'b\\' \\n'", ['set', 'a', "b' \\n"]],
    ['set a\xa0b ""', ['set', 'a\xa0b', '']],
    ['set a b"c d"', ['set', 'a', 'bc d']],
  ])(
    'an inline command is split into arguments at spaces and tabs, respecting quotes and escapes (`%s`)',
    (line, words) => {
      expect(read([`\r\n${line}\r\n`])).toEqual({ requests: [words], error: undefined });
    },
  );

  it.each([
    ['*2147483648\r\n', 'invalid multibulk length'],
    ['*x\r\n', 'invalid multibulk length'],
    ['*00000000000000000001\r\n', 'invalid multibulk length'],
    ['*1\r\n+a\r\n', "expected '$', got '+'"],
    ['*1\r\n$536870913\r\n', 'invalid bulk length'],
    ['*1\r\n$-1\r\n', 'invalid bulk length'],
    ['set "a\r\n', 'unbalanced quotes in request'],
    ['set "a"b\r\n', 'unbalanced quotes in request'],
    ['x'.repeat(65_537), 'too big inline request'],
  ])(
    'a malformed request causes a protocol error, and nothing after it is parsed (input: %j)',
    (text, error) => {
      const ping = encoded(['ping']);
      // Requests before the error are returned, and later requests are not.
      expect(read([ping + text, ping])).toEqual({
        requests: [['ping']],
        error: `Protocol error: ${error}`,
      });
    },
  );

  it('an oversized request is refused without being buffered, and the next request is parsed', () => {
    const most = ['x'.repeat(150), 'y'.repeat(150)];
    const many = Array.from({ length: 11 }, () => '');
    const text = [most, [...most, '\n', '*1'], ['\r\n'.repeat(151)], many, many.slice(1)]
      .map(encoded)
      .join('');
    const long = { refusal: 'the request is too long: at most 300 bytes' };
    const requests = [
      most,
      long,
      long,
      { refusal: 'a request of 11 words is too long: at most 10' },
      many.slice(1),
    ];
    fc.assert(
      fc.property(
        fc.array(fc.nat()),
        (places) => void expect(read(cut(text, places))).toEqual({ requests, error: undefined }),
      ),
    );
    expect(read([...text]).requests).toEqual(requests);
    const reader = new RequestReader(LIMITS);
    reader.push(`*2\r\n$3\r\nset\r\n$9999\r\n${'x'.repeat(5000)}`);
    expect(reader.held).toBe(0);
  });

  it('after parsing 1,000 complete requests and part of another, the parser buffers only the unfinished request', () => {
    const reader = new RequestReader({ words: 1000, request: 10_000_000 });
    expect(
      reader.push(`${encoded(['ping']).repeat(1000)}*3\r\n$3\r\nset\r\n$1\r\na\r\n$1`),
    ).toHaveLength(1000);
    expect(reader.held).toBe(6);
    expect(reader.push('\r\nb\r\n')).toEqual([['set', 'a', 'b']]);
    expect(reader.held).toBe(0);
  });

  it.each([
    ['many words', encoded(Array.from({ length: 1000 }, () => 'word'))],
    ['a long word', encoded(['x'.repeat(10_000)])],
    ['a long line', `set ${' '.repeat(10_000)}a\r\n`],
  ])(
    'a large request that arrives byte by byte is parsed in linear time (a request with %s)',
    (_, text) => {
      const reader = new RequestReader({ words: 100_000, request: 10_000_000 });
      const inner = reader as unknown as { text: string; keep(known: number): void };
      const keep = inner.keep.bind(reader);
      let parsed = 0;
      // Every attempt to parse the buffered text ends with `keep`.
      inner.keep = (known) => {
        parsed += inner.text.length;
        keep(known);
      };
      const copies = vi.spyOn(Buffer, 'from');
      onTestFinished(() => copies.mockRestore());
      expect([...text].flatMap((c) => reader.push(c))).toHaveLength(1);
      expect(copies.mock.calls.length).toBeLessThan(text.length);
      expect(parsed).toBeGreaterThanOrEqual(text.length);
      expect(parsed).toBeLessThan(3 * text.length);
    },
  );
});
