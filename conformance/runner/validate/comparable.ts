/** Decides whether the clocks of a run can order its lines, and describes them for the report. */
import { shellWords } from '../../support/index.ts';
import { formText, isAbsolute, millisecondsOf, startOf, timeText } from './clock.ts';
import type { StreamSummary } from './result.ts';
import { idleLogs, type Stream, type Streams, type TimeOptions, type Times } from './survey.ts';
import { COUNTER, SECOND } from './text/times.ts';

/** Two zones differ by at least this much. */
const LEAST_OFFSET = 15n * 60n * SECOND;

const HALF_A_DAY = 12n * 3600n * SECOND;

type Timed = Stream & { readonly times: Times };

export function skewOf({ skew = 0 }: TimeOptions): bigint {
  return BigInt(Math.round(skew * 1e6));
}

/** The reason why the times cannot order the lines, with its remedy. */
export function whyNotComparable({ streams }: Streams, options: TimeOptions): string | undefined {
  const timed = streams.filter((stream): stream is Timed => stream.times !== undefined);
  return setback(timed, options) ?? otherStart(timed) ?? unknownZone(timed);
}

function setback(streams: readonly Timed[], options: TimeOptions): string | undefined {
  const found = streams.find(
    ({ times }) => times.setback.by >= skewOf(options) + times.clock.precision,
  );
  if (found === undefined) return undefined;
  const { file, line, by } = found.times.setback;
  if (found.times.clock.form === 'time of day' && by > HALF_A_DAY)
    return `the time of day starts again at ${file}:${line}; log a full date`;
  const remedy =
    options.server === undefined
      ? "if several servers write to this file, name each line's server with --server, and otherwise raise --skew"
      : 'raise --skew';
  return `${file}:${line} is ${millisecondsOf(by)} ms older than an earlier line of ${found.name}, so the order of the lines is not known; ${remedy}`;
}

function otherStart([first, ...others]: readonly Timed[]): string | undefined {
  if (first === undefined) return undefined;
  const start = startOf(first.times.clock.form);
  const other = others.find(({ times }) => startOf(times.clock.form) !== start);
  if (other === undefined) return undefined;
  const [a, b] = [first, other].map(({ name, times }) => `${name} (${times.clock.form})`);
  return `the clocks of ${a} and ${b} cannot be compared; log a full date with a zone, or name its field with --time`;
}

/** Nothing in a time without a zone says which zone its host had. */
function unknownZone(streams: readonly Timed[]): string | undefined {
  const local = streams.find(
    ({ times: { clock } }) => !isAbsolute(clock) && clock.form !== COUNTER,
  );
  if (local === undefined || streams.length < 2) return undefined;
  return `the times of ${local.name} have no zone; if all hosts have the same one, add --zone UTC, and otherwise give each its own, as in ${shellWords(['--zone', `${local.name}=+02:00`])}`;
}

/** True if no other stream comes near, which a wrong zone or unit would explain. */
function isApart(own: Times, { streams }: Streams): boolean {
  const others = streams.flatMap(({ times }) =>
    times === undefined || times === own ? [] : times,
  );
  const isFar = ({ first, last }: Times): boolean =>
    first - own.last > LEAST_OFFSET / 2n || own.first - last > LEAST_OFFSET / 2n;
  return others.length > 0 && others.every(isFar);
}

/** The streams, and the files without events. */
export function summariesOf(run: Streams): readonly StreamSummary[] {
  return [
    ...run.streams.map(({ name, parts, times }) => ({
      name,
      files: parts.map(({ log }) => log.name),
      lines: parts.reduce((sum, { lines }) => sum + lines, 0),
      clock: times && {
        field: times.clock.source,
        form: formText(times.clock),
        zone: times.clock.zone?.name,
        precision: millisecondsOf(times.clock.precision),
        first: timeText(times.clock, times.first),
        last: timeText(times.clock, times.last),
        isApart: isApart(times, run),
      },
    })),
    ...idleLogs(run).map(({ name }) => ({ name, files: [name], lines: 0, clock: undefined })),
  ];
}
