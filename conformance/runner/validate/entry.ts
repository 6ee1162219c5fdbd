/** A line of an ordinary log, as the searches see it. */
import type { Observation } from './mapping.ts';
import { Unknown } from './stops.ts';

/** A line that has something to compare. */
export interface Entry extends Observation {
  readonly file: string;
  readonly line: number;
  /** The number of its stream, and its position there. */
  readonly stream: number;
  readonly index: number;
  /** In nanoseconds. It is 0 if the run is not ordered by time. */
  readonly time: bigint;
  /** True if the line shows the initial state. */
  readonly isStart: boolean;
}

export function byTime(a: { readonly entry: Entry }, b: { readonly entry: Entry }): number {
  return Number(a.entry.time - b.entry.time);
}

export function unknownAt(
  { file, line }: Pick<Entry, 'file' | 'line'>,
  why: string,
  event?: string,
): Unknown {
  return new Unknown({ file, line, event }, why);
}
