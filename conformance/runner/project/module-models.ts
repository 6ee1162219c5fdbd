/** Finds the module of a configuration, and the configurations of a module. */
import { readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { orUndefined, parseModules, type Source } from '../../checker/index.ts';
import { moduleReader } from '../../engines/index-node.ts';
import { attempt, getOrCompute } from '../../support/index.ts';
import { isRegularFile, readText } from '../../support/index-node.ts';
import { type ConfigModel, configModel } from './config-model.ts';
import { modelOf, NOT_SEARCHED } from './folder-models.ts';
import { manifestLibraries, recordedFor } from './manifest.ts';

/** A configuration with the module that `check FOLDER` would use for it. @throws TlaError */
export function modelOfConfig(cwd: string, path: string): ConfigModel {
  const config = { path, text: readText(cwd, path, 'The configuration') };
  return configModel(cwd, config, recordedFor(cwd, path));
}

/** Resolves links in the folder, because an installed package is often reached through one. */
export function realPath(cwd: string, path: string): string {
  const folder = resolve(cwd, dirname(path));
  return join(attempt(() => realpathSync(folder)) ?? folder, basename(path));
}

/**
 * The number of EXTENDS steps from a module to one that it builds on: 0 for the same file, and
 * Infinity if there is no such chain.
 */
export type Distance = (module: string, base: string) => number;

/** The result parses each module once. A module that does not parse extends nothing. */
export function extensionDistance(cwd: string): Distance {
  const known = new Map<string, readonly string[]>();
  const basesOf = (path: string): readonly string[] => {
    const source: Source = { path, text: readText(cwd, path, 'The module') };
    const read = moduleReader(cwd, manifestLibraries(cwd, dirname(path)));
    const names = parseModules(source)[0]?.extends ?? [];
    return names
      .flatMap(({ name }) => read(name, source)?.path ?? [])
      .map((one) => realPath(cwd, one));
  };

  return (module, base) => {
    const distances = new Map([[realPath(cwd, module), 0]]);
    for (const [path, distance] of distances)
      for (const next of getOrCompute(known, path, () => orUndefined(() => basesOf(path)) ?? []))
        if (!distances.has(next)) distances.set(next, distance + 1);
    return distances.get(realPath(cwd, base)) ?? Infinity;
  };
}

/**
 * The models of a module and of the modules that extend it, in its folder or one level below.
 * Models that should hold come first, and among those the smallest.
 */
export function modelsOfModule(cwd: string, spec: string): readonly ConfigModel[] {
  const list = (folder: string): readonly string[] =>
    (attempt(() => readdirSync(resolve(cwd, folder))) ?? [])
      .filter((name) => !NOT_SEARCHED.test(name))
      .sort()
      .map((name) => join(folder, name));
  const beside = list(dirname(spec));
  const distance = extensionDistance(cwd);
  const rank = ({ expectation, mark }: ConfigModel): number =>
    2 * Number(expectation.verdict !== 'holds') + Number(mark !== undefined);

  return [...beside, ...beside.flatMap(list)]
    .filter((path) => /\.cfg$/i.test(path) && isRegularFile(resolve(cwd, path)))
    .flatMap((path) => orUndefined(() => modelOf(cwd, path)) ?? [])
    .filter((model) => distance(model.spec, spec) < Infinity)
    .sort(
      (a, b) =>
        rank(a) - rank(b) ||
        distance(a.spec, spec) - distance(b.spec, spec) ||
        (a.counts.distinct ?? 0) - (b.counts.distinct ?? 0),
    );
}
