/**
 * Runs external programs so that no process or temporary file is left behind, even if our process
 * is killed (see guard.ts). No shell is involved.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { nodeArgs } from '../../support/index-node.ts';
import { EngineFailure, type EngineName } from '../engine.ts';
import { type FromGuard, STDERR, STDOUT, type ToGuard } from './messages.ts';

/** A program with its arguments. */
export interface Command {
  /** A path, or a name that is looked up in PATH. */
  readonly program: string;
  readonly args: readonly string[];
  /** Default: the scratch folder. */
  readonly cwd?: string;
  /** Changes to this process's environment. A value of `undefined` removes the variable. */
  readonly env?: Readonly<NodeJS.ProcessEnv>;
}

export interface Limits {
  /** The program is killed after this many seconds. */
  readonly seconds?: number;
  /**
   * The program is killed when it has written more bytes than this to stdout and stderr together;
   * default: 256 MB.
   */
  readonly outputBytes?: number;
}

/** Why a program was killed before it ended by itself. */
export type Cut = 'time limit' | 'output limit' | 'interrupted' | 'stopped';

export interface Ended {
  /** Undefined if a signal ended it. */
  readonly exit: number | undefined;
  readonly signal: string | undefined;
  /** Why this process killed the program, if it did. */
  readonly cut: Cut | undefined;
  readonly seconds: number;
}

export interface RunOptions {
  readonly limits?: Limits | undefined;
  /** Called with each line of output as it arrives, without the line feed. */
  readonly onLine?: (line: string, stream: 'stdout' | 'stderr') => void;
  /** Polled ten times a second. If it returns true, the program is killed. */
  readonly interrupted?: (() => boolean) | undefined;
}

/** A program could not be started. */
export class CannotStart extends Error {
  constructor(program: string, code: string, message: string) {
    super(
      code === 'ENOENT'
        ? `${program} cannot be started: there is no such program`
        : `${program} cannot be started: ${message}`,
    );
    this.name = 'CannotStart';
  }
}

/** Reports a program that cannot be started as a failure of its engine. */
export function ofEngine<T>(engine: EngineName, run: Promise<T>): Promise<T> {
  return run.catch((error: unknown) =>
    Promise.reject(error instanceof CannotStart ? new EngineFailure(engine, error.message) : error),
  );
}

/** A scratch folder with a guard; one program can be run in it. */
export interface Scratch {
  /** The absolute path of the folder, which starts empty and is private to this user. */
  readonly folder: string;
  /** Runs the program to its end. May be called once. @throws CannotStart */
  run(command: Command, options?: RunOptions): Promise<Ended>;
  /** Kills the program; `run` then ends with the cut `stopped`. */
  stop(): void;
}

const OUTPUT_BYTES = 256 * 2 ** 20;
const ASK_EVERY_MS = 100;

/**
 * Creates a scratch folder for the duration of `work`. Afterwards the folder is removed, and any
 * program started in it is killed.
 */
export async function withScratch<T>(work: (scratch: Scratch) => Promise<T>): Promise<T> {
  const guarded = new Guarded();
  try {
    await guarded.ready();
    return await work(guarded);
  } finally {
    await guarded.end();
  }
}

/** Runs a program in a scratch folder of its own and keeps its output. @throws CannotStart */
export async function runProgram(
  command: Command,
  options: Omit<RunOptions, 'onLine'> = {},
): Promise<Ended & { readonly stdout: string; readonly stderr: string }> {
  return withScratch(async (scratch) => {
    const output = { stdout: '', stderr: '' };
    const ended = await scratch.run(command, {
      ...options,
      onLine: (line, stream) => (output[stream] += `${line}\n`),
    });
    return { ...ended, ...output };
  });
}

class Guarded implements Scratch {
  readonly folder = join(tmpdir(), `lockstep-${randomUUID()}`);
  private readonly guard: ChildProcess;
  private readonly gone: Promise<void>;
  private cut: Cut | undefined;
  private written = 0;
  private hear: (message: FromGuard) => void = () => {};

  constructor() {
    this.guard = spawn(
      process.execPath,
      [...nodeArgs(new URL('./guard.ts', import.meta.url)), this.folder],
      {
        stdio: ['ignore', 'ignore', 'ignore', 'ipc', 'pipe', 'pipe'],
        detached: true,
        windowsHide: true,
      },
    );
    this.gone = new Promise((resolve) => {
      this.guard.once('exit', () => resolve());
      this.guard.once('error', (error) => {
        this.hear({ k: 'failed', code: '', message: error.message });
        resolve();
      });
    });
    this.guard.on('message', (message: FromGuard) => this.hear(message));
  }

  /** Waits until the guard has started and created the folder. */
  async ready(): Promise<void> {
    const message = await this.next();
    if (message.k === 'failed')
      throw new CannotStart('The guard of external programs', message.code, message.message);
  }

  async run(
    command: Command,
    { limits = {}, onLine, interrupted }: RunOptions = {},
  ): Promise<Ended> {
    if (/\.(bat|cmd)$/i.test(command.program))
      throw new CannotStart(
        command.program,
        'EINVAL',
        'a batch file needs cmd.exe, which would interpret its arguments. Use WSL 2 or a container',
      );
    const started = performance.now();
    const output = Promise.all([
      this.read('stdout', limits, onLine),
      this.read('stderr', limits, onLine),
    ]);
    const { program, args, cwd = this.folder, env = {} } = command;
    const ended = this.next();
    this.say({ k: 'run', program, args, cwd, env: environment(env) });
    const timer =
      limits.seconds === undefined
        ? undefined
        : setTimeout(() => this.kill('time limit'), limits.seconds * 1000);
    const question = setInterval(() => {
      if (interrupted?.() === true) this.kill('interrupted');
    }, ASK_EVERY_MS);
    try {
      const message = await ended;
      await output;
      if (message.k === 'failed') throw new CannotStart(program, message.code, message.message);
      const { code, signal } = message.k === 'exit' ? message : { code: null, signal: null };
      return {
        exit: code ?? undefined,
        signal: signal ?? undefined,
        cut: this.cut,
        seconds: (performance.now() - started) / 1000,
      };
    } finally {
      clearTimeout(timer);
      clearInterval(question);
    }
  }

  stop(): void {
    this.kill('stopped');
  }

  async end(): Promise<void> {
    if (this.guard.connected) this.guard.disconnect();
    await this.gone;
  }

  private kill(why: Cut): void {
    this.cut ??= why;
    this.say({ k: 'kill' });
  }

  private say(message: ToGuard): void {
    if (this.guard.connected) this.guard.send(message, () => {});
  }

  /** Waits for the guard's next message. If the guard exits first, the result is `failed`. */
  private next(): Promise<FromGuard> {
    return new Promise((resolve) => {
      this.hear = resolve;
      void this.gone.then(() => resolve({ k: 'failed', code: '', message: 'its guard has ended' }));
    });
  }

  private async read(
    stream: 'stdout' | 'stderr',
    limits: Limits,
    onLine: RunOptions['onLine'],
  ): Promise<void> {
    const pipes: readonly unknown[] = this.guard.stdio;
    const source = pipes[stream === 'stdout' ? STDOUT : STDERR];
    if (!(source instanceof Readable)) throw new Error(`internal: there is no pipe for ${stream}`);
    const most = limits.outputBytes ?? OUTPUT_BYTES;
    source.on('data', (chunk: Buffer) => {
      this.written += chunk.length;
      if (this.written <= most) return;
      this.kill('output limit');
      // Otherwise an endless line would be buffered until the program dies.
      source.destroy();
    });
    const ended = new Promise<void>((resolve) => source.once('close', () => resolve()));
    const lines = createInterface({ input: source, crlfDelay: Number.POSITIVE_INFINITY });
    lines.on('line', (line) => onLine?.(line, stream));
    const closed = new Promise<void>((resolve) => lines.once('close', () => resolve()));
    await ended;
    lines.close();
    await closed;
  }
}

/**
 * Applies changes to this process's environment, and removes the variables that would affect a
 * child Node process.
 */
function environment(changes: Readonly<NodeJS.ProcessEnv>): NodeJS.ProcessEnv {
  const hidden = {
    NODE_OPTIONS: undefined,
    NODE_CHANNEL_FD: undefined,
    NODE_CHANNEL_SERIALIZATION_MODE: undefined,
  };
  return { ...process.env, ...hidden, ...changes };
}
