import { propertiesOf } from '../core/assert.ts';
import { changedPlaces, read } from '../core/index.ts';
import { parsed } from '../core/json.ts';
import type { Stored } from './contract/runnable.ts';

/**
 * The durable state of a replica as records of a key-value storage, and the changes between two
 * such states (spec/storage/Records.tla).
 */

/** Identifies a record on the disk. `index` is 0 for parts with only one record. */
export interface Key {
  readonly group: number;
  readonly part: 'meta' | 'snapshot' | 'machine' | 'log';
  readonly index: number;
}

/** Writes or deletes one record. */
export interface Change {
  readonly key: Key;
  /** A JSON string, or `undefined` to delete the record. */
  readonly value: string | undefined;
}

/** The records of a replica, as they are on the disk. */
export type Records = readonly (readonly [key: Key, value: string])[];

export function recordsOf(part: Key['part'], records: Records): Records {
  return records.filter(([key]) => key.part === part);
}

/** Collects the pieces of a snapshot's state machine, by the indices that the snapshot lists. */
function machineOf(group: number, indices: unknown, records: Records): readonly string[] {
  const texts = new Map(recordsOf('machine', records).map(([key, text]) => [key.index, text]));
  const machine = read.list((x) => (typeof x === 'number' ? texts.get(x) : undefined))(indices);
  if (machine === undefined)
    throw new Error(`the snapshot of group ${group} on the disk lacks a part of its state machine`);
  return machine;
}

/**
 * Reassembles a replica's durable state from its records.
 * @throws Error if a part is missing or is not JSON
 */
export function storedOf(group: number, records: Records): Stored {
  const json = (value: string, what: string): unknown => {
    const found = parsed(value);
    if (found === undefined)
      throw new Error(`the ${what} of group ${group} on the disk is not JSON`);
    return found;
  };
  const parts = (part: Key['part']): Records => recordsOf(part, records);
  const [meta] = parts('meta');
  const [snapshot] = parts('snapshot');
  const log = parts('log');
  if (meta === undefined)
    throw new Error(
      `group ${group} has records on the disk, but not its first: its term and its vote, or its ballot, are lost`,
    );
  const { machine, ...taken } =
    snapshot === undefined ? {} : propertiesOf(json(snapshot[1], 'snapshot'));
  // The log must start right after the snapshot. The protocol checks that.
  const base = Number(taken.lastIncludedIndex ?? 0);
  const first = log[0]?.[0].index ?? base + 1;
  const gap = log.findIndex(([key], n) => key.index !== first + n);
  if (gap >= 0)
    throw new Error(
      `the log of group ${group} on the disk has a gap before entry ${log[gap]?.[0].index}`,
    );
  const entries = log.map(([key, value]) => json(value, `entry ${key.index}`));
  const condensed =
    snapshot === undefined ? {} : { snapshot: taken, machine: machineOf(group, machine, records) };
  return { meta: json(meta[1], 'first record'), ...condensed, first, log: entries };
}

/**
 * Whether two values give the same record. Their fields are usually identical, which saves
 * serializing them.
 */
function isSameJson(a: unknown, b: unknown): boolean {
  const x = propertiesOf(a);
  const y = propertiesOf(b);
  const names = Object.keys(x);
  const isIdentical =
    names.length > 0 &&
    names.length === Object.keys(y).length &&
    names.every((name) => Object.hasOwn(y, name) && x[name] === y[name]);
  return isIdentical || JSON.stringify(a) === JSON.stringify(b);
}

/**
 * Computes the changes that turn the records of `before` into those of `after`. Log entries are
 * compared by identity, because states share unchanged entries.
 */
export function difference(
  group: number,
  before: Stored | undefined,
  after: Stored,
  pieces: Pieces,
): readonly Change[] {
  const changes: Change[] = [];
  const change = (part: Key['part'], index: number, x: unknown): void => {
    changes.push({
      key: { group, part, index },
      value: x === undefined ? undefined : JSON.stringify(x),
    });
  };
  if (!isSameJson(before?.meta, after.meta)) change('meta', 0, after.meta);
  if (before?.machine !== after.machine || !isSameJson(before?.snapshot, after.snapshot)) {
    const machine = after.machine?.map((text) => pieces.keep(text)) ?? [];
    pieces.retain(machine);
    change('snapshot', 0, { ...propertiesOf(after.snapshot), machine });
  }
  if (before?.log === after.log && before.first === after.first) return changes;
  const old = before?.log ?? [];
  const first = before?.first ?? after.first;
  // A new snapshot shifts the positions of the remaining entries.
  const moved = after.first - first;
  for (let k = first; k < Math.min(after.first, first + old.length); k++)
    change('log', k, undefined);
  for (let k = Math.max(first, after.first + after.log.length); k < first + old.length; k++)
    change('log', k, undefined);
  const kept = moved === 0 ? old : old.slice(moved > 0 ? moved : old.length);
  for (const n of changedPlaces(kept, after.log)) change('log', after.first + n, after.log.at(n));
  return changes;
}

/**
 * Stores each piece of a snapshot's state machine as its own record, which the snapshot refers to
 * by index. So pieces that two snapshots share are written only once.
 */
export class Pieces {
  private readonly group: number;
  private readonly indices: Map<string, number> = new Map();
  private next = 0;
  /** The changes that are not written yet. */
  private fresh: Change[] = [];

  constructor(group: number, records: readonly (readonly [key: Key, value: string])[]) {
    this.group = group;
    for (const [{ index }, text] of records) {
      this.indices.set(text, index);
      this.next = Math.max(this.next, index + 1);
    }
  }

  /** Returns the index of a piece. A new piece is written with the next changes. */
  keep(text: string): number {
    const known = this.indices.get(text);
    if (known !== undefined) return known;
    const index = this.next;
    this.next += 1;
    this.indices.set(text, index);
    this.fresh.push({ key: this.key(index), value: text });
    return index;
  }

  /** Deletes all pieces except these. */
  retain(indices: readonly number[]): void {
    const kept = new Set(indices);
    for (const [text, index] of this.indices) {
      if (kept.has(index)) continue;
      this.indices.delete(text);
      this.fresh.push({ key: this.key(index), value: undefined });
    }
  }

  /** Returns the changes since the last call. */
  changes(): readonly Change[] {
    return this.fresh.splice(0);
  }

  private key(index: number): Key {
    return { group: this.group, part: 'machine', index };
  }
}
