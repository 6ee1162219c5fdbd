/** The counterexamples that TLC prints, as traces. */

import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { orUndefined } from '../../checker/common/errors.ts';
import { type Heap, TlaError } from '../../checker/index.ts';
import type { Id } from '../../checker/internal.ts';
import type { ItfAction, ItfState, ItfTrace } from '../../itf/index.ts';
import { printedAction, printedState } from '../../traces/tlc-text.ts';
import { decodeTla, type TlaNode, type ValueContext, ValueReader } from '../../traces/value.ts';
import type { DotEdge, DotNode, StateGraph } from '../engine.ts';
import type { Ending, PrintedState } from './transcript.ts';

interface TraceReading {
  readonly heap: Heap;
  /** The order in which the variables are to stand, where it is known; TLC has one of its own. */
  readonly variables: readonly string[] | undefined;
  /** What the trace shows. */
  readonly description: string | undefined;
}

/** Any name is a model value: which ones there are is not known where our own engine refuses the model. */
const contextOf = (heap: Heap, path: string, text: string): ValueContext => ({ heap, modelValues: undefined, source: { path, text } });

/** @throws TlaError `usage`, with the place in the text, for what is no state. @param path what the text is called in errors */
export function readState(heap: Heap, text: string, path: string): ReadonlyMap<string, Id> {
  const context = contextOf(heap, path, text);
  const reader = new ValueReader(context.source);
  // Without variables there is one state, and nothing to say of it.
  const nodes = reader.space() ? printedState(reader) : new Map<string, TlaNode>();
  reader.end();
  return new Map([...nodes].map(([name, node]) => [name, decodeTla(context, node)]));
}

/** The action of a heading; undefined where TLC does not name one, or writes a parameter that is no value. */
export function readAction(heap: Heap, heading: string): ItfAction | undefined {
  const context = contextOf(heap, 'heading', heading);
  return orUndefined(() => {
    const action = printedAction(new ValueReader(context.source));
    return action && { name: action.name, parameters: action.parameters.map((node) => decodeTla(context, node)) };
  });
}

/** @throws TlaError `usage` where a state cannot be read */
export function readTrace(
  states: readonly PrintedState[],
  ending: Ending | undefined,
  { heap, variables, description }: TraceReading,
): { readonly itf: ItfTrace; readonly heap: Heap; readonly back?: ItfAction } {
  const maps = states.map((state, i) => readState(heap, state.text, `state ${i + 1}`));
  const told = [...(maps[0]?.keys() ?? [])];
  // With an ALIAS other names than the variables' are shown.
  const vars = variables !== undefined && sameNames(variables, told) ? variables : told;
  const itfStates = states.map(({ heading }, index): ItfState => {
    const map = maps[index];
    if (map === undefined || !sameNames([...map.keys()], vars))
      throw new TlaError('usage', `state ${index + 1} has other variables than the first one`);
    return { index, action: index === 0 ? undefined : readAction(heap, heading), values: vars.flatMap((name) => map.get(name) ?? []) };
  });
  const back = ending?.k === 'back' ? readAction(heap, ending.heading) : undefined;
  const loop = ending === undefined ? undefined : ending.k === 'back' ? ending.to - 1 : states.length - 1;
  return { itf: { vars, states: itfStates, loop, description }, heap, ...(back === undefined ? {} : { back }) };
}

function sameNames(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((name) => b.includes(name));
}

/**
 * The state graph that TLC writes with `-dump dot,actionlabels`: read line by line, as such files are larger than a text can be.
 * Fingerprints are signed integers of 64 bits, which numbers of JavaScript cannot hold; they stay texts.
 */
const FINGERPRINT = String.raw`(-?\d{1,20})`;
const TEXT = String.raw`"((?:[^"\\]|\\.)*)"`;
/** Filled are initial states, and those beyond a constraint, which have a colour. */
const NODE = new RegExp(
  `^${FINGERPRINT} \\[label=${TEXT}(?:(,style = filled)|,tooltip=${TEXT}(?:,style = filled, fillcolor=\\w+)?)?\\];?$`,
);
const EDGE = new RegExp(`^${FINGERPRINT} -> ${FINGERPRINT}(?: \\[(?:label=${TEXT})?[^\\]]*\\])?;$`);
/** What is between the graph and the end: the order of the levels, the legend of the colours. */
const OTHER = /^(strict digraph|digraph|node |edge |nodesep|color=|subgraph |\{rank = same; |[\p{L}_][\p{L}\p{N}_!]* \[label=|\}*$)/u;

/**
 * Reads a graph. An edge to a state that the file does not hold is refused, and so is a file that ends before its graph does.
 * @throws TlaError `usage`, with path and line
 */
export async function readDot(path: string): Promise<StateGraph> {
  const nodes = new Map<string, DotNode>();
  const edges: DotEdge[] = [];
  let depth = 0;
  let number = 0;
  const refuse = (message: string): never => {
    throw new TlaError('usage', `${path}:${number}: ${message}`);
  };
  for await (const line of createInterface({ input: createReadStream(path), crlfDelay: Number.POSITIVE_INFINITY })) {
    number++;
    const [, fingerprint, label, filled] = NODE.exec(line) ?? [];
    const [, from, to, action] = EDGE.exec(line) ?? [];
    if (fingerprint !== undefined && label !== undefined) {
      // A state that was found again is written again, without its being initial.
      const initial = filled !== undefined || nodes.get(fingerprint)?.initial === true;
      nodes.set(fingerprint, { fingerprint, state: unquoted(label), initial });
    } else if (from !== undefined && to !== undefined)
      edges.push({ from, to, action: action === undefined ? undefined : unquoted(action) });
    else if (OTHER.test(line)) depth += nesting(line);
    else refuse(`this is no line of a state graph: ${JSON.stringify(line.slice(0, 80))}`);
  }
  if (number === 0 || depth !== 0) refuse('the file ends before its graph does');
  const lost = edges.find((edge) => !nodes.has(edge.from) || !nodes.has(edge.to));
  if (lost !== undefined) refuse(`there is an edge from ${lost.from} to ${lost.to}, and not both states`);
  return { nodes, edges };
}

/** How many braces a line opens and does not close. */
function nesting(line: string): number {
  return (line.match(/\{/g)?.length ?? 0) - (line.match(/\}/g)?.length ?? 0);
}

/** Twice escaped: the state is TLA+ text, whose backslashes dot wants doubled; a line feed is `\n`. */
function unquoted(label: string): string {
  return label.replace(/\\(.)/g, (_, c: string) => (c === 'n' ? '\n' : c));
}
