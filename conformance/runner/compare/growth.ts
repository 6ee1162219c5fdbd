/**
 * Detects state spaces that grow without bound. A search cannot tell a large model from an infinite
 * one, so this module looks for evidence: a short sequence of steps that can be repeated thousands
 * of times and reaches a new state each time. A model is never stopped merely for being large or
 * slow.
 */

import type { Tagged } from '../../../src/core/index.ts';
import {
  type Heap,
  K_FN,
  K_INT,
  K_REC,
  K_SEQ,
  K_SET,
  orUndefined,
  Random,
  selectorText,
} from '../../checker/index.ts';
import { isAnyMap, isAnySet } from '../../support/index.ts';
import { functionEntries } from '../../traces/index.ts';
import { isSameState } from './collector.ts';
import { STUTTER } from './labels.ts';
import type { Focus, PairCheck } from './pair.ts';
import type { CodeSuccessor, Pair, PairPath } from './paired-states.ts';
import { pairA, pairB } from './reached.ts';
import type { Sides } from './sides.ts';

/**
 * The first probe happens at this many states. Later probes wait until the count has at least
 * doubled.
 */
const FIRST_PROBE = 1 << 12;
/** Unsuccessful probes may cost at most this fraction of the search. */
const PROBE_BUDGET = 1 / 16;
/**
 * The repetitions that count as unbounded: 1,000 if a collection grows, and 65,537 otherwise. Real
 * models stay below both.
 */
const ROUNDS_OF_COLLECTION = 1000;
const ROUNDS = 0x10001;
/**
 * The length of the longest cycle that is repeated, and the number of candidates of each kind that
 * are tried on one path.
 */
const MAX_CYCLE_LENGTH = 8;
const MAX_TRIED = 4;
/** The steps of a random walk, and the number of its cycles that are tried. */
const WALK = 1000;
const MAX_CYCLES = 32;
type Steps<S, A> = readonly CodeSuccessor<S, A>[];

export class Growth<S, A extends Tagged> {
  private readonly sides: Sides<S, A>;
  private readonly check: PairCheck<S, A>;
  private next = FIRST_PROBE;
  private spent = 0;

  constructor(sides: Sides<S, A>) {
    this.sides = sides;
    this.check = sides.pairCheck();
  }

  /** Returns true if it is time for another probe. */
  isDue(states: number): boolean {
    return states >= this.next;
  }

  /**
   * Tries to repeat steps from three recently found states. Returns a description of the unbounded
   * growth, if there is any.
   */
  probe(states: number, pathTo: (state: number) => PairPath<S, A>): string | undefined {
    this.spent = 0;
    for (const part of [1, 0.9, 0.75]) {
      const path = pathTo(Math.floor((states - 1) * part));
      for (const steps of repeatable(path)) {
        const found = this.repeat(path, steps);
        if (found !== undefined) return found;
      }
    }
    const found = this.sides.traits.mayHideCounters
      ? this.afterWalk(pathTo(states - 1), states)
      : undefined;
    if (found !== undefined) return found;

    this.next = Math.max(states * 2, this.spent / PROBE_BUDGET);
    return undefined;
  }

  /**
   * A counter of the code may grow only in a long cycle of the specification, which no shortest
   * path contains yet. A random walk soon finds such cycles.
   */
  private afterWalk(start: PairPath<S, A>, seed: number): string | undefined {
    const random = Random.forRun(seed, 0);
    const steps: CodeSuccessor<S, A>[] = [];
    for (let moves = 0, cycles = 0; moves < WALK && cycles < MAX_CYCLES; moves++) {
      const from = steps.at(-1) ?? start[0];
      this.spent += 1;
      if (from === undefined || orUndefined(() => this.check.compare(from)) !== true) break;

      const to = random.pick(this.check.within);
      // At a dead end, the walk goes back a part of its way.
      if (to === undefined) steps.length = random.below(steps.length + 1);
      if (to === undefined) continue;

      const back = steps.findLastIndex((one) => isSameState(one, to));
      steps.push(to);
      if (back < 0) continue;

      cycles += 1;
      const found = this.repeat([...start.slice(0, 1), ...steps], steps.slice(back + 1));
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /**
   * Repeats the steps from the end of a path, until they fail, revisit a state, or reach the number
   * of rounds.
   */
  private repeat(path: PairPath<S, A>, steps: Steps<S, A>): string | undefined {
    const seen = new Set<number>();
    const rounds: Pair<S>[] = [];
    for (let at: Pair<S> | undefined = path.at(-1), round = 1; at !== undefined; round++) {
      for (const step of steps) at = at && this.retake(at, step);
      if (at === undefined) return undefined;
      const key = pairA(at) * 2 ** 21 + (pairB(at) >>> 11);
      if (seen.has(key)) return undefined;
      seen.add(key);
      if (round <= 3) rounds.push(at);
      if (round === ROUNDS_OF_COLLECTION || round === ROUNDS) {
        const last = at;
        // A reducer's counter that the specification lacks is common, and its cycles are long.
        const isHidden =
          this.sides.traits.mayHideCounters && rounds.every((one) => isSameState(one, last));
        const found = this.describe(path, [...rounds, at], steps, round === ROUNDS || isHidden);
        if (found !== undefined) return found;
      }
      if (round === ROUNDS) return undefined;
    }
    return undefined;
  }

  /**
   * Takes the same step from another state. Returns undefined if either side refuses it or it
   * violates a constraint.
   */
  private retake(from: Pair<S>, step: CodeSuccessor<S, A>): CodeSuccessor<S, A> | undefined {
    this.spent += 1;
    // A divergence can be ignored here, because the search will find it by a shorter path.
    const focus = this.sides.traits.mayHideCounters ? this.focusOn(from, step) : undefined;
    if (orUndefined(() => this.check.compare(from, focus)) !== true) return undefined;
    const found = this.check.within.filter((c) => c.action.type === step.action.type);
    return (
      found.find((c) => c.action === step.action) ??
      found.find((c) => c.label === step.label) ??
      found[0]
    );
  }

  /** The search for omitted steps would cost far more than the step itself. */
  private focusOn({ state }: Pair<S>, { action }: CodeSuccessor<S, A>): Focus<A> {
    const { sides } = this;
    const text = sides.actionText(action);
    const isAlike = (other: A): boolean =>
      other === action || (other.type === action.type && sides.actionText(other) === text);
    return { actions: [...sides.code.actions(state)].filter(isAlike), hasLabel: () => false };
  }

  /** Describes the growth in one sentence. @param all if false, only a growing collection counts */
  private describe(
    path: PairPath<S, A>,
    states: readonly Pair<S>[],
    steps: Steps<S, A>,
    all: boolean,
  ): string | undefined {
    const { program, variables } = this.sides;
    const [first] = states;
    const onlyCodeGrows = states.every((s) => s.fpA === first?.fpA && s.fpB === first.fpB);
    const sizeOf = (s: Pair<S>): Sizes =>
      onlyCodeGrows ? sizesOfCode(s.state) : sizesOfSpec(program.model.heap, variables, s.values);
    const sizes = states.map(sizeOf);
    const name = growing(sizes).find((n) => all || isCollection(n));
    if (name === undefined && !all) return undefined;
    const taken = [
      ...new Set(
        steps.map((s) => (s.label === STUTTER ? s.action.type : this.sides.labelText(s.label))),
      ),
    ];
    const growth =
      name === undefined
        ? 'every state is new'
        : `${name} is ${seriesOf([...path.map(sizeOf), ...sizes], name)}`;
    const how = `${growth} as ${taken.join(', ')} ${taken.length === 1 ? 'is' : 'are'} taken repeatedly`;
    if (onlyCodeGrows)
      return `the code has infinitely many states, although the specification's states repeat: ${how}`;
    return `the specification has infinitely many states: ${how}${name === undefined ? '' : `; to bound them, add Small == ${boundOn(name)} to the specification, and CONSTRAINT Small to the configuration`}`;
  }
}

/** Formats the first three sizes and the last one. */
function seriesOf(sizes: readonly Sizes[], name: string): string {
  const numbers = [...new Set(sizes.map((s) => s.get(name) ?? 0))];
  return `${numbers.slice(0, 3).join(', ')}, ... ${numbers.at(-1)}`;
}

/**
 * Suggests a constraint such as `x <= 3`. If the name is an entry of a function, the constraint
 * covers all entries.
 */
function boundOn(name: string): string {
  const [, variable, key] = /^(?:\w+\()?(\w+)\[([^\]]*)\]/.exec(name) ?? [];
  if (variable === undefined || key === undefined) return `${name} <= 3`;
  return `\\A k \\in DOMAIN ${variable} : ${name.replace(`[${key}]`, '[k]')} <= 3`;
}

/**
 * Returns step sequences that are worth repeating: first cycles in the specification's state, then
 * the path's shortest suffixes.
 */
function repeatable<S, A>(path: PairPath<S, A>): readonly Steps<S, A>[] {
  const steps = path.filter((p): p is CodeSuccessor<S, A> => 'action' in p);
  const back: Steps<S, A>[] = [];
  for (let to = path.length - 1; to > 0 && back.length < MAX_TRIED; to--) {
    const from = path.findLastIndex(
      (p, i) =>
        i < to && i >= to - MAX_CYCLE_LENGTH && p.fpA === path[to]?.fpA && p.fpB === path[to]?.fpB,
    );
    if (from >= 0) back.push(steps.slice(from, to));
  }
  back.sort((a, b) => a.length - b.length);
  return [
    ...back,
    ...Array.from({ length: Math.min(MAX_TRIED, steps.length) }, (_, i) => steps.slice(-i - 1)),
  ];
}

/** The numbers and collection sizes in a state, keyed by the expression that reads each of them. */
type Sizes = ReadonlyMap<string, number>;

/** Limits on how deep and how wide a state is measured. */
const MAX_DEPTH = 4;
const MAX_ENTRIES = 32;

/** Measures a state of the code: `ticks`, `history.length`, `seen.size`. */
function sizesOfCode(state: unknown): Sizes {
  const out = new Map<string, number>();
  const visit = (x: unknown, path: string, depth: number): void => {
    if (typeof x === 'number') out.set(path, Math.abs(x));
    else if (typeof x === 'string' || Array.isArray(x))
      out.set(path === '' ? 'length' : `${path}.length`, x.length);
    else if (isAnyMap(x) || isAnySet(x)) out.set(path === '' ? 'size' : `${path}.size`, x.size);
    else if (typeof x === 'object' && x !== null && depth < MAX_DEPTH)
      for (const [name, value] of Object.entries(x).slice(0, MAX_ENTRIES))
        visit(value, path === '' ? name : `${path}.${name}`, depth + 1);
  };
  visit(state, '', 0);
  return out;
}

/** Measures a state of the specification: `x`, `Len(log[n1])`, `Cardinality(msgs)`. */
function sizesOfSpec(heap: Heap, variables: readonly string[], values: readonly number[]): Sizes {
  const out = new Map<string, number>();
  const visit = (id: number, text: string, depth: number): void => {
    const kind = heap.kind(id);
    if (kind === K_INT) out.set(text, Math.abs(heap.intVal(id)));
    else if (kind === K_SEQ) out.set(`Len(${text})`, heap.len(id));
    else if (kind === K_SET) out.set(`Cardinality(${text})`, heap.size(id));
    else if ((kind === K_FN || kind === K_REC) && depth < MAX_DEPTH)
      for (const [key, value] of functionEntries(heap, id).slice(0, MAX_ENTRIES))
        visit(value, text + selectorText(heap, key, kind === K_REC), depth + 1);
  };
  variables.forEach((name, i) => visit(values[i] ?? 0, name, 0));
  return out;
}

/**
 * Returns the sizes that increase from each state to the next. Collections come first, because they
 * are more informative.
 */
function growing(states: readonly Sizes[]): readonly string[] {
  const [first, ...others] = states;
  const grows = (name: string): boolean =>
    others.every((sizes, i) => (sizes.get(name) ?? 0) > (states[i]?.get(name) ?? 0));
  const names = [...(first?.keys() ?? [])].filter(grows);
  return names.sort((a, b) => Number(isCollection(b)) - Number(isCollection(a)));
}

function isCollection(name: string): boolean {
  return /\.(length|size)$|^(Len|Cardinality)\(|^(length|size)$/.test(name);
}
