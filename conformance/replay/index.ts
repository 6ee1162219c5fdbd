/** Replay of recorded behaviours on the specification and on the code. */

import type { Tagged } from '../../src/core/index.ts';
import type { ActionLabel, Heap } from '../checker/index.ts';
import type { Program } from '../checker/internal.ts';
import type { ItfAction } from '../itf/trace.ts';
import type { Binding } from '../lockstep/binding.ts';
import { divergenceOf, pathStep } from '../lockstep/divergence.ts';
import { type Initial, initialPairs } from '../lockstep/initial.ts';
import { type PairCheck, pairCheck } from '../lockstep/pair.ts';
import type { Divergence, LockstepResult, PathStep } from '../lockstep/result.ts';
import { type CodeSuccessor, callText, type Pair, pairA, pairB, Sides, STUTTER } from '../lockstep/sides.ts';
import { stateDifferences } from '../report/diff.ts';
import type { Notation, RecordedTrace } from '../traces/trace.ts';

// What the replay of traces reports.

/** Why a trace is no behaviour of the two sides, where these agree with one another. */
export interface ReplayFailure {
  /** The position of the state that cannot be reached, from 0. Messages count from 1, as TLC does. */
  readonly state: number;
  /** The step to it, if the trace names one. */
  readonly action: string | undefined;
  /** The path up to the state before. */
  readonly path: readonly PathStep[];
  /** What the trace says of the variables, in the order of the spec; nothing where that is not known, as there is nothing to compare it with. */
  readonly expected: readonly number[];
  /** Where the nearest enabled step leads. */
  readonly nearest: PathStep | undefined;
  /** The step of the specification that the trace takes there, if it is known. If it is enabled, it leads to another state. */
  readonly step?: { readonly label: string; readonly action: ActionLabel; readonly enabled: boolean };
  /** The state of the code at the end of the path. */
  readonly codeState?: unknown;
}

/** The outcome for one trace. */
export interface TraceOutcome {
  readonly verdict: LockstepResult['verdict'];
  /** Steps that both sides took as the trace says. */
  readonly steps: number;
  readonly message: string | undefined;
  readonly failure: ReplayFailure | undefined;
  readonly divergence: Divergence | undefined;
  /** The state that cannot be reached, or in which the two sides differ: its number, from 1 as in TLC, and its line in the file. */
  readonly stateNumber?: number;
  readonly line?: number;
}

export interface TraceResult extends TraceOutcome {
  readonly name: string;
}

/** The outcome for all traces. `states`, `transitions` and `actions` count what the traces took. */
export interface ReplayResult extends LockstepResult {
  readonly traces: readonly TraceResult[];
}

/** A trace with the name that reports use, its values in the heap of the model. */
export interface NamedTrace {
  readonly name: string;
  readonly trace: RecordedTrace;
  /** ITF counts states from 0, so messages give that index too. */
  readonly isItf?: boolean;
  /** For a trace of a changed specification: our action for one of its actions, or undefined if any action may take the step. */
  readonly actionFor?: (name: string) => string | undefined;
  /** Finds the step that should lead to a position, if the trace does not name it in full. Only used to explain a failure. */
  readonly stepTo?: (position: number) => ActionLabel | undefined;
}

/** Replays one trace after another on a model; what it finds out about the states of one serves the others. */
export class Replayer<S, A extends Tagged> {
  private readonly sides: Sides<S, A>;
  private readonly initial: Initial<S>;
  private readonly comparisons: Comparisons<S, A>;
  private readonly names: readonly string[];

  /** @throws LayoutMismatch (see `withProgram`), TlaError */
  constructor(program: Program, binding: Binding<S, A>) {
    this.sides = new Sides(program, binding);
    this.initial = initialPairs(this.sides);
    this.comparisons = new Comparisons(this.sides, program.coverage() === undefined);
    this.names = this.sides.relation === 'refines' ? this.sides.actionTypes : program.instances.map((inst) => inst.name);
  }

  /** Replays traces, as many as there are; they may be read one at a time. @throws LayoutMismatch, TlaError */
  run(traces: Iterable<NamedTrace>): ReplayResult {
    const started = performance.now();
    const taken = new Map<string, number>(this.names.map((name) => [name, 0]));
    const results: TraceResult[] = [];
    for (const trace of traces) results.push({ name: trace.name, ...this.one(trace, taken) });
    const limits = this.sides.isOneWay ? ({ oneWay: true } as const) : {};
    return { ...summary(results), ...limits, actions: taken, seconds: (performance.now() - started) / 1000 };
  }

  private one(trace: NamedTrace, taken: Map<string, number>): TraceOutcome {
    const { initial } = this;
    if ('pairs' in initial) return new Replay(this.sides, initial.pairs, this.comparisons, taken, trace).run();
    const { divergence } = initial;
    return { verdict: 'divergent', steps: 0, message: divergence.message, failure: undefined, divergence };
  }
}

/** Replays traces. @throws LayoutMismatch (see `withProgram`), TlaError */
export function replay<S, A extends Tagged>(program: Program, binding: Binding<S, A>, traces: readonly NamedTrace[]): ReplayResult {
  return new Replayer(program, binding).run(traces);
}

/** What the outcomes are together. A divergence of the two sides counts more than a trace that is wrong. */
function summary(results: readonly TraceResult[]): Omit<ReplayResult, 'actions' | 'seconds'> {
  const worst =
    results.find((r) => r.divergence !== undefined) ??
    results.find((r) => r.verdict === 'divergent') ??
    results.find((r) => r.verdict === 'incomplete');
  return {
    verdict: results.length === 0 ? 'incomplete' : (worst?.verdict ?? 'identical'),
    // However many behaviours were replayed: there are others.
    complete: false,
    states: results.reduce((sum, r) => sum + r.steps + 1, 0),
    transitions: results.reduce((sum, r) => sum + r.steps, 0),
    depth: results.reduce((most, r) => Math.max(most, r.steps + 1), 0),
    divergence: worst?.divergence,
    message: results.length === 0 ? 'there is no trace to replay' : worst === undefined ? undefined : `${worst.name}: ${worst.message}`,
    traces: results,
  };
}

// Replay: is a trace a behaviour of the specification and of the code, both? A trace tells the variables of the spec only, so all
// states of the code that it can stand for are followed; at each of them the two sides are compared in full, as everywhere.

/** More states of the code than this for one state of the trace are not followed. */
const MAX_CANDIDATES = 10_000;

/** One state of the trace, with its values in the order of the spec's variables, in the notation of the trace. */
interface Target {
  readonly position: number;
  readonly action: ItfAction | undefined;
  readonly values: readonly number[];
}

/** Values that are those of the heap. */
function exactly(heap: Heap): Notation {
  return { matches: (told, value) => told === value, valueLike: (told) => told, toText: (told) => heap.toText(told) };
}

/** A state of the code that the trace's state can stand for, and how it was reached. */
type Reached<S, A> = Pair<S> | CodeSuccessor<S, A>;

/** The next candidates, or the end of the replay. */
type Progress<S, A> = { readonly candidates: readonly Reached<S, A>[] } | { readonly outcome: TraceOutcome };

/** Follows one trace. */
class Replay<S, A extends Tagged> {
  private readonly sides: Sides<S, A>;
  private readonly initial: readonly Pair<S>[];
  private readonly comparisons: Comparisons<S, A>;
  /** How often the trace took each action. */
  private readonly taken: Map<string, number>;
  private readonly passed: Reached<S, A>[] = [];
  private readonly named: NamedTrace;
  private readonly notation: Notation;
  private steps = 0;

  constructor(
    sides: Sides<S, A>,
    initial: readonly Pair<S>[],
    comparisons: Comparisons<S, A>,
    taken: Map<string, number>,
    named: NamedTrace,
  ) {
    this.sides = sides;
    this.initial = initial;
    this.taken = taken;
    this.comparisons = comparisons;
    this.named = named;
    this.notation = named.trace.notation ?? exactly(sides.program.model.heap);
  }

  run(): TraceOutcome {
    const { trace } = this.named;
    const unsuitable = this.unsuitable(trace);
    if (unsuitable !== undefined) return this.outcome('divergent', unsuitable);
    let candidates: readonly Reached<S, A>[] = [];
    for (const target of this.targets(trace)) {
      const progress = target.position === 0 ? this.begin(target) : this.step(candidates, target);
      if ('outcome' in progress) return progress.outcome;
      candidates = progress.candidates;
      const [first] = candidates;
      if (first !== undefined) this.passed.push(first);
    }
    // The last state has successors, too; a trace of a divergence ends where the two sides differ.
    const last = this.closure(candidates);
    if ('outcome' in last) return last.outcome;
    if (this.steps === 0) return this.outcome('incomplete', 'the trace has no step, so nothing was compared');
    return this.outcome('identical', undefined);
  }

  /** Why the trace cannot be one of this spec. */
  private unsuitable(trace: RecordedTrace): string | undefined {
    const { variables } = this.sides;
    const missing = variables.filter((v) => !trace.vars.includes(v));
    if (missing.length > 0) return `the trace lacks the variables ${missing.join(', ')}`;
    const unknown = trace.vars.filter((v) => !variables.includes(v));
    if (unknown.length > 0) return `the trace has variables that the specification lacks: ${unknown.join(', ')}`;
    const start = trace.states[0]?.index ?? 0;
    const gap = trace.states.findIndex((s, i) => s.index - start !== i);
    if (gap >= 0)
      return `state ${gap + 1} of the trace has the index ${trace.states[gap]?.index}, not ${start + gap}: earlier states are missing`;
    return undefined;
  }

  private targets(trace: RecordedTrace): readonly Target[] {
    const order = this.sides.variables.map((v) => trace.vars.indexOf(v));
    const valuesOf = (s: RecordedTrace['states'][number]): readonly number[] => order.flatMap((i) => s.values[i] ?? []);
    const targets = trace.states.map((s, position): Target => ({ position, action: s.action, values: valuesOf(s) }));
    const back = trace.loop === undefined ? undefined : targets[trace.loop];
    return back === undefined ? targets : [...targets, { position: targets.length, action: undefined, values: back.values }];
  }

  private begin(target: Target): Progress<S, A> {
    const candidates = this.initial.filter((p) => this.isAt(p, target));
    if (candidates.length > 0) return { candidates };
    const nearest = this.nearest(this.initial, target);
    return { outcome: this.failed(`${this.stateText(0)} is not an initial state`, this.failure(target, nearest)) };
  }

  private step(from: readonly Reached<S, A>[], target: Target): Progress<S, A> {
    const closure = this.closure(from);
    if ('outcome' in closure) return closure;
    const { reached, successors } = closure;
    const wanted = successors.filter((c) => this.fits(c.label, target) && this.isAt(c, target));
    if (wanted.length > 0) {
      const [first] = wanted;
      const name = first === undefined ? undefined : nameOf(this.sides, first);
      if (name !== undefined) this.taken.set(name, (this.taken.get(name) ?? 0) + 1);
      this.steps += 1;
    }
    // A trace that names no action may stutter, as every behaviour of a specification may.
    const stays = this.actionOf(target) === undefined ? reached.filter((c) => this.isAt(c, target)) : [];
    const candidates = this.distinct([...wanted, ...stays]);
    if (candidates.length > 0) return { candidates };
    return { outcome: this.stuck(successors, target) };
  }

  /** Compares the candidates and all that the code reaches from them without a step of the spec. */
  private closure(
    from: readonly Reached<S, A>[],
  ):
    | { readonly reached: readonly Reached<S, A>[]; readonly successors: readonly CodeSuccessor<S, A>[] }
    | { readonly outcome: TraceOutcome } {
    const { comparisons, sides } = this;
    const reached = [...this.distinct(from)];
    const known = new Set(reached.map(pairKey));
    const successors: CodeSuccessor<S, A>[] = [];
    for (const pair of reached) {
      const found = comparisons.successors(pair);
      if (found === undefined) {
        const { mismatches, successors: taken } = comparisons.check;
        const divergence = divergenceOf(sides, pair, this.path(), mismatches, taken);
        const position = this.passed.length - 1;
        const message = `${divergence.message}; this is ${this.stateText(position)}`;
        return { outcome: { ...this.outcome('divergent', message), divergence, ...this.placeOf(position) } };
      }
      for (const c of found) {
        if (c.label !== STUTTER) successors.push(c);
        else if (!known.has(pairKey(c))) {
          known.add(pairKey(c));
          reached.push(c);
        }
      }
      if (reached.length > MAX_CANDIDATES) {
        return {
          outcome: this.outcome('incomplete', `the limit of ${MAX_CANDIDATES} states of the code for one state of the trace was reached`),
        };
      }
    }
    return { reached, successors };
  }

  private distinct(pairs: readonly Reached<S, A>[]): readonly Reached<S, A>[] {
    return pairs.length < 2 ? pairs : [...new Map(pairs.map((p) => [pairKey(p), p])).values()];
  }

  /** Where the trace was followed to, by one of the ways that it can stand for. */
  private path(): readonly PathStep[] {
    return this.passed.map((c) => pathStep(this.sides, c));
  }

  /** Could the trace's state be this one? */
  private isAt(pair: Pair<S>, { values }: Target): boolean {
    const own = pair.values;
    return own.length === values.length && values.every((told, i) => this.notation.matches(told, own[i] ?? -1));
  }

  /** The action of the specification that the trace names. */
  private actionOf({ action }: Target): ItfAction | undefined {
    if (action === undefined || this.taken.has(action.name) || this.named.actionFor === undefined) return action;
    const name = this.named.actionFor(action.name);
    return name === undefined ? undefined : { ...action, name };
  }

  /** Is this the label of the step that the trace names? Parameters that it does not name may be any. */
  private fits(label: number, target: Target): boolean {
    const action = this.actionOf(target);
    if (action === undefined) return true;
    const own = this.sides.action(label);
    if (own === undefined || own.name !== action.name) return false;
    const { parameters } = action;
    return (
      parameters.length === 0 ||
      (parameters.length === own.parameters.length && own.parameters.every((p, i) => this.notation.matches(parameters[i] ?? -1, p.value)))
    );
  }

  /** The label of the one step that the trace means, enabled or not. */
  private labelOf(target: Target): number | undefined {
    const { sides } = this;
    const labels = [...sides.instanceOfLabel.keys()].filter((label) => this.fits(label, target));
    if (labels.length < 2) return labels[0];
    const meant = this.named.stepTo?.(target.position);
    const key = (action: ActionLabel | undefined): string => [action?.name, action?.parameters.map((p) => p.value)].join();
    return labels.find((label) => key(sides.action(label)) === key(meant));
  }

  /** Neither side goes where the trace goes. */
  private stuck(successors: readonly CodeSuccessor<S, A>[], target: Target): TraceOutcome {
    const label = this.labelOf(target);
    const action = label === undefined ? undefined : this.sides.action(label);
    const enabled = successors.filter((c) => (label === undefined ? this.fits(c.label, target) : c.label === label));
    // If the trace names a step that is refused, another step only matters if it leads to the same state.
    const others = successors.filter((c) => this.isAt(c, target));
    const nearest = this.nearest(enabled.length > 0 ? enabled : label === undefined ? successors : others, target);
    const failure = this.failure(target, nearest);
    const message = this.stuckMessage(target, enabled.length > 0, nearest, label);
    if (label === undefined || action === undefined) return this.failed(message, failure);
    return this.failed(message, { ...failure, step: { label: this.sides.labelText(label), action, enabled: enabled.length > 0 } });
  }

  private stuckMessage(target: Target, enabled: boolean, nearest: PathStep | undefined, label: number | undefined): string {
    const state = this.stateText(target.position);
    const action = this.actionOf(target);
    const near = nearest?.label === undefined ? '' : `; the nearest enabled step: ${nearest.label}`;
    const own = label === undefined ? undefined : this.sides.labelText(label);
    const step = target.action === undefined ? own : this.stepText(target.action);
    if (step === undefined || (action ?? own) === undefined) return `no step leads to ${state}${near}`;
    if (enabled) return `${step} does not lead to ${state}`;
    if (action === undefined || this.taken.has(action.name)) return `${step}, the step to ${state}, is not enabled${near}`;
    return `the step to ${state} is ${step}; ${this.sides.program.model.module.name} has no such action`;
  }

  /** A state as TLC numbers it, with its place in the file. */
  private stateText(position: number): string {
    const { trace, isItf } = this.named;
    const { line } = this.placeOf(position);
    const index = isItf === true ? trace.states[position]?.index : undefined;
    const places = [...(line === undefined ? [] : [`line ${line}`]), ...(index === undefined ? [] : [`ITF index ${index}`])];
    return `state ${position + 1} of the trace${places.length === 0 ? '' : ` (${places.join(', ')})`}`;
  }

  private placeOf(position: number): Pick<TraceOutcome, 'stateNumber' | 'line'> {
    const { lines, loop } = this.named.trace;
    const line = lines?.[position] ?? lines?.[loop ?? -1];
    return { stateNumber: position + 1, ...(line === undefined ? {} : { line }) };
  }

  private stepText({ name, parameters }: ItfAction): string {
    return callText(
      name,
      parameters.map((p) => this.notation.toText(p)),
    );
  }

  private failure(target: Target, nearest: PathStep | undefined): ReplayFailure {
    const { action, position, values } = target;
    const path = this.path();
    const like = nearest?.values ?? path.at(-1)?.values;
    return {
      state: position,
      action: action === undefined ? undefined : this.stepText(action),
      path,
      expected: like === undefined ? [] : this.valuesLike(values, like),
      nearest,
      codeState: this.passed.at(-1)?.state,
    };
  }

  private valuesLike(told: readonly number[], like: readonly number[]): readonly number[] {
    return told.map((t, i) => this.notation.valueLike(t, like[i] ?? t));
  }

  /** The one whose state differs least from the trace's. */
  private nearest(pairs: readonly Reached<S, A>[], target: Target): PathStep | undefined {
    const { program, variables } = this.sides;
    const far = ({ values }: Pair<S>): number =>
      stateDifferences(program.model.heap, variables, this.valuesLike(target.values, values), values).length;
    const other = (p: Reached<S, A>): number => ('label' in p && this.sides.action(p.label)?.name === target.action?.name ? 0 : 1);
    const ranked = pairs.map((p) => ({ p, far: far(p), other: other(p) })).sort((a, b) => a.far - b.far || a.other - b.other);
    return ranked[0] === undefined ? undefined : pathStep(this.sides, ranked[0].p);
  }

  private outcome(verdict: TraceOutcome['verdict'], message: string | undefined): TraceOutcome {
    return { verdict, steps: this.steps, message, failure: undefined, divergence: undefined };
  }

  private failed(message: string, failure: ReplayFailure): TraceOutcome {
    return { ...this.outcome('divergent', message), failure, ...this.placeOf(failure.state) };
  }
}

/** What a step is counted as. */
function nameOf<S, A extends Tagged>(sides: Sides<S, A>, c: CodeSuccessor<S, A>): string | undefined {
  return sides.relation === 'refines' ? c.action.type : sides.action(c.label)?.name;
}

// The comparison of pairs, each of them once as long as there is room: thousands of traces pass through the same states.

/** So many successors are kept; they are what takes the room. */
const MAX_KEPT = 1 << 19;

/** Compares pairs, and remembers those on which the two sides agree. */
class Comparisons<S, A extends Tagged> {
  /** The comparison of the last pair on which the sides differed. */
  readonly check: PairCheck<S, A>;
  private readonly known: Map<string, readonly CodeSuccessor<S, A>[]> = new Map();
  private readonly remember: boolean;
  private kept = 0;

  /** `remember`: not where it is counted how often what is evaluated. */
  constructor(sides: Sides<S, A>, remember: boolean) {
    this.check = pairCheck(sides);
    this.remember = remember;
  }

  /** The successors of a pair; undefined where the two sides differ. @throws TlaError where the spec cannot be evaluated */
  successors(pair: Pair<S>): readonly CodeSuccessor<S, A>[] | undefined {
    const key = pairKey(pair);
    const known = this.known.get(key);
    if (known !== undefined) return known;
    if (!this.check.compare(pair)) return undefined;
    const { successors } = this.check;
    if (this.remember) this.keep(key, successors);
    return successors;
  }

  private keep(key: string, successors: readonly CodeSuccessor<S, A>[]): void {
    if (this.kept > MAX_KEPT) {
      this.known.clear();
      this.kept = 0;
    }
    this.known.set(key, successors);
    this.kept += successors.length;
  }
}

/** By what a pair is known: the fingerprint of both sides. */
function pairKey(pair: Pair<unknown>): string {
  return `${pairA(pair)},${pairB(pair)}`;
}
