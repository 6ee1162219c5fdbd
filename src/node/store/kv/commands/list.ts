import {
  concat,
  itemAt,
  itemsOf,
  lengthOf,
  replaced,
  type Sequence,
  sequenceOf,
  slice,
  withItem,
  without,
} from '../data/sequence.ts';
import {
  atLeast,
  type Call,
  integer,
  OK,
  popCount,
  positive,
  type Reply,
  reads,
  SYNTAX,
  TWO,
  writes,
} from './call.ts';
import { CommandError, type Keys } from './keys.ts';

/** The commands of Redis on lists. */

type Side = 'left' | 'right';

const itemsAt = (keys: Keys, key: string): Sequence<string> => keys.get(key, 'list')?.items;

function place(keys: Keys, key: string, items: Sequence<string>): void {
  keys.put(key, items && { type: 'list', items });
}

function push(side: Side, mustBe: boolean): Call['run'] {
  return (keys, [key = '', ...added]) => {
    const items = itemsAt(keys, key);
    if (mustBe && items === undefined) return 0;
    // Items are pushed one by one, so a push on the left reverses them.
    const all =
      side === 'right'
        ? concat(items, sequenceOf(added))
        : concat(sequenceOf(added.toReversed()), items);
    place(keys, key, all);
    return lengthOf(all);
  };
}

/** Takes items from one end, the outermost first. */
function take(keys: Keys, key: string, side: Side, count: number): readonly string[] {
  const items = itemsAt(keys, key);
  const length = lengthOf(items);
  const n = Math.min(count, length);
  const taken = [
    ...itemsOf(side === 'left' ? slice(items, 0, n) : slice(items, length - n, length)),
  ];
  if (n > 0)
    place(keys, key, side === 'left' ? slice(items, n, length) : slice(items, 0, length - n));
  return side === 'left' ? taken : taken.toReversed();
}

function pop(side: Side): Call['run'] {
  return (keys, [key = '', count, ...more]) => {
    if (more.length > 0)
      throw new CommandError(
        `wrong number of arguments for '${side === 'left' ? 'lpop' : 'rpop'}' command`,
      );
    if (count === undefined) return take(keys, key, side, 1)[0] ?? null;
    const n = popCount(count);
    return itemsAt(keys, key) === undefined ? { none: 'list' } : take(keys, key, side, n);
  };
}

/**
 * Converts an inclusive Redis range, whose negative indices count from the end, to a half-open
 * range.
 */
export function rangeOf(
  first: string,
  last: string,
  length: number,
): readonly [from: number, to: number] {
  const start = integer(first);
  const stop = integer(last);
  const from = Math.max(0, start < 0 ? length + start : start);
  const to = Math.min(length, (stop < 0 ? length + stop : stop) + 1);
  return from >= to ? [0, 0] : [from, to];
}

function range(keys: Keys, [key = '', first = '', last = '']: readonly string[]): Reply {
  // As in Redis, the integers are validated before the key.
  rangeOf(first, last, 0);
  const items = itemsAt(keys, key);
  return [...itemsOf(slice(items, ...rangeOf(first, last, lengthOf(items))))];
}

function trim(keys: Keys, [key = '', first = '', last = '']: readonly string[]): Reply {
  rangeOf(first, last, 0);
  const items = itemsAt(keys, key);
  if (items !== undefined) place(keys, key, slice(items, ...rangeOf(first, last, lengthOf(items))));
  return OK;
}

function set(keys: Keys, [key = '', index = '', value = '']: readonly string[]): Reply {
  const items = itemsAt(keys, key);
  if (items === undefined) throw new CommandError('no such key');
  const n = integer(index);
  const length = lengthOf(items);
  const at = n < 0 ? length + n : n;
  if (at < 0 || at >= length) throw new CommandError('index out of range');
  place(keys, key, replaced(items, at, value));
  return OK;
}

/** Yields the indices of the items that equal `value`, from one end. */
function* placesOf(
  items: Sequence<string>,
  value: string,
  isBackwards: boolean,
): Generator<number> {
  const length = lengthOf(items);
  let n = 0;
  for (const item of itemsOf(items, isBackwards ? length - 1 : 0, isBackwards)) {
    if (item === value) yield isBackwards ? length - 1 - n : n;
    n += 1;
  }
}

function remove(keys: Keys, [key = '', count = '', value = '']: readonly string[]): Reply {
  const n = integer(count);
  const items = itemsAt(keys, key);
  const limit = n === 0 ? Number.POSITIVE_INFINITY : Math.abs(n);
  const found: number[] = [];
  for (const at of placesOf(items, value, n < 0)) {
    found.push(at);
    if (found.length === limit) break;
  }
  // Removing from the end keeps the earlier indices valid.
  const left = found.toSorted((a, b) => b - a).reduce((rest, at) => without(rest, at), items);
  if (found.length > 0) place(keys, key, left);
  return found.length;
}

function insert(
  keys: Keys,
  [key = '', where = '', pivot = '', value = '']: readonly string[],
): Reply {
  const side = where.toLowerCase();
  if (side !== 'before' && side !== 'after') throw new CommandError(SYNTAX);
  const items = itemsAt(keys, key);
  if (items === undefined) return 0;
  const [at] = placesOf(items, pivot, false);
  if (at === undefined) return -1;
  place(keys, key, withItem(items, side === 'before' ? at : at + 1, value));
  return lengthOf(items) + 1;
}

function index(keys: Keys, [key = '', text = '']: readonly string[]): Reply {
  const items = itemsAt(keys, key);
  if (items === undefined) return null;
  const n = integer(text);
  return itemAt(items, n < 0 ? lengthOf(items) + n : n) ?? null;
}

/** Parses the options of `LPOS`. */
function optionsOfPosition(words: readonly string[]): {
  readonly rank: number;
  readonly count?: number;
  readonly most: number;
} {
  let rank: number = 1;
  let count: number | undefined;
  let most: number = 0;
  for (let n = 0; n < words.length; n += 2) {
    const name = words[n]?.toUpperCase();
    const text = words[n + 1];
    if (text === undefined) throw new CommandError(SYNTAX);
    if (name === 'RANK') {
      rank = integer(text);
      if (rank === 0)
        throw new CommandError(
          "RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list",
        );
    } else if (name === 'COUNT') count = atLeast(0, text, "COUNT can't be negative");
    else if (name === 'MAXLEN') most = atLeast(0, text, "MAXLEN can't be negative");
    else throw new CommandError(SYNTAX);
  }
  return { rank, most, ...(count !== undefined && { count }) };
}

function position(keys: Keys, [key = '', value = '', ...words]: readonly string[]): Reply {
  const { rank, count, most } = optionsOfPosition(words);
  const items = itemsAt(keys, key);
  const length = lengthOf(items);
  const limit = count === 0 ? Number.POSITIVE_INFINITY : (count ?? 1);
  const found: number[] = [];
  let left = Math.abs(rank) - 1;
  for (const at of placesOf(items, value, rank < 0)) {
    if (most > 0 && (rank < 0 ? length - 1 - at : at) >= most) break;
    if (left > 0) left -= 1;
    else found.push(at);
    if (found.length >= limit) break;
  }
  return count === undefined ? (found[0] ?? null) : found;
}

/** Moves an item from one end of a list to one of another, or of the same. */
function move(keys: Keys, from: string, to: string, side: Side, toSide: Side): Reply {
  if (itemsAt(keys, from) === undefined) return null;
  itemsAt(keys, to);
  const [item = ''] = take(keys, from, side, 1);
  push(toSide, false)(keys, [to, item]);
  return item;
}

function sideOf(word: string): Side {
  const side = word.toLowerCase();
  if (side !== 'left' && side !== 'right') throw new CommandError(SYNTAX);
  return side;
}

/** Takes items from the first list that has some. */
function popFirst(keys: Keys, [count = '', ...words]: readonly string[]): Reply {
  const n = positive(count, 'numkeys');
  const [where, option, wanted, ...more] = words.slice(n);
  if (
    where === undefined ||
    more.length > 0 ||
    (option !== undefined && (option.toUpperCase() !== 'COUNT' || wanted === undefined))
  )
    throw new CommandError(SYNTAX);
  const side = sideOf(where);
  const most = wanted === undefined ? 1 : positive(wanted, 'count');
  const key = words.slice(0, n).find((one) => itemsAt(keys, one) !== undefined);
  return key === undefined ? { none: 'list' } : [key, take(keys, key, side, most)];
}

export const listCalls: readonly (readonly [name: string, call: Call])[] = [
  ['lpush', writes(-3, push('left', false))],
  ['rpush', writes(-3, push('right', false))],
  ['lpushx', writes(-3, push('left', true))],
  ['rpushx', writes(-3, push('right', true))],
  ['lpop', writes(-2, pop('left'))],
  ['rpop', writes(-2, pop('right'))],
  ['lmpop', writes(-4, popFirst, { count: 1 })],
  ['llen', reads(2, (keys, [key = '']) => lengthOf(itemsAt(keys, key)))],
  ['lrange', reads(4, range)],
  ['lindex', reads(3, index)],
  ['lpos', reads(-3, position)],
  ['lset', writes(4, set)],
  ['lrem', writes(4, remove)],
  ['ltrim', writes(4, trim)],
  ['linsert', writes(5, insert)],
  [
    'rpoplpush',
    writes(3, (keys, [from = '', to = '']) => move(keys, from, to, 'right', 'left'), TWO),
  ],
  [
    'lmove',
    writes(
      5,
      (keys, [from = '', to = '', side = '', toSide = '']) =>
        move(keys, from, to, sideOf(side), sideOf(toSide)),
      TWO,
    ),
  ],
];
