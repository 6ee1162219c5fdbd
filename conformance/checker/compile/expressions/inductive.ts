/**
 * Checks invariants incrementally, given that they held in the previous state. A conjunct is
 * skipped if the step changed nothing that it reads. `P(m)` is skipped for an old message m if P
 * reads nothing else that changed.
 */
import type { Expr, ExprOf } from '../../semantics/ir.ts';
import { bindElement, forEach, memberOf, overSegment } from '../collections/sets.ts';
import type { Wanted } from '../collections/wanted.ts';
import { anyChanged } from '../generator/arguments.ts';
import type { Code, Ctx } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { bindArgs, follow, unfold } from '../generator/names.ts';
import { declare } from '../generator/outline.ts';
import { keysOf, type Path, segmentName } from '../generator/state.ts';
import { bindLet } from './expr.ts';

/**
 * Emits a function that checks the invariant `x`. In a state without a predecessor, everything
 * counts as changed.
 * @param whole emits a function that evaluates `x` as it stands
 * @returns the name of the function
 */
export function inductive(g: Gen, x: Expr, whole: () => string): string {
  if (g.analysis.dependsOnRun(x)) return whole();
  const ctx = { ...g.root('T', true), unrecorded: true };
  // An invariant that prints does so as in TLC, at least in the initial states.
  if (g.analysis.shows(x)) ctx.block.out.line(`if (Z.isGiven) return ${whole()}();`);
  new Induction(g, ctx.block.region).still(x, ctx);
  return declare(g, 'inv', { ctx, names: [] }, 'true');
}

/** Each level of `=>` or `\A` may write the formula below it once more, so the depth is limited. */
const MAX_COPIES = 6;

/** Writes statements that return false where a formula is false. */
class Induction {
  private readonly g: Gen;
  /**
   * The large definitions that were taken apart. That is done once for each, because a chain of
   * them could be exponential.
   */
  private readonly entered: Set<Expr> = new Set();

  /** The region outside of all loops. */
  private readonly region: number;
  /** How often the current formula has been emitted as part of a larger one. */
  private copies = 0;

  constructor(g: Gen, region: number) {
    this.region = region;
    this.g = g;
  }

  /** Checks `x` in full. */
  private all(x: Expr, ctx: Ctx): void {
    const js = this.g.bool(x, ctx);
    if (js !== 'true') ctx.block.out.line(`if (!${js}) return false;`);
  }

  /** Checks `x`, given that it held in the previous state for the same bound values. */
  still(x: Expr, ctx: Ctx): void {
    const changed = anyChanged(this.g, x, ctx.env);
    if (changed === 'false') this.all(x, this.when('Z.isGiven', ctx));
    else if (this.copies < MAX_COPIES) this.parts(x, this.when(changed, ctx));
    else this.all(x, this.when(changed, ctx));
  }

  private when(cond: string, ctx: Ctx): Ctx {
    return this.g.openBranch(ctx, `if (${cond}) {`);
  }

  /** Writes the ELSE of the latest `when`, which has already written the same formula. */
  private otherwise(ctx: Ctx, write: (ctx: Ctx) => void): void {
    this.copies += 1;
    write(this.g.openBranch(ctx, 'else {'));
    this.copies -= 1;
  }

  private parts(x: Expr, ctx: Ctx): void {
    if (x.k === 'prim') this.primitive(x, ctx);
    else if (x.k === 'quant' && x.q === 'A' && x.bounds.every((b) => !b.tuple)) this.forall(x, ctx);
    else if (x.k === 'let') this.still(x.body, bindLet(this.g, x, ctx));
    else if (x.k === 'call' || x.k === 'ref') this.named(x, ctx);
    else this.all(x, ctx);
  }

  private primitive(x: ExprOf<'prim'>, ctx: Ctx): void {
    const [a, b] = x.args;
    if (x.op === '/\\') return x.args.forEach((y) => this.still(y, ctx));
    if (x.op === '=>' && a !== undefined && b !== undefined && this.divides(b, ctx)) {
      const then = this.when(this.g.bool(a, ctx), ctx);
      const changed = anyChanged(this.g, a, ctx.env);
      if (changed === 'false') return this.still(b, then);
      this.all(b, this.when(changed, then));
      return this.otherwise(then, (c) => this.still(b, c));
    }
    if (x.op === '\\subseteq' && a !== undefined && b !== undefined && this.subset(a, b, ctx))
      return;
    this.all(x, ctx);
  }

  /** Whether the formula has parts that could be skipped separately. */
  private divides(x: Expr, ctx: Ctx): boolean {
    if (x.k === 'quant') return x.q === 'A';
    if (x.k === 'prim') return x.op === '/\\' || x.op === '=>' || x.op === '\\subseteq';
    if (x.k === 'let') return this.divides(x.body, ctx);
    return x.k === 'call' && x.op.k === 'op' && x.op.native === undefined;
  }

  /** Checks `msgs \subseteq S`. If S is unchanged, only the new messages need a test. */
  private subset(a: Expr, b: Expr, ctx: Ctx): boolean {
    const path = keysOf(this.g, a, ctx);
    if (path?.buffer !== 'T') return false;
    if (anyChanged(this.g, b, ctx.env) !== 'false') return false;
    this.overNew(path, ctx, (element, inner) => {
      const { js } = memberOf(this.g, element, b, inner);
      inner.block.out.line(`if (!${js}) return false;`);
    });
    return true;
  }

  private named(x: ExprOf<'call'> | ExprOf<'ref'>, ctx: Ctx): void {
    const { g } = this;
    const next = follow(g, x, ctx);
    // As a whole it is evaluated once; its parts would be evaluated for each element of the loops
    // around it.
    if (
      next !== undefined &&
      x.k === 'call' &&
      ctx.block.region !== this.region &&
      g.analysis.loops(next.x)
    )
      return this.all(x, ctx);
    if (next !== undefined)
      return this.enters(next.x) ? this.still(next.x, next.ctx) : this.all(x, ctx);
    if (x.k !== 'call') return this.all(x, ctx);
    const { op } = x;
    if (
      op.k !== 'op' ||
      op.body === undefined ||
      op.native !== undefined ||
      op.recursive ||
      op.captures
    )
      return this.all(x, ctx);
    if (!this.enters(op.body)) return this.all(x, ctx);
    this.still(op.body, { ...ctx, env: bindArgs(g, op, x.args, undefined, ctx) });
  }

  private enters(body: Expr): boolean {
    if (this.entered.has(body)) return false;
    if (this.g.isLarge(body)) this.entered.add(body);
    return true;
  }

  /** Checks `\A`, one binder at a time. */
  private forall(x: ExprOf<'quant'>, ctx: Ctx): void {
    // As everywhere the last name is the outermost loop; bound sets do not see the other names.
    const bound = x.bounds.at(-1);
    if (bound === undefined) return this.still(x.body, ctx);
    const { g } = this;
    const more = x.bounds.slice(0, -1);
    const rest: Expr = more.length === 0 ? x.body : { ...x, bounds: more };
    const at = unfold(g, bound.set, ctx);
    const path = keysOf(g, at.x, at.ctx);
    const element = (e: Code, inner: Ctx): Ctx =>
      bindElement(g, bound, e, { ...inner, env: ctx.env });
    if (path?.buffer === 'T') {
      const old =
        anyChanged(g, rest, ctx.env) === 'false'
          ? undefined
          : (e: Code, inner: Ctx) => this.still(rest, element(e, inner));
      const [sym] = bound.syms;
      const wanted = old && sym && { sym, formula: rest, ctx, isPremise: true };
      return this.overNew(path, ctx, (e, inner) => this.all(rest, element(e, inner)), old, wanted);
    }
    const loop = (c: Ctx): void =>
      forEach(g, bound.set, c, (e, inner) => this.still(rest, element(e, inner)));
    const changed = anyChanged(g, bound.set, ctx.env);
    if (changed === 'false') return loop(ctx);
    this.all(x, this.when(changed, ctx));
    this.otherwise(ctx, loop);
  }

  /**
   * Runs `added` for the elements of a set variable that were not in it before, and `old` for the
   * others.
   */
  private overNew(
    p: Path,
    ctx: Ctx,
    added: (e: Code, ctx: Ctx) => void,
    old?: (e: Code, ctx: Ctx) => void,
    wanted?: Wanted,
  ): void {
    const each = (element: Code, inner: Ctx): void => {
      added(
        element,
        this.when(`Z.isGiven || ${segmentName(p.v.index)}.isAdded(${element.js})`, inner),
      );
      if (old !== undefined) this.otherwise(inner, (c) => old(element, c));
    };
    overSegment(this.g, p, ctx, each, { wanted });
  }
}
