/**
 * Finds the module that a configuration belongs to. It uses no file system, so that the explorer
 * can use it too.
 */
import { TlaError } from '../../checker/index.ts';
import type { Comments } from './expectation.ts';

/** The files around a configuration. Paths are relative to its folder, and use `/`. */
export interface Surroundings {
  has(path: string): boolean;
  /** The names of the files in a folder. */
  list(folder: string): readonly string[];
}

/** The configuration's own folder and the three above it, nearest first. */
export const NEARBY: readonly string[] = ['./', '../', '../../', '../../../'];

/**
 * Returns the module's path from the configuration's folder.
 * @param name the configuration's file name
 * @throws TlaError `config` if the module is missing or unclear
 */
export function moduleOfConfig(name: string, { module }: Comments, files: Surroundings): string {
  const first = (paths: readonly string[]): string | undefined =>
    paths.map((path) => `${path}.tla`).find((path) => files.has(path));
  const nearby = (names: readonly string[]): readonly string[] =>
    NEARBY.flatMap((folder) => names.map((one) => folder + one));
  if (module !== undefined) {
    const isPath = module.name.includes('/');
    const found = first(isPath ? [module.name] : nearby([module.name]));
    if (found !== undefined) return found;
    const where = isPath
      ? ", from the configuration's folder"
      : ' beside the configuration or in the three folders above it';
    throw new TlaError('config', `There is no ${module.name}.tla${where}`, module.loc);
  }
  const stem = name.replace(/\.cfg$/i, '');
  return first(nearby([stem])) ?? first(nearby(prefixesOf(stem))) ?? onlyModule(stem, files);
}

/**
 * The beginnings of a name that end between two words, longest first: `MCNano_v2` gives `MCNano_v`,
 * `MCNano` and `MC`.
 */
function prefixesOf(name: string): readonly string[] {
  const breaks = name.matchAll(
    /(?=[_.-])|(?<=[a-z\d])(?=[A-Z])|(?<=[A-Za-z])(?=\d)|(?<=[A-Z])(?=[A-Z][a-z])/g,
  );
  return [...breaks].flatMap(({ index }) => (index === 0 ? [] : [name.slice(0, index)])).reverse();
}

function onlyModule(stem: string, files: Surroundings): string {
  const advice = 'Name its module in a comment: \\* module: NAME';
  for (const folder of NEARBY.slice(0, 2)) {
    // TLC leaves a module Spec_TTrace_123 behind for each counterexample.
    const [one, ...others] = files
      .list(folder)
      .filter((file) => /^(?!.*_TTrace_)\w+\.tla$/.test(file));
    if (one === undefined) continue;
    if (others.length === 0) return folder + one;
    const names = [one, ...others].map((file) => file.replace(/\.tla$/, '')).sort();
    const shown = [...names.slice(0, MAX_NAMES), ...(names.length > MAX_NAMES ? ['...'] : [])].join(
      ', ',
    );
    throw new TlaError(
      'config',
      `The module is unclear: there is no ${stem}.tla, and it could be any of ${shown}. ${advice}`,
    );
  }
  throw new TlaError(
    'config',
    `The configuration has no module: there is no ${stem}.tla beside it or above it. ${advice}`,
  );
}

const MAX_NAMES = 8;
