/**
 * The checker refuses at the limit of each packed field and counter. A real model would need many
 * gigabytes to get there, so these tests start just below the limit.
 */
import { expect, it } from 'vitest';
import { exceeded, VALUE_PARTS } from '../../../../conformance/checker/common/capacity.ts';
import { Visited } from '../../../../conformance/checker/explore/visited.ts';
import {
  Heap,
  K_FN,
  K_REC,
  K_SEQ,
  K_SET,
  TRUE,
} from '../../../../conformance/checker/values/heap.ts';
import { imageOf } from '../../../../conformance/checker/values/shared.ts';
import { doubled, withRoom } from '../../../../conformance/checker/values/storage.ts';
import { KnownStates, reserveStates } from '../../../../conformance/engines/embedded/states.ts';
import {
  outOfMemory,
  outOfMemoryText,
  packError,
  unpackError,
} from '../../../../conformance/support/threads.ts';

/** A value that consists of `length` times FALSE. */
function largeValue(heap: Heap, kind: number, length: number): number {
  heap.st = new Int32Array(length + 1);
  heap.sp = length;
  return heap.intern(kind, 0);
}

it.each([K_SET, K_SEQ, K_FN, K_REC])('a value of kind %i with 2^26 elements is refused', (kind) => {
  expect(() => largeValue(new Heap(), kind, 2 ** 26)).toThrow('67,108,863 elements in one value');
});

it('the longest sequence has the right length, and Append refuses to extend it', () => {
  const heap = new Heap();
  const longest = largeValue(heap, K_SEQ, VALUE_PARTS.most);
  expect(heap.len(longest)).toBe(VALUE_PARTS.most);
  expect(() => heap.append(longest, TRUE)).toThrow('elements in one value');
});

it('a value that does not fit into the shared arena takes no room', () => {
  const heap = new Heap();
  const values = heap.share(2 ** 20);
  const before = imageOf(values).arena.length;
  expect(() => largeValue(heap, K_SEQ, 2 ** 18)).toThrow('do not fit');
  expect(imageOf(values).arena.length).toBe(before);
});

it('a string that is too long to share is refused, even if it was made before the search', () => {
  const heap = new Heap();
  heap.str('a'.repeat(2 ** 24));
  expect(() => heap.share(2 ** 20)).toThrow('2^24 characters');
});

it('an array grows up to its limit and no further', () => {
  const capacity = { most: 6, what: 'edges' };
  const largest = doubled(Int32Array.of(1, 2, 3, 4), capacity);
  expect([...largest]).toEqual([1, 2, 3, 4, 0, 0]);
  expect(() => doubled(largest, capacity)).toThrow('limit of 6 edges');
  expect(() => withRoom(largest, 2 ** 31)).toThrow('words in one array');
});

it('one thread refuses state number 2^30', () => {
  const visited = Object.assign(new Visited(), { count: 2 ** 30 - 1 });
  expect(() => visited.add(1, 2, -1)).toThrow('1,073,741,823 states in memory');
});

it('a search with states on disk stops before the numbers of states wrap', () => {
  const heap = new Heap();
  heap.share(2 ** 20);
  if (heap.gate === undefined) throw new Error('the heap is not shared');
  const shared = reserveStates(2 ** 20, 'unused', 1);
  // The third control word counts the states on disk.
  new Int32Array(shared.control)[2] = 2 ** 31 - 4;
  const states = new KnownStates(shared, heap.gate);
  const last = states.add(2, 2, states.add(1, 1, -1));
  expect(states.path(last)).toEqual([2 ** 31 - 4, 2 ** 31 - 3]);
  expect(() => states.add(3, 3, last)).toThrow('2,147,483,646 states in one search');
});

it('a limit that another thread reaches is still reported by name', () => {
  const error = unpackError(packError(exceeded(VALUE_PARTS)));
  expect(outOfMemory(error)).toBe(true);
  expect(outOfMemoryText(error)).toContain('elements in one value');
});
