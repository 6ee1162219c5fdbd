import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Links } from '../../../../src/replica/links/links.ts';
import { isSignal } from '../../../../src/replica/links/signals.ts';
import { hashOf, messageOf, splitText, textOf } from '../../../../src/replica/links/text.ts';
import { randomOf } from '../../../../src/replica/random.ts';

type Note = { readonly id: string; readonly text: string };

const SIZES = { small: 50, packet: 100, window: 1000, queue: 3000 };
const note = (id: string, length: number): Note => ({
  id,
  text: id.repeat(length).slice(0, length),
});

/** The two ends of a link from a to b. Nothing arrives until the test says so. */
class Pair {
  now = 0;
  isConnected = true;
  readonly wire = { a: [] as unknown[], b: [] as unknown[] };
  readonly delivered: unknown[] = [];
  a = this.start();
  b = this.start();

  start() {
    return new Links<Note>({
      sizes: SIZES,
      election: 1000,
      now: () => this.now,
      originOf: hashOf,
      payloadOf: ({ id }) => ({ name: id, heldUntil: 'handled' }),
      isConnected: () => this.isConnected,
      transmit: (to, items) =>
        this.wire[to as 'a' | 'b'].push(...JSON.parse(JSON.stringify(items))),
      delayed: () => {},
    });
  }

  /** @param carry takes the items that arrive in one tick off the wire */
  run(ticks: number, carry = (wire: unknown[]) => wire.splice(0)) {
    for (let n = 0; n < ticks; n++) {
      for (const item of carry(this.wire.b))
        this.delivered.push(...(isSignal(item) ? this.b.receive('a', item) : [item]));
      this.now += 100;
      this.b.tick();
      for (const item of carry(this.wire.a)) if (isSignal(item)) this.a.receive('b', item);
      this.a.tick();
      this.a.probe();
    }
  }
}

it('any message survives being cut into parts that travel as UTF-8', () => {
  const long = fc.string({ unit: 'binary', minLength: 1 }).map((text) => text.repeat(256));
  const fields = fc.dictionary(
    fc.constantFrom('a', '__proto__', '0', 'length'),
    fc.oneof(long, fc.array(long), fc.jsonValue()),
  );
  fc.assert(
    fc.property(fields, fc.integer({ min: 50, max: 500 }), (message, length) => {
      const parts = splitText(textOf(message), length).map((part) => Buffer.from(part).toString());
      expect(JSON.stringify(messageOf(parts.join('')))).toBe(JSON.stringify(message));
    }),
    { numRuns: 50 },
  );
});

it('a text that is cut short, or names an inherited field, is no message', () => {
  expect(messageOf(textOf(note('x', 300)).slice(0, -1))).toBeUndefined();
  expect(
    messageOf('{"rest":{},"strings":[{"path":["__proto__","x"],"length":1}]}\n1'),
  ).toBeUndefined();
  expect(messageOf('{\n')).toBeUndefined();
});

it('only a window is in flight, a full queue drops large messages, and the rest keep their order', () => {
  const pair = new Pair();
  const large = ['1', '2', '3', '4', '5', '6'].map((id) => note(id, 2000));
  for (const one of [...large, note('beat', 1)]) pair.a.send('b', [one]);
  expect(pair.wire.b).toHaveLength(SIZES.window / SIZES.packet);
  pair.run(30);
  expect(pair.delivered).toEqual([...large.slice(0, 4), note('beat', 1)]);
  expect([pair.a.needsTick, pair.b.needsTick]).toEqual([false, false]);
});

it('copies are dropped for as long as a slow link needs, and for one election timeout more', () => {
  const pair = new Pair();
  const send = () => pair.a.send('b', [note('x', 9000)]);
  while (pair.delivered.length === 0 && pair.now < 60_000) {
    send();
    pair.run(1, (wire) => wire.splice(0, 2));
  }
  expect(pair.now).toBeGreaterThan(4000);
  send();
  pair.run(30);
  expect(pair.delivered).toHaveLength(1);
  send();
  pair.run(30);
  expect(pair.delivered).toHaveLength(2);
});

it.each([1, 2, 3])(
  'a message of 100 parts crosses a link that loses, repeats and reorders packets (seed %i)',
  (seed) => {
    const pair = new Pair();
    const random = randomOf(seed, 'link');
    pair.a.send('b', [note('abc', 10_000)]);
    pair.run(1);
    const copies = (item: unknown) => Array(random.pick([0, 1, 1, 1, 2])).fill(item);
    pair.run(100, (wire) => wire.splice(0).flatMap(copies).reverse());
    expect(pair.delivered).toEqual([note('abc', 10_000)]);
  },
);

it.each([
  ['the link has lost it', (pair: Pair) => pair.wire.b.splice(0)],
  ['the peer has been silent', (pair: Pair) => pair.run(25, (wire) => wire.splice(0).slice(0, 0))],
  [
    'the peer has restarted half way',
    (pair: Pair) => [pair.run(1), Object.assign(pair, { b: pair.start() })],
  ],
  [
    'the peer has refused it',
    (pair: Pair) => [pair.run(3), pair.delivered.pop(), pair.a.refusedBy('b')],
  ],
])('a copy is sent if %s', (_, fault) => {
  const pair = new Pair();
  pair.a.send('b', [note('x', 1500)]);
  fault(pair);
  pair.run(3);
  expect(pair.delivered).toEqual([]);
  pair.a.send('b', [note('x', 1500)]);
  pair.run(3);
  expect(pair.delivered).toEqual([note('x', 1500)]);
});

it('parts from before and after a restart of the sender are never joined', () => {
  const pair = new Pair();
  pair.a.send('b', [note('x', 500)]);
  pair.wire.b.shift();
  pair.a = pair.start();
  pair.a.send('b', [note('y', 500)]);
  pair.run(5);
  expect(pair.delivered).toEqual([note('y', 500)]);
});

it('a link drops its queue when the connection is down, so the same message is sent again later', () => {
  const pair = new Pair();
  pair.a.send('b', [note('x', 2000)]);
  pair.wire.b.length = 0;
  pair.isConnected = false;
  pair.a.send('b', [note('x', 2000)]);
  pair.run(5, () => []);
  expect(pair.wire.b).toEqual([]);
  pair.isConnected = true;
  pair.a.send('b', [note('x', 2000)]);
  pair.run(5);
  expect(pair.delivered).toEqual([note('x', 2000)]);
});

describe('small messages', () => {
  const sendSmall = (pair: Pair, ids: readonly string[]): number => {
    let signals = 0;
    for (const id of ids) {
      pair.a.send('b', [note(id, 1)]);
      signals += pair.wire.b.filter(isSignal).length;
      pair.run(1);
    }
    return signals;
  };
  const ids = (prefix: string, length: number) => Array.from({ length }, (_, n) => prefix + n);

  it('travel without any signal while nothing is repeated', () => {
    expect(sendSmall(new Pair(), ids('x', 600))).toBe(0);
  });

  it('are numbered after a repeat, but not for long if nothing is lost', () => {
    const pair = new Pair();
    expect(sendSmall(pair, ['x', 'x', ...ids('y', 40)])).toBeGreaterThan(10);
    expect(sendSmall(pair, ids('z', 40))).toBe(0);
  });

  it('are sent again by a suspect link, which calms down after the last loss', () => {
    const pair = new Pair();
    sendSmall(pair, ['x', 'x']);
    pair.a.send('b', [note('lost', 1)]);
    pair.wire.b.length = 0;
    pair.run(5);
    expect(pair.delivered.slice(2)).toEqual([note('lost', 1)]);
    sendSmall(pair, ids('y', 110));
    expect(sendSmall(pair, ids('z', 40))).toBe(0);
  });
});
