/**
 * Generates random walks, to check models that are too large to search and to produce traces
 * for replay. Invariants are checked on every generated state, including the successors that are
 * not taken.
 */

import { type Audit, auditOf } from '../audit/audit.ts';
import { usageError } from '../common/errors.ts';
import { hasEffects, usesChance, usesRegisters } from '../compile/analysis/analysis.ts';
import type { Program } from '../compile/program/program.ts';
import type { Model } from '../semantics/model.ts';
import type { Statistics } from '../semantics/run.ts';
import { type CheckOptions, withoutSearch, withPostconditions } from './check.ts';
import { confirmed } from './confirm.ts';
import { resultOf } from './expand.ts';
import type { CheckResult, Trace } from './result.ts';
import { withProgram } from './stepper.ts';
import { Visited } from './visited.ts';
import {
  isLast,
  isSampled,
  labelled,
  type Run,
  Transcript,
  Walker,
  type WalkOptions,
} from './walker.ts';

export interface SimulateOptions
  extends Pick<CheckOptions, 'checkDeadlock' | 'onProgress' | 'onPrint' | 'coverage' | 'audit'> {
  /** The number of behaviours. */
  readonly runs: number;
  /** The maximum number of steps in one behaviour. */
  readonly depth: number;
  /** The same seed gives the same behaviours. */
  readonly seed: number;
  /**
   * The names of actions to take seldom. Crashes and timeouts, for example, otherwise undo progress
   * as fast as it is made.
   */
  readonly rare?: readonly string[] | undefined;
  /**
   * Steers the behaviours to rare situations, in one thread. Each behaviour takes much longer.
   * Default: false.
   */
  readonly guided?: boolean | undefined;
  /** Keep the behaviours for the result. */
  readonly keep?: boolean;
  /** No new behaviour starts after this many seconds. Default: no limit. */
  readonly seconds?: number | undefined;
  /**
   * Skips the parts of properties that constrain the initial state, as TLC does. Default: false.
   */
  readonly skipsInitial?: boolean;
}

/**
 * The result of a simulation. `ok` means only that no violation was found, so `complete` is false
 * unless there was nothing to explore.
 */
export interface SimulateResult extends CheckResult {
  readonly simulation: { readonly runs: number; readonly depth: number; readonly seed: number };
  /** The behaviours, if they were to be kept. */
  readonly behaviours: readonly Trace[];
  /** How long the behaviours were, in steps. */
  readonly lengths?: { readonly mean: number; readonly variance: number };
}

/** The threads that run the behaviours of a simulation. */
export interface Crew {
  /**
   * Runs `count` behaviours, starting with number `first`, and returns them in order. Those after
   * one that ends the simulation may be missing.
   */
  round(first: number, count: number): readonly Run[];
  /** States generated so far. */
  generated(): number;
  /** Releases the threads. */
  close(): void;
}

/**
 * The inputs for making a `Crew`: this thread's walker, its visited states and a progress callback.
 */
export interface Duty {
  readonly program: Program;
  readonly options: WalkOptions;
  readonly known: Visited;
  readonly walker: Walker;
  readonly report: () => void;
}

type Gather = (duty: Duty) => Crew;

/**
 * Runs random walks of a model. Evaluation errors are part of the result.
 * @param gather makes the threads that run the behaviours, which does not change the result. The
 *   default is this thread alone, and a model that uses registers or random operators always runs
 *   so.
 * @throws TlaError
 */
export function simulateModel(
  model: Model,
  options: SimulateOptions,
  gather: Gather = alone,
): SimulateResult {
  const started = performance.now();
  const seconds = (): number => (performance.now() - started) / 1000;
  const { runs, depth, seed } = options;
  const checkDeadlock = options.checkDeadlock ?? model.checkDeadlock;
  const ordered = usesRegisters(model) || usesChance(model) || hasEffects(model);
  const { guided = false } = options;
  if (guided && ordered)
    throw usageError(
      'guided behaviours repeat steps, so the specification must use no registers, random operators or side effects',
    );
  // A behaviour must not depend on earlier behaviours, even through the order of the strings that
  // they created.
  if (!ordered) model.heap.sealNames();
  model.run.start({ mode: 'simulate', checkDeadlock, seed, depth, traces: runs });
  const early = withoutSearch(model, seconds, options.onPrint);
  if (early !== undefined)
    return {
      ...confirmed(model, early, options.audit),
      simulation: { runs: 0, depth, seed },
      behaviours: [],
    };
  const transcript = new Transcript(options.onPrint ?? (() => {}));
  const result = withProgram(
    model,
    (program) => {
      transcript.restart();
      const simulation = new Simulation(
        program,
        options,
        transcript,
        seconds,
        ordered || guided ? undefined : gather,
      );
      try {
        return simulation.run(runs);
      } finally {
        simulation.crew.close();
      }
    },
    {
      coverage: options.coverage,
      temporal: model.liveness.length > 0 && 'walks',
      onPrint: (text) => transcript.print(text),
    },
  );
  return confirmed(
    model,
    withPostconditions(model, result, seconds, options.onPrint),
    options.audit,
  );
}

/** How often the clock is read, in steps. */
const PROGRESS_EVERY = 64;

function alone({ walker, report }: Duty): Crew {
  const look = every(PROGRESS_EVERY, report);
  return {
    round: (first, count) => walkAlone(walker, first, count, look),
    generated: () => walker.generatedInAll,
    close: () => {},
  };
}

/** Returns a function that calls `act` on every `n`-th call. */
export function every(n: number, act: () => void): () => void {
  let calls = 0;
  return () => {
    calls += 1;
    if (calls % n === 0) act();
  };
}

/** Runs a round of behaviours in this thread. @param look is called at every step */
export function walkAlone(
  walker: Walker,
  first: number,
  count: number,
  look: () => void,
): readonly Run[] {
  const goesOn = (): boolean => {
    look();
    return true;
  };
  const done: Run[] = [];
  for (let n = first; n < first + count; n++) {
    const run = walker.walk(n, false, goesOn);
    if (run === undefined) break;
    done.push(run);
    if (isLast(run)) break;
  }
  return done;
}

/**
 * The maximum number of behaviours in a round. Behaviours prefer states that earlier rounds did not
 * visit. Within a round they are independent, so threads can run them in parallel. With registers
 * or random operators, a round has one behaviour.
 */
const ROUND = 128;

/** Accumulates the results of the behaviours so far. */
class Simulation {
  readonly crew: Crew;
  private readonly program: Program;
  private readonly options: SimulateOptions;
  private readonly transcript: Transcript;
  private readonly seconds: () => number;
  private readonly walker: Walker;
  private readonly audit: Audit | undefined;
  /** The maximum number of behaviours in a round. */
  private readonly round: number;
  private readonly known: Visited = new Visited();
  private readonly taken: Float64Array;
  private readonly cutOff: Float64Array;
  private readonly found: Float64Array;
  private readonly guards: Float64Array;
  private readonly behaviours: Trace[] = [];
  /** The sum of the lengths, and that of their squares. */
  private steps = 0;
  private squares = 0;
  private generated = 0;
  private initial = 0;
  private depth = 0;
  /** A lower bound on the number of states. */
  private atLeast = 0;

  constructor(
    program: Program,
    options: SimulateOptions,
    transcript: Transcript,
    seconds: () => number,
    gather: Gather | undefined,
  ) {
    this.program = program;
    this.options = options;
    this.transcript = transcript;
    this.seconds = seconds;
    this.taken = new Float64Array(program.instances.length);
    this.cutOff = new Float64Array(program.instances.length);
    this.found = new Float64Array(program.instances.length);
    this.guards = new Float64Array(program.guardCounts?.length ?? 0);
    const {
      depth,
      seed,
      rare,
      guided,
      keep = false,
      checkDeadlock = program.model.checkDeadlock,
      skipsInitial = false,
    } = options;
    this.audit = auditOf(program, options.audit);
    const walkOptions = {
      depth,
      seed,
      rare,
      guided,
      keep,
      checkDeadlock,
      skipsInitial,
      audit: this.audit?.mode,
    };
    const { known } = this;
    this.walker = new Walker(program, walkOptions, known, transcript);
    this.round = gather === undefined ? 1 : ROUND;
    const duty = {
      program,
      options: walkOptions,
      known,
      walker: this.walker,
      report: () => this.report(),
    };
    this.crew = (gather ?? alone)(duty);
  }

  run(runs: number): SimulateResult {
    const { model } = this.program;
    model.run.leave();
    const { seconds = Number.POSITIVE_INFINITY } = this.options;
    for (let first = 0; first < runs; ) {
      if (first > 0 && this.seconds() > seconds) return this.result(first, undefined);
      // The first rounds are short, because most states are new then.
      const count = Math.min(Math.max(1, first), this.round, runs - first);
      const traces = first + 1;
      model.run.statistics = () => this.statistics(traces);
      for (const run of this.crew.round(first, count)) {
        this.accept(run);
        if (isLast(run)) return this.result(run.index + 1, run);
      }
      first += count;
    }
    return this.result(runs, undefined);
  }

  private accept(run: Run): void {
    for (const text of run.prints) this.transcript.say(text);
    if (run.thrown !== undefined) throw run.thrown;
    const { known, found } = this;
    this.generated += run.generated;
    this.initial = run.initial ?? this.initial;
    const { length } = run.instances;
    this.depth = Math.max(this.depth, length);
    // The initial state is not a step. As in TLC, a violating behaviour counts as length 0.
    const steps = run.end === undefined ? Math.max(0, length - 1) : 0;
    this.steps += steps;
    this.squares += steps ** 2;
    addTo(this.taken, run.taken);
    addTo(this.cutOff, run.cutOff);
    if (run.guards !== undefined) addTo(this.guards, run.guards);
    const { fingerprints, instances } = run;
    for (let i = 0; i < fingerprints.length / 2; i++) {
      const instance = instances[i] ?? -1;
      const fresh = known.add(fingerprints[2 * i] ?? 0, fingerprints[2 * i + 1] ?? 0, -1) >= 0;
      if (fresh && instance >= 0) found[instance] = (found[instance] ?? 0) + 1;
    }
    if (this.options.keep === true && run.states.length > 0) this.behaviours.push(this.trace(run));
    if (this.audit !== undefined && run.end === undefined) this.auditRun(this.audit, run);
  }

  /**
   * This thread audits the behaviours of all threads, so that their number does not change the
   * sample.
   */
  private auditRun(audit: Audit, { index, states, instances }: Run): void {
    if (index === 0) audit.initial();
    // The last state was not expanded.
    states.slice(0, -1).forEach((values, i) => {
      audit.sample.step(instances[i + 1] ?? 0);
      const isCandidate = audit.mode === 'all' || isSampled(index) || audit.sample.fresh.length > 0;
      if (isCandidate && audit.wants(i + 1, this.generated)) audit.state(values);
    });
  }

  private report(): void {
    const { known, walker, depth } = this;
    this.atLeast = Math.max(this.atLeast, known.count + walker.fresh);
    this.options.onProgress?.({
      generated: this.crew.generated(),
      distinct: this.atLeast,
      depth,
      queue: 0,
      seconds: this.seconds(),
      initialSoFar: walker.initialSoFar,
    });
  }

  /** The statistics for TLCGet during behaviour number `traces`, counted from 1. */
  private statistics(traces: number): Statistics {
    const { known, walker, crew, depth } = this;
    const initial = walker.initial ?? this.initial;
    const simulated = { steps: walker.actionsTaken, ...this.lengths(Math.max(1, traces - 1)) };
    return {
      generated: crew.generated(),
      distinct: known.count + walker.fresh,
      initial,
      queue: 0,
      diameter: depth,
      traces,
      simulated,
    };
  }

  private lengths(runs: number): NonNullable<SimulateResult['lengths']> {
    const mean = this.steps / runs;
    return { mean, variance: Math.max(0, this.squares / runs - mean ** 2) };
  }

  private trace(run: Run): Trace {
    const { program } = this;
    return {
      variables: program.model.module.variables.map((v) => v.name),
      states: labelled(program, run),
    };
  }

  /** @param last the behaviour that ended the simulation */
  private result(runs: number, last: Run | undefined): SimulateResult {
    const { generated, known, depth, initial, taken, found, cutOff, options } = this;
    const coverage = this.program.coverage(this.guards);
    return {
      ...resultOf(
        this.program,
        { generated, distinct: known.count, initial, taken, found, cutOff },
        last?.end,
      ),
      // A collision hides no state from a simulation.
      collisionProbability: 0,
      seconds: this.seconds(),
      depth,
      trace:
        last?.end?.trace ??
        (last?.end === undefined || last.states.length === 0 ? undefined : this.trace(last)),
      simulation: { runs, depth: options.depth, seed: options.seed },
      behaviours: this.behaviours,
      ...(this.audit && { audit: this.audit.summary }),
      lengths: this.lengths(Math.max(1, last?.end === undefined ? runs : runs - 1)),
      ...(coverage === undefined ? {} : { coverage }),
    };
  }
}

function addTo(sums: Float64Array, more: Float64Array): void {
  for (let i = 0; i < sums.length; i++) sums[i] = (sums[i] ?? 0) + (more[i] ?? 0);
}
