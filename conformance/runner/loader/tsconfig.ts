/**
 * Finds the tsconfig.json of each of a user's modules, so that every command compiles and resolves
 * them alike.
 */
import { basename, dirname, join, resolve } from 'node:path';
import {
  createFilesMatcher,
  createPathsMatcher,
  parseTsconfig,
  type TsConfigJson,
} from 'get-tsconfig';
import { usageError } from '../../checker/index.ts';
import { getOrCompute, messageOf } from '../../support/index.ts';
import { isRegularFile } from '../../support/index-node.ts';
import { findAbove, isInstalled } from './file-kinds.ts';

export interface Tsconfig {
  readonly path: string;
  /** The configuration's own file, and the files that it extends. */
  readonly files: readonly string[];
  /** The options, including the inherited ones. */
  readonly options: TsConfigJson.CompilerOptions;
  /** The paths of the referenced configurations. */
  readonly references: readonly string[];
  includes(file: string): boolean;
  /** The paths that `paths` and `baseUrl` offer for a specifier. */
  aliases(specifier: string): readonly string[];
}

export function nearestTsconfig(folder: string): string | undefined {
  return findAbove(folder, 'tsconfig.json');
}

/** Reads each configuration once. */
export class Tsconfigs {
  private readonly home: string;
  private readonly byPath: Map<string, Tsconfig> = new Map();
  private readonly byFolder: Map<string, readonly Tsconfig[]> = new Map();

  /** @param home the folder of the entry module, whose configuration may cover other folders */
  constructor(home: string) {
    this.home = home;
  }

  /**
   * The configurations that compile a file. There are several only if a project and its references
   * overlap. A file that none includes gets the nearest, because an import adds a file to a build.
   * @throws TlaError `usage`
   */
  of(file: string): readonly Tsconfig[] {
    // A published tsconfig.json often extends a file that was not published.
    const near = isInstalled(file) ? [] : this.visibleFrom(dirname(file));
    const ofEntry = this.visibleFrom(this.home);
    for (const configs of [near, ofEntry]) {
      const owners = configs.filter((config) => config.includes(file));
      if (owners.length > 0) return owners;
    }
    return [...near, ...ofEntry].slice(0, 1);
  }

  /** The configuration that is nearest to the entry module. */
  get ofEntry(): Tsconfig | undefined {
    return this.visibleFrom(this.home)[0];
  }

  /** The nearest configuration, followed by its direct and indirect references. */
  private visibleFrom(folder: string): readonly Tsconfig[] {
    return getOrCompute(this.byFolder, folder, () => {
      const nearest = nearestTsconfig(folder);
      const found = new Set(nearest === undefined ? [] : [this.at(nearest)]);
      // A partial checkout may lack a referenced project, and then lacks its modules too.
      for (const { references } of found)
        for (const path of references.filter(isRegularFile)) found.add(this.at(path));
      return [...found];
    });
  }

  private at(path: string): Tsconfig {
    return getOrCompute(this.byPath, path, () => readTsconfig(path));
  }
}

/** @throws TlaError `usage` */
export function readTsconfig(path: string): Tsconfig {
  try {
    const reads: Map<string, string> = new Map();
    const config = parseTsconfig(path, reads);
    const matchFile = createFilesMatcher({ path, config });
    const matchPaths = createPathsMatcher({ path, config });
    return {
      path,
      files: configsAmong(reads),
      options: config.compilerOptions ?? {},
      references: (config.references ?? [])
        .map((reference) => resolve(dirname(path), reference.path))
        .map((target) => (target.endsWith('.json') ? target : join(target, 'tsconfig.json'))),
      includes: (file) => matchFile(file) !== undefined,
      aliases: (specifier) => matchPaths?.(specifier) ?? [],
    };
  } catch (error) {
    throw usageError(`${path} cannot be read: ${messageOf(error)}`);
  }
}

/** get-tsconfig does not return the extended files, but the keys of its cache name each read. */
function configsAmong(reads: ReadonlyMap<string, string>): readonly string[] {
  return [...reads.keys()]
    .flatMap((key) => /^readFileSync:(.*):utf8$/s.exec(key)?.[1] ?? [])
    .filter((file) => basename(file) !== 'package.json');
}
