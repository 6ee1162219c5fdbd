/**
 * Tells which parts of the properties a search has tested, so that the models of a folder can
 * complement each other.
 */
import { formatLoc } from '../common/errors.ts';
import { analysisOf } from '../compile/analysis/analysis.ts';
import type { Expr } from '../semantics/ir.ts';
import { levelOfOperator } from '../semantics/levels.ts';
import type { Model } from '../semantics/model.ts';
import type { Watch } from './watch.ts';
import type { Subformula, Witness } from './witnesses.ts';

/** A witness, or the same fields for a whole formula. */
type Identified = Pick<Witness, 'property' | 'calls' | 'part' | 'absent'> & {
  readonly kind: Witness['kind'] | 'whole';
};

/**
 * Returns a function that identifies a part of a property in every model that checks the property.
 * Models may differ in their constants, but a part becomes another part if the configuration
 * overrides one of its formulas about the variables.
 */
export function partIdIn(model: Model): (witness: Identified) => string {
  const analysis = analysisOf(model);
  /** The overrides of formulas about the variables that a node uses. */
  const overridesAt = (x: Expr): readonly string[] =>
    [x, ...(x.k === 'call' ? x.args.filter((a) => a.k === 'opArg') : [])].flatMap((use) => {
      const { replaces } = use;
      if (replaces?.k !== 'op' || levelOfOperator(replaces) === 0) return [];
      const value =
        use.k === 'ref' && use.sym.k === 'const' ? model.values.get(use.sym) : undefined;
      const { loc } = use.k === 'call' || use.k === 'opArg' ? use.op : use;
      return `${replaces.name} <- ${value === undefined ? formatLoc(loc) : model.heap.toText(value)}`;
    });
  const known = new WeakMap<Expr, boolean>();
  const overridesIn = (x: Expr): readonly string[] => {
    if (!analysis.deep(x, known, (y) => overridesAt(y).length > 0)) return [];
    const found = new Set<string>();
    analysis.deep(x, new WeakMap(), (y) => {
      for (const text of overridesAt(y)) found.add(text);
      return false;
    });
    return [...found];
  };
  return ({ property, kind, calls, part, absent }) =>
    [
      property,
      kind,
      ...[...calls, part].map(({ loc }) => formatLoc(loc)),
      ...overridesIn(absent),
    ].join(' ');
}

/**
 * The ids of the tested parts. A helper that uses its argument twice has two witnesses with one id,
 * and needs both.
 * @param gaps the ids of the parts that are gaps. The parts around them do not count as tested,
 *   because a model that misses an outer part reports only that one
 */
export function testedWitnesses(
  model: Model,
  watch: Watch,
  gaps: readonly string[],
): readonly string[] {
  const partId = partIdIn(model);
  const { all } = watch.witnesses;
  const aroundGaps = new Set(all.flatMap((one) => (gaps.includes(partId(one)) ? one.outer : [])));
  const untested = new Set(
    all.filter(({ outer }, n) => aroundGaps.has(n) || !areFound(watch, [...outer, n])).map(partId),
  );
  return all.map(partId).filter((id) => !untested.has(id));
}

/**
 * Whether the search has tested at least one conjunct of the property. A conjunct that could not be
 * examined counts as tested, so that it raises no false alarm.
 */
export function isPartlyTested(watch: Watch, property: string): boolean {
  if (watch.witnesses.truncated.has(property)) return true;
  return watch.witnesses.formulas.some(
    (formula) => formula.property === property && isTested(watch, formula),
  );
}

export function isTested(watch: Watch, { kind, outer, operands }: Subformula): boolean {
  if (kind === 'constant' || outer.some((n) => watch.status(n) === 'absent')) return false;
  // One vacuous alternative makes the whole choice true.
  if (kind === 'choice')
    return operands.every((operand) => operand.kind === 'constant' || isTested(watch, operand));
  return operands.length === 0 || operands.some((operand) => isTested(watch, operand));
}

function areFound(watch: Watch, witnesses: readonly number[]): boolean {
  return witnesses.every((n) => watch.status(n) === 'found');
}
