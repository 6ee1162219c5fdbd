/** Explains a broken rule. */
import { inspect } from 'node:util';
import { alignColumns, counted, isAnyError, oneLine, truncate } from '../../support/index.ts';
import { isRead } from './clients.ts';
import type { Cluster } from './cluster.ts';
import type { Event } from './events.ts';
import { type Found, scheduleOf } from './findings.ts';
import { definitionOf } from './judge.ts';
import { isLiveness, type RaftRule } from './rules.ts';
import { scheduleText, stepText } from './schedule.ts';
import { eventsUpTo } from './shrink.ts';
import type { View } from './view.ts';

/** A broken rule, as `--json` prints it. */
export interface RaftFinding {
  readonly rule: RaftRule;
  readonly statement: string;
  /** The place of the rule in the specification. */
  readonly source: string;
  readonly schedule: string;
  readonly isRepeatable: boolean;
  /** A URL or a command that opens the run in the explorer. */
  readonly explorer: string | undefined;
}

/** A log shows this many of its newest entries. */
const SHOWN_ENTRIES = 12;
/** A run that could not be shrunk shows this many of its last steps. */
const SHOWN_STEPS = 80;
/** The report of a cluster that makes no progress shows this many steps after the faults. */
const SHOWN_AFTER_FAULTS = 16;

/** The rules that are not written in TLA+. */
const STATEMENTS: Partial<Record<RaftRule, string>> = {
  NoExceptions: 'A node never throws, panics or hangs.',
  RecoversInTime:
    "Timing (section 5.6): once faults end and a majority is up, the nodes' own timers elect a leader, and all apply a new command.",
  LeaderStays: 'Heartbeats (section 5.2): a cluster without faults keeps its leader.',
  ReadsAreLinearizable:
    'Reads (section 8): commands and reads take effect in one order, each between its request and its answer.',
};

export function findingOf(
  rule: RaftRule,
  { run, isRepeatable }: Found,
  explorer: string | undefined,
): RaftFinding {
  const { place, comment } = definitionOf(
    rule === 'Progress' ? 'AllHaveCommitted' : rule in STATEMENTS ? 'Observe' : rule,
  );
  const statement = STATEMENTS[rule] ?? comment;
  return {
    rule,
    statement,
    source: place,
    schedule: scheduleText(scheduleOf(run, rule)),
    isRepeatable,
    explorer,
  };
}

export function findingText(
  { rule, statement, schedule, isRepeatable, explorer }: RaftFinding,
  run: Cluster,
  isChild: boolean,
  commandLine?: string,
): string {
  const events = eventsUpTo(run, rule);
  const healing = isLiveness(rule) ? run.events.slice(events.length) : [];
  const lines = [...events, ...healing.slice(0, SHOWN_AFTER_FAULTS)].map((event, i) =>
    eventText(event, i + 1, run),
  );
  const explanation = run.explanations.get(rule);
  const cause = rule === 'NoExceptions' ? failureText(run) : explanation && oneLine(explanation);
  const stuck = [
    `     The faults end${run.down.length === 0 ? '' : `, with ${run.down.join(' and ')} down`}. Messages still in flight are lost, and later ones arrive in order.`,
    ...lines.slice(events.length),
    `     ${explanation ?? `There is no progress after ${counted(healing.length, 'such step')}.`}`,
    ...(run.messages.length === 0 && commandLine === undefined
      ? [
          '     No node sent a message. Check that the binding starts the node, drives its timers, and passes on what it sends.',
        ]
      : []),
  ];
  return [
    `${rule} is violated after ${counted(events.length, 'step')}${isLiveness(rule) ? ' with faults' : ''}.`,
    statement,
    '',
    ...(events.length > SHOWN_STEPS ? ['     ...'] : []),
    ...lines.slice(0, events.length).slice(-SHOWN_STEPS),
    ...(isLiveness(rule) ? stuck : cause === undefined ? [] : ['', cause]),
    '',
    ...alignColumns(tableOf(run), () => false),
    '',
    ...(isRepeatable
      ? []
      : [
          'These steps did not break the rule every time. The code may use a real clock, threads or unseeded random numbers.',
        ]),
    repeatText(schedule, isChild, commandLine),
    ...(explorer === undefined ? [] : [`See it: ${explorer}`]),
  ].join('\n');
}

function repeatText(schedule: string, isChild: boolean, commandLine: string | undefined): string {
  if (commandLine !== undefined) return `To repeat it:\n  ${commandLine} --schedule "${schedule}"`;
  if (isChild)
    return `To repeat it in every run, add to the binding:\n  "schedules": ["${schedule}"]`;
  return `To repeat it in a test:\n  await expectLockstep(binding, { schedule: '${schedule}' });`;
}

function tableOf(run: Cluster): readonly (readonly string[])[] {
  const isHidden = run.supports('hiddenLog');
  const rows = run.setup.names.map((name) => {
    const view = run.view(name);
    const rest = isHidden
      ? [listText(view.applied ?? [])]
      : [String(view.commitIndex), logText(view)];
    return [name, view.state.toLowerCase(), String(view.term), ...rest];
  });
  if (isHidden) return [['node', 'role', 'term', 'applied'], ...rows];
  const committed = ['committed', '', '', '', logText({ log: run.committed, snapshotIndex: 0 })];
  return [['node', 'role', 'term', 'commitIndex', 'log (command@term)'], ...rows, committed];
}

function eventText(
  { step, received, sent, request, answers, before, after }: Event,
  number: number,
  run: Cluster,
): string {
  const { nodes } = run.setup;
  const isHidden = run.supports('hiddenLog');
  const was = factsOf(before, isHidden);
  const is = factsOf(after, isHidden);
  const isRequestShown =
    request === undefined || (!isHidden && after.log.at(-1)?.value === request);
  const changes = [
    ...(isRequestShown ? [] : [`gets ${request}`]),
    ...is.filter((fact, i) => fact !== was[i]),
    ...answers.map(({ id, value }) =>
      isRead(id) ? `answers ${id} with ${value || 'no command'}` : `acknowledges ${id}`,
    ),
  ];
  if ((step.type === 'timer' || step.type === 'wait' || step.hold) && sent.length > 0)
    changes.push(`sends to ${[...new Set(sent.map(({ node }) => node))].join(' ')}`);
  if (step.hold === 'overlap') changes.push('handles this together with its next step');
  else if (step.hold)
    changes.push(
      typeof step.hold === 'number'
        ? 'waits for its storage or state machine'
        : 'one goroutine is delayed',
    );
  const head = `${String(number).padStart(3)}. ${stepText(step).padEnd(16)} ${changes.length === 0 ? '' : `${step.node}: ${changes.join(', ')}`}`;
  return [
    head.trimEnd(),
    ...(received === undefined ? [] : [`       ${messageText(nodes.content(received.body))}`]),
  ].join('\n');
}

function factsOf(view: View, isHidden: boolean): readonly string[] {
  const { state, term, commitIndex, members, applied = [] } = view;
  const voters = `members ${members.map(listText).join(' and ')}`;
  return [
    state.toLowerCase(),
    `term ${term}`,
    ...(isHidden
      ? [`snapshot to index ${view.snapshotIndex}`]
      : [`log ${logText(view)}`, `commitIndex ${commitIndex}`]),
    `applied ${listText(applied)}`,
    voters,
  ];
}

export function messageText(content: unknown): string {
  const text =
    typeof content === 'string'
      ? content
      : inspect(content, { depth: 4, breakLength: Number.POSITIVE_INFINITY, compact: true });
  return oneLine(truncate(text, 240));
}

function logText({ log, snapshotIndex }: Pick<View, 'log' | 'snapshotIndex'>): string {
  const entries = listText(
    log.slice(snapshotIndex).map(({ term, value }) => `${truncate(value, 24)}@${term}`),
  );
  return snapshotIndex === 0 ? entries : `snapshot to index ${snapshotIndex} + ${entries}`;
}

function listText(items: readonly string[]): string {
  const earlier = items.length > SHOWN_ENTRIES ? `${items.length - SHOWN_ENTRIES} earlier, ` : '';
  return oneLine(`[${earlier}${items.slice(-SHOWN_ENTRIES).join(' ')}]`);
}

function failureText({ failure }: Cluster): string {
  return errorText(`The step fails: ${failure?.error}`, failure?.cause);
}

/** A message, followed by the top of an error's stack. */
export function errorText(message: string, error: unknown): string {
  const frames = isAnyError(error)
    ? (error.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line))
    : [];
  return [...message.split('\n'), ...frames.slice(0, 4)].map(oneLine).join('\n  ');
}
