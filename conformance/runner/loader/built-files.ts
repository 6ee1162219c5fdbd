/** Chooses between a source and the JavaScript that `tsc` has emitted for it. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { attempt, getOrCompute } from '../../support/index.ts';
import { pathIn } from '../../support/index-node.ts';
import { isTypeScript } from './file-kinds.ts';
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
export function isNewer(file: string, other: string): boolean {
  const timeOf = (path: string): number => attempt(() => statSync(path).mtimeMs) ?? Number.NaN;
  return timeOf(file) > timeOf(other);
}

function isOutdated(source: string): boolean {
  return existsSync(builtBeside(source)) && !isNewer(builtBeside(source), source);
}

/** Tests and bindings do not change the built code. */
export function isTestCode(path: string): boolean {
  return /\.(test|spec)\.[cm]?[jt]sx?$|\bbinding\.|(^|[\\/])__\w+__[\\/]/.test(path);
}

/** Leaves out hidden files and installed packages. */
export function filesBelow(folder: string): readonly string[] {
  const entries = attempt(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries.flatMap((entry) => {
    const path = join(folder, entry.name);
    if (/^(\.|node_modules$)/.test(entry.name)) return [];
    return entry.isDirectory() ? filesBelow(path) : path;
  });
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
