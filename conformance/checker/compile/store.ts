/** The buffers of the current (S) and the next (T) state in generated code, and assignments: a value goes into its slots without being built, where its shape allows. */
import { nth } from '../common/cast.ts';
import type { ExceptUpdate, VarSym, X, XOf } from '../semantics/ir.ts';
import { K_SET } from '../values/heap.ts';
import type { Code, Ctx } from './code.ts';
import { bindLet } from './expr.ts';
import { genUpdate } from './functions.ts';
import type { Gen } from './gen.ts';
import { LayoutMismatch } from './layout.ts';
import { bindArgs, unfold } from './names.ts';
import { elementsOf, type Path, pathOf, positionOf, readPath, readVariable, shapeKey, spreadFunction } from './state.ts';

/** The range of slots in which the next state may differ from the current one. */
export interface Region {
  readonly offset: string;
  readonly size: number;
}

/** Writes the value of `x` to the variable `v` of the next state. @returns the slots that may have changed, if that is only part of the variable */
export function genStore(g: Gen, v: VarSym, x: X, ctx: Ctx): Region | undefined {
  const shape = nth(g.layout.shapes, v.index);
  if (shape.k !== 'set') return storeSlots(g, { v, buffer: 'T', offset: String(g.layout.base[v.index]), shape }, x, ctx);
  storeSet(g, v, x, ctx);
  return undefined;
}

/** Writes a value that has been computed. */
export function genStoreCode(g: Gen, v: VarSym, c: Code, ctx: Ctx): void {
  const shape = nth(g.layout.shapes, v.index);
  const offset = String(g.layout.base[v.index]);
  const { out } = ctx.block;
  if (shape.k === 'set') out.line(`fill${v.index}(${g.toPart(c)});`);
  else if (shape.k === 'atom') out.line(`T[${offset}] = ${g.toPart(c)};`);
  else out.line(`${spreadFunction(g, shape)}(T, ${offset}, ${g.toPart(c)}, ${v.index});`);
}

function storeSlots(g: Gen, to: Path, x: X, ctx: Ctx): Region | undefined {
  const { out } = ctx.block;
  if (to.shape.k === 'atom') {
    out.line(`T[${to.offset}] = ${g.part(x, ctx)};`);
    return undefined;
  }
  const { x: e, ctx: unfolded } = unfold(g, x, ctx);
  const at: Ctx = { ...unfolded, block: ctx.block };
  const from = pathOf(g, e, at);
  if (from !== undefined && shapeKey(from.shape) === shapeKey(to.shape)) {
    copySlots(g, from, to, ctx);
    return undefined;
  }
  switch (e.k) {
    case 'if':
      storeBranches(g, to, e, at);
      return undefined;
    case 'let':
      return storeSlots(g, to, e.body, bindLet(g, e, at));
    case 'fcn':
      if (storeFunction(g, to, e, at)) return undefined;
      break;
    case 'record':
      if (storeRecord(g, to, e, at)) return undefined;
      break;
    case 'except': {
      const base = pathOf(g, e.fn, at);
      if (base === undefined || shapeKey(base.shape) !== shapeKey(to.shape)) break;
      copySlots(g, base, to, ctx);
      const regions = e.updates.map((u) => storeUpdate(g, to, u, 0, at));
      return regions.length === 1 && base.buffer === 'S' && base.offset === to.offset ? regions[0] : undefined;
    }
    case 'call': {
      const op = g.analysis.target(e.op);
      if (op.k !== 'op' || op.body === undefined || op.recursive || op.captures || op.native !== undefined || g.model.values.has(op)) break;
      if (g.isLarge(op.body)) break;
      return storeSlots(g, to, op.body, { ...at, env: bindArgs(g, op, e.args, undefined, at) });
    }
    default:
      break;
  }
  out.line(`${spreadFunction(g, to.shape)}(T, ${to.offset}, ${g.part(x, ctx)}, ${to.v.index});`);
  return undefined;
}

function copySlots(g: Gen, from: Path, to: Path, ctx: Ctx): void {
  const { size } = to.shape;
  if (from.buffer === 'T' && from.offset === to.offset) return;
  const lines = Array.from({ length: size }, (_, i) => `T[${to.offset} + ${i}] = ${from.buffer}[${from.offset} + ${i}];`);
  ctx.block.out.line(
    size <= g.thresholds.unrolled
      ? lines.join(' ')
      : `for (let i = 0; i < ${size}; i++) T[${to.offset} + i] = ${from.buffer}[${from.offset} + i];`,
  );
}

function storeBranches(g: Gen, to: Path, e: XOf<'if'>, ctx: Ctx): void {
  const cond = g.bool(e.cond, ctx);
  const yes = g.branch(ctx);
  const no = g.branch(ctx);
  storeSlots(g, to, e.then, yes);
  storeSlots(g, to, e.else, no);
  const { out } = ctx.block;
  out.line(`if (${cond}) {`);
  out.parts.push(yes.block.out);
  out.line('} else {');
  out.parts.push(no.block.out);
  out.line('}');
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

/** `![i].f = e` on slots that already hold the old value. A key outside of the domain changes nothing, as in TLC. @returns the slots of `![i]` */
function storeUpdate(g: Gen, to: Path, u: ExceptUpdate, from: number, ctx: Ctx): Region | undefined {
  const { out } = ctx.block;
  const selector = u.path[from];
  if (selector === undefined) {
    const old = g.analysis.mentions(u.value, u.at) ? g.tmp(ctx, readPath(g, to)) : undefined;
    storeSlots(g, to, u.value, old === undefined ? ctx : g.bind(ctx, u.at, old));
    return undefined;
  }
  const { shape } = to;
  if (shape.k === 'atom' || shape.k === 'set') {
    const old = g.tmpJs(ctx, `T[${to.offset}]`);
    out.line(`T[${to.offset}] = ${genUpdate(g, old, u, from, ctx)};`);
    return undefined;
  }
  if (shape.k === 'rec') {
    const key = selector.k === 'field' ? g.heap.str(selector.name) : g.gen(selector.arg, ctx).konst;
    if (key === undefined) throw new LayoutMismatch(to.v.index);
    const found = elementsOf(shape).find((e) => e.key === key);
    if (found === undefined) {
      out.line(`unchanged(${key}, ${g.loc(u.loc)});`);
      return undefined;
    }
    const field: Path = { ...to, offset: `${to.offset} + ${found.offset}`, shape: found.elem };
    storeUpdate(g, field, u, from + 1, ctx);
    return { offset: field.offset, size: found.elem.size };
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
  const region: Region = { offset: next.offset, size: shape.elem.size };
  if (/^\d+$/.test(position) || key.pos?.js === position) {
    storeUpdate(g, next, u, from + 1, ctx);
    return region;
  }
  const sub = g.branch(ctx);
  storeUpdate(g, next, u, from + 1, sub);
  out.line(`if (${position} >= 0) {`);
  out.parts.push(sub.block.out);
  out.line(`} else unchanged(${g.toId(key)}, ${g.loc(u.loc)});`);
  return { ...region, offset: `(${position} < 0 ? ${to.offset} : ${region.offset})` };
}

/** `v' = (v \cup {a}) \ {b}` changes the segment in place of building sets; anything else fills it anew. */
function storeSet(g: Gen, v: VarSym, x: X, ctx: Ctx): void {
  const changes: { add: boolean; items: readonly X[]; ctx: Ctx }[] = [];
  let here: { x: X; ctx: Ctx } = unfoldOperators(g, x, ctx);
  for (;;) {
    const { x: e, ctx: at } = here;
    if (e.k !== 'prim' || (e.op !== '\\cup' && e.op !== '\\')) break;
    const [a, b] = e.args;
    if (a === undefined || b === undefined) break;
    const left = unfoldOperators(g, a, at);
    const right = unfoldOperators(g, b, at);
    if (right.x.k === 'setEnum') {
      changes.unshift({ add: e.op === '\\cup', items: right.x.items, ctx: right.ctx });
      here = left;
    } else if (left.x.k === 'setEnum' && e.op === '\\cup') {
      changes.unshift({ add: true, items: left.x.items, ctx: left.ctx });
      here = right;
    } else break;
  }
  const base = pathOf(g, here.x, here.ctx);
  const { out } = ctx.block;
  if (base?.shape.k !== 'set' || base.v !== v || base.buffer !== 'S') return out.line(`fill${v.index}(${g.part(x, ctx)});`);
  // All elements are computed before the segment changes: they may read it.
  const ids = changes.map((c) => ({ add: c.add, ids: c.items.map((i) => g.tmpJs(ctx, g.part(i, { ...c.ctx, block: ctx.block }))) }));
  out.line(`copy${v.index}();`);
  for (const c of ids) for (const i of c.ids) out.line(`${c.add ? 'add' : 'del'}${v.index}(${i});`);
}

/** Follows names and calls of operators with arguments (`Send(m)`), so that the set expression itself is seen. */
function unfoldOperators(g: Gen, x: X, ctx: Ctx): { x: X; ctx: Ctx } {
  const { x: e, ctx: at } = unfold(g, x, ctx);
  if (e.k !== 'call') return { x: e, ctx: { ...at, block: ctx.block } };
  const op = g.analysis.target(e.op);
  if (
    op.k !== 'op' ||
    op.body === undefined ||
    op.recursive ||
    op.captures ||
    op.native !== undefined ||
    op.params.length === 0 ||
    g.model.values.has(op)
  )
    return { x: e, ctx: { ...at, block: ctx.block } };
  const inner: Ctx = { ...at, block: ctx.block };
  return unfoldOperators(g, op.body, { ...inner, env: bindArgs(g, op, e.args, undefined, inner) });
}

/** Emits the buffers of the current and next state, and the code that loads, stores and fingerprints them. */
export function stateCode(g: Gen): void {
  const { layout } = g;
  const { slots, sets } = layout;
  const key = (v: number): number => slots + v;
  const out: string[] = [
    `const S = new Int32Array(${Math.max(1, slots)}), T = new Int32Array(${Math.max(1, slots)});`,
    'let X, FREE = true, cA = 0, cB = 0, DA = 0, DB = 0, HA = 0, HB = 0;',
    layout.shapes.map((_, v) => `let D${v}a = 0, D${v}b = 0, C${v} = true;`).join(' '),
    'function diff(o, n) { DA = 0; DB = 0; for (let k = o; k < o + n; k++) { const x = S[k], y = T[k]; if (x !== y) { DA = (DA + mixA(H.hashOfA(y), k) - mixA(H.hashOfA(x), k)) | 0; DB = (DB + mixB(H.hashOfB(y), k) - mixB(H.hashOfB(x), k)) | 0; } } }',
    'function sameSlots(a, o, b, q, n) { for (let k = 0; k < n; k++) if (a[o + k] !== b[q + k]) return false; return true; }',
    ...sets.flatMap((v) => setCode(v, key(v))),
    `function load(r, o, a, b) { ES++; for (let k = 0; k < ${slots}; k++) S[k] = r[o + k]; let q = o + ${slots};`,
    ...sets.map(
      (v) =>
        `S${v}n = r[q++]; if (S${v}n > S${v}e.length) S${v}e = new Int32Array(S${v}n * 2); for (let k = 0; k < S${v}n; k++) S${v}e[k] = r[q++];`,
    ),
    'cA = a; cB = b; return q - o; }',
    // Under symmetry or a VIEW the recorded fingerprint is not that of the row.
    `function rehash() { cA = 0; cB = 0; for (let k = 0; k < ${slots}; k++) { const x = S[k]; cA = (cA + mixA(H.hashOfA(x), k)) | 0; cB = (cB + mixB(H.hashOfB(x), k)) | 0; }`,
    ...sets.map(
      (v) =>
        `for (let k = 0; k < S${v}n; k++) { const x = S${v}e[k]; cA = (cA + mixA(H.hashOfA(x), ${key(v)})) | 0; cB = (cB + mixB(H.hashOfB(x), ${key(v)})) | 0; }`,
    ),
    '}',
    `function lenT() { return ${[slots, ...sets.map((v) => `1 + T${v}n`)].join(' + ')}; }`,
    `function lenS() { return ${[slots, ...sets.map((v) => `1 + S${v}n`)].join(' + ')}; }`,
    `function storeS(r, o) { for (let k = 0; k < ${slots}; k++) r[o + k] = S[k]; let q = o + ${slots};`,
    ...sets.map((v) => `r[q++] = S${v}n; for (let k = 0; k < S${v}n; k++) r[q++] = S${v}e[k];`),
    'return q - o; }',
    `function storeT(r, o) { for (let k = 0; k < ${slots}; k++) r[o + k] = T[k]; let q = o + ${slots};`,
    ...sets.map((v) => `r[q++] = T${v}n; for (let k = 0; k < T${v}n; k++) r[q++] = T${v}e[k];`),
    'return q - o; }',
    `function fullHash() { ET++; ${allChanged(g)} HA = 0; HB = 0; for (let k = 0; k < ${slots}; k++) { const x = T[k]; HA = (HA + mixA(H.hashOfA(x), k)) | 0; HB = (HB + mixB(H.hashOfB(x), k)) | 0; }`,
    ...sets.map(
      (v) =>
        `for (let k = 0; k < T${v}n; k++) { const x = T${v}e[k]; HA = (HA + mixA(H.hashOfA(x), ${key(v)})) | 0; HB = (HB + mixB(H.hashOfB(x), ${key(v)})) | 0; }`,
    ),
    '}',
  ];
  for (const line of out) g.link.globals.line(line);
  readers(g);
}

/** Completes the next state with a variable that did not change. */
export function copyCode(g: Gen, v: number): string {
  const shape = g.layout.shapes[v];
  const base = g.layout.base[v] ?? 0;
  if (shape === undefined || shape.k === 'set') return `copy${v}();`;
  if (shape.size <= g.thresholds.unrolled)
    return Array.from({ length: shape.size }, (_, i) => `T[${base + i}] = S[${base + i}];`).join(' ');
  return `for (let k = ${base}; k < ${base + shape.size}; k++) T[k] = S[k];`;
}

/** Returns code that fails if a variable's value cannot be enumerated. As in TLC, the state is still counted. */
export function listed({ layout }: Gen, variables: readonly VarSym[]): string {
  const checks = variables.map(({ index }) => {
    const shape = nth(layout.shapes, index);
    return shape.k === 'set' ? `LISTED(X, T${index}e, 0, T${index}n);` : `LISTED(X, T, ${layout.base[index]}, ${shape.size});`;
  });
  return `if (H.unlisted) { ${checks.join(' ')} }`;
}

/** Returns code that marks all variables as changed, for a state without a predecessor. */
export function allChanged(g: Gen): string {
  return `FREE = true; ${g.layout.shapes.map((_, v) => `C${v} = true;`).join(' ')}`;
}

/** A set variable: its elements in TLC's order, in a segment that grows. */
function setCode(v: number, key: number): string[] {
  const [S, T, D] = [`S${v}`, `T${v}`, `D${v}`];
  const shift = (sign: '+' | '-', x: string): string =>
    `${D}a = (${D}a ${sign} mixA(H.hashOfA(${x}), ${key})) | 0; ${D}b = (${D}b ${sign} mixB(H.hashOfB(${x}), ${key})) | 0;`;
  const room = (n: string): string => `if (${n} >= ${T}e.length) { const t = new Int32Array(${n} * 2 + 8); t.set(${T}e); ${T}e = t; }`;
  return [
    // Tm: so many elements are in order. Most generated states are known already, so elements are put in order only for new ones.
    `let ${S}e = new Int32Array(64), ${S}n = 0, ${T}e = new Int32Array(64), ${T}n = 0, ${T}m = 0;`,
    `function copy${v}() { ${room(`${S}n`)} for (let k = 0; k < ${S}n; k++) ${T}e[k] = ${S}e[k]; ${T}n = ${T}m = ${S}n; ${D}a = 0; ${D}b = 0; }`,
    `function add${v}(x) { for (let k = 0; k < ${T}n; k++) if (${T}e[k] === x) return; ${room(`${T}n`)} ${T}e[${T}n++] = x; ${shift('+', 'x')} }`,
    `function sort${v}() { for (; ${T}m < ${T}n; ${T}m++) { const x = ${T}e[${T}m]; let lo = 0, hi = ${T}m; while (lo < hi) { const m = (lo + hi) >> 1; if (H.cmp(${T}e[m], x) < 0) lo = m + 1; else hi = m; } for (let k = ${T}m; k > lo; k--) ${T}e[k] = ${T}e[k - 1]; ${T}e[lo] = x; } }`,
    `function del${v}(x) { for (let k = 0; k < ${T}n; k++) if (${T}e[k] === x) { if (k < ${T}m) ${T}m--; ${T}n--; for (; k < ${T}n; k++) ${T}e[k] = ${T}e[k + 1]; ${shift('-', 'x')} return; } }`,
    `function fill${v}(s) { if (H.kind(s) !== ${K_SET}) mismatch(${v}); ${T}n = H.size(s); ${room(`${T}n`)} ${T}m = ${T}n; ${D}a = 0; ${D}b = 0; for (let k = 0; k < ${T}n; k++) { const x = H.elem(s, k); ${T}e[k] = x; ${shift('+', 'x')} }`,
    `for (let k = 0; k < ${S}n; k++) { const x = ${S}e[k]; ${shift('-', 'x')} } }`,
    // The elements of the current state are marked with its number once it is asked what is among them.
    `let Z${v} = new Uint32Array(1024), Z${v}s = -1;`,
    `function mark${v}() { Z${v}s = ES; for (let k = 0; k < ${S}n; k++) { const x = ${S}e[k], i = x >> 1; if ((x & 1) !== 0) continue; if (i >= Z${v}.length) { const z = new Uint32Array(i * 2); z.set(Z${v}); Z${v} = z; } Z${v}[i] = ES; } }`,
    `function inS${v}(x) { if (Z${v}s !== ES) mark${v}(); return (x & 1) === 0 ? Z${v}[x >> 1] === ES : inSeg(${S}e, ${S}n, x); }`,
    // Numbers for all values that were ever asked for, in the order of asking: tables of what is known of elements stay small.
    `let O${v} = new Int32Array(1024), O${v}n = 0;`,
    `function ord${v}(x) { const i = x >> 1; if ((x & 1) !== 0) return -1; if (i >= O${v}.length) { const o = new Int32Array(i * 2); o.set(O${v}); O${v} = o; } return (O${v}[i] === 0 ? O${v}[i] = ++O${v}n : O${v}[i]) - 1; }`,
    `function same${v}() { if (${S}n !== ${T}n) return false; sort${v}(); for (let k = 0; k < ${S}n; k++) if (${S}e[k] !== ${T}e[k]) return false; return true; }`,
    `function boxS${v}() { const z = H.begin(); for (let k = 0; k < ${S}n; k++) H.push(${S}e[k]); return H.setFromSorted(z); }`,
    `function boxT${v}() { sort${v}(); const z = H.begin(); for (let k = 0; k < ${T}n; k++) H.push(${T}e[k]); return H.setFromSorted(z); }`,
  ];
}

/** `readS`, `readT`, `assign`: whole values in and out of the buffers. */
function readers(g: Gen): void {
  const { variables } = g.model.module;
  for (const mode of ['S', 'T'] as const) {
    const ctx = g.root(mode, true);
    const values = variables.map((v) => readVariable(g, v, ctx, v.loc).js);
    g.link.globals.line(`function read${mode}() { return [${values.join(', ')}]; }`);
  }
  const ctx = g.root('S', true);
  const lines = variables.map((_, i) => storeLine(g, i, `v[${i}]`, ctx));
  g.link.globals.line(`function assign(v) { ET++; ${allChanged(g)} ${lines.join(' ')} }`);
}

function storeLine(g: Gen, i: number, js: string, ctx: Ctx): string {
  const sub = g.branch(ctx);
  const v = g.model.module.variables[i];
  if (v !== undefined) genStoreCode(g, v, { js, rep: 'id' }, sub);
  return String(sub.block.out);
}
