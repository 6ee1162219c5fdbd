/**
 * Arguments and LET definitions without parameters: each is evaluated where it is first used, and
 * its value is kept.
 */

import { getOrCompute } from '../../common/memo.ts';
import { TRUE } from '../../values/heap.ts';
import { primed } from './arguments.ts';
import { type Closure, type Code, type Ctx, forced } from './code.ts';
import type { Gen } from './gen.ts';
import { forceLarge } from './large.ts';

/**
 * Compiles the use of a closure. The closure is evaluated only when needed and, where possible, at
 * most once on each path.
 */
export function force(g: Gen, c: Closure, ctx: Ctx): Code {
  const { x } = c;
  const inner: Ctx = { ...ctx, env: c.env };
  if (x.k === 'num' || x.k === 'str' || x.k === 'bool' || x.k === 'ref') return g.gen(x, inner);
  const known = forced(c, ctx);
  if (known !== undefined) return known;
  const code = compute(g, c, ctx, inner);
  getOrCompute(ctx.block.memo, c, () => new Map()).set(ctx.mode, code);
  return code;
}

function compute(g: Gen, c: Closure, ctx: Ctx, inner: Ctx): Code {
  if (ctx.isInput === true) return g.tmp(ctx, g.gen(c.x, inner));

  const { analysis } = g;
  // A primed value can differ between loop iterations, unless nothing was assigned since the
  // declaration.
  const isFixed = ctx.assigned === c.assigned && !analysis.shows(c.x);
  const stable = ctx.frozen || isFixed || (ctx.mode === 'S' && !primed(analysis, c.x, c.env));
  if (g.isLarge(c.x) && g.constantOf(c.x) === undefined)
    return g.tmp(ctx, forceLarge(g, c, stable, ctx));
  // A random value is drawn once, where it is first used.
  const once = c.recurses || (analysis.dependsOnRun(c.x) && !analysis.varies(c.x));
  const here = ctx.block.region === c.block.region;
  return (here && !once) || !stable ? g.tmp(ctx, g.gen(c.x, inner)) : cell(g, c, ctx, inner);
}

/** Keeps a closure's value in a variable outside of the loop in which it is used. */
function cell(g: Gen, c: Closure, ctx: Ctx, inner: Ctx): Code {
  const sub = g.branch(inner);
  const value = g.gen(c.x, sub);
  if (value.konst !== undefined && sub.block.out.empty) return value;
  let kept = c.cells.get(ctx.mode);
  if (kept === undefined) {
    const name = g.name('m');
    // No value has the id -2, because even ids are never negative.
    c.slot.text += `let ${name} = -2;`;
    kept = { js: name, rep: 'id', lazy: value.lazy };
    c.cells.set(ctx.mode, kept);
  }
  ctx.block.out.enclose(`if (${kept.js} === -2) {`, sub, `${kept.js} = ${g.toAny(value)};\n}`);
  if (value.konst !== undefined) return value;
  return value.rep === 'bool' ? { js: `(${kept.js} === ${TRUE})`, rep: 'bool' } : kept;
}
