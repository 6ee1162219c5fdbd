/**
 * Parses modules and resolves their names and levels, as SANY does. It evaluates nothing, and needs
 * no configuration.
 */
import { dirname, resolve } from 'node:path';
import { loadModule, orUndefined, TlaError } from '../../checker/index.ts';
import { type ConfigModel, findModule, findSpec } from '../../runner/index-node.ts';

export interface Parsed {
  readonly path: string;
  readonly error?: TlaError;
}

/**
 * @param models a module may import from the libraries of the models in its folder, and of those
 *   that have its folder as a library
 */
export function parseEach(
  cwd: string,
  paths: readonly string[],
  models: readonly ConfigModel[],
  given: readonly string[] = [],
): readonly Parsed[] {
  const searchPaths = models.map(({ spec, config }) => [
    dirname(spec),
    ...(orUndefined(() => findSpec(cwd, spec, { config }).libraries) ?? []),
  ]);
  return paths.map((path): Parsed => {
    const related = searchPaths.filter((folders) =>
      folders.some((folder) => resolve(cwd, folder) === resolve(cwd, dirname(path))),
    );
    try {
      const { spec, read } = findModule(cwd, path, {
        library: [...new Set([...given, ...related.flat()])],
      });
      loadModule(spec, read);
      return { path };
    } catch (error) {
      if (!(error instanceof TlaError)) throw error;
      return { path, error };
    }
  });
}
