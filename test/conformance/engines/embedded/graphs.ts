/** Compares the threaded check of temporal properties with the check by one thread. */
import { expect, vi } from 'vitest';
import {
  BehaviourGraph,
  type CheckResult,
  checkModel,
  type Model,
} from '../../../../conformance/checker/index.ts';
import {
  checkInParallel,
  type ParallelOptions,
} from '../../../../conformance/engines/embedded/check.ts';
import { SearchWorker } from '../../../../conformance/engines/embedded/worker.ts';
import type { ModelSources } from '../../../../conformance/engines/engine.ts';
import { counts } from './support.ts';

/**
 * The result of a check, and all of it that must not depend on the threads. That includes each edge
 * and bit of the graph that was judged last.
 */
function observed(
  model: Model,
  check: (model: Model) => CheckResult,
): { readonly result: CheckResult; readonly fixed: unknown } {
  const judged = vi.spyOn(BehaviourGraph.prototype, 'where');
  try {
    const result = check(model);
    const { verdict, property, properties, vacuous, vacuity, complete, besides, trace, audit } =
      result;
    const graph = judged.mock.contexts.at(-1);
    const isTemporal = model.liveness.some(({ name }) => name === property);
    const fixed = {
      ...{
        verdict,
        property,
        properties,
        vacuous,
        complete,
        besides: besides?.property,
        confirmed: audit?.confirmed,
      },
      warnings: vacuity?.map(({ message }) => message),
      counts: complete && counts(result),
      trace: trace?.states.map(
        ({ values }) => isTemporal && values.map((value) => model.heap.toText(value)),
      ),
      loop: trace?.loop,
      graph: (complete || isTemporal) && graph instanceof BehaviourGraph && graph.cut(),
    };
    return { result, fixed };
  } finally {
    judged.mockRestore();
  }
}

/**
 * Before each of its blocks, the first thread waits until a helper has expanded one. Otherwise it
 * would search a small model alone.
 */
export function expectSameInThreads(
  load: () => Model,
  sources: ModelSources,
  options: ParallelOptions = {},
): CheckResult {
  const { run } = SearchWorker.prototype;
  const never = new Int32Array(new SharedArrayBuffer(4));
  const turns = vi.spyOn(SearchWorker.prototype, 'run').mockImplementation(function (
    this: SearchWorker,
    look,
    onPiece,
  ) {
    const lookAndWait = (): void => {
      look();
      const before = this.expandedByAll();
      this.queue.aside(() => {
        while (this.expandedByAll() === before && !this.queue.ended) Atomics.wait(never, 0, 0, 0.1);
      });
    };
    lookAndWait();
    run.call(this, lookAndWait, onPiece);
  });
  try {
    const alone = observed(load(), (model) => checkModel(model, options));
    const together = observed(load(), (model) =>
      checkInParallel(model, sources, { workers: 2, alone: 0, ...options }),
    );
    expect(together.fixed).toEqual(alone.fixed);
    expect(turns).toHaveBeenCalled();
    return together.result;
  } finally {
    turns.mockRestore();
  }
}
