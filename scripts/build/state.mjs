/**
 * Decides whether a part of `dist/` was built from the sources as they are now. Every command in a
 * clone asks this first, so it is plain JavaScript, which loads without a compiler.
 *
 * A finished build leaves a stamp with a hash of its inputs. The hash covers their contents,
 * because modification times are wrong in both directions: `git checkout` changes them without an
 * edit, and `cp -p` keeps them despite one.
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/**
 * A part of `dist/` that is built as a whole. Paths are relative to the clone.
 * @typedef {object} Part
 * @property {string} title
 * @property {string} script the script that builds the part
 * @property {readonly string[]} folders the folders with its sources
 * @property {RegExp} source matches the sources in those folders
 * @property {readonly string[]} excluded folders below them that the part does not use
 * @property {string} stamp
 */

/**
 * @typedef {object} Stamp
 * @property {string} inputs the result of `inputHash`
 * @property {Record<string, string>} tools the result of `toolVersions`
 * @property {Record<string, number | undefined>} sizes the size of each built file
 * @property {boolean} isPartial whether the build left out an optional stage
 */

/** @type {Part} */
export const PROGRAM = {
  title: 'Lockstep',
  script: 'scripts/build.ts',
  folders: ['src', 'conformance', 'scripts/build'],
  source: /\.([cm]?[jt]s|json|css|lua)$/,
  // The page is built separately, and the templates of `lockstep init` are shipped as source.
  excluded: ['conformance/explorer/page', 'conformance/workflows/init/templates'],
  // The builds of older commits write no stamp, but they delete unknown files in this folder.
  stamp: 'dist/chunks/program.stamp',
};

/** @type {Part} */
export const EXPLORER = {
  title: "the explorer's page",
  script: 'scripts/build-explorer.ts',
  folders: ['src', 'conformance', 'spec', 'scripts/bug-pages', 'scripts/build'],
  source: /\.([cm]?[jt]sx?|json|css|html|tla|cfg)$|\/page\/public\//,
  excluded: ['conformance/cli', 'conformance/workflows'],
  stamp: 'dist/explorer.stamp',
};

const SETTINGS = ['package.json', 'package-lock.json', 'tsconfig.json'];

/** Editors, npm and Cargo write these among the sources. */
const FOREIGN = /^(\..*|node_modules|target)$/;

/**
 * @param {string} root
 * @param {Part} part
 * @returns {string[]} the paths of the part's inputs, sorted
 */
export function inputFiles(root, { script, folders, source, excluded }) {
  /** @type {(folder: string) => string[]} */
  const below = (folder) =>
    readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
      const path = `${folder}/${entry.name}`;
      if (FOREIGN.test(entry.name) || excluded.includes(path)) return [];
      const target = entry.isSymbolicLink() ? statusOf(root, path) : entry;
      if (target?.isDirectory()) return below(path);
      return target?.isFile() && source.test(path) ? [path] : [];
    });
  /** @type {(path: string) => boolean} */
  const exists = (path) => existsSync(join(root, path));

  return [...[script, ...SETTINGS].filter(exists), ...folders.filter(exists).flatMap(below)].sort();
}

/**
 * @param {string} root
 * @param {Part} part
 * @returns {string}
 */
export function inputHash(root, part) {
  const hash = createHash('sha256');
  for (const path of inputFiles(root, part)) {
    const content = readFileSync(join(root, path));
    hash.update(`${path} ${content.length}\n`).update(content);
  }
  return hash.digest('hex');
}

/**
 * The installed versions of the dependencies. Between `git pull` and `npm ci`, they differ from the
 * versions in package-lock.json.
 * @param {string} root
 * @returns {Record<string, string>}
 */
export function toolVersions(root) {
  const { dependencies, devDependencies } = readJson(join(root, 'package.json')) ?? {};
  return Object.fromEntries(
    Object.keys({ ...dependencies, ...devDependencies }).flatMap((name) => {
      const installed = readJson(join(root, 'node_modules', name, 'package.json'));
      return installed === undefined ? [] : [[name, installed.version]];
    }),
  );
}

/** @typedef {'missing' | 'stale' | 'partial' | 'current'} State */

/**
 * @param {string} root
 * @param {Part} part
 * @returns {State}
 */
export function stateOf(root, part) {
  /** @type {Stamp | undefined} */
  const stamp = readJson(join(root, part.stamp));
  if (stamp?.sizes === undefined) return 'missing';
  if (stamp.inputs !== inputHash(root, part)) return 'stale';

  // A removed tool is no change, so that a build still runs after `npm prune --omit=dev`.
  const tools = Object.entries(toolVersions(root));
  if (tools.some(([name, version]) => stamp.tools[name] !== version)) return 'stale';

  const sizes = Object.entries(stamp.sizes);
  if (sizes.some(([path, size]) => statusOf(root, path)?.size !== size)) return 'missing';
  return stamp.isPartial ? 'partial' : 'current';
}

/**
 * @param {string} root
 * @param {string} path
 * @returns {import('node:fs').Stats | undefined}
 */
export function statusOf(root, path) {
  return statSync(join(root, path), { throwIfNoEntry: false });
}

/**
 * Returns undefined for a file that is missing or cut short.
 * @param {string} file
 */
function readJson(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}
