/**
 * Runs `check` in the main thread, because starting a worker takes longer than a small check. The
 * search pauses regularly so that signals are handled. If that fails, the command silently restarts
 * in a worker.
 */
import { setImmediate } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';
import { Script } from 'node:vm';
import type { InParts } from '../checker/index.ts';
import { errorCode } from '../support/index.ts';
import { CLEAR, EXIT, type Io, type OutputOnAbort } from './shared/host.ts';

/**
 * With only these options, `check` writes no files and starts no threads, so it is safe to restart.
 * Any other option makes it start in a worker, so list a new option here if it only reads.
 */
const RESTARTABLE_OPTIONS: ReadonlySet<string> = new Set(
  [
    'config',
    'max-states',
    'max-depth',
    'no-deadlock',
    'seed',
    'init',
    'next',
    'formula',
    'invariant',
    'inv',
    'property',
    'constant',
    'audit',
  ]
    .concat(
      'library',
      'skip-java',
      'coverage',
      'require-coverage',
      'require-decisive',
      'fail-on-vacuity',
      'accept',
      'json',
      'whole-states',
      'quiet',
    )
    .map((name) => `--${name}`),
);
/**
 * The smallest heap for the main thread, in bytes. Running out of memory there would end the whole
 * process.
 */
const MIN_HEAP = 2 ** 30;

/**
 * Decides where a command runs: `here` in the main thread, `tried` in the main thread with a worker
 * as fallback, or in a worker `thread`.
 * @param room the heap limit in bytes
 * @param isConfined whether a container limits the memory. The main thread must then stay free to
 *   watch the memory, because the system kills the process at that limit.
 */
export function placeFor(
  [name = '-', ...rest]: readonly string[],
  room: number,
  isConfined = false,
): 'here' | 'tried' | 'thread' {
  // Help needs no worker, and `init` reads answers from the terminal and runs its trials in other
  // threads.
  if (
    name.startsWith('-') ||
    name === 'init' ||
    (rest.length === 1 && (rest[0] === '--help' || rest[0] === '-h'))
  )
    return 'here';
  const isOneWorker = (word: string, i: number): boolean =>
    word === '--workers=1' || (word === '--workers' && rest[i + 1] === '1');
  const reads = rest.every(
    (word, i) =>
      !word.startsWith('-') ||
      isOneWorker(word, i) ||
      RESTARTABLE_OPTIONS.has(word.replace(/=.*/s, '')),
  );
  return name === 'check' && reads && room >= MIN_HEAP && !isConfined ? 'tried' : 'thread';
}

type Run = (argv: readonly string[], io: Io) => Promise<number>;
export type Terminal = Pick<Io, 'cwd' | 'columns' | 'colors' | 'isRead' | 'live'>;
type Write = (to: 'stdout' | 'stderr', text: string) => void;

/** The command must restart in a worker. */
export interface Lost {
  /** The number of characters that have already been written to stdout. */
  readonly written: number;
}

/**
 * The time between two pauses for signals, in milliseconds. It is long because resuming the search
 * costs more than a millisecond.
 */
const SLICE_MS = 200;
/**
 * The minimum time limit for one slice of work, in milliseconds. A slice needs a limit, because
 * only Ctrl-C can interrupt it.
 */
const MIN_SLICE_LIMIT_MS = 5000;
/** Output is held back for this many milliseconds, in case the command restarts. */
const BUFFER_MS = 1000;
/**
 * The command restarts in a worker when this fraction of the heap is used, because running out of
 * memory here would end the process.
 */
const MAX_HEAP_FRACTION = 0.6;

export class FirstThread {
  private readonly write: Write;
  private readonly moment: number;
  private readonly began: number = performance.now();
  private readonly kept: Parameters<Write>[] = [];
  private written = 0;
  private isSettled = false;
  private isLost = false;
  private words: OutputOnAbort | undefined;
  private isStopped = false;
  /** Whether Ctrl-C has aborted an evaluation. */
  private isCut = false;

  /** @param moment the minimum time limit for one slice of work, in milliseconds */
  constructor(write: Write, moment: number = MIN_SLICE_LIMIT_MS) {
    this.write = write;
    this.moment = moment;
  }

  /** Asks the command to end. */
  stop(): void {
    this.isStopped = true;
  }

  async run(run: Run, argv: readonly string[], terminal: Terminal): Promise<number | Lost> {
    const self = this;
    const code = await run(argv, {
      ...terminal,
      get columns() {
        return terminal.columns;
      },
      get live() {
        return terminal.live && self.isSettled;
      },
      out: (text) => this.say('stdout', text),
      err: (text) => this.say('stderr', text),
      interrupted: () => {
        // A huge Init never pauses, but its progress must be shown.
        this.settleIfDue();
        return this.isStopped;
      },
      setOutputOnAbort: (words) => {
        this.words = words;
      },
      overflowed: () => this.lose('too small a stack'),
      inParts: (parts) => this.runInSlices(parts),
    });
    if (this.isCut) return this.setOutputOnAbort(terminal.live && this.isSettled);
    if (this.isLost || code === EXIT.internal) return { written: this.written };
    this.settle();
    return code;
  }

  private async runInSlices<T>(parts: InParts<T>): Promise<T> {
    await heard();
    this.isCut = this.isStopped;
    if (this.isCut) this.lose('stopped');
    for (;;) {
      const limit = Math.max(this.moment, performance.now() - this.began);
      const part = this.within(limit, () => runSlice(parts));
      if (part.done === true) return part.value;
      await setImmediate();
      this.settleIfDue();
      const { used_heap_size: used, heap_size_limit: room } = getHeapStatistics();
      if (used > MAX_HEAP_FRACTION * room) this.lose('too little memory');
    }
  }

  private within<T>(limit: number, part: () => T): T {
    try {
      return within(limit, part);
    } catch (error) {
      const code = errorCode(error);
      this.isCut = code === 'ERR_SCRIPT_EXECUTION_INTERRUPTED';
      if (this.isCut || code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') this.isLost = true;
      throw error;
    }
  }

  private setOutputOnAbort(isStateful: boolean): number {
    this.isLost = false;
    if (isStateful) this.say('stderr', CLEAR);
    const { stdout, stderr, exitCode } = this.words ?? {
      stdout: '',
      stderr: '',
      exitCode: EXIT.incomplete,
    };
    this.say('stdout', stdout);
    this.say('stderr', stderr);
    this.settle();
    return exitCode;
  }

  private lose(why: string): never {
    this.isLost = true;
    throw new Error(why);
  }

  /** Buffers output until the command is likely to finish in this thread. */
  private say(to: 'stdout' | 'stderr', text: string): void {
    if (this.isLost) return;
    if (!this.isSettled) return void this.kept.push([to, text]);
    this.write(to, text);
    if (to === 'stdout') this.written += text.length;
  }

  private settleIfDue(): void {
    if (!this.isSettled && performance.now() - this.began > BUFFER_MS) this.settle();
  }

  private settle(): void {
    if (this.isSettled) return;
    this.isSettled = true;
    for (const [to, text] of this.kept.splice(0)) this.say(to, text);
  }
}

/**
 * Waits until pending signals are delivered. That takes a full turn of the event loop, which only
 * begins after the first `setImmediate`.
 */
export async function heard(): Promise<void> {
  await setImmediate();
  await setImmediate();
}

/** Runs the computation for one slice of time. */
function runSlice<T>(parts: InParts<T>): IteratorResult<undefined, T> {
  const until = performance.now() + SLICE_MS;
  for (;;) {
    const part = parts.next();
    if (part.done === true || performance.now() >= until) return part;
  }
}

/** The name of the global through which the script calls the function. */
const CALLED = 'lockstepCalled';

/**
 * Runs a function inside a `vm` script, because only scripts support a timeout and can be aborted
 * by Ctrl-C.
 * @throws Error after the timeout or Ctrl-C
 */
export function within<T>(milliseconds: number, part: () => T): T {
  Object.defineProperty(globalThis, CALLED, { value: part, configurable: true });
  try {
    return new Script(`${CALLED}()`).runInThisContext({
      timeout: Math.ceil(milliseconds),
      breakOnSigint: true,
    });
  } finally {
    Reflect.deleteProperty(globalThis, CALLED);
  }
}
