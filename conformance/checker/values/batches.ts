/**
 * Keeps the rejected candidates of a large loop out of the heap.
 *
 * The heap never frees a value, because any cache may hold its id. So once a loop has created many
 * candidates, the others are tested in batches. After each batch, the heap forgets every value that
 * the batch created, and the candidates that have passed are created again. The loop gets those,
 * and a candidate whose test has failed with an error. It must test them again.
 *
 * Invariant: a test leaves no id behind, apart from those in the heap's own caches.
 *
 * Tests: test/conformance/checker/compile/sieve.test.ts. The comparisons with the reference
 * interpreter lower the thresholds.
 */
import type { Cursor } from './cursors.ts';
import type { HeapFunctions } from './functions.ts';
import { type Id, NONE } from './kinds.ts';
import { HeapStorage } from './storage.ts';
import { unpackValues, ValuePacker } from './transfer.ts';

export type Test = (candidate: Id) => boolean;

/** Runs one batch with its test. It catches the errors that the loop itself must report. */
export type Trial = (batch: (passes: Test) => void) => void;

/**
 * The number of candidates that may still stay in the heap. A loop that runs in every state mostly
 * meets the same ones, and is faster if it finds them there.
 */
export interface Room {
  room: number;
}

/** The first batch is this many times smaller than the largest. */
const FIRST_BATCH = 16;
/** After a batch in which most have passed, this many times the kept candidates go untested. */
const UNTESTED = 3;

/** A shorter loop would not pay for a batch. */
export function firstBatch(heap: HeapFunctions): number {
  return 1 + Math.floor(HeapStorage.thresholdsOf(heap).keptCandidates / FIRST_BATCH);
}

export class BatchedCursor implements Cursor {
  /** Asks the loop to call `start`. */
  isDue = false;
  /** Between batches, this is undefined before `start` and after the last batch. */
  private trial: Trial | undefined;
  private hasAsked = false;
  private readonly heap: HeapFunctions;
  private readonly source: Cursor;
  private readonly loop: Room;
  /** The rest of the last batch, with the next candidate last. */
  private passed: Id[] = [];
  /** An error of the source, which comes after those candidates. */
  private failure: { readonly error: unknown } | undefined;
  /** The size of the next batch. */
  private size: number;
  /** The number of candidates that were new to the heap before the first batch. */
  private created = 0;
  /** The number of candidates that the loop has got since. */
  private kept = 0;
  /** The number of candidates that go to the loop directly, before the next batch. */
  private untested = 0;

  /** @param source its elements must be settled, and it must run no generated code */
  constructor(heap: HeapFunctions, source: Cursor, loop: Room) {
    this.heap = heap;
    this.source = source;
    this.loop = loop;
    this.size = firstBatch(heap);
  }

  get startsSize(): boolean {
    return this.passed.length === 0 && this.source.startsSize === true;
  }

  skipSize(size: number): void {
    this.source.skipSize?.(size);
  }

  held(): readonly Id[][] {
    return [this.passed, ...(this.source.held?.() ?? [])];
  }

  next(): Id {
    const { heap, loop } = this;
    if (this.hasAsked) return this.nextPassed();
    const { count } = heap;
    const candidate = this.source.next();
    if (heap.count === count) return candidate;
    this.created += 1;
    loop.room -= 1;
    this.hasAsked = loop.room < 0 && this.created >= this.size;
    this.isDue = this.hasAsked;
    return candidate;
  }

  start(trial: Trial): void {
    this.trial = trial;
  }

  private nextPassed(): Id {
    this.isDue = false;
    while (this.passed.length + this.untested === 0 && this.trial !== undefined)
      this.runBatch(this.trial);
    this.kept += 1;
    const passed = this.passed.pop();
    if (passed !== undefined) return passed;
    if (this.failure !== undefined) throw this.failure.error;
    this.untested -= 1;
    return this.source.next();
  }

  private runBatch(trial: Trial): void {
    const { heap, size } = this;
    const packer = new ValuePacker(heap);
    let held: readonly Id[][] = [];
    const replaceHeld = (by: (id: Id) => Id): void => {
      for (const ids of held) for (const [i, id] of ids.entries()) if (id !== NONE) ids[i] = by(id);
    };
    this.trial = undefined;
    HeapStorage.discarding(heap, () => {
      trial((passes) => {
        if (this.test(passes)) this.trial = trial;
      });
      held = this.held();
      replaceHeld((id) => packer.add(id));
    });
    replaceHeld(unpackValues(heap, packer.packed()));
    this.passed.reverse();
    // A loop may end at its first candidate that passes, so the batches start small.
    this.size = Math.min(2 * size, HeapStorage.thresholdsOf(heap).keptCandidates + 2);
    // Batches only cost time where most candidates pass.
    if (2 * this.passed.length > size) this.untested = UNTESTED * (this.kept + this.passed.length);
  }

  /** Tests one batch. @returns whether the source may have more */
  private test(passes: Test): boolean {
    const { source, passed } = this;
    let candidate = NONE;
    try {
      for (let left = this.size; left > 0; left--) {
        candidate = NONE;
        candidate = source.next();
        if (candidate === NONE) return false;
        // The loop decides whether to skip this size, so the batch must not run ahead.
        if (source.startsSize === true) left = 0;
        if (left === 0 || passes(candidate)) passed.push(candidate);
      }
      return true;
    } catch (error) {
      if (candidate === NONE) this.failure = { error };
      else passed.push(candidate);
      throw error;
    }
  }
}
