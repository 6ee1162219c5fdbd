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

/** In place of a time: the key does not expire. */
export const NEVER: number = Number.POSITIVE_INFINITY;

/** What a key has: text, or a structure. */
export type Value = string | Structure;

/** A structure, and when it was changed last, in changes of structures that the store has seen: so two states of a key have two numbers. */
interface Held {
  readonly structure: Structure;
  readonly revision: number;
}

/** A key with what it has. */
interface Entry extends Keyed<Entry> {
  readonly value: string | Held;
  /** From this time on (milliseconds since 1970) the key is gone. */
  readonly due: number;
}

/** An operation on text has found something else. */
export class WrongType extends Error {
  constructor() {
    super('WRONGTYPE Operation against a key holding the wrong kind of value');
    this.name = 'WrongType';
  }
}

/** The last second that has a number of 32 bits. */
const LAST = 2 ** 32 - 1;

/** In which second a key is due: the last one has all later ones, too. */
function secondOf(time: number): number {
  return Math.min(LAST, Math.max(0, Math.floor(time / 1000)));
}

/** Values up to this length stand in a mark as they are. */
const SHORT = 64;

/** A text for the state of a key: its value, or a digest of that, or when that was changed; and when it is due. */
function markOf({ value, due }: Entry): string {
  const digest = (text: string): string => `#${createHash('sha256').update(text, 'latin1').digest('base64')}`;
  const text = typeof value !== 'string' ? `@${value.revision}` : value.length <= SHORT ? `=${value}` : digest(value);
  return due === NEVER ? text : `${due}${text}`;
}

/** What a store consists of, whatever the time is. */
interface Content {
  readonly entries: Trie<Entry>;
  /** Which keys are due in a second. */
  readonly due: Trie<ImmutableSet<string>>;
  readonly count: number;
  /** So many changes of structures there were. */
  readonly revision: number;
}

/** Whether a read has passed over a key only because of a time that the log does not know yet. */
interface Notice {
  readonly known: number;
  isEarly: boolean;
}

/**
 * Keys with their values, at some time. Who asks for a key that is due does not find it, whether it was removed or not: so it does not matter when
 * that is done.
 */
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

  /** Does a read at another time find something gone that was there at this one? */
  changes(now: number, read: (store: Store) => void): boolean {
    const first = firstItem(this.content.due)?.[0];
    if (first === undefined || first > secondOf(now)) return false;
    const { store, isEarly } = this.noticing(now);
    read(store);
    return isEarly();
  }

  /** The store at another time, and whether something was found gone in it, or in what was made of it, that was there at this one. */
  noticing(now: number): { readonly store: Store; isEarly(): boolean } {
    const notice = { known: this.now, isEarly: false };
    return { store: new Store(this.content, now, notice), isEarly: () => notice.isEarly };
  }

  /** @throws WrongType where the key has a structure */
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

  /** When the key is due, or `NEVER`; `undefined`: it is not there. */
  due(key: string): number | undefined {
    return this.find(key)?.due;
  }

  /** See `markOf`; `null`: there is no such key. */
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

  /** Removes keys that are due, but no more than so many: a server would stand still for all of them. */
  swept(limit: number): Store {
    let store: Store = this;
    for (let n = 0; n < limit; n++) {
      const key = firstItem(store.content.due)?.[1].first();
      // Of those that are due in this very second some may be left for the next.
      if (key === undefined || store.has(key)) break;
      store = store.delete(key);
    }
    return store;
  }

  /** How many keys there are. */
  size(): number {
    const { count, due } = this.content;
    const last = secondOf(this.now);
    let gone = 0;
    for (const [second, keys] of itemsOf(due)) {
      if (second > last) break;
      // One has to look at each key only in the second that is not over yet, which may be the one that has all later ones.
      if (second === last) gone += keys.filter((key) => !this.has(key)).size;
      else {
        gone += keys.size;
        if (this.notice !== undefined && (second + 1) * 1000 > this.notice.known) this.notice.isEarly = true;
      }
    }
    return count - gone;
  }

  /**
   * Keys in an order that does not depend on what else there is: who goes on from where he was sees every key that is there all the time.
   * @param count so many keys are looked at, or a few more
   * @param length so many characters are wanted at most, unless one key has more
   */
  scan(from: number, count: number, length: number, isWanted: (key: string, type: Structure['type'] | 'string') => boolean): Scanned {
    return scanned(this.content.entries, from, count, length, ({ key, value }) => {
      const isThere = isWanted(key, typeof value === 'string' ? 'string' : value.structure.type) && this.has(key);
      return isThere ? [key] : [];
    });
  }

  /** Changes of structures go on being counted where they were: who watches a key sees that it has become another one. */
  cleared(): Store {
    return this.changed({ ...Store.EMPTY.content, revision: this.content.revision });
  }

  /** How many changes of structures there were. */
  get revision(): number {
    return this.content.revision;
  }

  /** The same store after so many changes of structures. */
  withRevision(revision: number): Store {
    return this.changed({ ...this.content, revision });
  }

  /** A structure as it was after so many changes. */
  withHeld(key: string, structure: Structure, revision: number, due: number): Store {
    return this.withRevision(revision - 1).set(key, structure, due);
  }

  /** All that is kept, also what is due and was not removed. `revision`: of a structure. */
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

  /** The keys by when they are due, where one of them was due at another time. */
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
