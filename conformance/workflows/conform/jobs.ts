/**
 * Splits a run of `lockstep conform` into jobs, runs them, and collects their reports. The result
 * is the same with any number of threads.
 */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { INTERRUPTION, type LockstepProgress, pathsFile, stopped } from '../../runner/index.ts';
import {
  expectedStates,
  isChild,
  loadInputs,
  type Project,
  pathsOf,
  type Selected,
  selectWithWide,
} from '../../runner/index-node.ts';
import { counted } from '../../support/index.ts';
import {
  buildInputs,
  type CacheEntry,
  type Inputs,
  type ResultCache,
  shellLine,
  writeWithFolders,
} from '../../support/index-node.ts';
import { firstModels } from '../long-runs.ts';
import type { Outcome } from './job.ts';
import { byModel, type Job, type ModelReport, type Replaying } from './model-report.ts';
import { emptyReport } from './run.ts';
import { type Outcomes, runJobs } from './schedule.ts';
import { hasFailed } from './verdict.ts';
import { extentOf, wordOf } from './verdict-models.ts';

/** Follows a run. Jobs are identified by the names of their models. */
export interface Observer {
  started?(name: string): void;
  progress?(name: string, p: LockstepProgress | undefined): void;
  ended?(name: string, outcome: Outcome | undefined): void;
  /** Receives, about once a second, the reports to print if the run were killed now. */
  soFar(reports: readonly ModelReport[]): void;
  warn(text: string): void;
  note?(text: string): void;
  outOfMemory(): void;
  interrupted(): boolean;
}

const SO_FAR_INTERVAL_MS = 1000;

/** A model that has passed, with the warnings of its run. */
export interface StoredModel {
  readonly report: ModelReport;
  readonly warnings: readonly string[];
}

interface CompareOptions {
  readonly project: Project;
  readonly workers: number;
  /** The file for the trace of the first divergence. */
  readonly traceOut: string | undefined;
  /** The file for `--export`. */
  readonly exportTo?: string | undefined;
  /** The place of each job's result in `--cache`. */
  readonly entries?: readonly CacheEntry<StoredModel>[] | undefined;
}

/**
 * Compares specification and code in each job's model.
 * @returns the reports in the order of the jobs. After an interruption, some jobs may have none.
 * @throws TlaError of the first job that fails
 */
export async function compareAll(
  jobs: readonly Job[],
  options: CompareOptions,
  observer: Observer,
): Promise<readonly ModelReport[]> {
  const { project, workers, traceOut, entries = [] } = options;
  const reports: (ModelReport | undefined)[] = jobs.map(() => undefined);
  const warnings: string[][] = jobs.map(() => []);
  const isParallel = Math.min(workers, jobs.length) > 1;
  const first = firstJobs(jobs, project);
  const order = [
    ...new Set([...first, ...(isParallel ? longestFirst(jobs, project) : jobs.keys())]),
  ];
  const nameOf = (job: number): string => jobs[job]?.name ?? '';
  let published = Number.NEGATIVE_INFINITY;
  let firstFailed = jobs.length;
  const publish = (job: number, report: ModelReport | undefined): void => {
    reports[job] = report;
    published = performance.now();
    observer.soFar(reports.filter((r) => r !== undefined));
  };
  const warn = (job: number, text: string): void => {
    warnings[job]?.push(text);
    if (!isParallel) observer.warn(text);
  };
  observer.soFar([]);
  try {
    const outcomes = await runJobs(jobs, order, workers, {
      stored(job) {
        const { report, warnings: texts = [] } = entries[job]?.found ?? {};
        for (const text of texts) warn(job, text);
        return report && { reports: [{ ...report, cached: true }], cut: false };
      },
      warn,
      started: (job) => observer.started?.(nameOf(job)),
      progress(job, p, soFar) {
        observer.progress?.(nameOf(job), p);
        if (p === undefined || performance.now() - published > SO_FAR_INTERVAL_MS)
          publish(job, soFar());
      },
      ended(job, outcome) {
        observer.ended?.(nameOf(job), outcome);
        const report = outcome?.reports[0];
        // In a long run, the user should not have to wait for the end to learn something.
        if (
          report &&
          !outcome.cut &&
          first.length > 0 &&
          (first.includes(job) || hasFailed(report))
        )
          observer.note?.(`${report.name}: ${wordOf(report)}, ${extentOf([report])}`);
        if (report?.cached) reports[job] = report;
        else publish(job, report);
        if (report?.result.verdict === 'identical' && !report.cached)
          entries[job]?.keep({ report, warnings: warnings[job] ?? [] });
      },
      failed(job) {
        firstFailed = job;
      },
      outOfMemory: observer.outOfMemory,
      interrupted: observer.interrupted,
    });
    if (options.exportTo !== undefined)
      writePaths(jobs[0]?.cwd ?? '', options.exportTo, outcomes, observer);
    return withTraces(jobs[0]?.cwd ?? '', outcomes, traceOut);
  } finally {
    // Warnings from threads are held back, so that they appear in the order of the models.
    if (isParallel)
      for (const text of warnings.slice(0, firstFailed + 1).flat()) observer.warn(text);
  }
}

/**
 * Finds the place of each job's result.
 * @param code the inputs of a user's code, or undefined for Lockstep's own protocols
 */
export async function cacheEntries(
  cache: ResultCache,
  jobs: readonly Job[],
  project: Project,
  code: Inputs | undefined,
): Promise<readonly CacheEntry<StoredModel>[]> {
  const { cwd } = cache;
  const selected =
    jobs[0] === undefined ? [] : selectWithWide(project, jobs[0].model, jobs[0].task.mode);
  const entryOf = async ({
    index,
    name,
    task,
    coverage,
  }: Job): Promise<CacheEntry<StoredModel>> => {
    const one = selected[index];
    if (typeof code === 'string') return cache.entry(name, code);
    if (one === undefined || isChild(one.binding))
      return cache.entry(name, `${name} runs another program`);
    const { spec, config, constant } = pathsOf(project, one, cwd);
    if (selected.some((other) => other !== one && other.name === name))
      return cache.entry(name, `two models are named ${name}`);
    // The absolute path tells a shipped model, whose properties are not evaluated, from a copy.
    const options = [
      'conform',
      name,
      task,
      coverage,
      resolve(cwd, config),
      one.wide,
      project.choice,
    ];
    const own =
      code === undefined ? [buildInputs(cwd, one.binding.protocol)] : [buildInputs(cwd), code];
    return cache.entry(options, ...own, await loadInputs(cwd, spec, config, constant));
  };
  return Promise.all(jobs.map(entryOf));
}

/** Writes the counterexamples if there are any, and otherwise the paths that cover all models. */
function writePaths(cwd: string, file: string, outcomes: Outcomes, observer: Observer): void {
  const divergent = outcomes.filter((outcome) => outcome?.reports[0]?.divergence !== undefined);
  const chosen = divergent.length > 0 ? divergent : outcomes;
  const paths = chosen.flatMap((outcome) => outcome?.paths ?? []);
  const why = divergent.length > 0 ? 'only Lockstep can replay a race' : 'the check is incomplete';
  if (chosen.some((outcome) => outcome?.paths === undefined))
    observer.warn(`${file} was not written, because ${why}`);
  else if (paths.length === 0)
    observer.warn(`${file} was not written, because no action of the code shows the difference`);
  else {
    writeWithFolders(cwd, file, pathsFile(paths));
    observer.note?.(
      `Wrote ${counted(paths.length, divergent.length > 0 ? 'counterexample' : 'path')} to ${file}.`,
    );
  }
}

/**
 * The positions of the jobs, largest model first, so that the run does not end with one long job on
 * a single thread.
 */
export function longestFirst(jobs: readonly Job[], project: Project): readonly number[] {
  const [first] = jobs;
  const order = jobs.map((_, i) => i);
  if (first === undefined || first.task.mode === 'simulate' || first.task.mode === 'replay')
    return order;
  const states = modelsOfJobs(jobs, project).map((one) => expectedStates(project, one));
  return order.sort((a, b) => (states[b] ?? 0) - (states[a] ?? 0));
}

function modelsOfJobs(jobs: readonly Job[], project: Project): readonly Selected[] {
  const [first] = jobs;
  const selected = first === undefined ? [] : selectWithWide(project, first.model, first.task.mode);
  return jobs.flatMap(({ index }) => selected[index] ?? []);
}

function firstJobs(jobs: readonly Job[], project: Project): readonly number[] {
  const models = modelsOfJobs(jobs, project).map((one, position) => ({
    position,
    protocol: one.binding.protocol,
    states: expectedStates(project, one),
  }));
  return firstModels(
    models,
    ({ protocol }) => protocol,
    ({ states }) => states,
  ).map(({ position }) => position);
}

/**
 * Writes a trace for each divergence. The first goes to `traceOut` if that is given, and the others
 * go to temporary folders.
 */
function withTraces(
  cwd: string,
  outcomes: Outcomes,
  traceOut: string | undefined,
): readonly ModelReport[] {
  let named = traceOut;
  const all = outcomes.flatMap(
    (outcome) => outcome?.reports.map((report) => ({ report, trace: outcome.trace })) ?? [],
  );
  return all.map(({ report, trace }) => {
    const { divergence } = report;
    if (trace === undefined || divergence === undefined) return report;
    const file =
      named ??
      join(
        mkdtempSync(join(tmpdir(), 'lockstep-')),
        `${report.name.replace(/[^\w.-]/g, '-')}.itf.json`,
      );
    named = undefined;
    writeWithFolders(cwd, file, trace.text);
    const replay = shellLine([...trace.replay, file]);
    // The trace line follows the source locations directly, or a blank line if there are none.
    const gap = divergence.specSource === null && divergence.codeSource === null ? '\n\n' : '\n';
    const withTrace = (text: string): string =>
      `${text.trimEnd()}${gap}trace: ${file}\nreplay: ${replay}\n`;
    return {
      ...report,
      details: withTrace(report.details),
      brief: report.brief && withTrace(report.brief),
      divergence: { ...divergence, trace: file, replay },
    };
  });
}

/**
 * The number of files in a replay job. It is independent of the number of threads, so that the
 * report is too.
 */
const FILES_PER_JOB = 50;

let runs = 0;

/** The number of jobs into which a replay is split. */
export function replayJobCount({ files }: Replaying): number {
  return Math.ceil(files.length / FILES_PER_JOB);
}

/**
 * Replays all files of a task in at most `workers` threads.
 * @returns a report for each model that a trace fits
 * @throws TlaError
 */
export async function replayAll(
  asked: Omit<Job, 'index' | 'name'> & { readonly task: Replaying },
  workers: number,
  observer: Observer,
): Promise<readonly ModelReport[]> {
  runs += 1;
  const job = { ...asked, index: runs, name: asked.argument };
  const { task } = job;
  const parts = Array.from({ length: replayJobCount(task) }, (_, i) => ({
    ...job,
    task: {
      ...task,
      files: task.files.slice(i * FILES_PER_JOB, (i + 1) * FILES_PER_JOB),
      leftOut: [],
    },
  }));
  const outcomes: (Outcome | undefined)[] = parts.map(() => undefined);
  const warned = new Set<string>();
  let published = Number.NEGATIVE_INFINITY;
  await runJobs(parts, [...parts.keys()], workers, {
    warn(_, text) {
      // Every thread loads the model, and would repeat its warnings.
      if (!warned.has(text)) observer.warn(text);
      warned.add(text);
    },
    ended(i, outcome) {
      outcomes[i] = outcome;
      observer.ended?.(job.name, outcome);
      if (performance.now() - published < SO_FAR_INTERVAL_MS) return;
      published = performance.now();
      observer.soFar(merged(job, outcomes));
    },
    outOfMemory: observer.outOfMemory,
    interrupted: observer.interrupted,
  });
  return merged(job, outcomes);
}

/**
 * Merges the reports of a replay's jobs. No model passes while a job is unfinished, because that
 * job may have traces for it.
 */
function merged({ name }: Job, parts: Outcomes): readonly ModelReport[] {
  const reports = byModel(parts.flatMap((part) => part?.reports ?? []));
  if (parts.every((part) => part?.cut === false)) return reports;
  if (reports.length === 0) return [emptyReport(name, INTERRUPTION)];
  return reports.map((report) =>
    report.result.verdict === 'divergent'
      ? report
      : { ...report, result: stopped(report.result, INTERRUPTION) },
  );
}
