/** The state graph of the original specification, and the first place where a mutant's graph differs from it. */
import type { Model, Trace } from '../checker/index.ts';
import {
  type ActionInstance,
  Analysis,
  type Budget,
  compileProgram,
  Expander,
  Frontier,
  type Known,
  type Layout,
  type Permutation,
  type Program,
  Search,
  traceOf,
  Visited,
  withoutProperties,
} from '../checker/internal.ts';
import type { Watch } from './watch.ts';

/**
 * How a mutant differs from the original. `from` is -1 for an initial state.
 * - `new`: the mutant steps from a state of the original to a state that the original lacks.
 * - `extra`, `missing`: only the mutant, or only the original, has a step between two states of the original.
 * - `failure`: a step of the mutant fails or violates a property, or the mutant deadlocks.
 */
export type Difference =
  | { readonly k: 'new' | 'failure'; readonly from: number }
  | { readonly k: 'extra' | 'missing'; readonly from: number; readonly to: number };

/** The rows of the states may take 1 GB in each thread. */
const MAX_WORDS = 2 ** 28;
/** The values of variables are taken from at most this many states, which are spread over the whole graph. */
const SAMPLED_STATES = 50_000;
const MAX_VALUES = 12;
/** The number of a state that the original lacks. */
const NEW = -1;

/** Collects the targets of some actions' steps. It stores no state, so the expander offers it every step. */
class Targets implements Known {
  readonly found: Set<number> = new Set();
  /** The number of steps, including those that the constraints cut off. */
  steps = 0;
  hasFailed = false;
  readonly expander: Expander;
  private readonly program: Program;
  private readonly states: Visited;

  constructor(program: Program, instances: readonly number[], states: Visited, permutations: readonly Permutation[]) {
    this.program = program;
    this.states = states;
    const next = (): void => {
      for (const i of instances) program.step(i);
    };
    // With a witness, the expander does not skip steps to states that it has seen recently.
    const witness = permutations.length > 0 || program.view !== undefined ? { step: (): void => {} } : undefined;
    this.expander = new Expander({ ...program, next }, { checkDeadlock: false, permutations, witness }, this, { push: () => {} });
  }

  /** Collects the initial states, or with a row the successors of that state. */
  collect(state?: Parameters<Expander['expand']>): void {
    const { expander } = this;
    const before = expander.generated;
    this.found.clear();
    this.program.setSink(expander);
    this.hasFailed = (state === undefined ? expander.init() : expander.expand(...state)) !== undefined;
    this.steps = expander.generated - before;
  }

  add(a: number, b: number): number {
    this.found.add(this.states.find(a, b));
    return -1;
  }

  find(): number {
    return -1;
  }
}

export class StateGraph {
  /** False if the graph is too large to keep, or if the steps depend on the run, so that this search found other states than the check. */
  readonly isComplete: boolean;
  readonly layout: Layout;
  private readonly model: Model;
  private readonly permutations: readonly Permutation[];
  private readonly program: Program;
  private readonly states: Visited = new Visited();
  private readonly rows: Frontier = new Frontier();
  private readonly offsets: number[] = [];
  /** The number of the first state after each level. */
  private readonly levelEnds: number[] = [];
  private readonly expander: Expander;
  private latest: { readonly mutant: Model; readonly program: Program } | undefined;
  private values: readonly Set<number>[] | undefined;

  /** @param distinct the number of states that the check found @throws LayoutMismatch */
  constructor(model: Model, layout: Layout, permutations: readonly Permutation[], distinct: number) {
    this.model = model;
    this.layout = layout;
    this.permutations = permutations;
    this.program = compileProgram(withoutProperties(model), layout);
    const push = (program: Program): void => {
      this.offsets.push(this.rows.top);
      this.rows.push(program);
    };
    this.expander = new Expander(this.program, { checkDeadlock: false, permutations, enough: distinct }, this.states, { push });
    this.isComplete = this.explore() && this.size === distinct;
  }

  get size(): number {
    return this.rows.count;
  }

  private explore(): boolean {
    const { expander, levelEnds } = this;
    this.model.run.restore();
    this.program.setSink(expander);
    if (expander.init() !== undefined) return false;
    for (let n = 0; n < this.size; n++) {
      if (n === (levelEnds.at(-1) ?? 0)) levelEnds.push(this.size);
      if (this.rows.top > MAX_WORDS || expander.expand(...this.state(n, levelEnds.length)) !== undefined) return false;
    }
    return true;
  }

  private state(n: number, level: number): Parameters<Expander['expand']> {
    const { states } = this;
    return [this.rows.rows, this.offsets[n] ?? 0, n, states.fingerprintA(n), states.fingerprintB(n), level];
  }

  /** Returns some of the values that a variable has in the graph, in the order in which they are reached. */
  valuesOf(variable: number): readonly number[] {
    const { program, size } = this;
    if (this.values === undefined) {
      this.values = this.model.module.variables.map(() => new Set());
      const roots = this.levelEnds[0] ?? size;
      const stride = Math.ceil(size / SAMPLED_STATES);
      const initial = this.values.map(() => new Set<number>());
      for (let n = 0; n < size; n += stride) {
        program.load(this.rows.rows, this.offsets[n] ?? 0, 0, 0);
        for (const [v, value] of program.readS().entries()) {
          const later = this.values[v];
          if (n < roots) initial[v]?.add(value);
          else if (later !== undefined && later.size < MAX_VALUES && initial[v]?.has(value) !== true) later.add(value);
        }
      }
    }
    return [...(this.values[variable] ?? [])];
  }

  /**
   * Compares a mutant with the original in the states from `from` up to `to`, exclusive. Start at -1, which compares the initial states.
   * Steps that change nothing do not count. Only the changed actions are evaluated, until they differ. @throws LayoutMismatch
   */
  firstDifference(mutant: Model, from: number, to: number, watch: Watch): Difference | undefined {
    const { program, states, permutations, levelEnds } = this;
    const mutated = this.compile(mutant, watch);
    const targets = (of: Program, instances: readonly number[]): Targets => new Targets(of, instances, states, permutations);
    const { replaced, kept, added } = changedInstances(program, mutated);
    const [old, now, others] = [targets(program, replaced), targets(mutated, added), targets(program, kept)];
    this.model.run.restore();
    if (from < 0 && mutant.init?.x !== this.model.init?.x) {
      old.collect();
      now.collect();
      return differenceOf(-1, old, now, others);
    }
    let level = 1;
    for (let n = Math.max(0, from); n < Math.min(to, this.size); n++) {
      while (n >= (levelEnds[level - 1] ?? Infinity)) level += 1;
      watch.spend();
      const state = this.state(n, level);
      old.collect(state);
      now.collect(state);
      if (!now.hasFailed && old.steps > 0 === now.steps > 0 && isEqual(old.found, now.found)) continue;
      others.collect(state);
      const difference = differenceOf(n, old, now, others);
      if (difference !== undefined) return difference;
      if (mutant.checkDeadlock && now.steps + others.steps === 0) return { k: 'failure', from: n };
    }
    return undefined;
  }

  /** Returns the shortest path to a state that only the mutant reaches, if there is one among its first states. @throws LayoutMismatch */
  pathToNewState(mutant: Model, watch: Watch): Trace | undefined {
    const program = unjudged(this.compile(mutant, watch));
    const limits = { maxStates: this.size, maxDepth: Infinity, checkDeadlock: false, onProgress: undefined };
    const search = new Search(program, { ...limits, permutations: this.permutations });
    const { visited } = search;
    this.model.run.restore();
    const parts = search.parts();
    for (let n = 0, isOver = false; !isOver; watch.check()) {
      isOver = parts.next().done === true;
      for (; n < visited.count; n++)
        if (this.states.find(visited.fingerprintA(n), visited.fingerprintB(n)) === NEW)
          return { variables: mutant.module.variables.map(({ name }) => name), states: search.behaviour(visited.path(n)) };
    }
    return undefined;
  }

  /** Returns the path that ends with a step or an initial state that only one side has. */
  pathThrough(mutant: Model, { k, from, to }: Extract<Difference, { readonly to: number }>, watch: Watch): Trace | undefined {
    const { states, permutations } = this;
    const program = k === 'missing' ? this.program : unjudged(this.compile(mutant, watch));
    const reached = {
      fingerprintA: (n: number): number => states.fingerprintA(n),
      fingerprintB: (n: number): number => states.fingerprintB(n),
      path: (): number[] => [...states.path(from), to],
    };
    return traceOf(program, reached, new Targets(program, [], states, permutations).expander.canonical, { verdict: 'ok', at: to });
  }

  /** Invariants matter here only in states that the constraints cut off, because the original satisfies them in all others. */
  private compile(mutant: Model, budget: Budget): Program {
    const isCut = mutant.constraints.length + mutant.actionConstraints.length > 0;
    if (this.latest?.mutant !== mutant) {
      const invariants = isCut ? mutant.invariants : [];
      this.latest = { mutant, program: compileProgram({ ...mutant, liveness: [], invariants }, this.layout, { budget }) };
    }
    return this.latest.program;
  }
}

function unjudged(program: Program): Program {
  return { ...program, invariants: [], impliedInits: [], impliedActions: [] };
}

function isEqual(a: ReadonlySet<number>, b: ReadonlySet<number>): boolean {
  if (a.size !== b.size) return false;
  for (const n of a) if (!b.has(n)) return false;
  return true;
}

/** Compares the steps from one state. `others` are the steps of the actions that the mutant did not change. */
function differenceOf(from: number, old: Targets, now: Targets, others: Targets): Difference | undefined {
  if (now.found.has(NEW)) return { k: 'new', from };
  if (now.hasFailed) return { k: 'failure', from };
  const onlyIn = (one: Targets, other: Targets): number | undefined =>
    [...one.found].find((to) => to !== from && !other.found.has(to) && !others.found.has(to));
  const [extra, missing] = [onlyIn(now, old), onlyIn(old, now)];
  if (extra !== undefined) return { k: 'extra', from, to: extra };
  return missing === undefined ? undefined : { k: 'missing', from, to: missing };
}

/** The action instances of the original that a mutant replaces and keeps, and the mutant's instances that take their place. */
function changedInstances(original: Program, mutant: Program): Readonly<Record<'replaced' | 'kept' | 'added', readonly number[]>> {
  const { next, actionConstraints } = original.model;
  // Actions that draw random values or set registers affect each other. A constraint on steps may name the mutated action.
  const isEntangled =
    (next !== undefined && new Analysis(original.model).dependsOnRun(next.x)) ||
    actionConstraints.some(({ x }, i) => x !== mutant.model.actionConstraints[i]?.x);
  const numbers = new Map<unknown, number>();
  const keyOf = ({ x, bindings }: ActionInstance): string => {
    numbers.set(x, numbers.get(x) ?? numbers.size);
    return `${numbers.get(x)} ${bindings.map(({ value }) => value).join()}`;
  };
  const [before, after] = [original.instances.map(keyOf), mutant.instances.map(keyOf)];
  const where = (keys: readonly string[], others: readonly string[], isShared: boolean): readonly number[] => {
    const shared = new Set(isEntangled ? [] : others);
    return [...keys.keys()].filter((i) => shared.has(keys[i] ?? '') === isShared);
  };
  return { replaced: where(before, after, false), kept: where(before, after, true), added: where(after, before, false) };
}
