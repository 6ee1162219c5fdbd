import { afterEach, describe, expect, it, vi } from 'vitest';
import { ATOM, layoutOf } from '../../../../conformance/checker/compile/runtime/layout.ts';
import { Heap } from '../../../../conformance/checker/published.ts';
import {
  type Block,
  reserveQueue,
  type SharedQueue,
  WorkQueue,
} from '../../../../conformance/engines/embedded/queue.ts';

const LAYOUT = layoutOf([ATOM, { k: 'set', size: 0 }]);

/** The row of state n, after its number and fingerprint: one slot, and a segment of n elements. */
const rowOf = (n: number): readonly number[] => [
  n,
  0,
  0,
  7,
  n,
  ...Array.from({ length: n }, () => 9),
];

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

/** Two threads' access to a queue whose first level is one block with states 0 to 5. */
function twoThreads(): readonly [WorkQueue, WorkQueue, SharedQueue] {
  const heap = new Heap();
  heap.share(2 ** 24);
  const { gate } = heap;
  if (gate === undefined) throw new Error('the heap is not shared');
  const shared = reserveQueue(2 ** 20, 'unused', 256);
  const first = new WorkQueue(shared, gate, Infinity);
  const rows = [0, 1, 2, 3, 4, 5].flatMap(rowOf);
  first.restore([{ level: 0, words: Int32Array.of(2 + rows.length, 2, ...rows) }], 1);
  return [first, new WorkQueue(shared, gate, Infinity), shared];
}

/** Runs one step of the other thread each time that this thread waits. */
function whileWaiting(...steps: (() => void)[]): void {
  vi.spyOn(Atomics, 'wait').mockImplementation(() => {
    const step = steps.shift();
    if (step === undefined) throw new Error('the thread waits forever');
    step();
    return 'ok';
  });
}

afterEach(() => vi.restoreAllMocks());

describe('a pause for a checkpoint', () => {
  it('a thread that is waiting to save a checkpoint saves nothing if another thread ends the search in the meantime', () => {
    const [saver, other] = twoThreads();
    other.take(() => {});
    whileWaiting(() => other.end());
    const save = vi.fn();
    saver.whilePaused(save);
    expect(save).not.toHaveBeenCalled();
  });

  it('saving a checkpoint waits for a thread that is taking states from the queue, so those states are not lost', () => {
    const [saver, other, shared] = twoThreads();
    // The first control word is the lock, which the other thread holds in `take`.
    const lock = new Int32Array(shared.control, 0, 1).fill(1);
    let block: Block | undefined;
    whileWaiting(
      () => {
        lock.fill(0);
        block = other.take(() => {});
      },
      () => {
        if (block !== undefined) other.putBack(block);
        expect(() => other.take(() => expect.unreachable('idle'))).toThrow('idle');
      },
      // The other thread has seen the pause, and waits.
      () => {},
    );
    const saved: number[] = [];
    saver.whilePaused(() => saved.push([...saver.image()].length));
    expect([block !== undefined, saved]).toEqual([true, [1]]);
  });
});

describe('a thread that has run out of blocks', () => {
  it.each([
    { least: 4, kept: [1, 2], given: [3, 4, 5] },
    { least: 6, kept: [1, 2, 3, 4, 5], given: undefined },
  ])(
    'a busy search thread shares its unexplored states with an idle thread only if their number reaches a minimum (minimum: $least)',
    ({ least, kept, given }) => {
      const [busy, idle] = twoThreads();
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
    },
  );
});
