import { type Application, loadAll } from '../../server/contract/application.ts';
import type { Result, Server } from '../../server/contract/server.ts';
import { keyFilter } from '../parsing/pattern.ts';
import {
  done,
  type Executed,
  error,
  executeOne,
  executePipeline,
  executeTransaction,
  isWanted,
  valueAt,
} from './basic-operations.ts';
import { TOO_LONG } from './commands/call.ts';
import { CommandError, Keys } from './commands/keys.ts';
import { withPart } from './commands/serialize.ts';
import { calls } from './commands/table.ts';
import { NEVER, Store, type Value, WrongType } from './data/store.ts';
import { formats } from './formats.ts';
import {
  type Due,
  type DueCondition,
  decodeResponse,
  decodeStoreOp,
  isRead,
  type KeyResponse,
  type KvResponse,
  keyOf,
  MAX_ANSWER,
  MAX_SCAN,
  MAX_VALUE,
  refusalOf,
  type Scan,
  type StoreKeyOp,
  type StoreOp,
  type StoreTransaction,
  type TransactionResponse,
} from './operations.ts';
import { loader, save } from './pieces.ts';

type Of<T extends StoreKeyOp['type']> = Extract<StoreKeyOp, { readonly type: T }>;

function timeOf(store: Store, due: Due | null): number {
  if (due === null) return NEVER;
  return 'at' in due ? due.at : store.now + due.after;
}

function put(store: Store, op: Of<'put'>): Executed<KeyResponse> {
  const { key, value, due } = op;
  const isDone = isWanted(store, op);
  const response = op.old ? valueAt(store, key) : done(isDone);
  if (!isDone) return { value: store, response };
  return {
    value: placed(store, key, value, due === 'kept' ? store.due(key) : timeOf(store, due)),
    response,
  };
}

/** Sets a key, or deletes it if its expiry time has passed. */
function placed(store: Store, key: string, value: Value, due: number = NEVER): Store {
  return due <= store.now ? store.delete(key) : store.set(key, value, due);
}

function holds(condition: DueCondition, old: number, due: number): boolean {
  switch (condition) {
    case 'never':
      return old === NEVER;
    case 'some':
      return old !== NEVER;
    case 'later':
      return due > old;
    case 'earlier':
      return due < old;
  }
}

function expire(store: Store, { key, due, when = [], old }: Of<'expire'>): Executed<KeyResponse> {
  const value = store.value(key);
  const before = store.due(key) ?? NEVER;
  const after = timeOf(store, due);
  const isDone = value !== undefined && when.every((condition) => holds(condition, before, after));
  return {
    value: isDone && before !== after ? placed(store, key, value, after) : store,
    response: old ? valueAt(store, key) : done(isDone),
  };
}

function dueOf(store: Store, { key, as }: Of<'due'>): number {
  const due = store.due(key);
  if (due === undefined) return -2;
  if (due === NEVER) return -1;
  return as === 'at' ? due : due - store.now;
}

function write(store: Store, { key, value, at }: Of<'write'>): Executed<KeyResponse> {
  const old = store.get(key) ?? '';
  const from = at ?? old.length;
  // As in Redis, SETRANGE with an empty string does not create the key, but APPEND does.
  const isNothing = at !== undefined && value === '';
  const text = isNothing
    ? old
    : old.slice(0, from).padEnd(from, '\0') + value + old.slice(from + value.length);
  if (text.length > MAX_VALUE)
    return {
      value: store,
      response: error(`a value of ${text.length} bytes is too long: at most ${MAX_VALUE}`),
    };
  return {
    value: isNothing ? store : store.set(key, text, store.due(key)),
    response: { type: 'integer', value: text.length },
  };
}

function scan(store: Store, { from, count, match, kind }: Of<'scan'>): KeyResponse {
  const { found: keys, next = null } = store.scan(from, count, MAX_SCAN, keyFilter(match, kind));
  return { type: 'value', value: JSON.stringify({ keys, next } satisfies Scan) };
}

/** The total length of the strings in a reply. */
function sizeOf(said: unknown): number {
  if (typeof said === 'string') return said.length;
  return typeof said === 'object' && said !== null
    ? Object.values(said).reduce<number>((sum, one) => sum + sizeOf(one), 0)
    : 0;
}

/** Executes a command on structures atomically. */
function call(
  store: Store,
  { type, words: [name = '', ...args], seed = 0, now = 0 }: Of<'ask' | 'call'>,
): Executed<KeyResponse> {
  const found = calls.get(name);
  if (found === undefined || (type === 'ask' && found.writes))
    return { value: store, response: error(`unknown command '${name}'`) };
  const keys = new Keys(store.at(Math.max(store.now, now)), seed);
  const said = found.run(keys, args);
  if (sizeOf(said) > MAX_ANSWER) return { value: store, response: error(TOO_LONG) };
  return {
    value: keys.store.at(store.now),
    response: { type: 'value', value: JSON.stringify(said) },
  };
}

function fill(store: Store, { key, part, due }: Of<'fill'>): Executed<KeyResponse> {
  const before = store.value(key);
  const value = withPart(typeof before === 'string' ? undefined : before, part);
  if (value === undefined)
    return {
      value: store,
      response: error('a part of a structure is none, or does not follow the one before'),
    };
  return { value: placed(store, key, value, due), response: done(true) };
}

function executeKeyOp(store: Store, op: StoreKeyOp): Executed<KeyResponse> {
  const refusal = refusalOf(op);
  if (refusal !== undefined) return { value: store, response: error(refusal) };
  try {
    return executeAllowed(store, op);
  } catch (reason) {
    if (reason instanceof WrongType || reason instanceof CommandError)
      return { value: store, response: error(reason.message) };
    throw reason;
  }
}

function executeAllowed(store: Store, op: StoreKeyOp): Executed<KeyResponse> {
  switch (op.type) {
    case 'put':
      return put(store, op);
    case 'expire':
      return expire(store, op);
    case 'due':
      return { value: store, response: { type: 'integer', value: dueOf(store, op) } };
    case 'write':
      return write(store, op);
    case 'mark':
      return { value: store, response: { type: 'value', value: store.mark(op.key) } };
    case 'ask':
    case 'call':
      return call(store, op);
    case 'fill':
      return fill(store, op);
    case 'scan':
      return { value: store, response: scan(store, op) };
    case 'size':
      return { value: store, response: { type: 'integer', value: store.size() } };
    case 'time':
      return { value: store, response: { type: 'integer', value: store.now } };
    case 'clear':
      return { value: store.cleared(), response: done(true) };
    default:
      return executeOne(store, op);
  }
}

function executeUnit(
  store: Store,
  op: StoreKeyOp | StoreTransaction,
): Executed<KeyResponse | TransactionResponse> {
  if (!('ops' in op)) return executeKeyOp(store, op);
  const isAsExpected =
    op.type === 'transaction' || op.expected.every(({ key, mark }) => store.mark(key) === mark);
  return isAsExpected
    ? executeTransaction(store, op.ops, executeKeyOp)
    : { value: store, response: done(false) };
}

function execute(store: Store, op: StoreOp): Executed<KvResponse> {
  return op.type === 'pipeline'
    ? executePipeline(store, op.ops, executeUnit)
    : executeUnit(store, op);
}

/** Counts the single-key operations in an operation. */
function countOf(op: StoreOp): number {
  return 'ops' in op ? op.ops.reduce((sum, one) => sum + countOf(one), 0) : 1;
}

/**
 * The number of expired keys to remove before an operation. It exceeds the operation's own keys, so
 * expired keys do not pile up.
 */
function sweepOf(op: StoreOp): number {
  const count = countOf(op);
  // A long pipeline removes only a few more, because removing a key takes as long as setting one.
  return count + Math.min(count, 64);
}

/** The store that a server replicates. */
export const keyStore: Application<Store, StoreOp, KvResponse> = {
  machine: {
    init: Store.EMPTY,
    execute: (store, op, time = store.now) => execute(store.at(time).swept(sweepOf(op)), op),
    query: (store, op, time = store.now) => execute(store.at(time), op).response,
  },
  isEarly: (store, op, known, time) =>
    store.at(known).changes(time, (later) => void execute(later, op)),
  isRead,
  key: keyOf,
  decode: decodeStoreOp,
  decodeResponse,
  save,
  load: (pieces) => loadAll(loader(), pieces),
  loader,
  size: (store) => store.weight(),
  formats,
};

/** The part of a server that the store's clients use. */
export type StoreServer = Pick<
  Server<StoreOp, KvResponse>,
  'submit' | 'groupOf' | 'change' | 'status'
>;

export function submit(server: StoreServer, op: StoreOp): Promise<Result<KvResponse>> {
  return new Promise((resolve) => server.submit(op, resolve));
}
