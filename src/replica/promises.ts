import { read } from '../core/index.ts';
import { parsed } from '../core/json.ts';
import type { Clock, Timing } from './elections.ts';
import { type Change, type Key, type Records, recordsOf } from './records.ts';

/** The record of how long a replica's promises not to vote last, in milliseconds. */
export interface StoredPromise {
  readonly key: Key;
  readonly length: number;
}

const RECORD = 100;

/** @throws Error if the record is damaged */
export function storedPromise(group: number, records: Records): StoredPromise {
  const length = read.index(
    parsed(recordsOf('meta', records).find(([key]) => key.index === RECORD)?.[1] ?? '0'),
  );
  if (length === undefined)
    throw new Error(`the election timeout of group ${group} on the disk is not a number`);
  return { key: { group, part: 'meta', index: RECORD }, length };
}

/**
 * Keeps the last promise of a replica that restarts without leases or with a shorter election
 * timeout, because a leader's lease may still rest on that promise (spec/raft/LeaseRestart.tla).
 */
export class EarlierPromise {
  private readonly clock: Pick<Clock, 'now'>;
  private readonly ends: number | undefined;
  private readonly unwritten: Change[];

  constructor(stored: StoredPromise, { leaseReads, election }: Timing, clock: Pick<Clock, 'now'>) {
    const length = leaseReads === true ? Math.floor(election) : 0;
    this.clock = clock;
    this.ends = stored.length > length ? clock.now() + stored.length : undefined;
    this.unwritten = stored.length === length ? [] : [{ key: stored.key, value: String(length) }];
  }

  get isRunning(): boolean {
    return this.ends !== undefined && this.clock.now() < this.ends;
  }

  /**
   * LeaseRestart!Store. The record changes only after the wait, because the replica may restart
   * again.
   */
  changes(): readonly Change[] {
    return this.isRunning ? [] : this.unwritten.splice(0);
  }
}
