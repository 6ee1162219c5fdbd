/** Records which files a thread uses, and whether it starts a program. */
import childProcess from 'node:child_process';
import fs from 'node:fs';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import workerThreads from 'node:worker_threads';
import { packageOf, pathIn } from '../../support/index-node.ts';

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
let isPaused = false;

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
      if (!isPaused) note(name, args[0]);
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

/** A file or folder that the thread has loaded or read. */
export interface Use {
  readonly file: string;
  /** The same without symbolic links. */
  readonly real: string;
  readonly isModule: boolean;
  readonly isListed: boolean;
}

export interface Uses {
  readonly all: readonly Use[];
  /** The name of a native module, if one was loaded. */
  readonly native: string | undefined;
  readonly hasStartedProgram: boolean;
  readonly preloaded: readonly string[];
}

export const realOf = (file: string): string =>
  fs.existsSync(file) ? fs.realpathSync(file) : file;

/** Runs a function without counting the files that it looks at. */
function unwatched<T>(look: () => T): T {
  isPaused = true;
  try {
    return look();
  } finally {
    isPaused = false;
  }
}

/** @param judge may look at files, which do not count as used */
export async function withUses<T>(judge: (uses: Uses) => T): Promise<T> {
  const modules = new Set((await loadedModules()).filter((file) => preloaded?.has(file) !== true));
  return unwatched(() => {
    const engine = fs.realpathSync(packageOf().root);
    // A project may be inside Lockstep's folder.
    const isEngine = ({ real }: Use): boolean =>
      ['dist', 'bin', 'conformance', 'src', 'package.json'].some(
        (part) => pathIn(join(engine, part), real) !== undefined,
      );
    const all = [...new Set([...modules, ...opened, ...listed])].filter(isAbsolute).map((file) => ({
      file,
      real: realOf(file),
      isModule: modules.has(file),
      isListed: listed.has(file),
    }));
    const native = [...modules].find((name) => NATIVE.test(name));
    return judge({
      all: all.filter((use) => !isEngine(use)),
      native,
      hasStartedProgram,
      preloaded: [...(preloaded ?? [])],
    });
  });
}
