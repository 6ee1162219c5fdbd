/**
 * Long chains of one associative infix operator, such as `a @@ b @@ c`. As written they are as deep
 * as they are long, and each partial result is a new value, so time and memory would be quadratic.
 * They are regrouped; the operands are still evaluated from left to right.
 */
import { nth } from '../common/cast.ts';
import type { Loc } from '../common/errors.ts';
import type { AstExpr, ExprOf } from '../syntax/ast.ts';
import type { Expr } from './ir.ts';
import type { Scope } from './scope.ts';

/** Shorter chains stay as they are written, so that errors name the same expressions as in TLC. */
const MIN_OPERANDS = 32;

const ASSOCIATIVE: ReadonlySet<string> = new Set([
  '/\\',
  '\\/',
  '\\cup',
  'TLC!@@',
  'Sequences!\\o',
]);

const written = new WeakMap<Expr, Expr>();

/**
 * Returns an expression with the grouping of its source text. Subexpression names and operator
 * replacements in a configuration depend on that grouping.
 */
export function asWritten(x: Expr): Expr {
  return written.get(x) ?? x;
}

/** Joins items pairwise into a tree of logarithmic depth. */
export function balanced<T>(items: readonly T[], join: (left: T, right: T) => T): T {
  if (items.length === 1) return nth(items, 0);
  const half = items.length >> 1;
  return join(balanced(items.slice(0, half), join), balanced(items.slice(half), join));
}

/**
 * Resolves a long chain of one operator, such as `a + b + c + ...`. Returns undefined for any other
 * expression.
 */
export function resolveChain(
  e: ExprOf<'apply'>,
  scope: Scope,
  resolve: (operand: AstExpr) => Expr,
): Expr | undefined {
  const { name } = e;
  if (!isLink(e.args[0], name)) return undefined;
  const entry = ASSOCIATIVE.has(name) ? undefined : scope.lookup(name);
  const op = entry?.k === 'op' ? entry.op : undefined;
  if (!ASSOCIATIVE.has(op?.native ?? name)) return undefined;
  const links: ExprOf<'apply'>[] = [];
  for (let at: AstExpr | undefined = e; isLink(at, name); at = at.args[0]) links.push(at);
  if (links.length + 1 < MIN_OPERANDS) return undefined;
  links.reverse();
  const sources = [nth(nth(links, 0).args, 0), ...links.map(({ args }) => nth(args, 1))];
  const operands = sources.map((source) => ({ x: resolve(source), loc: source.loc }));
  const node = (args: readonly Expr[], loc: Loc): Expr =>
    op === undefined ? { k: 'prim', op: name, args, loc } : { k: 'call', op, args, loc };
  const join = (left: Operand, right: Operand): Operand => {
    const loc = { ...left.loc, endLine: right.loc.endLine, endCol: right.loc.endCol };
    return { x: node([left.x, right.x], loc), loc };
  };
  const args = operands.map(({ x }) => x);
  const whole =
    name === '/\\' || name === '\\/'
      ? node(args, e.loc)
      : { ...balanced(operands, join).x, loc: e.loc };
  written.set(
    whole,
    links.reduce((left, { loc }, i) => node([left, nth(args, i + 1)], loc), nth(args, 0)),
  );
  return whole;
}

/** `loc` is the place in the chain; `x` may come from a substitution elsewhere. */
interface Operand {
  readonly x: Expr;
  readonly loc: Loc;
}

function isLink(e: AstExpr | undefined, name: string): e is ExprOf<'apply'> {
  return e?.k === 'apply' && e.name === name && e.args.length === 2;
}
