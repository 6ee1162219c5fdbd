/** Converts local times to UTC, for the zones that `--zone` names. */
import { usageError } from '../../../checker/index.ts';
import { attempt, getOrCompute } from '../../../support/index.ts';
import { MILLISECOND, type Time } from './times.ts';

export interface Zone {
  readonly name: string;
  /** Undefined if a change of the clocks has skipped or repeated this local time. */
  toUtc(local: Time): bigint | undefined;
}

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
/** Clocks change only at a multiple of this time. */
const QUARTER = 15 * MINUTE;

/** @param name an offset such as `+02:00`, or a name such as `UTC` @throws TlaError `usage` */
export function zoneNamed(name: string): Zone {
  const fixed = offsetIn(name);
  if (fixed !== undefined)
    return { name, toUtc: ({ nanoseconds }) => nanoseconds - BigInt(fixed) * MILLISECOND };

  // Intl also knows abbreviations such as IST, which stand for several zones.
  const format = /^(UTC|GMT)$|\//i.test(name)
    ? attempt(() => new Intl.DateTimeFormat('en', { timeZone: name, timeZoneName: 'longOffset' }))
    : undefined;
  if (format === undefined)
    throw usageError(
      `--zone takes UTC, an offset such as +02:00, or a name such as Europe/Berlin, not ${JSON.stringify(name)}`,
    );
  const offsetAt = (utc: number): number =>
    offsetIn(/GMT(.*)/.exec(format.format(utc))?.[1] ?? '') ?? 0;
  const offsets = new Map<number, readonly number[]>();
  const offsetsAt = (local: number): readonly number[] =>
    [...new Set([offsetAt(local - DAY), offsetAt(local + DAY)])].filter(
      (offset) => offsetAt(local - offset) === offset,
    );
  return {
    name,
    toUtc({ nanoseconds, form }) {
      if (form !== 'date' && name.includes('/'))
        throw usageError(`--zone ${name} needs times with a full date; give an offset instead`);
      const quarter = Math.floor(Number(nanoseconds / MILLISECOND) / QUARTER) * QUARTER;
      const [offset, other] = getOrCompute(offsets, quarter, () => offsetsAt(quarter));
      return offset === undefined || other !== undefined
        ? undefined
        : nanoseconds - BigInt(offset) * MILLISECOND;
    },
  };
}

/** In milliseconds. */
function offsetIn(text: string): number | undefined {
  const [, sign, hours, minutes = 0] = /^([+-])([01]?\d)(?::?([0-5]\d))?$/.exec(text) ?? [];
  if (sign === undefined) return undefined;
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * MINUTE;
}
