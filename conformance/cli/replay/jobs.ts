/** Shares the files of a replay among threads, and puts the reports together in the order of the files. */

import type { Replaying } from '../conform/catalogue.ts';
import { type Job, type Outcome, perform } from '../conform/job.ts';
import { SPEAK_EVERY } from '../conform/jobs.ts';
import { emptyReport, INTERRUPTED } from '../conform/run.ts';
import { performAtOnce } from '../conform/threads.ts';
import { Interrupted, type Io, MORE_MEMORY } from '../host.ts';
import type { ModelReport } from '../print/conform.ts';
import { counted, duration } from '../print/numbers.ts';
import { type SteadyLine, steadyLine, type TimeLeft, timeLeft } from '../print/progress.ts';
import { byModel } from './merge.ts';

/** Files of one job. It must not depend on how many threads there are, or the report would. */
const CHUNK = 50;

let runs = 0;

/**
 * Replays all files of a job, in at most `workers` threads.
 * @param speak hears, now and then, the reports if the run ended there @returns a report for each model that a trace fits @throws TlaError
 */
export async function replayAll(
  io: Io,
  asked: Omit<Job, 'index' | 'name'> & { readonly task: Replaying },
  workers: number,
  speak: (soFar: readonly ModelReport[]) => void,
): Promise<readonly ModelReport[]> {
  runs += 1;
  const job = { ...asked, index: runs, name: asked.argument };
  const { task } = job;
  const parts = Array.from({ length: Math.ceil(task.files.length / CHUNK) }, (_, i) => ({
    ...job,
    task: { ...task, files: task.files.slice(i * CHUNK, (i + 1) * CHUNK), leftOut: [] },
  }));
  const found: (Outcome | undefined)[] = parts.map(() => undefined);
  const board = new ReplayBoard(io, parts.length);
  let spoken = Number.NEGATIVE_INFINITY;
  const ended = (i: number, outcome: Outcome | undefined): void => {
    found[i] = outcome;
    board.add(outcome);
    if (performance.now() / 1000 - spoken < SPEAK_EVERY) return;
    spoken = performance.now() / 1000;
    speak(merged(job, found));
  };
  try {
    if (Math.min(workers, parts.length) > 1) await inThreads(io, parts, workers, board, ended);
    else await inTurn(io, parts, board, ended);
  } finally {
    board.end();
  }
  return merged(job, found);
}

/** If a part has not ended, any model might have had more traces, so none of them passes. */
function merged({ name }: Job, parts: readonly (Outcome | undefined)[]): readonly ModelReport[] {
  const reports = byModel(parts.flatMap((part) => part?.reports ?? []));
  if (parts.every((part) => part?.cut === false)) return reports;
  if (reports.length === 0) return [emptyReport(name, INTERRUPTED)];
  return reports.map((report) =>
    report.result.verdict === 'divergent'
      ? report
      : { ...report, result: { ...report.result, verdict: 'incomplete', message: INTERRUPTED } },
  );
}

type Ended = (i: number, outcome: Outcome | undefined) => void;

async function inTurn(io: Io, parts: readonly Job[], board: ReplayBoard, ended: Ended): Promise<void> {
  for (const [i, part] of parts.entries()) {
    const outcome = await perform(part, {
      warn: (text) => board.warn(text),
      progress() {
        if (io.interrupted()) throw new Interrupted();
      },
    });
    ended(i, outcome);
    if (outcome.cut) return;
  }
}

async function inThreads(io: Io, parts: readonly Job[], workers: number, board: ReplayBoard, ended: Ended): Promise<void> {
  await performAtOnce(parts, [...parts.keys()], workers, {
    warn: (_, text) => board.warn(text),
    started() {},
    progress() {},
    ended,
    failed() {},
    outOfMemory() {
      board.clear();
      io.err(MORE_MEMORY);
    },
    interrupted: () => io.interrupted(),
  });
}

/** The line on the terminal that says how many traces were replayed. */
class ReplayBoard {
  private readonly io: Io;
  private readonly total: number;
  private readonly line: SteadyLine;
  private readonly started: number = performance.now();
  private readonly left: TimeLeft = timeLeft();
  private readonly warned: Set<string> = new Set();
  private readonly sums = { done: 0, traces: 0, steps: 0, failed: 0 };

  constructor(io: Io, total: number) {
    this.io = io;
    this.total = total;
    this.line = steadyLine(io, () => this.text());
  }

  /** Every thread reads the model, and warns of it. */
  warn(text: string): void {
    if (this.warned.has(text)) return;
    this.warned.add(text);
    this.clear();
    this.io.err(`Warning: ${text}\n`);
  }

  add(outcome: Outcome | undefined): void {
    const { sums } = this;
    sums.done += 1;
    for (const t of outcome?.reports.flatMap((report) => report.traces) ?? []) {
      sums.traces += 1;
      sums.steps += t.steps;
      if (t.verdict !== 'identical') sums.failed += 1;
    }
    this.line.show();
  }

  clear(): void {
    this.line.clear();
  }

  end(): void {
    this.line.end();
  }

  private text(): string {
    const { sums, total } = this;
    const done = sums.done / total;
    const failed = sums.failed === 0 ? [] : [`${counted(sums.failed, 'trace')} failed`];
    const seconds = (performance.now() - this.started) / 1000;
    const counts = `${counted(sums.traces, 'trace')}, ${counted(sums.steps, 'step')}`;
    return [`${Math.floor(100 * done)} %`, ...this.left(done, seconds), counts, ...failed, duration(seconds)].join(' · ');
  }
}
