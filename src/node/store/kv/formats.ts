import type { LogFormats } from '../../server/contract/application.ts';
import type { Store } from './data/store.ts';
import { decode, type StoreOp } from './operations.ts';

/**
 * The log formats of the store. A new operation, option or command, and any change in what one does
 * to the data, needs a new format here.
 *
 * 1. Strings (`KvOp`).
 * 2. Expiry, lists, hashes, sets, sorted sets, streams, and operations on all keys.
 */
export const formats: LogFormats<Store, StoreOp> = {
  latest: 2,
  of: (op) => (decode(op) === undefined ? 2 : 1),
  ofValue: (store) => (store.revision > 0 || store.hasExpiringKeys() ? 2 : 1),
};
