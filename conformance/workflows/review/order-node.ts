/** Decides in which order the models of a review run, and which looks come before them. */
import type { AnyBinding } from '../../runner/index.ts';
import { groupBy } from '../../support/index.ts';
import type { Method, ModelJob } from './job.ts';
import type { PlannedJob } from './scope-node.ts';

/** A binding that the change may affect. */
export interface Affected {
  readonly binding: AnyBinding;
  readonly jobs: readonly PlannedJob[];
}

/** In a quick review, a search ends after this many states. */
const QUICK_STATES = 2_000;

/**
 * Wide models find the most bugs for their time, so they come first, and the bindings take turns.
 * The searches and then the walks follow, smallest first.
 */
export function inOrder(jobs: readonly PlannedJob[]): readonly PlannedJob[] {
  const of = (method: Method): readonly PlannedJob[] => jobs.filter((job) => job.method === method);
  const turns = [...groupBy(of('wide'), ({ binding }) => binding).values()].flatMap((own) => [
    ...own.entries(),
  ]);
  const others = [of('search'), of('walks')].flatMap((some) =>
    some.toSorted((a, b) => a.expectedStates - b.expectedStates),
  );
  return [...turns.sort(([a], [b]) => a - b).map(([, job]) => job), ...others];
}

/**
 * One look for each protocol is enough for an early answer, because the whole tests of the wide
 * models follow, and compare all steps of the touched actions.
 */
export function firstLooks(all: readonly Affected[]): readonly ModelJob[] {
  return byProtocol(all).flatMap((bindings) => looksAt(bindings, true).slice(0, 1));
}

/**
 * The jobs of a quick review. If no binding of a protocol can show the touched actions in generated
 * states, each of them gets a look at all actions in one model.
 */
export function quickLooks(all: readonly Affected[]): readonly ModelJob[] {
  return byProtocol(all).flatMap((bindings) => {
    const looks = looksAt(bindings, false);
    return looks.length > 0 ? looks : bindings.flatMap(({ jobs }) => lookAtAll(jobs));
  });
}

function byProtocol(all: readonly Affected[]): readonly (readonly Affected[])[] {
  return [...groupBy(all, ({ binding }) => binding.protocol).values()];
}

function looksAt(bindings: readonly Affected[], wantsPath: boolean): readonly PlannedJob[] {
  return inOrder(bindings.flatMap(({ jobs }) => jobs))
    .filter(({ touched }) => touched !== undefined)
    .map((job) => ({ ...job, look: { wantsPath } }));
}

function lookAtAll(jobs: readonly PlannedJob[]): readonly PlannedJob[] {
  const ordered = inOrder(jobs);
  const job =
    ordered.find(({ hasGeneratedStates }) => hasGeneratedStates) ??
    ordered.find(({ method }) => method === 'search') ??
    ordered[0];
  if (job === undefined) return [];

  const maxStates = Math.min(job.maxStates, QUICK_STATES);
  return [{ ...job, maxStates, look: { wantsPath: false } }];
}
