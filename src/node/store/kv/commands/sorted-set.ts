import { doubleOf, doubleText, NO_DOUBLE } from '../../parsing/numbers.ts';
import { numberAt, packedNumber } from '../data/bytes.ts';
import { find, hashOf, withEntries, withEntry, withoutEntry } from '../data/hash-table.ts';
import type { Entry } from '../data/page.ts';
import {
  countWhile,
  itemsOf,
  lengthOf,
  type Sequence,
  slice,
  withItem,
  without,
} from '../data/sequence.ts';
import type { Scored, SortedSet } from '../data/types.ts';
import {
  type Call,
  draws,
  integer,
  popCount,
  positive,
  type Reply,
  reads,
  SYNTAX,
  writes,
} from './call.ts';
import { CommandError, type Keys } from './keys.ts';
import { drawn } from './random.ts';
import { scanElements, scans } from './scan.ts';

/** Sorted sets, and the commands of Redis on their members. */

/** Orders members by score, and then by their bytes. */
export function isBefore(a: Scored, b: Scored): boolean {
  return a.score < b.score || (a.score === b.score && a.key < b.key);
}

/** Returns a member's rank. */
function rankInOrder(order: Sequence<Scored>, one: Scored): number {
  return countWhile(order, (other) => isBefore(other, one));
}

export function memberOf(set: SortedSet | undefined, key: string): Scored | undefined {
  const packed = find(set?.members, key);
  return packed === undefined ? undefined : { key, score: numberAt(packed) };
}

/** Adds members to the index by name. */
export function indexed(
  members: SortedSet['members'],
  added: Iterable<Scored>,
): SortedSet['members'] {
  return withEntries(
    members,
    Array.from(added, ({ key, score }) => ({ hash: hashOf(key), key, value: packedNumber(score) })),
  );
}

export function withScore(set: SortedSet | undefined, key: string, score: number): SortedSet {
  const old = memberOf(set, key);
  if (set !== undefined && old?.score === score) return set;
  // Adding 0 turns -0 into 0.
  const one: Scored = { key, score: score + 0 };
  const rest = old === undefined ? set?.order : without(set?.order, rankInOrder(set?.order, old));
  return {
    type: 'zset',
    members: withEntry(set?.members, key, packedNumber(one.score)),
    order: withItem(rest, rankInOrder(rest, one), one),
  };
}

/** Removes the members with ranks in [from, to). Returns `undefined` if none is left. */
export function withoutPlaces(set: SortedSet, from: number, to: number): SortedSet | undefined {
  const order = without(set.order, from, to);
  if (order === undefined) return undefined;
  let { members } = set;
  for (const { key } of itemsOf(slice(set.order, from, to))) members = withoutEntry(members, key);
  return { type: 'zset', members, order };
}

/** Builds the reply for members, with or without their scores. */
export function show(members: Iterable<Scored>, hasScores: boolean): Reply {
  const shown: Reply[] = [];
  for (const { key, score } of members) {
    shown.push(key);
    if (hasScores) shown.push(said(score));
  }
  return hasScores ? { pairs: shown } : shown;
}

const shownInScan = ({ key, value }: Entry): readonly string[] => [
  key,
  doubleText(numberAt(value)),
];

const said = (score: number): Reply => ({ double: doubleText(score) });

/** @throws CommandError if the text is not a number */
export function double(text: string, otherwise: string = NO_DOUBLE): number {
  const n = doubleOf(text);
  if (n === undefined) throw new CommandError(otherwise);
  return n;
}

const OPTIONS = ['NX', 'XX', 'GT', 'LT', 'CH', 'INCR'] as const;
type Option = (typeof OPTIONS)[number];
type Options = ReadonlySet<Option>;

/** Parses the leading options. */
function optionsOf(words: readonly string[]): readonly Option[] {
  const found: Option[] = [];
  for (const word of words) {
    const option = OPTIONS.find((name) => name === word.toUpperCase());
    if (option === undefined) break;
    found.push(option);
  }
  return found;
}

function check(options: Options, count: number): void {
  const isNew = options.has('NX');
  const isGreater = options.has('GT');
  const isLess = options.has('LT');
  if (isNew && options.has('XX'))
    throw new CommandError('XX and NX options at the same time are not compatible');
  if ((isNew && (isGreater || isLess)) || (isGreater && isLess))
    throw new CommandError('GT, LT, and/or NX options at the same time are not compatible');
  if (options.has('INCR') && count > 1)
    throw new CommandError('INCR option supports a single increment-element pair');
}

/** Returns a member's new score, or `undefined` if the options prevent the update. */
function scoreOf(old: number | undefined, given: number, options: Options): number | undefined {
  if (old === undefined) return options.has('XX') ? undefined : given;
  if (options.has('NX')) return undefined;
  const score = options.has('INCR') ? old + given : given;
  if (Number.isNaN(score)) throw new CommandError('resulting score is not a number (NaN)');
  return (options.has('LT') && score >= old) || (options.has('GT') && score <= old)
    ? undefined
    : score;
}

function add(
  keys: Keys,
  [key = '', ...words]: readonly string[],
  own: readonly Option[] = [],
): Reply {
  const found = optionsOf(words);
  const pairs = words.slice(found.length);
  if (pairs.length === 0 || pairs.length % 2 === 1) throw new CommandError(SYNTAX);
  const options: Options = new Set([...own, ...found]);
  check(options, pairs.length / 2);
  const scores = pairs.filter((_, n) => n % 2 === 0).map((text) => double(text));
  const before = keys.get(key, 'zset');
  let set: SortedSet | undefined = before;
  let changed: number = 0;
  let last: number | undefined;
  for (const [n, given] of scores.entries()) {
    const member = pairs[2 * n + 1] ?? '';
    const score = scoreOf(memberOf(set, member)?.score, given, options);
    if (score === undefined) continue;
    const next = withScore(set, member, score);
    if (next !== set) changed += 1;
    [set, last] = [next, score];
  }
  if (set !== before) keys.put(key, set);
  if (options.has('INCR')) return last === undefined ? null : said(last);
  return options.has('CH') ? changed : lengthOf(set?.order) - lengthOf(before?.order);
}

function remove(keys: Keys, [key = '', ...members]: readonly string[]): Reply {
  const before = keys.get(key, 'zset');
  let set = before;
  for (const member of members) {
    const old = memberOf(set, member);
    if (set === undefined || old === undefined) continue;
    const place = rankInOrder(set.order, old);
    set = withoutPlaces(set, place, place + 1);
  }
  if (set !== before) keys.put(key, set);
  return lengthOf(before?.order) - lengthOf(set?.order);
}

function score(keys: Keys, key: string, members: readonly string[]): readonly Reply[] {
  const set = keys.get(key, 'zset');
  return members.map((member) => {
    const found = memberOf(set, member);
    return found === undefined ? null : said(found.score);
  });
}

function rank(keys: Keys, [key = '', member = '']: readonly string[], isBackwards: boolean): Reply {
  const set = keys.get(key, 'zset');
  const found = memberOf(set, member);
  if (set === undefined || found === undefined) return null;
  const place = rankInOrder(set.order, found);
  return isBackwards ? lengthOf(set.order) - 1 - place : place;
}

type End = 'min' | 'max';

/** Takes members from one end, the outermost first. */
function take(keys: Keys, key: string, end: End, count: number): readonly Scored[] {
  const set = keys.get(key, 'zset');
  const length = lengthOf(set?.order);
  const n = Math.min(count, length);
  if (set === undefined || n === 0) return [];
  const [from, to] = end === 'min' ? [0, n] : [length - n, length];
  keys.put(key, withoutPlaces(set, from, to));
  const taken = [...itemsOf(slice(set.order, from, to))];
  return end === 'min' ? taken : taken.toReversed();
}

function pop(end: End): Call['run'] {
  return (keys, [key = '', count, ...more]) => {
    if (more.length > 0) throw new CommandError(SYNTAX);
    if (count === undefined)
      return take(keys, key, end, 1).flatMap((one) => [one.key, said(one.score)]);
    return show(take(keys, key, end, popCount(count)), true);
  };
}

function endOf(word: string): End {
  const end = word.toLowerCase();
  if (end !== 'min' && end !== 'max') throw new CommandError(SYNTAX);
  return end;
}

/** Takes members from the first sorted set that has some. */
function popFirst(keys: Keys, [count = '', ...words]: readonly string[]): Reply {
  const n = positive(count, 'numkeys');
  const [where, option, wanted, ...more] = words.slice(n);
  if (where === undefined) throw new CommandError(SYNTAX);
  const end = endOf(where);
  if (option !== undefined && (option.toUpperCase() !== 'COUNT' || wanted === undefined))
    throw new CommandError(SYNTAX);
  const most = wanted === undefined ? 1 : positive(wanted, 'count');
  if (more.length > 0) throw new CommandError(SYNTAX);
  const key = words.slice(0, n).find((one) => keys.get(one, 'zset') !== undefined);
  if (key === undefined) return { none: 'list' };
  return [key, take(keys, key, end, most).map((one) => [one.key, said(one.score)])];
}

function draw(keys: Keys, [key = '', count, option, ...more]: readonly string[]): Reply {
  const n = count === undefined ? 1 : integer(count);
  if (more.length > 0 || (option !== undefined && option.toUpperCase() !== 'WITHSCORES'))
    throw new CommandError(SYNTAX);
  const set = keys.get(key, 'zset');
  const names = set === undefined ? [] : drawn(set.members, n, keys.seed, (one) => [one.key]);
  if (count === undefined) return names[0] ?? null;
  return show(
    names.flatMap((name) => memberOf(set, name) ?? []),
    option !== undefined,
  );
}

export const sortedSetCalls: readonly (readonly [name: string, call: Call])[] = [
  ['zadd', writes(-4, (keys, args) => add(keys, args))],
  ['zincrby', writes(4, (keys, args) => add(keys, args, ['INCR']))],
  ['zrem', writes(-3, remove)],
  ['zcard', reads(2, (keys, [key = '']) => lengthOf(keys.get(key, 'zset')?.order))],
  ['zscore', reads(3, (keys, [key = '', member = '']) => score(keys, key, [member])[0] ?? null)],
  ['zmscore', reads(-3, (keys, [key = '', ...members]) => score(keys, key, members))],
  ['zrank', reads(3, (keys, args) => rank(keys, args, false))],
  ['zrevrank', reads(3, (keys, args) => rank(keys, args, true))],
  ['zpopmin', writes(-2, pop('min'))],
  ['zpopmax', writes(-2, pop('max'))],
  ['zmpop', writes(-4, popFirst, { count: 1 })],
  ['zrandmember', draws(reads(-2, draw))],
  ['zscan', scans('zset', ({ members }, words) => scanElements(members, words, shownInScan))],
];
