import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Polls until the condition holds, and returns the seconds that this took.
 * @throws Error after ten minutes
 */
export async function until(what: string, holds: () => Promise<boolean>): Promise<number> {
  const began = performance.now();
  while (!(await holds())) {
    if (performance.now() - began > 600_000)
      throw new Error(`ten minutes were not enough until ${what}`);
    await sleep(50);
  }
  return (performance.now() - began) / 1000;
}
