/** Loads the bundled script of `check` with V8's code cache. */

import {
  accessSync,
  constants,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';

export interface Compiled<M> {
  readonly module: M;
  /**
   * Saves V8's code cache, including the functions that have run, unless enough runs have added
   * theirs.
   */
  keep(): void;
}

/**
 * The cache holds only functions that have run. Models use different functions, so this many runs
 * add to it.
 */
export const CACHED_RUNS = 12;

const dist = new URL('../..', import.meta.url);

/**
 * Runs the bundled script of a module of type `M`, using V8's code cache, because compiling it
 * takes longer than starting Node.js. Only scripts can use that cache on every supported version.
 * The script has its own copies of the modules, so it must not run a user's code.
 * @param folder the folder of the cache
 */
export function loadCompiled<M>(
  file: URL = new URL('conformance/cli/small.cjs', dist),
  folder: string = fileURLToPath(new URL('compiled', dist)),
): Compiled<M> {
  // The build writes only ASCII, which needs no decoding.
  const code = readFileSync(file, 'latin1');
  // V8 checks only the script's length against the cache, so the file name includes the hash at the
  // start of the script.
  const kept = join(folder, `${code.slice(2, 18)}-${process.arch}-${process.versions.v8}`);
  // The last byte counts the runs that have added to the cache.
  const content = contentOf(kept);
  const cachedData = content?.subarray(0, -1);
  const script = new Script(
    `(function (require, __dist) { const exports = {}; ${code}\nreturn exports; })`,
    {
      filename: fileURLToPath(file),
      ...(cachedData === undefined ? {} : { cachedData }),
    },
  );
  const load: (require: Require, dist: string) => M = script.runInThisContext();
  const module = load(lazily(createRequire(file)), dist.href);
  const valid = script.cachedDataRejected === true ? undefined : cachedData;
  const runs = valid === undefined ? 0 : (content?.at(-1) ?? 0);
  const grown = (): Buffer => {
    // During a long run, V8 drops the code of functions that are no longer called.
    const data = script.createCachedData();
    return Buffer.concat([
      valid !== undefined && valid.length > data.length ? valid : data,
      Buffer.of(runs + 1),
    ]);
  };
  return { module, keep: () => (runs < CACHED_RUNS ? keep(folder, kept, grown) : undefined) };
}

type Require = (name: string) => object;

/** Modules that take milliseconds to load, and that most checks do not use. */
const SELDOM_USED: ReadonlySet<string> = new Set([
  'node:child_process',
  'node:crypto',
  'node:zlib',
  'immer',
  'ts-pattern',
]);

/**
 * Delays loading a seldom used module until one of its exports is read. The exports are inherited,
 * because `import *` copies own properties at once.
 */
function lazily(require: Require): Require {
  return (name) =>
    SELDOM_USED.has(name)
      ? Object.create(new Proxy({}, { get: (_, key) => Reflect.get(require(name), key) }))
      : require(name);
}

function contentOf(path: string): Buffer | undefined {
  try {
    return readFileSync(path);
  } catch {
    return undefined;
  }
}

function keep(folder: string, path: string, content: () => Buffer): void {
  try {
    mkdirSync(folder, { recursive: true });
    accessSync(folder, constants.W_OK);
    // The caches of other versions are obsolete.
    for (const name of readdirSync(folder))
      if (!join(folder, name).startsWith(path)) rmSync(join(folder, name), { force: true });
    // The rename is atomic, because another process may be writing the same cache.
    writeFileSync(`${path}.${process.pid}`, content());
    renameSync(`${path}.${process.pid}`, path);
  } catch {
    // The cache is optional.
  }
}
