/** Reads the files of a question for TLC or Apalache, so that our own parser can inspect them. */
import { dirname, join } from 'node:path';
import {
  loadModule,
  type ModuleReader,
  orUndefined,
  type ResolvedModule,
  type Source,
} from '../checker/index.ts';
import { isRegularFile, readTextFile } from '../support/index-node.ts';
import type { Question } from './engine.ts';
import { orShipped } from './shipped.ts';

type Paths = Pick<Question, 'spec' | 'libraries'>;

/** Reads a source file. Returns `undefined` if the path is not a file. */
export function sourceOf(path: string): Source | undefined {
  return isRegularFile(path) ? { path, text: readTextFile(path) } : undefined;
}

/**
 * Looks for modules as both engines do: beside the specification, in the libraries, and among the
 * shipped modules.
 */
export function moduleReader({ spec, libraries }: Paths): ModuleReader {
  return orShipped((name) =>
    [dirname(spec), ...libraries]
      .map((folder) => sourceOf(join(folder, `${name}.tla`)))
      .find((found) => found !== undefined),
  );
}

/**
 * Reads a specification and the modules that it imports. `module` is undefined if our own parser
 * rejects them.
 */
export function readModules(paths: Paths): {
  readonly sources: readonly Source[];
  readonly module: ResolvedModule | undefined;
} {
  const find = moduleReader(paths);
  const root = sourceOf(paths.spec);
  const sources = new Map<string, Source>(root && [[root.path, root]]);
  const read: ModuleReader = (name, from) => {
    const found = find(name, from);
    if (found !== undefined) sources.set(found.path, found);
    return found;
  };
  const module = root && orUndefined(() => loadModule(root, read));
  return { sources: [...sources.values()], module };
}

/** The paths of the shipped modules that a specification imports, directly or not. */
export function shippedImports(paths: Paths): readonly string[] {
  return readModules(paths).sources.flatMap(({ path, isShipped }) =>
    isShipped === true ? [path] : [],
  );
}
