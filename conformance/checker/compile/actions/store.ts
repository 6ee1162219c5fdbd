/**
 * Assignments in generated code. A value goes into its slots without being built, where its shape
 * allows.
 */
import type { ExceptUpdate, Expr, ExprOf, VarSym } from '../../semantics/ir.ts';
import { K_STR } from '../../values/heap.ts';
import { genUpdate, selectorKey } from '../collections/functions.ts';
import { bindElement } from '../collections/sets.ts';
import { bindLet } from '../expressions/expr.ts';
import { type Code, type Ctx, id, konst } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { inlinedCall, unfold } from '../generator/names.ts';
import {
  type Path,
  partsOfPath,
  pathOf,
  positionOfKey,
  readPath,
  segmentName,
  slotsOf,
  slotsOfVariable,
  spreadFunction,
} from '../generator/state.ts';
import { LayoutMismatch, shapeKey } from '../runtime/layout.ts';
import { storeBranches, storeSegment } from './store-segment.ts';

/** Writes the value of `x` to the variable `v` of the next state. */
export function genStore(g: Gen, v: VarSym, x: Expr, ctx: Ctx): void {
  const to = slotsOfVariable(g, v, 'T', ctx);
  if (to.shape.k === 'set') storeSegment(g, v, x, ctx);
  else storeSlots(g, to, x, ctx);
}

/** Writes a value that has been computed. */
export function genStoreCode(g: Gen, v: VarSym, c: Code, ctx: Ctx): void {
  ctx.block.out.line(storeWhole(g, slotsOfVariable(g, v, 'T', ctx), g.toPart(c)));
}

function storeWhole(g: Gen, { v, shape, offset }: Path, js: string): string {
  if (shape.k === 'set') return `${segmentName(v.index)}.replace(${js});`;
  return shape.k === 'atom'
    ? `T[${offset}] = ${js};`
    : `${spreadFunction(g, shape)}(T, ${offset}, ${js}, ${v.index});`;
}

function storeSlots(g: Gen, to: Path, x: Expr, ctx: Ctx): void {
  if (to.shape.k === 'atom' || !storeParts(g, to, x, ctx))
    ctx.block.out.line(storeWhole(g, to, g.part(x, ctx)));
}

/** @returns false if the value has to be built */
function storeParts(g: Gen, to: Path, x: Expr, from: Ctx): boolean {
  const { x: e, ctx } = unfold(g, x, from);
  if (copySlots(g, e, to, ctx)) return true;
  switch (e.k) {
    case 'if':
      storeBranches(g, e, ctx, (y, at) => storeSlots(g, to, y, at));
      return true;
    case 'let':
      storeSlots(g, to, e.body, bindLet(g, e, ctx));
      return true;
    case 'fcn':
      return storeFunction(g, to, e, ctx);
    case 'record':
      return storeRecord(g, to, e, ctx);
    case 'except':
      if (!copySlots(g, e.fn, to, ctx)) return false;
      for (const u of e.updates) storeUpdate(g, to, u, 0, ctx);
      return true;
    default: {
      const call = inlinedCall(g, e, ctx);
      if (call !== undefined) storeSlots(g, to, call.x, call.ctx);
      return call !== undefined;
    }
  }
}

/** @returns false unless `x` is a part of the state with the same shape */
function copySlots(g: Gen, x: Expr, to: Path, ctx: Ctx): boolean {
  const from = pathOf(g, x, ctx);
  if (from === undefined || shapeKey(from.shape) !== shapeKey(to.shape)) return false;
  if (from.offset !== to.offset)
    ctx.block.out.line(`copySlots(${slotsOf(from)}, ${to.offset}, ${to.shape.size});`);
  else if (from.buffer === 'S') ctx.block.out.line(`Z.keep(${to.offset}, ${to.shape.size});`);
  return true;
}

/** `[i \in D |-> e]` over the constant domain of the shape: element by element. */
function storeFunction(g: Gen, to: Path, e: ExprOf<'fcn'>, ctx: Ctx): boolean {
  const [b] = e.bounds;
  const { shape } = to;
  if (
    shape.k !== 'fn' ||
    b === undefined ||
    e.bounds.length !== 1 ||
    b.tuple ||
    g.constantOf(b.set) !== shape.dom
  )
    return false;
  const store = (key: Code, position: string, offset: number | string, at: Ctx): void => {
    const round = bindElement(g, b, { ...key, pos: { set: shape.dom, js: position } }, at);
    storeSlots(g, { ...to, offset: `${to.offset} + ${offset}`, shape: shape.elem }, e.body, round);
  };
  if (shape.keys.length <= g.thresholds.unrolled / 2) {
    shape.keys.forEach((key, i) =>
      store(konst(key), String(i), i * shape.elem.size, g.openBranch(ctx, '', '')),
    );
    return true;
  }
  const i = g.name('i');
  const inner = g.openLoop(ctx, `for (let ${i} = 0; ${i} < ${shape.keys.length}; ${i}++) {`);
  store(g.tmp(inner, id(`${g.elements(shape.dom)}[${i}]`)), i, `${i} * ${shape.elem.size}`, inner);
  return true;
}

function storeRecord(g: Gen, to: Path, e: ExprOf<'record'>, ctx: Ctx): boolean {
  // A record whose fields have one shape is laid out as a function.
  const parts = partsOfPath(to);
  if (parts.size !== e.fields.length) return false;
  const values = new Map(e.fields.map((f) => [g.heap.str(f.name), f.value] as const));
  if ([...parts.keys()].some((key) => !values.has(key))) return false;
  for (const [key, field] of parts) {
    const value = values.get(key);
    if (value !== undefined) storeSlots(g, field, value, ctx);
  }
  return true;
}

/**
 * `![i].f = e` on slots that already hold the old value. A key outside of the domain changes
 * nothing, as in TLC.
 */
function storeUpdate(g: Gen, to: Path, u: ExceptUpdate, from: number, ctx: Ctx): void {
  const { out } = ctx.block;
  const selector = u.path[from];
  if (selector === undefined) {
    const old = g.analysis.mentions(u.value, u.at) ? g.tmp(ctx, readPath(g, to)) : undefined;
    storeSlots(g, to, u.value, old === undefined ? ctx : g.bind(ctx, u.at, old));
    return;
  }
  const { shape } = to;
  if (shape.k === 'atom' || shape.k === 'set') {
    const old = g.tmp(ctx, readPath(g, to)).js;
    out.line(`T[${to.offset}] = ${genUpdate(g, old, u, from, ctx)};`);
    return;
  }
  const key = selectorKey(g, selector, ctx);
  const warning = (): string => `unchanged(${g.toId(key)}, ${g.loc(u.loc)});`;
  if (shape.k === 'rec') {
    if (key.konst === undefined || g.heap.kind(key.konst) !== K_STR)
      throw new LayoutMismatch(to.v.index);
    const field = partsOfPath(to).get(key.konst);
    return field === undefined ? out.line(warning()) : storeUpdate(g, field, u, from + 1, ctx);
  }
  const position = positionOfKey(g, shape, key, ctx);
  const next: Path = {
    ...to,
    offset: `${to.offset} + ${position}${shape.elem.size === 1 ? '' : ` * ${shape.elem.size}`}`,
    shape: shape.elem,
  };
  if (/^\d+$/.test(position) || key.pos?.js === position)
    return storeUpdate(g, next, u, from + 1, ctx);
  const sub = g.branch(ctx);
  storeUpdate(g, next, u, from + 1, sub);
  out.enclose(`if (${position} >= 0) {`, sub, `} else ${warning()}`);
}
