/** Assignments in generated code. A value goes into its slots without being built, where its shape allows. */
import { nth } from '../../common/cast.ts';
import type { ExceptUpdate, VarSym, X, XOf } from '../../semantics/ir.ts';
import { K_STR } from '../../values/heap.ts';
import { genUpdate } from '../collections/functions.ts';
import { bindLet } from '../expressions/expr.ts';
import type { Code, Ctx } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { inlinedCall, unfold } from '../generator/names.ts';
import {
  elementsOf,
  isRecorded,
  type Path,
  pathOf,
  positionOf,
  readPath,
  segmentName,
  shapeKey,
  slotsOf,
  spreadFunction,
} from '../generator/state.ts';
import { LayoutMismatch } from '../runtime/layout.ts';
import { storeBranches, storeSegment } from './store-segment.ts';

/** Writes the value of `x` to the variable `v` of the next state. */
export function genStore(g: Gen, v: VarSym, x: X, ctx: Ctx): void {
  const shape = nth(g.layout.shapes, v.index);
  if (shape.k === 'set') storeSegment(g, v, x, ctx);
  else storeSlots(g, { v, buffer: 'T', offset: String(g.layout.base[v.index]), shape, isRecorded: isRecorded(g, ctx) }, x, ctx);
}

/** Writes a value that has been computed. */
export function genStoreCode(g: Gen, v: VarSym, c: Code, ctx: Ctx): void {
  const shape = nth(g.layout.shapes, v.index);
  const offset = String(g.layout.base[v.index]);
  const { out } = ctx.block;
  if (shape.k === 'set') out.line(`${segmentName(v.index)}.replace(${g.toPart(c)});`);
  else if (shape.k === 'atom') out.line(`T[${offset}] = ${g.toPart(c)};`);
  else out.line(`${spreadFunction(g, shape)}(T, ${offset}, ${g.toPart(c)}, ${v.index});`);
}

function storeSlots(g: Gen, to: Path, x: X, ctx: Ctx): void {
  const { out } = ctx.block;
  if (to.shape.k === 'atom') out.line(`T[${to.offset}] = ${g.part(x, ctx)};`);
  else if (!storeParts(g, to, x, ctx)) out.line(`${spreadFunction(g, to.shape)}(T, ${to.offset}, ${g.part(x, ctx)}, ${to.v.index});`);
}

/** @returns false if the value has to be built */
function storeParts(g: Gen, to: Path, x: X, from: Ctx): boolean {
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
function copySlots(g: Gen, x: X, to: Path, ctx: Ctx): boolean {
  const from = pathOf(g, x, ctx);
  if (from === undefined || shapeKey(from.shape) !== shapeKey(to.shape)) return false;
  if (from.offset !== to.offset) ctx.block.out.line(`copySlots(${slotsOf(from)}, ${to.offset}, ${to.shape.size});`);
  else if (from.buffer === 'S') ctx.block.out.line(`Z.keep(${to.offset}, ${to.shape.size});`);
  return true;
}

/** `[i \in D |-> e]` over the constant domain of the shape: element by element. */
function storeFunction(g: Gen, to: Path, e: XOf<'fcn'>, ctx: Ctx): boolean {
  const [b] = e.bounds;
  const { shape } = to;
  if (shape.k !== 'fn' || b === undefined || e.bounds.length !== 1 || b.tuple || b.syms.length !== 1 || g.constantOf(b.set) !== shape.dom)
    return false;
  const [sym] = b.syms;
  if (sym === undefined) return false;
  if (shape.keys.length <= g.thresholds.unrolled / 2) {
    shape.keys.forEach((key, i) => {
      const element: Code = { js: String(key), rep: 'id', konst: key, pos: { set: shape.dom, js: String(i) } };
      storeSlots(
        g,
        { ...to, offset: `${to.offset} + ${i * shape.elem.size}`, shape: shape.elem },
        e.body,
        g.bind(g.branchInto(ctx), sym, element),
      );
    });
    return true;
  }
  const i = g.name('i');
  const key = g.name('k');
  const inner = g.loop(ctx);
  const element: Code = { js: key, rep: 'id', pos: { set: shape.dom, js: i } };
  storeSlots(g, { ...to, offset: `${to.offset} + ${i} * ${shape.elem.size}`, shape: shape.elem }, e.body, g.bind(inner, sym, element));
  const { out } = ctx.block;
  out.line(`for (let ${i} = 0; ${i} < ${shape.keys.length}; ${i}++) {\nconst ${key} = ${g.elements(shape.dom)}[${i}];`);
  out.parts.push(inner.block.out);
  out.line('}');
  return true;
}

function storeRecord(g: Gen, to: Path, e: XOf<'record'>, ctx: Ctx): boolean {
  const { shape } = to;
  if (shape.k !== 'rec' || shape.fields.length !== e.fields.length) return false;
  const values = new Map(e.fields.map((f) => [g.heap.str(f.name), f.value] as const));
  if (shape.fields.some((f) => !values.has(f))) return false;
  for (const { key, elem, offset } of elementsOf(shape)) {
    const value = values.get(key);
    if (value !== undefined) storeSlots(g, { ...to, offset: `${to.offset} + ${offset}`, shape: elem }, value, ctx);
  }
  return true;
}

/** `![i].f = e` on slots that already hold the old value. A key outside of the domain changes nothing, as in TLC. */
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
  if (shape.k === 'rec') {
    const key = selector.k === 'field' ? g.heap.str(selector.name) : g.gen(selector.arg, ctx).konst;
    if (key === undefined || g.heap.kind(key) !== K_STR) throw new LayoutMismatch(to.v.index);
    const found = elementsOf(shape).find((e) => e.key === key);
    if (found === undefined) {
      out.line(`unchanged(${key}, ${g.loc(u.loc)});`);
      return;
    }
    return storeUpdate(g, { ...to, offset: `${to.offset} + ${found.offset}`, shape: found.elem }, u, from + 1, ctx);
  }
  const key: Code =
    selector.k === 'field'
      ? { js: String(g.heap.str(selector.name)), rep: 'id', konst: g.heap.str(selector.name) }
      : g.gen(selector.arg, ctx);
  const position = g.tmpJs(
    ctx,
    positionOf(g, shape, key, ctx, (id) => `H.posIn(${shape.dom}, ${id})`),
  );
  const next: Path = {
    ...to,
    offset: `${to.offset} + ${position}${shape.elem.size === 1 ? '' : ` * ${shape.elem.size}`}`,
    shape: shape.elem,
  };
  if (/^\d+$/.test(position) || key.pos?.js === position) return storeUpdate(g, next, u, from + 1, ctx);
  const sub = g.branch(ctx);
  storeUpdate(g, next, u, from + 1, sub);
  out.enclose(`if (${position} >= 0) {`, sub, `} else unchanged(${g.toId(key)}, ${g.loc(u.loc)});`);
}
