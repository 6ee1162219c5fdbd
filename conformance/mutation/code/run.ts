/** Runs mutants in parallel. Each mutant gets its own copy of the modules. */

import { availableParallelism } from 'node:os';
import { INTERRUPTION, type Stop, whyUnproved } from '../../runner/index.ts';
import type { ModelChoice } from '../../runner/index-node.ts';
import { stopwatch, sumOf } from '../../support/index.ts';
import { POLL_MS, Pool, type PoolWorker } from '../../support/index-node.ts';
import type { BugScenario, Mutant } from '../fault-list.ts';
import { type MutantReport, MutationSetupError, untriedReport } from '../verdict.ts';
import type { MutantCache } from './cache.ts';
import type { Finding } from './judge.ts';
import type { MutantBatch } from './shadows.ts';
import { type Copy, compileMutant, type Sources, writeCopy } from './sources.ts';

export interface MutationOptions {
  /** The title of the binding. */
  readonly protocol: string;
  /** The folder that the paths of the sources and the specifications are relative to. */
  readonly root: string;
  /** Whether the entry module exports the bindings. Otherwise a fault list binds its exports. */
  readonly exportsBindings?: boolean;
  /** The module whose `work` function performs a `Job`. */
  readonly program: URL;
  /**
   * Returns the names of a mutant's models. They are checked in order until one finds a difference.
   */
  models(mutant: Mutant): readonly string[];
  readonly mutants: readonly Mutant[];
  readonly sources: Sources;
  /**
   * Given if the mutants are schemata. It is called before each run to get the generated mutants
   * that are still alive.
   */
  readonly together?: () => MutantBatch;
  readonly choice?: ModelChoice | undefined;
  readonly cache?: MutantCache | undefined;
  readonly signal: AbortSignal;
  /** The number of mutants to check at once. The default is the number of processors. */
  readonly workers?: number | undefined;
  /** Processes that serve several runs, in place of new ones. The caller closes them. */
  readonly pool?: MutantPool | undefined;
  readonly limits?: ChildLimits;
  readonly onProgress?: (mutant: Mutant, p: ChildProgress) => void;
  readonly onReport?: (report: MutantReport) => void;
}

/** The limits are generous, because they only need to stop a mutant that never terminates. */
const LIMITS: ChildLimits = { seconds: 1200, megabytes: 3072 };

/**
 * Checks the mutants. All are compiled before the first one runs, so that a stale mutant fails at
 * once.
 * @throws StaleMutant, MutationSetupError
 */
export async function runMutants(options: MutationOptions): Promise<readonly MutantReport[]> {
  const { sources, mutants, signal } = options;
  if (signal.aborted) return mutants.map((mutant) => untriedReport(mutant, INTERRUPTION));
  // A generated mutant cannot be stale.
  for (const mutant of mutants) if (!('at' in mutant)) compileMutant(sources, mutant);

  const perform = async (child: Child, mutant: Mutant): Promise<MutantReport> => {
    if (signal.aborted) return untriedReport(mutant, INTERRUPTION);
    const report = await runMutant(mutant, child, options);
    options.onReport?.(report);
    return report;
  };
  return (options.pool ?? mutantPool(options)).run(mutants, perform, options.pool !== undefined);
}

type MutantPool = Pool<Job, ChildMessage, ChildAnswer>;

/** Mutants run in child processes, because they may exhaust the memory or crash Node. */
export function mutantPool({
  program,
  workers = availableParallelism(),
  signal,
  limits = LIMITS,
}: Pick<MutationOptions, 'program' | 'workers' | 'signal' | 'limits'>): MutantPool {
  return new Pool({
    module: program,
    size: workers,
    interrupted: () => signal.aborted,
    processMegabytes: limits.megabytes,
  });
}

async function runMutant(
  mutant: Mutant,
  child: Child,
  options: MutationOptions,
): Promise<MutantReport> {
  const { protocol, sources, root, signal, exportsBindings = false, limits = LIMITS } = options;
  const models = options.models(mutant);
  const entry = await options.cache?.(protocol, mutant, models);
  if (entry?.found !== undefined) return entry.found;
  const seconds = stopwatch();
  const together = options.together?.();
  // An earlier model has caught the last of the generated mutants.
  if (together?.alive.length === 0) return { ...untriedReport(mutant), verdict: 'equivalent' };
  const isGenerated = together === undefined && 'at' in mutant;
  let copy: Copy | undefined;
  try {
    copy = writeCopy(sources, mutant);
    const { breaks, story } = mutant;
    const { url, folder } = copy;
    const job = {
      protocol,
      url,
      folder,
      models,
      choice: options.choice,
      breaks,
      story,
      root,
      exportsBindings,
      together,
      id: 'at' in mutant ? undefined : mutant.id,
    };
    const { findings, failure, fault, silence } = await runJob(child, job, limits, (p) =>
      options.onProgress?.(mutant, p),
    );
    const report = {
      ...reportOf(mutant, findings, seconds(), failure, together !== undefined),
      ...(together && { silence, caveats: findings.flatMap((one) => one.caveats ?? []) }),
    };
    // A slow host can cause a timeout.
    if (report.cause === 'timeout') return { ...report, verdict: 'incomplete', by: undefined };
    // A crash depends on the host, so it is not stored even if it kills the mutant.
    if (failure === undefined && report.verdict !== 'incomplete') entry?.keep(report);
    if (fault === 'unloadable') return { ...report, unloadable: true };
    if (!isGenerated || signal.aborted) return report;
    // The original code has already passed, so the generated mutant is the cause of any failure.
    if (findings.at(-1)?.verdict === 'incomplete')
      return { ...report, verdict: 'killed', by: `lockstep: cannot finish: ${report.message}` };
    if (fault === undefined) return report;
    return {
      ...report,
      verdict: 'killed',
      by: FAULTS[fault],
      models: models.slice(0, findings.length + 1),
    };
  } catch (error) {
    if (!(isGenerated && error instanceof MutationSetupError)) throw error;
    return { ...untriedReport(mutant, { message: error.message }), unloadable: true };
  } finally {
    copy?.remove();
  }
}

/** The failures that kill a generated mutant. */
const FAULTS = {
  refused: 'lockstep: the states of the code cannot be read',
  crashed: 'the code crashes the process',
} as const;

/** A request to the child process. */
export interface Job {
  readonly protocol: string;
  /** The URL of the mutant's entry module. */
  readonly url: string;
  readonly folder: string;
  /** The names of the models. They are checked in order until one finds a difference. */
  readonly models: readonly string[];
  readonly choice?: ModelChoice | undefined;
  readonly breaks: string;
  readonly story: BugScenario | undefined;
  /** The id of a seeded fault. A generated mutant has none here. */
  readonly id: string | undefined;
  readonly root: string;
  readonly exportsBindings: boolean;
  /**
   * Given if the modules are schemata. One search of each model then shows which of these mutants
   * it reaches.
   */
  readonly together: MutantBatch | undefined;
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
  | { readonly k: 'finding'; readonly finding: NamedFinding };

export interface ChildAnswer extends Partial<Pick<ChildOutcome, 'failure' | 'fault'>> {
  /** False if the code has replaced a global function, such as the clock. */
  readonly isReusable: boolean;
}

type Child = PoolWorker<Job, ChildMessage, ChildAnswer>;

interface ChildLimits {
  readonly seconds: number;
  readonly megabytes: number;
  /** The mutant is undecided after this many seconds without progress. */
  readonly silence?: number;
}

/** The result of a job. `failure` explains why the findings may be incomplete. */
interface ChildOutcome {
  readonly findings: readonly NamedFinding[];
  readonly failure: Stop | undefined;
  /**
   * Set if the code caused the failure. `refused` means that the check threw, for example because
   * it could not read a state.
   */
  readonly fault: keyof typeof FAULTS | 'unloadable' | undefined;
  /** The longest time without progress, in seconds. */
  readonly silence: number;
}

/** A process is replaced after this many jobs, because Node never frees a module. */
const MAX_JOBS = 200;

async function runJob(
  child: Child,
  job: Job,
  limits: ChildLimits,
  onProgress: (p: ChildProgress) => void,
): Promise<ChildOutcome> {
  const { seconds, silence: maxSilence = Number.POSITIVE_INFINITY } = limits;
  const deadline = performance.now() + 1000 * seconds;
  const findings: NamedFinding[] = [];
  /** The seconds since the last message, or undefined until the job has started. */
  let quiet: number | undefined;
  let silence = 0;
  const ending = await child.run(job, {
    onMessage(message) {
      quiet = 0;
      if (message.k === 'progress') onProgress(message.progress);
      if (message.k === 'finding') findings.push(message.finding);
    },
    limit() {
      // Silence is counted in polls, so that a pause of this process or of the whole machine does
      // not count.
      if (quiet !== undefined) quiet += POLL_MS / 1000;
      silence = Math.max(silence, quiet ?? 0);
      if (silence > maxSilence) return `no progress for ${maxSilence} seconds`;
      return performance.now() > deadline
        ? `the limit of ${seconds} seconds was reached`
        : undefined;
    },
  });
  if (ending.k === 'done') {
    const { failure, fault, isReusable } = ending.answer;
    if (!isReusable || child.jobs >= MAX_JOBS) await child.kill();
    return { findings, silence, failure, fault };
  }
  const failure = ending.k === 'interrupted' ? INTERRUPTION : { message: ending.message };
  const lost = { findings, silence, failure };
  if (ending.k !== 'crash' && ending.k !== 'memory') return { ...lost, fault: undefined };
  // A timer of an earlier mutant may have caused the crash, so a new process must confirm it.
  if (child.jobs > 1) return runJob(child, job, limits, onProgress);
  return { ...lost, fault: quiet === undefined ? undefined : 'crashed' };
}

/** A finding and the name of its model. */
type NamedFinding = Finding & { readonly model: string };

/**
 * Combines the findings for one mutant. They must be in the order in which the models were checked.
 * @param isOriginal whether this is the original code, which need only pass, as in `conform`
 */
export function reportOf(
  mutant: Mutant,
  findings: readonly NamedFinding[],
  seconds: number,
  failure: Stop | undefined,
  isOriginal: boolean = false,
): MutantReport {
  const { id, title } = mutant;
  const control = mutant.control === true;
  const last = findings.at(-1);
  const models = findings.map((f) => f.model);
  const states = sumOf(findings, (f) => f.states);
  const { depth, violation, shared, explorer } = last ?? {};
  const common = {
    id,
    title,
    control,
    models,
    states,
    depth,
    violation,
    seconds,
    shared,
    explorer,
  };
  if (last?.verdict === 'killed')
    return { ...common, verdict: 'killed', by: last.by, message: last.message, cause: last.cause };
  if (failure !== undefined || last?.verdict !== 'identical') {
    const { message = 'no model was checked', cause } = failure ?? last ?? {};
    return { ...common, verdict: 'incomplete', by: last?.by, message, cause };
  }
  const doubt = findings.map(({ caveats = [] }) => whyUnproved(caveats)).find(Boolean);
  if (control && !isOriginal && doubt !== undefined)
    return { ...common, verdict: 'incomplete', by: undefined, message: doubt };
  // Only a control counts as equivalent. Any other mutant without a difference is a survivor.
  const verdict = control ? 'equivalent' : 'survived';
  return {
    ...common,
    verdict,
    by: `lockstep: identical (${models.join(', ')})`,
    message: last.message,
  };
}
