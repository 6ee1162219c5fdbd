/**
 * Handles the numbers of a log that the specification cannot compute with, because its integers
 * have 32 bits.
 */

import { type Fields, isFields, type Json } from '../stateful/contract/contract.ts';

/**
 * Rewrites the times in a log's lines, such as epoch milliseconds, so that they count from the
 * first time.
 */
export class RelativeTimes {
  private readonly fields: ReadonlySet<string>;
  private origin: number | undefined;

  /** @param fields the names of the fields that contain times, at any depth */
  constructor(fields: readonly string[]) {
    this.fields = new Set(fields);
  }

  /** Call this for each line, in order. */
  of(data: Fields): Fields {
    if (this.fields.size === 0) return data;
    if (this.origin === undefined) {
      const times: number[] = [];
      this.mapTimes(data, (time) => times.push(time));
      if (times.length > 0) this.origin = Math.min(...times);
    }
    return this.mapTimes(data, (time) => time - (this.origin ?? 0));
  }

  private mapTimes(data: Fields, f: (time: number) => number): Fields {
    const mapped = (x: Json, isTime: boolean): Json => {
      if (isFields(x)) return this.mapTimes(x, f);
      if (Array.isArray(x)) return x.map((y) => mapped(y, isTime));
      return isTime && isShifted(x) ? f(x) : x;
    };
    return Object.fromEntries(
      Object.entries(data).map(([name, y]) => [name, mapped(y, this.fields.has(name))]),
    );
  }
}

/**
 * Logs write 0 for "no time". A fraction, or an integer that JSON has rounded, would give an
 * inexact difference.
 */
function isShifted(x: Json): x is number {
  return Number.isSafeInteger(x) && x !== 0;
}

/**
 * Explains an evaluation error that a number of the log has caused. Such a number is read as a
 * string, which is right for an id.
 * @returns undefined if the error has another cause
 */
export function numberProblem(message: string): string | undefined {
  const [, text] = /\bintegers?\b.*"(-?\d+(?:\.\d+)?(?:e[+-]\d+)?)"/.exec(message) ?? [];
  const n = Number(text);
  if (text === undefined || (n | 0) === n) return undefined;
  if (!Number.isInteger(n))
    return `the specification needs an integer, but the log's number ${text} is not a whole number`;
  const advice = Number.isSafeInteger(n)
    ? '; with --from, list the fields that contain times in TraceTimes to count them from the start of the log (see docs/reference/trace-logs.md)'
    : '';
  return `the specification needs an integer, but the log's number ${text} does not fit in 32 bits${advice}`;
}
