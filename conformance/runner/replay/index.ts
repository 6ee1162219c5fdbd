/**
 * Replays recorded traces on the specification and the code. A trace contains only the
 * specification's variables, so the replay follows every state of the code that matches it, and
 * compares all successors of both sides in each of these states.
 */

import type { Tagged } from '../../../src/core/index.ts';
import {
  type ActionLabel,
  type Heap,
  initialStatesOf,
  successorsOf,
  usageError,
} from '../../checker/index.ts';
import { getOrCompute, once, stopwatch, sumOf, uniqueBy } from '../../support/index.ts';
import type { ItfAction, Notation, RecordedTrace } from '../../traces/index.ts';
import { stepsWithin } from '../check/inner-steps.ts';
import { callText } from '../compare/action-text.ts';
import type { Coroutine } from '../compare/coroutine.ts';
import { divergenceOf, pathStep } from '../compare/divergence.ts';
import type { Divergence, PathStep } from '../compare/findings.ts';
import { type Initial, initialPairs } from '../compare/initial.ts';
import { STUTTER } from '../compare/labels.ts';
import type { PairCheck } from '../compare/pair.ts';
import type { CodeSuccessor, Pair } from '../compare/paired-states.ts';
import { pairKey } from '../compare/reached.ts';
import type { LockstepResult } from '../compare/result.ts';
import type { Sides } from '../compare/sides.ts';
import { type Caveat, isGapOf } from '../notes/caveats.ts';
import { stateDifferences } from '../report/diff.ts';

/**
 * Describes where a trace goes wrong when the specification and the code agree with each other but
 * the code cannot follow it.
 */
export interface ReplayFailure {
  /** The 0-based position of the unreachable state. Messages count from 1, as TLC does. */
  readonly state: number;
  /** The step to that state, if the trace names it. */
  readonly action: string | undefined;
  /** The name of that step's action, without its parameters. */
  readonly actionName?: string | undefined;
  /** The path up to the previous state. */
  readonly path: readonly PathStep[];
  /**
   * The trace's values for that state, in the specification's order. Empty if there is no state to
   * compare them with.
   */
  readonly expected: readonly number[];
  /** The enabled step whose result is closest to the trace's state. */
  readonly nearest: PathStep | undefined;
  /**
   * The specification's step that the trace takes here, if known. If the step is enabled, its
   * result differs from the trace.
   */
  readonly step?: {
    readonly label: string;
    readonly action: ActionLabel;
    readonly enabled: boolean;
  };
  /** The state of the code at the end of the path. */
  readonly codeState?: unknown;
  /** Set if the specification allows the step, and the code makes another choice. */
  readonly isChoice?: true;
}

/** The outcome for one trace. */
export interface TraceOutcome {
  readonly verdict: LockstepResult['verdict'];
  /** The number of steps in which both sides followed the trace. */
  readonly steps: number;
  readonly message: string | undefined;
  readonly failure: ReplayFailure | undefined;
  readonly divergence: Divergence | undefined;
  /**
   * The 1-based number of the state where the replay failed. `line` is its line in the trace file.
   */
  readonly stateNumber?: number;
  readonly line?: number;
}

export interface TraceResult extends TraceOutcome {
  readonly name: string;
}

/**
 * The outcome for all traces. `states`, `transitions` and `actions` count only what the traces
 * visited.
 */
export interface ReplayResult extends LockstepResult {
  readonly traces: readonly TraceResult[];
}

/** A trace and its name in reports. Its values must be in the model's heap. */
export interface NamedTrace {
  readonly name: string;
  readonly trace: RecordedTrace;
  /** ITF numbers states from 0, so messages about an ITF trace also give that index. */
  readonly isItf?: boolean;
  /**
   * Maps an action name of a modified specification to ours. Returns undefined if any action may
   * take the step.
   */
  readonly actionFor?: (name: string) => string | undefined;
  /**
   * Finds the step that should lead to a position when the trace omits its name or parameters. Only
   * used to explain a failure.
   */
  readonly stepTo?: (position: number) => ActionLabel | undefined;
}

/** A step of the specification that leads to the next state of the trace. */
export interface StepAhead {
  readonly instance: number;
  readonly values: readonly number[];
}

export interface CodeStep<S, A> {
  readonly from: S;
  readonly action: A;
}

/** How to follow a trace. A hidden step is a step of the code that changes no variable. */
export interface ReplayOptions {
  /**
   * If true, the code takes one hidden step wherever the trace repeats a state. Otherwise it takes
   * any number of them anywhere.
   */
  readonly isExact: boolean;
  /** The replay gives up if more states of the code than this match one state of the trace. */
  readonly limit: number;
}

/** Lets the replay of a stateful system do less. A candidate is a state that matches the trace. */
export interface Shortcuts<S> {
  /** The candidates to go on from. */
  select(candidates: readonly S[]): readonly S[];
  /** May prepare the candidates with less than all actions, unless no step is ahead. */
  prepare?(candidates: readonly S[], ahead: () => readonly StepAhead[]): Coroutine<void>;
}

export interface Following<S> extends ReplayOptions {
  readonly shortcuts?: Shortcuts<S>;
}

export const DEFAULT_OPTIONS: ReplayOptions = { isExact: false, limit: 10_000 };

/** The cache is limited by its number of successors, because they use most of the memory. */
const MAX_CACHED = 1 << 19;

/**
 * Replays traces on one model. Comparisons are cached, so a state that several traces visit is
 * compared once.
 */
export class Replayer<S, A extends Tagged> {
  readonly sides: Sides<S, A>;
  /** After a failed comparison, this holds the mismatches. */
  readonly check: PairCheck<S, A>;
  /** The steps by which the code followed the last trace that it could follow. */
  lastSteps: readonly CodeStep<S, A>[] = [];
  private initial: Initial<S> | undefined;
  private readonly known: Map<string, readonly CodeSuccessor<S, A>[]> = new Map();
  private cachedCount = 0;
  private readonly names: readonly string[];

  /** @throws LayoutMismatch (see `withProgram`), TlaError */
  constructor(sides: Sides<S, A>) {
    this.sides = sides;
    this.check = this.sides.pairCheck();
    this.names = sides.traits.countsActions
      ? this.sides.actionTypes
      : this.sides.named.map(({ name }) => name);
  }

  /** Replays the traces. The iterable may read them lazily. @throws LayoutMismatch, TlaError */
  *run(
    traces: Iterable<NamedTrace>,
    following: Following<S> = DEFAULT_OPTIONS,
  ): Coroutine<ReplayResult> {
    const { sides } = this;
    const seconds = stopwatch();
    yield* sides.prepare([]);
    this.initial ??= initialPairs(sides);
    const { initial } = this;
    const taken = new Map<string, number>(this.names.map((name) => [name, 0]));
    const results: TraceResult[] = [];
    for (const trace of traces) {
      const outcome =
        'pairs' in initial
          ? yield* new Replay(this, taken, trace, following).run(initial.pairs)
          : startsApart(initial.divergence);
      results.push({ name: trace.name, ...outcome });
    }
    const inferred = sides.inferred?.();
    // The traces that the code leads lack an action that has no effect, or that of another one.
    if (sides.relation === 'refines')
      for (const name of inferred?.taken ?? []) taken.set(name, taken.get(name) || 1);
    return {
      ...summary(results),
      ...(inferred && { inferred: { isOneToOne: false } }),
      caveats: withoutSkippable(sides.caveats()),
      actions: taken,
      seconds: seconds(),
    };
  }

  /**
   * Returns a pair's successors, or undefined if the two sides differ.
   * @param isFinal false if the pair may get more successors, so that they must not be cached
   * @throws TlaError if the specification cannot be evaluated
   */
  successors(pair: Pair<S>, isFinal: boolean): readonly CodeSuccessor<S, A>[] | undefined {
    const key = pairKey(pair);
    const known = this.known.get(key);
    if (known !== undefined) return known;
    if (!this.check.compare(pair)) return undefined;
    const { successors } = this.check;
    // A cache hit would skip evaluations that coverage must count.
    if (this.sides.program.guardCounts !== undefined || !isFinal) return successors;
    if (this.cachedCount > MAX_CACHED) {
      this.known.clear();
      this.cachedCount = 0;
    }
    this.known.set(key, successors);
    this.cachedCount += successors.length;
    return successors;
  }
}

/**
 * A trace names the steps that the code must take, and is too short to show what is never required.
 */
export function withoutSkippable(caveats: readonly Caveat[]): readonly Caveat[] {
  return caveats.filter((caveat) => !isGapOf('skippable', caveat));
}

function startsApart(divergence: Divergence): TraceOutcome {
  return {
    verdict: 'divergent',
    steps: 0,
    message: divergence.message,
    failure: undefined,
    divergence,
  };
}

/**
 * Combines the outcomes. A divergence between specification and code takes priority over a trace
 * that neither can follow.
 */
export function summary(
  results: readonly TraceResult[],
): Omit<ReplayResult, 'actions' | 'caveats' | 'seconds'> {
  const worst =
    results.find((r) => r.divergence !== undefined) ??
    results.find((r) => r.verdict === 'divergent') ??
    results.find((r) => r.verdict === 'incomplete');
  return {
    verdict: results.length === 0 ? 'incomplete' : (worst?.verdict ?? 'identical'),
    // A replay never covers all behaviours.
    complete: false,
    states: sumOf(results, (r) => r.steps + 1),
    transitions: sumOf(results, (r) => r.steps),
    depth: results.reduce((most, r) => Math.max(most, r.steps + 1), 0),
    divergence: worst?.divergence,
    message:
      results.length === 0
        ? 'there is no trace to replay'
        : worst && `${worst.name}: ${worst.message}`,
    cause: undefined,
    traces: results,
  };
}

/** A stateful system runs the actions of this many states at once. */
const BATCH = 64;

/**
 * One state of the trace. Its values are in the trace's notation, in the order of the
 * specification's variables.
 */
interface Target {
  readonly position: number;
  readonly action: ItfAction | undefined;
  readonly values: readonly number[];
}

/** The notation of a trace whose values are ordinary heap values. */
function exactNotation(heap: Heap): Notation {
  return {
    matches: (recorded, value) => recorded === value,
    valueLike: (recorded) => recorded,
    toText: (recorded) => heap.toText(recorded),
  };
}

/** A state of the code, with the step that reached it and the state before that step. */
interface Reached<S, A> {
  readonly pair: Pair<S> | CodeSuccessor<S, A>;
  readonly from: Reached<S, A> | undefined;
}

interface Successor<S, A> extends Reached<S, A> {
  readonly pair: CodeSuccessor<S, A>;
}

/** The states of the code that match one state of the trace, and their successors. */
interface Closure<S, A> {
  readonly reached: readonly Reached<S, A>[];
  readonly successors: readonly Successor<S, A>[];
}

/** The next candidates, or the end of the replay. */
type Progress<S, A> =
  | { readonly candidates: readonly Reached<S, A>[] }
  | { readonly outcome: TraceOutcome };

/** Follows one trace. */
class Replay<S, A extends Tagged> {
  private readonly sides: Sides<S, A>;
  private readonly replayer: Replayer<S, A>;
  /** How often the traces took each action. */
  private readonly taken: Map<string, number>;
  private readonly following: Following<S>;
  /** The first candidate for the last state of the trace that was reached. */
  private at: Reached<S, A> | undefined;
  private position = -1;
  private readonly named: NamedTrace;
  private readonly notation: Notation;
  private steps = 0;
  private all: readonly Target[] = [];
  /** The candidates for later positions, which one step of the code has reached at once. */
  private readonly ahead: Map<number, Reached<S, A>[]> = new Map();

  constructor(
    replayer: Replayer<S, A>,
    taken: Map<string, number>,
    named: NamedTrace,
    following: Following<S>,
  ) {
    this.following = following;
    this.sides = replayer.sides;
    this.taken = taken;
    this.replayer = replayer;
    this.named = named;
    this.notation = named.trace.notation ?? exactNotation(this.sides.program.model.heap);
  }

  *run(initial: readonly Pair<S>[]): Coroutine<TraceOutcome> {
    const { trace } = this.named;
    const shapeError = this.shapeError(trace);
    // No code has run yet, so this is no difference.
    if (shapeError !== undefined) throw usageError(`${this.named.name}: ${shapeError}`);
    let candidates: readonly Reached<S, A>[] = [];
    this.all = this.targets(trace);
    for (const target of this.all) {
      const progress =
        target.position === 0 ? this.begin(initial, target) : yield* this.step(candidates, target);
      if ('outcome' in progress) return progress.outcome;
      candidates = progress.candidates;
      if (candidates.length === 0) continue;
      [this.at] = candidates;
      this.position = target.position;
    }
    // The last state's successors are compared too, because the trace of a divergence ends just
    // before the step that differs.
    const last = yield* this.closure(yield* this.takeShortcuts(candidates, undefined));
    if ('outcome' in last) return last.outcome;
    if (this.steps === 0)
      return this.outcome('incomplete', 'the trace has no step, so nothing was compared');
    const pairs = pairsTo(this.at);
    this.replayer.lastSteps = pairs.flatMap(({ state: from }, i) => {
      const next = pairs[i + 1];
      return next !== undefined && 'action' in next ? [{ from, action: next.action }] : [];
    });
    return this.outcome('identical', undefined);
  }

  /** Returns an error message if the trace has the wrong variables or skips a state. */
  private shapeError(trace: RecordedTrace): string | undefined {
    const { variables } = this.sides;
    const missing = variables.filter((v) => !trace.vars.includes(v));
    if (missing.length > 0) return `the trace lacks the variables ${missing.join(', ')}`;
    const unknown = trace.vars.filter((v) => !variables.includes(v));
    if (unknown.length > 0)
      return `the trace has variables that the specification lacks: ${unknown.join(', ')}`;
    const start = trace.states[0]?.index ?? 0;
    const gap = trace.states.findIndex((s, i) => s.index - start !== i);
    if (gap >= 0)
      return `state ${gap + 1} of the trace has the index ${trace.states[gap]?.index}, not ${start + gap}: earlier states are missing`;
    return undefined;
  }

  private targets(trace: RecordedTrace): readonly Target[] {
    const order = this.sides.variables.map((v) => trace.vars.indexOf(v));
    const valuesOf = (s: RecordedTrace['states'][number]): readonly number[] =>
      order.flatMap((i) => s.values[i] ?? []);
    const targets = trace.states.map(
      (s, position): Target => ({ position, action: s.action, values: valuesOf(s) }),
    );
    const back = trace.loop === undefined ? undefined : targets[trace.loop];
    return back === undefined
      ? targets
      : [...targets, { position: targets.length, action: undefined, values: back.values }];
  }

  private begin(initial: readonly Pair<S>[], target: Target): Progress<S, A> {
    const candidates = initial
      .filter((p) => this.isAt(p, target))
      .map((pair) => ({ pair, from: undefined }));
    if (candidates.length > 0) return { candidates };
    const failure = this.failure(target, this.nearest(initial, target));
    if (
      this.sides.traits.mayChoose &&
      initialStatesOf(this.sides.program).some((values) => this.isAt({ values }, target))
    )
      return {
        outcome: this.notChosen(
          `the specification may start in ${this.stateText(0)}, but the code does not`,
          failure,
        ),
      };
    return { outcome: this.failed(`${this.stateText(0)} is not an initial state`, failure) };
  }

  private *step(from: readonly Reached<S, A>[], target: Target): Coroutine<Progress<S, A>> {
    const closure = yield* this.closure(yield* this.takeShortcuts(from, target));
    if ('outcome' in closure) return closure;
    const { reached, successors } = closure;
    const wanted = successors.filter(
      ({ pair }) => this.fits(pair.label, target) && this.isAt(pair, target),
    );
    const leaps = successors.filter((one) => this.leaps(one, target.position));
    const first = wanted.find(({ pair }) => pair.label !== STUTTER) ?? leaps[0];
    const arrived = this.ahead.get(target.position) ?? [];
    this.ahead.delete(target.position);
    const isLeaping = arrived.length > 0 || this.ahead.size > 0;
    for (const name of first === undefined ? [] : namesOf(this.sides, first.pair))
      this.taken.set(name, (this.taken.get(name) ?? 0) + 1);
    // A step without an action name may be a stuttering step, which every specification allows.
    // Code may also skip a step that changes nothing.
    const same = reached.filter(({ pair }) => this.isAt(pair, target));
    // The trace of a race may consist of hidden steps only.
    if (wanted.length > 0 || isLeaping || (this.sides.traits.hasOpaqueStates && same.length > 1))
      this.steps += 1;
    const mayStay =
      this.actionOf(target) === undefined ||
      (same.length > 0 && wanted.length === 0 && this.allowed(target) !== undefined);
    const idle =
      mayStay && this.sides.traits.omitsIdleSteps ? this.actionOf(target)?.name : undefined;
    if (idle !== undefined) this.taken.set(idle, (this.taken.get(idle) ?? 0) + 1);
    if (idle !== undefined && !isLeaping) this.steps += 1;

    const candidates = distinct([...wanted, ...arrived, ...(mayStay ? same : [])]);
    if (candidates.length > 0 || isLeaping) return { candidates };
    const steps = successors.map(({ pair }) => pair).filter(({ label }) => label !== STUTTER);
    return { outcome: this.stuck(steps, target) };
  }

  private *takeShortcuts(
    from: readonly Reached<S, A>[],
    target: Target | undefined,
  ): Coroutine<readonly Reached<S, A>[]> {
    const { shortcuts, limit } = this.following;
    const [first] = from;
    if (shortcuts === undefined || first === undefined || from.length > limit) return from;
    const states = shortcuts.select(from.map(({ pair }) => pair.state));
    // All candidates have the same values.
    const ahead = once(() => (target === undefined ? [] : this.stepsAhead(first.pair, target)));
    if (shortcuts.prepare !== undefined) yield* shortcuts.prepare(states, ahead);
    const kept = new Set(states);
    return from.filter(({ pair }) => kept.has(pair.state));
  }

  /** Notes a step of the code that takes the next steps of the trace at once. */
  private leaps(successor: Successor<S, A>, position: number): boolean {
    const { pair, from } = successor;
    const { steps } = pair.claim;
    const targets = this.all.slice(position, position + steps.length);
    const last = targets[steps.length - 1];
    if (steps.length < 2 || from === undefined || last === undefined || !this.isAt(pair, last))
      return false;

    const inner = stepsWithin(this.sides, from.pair, pair);
    const isTaken = (target: Target, i: number): boolean =>
      inner.some(
        ({ label, to }) =>
          label === steps[i]?.label && this.fits(label, target) && this.isAt(to, target),
      );
    if (!targets.every(isTaken)) return false;

    getOrCompute(this.ahead, last.position, () => []).push(successor);
    return true;
  }

  /**
   * Compares both sides in each candidate. Unless the replay is exact, it also compares every state
   * that hidden steps reach.
   */
  private *closure(
    from: readonly Reached<S, A>[],
  ): Coroutine<Closure<S, A> | { readonly outcome: TraceOutcome }> {
    const { replayer, sides, position } = this;
    const reached = [...distinct(from)];
    const known = new Set(reached.map(({ pair }) => pairKey(pair)));
    const successors: Successor<S, A>[] = [];
    const { limit, isExact, shortcuts } = this.following;
    for (const [i, one] of reached.entries()) {
      if (reached.length > limit)
        return {
          outcome: this.outcome(
            'incomplete',
            `more than ${limit} states of the code match one state of the trace`,
          ),
        };
      if (!sides.isPrepared(one.pair.state))
        yield* sides.prepare(reached.slice(i, i + BATCH).map(({ pair }) => pair.state));
      const found = replayer.successors(one.pair, shortcuts === undefined);
      if (found === undefined) {
        const { mismatches, successors: taken } = replayer.check;
        const divergence = divergenceOf(sides, one.pair, this.pathTo(one), mismatches, taken);
        const message = `${divergence.message}; this is ${this.stateText(position)}`;
        return {
          outcome: {
            ...this.outcome('divergent', message),
            divergence,
            ...this.tracePosition(position),
          },
        };
      }
      for (const pair of found) {
        if (pair.label !== STUTTER || isExact) successors.push({ pair, from: one });
        else if (!known.has(pairKey(pair))) {
          known.add(pairKey(pair));
          reached.push({ pair, from: one });
        }
      }
    }
    return { reached, successors };
  }

  private pathTo(end: Reached<S, A> | undefined): readonly PathStep[] {
    return pairsTo(end).map((pair) => pathStep(this.sides, pair));
  }

  /** Returns true if a state matches the trace's state. */
  private isAt(
    { values: own }: { readonly values: readonly number[] },
    { values }: Target,
  ): boolean {
    return (
      own.length === values.length &&
      values.every((recorded, i) => this.notation.matches(recorded, own[i] ?? -1))
    );
  }

  /**
   * Returns the label of a step to the trace's next state that the specification allows and the
   * code may leave out.
   */
  private allowed(target: Target): number | undefined {
    const { at } = this;
    const [step] =
      at !== undefined && this.sides.traits.mayChoose ? this.stepsAhead(at.pair, target) : [];
    return step && this.labelOfStep(step);
  }

  private stepsAhead({ values }: Pair<S>, target: Target): readonly StepAhead[] {
    return successorsOf(this.sides.program, values).filter(
      (step) => this.isAt(step, target) && this.fits(this.labelOfStep(step), target),
    );
  }

  private labelOfStep({ instance }: StepAhead): number {
    return this.sides.labelOfInstance[instance] ?? STUTTER;
  }

  /** Returns the specification's action for the step that the trace names. */
  private actionOf({ action }: Target): ItfAction | undefined {
    if (action === undefined || this.taken.has(action.name) || this.named.actionFor === undefined)
      return action;
    const name = this.named.actionFor(action.name);
    return name === undefined ? undefined : { ...action, name };
  }

  /**
   * Returns true if the label matches the step that the trace names. If the trace gives no
   * parameters, any parameters match.
   */
  private fits(label: number, target: Target): boolean {
    const action = this.actionOf(target);
    if (action === undefined) return true;
    const { sides, notation } = this;
    const { name, parameters } = action;
    const isNamed = (own: ActionLabel | undefined): boolean =>
      own?.name === name &&
      (parameters.length === 0 ||
        (parameters.length === own.parameters.length &&
          own.parameters.every((p, i) => notation.matches(parameters[i] ?? -1, p.value))));
    return sides.aliasesOf(label).some(isNamed);
  }

  /** Returns the label of the step that the trace intends, whether or not it is enabled. */
  private labelOf(target: Target): number | undefined {
    const { sides } = this;
    const labels = [...sides.instanceOfLabel.keys()].filter((label) => this.fits(label, target));
    if (labels.length < 2) return labels[0];
    const meant = this.named.stepTo?.(target.position);
    const key = (action: ActionLabel | undefined): string =>
      [action?.name, action?.parameters.map((p) => p.value)].join();
    return labels.find((label) => key(sides.action(label)) === key(meant));
  }

  /** Builds the outcome for a state of the trace that the code cannot reach. */
  private stuck(successors: readonly CodeSuccessor<S, A>[], target: Target): TraceOutcome {
    const allowed = this.allowed(target);
    const label = allowed ?? this.labelOf(target);
    const action = label === undefined ? undefined : this.sides.action(label);
    const enabled = successors.filter((c) =>
      label === undefined ? this.fits(c.label, target) : c.label === label,
    );
    // If the trace names a disabled step, another step is suggested only if it leads to the same
    // state.
    const others =
      label === undefined ? successors : successors.filter((c) => this.isAt(c, target));
    const nearest = this.nearest(enabled.length > 0 ? enabled : others, target);
    const failure = this.failure(target, nearest);
    if (allowed !== undefined) {
      const how =
        enabled.length > 0 ? 'chooses another result' : 'does not take it as a single step';
      const step = `${this.sides.labelText(allowed)}, the step to ${this.stateText(target.position)}`;
      return this.notChosen(`the specification allows ${step}, but the code ${how}`, failure);
    }
    const message = this.stuckMessage(target, enabled.length > 0, nearest, label);
    if (label === undefined || action === undefined) return this.failed(message, failure);
    return this.failed(message, {
      ...failure,
      step: { label: this.sides.labelText(label), action, enabled: enabled.length > 0 },
    });
  }

  private stuckMessage(
    target: Target,
    enabled: boolean,
    nearest: PathStep | undefined,
    label: number | undefined,
  ): string {
    const state = this.stateText(target.position);
    const action = this.actionOf(target);
    const near = nearest?.label === undefined ? '' : `; the nearest enabled step: ${nearest.label}`;
    const own = label === undefined ? undefined : this.sides.labelText(label);
    const step = target.action === undefined ? own : this.stepText(target.action);
    if (step === undefined || (action ?? own) === undefined)
      return `no step leads to ${state}${near}`;
    if (enabled) return `${step} does not lead to ${state}`;
    if (action === undefined || this.taken.has(action.name))
      return `${step}, the step to ${state}, is not enabled${near}`;
    return `the step to ${state} is ${step}; ${this.sides.program.model.module.name} has no such action`;
  }

  private stateText(position: number): string {
    return stateText(this.named, position);
  }

  private tracePosition(position: number): Pick<TraceOutcome, 'stateNumber' | 'line'> {
    return tracePosition(this.named, position);
  }

  private stepText({ name, parameters }: ItfAction): string {
    const texts = parameters.map((p) => this.notation.toText(p));
    return callText(name, texts);
  }

  private failure(target: Target, nearest: PathStep | undefined): ReplayFailure {
    const { action, position, values } = target;
    const path = this.pathTo(this.at);
    const like = nearest?.values ?? path.at(-1)?.values;
    return {
      state: position,
      action: action === undefined ? undefined : this.stepText(action),
      actionName: action?.name,
      path,
      expected: like === undefined ? [] : this.valuesLike(values, like),
      nearest,
      codeState: this.at?.pair.state,
    };
  }

  private valuesLike(recorded: readonly number[], like: readonly number[]): readonly number[] {
    return recorded.map((t, i) => this.notation.valueLike(t, like[i] ?? t));
  }

  /** Returns the pair whose state differs least from the trace's state. */
  private nearest(pairs: readonly Reached<S, A>['pair'][], target: Target): PathStep | undefined {
    const { program, variables } = this.sides;
    const distance = ({ values }: Pair<S>): number =>
      stateDifferences(
        program.model.heap,
        variables,
        this.valuesLike(target.values, values),
        values,
      ).length;
    const other = (p: Reached<S, A>['pair']): number =>
      'label' in p && this.sides.action(p.label)?.name === target.action?.name ? 0 : 1;
    const ranked = pairs
      .map((p) => ({ p, distance: distance(p), other: other(p) }))
      .sort((a, b) => a.distance - b.distance || a.other - b.other);
    return ranked[0] === undefined ? undefined : pathStep(this.sides, ranked[0].p);
  }

  private outcome(verdict: TraceOutcome['verdict'], message: string | undefined): TraceOutcome {
    return { verdict, steps: this.steps, message, failure: undefined, divergence: undefined };
  }

  private failed(message: string, failure: ReplayFailure): TraceOutcome {
    return { ...this.outcome('divergent', message), failure, ...this.tracePosition(failure.state) };
  }

  /** The code has done nothing wrong, but the rest of the trace cannot be compared. */
  private notChosen(message: string, failure: ReplayFailure): TraceOutcome {
    return { ...this.failed(message, { ...failure, isChoice: true }), verdict: 'incomplete' };
  }
}

/** Names a state in a message, with its 1-based number and its location in the file. */
export function stateText(named: NamedTrace, position: number): string {
  const { line } = tracePosition(named, position);
  const index = named.isItf === true ? named.trace.states[position]?.index : undefined;
  const places = [
    ...(line === undefined ? [] : [`line ${line}`]),
    ...(index === undefined ? [] : [`ITF index ${index}`]),
  ];
  return `state ${position + 1} of the trace${places.length === 0 ? '' : ` (${places.join(', ')})`}`;
}

export function tracePosition(
  { trace: { lines, loop } }: NamedTrace,
  position: number,
): Pick<TraceOutcome, 'stateNumber' | 'line'> {
  const line = lines?.[position] ?? lines?.[loop ?? -1];
  return { stateNumber: position + 1, ...(line === undefined ? {} : { line }) };
}

function pairsTo<S, A>(end: Reached<S, A> | undefined): readonly Reached<S, A>['pair'][] {
  const pairs: Reached<S, A>['pair'][] = [];
  for (let at = end; at !== undefined; at = at.from) pairs.push(at.pair);
  return pairs.reverse();
}

function distinct<S, A>(all: readonly Reached<S, A>[]): readonly Reached<S, A>[] {
  return uniqueBy(all, ({ pair }) => pairKey(pair));
}

/** Returns the names under which a step is counted. */
function namesOf<S, A extends Tagged>(
  sides: Sides<S, A>,
  c: CodeSuccessor<S, A>,
): readonly string[] {
  return sides.traits.countsActions ? [c.action.type] : c.claim.steps.map(({ name }) => name);
}
