import { Map as ImmutableMap } from 'immutable';
import { type Application, type Loader, loadAll } from '../../server/contract/application.ts';
import {
  type Executed,
  executeOne,
  executePipeline,
  executeTransaction,
} from './basic-operations.ts';
import {
  decode,
  decodeResponse,
  isRead,
  type KeyOp,
  type KeyResponse,
  type KvOp,
  type KvResponse,
  keyOf,
  type Transaction,
  type TransactionResponse,
} from './operations.ts';
import { PIECE } from './pieces.ts';

/** The state of `keyValue`, which is an immutable map. */
export type KvValue = ImmutableMap<string, string>;

function executeUnit(
  store: KvValue,
  op: KeyOp | Transaction,
): Executed<KvValue, KeyResponse | TransactionResponse> {
  return op.type === 'transaction'
    ? executeTransaction(store, op.ops, executeOne<KvValue>)
    : executeOne(store, op);
}

function execute(store: KvValue, op: KvOp): Executed<KvValue, KvResponse> {
  return op.type === 'pipeline'
    ? executePipeline(store, op.ops, executeUnit)
    : executeUnit(store, op);
}

/** Each piece holds alternating keys and values. */
function* save(store: KvValue): Generator<readonly string[]> {
  let piece: string[] = [];
  let length: number = 0;
  for (const [key, value] of store) {
    piece.push(key, value);
    length += key.length + value.length;
    if (length < PIECE.length && piece.length < 2 * PIECE.keys) continue;
    yield piece;
    [piece, length] = [[], 0];
  }
  if (piece.length > 0) yield piece;
}

function loader(): Loader<KvValue> {
  const store = ImmutableMap<string, string>().asMutable();
  const add = (piece: unknown): boolean => {
    if (!Array.isArray(piece) || piece.length % 2 === 1) return false;
    for (let n = 0; n < piece.length; n += 2) {
      const key: unknown = piece[n];
      const value: unknown = piece[n + 1];
      if (typeof key !== 'string' || typeof value !== 'string') return false;
      store.set(key, value);
    }
    return true;
  };
  return { add, finish: () => store.asImmutable() };
}

/**
 * A simple key-value store as an `Application`, for programs that run their own servers. Nodes use
 * `keyStore` instead.
 */
export const keyValue: Application<KvValue, KvOp, KvResponse> = {
  machine: { init: ImmutableMap(), execute, query: (store, op) => execute(store, op).response },
  isRead,
  key: keyOf,
  decode,
  decodeResponse,
  save,
  load: (pieces) => loadAll(loader(), pieces),
  loader,
};

// A program may copy this object and replace `save` and `load`. If the copy had `loader`, the
// server would use that instead of the program's `load`.
Object.defineProperty(keyValue, 'loader', { enumerable: false });
