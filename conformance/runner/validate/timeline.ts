/**
 * Reads the streams of one run, and says which lines may come next. Each stream keeps its order. A
 * line of another stream must come first if it is certainly older. A time stands for every moment
 * up to its clock's next digit, and two clocks may differ by the skew.
 */
import { getOrCompute } from '../../support/index.ts';
import { readClock, timeText } from './clock.ts';
import { skewOf } from './comparable.ts';
import { byTime, type Entry, unknownAt } from './entry.ts';
import type { Evaluator } from './evaluator.ts';
import { EventReader, type LogEvent } from './events.ts';
import type { Part, Stream, Streams, TimeOptions } from './survey.ts';
import type { LogSource } from './text/lines.ts';

/**
 * A position in a stream. Lines are read on demand, and freed once no search holds an earlier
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

/** A position in each stream. */
export type Cut = readonly Cursor[];

/** A line that may come next, and the cut after it. */
export interface Advance {
  readonly entry: Entry;
  readonly cut: Cut;
}

/** `shift` takes linear time in a long array. */
class Queue {
  private added: LogEvent[] = [];
  private reversed: LogEvent[] = [];

  add(event: LogEvent): void {
    this.added.push(event);
  }

  take(): LogEvent | undefined {
    if (this.reversed.length === 0) [this.reversed, this.added] = [this.added.reverse(), []];
    return this.reversed.pop();
  }
}

/** A file that is read once for all of its servers. */
class SharedFile {
  private readonly events: Generator<LogEvent, void, void>;
  /** For each server, the events that were read on behalf of another one, oldest first. */
  private readonly waiting: Map<string, Queue> = new Map();

  constructor(events: Generator<LogEvent, void, void>) {
    this.events = events;
  }

  next(server: string): LogEvent | undefined {
    const early = this.waiting.get(server)?.take();
    if (early !== undefined) return early;
    for (;;) {
      const event = this.events.next().value;
      if (event === undefined || event.server === server) return event ?? undefined;
      getOrCompute(this.waiting, event.server, () => new Queue()).add(event);
    }
  }

  /** An event that no stream has taken. */
  unread(): LogEvent | undefined {
    const [early] = [...this.waiting.values()].flatMap((queue) => queue.take() ?? []);
    return early ?? this.events.next().value ?? undefined;
  }

  close(): void {
    this.events.return();
  }
}

export class Timeline {
  readonly logs: readonly LogSource[];
  readonly streams: readonly Stream[];
  /** No line may overtake one that is older by more than this. */
  readonly window: bigint;
  /** For each stream, how much younger a line may be that overtakes one of it. */
  private readonly slack: readonly bigint[];
  private readonly files: ReadonlyMap<LogSource, SharedFile>;

  constructor({ logs, streams }: Streams, evaluator: Evaluator, options: TimeOptions) {
    this.logs = logs;
    this.streams = streams;
    this.slack = streams.map(({ times }) => skewOf(options) + (times?.clock.precision ?? 1n) - 1n);
    this.window = this.slack.toSorted((a, b) => Number(b - a))[0] ?? 0n;
    const reader = new EventReader(evaluator, options.server);
    this.files = new Map(logs.map((log) => [log, new SharedFile(reader.eventsOf(log))]));
  }

  start(): Cut {
    return this.streams.map((stream, n) => new Cursor(this.entriesOf(stream, n), 0));
  }

  /** @throws Unknown if a file has gained events since the survey */
  finish(): void {
    for (const [{ name }, file] of this.files) {
      const event = file.unread();
      if (event !== undefined) throw changed(name, event.line.line);
    }
  }

  close(): void {
    for (const file of this.files.values()) file.close();
  }

  /** The lines that may come next, oldest first. */
  advances(cut: Cut): readonly Advance[] {
    const heads = cut.flatMap(({ here: { entry } }) => (entry === undefined ? [] : { entry }));
    const advance = ({ entry }: { entry: Entry }): Advance[] => {
      const next = cut[entry.stream]?.here.next;
      return next === undefined ? [] : [{ entry, cut: cut.with(entry.stream, next) }];
    };
    // A server may start late, but its first line is still about the initial state.
    const start = heads.find(({ entry }) => entry.isStart);
    if (start !== undefined) return advance(start);

    let limit: bigint | undefined;
    for (const { entry } of heads) {
      const latest = entry.time + (this.slack[entry.stream] ?? 0n);
      if (limit === undefined || latest < limit) limit = latest;
    }
    const due = limit ?? 0n;
    return heads
      .filter(({ entry }) => entry.time <= due)
      .sort(byTime)
      .flatMap(advance);
  }

  /** The time of a line as text, if times order the run. */
  timeTextOf({ stream, time }: Entry): string | undefined {
    const clock = this.streams[stream]?.times?.clock;
    return clock && timeText(clock, time);
  }

  /** @throws Unknown, TlaError `usage` */
  private *entriesOf({ parts, times }: Stream, stream: number): Generator<Entry, void, void> {
    let index = 0;
    for (const part of parts) {
      const file = part.log.name;
      for (const { line, observed, isStart } of this.eventsOf(part)) {
        const time = times && readClock(times.clock, file, line);
        if (times !== undefined && time === undefined) throw changed(file, line.line);
        if (isStart && index > 0)
          throw unknownAt({ file, line: line.line }, 'shows the initial state after other steps');

        // Spreading `observed` would take a large part of a line's time.
        const { action, parameters, chosen, seen, owners } = observed;
        yield {
          action,
          parameters,
          chosen,
          seen,
          owners,
          file,
          line: line.line,
          stream,
          index: index++,
          time: time?.nanoseconds ?? 0n,
          isStart,
        };
      }
    }
  }

  private *eventsOf({ log, server, lines }: Part): Generator<LogEvent, void, void> {
    for (let n = 0; n < lines; n++) {
      const event = this.files.get(log)?.next(server);
      if (event === undefined) throw changed(log.name, 1);
      yield event;
    }
  }
}

function changed(file: string, line: number): Error {
  return unknownAt({ file, line }, 'has changed while it was checked; check a copy of the log');
}
