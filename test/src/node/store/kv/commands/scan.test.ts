import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Store } from '../../../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../../../src/node/store/kv/key-store.ts';
import {
  decodeScan,
  type Scan,
  type StoreKeyOp,
} from '../../../../../../src/node/store/kv/operations.ts';
import { matcher } from '../../../../../../src/node/store/parsing/pattern.ts';

const { machine, isEarly = () => false } = keyStore;

function scan(store: Store, from: number, count: number, time: number): Scan {
  const response = machine.query(store, { type: 'scan', key: '', from, count }, time);
  const found = response.type === 'value' ? decodeScan(response.value ?? '') : undefined;
  if (found === undefined) throw new Error(`no scan: ${JSON.stringify(response)}`);
  return found;
}

const numbered = fc.nat(60).map((n) => `k${n}`);
const change: fc.Arbitrary<StoreKeyOp> = fc.oneof(
  fc.record({ type: fc.constant('set' as const), key: numbered, value: fc.constant('') }),
  fc.record({
    type: fc.constant('put' as const),
    key: numbered,
    value: fc.constant(''),
    due: fc.record({ after: fc.integer({ min: 1, max: 50 }) }),
  }),
  fc.record({ type: fc.constant('delete' as const), key: numbered }),
);

describe('a scan', () => {
  it('a scan under concurrent writes returns every key that exists throughout, and no unknown key', () => {
    const rounds = fc.array(fc.array(change, { maxLength: 20 }), { minLength: 1, maxLength: 30 });
    fc.assert(
      fc.property(
        fc.array(change, { maxLength: 100 }),
        rounds,
        fc.integer({ min: 1, max: 12 }),
        (before, changes, count) => {
          let store: Store = machine.init;
          let time: number = 0;
          const apply = (ops: readonly StoreKeyOp[]): void => {
            for (const op of ops) store = machine.execute(store, op, time++).value;
          };
          const there = (): Set<string> => new Set(scan(store, 0, 1000, time).keys);
          apply(before);
          let always = there();
          const ever = new Set(always);
          const found = new Set<string>();
          let next: number | null = 0;
          for (let n = 0; next !== null; n++) {
            const part = scan(store, next, count, time);
            for (const key of part.keys) found.add(key);
            next = part.next;
            apply(changes[n] ?? []);
            const now = there();
            for (const key of now) ever.add(key);
            always = new Set([...always].filter((key) => now.has(key)));
          }
          expect([...always].filter((key) => !found.has(key))).toEqual([]);
          expect([...found].filter((key) => !ever.has(key))).toEqual([]);
        },
      ),
    );
  });

  it('the key count excludes expired keys that have not been removed yet', () => {
    const put = (n: number): StoreKeyOp => ({
      type: 'put',
      key: `k${n}`,
      value: '',
      due: { at: 500 * (n + 1) },
    });
    const store = Array.from({ length: 10 }, (_, n) => put(n)).reduce(
      (s, op) => machine.execute(s, op, 0).value,
      machine.init,
    );
    const size: StoreKeyOp = { type: 'size', key: '' };
    const sizes = Array.from({ length: 12 }, (_, n) => machine.query(store, size, 500 * n));
    expect(sizes).toEqual(
      [10, 9, 8, 7, 6, 5, 4, 3, 2, 1, 0, 0].map((value) => ({ type: 'integer', value })),
    );
    expect([
      isEarly(store, size, 499, 499),
      isEarly(store, size, 499, 500),
      isEarly(store, size, 500, 2600),
    ]).toEqual([false, true, true]);
    expect(isEarly(store, size, 2600, 2600)).toBe(false);
  });
});

describe('a pattern', () => {
  it.each([
    ['*', ['', 'a'], []],
    ['a*b*c', ['abc', 'a-b-bc', 'abbcc'], ['ab', 'abcd', 'bc']],
    ['a?', ['ab', 'a*'], ['a', 'abc']],
    ['[a-cx]1', ['a1', 'c1', 'x1'], ['d1', '-1', '1']],
    ['[^a-c]', ['d', '^'], ['a', '']],
    ['[c-a]', ['b'], ['d']],
    ['\\*[\\]]', ['*]'], ['a]', '*\\']],
    ['[ab', ['a', 'b'], ['[ab', 'ab']],
    ['a\\', ['a\\'], ['a']],
    ['', [''], ['a']],
  ])('key patterns follow Redis\'s glob rules (pattern "%s")', (pattern, matching, others) => {
    const matches = matcher(pattern);
    expect([matching.filter((name) => !matches(name)), others.filter(matches)]).toEqual([[], []]);
  });

  it('a pattern with 1,000 wildcards does not take exponential time', () => {
    expect(matcher(`${'*a'.repeat(1000)}*b`)('a'.repeat(4000))).toBe(false);
  });
});
