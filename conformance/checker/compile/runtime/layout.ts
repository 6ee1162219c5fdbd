/**
 * The layout of states.
 *
 * The heap stores each TLA+ value once, under an integer id, and a state is a row of ids. With one
 * id per variable, a change to one server's term would build a new function, and would seem to
 * affect every action that reads any term. So a layout splits each variable by its `Shape`:
 *
 *     term = (s1 :> 2 @@ s2 :> 1)          fn    slots 0 and 1, because the domain never changes
 *     lock = [by |-> s1, at |-> <<3, 1>>]  rec   one slot for `by`, and two for `at`
 *     log  = <<"a", "b">>                  atom  one slot, because the length varies
 *     msgs = {m1, m2}                      set   a segment of any length, after the slots
 *
 * The compiler then turns `term[s2]` into a read of slot 1.
 *
 * TLA+ has no types, so the shapes are guessed from sample states (explore/sampling.ts) or from one
 * initial state (explore/initial-layout.ts). The guess may be wrong: `term` could gain a third key
 * after a million states.
 *
 * Invariant: a row stands for exactly one state, so a wrong guess costs only time. Code that stores
 * a value in a split variable must either know that the value has the variable's shape, or test it
 * and throw `LayoutMismatch`. The search then starts again with that variable as an atom
 * (`widened`). Every value fits an atom, so there is at most one restart for each variable. Do not
 * mistake `LayoutMismatch` for an evaluation error or a disabled action.
 *
 * One difference remains. A lookup in a segment does not compare the value with every element, so a
 * value of the wrong type may count as absent where TLC reports an error.
 *
 * Tests: "state layouts" in test/conformance/checker/explore/check.test.ts lets a function outgrow
 * its shape late in a search. test/conformance/checker/oracle/specs.slow.test.ts compares searches
 * of random specifications, in plain and learned layouts, with the reference interpreter.
 */

import { Heap, K_FN, K_REC, K_SEQ, K_SET } from '../../values/heap.ts';
import { elementsOf } from '../../values/sets.ts';

export type Shape =
  | { readonly k: 'atom'; readonly size: 1 }
  /** A function with a constant domain: `keys` are the elements of the set `dom`, in its order. */
  | {
      readonly k: 'fn';
      readonly size: number;
      readonly dom: number;
      readonly keys: readonly number[];
      readonly elem: Shape;
    }
  | {
      readonly k: 'rec';
      readonly size: number;
      readonly shape: number;
      readonly fields: readonly number[];
      readonly elems: readonly Shape[];
    }
  /**
   * A set variable, kept outside of the slots. With `pairs` it is a function, and its elements are
   * the pairs `<<key, value>>`.
   */
  | { readonly k: 'set'; readonly size: 0; readonly pairs?: true };

export interface Layout {
  readonly shapes: readonly Shape[];
  /** First slot of each variable. */
  readonly base: readonly number[];
  /** Number of slots. */
  readonly slots: number;
  /** Indices of the variables with shape `set`. */
  readonly sets: readonly number[];
}

const STRUCTURED: readonly number[] = [K_REC, K_SEQ, K_FN, K_SET];

export const ATOM: Shape = { k: 'atom', size: 1 };

/** Raised when a value does not fit the layout; names the variable. */
export class LayoutMismatch extends Error {
  readonly variable: number;

  constructor(variable: number) {
    super(`variable ${variable} left its layout`);
    this.variable = variable;
  }
}

export function layoutOf(shapes: readonly Shape[]): Layout {
  const base: number[] = [];
  let slots = 0;
  for (const s of shapes) {
    base.push(slots);
    slots += s.size;
  }
  return { shapes, base, slots, sets: shapes.flatMap((s, i) => (s.k === 'set' ? [i] : [])) };
}

/** The layout in which the variable that did not fit has one slot. */
export function widened({ shapes }: Layout, { variable }: LayoutMismatch): Layout {
  return layoutOf(shapes.map((shape, v) => (v === variable ? ATOM : shape)));
}

/**
 * A layout with one slot for each variable. It is used when states are given as values, or when
 * there are no sample states to learn from.
 */
export function plainLayout({ variables }: { readonly variables: readonly unknown[] }): Layout {
  return layoutOf(variables.map(() => ATOM));
}

/**
 * Translates a layout to another heap.
 * @param image maps a value's id in this heap to its id in the other
 */
export function movedLayout(layout: Layout, image: (id: number) => number): Layout {
  const moved = (s: Shape): Shape => {
    if (s.k === 'fn')
      return { ...s, dom: image(s.dom), keys: s.keys.map(image), elem: moved(s.elem) };
    return s.k === 'rec'
      ? { ...s, shape: image(s.shape), fields: s.fields.map(image), elems: s.elems.map(moved) }
      : s;
  };
  return { ...layout, shapes: layout.shapes.map(moved) };
}

/** Whether each flattened function has a slot for every element of its domain. */
export function coversDomains(heap: Heap, { shapes }: Layout): boolean {
  const covers = (s: Shape): boolean => {
    if (s.k === 'fn') return heap.kind(s.dom) === K_SET && covers(s.elem);
    return s.k !== 'rec' || s.elems.every(covers);
  };
  return shapes.every(covers);
}

/** The shape that all sampled values of a variable have. `samples`: interned ids. */
export function learnShape(heap: Heap, samples: readonly number[]): Shape {
  if (samples.length > 0 && samples.every((v) => heap.kind(v) === K_SET))
    return growingSet(heap, samples) ? { k: 'set', size: 0 } : ATOM;
  if (isBag(heap, samples)) return { k: 'set', size: 0, pairs: true };
  const shape = commonShape(heap, samples, 0);
  return shape.size > Heap.thresholdsOf(heap).maxSlots ? ATOM : shape;
}

/**
 * Whether the samples are functions with varying domains of structured elements, such as a bag of
 * messages.
 */
function isBag(heap: Heap, samples: readonly number[]): boolean {
  if (!samples.every((v) => v === heap.emptySeq || heap.kind(v) === K_FN)) return false;
  const domains = samples.map((v) => heap.domain(v));
  return (
    new Set(domains).size > 1 &&
    hasStructuredElements(heap, domains) &&
    samples.length > Heap.thresholdsOf(heap).segmentSamples
  );
}

/** Sets of structured elements are worth a segment when there are many different ones. */
function growingSet(heap: Heap, samples: readonly number[]): boolean {
  return (
    hasStructuredElements(heap, samples) &&
    new Set(samples).size > Heap.thresholdsOf(heap).segmentSamples
  );
}

function hasStructuredElements(heap: Heap, sets: readonly number[]): boolean {
  return sets.some((set) => {
    for (let i = 0; i < heap.size(set); i++)
      if (STRUCTURED.includes(heap.kind(heap.elem(set, i)))) return true;
    return false;
  });
}

function commonShape(heap: Heap, values: readonly number[], depth: number): Shape {
  const [first] = values;
  if (first === undefined || depth > 2) return ATOM;

  const kind = heap.kind(first);
  if (values.some((v) => heap.kind(v) !== kind)) return ATOM;
  if (kind === K_REC) return recordShape(heap, first, values, depth);

  const isFunction = kind === K_FN || (kind === K_SEQ && heap.len(first) > 0);
  return isFunction ? functionShape(heap, first, values, depth) : ATOM;
}

function recordShape(heap: Heap, first: number, values: readonly number[], depth: number): Shape {
  const shape = heap.domain(first);
  if (values.some((v) => heap.domain(v) !== shape)) return ATOM;

  const fields = heap.shapeFields(shape);
  const column = (i: number): readonly number[] => values.map((v) => heap.fnValue(v, i));
  const elems = fields.map((_, i) => commonShape(heap, column(i), depth + 1));

  // A function from strings (process names) looks like a record; it may be applied to names that
  // are computed.
  const [elem] = elems;
  if (elem !== undefined && elems.every((e) => shapeKey(e) === shapeKey(elem)))
    return { k: 'fn', size: fields.length * elem.size, dom: shape, keys: fields, elem };
  return { k: 'rec', size: elems.reduce((n, e) => n + e.size, 0), shape, fields, elems };
}

function functionShape(heap: Heap, first: number, values: readonly number[], depth: number): Shape {
  const size = heap.fnSize(first);
  if (size > Heap.thresholdsOf(heap).maxSlots) return ATOM;

  const dom = heap.domain(first);
  if (values.some((v) => heap.fnSize(v) !== size || heap.domain(v) !== dom)) return ATOM;

  const keys = elementsOf(heap, dom);
  const images = values.flatMap((v) => keys.map((_, i) => heap.fnValue(v, i)));
  const elem = commonShape(heap, images, depth + 1);
  return { k: 'fn', size: keys.length * elem.size, dom, keys, elem };
}

/** Equal for shapes that put a value into the same slots. */
export function shapeKey(shape: Shape): string {
  if (shape.k === 'fn') return `fn(${shape.dom},${shapeKey(shape.elem)})`;
  return shape.k === 'rec' ? `rec(${shape.shape},${shape.elems.map(shapeKey).join(',')})` : shape.k;
}
