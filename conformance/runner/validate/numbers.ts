/** Handles the numbers of a log that the specification cannot compute with, because its integers have 32 bits. */

import { type Fields, isFields, type Json } from '../adapters/contract.ts';

/** Rewrites the times in a log's lines, such as epoch milliseconds, so that they count from the first time. */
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
      const times = this.timesIn(data, false);
      if (times.length > 0) this.origin = Math.min(...times);
    }
    return this.shiftedFields(data);
  }

  private timesIn(x: Json, isTime: boolean): readonly number[] {
    if (isFields(x)) return Object.entries(x).flatMap(([name, y]) => this.timesIn(y, this.fields.has(name)));
    if (Array.isArray(x)) return x.flatMap((y) => this.timesIn(y, isTime));
    return isTime && isShifted(x) ? [x] : [];
  }

  private shiftedFields(data: Fields): Fields {
    return Object.fromEntries(Object.entries(data).map(([name, y]) => [name, this.shifted(y, this.fields.has(name))]));
  }

  private shifted(x: Json, isTime: boolean): Json {
    if (isFields(x)) return this.shiftedFields(x);
    if (Array.isArray(x)) return x.map((y) => this.shifted(y, isTime));
    return isTime && isShifted(x) ? x - (this.origin ?? 0) : x;
  }
}

/** Logs write 0 for "no time". A fraction, or an integer that JSON has rounded, would give an inexact difference. */
function isShifted(x: Json): x is number {
  return Number.isSafeInteger(x) && x !== 0;
}

/**
 * Explains an evaluation error that a number of the log has caused. Such a number is read as a string, which is right for an id.
 * @returns undefined if the error has another cause
 */
export function numberProblem(message: string): string | undefined {
  const [, text] = /\bintegers?\b.*"(-?\d+(?:\.\d+)?(?:e[+-]\d+)?)"/.exec(message) ?? [];
  const n = Number(text);
  if (text === undefined || (n | 0) === n) return undefined;
  if (!Number.isInteger(n)) return `the specification needs an integer, but the log's number ${text} is not a whole number`;
  const advice = Number.isSafeInteger(n)
    ? '; with --from, list the fields that contain times in TraceTimes to count them from the start of the log (see docs/other-logs.md)'
    : '';
  return `the specification needs an integer, but the log's number ${text} does not fit in 32 bits${advice}`;
}
