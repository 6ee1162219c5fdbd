import { JsonParser, jsonError } from '../itf/json.ts';
import { openItfTrace } from '../itf/trace.ts';
import { orUndefined } from '../tla-to-ts/errors.ts';
import { openJsonDump, openJsonLines } from './tlc-json.ts';
import { type NodeParts, openCounterexample, openOutput, openSimulation, tlaText } from './tlc-text.ts';
import type { OpenTrace, TraceText } from './trace.ts';
import { type TlaNode, ValueReader } from './value.ts';

export type { OpenTrace, RecordedTrace, TraceModel } from './trace.ts';

/** Which format a trace has, by what it contains. */
type Format = 'itf' | 'json dump' | 'json lines' | 'simulation' | 'dump' | 'output';

/** How the formats other than JSON begin, in the order in which they are tried. */
const BEGINNINGS: readonly (readonly [Format, RegExp])[] = [
  ['dump', /^\s*-{4,}[^\n]*\n[\s\S]{0,1000}^CounterExample ==/m],
  ['simulation', /^\s*-{4,} *MODULE [^\n]*\n[\s\S]{0,1000}^STATE_\d+ *==/m],
  ['output', /^(TLC2 Version |@!@!@STARTMSG |State 1: <)/m],
];

function formatOf(text: string): Format | undefined {
  if (beginsWithObject(text)) return jsonFormatOf(text);
  return BEGINNINGS.find(([, pattern]) => pattern.test(text))?.[0];
}

function beginsWithObject(text: string): boolean {
  return /^\s*\{/.test(text);
}

/** JSON is known by the keys of its first object, in any order, and by whether another object follows. */
function jsonFormatOf(text: string): Format | undefined {
  const parser = new JsonParser(text, '');
  const keys = new Set<string>();
  // The reader of the format reports what is malformed.
  const isFollowed = orUndefined(() => {
    parser.begin();
    parser.entries((key) => {
      keys.add(key);
      parser.skip();
    });
    return parser.isFollowedByObject();
  });
  if (isFollowed === true && !(keys.has('vars') && keys.has('states'))) return 'json lines';
  if (keys.has('counterexample')) return 'json dump';
  return ['#meta', 'vars', 'states'].some((key) => keys.has(key)) ? 'itf' : undefined;
}

/** Why a file cannot be replayed. */
export interface NoTrace {
  readonly reason: string;
  /** The file does contain a trace, in a format that cannot be read. */
  readonly holdsTrace: boolean;
}

const NOT_A_TRACE = "this is not a trace: traces are ITF, or TLC's output, -dumpTrace or simulation files";

/** Why `openTraces` finds no trace in a text. Undefined if the text is a trace, even a damaged one. */
export function whyNoTrace(text: string): NoTrace | undefined {
  return formatOf(text) === undefined ? { reason: NOT_A_TRACE, holdsTrace: false } : undefined;
}

/** Does a file hold a trace? @param head its first few thousand characters @param whole reads all of it, which only JSON needs */
export function looksLikeTrace(head: string, whole: () => string = () => head): boolean {
  return formatOf(beginsWithObject(head) ? whole() : head) !== undefined;
}

/**
 * Parses the traces of a file: our ITF, Apalache's and Quint's; TLC's output, with and without `-tool`, its `-dumpTrace` as JSON and TLA+ text,
 * the files of its simulation, and newline-delimited JSON. @throws TlaError `usage`, with path, line and column, for anything else
 */
export function openTraces(text: string, path: string): readonly OpenTrace[] {
  const source: TraceText = { path, text };
  switch (formatOf(text)) {
    case 'itf':
      return [openItf(source)];
    case 'json dump':
      return [openJsonDump(source)];
    case 'json lines':
      return [openJsonLines(source)];
    case 'dump':
      return [openDump(source)];
    case 'simulation':
      return [openSimulation(source)];
    case 'output':
      return openOutput(source);
    case undefined:
      // What is wrong with it is said best by the reader of the format that it is meant to be in.
      if (/^\uFEFF?\s*([{[]|$)/.test(text)) return [openItf(source)];
      throw jsonError(path, text, 0, NOT_A_TRACE);
  }
}

const TLA_PARTS: NodeParts<TlaNode> = {
  at: (node) => node.at,
  items: (node) => (node.k === 'set' || node.k === 'tuple' ? node.items : undefined),
  fields: (node) => (node.k === 'record' ? node.fields : undefined),
  integer: (node) => (node.k === 'int' && Number(node.text) > 0 ? Number(node.text) : undefined),
  string: (node) => (node.k === 'str' ? node.value : undefined),
  text: (node) => JSON.stringify(node, (key, value) => (key === 'at' ? undefined : value instanceof Map ? [...value] : value)),
  decoding: tlaText,
};

function openDump(source: TraceText): OpenTrace {
  const begin = /^CounterExample ==/m.exec(source.text);
  const reader = new ValueReader(source, (begin?.index ?? 0) + (begin?.[0].length ?? 0));
  const root = reader.value();
  reader.need('====');
  return openCounterexample(source, TLA_PARTS, root);
}

function openItf({ text, path }: TraceText): OpenTrace {
  const { vars, lines, decode } = openItfTrace(text, path);
  return { vars, lines, decode: ({ heap, ...options }) => ({ ...decode(heap, options), lines }) };
}
