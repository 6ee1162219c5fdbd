import pThrottle from 'p-throttle';

export const TICK_MS = 1000;

/** A throttled function, with the number of its runs in this tick and in the last. */
export function create({ Limit, Backlog }) {
  const system = { backlog: Backlog, now: 0, before: 0 };
  system.call = pThrottle({ limit: Limit, interval: 2 * TICK_MS, strict: true })(
    () => system.now++,
  );
  return system;
}

export const read = ({ now, before, call }) => ({ now, before, waiting: call.queueSize });
