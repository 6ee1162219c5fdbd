/**
 * One job of `lockstep conform`: a model is compared, or traces are replayed on it, in the thread of the command or in one of its own. What it is given
 * and what comes of it are plain data.
 */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Tagged } from '../../../src/core/index.ts';
import { keepPipe, orUsageError, readHead, readText, readTextFile } from '../../engines/read.ts';
import { isAuxiliary, KnownTexts } from '../../itf/index.ts';
import { type AnyBinding, type Binding, titleOf } from '../../lockstep/binding.ts';
import { unreadParts } from '../../lockstep/fit.ts';
import { BindingError, type Locate } from '../../lockstep/misfit.ts';
import type { LockstepProgress, LockstepResult } from '../../lockstep/result.ts';
import { type NamedTrace, Replayer, type ReplayResult } from '../../replay/index.ts';
import type { Model } from '../../tla-to-ts/index.ts';
import { type Counted, KeptProgram, type Program, withoutProperties, withProgram } from '../../tla-to-ts/internal.ts';
import { looksLikeTrace, type OpenTrace, openTraces, type TraceModel } from '../../traces/index.ts';
import { refuseMisspelledOverrides } from '../check/constants.ts';
import { boundsText } from '../check/subject.ts';
import { loadSpec } from '../files.ts';
import { Interrupted, usageError } from '../host.ts';
import type { ModelReport } from '../print/conform.ts';
import {
  type Catalogue,
  catalogueFor,
  expectedStates,
  packageRoot,
  pathsOf,
  type Search,
  type Selected,
  selectModels,
  type Task,
} from './catalogue.ts';
import { failureDocument } from './documents.ts';
import { explain, explainTraces, INTERRUPTED, OUT_OF_MEMORY, runModel, stopped, type TraceDraft, withinLimits } from './run.ts';

/** What is to be done: one of the models that the arguments of the command select. */
export interface Job {
  readonly argument: string;
  readonly model: string | undefined;
  readonly index: number;
  /** `paxos/default`, of that model. */
  readonly name: string;
  /** Are there no other models? Then it is the one that the traces must be of. */
  readonly single: boolean;
  readonly task: Task;
  /** Count the guards of the specification's actions. */
  readonly coverage: Counted;
  readonly cwd: string;
  readonly colors: boolean;
}

/** What came of it. */
export interface Outcome {
  readonly report: ModelReport;
  readonly trace: TraceDraft | undefined;
  /** What is wrong with the first traces that failed, as text. */
  readonly failures: readonly string[];
  /** The files whose traces were of this model. */
  readonly used: readonly string[];
  /** The user did not wait for the end: not all traces were replayed. */
  readonly cut: boolean;
}

/** Hears how a job gets on. */
interface Watcher {
  warn(text: string): void;
  /** `soFar`: the report if the job ended here. @throws Interrupted where the user does not want to wait any more */
  progress(p: LockstepProgress | undefined, soFar: () => ModelReport): void;
}

/** The outcome of a job whose thread had no room left. */
export function outOfMemoryOutcome(job: Job, soFar: ModelReport | undefined): Outcome {
  const nothing = {
    name: job.name,
    spec: '',
    binding: job.name,
    relation: 'identical',
    bounds: '',
    traces: [],
    divergence: undefined,
    details: '',
  } as const;
  const { result, ...report } = soFar ?? { ...nothing, result: stopped(OUT_OF_MEMORY, undefined) };
  const used = job.task.mode === 'replay' ? job.task.files : [];
  return { report: { ...report, result: { ...result, message: OUT_OF_MEMORY } }, trace: undefined, failures: [], used, cut: false };
}

/** The report without an explanation. Only plain data is taken over: a divergence holds a state of the code. */
function reportOf(selected: Selected, spec: string, model: Model, found: LockstepResult | ReplayResult): ModelReport {
  const { divergence: _, traces, ...result } = { traces: [], ...found };
  return {
    name: selected.name,
    spec,
    binding: titleOf(selected.binding),
    relation: selected.binding.relation ?? 'identical',
    result,
    bounds: boundsText(model),
    traces: traces.map(({ name, verdict, steps, message, failure }) => ({
      name,
      verdict,
      steps,
      message,
      failure: failure && failureDocument(model, failure),
    })),
    divergence: undefined,
    details: '',
  };
}

/** Does a job. @throws TlaError */
export async function perform(job: Job, watcher: Watcher): Promise<Outcome> {
  const { argument, cwd, task } = job;
  if (task.mode === 'replay') return performReplay(job, task.files, watcher);
  const catalogue = await catalogueFor(argument, cwd);
  const selected = selectModels(catalogue, job.model, task.mode === 'simulate')[job.index];
  if (selected === undefined) throw new Error('internal: the models are not those that were selected');
  return compare(catalogue, selected, { ...job, task }, watcher);
}

/** Compares specification and code in one model. @throws TlaError */
export async function compare(
  catalogue: Catalogue,
  selected: Selected,
  { argument, cwd, colors, coverage, task }: Pick<Job, 'argument' | 'cwd' | 'colors' | 'coverage'> & { readonly task: Search },
  watcher: Watcher,
): Promise<Outcome> {
  const { spec, config } = pathsOf(catalogue, selected, cwd);
  const { model, files } = await loadSpec(cwd, spec, { config });
  refuseMisspelledOverrides(model, files.config);
  for (const warning of model.warnings) watcher.warn(warning);
  for (const { text } of selected.binding.open(unreadParts)) watcher.warn(text);
  const soFar = (p: LockstepProgress | undefined) => (): ModelReport => reportOf(selected, spec, model, stopped(INTERRUPTED, p));
  watcher.progress(undefined, soFar(undefined));
  const listener = { progress: (p: LockstepProgress) => watcher.progress(p, soFar(p)), warn: (text: string) => watcher.warn(text) };
  const states = task.mode === 'exhaustive' ? Math.min(expectedStates(catalogue, selected), task.maxStates ?? Number.POSITIVE_INFINITY) : 0;
  const run = <S, A extends Tagged, V extends string>(binding: Binding<S, A, V>): LockstepResult =>
    runModel(model, binding, task, listener, { coverage, states });
  let result: LockstepResult;
  try {
    result = selected.binding.open(run);
  } catch (error) {
    throw withPlaces(error, selected.binding, cwd);
  }
  const { trace, ...explanation } = explain({ cwd, colors, catalogue, selected, model, argument, task }, result);
  return {
    report: { ...reportOf(selected, spec, model, result), ...explanation },
    trace,
    failures: [],
    used: [],
    cut: result.message === INTERRUPTED,
  };
}

/** The texts of so many failed traces are made: nobody reads more. */
export const EXPLAINED = 10;

/** A model that is made anew when its values take more bytes than this: traces bring values of their own. */
const MAX_BYTES = 2 ** 29;

/** What there is to tell between two traces; what came of them is told at the end. */
const BETWEEN: LockstepProgress = { states: 0, transitions: 0, depth: 0, queue: 0, seconds: 0 };

/** A model that is ready to replay traces. */
interface Session {
  readonly job: Job;
  readonly catalogue: Catalogue;
  readonly selected: Selected;
  readonly spec: string;
  readonly model: Model;
  readonly reading: TraceModel;
  readonly replay: (traces: () => Iterable<NamedTrace>) => ReplayResult;
}

let last: Session | undefined;

/** Replays the traces of files that are of the model of the job. @throws TlaError */
async function performReplay(job: Job, files: readonly string[], watcher: Watcher): Promise<Outcome> {
  last = last !== undefined && serves(last, job) ? last : await openSession(job, watcher);
  const { selected, spec, model, catalogue, reading, replay } = last;
  const { argument, cwd, colors, task } = job;
  const used = new Set<string>();
  let interrupted = false;
  const traces = function* (): Iterable<NamedTrace> {
    for (const file of files) {
      for (const { name, trace } of readTraces(cwd, file)) {
        if (!job.single && !isTraceOf(model, trace)) continue;
        used.add(file);
        interrupted = wantsToStop(watcher, () => reportOf(selected, spec, model, stopped(INTERRUPTED, undefined)));
        if (interrupted) return;
        yield { name, trace: trace.decode(reading) };
      }
    }
  };
  const found = withinLimits(
    () => replay(traces),
    (why) => ({ ...stopped(why, undefined), traces: [] }),
  );
  const result: ReplayResult =
    interrupted && found.verdict !== 'divergent' ? { ...found, verdict: 'incomplete', message: INTERRUPTED } : found;
  const context = { cwd, colors, catalogue, selected, model, argument, task };
  const { trace, ...explanation } = explain(context, result);
  const explained = explainTraces(context, result.traces, EXPLAINED);
  const report = reportOf(selected, spec, model, result);
  const linked = report.traces.map((one) => {
    const explorer = explained.find(({ name }) => name === one.name)?.explorer;
    return one.failure === undefined || explorer === undefined ? one : { ...one, failure: { ...one.failure, explorer } };
  });
  const failures = explained.map(({ text }) => text);
  return { report: { ...report, ...explanation, traces: linked }, trace, failures, used: [...used], cut: interrupted };
}

/** What the traces of a model are read with. */
function readWith({ heap, modelValues, module }: Model): TraceModel {
  return { heap, modelValues, variables: new Set(module.variables.map((v) => v.name)), texts: new KnownTexts() };
}

function wantsToStop(watcher: Watcher, soFar: Parameters<Watcher['progress']>[1]): boolean {
  try {
    watcher.progress(BETWEEN, soFar);
    return false;
  } catch (error) {
    if (error instanceof Interrupted) return true;
    throw error;
  }
}

/** Is a session for the model of this job, and fit to go on? */
function serves({ job, model }: Session, other: Job): boolean {
  const same = job.argument === other.argument && job.model === other.model && job.index === other.index && job.cwd === other.cwd;
  // What is counted is counted for each job.
  return same && !job.coverage && !other.coverage && model.heap.bytes() < MAX_BYTES;
}

async function openSession(job: Job, watcher: Watcher): Promise<Session> {
  const catalogue = await catalogueFor(job.argument, job.cwd);
  const selected = selectModels(catalogue, job.model, false)[job.index];
  if (selected === undefined) throw new Error('internal: the models are not those that were selected');
  const { spec, config } = pathsOf(catalogue, selected, job.cwd);
  const { model, files } = await loadSpec(job.cwd, spec, { config });
  refuseMisspelledOverrides(model, files.config);
  for (const warning of model.warnings) watcher.warn(warning);
  const replay = selected.binding.open(<S, A extends Tagged, V extends string>(binding: Binding<S, A, V>) =>
    job.coverage !== false ? countingReplay(model, binding, job.coverage) : keptReplay(model, binding),
  );
  return { job, catalogue, selected, spec, model, reading: readWith(model), replay };
}

/** A replay that counts how often guards are evaluated. */
function countingReplay<S, A extends Tagged, V extends string>(
  model: Model,
  binding: Binding<S, A, V>,
  coverage: Counted,
): Session['replay'] {
  return (traces) =>
    withProgram(
      withoutProperties(model),
      (program) => {
        const result = new Replayer(program, binding).run(traces());
        const found = program.coverage();
        return found === undefined ? result : { ...result, coverage: found };
      },
      { coverage },
    );
}

/** A replay that remembers what it compared, as long as the program is the same. */
function keptReplay<S, A extends Tagged, V extends string>(model: Model, binding: Binding<S, A, V>): Session['replay'] {
  const kept = new KeptProgram(withoutProperties(model));
  let ready: { readonly program: Program; readonly replayer: Replayer<S, A> } | undefined;
  return (traces) =>
    kept.run((program) => {
      if (ready?.program !== program) ready = { program, replayer: new Replayer(program, binding) };
      return ready.replayer.run(traces());
    });
}

/** The files that are to be replayed, and those in folders that hold no trace. */
interface TraceFiles {
  readonly files: readonly string[];
  readonly passedOver: readonly string[];
}

/** Finds the traces that were named, and those in folders that were named. @throws TlaError `usage` */
export function findTraces(cwd: string, paths: readonly string[]): TraceFiles {
  const files: string[] = [];
  const passedOver: string[] = [];
  for (const path of paths) {
    const found = statSync(resolve(cwd, path), { throwIfNoEntry: false });
    if (found === undefined) throw usageError(`The trace ${path} cannot be read: there is no such file or folder`);
    orUsageError('The trace', path, () => keepPipe(resolve(cwd, path)));
    if (!found.isDirectory()) files.push(path);
    else for (const file of filesIn(cwd, path)) (isTrace(cwd, file) ? files : passedOver).push(file);
  }
  if (files.length === 0) throw usageError(`There is no trace in the folder ${paths.join(', ')}`);
  return { files: [...new Set(files)], passedOver };
}

function filesIn(cwd: string, folder: string): readonly string[] {
  const entries = readdirSync(resolve(cwd, folder), { withFileTypes: true });
  const names = entries.filter((e) => !e.isDirectory() && !e.name.startsWith('.')).map((e) => e.name);
  const { compare } = new Intl.Collator('en', { numeric: true });
  return names.sort(compare).map((name) => join(folder, name));
}

/** Does a file hold a trace, by its name or by its beginning? One that is empty once did, or should have: it is not passed over. */
function isTrace(cwd: string, path: string): boolean {
  if (path.endsWith('.itf.json')) return true;
  const head = orUsageError('The trace', path, () => readHead(resolve(cwd, path)));
  return head === '' || looksLikeTrace(head, () => readText(cwd, path, 'The trace'));
}

/** A trace of a file. */
interface TraceInFile {
  /** The file; where it holds several, with the number of this one. */
  readonly name: string;
  readonly trace: OpenTrace;
}

/** Reads the traces of a file. @throws TlaError `usage` where it holds none */
function readTraces(cwd: string, path: string): readonly TraceInFile[] {
  const traces = openTraces(readText(cwd, path, 'The trace'), path);
  return traces.map((trace, i) => ({ name: traces.length === 1 ? path : `${path} (${i + 1})`, trace }));
}

/** Is a trace of this model, where there are several? That is, has it just its variables, apart from what tools add? */
function isTraceOf(model: Model, { vars }: OpenTrace): boolean {
  const names = model.module.variables.map((v) => v.name);
  return names.every((name) => vars.includes(name)) && vars.every((name) => names.includes(name) || isAuxiliary(name));
}

interface Place {
  readonly file: string;
  readonly line: number;
}

/** An error of a binding, with the places in its file where they can be found; any other error as it is. */
function withPlaces(error: unknown, binding: AnyBinding, cwd: string): unknown {
  if (!(error instanceof BindingError)) return error;
  const place = placeOf(binding.madeAt);
  return place === undefined ? error : error.located(locatorFor(place, cwd));
}

/** What makes bindings, in the sources; all that is built stands in one folder. */
const MAKING = /conformance[\\/](lockstep[\\/]binding|cli[\\/]vitest)\.[jt]s$/;

/** The first place of a stack that is not in this package. */
function placeOf(stack: string | undefined): Place | undefined {
  for (const frame of stack?.split('\n') ?? []) {
    const [, path, line] = /(?:at |\()((?:file:\/\/)?(?:\/|[A-Za-z]:[\\/])[^()]*):(\d+):\d+\)?$/.exec(frame.trim()) ?? [];
    if (path === undefined) continue;
    const file = path.startsWith('file:') ? fileURLToPath(path) : path;
    if (MAKING.test(file) || file.startsWith(join(packageRoot(), 'dist'))) continue;
    return existsSync(file) ? { file, line: Number(line) } : undefined;
  }
  return undefined;
}

function locatorFor({ file, line }: Place, cwd: string): Locate {
  const text = readTextFile(file);
  const below = relative(cwd, file);
  const shown = below.startsWith('..') ? file : below;
  const start = text.split('\n', line - 1).join('\n').length;
  return ({ at }) => `${shown}:${text.slice(0, found(text, start, at)).split('\n').length}`;
}

/** Follows the names, one after the other, as far as they stand in the text: a table may be made elsewhere. */
function found(text: string, start: number, names: readonly string[]): number {
  let from = start + 1;
  for (const name of names) {
    const pattern = new RegExp(`(?<![\\w$.])${name.replace(/[^\w]/g, '\\$&')}['"\`]?\\s*[:(,}=]`, 'g');
    pattern.lastIndex = from;
    const match = pattern.exec(text);
    if (match === null) break;
    from = match.index;
  }
  return from;
}
