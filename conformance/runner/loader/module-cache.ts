/**
 * Stores a user's compiled modules, because loading the compiler takes longer than a small check.
 */
import { mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt, once } from '../../support/index.ts';
import { BUILD_RECORD, packageOf, ResultCache, sha256 } from '../../support/index-node.ts';

export interface Slot<T> {
  readonly found: T | undefined;
  keep(value: T): void;
}

/** @param key plain data, which contains everything that the value depends on */
export type ModuleCache = <T>(key: unknown) => Slot<T>;

/** Room for about 2,000 modules. */
const MAX_BYTES = 2 ** 25;

const NO_CACHE: ModuleCache = () => ({ found: undefined, keep: () => {} });

/**
 * @param root the folder of Lockstep, which holds the cache because a folder that others can write
 *   would let them run code
 */
export function moduleCacheIn(root: string): ModuleCache {
  // The record identifies the loader and its compiler.
  const build = attempt(() => readFileSync(join(root, BUILD_RECORD), 'utf8'));
  if (build === undefined) return NO_CACHE;
  const folder = join(root, 'node_modules', '.cache', 'lockstep', 'modules');
  const cache = new ResultCache(root, folder, () => {});
  const prepareFolder = once(() => {
    attempt(() => mkdirSync(dirname(folder), { recursive: true }));
    // Other users of a shared installation must not read the code.
    attempt(() => mkdirSync(folder, { mode: 0o700 }));
    cache.prune(MAX_BYTES);
  });
  return <T>(key: unknown): Slot<T> => {
    // The hash keeps the paths absolute.
    const entry = cache.entry<{ readonly value: T }>(sha256(JSON.stringify([root, build, key])));
    const keep = (value: T): void => {
      prepareFolder();
      entry.keep({ value });
    };
    return { found: entry.found?.value, keep };
  };
}

/** Lockstep has no folder if it is part of a user's bundle. */
export const ownModuleCache: () => ModuleCache = once(() => {
  const { root } = packageOf();
  return root === '' ? NO_CACHE : moduleCacheIn(root);
});
