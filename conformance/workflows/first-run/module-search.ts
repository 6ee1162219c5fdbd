/** Searches a repository for the modules that a configuration needs. */
import { posix } from 'node:path';
import { loadModel, loadModule, orUndefined, type Source, TlaError } from '../../checker/index.ts';
import { isDirective } from '../../runner/index.ts';
import { findSpec, type SpecFiles } from '../../runner/index-node.ts';

export interface Repository {
  readonly root: string;
  /** The paths of all `.tla` files, from the root. */
  readonly modules: readonly string[];
}

/** The files that could provide the first missing import, nearest first. */
export function missingImport(
  repository: Repository,
  spec: string,
  config: Source,
): readonly string[] {
  const files = orUndefined(() => filesOf(repository, spec, config));
  if (files === undefined) return [];
  const missing: string[] = [];
  try {
    loadModule(files.spec, (name, from) => {
      const found = files.read(name, from);
      // Lockstep's own Raft.tla must not stand in for the repository's.
      if (found?.isShipped === true && from.isShipped !== true) missing.push(name);
      return found;
    });
  } catch (error) {
    if (!(error instanceof TlaError)) throw error;
    missing.push(...(/^Cannot find module (\w+)/.exec(error.message)?.slice(1) ?? []));
  }
  const candidates = missing.map((name) =>
    repository.modules.filter((path) => posix.basename(path) === `${name}.tla`),
  );
  return nearestFirst(spec, candidates.find((paths) => paths.length > 0) ?? []);
}

/** Loading a module takes time, and a distant one is an unlikely match. */
const MAX_CANDIDATES = 40;

/**
 * The modules that define everything that the configuration names. A module that lacks one of its
 * constants only gets a warning, and comes later.
 */
export function fittingModules(repository: Repository, config: Source): readonly string[] {
  const modules = nearestFirst(config.path, repository.modules);
  // The right module may also need a library, which is proposed next.
  const folders = [...new Set(modules.map((path) => posix.dirname(path)))];
  const fits = modules
    .filter((path) => isDirective(`module: ${pathFrom(config, path)}`))
    .slice(0, MAX_CANDIDATES)
    .flatMap((path) => {
      const model = orUndefined(() => {
        const { spec, read } = filesOf(repository, path, config, folders);
        return loadModel(spec, config, read);
      });
      return model === undefined ? [] : [{ path, warnings: model.warnings.length }];
    });
  return fits.sort((a, b) => a.warnings - b.warnings).map(({ path }) => path);
}

function filesOf(
  { root }: Repository,
  spec: string,
  config: Source,
  library: readonly string[] = [],
): SpecFiles {
  return findSpec(root, spec, { config: config.path, configText: config.text, library });
}

function nearestFirst(file: string, paths: readonly string[]): readonly string[] {
  const distance = (path: string): number =>
    posix.relative(posix.dirname(file), path).split('/').length;
  return paths.toSorted((a, b) => distance(a) - distance(b));
}

/** A path as a comment in the configuration states it. */
export function pathFrom(config: Source, path: string): string {
  const relative = posix.relative(posix.dirname(config.path), path);
  return /^\.\.(\/|$)/.test(relative) ? relative : `./${relative}`;
}
