/** Finds the configurations that a build was made with, and the records that `tsc` keeps of it. */
import { readdirSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { attempt } from '../../support/index.ts';
import { readTextFile } from '../../support/index-node.ts';
import { nearestTsconfig, readTsconfig, type Tsconfig } from './tsconfig.ts';

export interface BuildSettings {
  readonly configs: readonly Tsconfig[];
  /**
   * The .tsbuildinfo files of complete builds. An incremental build leaves unchanged output alone,
   * so only their times show that `tsc` has seen an edit.
   */
  readonly records: readonly string[];
}

const ANY_CONFIG = /^tsconfig.*\.json$/;
const USUAL_CONFIG = /^tsconfig(\.build)?\.json$/;

/** A type check or a failed build also writes the record, but notes what it has not emitted. */
const NOT_EMITTED =
  /"(affectedFilesPendingEmit|pendingEmit|changeFileSet)":|"emitDeclarationOnly":true/;

/**
 * @param source one of the build's sources
 * @param output the folder of the build, or undefined if the built files are beside their sources
 */
export function buildSettings(source: string, output: string | undefined): BuildSettings {
  const nearest = nearestTsconfig(dirname(source));
  if (nearest === undefined) return { configs: [], records: [] };

  const all = configsIn(dirname(nearest));
  const emitting = all.filter((config) => emitsInto(config, output));
  // A configuration for tests or a linter often inherits `outDir`, but is never built.
  const usual = emitting.filter(({ path }) => USUAL_CONFIG.test(basename(path)));
  const configs = usual.length > 0 ? usual : emitting;
  if (configs.length > 0) return { configs, records: configs.map(recordOf).filter(isComplete) };

  // Another tool has made the build, and such tools read tsconfig.json too.
  return {
    configs: all.filter((one) => one.path === nearest && one.includes(source)),
    records: [],
  };
}

/** Leaves out unreadable configurations, because built code runs without them. */
function configsIn(folder: string): readonly Tsconfig[] {
  const names = attempt(() => readdirSync(folder)) ?? [];
  return names
    .filter((name) => ANY_CONFIG.test(name))
    .flatMap((name) => attempt(() => readTsconfig(join(folder, name))) ?? []);
}

function emitsInto({ path, options }: Tsconfig, output: string | undefined): boolean {
  if (options.noEmit === true || options.emitDeclarationOnly === true) return false;
  if (options.outDir === undefined) return output === undefined;
  return resolve(dirname(path), options.outDir) === output;
}

/** Follows the rules of https://www.typescriptlang.org/tsconfig/#tsBuildInfoFile. */
function recordOf({ path, options }: Tsconfig): string {
  const { tsBuildInfoFile, outDir, rootDir = '.' } = options;
  const folder = dirname(path);
  if (tsBuildInfoFile !== undefined) return resolve(folder, tsBuildInfoFile);

  const beside = path.replace(/\.json$/, '.tsbuildinfo');
  if (outDir === undefined) return beside;
  return resolve(folder, outDir, relative(resolve(folder, rootDir), beside));
}

/** Only the record of an incremental build lists its files, and says whether they were emitted. */
function isComplete(record: string): boolean {
  const text = attempt(() => readTextFile(record)) ?? '';
  return text.includes('"fileInfos":') && !NOT_EMITTED.test(text);
}
