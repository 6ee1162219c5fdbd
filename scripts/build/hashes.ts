/**
 * Hashes the sources of a build for `--cache`, so that an edit to one protocol leaves the stored
 * results of the others valid.
 */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import {
  BUILT,
  type BuildRecord,
  distHash,
  sha256,
} from '../../conformance/support/build-record.ts';

/** Besides the modules, these files decide what the build contains. */
const SETTINGS: readonly string[] = [
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'scripts/build.ts',
  'scripts/build/bundle.ts',
];

/**
 * The import rules keep all other code in `src/` out of the checker, the runner and the mutation.
 */
const isEngine = (path: string): boolean => /^(src\/core\/|conformance\/(?!bindings\/))/.test(path);

/**
 * The bindings of a protocol, the lists that include them, and everything that the bindings import
 * outside the engine.
 */
export function modulesOf(
  modules: ReadonlyMap<string, string>,
  protocol: string,
): readonly string[] {
  const paths = [...modules.keys()];
  const found = new Set(
    paths.filter((path) => path.startsWith(`conformance/bindings/${protocol}/`)),
  );
  for (const path of found)
    for (const [, name = ''] of (modules.get(path) ?? '').matchAll(
      /\b(?:from |import[ (])'(\.[^']+)'/g,
    )) {
      const imported = posix.join(posix.dirname(path), name);
      if (!isEngine(imported)) found.add(imported);
    }
  return [
    ...found,
    ...paths.filter((path) => posix.dirname(path) === 'conformance/bindings'),
  ].sort();
}

/** Call this after `dist/` was written. */
export function buildRecord(root: string, modules: ReadonlyMap<string, string>): BuildRecord {
  const hash = (paths: readonly string[]): string =>
    sha256(
      JSON.stringify(
        paths.map((path) => [path, modules.get(path) ?? readFileSync(join(root, path), 'utf8')]),
      ),
    );
  const paths = [...modules.keys()];
  const protocols = paths.flatMap(
    (path) => /^conformance\/bindings\/([^/]+)\/mutants\.ts$/.exec(path)?.[1] ?? [],
  );
  return {
    built: distHash(root, BUILT),
    engine: hash([...paths.filter(isEngine), ...SETTINGS]),
    protocols: Object.fromEntries(
      protocols.map((protocol) => [protocol, hash(modulesOf(modules, protocol))]),
    ),
  };
}
