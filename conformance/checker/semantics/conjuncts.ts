/** Splits a temporal formula into conjuncts, looking through definitions, LET and arguments. */
import type { Expr, ExprOf, Named } from './ir.ts';
import { levelOf } from './levels.ts';
import { closed, entered, levelIn, operatorIn, renamed, type Scope } from './unfolding.ts';

/** A conjunct, with the name of the definition that it was found in. */
export interface Conjunct extends Named {
  /** Whether the conjunct is inside a quantifier, as in `\A p \in P : Copy(p)!Spec`. */
  readonly isOfMany: boolean;
  /**
   * Wraps a part of the conjunct in the definitions and quantifiers around it, so that it can be
   * evaluated alone.
   */
  close(part: Expr): Expr;
}

/**
 * The kind of a conjunct: it constrains the first state, every state or every step, or it is some
 * other temporal formula.
 */
export type Kind = 'initial' | 'invariant' | 'steps' | 'temporal';

export function kindOf({ x, close }: Pick<Conjunct, 'x' | 'close'>): Kind {
  if (levelOf(close(x)) <= 1) return 'initial';
  const always = alwaysOf(x);
  if (always?.k === 'boxAction') return 'steps';
  return always !== undefined && levelOf(close(always)) <= 1 ? 'invariant' : 'temporal';
}

/** Returns `P` if the expression is `[]P`. */
export function alwaysOf(x: Expr): Expr | undefined {
  return x.k === 'prim' && x.op === '[]' ? x.args[0] : undefined;
}

/** Returns `[A]_v` if the conjunct is `[][A]_v`. */
export function stepsOf({ x }: Conjunct): ExprOf<'boxAction'> | undefined {
  const always = alwaysOf(x);
  return always?.k === 'boxAction' ? always : undefined;
}

/**
 * Names that are less informative than the caller's name. `Spec` usually belongs to a refined
 * specification.
 */
const NAMELESS: ReadonlySet<string> = new Set(['LAMBDA', 'Spec']);

/**
 * Splits a formula into its conjuncts.
 * @param throughSets whether to split inside `\A p \in P : ...`, where P is constant
 */
export function conjunctsOf({ name, x }: Named, throughSets: boolean): readonly Conjunct[] {
  const visit = (
    part: Expr,
    scope: Scope,
    quantifiers: readonly ExprOf<'quant'>[],
    via: string,
  ): readonly Conjunct[] => {
    if (part.k === 'prim' && part.op === '/\\')
      return part.args.flatMap((a) => visit(a, scope, quantifiers, via));
    const close = (y: Expr): Expr =>
      quantifiers.reduceRight((body, q) => ({ ...q, body }), closed(y, scope));
    const whole: Conjunct = { name: via, x: part, isOfMany: quantifiers.length > 0, close };
    if (part.k !== 'ref' && levelIn(part, scope) <= 1) return [whole];
    const inner = entered(part, scope);
    const called = part.k === 'call' ? operatorIn(part.op, scope).op.name : via;
    if (inner !== undefined)
      return visit(inner.x, inner.scope, quantifiers, NAMELESS.has(called) ? via : called);
    if (
      !throughSets ||
      part.k !== 'quant' ||
      part.q !== 'A' ||
      part.bounds.some((b) => levelIn(b.set, scope) > 0)
    )
      return [whole];
    const bounds = part.bounds.map((b) => ({
      ...b,
      syms: b.syms.map((sym) => ({ ...sym })),
      set: closed(b.set, scope),
    }));
    const within = renamed(
      part.bounds.flatMap((b) => b.syms),
      bounds.flatMap((b) => b.syms),
      scope,
    );
    const parts = visit(part.body, within, [...quantifiers, { ...part, bounds }], via);
    // Keep the formula whole if all its parts are temporal.
    return parts.every((p) => kindOf(p) === 'temporal') ? [whole] : parts;
  };
  return visit(x, undefined, [], name);
}
