/**
 * The fair components of a graph: the largest strongly connected sets of edges in which a cycle can
 * meet all conditions. Components come from Tarjan's algorithm (1972). One that misses a condition
 * loses the edges that oblige it, and is searched again (Emerson and Lei, 1987).
 */

import { exceeded, GRAPH_NODES } from '../common/capacity.ts';
import { nth } from '../common/cast.ts';
import { type EdgeSet, get } from './behaviour-graph.ts';
import type { InParts } from './parts.ts';

/** A cycle with an edge in `often` needs an edge in `then`. Without `often`, every cycle does. */
export interface Demand {
  readonly often: EdgeSet | undefined;
  readonly then: EdgeSet;
}

/** All that a cycle must meet. */
export interface Demands {
  readonly each: readonly Demand[];
  /** The edges that meet every demand as a cycle of their own. */
  readonly alone: EdgeSet;
}

/** A part of the state graph, or of its product with an automaton. */
export interface Digraph {
  readonly count: number;
  /** Where the edges of each node begin; those of node n end where those of n + 1 begin. */
  readonly first: Int32Array;
  /** The target of each edge. Edges to nodes from `count` on are ignored. */
  readonly to: Int32Array;
  /** One bit for each edge that a cycle may use. The search clears a bit to remove the edge. */
  readonly usable: Int32Array;
  /** In a product, the edge of the state graph that each edge goes over. */
  readonly over: Int32Array | undefined;
  /** The automaton node of each node, and the sets of automaton nodes that a cycle must visit. */
  readonly places: Int32Array;
  readonly accepting: readonly (readonly boolean[])[];
}

/** Receives a fair component, in arrays that are reused afterwards. @returns whether to stop */
export type OnFair = (nodes: Int32Array, edges: Int32Array) => boolean;

/** The index of a node whose component is known. It is larger than all others. */
const DONE = 0x3fffffff;
/** The number of nodes that are visited between pauses. */
export const PART: number = 1 << 14;

/** @returns whether `onFair` stopped the search */
export function* fairComponents(
  graph: Digraph,
  demands: Demands,
  onFair: OnFair,
): InParts<boolean> {
  const finder = new Finder(graph, demands, onFair);
  while (finder.advance()) yield;
  return finder.isStopped;
}

class Finder {
  isStopped = false;
  private readonly graph: Digraph;
  private readonly demands: Demands;
  private readonly onFair: OnFair;
  /** By node: its position on the stack plus one, or 0 before it is entered, or `DONE`. */
  private readonly index: Int32Array;
  /** The entered nodes whose component is not known yet. */
  private readonly stack: Int32Array;
  private top = 0;
  /**
   * Three words for each node on the depth-first path: the node, its next edge, and the lowest
   * index that it reaches.
   */
  private readonly path: Int32Array;
  private depth = 0;
  /** The edges within the component at hand. */
  private readonly inner: Int32Array;
  /**
   * The nodes that are being searched, or undefined for all nodes. `next` counts the ones that were
   * tried as roots.
   */
  private roots: Int32Array | undefined = undefined;
  private next = 0;
  /** Components that have lost edges. */
  private readonly again: Int32Array[] = [];

  constructor(graph: Digraph, demands: Demands, onFair: OnFair) {
    const { count, first } = graph;
    if (count > GRAPH_NODES.most) throw exceeded(GRAPH_NODES);
    this.graph = graph;
    this.demands = demands;
    this.onFair = onFair;
    this.index = new Int32Array(count);
    this.stack = new Int32Array(count);
    this.path = new Int32Array(3 * count);
    this.inner = new Int32Array(nth(first, count));
  }

  /** Does a part of the work. @returns whether there is more */
  advance(): boolean {
    for (let i = 0; i < PART && !this.isStopped; i++) {
      if (this.depth > 0) this.visit();
      else if (!this.start()) return false;
    }
    return !this.isStopped;
  }

  /** Enters the next root. @returns whether there is one */
  private start(): boolean {
    const { index, roots } = this;
    const count = roots === undefined ? this.graph.count : roots.length;
    while (this.next < count) {
      // Most edges lead to later nodes. Starting with the last node keeps the paths short, and
      // reads memory in order.
      const node = roots === undefined ? count - 1 - this.next : (roots[this.next] ?? 0);
      this.next += 1;
      if (index[node] !== 0) continue;
      this.enter(node);
      return true;
    }
    this.roots = this.again.pop();
    this.next = 0;
    for (const node of this.roots ?? []) index[node] = 0;
    return this.roots !== undefined;
  }

  private enter(node: number): void {
    const { path, depth } = this;
    this.stack[this.top++] = node;
    this.index[node] = this.top;
    path[depth] = node;
    path[depth + 1] = this.graph.first[node] ?? 0;
    path[depth + 2] = this.top;
    this.depth = depth + 3;
  }

  /**
   * Follows the edges of the last node of the path, until one leads to a new node or none is left.
   */
  private visit(): void {
    const { path, index } = this;
    const { first, to, usable, count } = this.graph;
    const at = this.depth - 3;
    const node = path[at] ?? 0;
    const end = first[node + 1] ?? 0;
    let low = path[at + 2] ?? 0;
    for (let edge = path[at + 1] ?? 0; edge < end; edge++) {
      const target = to[edge] ?? 0;
      const seen = target < count ? (index[target] ?? 0) : DONE;
      if (seen >= low || !get(usable, 0, edge)) continue;
      if (seen === 0) {
        path[at + 1] = edge + 1;
        path[at + 2] = low;
        return this.enter(target);
      }
      low = seen;
    }
    this.depth = at;
    if (low === index[node]) this.close(low - 1);
    else if (low < (path[at - 1] ?? 0)) path[at - 1] = low;
  }

  /** Takes the component that begins at a position of the stack. */
  private close(base: number): void {
    const { stack, inner, top } = this;
    const { over } = this.graph;
    const count = this.innerEdges(base);
    this.finish(base);
    this.top = base;
    // Most components are one state that stutters.
    if (count > 1 || (count === 1 && isOver(inner[0] ?? 0, over, this.demands.alone)))
      this.judge(stack.subarray(base, top), inner.subarray(0, count));
  }

  // Each long loop has its own function, because V8 optimizes a running loop and would deoptimize
  // at the code after it.

  /** Lists the edges within the component in `inner`. @returns their number */
  private innerEdges(base: number): number {
    const { stack, index, inner, top } = this;
    const { first, to, usable, count: nodes } = this.graph;
    let count = 0;
    for (let i = base; i < top; i++) {
      const node = stack[i] ?? 0;
      const end = first[node + 1] ?? 0;
      for (let edge = first[node] ?? 0; edge < end; edge++) {
        const target = to[edge] ?? 0;
        if (target < nodes && index[target] !== DONE && get(usable, 0, edge)) inner[count++] = edge;
      }
    }
    return count;
  }

  private finish(base: number): void {
    const { stack, index, top } = this;
    for (let i = base; i < top; i++) index[stack[i] ?? 0] = DONE;
  }

  private judge(nodes: Int32Array, edges: Int32Array): void {
    const { over, places, accepting } = this.graph;
    for (const set of accepting) if (!visits(nodes, places, set)) return;
    const obliging: EdgeSet[] = [];
    for (const { often, then } of this.demands.each) {
      if (meets(edges, over, then)) continue;
      if (often === undefined) return;
      if (meets(edges, over, often)) obliging.push(often);
    }
    for (const often of obliging) remove(edges, this.graph, often);
    if (obliging.length > 0) this.again.push(nodes.slice());
    else this.isStopped = this.onFair(nodes, edges);
  }
}

function isOver(edge: number, over: Digraph['over'], set: EdgeSet): boolean {
  return get(set, 0, over === undefined ? edge : (over[edge] ?? 0));
}

/** Whether one of the edges goes over an edge of the set. */
export function meets(edges: Int32Array, over: Digraph['over'], set: EdgeSet): boolean {
  for (let i = 0; i < edges.length; i++) if (isOver(edges[i] ?? 0, over, set)) return true;
  return false;
}

function visits(nodes: Int32Array, places: Int32Array, set: readonly boolean[]): boolean {
  for (let i = 0; i < nodes.length; i++) if (set[places[nodes[i] ?? 0] ?? 0] === true) return true;
  return false;
}

/** Removes the edges that go over an edge of the set. */
function remove(edges: Int32Array, { usable, over }: Digraph, set: EdgeSet): void {
  for (let i = 0; i < edges.length; i++) {
    const edge = edges[i] ?? 0;
    if (isOver(edge, over, set)) usable[edge >> 5] = (usable[edge >> 5] ?? 0) & ~(1 << (edge & 31));
  }
}
