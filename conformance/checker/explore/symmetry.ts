/** Symmetry reduction: a state's fingerprint is the least one among its permutations, as in TLC. */
import { nth } from '../common/cast.ts';
import { TlaError } from '../common/errors.ts';
import { createGen, evaluateConstant } from '../compile/evaluate.ts';
import { ATOM, type Layout, layoutOf, plainLayout, type Shape } from '../compile/layout.ts';
import type { Program } from '../compile/program.ts';
import { mixA, mixB } from '../compile/runtime.ts';
import { elementsOf } from '../compile/state.ts';
import type { Model } from '../semantics/model.ts';
import { K_MODEL, type Permutation } from '../values/heap.ts';

/** Nine model values have fewer permutations. Each state is permuted by all of them. */
const MAX_PERMUTATIONS = 1_000_000;

/** The permutations that a model's SYMMETRY names, closed under composition, without the identity. Empty: no symmetry. */
export function permutationsOf(model: Model): readonly Permutation[] {
  const { symmetry, heap } = model;
  if (symmetry === undefined) return [];
  const set = evaluateConstant(createGen(model, plainLayout(model.module)), symmetry.x, undefined);
  if (set === undefined || !heap.isSet(set))
    throw new TlaError(
      'config',
      `The symmetry ${symmetry.name} is not a set of permutations${set === undefined ? ', or is too large to list' : ''}`,
      symmetry.x.loc,
    );
  const explicit = heap.norm(set);
  const generators: Permutation[] = [];
  for (let i = 0; i < heap.size(explicit); i++) {
    const f = heap.elem(explicit, i);
    const domain = heap.domain(f);
    const map = new Map<number, number>();
    for (let k = 0; k < heap.size(domain); k++) {
      const key = heap.elem(domain, k);
      if (heap.kind(key) !== K_MODEL || heap.kind(heap.fnValue(f, k)) !== K_MODEL)
        throw new TlaError('config', `The symmetry ${symmetry.name} permutes values that are not model values`, symmetry.x.loc);
      map.set(key, heap.fnValue(f, k));
    }
    generators.push(map);
  }
  const group = closure(generators);
  if (group !== undefined) return group;
  throw new TlaError(
    'config',
    `The symmetry ${symmetry.name} has more than ${MAX_PERMUTATIONS} permutations. Make it smaller`,
    symmetry.x.loc,
  );
}

/**
 * All products of the generators except the identity, or undefined if there are too many. Only generators that are no product of earlier
 * ones are multiplied: `Permutations(S)` needs fewer than S has elements.
 */
function closure(generators: readonly Permutation[]): readonly Permutation[] | undefined {
  const values = [...new Set(generators.flatMap((p) => [...p].flat()))];
  const positions = new Map(values.map((value, i) => [value, i]));
  // A permutation is a string with the position of each value's image, so that a Set finds it.
  const encoded = (p: Permutation): string =>
    values.map((value) => String.fromCharCode(positions.get(p.get(value) ?? value) ?? 0)).join('');
  const group = new Set([encoded(new Map())]);
  const needed: string[] = [];
  for (const generator of generators.map(encoded)) {
    if (group.has(generator)) continue;
    needed.push(generator);
    // The loop also visits the products that it adds.
    for (const p of group) {
      for (const g of needed) group.add(String.fromCharCode(...values.map((_, i) => g.charCodeAt(p.charCodeAt(i)))));
      if (group.size > MAX_PERMUTATIONS) return undefined;
    }
  }
  return [...group].slice(1).map((p) => new Map(values.map((value, i) => [value, nth(values, p.charCodeAt(i))])));
}

/** A layout in which every flattened domain is closed under the permutations. */
export function symmetricLayout(model: Model, layout: Layout, permutations: readonly Permutation[]): Layout {
  const { heap } = model;
  const fits = (s: Shape): boolean => {
    if (s.k === 'fn') return permutations.every((p) => heap.permute(s.dom, p) === s.dom) && fits(s.elem);
    return s.k !== 'rec' || s.elems.every(fits);
  };
  return layoutOf(layout.shapes.map((s) => (fits(s) ? s : ATOM)));
}

/** Computes the least fingerprint of a program's next state over the permutations. */
export class Canonical {
  a = 0;
  b = 0;
  private readonly program: Program;
  private readonly permutations: readonly Permutation[];
  private readonly slotMaps: readonly Int32Array[];
  private row: Int32Array = new Int32Array(256);

  constructor(program: Program, permutations: readonly Permutation[]) {
    this.program = program;
    this.permutations = permutations;
    this.slotMaps = permutations.map((p) => slotMap(program, p));
  }

  /** Takes the fingerprint of the next state and leaves the least one in `a` and `b`. */
  compute(fpA: number, fpB: number): void {
    const { program } = this;
    const n = program.rowLength();
    if (n > this.row.length) this.row = new Int32Array(n * 2);
    program.store(this.row, 0);
    this.a = fpA;
    this.b = fpB;
    for (let i = 0; i < this.permutations.length; i++) this.permuted(nth(this.permutations, i), nth(this.slotMaps, i));
  }

  /**
   * The VIEW of the representative of the next state. As in TLC, that is the permutation with the smallest variable values.
   * @param view the VIEW of the next state itself
   */
  representative(view: number): number {
    const { heap } = this.program.model;
    const values = this.program.readT();
    let [least, shown] = [values, view];
    for (const p of this.permutations) {
      const image = values.map((v) => heap.permute(v, p));
      const differs = image.findIndex((v, i) => v !== least[i]);
      if (differs >= 0 && heap.cmp(nth(image, differs), nth(least, differs)) < 0) [least, shown] = [image, heap.permute(view, p)];
    }
    return shown;
  }

  private permuted(p: Permutation, slots: Int32Array): void {
    const { heap } = this.program.model;
    const { layout } = this.program;
    const { row } = this;
    let a = 0;
    let b = 0;
    for (let k = 0; k < layout.slots; k++) {
      const v = heap.permute(row[k] as number, p);
      a = (a + mixA(heap.hashOfA(v), slots[k] as number)) | 0;
      b = (b + mixB(heap.hashOfB(v), slots[k] as number)) | 0;
    }
    let q = layout.slots;
    for (const s of layout.sets) {
      const n = row[q++] as number;
      for (let k = 0; k < n; k++) {
        const v = heap.permute(row[q++] as number, p);
        a = (a + mixA(heap.hashOfA(v), layout.slots + s)) | 0;
        b = (b + mixB(heap.hashOfB(v), layout.slots + s)) | 0;
      }
    }
    if (a < this.a || (a === this.a && b < this.b)) {
      this.a = a;
      this.b = b;
    }
  }
}

/** Where each slot goes under a permutation of the domains. */
function slotMap(program: Program, p: Permutation): Int32Array {
  const { layout, model } = program;
  const out = new Int32Array(layout.slots);
  const walk = (s: Shape, from: number, to: number): void => {
    if (s.k === 'atom') out[from] = to;
    const parts = elementsOf(s);
    for (const { key, elem, offset } of parts) {
      const target = s.k === 'fn' ? parts[model.heap.posIn(s.dom, model.heap.permute(key, p))] : undefined;
      walk(elem, from + offset, to + (target?.offset ?? offset));
    }
  };
  layout.shapes.forEach((s, v) => walk(s, layout.base[v] as number, layout.base[v] as number));
  return out;
}
