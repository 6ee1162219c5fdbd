import { execFileSync, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism, cpus, release, totalmem, type } from 'node:os';
import { fileURLToPath } from 'node:url';

/** Runs a program, and measures its CPU time and memory. */

const POLL_MS = 50;
/** Linux reports 100 ticks per second, regardless of the kernel's clock (proc(5), USER_HZ). */
const TICKS_PER_SECOND = 100;

/** A run's time and memory. `cpu` and `rss` are measured only on Linux. */
export interface Cost {
  /** Seconds from start to end. */
  readonly wall: number;
  /** Processor seconds of all threads and child processes, user and system. */
  readonly cpu: number | undefined;
  /** Bytes of memory at the peak (resident set). */
  readonly rss: number | undefined;
}

export interface Ended {
  readonly exit: number | null;
  readonly stdout: string;
  readonly stderr: string;
  readonly cost: Cost;
}

/**
 * The processor seconds of all children that have ended. Sampling the running child would miss the
 * end of a short run.
 */
function childSeconds(): number | undefined {
  // Fields 16 and 17 are their ticks in user and system mode. The name before them may contain
  // spaces, but ends with a parenthesis.
  const fields = readProc('self/stat')
    ?.replace(/^.*\) /, '')
    .split(' ');
  return fields === undefined
    ? undefined
    : (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
}

function peakBytes(pid: number | undefined): number | undefined {
  const peak = /VmHWM:\s+(\d+) kB/.exec(readProc(`${pid}/status`) ?? '');
  return peak === null ? undefined : Number(peak[1]) * 1024;
}

function readProc(path: string): string | undefined {
  try {
    return readFileSync(`/proc/${path}`, 'utf8');
  } catch {
    return undefined;
  }
}

/**
 * Runs a program to its end and collects what it prints. Runs must not overlap. Rejects if the
 * program cannot be started.
 */
export function runProcess(command: string, args: readonly string[], cwd: string): Promise<Ended> {
  return new Promise((done, fail) => {
    // Node would read these certificates at every start, although no measured program uses the
    // network.
    const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
    const before = childSeconds();
    const started = performance.now();
    const child = spawn(command, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
    let stdout = '';
    let stderr = '';
    let rss: number | undefined;
    const timer = setInterval(() => {
      rss = peakBytes(child.pid) ?? rss;
    }, POLL_MS);
    child.stdout.on('data', (chunk: Buffer) => {
      stdout += chunk.toString();
    });
    child.stderr.on('data', (chunk: Buffer) => {
      stderr += chunk.toString();
    });
    child.on('error', (error) => {
      clearInterval(timer);
      fail(error);
    });
    child.on('close', (exit) => {
      clearInterval(timer);
      const wall = (performance.now() - started) / 1000;
      const after = childSeconds();
      const cpu = before === undefined || after === undefined ? undefined : after - before;
      done({ exit, stdout, stderr, cost: { wall, cpu, rss } });
    });
  });
}

/** The environment of a measurement. */

const root = fileURLToPath(new URL('../..', import.meta.url));

/**
 * Describes the processor, memory and OS. The kernel's build suffix is omitted, because it
 * identifies the builder.
 */
export function machineText(): string {
  const processor = cpus()[0]?.model ?? 'unknown processor';
  const memory = Math.round(totalmem() / 2 ** 30);
  return `${processor}, ${availableParallelism()} threads, ${memory} GB, ${type()} ${release().split('-')[0]}`;
}

/**
 * Returns a function that reports the share of CPU time that the hypervisor has stolen since this
 * call. It needs Linux.
 */
export function watchSteal(): () => number {
  // The first line counts the ticks in each state, and the eighth state is steal (proc_stat(5)).
  const ticks = (): readonly number[] =>
    readFileSync('/proc/stat', 'utf8').split(/\s+/, 9).slice(1).map(Number);
  const before = ticks();
  return () => {
    const spent = ticks().map((now, state) => now - (before[state] ?? 0));
    return (spent.at(-1) ?? 0) / spent.reduce((sum, one) => sum + one);
  };
}

/** The short hash of HEAD. */
export function commitText(): string {
  return execFileSync('git', ['rev-parse', '--short', 'HEAD'], {
    cwd: root,
    encoding: 'utf8',
  }).trim();
}
