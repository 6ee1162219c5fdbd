/**
 * Where a definition comes from. A module is resolved once for each of its instances, so one
 * definition has many symbols. SANY has one node for the definition, and one for each INSTANCE
 * statement that copies it. TLC's overrides apply to those nodes.
 */
import { formatLoc, type Loc } from '../common/errors.ts';
import type { Callee, Expr, OpSym } from './ir.ts';

/**
 * An instance, with the substitutes for its declarations. The key is the place of the declaration.
 */
export interface Instance {
  readonly substitutes: Map<Loc, Expr | Callee>;
  readonly outer: Instance | undefined;
}

export interface Origin {
  /** Identifies the node. `Op <- New` overrides only the node that the root module sees. */
  readonly node: string;
  /**
   * Identifies the node's body, and then the bodies that it wraps. `Op <- [M]New` overrides a body,
   * and so every copy of it.
   */
  readonly bodies: readonly string[];
  /** The module that made the body. */
  readonly home: string;
  /** The instance whose definitions use this symbol. */
  readonly instance: Instance | undefined;
}

/**
 * A table, because a copy of a symbol, such as the one for a subexpression's name, must not inherit
 * the entry.
 */
const origins = new WeakMap<Callee, Origin>();

/**
 * For the call of a constant operator or a built-in one, the instance that contains it. Such an
 * operator has one symbol for all instances.
 */
export const callers: WeakMap<Expr, Instance> = new WeakMap();

export function originOf(op: Callee): Origin | undefined {
  return origins.get(op);
}

/** Registers a definition at the top level of a module. */
export function written(op: OpSym, instance: Instance | undefined): OpSym {
  const node = `${op.name} ${formatLoc(op.loc)}`;
  origins.set(op, { node, bodies: [node], home: op.module, instance });
  return op;
}

/** An INSTANCE statement. */
export interface Statement {
  readonly loc: Loc;
  readonly module: string;
  readonly instance: Instance | undefined;
}

/**
 * Copies a definition of an instance for the module that instantiates it. The instance's own
 * definitions keep calling the original.
 */
export function copied(
  op: OpSym,
  { loc, module, instance }: Statement,
  isSubstituted: boolean,
): OpSym {
  const copy: OpSym = { ...op, outside: true };
  const { node: inner = '', bodies = [], home = op.module } = origins.get(op) ?? {};
  const node = `${formatLoc(loc)} ${inner}`;
  origins.set(
    copy,
    isSubstituted
      ? { node, bodies: [node, ...bodies], home: module, instance }
      : { node, bodies, home, instance },
  );
  return copy;
}

/**
 * Whether two symbols are one definition that arrived along two paths, with the same substitutions.
 */
export function isSameDefinition(a: OpSym, b: OpSym): boolean {
  return origins.get(a)?.bodies[0] === origins.get(b)?.bodies[0];
}
