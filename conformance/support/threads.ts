/** Starts threads and processes, distributes jobs among them, and passes errors between them. */
import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { getHeapStatistics } from 'node:v8';
import { MessageChannel, type MessagePort, type ResourceLimits, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { TlaError } from '../checker/common/errors.ts';

/** The stack size of threads, in megabytes. It is large because a specification's recursive operators become recursive JavaScript. */
export const STACK_MB = 64;

/**
 * A V8 option that triples the threshold for optimizing a function. A specification compiles to thousands of functions, and for a small model optimizing
 * them took longer than checking it. Node.js 20 and later versions name the option differently.
 */
export const OPTIMIZE_LATER: string =
  Number.parseInt(process.versions.v8, 10) < 12 ? '--interrupt-budget=200000' : '--invocation-count-for-turbofan=9000';

/** For threads that compile hundreds of small models. On Node.js 20, optimizing still later saves about a sixth of their CPU time. */
export const OPTIMIZE_LATER_STILL: string = OPTIMIZE_LATER.replace(/^(--interrupt-budget)=\d+$/, '$1=1000000');

/**
 * V8 flags for `conform`. It checks many small models, and the optimized code of one model is useless for the next, so V8 inlines less and
 * waits longer before it optimizes a large function. Versions after Node.js 20 do the latter by themselves.
 */
export const CONFORM_FLAGS: readonly string[] = [
  OPTIMIZE_LATER,
  '--max-inlined-bytecode-size-cumulative=400',
  ...(process.versions.node.startsWith('20.') ? ['--bytecode-size-allowance-per-tick=50'] : []),
];

/**
 * The limits of a thread that compares code with a specification. States of the code live for two levels of the search, so with the default
 * young generation the garbage collector copies most of them.
 */
export const CONFORM_LIMITS: ResourceLimits = { maxYoungGenerationSizeMb: 192 };

/** An error as plain data. */
export type PackedError =
  | { readonly k: 'tla'; readonly error: Pick<TlaError, 'errorClass' | 'message' | 'loc' | 'feature'> }
  | { readonly k: 'other'; readonly name: string; readonly message: string; readonly stack: string | undefined };

export function packError(error: unknown): PackedError {
  if (error instanceof TlaError) {
    const { errorClass, message, loc, feature } = error;
    return { k: 'tla', error: { errorClass, message, loc, feature } };
  }
  if (error instanceof Error) return { k: 'other', name: error.name, message: error.message, stack: error.stack };
  return { k: 'other', name: 'Error', message: String(error), stack: undefined };
}

export function unpackError(packed: PackedError): Error {
  if (packed.k === 'tla') {
    const { errorClass, message, loc, feature } = packed.error;
    return new TlaError(errorClass, message, loc, feature);
  }
  // `outOfMemory` and `stackOverflow` recognize errors by their class.
  const error = packed.name === 'RangeError' ? new RangeError(packed.message) : new Error(packed.message);
  error.name = packed.name;
  if (packed.stack !== undefined) error.stack = packed.stack;
  return error;
}

/** A thread of a pool exited, or crashed outside its job's function. */
export class ThreadDied extends Error {
  /** The number of the thread's last job. */
  readonly job: number;

  constructor(job: number, how: string) {
    super(`the thread ${how}`);
    this.name = 'ThreadDied';
    this.job = job;
  }
}

/** Whether an error means that memory ran out, which is reported as a limit and not as a bug. */
export function outOfMemory(error: unknown): boolean {
  return error instanceof RangeError && /array length|allocation|maximum size exceeded|invalid string length/i.test(error.message);
}

/** Whether a thread ended because its heap was full. */
export function threadOutOfMemory(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY';
}

export function stackOverflow(error: unknown): boolean {
  return error instanceof RangeError && /call stack/i.test(error.message);
}

/**
 * Set this variable when the build is up to date. Threads and processes then run the built code, which loads three times as fast. The tests set it,
 * because they start hundreds of them.
 */
const IS_BUILT = 'LOCKSTEP_BUILT';

/** Returns the built module for a source file, or `undefined` if the build may be missing or stale. */
function compiled(source: URL): URL | undefined {
  const module = source.href.replace(/\.ts$/, '.js');
  if (!import.meta.url.endsWith('.ts')) return new URL(module);
  const root = new URL('../../', import.meta.url).href;
  return process.env[IS_BUILT] === undefined ? undefined : new URL(module.replace(root, `${root}dist/`));
}

/** Returns the URL from which a thread loads a module of this package. @param source as for `nodeArgs` */
export function moduleAddress(source: URL): string {
  return (compiled(source) ?? source).href;
}

/** Resolves the TypeScript loader from this package, because the file to load may be elsewhere. */
const tsx = (): string => createRequire(import.meta.url).resolve('tsx');

/** Returns Node's arguments for running a module. @param source the URL of its `.ts` file, relative to the caller's `import.meta.url` */
export function nodeArgs(source: URL): readonly string[] {
  const module = compiled(source);
  return module === undefined ? ['--import', pathToFileURL(tsx()).href, fileURLToPath(source)] : [fileURLToPath(module)];
}

/** Returns the URL for a thread to run. It registers the loader if needed, because threads do not inherit it. @param source as for `nodeArgs` */
export function threadProgram(source: URL): URL {
  const module = compiled(source);
  if (module !== undefined) return module;
  const loader = new URL('./esm/api/index.mjs', pathToFileURL(tsx())).href;
  return new URL(
    `data:text/javascript,${encodeURIComponent(`import { register } from '${loader}'; register(); await import('${source.href}');`)}`,
  );
}

/** The `workerData` of a pool's threads. */
export interface PoolStart {
  /** Nonzero once the user wants to stop. A thread then answers with its partial result. */
  readonly stop: Int32Array;
}

/** Threads that do jobs of one kind. */
export interface Pool<Message, Answer> {
  /** The threads' source file. Each thread receives one job at a time as a message. */
  readonly program: URL;
  readonly size: number;
  /** Handles a message about the job with this number. Returns the answer, or `undefined` to keep waiting. If it throws, the run ends. */
  take(message: Message, job: number): Answer | undefined;
  /** Does the user want to stop? */
  interrupted(): boolean;
  /** Set it if the threads do not poll `stop`. They are then terminated on interruption, and no more jobs are started. */
  readonly endsAtOnce?: boolean;
  /** Once this returns true, the threads that still have a job count as dead. */
  readonly isStuck?: (() => boolean) | undefined;
}

/** Milliseconds between two polls of `interrupted`. */
const LOOK = 50;

/**
 * Runs jobs in order on a pool of threads. Threads are reused, because their code is already compiled.
 * @returns the answers in the order of the jobs, with `undefined` for a job that `endsAtOnce` has cancelled
 * @throws ThreadDied, or Node's error if a thread runs out of memory
 */
export async function inThreads<Job, Message, Answer>(
  jobs: readonly Job[],
  pool: Pool<Message, Answer>,
): Promise<readonly (Answer | undefined)[]> {
  const answers: (Answer | undefined)[] = jobs.map(() => undefined);
  const waiting = jobs.entries();
  const stop = new Int32Array(new SharedArrayBuffer(4));
  const threads = new Set<Worker>();
  const end = (): Promise<unknown> => Promise.all([...threads].map((thread) => thread.terminate()));
  const look = setInterval(() => {
    if (pool.isStuck?.() === true) void end();
    if (Atomics.load(stop, 0) !== 0 || !pool.interrupted()) return;
    Atomics.store(stop, 0, 1);
    if (pool.endsAtOnce === true) void end();
  }, LOOK);
  const isCancelled = (): boolean => pool.endsAtOnce === true && Atomics.load(stop, 0) !== 0;
  const work = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const thread = startThread(pool.program, { stop } satisfies PoolStart);
      threads.add(thread);
      let current = 0;
      const startNext = (): void => {
        const next = waiting.next();
        if (next.done === true || isCancelled()) return resolve();
        current = next.value[0];
        thread.postMessage(next.value[1]);
      };
      // The listeners stay for the thread's whole life, so that it cannot die unnoticed between two jobs.
      thread.on('error', (error: unknown) =>
        reject(threadOutOfMemory(error) ? error : new ThreadDied(current, `crashed: ${String(error)}`)),
      );
      thread.on('exit', (code) =>
        isCancelled()
          ? resolve()
          : reject(
              new ThreadDied(current, pool.isStuck?.() === true ? 'stopped responding' : `exited with code ${code} before it finished`),
            ),
      );
      thread.on('message', (message: Message) => {
        try {
          answers[current] ??= pool.take(message, current);
          if (answers[current] !== undefined) startNext();
        } catch (error) {
          reject(error);
        }
      });
      startNext();
    });
  try {
    await Promise.all(Array.from({ length: Math.min(pool.size, jobs.length) }, work));
  } finally {
    clearInterval(look);
    await end();
  }
  return answers;
}

/** The API that a module's `work` function gets from its thread. */
export interface Workplace<Word> {
  /** Does the user want to stop? */
  isStopped(): boolean;
  say(word: Word): void;
  /** Like `say`, but rate-limited, for progress reports. */
  mention(word: Word): void;
}

/** A message from a thread about its job. */
export type Said<Word, Answer> =
  | { readonly k: 'word'; readonly word: Word }
  | { readonly k: 'done'; readonly answer: Answer }
  | { readonly k: 'failed'; readonly error: PackedError };

/** Jobs that are done by the function `work` of a module. */
export interface Duty<Word, Answer> extends Pick<Pool<never, never>, 'size' | 'interrupted' | 'endsAtOnce' | 'isStuck'> {
  /** The module's source file. Its `work(job, workplace)` returns the answer. Jobs and answers must be plain data. */
  readonly module: URL;
  /** Receives the messages about the job with this number. */
  hear?(word: Word, job: number): void;
  /** Receives each answer as soon as it arrives. */
  heed?(answer: Answer): void;
}

/** Like `inThreads`, for a module's `work` function. @throws the error that `work` throws */
export function workInThreads<Job, Word, Answer>(jobs: readonly Job[], duty: Duty<Word, Answer>): Promise<readonly (Answer | undefined)[]> {
  const { size, isStuck, endsAtOnce = false } = duty;
  const module = moduleAddress(duty.module);
  return inThreads(
    jobs.map((job) => ({ module, job })),
    {
      program: new URL('./pool/serve.ts', import.meta.url),
      size,
      endsAtOnce,
      isStuck,
      interrupted: () => duty.interrupted(),
      take(said: Said<Word, Answer>, job): Answer | undefined {
        if (said.k === 'failed') throw unpackError(said.error);
        if (said.k === 'word') {
          duty.hear?.(said.word, job);
          return undefined;
        }
        duty.heed?.(said.answer);
        return said.answer;
      },
    },
  );
}

/** Starts a thread with as much memory as this one may have. */
export function startThread(program: URL, workerData: unknown, limits: ResourceLimits = {}): Worker {
  const maxOldGenerationSizeMb = Math.floor(getHeapStatistics().heap_size_limit / 2 ** 20);
  return new Worker(threadProgram(program), { workerData, resourceLimits: { stackSizeMb: STACK_MB, maxOldGenerationSizeMb, ...limits } });
}

/** Milliseconds until helper threads are started, because short jobs end before a thread is ready. */
export const ALONE = 300;

export interface Helper {
  readonly thread: Worker;
  readonly port: MessagePort;
}

/**
 * Starts a helper thread. It reports through a port, so that this thread can poll it without returning to the event loop.
 * @param program its source file, which reads `start` and `port` from its `workerData`
 */
export function startHelper(program: URL, start: unknown): Helper {
  const { port1, port2 } = new MessageChannel();
  const thread = new Worker(threadProgram(program), {
    workerData: { start, port: port2 },
    transferList: [port2],
    resourceLimits: { stackSizeMb: STACK_MB },
  });
  // The helper reports errors through the port, and must not keep the process alive.
  thread.on('error', () => {});
  thread.unref();
  port1.unref();
  return { thread, port: port1 };
}

/** Passes a helper's pending messages to `take`. */
export function hearHelper<Message>({ port }: Helper, take: (message: Message) => void): void {
  for (let m = receiveMessageOnPort(port); m !== undefined; m = receiveMessageOnPort(port)) take(m.message);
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
