/**
 * Splits a run among several machines. Each machine does its share (`--shard 2/4`) and saves the result in a file. `lockstep merge` reads the
 * files and reports them as one run.
 */

import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { MAX_SEED, usageError } from '../checker/index.ts';
import { groupBy } from './collections.ts';
import { shellLine } from './command-line.ts';
import { makeFolder, writeWhole } from './files.ts';
import { packageOf } from './package.ts';
import { anySeed } from './random.ts';
import { orUsageError, readData } from './read.ts';

/** The number of this machine, from 1, and the number of machines. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** The folder for the files. */
export const SHARDS = 'lockstep-shards';

const FORMAT = 1;

/** The saved result of one machine. */
export interface SavedShare {
  readonly format: number;
  readonly version: string;
  /** The command line, without the options that may differ between machines. */
  readonly argv: readonly string[];
  readonly shard: Shard;
  /** The command's own result, as JSON. */
  readonly found: string;
}

/** All shares of one run. */
export type Shares = readonly [SavedShare, ...SavedShare[]];

/** Takes every n-th item. Neighbouring items tend to take equally long, so this balances the machines. */
export function shareOf<T>(all: readonly T[], shard: Shard | undefined): readonly T[] {
  return shard === undefined ? all : all.filter((_, i) => i % shard.count === shard.index - 1);
}

/** Interleaves the shares, which restores the order from before `shareOf`. */
export function inOrder<T>(shares: readonly (readonly T[])[]): readonly T[] {
  const longest = Math.max(...shares.map((share) => share.length));
  return Array.from({ length: longest }, (_, i) => shares.flatMap((share) => share.slice(i, i + 1))).flat();
}

/** This machine's number of random runs, and a seed derived from its index. @throws TlaError `usage` */
export function randomShare(
  runs: number,
  seed: number | undefined,
  shard: Shard | undefined,
): { readonly runs: number; readonly seed: number } {
  if (shard === undefined) return { runs, seed: seed ?? anySeed() };
  if (seed === undefined) throw usageError('Random runs on several machines need the same --seed on each, so that they can be repeated');
  const { index, count } = shard;
  const bytes = createHash('sha256').update(`${seed} ${index}`).digest();
  return { runs: Math.floor((runs + count - index) / count), seed: bytes.readUIntBE(0, 6) % (MAX_SEED + 1) };
}

/** The options with a value that may differ between machines. */
const PER_MACHINE = /^--(shard|reporter|report|workers|cache)(=|$)/;

function common(argv: readonly string[]): readonly string[] {
  return argv.filter(
    (word, i) =>
      !PER_MACHINE.test(word) && word !== '--json' && !(PER_MACHINE.test(argv[i - 1] ?? '') && argv[i - 1]?.includes('=') === false),
  );
}

/** Saves this machine's result. @returns the path of the file @throws TlaError `usage` if the file cannot be written */
export function writeShare(cwd: string, argv: readonly string[], shard: Shard, found: unknown): string {
  const kept: SavedShare = { format: FORMAT, version: packageOf().version, argv: common(argv), shard, found: toJson(found) };
  const run = createHash('sha256').update(JSON.stringify(kept.argv)).digest('hex').slice(0, 8);
  const file = join(SHARDS, `${argv[0]}-${run}-${shard.index}-of-${shard.count}.json`);
  makeFolder(cwd, SHARDS);
  writeWhole(cwd, file, `${JSON.stringify(kept)}\n`);
  return file;
}

/** Reads the shares in a folder, grouped by run and sorted by index. @throws TlaError `usage` if a share is missing or from another version */
export function readShares(cwd: string, folder: string): readonly Shares[] {
  const all = namesIn(cwd, folder).map((name) => keptIn(join(folder, name), readData(cwd, join(folder, name), 'The share')));
  return [...groupBy(all, ({ argv, shard }) => JSON.stringify([argv, shard.count])).values()].map(([...shares]) => {
    const [first] = shares.sort((a, b) => a.shard.index - b.shard.index);
    const { count } = first.shard;
    const missing = Array.from({ length: count }, (_, i) => i + 1).filter((i) => !shares.some(({ shard }) => shard.index === i));
    if (missing.length > 0) throw usageError(`${folder} lacks share ${missing.join(', ')} of ${count} of: ${shellLine(first.argv)}`);
    return shares;
  });
}

function namesIn(cwd: string, folder: string): readonly string[] {
  const all = orUsageError('The folder', folder, () => readdirSync(resolve(cwd, folder)));
  const names = all.filter((name) => /-\d+-of-\d+\.json$/.test(name));
  if (names.length > 0) return names.sort();
  throw usageError(`There is no share of a run in ${folder}; --shard writes them there`);
}

function keptIn(file: string, text: string): SavedShare {
  const version = packageOf().version;
  let kept: Partial<SavedShare> | undefined;
  try {
    kept = JSON.parse(text);
  } catch {
    throw usageError(`${file} is not a share of a run: it is not JSON`);
  }
  const { format, argv, shard, found } = kept ?? {};
  if (argv === undefined || shard === undefined || found === undefined) throw usageError(`${file} is not a share of a run`);
  if (format !== FORMAT || kept?.version !== version)
    throw usageError(`${file} was written by lockstep ${kept?.version}, but this is ${version}: all machines need the same version`);
  return { format, version, argv, shard, found };
}

/** Parses the result in each share. */
export function foundIn<T>([first, ...others]: Shares): readonly [T, ...T[]] {
  return [fromJson<T>(first.found), ...others.map(({ found }) => fromJson<T>(found))];
}

/** Like `JSON.stringify`, for data with maps. */
export function toJson(data: unknown): string {
  return JSON.stringify(data, (_, value: unknown) => (value instanceof Map ? { map: [...value] } : value));
}

export function fromJson<T>(text: string): T {
  return JSON.parse(text, (_, value: { readonly map?: Iterable<readonly [string, unknown]> } | null): unknown =>
    typeof value === 'object' && Array.isArray(value?.map) && Object.keys(value).length === 1 ? new Map(value.map) : value,
  );
}
