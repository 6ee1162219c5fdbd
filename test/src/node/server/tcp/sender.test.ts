import fc from 'fast-check';
import { expect, it } from 'vitest';
import { MAX_WAITING } from '../../../../../src/node/server/tcp/connection.ts';
import type { Link } from '../../../../../src/node/server/tcp/link.ts';
import { piecesOf, Sender } from '../../../../../src/node/server/tcp/sender.ts';
import { isLong } from '../../../../../src/replica/links/length.ts';

const data = fc.jsonValue({ maxDepth: 4, stringUnit: 'binary' });

it('serialising a value in small pieces and joining them gives the same JSON value as JSON.stringify', () => {
  fc.assert(
    fc.property(data, fc.integer({ min: 1, max: 50 }), (x, limit) => {
      expect(JSON.parse([...piecesOf(x, limit)].join(''))).toEqual(JSON.parse(JSON.stringify(x)));
    }),
  );
  expect(JSON.parse([...piecesOf(['a😀b'], 2)].join(''))).toEqual(['a😀b']);
  const entries = Array.from({ length: 100 }, (_, n) => ({
    term: 1,
    value: `${n}`.repeat(50),
    not: undefined,
  }));
  const pieces = [...piecesOf({ entries }, 200)];
  expect(pieces.join('')).toBe(JSON.stringify({ entries }));
  expect(Math.max(...pieces.map((piece) => piece.length))).toBeLessThan(200);
});

it('isLong reports whether a value’s serialised size exceeds a limit', () => {
  expect(isLong({ a: ['x'.repeat(50), 'y'.repeat(50)] }, 99)).toBe(true);
  expect(isLong({ a: ['x'.repeat(50), 'y'.repeat(50)] }, 200)).toBe(false);
});

it('long messages that are dropped on a full link leave the queue, so later ones are sent', async () => {
  const sent: unknown[] = [];
  // The link has room when a message is queued, and is full when its turn comes.
  let answers: boolean[] = [];
  const link = {
    isFull: () => answers.shift() ?? false,
    send: (bytes: Buffer[]) => sent.push(JSON.parse(Buffer.concat(bytes).toString())),
  };
  const sender = new Sender(link as unknown as Link);
  const long = (length: number) =>
    ({ kind: 'protocol', group: 0, m: 'x'.repeat(length), isPatient: true }) as const;

  answers = [false, true];
  sender.send([long(MAX_WAITING + 1)]);
  sender.send([long(100_000)]);
  await expect.poll(() => sent).toEqual([[long(100_000)]]);
});
