import type { HashTable } from './hash-table.ts';
import type { Sequence } from './sequence.ts';

/**
 * A value other than a string. The type names are those of Redis. Only a stream can be empty,
 * because other empty structures are deleted.
 */
export type Structure = List | Hash | Members | SortedSet | Stream;
export type StructureType = Structure['type'];
export type Of<T extends StructureType> = Extract<Structure, { readonly type: T }>;

export function isOf<T extends StructureType>(value: Structure, type: T): value is Of<T> {
  return value.type === type;
}

export interface List {
  readonly type: 'list';
  readonly items: Sequence<string>;
}

export interface Hash {
  readonly type: 'hash';
  readonly fields: HashTable;
}

export interface Members {
  readonly type: 'set';
  /** The values are empty. */
  readonly members: HashTable;
}

export interface Scored {
  readonly key: string;
  readonly score: number;
}

/** Members with their scores, indexed by name and by rank. */
export interface SortedSet {
  readonly type: 'zset';
  /** The values are packed scores. */
  readonly members: HashTable;
  readonly order: Sequence<Scored>;
}

/** A time in milliseconds since 1970, and a sequence number within that millisecond. */
export type StreamId = readonly [time: number, n: number];

export interface StreamEntry {
  readonly id: StreamId;
  /** Alternating names and values. */
  readonly fields: readonly string[];
  /** The approximate size, in bytes. */
  readonly weight: number;
}

export function streamEntry(id: StreamId, fields: readonly string[]): StreamEntry {
  return { id, fields, weight: fields.reduce((sum, field) => sum + 4 + field.length, 16) };
}

/** An entry that was delivered to a consumer but not acknowledged. */
export interface Pending {
  readonly id: StreamId;
  readonly consumer: string;
  /** The last delivery time, in milliseconds since 1970. `count` is the number of deliveries. */
  readonly at: number;
  readonly count: number;
}

export interface Consumer {
  readonly name: string;
  /** When the consumer was last seen. */
  readonly seen: number;
  /** Its pending entries, sorted by ID. */
  readonly pending: Sequence<{ readonly id: StreamId }>;
}

/** Consumers that share the entries of a stream. */
export interface Group {
  readonly name: string;
  /** The last delivered entry. `read` is the number of entries added up to it, if known. */
  readonly last: StreamId;
  readonly read: number | undefined;
  readonly pending: Sequence<Pending>;
  /** Sorted by name. */
  readonly consumers: Sequence<Consumer>;
}

/** A stream may be empty, because it must remember its last ID. */
export interface Stream {
  readonly type: 'stream';
  readonly entries: Sequence<StreamEntry>;
  /** The last ID that was assigned. `removed` is the highest deleted ID. */
  readonly last: StreamId;
  readonly removed: StreamId;
  /** The number of entries ever added. */
  readonly added: number;
  /** Sorted by name. */
  readonly groups?: Sequence<Group>;
}
