/**
 * Copies a whole version of a repository, so that its code finds modules and data files in the
 * usual way.
 */

import {
  copyFileSync,
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, posix } from 'node:path';
import { orUndefined } from '../../checker/index.ts';
import { DEFAULT_OPTIONS, nearestTsconfig, Resolver } from '../../runner/index-node.ts';
import {
  isFolder,
  isRegularFile,
  moduleAddress,
  packageOf,
  pathIn,
} from '../../support/index-node.ts';
import { Repository, type Selection } from './repository.ts';

export const ENGINE_PACKAGE = 'lockstep-consensus';
export const BINDING_API: RegExp = /^lockstep-consensus\/(live|conformance)$/;

/**
 * One version on disk. Git stores neither installed packages nor ignored files, so these are links
 * to the working tree.
 */
export class Snapshot {
  /** The copy of the repository's root. */
  readonly root: string;
  /** The paths of the version's own files. */
  readonly files: Set<string> = new Set();
  /** The names of the packages that all versions share. Workspace packages are not among them. */
  readonly installed: Set<string> = new Set();
  /** The ignored files and folders that come from the working tree. */
  readonly ignored: Set<string> = new Set();
  private readonly working: string;
  private readonly repository: Repository;
  private readonly commit: string | undefined;
  private readonly resolver: Resolver;

  /**
   * @param commit undefined for the working tree
   * @param folder a new folder, whose path contains no symbolic link
   * @param only selects the files, if it is known that the code needs no others
   */
  constructor(
    repository: Repository,
    commit: string | undefined,
    folder: string,
    only?: Selection,
  ) {
    this.working = repository.root;
    this.repository = repository;
    this.commit = commit;
    this.resolver = new Resolver(this.working);
    this.root = join(folder, 'tree');
    this.write(repository, commit, '', only);
    // `folder` stands in for all folders above the repository.
    writeEngine(join(folder, 'node_modules', ENGINE_PACKAGE));
    for (let below = this.working; below !== dirname(below); below = dirname(below))
      this.linkPackages(join(dirname(below), 'node_modules'), join(folder, 'node_modules'));
    const above = existsSync(join(this.root, 'tsconfig.json'))
      ? undefined
      : nearestTsconfig(dirname(this.working));
    const tsconfig =
      above === undefined ? { compilerOptions: DEFAULT_OPTIONS } : { extends: above };
    writeText(join(folder, 'tsconfig.json'), JSON.stringify(tsconfig));
  }

  /**
   * Returns the path of a module in this version, or undefined if it is elsewhere. An ignored
   * module is copied in first, because it would otherwise import the working tree's modules.
   */
  adopt(file: string): string | undefined {
    const own = pathIn(this.root, file);
    const path = pathIn(this.working, file);
    if (own !== undefined || path === undefined || isInPackage(path)) return own;
    const link = [...this.ignored].find((one) => `${path}/`.startsWith(`${one}/`));
    if (link === undefined) return undefined;
    if (lstatSync(join(this.root, link)).isSymbolicLink()) {
      unlinkSync(join(this.root, link));
      cpSync(join(this.working, link), join(this.root, link), { recursive: true });
    }
    return path;
  }

  /** Adds files that the constructor has left out. */
  add(isWanted: Selection): void {
    for (const [path] of writeVersion(
      this.repository,
      this.commit,
      this.root,
      (one) => isWanted(one) && !this.files.has(one),
    ))
      this.files.add(path);
  }

  private write(
    repository: Repository,
    commit: string | undefined,
    prefix: string,
    only?: Selection,
  ): void {
    const to = join(this.root, prefix);
    mkdirSync(to, { recursive: true });
    for (const [path, pinned] of writeVersion(repository, commit, to, only)) {
      const from = join(repository.root, path);
      const name = posix.join(prefix, path);
      this.files.add(name);
      const isSubmodule =
        (commit === undefined || pinned !== undefined) &&
        existsSync(join(from, '.git')) &&
        lstatSync(from).isDirectory();
      // A submodule whose commit was never fetched stays empty, which matters only if the code uses
      // it.
      if (isSubmodule) orUndefined(() => this.write(new Repository(from), pinned, name));
    }
    const ignored = repository.ignored();
    const parents = new Set(ignored.map((path) => posix.dirname(path)));
    for (const path of ignored.filter((one) => !parents.has(one))) {
      const from = join(repository.root, path);
      const copy = join(to, path);
      if (!this.isWritable(copy)) continue;
      if (basename(path) === 'node_modules') this.linkPackages(from, copy);
      else this.linkIgnored(posix.join(prefix, path));
    }
  }

  /** Leaves out built files that have a source, because it would be that of the working tree. */
  private linkIgnored(path: string): void {
    const { builds } = this.resolver;
    const from = join(this.working, path);
    if (!this.isWritable(dirname(join(this.root, path)))) return;
    if (isFolder(from, '.') && builds.hasOutput(from))
      for (const name of readdirSync(from)) this.linkIgnored(posix.join(path, name));
    else if (builds.sourceOf(from) === undefined && linkIfFree(from, join(this.root, path)))
      this.ignored.add(path);
  }

  /**
   * False for a path that leads through a symbolic link, because writing there could alter the
   * user's files.
   */
  private isWritable(path: string): boolean {
    return (
      path === this.root ||
      (this.isWritable(dirname(path)) &&
        (lstatSync(path, { throwIfNoEntry: false })?.isDirectory() ?? true))
    );
  }

  /** Links each installed package. The link of a workspace package points into this version. */
  private linkPackages(from: string, to: string): void {
    const namesIn = (scope: string): readonly string[] =>
      isFolder(from, scope) ? readdirSync(join(from, scope)) : [];
    const names = namesIn('.').flatMap((name) =>
      name.startsWith('@') ? namesIn(name).map((one) => `${name}/${one}`) : [name],
    );
    for (const name of names.filter(
      (one) => one !== ENGINE_PACKAGE && existsSync(join(from, one)),
    )) {
      const real = realpathSync(join(from, name));
      const path = pathIn(this.working, real);
      const isWorkspace = path !== undefined && !isInPackage(path);
      if (!isWorkspace) this.installed.add(name);
      linkIfFree(isWorkspace ? join(this.root, path) : real, join(to, name));
    }
  }
}

function writeVersion(
  repository: Repository,
  commit: string | undefined,
  to: string,
  only?: Selection,
): ReadonlyMap<string, string | undefined> {
  return commit === undefined
    ? copyFiles(repository, to, only)
    : repository.checkOut(commit, to, only);
}

/** Like `Repository.checkOut`, for the working tree. */
function copyFiles(
  repository: Repository,
  to: string,
  only?: Selection,
): ReadonlyMap<string, undefined> {
  const found = repository
    .files()
    .filter((path) => only?.(path) !== false && existsSync(join(repository.root, path)));
  for (const path of found) {
    const from = join(repository.root, path);
    const copy = join(to, path);
    // Git still lists the files of a folder that was replaced by a link.
    if (realpathSync(dirname(from)) !== dirname(from)) continue;
    mkdirSync(dirname(copy), { recursive: true });
    const kind = lstatSync(from);
    if (kind.isSymbolicLink()) symlinkSync(readlinkSync(from), copy);
    else if (kind.isFile()) copyFileSync(from, copy);
  }
  return new Map(found.map((path) => [path, undefined]));
}

function linkIfFree(target: string, link: string): boolean {
  if (lstatSync(link, { throwIfNoEntry: false }) !== undefined) return false;
  mkdirSync(dirname(link), { recursive: true });
  // On Windows, only links to folders need no privilege.
  if (process.platform === 'win32' && isRegularFile(target)) copyFileSync(target, link);
  else symlinkSync(target, link, 'junction');
  return true;
}

export function isInPackage(path: string): boolean {
  return path.split(/[/\\]/).includes('node_modules');
}

export function writeText(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

/** Writes a package that re-exports the entry points of the running engine. */
function writeEngine(folder: string): void {
  const parts = [...packageOf().parts].map(([path, source], i) => ({
    path,
    file: `./${i}.js`,
    text: reexportOf(source),
  }));
  const exports = Object.fromEntries(parts.map(({ path, file }) => [path, file]));
  writeText(
    join(folder, 'package.json'),
    JSON.stringify({ name: ENGINE_PACKAGE, type: 'module', exports }),
  );
  for (const { file, text } of parts) writeText(join(folder, file), text);
}

/** Returns the source of a module that re-exports an entry point of the running engine. */
export function reexportOf(path: string): string {
  const source = new URL(`../../../${path}`, import.meta.url);
  return `export * from ${JSON.stringify(moduleAddress(source))};\n`;
}
