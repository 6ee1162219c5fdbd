import type { World } from './world.ts';

/** Long work that yields wherever the server may pause it to handle messages and timers. */
export type Steps<T = void> = Generator<undefined, T>;

/**
 * A slice ends after this many milliseconds. The limit on steps also divides the work in the
 * simulator, whose clock stands still during a slice.
 */
const SLICE = { time: 10, steps: 500 } as const;

/** Runs the work for a short time. Returns true if it is finished. */
export function runSlice(work: Steps, world: Pick<World, 'now'>): boolean {
  const end = world.now() + SLICE.time;
  for (let n = 1; work.next().done !== true; n++)
    if (n >= SLICE.steps || world.now() >= end) return false;
  return true;
}

/** Runs the work without a pause. */
export function runAll<T>(work: Steps<T>): T {
  for (;;) {
    const next = work.next();
    if (next.done === true) return next.value;
  }
}
