/** Finds every configuration below a folder, for `lockstep check FOLDER`. */
import { type Dirent, readdirSync, realpathSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { orUndefined, type Source, TlaError, usageError } from '../../checker/index.ts';
import { attempt } from '../../support/index.ts';
import { isFolder, isRegularFile, readText, reason } from '../../support/index-node.ts';
import { type ConfigModel, configModel } from './config-model.ts';
import { commentsOf } from './expectation.ts';
import { listedConfigs, recordedFor } from './manifest.ts';

/** A configuration that cannot be checked, or a folder that cannot be read. */
export interface Unusable {
  readonly config: string;
  readonly error: TlaError;
  /** A configuration can be skipped even if its module is unclear. */
  readonly mark?: 'skip' | undefined;
}

export interface FolderModels {
  readonly models: readonly ConfigModel[];
  readonly unusable: readonly Unusable[];
  /** The `.cfg` files of other programs, such as `setup.cfg`. */
  readonly foreign: readonly string[];
}

/** The configurations are sorted by path, so that every machine finds the same list. */
export function modelsBelow(cwd: string, folder: string): FolderModels {
  const { configs, unreadable } = filesBelow(cwd, folder);
  const models: ConfigModel[] = [];
  const unusable = [...unreadable];
  const foreign: string[] = [];
  for (const config of [...configs].sort()) {
    try {
      const model = modelOf(cwd, config);
      if (model === undefined) foreign.push(config);
      else models.push(model);
    } catch (error) {
      const comments = attempt(() => commentsOf(configAt(cwd, config)));
      const mark = comments?.expect?.mark === 'skip' ? 'skip' : undefined;
      unusable.push({
        config,
        mark,
        error:
          error instanceof TlaError
            ? error
            : usageError(`${config} cannot be read: ${reason(error)}`),
      });
    }
  }
  return { models, unusable, foreign };
}

/** The paths of the `.tla` files. @throws TlaError `usage` if a folder cannot be read */
export function modulesBelow(cwd: string, folder: string): readonly string[] {
  const { modules, unreadable } = filesBelow(cwd, folder);
  if (unreadable[0] !== undefined) throw unreadable[0].error;
  return modules;
}

function configAt(cwd: string, path: string): Source {
  // Reading a pipe would wait for ever.
  if (statSync(resolve(cwd, path), { throwIfNoEntry: false })?.isFile() === false)
    throw usageError(`${path} is not a regular file`);
  return { path, text: readText(cwd, path, 'The configuration') };
}

/** Returns undefined for the file of another program. @throws TlaError */
export function modelOf(cwd: string, path: string): ConfigModel | undefined {
  const config = configAt(cwd, path);
  const recorded = recordedFor(cwd, path);
  const isOurs =
    recorded !== undefined ||
    TLC_SYNTAX.test(config.text) ||
    isRegularFile(resolve(cwd, path.replace(/cfg$/i, 'tla')));
  return isOurs ? configModel(cwd, config, recorded) : undefined;
}

/**
 * A line that begins with a comment or a keyword of TLC. In an INI file, `=` or `:` would follow
 * the word.
 */
const TLC_SYNTAX =
  /^[ \t]*(?:\\\*|\(\*|(?:SPECIFICATION|INIT|NEXT|CONSTANTS?|INVARIANTS?|PROPERTY|PROPERTIES|CHECK_DEADLOCK|[Ss]pecification|[Ii]nvariants?)\b(?![ \t]*[=:]))/m;

/** Hidden folders, installed packages and Apalache's output. */
export const NOT_SEARCHED: RegExp = /^(?:\.|(?:node_modules|site-packages|_apalache-out)$)/;

interface FolderFiles {
  readonly configs: ReadonlySet<string>;
  readonly modules: readonly string[];
  readonly unreadable: readonly Unusable[];
}

/** Also returns the configurations that a manifest lists, so that a missing one is reported. */
function filesBelow(cwd: string, root: string): FolderFiles {
  const modules: string[] = [];
  const configs = new Set<string>();
  const unreadable: Unusable[] = [];
  const seen = new Set<string>();
  // Links are followed last, so that a folder with two paths is found under its own name.
  const starts = [root];
  const entriesIn = (folder: string): readonly Dirent[] => {
    try {
      const real = realpathSync(resolve(cwd, folder));
      if (seen.has(real)) return [];
      seen.add(real);
      return readdirSync(real, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
    } catch (error) {
      unreadable.push({
        config: folder,
        error: usageError(`The folder ${folder} cannot be read: ${reason(error)}`),
      });
      return [];
    }
  };
  const visit = (folder: string): void => {
    for (const entry of entriesIn(folder).filter(({ name }) => !NOT_SEARCHED.test(name))) {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) visit(path);
      else if (entry.isSymbolicLink() && attempt(() => isFolder(cwd, path))) starts.push(path);
      else if (/\.cfg$/i.test(entry.name)) configs.add(path);
      else if (entry.name.endsWith('.tla')) modules.push(path);
      else if (entry.name === 'manifest.json')
        for (const listed of orUndefined(() => listedConfigs(cwd, folder)) ?? [])
          configs.add(listed);
    }
  };
  for (const start of starts) visit(start);
  return { configs, modules, unreadable };
}
