/**
 * Both versions run with the installed packages. This finds the packages for which that is wrong,
 * and whether the code uses one.
 */
import { readFileSync, realpathSync } from 'node:fs';
import { join, posix } from 'node:path';
import { decodeText, once } from '../../support/index.ts';
import { isRegularFile, packageOf, pathIn } from '../../support/index-node.ts';
import { packageAt, updatedPackages } from './lockfiles.ts';
import { BINDING_API, ENGINE_PACKAGE, type Snapshot } from './snapshot.ts';

/** A file which shows that a version needs other packages than the installed ones. */
export interface DependencyChange {
  readonly file: string;
  readonly packages: readonly string[];
  /**
   * False if the file does not show which packages differ. Then any package may differ, and
   * `packages` lists the known names.
   */
  readonly isExact: boolean;
}

const LOCKFILE =
  /(^|\/)(package-lock\.json|npm-shrinkwrap\.json|yarn\.lock|pnpm-(lock|workspace)\.yaml|bun\.lockb?|deno\.lock|patches\/.*\.patch)$/;
const DEPENDENCY_FIELD = /dependencies$|^(overrides|resolutions|pnpm|catalogs?)$/i;

/**
 * @param changed the files in which the version differs from the working tree, where the packages
 *   are installed
 */
export function changedDependencies(
  snapshot: Snapshot,
  working: string,
  changed: readonly string[],
): readonly DependencyChange[] {
  const isManifest = (path: string): boolean => posix.basename(path) === 'package.json';
  const declared = [...snapshot.files]
    .filter(isManifest)
    .flatMap((path) =>
      dependenciesIn(snapshot.root, path).map(([name, source]) => ({ path, name, source })),
    );
  // A package manager may install a local folder or archive as a copy.
  const copied = declared.flatMap(({ path, name, source }) => {
    const local = snapshot.installed.has(name)
      ? /^(?:file:|(?=\.))(.*)/.exec(String(source))?.[1]
      : undefined;
    return local === undefined ? [] : [posix.join(posix.dirname(path), local, '/')];
  });
  const known = [ENGINE_PACKAGE, ...snapshot.installed, ...declared.map(({ name }) => name)];
  const lockfiles = changed.filter((path) => LOCKFILE.test(path));
  /** Undefined means that any package may differ. */
  const packagesOf = (path: string): readonly string[] | undefined => {
    if (copied.some((one) => `${path}/`.startsWith(one))) return undefined;
    if (lockfiles.includes(path))
      return updatedPackages(
        posix.basename(path),
        textOf(join(snapshot.root, path)),
        textOf(join(working, path)),
      );
    const edited = isManifest(path)
      ? editedDependencies(dependenciesIn(snapshot.root, path), dependenciesIn(working, path))
      : [];
    // Only a lockfile shows which other packages an edit brings with it.
    const isLocked = lockfiles.some(
      (one) => pathIn(join(working, posix.dirname(one)), join(working, path)) !== undefined,
    );
    return edited.length === 0 || isLocked ? edited : undefined;
  };
  return changed.flatMap((file) => {
    const packages = packagesOf(file);
    return packages?.length === 0
      ? []
      : { file, packages: packages ?? known, isExact: packages !== undefined };
  });
}

type Dependency = readonly [name: string, source: unknown];

function dependenciesIn(root: string, path: string): readonly Dependency[] {
  const text = textOf(join(root, path)) || '{}';
  try {
    return Object.entries(JSON.parse(text)).flatMap(([field, value]) =>
      DEPENDENCY_FIELD.test(field) ? Object.entries(value ?? {}) : [],
    );
  } catch {
    // Any edit of an invalid manifest counts.
    return [['', text]];
  }
}

function editedDependencies(
  old: readonly Dependency[],
  now: readonly Dependency[],
): readonly string[] {
  const sources = (all: readonly Dependency[], name: string): string =>
    JSON.stringify(all.filter(([one]) => one === name));
  return [...old, ...now]
    .map(([name]) => name)
    .filter((name) => sources(old, name) !== sources(now, name));
}

function textOf(file: string): string {
  return isRegularFile(file) ? decodeText(readFileSync(file)) : '';
}

/** What a thread has used. */
export interface Usage {
  /**
   * The files that it has loaded or read since it began to load the versions, apart from the
   * engine's.
   */
  readonly files: readonly string[];
  /** The modules that it had loaded before. The code can import them without a trace. */
  readonly preloaded: readonly string[];
  readonly hasStartedProgram: boolean;
}

/**
 * Returns the reason why a changed dependency may affect the code, or undefined if there is none.
 */
export function dependencyDoubt(
  changes: readonly DependencyChange[],
  usage: Usage,
): string | undefined {
  for (const change of changes) {
    const use = useOf(change, usage);
    if (use !== undefined) return `${ranWithInstalled(change)}, and the code ${use}`;
  }
  return undefined;
}

export function ranWithInstalled({ file }: DependencyChange): string {
  return `${file} has changed, but both versions ran with the installed packages`;
}

/** Any call counts, because `require` may have another name. */
const SPECIFIER = /(?:\bfrom|\bimport|\()\s*['"`](((?:@[\w.-]+\/)?[\w.-]+)(?:\/[^'"`\s]*)?)['"`]/g;
const COMPUTED_IMPORT = /\b(?:import|require)\((?!\s*(?:['"][^'"#]*['"]\s*)?[,)])/;
const ALIASED_IMPORT = /\b(?:from|import)\s*['"]#/;

function useOf(
  { packages, isExact }: DependencyChange,
  { files, preloaded, hasStartedProgram }: Usage,
): string | undefined {
  if (hasStartedProgram) return 'starts a process or a thread';
  const own = files.filter((file) => !isForEngine(file));
  const packagesAt = (paths: readonly string[]): readonly string[] =>
    paths.flatMap((path) => packageAt(path) ?? []);
  const loaded =
    // A hidden folder in node_modules contains generated files, which any package may have written.
    packagesAt(own).find((name) => !isExact || name.startsWith('.')) ??
    packagesAt([...files, ...preloaded]).find((name) => isExact && packages.includes(name));
  if (loaded !== undefined) return `loads ${loaded}`;
  // An optional import of a removed package loads nothing, so only the source shows it.
  for (const text of own.filter((file) => /\.[cm]?[jt]sx?$/.test(file)).map(textOf)) {
    for (const [, specifier = '', name = ''] of text.matchAll(SPECIFIER))
      if (packages.includes(name) && !BINDING_API.test(specifier)) return `may import ${name}`;
    if (COMPUTED_IMPORT.test(text) || ALIASED_IMPORT.test(text))
      return 'imports a module by a computed name or an alias';
  }
  return undefined;
}

/**
 * The packages that the engine loads for itself, and the folder of its cache and its nested
 * packages.
 */
const engine = once(() => {
  const root = realpathSync(packageOf().root);
  const { dependencies } = JSON.parse(textOf(join(root, 'package.json')));
  return {
    packages: [ENGINE_PACKAGE, ...Object.keys(dependencies)],
    folder: join(root, 'node_modules'),
  };
});

function isForEngine(file: string): boolean {
  const { packages, folder } = engine();
  return packages.includes(packageAt(file) ?? '') || pathIn(folder, file) !== undefined;
}
