/** Starts a pool's worker as a thread or as a child process, and explains its death. */
import { spawn } from 'node:child_process';
import type { ResourceLimits } from 'node:worker_threads';
import { nodeArgs, startThread, threadOutOfMemory } from '../threads.ts';
import { CONFORM_FLAGS } from '../v8-flags.ts';
import type { Order } from './messages.ts';

/**
 * Why a job has no answer. `limit` is the caller's own limit. `outside` is a signal from another
 * program, or a failure to start.
 */
export interface Loss {
  readonly k: 'interrupted' | 'limit' | 'memory' | 'crash' | 'outside';
  readonly message: string;
}

export const INTERRUPTION: Loss = { k: 'interrupted', message: 'interrupted' };
const NO_MEMORY: Loss = { k: 'memory', message: 'out of memory' };

export interface Launched {
  send(order: Order): void;
  /** Resolves when a thread has released its memory. */
  kill(): Promise<unknown>;
}

export interface Listeners<Reply> {
  onReply(reply: Reply): void;
  /** May be called twice. The first call gives the cause. */
  onDeath(loss: Loss): void;
}

const program = (): URL => new URL('./serve.ts', import.meta.url);

export function launchThread<Reply>(
  stop: Int32Array,
  limits: ResourceLimits | undefined,
  { onReply, onDeath }: Listeners<Reply>,
): Launched {
  const thread = startThread(program(), stop, limits);
  thread.on('message', onReply);
  thread.on('error', (error) =>
    onDeath(
      threadOutOfMemory(error)
        ? NO_MEMORY
        : { k: 'crash', message: `the thread crashed: ${error}` },
    ),
  );
  thread.on('exit', (code) =>
    onDeath({ k: 'crash', message: `the thread exited with code ${code} before it finished` }),
  );
  return { send: (order) => thread.postMessage(order), kill: () => thread.terminate() };
}

/** The number of characters to keep from the end of a process's standard error. */
const STDERR_TAIL = 2000;

/**
 * Ctrl-C reaches a child first. This wait lets the parent notice it too, so that it starts no other
 * job.
 */
const INTERRUPT_MS = 500;

export function launchProcess<Reply>(
  megabytes: number,
  { onReply, onDeath }: Listeners<Reply>,
): Launched {
  const flags = [`--max-old-space-size=${megabytes}`, '--stack-size=3900', ...CONFORM_FLAGS];
  const child = spawn(process.execPath, [...flags, ...nodeArgs(program())], {
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  let stderr = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    stderr = `${stderr}${text}`.slice(-STDERR_TAIL);
  });
  child.on('message', onReply);
  child.on('error', (error) =>
    onDeath({ k: 'outside', message: `the process could not be started: ${error.message}` }),
  );
  child.on('close', (code, signal) => {
    if (signal === 'SIGINT') setTimeout(() => onDeath(INTERRUPTION), INTERRUPT_MS);
    else onDeath(lossOf(code, signal, stderr));
  });
  // Sending fails only if the process has ended or never started, which the listeners report.
  return { send: (order) => child.send(order, () => {}), kill: async () => child.kill('SIGKILL') };
}

/** A process that crashes ends with an exit code or one of these signals. */
const CRASH_SIGNALS: readonly (string | null)[] = [null, 'SIGABRT', 'SIGSEGV', 'SIGTRAP', 'SIGILL'];

function lossOf(code: number | null, signal: string | null, stderr: string): Loss {
  if (/heap out of memory|Allocation failed/i.test(stderr)) return NO_MEMORY;
  const lines = stderr.trim().split('\n');
  const last = lines.find((line) => /^\w*Error\b/.test(line)) ?? lines.at(-1);
  const message = `the process ended with ${signal ?? `code ${code}`}${last ? `: ${last}` : ''}`;
  return { k: CRASH_SIGNALS.includes(signal) ? 'crash' : 'outside', message };
}
