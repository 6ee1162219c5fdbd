/** Generators of the store's basic operations. */
import fc from 'fast-check';
import type { KeyOp, KvOp } from '../../../../../src/node/store/kv/operations.ts';

const bytes = fc.string({
  unit: fc.integer({ min: 0, max: 255 }).map((n) => String.fromCharCode(n)),
  maxLength: 3,
});
const key = fc.constantFrom('', 'a', 'b', '\0\xff', '__proto__');
const value = fc.oneof(bytes, fc.integer({ min: -9, max: 9 }).map(String));

export const keyOp: fc.Arbitrary<KeyOp> = fc.oneof(
  fc.record({ type: fc.constantFrom('get' as const, 'exists' as const), key }),
  fc.record(
    {
      type: fc.constant('set' as const),
      key,
      value,
      when: fc.constantFrom('absent' as const, 'present' as const),
      old: fc.constant(true as const),
    },
    { requiredKeys: ['type', 'key', 'value'] },
  ),
  fc.record(
    { type: fc.constant('delete' as const), key, old: fc.constant(true as const) },
    { requiredKeys: ['type', 'key'] },
  ),
  fc.record({ type: fc.constant('increment' as const), key, by: fc.integer() }),
  fc.record({
    type: fc.constant('compareAndSet' as const),
    key,
    expected: fc.option(value),
    value,
  }),
);
export const transaction = fc.record({
  type: fc.constant('transaction' as const),
  ops: fc.array(keyOp, { minLength: 1, maxLength: 4 }),
});
export const op: fc.Arbitrary<KvOp> = fc.oneof(
  keyOp,
  transaction,
  fc.record({
    type: fc.constant('pipeline' as const),
    ops: fc.array(fc.oneof(keyOp, transaction), { minLength: 1, maxLength: 4 }),
  }),
);
