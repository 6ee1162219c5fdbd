/**
 * Checks one model of a live system: it starts the system, runs the search, confirms a difference
 * or tests the key, and says how much the result shows.
 */
import { type Program, TlaError, usageError } from '../../../checker/index.ts';
import { grouped, stopwatch } from '../../../support/index.ts';
import type { Binding } from '../../compare/binding.ts';
import { suggestion } from '../../compare/misfit.ts';
import type { LiveSummary, LockstepResult } from '../../compare/result.ts';
import { finished, type Waiting } from '../../compare/waiting.ts';
import { type LiveBinding, startedBinding } from '../binding/binding.ts';
import { BACKGROUND } from '../contract.ts';
import { sampleRoutes } from '../keys/outside.ts';
import { type Edge, type Route, Unfinished, UnusableKey } from '../model/graph.ts';
import { VARIANTS } from '../model/merge.ts';
import { LiveModel, type ModelOptions } from '../model/model.ts';
import { MAX_MOVES } from '../scheduler/moves.ts';
import { audit } from './audit.ts';
import { bindingNotes } from './binding-notes.ts';
import { confirm, unconfirmed } from './confirm.ts';
import { counterexamplePaths, coveringPaths } from './export.ts';
import { firstStuck, firstWaiting, MAY_WAIT, NEVER_RETURNS, waitingTypes } from './stuck.ts';
import { isChoiceOfCode, type LeftOut, leftOutActions, uncalledActions } from './uncalled.ts';

export interface LiveCheck extends Omit<ModelOptions, 'apart'> {
  /**
   * Runs the exhaustive search or the walks.
   * @param isSecond true for the search of races that follows the search of single calls
   */
  search(binding: Binding<number, Edge>, isSecond: boolean): Waiting<LockstepResult>;
  /** The result of a search that had to stop. */
  stopped(why: string): LockstepResult;
  /** Called between parts of the work that follows the search. It may throw to interrupt it. */
  readonly onProgress: () => void;
  /** The name of the model, if its paths are to be exported. */
  readonly exportAs: string | undefined;
}

export interface LiveResult {
  readonly result: LockstepResult;
  /** The lines for `--export`: the counterexample, or paths that cover every transition. */
  readonly paths: readonly string[] | undefined;
}

/** @throws TlaError */
export function checkLive(
  program: Program,
  binding: LiveBinding,
  options: LiveCheck,
): Promise<LiveResult> {
  if (options.exportAs !== undefined && binding.live.hasRaces)
    throw usageError(
      '--export cannot be combined with `concurrency`, because only Lockstep can replay the order of the awaits',
    );
  // The test of the key may take longer than the search.
  const seconds = stopwatch();
  return finished(inStages(program, binding, options)).then(({ result, paths }) => ({
    result: { ...result, seconds: seconds() },
    paths,
  }));
}

/** One search, with the model in which it ended. */
interface Searched extends LiveResult {
  readonly live: LiveModel;
}

interface Stage extends LiveCheck {
  /** Set for the search of races that follows this search of single calls. */
  readonly single?: LiveModel;
}

/** Single calls come first, so that a bug that needs no race has a short path without one. */
function* inStages(
  program: Program,
  binding: LiveBinding,
  options: LiveCheck,
): Waiting<LiveResult> {
  const single = yield* withKnownNames(program, binding, options);
  const { races } = binding.live;
  if (
    races === undefined ||
    single.result.verdict !== 'identical' ||
    !single.live.graph.options.driver.isAsync
  )
    return single;
  const stage = { ...options, exportAs: undefined, single: single.live };
  const { result, live } = yield* checked(program, { ...binding, live: races }, stage, [], 0);
  if (
    result.verdict !== 'identical' ||
    result.live === undefined ||
    single.result.live === undefined
  )
    return { result, paths: undefined };
  const first = single.result.live;
  const second = result.live;
  const unproved = [...new Set([live, single.live].flatMap((one) => reasonsOf(one)))].join(
    ', and ',
  );
  const summary: LiveSummary = {
    ...second,
    ...first,
    unproved,
    limits: [...new Set([...first.limits, ...second.limits])],
    notTried: [...new Set([...(first.notTried ?? []), ...(second.notTried ?? [])])],
    races: { states: result.states, transitions: result.transitions },
  };
  return { ...single, result: { ...single.result, complete: false, unproved, live: summary } };
}

/**
 * Without handlers, only running the code shows which names it knows. It first gets the checker's
 * names, on which released bindings rely. If it then never takes an action that has a helper's
 * name, the search starts again with the action's own name.
 */
function* withKnownNames(
  program: Program,
  binding: LiveBinding,
  options: LiveCheck,
): Waiting<Searched> {
  const first = yield* checked(program, binding, options, [], 0);
  const leftOut =
    first.result.verdict === 'identical' ? leftOutActions(program, first.live) : undefined;
  if (leftOut !== undefined) return withLeftOut(first, leftOut);
  const uncalled = first.result.live === undefined ? [] : uncalledActions(program, first.live);
  if (uncalled.length === 0) return first;
  const second = yield* checked(
    program,
    { ...binding, live: { ...binding.live, namesCallers: true } },
    options,
    [],
    0,
  );
  const { result } = second;
  // The names are not to blame if the code gets no further with them.
  if (
    first.result.divergence &&
    result.divergence &&
    result.transitions <= first.result.transitions
  )
    return first;
  if (
    first.result.verdict === 'identical' &&
    isChoiceOfCode(program, uncalled, first.live, second.live)
  )
    return withLeftOut(first, { actions: uncalled, ignoredHelper: undefined });
  const note = `the code never took ${uncalled.join(', ')} under a helper's name, so it got the names of the helper's callers`;
  return { ...second, result: withNotes(result, [note]) };
}

function withNotes(result: LockstepResult, notes: readonly string[]): LockstepResult {
  const { live } = result;
  if (live === undefined || notes.length === 0) return result;
  return { ...result, live: { ...live, notes: [...notes, ...(live.notes ?? [])] } };
}

/**
 * Code may leave out an alternative, which only ends the proof. But code that ignores a name has
 * not been checked for it at all.
 */
function withLeftOut(searched: Searched, { actions, ignoredHelper }: LeftOut): Searched {
  const never = `the code never took ${actions.join(', ')}`;
  const result = {
    ...searched.result,
    complete: false,
    unproved: [...reasonsOf(searched.live), never].join(', and '),
  };
  if (ignoredHelper === undefined) return { ...searched, result };
  const message = `${never}, because it does nothing for the name of their helper ${ignoredHelper}. Use \`handlers\`, or list these actions by their own names`;
  return { ...searched, result: { ...result, verdict: 'incomplete', message } };
}

/** The check ends as incomplete if its differences are still false after this many searches. */
const MAX_SEARCHES = 8;
/**
 * An audit ends at its first surprise, which may be harmless. If the key is known to miss state, it
 * runs up to this often.
 */
const MAX_AUDITS = 3;

/** @param apart the paths on which earlier searches of this model had merged states that differ */
function* checked(
  program: Program,
  binding: LiveBinding,
  options: Stage,
  apart: readonly Route[],
  audits: number,
): Waiting<Searched> {
  const live = new LiveModel(program, binding.live, { ...options, apart });
  const { driver } = live.graph.options;
  // Networks rely on the key alone, and so do races that explore every key.
  const isPlain =
    (!binding.live.hasRaces || live.variants !== undefined) && binding.live.network === undefined;
  let surprise: Route | undefined;
  try {
    requireDeviations(live);
    const search = (): Waiting<LockstepResult> =>
      options.search(startedBinding(binding, live), options.single !== undefined);
    let result = yield* search();
    // The search reports a failure with its path. Running it again is cheap, because every step is
    // recorded.
    if (result.verdict === 'identical' && failStuckCall(live, options)) result = yield* search();
    const message =
      result.verdict === 'identical' && options.single === undefined
        ? shortfallOf(live)
        : undefined;
    if (message !== undefined)
      result = { ...result, verdict: 'incomplete', complete: false, message };
    if (result.divergence !== undefined) {
      surprise = yield* confirm(live, result.divergence);
      if (surprise !== undefined && apart.length + 1 >= MAX_SEARCHES)
        throw unconfirmed(result.divergence);
      options = { ...options, isSplit: isPlain };
    } else if (result.verdict === 'identical' && options.single !== undefined) {
      // A search of races is too costly to repeat for a surprise that may be harmless, so only the
      // states on its path are compared.
      for (let round = audits; round < MAX_AUDITS; round++) {
        const path = yield* audit(live.graph, true, options.onProgress, round);
        if (path === undefined) break;
        const judged = yield* checked(
          program,
          binding,
          { ...options, maxMoves: 0 },
          [path],
          MAX_AUDITS,
        );
        if (judged.result.verdict !== 'identical') return judged;
      }
    } else if (result.verdict === 'identical') {
      const isSampled = live.variants !== undefined;
      if (!isSampled && driver.watchOutside !== undefined)
        yield* driver.watchOutside(sampleRoutes(live.graph));
      if (!isSampled && audits === 0)
        surprise = yield* audit(live.graph, false, options.onProgress);
      if (isPlain && (isSampled || driver.isKeyPartial) && audits < MAX_AUDITS)
        surprise ??= yield* audit(live.graph, true, options.onProgress);
      audits += 1;
    }
    if (surprise === undefined) {
      const found = summarized(live, result);
      const notes = result.divergence && (yield* bindingNotes(live, result.divergence));
      return {
        live,
        result: withNotes(found, notes ?? []),
        paths: pathsOf(live, result, options.exportAs),
      };
    }
  } catch (error) {
    if (!(error instanceof Unfinished)) throw error;
    // If the key could not have given a proof anyway, a limit on the variants does not weaken the
    // verdict.
    if (error instanceof UnusableKey && isPlain && driver.isKeyPartial)
      binding = { ...binding, live: { ...binding.live, variants: VARIANTS } };
    else return { live, result: options.stopped(yield* reasonOf(live, error)), paths: undefined };
  } finally {
    live.close();
  }
  return yield* checked(program, binding, options, apart.concat(surprise ?? []), audits);
}

/** The reason why a search without a difference is no pass, if there is one. */
function shortfallOf({
  graph,
  description: { hasRaces, handlers },
  steps,
  excused,
}: LiveModel): string | undefined {
  const hasTried = (isRace: (edge: Edge) => boolean): boolean =>
    graph.expanded.some(({ own }) => own?.some(isRace));
  if (hasRaces && !hasTried(({ type, to }) => type === BACKGROUND || to?.seen.isBusy === true)) {
    if (excused.size > 0)
      return `${excusedText(excused)}. If the binding holds it back on purpose, return \`world.skip()\``;
    if (!hasTried(({ calls = [] }) => calls.length > 1))
      return 'no race was tried, because the code never awaits anything';
  }
  const unused =
    handlers?.isListed && !handlers.hasOtherModels
      ? handlers.names.filter((name) => !steps.offered.has(name))
      : [];
  return unused.length === 0 ? undefined : `these handlers were never called: ${unused.join(', ')}`;
}

function excusedText(actions: ReadonlySet<string>): string {
  return `a call of ${[...actions].join(', ')} has no effect if it starts in the same tick as another call, so it may be lost`;
}

/**
 * Marks the first action after which a call never returns as failed.
 * @returns false if there is none
 */
function failStuckCall(
  { graph, description, actionText }: LiveModel,
  { single, isWalk }: Stage,
): boolean {
  const stuck = description.hasRaces ? firstStuck(graph) : undefined;
  if (stuck !== undefined) stuck.failure = { error: `from here on, a call ${NEVER_RETURNS}` };
  // Walks may have missed the action that ends a wait.
  if (stuck !== undefined || description.handlers === undefined || isWalk)
    return stuck !== undefined;
  const waiting = firstWaiting(graph, waitingTypes(single?.graph ?? graph));
  if (waiting === undefined) return false;
  const why =
    single === undefined
      ? 'and no later action ends its wait'
      : 'although it always does without a race';
  waiting.edge.failure = {
    error: `${actionText(waiting.call)} does not return, ${why}. ${MAY_WAIT}`,
  };
  return true;
}

function requireDeviations({ description, steps }: LiveModel): void {
  const unknown = description.deviations.find((name) => !steps.has(name));
  if (unknown !== undefined)
    throw new TlaError(
      'config',
      `The deviation ${unknown} is not an action of Next${suggestion(unknown, steps.names)}`,
    );
}

function* reasonOf(
  { graph }: LiveModel,
  { message, advice, between }: Unfinished,
): Waiting<string> {
  const { driver, nodes } = graph.options;
  let field: string | undefined;
  try {
    if (between !== undefined && driver.difference !== undefined)
      field = yield* driver.difference(nodes[between[0].node], between[0].path, between[1].path);
  } catch {
    // A system that is not deterministic may fail on this replay too. The message is useful without
    // the field.
  }
  const { pending = '' } = driver;
  const note = advice.includes(pending) ? '' : `. Also, ${pending}`;
  return `${message}${field === undefined ? '' : `. They differ in ${field}`}. ${advice}${note}`;
}

function pathsOf(
  live: LiveModel,
  { verdict, divergence }: LockstepResult,
  name: string | undefined,
): readonly string[] | undefined {
  if (name === undefined || verdict === 'incomplete') return undefined;
  return divergence === undefined
    ? coveringPaths(live, name)
    : counterexamplePaths(live, name, divergence);
}

const NO_KEY = 'the binding has no `key`, so states with equal variables were treated as one';
export const KEY_IS_WRONG =
  'two states with the same key behaved differently, so the key does not identify the whole state';

/** The reasons why a search is no proof. */
function reasonsOf({
  graph,
  description,
  variants,
  merger,
  variables,
  uncompared,
  excused,
}: LiveModel): readonly string[] {
  const { driver, apart } = graph.options;
  const isSampled = description.variants !== undefined || merger.dropped.size > 0;
  const sampled = isSampled
    ? `a search keeps at most ${variants} of the code's \`variants\` for each state of the specification`
    : undefined;
  const reasons = [
    driver.pending,
    uncompared,
    excused.size > 0 ? excusedText(excused) : undefined,
    description.handlers && driver.isAsync && !description.races && !description.hasRaces
      ? 'its async calls never overlapped'
      : undefined,
    sampled ?? (apart.length > 0 ? KEY_IS_WRONG : undefined),
    variables.hasKeys ? driver.gap : NO_KEY,
  ];
  return reasons.filter((reason) => reason !== undefined);
}

function notTriedBy({ graph, description, plan, listsActions }: LiveModel): readonly string[] {
  const cut = `some races after ${plan.cutAt} or more steps, because their search has a budget of ${grouped(MAX_MOVES)} moves unless --max-states is set`;
  const own =
    graph.options.driver.notTried?.(description.hasRaces || description.races !== undefined) ?? [];
  // A list that repeats a guard of the specification hides that the code lacks the guard.
  return [
    ...(plan.cutAt === undefined ? [] : [cut]),
    ...own,
    ...(listsActions ? ['calls that `actions` does not list'] : []),
  ];
}

function summarized(live: LiveModel, result: LockstepResult): LockstepResult {
  const { variables, steps, description, reported } = live;
  const taken = new Map(
    steps.names.map((name) => [
      name,
      description.relation === 'identical' ? (result.actions.get(name) ?? 0) : 0,
    ]),
  );
  for (const { steps: names, count } of result.sequences ?? [])
    for (const name of names) taken.set(name, (taken.get(name) ?? 0) + count);
  const { driver, apart } = live.graph.options;
  const { pending } = driver;
  const { divergence } = result;
  const lost =
    description.hasRaces && divergence?.step
      ? live.raceNote(Number(divergence.codeState), divergence.step.label)
      : undefined;
  const notes = [lost, divergence && driver.note].filter((note) => note !== undefined);
  const unproved = reasonsOf(live).join(', and ') || undefined;
  const notTried = notTriedBy(live);
  const summary: LiveSummary = {
    ...variables.summary(),
    ...(unproved === undefined ? {} : { unproved }),
    ...(apart.length > 0 || live.variants !== undefined ? { isPathLonger: true } : {}),
    ...(pending === undefined ? {} : { pending }),
    ...(notes.length === 0 ? {} : { notes }),
    ...(notTried.length === 0 ? {} : { notTried }),
    limits: live.limits(),
    neverTaken: steps.names.filter((name) => taken.get(name) === 0),
    deviations: Object.fromEntries(
      description.deviations.map((name) => [name, taken.get(name) ?? 0]),
    ),
  };
  // An action that only ever changed hidden state has not taken its step.
  const actions = new Map(
    [...result.actions].map(([name, count]) => [
      name,
      reported.steps ? count : (taken.get(name) ?? count),
    ]),
  );
  return {
    ...result,
    actions,
    complete: result.complete && unproved === undefined,
    live: summary,
    ...(unproved === undefined ? {} : { unproved }),
    ...(live.isOneWay ? { oneWay: true } : {}),
  };
}
