/**
 * Equations about parts of the state, decided slot by slot without building their values. Equal
 * values have equal ids.
 */
import type { Loc } from '../../common/errors.ts';
import type { ExceptUpdate, Expr } from '../../semantics/ir.ts';
import type { Ctx } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { unfold } from '../generator/names.ts';
import {
  keysOf,
  type Path,
  pathOf,
  positionOfKey,
  readPath,
  segmentMethod,
  segmentName,
  slotsOf,
} from '../generator/state.ts';
import { shapeKey } from '../runtime/layout.ts';
import { genUpdate, selectorKey } from './functions.ts';

/** @returns JavaScript for `a = b`, or undefined if the values have to be built */
export function equalInPlace(g: Gen, a: Expr, b: Expr, ctx: Ctx, loc: Loc): string | undefined {
  const p = pathOf(g, a, ctx);
  const inSlots =
    p === undefined || p.shape.k === 'atom'
      ? undefined
      : (samePaths(g, p, b, ctx) ?? sameAsExcept(g, p, b, ctx, loc));
  return inSlots ?? sameSizeFirst(g, a, b, ctx, loc) ?? sameSizeFirst(g, b, a, ctx, loc, true);
}

function samePaths(g: Gen, p: Path, b: Expr, ctx: Ctx): string | undefined {
  const q = pathOf(g, b, ctx);
  if (q === undefined || shapeKey(p.shape) !== shapeKey(q.shape)) return undefined;
  if (p.shape.k === 'set')
    return p.v !== q.v
      ? undefined
      : p.buffer === q.buffer
        ? 'true'
        : `${segmentName(p.v.index)}.isUnchanged()`;
  const isOfStep = p.offset === q.offset && p.buffer !== q.buffer;
  return isOfStep
    ? `Z.isUnchanged(${p.offset}, ${p.shape.size})`
    : `sameSlots(${slotsOf(p)}, ${slotsOf(q)}, ${p.shape.size})`;
}

/**
 * Compares `f' = [f EXCEPT ![i] = e]` in place, because refinements and fairness conditions mostly
 * consist of such equations.
 */
function sameAsExcept(g: Gen, next: Path, b: Expr, from: Ctx, loc: Loc): string | undefined {
  if (next.shape.k !== 'fn' || next.buffer !== 'T' || !from.frozen) return undefined;
  const { x, ctx } = unfold(g, b, from);
  const [update, more] = x.k === 'except' ? x.updates : [];
  if (x.k !== 'except' || update === undefined || more !== undefined) return undefined;
  const current = pathOf(g, x.fn, ctx);
  const isSamePart =
    current?.buffer === 'S' &&
    current.offset === next.offset &&
    shapeKey(current.shape) === shapeKey(next.shape);
  return isSamePart ? sameAsUpdate(g, next, update, 0, ctx, loc) : undefined;
}

function sameAsUpdate(
  g: Gen,
  next: Path,
  u: ExceptUpdate,
  from: number,
  ctx: Ctx,
  loc: Loc,
): string {
  const { shape, offset } = next;
  const selector = u.path[from];
  if (selector === undefined || shape.k !== 'fn') {
    const old =
      selector === undefined && !g.analysis.mentions(u.value, u.at)
        ? '0'
        : g.tmp(ctx, readPath(g, { ...next, buffer: 'S' })).js;
    const value = genUpdate(g, old, u, from, ctx);
    return g.at(loc, `H.eq(${readPath(g, next).js}, ${value})`);
  }
  const key = g.tmp(ctx, selectorKey(g, selector, ctx));
  const position = positionOfKey(g, shape, key, ctx);
  const { size } = shape.elem;
  const inside = g.branch(ctx);
  const before = g.tmpJs(inside, `${position} * ${size}`);
  const element = sameAsUpdate(
    g,
    { ...next, offset: `${offset} + ${before}`, shape: shape.elem },
    u,
    from + 1,
    inside,
    loc,
  );
  const others = `Z.isUnchanged(${offset}, ${before}) && Z.isUnchanged(${offset} + ${before} + ${size}, ${shape.size - size} - ${before})`;
  const same = g.name('b');
  const outside = `unchanged(${g.toId(key)}, ${g.loc(u.loc)}); ${same} = Z.isUnchanged(${offset}, ${shape.size});`;
  ctx.block.out.enclose(
    `let ${same};\nif (${position} >= 0) {`,
    inside,
    `${same} = ${others} && ${element};\n} else { ${outside} }`,
  );
  return same;
}

/**
 * A set variable against a constant set, as in `msgs = {}`. Mostly their sizes differ, and the
 * variable's set need not be built.
 */
function sameSizeFirst(
  g: Gen,
  variable: Expr,
  other: Expr,
  ctx: Ctx,
  loc: Loc,
  isSwapped = false,
): string | undefined {
  const known = variable.k === 'ref' ? g.constantOf(other) : undefined;
  const path =
    known !== undefined && g.heap.isSet(known) && g.heap.isEnumerable(known)
      ? keysOf(g, variable, ctx)
      : undefined;
  if (
    known === undefined ||
    path === undefined ||
    g.heap.sizeBound(known) > g.thresholds.listedConstant
  )
    return undefined;
  const size = g.heap.size(g.heap.norm(known));
  const operands = isSwapped ? [known, readPath(g, path).js] : [readPath(g, path).js, known];
  const same = size === 0 ? '' : ` && ${g.at(loc, `H.eq(${operands.join(', ')})`)}`;
  return `(${segmentMethod(path, 'cardinality')}() === ${size}${same})`;
}
