/**
 * Describes what a result depends on, so that `--cache` can tell whether the result still holds.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, sep } from 'node:path';
import { getOrCompute } from '../checker/index.ts';
import { BUILD_RECORD, BUILT, type BuildRecord, distHash, sha256 } from './build-record.ts';
import { folderOfProtocol, packageOf } from './package.ts';
import { isBuilt } from './threads.ts';

/**
 * A hash, and the change times of the files that it covers. A string instead says why the inputs
 * are not all known.
 */
export type Inputs =
  | { readonly hash: string; readonly times: ReadonlyMap<string, number | undefined> }
  | string;

/** Like `JSON.stringify`, for data with maps. */
export function toJson(data: unknown): string {
  return JSON.stringify(data, (_, value: unknown) =>
    value instanceof Map ? { map: [...value] } : value,
  );
}

export function fromJson<T>(text: string): T {
  return JSON.parse(
    text,
    (_, value: { readonly map?: Iterable<readonly [string, unknown]> } | null): unknown =>
      typeof value === 'object' && Array.isArray(value?.map) && Object.keys(value).length === 1
        ? new Map(value.map)
        : value,
  );
}

export function changeTime(file: string): number | undefined {
  return statSync(file, { throwIfNoEntry: false })?.ctimeMs;
}

/** @param data plain data, which includes the content of `files` @param files absolute paths */
export function inputsOf(cwd: string, data: unknown, files: readonly string[] = []): Inputs {
  return {
    hash: sha256(toPortable(cwd, data)),
    times: new Map(files.map((file) => [file, changeTime(file)])),
  };
}

/**
 * The two folders that may be elsewhere in the next run, longest first. JSON never contains the
 * marks that stand for them.
 */
function marks(cwd: string): readonly (readonly [path: string, mark: string])[] {
  const inJson = (folder: string): string => JSON.stringify(join(folder, sep)).slice(1, -1);
  return [[inJson(packageOf().root), '\u0001'] as const, [inJson(cwd), '\u0002'] as const].sort(
    ([a], [b]) => b.length - a.length,
  );
}

/** JSON that stays the same if the project or Lockstep moves to another folder. */
export function toPortable(cwd: string, data: unknown): string {
  return marks(cwd).reduce((text, [path, mark]) => text.replaceAll(path, mark), toJson(data));
}

export function fromPortable(cwd: string, portable: string): string {
  return marks(cwd).reduce((text, [path, mark]) => text.replaceAll(mark, () => path), portable);
}

const hashes = new Map<string, string>();

/** A package's `distHash`. It is computed once, because a process loads a module only once. */
export function loadedHash(root: string, folders?: readonly string[]): string {
  return getOrCompute(hashes, root, () => distHash(root, folders));
}

/** The installed packages that resolve a binding's imports or run a protocol. */
function dependencyHashes(): readonly (string | undefined)[] {
  return ['immer', 'ts-pattern', 'jiti'].map((name) => {
    const folders = createRequire(import.meta.url).resolve.paths(name) ?? [];
    const root = folders
      .map((folder) => join(folder, name))
      .find((folder) => existsSync(join(folder, 'dist')));
    return root && loadedHash(root);
  });
}

/**
 * Lockstep's own code. The hashes of the sources are the same on every machine that builds them.
 */
export function buildHash(): string {
  const { root } = packageOf();
  const file = join(root, BUILD_RECORD);
  if (!isBuilt() || !existsSync(file)) return 'not built';
  const { built, ...sources }: BuildRecord = JSON.parse(readFileSync(file, 'utf8'));
  return loadedHash(root, BUILT) === built
    ? sha256(JSON.stringify(sources))
    : loadedHash(root, BUILT);
}

/**
 * Lockstep's own code, and the Node.js that runs it.
 * @param protocol the built-in protocol that runs too, such as `raft` or `raft/step`
 */
export function buildInputs(cwd: string, protocol?: string): Inputs {
  const { root } = packageOf();
  const file = join(root, BUILD_RECORD);
  if (!isBuilt() || !existsSync(file)) return 'Lockstep does not run from a complete build';
  const { built, engine, protocols }: BuildRecord = JSON.parse(readFileSync(file, 'utf8'));
  const running = loadedHash(root, BUILT);
  const own = protocol && (protocols[folderOfProtocol(protocol)] ?? running);
  const node = [
    process.version,
    process.platform,
    process.arch,
    process.env.NODE_ENV,
    process.env.NODE_OPTIONS,
  ];
  // The record does not describe a build that was patched afterwards.
  return inputsOf(
    cwd,
    [running === built ? [engine, own] : running, dependencyHashes(), node],
    [file],
  );
}
