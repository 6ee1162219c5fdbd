import { asRecord } from '../../../core/assert.ts';
import type { Loader } from '../../server/application.ts';
import { decodePart, partsOf, withPart } from './commands/serialize.ts';
import { StoreBuilder } from './data/builder.ts';
import { NEVER, type Store } from './data/store.ts';

/**
 * The store as the pieces of a snapshot. Earlier releases read the same pieces:
 *
 *     ["key","value",...]                                   strings without expiry, as in log format 1
 *     {"due":["key","value",1800000000000,...]}             strings with their expiry times
 *     {"key":"key","revision":7,"part":{...},"until":...}   a part of a structure, with its expiry time if it has one
 *     {"revisions":9}                                       the last piece: the store's revision, if it is above 0
 */

/** A piece of strings ends at this many characters or keys, so that saving or loading it takes only a few milliseconds. */
export const PIECE = { length: 131_072, keys: 2048 } as const;

/** The target length of a part of a structure. It is shorter than a piece, because the items may be tiny. */
const PART = 16_384;

export function* save(store: Store): Generator<readonly string[] | Readonly<Record<string, unknown>>> {
  let [plain, expiring, length, keys]: [string[], (string | number)[], number, number] = [[], [], 0, 0];
  for (const [key, value, due, revision] of store) {
    if (typeof value !== 'string') {
      for (const part of partsOf(value, PART)) yield due === NEVER ? { key, revision, part } : { key, revision, part, until: due };
      continue;
    }
    if (due === NEVER) plain.push(key, value);
    else expiring.push(key, value, due);
    length += key.length + value.length;
    keys += 1;
    if (length < PIECE.length && keys < PIECE.keys) continue;
    if (plain.length > 0) yield plain;
    if (expiring.length > 0) yield { due: expiring };
    [plain, expiring, length, keys] = [[], [], 0, 0];
  }
  if (plain.length > 0) yield plain;
  if (expiring.length > 0) yield { due: expiring };
  if (store.revision > 0) yield { revisions: store.revision };
}

class StoreLoader implements Loader<Store> {
  private readonly builder: StoreBuilder = new StoreBuilder();
  private revision = 0;

  add(piece: unknown): boolean {
    if (Array.isArray(piece)) return this.addStrings(piece, 2);
    const fields = asRecord(Object(piece));
    if (Array.isArray(fields.due)) return this.addStrings(fields.due, 3);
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
      const [key, value, due] = [piece[n], piece[n + 1], size === 3 ? piece[n + 2] : NEVER];
      if (typeof key !== 'string' || typeof value !== 'string' || typeof due !== 'number') return false;
      this.builder.set(key, value, due);
    }
    return true;
  }

  private addPart({ key, revision, part, until = NEVER }: Readonly<Record<string, unknown>>): boolean {
    const found = decodePart(part);
    if (typeof key !== 'string' || typeof revision !== 'number' || typeof until !== 'number' || found === undefined) return false;
    const before = found.from === 0 ? undefined : this.builder.value(key);
    const value = withPart(typeof before === 'string' ? undefined : before, found);
    if (value === undefined) return false;
    this.builder.set(key, value, until, revision);
    this.revision = revision;
    return true;
  }
}

export const loader = (): Loader<Store> => new StoreLoader();

/** Implements `Application.load` with a loader. */
export function loadAll<V>(into: Loader<V>, pieces: readonly unknown[]): V | undefined {
  return pieces.every((piece) => into.add(piece)) ? into.finish() : undefined;
}
