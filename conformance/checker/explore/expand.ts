/**
 * Checks each generated state in TLC's order: whether it is new, satisfies the constraints, or
 * violates a property. New states are then queued. The search provides the visited set and the
 * queue, and decides which thread expands each state.
 */

import type { Audit } from '../audit/audit.ts';
import { nth } from '../common/cast.ts';
import { evaluationError, type TlaError } from '../common/errors.ts';
import { constraintsShow } from '../compile/analysis/analysis.ts';
import { stateFingerprint } from '../compile/natives/java-values.ts';
import type { Predicate, Program, Sink } from '../compile/program/program.ts';
import type { Observer } from '../vacuity/observer.ts';
import type { Watch } from '../vacuity/watch.ts';
import { Heap, type Permutation } from '../values/heap.ts';
import { type BehaviourGraph, cutsStepsToKnown } from './behaviour-graph.ts';
import {
  type CheckResult,
  type Coverage,
  emptyResult,
  type Progress,
  type Verdict,
} from './result.ts';
import { Canonical } from './symmetry.ts';
import type { SymmetryAudit } from './symmetry-audit.ts';
import { collisionProbability, Recent } from './visited.ts';

/** The states that were reached, by fingerprint. */
export interface Known {
  /** Adds a state. @returns its number, or -1 when the fingerprint is known */
  add(a: number, b: number, parent: number): number;
  /** The number of a state by its fingerprint, or -1. */
  find(a: number, b: number): number;
}

/** The queue of states that have not been expanded yet. */
export interface Waiting {
  /** Appends the next state of a program, which has this number and this fingerprint. */
  push(program: Program, n: number, a: number, b: number): void;
}

/** Why a search ended early. */
export interface Stop {
  readonly verdict: Verdict;
  readonly property?: string;
  readonly message?: string;
  readonly error?: TlaError;
  /**
   * The number of the last state of the trace, or -1 if the trace is only the state in the
   * program's T buffers.
   */
  readonly at: number;
  /** The violating successor of `at`, which has no number because it is not in the table. */
  readonly last?: readonly number[];
  readonly action?: number;
  /** Whether the violating state was new. */
  readonly fresh?: boolean;
}

/** The reason for stopping at a limit. */
export function limitReached(limit: number, what: string): Stop {
  return { verdict: 'incomplete', message: `the limit of ${limit} ${what} was reached`, at: -1 };
}

/** Damps the ratio of generated to distinct states, which says little at the start of a search. */
const FIRST_STATES = 64;

/** The number of initial states between two reports of progress. */
const INITIAL_REPORT = 1024;

type InitialListener = (progress: Omit<Progress, 'seconds'>) => void;

/** Thrown to leave generated code when the search is over. */
class Halt extends Error {
  readonly stop: Stop;

  constructor(stop: Stop) {
    super('halt');
    this.stop = stop;
  }
}

/** Callbacks that observe a running search. */
export interface Witness {
  /**
   * Called for each step to a state within the constraints. `from` and `to` are state numbers, and
   * `from` is -1 for an initial state.
   */
  step?(
    program: Program,
    step: {
      readonly from: number;
      readonly to: number;
      readonly action: number;
      readonly isNew: boolean;
    },
  ): void;
  /** Called for each violation. If it is given, the search continues afterwards. */
  violation?(stop: Stop): void;
}

export interface ExpandOptions {
  readonly checkDeadlock: boolean;
  readonly permutations: readonly Permutation[];
  /** Identifies states under SYMMETRY and VIEW as checkpoints of format 1 do. */
  readonly isExhaustive?: boolean | undefined;
  /** If given, all steps are recorded here. */
  readonly graph?: BehaviourGraph | undefined;
  /**
   * Called after each state of the graph has been expanded.
   * @returns the reason to stop the search, if any
   */
  readonly onExpanded?: ((n: number) => Stop | undefined) | undefined;
  readonly witness?: Witness | undefined;
  /** If given, it records which parts of the properties were tested. */
  readonly watch?: Watch | undefined;
  /** The audit of the same program. */
  readonly audit?: Audit | undefined;
  /** Without it, the permutations are trusted. */
  readonly symmetryAudit?: SymmetryAudit | undefined;
  /**
   * Stop, incomplete, in the middle of a state's successors or of the initial states, when more
   * states than this were found.
   */
  readonly enough?: number;
  /**
   * Stop, incomplete, when the initial predicate or the steps from one state alone have found more
   * states than this.
   */
  readonly maxStates?: number;
  /** Called with the values of every state that is found; used to learn a layout. */
  readonly onState?: (values: readonly number[]) => void;
}

/** The counters of a search. */
export interface Tally {
  readonly generated: number;
  readonly distinct: number;
  readonly initial: number;
  /** States generated and states found, by action instance. */
  readonly taken: ArrayLike<number>;
  readonly found: ArrayLike<number>;
  /** The steps that left the constraints, by action instance. Older checkpoints lack them. */
  readonly cutOff?: ArrayLike<number>;
}

/**
 * The verdict and the counts of a search or simulation. The counts of each action's instances are
 * summed.
 */
export function resultOf(
  { instances }: Program,
  tally: Tally,
  stop: Omit<Stop, 'at'> = { verdict: 'ok' },
): CheckResult {
  const actions = new Map<string, Coverage>();
  instances.forEach(({ name }, i) => {
    const { generated = 0, distinct = 0, cutOff: before = 0 } = actions.get(name) ?? {};
    const cutOff = before + (tally.cutOff?.[i] ?? 0);
    actions.set(name, {
      name,
      generated: generated + nth(tally.taken, i),
      distinct: distinct + nth(tally.found, i),
      ...(cutOff > 0 && { cutOff }),
    });
  });
  const { verdict, property, message, error } = stop;
  const { generated, distinct, initial } = tally;
  const counts = {
    generated,
    distinct,
    initial,
    collisionProbability: collisionProbability(generated, distinct),
  };
  return {
    ...emptyResult(verdict, 0),
    property,
    message,
    error,
    ...counts,
    actions: [...actions.values()],
  };
}

/** Receives the states that a program generates, and checks and queues the new ones. */
export class Expander implements Sink {
  action = -1;
  generated = 0;
  initial = 0;
  /** States that were new, initial ones too. */
  distinct = 0;
  /** States generated and states found, by action instance. */
  readonly taken: Float64Array;
  readonly found: Float64Array;
  readonly cutOff: Float64Array;
  readonly steps: boolean;
  /** The number of the state that is being expanded. */
  expanding = -1;
  /** The length of the row that was expanded last. */
  length = 0;
  readonly canonical: Canonical | undefined;
  private readonly program: Program;
  private readonly print: () => bigint;
  private readonly options: ExpandOptions;
  private readonly known: Known;
  private readonly waiting: Waiting;
  /** Is a state recorded only once it is complete? */
  private readonly eager: boolean;
  /** Does every generated state, also a known one, have to be completed? */
  private readonly whole: boolean;
  /**
   * Under SYMMETRY or VIEW, the plain fingerprints of recorded states. They spare a repeated state
   * the search for its representative.
   */
  private recent: Recent | undefined;
  /** `recent` is used once more states than this have been generated per distinct state. */
  private readonly repeats: number;
  private readonly enough: number;
  private readonly maxStates: number;
  private readonly isWitnessed: boolean;
  private readonly observer: Observer | undefined;
  private readonly audit: Audit | undefined;
  private readonly symmetryAudit: SymmetryAudit | undefined;
  private onInitialProgress: InitialListener | undefined = undefined;
  private successors = 0;
  /** Expansion of the current state stops at this number of distinct states. */
  private most = Infinity;
  /** The number of the state being checked, if it is new. */
  private newState = -1;
  private fingerprintA = 0;
  private fingerprintB = 0;

  constructor(program: Program, options: ExpandOptions, known: Known, waiting: Waiting) {
    this.program = program;
    this.print = fingerprintOf(program);
    this.options = options;
    this.known = known;
    this.waiting = waiting;
    const { constraints, actionConstraints, view, model } = program;
    const { permutations, isExhaustive } = options;
    this.canonical =
      permutations.length > 0 || view !== undefined
        ? new Canonical(program, permutations, isExhaustive)
        : undefined;
    this.steps = program.impliedActions.length > 0;
    this.observer = options.watch?.observer(program);
    this.audit = options.audit;
    this.symmetryAudit = options.symmetryAudit;
    this.isWitnessed = options.witness?.step !== undefined;
    // TLC evaluates constraints on known states too. We skip that unless it has a visible effect,
    // or may fail for this step.
    const isWatched = this.isWitnessed || constraintsShow(model) || actionConstraints.length > 0;
    this.whole =
      this.canonical !== undefined ||
      isWatched ||
      (options.graph !== undefined && cutsStepsToKnown(model));
    const canSkip =
      this.canonical?.evaluatesView === false && !isWatched && options.graph === undefined;
    this.repeats = canSkip ? Heap.thresholdsOf(model.heap).repeatedStates : Infinity;
    this.eager =
      this.whole ||
      options.graph !== undefined ||
      constraints.length + actionConstraints.length > 0;
    this.enough = options.enough ?? Infinity;
    this.maxStates = options.maxStates ?? Infinity;
    this.taken = new Float64Array(program.instances.length);
    this.found = new Float64Array(program.instances.length);
    this.cutOff = new Float64Array(program.instances.length);
  }

  offer(fpA: number, fpB: number): boolean {
    this.generated += 1;
    this.fingerprintA = fpA;
    this.fingerprintB = fpB;
    if (this.action >= 0) {
      this.successors += 1;
      this.audit?.sample.step(this.action);
      this.symmetryAudit?.sample.step(this.action);
      this.taken[this.action] = (this.taken[this.action] as number) + 1;
    } else this.countInitial();
    this.newState = -1;
    if (this.whole) return this.recent === undefined || !this.recent.has(fpA, fpB);
    // A state that was recorded satisfies the constraints.
    if (this.eager) {
      const known = this.known.find(fpA, fpB);
      return (
        known < 0 ||
        (this.action >= 0 && this.options.graph?.stepToKnown(known, this.action) === false)
      );
    }
    this.newState = this.record();
    return this.newState >= 0;
  }

  private countInitial(): void {
    this.initial += 1;
    if (this.initial % INITIAL_REPORT !== 0) return;
    const { generated, distinct, initial } = this;
    this.onInitialProgress?.({
      generated,
      distinct,
      depth: 0,
      queue: distinct,
      initialSoFar: initial,
    });
  }

  passed(states: number): void {
    this.generated += states;
  }

  take(fresh: boolean): void {
    if (!fresh || !this.eager) return this.accept(this.newState);
    const { program, canonical } = this;
    const inModel = all(program.constraints) && (this.action < 0 || all(program.actionConstraints));
    let n = -2;
    this.newState = -1;
    if (inModel) {
      if (canonical !== undefined) {
        canonical.compute();
        this.recent?.add(this.fingerprintA, this.fingerprintB);
        this.fingerprintA = canonical.a;
        this.fingerprintB = canonical.b;
      }
      n = this.record();
      this.newState = n;
    }
    if (!inModel) this.leaveConstraints();
    if (this.isWitnessed && inModel) this.witnessed(n);
    // As TLC does, invariants are checked on states outside of the constraints too, but these are
    // not explored.
    if (n !== -1) this.check(n);
    // The initial predicate of a property may tell apart states that the symmetry merges.
    else if (this.action < 0 && this.symmetryAudit !== undefined) this.checkInitial(n);
    if (this.action >= 0) this.checkStep(n);
    if (n >= 0) this.enqueue(n);
    const { graph } = this.options;
    if (graph === undefined || this.action < 0) return;
    if (inModel)
      graph.step(n >= 0 ? n : this.known.find(this.fingerprintA, this.fingerprintB), this.action);
    else graph.cutOff(this.action);
  }

  private leaveConstraints(): void {
    if (this.action >= 0) this.cutOff[this.action] = nth(this.cutOff, this.action) + 1;
    // Measuring a state puts its messages in order, which fails if a new one cannot be compared
    // with the others.
    this.program.rowLength();
  }

  private witnessed(n: number): void {
    const { witness } = this.options;
    const to = n >= 0 ? n : this.known.find(this.fingerprintA, this.fingerprintB);
    witness?.step?.(this.program, {
      from: this.action < 0 ? -1 : this.expanding,
      to,
      action: this.action,
      isNew: n >= 0,
    });
  }

  /**
   * Checks a new state with the number `n`. If `n` is -1, the state is known and only the step is
   * checked.
   */
  private accept(n: number): void {
    if (n >= 0) this.check(n);
    if (this.steps && this.action >= 0) this.checkStep(n);
    if (n >= 0) this.enqueue(n);
  }

  private record(): number {
    const n = this.known.add(this.fingerprintA, this.fingerprintB, this.expanding);
    if (n >= 0) this.distinct += 1;
    if (this.distinct > this.enough) throw new Halt({ verdict: 'incomplete', at: -1 });
    return n;
  }

  private enqueue(n: number): void {
    this.options.onState?.(this.program.readT());
    if (this.action >= 0) this.found[this.action] = (this.found[this.action] as number) + 1;
    this.waiting.push(this.program, n, this.fingerprintA, this.fingerprintB);
    this.newState = -1;
    if (this.distinct > this.most)
      throw new Halt({ ...limitReached(this.maxStates, 'distinct states'), fresh: true });
  }

  private check(n: number): void {
    const violated = firstFalse(this.program.invariants);
    if (violated !== undefined)
      this.halt(`Invariant ${violated.name} is violated`, violated.name, n);
    if (this.action < 0) this.checkInitial(n);
    this.audit?.found();
    this.observer?.state(this.action < 0, n >= 0);
  }

  private checkInitial(n: number): void {
    const violated = firstFalse(this.program.impliedInits);
    if (violated !== undefined)
      this.halt(`Property ${violated.name} is violated by the initial state`, violated.name, n);
  }

  private checkStep(n: number): void {
    const violated = firstFalse(this.program.impliedActions);
    if (violated !== undefined)
      this.halt(`Action property ${violated.name} is violated`, violated.name, n);
    this.observer?.step();
  }

  private halt(message: string, property: string, n: number): void {
    const last = { last: this.program.readT(), action: this.action, fresh: n !== -1 };
    const stop: Stop = {
      verdict: 'safety',
      message,
      property,
      at: n >= 0 && this.action < 0 ? -1 : this.expanding,
      ...last,
    };
    const { witness } = this.options;
    if (witness?.violation === undefined) throw new Halt(stop);
    witness.violation(stop);
  }

  /** Generates the initial states. @returns the reason to stop the search, if any */
  init(onProgress?: InitialListener): Stop | undefined {
    this.onInitialProgress = onProgress;
    this.program.model.run.begin(false);
    this.most = this.distinct + this.maxStates;
    try {
      this.program.init();
      this.audit?.initial();
      return undefined;
    } catch (e) {
      return this.stopFor(e);
    }
  }

  /**
   * Expands the state with the number `n`, whose row starts at `offset`.
   * @returns the reason to stop the search, if any
   */
  expand(
    rows: Int32Array,
    offset: number,
    n: number,
    a: number,
    b: number,
    level: number,
  ): Stop | undefined {
    const { program, options, canonical, symmetryAudit } = this;
    this.expanding = n;
    this.length = program.load(rows, offset, a, b);
    program.model.run.enter(level, this.print);
    Heap.forget(program.model.heap);
    // Under SYMMETRY or VIEW, `a` and `b` are not the row's fingerprint. Only `recent` needs that.
    if (this.recent === undefined && this.generated > this.repeats * (this.distinct + FIRST_STATES))
      this.recent = new Recent();
    if (this.recent !== undefined) program.rehash();
    this.successors = 0;
    this.most = this.distinct + this.maxStates;
    try {
      options.graph?.begin(n);
      program.next();
      options.graph?.end();
      if (this.audit?.wants(level, this.generated) === true) this.audit.current();
      if (!this.isDeadlock && canonical && symmetryAudit?.wants(level, this.generated) === true)
        symmetryAudit.current(canonical, options.checkDeadlock);
    } catch (e) {
      return this.stopFor(e);
    }
    const violated = options.onExpanded?.(n);
    return this.isDeadlock ? { verdict: 'deadlock', message: 'Deadlock reached', at: n } : violated;
  }

  private get isDeadlock(): boolean {
    return this.successors === 0 && this.options.checkDeadlock;
  }

  /** Converts what generated code threw into the reason to stop, or throws it again. */
  private stopFor(thrown: unknown): Stop {
    if (thrown instanceof Halt) return thrown.stop;
    const error = evaluationError(thrown);
    if (error === undefined) throw thrown;
    const loc = this.program.position();
    if (loc !== undefined) error.loc ??= loc;
    const stop: Stop = { verdict: 'error', message: error.message, error, at: this.expanding };
    return this.newState < 0
      ? stop
      : { ...stop, last: this.program.readT(), action: this.action, fresh: true };
  }

  /** Continues from the counts of an earlier search. */
  resume(tally: Tally): void {
    this.generated = tally.generated;
    this.distinct = tally.distinct;
    this.initial = tally.initial;
    this.taken.set(tally.taken);
    this.found.set(tally.found);
    this.cutOff.set(tally.cutOff ?? []);
  }
}

/** Returns a function that computes TLC's fingerprint of the program's current state. */
export function fingerprintOf({ model, readS }: Program): () => bigint {
  return () => stateFingerprint(model.heap, readS(), model.run.polynomial);
}

function firstFalse(predicates: readonly Predicate[]): Predicate | undefined {
  for (let i = 0; i < predicates.length; i++) {
    const p = predicates[i];
    if (p !== undefined && !p.holds()) return p;
  }
  return undefined;
}

/** Whether all predicates hold. */
export function all(predicates: readonly Predicate[]): boolean {
  return firstFalse(predicates) === undefined;
}
