import { countOf, entriesAt, entriesOf, type HashTable, hashAfter } from '../data/hash-table.ts';
import type { Entry } from '../data/page.ts';
import { MAX_ANSWER, TOO_LONG } from './call.ts';
import { CommandError } from './keys.ts';

/** Random choices for commands. They depend only on a seed, so all servers choose the same. */

/**
 * Seeded pseudo-random integers (a finalizer from Chris Wellons' hash-prospector, applied to a
 * counter).
 */
class Random {
  private state: number;

  constructor(seed: number) {
    this.state = seed | 0;
  }

  /** Returns an integer in [0, limit). `limit` is at most 2^32. */
  below(limit: number): number {
    this.state = (this.state + 0x9e37_79b9) | 0;
    let n = Math.imul(this.state ^ (this.state >>> 16), 0x21f0_aaad);
    n = Math.imul(n ^ (n >>> 15), 0xd35a_2d97);
    return Math.floor((((n ^ (n >>> 15)) >>> 0) / 2 ** 32) * limit);
  }
}

/**
 * A draw picks among this many consecutive entries, which evens out the random gaps between their
 * hashes.
 */
const NEIGHBOURS = 64;

/** Draws one entry. The choice is uniform for up to 64 entries, and nearly uniform for more. */
function oneOf(table: HashTable, size: number, chance: Random): Entry | undefined {
  const hash = hashAfter(table, chance.below(2 ** 32), chance.below(Math.min(size, NEIGHBOURS)));
  if (hash === undefined) return undefined;
  // Choose among the few keys that share this hash.
  return entriesAt(table, hash).reduce((chosen, other, n) =>
    chance.below(n + 1) === 0 ? other : chosen,
  );
}

/** One draw costs as much as iterating over this many entries. */
const PASSED = 50;

/** Draws distinct entries. */
function several(table: HashTable, size: number, count: number, chance: Random): readonly Entry[] {
  const found = new Map<string, Entry>();
  if (count >= size / PASSED) {
    let seen = 0;
    for (const entry of entriesOf(table)) {
      if (chance.below(size - seen) < count - found.size) found.set(entry.key, entry);
      seen += 1;
    }
  }
  while (found.size < Math.min(count, size)) {
    const entry = oneOf(table, size, chance);
    if (entry === undefined) break;
    found.set(entry.key, entry);
  }
  return [...found.values()];
}

/** The overhead per word when measuring a reply with repetitions, in characters. */
const WORD = 64;

/** Draws entries with repetition. */
function* repeated(
  table: HashTable,
  size: number,
  count: number,
  chance: Random,
): Generator<Entry> {
  const all = count >= size / PASSED ? [...entriesOf(table)] : undefined;
  for (let n = 0; n < count; n++) {
    const entry = all === undefined ? oneOf(table, size, chance) : all[chance.below(size)];
    if (entry !== undefined) yield entry;
  }
}

/**
 * Draws entries, and returns their words.
 * @param count the maximum number of distinct entries. If it is negative, exactly `-count` entries
 *   are drawn with repetition.
 */
export function drawn(
  table: HashTable,
  count: number,
  seed: number,
  show: (entry: Entry) => readonly string[],
): readonly string[] {
  const chance = new Random(seed);
  const size = countOf(table);
  if (count >= 0) return several(table, size, count, chance).flatMap(show);
  const said: string[] = [];
  let length = 0;
  for (const entry of repeated(table, size, -count, chance)) {
    const words = show(entry);
    for (const word of words) length += word.length + WORD;
    if (length > MAX_ANSWER) throw new CommandError(TOO_LONG);
    said.push(...words);
  }
  return said;
}
