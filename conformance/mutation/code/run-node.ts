/** Runs mutants in parallel. Each mutant gets its own copy of the modules. */

import { type ChildProcess, spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { nodeArgs, OPTIMIZE_LATER } from '../../support/threads.ts';
import type { Catalogue, Mutant, Story } from '../catalogue.ts';
import { INTERRUPTED, type MutantReport, type NamedFinding, reportOf } from '../verdict.ts';
import type { Together } from './shadows.ts';
import { type Copy, compileMutant, MutationSetupError, readSources, type Sources, writeCopy } from './sources-node.ts';

export interface MutationOptions {
  /** The folder that the paths of the sources and the specifications are relative to. */
  readonly root: string;
  /** Whether the entry module exports the bindings. Otherwise a catalogue binds its exports. */
  readonly exportsBindings?: boolean;
  /** The program that performs a `Job` and reports with `ChildMessage`s. */
  readonly program: URL;
  /** Returns the names of a mutant's models. They are checked in order until one finds a difference. */
  models(mutant: Mutant): readonly string[];
  readonly mutants: readonly Mutant[];
  /** The sources of the catalogue, if the caller has already read them. */
  readonly sources?: Sources;
  /** Given if the mutants are schemata. It is called before each run to get the generated mutants that are still alive. */
  readonly together?: () => Together;
  readonly signal: AbortSignal;
  /** The number of mutants to check at once. The default is the number of processors. */
  readonly workers?: number;
  readonly limits?: ChildLimits;
  readonly onProgress?: (mutant: Mutant, p: ChildProgress) => void;
  readonly onReport?: (report: MutantReport) => void;
}

/** The limits are generous, because they only need to stop a mutant that never terminates. */
const LIMITS: ChildLimits = { seconds: 1200, megabytes: 3072 };

/**
 * Checks the mutants. All are compiled before the first one runs, so that a stale mutant fails at once.
 * @throws StaleMutant, MutationSetupError
 */
export async function runMutants(
  catalogue: Pick<Catalogue, 'protocol' | 'entry'>,
  options: MutationOptions,
): Promise<readonly MutantReport[]> {
  const { mutants, signal } = options;
  if (signal.aborted) return mutants.map((mutant) => reportOf(mutant, [], 0, INTERRUPTED));
  const sources = options.sources ?? (await readSources(options.root, catalogue));
  // A generated mutant cannot be stale.
  for (const mutant of mutants) if (!('at' in mutant)) compileMutant(sources, mutant);
  const reports = new Map<string, MutantReport>();
  const waiting = [...mutants];
  const lane = async (): Promise<void> => {
    const child = new Child(options.program, options.limits ?? LIMITS);
    try {
      for (let mutant = waiting.shift(); mutant !== undefined && !signal.aborted; mutant = waiting.shift()) {
        const report = await runMutant(catalogue.protocol, sources, mutant, child, options);
        reports.set(mutant.id, report);
        options.onReport?.(report);
      }
    } finally {
      child.close();
    }
  };
  const lanes = Math.min(options.workers ?? availableParallelism(), mutants.length);
  await Promise.all(Array.from({ length: lanes }, lane));
  return mutants.map((mutant) => reports.get(mutant.id) ?? reportOf(mutant, [], 0, INTERRUPTED));
}

async function runMutant(
  protocol: string,
  sources: Sources,
  mutant: Mutant,
  child: Child,
  options: MutationOptions,
): Promise<MutantReport> {
  const { root, signal, exportsBindings = false } = options;
  const started = performance.now();
  const together = options.together?.();
  // An earlier model has caught the last of the generated mutants.
  if (together?.alive.length === 0) return { ...reportOf(mutant, [], 0, undefined), verdict: 'equivalent', message: undefined };
  const isGenerated = together === undefined && 'at' in mutant;
  let copy: Copy | undefined;
  try {
    copy = writeCopy(sources, mutant);
    const { breaks, story } = mutant;
    const { url, folder } = copy;
    const more = { ...(story && { story }), ...(together && { together }), ...(!('at' in mutant) && { id: mutant.id }) };
    const job = { protocol, url, folder, models: options.models(mutant), breaks, root, exportsBindings, ...more };
    const { findings, failure, fault, silence } = await child.run(job, signal, (p) => options.onProgress?.(mutant, p));
    const report = { ...reportOf(mutant, findings, (performance.now() - started) / 1000, failure), ...(together && { silence }) };
    if (fault === 'unloadable') return { ...report, unloadable: true };
    if (!isGenerated || signal.aborted) return report;
    // The original code has already passed, so the generated mutant is the cause of any failure.
    if (findings.at(-1)?.verdict === 'incomplete')
      return { ...report, verdict: 'killed', by: `lockstep: cannot finish: ${report.message}` };
    if (fault === undefined) return report;
    return { ...report, verdict: 'killed', by: FAULTS[fault], models: job.models.slice(0, findings.length + 1) };
  } catch (error) {
    if (!(isGenerated && error instanceof MutationSetupError)) throw error;
    return { ...reportOf(mutant, [], 0, error.message), unloadable: true };
  } finally {
    copy?.remove();
  }
}

/** The failures that kill a generated mutant. */
const FAULTS = {
  refused: 'lockstep: the states of the code cannot be read',
  crashed: 'the code crashes the process',
  hung: 'timeout: the code does not return',
} as const;

// Mutants run in a child process, because they may never terminate or may exhaust the memory.

/** A request to the child process. */
export interface Job {
  readonly protocol: string;
  /** The URL of the mutant's entry module. */
  readonly url: string;
  readonly folder: string;
  /** The names of the models. They are checked in order until one finds a difference. */
  readonly models: readonly string[];
  readonly breaks: string;
  readonly story?: Story;
  /** The id of a catalogued mutant. A generated mutant has none here. */
  readonly id?: string;
  readonly root: string;
  readonly exportsBindings: boolean;
  /** Given if the modules are schemata. One search of each model then shows which of these mutants it reaches. */
  readonly together?: Together;
}

interface ChildProgress {
  readonly model: string;
  readonly states: number;
  readonly depth: number;
}

/** A message from the child process. */
export type ChildMessage =
  /** The job has started, or has loaded something. */
  | { readonly k: 'alive' }
  | { readonly k: 'progress'; readonly progress: ChildProgress }
  | { readonly k: 'finding'; readonly finding: NamedFinding }
  | { readonly k: 'failed'; readonly message: string; readonly unloadable: boolean }
  /** The last message of a job. The process is not reused if the code has replaced a global function, such as the clock. */
  | { readonly k: 'done'; readonly isReusable: boolean };

interface ChildLimits {
  readonly seconds: number;
  readonly megabytes: number;
  /** The code counts as hung after this many seconds without progress. */
  readonly silence?: number;
}

/** The result of a job. `failure` explains why the findings may be incomplete. */
interface ChildOutcome {
  readonly findings: readonly NamedFinding[];
  readonly failure: string | undefined;
  /** Set if the code caused the failure. `refused` means that the check threw, for example because it could not read a state. */
  readonly fault: keyof typeof FAULTS | 'unloadable' | undefined;
  /** The longest time without progress, in seconds. */
  readonly silence: number;
}

/** The number of characters to keep from the end of the child's standard error. */
const STDERR_TAIL = 2000;

/** Silence is counted in ticks of a timer, so that a pause of this process or of the whole machine does not count. */
const TICK_SECONDS = 0.1;

const INTERRUPT_MS = 500;

/** A process is replaced after this many jobs, because Node never frees a module. */
const MAX_JOBS = 200;

/** A process that crashes ends with an exit code or one of these signals. Other signals come from outside. */
const CRASH_SIGNALS: readonly (string | null)[] = [null, 'SIGABRT', 'SIGSEGV', 'SIGTRAP', 'SIGILL'];

/** The results so far of the current job. */
interface Running {
  readonly findings: NamedFinding[];
  failure: string | undefined;
  fault: ChildOutcome['fault'];
  /** The seconds since the last message. It is undefined until the job has started. */
  quiet: number | undefined;
  silence: number;
  readonly onProgress: (p: ChildProgress) => void;
  readonly end: () => void;
}

/**
 * Runs jobs one after another in a single process, because starting a process costs more than checking a small model. The process is
 * replaced if it is killed or fails.
 */
class Child {
  private readonly program: URL;
  private readonly limits: ChildLimits;
  private process: ChildProcess | undefined;
  private running: Running | undefined;
  /** The number of jobs that the process has received. */
  private jobs = 0;

  constructor(program: URL, limits: ChildLimits) {
    [this.program, this.limits] = [program, limits];
  }

  /** Runs a job. The promise always resolves, even if the process fails. Only one job may run at a time. */
  async run(job: Job, signal: AbortSignal, onProgress: (p: ChildProgress) => void): Promise<ChildOutcome> {
    if (this.jobs >= MAX_JOBS) this.close();
    const outcome = await this.attempt(job, signal, onProgress);
    // A timer of an earlier mutant may have caused the crash, so a new process must confirm it.
    return outcome.fault === 'crashed' && this.jobs > 1 ? this.attempt(job, signal, onProgress) : outcome;
  }

  private attempt(job: Job, signal: AbortSignal, onProgress: (p: ChildProgress) => void): Promise<ChildOutcome> {
    return new Promise((resolve) => {
      const { seconds, silence: maxSilence = Number.POSITIVE_INFINITY } = this.limits;
      this.process ??= this.start();
      this.jobs += 1;
      const child = this.process;
      const stop = (why: string, fault?: 'hung'): void => {
        if (running.failure === undefined) [running.failure, running.fault] = [why, fault];
        child.kill('SIGKILL');
      };
      const timer = setTimeout(() => stop(`the limit of ${seconds} seconds was reached`), seconds * 1000);
      const watchdog = setInterval(() => {
        if (running.quiet === undefined) return;
        running.quiet += TICK_SECONDS;
        running.silence = Math.max(running.silence, running.quiet);
        if (running.quiet > maxSilence) stop(`no progress for ${maxSilence} seconds`, 'hung');
      }, TICK_SECONDS * 1000);
      const onAbort = (): void => stop(INTERRUPTED);
      signal.addEventListener('abort', onAbort);
      const end = (): void => {
        clearTimeout(timer);
        clearInterval(watchdog);
        signal.removeEventListener('abort', onAbort);
        this.running = undefined;
        resolve(running);
      };
      const running: Running = { findings: [], failure: undefined, fault: undefined, quiet: undefined, silence: 0, onProgress, end };
      this.running = running;
      // Sending fails only if the process has ended or never started, and the handlers in `start` report that.
      child.send(job, () => {});
      if (signal.aborted) onAbort();
    });
  }

  close(): void {
    this.process?.kill('SIGKILL');
    this.process = undefined;
  }

  private start(): ChildProcess {
    const limits = [`--max-old-space-size=${this.limits.megabytes}`, '--stack-size=3900', OPTIMIZE_LATER];
    const child = spawn(process.execPath, [...limits, ...nodeArgs(this.program)], { stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
    this.jobs = 0;
    let stderr = '';
    const ended = (why: string, isCrash: boolean): void => {
      if (this.process !== child) return;
      this.process = undefined;
      const { running } = this;
      if (running !== undefined && running.failure === undefined) {
        running.failure = why;
        if (isCrash && (running.quiet !== undefined || this.jobs > 1)) running.fault = 'crashed';
      }
      running?.end();
    };
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      stderr = `${stderr}${text}`.slice(-STDERR_TAIL);
    });
    // A process that is being killed must not end its job, or the next job would be sent to it.
    child.on('message', (message: ChildMessage) => child.killed || this.onMessage(message));
    child.on('error', (error) => ended(`the process could not be started: ${error.message}`, false));
    child.on('close', (code, killed) => {
      // Ctrl-C reaches the child first. The wait lets this process notice it too, so that the code is not blamed.
      if (killed === 'SIGINT') setTimeout(() => ended(INTERRUPTED, false), INTERRUPT_MS);
      else ended(endText(code, killed, stderr), CRASH_SIGNALS.includes(killed));
    });
    return child;
  }

  private onMessage(message: ChildMessage): void {
    const { running } = this;
    if (running === undefined) return;
    running.quiet = 0;
    switch (message.k) {
      case 'alive':
        return;
      case 'progress':
        return running.onProgress(message.progress);
      case 'finding':
        running.findings.push(message.finding);
        return;
      case 'failed':
        running.failure ??= message.message;
        running.fault = message.unloadable ? 'unloadable' : 'refused';
        return;
      case 'done':
        if (!message.isReusable) this.close();
        return running.end();
    }
  }
}

function endText(code: number | null, signal: string | null, stderr: string): string {
  if (/heap out of memory|Allocation failed/i.test(stderr)) return 'out of memory';
  const lines = stderr.trim().split('\n');
  const last = lines.find((line) => /^\w*Error\b/.test(line)) ?? lines.at(-1);
  return `the process ended with ${signal ?? `code ${code}`}${last === undefined || last === '' ? '' : `: ${last}`}`;
}
