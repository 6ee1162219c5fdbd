/** Finds a solution of MIT's Raft lab, and the Go module around it. */
import { readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, posix, relative, resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { attempt } from '../../support/index.ts';
import {
  isFolder,
  isRegularFile,
  pathIn,
  readTextFile,
  shellLine,
} from '../../support/index-node.ts';
import { codeOf, importsOf, sourcesIn } from './go-source.ts';

/** All folders are absolute. */
export interface Layout {
  readonly raft: string;
  readonly labrpc: string;
  /** The folder that becomes the module. */
  readonly root: string;
  readonly module: string;
  /** The text of go.mod. */
  readonly manifest: string;
  /**
   * Set if the imports do not follow a go.mod. It is the text before `labrpc` in the import of that
   * package.
   */
  readonly oldPrefix?: string;
}

/** The adapter's main package, in the Raft's folder. */
export const ADAPTER = 'lockstep_lab';
const MAX_DEPTH = 6;
/**
 * Go compiles code outside a module as this version, in which all rounds of a loop share its
 * variables.
 */
const VERSION_WITHOUT_MODULE = 'go 1.21';

export function isIgnoredFolder(name: string): boolean {
  return name.startsWith('.') || name === 'node_modules';
}

/** @throws TlaError `usage` unless the folder contains exactly one solution */
export function findLayout(cwd: string, folder: string): Layout {
  if (!isFolder(cwd, folder)) throw usageError(`There is no folder ${folder}`);
  const start = realpathSync(resolve(cwd, folder));
  const found = solutionsBelow(start, MAX_DEPTH);
  // A folder with another name is usually a backup.
  const usual = found.filter(({ raft }) => /^raft1?$/.test(basename(raft)));
  const [first, ...others] = usual.length > 0 ? usual : found;
  if (first === undefined)
    throw usageError(
      `There is no solution of the Raft lab in ${start}: no Go package imports labrpc and has Make and GetState. For any other Raft, start with: ${shellLine(['init', '--raft'])}`,
    );
  if (others.length === 0) return layoutOf(first);
  const commands = found.map(({ raft }) => shellLine(['lab', join(folder, relative(start, raft))]));
  throw usageError([`There are ${found.length} solutions. Name one:`, ...commands].join('\n  '));
}

interface Solution {
  readonly raft: string;
  /** The path by which it imports labrpc. */
  readonly imported: string;
}

function solutionsBelow(folder: string, depth: number): readonly Solution[] {
  const sources = [...(attempt(() => sourcesIn(folder))?.values() ?? [])];
  const declares = (pattern: RegExp): boolean =>
    sources.some((source) => pattern.test(source) && pattern.test(codeOf(source)));
  if (declares(/\bfunc\s+Make\s*\(/) && declares(/\)\s*GetState\s*\(/)) {
    const imported = sources.flatMap(importsOf).find((path) => posix.basename(path) === 'labrpc');
    if (imported !== undefined) return [{ raft: folder, imported }];
  }
  const entries =
    depth === 0 ? [] : (attempt(() => readdirSync(folder, { withFileTypes: true })) ?? []);
  return entries
    .filter((entry) => entry.isDirectory() && !isIgnoredFolder(entry.name))
    .flatMap(({ name }) => solutionsBelow(join(folder, name), depth - 1));
}

function layoutOf({ raft, imported }: Solution): Layout {
  const home = nearest(raft, (folder) => isRegularFile(join(folder, 'go.mod')));
  const manifest = home === undefined ? '' : readTextFile(join(home, 'go.mod'));
  const module = /^\s*module\s+"?([^\s"]+)/m.exec(manifest)?.[1];
  if (home !== undefined && module !== undefined && imported.startsWith(`${module}/`)) {
    const labrpc = join(home, imported.slice(module.length));
    if (isFolder(labrpc, '.'))
      return { raft, labrpc, root: home, module, manifest: withAbsolutePaths(manifest, home) };
  }
  const root = nearest(raft, (folder) => isFolder(folder, 'labrpc'));
  if (root === undefined)
    throw usageError(
      `${raft} imports "${imported}", but that folder is missing. Put the solution into the course's repository`,
    );
  const version = /^go\s+\S+/m.exec(manifest)?.[0] ?? VERSION_WITHOUT_MODULE;
  const oldPrefix = imported.slice(0, -'labrpc'.length);
  return {
    raft,
    labrpc: join(root, 'labrpc'),
    root,
    module: 'lab',
    manifest: `module lab\n\n${version}\n`,
    oldPrefix,
  };
}

/** A `replace` may name a folder outside the module, which is not copied. */
function withAbsolutePaths(manifest: string, home: string): string {
  return manifest.replace(/(?<==>\s*)(?:"(\.[^"]*)"|\.\S*)/g, (text, quoted?: string) => {
    const target = resolve(home, quoted ?? text);
    return pathIn(home, target) === undefined ? JSON.stringify(target) : text;
  });
}

function nearest(folder: string, test: (folder: string) => boolean): string | undefined {
  if (test(folder)) return folder;
  return dirname(folder) === folder ? undefined : nearest(dirname(folder), test);
}

/** The path by which the copy imports a folder of the solution. */
export function importPath({ root, module }: Layout, folder: string): string {
  return posix.join(module, pathIn(root, folder) ?? '');
}

export function libraryPath(layout: Layout): string {
  return importPath(layout, join(layout.raft, ADAPTER, 'lockstep'));
}
