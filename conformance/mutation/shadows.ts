/**
 * Shadows of a protocol's functions: whenever one is called, each mutant that the call comes to is called with the same arguments, too.
 * Steps are pure and a checker remembers them, so this happens once for each step of one process, and not for each of the whole system.
 */
import { compare, type Tagged } from '../../src/core/index.ts';
import { type KeptProgram, LayoutMismatch, type Program } from '../checker/internal.ts';
import type { Binding } from '../lockstep/binding.ts';
import { divergenceOf } from '../lockstep/divergence.ts';
import { type LockstepOptions, lockstep, type PairPath } from '../lockstep/exhaustive.ts';
import { initialPairs, NOTHING } from '../lockstep/initial.ts';
import { type PairCheck, pairCheck } from '../lockstep/pair.ts';
import type { Divergence } from '../lockstep/result.ts';
import { type Pair, Sides } from '../lockstep/sides.ts';
import type { AnySubject } from './catalogue.ts';
import { differenceText, type Finding, isProof } from './judge.ts';

/** Mutants by their numbers: where each of them is made, those of a memory, and those to be judged. */
export interface Together {
  readonly sites: readonly number[];
  readonly ofMemory: readonly number[];
  readonly alive: readonly number[];
}

/** No mutant: the code as it is. */
const ORIGINAL = -1;
/**
 * A call of a mutant in which loops turn more often, or functions call themselves, never ends: in the small states of models, a few turns do. Many more could use up
 * the memory, as each may keep a copy of what those before it have made.
 */
const TURNS = 2_000;

/** What a copy of the code reads and writes: see `schemataOf`. */
class Switch {
  /** The mutant that the copy is now. */
  on: number = ORIGINAL;
  /** The number of the call, which is noted at each site that it comes to; while the modules are loaded, it is 1. */
  call = 1;
  turns = 0;
  readonly reached: Uint32Array;

  constructor(sites: number) {
    this.reached = new Uint32Array(sites);
  }

  /** Called for each turn of a loop, and by each function that calls itself. */
  turn(): void {
    if (this.on === ORIGINAL) return;
    this.turns += 1;
    if (this.turns > TURNS) throw new Error('this never ends');
  }
}

/** Where a mutant does something else than the original. */
class Suspicion {
  /** The arguments of calls that were made since the last look. */
  private recent: unknown[][] = [];
  private isAnywhere = false;
  /** What it was called with, such as the state of one process. */
  private readonly places: Set<unknown> = new Set();

  add(args: readonly unknown[]): void {
    if (!this.isAnywhere) this.recent.push(args.filter((x) => typeof x === 'object' && x !== null));
  }

  /** Can the difference show in the state that was expanded last? `parts`: what it consists of. */
  concerns(parts: ReadonlySet<unknown>): boolean {
    for (const args of this.recent) {
      const here = args.filter((x) => parts.has(x));
      // A call that is about no part of this state, such as one that lists all actions, may matter to any.
      this.isAnywhere ||= here.length === 0;
      for (const x of here) this.places.add(x);
    }
    this.recent = [];
    if (this.isAnywhere) return true;
    for (const part of parts) if (this.places.has(part)) return true;
    return false;
  }
}

/** A state, what it consists of, and what that consists of: processes and messages are one object wherever they are equal. */
export function partsOf(state: unknown): ReadonlySet<unknown> {
  const within = (x: unknown): readonly unknown[] =>
    typeof x === 'object' && x !== null ? Object.values(x).filter((part) => typeof part === 'object' && part !== null) : [];
  const parts = within(state);
  return new Set([state, ...parts, ...parts.flatMap(within)]);
}

export class Shadows {
  readonly switch: Switch;
  /** Mutants of which some call gave something else than the original, but that were not told apart yet. */
  readonly suspects: Map<number, Suspicion> = new Map();
  /** Mutants of what the modules work out once, when they are loaded, or remember: no switch changes that any more. */
  readonly fixed: Set<number> = new Set();
  private readonly sites: readonly number[];
  private readonly alive: Set<number>;
  /** Is a call of a mutant under way? */
  private isWithin = false;

  constructor({ sites, ofMemory, alive }: Together) {
    this.sites = sites;
    this.alive = new Set(alive);
    for (const mutant of ofMemory) if (this.alive.delete(mutant)) this.fixed.add(mutant);
    this.switch = new Switch(Math.max(0, ...sites) + 1);
  }

  /** The module with a shadow for each of its functions. */
  module<T>(loaded: T): T {
    for (const mutant of this.met()) if (this.alive.delete(mutant)) this.fixed.add(mutant);
    return this.cast(loaded);
  }

  /** The mutants that some call came to, whether they are to be judged or not. */
  met(): readonly number[] {
    return [...this.sites.keys()].filter((mutant) => this.callAt(mutant) > 0);
  }

  /** The last call that came to a mutant. */
  private callAt(mutant: number): number {
    return this.switch.reached[this.sites[mutant] ?? 0] ?? 0;
  }

  /** Nothing more is to be found out of this mutant. */
  drop(mutant: number): void {
    this.alive.delete(mutant);
    this.suspects.delete(mutant);
  }

  /** Runs `body` with the code as it is with this mutation. */
  as<T>(mutant: number, body: () => T): T {
    const state = this.switch;
    state.on = mutant;
    try {
      return body();
    } finally {
      state.on = ORIGINAL;
    }
  }

  /** A call of a mutant, whose turns are counted. What it calls itself is a part of it. */
  private counted<T>(call: () => T): T {
    if (this.isWithin) return call();
    this.isWithin = true;
    this.switch.turns = 0;
    try {
      return call();
    } finally {
      this.isWithin = false;
    }
  }

  /** The same module or function, with a shadow for each function in it. */
  private cast<T>(value: T): T {
    if (typeof value === 'function') {
      const known = new WeakMap<object, unknown>();
      return new Proxy(value, { apply: (original, self, args) => this.remember(known, args, () => Reflect.apply(original, self, args)) });
    }
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    const copy = Object.create(null);
    for (const key of Object.keys(value)) copy[key] = this.cast(Reflect.get(value, key));
    return copy;
  }

  /** What is asked of each message in flight is asked anew in each state, and of the same object. */
  private remember(known: WeakMap<object, unknown>, args: readonly unknown[], call: () => unknown): unknown {
    const [first] = args;
    if (args.length !== 1 || typeof first !== 'object' || first === null || this.switch.on !== ORIGINAL) return this.call(call, args);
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
    // A call may call others that are shadowed, which have numbers of their own.
    for (const mutant of this.alive) {
      if (this.callAt(mutant) < call) continue;
      // What a function in the result has kept of this call cannot be compared.
      if (!holds && this.isAlike(mutant, original, result)) continue;
      const suspicion = this.suspects.get(mutant) ?? new Suspicion();
      suspicion.add(args);
      this.suspects.set(mutant, suspicion);
    }
    return holds ? this.cast(result) : result;
  }

  private isAlike(mutant: number, call: () => unknown, result: unknown): boolean {
    try {
      const own = this.as(mutant, () => this.counted(call));
      return compare(own, result) === 0;
    } catch {
      return false;
    }
  }
}

function holdsFunctions(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return typeof value === 'function';
  return Object.values(value).some((part) => typeof part === 'function');
}

// All mutants of a protocol in one walk over a model. Up to the first difference a mutant takes the steps of the original, so the pairs of the
// original are its own, and it is compared only where it may do something else.

/** How a mutant was told from the original. */
interface Noticed {
  readonly mutant: number;
  readonly by: string;
  /** Steps from an initial state to the difference. */
  readonly depth: number;
}

/** What one model says of all mutants. */
export interface SharedFinding {
  readonly killed: readonly Noticed[];
  /** Those that the model comes to. */
  readonly met: readonly number[];
  /** Those that do something else in one place at least, which no comparison showed: each has to be checked alone. */
  readonly open: readonly number[];
}

/** A mutant that does something else somewhere is compared at so many pairs; then it is left open. */
const TRIES = 500;

/** Walks over a model with the code as it is. Its functions have to be shadowed. @throws TlaError */
export function walkWithAll(
  kept: KeptProgram,
  subject: AnySubject,
  shadows: Shadows,
  options: LockstepOptions,
): Finding & { readonly shared: SharedFinding } {
  return subject.open((typed) => new SharedWalk(kept, typed.mutant, shadows, options).run());
}

/** One mutant, bound to the specification. */
interface Trial<S, A extends Tagged> {
  readonly sides: Sides<S, A>;
  readonly check: PairCheck<S, A>;
  tries: number;
}

class SharedWalk<S, A extends Tagged> {
  private readonly kept: KeptProgram;
  private readonly binding: Binding<S, A>;
  private readonly shadows: Shadows;
  private readonly options: LockstepOptions;
  private readonly trials: Map<number, Trial<S, A>> = new Map();
  private readonly killed: Noticed[] = [];
  private readonly open: Set<number> = new Set();

  constructor(kept: KeptProgram, binding: Binding<S, A>, shadows: Shadows, options: LockstepOptions) {
    this.kept = kept;
    this.binding = binding;
    this.shadows = shadows;
    this.options = options;
  }

  run(): Finding & { readonly shared: SharedFinding } {
    const { shadows, killed, open } = this;
    const result = this.kept.run((program) => {
      // Where the program is made anew, what was bound to the old one is of no use.
      this.trials.clear();
      return lockstep(program, this.binding, this.options, (pair, path) => this.examine(program, pair, path));
    });
    const { states, depth, message, divergence } = result;
    return {
      verdict: isProof(result) ? 'identical' : 'incomplete',
      by: divergence && differenceText(divergence),
      depth,
      states,
      violation: undefined,
      message: message ?? divergence?.message,
      shared: { killed, met: shadows.met(), open: [...open, ...shadows.suspects.keys(), ...shadows.fixed] },
    };
  }

  /** Tells at a pair what can be told of the mutants that may do something else. */
  private examine(program: Program, pair: Pair<S>, pathTo: () => PairPath<S, A>): void {
    const { shadows } = this;
    if (shadows.suspects.size === 0) return;
    const parts = partsOf(pair.state);
    let path: PairPath<S, A> | undefined;
    for (const [mutant, suspicion] of [...shadows.suspects]) {
      if (!suspicion.concerns(parts)) continue;
      const found = shadows.as(mutant, () => this.attempt(program, mutant, pair));
      if (found === undefined) continue;
      // What the mutant does at a pair that it does not come to says nothing.
      path ??= pathTo();
      if (found.kind !== 'initial' && !shadows.as(mutant, () => this.comesTo(mutant, path ?? []))) {
        this.leave(mutant);
        continue;
      }
      this.killed.push({ mutant, by: `lockstep: ${differenceText(found)}`, depth: found.kind === 'initial' ? 1 : path.length + 1 });
      this.trials.delete(mutant);
      shadows.drop(mutant);
    }
  }

  /** Compares a mutant at one pair. */
  private attempt(program: Program, mutant: number, pair: Pair<S>): Divergence | undefined {
    try {
      let trial = this.trials.get(mutant);
      if (trial === undefined) {
        const sides = new Sides(program, this.binding);
        trial = { sides, check: pairCheck(sides), tries: 0 };
        this.trials.set(mutant, trial);
        const initial = initialPairs(sides);
        if ('divergence' in initial) return initial.divergence;
      }
      const { sides, check } = trial;
      const own = sides.pair(pair.state);
      if (!check.compare(own)) return divergenceOf(sides, own, [], check.mismatches, check.successors);
      trial.tries += 1;
      if (trial.tries >= TRIES) this.leave(mutant);
      return undefined;
    } catch (error) {
      if (error instanceof LayoutMismatch) {
        this.leave(mutant);
        return undefined;
      }
      return { ...NOTHING, kind: 'code-failed', message: 'the states of the code cannot be read' };
    }
  }

  /** Does the mutant take the steps of the path? */
  private comesTo(mutant: number, path: PairPath<S, A>): boolean {
    const code = this.trials.get(mutant)?.sides.code;
    if (code === undefined) return false;
    const isAt = (s: S | undefined, pair: Pair<S> | undefined): boolean => compare(s, pair?.state) === 0;
    if (!code.init().some((s) => isAt(s, path[0]))) return false;
    return path.every((to, i) => {
      const from = path[i - 1];
      return from === undefined || !('action' in to) || isAt(code.next(from.state, to.action), to);
    });
  }

  /** To be checked alone. */
  private leave(mutant: number): void {
    this.open.add(mutant);
    this.trials.delete(mutant);
    this.shadows.drop(mutant);
  }
}
