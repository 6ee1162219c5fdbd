/** The rest of an action: the conjuncts that remain to be satisfied at a point of it. */
import type { Expr } from '../../semantics/ir.ts';
import type { Conjunct } from '../collections/wanted.ts';
import { type Assigned, assignedKey, type Ctx, type Env, Out } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { copyCode } from './state-code.ts';

/**
 * One remaining part of an action: an expression with its environment, a jump to other code, or a
 * line to emit.
 */
export type Item =
  | { readonly k: 'x'; readonly x: Expr; readonly env: Env | undefined; readonly path: Ctx['path'] }
  | { readonly k: 'jump'; readonly to: (ctx: Ctx) => string; readonly rest: Rest }
  | { readonly k: 'line'; readonly text: string };

/** A linked list, because a long conjunction would be copied once for each conjunct. */
export type Rest = { readonly head: Item; readonly tail: Rest } | undefined;

/** Puts conjuncts in front of the rest. */
export function later(conjuncts: readonly Expr[], { env, path }: Ctx, rest: Rest): Rest {
  return conjuncts.reduceRight<Rest>((tail, x) => ({ head: { k: 'x', x, env, path }, tail }), rest);
}

/** @param rest the conjuncts that the other code starts with, if they are in scope here */
export function jump(to: (ctx: Ctx) => string, rest?: Rest): Rest {
  return { head: { k: 'jump', to, rest }, tail: undefined };
}

/** The conjuncts of a rest, up to the first part that is not known. */
export function* knownConjuncts(rest: Rest): Generator<Conjunct> {
  for (let at = rest; at !== undefined; at = at.head.k === 'jump' ? at.head.rest : at.tail)
    if (at.head.k === 'x') yield at.head;
}

/** The methods of `ActionCompiler` that its helpers call. */
export interface ConjunctCompiler {
  item(x: Expr, ctx: Ctx, rest: Rest): void;
  rest(rest: Rest, ctx: Ctx): void;
}

/**
 * The end of a function that calls a continuation. That gets the position of the assigned variables
 * in `ends`, to which they are added.
 */
export function callBack(continuation: string, ends: Map<string, Assigned>): Rest {
  return jump((at) => {
    const key = assignedKey(at);
    if (!ends.has(key)) ends.set(key, at.assigned);
    return `${continuation}(${[...ends.keys()].indexOf(key)});`;
  });
}

/**
 * A short rest may call definitions; it is copied only while it has at most this many times the
 * nodes after inlining.
 */
const GROWTH = 5;

/** The remaining conjuncts, and where their functions are declared. */
interface Site {
  readonly rest: Rest;
  readonly ctx: Ctx;
  readonly out: Out;
}

/** Whether `rest` uses only names that are in scope for `earlier`. */
function needsNoMore(rest: Rest, earlier: Rest): boolean {
  const known = new Set<Rest | Env>([undefined]);
  // A rest usually starts a few conjuncts after the earlier one, so the search is kept short.
  for (let at = earlier, n = 0; at !== undefined && n < LOOK_AHEAD; at = at.tail, n++)
    known.add(at).add(at.head.k === 'x' ? at.head.env : undefined);
  for (let at = rest, n = 0; at !== undefined && !known.has(at); at = at.tail, n++)
    if (n === LOOK_AHEAD || at.head.k !== 'x' || !known.has(at.head.env)) return false;
  return true;
}

const LOOK_AHEAD = 16;

/** Compiles the remaining conjuncts that several branches share into one function. */
export class Continuations {
  private readonly g: Gen;
  private readonly compiler: ConjunctCompiler;
  /** The rests that are being compiled as functions, the innermost last. */
  private readonly open: Site[] = [];

  constructor(g: Gen, compiler: ConjunctCompiler) {
    this.g = g;
    this.compiler = compiler;
  }

  /**
   * The rest for each branch that starts at `ctx`. There is one function for each set of variables
   * that the branches may have assigned.
   */
  shared(rest: Rest, ctx: Ctx): Rest {
    if (this.isShort(rest)) return rest;
    const { g } = this;
    const functions = new Map<string, string>();
    const isJoined = this.open.length >= g.thresholds.separateRests;
    const outer = this.open.at(-1);
    // Functions are declared side by side where possible, because V8 takes quadratic time for
    // deeply nested ones.
    const isBeside = isJoined && outer !== undefined && needsNoMore(rest, outer.rest);
    const site: Site = isBeside ? { ...outer, rest } : { rest, ctx, out: new Out() };
    if (!isBeside) ctx.block.out.parts.push(site.out);
    // The jump is resolved where it is reached, since only there the assigned variables are known.
    return jump((at) => {
      const { copies, assigned } = isJoined
        ? this.written(ctx.assigned, at.assigned)
        : { copies: '', assigned: at.assigned };
      const key = assignedKey({ assigned }, ctx.assigned.size);
      const name = functions.get(key) ?? this.declare(site, assigned);
      functions.set(key, name);
      return `${copies}${name}();`;
    }, rest);
  }

  private isShort(rest: Rest): boolean {
    const { analysis, weights, thresholds } = this.g;
    const { inlinedRest } = thresholds;
    let size = 0;
    let weight = 0;
    for (let at = rest; at !== undefined; at = at.tail) {
      if (at.head.k !== 'x') continue;
      size += analysis.size(at.head.x);
      weight += weights.of(at.head.x);
      if (size > inlinedRest || weight > GROWTH * inlinedRest) return false;
    }
    return true;
  }

  /**
   * Copies the variables that a branch left unchanged to the next state, as if it had set them.
   * Otherwise n conjuncts of the form `IF p THEN x' = e ELSE UNCHANGED x` would need 2^n functions.
   */
  private written(
    start: Assigned,
    end: Assigned,
  ): { readonly copies: string; readonly assigned: Assigned } {
    const added = end.list(start.size);
    const unchanged = added.filter(([, where]) => where === 'S').map(([v]) => v);
    const copies = unchanged.map((v) => `${copyCode(this.g, v)}\n`).join('');
    return {
      copies,
      assigned: unchanged.length === 0 ? end : added.reduce((all, [v]) => all.with(v, 'T'), start),
    };
  }

  private declare(site: Site, assigned: Assigned): string {
    const name = this.g.name('k');
    const inner = this.g.loop({ ...site.ctx, assigned });
    this.open.push(site);
    try {
      this.compiler.rest(site.rest, inner);
    } finally {
      this.open.pop();
    }
    site.out.parts.push(`const ${name} = () => {`, inner.block.out, '};');
    return name;
  }
}
