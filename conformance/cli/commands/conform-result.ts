import { demandOf, meetsDemand, usageError, wantsCoverage } from '../../checker/index.ts';
import { type ModelOptions, modelWords, protocolCoverage } from '../../runner/index-node.ts';
import { INTERRUPTED, sumOf } from '../../support/index.ts';
import { foundIn, type Shares, shellLine } from '../../support/index-node.ts';
import {
  byModel,
  type CheckFlags,
  type ConformReport,
  conformReport,
  conformVerdict,
  isWide,
  type ModelReport,
  overallVerdict,
  type Replaying,
  staleIn,
  type Task,
  untakenByTraces,
  untakenIn,
  withoutClosedGaps,
} from '../../workflows/index.ts';
import { conformDocument, conformText } from '../print/conform.ts';
import type { AcceptFlag } from '../shared/accept.ts';
import type { Host, Io } from '../shared/host.ts';
import type { JsonFlag } from '../shared/options.ts';
import { pageStyle } from '../shared/page-style.ts';
import { repeatedBy } from '../shared/shards.ts';

/** The options that mean the same as for `check`. */
type SharedFlags =
  | 'seed'
  | 'depth'
  | 'maxStates'
  | 'audit'
  | 'traceOut'
  | 'report'
  | 'cache'
  | 'shard'
  | 'json';

export interface ConformFlags
  extends ModelOptions,
    AcceptFlag,
    Pick<CheckFlags, SharedFlags | 'coverage' | 'requireCoverage' | 'requireDecisive'> {
  /** The origin of the traces, if `lockstep replay` generated them. */
  readonly generated?: Replaying['generated'];
  readonly mode?: Task['mode'];
  readonly traces?: readonly string[];
  readonly runs?: number;
  readonly export?: string;
  readonly workers?: number;
  readonly verbose?: boolean;
}

/** The result of a run, or of one shard of it. */
export interface Found {
  readonly task: Task;
  readonly flags: ConformFlags;
  readonly models: readonly ModelReport[];
  /** The name to give to `check`. */
  readonly argument: string;
  readonly notRun: readonly string[];
  readonly notSelected?: readonly string[] | undefined;
  readonly tooLarge?: readonly string[] | undefined;
}

/** Prints the shards as one run. */
export function mergeConform(host: Host, shares: Shares, flags: JsonFlag): number {
  const found = foundIn<Found>(shares);
  const [first] = found;
  const models = byModel(found.flatMap((one) => one.models));
  const { shard: _, json: __, report: ___, ...asked } = first.flags;
  const walks = sumOf(found, ({ task }) => (task.mode === 'simulate' ? task.walks : 0));
  const task =
    first.task.mode === 'simulate' ? { ...first.task, walks, seed: asked.seed ?? 0 } : first.task;
  return printResult(
    host,
    {
      task,
      flags: { ...asked, ...flags },
      models,
      argument: first.argument,
      notSelected: first.notSelected,
      tooLarge: first.tooLarge,
      notRun: [...new Set(found.flatMap((one) => one.notRun))],
    },
    repeatedBy(host, shares, task.mode === 'simulate'),
  );
}

export function outputOf(
  io: Io,
  report: ConformReport,
  { json, verbose = false, coverage: guards = false }: ConformFlags,
): string {
  return json === true
    ? `${JSON.stringify(conformDocument(report))}\n`
    : conformText(report, { ...pageStyle(io), verbose, guards });
}

/** Prints the result. @returns the exit code */
export function printResult(host: Host, found: Found, command: string): number {
  const { flags, models } = found;
  if (wantsCoverage(flags) && models.some(({ tracesOnly }) => tracesOnly))
    throw usageError(
      'Guards cannot be counted, because a trace was replayed without evaluating them; leave out the coverage option',
    );

  // Coverage is only required of all shards together.
  const isShard = flags.shard !== undefined;
  const demand = isShard ? false : demandOf(flags);
  const compared = reportOf(found, command);
  const uncovered = (compared.coverage ?? [])
    .filter(({ actions }) => !meetsDemand(actions, demand))
    .map(({ protocol }) => protocol);
  const report = { ...compared, uncovered, isShard };

  host.io.out(outputOf(host.io, report, flags));
  const all =
    flags.report === undefined
      ? report
      : {
          ...report,
          coverage: protocolCoverage(models.filter((m) => !m.tracesOnly && !isWide(m))),
        };
  host.report(conformReport(all, demand));
  return conformVerdict(report).exitCode;
}

/** A run that is stopped between two models has no report of the second, but must not pass. */
export function unfinished(report: ConformReport): ConformReport {
  return report.verdict === 'identical' || report.models.length === 0
    ? { ...report, verdict: 'incomplete', message: INTERRUPTED }
    : report;
}

/** The command that checks the properties of the models that were compared. */
function checkCommandOf({ task, flags, argument, models }: Found): string | undefined {
  const names = models
    .filter((one) => !isWide(one) && !one.tracesOnly && one.kit === undefined)
    .map(({ name }) => name);
  if (names.length === 0) return undefined;

  // Walks and traces select other models than `check` does by default, and it has no property-based
  // tests.
  const named = task.mode === 'replay' ? (task.named?.models.length ?? 0) : 0;
  const isSame =
    flags.config !== undefined ||
    (flags.model === undefined
      ? task.mode === 'exhaustive'
      : names.length === Math.max(models.length, named));
  const options = isSame ? flags : { ...flags, model: names.join(',') };
  return shellLine(['check', argument, ...modelWords(options)]);
}

export function reportOf(found: Found, command: string): ConformReport {
  const { task, flags, models, notRun } = found;
  // A single shard or an interrupted run need not take every action.
  const isWhole = flags.shard === undefined && notRun.length === 0;
  const isSelection = (flags.model ?? flags.config) !== undefined && demandOf(flags) === false;
  const inAll =
    task.mode === 'replay' ? untakenByTraces(models, task) : untakenIn(models, isSelection);
  const untaken = isWhole ? inAll : undefined;
  const coverage = wantsCoverage(flags)
    ? protocolCoverage(models.filter((m) => !isWide(m)))
    : undefined;
  const report = {
    ...overallVerdict(models, task, flags.shard !== undefined),
    models: withoutClosedGaps(models),
    task,
    untaken,
    stale: staleIn({
      models,
      task,
      untaken,
      isSelection: (flags.model ?? flags.config ?? flags.constant) !== undefined,
    }),
    coverage,
    command,
    notRun,
    notSelected: found.notSelected,
    tooLarge: found.tooLarge,
    checkCommand: checkCommandOf(found),
  };
  return notRun.length > 0 ? unfinished(report) : report;
}
