/** Finds the values on which a costly expression depends (see by-value.ts). */
import {
  boundBy,
  type Callee,
  calledBy,
  type ExprOf,
  freeIn,
  type OpSym,
  type ParamSym,
  subexpressionsOf,
} from '../../semantics/ir.ts';
import { isAction } from '../analysis/analysis.ts';
import { type At, type Ctx, lookup } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { behind, bindAll, bindingOf, INNER, operandOf, readsMany, wholeCost } from './operands.ts';

export interface Inputs {
  readonly values: readonly At[];
  /** The estimated nanoseconds to evaluate them all. */
  readonly cost: number;
  readonly hasWideRead: boolean;
  /** Expressions with the same signature are the same function of their inputs. */
  readonly signature: string;
}

const MAX_INPUTS = 6;
/** Bounds the search, because definitions may use one another many times. */
const MAX_VISITS = 400;

/**
 * @param mostCost the most that all inputs together may cost
 * @returns undefined if the expression depends on too much, or on more than values
 */
export function inputsOf(g: Gen, at: At, mostCost: number): Inputs | undefined {
  const search = new InputSearch(g, mostCost);
  if (!search.coverParts(at) || search.values.length === 0) return undefined;
  const { values, cost, hasWideRead, visited } = search;
  return { values, cost, hasWideRead, signature: visited.join() };
}

/** Each method returns whether the inputs now determine the value of its expression. */
class InputSearch {
  readonly values: At[] = [];
  /** Each expression and operator that was taken apart, and each use of an input, in order. */
  readonly visited: string[] = [];
  cost = 0;
  hasWideRead = false;
  private readonly names: string[] = [];
  private readonly g: Gen;
  private readonly mostCost: number;

  constructor(g: Gen, mostCost: number) {
    this.g = g;
    this.mostCost = mostCost;
  }

  coverParts(at: At): boolean {
    const { g } = this;
    const { x, ctx } = at;
    if (this.visited.push(`${g.ordinal(x)}`) > MAX_VISITS || !g.analysis.isPure(x)) return false;
    if (g.analysis.isStable(x)) return [...freeIn(x)].every((sym) => this.coverName(sym, ctx));

    const next = behind(g, at);
    if (next !== undefined) return this.cover(next);
    if (x.k === 'ref' || isAction(x)) return false;
    if (x.k === 'let') return this.coverLet(x, ctx);
    if (x.k === 'call')
      return (
        calledBy(x).every((op) => this.coverOperator(op, ctx)) &&
        x.args.every((arg) => arg.k === 'opArg' || this.cover({ x: arg, ctx }))
      );

    const inner = bindAll(ctx, boundBy(x), INNER);
    return subexpressionsOf(x).every((part) => this.cover({ x: part, ctx: inner }));
  }

  /** Makes the expression an input if that is cheap enough, and takes it apart otherwise. */
  private cover(at: At): boolean {
    if (this.g.analysis.isClosedConstant(at.x)) return this.coverParts(at);
    const operand = operandOf(this.g, at);
    if (operand === undefined || wholeCost(operand) > this.mostCost) {
      const binding = bindingOf(at);
      if (binding?.k === 'closure')
        return this.cover({ x: binding.x, ctx: { ...at.ctx, env: binding.env } });
      if (binding?.k !== 'code') return this.coverParts(at);
      this.visited.push(`inner ${this.g.ordinal(at.x)}`);
      return binding === INNER;
    }

    if (!this.names.includes(operand.name)) {
      this.names.push(operand.name);
      this.values.push(at);
      this.cost += wholeCost(operand);
      this.hasWideRead ||= readsMany(operand);
    }
    this.visited.push(`input ${this.names.indexOf(operand.name)}`);
    return this.values.length <= MAX_INPUTS && this.cost <= this.mostCost;
  }

  private coverName(sym: ParamSym | OpSym, ctx: Ctx): boolean {
    const binding = lookup(ctx.env, sym)?.binding;
    if (binding === INNER || (binding?.k !== 'code' && binding?.k !== 'closure'))
      return this.coverOperator(sym, ctx);
    const { loc } = sym;
    return this.cover({
      x: sym.k === 'param' ? { k: 'ref', sym, loc } : { k: 'call', op: sym, args: [], loc },
      ctx,
    });
  }

  /** Covers all that an operator depends on, apart from its arguments. */
  private coverOperator(op: Callee, ctx: Ctx): boolean {
    const { analysis } = this.g;
    this.visited.push(`operator ${this.g.ordinal(op)}`);
    if (op.k === 'const') return false;
    const binding = lookup(ctx.env, op)?.binding;
    if (binding === INNER) return true;
    if (binding?.k === 'operator' && binding.op !== op)
      return this.coverOperator(binding.op, { ...ctx, env: binding.env });
    if (op.k === 'param' || (binding !== undefined && binding.k !== 'operator')) return false;

    if (!analysis.isPure({ k: 'call', op, args: [], loc: op.loc })) return false;
    if (op.body === undefined) return op.native !== undefined;
    // A prime could apply to an argument, which is covered only in one state.
    if (analysis.hasPrime(op.body) || (op.recursive && analysis.varies(op.body))) return false;
    const around = binding === undefined ? ctx : { ...ctx, env: binding.env };
    return this.cover({ x: op.body, ctx: bindAll(around, op.params, INNER) });
  }

  private coverLet({ defs, body }: ExprOf<'let'>, ctx: Ctx): boolean {
    const { g } = this;
    let { env } = ctx;
    for (const sym of defs) {
      if (sym.body === undefined || sym.recursive || g.analysis.isSelfRecursive(sym)) return false;
      const binding =
        sym.params.length === 0 ? g.closure(sym.body, env, ctx) : g.operator(sym, env, ctx);
      env = { sym, binding, outer: env };
    }
    return this.cover({ x: body, ctx: { ...ctx, env } });
  }
}
