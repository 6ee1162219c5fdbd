/**
 * Finds and loads the modules of one version. The running engine compares the versions, even if one
 * was written for another engine.
 */

import { readFileSync, realpathSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { raftBinding } from '../../clusters/index.ts';
import type { AnyBinding } from '../../runner/index.ts';
import { importBindings, Resolver } from '../../runner/index-node.ts';
import { decodeText } from '../../support/index.ts';
import { isFile } from '../../support/index-node.ts';
import type { Checks } from './checks-node.ts';
import type { Compile } from './compiled-node.ts';
import {
  ENGINE_PACKAGE,
  isInPackage,
  reexportOf,
  type Snapshot,
  writeText,
} from './snapshot-node.ts';

/**
 * The modules that the bindings of one version import by a literal name. The code may load more
 * files when it runs.
 */
export interface Version {
  readonly snapshot: Snapshot;
  /**
   * The module that exports the bindings, relative to the root. Paths in the bindings are relative
   * to `home`.
   */
  readonly entry: string;
  readonly home: string;
  /** Whether these are the bindings of Lockstep's own protocols. */
  readonly isOwn: boolean;
  /** The text of each module, by its path from the root. */
  readonly texts: ReadonlyMap<string, string>;
  /**
   * For each module, the path that each of its specifiers names. Installed packages are left out.
   */
  readonly imports: ReadonlyMap<string, ReadonlyMap<string, string>>;
  /** The modules of the engine that the bindings import. The running engine replaces them. */
  readonly engine: ReadonlySet<string>;
}

/** A version whose bindings are loaded. */
export interface Ready extends Version {
  /**
   * The URL of the module that exports the bindings, and the folder that their paths are relative
   * to.
   */
  readonly loaded: { readonly url: string; readonly home: string; readonly isOwn: boolean };
  readonly exported: Readonly<Record<string, unknown>>;
  readonly bindings: readonly AnyBinding[];
  readonly checks: Checks;
}

export interface Both<V> {
  readonly before: V;
  readonly after: V;
  /**
   * True if only the code of Lockstep's own protocols has changed. Their models are declared
   * outside src, so the old version then uses the specifications and the models of the new one.
   */
  readonly hasSameModels: boolean;
}

/** Whether a module exports the bindings of Lockstep's own protocols. */
export function isOwnEntry(root: string, entry: string): boolean {
  if (!/^conformance\/bindings\/.*\.ts$/.test(entry) || !isFile(root, 'package.json')) return false;
  return JSON.parse(decodeText(readFileSync(join(root, 'package.json')))).name === ENGINE_PACKAGE;
}

/**
 * Whether Lockstep's own bindings may need a file, apart from the configurations of their models.
 * They read no files as they run.
 */
export function isOwnInput(path: string): boolean {
  return /^([^/]+\.json$|(src|conformance)\/tsconfig|src\/(?!node\/)|conformance\/(bindings|system)\/|spec\/.*(?<!\.cfg|\.md)$)/.test(
    path,
  );
}

/** Reads the modules of a version. The entry must exist. */
export function readVersion(snapshot: Snapshot, entry: string): Version {
  const { root } = snapshot;
  const read = (path: string): string => decodeText(readFileSync(join(root, path)));
  const isOwn = isOwnEntry(root, entry);
  const home = isOwn ? '' : posix.dirname(entry);
  const { locate: resolve } = new Resolver(join(root, home));
  const locate = (name: string, from: string): readonly (readonly [string, string])[] => {
    // The snapshot need not contain the engine.
    const beside = posix.join(posix.dirname(from), name);
    if (isOwn && name.startsWith('.') && isOfEngine(beside)) return [[name, beside]];
    const found =
      name.split('/')[0] === ENGINE_PACKAGE ? undefined : resolve(name, join(root, from), false);
    const path = found && snapshot.adopt(found.file);
    return path === undefined || isInPackage(path) || !isFile(root, path) ? [] : [[name, path]];
  };
  snapshot.adopt(realpathSync(join(root, entry)));
  const texts = new Map<string, string>();
  const imports = new Map<string, ReadonlyMap<string, string>>();
  const engine = new Set<string>();
  const paths = new Set([entry]);
  for (const path of paths) {
    const text = read(path);
    const imported = new Map(importedBy(text).flatMap((name) => locate(name, path)));
    texts.set(path, text);
    imports.set(path, imported);
    for (const file of imported.values()) (isOwn && isOfEngine(file) ? engine : paths).add(file);
  }
  return { snapshot, entry, home, isOwn, texts, imports, engine };
}

/**
 * Whether a module is part of the engine. Lockstep's own bindings import it by path, while other
 * projects import the package.
 */
export function isOfEngine(path: string): boolean {
  return /^conformance\/(?!bindings\/|system\/)/.test(path);
}

/** Returns the specifiers that a module imports at run time, so `import type` is skipped. */
export function importedBy(text: string): readonly string[] {
  const named = text.matchAll(
    /^\s*(?:import|export)\s(?!type\b)(?:[^;'"]*?\sfrom\s*)?['"]([^'"]+)['"]|\b(?:import|require)\(\s*['"]([^'"]+)['"]\s*\)/gm,
  );
  return [...named].map(([, one, other]) => one ?? other ?? '');
}

const TYPED = /\.([cm]?)ts$/;
const COMPILED = '.review-modules';

/** The file to which `loadable` compiles one of Lockstep's own modules. */
export function compiledFile({ snapshot }: Version, path: string): string {
  return join(snapshot.root, COMPILED, path.replace(TYPED, '.$1js'));
}

/**
 * Prepares the modules of a version for Node. A user's modules run in the snapshot as they are.
 * Lockstep's own modules are copied, with a stand-in for the engine.
 * @param compile undefined keeps the TypeScript, so that mutants can be made from it
 * @returns the folder that corresponds to the root of the repository, and the URL of the entry
 *   module
 */
export function loadable(
  version: Version,
  compile?: Compile,
): { readonly folder: string; readonly url: string } {
  const { snapshot, texts, engine, entry, isOwn } = version;
  if (!isOwn) return { folder: snapshot.root, url: pathToFileURL(join(snapshot.root, entry)).href };
  const folder = join(snapshot.root, compile === undefined ? '.review-sources' : COMPILED);
  const fileOf = (path: string): string =>
    compile === undefined ? join(folder, path) : compiledFile(version, path);
  for (const [path, text] of texts) {
    const isCompiled = compile !== undefined && TYPED.test(path);
    writeText(fileOf(path), isCompiled ? compile(path, text) : text);
  }
  for (const path of engine)
    writeText(fileOf(path), reexportOf(new URL('./engine.ts', import.meta.url)));
  return { folder, url: pathToFileURL(fileOf(entry)).href };
}

/** Lockstep's own modules are compiled already, so Node can load them as they are. */
export function exportsOf({ url, isOwn }: Ready['loaded']): Promise<Ready['exported']> {
  return isOwn ? import(url) : importBindings('', fileURLToPath(url), raftBinding);
}

/**
 * Whether a file may contain code. In Lockstep's repository the bindings have a folder of their
 * own.
 */
export function isCode({ isOwn }: Version, file: string): boolean {
  return !isOwn || !file.startsWith('conformance/');
}
