import { countOf, entriesOf, find, withEntry, withoutEntry } from '../data/hash-table.ts';
import type { Entry } from '../data/page.ts';
import type { Members } from '../data/types.ts';
import {
  atLeast,
  type Call,
  draws,
  integer,
  type KeyPlaces,
  popCount,
  positive,
  type Reply,
  reads,
  SYNTAX,
  TWO,
  writes,
} from './call.ts';
import { CommandError, type Keys } from './keys.ts';
import { drawn } from './random.ts';
import { scanElements, scans } from './scan.ts';

/** The commands of Redis on sets. */

const has = (set: Members | undefined, member: string): boolean =>
  find(set?.members, member) !== undefined;

const sizeOf = (set: Members | undefined): number => countOf(set?.members);

function withMember(set: Members | undefined, key: string): Members {
  return set !== undefined && has(set, key)
    ? set
    : { type: 'set', members: withEntry(set?.members, key, '') };
}

function withoutMember(set: Members | undefined, key: string): Members | undefined {
  const members = withoutEntry(set?.members, key);
  return members === set?.members ? set : members && { type: 'set', members };
}

const nameOf = ({ key }: Entry): readonly string[] => [key];

function* namesIn(set: Members | undefined): Generator<string> {
  for (const { key } of entriesOf(set?.members)) yield key;
}

/** @returns the number of members added or removed */
function changed(
  keys: Keys,
  key: string,
  members: readonly string[],
  change: (set: Members | undefined, member: string) => Members | undefined,
): number {
  const before = keys.get(key, 'set');
  const set = members.reduce(change, before);
  if (set !== before) keys.put(key, set);
  return Math.abs(sizeOf(set) - sizeOf(before));
}

function areMembers(keys: Keys, [key = '', ...members]: readonly string[]): Reply {
  const set = keys.get(key, 'set');
  return members.map((member) => (has(set, member) ? 1 : 0));
}

function move(keys: Keys, [from = '', to = '', member = '']: readonly string[]): Reply {
  const source = keys.get(from, 'set');
  if (source === undefined) return 0;
  const target = keys.get(to, 'set');
  if (!has(source, member)) return 0;
  if (from === to) return 1;
  keys.put(from, withoutMember(source, member));
  keys.put(to, withMember(target, member));
  return 1;
}

function pop(keys: Keys, [key = '', count, ...more]: readonly string[]): Reply {
  if (more.length > 0) throw new CommandError(SYNTAX);
  const n = count === undefined ? 1 : popCount(count);
  const set = keys.get(key, 'set');
  const members = set === undefined ? [] : drawn(set.members, n, keys.seed, nameOf);
  if (members.length > 0)
    keys.put(key, members.length === sizeOf(set) ? undefined : members.reduce(withoutMember, set));
  return count === undefined ? (members[0] ?? null) : { set: members };
}

function draw(keys: Keys, [key = '', count, ...more]: readonly string[]): Reply {
  if (more.length > 0) throw new CommandError(SYNTAX);
  const n = count === undefined ? 1 : integer(count);
  const set = keys.get(key, 'set');
  const members = set === undefined ? [] : drawn(set.members, n, keys.seed, nameOf);
  return count === undefined ? (members[0] ?? null) : members;
}

type Sets = readonly (Members | undefined)[];

const setsAt = (keys: Keys, names: readonly string[]): Sets =>
  names.map((key) => keys.get(key, 'set'));
const bySize = (sets: Sets): Sets => sets.toSorted((a, b) => sizeOf(a) - sizeOf(b));

/** Yields the intersection, by testing the members of the smallest set. */
function* common(sets: Sets): Generator<string> {
  const [least, ...others] = bySize(sets);
  for (const name of namesIn(least)) if (others.every((set) => has(set, name))) yield name;
}

const intersection = (sets: Sets): Members | undefined => withAll(undefined, common(sets));

function withAll(set: Members | undefined, names: Iterable<string>): Members | undefined {
  let all = set;
  for (const name of names) all = withMember(all, name);
  return all;
}

/** Adds the other sets' members to the largest set. */
function union(sets: Sets): Members | undefined {
  const [largest, ...others] = bySize(sets).toReversed();
  return others.reduce((all, set) => withAll(all, namesIn(set)), largest);
}

/**
 * Computes the difference by iterating over the first set or over the others, whichever is smaller.
 */
function difference([first, ...others]: Sets): Members | undefined {
  const size = others.reduce((sum, set) => sum + sizeOf(set), 0);
  if (first === undefined || size === 0) return first;
  let rest: Members | undefined = first;
  if (size < sizeOf(first)) {
    for (const set of others) for (const name of namesIn(set)) rest = withoutMember(rest, name);
    return rest;
  }
  rest = undefined;
  for (const name of namesIn(first))
    if (!others.some((set) => has(set, name))) rest = withMember(rest, name);
  return rest;
}

const ALL: KeyPlaces = [1, -1, 1];

function told(combine: (sets: Sets) => Members | undefined): Call {
  return reads(-2, (keys, names) => ({ set: [...namesIn(combine(setsAt(keys, names)))] }), ALL);
}

function stored(combine: (sets: Sets) => Members | undefined): Call {
  const store = (keys: Keys, [to = '', ...names]: readonly string[]): Reply => {
    const set = combine(setsAt(keys, names));
    keys.replace(to, set);
    return sizeOf(set);
  };
  return writes(-3, store, ALL);
}

function countCommon(keys: Keys, [count = '', ...words]: readonly string[]): Reply {
  const n = positive(count, 'numkeys');
  if (n > words.length)
    throw new CommandError("Number of keys can't be greater than number of args");
  let limit = 0;
  for (let at = n; at < words.length; at += 2) {
    const value = words[at + 1];
    if (words[at]?.toUpperCase() !== 'LIMIT' || value === undefined) throw new CommandError(SYNTAX);
    limit = atLeast(0, value, "LIMIT can't be negative");
  }
  let found = 0;
  for (const _ of common(setsAt(keys, words.slice(0, n)))) {
    found += 1;
    if (found === limit) break;
  }
  return found;
}

export const setCalls: readonly (readonly [name: string, call: Call])[] = [
  ['sadd', writes(-3, (keys, [key = '', ...members]) => changed(keys, key, members, withMember))],
  [
    'srem',
    writes(-3, (keys, [key = '', ...members]) => changed(keys, key, members, withoutMember)),
  ],
  [
    'sismember',
    reads(3, (keys, [key = '', member = '']) => (has(keys.get(key, 'set'), member) ? 1 : 0)),
  ],
  ['smismember', reads(-3, areMembers)],
  ['scard', reads(2, (keys, [key = '']) => sizeOf(keys.get(key, 'set')))],
  ['smembers', reads(2, (keys, [key = '']) => ({ set: [...namesIn(keys.get(key, 'set'))] }))],
  ['spop', draws(writes(-2, pop))],
  ['srandmember', draws(reads(-2, draw))],
  ['smove', writes(4, move, TWO)],
  ['sinter', reads(-2, (keys, names) => ({ set: [...common(setsAt(keys, names))] }), ALL)],
  ['sintercard', reads(-3, countCommon, { count: 1 })],
  ['sinterstore', stored(intersection)],
  ['sunion', told(union)],
  ['sunionstore', stored(union)],
  ['sdiff', told(difference)],
  ['sdiffstore', stored(difference)],
  ['sscan', scans('set', ({ members }, words) => scanElements(members, words, nameOf))],
];
