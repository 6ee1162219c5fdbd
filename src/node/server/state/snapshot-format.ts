import type { Machine, Response, Session } from '../../../client/index.ts';
import { asGiven } from '../../../core/assert.ts';
import { read } from '../../../core/index.ts';
import { parsed } from '../../../core/json.ts';
import { type Application, type Loader, UnreadableError } from '../contract/application.ts';

/**
 * A whole snapshot stores a group's state machine as a list of JSON strings:
 *
 *     {"count":9,"time":1700000000000,"sessions":{...},"pieces":2}     the head: everything but the application's state
 *     ["key","value",...]                                              the application's state, in pieces
 *     ["other key","value",...]
 *     [["x",1700000000001,4,7,7,{"type":"set",...}],...]               the entries applied since, one batch per snapshot
 *
 * Servers only read this form. It occurs in stored data, which a leader may send before it has
 * replaced that snapshot with chunks.
 *
 * In chunks (see `Manifest`), a base has the same head and pieces, one per line, but its head does
 * not count the pieces.
 */

/** A state machine, with the number of client entries that it has applied. */
export interface Counted<V, R> {
  readonly machine: Machine<V, R>;
  readonly count: number;
}

const { index, list, object, peek, record } = read;

/** Builds a state machine from the lines of a snapshot. */
export interface Restorer {
  /** Takes the next line of the base. */
  addBase(line: string): void;
  /**
   * Executes those commands of a log value that the machine lacks, one at a time, and returns the
   * position after the value.
   */
  addCommands(value: string, from: number): Generator<undefined, number>;
  /** Makes the result the live state. */
  finish(index: number): void;
}

/** A head is an object, a batch is a list. */
function isHead(text: string | undefined): text is string {
  return text?.startsWith('{') === true;
}

function headOf<V, R>(
  { machine: { time, sessions }, count }: Counted<V, R>,
  pieces: number,
): string {
  return JSON.stringify({ count, time, sessions, pieces });
}

/** The lines of a base. `undefined` is a pause of `Application.save`. */
type Lines = Generator<string | undefined, undefined>;

/** Serializes the application's state lazily, one piece at a time. */
function* serialized(pieces: Iterable<unknown>): Lines {
  for (const piece of pieces) yield piece === undefined ? undefined : pieceText(piece);
  return undefined;
}

/**
 * @throws Error if the piece has a Map or a Set, which JSON would write as `{}`
 */
function pieceText(piece: unknown): string {
  const text = JSON.stringify(piece);
  if (!text.includes('{}')) return text;
  return JSON.stringify(piece, (key, x: unknown) => {
    if ((x instanceof Map || x instanceof Set) && x.size > 0)
      throw new Error(
        `save gave a ${x.constructor.name}${key && ` at ${JSON.stringify(key)}`}, which JSON cannot hold: give a list instead`,
      );
    return x;
  });
}

/** Counts the strings that make up the head and its pieces. The remaining strings are batches. */
function headLength([head]: readonly string[]): number {
  return isHead(head) ? 1 + (index(peek(parsed(head), 'pieces')) ?? 0) : 0;
}

/**
 * Divides a whole snapshot into its base, the position of that base, and the batches after it.
 * Returns `undefined` if it has no complete base.
 */
export function splitSnapshot(texts: readonly string[]):
  | {
      readonly base: readonly string[];
      readonly count: number;
      readonly batches: readonly string[];
    }
  | undefined {
  const length = headLength(texts);
  const count =
    length > 0 && length <= texts.length ? index(peek(parsed(texts[0] ?? ''), 'count')) : undefined;
  return count === undefined
    ? undefined
    : { base: texts.slice(0, length), count, batches: texts.slice(length) };
}

/** Serializes a state machine as a head and its pieces. */
export function textsOf<V, O, R>(app: Application<V, O, R>, at: Counted<V, R>): readonly string[] {
  const pieces = [...serialized(app.save(at.machine.value))].filter((text) => text !== undefined);
  return [headOf(at, pieces.length), ...pieces];
}

/**
 * Serializes a state machine lazily, as the lines of a base. The first call of `next` already takes
 * the first piece. Only the application's iterator refers to the state, so it can free the parts
 * that it has saved.
 */
export function linesOf<V, O, R>(app: Application<V, O, R>, at: Counted<V, R>): Lines {
  return headed(headOf(at, 0), serialized(app.save(at.machine.value)));
}

function* headed(head: string, pieces: Lines): Lines {
  const first = pieces.next().value;
  yield head;
  if (first !== undefined) yield first;
  return yield* pieces;
}

function sessionReader<V, O, R>(app: Application<V, O, R>): (x: unknown) => Session<R> | undefined {
  const response = object<Response<R>>({
    serial: index,
    response: asGiven(read.maybe((x) => app.decodeResponse(x))),
  });
  // JSON leaves out a response that is `undefined`.
  return object<Session<R>>({
    id: index,
    lowest: index,
    responses: list(read.omittable('response', response)),
    active: index,
  });
}

/** For an application that loads only all pieces at once. */
function collector<V, O, R>(app: Application<V, O, R>): Loader<V> {
  const pieces: unknown[] = [];
  return { add: (piece) => pieces.push(piece) > 0, finish: () => app.load(pieces) };
}

function unreadable(): never {
  throw new UnreadableError('a snapshot is not one of this application');
}

/**
 * Decodes a head and the pieces that follow it. Each method throws UnreadableError if the
 * application cannot load them.
 */
export class BaseReader<V, O, R> {
  private readonly head: Omit<Machine<V, R>, 'value'> & { readonly count: number };
  private readonly loader: Loader<V>;

  constructor(app: Application<V, O, R>, head: string) {
    const readHead = object({
      count: index,
      time: index,
      sessions: record(sessionReader(app)),
      pieces: index,
    });
    this.head = readHead(parsed(head)) ?? unreadable();
    this.loader = app.loader?.() ?? collector(app);
  }

  add(piece: string): void {
    if (!this.loader.add(parsed(piece))) unreadable();
  }

  finish(): Counted<V, R> {
    const { count, time, sessions } = this.head;
    const value = this.loader.finish();
    return value === undefined ? unreadable() : { count, machine: { time, sessions, value } };
  }
}

/**
 * Decodes a whole snapshot into a state machine and the batches to apply to it. A snapshot without
 * a head contains only batches.
 * @throws UnreadableError if the application cannot load it
 */
export function readTexts<V, O, R>(
  app: Application<V, O, R>,
  texts: readonly string[],
): { readonly start?: Counted<V, R>; readonly batches: readonly string[] } {
  const [head] = texts;
  if (!isHead(head)) return { batches: texts };
  const reader = new BaseReader(app, head);
  const { base, batches } = splitSnapshot(texts) ?? unreadable();
  for (const piece of base.slice(1)) reader.add(piece);
  return { start: reader.finish(), batches };
}
