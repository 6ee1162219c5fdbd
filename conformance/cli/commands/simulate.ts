/**
 * `lockstep simulate` runs the servers of src/node in a simulated world, with faults drawn from a
 * seed.
 */

import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import type { Command } from 'commander';
import { FAULT_KINDS, type FaultKind } from '../../../src/node/server/simulation/faults.ts';
import { PROTOCOLS, protocolName } from '../../../src/replica/protocols/index.ts';
import { traceSpecifications } from '../../bindings/index.ts';
import { usageError } from '../../checker/index.ts';
import {
  addTally,
  checkLogFolder,
  emptyTally,
  type FailureReport,
  jobsOf,
  type LogOptions,
  loadMachine,
  mergeResults,
  missingPairs,
  type RunOptions,
  requiredPairs,
  SITUATIONS,
  type SimulationResult,
  simulateAll,
  storyOf,
  type Tally,
  unreached,
  verdictOf,
} from '../../clusters/index.ts';
import {
  bound,
  commandFact,
  fact,
  finding,
  judge,
  unfinished,
  type Verdict,
  verdictFields,
  verdictText,
} from '../../runner/index.ts';
import {
  type Finding,
  isUserProject,
  packageRoot,
  problemFinding,
  type Report,
  typedPath,
} from '../../runner/index-node.ts';
import {
  alignColumns,
  counted,
  duration,
  grouped,
  joinBlocks,
  roundSeconds,
  stopwatch,
  sumOf,
} from '../../support/index.ts';
import { foundIn, type Shard, type Shares, shellLine } from '../../support/index-node.ts';
import { statusLine } from '../print/progress.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { type JsonFlag, jsonOption, naturalNumber, positiveInteger } from '../shared/options.ts';
import { type PageStyle, pageStyle } from '../shared/page-style.ts';
import { reporterOption } from '../shared/reporting.ts';
import { seedOption } from '../shared/seed.ts';
import { beginShare, otherSharesFact, reportEmptyShare, shardOption } from '../shared/shards.ts';

interface Flags extends Pick<RunOptions, 'steps' | 'nodes' | 'groups' | 'machine'> {
  readonly runs?: number;
  readonly seed?: number;
  readonly requireCoverage?: boolean;
  readonly requirePairs?: boolean;
  readonly without: readonly FaultKind[];
  readonly validate: number;
  readonly trace?: string;
  readonly workers?: number;
  readonly minimize?: boolean;
  readonly shard?: Shard;
  readonly json?: boolean;
}

const SEEDS = 100;
const STEPS = 1000;
/**
 * By default the logs of one seed in this many are validated, because validation takes about as
 * long as the simulation.
 */
const VALIDATE = 10;
/** More nodes or groups would only make a run slower. */
const MAX_NODES = 9;
const MAX_GROUPS = 10;

const EXITS = { safety: 'safety', divergent: 'divergence', liveness: 'liveness' } as const;

export function registerSimulate(program: Command, host: Host): void {
  program
    .command('simulate')
    .description(
      "Runs the real server code on simulated machines, disks, clocks and networks, and injects faults chosen by a random seed. Checks the specification's properties at every step, and checks that the cluster recovers after the faults stop. See docs/reference/simulation.md.",
    )
    .argument('[protocol]', `${PROTOCOLS.join(', ')}, or all`, 'all')
    .option(
      '--runs <n>',
      `number of runs, each with its own seed (default: ${SEEDS}, or 1 with --seed)`,
      positiveInteger('--runs'),
    )
    .option(
      '--seed <n>',
      'the first seed (default: 1); the same seed repeats the same run',
      seedOption,
    )
    .option(
      '--steps <n>',
      'number of events that the replicas handle before the faults stop',
      positiveInteger('--steps'),
      STEPS,
    )
    .option(
      '--nodes <n>',
      'number of servers, or mixed: 5 in every third seed, otherwise 3',
      nodeCount,
      3,
    )
    .option(
      '--machine <file>',
      'run your own state machine for replicate; the file exports machine and command',
    )
    .option(
      '--groups <n>',
      'number of consensus groups that the keys are divided among',
      positiveInteger('--groups'),
      1,
    )
    .option(
      '--without <kinds>',
      `do not inject these faults and operations; a comma-separated list from ${FAULT_KINDS.join(',')}`,
      kindList,
      [],
    )
    .option(
      '--validate <n>',
      'run trace validation on every n-th seed, as lockstep validate does, unless an old or empty folder came back in it or its leases were mixed; 0 turns it off',
      naturalNumber('--validate'),
      VALIDATE,
    )
    .option(
      '--trace <dir>',
      "write the servers' trace logs to this folder, one subfolder per run, for lockstep validate",
    )
    .option(
      '--require-coverage',
      'exit with 21 if one of the counted situations never occurred with a protocol',
    )
    .option(
      '--require-pairs',
      'exit with 21 if a pair of features, operations or faults never overlapped; needs all protocols',
    )
    .option('--minimize', 'after a failure, search for a smaller run that fails in the same way')
    .option(
      '--workers <n>',
      'number of seeds to simulate in parallel (default: one per CPU core)',
      positiveInteger('--workers'),
    )
    .addOption(shardOption())
    .addOption(jsonOption())
    .addOption(reporterOption())
    .action(async (protocol: string, flags: Flags, { args: [named] }: Command) => {
      // The verdict on Lockstep's protocols could be mistaken for the project's.
      if (named === undefined && flags.machine === undefined && isUserProject(host.io.cwd))
        throw usageError(
          `simulate runs Lockstep's own protocols, and not the code of this project. If you want that, name them: ${shellLine(['simulate', 'all'])}`,
        );
      host.exit(await run(host, protocol, flags));
    });
}

function nodeCount(text: string): Flags['nodes'] {
  return text === 'mixed' ? text : positiveInteger('--nodes')(text);
}

function kindList(text: string): readonly FaultKind[] {
  const words = text.split(',');
  const kinds = FAULT_KINDS.filter((kind) => words.includes(kind));
  if (kinds.length === words.length) return kinds;
  throw usageError(
    `--without needs kinds of faults, separated by commas, from ${FAULT_KINDS.join(', ')}; not ${JSON.stringify(text)}`,
  );
}

/** The options for the first seed of each protocol. */
function optionsOf(
  argument: string,
  { seed = 1, steps, nodes, groups, without }: Flags,
  machine: string | undefined,
): readonly RunOptions[] {
  const named = protocolName(argument);
  if (named === undefined && argument !== 'all')
    throw usageError(`There is no protocol ${argument}; there are: ${PROTOCOLS.join(', ')}`);
  if (nodes !== 'mixed' && nodes > MAX_NODES)
    throw usageError(`--nodes can be ${MAX_NODES} at most`);
  if (groups > MAX_GROUPS) throw usageError(`--groups can be ${MAX_GROUPS} at most`);
  if (machine !== undefined && groups > 1)
    throw usageError('--machine needs --groups 1, because replicate has one group');
  return (named === undefined ? PROTOCOLS : [named]).map((protocol) => ({
    protocol,
    seed,
    steps,
    nodes,
    groups,
    without,
    machine,
  }));
}

async function run(host: Host, argument: string, flags: Flags): Promise<number> {
  const { io } = host;
  const machine = flags.machine === undefined ? undefined : resolve(io.cwd, flags.machine);
  const firsts = optionsOf(argument, flags, machine);
  if (
    flags.requirePairs === true &&
    (argument !== 'all' || machine !== undefined || flags.groups > 1 || flags.without.length > 0)
  )
    throw usageError(
      '--require-pairs needs every feature, so leave out the protocol, --machine, --groups and --without',
    );
  if (machine !== undefined && !existsSync(machine))
    throw usageError(`--machine: there is no file ${machine}`);
  if (machine !== undefined) await loadMachine(machine);
  const logs: LogOptions = {
    validate: flags.validate,
    ...(flags.trace === undefined ? {} : { folder: resolve(io.cwd, flags.trace) }),
  };
  const seeds = flags.runs ?? (flags.seed === undefined ? SEEDS : 1);
  const jobs = jobsOf(firsts, seeds, logs, flags.shard);
  if (flags.trace !== undefined) checkLogFolder(io.cwd, flags.trace, jobs);
  const keepShare = await beginShare(host, flags.shard, async (find) =>
    machine === undefined ? [] : [await find.readByCode(io.cwd, machine)],
  );
  const total = sumOf(jobs, (job) => job.seeds);
  const seconds = stopwatch();
  const tallies = new Map<string, Tally>(
    firsts.map(({ protocol }) => [protocol, emptyTally(protocol)]),
  );
  const resultOf = (complete: boolean, story?: FailureReport): SimulationResult => {
    const all = [...tallies.values()];
    const { requireCoverage: requiresCoverage = false, requirePairs: requiresPairs = false } =
      flags;
    // Only the merged shards must cover every situation.
    const verdict = verdictOf(
      all,
      complete,
      requiresCoverage && flags.shard === undefined,
      requiresPairs && flags.shard === undefined,
    );
    return {
      verdict,
      tallies: all,
      complete,
      requiresCoverage,
      requiresPairs,
      seconds: seconds(),
      command: shellLine(host.argv),
      story,
    };
  };
  const line = statusLine(io, (left) => {
    const done = sumOf([...tallies.values()], (t) => t.seeds);
    const steps = sumOf([...tallies.values()], (t) => t.steps);
    return [`${done} of ${counted(total, 'seed')}`, ...left(done / total), counted(steps, 'step')];
  });
  const onTally = (tally: Tally): void => {
    addTally(tallies, tally);
    line.show();
    io.setOutputOnAbort({
      stdout: outputOf(host, resultOf(false), flags),
      stderr: '',
      exitCode: EXIT.incomplete,
    });
  };
  const complete = await simulateAll(jobs, flags.workers ?? availableParallelism(), onTally, () =>
    io.interrupted(),
  ).finally(line.end);
  const result = resultOf(
    complete,
    await storyOf(firsts, [...tallies.values()], flags.minimize === true),
  );
  keepShare(result);
  return flags.shard !== undefined && total === 0
    ? reportEmptyShare(host, flags.shard)
    : printResult(host, result, flags);
}

type OutputFlags = Pick<Flags, 'json' | 'machine' | 'shard'>;

function outputOf({ io }: Host, result: SimulationResult, { json, shard }: OutputFlags): string {
  const verdict = simulationVerdict(result, shard);
  return json === true
    ? `${JSON.stringify({ ...simulationDocument(result), ...verdictFields(verdict) })}\n`
    : simulationText(result, verdict, pageStyle(io));
}

function printResult(host: Host, result: SimulationResult, flags: OutputFlags): number {
  host.io.out(outputOf(host, result, flags));
  const report = simulationReport(result, host.io.cwd, flags);
  host.report(report);
  return report.verdict.exitCode;
}

/** Prints the shards as one run. */
export function mergeSimulation(host: Host, shares: Shares, flags: JsonFlag): number {
  return printResult(
    host,
    mergeResults(foundIn<SimulationResult>(shares), shellLine(host.argv)),
    flags,
  );
}

function simulationDocument({
  verdict,
  tallies,
  complete,
  seconds,
  command,
  story,
}: SimulationResult): object {
  const protocols = tallies.map(({ time, ...t }) => ({ ...t, time: Math.round(time) / 1000 }));
  return {
    verdict,
    complete,
    protocols,
    seconds: roundSeconds(seconds),
    command,
    failure: story ?? null,
  };
}

/** The text report: tables of the runs and their faults, the first failure, and the verdict. */
function simulationText(result: SimulationResult, verdict: Verdict, style: PageStyle): string {
  const { tallies, story } = result;
  const row = (name: string, value: (t: Tally) => number, show = grouped): string[] => [
    name,
    ...tallies.map((t) => show(value(t))),
  ];
  const table = (title: string, rows: readonly (readonly string[])[]): readonly string[] => {
    const [head = '', ...lines] = alignColumns(
      [[title, ...tallies.map((t) => t.protocol)], ...rows],
      (column) => column > 0,
    );
    return [style.colors.bold(head), ...lines];
  };
  const runs = table('', [
    row('seeds', (t) => t.seeds),
    row('steps', (t) => t.steps),
    row('simulated time', (t) => t.time / 1000, duration),
    row('elections', (t) => t.elections),
    row('committed entries', (t) => t.committed),
    row('operations answered', (t) => t.answered),
    row('operations without answer', (t) => t.unanswered),
    row('seeds with an old folder', (t) => t.rolledBack),
    row('seeds with validated logs', (t) => t.validated),
    row('actions in these logs', (t) => t.explained),
    row('seeds not judged to the end', (t) => t.unjudged.length),
    row('failed seeds', (t) => t.failures.length),
  ]);
  const kinds = [...new Set(tallies.flatMap((t) => Object.keys(t.faults)))].sort();
  const faults = kinds.map((kind) => row(kind, (t) => t.faults[kind] ?? 0));
  const situations = SITUATIONS.map((name) => row(name, (t) => t.situations[name] ?? 0));
  const pairs = requiredPairs().length;
  return joinBlocks([
    runs,
    table('faults', faults),
    table('situations', situations),
    [
      `${grouped(pairs - missingPairs(tallies).length)} of ${grouped(pairs)} pairs of features, operations and faults overlapped.`,
    ],
    story?.account ?? [],
    verdictText(verdict, style),
  ]);
}

function simulationVerdict(result: SimulationResult, shard: Shard | undefined): Verdict {
  const { verdict, tallies, story } = result;
  const total = (noun: string, count: (tally: Tally) => number): string =>
    counted(sumOf(tallies, count), noun);
  const protocols = tallies.map((t) => t.protocol).join(', ');
  const seeds = total('seed', (t) => t.seeds);
  const isPass = verdict === 'ok';
  const failure = story?.failure ?? tallies.flatMap((t) => t.failures)[0];

  const facts = [
    fact(
      'Tested',
      `${total('step', (t) => t.steps)} of ${protocols} over ${seeds}`,
      isPass &&
        tallies.some((t) => t.validated > 0) &&
        `the specification explains the logs of ${total('seed', (t) => t.validated)}`,
    ),
    fact(
      'Failed',
      failure &&
        `${total('seed', (t) => t.failures.length)}; seed ${failure.seed} after ${counted(failure.steps, 'step')}`,
    ),
    bound(
      'Limits',
      tallies.some((t) => t.unjudged.length > 0) &&
        `${total('seed', (t) => t.unjudged.length)} not judged to the end`,
    ),
    bound('Not shown', !isPass && 'that the clusters stay correct under faults, and recover'),
    bound('Not checked', isPass && 'all other seeds', isPass && absentFaultsText(tallies)),
    otherSharesFact(shard),
    fact('Time', duration(result.seconds)),
    commandFact('See it', story?.explorer),
    commandFact('Repeat', story?.command ?? result.command),
  ];

  const summary = `No violation in ${seeds}, and every cluster recovered. This is not exhaustive.`;
  return judge(
    [
      ...facts,
      !isPass &&
        verdict !== 'incomplete' &&
        finding('VIOLATED', EXITS[verdict], `${failure?.property}: ${failure?.message}`),
      verdict === 'incomplete' && unfinished(whyIncomplete(result)),
    ],
    { outcome: 'tested', label: 'TESTED', summary },
  );
}

function absentFaultsText(tallies: readonly Tally[]): string {
  const kinds = [...new Set(tallies.flatMap((t) => Object.keys(t.faults)))];
  const absent = kinds.filter((kind) => tallies.every((t) => (t.faults[kind] ?? 0) === 0));
  return absent.length === 0
    ? ''
    : `${absent.length} of ${kinds.length} kinds of faults, which never occurred`;
}

function whyIncomplete(result: SimulationResult): string {
  const { tallies, complete, requiresCoverage, requiresPairs } = result;
  if (!complete) return 'The run stopped early.';

  const missed = tallies.flatMap((t) =>
    unreached(t).length === 0 ? [] : [`${t.protocol} never reached ${unreached(t).join(', ')}`],
  );
  if (requiresCoverage && missed.length > 0) return `Try more seeds, because ${missed.join('; ')}.`;

  const apart = requiresPairs ? missingPairs(tallies) : [];
  if (apart.length > 0)
    return `Try more seeds, because ${counted(apart.length, 'pair')} never overlapped, such as ${apart.slice(0, 8).join(', ')}.`;
  return 'A protocol elected no leader, answered no client, or had no fault.';
}

/**
 * A finding points to the user's state machine, or else to the specification that the protocol's
 * logs must follow.
 */
function simulationReport(
  result: SimulationResult,
  cwd: string,
  { machine, shard }: OutputFlags,
): Report {
  const { tallies, complete, command, story, seconds } = result;
  const findings = tallies.map((tally): Finding => {
    const of = { suite: 'simulation', name: tally.protocol, seconds: seconds / tallies.length };
    const file = machine ?? join(packageRoot(), traceSpecifications[tally.protocol] ?? '');
    const places = [{ file: typedPath(cwd, resolve(cwd, file)) }];
    const [failure] = tally.failures;
    if (failure !== undefined) {
      const message = `${failure.property}: ${failure.message} (seed ${failure.seed})`;
      const details =
        story?.failure.seed === failure.seed ? [...story.account, story.command].join('\n') : '';
      const explorer = details === '' ? undefined : story?.explorer;
      return problemFinding(of, 'failed', {
        rule: failure.kind,
        message,
        places,
        details,
        explorer,
      });
    }
    const lacksPairs = result.requiresPairs && missingPairs(tallies).length > 0;
    const isShown =
      result.verdict === 'ok' ||
      (!lacksPairs && verdictOf([tally], complete, result.requiresCoverage) === 'ok');
    return isShown
      ? { ...of, verdict: 'passed' }
      : problemFinding(of, 'error', { rule: 'incomplete', message: whyIncomplete(result), places });
  });
  return { findings, verdict: simulationVerdict(result, shard), command };
}
