/** Starts threads and processes, and passes errors between them. */
import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { getHeapStatistics } from 'node:v8';
import {
  MessageChannel,
  type MessagePort,
  type ResourceLimits,
  receiveMessageOnPort,
  Worker,
} from 'node:worker_threads';
import { type Advice, adviceOf, CapacityError, TlaError, withAdvice } from '../checker/index.ts';
import { errorCode } from './text/message.ts';

/**
 * The stack size of threads, in megabytes. It is large because a specification's recursive
 * operators become recursive JavaScript.
 */
export const STACK_MB = 64;

/**
 * The limits of a thread that compares code with a specification. States of the code live for two
 * levels of the search, so with the default young generation the garbage collector copies most of
 * them.
 */
export const CONFORM_LIMITS: ResourceLimits = { maxYoungGenerationSizeMb: 192 };

/** An error as plain data. */
export type PackedError =
  | {
      readonly k: 'tla';
      readonly error: Pick<TlaError, 'errorClass' | 'message' | 'loc' | 'feature' | 'kind'>;
      readonly advice: Advice;
    }
  | {
      readonly k: 'other';
      readonly name: string;
      readonly message: string;
      readonly stack: string | undefined;
    };

export function packError(error: unknown): PackedError {
  if (error instanceof TlaError) {
    const { errorClass, message, loc, feature, kind } = error;
    return {
      k: 'tla',
      error: { errorClass, message, loc, feature, kind },
      advice: adviceOf(error),
    };
  }
  if (error instanceof Error)
    return { k: 'other', name: error.name, message: error.message, stack: error.stack };
  return { k: 'other', name: 'Error', message: String(error), stack: undefined };
}

export function unpackError(packed: PackedError): Error {
  if (packed.k === 'tla') {
    const { errorClass, message, loc, feature, kind } = packed.error;
    return withAdvice(
      Object.assign(new TlaError(errorClass, message, loc, feature), { kind }),
      () => packed.advice,
    );
  }
  // `outOfMemory` and `stackOverflow` recognize errors by their class.
  if (packed.name === 'CapacityError') return new CapacityError(packed.message);
  const error =
    packed.name === 'RangeError' ? new RangeError(packed.message) : new Error(packed.message);
  error.name = packed.name;
  if (packed.stack !== undefined) error.stack = packed.stack;
  return error;
}

/** Whether an error means that memory ran out, which is reported as a limit and not as a bug. */
export function outOfMemory(error: unknown): boolean {
  if (error instanceof CapacityError) return true;
  return (
    error instanceof RangeError &&
    /array length|allocation|maximum size exceeded|invalid string length/i.test(error.message)
  );
}

/** The message for an error that `outOfMemory` recognizes. It names the limit, if that is known. */
export function outOfMemoryText(error: unknown, otherwise = 'out of memory'): string {
  return error instanceof CapacityError ? error.message : otherwise;
}

/** Whether a thread ended because its heap was full. */
export function threadOutOfMemory(error: unknown): boolean {
  return errorCode(error) === 'ERR_WORKER_OUT_OF_MEMORY';
}

export function stackOverflow(error: unknown): boolean {
  return error instanceof RangeError && /call stack/i.test(error.message);
}

/**
 * Set this variable when the build is up to date. Threads and processes then run the built code,
 * which loads three times as fast. The tests set it, because they start hundreds of them.
 */
const IS_BUILT = 'LOCKSTEP_BUILT';

/** Whether `dist/` is the code that runs, or is known to be up to date. */
export function isBuilt(): boolean {
  return !import.meta.url.endsWith('.ts') || process.env[IS_BUILT] !== undefined;
}

/**
 * Returns the built module for a source file, or `undefined` if the build may be missing or stale.
 */
function compiled(source: URL): URL | undefined {
  const module = source.href.replace(/\.ts$/, '.js');
  if (!import.meta.url.endsWith('.ts')) return new URL(module);
  const root = new URL('../../', import.meta.url).href;
  return isBuilt() ? new URL(module.replace(root, `${root}dist/`)) : undefined;
}

/**
 * Returns the URL from which a thread loads a module of this package.
 * @param source as for `nodeArgs`
 */
export function moduleAddress(source: URL): string {
  return (compiled(source) ?? source).href;
}

/** Resolves the TypeScript loader from this package, because the file to load may be elsewhere. */
const tsx = (): string => createRequire(import.meta.url).resolve('tsx');

/**
 * Returns Node's arguments for running a module.
 * @param source the URL of its `.ts` file, relative to the caller's `import.meta.url`
 */
export function nodeArgs(source: URL): readonly string[] {
  const module = compiled(source);
  return module === undefined
    ? ['--import', pathToFileURL(tsx()).href, fileURLToPath(source)]
    : [fileURLToPath(module)];
}

/**
 * Returns the URL for a thread to run. It registers the loader if needed, because threads do not
 * inherit it.
 * @param source as for `nodeArgs`
 */
export function threadProgram(source: URL): URL {
  const module = compiled(source);
  if (module !== undefined) return module;
  const loader = new URL('./esm/api/index.mjs', pathToFileURL(tsx())).href;
  return new URL(
    `data:text/javascript,${encodeURIComponent(`import { register } from '${loader}'; register(); await import('${source.href}');`)}`,
  );
}

/** Starts a thread with as much memory as this one may have. */
export function startThread(
  program: URL,
  workerData: unknown,
  limits: ResourceLimits = {},
): Worker {
  const maxOldGenerationSizeMb = Math.floor(getHeapStatistics().heap_size_limit / 2 ** 20);
  return new Worker(threadProgram(program), {
    workerData,
    resourceLimits: { stackSizeMb: STACK_MB, maxOldGenerationSizeMb, ...limits },
  });
}

/**
 * Milliseconds until helper threads are started, because short jobs end before a thread is ready.
 */
export const ALONE = 300;

/** The broadcast channel on which the main thread learns that a helper has died. */
export const HELPER_DEATHS = 'lockstep-helper-deaths';

export interface Helper {
  readonly thread: Worker;
  readonly port: MessagePort;
}

/**
 * Starts a helper thread. It reports through a port, so that this thread can poll it without
 * returning to the event loop.
 * @param program its source file, which reads `start` and `port` from its `workerData`
 */
export function startHelper(program: URL, start: unknown): Helper {
  const { port1, port2 } = new MessageChannel();
  const thread = new Worker(threadProgram(new URL('./helper-guard.ts', import.meta.url)), {
    workerData: { program: threadProgram(program).href, start, port: port2 },
    transferList: [port2],
  });
  // The helper reports errors through the port, and must not keep the process alive.
  thread.on('error', () => {});
  thread.unref();
  port1.unref();
  return { thread, port: port1 };
}

/** Passes a helper's pending messages to `take`. */
export function hearHelper<Message>({ port }: Helper, take: (message: Message) => void): void {
  for (let m = receiveMessageOnPort(port); m !== undefined; m = receiveMessageOnPort(port))
    take(m.message);
}

/** Terminates a helper at once. */
export function dismissHelper({ thread, port }: Helper): void {
  port.close();
  void thread.terminate();
}

/** Thrown out of a computation when the user asks to stop it. */
export class Interrupted extends Error {
  constructor() {
    super('interrupted');
    this.name = 'Interrupted';
  }
}

/** Runs `work` with a signal that aborts within 50 ms after `isStopped` becomes true. */
export async function withAbortSignal<T>(
  isStopped: () => boolean,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const timer = setInterval(() => isStopped() && controller.abort(), 50);
  try {
    return await work(controller.signal);
  } finally {
    clearInterval(timer);
  }
}
