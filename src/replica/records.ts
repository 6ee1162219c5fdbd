import { asRecord } from '../core/assert.ts';
import { changedPlaces, read } from '../core/index.ts';
import type { Stored } from './contract/runnable.ts';

/** The durable state of a replica as records of a key-value storage, and the changes between two such states. */

/** The name of a record on the disk: a group, a part of its replica, and an index within that (0 where there is only one). */
export interface Key {
  readonly group: number;
  readonly part: 'meta' | 'snapshot' | 'machine' | 'log';
  readonly index: number;
}

/** A record, or that there is none any more. */
export interface Change {
  readonly key: Key;
  /** Text (JSON); `undefined` removes the record. */
  readonly value: string | undefined;
}

/** The records of a replica, as they are on the disk. */
export type Records = readonly (readonly [key: Key, value: string])[];

/** Text as JSON; `undefined` where it is none. */
export function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function recordsOf(part: Key['part'], records: Records): Records {
  return records.filter(([key]) => key.part === part);
}

/** The texts of a machine, by the indices that the snapshot names. */
function machineOf(group: number, indices: unknown, records: Records): readonly string[] {
  const texts = new Map(recordsOf('machine', records).map(([key, text]) => [key.index, text]));
  const machine = read.list((x) => (typeof x === 'number' ? texts.get(x) : undefined))(indices);
  if (machine === undefined) throw new Error(`the snapshot of group ${group} on the disk lacks a part of its state machine`);
  return machine;
}

/**
 * Puts the parts of a replica together again, from its records.
 * @throws Error where a part is missing, or is not JSON
 */
export function storedOf(group: number, records: Records): Stored {
  const json = (value: string, what: string): unknown => {
    const found = parsed(value);
    if (found === undefined) throw new Error(`the ${what} of group ${group} on the disk is not JSON`);
    return found;
  };
  const parts = (part: Key['part']): Records => recordsOf(part, records);
  const [meta] = parts('meta');
  const [snapshot] = parts('snapshot');
  const log = parts('log');
  if (meta === undefined)
    throw new Error(`group ${group} has records on the disk, but not its first: its term and its vote, or its ballot, are lost`);
  const { machine, ...taken } = snapshot === undefined ? {} : asRecord(Object(json(snapshot[1], 'snapshot')));
  // What is left of the log begins after the snapshot; the protocol compares the two.
  const base = Number(taken.lastIncludedIndex ?? 0);
  const first = log[0]?.[0].index ?? base + 1;
  const gap = log.findIndex(([key], n) => key.index !== first + n);
  if (gap >= 0) throw new Error(`the log of group ${group} on the disk has a gap before entry ${log[gap]?.[0].index}`);
  const entries = log.map(([key, value]) => json(value, `entry ${key.index}`));
  const condensed = snapshot === undefined ? {} : { snapshot: taken, machine: machineOf(group, machine, records) };
  return { meta: json(meta[1], 'first record'), ...condensed, first, log: entries };
}

/** The changes that make the records of `before` those of `after`. What is the same object is the same: states share what they have in common. */
export function difference(group: number, before: Stored | undefined, after: Stored, pieces: Pieces): readonly Change[] {
  const changes: Change[] = [];
  const change = (part: Key['part'], index: number, x: unknown): void => {
    changes.push({ key: { group, part, index }, value: x === undefined ? undefined : JSON.stringify(x) });
  };
  if (JSON.stringify(before?.meta) !== JSON.stringify(after.meta)) change('meta', 0, after.meta);
  if (before?.machine !== after.machine || JSON.stringify(before?.snapshot) !== JSON.stringify(after.snapshot)) {
    const machine = after.machine?.map((text) => pieces.keep(text)) ?? [];
    pieces.retain(machine);
    change('snapshot', 0, { ...asRecord(Object(after.snapshot)), machine });
  }
  if (before?.log === after.log && before.first === after.first) return changes;
  const [old, first] = [before?.log ?? [], before?.first ?? after.first];
  // Where a snapshot has taken the place of the first entries, the others stand at other places.
  const moved = after.first - first;
  for (let k = first; k < Math.min(after.first, first + old.length); k++) change('log', k, undefined);
  for (let k = Math.max(first, after.first + after.log.length); k < first + old.length; k++) change('log', k, undefined);
  const kept = moved === 0 ? old : old.slice(moved > 0 ? moved : old.length);
  for (const n of changedPlaces(kept, after.log)) change('log', after.first + n, after.log.at(n));
  return changes;
}

/**
 * The state machine of a snapshot on the disk: each of its texts is a record. Those that the next snapshot has, too, are not written again; and
 * most of them are written before it is taken, as they are made. A snapshot names them by their indices.
 */
export class Pieces {
  private readonly group: number;
  private readonly indices: Map<string, number> = new Map();
  private next = 0;
  /** What is not on the disk yet. */
  private fresh: Change[] = [];

  constructor(group: number, records: readonly (readonly [key: Key, value: string])[]) {
    this.group = group;
    for (const [{ index }, text] of records) {
      this.indices.set(text, index);
      this.next = Math.max(this.next, index + 1);
    }
  }

  /** The index of a text, which is written with the next changes if it is new. */
  keep(text: string): number {
    const known = this.indices.get(text);
    if (known !== undefined) return known;
    const index = this.next;
    this.next += 1;
    this.indices.set(text, index);
    this.fresh.push({ key: this.key(index), value: text });
    return index;
  }

  /** Removes all texts but these. */
  retain(indices: readonly number[]): void {
    const kept = new Set(indices);
    for (const [text, index] of this.indices) {
      if (kept.has(index)) continue;
      this.indices.delete(text);
      this.fresh.push({ key: this.key(index), value: undefined });
    }
  }

  /** What has changed since the last time. */
  changes(): readonly Change[] {
    return this.fresh.splice(0);
  }

  private key(index: number): Key {
    return { group: this.group, part: 'machine', index };
  }
}
