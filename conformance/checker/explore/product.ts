/**
 * The product of the state graph with an automaton, as arrays, and the paths and cycles in it that
 * are shown as counterexamples.
 */

import { GRAPH_EDGES } from '../common/capacity.ts';
import { doubled } from '../values/storage.ts';
import type { Automaton } from './automaton.ts';
import { type BehaviourGraph, type EdgeSet, get } from './behaviour-graph.ts';
import { type Demands, type Digraph, fairComponents, meets, PART } from './fair-components.ts';
import type { InParts } from './parts.ts';

/** A behaviour that ends in a cycle, as numbers of states. */
export interface Lasso {
  /** From an initial state to the cycle's first state. */
  readonly prefix: readonly number[];
  /**
   * The rest of the cycle, without repeating its first state. If it is empty, that state stutters
   * forever.
   */
  readonly cycle: readonly number[];
}

/** An edge of the product, with its source. */
interface Taken {
  readonly from: number;
  readonly edge: number;
}

/** Nodes are pairs of a state and an automaton node, numbered by their distance from the start. */
export class Product {
  private readonly graph: BehaviourGraph;
  private readonly automaton: Automaton;
  /** The edges of the graph that each automaton node allows. */
  private readonly allowed: readonly EdgeSet[];
  /** Only edges over these edges of the graph are stored. */
  private readonly kept: EdgeSet;
  /** By state and automaton node: the number of the pair plus one, or 0 if it was not found. */
  private readonly numbers: Int32Array;
  private count = 0;
  private states: Int32Array;
  private places: Int32Array;
  /** The node from which each was found first. */
  private parents: Int32Array;
  private first: Int32Array;
  private edges = 0;
  private to: Int32Array;
  private over: Int32Array;

  /** @param kept the edges of the graph that a cycle may use */
  constructor(graph: BehaviourGraph, automaton: Automaton, kept: EdgeSet) {
    this.graph = graph;
    this.automaton = automaton;
    this.allowed = automaton.nodes.map(({ must }) => graph.where({ k: 'and', parts: must }));
    this.kept = kept;
    this.numbers = new Int32Array(graph.found * automaton.nodes.length);
    const nodes = (): Int32Array => new Int32Array(2 * graph.states + 2);
    this.states = nodes();
    this.places = nodes();
    this.parents = nodes();
    this.first = nodes();
    this.to = new Int32Array(Math.max(1, graph.edges));
    this.over = new Int32Array(this.to.length);
  }

  /**
   * Whether the automaton allows a kept edge in each of its accepting sets. If not, the product has
   * no accepting cycle.
   */
  mayAccept(): boolean {
    const { kept, allowed, automaton } = this;
    const isUsable = allowed.map((set) => set.some((word, i) => (word & (kept[i] ?? 0)) !== 0));
    return (
      isUsable.includes(true) &&
      automaton.accepting.every((set) => set.some((is, place) => is && isUsable[place]))
    );
  }

  /**
   * The shortest path from one of the first `initial` states to a node from which every run is
   * accepted.
   */
  pathToFree(initial: number): readonly number[] | undefined {
    const { nodes } = this.automaton;
    this.begin(initial);
    for (let n = 0; n < this.count; n++) {
      if (nodes[this.places[n] ?? 0]?.isFree === true) return this.pathTo(n);
      this.follow(n);
    }
    return undefined;
  }

  /** Finds all nodes that can be reached from the first `initial` states. */
  *explore(initial: number): InParts<Digraph> {
    this.begin(initial);
    for (let n = this.followPart(0); n < this.count; n = this.followPart(n)) yield;
    const { count, first, to, over, places } = this;
    const usable = new Int32Array((this.edges + 31) >> 5).fill(-1);
    return { count, first, to, usable, over, places, accepting: this.automaton.accepting };
  }

  /** The fair cycle that begins nearest to the start, with the way to it. */
  *nearestLasso(initial: number, demands: Demands): InParts<Lasso | undefined> {
    let start = Infinity;
    let best = new Int32Array(0);
    yield* fairComponents(yield* this.explore(initial), demands, (nodes, edges) => {
      const least = nodes.reduce((a, b) => Math.min(a, b));
      if (least < start) [start, best] = [least, edges.slice()];
      return false;
    });
    return start === Infinity ? undefined : this.lasso(start, best, demands);
  }

  private begin(initial: number): void {
    // An initial state that the graph has not seen yet leads nowhere.
    const count = Math.min(initial, this.graph.found);
    for (let state = 0; state < count; state++) this.beginIn(state);
  }

  private beginIn(state: number): void {
    const { nodes, initial } = this.automaton;
    for (let i = 0; i < initial.length; i++) {
      const place = initial[i] ?? 0;
      if (!this.isStuck(state, place)) this.add(state * nodes.length + place, state, place, -1);
    }
  }

  /** Whether an automaton node allows no edge from an expanded state. */
  private isStuck(state: number, place: number): boolean {
    const { first, states } = this.graph;
    const allowed = this.allowed[place];
    if (allowed === undefined || state >= states) return false;
    for (let edge = first[state] ?? 0; edge < (first[state + 1] ?? 0); edge++)
      if (get(allowed, 0, edge)) return false;
    return true;
  }

  private add(pair: number, state: number, place: number, parent: number): number {
    const n = this.count;
    if (n + 2 > this.states.length) {
      this.states = doubled(this.states);
      this.places = doubled(this.places);
      this.parents = doubled(this.parents);
      this.first = doubled(this.first);
    }
    this.states[n] = state;
    this.places[n] = place;
    this.parents[n] = parent;
    this.count = n + 1;
    this.numbers[pair] = n + 1;
    return n + 1;
  }

  /** @returns the first node that is left to follow */
  private followPart(from: number): number {
    let n = from;
    while (n < this.count && n < from + PART) this.follow(n++);
    return n;
  }

  /** Finds where a node leads. Nodes are followed in their order. */
  private follow(n: number): void {
    const { graph, numbers, kept } = this;
    const { nodes } = this.automaton;
    const state = this.states[n] ?? 0;
    const place = this.places[n] ?? 0;
    const next = nodes[place]?.next;
    const allowed = this.allowed[place];
    // The successors of an unexpanded state are unknown.
    if (next !== undefined && allowed !== undefined && state < graph.states) {
      const end = graph.first[state + 1] ?? 0;
      for (let edge = graph.first[state] ?? 0; edge < end; edge++) {
        if (!get(allowed, 0, edge)) continue;
        const target = graph.to[edge] ?? 0;
        const isKept = get(kept, 0, edge);
        for (let i = 0; i < next.length; i++) {
          const pair = target * nodes.length + (next[i] ?? 0);
          const number = numbers[pair] || this.add(pair, target, next[i] ?? 0, n);
          if (isKept) this.link(number - 1, edge);
        }
      }
    }
    this.first[n + 1] = this.edges;
  }

  private link(target: number, over: number): void {
    if (this.edges === this.to.length) {
      this.to = doubled(this.to, GRAPH_EDGES);
      this.over = doubled(this.over);
    }
    this.to[this.edges] = target;
    this.over[this.edges] = over;
    this.edges += 1;
  }

  /** A cycle through the edges of a fair component that meets all demands. */
  private lasso(start: number, edges: Int32Array, demands: Demands): Lasso {
    const { to, over, places, states } = this;
    const isInner = new Uint8Array(this.edges);
    for (const edge of edges) isInner[edge] = 1;
    let cycle: readonly Taken[] = [];
    let at = start;
    const goOn = (is: (t: Taken) => boolean): void => {
      cycle = cycle.concat(this.path(isInner, at, is));
      at = to[cycle.at(-1)?.edge ?? 0] ?? 0;
    };
    // Skip a demand that the cycle already meets.
    const goBy = (is: (t: Taken) => boolean): void => void (cycle.some(is) || goOn(is));
    for (const set of this.automaton.accepting) goBy(({ from }) => set[places[from] ?? 0] === true);
    for (const { then } of demands.each)
      if (meets(edges, over, then)) goBy(({ edge }) => get(then, 0, over[edge] ?? 0));
    if (cycle.length === 0 || at !== start) goOn(({ edge }) => to[edge] === start);
    const round = [start, ...cycle.map(({ edge }) => to[edge] ?? 0)].map(
      (node) => states[node] ?? 0,
    );
    // The last one is the cycle's first state again.
    return { prefix: this.pathTo(start), cycle: withoutRepetition(round).slice(1, -1) };
  }

  /** The shortest path within a component that ends with an edge for which `is` holds. */
  private path(isInner: Uint8Array, start: number, is: (t: Taken) => boolean): readonly Taken[] {
    const before = new Map<number, Taken>();
    const queue = [start];
    for (const from of queue) {
      for (let edge = this.first[from] ?? 0; edge < (this.first[from + 1] ?? 0); edge++) {
        if (isInner[edge] === 0) continue;
        const taken = { from, edge };
        if (is(taken)) {
          const way = [taken];
          for (let t = before.get(from); t !== undefined; t = before.get(t.from)) way.push(t);
          return way.reverse();
        }
        const target = this.to[edge] ?? 0;
        if (target === start || before.has(target)) continue;
        before.set(target, taken);
        queue.push(target);
      }
    }
    throw new Error('internal: a component is not connected');
  }

  /** The states on the way by which a node was found. */
  private pathTo(n: number): readonly number[] {
    const path: number[] = [];
    for (let at = n; at >= 0; at = this.parents[at] ?? -1) path.push(this.states[at] ?? 0);
    return withoutRepetition(path.reverse());
  }
}

/** Removes stuttering steps. */
function withoutRepetition(states: readonly number[]): readonly number[] {
  return states.filter((s, i) => i === 0 || s !== states[i - 1]);
}
