/** The clock of a stream: where its lines have their times, and what those times mean. */
import { unknownAt } from './entry.ts';
import type { LoggerLine } from './text/logger-lines.ts';
import { COUNTER, type Form, MILLISECOND, SECOND, type Time, timeOf } from './text/times.ts';
import type { Zone } from './text/zones.ts';

export interface Clock extends Omit<Time, 'nanoseconds'> {
  /** The path of a field, or `IN_PREFIX`. */
  readonly source: string;
  /** The zone that the user has given for times without one. */
  readonly zone: Zone | undefined;
}

/**
 * The time of a line in nanoseconds. Undefined if the line does not write it as the clock does.
 * @throws Unknown
 */
export function readClock(clock: Clock, file: string, line: LoggerLine): Time | undefined {
  const time = timeOf(line, clock.source);
  if (time?.form !== clock.form || time.hasZone !== clock.hasZone) return undefined;
  if (clock.zone === undefined) return time;
  const nanoseconds = clock.zone.toUtc(time);
  if (nanoseconds !== undefined) return { ...time, nanoseconds };
  throw unknownAt(
    { file, line: line.line },
    `has a time that ${clock.zone.name} skips or repeats when its clocks change; give --zone an offset`,
  );
}

/** Only clocks that count from the same start can be compared. */
export function startOf(form: Form): Form {
  return form.endsWith('since 1970') ? 'date' : form;
}

/** True if the times name moments, whatever host has written them. */
export function isAbsolute({ form, hasZone, zone }: Clock): boolean {
  return form !== COUNTER && (hasZone || zone !== undefined);
}

export function formText({ form, hasZone }: Pick<Time, 'form' | 'hasZone'>): string {
  if (hasZone) return form;
  return form === 'date without a year' ? `${form} or zone` : `${form} without a zone`;
}

/** The part of an ISO text that a form has. */
const SHOWN_FROM: Partial<Record<Form, number>> = {
  'date without a year': 'YYYY-'.length,
  'time of day': 'YYYY-MM-DDT'.length,
};

/** A time with as many digits as its clock has. It is in UTC if the zone is known. */
export function timeText(clock: Clock, nanoseconds: bigint): string {
  if (clock.form === COUNTER) return String(millisecondsOf(nanoseconds));
  const rest = ((nanoseconds % SECOND) + SECOND) % SECOND;
  const whole = new Date(Number((nanoseconds - rest) / MILLISECOND)).toISOString();
  const digits = String(SECOND).length - String(clock.precision).length;
  const fraction = digits === 0 ? '' : `.${String(rest).padStart(9, '0').slice(0, digits)}`;
  const text = whole.slice(SHOWN_FROM[clock.form], whole.indexOf('.')) + fraction;
  return isAbsolute(clock) ? `${text}Z` : text;
}

export function millisecondsOf(nanoseconds: bigint): number {
  return Number(nanoseconds) / Number(MILLISECOND);
}
