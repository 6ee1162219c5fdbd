import { propertiesOf } from '../../../core/assert.ts';
import type { Loader } from '../../server/contract/application.ts';
import { decodePart, splitStructure, withPart } from './commands/serialize.ts';
import { StoreBuilder } from './data/builder.ts';
import { entriesInPage, type FlatPage, flattened, type Page, unflattened } from './data/page.ts';
import { NEVER, type Store } from './data/store.ts';
import { type Boxed, hasOnlyStrings, rowOf } from './data/stored.ts';

/**
 * The store as the pieces of a snapshot:
 *
 *     ["key","value",...]                                   strings without expiry, as in log format 1
 *     {"due":["key","value",1800000000000,...]}             strings with their expiry times
 *     {"key":"key","revision":7,"part":{...},"until":...}   a part of a structure, with its expiry time if it has one
 *     {"pages":[["text",[length,...]],...]}                 pages of short strings (data/page.ts and data/stored.ts), in hash order
 *     {"revisions":9}                                       the last piece: the store's revision, if it is above 0
 *
 * A page is saved and loaded without taking its keys apart.
 */

/**
 * A piece of strings ends at this many characters or keys, so that saving or loading it takes only
 * a few milliseconds.
 */
const PIECE = { length: 100_000, keys: 2048 } as const;

/**
 * The target length of a part of a structure. It is shorter than a piece, because the items may be
 * tiny.
 */
const PART = 16_384;

/** A page with fewer entries is saved key by key, so that loading merges it with its neighbours. */
const LEAST_PAGE = 8;

type Piece = readonly string[] | Readonly<Record<string, unknown>>;

/** Collects keys and pages, and gives a piece whenever one is full. */
class Saver {
  private plain: string[] = [];
  private expiring: (string | number)[] = [];
  private pages: FlatPage[] = [];
  private length = 0;
  private keys = 0;

  addPage(page: FlatPage): void {
    this.pages.push(page);
    this.count(page[0].length, page[1].length);
  }

  addString(key: string, value: string, due: number): void {
    if (due === NEVER) this.plain.push(key, value);
    else this.expiring.push(key, value, due);
    this.count(key.length + value.length, 1);
  }

  get isFull(): boolean {
    return this.length >= PIECE.length || this.keys >= PIECE.keys;
  }

  /** Pages must be loaded before any key that follows them, so they come first. */
  takePages(): readonly Piece[] {
    return this.pages.length === 0 ? [] : [{ pages: this.pages.splice(0) }];
  }

  takeAll(): readonly Piece[] {
    const pieces = [...this.takePages()];
    if (this.plain.length > 0) pieces.push(this.plain);
    if (this.expiring.length > 0) pieces.push({ due: this.expiring });
    [this.plain, this.expiring, this.length, this.keys] = [[], [], 0, 0];
    return pieces;
  }

  private count(length: number, keys: number): void {
    this.length += length;
    this.keys += keys;
  }
}

/**
 * Takes the pages instead of the store, because the store would keep all saved pages in memory
 * until the end.
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one loop over the entries, with shared state
function* piecesOf(pages: Iterable<Page<Boxed>>, revisions: number): Generator<Piece> {
  const saver = new Saver();
  for (const page of pages) {
    const flat = page.count >= LEAST_PAGE && hasOnlyStrings(page) ? flattened(page) : undefined;
    if (flat !== undefined) saver.addPage(flat);
    for (const [key, value, due, revision] of flat === undefined
      ? entriesInPage(page).map(rowOf)
      : []) {
      if (typeof value === 'string') saver.addString(key, value, due);
      else {
        yield* saver.takePages();
        for (const part of splitStructure(value, PART))
          yield due === NEVER ? { key, revision, part } : { key, revision, part, until: due };
      }
      if (saver.isFull) yield* saver.takeAll();
    }
    if (saver.isFull) yield* saver.takeAll();
  }
  yield* saver.takeAll();
  if (revisions > 0) yield { revisions };
}

export const save = (store: Store): Iterable<Piece> => piecesOf(store.pages(), store.revision);

class StoreLoader implements Loader<Store> {
  private readonly builder: StoreBuilder = new StoreBuilder();
  private revision = 0;

  add(piece: unknown): boolean {
    if (Array.isArray(piece)) return this.addStrings(piece, 2);
    const fields = propertiesOf(piece);
    if (Array.isArray(fields.due)) return this.addStrings(fields.due, 3);
    if (Array.isArray(fields.pages)) return this.addPages(fields.pages);
    if (typeof fields.revisions !== 'number') return this.addPart(fields);
    this.revision = fields.revisions;
    return true;
  }

  finish(): Store {
    return this.builder.finish(this.revision);
  }

  /** @param size the number of elements per key, including the key */
  private addStrings(piece: readonly unknown[], size: 2 | 3): boolean {
    if (piece.length % size > 0) return false;
    for (let n = 0; n < piece.length; n += size) {
      const key = piece[n];
      const value = piece[n + 1];
      const due = size === 3 ? piece[n + 2] : NEVER;
      if (typeof key !== 'string' || typeof value !== 'string' || typeof due !== 'number')
        return false;
      this.builder.set(key, value, due);
    }
    return true;
  }

  private addPages(piece: readonly unknown[]): boolean {
    const pages = piece.map((x) =>
      Array.isArray(x) && typeof x[0] === 'string' && Array.isArray(x[1])
        ? unflattened(x[0], x[1])
        : undefined,
    );
    return (
      pages.length > 0 && pages.every((page) => page !== undefined) && this.builder.addPages(pages)
    );
  }

  private addPart({
    key,
    revision,
    part,
    until = NEVER,
  }: Readonly<Record<string, unknown>>): boolean {
    const found = decodePart(part);
    if (
      typeof key !== 'string' ||
      typeof revision !== 'number' ||
      typeof until !== 'number' ||
      found === undefined
    )
      return false;
    const before = found.from === 0 ? undefined : this.builder.value(key);
    const value = withPart(typeof before === 'string' ? undefined : before, found);
    if (value === undefined) return false;
    this.builder.set(key, value, until, revision);
    this.revision = revision;
    return true;
  }
}

export const loader = (): Loader<Store> => new StoreLoader();
