/**
 * Reads logs in other formats, where all processes write to one file in the order of events. The
 * TLA+ module translates the lines. It needs these definitions in addition to the ones listed in
 * specification.ts:
 *
 * - `TraceNames(x)`: the processes that line x mentions.
 * - `TraceLines(x)`: line x as a sequence of lines in our format. The result may depend on the
 *   state.
 * - `TraceEventName(x)` (optional): the event's name, for the error message if the module does not
 *   understand the line. A skipped line without a name is a gap.
 * - `TraceTimes` (optional): the names of the fields that contain times, which are then counted
 *   from the start of the log.
 */

import { orUndefined, TlaError, usageError } from '../../checker/index.ts';
import { type Fields, isFields, isList } from '../stateful/contract/contract.ts';
import type { Event } from './log.ts';
import type { Specification, State } from './specification.ts';
import type { ObjectLine } from './text/lines.ts';

const NAMES = 'TraceNames';
const LINES = 'TraceLines';
const TIMES = 'TraceTimes';
const EVENT = 'TraceEventName';

/** The events of one process that a line describes. */
interface ForeignTurn {
  readonly process: string;
  readonly events: readonly Event[];
}

/** Returns the specification's constants for a log with these processes. */
export function foreignConstants(processes: readonly string[]): Fields {
  return { Server: processes };
}

/**
 * Lists the processes that the lines mention. A line that the module does not understand is ignored
 * here; validation reports it later.
 * @param spec the specification, instantiated without processes
 */
export function processesIn(spec: Specification, lines: Iterable<ObjectLine>): readonly string[] {
  const found = new Set<string>();
  for (const { data } of lines) {
    const names = orUndefined(() => spec.told(NAMES, data, spec.initial));
    if (isList(names)) for (const name of names) found.add(String(name));
  }
  return [...found].sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
}

/**
 * Returns the fields that the module lists as times.
 * @throws TlaError `usage` if they are not a set of strings
 */
export function timeFields(spec: Specification): readonly string[] {
  const names = spec.has(TIMES) ? spec.constant(TIMES) : [];
  if (Array.isArray(names) && names.every((name) => typeof name === 'string')) return names;
  throw usageError(`${TIMES} in ${spec.path} must be a set of field names, such as {"ts"}`);
}

/** Returns the name of a line's event, if the module defines `TraceEventName`. */
export function eventName(
  spec: Specification,
  state: State,
  { data }: ObjectLine,
): string | undefined {
  const name = spec.has(EVENT) ? orUndefined(() => spec.told(EVENT, data, state)) : undefined;
  return typeof name === 'string' ? name : undefined;
}

/**
 * Whether a module that names its events finds none in a line. Any other line that a module skips
 * is one that its author has excluded.
 */
export function isNoEvent(spec: Specification, state: State, line: ObjectLine): boolean {
  return spec.has(EVENT) && eventName(spec, state, line) === undefined;
}

/**
 * Translates a line. Returns undefined if the module skips it.
 * @throws TlaError `evaluation` if the module does not understand it
 */
export function foreignTurn(
  spec: Specification,
  state: State,
  { line, data }: ObjectLine,
): ForeignTurn | undefined {
  const steps = spec.told(LINES, data, state);
  if (!Array.isArray(steps) || !steps.every(isFields))
    throw new TlaError('evaluation', `${LINES} is not a sequence of records`);
  if (steps.length === 0) return undefined;
  const process = steps[0]?.process;
  if (typeof process !== 'string')
    throw new TlaError('evaluation', `${LINES} names no process as a string`);
  const events = steps.map(({ action, m, sent, seen, ...parameters }) => ({
    line,
    action: String(action),
    taken: true,
    parameters,
    message: isFields(m) ? m : undefined,
    sent: isFields(sent) ? sent : undefined,
    seen: isFields(seen) ? seen : {},
    disk: {},
    isFirst: false,
  }));
  return { process, events };
}
