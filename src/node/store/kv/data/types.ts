import type { Sequence } from './sequence.ts';
import type { Keyed, Trie } from './trie.ts';

/** A value other than a string. The type names are those of Redis. Only a stream can be empty, because other empty structures are deleted. */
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

export interface Field extends Keyed<Field> {
  readonly value: string;
}

export interface Hash {
  readonly type: 'hash';
  readonly fields: Trie<Field>;
  readonly size: number;
}

export interface Member extends Keyed<Member> {}

export interface Members {
  readonly type: 'set';
  readonly members: Trie<Member>;
  readonly size: number;
}

export interface Scored extends Keyed<Scored> {
  readonly score: number;
}

/** Members with their scores, indexed by name and by rank. */
export interface SortedSet {
  readonly type: 'zset';
  readonly members: Trie<Scored>;
  readonly order: Sequence<Scored>;
}

/** A time in milliseconds since 1970, and a sequence number within that millisecond. */
export type StreamId = readonly [time: number, n: number];

export interface StreamEntry {
  readonly id: StreamId;
  /** Alternating names and values. */
  readonly fields: readonly string[];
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
