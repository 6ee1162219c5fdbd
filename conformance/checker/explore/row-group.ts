/**
 * Applies the permutations of a SYMMETRY to rows, without building the values of flattened
 * variables.
 */
import { nth } from '../common/cast.ts';
import { elementsOf } from '../compile/generator/state.ts';
import type { Program } from '../compile/program/program.ts';
import { mixA, mixB } from '../compile/runtime/buffers.ts';
import type { Layout, Shape } from '../compile/runtime/layout.ts';
import type { Heap, Permutation } from '../values/heap.ts';
import type { Terms } from './row-sums.ts';

/** Permutations are named by their numbers. Number 0 is the identity. */
export class RowGroup {
  readonly heap: Heap;
  readonly layout: Layout;
  /** The numbers of all permutations. */
  readonly all: readonly number[];
  /** The model values that are permuted. */
  readonly values: readonly number[];
  private readonly permutations: readonly (Permutation | undefined)[];
  private readonly targets: (Int32Array | undefined)[];
  private readonly sources: (Int32Array | undefined)[];

  /** @param permutations a group without its identity, as `permutationsOf` returns it */
  constructor({ model, layout }: Program, permutations: readonly Permutation[]) {
    this.heap = model.heap;
    this.layout = layout;
    this.permutations = [undefined, ...permutations];
    this.all = this.permutations.map((_, p) => p);
    this.values = [...(permutations[0]?.keys() ?? [])];
    this.targets = this.all.map(() => undefined);
    this.sources = this.all.map(() => undefined);
  }

  image(value: number, p: number): number {
    const permutation = this.permutations[p];
    return permutation === undefined ? value : this.heap.permute(value, permutation);
  }

  /**
   * The terms of a row's fingerprint under each of these permutations. Each permutation has two
   * sums.
   */
  fingerprints(permutations: readonly number[]): Terms {
    const { heap } = this;
    return (cell, value, out, at) => {
      for (let i = 0; i < permutations.length; i++) {
        const p = permutations[i] as number;
        const image = this.image(value, p);
        const to = cell < this.layout.slots ? (this.targetsOf(p)[cell] as number) : cell;
        out[at + 2 * i] = mixA(heap.hashOfA(image), to);
        out[at + 2 * i + 1] = mixB(heap.hashOfB(image), to);
      }
    };
  }

  /** Writes the fingerprint of some variables of the permuted row to `out`. */
  fingerprint(row: Int32Array, variables: readonly number[], p: number, out: Int32Array): void {
    const { heap, layout } = this;
    const targets = this.targetsOf(p);
    let a = 0;
    let b = 0;
    for (const v of variables) {
      const { k, size } = nth(layout.shapes, v);
      const cells = k === 'set' ? segmentOf(layout, row, v) : row;
      const start = k === 'set' ? 0 : nth(layout.base, v);
      const end = k === 'set' ? cells.length : start + size;
      for (let i = start; i < end; i++) {
        const image = this.image(cells[i] as number, p);
        const to = k === 'set' ? layout.slots + v : (targets[i] as number);
        a = (a + mixA(heap.hashOfA(image), to)) | 0;
        b = (b + mixB(heap.hashOfB(image), to)) | 0;
      }
    }
    out[0] = a;
    out[1] = b;
  }

  /**
   * A few permutations that generate the group: one for each first value that is moved, and each
   * image of it.
   */
  generators(): readonly number[] {
    const found = new Map<string, number>();
    for (const p of this.all) {
      const moved = this.values.find((value) => this.image(value, p) !== value);
      if (moved !== undefined) found.set(`${moved} ${this.image(moved, p)}`, p);
    }
    return [...found.values()];
  }

  /**
   * The first permutation that gives these variables their least values in TLC's order. It compares
   * only until one permutation is left.
   */
  least(row: Int32Array, variables: readonly number[]): number {
    const { shapes, base } = this.layout;
    let tied = this.all;
    for (const v of variables) {
      if (tied.length === 1) break;
      const shape = nth(shapes, v);
      if (shape.k === 'set')
        tied = this.bySegment(tied, segmentOf(this.layout, row, v), shape.pairs === true);
      for (let slot = nth(base, v); slot < nth(base, v) + shape.size && tied.length > 1; slot++)
        tied = this.keepLeast(tied, (p) =>
          this.image(row[this.sourcesOf(p)[slot] as number] as number, p),
        );
    }
    return nth(tied, 0);
  }

  /**
   * TLC compares sets by their sorted elements, and functions by their domains and then their
   * values.
   */
  private bySegment(
    candidates: readonly number[],
    elements: Int32Array,
    isFunction: boolean,
  ): readonly number[] {
    const { heap } = this;
    if (elements.length === 0) return candidates;
    const keyOf = (element: number): number => (isFunction ? heap.at(element, 1) : element);
    const lesser = (x: number, y: number): number => (heap.cmp(x, y) <= 0 ? x : y);
    // The least element often decides, which saves the sorting.
    const keys = Array.from(elements, keyOf);
    let tied = this.keepLeast(candidates, (p) =>
      keys.map((key) => this.image(key, p)).reduce(lesser),
    );
    if (tied.length === 1) return tied;
    const sorted = new Map(
      tied.map((p) => [
        p,
        Array.from(elements, (e) => this.image(e, p)).sort((x, y) => heap.cmp(x, y)),
      ]),
    );
    const at = (p: number, i: number): number => nth(sorted.get(p) ?? [], i);
    for (let i = 1; i < elements.length && tied.length > 1; i++)
      tied = this.keepLeast(tied, (p) => keyOf(at(p, i)));
    for (let i = 0; isFunction && i < elements.length && tied.length > 1; i++)
      tied = this.keepLeast(tied, (p) => at(p, i));
    return tied;
  }

  private keepLeast(
    candidates: readonly number[],
    valueUnder: (p: number) => number,
  ): readonly number[] {
    let kept: number[] = [];
    let least = 0;
    for (const p of candidates) {
      const value = valueUnder(p);
      const order = kept.length === 0 ? -1 : this.heap.cmp(value, least);
      if (order < 0) {
        kept = [p];
        least = value;
      } else if (order === 0) kept.push(p);
    }
    return kept;
  }

  /** Where each slot goes when the domains are permuted. */
  private targetsOf(p: number): Int32Array {
    const known = this.targets[p];
    if (known !== undefined) return known;
    const { layout, heap } = this;
    const targets = new Int32Array(layout.slots);
    const walk = (s: Shape, from: number, to: number): void => {
      if (s.k === 'atom') targets[from] = to;
      const parts = elementsOf(s);
      for (const { key, elem, offset } of parts) {
        const target = s.k === 'fn' ? parts[heap.posIn(s.dom, this.image(key, p))] : undefined;
        walk(elem, from + offset, to + (target?.offset ?? offset));
      }
    };
    layout.shapes.forEach((s, v) => walk(s, nth(layout.base, v), nth(layout.base, v)));
    this.targets[p] = targets;
    return targets;
  }

  /** Where each slot comes from. */
  private sourcesOf(p: number): Int32Array {
    const known = this.sources[p];
    if (known !== undefined) return known;
    const sources = new Int32Array(this.layout.slots);
    this.targetsOf(p).forEach((to, from) => {
      sources[to] = from;
    });
    this.sources[p] = sources;
    return sources;
  }
}

/** The elements of a variable's segment in a row. */
function segmentOf(layout: Layout, row: Int32Array, variable: number): Int32Array {
  let at = layout.slots;
  for (let i = 0; layout.sets[i] !== variable; i++) at += 1 + (row[at] as number);
  return row.subarray(at + 1, at + 1 + (row[at] as number));
}
