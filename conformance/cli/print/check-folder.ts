/** Prints the results of `lockstep check FOLDER` as text, as JSON and as findings. */

import { basename, dirname } from 'node:path';
import { auditText, type Mark } from '../../runner/index.ts';
import {
  type Colors,
  cachedText,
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
  grouped,
  INTERRUPTED,
  joinBlocks,
  oneLine,
  roundSeconds,
  sumOf,
} from '../../support/index.ts';
import type { FolderPlan, Row } from '../../workflows/index.ts';
import { EXIT } from '../shared/host.ts';
import { emptyShareFinding } from '../shared/shards.ts';
import { type PageStyle, verdictLines } from './layout.ts';

export interface FolderRun extends Pick<FolderPlan, 'leftOut' | 'foreign'> {
  readonly folder: string;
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

/** An unexpected result comes first, then an error, and then a check that showed too little. */
function folderVerdict({ rows, share }: FolderRun): 'ok' | 'unexpected' | 'error' | 'incomplete' {
  if (rows.some(({ status }) => status === 'unexpected')) return 'unexpected';
  if (rows.some(({ status }) => status === 'error')) return 'error';
  return rows.every(({ status }) => status === 'passed') && (rows.length > 0 || share !== undefined)
    ? 'ok'
    : 'incomplete';
}

export function folderExit(run: FolderRun): number {
  const error = run.rows.find(({ status }) => status === 'error')?.exit ?? EXIT.internal;
  return { ok: EXIT.ok, unexpected: EXIT.divergence, error, incomplete: EXIT.incomplete }[
    folderVerdict(run)
  ];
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
  const failed = run.rows.filter((row) => row.problem !== undefined);
  const interrupted = failed.filter((row) => row.problem?.message === INTERRUPTED);
  const failures = failed.filter((row) => !interrupted.includes(row));
  const partial = run.rows.filter(({ testedElsewhere = [] }) => testedElsewhere.length > 0).length;
  return joinBlocks([
    tableLines(quiet ? failures : run.rows, colors),
    quiet ? [] : warningLines(run.rows, colors),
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
      ...(quiet ? [] : [`Repeat: ${run.command}`]),
      verdictLines(folderClaim(run), reading),
    ],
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
  const more = all.length - MAX_WARNINGS;
  return more > 0
    ? [...all.slice(0, MAX_WARNINGS), `and ${counted(more, 'more warning')}, which --json lists`]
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

function deadlockClaim(rows: readonly Row[]): string {
  const { length } = rows.filter((row) => row.allowsDeadlock);
  return length === 0 ? '' : ` Not checked: deadlock in ${counted(length, 'configuration')}.`;
}

const MAX_UNCHECKED = 3;

/** Names the checks that expected violations cut short. */
function uncheckedClaim(rows: readonly Row[]): string {
  const losses = rows.flatMap(({ config, unchecked }) =>
    unchecked === undefined ? [] : [`${unchecked.join(', ')} in ${oneLine(config)}`],
  );
  if (losses.length === 0) return '';
  const summary = `the other properties of ${counted(losses.length, 'configuration')}, which --json lists`;
  return ` Not checked in all states, because of an expected violation: ${losses.length > MAX_UNCHECKED ? summary : losses.join('; ')}.`;
}

const MAX_NAMED = 10;

/** Names the models that were checked only in part, or not at all. */
function limitedClaim({ rows, leftOut }: Pick<FolderRun, 'rows' | 'leftOut'>): string {
  const groups = {
    'Not run': leftOut,
    'Only simulated': rows.filter(({ isSimulated }) => isSimulated),
    'Cut short by a time limit': rows.filter(({ isCutShort }) => isCutShort),
  };
  const sentences = Object.entries(groups).map(([title, models]) => {
    const names = models.slice(0, MAX_NAMED).map(({ config }) => oneLine(config));
    const more =
      models.length > MAX_NAMED
        ? ` and ${grouped(models.length - MAX_NAMED)} more, which --json lists`
        : '';
    return models.length === 0 ? '' : ` ${title}: ${names.join(', ')}${more}.`;
  });
  return sentences.join('');
}

/** The last line. */
function folderClaim({ folder, rows, leftOut, share, seconds }: FolderRun): string {
  const having = (status: Row['status']): number =>
    rows.filter((row) => row.status === status).length;
  const marked = (mark: Mark): number => leftOut.filter((one) => one.mark === mark).length;
  const some = (...parts: readonly (readonly [count: number, text: string])[]): string =>
    parts.flatMap(([count, text]) => (count === 0 ? [] : [`${grouped(count)} ${text}`])).join(', ');
  const omitted = some(
    [marked('slow'), 'slow (add --include slow)'],
    [marked('skip'), 'skipped (add --include all)'],
  );
  const rest = (omitted === '' ? '' : ` Left out: ${omitted}.`) + limitedClaim({ rows, leftOut });
  const where = `${oneLine(folder)}${share === undefined ? '' : ` (share ${share})`}`;
  if (rows.length === 0 && share !== undefined) return `Share ${share} of this run is empty.`;
  if (rows.length === 0)
    return `Nothing was checked: there is no configuration${rest === '' ? '' : ' to run'} in ${where}.${rest}`;
  const failures = some(
    [having('unexpected'), 'unexpected'],
    [having('error'), 'with an error'],
    [having('incomplete'), 'incomplete'],
    [having('vacuous'), 'vacuous'],
  );
  const warnings = sumOf(rows, (row) => row.warnings.length);
  const states = sumOf(rows, (row) => row.counts.distinct ?? 0);
  const figures = [
    counted(states, 'state'),
    duration(seconds),
    ...(warnings === 0 ? [] : [counted(warnings, 'warning')]),
  ].join(', ');
  const passed = `${grouped(having('passed'))} of ${counted(rows.length, 'configuration')} in ${where} ended as expected`;
  const start = rows.some((row) => row.problem?.message === INTERRUPTED) ? 'Interrupted: ' : '';
  const audited = auditText(...rows.map(({ audit }) => audit));
  return `${start}${passed}${failures === '' ? '' : `; ${failures}`} (${figures}).${deadlockClaim(rows)}${uncheckedClaim(rows)}${rest} ${audited}${cachedText(rows, 'configuration')}`;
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
      unchecked: row.allowsDeadlock ? ['deadlock'] : row.unchecked,
      ...{
        testedElsewhere: row.testedElsewhere,
        bounds: row.bounds,
        audit: row.audit,
        command: row.command,
        check: row.document,
      },
    }),
  );
  const verdict = folderVerdict(run);
  return {
    verdict,
    folder,
    share,
    models,
    leftOut,
    foreign,
    seconds: roundSeconds(seconds),
    message: folderClaim(run),
    command,
  };
}

/** One finding for each configuration, in a suite for each folder. */
export function folderReport(run: FolderRun): Report {
  const of = (config: string, seconds = 0): Pick<Finding, 'suite' | 'name' | 'seconds'> => ({
    suite: dirname(config),
    name: basename(config),
    seconds,
  });
  const checked = run.rows.flatMap(
    ({ config, seconds, status, problem, warnings, cached }): readonly Finding[] => [
      problem === undefined
        ? { ...of(config, seconds), cached, verdict: 'passed' }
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
    claim: folderClaim(run),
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
