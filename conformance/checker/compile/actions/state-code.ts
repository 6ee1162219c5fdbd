/**
 * Connects generated code with the slots of the current (S) and the next (T) state. In that code,
 * `Z` is the `Buffers` object, `H` the heap, and `W` the `StepRecorder`.
 */
import { linked, nth } from '../../common/cast.ts';
import type { VarSym } from '../../semantics/ir.ts';
import type { Gen } from '../generator/gen.ts';
import { link } from '../generator/runtime.ts';
import { readVariable, segmentName } from '../generator/state.ts';
import { Buffers } from '../runtime/buffers.ts';
import { genStoreCode } from './store.ts';

const SLOT_FUNCTIONS = `function getS(k) { return L.isOn === true ? L.current(k) : S[k]; }
function getT(k) { return L.isOn === true ? L.next(k) : T[k]; }
function copySlots(a, o, q, n) { for (let k = 0; k < n; k++) T[q + k] = a[o + k]; }
function sameSlots(a, o, b, q, n) { for (let k = 0; k < n; k++) if (!H.eq(a[o + k], b[q + k])) return false; return true; }`;

/** Gives a generator its buffers, and declares their names. */
export function stateCode(g: Gen, buffers: Buffers = new Buffers(g.heap, g.layout)): Buffers {
  g.buffers = buffers;
  const { refs, globals } = g.link;
  refs.set('S', buffers.currentSlots);
  refs.set('T', buffers.nextSlots);
  refs.set('C', buffers.changed);
  refs.set('L', buffers.reads);
  for (const segment of buffers.segments) refs.set(segmentName(segment.variable), segment);
  globals.line(SLOT_FUNCTIONS);
  return g.buffers;
}

/**
 * A function with buffers of its own. It takes the row of its current state, and then its
 * parameters.
 */
export type Separate<A extends readonly unknown[], R> = (row: Int32Array, ...parameters: A) => R;

/** Links a fork that has got its buffers from `stateCode`. */
export function linkSeparately<A extends readonly unknown[], R>(
  g: Gen,
  parameters: readonly string[],
  body: string,
): Separate<A, R> {
  const text = `return (${['row', ...parameters].join(', ')}) => {\nZ.load(row, 0, 0, 0);\n${body}\n};`;
  return linked<() => Separate<A, R>>(link(g, text, () => {}).run)();
}

/**
 * Declares `readS`, `readT` and `assign`, which move whole values out of the buffers and into them.
 */
export function valuesCode(g: Gen): void {
  const { variables } = g.model.module;
  const { globals } = g.link;
  for (const mode of ['S', 'T'] as const) {
    const ctx = { ...g.root(mode, true), unrecorded: true };
    globals.line(
      `function read${mode}() { return [${variables.map((v) => readVariable(g, v, ctx, v.loc).js).join(', ')}]; }`,
    );
  }
  const ctx = g.root('S', true);
  for (const v of variables) genStoreCode(g, v, { js: `v[${v.index}]`, rep: 'id' }, ctx);
  globals.parts.push('function assign(v) { Z.give();', ctx.block.out, '}');
}

/** Gives a variable its current value in the next state. */
export function copyCode({ layout }: Gen, v: number): string {
  const { k, size } = nth(layout.shapes, v);
  return k === 'set' ? `${segmentName(v)}.keep();` : `Z.keep(${layout.base[v]}, ${size});`;
}

/**
 * Returns code that fails if a variable's value cannot be enumerated. As in TLC, the state is still
 * counted.
 */
export function listed({ layout }: Gen, variables: readonly VarSym[]): string {
  const checks = variables.map(({ index }) => {
    const { k, size } = nth(layout.shapes, index);
    const segment = segmentName(index);
    return k === 'set'
      ? `${segment}.sizeNext(); LISTED(W, ${segment}.next.items, 0, ${segment}.next.count);`
      : `LISTED(W, T, ${layout.base[index]}, ${size});`;
  });
  return `if (H.unlisted) { ${checks.join(' ')} }`;
}
