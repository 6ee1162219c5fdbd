/** Prints the results of `lockstep check FOLDER` as text, as JSON and as findings. */

import { basename, dirname } from 'node:path';
import {
  auditFact,
  bound,
  type Claim,
  commandFact,
  fact,
  finding,
  gapDocument,
  judge,
  type Mark,
  type Note,
  stoppedVerdict,
  unfinished,
  unfinishedFact,
  type Verdict,
  verdictFields,
  verdictLine,
  verdictText,
  withFacts,
} from '../../runner/index.ts';
import {
  type Colors,
  cachedFact,
  type Exhibits,
  type Finding,
  NO_EXHIBITS,
  problemFinding,
  type Report,
} from '../../runner/index-node.ts';
import {
  alignColumns,
  counted,
  duration,
  groupBy,
  grouped,
  INTERRUPTED,
  joinBlocks,
  oneLine,
  roundSeconds,
  sumOf,
} from '../../support/index.ts';
import type { FolderPlan, Row } from '../../workflows/index.ts';
import { EXIT } from '../shared/host.ts';
import type { PageStyle } from '../shared/page-style.ts';
import { emptyShareFinding, emptyShareVerdict } from '../shared/shards.ts';

export interface FolderRun extends Pick<FolderPlan, 'leftOut' | 'foreign'> {
  readonly folder: string;
  /** The models outside the run whose further states may close a gap that is still open. */
  readonly unfinished: readonly string[];
  readonly rows: readonly Row[];
  readonly failOnVacuity: boolean;
  /**
   * Set if the rows are only one machine's share. A share may be empty, if there are more machines
   * than models.
   */
  readonly share?: string;
  readonly seconds: number;
  readonly command: string;
}

/** The field `verdict` of the JSON document. */
function statusOf({ exitCode, outcome }: Verdict): 'ok' | 'unexpected' | 'error' | 'incomplete' {
  if (outcome === 'failed') return 'unexpected';
  if (exitCode === EXIT.ok) return 'ok';
  return exitCode === EXIT.incomplete ? 'incomplete' : 'error';
}

/** An edit often changes the counts of many models, and these must not hide what it has broken. */
const URGENCY: readonly (Row['surprise'] | Row['status'])[] = [
  'violation',
  'no violation',
  'error',
  'counts',
];

function mostUrgentFirst(rows: readonly Row[]): readonly Row[] {
  const rank = ({ status, surprise }: Row): number => {
    const index = URGENCY.indexOf(surprise ?? status);
    return index < 0 ? URGENCY.length : index;
  };
  return rows.toSorted((a, b) => rank(a) - rank(b));
}

export interface FolderStyle extends PageStyle {
  /** Print only the models that did not pass, without their counterexamples. */
  readonly quiet: boolean;
}

/**
 * Further failures get only their message and a command, so that a mistake in a shared module does
 * not print hundreds of traces.
 */
const MAX_DETAILED = 5;
const MAX_WARNINGS = 10;

export function folderText(run: FolderRun, { colors, reading, quiet }: FolderStyle): string {
  const failed = mostUrgentFirst(run.rows).filter((row) => row.problem !== undefined);
  const interrupted = failed.filter((row) => row.stoppedBy === 'user');
  const failures = failed.filter((row) => !interrupted.includes(row));
  const partial = run.rows.filter(({ testedElsewhere = [] }) => testedElsewhere.length > 0).length;
  const verdict = folderVerdict(run);
  return joinBlocks([
    tableLines(quiet ? failures : run.rows.filter((row) => !row.notRun), colors),
    quiet ? [] : warningLines(run.rows, colors),
    // The verdict of a failed run lists no gaps.
    quiet || verdict.outcome !== 'failed' ? [] : gapLines(run.rows, colors),
    ...failures.map((row, i) => failureLines(row, !quiet && i < MAX_DETAILED, colors)),
    [
      ...(run.foreign.length === 0
        ? []
        : [`Not TLC configurations: ${run.foreign.map(oneLine).join(', ')}`]),
      ...(quiet || partial === 0
        ? []
        : [
            `In ${counted(partial, 'model')}, a property or a part of one is only tested by another model; --json lists them.`,
          ]),
    ],
    verdictText(verdict, { colors, reading, quiet }),
  ]);
}

function label({ status }: Row): string {
  return status === 'passed' ? 'ok' : status.toUpperCase();
}

function paint({ status }: Row, colors: Colors): (text: string) => string {
  return status === 'passed' ? colors.green : status === 'incomplete' ? colors.yellow : colors.red;
}

function tableLines(rows: readonly Row[], colors: Colors): readonly string[] {
  if (rows.length === 0) return [];
  const cells = rows.map((row) => [
    label(row),
    oneLine(row.config),
    oneLine(basename(row.spec ?? '', '.tla')),
    row.found ?? '',
    row.counts.distinct === undefined ? '' : grouped(row.counts.distinct),
    row.cached ? 'cached' : row.seconds === 0 ? '' : duration(row.seconds),
  ]);
  const [head = '', ...lines] = alignColumns(
    [['result', 'configuration', 'module', 'verdict', 'states', 'time'], ...cells],
    (n) => n > 3,
  );
  return [
    colors.bold(head),
    ...rows.map((row, i) => (lines[i] ?? '').replace(/^\w+/, paint(row, colors))),
  ];
}

function warningLines(rows: readonly Row[], colors: Colors): readonly string[] {
  const all = rows.flatMap(({ config, warnings }) =>
    warnings.map(({ message, places: [place] }) => {
      const at =
        place === undefined || place.file === config
          ? ''
          : `${oneLine(place.file)}:${place.line}: `;
      return `${colors.yellow('Warning')} ${oneLine(config)}: ${at}${message}`;
    }),
  );
  return firstLines(all, 'warning');
}

function gapLines(rows: readonly Row[], colors: Colors): readonly string[] {
  const all = rows.flatMap(({ config, gaps = [] }) =>
    gaps
      .filter(({ isAccepted }) => !isAccepted)
      .map(({ text }) => `${colors.yellow('Gap')} ${oneLine(`${config}: ${text}`)}`),
  );
  return firstLines(all, 'gap');
}

function firstLines(all: readonly string[], noun: string): readonly string[] {
  const more = all.length - MAX_WARNINGS;
  return more > 0
    ? [...all.slice(0, MAX_WARNINGS), `and ${counted(more, `more ${noun}`)}, which --json lists`]
    : all;
}

function failureLines(row: Row, isDetailed: boolean, colors: Colors): readonly string[] {
  const { config, problem, command } = row;
  const { message = '', details = '' } = problem ?? {};
  // The details of an error begin with its location and its message.
  const isInDetails = isDetailed && details.split('\n', 1)[0]?.endsWith(message) === true;
  return [
    `${paint(row, colors)(colors.bold(label(row)))} ${oneLine(config)}${isInDetails ? '' : `: ${message}`}`,
    ...(isDetailed && details !== '' ? [details] : []),
    ...(command === undefined ? [] : [`Check it alone: ${command}`]),
  ];
}

const MAX_UNCHECKED = 3;

/** Names the checks that expected violations cut short. */
function uncheckedText(rows: readonly Row[]): string {
  const losses = rows.flatMap(({ config, unchecked }) =>
    unchecked === undefined ? [] : [`${unchecked.join(', ')} in ${config}`],
  );
  if (losses.length === 0) return '';
  const summary = `the other properties of ${counted(losses.length, 'configuration')}, which --json lists`;
  return `past an expected violation: ${losses.length > MAX_UNCHECKED ? summary : losses.join('; ')}`;
}

const MAX_NAMED = 10;

/** A title and the names of some models, or '' if there is no model. */
function named(title: string, models: readonly Pick<Row, 'config'>[]): string {
  const names = models.slice(0, MAX_NAMED).map(({ config }) => config);
  const rest = models.length - MAX_NAMED;
  const more = rest > 0 ? ` and ${grouped(rest)} more, which --json lists` : '';
  return models.length === 0 ? '' : `${title}: ${names.join(', ')}${more}`;
}

function folderVerdict(run: FolderRun): Verdict {
  const { folder, rows, leftOut, share, seconds, command } = run;
  if (rows.length === 0 && share !== undefined) return emptyShareVerdict(share);

  const marked = (mark: Mark, title: string): string => {
    const models = leftOut.filter((one) => one.mark === mark);
    return named(`${grouped(models.length)} ${title}`, models);
  };
  const deadlocks = rows.filter((row) => row.allowsDeadlock).length;
  const partlyTested = rows.filter((row) =>
    row.warnings.some(({ parts }) => parts !== undefined),
  ).length;
  const notChecked = bound(
    'Not checked',
    deadlocks > 0 && `deadlock in ${counted(deadlocks, 'configuration')}`,
    uncheckedText(rows),
    marked('slow', 'slow (add --include slow)'),
    marked('skip', 'skipped (add --include all)'),
    partlyTested > 0 &&
      `parts of properties in ${counted(partlyTested, 'configuration')}, which --json lists`,
    share !== undefined && `the other shares; this is share ${share}`,
    share !== undefined && 'the gaps that another model may close, which merge decides',
  );
  if (rows.length === 0) {
    const reason = `there is no configuration${leftOut.length === 0 ? '' : ' to run'} in ${folder}`;
    return withFacts(stoppedVerdict(reason), notChecked);
  }

  const notRun = rows.filter((row) => row.notRun);
  const violations = rows.filter(({ surprise }) => surprise === 'violation');
  const facts = [
    fact('Checked', ...tallyOf(run)),
    fact(
      'Violated',
      ...[...groupBy(violations, ({ found = '' }) => found)].map(([found, some]) =>
        named(found.replace(/^violates /, ''), some),
      ),
    ),
    bound(
      'Limits',
      named(
        'only simulated',
        rows.filter((row) => row.isSimulated),
      ),
      named(
        'cut short at a number of states',
        rows.filter((row) => row.isCutShort),
      ),
      ...[...groupBy(rows, (row) => row.unproved)].map(([why, some]) => why && named(why, some)),
    ),
    notChecked,
    unfinishedFact(run.unfinished),
    bound('Not run', named(counted(notRun.length, 'model'), notRun)),
    auditFact(...rows.map(({ audit }) => audit)),
    cachedFact(rows, 'configuration'),
    fact('Time', duration(seconds)),
    commandFact('Repeat', command),
  ];
  const gaps = rows.flatMap((row) => row.gaps ?? []);
  return judge([...facts, failureOf(run), ...gaps], claimOf(run));
}

/** Counts the configurations by their results, and their states. */
function tallyOf({ folder, rows }: FolderRun): readonly string[] {
  const having = (status: Row['status']): number =>
    rows.filter((row) => row.status === status).length;
  const failures = (['unexpected', 'error', 'incomplete', 'vacuous'] as const)
    .filter((status) => having(status) > 0)
    .map((status) => `${grouped(having(status))} ${status === 'error' ? 'with an error' : status}`);
  const passed = `${grouped(having('passed'))} of ${counted(rows.length, 'configuration')}`;
  const states = sumOf(rows, (row) => row.counts.distinct ?? 0);
  return [
    `${passed} in ${folder} ended as expected${failures.length === 0 ? '' : `; ${failures.join(', ')}`}`,
    counted(states, 'state'),
  ];
}

function failureOf({ rows }: FolderRun): Note | undefined {
  const failed = mostUrgentFirst(rows).filter(({ problem }) => problem !== undefined);
  const worst = failed.find(({ status }) => status === 'unexpected') ?? failed[0];
  if (worst === undefined) return undefined;

  const { status } = worst;
  const isInterrupted = rows.some((row) => row.stoppedBy === 'user');
  const notRun = rows.filter((row) => row.notRun).length;
  const skipped = notRun === 0 ? '' : `${counted(notRun, 'model')} never ran; `;
  if (status !== 'unexpected' && status !== 'error' && isInterrupted)
    return unfinished(`Inconclusive: ${skipped}${INTERRUPTED}.`);
  // Further sentences of the message are advice, which is printed above.
  const [cause] = (worst.problem?.message ?? worst.status).split(/\.?\n|\. (?=[A-Z])|\.$/);
  const summary = `${basename(worst.config)}: ${cause}${cause?.endsWith('?') ? '' : '.'}`;
  if (status === 'unexpected') return finding('UNEXPECTED', 'divergence', summary);
  return unfinished(summary, status === 'error' ? (worst.exit ?? EXIT.internal) : undefined);
}

function claimOf({ rows, leftOut, share }: FolderRun): Claim {
  // An expected violation ends its search early, so it counts as a test.
  const exhaustive = rows.filter((row) => row.isExhaustive).length;
  if (exhaustive === rows.length && leftOut.length === 0 && share === undefined) {
    const summary =
      'Checked every state within the bounds of each configuration, and found no violation.';
    return { outcome: 'exhaustive', label: 'OK', summary };
  }
  const holding = `${counted(exhaustive, 'model holds within its', 'models hold within their')} bounds`;
  const summary =
    exhaustive === 0
      ? 'No unexpected result. This is not exhaustive.'
      : `No unexpected result. ${holding}; the rest is not exhaustive.`;
  return { outcome: 'tested', label: 'TESTED', summary };
}

export function folderDocument(run: FolderRun): object {
  const { folder, rows, leftOut, foreign, share, seconds, command } = run;
  const models = rows.map(
    ({
      config,
      spec,
      expected,
      status,
      found,
      counts,
      seconds: time,
      problem,
      warnings,
      ...row
    }) => ({
      ...{
        config,
        spec,
        status,
        expected,
        found,
        ...counts,
        seconds: roundSeconds(time),
        cached: row.cached,
      },
      ...{ message: problem?.message, details: problem?.details, places: problem?.places },
      warnings: warnings.map(({ rule, message, places }) => ({ rule, message, places })),
      simulated: row.isSimulated,
      cutShort: row.isCutShort,
      unproved: row.unproved,
      unchecked: row.allowsDeadlock ? ['deadlock'] : row.unchecked,
      ...{
        gaps: row.gaps?.length ? row.gaps.map(gapDocument) : undefined,
        testedElsewhere: row.testedElsewhere,
        bounds: row.bounds,
        audit: row.audit,
        command: row.command,
        check: row.document,
      },
    }),
  );
  const notRun = rows.filter((row) => row.notRun).map(({ config }) => config);
  const verdict = folderVerdict(run);
  return {
    verdict: statusOf(verdict),
    ...verdictFields(verdict),
    folder,
    share,
    models,
    notRun: notRun.length === 0 ? undefined : notRun,
    leftOut,
    foreign,
    seconds: roundSeconds(seconds),
    message: verdictLine(verdict),
    command,
  };
}

const PASSED = { verdict: 'passed' } as const;
const HAS_GAP = { verdict: 'undecided', message: 'the model has a gap' } as const;

/** One finding for each configuration, in a suite for each folder. */
export function folderReport(run: FolderRun): Report {
  const of = (config: string, seconds = 0): Pick<Finding, 'suite' | 'name' | 'seconds'> => ({
    suite: dirname(config),
    name: basename(config),
    seconds,
  });
  const checked = mostUrgentFirst(run.rows).flatMap(
    ({ config, seconds, status, problem, warnings, cached }): readonly Finding[] => [
      problem === undefined
        ? { ...of(config, seconds), cached, ...(status === 'passed' ? PASSED : HAS_GAP) }
        : problemFinding(
            { ...of(config, seconds), cached },
            status === 'unexpected' || status === 'vacuous' ? 'failed' : 'error',
            problem,
          ),
      ...warnings.map((warning, i) =>
        problemFinding(
          { ...of(config), name: `${basename(config)}, warning ${i + 1}` },
          'noted',
          warning,
        ),
      ),
    ],
  );
  const leftOut = run.leftOut.map(
    ({ config, mark }): Finding => ({
      ...of(config),
      verdict: 'undecided',
      message: `left out, because it is marked ${mark}`,
    }),
  );
  const empty =
    run.rows.length === 0 && run.share !== undefined ? [emptyShareFinding(run.share)] : [];
  return {
    findings: [...checked, ...empty, ...leftOut],
    verdict: folderVerdict(run),
    command: run.command,
    exhibits: () => exhibitsOf(run),
  };
}

function exhibitsOf({ rows }: FolderRun): Exhibits {
  const models = rows.map(
    ({ config, spec = config, status, found = status, counts, seconds, bounds = '' }) => ({
      ...{
        name: config,
        of: dirname(spec),
        verdict: found,
        good: status === 'passed',
        seconds,
        bounds,
        levels: [],
      },
      ...{ states: counts.distinct ?? 0, steps: counts.generated ?? 0, depth: counts.depth ?? 0 },
    }),
  );
  return {
    ...NO_EXHIBITS,
    models,
    ways: rows.flatMap(({ ways = [] }) => ways).slice(0, MAX_DETAILED),
  };
}
