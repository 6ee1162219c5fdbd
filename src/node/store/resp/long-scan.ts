import { setImmediate } from 'node:timers/promises';
import type { Result } from '../../server/contract/server.ts';
import type { Store } from '../kv/data/store.ts';
import { submit } from '../kv/key-store.ts';
import { MAX_SCAN, type ScanOp, type StoreKeyOp } from '../kv/operations.ts';
import { keyFilter } from '../parsing/pattern.ts';
import * as reply from './replies.ts';
import type { Serving } from './waits.ts';

/**
 * The number of keys that are examined in one turn of the event loop. It takes a few milliseconds.
 */
export const SCAN_STEP = 4096;

/** The result of a scan. `text` holds the `count` keys that were found, as bulk strings. */
export interface Listing {
  readonly count: number;
  readonly text: string;
  readonly next: number | null;
}

/**
 * Returns a group's store with all acknowledged writes, at the leader's time, or an error reply
 * (spec/store/Keys.tla).
 */
async function latestStore(
  server: Serving,
  key: string,
  writes: readonly StoreKeyOp[] = [],
): Promise<Store | string> {
  const ops = [...writes, { type: 'time', key } as const];
  const read = await submit(server, { type: 'pipeline', ops });
  if (read.type !== 'done') return reply.failureOf(read);
  const time = read.response.type === 'pipeline' ? read.response.responses.at(-1) : read.response;
  if (time?.type !== 'integer')
    return reply.refused(time?.type === 'error' ? time.message : 'the time is unknown');
  const state = await new Promise<Result<Store>>((done) => server.look(server.groupOf(key), done));
  if (state.type !== 'done') return reply.failureOf(state);
  const now = Math.max(state.response.now, time.value);
  if (writes.length > 0 || !state.response.changes(now, (store) => store.size()))
    return state.response.at(now);
  // A key has just expired. A write that changes nothing puts the time in the log, so that no later
  // leader brings that key back.
  return latestStore(server, key, [{ type: 'expire', key, due: null, when: ['never'] }]);
}

/**
 * Has the same result as the operation, but lets the server do other work meanwhile. It reads one
 * version of this server's store, so it is still atomic.
 * @returns an error reply if the cluster is unavailable
 */
export async function longScan(
  server: Serving,
  { key, from, count, match, kind }: ScanOp,
): Promise<Listing | string> {
  const store = await latestStore(server, key);
  if (typeof store === 'string') return store;
  const isWanted = keyFilter(match, kind);
  let listing: Listing = { count: 0, text: '', next: from };
  let left = count;
  let room = MAX_SCAN;
  for (; listing.next !== null && left > 0 && room > 0; await setImmediate()) {
    const {
      found,
      next = null,
      seen,
    } = store.scan(listing.next, Math.min(left, SCAN_STEP), room, isWanted);
    listing = {
      count: listing.count + found.length,
      text: listing.text + found.map(reply.bulk).join(''),
      next,
    };
    left -= seen;
    room -= found.reduce((sum, name) => sum + name.length, 0);
  }
  return listing;
}
