/**
 * Watches which files a thread uses. Code can leave its snapshot, for example by a path from the
 * current folder. Both versions then read the same file, and would seem equal even if that file has
 * changed.
 */
import childProcess from 'node:child_process';
import fs from 'node:fs';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import workerThreads from 'node:worker_threads';
import { isRegularFile, packageOf, pathIn } from '../../support/index-node.ts';
import { type DependencyChange, dependencyDoubt } from './dependencies-node.ts';
import { isInPackage } from './snapshot-node.ts';

export interface Watched {
  /** The root of the working tree. */
  readonly working: string;
  /** The roots of the snapshots. */
  readonly snapshots: readonly string[];
  /** The files in which a version differs from the working tree. */
  readonly changed: readonly string[];
  /** Those of them that are neither source code nor specifications. */
  readonly data: readonly string[];
  readonly ignored: readonly string[];
  readonly dependencies: readonly DependencyChange[];
  /** Whether a file other than a specification, a model's configuration or Markdown has changed. */
  readonly isEdited: boolean;
}

const READERS =
  /^(readFile|open|openAsBlob|opendir|readdir|readlink|createReadStream|exists|access|l?stat|copyFile|cp|loadEnvFile)(Sync)?$/;

/** Native code opens files without the functions of `fs`. */
const NATIVE = /^node:(sqlite|wasi)$|\.node$/;

/** The records cover all jobs of the thread, because a module is loaded only once. */
const opened = new Set<string>();
const listed = new Set<string>();
/**
 * The modules that the thread had loaded before any version, such as the modules of
 * `node --import`.
 */
let preloaded: ReadonlySet<string> | undefined;
let hasStartedProgram = false;

/** Call this before the thread loads a version. */
export async function startWatching(): Promise<void> {
  if (preloaded !== undefined) return;
  preloaded = new Set(await loadedModules());
  for (const api of [fs, fs.promises, process])
    observe(api, READERS, (name, given) => {
      const path = name === 'loadEnvFile' ? (given ?? '.env') : given;
      const file = path instanceof URL ? fileURLToPath(path) : path;
      if (typeof file === 'string' || Buffer.isBuffer(file))
        (name.includes('dir') ? listed : opened).add(resolve(String(file)));
    });
  for (const api of [childProcess, childProcess.ChildProcess.prototype, workerThreads])
    observe(api, /^(spawn|exec|fork|Worker$)/, () => {
      hasStartedProgram = true;
    });
  syncBuiltinESMExports();
}

/** Reports the first argument of each call of the matching functions. */
function observe(api: object, names: RegExp, note: (name: string, first: unknown) => void): void {
  for (const name of Object.keys(api).filter((one) => names.test(one))) {
    const original: (...args: unknown[]) => unknown = Reflect.get(api, name);
    const noted = (args: unknown[]): unknown[] => {
      note(name, args[0]);
      return args;
    };
    const observed = new Proxy(original, {
      apply: (target, self, args) => Reflect.apply(target, self, noted(args)),
      construct: (target, args, subclass) => Reflect.construct(target, noted(args), subclass),
    });
    Reflect.set(api, name, observed);
  }
}

/**
 * Asks V8 for the loaded modules, because Node's loader does not always use the functions of `fs`.
 */
async function loadedModules(): Promise<readonly string[]> {
  const session = new (await import('node:inspector')).Session();
  const urls: string[] = [];
  session.connect();
  session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url));
  session.post('Debugger.enable');
  session.disconnect();
  // V8 does not list native addons and JSON modules.
  urls.push(...Object.keys(createRequire(import.meta.url).cache));
  return urls
    .map((url) => (url.startsWith('file:') ? fileURLToPath(url) : url))
    .filter((file) => isAbsolute(file) || NATIVE.test(file));
}

/**
 * Returns the reason why a version may not have run with its own files, or undefined if there is
 * none.
 */
export async function sharedInput(watched: Watched): Promise<string | undefined> {
  const modules = new Set((await loadedModules()).filter((file) => preloaded?.has(file) !== true));
  const engine = fs.realpathSync(packageOf().root);
  const files: string[] = [];
  for (const file of [...new Set([...modules, ...opened, ...listed])].filter(isAbsolute)) {
    const real = fs.existsSync(file) ? fs.realpathSync(file) : file;
    // A project may be inside Lockstep's folder.
    const isEngine = ['dist', 'bin', 'conformance', 'src', 'package.json'].some(
      (part) => pathIn(join(engine, part), real) !== undefined,
    );
    if (isEngine) continue;
    // A link and its target may name different packages.
    files.push(...new Set([file, real]));
    const reason = doubtAbout(watched, real, modules.has(file), listed.has(file));
    if (reason !== undefined) return reason;
  }
  const native = [...modules].find((name) => NATIVE.test(name));
  const [data] = watched.data;
  if (native !== undefined && data !== undefined)
    return `${data} has changed, and ${basename(native)} may read it from the working tree in both versions`;
  return hasStartedProgram && watched.isEdited
    ? 'the code starts a process or a thread, which may read the working tree in both versions'
    : dependencyDoubt(watched.dependencies, {
        files,
        preloaded: [...(preloaded ?? [])],
        hasStartedProgram,
      });
}

function doubtAbout(
  { working, snapshots, changed, ignored }: Watched,
  file: string,
  isModule: boolean,
  isListed: boolean,
): string | undefined {
  const [copied] = snapshots.flatMap((root) => pathIn(root, file) ?? []);
  if (copied === undefined && snapshots.some((root) => pathIn(dirname(root), file) !== undefined))
    return undefined;
  const path = copied ?? pathIn(working, file);
  if (isInPackage(path ?? file)) return undefined;
  if (path === undefined)
    return isModule
      ? `${file} is outside the repository, so its earlier version is unknown`
      : undefined;
  const isMeant = (one: string): boolean => `${path}/`.startsWith(`${one}/`);
  if (ignored.some(isMeant) && (isListed || isRegularFile(file)))
    return `git ignores ${path}, so its earlier version is unknown`;
  if (copied !== undefined) return undefined;
  const shared = changed.find(
    (one) => isMeant(one) || (isListed && pathIn(file, join(working, one)) !== undefined),
  );
  return shared && `${shared} has changed, but both versions read it from the working tree`;
}
