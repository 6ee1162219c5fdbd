/**
 * Logs of other formats: in one file, all processes write in the order in which things happen. The module of TLA+ that a log is held against says
 * what its lines are, with these definitions beside those of specification.ts:
 *
 * - `TraceNames(x)`: the processes of which a line speaks;
 * - `TraceLines(x)`: what it says, as lines of our own format; they depend on the state, if need be;
 * - `TraceEventName(x)`, optional: the name of the event, for a message about a line that the module does not understand.
 */

import { orUndefined, TlaError } from '../checker/common/errors.ts';
import { isObject, type Json } from './json.ts';
import { objectLines } from './lines.ts';
import type { Event, Fields, LogSource } from './log.ts';
import type { Specification, State } from './specification.ts';

const NAMES = 'TraceNames';
const LINES = 'TraceLines';
const EVENT = 'TraceEventName';

/** A line of such a log. */
export interface ForeignLine {
  /** Number of the line in its file, from 1. */
  readonly line: number;
  readonly data: Fields;
}

/** What a process did, according to a line. */
interface ForeignTurn {
  readonly process: string;
  readonly events: readonly Event[];
}

/** @throws TlaError `usage` at a line that is no JSON object, unless it is a last line that a crash cut off */
export function foreignLines(source: LogSource): Generator<ForeignLine, void, void> {
  return objectLines(source);
}

/** The constants of the specification that such a log is held against. */
export function foreignConstants(processes: readonly string[]): Fields {
  return { Server: processes };
}

/**
 * The processes of which the lines speak. A line that the module does not understand names none here; validation stops there and reports it.
 * @param spec one of no processes
 */
export function processesIn(spec: Specification, lines: Iterable<ForeignLine>): readonly string[] {
  const found = new Set<string>();
  for (const { data } of lines)
    for (const process of listOf(orUndefined(() => spec.told(NAMES, data, spec.initial)) ?? [])) found.add(String(process));
  return [...found].sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
}

/** The name of a line's event, if the module tells it. */
export function eventName(spec: Specification, state: State, { data }: ForeignLine): string | undefined {
  const name = spec.has(EVENT) ? orUndefined(() => spec.told(EVENT, data, state)) : undefined;
  return typeof name === 'string' ? name : undefined;
}

/** @returns undefined where the module skips the line @throws TlaError `evaluation` where the module does not understand it */
export function foreignTurn(spec: Specification, state: State, { line, data }: ForeignLine): ForeignTurn | undefined {
  const steps = spec.told(LINES, data, state);
  if (!Array.isArray(steps) || !steps.every(isObject)) throw new TlaError('evaluation', `${LINES} is not a sequence of records`);
  if (steps.length === 0) return undefined;
  const process = steps[0]?.process;
  if (typeof process !== 'string') throw new TlaError('evaluation', `${LINES} names no process as a string`);
  const events = steps.map(({ action, m, sent, seen, ...parameters }) => ({
    line,
    action: String(action),
    taken: true,
    parameters,
    message: isObject(m) ? m : undefined,
    sent: isObject(sent) ? sent : undefined,
    seen: isObject(seen) ? seen : {},
    disk: {},
    isFirst: false,
  }));
  return { process, events };
}

function listOf(x: Json): readonly Json[] {
  return Array.isArray(x) ? x : [];
}
