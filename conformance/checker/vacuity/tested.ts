/** Tells which parts of the properties a search has tested, so that the models of a folder can complement each other. */
import { formatLoc } from '../common/errors.ts';
import { analysisOf } from '../compile/analysis/analysis.ts';
import { type Callee, calledBy, levelOfOperator, type X } from '../semantics/ir.ts';
import type { Model } from '../semantics/model.ts';
import type { Watch } from './watch.ts';
import type { Subformula, Witness } from './witnesses.ts';

/**
 * Returns a function that identifies a part of a property in every model that checks the property. Models may differ in their constants, but
 * a part becomes another part if the configuration overrides one of its formulas about the variables.
 */
export function partIdIn(model: Model): (witness: Witness) => string {
  const analysis = analysisOf(model);
  const isOverridden = (op: Callee): boolean =>
    op.k === 'op' && levelOfOperator(op) > 0 && (analysis.target(op) !== op || model.values.has(op));
  const overrideText = (op: Callee): string => {
    const target = analysis.target(op);
    const value = model.values.get(target);
    return `${op.name} <- ${value === undefined ? formatLoc(target.loc) : model.heap.toText(value)}`;
  };
  const known = new WeakMap<X, boolean>();
  const overridesIn = (x: X): readonly string[] => {
    if (!analysis.deep(x, known, (y) => calledBy(y).some(isOverridden))) return [];
    const called: Callee[] = [];
    analysis.deep(x, new WeakMap(), (y) => {
      called.push(...calledBy(y));
      return false;
    });
    return [...new Set(called.filter(isOverridden).map(overrideText))];
  };
  return ({ property, kind, time, calls, part, absent }) =>
    [property, kind, time, ...[...calls, part].map(({ loc }) => formatLoc(loc)), ...overridesIn(absent)].join(' ');
}

/** The ids of the tested parts. A helper that uses its argument twice has two witnesses with one id, and needs both. */
export function testedParts(model: Model, watch: Watch): readonly string[] {
  const partId = partIdIn(model);
  const { all } = watch.witnesses;
  const untested = new Set(all.filter(({ outer }, n) => !areFound(watch, [...outer, n])).map(partId));
  return all.map(partId).filter((id) => !untested.has(id));
}

/** Whether the search has tested at least one conjunct of the property. */
export function isPartlyTested(watch: Watch, property: string): boolean {
  const isTested = ({ kind, outer, operands }: Subformula): boolean => {
    if (kind === 'constant' || !areFound(watch, outer)) return false;
    // One vacuous alternative makes the whole choice true.
    if (kind === 'choice') return operands.every((operand) => operand.kind === 'constant' || isTested(operand));
    return operands.length === 0 || operands.some(isTested);
  };
  return watch.witnesses.formulas.some((formula) => formula.property === property && isTested(formula));
}

function areFound(watch: Watch, witnesses: readonly number[]): boolean {
  return witnesses.every((n) => watch.status(n) === 'found');
}
