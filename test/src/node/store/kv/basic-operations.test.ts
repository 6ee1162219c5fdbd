import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Store } from '../../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';
import {
  type KeyOp,
  type KvOp,
  type KvResponse,
  MAX_ANSWER,
  MAX_KEY,
  MAX_VALUE,
} from '../../../../../src/node/store/kv/operations.ts';
import { keyOp, op, transaction } from './operations.ts';

const { machine, decode, decodeResponse, isRead, save, load } = keyStore;
/** An independent model of each operation, on a mutable Map. */
function byMap(store: Map<string, string>, o: KeyOp): unknown {
  const before = store.get(o.key) ?? null;
  const old = { type: 'value', value: before };
  const done = (changed: boolean): unknown => ({ type: 'done', changed });
  if (o.type === 'get') return old;
  if (o.type === 'exists') return done(before !== null);
  if (o.type === 'delete')
    return store.delete(o.key) && o.old !== true ? done(true) : o.old ? old : done(false);
  if (o.type === 'increment') {
    if (before !== null && !/^(0|-?[1-9]\d*)$/.test(before))
      return { type: 'error', message: 'value is not an integer or out of range' };
    store.set(o.key, String(BigInt(before ?? 0) + BigInt(o.by)));
    return { type: 'integer', value: Number(store.get(o.key)) };
  }
  const isDone =
    o.type === 'set'
      ? o.when === undefined || (o.when === 'absent') === (before === null)
      : o.expected === before;
  if (isDone) store.set(o.key, o.value);
  return o.type === 'set' && o.old ? old : done(isDone);
}

function filled(ops: readonly KvOp[]): Store {
  return ops.reduce((store, o) => machine.execute(store, o).value, machine.init);
}

/** The keys and values of a store, in no order. */
function mapOf(store: Store | undefined): ReadonlyMap<string, unknown> | undefined {
  return store && new Map([...store].map(([key, value]) => [key, value]));
}

describe("the store's basic operations", () => {
  it('the store behaves like a Map, and never mutates an earlier state', () => {
    fc.assert(
      fc.property(fc.array(keyOp), (ops) => {
        const map = new Map<string, string>();
        let store = machine.init;
        for (const o of ops) {
          const before = [...store];
          const { value: next, response } = machine.execute(store, o);
          expect(response).toEqual(byMap(map, o));
          expect([...store]).toEqual(before);
          store = next;
        }
        expect(mapOf(store)).toEqual(map);
      }),
    );
  });

  it('a pipeline gives the same result as running its operations one by one', () => {
    fc.assert(
      fc.property(
        fc.array(op),
        fc.array(fc.oneof(keyOp, transaction), { minLength: 1 }),
        (before, ops) => {
          const start = filled(before);
          let one = start;
          const responses = ops.map((o) => {
            const { value: next, response } = machine.execute(one, o);
            one = next;
            return response;
          });
          const { value: all, response } = machine.execute(start, { type: 'pipeline', ops });
          expect(response).toEqual({ type: 'pipeline', responses });
          expect(mapOf(all)).toEqual(mapOf(one));
        },
      ),
    );
  });

  it('an operation classified as a read changes nothing', () => {
    fc.assert(
      fc.property(fc.array(op), op, (before, o) => {
        const store = filled(before);
        if (isRead(o))
          expect(machine.execute(store, o)).toEqual({
            value: store,
            response: machine.query(store, o),
          });
      }),
    );
  });

  it('operations, responses and the state survive a JSON round trip', () => {
    const again = (x: unknown): unknown => JSON.parse(JSON.stringify(x));
    fc.assert(
      fc.property(fc.array(op), op, (before, o) => {
        const store = filled(before);
        expect(decode(again(o))).toEqual(o);
        const { response } = machine.execute(store, o);
        expect(decodeResponse(again(response))).toEqual(response);
        expect(mapOf(load([...save(store)].map(again)))).toEqual(mapOf(store));
      }),
    );
  });

  it('a snapshot of strings consists of alternating keys and values', () => {
    const store = filled([{ type: 'set', key: 'a', value: '1' }]);
    expect([...save(store)]).toEqual([['a', '1']]);
    expect(mapOf(load([['a', '1', 'b', '']]))).toEqual(new Map(Object.entries({ a: '1', b: '' })));
  });

  it("the store's decoders reject malformed input, such as a `set` operation without a value", () => {
    for (const x of [
      null,
      1,
      'get',
      [],
      {},
      { type: 'get' },
      { type: 'set', key: 'a' },
      { type: 'transaction', ops: [] },
    ])
      expect([decode(x), decodeResponse(x)]).toEqual([undefined, undefined]);
    expect(decode({ type: 'set', key: 'a', value: 'b', when: 'later' })).toBeUndefined();
    expect(
      decode({ type: 'pipeline', ops: [{ type: 'pipeline', ops: [{ type: 'get', key: 'a' }] }] }),
    ).toBeUndefined();
    for (const pieces of [['a'], [['a']], [['a', 1]]]) expect(load(pieces)).toBeUndefined();
  });

  it('an oversized key or value, or an integer overflow, returns an error', () => {
    const said = (o: KvOp): KvResponse => machine.execute(machine.init, o).response;
    expect(said({ type: 'get', key: 'k'.repeat(MAX_KEY + 1) })).toEqual({
      type: 'error',
      message: 'a key of 4097 bytes is too long: at most 4096',
    });
    expect(said({ type: 'set', key: 'k', value: 'v'.repeat(MAX_VALUE + 1) })).toMatchObject({
      type: 'error',
    });
    expect(said({ type: 'set', key: 'k', value: '\u0100' })).toEqual({
      type: 'error',
      message: 'a value is made of bytes',
    });
    const full = filled([{ type: 'set', key: 'n', value: String(Number.MAX_SAFE_INTEGER) }]);
    expect(machine.execute(full, { type: 'increment', key: 'n', by: 1 })).toEqual({
      value: full,
      response: { type: 'error', message: 'increment or decrement would overflow' },
    });
  });

  it('a pipeline skips its remaining operations once its replies reach the size limit', () => {
    const store = filled([{ type: 'set', key: 'big', value: 'v'.repeat(MAX_VALUE) }]);
    const get = { type: 'get', key: 'big' } as const;
    const fitting = MAX_ANSWER / MAX_VALUE;
    const gets = Array.from({ length: fitting + 1 }, () => get);
    const set = { type: 'set', key: 'a', value: 'b' } as const;
    const { value: after, response } = machine.execute(store, {
      type: 'pipeline',
      ops: [...gets, set],
    });
    expect(response).toMatchObject({ type: 'pipeline', responses: { length: fitting } });
    // The operations after the limit did not run.
    expect(after).toBe(store);
    expect(machine.execute(store, { type: 'transaction', ops: [set, ...gets] })).toMatchObject({
      value: store,
      response: { type: 'error' },
    });
    // A single operation is always answered.
    expect(machine.execute(store, { type: 'pipeline', ops: [get] }).response).toMatchObject({
      responses: { length: 1 },
    });
  });
});
