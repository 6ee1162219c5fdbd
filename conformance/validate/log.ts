/** Trace logs, read turn by turn. docs/trace-log.md says what they are. */

import { TlaError } from '../checker/common/errors.ts';
import { isObject, sortedJson } from './json.ts';
import { type Fields, type LogSource, objectLines } from './lines.ts';

export type { Fields, LogSource };

/** The first line of a log, and of each part that was written after a restart. */
interface Header {
  readonly protocol: string;
  readonly process: string;
  /** The constants of each group. */
  readonly groups: readonly Fields[];
}

/** One action of the specification, as a server says that it was taken, or was not. */
export interface Event {
  /** Number of the line in its file, from 1. */
  readonly line: number;
  readonly action: string;
  /** false: there was a reason for the action, such as a message, and the server did nothing. */
  readonly taken: boolean;
  /** The parameters of the action beyond the process, by their names. */
  readonly parameters: Fields;
  /** The message that it handled. */
  readonly message: Fields | undefined;
  /** What the line shows of a message that the action sent. */
  readonly sent?: Fields | undefined;
  /** What changed of the variables of the process. What is not there has not changed; or, in the first event after a start, is not logged. */
  readonly seen: Fields;
  /** Variables that are shown here and nowhere else: what was read from the disk. */
  readonly disk: Fields;
  /** Is it the first event after a start of the process? */
  readonly isFirst: boolean;
}

/** The events that a server wrote down together, before any of them took effect outside of it. */
export interface Turn {
  readonly events: readonly Event[];
  /** The process ended after this turn, perhaps before it was on the disk: this is how it started again. */
  readonly restart: Event | undefined;
}

/** The version of the format that is understood. */
const VERSION = 1;

/** What the log of a group is made of. */
type Entry =
  | { readonly k: 'header'; readonly header: Header }
  | { readonly k: 'event'; readonly turn: number; readonly event: Event }
  /** Something of another group. */
  | { readonly k: 'other'; readonly turn: number };

/** How the lines that src/node writes begin: who looks for one group need not parse the others. */
const BEGINNING = /^\{"g":(\d+),"turn":(\d+),/;

/** What a validation asks of the log of a process. */
export interface Log {
  readonly name: string;
  readonly header: Header;
  turns(): Iterator<Turn, void, void>;
}

/** The log of one process, as far as it is about one group. */
export class ProcessLog implements Log {
  readonly name: string;
  readonly header: Header;
  private readonly entries: Iterator<Entry>;

  /** @throws TlaError `usage` where it is no such log */
  constructor(source: LogSource, group: number) {
    this.name = source.name;
    this.entries = entriesOf(source, group);
    const first = this.entries.next();
    if (first.done === true || first.value.k !== 'header') throw noHeader(source.name);
    this.header = first.value.header;
  }

  /** The turns in which something of the group happened. @throws TlaError `usage` at a line that is none of such a log */
  *turns(): Generator<Turn, void, void> {
    let current: { readonly turn: number; readonly events: Event[] } | undefined;
    let ended: readonly Event[] | undefined;
    let isFirst = true;
    for (let next = this.entries.next(); next.done !== true; next = this.entries.next()) {
      const entry = next.value;
      if (entry.k === 'header') {
        ended = current?.events ?? ended;
        current = undefined;
        isFirst = true;
        continue;
      }
      if (current !== undefined && entry.turn !== current.turn) {
        yield { events: current.events, restart: undefined };
        current = undefined;
      }
      if (entry.k === 'other') continue;
      const event = isFirst ? { ...entry.event, isFirst } : entry.event;
      if (isFirst && !event.taken)
        throw new TlaError(
          'usage',
          `${this.name}:${event.line}: the first line after a start must show all variables, so its action must have been taken`,
        );
      isFirst = false;
      if (ended !== undefined) yield { events: ended, restart: event };
      ended = undefined;
      if (current === undefined) current = { turn: entry.turn, events: [event] };
      else current.events.push(event);
    }
    const last = current?.events ?? ended;
    if (last !== undefined) yield { events: last, restart: undefined };
  }
}

function noHeader(name: string): TlaError {
  return new TlaError('usage', `${name} is not a trace log: its first line must be a JSON object with "trace"`);
}

function* entriesOf(source: LogSource, group: number): Generator<Entry, void, void> {
  const { name } = source;
  let first: Header | undefined;
  const lines = objectLines(source, {
    notALog: () => noHeader(name),
    followsCrash: (data) => data.trace !== undefined,
    shortcut: (text) => otherGroup(text, group, first?.groups.length ?? 0),
  });
  for (const { line, data } of lines) {
    if (data.trace !== undefined) {
      const header = headerOf(data, `${name}:${line}`);
      first ??= header;
      if (header.process !== first.process)
        throw new TlaError(
          'usage',
          `${name}:${line}: a log of ${header.process} begins in that of ${first.process}; each process needs its own file`,
        );
      yield { k: 'header', header };
    } else if (first === undefined) throw noHeader(name);
    else if (groupOf(data, first, name, line) !== group) yield { k: 'other', turn: turnOf(data, line) };
    else yield { k: 'event', turn: turnOf(data, line), event: eventOf(data, name, line) };
  }
}

/** The beginning of a line of another group. The rest is read when that group is validated. */
function otherGroup(text: string, group: number, groups: number): Fields | undefined {
  const [, g, turn] = BEGINNING.exec(text) ?? [];
  const isOther = g !== undefined && Number(g) !== group && Number(g) < groups && text.endsWith('}');
  return isOther ? { g: Number(g), turn: Number(turn) } : undefined;
}

/** No validation would look at a line of a group that the header does not list. */
function groupOf({ g = 0 }: Fields, { groups }: Header, name: string, line: number): number {
  if (typeof g === 'number' && groups[g] !== undefined) return g;
  throw new TlaError(
    'usage',
    `${name}:${line}: "g" is ${JSON.stringify(g)}, but must be a number below ${groups.length}, the number of groups`,
  );
}

/** A log that does not say what was written down together has turns of one line. */
function turnOf({ turn }: Fields, number: number): number {
  return typeof turn === 'number' ? turn : -number;
}

function headerOf({ trace, protocol, process, groups }: Fields, place: string): Header {
  if (trace !== VERSION)
    throw new TlaError(
      'usage',
      `${place}: this is a trace log of version ${JSON.stringify(trace)}, but this program reads version ${VERSION}`,
    );
  if (typeof protocol !== 'string' || typeof process !== 'string' || !Array.isArray(groups) || !groups.every(isObject))
    throw new TlaError('usage', `${place}: the first line of a trace log needs "protocol", "process" and "groups"`);
  return { protocol, process, groups };
}

function eventOf(data: Fields, name: string, line: number): Event {
  const { g: _, turn: _turn, action, taken, m, seen, disk, ...parameters } = data;
  if (typeof action !== 'string') throw new TlaError('usage', `${name}:${line}: this line has no "action"`);
  if (taken !== undefined && typeof taken !== 'boolean') throw new TlaError('usage', `${name}:${line}: "taken" must be true or false`);
  if (m !== undefined && !isObject(m)) throw new TlaError('usage', `${name}:${line}: "m" must be an object, the message`);
  if (seen !== undefined && !isObject(seen)) throw new TlaError('usage', `${name}:${line}: "seen" must be an object`);
  if (disk !== undefined && !isObject(disk)) throw new TlaError('usage', `${name}:${line}: "disk" must be an object`);
  return { line, action, taken: taken !== false, parameters, message: m, seen: seen ?? {}, disk: disk ?? {}, isFirst: false };
}

// What the logs of the servers of a cluster say together.

/** What the logs agree about, and whose they are. */
interface CommonHeader extends Pick<Header, 'protocol' | 'groups'> {
  readonly processes: readonly string[];
}

/** What the first lines of the logs say together. @throws TlaError `usage` where they do not, or two are of one process */
export function commonHeader(logs: readonly ProcessLog[]): CommonHeader {
  const [first] = logs;
  if (first === undefined) throw new TlaError('usage', 'there are no logs');
  const { protocol, groups } = first.header;
  const constants = sortedJson([protocol, groups]);
  logs.forEach(({ name, header }, n) => {
    const same = logs.findIndex((log) => log.header.process === header.process);
    if (same < n)
      throw new TlaError('usage', `${logs[same]?.name} and ${name} are both from ${header.process}, but a process has only one log`);
    if (sortedJson([header.protocol, header.groups]) !== constants)
      throw new TlaError('usage', `${first.name} and ${name} have different constants, so their servers cannot be in one cluster`);
  });
  return { protocol, groups, processes: logs.map(({ header }) => header.process) };
}
