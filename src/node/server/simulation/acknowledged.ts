import { idOf } from '../disk/compaction.ts';
import { compareKeys } from '../disk/records.ts';
import type { Change, Key } from '../world/world.ts';

export type Records = readonly (readonly [key: Key, value: string])[];

/** A start does not find the records that the log had acknowledged. */
export class LostWrite extends Error {}

/**
 * The records that a machine's log has called durable. No server reads them. They are what its next
 * start must find in the files.
 */
export class Acknowledged {
  private readonly records: Map<string, Records[number]>;
  /** A write that has begun, and may or may not survive. */
  private unfinished: readonly Change[] = [];

  constructor(records: Records = []) {
    this.records = new Map(records.map((record) => [idOf(record[0]), record]));
  }

  all(): Records {
    return [...this.records.values()].sort(([a], [b]) => compareKeys(a, b));
  }

  get(key: Key): string | undefined {
    return this.records.get(idOf(key))?.[1];
  }

  begin(changes: readonly Change[]): void {
    this.unfinished = changes;
  }

  finish(): void {
    for (const { key, value } of this.unfinished) {
      if (value === undefined) this.records.delete(idOf(key));
      else this.records.set(idOf(key), [key, value]);
    }
    this.unfinished = [];
  }

  /**
   * Compares the records that a start has read. They may include the whole unfinished write.
   * @throws LostWrite
   */
  check(found: Records, start: string): void {
    const id = this.difference(found);
    if (id === undefined) return;
    const finished = new Acknowledged([...this.records.values()]);
    finished.begin(this.unfinished);
    finished.finish();
    if (finished.difference(found) === undefined) return;
    throw new LostWrite(`${start} finds that the record ${id} is not as it was acknowledged`);
  }

  private difference(found: Records): string | undefined {
    const values = new Map(found.map(([key, value]) => [idOf(key), value]));
    return [...this.records.keys(), ...values.keys()].find(
      (id) => this.records.get(id)?.[1] !== values.get(id),
    );
  }
}
