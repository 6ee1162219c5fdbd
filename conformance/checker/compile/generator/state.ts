/**
 * Access to the state: reading variables through the layout, and paths (`x[i].f`) that end in
 * slots.
 */
import { nth } from '../../common/cast.ts';
import type { Loc } from '../../common/errors.ts';
import type { Expr, OpSym, VarSym } from '../../semantics/ir.ts';
import { LayoutMismatch, type Shape, shapeKey } from '../runtime/layout.ts';
import {
  type Closure,
  type Code,
  type Ctx,
  closureAt,
  type Instances,
  konst,
  type Mode,
} from './code.ts';
import type { Gen } from './gen.ts';

/** The most nodes in an index of a path. */
const MAX_INDEX = 32;

/**
 * Whether a parameterless definition gets its own function, so that it is computed once per state.
 */
export function isShared(g: Gen, op: OpSym, ctx: Ctx): boolean {
  if (
    op.captures ||
    op.recursive ||
    op.params.length > 0 ||
    op.body === undefined ||
    op.body.k === 'tuple'
  )
    return false;
  // While the next state is being built, its values depend on the branch taken.
  if (ctx.mode === 'T' && !ctx.frozen) return false;
  if (g.analysis.dependsOnRun(op.body)) return false;
  // An instance's substitution that prints must be evaluated at each use.
  if (op.substitute === true && g.analysis.shows(op.body)) return false;
  const size = op.body.k === 'quant' ? g.weights.of(op.body) : g.analysis.size(op.body);
  if (size < g.thresholds.sharedDefinition) return false;
  if (!g.analysis.loops(op.body) || !g.analysis.varies(op.body) || g.analysis.hasPrime(op.body))
    return false;
  // A function over a set that cannot be enumerated is only ever applied.
  return op.body.k !== 'fcn' || op.body.bounds.every((b) => enumerable(g, b.set));
}

function enumerable(g: Gen, set: Expr): boolean {
  const known = g.constantOf(set);
  return known === undefined || g.heap.isEnumerable(known);
}

/** A part of a variable: where it starts in the slots of its buffer, and its shape. */
export interface Path {
  readonly v: VarSym;
  readonly buffer: 'S' | 'T';
  /** JavaScript of the first slot. */
  readonly offset: string;
  readonly shape: Shape;
  /** Whether a read of it may have to be recorded. */
  readonly isRecorded: boolean;
}

/** The value of a whole variable. */
export function readVariable(g: Gen, v: VarSym, ctx: Ctx, loc: Loc): Code {
  const path = pathOf(g, { k: 'ref', sym: v, loc }, ctx);
  return path === undefined ? { js: '0', rep: 'id' } : readPath(g, path);
}

/** The value at a path: a slot, or the slots put together. */
export function readPath(g: Gen, p: Path): Code {
  if (p.shape.k === 'atom')
    return {
      js: p.isRecorded ? `get${p.buffer}(${p.offset})` : `${p.buffer}[${p.offset}]`,
      rep: 'id',
    };
  if (p.shape.k === 'set') return { js: `${segmentMethod(p, 'value')}()`, rep: 'id' };
  return { js: `${boxFunction(g, p.shape)}(${slotsOf(p)})`, rep: 'id' };
}

/** The constant domain of a function or record that is stored in slots. */
export function domainOfPath(g: Gen, x: Expr, ctx: Ctx): number | undefined {
  const p = pathOf(g, x, ctx);
  if (p?.shape.k !== 'fn' && p?.shape.k !== 'rec') return undefined;
  // An index on the way may be outside its own domain.
  g.tmpJs(ctx, p.offset);
  return p.shape.k === 'fn' ? p.shape.dom : p.shape.shape;
}

/** Whether code may run while reads are recorded for a cache. */
export function isRecorded(g: Gen, ctx: Ctx): boolean {
  return g.cache !== undefined && ctx.unrecorded !== true;
}

/** Two arguments for a function that reads all slots of a path: the buffer, and the offset. */
export function slotsOf({ buffer, offset, shape, isRecorded }: Path): string {
  return `${buffer}, ${isRecorded ? `Z.use${buffer}(${offset}, ${shape.size})` : offset}`;
}

/**
 * Records a read of all these variables, for a memoized function that may return without reading
 * them.
 */
export function readsAll(g: Gen, variables: readonly number[], isNextRead: boolean): string {
  return g.cache === undefined || variables.length === 0
    ? ''
    : `if (L.isOn) Z.useVariables([${variables.join(', ')}], ${isNextRead});`;
}

/** The name of a variable's `Segment` in generated code. */
export function segmentName(variable: number): string {
  return `G${variable}_`;
}

/** The method of a segment for the state that a path reads. */
export function segmentMethod(
  { v, buffer }: Path,
  method: 'value' | 'size' | 'cardinality' | 'get' | 'apply',
): string {
  return `${segmentName(v.index)}.${method}${buffer === 'T' ? 'Next' : ''}`;
}

/** Whether a path is a function variable that is stored as a segment. */
export function isBag(
  p: Path | undefined,
): p is Path & { readonly shape: { readonly pairs: true } } {
  return p?.shape.k === 'set' && p.shape.pairs === true;
}

/**
 * The segment whose keys are the elements of `x`, if `x` is a set variable or the domain of a bag.
 */
export function keysOf(g: Gen, x: Expr, ctx: Ctx): Path | undefined {
  const isDomain = x.k === 'prim' && x.op === 'DOMAIN';
  const p = pathOf(g, isDomain ? nth(x.args, 0) : x, ctx);
  return p?.shape.k === 'set' && isBag(p) === isDomain ? p : undefined;
}

/** JavaScript for the key at a position of a segment. */
export function keyAt(p: Path, position: string): string {
  const element = `${segmentName(p.v.index)}.${p.buffer === 'S' ? 'current' : 'next'}.items[${position}]`;
  return isBag(p) ? `H.elem(${element}, 0)` : element;
}

/**
 * The path of an expression, if it is a variable or a part of one that the layout splits into
 * slots.
 */
export function pathOf(g: Gen, x: Expr, ctx: Ctx): Path | undefined {
  const ofClosure = (c: Closure | undefined): Path | undefined =>
    c && pathOf(g, c.x, { ...ctx, env: c.env });
  switch (x.k) {
    case 'ref': {
      if (x.sym.k !== 'var') return ofClosure(closureAt(ctx.env, x.sym));
      const buffer = g.buffer(x.sym, ctx, x.loc);
      return buffer && slotsOfVariable(g, x.sym, buffer, ctx);
    }
    case 'call': {
      const { op } = x;
      if (
        op.k !== 'op' ||
        op.params.length > 0 ||
        op.body === undefined ||
        op.recursive ||
        isShared(g, op, ctx)
      )
        return undefined;
      return op.captures
        ? ofClosure(closureAt(ctx.env, op))
        : pathOf(g, op.body, { ...ctx, env: undefined });
    }
    case 'prim':
      return x.op === "'" && x.args[0] !== undefined
        ? pathOf(g, x.args[0], { ...ctx, mode: 'T' })
        : undefined;
    case 'dot':
    case 'fcnApply': {
      // If this is not a path, the index is compiled again, which would be exponential for nested
      // indices.
      if (x.k === 'fcnApply' && g.analysis.size(x.arg) > MAX_INDEX) return undefined;
      const p = pathOf(g, x.k === 'dot' ? x.rec : x.fn, ctx);
      if (p === undefined || p.shape.k === 'atom' || p.shape.k === 'set') return undefined;
      return step(g, p, x.k === 'dot' ? konst(g.heap.str(x.field)) : g.gen(x.arg, ctx), ctx, x.loc);
    }
    default:
      return undefined;
  }
}

export function slotsOfVariable(g: Gen, v: VarSym, buffer: Mode, ctx: Ctx): Path {
  return {
    v,
    buffer,
    offset: String(g.layout.base[v.index]),
    shape: nth(g.layout.shapes, v.index),
    isRecorded: isRecorded(g, ctx),
  };
}

/**
 * One application along a path. An argument outside of the domain fails when the code runs, as in
 * TLC.
 */
export function step(g: Gen, p: Path, a: Code, ctx: Ctx, loc: Loc): Path {
  const { shape } = p;
  if (shape.k === 'rec') {
    const field = elementsOf(shape).find(({ key }) => key === a.konst);
    if (field !== undefined)
      return { ...p, offset: plus(p.offset, String(field.offset)), shape: field.elem };
    // A field that is chosen at run time needs slots of equal shape, so the variable must not be
    // flattened.
    throw new LayoutMismatch(p.v.index);
  }
  if (shape.k !== 'fn') throw new Error('internal: no step from this shape');
  const at = positionOf(g, shape, a, ctx, (id) => `pos(${shape.dom}, ${id}, ${g.loc(loc)})`);
  return { ...p, offset: plus(p.offset, times(at, shape.elem.size)), shape: shape.elem };
}

type FunctionShape = Extract<Shape, { k: 'fn' }>;

/** The position of a key of EXCEPT, which is -1 outside of the domain. */
export function positionOfKey(g: Gen, shape: FunctionShape, key: Code, ctx: Ctx): string {
  const search = (id: string): string => `H.posIn(${shape.dom}, ${id})`;
  return g.tmpJs(ctx, positionOf(g, shape, key, ctx, search));
}

/** The position of an argument in a constant domain. `fallback` generates the general lookup. */
export function positionOf(
  g: Gen,
  shape: FunctionShape,
  a: Code,
  ctx: Ctx,
  fallback: (id: string) => string,
): string {
  if (a.konst !== undefined) {
    const i = shape.keys.indexOf(a.konst);
    if (i >= 0) return String(i);
  }
  if (a.pos !== undefined && a.pos.set === shape.dom) return a.pos.js;
  const known = a.instance && instancePosition(g, shape, a.instance);
  if (known !== undefined) return known;
  const lo = shape.keys[0];
  const n = shape.keys.length;
  const interval =
    lo !== undefined && shape.keys.every((k, i) => k === lo + 2 * i && (k & 1) === 1);
  if (interval && a.rep === 'int') {
    const t = g.tmpJs(ctx, a.js);
    const low = (lo ?? 0) >> 1;
    return `(${t} >= ${low} && ${t} <= ${low + n - 1} ? ${low === 0 ? t : `${t} - ${low}`} : ${fallback(`I(${t})`)})`;
  }
  const t = g.tmpJs(ctx, g.toId(a));
  if (n > g.thresholds.unrolled) return fallback(t);
  return `(${shape.keys.map((k, i) => `${t} === ${k} ? ${i} : `).join('')}${fallback(t)})`;
}

/**
 * Like `positionOf`, for an action parameter. Undefined if any instance's value is outside the
 * domain.
 */
function instancePosition(
  g: Gen,
  { dom, keys }: FunctionShape,
  { js, values, positions, head }: Instances,
): string | undefined {
  const known = positions.get(dom);
  if (known !== undefined) return known;
  // Comparing the values could fail, even if a guard keeps the action from ever using them as keys.
  const places = new Map(keys.map((key, i) => [key, i]));
  const table = values.map((v) => places.get(v) ?? -1);
  if (table.some((i) => i < 0)) return undefined;
  const name = g.name('q');
  head.line(`const ${name} = ${g.ref('Q', Int32Array.from(table))}[${js}];`);
  positions.set(dom, name);
  return name;
}

function plus(a: string, b: string): string {
  if (/^\d+$/.test(a) && /^\d+$/.test(b)) return String(Number(a) + Number(b));
  return a === '0' ? b : b === '0' ? a : `${a} + ${b}`;
}

function times(a: string, n: number): string {
  return n === 1 ? a : /^\d+$/.test(a) ? String(Number(a) * n) : `${a} * ${n}`;
}

/** The name of a generated function that assembles a value of this shape from its slots. */
export function boxFunction(g: Gen, shape: Shape): string {
  return g.declareOnce(`box/${shapeKey(shape)}`, 'box', (name) => {
    const parts = elementsOf(shape).map(({ elem, offset }) =>
      elem.k === 'atom' ? `b[o + ${offset}]` : `${boxFunction(g, elem)}(b, o + ${offset})`,
    );
    // Nested values are built before the stack of the heap is used.
    const locals = parts.map((p, i) => `const e${i} = ${p};`).join(' ');
    const pushes = parts.map((_, i) => `H.push(e${i});`).join(' ');
    const dom = shape.k === 'fn' ? shape.dom : shape.k === 'rec' ? shape.shape : 0;
    g.link.globals.line(
      `function ${name}(b, o) { ${locals} const z = H.begin(); ${pushes} return H.fnFrom(${dom}, z); }`,
    );
  });
}

/** The path of each element, by its key. */
export function partsOfPath(p: Path): ReadonlyMap<number, Path> {
  return new Map(
    elementsOf(p.shape).map(({ key, elem, offset }) => [
      key,
      { ...p, offset: `${p.offset} + ${offset}`, shape: elem },
    ]),
  );
}

/** The elements of a shape with their offsets. */
export function elementsOf(
  shape: Shape,
): readonly { readonly key: number; readonly elem: Shape; readonly offset: number }[] {
  if (shape.k === 'fn')
    return shape.keys.map((key, i) => ({ key, elem: shape.elem, offset: i * shape.elem.size }));
  if (shape.k !== 'rec') return [];
  let offset = 0;
  return shape.fields.map((key, i) => {
    const elem = nth(shape.elems, i);
    const at = offset;
    offset += elem.size;
    return { key, elem, offset: at };
  });
}

/**
 * The name of a generated function that writes a value to slots. It throws LayoutMismatch if the
 * value has another shape.
 */
export function spreadFunction(g: Gen, shape: Shape): string {
  return g.declareOnce(`spread/${shapeKey(shape)}`, 'spread', (name) => {
    const dom = shape.k === 'fn' ? shape.dom : shape.k === 'rec' ? shape.shape : 0;
    const body = elementsOf(shape).map(({ elem, offset }, i) =>
      elem.k === 'atom'
        ? `b[o + ${offset}] = H.fnValue(f, ${i});`
        : `${spreadFunction(g, elem)}(b, o + ${offset}, H.fnValue(f, ${i}), v);`,
    );
    g.link.globals.line(
      `function ${name}(b, o, f, v) { if (!H.isFn(f) || H.domain(f) !== ${dom}) mismatch(v); ${body.join(' ')} }`,
    );
  });
}
