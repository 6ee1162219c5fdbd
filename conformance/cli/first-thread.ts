/**
 * A command in the thread that hears signals. To start another one, and to load the command there, takes longer than a small check; so this one is used for
 * `check`, whose search stops now and then. Where that does not work, the command begins anew in a thread of its own, and nobody notices but by the clock.
 */
import { setImmediate } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';
import { Script } from 'node:vm';
import type { InParts } from '../checker/internal.ts';
import { CLEAR, EXIT, type Io, type LastWords } from './shared/host.ts';

/** With no other option does `check` stay with reading, and with one thread. */
const READING: ReadonlySet<string> = new Set(
  ['config', 'max-states', 'max-depth', 'no-deadlock', 'seed', 'init', 'next', 'spec', 'invariant', 'inv', 'property', 'constant']
    .concat('library', 'skip-java', 'coverage', 'require-coverage', 'require-decisive', 'json', 'whole-states', 'quiet')
    .map((name) => `--${name}`),
);
/** Bytes: with less room for values, they could be used up, which ends a process and not only a thread. */
const ROOM = 2 ** 30;

/** Where a command line runs: in the first thread to its end, there as long as that works, or in a thread of its own. @param room bytes for values */
export function placeFor([name = '-', ...rest]: readonly string[], room: number): 'here' | 'tried' | 'thread' {
  // Help, and what it is shown for. `init` only writes a few files.
  if (name.startsWith('-') || name === 'init' || (rest.length === 1 && (rest[0] === '--help' || rest[0] === '-h'))) return 'here';
  const reads = rest.every((word) => !word.startsWith('-') || READING.has(word.replace(/=.*/s, '')));
  return name === 'check' && reads && room >= ROOM ? 'tried' : 'thread';
}

/** What a command does where it runs here. */
type Run = (argv: readonly string[], io: Io) => Promise<number>;
export type Terminal = Pick<Io, 'cwd' | 'columns' | 'colors' | 'isRead' | 'live'>;
type Write = (to: 'stdout' | 'stderr', text: string) => void;

/** The command has to begin anew. */
export interface Lost {
  /** So many characters of its output are written already. */
  readonly written: number;
}

/** Milliseconds between two looks at the signals. To begin a part takes more than one. */
const TURN = 200;
/** Milliseconds that may pass without a pause, at least. What takes longer may have no end, and but for Ctrl-C no signal is heard meanwhile. */
const MOMENT = 5000;
/** Milliseconds until something is shown of a command that goes on. */
const SETTLED = 1000;
/** The part of the memory that may be used here: to run out of it ends a process. */
const FULL = 0.6;

/** Runs a command in this thread. */
export class FirstThread {
  private readonly write: Write;
  private readonly moment: number;
  private readonly began: number = performance.now();
  private readonly kept: Parameters<Write>[] = [];
  private written = 0;
  private isSettled = false;
  private isLost = false;
  private words: LastWords | undefined;
  private isStopped = false;
  /** Ctrl-C has ended an evaluation. */
  private isCut = false;

  /** @param moment milliseconds that may pass without a pause, at least */
  constructor(write: Write, moment: number = MOMENT) {
    this.write = write;
    this.moment = moment;
  }

  /** Asks the command to end. */
  stop(): void {
    this.isStopped = true;
  }

  /** @returns the exit code */
  async run(run: Run, argv: readonly string[], terminal: Terminal): Promise<number | Lost> {
    const self = this;
    const code = await run(argv, {
      ...terminal,
      get live() {
        return terminal.live && self.isSettled;
      },
      out: (text) => this.say('stdout', text),
      err: (text) => this.say('stderr', text),
      interrupted: () => this.isStopped,
      lastWords: (words) => {
        this.words = words;
      },
      overflowed: () => this.lose('too small a stack'),
      inParts: (parts) => this.goThrough(parts),
    });
    if (this.isCut) return this.lastWords(terminal.live && this.isSettled);
    if (this.isLost || code === EXIT.internal) return { written: this.written };
    this.settle();
    return code;
  }

  private async goThrough<T>(parts: InParts<T>): Promise<T> {
    await heard();
    this.isCut = this.isStopped;
    if (this.isCut) this.lose('stopped');
    for (;;) {
      const limit = Math.max(this.moment, performance.now() - this.began);
      const part = this.within(limit, () => someOf(parts));
      if (part.done === true) return part.value;
      await setImmediate();
      if (performance.now() - this.began > SETTLED) this.settle();
      const { used_heap_size: used, heap_size_limit: room } = getHeapStatistics();
      if (used > FULL * room) this.lose('too little memory');
    }
  }

  private within<T>(limit: number, part: () => T): T {
    try {
      return within(limit, part);
    } catch (error) {
      const code = error instanceof Error && 'code' in error ? error.code : undefined;
      this.isCut = code === 'ERR_SCRIPT_EXECUTION_INTERRUPTED';
      if (this.isCut || code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') this.isLost = true;
      throw error;
    }
  }

  private lastWords(isLive: boolean): number {
    this.isLost = false;
    if (isLive) this.say('stderr', CLEAR);
    const { stdout, stderr, exitCode } = this.words ?? { stdout: '', stderr: '', exitCode: EXIT.incomplete };
    this.say('stdout', stdout);
    this.say('stderr', stderr);
    this.settle();
    return exitCode;
  }

  private lose(why: string): never {
    this.isLost = true;
    throw new Error(why);
  }

  /** What is said before it is known that the command ends here is kept. */
  private say(to: 'stdout' | 'stderr', text: string): void {
    if (this.isLost) return;
    if (!this.isSettled) return void this.kept.push([to, text]);
    this.write(to, text);
    if (to === 'stdout') this.written += text.length;
  }

  private settle(): void {
    if (this.isSettled) return;
    this.isSettled = true;
    for (const [to, text] of this.kept.splice(0)) this.say(to, text);
  }
}

/** All signals that have come are told: that happens in the next turn of the loop, which begins after the first of these. */
export async function heard(): Promise<void> {
  await setImmediate();
  await setImmediate();
}

/** Goes on for a while. */
function someOf<T>(parts: InParts<T>): IteratorResult<undefined, T> {
  const until = performance.now() + TURN;
  for (;;) {
    const part = parts.next();
    if (part.done === true || performance.now() >= until) return part;
  }
}

/** What a script calls. */
const CALLED = 'lockstepCalled';

/** Only for scripts there is a limit of time, and an end by Ctrl-C, whatever runs. @throws Error when the time is over, or at Ctrl-C */
export function within<T>(milliseconds: number, part: () => T): T {
  let result: { readonly value: T } | undefined;
  const called = (): void => {
    result = { value: part() };
  };
  Object.defineProperty(globalThis, CALLED, { value: called, configurable: true });
  try {
    new Script(`${CALLED}()`).runInThisContext({ timeout: Math.ceil(milliseconds), breakOnSigint: true });
  } finally {
    Reflect.deleteProperty(globalThis, CALLED);
  }
  if (result === undefined) throw new Error('internal: the script did not call');
  return result.value;
}
