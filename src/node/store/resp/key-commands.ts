import { randomInt } from 'node:crypto';
import { type Call, keysIn, SYNTAX } from '../kv/commands/call.ts';
import { calls } from '../kv/commands/table.ts';
import {
  type Due,
  type DueCondition,
  decodeScan,
  isWrongType,
  type KeyResponse,
  MAX_KEY,
  MAX_SCAN,
  MAX_VALUE,
  type ScanOp,
  type StoreKeyOp,
} from '../kv/operations.ts';
import { integerOf, NO_INTEGER } from '../parsing/numbers.ts';
import { blockingCommands, withBlockOption } from './blocking-commands.ts';
import { type Listing, longScan, SCAN_STEP } from './long-scan.ts';
import {
  count,
  type Host,
  isInteger,
  type KeyCommand,
  one,
  type Plan,
  plain,
  planned,
  type Read,
  type Run,
  reads,
  refuse,
  type ServerCommand,
  say,
  told,
  unlessFailed,
  unlessPart,
  writes,
} from './plan.ts';
import * as reply from './replies.ts';

/** The commands of Redis that are about keys. */

const lengthOf: Read = (response, version) =>
  response.type === 'value' ? reply.integer(response.value?.length ?? 0) : plain(response, version);

function increment(key: string, by: string, sign: 1 | -1): Plan {
  const n = integerOf(by);
  // Adding 0 turns -0 into 0.
  return n === undefined ? refuse(NO_INTEGER) : one({ type: 'increment', key, by: sign * n + 0 });
}

/** `GETRANGE`. Negative indices count from the end. */
function getRange([key = '', first = '', last = '']: readonly string[]): Plan {
  const start = integerOf(first);
  const end = integerOf(last);
  if (start === undefined || end === undefined) return refuse(NO_INTEGER);
  return one({ type: 'get', key }, (response, version) => {
    if (response.type !== 'value') return plain(response, version);
    const value = response.value ?? '';
    const place = (n: number): number => Math.max(0, n < 0 ? value.length + n : n);
    return reply.bulk(
      start < 0 && end < 0 && start > end ? '' : value.slice(place(start), place(end) + 1),
    );
  });
}

function setRange([key = '', offset = '', value = '']: readonly string[]): Plan {
  const at = integerOf(offset);
  if (at === undefined) return refuse(NO_INTEGER);
  if (at < 0) return refuse('offset is out of range');
  if (at > MAX_VALUE)
    return refuse(`a value of more than ${at} bytes is too long: at most ${MAX_VALUE}`);
  return one({ type: 'write', key, value, at });
}

function setMany(args: readonly string[]): Plan {
  if (args.length % 2 === 1) return refuse("wrong number of arguments for 'mset' command");
  const ops: StoreKeyOp[] = [];
  for (let n = 0; n < args.length; n += 2)
    ops.push({ type: 'set', key: args[n] ?? '', value: args[n + 1] ?? '' });
  return planned(ops, (responses) => unlessFailed(responses, () => reply.OK));
}

function getMany(keys: readonly string[]): Plan {
  return planned(
    keys.map((key) => ({ type: 'get', key })),
    (responses, version) => {
      // As in Redis, a key of another type counts as missing. Any other error is the answer.
      const values = responses.map(
        (r): KeyResponse => (isWrongType(r) ? { type: 'value', value: null } : r),
      );
      return unlessFailed(values, () => reply.array(values.map((r) => plain(r, version))));
    },
  );
}

const removes: KeyCommand = {
  ...writes(-2, (keys) => count(keys.map((key) => ({ type: 'delete', key })))),
  keys: [1, -1, 1],
};

/** The unit of a time argument, and whether it is relative or absolute. */
interface Unit {
  readonly milliseconds: 1 | 1000;
  readonly is: 'after' | 'at';
}

/** The units by their option in `SET` and `GETEX`. */
const UNITS = {
  EX: { milliseconds: 1000, is: 'after' },
  PX: { milliseconds: 1, is: 'after' },
  EXAT: { milliseconds: 1000, is: 'at' },
  PXAT: { milliseconds: 1, is: 'at' },
} as const satisfies Readonly<Record<string, Unit>>;
const isUnit = (option: string): option is keyof typeof UNITS => Object.hasOwn(UNITS, option);

/** Times beyond about 140,000 years are refused, so that all sums stay exact. */
const FURTHEST = 2 ** 52;

/** Parses a time argument. Returns a message if it is invalid. */
function dueOf(text: string, { milliseconds, is }: Unit, command: string): Due | string {
  if (!isInteger(text)) return NO_INTEGER;
  const time = Number(text) * milliseconds;
  if (Math.abs(time) > FURTHEST) return `invalid expire time in '${command}' command`;
  return is === 'at' ? { at: time } : { after: time };
}

/** Like `dueOf`, but the time must be positive. */
function positiveDueOf(text: string, unit: Unit, command: string): Due | string {
  const due = dueOf(text, unit, command);
  const isPast = typeof due === 'object' && ('at' in due ? due.at : due.after) <= 0;
  return isPast ? `invalid expire time in '${command}' command` : due;
}

/** The options of `SET` and `GETEX`. */
interface Options {
  readonly due?: Due | 'kept' | null;
  readonly when?: 'absent' | 'present';
  readonly old?: true;
}

/** @param known the options that the command accepts in addition to times */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one case for each option
function optionsOf(
  command: string,
  words: readonly string[],
  known: readonly string[],
): Options | string {
  let options: Options = {};
  let time: readonly [option: keyof typeof UNITS, text: string] | undefined;
  for (let n = 0; n < words.length; n++) {
    const option = (words[n] ?? '').toUpperCase();
    const isFree = time === undefined && options.due === undefined;
    if (isUnit(option)) {
      const text = words[++n];
      if (text === undefined || (!isFree && time?.[0] !== option)) return SYNTAX;
      time = [option, text];
    } else if (!known.includes(option)) return SYNTAX;
    else if (option === 'GET') options = { ...options, old: true };
    else if (option === 'KEEPTTL' || option === 'PERSIST') {
      const due = option === 'KEEPTTL' ? 'kept' : null;
      if (!isFree && options.due !== due) return SYNTAX;
      options = { ...options, due };
    } else {
      const when = option === 'NX' ? 'absent' : 'present';
      if ((options.when ?? when) !== when) return SYNTAX;
      options = { ...options, when };
    }
  }
  if (time === undefined) return options;
  const due = positiveDueOf(time[1], UNITS[time[0]], command);
  return typeof due === 'string' ? due : { ...options, due };
}

/** The reply of `SET`: OK, or null if its condition failed. */
const okOrNothing: Read = (response, version) => {
  if (response.type !== 'done') return plain(response, version);
  return response.changed ? reply.OK : reply.nothing(version);
};

function set([key = '', value = '', ...words]: readonly string[]): Plan {
  const options = optionsOf('set', words, ['NX', 'XX', 'GET', 'KEEPTTL']);
  if (typeof options === 'string') return refuse(options);
  const { due, ...rest } = options;
  // Without an expiry time, `set` is used because all versions support it.
  return one(
    due === undefined || due === null
      ? { type: 'set', key, value, ...rest }
      : { type: 'put', key, value, due, ...rest },
    okOrNothing,
  );
}

function setUntil(command: string, unit: Unit): KeyCommand {
  return writes(4, ([key = '', time = '', value = '']) => {
    const due = positiveDueOf(time, unit, command);
    return typeof due === 'string'
      ? refuse(due)
      : one({ type: 'put', key, value, due }, okOrNothing);
  });
}

function getUntil([key = '', ...words]: readonly string[]): Plan {
  const options = optionsOf('getex', words, ['PERSIST']);
  if (options === SYNTAX) return refuse(options);
  // As in Redis, an invalid time is not an error if the key is missing.
  if (typeof options === 'string')
    return one({ type: 'get', key }, (response, version) =>
      response.type === 'value' && response.value !== null
        ? reply.error('ERR', options)
        : plain(response, version),
    );
  const { due } = options;
  return one(
    due === undefined || due === 'kept'
      ? { type: 'get', key }
      : { type: 'expire', key, due, old: true },
  );
}

const CONDITIONS: Readonly<Record<string, DueCondition>> = {
  NX: 'never',
  XX: 'some',
  GT: 'later',
  LT: 'earlier',
};

function expire(command: string, unit: Unit): KeyCommand {
  return writes(-3, ([key = '', time = '', ...words]) => {
    const when: DueCondition[] = [];
    for (const word of words) {
      const name = word.toUpperCase();
      const condition = Object.hasOwn(CONDITIONS, name) ? CONDITIONS[name] : undefined;
      if (condition === undefined) return refuse(`Unsupported option ${word}`);
      when.push(condition);
    }
    if (when.includes('never') && when.some((condition) => condition !== 'never'))
      return refuse('NX and XX, GT or LT options at the same time are not compatible');
    if (when.includes('later') && when.includes('earlier'))
      return refuse('GT and LT options at the same time are not compatible');
    const due = dueOf(time, unit, command);
    return typeof due === 'string'
      ? refuse(due)
      : one({ type: 'expire', key, due, ...(when.length > 0 && { when }) });
  });
}

/** Rounds milliseconds to seconds. Negative results are passed through. */
const inSeconds: Read = (response, version) => {
  if (response.type !== 'integer' || response.value < 0) return plain(response, version);
  return reply.integer(Math.floor((response.value + 500) / 1000));
};

const showDue = (as: 'at' | 'left', read?: Read): KeyCommand =>
  reads(2, ([key = '']) => one({ type: 'due', key, as }, read));

/** Adapts a command that the log stores as words. */
function callOf(name: string, { arity, writes, keys, parts, isDrawn }: Call): KeyCommand {
  const type = writes ? 'call' : 'ask';
  const plan = (args: readonly string[]): Plan => {
    const words = [name, ...args];
    const op: StoreKeyOp = {
      type,
      key: keysIn(words, keys)[0] ?? '',
      words,
      ...(isDrawn && { seed: randomInt(2 ** 32) }),
    };
    return (parts && unlessPart(name, parts, args)) ?? one(op, told());
  };
  return { arity, writes, keys, parts, plan };
}

export const keyCommands: ReadonlyMap<string, KeyCommand> = new Map<string, KeyCommand>([
  ['set', writes(-3, set)],
  ['setex', setUntil('setex', UNITS.EX)],
  ['psetex', setUntil('psetex', UNITS.PX)],
  ['getex', writes(-2, getUntil)],
  ['expire', expire('expire', UNITS.EX)],
  ['pexpire', expire('pexpire', UNITS.PX)],
  ['expireat', expire('expireat', UNITS.EXAT)],
  ['pexpireat', expire('pexpireat', UNITS.PXAT)],
  ['persist', writes(2, ([key = '']) => one({ type: 'expire', key, due: null, when: ['some'] }))],
  ['ttl', showDue('left', inSeconds)],
  ['pttl', showDue('left')],
  ['expiretime', showDue('at', inSeconds)],
  ['pexpiretime', showDue('at')],
  ['get', reads(2, ([key = '']) => one({ type: 'get', key }))],
  [
    'setnx',
    writes(3, ([key = '', value = '']) => one({ type: 'set', key, value, when: 'absent' })),
  ],
  ['getset', writes(3, ([key = '', value = '']) => one({ type: 'set', key, value, old: true }))],
  ['getdel', writes(2, ([key = '']) => one({ type: 'delete', key, old: true }))],
  ['del', removes],
  ['unlink', removes],
  ['exists', reads(-2, (keys) => count(keys.map((key) => ({ type: 'exists', key }))))],
  ['touch', reads(-2, (keys) => count(keys.map((key) => ({ type: 'exists', key }))))],
  ['append', writes(3, ([key = '', value = '']) => one({ type: 'write', key, value }))],
  ['getrange', reads(4, getRange)],
  ['setrange', writes(4, setRange)],
  ['strlen', reads(2, ([key = '']) => one({ type: 'get', key }, lengthOf))],
  ['incr', writes(2, ([key = '']) => increment(key, '1', 1))],
  ['decr', writes(2, ([key = '']) => increment(key, '1', -1))],
  ['incrby', writes(3, ([key = '', by = '']) => increment(key, by, 1))],
  ['decrby', writes(3, ([key = '', by = '']) => increment(key, by, -1))],
  ['mget', reads(-2, getMany)],
  ['mset', { ...writes(-3, setMany), keys: [1, -1, 2] }],
  // CAS is not a Redis command. It sets the value if it equals the expected one, and returns
  // whether it did.
  [
    'cas',
    writes(4, ([key = '', expected = '', value = '']) =>
      one({ type: 'compareAndSet', key, expected, value }),
    ),
  ],
  ...[...calls].map(([name, call]) => [name, withBlockOption(name, callOf(name, call))] as const),
  ...blockingCommands,
]);

/** A SCAN cursor is the group's number times this, plus the 32-bit cursor within the group. */
const PLACES = 2 ** 32;

/** Plans an operation on every group. */
function everywhere(
  type: 'size' | 'clear',
  host: Host,
  answer: (responses: readonly KeyResponse[]) => string,
): Plan {
  const ops = host.firstKeys().map((key) => ({ type, key }));
  return planned(ops, (responses) => unlessFailed(responses, () => answer(responses)));
}

const sizeOfAll: Run = (_, __, host) =>
  everywhere('size', host, (responses) =>
    reply.integer(responses.reduce((sum, r) => sum + (r.type === 'integer' ? r.value : 0), 0)),
  );

const clearAll: Run = ([how = 'SYNC', ...more], _, host) => {
  if (more.length > 0 || !/^a?sync$/i.test(how)) return refuse(SYNTAX);
  return everywhere('clear', host, () => reply.OK);
};

function listingOf(response: KeyResponse): Listing {
  const { keys = [], next = null } =
    (response.type === 'value' ? decodeScan(response.value ?? '') : undefined) ?? {};
  return { count: keys.length, text: keys.map(reply.bulk).join(''), next };
}

/**
 * Plans scans. Outside a transaction, a long scan is spread over several turns of the event loop.
 */
function scanning(
  ops: readonly ScanOp[],
  { server }: Host,
  answer: (listings: readonly Listing[]) => string,
): Plan {
  const plan = planned(ops, (responses) =>
    unlessFailed(responses, () => answer(responses.map(listingOf))),
  );
  const run = async (): Promise<string> => {
    const listings: Listing[] = [];
    for (const op of ops) {
      const listing = await longScan(server, op);
      if (typeof listing === 'string') return listing;
      listings.push(listing);
    }
    return answer(listings);
  };
  return ops.some((op) => op.count > SCAN_STEP) ? { ...plan, run } : plan;
}

/** Encodes the keys of several listings as one array. */
function keysReply(listings: readonly Listing[]): string {
  return listings.reduce(
    (all, { text }) => all + text,
    `*${listings.reduce((sum, one) => sum + one.count, 0)}\r\n`,
  );
}

const keys: Run = ([match = ''], _, host) => {
  if (match.length > MAX_KEY) return refuse(TOO_LONG);
  const ops = host
    .firstKeys()
    .map((key): ScanOp => ({ type: 'scan', key, from: 0, count: Number.MAX_SAFE_INTEGER, match }));
  return scanning(ops, host, (listings) =>
    listings.every(({ next }) => next === null)
      ? keysReply(listings)
      : reply.error(
          'ERR',
          `there are too many keys for one answer (at most ${MAX_SCAN} bytes): use SCAN`,
        ),
  );
};

const TOO_LONG = `a pattern is too long: at most ${MAX_KEY} bytes`;
const NOTHING_LEFT = reply.array([reply.bulk('0'), reply.array([])]);

const scan: Run = ([cursor = '', ...options], _, host) => {
  if (!/^\d{0,20}$/.test(cursor) || BigInt(cursor) >= 2n ** 64n) return refuse('invalid cursor');
  let count = 10;
  let match: string | undefined;
  let kind: string | undefined;
  for (let n = 0; n < options.length; n += 2) {
    const name = options[n]?.toUpperCase();
    const value = options[n + 1];
    if (value === undefined) return refuse(SYNTAX);
    if (name === 'COUNT') {
      const wanted = integerOf(value);
      if (wanted === undefined) return refuse(NO_INTEGER);
      if (wanted < 1) return refuse(SYNTAX);
      count = wanted;
    } else if (name === 'MATCH') match = value;
    else if (name === 'TYPE') kind = value.toLowerCase();
    else return refuse(SYNTAX);
  }
  if (match !== undefined && match.length > MAX_KEY) return refuse(TOO_LONG);
  const group = Math.floor(Number(cursor) / PLACES);
  const all = host.firstKeys();
  const key = all[group];
  if (key === undefined) return say(NOTHING_LEFT);
  const filters = { ...(match !== undefined && { match }), ...(kind !== undefined && { kind }) };
  return scanning(
    [{ type: 'scan', key, from: Number(cursor) % PLACES, count, ...filters }],
    host,
    (listings) => {
      const within = listings[0]?.next ?? null;
      const after = group + 1 < all.length ? (group + 1) * PLACES : 0;
      return reply.array([
        reply.bulk(String(within === null ? after : group * PLACES + within)),
        keysReply(listings),
      ]);
    },
  );
};

/** The commands that cover the keys of all groups. */
export const scanCommands: readonly (readonly [name: string, command: ServerCommand])[] = [
  ['dbsize', [0, 0, sizeOfAll]],
  ['keys', [1, 1, keys]],
  ['scan', [1, Number.POSITIVE_INFINITY, scan]],
  ['flushall', [0, Number.POSITIVE_INFINITY, clearAll]],
  ['flushdb', [0, Number.POSITIVE_INFINITY, clearAll]],
];
