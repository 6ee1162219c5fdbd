import { splitStructure } from '../kv/commands/serialize.ts';
import { NEVER, type Store } from '../kv/data/store.ts';
import type { Row } from './backup.ts';

/** The target length of one part of a structure, in characters. */
const PART = 65_536;

/** The number of expired keys that are skipped in one turn of the event loop. */
const SKIPPED = 4096;

/**
 * Lists the keys that have not expired. While it skips expired keys, it regularly yields
 * `undefined`, so that the caller can pause.
 */
export function* rowsOf(stores: readonly Store[]): Generator<Row | undefined> {
  let skipped = 0;
  for (const store of stores)
    for (const [key, value, due] of store) {
      if (due <= store.now) {
        skipped += 1;
        if (skipped % SKIPPED === 0) yield undefined;
        continue;
      }
      const expires = due === NEVER ? {} : { expires: due };
      if (typeof value === 'string') yield { key, value, ...expires };
      else for (const part of splitStructure(value, PART)) yield { key, part, ...expires };
    }
}
