/** Chooses between a source and the JavaScript that `tsc` has emitted for it. */
import { existsSync, readdirSync, statSync, writeSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { attempt, getOrCompute } from '../../support/index.ts';
import { pathIn } from '../../support/index-node.ts';
import { isTypeScript, isUserJavaScript } from './file-kinds.ts';
import type { Tsconfig, Tsconfigs } from './tsconfig.ts';

const answers: WeakMap<Tsconfigs, Map<string, boolean>> = new WeakMap();

/**
 * Whether a project that is built beside its sources has been built since its last edit. There is
 * one answer for the whole project, because a current module may import an outdated one.
 */
export function isBuildCurrent(configs: Tsconfigs, source: string): boolean {
  const config = configs.of(source)[0]?.path ?? source;
  const root = dirname(config);
  const known = getOrCompute(answers, configs, () => new Map<string, boolean>());
  return (
    isNewer(builtBeside(source), config) &&
    !isOutdated(source) &&
    getOrCompute(known, root, () => !hasOutdated(root))
  );
}

function hasOutdated(folder: string): boolean {
  return readdirSync(folder, { withFileTypes: true }).some((entry) => {
    const path = join(folder, entry.name);
    if (/^(\.|node_modules$)/.test(entry.name)) return false;
    return entry.isDirectory() ? hasOutdated(path) : isTypeScript(path) && isOutdated(path);
  });
}

const builtBeside = (source: string): string => source.replace(/tsx?$/, 'js');

/** False if either file is missing. */
function isNewer(file: string, other: string): boolean {
  const timeOf = (path: string): number => attempt(() => statSync(path).mtimeMs) ?? Number.NaN;
  return timeOf(file) > timeOf(other);
}

function isOutdated(source: string): boolean {
  return existsSync(builtBeside(source)) && !isNewer(builtBeside(source), source);
}

const OUTPUT_FOLDER = /^(.*[\\/])(?:dist|build|lib|out)([\\/])/;
const examined: Set<string> = new Set();
const outdated: OutdatedBuild[] = [];

interface OutdatedBuild {
  readonly file: string;
  readonly source: string;
}

/** The files that this thread has loaded although they are older than their likely sources. */
export function outdatedBuilds(): readonly OutdatedBuild[] {
  return outdated;
}

/**
 * Warns once if JavaScript is older than its likely source. That is no error, because the source is
 * a guess, and a checkout changes times without an edit.
 */
export function warnIfOutdated(file: string): void {
  if (examined.has(file) || !isUserJavaScript(file)) return;
  examined.add(file);

  const beside = file.replace(/js$/, 'ts');
  // For dist/a.js, the candidates are dist/a.ts, src/a.ts and a.ts.
  const source = ['$&', '$1src$2', '$1']
    .map((folder) => beside.replace(OUTPUT_FOLDER, folder))
    .find((path) => isNewer(path, file));
  if (source === undefined) return;

  outdated.push({ file, source });
  // A thread's own stream would not be written while the check blocks the thread.
  writeSync(
    2,
    `Warning: the check runs ${JSON.stringify(file)}, which is older than ${JSON.stringify(source)}. Build your project first.\n`,
  );
}

/** The paths among the sources that may correspond to a file in `outDir`. */
export function pathsAmongSources(config: Tsconfig | undefined, file: string): readonly string[] {
  const { outDir, rootDir } = config?.options ?? {};
  if (config === undefined || outDir === undefined) return [];

  const folder = dirname(config.path);
  const rest = pathIn(resolve(folder, outDir), file);
  const roots = rootDir === undefined ? ['src', '.'] : [rootDir];
  return rest === undefined ? [] : roots.map((root) => resolve(folder, root, rest));
}
