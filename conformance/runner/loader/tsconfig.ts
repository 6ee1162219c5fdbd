/**
 * Finds the tsconfig.json of each of a user's modules, so that every command compiles and resolves
 * them alike.
 */
import { readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { createFilesMatcher, parseTsconfig, type TsConfigJson } from 'get-tsconfig';
import { usageError } from '../../checker/index.ts';
import { attempt, getOrCompute, messageOf } from '../../support/index.ts';
import { isRegularFile } from '../../support/index-node.ts';
import { findAbove, isInstalled } from './file-kinds.ts';

export interface Tsconfig {
  readonly path: string;
  /** The options, including the inherited ones. */
  readonly options: TsConfigJson.CompilerOptions;
  /** The paths of the referenced configurations. */
  readonly references: readonly string[];
  /** The absolute `outDir`. */
  readonly output: string | undefined;
  /** The files and folders in which `files` and `include` begin. */
  readonly bases: readonly string[];
  includes(file: string): boolean;
}

export function nearestTsconfig(folder: string): string | undefined {
  return findAbove(folder, 'tsconfig.json');
}

/** Reads each configuration once. */
export class Tsconfigs {
  readonly home: string;
  private readonly byPath: Map<string, Tsconfig> = new Map();
  private readonly byFolder: Map<string, readonly Tsconfig[]> = new Map();
  private readonly above: Map<string, readonly Tsconfig[]> = new Map();
  private readonly assigned: Map<string, Tsconfig> = new Map();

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
    const assigned = this.assigned.get(file);
    if (assigned !== undefined) return [assigned];
    // A published tsconfig.json often extends a file that was not published.
    const near = isInstalled(file) ? [] : this.visibleFrom(dirname(file));
    const ofEntry = this.visibleFrom(this.home);
    for (const configs of [near, ofEntry]) {
      const owners = configs.filter((config) => config.includes(file));
      if (owners.length > 0) return owners;
    }
    return [...near, ...ofEntry].slice(0, 1);
  }

  /** Notes that a source replaces its output in one build, whose options must therefore apply. */
  assign(file: string, config: Tsconfig): void {
    if (!this.assigned.has(file)) this.assigned.set(file, config);
  }

  /** What such a source imports is part of the same build, unless it belongs to another package. */
  passOn(from: string, file: string, isByPath: boolean): void {
    const config = this.assigned.get(from);
    if (config !== undefined && (isByPath || config.includes(file))) this.assign(file, config);
  }

  /**
   * The configurations that may write to a path: every `tsconfig*.json` above it, and the projects
   * that they or the entry's refer to. Unreadable ones are left out, because nothing builds them.
   */
  around(path: string): readonly Tsconfig[] {
    const ofEntry = attempt(() => this.visibleFrom(this.home)) ?? [];
    return [...new Set([...this.inOrAbove(dirname(path)), ...ofEntry])];
  }

  private inOrAbove(folder: string): readonly Tsconfig[] {
    return getOrCompute(this.above, folder, () => {
      const own = (attempt(() => readdirSync(folder)) ?? [])
        .filter((name) => /^tsconfig.*\.json$/.test(name))
        .flatMap((name) => attempt(() => this.withReferences(join(folder, name))) ?? []);
      return dirname(folder) === folder ? own : [...own, ...this.inOrAbove(dirname(folder))];
    });
  }

  /** The configuration that is nearest to the entry module. */
  get ofEntry(): Tsconfig | undefined {
    return this.visibleFrom(this.home)[0];
  }

  /** The nearest configuration, followed by its direct and indirect references. */
  private visibleFrom(folder: string): readonly Tsconfig[] {
    return getOrCompute(this.byFolder, folder, () => {
      const nearest = nearestTsconfig(folder);
      return nearest === undefined ? [] : this.withReferences(nearest);
    });
  }

  private withReferences(first: string): readonly Tsconfig[] {
    const found = new Set([this.at(first)]);
    // A partial checkout may lack a referenced project, and then lacks its modules too.
    for (const { references } of found)
      for (const path of references.filter(isRegularFile)) found.add(this.at(path));
    return [...found];
  }

  private at(path: string): Tsconfig {
    return getOrCompute(this.byPath, path, () => readTsconfig(path));
  }
}

/** @throws TlaError `usage` */
function readTsconfig(path: string): Tsconfig {
  try {
    const config = parseTsconfig(path);
    const { compilerOptions: options = {}, files, include, references = [] } = config;
    const matchFile = createFilesMatcher({ path, config });
    const absolute = (name: string): string => resolve(dirname(path), name);
    const patterns = [...(files ?? []), ...(include ?? (files === undefined ? ['.'] : []))];
    return {
      path,
      options,
      references: references
        .map((reference) => absolute(reference.path))
        .map((target) => (target.endsWith('.json') ? target : join(target, 'tsconfig.json'))),
      output: options.outDir === undefined ? undefined : absolute(options.outDir),
      bases: patterns.map((pattern) => absolute(pattern.replace(/[^/]*[*?].*/, ''))),
      includes: (file) => matchFile(file) !== undefined,
    };
  } catch (error) {
    throw usageError(`${path} cannot be read: ${messageOf(error)}`);
  }
}
