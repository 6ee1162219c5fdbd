/**
 * SYMMETRY and VIEW: gives the same fingerprint to the states that TLC counts as one.
 *
 * Under `SYMMETRY Permutations({s1, s2})`, the search needs to expand only one of these states:
 *
 *     A: term = (s1 :> 2 @@ s2 :> 1)        B: term = (s1 :> 1 @@ s2 :> 2)
 *
 * TLC builds every permutation of a state, chooses the least, and fingerprints its VIEW. Building
 * those values would take longer than the rest of our search. But a fingerprint is a sum over a
 * state's slots and messages, so `RowSums` keeps one sum for each permutation, and a step updates
 * only the terms that it changes. A has the sums [fp(A), fp(B)], and B has [fp(B), fp(A)]. The
 * least sum is the same for both, and becomes the fingerprint. The state itself is not permuted.
 *
 * Three cases need more:
 *
 * - A large group has too many sums, so `Signatures` selects the permutations to try.
 * - A VIEW that only lists variables restricts the sums to them. A hidden variable can still decide
 *   which permutation TLC chooses, and `takeDisplacedView` imitates that.
 * - Any other VIEW is evaluated, and then permuted as the least state would be.
 *
 * Invariant: apart from hash collisions, two states have the same fingerprint if and only if their
 * least permutations have the same view. Merging more would skip states, and could give a false
 * pass. A permutation must map slots to slots, which `symmetricLayout` ensures.
 *
 * symmetry-audit.ts tests on a sample that permuted states behave alike. A cycle of merged states
 * may not be a real behaviour, so temporal properties get a second search (`withAllStates` in
 * check.ts). `conform` ignores SYMMETRY, because code can treat names unequally.
 *
 * Tests: test/conformance/checker/explore/symmetry.test.ts permutes every state of small models
 * value by value, and requires that each method here gives the same classes. The audit does not
 * check fingerprints.
 */
import { exceeded, PERMUTED_VALUES } from '../common/capacity.ts';
import { nth } from '../common/cast.ts';
import { TlaError } from '../common/errors.ts';
import { type Analysis, analysisOf } from '../compile/analysis/analysis.ts';
import { elementsOf } from '../compile/natives/support.ts';
import { createGen, evaluateConstant } from '../compile/program/evaluate.ts';
import type { Program } from '../compile/program/program.ts';
import { ATOM, type Layout, layoutOf, plainLayout, type Shape } from '../compile/runtime/layout.ts';
import type { Expr } from '../semantics/ir.ts';
import type { Model } from '../semantics/model.ts';
import { Heap, K_MODEL, type Permutation } from '../values/heap.ts';
import { RowGroup } from './row-group.ts';
import { RowSums } from './row-sums.ts';
import { Signatures } from './signatures.ts';

/** Nine model values have fewer permutations. All of them are kept in memory. */
const MAX_PERMUTATIONS = 1_000_000;

/**
 * The permutations that a model's SYMMETRY names, closed under composition, without the identity.
 * Empty: no symmetry.
 */
export function permutationsOf(model: Model): readonly Permutation[] {
  const { symmetry, heap } = model;
  if (symmetry === undefined) return [];

  const refuse = (why: string): never => {
    throw new TlaError('config', `The symmetry ${symmetry.name} ${why}`, symmetry.x.loc);
  };
  const set = evaluateConstant(createGen(model, plainLayout(model.module)), symmetry.x, undefined);
  if (set === undefined) return refuse('is not a set of permutations, or is too large to list');
  if (!heap.isSet(set)) return refuse('is not a set of permutations');

  const modelValue = (value: number): number =>
    heap.kind(value) === K_MODEL ? value : refuse('permutes values that are not model values');
  const permutation = (f: number): Permutation =>
    new Map(
      elementsOf(heap, heap.domain(f)).map((key, i) => [
        modelValue(key),
        modelValue(heap.fnValue(f, i)),
      ]),
    );

  const generators = elementsOf(heap, heap.norm(set)).map(permutation);
  return (
    closure(generators) ?? refuse(`has more than ${MAX_PERMUTATIONS} permutations. Make it smaller`)
  );
}

/**
 * All products of the generators except the identity, or undefined if there are too many. Only
 * generators that are no product of earlier ones are multiplied: `Permutations(S)` needs fewer than
 * S has elements.
 */
function closure(generators: readonly Permutation[]): readonly Permutation[] | undefined {
  const values = [...new Set(generators.flatMap((p) => [...p].flat()))];
  if (values.length > PERMUTED_VALUES.most) throw exceeded(PERMUTED_VALUES);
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
      for (const g of needed)
        group.add(String.fromCharCode(...values.map((_, i) => g.charCodeAt(p.charCodeAt(i)))));
      if (group.size > MAX_PERMUTATIONS) return undefined;
    }
  }

  return [...group]
    .slice(1)
    .map((p) => new Map(values.map((value, i) => [value, nth(values, p.charCodeAt(i))])));
}

/** A layout in which every flattened domain is closed under the permutations. */
export function symmetricLayout(
  model: Model,
  layout: Layout,
  permutations: readonly Permutation[],
): Layout {
  const { heap } = model;
  const fits = (s: Shape): boolean => {
    if (s.k === 'fn')
      return permutations.every((p) => heap.permute(s.dom, p) === s.dom) && fits(s.elem);
    return s.k !== 'rec' || s.elems.every(fits);
  };
  return layoutOf(layout.shapes.map((s) => (fits(s) ? s : ATOM)));
}

/** Distinguishes the fingerprint of a view from that of its least permutation. */
const NOT_LEAST = 0x3c6ef372;

/** Computes the fingerprint that identifies a program's next state under its VIEW and SYMMETRY. */
export class Canonical {
  a = 0;
  b = 0;
  private readonly program: Program;
  private readonly group: RowGroup;
  /**
   * The VIEW, if it has to be evaluated. One that only lists variables is fingerprinted from their
   * cells.
   */
  private readonly view: (() => number) | undefined;
  private readonly variables: readonly number[];
  /** The variables that identify a state. */
  private readonly shown: readonly number[];
  /** Their fingerprints under all permutations, or their signatures if the group is large. */
  private readonly orbit: RowSums | Signatures | undefined;
  /**
   * The fingerprints, under the identity and the group's generators, of the hidden variables that
   * can decide which permutation is the least.
   */
  private readonly hidden: RowSums | undefined;
  private readonly out: Int32Array = new Int32Array(2);
  private row: Int32Array = new Int32Array(256);

  /**
   * @param isExhaustive always evaluates the VIEW and tries all permutations, which gives the
   *   fingerprints in checkpoints of format 1
   */
  constructor(program: Program, permutations: readonly Permutation[], isExhaustive = false) {
    const { model } = program;
    const group = new RowGroup(program, permutations);
    const view = program.view && model.view;
    const listed =
      view === undefined || isExhaustive ? undefined : variablesListed(analysisOf(model), view.x);

    this.program = program;
    this.group = group;
    this.view = listed === undefined ? program.view : undefined;
    this.variables = model.module.variables.map(({ index }) => index);
    const shown = this.variables.filter((v) => listed?.includes(v) ?? true);
    this.shown = shown;
    if (this.view !== undefined) return;

    const isLarge =
      !isExhaustive && permutations.length > Heap.thresholdsOf(model.heap).summedPermutations;
    const fingerprints = (variables: readonly number[], under: readonly number[]): RowSums =>
      new RowSums(program, variables, 2 * under.length, group.fingerprints(under));
    this.orbit = isLarge ? new Signatures(program, group, shown) : fingerprints(shown, group.all);

    const hidden = this.variables.filter((v) => !shown.includes(v) && v < (shown.at(-1) ?? 0));
    if (hidden.length > 0 && permutations.length > 0)
      this.hidden = fingerprints(hidden, [0, ...group.generators()]);
  }

  /** Whether the VIEW is evaluated. Then it may print, or give the same state different views. */
  get evaluatesView(): boolean {
    return this.view !== undefined;
  }

  /** Sets `a` and `b` to the fingerprint of the next state. */
  compute(): void {
    const { orbit } = this;
    if (orbit === undefined) return this.evaluateView();

    const mayBeDisplaced = this.hidden !== undefined && !areEqual(this.hidden.ofNext());
    if (!mayBeDisplaced || !this.takeDisplacedView(this.nextRow())) this.takeOrbit(orbit);
  }

  /**
   * Like `compute`, but the same for all states whose views are permutations of each other. The
   * fingerprint of `compute` also depends on hidden variables, because TLC's does.
   */
  computeClass(): void {
    const { orbit, group } = this;
    if (orbit !== undefined) return this.takeOrbit(orbit);

    const view = this.view?.() ?? 0;
    const images = group.all.map((p) => group.image(view, p));
    this.takeLeast(
      Int32Array.from(images.flatMap((id) => [group.heap.hashOfA(id), group.heap.hashOfB(id)])),
    );
  }

  private takeOrbit(orbit: RowSums | Signatures): void {
    const { out } = this;
    if (orbit instanceof RowSums) this.takeLeast(orbit.ofNext());
    else {
      orbit.fingerprint(this.nextRow(), out);
      this.takeLeast(out);
    }
  }

  private nextRow(): Int32Array {
    const length = this.program.rowLength();
    if (length > this.row.length) this.row = new Int32Array(length * 2);
    this.program.store(this.row, 0);
    return this.row;
  }

  private takeLeast(fingerprints: Int32Array): void {
    let a = fingerprints[0] as number;
    let b = fingerprints[1] as number;
    for (let i = 2; i < fingerprints.length; i += 2) {
      const x = fingerprints[i] as number;
      if (x > a || (x === a && (fingerprints[i + 1] as number) >= b)) continue;
      a = x;
      b = fingerprints[i + 1] as number;
    }
    this.a = a;
    this.b = b;
  }

  /** As in TLC, the view is taken of the permutation with the least variable values. */
  private evaluateView(): void {
    const { group } = this;
    const view = group.image(
      this.view?.() ?? 0,
      group.all.length === 1 ? 0 : group.least(this.nextRow(), this.variables),
    );
    this.a = group.heap.hashOfA(view);
    this.b = group.heap.hashOfB(view);
  }

  /**
   * Hidden variables can make TLC choose a permutation whose view is not the least one. TLC counts
   * that view as a state of its own.
   * @returns whether this is the case, and the fingerprint was set
   */
  private takeDisplacedView(row: Int32Array): boolean {
    const { group, shown, out } = this;
    const chosen = group.least(row, this.variables);
    const least = group.least(row, shown);
    if (chosen === least) return false;

    group.fingerprint(row, shown, chosen, out);
    this.a = (out[0] as number) ^ NOT_LEAST;
    this.b = out[1] as number;
    group.fingerprint(row, shown, least, out);
    return out[0] !== (this.a ^ NOT_LEAST) || out[1] !== this.b;
  }
}

/** Whether all these fingerprints are the same. */
function areEqual(sums: Int32Array): boolean {
  for (let i = 2; i < sums.length; i++) if (sums[i] !== sums[i - 2]) return false;
  return true;
}

/**
 * The variables of an expression that consists only of variables, tuples and records. Otherwise
 * undefined.
 */
function variablesListed(analysis: Analysis, x: Expr): readonly number[] | undefined {
  if (x.k === 'ref') return x.sym.k === 'var' ? [x.sym.index] : undefined;
  if (x.k === 'call') {
    const body = x.args.length === 0 ? analysis.inlined(x.op) : undefined;
    return body && variablesListed(analysis, body);
  }
  if (x.k !== 'tuple' && x.k !== 'record') return undefined;

  const parts = x.k === 'tuple' ? x.items : x.fields.map(({ value }) => value);
  const lists = parts.map((part) => variablesListed(analysis, part));
  return lists.every((list) => list !== undefined) ? lists.flat() : undefined;
}
