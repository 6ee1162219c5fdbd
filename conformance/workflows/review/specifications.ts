/**
 * Feeds the paired walk with two specifications in single states. A specification is a function of
 * its variables, so the old one can be asked in any state of the new version.
 */
import { successorsOf, TlaError } from '../../checker/index.ts';
import { evaluate } from '../../runner/index.ts';
import { type Bound, identityIn, namesOf } from './bounds.ts';
import type { Changes } from './changes.ts';
import type { Step } from './edges.ts';
import type { Comparing } from './examples.ts';
import type { Way } from './graph.ts';
import { callOf } from './labels.ts';
import { PairedWalk, type Walked } from './paired-walk.ts';
import { SpecSide } from './sides.ts';

/** A state of the new version. */
export interface Place {
  readonly values: readonly number[];
  wayTo(): Way;
}

interface Evaluated {
  readonly variables: number;
  readonly steps?: readonly Step<Evaluated>[];
}

const EVALUATED: Walked<Evaluated> = {
  variablesOf: ({ variables }) => variables,
  stepsFrom: ({ steps }) => steps,
};

const VARIABLE_REMOVED =
  'a variable was removed, so the earlier specification has no steps from the tested states';

/** `leftOut` is the reason why a change may have been missed. */
export function compareSpecifications(
  versions: Comparing,
  places: Iterable<Place>,
  maxStates: number,
): { readonly changes: Changes; readonly leftOut: string | undefined } {
  const { old, now, variables, labels } = versions;
  const walk = new PairedWalk(EVALUATED, EVALUATED, labels);
  const { changes } = walk;
  const positions = namesOf(old.model).map((name) => namesOf(now.model).indexOf(name));
  if (positions.length > variables.length) return { changes, leftOut: VARIABLE_REMOVED };

  const was = evaluator(old, versions, maxStates);
  const is = evaluator(now, versions, maxStates);
  if (Math.max(was.initial.length, is.initial.length) <= maxStates)
    changes.compareStarts(was.initial, is.initial);

  let leftOut: string | undefined;
  for (const { values, wayTo } of places) {
    const before = was.evaluated(positions.map((at) => values[at] ?? 0));
    const after = is.evaluated(values);
    if (before instanceof TlaError || after instanceof TlaError)
      leftOut ??= oneSidedError(before, after);
    else walk.compare({ old: [before], now: [after], wayTo });
  }
  return { changes, leftOut };
}

/**
 * A test tries only some steps of a state, so it may pass although others are undefined. That is no
 * change if it holds for both versions.
 */
function oneSidedError(before: unknown, after: unknown): string | undefined {
  const [error, ...others] = [before, after].filter((one) => one instanceof TlaError);
  return others.length === 0
    ? `only one version of the specification is defined in a tested state: ${error?.message}`
    : undefined;
}

function evaluator(
  version: Bound,
  { labels, variables }: Comparing,
  maxStates: number,
): {
  readonly initial: readonly number[];
  evaluated(values: readonly number[]): Evaluated | TlaError;
} {
  const identity = identityIn(version, variables);
  return version.program.run((program) => {
    const numbers = program.instances.map((instance) =>
      labels.of(callOf(version.model.heap, instance)),
    );
    const evaluated = (values: readonly number[]): Evaluated | TlaError => {
      let found: ReturnType<typeof successorsOf> = [];
      try {
        evaluate(program, () => {
          found = successorsOf(program, values);
        });
      } catch (error) {
        if (error instanceof TlaError) return error;
        throw error;
      }
      const steps = found.map(
        (to): Step<Evaluated> => ({
          label: numbers[to.instance] ?? -1,
          kind: 'visible',
          to: { variables: identity(to) },
        }),
      );
      return { variables: identity({ values }), steps };
    };
    return { initial: new SpecSide(program, labels).initial(maxStates).map(identity), evaluated };
  });
}
