import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { NEVER, type Store } from '../../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';
import type {
  Due,
  DueCondition,
  Expected,
  StoreKeyOp,
  StoreOp,
} from '../../../../../src/node/store/kv/operations.ts';

const { machine, decode, isEarly = () => false, isRead, save, load } = keyStore;
const again = (x: unknown): unknown => JSON.parse(JSON.stringify(x));

const key = fc.constantFrom('a', 'b', 'c');
const value = fc.constantFrom('', 'x', '7');
const due: fc.Arbitrary<Due> = fc.oneof(
  fc.record({ after: fc.integer({ min: -1, max: 3000 }) }),
  fc.record({ at: fc.integer({ min: 0, max: 9000 }) }),
);
const old = fc.constant(true as const);
const when = fc.constantFrom('absent' as const, 'present' as const);
const condition = fc.constantFrom<DueCondition>('never', 'some', 'later', 'earlier');
const timed: fc.Arbitrary<StoreKeyOp> = fc.oneof(
  fc.record(
    {
      type: fc.constant('put' as const),
      key,
      value,
      due: fc.oneof(due, fc.constant('kept' as const)),
      when,
      old,
    },
    { requiredKeys: ['type', 'key', 'value', 'due'] },
  ),
  fc.record(
    {
      type: fc.constant('expire' as const),
      key,
      due: fc.option(due),
      when: fc.array(condition, { minLength: 1, maxLength: 2 }),
      old,
    },
    { requiredKeys: ['type', 'key', 'due'] },
  ),
  fc.record({
    type: fc.constant('due' as const),
    key,
    as: fc.constantFrom('at' as const, 'left' as const),
  }),
  fc.record({ type: fc.constant('increment' as const), key, by: fc.constant(1) }),
  fc.record({ type: fc.constantFrom('get' as const, 'exists' as const, 'delete' as const), key }),
);
/** Operations, each with its delay after the previous one. */
const steps = fc.array(fc.tuple(fc.integer({ min: 0, max: 2000 }), timed), { maxLength: 20 });

/** A model that removes each key as soon as it expires. */
class Model {
  readonly map: Map<string, { value: string; due: number }> = new Map();
  now = 0;

  pass(time: number): void {
    this.now += time;
    for (const [k, { due: end }] of this.map) if (end <= this.now) this.map.delete(k);
  }

  private place(k: string, text: string, end: number): void {
    this.map.set(k, { value: text, due: end });
    this.pass(0);
  }

  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: a scenario reads best in one piece
  execute(o: StoreKeyOp): unknown {
    const before = this.map.get(o.key);
    const was = before?.due ?? NEVER;
    const text = { type: 'value', value: before?.value ?? null };
    const done = (changed: boolean): unknown => ({ type: 'done', changed });
    const end = (d: Due | null): number =>
      d === null ? NEVER : 'at' in d ? d.at : this.now + d.after;
    switch (o.type) {
      case 'put': {
        const isDone = o.when === undefined || (o.when === 'present') === (before !== undefined);
        if (isDone) this.place(o.key, o.value, o.due === 'kept' ? was : end(o.due));
        return o.old ? text : done(isDone);
      }
      case 'expire': {
        const to = end(o.due);
        const holds = {
          never: was === NEVER,
          some: was !== NEVER,
          later: to > was,
          earlier: to < was,
        };
        const isDone = before !== undefined && (o.when ?? []).every((c) => holds[c]);
        if (isDone) this.place(o.key, before.value, to);
        return o.old ? text : done(isDone);
      }
      case 'due':
        return {
          type: 'integer',
          value:
            before === undefined ? -2 : was === NEVER ? -1 : o.as === 'at' ? was : was - this.now,
        };
      case 'increment':
        if (before !== undefined && before.value !== '7' && !/^[1-9]/.test(before.value))
          return expect.objectContaining({ type: 'error' });
        this.place(o.key, String(Number(before?.value ?? 0) + 1), was);
        return { type: 'integer', value: Number(before?.value ?? 0) + 1 };
      case 'delete':
        return done(this.map.delete(o.key));
      default:
        return o.type === 'get' ? text : done(before !== undefined);
    }
  }
}

describe('the store of a node', () => {
  it('random commands on expiring keys get the same replies as from a reference store that deletes each key the moment it expires', () => {
    fc.assert(
      fc.property(steps, (all) => {
        const expected = new Model();
        let store = machine.init;
        for (const [time, o] of all) {
          expected.pass(time);
          const read = machine.query(store, o, expected.now);
          const { value: next, response } = machine.execute(store, o, expected.now);
          expect(response).toEqual(expected.execute(o));
          if (isRead(o)) expect(read).toEqual(response);
          store = load([...save(next)].map(again)) ?? machine.init;
          expect([...store].sort()).toEqual([...next].sort());
          expect(decode(again(o))).toEqual(o);
        }
      }),
    );
  });

  it('a conditional transaction runs only if none of the watched keys has changed', () => {
    const marks = (store: Store, now: number): readonly Expected[] =>
      ['a', 'b', 'c'].map((k) => {
        const response = machine.query(store, { type: 'mark', key: k }, now);
        return { key: k, mark: response.type === 'value' ? response.value : '' };
      });
    const seen = (store: Store): unknown => [...store].sort();
    const long = 'x'.repeat(100);
    fc.assert(
      fc.property(
        fc.array(timed),
        fc.array(timed),
        fc.array(timed, { minLength: 1 }),
        (before, between, ops) => {
          const run = (store: Store, all: readonly StoreOp[]): Store =>
            all.reduce((s, o) => machine.execute(s, o, 1000).value, store);
          const start = run(run(machine.init, [{ type: 'set', key: 'c', value: long }]), before);
          const now = run(start, between);
          const { value: after, response } = machine.execute(
            now,
            { type: 'conditional', expected: marks(start, 1000), ops },
            1000,
          );
          const isSame = JSON.stringify(seen(now)) === JSON.stringify(seen(start));
          expect(response).toEqual(
            isSame
              ? machine.execute(now, { type: 'transaction', ops }, 1000).response
              : { type: 'done', changed: false },
          );
          expect(seen(after)).toEqual(seen(isSame ? run(now, ops) : now));
          const conditional: StoreOp = {
            type: 'pipeline',
            ops: [{ type: 'conditional', expected: marks(start, 1000), ops }],
          };
          expect(decode(again(conditional))).toEqual(conditional);
        },
      ),
    );
  });

  it("the store detects when a read touches a key that has expired by the current time, but not by the last log entry's timestamp", () => {
    const set: StoreOp = { type: 'put', key: 'a', value: '1', due: { at: 5000 } };
    const { value: store } = machine.execute(machine.init, set, 4000);
    const get = (k: string): StoreOp => ({ type: 'get', key: k });
    expect(isEarly(store, get('a'), 4000, 4999)).toBe(false);
    expect(isEarly(store, get('a'), 4000, 5000)).toBe(true);
    expect(isEarly(store, get('b'), 4000, 5000)).toBe(false);
    expect(isEarly(store, get('a'), 5000, 6000)).toBe(false);
    expect(
      isEarly(
        store,
        {
          type: 'transaction',
          ops: [
            { type: 'get', key: 'b' },
            { type: 'exists', key: 'a' },
          ],
        },
        4000,
        5000,
      ),
    ).toBe(true);
  });

  it('later writes gradually remove expired keys from memory', () => {
    let store: Store = machine.init;
    const count = 500;
    for (let n = 0; n < count; n++)
      store = machine.execute(
        store,
        { type: 'put', key: `k${n}`, value: '', due: { after: 1000 } },
        n,
      ).value;
    expect([...store]).toHaveLength(count);
    for (let n = 0; n < count; n++)
      store = machine.execute(store, { type: 'set', key: 'one', value: '' }, 3000).value;
    expect([...store].map(([k]) => k)).toEqual(['one']);
  });

  it("the store's decoders reject malformed input, such as a write with a fractional expiry time", () => {
    for (const x of [{}, { value: 1 }, { value: '', at: -1 }, { value: '', at: 2 ** 40 }])
      expect(decode({ type: 'write', key: 'a', ...x })).toBeUndefined();
    const put = { type: 'put', key: 'a', value: 'b' };
    for (const x of [
      put,
      { ...put, due: null },
      { ...put, due: { at: 0.5 } },
      { ...put, due: { at: 1, after: 1 } },
      { ...put, due: 'kept', when: 'x' },
    ])
      expect(decode(x)).toBeUndefined();
    const expire = { type: 'expire', key: 'a', due: null };
    for (const x of [
      { ...expire, due: 1 },
      { ...expire, when: [] },
      { ...expire, when: ['soon'] },
      { ...expire, old: false },
      { type: 'due', key: 'a' },
    ])
      expect(decode(x)).toBeUndefined();
    for (const piece of [{}, { due: 1 }, { due: ['a', 'b'] }, { due: ['a', 'b', 'c'] }])
      expect(load([piece])).toBeUndefined();
  });
});
