/** The actions of spec/Counter.tla. Each returns the next state, or undefined if it is disabled. */

export interface Counter {
  readonly count: number;
}

export const empty: Counter = { count: 0 };

/** Counter!Add: the counter goes up by `k`, or not at all. */
export function Add(limit: number, s: Counter, k: number): Counter | undefined {
  if (s.count + k > limit) return undefined;
  return { count: s.count + k };
}

/** Counter!Remove: the counter goes down by one. */
export function Remove(s: Counter): Counter | undefined {
  if (s.count === 0) return undefined;
  return { count: s.count - 1 };
}
