/** The counterexamples that TLC prints, as traces. */

import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { type Heap, type Id, orUndefined, TlaError } from '../../checker/index.ts';
import {
  decodeTla,
  type ItfAction,
  type ItfState,
  type ItfTrace,
  printedAction,
  printedState,
  type TlaNode,
  type ValueContext,
  ValueReader,
} from '../../traces/index.ts';
import type { DotEdge, DotNode, StateGraph } from '../engine.ts';
import type { Ending, PrintedState } from './transcript.ts';

interface TraceReading {
  readonly heap: Heap;
  /** The order of the variables, if known. TLC prints them in its own order. */
  readonly variables: readonly string[] | undefined;
  /** What the trace shows. */
  readonly description: string | undefined;
}

/**
 * Every name counts as a model value, because the real ones are unknown if our own engine refuses
 * the model.
 */
const contextOf = (heap: Heap, path: string, text: string): ValueContext => ({
  heap,
  modelValues: undefined,
  source: { path, text },
});

/**
 * Parses a printed state.
 * @param path the text's name in errors
 * @throws TlaError `usage` if it is not a state
 */
export function readState(heap: Heap, text: string, path: string): ReadonlyMap<string, Id> {
  const context = contextOf(heap, path, text);
  const reader = new ValueReader(context.source);
  // A model without variables has one state, which is printed as nothing.
  const nodes = reader.space() ? printedState(reader) : new Map<string, TlaNode>();
  reader.end();
  return new Map([...nodes].map(([name, node]) => [name, decodeTla(context, node)]));
}

/**
 * Parses the action in a heading. Returns `undefined` if TLC names none, or if a parameter is not a
 * value.
 */
export function readAction(heap: Heap, heading: string): ItfAction | undefined {
  const context = contextOf(heap, 'heading', heading);
  return orUndefined(() => {
    const action = printedAction(new ValueReader(context.source));
    return (
      action && {
        name: action.name,
        parameters: action.parameters.map((node) => decodeTla(context, node)),
      }
    );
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
  // With an ALIAS, the printed names differ from the variables.
  const vars = variables !== undefined && sameNames(variables, told) ? variables : told;
  const itfStates = states.map(({ heading }, index): ItfState => {
    const map = maps[index];
    if (map === undefined || !sameNames([...map.keys()], vars))
      throw new TlaError('usage', `state ${index + 1} has other variables than the first one`);
    return {
      index,
      action: index === 0 ? undefined : readAction(heap, heading),
      values: vars.flatMap((name) => map.get(name) ?? []),
    };
  });
  const back = ending?.k === 'back' ? readAction(heap, ending.heading) : undefined;
  const loop =
    ending === undefined ? undefined : ending.k === 'back' ? ending.to - 1 : states.length - 1;
  return {
    itf: { vars, states: itfStates, loop, description },
    heap,
    ...(back === undefined ? {} : { back }),
  };
}

function sameNames(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((name) => b.includes(name));
}

/**
 * Fingerprints in TLC's graph are signed 64-bit integers. They stay strings, because JavaScript's
 * numbers cannot hold them.
 */
const FINGERPRINT = String.raw`(-?\d{1,20})`;
const TEXT = String.raw`"((?:[^"\\]|\\.)*)"`;
/** Initial states are filled. States beyond a constraint are also filled, but have a colour. */
const NODE = new RegExp(
  `^${FINGERPRINT} \\[label=${TEXT}(?:(,style = filled)|,tooltip=${TEXT}(?:,style = filled, fillcolor=\\w+)?)?\\];?$`,
);
const EDGE = new RegExp(`^${FINGERPRINT} -> ${FINGERPRINT}(?: \\[(?:label=${TEXT})?[^\\]]*\\])?;$`);
/** Matches the other lines, such as the level ranks and the colour legend. */
const OTHER =
  /^(strict digraph|digraph|node |edge |nodesep|color=|subgraph |\{rank = same; |[\p{L}_][\p{L}\p{N}_!]* \[label=|\}*$)/u;

/**
 * Reads the graph that TLC writes with `-dump dot,actionlabels`. It reads line by line, because the
 * file may exceed the maximum string length.
 * @throws TlaError `usage` if the file is truncated, or an edge refers to a missing state
 */
export async function readDot(path: string): Promise<StateGraph> {
  const nodes = new Map<string, DotNode>();
  const edges: DotEdge[] = [];
  let depth = 0;
  let number = 0;
  const refuse = (message: string): never => {
    throw new TlaError('usage', `${path}:${number}: ${message}`);
  };
  for await (const line of createInterface({
    input: createReadStream(path),
    crlfDelay: Number.POSITIVE_INFINITY,
  })) {
    number++;
    const [, fingerprint, label, filled] = NODE.exec(line) ?? [];
    const [, from, to, action] = EDGE.exec(line) ?? [];
    if (fingerprint !== undefined && label !== undefined) {
      // A state that is found again is written again, without the mark of an initial state.
      const initial = filled !== undefined || nodes.get(fingerprint)?.initial === true;
      nodes.set(fingerprint, { fingerprint, state: unquoted(label), initial });
    } else if (from !== undefined && to !== undefined)
      edges.push({ from, to, action: action === undefined ? undefined : unquoted(action) });
    else if (OTHER.test(line)) depth += nesting(line);
    else refuse(`this is no line of a state graph: ${JSON.stringify(line.slice(0, 80))}`);
  }
  if (number === 0 || depth !== 0) refuse('the file ends before its graph does');
  const lost = edges.find((edge) => !nodes.has(edge.from) || !nodes.has(edge.to));
  if (lost !== undefined)
    refuse(`there is an edge from ${lost.from} to ${lost.to}, and not both states`);
  return { nodes, edges };
}

/** How many braces a line opens and does not close. */
function nesting(line: string): number {
  return (line.match(/\{/g)?.length ?? 0) - (line.match(/\}/g)?.length ?? 0);
}

/**
 * Removes dot's escaping from a label, which doubles backslashes and writes a line feed as `\n`.
 */
function unquoted(label: string): string {
  return label.replace(/\\(.)/g, (_, c: string) => (c === 'n' ? '\n' : c));
}
