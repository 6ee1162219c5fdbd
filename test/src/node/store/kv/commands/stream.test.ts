import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { keysIn } from '../../../../../../src/node/store/kv/commands/call.ts';
import { STREAMS } from '../../../../../../src/node/store/kv/commands/stream-request.ts';
import type { Store } from '../../../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../../../src/node/store/kv/key-store.ts';
import '../../../../../seed.ts';

const { machine, save, load } = keyStore;
const again = (x: unknown): unknown => JSON.parse(JSON.stringify(x));

/** A store that runs one command per simulated second. */
class Told {
  store: Store = machine.init;
  now = 1000;

  say(...words: readonly (string | number)[]): unknown {
    this.now += 1000;
    const { value, response } = machine.execute(
      this.store,
      { type: 'call', key: String(words[1] ?? ''), words: words.map(String) },
      this.now,
    );
    this.store = value;
    return response.type === 'value' ? JSON.parse(response.value ?? 'null') : response;
  }

  reload(): void {
    const store = load([...save(this.store)].map(again));
    if (store === undefined) throw new Error('it is not read again');
    this.store = store.at(this.store.now);
  }
}

interface Due {
  readonly id: number;
  owner: string;
  count: number;
}

/** A simple model of a stream with one consumer group. Every ID has sequence number 0. */
class Model {
  entries: readonly number[] = [];
  last = 0;
  read = 0;
  due: readonly Due[] = [];

  add(id: number): string | undefined {
    if (id <= this.last) return undefined;
    this.last = id;
    this.entries = [...this.entries, id];
    return `${id}-0`;
  }

  take(owner: string, count: number): readonly number[] {
    const found = this.entries.filter((id) => id > this.read).slice(0, count);
    this.read = found.at(-1) ?? this.read;
    for (const id of found)
      this.due = [...this.due.filter((one) => one.id !== id), { id, owner, count: 1 }];
    return found;
  }

  claim(owner: string, id: number): readonly number[] {
    const one = this.due.find((due) => due.id === id);
    if (!this.entries.includes(id)) {
      this.due = this.due.filter((due) => due.id !== id);
      return [];
    }
    if (one === undefined) return [];
    [one.owner, one.count] = [owner, one.count + 1];
    return [id];
  }
}

const id = fc.integer({ min: 1, max: 40 });
const who = fc.constantFrom('a', 'b', 'c');
const step = fc.oneof(
  { weight: 4, arbitrary: fc.tuple(fc.constant('add' as const), id, who) },
  { weight: 3, arbitrary: fc.tuple(fc.constant('take' as const), id, who) },
  fc.tuple(
    fc.constantFrom(
      'remove' as const,
      'trim' as const,
      'claim' as const,
      'acknowledge' as const,
      'back' as const,
    ),
    id,
    who,
  ),
);

const texts = (ids: readonly number[]): readonly string[] => ids.map((n) => `${n}-0`);
const idsIn = (said: unknown): unknown =>
  Array.isArray(said) ? said.map(([first]) => first) : said;

describe('streams', () => {
  it('random stream commands such as XADD and XCLAIM give the same replies as a simple array-based implementation', () => {
    fc.assert(
      // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: a scenario reads best in one piece
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const told = new Told();
        const model = new Model();
        told.say('xgroup', 'create', 'x', 'g', 0, 'mkstream');
        for (const [what, n, owner] of steps) {
          if (what === 'add') {
            const expected = model.add(n);
            const said = told.say('xadd', 'x', n, 'n', n);
            expect(said).toEqual(expected ?? expect.objectContaining({ type: 'error' }));
          } else if (what === 'take') {
            const found = model.take(owner, n % 4 || 40);
            const said = told.say(
              'xreadgroup',
              'group',
              'g',
              owner,
              'count',
              n % 4,
              'streams',
              'x',
              '>',
            );
            const entries = texts(found).map((text, at) => [text, ['n', String(found[at])]]);
            expect(said).toEqual(found.length === 0 ? { none: 'list' } : { named: ['x', entries] });
          } else if (what === 'remove') {
            expect(told.say('xdel', 'x', n)).toBe(model.entries.includes(n) ? 1 : 0);
            model.entries = model.entries.filter((one) => one !== n);
          } else if (what === 'trim') {
            const left = model.entries.slice(-n);
            expect(told.say('xtrim', 'x', 'maxlen', n)).toBe(model.entries.length - left.length);
            model.entries = left;
          } else if (what === 'claim') {
            expect(idsIn(told.say('xclaim', 'x', 'g', owner, 0, n))).toEqual(
              texts(model.claim(owner, n)),
            );
          } else if (what === 'acknowledge') {
            expect(told.say('xack', 'x', 'g', n)).toBe(
              model.due.some((one) => one.id === n) ? 1 : 0,
            );
            model.due = model.due.filter((one) => one.id !== n);
          } else {
            model.read = n;
            told.say('xgroup', 'setid', 'x', 'g', n);
          }
          if (n % 5 === 0) told.reload();
          expect(idsIn(told.say('xrange', 'x', '-', '+'))).toEqual(texts(model.entries));
          expect(idsIn(told.say('xrevrange', 'x', `(${n}-0`, '-'))).toEqual(
            texts(model.entries.filter((one) => one < n).toReversed()),
          );
          const due = model.due
            .toSorted((a, b) => a.id - b.id)
            .map((one) => [`${one.id}-0`, one.owner, expect.any(Number), one.count]);
          expect(told.say('xpending', 'x', 'g', '-', '+', 100)).toEqual(due);
          const own = due.filter(([, name]) => name === owner);
          expect(told.say('xpending', 'x', 'g', '-', '+', 100, owner)).toEqual(own);
        }
      }),
    );
  });

  it("a consumer group's long list of pending entries survives saving and loading a snapshot", () => {
    const told = new Told();
    for (let n = 1; n <= 250; n++) told.say('xadd', 'x', n, 'a', 'b');
    told.say('xgroup', 'create', 'x', 'g', 0);
    told.say('xgroup', 'create', 'x', 'idle', 7, 'entriesread', 7);
    told.say('xreadgroup', 'group', 'g', 'one', 'count', 220, 'streams', 'x', '>');
    told.say('xreadgroup', 'group', 'g', 'two', 'streams', 'x', '>');
    const before = [
      told.say('xinfo', 'stream', 'x', 'full', 'count', 0),
      told.say('xpending', 'x', 'g'),
    ];
    told.reload();
    expect([
      told.say('xinfo', 'stream', 'x', 'full', 'count', 0),
      told.say('xpending', 'x', 'g'),
    ]).toEqual(before);
    expect(before[1]).toEqual([
      250,
      '1-0',
      '250-0',
      [
        ['one', '220'],
        ['two', '30'],
      ],
    ]);
  });

  it('generated stream IDs use the log entry’s timestamp, and increase even if the clock goes back', () => {
    const told = new Told();
    expect(told.say('xadd', 'x', '*', 'a', 'b')).toBe('2000-0');
    told.now = 1000;
    expect(told.say('xadd', 'x', '*', 'a', 'b')).toBe('2000-1');
    told.now = 500;
    expect(told.say('xadd', 'x', '*', 'a', 'b')).toBe('2000-2');
    told.say('xsetid', 'x', '9000-9007199254740991');
    expect(told.say('xadd', 'x', '*', 'a', 'b')).toBe('9001-0');
  });

  it('XPENDING, XINFO and XCLAIM track the idle time of pending entries', () => {
    const told = new Told();
    told.say('xadd', 'x', 1, 'a', 'b');
    told.say('xgroup', 'create', 'x', 'g', 0);
    told.say('xreadgroup', 'group', 'g', 'c', 'streams', 'x', '>');
    expect(told.say('xpending', 'x', 'g', '-', '+', 9)).toEqual([['1-0', 'c', 1000, 1]]);
    expect(told.say('xpending', 'x', 'g', 'idle', 2000, '-', '+', 9)).toEqual([
      ['1-0', 'c', 2000, 1],
    ]);
    expect(told.say('xpending', 'x', 'g', 'idle', 3001, '-', '+', 9)).toEqual([]);
    expect(told.say('xinfo', 'consumers', 'x', 'g')).toEqual([
      { map: ['name', 'c', 'pending', 1, 'idle', 4000] },
    ]);
    expect(told.say('xclaim', 'x', 'g', 'd', 5001, 1)).toEqual([]);
    expect(told.say('xautoclaim', 'x', 'g', 'd', 6000, 0, 'justid')).toEqual(['0-0', ['1-0'], []]);
    told.say('xclaim', 'x', 'g', 'd', 0, 1, 'idle', 500, 'retrycount', 7);
    expect(told.say('xpending', 'x', 'g', '-', '+', 9)).toEqual([['1-0', 'd', 1500, 7]]);
    told.say('xclaim', 'x', 'g', 'd', 0, 1, 'time', 3000);
    expect(told.say('xpending', 'x', 'g', '-', '+', 9)).toEqual([['1-0', 'd', told.now - 3000, 8]]);
  });

  it('XADD, XSETID, XGROUP and XCLAIM return an error for a stream ID that contains a number of 2^53 or more', () => {
    const told = new Told();
    const most = Number.MAX_SAFE_INTEGER;
    told.say('xadd', 'x', 1, 'a', 'b');
    told.say('xgroup', 'create', 'x', 'g', 0, 'entriesread', most);
    told.say('xsetid', 'x', 1, 'entriesadded', most);
    told.say('xadd', 'x', 2, 'a', 'b');
    told.say('xreadgroup', 'group', 'g', 'c', 'streams', 'x', '>');
    told.say('xclaim', 'x', 'g', 'c', 0, 1, 'retrycount', most);
    told.say('xclaim', 'x', 'g', 'c', 0, 1);
    for (const text of ['18446744073709551615', '1-9007199254740992'])
      for (const words of [
        ['xadd', 'x', text, 'a', 'b'],
        ['xsetid', 'x', text],
        ['xsetid', 'x', '9007199254740991-9007199254740991', 'maxdeletedid', text],
        ['xgroup', 'create', 'x', text, text],
        ['xgroup', 'setid', 'x', 'g', text],
        ['xclaim', 'x', 'g', 'c', '0', '1', 'lastid', text],
      ])
        expect(told.say(...words)).toEqual(expect.objectContaining({ type: 'error' }));
    told.reload();
  });
  it('parsing XREADGROUP finds the right keys even if a group, consumer or key is named "streams"', () => {
    const keys = (line: string): readonly string[] => keysIn(line.split(' '), STREAMS);
    expect(keys('xread count 5 streams x y 0 0')).toEqual(['x', 'y']);
    expect(keys('xreadgroup COUNT 1 GROUP streams streams noack STREAMS x y > >')).toEqual([
      'x',
      'y',
    ]);
    expect(keys('xreadgroup GROUP g streams BLOCK 0 streams streams >')).toEqual(['streams']);
    // These commands are invalid, so they have no keys.
    for (const line of [
      'xread count streams x 0',
      'xread badly streams x 0',
      'xread constructor streams x 0',
      'xread',
    ])
      expect(keys(line)).toEqual([]);
  });
});
