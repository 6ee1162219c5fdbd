/**
 * Splits a run among several machines. Each machine does its share (`--shard 2/4`) and saves the
 * result in a file. `lockstep merge` reads the files and reports them as one run.
 */

import { createHash } from 'node:crypto';
import { readdirSync, rmSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { MAX_SEED, usageError } from '../checker/index.ts';
import { sha256 } from './build-record.ts';
import { attempt, groupBy } from './collections.ts';
import { shellLine } from './command-line.ts';
import { checkWritable, isFile, makeFolder, writeWhole } from './files.ts';
import { fromJson, toJson } from './inputs.ts';
import { packageOf } from './package.ts';
import { anySeed } from './random.ts';
import { orUsageError, readData } from './read.ts';
import { changedSince, differingInputs, type Seen } from './seen.ts';

/** The number of this machine, from 1, and the number of machines. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** The folder for the files. */
export const SHARDS = 'lockstep-shards';

const FORMAT = 4;

/** The saved result of one machine. */
export interface SavedShare {
  readonly format: number;
  readonly version: string;
  /** The command line, without the options that may differ between machines. */
  readonly argv: readonly string[];
  readonly shard: Shard;
  readonly seen: Seen;
  /** The command's own result, as JSON. */
  readonly found: string;
}

/** All shares of one run. */
export type Shares = readonly [SavedShare, ...SavedShare[]];

/**
 * Takes every n-th item. Neighbouring items tend to take equally long, so this balances the
 * machines.
 */
export function shareOf<T>(all: readonly T[], shard: Shard | undefined): readonly T[] {
  return shard === undefined ? all : all.filter((_, i) => i % shard.count === shard.index - 1);
}

/** Interleaves the shares, which restores the order from before `shareOf`. */
export function inOrder<T>(shares: readonly (readonly T[])[]): readonly T[] {
  const longest = Math.max(...shares.map((share) => share.length));
  return Array.from({ length: longest }, (_, i) =>
    shares.flatMap((share) => share.slice(i, i + 1)),
  ).flat();
}

/**
 * This machine's number of random runs, and a seed derived from its index.
 * @throws TlaError `usage`
 */
export function randomShare(
  runs: number,
  seed: number | undefined,
  shard: Shard | undefined,
): { readonly runs: number; readonly seed: number } {
  if (shard === undefined) return { runs, seed: seed ?? anySeed() };
  if (seed === undefined)
    throw usageError(
      'Random runs on several machines need the same --seed on each, so that they can be repeated',
    );
  const { index, count } = shard;
  const bytes = createHash('sha256').update(`${seed} ${index}`).digest();
  return {
    runs: Math.floor((runs + count - index) / count),
    seed: bytes.readUIntBE(0, 6) % (MAX_SEED + 1),
  };
}

/** The options with a value that may differ between machines. */
const PER_MACHINE = /^--(shard|reporter|report|workers|cache)(=|$)/;

/**
 * Paths in the current folder are made relative, because that folder may differ between machines
 * too.
 */
function common(cwd: string, argv: readonly string[]): readonly string[] {
  const kept = argv.filter(
    (word, i) =>
      !PER_MACHINE.test(word) &&
      word !== '--json' &&
      !(PER_MACHINE.test(argv[i - 1] ?? '') && argv[i - 1]?.includes('=') === false),
  );
  return kept.map((word) => {
    const [, option = '', path = ''] = /^(--[\w-]+=)?(.*)$/s.exec(word) ?? [];
    return `${path}${sep}`.startsWith(join(cwd, sep))
      ? `${option}.${path.slice(join(cwd, sep).length - 1)}`
      : word;
  });
}

function fileOf(cwd: string, argv: readonly string[], { index, count }: Shard): string {
  return join(
    SHARDS,
    `${argv[0]}-${sha256(JSON.stringify(common(cwd, argv))).slice(0, 8)}-${index}-of-${count}.json`,
  );
}

/**
 * Deletes this shard's earlier result, which would otherwise stand in for a run that fails or is
 * killed.
 * @throws TlaError `usage` if the new result could not be saved
 */
export function dropShare(cwd: string, argv: readonly string[], shard: Shard): void {
  const file = fileOf(cwd, argv, shard);
  checkWritable(cwd, SHARDS);
  if (isFile(cwd, file)) orUsageError('The earlier share', file, () => rmSync(resolve(cwd, file)));
}

/**
 * Saves this machine's result.
 * @returns the path of the file
 * @throws TlaError `usage` if the file cannot be written
 */
export function writeShare(
  cwd: string,
  argv: readonly string[],
  shard: Shard,
  seen: Seen,
  found: unknown,
): string {
  const kept: SavedShare = {
    format: FORMAT,
    version: packageOf().version,
    argv: common(cwd, argv),
    shard,
    seen,
    found: toJson(found),
  };
  const file = fileOf(cwd, argv, shard);
  makeFolder(cwd, SHARDS);
  const checksum = sha256(JSON.stringify(kept));
  writeWhole(cwd, file, `${JSON.stringify({ ...kept, checksum })}\n`);
  return file;
}

/**
 * Reads the shares in a folder, grouped by run and sorted by index.
 * @throws TlaError `usage` unless they make up whole runs
 */
export function readShares(cwd: string, folder: string): readonly Shares[] {
  const all = namesIn(cwd, folder).map((name) =>
    keptIn(join(folder, name), readData(cwd, join(folder, name), 'The share')),
  );
  const runs = [
    ...groupBy(all, ({ argv, shard }) => JSON.stringify([argv, shard.count])).values(),
  ].map(([...shares]) => {
    const [first] = shares.sort((a, b) => a.shard.index - b.shard.index);
    const { count } = first.shard;
    const command = shellLine(first.argv);
    const missing = Array.from({ length: count }, (_, i) => i + 1).filter(
      (i) => !shares.some(({ shard }) => shard.index === i),
    );
    if (missing.length > 0) {
      const others =
        shares.length < all.length
          ? '; its other shares have another command line or number of shards'
          : '';
      throw usageError(
        `${folder} lacks share ${missing.join(', ')} of ${count} of: ${command}${others}`,
      );
    }
    const extra = shares.find(({ shard }, i) => shard.index !== i + 1 || i >= count);
    if (extra !== undefined)
      throw usageError(
        `${folder} has one share ${extra.shard.index} of ${count} too many of: ${command}`,
      );
    return shares;
  });
  for (const shares of groupBy(all, ({ argv }) => JSON.stringify(argv)).values())
    requireSameInputs(cwd, shares);
  return runs;
}

/** A message names at most this many inputs. */
const MAX_NAMES = 5;

/** @throws TlaError `usage` */
function requireSameInputs(cwd: string, [first, ...others]: Shares): void {
  const refuse = (why: string, names: readonly string[]): void => {
    const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '';
    if (names.length > 0)
      throw usageError(
        `The shares of "${shellLine(first.argv)}" ${why}: ${names.slice(0, MAX_NAMES).join(', ')}${more}. Run them again`,
      );
  };
  const title = ({ shard }: SavedShare): string => `${shard.index}/${shard.count}`;
  for (const other of others)
    refuse(
      `do not fit together, because ${title(first)} and ${title(other)} saw different inputs`,
      differingInputs(first.seen, other.seen),
    );
  refuse(
    'are out of date, because files in this folder have changed',
    changedSince(cwd, first.seen),
  );
}

function namesIn(cwd: string, folder: string): readonly string[] {
  const all = orUsageError('The folder', folder, () => readdirSync(resolve(cwd, folder)));
  const names = all.filter((name) => /-\d+-of-\d+\.json$/.test(name));
  if (names.length > 0) return names.sort();
  throw usageError(`There is no share of a run in ${folder}; --shard writes them there`);
}

/** The checksum covers all other fields, because one digit can turn a failure into a pass. */
type ShareFile = Partial<SavedShare> & { readonly checksum?: string };

function keptIn(file: string, text: string): SavedShare {
  const version = packageOf().version;
  const kept = attempt((): ShareFile | null => JSON.parse(text));
  if (kept === undefined) throw usageError(`${file} is not a share of a run: it is not JSON`);
  const { format, argv, shard, seen, found } = kept ?? {};
  if (argv === undefined || shard === undefined || found === undefined)
    throw usageError(`${file} is not a share of a run`);
  if (kept?.version !== version)
    throw usageError(
      `${file} was written by lockstep ${kept?.version}, but this is ${version}: all machines need the same version`,
    );
  const { checksum, ...contents } = kept;
  if (format !== FORMAT || seen === undefined)
    throw usageError(
      `${file} was written by another build of lockstep, so its inputs cannot be compared: run that shard again`,
    );
  if (checksum !== sha256(JSON.stringify(contents)))
    throw usageError(`${file} is damaged, because its checksum is wrong: run that shard again`);
  return { format, version, argv, shard, seen, found };
}

/** Parses the result in each share. */
export function foundIn<T>([first, ...others]: Shares): readonly [T, ...T[]] {
  return [fromJson<T>(first.found), ...others.map(({ found }) => fromJson<T>(found))];
}
