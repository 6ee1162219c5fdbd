import { expect, it } from 'vitest';
import { Random, sequenceOf, setOf } from '../../../../conformance/checker/index.ts';
import { Heap } from '../../../../conformance/checker/published.ts';
import { setBuilder } from '../../../../conformance/runner/compare/set-builder.ts';

it.each([0, 2, 3, 40, 256, 257])(
  'building a TLA+ set from %i random elements gives the same set with and without a cache',
  (size) => {
    const heap = new Heap();
    const random = new Random(size + 1);
    const build = setBuilder(heap);
    // There are more pairs of these values than the cache has entries.
    const element = (): number =>
      sequenceOf(heap, [heap.int(random.below(20)), heap.str(`s${random.below(20)}`)]);
    for (let n = 0; n < 50; n++) {
      const elements = Array.from({ length: size }, element);
      expect(build(elements)).toBe(setOf(heap, elements));
    }
  },
);

it('building a TLA+ set that mixes numbers and strings throws every time, not only on the first attempt', () => {
  const heap = new Heap();
  const build = setBuilder(heap);
  const elements = [heap.int(1), heap.str('a'), heap.int(2)];
  expect(() => build(elements)).toThrow(/compar/);
  expect(() => build(elements)).toThrow(/compar/);
});
