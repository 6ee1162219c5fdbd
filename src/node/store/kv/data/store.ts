import { createHash } from 'node:crypto';
import {
  countExpired,
  type Expiries,
  firstExpiry,
  withExpiry,
  withoutExpired,
  withoutExpiry,
} from './expiry.ts';
import {
  countOf,
  entriesAt,
  entriesOf,
  find,
  type HashTable,
  hashOf,
  pagesIn,
  type Scanned,
  scanned,
  withEntry,
  withoutEntry,
} from './hash-table.ts';
import type { Page } from './page.ts';
import {
  type Boxed,
  dueIn,
  NEVER,
  type Row,
  revisionIn,
  rowOf,
  type Stored,
  storedOf,
  typeIn,
  type Value,
  valueIn,
} from './stored.ts';
import type { StructureType } from './types.ts';

export { NEVER, type Value };

/** The key holds a different type than the operation needs. */
export class WrongType extends Error {
  constructor() {
    super('WRONGTYPE Operation against a key holding the wrong kind of value');
    this.name = 'WrongType';
  }
}

/** Values up to this length appear in a mark without hashing. */
const SHORT = 64;

/**
 * Identifies a key's state by its expiry time and its value, the value's checksum or its revision.
 */
function markOf(stored: Stored): string {
  const value = valueIn(stored);
  const due = dueIn(stored);
  const digest = (text: string): string =>
    `#${createHash('sha256').update(text, 'latin1').digest('base64')}`;
  const text =
    typeof value !== 'string'
      ? `@${revisionIn(stored)}`
      : value.length <= SHORT
        ? `=${value}`
        : digest(value);
  return due === NEVER ? text : `${due}${text}`;
}

/** The store's data, independent of the current time. */
export interface Content {
  readonly entries: HashTable<Boxed>;
  readonly expiries: Expiries;
  /** The number of changes to structures so far. */
  readonly revision: number;
}

/** Records whether a read missed a key that expires after `known`, the latest time in the log. */
interface Notice {
  readonly known: number;
  isEarly: boolean;
}

/**
 * An immutable view of the keys at the time `now`. Expired keys are invisible, so it does not
 * matter when they are actually removed.
 */
export class Store {
  static readonly EMPTY: Store = Store.of({ entries: undefined, expiries: undefined, revision: 0 });
  readonly now: number;
  private readonly content: Content;
  private readonly notice: Notice | undefined;

  private constructor(content: Content, now: number, notice?: Notice) {
    this.content = content;
    this.now = now;
    this.notice = notice;
  }

  static of(content: Content): Store {
    return new Store(content, 0);
  }

  at(now: number): Store {
    return now === this.now ? this : new Store(this.content, now);
  }

  hasExpiringKeys(): boolean {
    return this.content.expiries !== undefined;
  }

  /** Whether `read`, at the time `now`, would miss a key that still exists at this store's time. */
  changes(now: number, read: (store: Store) => void): boolean {
    if (!this.expiresBetween(this.now, now)) return false;
    const { store, isEarly } = this.noticing(now);
    read(store);
    return isEarly();
  }

  /**
   * Returns the store at a later time. `isEarly` tells whether a read of it, or of a store derived
   * from it, missed a key that expired in between.
   */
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
    const stored = this.find(key);
    return stored === undefined ? undefined : valueIn(stored);
  }

  has(key: string): boolean {
    return this.find(key) !== undefined;
  }

  /** Returns the key's expiry time or `NEVER`, or `undefined` if the key is missing. */
  due(key: string): number | undefined {
    const stored = this.find(key);
    return stored === undefined ? undefined : dueIn(stored);
  }

  /** See `markOf`. Returns `null` if the key is missing. */
  mark(key: string): string | null {
    const stored = this.find(key);
    return stored === undefined ? null : markOf(stored);
  }

  set(key: string, value: Value, due: number = NEVER): Store {
    const hash = hashOf(key);
    const revision = this.content.revision + (typeof value === 'string' ? 0 : 1);
    const entries = withEntry(this.content.entries, key, storedOf(value, due, revision), hash);
    return this.changed({ entries, expiries: this.expiriesWith(key, hash, due), revision });
  }

  delete(key: string): Store {
    const hash = hashOf(key);
    const entries = withoutEntry(this.content.entries, key, hash);
    if (entries === this.content.entries) return this;
    return this.changed({
      entries,
      expiries: this.expiriesWith(key, hash, NEVER),
      revision: this.content.revision,
    });
  }

  /** Removes up to `limit` expired keys. Removing all at once could block the server. */
  swept(limit: number): Store {
    if (firstExpiry(this.content.expiries) > this.now) return this;
    let { entries } = this.content;
    const expiries = withoutExpired(this.content.expiries, this.now, limit, (due, hash) => {
      const entry = entriesAt(entries, hash).find(({ value }) => dueIn(value) === due);
      if (entry !== undefined) entries = withoutEntry(entries, entry.key, hash);
      this.missed(due);
    });
    return this.changed({ entries, expiries, revision: this.content.revision });
  }

  /** Counts the keys that have not expired. */
  size(): number {
    const { content, notice, now } = this;
    if (notice !== undefined && this.expiresBetween(notice.known, now)) notice.isEarly = true;
    return countOf(content.entries) - countExpired(content.expiries, now);
  }

  /**
   * The approximate size of all keys and values in bytes, including expired keys that are not
   * removed yet.
   */
  weight(): number {
    return this.content.entries?.weight ?? 0;
  }

  /**
   * Scans the keys in hash order, so a scan finds every key that exists for its whole duration. See
   * `scanned` for `count` and `length`.
   */
  scan(
    from: number,
    count: number,
    length: number,
    isWanted: (key: string, type: StructureType | 'string') => boolean,
  ): Scanned {
    return scanned(this.content.entries, from, count, length, ({ key, value }) =>
      isWanted(key, typeIn(value)) && this.isLive(value) ? [key] : [],
    );
  }

  /** Removes all keys. The revision is kept, so that WATCH notices a recreated key. */
  cleared(): Store {
    return this.changed({ ...Store.EMPTY.content, revision: this.content.revision });
  }

  get revision(): number {
    return this.content.revision;
  }

  /** Iterates over all entries, including expired ones that are not removed yet. */
  *[Symbol.iterator](): Generator<Row, undefined> {
    for (const entry of entriesOf(this.content.entries)) yield rowOf(entry);
  }

  /** The same entries, page by page. */
  pages(): Iterable<Page<Boxed>> {
    return pagesIn(this.content.entries);
  }

  private find(key: string): Stored | undefined {
    const stored = find(this.content.entries, key);
    return stored !== undefined && this.isLive(stored) ? stored : undefined;
  }

  private isLive(stored: Stored): boolean {
    const due = dueIn(stored);
    if (due <= this.now) this.missed(due);
    return due > this.now;
  }

  /** Records that a key was treated as expired. */
  private missed(due: number): void {
    if (this.notice !== undefined && due > this.notice.known) this.notice.isEarly = true;
  }

  /** Whether a key expires after `from`, and not after `to`. */
  private expiresBetween(from: number, to: number): boolean {
    const { expiries } = this.content;
    return firstExpiry(expiries) <= to && countExpired(expiries, to) > countExpired(expiries, from);
  }

  private changed(content: Content): Store {
    return new Store(content, this.now, this.notice);
  }

  /** Returns the index of expiry times after a key's expiry time has changed to `due`. */
  private expiriesWith(key: string, hash: number, due: number): Expiries {
    const { entries, expiries } = this.content;
    const stored = expiries && find(entries, key, hash);
    const old = stored === undefined ? NEVER : dueIn(stored);
    if (old === due) return expiries;
    const others = old === NEVER ? expiries : withoutExpiry(expiries, old, hash);
    return due === NEVER ? others : withExpiry(others, due, hash);
  }
}
