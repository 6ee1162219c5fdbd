/**
 * The product of the graph of all behaviours with an automaton, and its fair cycles. It is made once, as arrays: the search for a cycle goes over each step
 * several times.
 */

import type { Formula } from '../compile/temporal.ts';
import type { Automaton } from './automaton.ts';
import { type BehaviourGraph, grown } from './behaviour-graph.ts';
import type { InParts } from './parts.ts';

/** A behaviour that ends in a cycle, as numbers of states. */
export interface Lasso {
  /** From an initial state to the cycle's first state. */
  readonly prefix: readonly number[];
  /** The rest of the cycle, without repeating its first state. If it is empty, that state stutters forever. */
  readonly cycle: readonly number[];
}

/** If `often` is true of infinitely many steps, `then` must be. */
export interface Condition {
  readonly often: Formula;
  readonly then: Formula;
}

/** The requirements for a counterexample: a run of the automaton that meets every condition. */
export interface Question {
  readonly automaton: Automaton;
  readonly conditions: readonly Condition[];
}

export const TRUE: Formula = { k: 'const', value: true };

/** A step of the product: from a node to a node, over a step of the graph. */
interface Taken {
  readonly from: number;
  readonly step: number;
  readonly to: number;
}

/** A strongly connected component of the product without the steps over which one of `banned` holds. */
interface Component {
  readonly id: number;
  /** In the order in which they were found. */
  readonly nodes: Int32Array;
  readonly banned: readonly Formula[];
}

const CAPACITY = 1 << 12;
/** So many nodes are looked at without a pause. */
const PART = 1 << 14;

/** The product of the state graph and an automaton. Its nodes are numbered by their distance from the start. */
export class Product {
  private readonly graph: BehaviourGraph;
  private readonly question: Question;
  private readonly size: number;
  /** By state and node of the automaton: the number of the pair, and one; 0: it was not found. */
  private numbers = new Int32Array(CAPACITY);
  private count = 0;
  private states = new Int32Array(CAPACITY);
  private automatonNodes = new Int32Array(CAPACITY);
  /** The node from which each was found first. */
  private parents = new Int32Array(CAPACITY);
  /** Where the edges of each node begin; those of node n end where those of n + 1 begin. */
  private first = new Int32Array(CAPACITY);
  private edges = 0;
  private targets = new Int32Array(CAPACITY);
  /** The step of the graph that each edge goes over. */
  private over = new Int32Array(CAPACITY);
  /** The component that each node was last found in. */
  private component = new Int32Array(0);
  private components = 0;
  /** For `componentsOf`, by node: when it was entered (0: not yet, -1: it is not looked at), and the earliest one that it leads back to. */
  private index = new Int32Array(0);
  private low = new Int32Array(0);
  private onStack = new Uint8Array(0);

  constructor(graph: BehaviourGraph, question: Question) {
    this.graph = graph;
    this.question = question;
    this.size = question.automaton.nodes.length;
  }

  /** The shortest path to a node from which every run is accepted. */
  pathToFree(initial: number): readonly number[] | undefined {
    const { nodes } = this.question.automaton;
    this.begin(initial);
    for (let n = 0; n < this.count; n++) {
      if (nodes[this.automatonNodes[n] ?? 0]?.isFree === true) return this.pathTo(n);
      this.follow(n);
    }
    return undefined;
  }

  /** The fair cycle that begins nearest to the start. */
  *search(initial: number): InParts<Lasso | undefined> {
    this.begin(initial);
    for (let n = 0; n < this.count; n++) {
      this.follow(n);
      if (n % PART === PART - 1) yield;
    }
    this.component = new Int32Array(this.count);
    this.index = new Int32Array(this.count).fill(-1);
    this.low = new Int32Array(this.count);
    this.onStack = new Uint8Array(this.count);
    const best = yield* this.fairest(Int32Array.from({ length: this.count }, (_, n) => n));
    return best === undefined ? undefined : this.lasso(best);
  }

  private *fairest(all: Int32Array): InParts<Component | undefined> {
    let best: Component | undefined;
    const todo: { readonly nodes: Int32Array; readonly banned: readonly Formula[] }[] = [{ nodes: all, banned: [] }];
    for (let next = todo.pop(); next !== undefined; next = todo.pop()) {
      for (const component of yield* this.componentsOf(next.nodes, next.banned)) {
        if (best !== undefined && firstOf(component) >= firstOf(best)) continue;
        const missing = this.missing(component);
        if (missing.length === 0) best = component;
        // Without the steps that oblige to what never happens, there may be a smaller cycle.
        else if (missing.every(({ often }) => often.k !== 'const'))
          todo.push({ nodes: component.nodes, banned: [...component.banned, ...missing.map(({ often }) => often)] });
      }
    }
    return best;
  }

  private begin(initial: number): void {
    for (let state = 0; state < initial; state++) for (const node of this.question.automaton.initial) this.number(state, node, -1);
  }

  private number(state: number, node: number, parent: number): number {
    const pair = state * this.size + node;
    while (pair >= this.numbers.length) this.numbers = grown(this.numbers);
    const known = this.numbers[pair] ?? 0;
    if (known > 0) return known - 1;
    const n = this.count;
    if (n + 2 > this.states.length) {
      this.states = grown(this.states);
      this.automatonNodes = grown(this.automatonNodes);
      this.parents = grown(this.parents);
      this.first = grown(this.first);
    }
    this.states[n] = state;
    this.automatonNodes[n] = node;
    this.parents[n] = parent;
    this.count = n + 1;
    this.numbers[pair] = n + 1;
    return n;
  }

  /** Finds where a node leads. They are followed in their order. */
  private follow(n: number): void {
    const { graph, question } = this;
    const state = this.states[n] ?? 0;
    const node = question.automaton.nodes[this.automatonNodes[n] ?? 0];
    // Nothing is known of what follows a state that was not expanded yet.
    if (node !== undefined && state < graph.states) {
      const [begin, end] = [graph.begins(state), graph.ends(state)];
      for (let step = begin - 1; step < end; step++) {
        // The first round is for the step that changes nothing.
        const over = step < begin ? -1 : step;
        if (!graph.satisfiesAll(node.must, state, over)) continue;
        const target = graph.target(state, over);
        for (const next of node.next) this.edge(this.number(target, next, n), over);
      }
    }
    this.first[n + 1] = this.edges;
  }

  private edge(target: number, over: number): void {
    if (this.edges === this.targets.length) {
      this.targets = grown(this.targets);
      this.over = grown(this.over);
    }
    this.targets[this.edges] = target;
    this.over[this.edges] = over;
    this.edges += 1;
  }

  /** Does one of these hold over an edge of a node? */
  private isBanned(banned: readonly Formula[], n: number, edge: number): boolean {
    return banned.length > 0 && this.graph.satisfiesAny(banned, this.states[n] ?? 0, this.over[edge] ?? -1);
  }

  /** The strongly connected components of a set of nodes that have a step within them (R. Tarjan, 1972). */
  private *componentsOf(nodes: Int32Array, banned: readonly Formula[]): InParts<readonly Component[]> {
    const { index, low, onStack, first, targets } = this;
    for (const n of nodes) index[n] = 0;
    const found: Component[] = [];
    const stack: number[] = [];
    // The nodes that are being followed, and the edge that each has come to.
    const path: number[] = [];
    const at: number[] = [];
    let entered = 0;
    let due = PART;
    const enter = (n: number): void => {
      entered += 1;
      index[n] = entered;
      low[n] = entered;
      onStack[n] = 1;
      stack.push(n);
      path.push(n);
      at.push(first[n] ?? 0);
    };
    for (const root of nodes) {
      if (index[root] !== 0) continue;
      enter(root);
      while (path.length > 0) {
        const n = path[path.length - 1] ?? 0;
        const edge = at[at.length - 1] ?? 0;
        if (edge < (first[n + 1] ?? 0)) {
          at[at.length - 1] = edge + 1;
          const target = targets[edge] ?? 0;
          const seen = index[target] ?? 0;
          if (seen < 0 || (seen > 0 && onStack[target] === 0) || this.isBanned(banned, n, edge)) continue;
          if (seen === 0) enter(target);
          else if (seen < (low[n] ?? 0)) low[n] = seen;
          continue;
        }
        path.pop();
        at.pop();
        const parent = path[path.length - 1];
        if (parent !== undefined && (low[n] ?? 0) < (low[parent] ?? 0)) low[parent] = low[n] ?? 0;
        if (low[n] === index[n]) {
          const members = stack.splice(stack.lastIndexOf(n));
          for (const member of members) onStack[member] = 0;
          if (members.length > 1 || this.leadsToItself(n, banned)) found.push(this.componentWith(members, banned));
        }
        if (entered < due) continue;
        due = entered + PART;
        yield;
      }
    }
    for (const n of nodes) index[n] = -1;
    return found;
  }

  private leadsToItself(n: number, banned: readonly Formula[]): boolean {
    for (let edge = this.first[n] ?? 0; edge < (this.first[n + 1] ?? 0); edge++)
      if (this.targets[edge] === n && !this.isBanned(banned, n, edge)) return true;
    return false;
  }

  private componentWith(members: readonly number[], banned: readonly Formula[]): Component {
    this.components += 1;
    const id = this.components;
    for (const n of members) this.component[n] = id;
    return { id, nodes: new Int32Array(members).sort(), banned };
  }

  /** Looks at the steps from a node that stay in its component, until one is what is looked for. */
  private some({ id, banned }: Component, from: number, is: (step: number, to: number) => boolean): boolean {
    for (let edge = this.first[from] ?? 0; edge < (this.first[from + 1] ?? 0); edge++) {
      const to = this.targets[edge] ?? 0;
      if (this.component[to] === id && !this.isBanned(banned, from, edge) && is(this.over[edge] ?? -1, to)) return true;
    }
    return false;
  }

  /** The conditions that no cycle through all of the component fulfils. */
  private missing(component: Component): readonly Condition[] {
    const { automaton, conditions } = this.question;
    for (const accepting of automaton.accepting)
      if (!component.nodes.some((n) => accepting[this.automatonNodes[n] ?? 0] === true)) return [{ often: TRUE, then: TRUE }];
    const { graph } = this;
    const obliged = new Set<Condition>();
    const open = new Set(conditions);
    for (const from of component.nodes) {
      if (open.size === 0) break;
      const state = this.states[from] ?? 0;
      this.some(component, from, (step) => {
        for (const one of open)
          if (graph.satisfies(one.then, state, step)) open.delete(one);
          else if (!obliged.has(one) && graph.satisfies(one.often, state, step)) obliged.add(one);
        return open.size === 0;
      });
    }
    return conditions.filter((one) => open.has(one) && obliged.has(one));
  }

  /** A cycle through a component that fulfils all conditions, with the way to it. */
  private lasso(component: Component): Lasso {
    const { automaton, conditions } = this.question;
    const start = firstOf(component);
    const cycle: Taken[] = [];
    const goBy: (is: (t: Taken) => boolean) => void = (is) => {
      // What happened on the way already need not happen again.
      if (!cycle.some(is)) cycle.push(...this.path(component, cycle.at(-1)?.to ?? start, is));
    };
    for (const accepting of automaton.accepting) goBy(({ from }) => accepting[this.automatonNodes[from] ?? 0] === true);
    for (const { then } of conditions) {
      const is = (from: number, step: number): boolean => this.graph.satisfies(then, this.states[from] ?? 0, step);
      if (component.nodes.some((from) => this.some(component, from, (step) => is(from, step)))) goBy(({ from, step }) => is(from, step));
    }
    if (cycle.length === 0 || cycle.at(-1)?.to !== start)
      cycle.push(...this.path(component, cycle.at(-1)?.to ?? start, ({ to }) => to === start));
    const states = cycle.map(({ to }) => this.states[to] ?? 0);
    // The last one is the cycle's first state again.
    return { prefix: this.pathTo(start), cycle: withoutRepetition([this.states[start] ?? 0, ...states]).slice(1, -1) };
  }

  /** The shortest way within a component that ends with a step that is looked for. */
  private path(component: Component, start: number, is: (t: Taken) => boolean): readonly Taken[] {
    const before = new Map<number, Taken>();
    const queue = [start];
    for (const from of queue) {
      let end: Taken | undefined;
      this.some(component, from, (step, to) => {
        const taken = { from, step, to };
        if (is(taken)) end = taken;
        else if (to !== start && !before.has(to)) {
          before.set(to, taken);
          queue.push(to);
        }
        return end !== undefined;
      });
      if (end === undefined) continue;
      const out: Taken[] = [end];
      for (let t = before.get(from); t !== undefined; t = before.get(t.from)) out.unshift(t);
      return out;
    }
    throw new Error('internal: a component is not connected');
  }

  /** The states on the way by which a node was found. */
  private pathTo(n: number): readonly number[] {
    const path: number[] = [];
    for (let at = n; at >= 0; at = this.parents[at] ?? -1) path.unshift(this.states[at] ?? 0);
    return withoutRepetition(path);
  }
}

/** The node of a component that was found first. */
function firstOf({ nodes }: Component): number {
  return nodes[0] ?? -1;
}

/** A path without the steps that change nothing. */
function withoutRepetition(states: readonly number[]): readonly number[] {
  return states.filter((s, i) => i === 0 || s !== states[i - 1]);
}
