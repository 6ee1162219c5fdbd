import { itemAt, itemsOf, lengthOf, slice, withItem } from '../data/sequence.ts';
import { type Stream, type StreamEntry, type StreamId, streamEntry } from '../data/types.ts';
import { type Call, integer, OK, type Reply, reads, SYNTAX, writes } from './call.ts';
import { CommandError, type Keys } from './keys.ts';
import {
  addedId,
  byId,
  compareIds,
  countBelowId,
  exact,
  found,
  idIn,
  idText,
  NO_ID,
  oneMore,
  placesAfter,
  placesIn,
  rangeIn,
  removed,
  type WantedId,
  wantedIn,
} from './stream-ids.ts';
import { readRequest, STREAMS } from './stream-request.ts';

/** The commands of Redis on the entries of streams. */

export const EMPTY: Stream = {
  type: 'stream',
  entries: undefined,
  last: NO_ID,
  removed: NO_ID,
  added: 0,
};

export const entryReply = ({ id, fields }: StreamEntry): Reply => [idText(id), fields];

function add(keys: Keys, [key = '', ...words]: readonly string[]): Reply {
  const { trim, mustBe, id: wanted, rest: fields } = readOptions(words, true);
  if (wanted === undefined || fields.length === 0 || fields.length % 2 === 1)
    throw new CommandError("wrong number of arguments for 'xadd' command");
  if (wanted[0] === 0 && wanted[1] === 0)
    throw new CommandError('The ID specified in XADD must be greater than 0-0');
  const stream = keys.get(key, 'stream') ?? (mustBe ? undefined : EMPTY);
  if (stream === undefined) return null;
  const id = addedId(wanted, stream.last, keys.now);
  const entries = withItem(stream.entries, lengthOf(stream.entries), streamEntry(id, fields));
  const more = { ...stream, entries, last: id, added: oneMore(stream.added) };
  keys.put(key, trim === undefined ? more : trimmed(more, trim));
  return idText(id);
}

function trim(keys: Keys, [key = '', ...words]: readonly string[]): Reply {
  const { trim: wanted } = readOptions(words, false);
  const stream = keys.get(key, 'stream');
  if (stream === undefined || wanted === undefined) return 0;
  const left = trimmed(stream, wanted);
  if (left !== stream) keys.put(key, left);
  return lengthOf(stream.entries) - lengthOf(left.entries);
}

/** An entry by its ID. */
export const entryAt = (entries: Stream['entries'], id: StreamId): StreamEntry | undefined =>
  found(entries, byId(id));

function remove(keys: Keys, [key = '', ...words]: readonly string[]): Reply {
  const stream = keys.get(key, 'stream');
  if (stream === undefined) return 0;
  let { entries, removed: highest } = stream;
  for (const id of words.map((word) => idIn(word))) {
    const left = removed(entries, byId(id));
    if (left !== entries && compareIds(id, highest) > 0) highest = id;
    entries = left;
  }
  if (entries !== stream.entries) keys.put(key, { ...stream, entries, removed: highest });
  return lengthOf(stream.entries) - lengthOf(entries);
}

/** Returns the argument of `COUNT`, or infinity. */
function countIn(words: readonly string[]): number {
  let count = Number.POSITIVE_INFINITY;
  for (let n = 0; n < words.length; n += 2) {
    const name = words[n]?.toUpperCase();
    const text = words[n + 1];
    if (name !== 'COUNT' || text === undefined) throw new CommandError(SYNTAX);
    count = Math.max(0, integer(text));
  }
  return count;
}

function range(isBackwards: boolean): Call['run'] {
  return (keys, [key = '', first = '', last = '', ...words]) => {
    const wanted = isBackwards ? rangeIn(last, first) : rangeIn(first, last);
    const count = countIn(words);
    const stream = keys.get(key, 'stream');
    if (stream === undefined) return [];
    if (count === 0) return { none: 'list' };
    const [from, to] = placesIn(stream.entries, wanted);
    const some = slice(
      stream.entries,
      isBackwards ? Math.max(from, to - count) : from,
      isBackwards ? to : Math.min(to, from + count),
    );
    const entries = [...itemsOf(some)].map(entryReply);
    return isBackwards ? entries.toReversed() : entries;
  };
}

/** Entries after an ID. */
export function entriesAfter(
  { entries }: Stream,
  id: StreamId,
  count: number,
): readonly StreamEntry[] {
  return [...itemsOf(slice(entries, ...placesAfter(entries, id, count)))];
}

function read(keys: Keys, words: readonly string[]): Reply {
  const { count, streams } = readRequest('xread', words);
  const after = streams.map(([key, text]): StreamId => {
    const stream = keys.get(key, 'stream');
    if (text === '$') return stream?.last ?? NO_ID;
    if (text === '>')
      throw new CommandError(
        'The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.',
      );
    return idIn(text);
  });
  const named = streams.flatMap(([key], n): readonly Reply[] => {
    const stream = keys.get(key, 'stream');
    const entries = stream === undefined ? [] : entriesAfter(stream, after[n] ?? NO_ID, count);
    return entries.length === 0 ? [] : [key, entries.map(entryReply)];
  });
  return named.length === 0 ? { none: 'list' } : { named };
}

/** `XSETID` */
function setId(keys: Keys, [key = '', text = '', ...words]: readonly string[]): Reply {
  const id = idIn(text);
  let added: number | undefined;
  let removed: StreamId = NO_ID;
  for (let n = 0; n < words.length; n += 2) {
    const name = words[n]?.toUpperCase();
    const value = words[n + 1];
    if (value === undefined) throw new CommandError(SYNTAX);
    if (name === 'ENTRIESADDED') {
      added = integer(value);
      if (added < 0) throw new CommandError('entries_added must be positive');
    } else if (name === 'MAXDELETEDID') {
      removed = idIn(value);
      if (compareIds(id, removed) < 0)
        throw new CommandError(
          'The ID specified in XSETID is smaller than the provided max_deleted_entry_id',
        );
    } else throw new CommandError(SYNTAX);
  }
  const stream = keys.get(key, 'stream');
  if (stream === undefined) throw new CommandError('no such key');
  const length = lengthOf(stream.entries);
  const top = itemAt(stream.entries, length - 1)?.id ?? NO_ID;
  if (compareIds(id, top) < 0)
    throw new CommandError('The ID specified in XSETID is smaller than the target stream top item');
  if (added !== undefined && added < length)
    throw new CommandError(
      'The entries_added specified in XSETID is smaller than the target stream length',
    );
  keys.put(key, {
    ...stream,
    last: exact(id),
    added: added ?? stream.added,
    removed: compareIds(removed, NO_ID) === 0 ? stream.removed : exact(removed),
  });
  return OK;
}

export const entryCalls: readonly (readonly [name: string, call: Call])[] = [
  ['xadd', writes(-5, add)],
  ['xlen', reads(2, (keys, [key = '']) => lengthOf(keys.get(key, 'stream')?.entries))],
  ['xrange', reads(-4, range(false))],
  ['xrevrange', reads(-4, range(true))],
  ['xdel', writes(-3, remove)],
  ['xtrim', writes(-4, trim)],
  ['xread', reads(-4, read, STREAMS)],
  ['xsetid', writes(-3, setId)],
];

/** The trimming options of `XADD` and `XTRIM`. */
interface Trim {
  /** The number of entries to keep, or the lowest ID to keep. */
  readonly keep: number | StreamId;
  /** The maximum number of entries to remove. */
  readonly limit: number;
}

interface Found {
  keep?: number | StreamId;
  isAbout: boolean;
  limit?: number;
  mustBe: boolean;
  id?: WantedId;
}

function least(text: string, name: string): number {
  const n = integer(text);
  if (n < 0) throw new CommandError(`The ${name} argument must be >= 0.`);
  return n;
}

/** Reads `MAXLEN` or `MINID`. Returns how many words it has. */
function readKept(found: Found, [name = '', ...words]: readonly string[]): number {
  if (found.keep !== undefined)
    throw new CommandError(
      'syntax error, MAXLEN and MINID options at the same time are not compatible',
    );
  const [sign = '', next] = words;
  const hasSign = next !== undefined && (sign === '~' || sign === '=');
  const text = hasSign ? next : sign;
  found.isAbout = hasSign && sign === '~';
  found.keep = name.toUpperCase() === 'MAXLEN' ? least(text, 'MAXLEN') : idIn(text);
  return hasSign ? 3 : 2;
}

function trimOf({ keep, isAbout, limit }: Found, isAdding: boolean): Trim | undefined {
  if (keep === undefined) {
    if (limit)
      throw new CommandError(
        'syntax error, LIMIT cannot be used without specifying a trimming strategy',
      );
    if (!isAdding)
      throw new CommandError('syntax error, XTRIM must be called with a trimming strategy');
  }
  if (limit !== undefined && !isAbout)
    throw new CommandError('syntax error, LIMIT cannot be used without the special ~ option');
  return keep === undefined ? undefined : { keep, limit: limit || Number.POSITIVE_INFINITY };
}

/** The parsed arguments between the key and the fields. */
interface Options {
  readonly trim: Trim | undefined;
  readonly mustBe: boolean;
  /** `undefined` if the arguments contain no ID. */
  readonly id: WantedId | undefined;
  readonly rest: readonly string[];
}

/** @param isAdding whether it is for `XADD`, where an ID ends the options @throws CommandError */
function readOptions(words: readonly string[], isAdding: boolean): Options {
  const found: Found = { isAbout: false, mustBe: false };
  let at = 0;
  while (at < words.length && found.id === undefined) {
    const [word = '', next] = words.slice(at, at + 2);
    const option = word.toUpperCase();
    if (next !== undefined && (option === 'MAXLEN' || option === 'MINID'))
      at += readKept(found, words.slice(at, at + 3));
    else if (next !== undefined && option === 'LIMIT') {
      found.limit = least(next, 'LIMIT');
      at += 2;
    } else {
      if (!isAdding) throw new CommandError(SYNTAX);
      if (option === 'NOMKSTREAM') found.mustBe = true;
      else found.id = wantedIn(word);
      at += 1;
    }
  }
  return {
    trim: trimOf(found, isAdding),
    mustBe: found.mustBe,
    id: found.id,
    rest: words.slice(at),
  };
}

/** Removes a stream's oldest entries. Unlike XDEL, this does not update `removed`. */
function trimmed(stream: Stream, { keep, limit }: Trim): Stream {
  const length = lengthOf(stream.entries);
  const unwanted = typeof keep === 'number' ? length - keep : countBelowId(stream.entries, keep);
  return unwanted <= 0
    ? stream
    : { ...stream, entries: slice(stream.entries, Math.min(unwanted, limit), length) };
}
