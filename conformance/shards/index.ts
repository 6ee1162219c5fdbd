/**
 * One run on several machines. Each does its share of the work (`--shard 2/4`), and keeps what it found in a file. `lockstep merge` tells the files of
 * all of them as one run.
 */

import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { usageError } from '../checker/common/errors.ts';
import { MAX_SEED } from '../checker/index.ts';
import { makeFolder, reason, writeWhole } from '../engines/files.ts';
import { packageOf } from '../engines/package.ts';
import { anySeed } from '../engines/random.ts';
import { readData } from '../engines/read.ts';

/** Which machine this is, from 1, and how many there are. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** Where the machines keep what they found. */
export const SHARDS = 'lockstep-shards';

const FORMAT = 1;

/** What one machine found. */
export interface Kept {
  readonly format: number;
  readonly version: string;
  /** The command line, but for what may differ from machine to machine. */
  readonly argv: readonly string[];
  readonly shard: Shard;
  /** What the command makes its answer of, as JSON. */
  readonly found: string;
}

/** Every n-th of them: neighbours are alike, and take as long as each other. */
export function shareOf<T>(all: readonly T[], shard: Shard | undefined): readonly T[] {
  return shard === undefined ? all : all.filter((_, i) => i % shard.count === shard.index - 1);
}

/** What was shared out, in its order again. */
export function inOrder<T>(shares: readonly (readonly T[])[]): readonly T[] {
  const longest = Math.max(...shares.map((share) => share.length));
  return Array.from({ length: longest }, (_, i) => shares.flatMap((share) => share.slice(i, i + 1))).flat();
}

/** So many random runs, and a seed that no other machine has. @throws TlaError `usage` */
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

/** Options with a value, and one without, that may differ from machine to machine. */
const OWN = /^--(shard|reporter|report|workers)(=|$)/;

function common(argv: readonly string[]): readonly string[] {
  return argv.filter(
    (word, i) => !OWN.test(word) && word !== '--json' && !(OWN.test(argv[i - 1] ?? '') && argv[i - 1]?.includes('=') === false),
  );
}

/** Keeps what this machine found. @throws TlaError `usage` where the file cannot be written */
export function writeShare(cwd: string, argv: readonly string[], shard: Shard, found: unknown): string {
  const text = JSON.stringify(found, (_, value: unknown) => (value instanceof Map ? { map: [...value] } : value));
  const kept: Kept = { format: FORMAT, version: packageOf().version, argv: common(argv), shard, found: text };
  const run = createHash('sha256').update(JSON.stringify(kept.argv)).digest('hex').slice(0, 8);
  const file = join(SHARDS, `${argv[0]}-${run}-${shard.index}-of-${shard.count}.json`);
  makeFolder(cwd, SHARDS);
  writeWhole(cwd, file, `${JSON.stringify(kept)}\n`);
  return file;
}

/** The runs whose shares are in a folder, each with all of its shares in their order. @throws TlaError `usage` where one is missing, or of another version */
export function readShares(cwd: string, folder: string): readonly (readonly [Kept, ...Kept[]])[] {
  const runs = new Map<string, Kept[]>();
  for (const name of namesIn(cwd, folder)) {
    const kept = keptIn(join(folder, name), readData(cwd, join(folder, name), 'The share'));
    const key = JSON.stringify([kept.argv, kept.shard.count]);
    runs.set(key, [...(runs.get(key) ?? []), kept]);
  }
  return [...runs.values()].map((shares) => {
    const [first, ...others] = shares.sort((a, b) => a.shard.index - b.shard.index);
    if (first === undefined) throw new Error('a run without shares');
    const { count } = first.shard;
    const missing = Array.from({ length: count }, (_, i) => i + 1).filter((i) => !shares.some(({ shard }) => shard.index === i));
    if (missing.length > 0)
      throw usageError(`${folder} lacks share ${missing.join(', ')} of ${count} of: lockstep ${first.argv.join(' ')}`);
    return [first, ...others];
  });
}

function namesIn(cwd: string, folder: string): readonly string[] {
  try {
    const names = readdirSync(resolve(cwd, folder)).filter((name) => /-\d+-of-\d+\.json$/.test(name));
    if (names.length > 0) return names.sort();
  } catch (error) {
    throw usageError(`The folder ${folder} cannot be read: ${reason(error)}`);
  }
  throw usageError(`There is no share of a run in ${folder}; --shard writes them there`);
}

function keptIn(file: string, text: string): Kept {
  const version = packageOf().version;
  let kept: Partial<Kept> | undefined;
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

/** What each machine has kept. */
export function foundIn<T>(shares: readonly Kept[]): readonly T[] {
  const revived = (_: string, value: { readonly map?: Iterable<readonly [string, unknown]> } | null): unknown =>
    typeof value === 'object' && value?.map !== undefined && Object.hasOwn(value, 'map') && Object.keys(value).length === 1
      ? new Map(value.map)
      : value;
  return shares.map(({ found }) => JSON.parse(found, revived));
}
