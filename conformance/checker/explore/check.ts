/**
 * Model checking: assumptions, then the search, on a layout that is learned from a sample of the
 * states.
 */

import { auditOf } from '../audit/audit.ts';
import { type AuditMode, mergeAudits } from '../audit/opinion.ts';
import { TlaError } from '../common/errors.ts';
import type { Counted } from '../compile/actions/guards.ts';
import { placeOfAction } from '../compile/actions/split.ts';
import { hasEffects } from '../compile/analysis/analysis.ts';
import type { Budget } from '../compile/generator/gen.ts';
import { actionOf, specificationOf } from '../compile/natives/run.ts';
import { recordOf, sequenceOf, setOf } from '../compile/natives/support.ts';
import { stateRecord } from '../compile/natives/tools.ts';
import { drawConstants } from '../compile/program/evaluate.ts';
import { compileProgram, isTrue, type Program } from '../compile/program/program.ts';
import { type Layout, LayoutMismatch, plainLayout, widened } from '../compile/runtime/layout.ts';
import { type Model, type Named, withoutProperties } from '../semantics/model.ts';
import { Watch } from '../vacuity/watch.ts';
import type { Permutation } from '../values/heap.ts';
import { type Explored, Search, type SearchOptions } from './bfs.ts';
import { confirmed } from './confirm.ts';
import type { Witness } from './expand.ts';
import { type InParts, whole } from './parts.ts';
import { LostPath } from './paths.ts';
import {
  type ActionLabel,
  type CheckResult,
  emptyResult,
  type Progress,
  type Trace,
} from './result.ts';
import { layoutWithoutProperties, learnLayout, Samples } from './sampling.ts';
import { Steps } from './stepper.ts';
import { permutationsOf, symmetricLayout } from './symmetry.ts';
import { symmetryAuditOf } from './symmetry-audit.ts';
import { joiningView, withLiveness } from './temporal-search.ts';
import { testedParts, vacuityWarnings } from './vacuity.ts';

export interface CheckOptions {
  /** Default: no limit. A limit that is reached gives the verdict `incomplete`. */
  readonly maxStates?: number;
  readonly maxDepth?: number;
  /** Overrides CHECK_DEADLOCK. */
  readonly checkDeadlock?: boolean;
  /**
   * How states are stored. The default is `learned`; `plain` uses one slot per variable. The result
   * is the same.
   */
  readonly layout?: 'learned' | 'plain' | Layout;
  readonly onProgress?: (p: Progress) => void;
  /** Where TLC's Print and PrintT write. */
  readonly onPrint?: (text: string) => void;
  /** Count how often each guard of an action is true and false. */
  readonly coverage?: Counted;
  /** Warn about properties that hold without being tested (`CheckResult.vacuity`). */
  readonly vacuity?: boolean;
  /**
   * How many states the reference interpreter evaluates again. Default: `sample`. A disagreement
   * throws `AuditFailure`.
   */
  readonly audit?: AuditMode | undefined;
  /** Does not test a SYMMETRY. By default, a false one gives an error of the class `config`. */
  readonly trustsSymmetry?: boolean;
  /** The seed for RandomElement and the other random operators. Default: 0. */
  readonly seed?: number;
  /** The size at which large formulas are split (see `ProgramOptions`). The result is the same. */
  readonly heavy?: number;
  /** Counts the work of the search, and throws to stop it. */
  readonly budget?: Budget;
  /** Observes each step of a search on one thread. It forces the plain layout. */
  readonly witness?: Witness;
  /**
   * If given, the search continues after a safety violation and reports each one with its trace.
   * The verdict ignores these violations.
   */
  readonly onViolation?: SearchOptions['onViolation'];
  /** Count how many new states each state leads to. */
  readonly countDegrees?: boolean;
  /** When to look for cycles. By default, that happens periodically and at the end. */
  readonly cycles?: SearchOptions['cycles'];
  /**
   * Called when the assumptions hold and the search starts. `onInitial` follows once the initial
   * states are known, unless threads check only safety.
   */
  readonly onSearch?: () => void;
  readonly onInitial?: SearchOptions['onInitial'];
}

/** The options of the searches of one check. */
type Settings = CheckOptions &
  Pick<SearchOptions, 'watch' | 'checkDeadlock'> & { readonly explore: Explore | undefined };

/** Explores the states of a compiled model. */
export type Explore = (program: Program, options: SearchOptions) => Explored;

/**
 * Checks a model. Evaluation errors are part of the result, and errors in the specification are
 * thrown.
 * @param explore runs the search. The default is breadth-first in this thread.
 * @throws TlaError
 * @example
 * import { readFileSync } from 'node:fs';
 *
 * const file = (path: string) => ({ path, text: readFileSync(path, 'utf8') });
 * const model = loadModel(file('spec/Counter.tla'), file('spec/Counter.cfg'), () => undefined);
 * const { verdict, complete, distinct } = checkModel(model);
 * console.log(verdict, complete, distinct); // => ok true 11
 */
export function checkModel(
  model: Model,
  options: CheckOptions = {},
  explore?: Explore,
): CheckResult {
  return whole(checkInParts(model, options, explore));
}

/** Like `checkModel`, but pauses regularly (see `InParts`). */
export function* checkInParts(
  model: Model,
  options: CheckOptions = {},
  explore?: Explore,
): InParts<CheckResult> {
  const started = performance.now();
  const seconds = (): number => (performance.now() - started) / 1000;
  const checkDeadlock = options.checkDeadlock ?? model.checkDeadlock;
  model.run.start({ mode: 'bfs', checkDeadlock, seed: options.seed ?? 0 });
  const early = withoutSearch(model, seconds, options.onPrint);
  if (early !== undefined) return confirmed(model, early, options.audit);
  options.onSearch?.();
  const watch = options.vacuity === true ? new Watch(model) : undefined;
  const found = yield* (joinsStates(model) ? withAllStates : explored)(model, {
    ...options,
    checkDeadlock,
    watch,
    explore,
  });
  const result = confirmed(
    model,
    withPostconditions(model, { ...found, seconds: seconds() }, seconds, options.onPrint),
    options.audit,
  );
  if (watch === undefined || result.distinct === 0) return result;
  // A budget ends the search with an error.
  const isCutShort =
    result.verdict === 'incomplete' || (result.verdict === 'error' && options.budget !== undefined);
  if (isCutShort) return { ...result, testedParts: testedParts(model, watch) };
  if (result.verdict !== 'ok') return result;
  const vacuity = vacuityWarnings(model, result.complete ? watch : undefined);
  const tested = testedParts(model, watch, result.complete ? vacuity : undefined);
  return { ...result, vacuity, testedParts: tested };
}

/**
 * Whether the model has temporal properties and merges states by SYMMETRY or VIEW. A cycle of
 * merged states may not be a real cycle.
 */
export function joinsStates(model: Model): boolean {
  return (
    model.liveness.length > 0 && (model.symmetry !== undefined || joiningView(model) !== undefined)
  );
}

/**
 * The search without the VIEW may be infinite, so it stops once it exceeds both this many states
 * and this multiple of the VIEW's count.
 */
const BEHIND_VIEW = 5000;
const TIMES_VIEW = 100;

/**
 * Checks safety and counts states with SYMMETRY and VIEW, and then checks temporal properties on
 * the unreduced graph.
 */
function* withAllStates(model: Model, options: Settings): InParts<CheckResult> {
  const { run, liveness } = model;
  const view = joiningView(model);
  const plain = { ...model, postconditions: [] };
  const { coverage: _, onInitial: __, witness: ___, onViolation: ____, ...others } = options;
  // The first search has already printed the output.
  const again = { ...others, onPrint: () => {} };
  // As in TLC, a violating path of merged states ends this search. The code below checks whether
  // the path is real. A false symmetry can hide nothing from the search of all states.
  const trustsSymmetry = options.trustsSymmetry ?? view === undefined;
  let joined = yield* explored(plain, { ...options, trustsSymmetry, cycles: 'never' });
  const isMet =
    joined.verdict === 'safety' && liveness.some(({ name }) => name === joined.property);
  if (!isMet && (!joined.complete || joined.verdict !== 'ok')) return joined;
  let { statistics } = run;
  const { maxStates = Infinity } = options;
  const limit =
    view === undefined
      ? maxStates
      : Math.min(maxStates, Math.max(BEHIND_VIEW, TIMES_VIEW * joined.distinct));
  const apart = {
    ...plain,
    symmetry: undefined,
    view: view === undefined ? model.view : undefined,
  };
  let all = yield* explored(apart, { ...again, maxStates: limit });
  const isMerged = all.verdict === 'incomplete' && limit < maxStates;
  if (isMerged) {
    run.warn(
      'view',
      `Temporal properties were judged on the states that VIEW ${view?.name} merges, because there are over ${limit} states without it`,
    );
    all = yield* amongViews(explored(plain, again));
  } else if (isMet && all.verdict === 'ok') {
    joined = yield* explored({ ...plain, liveness: [] }, { ...again, trustsSymmetry });
    statistics = run.statistics;
  }
  const { verdict, property, message, error, trace, complete, vacuous, properties } = all;
  const more = {
    ...(vacuous === undefined ? {} : { vacuous }),
    ...(properties === undefined ? {} : { properties }),
    ...(isMerged && { merged: [...new Set(liveness.map(({ name }) => name))] }),
  };
  run.statistics = statistics;
  return { ...joined, verdict, property, message, error, trace, complete, ...more };
}

/** A counterexample of merged states may not be a real behaviour. */
function* amongViews(judge: InParts<CheckResult>): InParts<CheckResult> {
  try {
    return yield* judge;
  } catch (error) {
    if (!(error instanceof LostPath)) throw error;
    const message =
      'temporal properties cannot be judged, because the VIEW merges states with different successors, and there are too many states without it';
    return { ...emptyResult('incomplete', 0), message };
  }
}

/** Chooses a layout, and searches and checks the states. */
function* explored(model: Model, options: Settings): InParts<CheckResult> {
  const permutations = permutationsOf(model);
  const search: SearchOptions = {
    maxStates: options.maxStates ?? Infinity,
    maxDepth: options.maxDepth ?? Infinity,
    checkDeadlock: options.checkDeadlock,
    permutations,
    onProgress: options.onProgress,
    witness: options.witness,
    watch: options.watch,
    onViolation: options.onViolation,
    countDegrees: options.countDegrees,
    cycles: options.cycles,
    onInitial: options.onInitial,
  };
  // A restart with another layout would report steps twice.
  const isWitnessed = options.witness !== undefined || options.onViolation !== undefined;
  const wanted = isWitnessed ? 'plain' : options.layout;
  const isPlain =
    options.explore === undefined &&
    permutations.length === 0 &&
    (wanted ?? 'learned') === 'learned' &&
    !hasEffects(model);
  const first = isPlain
    ? (layoutWithoutProperties(model) ?? (yield* firstStates(model, options, search)))
    : firstLayout(model, permutations, wanted);
  if ('verdict' in first) return first;
  let layout = first;
  for (;;) {
    model.run.restore();
    try {
      const program = compileProgram(model, layout, {
        ...options,
        temporal: model.liveness.length > 0,
      });
      return yield* searched(program, search, options);
    } catch (e) {
      if (!(e instanceof LayoutMismatch)) throw e;
      layout = widened(layout, e);
    }
  }
}

/**
 * Searches the first states with one slot per variable. If a model has no other states, that is the
 * whole search, and it is compiled only once.
 * @returns the result, or the layout for the search of all states
 */
function* firstStates(
  model: Model,
  options: Settings,
  search: SearchOptions,
): InParts<CheckResult | Layout> {
  // Output is held back, because a restarted search would print it twice.
  const said: (() => void)[] = [];
  const samples = new Samples(model);
  const onPrint = (text: string): void => void said.push(() => options.onPrint?.(text));
  const onInitial: SearchOptions['onInitial'] = (found) =>
    void said.push(() => options.onInitial?.(found));
  const program = compileProgram(model, samples.plain, {
    ...options,
    ...samples.compiled,
    onPrint,
    temporal: model.liveness.length > 0,
  });
  const result = yield* searched(program, { ...search, ...samples.options, onInitial }, options);
  if (result.verdict === 'incomplete' && result.message === undefined) {
    samples.walk(program);
    return samples.layout();
  }
  for (const say of said) say();
  return result;
}

/** Runs the search and builds its result. @throws LayoutMismatch */
function* searched(
  program: Program,
  options: SearchOptions,
  { audit: mode, explore, trustsSymmetry }: Settings,
): InParts<CheckResult> {
  const hasPassed = options.onViolation === undefined && options.witness?.violation === undefined;
  const audit = auditOf(program, mode, hasPassed);
  const symmetryAudit =
    trustsSymmetry === true ? undefined : symmetryAuditOf(program, options.permutations, mode);
  const search = { ...options, audit, symmetryAudit };
  const run = (all: SearchOptions): InParts<Explored> => breadthFirst(program, all, explore);
  const result =
    program.temporal === undefined
      ? (yield* run(search)).result()
      : yield* withLiveness(program, program.temporal, search, run);
  const summaries = [audit, symmetryAudit].flatMap((one) => one?.summary ?? []);
  return summaries.length === 0 ? result : { ...result, audit: mergeAudits(summaries) };
}

function firstLayout(
  model: Model,
  permutations: readonly Permutation[],
  wanted: CheckOptions['layout'],
): Layout {
  if (typeof wanted === 'object') return wanted;
  const layout = wanted === 'plain' ? plainLayout(model.module) : learnLayout(model);
  return permutations.length > 0 ? symmetricLayout(model, layout, permutations) : layout;
}

function* breadthFirst(
  program: Program,
  options: SearchOptions,
  explore: Explore | undefined,
): InParts<Explored> {
  if (explore !== undefined) return explore(program, options);
  const search = new Search(program, options);
  yield* search.parts();
  return search;
}

/**
 * Returns the result if no search is needed, because an assumption fails or the model has no
 * behaviour. The caller must have started the model's run, which keeps the registers that
 * assumptions set.
 * @throws TlaError
 */
export function withoutSearch(
  model: Model,
  seconds: () => number,
  onPrint: Print = () => {},
): CheckResult | undefined {
  model.run.specification = () => {
    const { instances } = compileProgram(withoutProperties(model), plainLayout(model.module));
    return specificationOf(
      model,
      instances.map((action) => ({ ...action, loc: placeOfAction(action) })),
    );
  };
  drawConstants(model, onPrint);
  const failed = judged(model, model.assumes, 'assumption', onPrint);
  if (failed !== undefined) return { ...emptyResult('assumption', seconds()), ...failed };
  model.run.save();
  if (model.init !== undefined) return undefined;
  return withPostconditions(
    model,
    { ...emptyResult('ok', seconds()), complete: true },
    seconds,
    onPrint,
  );
}

type Print = (text: string) => void;

/** Evaluates the postconditions and adds their outcome to the result. */
export function withPostconditions<R extends CheckResult>(
  model: Model,
  result: R,
  seconds: () => number,
  onPrint: Print = () => {},
): R {
  const { trace, verdict } = result;
  if (model.postconditions.length === 0 || (verdict !== 'ok' && trace === undefined)) return result;
  if (trace === undefined)
    return { ...result, ...postconditionsAfter(model, result, onPrint), seconds: seconds() };
  try {
    const failed = postconditionsAfter(model, result, onPrint);
    if (failed?.message !== undefined) model.run.warn('postcondition', failed.message);
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    model.run.warn('postcondition', error.message);
  }
  return result;
}

/** The first postcondition that fails for the result of a search. */
export function postconditionsAfter(
  model: Model,
  found: CheckResult,
  onPrint: Print,
): ReturnType<typeof judged> {
  const { run } = model;
  const { generated, distinct, initial, queue, depth, trace } = found;
  run.level = 0;
  run.action = undefined;
  if (trace !== undefined) {
    run.statistics = () => ({ generated, distinct, initial, queue, diameter: depth });
    run.counterexample = counterexampleOf(model, trace);
  }
  return judged(model, model.postconditions, 'postcondition', onPrint);
}

/**
 * The first formula that is false or cannot be evaluated. As in TLC, both give the same verdict.
 */
export function judged(
  model: Model,
  formulas: readonly Named[],
  what: 'assumption' | 'postcondition',
  onPrint: Print,
): Pick<CheckResult, 'verdict' | 'property' | 'message' | 'error'> | undefined {
  const name = (x: Named): string =>
    what === 'postcondition'
      ? `Postcondition ${x.name}`
      : `Assumption ${x.name.replace(/^assumption /, '')}`;
  for (const formula of formulas) {
    try {
      if (isTrue(model, formula, what, onPrint)) continue;
      return {
        verdict: 'assumption',
        property: formula.name,
        message: `${name(formula)} is false`,
        error: undefined,
      };
    } catch (error) {
      if (!(error instanceof TlaError) || error.errorClass !== 'evaluation') throw error;
      const message = `${name(formula)} cannot be evaluated: ${error.message}`;
      return { verdict: 'assumption', property: formula.name, message, error };
    }
  }
  return undefined;
}

/**
 * Converts a trace to the value of TLCExt's `CounterExample`, which is a graph of numbered states.
 */
export function counterexampleOf(model: Model, { variables, states, loop, back }: Trace): number {
  const { heap } = model;
  const steps = new Steps(model);
  const nodes = states.map(({ values }, i) =>
    sequenceOf(heap, [heap.int(i + 1), stateRecord(heap, variables, values)]),
  );
  const step = (from: number, action: ActionLabel | undefined, to: number): number => {
    const taken =
      action && steps.action(states[from]?.values ?? [], states[to]?.values ?? [], action.name);
    return actionOf({ action: action && taken && { ...action, loc: placeOfAction(taken) } }, heap);
  };
  const last = states.length - 1;
  const taken = states.slice(1).map(({ action }, i) => step(i, action, i + 1));
  const edges = taken.map((one, i) => sequenceOf(heap, [nodes[i] ?? 0, one, nodes[i + 1] ?? 0]));
  if (loop !== undefined) {
    // If the last state stutters forever, TLC repeats the step that led to it.
    const closing =
      back === undefined ? (taken.at(-1) ?? step(last, undefined, last)) : step(last, back, loop);
    edges.push(sequenceOf(heap, [nodes[last] ?? 0, closing, nodes[loop] ?? 0]));
  }
  return recordOf(heap, { action: setOf(heap, edges), state: setOf(heap, nodes) });
}
