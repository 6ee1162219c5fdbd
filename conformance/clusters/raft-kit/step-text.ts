/** Shows the steps of a run, and the nodes' states after them. */
import { inspect } from 'node:util';
import { alignColumns, oneLine, truncate } from '../../support/index.ts';
import { isRead } from './clients.ts';
import type { Cluster } from './cluster.ts';
import type { Event } from './events.ts';
import { stepText } from './schedule.ts';
import { commonLength, type View } from './view.ts';

/** A log shows this many of its newest entries. */
const SHOWN_ENTRIES = 12;
const SHOWN_FUNCTIONS = 4;
const INDENT = '       ';

/** What a report knows about the nodes' logs. */
export type Logs = 'shown' | 'guessed' | 'hidden';

/** A guess that never goes beyond the applied commands has not found the logs. */
export function logsOf(run: Cluster): Logs {
  if (!run.supports('hiddenLog')) return 'shown';
  const isFound = run.events.some(({ after }) => after.log.length > after.commitIndex);
  return isFound ? 'guessed' : 'hidden';
}

/** @param position the step's position in the run, from 0 */
export function eventText(event: Event, position: number, run: Cluster, logs: Logs): string {
  const { step, received } = event;
  const changes = changesOf(event, logs);
  const effect = changes.length === 0 ? '' : `${step.node}: ${changes.join(', ')}`;
  const head = `${String(position + 1).padStart(3)}. ${stepText(step).padEnd(16)} ${effect}`;
  const functions = functionsText(event);
  return [
    head.trimEnd(),
    ...(received === undefined ? [] : [messageText(run.setup.nodes.content(received.body))]),
    ...(functions === undefined ? [] : [functions]),
  ].join(`\n${INDENT}`);
}

/** For example, `in AppendEntries (raft.go:120)`. */
export function functionsText({ trace }: Event): string | undefined {
  const all = trace?.functions ?? [];
  if (all.length === 0) return undefined;
  const more = all.length > SHOWN_FUNCTIONS ? `, and ${all.length - SHOWN_FUNCTIONS} more` : '';
  return oneLine(`in ${all.slice(0, SHOWN_FUNCTIONS).join(', ')}${more}`);
}

function changesOf(event: Event, logs: Logs): readonly string[] {
  const { step, sent, request, answers, before, after } = event;
  const was = factsOf(before, logs);
  const isRequestShown =
    request === undefined || (logs !== 'hidden' && after.log.at(-1)?.value === request);
  const dropped = logs === 'hidden' ? [] : droppedBy(event);
  const showsReceivers = step.type === 'timer' || step.type === 'wait' || step.hold !== undefined;
  const receivers = showsReceivers ? [...new Set(sent.map(({ node }) => node))] : [];

  return [
    ...(isRequestShown ? [] : [`gets ${request}`]),
    ...(dropped.length === 0 ? [] : [`drops ${commandsText(dropped)}`]),
    ...factsOf(after, logs).filter((fact, i) => fact !== was[i]),
    ...answers.map(({ id, value }) =>
      isRead(id) ? `answers ${id} with ${value || 'no command'}` : `acknowledges ${id}`,
    ),
    ...(receivers.length === 0 ? [] : [`sends to ${receivers.join(' ')}`]),
    ...holdText(event),
  ];
}

/** The submitted commands that a step removes from its node's log. */
export function droppedBy({ before, after }: Event): readonly string[] {
  const same = commonLength(before.log, after.log);
  const kept = new Set(after.log.slice(same).map(({ value }) => value));
  return before.log
    .slice(same)
    .map(({ value }) => value)
    .filter((value) => /^c\d+$/.test(value) && !kept.has(value));
}

export function commandsText(commands: readonly string[]): string {
  return listText(commands).slice(1, -1);
}

function holdText({ step: { hold }, trace }: Event): readonly string[] {
  if (hold === undefined) return [];
  if (hold === 'overlap') return ['handles this together with its next step'];
  if (typeof hold === 'number') return ['waits for its storage or state machine'];
  const place = trace?.delayed === undefined ? '' : ` in ${oneLine(trace.delayed)}`;
  return [`one goroutine is delayed${place}`];
}

function factsOf(view: View, logs: Logs): readonly string[] {
  const { state, term, commitIndex, members, applied = [] } = view;
  return [
    state.toLowerCase(),
    `term ${term}`,
    logs === 'hidden' ? `snapshot to index ${view.snapshotIndex}` : `log ${logText(view)}`,
    ...(logs === 'shown' ? [`commitIndex ${commitIndex}`] : []),
    `applied ${listText(applied)}`,
    `members ${members.map(listText).join(' and ')}`,
  ];
}

/** The nodes' states after these events. */
export function statesTable(run: Cluster, events: readonly Event[], logs: Logs): readonly string[] {
  const columns = {
    shown: ['commitIndex', 'log (command@term)'],
    guessed: ['applied', 'guessed log (command@term)'],
    hidden: ['applied'],
  }[logs];
  const views = new Map([...run.initial, ...events.map((e) => [e.step.node, e.after] as const)]);
  const rows = [...views].map(([name, view]) => [
    name,
    view.state.toLowerCase(),
    String(view.term),
    logs === 'shown' ? String(view.commitIndex) : listText(view.applied ?? []),
    ...(logs === 'hidden' ? [] : [logText(view)]),
  ]);

  const committed = ['committed', '', '', '', logText({ log: run.committed, snapshotIndex: 0 })];
  const table = [['node', 'role', 'term', ...columns], ...rows];
  return alignColumns(logs === 'shown' ? [...table, committed] : table, () => false);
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
