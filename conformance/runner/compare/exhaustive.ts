/**
 * The exhaustive check: a breadth-first search over all reachable pairs of a code state and a
 * specification state.
 */
import type { Tagged } from '../../../src/core/index.ts';
import { usageError } from '../../checker/index.ts';
import type { Coroutine } from './coroutine.ts';
import { divergenceAfter } from './divergence.ts';
import type { Divergence } from './findings.ts';
import { Growth } from './growth.ts';
import { initialPairsUpTo } from './initial.ts';
import type { PairCheck } from './pair.ts';
import type { CodeSuccessor, Pair, PairPath } from './paired-states.ts';
import { type Entry, invalidBy, limitsBy, Reached, stepHash } from './reached.ts';
import { type LockstepProgress, type LockstepResult, Tally, withCaveats } from './result.ts';
import type { Rigour } from './rigour.ts';
import type { Sides } from './sides.ts';

export interface LockstepOptions {
  /**
   * The check stops as incomplete after finding more pairs than this. Without a limit, it stops if
   * it detects unbounded growth.
   */
  readonly maxStates?: number | undefined;
  /** The default is `full`. */
  readonly rigour?: Rigour | undefined;
  readonly onProgress?: (p: LockstepProgress) => void;
  /**
   * Called at the end for each likely mistake in the binding that affects only actions that were
   * never taken.
   */
  readonly onWarning?: (text: string) => void;
}

/** The surroundings of a pair at which both sides agree. */
export interface Around<S, A extends Tagged> {
  readonly sides: Sides<S, A>;
  readonly successors: readonly CodeSuccessor<S, A>[];
  /** The number of states on the path to the pair. */
  readonly depth: number;
  /** True if an equal pair has been compared before. */
  readonly isRepeat?: boolean;
}

/** Called for each pair at which both sides agree, with a function that returns the path to it. */
export type OnPair<S, A extends Tagged> = (
  pair: Pair<S>,
  path: () => PairPath<S, A>,
  around: Around<S, A>,
) => void;

/**
 * Checks one model exhaustively. It yields whenever the code must be awaited.
 * @throws LayoutMismatch (see `withProgram`), TlaError
 */
export function* lockstepWaiting<S, A extends Tagged>(
  sides: Sides<S, A>,
  options: LockstepOptions,
  onPair?: OnPair<S, A>,
): Coroutine<LockstepResult> {
  const search = new Exhaustive(sides, options, onPair);
  const result = yield* search.run();
  if (options.onWarning !== undefined)
    for (const { text } of sides.warnings()) options.onWarning(text);
  return result;
}

/** Progress is reported after this many pairs. */
const PROGRESS_EVERY = 512;
/** A stateful system learns of this many upcoming states, so that it can run them in batches. */
const LOOKAHEAD = 256;

/** Hints for a difference in a state that is equal to an earlier one. */
const OF_ORDER =
  ' (the sides agree in an equal state, so look for a dependence on the order of a set, a map or object keys, or on a hidden field)';
const OF_COPY =
  ' (the sides agree in an equal state, so look for a dependence on the identity of an object, or on an outer variable)';

class Exhaustive<S, A extends Tagged> {
  private readonly sides: Sides<S, A>;
  private readonly options: LockstepOptions;
  private readonly comparison: PairCheck<S, A>;
  private readonly reached: Reached<Pair<S>>;
  private readonly tally: Tally<S, A>;
  private initial: readonly Pair<S>[] = [];
  private current: readonly Entry<Pair<S>>[] = [];
  private expanded = 0;
  private depth = 0;
  private readonly levels: number[] = [];
  private readonly growth: Growth<S, A>;

  private readonly onPair: OnPair<S, A> | undefined;

  constructor(sides: Sides<S, A>, options: LockstepOptions, onPair: OnPair<S, A> | undefined) {
    this.sides = sides;
    if (options.rigour === 'light') sides.told?.sample();
    this.options = options;
    this.onPair = onPair;
    this.reached = new Reached(options.rigour);
    this.tally = new Tally(this.sides);
    this.growth = new Growth(this.sides);
    this.comparison = this.sides.pairCheck((pair) => this.reached.find(pair) >= 0);
  }

  private visit(pair: Pair<S>, choice: number, from?: Entry<Pair<S>>): void {
    const { reached } = this;
    // A step that changed nothing cannot lead to a new pair.
    if (from !== undefined && pair.state === from.node.state) return;
    const known = reached.find(pair);
    if (known < 0) reached.add(pair, from, choice);
    else reached.meet(pair, known, from, choice);
  }

  *run(): Coroutine<LockstepResult> {
    yield* this.sides.prepare([]);
    const limit = this.options.maxStates ?? Infinity;
    const initial = initialPairsUpTo(this.sides, limit);
    if (initial === undefined)
      return this.result(
        'incomplete',
        `the specification has more initial states than the limit of ${limit}`,
      );
    if ('divergence' in initial)
      return { ...this.result('divergent'), divergence: initial.divergence };
    this.initial = initial.pairs;
    for (const [i, pair] of initial.pairs.entries()) this.visit(pair, i);
    for (;;) {
      const fresh = this.reached.queue.length;
      this.current = this.reached.nextLevel();
      if (this.current.length === 0) break;
      this.depth += 1;
      if (fresh > 0) this.levels.push(fresh);
      const stop = yield* this.level();
      if (stop !== undefined) return stop;
    }
    const shortfall = this.tally.shortfall();
    if (shortfall !== undefined) return { ...this.result('incomplete'), ...shortfall };
    if (this.sides.traits.hasOpaqueStates) return this.result('identical');
    const { sameness } = this.reached;
    const invalid = invalidBy(sameness);
    if (invalid !== undefined) return { ...this.result('incomplete', invalid), sameness };
    return withCaveats({ ...this.result('identical'), sameness }, limitsBy(sameness));
  }

  /** Expands one level of the search, and returns a result if the check ends there. */
  private *level(): Coroutine<LockstepResult | undefined> {
    const { options, reached, sides } = this;
    const limit = options.maxStates ?? Infinity;
    let i = 0;
    for (const entry of this.current) {
      if (!sides.isPrepared(entry.node.state)) {
        yield* sides.prepare(this.current.slice(i, i + LOOKAHEAD).map(({ node }) => node.state));
        this.report(i);
      }
      const divergence = this.expand(entry);
      if (divergence !== undefined) return { ...this.result('divergent'), divergence };
      if (reached.states > limit)
        return this.result('incomplete', `the limit of ${limit} states was reached`);
      // An explicit limit already guarantees that the search ends. A stateful system has limits of
      // its own.
      if (
        options.maxStates === undefined &&
        !sides.traits.hasOpaqueStates &&
        this.growth.isDue(reached.count)
      ) {
        const endless = this.growth.probe(reached.count, (n) => this.pairsTo(n));
        if (endless !== undefined) return this.result('incomplete', endless);
      }
      i += 1;
      this.expanded += 1;
      if (this.expanded % PROGRESS_EVERY === 0) this.report(i);
    }
    return undefined;
  }

  /** Compares the sides at one pair. Only the first pair with its key is counted. */
  private expand(entry: Entry<Pair<S>>): Divergence | undefined {
    const { comparison, sides, tally } = this;
    const { node: pair, number, kind } = entry;
    const isRepeat = kind !== 'first';
    const guards = isRepeat ? sides.program.guardCounts?.slice() : undefined;
    const agrees = comparison.compare(pair);
    for (const c of comparison.within) this.visit(c, c.index, entry);
    if (!agrees) {
      // A corrupted state has no path.
      sides.purity.verify(pair);
      const found = divergenceAfter(sides, pair, this.pairsTo(number), comparison);
      return isRepeat
        ? { ...found, message: `${found.message}${kind === 'copy' ? OF_COPY : OF_ORDER}` }
        : found;
    }
    const { successors } = comparison;
    let steps = 0;
    for (const c of successors) {
      steps = (steps + stepHash(pair, c.label, c)) | 0;
      if (!isRepeat) tally.add(c);
    }
    if (!isRepeat) tally.transitions += comparison.transitions;
    if (guards !== undefined) sides.program.guardCounts?.set(guards);
    if (this.reached.differs(entry, steps) || kind !== 'copy')
      this.onPair?.(pair, () => this.pairsTo(number), {
        sides,
        successors,
        depth: this.depth,
        isRepeat,
      });
    return undefined;
  }

  private report(done: number): void {
    const { reached, tally, levels, current } = this;
    this.options.onProgress?.({
      states: reached.states,
      transitions: tally.transitions,
      depth: levels.length,
      queue: current.length - done + reached.queue.length,
      seconds: tally.seconds(),
    });
  }

  private result(verdict: LockstepResult['verdict'], message?: string): LockstepResult {
    const { levels, reached } = this;
    const complete = verdict === 'identical';
    return this.tally.result({
      verdict,
      complete,
      states: reached.states,
      depth: levels.length,
      levels,
      divergence: undefined,
      message,
    });
  }

  /** Reconstructs the path to an entry by running the code along the recorded choices. */
  private pairsTo(entry: number): PairPath<S, A> {
    const { sides, reached } = this;
    const out: Pair<S>[] = [];
    for (const n of reached.path(entry)) {
      const from = out.at(-1);
      const successors: CodeSuccessor<S, A>[] = [];
      if (from !== undefined) sides.codeSuccessors(from, successors, []);
      const hit = (from === undefined ? this.initial : successors)[reached.choiceOf(n)];
      if (hit === undefined || reached.find(hit) < 0)
        throw usageError(
          'The code is not deterministic: the same actions led to another state when they were repeated',
        );
      out.push(hit);
    }
    return out;
  }
}
