import { itemAt, itemsOf, lengthOf, type Sequence, slice } from '../data/sequence.ts';
import type { Consumer, Group, Stream, StreamId } from '../data/types.ts';
import { type Call, integer, misread, OK, type Reply, reads, writes } from './call.ts';
import { CommandError, type Keys } from './keys.ts';
import { EMPTY, entriesAfter, entryAt, entryReply } from './stream-entries.ts';
import {
  advanced,
  consumerOf,
  groupOf,
  lagOf,
  owed,
  pendingAt,
  seen,
  settled,
  withGroup,
  withoutConsumer,
  withoutGroup,
} from './stream-groups.ts';
import { exact, idIn, idText, NO_ID, oneMore, placesAfter } from './stream-ids.ts';
import { readRequest, STREAMS } from './stream-request.ts';

/** The Redis commands that manage consumer groups, read through them, and describe streams. */

const noGroup = (key: string, name: string): CommandError =>
  new CommandError(`NOGROUP No such consumer group '${name}' for key name '${key}'`);

/** Parses the options of `XGROUP CREATE` and `XGROUP SETID`. */
function optionsIn(
  part: string,
  words: readonly string[],
): { readonly read: number | undefined; readonly creates: boolean } {
  let read: number | undefined;
  let creates: boolean = false;
  for (let n = 0; n < words.length; n++) {
    const option = words[n]?.toUpperCase();
    const next = words[n + 1];
    if (option === 'MKSTREAM' && part.toLowerCase() === 'create') creates = true;
    else if (option === 'ENTRIESREAD' && next !== undefined) {
      const count = integer(next);
      if (count < -1) throw new CommandError('value for ENTRIESREAD must be positive or -1');
      read = count === -1 ? undefined : count;
      n += 1;
    } else throw misread('XGROUP', part);
  }
  return { read, creates };
}

function create(
  keys: Keys,
  part: string,
  [key = '', name = '', text = '', ...words]: readonly string[],
): Reply {
  const { read, creates } = optionsIn(part, words);
  const stream = keys.get(key, 'stream') ?? (creates ? EMPTY : undefined);
  if (stream === undefined) throw new CommandError(NO_STREAM);
  if (words.length > 3) throw misread('XGROUP', part);
  const last = text === '$' ? stream.last : exact(idIn(text));
  if (groupOf(stream, name) !== undefined)
    throw new CommandError('BUSYGROUP Consumer Group name already exists');
  keys.put(key, withGroup(stream, { name, last, read, pending: undefined, consumers: undefined }));
  return OK;
}

const NO_STREAM =
  'The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.';

function setId(
  stream: Stream,
  group: Group,
  part: string,
  [text = '', ...words]: readonly string[],
): Stream {
  const { read } = optionsIn(part, words);
  if (words.length > 2) throw misread('XGROUP', part);
  const last = text === '$' ? stream.last : text === '-' ? NO_ID : exact(idIn(text));
  return withGroup(stream, { ...group, last, read });
}

/** `XGROUP` */
function manage(keys: Keys, [part = '', ...words]: readonly string[]): Reply {
  const [key = '', name = '', consumer = '', ...more] = words;
  const wanted = part.toLowerCase();
  if (wanted === 'create') return create(keys, part, words);
  if (wanted === 'setid') optionsIn(part, more);
  const stream = keys.get(key, 'stream');
  if (stream === undefined) throw new CommandError(NO_STREAM);
  const group = groupOf(stream, name);
  if (group === undefined) {
    if (wanted === 'destroy') return 0;
    throw noGroup(key, name);
  }
  const before = consumerOf(group, consumer);
  switch (wanted) {
    case 'destroy':
      keys.put(key, withoutGroup(stream, name));
      return 1;
    case 'setid':
      keys.put(key, setId(stream, group, part, words.slice(2)));
      return OK;
    case 'createconsumer':
      if (before === undefined) keys.put(key, withGroup(stream, seen(group, consumer, keys.now)));
      return before === undefined ? 1 : 0;
    case 'delconsumer':
      if (before !== undefined) keys.put(key, withGroup(stream, withoutConsumer(group, consumer)));
      return lengthOf(before?.pending);
    default:
      throw misread('XGROUP', part);
  }
}

/** Delivers new entries, which become pending unless NOACK is given. */
function readNew(
  stream: Stream,
  before: Group,
  consumer: string,
  count: number,
  isDone: boolean,
  now: number,
): readonly [Group, Reply] {
  let group = before;
  const entries = entriesAfter(stream, before.last, count);
  for (const { id } of entries) {
    group = advanced(stream, group, id);
    if (!isDone) group = owed(group, { id, consumer, at: now, count: 1 });
  }
  return [group, entries.map(entryReply)];
}

/** Delivers a consumer's pending entries again. For deleted entries it returns only the IDs. */
function readAgain(
  stream: Stream,
  before: Group,
  consumer: string,
  after: StreamId,
  count: number,
  now: number,
): readonly [Group, Reply] {
  let group = before;
  const own = consumerOf(before, consumer)?.pending;
  const found = [...itemsOf(slice(own, ...placesAfter(own, after, count)))].map(({ id }): Reply => {
    const entry = entryAt(stream.entries, id);
    const pending = pendingAt(group, id);
    if (entry === undefined || pending === undefined) return [idText(id), { none: 'list' }];
    group = owed(group, { ...pending, at: now, count: oneMore(pending.count) });
    return entryReply(entry);
  });
  return [group, found];
}

const NO_END =
  'The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.';

/** `XREADGROUP` */
function read(keys: Keys, words: readonly string[]): Reply {
  const { count, streams, isDone, group: [name, consumer] = [] } = readRequest('xreadgroup', words);
  if (name === undefined || consumer === undefined)
    throw new CommandError('Missing GROUP option for XREADGROUP');
  const after = streams.map(([key, text]): StreamId | undefined => {
    if (groupOf(keys.get(key, 'stream'), name) === undefined)
      throw new CommandError(
        `NOGROUP No such key '${key}' or consumer group '${name}' in XREADGROUP with GROUP option`,
      );
    if (text === '$') throw new CommandError(NO_END);
    return text === '>' ? undefined : idIn(text);
  });
  const named = streams.flatMap(([key], n): readonly Reply[] => {
    const id = after[n];
    const stream = keys.get(key, 'stream');
    const group = groupOf(stream, name);
    if (stream === undefined || group === undefined) return [];
    if (id === undefined && entriesAfter(stream, group.last, 1).length === 0) return [];
    const known = seen(group, consumer, keys.now);
    const [next, said] =
      id === undefined
        ? readNew(stream, known, consumer, count, isDone, keys.now)
        : readAgain(stream, known, consumer, id, count, keys.now);
    keys.put(key, withGroup(stream, next));
    return [key, said];
  });
  return named.length === 0 ? { none: 'list' } : { named };
}

/** `XACK` */
function acknowledge(keys: Keys, [key = '', name = '', ...words]: readonly string[]): Reply {
  const stream = keys.get(key, 'stream');
  const group = groupOf(stream, name);
  if (stream === undefined || group === undefined) return 0;
  const rest = words.map((word) => idIn(word)).reduce(settled, group);
  if (rest !== group) keys.put(key, withGroup(stream, rest));
  return lengthOf(group.pending) - lengthOf(rest.pending);
}

const PARTS: ReadonlyMap<string, number> = new Map([
  ['create', -5],
  ['setid', -5],
  ['destroy', 4],
  ['createconsumer', 5],
  ['delconsumer', 5],
]);

export const groupCalls: readonly (readonly [name: string, call: Call])[] = [
  ['xgroup', { ...writes(-2, manage, [2, 2, 1]), parts: PARTS }],
  ['xreadgroup', writes(-7, read, STREAMS)],
  ['xack', writes(-4, acknowledge)],
];

/** Parses `FULL [COUNT n]` of `XINFO STREAM`. Returns `undefined` for the short form. */
function countIn(
  part: string,
  [full, option, text, ...more]: readonly string[],
): number | undefined {
  if (full === undefined) return undefined;
  const isWhole = full.toUpperCase() === 'FULL' && more.length === 0;
  if (
    !isWhole ||
    (option !== undefined && (option.toUpperCase() !== 'COUNT' || text === undefined))
  )
    throw misread('XINFO', part);
  const count = text === undefined ? 10 : integer(text);
  return count < 0 ? 10 : count === 0 ? Number.POSITIVE_INFINITY : count;
}

/** The number of entries per node of Redis's radix tree. */
const NODE = 100;

const first = <T>(items: Sequence<T>, count: number): readonly T[] => [
  ...itemsOf(slice(items, 0, Math.min(count, lengthOf(items)))),
];

function consumerFully(group: Group, { name, seen, pending }: Consumer, count: number): Reply {
  const own = first(pending, count).map(({ id }): Reply => {
    const one = pendingAt(group, id);
    return [idText(id), one?.at ?? 0, one?.count ?? 0];
  });
  return { map: ['name', name, 'seen-time', seen, 'pel-count', lengthOf(pending), 'pending', own] };
}

function groupFully(stream: Stream, group: Group, count: number): Reply {
  const { name, last, read, pending, consumers } = group;
  const all = first(pending, count).map(
    (one): Reply => [idText(one.id), one.consumer, one.at, one.count],
  );
  return {
    map: [
      ...[
        'name',
        name,
        'last-delivered-id',
        idText(last),
        'entries-read',
        read ?? null,
        'lag',
        lagOf(stream, group) ?? null,
      ],
      ...['pel-count', lengthOf(pending), 'pending', all],
      ...['consumers', [...itemsOf(consumers)].map((one) => consumerFully(group, one, count))],
    ],
  };
}

function streamReply(stream: Stream, count: number | undefined): Reply {
  const { entries, last, removed, added, groups } = stream;
  const length = lengthOf(entries);
  const oldest = itemAt(entries, 0);
  const newest = itemAt(entries, length - 1);
  const nodes = Math.ceil(length / NODE);
  const head = [
    ...[
      'length',
      length,
      'radix-tree-keys',
      nodes,
      'radix-tree-nodes',
      nodes + 1,
      'last-generated-id',
      idText(last),
    ],
    ...[
      'max-deleted-entry-id',
      idText(removed),
      'entries-added',
      added,
      'recorded-first-entry-id',
      idText(oldest?.id ?? NO_ID),
    ],
  ];
  if (count === undefined) {
    const ends = [
      'first-entry',
      oldest ? entryReply(oldest) : null,
      'last-entry',
      newest ? entryReply(newest) : null,
    ];
    return { map: [...head, 'groups', lengthOf(groups), ...ends] };
  }
  const all = [...itemsOf(groups)].map((group) => groupFully(stream, group, count));
  return { map: [...head, 'entries', first(entries, count).map(entryReply), 'groups', all] };
}

function groupReply(stream: Stream, group: Group): Reply {
  const { name, consumers, pending, last, read } = group;
  return {
    map: [
      ...[
        'name',
        name,
        'consumers',
        lengthOf(consumers),
        'pending',
        lengthOf(pending),
        'last-delivered-id',
        idText(last),
      ],
      ...['entries-read', read ?? null, 'lag', lagOf(stream, group) ?? null],
    ],
  };
}

function info(keys: Keys, [part = '', key = '', ...words]: readonly string[]): Reply {
  const stream = keys.get(key, 'stream');
  if (stream === undefined) throw new CommandError('no such key');
  const wanted = part.toLowerCase();
  if (wanted === 'stream') return streamReply(stream, countIn(part, words));
  if (wanted === 'groups')
    return [...itemsOf(stream.groups)].map((group) => groupReply(stream, group));
  const [name = ''] = words;
  const group = groupOf(stream, name);
  if (group === undefined) throw noGroup(key, name);
  return [...itemsOf(group.consumers)].map((one) => ({
    map: [
      'name',
      one.name,
      'pending',
      lengthOf(one.pending),
      'idle',
      Math.max(0, keys.now - one.seen),
    ],
  }));
}

const ABOUT: ReadonlyMap<string, number> = new Map([
  ['consumers', 4],
  ['groups', 3],
  ['stream', -3],
]);

export const infoCalls: readonly (readonly [name: string, call: Call])[] = [
  ['xinfo', { ...reads(-2, info, [2, 2, 1]), parts: ABOUT }],
];
