/** All searches of one run of `lockstep conform`, in this thread or in several, with the same outcome. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeWhole } from '../../engines/files.ts';
import { Interrupted, type Io, MORE_MEMORY, shellLine } from '../host.ts';
import type { ModelReport } from '../print/conform.ts';
import { Board, recordedStates, type Searches } from '../print/progress.ts';
import { type Catalogue, expectedStates, pathsOf, selectModels } from './catalogue.ts';
import { type Job, type Outcome, perform } from './job.ts';
import { performAtOnce } from './threads.ts';

interface Surroundings {
  readonly catalogue: Catalogue;
  /** How many jobs are done at the same time. */
  readonly workers: number;
  /** Where to write the trace of the first divergence, if that was said. */
  readonly traceOut: string | undefined;
  /** Called with the reports of what was reached so far, now and then. */
  speak(models: readonly ModelReport[]): void;
}

/** Seconds between two calls of `speak`. */
export const SPEAK_EVERY = 1;

/** Does the jobs. @returns the reports in the order of the jobs @throws TlaError of the first job that has one */
export async function performAll(io: Io, jobs: readonly Job[], around: Surroundings): Promise<readonly ModelReport[]> {
  const soFar = new SoFar(jobs, around);
  const workers = Math.min(around.workers, jobs.length);
  const outcomes = workers > 1 ? await atOnce(io, jobs, workers, soFar, around) : await inTurn(io, jobs, soFar, around);
  return withTraces(
    io.cwd,
    outcomes.filter((o) => o !== undefined),
    around.traceOut,
  );
}

/** The reports of what was reached so far, kept for the case that there is no time for anything else. */
class SoFar {
  private readonly reports: (ModelReport | undefined)[];
  private readonly around: Surroundings;
  private spoken = Number.NEGATIVE_INFINITY;

  constructor(jobs: readonly Job[], around: Surroundings) {
    this.reports = jobs.map(() => undefined);
    this.around = around;
  }

  set(job: number, report: ModelReport | undefined): void {
    this.reports[job] = report;
    this.spoken = performance.now() / 1000;
    this.around.speak(this.reports.filter((r) => r !== undefined));
  }

  /** Makes the report only where the last one is old. */
  update(job: number, report: () => ModelReport): void {
    if (performance.now() / 1000 - this.spoken > SPEAK_EVERY) this.set(job, report());
  }
}

async function inTurn(io: Io, jobs: readonly Job[], soFar: SoFar, { catalogue }: Surroundings): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  const board = new Board(io, searchesOf(io, jobs, catalogue));
  try {
    for (const [i, job] of jobs.entries()) {
      board.start(job.name);
      const outcome = await perform(job, {
        warn(text) {
          board.clear();
          io.err(`Warning: ${text}\n`);
        },
        progress(p, report) {
          if (p === undefined) return soFar.set(i, report());
          soFar.update(i, report);
          board.update(job.name, p);
          if (io.interrupted()) throw new Interrupted();
        },
      });
      outcomes.push(outcome);
      soFar.set(i, outcome.reports[0]);
      board.finish(job.name);
      if (outcome.cut) break;
    }
  } finally {
    board.end();
  }
  return outcomes;
}

/** The models with their states, as far as these are recorded; random walks have no end that a record could tell. */
function searchesOf({ cwd }: Io, jobs: readonly Job[], catalogue: Catalogue): Searches {
  const [first] = jobs;
  if (first === undefined) return new Map();
  const walking = first.task.mode === 'simulate';
  const selected = selectModels(catalogue, first.model, walking);
  return new Map(
    jobs.map(({ name, index }) => {
      const one = selected[index];
      return [name, one === undefined || walking ? undefined : recordedStates(cwd, pathsOf(catalogue, one, cwd).config)];
    }),
  );
}

async function atOnce(
  io: Io,
  jobs: readonly Job[],
  workers: number,
  soFar: SoFar,
  { catalogue }: Surroundings,
): Promise<readonly (Outcome | undefined)[]> {
  const board = new Board(io, searchesOf(io, jobs, catalogue));
  const warnings: string[][] = jobs.map(() => []);
  const nameOf = (job: number): string => jobs[job]?.name ?? '';
  let failed = jobs.length;
  try {
    return await performAtOnce(jobs, longestFirst(jobs, catalogue), workers, {
      warn: (job, text) => warnings[job]?.push(`Warning: ${text}\n`),
      started: (job) => board.start(nameOf(job)),
      progress(job, p, report) {
        board.update(nameOf(job), p);
        if (p === undefined) soFar.set(job, report);
        else soFar.update(job, () => report);
      },
      ended(job, outcome) {
        board.finish(nameOf(job));
        soFar.set(job, outcome?.reports[0]);
      },
      failed: (job) => {
        failed = job;
      },
      outOfMemory() {
        board.clear();
        io.err(MORE_MEMORY);
      },
      interrupted: () => io.interrupted(),
    });
  } finally {
    board.end();
    // In the order of the models, as if one had been read after the other.
    for (const text of warnings.slice(0, failed + 1).flat()) io.err(text);
  }
}

/** The jobs in the order in which they are best begun: what takes longest must not be what is left at the end. */
export function longestFirst(jobs: readonly Job[], catalogue: Catalogue): readonly number[] {
  const [first] = jobs;
  const order = jobs.map((_, i) => i);
  if (first === undefined || first.task.mode !== 'exhaustive') return order;
  const states = selectModels(catalogue, first.model, false).map((s) => expectedStates(catalogue, s));
  return order.sort((a, b) => (states[b] ?? 0) - (states[a] ?? 0));
}

/** Writes the traces of the divergences: the first one where it was asked for, the others in folders of their own. */
function withTraces(cwd: string, outcomes: readonly Outcome[], traceOut: string | undefined): readonly ModelReport[] {
  let named = traceOut;
  const all = outcomes.flatMap(({ reports, trace }) => reports.map((report) => ({ report, trace })));
  return all.map(({ report, trace }) => {
    const { divergence } = report;
    if (trace === undefined || divergence === undefined) return report;
    const file = named ?? join(mkdtempSync(join(tmpdir(), 'lockstep-')), `${report.name.replace(/[^\w.-]/g, '-')}.itf.json`);
    named = undefined;
    writeWhole(cwd, file, trace.text);
    const replay = shellLine([...trace.replay, file]);
    // Below the places in the sources, if there are any.
    const gap = divergence.specSource === null && divergence.codeSource === null ? '\n\n' : '\n';
    const details = `${report.details.trimEnd()}${gap}trace: ${file}\nreplay: ${replay}\n`;
    return { ...report, details, divergence: { ...divergence, trace: file, replay } };
  });
}
