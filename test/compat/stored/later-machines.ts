/** Further state machines of the samples since dd98f8b7. notes.ts says why they never change. */

type Counts = Map<number, number>;

/**
 * A state with a codec and over 1,000 values, which gets quick digests. `apply` has no result, so
 * only those digests can expose a change. The sample was written with a step of 1.
 */
export function tallies(step: number) {
  return {
    initial: new Map<number, number>(),
    apply(counts: Counts, [from, to]: readonly [number, number]): { state: Counts } {
      for (let n = from; n < to; n++)
        counts.set(n, (counts.get(n) ?? 0) + (counts.size > 1000 ? step : 1));
      return { state: counts };
    },
    codec: {
      state: {
        encode: (counts: Counts): readonly [number, number][] => [...counts],
        decode: (pairs: readonly [number, number][]): Counts => new Map(pairs),
      },
    },
  };
}

/** Counts its commands, and returns the time of each. */
export const stamps = {
  initial: 0,
  apply: (count: number, _: number, { time }: { readonly time: number }) => ({
    state: count + 1,
    result: time,
  }),
};

/** Keeps its items in a private field. */
class Queue {
  readonly #items: string[];

  constructor(items: string[]) {
    this.#items = items;
  }

  get items(): string[] {
    return this.#items;
  }
}

/**
 * Both ways to add give the same items, and `apply` has no result, so only the digests of the order
 * can expose a change. The samples were written with `push`, and a codec that keeps the order.
 */
export function queue(add: 'push' | 'unshift', arrange = (items: string[]): string[] => items) {
  return {
    initial: new Queue([]),
    apply(state: Queue, item: string): { state: Queue } {
      state.items[add](item);
      return { state };
    },
    codec: {
      state: {
        encode: ({ items }: Queue): string[] => [...items],
        decode: (items: string[]): Queue => new Queue(arrange(items)),
        contents: (part: unknown): unknown => (part instanceof Queue ? part.items : undefined),
      },
    },
  };
}
