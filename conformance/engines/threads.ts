/** Threads and processes of this program: how they are started, how they share out jobs, their limits, and how errors get from one to another. */

import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { getHeapStatistics } from 'node:v8';
import { MessageChannel, type MessagePort, type ResourceLimits, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { TlaError } from '../checker/common/errors.ts';

/** Megabytes: recursive operators of a specification become recursive JavaScript; the usual stack of one is soon used up. */
export const STACK_MB = 64;

/**
 * For V8: how much a function has to run before the processor's time goes into optimizing it, three times what V8 has by itself.
 * A specification becomes thousands of functions, and V8 optimizes each several times while it learns what they are given: for a small model that
 * took more time than the model. Node.js 20 counts bytes of bytecode, later versions count calls; neither knows the option of the other.
 */
export const OPTIMIZE_LATER: string =
  Number.parseInt(process.versions.v8, 10) < 12 ? '--interrupt-budget=200000' : '--invocation-count-for-turbofan=9000';

/** An error as plain data. */
export type PackedError =
  | { readonly k: 'tla'; readonly error: Pick<TlaError, 'errorClass' | 'message' | 'loc' | 'feature'> }
  | { readonly k: 'other'; readonly name: string; readonly message: string; readonly stack: string | undefined };

/** An error as plain data. */
export function packError(error: unknown): PackedError {
  if (error instanceof TlaError) {
    const { errorClass, message, loc, feature } = error;
    return { k: 'tla', error: { errorClass, message, loc, feature } };
  }
  if (error instanceof Error) return { k: 'other', name: error.name, message: error.message, stack: error.stack };
  return { k: 'other', name: 'Error', message: String(error), stack: undefined };
}

/** The error that was packed. */
export function unpackError(packed: PackedError): Error {
  if (packed.k === 'tla') {
    const { errorClass, message, loc, feature } = packed.error;
    return new TlaError(errorClass, message, loc, feature);
  }
  // What limits of the machine are is told by the class.
  const error = packed.name === 'RangeError' ? new RangeError(packed.message) : new Error(packed.message);
  error.name = packed.name;
  if (packed.stack !== undefined) error.stack = packed.stack;
  return error;
}

/**
 * Gives a thread a job, and hears it until it has answered. The thread can have another job after that.
 * @param take is given what the thread says; all that is not yet the answer is `undefined`. What it throws is thrown
 * @returns `undefined` where the thread was ended before it answered
 */
function askThread<Message, Answer>(
  thread: Worker,
  job: unknown,
  take: (message: Message) => Answer | undefined,
): Promise<Answer | undefined> {
  return new Promise((resolve, reject) => {
    // Only these: `removeAllListeners` takes away what the thread itself needs to be heard.
    const done = (settle: () => void): void => {
      thread.off('message', onMessage).off('error', onError).off('exit', onExit);
      settle();
    };
    const onMessage = (message: Message): void => {
      try {
        const answer = take(message);
        if (answer !== undefined) done(() => resolve(answer));
      } catch (error) {
        done(() => reject(error));
      }
    };
    const onError = (error: unknown): void => done(() => reject(error));
    const onExit = (): void => done(() => resolve(undefined));
    thread.on('message', onMessage).on('error', onError).on('exit', onExit);
    thread.postMessage(job);
  });
}

/** Something that ended for want of memory; a limit like any other, not a defect. */
export function outOfMemory(error: unknown): boolean {
  return error instanceof RangeError && /array length|allocation|maximum size exceeded|invalid string length/i.test(error.message);
}

/** The evaluation recursed deeper than the stack is. */
export function stackOverflow(error: unknown): boolean {
  return error instanceof RangeError && /call stack/i.test(error.message);
}

// How a module of this package is run in a thread or a process of its own: as it was compiled, or from the sources with the loader that they need.

/**
 * Set where the sources were built just now: then what they start runs what was built, which loads in a third of the time. In .ci/run the tests
 * start hundreds of threads and processes.
 */
const IS_BUILT = 'LOCKSTEP_BUILT';

/** The compiled module of a source; undefined where there is none, or where nobody knows whether it is up to date. */
function compiled(source: URL): URL | undefined {
  const module = source.href.replace(/\.ts$/, '.js');
  if (!import.meta.url.endsWith('.ts')) return new URL(module);
  const root = new URL('../../', import.meta.url).href;
  return process.env[IS_BUILT] === undefined ? undefined : new URL(module.replace(root, `${root}dist/`));
}

/** The address by which a module of this package is loaded in a thread. @param source as for `nodeArgs` */
export function moduleAddress(source: URL): string {
  return (compiled(source) ?? source).href;
}

/** The loader of sources, found from here: what it is to load may be elsewhere. */
const tsx = (): string => createRequire(import.meta.url).resolve('tsx');

/** The arguments with which Node runs a module. @param source where the source is, as seen from a module that is itself compiled or not */
export function nodeArgs(source: URL): readonly string[] {
  const module = compiled(source);
  return module === undefined ? ['--import', pathToFileURL(tsx()).href, fileURLToPath(source)] : [fileURLToPath(module)];
}

/** What a thread runs: it does not inherit the loader. @param source as for `nodeArgs` */
export function threadProgram(source: URL): URL {
  const module = compiled(source);
  if (module !== undefined) return module;
  const loader = new URL('./esm/api/index.mjs', pathToFileURL(tsx())).href;
  return new URL(
    `data:text/javascript,${encodeURIComponent(`import { register } from '${loader}'; register(); await import('${source.href}');`)}`,
  );
}

/** What each thread of a pool has as its `workerData`. */
export interface PoolStart {
  /** Not 0: the user wants to stop. A thread answers with what it has. */
  readonly stop: Int32Array;
}

/** Threads that do jobs of one kind. */
export interface Pool<Message, Answer> {
  /** The source of what a thread runs. It is given one job after another, as messages. */
  readonly program: URL;
  readonly size: number;
  /** Is given what a thread says of the job with this number; all that is not yet the answer is `undefined`. What it throws ends the run. */
  take(message: Message, job: number): Answer | undefined;
  /** Does the user want to stop? */
  interrupted(): boolean;
  /** Threads that do not look at `stop` are ended when the user wants to stop, and nothing more is begun. */
  readonly endsAtOnce?: boolean;
}

/** Milliseconds between two looks at whether the user wants to stop. */
const LOOK = 50;

/**
 * Does jobs in their order, as many at a time as the pool has threads. A thread goes from one job to the next, as its code is compiled by then.
 * @returns the answers in the order of the jobs; `undefined` where a thread ended before it answered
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
    if (!pool.interrupted()) return;
    Atomics.store(stop, 0, 1);
    if (pool.endsAtOnce === true) void end();
  }, LOOK);
  const work = async (): Promise<void> => {
    const thread = startThread(pool.program, { stop } satisfies PoolStart);
    threads.add(thread);
    for (const [n, job] of waiting) {
      answers[n] = await askThread(thread, job, (message: Message) => pool.take(message, n));
      if (pool.endsAtOnce === true && Atomics.load(stop, 0) !== 0) return;
    }
  };
  try {
    await Promise.all(Array.from({ length: Math.min(pool.size, jobs.length) }, work));
  } finally {
    clearInterval(look);
    await end();
  }
  return answers;
}

/** What the function `work` of a module has from the thread that calls it. */
export interface Workplace<Word> {
  /** Does the user want to stop? */
  isStopped(): boolean;
  say(word: Word): void;
  /** For what is soon out of date: says it unless something was said so a moment ago. */
  mention(word: Word): void;
}

/** What is said of a job by the thread that does it. */
export type Said<Word, Answer> =
  | { readonly k: 'word'; readonly word: Word }
  | { readonly k: 'done'; readonly answer: Answer }
  | { readonly k: 'failed'; readonly error: PackedError };

/** Jobs that are done by the function `work` of a module. */
export interface Duty<Word, Answer> extends Pick<Pool<never, never>, 'size' | 'interrupted' | 'endsAtOnce'> {
  /** The source of the module: `work(job, workplace)` returns the answer, all of it plain data. */
  readonly module: URL;
  /** Is given what the function says of the job with this number. */
  hear?(word: Word, job: number): void;
  /** Is given each answer as soon as it is there. */
  heed?(answer: Answer): void;
}

/** Does jobs as `inThreads` does. @throws what `work` throws */
export function workInThreads<Job, Word, Answer>(jobs: readonly Job[], duty: Duty<Word, Answer>): Promise<readonly (Answer | undefined)[]> {
  const { size, endsAtOnce = false } = duty;
  const module = moduleAddress(duty.module);
  return inThreads(
    jobs.map((job) => ({ module, job })),
    {
      program: new URL('./job-thread.ts', import.meta.url),
      size,
      endsAtOnce,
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

// Threads that help this one, which waits for them without going back to its event loop: what they say is taken from a port.

/** Milliseconds before helpers are called: something short is over before another thread could begin. */
export const ALONE = 300;

export interface Helper {
  readonly thread: Worker;
  readonly port: MessagePort;
}

/** Starts a thread. @param program its source, which reads `start` and a `port` from its `workerData` */
export function startHelper(program: URL, start: unknown): Helper {
  const { port1, port2 } = new MessageChannel();
  const thread = new Worker(threadProgram(program), {
    workerData: { start, port: port2 },
    transferList: [port2],
    resourceLimits: { stackSizeMb: STACK_MB },
  });
  // What it has to say comes through the port; it must not keep the process alive.
  thread.on('error', () => {});
  thread.unref();
  port1.unref();
  return { thread, port: port1 };
}

/** Gives `take` what a helper has said so far. */
export function hearHelper<Message>({ port }: Helper, take: (message: Message) => void): void {
  for (let m = receiveMessageOnPort(port); m !== undefined; m = receiveMessageOnPort(port)) take(m.message);
}

/** Ends a helper, whatever it is at. */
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
