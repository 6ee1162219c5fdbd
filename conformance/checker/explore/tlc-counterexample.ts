/**
 * Finds the same counterexample as TLC. A violated temporal property has many counterexamples, and TLC shows the first one that it finds, which depends on
 * its search order and its fingerprints. So this searches the graph again in that order, after `liveness.ts` has found the violation.
 */
import { hasEffects } from '../compile/analysis/analysis.ts';
import { stateHash } from '../compile/natives/java-values.ts';
import { compileProgram, type Program } from '../compile/program/program.ts';
import type { Formula } from '../compile/program/temporal.ts';
import { withoutProperties } from '../semantics/model.ts';
import { type Branch, branchesIn, type ErrorModel } from './automaton.ts';
import type { BehaviourGraph } from './behaviour-graph.ts';
import { Search, type SearchOptions, type TlcStates } from './bfs.ts';
import { isTrueOf, type Lasso } from './liveness.ts';
import { NO_TABLEAU, type Tableau, tableauOf } from './tableau.ts';

/** Beyond these sizes the search would take seconds, so it is skipped. */
const MAX_STATES = 300_000;
const MAX_NODES = 4_000_000;
const MAX_EDGES = 30_000_000;

/** The number of edges that the search may still follow. */
interface Budget {
  edges: number;
}

/** Finds the lasso that TLC would show or, with `isPath`, its finite path. @returns undefined if there is none, or if the search takes too long */
export function counterexampleOfTlc(
  program: Program,
  search: { readonly roots: number; readonly distinct: number },
  options: SearchOptions,
  isPath: boolean,
): Lasso | undefined {
  const { graph, showAsTlc } = options;
  const { temporal, model } = program;
  if (showAsTlc === undefined || graph === undefined || temporal === undefined || search.distinct > MAX_STATES || hasEffects(model))
    return undefined;
  const violated: Formula = { k: 'or', parts: temporal.negated.map(({ formula }) => formula) };
  const branches = branchesIn({ k: 'and', parts: [...temporal.fairness, violated] });
  if (branches === undefined) return undefined;
  const seen = new SeenStates(graph, search.roots, orbitsOf(program, search.distinct, options, showAsTlc));
  const lasso = isPath ? pathIn(seen, branches) : lassoIn(seen, branches);
  // Under symmetry TLC checks only one state of each orbit, so its result may not be a real counterexample.
  const isTrue = (f: Formula): boolean => lasso !== undefined && isTrueOf(graph, lasso, f);
  return temporal.fairness.every(isTrue) && temporal.negated.some(({ formula }) => isTrue(formula)) ? lasso : undefined;
}

/** Finds a finite path that violates a property however it continues. TLC notices such a path when it returns to a state that it has expanded. */
function pathIn(seen: SeenStates, branches: readonly Branch[]): Lasso | undefined {
  const budget: Budget = { edges: MAX_EDGES };
  for (const { temporal, models } of branches) {
    const asksNothing = models.some(({ always, often }) => always.length + often.length === 0);
    const tableau = asksNothing && temporal.length > 0 ? tableauOf(temporal) : undefined;
    if (tableau === undefined || tableau.nodes.length * seen.graph.states > MAX_NODES) continue;
    const product = new TableauProduct(seen, tableau, budget, true);
    const prefix = product.violation === undefined ? undefined : product.pathTo(product.violation);
    if (prefix !== undefined) return seen.lasso({ prefix, cycle: [] });
  }
  return undefined;
}

function lassoIn(seen: SeenStates, branches: readonly Branch[]): Lasso | undefined {
  const budget: Budget = { edges: MAX_EDGES };
  for (const { temporal, models } of branches) {
    const tableau = temporal.length === 0 ? NO_TABLEAU : tableauOf(temporal);
    if (tableau === undefined || tableau.nodes.length * seen.graph.states > MAX_NODES) return undefined;
    const product = new TableauProduct(seen, tableau, budget);
    for (const model of models) {
      const found = budget.edges < 0 ? undefined : new ComponentSearch(product, model, budget).run();
      if (found !== undefined || budget.edges < 0) return found && seen.lasso(found);
    }
  }
  return undefined;
}

/** An orbit is a set of states that are symmetric to each other. This stores each state's orbit, and the lower half of each orbit's fingerprint. */
interface Orbits {
  readonly of: Int32Array;
  readonly hashes: Int32Array;
}

/** Generates all states again, because a search does not keep their values. */
function orbitsOf(program: Program, size: number, options: SearchOptions, { variables, symmetry = [] }: TlcStates): Orbits {
  const { model, layout } = program;
  const { heap, run } = model;
  const orbits: Orbits = { of: new Int32Array(size), hashes: new Int32Array(size) };
  const known = new Map<string, number>();
  let n = 0;
  const onState = (values: readonly number[]): void => {
    let least = variables.map((v) => values[v] ?? 0);
    for (const image of symmetry.map((p) => variables.map((v) => heap.permute(values[v] ?? 0, p)))) {
      const differs = image.findIndex((value, i) => heap.cmp(value, least[i] ?? 0) !== 0);
      if (differs >= 0 && heap.cmp(image[differs] ?? 0, least[differs] ?? 0) < 0) least = image;
    }
    const key = symmetry.length === 0 ? '' : least.join();
    const orbit = symmetry.length === 0 ? n : (known.get(key) ?? known.size);
    if (symmetry.length > 0) known.set(key, orbit);
    orbits.of[n] = orbit;
    orbits.hashes[orbit] = stateHash(heap, least, run.polynomial);
    n += 1;
  };
  const { maxDepth, permutations } = options;
  const quiet = { maxStates: size, maxDepth, permutations, checkDeadlock: false, onProgress: undefined, onState };
  run.anew(() => new Search(compileProgram(withoutProperties(model), layout), quiet).run());
  return orbits;
}

/** The initial size of the hash table in which TLC collects a state's successors. The table is at most half full. */
const SMALLEST = 16;

/** The part of the graph that TLC explores. It expands only the first state that it finds in each orbit. */
class SeenStates {
  readonly graph: BehaviourGraph;
  readonly initial: readonly number[];
  /** The states in the order of their expansion. */
  readonly expanded: readonly number[];
  readonly steps: readonly (readonly number[])[];
  private readonly orbits: Orbits;
  private capacity = SMALLEST;

  constructor(graph: BehaviourGraph, roots: number, orbits: Orbits) {
    this.graph = graph;
    this.orbits = orbits;
    const first = new Map<number, number>();
    const come = (state: number): void => void (first.has(this.orbit(state)) || first.set(this.orbit(state), state));
    for (let state = 0; state < roots; state++) come(state);
    this.initial = [...first.values()];
    for (const state of first.values())
      for (let step = graph.begins(state); step < graph.ends(state); step++) come(graph.target(state, step));
    this.expanded = [...first.values()].filter((state) => state < graph.states);
    this.steps = this.expanded.map((state) => this.inTable(state));
  }

  orbit(state: number): number {
    return this.orbits.of[state] ?? state;
  }

  /** The stuttering step (-1), followed by a state's steps in the order of the actions. */
  asGenerated(state: number): readonly number[] {
    const steps = [-1];
    for (let step = this.graph.begins(state); step < this.graph.ends(state); step++) steps.push(step);
    return steps;
  }

  /** One step to each successor, in the order of TLC's hash table. The table's size depends on the states that were expanded earlier. */
  private inTable(state: number): readonly number[] {
    const { graph, orbits } = this;
    let table: (number | undefined)[] = new Array(this.capacity).fill(undefined);
    let count = 0;
    const put = (step: number): void => {
      const target = graph.target(state, step);
      let at = ((orbits.hashes[this.orbit(target)] ?? 0) & 0x7fffffff) % table.length;
      for (let there = table[at]; there !== undefined; there = table[at]) {
        if (graph.target(state, there) === target) return;
        at = (at + 1) % table.length;
      }
      table[at] = step;
      count += 1;
    };
    const [stays = -1, ...steps] = this.asGenerated(state);
    steps.push(stays);
    for (const step of steps) {
      if (count >= table.length >> 1) {
        const before = table;
        table = new Array(2 * before.length + 1).fill(undefined);
        count = 0;
        for (const one of before) if (one !== undefined) put(one);
      }
      put(step);
    }
    if (table.length > this.capacity) this.capacity += SMALLEST;
    return table.filter((step) => step !== undefined);
  }

  /** Turns a lasso of orbits into a lasso of states. @returns undefined if the cycle does not return to its first state */
  lasso({ prefix, cycle }: Lasso): Lasso | undefined {
    const { graph } = this;
    const states: number[] = [];
    for (const orbit of [...prefix, ...cycle, ...(cycle.length === 0 ? [] : prefix.slice(-1))]) {
      const last = states.at(-1);
      const next =
        last === undefined ? this.initial : this.asGenerated(last).flatMap((step) => (step < 0 ? [] : [graph.target(last, step)]));
      const found = next.find((state) => this.orbit(state) === orbit);
      if (found === undefined) return undefined;
      states.push(found);
    }
    const loop = prefix.length - 1;
    if (cycle.length > 0 && states.pop() !== states[loop]) return undefined;
    return { prefix: states.slice(0, loop + 1), cycle: states.slice(loop + 1) };
  }
}

/** A node that is being expanded. `at` counts the pairs of a step and a tableau successor that are done. */
interface Expanded {
  readonly node: number;
  readonly state: number;
  readonly steps: readonly number[];
  at: number;
}

/** The product of the graph with a tableau. Its nodes, and the edges of each, are in the order in which TLC adds them. */
class TableauProduct {
  readonly graph: BehaviourGraph;
  readonly tableau: Tableau;
  readonly initial: readonly number[];
  readonly orbitOf: number[] = [];
  /** The state from which each node was expanded. */
  readonly stateOf: number[] = [];
  /** The target and the step of each edge, by source node. */
  readonly targets: number[][] = [];
  readonly steps: number[][] = [];
  private readonly seen: SeenStates;
  private readonly placeOf: number[] = [];
  /** The nodes of each orbit. */
  private readonly nodesOf: number[][] = [];
  private readonly numbers: Int32Array;
  private readonly isExpanded: Uint8Array;
  private readonly budget: Budget;
  /** With `endsEarly`, the first node after which the tableau has no more conditions. */
  violation: number | undefined;

  /** @param endsEarly stop at the first finite path that violates the property */
  constructor(seen: SeenStates, tableau: Tableau, budget: Budget, endsEarly = false) {
    this.graph = seen.graph;
    this.seen = seen;
    this.budget = budget;
    this.tableau = tableau;
    this.numbers = new Int32Array(seen.graph.states * tableau.nodes.length).fill(-1);
    this.isExpanded = new Uint8Array(seen.graph.states);
    const first: number[] = [];
    for (const state of seen.initial)
      for (let place = 0; place < tableau.initial; place++) if (this.fits(state, place)) first.push(this.add(seen.orbit(state), place));
    this.initial = first;
    for (const [i, state] of seen.expanded.entries()) {
      if (budget.edges < 0) return;
      const orbit = seen.orbit(state);
      this.isExpanded[orbit] = 1;
      for (const node of [...(this.nodesOf[orbit] ?? [])]) this.expand({ node, state, steps: seen.steps[i] ?? [], at: 0 }, endsEarly);
      if (this.violation !== undefined) return;
    }
  }

  keeps(node: number): readonly boolean[] {
    return this.tableau.nodes[this.placeOf[node] ?? 0]?.keeps ?? [];
  }

  private fits(state: number, place: number): boolean {
    // A state that the search did not expand cannot be on a path.
    if (state >= this.graph.states) return false;
    return this.tableau.nodes[place]?.holds.every((f) => this.graph.satisfies(f, state, -1)) === true;
  }

  private add(orbit: number, place: number): number {
    const node = this.orbitOf.push(orbit) - 1;
    this.placeOf.push(place);
    this.targets.push([]);
    this.steps.push([]);
    this.numbers[orbit * this.tableau.nodes.length + place] = node;
    const others = this.nodesOf[orbit] ?? [];
    others.push(node);
    this.nodesOf[orbit] = others;
    return node;
  }

  /** Adds the edges of a node. A new node whose orbit has already been expanded is expanded immediately. */
  private expand(first: Expanded, endsEarly: boolean): void {
    const { seen, tableau, graph } = this;
    const open = [first];
    for (let top = open.at(-1); top !== undefined; top = open.at(-1)) {
      this.stateOf[top.node] = top.state;
      const places = tableau.nodes[this.placeOf[top.node] ?? 0]?.next ?? [];
      const step = top.steps[Math.floor(top.at / places.length)];
      const place = places[top.at % places.length];
      top.at += 1;
      this.budget.edges -= 1;
      if (step === undefined || place === undefined) {
        open.pop();
        continue;
      }
      const state = graph.target(top.state, step);
      if (endsEarly && top !== first && step < 0 && this.violation === undefined && tableau.nodes[place]?.isFree === true) {
        this.violation = top.node;
        open.pop();
        continue;
      }
      if (!this.fits(state, place)) continue;
      const orbit = seen.orbit(state);
      const known = this.numbers[orbit * tableau.nodes.length + place] ?? -1;
      if (known >= 0 && this.isDouble(top.node, known)) continue;
      const node = known >= 0 ? known : this.add(orbit, place);
      this.targets[top.node]?.push(node);
      this.steps[top.node]?.push(state === top.state ? -1 : step);
      if (known < 0 && this.isExpanded[orbit] === 1) open.push({ node, state, steps: seen.asGenerated(state), at: 0 });
    }
  }

  /** The orbits on the shortest path to a node. */
  pathTo(root: number): readonly number[] | undefined {
    const { initial, orbitOf, targets } = this;
    const before = new Map<number, number>(initial.map((node) => [node, -1]));
    const path = (nodes: readonly number[]): readonly number[] =>
      nodes.map((node) => orbitOf[node] ?? 0).filter((state, i, all) => state !== all[i - 1]);
    if (before.has(root)) return path([root]);
    for (const node of before.keys()) {
      for (const to of targets[node] ?? []) {
        if (!before.has(to)) before.set(to, node);
        if (to === root) return path(pathTo(root, before));
      }
    }
    return undefined;
  }

  /** Whether TLC drops an edge as a duplicate. Without a tableau, it checks this only if the target has been expanded. */
  private isDouble(node: number, target: number): boolean {
    const isLooked = this.tableau !== NO_TABLEAU || (node !== target && this.isExpanded[this.orbitOf[target] ?? 0] === 1);
    return isLooked && this.targets[node]?.includes(target) === true;
  }
}

const UNSEEN = 0;
const DONE = 0x7fffffff;

/** A node on the path of the depth-first search. */
interface Visit {
  readonly node: number;
  /** The successors that are still to be visited. */
  readonly pending: number[];
  /** The lowest depth-first number that the node is known to reach. */
  low: number;
}

/** Finds a strongly connected component that satisfies an error model. It uses Tarjan's algorithm, and visits successors from last to first to match TLC. */
class ComponentSearch {
  private readonly product: TableauProduct;
  private readonly model: ErrorModel;
  private readonly budget: Budget;
  /** The depth-first number of each node, or `UNSEEN`, or `DONE` once the node is in a component. */
  private readonly numbers: Int32Array;
  /** The visited nodes that are not in a component yet. */
  private readonly open: number[] = [];
  /** The conditions that must hold infinitely often, split into conditions on states and on steps. */
  private readonly ofStates: readonly Formula[];
  private readonly ofSteps: readonly Formula[];

  constructor(product: TableauProduct, model: ErrorModel, budget: Budget) {
    this.product = product;
    this.model = model;
    this.budget = budget;
    this.numbers = new Int32Array(product.stateOf.length);
    this.ofStates = model.often.filter((f) => product.graph.isOfState(f));
    this.ofSteps = model.often.filter((f) => !product.graph.isOfState(f));
  }

  run(): Lasso | undefined {
    const starts = [...this.product.initial];
    for (const start of starts) {
      const found = this.from(start, starts);
      if (found !== undefined || this.budget.edges < 0) return found;
    }
    return undefined;
  }

  /** Searches depth-first from a node. @param starts receives the nodes behind edges that the cycle may not use */
  private from(start: number, starts: number[]): Lasso | undefined {
    const { numbers } = this;
    let count = 0;
    const enter = (node: number): Visit => {
      count += 1;
      numbers[node] = count;
      this.open.push(node);
      const pending: number[] = [];
      for (const [edge, target] of (this.product.targets[node] ?? []).entries()) {
        if (this.isAllowed(node, edge)) pending.push(target);
        else if (numbers[target] === UNSEEN) starts.push(target);
      }
      return { node, pending, low: count };
    };
    const path = numbers[start] === UNSEEN ? [enter(start)] : [];
    for (let visit = path.at(-1); visit !== undefined; visit = path.at(-1)) {
      const target = visit.pending.pop();
      if (target === undefined) {
        path.pop();
        const found = visit.low === numbers[visit.node] ? this.component(visit.node) : undefined;
        if (found !== undefined) return found;
        const parent = path.at(-1);
        if (parent !== undefined) parent.low = Math.min(parent.low, visit.low);
      } else if (numbers[target] === UNSEEN) path.push(enter(target));
      else visit.low = Math.min(visit.low, numbers[target] ?? DONE);
    }
    return undefined;
  }

  /** Whether an edge satisfies the conditions that must hold on the whole cycle. */
  private isAllowed(node: number, edge: number): boolean {
    this.budget.edges -= 1;
    return this.model.always.every((f) => this.satisfies(f, node, edge));
  }

  private satisfies(f: Formula, node: number, edge: number): boolean {
    const { graph, stateOf, steps } = this.product;
    return graph.satisfies(f, stateOf[node] ?? 0, steps[node]?.[edge] ?? -1);
  }

  /** Closes the component with this root. @returns a counterexample if the component satisfies the error model */
  private component(root: number): Lasso | undefined {
    const nodes = this.open.splice(this.open.lastIndexOf(root)).reverse();
    for (const node of nodes) this.numbers[node] = DONE;
    const { targets } = this.product;
    const loop = targets[root]?.indexOf(root) ?? -1;
    if (nodes.length === 1 && (loop < 0 || !this.isAllowed(root, loop))) return undefined;
    const members = new Set(nodes);
    const isOften = (f: Formula): boolean =>
      nodes.some((node) =>
        targets[node]?.some((to, edge) => members.has(to) && this.isAllowed(node, edge) && this.satisfies(f, node, edge)),
      );
    const isMet =
      this.ofStates.every((f) => nodes.some((node) => this.satisfies(f, node, -1))) &&
      this.ofSteps.every(isOften) &&
      this.product.keeps(root).every((_, promise) => nodes.some((node) => this.product.keeps(node)[promise] === true));
    return isMet ? this.lasso(root, members) : undefined;
  }

  private lasso(root: number, members: ReadonlySet<number>): Lasso | undefined {
    const way = this.fulfilling(root, members);
    const back = way && this.back(root, way.end, members);
    const prefix = this.product.pathTo(root);
    if (way === undefined || back === undefined || prefix === undefined) return undefined;
    const { orbitOf } = this.product;
    const orbits = [...way.nodes.map((node) => orbitOf[node] ?? 0), ...back].filter((orbit, i, all) => orbit !== all[i - 1]);
    return { prefix, cycle: orbits.slice(orbits[0] === orbitOf[root] ? 1 : 0) };
  }

  /** Walks through a component until each condition has held once. @returns the nodes of the walk without the last one, which is `end` */
  private fulfilling(root: number, members: ReadonlySet<number>): { readonly nodes: readonly number[]; readonly end: number } | undefined {
    const { product } = this;
    const ofNodes = new Set<(node: number) => boolean>([
      ...this.ofStates.map((f) => (node: number) => this.satisfies(f, node, -1)),
      ...product.keeps(root).map((_, promise) => (node: number) => product.keeps(node)[promise] === true),
    ]);
    const ofEdges = new Set(this.ofSteps);
    const walk = [root];
    // The nodes that were visited since a condition last held.
    let seen = new Set(walk);
    const isFresh = (node: number): boolean => members.has(node) && !seen.has(node);
    for (let node = walk.at(-1); node !== undefined; node = walk.at(-1)) {
      const from = node;
      const nodeHelps = removeWhere(ofNodes, (holds) => holds(from));
      if (ofNodes.size + ofEdges.size === 0) return { nodes: walk.slice(0, -1), end: node };
      const edges = (product.targets[node] ?? []).flatMap((to, edge) =>
        members.has(to) && this.isAllowed(from, edge) ? [{ to, edge }] : [],
      );
      const helpful = edges.find(({ edge }) => removeWhere(ofEdges, (f) => this.satisfies(f, from, edge)));
      if (nodeHelps || helpful !== undefined) {
        walk.push((helpful ?? edges.at(-1))?.to ?? -1);
        seen = new Set();
        continue;
      }
      let next = edges.findLast(({ to }) => isFresh(to))?.to;
      while (next === undefined && walk.pop() !== undefined) next = product.targets[walk.at(-1) ?? -1]?.find(isFresh);
      if (next === undefined) break;
      walk.push(next);
      seen.add(next);
    }
    return undefined;
  }

  /** The orbits on the shortest path back to `root`. Nodes of the same orbit count as one node. */
  private back(root: number, end: number, members: ReadonlySet<number>): readonly number[] | undefined {
    if (root === end) return [];
    const { orbitOf, targets } = this.product;
    const nodesOf = new Map<number, number[]>();
    for (const node of members) {
      const state = orbitOf[node] ?? 0;
      nodesOf.set(state, [...(nodesOf.get(state) ?? []), node]);
    }
    const first = orbitOf[end] ?? 0;
    const before = new Map<number, number>([[first, -1]]);
    for (const state of before.keys()) {
      for (const node of nodesOf.get(state) ?? []) {
        for (const [edge, to] of (targets[node] ?? []).entries()) {
          if (to === node || !this.isAllowed(node, edge)) continue;
          if (to === root) return pathTo(state, before);
          const next = orbitOf[to] ?? 0;
          if (nodesOf.has(next) && !before.has(next)) before.set(next, state);
        }
      }
    }
    return undefined;
  }
}

/** @returns whether any element was removed */
function removeWhere<T>(set: Set<T>, test: (element: T) => boolean): boolean {
  const { size } = set;
  for (const element of set) if (test(element)) set.delete(element);
  return set.size < size;
}

function pathTo(last: number, before: ReadonlyMap<number, number>): readonly number[] {
  const path: number[] = [];
  for (let at = last; at >= 0; at = before.get(at) ?? -1) path.unshift(at);
  return path;
}
