import { entriesOf, itemAfter, type Keyed, type Trie } from '../data/trie.ts';
import { MAX_ANSWER, TOO_LONG } from './call.ts';
import { Refusal } from './keys.ts';

/** What commands draw by chance: all servers have to draw the same. */

/** Whole numbers that look random and follow from a seed (the finalizer of Chris Wellons' hash-prospector, on a counter). */
class Chance {
  private state: number;

  constructor(seed: number) {
    this.state = seed | 0;
  }

  /** From 0 on, and less than `limit`, which is 2^32 at most. */
  below(limit: number): number {
    this.state = (this.state + 0x9e37_79b9) | 0;
    let n = Math.imul(this.state ^ (this.state >>> 16), 0x21f0_aaad);
    n = Math.imul(n ^ (n >>> 15), 0xd35a_2d97);
    return Math.floor((((n ^ (n >>> 15)) >>> 0) / 2 ** 32) * limit);
  }
}

/** Of so many neighbours one is drawn: the places of entries are random, and so are the distances between them, which this evens out. */
const NEIGHBOURS = 64;

/** Of no more than 64 entries each is drawn as often as any other; of more, nearly so. */
function oneOf<E extends Keyed<E>>(table: Trie<E>, size: number, chance: Chance): E | undefined {
  let entry = itemAfter(table, chance.below(2 ** 32), chance.below(Math.min(size, NEIGHBOURS)));
  // Few keys have the same number.
  let seen = 1;
  for (let other = entry?.next; other !== undefined; other = other.next) {
    seen += 1;
    if (chance.below(seen) === 0) entry = other;
  }
  return entry;
}

/** To draw one of many entries takes as long as to pass so many of them. */
const PASSED = 50;

/** Different entries. */
function several<E extends Keyed<E>>(table: Trie<E>, size: number, count: number, chance: Chance): readonly E[] {
  const found = new Map<string, E>();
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

/** Where the same may be drawn again, each word counts as so many characters more. */
const WORD = 64;

/** Entries that may be the same. */
function* repeated<E extends Keyed<E>>(table: Trie<E>, size: number, count: number, chance: Chance): Generator<E> {
  const all = count >= size / PASSED ? [...entriesOf(table)] : undefined;
  for (let n = 0; n < count; n++) {
    const entry = all === undefined ? oneOf(table, size, chance) : all[chance.below(size)];
    if (entry !== undefined) yield entry;
  }
}

/**
 * What is told of entries that are drawn.
 * @param size of the table
 * @param count so many different ones, or all; negative: so many, of which some may be the same
 */
export function drawn<E extends Keyed<E>>(
  table: Trie<E>,
  size: number,
  count: number,
  seed: number,
  show: (entry: E) => readonly string[],
): readonly string[] {
  const chance = new Chance(seed);
  if (count >= 0) return several(table, size, count, chance).flatMap(show);
  const said: string[] = [];
  let length = 0;
  for (const entry of repeated(table, size, -count, chance)) {
    const words = show(entry);
    for (const word of words) length += word.length + WORD;
    if (length > MAX_ANSWER) throw new Refusal(TOO_LONG);
    said.push(...words);
  }
  return said;
}
