import { nearestDoubleOf } from '../../parsing/numbers.ts';
import { countWhile, itemAt, itemsOf, lengthOf, type Sequence, slice } from '../data/sequence.ts';
import type { Scored, SortedSet } from '../data/types.ts';
import { type Call, integer, type Reply, reads, SYNTAX, TWO, writes } from './call.ts';
import { CommandError, type Keys } from './keys.ts';
import { rangeOf } from './list.ts';
import { indexed, show, withoutPlaces } from './sorted-set.ts';

/** The commands of Redis on ranges of sorted sets: by place, by score, and by name. */

type Order = Sequence<Scored>;
type By = 'place' | 'score' | 'name';

/** Finds the half-open range of ranks in a sorted set. */
type Range = (order: Order, isBackwards?: boolean) => readonly [from: number, to: number];

/** Where a range begins or ends. */
interface Bound {
  isBelow(one: Scored): boolean;
  isAbove(one: Scored): boolean;
}

const NO_SCORES = 'min or max is not a float';
const NO_NAMES = 'min or max not valid string range item';

/** Parses a score bound. A leading `(` makes it exclusive. */
function scoreBound(word: string): Bound {
  const isOpen = word.startsWith('(');
  // As in Redis, everything after a zero byte is ignored, and an empty string is 0.
  const [text = ''] = word.slice(isOpen ? 1 : 0).split('\0', 1);
  const bound = text === '' ? 0 : nearestDoubleOf(text.replace(/^[ \t-\r]+/, ''));
  if (bound === undefined) throw new CommandError(NO_SCORES);
  return {
    isBelow: ({ score }) => score < bound || (isOpen && score === bound),
    isAbove: ({ score }) => score > bound || (isOpen && score === bound),
  };
}

/**
 * Parses a name bound, which is exclusive after `(` and inclusive after `[`. `-` and `+` are the
 * two ends.
 */
function nameBound(word: string): Bound {
  if (word === '-') return { isBelow: () => false, isAbove: () => true };
  if (word === '+') return { isBelow: () => true, isAbove: () => false };
  const isOpen = word.startsWith('(');
  const name = word.slice(1);
  if (!isOpen && !word.startsWith('[')) throw new CommandError(NO_NAMES);
  return {
    isBelow: ({ key }) => key < name || (isOpen && key === name),
    isAbove: ({ key }) => key > name || (isOpen && key === name),
  };
}

function between(min: Bound, max: Bound): Range {
  return (order) => {
    const from = countWhile(order, (one) => min.isBelow(one));
    const to = countWhile(order, (one) => !max.isAbove(one));
    return [from, Math.max(from, to)];
  };
}

/** Counts the leading items that satisfy a predicate. */
function leading(items: Iterable<Scored>, isSo: (one: Scored) => boolean): number {
  let count = 0;
  for (const one of items) {
    if (!isSo(one)) break;
    count += 1;
  }
  return count;
}

/**
 * Names are sorted only if all scores are equal. Otherwise this scans linearly from the end at
 * which reading starts, as Redis does for small sets, so that no member outside the bounds is
 * included.
 */
function betweenNames(min: Bound, max: Bound): Range {
  return (order, isBackwards = false) => {
    const end = lengthOf(order) - 1;
    const first = itemAt(order, 0);
    const last = itemAt(order, end);
    if (first === undefined || last === undefined || first.score === last.score)
      return between(min, max)(order);
    if (min.isBelow(last) || max.isAbove(first)) return [0, 0];
    if (isBackwards) {
      const to = end + 1 - leading(itemsOf(order, end, true), (one) => max.isAbove(one));
      return [to - leading(itemsOf(order, to - 1, true), (one) => !min.isBelow(one)), to];
    }
    const from = leading(itemsOf(order), (one) => min.isBelow(one));
    return [from, from + leading(itemsOf(order, from), (one) => !max.isAbove(one))];
  };
}

/** @throws CommandError if the bounds are invalid */
function parsedRange(by: By, min: string, max: string): Range {
  if (by === 'score') return between(scoreBound(min), scoreBound(max));
  if (by === 'name') return betweenNames(nameBound(min), nameBound(max));
  rangeOf(min, max, 0);
  return (order) => rangeOf(min, max, lengthOf(order));
}

const count = (by: By): Call =>
  reads(4, (keys, [key = '', min = '', max = '']) => {
    const range = parsedRange(by, min, max);
    const [from, to] = range(keys.get(key, 'zset')?.order);
    return to - from;
  });

const remove = (by: By): Call =>
  writes(4, (keys, [key = '', min = '', max = '']) => {
    const range = parsedRange(by, min, max);
    const set = keys.get(key, 'zset');
    const [from, to] = range(set?.order);
    if (set !== undefined && from < to) keys.put(key, withoutPlaces(set, from, to));
    return to - from;
  });

/** The options that a command's name fixes. The others may come from its arguments. */
interface Ranging {
  readonly by?: By;
  readonly isBackwards?: boolean;
  readonly isStored?: true;
}

interface Options {
  readonly by: By;
  readonly isBackwards: boolean;
  readonly hasScores: boolean;
  readonly offset: number;
  /** A negative limit means no limit. */
  readonly limit: number;
}

// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one case for each option
function optionsOf(words: readonly string[], own: Ranging): Options {
  let { by, isBackwards } = own;
  let hasScores = false;
  let offset = 0;
  let limit = -1;
  for (let n = 0; n < words.length; n++) {
    const option = words[n]?.toUpperCase();
    if (option === 'WITHSCORES' && !own.isStored) hasScores = true;
    else if (option === 'LIMIT' && n + 2 < words.length)
      [offset, limit] = [integer(words[++n] ?? ''), integer(words[++n] ?? '')];
    else if (option === 'REV' && isBackwards === undefined) isBackwards = true;
    else if (option === 'BYLEX' && by === undefined) by = 'name';
    else if (option === 'BYSCORE' && by === undefined) by = 'score';
    else throw new CommandError(SYNTAX);
  }
  if (limit !== -1 && (by ?? 'place') === 'place')
    throw new CommandError(
      'syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX',
    );
  if (hasScores && by === 'name')
    throw new CommandError('syntax error, WITHSCORES not supported in combination with BYLEX');
  return { by: by ?? 'place', isBackwards: isBackwards ?? false, hasScores, offset, limit };
}

/** Applies LIMIT to a range. A reversed range is counted from its end. */
function limited(
  [from, to]: readonly [from: number, to: number],
  { by, isBackwards, offset, limit }: Options,
): readonly [number, number] {
  if (by === 'place') return [from, to];
  if (offset < 0) return [0, 0];
  const most = limit < 0 ? Number.POSITIVE_INFINITY : limit;
  if (isBackwards) return [Math.max(from, to - offset - most), Math.max(from, to - offset)];
  return [Math.min(to, from + offset), Math.min(to, from + offset + most)];
}

/** Returns the members of a range in ascending order, and the parsed options. */
function membersIn(
  keys: Keys,
  [key = '', first = '', last = '', ...words]: readonly string[],
  own: Ranging,
): readonly [Order, Options] {
  const options = optionsOf(words, own);
  const { by, isBackwards } = options;
  const range =
    isBackwards && by !== 'place' ? parsedRange(by, last, first) : parsedRange(by, first, last);
  const order = keys.get(key, 'zset')?.order;
  const [from, to] = limited(range(order, isBackwards), options);
  const length = lengthOf(order);
  return [
    isBackwards && by === 'place'
      ? slice(order, length - to, length - from)
      : slice(order, from, to),
    options,
  ];
}

const range = (own: Ranging): Call =>
  reads(-4, (keys, args) => {
    const [members, { isBackwards, hasScores }] = membersIn(keys, args, own);
    return show(itemsOf(members, isBackwards ? lengthOf(members) - 1 : 0, isBackwards), hasScores);
  });

/** Builds a sorted set from members that are already in order. */
export function sortedSetOf(order: Order): SortedSet | undefined {
  return order && { type: 'zset', members: indexed(undefined, itemsOf(order)), order };
}

function store(keys: Keys, [to = '', ...args]: readonly string[]): Reply {
  const [members] = membersIn(keys, args, { isStored: true });
  keys.replace(to, sortedSetOf(members));
  return lengthOf(members);
}

export const sortedSetRangeCalls: readonly (readonly [name: string, call: Call])[] = [
  ['zcount', count('score')],
  ['zlexcount', count('name')],
  ['zremrangebyrank', remove('place')],
  ['zremrangebyscore', remove('score')],
  ['zremrangebylex', remove('name')],
  ['zrange', range({})],
  ['zrevrange', range({ by: 'place', isBackwards: true })],
  ['zrangebyscore', range({ by: 'score', isBackwards: false })],
  ['zrevrangebyscore', range({ by: 'score', isBackwards: true })],
  ['zrangebylex', range({ by: 'name', isBackwards: false })],
  ['zrevrangebylex', range({ by: 'name', isBackwards: true })],
  ['zrangestore', writes(-5, store, TWO)],
];
