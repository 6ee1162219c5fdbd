import type { Server } from '../../server/server.ts';

/** How long operations take, as clients of a server see it. */

/** Upper bounds in seconds; what takes longer than the last is in one more bucket. */
export const BOUNDS: readonly number[] = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** What has been measured since the start. */
export interface Latencies {
  /** How many operations are in each bucket. */
  readonly counts: readonly number[];
  /** Seconds of all of them together. */
  readonly sum: number;
}

/** The least bound that so great a share of the operations was done within; infinity: not even the last; `undefined`: there were none. */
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

/** The same server, whose operations are measured. */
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
