/**
 * Handles `[f EXCEPT ![k] = e]` where k is outside the domain of f. TLA+ defines the result as f,
 * so a misspelled field makes an action do nothing, and hides the states behind it. That is
 * therefore an evaluation error, unless the configuration accepts it for the enclosing definition.
 */
import { nth } from '../../common/cast.ts';
import { formatLoc, type Loc, TlaError, withHint } from '../../common/errors.ts';
import { getOrCompute } from '../../common/memo.ts';
import type { Model } from '../../semantics/model.ts';
import type { Module } from '../../syntax/ast.ts';
import { parseModules } from '../../syntax/parser.ts';

export const OUTSIDE_DOMAIN = 'EXCEPT changes nothing here';

/** Returns the function that generated code calls with the key, and the index of its location. */
export function outsideDomain(
  model: Model,
  locs: readonly Loc[],
): (key: number, loc: number) => void {
  const { heap, run } = model;
  const tolerated = new Set<number>();
  return (key, index) => {
    if (tolerated.has(index)) return;
    const loc = nth(locs, index);
    const message = `${OUTSIDE_DOMAIN}, as ${heap.toText(key)} is not in the domain`;

    if (run.followsTlc) run.warn(formatLoc(loc), `${formatLoc(loc)}: ${message}`);
    else refuseOutsideDomain(model, message, loc);
    tolerated.add(index);
  };
}

/** @throws TlaError `evaluation` unless the configuration accepts the EXCEPT at this location */
export function refuseOutsideDomain(
  { acceptedOutside = [] }: Pick<Model, 'acceptedOutside'>,
  message: string,
  loc: Loc,
): void {
  const name = definitionAt(loc);
  if (acceptedOutside.includes(name)) return;
  throw withHint(
    new TlaError('evaluation', message, loc),
    () => `If that is intended, add this line to the configuration: \\* accept outside: ${name}`,
  );
}

const definitions = new WeakMap<Loc, string>();

/** The name of the definition or assumption around a location, or else that of its module. */
function definitionAt(loc: Loc): string {
  const startsBefore = ({ loc: { line, col } }: { readonly loc: Loc }): boolean =>
    line < loc.line || (line === loc.line && col <= loc.col);
  const within = (module: Module): string => {
    const unit = module.units.findLast(startsBefore);
    if (unit?.k === 'module') return within(unit.module);
    return (unit !== undefined && 'name' in unit ? unit.name : undefined) ?? module.name;
  };
  return getOrCompute(definitions, loc, () => {
    const modules = parseModules(loc.source);
    return within(modules.findLast(startsBefore) ?? nth(modules, 0));
  });
}
