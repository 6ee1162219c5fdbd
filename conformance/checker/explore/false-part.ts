/**
 * The one part of a violated property that best shows the violation, with the entries of variables
 * that it reads.
 */

import type { Loc } from '../common/errors.ts';
import type { Budget } from '../compile/generator/gen.ts';
import type { Expr } from '../semantics/ir.ts';
import { actionProperties, type Model } from '../semantics/model.ts';
import { FALSE, type Id } from '../values/heap.ts';
import { Entries, type Entry, isSelection } from './entries.ts';
import { type Culprit, Explainer, type Reason, TOP, textAt } from './explain.ts';

export interface FalsePart extends Omit<Reason, 'names'> {
  /** The bound variables and parameters that the part mentions. */
  readonly names: readonly { readonly name: string; readonly value: Id }[];
  /** The witnesses of all quantifiers around the part. */
  readonly witnesses: readonly Id[];
  readonly entries: readonly Entry[];
  /** The location of the body of the definition that contains the part. */
  readonly within: Loc;
}

/**
 * The values of the variables before and after a step. In an initial state, `before` is undefined.
 */
interface Step {
  readonly before: readonly Id[] | undefined;
  readonly after: readonly Id[];
}

/**
 * Explains why an invariant is false after a step, or an action property in the step. If the budget
 * runs out or an inner part cannot be evaluated, the result is a larger part. It is undefined if
 * the property holds.
 * @throws if the property itself cannot be evaluated within the budget
 */
export function falsePartOf(
  model: Model,
  property: string,
  { before, after }: Step,
  budget: Budget,
): FalsePart | undefined {
  const ofState = new Explainer(model, after, after, budget);
  const ofStep = new Explainer(model, before, after, budget);
  const formulas = [
    ...[...model.invariants, ...(before === undefined ? model.impliedInits : [])].map((named) => ({
      ...named,
      explainer: ofState,
    })),
    ...(before === undefined ? [] : actionProperties(model)).map((named) => ({
      ...named,
      explainer: ofStep,
    })),
  ];
  // A property may consist of several formulas.
  const violated = formulas.find(
    ({ name, x, explainer }) => name === property && explainer.valueOf(x) === FALSE,
  );
  if (violated === undefined) return undefined;
  const culprits: Culprit[] = [];
  unlessItThrows(() => {
    for (const culprit of violated.explainer.culprits(violated.x)) culprits.push(culprit);
  });
  // A part that reads no variable, such as the FALSE of an IF, says nothing about the state.
  for (let n = culprits.length; n > 0; n--) {
    const part = unlessItThrows(() => partOf(model, violated.explainer, culprits.slice(0, n)));
    if (part !== undefined && part.entries.length > 0) return part;
  }
  return wholePartOf(model, violated.x);
}

/**
 * A whole formula as its own false part. Temporal properties have no smaller one, because no single
 * state makes them false.
 */
export function wholePartOf(model: Model, x: Expr): FalsePart {
  const explainer = new Explainer(model, undefined, undefined);
  const { loc } =
    (x.k === 'call' && x.args.length === 0 ? explainer.definitionOf(x)?.body : undefined) ?? x;
  const entries = new Entries(explainer, model.heap, 0).of(x, TOP);
  return {
    formula: textAt(loc),
    loc,
    value: false,
    names: [],
    witnesses: [],
    entries,
    within: loc,
  };
}

/** Describes the last of the culprits. */
function partOf(
  model: Model,
  explainer: Explainer,
  culprits: readonly Culprit[],
): FalsePart | undefined {
  const culprit = culprits.at(-1);
  if (culprit === undefined) return undefined;
  const { x, value, place } = culprit;
  const { loc } = x;
  const names = place.names
    .filter((sym) => explainer.analysis.mentions(x, sym))
    .map((sym) => ({
      name: sym.name,
      value: explainer.valueOf(place.around({ k: 'ref', sym, loc })),
    }));
  const witnesses = [...place.meanings.values()].flatMap((meaning) =>
    'witness' in meaning ? [meaning.witness] : [],
  );
  const within = culprits.findLast((_, i) => culprits[i - 1]?.x.k === 'call')?.x.loc ?? loc;
  const entries = new Entries(explainer, model.heap);
  const [left] = x.k === 'prim' ? x.args : [];
  const misfit =
    value || left === undefined || !isSelection(left) ? undefined : explainer.misfit(x, place);
  const part = { loc, value, names, witnesses, within };
  if (misfit === undefined || left === undefined)
    return { ...part, formula: textAt(loc), entries: entries.of(x, place) };
  return {
    ...part,
    formula: `${misfit.path} \\in ${textAt(misfit.set.loc)}`,
    entries: entries.of(left, place, misfit.keys),
  };
}

/**
 * A part may fail by itself although the whole formula does not, and the explanation must not hide
 * the violation.
 */
function unlessItThrows<T>(run: () => T): T | undefined {
  try {
    return run();
  } catch {
    return undefined;
  }
}
