/**
 * The graph of all behaviours: states by number, the steps between them, and which atoms of the temporal formulas are true of each.
 * A step that changes nothing is always possible, and is in no list.
 */

import { Analysis } from '../compile/analysis.ts';
import type { Formula, TemporalAtom } from '../compile/temporal.ts';
import type { Model } from '../semantics/model.ts';
import type { Automaton, Node } from './automaton.ts';

const MIN_CAPACITY = 1 << 12;

/** Whether the constraints may cut off a step to a state that satisfied them before. */
export function cutsStepsToKnown(model: Model): boolean {
  const { constraints, actionConstraints, possible = [] } = model;
  return actionConstraints.length + possible.length > 0 || constraints.some(({ x }) => new Analysis(model).dependsOnRun(x));
}

/** The state graph. Steps are stored in the order in which states are expanded, starting with state 0. */
export class BehaviourGraph {
  /** Where the steps of each state begin; those of state n end where those of n + 1 begin. */
  private first = new Int32Array(MIN_CAPACITY);
  private to = new Int32Array(MIN_CAPACITY);
  /** Bits of the atoms, `words` of 32 for each state and for each step. */
  private stateBits = new Int32Array(MIN_CAPACITY);
  private stepBits = new Int32Array(MIN_CAPACITY);
  private readonly words: number;
  private readonly atoms: readonly TemporalAtom[];
  private readonly ofStates: readonly number[];
  private readonly ofSteps: readonly number[];
  private readonly shown: readonly TemporalAtom[];
  /** The number of expanded states. */
  states = 0;
  steps = 0;

  constructor(atoms: readonly TemporalAtom[]) {
    this.atoms = atoms;
    this.words = Math.ceil(atoms.length / 32);
    const of = (kind: TemporalAtom['kind']): number[] => atoms.flatMap((a, n) => (a.kind === kind ? [n] : []));
    this.ofStates = of('state');
    this.ofSteps = of('step');
    this.shown = atoms.filter((a) => a.shows === true);
  }

  /** Starts recording the steps of the program's current state. */
  begin(): void {
    const n = this.states;
    this.states += 1;
    if (n + 2 > this.first.length) this.first = grown(this.first);
    while ((n + 1) * this.words > this.stateBits.length) this.stateBits = grown(this.stateBits);
    this.first[n] = this.steps;
    this.first[n + 1] = this.steps;
  }

  /**
   * Evaluates the atoms of the current state, after all of its steps were taken. TLC has the same order, and trace specifications rely on it: they ask
   * whether a state without successors has left the queue empty (`TLCGet("queue")`).
   */
  end(): void {
    const n = this.states - 1;
    for (const k of this.ofStates) if (this.atoms[k]?.holds() === true) set(this.stateBits, n * this.words, k);
    if (this.shown.length === 0) return;
    const others = new Set(this.to.subarray(this.first[n], this.steps));
    others.delete(n);
    for (const { holds } of this.shown) for (let i = 0; i < others.size; i++) holds();
  }

  /** Records a step to a known state, if that is possible before the program has completed the state. @returns whether it was */
  stepToKnown(_target: number, _action: number): boolean {
    return false;
  }

  /** Notes a step that the constraints cut off. The program's next state is complete. */
  cutOff(_action: number): void {}

  /** Records the step by an action instance to the program's next state, which has the number `target`. */
  step(target: number, _action: number = -1): void {
    const m = this.steps;
    if (m + 1 > this.to.length) this.to = grown(this.to);
    while ((m + 1) * this.words > this.stepBits.length) this.stepBits = grown(this.stepBits);
    this.to[m] = target;
    for (let w = 0; w < this.words; w++) this.stepBits[m * this.words + w] = 0;
    for (const k of this.ofSteps) if (this.atoms[k]?.holds() === true) set(this.stepBits, m * this.words, k);
    // Several actions may take the same step.
    for (let other = this.first[this.states - 1] ?? 0; other < m; other++) if (this.to[other] === target && this.isSame(other, m)) return;
    this.steps = m + 1;
    this.first[this.states] = this.steps;
  }

  private isSame(m: number, n: number): boolean {
    for (let w = 0; w < this.words; w++) if (this.stepBits[m * this.words + w] !== this.stepBits[n * this.words + w]) return false;
    return true;
  }

  /** The steps of a state have the numbers from `begins(state)` up to `ends(state)`, exclusive. The stuttering step has the number -1. */
  begins(state: number): number {
    return this.first[state] ?? 0;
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
    const a = this.atoms[atom];
    if (a?.kind === 'state') return get(this.stateBits, state * this.words, atom);
    return step < 0 ? a?.ofStutter === true : get(this.stepBits, step * this.words, atom);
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
        return this.satisfiesAny(f.parts, state, step);
      case 'always':
      case 'eventually':
        throw new Error('internal: a temporal operator in what is to hold of one step');
    }
  }

  // Loops, as these are asked of each step again and again.

  satisfiesAll(formulas: readonly Formula[], state: number, step: number): boolean {
    for (const f of formulas) if (!this.satisfies(f, state, step)) return false;
    return true;
  }

  satisfiesAny(formulas: readonly Formula[], state: number, step: number): boolean {
    for (const f of formulas) if (this.satisfies(f, state, step)) return true;
    return false;
  }

  /** Whether a formula without temporal operators depends only on the state, not on the step. */
  isOfState(f: Formula): boolean {
    if (f.k === 'atom') return this.atoms[f.atom]?.kind === 'state';
    return f.k === 'const' || ('parts' in f && f.parts.every((part) => this.isOfState(part)));
  }

  bytes(): number {
    return this.first.byteLength + this.to.byteLength + this.stateBits.byteLength + this.stepBits.byteLength;
  }
}

/** Tracks all runs of an automaton while the graph grows, so that a prefix that already satisfies the formula is found at once. */
export class GrowingRuns {
  private readonly graph: BehaviourGraph;
  private readonly automaton: Automaton;
  private readonly words: number;
  /** The nodes with which runs have come to each state. */
  private reached = new Int32Array(MIN_CAPACITY);

  constructor(graph: BehaviourGraph, automaton: Automaton) {
    this.graph = graph;
    this.automaton = automaton;
    this.words = Math.ceil(automaton.nodes.length / 32);
  }

  /** Advances the runs after a state was expanded. @returns whether a run has reached a node that accepts everything */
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

  /** Takes all steps from a state with a node. Where they lead to a state that was expanded before, there is more to do. */
  private follow(state: number, { must, next }: Node, todo: number[]): boolean {
    const { graph, automaton } = this;
    const end = graph.ends(state);
    for (let step = graph.begins(state) - 1; step < end; step++) {
      // The first round is for the step that changes nothing.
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

  /** @returns whether no run has come there before */
  private reach(state: number, n: number): boolean {
    while ((state + 1) * this.words > this.reached.length) this.reached = grown(this.reached);
    if (this.has(state, n)) return false;
    set(this.reached, state * this.words, n);
    return true;
  }
}

function set(bits: Int32Array, offset: number, n: number): void {
  const at = offset + (n >> 5);
  bits[at] = (bits[at] ?? 0) | (1 << (n & 31));
}

function get(bits: Int32Array, offset: number, n: number): boolean {
  return (((bits[offset + (n >> 5)] ?? 0) >> (n & 31)) & 1) === 1;
}

export function grown(a: Int32Array): Int32Array<ArrayBuffer> {
  const b = new Int32Array(a.length * 2);
  b.set(a);
  return b;
}
