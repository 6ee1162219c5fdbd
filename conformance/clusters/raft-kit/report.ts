/** Explains a broken rule. */
import { counted, isAnyError, oneLine } from '../../support/index.ts';
import type { Cluster } from './cluster.ts';
import type { Event } from './events.ts';
import { type Found, isStuck, scheduleOf } from './findings.ts';
import { definitionOf } from './judge.ts';
import { isLiveness, type RaftRule } from './rules.ts';
import { scheduleText } from './schedule.ts';
import { eventsUpTo } from './shrink.ts';
import { eventText, functionsText, type Logs, logsOf, statesTable } from './step-text.ts';
import { suspectsOf, suspectsOfLostLeader } from './suspects.ts';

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
  /** What the run may need besides elections, including its steps after the faults. */
  readonly involves?: readonly Ingredient[];
}

const INGREDIENTS = ['commands', 'restarts', 'snapshots'] as const;
export type Ingredient = (typeof INGREDIENTS)[number];

/** A run that could not be shrunk shows this many of its last steps. */
const SHOWN_STEPS = 80;
/** The report of a cluster that makes no progress shows this many of its last steps. */
const SHOWN_AFTER_FAULTS = 16;
/** The index at which the lab's service takes a snapshot, without a step that asks for it. */
const FIRST_SNAPSHOT = 9;
const GAP = '     ...';

const UNREPEATABLE =
  'These steps did not break the rule every time. The code may use a real clock, threads or unseeded random numbers.';
const NO_MESSAGES =
  'No node sent a message. Check that the binding starts the node, drives its timers, and passes on what it sends.';
const ELECTIONS =
  'Elections (section 5.2): once faults end and a majority is up, these servers elect a leader, and all learn its term.';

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
  const isOfElections = run.setup.electsOnly && (rule === 'Progress' || rule === 'RecoversInTime');
  const statement = isOfElections ? ELECTIONS : (STATEMENTS[rule] ?? comment);
  return {
    rule,
    statement,
    source: place,
    schedule: scheduleText(scheduleOf(run, rule)),
    isRepeatable,
    explorer,
    involves: involvedIn(run.events.slice(0, run.broken.get(rule))),
  };
}

/** A step that reaches the time limit may hang, but it may also be slow on this host. */
export function isUndecided(rule: RaftRule, run: Cluster): boolean {
  return rule === 'NoExceptions' && isStuck(run);
}

function involvedIn(events: readonly Event[]): readonly Ingredient[] {
  const has: Record<Ingredient, (event: Event) => boolean> = {
    commands: ({ step }) => step.type === 'submit',
    restarts: ({ step }) => step.type === 'restart',
    snapshots: ({ step, after }) =>
      step.type === 'compact' || after.snapshotIndex > 0 || after.log.length >= FIRST_SNAPSHOT,
  };
  return INGREDIENTS.filter((name) => events.some(has[name]));
}

export function findingText(
  { rule, statement, schedule, isRepeatable, explorer }: RaftFinding,
  run: Cluster,
  isChild: boolean,
  commandLine?: string,
): string {
  const logs = logsOf(run);
  const events = eventsUpTo(run, rule);
  const shown = isLiveness(rule) ? run.events.slice(0, run.stuckAt) : run.events;
  const steps = [...events.entries()].slice(-SHOWN_STEPS);
  const explanation = run.explanations.get(rule);
  const cause = rule === 'NoExceptions' ? failureText(run) : explanation && oneLine(explanation);

  const paragraphs = [
    [
      `${rule} ${isUndecided(rule, run) ? 'is undecided' : 'is violated'} after ${counted(events.length, 'step')}${isLiveness(rule) ? ' with faults' : ''}.`,
      statement,
    ],
    [
      ...(events.length > SHOWN_STEPS ? [GAP] : []),
      ...steps.map(([position, event]) => eventText(event, position, run, logs)),
      ...(isLiveness(rule) ? afterFaults(run, rule, logs, commandLine !== undefined) : []),
    ],
    isLiveness(rule) ? blockedLines(run) : cause === undefined ? [] : [cause],
    suspectLines(run, rule, logs),
    statesTable(run, shown, logs),
    [
      ...(isRepeatable ? [] : [UNREPEATABLE]),
      repeatText(schedule, isChild, commandLine),
      ...(explorer === undefined ? [] : [`See it: ${explorer}`]),
    ],
  ];
  return paragraphs
    .filter(({ length }) => length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

/** The end of a stuck run shows what keeps happening. Its start is usually idle. */
function afterFaults(run: Cluster, rule: RaftRule, logs: Logs, isLab: boolean): readonly string[] {
  const { events, down, healedAt = 0, stuckAt } = run;
  const busy = [...events.entries()].slice(healedAt, stuckAt).filter(([, event]) => !isIdle(event));
  const count = counted(events.length - healedAt, 'such step');
  return [
    `     The faults end${down.length === 0 ? '' : `, with ${down.join(' and ')} down`}. Messages still in flight are lost, and later ones arrive in order.`,
    ...(busy.length > SHOWN_AFTER_FAULTS ? [GAP] : []),
    ...busy.slice(-SHOWN_AFTER_FAULTS).map(([at, event]) => eventText(event, at, run, logs)),
    `     ${run.explanations.get(rule) ?? `There is no progress after ${count}.`}`,
    ...(run.messages.length === 0 && !isLab ? [`     ${NO_MESSAGES}`] : []),
  ];
}

function isIdle({ step, sent, before, after }: Event): boolean {
  return (step.type === 'wait' || step.type === 'timer') && sent.length === 0 && before === after;
}

/** The goroutines of the nodes that are still blocked when a run ends. */
function blockedLines({ events, down }: Cluster): readonly string[] {
  const latest = new Map(events.map(({ step, trace }) => [step.node, trace?.blocked ?? []]));
  return [...latest].flatMap(([node, lines]) =>
    lines.length === 0 || down.includes(node)
      ? []
      : [`${node} is blocked:`, ...lines.map((line) => `  ${oneLine(line)}`)],
  );
}

/** Only a traced run can name functions. A failed step has its own stack. */
function suspectLines(run: Cluster, rule: RaftRule, logs: Logs): readonly string[] {
  const { events } = run;
  if (rule === 'NoExceptions' || events.every(({ trace }) => trace === undefined)) return [];
  const ofLeader = rule === 'LeaderStays' ? suspectsOfLostLeader(events) : [];
  const suspects = isLiveness(rule) ? ofLeader : suspectsOf(run, eventsUpTo(run, rule), logs);
  if (suspects.length === 0) return [];

  const lines = suspects
    .map((suspect) => ({ ...suspect, number: events.indexOf(suspect.event) + 1 }))
    .sort((a, b) => a.number - b.number)
    .flatMap(({ event, reason, number }) => {
      const { delayed } = event.trace ?? {};
      const place = delayed === undefined ? functionsText(event) : `in ${oneLine(delayed)}`;
      return [`  step ${number}: ${event.step.node} ${reason}`, ...(place ? [`    ${place}`] : [])];
    });
  const basis = logs === 'guessed' ? ', judged by guessed logs' : '';
  return [`The likely cause${basis}:`, ...lines];
}

function repeatText(schedule: string, isChild: boolean, commandLine: string | undefined): string {
  if (commandLine !== undefined) return `To repeat it:\n  ${commandLine} --schedule "${schedule}"`;
  if (isChild)
    return `To repeat it in every run, add to the binding:\n  "schedules": ["${schedule}"]`;
  return `To repeat it in a test:\n  await expectLockstep(binding, { schedule: '${schedule}' });`;
}

/** The error, followed by the top of its stack. */
function failureText({ failure }: Cluster): string {
  const stack = isAnyError(failure?.cause) ? (failure.cause.stack ?? '') : '';
  const frames = stack.split('\n').filter((line) => /^\s+at /.test(line));
  const message = `The step fails: ${failure?.error}`;
  return [...message.split('\n'), ...frames.slice(0, 4)].map(oneLine).join('\n  ');
}
