/** Tells which parts of the properties a search has tested, so that the models of a folder can complement each other. */
import { formatLoc } from '../common/errors.ts';
import type { Watch } from './watch.ts';
import type { Subformula, Witness } from './witnesses.ts';

/** Identifies a part of a property in every model that checks the property. */
export function partId({ property, kind, time, calls, part }: Witness): string {
  return [property, kind, time, ...[...calls, part].map(({ loc }) => formatLoc(loc))].join(' ');
}

/** The ids of the tested parts. A helper that uses its argument twice has two witnesses with one id, and needs both. */
export function testedParts(watch: Watch): readonly string[] {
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
