/**
 * The upper bounds of a histogram's buckets, in seconds. One more bucket holds longer durations.
 */
export const BOUNDS: readonly number[] = [
  0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
];

/** A histogram of durations since the start. */
export interface Latencies {
  /** How many durations are in each bucket. */
  readonly counts: readonly number[];
  /** The sum of all durations, in seconds. */
  readonly sum: number;
}

export class Histogram {
  private readonly counts: number[] = Array.from({ length: BOUNDS.length + 1 }, () => 0);
  private sum = 0;

  add(seconds: number): void {
    let n = 0;
    while (seconds > (BOUNDS[n] ?? Number.POSITIVE_INFINITY)) n += 1;
    this.counts[n] = (this.counts[n] ?? 0) + 1;
    this.sum += seconds;
  }

  read(): Latencies {
    return { counts: [...this.counts], sum: this.sum };
  }
}
