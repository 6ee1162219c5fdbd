/** A place in generated code that looks an expression up by its inputs (passes/by-value.ts). */

import { TlaError } from '../../common/errors.ts';
import type { Model } from '../../semantics/model.ts';
import { Heap } from '../../values/heap.ts';
import { Credit } from './credit.ts';
import type { Reads } from './reads.ts';
import { isAbandoned } from './tentative.ts';

/** Estimated nanoseconds (see credit.ts). */
const LOOKUP_COST = 15;
const ERROR_COST = 20_000;

export class CacheSite {
  private readonly model: Model;
  private readonly credit: Credit;
  private readonly gain: number;
  private readonly cost: number;
  /** The state before `begin`. An input has no recursion, so the calls at one site do not nest. */
  private wasTentative = false;
  private refusedNames = false;
  private sp = 0;

  /** @param gain the cost of the expression */
  constructor(model: Model, gain: number, costOfInputs: number) {
    this.model = model;
    this.credit = new Credit(Heap.thresholdsOf(model.heap).cacheMisses);
    this.gain = gain;
    this.cost = LOOKUP_COST + costOfInputs;
  }

  /** Counts an evaluation. @returns whether it should use the cache */
  isUsed(): boolean {
    if (this.credit.isPaused()) return false;
    this.credit.spend(this.cost);
    return true;
  }

  hit(): void {
    this.credit.earn(this.gain);
  }

  /**
   * With `end`, this does the work of `tentatively`. A callback would move the caller's variables
   * from registers to the heap.
   */
  begin(): void {
    const { heap, run } = this.model;
    this.sp = heap.sp;
    this.wasTentative = run.isTentative;
    this.refusedNames = Heap.refuseNames(heap, true);
    run.isTentative = true;
  }

  /** An input has no value. */
  abandon(error: unknown, reads?: Reads): void {
    if (!isAbandoned(error)) throw error;
    // A string is new only once, so the same state could read further next time.
    if (!(error instanceof TlaError)) reads?.giveUp();
    this.model.heap.sp = this.sp;
    this.credit.spend(ERROR_COST);
  }

  end(): void {
    const { heap, run } = this.model;
    run.isTentative = this.wasTentative;
    Heap.refuseNames(heap, this.refusedNames);
  }
}
