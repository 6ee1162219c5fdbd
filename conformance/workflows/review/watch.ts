/** Records which files a thread uses, and whether it starts a program. */
import childProcess from 'node:child_process';
import fs from 'node:fs';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import workerThreads from 'node:worker_threads';
import { packageOf, pathIn } from '../../support/index-node.ts';

const READERS =
  /^(readFile|open|openAsBlob|opendir|readdir|readlink|createReadStream|exists|access|l?stat|copyFile|cp|loadEnvFile)(Sync)?$/;

/** Native code opens files without the functions of `fs`. */
const NATIVE = /^node:(sqlite|wasi)$|\.node$/;

const MARKER = 'lockstep:start-of-review';

/** The records cover all jobs of the thread, because a module is loaded only once. */
const opened = new Set<string>();
const listed = new Set<string>();
/**
 * The state of the thread before it has loaded any version. The modules of `node --import` are
 * older than the marker, or among the required files.
 */
let start: { readonly marker: object; readonly required: readonly string[] } | undefined;
let hasStartedProgram = false;
let isPaused = false;

/** Call this before the thread loads a version. */
export function startWatching(): void {
  if (start !== undefined) return;
  start = { marker: compileFunction('', [], { filename: MARKER }), required: requiredFiles() };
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

/** V8 does not list native addons and JSON modules. */
function requiredFiles(): readonly string[] {
  return Object.keys(createRequire(import.meta.url).cache);
}

/**
 * Asks V8 for the loaded modules, because Node's loader does not always use the functions of `fs`.
 * That is slow, so one answer serves for both lists: V8 numbers its scripts as it compiles them.
 */
async function loadedModules(): Promise<Record<'modules' | 'preloaded', ReadonlySet<string>>> {
  const session = new (await import('node:inspector')).Session();
  const scripts: { readonly url: string; readonly id: number }[] = [];
  session.connect();
  session.on('Debugger.scriptParsed', ({ params: { url, scriptId } }) =>
    scripts.push({ url, id: Number(scriptId) }),
  );
  session.post('Debugger.enable');
  session.disconnect();

  const marker = scripts.find(({ url }) => url === MARKER);
  if (start === undefined || marker === undefined)
    throw new Error('internal: the thread has not watched its modules from the start');
  const filesOf = (some: typeof scripts, required: readonly string[]): readonly string[] =>
    [
      ...some.map(({ url }) => (url.startsWith('file:') ? fileURLToPath(url) : url)),
      ...required,
    ].filter((file) => isAbsolute(file) || NATIVE.test(file));
  const older = scripts.filter(({ id }) => id < marker.id);
  const preloaded = new Set(filesOf(older, start.required));
  const later = filesOf(scripts, requiredFiles()).filter((file) => !preloaded.has(file));
  return { modules: new Set(later), preloaded };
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

/** Runs a function without counting the files that it looks at, or a thread that it starts. */
export function unwatched<T>(look: () => T): T {
  isPaused = true;
  try {
    return look();
  } finally {
    isPaused = false;
  }
}

/** @param judge may look at files, which do not count as used */
export async function withUses<T>(judge: (uses: Uses) => T): Promise<T> {
  const { modules, preloaded } = await loadedModules();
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
      preloaded: [...preloaded],
    });
  });
}
