/** Searches for a property that a mutant violates after it has diverged from its specification. */

import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import { Random } from '../../checker/index.ts';
import { CodeHash } from '../../runner/index.ts';
import type { ConsequenceLimits, Properties } from '../fault-list.ts';
import type { Violation } from '../verdict.ts';

/** The state where a search starts, and its distance from an initial state. */
export interface Start<S> {
  readonly state: S;
  readonly depth: number;
}

/** The bounds of a search. */
interface ConsequenceOptions<S> {
  readonly limits?: ConsequenceLimits | undefined;
  /** The search does not expand a state for which this returns false. */
  readonly within?: ((s: S) => boolean) | undefined;
  /** Ignores all properties except the wanted one. */
  readonly alone?: boolean | undefined;
}

/**
 * These limits take about a second. The lockstep check still catches a bug whose consequence needs
 * a longer search.
 */
const LIMITS: ConsequenceLimits = { states: 8000, walks: 6000, steps: 40 };
/** The seed is fixed so that reports are repeatable. */
const SEED = 20_240_229;

type Named<F> = readonly (readonly [name: string, holds: F])[];

/**
 * Searches the code alone for a violation. The specification cannot help, because it does not allow
 * the mutant's step.
 */
class Search<S, A extends Tagged> {
  /** The violation of the wanted property, or else the first violation that was found. */
  found: Violation | undefined;
  /** True once a state satisfies the wanted reachability goal. */
  private reached = false;
  private readonly code: CodeModel<S, A>;
  private readonly states: Named<(s: S) => boolean>;
  private readonly steps: Named<(s: S, t: S) => boolean>;
  private readonly enabled: Named<(s: S, enabled: readonly A[]) => boolean>;
  private readonly goal: ((s: S) => boolean) | undefined;
  private readonly within: (s: S) => boolean;
  private readonly wanted: string;

  constructor(
    code: CodeModel<S, A>,
    properties: Properties<S, A>,
    wanted: string,
    { within, alone }: ConsequenceOptions<S>,
  ) {
    this.code = code;
    this.goal = properties.reachable?.[wanted];
    const checked = <F>(kind: Readonly<Record<string, F>> = {}): Named<F> =>
      this.goal === undefined
        ? Object.entries(kind).filter(([name]) => alone !== true || name === wanted)
        : [];
    this.states = checked(properties.states);
    this.steps = checked(properties.steps);
    this.enabled = checked(properties.enabled);
    this.within = within ?? (() => true);
    this.wanted = wanted;
  }

  isOver(): boolean {
    return this.reached || this.found?.property === this.wanted;
  }

  /**
   * Searches breadth first.
   * @returns the greatest depth if all reachable states were explored, and otherwise `undefined`
   */
  breadthFirst(start: Start<S>, maxStates: number): number | undefined {
    const hash = new CodeHash();
    const known = new Set([hash.keyOf(start.state)]);
    const queue = [start];
    this.checkState(start.state, start.depth);
    for (const { state: s, depth } of queue) {
      for (const t of this.successors(s, depth)) {
        this.checkStep(s, t, depth + 1);
        const key = hash.keyOf(t);
        if (!known.has(key)) {
          known.add(key);
          this.checkState(t, depth + 1);
          if (this.within(t)) queue.push({ state: t, depth: depth + 1 });
        }
        if (this.isOver() || queue.length >= maxStates) return undefined;
      }
    }
    return queue.at(-1)?.depth;
  }

  /**
   * Reports a violation if the wanted goal is unreachable. That requires a complete search from the
   * initial states.
   */
  missedGoal(starts: readonly Start<S>[], maxStates: number): Violation | undefined {
    let furthest = 0;
    for (const start of starts.filter(({ depth }) => depth === 0)) {
      const depth = this.breadthFirst(start, maxStates);
      if (depth === undefined) return undefined;
      furthest = Math.max(furthest, depth);
    }
    return this.reached ? undefined : { property: this.wanted, depth: furthest };
  }

  /** Takes one random walk, which gets much deeper than the breadth-first search. */
  walk(start: Start<S>, steps: number, random: Random): void {
    let s = start.state;
    for (let i = 1; i <= steps; i++) {
      const next = this.successors(s, start.depth + i - 1);
      const t = random.pick(next);
      if (t === undefined) return;
      this.checkStep(s, t, start.depth + i);
      this.checkState(t, start.depth + i);
      if (this.isOver() || !this.within(t)) return;
      s = t;
    }
  }

  /** Returns the successors that differ from `s`. */
  private successors(s: S, depth: number): readonly S[] {
    const found: S[] = [];
    const enabled: A[] = [];
    for (const action of this.code.actions(s)) {
      try {
        const t = this.code.next(s, action);
        if (t === undefined) continue;
        enabled.push(action);
        if (t !== s) found.push(t);
      } catch {
        // An action that throws has no successor here. The lockstep check reports the error.
      }
    }
    for (const [property, holds] of this.enabled)
      if (this.isOpen(property) && !holds(s, enabled)) this.found = { property, depth };
    return found;
  }

  private checkState(s: S, depth: number): void {
    this.reached ||= this.goal?.(s) === true;
    for (const [property, holds] of this.states)
      if (this.isOpen(property) && !holds(s)) this.found = { property, depth };
  }

  private checkStep(s: S, t: S, depth: number): void {
    for (const [property, holds] of this.steps)
      if (this.isOpen(property) && !holds(s, t)) this.found = { property, depth };
  }

  /** After the first violation, only the wanted property can still change the result. */
  private isOpen(property: string): boolean {
    return this.found === undefined || (property === this.wanted && !this.isOver());
  }
}

/**
 * Searches for a violation of `wanted`, first near the starts and then at random. `undefined` does
 * not show that there is none.
 */
export function consequence<S, A extends Tagged>(
  code: CodeModel<S, A>,
  starts: readonly Start<S>[],
  properties: Properties<S, A>,
  wanted: string,
  { limits = LIMITS, ...options }: ConsequenceOptions<S> = {},
): Violation | undefined {
  const search = new Search(code, properties, wanted, options);
  if (wanted in (properties.reachable ?? {})) return search.missedGoal(starts, limits.states);
  for (const start of starts) if (!search.isOver()) search.breadthFirst(start, limits.states);
  // Random walks are pointless if `wanted` is not the name of a property.
  const known = [properties.states, properties.steps, properties.enabled ?? {}].some(
    (kind) => wanted in kind,
  );
  if (!known) return search.found;
  const random = new Random(SEED);
  for (let i = 0; i < limits.walks && !search.isOver(); i++) {
    const start = starts[i % starts.length];
    if (start !== undefined) search.walk(start, limits.steps, random);
  }
  return search.found;
}
