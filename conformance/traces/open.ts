/** Detects the format of a trace from its content, and opens it with the matching reader. */

import { createScanner } from 'jsonc-parser';
import type { Model, Source } from '../checker/index.ts';
import { GZIP } from '../support/index.ts';
import {
  APALACHE_JSON,
  APALACHE_MODULE,
  openApalacheJson,
  openApalacheModules,
} from './apalache.ts';
import { type JsonExtent, parseOutline } from './itf/json.ts';
import { jsonError } from './itf/scanner.ts';
import { isAuxiliary, KnownTexts, openItfTrace } from './itf/trace.ts';
import { plainLog } from './log.ts';
import { openJsonDump, openJsonLines, openJsonSequence } from './tlc-json.ts';
import {
  COUNTEREXAMPLE,
  openCounterexamples,
  openSequences,
  openSimulations,
  SEQUENCE,
  SIMULATION,
} from './tlc-modules.ts';
import { isOutput, isUnfinished, openOutput, showsNoBehaviour } from './tlc-output.ts';
import type { OpenTrace, RecordedTrace } from './trace.ts';

export type { OpenTrace, RecordedTrace } from './trace.ts';

/** Why a file cannot be replayed. */
export interface NoTrace {
  readonly reason: string;
  /** True if the file seems to contain a trace, but in a form that cannot be read. */
  readonly holdsTrace: boolean;
}

/**
 * Parses the traces in a file, detecting the format from the content. The supported formats are:
 * - ITF and newline-delimited JSON
 * - TLC's output (also inside a CI log), the files of `-dumpTrace` and `-simulate`, and `_TTrace`
 *   modules
 * - Apalache's `.tla`, `.json` and `MC.out` files
 * @param path the name of the file in messages
 * @returns at least one trace; pass each to `decodeTrace`
 * @throws TlaError `usage`, with path, line and column, for a damaged trace or a format that
 *   contains no states
 */
export function openTraces(text: string, path: string): readonly OpenTrace[] {
  const format = formatOf(text);
  if (typeof format === 'function') return [format({ path, text })].flat();
  // The ITF reader gives the best error message for an empty file or unknown JSON.
  if (format === UNKNOWN && /^\s*([{[]|$)/.test(text)) return [openItf({ path, text })];
  throw jsonError(path, text, 0, format.reason);
}

/**
 * Decodes a trace's values for a model, so that `replay` can use it.
 * @throws TlaError `usage` for a value that the model lacks
 */
export function decodeTrace(trace: OpenTrace, { heap, modelValues, module }: Model): RecordedTrace {
  return trace.decode({
    heap,
    modelValues,
    variables: new Set(module.variables.map(({ name }) => name)),
    texts: new KnownTexts(),
  });
}

/**
 * Explains why `openTraces` would find no trace in a text. Returns undefined if the text is a
 * trace, even a damaged one.
 */
export function whyNoTrace(text: string): NoTrace | undefined {
  const format = formatOf(text);
  return typeof format === 'function' ? undefined : format;
}

/** Explains why `openTraces` leaves out a part of a text, if it does. */
export function whyPartIsLeftOut(text: string): NoTrace | undefined {
  if (!text.includes('TLC2 Version ') || jsonReader(text) !== undefined) return undefined;
  return isUnfinished(plainLog(text))
    ? unreadable('it ends before TLC did. Its last trace may be cut off, and is not replayed')
    : undefined;
}

type Reader = (source: Source) => OpenTrace | readonly OpenTrace[];

const USE_DUMP = 'use -dumpTrace json or tla';
const USE_BEHAVIOURS = `${USE_DUMP} for a counterexample, or -simulate file=PREFIX,num=N for random walks`;

const UNKNOWN: NoTrace = {
  reason:
    "this is not a trace: traces are ITF, TLC's output, or the trace files of TLC or Apalache",
  holdsTrace: false,
};

const NO_BEHAVIOUR: NoTrace = {
  reason: `TLC's output shows no behaviour; ${USE_BEHAVIOURS}`,
  holdsTrace: false,
};

function unreadable(reason: string): NoTrace {
  return { reason, holdsTrace: true };
}

/** The formats other than JSON and TLC's output, in the order in which they are tried. */
const FORMATS: readonly (readonly [RegExp, Reader | NoTrace])[] = [
  [SIMULATION, openSimulations],
  [COUNTEREXAMPLE, openCounterexamples],
  [SEQUENCE, openSequences],
  [APALACHE_MODULE, openApalacheModules],
  [
    /^\s*-{4,} MODULE \w+_TTrace/,
    unreadable('this _TTrace module of TLC contains no states; it may be truncated'),
  ],
  [
    /^.*\r?\n\s*\{\s*"(#meta|vars|counterexample)"/,
    unreadable('this JSON trace has other text before it; remove that text'),
  ],
  [
    /^_next\(_idx\) ==/m,
    unreadable(
      `this is a file of -dumpTrace tlcaction, which lists actions but no states; ${USE_DUMP}`,
    ),
  ],
  [
    /^\s*digraph MyGraph \{/,
    unreadable(`this is a file of -dumpTrace dot, which does not name the variables; ${USE_DUMP}`),
  ],
  [
    /^\s*(strict )?digraph DiskGraph/,
    {
      reason: `this is the state graph of -dump dot, not a behaviour; ${USE_BEHAVIOURS}`,
      holdsTrace: false,
    },
  ],
  [
    /^\s*State 1:\s/,
    {
      reason: `this is the list of all states of -dump, not a behaviour; ${USE_BEHAVIOURS}`,
      holdsTrace: false,
    },
  ],
  [
    /# APALACHE version: /,
    {
      reason:
        "this is Apalache's log, which contains no states; use the .itf.json files in its output folder",
      holdsTrace: false,
    },
  ],
];

const BINARY = `this is a gzip file, like the binary format of -dumpTrace tlc and of _TTrace .bin files; ${USE_DUMP}, or unpack a compressed log`;

function formatOf(text: string): Reader | NoTrace {
  if (text.startsWith(GZIP)) return unreadable(BINARY);
  if (text.startsWith('PK\u0003\u0004')) return unreadable('this is a zip file; unpack it');
  const json = jsonReader(text);
  if (json !== undefined) return json;
  const log = plainLog(text);
  const format = textFormat(log);
  return typeof format === 'function' ? ({ path }) => format({ path, text: log }) : format;
}

function textFormat(text: string): Reader | NoTrace {
  if (isOutput(text)) return showsNoBehaviour(text) ? NO_BEHAVIOUR : openOutput;
  return FORMATS.find(([pattern]) => text.search(pattern) >= 0)?.[1] ?? UNKNOWN;
}

function jsonReader(text: string): Reader | undefined {
  if (/^\s*\[\s*\{\s*"/.test(text))
    return isItf(firstObject(text).keys) ? openItfList : openJsonSequence;
  if (!/^\s*\{\s*("[^"]*"\s*:|\})/.test(text)) return undefined;
  const { keys, nextToken } = firstObject(text);
  if (isItf(keys)) return openItf;
  if (keys.has('counterexample')) return openJsonDump;
  if (keys.has('modules') && APALACHE_JSON.test(text)) return openApalacheJson;
  if (nextToken() === '{') return openJsonLines;
  if (['#meta', 'vars', 'states'].some((key) => keys.has(key))) return openItf;
  // Older versions of TLC write the counterexample without an object around it.
  return keys.has('state') && keys.has('action') ? openJsonDump : undefined;
}

function isItf(keys: ReadonlySet<string>): boolean {
  return keys.has('vars') && keys.has('states');
}

/** Reads the keys of the first object, until they show that it is ITF. */
function firstObject(text: string): { readonly keys: ReadonlySet<string>; nextToken(): string } {
  const keys = new Set<string>();
  // A scanner ignores syntax errors, which the format's reader reports.
  const scanner = createScanner(text, true);
  const nextToken = (): string => {
    scanner.scan();
    return text.charAt(scanner.getTokenOffset());
  };
  scanner.setPosition(text.indexOf('{') + 1);
  for (let depth = 1, previous = ''; depth > 0; previous = scanner.getTokenValue()) {
    const token = nextToken();
    if (token === '') break;
    if (token === '{' || token === '[') depth++;
    else if (token === '}' || token === ']') depth--;
    else if (token === ':' && depth === 1) keys.add(previous);
    if (isItf(keys)) break;
  }
  return { keys, nextToken };
}

/** Some releases of Quint write their traces inside an array. */
function openItfList(source: Source): readonly OpenTrace[] {
  const list = parseOutline(source, 1);
  return (list.kind === 'array' ? list.items : []).map((item) => openItf(source, item));
}

function openItf({ text, path }: Source, part?: JsonExtent): OpenTrace {
  const { vars, lines, decode, plain } = openItfTrace(text, path, part);
  return {
    vars,
    extras: vars.filter(isAuxiliary),
    lines,
    isItf: true,
    plain,
    decode: ({ heap, ...options }) => ({ ...decode(heap, options), lines }),
  };
}
