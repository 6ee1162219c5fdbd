/** Finds the files that a module imports. */

import { realpathSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Jiti } from 'jiti';
import { attempt, once } from '../../support/index.ts';
import { isRegularFile, pathIn } from '../../support/index-node.ts';
import { packageRoot } from '../project/folder.ts';
import { isBuildCurrent, pathsAmongSources } from './built-files.ts';
import { isInstalled, isJavaScript, isTypeScript } from './file-kinds.ts';
import { Tsconfigs } from './tsconfig.ts';

/** Node has no public function that resolves an `import` on behalf of another module. */
const packageResolver: () => Jiti = once(() => {
  // With `import`, Node would first scan all of jiti for its exports.
  const { createJiti }: typeof import('jiti') = createRequire(import.meta.url)('jiti');
  return createJiti(import.meta.url, { fsCache: false, tsconfigPaths: false, alias: {} });
});

export const isPath = (specifier: string): boolean =>
  /^(\.\.?(\/|$)|file:)/.test(specifier) || isAbsolute(specifier);

/** The real path of a file, or undefined if there is no such file. */
const existing = (path: string): string | undefined =>
  attempt(() => (isRegularFile(path) ? realpathSync(path) : undefined));

function pathOf(specifier: string, from: string, isRequired: boolean): string {
  if (isRequired && !specifier.startsWith('file:'))
    return isAbsolute(specifier) ? specifier : join(dirname(from), specifier);
  return isAbsolute(specifier) && existing(specifier) !== undefined
    ? specifier
    : fileURLToPath(new URL(specifier, pathToFileURL(from)));
}

/** The values of Node's option `--conditions`. */
function givenConditions(): readonly string[] {
  const options = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ');
  const matches = options.matchAll(/(?:^|\s)(?:--conditions|-C)[=\s]+"?([^\s"]+)/g);
  return [...matches].flatMap(([, name]) => name ?? []);
}

function inPackage(specifier: string, from: string, isRequired: boolean): string | undefined {
  const options = {
    parentURL: pathToFileURL(from).href,
    conditions: ['node', 'module-sync', isRequired ? 'require' : 'import', ...givenConditions()],
  };
  return attempt(() => existing(fileURLToPath(packageResolver().esmResolve(specifier, options))));
}

/** Resolves a specifier without a tsconfig.json, and adds no suffix to the path of an `import`. */
export function resolvePlainly(
  specifier: string,
  from: string,
  isRequired: boolean,
): string | undefined {
  if (isRequired) return attempt(() => createRequire(from).resolve(specifier));
  return isPath(specifier)
    ? attempt(() => existing(pathOf(specifier, from, false)))
    : inPackage(specifier, from, false);
}

/** As in `tsc`, `a.js` means `a.ts` even if both exist. */
function sourceAt(path: string): string | undefined {
  const suffixes = ['.ts', '.tsx', '.js', '.mjs', '.cjs', '.mts', '.cts', '.json'];
  const sources = [path.replace(/\.([cm]?)js$/, '.$1ts'), path.replace(/\.jsx?$/, '.tsx')];
  const candidates = [
    ...(isInstalled(path) ? [path] : []),
    ...sources,
    path,
    ...[path, join(path, 'index')].flatMap((stem) => suffixes.map((suffix) => stem + suffix)),
  ];
  return firstOf(
    candidates.filter((one) => !/\.d\.[cm]?ts$/.test(one)),
    existing,
  );
}

function firstOf(
  paths: readonly string[],
  find: (path: string) => string | undefined,
): string | undefined {
  for (const path of paths) {
    const found = find(path);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Returns the real path of an imported file. TypeScript's rules come first in a TypeScript module,
 * and Node's rules in a JavaScript module.
 */
export function resolveFile(
  configs: Tsconfigs,
  specifier: string,
  from: string,
  isRequired: boolean,
): string | undefined {
  const plain = isTypeScript(from) ? undefined : resolvePlainly(specifier, from, isRequired);
  if (plain !== undefined) return plain;
  const at = (path: string): string | undefined => {
    // A folder may name its main module in a package.json.
    const source = sourceAt(path) ?? resolvePlainly(path, from, true);
    const built = isJavaScript(path) ? existing(path) : undefined;
    if (source === undefined || built === undefined || source === built) return source;
    return isBuildCurrent(configs, source) ? built : source;
  };
  if (isPath(specifier))
    return attempt(() => at(pathOf(specifier.replace(/(^|\/)\.\.?$/, '$&/'), from, isRequired)));
  const [config] = configs.of(from);
  const found =
    firstOf(config?.aliases(specifier) ?? [], at) ??
    (isRequired ? resolvePlainly(specifier, from, true) : undefined) ??
    inPackage(specifier, from, isRequired) ??
    firstOf(configs.ofEntry?.aliases(specifier) ?? [], at);
  // The `imports` of package.json name built files, which `tsc` maps back to their sources.
  if (found === undefined || !specifier.startsWith('#')) return found;
  return firstOf(
    [...[config, ...configs.of(found)].flatMap((one) => pathsAmongSources(one, found)), found],
    at,
  );
}

/** The file that a specifier names. */
export interface Imported {
  readonly file: string;
  /**
   * Whether the file belongs in the copy. Packages, Lockstep itself and data files are loaded from
   * where they are.
   */
  readonly isCopied: boolean;
}

/** Returns undefined for a module of Node, and for a specifier that names no file. */
export type Resolve = (
  specifier: string,
  from: string,
  isRequired: boolean,
) => Imported | undefined;

/**
 * Resolves specifiers as the loader does.
 * @param root the folder of the entry module
 */
export function resolverFor(root: string): Resolve {
  const configs = new Tsconfigs(resolve(root));
  const lockstep = realpathSync(packageRoot());
  const isCopied = (file: string): boolean => {
    // The root itself is in node_modules when an installed Lockstep mutates its protocols.
    const isPackage = (pathIn(root, file) ?? file).split(/[/\\]/).includes('node_modules');
    if (isPackage || !(isTypeScript(file) || isJavaScript(file))) return false;
    // A project may contain Lockstep, and Lockstep may contain a project.
    return (
      pathIn(lockstep, file) === undefined ||
      (pathIn(lockstep, root) !== undefined && pathIn(root, file) !== undefined)
    );
  };
  return (specifier, from, isRequired) => {
    if (isBuiltin(specifier)) return undefined;
    // An import that names no file may never run. If it does, the loader reports it.
    const file = attempt(() => resolveFile(configs, specifier, from, isRequired));
    return file === undefined ? undefined : { file, isCopied: isCopied(file) };
  };
}

/** It also matches in comments, which only adds files. */
const IMPORT = /\b(from|import|require)\s*\(?\s*["'`]([^"'`\n]+)["'`]/g;

export interface Import {
  readonly specifier: string;
  readonly isRequired: boolean;
}

/** What a module may import, apart from Lockstep. This needs no compiler. */
export function importsIn(text: string): readonly Import[] {
  return [...text.matchAll(IMPORT)]
    .map(([, keyword, specifier = '']) => ({ specifier, isRequired: keyword === 'require' }))
    .filter(({ specifier }) => !specifier.startsWith('lockstep-consensus'));
}
