/**
 * Runs the breadth-first search of `lockstep tlc`, and prints its status lines. Simulation and
 * `-dfid` share the helpers in this file.
 */

import { mkdirSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import {
  branchesOf,
  CapacityError,
  type CheckOptions,
  type CheckResult,
  checkModel,
  emptyResult,
  exitCodeOf,
  type Model,
  type Progress,
  postconditionsAfter,
  TlaError,
  type Trace,
} from '../../checker/index.ts';
import {
  checkInParallel,
  type ParallelOptions,
  whyAlone,
  whyInMemory,
} from '../../engines/index-node.ts';
import {
  checkWritable,
  Interrupted,
  MemoryWatchdog,
  outOfMemory,
  outOfMemoryText,
  stackOverflow,
} from '../../support/index-node.ts';
import { type TlcRun, tellFormula, tellVerdict, tellViolation } from './answer.ts';
import { CODE, exitOf, modelCode } from './codes.ts';
import { StatesFile } from './dump.ts';
import { located, type Messages, moment, Refused } from './messages.ts';
import type { TlcCommand } from './options.ts';
import { progressText, tellCoverage, tellSummary } from './statistics.ts';

/** The seconds before the first progress line of a search, and between later ones. */
const FIRST_PROGRESS = 3;
export const PROGRESS_PERIOD = 60;

const MINUTE = 60_000;

/** @returns the exit code */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: it prints TLC's messages in TLC's order
export function searchAsTlc(run: TlcRun): number {
  const { model, messages, command } = run;
  const began = performance.now();
  const minutes = (): number => (performance.now() - began) / MINUTE;
  const start = new Start(messages);
  if (model.liveness.length > 0 && model.symmetry !== undefined)
    messages.warn(
      CODE.symmetryInLiveness,
      'SYMMETRY does not apply to temporal properties, so a second search checks them on all states.',
    );
  const branches = model.liveness.length === 0 ? 0 : branchesFor(model, messages);
  const states = command.dump && new StatesFile(run.io.cwd, command.dump, run.behaviours);
  // With -continue, the exit code of the first violation.
  let violated: number | undefined;
  const onViolation: CheckOptions['onViolation'] = ({ property, message }, trace) => {
    const { exit } = tellViolation({ property, message, trace }, run);
    violated ??= exit;
  };
  const options = { ...optionsOf(run, start), ...(command.goesOn ? { onViolation } : {}) };
  const searched = resultOrExitCode(
    () => search(run, states === undefined ? options : { ...options, witness: states }),
    messages,
  );
  states?.close();
  if (typeof searched === 'number') {
    // TLC reports a stack overflow in the initial predicate as an evaluation error.
    if (searched !== exitOf(CODE.stackOverflow) || !start.isRunning) return searched;
    tellSummary({ depth: 0, generated: 0, distinct: 0, queue: 0 }, undefined, minutes(), messages);
    return exitOf(CODE.nestedExpression);
  }
  const failedAssumption = searched.verdict === 'assumption' && searched.generated === 0;
  if (!failedAssumption && command.recover === undefined) start.finish(searched);
  tellWarnings(run);
  const hasTemporal =
    model.liveness.length > 0 && (searched.complete || searched.verdict === 'liveness');
  const isViolated = searched.verdict === 'liveness' || searched.verdict === 'safety';
  const findsCycles = command.cycles !== 'never';
  if (hasTemporal) tellTemporal(searched, findsCycles ? branches : undefined, messages);
  if (hasTemporal && findsCycles && !isViolated) tellTemporalEnd(messages);
  const result = resultOrExitCode(() => withPostconditions(searched, run), messages);
  if (typeof result === 'number') return result;
  const isCut = searched.verdict === 'ok' && !searched.complete && run.isLate();
  if (isCut)
    messages.say(
      CODE.general,
      `The search is incomplete: tlc2.TLC.stopAfter ended it after ${command.seconds} s.`,
    );
  // A search that TLCSet("exit", TRUE) ended counts as a success too.
  const { exit, summary } = tellVerdict(
    { ...result, complete: !isCut && violated === undefined },
    judgingTraces(searched, run),
  );
  if (hasTemporal && result.verdict === 'liveness') tellTemporalEnd(messages);
  if (summary !== 'none') {
    if (command.coverage) tellCoverage(result, model, messages);
    const counts = { ...searched, queue: searched.waiting ?? searched.queue };
    tellSummary(counts, summary === 'all' ? result.degrees : undefined, minutes(), messages);
  }
  return exit === 0 ? (violated ?? 0) : exit;
}

/** Prints the warnings that evaluation has collected since the last call. */
export function tellWarnings({ model, messages }: TlcRun): void {
  const warnings = [...model.run.warnings];
  model.run.warnings.clear();
  for (const [key, text] of warnings) {
    // The key of a warning about an EXCEPT is its location.
    const [, path, line, col] = /^(.*):(\d+):(\d+)$/.exec(key) ?? [];
    if (path === undefined) messages.warn(CODE.general, text);
    else {
      const place = `line ${line}, col ${col} to line ${line}, col ${col} of module ${basename(path, '.tla')}`;
      messages.warn(CODE.unknownField, `${text.replace(`${key}: `, '')}\n${place}`);
    }
  }
}

/** Evaluates the postconditions after a successful search. */
export function withPostconditions(found: CheckResult, { model, options }: TlcRun): CheckResult {
  if (model.postconditions.length === 0 || found.verdict !== 'ok') return found;
  return { ...found, ...postconditionsAfter(model, found, options.onPrint) };
}

/**
 * After a violation, the postconditions are evaluated with the counterexample. The violation
 * decides the exit code, even if one of them fails.
 */
export function judgingTraces(found: CheckResult, run: TlcRun): TlcRun {
  const { model, messages, options } = run;
  if (model.postconditions.length === 0 || found.verdict === 'ok') return run;
  const judge = (trace: Trace): void => {
    const failed = postconditionsAfter(model, { ...found, trace }, options.onPrint);
    if (failed !== undefined) tellFormula({ ...found, ...failed }, model, messages);
  };
  return { ...run, onTrace: (trace) => resultOrExitCode(() => judge(trace), messages) };
}

/**
 * Prints and returns the number of cases into which TLC splits the temporal properties.
 * @throws Refused if they cannot be checked or cannot fail
 */
function branchesFor(model: Model, messages: Messages): number {
  let branches: number | undefined;
  try {
    branches = branchesOf(model);
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    refuseKnown(error);
  }
  if (branches === 0)
    throw new Refused(
      CODE.tautology,
      'The temporal properties hold for every behaviour, so checking them shows nothing.',
    );
  if (branches !== undefined)
    messages.say(
      CODE.branches,
      `Implied-temporal checking--satisfiability problem has ${branches} branches.`,
    );
  return branches ?? 1;
}

/** @throws Refused if TLC has a code for the error */
function refuseKnown(error: TlaError): void {
  const code = modelCode(error);
  if (code !== undefined) throw new Refused(code, located(error));
}

/**
 * Runs `work`. If it throws an error in the model or runs out of memory or stack, this prints the
 * error and returns an exit code.
 */
export function resultOrExitCode<T>(work: () => T, messages: Messages): T | number {
  try {
    return work();
  } catch (error) {
    if (error instanceof TlaError) {
      refuseKnown(error);
      messages.error(CODE.general, located(error));
      return exitCodeOf(error.errorClass);
    }
    if (stackOverflow(error))
      messages.error(
        CODE.stackOverflow,
        'The evaluation is nested too deeply; a recursive definition may have no end',
      );
    else if (outOfMemory(error))
      messages.error(
        CODE.outOfMemory,
        outOfMemoryText(
          error,
          'Out of memory. A larger heap: NODE_OPTIONS=--max-old-space-size=<MB>',
        ),
      );
    else throw error;
    return exitOf(CODE.general);
  }
}

/** Searches with worker threads if the options allow it, and in this thread otherwise. */
function search(
  { io, model: whole, sources, command, messages, isLate }: TlcRun,
  options: CheckOptions,
): CheckResult {
  const { workers } = command;
  const model = { ...whole, postconditions: [] };
  const saving = savingOf(io.cwd, command);
  const flag = command.goesOn ? '-continue' : command.dump && '-dump';
  // `whole` still has its postconditions, which may read statistics that only a single-threaded
  // search keeps.
  const why = flag === undefined ? whyInMemory(whole) : `${flag} needs a search by one thread`;
  if (why === undefined && (workers > 1 || saving !== undefined)) {
    const parallel = (all: CheckOptions): CheckResult =>
      checkInParallel(model, sources, { ...all, ...saving, workers });
    return untilLate(
      isLate,
      options,
      saving === undefined ? parallel : (all) => saved(saving, messages, all, parallel),
    );
  }
  if (saving !== undefined)
    messages.warn(
      CODE.general,
      `${saving.resume ? '-recover has no effect, and nothing' : 'Nothing'} is saved of this search: ${why}.`,
    );
  const onProgress = (progress: Progress): void => {
    options.onProgress?.(progress);
    model.run.ended ||= isLate();
  };
  // `untilLate` would skip the search for cycles among the states so far.
  if (flag === undefined && whyAlone(whole) === undefined && workers > 1)
    return checkInParallel(model, sources, { ...options, onProgress, workers });
  return checkModel(model, { ...options, onProgress });
}

/** Stops a parallel search at the time limit. The workers stop when `onProgress` throws. */
function untilLate(
  isLate: () => boolean,
  options: CheckOptions,
  search: (options: CheckOptions) => CheckResult,
): CheckResult {
  let last: Progress | undefined;
  const onProgress = (progress: Progress): void => {
    options.onProgress?.(progress);
    if (!isLate()) return;
    last = progress;
    throw new Interrupted();
  };
  try {
    return search({ ...options, onProgress });
  } catch (error) {
    if (last === undefined || !(error instanceof Interrupted)) throw error;
    return { ...emptyResult('ok', last.seconds), ...last };
  }
}

function optionsOf({ io, command, messages, options }: TlcRun, start: Start): CheckOptions {
  let told = FIRST_PROGRESS - PROGRESS_PERIOD;
  const watchdog = MemoryWatchdog.forSearch();
  const onProgress = (progress: Progress): void => {
    if (io.interrupted()) throw new Interrupted();
    if (watchdog.isExceeded()) throw new CapacityError(watchdog.message);
    if (progress.initialSoFar !== undefined) return start.progress(progress.initialSoFar);
    if (progress.seconds - told < PROGRESS_PERIOD) return;
    told = progress.seconds;
    messages.say(CODE.progress, progressText(progress, progress.seconds / 60));
  };
  return {
    ...options,
    onProgress,
    countDegrees: true,
    onSearch: () => start.begin(),
    onInitial: (found) => start.found(found),
    ...(command.cycles === undefined ? {} : { cycles: command.cycles }),
  };
}

/** Prints each status line about the initial states once. */
class Start {
  private readonly messages: Messages;
  private hasBegun = false;
  private isOver = false;
  private nextCount = 2;

  constructor(messages: Messages) {
    this.messages = messages;
  }

  get isRunning(): boolean {
    return this.hasBegun && !this.isOver;
  }

  begin(): void {
    if (!this.hasBegun) this.messages.say(CODE.computing, 'Computing initial states...');
    this.hasBegun = true;
  }

  progress(generated: number): void {
    if (this.isRunning) this.counted(generated);
  }

  found({ generated, distinct }: { readonly generated: number; readonly distinct: number }): void {
    if (this.isOver) return;
    this.isOver = true;
    this.counted(generated);
    const states = generated === 1 ? 'state' : 'states';
    const [code, counts] =
      generated === distinct
        ? [CODE.initial, `${generated} distinct ${states} generated`]
        : [
            CODE.initialOfMany,
            `${generated} ${states} generated, with ${distinct} of them distinct`,
          ];
    this.messages.say(code, `Finished computing initial states: ${counts} at ${moment()}.`);
  }

  /**
   * Prints the lines that are still missing after the search, because worker threads do not report
   * the initial states.
   */
  finish({ initial, distinct, verdict, trace }: CheckResult): void {
    this.begin();
    // A parallel search that was stopped early has no count of its initial states.
    if (this.isOver || (initial === 0 && distinct > 0)) return;
    const isAtStart = verdict !== 'ok' && (trace === undefined || trace.states.length <= 1);
    if (isAtStart) this.counted(initial);
    else this.found({ generated: initial, distinct: Math.min(initial, distinct) });
  }

  /** TLC prints a line each time the number of initial states doubles. */
  private counted(generated: number): void {
    for (; this.nextCount < generated; this.nextCount *= 2)
      this.messages.say(CODE.computed, `Computed ${this.nextCount} initial states...`);
  }
}

/** @param branches undefined with `-lncheck off` */
function tellTemporal(
  { depth, generated, distinct, complete }: CheckResult,
  branches: number | undefined,
  messages: Messages,
): void {
  if (complete) messages.say(CODE.progress, progressText({ depth, generated, distinct, queue: 0 }));
  if (branches === undefined) return;
  const where = `the ${complete ? 'complete' : 'current'} state space with ${distinct * branches} total distinct states`;
  messages.say(
    CODE.checkingTemporal,
    `Checking ${branches === 1 ? '' : `${branches} branches of `}temporal properties for ${where} at (${moment()})`,
  );
}

function tellTemporalEnd(messages: Messages): void {
  messages.say(CODE.checkedTemporal, `Finished checking temporal properties in 00s at ${moment()}`);
}

type Saving = Pick<ParallelOptions, 'checkpoint' | 'checkpointEvery' | 'resume'>;

/** The checkpoint settings, or undefined without `-checkpoint` and `-recover`. */
function savingOf(cwd: string, { checkpoint, recover, folder }: TlcCommand): Saving | undefined {
  const isSaved = checkpoint !== undefined && checkpoint > 0;
  if (!isSaved && recover === undefined) return undefined;
  const name = moment().slice(2).replaceAll(/[ :]/g, '-');
  const fresh = resolve(cwd, folder, name);
  checkWritable(cwd, recover ?? folder);
  if (recover === undefined) mkdirSync(dirname(fresh), { recursive: true });
  return {
    checkpoint: recover === undefined ? fresh : resolve(cwd, recover),
    resume: recover !== undefined,
    checkpointEvery: (checkpoint ?? 30) * MINUTE,
  };
}

/**
 * Runs a search with checkpoints, and prints TLC's status lines for recovery and for an
 * interruption.
 */
function saved(
  saving: Saving,
  messages: Messages,
  options: CheckOptions,
  search: (options: CheckOptions) => CheckResult,
): CheckResult {
  const { checkpoint = '', resume = false } = saving;
  if (resume) messages.say(CODE.recovering, `Starting recovery from checkpoint ${checkpoint}/`);
  let hasReported = !resume;
  const onProgress = (progress: Progress): void => {
    if (!hasReported)
      messages.say(
        CODE.recovered,
        `Recovery completed. ${progress.distinct} states examined. ${progress.queue} states on queue.`,
      );
    hasReported = true;
    options.onProgress?.(progress);
  };
  try {
    // The run that wrote the checkpoint has already reported the initial states.
    return search({ ...options, onProgress, ...(resume ? { onSearch: () => {} } : {}) });
  } catch (error) {
    if (error instanceof Interrupted) {
      messages.say(CODE.checkpointStart, `Checkpointing of run ${checkpoint}`);
      messages.say(CODE.checkpointEnd, `Checkpointing completed at (${moment()})`);
    }
    throw error;
  }
}
