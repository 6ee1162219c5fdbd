/** Finds the files that a module imports. */

import { existsSync, realpathSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { attempt } from '../../support/index.ts';
import { pathIn } from '../../support/index-node.ts';
import { packageRoot } from '../project/folder.ts';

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
 * Resolves specifiers as `conform` does, which includes the `paths` of a tsconfig.json.
 * @param root the folder of the project
 */
export async function resolverFor(root: string, tsconfig: string | undefined): Promise<Resolve> {
  const { createJiti } = await import('jiti');
  const jiti = createJiti(join(root, 'index.js'), {
    fsCache: false,
    tsconfigPaths: tsconfig ?? false,
  });
  const lockstep = realpathSync(packageRoot());
  const isCopied = (file: string): boolean => {
    // The root itself is in node_modules when an installed Lockstep mutates its protocols.
    const isPackage = (pathIn(root, file) ?? file).split(/[/\\]/).includes('node_modules');
    if (isPackage || !/\.[cm]?[jt]s$/.test(file)) return false;
    // A project may contain Lockstep, and Lockstep may contain a project.
    return (
      pathIn(lockstep, file) === undefined ||
      (pathIn(lockstep, root) !== undefined && pathIn(root, file) !== undefined)
    );
  };
  const find = (specifier: string, from: string, isRequired: boolean): string => {
    const plain = join(dirname(from), specifier);
    if (/^\..*\.[cm]?[jt]s$/.test(specifier) && existsSync(plain)) return plain;
    if (isRequired) return createRequire(from).resolve(specifier);
    return fileURLToPath(
      jiti.esmResolve(specifier, {
        parentURL: pathToFileURL(from).href,
        conditions: ['node', 'import'],
      }),
    );
  };
  return (specifier, from, isRequired) => {
    if (isBuiltin(specifier)) return undefined;
    // An import that names no file may never run. If it does, Node reports it.
    const file = attempt(() => realpathSync(find(specifier, from, isRequired)));
    return file === undefined ? undefined : { file, isCopied: isCopied(file) };
  };
}
