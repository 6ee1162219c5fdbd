import type { Value } from '../data/store.ts';
import { type Call, integer, OK, ONE, type Reply, reads, SYNTAX, TWO, writes } from './call.ts';
import { hashCalls } from './hash.ts';
import { CommandError, type Keys } from './keys.ts';
import { listCalls } from './list.ts';
import { setCalls } from './set.ts';
import { sortedSetCalls } from './sorted-set.ts';
import { sortedSetRangeCalls } from './sorted-set-ranges.ts';
import { sortedSetUnionCalls } from './sorted-set-unions.ts';
import { claimCalls } from './stream-claims.ts';
import { entryCalls } from './stream-entries.ts';
import { groupCalls, infoCalls } from './stream-group-calls.ts';
import { textCalls } from './string.ts';

/**
 * The table of all commands that the log stores as words, and the commands that work on keys of any
 * type.
 */

function typeOf(value: Value | undefined): string {
  if (value === undefined) return 'none';
  return typeof value === 'string' ? 'string' : value.type;
}

function rename(keys: Keys, from: string, to: string, mustBeFree: boolean): Reply {
  const { store } = keys;
  const value = store.value(from);
  const due = store.due(from);
  if (value === undefined) throw new CommandError('no such key');
  if (mustBeFree && store.has(to)) return 0;
  if (from !== to) {
    keys.replace(from, undefined);
    keys.replace(to, value, due);
  }
  return mustBeFree ? 1 : OK;
}

function copy(keys: Keys, [from = '', to = '', ...words]: readonly string[]): Reply {
  let mustBeFree = true;
  for (let n = 0; n < words.length; n++) {
    const option = words[n]?.toUpperCase();
    if (option === 'REPLACE') mustBeFree = false;
    else if (option !== 'DB' || n + 1 === words.length) throw new CommandError(SYNTAX);
    // There is one database.
    else if (integer(words[++n] ?? '') !== 0) throw new CommandError('DB index is out of range');
  }
  if (from === to) throw new CommandError('source and destination objects are the same');
  const { store } = keys;
  const value = store.value(from);
  if (value === undefined || (mustBeFree && store.has(to))) return 0;
  keys.replace(to, value, store.due(from));
  return 1;
}

const genericCalls: readonly (readonly [name: string, call: Call])[] = [
  ['type', reads(2, ({ store }, [key = '']) => ({ ok: typeOf(store.value(key)) }), ONE)],
  ['rename', writes(3, (keys, [from = '', to = '']) => rename(keys, from, to, false), TWO)],
  ['renamenx', writes(3, (keys, [from = '', to = '']) => rename(keys, from, to, true), TWO)],
  ['copy', writes(-3, copy, TWO)],
];

/** The commands by name, in lower case. */
export const calls: ReadonlyMap<string, Call> = new Map([
  ...genericCalls,
  ...textCalls,
  ...listCalls,
  ...hashCalls,
  ...setCalls,
  ...sortedSetCalls,
  ...sortedSetRangeCalls,
  ...sortedSetUnionCalls,
  ...entryCalls,
  ...groupCalls,
  ...claimCalls,
  ...infoCalls,
]);
