/**
 * Finds the files that may export a project's bindings, for `conform`, `review` and `init --ci`. It
 * runs none of the project's code.
 */

import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, normalize } from 'node:path';
import { orUndefined, usageError } from '../../checker/index.ts';
import { git, isRegularFile, readTextFile, reason } from '../../support/index-node.ts';
import { BINDING_FILES, bindingFileIn, hasSpecification } from './folder.ts';
import { NOT_SEARCHED } from './folder-models.ts';

export interface FoundBinding {
  readonly file: string;
  readonly isKit: boolean;
  readonly needsGo: boolean;
  /** Whether it is no mistake if the file exports no binding. */
  readonly mayBeHelper: boolean;
}

export interface FoundBindings {
  readonly bindings: readonly FoundBinding[];
  /** A sentence for each file with a binding that the commands cannot run. */
  readonly leftOut: readonly string[];
}

/**
 * The files below a folder that git does not ignore.
 * @param root the root of the repository, if the paths shall start there and not at the folder
 * @throws TlaError outside a repository
 */
export function repositoryFiles(folder: string, root?: string): readonly string[] {
  const listed = git(folder, [
    'ls-files',
    '-z',
    ...(root === undefined ? [] : ['--full-name']),
    '--cached',
    '--others',
    '--exclude-standard',
  ]);
  return [...new Set(listed.split('\0'))]
    .filter(
      (file) =>
        !file.split('/').includes('node_modules') && isRegularFile(join(root ?? folder, file)),
    )
    .sort();
}

/**
 * Without git, only a folder with a package.json or a binding.ts is searched, because the bindings
 * will be run, and another folder may contain anyone's code. The folder's own binding.ts comes
 * first, even if git ignores it.
 */
export function bindingsBelow(folder: string): FoundBindings {
  const listed = (orUndefined(() => repositoryFiles(folder)) ?? []).map((file) => `./${file}`);
  try {
    const usual = bindingFileIn(folder);
    const isPackage = usual !== undefined || existsSync(join(folder, 'package.json'));
    const files = listed.length === 0 && isPackage ? filesBelow(folder, '.').sort() : listed;
    return bindingsAmong(folder, [...new Set([...(usual ? [`./${usual}`] : []), ...files])]);
  } catch (error) {
    throw usageError(
      `The search for bindings failed: ${reason(error)}. Name the file that exports them`,
    );
  }
}

function filesBelow(root: string, folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (NOT_SEARCHED.test(entry.name)) return [];
    return entry.isDirectory()
      ? filesBelow(root, path)
      : isRegularFile(join(root, path))
        ? [path]
        : [];
  });
}

interface Module {
  readonly file: string;
  readonly text: string;
}

/**
 * A file counts if it makes a binding, if it is a binding.ts beside a specification, or if it
 * imports a file that counts. The last two find a binding that a helper makes.
 */
export function bindingsAmong(root: string, files: readonly string[]): FoundBindings {
  const modules = files
    .filter((file) => /binding[^/]*\.json$|(?<!\.d)\.[cm]?[jt]s$/i.test(file))
    .map((file) => ({ file, text: readTextFile(join(root, file)) }));
  const importable = modules.filter(
    (one) => !isTest(one) || BINDING_FILES.includes(normalize(one.file)),
  );
  // A script may do anything when it is loaded.
  const libraries = importable.filter(({ text }) => /\bexports?\b/.test(text));
  const counted = new Set(
    importable.filter((one) => makes(one, 'any|live|raft') || hasUsualName(root, one)),
  );
  const first = new Set(counted);
  const imported = new Set<Module>();
  for (const helper of counted)
    for (const user of libraries.filter((one) => imports(one, helper))) {
      counted.add(user);
      imported.add(helper);
    }

  const bindings = importable
    .filter((one) => counted.has(one))
    .map((one) => ({
      file: one.file,
      isKit: makes(one, 'raft'),
      needsGo: /"command"\s*:\s*\[\s*"go"/.test(one.text),
      mayBeHelper: imported.has(one) || !first.has(one),
    }));
  const leftOut = modules
    .filter((one) => !counted.has(one) && makes(one, 'any|live|raft|trace'))
    .map((one) =>
      makes(one, 'any|live|raft')
        ? `${one.file} is left out, because it is a test.`
        : `${one.file} is left out, because it only replays traces.`,
    );
  return { bindings, leftOut };
}

function isJson({ file }: Module): boolean {
  return file.endsWith('.json');
}

/** A test runs its bindings itself. */
function isTest({ file, text }: Module): boolean {
  const onlyAsserts = text.includes('lockstep-consensus/vitest') && !/\bexports?\b/.test(text);
  return /\.(test|spec)\.\w+$/.test(file) || onlyAsserts;
}

/** @param kinds alternatives, such as `live|raft` */
function makes(module: Module, kinds: string): boolean {
  const { text } = module;
  if (!isJson(module))
    return (
      text.includes('lockstep-consensus/') && new RegExp(`\\b(${kinds})Binding\\s*[<(]`).test(text)
    );
  const withSpec = /"kit"\s*:/.test(text) ? 'raft' : 'live';
  const kind = /"spec"\s*:\s*null/.test(text) ? 'trace' : withSpec;
  return /"command"\s*:/.test(text) && kinds.split('|').includes(kind);
}

/** Elsewhere, an application may have a binding.ts that has nothing to do with Lockstep. */
function hasUsualName(root: string, module: Module): boolean {
  const folder = dirname(module.file);
  return (
    BINDING_FILES.includes(basename(module.file)) &&
    !makes(module, 'trace') &&
    (folder === '.' || hasSpecification(join(root, folder)))
  );
}

/** Whether a module has a relative import of another one's values. */
function imports(user: Module, helper: Module): boolean {
  const stem = (path: string): string => normalize(path).replace(/(\/index)?(\.[cm]?[jt]s)?$/, '');
  const wanted = stem(helper.file);
  if (user === helper || isJson(user) || !user.text.includes(basename(wanted))) return false;
  const code = user.text.replace(/\b(im|ex)port\s+type\b[^;'"]*['"][^'"]*['"]/g, '');
  return [...code.matchAll(/\b(?:from|import|require)[\s(]*['"](\.[^'"]*)['"]/g)].some(
    ([, path = '']) => stem(join(dirname(user.file), path)) === wanted,
  );
}
