/**
 * Shadow calls. Whenever a function of the protocol is called, the call is repeated with each
 * mutant whose code it reached. Steps are pure and the checker caches them, so this happens once
 * per step of a process, not once per step of the whole system.
 *
 * This only saves time: a mutant that it does not decide is checked alone. It is sound only for
 * pure functions, so other code skips it.
 */

import { compare, type Tagged } from '../../../src/core/index.ts';
import { type KeptProgram, LayoutMismatch, type Program } from '../../checker/index.ts';
import {
  type Binding,
  type Divergence,
  divergenceOf,
  initialPairs,
  isLimit,
  NOTHING,
  type Pair,
  type PairCheck,
  type PairPath,
  type SearchOptions,
  type Sides,
  search,
  sidesOf,
} from '../../runner/index.ts';
import { getOrCompute } from '../../support/index.ts';
import type { Caught, SharedFinding } from '../verdict.ts';
import { differenceText, type Finding, findingOf } from './judge.ts';

/**
 * The mutants to check together, by number. `sites` gives each one's site, `ofMemory` lists those
 * that change a cache, and `alive` the uncaught ones.
 */
export interface MutantBatch {
  readonly sites: readonly number[];
  readonly ofMemory: readonly number[];
  readonly alive: readonly number[];
}

/** The value of the switch that selects the unmutated code. */
const ORIGINAL = -1;
/**
 * A mutant that makes more loop iterations or recursive calls than this is assumed not to
 * terminate. The small states of a model need only a few. A much higher limit could exhaust the
 * memory, because each iteration may copy what the earlier ones built.
 */
const MAX_TURNS = 2_000;

/** The global state that the code from `schemataOf` reads and writes. */
class Switch {
  /** The number of the active mutant. */
  on: number = ORIGINAL;
  /**
   * The number of the current call, which each site that it reaches stores in `reached`. It is 1
   * while the modules load.
   */
  call = 1;
  turns = 0;
  readonly reached: Uint32Array;

  constructor(sites: number) {
    this.reached = new Uint32Array(sites);
  }

  /** Counts a loop iteration or a recursive call. */
  turn(): void {
    if (this.on === ORIGINAL) return;
    this.turns += 1;
    if (this.turns > MAX_TURNS) throw new Error('this never ends');
  }
}

/** Records the calls in which a mutant behaved differently from the original. */
class Suspicion {
  /** The arguments of the calls since `concerns` last ran. */
  private recent: unknown[][] = [];
  private isAnywhere = false;
  /** The parts of states that were arguments of those calls, such as the state of one process. */
  private readonly places: Set<unknown> = new Set();

  add(args: readonly unknown[]): void {
    if (!this.isAnywhere) this.recent.push(args.filter((x) => typeof x === 'object' && x !== null));
  }

  /** Whether a call has differed since `concerns` last ran. */
  get isFresh(): boolean {
    return this.recent.length > 0;
  }

  /**
   * Returns whether the difference can show in the state that was expanded last. `parts` comes from
   * `objectsInState`.
   */
  concerns(parts: ReadonlySet<unknown>): boolean {
    for (const args of this.recent) {
      const here = args.filter((x) => parts.has(x));
      // A call that takes no part of this state, such as one that lists all actions, may affect
      // every state.
      this.isAnywhere ||= here.length === 0;
      for (const x of here) this.places.add(x);
    }
    this.recent = [];
    if (this.isAnywhere) return true;
    for (const part of parts) if (this.places.has(part)) return true;
    return false;
  }
}

/**
 * Returns a state and the objects in it, two levels deep. Equal processes and messages are the same
 * object, so identity is enough.
 */
export function objectsInState(state: unknown): ReadonlySet<unknown> {
  const within = (x: unknown): readonly unknown[] =>
    typeof x === 'object' && x !== null
      ? Object.values(x).filter((part) => typeof part === 'object' && part !== null)
      : [];
  const parts = within(state);
  return new Set([state, ...parts, ...parts.flatMap(within)]);
}

export class Shadows {
  readonly switch: Switch;
  /**
   * Mutants that returned a different result in some call, but that no comparison has caught yet.
   */
  readonly suspects: Map<number, Suspicion> = new Map();
  /**
   * Mutants of code that runs at load time or uses a cache. The switch cannot turn them on, so they
   * are checked alone.
   */
  readonly fixed: Set<number> = new Set();
  private readonly sites: readonly number[];
  private readonly alive: Set<number>;
  /** True while a call of a mutant is running. */
  private isInMutant = false;

  constructor({ sites, ofMemory, alive }: MutantBatch) {
    this.sites = sites;
    this.alive = new Set(alive);
    for (const mutant of ofMemory) if (this.alive.delete(mutant)) this.fixed.add(mutant);
    this.switch = new Switch(Math.max(0, ...sites) + 1);
  }

  /** Wraps each function of a module so that it makes shadow calls. */
  module<T>(loaded: T): T {
    for (const mutant of this.met()) if (this.alive.delete(mutant)) this.fixed.add(mutant);
    return this.wrap(loaded);
  }

  /**
   * Returns the mutants whose site some call has reached, including mutants that are not being
   * checked.
   */
  met(): readonly number[] {
    return [...this.sites.keys()].filter((mutant) => this.callAt(mutant) > 0);
  }

  /**
   * The result of a search without shadow calls. Every mutant that it reached must be checked
   * alone.
   */
  reached(): SharedFinding {
    const met = this.met();
    return { killed: [], met, open: met };
  }

  /** Returns the number of the last call that reached a mutant's site. */
  private callAt(mutant: number): number {
    return this.switch.reached[this.sites[mutant] ?? 0] ?? 0;
  }

  /** Whether any mutant is still being checked, or must be checked alone. */
  get hasMutants(): boolean {
    return this.alive.size > 0 || this.fixed.size > 0;
  }

  /** Stops making shadow calls for a mutant. */
  drop(mutant: number): void {
    this.alive.delete(mutant);
    this.suspects.delete(mutant);
  }

  /** Runs `body` with a mutant switched on. */
  as<T>(mutant: number, body: () => T): T {
    const state = this.switch;
    state.on = mutant;
    try {
      return body();
    } finally {
      state.on = ORIGINAL;
    }
  }

  /**
   * Resets the iteration count for a call of a mutant. Nested calls share the count of the
   * outermost call.
   */
  private counted<T>(call: () => T): T {
    if (this.isInMutant) return call();
    this.isInMutant = true;
    this.switch.turns = 0;
    try {
      return call();
    } finally {
      this.isInMutant = false;
    }
  }

  /** Wraps a function, or every function in an object, so that it makes shadow calls. */
  private wrap<T>(value: T): T {
    if (typeof value === 'function') {
      const known = new WeakMap<object, unknown>();
      return new Proxy(value, {
        apply: (original, self, args) =>
          this.cachedCall(known, args, () => Reflect.apply(original, self, args)),
      });
    }
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    const copy = Object.create(null);
    for (const key of Object.keys(value)) copy[key] = this.wrap(Reflect.get(value, key));
    return copy;
  }

  /**
   * Caches the results of calls with one object argument, because they are repeated for each
   * message in flight in every state.
   */
  private cachedCall(
    known: WeakMap<object, unknown>,
    args: readonly unknown[],
    call: () => unknown,
  ): unknown {
    const [first] = args;
    if (
      args.length !== 1 ||
      typeof first !== 'object' ||
      first === null ||
      this.switch.on !== ORIGINAL
    )
      return this.call(call, args);
    if (!known.has(first)) known.set(first, this.call(call, args));
    return known.get(first);
  }

  private call<T>(original: () => T, args: readonly unknown[]): T {
    const state = this.switch;
    if (state.on !== ORIGINAL) return this.counted(original);
    state.call += 1;
    const { call } = state;
    const result = original();
    const holds = holdsFunctions(result);
    // Nested shadowed calls have higher numbers, so the sites that they reached count too.
    for (const mutant of this.alive) {
      if (this.callAt(mutant) < call) continue;
      // Closures cannot be compared, so a result that contains a function always makes the mutant a
      // suspect.
      if (!holds && this.hasSameResult(mutant, original, result)) continue;
      getOrCompute(this.suspects, mutant, () => new Suspicion()).add(args);
    }
    return holds ? this.wrap(result) : result;
  }

  private hasSameResult(mutant: number, call: () => unknown, result: unknown): boolean {
    try {
      const own = this.as(mutant, () => this.counted(call));
      return compare(own, result) === 0;
    } catch {
      return false;
    }
  }
}

function holdsFunctions(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return typeof value === 'function';
  return Object.values(value).some((part) => typeof part === 'function');
}

// One search of a model checks all mutants. A mutant takes the same steps as the original until its
// first difference, so it shares the original's state pairs and is compared only where it is a
// suspect.

/**
 * Limits the state pairs at which a suspect is compared. A `fresh` pair is one at which a call has
 * just differed, and most mutants are caught at the first. A `repeated` pair only contains the
 * arguments of an earlier call. A suspect that is not caught is checked alone.
 */
const MAX_COMPARISONS = { fresh: 60, repeated: 30 };

/** Ends a search early, because it has caught all its mutants. */
class AllCaught extends Error {}

/** One mutant, bound to the specification. */
interface Trial<S, A extends Tagged> {
  readonly sides: Sides<S, A>;
  readonly check: PairCheck<S, A>;
  readonly tries: Record<keyof typeof MAX_COMPARISONS, number>;
}

/** Searches a model with the original code, whose functions must be wrapped by `shadows`. */
export class SharedWalk<S, A extends Tagged> {
  private readonly binding: Binding<S, A>;
  private readonly shadows: Shadows;
  private readonly trials: Map<number, Trial<S, A>> = new Map();
  private readonly killed: Caught[] = [];
  private readonly open: Set<number> = new Set();
  private pairs = 0;

  constructor(binding: Binding<S, A>, shadows: Shadows) {
    this.binding = binding;
    this.shadows = shadows;
  }

  /** @throws TlaError */
  run(kept: KeptProgram, options: SearchOptions): Finding {
    const { shadows, killed, open } = this;
    const finding = this.search(kept, options);
    return {
      ...finding,
      shared: {
        killed,
        met: shadows.met(),
        open: [...open, ...shadows.suspects.keys(), ...shadows.fixed],
      },
    };
  }

  private search(kept: KeptProgram, options: SearchOptions): Finding {
    try {
      const result = kept.run((program) => {
        // The program may have been recompiled, which invalidates the trials that were bound to the
        // old one.
        this.trials.clear();
        return search(program, this.binding, options, (pair, path) =>
          this.examine(program, pair, path),
        );
      });
      // This search has no binding that could accept a gap, so `conform` judges those.
      const finding = findingOf({ ...result, caveats: result.caveats.filter(isLimit) });
      // A difference in the original code kills no mutant.
      return result.divergence === undefined ? finding : { ...finding, verdict: 'incomplete' };
    } catch (error) {
      if (!(error instanceof AllCaught)) throw error;
      return {
        verdict: 'identical',
        by: undefined,
        depth: 0,
        states: this.pairs,
        violation: undefined,
        message: undefined,
      };
    }
  }

  /** Compares the suspects that may behave differently at this pair. */
  private examine(program: Program, pair: Pair<S>, pathTo: () => PairPath<S, A>): void {
    const { shadows } = this;
    this.pairs += 1;
    if (shadows.suspects.size === 0) return;
    const parts = objectsInState(pair.state);
    let path: PairPath<S, A> | undefined;
    for (const [mutant, suspicion] of [...shadows.suspects]) {
      const kind = suspicion.isFresh ? 'fresh' : 'repeated';
      if (
        !suspicion.concerns(parts) ||
        this.trials.get(mutant)?.tries[kind] === MAX_COMPARISONS[kind]
      )
        continue;
      const found = shadows.as(mutant, () => this.attempt(program, mutant, pair, kind));
      if (found === undefined) continue;
      // A difference counts only if the mutant can reach this pair.
      path ??= pathTo();
      if (
        found.kind !== 'initial' &&
        !shadows.as(mutant, () => this.canFollow(mutant, path ?? []))
      ) {
        this.postpone(mutant);
        continue;
      }
      this.killed.push({
        mutant,
        by: `lockstep: ${differenceText(found)}`,
        depth: found.kind === 'initial' ? 1 : path.length + 1,
      });
      this.trials.delete(mutant);
      shadows.drop(mutant);
    }
    if (!shadows.hasMutants && this.open.size === 0) throw new AllCaught();
  }

  /** Compares a mutant at one pair. */
  private attempt(
    program: Program,
    mutant: number,
    pair: Pair<S>,
    kind: keyof typeof MAX_COMPARISONS,
  ): Divergence | undefined {
    try {
      let trial = this.trials.get(mutant);
      if (trial === undefined) {
        const sides = sidesOf(program, this.binding);
        trial = { sides, check: sides.pairCheck(), tries: { fresh: 0, repeated: 0 } };
        this.trials.set(mutant, trial);
        const initial = initialPairs(sides);
        if ('divergence' in initial) return initial.divergence;
      }
      const { sides, check } = trial;
      const own = sides.pair(pair.state);
      if (!check.compare(own))
        return divergenceOf(sides, own, [], check.mismatches, check.successors);
      trial.tries[kind] += 1;
      if (trial.tries.fresh === MAX_COMPARISONS.fresh) this.postpone(mutant);
      return undefined;
    } catch (error) {
      if (error instanceof LayoutMismatch) {
        this.postpone(mutant);
        return undefined;
      }
      return { ...NOTHING, kind: 'code-failed', message: 'the states of the code cannot be read' };
    }
  }

  /** Returns whether the mutant can follow the path. */
  private canFollow(mutant: number, path: PairPath<S, A>): boolean {
    const code = this.trials.get(mutant)?.sides.code;
    if (code === undefined) return false;
    const isAt = (s: S | undefined, pair: Pair<S> | undefined): boolean =>
      compare(s, pair?.state) === 0;
    try {
      if (!code.init().some((s) => isAt(s, path[0]))) return false;
      return path.every((to, i) => {
        const from = path[i - 1];
        return (
          from === undefined || !('action' in to) || isAt(code.next(from.state, to.action), to)
        );
      });
    } catch {
      // The error is the mutant's, and must not be blamed on the original.
      return false;
    }
  }

  /** Leaves a mutant to be checked alone. */
  private postpone(mutant: number): void {
    this.open.add(mutant);
    this.trials.delete(mutant);
    this.shadows.drop(mutant);
  }
}
