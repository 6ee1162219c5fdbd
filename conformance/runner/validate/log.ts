/** Reads trace logs turn by turn. docs/reference/trace-logs.md describes the format. */

import { type TlaError, usageError } from '../../checker/index.ts';
import { type Fields, isFields } from '../stateful/contract/contract.ts';
import { sortedJson, union } from './json.ts';
import { type LogSource, objectLines, parsed } from './text/lines.ts';

/** The first line of a log, and of each part that was written after a restart. */
interface Header {
  readonly protocol: string;
  readonly process: string;
  /** The constants of each group. */
  readonly groups: readonly Fields[];
}

/** One action of the specification that a server logged as taken or as refused. */
export interface Event {
  /** The 1-based line number. */
  readonly line: number;
  readonly action: string;
  /** False if the server had a reason for the action, such as a message, but did nothing. */
  readonly taken: boolean;
  /** The action's parameters other than the process, by name. */
  readonly parameters: Fields;
  /** The message that the action handled. */
  readonly message: Fields | undefined;
  /** The logged fields of a message that the action sent. */
  readonly sent?: Fields | undefined;
  /**
   * The process's variables that changed. The first event after a start instead lists every
   * variable that the process logs.
   */
  readonly seen: Fields;
  /** The values that were read from the disk and are logged nowhere else. */
  readonly disk: Fields;
  /** True for the first event after a start of the process. */
  readonly isFirst: boolean;
}

/**
 * The events that a server logged together, before any of them had an effect outside the server.
 */
export interface Turn {
  readonly events: readonly Event[];
  /**
   * If the process stopped after this turn, its first event after the restart. The turn may not
   * have reached the disk.
   */
  readonly restart: Event | undefined;
}

/** The supported version of the format. */
const VERSION = 1;

/** A parsed line of a log. */
type Entry =
  | { readonly k: 'header'; readonly header: Header }
  | { readonly k: 'event'; readonly turn: number; readonly event: Event }
  /** A line of another group. */
  | { readonly k: 'other'; readonly turn: number };

/**
 * Matches the start of the lines that src/node writes, so that lines of other groups can be skipped
 * without parsing.
 */
const LINE_START = /^\{"g":(\d+),"turn":(\d+),/;

/** The log of one process, as the validator reads it. */
export interface Log {
  readonly name: string;
  readonly header: Header;
  turns(): Iterator<Turn, void, void>;
}

/** The part of one process's log that concerns one group. */
export class ProcessLog implements Log {
  readonly name: string;
  readonly header: Header;
  private readonly entries: Iterator<Entry>;
  private readonly lines: Iterable<string>;

  /** @throws TlaError `usage` if the source is not a trace log */
  constructor(source: LogSource, group: number) {
    this.name = source.name;
    this.lines = source.lines;
    this.entries = entriesOf(source, group);
    const first = this.entries.next();
    if (first.done === true || first.value.k !== 'header') throw noHeader(source.name);
    this.header = first.value.header;
  }

  /**
   * Reads the rest of the log, in place of `turns`, and yields the lines that add names to the
   * constants.
   */
  *nameLines(): Generator<Fields, void, void> {
    for (const text of this.lines) {
      const data = text.includes('"names"') ? parsed(text) : undefined;
      if (data !== undefined && addsNames(data)) yield data;
    }
  }

  /**
   * Yields the turns that contain events of the group.
   * @throws TlaError `usage` for a malformed line
   */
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
        throw usageError(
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

function addsNames({ names, action }: Fields): boolean {
  return isFields(names) && action === undefined;
}

function noHeader(name: string): TlaError {
  return usageError(
    `${name} is not a trace log: its first line must be a JSON object with "trace":${VERSION}. For an ordinary log, name the specification: --spec SPEC.tla. A module that defines TraceStep reads only trace logs`,
  );
}

/**
 * Returns true for the header of a trace log. The field `trace` alone is not enough, because an
 * ordinary log may use it for an id.
 */
export function isHeader(data: Fields): boolean {
  return ['trace', 'protocol', 'process', 'groups'].every((name) => Object.hasOwn(data, name));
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
    if (
      data.trace !== undefined &&
      (first !== undefined || typeof data.trace === 'number' || isHeader(data))
    ) {
      const header = headerOf(data, `${name}:${line}`);
      first ??= header;
      if (header.process !== first.process)
        throw usageError(
          `${name}:${line}: a log of ${header.process} begins inside the log of ${first.process}; each process needs its own file`,
        );
      yield { k: 'header', header };
    } else if (first === undefined) throw noHeader(name);
    else if (addsNames(data)) groupOf(data, first, name, line);
    else if (groupOf(data, first, name, line) !== group)
      yield { k: 'other', turn: turnOf(data, line) };
    else yield { k: 'event', turn: turnOf(data, line), event: eventOf(data, name, line) };
  }
}

/**
 * Reads only the start of a line of another group. The rest is parsed when that group is validated.
 */
function otherGroup(text: string, group: number, groups: number): Fields | undefined {
  const [, g, turn] = LINE_START.exec(text) ?? [];
  const isOther =
    g !== undefined && Number(g) !== group && Number(g) < groups && text.endsWith('}');
  return isOther ? { g: Number(g), turn: Number(turn) } : undefined;
}

/**
 * Returns a line's group. A group that the header does not list is an error, because its lines
 * would never be validated.
 */
function groupOf({ g = 0 }: Fields, { groups }: Header, name: string, line: number): number {
  if (typeof g === 'number' && groups[g] !== undefined) return g;
  throw usageError(
    `${name}:${line}: "g" is ${JSON.stringify(g)}, but must be a number below ${groups.length}, the number of groups`,
  );
}

/** Returns a line's turn. A line without the field `turn` is a turn of its own. */
function turnOf({ turn }: Fields, number: number): number {
  return typeof turn === 'number' ? turn : -number;
}

function headerOf({ trace, protocol, process, groups }: Fields, place: string): Header {
  if (typeof trace !== 'number')
    throw usageError(
      `${place}: "trace" must be the number ${VERSION}, but it is ${JSON.stringify(trace)}`,
    );
  if (trace !== VERSION)
    throw usageError(
      `${place}: this is a trace log of version ${JSON.stringify(trace)}, but this program reads version ${VERSION}`,
    );
  if (
    typeof protocol !== 'string' ||
    typeof process !== 'string' ||
    !Array.isArray(groups) ||
    !groups.every(isFields)
  )
    throw usageError(
      `${place}: the first line of a trace log needs "protocol", "process" and "groups"`,
    );
  return { protocol, process, groups };
}

function eventOf(data: Fields, name: string, line: number): Event {
  const { g: _, turn: _turn, action, taken, m, seen, disk, ...parameters } = data;
  if (typeof action !== 'string') throw usageError(`${name}:${line}: this line has no "action"`);
  if (taken !== undefined && typeof taken !== 'boolean')
    throw usageError(`${name}:${line}: "taken" must be true or false`);
  if (m !== undefined && !isFields(m))
    throw usageError(`${name}:${line}: "m" must be an object, the message`);
  if (seen !== undefined && !isFields(seen))
    throw usageError(`${name}:${line}: "seen" must be an object`);
  if (disk !== undefined && !isFields(disk))
    throw usageError(`${name}:${line}: "disk" must be an object`);
  return {
    line,
    action,
    taken: taken !== false,
    parameters,
    message: m,
    seen: seen ?? {},
    disk: disk ?? {},
    isFirst: false,
  };
}

/** The header fields that all logs of a cluster share, and the names of their processes. */
interface CommonHeader extends Pick<Header, 'protocol' | 'groups'> {
  readonly processes: readonly string[];
}

/** For each group, the constants that grow during a run, with all names that any log gives them. */
function namesIn(logs: readonly ProcessLog[], groups: number): readonly Fields[] {
  const lines = logs.flatMap((log) => [...log.nameLines()]);
  return Array.from({ length: groups }, (_, group) => {
    const added = lines
      .filter(({ g = 0 }) => g === group)
      .map(({ names }) => names)
      .filter(isFields);
    const all = [...added, ...logs.map(({ header }) => header.groups[group] ?? {})];
    const constants = new Set(added.flatMap(Object.keys));
    return Object.fromEntries(
      [...constants].map((name) => [name, union(all.map((fields) => fields[name] ?? []))]),
    );
  });
}

/**
 * Combines the headers of a cluster's logs, which it reads to the end.
 * @throws TlaError `usage` if they disagree, or share a process
 */
export function commonHeader(logs: readonly ProcessLog[]): CommonHeader {
  const [first] = logs;
  if (first === undefined) throw usageError('there are no logs');
  const names = namesIn(logs, first.header.groups.length);
  const withNames = (header: Header): readonly Fields[] =>
    header.groups.map((constants, g) => ({ ...constants, ...names[g] }));
  const { protocol } = first.header;
  const groups = withNames(first.header);
  const constants = sortedJson([protocol, groups]);
  logs.forEach(({ name, header }, n) => {
    const same = logs.findIndex((log) => log.header.process === header.process);
    if (same < n)
      throw usageError(
        `${logs[same]?.name} and ${name} are both from ${header.process}, but a process has only one log`,
      );
    if (sortedJson([header.protocol, withNames(header)]) !== constants)
      throw usageError(
        `${first.name} and ${name} have different constants, so their servers cannot be in one cluster`,
      );
  });
  return { protocol, groups, processes: logs.map(({ header }) => header.process) };
}
