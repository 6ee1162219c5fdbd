/**
 * Finds the source of a built file. It goes by what a project's configurations state, so the answer
 * is the same before and after a build, and however old that build is.
 */
import { readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import ignore, { type Ignore } from 'ignore';
import { attempt, getOrCompute } from '../../support/index.ts';
import { isRegularFile, pathIn, readTextFile } from '../../support/index-node.ts';
import {
  findAbove,
  isDeclaration,
  isInstalled,
  isOfLockstep,
  isTypeScript,
  manifestOf,
  packageIn,
} from './file-kinds.ts';
import type { Tsconfig, Tsconfigs } from './tsconfig.ts';

export interface Source {
  readonly file: string;
  /** The configuration that builds it into an `outDir`. */
  readonly config?: Tsconfig;
}

/** Follows the links in a path, whose end need not exist. */
export function realPath(path: string): string {
  const real = attempt(() => realpathSync(path));
  if (real !== undefined || dirname(path) === path) return real ?? path;
  return join(realPath(dirname(path)), basename(path));
}

/** The names of the TypeScript files that `tsc` would turn into this one. */
function typedNames(path: string): readonly string[] {
  if (/\.[cm]js$/.test(path)) return [path.replace(/js$/, 'ts')];
  return /\.jsx?$/.test(path) ? ['ts', 'tsx'].map((suffix) => path.replace(/jsx?$/, suffix)) : [];
}

/** In an `outDir`, a file may also be a copy, or have the suffix that a bundler gives a format. */
function sourceNames(path: string): readonly string[] {
  return [...typedNames(path), path, ...typedNames(path.replace(/\.[cm]js$/, '.js'))];
}

function isInside(folder: string, path: string): boolean {
  return pathIn(folder, path) !== undefined;
}

function foldersAbove(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...foldersAbove(dirname(folder))];
}

/** Leaves out hidden files and installed packages, as the patterns of `include` do. */
function filesBelow(path: string): readonly string[] {
  const entries = attempt(() => readdirSync(path, { withFileTypes: true }));
  if (entries === undefined) return [path];
  return entries
    .filter(({ name }) => !/^(\.|node_modules$)/.test(name))
    .flatMap((entry) => {
      const own = join(path, entry.name);
      return entry.isDirectory() ? filesBelow(own) : own;
    });
}

function sourcesOf(config: Tsconfig): readonly string[] {
  return config.bases
    .flatMap(filesBelow)
    .filter((file) => !isDeclaration(file) && !file.endsWith('.json') && config.includes(file));
}

/**
 * The folders that `outDir` may mirror. Without `rootDir`, that is the folder which has all sources
 * of the build. It is above the listed ones if they import others.
 */
function rootsOf(config: Tsconfig): readonly string[] {
  const { path, options } = config;
  const folder = dirname(path);
  if (options.rootDir !== undefined || options.composite === true)
    return [resolve(folder, options.rootDir ?? '.')];
  const listed = sourcesOf(config);
  return foldersAbove(dirname(listed[0] ?? path)).filter((root) =>
    listed.every((file) => isInside(root, file)),
  );
}

/** A configuration for tests or a linter often inherits `outDir`, but is never built. */
function rankOf({ path, options }: Tsconfig): number {
  const byName = ['tsconfig.json', 'tsconfig.build.json'].indexOf(basename(path));
  return options.noEmit === true || options.emitDeclarationOnly === true ? -2 : byName;
}

export class Builds {
  private readonly configs: Tsconfigs;
  private readonly roots: Map<Tsconfig, readonly string[]> = new Map();
  private readonly rules: Map<string, Ignore> = new Map();

  constructor(configs: Tsconfigs) {
    this.configs = configs;
  }

  /** @param path a real path, which need not exist */
  sourceOf(path: string): Source | undefined {
    if (isInstalled(path)) return undefined;
    const beside = typedNames(path).find(isRegularFile);
    if (beside !== undefined) return { file: realpathSync(beside) };

    for (const { config, rest } of this.outputsWith(path)) {
      const file = getOrCompute(this.roots, config, () => rootsOf(config))
        .flatMap((root) => sourceNames(join(root, rest)))
        .find((one) => one !== path && isRegularFile(one));
      if (file !== undefined) return { file: realpathSync(file), config };
    }
    return undefined;
  }

  /** Whether a folder is an `outDir`, lies in one, or contains one. */
  hasOutput(folder: string): boolean {
    return this.configs
      .around(folder)
      .some(
        ({ path, output }) =>
          output !== undefined &&
          !isInside(output, path) &&
          (isInside(output, folder) || isInside(folder, output)),
      );
  }

  /** Whether a user's file is known to be built: it is in an `outDir` or a `.gitignore`. */
  isBuilt(file: string): boolean {
    if (isInstalled(file) || isOfLockstep(file)) return false;
    const isHomeIgnored = (): boolean => this.isIgnored(join(this.configs.home, 'package.json'));
    return this.hasOutput(file) || (this.isIgnored(file) && !isHomeIgnored());
  }

  /**
   * Whether a specifier leads into a subfolder of a user's package that is written in TypeScript,
   * to a file that is not among its sources.
   */
  isEntryOfTypeScript(file: string, specifier: string): boolean {
    const manifest = isInstalled(file) || isOfLockstep(file) ? undefined : manifestOf(file);
    if (manifest?.name !== packageIn(specifier) || dirname(file) === manifest.folder) return false;
    const configs = this.configs.around(file);
    const isOwnSource = (one: string): boolean =>
      isTypeScript(one) && isInside(manifest.folder, one);
    return (
      !configs.some((config) => config.includes(file)) &&
      configs.some((config) => sourcesOf(config).some(isOwnSource))
    );
  }

  /** It does not ask git, because a container often has no repository, or one that git refuses. */
  private isIgnored(file: string): boolean {
    const repository = findAbove(dirname(file), '.git');
    const folders = foldersAbove(dirname(file)).filter(
      (folder) => repository === undefined || isInside(dirname(repository), folder),
    );
    // The nearest rule decides.
    const results = folders.map((folder) => this.rulesIn(folder).test(pathIn(folder, file) ?? ''));
    return results.find(({ ignored, unignored }) => ignored || unignored)?.ignored === true;
  }

  private rulesIn(folder: string): Ignore {
    const path = join(folder, '.gitignore');
    return getOrCompute(this.rules, folder, () =>
      ignore().add(isRegularFile(path) ? readTextFile(path) : ''),
    );
  }

  /** The builds whose `outDir` has a path, the likeliest first. */
  private outputsWith(path: string): readonly { config: Tsconfig; rest: string }[] {
    const found = this.configs.around(path).flatMap((config) => {
      const rest = config.output === undefined ? undefined : pathIn(config.output, path);
      return rest === undefined ? [] : { config, rest };
    });
    if (found.length === 0 || isOfLockstep(path)) return [];
    return found.toSorted(
      (a, b) => a.rest.length - b.rest.length || rankOf(b.config) - rankOf(a.config),
    );
  }
}
