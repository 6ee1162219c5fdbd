/**
 * Simulates many seeds in threads, writes or validates the trace logs of their servers, and repeats
 * the first failure to describe it.
 */

import { join } from 'node:path';
import type { ProtocolName } from '../../../src/replica/protocols/index.ts';

import { traceSpecifications } from '../../bindings/index.ts';
import { usageError } from '../../checker/index.ts';
import {
  commonHeader,
  type Fields,
  ProcessLog,
  Specification,
  type Unexplained,
  Validator,
} from '../../runner/index.ts';
import { findSpec, packageRoot } from '../../runner/index-node.ts';
import { counted, getOrCompute } from '../../support/index.ts';
import {
  answerOf,
  checkSeries,
  makeFolder,
  outputNames,
  type PoolWorker,
  runInPool,
  type Shard,
  shareOf,
  shellLine,
  writeWhole,
} from '../../support/index-node.ts';
import { TRACE_LOGS } from '../trace-logs.ts';
import type { Found } from './checks/findings.ts';
import {
  added,
  emptyTally,
  type Failure,
  missingPairs,
  type Tally,
  tallyOf,
  unreached,
} from './index.ts';
import { minimized, type RunOptions, type RunReport, simulate } from './run.ts';

/** The options for the trace logs. */
export interface LogOptions {
  /**
   * The logs are validated for every seed that is a multiple of this number. 0 turns validation
   * off.
   */
  readonly validate: number;
  /** A directory for all logs, as an absolute path. */
  readonly folder?: string;
}

/**
 * The report of a run. `explained` is the number of validated actions, if the logs were validated.
 */
export interface LoggedReport extends RunReport {
  readonly explained?: number;
}

type Logs = ReadonlyMap<string, string[]>;

/**
 * A compiled specification is discarded after this many runs, because it keeps every value that it
 * has seen.
 */
const MAX_USES = 100;

const compiled = new Map<string, { readonly specification: Specification; uses: number }>();

/** The specification for a group. Groups with equal constants share one. */
function specificationOf(protocol: ProtocolName, constants: Fields): Specification {
  const key = JSON.stringify([protocol, constants]);
  let found = compiled.get(key);
  if (found === undefined || found.uses >= MAX_USES) {
    const files = findSpec(packageRoot(), traceSpecifications[protocol] ?? '', {});
    found = { specification: new Specification(files, constants), uses: 0 };
    compiled.set(key, found);
  }
  found.uses += 1;
  return found.specification;
}

function unexplained(at: Unexplained): Found {
  const lines = [
    `${at.file}:${at.line} ${at.action}: ${at.message}`,
    ...at.differences.map(
      (d) =>
        `  ${d.variable}: the log has ${JSON.stringify(d.log ?? 'no change')}, the specification ${d.spec ?? 'nothing'}`,
    ),
    ...at.guards.map((guard) => `  false: ${guard.text} (${guard.at})`),
  ];
  return { kind: 'divergence', property: 'Explained', message: lines.join('\n') };
}

/** Validates the logs of each group against the specification. */
function validated(
  { protocol, groups }: RunOptions,
  logs: Logs,
): Pick<LoggedReport, 'explained' | 'violation'> {
  let explained = 0;
  for (let group = 0; group < groups; group++) {
    const open = (): readonly ProcessLog[] =>
      [...logs].map(
        ([server, lines]) => new ProcessLog({ name: `${server}.ndjson`, lines }, group),
      );
    const specification = specificationOf(protocol, commonHeader(open()).groups[group] ?? {});
    const { verdict, events, at, message } = new Validator(specification, open(), group, {
      areWhole: true,
    }).run();
    explained += events;
    if (at !== undefined) return { explained, violation: unexplained(at) };
    if (verdict !== 'explained')
      throw new Error(`internal: the logs of group ${group} were not judged: ${message}`);
  }
  return { explained, violation: undefined };
}

function runName(protocol: ProtocolName, seed: number): string {
  return `${protocol}-${seed}`;
}

/**
 * Writes the logs for `lockstep validate`, with a directory for each run and a file for each
 * server.
 */
function write(folder: string, { protocol, seed }: RunOptions, logs: Logs): void {
  const run = join(folder, runName(protocol, seed));
  makeFolder(folder, run);
  for (const [server, lines] of logs)
    writeWhole(folder, join(run, `${server}.ndjson`), `${lines.join('\n')}\n`);
}

/** A range of consecutive seeds for one protocol. */
export interface Job {
  /** `options.seed` is the first seed. */
  readonly options: RunOptions;
  readonly seeds: number;
  readonly logs: LogOptions;
}

/** Checks that the jobs can write their logs without loss. @throws TlaError `usage` */
export function checkLogFolder(cwd: string, folder: string, jobs: readonly Job[]): void {
  const names = new Set(outputNames(cwd, folder));
  for (const { options, seeds } of jobs)
    for (let n = 0; n < seeds; n++) {
      const name = runName(options.protocol, options.seed + n);
      if (names.has(name)) checkSeries(cwd, join(folder, name), TRACE_LOGS);
    }
}

/** Simulates seeds in a thread. */
export async function work({ options, seeds, logs }: Job): Promise<Tally> {
  let tally = emptyTally(options.protocol);
  for (let n = 0; n < seeds; n++) {
    const report = await simulateLogged({ ...options, seed: options.seed + n }, logs);
    tally = added(tally, tallyOf(options.protocol, report, report.explained));
  }
  return tally;
}

/**
 * Simulates one seed. The logs are not validated if the run has violated a property, if a disk went
 * back, or if the leases differ, which no trace specification allows.
 */
async function simulateLogged(
  options: RunOptions,
  { validate, folder }: LogOptions,
): Promise<LoggedReport> {
  const isValidated = validate > 0 && options.seed % validate === 0;
  if (!isValidated && folder === undefined) return simulate(options);
  const logs = new Map<string, string[]>();
  const report = await simulate({
    ...options,
    trace: (server, text) =>
      getOrCompute(logs, server, () => []).push(...text.trimEnd().split('\n')),
  });
  if (folder !== undefined) write(folder, options, logs);
  if (
    !isValidated ||
    report.violation !== undefined ||
    report.faults.has('old-folder') ||
    report.faults.has('empty-folder') ||
    report.faults.has('mixed-leases')
  )
    return report;
  return { ...report, ...validated(options, logs) };
}

/** The number of seeds in a job. */
const SEEDS_PER_JOB = 5;

/** The number of events that are shown before a failure. */
const SHOWN_EVENTS = 40;

/** The directory that the suggested command uses for the logs of a failed run. */
const LOGS = 'failed-run';

/** Splits the seeds into jobs, alternating between the protocols. */
export function jobsOf(
  firsts: readonly RunOptions[],
  seeds: number,
  logs: LogOptions,
  shard: Shard | undefined,
): readonly Job[] {
  const all = Array.from({ length: Math.ceil(seeds / SEEDS_PER_JOB) }, (_, n) => n * SEEDS_PER_JOB);
  const shares = shareOf(all, shard);
  if (shares.length === 0)
    throw usageError(
      `${counted(seeds, 'seed')} are too few for ${shard?.count} machines: each needs at least ${SEEDS_PER_JOB}`,
    );
  return shares.flatMap((from) =>
    firsts.map((options) => ({
      options: { ...options, seed: options.seed + from },
      seeds: Math.min(SEEDS_PER_JOB, seeds - from),
      logs,
    })),
  );
}

/** Repeats the first failed seed, and records its events. Safety failures take precedence. */
export async function storyOf(
  firsts: readonly RunOptions[],
  tallies: readonly Tally[],
  smaller: boolean,
): Promise<FailureReport | undefined> {
  const failures = tallies.flatMap(({ protocol, failures: own }) =>
    own.map((failure) => ({ protocol, failure })),
  );
  const { protocol, failure } =
    failures.find((f) => f.failure.kind === 'safety') ?? failures[0] ?? {};
  const first = firsts.find((o) => o.protocol === protocol);
  if (first === undefined || failure === undefined) return undefined;
  const logs: LogOptions = { validate: failure.kind === 'divergence' ? 1 : 0 };
  const failed = { ...first, seed: failure.seed };
  const options = smaller
    ? await minimized(failed, (tried) => simulateLogged(tried, logs))
    : failed;
  const said: string[] = [];
  const say = (text: string): void => {
    said.push(text);
    if (said.length > 2 * SHOWN_EVENTS) said.splice(0, SHOWN_EVENTS);
  };
  const { violation, steps } = await simulateLogged(
    { ...options, say, stopsAt: failure.property },
    logs,
  );
  const command = commandOf(options, logs);
  // The explorer needs the logs of the run, so the first command writes them.
  const explorer = `${command} --trace ${LOGS}; ${shellLine(['explore', `${LOGS}/${options.protocol}-${options.seed}`, '--open'])}`;
  return {
    failure: { ...failure, steps, ...violation },
    command,
    explorer,
    account: said.slice(-SHOWN_EVENTS),
  };
}

function commandOf(
  { protocol, seed, steps, nodes, groups, machine, without = [] }: RunOptions,
  { validate }: LogOptions,
): string {
  const given = { seed, steps, nodes, groups, validate, machine };
  const words = Object.entries(given).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, String(value)],
  );
  return shellLine([
    'simulate',
    protocol,
    ...words,
    ...(without.length === 0 ? [] : ['--without', without.join(',')]),
  ]);
}

export type SimulationVerdict = 'ok' | 'safety' | 'divergent' | 'liveness' | 'incomplete';

/** The details of the first failed run. */
export interface FailureReport {
  readonly failure: Failure;
  /** The command that repeats the failed run. */
  readonly command: string;
  /** The commands that open the run in the explorer. */
  readonly explorer?: string;
  /** The last events before the failure. */
  readonly account: readonly string[];
}

export interface SimulationResult {
  readonly verdict: SimulationVerdict;
  readonly tallies: readonly Tally[];
  /** Whether all requested seeds were simulated. */
  readonly complete: boolean;
  /** Whether every situation must have occurred with every protocol. */
  readonly requiresCoverage: boolean;
  /** Whether every pair of features, operations and faults must have overlapped. */
  readonly requiresPairs: boolean;
  readonly seconds: number;
  readonly command: string;
  readonly story: FailureReport | undefined;
}

/**
 * Safety failures take precedence. A protocol whose runs were all idle, or missed a required
 * situation, makes the result incomplete.
 */
export function verdictOf(
  tallies: readonly Tally[],
  complete: boolean,
  requiresCoverage: boolean,
  requiresPairs = false,
): SimulationVerdict {
  const failures = tallies.flatMap((t) => t.failures);
  if (failures.some((f) => f.kind === 'safety')) return 'safety';
  if (failures.some((f) => f.kind === 'divergence')) return 'divergent';
  if (failures.length > 0) return 'liveness';
  if (requiresPairs && missingPairs(tallies).length > 0) return 'incomplete';
  const isIdle = tallies.some(
    (t) =>
      t.seeds === 0 || t.seeds === t.idle.length || (requiresCoverage && unreached(t).length > 0),
  );
  return complete && tallies.length > 0 && !isIdle ? 'ok' : 'incomplete';
}

/** Runs the jobs, `workers` at a time. @returns false if the user stopped the run before its end */
export async function simulateAll(
  jobs: readonly Job[],
  workers: number,
  heed: (tally: Tally) => void,
  interrupted: () => boolean,
): Promise<boolean> {
  const module = new URL('./seeds.ts', import.meta.url);
  const finished = await runInPool(
    jobs,
    { module, size: workers, interrupted },
    async (worker: PoolWorker<Job, never, Tally>, job) => {
      const ending = await worker.run(job);
      if (ending.k !== 'interrupted') heed(answerOf(ending));
      return ending.k === 'done';
    },
  );
  return !finished.includes(false);
}

/** Adds a tally to the total of its protocol. */
export function addTally(totals: Map<string, Tally>, tally: Tally): void {
  totals.set(
    tally.protocol,
    added(totals.get(tally.protocol) ?? emptyTally(tally.protocol), tally),
  );
}

/** Merges the results of several shards. */
export function mergeResults(
  results: readonly SimulationResult[],
  command: string,
): SimulationResult {
  const totals = new Map<string, Tally>();
  for (const tally of results.flatMap((one) => one.tallies)) addTally(totals, tally);
  const tallies = [...totals.values()];
  const complete = results.every((one) => one.complete);
  const stories = results.flatMap(({ story }) => story ?? []);
  const story = stories.find(({ failure }) => failure.kind === 'safety') ?? stories[0];
  const seconds = Math.max(...results.map((one) => one.seconds));
  const requiresCoverage = results.some((one) => one.requiresCoverage);
  const requiresPairs = results.some((one) => one.requiresPairs);
  const verdict = verdictOf(tallies, complete, requiresCoverage, requiresPairs);
  return { verdict, tallies, complete, requiresCoverage, requiresPairs, seconds, command, story };
}
