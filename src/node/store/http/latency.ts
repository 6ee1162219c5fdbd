import { BOUNDS, Histogram, type Latencies } from '../../server/monitoring/histogram.ts';
import type { StoreServer } from '../kv/key-store.ts';

/** Measures the latency of a server's operations. */

/**
 * Returns the upper bound of the bucket that contains the quantile. It is infinity for the last
 * bucket, and `undefined` if there were no operations.
 */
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
export function measured(server: StoreServer): {
  readonly server: StoreServer;
  latencies(): Latencies;
} {
  const histogram = new Histogram();
  return {
    server: {
      submit: (op, done) => {
        const begin = performance.now();
        server.submit(op, (result) => {
          histogram.add((performance.now() - begin) / 1000);
          done(result);
        });
      },
      groupOf: (key) => server.groupOf(key),
      change: (group, change, done) => server.change(group, change, done),
      status: () => server.status(),
    },
    latencies: () => histogram.read(),
  };
}
