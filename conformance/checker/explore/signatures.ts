/**
 * Finds a state's representative in a large symmetry group without trying every permutation. Each
 * model value gets a signature: a hash of the places where it occurs, in which the other permuted
 * values are anonymous. Only the permutations that sort the values by signature are tried.
 */
import { nth } from '../common/cast.ts';
import { elementsOf } from '../compile/generator/state.ts';
import type { Program } from '../compile/program/program.ts';
import { mixA, mixB } from '../compile/runtime/buffers.ts';
import type { Shape } from '../compile/runtime/layout.ts';
import { K_FN, K_LONG, K_MODEL, K_REC, K_SEQ, K_SET } from '../values/heap.ts';
import type { RowGroup } from './row-group.ts';
import { RowSums } from './row-sums.ts';

/** The permutations that agree on which values they move to the first `depth` places. */
interface Branch {
  readonly depth: number;
  /** The index of the value that they move to the last of these places. */
  readonly value: number;
  readonly permutations: readonly number[];
  children: readonly Branch[] | undefined;
}

/** The hash of the value whose signature is being computed. */
const SELF = 0x51ed2705;

export class Signatures {
  private readonly group: RowGroup;
  private readonly variables: readonly number[];
  private readonly signatures: RowSums;
  private readonly root: Branch;
  /** For each permuted value, a hash that it shares with all its images. */
  private readonly anonymous: ReadonlyMap<number, number>;
  /** For each slot, its variable and the keys that lead to it. */
  private readonly paths: readonly {
    readonly variable: number;
    readonly keys: readonly number[];
  }[];
  /**
   * The permutation that swaps only the values i < j, at `i * values.length + j`, or 0 if the group
   * has none.
   */
  private readonly swaps: Int32Array;
  /** For each value, the first value that can be swapped with it without changing the state. */
  private readonly twins: Int32Array;
  private readonly plain: Int32Array = new Int32Array(2);
  private readonly permuted: Int32Array = new Int32Array(2);
  /** The signatures in the state at hand. */
  private sums: Int32Array = new Int32Array(0);
  private isFirst = true;

  constructor(program: Program, group: RowGroup, variables: readonly number[]) {
    const { values, heap, all } = group;
    this.group = group;
    this.variables = variables;
    this.root = { depth: 0, value: -1, permutations: all, children: undefined };
    const orbitHash = (value: number): number =>
      all.reduce((h, p) => Math.min(h, heap.hashOfA(group.image(value, p))), Infinity);
    this.anonymous = new Map(values.map((value) => [value, orbitHash(value)]));
    this.paths = group.layout.shapes.flatMap((shape, variable) =>
      keysOfSlots(shape).map((keys) => ({ variable, keys })),
    );
    this.swaps = new Int32Array(values.length ** 2);
    for (const p of all) {
      const [x, y, third] = values.filter((value) => group.image(value, p) !== value);
      if (x !== undefined && y !== undefined && third === undefined)
        this.swaps[values.indexOf(x) * values.length + values.indexOf(y)] = p;
    }
    this.twins = new Int32Array(values.length);
    this.signatures = new RowSums(program, variables, values.length, (cell, value, out, at) => {
      for (let i = 0; i < values.length; i++)
        out[at + i] = mixA(
          this.hash(value, values[i] as number),
          this.place(cell, values[i] as number),
        );
    });
  }

  /**
   * Writes to `out` a fingerprint that exactly the permutations of the next state share. `row` is
   * that state's row.
   */
  fingerprint(row: Int32Array, out: Int32Array): void {
    this.sums = this.signatures.ofNext();
    this.findTwins(row);
    this.isFirst = true;
    this.descend(this.root, row, out);
  }

  /** Without this, k values in the same role would need k! permutations. */
  private findTwins(row: Int32Array): void {
    const { twins, swaps, group, plain, permuted, variables } = this;
    const { sums } = this;
    let isHashed = false;
    for (let j = 0; j < twins.length; j++) {
      twins[j] = j;
      for (let i = 0; i < j && twins[j] === j; i++) {
        const swap = swaps[i * twins.length + j] as number;
        if (swap === 0 || twins[i] !== i || sums[i] !== sums[j]) continue;
        if (!isHashed) group.fingerprint(row, variables, 0, plain);
        isHashed = true;
        group.fingerprint(row, variables, swap, permuted);
        if (permuted[0] === plain[0] && permuted[1] === plain[1]) twins[j] = i;
      }
    }
  }

  /**
   * Moves a value with the least signature to the next place, in each way that can give a different
   * state.
   */
  private descend(branch: Branch, row: Int32Array, out: Int32Array): void {
    if (branch.permutations.length === 1) return this.offer(row, nth(branch.permutations, 0), out);
    const { sums } = this;
    const children = this.childrenOf(branch);
    let least = Infinity;
    for (const { value } of children) least = Math.min(least, sums[value] as number);
    const tried: number[] = [];
    for (const child of children) {
      const twin = this.twins[child.value] as number;
      if (sums[child.value] !== least || tried.includes(twin)) continue;
      tried.push(twin);
      this.descend(child, row, out);
    }
  }

  private offer(row: Int32Array, p: number, out: Int32Array): void {
    const { permuted } = this;
    this.group.fingerprint(row, this.variables, p, permuted);
    const a = permuted[0] as number;
    const b = permuted[1] as number;
    if (this.isFirst || a < (out[0] as number) || (a === out[0] && b < (out[1] as number))) {
      out[0] = a;
      out[1] = b;
    }
    this.isFirst = false;
  }

  private childrenOf(branch: Branch): readonly Branch[] {
    if (branch.children !== undefined) return branch.children;
    const { group } = this;
    const place = group.values[branch.depth];
    branch.children = group.values
      .map((value, i) => ({
        depth: branch.depth + 1,
        value: i,
        permutations: branch.permutations.filter((p) => group.image(value, p) === place),
        children: undefined,
      }))
      .filter(({ permutations }) => permutations.length > 0);
    return branch.children;
  }

  /** The hash of a cell's position, as the value `self` sees it. */
  private place(cell: number, self: number): number {
    const path = this.paths[cell];
    return path === undefined
      ? cell
      : path.keys.reduce((h, key) => mixB(this.hash(key, self), h), path.variable);
  }

  /** The hash of a value, as `self` sees it. It stays the same if both are permuted. */
  private hash(id: number, self: number): number {
    const { heap } = this.group;
    if (heap.kind(id) < K_MODEL) return heap.hashOfA(id);
    if (heap.kind(id) === K_MODEL)
      return id === self ? SELF : (this.anonymous.get(id) ?? heap.hashOfA(id));
    const value = heap.norm(id);
    const kind = heap.kind(value);
    let sum = kind;
    if (kind === K_SET) {
      for (let i = 0; i < heap.size(value); i++)
        sum = (sum + mixB(this.hash(heap.elem(value, i), self), 0)) | 0;
    } else if (kind === K_SEQ || kind === K_LONG) {
      for (let i = 1; i <= heap.len(value); i++)
        sum = (sum + mixB(this.hash(heap.at(value, i), self), i)) | 0;
    } else if (kind === K_FN || kind === K_REC) {
      const keys = heap.domain(value);
      for (let i = 0; i < heap.size(keys); i++)
        sum =
          (sum +
            mixB(this.hash(heap.fnValue(value, i), self), this.hash(heap.elem(keys, i), self))) |
          0;
    }
    return sum;
  }
}

function keysOfSlots(shape: Shape): readonly (readonly number[])[] {
  return shape.k === 'atom'
    ? [[]]
    : elementsOf(shape).flatMap(({ key, elem }) => keysOfSlots(elem).map((keys) => [key, ...keys]));
}
