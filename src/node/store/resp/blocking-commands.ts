import { isList, type KeyPlaces, keysIn, type Reply, SYNTAX, TWO } from '../kv/commands/call.ts';
import { idText } from '../kv/commands/stream-ids.ts';
import { readRequest, type StreamRequest } from '../kv/commands/stream-request.ts';
import type { Store } from '../kv/data/store.ts';
import type { StructureType } from '../kv/data/types.ts';
import type { StoreKeyOp } from '../kv/operations.ts';
import { type KeyCommand, one, type Plan, type Read, refuse, told, writes } from './plan.ts';
import type { Awaited, Blocking } from './waits.ts';

/** The blocking Redis commands. Each is implemented by retrying its non-blocking counterpart. */

/** Parses a timeout in seconds to milliseconds. Returns a message if it is invalid. */
function limitOf(text: string): number | string {
  const seconds = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text) ? Number(text) : Number.NaN;
  if (Number.isNaN(seconds)) return 'timeout is not a float or out of range';
  if (seconds < 0) return 'timeout is negative';
  if (seconds * 1000 > 2 ** 63) return 'timeout is out of range';
  return seconds === 0 ? Number.POSITIVE_INFINITY : Math.ceil(seconds * 1000);
}

const asIs = told();

/** Flattens nested lists. */
function flat(said: Reply): readonly Reply[] {
  return isList(said) ? said.flatMap(flat) : [said];
}

/** Flattens the reply of LMPOP or ZMPOP into that of BLPOP or BZPOPMIN. */
const first = told((said) => (isList(said) ? flat(said) : said));

type Pop = 'lmpop' | 'zmpop';

function waiting(
  limit: number | string,
  type: StructureType,
  op: StoreKeyOp,
  awaited: readonly Awaited[],
  read: Read,
): Plan {
  if (typeof limit === 'string') return refuse(limit);
  const plan = one(op, read);
  return plan.refusal === undefined
    ? { ...plan, blocking: { limit, takes: true, type, awaited } }
    : plan;
}

const call = (key: string, words: readonly string[]): StoreKeyOp => ({ type: 'call', key, words });

/** @param args `numkeys key... side [COUNT count]` */
function pop(name: Pop, timeout: string, args: readonly string[], read: Read): Plan {
  const keys = keysIn([name, ...args], { count: 1 });
  // A valid command has at most three words after its keys, and an invalid one never waits.
  const options = args.slice(1 + keys.length, 4 + keys.length);
  const awaited = keys.map((key) => ({ key, op: call(key, [name, '1', key, ...options]) }));
  return waiting(
    limitOf(timeout),
    name === 'lmpop' ? 'list' : 'zset',
    call(keys[0] ?? '', [name, ...args]),
    awaited,
    read,
  );
}

/** A blocking move waits only for its source. */
function move(name: string, timeout: string, from: string, ...args: readonly string[]): Plan {
  const op = call(from, [name, from, ...args]);
  return waiting(limitOf(timeout), 'list', op, [{ key: from, op }], asIs);
}

const blocks = (arity: number, keys: KeyPlaces, plan: KeyCommand['plan']): KeyCommand => ({
  ...writes(arity, plan),
  waits: true,
  keys,
});

/** Takes one item of the first key that has some: `BLPOP key... timeout`. */
function takeFirst(name: Pop, side: string): KeyCommand {
  const plan = (args: readonly string[]): Plan =>
    pop(name, args.at(-1) ?? '', [String(args.length - 1), ...args.slice(0, -1), side], first);
  return blocks(-3, [1, -2, 1], plan);
}

/** `BLMPOP timeout numkeys key... side`. */
const takeSeveral = (name: Pop): KeyCommand =>
  blocks(-5, { count: 2 }, ([timeout = '', ...args]) => pop(name, timeout, args, asIs));

/** `BLMOVE`. */
function moveBetweenSides([
  from = '',
  to = '',
  side = '',
  toSide = '',
  timeout = '',
]: readonly string[]): Plan {
  return [side, toSide].every((word) => /^(left|right)$/i.test(word))
    ? move('lmove', timeout, from, to, side, toSide)
    : refuse(SYNTAX);
}

/** Returns a stream's last ID. */
function lastOf(store: Store, key: string): string {
  const value = store.value(key);
  return typeof value === 'object' && value.type === 'stream' ? idText(value.last) : '0-0';
}

/** Adds support for BLOCK to XREAD and XREADGROUP. Other commands are returned unchanged. */
export function withBlockOption(name: string, command: KeyCommand): KeyCommand {
  if (name !== 'xread' && name !== 'xreadgroup') return command;
  return {
    ...command,
    plan: (args) => {
      const plan = command.plan(args);
      const blocking = blockingOf(name, args);
      return blocking === undefined || plan.refusal !== undefined ? plan : { ...plan, blocking };
    },
  };
}

/** Returns how `XREAD` or `XREADGROUP` blocks, or `undefined` if it does not. */
function blockingOf(name: 'xread' | 'xreadgroup', args: readonly string[]): Blocking | undefined {
  let request: StreamRequest;
  try {
    request = readRequest(name, args);
  } catch {
    // The command itself reports the error.
    return undefined;
  }
  const { block, streams, count, group, isDone } = request;
  if (block === undefined) return undefined;
  const limit = block === 0 ? Number.POSITIVE_INFINITY : block;
  const options = [
    ...(group ? ['GROUP', ...group] : []),
    ...(isDone ? ['NOACK'] : []),
    ...(Number.isFinite(count) ? ['COUNT', String(count)] : []),
  ];
  const read = (some: StreamRequest['streams']): StoreKeyOp => ({
    type: name === 'xread' ? 'ask' : 'call',
    key: some[0]?.[0] ?? '',
    words: [name, ...options, 'STREAMS', ...some.map(([key]) => key), ...some.map(([, id]) => id)],
  });
  const each = (some: StreamRequest['streams']): readonly Awaited[] =>
    some.map((stream) => ({ key: stream[0], op: read([stream]) }));
  if (name === 'xreadgroup')
    return { limit, takes: true, type: 'stream', hasGroup: true, awaited: each(streams) };
  const from: Blocking['from'] = (store) => {
    const known = streams.map(([key, id]) => [key, id === '$' ? lastOf(store, key) : id] as const);
    return [read(known), each(known)];
  };
  return {
    limit,
    takes: false,
    type: 'stream',
    awaited: each(streams),
    ...(streams.some(([, id]) => id === '$') && { from }),
  };
}

export const blockingCommands: readonly (readonly [name: string, command: KeyCommand])[] = [
  ['blpop', takeFirst('lmpop', 'left')],
  ['brpop', takeFirst('lmpop', 'right')],
  ['bzpopmin', takeFirst('zmpop', 'min')],
  ['bzpopmax', takeFirst('zmpop', 'max')],
  ['blmpop', takeSeveral('lmpop')],
  ['bzmpop', takeSeveral('zmpop')],
  [
    'brpoplpush',
    blocks(4, TWO, ([from = '', to = '', timeout = '']) => move('rpoplpush', timeout, from, to)),
  ],
  ['blmove', blocks(6, TWO, moveBetweenSides)],
];
