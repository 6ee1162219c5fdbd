/**
 * Breadth-first search over a compiled model, with the same order and counts as TLC with one
 * worker. It stops at the first violation, whose trace is therefore a shortest one.
 */
import { compileProgram, type Program } from '../compile/program/program.ts';
import { withoutProperties } from '../semantics/model.ts';
import type { Statistics } from '../semantics/run.ts';
import { Expander, type ExpandOptions, limitReached, resultOf, type Stop } from './expand.ts';
import { type InParts, whole } from './parts.ts';
import { behaviourOf, traceOf } from './paths.ts';
import type { CheckResult, Progress, Trace } from './result.ts';
import { Canonical } from './symmetry.ts';
import { collisionProbability, Frontier, Visited } from './visited.ts';

export interface SearchOptions extends ExpandOptions {
  /** Stop, incomplete, when more distinct states than this were found. */
  readonly maxStates: number;
  /** Stop, incomplete, after this many levels. */
  readonly maxDepth: number;
  readonly onProgress: ((p: Progress) => void) | undefined;
  /**
   * If given, the search continues after a violation and reports each one with its trace. This
   * works only on one thread.
   */
  readonly onViolation?: ((stop: Stop, trace: Trace | undefined) => void) | undefined;
  readonly countDegrees?: boolean | undefined;
  /** Whether to look for cycles that violate a temporal property after the search. */
  readonly cycles?: 'at the end' | 'never' | undefined;
  /** Called once the initial states have been computed without a violation. */
  readonly onInitial?:
    | ((found: { readonly generated: number; readonly distinct: number }) => void)
    | undefined;
}

/** A finished search. */
export interface Explored {
  result(): CheckResult;
  /** Rebuilds the states with these numbers in the recorded graph, and the actions between them. */
  behaviour(numbers: readonly number[]): Trace['states'];
}

/** The specification ended the search, which is not a violation. */
export const ENDED: Stop = {
  verdict: 'ok',
  message: 'the specification ended the search by TLCSet("exit", TRUE)',
  at: -1,
};

/** Below this collision probability, the fingerprints are not scanned. */
const NEGLIGIBLE = 1e-10;

/** How often the clock is read. */
const PROGRESS_EVERY = 1024;
/** The number of states that are expanded between pauses. */
const PART = 64;

/**
 * Whether a stopped search had found a state of the next level. As in TLC, the reported depth is
 * that of the last new state.
 */
export function reachedNextLevel(stop: Stop | undefined, foundOthers: boolean): boolean {
  if (stop === undefined || stop.fresh === true) return stop !== undefined;
  const isExpanding = stop.at >= 0 && (stop.verdict === 'deadlock' || stop.verdict === 'error');
  return foundOthers && (stop.fresh === false || isExpanding);
}

export class Search implements Explored {
  depth = 0;
  complete = false;
  stop: Stop | undefined;
  readonly visited: Visited = new Visited();
  private readonly levels: number[] = [];
  private frontierBytes = 0;
  private readonly program: Program;
  private readonly options: SearchOptions;
  private readonly expander: Expander;
  private current = new Frontier();
  private following = new Frontier();
  private firstOfLevel = 0;
  /** The offset of the next row to expand in this level. */
  private row = 0;
  /** The violations to report once the current state is expanded. */
  private readonly violations: Stop[] = [];
  /** A further failure after the search stopped, and the number of states before it. */
  private other: Stop | undefined;
  private judged = Infinity;
  /** A second program, which rebuilds traces while the first is busy. */
  private second: Program | undefined;

  constructor(program: Program, options: SearchOptions) {
    this.program = program;
    this.options = options;
    const { onViolation, witness } = options;
    const hears =
      onViolation === undefined
        ? witness
        : { ...witness, violation: (stop: Stop) => void this.violations.push(stop) };
    this.expander = new Expander(program, { ...options, witness: hears }, this.visited, {
      push: (p) => this.following.push(p),
    });
  }

  /** Runs the search to its end. */
  run(): void {
    whole(this.parts());
  }

  *parts(): InParts<void> {
    const { options } = this;
    const { run } = this.program.model;
    run.leave();
    run.statistics = () => this.statistics();
    run.behaviour = () => this.leading();
    this.program.setSink(this.expander);
    const started = performance.now();
    this.stop = this.expander.init((progress) =>
      options.onProgress?.({ ...progress, seconds: (performance.now() - started) / 1000 }),
    );
    if (this.violations.length > 0) this.tell();
    if (this.stop === undefined) {
      options.onInitial?.({ generated: this.expander.initial, distinct: this.visited.count });
      this.swap();
      while (this.current.count > 0 && this.stop === undefined) {
        if (run.ended) this.stop = ENDED;
        else yield* this.level(started);
      }
    }
    if (reachedNextLevel(this.stop, this.following.count > 0)) this.depth += 1;
    this.complete = this.stop === undefined;
  }

  /** Expands one level. */
  private *level(started: number): InParts<void> {
    const { current, options } = this;
    this.depth += 1;
    if (this.depth >= options.maxDepth) {
      this.stop = limitReached(options.maxDepth, 'levels');
      return;
    }
    this.row = 0;
    for (let i = 0; i < current.count; i += PART) {
      this.expand(i, Math.min(i + PART, current.count), started);
      if (this.stop !== undefined) return;
      yield;
    }
    this.swap();
  }

  /** Expands this level's states from `from` up to, but excluding, `to`. */
  private expand(from: number, to: number, started: number): void {
    const { current, options, visited, expander } = this;
    const { run } = this.program.model;
    let { row } = this;
    for (let i = from; i < to; i++) {
      const n = this.firstOfLevel + i;
      this.stop = expander.expand(
        current.rows,
        row,
        n,
        visited.fingerprintA(n),
        visited.fingerprintB(n),
        this.depth,
      );
      if (this.violations.length > 0) this.tell();
      if (this.stop !== undefined) return this.takeOthers(this.stop, row, n);
      row += expander.length;
      if (run.ended) {
        this.stop = ENDED;
        if (this.following.count > 0) this.depth += 1;
        return;
      }
      if (visited.count > options.maxStates) {
        this.stop = limitReached(options.maxStates, 'distinct states');
        return;
      }
      if (i % PROGRESS_EVERY === 0 && options.onProgress !== undefined) {
        const queue = current.count - i + this.following.count;
        const seconds = (performance.now() - started) / 1000;
        options.onProgress({
          generated: expander.generated,
          distinct: visited.count,
          depth: this.depth,
          queue,
          seconds,
        });
      }
    }
    this.row = row;
  }

  /**
   * After an evaluation error in an invariant, TLC expands the state again to explain it. The
   * failing successor is known by then, so TLC reaches the other successors. They are checked and
   * count as distinct states, but not as generated states.
   */
  private takeOthers(stop: Stop, row: number, n: number): void {
    const { current, visited, expander } = this;
    if (stop.verdict !== 'error' || stop.fresh !== true) return;
    this.judged = visited.count;
    const { generated, initial, taken, found, cutOff } = expander;
    const before = {
      generated,
      initial,
      taken: taken.slice(),
      found: found.slice(),
      cutOff: cutOff.slice(),
    };
    const { run } = this.program.model;
    const other = run.aside(() =>
      expander.expand(
        current.rows,
        row,
        n,
        visited.fingerprintA(n),
        visited.fingerprintB(n),
        this.depth,
      ),
    );
    expander.resume({ ...before, distinct: expander.distinct });
    if (other?.verdict === 'error') this.other = other;
  }

  private tell(): void {
    for (const stop of this.violations.splice(0))
      this.options.onViolation?.(stop, this.trace(stop));
    this.program.setSink(this.expander);
  }

  private swap(): void {
    this.firstOfLevel += this.current.count;
    this.frontierBytes = Math.max(
      this.frontierBytes,
      this.current.bytes() + this.following.bytes(),
    );
    [this.current, this.following] = [this.following, this.current];
    this.following.clear();
    if (this.current.count > 0) this.levels.push(this.current.count);
  }

  /** The statistics for TLCGet. */
  private statistics(): Statistics {
    const { visited, depth, current } = this;
    const { generated, initial } = this.expander;
    const over = this.complete || this.stop !== undefined;
    const deeper = !over && visited.count > this.firstOfLevel + current.count ? 1 : 0;
    const queue = over ? this.queue : this.waiting;
    return {
      generated,
      distinct: visited.count,
      initial,
      queue,
      diameter: Math.max(1, depth + deeper),
    };
  }

  /** As in TLC, an initial state is queued before it is checked, and a successor afterwards. */
  private get waiting(): number {
    const { expanding } = this.expander;
    if (this.complete) return 0;
    return expanding < 0
      ? this.visited.count
      : this.firstOfLevel + this.current.count - expanding - 1 + this.following.count;
  }

  /** States that were found but not expanded. */
  private get queue(): number {
    if (this.complete) return 0;
    // The current state counts too, unless its expansion finished.
    const { expanding } = this.expander;
    return Math.max(
      0,
      this.visited.count - Math.max(0, this.stop === ENDED ? expanding + 1 : expanding),
    );
  }

  behaviour(numbers: readonly number[]): Trace['states'] {
    return behaviourOf(this.program, this.visited, this.expander.canonical, numbers);
  }

  /** The smallest distance between two fingerprints. */
  private closest(): number | undefined {
    const { count, fpA, fpB } = this.visited;
    if (!this.complete || collisionProbability(this.expander.generated, count) < NEGLIGIBLE)
      return undefined;
    const fingerprints = new BigUint64Array(count);
    const halves = new Int32Array(fingerprints.buffer);
    for (let n = 0; n < count; n++) {
      halves[2 * n] = fpB[n] ?? 0;
      halves[2 * n + 1] = fpA[n] ?? 0;
    }
    fingerprints.sort();
    let least = 2n ** 64n;
    for (let n = 1; n < count; n++) {
      const distance = (fingerprints[n] ?? 0n) - (fingerprints[n - 1] ?? 0n);
      if (distance < least) least = distance;
    }
    return Number(least);
  }

  private degrees(): ReadonlyMap<number, number> {
    const { parent, count } = this.visited;
    // The state that was being expanded when the search stopped is not counted, unless its steps
    // were taken again.
    const expanded = this.complete
      ? count
      : Math.max(0, this.expander.expanding + (this.judged === Infinity ? 0 : 1));
    const found = new Int32Array(expanded);
    for (let n = 0; n < Math.min(count, this.judged); n++) {
      const from = parent[n] ?? -1;
      if (from >= 0 && from < expanded) found[from] = (found[from] ?? 0) + 1;
    }
    const degrees = new Map<number, number>();
    for (const degree of found) degrees.set(degree, (degrees.get(degree) ?? 0) + 1);
    return degrees;
  }

  /**
   * The behaviour up to the current state. A second program rebuilds it, because the first is in
   * the middle of a step.
   */
  private leading(): readonly (readonly number[])[] {
    const { expanding } = this.expander;
    if (expanding < 0) return [];
    const { model, layout } = this.program;
    const program = this.second ?? compileProgram(withoutProperties(model), layout);
    this.second = program;
    const canonical =
      this.options.permutations.length > 0
        ? new Canonical(program, this.options.permutations)
        : undefined;
    const { run } = model;
    const { level, action, ended, statistics, behaviour, chance } = run;
    run.chance = chance.copy();
    const states = behaviourOf(program, this.visited, canonical, this.visited.path(expanding));
    Object.assign(run, { level, action, ended, statistics, behaviour, chance });
    return states.map(({ values }) => values);
  }

  private trace(stop: Stop | undefined): Trace | undefined {
    return traceOf(this.program, this.visited, this.expander.canonical, stop);
  }

  result(): CheckResult {
    const { program, options, other } = this;
    // Read the coverage first, because building the trace repeats some steps.
    const coverage = program.coverage();
    const closest = options.countDegrees ? this.closest() : undefined;
    return {
      ...resultOf(program, this.expander, this.stop),
      depth: this.depth,
      queue: this.queue,
      complete: this.complete,
      memory: {
        visited: this.visited.bytes(),
        frontier: this.frontierBytes,
        values: program.model.heap.bytes(),
        disk: 0,
      },
      trace: this.trace(this.stop),
      ...(coverage && { coverage }),
      levels: this.levels,
      waiting: this.waiting,
      ...(options.countDegrees && { degrees: this.degrees() }),
      ...(other?.error && {
        otherError: {
          error: other.error,
          trace: this.trace(other),
          isOfAction: other.last === undefined,
        },
      }),
      ...(closest === undefined ? {} : { closest }),
    };
  }
}
