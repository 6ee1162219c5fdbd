/**
 * Connects generated code with the slots of the current (S) and the next (T) state. In that code,
 * `Z` is the `Buffers` object, `H` the heap, and `W` the `StepRecorder`.
 */
import { linked } from '../../common/cast.ts';
import { Buffers } from '../runtime/buffers.ts';
import type { Gen } from './gen.ts';
import { link } from './runtime.ts';
import { segmentName } from './state.ts';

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
