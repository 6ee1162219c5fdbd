import type { Server } from '../../server/server.ts';

/** Measures the latency of a server's operations. */

/** The upper bounds of the histogram's buckets, in seconds. One more bucket holds slower operations. */
export const BOUNDS: readonly number[] = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** A histogram of latencies since the start. */
export interface Latencies {
  /** How many operations are in each bucket. */
  readonly counts: readonly number[];
  /** The sum of all latencies, in seconds. */
  readonly sum: number;
}

/** Returns the upper bound of the bucket that contains the quantile. It is infinity for the last bucket, and `undefined` if there were no operations. */
export function quantile(counts: readonly number[], share: number): number | undefined {
  const all = counts.reduce((a, b) => a + b, 0);
  if (all === 0) return undefined;
  let seen = 0;
  const bucket = counts.findIndex((count) => {
    seen += count;
    return seen >= share * all;
  });
  return BOUNDS[bucket] ?? Number.POSITIVE_INFINITY;
}

/** Wraps a server so that `submit` is measured. */
export function measured<O, R>(server: Server<O, R>): { readonly server: Server<O, R>; latencies(): Latencies } {
  const counts = Array.from({ length: BOUNDS.length + 1 }, () => 0);
  let sum = 0;
  return {
    server: {
      submit: (op, done) => {
        const begin = performance.now();
        server.submit(op, (result) => {
          const seconds = (performance.now() - begin) / 1000;
          const bucket = BOUNDS.findIndex((bound) => seconds <= bound);
          const n = bucket < 0 ? BOUNDS.length : bucket;
          counts[n] = (counts[n] ?? 0) + 1;
          sum += seconds;
          done(result);
        });
      },
      request: (group, request, done) => server.request(group, request, done),
      groupOf: (key) => server.groupOf(key),
      change: (group, change, done) => server.change(group, change, done),
      status: () => server.status(),
      receive: (from, envelopes) => server.receive(from, envelopes),
      stop: (done) => server.stop(done),
    },
    latencies: () => ({ counts: [...counts], sum }),
  };
}
