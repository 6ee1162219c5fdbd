/**
 * Generates random walks. Each returns a record, so that the results of several threads can be
 * merged.
 */

import type { AuditMode } from '../audit/opinion.ts';
import { nth } from '../common/cast.ts';
import { evaluationError } from '../common/errors.ts';
import { loadValues, type Predicate, type Program, type Sink } from '../compile/program/program.ts';
import { LayoutMismatch } from '../compile/runtime/layout.ts';
import type { StepTaken } from '../semantics/run.ts';
import { Random } from '../values/chance.ts';
import { BehaviourGraph } from './behaviour-graph.ts';
import { all, type Stop } from './expand.ts';
import { Guide } from './guided/guide.ts';
import type { Arrival } from './guided/scout.ts';
import { FairBehaviours, violationWithin } from './liveness.ts';
import { whole } from './parts.ts';
import { labelOf, lassoTrace } from './paths.ts';
import type { ActionLabel, Trace } from './result.ts';
import { violationOf } from './temporal-search.ts';
import { Frontier, Visited } from './visited.ts';

export interface WalkOptions {
  /** The maximum number of steps in one behaviour. */
  readonly depth: number;
  readonly seed: number;
  readonly checkDeadlock: boolean;
  /**
   * Returns the states of every behaviour, not only of one that ends with a violation or an error.
   */
  readonly keep: boolean;
  /** Skips the parts of properties that constrain the initial state. */
  readonly skipsInitial: boolean;
  /** The names of the actions to take seldom. */
  readonly rare?: readonly string[] | undefined;
  /** A guide plans the start of each behaviour, which then depends on all earlier ones. */
  readonly guided?: boolean | undefined;
  /** Also returns the states of the behaviours that this audit needs. */
  readonly audit?: AuditMode | undefined;
}

/**
 * Whether a sample may take any state of this behaviour. From the others, it takes only the first
 * step of each action.
 */
export function isSampled(index: number): boolean {
  return index < 16 || index % 16 === 0;
}

/** Rare actions compete with the others in one of this many steps. */
const RARITY = 20;
/** The random steps of a guided behaviour. */
const BEYOND_ROUTE = 10;

/** Why a behaviour ended before it reached the maximum length. */
export interface End extends Pick<Stop, 'verdict' | 'message' | 'property' | 'error'> {
  /** The counterexample, if it differs from the behaviour. */
  readonly trace?: Trace | undefined;
}

/**
 * The record of one simulated behaviour. Action instances and guards have the same numbers in every
 * thread, but values are ids in the walker's heap.
 */
export interface Run {
  readonly index: number;
  readonly generated: number;
  /** The number of initial states, or undefined if computing them failed. */
  readonly initial: number | undefined;
  /** How often each action instance was taken. */
  readonly taken: Float64Array;
  /** How many of those steps left the constraints. */
  readonly cutOff: Float64Array;
  /** The counts of the guards, if there are any. */
  readonly guards: Float64Array | undefined;
  /** The action instance that led to each state of the behaviour; -1: none. */
  readonly instances: readonly number[];
  /** The values of these states. Empty unless they are needed. */
  readonly states: readonly (readonly number[])[];
  /**
   * The two halves of the fingerprint of each state that the behaviour went through; a last one
   * that violates a property has none.
   */
  readonly fingerprints: Int32Array;
  /** The output that was held back. */
  readonly prints: readonly string[];
  readonly end?: End | undefined;
  /** The specification asked the simulation to end with this behaviour. */
  readonly enough: boolean;
  /** An exception that is not part of a result, such as a layout mismatch or exhausted memory. */
  readonly thrown?: unknown;
}

type Outcome = Pick<Run, 'end' | 'thrown'>;

/** Whether this behaviour ends the simulation. */
export function isLast(run: Run): boolean {
  return run.end !== undefined || run.enough || run.thrown !== undefined;
}

/**
 * The output of Print. If the program has to start again, lines that were already printed are not
 * repeated.
 */
export class Transcript {
  private readonly out: (text: string) => void;
  private spoken = 0;
  private at = 0;
  /** The lines that are held back, if output is being held. */
  held: string[] | undefined;

  constructor(out: (text: string) => void) {
    this.out = out;
  }

  print(text: string): void {
    if (this.held === undefined) this.say(text);
    else this.held.push(text);
  }

  say(text: string): void {
    this.at += 1;
    if (this.at <= this.spoken) return;
    this.spoken = this.at;
    this.out(text);
  }

  restart(): void {
    this.at = 0;
  }
}

/** Thrown to leave generated code when a state or a step violates a property. */
class Violation extends Error {
  readonly property: string;

  constructor(message: string, property: string) {
    super(message);
    this.property = property;
  }
}

/** A possible successor. Its row is stored in the frontier. */
interface Candidate extends Arrival {
  readonly offset: number;
}

function planned(
  candidates: readonly Candidate[],
  step: Arrival | undefined,
): Candidate | undefined {
  return (
    step &&
    candidates.find((c) => c.instance === step.instance && c.fpA === step.fpA && c.fpB === step.fpB)
  );
}

/** The states of a behaviour, each with the action that led to it. */
export function labelled(
  program: Program,
  { instances, states }: Pick<Run, 'instances' | 'states'>,
): Trace['states'] {
  return states.map((values, i) => ({ values, action: labelOf(program, instances[i] ?? -1) }));
}

/** The behaviour that is being generated. `Run` describes the fields. */
class Behaviour {
  readonly instances: number[] = [];
  readonly states: number[][] = [];
  readonly fingerprints: number[] = [];
  readonly visited = new Visited();
  readonly taken: Float64Array;
  readonly cutOff: Float64Array;
  generated = 0;

  constructor(program: Program) {
    this.taken = new Float64Array(program.instances.length);
    this.cutOff = new Float64Array(program.instances.length);
  }
}

/** For reports of progress, this many initial states count as one step. */
const INITIAL_PER_STEP = 64;

export class Walker implements Sink {
  action = -1;
  readonly steps = true;
  /** States generated by all behaviours. */
  generatedInAll = 0;
  /** The number of states in the current behaviour that were not known before. */
  fresh = 0;
  /** The number of initial states, or undefined if the current behaviour has not computed them. */
  initial: number | undefined;
  private readonly program: Program;
  private readonly options: WalkOptions;
  /**
   * The visited states, which behaviours try to avoid. The caller adds to them between behaviours.
   */
  private readonly known: Visited;
  private readonly transcript: Transcript;
  private rows: Frontier = new Frontier();
  private candidates: Candidate[] = [];
  /** The initial states. As in TLC they are generated once. */
  private start:
    | { readonly rows: Frontier; readonly candidates: readonly Candidate[]; readonly count: number }
    | undefined;
  /** Set while the initial states are being generated. */
  private duringInit: (() => void) | undefined = undefined;
  private guide: Guide | undefined;
  private current: Behaviour;
  private readonly everTaken: Set<number> = new Set();
  /** The action that led to the candidate being checked. */
  private judged = -1;
  private successors = 0;
  private fingerprintA = 0;
  private fingerprintB = 0;

  constructor(program: Program, options: WalkOptions, known: Visited, transcript: Transcript) {
    this.program = program;
    this.options = options;
    this.known = known;
    this.transcript = transcript;
    this.current = new Behaviour(program);
  }

  offer(fpA: number, fpB: number): boolean {
    this.passed(1);
    this.successors += 1;
    if (this.action >= 0)
      this.current.taken[this.action] = (this.current.taken[this.action] ?? 0) + 1;
    else if (this.successors % INITIAL_PER_STEP === 0) this.duringInit?.();
    this.fingerprintA = fpA;
    this.fingerprintB = fpB;
    return true;
  }

  passed(states: number): void {
    this.current.generated += states;
    this.generatedInAll += states;
  }

  take(): void {
    const { program, rows } = this;
    const { run } = program.model;
    // TLCGet("action") must refer to the generated state during these checks.
    const before = run.action;
    run.action = this.stepTaken(this.action);
    this.judged = this.action;
    this.demand(program.invariants, 'Invariant');
    if (this.action >= 0) this.demand(program.impliedActions, 'Action property');
    else if (!this.options.skipsInitial) this.demand(program.impliedInits, 'Property');
    // As in TLC, states outside the constraints are checked but never continued.
    const inModel = all(program.constraints);
    run.action = before;
    this.judged = -1;
    if (!inModel || (this.action >= 0 && !all(program.actionConstraints))) {
      const { cutOff } = this.current;
      if (this.action >= 0) cutOff[this.action] = (cutOff[this.action] ?? 0) + 1;
      return;
    }
    this.candidates.push({
      offset: rows.top,
      instance: this.action,
      fpA: this.fingerprintA,
      fpB: this.fingerprintB,
    });
    rows.push(program);
  }

  private demand(predicates: readonly Predicate[], kind: string): void {
    for (const p of predicates) {
      if (p.holds()) continue;
      this.current.instances.push(this.action);
      this.current.states.push(this.program.readT());
      throw new Violation(`${kind} ${p.name} is violated`, p.name);
    }
  }

  /** See `Progress.initialSoFar`. */
  get initialSoFar(): number | undefined {
    return this.duringInit === undefined ? undefined : this.successors;
  }

  /** How often each action was taken on the way to the current state. */
  get actionsTaken(): ReadonlyMap<string, number> {
    const counts = new Map<string, number>();
    for (const instance of [...this.current.instances, this.judged]) {
      const name = this.program.instances[instance]?.name;
      if (name !== undefined) counts.set(name, (counts.get(name) ?? 0) + 1);
    }
    return counts;
  }

  /**
   * The value of TLCGet("action") after this instance. The initial predicate counts as an action.
   */
  private stepTaken(instance: number): StepTaken | undefined {
    const { init } = this.program.model;
    if (instance >= 0 || init === undefined) return this.program.instances[instance];
    const { x, name } = init;
    return {
      name,
      parameters: [],
      loc: x.k === 'call' && x.op.k === 'op' ? (x.op.body ?? x).loc : x.loc,
    };
  }

  /**
   * Runs behaviour number `index`. It depends only on the seed, the index and the known states,
   * unless the model uses registers or random operators.
   * @param hold whether to hold back printed output
   * @param goesOn is called at every step, and returns whether to continue
   * @returns undefined if `goesOn` stopped it
   */
  walk(index: number, hold: boolean, goesOn: () => boolean): Run | undefined {
    const { options, program } = this;
    program.guardCounts?.fill(0);
    this.current = new Behaviour(program);
    this.judged = -1;
    this.initial = undefined;
    const prints: string[] = [];
    this.transcript.held = hold ? prints : undefined;
    const outcome = this.guarded(index, goesOn);
    this.transcript.held = undefined;
    // The caller counts these states from now on.
    this.fresh = 0;
    if (outcome === undefined) return undefined;
    const { generated, taken, cutOff, instances, states, fingerprints } = this.current;
    const before = this.everTaken.size;
    for (const instance of instances) this.everTaken.add(instance);
    const isAudited =
      options.audit === 'all' ||
      (options.audit === 'sample' && (isSampled(index) || this.everTaken.size > before));
    const told = options.keep || outcome.end !== undefined || isAudited;
    return {
      index,
      generated,
      initial: this.initial,
      taken,
      cutOff,
      guards: program.guardCounts?.slice(),
      instances,
      states: told ? states : [],
      fingerprints: Int32Array.from(fingerprints),
      prints,
      enough: program.model.run.ended,
      ...outcome,
    };
  }

  private guarded(index: number, goesOn: () => boolean): Outcome | undefined {
    try {
      this.program.setSink(this);
      const start = this.start ?? this.initialStates(index === 0, goesOn);
      const outcome = this.behaviour(start, Random.forRun(this.options.seed, index), goesOn);
      return outcome === undefined || outcome.end !== undefined
        ? outcome
        : { end: temporalViolation(this.program, this.current) };
    } catch (error) {
      if (error instanceof Violation)
        return { end: { verdict: 'safety', message: error.message, property: error.property } };
      const failure = evaluationError(error);
      if (failure !== undefined) {
        failure.loc ??= this.program.position();
        return { end: { verdict: 'error', message: failure.message, error: failure } };
      }
      if (error instanceof RangeError || error instanceof LayoutMismatch) return { thrown: error };
      throw error;
    }
  }

  /**
   * @param isTold whether to print and count, which only the first behaviour does, on whichever
   *   thread it runs
   * @param look is called regularly
   */
  private initialStates(isTold: boolean, look: () => void): NonNullable<Walker['start']> {
    const { program, transcript } = this;
    const { run } = program.model;
    const { held } = transcript;
    this.clear();
    run.level = 0;
    run.action = undefined;
    run.behaviour = () => this.current.states;
    if (!isTold) transcript.held = [];
    this.duringInit = look;
    program.init();
    this.duringInit = undefined;
    transcript.held = held;
    if (!isTold) this.current.generated = 0;
    this.start = { rows: this.rows, candidates: this.candidates, count: this.successors };
    this.rows = new Frontier();
    return this.start;
  }

  private behaviour(
    start: NonNullable<Walker['start']>,
    random: Random,
    goesOn: () => boolean,
  ): Outcome | undefined {
    const { program, options } = this;
    const { run } = program.model;
    run.behaviour = () => this.current.states;
    this.initial = start.count;
    let { rows } = start;
    const first = random.pick(start.candidates);
    const route = options.guided === true && first !== undefined ? this.plan(rows, first) : [];
    let at = planned(start.candidates, route[0]) ?? first;
    while (at !== undefined) {
      const { offset, instance, fpA, fpB } = at;
      program.load(rows.rows, offset, fpA, fpB);
      rows = this.rows;
      this.goTo(at);
      if (!goesOn()) return undefined;
      if (this.current.states.length > options.depth) break;
      this.clear();
      run.level = this.current.states.length;
      run.action = this.stepTaken(instance);
      program.next();
      if (this.successors === 0 && options.checkDeadlock)
        return { end: { verdict: 'deadlock', message: 'Deadlock reached' } };
      if (run.ended) break;
      // The guide has tried enough random steps beyond its route.
      if (route.length > 0 && this.current.states.length > route.length + BEYOND_ROUTE) break;
      at = planned(this.candidates, route[this.current.states.length]) ?? this.choose(at, random);
    }
    return {};
  }

  /**
   * Asks the guide for a route. Its excursions count as generated states, but they print nothing
   * and add nothing to the coverage.
   */
  private plan({ rows }: Frontier, { offset, ...arrival }: Candidate): readonly Arrival[] {
    const { program, transcript, options } = this;
    const initial = {
      ...arrival,
      depth: 0,
      row: rows.slice(offset, offset + program.load(rows, offset, arrival.fpA, arrival.fpB)),
    };
    this.guide ??= new Guide(program, initial, options.depth, Random.forRun(options.seed, -1));
    const { held } = transcript;
    const { checked } = this.guide;
    transcript.held = [];
    const route = this.guide.route(initial);
    transcript.held = held;
    this.passed(this.guide.checked - checked);
    program.guardCounts?.fill(0);
    program.setSink(this);
    return route;
  }

  private choose(from: Candidate, random: Random): Candidate | undefined {
    const { candidates, program } = this;
    const { rare = [] } = this.options;
    const name = (c: Candidate): string => program.instances[c.instance]?.name ?? '';
    const changes = (c: Candidate): boolean => c.fpA !== from.fpA || c.fpB !== from.fpB;
    const fresh = (c: Candidate): boolean =>
      this.known.find(c.fpA, c.fpB) < 0 && this.current.visited.find(c.fpA, c.fpB) < 0;
    const common =
      rare.length === 0 || random.below(RARITY) === 0
        ? []
        : candidates.filter((c) => !rare.includes(name(c)) && changes(c));
    return random.step(common.length > 0 ? common : candidates, { name, changes, fresh });
  }

  private goTo({ instance, fpA, fpB }: Candidate): void {
    this.current.instances.push(instance);
    this.current.states.push(this.program.readS());
    this.current.fingerprints.push(fpA, fpB);
    if (this.current.visited.add(fpA, fpB, -1) >= 0 && this.known.find(fpA, fpB) < 0)
      this.fresh += 1;
  }

  private clear(): void {
    this.rows.clear();
    this.candidates = [];
    this.successors = 0;
  }
}

/**
 * Checks the temporal properties, and overwrites the program's states. A finite behaviour
 * represents the infinite behaviours that repeat one of its cycles or stutter in one of its states.
 * Being cut off is not a violation.
 */
export function temporalViolation(
  program: Program,
  behaviour: Pick<Run, 'instances' | 'states'>,
): End | undefined {
  const { temporal } = program;
  if (temporal === undefined || behaviour.states.length === 0) return undefined;
  const nodes = nodesOf(labelled(program, behaviour));
  const graph = new BehaviourGraph(temporal.atoms);
  for (const { number, values, level, steps } of nodes) {
    loadValues(program, values);
    program.model.run.level = level;
    graph.begin(number);
    for (const { to } of steps) {
      program.assign(to.values);
      graph.step(to.number);
    }
    graph.end();
  }
  const statesOf = (numbers: readonly number[]): Trace['states'] =>
    numbers.map((n, i) => {
      const step = nodes[numbers[i - 1] ?? -1]?.steps.find(({ to }) => to.number === n);
      return { values: nth(nodes, n).values, action: step?.action };
    });
  const fair = new FairBehaviours(graph, 1, temporal.fairness);
  for (const { name, formula } of temporal.negated) {
    const lasso = whole(fair.lasso(formula));
    if (lasso === undefined) continue;
    const path = violationWithin(graph, 1, temporal.fairness, formula);
    return {
      ...violationOf(name, path === undefined),
      trace: lassoTrace(program, path ?? lasso, statesOf),
    };
  }
  return undefined;
}

/**
 * One of the different states of a behaviour, with the level at which it first occurs and the steps
 * that leave it.
 */
interface Node {
  readonly number: number;
  readonly values: readonly number[];
  readonly level: number;
  readonly steps: { readonly to: Node; readonly action: ActionLabel | undefined }[];
}

function nodesOf(path: Trace['states']): readonly Node[] {
  const nodes = new Map<string, Node>();
  let previous: Node | undefined;
  path.forEach(({ values, action }, i) => {
    const key = values.join(' ');
    const node = nodes.get(key) ?? { number: nodes.size, values, level: i + 1, steps: [] };
    nodes.set(key, node);
    previous?.steps.push({ to: node, action });
    previous = node;
  });
  return [...nodes.values()];
}
