/**
 * The graph of all behaviours: states by number, the steps between them, and which atoms of the
 * temporal formulas are true of each. A step that changes nothing is always possible, so it is the
 * first edge of every state.
 */

import { GRAPH_EDGES } from '../common/capacity.ts';
import { nth } from '../common/cast.ts';
import { analysisOf } from '../compile/analysis/analysis.ts';
import type { Formula } from '../compile/program/temporal.ts';
import type { Atoms, Test } from '../compile/program/temporal-atoms.ts';
import type { Model } from '../semantics/model.ts';
import { doubled } from '../values/storage.ts';
import type { Automaton, Node } from './automaton.ts';

const MIN_CAPACITY = 1 << 12;

/** Whether the constraints may cut off a step to a state that satisfied them before. */
export function cutsStepsToKnown(model: Model): boolean {
  const { constraints, actionConstraints, possible = [] } = model;
  return (
    actionConstraints.length + possible.length > 0 ||
    constraints.some(({ x }) => analysisOf(model).dependsOnRun(x))
  );
}

/**
 * A set of edges of the graph, with one bit for each edge. Bits beyond the last edge have no
 * meaning.
 */
export type EdgeSet = Int32Array;

/**
 * Some states with their edges, in the format of `BehaviourGraph`. A state's number is the target
 * of its first edge.
 */
export interface GraphPiece {
  readonly first: Int32Array;
  readonly to: Int32Array;
  readonly bits: Int32Array;
}

/** A set of the numbers of tests that is emptied in constant time. */
class TestSet {
  readonly list: Int32Array;
  count = 0;
  /** For each test, the generation in which it was last added. */
  private readonly addedIn: Int32Array;
  private generation = 1;

  constructor(tests: number) {
    this.list = new Int32Array(tests);
    this.addedIn = new Int32Array(tests);
  }

  has(test: number): boolean {
    return this.addedIn[test] === this.generation;
  }

  add(test: number): void {
    if (this.has(test)) return;
    this.addedIn[test] = this.generation;
    this.list[this.count++] = test;
  }

  clear(): void {
    this.generation += 1;
    this.count = 0;
  }
}

/**
 * The state graph. Edges are stored in the order in which states are expanded, starting with state
 * 0.
 */
export class BehaviourGraph {
  /** Where the edges of each state begin; those of state n end where those of n + 1 begin. */
  first: Int32Array = new Int32Array(MIN_CAPACITY);
  /** The target of each edge. */
  to: Int32Array = new Int32Array(MIN_CAPACITY);
  /** The number of expanded states. */
  states = 0;
  /** One more than the largest state that an edge leads to. */
  found = 0;
  edges = 0;
  /**
   * For every 32 edges, one word for each test. A test of a state has the same bit on all edges
   * from that state.
   */
  private bits = new Int32Array(MIN_CAPACITY);
  private readonly tests: readonly Test[];
  private readonly testOf: readonly number[];
  private readonly isExact: boolean;
  /**
   * The tests that are evaluated for states and for steps, that hold for stuttering, and that
   * follow from the steps of each action instance.
   */
  private readonly ofStates: Test[] = [];
  private readonly ofSteps: Test[] = [];
  private readonly ofStutter: number[] = [];
  private readonly ofInstance: Test[][] = [];
  /** The action instances for which a test needs to know which variables changed. */
  private readonly asksChanges: Set<number> = new Set();
  private readonly shown: readonly Test[];
  /** The tests of states that hold for the current state. */
  private readonly held: TestSet;
  /** The tests of steps whose guards hold for the current state. */
  private readonly open: Test[];
  private openCount = 0;
  private isStateTested = false;
  /** The number of the state whose steps are being recorded, or -1 between states. */
  private current = -1;

  constructor({ tests, testOf, isExact }: Atoms) {
    this.tests = tests;
    this.testOf = testOf;
    this.isExact = isExact;
    for (const test of tests) {
      const { number, kind, instances, ofStutter, seesAll } = test;
      if (ofStutter) this.ofStutter.push(number);
      if (instances === undefined) (kind === 'state' ? this.ofStates : this.ofSteps).push(test);
      for (const i of instances ?? []) {
        while (this.ofInstance.length <= i) this.ofInstance.push([]);
        this.ofInstance[i]?.push(test);
        if (!seesAll) this.asksChanges.add(i);
      }
    }
    this.shown = tests.filter(({ shows }) => shows);
    this.held = new TestSet(tests.length);
    this.open = [...this.ofSteps];
  }

  /**
   * Starts recording the steps of the program's current state. Its number `n` is the next one,
   * unless the graph is `cut` into pieces.
   */
  begin(n: number): void {
    this.current = n;
    this.addState();
    this.add(n);
    this.held.clear();
    this.isStateTested = this.isExact && this.tryStateTests();
    const { ofSteps, open } = this;
    let count = 0;
    for (let i = 0; i < ofSteps.length; i++) {
      const test = ofSteps[i];
      if (test !== undefined && (!this.isStateTested || this.admits(test))) open[count++] = test;
    }
    this.openCount = count;
  }

  private addState(): void {
    this.states += 1;
    if (this.states >= this.first.length) this.first = doubled(this.first);
  }

  /**
   * Empties the graph.
   * @returns its states, if any, except for one whose expansion was abandoned
   */
  cut(): GraphPiece | undefined {
    const states = this.current < 0 ? this.states : this.states - 1;
    const words = ((this.edges + 31) >> 5) * this.tests.length;
    const piece = {
      first: this.first.slice(0, states + 1),
      to: this.to.slice(0, this.first[states]),
      bits: this.bits.slice(0, words),
    };
    this.bits.fill(0, 0, words);
    this.states = 0;
    this.edges = 0;
    this.current = -1;
    return states === 0 ? undefined : piece;
  }

  /**
   * Copies the state at position `i` of a piece. Its edges must already use this graph's numbers.
   */
  append(piece: GraphPiece, i: number): void {
    const begin = piece.first[i] ?? 0;
    const end = piece.first[i + 1] ?? 0;
    const shift = this.edges - begin;
    this.addState();
    for (let edge = begin; edge < end; edge++) this.add(piece.to[edge] ?? 0);
    const { bits } = this;
    const tests = this.tests.length;
    for (let from = begin; from < end; ) {
      const to = from + shift;
      // These edges lie within one word on both sides.
      const count = Math.min(end - from, 32 - (from & 31), 32 - (to & 31));
      const mask = ~(-2 << (count - 1));
      for (let k = 0; k < tests; k++) {
        const word = (to >> 5) * tests + k;
        bits[word] =
          (bits[word] ?? 0) |
          ((((piece.bits[(from >> 5) * tests + k] ?? 0) >> (from & 31)) & mask) << (to & 31));
      }
      from += count;
    }
  }

  /**
   * An error is left for `end` to raise again, because an error in one of the state's steps comes
   * first.
   */
  private tryStateTests(): boolean {
    try {
      this.testState();
      return true;
    } catch {
      return false;
    }
  }

  private testState(): void {
    const { ofStates } = this;
    for (let i = 0; i < ofStates.length; i++) {
      const test = ofStates[i];
      if (test?.holds(test.index)) this.held.add(test.number);
    }
  }

  private admits({ guard }: Test): boolean {
    return guard < 0 || this.held.has(guard);
  }

  /**
   * Finishes the current state, after all of its steps were taken. TLC evaluates the tests of a
   * state at this point, and trace specifications rely on it: they ask whether a state without
   * successors has left the queue empty (`TLCGet("queue")`).
   */
  end(): void {
    if (!this.isStateTested) this.testState();
    const { bits, held, edges } = this;
    const n = this.states - 1;
    const begin = this.first[n] ?? 0;
    for (let edge = begin; edge < edges; edge = (edge | 31) + 1) {
      const mask = (-1 >>> (32 - Math.min(32, edges - edge))) << (edge & 31);
      const at = (edge >> 5) * this.tests.length;
      for (let i = 0; i < held.count; i++) {
        const word = at + (held.list[i] ?? 0);
        bits[word] = (bits[word] ?? 0) | mask;
      }
    }
    this.current = -1;
    if (this.shown.length === 0) return;
    const others = new Set(this.to.subarray(begin, edges)).size - 1;
    for (const { holds, index } of this.shown) for (let i = 0; i < others; i++) holds(index);
  }

  /**
   * Records a step to a known state, if that is possible before the program has completed the
   * state.
   * @returns whether it was
   */
  stepToKnown(target: number, action: number): boolean {
    if (!this.isExact || (this.asksChanges.size > 0 && this.asksChanges.has(action))) return false;
    if (this.openCount > 0 && target !== this.current && this.edgeTo(target, this.edges) < 0)
      return false;
    this.step(target, action);
    return true;
  }

  /**
   * Notes a step that the constraints cut off, because its action is still enabled. The program's
   * next state is complete.
   */
  cutOff(action: number): void {
    for (const test of this.ofInstance[action] ?? [])
      if (test.kind === 'state' && this.admits(test) && test.holds(test.index))
        this.held.add(test.number);
  }

  /**
   * Records the step by an action instance to the program's next state, which has the number
   * `target`.
   */
  step(target: number, action = -1): void {
    if (!this.isExact) return this.inexactStep(target);
    const isStutter = target === this.current;
    // Several actions may take the same step.
    let edge = this.edgeTo(target, this.edges);
    if (edge < 0) {
      edge = this.add(target);
      if (!isStutter) this.testStep(edge);
    }
    const derived =
      isStutter || action >= this.ofInstance.length ? undefined : this.ofInstance[action];
    if (derived === undefined) return;
    for (let i = 0; i < derived.length; i++) {
      const test = derived[i];
      if (test === undefined || !this.admits(test) || !(test.seesAll || test.holds(test.index)))
        continue;
      if (test.kind === 'state') this.held.add(test.number);
      else this.mark(test.number, edge);
    }
  }

  /** Two steps to the same target may differ here, so each is tested. */
  private inexactStep(target: number): void {
    const edge = this.add(target);
    this.unmark(edge);
    this.testStep(edge);
    for (let other = this.edgeTo(target, edge); other >= 0; other = this.edgeTo(target, other)) {
      if (this.ofSteps.some(({ number: k }) => this.isMarked(k, other) !== this.isMarked(k, edge)))
        continue;
      this.unmark(edge);
      this.edges = edge;
      this.first[this.states] = edge;
      return;
    }
  }

  private testStep(edge: number): void {
    const { open, openCount } = this;
    for (let i = 0; i < openCount; i++) {
      const test = open[i];
      if (test?.holds(test.index)) this.mark(test.number, edge);
    }
  }

  /**
   * The last recorded step of the current state to a target that comes before the edge `before`,
   * or -1.
   */
  private edgeTo(target: number, before: number): number {
    const { to } = this;
    const stutter = this.first[this.states - 1] ?? 0;
    for (let edge = before - 1; edge > stutter; edge--) if (to[edge] === target) return edge;
    return -1;
  }

  /**
   * Adds an edge from the current state. If it leads to the same state, it gets the bits of
   * stuttering.
   */
  private add(target: number): number {
    const edge = this.edges;
    if (edge === this.to.length) this.to = doubled(this.to, GRAPH_EDGES);
    while (((edge >> 5) + 1) * this.tests.length > this.bits.length) this.bits = doubled(this.bits);
    this.to[edge] = target;
    if (target >= this.found) this.found = target + 1;
    this.edges = edge + 1;
    this.first[this.states] = edge + 1;
    if (target === this.current)
      for (let i = 0; i < this.ofStutter.length; i++) this.mark(this.ofStutter[i] ?? 0, edge);
    return edge;
  }

  private mark(test: number, edge: number): void {
    set(this.bits, (edge >> 5) * this.tests.length + test, edge & 31);
  }

  private unmark(edge: number): void {
    const at = (edge >> 5) * this.tests.length;
    for (const { number: k } of this.ofSteps)
      this.bits[at + k] = (this.bits[at + k] ?? 0) & ~(1 << (edge & 31));
  }

  private isMarked(test: number, edge: number): boolean {
    return get(this.bits, (edge >> 5) * this.tests.length + test, edge & 31);
  }

  /**
   * The steps that actions take from a state are the edges from `begins(state)` up to
   * `ends(state)`, exclusive. Step -1 means stuttering.
   */
  begins(state: number): number {
    return (this.first[state] ?? 0) + 1;
  }

  ends(state: number): number {
    return this.first[state + 1] ?? 0;
  }

  /** Where a step leads. */
  target(state: number, step: number): number {
    return step < 0 ? state : (this.to[step] ?? state);
  }

  /** Is the atom true of the step, or of the state that it is taken in? */
  private isTrue(atom: number, state: number, step: number): boolean {
    const test = this.testOf[atom] ?? 0;
    if (state >= this.states) return nth(this.tests, test).ofStutter;
    return this.isMarked(test, step < 0 ? (this.first[state] ?? 0) : step);
  }

  /**
   * The edges for which a formula without temporal operators holds. It is evaluated for 32 edges at
   * a time.
   */
  where(f: Formula): EdgeSet {
    const words = new Int32Array((this.edges + 31) >> 5);
    this.join(words, f, false);
    return words;
  }

  /** Intersects or unites a set with the edges of a formula. */
  private join(words: EdgeSet, f: Formula, intersects: boolean): void {
    if (f.k === 'atom')
      joinWords(
        words,
        this.bits,
        this.testOf[f.atom] ?? 0,
        this.tests.length,
        f.negated ? -1 : 0,
        intersects,
      );
    else if (f.k === 'const') {
      if (f.value !== intersects) words.fill(f.value ? -1 : 0);
    } else if (!('parts' in f))
      throw new Error('internal: a temporal operator in what is to hold of one step');
    else {
      const isAnd = f.k === 'and';
      const inner =
        isAnd === intersects ? words : new Int32Array(words.length).fill(isAnd ? -1 : 0);
      for (const part of f.parts) this.join(inner, part, isAnd);
      if (inner !== words) joinWords(words, inner, 0, 1, 0, intersects);
    }
  }

  /** Whether a formula without temporal operators holds for a step. */
  satisfies(f: Formula, state: number, step: number): boolean {
    switch (f.k) {
      case 'const':
        return f.value;
      case 'atom':
        return this.isTrue(f.atom, state, step) !== f.negated;
      case 'and':
        return this.satisfiesAll(f.parts, state, step);
      case 'or':
        return f.parts.some((part) => this.satisfies(part, state, step));
      case 'always':
      case 'eventually':
        throw new Error('internal: a temporal operator in what is to hold of one step');
    }
  }

  satisfiesAll(formulas: readonly Formula[], state: number, step: number): boolean {
    for (const f of formulas) if (!this.satisfies(f, state, step)) return false;
    return true;
  }
}

/**
 * Intersects or unites `words` with every `stride`th word of `other`, whose bits in `flip` are
 * inverted.
 */
export function joinWords(
  words: EdgeSet,
  other: Int32Array,
  offset: number,
  stride: number,
  flip: number,
  intersects: boolean,
): void {
  for (let i = 0, at = offset; i < words.length; i++, at += stride) {
    const mine = words[i] ?? 0;
    const theirs = (other[at] ?? 0) ^ flip;
    words[i] = intersects ? mine & theirs : mine | theirs;
  }
}

/**
 * Tracks all runs of an automaton while the graph grows, so that a prefix that already satisfies
 * the formula is found at once.
 */
export class GrowingRuns {
  private readonly graph: BehaviourGraph;
  private readonly automaton: Automaton;
  private readonly words: number;
  /** The automaton nodes with which each state has been reached. */
  private reached = new Int32Array(MIN_CAPACITY);

  constructor(graph: BehaviourGraph, automaton: Automaton) {
    this.graph = graph;
    this.automaton = automaton;
    this.words = Math.ceil(automaton.nodes.length / 32);
  }

  /**
   * Advances the runs after a state was expanded.
   * @returns whether a run has reached a node that accepts everything
   */
  goOn(isInitial: boolean): boolean {
    const { nodes, initial } = this.automaton;
    const last = this.graph.states - 1;
    if (isInitial) for (const n of initial) this.reach(last, n);
    const todo: number[] = [];
    for (let n = 0; n < nodes.length; n++) if (this.has(last, n)) todo.push(last, n);
    for (let n = todo.pop(); n !== undefined; n = todo.pop()) {
      const node = nodes[n];
      const state = todo.pop();
      if (node === undefined || state === undefined) break;
      if (this.follow(state, node, todo)) return true;
    }
    return false;
  }

  /** Follows all steps from a state and a node. Targets that were already expanded go on `todo`. */
  private follow(state: number, { must, next }: Node, todo: number[]): boolean {
    const { graph, automaton } = this;
    const end = graph.ends(state);
    for (let step = graph.begins(state) - 1; step < end; step++) {
      // The first iteration is the stuttering step.
      const over = step < graph.begins(state) ? -1 : step;
      if (!graph.satisfiesAll(must, state, over)) continue;
      const target = graph.target(state, over);
      for (const n of next) {
        if (automaton.nodes[n]?.isFree === true) return true;
        if (this.reach(target, n) && target < graph.states) todo.push(target, n);
      }
    }
    return false;
  }

  private has(state: number, n: number): boolean {
    return get(this.reached, state * this.words, n);
  }

  /** @returns whether the pair is new */
  private reach(state: number, n: number): boolean {
    while ((state + 1) * this.words > this.reached.length) this.reached = doubled(this.reached);
    if (this.has(state, n)) return false;
    set(this.reached, state * this.words, n);
    return true;
  }
}

export function set(bits: Int32Array, offset: number, n: number): void {
  const at = offset + (n >> 5);
  bits[at] = (bits[at] ?? 0) | (1 << (n & 31));
}

export function get(bits: Int32Array, offset: number, n: number): boolean {
  return (((bits[offset + (n >> 5)] ?? 0) >> (n & 31)) & 1) === 1;
}
