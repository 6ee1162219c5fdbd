import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { backupOf, type Row, readBackup } from '../../../../../../src/node/store/backup/backup.ts';
import { splitStructure } from '../../../../../../src/node/store/kv/commands/serialize.ts';
import { calls } from '../../../../../../src/node/store/kv/commands/table.ts';
import { NEVER, type Store } from '../../../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../../../src/node/store/kv/key-store.ts';
import type { StoreKeyOp } from '../../../../../../src/node/store/kv/operations.ts';
import '../../../../../seed.ts';

const { machine, save, load, decode } = keyStore;
const again = (x: unknown): unknown => JSON.parse(JSON.stringify(x));

/** Commands that create one key of each type, so that random commands find data. */
const FILLING: readonly (readonly string[])[] = [
  ['rpush', 'l', 'a', 'b', 'a', '\xff'],
  ['hset', 'h', 'a', '1', 'b', '\xc3\xa9'],
  ['sadd', 'm', 'a', 'b', 'c'],
  ['zadd', 'z', '1', 'a', '-inf', 'b', '2.5', 'c'],
  ['xadd', 'x', '5-1', 'a', '1', 'b', '2'],
];
const WORDS = [
  'a',
  'b',
  'c',
  '1',
  '2',
  '0',
  '-1',
  '5-1',
  '6-0',
  '*',
  '+',
  '-',
  'left',
  'right',
  'withscores',
  'count',
  'streams',
  '\xff',
  '',
];
const key = fc.constantFrom('l', 'h', 'm', 'z', 'x', 'new');

const filling = fc.constantFrom(...FILLING);
const random = fc
  .tuple(
    fc.constantFrom(...calls),
    key,
    fc.array(fc.oneof(fc.constantFrom(...WORDS), key), { maxLength: 5 }),
  )
  .filter(([[, { arity }], , args]) =>
    arity < 0 ? args.length + 2 >= -arity : args.length + 2 === arity,
  )
  .map(([[name], first, args]) => [name, first, ...args]);
const op: fc.Arbitrary<StoreKeyOp> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc
      .tuple(fc.oneof(filling, random), fc.nat())
      .map(([words, seed]) => ({ type: 'call' as const, key: words[1] ?? '', words, seed })),
  },
  fc.record({ type: fc.constant('delete' as const), key }),
  fc.record({
    type: fc.constant('expire' as const),
    key,
    due: fc.constantFrom({ after: 50 }, { after: 5000 }, null),
  }),
  fc.record({ type: fc.constant('set' as const), key, value: fc.constantFrom('', '1') }),
);

/** Runs one operation every 10 milliseconds. Returns the store and the responses. */
function run(
  start: Store,
  ops: readonly StoreKeyOp[],
  from: number,
): readonly [Store, readonly unknown[]] {
  let store = start;
  const said = ops.map((one, n) => {
    const next = machine.execute(store, one, from + 10 * n);
    store = next.value;
    return next.response;
  });
  return [store, said];
}

describe('structures', () => {
  it('a store loaded from a snapshot answers later commands exactly as the original does', () => {
    fc.assert(
      fc.property(
        fc.array(op, { maxLength: 40, size: 'max' }),
        fc.array(op, { maxLength: 20, size: 'max' }),
        (before, after) => {
          const [store] = run(machine.init, before, 1000);
          const loaded = load([...save(store)].map(again));
          if (loaded === undefined) throw new Error('it is not read again');
          const marks = after.map(({ key: k }): StoreKeyOp => ({ type: 'mark', key: k }));
          const [[one, said], [other, same]] = [store, loaded].map((s) =>
            run(s, [...marks, ...after, ...marks], 2000),
          ) as [ReturnType<typeof run>, ReturnType<typeof run>];
          expect(same).toEqual(said);
          expect([...save(other)]).toEqual([...save(one)]);
        },
      ),
      { numRuns: 300 },
    );
  });

  it('a command whose reply would exceed the size limit fails and changes nothing', () => {
    let store: Store = machine.init;
    const words = ['rpush', 'l', ...Array.from({ length: 5 }, () => 'x'.repeat(1_000_000))];
    store = machine.execute(store, { type: 'call', key: 'l', words }, 0).value;
    for (const args of [
      ['lrange', 'l', '0', '-1'],
      ['lpop', 'l', '5'],
    ]) {
      const { value, response } = machine.execute(
        store,
        { type: 'call', key: 'l', words: args },
        0,
      );
      expect([value === store, response]).toEqual([
        true,
        { type: 'error', message: 'the values are too long for one answer: at most 4194304' },
      ]);
    }
    expect(
      machine.execute(store, { type: 'call', key: 'l', words: ['lrange', 'l', '0', '3'] }, 0)
        .response.type,
    ).toBe('value');
  });

  it('a store filled by random commands has the same contents after a backup and restore', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(op, { maxLength: 40, size: 'max' }),
        fc.integer({ min: 1, max: 20 }),
        async (ops, length) => {
          const [store] = run(machine.init, ops, 1000);
          const rows: Row[] = [];
          for (const [name, value, due] of store) {
            const expires = due === NEVER ? {} : { expires: due };
            if (typeof value === 'string') rows.push({ key: name, value, ...expires });
            else
              for (const part of splitStructure(value, length))
                rows.push({ key: name, part, ...expires });
          }
          const head = {
            keys: [...store].length,
            protocol: 'raft',
            groups: 1,
            time: '',
            hasStructures: true,
          };
          const read: Row[] = [];
          await readBackup(
            (async function* () {
              yield Buffer.concat([...backupOf(head, rows)]);
            })(),
            (more) => void read.push(...more),
          );
          const filled = read.map((row): StoreKeyOp => {
            const due = row.expires ?? NEVER;
            if ('part' in row)
              return {
                type: 'fill',
                key: row.key,
                part: row.part,
                ...(row.expires !== undefined && { due }),
              };
            return due === NEVER
              ? { type: 'set', key: row.key, value: row.value }
              : { type: 'put', key: row.key, value: row.value, due: { at: due } };
          });
          expect(filled.map((one) => decode(again(one)))).toEqual(filled);
          // Restoring twice gives the same result.
          const [restored] = run(machine.init, [...filled, ...filled], 0);
          const content = (s: Store): unknown =>
            [...s].map(([name, value, due]) => [
              name,
              typeof value === 'string' ? value : [...splitStructure(value, 1e9)],
              due,
            ]);
          expect(content(restored)).toEqual(content(store));
        },
      ),
      { numRuns: 200 },
    );
  });
});
