/**
 * Stops the work on a mutant that takes too much time or memory, such as one whose values grow
 * without bound.
 */
import type { Budget, Heap, InParts } from '../../checker/index.ts';

export class TooCostly extends Error {}

/** The clock is read once in this many loop iterations. */
const ITERATIONS = 4096;

export class Watch implements Budget {
  private readonly heap: Heap;
  private readonly maxBytes: number;
  private end = 0;
  private left: number = ITERATIONS;

  constructor(heap: Heap, maxBytes: number) {
    this.heap = heap;
    this.maxBytes = maxBytes;
  }

  /** Allows this much time from now on. */
  allow(seconds: number): this {
    this.end = performance.now() + 1000 * seconds;
    return this;
  }

  /**
   * Generated code calls it in each iteration. After the first error every call throws, because
   * caches catch errors and try again.
   */
  spend(): void {
    if (--this.left > 0) return;
    this.check();
    this.left = ITERATIONS;
  }

  /** @throws TooCostly */
  check(): void {
    if (performance.now() > this.end || this.heap.bytes() > this.maxBytes) throw new TooCostly();
  }

  /** Runs a computation to its end. @throws TooCostly */
  run<T>(parts: InParts<T>): T {
    for (let part = parts.next(); ; part = parts.next()) {
      if (part.done === true) return part.value;
      this.check();
    }
  }
}
