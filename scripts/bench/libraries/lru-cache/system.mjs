import { LRUCache } from 'lru-cache';

export const TICK_MS = 1000;

/**
 * Entries expire in the middle of a tick, so that rounding cannot matter. The time comes from
 * `Date`, which both fake clocks replace.
 */
export function create({ Max, Ttl }) {
  return new LRUCache({
    max: Max,
    ttl: (Ttl - 0.5) * TICK_MS,
    ttlAutopurge: true,
    updateAgeOnGet: true,
    perf: { now: () => Date.now() },
  });
}

export const read = (cache) => ({ order: [...cache.keys()], size: cache.size });
