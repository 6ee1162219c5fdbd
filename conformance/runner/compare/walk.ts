/** Random walks, for models that are too large to search exhaustively. Each pair on a walk is compared in full. */
import type { Tagged } from '../../../src/core/index.ts';
import { type Program, Random, Visited } from '../../checker/index.ts';
import type { Binding } from './binding.ts';
import { divergenceAfter } from './divergence.ts';
import type { OnPair } from './exhaustive.ts';
import { initialPairs } from './initial.ts';
import { type PairCheck, pairCheck } from './pair.ts';
import { type Divergence, type LockstepProgress, type LockstepResult, Tally } from './result.ts';
import { type CodeSuccessor, type Pair, pairA, pairB, Sides, STUTTER } from './sides.ts';
import { Swarm } from './swarm.ts';
import { atOnce, type Waiting } from './waiting.ts';

export interface WalkOptions {
  readonly walks: number;
  /** The maximum number of steps in one walk. */
  readonly depth: number;
  /** The same seed gives the same walks. */
  readonly seed: number;
  /** The actions to take seldom, by their names in the code or in the specification. */
  readonly rare?: readonly string[] | undefined;
  readonly onProgress?: (p: LockstepProgress) => void;
  /** Called at the end for each likely mistake in the binding that affects only actions that were never taken. */
  readonly onWarning?: (text: string) => void;
}

/** Checks one model along random walks. The result is never complete. @throws LayoutMismatch (see `withProgram`), TlaError */
export function walks<S, A extends Tagged>(
  program: Program,
  binding: Binding<S, A>,
  options: WalkOptions,
  onPair?: OnPair<S, A>,
): LockstepResult {
  return atOnce(walksWaiting(program, binding, options, onPair));
}

/** Like `walks`, for code that may have to be awaited. */
export function* walksWaiting<S, A extends Tagged>(
  program: Program,
  binding: Binding<S, A>,
  options: WalkOptions,
  onPair?: OnPair<S, A>,
): Waiting<LockstepResult> {
  const search = new Walks(program, binding, options, onPair);
  const result = yield* search.run();
  const known = [...search.sides.actionTypes, ...program.instances.map(({ name }) => name)];
  const unknown = options.rare?.find((name) => !known.includes(name));
  if (unknown !== undefined && result.verdict !== 'divergent')
    options.onWarning?.(`walks.rare names ${unknown}, which is not an action of this model`);
  if (options.onWarning !== undefined) for (const { text } of search.sides.doubts()) options.onWarning(text);
  return result;
}

/** Progress is reported after this many steps. */
const PROGRESS_EVERY = 64;

class Walks<S, A extends Tagged> {
  readonly sides: Sides<S, A>;
  private readonly options: WalkOptions;
  private readonly comparison: PairCheck<S, A>;
  private readonly visited: Visited = new Visited();
  private readonly onPair: OnPair<S, A> | undefined;
  private readonly tally: Tally<S, A>;
  /** The successors of the last compared pair that satisfy the constraints. */
  private within: CodeSuccessor<S, A>[] = [];
  private depth = 0;
  private steps = 0;

  constructor(program: Program, binding: Binding<S, A>, options: WalkOptions, onPair: OnPair<S, A> | undefined) {
    this.onPair = onPair;
    this.sides = new Sides(program, binding);
    this.options = options;
    this.tally = new Tally(this.sides);
    this.comparison = pairCheck(this.sides, (c) => this.within.push(c));
  }

  *run(): Waiting<LockstepResult> {
    const { options } = this;
    if (this.sides.running !== undefined) yield* this.sides.running.prepare([]);
    const initial = initialPairs(this.sides);
    if ('divergence' in initial) return this.result('divergent', initial.divergence);
    for (let n = 0; n < options.walks; n++) {
      const random = Random.forRun(options.seed, n);
      const start = random.pick(initial.pairs);
      const divergence = start === undefined ? undefined : yield* this.walk(start, new Swarm(random));
      if (divergence !== undefined) return this.result('divergent', divergence);
    }
    if (this.tally.steps === 0) return this.result('incomplete', undefined, 'no step was compared');
    const unwritten = [...this.sides.unwritten];
    if (unwritten.length > 0) return this.result('incomplete', undefined, `not written yet: ${unwritten.join(', ')}`);
    return this.result('identical');
  }

  /** Runs one walk, and returns the divergence that ends it, if any. */
  private *walk(start: Pair<S>, swarm: Swarm): Waiting<Divergence | undefined> {
    const { comparison, options, sides } = this;
    const path: (Pair<S> | CodeSuccessor<S, A>)[] = [start];
    let at = start;
    for (;;) {
      this.depth = Math.max(this.depth, path.length);
      this.within = [];
      if (sides.running?.isPrepared(at.state) === false) yield* sides.running.prepare([at.state]);
      if (!comparison.compare(at)) return divergenceAfter(sides, at, path, comparison);
      this.count(at);
      const next = path.length > options.depth ? undefined : this.choose(at, swarm);
      this.onPair?.(at, () => [...path], { sides, successors: comparison.successors, depth: path.length });
      if (next === undefined) return undefined;
      path.push(next);
      at = next;
    }
  }

  private choose(at: Pair<S>, swarm: Swarm): CodeSuccessor<S, A> | undefined {
    const { sides, visited } = this;
    const { rare = [] } = this.options;
    const steps = [...this.within, ...this.comparison.successors.filter((c) => c.label === STUTTER)];
    const moving = steps.filter((c) => pairA(c) !== pairA(at) || pairB(c) !== pairB(at) || c.formA !== at.formA);
    return swarm.choose(
      moving.map((step) => ({
        step,
        // A running server handles all messages in one action, so the steps of the specification tell more.
        action: step.claim.steps[0]?.name ?? step.action.type,
        // By convention, the first parameter of an action is the process that takes it.
        actor: sides.action(step.claim.steps[0]?.label ?? STUTTER)?.parameters[0]?.value,
        isRare: rare.includes(step.action.type) || rare.includes(step.claim.steps[0]?.name ?? ''),
        isNew: visited.find(pairA(step), pairB(step)) < 0,
      })),
    );
  }

  /** Reports progress, and counts a pair's steps on the first visit only. */
  private count(at: Pair<S>): void {
    this.steps += 1;
    if (this.steps % PROGRESS_EVERY === 0) {
      const { tally, depth } = this;
      const { transitions } = tally;
      this.options.onProgress?.({ states: this.visited.count, transitions, depth, queue: 0, seconds: tally.seconds() });
    }
    if (this.visited.add(pairA(at), pairB(at), -1) < 0) return;
    this.tally.transitions += this.comparison.transitions;
    for (const c of this.comparison.successors) this.tally.add(c);
  }

  private result(verdict: LockstepResult['verdict'], divergence?: Divergence, message?: string): LockstepResult {
    return this.tally.result({ verdict, complete: false, states: this.visited.count, depth: this.depth, divergence, message });
  }
}
