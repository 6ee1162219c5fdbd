/**
 * Finds and loads the modules of one version. The running engine compares the versions, even if one
 * was written for another engine.
 */

import { readFileSync, realpathSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { raftBinding } from '../../clusters/index.ts';
import { loadCompiler, transpile } from '../../mutation/index-node.ts';
import type { AnyBinding } from '../../runner/index.ts';
import { importBindings, Resolver } from '../../runner/index-node.ts';
import { decodeText, getOrCompute } from '../../support/index.ts';
import { isFile } from '../../support/index-node.ts';
import type { Checks } from './checks.ts';
import type { ReviewedProject } from './project.ts';
import { ENGINE_PACKAGE, isInPackage, reexportOf, type Snapshot, writeText } from './snapshot.ts';

/**
 * The modules that the bindings of one version import by a literal name. The code may load more
 * files when it runs.
 */
export interface Version extends ReviewedProject {
  readonly snapshot: Snapshot;
  /** The text of each module, by its path from the root. */
  readonly texts: ReadonlyMap<string, string>;
  /**
   * For each module, the path that each of its specifiers names. Installed packages are left out.
   */
  readonly imports: ReadonlyMap<string, ReadonlyMap<string, string>>;
}

/** A version whose bindings are loaded. */
export interface Ready extends Version {
  /**
   * The URL of the module that exports the bindings, and the folder that their paths are relative
   * to.
   */
  readonly loaded: Pick<Version, 'home' | 'rigour' | 'containsEngine'> & { readonly url: string };
  readonly exported: Readonly<Record<string, unknown>>;
  readonly bindings: readonly AnyBinding[];
  readonly checks: Checks;
}

export interface Both<V> {
  readonly before: V;
  readonly after: V;
  /**
   * True if a project that contains the engine has changed only in src. Its models are declared
   * elsewhere, so the old version then uses the specifications and the models of the new one.
   */
  readonly hasSameModels: boolean;
}

/** The only module of the engine that Lockstep's own bindings import. */
const BINDING_ENTRY = 'conformance/index.ts';

/** Reads the modules of a version. The entry must exist. */
export function readVersion(snapshot: Snapshot, project: ReviewedProject): Version {
  const { entry, home, containsEngine } = project;
  const { root } = snapshot;
  const read = (path: string): string => decodeText(readFileSync(join(root, path)));
  const { locate: resolve } = new Resolver(join(root, home));
  const locate = (name: string, from: string): readonly (readonly [string, string])[] => {
    // The snapshot need not contain the engine.
    const beside = posix.join(posix.dirname(from), name);
    if (containsEngine && name.startsWith('.') && beside === BINDING_ENTRY) return [[name, beside]];
    const found =
      name.split('/')[0] === ENGINE_PACKAGE ? undefined : resolve(name, join(root, from), false);
    const path = found && snapshot.adopt(found.file);
    return path === undefined || isInPackage(path) || !isFile(root, path) ? [] : [[name, path]];
  };
  snapshot.adopt(realpathSync(join(root, entry)));
  const texts = new Map<string, string>();
  const imports = new Map<string, ReadonlyMap<string, string>>();
  const paths = new Set([entry]);
  for (const path of paths) {
    const text = read(path);
    const imported = new Map(importedBy(text).flatMap((name) => locate(name, path)));
    texts.set(path, text);
    imports.set(path, imported);
    for (const file of imported.values())
      if (!containsEngine || file !== BINDING_ENTRY) paths.add(file);
  }
  return { ...project, snapshot, texts, imports };
}

/** Returns the specifiers that a module imports at run time, so `import type` is skipped. */
function importedBy(text: string): readonly string[] {
  const named = text.matchAll(
    /^\s*(?:import|export)\s(?!type\b)(?:[^;'"]*?\sfrom\s*)?['"]([^'"]+)['"]|\b(?:import|require)\(\s*['"]([^'"]+)['"]\s*\)/gm,
  );
  return [...named].map(([, one, other]) => one ?? other ?? '');
}

export type Compile = (path: string, text: string) => string;

/** Compiles a text only once, because the two versions share most of their modules. */
export function compileOnce(): Compile {
  const compiled = new Map<string, string>();
  return (path, text) =>
    getOrCompute(compiled, `${path}\n${text}`, () => transpile(loadCompiler(), path, text));
}

const TYPED = /\.([cm]?)ts$/;
const COMPILED = '.review-modules';

/** The file to which `loadable` compiles one of Lockstep's own modules. */
export function compiledFile({ snapshot }: Version, path: string): string {
  return join(snapshot.root, COMPILED, path.replace(TYPED, '.$1js'));
}

/**
 * Prepares the modules of a version for Node. A user's modules run in the snapshot as they are.
 * Lockstep's own modules are copied, and get the entry point of the running engine.
 * @param compile undefined keeps the TypeScript, so that mutants can be made from it
 * @returns the folder that corresponds to the root of the repository, and the URL of the entry
 *   module
 */
export function loadable(
  version: Version,
  compile?: Compile,
): { readonly folder: string; readonly url: string } {
  const { snapshot, texts, entry, containsEngine } = version;
  if (!containsEngine)
    return { folder: snapshot.root, url: pathToFileURL(join(snapshot.root, entry)).href };
  const folder = join(snapshot.root, compile === undefined ? '.review-sources' : COMPILED);
  const fileOf = (path: string): string =>
    compile === undefined ? join(folder, path) : compiledFile(version, path);
  for (const [path, text] of texts) {
    const isCompiled = compile !== undefined && TYPED.test(path);
    writeText(fileOf(path), isCompiled ? compile(path, text) : text);
  }
  writeText(fileOf(BINDING_ENTRY), reexportOf(BINDING_ENTRY));
  return { folder, url: pathToFileURL(fileOf(entry)).href };
}

/** Lockstep's own modules are compiled already, so Node can load them as they are. */
export function exportsOf({ url, containsEngine }: Ready['loaded']): Promise<Ready['exported']> {
  return containsEngine ? import(url) : importBindings('', fileURLToPath(url), raftBinding);
}

/**
 * Whether a file may contain code. In Lockstep's repository the bindings have a folder of their
 * own.
 */
export function isCode({ containsEngine }: Version, file: string): boolean {
  return !containsEngine || !file.startsWith('conformance/');
}
