import { type Expiries, withExpiry, withoutExpiry } from './expiry.ts';
import { find, type HashTable, hashOf, withEntries, withPages } from './hash-table.ts';
import type { Entry, Page } from './page.ts';
import { Store } from './store.ts';
import {
  type Boxed,
  dueIn,
  expiringIn,
  hasOnlyStrings,
  NEVER,
  storedOf,
  type Value,
  valueIn,
} from './stored.ts';

/** The number of keys that are inserted together. */
const BATCH = 512;

/**
 * Builds a store from many keys. It is several times as fast as `Store.set` if the keys arrive
 * roughly in hash order, but any order works.
 */
export class StoreBuilder {
  private entries: HashTable<Boxed>;
  private expiries: Expiries;
  private batch: Entry<Boxed>[] = [];

  /** @param revision the revision of a structure */
  set(key: string, value: Value, due: number, revision: number = 0): void {
    const hash = hashOf(key);
    this.batch.push({ hash, key, value: storedOf(value, due, revision) });
    if (due !== NEVER) this.expiries = withExpiry(this.expiries, due, hash, true);
    if (this.batch.length >= BATCH) this.flush();
  }

  /**
   * Adds pages of strings, which follow all earlier keys in hash order. Returns false if they are
   * not such pages.
   */
  addPages(pages: readonly Page<never>[]): boolean {
    this.flush();
    for (const page of pages) {
      const expiring = hasOnlyStrings(page) ? expiringIn(page) : undefined;
      if (expiring === undefined) return false;
      for (const { hash, value } of expiring)
        this.expiries = withExpiry(this.expiries, dueIn(value), hash, true);
    }
    this.entries = withPages<Boxed>(this.entries, pages);
    return this.entries !== undefined;
  }

  value(key: string): Value | undefined {
    this.flush();
    const stored = find(this.entries, key);
    return stored === undefined ? undefined : valueIn(stored);
  }

  /** Returns the store, and empties the builder, because it would otherwise modify that store. */
  finish(revision: number): Store {
    this.flush();
    const { entries, expiries } = this;
    [this.entries, this.expiries] = [undefined, undefined];
    return Store.of({ entries, expiries, revision });
  }

  private flush(): void {
    this.entries = withEntries(this.entries, this.batch, ({ hash, value }) => {
      if (dueIn(value) !== NEVER) this.expiries = withoutExpiry(this.expiries, dueIn(value), hash);
    });
    this.batch = [];
  }
}
