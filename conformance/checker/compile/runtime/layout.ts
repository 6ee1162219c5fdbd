/**
 * How states are laid out: a row of int32 slots. A variable whose value is always a function with
 * the same domain, or a record with the same fields, is flattened into one slot for each element; a
 * variable that holds a growing set or bag of structured values (messages) is a segment of element
 * ids after the slots; everything else is one slot with an interned id. The layout is learned from
 * a sample of states, and is only a guess: code that meets a value which does not fit raises
 * `LayoutMismatch`, and the run starts again with that variable in one slot.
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
  const column = (i: number): readonly number[] => values.map((v) => heap.fnValue(v, i));
  if (
    kind === K_REC &&
    values.every((v) => heap.kind(v) === K_REC && heap.domain(v) === heap.domain(first))
  ) {
    const shape = heap.domain(first);
    const fields = heap.shapeFields(shape);
    const elems = fields.map((_, i) => commonShape(heap, column(i), depth + 1));
    const [elem] = elems;
    // A function from strings (process names) looks like a record; it may be applied to names that
    // are computed.
    if (elem !== undefined && elems.every((e) => shapeKey(e) === shapeKey(elem)))
      return { k: 'fn', size: fields.length * elem.size, dom: shape, keys: fields, elem };
    return { k: 'rec', size: elems.reduce((n, e) => n + e.size, 0), shape, fields, elems };
  }
  const isFunction = kind === K_FN || (kind === K_SEQ && heap.len(first) > 0);
  if (!isFunction || heap.fnSize(first) > Heap.thresholdsOf(heap).maxSlots) return ATOM;
  if (
    !values.every(
      (v) =>
        heap.kind(v) === kind &&
        heap.fnSize(v) === heap.fnSize(first) &&
        heap.domain(v) === heap.domain(first),
    )
  )
    return ATOM;
  const dom = heap.domain(first);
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
