/**
 * Finds the time of a log's line. A time without a zone is read as UTC, so that the result does not
 * depend on the host.
 */
import { isFields, isList, type Json } from '../adapters/contract.ts';
import type { LoggerLine } from './logger-lines.ts';

const USUAL_FIELDS = [
  'time',
  'ts',
  'timestamp',
  '@timestamp',
  'asctime',
  '@t',
  'Time',
  'Timestamp',
  'datetime',
  'timeMillis',
];

const MILLISECOND = 1_000_000n;
const SECOND = 1_000_000_000n;
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

const DATE = String.raw`(?<year>\d{4})[-/](?<month>\d\d)[-/](?<day>\d\d)[Tt ]`;
const SYSLOG_DATE = String.raw`(?<monthName>${MONTHS.join('|')}) {1,2}(?<syslogDay>\d\d?) `;
const CLOCK = String.raw`(?<hour>[01]?\d|2[0-3]):(?<minute>[0-5]\d):(?<second>[0-5]\d|60)(?:[.,](?<fraction>\d+))?`;
const ZONE = String.raw`[Zz]| ?(?<sign>[+-])(?<zoneHour>[01]\d|2[0-3])(?::?(?<zoneMinute>[0-5]\d))?`;
const TIME = String.raw`(?:${DATE}|${SYSLOG_DATE})?${CLOCK}(?:${ZONE})?`;
/** Go's `Time.String` adds the zone's name and the monotonic clock after the offset. */
const GO_SUFFIX = String.raw`(?<=[+-]\d{4}) [\w+-]+(?: m=[+-][\d.]+)?`;
const WHOLE_TIME = new RegExp(`^${TIME}(?: UTC| GMT|${GO_SUFFIX})?$`);
const TIME_IN_TEXT = new RegExp(String.raw`(?<!\d)${TIME}(?!\d)`, 'g');
/**
 * A prefix counts as a number only if it starts with as many digits as an epoch time has, because
 * it may also hold a process id.
 */
const EPOCH_PREFIX = /^\[?(\d{10}(?:\d{3}){0,3}(?:\.\d+)?)[\s\]]/;

/**
 * Returns nanoseconds since the epoch.
 * @param path the dotted path of the time's field. If it is given, nothing else is tried, because
 *   that could mix two clocks.
 */
export function timeOf({ data, prefix }: LoggerLine, path: string | undefined): bigint | undefined {
  if (path !== undefined) return timeOfValue(valueAt(data, path));
  for (const name of USUAL_FIELDS) {
    const time = timeOfValue(data?.[name]);
    if (time !== undefined) return time;
  }
  return timeOfPrefix(prefix);
}

/** A key may itself contain dots. */
function valueAt(x: Json | undefined, path: string): Json | undefined {
  if (!isFields(x) && !isList(x)) return undefined;
  for (const [key, value] of Object.entries(x)) {
    if (key === path) return value;
    const found = path.startsWith(`${key}.`)
      ? valueAt(value, path.slice(key.length + 1))
      : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

function timeOfValue(x: Json | undefined): bigint | undefined {
  // `String` writes tiny numbers with an exponent.
  if (typeof x === 'number') return timeOfNumber(x < 1 ? x.toFixed(9) : String(x));
  return typeof x === 'string'
    ? (timeOfNumber(x) ?? timeOfParts(WHOLE_TIME.exec(x)?.groups))
    : undefined;
}

/**
 * Takes the first time with a year or a fraction, because journald puts whole seconds before the
 * program's own time.
 */
function timeOfPrefix(prefix: string): bigint | undefined {
  const times = Array.from(prefix.matchAll(TIME_IN_TEXT), ({ groups = {} }) => groups);
  const best =
    times.find(({ fraction, year }) => fraction !== undefined || year !== undefined) ?? times[0];
  return timeOfParts(best) ?? timeOfValue(EPOCH_PREFIX.exec(prefix)?.[1]);
}

function timeOfNumber(text: string): bigint | undefined {
  const [, whole, fraction = ''] = /^(\d{1,20})(?:\.(\d+))?$/.exec(text) ?? [];
  if (whole === undefined) return undefined;
  return ((BigInt(whole) * SECOND + billionths(fraction)) * unitOf(Number(whole))) / SECOND;
}

/**
 * The nanoseconds in one unit of an epoch time since 2001. A smaller number counts milliseconds
 * from some start.
 */
function unitOf(n: number): bigint {
  if (n >= 1e17) return 1n;
  if (n >= 1e14) return 1000n;
  return n >= 1e9 && n < 1e11 ? SECOND : MILLISECOND;
}

function billionths(fraction: string): bigint {
  return BigInt(fraction.slice(0, 9).padEnd(9, '0'));
}

function timeOfParts(
  parts: Readonly<Record<string, string | undefined>> | undefined,
): bigint | undefined {
  if (parts === undefined) return undefined;
  const { year, month = 1, monthName, syslogDay = 1, day = syslogDay } = parts;
  const monthIndex = monthName === undefined ? Number(month) - 1 : MONTHS.indexOf(monthName);
  // Syslog omits the year, and 1972 is the first year with a 29 February.
  const date = new Date(
    Date.UTC(Number(year ?? (monthName === undefined ? 1970 : 1972)), monthIndex, Number(day)),
  );
  if (date.getUTCMonth() !== monthIndex) return undefined;
  const { hour, minute, second, fraction = '', sign, zoneHour = 0, zoneMinute = 0 } = parts;
  const offset = (sign === '-' ? -1 : 1) * (Number(zoneHour) * 60 + Number(zoneMinute));
  return (
    BigInt(date.setUTCHours(Number(hour), Number(minute) - offset, Number(second))) * MILLISECOND +
    billionths(fraction)
  );
}
