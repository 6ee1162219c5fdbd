/** Finds the names that a model uses although they have two different definitions. */
import type { Loc } from '../common/errors.ts';
import type { Config } from '../syntax/ast.ts';
import { areEqualDefinitions } from './equal-definitions.ts';
import {
  calledBy,
  type Duplicate,
  type Expr,
  forEachChild,
  type OpSym,
  type ResolvedModule,
  type Rivals,
} from './ir.ts';

export interface Ambiguity extends Rivals {
  readonly duplicate: Duplicate;
}

interface Use {
  readonly op: OpSym;
  readonly loc: Loc;
}

/** @param module a model's module, in which the configuration's overrides are applied */
export function ambiguityIn(module: ResolvedModule, config: Config): Ambiguity | undefined {
  const different = (module.duplicates ?? []).flatMap((duplicate) =>
    (duplicate.rivals ?? [])
      .filter(({ first, second }) => !areEqualDefinitions(first, second))
      .map((rivals) => ({ ...rivals, duplicate })),
  );
  if (different.length === 0) return undefined;

  const uses = usesIn(module, config);
  return different.find(({ first, duplicate }) => {
    // A module that sees only the first definition means that one.
    const isClear = ({ source }: Loc): boolean => {
      const seen = new Set([source]);
      for (const one of seen) for (const other of module.imports?.get(one) ?? []) seen.add(other);
      return seen.has(first.loc.source) && !seen.has(duplicate.loc.source);
    };
    // Overrides and instances copy a definition, but keep its location.
    return uses.some(
      ({ op, loc }) => op.loc === first.loc && op.name === first.name && !isClear(loc),
    );
  });
}

/** The uses of definitions that the configuration and the assumptions lead to. */
function usesIn(module: ResolvedModule, config: Config): readonly Use[] {
  const named = [
    ...[config.specification, config.init, config.next, config.view, config.alias],
    ...[...config.invariants, ...config.properties, ...config.postconditions, ...config.possible],
    ...[...config.constraints, ...config.actionConstraints, ...config.symmetry],
    ...config.replacements.map(({ by, loc }) => ({ name: by, loc })),
  ].filter((entry) => entry !== undefined);

  const uses: Use[] = [];
  const parts = new Set<Expr>(module.assumes.map(({ body }) => body));
  const use = (op: OpSym, loc: Loc): void => {
    uses.push({ op, loc });
    if (op.body !== undefined) parts.add(op.body);
  };
  for (const { name, loc } of named) {
    const op = module.lookup(name);
    if (op?.k === 'op') use(op, loc);
  }
  // A loop over a set also visits the elements that are added meanwhile.
  for (const x of parts) {
    forEachChild(x, (child) => parts.add(child));
    for (const op of calledBy(x)) if (op.k === 'op') use(op, x.loc);
  }
  return uses;
}
