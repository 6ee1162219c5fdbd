/** Follows a counterexample with the reference interpreter, whichever engine has found it. */
import { Opinion } from '../audit/opinion.ts';
import type { State, Step } from '../reference/names.ts';
import { holdsOnLasso } from '../reference/temporal.ts';
import { NoValue } from '../reference/values.ts';
import { actionProperties, type Model, type Named } from '../semantics/model.ts';
import type { CheckResult } from './result.ts';

export interface Counterexample extends Pick<CheckResult, 'verdict' | 'property'> {
  readonly trace:
    | {
        /** The values of the model's variables, in their order. */
        readonly states: readonly { readonly values: readonly number[] }[];
        readonly loop?: number | undefined;
      }
    | undefined;
}

/** A part of what a counterexample says: that a formula is true or false. */
interface Claim {
  readonly formula: Named;
  readonly isTrue: boolean;
  readonly step: Step;
  readonly evaluate: () => boolean;
  /** For a step: tests it without listing the other steps, which may be too many. */
  readonly test?: () => boolean;
  /** What is the case if the claim is wrong. */
  readonly otherwise: string;
}

/** Lists the claims in the order of the trace. `opinion` records those that cannot be stated. */
export function claimsOf(
  model: Model,
  { verdict, property, trace }: Counterexample,
  opinion: Opinion,
): readonly Claim[] {
  const { init, next } = model;
  const { interpreter } = opinion;
  const states = trace?.states.map(({ values }) => opinion.state(values)) ?? [];
  if (trace === undefined || init === undefined || next === undefined || states.includes(undefined))
    return [];

  const last = { now: states.at(-1), next: undefined };
  // Under a VIEW, a cycle may return to a state that only looks like an earlier one.
  const isClosed = trace.loop === undefined || model.view === undefined;
  const loop = (isClosed ? trace.loop : undefined) ?? states.length - 1;
  const steps = stepClaims(init, next, [...states, states[loop]], opinion);
  if (verdict === 'deadlock') {
    const stuck: Claim = {
      formula: { ...next, name: `ENABLED ${next.name}` },
      isTrue: false,
      step: last,
      evaluate: () => interpreter.someState(next.x, last.now, () => true),
      otherwise: 'the last state has a successor',
    };
    return [...steps, stuck];
  }

  const step = states.length > 1 ? { now: states.at(-2), next: last.now } : last;
  const at = (where: Step) => (formula: Named) => ({
    formula,
    holds: () => interpreter.holds(formula.x, undefined, where),
  });
  const all = [
    ...model.invariants.map(at(last)),
    ...(states.length > 1 ? actionProperties(model) : model.impliedInits).map(at(step)),
    ...model.liveness.map((formula) => ({
      formula,
      holds: () => holdsOnLasso(interpreter, formula.x, states, loop),
    })),
  ];
  // A property may have several parts, and one of them must be false. Other engines cannot always
  // name the property.
  const named = all.filter(({ formula }) => formula.name === property);
  const parts = named.length > 0 ? named : all;
  const formula = parts[0]?.formula ?? next;
  if (!isClosed) {
    opinion.skip(formula, 'a cycle under a VIEW');
    return steps;
  }
  const violated: Claim = {
    formula,
    isTrue: false,
    step,
    evaluate: () => parts.every(({ holds }) => holds()),
    otherwise: `${named.length > 0 ? property : 'every property'} holds in this trace`,
  };
  const fair = (verdict === 'liveness' ? model.fairness : []).map(
    (x): Claim => ({
      formula: { name: 'the fairness condition', x },
      isTrue: true,
      step: last,
      evaluate: () => holdsOnLasso(interpreter, x, states, loop),
      otherwise: 'this behaviour is not fair',
    }),
  );
  return [...steps, violated, ...fair];
}

/** The claims that the states are a behaviour. A state may always repeat. */
function stepClaims(
  init: Named,
  next: Named,
  states: readonly State[],
  opinion: Opinion,
): readonly Claim[] {
  const { interpreter } = opinion;
  return states.flatMap((state, i): readonly Claim[] => {
    const before = states[i - 1];
    const key = opinion.key(state);
    if (before !== undefined && opinion.key(before) === key) return [];
    const [formula, step, what] =
      before === undefined
        ? [init, { now: state, next: undefined }, 'the first state']
        : [next, { now: before, next: state }, `step ${i}`];
    return [
      {
        formula,
        isTrue: true,
        step,
        evaluate: () =>
          interpreter.someState(formula.x, before ?? 'start', (one) => opinion.key(one) === key),
        test: () => interpreter.holds(formula.x, undefined, step),
        otherwise: `${formula.name} does not allow ${what} of this trace`,
      },
    ];
  });
}

export type Followed =
  | { readonly kind: 'confirmed' }
  | { readonly kind: 'refuted' | 'undecided'; readonly why: string };

/** Decides whether a counterexample of another engine is real. */
export function follow(model: Model, found: Counterexample, mode: 'sample' | 'all'): Followed {
  const opinion = new Opinion(model, mode);
  for (const { formula, isTrue, evaluate, test, otherwise } of claimsOf(model, found, opinion)) {
    const tested = test && opinion.ask(formula, test);
    const value = typeof tested === 'boolean' ? tested : opinion.ask(formula, evaluate);
    if (value instanceof NoValue) opinion.skip(formula, value.message);
    else if (value === !isTrue) return { kind: 'refuted', why: otherwise };
  }
  const [open] = opinion.unevaluated;
  return open === undefined
    ? { kind: 'confirmed' }
    : { kind: 'undecided', why: `it cannot evaluate ${open.name} (${open.reason})` };
}
