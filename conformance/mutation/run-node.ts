/** Runs the mutants of a catalogue, each with modules of its own, a few at a time. */

import { type ChildProcess, spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { nodeArgs, OPTIMIZE_LATER } from '../engines/threads.ts';
import type { Catalogue, Mutant, Story } from './catalogue.ts';
import type { Together } from './shadows.ts';
import { compileMutant, readSources, type Sources, writeCopy } from './sources-node.ts';
import { type MutantReport, type NamedFinding, reportOf } from './verdict.ts';

export interface MutationOptions {
  /** The root of the package: its sources and its specifications. */
  readonly root: string;
  /** The program that does a `Job` and reports by `ChildMessage`s. */
  readonly program: URL;
  /** The names of the models of each mutant, in their order: it goes on to the next one as long as it is identical. */
  models(mutant: Mutant): readonly string[];
  readonly mutants: readonly Mutant[];
  /** Asked when a run begins, where the mutants that run are schemata of others. */
  readonly together?: () => Together;
  readonly signal: AbortSignal;
  /** How many are checked at the same time; by default as many as there are processors. */
  readonly workers?: number;
  readonly limits?: ChildLimits;
  readonly onProgress?: (mutant: Mutant, p: ChildProgress) => void;
  readonly onReport?: (report: MutantReport) => void;
}

/** Generous: they are here for a mutant that never ends. */
const LIMITS: ChildLimits = { seconds: 1200, megabytes: 3072 };

/**
 * Checks the mutants. All of them are compiled before the first one runs, so that a stale one is an error at once.
 * @throws StaleMutant, MutationSetupError
 */
export async function runMutants(catalogue: Catalogue, options: MutationOptions): Promise<readonly MutantReport[]> {
  const { mutants, signal } = options;
  const sources = await readSources(options.root, catalogue);
  // What was made from the sources fits them.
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
  const copy = writeCopy(sources, mutant);
  try {
    const { breaks, story } = mutant;
    const { url, folder } = copy;
    const models = options.models(mutant);
    const together = options.together?.();
    const more = { ...(story && { story }), ...(together && { together }), ...(!('at' in mutant) && { id: mutant.id }) };
    const job = { protocol: catalogue.protocol, url, folder, models, breaks, root, ...more };
    const { findings, failure, unloadable, refused } = await child.run(job, signal, (p) => options.onProgress?.(mutant, p));
    const report = reportOf(mutant, findings, (performance.now() - started) / 1000, failure);
    if (unloadable) return { ...report, unloadable };
    // The code as it is has passed before its mutants are made: what the check cannot read is the doing of the mutant.
    const isNoticed = refused && 'at' in mutant;
    return isNoticed ? { ...report, verdict: 'killed', by: 'lockstep: the states of the code cannot be read' } : report;
  } finally {
    copy.remove();
  }
}

// Mutants in a process that is not this one: they may run without end or use up the memory.

/** What the process is asked to do. */
export interface Job {
  readonly protocol: string;
  /** The address of the mutant's entry module, in a folder which may be removed as soon as it is loaded. */
  readonly url: string;
  readonly folder: string;
  /** Names of models, to be checked in this order as long as the mutant is identical. */
  readonly models: readonly string[];
  readonly breaks: string;
  readonly story?: Story;
  /** The mutant, where it is one of the catalogue. */
  readonly id?: string;
  readonly root: string;
  /** The modules are schemata, and these mutants are judged in one walk over each model. */
  readonly together?: Together;
}

/** How far a check has come. */
interface ChildProgress {
  readonly model: string;
  readonly states: number;
  readonly depth: number;
}

/** What the process says. */
export type ChildMessage =
  | { readonly k: 'progress'; readonly progress: ChildProgress }
  | { readonly k: 'finding'; readonly finding: NamedFinding }
  | { readonly k: 'failed'; readonly message: string; readonly unloadable: boolean }
  /** The last word on a job. */
  | { readonly k: 'done' };

interface ChildLimits {
  readonly seconds: number;
  readonly megabytes: number;
}

/** What came of it; `failure` says why there may have been more to find. */
interface ChildOutcome {
  readonly findings: readonly NamedFinding[];
  readonly failure: string | undefined;
  /** The modules of the mutant could not be loaded. */
  readonly unloadable: boolean;
  /** The check itself failed, as it does where it cannot read the states of the code. */
  readonly refused: boolean;
}

/** How much of what a process that fails says last is worth repeating. */
const LAST_WORDS = 2000;

/** What a job that runs has come to so far. */
interface Running {
  readonly findings: NamedFinding[];
  failure: string | undefined;
  unloadable: boolean;
  refused: boolean;
  readonly onProgress: (p: ChildProgress) => void;
  readonly end: () => void;
}

/**
 * Does jobs one after another in one process, for as long as they end well: most of what a small model costs is the start. A process that was
 * stopped, or failed, is followed by a new one.
 */
class Child {
  private readonly program: URL;
  private readonly limits: ChildLimits;
  private process: ChildProcess | undefined;
  private running: Running | undefined;

  /** `program`: the one that does jobs. */
  constructor(program: URL, limits: ChildLimits) {
    [this.program, this.limits] = [program, limits];
  }

  /** Does a job, and ends with it, whatever happens. Never rejects. One at a time. */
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
      // Where it cannot be sent, the process has ended, or could not be started; that is said elsewhere.
      child.send(job, () => {});
      if (signal.aborted) onAbort();
    });
  }

  /** Ends the process. */
  close(): void {
    this.process?.kill('SIGKILL');
    this.process = undefined;
  }

  private start(cwd: string): ChildProcess {
    const limits = [`--max-old-space-size=${this.limits.megabytes}`, '--stack-size=3900', OPTIMIZE_LATER];
    const child = spawn(process.execPath, [...limits, ...nodeArgs(this.program)], { cwd, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
    let said = '';
    const ended = (why: string): void => {
      if (this.process !== child) return;
      this.process = undefined;
      if (this.running !== undefined) this.running.failure ??= why;
      this.running?.end();
    };
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      said = `${said}${text}`.slice(-LAST_WORDS);
    });
    child.on('message', (message: ChildMessage) => this.hear(message));
    child.on('error', (error) => ended(`the process could not be started: ${error.message}`));
    child.on('close', (code, killed) => ended(endText(code, killed, said)));
    return child;
  }

  private hear(message: ChildMessage): void {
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

function endText(code: number | null, signal: string | null, said: string): string {
  if (/heap out of memory|Allocation failed/i.test(said)) return 'out of memory';
  const lines = said.trim().split('\n');
  const last = lines.find((line) => /^\w*Error\b/.test(line)) ?? lines.at(-1);
  return `the process ended with ${signal ?? `code ${code}`}${last === undefined || last === '' ? '' : `: ${last}`}`;
}
