/** Runs the mutants of a catalogue in parallel. Each mutant gets its own copy of the modules. */

import { type ChildProcess, spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { nodeArgs, OPTIMIZE_LATER } from '../engines/threads.ts';
import type { Catalogue, Mutant, Story } from './catalogue.ts';
import type { Together } from './shadows.ts';
import { compileMutant, readSources, type Sources, writeCopy } from './sources-node.ts';
import { type MutantReport, type NamedFinding, reportOf } from './verdict.ts';

export interface MutationOptions {
  /** The root of the package, which contains the sources and the specifications. */
  readonly root: string;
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
export async function runMutants(catalogue: Catalogue, options: MutationOptions): Promise<readonly MutantReport[]> {
  const { mutants, signal } = options;
  const sources = options.sources ?? (await readSources(options.root, catalogue));
  // A generated mutant cannot be stale.
  for (const mutant of mutants) if (!('at' in mutant)) compileMutant(sources, mutant);
  const reports = new Map<string, MutantReport>();
  const waiting = [...mutants];
  const lane = async (): Promise<void> => {
    const child = new Child(options.program, options.limits ?? LIMITS);
    try {
      for (let mutant = waiting.shift(); mutant !== undefined && !signal.aborted; mutant = waiting.shift()) {
        const report = await runMutant(catalogue, sources, mutant, child, options);
        reports.set(mutant.id, report);
        options.onReport?.(report);
      }
    } finally {
      child.close();
    }
  };
  const lanes = Math.min(options.workers ?? availableParallelism(), mutants.length);
  await Promise.all(Array.from({ length: lanes }, lane));
  return mutants.map((mutant) => reports.get(mutant.id) ?? reportOf(mutant, [], 0, 'interrupted'));
}

async function runMutant(
  catalogue: Catalogue,
  sources: Sources,
  mutant: Mutant,
  child: Child,
  options: MutationOptions,
): Promise<MutantReport> {
  const { root, signal } = options;
  const started = performance.now();
  const together = options.together?.();
  // An earlier model has caught the last of the generated mutants.
  if (together?.alive.length === 0) return { ...reportOf(mutant, [], 0, undefined), verdict: 'equivalent', message: undefined };
  const copy = writeCopy(sources, mutant);
  try {
    const { breaks, story } = mutant;
    const { url, folder } = copy;
    const models = options.models(mutant);
    const more = { ...(story && { story }), ...(together && { together }), ...(!('at' in mutant) && { id: mutant.id }) };
    const job = { protocol: catalogue.protocol, url, folder, models, breaks, root, ...more };
    const { findings, failure, unloadable, refused } = await child.run(job, signal, (p) => options.onProgress?.(mutant, p));
    const report = reportOf(mutant, findings, (performance.now() - started) / 1000, failure);
    if (unloadable) return { ...report, unloadable };
    // The original code has already passed, so an unreadable state must be caused by the generated mutant.
    const isNoticed = refused && 'at' in mutant;
    return isNoticed ? { ...report, verdict: 'killed', by: 'lockstep: the states of the code cannot be read' } : report;
  } finally {
    copy.remove();
  }
}

// Mutants run in a child process, because they may never terminate or may exhaust the memory.

/** A request to the child process. */
export interface Job {
  readonly protocol: string;
  /** The URL of the mutant's entry module. Its folder may be removed once the module is loaded. */
  readonly url: string;
  readonly folder: string;
  /** The names of the models. They are checked in order until one finds a difference. */
  readonly models: readonly string[];
  readonly breaks: string;
  readonly story?: Story;
  /** The id of a catalogued mutant. A generated mutant has none here. */
  readonly id?: string;
  readonly root: string;
  /** Given if the modules are schemata. One search of each model then checks all these mutants. */
  readonly together?: Together;
}

interface ChildProgress {
  readonly model: string;
  readonly states: number;
  readonly depth: number;
}

/** A message from the child process. */
export type ChildMessage =
  | { readonly k: 'progress'; readonly progress: ChildProgress }
  | { readonly k: 'finding'; readonly finding: NamedFinding }
  | { readonly k: 'failed'; readonly message: string; readonly unloadable: boolean }
  /** The last message of a job. */
  | { readonly k: 'done' };

interface ChildLimits {
  readonly seconds: number;
  readonly megabytes: number;
}

/** The result of a job. `failure` explains why the findings may be incomplete. */
interface ChildOutcome {
  readonly findings: readonly NamedFinding[];
  readonly failure: string | undefined;
  /** The modules of the mutant could not be loaded. */
  readonly unloadable: boolean;
  /** The check itself failed, for example because it could not read the states of the code. */
  readonly refused: boolean;
}

/** The number of characters to keep from the end of the child's standard error. */
const STDERR_TAIL = 2000;

/** The results so far of the current job. */
interface Running {
  readonly findings: NamedFinding[];
  failure: string | undefined;
  unloadable: boolean;
  refused: boolean;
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

  constructor(program: URL, limits: ChildLimits) {
    [this.program, this.limits] = [program, limits];
  }

  /** Runs a job. The promise always resolves, even if the process fails. Only one job may run at a time. */
  run(job: Job, signal: AbortSignal, onProgress: (p: ChildProgress) => void): Promise<ChildOutcome> {
    return new Promise((resolve) => {
      const { seconds } = this.limits;
      this.process ??= this.start(job.root);
      const child = this.process;
      const stop = (why: string): void => {
        running.failure ??= why;
        child.kill('SIGKILL');
      };
      const timer = setTimeout(() => stop(`the limit of ${seconds} seconds was reached`), seconds * 1000);
      const onAbort = (): void => stop('interrupted');
      signal.addEventListener('abort', onAbort);
      const end = (): void => {
        clearTimeout(timer);
        signal.removeEventListener('abort', onAbort);
        this.running = undefined;
        const { findings, failure, unloadable, refused } = running;
        resolve({ findings, failure, unloadable, refused });
      };
      const running: Running = { findings: [], failure: undefined, unloadable: false, refused: false, onProgress, end };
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

  private start(cwd: string): ChildProcess {
    const limits = [`--max-old-space-size=${this.limits.megabytes}`, '--stack-size=3900', OPTIMIZE_LATER];
    const child = spawn(process.execPath, [...limits, ...nodeArgs(this.program)], { cwd, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
    let stderr = '';
    const ended = (why: string): void => {
      if (this.process !== child) return;
      this.process = undefined;
      if (this.running !== undefined) this.running.failure ??= why;
      this.running?.end();
    };
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      stderr = `${stderr}${text}`.slice(-STDERR_TAIL);
    });
    child.on('message', (message: ChildMessage) => this.onMessage(message));
    child.on('error', (error) => ended(`the process could not be started: ${error.message}`));
    child.on('close', (code, killed) => ended(endText(code, killed, stderr)));
    return child;
  }

  private onMessage(message: ChildMessage): void {
    const { running } = this;
    if (running === undefined) return;
    switch (message.k) {
      case 'progress':
        return running.onProgress(message.progress);
      case 'finding':
        running.findings.push(message.finding);
        return;
      case 'failed':
        running.failure ??= message.message;
        running.unloadable = message.unloadable;
        running.refused = !message.unloadable;
        return;
      case 'done':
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
