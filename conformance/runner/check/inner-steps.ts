/** Finds the steps of the specification that one step of the code consists of. */
import type { Tagged } from '../../../src/core/index.ts';
import { type ActionLabel, successorsOf } from '../../checker/index.ts';
import { uniqueBy } from '../../support/index.ts';
import type { CodeSuccessor, Pair } from '../compare/paired-states.ts';
import type { Sides } from '../compare/sides.ts';

interface State {
  readonly values: readonly number[];
}

interface InnerStep {
  readonly from: State;
  readonly to: State;
  readonly label: number;
}

const keyOf = ({ values }: State): string => values.join();

/**
 * The steps on all ways from `start` to `end` that have the labels which the binding names. An
 * action property speaks about each of them, and not about the code's whole step.
 */
export function stepsWithin<S, A extends Tagged>(
  sides: Sides<S, A>,
  start: Pair<S>,
  end: CodeSuccessor<S, A>,
): readonly InnerStep[] {
  if (end.claim.steps.length === 1) return [{ from: start, to: end, label: end.label }];

  const levels: (readonly InnerStep[])[] = [];
  let states: readonly State[] = [start];
  for (const { label } of end.claim.steps) {
    const steps = states.flatMap((from) =>
      successorsOf(sides.program, from.values)
        .filter(({ instance }) => sides.labelOfInstance[instance] === label)
        .map((to) => ({ from, to, label })),
    );
    levels.push(steps);
    states = uniqueBy(
      steps.map(({ to }) => to),
      keyOf,
    );
  }

  const found: InnerStep[] = [];
  let targets = new Set([keyOf(end)]);
  for (const level of levels.toReversed()) {
    const leading = level.filter(({ to }) => targets.has(keyOf(to)));
    found.unshift(...leading);
    targets = new Set(leading.map(({ from }) => keyOf(from)));
  }
  return found;
}

/** One of these ways, as the steps with the states that they lead to. */
export function wayWithin<S, A extends Tagged>(
  sides: Sides<S, A>,
  start: Pair<S>,
  end: CodeSuccessor<S, A>,
): readonly (State & { readonly action: ActionLabel })[] {
  let rest = stepsWithin(sides, start, end);
  let at: State = start;
  return end.claim.steps.flatMap(({ label }) => {
    const index = rest.findIndex((one) => one.label === label && keyOf(one.from) === keyOf(at));
    const action = sides.action(label);
    at = rest[index]?.to ?? end;
    rest = rest.slice(index + 1);
    return action === undefined ? [] : { action, values: at.values };
  });
}
