/**
 * The state graph of the original specification, and the first place where a mutant's graph differs
 * from it.
 */
import {
  type ActionInstance,
  Analysis,
  Canonical,
  compileProgram,
  Expander,
  Frontier,
  type Layout,
  type Model,
  type Permutation,
  type Program,
  Search,
  type Trace,
  traceOf,
  Visited,
  withoutProperties,
} from '../../checker/index.ts';
import {
  Fingerprints,
  NEW,
  StateNumbers,
  type StoredState,
  type Targets,
  UNCHANGED,
} from './steps.ts';
import type { Watch } from './watch.ts';

/** The target of a step that only one side takes. */
interface Difference {
  readonly only: 'mutant' | 'original';
  readonly to: number;
}

/** Shows how a mutant differs from the original. */
export interface Evidence {
  readonly shows: 'state' | 'step' | 'lost';
  readonly trace: Trace | undefined;
}

/**
 * The steps of the action instances that a mutant replaces, of their replacements, and of the
 * instances that it keeps.
 */
type Sides = Readonly<Record<'old' | 'now' | 'kept', Targets>>;

/** The rows of the states may take 1 GB in each thread. */
const MAX_WORDS = 2 ** 28;
/**
 * The values of variables are taken from at most this many states, which are spread over the whole
 * graph.
 */
const SAMPLED_STATES = 50_000;
const MAX_VALUES = 12;

export class StateGraph {
  /**
   * False if the graph is too large to keep, or if the steps depend on the run, so that this search
   * found other states than the check.
   */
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
  /**
   * Whether the actions draw random values or use registers, so that one action's steps depend on
   * the others.
   */
  private readonly isEntangled: boolean;
  private values: readonly Set<number>[] | undefined;

  /** @param distinct the number of states that the check found @throws LayoutMismatch */
  constructor(
    model: Model,
    layout: Layout,
    permutations: readonly Permutation[],
    distinct: number,
  ) {
    this.model = model;
    this.layout = layout;
    this.permutations = permutations;
    this.program = compileProgram(withoutProperties(model), layout);
    this.isEntangled = model.next !== undefined && new Analysis(model).dependsOnRun(model.next.x);
    const push = (program: Program): void => {
      this.offsets.push(this.rows.top);
      this.rows.push(program);
    };
    this.expander = new Expander(
      this.program,
      { checkDeadlock: false, permutations, enough: distinct },
      this.states,
      { push },
    );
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
      if (
        this.rows.top > MAX_WORDS ||
        expander.expand(...this.state(n, levelEnds.length)) !== undefined
      )
        return false;
    }
    return true;
  }

  private state(n: number, level: number): StoredState {
    const { states } = this;
    return [
      this.rows.rows,
      this.offsets[n] ?? 0,
      n,
      states.fingerprintA(n),
      states.fingerprintB(n),
      level,
    ];
  }

  /**
   * Returns some of the values that a variable has in the graph, in the order in which they are
   * reached.
   */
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
          else if (
            later !== undefined &&
            later.size < MAX_VALUES &&
            initial[v]?.has(value) !== true
          )
            later.add(value);
        }
      }
    }
    return [...(this.values[variable] ?? [])];
  }

  /**
   * Returns the first state from `from` up to `to`, exclusive, in which a mutant takes other steps
   * than the original. The state -1 stands for the initial states. Constraints, symmetry and views
   * are not applied, so the two may still have the same graph.
   * @throws LayoutMismatch
   */
  firstChange(mutant: Model, from: number, to: number, watch: Watch): number | undefined {
    if (this.comparesWhole(mutant)) return from;
    const sides = this.sides(
      mutant,
      watch,
      (program, instances) => new Fingerprints(program, instances),
    );
    return this.compare(mutant, sides, [from, to], watch, (n) => {
      // A step that changes nothing only matters because it prevents a deadlock.
      const isStuck = sides.now.found.size + sides.kept.found.size === 0;
      return isStuck || differenceOf(sides, n < 0 ? undefined : UNCHANGED) !== undefined
        ? n
        : undefined;
    })?.at;
  }

  /**
   * Compares the graphs, from the first state in which the steps changed. Steps that change nothing
   * do not count.
   * @returns `unknown` if an evaluation fails @throws LayoutMismatch, LostPath
   */
  evidence(mutant: Model, from: number, watch: Watch): Evidence | 'same' | 'unknown' {
    const { states, permutations } = this;
    const sides = this.sides(
      mutant,
      watch,
      (program, instances) => new StateNumbers(program, instances, states, permutations),
    );
    const stop = this.compare(mutant, sides, [from, this.size], watch, (n) =>
      differenceOf(sides, n < 0 ? undefined : n),
    );
    if (stop?.found === undefined) return stop === undefined ? 'same' : 'unknown';
    const program = compileProgram(withoutProperties(mutant), this.layout, { budget: watch });
    const toNew = this.pathToNewState(program, watch);
    if (toNew !== undefined) return { shows: 'state', trace: toNew };
    const { only, to } = stop.found;
    if (to === NEW) return 'unknown';
    const reached = {
      fingerprintA: (n: number): number => states.fingerprintA(n),
      fingerprintB: (n: number): number => states.fingerprintB(n),
      path: (): number[] => [...states.path(stop.at), to],
    };
    const taker = only === 'mutant' ? program : this.program;
    const canonical = permutations.length === 0 ? undefined : new Canonical(taker, permutations);
    return {
      shows: only === 'mutant' ? 'step' : 'lost',
      trace: traceOf(taker, reached, canonical, { verdict: 'ok', at: to }),
    };
  }

  /**
   * Finds the first state in a range in which an evaluation fails, or for which `judge` returns
   * something. Only the changed actions are evaluated, and `judge` is called only where they
   * differ.
   */
  private compare<T>(
    mutant: Model,
    { old, now, kept }: Sides,
    [from, to]: readonly [number, number],
    watch: Watch,
    judge: (n: number) => T | undefined,
  ): { readonly at: number; readonly found?: T } | undefined {
    const hasOtherInit = mutant.init?.x !== this.model.init?.x;
    this.model.run.restore();
    // A mutant of Init has the steps of the original.
    for (
      let n = hasOtherInit ? -1 : Math.max(0, from), level = 1;
      n < (hasOtherInit ? 0 : Math.min(to, this.size));
      n++
    ) {
      while (n >= (this.levelEnds[level - 1] ?? Infinity)) level += 1;
      watch.spend();
      const state = n < 0 ? undefined : this.state(n, level);
      if (!old.collect(state) || !now.collect(state)) return { at: n };
      if (isEqual(old.found, now.found)) continue;
      if (state !== undefined) kept.collect(state);
      const found = judge(n);
      if (found !== undefined) return { at: n, found };
    }
    return undefined;
  }

  /**
   * Whether the unchanged actions may behave differently in the mutant, too. A constraint on steps
   * may name the mutated action.
   */
  private comparesWhole(mutant: Model): boolean {
    return (
      this.isEntangled ||
      this.model.actionConstraints.some(({ x }, i) => x !== mutant.actionConstraints[i]?.x)
    );
  }

  /** Compiles only the action instances that the mutant changes. */
  private sides(
    mutant: Model,
    budget: Watch,
    targets: (program: Program, instances: readonly number[]) => Targets,
  ): Sides {
    const numbers = new Map<unknown, number>();
    const keyOf = ({ x, bindings }: ActionInstance): string => {
      numbers.set(x, numbers.get(x) ?? numbers.size);
      return `${numbers.get(x)} ${bindings.map(({ value }) => value).join()}`;
    };
    const keys = this.program.instances.map(keyOf);
    const known = new Set(this.comparesWhole(mutant) ? [] : keys);
    const shared = new Set<string>();
    const isWanted = (instance: ActionInstance): boolean => {
      const key = keyOf(instance);
      if (known.has(key)) shared.add(key);
      return !known.has(key);
    };
    const mutated = compileProgram(withoutProperties(mutant), this.layout, { budget, isWanted });
    const where = (isShared: boolean): readonly number[] =>
      keys.flatMap((key, i) => (shared.has(key) === isShared ? [i] : []));
    return {
      old: targets(this.program, where(false)),
      now: targets(mutated, [...mutated.instances.keys()]),
      kept: targets(this.program, where(true)),
    };
  }

  /** Returns the shortest path to a state that only the mutant reaches. */
  private pathToNewState(program: Program, watch: Watch): Trace | undefined {
    const limits = {
      maxStates: this.size,
      maxDepth: Infinity,
      checkDeadlock: false,
      onProgress: undefined,
    };
    const search = new Search(program, { ...limits, permutations: this.permutations });
    const { visited } = search;
    this.model.run.restore();
    const parts = search.parts();
    for (let n = 0, isOver = false; !isOver; watch.check()) {
      isOver = parts.next().done === true;
      for (; n < visited.count; n++)
        if (this.states.find(visited.fingerprintA(n), visited.fingerprintB(n)) === NEW)
          return {
            variables: this.model.module.variables.map(({ name }) => name),
            states: search.behaviour(visited.path(n)),
          };
    }
    return undefined;
  }
}

function isEqual(a: ReadonlySet<number>, b: ReadonlySet<number>): boolean {
  if (a.size !== b.size) return false;
  for (const n of a) if (!b.has(n)) return false;
  return true;
}

/**
 * Compares the steps that were collected in one state.
 * @param self the target of a step that changes nothing
 */
function differenceOf({ old, now, kept }: Sides, self: number | undefined): Difference | undefined {
  const onlyIn = (one: Targets, other: Targets): number | undefined =>
    [...one.found].find((to) => to !== self && !other.found.has(to) && !kept.found.has(to));
  const extra = onlyIn(now, old);
  const missing = onlyIn(old, now);
  if (extra !== undefined) return { only: 'mutant', to: extra };
  return missing === undefined ? undefined : { only: 'original', to: missing };
}
