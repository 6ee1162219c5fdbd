/**
 * Reads the files of a merged run once, to find its streams and their clocks. A stream is what one
 * server has logged, in order. It is a file, or with `--server` the lines that name one server.
 *
 * Only times order the lines of different streams. A time that is misread moves a whole stream, and
 * then a broken lock looks like two workers that have taken turns. So each stream has one clock,
 * which all of its lines must fit, and the run has no verdict unless its clocks can be compared.
 */
import { usageError } from '../../checker/index.ts';
import { getOrCompute, groupBy } from '../../support/index.ts';
import { type Clock, formText, readClock } from './clock.ts';
import type { EventReader } from './events.ts';
import type { LogSource } from './text/lines.ts';
import type { LoggerLine } from './text/logger-lines.ts';
import { COUNTER, timeOf, USUAL_SOURCES } from './text/times.ts';
import { type Zone, zoneNamed } from './text/zones.ts';

export interface TimeOptions {
  /** True if the files are one run, whose lines are ordered by time. */
  readonly merge?: boolean | undefined;
  /** The most milliseconds by which the clocks of two servers differ. */
  readonly skew?: number | undefined;
  /** The path of the field with a line's time, or several paths with `|` between them. */
  readonly time?: string | undefined;
  /** The path of the field with a line's server. */
  readonly server?: string | undefined;
  /** The zone of times without one, by file or server. The key '' stands for all others. */
  readonly zone?: ReadonlyMap<string, string> | undefined;
}

/** The lines of one server in one file. */
export interface Part {
  readonly log: LogSource;
  readonly server: string;
  /** The number of its events. */
  readonly lines: number;
}

/** What the lines of a stream or a part have shown of one clock. */
export interface Times {
  readonly clock: Clock;
  readonly first: bigint;
  readonly last: bigint;
  /** The line whose time is furthest behind that of an earlier line. */
  readonly setback: { readonly file: string; readonly line: number; readonly by: bigint };
}

export interface Stream {
  readonly name: string;
  readonly parts: readonly Part[];
  /** Undefined for a single stream that needs no order by time. */
  readonly times: Times | undefined;
}

export interface Streams {
  readonly logs: readonly LogSource[];
  readonly streams: readonly Stream[];
  /** In a file that is not merged, the first line that is older than an earlier one. */
  readonly timeGoesBackAt?: number | undefined;
}

/**
 * Reads a run that is one file in the order of its steps.
 * @throws Unknown, TlaError `usage`
 */
export function inFileOrder(log: LogSource, reader: EventReader, onLine: () => void): Streams {
  const latest = new Map<string, bigint>();
  let lines = 0;
  let timeGoesBackAt: number | undefined;
  for (const { line } of reader.eventsOf(log)) {
    for (const source of USUAL_SOURCES) {
      const time = timeOf(line, source);
      if (time === undefined) continue;
      const before = latest.get(source) ?? time.nanoseconds;
      if (time.nanoseconds + time.precision <= before) timeGoesBackAt ??= line.line;
      if (time.nanoseconds >= before) latest.set(source, time.nanoseconds);
    }
    lines += 1;
    onLine();
  }
  const parts = [{ log, server: '', lines }];
  return { logs: [log], streams: [{ name: log.name, parts, times: undefined }], timeGoesBackAt };
}

/** Each line is compared with the next line of every stream. */
const MAX_STREAMS = 1000;

const TIME_FORMS = 'A time is a text such as 2026-05-01T09:00:01.250Z, or a single number';

class PartSurvey implements Part {
  readonly log: LogSource;
  readonly server: string;
  lines = 0;
  /** The clocks that all lines so far fit, with the preferred one first. */
  clocks: readonly Times[] = [];
  /** True if any line has a time. */
  hasTime = false;
  /** Says which line has ruled out the last clock. */
  problem: string | undefined;
  private readonly options: TimeOptions;
  private readonly zone: Zone | undefined;

  constructor(log: LogSource, server: string, options: TimeOptions, zone: Zone | undefined) {
    this.log = log;
    this.server = server;
    this.options = options;
    this.zone = zone;
  }

  add(line: LoggerLine): void {
    const file = this.log.name;
    const clocks = this.lines === 0 ? this.clocksOf(line) : this.clocks.map(({ clock }) => clock);
    const before = this.clocks;
    this.lines += 1;
    this.clocks = clocks.flatMap((clock, n) => {
      const time = readClock(clock, file, line);
      if (time === undefined) return [];
      const { nanoseconds: now, precision } = time;
      const { first = now, last = now, setback } = before[n] ?? {};
      const by = last - now;
      return {
        // Some loggers drop the zeros at the end of a fraction, so the longest one counts.
        clock: precision < clock.precision ? { ...clock, precision } : clock,
        first,
        last: by > 0n ? last : now,
        setback:
          setback !== undefined && setback.by >= by ? setback : { file, line: line.line, by },
      };
    });
    this.hasTime ||= this.clocksOf(line).length > 0;
    if (this.clocks.length === 0) this.problem ??= this.problemAt(line, clocks[0]);
  }

  private clocksOf(line: LoggerLine): readonly Clock[] {
    const clocks = (this.options.time?.split('|') ?? USUAL_SOURCES).flatMap((source) => {
      const time = timeOf(line, source);
      if (time === undefined) return [];
      const { form, hasZone, precision } = time;
      return { source, form, hasZone, precision, zone: hasZone ? undefined : this.zone };
    });
    if (this.options.time !== undefined) return clocks;
    // A small number may be a duration, so any date comes first.
    return clocks.toSorted((a, b) => Number(a.form === COUNTER) - Number(b.form === COUNTER));
  }

  private problemAt(line: LoggerLine, clock: Clock | undefined): string {
    const start = `${this.log.name}:${line.line}: the files cannot be merged, because`;
    if (clock === undefined)
      return this.options.time === undefined
        ? `${start} no time was found in this line; name its field with --time. ${TIME_FORMS}`
        : `${start} ${this.options.time} is not a time in this line. ${TIME_FORMS}`;
    const time = timeOf(line, clock.source);
    const here = time === undefined ? 'no time' : formText(time);
    return `${start} ${clock.source} changes its form here, from "${formText(clock)}" to "${here}"; name another field with --time, or each line's server with --server`;
  }
}

/**
 * @param onLine is called for each event, and may throw to stop the survey
 * @throws Unknown, TlaError `usage`
 */
export function surveyOf(
  logs: readonly LogSource[],
  reader: EventReader,
  options: TimeOptions,
  onLine: () => void,
): Streams {
  const zones = new Map([...(options.zone ?? [])].map(([of, name]) => [of, zoneNamed(name)]));
  const servers = new Set<string>();
  const parts = logs.flatMap((log) => {
    const own = new Map<string, PartSurvey>();
    for (const { line, server } of reader.eventsOf(log)) {
      const part = getOrCompute(own, server, () => {
        if (servers.add(server).size > MAX_STREAMS)
          throw usageError(`--server ${options.server} names more than ${MAX_STREAMS} servers`);
        const zone = [server || log.name, ...namesOf(log), '']
          .map((of) => zones.get(of))
          .find(Boolean);
        return new PartSurvey(log, server, options, zone);
      });
      part.add(line);
      onLine();
    }
    return [...own.values()];
  });

  const isTimeAskedFor = options.time !== undefined || zones.size > 0;
  const [only] = parts;
  if (only?.hasTime === false && parts.length === 1 && !isTimeAskedFor)
    return { logs, streams: [{ name: nameOf(only), parts, times: undefined }] };
  const problem = parts.find((part) => part.problem !== undefined)?.problem;
  if (problem !== undefined) throw usageError(problem);

  const streams = [...groupBy(parts, nameOf).values()].flatMap(streamOf);
  requireUsed(zones, { logs, streams });
  return { logs, streams };
}

export function idleLogs({ logs, streams }: Streams): readonly LogSource[] {
  const used = new Set(streams.flatMap(({ parts }) => parts.map(({ log }) => log)));
  return logs.filter((log) => !used.has(log));
}

function nameOf({ server, log }: Part): string {
  return server || log.name;
}

/** Joins the files of one server, such as rotated ones. @throws TlaError `usage` */
function streamOf(parts: readonly PartSurvey[]): Stream | [] {
  const timed = parts
    .flatMap((part) => (part.clocks[0] === undefined ? [] : { part, times: part.clocks[0] }))
    .sort((a, b) => Number(a.times.first - b.times.first || a.times.last - b.times.last));
  const [oldest, ...rest] = timed;
  if (oldest === undefined) return [];

  const name = nameOf(oldest.part);
  const times = rest.reduce((before, { part, times }) => {
    const joined = followedBy(before, times);
    if (joined !== undefined) return joined;
    throw usageError(
      `The times do not say where ${part.log.name} belongs among the files of the server ${name}, because they overlap or have different clocks; join these files in their order`,
    );
  }, oldest.times);
  return { name, parts: timed.map(({ part }) => part), times };
}

function followedBy(a: Times, b: Times): Times | undefined {
  const isSameClock = (['source', 'form', 'hasZone', 'zone'] as const).every(
    (key) => a.clock[key] === b.clock[key],
  );
  if (!isSameClock || b.first < a.last || b.last === a.first) return undefined;
  return {
    clock: b.clock.precision < a.clock.precision ? b.clock : a.clock,
    first: a.first,
    last: b.last,
    setback: b.setback.by > a.setback.by ? b.setback : a.setback,
  };
}

/** The names by which `--zone` may mean a file. */
function namesOf({ name }: LogSource): readonly string[] {
  return [name, name.replace(/.*[\\/]/, '')];
}

/** A zone may be meant for a server that has logged nothing this time. */
function requireUsed(zones: ReadonlyMap<string, Zone>, run: Streams): void {
  const { streams } = run;
  const idle = idleLogs(run).flatMap((log) => ['', ...namesOf(log)]);
  for (const [of, zone] of zones) {
    if (idle.includes(of) || streams.some(({ times }) => times?.clock.zone === zone)) continue;
    const local = streams.flatMap(({ name, times }) => (times?.clock.hasZone ? [] : name));
    const why =
      local.length === 0
        ? 'all times already have a zone'
        : `the times without a zone are those of ${local.join(', ')}`;
    throw usageError(
      `--zone ${of === '' ? '' : `${of}=`}${zone.name} has no effect, because ${why}`,
    );
  }
}
