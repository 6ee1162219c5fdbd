import { itemAt, itemsOf, lengthOf, slice } from '../data/sequence.ts';
import type { Group, Pending, Stream, StreamId } from '../data/types.ts';
import { atLeast, type Call, integer, type Reply, reads, SYNTAX, writes } from './call.ts';
import { CommandError, type Keys } from './keys.ts';
import { entryAt, entryReply } from './stream-entries.ts';
import { consumerOf, groupOf, owed, pendingAt, seen, settled, withGroup } from './stream-groups.ts';
import {
  compareIds,
  exact,
  type IdRange,
  idIn,
  idText,
  NO_ID,
  oneMore,
  placesIn,
  rangeIn,
} from './stream-ids.ts';

/** The Redis commands on a consumer group's pending entries: XPENDING, XCLAIM and XAUTOCLAIM. */

/** @throws CommandError, WrongType */
function groupAt(keys: Keys, key: string, name: string): readonly [Stream, Group] {
  const stream = keys.get(key, 'stream');
  const group = groupOf(stream, name);
  if (stream === undefined || group === undefined)
    throw new CommandError(`NOGROUP No such key '${key}' or consumer group '${name}'`);
  return [stream, group];
}

/** The summary form of XPENDING: the count, the ID range and the count per consumer. */
function summary({ pending, consumers }: Group): Reply {
  const first = itemAt(pending, 0);
  const last = itemAt(pending, lengthOf(pending) - 1);
  if (first === undefined || last === undefined) return [0, null, null, { none: 'list' }];
  const owners = [...itemsOf(consumers)].filter((one) => one.pending !== undefined);
  return [
    lengthOf(pending),
    idText(first.id),
    idText(last.id),
    owners.map((one) => [one.name, String(lengthOf(one.pending))]),
  ];
}

interface Wanted {
  readonly idle: number;
  readonly count: number;
  readonly range: IdRange;
  readonly consumer: string | undefined;
}

function wantedIn(words: readonly string[]): Wanted {
  if (words.length < 3 || words.length > 6) throw new CommandError(SYNTAX);
  const hasIdle = words[0]?.toUpperCase() === 'IDLE';
  const idle = hasIdle ? integer(words[1] ?? '') : 0;
  if (hasIdle && words.length < 5) throw new CommandError(SYNTAX);
  const [first = '', last = '', count = '', consumer] = hasIdle ? words.slice(2) : words;
  return { idle, count: Math.max(0, integer(count)), range: rangeIn(first, last), consumer };
}

/** `XPENDING` */
function pending(keys: Keys, [key = '', name = '', ...words]: readonly string[]): Reply {
  const wanted = words.length === 0 ? undefined : wantedIn(words);
  const [, group] = groupAt(keys, key, name);
  if (wanted === undefined) return summary(group);
  const { idle, count, range, consumer } = wanted;
  const owned = consumer === undefined ? group.pending : consumerOf(group, consumer)?.pending;
  const said: Reply[] = [];
  if (count === 0) return said;
  for (const { id } of itemsOf(
    slice<{ readonly id: StreamId }>(owned, ...placesIn(owned, range)),
  )) {
    const one = pendingAt(group, id);
    if (one === undefined || (idle !== 0 && keys.now - one.at < idle)) continue;
    said.push([idText(id), one.consumer, Math.max(0, keys.now - one.at), one.count]);
    if (said.length === count) break;
  }
  return said;
}

interface Claim {
  /** The new delivery time and count. By default, they are now and one more than before. */
  at?: number;
  count?: number;
  last: StreamId;
  /** Also claims entries that are not pending. */
  isForced: boolean;
  /** Returns only the IDs, and does not count as a delivery. */
  onlyIds: boolean;
}

function isId(text: string): boolean {
  try {
    return idIn(text) !== undefined;
  } catch {
    return false;
  }
}

function claimIn(words: readonly string[], now: number): Claim {
  const claim: Claim = { last: NO_ID, isForced: false, onlyIds: false };
  for (let n = 0; n < words.length; n++) {
    const word = words[n] ?? '';
    const next = words[n + 1];
    const option = word.toUpperCase();
    const number = (): number =>
      integer(next ?? '', `Invalid ${option} option argument for XCLAIM`);
    if (option === 'FORCE') claim.isForced = true;
    else if (option === 'JUSTID') claim.onlyIds = true;
    else {
      if (next === undefined) throw new CommandError(`Unrecognized XCLAIM option '${word}'`);
      if (option === 'IDLE') claim.at = now - number();
      else if (option === 'TIME') claim.at = number();
      else if (option === 'RETRYCOUNT') claim.count = number();
      else if (option === 'LASTID') claim.last = exact(idIn(next));
      else throw new CommandError(`Unrecognized XCLAIM option '${word}'`);
      n += 1;
    }
  }
  return claim;
}

/** Returns a pending entry after a consumer has claimed it. */
function taken(
  { at, count = -1, onlyIds }: Claim,
  before: Pending,
  consumer: string,
  now: number,
): Pending {
  const isTime = at !== undefined && at >= 0 && at <= now;
  return {
    id: before.id,
    consumer,
    at: isTime ? at : now,
    count: count >= 0 ? count : onlyIds ? before.count : oneMore(before.count),
  };
}

/** `XCLAIM` */
function claim(
  keys: Keys,
  [key = '', name = '', consumer = '', idle = '', ...words]: readonly string[],
): Reply {
  const [stream, before] = groupAt(keys, key, name);
  const least = integer(idle, 'Invalid min-idle-time argument for XCLAIM');
  const end = words.findIndex((word) => !isId(word));
  const ids = (end < 0 ? words : words.slice(0, end)).map((word) => idIn(word));
  const wanted = claimIn(end < 0 ? [] : words.slice(end), keys.now);
  let group = compareIds(wanted.last, before.last) > 0 ? { ...before, last: wanted.last } : before;
  const said: Reply[] = [];
  for (const id of ids) {
    const entry = entryAt(stream.entries, id);
    const old = pendingAt(group, id);
    if (entry === undefined) group = settled(group, id);
    else if (old === undefined ? wanted.isForced : least <= 0 || keys.now - old.at >= least) {
      const one = old ?? { id, consumer, at: keys.now, count: 1 };
      group = owed(seen(group, consumer, keys.now), taken(wanted, one, consumer, keys.now));
      said.push(wanted.onlyIds ? idText(id) : entryReply(entry));
    }
  }
  if (group !== before) keys.put(key, withGroup(stream, group));
  return said;
}

function searchIn(words: readonly string[]): { readonly count: number; readonly onlyIds: boolean } {
  let count = 100;
  let onlyIds = false;
  for (let n = 0; n < words.length; n++) {
    const option = words[n]?.toUpperCase();
    const next = words[n + 1];
    if (option === 'COUNT' && next !== undefined) {
      count = atLeast(1, next, 'COUNT must be > 0');
      n += 1;
    } else if (option === 'JUSTID') onlyIds = true;
    else throw new CommandError(SYNTAX);
  }
  return { count, onlyIds };
}

/** XAUTOCLAIM examines at most this many times COUNT entries. */
const SCAN_FACTOR = 10;

/** `XAUTOCLAIM` */
function claimNext(
  keys: Keys,
  [key = '', name = '', consumer = '', idle = '', start = '', ...words]: readonly string[],
): Reply {
  const least = integer(idle, 'Invalid min-idle-time argument for XAUTOCLAIM');
  const range = rangeIn(start, '+');
  const { count: most, onlyIds } = searchIn(words);
  const [stream, before] = groupAt(keys, key, name);
  let group = before;
  const said: Reply[] = [];
  const gone: Reply[] = [];
  const [from] = placesIn(before.pending, range);
  let next = from;
  for (const one of itemsOf(before.pending, from)) {
    if (said.length + gone.length === most || next - from === most * SCAN_FACTOR) break;
    next += 1;
    const entry = entryAt(stream.entries, one.id);
    if (entry === undefined) {
      group = settled(group, one.id);
      gone.push(idText(one.id));
    } else if (least <= 0 || keys.now - one.at >= least) {
      const count = onlyIds ? one.count : oneMore(one.count);
      group = owed(seen(group, consumer, keys.now), { id: one.id, consumer, at: keys.now, count });
      said.push(onlyIds ? idText(one.id) : entryReply(entry));
    }
  }
  if (group !== before) keys.put(key, withGroup(stream, group));
  return [idText(itemAt(before.pending, next)?.id ?? NO_ID), said, gone];
}

export const claimCalls: readonly (readonly [name: string, call: Call])[] = [
  ['xpending', reads(-3, pending)],
  ['xclaim', writes(-6, claim)],
  ['xautoclaim', writes(-6, claimNext)],
];
