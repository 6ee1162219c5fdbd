/**
 * Reads the files of one run, and says which lines may come next. Each file keeps its order. A line
 * of another file must come first if it is older by more than the skew.
 */
import { usageError } from '../../checker/index.ts';
import { suggestion } from '../compare/misfit.ts';
import { byTime, type Entry, unknownAt } from './entry.ts';
import type { Evaluator } from './evaluator.ts';
import type { LogSource } from './lines.ts';
import { type LoggerLine, loggerLines } from './logger-lines.ts';
import { timeOf } from './times.ts';

export interface TimeOptions {
  /** The most milliseconds by which the clocks of two files differ. */
  readonly skew?: number | undefined;
  /** The path of the field with a line's time. */
  readonly time?: string | undefined;
}

/**
 * A position in a file. Lines are read on demand, and freed once no search holds an earlier
 * position.
 */
export class Cursor {
  readonly index: number;
  private readonly entries: Iterator<Entry, void, void>;
  private read: { readonly entry: Entry | undefined; readonly next: Cursor } | undefined;

  constructor(entries: Iterator<Entry, void, void>, index: number) {
    this.entries = entries;
    this.index = index;
  }

  /** The line at this position, which is undefined at the end, and the position after it. */
  get here(): NonNullable<Cursor['read']> {
    this.read ??= {
      entry: this.entries.next().value ?? undefined,
      next: new Cursor(this.entries, this.index + 1),
    };
    return this.read;
  }
}

/** A position in each file. */
export type Cut = readonly Cursor[];

/** A line that may come next, and the cut after it. */
export interface Advance {
  readonly entry: Entry;
  readonly cut: Cut;
}

export class Timeline {
  readonly skew: bigint;
  readonly logs: readonly LogSource[];
  skippedLines = 0;
  private readonly evaluator: Evaluator;
  private readonly options: TimeOptions;
  private readonly readers: Generator<Entry, void, void>[] = [];
  /** The files that have ended without anything to compare. */
  readonly idle: string[] = [];

  constructor(logs: readonly LogSource[], evaluator: Evaluator, options: TimeOptions) {
    this.logs = logs;
    this.evaluator = evaluator;
    this.options = options;
    this.skew = BigInt(Math.round((options.skew ?? 0) * 1e6));
  }

  start(): Cut {
    this.readers.push(...this.logs.map((log) => this.entriesOf(log)));
    return this.readers.map((entries) => new Cursor(entries, 0));
  }

  close(): void {
    for (const reader of this.readers) reader.return();
  }

  /** The lines that may come next, oldest first. */
  advances(cut: Cut): readonly Advance[] {
    const heads = cut.flatMap(({ here: { entry, next } }, i) =>
      entry === undefined ? [] : [{ entry, cut: cut.with(i, next) }],
    );
    // A server may start late, but its first line is still about the initial state.
    const start = heads.find(({ entry }) => entry.isStart);
    if (start !== undefined) return [start];
    const limit = (heads.sort(byTime)[0]?.entry.time ?? 0n) + this.skew;
    return heads.filter(({ entry }) => entry.time <= limit);
  }

  /** @throws Unknown, TlaError `usage` */
  private *entriesOf(log: LogSource): Generator<Entry, void, void> {
    const { mapping, signatures, initName } = this.evaluator;
    let latest: bigint | undefined;
    let hasGoneBack = false;
    for (const read of loggerLines(log, mapping.mayBeEvent)) {
      const place = { file: log.name, line: read.line };
      const observed = mapping.read(read);
      const { action, seen, problem } = observed;
      if (problem !== undefined) throw unknownAt(place, problem);
      const isStart = latest === undefined && action === initName && !signatures.has(action);
      if ((action === undefined || isStart) && seen.length === 0) {
        this.skippedLines += 1;
        continue;
      }
      if (action !== undefined && !isStart && !signatures.has(action))
        throw unknownAt(place, this.unknownAction(action), action);
      const time = this.timeAt(log, read);
      if (latest === undefined || time > latest) latest = time;
      if (time + this.skew < latest && !hasGoneBack) {
        log.onNote?.(
          `${log.name}:${read.line}: the time goes back by more than --skew. The lines of this file keep their order`,
        );
        hasGoneBack = true;
      }
      // Spreading `observed` would take a large part of a line's time.
      const { parameters, chosen, owners, doubtful } = observed;
      yield {
        action,
        parameters,
        chosen,
        seen,
        owners,
        doubtful,
        file: log.name,
        line: read.line,
        time,
        isStart,
      };
    }
    if (latest === undefined) this.idle.push(log.name);
  }

  private unknownAction(action: string): string {
    const { signatures, files, mapping } = this.evaluator;
    if (mapping.isHidden(action))
      return `has the action ${JSON.stringify(action)}, which a line cannot name, because Next also uses it below \\A or =>, in a recursive operator, or as an argument`;
    const meant = suggestion(action, [...signatures.keys()].slice(1));
    const advice = '--action maps other names, and --skip-other-messages skips such lines';
    return `has the action ${JSON.stringify(action)}, which ${files.spec.path} does not know${meant} (${advice})`;
  }

  private timeAt({ name }: LogSource, line: LoggerLine): bigint {
    const path = this.options.time;
    const time = this.logs.length === 1 ? 0n : timeOf(line, path);
    if (time !== undefined) return time;
    const why =
      path === undefined
        ? 'no time was found in this line; name its field with --time'
        : `${path} is not a time in this line`;
    throw usageError(`${name}:${line.line}: the files cannot be merged, because ${why}`);
  }
}
