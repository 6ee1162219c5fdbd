import { describe, expect, it } from 'vitest';
import { Heap } from '../../../../conformance/checker/index.ts';
import { ATOM, layoutOf } from '../../../../conformance/checker/internal.ts';
import { type Block, reserveQueue, WorkQueue } from '../../../../conformance/engines/embedded/queue.ts';

const LAYOUT = layoutOf([ATOM, { k: 'set', size: 0 }]);

/** The row of state n, after its number and fingerprint: one slot, and a segment of n elements. */
const rowOf = (n: number): readonly number[] => [n, 0, 0, 7, n, ...Array.from({ length: n }, () => 9)];

/** Takes all rows of a block, and returns their states' numbers. */
function drain(queue: WorkQueue, block: Block): readonly number[] {
  const found: number[] = [];
  for (let row = queue.nextRow(block); row >= 0; row = queue.nextRow(block)) {
    const n = block.words[row] ?? 0;
    expect([...block.words.subarray(row, row + 5 + n)]).toEqual(rowOf(n));
    found.push(n);
    queue.expanded(block, 2 + n);
  }
  return found;
}

describe('a thread that has run out of blocks', () => {
  it.each([
    { least: 4, kept: [1, 2], given: [3, 4, 5] },
    { least: 6, kept: [1, 2, 3, 4, 5], given: undefined },
  ])('gets half of the remaining rows, if there are at least $least', ({ least, kept, given }) => {
    const heap = new Heap();
    heap.share(2 ** 24);
    const { gate } = heap;
    if (gate === undefined) throw new Error('the heap is not shared');
    const shared = reserveQueue(2 ** 20, 'unused', 256);
    const [busy, idle] = [new WorkQueue(shared, gate, Infinity), new WorkQueue(shared, gate, Infinity)];
    const rows = [0, 1, 2, 3, 4, 5].flatMap(rowOf);
    busy.restore([{ level: 0, words: Int32Array.of(2 + rows.length, 2, ...rows) }], 1);
    const block = busy.take(() => {});
    if (block === undefined) throw new Error('the queue is empty');
    busy.expanded(block, 2);
    expect(busy.isWanted).toBe(false);
    const half = idle.take(() => {
      expect(busy.isWanted).toBe(true);
      busy.split(block, LAYOUT, least);
      if (busy.isWanted) busy.end();
    });
    expect(drain(busy, block)).toEqual(kept);
    expect(half && drain(idle, half)).toEqual(given);
  });
});
