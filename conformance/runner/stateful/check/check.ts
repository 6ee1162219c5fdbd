/**
 * Checks one model of a stateful system. The binding and the code decide the method:
 *
 * - A system that can be checked exhaustively gets a search of all its states (exhaustive.ts). So
 *   do other programs and nodes of a network, whose calls never overlap. Long runs on one system
 *   follow a pass (sequences/long-runs.ts).
 * - Code that is async or uses the clock can only be tested, and gets test sequences
 *   (sequences/stage.ts). Only running the code shows that. So a few random calls come first, and a
 *   search is given up if it shows that later. With `copy`, the search runs to its end, and async
 *   code is then checked again without `copy`.
 *
 * Test sequences have up to two stages. Single calls come first, so that a bug that needs no race
 * has a path without one. Races follow if the code is async.
 */
import { type Program, TlaError } from '../../../checker/index.ts';
import { stopwatch } from '../../../support/index.ts';
import { suggestion } from '../../compare/binding-problem.ts';
import { type Coroutine, finished } from '../../compare/coroutine.ts';
import {
  type LockstepResult,
  type StatefulFigures,
  type Stop,
  stopped,
  withCaveats,
} from '../../compare/result.ts';
import { isGapOf, isLimit, limits, limitsIn, united } from '../../notes/caveats.ts';
import type { Unchecked } from '../../notes/notes.ts';
import type { LiveBinding } from '../binding/binding.ts';
import type { Driver } from '../contract/contract.ts';
import { differingField, Unfinished } from '../model/graph.ts';
import { type Description, NeedsSequences, StatefulModel } from '../model/model.ts';
import { RACES } from '../pending-work/deferred.ts';
import { isTimeout } from '../pending-work/timeout.ts';
import { takeLongRuns } from '../sequences/long-runs.ts';
import { SequenceStage, type StageOptions, type StageResult } from '../sequences/stage.ts';
import { bindingNotes } from './binding-notes.ts';
import { ExhaustiveSearch } from './exhaustive.ts';
import { counterexamplePaths, coveringPaths } from './export.ts';
import { hasNewStep } from './new-steps.ts';
import { summarized, unlessShort, unusedHandlers, withNotes } from './summary.ts';
import { isChoiceOfCode, type LeftOut, leftOutActions, uncalledActions } from './uncalled.ts';

/**
 * What a search goes over: the running system, or what test sequences have recorded. Races and
 * long runs are a second stage.
 */
export type Searched = 'system' | 'first stage' | 'second stage';

export interface StatefulCheck extends Omit<StageOptions, 'search' | 'onProgress'> {
  search(started: StatefulModel, over: Searched): Coroutine<LockstepResult>;
  /** The result of a check that had to stop. */
  stopped(why: Stop): LockstepResult;
  /** Called regularly outside of the search. It may throw to interrupt the check. */
  onProgress(counts?: Parameters<StageOptions['onProgress']>[0]): void;
  /** The name of the model, if its paths are to be exported. */
  readonly exportAs: string | undefined;
}

export interface StatefulResult {
  readonly result: LockstepResult;
  /** The lines for `--export`: the counterexample, or paths that cover every transition. */
  readonly paths: readonly string[] | undefined;
}

/** One stage, with the model that has all of its steps. */
interface Checked extends StatefulResult {
  readonly live: StatefulModel;
  readonly sequences?: StageResult;
}

/** @throws TlaError */
export async function checkStateful(
  program: Program,
  binding: LiveBinding,
  options: StatefulCheck,
): Promise<StatefulResult> {
  // The test of the key may take longer than the search.
  const seconds = stopwatch();
  const { result, paths } = await finished(new Check(program, binding, options).run());
  return { result: { ...result, seconds: seconds() }, paths };
}

const MISSED = 'some calls, because the code did not return to the state in which they were listed';
const CUT = 'some races, because the test sequences have a budget unless --max-states is set';

class Check {
  private readonly program: Program;
  private readonly binding: LiveBinding;
  private readonly options: StatefulCheck;

  constructor(program: Program, binding: LiveBinding, options: StatefulCheck) {
    this.program = program;
    this.binding = binding;
    this.options = options;
  }

  *run(): Coroutine<StatefulResult> {
    const first = yield* this.withKnownNames();
    const { program, binding, options } = this;
    const { races, withoutCopy } = binding.live;
    const isAsync = first.live.graph.options.driver.isAsync === true;
    if (first.result.verdict !== 'identical' || !isAsync) return first;
    if (withoutCopy !== undefined)
      return yield* new Check(program, { ...binding, live: withoutCopy }, options).run();
    if (races === undefined) return first;

    const second = yield* this.runSequences(races, undefined, first.sequences);
    if (second.result.verdict !== 'identical') return { result: second.result, paths: undefined };
    return { result: withRaces(first.result, second.result), paths: first.paths };
  }

  /**
   * Another program shows which names it knows only when it runs. It first gets the checker's
   * names. If it then never takes an action that has a helper's name, the check starts again with
   * the action's own name.
   */
  private *withKnownNames(): Coroutine<Checked> {
    const { program, binding } = this;
    const first = yield* this.firstStage(binding.live);
    const hasPassed = first.result.verdict === 'identical';
    const leftOut = hasPassed ? leftOutActions(program, first.live) : undefined;
    if (leftOut !== undefined) return withLeftOut(first, leftOut);
    const uncalled = first.result.live === undefined ? [] : uncalledActions(program, first.live);
    if (uncalled.length === 0) return first;

    const second = yield* this.firstStage({ ...binding.live, namesCallers: true });
    if (getsNoFurther(second, first)) return first;
    if (hasPassed && isChoiceOfCode(program, uncalled, first.live, second.live))
      return withLeftOut(first, { actions: uncalled, ignoredHelper: undefined });
    const note = `the code never took ${uncalled.join(', ')} under a helper's name, so it got the names of the helper's callers`;
    return { ...second, result: withNotes(second.result, [note]) };
  }

  private *firstStage(description: Description): Coroutine<Checked> {
    const { program, options } = this;
    const exhaustive = new ExhaustiveSearch(
      program,
      { ...this.binding, live: description },
      {
        root: options.root,
        walks: options.walks,
        seed: options.seed,
        // Walks and the user's limit end the check, even if the system has endless states.
        detectsGrowth: options.walks === undefined && options.maxStates === undefined,
        search: (started) => options.search(started, 'system'),
        onProgress: () => options.onProgress(),
      },
    );
    for (;;) {
      const live = exhaustive.newModel();
      const { driver } = live.graph.options;
      try {
        requireDeviations(live);
        if (description.allowsSequences && driver.sequenceDriver?.probe !== undefined)
          yield* driver.sequenceDriver.probe();
        if (live.needsSequences) return yield* this.runSequences(description, driver);
        const result = yield* exhaustive.attempt(live);
        if (result === undefined) continue;
        const hasRuns = result.verdict === 'identical' && description.network === undefined;
        const failed = hasRuns ? yield* this.failedLongRun(live) : undefined;
        return failed ?? (yield* this.concluded(live, unlessShort(result, unusedHandlers(live))));
      } catch (error) {
        if (!(error instanceof NeedsSequences)) return yield* this.stoppedBy(error, live);
        break;
      } finally {
        live.close();
      }
    }
    return yield* this.runSequences(description, undefined);
  }

  /**
   * Takes long runs after a search that has passed.
   * @returns undefined if they pass too
   * @throws Unfinished, NeedsSequences
   */
  private *failedLongRun(searched: StatefulModel): Coroutine<Checked | undefined> {
    const { program, options } = this;
    const { description, graph } = searched;
    const runs = new StatefulModel(
      program,
      { ...description, driver: () => graph.options.driver },
      { root: options.root, isRecorded: true },
    );
    const stage = new SequenceStage(
      program,
      { ...this.binding, live: description },
      runs,
      {
        ...options,
        route: (runner) => takeLongRuns(runner, options.walks),
        search: (started) => options.search(started, 'second stage'),
        onProgress: () => options.onProgress(),
      },
      undefined,
    );
    const difference = yield* stage.firstDifference();
    // Only a long history may have shown that the code is async.
    if (difference === undefined && searched.needsSequences) throw new NeedsSequences();
    // The search has checked the properties only for its own steps.
    const isNew = difference === undefined && hasNewStep(runs, searched);
    const found = isNew ? yield* stage.searchRecorded() : difference;
    if (found !== undefined && found.result.verdict !== 'identical')
      return yield* this.concluded(found.live, found.result);

    // Walks see only a part of the graph, so a new step says nothing about their key.
    searched.longRuns = { size: stage.size, hasNewStep: isNew && options.walks === undefined };
    return undefined;
  }

  /**
   * @param driver a driver that has been probed, and has not searched
   * @param earlier the stage of single calls, if this is the stage of races after it
   */
  private *runSequences(
    description: Description,
    driver: Driver | undefined,
    earlier?: StageResult,
  ): Coroutine<Checked> {
    const { program, options } = this;
    const recorded = new StatefulModel(
      program,
      driver === undefined ? description : { ...description, driver: () => driver },
      { root: options.root, isRecorded: true },
    );
    const search: StageOptions['search'] = (started) =>
      options.search(started, earlier === undefined ? 'first stage' : 'second stage');
    const binding = { ...this.binding, live: description };
    try {
      const stage = new SequenceStage(
        program,
        binding,
        recorded,
        { ...options, search },
        earlier?.learned,
      );
      const sequences = yield* stage.run();
      const shortfall = earlier === undefined ? unusedHandlers(recorded) : undefined;
      const found = yield* this.concluded(sequences.live, unlessShort(sequences.result, shortfall));
      return { ...found, result: withSequences(found.result, sequences, options.seed), sequences };
    } catch (error) {
      return yield* this.stoppedBy(error, recorded);
    } finally {
      recorded.close();
    }
  }

  private *concluded(live: StatefulModel, found: LockstepResult): Coroutine<Checked> {
    const { exportAs } = this.options;
    const { divergence, verdict } = found;
    const summary = summarized(live, found);
    const result = withNotes(summary, divergence ? yield* bindingNotes(live, divergence) : []);
    if (
      exportAs === undefined ||
      verdict === 'incomplete' ||
      live.description.concurrency !== undefined
    )
      return { live, result, paths: undefined };
    const paths = divergence
      ? counterexamplePaths(live, exportAs, divergence)
      : coveringPaths(live, exportAs);
    return { live, result, paths };
  }

  /** @throws the error, unless it only says that the check cannot go on */
  private *stoppedBy(error: unknown, live: StatefulModel): Coroutine<Checked> {
    if (!(error instanceof Unfinished)) throw error;
    const message = yield* reasonOf(live, error);
    const result = this.options.stopped({ message, ...(isTimeout(error) && { cause: 'timeout' }) });
    return { live, result, paths: undefined };
  }
}

/** The names are not to blame for a difference if the code gets no further with other ones. */
function getsNoFurther(second: Checked, first: Checked): boolean {
  const now = second.result;
  const before = first.result;
  if (now.divergence === undefined || before.divergence === undefined) return false;
  return now.transitions <= before.transitions;
}

/**
 * Code may leave out an alternative, if the binding accepts that. But code that ignores a name has
 * not been checked for it at all.
 */
function withLeftOut(checked: Checked, { actions, ignoredHelper }: LeftOut): Checked {
  const never = `the code never took ${actions.join(', ')}`;
  const untaken = actions.map(
    (name): Unchecked => ({ of: 'untaken', name, text: `${name}, which the code never took` }),
  );
  const result = withCaveats(checked.result, [...untaken, ...limits('unproved', never)]);
  if (ignoredHelper === undefined) return { ...checked, result };
  const message = `${never}, because it does nothing for the name of their helper ${ignoredHelper}. List these actions by their own names`;
  return { ...checked, result: stopped(result, { message }) };
}

function withSequences(
  result: LockstepResult,
  sequences: StageResult,
  seed: number,
): LockstepResult {
  const { live, states } = result;
  if (live === undefined) return result;
  const { coverage, hasMissed, races } = sequences;
  const untried = limits('untried', coverage?.isCut && CUT, hasMissed && MISSED);
  const conflicts = coverage && { conflicts: { tried: coverage.tried, all: coverage.all } };
  const hasRaces = sequences.recorded.description.concurrency !== undefined;
  const figures: StatefulFigures = {
    ...live,
    seed,
    ...(hasRaces && {
      races: { states, transitions: result.transitions, runs: races, ...conflicts },
    }),
  };
  return { ...result, live: figures, caveats: [...untried, ...result.caveats, ...sequences.waits] };
}

/** The counts are those of the single calls, because the races take the same steps again. */
function withRaces(single: LockstepResult, racing: LockstepResult): LockstepResult {
  if (single.live === undefined || racing.live === undefined) return racing;
  // Work in a race has no single action as its cause, and is mostly that of the single calls again.
  const hasWork = single.caveats.some((caveat) => isGapOf('unawaited', caveat));
  const ofRaces = racing.caveats.filter((one) => isLimit(one) || !(hasWork && one.name === RACES));
  return {
    ...single,
    // The single calls may have had an exhaustive search, but races are only ever tested.
    complete: false,
    live: { ...racing.live, ...single.live },
    untakenSteps: single.untakenSteps?.filter((name) => racing.untakenSteps?.includes(name)) ?? [],
    caveats: united([limitsIn(ofRaces, 'unproved'), single.caveats, ofRaces]),
  };
}

function requireDeviations({ description, steps }: StatefulModel): void {
  const unknown = description.deviations.find((name) => !steps.has(name));
  if (unknown !== undefined)
    throw new TlaError(
      'config',
      `The deviation ${unknown} is not an action of Next${suggestion(unknown, steps.names)}`,
    );
}

function* reasonOf({ graph }: StatefulModel, error: Unfinished): Coroutine<string> {
  const { message, advice } = error;
  const field = yield* differingField(graph, error);
  const { pending = '' } = graph.options.driver;
  const note = advice.includes(pending) ? '' : `. Also, ${pending}`;
  return `${message}${field === undefined ? '' : `. They differ in ${field}`}. ${advice}${note}`;
}
