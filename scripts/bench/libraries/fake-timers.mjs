/**
 * The clock of the fast-check models. It is a separate module, so that the models without timers do
 * not load node:test.
 */
import { mock } from 'node:test';

/** Starts after time 0, because lru-cache takes 0 for a missing timestamp. */
export function resetClock() {
  mock.timers.reset();
  mock.timers.enable({ apis: ['setTimeout', 'Date'], now: 1e6 });
}

export const advance = (ms) => mock.timers.tick(ms);
