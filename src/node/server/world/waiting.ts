import { realTimers, type World } from './world.ts';

/** Waiting with promises, on a server's clock. */

export type Clock = Pick<World, 'now' | 'after'>;

const REAL: Clock = {
  now: () => performance.now(),
  after: (milliseconds, f) => realTimers.after(milliseconds, f),
};
const POLL = 5;

export function sleep(milliseconds: number, clock: Clock): Promise<void> {
  return new Promise((resolve) => clock.after(milliseconds, resolve));
}

/** Waits until a condition holds. Returns false if it does not hold within the time. */
export async function until(
  holds: () => boolean,
  milliseconds: number,
  clock: Clock = REAL,
): Promise<boolean> {
  const end = clock.now() + milliseconds;
  while (!holds()) {
    if (clock.now() >= end) return false;
    await sleep(POLL, clock);
  }
  return true;
}
