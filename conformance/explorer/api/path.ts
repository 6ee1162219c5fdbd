/** Helpers for paths and their steps, which both the page and the session use. */
import type { StepDifference } from './difference.ts';
import type { Path, Step, View } from './types.ts';

export type Call = Pick<Step, 'action' | 'parameters'>;

/** The longest trace or search result that the page opens, because it lists every state. */
export const MAX_PATH = 5000;

/** Such as `Timeout(s1)`. */
export function labelOf({ action, parameters }: Call): string {
  return parameters.length === 0 ? action : `${action}(${parameters.join(', ')})`;
}

/** The step that a link names. */
export function callOf<C extends Call>(
  { step, call = step }: StepDifference,
  calls: readonly C[],
): C | undefined {
  return calls.find((one) => labelOf(one) === call);
}

/** The step that best shows a difference between the code and the specification. */
export function differingIn<S extends Pick<Step, 'side' | 'difference'>>(
  steps: readonly S[],
): S | undefined {
  return (
    steps.find(({ difference }) => difference !== undefined) ??
    steps.find(({ side }) => side !== 'both')
  );
}

/** The first `steps` steps of a path. */
export function pathTo(path: Path, steps: number): Path {
  return { initial: path.initial, steps: path.steps.slice(0, steps) };
}

export function keyOf(path: Path): string {
  return [path.initial, ...path.steps].join('.');
}

/** The names of the violated properties, invariants first. */
export function violatedIn(view: Pick<View, 'properties' | 'kept'> | undefined): readonly string[] {
  return [...(view?.properties ?? []), ...(view?.kept ?? [])]
    .filter(({ holds }) => !holds)
    .map(({ name }) => name);
}
