/** Prints the result of `lockstep validate` as text, as JSON and as findings. */

import {
  type Unexplained,
  type ValidationResult,
  verdictFields,
  verdictText,
  WIDEST_VALUE,
} from '../../runner/index.ts';
import {
  type Colors,
  colorsFor,
  type Finding,
  type GroupReport,
  NO_EXHIBITS,
  type Place,
  parsePlace,
  problemFinding,
  type Report,
} from '../../runner/index-node.ts';
import {
  counted,
  EXIT,
  grouped,
  joinBlocks,
  oneLine,
  roundSeconds,
  truncate,
} from '../../support/index.ts';
import type { PageStyle } from '../shared/page-style.ts';
import { streamTable } from './validate-streams.ts';
import {
  checksOf,
  firstUnexplained,
  notesOf,
  type ValidateReport,
  validateVerdict,
} from './validate-verdict.ts';

/** The word of the JSON for the verdict of a whole run, or of one group. */
function verdictWord(report: ValidateReport): ValidationResult['verdict'] {
  const { outcome } = validateVerdict(report);
  if (outcome === 'failed') return 'unexplained';
  return outcome === 'incomplete' ? 'incomplete' : 'explained';
}

/** The report as if one group were all that was checked. */
function alone(report: ValidateReport, group: GroupReport): ValidateReport {
  return { ...report, groups: [group], message: group.message, gaps: [] };
}

export function validateDocument(report: ValidateReport): unknown {
  const { protocol, processes, spec, groups, seconds, command, explorer } = report;
  const verdict = verdictWord(report);
  const at = firstUnexplained(report);
  const unknown = groups.find((g) => g.unknown !== undefined)?.unknown;
  const notes = notesOf(report);
  return {
    verdict,
    ...verdictFields(validateVerdict(report)),
    events: report.events,
    seconds: roundSeconds(seconds),
    message: at === undefined ? report.message : undefined,
    at,
    unknown,
    properties: verdict === 'explained' ? checksOf(report) : undefined,
    ...(notes.length === 0 ? {} : { notes }),
    protocol,
    processes,
    spec,
    groups: groups.map((g) => ({
      group: g.group,
      verdict: verdictWord(alone(report, g)),
      events: g.events,
      seconds: roundSeconds(g.seconds),
      message: g.message,
      at: g.at,
      actions: Object.fromEntries(g.actions),
      ...(g.remainder && {
        file: report.runs?.[g.group]?.[0],
        files: report.runs?.[g.group],
        streams: g.streams,
        skew: report.skew ?? 0,
        unlogged: report.unlogged,
        skippedLines: g.remainder.skippedLines,
        timeGoesBackAt: g.remainder.timeGoesBackAt,
        ...g.omissions,
      }),
    })),
    explorer,
    command,
  };
}

function cut(text: string): string {
  return text.length <= WIDEST_VALUE
    ? text
    : `${truncate(text, WIDEST_VALUE + 3)} (${grouped(text.length)} characters)`;
}

function differenceRows(
  { first, ...whole }: Unexplained['differences'][number],
  colors: Colors,
): readonly string[] {
  const { log, spec } = first ?? whole;
  const [noLog, noSpec] = first ? ['none', 'none'] : ['unchanged', 'there is no such variable'];
  const where = first ? `, first at ${oneLine(first.path)}` : '';
  return [
    `  ${colors.bold(oneLine(whole.variable))}${where}`,
    `    log:           ${log === undefined ? noLog : cut(JSON.stringify(log))}`,
    `    specification: ${spec === undefined ? noSpec : cut(spec)}`,
  ];
}

/** Prints an unexplained line, with the specification's values and false guards. */
function unexplainedText(at: Unexplained, colors: Colors): string {
  const rows = at.differences.map((difference) => differenceRows(difference, colors));
  const guards = at.guards.map(({ at: place, text }) => `  ${place}: false here: ${text}`);
  const title = `${colors.bold(`${at.file}:${at.line}`)}: ${colors.red(cut(at.action))}${at.time === undefined ? '' : ` at ${at.time}`}`;
  const notes = [at.earlierRule, at.advice].flatMap((note) =>
    note === undefined ? [] : [`  Note: ${oneLine(note)}`],
  );
  const others = (at.others ?? []).map(
    (other) => `\nAlso blocked: ${unexplainedText(other, colors)}`,
  );
  return [title, `  ${cut(at.message)}`, ...rows.flat(), ...guards, ...notes, ...others].join('\n');
}

/** How often each action was taken, in all groups. */
function actionTable({ groups }: ValidateReport, colors: Colors): string {
  const counts = new Map<string, number>();
  for (const { actions } of groups)
    for (const [name, n] of actions) counts.set(name, (counts.get(name) ?? 0) + n);
  if (counts.size === 0) return '';
  const left = Math.max('action'.length, ...[...counts.keys()].map((name) => name.length));
  const line = (name: string, n: string): string =>
    `${oneLine(name).padEnd(left)}  ${n.padStart(12)}`;
  return [
    colors.bold(line('action', 'lines')),
    ...[...counts].map(([name, n]) => line(name, grouped(n))),
  ].join('\n');
}

function list(title: string, items: readonly string[] = []): string {
  return items.length === 0 ? '' : ` ${title}: ${oneLine(items.join(', '))}.`;
}

/** States what an ordinary log has left uncompared. Returns '' if there is nothing to state. */
function omissionsText({ omissions, remainder, verdict, at, unknown }: GroupReport): string {
  if (omissions === undefined) return '';
  const { unseenVariables, untakenActions } = omissions;
  const { skippedLines = 0 } = remainder ?? {};
  const skipped =
    skippedLines === 0 ? '' : ` Skipped: ${counted(skippedLines, 'line')} without an event.`;
  const soFar = verdict === 'explained' || (at ?? unknown) === undefined ? '' : ' so far';
  const lists = [
    list('Variables shown in part', omissions.partialVariables),
    list(`Variables that no line showed${soFar}`, unseenVariables),
    list(`Parameters that no line showed${soFar}`, omissions.unseenParameters),
    list(`Actions that no line took${soFar}`, untakenActions),
  ];
  return `${skipped}${lists.join('')}`.trimStart();
}

/** A longer reason for an incomplete check does not fit into the last line. */
const MAX_REASON = 68;
const SEE_ABOVE = ' (see above)';

const HOW_TO_MAP =
  '--field NAME=FIELD compares a field, and --action MESSAGE=NAME reads a message as an action.';

export function validateText(report: ValidateReport, { colors, reading }: PageStyle): string {
  const unexplained = report.groups.flatMap(({ at }) =>
    at === undefined ? [] : [unexplainedText(at, colors)],
  );
  const notes = notesOf(report).map((note) => `Note: ${note}`);
  const omitted = report.groups.flatMap((g) =>
    omissionsText(g) === '' ? [] : `${report.ordinary?.[g.group]}: ${omissionsText(g)}`,
  );

  // A long reason often contains options to copy, so it is printed without wrapping.
  const { message = '' } = report;
  const isLong = unexplained.length === 0 && message.length > MAX_REASON;
  const told = isLong
    ? { ...report, message: `${truncate(message, MAX_REASON - SEE_ABOVE.length)}${SEE_ABOVE}` }
    : report;
  const verdict = validateVerdict(told);
  const isUnmapped = verdict.gaps.some(
    ({ of, isAccepted }) => !isAccepted && (of === 'field' || of === 'message'),
  );
  return joinBlocks([
    actionTable(report, colors),
    ...report.groups.map(({ streams = [] }) => streamTable(streams, colors)),
    [...omitted, ...notes],
    ...unexplained,
    isLong ? message : '',
    isUnmapped && verdict.outcome === 'incomplete' ? HOW_TO_MAP : '',
    verdictText(verdict, { colors, reading }),
  ]);
}

export function validateReport(report: ValidateReport): Report {
  return {
    findings: report.groups.flatMap((g) => [
      ...groupFindings(report, g),
      ...omissionsFinding(report, g),
    ]),
    verdict: validateVerdict(report),
    command: report.command,
    exhibits: () => ({
      ...NO_EXHIBITS,
      actions: report.groups.map(({ group, actions }) => ({
        of:
          report.ordinary?.[group] ??
          (report.groups.length === 1
            ? `the logs of ${report.processes.join(', ')}`
            : `group ${group}`),
        actions: [...actions].map(([name, count]) => ({ name, count })),
      })),
    }),
  };
}

/**
 * A remark, because SARIF and the annotations of a failed run do not contain the verdict. Nearly
 * every log omits something, so a pass gets one only for a note.
 */
function omissionsFinding({ spec, runs }: ValidateReport, group: GroupReport): readonly Finding[] {
  const file = runs?.[group.group]?.[0];
  const message = [omissionsText(group), ...group.notes].join(' ').trim();
  if (
    file === undefined ||
    message === '' ||
    (group.verdict === 'explained' && group.notes.length === 0)
  )
    return [];
  const of = { suite: spec, name: `left out of ${file}`, seconds: 0 };
  return [
    problemFinding(of, 'noted', {
      rule: 'coverage',
      message,
      places: [{ file, line: 1, role: 'log' }],
    }),
  ];
}

function groupFindings(whole: ValidateReport, report: GroupReport): readonly Finding[] {
  const { protocol, spec, explorer, ordinary } = whole;
  const { group, message, at, unknown, seconds } = report;
  const { exitCode, summary } = validateVerdict(alone(whole, report));
  const file = ordinary?.[group];
  const of =
    file === undefined
      ? { suite: `logs of ${protocol}`, name: `group ${group}`, seconds }
      : { suite: spec, name: file, seconds };
  if (exitCode === EXIT.ok) return [{ ...of, verdict: 'passed', output: omissionsText(report) }];
  if (exitCode === EXIT.assumption) {
    const places = [{ file: spec, line: 1 }];
    return [problemFinding(of, 'failed', { rule: 'assumption', message: summary, places })];
  }
  if (at === undefined) {
    // Each open gap gets an entry of its own.
    if (message === undefined) return [];
    const place: Place =
      unknown === undefined
        ? { file: spec, line: 1 }
        : { file: unknown.file, line: unknown.line, role: 'log' };
    return [problemFinding(of, 'error', { rule: 'incomplete', message, places: [place] })];
  }
  const places: readonly Place[] = [
    { file: at.file, line: at.line, role: 'log' },
    ...at.guards.map((g) => ({ ...parsePlace(g.at), role: 'specification' })),
  ];
  const reasons = [
    `${at.action}: ${at.message}`,
    ...at.guards.map(({ text }) => `false here: ${text}`),
  ].join('; ');
  return [
    problemFinding(of, 'failed', {
      rule: at.violated === undefined ? 'divergence' : 'safety',
      message: at.earlierRule === undefined ? reasons : `${reasons}. ${at.earlierRule}`,
      places,
      details: unexplainedText(at, colorsFor(false)),
      explorer,
    }),
  ];
}
