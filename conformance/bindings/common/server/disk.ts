/** What a server reads from its disk after it has written its states there. */
import { kept } from '../../../../src/core/index.ts';
import type { Runnable, Stored } from '../../../../src/replica/contract/runnable.ts';
import {
  type Change,
  difference,
  Pieces,
  type Records,
  recordsOf,
  storedOf,
} from '../../../../src/replica/records.ts';

/** The states of one process, oldest first. */
export type Run<S> = readonly [S, ...S[]];

/**
 * Writes the states in turn to an empty disk, and reads it.
 * @returns undefined if the decoder refuses what was written
 */
export type Disk<C, S, D> = (c: C, states: Run<S>) => D | undefined;

const GROUP = 0;

/** The disk of a replica, which writes only the records that a step has changed. */
export function recordDisk<C, S extends object, D>({
  durable,
  stored,
  restored,
}: Pick<Runnable<C, S, unknown, never, D>, 'durable' | 'stored' | 'restored'>): Disk<C, S, D> {
  const write = (records: Records, before: Stored | undefined, after: Stored, pieces: Pieces) =>
    changed(records, [...difference(GROUP, before, after, pieces), ...pieces.changes()]);
  const whole = kept((state: S) =>
    write([], undefined, stored(durable(state)), new Pieces(GROUP, [])),
  );

  return (c, [first, ...later]) => {
    let records = whole(first);
    let onDisk = stored(durable(first));
    // A replica keeps this index from one write to the next.
    const pieces = new Pieces(GROUP, recordsOf('machine', records));
    for (const state of later) {
      const next = stored(durable(state));
      records = write(records, onDisk, next, pieces);
      onDisk = next;
    }
    return restored(c, storedOf(GROUP, records));
  };
}

/** A storage returns the records of each part in the order of their indexes. */
function changed(records: Records, changes: readonly Change[]): Records {
  const result = [...records];
  for (const { key, value } of changes) {
    // Most changes are at the end.
    const at = result.findLastIndex(
      ([{ part, index }]) => index === key.index && part === key.part,
    );
    if (at >= 0) result.splice(at, 1);
    if (value !== undefined) result.push([key, value]);
  }
  return result.sort(([a], [b]) => a.index - b.index);
}
