/** Finds the existing file that Node would load for an import. */
import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, isAbsolute, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Jiti } from 'jiti';
import { attempt, once } from '../../support/index.ts';
import { isRegularFile } from '../../support/index-node.ts';

/** Node has no public function that resolves an `import` on behalf of another module. */
const packageResolver: () => Jiti = once(() => {
  // With `import`, Node would first scan all of jiti for its exports.
  const { createJiti }: typeof import('jiti') = createRequire(import.meta.url)('jiti');
  return createJiti(import.meta.url, { fsCache: false, tsconfigPaths: false, alias: {} });
});

export const isPath = (specifier: string): boolean =>
  /^(\.\.?(\/|$)|file:)/.test(specifier) || isAbsolute(specifier);

/** The real path of a file, or undefined if there is no such file. */
export const existing = (path: string): string | undefined =>
  attempt(() => (isRegularFile(path) ? realpathSync(path) : undefined));

/** The absolute form of a specifier that is a path. That of a folder may end with a slash. */
export function pathOf(given: string, from: string, isRequired: boolean): string {
  const specifier = given.replace(/(^|\/)\.\.?$/, '$&/');
  if (isRequired && !specifier.startsWith('file:'))
    return isAbsolute(specifier) ? specifier : join(dirname(from), specifier);
  return isAbsolute(specifier) && existing(specifier) !== undefined
    ? specifier
    : fileURLToPath(new URL(specifier, pathToFileURL(from)));
}

/** Node's conditions apart from `import` and `require`, with those of its option `--conditions`. */
export function nodeConditions(): readonly string[] {
  const options = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ');
  const matches = options.matchAll(/(?:^|\s)(?:--conditions|-C)[=\s]+"?([^\s"]+)/g);
  return ['node', 'module-sync', ...[...matches].flatMap(([, name]) => name ?? [])];
}

/** Resolves a package as Node does, and also tries every suffix of a module, as bundlers do. */
export function resolveLeniently(
  specifier: string,
  from: string,
  isRequired: boolean,
): string | undefined {
  const options = {
    parentURL: pathToFileURL(from).href,
    conditions: [isRequired ? 'require' : 'import', ...nodeConditions()],
  };
  return attempt(() => existing(fileURLToPath(packageResolver().esmResolve(specifier, options))));
}

/** Adds no suffix to the path of an `import`. */
export function resolvePlainly(
  specifier: string,
  from: string,
  isRequired: boolean,
): string | undefined {
  if (isRequired) return attempt(() => createRequire(from).resolve(specifier));
  return isPath(specifier)
    ? attempt(() => existing(pathOf(specifier, from, false)))
    : resolveLeniently(specifier, from, false);
}
