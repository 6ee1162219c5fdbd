/** The exhaustive check: breadth-first over all reachable pairs of code state and spec state. */
import type { Tagged } from '../../src/core/index.ts';
import { type Program, Visited } from '../checker/internal.ts';
import type { Binding } from './binding.ts';
import { divergenceOf, pathStep } from './divergence.ts';
import { Growth } from './growth.ts';
import { initialPairsUpTo } from './initial.ts';
import { type PairCheck, pairCheck } from './pair.ts';
import { type Divergence, type LockstepProgress, type LockstepResult, type PathStep, Tally } from './result.ts';
import { type CodeSuccessor, type Pair, pairA, pairB, Sides, STUTTER } from './sides.ts';

export interface LockstepOptions {
  /** Stop, incomplete, when more pairs than this were found. Without it the search stops where states grow without end. */
  readonly maxStates?: number;
  readonly onProgress?: (p: LockstepProgress) => void;
  /** Called at the end with what the binding may have wrong of actions that nobody took. */
  readonly onWarning?: (text: string) => void;
}

/** The pairs from an initial one to another; all but the first say by which action they were reached. */
export type PairPath<S, A> = readonly (Pair<S> | CodeSuccessor<S, A>)[];

/** Called with each pair on which both sides agree, and with a way to it. */
export type OnPair<S, A> = (pair: Pair<S>, path: () => PairPath<S, A>) => void;

/** Checks one model exhaustively. @throws LayoutMismatch (see `withProgram`), TlaError */
export function lockstep<S, A extends Tagged>(
  program: Program,
  binding: Binding<S, A>,
  options: LockstepOptions = {},
  onPair?: OnPair<S, A>,
): LockstepResult {
  const search = new Exhaustive(program, binding, options, onPair);
  const result = search.run();
  if (options.onWarning !== undefined) for (const { text } of search.sides.doubts()) options.onWarning(text);
  return result;
}

/** How often the clock is read. */
const PROGRESS_EVERY = 512;

class Exhaustive<S, A extends Tagged> {
  readonly sides: Sides<S, A>;
  private readonly options: LockstepOptions;
  private readonly comparison: PairCheck<S, A>;
  /** Pairs, by a fingerprint of both sides. */
  private readonly visited: Visited = new Visited();
  private readonly tally: Tally<S, A>;
  private current: Pair<S>[] = [];
  private following: Pair<S>[] = [];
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
    this.comparison = pairCheck(this.sides, (c) => {
      // A step that changed nothing leads back to where it came from.
      if (c.state !== this.from) this.visit(c);
    });
  }

  /** Marks a pair, and has it expanded in its turn if it is new. */
  private visit(pair: Pair<S>): void {
    if (this.visited.add(pairA(pair), pairB(pair), this.expanding) >= 0) this.following.push(pair);
  }

  run(): LockstepResult {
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
      const stop = this.level(first);
      if (stop !== undefined) return stop;
      first += this.current.length;
      this.swap();
    }
    if (this.tally.steps === 0) return this.result('incomplete', false, undefined, 'no step was compared');
    const open = [...this.sides.unwritten];
    if (open.length > 0) return this.result('incomplete', false, undefined, `not written yet: ${open.join(', ')}`);
    return this.result('identical', true);
  }

  /** Expands one level, whose first pair has the number `first`. @returns the result if the check ends here */
  private level(first: number): LockstepResult | undefined {
    const { comparison, options, visited } = this;
    const limit = options.maxStates ?? Infinity;
    let i = 0;
    for (const pair of this.current) {
      this.expanding = first + i;
      this.from = pair.state;
      if (!comparison.compare(pair)) {
        const path = this.pathTo(this.expanding);
        return this.result('divergent', false, divergenceOf(this.sides, pair, path, comparison.mismatches, comparison.successors));
      }
      this.tally.transitions += comparison.transitions;
      this.count(comparison.successors);
      this.onPair?.(pair, () => this.pairsTo(this.expanding));
      if (visited.count > limit) return this.result('incomplete', false, undefined, `the limit of ${limit} states was reached`);
      // Who says how many states there may be has an end.
      if (options.maxStates === undefined && this.growth.isDue(visited.count)) {
        const endless = this.growth.look(visited.count, (n) => this.pairsTo(n));
        if (endless !== undefined) return this.result('incomplete', false, undefined, endless);
      }
      i += 1;
      if ((first + i) % PROGRESS_EVERY === 0) this.report(i);
    }
    return undefined;
  }

  /** Counts the steps of a pair; those of the code that are none of the spec lead to pairs, too. */
  private count(successors: readonly CodeSuccessor<S, A>[]): void {
    for (const c of successors) {
      this.tally.add(c);
      if (c.label === STUTTER) this.visit(c);
    }
  }

  private report(done: number): void {
    const { visited, tally, depth, current, following } = this;
    this.options.onProgress?.({
      states: visited.count,
      transitions: tally.transitions,
      depth,
      queue: current.length - done + following.length,
      seconds: tally.seconds(),
    });
  }

  private swap(): void {
    this.current = this.following;
    this.following = [];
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

  private pathTo(pair: number): readonly PathStep[] {
    return this.pairsTo(pair).map((p) => pathStep(this.sides, p));
  }

  /** The pairs from an initial one to another, found again by running the code along the recorded path. */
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
