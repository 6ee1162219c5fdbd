import { createHash } from 'node:crypto';
import { Set as ImmutableSet } from 'immutable';
import {
  entriesOf,
  find,
  firstItem,
  itemAt,
  itemsOf,
  type Keyed,
  numberOf,
  type Scanned,
  scanned,
  type Trie,
  withEntry,
  withItem,
  withoutEntry,
  withoutItem,
} from './trie.ts';
import type { Structure } from './types.ts';

/** The expiry time of a key that does not expire. */
export const NEVER: number = Number.POSITIVE_INFINITY;

/** The value of a key. */
export type Value = string | Structure;

/** A structure, with the store's revision at its last change. The revision identifies this state of the key. */
interface Held {
  readonly structure: Structure;
  readonly revision: number;
}

interface Entry extends Keyed<Entry> {
  readonly value: string | Held;
  /** The expiry time, in milliseconds since 1970. */
  readonly due: number;
}

/** The key holds a different type than the operation needs. */
export class WrongType extends Error {
  constructor() {
    super('WRONGTYPE Operation against a key holding the wrong kind of value');
    this.name = 'WrongType';
  }
}

/** The last second that fits into 32 bits. */
const LAST = 2 ** 32 - 1;

/** The bucket of an expiry time. The last bucket also holds all later times. */
function secondOf(time: number): number {
  return Math.min(LAST, Math.max(0, Math.floor(time / 1000)));
}

/** Values up to this length appear in a mark without hashing. */
const SHORT = 64;

/** Identifies a key's state by its expiry time and its value, the value's digest or its revision. */
function markOf({ value, due }: Entry): string {
  const digest = (text: string): string => `#${createHash('sha256').update(text, 'latin1').digest('base64')}`;
  const text = typeof value !== 'string' ? `@${value.revision}` : value.length <= SHORT ? `=${value}` : digest(value);
  return due === NEVER ? text : `${due}${text}`;
}

/** The store's data, independent of the current time. */
interface Content {
  readonly entries: Trie<Entry>;
  /** The keys that expire, by second. */
  readonly due: Trie<ImmutableSet<string>>;
  readonly count: number;
  /** The number of changes to structures so far. */
  readonly revision: number;
}

/** Records whether a read missed a key that expires after `known`, the latest time in the log. */
interface Notice {
  readonly known: number;
  isEarly: boolean;
}

/** An immutable view of the keys at the time `now`. Expired keys are invisible, so it does not matter when they are actually removed. */
export class Store {
  static readonly EMPTY: Store = new Store({ entries: undefined, due: undefined, count: 0, revision: 0 }, 0);
  readonly now: number;
  private readonly content: Content;
  private readonly notice: Notice | undefined;

  private constructor(content: Content, now: number, notice?: Notice) {
    [this.content, this.now, this.notice] = [content, now, notice];
  }

  at(now: number): Store {
    return now === this.now ? this : new Store(this.content, now);
  }

  hasExpiringKeys(): boolean {
    return firstItem(this.content.due) !== undefined;
  }

  /** Whether `read`, at the time `now`, would miss a key that still exists at this store's time. */
  changes(now: number, read: (store: Store) => void): boolean {
    const first = firstItem(this.content.due)?.[0];
    if (first === undefined || first > secondOf(now)) return false;
    const { store, isEarly } = this.noticing(now);
    read(store);
    return isEarly();
  }

  /** Returns the store at a later time. `isEarly` tells whether a read of it, or of a store derived from it, missed a key that expired in between. */
  noticing(now: number): { readonly store: Store; isEarly(): boolean } {
    const notice = { known: this.now, isEarly: false };
    return { store: new Store(this.content, now, notice), isEarly: () => notice.isEarly };
  }

  /** @throws WrongType if the key holds a structure */
  get(key: string): string | undefined {
    const value = this.value(key);
    if (value === undefined || typeof value === 'string') return value;
    throw new WrongType();
  }

  value(key: string): Value | undefined {
    const value = this.find(key)?.value;
    return typeof value === 'object' ? value.structure : value;
  }

  has(key: string): boolean {
    return this.find(key) !== undefined;
  }

  /** Returns the key's expiry time or `NEVER`, or `undefined` if the key is missing. */
  due(key: string): number | undefined {
    return this.find(key)?.due;
  }

  /** See `markOf`. Returns `null` if the key is missing. */
  mark(key: string): string | null {
    const entry = this.find(key);
    return entry === undefined ? null : markOf(entry);
  }

  set(key: string, value: Value, due: number = NEVER): Store {
    const { entries, count, revision: before } = this.content;
    const revision = before + (typeof value === 'string' ? 0 : 1);
    const held = typeof value === 'string' ? value : { structure: value, revision };
    const number = numberOf(key);
    const old = find(entries, key, number);
    return this.changed({
      entries: withEntry(entries, key, (next) => ({ key, value: held, due, next }), number),
      due: this.moved(key, old?.due, due),
      count: count + (old === undefined ? 1 : 0),
      revision,
    });
  }

  delete(key: string): Store {
    const { entries, count, revision } = this.content;
    const old = find(entries, key);
    if (old === undefined) return this;
    return this.changed({ entries: withoutEntry(entries, key), due: this.moved(key, old.due, NEVER), count: count - 1, revision });
  }

  /** Removes up to `limit` expired keys. Removing all at once could block the server. */
  swept(limit: number): Store {
    let store: Store = this;
    for (let n = 0; n < limit; n++) {
      const key = firstItem(store.content.due)?.[1].first();
      // Keys that expire within the current second may be left for a later sweep.
      if (key === undefined || store.has(key)) break;
      store = store.delete(key);
    }
    return store;
  }

  /** Counts the keys that have not expired. */
  size(): number {
    const { count, due } = this.content;
    const last = secondOf(this.now);
    let gone = 0;
    for (const [second, keys] of itemsOf(due)) {
      if (second > last) break;
      // Only the current second's bucket needs a check of each key.
      if (second === last) gone += keys.filter((key) => !this.has(key)).size;
      else {
        gone += keys.size;
        if (this.notice !== undefined && (second + 1) * 1000 > this.notice.known) this.notice.isEarly = true;
      }
    }
    return count - gone;
  }

  /** Scans the keys in hash order, so a scan finds every key that exists for its whole duration. See `scanned` for `count` and `length`. */
  scan(from: number, count: number, length: number, isWanted: (key: string, type: Structure['type'] | 'string') => boolean): Scanned {
    return scanned(this.content.entries, from, count, length, ({ key, value }) => {
      const isThere = isWanted(key, typeof value === 'string' ? 'string' : value.structure.type) && this.has(key);
      return isThere ? [key] : [];
    });
  }

  /** Removes all keys. The revision is kept, so that WATCH notices a recreated key. */
  cleared(): Store {
    return this.changed({ ...Store.EMPTY.content, revision: this.content.revision });
  }

  get revision(): number {
    return this.content.revision;
  }

  withRevision(revision: number): Store {
    return this.changed({ ...this.content, revision });
  }

  /** Restores a structure with its revision. */
  withHeld(key: string, structure: Structure, revision: number, due: number): Store {
    return this.withRevision(revision - 1).set(key, structure, due);
  }

  /** Iterates over all entries, including expired ones that are not removed yet. Only structures have a `revision`. */
  *[Symbol.iterator](): Generator<readonly [key: string, value: Value, due: number, revision?: number], undefined> {
    for (const { key, value, due } of entriesOf(this.content.entries)) {
      if (typeof value === 'string') yield [key, value, due];
      else yield [key, value.structure, due, value.revision];
    }
  }

  private find(key: string): Entry | undefined {
    const entry = find(this.content.entries, key);
    if (entry === undefined || entry.due > this.now) return entry;
    if (this.notice !== undefined && entry.due > this.notice.known) this.notice.isEarly = true;
    return undefined;
  }

  private changed(content: Content): Store {
    return new Store(content, this.now, this.notice);
  }

  /** Moves a key between expiry buckets. */
  private moved(key: string, from: number = NEVER, to: number): Content['due'] {
    let { due } = this.content;
    if (from === to) return due;
    if (from !== NEVER) {
      const left = itemAt(due, secondOf(from))?.delete(key);
      due = left === undefined || left.isEmpty() ? withoutItem(due, secondOf(from)) : withItem(due, secondOf(from), left);
    }
    return to === NEVER ? due : withItem(due, secondOf(to), (itemAt(due, secondOf(to)) ?? ImmutableSet()).add(key));
  }
}
