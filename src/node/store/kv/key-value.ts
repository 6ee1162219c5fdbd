import { Map as ImmutableMap } from 'immutable';
import type { Application } from '../../server/application.ts';
import { integerOf, NO_INTEGER } from '../parsing/numbers.ts';
import { TOO_LONG } from './commands/call.ts';
import {
  decode,
  decodeResponse,
  isRead,
  type KeyOp,
  type KeyResponse,
  type KvOp,
  type KvResponse,
  keyOf,
  MAX_ANSWER,
  type PipelineResponse,
  refusalOf,
  type Transaction,
  type TransactionResponse,
} from './operations.ts';

/** What operations do to keys and values, whatever those are kept in; and a store for programs that run servers of their own. */

/** Keys with their values. They never change: each change makes others. */
export interface Values<S> {
  get(key: string): string | undefined;
  has(key: string): boolean;
  /** @param due when the key is gone, where keys expire; otherwise, and where nothing is said, never */
  set(key: string, value: string, due?: number): S;
  due?(key: string): number | undefined;
  delete(key: string): S;
}

/** What an operation makes of a store. */
export interface Executed<S, R> {
  readonly value: S;
  readonly response: R;
}

type Execute<S, O, R> = (store: S, op: O) => Executed<S, R>;

export const done = (changed: boolean): KeyResponse => ({ type: 'done', changed });
export const error = (message: string): KeyResponse => ({ type: 'error', message });

export function valueAt<S extends Values<S>>(store: S, key: string): KeyResponse {
  return { type: 'value', value: store.get(key) ?? null };
}

function incremented<S extends Values<S>>(store: S, key: string, by: number): Executed<S, KeyResponse> {
  const n = integerOf(store.get(key) ?? '0');
  if (n === undefined) return { value: store, response: error(NO_INTEGER) };
  // Zero has no sign in a store.
  const sum = n + by + 0;
  if (!Number.isSafeInteger(sum)) return { value: store, response: error('increment or decrement would overflow') };
  return { value: store.set(key, String(sum), store.due?.(key)), response: { type: 'integer', value: sum } };
}

export function executeOne<S extends Values<S>>(store: S, op: KeyOp): Executed<S, KeyResponse> {
  const refusal = refusalOf(op);
  if (refusal !== undefined) return { value: store, response: error(refusal) };
  const { key } = op;
  switch (op.type) {
    case 'get':
      return { value: store, response: valueAt(store, key) };
    case 'exists':
      return { value: store, response: done(store.has(key)) };
    case 'set': {
      const isDone = isWanted(store, op);
      return { value: isDone ? store.set(key, op.value) : store, response: op.old ? valueAt(store, key) : done(isDone) };
    }
    case 'delete':
      return { value: store.delete(key), response: op.old ? valueAt(store, key) : done(store.has(key)) };
    case 'increment':
      return incremented(store, key, op.by);
    case 'compareAndSet': {
      const isDone = (store.get(key) ?? null) === op.expected;
      return { value: isDone ? store.set(key, op.value) : store, response: done(isDone) };
    }
  }
}

/** Is the key there, or not there, as an operation wants it? */
export function isWanted<S extends Values<S>>(
  store: S,
  { key, when }: { readonly key: string; readonly when?: 'absent' | 'present' },
): boolean {
  return when === undefined || store.has(key) === (when === 'present');
}

/** So many bytes of values are in a response. */
function lengthOf(response: KvResponse): number {
  if ('responses' in response) return response.responses.reduce((sum, r) => sum + lengthOf(r), 0);
  return response.type === 'value' ? (response.value?.length ?? 0) : 0;
}

/** All of the operations, or none if their answers are too long. */
export function executeTransaction<S, O>(
  store: S,
  ops: readonly O[],
  execute: Execute<S, O, KeyResponse>,
): Executed<S, KeyResponse | TransactionResponse> {
  const responses: KeyResponse[] = [];
  let [value, length] = [store, 0];
  for (const op of ops) {
    const next = execute(value, op);
    value = next.value;
    length += lengthOf(next.response);
    if (length > MAX_ANSWER) return { value: store, response: error(TOO_LONG) };
    responses.push(next.response);
  }
  return { value, response: { type: 'transaction', responses } };
}

/** As many of the operations as have answers that are not too long, but one at least. */
export function executePipeline<S, O>(
  store: S,
  ops: readonly O[],
  execute: Execute<S, O, KeyResponse | TransactionResponse>,
): Executed<S, PipelineResponse> {
  const responses: (KeyResponse | TransactionResponse)[] = [];
  let [value, length] = [store, 0];
  for (const op of ops) {
    const next = execute(value, op);
    length += lengthOf(next.response);
    if (length > MAX_ANSWER && responses.length > 0) break;
    value = next.value;
    responses.push(next.response);
  }
  return { value, response: { type: 'pipeline', responses } };
}

/** The store: each command makes another one, which shares with the old one what both have. */
export type KvValue = ImmutableMap<string, string>;

function executeUnit(store: KvValue, op: KeyOp | Transaction): Executed<KvValue, KeyResponse | TransactionResponse> {
  return op.type === 'transaction' ? executeTransaction(store, op.ops, executeOne<KvValue>) : executeOne(store, op);
}

function execute(store: KvValue, op: KvOp): Executed<KvValue, KvResponse> {
  return op.type === 'pipeline' ? executePipeline(store, op.ops, executeUnit) : executeUnit(store, op);
}

/** So many characters of keys and values a piece of a snapshot has, or a little more. */
const PIECE = 131_072;

/** Keys and values in turn. */
function* save(store: KvValue): Generator<readonly string[]> {
  let [piece, length]: [string[], number] = [[], 0];
  for (const [key, value] of store) {
    piece.push(key, value);
    length += key.length + value.length;
    if (length < PIECE) continue;
    yield piece;
    [piece, length] = [[], 0];
  }
  if (piece.length > 0) yield piece;
}

function load(pieces: readonly unknown[]): KvValue | undefined {
  const store = ImmutableMap<string, string>().asMutable();
  for (const piece of pieces) {
    if (!Array.isArray(piece) || piece.length % 2 === 1) return undefined;
    for (let n = 0; n < piece.length; n += 2) {
      const [key, value]: readonly unknown[] = [piece[n], piece[n + 1]];
      if (typeof key !== 'string' || typeof value !== 'string') return undefined;
      store.set(key, value);
    }
  }
  return store.asImmutable();
}

/** A key-value store as what a group replicates, for programs that run servers of their own. Nodes have `keyStore`. */
export const keyValue: Application<KvValue, KvOp, KvResponse> = {
  machine: { init: ImmutableMap(), execute, query: (store, op) => execute(store, op).response },
  isRead,
  key: keyOf,
  decode,
  decodeResponse,
  save,
  load,
};
