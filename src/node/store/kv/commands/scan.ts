import { NO_INTEGER } from '../../parsing/numbers.ts';
import { matcher } from '../../parsing/pattern.ts';
import { type Keyed, scanned, type Trie } from '../data/trie.ts';
import type { Of, StructureType } from '../data/types.ts';
import { type Call, integer, reads, type Said, SYNTAX } from './call.ts';
import { Refusal } from './keys.ts';

/** What HSCAN, SSCAN and ZSCAN have in common: they go through a structure in several steps, and find each element that is there all the time. */

/** As in Redis, a small structure is told at once, whatever COUNT says. */
const SMALL = 128;
/** So many characters one answer has, unless one element has more. */
const LONGEST = 2_097_152;
/** To try a pattern takes a time that grows with its length. */
const LONGEST_PATTERN = 4096;

const NOTHING_LEFT: Said = ['0', []];

/** The place that a cursor means. Redis reads unsigned numbers of 64 bits, and takes a sign, or no digits at all. @throws Refusal */
function placeOf(cursor: string): number {
  const [, sign, digits = ''] = /^(?:([+-]?)(\d+))?$/.exec(cursor) ?? [undefined, undefined, 'none'];
  if (digits === 'none' || BigInt(digits) >= 2n ** 64n) throw new Refusal('invalid cursor');
  return Number(BigInt.asUintN(64, sign === '-' ? -BigInt(digits) : BigInt(digits)));
}

interface Options {
  readonly count: number;
  readonly isWanted: (name: string) => boolean;
}

function optionsOf(words: readonly string[]): Options {
  let options: Options = { count: 10, isWanted: () => true };
  for (let n = 0; n < words.length; n += 2) {
    const [name, value] = [words[n]?.toUpperCase(), words[n + 1]];
    if (value === undefined) throw new Refusal(SYNTAX);
    if (name === 'COUNT') {
      const count = integer(value, NO_INTEGER);
      if (count < 1) throw new Refusal(SYNTAX);
      options = { ...options, count };
    } else if (name === 'MATCH') {
      if (value.length > LONGEST_PATTERN) throw new Refusal(`a pattern is too long: at most ${LONGEST_PATTERN} bytes`);
      options = { ...options, isWanted: matcher(value) };
    } else throw new Refusal(SYNTAX);
  }
  return options;
}

/**
 * A part of the elements, and the cursor with which the client goes on.
 * @param size of the table
 * @param words the cursor, and options
 * @param show what the client is told of an element
 */
export function scanElements<E extends Keyed<E>>(
  table: Trie<E>,
  size: number,
  [cursor = '', ...words]: readonly string[],
  show: (entry: E) => readonly string[],
): Said {
  const from = placeOf(cursor);
  const { count, isWanted } = optionsOf(words);
  const shown = (entry: E): readonly string[] => (isWanted(entry.key) ? show(entry) : []);
  const all = size <= SMALL ? scanned(table, 0, SMALL, LONGEST, shown) : undefined;
  if (all !== undefined && all.next === undefined) return ['0', all.found];
  if (from >= 2 ** 32) return NOTHING_LEFT;
  const { found, next = 0 } = scanned(table, from, count, LONGEST, shown);
  return [String(next), found];
}

/** A command that does so. As in Redis, a wrong cursor matters more than a wrong type, and where there is nothing, nobody looks at the options. */
export function scans<T extends StructureType>(type: T, scan: (value: Of<T>, words: readonly string[]) => Said): Call {
  return reads(-3, (keys, [key = '', ...words]) => {
    placeOf(words[0] ?? '');
    const value = keys.get(key, type);
    return value === undefined ? NOTHING_LEFT : scan(value, words);
  });
}
