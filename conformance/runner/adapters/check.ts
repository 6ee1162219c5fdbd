/** Checks one model of a live system: it starts the system, runs the search, confirms a difference or tests the key, and says how much the result shows. */
import { type Program, TlaError, usageError } from '../../checker/index.ts';
import { stopwatch } from '../../support/index.ts';
import type { Binding } from '../compare/binding.ts';
import { suggestion } from '../compare/misfit.ts';
import type { LiveSummary, LockstepResult } from '../compare/result.ts';
import { finished, type Waiting } from '../compare/waiting.ts';
import { audit } from './audit.ts';
import { type LiveBinding, startedBinding } from './binding.ts';
import { confirm, unconfirmed } from './confirm.ts';
import { BACKGROUND } from './contract.ts';
import { counterexamplePaths, coveringPaths } from './export.ts';
import { type Edge, type Route, Unfinished, UnusableKey } from './graph.ts';
import { VARIANTS } from './merge.ts';
import { LiveModel, type ModelOptions } from './model.ts';
import { sampleRoutes } from './outside.ts';
import { firstStuck, NEVER_RETURNS } from './stuck.ts';

export interface LiveCheck extends Omit<ModelOptions, 'apart'> {
  /** Runs the exhaustive search or the walks. */
  search(binding: Binding<number, Edge>): Waiting<LockstepResult>;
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
export function checkLive(program: Program, binding: LiveBinding, options: LiveCheck): Promise<LiveResult> {
  if (options.exportAs !== undefined && binding.live.hasRaces)
    throw usageError('--export cannot be combined with `concurrency`, because only Lockstep can replay the order of the awaits');
  // The test of the key may take longer than the search.
  const seconds = stopwatch();
  return finished(checked(program, binding, options, [], 0)).then(({ result, paths }) => ({
    result: { ...result, seconds: seconds() },
    paths,
  }));
}

/** The check ends as incomplete if its differences are still false after this many searches. */
const MAX_SEARCHES = 8;
/** An audit ends at its first surprise, which may be harmless. If the key is known to miss state, it runs up to this often. */
const MAX_AUDITS = 3;

/** @param apart the paths on which earlier searches of this model had merged states that differ */
function* checked(
  program: Program,
  binding: LiveBinding,
  options: LiveCheck,
  apart: readonly Route[],
  audits: number,
): Waiting<LiveResult> {
  const live = new LiveModel(program, binding.live, { ...options, apart });
  const { driver } = live.graph.options;
  // Races and networks rely on the key alone.
  const isPlain = !binding.live.hasRaces && binding.live.network === undefined;
  let surprise: Route | undefined;
  try {
    requireDeviations(live);
    const search = (): Waiting<LockstepResult> => options.search(startedBinding(binding, live));
    let result = yield* search();
    if (result.verdict === 'identical' && binding.live.hasRaces) result = yield* withRacesJudged(live, result, search);
    if (result.divergence !== undefined) {
      surprise = yield* confirm(live, result.divergence);
      if (surprise !== undefined && apart.length + 1 >= MAX_SEARCHES) throw unconfirmed(result.divergence);
      options = { ...options, isSplit: isPlain };
    } else if (result.verdict === 'identical') {
      const isSampled = binding.live.variants !== undefined;
      if (!isSampled && driver.watchOutside !== undefined) yield* driver.watchOutside(sampleRoutes(live.graph));
      if (!isSampled && audits === 0) surprise = yield* audit(live.graph, false, options.onProgress);
      if (isPlain && (isSampled || driver.isKeyPartial) && audits < MAX_AUDITS)
        surprise ??= yield* audit(live.graph, true, options.onProgress);
      audits += 1;
    }
    if (surprise === undefined)
      return { result: summarized(live, result, apart.length > 0), paths: pathsOf(live, result, options.exportAs) };
  } catch (error) {
    if (!(error instanceof Unfinished)) throw error;
    // If the key could not have given a proof anyway, a limit on the variants does not weaken the verdict.
    if (error instanceof UnusableKey && isPlain && driver.isKeyPartial)
      binding = { ...binding, live: { ...binding.live, variants: VARIANTS } };
    else return { result: options.stopped(yield* reasonOf(live, error)), paths: undefined };
  } finally {
    live.close();
  }
  return yield* checked(program, binding, options, apart.concat(surprise ?? []), audits);
}

function* withRacesJudged({ graph }: LiveModel, result: LockstepResult, search: () => Waiting<LockstepResult>): Waiting<LockstepResult> {
  if (!graph.expanded.some(({ seen, own }) => seen.isBusy === true || own?.some(({ type }) => type === BACKGROUND)))
    return {
      ...result,
      verdict: 'incomplete',
      complete: false,
      message: 'no race was tried, because the code never awaits a wrapped call or a timer',
    };
  const stuck = firstStuck(graph);
  if (stuck === undefined) return result;
  // The search reports a failure with its path. Running it again is cheap, because every step is recorded.
  stuck.failure = { error: `from here on, a call ${NEVER_RETURNS}` };
  return yield* search();
}

function requireDeviations({ description, steps }: LiveModel): void {
  const unknown = description.deviations.find((name) => !steps.has(name));
  if (unknown !== undefined)
    throw new TlaError('config', `The deviation ${unknown} is not an action of Next${suggestion(unknown, steps.names)}`);
}

function* reasonOf({ graph }: LiveModel, { message, advice, between }: Unfinished): Waiting<string> {
  const { driver, nodes } = graph.options;
  let field: string | undefined;
  try {
    if (between !== undefined && driver.difference !== undefined)
      field = yield* driver.difference(nodes[between[0].node], between[0].path, between[1].path);
  } catch {
    // A system that is not deterministic may fail on this replay too. The message is useful without the field.
  }
  const { pending = '' } = driver;
  const note = advice.includes(pending) ? '' : `. Also, ${pending}`;
  return `${message}${field === undefined ? '' : `. They differ in ${field}`}. ${advice}${note}`;
}

function pathsOf(live: LiveModel, { verdict, divergence }: LockstepResult, name: string | undefined): readonly string[] | undefined {
  if (name === undefined || verdict === 'incomplete') return undefined;
  return divergence === undefined ? coveringPaths(live, name) : counterexamplePaths(live, name, divergence);
}

const NO_KEY = 'the binding has no `key`, so states with equal variables were treated as one';
const KEY_IS_WRONG = 'two states with the same key behaved differently, so the key does not identify the whole state';

function summarized(live: LiveModel, result: LockstepResult, isKeyWrong: boolean): LockstepResult {
  const { variables, steps, description, reported } = live;
  const taken = new Map(steps.names.map((name) => [name, description.relation === 'identical' ? (result.actions.get(name) ?? 0) : 0]));
  for (const { steps: names, count } of result.sequences ?? []) for (const name of names) taken.set(name, (taken.get(name) ?? 0) + count);
  const { pending, gap } = live.graph.options.driver;
  const { variants } = description;
  const sampled =
    variants === undefined
      ? undefined
      : `a search keeps at most ${variants} of the code's \`variants\` for each state of the specification`;
  const reasons = [pending, live.uncompared, sampled ?? (isKeyWrong ? KEY_IS_WRONG : undefined), variables.hasKeys ? gap : NO_KEY];
  const unproved = reasons.filter((reason) => reason !== undefined).join(', and ') || undefined;
  const summary: LiveSummary = {
    ...variables.summary(),
    ...(unproved === undefined ? {} : { unproved }),
    ...(isKeyWrong || sampled ? { isPathLonger: true } : {}),
    ...(pending === undefined ? {} : { pending }),
    limits: live.limits(),
    neverTaken: steps.names.filter((name) => taken.get(name) === 0),
    deviations: Object.fromEntries(description.deviations.map((name) => [name, taken.get(name) ?? 0])),
  };
  // An action that only ever changed hidden state has not taken its step.
  const actions = new Map([...result.actions].map(([name, count]) => [name, reported.steps ? count : (taken.get(name) ?? count)]));
  return {
    ...result,
    actions,
    complete: result.complete && unproved === undefined,
    live: summary,
    ...(unproved === undefined ? {} : { unproved }),
    ...(live.isOneWay ? { oneWay: true } : {}),
  };
}
