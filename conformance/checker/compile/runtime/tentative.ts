/**
 * The caches evaluate some expressions earlier than the search would, and the search may stop
 * before it gets to them. Such an evaluation must leave no trace. It is abandoned at an error, at a
 * warning, and at a new string, because strings sort in the order of their creation.
 */
import { TlaError } from '../../common/errors.ts';
import type { Model } from '../../semantics/model.ts';
import { EarlyWarning } from '../../semantics/run.ts';
import { Heap, NONE } from '../../values/heap.ts';
import { NewName } from '../../values/scalars.ts';

/** @throws EarlyWarning @throws NewName */
export function tentatively<T>({ heap, run }: Model, work: () => T): T {
  const { isTentative } = run;
  run.isTentative = true;
  try {
    return Heap.withoutNewNames(heap, work);
  } finally {
    run.isTentative = isTentative;
  }
}

/** @returns the result of a tentative evaluation, or `NONE` if it was abandoned */
export function attempt<T>(model: Model, work: () => T): T | typeof NONE {
  const { heap } = model;
  const { sp } = heap;
  try {
    return tentatively(model, work);
  } catch (error) {
    if (!isAbandoned(error)) throw error;
    heap.sp = sp;
    return NONE;
  }
}

/** Whether an error only ends a tentative evaluation, and not the run. */
export function isAbandoned(error: unknown): boolean {
  return [TlaError, RangeError, NewName, EarlyWarning].some((kind) => error instanceof kind);
}
