/** Writes a run as a TLA+ module with a single behaviour, which the explorer can show and any model checker can check. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { linkInFiles, linkText, onlyWay } from '../../explorer/index.ts';
import { findSpec, hostedExplorer } from '../../runner/index-node.ts';
import type { Cluster, Event, Message } from './cluster.ts';
import { configText } from './judge.ts';
import type { View } from './nodes.ts';
import { messageText } from './report.ts';
import type { RaftRule } from './rules.ts';
import { eventsUpTo } from './shrink.ts';

/** A run without progress is shown for this many steps after the faults. */
const AFTER_FAULTS = 40;

/** Writes the module to a temporary folder. @returns a URL or a command that opens its last state */
export function explorerLink(run: Cluster, rule: RaftRule, cwd: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-'));
  const path = join(folder, 'RaftRun.tla');
  const events = run.events.slice(0, eventsUpTo(run, rule).length + (rule === 'Progress' ? AFTER_FAULTS : 0));
  const rules = rule === 'Progress' || rule === 'NoExceptions' ? [] : [rule];
  writeFileSync(path, moduleText(run, events));
  writeFileSync(join(folder, 'RaftRun.cfg'), configText(run.setup.names, rules, 'INIT RunInit NEXT RunNext'));
  const files = findSpec(cwd, path, {});
  return linkText(linkInFiles(files, [path], onlyWay(files, run.initial.size + events.length)), hostedExplorer(cwd));
}

/** TLA+ strings have only printable ASCII characters. */
function quoted(text: string): string {
  return JSON.stringify(text.replace(/[^ -~]/g, (character) => `<${character.charCodeAt(0).toString(16)}>`));
}

function viewText({ term, state, log, commitIndex, applied = [] }: View): string {
  const entries = log.map((entry) => `[term |-> ${entry.term}, value |-> ${quoted(entry.value)}]`).join(', ');
  return `[term |-> ${term}, state |-> "${state}", log |-> <<${entries}>>, commitIndex |-> ${commitIndex}, applied |-> <<${applied.map(quoted).join(', ')}>>]`;
}

function moduleText({ initial, setup: { names, nodes } }: Cluster, events: readonly Event[]): string {
  const messageOf = ({ from, node, number, body }: Message): string => {
    const content = nodes.content(body);
    const { type, kind } = Object(content);
    const name = [type, kind].find((field) => typeof field === 'string') ?? 'message';
    return `[from |-> ${from}, to |-> ${node}, number |-> ${number}, type |-> ${quoted(name)}, content |-> ${quoted(messageText(content))}]`;
  };
  // Only the messages that arrive later are drawn.
  const inFlight = (position: number): readonly Message[] =>
    events.slice(position + 1).flatMap(({ received }) => (received !== undefined && received.cause <= position ? [received] : []));
  const line = (type: string, node: string, from: string, view: View, position: number): string =>
    `    [type |-> "${type}", node |-> ${node}, from |-> ${from}, seen |-> ${viewText(view)},\n     msgs |-> {${inFlight(position).map(messageOf).join(', ')}}]`;
  const lines = [
    ...[...initial].map(([name, view]) => line('start', name, name, view, -1)),
    ...events.map(({ step: { type, node }, received, after }, position) => line(type, node, received?.from ?? node, after, position)),
  ];
  return `---- MODULE RaftRun ----
EXTENDS RaftObserved
CONSTANTS ${names.join(', ')}
VARIABLES step, msgs

Run == <<
${lines.join(',\n')} >>

Is(type, i) == step <= Len(Run) /\\ Run[step].type = type /\\ Run[step].node = i
Shows(i, event) == Observe(i, event, Run[step].seen) /\\ msgs' = Run[step].msgs /\\ step' = step + 1

Start(i) == Is("start", i) /\\ Shows(i, "start")
Timer(i) == Is("timer", i) /\\ Shows(i, "step")
Wait(i) == Is("wait", i) /\\ Shows(i, "step")
Submit(i) == Is("submit", i) /\\ Shows(i, "step")
Restart(i) == Is("restart", i) /\\ Shows(i, "restart")
Receive(i, from) == Is("deliver", i) /\\ Run[step].from = from /\\ Shows(i, "step")

RunInit == Init /\\ step = 1 /\\ msgs = {}
RunNext == \\E i \\in Server : Start(i) \\/ Timer(i) \\/ Wait(i) \\/ Submit(i) \\/ Restart(i) \\/ \\E from \\in Server : Receive(i, from)
====
`;
}
