import { integerOf, NO_INTEGER } from '../parsing/numbers.ts';
import { TOO_LONG } from './commands/call.ts';
import type { Store } from './data/store.ts';
import {
  type KeyOp,
  type KeyResponse,
  type KvResponse,
  MAX_ANSWER,
  type PipelineResponse,
  refusalOf,
  type TransactionResponse,
} from './operations.ts';

/** Executes the basic operations, transactions and pipelines. */

/** The new store and the response after an operation. */
export interface Executed<R> {
  readonly value: Store;
  readonly response: R;
}

type Execute<O, R> = (store: Store, op: O) => Executed<R>;

export const done = (changed: boolean): KeyResponse => ({ type: 'done', changed });
export const error = (message: string): KeyResponse => ({ type: 'error', message });

export function valueAt(store: Store, key: string): KeyResponse {
  return { type: 'value', value: store.get(key) ?? null };
}

function incremented(store: Store, key: string, by: number): Executed<KeyResponse> {
  const n = integerOf(store.get(key) ?? '0');
  if (n === undefined) return { value: store, response: error(NO_INTEGER) };
  // Adding 0 turns -0 into 0.
  const sum = n + by + 0;
  if (!Number.isSafeInteger(sum))
    return { value: store, response: error('increment or decrement would overflow') };
  return {
    value: store.set(key, String(sum), store.due(key)),
    response: { type: 'integer', value: sum },
  };
}

export function executeOne(store: Store, op: KeyOp): Executed<KeyResponse> {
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
      return {
        value: isDone ? store.set(key, op.value) : store,
        response: op.old ? valueAt(store, key) : done(isDone),
      };
    }
    case 'delete':
      return {
        value: store.delete(key),
        response: op.old ? valueAt(store, key) : done(store.has(key)),
      };
    case 'increment':
      return incremented(store, key, op.by);
    case 'compareAndSet': {
      const isDone = (store.get(key) ?? null) === op.expected;
      return { value: isDone ? store.set(key, op.value) : store, response: done(isDone) };
    }
  }
}

/** Whether the operation's `when` condition holds. */
export function isWanted(
  store: Store,
  { key, when }: { readonly key: string; readonly when?: 'absent' | 'present' },
): boolean {
  return when === undefined || store.has(key) === (when === 'present');
}

/** The total size of the values in a response, in bytes. */
function lengthOf(response: KvResponse): number {
  if ('responses' in response) return response.responses.reduce((sum, r) => sum + lengthOf(r), 0);
  return response.type === 'value' ? (response.value?.length ?? 0) : 0;
}

/** Executes all operations, or none if their responses are too long. */
export function executeTransaction<O>(
  store: Store,
  ops: readonly O[],
  execute: Execute<O, KeyResponse>,
): Executed<KeyResponse | TransactionResponse> {
  const responses: KeyResponse[] = [];
  let value = store;
  let length = 0;
  for (const op of ops) {
    const next = execute(value, op);
    value = next.value;
    length += lengthOf(next.response);
    if (length > MAX_ANSWER) return { value: store, response: error(TOO_LONG) };
    responses.push(next.response);
  }
  return { value, response: { type: 'transaction', responses } };
}

/** Executes operations until their responses get too long. The first one is always executed. */
export function executePipeline<O>(
  store: Store,
  ops: readonly O[],
  execute: Execute<O, KeyResponse | TransactionResponse>,
): Executed<PipelineResponse> {
  const responses: (KeyResponse | TransactionResponse)[] = [];
  let value = store;
  let length = 0;
  for (const op of ops) {
    const next = execute(value, op);
    length += lengthOf(next.response);
    if (length > MAX_ANSWER && responses.length > 0) break;
    value = next.value;
    responses.push(next.response);
  }
  return { value, response: { type: 'pipeline', responses } };
}
