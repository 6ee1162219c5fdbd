/** Records which probes the code in this thread has reached. */

const PROBE = '__lockstepReached';

const reached: Set<number> = new Set();

/** The expression that a probe evaluates. It does nothing in a thread that does not record. */
export function probeText(id: number): string {
  return `globalThis.${PROBE}?.(${id})`;
}

/** Call this before the thread loads a version. */
export function recordProbes(): void {
  Object.defineProperty(globalThis, PROBE, {
    value: reached.add.bind(reached),
    configurable: true,
  });
}

/** The result covers all jobs of the thread, because a module is loaded only once. */
export function reachedProbes(): readonly number[] {
  return [...reached];
}
