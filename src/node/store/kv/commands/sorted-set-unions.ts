import { countOf, entriesOf, find } from '../data/hash-table.ts';
import { itemsOf, lengthOf, sequenceOf } from '../data/sequence.ts';
import { WrongType } from '../data/store.ts';
import type { Scored } from '../data/types.ts';
import {
  atLeast,
  type Call,
  integer,
  type KeyPlaces,
  type Reply,
  reads,
  SYNTAX,
  writes,
} from './call.ts';
import { CommandError, type Keys } from './keys.ts';
import { double, isBefore, memberOf, show } from './sorted-set.ts';
import { sortedSetOf } from './sorted-set-ranges.ts';

/**
 * The Redis commands that combine sorted sets. A plain set may be an input, and its members then
 * have the score 1.
 */

type Operation = 'union' | 'inter' | 'diff';
type Aggregate = 'SUM' | 'MIN' | 'MAX';

interface Source {
  readonly size: number;
  scoreOf(member: string): number | undefined;
  members(): Iterable<Scored>;
}

const NOTHING: Source = { size: 0, scoreOf: () => undefined, members: () => [] };

function sourceOf({ store }: Keys, key: string): Source {
  const value = store.value(key);
  if (value === undefined) return NOTHING;
  if (typeof value === 'string' || (value.type !== 'zset' && value.type !== 'set'))
    throw new WrongType();
  if (value.type === 'set') {
    const { members } = value;
    const size = countOf(members);
    return {
      size,
      scoreOf: (member) => (find(members, member) === undefined ? undefined : 1),
      *members() {
        for (const { key: member } of entriesOf(members)) yield { key: member, score: 1 };
      },
    };
  }
  const { order } = value;
  return {
    size: lengthOf(order),
    scoreOf: (member) => memberOf(value, member)?.score,
    members: () => itemsOf(order),
  };
}

interface Options {
  readonly weights: readonly number[] | undefined;
  readonly aggregate: Aggregate;
  readonly hasScores: boolean;
  /** The maximum number of members to count, or 0 for no limit. */
  readonly limit: number;
}

/** Which options a command has. */
interface Known {
  readonly isStored?: true;
  readonly isCounted?: true;
}

function aggregateOf(word: string): Aggregate {
  const name = word.toUpperCase();
  if (name !== 'SUM' && name !== 'MIN' && name !== 'MAX') throw new CommandError(SYNTAX);
  return name;
}

function optionsOf(
  words: readonly string[],
  count: number,
  operation: Operation,
  { isStored, isCounted }: Known,
): Options {
  let options: Options = { weights: undefined, aggregate: 'SUM', hasScores: false, limit: 0 };
  const isScored = operation !== 'diff' && !isCounted;
  for (let n = 0; n < words.length; n++) {
    const option = words[n]?.toUpperCase();
    const left = words.length - n - 1;
    if (option === 'WEIGHTS' && isScored && left >= count) {
      options = {
        ...options,
        weights: words
          .slice(n + 1, n + 1 + count)
          .map((word) => double(word, 'weight value is not a float')),
      };
      n += count;
    } else if (option === 'AGGREGATE' && isScored && left > 0)
      options = { ...options, aggregate: aggregateOf(words[++n] ?? '') };
    else if (option === 'WITHSCORES' && !isStored && !isCounted)
      options = { ...options, hasScores: true };
    else if (option === 'LIMIT' && isCounted && left > 0)
      options = { ...options, limit: atLeast(0, words[++n] ?? '', "LIMIT can't be negative") };
    else throw new CommandError(SYNTAX);
  }
  return options;
}

/** Redis treats NaN as 0. */
const numberOf = (score: number): number => (Number.isNaN(score) ? 0 : score);

function aggregated(a: number, b: number, how: Aggregate): number {
  if (how === 'SUM') return numberOf(a + b);
  return (how === 'MIN' ? b < a : b > a) ? b : a;
}

type Weighted = readonly [source: Source, weight: number];

function union(all: readonly Weighted[], how: Aggregate): readonly Scored[] {
  const scores = new Map<string, number>();
  for (const [source, weight] of all) {
    for (const { key, score: own } of source.members()) {
      const before = scores.get(key);
      const score = numberOf(own * weight);
      scores.set(key, before === undefined ? score : aggregated(before, score, how));
    }
  }
  return Array.from(scores, ([key, score]) => ({ key, score }));
}

function* inter([first, ...others]: readonly Weighted[], how: Aggregate): Generator<Scored> {
  if (first === undefined) return;
  const [smallest, itsWeight] = first;
  for (const { key, score: own } of smallest.members()) {
    let score: number | undefined = numberOf(own * itsWeight);
    for (const [source, weight] of others) {
      const found = source.scoreOf(key);
      score = found === undefined ? undefined : aggregated(score, found * weight, how);
      if (score === undefined) break;
    }
    if (score !== undefined) yield { key, score };
  }
}

function* diff([first, ...others]: readonly Weighted[]): Generator<Scored> {
  for (const one of first?.[0].members() ?? [])
    if (others.every(([source]) => source.scoreOf(one.key) === undefined)) yield one;
}

/** Returns the combined members, unsorted, and the parsed options. */
function combined(
  keys: Keys,
  [count = '', ...words]: readonly string[],
  name: string,
  operation: Operation,
  known: Known,
): readonly [Iterable<Scored>, Options] {
  const n = integer(count);
  if (n < 1) throw new CommandError(`at least 1 input key is needed for '${name}' command`);
  if (n > words.length) throw new CommandError(SYNTAX);
  const sources = words.slice(0, n).map((key) => sourceOf(keys, key));
  const options = optionsOf(words.slice(n), n, operation, known);
  const { weights, aggregate } = options;
  const all = sources.map((source, i): Weighted => [source, weights?.[i] ?? 1]);
  if (operation === 'diff') return [diff(all), options];
  // Sort the sources by size, because sums of doubles depend on their order.
  const sorted = all.toSorted(([a], [b]) => a.size - b.size);
  return [operation === 'union' ? union(sorted, aggregate) : inter(sorted, aggregate), options];
}

const ordered = (members: Iterable<Scored>): readonly Scored[] =>
  [...members].sort((a, b) => (isBefore(a, b) ? -1 : 1));

const COUNTED: KeyPlaces = { count: 1 };

function shows(name: string, operation: Operation): readonly [string, Call] {
  const run: Call['run'] = (keys, args) => {
    const [members, { hasScores }] = combined(keys, args, name, operation, {});
    return show(ordered(members), hasScores);
  };
  return [name, reads(-3, run, COUNTED)];
}

function stores(name: string, operation: Operation): readonly [string, Call] {
  const run: Call['run'] = (keys, [to = '', ...args]) => {
    const [members] = combined(keys, args, name, operation, { isStored: true });
    // Adding 0 turns -0 into 0.
    const set = sortedSetOf(
      sequenceOf(ordered(members).map(({ key, score }) => ({ key, score: score + 0 }))),
    );
    keys.replace(to, set);
    return lengthOf(set?.order);
  };
  return [name, writes(-4, run, { count: 2, first: 1 })];
}

function count(keys: Keys, args: readonly string[]): Reply {
  const [members, { limit }] = combined(keys, args, 'zintercard', 'inter', { isCounted: true });
  let found = 0;
  for (const _ of members) {
    found += 1;
    if (found === limit) break;
  }
  return found;
}

export const sortedSetUnionCalls: readonly (readonly [name: string, call: Call])[] = [
  shows('zunion', 'union'),
  shows('zinter', 'inter'),
  shows('zdiff', 'diff'),
  stores('zunionstore', 'union'),
  stores('zinterstore', 'inter'),
  stores('zdiffstore', 'diff'),
  ['zintercard', reads(-3, count, COUNTED)],
];
