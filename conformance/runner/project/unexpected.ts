/** Compares the answer of a check with the expected verdict and the recorded counts. */
import { type Loc, nearest, TlaError } from '../../checker/index.ts';
import type { Answer } from '../../engines/index.ts';
import { grouped } from '../../support/index.ts';
import { COUNTS, type Counts } from './config-model.ts';
import {
  agree,
  type Expectation,
  expectationOf,
  expectationText,
  type Prediction,
  type Violation,
} from './expectation.ts';
import type { Subject } from './subject.ts';

/** Rejects an expectation that no search of this model could meet. @throws TlaError `config` */
export function refuseImpossible(
  { verdict, kind, property }: Expectation,
  { wanted, deadlock }: Subject,
  loc: Loc | undefined,
): void {
  if (verdict === 'deadlock' && !deadlock)
    throw new TlaError(
      'config',
      'A deadlock is expected, but CHECK_DEADLOCK FALSE or --no-deadlock turns that check off',
      loc,
    );
  // Other engines do not list the assumptions.
  if (property === undefined || wanted?.assumptions === undefined) return;
  const { invariants, properties, assumptions, postconditions } = wanted;
  const byKind: Readonly<Record<Violation, readonly string[]>> = {
    safety: [...invariants, ...properties],
    liveness: properties,
    assumption: [...assumptions, ...postconditions],
  };
  const all = [...new Set(Object.values(byKind).flat())];
  if ((kind === undefined ? all : byKind[kind]).includes(property)) return;
  if (all.includes(property))
    throw new TlaError(
      'config',
      `${property} is not ${kind === 'assumption' ? 'an assumption' : `a ${kind} property`}`,
      loc,
    );
  const near = nearest(property, all);
  const hint =
    near === undefined ? `it checks ${all.join(', ') || 'no property'}` : `did you mean ${near}?`;
  throw new TlaError(
    'config',
    `A violation of ${property} is expected, but the configuration does not check it; ${hint}`,
    loc,
  );
}

/** The verdict of an answer, or undefined if the check ended without one. */
export function verdictOf({ verdict, property, error }: Answer): Expectation | undefined {
  // TLC's exit code makes an assumption that cannot be evaluated look like a false one.
  return verdict === 'assumption' && error !== undefined
    ? undefined
    : expectationOf(verdict, property);
}

/** A verdict without the kind of its property, such as `violates Agreement`. */
export function briefText(verdict: Expectation): string {
  return expectationText(
    verdict.property === undefined ? verdict : { ...verdict, kind: undefined },
  );
}

/** One sentence on how a verdict differs from the expected one, or undefined if it does not. */
export function wrongVerdict(expected: Expectation, found: Expectation): string | undefined {
  if (agree(expected, found)) return undefined;
  const text = expected.property === found.property ? expectationText : briefText;
  return `expected "${text(expected)}", but found "${text(found)}"`;
}

/** One sentence on a model that holds although it should not, or undefined. */
export function unmetPrediction(
  prediction: Prediction | undefined,
  found: Expectation,
): string | undefined {
  if (prediction === undefined || found.verdict !== 'holds') return undefined;
  const { expectation, loc, isProse } = prediction;
  if (!isProse) return wrongVerdict(expectation, found);
  return `the comment in line ${loc?.line} predicts "${briefText(expectation)}", but the model holds. If that is right, add \\* expect: holds`;
}

/**
 * The other checks of a model, which a search leaves unfinished when it stops at a violation.
 * Returns undefined if there are none.
 */
export function uncheckedAfter(
  { verdict, property }: Expectation,
  { wanted, deadlock }: Subject,
): readonly string[] | undefined {
  if (verdict === 'holds' || wanted === undefined) return undefined;
  const { assumptions = [], invariants, properties, postconditions, behaves } = wanted;
  const inSearch = [
    ...invariants,
    ...properties,
    ...(deadlock && behaves && verdict !== 'deadlock' ? ['deadlock'] : []),
  ];
  // Assumptions are evaluated in order before the search, and postconditions after it.
  const after = (names: readonly string[]): readonly string[] | undefined =>
    property !== undefined && names.includes(property)
      ? names.slice(names.indexOf(property) + 1)
      : undefined;
  const left =
    after(postconditions) ??
    [...(after(assumptions) ?? []), ...inSearch, ...postconditions].filter(
      (name) => name !== property,
    );
  return left.length === 0 ? undefined : [...new Set(left)];
}

export function countsOf({ generated, distinct, depth, trace }: Answer): Counts {
  const all = { generated, distinct, depth, trace: trace?.itf.states.length };
  return Object.fromEntries(Object.entries(all).filter(([, count]) => count !== undefined));
}

/** One sentence on the counts that differ from the recorded ones, or undefined if none does. */
export function wrongCounts(recorded: Counts, found: Counts): string | undefined {
  const differences = COUNTS.flatMap((key) => {
    const was = recorded[key];
    const is = found[key];
    return was === undefined || was === is
      ? []
      : [
          `${key} is ${is === undefined ? 'missing' : grouped(is)}, but the manifest has ${grouped(was)}`,
        ];
  });
  return differences.length === 0 ? undefined : differences.join('; ');
}
