/** Prints the result of `lockstep validate` as text, as JSON and as findings. */

import { basename } from 'node:path';
import {
  bound,
  type ConfiguredChecks,
  commandFact,
  type Fact,
  fact,
  finding,
  judge,
  type Note,
  propertyTitle,
  type Unexplained,
  unfinished,
  type Verdict,
  verdictFields,
  verdictText,
  WIDEST_VALUE,
} from '../../runner/index.ts';
import {
  type Colors,
  colorsFor,
  type Finding,
  type GroupReport,
  type LogsResult,
  NO_EXHIBITS,
  type Place,
  parsePlace,
  problemFinding,
  type Report,
} from '../../runner/index-node.ts';
import {
  counted,
  duration,
  grouped,
  joinBlocks,
  oneLine,
  roundSeconds,
  sumOf,
  truncate,
} from '../../support/index.ts';
import type { PageStyle } from '../shared/page-style.ts';
import { orderAssumptions, orderWarning, streamTable } from './validate-streams.ts';

export interface ValidateReport extends LogsResult {
  /** The number of explained actions in all groups. */
  readonly events: number;
  readonly seconds: number;
  /** The number of unlogged steps that were allowed before each line. */
  readonly unlogged: number;
  /** In milliseconds, if the option was given. */
  readonly skew: number | undefined;
  /**
   * The command that opens the first unexplained line in the explorer. Undefined if the explorer
   * cannot read these logs.
   */
  readonly explorer: string | undefined;
  /** The command that repeats the run. */
  readonly command: string;
}

export function firstUnexplained({ groups }: ValidateReport): Unexplained | undefined {
  return groups.find(({ at }) => at !== undefined)?.at;
}

function notesOf({ groups, notes = [] }: ValidateReport): readonly string[] {
  return [...notes, ...new Set(groups.flatMap((group) => group.notes))];
}

export function validateDocument(report: ValidateReport): unknown {
  const { verdict, message, protocol, processes, spec, groups, seconds, command, explorer } =
    report;
  const at = firstUnexplained(report);
  const unknown = groups.find((g) => g.unknown !== undefined)?.unknown;
  const notes = notesOf(report);
  return {
    verdict,
    ...verdictFields(validateVerdict(report)),
    events: report.events,
    seconds: roundSeconds(seconds),
    message,
    at,
    unknown,
    properties: verdict === 'explained' ? checksOf(report) : undefined,
    ...(notes.length === 0 ? {} : { notes }),
    protocol,
    processes,
    spec,
    groups: groups.map((g) => ({
      group: g.group,
      verdict: g.verdict,
      events: g.events,
      seconds: roundSeconds(g.seconds),
      message: g.message,
      at: g.at,
      actions: Object.fromEntries(g.actions),
      ...(g.omissions && {
        file: report.runs?.[g.group]?.[0],
        files: report.runs?.[g.group],
        streams: g.streams,
        skew: report.skew ?? 0,
        unlogged: report.unlogged,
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

/** A property counts as checked only if every group has checked it. */
function checksOf({ groups }: ValidateReport): ConfiguredChecks {
  const all = groups.flatMap(({ properties }) => properties ?? []);
  const union = (key: Exclude<keyof ConfiguredChecks, 'isOnlyBehaviour'>): readonly string[] => [
    ...new Set(all.flatMap((one) => one[key])),
  ];
  const notChecked = union('notChecked');
  const checked = union('checked').filter((title) => !notChecked.includes(title));
  return {
    checked,
    notChecked,
    notApplied: union('notApplied'),
    falseAssumptions: union('falseAssumptions'),
    isOnlyBehaviour: all.every((one) => one.isOnlyBehaviour),
  };
}

function list(title: string, items: readonly string[] = []): string {
  return items.length === 0 ? '' : ` ${title}: ${oneLine(items.join(', '))}.`;
}

/** States what an ordinary log has left uncompared. Returns '' if there is nothing to state. */
function omissionsText({ omissions, verdict, at, unknown }: GroupReport): string {
  if (omissions === undefined) return '';
  const { skippedLines, ignoredFields, unseenVariables, untakenActions } = omissions;
  const kind = omissions.skippedMessages?.length
    ? 'without an action of the specification'
    : 'with neither an action nor a variable';
  const skipped = skippedLines === 0 ? '' : ` Skipped: ${counted(skippedLines, 'line')} ${kind}.`;
  const soFar = verdict === 'explained' || (at ?? unknown) === undefined ? '' : ' so far';
  const messages = omissions.skippedMessages?.map((text) =>
    text === '...' ? 'and others' : JSON.stringify(text),
  );
  const lists = [
    list('Skipped messages', messages),
    list('Ignored fields', ignoredFields),
    list('Also explained with', omissions.possibleArguments),
    list('Variables shown in part', omissions.partialVariables),
    list(`Variables that no line showed${soFar}`, unseenVariables),
    list(`Parameters that no line showed${soFar}`, omissions.unseenParameters),
    list('Compared only in the branches that choose them', omissions.optionalChoices),
    list(`Actions that no line took${soFar}`, untakenActions),
  ];
  return `${skipped}${lists.join('')}`.trimStart();
}

/** What the logs of a pass have shown about the properties of the configuration. */
function propertyFacts(checks: ConfiguredChecks): readonly Fact[] {
  const listed = (names: readonly string[], remark: string): string =>
    names.length === 0 ? '' : `${names.join(', ')}${remark}`;
  const where = checks.isOnlyBehaviour
    ? ' in the states of the logs'
    : ' in one behaviour, but not in others that may explain the logs too';
  return [
    fact('Checked', listed(checks.checked, where)),
    bound('Warning', listed(checks.falseAssumptions, ': false for the constants of the logs')),
    bound('Not applied', checks.notApplied.join(', ')),
    bound('Not checked', checks.notChecked.join(', '), 'anything that the logs do not record'),
  ];
}

function validateVerdict(report: ValidateReport): Verdict {
  const { verdict, processes, spec, groups, unlogged, skew } = report;
  const of = processes.length === 0 ? '' : ` of ${processes.join(', ')}`;
  const unit = report.ordinary === undefined ? 'action' : 'line';
  const parts = report.ordinary === undefined ? 'groups' : 'separate runs';
  const size = `${counted(report.events, unit)}${of}${groups.length < 2 ? '' : ` in ${groups.length} ${parts}`}`;
  const unseen = [...new Set(groups.flatMap((g) => g.omissions?.unseenVariables ?? []))];
  const unseenArguments = [...new Set(groups.flatMap((g) => g.omissions?.unseenParameters ?? []))];
  const afterCrash = Object.entries(groups[0]?.omissions?.unloggedBefore ?? {})
    .filter(
      ([action]) => verdict === 'unexplained' || groups.some(({ actions }) => actions.has(action)),
    )
    .map(
      ([action, steps]) =>
        `a crash may have lost the lines of up to ${counted(steps, 'step')} before each ${action}`,
    );
  const skipped = notesOf(report).length + sumOf(groups, (g) => g.omissions?.skippedLines ?? 0);

  const facts = [
    fact('Model', spec),
    fact('Compared', verdict === 'explained' ? size : `${size} without a difference`),
    bound(
      'Assumed',
      ...orderAssumptions(verdict === 'incomplete' ? [] : (groups[0]?.streams ?? []), skew ?? 0),
      unlogged > 0 && `up to ${counted(unlogged, 'unlogged step')} may precede each line`,
      ...afterCrash,
      verdict === 'unexplained' &&
        afterCrash.length > 0 &&
        'no missing step is needed earlier than a line shows it (flush each line to be sure)',
    ),
    bound('Warning', ...groups.map((g) => orderWarning(g, report.runs?.[g.group]?.[0], skew))),
    bound(
      'Not compared',
      verdict === 'explained' &&
        unseen.length > 0 &&
        `${unseen.join(', ')}, which no line of a log showed`,
      verdict === 'explained' &&
        unseenArguments.length > 0 &&
        `${unseenArguments.join(', ')}, so any argument was allowed (--field names one)`,
    ),
    bound('Limits', skipped > 0 && 'some input was skipped'),
    ...(verdict === 'explained' ? propertyFacts(checksOf(report)) : []),
    fact('Time', duration(report.seconds)),
    commandFact('See it', report.explorer),
    commandFact('Repeat', report.command),
  ];
  return judge([...facts, failureOf(report)], {
    outcome: 'tested',
    label: 'EXPLAINED',
    summary: 'The logs are a behaviour of the specification. This is not a proof for other runs.',
  });
}

function failureOf(report: ValidateReport): Note | undefined {
  const { verdict, message = 'the check is incomplete' } = report;
  if (verdict === 'explained') return undefined;
  if (verdict === 'incomplete') return unfinished(`Not fully checked: ${message}.`);

  const at = firstUnexplained(report);
  // The report above has the whole path, which could push the cause out of the last line.
  const line = `${basename(at?.file ?? '')}:${at?.line}`;
  if (at?.violated === undefined) {
    const summary = `No behaviour of the specification explains ${line}.`;
    return finding('UNEXPLAINED', 'divergence', summary);
  }
  const summary = `The logs fit up to ${line}, where ${propertyTitle(at.violated)} does not hold.`;
  return finding('VIOLATED', 'safety', summary);
}

/** A longer reason for an incomplete check does not fit into the last line. */
const MAX_REASON = 68;
const SEE_ABOVE = ' (see above)';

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
  const isLong = report.verdict === 'incomplete' && message.length > MAX_REASON;
  const told = isLong
    ? { ...report, message: `${truncate(message, MAX_REASON - SEE_ABOVE.length)}${SEE_ABOVE}` }
    : report;
  const verdict = verdictText(validateVerdict(told), { colors, reading });
  return joinBlocks([
    actionTable(report, colors),
    ...report.groups.map(({ streams = [] }) => streamTable(streams, colors)),
    [...omitted, ...notes],
    ...unexplained,
    isLong ? message : '',
    verdict,
  ]);
}

export function validateReport(report: ValidateReport): Report {
  return {
    findings: report.groups.flatMap((g) => [
      groupFinding(report, g),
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

function groupFinding(
  { protocol, spec, explorer, ordinary }: ValidateReport,
  report: GroupReport,
): Finding {
  const { group, verdict, message, at, unknown, seconds } = report;
  const file = ordinary?.[group];
  const of =
    file === undefined
      ? { suite: `logs of ${protocol}`, name: `group ${group}`, seconds }
      : { suite: spec, name: file, seconds };
  if (verdict === 'explained') return { ...of, verdict: 'passed', output: omissionsText(report) };
  if (at === undefined)
    return problemFinding(of, 'error', {
      rule: 'incomplete',
      message: message ?? 'the check is incomplete',
      places: [
        unknown === undefined
          ? { file: spec, line: 1 }
          : { file: unknown.file, line: unknown.line, role: 'log' },
      ],
    });
  const places: readonly Place[] = [
    { file: at.file, line: at.line, role: 'log' },
    ...at.guards.map((g) => ({ ...parsePlace(g.at), role: 'specification' })),
  ];
  const reasons = [
    `${at.action}: ${at.message}`,
    ...at.guards.map(({ text }) => `false here: ${text}`),
  ].join('; ');
  return problemFinding(of, 'failed', {
    rule: at.violated === undefined ? 'divergence' : 'safety',
    message: at.earlierRule === undefined ? reasons : `${reasons}. ${at.earlierRule}`,
    places,
    details: unexplainedText(at, colorsFor(false)),
    explorer,
  });
}
