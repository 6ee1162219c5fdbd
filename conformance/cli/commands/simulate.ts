/** `lockstep simulate`: the servers of src/node in a world that fails them, from a seed. */

import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import type { Command } from 'commander';
import { EPISODES, type FaultKind, NOISES } from '../../../src/node/server/simulation/faults.ts';
import { PROTOCOLS, protocolName } from '../../../src/replica/protocols/index.ts';
import { usageError } from '../../checker/common/errors.ts';
import { workInThreads } from '../../engines/threads.ts';
import { isUserProject } from '../../project/folder.ts';
import { colorsFor } from '../../report/colors.ts';
import { type Finding, problemFinding, type Report, seeText } from '../../report/finding.ts';
import { foundIn, type Kept, type Shard, shareOf } from '../../shards/index.ts';
import { added, emptyTally, type Failure, minimized, type RunOptions, type Tally } from '../../simulation/index.ts';
import { type Job, type LogOptions, simulateLogged } from '../../simulation/logs-node.ts';
import { shellLine } from '../../text/escape.ts';
import { counted, duration, grouped } from '../../text/numbers.ts';
import { steadyLine, timeLeft } from '../print/progress.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { naturalNumber, positiveInteger } from '../shared/options.ts';
import { reporterOption } from '../shared/reporting.ts';
import { seedOption } from '../shared/seed.ts';
import { keepShare, shardOption, tellIdle } from '../shared/shards.ts';

interface Flags {
  readonly seeds?: number;
  readonly seed?: number;
  readonly steps: number;
  readonly nodes: number;
  readonly groups: number;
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
/** One seed of so many is held against the specification: that takes about as long as to simulate it. */
const VALIDATE = 10;
/** Seeds that a thread simulates before it says how it went. */
const SHARE = 5;
/** So much is told of what happened before a run failed. */
const ACCOUNT = 40;
/** Where the logs of a run are written that is to be shown. */
const LOGS = 'failed-run';
/** More of either only makes a run slower. */
const MAX_NODES = 9;
const MAX_GROUPS = 10;

const KINDS: readonly FaultKind[] = [...EPISODES, ...NOISES];

const CODES: Readonly<Record<SimulationVerdict, number>> = {
  ok: EXIT.ok,
  safety: EXIT.safety,
  divergent: EXIT.divergence,
  liveness: EXIT.liveness,
  incomplete: EXIT.incomplete,
};

export function registerSimulate(program: Command, host: Host): void {
  program
    .command('simulate')
    .description(
      'Runs the real servers of a cluster on simulated machines, disks, clocks and networks, with faults drawn from a seed. It checks the properties of the specification at every step, and that the cluster recovers when the faults end. See docs/simulation.md.',
    )
    .argument('[protocol]', `${PROTOCOLS.join(', ')}, or all`, 'all')
    .option('--seeds <n>', `number of seeds (default: ${SEEDS}, or 1 with --seed)`, positiveInteger('--seeds'))
    .option('--seed <n>', 'the first seed (default: 1); the same seed repeats the same run', seedOption)
    .option('--steps <n>', 'events that the replicas handle before the faults end', positiveInteger('--steps'), STEPS)
    .option('--nodes <n>', 'number of servers', positiveInteger('--nodes'), 3)
    .option('--groups <n>', 'number of groups that share the keys', positiveInteger('--groups'), 1)
    .option('--without <kinds>', `leave out these faults: ${KINDS.join(',')}`, kindList, [])
    .option(
      '--validate <n>',
      'check the trace logs of every n-th seed against the specification, like lockstep validate; 0: none',
      naturalNumber('--validate'),
      VALIDATE,
    )
    .option('--trace <dir>', 'write the trace logs of all servers here, one folder per run, for lockstep validate')
    .option('--minimize', 'look for a smaller run with the same failure')
    .option('--workers <n>', 'seeds to simulate at the same time (default: one per processor)', positiveInteger('--workers'))
    .addOption(shardOption())
    .option('--json', 'print one JSON document on stdout, and everything else on stderr')
    .addOption(reporterOption())
    .action(async (protocol: string, flags: Flags) => host.exit(await run(host, protocol, flags)));
}

function kindList(text: string): readonly FaultKind[] {
  const words = text.split(',');
  const kinds = KINDS.filter((kind) => words.includes(kind));
  if (kinds.length === words.length) return kinds;
  throw usageError(`--without needs kinds of faults, separated by commas, from ${KINDS.join(', ')}; not ${JSON.stringify(text)}`);
}

/** The first run of each protocol. */
function optionsOf(argument: string, { seed, steps, nodes, groups, without }: Flags): readonly RunOptions[] {
  const named = protocolName(argument);
  if (named === undefined && argument !== 'all') throw usageError(`There is no protocol ${argument}; there are: ${PROTOCOLS.join(', ')}`);
  if (nodes > MAX_NODES) throw usageError(`--nodes can be ${MAX_NODES} at most`);
  if (groups > MAX_GROUPS) throw usageError(`--groups can be ${MAX_GROUPS} at most`);
  return (named === undefined ? PROTOCOLS : [named]).map((protocol) => ({ protocol, seed: seed ?? 1, steps, nodes, groups, without }));
}

async function run(host: Host, argument: string, flags: Flags): Promise<number> {
  const { io } = host;
  const firsts = optionsOf(argument, flags);
  if (argument === 'all' && isUserProject(io.cwd))
    io.err("Warning: simulate runs Lockstep's own protocols, not the code of this project\n");
  const logs: LogOptions = { validate: flags.validate, ...(flags.trace === undefined ? {} : { folder: resolve(io.cwd, flags.trace) }) };
  const seeds = flags.seeds ?? (flags.seed === undefined ? SEEDS : 1);
  const jobs = jobsOf(firsts, seeds, logs, flags.shard);
  const total = jobs.reduce((sum, job) => sum + job.seeds, 0);
  const started = performance.now();
  const tallies = new Map<string, Tally>(firsts.map(({ protocol }) => [protocol, emptyTally(protocol)]));
  const resultOf = (complete: boolean, story?: Story): SimulationResult => {
    const all = [...tallies.values()];
    const seconds = (performance.now() - started) / 1000;
    return { verdict: verdictOf(all, complete), tallies: all, complete, seconds, command: shellLine(host.argv), story };
  };
  const left = timeLeft();
  const line = steadyLine(io, () => {
    const sum = (f: (tally: Tally) => number): number => [...tallies.values()].reduce((n, tally) => n + f(tally), 0);
    const [done, seconds] = [sum((t) => t.seeds), (performance.now() - started) / 1000];
    const counts = [`${done} of ${counted(total, 'seed')}`, ...left(done / total, seconds)];
    return [
      ...counts,
      counted(
        sum((t) => t.steps),
        'step',
      ),
      duration(seconds),
    ].join(' · ');
  });
  const complete = await simulateAll(jobs, flags.workers ?? availableParallelism(), {
    heard(tally) {
      tallies.set(tally.protocol, added(tallies.get(tally.protocol) ?? emptyTally(tally.protocol), tally));
      line.show();
      io.lastWords({ stdout: textOf(host, resultOf(false), flags), stderr: '', exitCode: EXIT.incomplete });
    },
    interrupted: () => io.interrupted(),
  }).finally(() => line.end());
  const result = resultOf(complete, await storyOf(firsts, [...tallies.values()], flags.minimize === true));
  if (flags.shard !== undefined) keepShare(host, flags.shard, result);
  return flags.shard !== undefined && total === 0 ? tellIdle(host, flags.shard) : tell(host, result, flags);
}

function textOf({ io }: Host, result: SimulationResult, { json }: { readonly json?: boolean }): string {
  return json === true ? `${JSON.stringify(simulationDocument(result))}\n` : simulationText(result, io.colors);
}

function tell(host: Host, result: SimulationResult, flags: { readonly json?: boolean }): number {
  host.io.out(textOf(host, result, flags));
  host.report(simulationReport(result));
  return CODES[result.verdict];
}

/** The shares of several machines as one run. */
export function mergeSimulation(host: Host, shares: readonly [Kept, ...Kept[]], flags: { readonly json?: boolean }): number {
  const found = foundIn<SimulationResult>(shares);
  const tallies = new Map<string, Tally>();
  for (const tally of found.flatMap((one) => one.tallies))
    tallies.set(tally.protocol, added(tallies.get(tally.protocol) ?? emptyTally(tally.protocol), tally));
  const [all, complete] = [[...tallies.values()], found.every((one) => one.complete)];
  const stories = found.flatMap(({ story }) => story ?? []);
  const story = stories.find(({ failure }) => failure.kind === 'safety') ?? stories[0];
  const seconds = Math.max(...found.map((one) => one.seconds));
  return tell(host, { verdict: verdictOf(all, complete), tallies: all, complete, seconds, command: shellLine(host.argv), story }, flags);
}

/** Shares of seeds, all protocols in turn. */
function jobsOf(firsts: readonly RunOptions[], seeds: number, logs: LogOptions, shard: Shard | undefined): readonly Job[] {
  const all = Array.from({ length: Math.ceil(seeds / SHARE) }, (_, n) => n * SHARE);
  const shares = shareOf(all, shard);
  if (shares.length === 0)
    throw usageError(`${counted(seeds, 'seed')} are too few for ${shard?.count} machines: each needs at least ${SHARE}`);
  return shares.flatMap((from) =>
    firsts.map((options) => ({ options: { ...options, seed: options.seed + from }, seeds: Math.min(SHARE, seeds - from), logs })),
  );
}

/** Runs the first seed that failed once more, and listens to what happens. */
async function storyOf(firsts: readonly RunOptions[], tallies: readonly Tally[], smaller: boolean): Promise<Story | undefined> {
  const failures = tallies.flatMap(({ protocol, failures: own }) => own.map((failure) => ({ protocol, failure })));
  const { protocol, failure } = failures.find((f) => f.failure.kind === 'safety') ?? failures[0] ?? {};
  const first = firsts.find((o) => o.protocol === protocol);
  if (first === undefined || failure === undefined) return undefined;
  const logs: LogOptions = { validate: failure.kind === 'divergence' ? 1 : 0 };
  const failed = { ...first, seed: failure.seed };
  const options = smaller ? await minimized(failed, (tried) => simulateLogged(tried, logs)) : failed;
  const said: string[] = [];
  const say = (text: string): void => {
    said.push(text);
    if (said.length > 2 * ACCOUNT) said.splice(0, ACCOUNT);
  };
  const { violation, steps } = await simulateLogged({ ...options, say }, logs);
  const command = commandOf(options, logs);
  // The explorer shows a run by its logs.
  const explorer = `${command} --trace ${LOGS}; ${shellLine(['explore', `${LOGS}/${options.protocol}-${options.seed}`, '--open'])}`;
  return { failure: { ...failure, steps, ...violation }, command, explorer, account: said.slice(-ACCOUNT) };
}

function commandOf({ protocol, seed, steps, nodes, groups, without = [] }: RunOptions, { validate }: LogOptions): string {
  const numbers = { seed, steps, nodes, groups, validate };
  const words = Object.entries(numbers).flatMap(([name, n]) => [`--${name}`, String(n)]);
  return shellLine(['simulate', protocol, ...words, ...(without.length === 0 ? [] : ['--without', without.join(',')])]);
}

export interface Listener {
  /** A job is done. */
  heard(tally: Tally): void;
  interrupted(): boolean;
}

/** Does the jobs, `workers` at a time. @returns false where the user stopped that before the end @throws what a thread has thrown */
export async function simulateAll(jobs: readonly Job[], workers: number, listener: Listener): Promise<boolean> {
  const tallies = await workInThreads<Job, never, Tally>(jobs, {
    module: new URL('../../simulation/logs-node.ts', import.meta.url),
    size: workers,
    heed: (tally) => listener.heard(tally),
    interrupted: () => listener.interrupted(),
    endsAtOnce: true,
  });
  return tallies.every((tally) => tally !== undefined);
}

export type SimulationVerdict = 'ok' | 'safety' | 'divergent' | 'liveness' | 'incomplete';

/** The run that failed first, told in full. */
export interface Story {
  readonly failure: Failure;
  /** The command that repeats it. */
  readonly command: string;
  /** The commands that show it in the explorer. */
  readonly explorer?: string;
  /** The last things that happened before it failed. */
  readonly account: readonly string[];
}

export interface SimulationResult {
  readonly verdict: SimulationVerdict;
  readonly tallies: readonly Tally[];
  /** Was every seed simulated that was asked for? */
  readonly complete: boolean;
  readonly seconds: number;
  readonly command: string;
  readonly story: Story | undefined;
}

/** A safety property counts before all else, and a run that shows nothing is no pass. */
export function verdictOf(tallies: readonly Tally[], complete: boolean): SimulationVerdict {
  const failures = tallies.flatMap((t) => t.failures);
  if (failures.some((f) => f.kind === 'safety')) return 'safety';
  if (failures.some((f) => f.kind === 'divergence')) return 'divergent';
  if (failures.length > 0) return 'liveness';
  const isIdle = tallies.some((t) => t.seeds === 0 || t.seeds === t.idle.length);
  return complete && tallies.length > 0 && !isIdle ? 'ok' : 'incomplete';
}

export function simulationDocument({ verdict, tallies, complete, seconds, command, story }: SimulationResult): unknown {
  const protocols = tallies.map(({ time, ...t }) => ({ ...t, time: Math.round(time) / 1000 }));
  return { verdict, complete, protocols, seconds: Math.round(seconds * 1000) / 1000, command, failure: story ?? null };
}

function table(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const cell = (text: string, column: number): string => (column === 0 ? text.padEnd(widths[0] ?? 0) : text.padStart(widths[column] ?? 0));
  return rows.map((row) => row.map(cell).join('  ').trimEnd());
}

/** Tables of what was simulated and of what went wrong in it, the first failure, and one line that says what was shown. */
export function simulationText(result: SimulationResult, withColors: boolean): string {
  const { tallies, story, command, seconds } = result;
  const colors = colorsFor(withColors);
  const head = ['', ...tallies.map((t) => t.protocol)];
  const row = (name: string, value: (t: Tally) => number | string): readonly string[] => [
    name,
    ...tallies.map((t) => (typeof value(t) === 'number' ? grouped(Number(value(t))) : String(value(t)))),
  ];
  const runs = table([
    head,
    row('seeds', (t) => t.seeds),
    row('steps', (t) => t.steps),
    row('simulated time', (t) => duration(t.time / 1000)),
    row('elections', (t) => t.elections),
    row('committed entries', (t) => t.committed),
    row('operations answered', (t) => t.answered),
    row('operations without answer', (t) => t.unanswered),
    row('seeds with validated logs', (t) => t.validated),
    row('actions in these logs', (t) => t.explained),
    row('seeds not judged to the end', (t) => t.unjudged.length),
    row('failed seeds', (t) => t.failures.length),
  ]);
  const kinds = [...new Set(tallies.flatMap((t) => Object.keys(t.faults)))].sort();
  const faults = table([['faults', ...tallies.map((t) => t.protocol)], ...kinds.map((kind) => row(kind, (t) => t.faults[kind] ?? 0))]);
  const bold = ([first = '', ...others]: readonly string[]): readonly string[] => [colors.bold(first), ...others];
  const parts = [
    bold(runs),
    bold(faults),
    ...(story === undefined ? [] : [storyText(story, withColors)]),
    [`Repeat: ${command}`, `${claim(result)} (${duration(seconds)})`],
  ];
  return `${parts.map((part) => part.join('\n')).join('\n\n')}\n`;
}

function storyText({ failure, command, explorer, account }: Story, withColors: boolean): readonly string[] {
  const colors = colorsFor(withColors);
  const { property, message, seed, steps } = failure;
  return [
    ...account,
    `${colors.red(colors.bold('VIOLATED'))} ${property}: ${message}`,
    `Seed ${seed}, after ${counted(steps, 'step')}; to repeat it: ${command}`,
    ...seeText(explorer),
  ];
}

export function claim({ verdict, tallies, complete }: SimulationResult): string {
  const sum = (f: (t: Tally) => number): number => tallies.reduce((n, t) => n + f(t), 0);
  const bounds = `${counted(
    sum((t) => t.steps),
    'step',
  )} of ${tallies.map((t) => t.protocol).join(', ')} over ${counted(
    sum((t) => t.seeds),
    'seed',
  )}`;
  const validated = sum((t) => t.validated);
  switch (verdict) {
    case 'ok':
      return validated === 0
        ? `Shown: no property is violated in ${bounds}, and every cluster recovered.`
        : `Shown: no property is violated in ${bounds}, every cluster recovered, and the specification explains the logs of ${validated} of them.`;
    case 'safety':
    case 'divergent':
    case 'liveness':
      return `Not shown: ${counted(
        sum((t) => t.failures.length),
        'seed',
      )} failed, in ${bounds}.`;
    case 'incomplete':
      return complete
        ? `Not shown: a protocol elected no leader, answered no client, or had no fault, in ${bounds}.`
        : `Not shown: the run stopped early, after ${bounds}.`;
  }
}

export function simulationReport(result: SimulationResult): Report {
  const { tallies, complete, command, story, seconds } = result;
  const findings = tallies.map((tally): Finding => {
    const of = { suite: 'simulation', name: tally.protocol, seconds: seconds / tallies.length };
    const [failure] = tally.failures;
    if (failure !== undefined) {
      const message = `${failure.property}: ${failure.message} (seed ${failure.seed})`;
      const details = story?.failure.seed === failure.seed ? [...story.account, story.command].join('\n') : '';
      const explorer = details === '' ? undefined : story?.explorer;
      return problemFinding(of, 'failed', { rule: failure.kind, message, details, explorer });
    }
    const isIdle = tally.seeds === tally.idle.length;
    return complete && !isIdle ? { ...of, verdict: 'passed' } : problemFinding(of, 'error', { rule: 'incomplete', message: claim(result) });
  });
  return { findings, claim: claim(result), command };
}
