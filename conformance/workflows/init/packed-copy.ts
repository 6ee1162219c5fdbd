/**
 * Packs the running Lockstep for a user's repository, because a runner can get it from nowhere
 * else.
 */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { create } from 'tar/create';
import { once } from '../../support/index.ts';
import { isFolder, packageOf, readTextFile } from '../../support/index-node.ts';
import { type BinaryFile, OWN, type ProjectFile } from './project.ts';

export const COPY_FOLDER = '.github/lockstep';
export const COPY: string = `${COPY_FOLDER}/${OWN}.tgz`;

/** The files of the copy that a repository does not have yet. */
export function copyFiles(repository: string): readonly (ProjectFile | BinaryFile)[] {
  const isMissing = (path: string): boolean => !existsSync(join(repository, path));
  // Many repositories ignore archives, or store them in Git LFS, which a checkout on a runner does
  // not fetch.
  const settings = [
    { path: `${COPY_FOLDER}/.gitignore`, text: '!*.tgz\nnode_modules\n' },
    { path: `${COPY_FOLDER}/.gitattributes`, text: '*.tgz binary -filter\n' },
  ];
  return [
    ...settings.filter(({ path }) => isMissing(path)),
    ...(isMissing(COPY) ? [{ path: COPY, bytes: packed() }] : []),
  ];
}

/** `npm pack` would take several times as long, and would include the manual. */
const packed: () => Uint8Array = once(() => {
  const { root } = packageOf();
  const options = {
    cwd: root,
    prefix: 'package',
    sync: true,
    gzip: true,
    portable: true,
    mtime: new Date('2000-01-01'),
  } as const;
  // Some package managers hard-link equal files, but npm does not unpack links.
  const linkCache = Object.assign(new Map(), { get: () => undefined });
  return (
    create({ ...options, linkCache, follow: true }, shippedFiles(root)).read() ?? new Uint8Array()
  );
});

/**
 * The `files` of package.json, without the manual. Only the manual's entries and the exclusions
 * contain wildcards.
 */
function shippedFiles(root: string): string[] {
  const { files }: { readonly files: readonly string[] } = JSON.parse(
    readTextFile(join(root, 'package.json')),
  );
  const excluded = files
    .filter((entry) => entry.startsWith('!'))
    .map((entry) => patternOf(entry.slice(1)));
  const below = (path: string): readonly string[] => {
    if (excluded.some((pattern) => pattern.test(path))) return [];
    return isFolder(root, path)
      ? readdirSync(join(root, path)).flatMap((name) => below(`${path}/${name}`))
      : [path];
  };
  const included = ['package.json', 'LICENSE', ...files].filter(
    (entry) => !entry.startsWith('docs/') && existsSync(join(root, entry)),
  );
  return included.flatMap(below).sort();
}

function patternOf(glob: string): RegExp {
  const source = glob
    .replaceAll('.', '\\.')
    .replace(/\*\*\/|\*/g, (wildcard) => (wildcard === '*' ? '[^/]*' : '(.*/)?'));
  return new RegExp(`^${source}$`);
}
