/** Reads the times in a line of a log, and says how each is written. */
import { isFields, isList, type Json } from '../../stateful/contract/contract.ts';
import type { LoggerLine } from './logger-lines.ts';

/** How a time is written. Reports print these words. */
export type Form =
  | 'date'
  | 'date without a year'
  | 'time of day'
  | `${'seconds' | 'milliseconds' | 'microseconds' | 'nanoseconds'} since 1970`
  | typeof COUNTER;

export const COUNTER = 'milliseconds since some start';

export interface Time {
  /** Since 1970. A time without a zone is read as UTC here, so that the host does not matter. */
  readonly nanoseconds: bigint;
  /** The nanoseconds that the last digit stands for. */
  readonly precision: bigint;
  readonly form: Form;
  /** True for every number. */
  readonly hasZone: boolean;
}

/** The source of a time that is in the text before the JSON. */
export const IN_PREFIX = '@prefix';

/** The places where a time is looked for, in the order of preference. */
export const USUAL_SOURCES: readonly string[] = [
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
  IN_PREFIX,
];

const MICROSECOND = 1000n;
export const MILLISECOND: bigint = 1000n * MICROSECOND;
export const SECOND: bigint = 1000n * MILLISECOND;
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

const DATE = String.raw`(?<year>\d{4})[-/](?<month>\d\d)[-/](?<day>\d\d)[Tt ]`;
const SYSLOG_DATE = String.raw`(?<monthName>${MONTHS.join('|')}) {1,2}(?<syslogDay>\d\d?) `;
const CLOCK = String.raw`(?<hour>[01]?\d|2[0-3]):(?<minute>[0-5]\d):(?<second>[0-5]\d|60)(?:[.,](?<fraction>\d+))?(?:\s?(?<half>[AP]M|[ap]m)\b)?`;
const OFFSET = String.raw` ?(?<sign>[+-])(?<zoneHour>[01]\d|2[0-3]|(?<=(?:UTC|GMT).)\d)(?::?(?<zoneMinute>[0-5]\d))?`;
const TIME = String.raw`(?:${DATE}|${SYSLOG_DATE})?${CLOCK}(?<zone>[Zz]|(?: ?(?:UTC|GMT))?${OFFSET}| (?:UTC|GMT)(?![+-]))?`;
/** Go's `Time.String` adds the zone's name and the monotonic clock after the offset. */
const GO_SUFFIX = String.raw`(?<=[+-]\d{4}) [\w+-]+(?: m=[+-][\d.]+)?`;
const WHOLE_TIME = new RegExp(`^${TIME}(?: UTC| GMT|${GO_SUFFIX})?$`);
const TIME_IN_TEXT = new RegExp(String.raw`(?<!\d)${TIME}(?!\d)`, 'g');
/**
 * A prefix counts as a number only if it starts with as many digits as an epoch time has, because
 * it may also hold a process id.
 */
const EPOCH_PREFIX = /^\[?(\d{10}(?:\d{3}){0,3}(?:\.\d+)?)[\s\]]/;

/** @param source the dotted path of a field, or `IN_PREFIX` */
export function timeOf({ data, prefix }: LoggerLine, source: string): Time | undefined {
  return source === IN_PREFIX ? timeOfPrefix(prefix) : timeOfValue(valueAt(data, source));
}

export function withoutTimes(text: string): string {
  return text.replace(EPOCH_PREFIX, '').replace(TIME_IN_TEXT, '');
}

/** The value at a dotted path. A key may itself contain dots. */
export function valueAt(x: Json | undefined, path: string): Json | undefined {
  if (isFields(x) && Object.hasOwn(x, path)) return x[path];
  if (!isFields(x) && !isList(x)) return undefined;
  if (isFields(x) && !path.includes('.')) return undefined;
  for (const [key, value] of Object.entries(x)) {
    if (key === path) return value;
    const found = path.startsWith(`${key}.`)
      ? valueAt(value, path.slice(key.length + 1))
      : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

function timeOfValue(x: Json | undefined): Time | undefined {
  if (typeof x === 'string') return timeOfDigits(x) ?? timeOfParts(WHOLE_TIME.exec(x)?.groups);
  if (typeof x !== 'number') return undefined;
  // `String` writes tiny numbers with an exponent.
  const time = timeOfDigits(x < 1e-6 ? x.toFixed(9).replace(/\.?0+$/, '') : String(x));
  if (time === undefined || time.form === COUNTER || time.precision >= MICROSECOND) return time;
  // JSON.parse has rounded the last digits up or down, by up to a quarter of a microsecond.
  return { ...time, nanoseconds: time.nanoseconds - MICROSECOND / 2n, precision: MICROSECOND };
}

/**
 * Takes the first time with a year or a fraction, because journald puts whole seconds before the
 * program's own time.
 */
function timeOfPrefix(prefix: string): Time | undefined {
  if (prefix === '') return undefined;
  const times = Array.from(prefix.matchAll(TIME_IN_TEXT), ({ groups = {} }) => groups);
  const best =
    times.find(({ fraction, year }) => fraction !== undefined || year !== undefined) ?? times[0];
  return timeOfParts(best) ?? timeOfValue(EPOCH_PREFIX.exec(prefix)?.[1]);
}

function timeOfDigits(text: string): Time | undefined {
  const [, whole, fraction = ''] = /^(\d{1,20})(?:\.(\d+))?$/.exec(text) ?? [];
  if (whole === undefined) return undefined;
  const [form, unit] = unitOf(Number(whole));
  return {
    nanoseconds: ((BigInt(whole) * SECOND + billionths(fraction)) * unit) / SECOND,
    precision: lastDigit(unit, fraction),
    form,
    hasZone: true,
  };
}

/** The size of a number tells its unit, if it is a time since 2001. */
function unitOf(n: number): readonly [form: Form, nanoseconds: bigint] {
  if (n >= 1e17) return ['nanoseconds since 1970', 1n];
  if (n >= 1e14) return ['microseconds since 1970', MICROSECOND];
  if (n >= 1e11) return ['milliseconds since 1970', MILLISECOND];
  return n >= 1e9 ? ['seconds since 1970', SECOND] : [COUNTER, MILLISECOND];
}

function billionths(fraction: string): bigint {
  return BigInt(fraction.slice(0, 9).padEnd(9, '0'));
}

function lastDigit(unit: bigint, fraction: string): bigint {
  return unit / 10n ** BigInt(Math.min(fraction.length, 9)) || 1n;
}

function timeOfParts(
  parts: Readonly<Record<string, string | undefined>> | undefined,
): Time | undefined {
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
  const half = parts.half?.toUpperCase();
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (half === 'PM' ? 12 : 0);
  const whole = date.setUTCHours(hours, Number(minute) - offset, Number(second));
  const withoutYear = monthName === undefined ? 'time of day' : 'date without a year';
  return {
    nanoseconds: BigInt(whole) * MILLISECOND + billionths(fraction),
    precision: lastDigit(SECOND, fraction),
    form: year === undefined ? withoutYear : 'date',
    hasZone: parts.zone !== undefined,
  };
}
