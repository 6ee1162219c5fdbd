import type { Sequence } from './sequence.ts';
import type { Keyed, Trie } from './trie.ts';

/** What a key can have beside text. None of them is ever empty: a key without anything is not there. The names of the types are those of Redis. */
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

/** Members with their scores, by name, and in their order. */
export interface SortedSet {
  readonly type: 'zset';
  readonly members: Trie<Scored>;
  readonly order: Sequence<Scored>;
}

/** Milliseconds since 1970, and a number among the entries of that time. */
export type StreamId = readonly [time: number, n: number];

export interface StreamEntry {
  readonly id: StreamId;
  /** Names and values in turn. */
  readonly fields: readonly string[];
}

/** An entry that a consumer has been told, and has not acknowledged. */
export interface Pending {
  readonly id: StreamId;
  readonly consumer: string;
  /** When it was told last, in milliseconds since 1970, and how often. */
  readonly at: number;
  readonly count: number;
}

export interface Consumer {
  readonly name: string;
  /** When it came last. */
  readonly seen: number;
  /** What is pending for it, in the order of the IDs. */
  readonly pending: Sequence<{ readonly id: StreamId }>;
}

/** Consumers that share the entries of a stream. */
export interface Group {
  readonly name: string;
  /** The last entry that one of them was told, and how many were added up to it, where that is known. */
  readonly last: StreamId;
  readonly read: number | undefined;
  readonly pending: Sequence<Pending>;
  /** In the order of their names. */
  readonly consumers: Sequence<Consumer>;
}

/** A stream may be without entries: it knows which numbers it has given. */
export interface Stream {
  readonly type: 'stream';
  readonly entries: Sequence<StreamEntry>;
  /** The last number that was given, and the highest one that was removed. */
  readonly last: StreamId;
  readonly removed: StreamId;
  /** So many entries were ever added. */
  readonly added: number;
  /** In the order of their names. */
  readonly groups?: Sequence<Group>;
}
