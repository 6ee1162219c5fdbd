import { afterAll, beforeAll, vi } from 'vitest';

/**
 * Gives a suite a clock that advances by at most 5 ms per turn of the event loop. Real servers in
 * this process then have time to answer each other before a timer fires, even if the host pauses
 * the process. Call it before the hooks that start and stop the servers. The clock stands still
 * within a turn, so it does not suit tests of work that is split into time slices.
 */
export function useLoopClock(): void {
  beforeAll(() => {
    vi.useFakeTimers({
      toFake: ['performance', 'Date', 'setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'],
      shouldAdvanceTime: true,
      advanceTimeDelta: 5,
    });
  });
  afterAll(() => void vi.useRealTimers());
}
