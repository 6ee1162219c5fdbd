/**
 * A model gives the code each set in one order and without repeats. A caller has no reason to: it
 * lists messages and their senders as they arrive, and the network may deliver one twice.
 *
 * Every list in an input counts as a set, so a new input is covered without an edit here.
 */
import { asGiven, asRecord } from '../../../../src/core/assert.ts';
import { kept } from '../../../../src/core/index.ts';

/**
 * The fields of an input that are left alone. A state machine is a sequence, and the sets in a
 * message are sorted by its sender and checked by the decoder.
 */
const NO_SETS: ReadonlySet<string> = new Set(['m', 'machine']);

type List = readonly unknown[];

/** One way to list a set. */
export interface Listing {
  readonly name: string;
  readonly of: (set: List) => List;
}

/** A message that arrives again is an equal object, and not the same one. */
const copyOfObject = kept((x: object) => structuredClone(x));
const copy = (x: unknown): unknown => (typeof x === 'object' && x !== null ? copyOfObject(x) : x);

const everyOther = (set: List, first: number): List => set.filter((_, k) => k % 2 === first);

/** One listing is not enough, because repeats far apart can hide a reliance on the order. */
export const LISTINGS: readonly Listing[] = [
  {
    name: 'in reverse order, with each element twice',
    of: kept((set) => set.toReversed().flatMap((x) => [x, copy(x)])),
  },
  {
    // Sorting puts similar messages side by side, and the reverse order keeps them there.
    name: 'in a mixed order, and then once more',
    of: kept((set) => [...everyOther(set, 0), ...everyOther(set, 1), ...set.map(copy)]),
  },
];

/** Lists the sets of an input in another way. Returns the same input if it has none. */
export function relisted<T>(x: T, listing: Listing): T {
  if (typeof x !== 'object' || x === null) return x;
  if (Array.isArray(x)) return x.length === 0 ? x : asGiven(listing.of(x));
  const fields = asRecord(x);
  let result: T = x;
  for (const name in fields) {
    if (NO_SETS.has(name)) continue;
    const field = relisted(fields[name], listing);
    if (field !== fields[name]) result = { ...result, [name]: field };
  }
  return result;
}
