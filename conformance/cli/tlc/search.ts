/** The search that `lockstep tlc` makes, and what is said of it while it goes on and when it is over. */
import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { formatLoc } from '../../checker/common/errors.ts';
import {
  type CheckOptions,
  type CheckResult,
  checkModel,
  exitCodeOf,
  type Loc,
  type Model,
  type Progress,
  TlaError,
  type Trace,
} from '../../checker/index.ts';
import {
  branchesOf,
  emptyResult,
  forEachChild,
  type Named,
  type OpSym,
  parseConfig,
  postconditionsAfter,
  Repeated,
  type X,
  type XOf,
} from '../../checker/internal.ts';
import { checkInParallel, type ParallelOptions, whyAlone } from '../../engines/embedded/check.ts';
import type { ReadModel } from '../../engines/engine.ts';
import { Interrupted, outOfMemory, stackOverflow } from '../../engines/threads.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { progressText, type Telling, tellFormula, tellNoPlaces, tellSummary, tellTooDeep, tellVerdict, tellViolation } from './answer.ts';
import { Behaviours, inTlcOrder, type Mode } from './behaviour.ts';
import { StatesFile } from './dump.ts';
import { exitOf, type Messages, moment, Refused, SAYS } from './messages.ts';
import type { TlcCommand } from './options.ts';
import { withoutWords } from './steps.ts';
import { writeExploration, writeTraces } from './trace-files.ts';
import { layout, placeOf, refusalOf } from './wording.ts';

/** Seconds after which TLC says how far it is, first and then. */
const SOON = 3;
const PERIOD = 60;

/** A search with what was asked for. */
export interface Asked {
  readonly host: Host;
  readonly read: ReadModel;
  readonly command: TlcCommand;
  readonly messages: Messages;
  readonly seed: number;
  readonly workers: number;
  /** The name of the specification in the configuration. */
  readonly specification: string | undefined;
  /** Puts something off until all else is said. */
  readonly atEnd: (work: () => void) => void;
  /** Whether the time of `-Dtlc2.TLC.stopAfter` has passed. */
  readonly isLate: () => boolean;
}

export function tellingOf(asked: Asked, mode?: Mode): Telling {
  const { host, read, command, messages, specification } = asked;
  const { model, sources } = read;
  const names = model.module.variables.map(({ name }) => name);
  const behaviours = new Behaviours(model, messages, command.differences, inTlcOrder(names, sources), mode);
  const onTrace = (trace: Trace, isKept: boolean): void => {
    if (isKept) writeTraces(command, trace, behaviours, host.io.cwd, messages);
  };
  asked.atEnd(() => writeExploration(command, host.io.cwd, behaviours, parseConfig(sources.config), messages));
  const again = new Repeated(model, printer(host, command, messages));
  return { model, messages, behaviours, specification, onTrace, onPrint: printer(host, command, messages), again };
}

/** @returns the exit code */
export function searchAsTlc(given: Asked): number {
  const asked = { ...given, read: { ...given.read, model: withoutWords(given.read.model) } };
  const { messages } = asked;
  const { model } = asked.read;
  const began = performance.now();
  const telling = tellingOf(asked);
  const start = new Start(model, messages);
  if (model.liveness.length > 0 && model.symmetry !== undefined) messages.warn(SAYS.symmetryInLiveness, SYMMETRY);
  const branches = model.liveness.length === 0 ? 0 : branchesFor(model, messages);
  const { dump, coverage, recover } = asked.command;
  const states = dump === undefined ? undefined : new StatesFile(asked.host.io.cwd, dump, telling.behaviours);
  // With -continue, the exit code of the first violation.
  let violated: number | undefined;
  const onViolation: CheckOptions['onViolation'] = ({ property, message }, trace) => {
    const { exit } = tellViolation({ property, message, trace }, telling);
    violated ??= exit;
  };
  const options = { ...optionsOf(asked, telling, start), ...(asked.command.goesOn ? { onViolation } : {}) };
  const searched = attempt(() => ask(asked, states === undefined ? options : { ...options, witness: states }), messages);
  states?.close();
  if (typeof searched === 'number') {
    if (searched !== exitOf(SAYS.stackOverflow) || !start.isOn) return searched;
    const exit = tellNoPlaces(messages);
    tellSummary({ depth: 0, generated: 0, distinct: 0, queue: 0 }, undefined, (performance.now() - began) / 60_000, messages);
    return exit;
  }
  const joined = model.run.warnings.get('view');
  if (joined !== undefined) messages.warn(SAYS.general, joined);
  // A search that goes on had its initial states before.
  const isAtStart = searched.verdict === 'assumption' && searched.generated === 0;
  if (!isAtStart && recover === undefined) start.over(searched);
  const { next, view, constraints, actionConstraints, invariants, liveness } = model;
  const steps = model.impliedActions.map(({ name, action }) => ({ name, x: action }));
  start.warn([next, view, ...constraints, ...actionConstraints, ...invariants, ...steps, ...liveness]);
  const minutes = (performance.now() - began) / 60_000;
  const counts = { ...searched, queue: searched.waiting ?? searched.queue };
  const isJudged = model.liveness.length > 0 && (searched.complete || searched.verdict === 'liveness');
  const isViolated = searched.verdict === 'liveness' || searched.verdict === 'safety';
  const isAsked = asked.command.cycles !== 'never';
  if (isJudged) tellTemporal(searched, isAsked ? branches : undefined, messages);
  if (isJudged && isAsked && !isViolated) tellEnd(messages);
  const judged = attempt(() => withPostconditions(searched, telling), messages);
  if (typeof judged === 'number') return judged;
  const { result, onTrace } = judged;
  const isCut = searched.verdict === 'ok' && !searched.complete && asked.isLate();
  if (isCut) messages.say(SAYS.general, `The search is incomplete: tlc2.TLC.stopAfter ended it after ${asked.command.seconds} s.`);
  // A search that TLCSet("exit", TRUE) ended is a success, too.
  const ending = tellVerdict({ ...result, complete: !isCut && violated === undefined }, { ...telling, onTrace });
  if (isJudged && result.verdict === 'liveness') tellEnd(messages);
  if (ending.hasSummary && coverage) tellCoverage(result, model, messages);
  if (ending.hasSummary) tellSummary(counts, ending.hasDegrees ? result.degrees : undefined, minutes, messages);
  return ending.exit === EXIT.ok ? (violated ?? EXIT.ok) : ending.exit;
}

const SYMMETRY =
  'Declaring symmetry during liveness checking is dangerous. It might cause TLC to miss violations of the stated liveness properties. Please check liveness without symmetry defined.';

/** Postconditions are there after a search, and after each behaviour that violates something, which they may show. */
export function withPostconditions(
  found: CheckResult,
  { model, messages, onTrace, onPrint }: Telling,
): { readonly result: CheckResult; readonly onTrace: Telling['onTrace'] } {
  if (model.postconditions.length === 0) return { result: found, onTrace };
  if (found.verdict === 'ok') return { result: { ...found, ...postconditionsAfter(model, found, onPrint) }, onTrace };
  return {
    result: found,
    onTrace(trace, isKept) {
      onTrace(trace, isKept);
      // Whatever becomes of them, the violation is the result.
      attempt(() => {
        const failed = postconditionsAfter(model, { ...found, trace }, onPrint);
        if (failed !== undefined) tellFormula({ ...found, ...failed }, model, messages);
      }, messages);
    },
  };
}

/** @throws Refused for what is no temporal formula to TLC, and where the properties are true of everything */
function branchesFor(model: Model, messages: Messages): number {
  let branches: number | undefined;
  try {
    branches = branchesOf(model);
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    refuse(error);
  }
  if (branches === 0) throw new Refused({ code: SAYS.tautology, text: 'Temporal formula is a tautology (its negation is unsatisfiable).' });
  if (branches !== undefined) messages.say(SAYS.branches, `Implied-temporal checking--satisfiability problem has ${branches} branches.`);
  return branches ?? 1;
}

/** @throws Refused where TLC has words for the error */
function refuse(error: TlaError): void {
  const known = refusalOf(error);
  if (known !== undefined) throw new Refused(known);
}

/** @returns the exit code, and why is said, where the search did not come to an end of its own */
export function attempt<T>(search: () => T, messages: Messages): T | number {
  try {
    return search();
  } catch (error) {
    if (stackOverflow(error)) return tellTooDeep(messages);
    if (outOfMemory(error)) messages.error(SAYS.outOfMemory, 'Out of memory. A larger heap: NODE_OPTIONS=--max-old-space-size=<MB>');
    else if (error instanceof TlaError) {
      refuse(error);
      messages.error(SAYS.general, error.loc === undefined ? error.message : `${error.message}\n${placeOf(error.loc)}`);
    } else throw error;
    return error instanceof TlaError ? exitCodeOf(error.errorClass) : exitOf(SAYS.outOfMemory);
  }
}

function ask({ host, read, workers, command, messages, isLate }: Asked, options: CheckOptions): CheckResult {
  const { sources } = read;
  const model = { ...read.model, postconditions: [] };
  const saving = savingOf(host.io.cwd, command);
  const flag = command.goesOn ? '-continue' : command.dump && '-dump';
  // Postconditions count here, because they may read statistics that only a search by one thread keeps.
  const why = flag === undefined ? whyAlone(read.model) : `${flag} needs a search by one thread`;
  if (why === undefined && (workers > 1 || saving !== undefined)) {
    const search = (heard: CheckOptions): CheckResult => checkInParallel(model, sources, { ...heard, ...saving, workers });
    return untilLate(isLate, options, saving === undefined ? search : (heard) => saved(saving, messages, heard, search));
  }
  if (saving !== undefined)
    messages.warn(SAYS.general, `${saving.resume ? '-recover has no effect, and nothing' : 'Nothing'} is saved of this search: ${why}.`);
  const onProgress = (progress: Progress): void => {
    options.onProgress?.(progress);
    model.run.ended ||= isLate();
  };
  return checkModel(model, { ...options, onProgress });
}

/** Ends a search by several threads once the time has passed. They stop when `onProgress` throws. */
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

function optionsOf({ host, command, messages, seed }: Asked, telling: Telling, start: Start): CheckOptions {
  const { io } = host;
  let told = SOON - PERIOD;
  const onProgress = (progress: Progress): void => {
    if (io.interrupted()) throw new Interrupted();
    if (progress.seconds - told < PERIOD) return;
    told = progress.seconds;
    messages.say(SAYS.progress, progressText(progress, progress.seconds / 60));
  };
  return {
    seed,
    onProgress,
    countDegrees: true,
    showAsTlc: { variables: telling.behaviours.order },
    onPrint: telling.onPrint,
    onSearch: () => start.begin(),
    onInitial: (found) => start.found(found),
    ...(command.deadlock ? {} : { checkDeadlock: false }),
    ...(command.cycles === undefined ? {} : { cycles: command.cycles }),
  };
}

/** Where the specification prints to. */
export function printer({ io }: Host, { userFile }: TlcCommand, messages: Messages): (text: string) => void {
  if (userFile === undefined) return (text) => messages.plain(layout(text));
  const path = resolve(io.cwd, userFile);
  return (text) => appendFileSync(path, `${layout(text)}\n`);
}

/** What is said of the initial states, each once. */
class Start {
  private readonly messages: Messages;
  private readonly model: Model;
  private readonly warned: Set<string> = new Set();
  private hasBegun = false;
  private isOver = false;

  constructor(model: Model, messages: Messages) {
    [this.model, this.messages] = [model, messages];
  }

  /** Says where EXCEPT was applied to what a function does not have, each place once. @param formulas what has been evaluated */
  warn(formulas: readonly (Named | undefined)[]): void {
    const { model, messages, warned } = this;
    const places = [...model.run.warnings.keys()].filter((place) => !warned.has(place));
    if (places.length === 0) return;
    for (const { fn, updates } of exceptsIn(formulas)) {
      const at = updates.map(({ loc }) => formatLoc(loc)).find((place) => places.includes(place));
      if (at === undefined || warned.has(at)) continue;
      warned.add(at);
      messages.warn(SAYS.unknownField, `The EXCEPT was applied to non-existing fields of the value at\n${placeOf(fn.loc)}`);
    }
  }

  /** Are the initial states being looked for? */
  get isOn(): boolean {
    return this.hasBegun && !this.isOver;
  }

  begin(): void {
    if (!this.hasBegun) this.warn(this.model.assumes);
    if (!this.hasBegun) this.messages.say(SAYS.computing, 'Computing initial states...');
    this.hasBegun = true;
  }

  found({ generated, distinct }: { readonly generated: number; readonly distinct: number }): void {
    if (this.isOver) return;
    this.isOver = true;
    this.warn([this.model.init]);
    this.counted(generated);
    const s = generated === 1 ? '' : 's';
    const ends = `at ${moment()}.`;
    if (generated === distinct)
      this.messages.say(SAYS.initial, `Finished computing initial states: ${generated} distinct state${s} generated ${ends}`);
    else
      this.messages.say(
        SAYS.initialOfMany,
        `Finished computing initial states: ${generated} state${s} generated, with ${distinct} of them distinct ${ends}`,
      );
  }

  /** The search has ended. With several threads nobody has said yet how it began. */
  over({ initial, distinct, verdict, trace }: CheckResult): void {
    this.begin();
    // A search by several threads that was cut short has not counted its initial states.
    if (this.isOver || (initial === 0 && distinct > 0)) return;
    const isAtStart = verdict !== 'ok' && (trace === undefined || trace.states.length <= 1);
    if (isAtStart) this.counted(initial);
    else this.found({ generated: initial, distinct: Math.min(initial, distinct) });
  }

  /** TLC says how many there are whenever their number doubles. */
  private counted(generated: number): void {
    for (let n = 2; n < generated; n *= 2) this.messages.say(SAYS.computed, `Computed ${n} initial states...`);
  }
}

function exceptsIn(formulas: readonly (Named | undefined)[]): readonly XOf<'except'>[] {
  const found: XOf<'except'>[] = [];
  const seen = new Set<X>();
  const look = (x: X | undefined): void => {
    if (x === undefined || seen.has(x)) return;
    seen.add(x);
    if (x.k === 'except') found.push(x);
    if (x.k === 'call' && x.op.k === 'op') look(x.op.body);
    forEachChild(x, look);
  };
  for (const one of formulas) look(one?.x);
  return found;
}

/** @param branches undefined: no properties are judged */
function tellTemporal({ depth, generated, distinct, complete }: CheckResult, branches: number | undefined, messages: Messages): void {
  if (complete) messages.say(SAYS.progress, progressText({ depth, generated, distinct, queue: 0 }));
  if (branches === undefined) return;
  const where = `the ${complete ? 'complete' : 'current'} state space with ${distinct * branches} total distinct states`;
  messages.say(
    SAYS.checkingTemporal,
    `Checking ${branches === 1 ? '' : `${branches} branches of `}temporal properties for ${where} at (${moment()})`,
  );
}

function tellEnd(messages: Messages): void {
  messages.say(SAYS.checkedTemporal, `Finished checking temporal properties in 00s at ${moment()}`);
}

/** `-coverage`: how often each action was taken, and how many states it found. */

export function tellCoverage({ actions, initial, distinct }: CheckResult, model: Model, messages: Messages): void {
  if (actions.length === 0) return;
  messages.say(SAYS.coverageStart, `The coverage statistics at ${moment()}`);
  const found = distinct - actions.reduce((sum, action) => sum + action.distinct, 0);
  const init = declaredBy(model.init?.x);
  if (init !== undefined) messages.say(SAYS.coverageInit, `${headOf(init)}: ${found}:${initial}`);
  const declared = actions.flatMap((action) => {
    const op = model.module.lookup(action.name);
    return op?.k === 'op' ? [{ ...action, op }] : [];
  });
  const byPlace = (a: Loc, b: Loc): number => a.source.path.localeCompare(b.source.path) || a.line - b.line || a.col - b.col;
  for (const action of declared.sort((a, b) => byPlace(a.op.loc, b.op.loc)))
    messages.say(SAYS.coverageAction, `${headOf(action.op)}: ${action.distinct}:${action.generated}`);
  for (const { x } of model.invariants) {
    const op = declaredBy(x);
    if (op !== undefined) messages.say(SAYS.coverageProperty, headOf(op));
  }
  messages.say(SAYS.coverageEnd, 'End of statistics.');
}

function declaredBy(x: X | undefined): OpSym | undefined {
  return x?.k === 'call' && x.op.k === 'op' ? x.op : undefined;
}

/** `<Arrive line 7, col 1 to line 7, col 9 of module Gate>`: the name with its parameters. */
function headOf({ name, loc, params }: OpSym): string {
  const last = params.at(-1)?.loc;
  return `<${name} ${placeOf(last === undefined ? loc : { ...loc, endLine: last.endLine, endCol: last.endCol + 1 })}>`;
}

/** `-checkpoint` and `-recover`: searches that are saved, and those that go on. */

const MINUTE = 60_000;

type Saving = Pick<ParallelOptions, 'checkpoint' | 'checkpointEvery' | 'resume'>;

/** Where a search is saved, and how often; undefined where nobody asked for it. */
export function savingOf(cwd: string, { spec, checkpoint, recover, folder }: TlcCommand): Saving | undefined {
  const isSaved = checkpoint !== undefined && checkpoint > 0;
  if (!isSaved && recover === undefined) return undefined;
  const name = moment().slice(2).replaceAll(/[ :]/g, '-');
  const fresh = resolve(cwd, folder ?? join(dirname(spec), 'states'), name);
  if (recover === undefined) mkdirSync(dirname(fresh), { recursive: true });
  return {
    checkpoint: recover === undefined ? fresh : resolve(cwd, recover),
    resume: recover !== undefined,
    checkpointEvery: (checkpoint ?? 30) * MINUTE,
  };
}

/** Makes a search that is saved, and says so where TLC does. */
export function saved(
  saving: Saving,
  messages: Messages,
  options: CheckOptions,
  search: (options: CheckOptions) => CheckResult,
): CheckResult {
  const { checkpoint = '', resume = false } = saving;
  if (resume) messages.say(SAYS.recovering, `Starting recovery from checkpoint ${checkpoint}/`);
  let isHeard = !resume;
  const onProgress = (progress: Progress): void => {
    if (!isHeard)
      messages.say(SAYS.recovered, `Recovery completed. ${progress.distinct} states examined. ${progress.queue} states on queue.`);
    isHeard = true;
    options.onProgress?.(progress);
  };
  try {
    // What has been found of the initial states has been told before.
    return search({ ...options, onProgress, ...(resume ? { onSearch: () => {} } : {}) });
  } catch (error) {
    if (error instanceof Interrupted) {
      messages.say(SAYS.checkpointStart, `Checkpointing of run ${checkpoint}`);
      messages.say(SAYS.checkpointEnd, `Checkpointing completed at (${moment()})`);
    }
    throw error;
  }
}
