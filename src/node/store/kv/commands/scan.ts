import { NO_INTEGER } from '../../parsing/numbers.ts';
import { matcher } from '../../parsing/pattern.ts';
import { countOf, type HashTable, scanned } from '../data/hash-table.ts';
import type { Entry } from '../data/page.ts';
import type { Of, StructureType } from '../data/types.ts';
import { type Call, integer, type Reply, reads, SYNTAX } from './call.ts';
import { CommandError } from './keys.ts';

/**
 * The shared part of HSCAN, SSCAN and ZSCAN. A scan finds every element that exists for its whole
 * duration.
 */

/** As in Redis, a structure up to this size is returned at once, regardless of COUNT. */
const SMALL = 128;
/** The target length of one reply, in characters. */
const LONGEST = 2_097_152;
/** Patterns are limited because matching time grows with their length. */
const LONGEST_PATTERN = 4096;

const NOTHING_LEFT: Reply = ['0', []];

/**
 * Parses a cursor. Like Redis, it reads an unsigned 64-bit number, and accepts a sign or an empty
 * string.
 * @throws CommandError
 */
function parseCursor(cursor: string): number {
  const [, sign, digits = ''] = /^(?:([+-]?)(\d+))?$/.exec(cursor) ?? [
    undefined,
    undefined,
    'none',
  ];
  if (digits === 'none' || BigInt(digits) >= 2n ** 64n) throw new CommandError('invalid cursor');
  return Number(BigInt.asUintN(64, sign === '-' ? -BigInt(digits) : BigInt(digits)));
}

interface Options {
  readonly count: number;
  readonly isWanted: (name: string) => boolean;
}

function optionsOf(words: readonly string[]): Options {
  let options: Options = { count: 10, isWanted: () => true };
  for (let n = 0; n < words.length; n += 2) {
    const name = words[n]?.toUpperCase();
    const value = words[n + 1];
    if (value === undefined) throw new CommandError(SYNTAX);
    if (name === 'COUNT') {
      const count = integer(value, NO_INTEGER);
      if (count < 1) throw new CommandError(SYNTAX);
      options = { ...options, count };
    } else if (name === 'MATCH') {
      if (value.length > LONGEST_PATTERN)
        throw new CommandError(`a pattern is too long: at most ${LONGEST_PATTERN} bytes`);
      options = { ...options, isWanted: matcher(value) };
    } else throw new CommandError(SYNTAX);
  }
  return options;
}

/**
 * Returns the next cursor and some elements.
 * @param words the cursor and the options
 * @param show returns the words for an element
 */
export function scanElements(
  table: HashTable,
  [cursor = '', ...words]: readonly string[],
  show: (entry: Entry) => readonly string[],
): Reply {
  const from = parseCursor(cursor);
  const { count, isWanted } = optionsOf(words);
  const shown = (entry: Entry): readonly string[] => (isWanted(entry.key) ? show(entry) : []);
  const all = countOf(table) <= SMALL ? scanned(table, 0, SMALL, LONGEST, shown) : undefined;
  if (all !== undefined && all.next === undefined) return ['0', all.found];
  if (from >= 2 ** 32) return NOTHING_LEFT;
  const { found, next = 0 } = scanned(table, from, count, LONGEST, shown);
  return [String(next), found];
}

/**
 * Builds a scan command. As in Redis, the cursor is checked before the type, and the options are
 * ignored for a missing key.
 */
export function scans<T extends StructureType>(
  type: T,
  scan: (value: Of<T>, words: readonly string[]) => Reply,
): Call {
  return reads(-3, (keys, [key = '', ...words]) => {
    parseCursor(words[0] ?? '');
    const value = keys.get(key, type);
    return value === undefined ? NOTHING_LEFT : scan(value, words);
  });
}
