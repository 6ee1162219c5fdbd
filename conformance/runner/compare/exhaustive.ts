/** The exhaustive check: a breadth-first search over all reachable pairs of a code state and a specification state. */
import type { Tagged } from '../../../src/core/index.ts';
import { type Program, Visited } from '../../checker/index.ts';
import type { Binding } from './binding.ts';
import { divergenceAfter } from './divergence.ts';
import { Growth } from './growth.ts';
import { initialPairsUpTo } from './initial.ts';
import { type PairCheck, pairCheck } from './pair.ts';
import { type Divergence, type LockstepProgress, type LockstepResult, Tally } from './result.ts';
import { type CodeSuccessor, type Pair, type PairPath, pairA, pairB, Sides, STUTTER } from './sides.ts';
import { atOnce, type Waiting } from './waiting.ts';

export interface LockstepOptions {
  /** The check stops as incomplete after finding more pairs than this. Without a limit, it stops if it detects unbounded growth. */
  readonly maxStates?: number | undefined;
  readonly onProgress?: (p: LockstepProgress) => void;
  /** Called at the end for each likely mistake in the binding that affects only actions that were never taken. */
  readonly onWarning?: (text: string) => void;
}

/** The surroundings of a pair at which both sides agree. */
export interface Around<S, A extends Tagged> {
  readonly sides: Sides<S, A>;
  readonly successors: readonly CodeSuccessor<S, A>[];
  /** The number of states on the path to the pair. */
  readonly depth: number;
}

/** Called for each pair at which both sides agree, with a function that returns the path to it. */
export type OnPair<S, A extends Tagged> = (pair: Pair<S>, path: () => PairPath<S, A>, around: Around<S, A>) => void;

/** Checks one model exhaustively. @throws LayoutMismatch (see `withProgram`), TlaError */
export function lockstep<S, A extends Tagged>(
  program: Program,
  binding: Binding<S, A>,
  options: LockstepOptions = {},
  onPair?: OnPair<S, A>,
): LockstepResult {
  return atOnce(lockstepWaiting(program, binding, options, onPair));
}

/** Like `lockstep`, for code that may have to be awaited. */
export function* lockstepWaiting<S, A extends Tagged>(
  program: Program,
  binding: Binding<S, A>,
  options: LockstepOptions,
  onPair?: OnPair<S, A>,
): Waiting<LockstepResult> {
  const search = new Exhaustive(program, binding, options, onPair);
  const result = yield* search.run();
  if (options.onWarning !== undefined) for (const { text } of search.sides.doubts()) options.onWarning(text);
  return result;
}

/** Progress is reported after this many pairs. */
const PROGRESS_EVERY = 512;
/** A live system learns of this many upcoming states, so that it can run them in batches. */
const LOOKAHEAD = 256;

class Exhaustive<S, A extends Tagged> {
  readonly sides: Sides<S, A>;
  private readonly options: LockstepOptions;
  private readonly comparison: PairCheck<S, A>;
  /** The fingerprints of the pairs found so far. */
  private readonly visited: Visited = new Visited();
  private readonly tally: Tally<S, A>;
  private current: Pair<S>[] = [];
  private nextLevel: Pair<S>[] = [];
  private expanding = -1;
  private from: S | undefined;
  private depth = 0;
  private readonly levels: number[] = [];
  private readonly growth: Growth<S, A>;

  private readonly onPair: OnPair<S, A> | undefined;

  constructor(program: Program, binding: Binding<S, A>, options: LockstepOptions, onPair: OnPair<S, A> | undefined) {
    this.sides = new Sides(program, binding);
    this.options = options;
    this.onPair = onPair;
    this.tally = new Tally(this.sides);
    this.growth = new Growth(this.sides);
    this.comparison = pairCheck(
      this.sides,
      (c) => {
        // A step that changed nothing cannot lead to a new pair.
        if (c.state !== this.from) this.visit(c);
      },
      (pair) => this.visited.find(pairA(pair), pairB(pair)) >= 0,
    );
  }

  /** Records a pair, and queues it if it is new. */
  private visit(pair: Pair<S>): void {
    if (this.visited.add(pairA(pair), pairB(pair), this.expanding) >= 0) this.nextLevel.push(pair);
  }

  *run(): Waiting<LockstepResult> {
    if (this.sides.running !== undefined) yield* this.sides.running.prepare([]);
    const limit = this.options.maxStates ?? Infinity;
    const initial = initialPairsUpTo(this.sides, limit);
    if (initial === undefined)
      return this.result('incomplete', false, undefined, `the specification has more initial states than the limit of ${limit}`);
    if ('divergence' in initial) return this.result('divergent', false, initial.divergence);
    for (const pair of initial.pairs) this.visit(pair);
    this.swap();
    let first = 0;
    while (this.current.length > 0) {
      this.depth += 1;
      this.levels.push(this.current.length);
      const stop = yield* this.level(first);
      if (stop !== undefined) return stop;
      first += this.current.length;
      this.swap();
    }
    if (this.tally.steps === 0) return this.result('incomplete', false, undefined, 'no step was compared');
    const unwritten = [...this.sides.unwritten];
    if (unwritten.length > 0) return this.result('incomplete', false, undefined, `not written yet: ${unwritten.join(', ')}`);
    return this.result('identical', true);
  }

  /** Expands one level of the search, and returns a result if the check ends there. `first` is the index of the level's first pair. */
  private *level(first: number): Waiting<LockstepResult | undefined> {
    const { comparison, options, visited } = this;
    const { running } = this.sides;
    const limit = options.maxStates ?? Infinity;
    let i = 0;
    for (const pair of this.current) {
      this.expanding = first + i;
      this.from = pair.state;
      if (running?.isPrepared(pair.state) === false) {
        yield* running.prepare(this.current.slice(i, i + LOOKAHEAD).map(({ state }) => state));
        this.report(i);
      }
      if (!comparison.compare(pair)) {
        // A corrupted state has no path.
        this.sides.purity.verify(pair);
        return this.result('divergent', false, divergenceAfter(this.sides, pair, this.pairsTo(this.expanding), comparison));
      }
      this.tally.transitions += comparison.transitions;
      this.count(comparison.successors);
      this.onPair?.(pair, () => this.pairsTo(this.expanding), {
        sides: this.sides,
        successors: comparison.successors,
        depth: this.depth,
      });
      if (visited.count > limit) return this.result('incomplete', false, undefined, `the limit of ${limit} states was reached`);
      // An explicit limit already guarantees that the search ends. A live system has limits of its own.
      if (options.maxStates === undefined && running === undefined && this.growth.isDue(visited.count)) {
        const endless = this.growth.probe(visited.count, (n) => this.pairsTo(n));
        if (endless !== undefined) return this.result('incomplete', false, undefined, endless);
      }
      i += 1;
      if ((first + i) % PROGRESS_EVERY === 0) this.report(i);
    }
    return undefined;
  }

  /** Counts a pair's steps. Also visits the targets of stuttering steps, because the comparison does not report them. */
  private count(successors: readonly CodeSuccessor<S, A>[]): void {
    for (const c of successors) {
      this.tally.add(c);
      if (c.label === STUTTER) this.visit(c);
    }
  }

  private report(done: number): void {
    const { visited, tally, depth, current, nextLevel } = this;
    this.options.onProgress?.({
      states: visited.count,
      transitions: tally.transitions,
      depth,
      queue: current.length - done + nextLevel.length,
      seconds: tally.seconds(),
    });
  }

  private swap(): void {
    this.current = this.nextLevel;
    this.nextLevel = [];
  }

  private result(verdict: LockstepResult['verdict'], complete: boolean, divergence?: Divergence, message?: string): LockstepResult {
    return this.tally.result({
      verdict,
      complete,
      states: this.visited.count,
      depth: this.depth,
      levels: this.levels,
      divergence,
      message,
    });
  }

  /** Reconstructs the path to a pair by running the code along the recorded fingerprints. */
  private pairsTo(pair: number): PairPath<S, A> {
    const { sides, visited } = this;
    const out: (Pair<S> | CodeSuccessor<S, A>)[] = [];
    let candidates: readonly Pair<S>[] = sides.code.init().map((s) => sides.pair(s));
    for (const n of visited.path(pair)) {
      const hit = candidates.find((c) => pairA(c) === visited.fpA[n] && pairB(c) === visited.fpB[n]);
      if (hit === undefined) throw new Error('internal: a recorded pair could not be reached again');
      out.push(hit);
      const successors: CodeSuccessor<S, A>[] = [];
      sides.codeSuccessors(hit, successors, []);
      candidates = successors;
    }
    return out;
  }
}
