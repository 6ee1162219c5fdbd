/** Explains a broken rule. */
import { inspect } from 'node:util';
import { alignColumns, counted, oneLine, truncate } from '../../support/index.ts';
import type { Cluster, Event } from './cluster.ts';
import { definitionOf } from './judge.ts';
import type { Nodes, View } from './nodes.ts';
import type { RaftRule } from './rules.ts';
import { scheduleText, stepText } from './schedule.ts';
import { type Found, scheduleOf } from './search.ts';
import { eventsUpTo } from './shrink.ts';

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

export function findingOf(rule: RaftRule, { run, isRepeatable }: Found, explorer: string | undefined): RaftFinding {
  const { place, comment } = definitionOf(rule === 'Progress' ? 'AllHaveCommitted' : rule === 'NoExceptions' ? 'Observe' : rule);
  const statement = rule === 'NoExceptions' ? 'A node never throws, panics or hangs.' : comment;
  return { rule, statement, source: place, schedule: scheduleText(scheduleOf(run, rule)), isRepeatable, explorer };
}

export function findingText({ rule, statement, schedule, isRepeatable, explorer }: RaftFinding, run: Cluster, isChild: boolean): string {
  const { names, nodes } = run.setup;
  const events = eventsUpTo(run, rule);
  const healing = rule === 'Progress' ? run.events.slice(events.length) : [];
  const lines = [...events, ...healing.slice(0, SHOWN_AFTER_FAULTS)].map((event, i) => eventText(event, i + 1, nodes));
  const stuck = [
    `     The faults end${run.down.length === 0 ? '' : `, with ${run.down.join(' and ')} down`}. Messages still in flight are lost, and later ones arrive in order.`,
    ...lines.slice(events.length),
    `     There is no progress after ${counted(healing.length, 'such step')}.`,
    ...(run.messages.length === 0
      ? ['     No node sent a message. Check that the binding starts the node, drives its timers, and passes on what it sends.']
      : []),
  ];
  return [
    `${rule} is violated after ${counted(events.length, 'step')}${rule === 'Progress' ? ' with faults' : ''}.`,
    statement,
    '',
    ...(events.length > SHOWN_STEPS ? ['     ...'] : []),
    ...lines.slice(0, events.length).slice(-SHOWN_STEPS),
    ...(rule === 'Progress' ? stuck : rule === 'NoExceptions' ? ['', failureText(run)] : []),
    '',
    ...alignColumns(
      [
        ['node', 'role', 'term', 'commitIndex', 'log (command@term)'],
        ...names.map((name) => rowOf(name, run.view(name))),
        ['committed', '', '', '', logText(run.committed)],
      ],
      () => false,
    ),
    '',
    ...(isRepeatable
      ? []
      : ['These steps did not break the rule a second time. The code may use a real clock, threads or unseeded random numbers.']),
    isChild ? 'To repeat it in every run, add to the binding:' : 'To repeat it in a test:',
    isChild ? `  "schedules": ["${schedule}"]` : `  await expectLockstep(binding, { schedule: '${schedule}' });`,
    ...(explorer === undefined ? [] : [`See it: ${explorer}`]),
  ].join('\n');
}

function rowOf(name: string, { state, term, commitIndex, log }: View): readonly string[] {
  return [name, state.toLowerCase(), String(term), String(commitIndex), logText(log)];
}

function eventText({ step, received, sent, before, after }: Event, number: number, nodes: Nodes): string {
  const [was, is] = [factsOf(before), factsOf(after)];
  const changes = is.filter((fact, i) => fact !== was[i]);
  if (step.type === 'timer' && sent.length > 0) changes.push(`sends to ${[...new Set(sent.map(({ node }) => node))].join(' ')}`);
  const head = `${String(number).padStart(3)}. ${stepText(step).padEnd(17)}${changes.length === 0 ? '' : `${step.node}: ${changes.join(', ')}`}`;
  return [head.trimEnd(), ...(received === undefined ? [] : [`       ${messageText(nodes.content(received.body))}`])].join('\n');
}

function factsOf({ state, term, log, commitIndex, applied = [] }: View): readonly string[] {
  return [state.toLowerCase(), `term ${term}`, `log ${logText(log)}`, `commitIndex ${commitIndex}`, `applied ${listText(applied)}`];
}

export function messageText(content: unknown): string {
  const text = typeof content === 'string' ? content : inspect(content, { depth: 4, breakLength: Number.POSITIVE_INFINITY, compact: true });
  return oneLine(truncate(text, 240));
}

function logText(log: View['log']): string {
  return listText(log.map(({ term, value }) => `${truncate(value, 24)}@${term}`));
}

function listText(items: readonly string[]): string {
  const earlier = items.length > SHOWN_ENTRIES ? `${items.length - SHOWN_ENTRIES} earlier, ` : '';
  return oneLine(`[${earlier}${items.slice(-SHOWN_ENTRIES).join(' ')}]`);
}

function failureText({ failure }: Cluster): string {
  const frames = failure?.cause instanceof Error ? (failure.cause.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line)) : [];
  return [...`The step fails: ${failure?.error}`.split('\n'), ...frames.slice(0, 4)].map(oneLine).join('\n  ');
}
