/**
 * Shows progress on stderr. A terminal gets one line that is rewritten, and a log gets a new line
 * every few seconds.
 */

import type { Progress } from '../../checker/index.ts';
import type { LockstepProgress } from '../../runner/index.ts';
import { counted, duration, grouped, stopwatch, sumOf } from '../../support/index.ts';
import { shellLine } from '../../support/index-node.ts';
import { MANY_MODELS, type ModelReport } from '../../workflows/index.ts';
import { CLEAR, type Io } from '../shared/host.ts';
import { fits, fitted } from './layout.ts';

/** Seconds between two updates. */
const UPDATE_SECONDS = 0.25;
/**
 * Without a terminal, the delay before the first line and between later lines, in milliseconds.
 * Both are below 5 seconds.
 */
const FIRST_LINE_MS = 3000;
const NEXT_LINE_MS = 4500;

interface LiveLine {
  show(text: string): void;
  /** Erases the line, so that other text can follow. */
  clear(): void;
}

/** A line that changes only when `show` is called. */
export function liveLine(io: Io): LiveLine {
  let shown = false;
  let next = performance.now() + FIRST_LINE_MS;
  return {
    show(text) {
      if (io.live) {
        shown = true;
        io.err(`${CLEAR}${fitted(text, io.columns)}`);
      } else if (performance.now() >= next) {
        next = performance.now() + NEXT_LINE_MS;
        io.err(`... ${text}\n`);
      }
    },
    clear() {
      if (shown) io.err(CLEAR);
      shown = false;
    },
  };
}

export interface SteadyLine extends Pick<LiveLine, 'clear'> {
  /** Shows the text at once. */
  show(): void;
  /** Shows the text unless it was shown a moment ago. */
  update(): void;
  end(): void;
}

/** A line that a timer keeps up to date, even while the work reports nothing. */
export function steadyLine(io: Io, text: () => string): SteadyLine {
  const line = liveLine(io);
  let shown = Number.NEGATIVE_INFINITY;
  const show = (): void => {
    shown = performance.now();
    line.show(text());
  };
  const update = (): void => {
    if (performance.now() - shown >= UPDATE_SECONDS * 1000) show();
  };
  const timer = setInterval(update, UPDATE_SECONDS * 1000).unref();
  return {
    show,
    update,
    clear: line.clear,
    end() {
      clearInterval(timer);
      line.clear();
    },
  };
}

export type ProgressLine = Pick<LiveLine, 'clear'> & { update(p: Progress): void };

/** A line for the progress of a search. @param states the recorded number of states, if known */
export function progressLine(io: Io, enabled: boolean, states?: number): ProgressLine {
  let last: Progress | undefined;
  const line = liveLine(io);
  const left = timeLeft();
  return {
    update(p) {
      if (!enabled) return;
      const since = p.seconds - (last?.seconds ?? 0);
      if (since < UPDATE_SECONDS) return;
      const rate = (p.distinct - (last?.distinct ?? 0)) / since;
      last = p;
      line.show(
        [
          ...(states === undefined ? [] : left(p.distinct / states, p.seconds)),
          progressText(p, rate),
        ].join(' · '),
      );
    },
    clear: line.clear,
  };
}

export function progressText(p: Progress, rate: number): string {
  if (p.initialSoFar !== undefined)
    return `${counted(p.initialSoFar, 'initial state')} so far · ${duration(p.seconds)}`;
  return `${counted(p.distinct, 'distinct state')} · ${grouped(rate)}/s · ${grouped(p.queue)} waiting · depth ${p.depth} · ${duration(p.seconds)}`;
}

/** No estimate is given until this fraction of the work is done. */
const MIN_FRACTION = 0.02;

/**
 * Returns an estimate such as `about 3 min left`, or nothing if it is too early.
 * @param done the fraction of the work that is done
 */
export type TimeLeft = (done: number, seconds: number) => readonly string[];

/**
 * Estimates from the second half of the elapsed time, because loading and compiling slow down the
 * first half.
 */
export function timeLeft(): TimeLeft {
  const samples: { readonly done: number; readonly seconds: number }[] = [];
  return (done, seconds) => {
    samples.push({ done, seconds });
    while ((samples[1]?.seconds ?? Number.POSITIVE_INFINITY) <= seconds / 2) samples.shift();
    if (done < MIN_FRACTION || done >= 1 || seconds < 1) return [];
    const before = samples.find((sample) => sample.done < done && sample.seconds < seconds) ?? {
      done: 0,
      seconds: 0,
    };
    return [
      `about ${roughly(((1 - done) * (seconds - before.seconds)) / (done - before.done))} left`,
    ];
  };
}

function roughly(seconds: number): string {
  if (seconds <= 50) return `${Math.max(1, Math.ceil(seconds / 5)) * 5} s`;
  const minutes = Math.ceil(seconds / 60);
  return minutes < 100 ? `${minutes} min` : `${Math.ceil(minutes / 60)} h`;
}

/** The states per second, and the moment at which that was measured. */
interface Speed extends Pick<LockstepProgress, 'states' | 'seconds'> {
  readonly rate?: number;
}

/** Some searches count their states in batches, so a shorter period often has none. */
const SPEED_SECONDS = 1;

function speedAt(
  { states, seconds }: LockstepProgress,
  before: Speed = { states: 0, seconds: 0 },
): Speed {
  // A job may have several searches, and each counts from zero.
  if (states < before.states || seconds < before.seconds) return { states, seconds };
  const since = seconds - before.seconds;
  if (since < SPEED_SECONDS) return before;
  return { states, seconds, rate: (states - before.states) / since };
}

/** The recorded number of states of each model, by name. */
export type Searches = ReadonlyMap<string, number | undefined>;

/**
 * Shows the running searches. It also estimates the time left, if most models have a recorded size.
 */
export class Board {
  readonly line: SteadyLine;
  private readonly io: Io;
  private readonly searches: Searches;
  /** The latest progress of each search. */
  private readonly running: Map<
    string,
    (LockstepProgress & { readonly speed: Speed }) | undefined
  > = new Map();
  private readonly ended: Set<string> = new Set();
  private readonly seconds: () => number = stopwatch();
  private readonly left: TimeLeft = timeLeft();
  /** Once the line has been too long, it keeps its short form, so that it does not flicker. */
  private isShort = false;

  constructor(io: Io, searches: Searches) {
    this.io = io;
    this.searches = searches;
    this.line = steadyLine(io, () => this.text());
  }

  start(name: string): void {
    this.running.set(name, undefined);
    this.line.show();
  }

  update(name: string, progress: LockstepProgress | undefined): void {
    const before = this.running.get(name)?.speed;
    this.running.set(name, progress && { ...progress, speed: speedAt(progress, before) });
    this.line.update();
  }

  finish(name: string): void {
    this.running.delete(name);
    this.ended.add(name);
    this.line.show();
  }

  /**
   * For example, `1 of 3 models done · about 20 s left · paxos/default 12,345 states, 9,000/s ·
   * raft/default starts · 4.20 s`.
   */
  private text(): string {
    const { ended, searches, isShort, io } = this;
    const seconds = this.seconds();
    const parts = [...this.running].map(([name, progress]) => {
      if (progress === undefined) return `${name} starts`;
      if (progress.activity !== undefined)
        return isShort ? progress.activity : `${name} ${progress.activity}`;
      const { rate } = progress.speed;
      return `${name} ${counted(progress.states, 'state')}${rate === undefined || isShort ? '' : `, ${grouped(rate)}/s`}`;
    });
    const total = isShort ? `/${grouped(searches.size)}` : ` of ${counted(searches.size, 'model')}`;
    const text = [
      `${grouped(ended.size)}${total} done`,
      ...this.left(this.done(), seconds),
      ...parts,
      duration(seconds),
    ].join(' · ');
    if (isShort || !io.live || fits(text, io.columns)) return text;
    this.isShort = true;
    return this.text();
  }

  /**
   * The fraction of the states that is explored, or 0 unless most models have a record. Each other
   * model counts as one of average size.
   */
  private done(): number {
    const known = [...this.searches.values()].filter((states) => states !== undefined);
    if (known.length * 2 <= this.searches.size) return 0;

    const average = sumOf(known, (states) => states) / known.length;
    const seen = sumOf([...this.searches], ([name, states = average]) =>
      this.ended.has(name) ? states : Math.min(states, this.running.get(name)?.states ?? 0),
    );
    return seen / Math.max(average * this.searches.size, 1);
  }
}

/**
 * A steady line of several parts, followed by the time since the start. Empty parts are left out.
 * @param parts is given a function that estimates the time left from the fraction that is done
 */
export function statusLine(
  io: Io,
  parts: (left: (done: number) => readonly string[]) => readonly string[],
): SteadyLine {
  const seconds = stopwatch();
  const left = timeLeft();
  return steadyLine(io, () =>
    [...parts((done) => left(done, seconds())), duration(seconds())]
      .filter((part) => part !== '')
      .join(' · '),
  );
}

/** A line that counts the replayed traces. @param total the number of jobs */
export function replayLine(
  io: Io,
  total: number,
): SteadyLine & { add(reports: readonly ModelReport[]): void } {
  const sums = { done: 0, traces: 0, steps: 0, failed: 0 };
  const line = statusLine(io, (left) => [
    `${Math.floor(100 * (sums.done / total))} %`,
    ...left(sums.done / total),
    `${counted(sums.traces, 'trace')}, ${counted(sums.steps, 'step')}`,
    sums.failed === 0 ? '' : `${counted(sums.failed, 'trace')} failed`,
  ]);
  const add = (reports: readonly ModelReport[]): void => {
    const traces = reports.flatMap((report) => report.traces);
    sums.done += 1;
    sums.traces += traces.length;
    sums.steps += sumOf(traces, (trace) => trace.steps);
    sums.failed += traces.filter(({ verdict }) => verdict !== 'identical').length;
    line.show();
  };
  return { ...line, add };
}

/**
 * Says how many models a long run has, and how to run fewer.
 * @param verb such as `Checking`
 * @param smaller returns the arguments of shorter runs
 */
export function announceModels(
  io: Io,
  verb: string,
  count: number,
  smaller: () => readonly (readonly string[])[],
): void {
  if (count < MANY_MODELS) return;
  const commands = smaller().map((argv) => `  ${shellLine(argv)}\n`);
  io.err(`${verb} ${counted(count, 'model')}. To run fewer, for example:\n${commands.join('')}`);
}
