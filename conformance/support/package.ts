/**
 * Reads this package's `package.json`, whose relative path differs between the sources and the
 * build.
 */
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { attempt, once } from './collections.ts';

export interface Package {
  /** The folder of `package.json`. */
  readonly root: string;
  readonly version: string;
  /** Where to report defects. */
  readonly bugs: string | undefined;
  /** Maps each import path, such as `./core`, to its source file relative to the package root. */
  readonly parts: ReadonlyMap<string, string>;
}

/**
 * The folder of a built-in protocol in spec/ and src/. For example, `raft/step` is in `raft`, and
 * `basic-raft` is in `basic`.
 */
export function folderOfProtocol(name: string): string {
  return name.startsWith('basic-') ? 'basic' : name.replace(/\/.*/, '');
}

export const packageOf: () => Package = once(readPackage);

function readPackage(): Package {
  for (const path of ['../../package.json', '../../../package.json']) {
    const file = fileURLToPath(new URL(path, import.meta.url));
    const found = attempt((): Manifest => JSON.parse(readFileSync(file, 'utf8')));
    if (found?.name === 'lockstep-consensus')
      return {
        root: dirname(file),
        version: String(found.version),
        bugs: issuesOf(found.repository),
        parts: entryPointSources(found.exports),
      };
  }
  return { root: '', version: 'unknown', bugs: undefined, parts: new Map() };
}

interface Manifest {
  readonly name?: unknown;
  readonly version?: unknown;
  readonly repository?: unknown;
  readonly exports?: Readonly<Record<string, string | { readonly default: string }>>;
}

function entryPointSources(exports: Manifest['exports'] = {}): Package['parts'] {
  const parts = Object.entries(exports).flatMap(([path, target]) =>
    typeof target === 'string'
      ? []
      : [[path, target.default.replace(/^\.\/dist\//, '').replace(/\.js$/, '.ts')] as const],
  );
  return new Map(parts);
}

/**
 * Derives the issue tracker's URL from `repository`, as npm does. A release fills that field in
 * (.github/workflows/release.yml).
 */
export function issuesOf(repository: unknown): string | undefined {
  if (typeof repository !== 'object' || repository === null || !('url' in repository))
    return undefined;
  const [, address] = /^git\+(https:.*)\.git$/.exec(String(repository.url)) ?? [];
  return address === undefined ? undefined : `${address}/issues`;
}
