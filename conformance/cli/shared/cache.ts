/** The option `--cache` of `check`, `conform` and `mutate`. */
import { Option } from 'commander';
import { usageError } from '../../checker/index.ts';
import { attempt, oneLine } from '../../support/index.ts';
import { checkWritable, isFile, isFolder, ResultCache } from '../../support/index-node.ts';
import type { Io } from './host.ts';

export const RANDOM_SEED = 'the seed is random; --seed fixes it';

export function cacheOption(): Option {
  return new Option(
    '--cache <dir>',
    'store results in this folder, and reuse each one while nothing that it depends on has changed',
  );
}

/** Runs a command with the cache, if the user has named one. @throws TlaError `usage` */
export async function withCache<T>(
  io: Io,
  folder: string | undefined,
  run: (cache?: ResultCache) => Promise<T>,
): Promise<T> {
  if (folder === undefined) return run();
  if (folder === '' || attempt(() => isFile(io.cwd, folder)))
    throw usageError(
      `--cache needs a folder, not ${folder === '' ? 'an empty name' : `the file ${folder}`}`,
    );
  // A read-only cache still provides its results.
  if (!attempt(() => isFolder(io.cwd, folder))) checkWritable(io.cwd, folder);
  const notes: string[] = [];
  const cache = new ResultCache(io.cwd, folder, (why) => notes.push(why));
  try {
    return await run(cache);
  } finally {
    cache.prune();
    for (const why of notes) io.err(`Not cached: ${oneLine(why)}\n`);
  }
}
