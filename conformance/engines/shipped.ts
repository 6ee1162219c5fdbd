/** The specifications in this package's `spec/` folder, which every module can import. */
import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type ModuleReader, type Source, STANDARD_SOURCES } from '../checker/index.ts';
import { once } from '../support/index.ts';
import { isFolder, packageOf, readTextFile } from '../support/index-node.ts';

/**
 * The absolute path of each shipped module, by name. Stand-ins for standard modules are left out.
 */
export const shippedModules: () => ReadonlyMap<string, string> = once(() => {
  const { root } = packageOf();
  const list = (folder: string): readonly string[] =>
    root !== '' && isFolder(root, folder)
      ? readdirSync(folder).map((name) => join(folder, name))
      : [];
  const named = list(join(root, 'spec'))
    .flatMap(list)
    .filter((path) => path.endsWith('.tla'))
    .map((path) => [basename(path, '.tla'), path] as const);
  return new Map(named.filter(([name]) => !STANDARD_SOURCES.has(name)));
});

export function shippedFolders(): readonly string[] {
  return [...new Set([...shippedModules().values()].map((path) => dirname(path)))];
}

/**
 * Falls back on the shipped modules. As in TLC, the user's module wins even if a shipped module is
 * the importer.
 */
export function orShipped(read: ModuleReader): ModuleReader {
  let root: Source | undefined;
  return (name, from) => {
    root ??= from;
    const own = read(name, from.isShipped === true ? root : from);
    if (own !== undefined || STANDARD_SOURCES.has(name)) return own;
    const path = shippedModules().get(name);
    const isInRootFile = new RegExp(`-{4}\\s*MODULE\\s+${name}\\b`).test(root.text);
    return path === undefined || isInRootFile
      ? undefined
      : { path, text: readTextFile(path), isShipped: true };
  };
}
