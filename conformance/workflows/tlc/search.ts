/** Runs the breadth-first search of `lockstep tlc`, and prints its status lines. Simulation and `-dfid` share the helpers in this file. */

import { appendFileSync, mkdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import {
  branchesOf,
  type CheckOptions,
  type CheckResult,
  checkModel,
  emptyResult,
  exitCodeOf,
  inTlcOrder,
  type Model,
  type Progress,
  parseConfig,
  postconditionsAfter,
  TlaError,
  type Trace,
} from '../../checker/index.ts';
import type { ReadModel } from '../../engines/index.ts';
import { checkInParallel, type ParallelOptions, whyAlone, whyInMemory } from '../../engines/index-node.ts';
import { checkWritable, Interrupted, outOfMemory, stackOverflow } from '../../support/index-node.ts';
import { EXIT, type Host } from '../../cli/shared/host.ts';
import { type Telling, tellFormula, tellVerdict, tellViolation } from './answer.ts';
import { Behaviours, type Mode } from './behaviour.ts';
import { CODE, exitOf, modelCode } from './codes.ts';
import { StatesFile } from './dump.ts';
import { layout } from './layout.ts';
import { located, type Messages, moment, Refused } from './messages.ts';
import type { TlcCommand } from './options.ts';
import { progressText, tellCoverage, tellSummary } from './statistics.ts';
import { writeTraces } from './trace-files.ts';
import { writeTraceSpec } from './trace-spec.ts';

/** The seconds before the first progress line, and between later ones. */
const FIRST_PROGRESS = 3;
export const PROGRESS_PERIOD = 60;

const MINUTE = 60_000;

/** A loaded model, with the settings of the run. */
export interface Asked {
  readonly host: Host;
  readonly read: ReadModel;
  readonly command: TlcCommand;
  readonly messages: Messages;
  readonly seed: number;
  readonly workers: number;
  /** Receives the output of Print and PrintT. */
  readonly onPrint: (text: string) => void;
  /** Defers work until the line "Finished in ..." is printed. */
  readonly atEnd: (work: () => void) => void;
  /** Whether the time limit of `-Dtlc2.TLC.stopAfter` has passed. */
  readonly isLate: () => boolean;
}

export function tellingOf(asked: Asked, mode?: Mode): Telling {
  const { host, read, command, messages } = asked;
  const { model, sources } = read;
  const declared = model.module.variables.map(({ name }) => name);
  const names = inTlcOrder(declared, sources.spec, (name, from) => sources.modules.get(`${from}\n${name}`));
  const behaviours = new Behaviours(model, messages, command.differences, names, mode);
  asked.atEnd(() => writeTraceSpec(command, host.io.cwd, behaviours, parseConfig(sources.config), messages));
  const onTrace = (trace: Trace, isSaved = true): void => {
    if (isSaved) writeTraces(command, trace, behaviours, host.io.cwd, messages);
  };
  return { model, messages, behaviours, onTrace };
}

/** Sends the output of Print and PrintT to the terminal, or to the file of `-userFile`. */
export function printer({ io }: Host, { userFile }: TlcCommand, messages: Messages): (text: string) => void {
  if (userFile === undefined) return (text) => messages.plain(layout(text));
  const path = resolve(io.cwd, userFile);
  return (text) => appendFileSync(path, `${layout(text)}\n`);
}

/** @returns the exit code */
export function searchAsTlc(asked: Asked): number {
  const { messages, command } = asked;
  const { model } = asked.read;
  const began = performance.now();
  const minutes = (): number => (performance.now() - began) / MINUTE;
  const telling = tellingOf(asked);
  const start = new Start(messages);
  if (model.liveness.length > 0 && model.symmetry !== undefined)
    messages.warn(CODE.symmetryInLiveness, 'SYMMETRY does not apply to temporal properties, so a second search checks them on all states.');
  const branches = model.liveness.length === 0 ? 0 : branchesFor(model, messages);
  const states = command.dump && new StatesFile(asked.host.io.cwd, command.dump, telling.behaviours);
  // With -continue, the exit code of the first violation.
  let violated: number | undefined;
  const onViolation: CheckOptions['onViolation'] = ({ property, message }, trace) => {
    const { exit } = tellViolation({ property, message, trace }, telling);
    violated ??= exit;
  };
  const options = { ...optionsOf(asked, telling, start), ...(command.goesOn ? { onViolation } : {}) };
  const searched = attempt(() => search(asked, states === undefined ? options : { ...options, witness: states }), messages);
  states?.close();
  if (typeof searched === 'number') {
    // TLC reports a stack overflow in the initial predicate as an evaluation error.
    if (searched !== exitOf(CODE.stackOverflow) || !start.isRunning) return searched;
    tellSummary({ depth: 0, generated: 0, distinct: 0, queue: 0 }, undefined, minutes(), messages);
    return exitOf(CODE.nestedExpression);
  }
  const failedAssumption = searched.verdict === 'assumption' && searched.generated === 0;
  if (!failedAssumption && command.recover === undefined) start.finish(searched);
  tellWarnings(model, messages);
  const hasTemporal = model.liveness.length > 0 && (searched.complete || searched.verdict === 'liveness');
  const isViolated = searched.verdict === 'liveness' || searched.verdict === 'safety';
  const findsCycles = command.cycles !== 'never';
  if (hasTemporal) tellTemporal(searched, findsCycles ? branches : undefined, messages);
  if (hasTemporal && findsCycles && !isViolated) tellTemporalEnd(messages);
  const judged = attempt(() => withPostconditions(searched, telling, asked), messages);
  if (typeof judged === 'number') return judged;
  const { result, onTrace } = judged;
  const isCut = searched.verdict === 'ok' && !searched.complete && asked.isLate();
  if (isCut) messages.say(CODE.general, `The search is incomplete: tlc2.TLC.stopAfter ended it after ${command.seconds} s.`);
  // A search that TLCSet("exit", TRUE) ended counts as a success too.
  const { exit, summary } = tellVerdict({ ...result, complete: !isCut && violated === undefined }, { ...telling, onTrace });
  if (hasTemporal && result.verdict === 'liveness') tellTemporalEnd(messages);
  if (summary !== 'none') {
    if (command.coverage) tellCoverage(result, model, messages);
    tellSummary(
      { ...searched, queue: searched.waiting ?? searched.queue },
      summary === 'all' ? result.degrees : undefined,
      minutes(),
      messages,
    );
  }
  return exit === EXIT.ok ? (violated ?? EXIT.ok) : exit;
}

/** Prints the warnings that evaluation has collected since the last call. */
export function tellWarnings({ run }: Model, messages: Messages): void {
  const warnings = [...run.warnings];
  run.warnings.clear();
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

/** Evaluates the postconditions after a successful search. After a violation, the returned `onTrace` evaluates them with the counterexample. */
export function withPostconditions(
  found: CheckResult,
  { model, messages, onTrace }: Telling,
  { onPrint }: Asked,
): { readonly result: CheckResult; readonly onTrace: Telling['onTrace'] } {
  if (model.postconditions.length === 0) return { result: found, onTrace };
  if (found.verdict === 'ok') return { result: { ...found, ...postconditionsAfter(model, found, onPrint) }, onTrace };
  return {
    result: found,
    onTrace(trace, isSaved) {
      onTrace(trace, isSaved);
      // The violation decides the exit code, even if a postcondition fails too.
      attempt(() => {
        const failed = postconditionsAfter(model, { ...found, trace }, onPrint);
        if (failed !== undefined) tellFormula({ ...found, ...failed }, model, messages);
      }, messages);
    },
  };
}

/** Prints and returns the number of cases into which TLC splits the temporal properties. @throws Refused if they cannot be checked or cannot fail */
function branchesFor(model: Model, messages: Messages): number {
  let branches: number | undefined;
  try {
    branches = branchesOf(model);
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    refuseKnown(error);
  }
  if (branches === 0)
    throw new Refused(CODE.tautology, 'The temporal properties hold for every behaviour, so checking them shows nothing.');
  if (branches !== undefined) messages.say(CODE.branches, `Implied-temporal checking--satisfiability problem has ${branches} branches.`);
  return branches ?? 1;
}

/** @throws Refused if TLC has a code for the error */
function refuseKnown(error: TlaError): void {
  const code = modelCode(error);
  if (code !== undefined) throw new Refused(code, located(error));
}

/** Runs `work`. If it throws an error in the model or runs out of memory or stack, this prints the error and returns an exit code. */
export function attempt<T>(work: () => T, messages: Messages): T | number {
  try {
    return work();
  } catch (error) {
    if (error instanceof TlaError) {
      refuseKnown(error);
      messages.error(CODE.general, located(error));
      return exitCodeOf(error.errorClass);
    }
    if (stackOverflow(error))
      messages.error(CODE.stackOverflow, 'The evaluation is nested too deeply; a recursive definition may have no end');
    else if (outOfMemory(error)) messages.error(CODE.outOfMemory, 'Out of memory. A larger heap: NODE_OPTIONS=--max-old-space-size=<MB>');
    else throw error;
    return exitOf(CODE.general);
  }
}

/** Searches with worker threads if the options allow it, and in this thread otherwise. */
function search({ host, read, workers, command, messages, isLate }: Asked, options: CheckOptions): CheckResult {
  const { sources } = read;
  const model = { ...read.model, postconditions: [] };
  const saving = savingOf(host.io.cwd, command);
  const flag = command.goesOn ? '-continue' : command.dump && '-dump';
  // `read.model` still has its postconditions, which may read statistics that only a single-threaded search keeps.
  const why = flag === undefined ? whyInMemory(read.model) : `${flag} needs a search by one thread`;
  if (why === undefined && (workers > 1 || saving !== undefined)) {
    const parallel = (all: CheckOptions): CheckResult => checkInParallel(model, sources, { ...all, ...saving, workers });
    return untilLate(isLate, options, saving === undefined ? parallel : (all) => saved(saving, messages, all, parallel));
  }
  if (saving !== undefined)
    messages.warn(CODE.general, `${saving.resume ? '-recover has no effect, and nothing' : 'Nothing'} is saved of this search: ${why}.`);
  const onProgress = (progress: Progress): void => {
    options.onProgress?.(progress);
    model.run.ended ||= isLate();
  };
  // `untilLate` would skip the search for cycles among the states so far.
  if (flag === undefined && whyAlone(read.model) === undefined && workers > 1)
    return checkInParallel(model, sources, { ...options, onProgress, workers });
  return checkModel(model, { ...options, onProgress });
}

/** Stops a parallel search at the time limit. The workers stop when `onProgress` throws. */
function untilLate(isLate: () => boolean, options: CheckOptions, search: (options: CheckOptions) => CheckResult): CheckResult {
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

function optionsOf({ host, command, messages, seed, onPrint }: Asked, telling: Telling, start: Start): CheckOptions {
  const { io } = host;
  let told = FIRST_PROGRESS - PROGRESS_PERIOD;
  const onProgress = (progress: Progress): void => {
    if (io.interrupted()) throw new Interrupted();
    if (progress.seconds - told < PROGRESS_PERIOD) return;
    told = progress.seconds;
    messages.say(CODE.progress, progressText(progress, progress.seconds / 60));
  };
  return {
    seed,
    onProgress,
    countDegrees: true,
    showAsTlc: { variables: telling.behaviours.order },
    onPrint,
    onSearch: () => start.begin(),
    onInitial: (found) => start.found(found),
    ...(command.deadlock ? {} : { checkDeadlock: false }),
    ...(command.cycles === undefined ? {} : { cycles: command.cycles }),
  };
}

/** Prints each status line about the initial states once. */
class Start {
  private readonly messages: Messages;
  private hasBegun = false;
  private isOver = false;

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

  found({ generated, distinct }: { readonly generated: number; readonly distinct: number }): void {
    if (this.isOver) return;
    this.isOver = true;
    this.counted(generated);
    const states = generated === 1 ? 'state' : 'states';
    const [code, counts] =
      generated === distinct
        ? [CODE.initial, `${generated} distinct ${states} generated`]
        : [CODE.initialOfMany, `${generated} ${states} generated, with ${distinct} of them distinct`];
    this.messages.say(code, `Finished computing initial states: ${counts} at ${moment()}.`);
  }

  /** Prints the lines that are still missing after the search, because worker threads do not report the initial states. */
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
    for (let n = 2; n < generated; n *= 2) this.messages.say(CODE.computed, `Computed ${n} initial states...`);
  }
}

/** @param branches undefined with `-lncheck off` */
function tellTemporal({ depth, generated, distinct, complete }: CheckResult, branches: number | undefined, messages: Messages): void {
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
function savingOf(cwd: string, { spec, checkpoint, recover, folder }: TlcCommand): Saving | undefined {
  const isSaved = checkpoint !== undefined && checkpoint > 0;
  if (!isSaved && recover === undefined) return undefined;
  const name = moment().slice(2).replaceAll(/[ :]/g, '-');
  const fresh = resolve(cwd, folder ?? join(dirname(spec), 'states'), name);
  checkWritable(cwd, recover ?? folder ?? join(dirname(spec), 'states'));
  if (recover === undefined) mkdirSync(dirname(fresh), { recursive: true });
  return {
    checkpoint: recover === undefined ? fresh : resolve(cwd, recover),
    resume: recover !== undefined,
    checkpointEvery: (checkpoint ?? 30) * MINUTE,
  };
}

/** Runs a search with checkpoints, and prints TLC's status lines for recovery and for an interruption. */
function saved(saving: Saving, messages: Messages, options: CheckOptions, search: (options: CheckOptions) => CheckResult): CheckResult {
  const { checkpoint = '', resume = false } = saving;
  if (resume) messages.say(CODE.recovering, `Starting recovery from checkpoint ${checkpoint}/`);
  let hasReported = !resume;
  const onProgress = (progress: Progress): void => {
    if (!hasReported)
      messages.say(CODE.recovered, `Recovery completed. ${progress.distinct} states examined. ${progress.queue} states on queue.`);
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
