/**
 * Writes a run as a TLA+ module with a single behaviour, which the explorer can show and any model
 * checker can check.
 */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { asRecord } from '../../../src/core/assert.ts';
import { linkInFiles, linkText, onlyWay } from '../../explorer/index.ts';
import { findSpec, hostedExplorer } from '../../runner/index-node.ts';
import type { Cluster } from './cluster.ts';
import type { Event, Message } from './events.ts';
import { configText } from './judge.ts';
import type { Observation } from './monitor.ts';
import { isLiveness, PROPERTIES, type RaftRule } from './rules.ts';
import { OF_ONE_NODE, OF_TWO_NODES } from './schedule.ts';
import { eventsUpTo } from './shrink.ts';
import { messageText } from './step-text.ts';
import type { View } from './view.ts';

/** A run without progress is shown for this many steps after the faults. */
const AFTER_FAULTS = 40;

/**
 * Writes the module to a temporary folder.
 * @returns a URL or a command that opens its last state
 */
export function explorerLink(run: Cluster, rule: RaftRule, cwd: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-'));
  const path = join(folder, 'RaftRun.tla');
  const events = run.events.slice(
    0,
    eventsUpTo(run, rule).length + (isLiveness(rule) ? AFTER_FAULTS : 0),
  );
  const rules = PROPERTIES.includes(rule) ? [rule] : [];
  writeFileSync(path, moduleText(run, events));
  writeFileSync(
    join(folder, 'RaftRun.cfg'),
    configText(run.setup.names, rules, 'INIT RunInit NEXT RunNext'),
  );
  const files = findSpec(cwd, path, {});
  return linkText(
    linkInFiles(files, [path], onlyWay(files, run.initial.size + events.length)),
    hostedExplorer(cwd),
  );
}

/** TLA+ strings have only printable ASCII characters. */
function quoted(text: string): string {
  return JSON.stringify(
    text.replace(/[^ -~]/g, (character) => `<${character.charCodeAt(0).toString(16)}>`),
  );
}

const setText = (items: readonly string[]): string => `{${items.join(', ')}}`;

function viewText({ term, state, log, commitIndex, members, applied = [] }: View): string {
  const entries = log
    .map((entry) => `[term |-> ${entry.term}, value |-> ${quoted(entry.value)}]`)
    .join(', ');
  return `[term |-> ${term}, state |-> "${state}", log |-> <<${entries}>>, commitIndex |-> ${commitIndex}, applied |-> <<${applied.map(quoted).join(', ')}>>, members |-> ${setText(members.map(setText))}]`;
}

function moduleText(
  { clients, monitor, setup: { names, nodes } }: Cluster,
  events: readonly Event[],
): string {
  const messageOf = ({ from, node, number, body }: Message): string => {
    const content = nodes.content(body);
    const { type, kind } = asRecord(content ?? {});
    const name = [type, kind].find((field) => typeof field === 'string') ?? 'message';
    return `[from |-> ${from}, to |-> ${node}, number |-> ${number}, type |-> ${quoted(name)}, content |-> ${quoted(messageText(content))}]`;
  };
  // Only the messages that arrive later are drawn.
  const inFlight = (position: number): readonly Message[] =>
    events
      .slice(position + 1)
      .flatMap(({ received }) =>
        received !== undefined && received.cause <= position ? [received] : [],
      );
  const latest = new Map<string, View>();
  let submitted = 0;
  const line = (
    type: string,
    node: string,
    other: string,
    seen: Partial<Observation> & { readonly view: View },
    position: number,
  ): string => {
    latest.set(node, seen.view);
    submitted = seen.submitted ?? submitted;
    return `    [type |-> "${type}", node |-> ${node}, other |-> ${other}, seen |-> ${viewText(seen.view)},
     commands |-> ${setText(clients.commands.slice(0, submitted).map(quoted))}, confirmed |-> ${setText(seen.confirmed?.map(quoted) ?? [])},
     msgs |-> ${setText(inFlight(position).map(messageOf))}]`;
  };
  // These have no guessed logs, unlike the events.
  const judged = [...monitor.observations];
  const lines = [
    ...judged
      .splice(0, names.length)
      .map(({ node, view }) => line('start', node, node, { view }, -1)),
    ...events.map(({ step, received, observation, after }, position) => {
      const other = 'other' in step ? step.other : (received?.from ?? step.node);
      return line(
        step.type,
        step.node,
        other,
        (observation && judged.shift()) ?? { view: latest.get(step.node) ?? after },
        position,
      );
    }),
  ];
  const own = ['start', ...OF_ONE_NODE];
  const paired = ['deliver', ...OF_TWO_NODES];
  const actionOf = (type: string): string =>
    type === 'deliver' ? 'Receive' : type.charAt(0).toUpperCase() + type.slice(1);
  return `---- MODULE RaftRun ----
EXTENDS RaftService
CONSTANTS ${names.join(', ')}
VARIABLES step, msgs

Run == <<
${lines.join(',\n')} >>

Is(type, i, other) == step <= Len(Run) /\\ Run[step].type = type /\\ Run[step].node = i /\\ Run[step].other = other
Shows(i) ==
    /\\ ObserveService(i, IF Run[step].type \\in {"start", "restart"} THEN Run[step].type ELSE "step", Run[step].seen, Run[step].commands, Run[step].confirmed)
    /\\ msgs' = Run[step].msgs /\\ step' = step + 1

${own.map((type) => `${actionOf(type)}(i) == Is("${type}", i, i) /\\ Shows(i)`).join('\n')}
${paired.map((type) => `${actionOf(type)}(i, j) == Is("${type}", i, j) /\\ Shows(i)`).join('\n')}

RunInit == ServiceInit /\\ step = 1 /\\ msgs = {}
RunNext == \\E i \\in Server :
    \\/ ${own.map((type) => `${actionOf(type)}(i)`).join(' \\/ ')}
    \\/ \\E j \\in Server : ${paired.map((type) => `${actionOf(type)}(i, j)`).join(' \\/ ')}
====
`;
}
