/** `lockstep crosscheck` checks that all installed engines give the same answer for each model. */

import { type Command, Option } from 'commander';
import { usageError } from '../../checker/index.ts';
import { ENGINE_NAMES, type Engine, type EngineName } from '../../engines/index.ts';
import {
  bound,
  commandFact,
  fact,
  finding,
  judge,
  type Note,
  unfinished,
  type Verdict,
  verdictFields,
  verdictText,
} from '../../runner/index.ts';
import { isUserProject } from '../../runner/index-node.ts';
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
import { lockstepCommand, type Shard, shareOf, shellLine } from '../../support/index-node.ts';
import {
  type Absent,
  type CrosscheckVerdict,
  crosscheck,
  type Difference,
  type Field,
  modelsNamed,
  type Outcome,
  openEngines,
  overall,
  type Report,
  repeatArguments,
  SIZES,
  type Size,
  type Subject,
} from '../../workflows/index.ts';
import { progressText, statusLine } from '../print/progress.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { jsonOption, libraryOption, positiveInteger, threadCount } from '../shared/options.ts';
import { type PageStyle, pageStyle } from '../shared/page-style.ts';
import { otherSharesFact, shardOption } from '../shared/shards.ts';

interface CrosscheckFlags {
  readonly engines?: readonly EngineName[];
  readonly size?: Size;
  readonly config?: string;
  readonly library: readonly string[];
  readonly workers: number;
  readonly length: number;
  readonly timeLimit?: number;
  readonly graphs?: boolean;
  readonly shard?: Shard;
  readonly json?: boolean;
}

const LENGTH = 8;

export function registerCrosscheck(program: Command, host: Host): void {
  program
    .command('crosscheck')
    .description(
      [
        'Checks models with every installed engine, and compares the results with each other and with the manifest.',
        'The comparison covers the verdict, the violated property, the state counts, the depth and the length of the counterexample.',
        'Apalache counts no states and checks at most --length steps, so it may miss a longer counterexample without disagreeing.',
        'The runs in the "apalache" section of a manifest are compared with their recorded results.',
        `The command exits with ${EXIT.divergence} if results differ, ${EXIT.internal} if an engine failed, and ${EXIT.incomplete} if a comparison is incomplete.`,
      ].join(' '),
    )
    .argument(
      '[models...]',
      'protocols in spec/, or SPEC.tla files (default: all protocols; required in a project with its own specification or binding)',
    )
    .option(
      '--engines <names>',
      `the engines to compare, from ${ENGINE_NAMES.join(',')}; each must be installed (default: all installed engines)`,
      engineNames,
    )
    .addOption(
      new Option(
        '--size <size>',
        'check the models that the manifests list with this size (default: small and default)',
      ).choices(SIZES),
    )
    .option(
      '--config <file>',
      'the configuration, for a single SPEC.tla (default: SPEC.cfg beside it)',
    )
    .addOption(libraryOption())
    .option(
      '--workers <n>',
      'threads per engine; with more than one, the counts at a violation vary and are not compared',
      threadCount('--workers'),
      1,
    )
    .option(
      '--length <n>',
      'longest behaviour that Apalache checks, in steps',
      positiveInteger('--length'),
      LENGTH,
    )
    .option(
      '--graphs',
      "also compare the whole state graph with TLC's, unless the model violates a property or is too large",
    )
    .option(
      '--time-limit <s>',
      'time limit in seconds for each engine on each model',
      positiveInteger('--time-limit'),
    )
    .addOption(
      shardOption(
        'split the models into n shards, and check shard i; each shard has its own verdict, and is not merged',
      ),
    )
    .addOption(jsonOption())
    .action(async (models: readonly string[], flags: CrosscheckFlags, command: Command) => {
      const hasLength = command.getOptionValueSource('length') === 'cli';
      if (hasLength && flags.engines?.includes('apalache') === false)
        throw usageError('--length needs apalache among the --engines');
      host.exit(await run(host, models, flags));
    });
}

function engineNames(text: string): readonly EngineName[] {
  const words = text.split(',').filter((word) => word !== '');
  const wrong = words.find((word) => !ENGINE_NAMES.some((name) => name === word));
  if (wrong !== undefined || words.length === 0)
    throw usageError(
      `--engines needs names of ${ENGINE_NAMES.join(',')}, not ${JSON.stringify(wrong ?? text)}`,
    );
  return ENGINE_NAMES.filter((name) => words.includes(name));
}

async function run(host: Host, names: readonly string[], flags: CrosscheckFlags): Promise<number> {
  const { io } = host;
  const seconds = stopwatch();
  if (names.length === 0 && isUserProject(io.cwd))
    throw usageError(
      `Name the specification to check: ${lockstepCommand()} crosscheck SPEC.tla. To check Lockstep's own: ${lockstepCommand()} crosscheck all`,
    );
  // The split comes before the filter below, so that it does not depend on the engines of a
  // machine.
  const named = shareOf(modelsNamed(io.cwd, names, flags), flags.shard);
  if (named.length === 0)
    throw usageError(
      'This shard is empty, because --shard names more shards than there are models',
    );
  const { engines, absent } = await openEngines(flags.engines);
  // Runs that need Apalache are skipped without it. Its absence is reported below.
  const symbolic = engines.some(({ name }) => name === 'apalache');
  const subjects = named.filter(({ run }) => symbolic || run === undefined);
  if (flags.json !== true)
    for (const { name, why } of absent) io.err(`${name} is not available: ${why}\n`);
  for (const { unsound } of engines) if (unsound !== undefined) io.err(`Warning: ${unsound}\n`);
  const soFar: Report[] = [];
  const summary = (reports: readonly Report[], verdict: CrosscheckVerdict): Summary => ({
    verdict,
    reports,
    engines,
    absent,
    planned: subjects.length,
    workers: flags.workers,
    length: flags.length,
    shard: flags.shard,
    seconds: seconds(),
    command: shellLine(host.argv),
    repeat: (subject, engine) => repeatCommand(io.cwd, subject, engine, flags),
  });
  const text = (s: Summary): string =>
    flags.json === true
      ? `${JSON.stringify(crosscheckDocument(s))}\n`
      : crosscheckText(s, pageStyle(io));
  const updateOutputOnAbort = (): void =>
    io.setOutputOnAbort({
      stdout: text(summary(soFar, 'incomplete')),
      stderr: '',
      exitCode: EXIT.incomplete,
    });
  updateOutputOnAbort();
  let head = '';
  let rest = '';
  const line = statusLine(io, (left) => [head, ...left(partDone(subjects, soFar.length)), rest]);
  const reports = await crosscheck(subjects, engines, {
    ...flags,
    graphs: flags.graphs === true,
    interrupted: () => io.interrupted(),
    onStart(subject, engine) {
      head = `${soFar.length + 1} of ${subjects.length} · ${subject.name} · ${engine}`;
      rest = '';
      line.show();
    },
    onProgress(p) {
      rest = progressText(p, p.seconds > 0 ? p.distinct / p.seconds : 0);
      line.update();
    },
    onReport(report) {
      soFar.push(report);
      line.clear();
      if (!io.live) io.err(`${report.subject.name}: ${report.verdict}\n`);
      updateOutputOnAbort();
    },
  }).finally(() => line.end());
  const lacking = flags.engines !== undefined && absent.length > 0;
  const found = overall(reports, subjects.length);
  const verdict = found === 'agree' && lacking ? 'incomplete' : found;
  const whole = summary(reports, verdict);
  io.out(text(whole));
  const judged = crosscheckVerdict(whole);
  host.report({ findings: [], verdict: judged, command: shellLine(host.argv) });
  return judged.exitCode;
}

function hasFailedEngine(reports: readonly Report[], absent: readonly Absent[]): boolean {
  return (
    absent.some((a) => a.failed) ||
    reports.some((r) => Object.values(r.outcomes).some(({ kind }) => kind === 'failed'))
  );
}

/** The command that repeats one engine's check of one model. */
function repeatCommand(
  cwd: string,
  subject: Subject,
  engine: EngineName,
  flags: CrosscheckFlags,
): string {
  const { library, workers, length } = flags;
  const options = [
    ...library.flatMap((folder) => ['--library', folder]),
    ...(workers === 1 ? [] : ['--workers', String(workers)]),
    ...(length === LENGTH || engine !== 'apalache' ? [] : ['--length', String(length)]),
  ];
  return shellLine(repeatArguments(cwd, subject, engine, options));
}

/** The fraction of the recorded states that is explored, or 0 if some model has no record. */
function partDone(subjects: readonly Subject[], done: number): number {
  const states = subjects.map(({ expected }) => expected?.distinct ?? Number.NaN);
  return sumOf(states.slice(0, done), Number) / sumOf(states, Number) || 0;
}

interface Summary extends Pick<CrosscheckFlags, 'workers' | 'length'> {
  readonly verdict: CrosscheckVerdict;
  readonly reports: readonly Report[];
  readonly engines: readonly Engine[];
  readonly absent: readonly Absent[];
  /** The number of selected models. */
  readonly planned: number;
  readonly shard: Shard | undefined;
  readonly seconds: number;
  readonly command: string;
  readonly repeat: (subject: Subject, engine: EngineName) => string;
}

function crosscheckDocument(summary: Summary): unknown {
  const { verdict, reports, engines, absent, planned, workers, length, seconds, command, repeat } =
    summary;
  return {
    verdict,
    ...verdictFields(crosscheckVerdict(summary)),
    engines: Object.fromEntries([
      ...engines.map(({ name, version, unsound }) => [name, { version, unsound }]),
      ...absent.map(({ name, why, failed }) => [
        name,
        { absent: why, ...(failed ? { failed } : {}) },
      ]),
    ]),
    models: reports.map(({ subject, verdict: own, outcomes, differences, compared, graph }) => ({
      name: subject.name,
      verdict: own,
      engines: Object.fromEntries(
        Object.entries(outcomes).map(([name, outcome]) => [name, outcomeDocument(outcome)]),
      ),
      compared,
      ...(graph === undefined
        ? {}
        : { graph: 'why' in graph ? { notCompared: graph.why } : graph }),
      differences,
      record: subject.expected,
      ...(subject.run === undefined
        ? {}
        : { record: { verdict: subject.run.result, bound: subject.run.length } }),
      ...(differences.length === 0
        ? {}
        : { repeat: Object.fromEntries(engines.map(({ name }) => [name, repeat(subject, name)])) }),
    })),
    planned,
    workers,
    bound: length,
    seconds: roundSeconds(seconds),
    command,
  };
}

function outcomeDocument(outcome: Outcome): unknown {
  if (outcome.kind !== 'answer')
    return {
      notRun: outcome.why,
      ...(outcome.kind === 'failed' ? { failed: true, output: outcome.output } : {}),
    };
  const {
    verdict,
    property,
    message,
    error,
    generated,
    distinct,
    depth,
    complete,
    bound,
    seconds,
    trace,
  } = outcome.answer;
  return {
    verdict,
    property,
    message,
    error: error?.errorClass,
    generated,
    distinct,
    depth,
    complete,
    unchecked: outcome.answer.unchecked,
    bound,
    trace: trace?.itf.states.length,
    seconds: roundSeconds(seconds),
  };
}

/** The text report: a table, remarks on failures and differences, and the verdict. */
function crosscheckText(summary: Summary, style: PageStyle): string {
  const { colors } = style;
  const { reports, engines } = summary;
  const names = engines.map(({ name }) => name);
  const head = ['model', 'result', ...names.flatMap((name) => [name, 'distinct', 'depth', 'time'])];
  const rows = reports.map((report) => [
    report.subject.name,
    report.verdict,
    ...names.flatMap((name) => cells(report.outcomes[name])),
  ]);
  const [title = '', ...lines] = alignColumns(
    [head, ...rows],
    (column) => column > 1 && (column - 2) % 4 > 0,
  );
  const paint = { agree: String, disagree: colors.red, incomplete: colors.yellow };
  return joinBlocks([
    reports.length === 0
      ? []
      : [colors.bold(title), ...reports.map(({ verdict }, i) => paint[verdict](lines[i] ?? ''))],
    reports.flatMap((report) => remarks(report, summary)),
    verdictText(crosscheckVerdict(summary), style),
  ]);
}

const FIELD_WORDS: Readonly<Record<Field, string>> = {
  verdict: 'the verdict',
  property: 'the violated property',
  generated: 'the number of generated states',
  distinct: 'the number of distinct states',
  depth: 'the depth',
  trace: 'the length of the counterexample',
  graph: 'the graph of states and steps',
};

/** The cells for one engine: verdict, distinct states, depth and time. */
function cells(outcome: Outcome | undefined): readonly string[] {
  if (outcome?.kind !== 'answer') return [outcome?.kind ?? '', '', '', ''];
  const { verdict, distinct, depth, bound, seconds } = outcome.answer;
  const number = (n: number | undefined): string => (n === undefined ? '' : grouped(n));
  // A bounded engine counts steps, not states.
  const steps =
    bound !== undefined ? `<= ${bound}` : depth === undefined ? '' : `${grouped(depth)} st.`;
  return [verdict, number(distinct), outcome.bounded ? steps : number(depth), duration(seconds)];
}

function remarks(
  { subject, outcomes, differences, graph }: Report,
  { repeat, engines }: Summary,
): readonly string[] {
  const noGraph =
    graph !== undefined && 'why' in graph
      ? [`${subject.name}: graphs were not compared: ${graph.why}`]
      : [];
  const words = [...noGraph, ...answersOf(subject, outcomes)];
  if (differences.length === 0) return words;
  const asked = ENGINE_NAMES.filter((name) => outcomes[name]?.kind === 'answer');
  // An engine is no suspect if another source says the same.
  const isAlone = (name: EngineName): boolean =>
    differences.some(({ field, values }) => {
      const all = Object.assign(
        {},
        ...differences.filter((other) => other.field === field).map((other) => other.values),
        values,
      );
      return Object.values(all).filter((value) => value === values[name]).length === 1;
    });
  const suspects = engines.filter(({ name, unsound }) => unsound !== undefined && isAlone(name));
  return [
    ...words,
    ...differences.map(
      (difference) =>
        `${subject.name}: ${FIELD_WORDS[difference.field]} differs: ${differenceText(difference)}`,
    ),
    ...suspects.map(({ unsound }) => `${subject.name}: a possible cause: ${unsound}`),
    ...asked.map((name) => `  ${repeat(subject, name)}`),
  ];
}

/** A line for each engine that did not run, failed or did not finish. */
function answersOf(subject: Subject, outcomes: Report['outcomes']): readonly string[] {
  return ENGINE_NAMES.flatMap((name) => {
    const outcome = outcomes[name];
    if (outcome === undefined) return [];
    if (outcome.kind === 'not run')
      return [`${subject.name}: ${name} did not run: ${firstLine(outcome.why)}`];
    if (outcome.kind === 'failed')
      return [`${subject.name}: ${name} failed: ${outcome.why}`, ...indented(outcome.output)];
    const { verdict, message, complete } = outcome.answer;
    const why = firstLine(message ?? 'no known reason');
    if (verdict === 'ok' && !complete)
      return [`${subject.name}: ${name} did not check all of it: ${why}`];
    return verdict === 'incomplete' ? [`${subject.name}: ${name} did not finish: ${why}`] : [];
  });
}

function differenceText({ values }: Difference): string {
  return Object.entries(values)
    .map(
      ([source, value]) =>
        `${source === 'record' ? 'the record' : source} says ${typeof value === 'number' ? grouped(value) : value}`,
    )
    .join(', ');
}

function firstLine(text: string): string {
  return text.split('\n')[0] ?? '';
}

function indented(text: string): readonly string[] {
  return text === '' ? [] : [text.trimEnd().replace(/^/gm, '    ')];
}

/** The agreements that go beyond the answers of two engines. */
function furtherAgreements(reports: readonly Report[]): readonly string[] {
  const runs = reports.filter(({ subject }) => subject.run !== undefined).length;
  const graphs = reports.flatMap(({ graph }) =>
    graph === undefined || 'why' in graph ? [] : [graph],
  );
  const sum = (f: (graph: (typeof graphs)[number]) => number): string => grouped(sumOf(graphs, f));
  return [
    ...(runs === 0
      ? []
      : [`Apalache repeats the recorded answers of ${counted(runs, 'run')} that only it can make`]),
    ...(graphs.length === 0
      ? []
      : [
          `the graphs of ${counted(graphs.length, 'model')} are the same, ${sum((g) => g.states)} states and ${sum((g) => g.steps)} steps`,
        ]),
  ];
}

function crosscheckVerdict(summary: Summary): Verdict {
  const { verdict, reports, engines, absent, planned, workers, length } = summary;
  const told = engines.map(({ name, version, unsound, capabilities }) => {
    const answered = reports.filter((r) => r.compared.includes(name)).length;
    const within = capabilities.check === 'bounded' ? ` within ${counted(length, 'step')}` : '';
    return `${name} ${version} (${answered} of ${counted(planned, 'model')}${within}${unsound === undefined ? '' : '; this version can miss violations'})`;
  });
  const failure = failureOf(summary);
  const deadlocks = reports.filter(
    ({ subject }) => subject.expected?.verdict === 'deadlock',
  ).length;

  const facts = [
    fact('Compared', ...told, ...(verdict === 'agree' ? furtherAgreements(reports) : [])),
    bound('Not installed', absent.map(({ name }) => name).join(', ')),
    bound('Not shown', failure !== undefined && 'that the engines give the same answers'),
    bound(
      'Not checked',
      workers > 1 &&
        `the depth, and counts at a violation, which vary with ${counted(workers, 'thread')}`,
      deadlocks > 0 && `the states past the expected deadlock of ${counted(deadlocks, 'model')}`,
    ),
    otherSharesFact(summary.shard),
    fact('Time', duration(summary.seconds)),
    commandFact('Repeat', summary.command),
  ];
  return judge([...facts, failure], {
    outcome: 'tested',
    label: 'TESTED',
    // The engines may also agree on a violation.
    summary: `The answers agree on ${counted(planned, 'model')}. This does not show that the properties hold.`,
  });
}

function failureOf({ verdict, reports, engines, absent, planned }: Summary): Note | undefined {
  const count = (wanted: CrosscheckVerdict): number =>
    reports.filter((r) => r.verdict === wanted).length;
  const models = counted(planned, 'model');
  if (verdict === 'disagree') {
    const summary = `The engines or the record disagree on ${count('disagree')} of ${models}.`;
    return finding('FAILED', 'divergence', summary);
  }
  const hasFailed = hasFailedEngine(reports, absent);
  if (verdict === 'agree' && !hasFailed) return undefined;

  const incomplete = (summary: string): Note =>
    unfinished(summary, hasFailed ? EXIT.internal : undefined);
  if (engines.length === 1)
    return incomplete(
      `Nothing was compared, because there is only one engine, ${engines[0]?.name}.`,
    );
  const open = planned - count('agree');
  return open === 0
    ? incomplete('An engine is missing or has failed.')
    : incomplete(`${open} of ${models} were not compared, or an engine failed on them.`);
}
