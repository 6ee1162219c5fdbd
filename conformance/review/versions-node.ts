/**
 * Reads two versions of a project from git, and gives each its own copy of the modules that its bindings need. The running engine compares
 * them, even if the older version was written for another engine.
 */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, posix } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { getTsconfig } from 'get-tsconfig';
import { liveBinding } from '../adapters/binding.ts';
import { TlaError } from '../checker/common/errors.ts';
import { isFile } from '../engines/files.ts';
import { packageOf } from '../engines/package.ts';
import { moduleAddress } from '../engines/threads.ts';
import { loadCompiler, MutationSetupError, transpile } from '../mutation/sources-node.ts';
import { importFile } from '../project/import-file.ts';
import { decodeText } from '../text/decode.ts';

/** The two versions to compare. */
export interface Range {
  /** The merge base of the two revisions. */
  readonly base: string;
  /** The commit under review, or `undefined` for the working tree. */
  readonly head: string | undefined;
  /** The names to print, such as `main` and `the working tree`. */
  readonly names: readonly [base: string, head: string];
}

/** The git repository that contains a folder. */
export class Repository {
  readonly root: string;
  /** The path from the root to that folder. */
  private readonly prefix: string;

  /** @throws TlaError `usage` if the folder is not in a repository */
  constructor(folder: string) {
    this.root = git(folder, 'rev-parse', '--show-toplevel').trim();
    this.prefix = git(folder, 'rev-parse', '--show-prefix').trim();
  }

  /** Makes a path relative to the root of the repository. `fromHere` is the inverse. */
  fromRoot(file: string): string {
    return posix.join(this.prefix, file);
  }

  fromHere(file: string): string {
    return posix.relative(this.prefix, file);
  }

  git(...args: readonly string[]): string {
    return git(this.root, ...args);
  }

  /**
   * Resolves `BASE`, `BASE..HEAD` or no argument. Commits on BASE after the merge base are not part of the change. @throws TlaError `usage`
   */
  range(text: string | undefined): Range {
    const [from = '', to = ''] = (text ?? '').split(/\.{2,3}/);
    const name = from === '' ? this.mainBranch() : from;
    const head = to === '' ? undefined : this.commit(to);
    const base = this.git('merge-base', this.commit(name), head ?? 'HEAD').trim();
    return {
      base,
      head,
      names: [name === 'origin/HEAD' ? this.git('rev-parse', '--abbrev-ref', name).trim() : name, to === '' ? 'the working tree' : to],
    };
  }

  private commit(revision: string): string {
    // `--end-of-options` keeps a name that starts with a dash from being read as an option.
    return this.git('rev-parse', '--verify', '--end-of-options', `${revision}^{commit}`).trim();
  }

  private mainBranch(): string {
    const known = ['origin/HEAD', 'origin/main', 'origin/master', 'main', 'master'];
    const found = known.find((name) => {
      try {
        return this.commit(name) !== '';
      } catch {
        return false;
      }
    });
    if (found === undefined)
      throw new TlaError('usage', `There is no branch ${known.slice(1).join(', ')} here: name the revision to compare with`);
    return found;
  }

  /** Returns the changed files, relative to the root. */
  changed({ base, head }: Range): readonly string[] {
    const fresh = head === undefined ? this.git('ls-files', '--others', '--exclude-standard', '-z').split('\0') : [];
    const differing = this.git('diff', '--name-only', '--no-renames', '-z', base, ...(head === undefined ? [] : [head])).split('\0');
    return [...differing, ...fresh].filter((path) => path !== '');
  }

  /** Returns the files of a commit, or of the working tree if there is no commit. */
  tree(commit: string | undefined): Tree {
    if (commit === undefined) return { read: (paths) => new Map(paths.flatMap((path) => textOf(this.root, path))), folder: this.root };
    return {
      read: (paths) => new Map([...this.committed(commit, paths)].map(([path, bytes]) => [path, decodeText(bytes)])),
      write: (folders, to) => this.write(commit, folders, to),
    };
  }

  /** Reads several files of a commit with a single git process. */
  private committed(commit: string, paths: readonly string[]): ReadonlyMap<string, Uint8Array> {
    const input = paths.map((path) => `${commit}:${path}\n`).join('');
    const output = execFileSync('git', ['cat-file', '--batch'], { cwd: this.root, input, maxBuffer: 2 ** 28 });
    const found = new Map<string, Uint8Array>();
    let at = 0;
    for (const path of paths) {
      const end = output.indexOf('\n', at);
      const [, kind, size] = / (\w+) (\d+)$/.exec(output.toString('utf8', at, end)) ?? [];
      at = end + 1;
      // For a missing file, git prints no size and no content.
      if (size === undefined) continue;
      if (kind === 'blob') found.set(path, output.subarray(at, at + Number(size)));
      at += Number(size) + 1;
    }
    return found;
  }

  /** Writes folders of a commit to disk, including the libraries that their manifests name. */
  private write(commit: string, folders: readonly string[], to: string): void {
    const known = new Set(folders);
    for (const folder of known) {
      const listed = this.git('ls-tree', '--name-only', '-z', commit, '--', folder === '.' ? '.' : `${folder}/`).split('\0');
      const files = this.committed(
        commit,
        listed.filter((path) => path !== ''),
      );
      for (const [path, bytes] of files) writeText(join(to, path), bytes);
      for (const library of librariesIn(files.get(posix.join(folder, 'manifest.json')))) known.add(posix.join(folder, library));
    }
  }
}

function librariesIn(manifest: Uint8Array | undefined): readonly string[] {
  const { library }: { readonly library?: unknown } = manifest === undefined ? {} : JSON.parse(decodeText(manifest));
  return Array.isArray(library) ? library.map(String) : [];
}

/** The files of a version. */
interface Tree {
  /** Returns the text of each file that exists, by path from the root. */
  read(paths: readonly string[]): ReadonlyMap<string, string>;
  /** The folder that contains the files, if they are on disk. */
  readonly folder?: string;
  /** Writes the given folders to disk, including the libraries that their manifests name. */
  write?(folders: readonly string[], to: string): void;
}

function textOf(root: string, path: string): readonly (readonly [string, string])[] {
  const file = join(root, path);
  return existsSync(file) && isFile(root, path) ? [[path, decodeText(readFileSync(file))]] : [];
}

function writeText(file: string, text: string | Uint8Array): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

/** @throws TlaError `usage` with git's error message */
function git(cwd: string, ...args: readonly string[]): string {
  try {
    return execFileSync('git', args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], maxBuffer: 2 ** 28 });
  } catch (error) {
    const output = error instanceof Error && 'stderr' in error ? String(error.stderr).trim() : '';
    throw new TlaError('usage', `git ${args[0]} failed: ${output === '' ? String(error) : output}`);
  }
}

/** The modules that the bindings of one version need. */
export interface Version {
  /** The module that exports the bindings, relative to the root. Paths in the bindings are relative to `home`. */
  readonly entry: string;
  readonly home: string;
  /** The text of each module that the entry imports, by its path from the root. */
  readonly texts: ReadonlyMap<string, string>;
  /** The modules of the engine that the bindings import. The running engine replaces them. */
  readonly engine: ReadonlySet<string>;
}

/** Reads the modules of a version. @returns undefined if the entry does not exist in that version */
export function readVersion(tree: Tree, entry: string): Version | undefined {
  const isOwn = isEngineRepository(tree);
  const texts = new Map<string, string>();
  const seen = new Set([entry]);
  for (let waiting: readonly string[] = [entry]; waiting.length > 0; ) {
    const found = tree.read(waiting);
    for (const [path, text] of found) texts.set(path, text);
    const named = [...found].flatMap(([path, text]) =>
      importedBy(text).flatMap((name) => (name.startsWith('.') ? [posix.join(posix.dirname(path), name)] : [])),
    );
    const fresh = [...new Set(isOwn ? named : named.flatMap(filesFor))].filter((path) => !seen.has(path));
    for (const path of fresh) seen.add(path);
    waiting = fresh.filter((path) => !isOwn || !ENGINE.test(path));
  }
  const engine = new Set([...seen].filter((path) => isOwn && ENGINE.test(path)));
  return texts.size === 0 ? undefined : { entry, home: isOwn ? '' : posix.dirname(entry), texts, engine };
}

/** The files that an import may mean. TypeScript lets it name the compiled file, omit the suffix, or name a folder. */
export function filesFor(path: string): readonly string[] {
  if (/\.([cm]?ts|json)$/.test(path)) return [path];
  if (/\.[cm]?js$/.test(path)) return [path, path.replace(/js$/, 'ts')];
  return [path, ...['.ts', '.js', '.mts', '.mjs', '/index.ts', '/index.js'].map((suffix) => `${path}${suffix}`)];
}

/** Matches the engine's modules. Lockstep's own bindings import them by path, while other projects import the package. */
const ENGINE = /^conformance\/(?!bindings\/|system\/)/;

function isEngineRepository(tree: Tree): boolean {
  const [text] = tree.read(['package.json']).values();
  const { name }: { readonly name?: unknown } = text === undefined ? {} : JSON.parse(text);
  return name === ENGINE_PACKAGE;
}

/** Returns the specifiers that a module imports at run time, so `import type` is skipped. */
function importedBy(text: string): readonly string[] {
  const named = text.matchAll(
    /^\s*(?:import|export)\s(?!type\b)(?:[^;'"]*?\sfrom\s*)?['"]([^'"]+)['"]|\bimport\(\s*['"]([^'"]+)['"]\s*\)/gm,
  );
  return [...named].map(([, one, other]) => one ?? other ?? '');
}

/** True if Node can load TypeScript directly. */
const loadsTypes = Boolean(Reflect.get(process.features, 'typescript'));

/** Caches compiled modules by source text, because most modules are the same in both versions. */
const compiled = new Map<string, string>();

/**
 * Writes the modules of a version to a folder from which Node can load them.
 * @param packages the folder to resolve packages from; all versions use the installed packages
 * @param asWritten keeps the TypeScript, so that mutants can be made from it
 * @returns the URL of the entry module
 */
export async function writeModules(
  { texts, engine, entry, home }: Version,
  packages: string,
  folder: string,
  asWritten: boolean = false,
): Promise<string> {
  // A user's code is loaded as `conform` loads it. Lockstep's own modules are many, so they are compiled once for all threads.
  const compiler = asWritten || loadsTypes || home !== '' ? undefined : await loadCompiler();
  const nameOf = (path: string): string => (compiler === undefined ? path : path.replace(TYPED, '.$1js'));
  const write = (path: string, text: string): void => writeText(join(folder, nameOf(path)), text);
  write('package.json', '{ "type": "module" }\n');
  const { target, useDefineForClassFields, experimentalDecorators } = getTsconfig(join(packages, home))?.config.compilerOptions ?? {};
  write('tsconfig.json', JSON.stringify({ compilerOptions: { target, useDefineForClassFields, experimentalDecorators } }));
  const used = new Set<string>();
  for (const [path, text] of texts) {
    for (const name of importedBy(text)) if (!/^(\.|\/|file:)/.test(name) && !isBuiltin(name)) used.add(packageName(name));
    if (compiler === undefined || !TYPED.test(path)) write(path, text);
    else {
      const known = compiled.get(text) ?? transpile(compiler, path, text);
      compiled.set(text, known);
      write(path, known);
    }
  }
  for (const path of engine) write(path, reexportOf(new URL('./engine.ts', import.meta.url)));
  for (const name of used) if (name !== ENGINE_PACKAGE) linkPackage(packages, folder, name);
  writeEngine(join(folder, 'node_modules', ENGINE_PACKAGE));
  return pathToFileURL(join(folder, nameOf(entry))).href;
}

/** Returns the package of a specifier, such as `@scope/name` for `@scope/name/part`. */
function packageName(specifier: string): string {
  return specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
}

/** Links a dependency into a copy. The copy is outside the package, so Node would not find the dependency otherwise. */
function linkPackage(root: string, folder: string, name: string): void {
  for (let above = root; ; above = dirname(above)) {
    const target = join(above, 'node_modules', name);
    if (existsSync(target)) {
      const link = join(folder, 'node_modules', name);
      mkdirSync(dirname(link), { recursive: true });
      symlinkSync(target, link, 'junction');
      return;
    }
    if (above === dirname(above)) throw new MutationSetupError(`The package ${name}, which the sources import, is not installed`);
  }
}

/** Loads the entry that `writeModules` has written. */
export async function importBindings(url: string): Promise<Readonly<Record<string, unknown>>> {
  const file = fileURLToPath(url);
  return file.endsWith('.json') ? { binding: liveBinding(JSON.parse(decodeText(readFileSync(file)))) } : importFile(file);
}

const ENGINE_PACKAGE = 'lockstep-consensus';

/** Writes a package that re-exports the entry points of the running engine. */
function writeEngine(folder: string): void {
  const parts = [...packageOf().parts].map(([path, source], i) => ({
    path,
    file: `./${i}.js`,
    text: reexportOf(new URL(`../../${source}`, import.meta.url)),
  }));
  const exports = Object.fromEntries(parts.map(({ path, file }) => [path, file]));
  writeText(join(folder, 'package.json'), JSON.stringify({ name: ENGINE_PACKAGE, type: 'module', exports }));
  for (const { file, text } of parts) writeText(join(folder, file), text);
}

/** Returns the source of a module that re-exports a module of the engine. */
function reexportOf(source: URL): string {
  return `export * from ${JSON.stringify(moduleAddress(source))};\n`;
}

const TYPED = /\.([cm]?)ts$/;
