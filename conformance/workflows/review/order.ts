/** Decides in which order the models of a review run, and which looks come before them. */
import type { AnyBinding } from '../../runner/index.ts';
import { groupBy } from '../../support/index.ts';
import type { Method, ModelJob } from './job.ts';
import type { PlannedJob } from './scope.ts';

/** A binding that the change may affect. */
export interface Affected {
  readonly binding: AnyBinding;
  readonly jobs: readonly PlannedJob[];
}

/** In a quick review, a search ends after this many states. */
const QUICK_STATES = 2_000;

/**
 * Property-based tests find the most bugs for their time, so they come first, and the bindings take
 * turns. The searches and then the walks follow, smallest first.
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
 * One look for each protocol is enough for an early answer, because the whole tests of the
 * property-based tests follow, and compare all steps of the touched actions.
 */
export function firstLooks(all: readonly Affected[]): readonly ModelJob[] {
  return byProtocol(all).flatMap((bindings) => looksAtTouched(bindings, true).slice(0, 1));
}

/**
 * The jobs of a quick review. The touched actions are only a guess, so a look is limited to them
 * only if the edit is known to lie inside the functions of actions.
 */
export function quickLooks(all: readonly Affected[]): readonly ModelJob[] {
  return byProtocol(all).flatMap((bindings) => {
    const isInActions = bindings.every(({ jobs }) =>
      jobs.every(({ calls }) => calls !== undefined),
    );
    const looks = isInActions ? looksAtTouched(bindings, false) : [];
    return looks.length > 0 ? looks : inOrder(bindings.flatMap(({ jobs }) => looksAtAll(jobs)));
  });
}

function byProtocol(all: readonly Affected[]): readonly (readonly Affected[])[] {
  return [...groupBy(all, ({ binding }) => binding.protocol).values()];
}

function looksAtTouched(bindings: readonly Affected[], wantsPath: boolean): readonly PlannedJob[] {
  return inOrder(bindings.flatMap(({ jobs }) => jobs))
    .filter(({ touched }) => touched !== undefined)
    .map((job) => ({ ...job, look: { only: job.touched, wantsPath } }));
}

/**
 * A short search follows the generated states, because they may never resemble the initial state,
 * and get no `strangers`. Light rigour leaves that search out.
 */
function looksAtAll(jobs: readonly PlannedJob[]): readonly PlannedJob[] {
  const generated = jobs.filter(({ hasGeneratedStates }) => hasGeneratedStates);
  const search = inOrder(jobs.filter(({ method }) => method === 'search')).slice(0, 1);
  const both = generated.some(({ after }) => after.rigour === 'light')
    ? generated
    : [...generated, ...search];
  const chosen = both.length > 0 ? both : inOrder(jobs).slice(0, 1);
  return chosen.map((job) => ({
    ...job,
    maxStates: Math.min(job.maxStates, QUICK_STATES),
    look: { only: undefined, wantsPath: false },
  }));
}
