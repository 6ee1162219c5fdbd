import fc from 'fast-check';
import { expect, it } from 'vitest';
import { copyOf } from '../../../../conformance/clusters/raft-kit/copy.ts';

const objectsIn = (value: unknown): unknown[] =>
  typeof value === 'object' && value !== null
    ? [value, ...Object.values(value).flatMap(objectsIn)]
    : [];

it('a copy equals a structured clone, and shares no object with the original', () => {
  const data = fc.anything({
    withMap: true,
    withSet: true,
    withBigInt: true,
    withTypedArray: true,
    withNullPrototype: true,
    maxDepth: 3,
  });
  const property = fc.property(data, (value) => {
    const copy = copyOf(value);
    const originals = new Set(objectsIn(value));
    expect(copy).toEqual(structuredClone(value));
    expect(objectsIn(copy).filter((part) => originals.has(part))).toEqual([]);
  });
  fc.assert(property, { seed: 1 });
});

it('data may contain itself, but no function', () => {
  const ring: unknown[] = [];
  ring.push(ring, ring);
  expect(copyOf(ring)).toEqual(ring);
  expect(() => copyOf({ entries: [{ apply() {} }] })).toThrow();
});
