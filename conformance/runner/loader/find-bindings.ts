/**
 * Finds the files that may export a project's bindings, for `conform`, `review` and `init --ci`. It
 * runs none of the project's code.
 */

import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, normalize } from 'node:path';
import { orUndefined, usageError } from '../../checker/index.ts';
import { getOrCompute, groupBy } from '../../support/index.ts';
import { git, isRegularFile, readTextFile, reason } from '../../support/index-node.ts';
import { BINDING_FILES, bindingFileIn, hasSpecification } from '../project/folder.ts';
import { NOT_SEARCHED } from '../project/folder-models.ts';
import { type Import, importsIn, Resolver } from './resolve.ts';
import { isPath } from './resolve-node.ts';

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

const REEXPORT = /\bexport\s*\{[^}]*\b(any|pure|live|raft)Binding\b/;

/**
 * A file counts if it makes a binding, if it is a binding.ts beside a specification, or if it
 * imports a file that counts. The last two find a binding that a helper makes.
 */
export function bindingsAmong(root: string, files: readonly string[]): FoundBindings {
  const modules = files
    .filter((file) => /binding[^/]*\.json$|(?<!\.d)\.([cm]?[jt]s|tsx)$/i.test(file))
    .map((file) => ({ file, text: readTextFile(join(root, file)) }));
  const importable = modules.filter(
    (one) => !isTest(one) || BINDING_FILES.includes(normalize(one.file)),
  );
  // A script may do anything when it is loaded.
  const libraries = importable.filter(({ text }) => /\bexports?\b/.test(text));
  const first = new Set(
    importable.filter((one) => makes(one, 'any|pure|live|raft') || hasUsualName(root, one)),
  );
  const counted = new Set([...first, ...libraries.filter(({ text }) => REEXPORT.test(text))]);
  const importersOf = importersAmong(root, counted.size === 0 ? [] : libraries);
  const imported = new Set<Module>();
  for (const helper of counted)
    for (const user of importersOf(helper)) {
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
    .filter((one) => !counted.has(one) && makes(one, 'any|pure|live|raft|trace'))
    .map((one) =>
      makes(one, 'any|pure|live|raft')
        ? `${one.file} is left out, because it is a test.`
        : `${one.file} is left out, because it only replays traces.`,
    );
  return { bindings, leftOut };
}

function isJson({ file }: Module): boolean {
  return file.endsWith('.json');
}

/** A test runs its bindings itself. Beside TLA+, `lock.spec.ts` may well be no test. */
function isTest({ file, text }: Module): boolean {
  const isNamed = /\.(test|spec)\.\w+$/.test(file);
  if (!/\bexports?\b/.test(text)) return isNamed || text.includes('lockstep-consensus/vitest');
  return isNamed && /(?<![\w$.])(test|it|describe)[.(]|lockstep-consensus\/vitest/.test(text);
}

/** @param kinds alternatives, such as `live|raft` */
function makes(module: Module, kinds: string): boolean {
  const { text } = module;
  if (!isJson(module))
    return (
      text.includes('lockstep-consensus/') &&
      new RegExp(String.raw`\b(${kinds})Binding(\s*[<(]|\s+as\s)`).test(text)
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

/** Returns a function that lists those of the candidates that import values from a module. */
function importersAmong(
  root: string,
  candidates: readonly Module[],
): (helper: Module) => readonly Module[] {
  const { locate } = new Resolver(root);
  const pathOf = ({ file }: Module): string => realpathSync(join(root, file));
  const imports = candidates.flatMap((user) =>
    importsIn(user.text).map((one) => ({ ...one, user })),
  );
  const known = new Map<string, string>();
  const targetOf = ({ specifier, isRequired, user }: Import & { readonly user: Module }): string =>
    getOrCompute(
      known,
      `${dirname(user.file)} ${specifier} ${isRequired}`,
      () => locate(specifier, pathOf(user), isRequired)?.file ?? '',
    );

  // Resolving every import of a large project would take seconds. A path can only mean a file or a
  // folder of its own name, but an alias can mean anything.
  const byStem = groupBy(imports, (one) =>
    stemOf(isPath(one.specifier) ? join(dirname(one.user.file), one.specifier) : targetOf(one)),
  );
  return (helper) => {
    const path = pathOf(helper);
    return [helper.file, dirname(helper.file)]
      .flatMap((name) => byStem.get(stemOf(name)) ?? [])
      .flatMap((one) => (targetOf(one) === path ? one.user : []));
  };
}

function stemOf(path: string): string {
  return basename(path).replace(/\..*/, '');
}
