import type { Machine, Response, Session } from '../../../client/index.ts';
import { asGiven } from '../../../core/assert.ts';
import { read } from '../../../core/index.ts';
import { parsed } from '../../../core/json.ts';
import { type Application, type Loader, UnreadableError } from '../contract/application.ts';
import { encodeBatch } from './batch.ts';

/**
 * A whole snapshot stores a group's state machine as a list of JSON strings:
 *
 *     {"count":9,"time":1700000000000,"sessions":{...},"pieces":2}     the head: everything but the application's state
 *     ["key","value",...]                                              the application's state, in pieces
 *     ["other key","value",...]
 *     [["x",1700000000001,4,7,7,{"type":"set",...}],...]               the entries applied since, one batch per snapshot
 *
 * Most snapshots only append a batch to the previous snapshot, so they are cheap. The pieces are
 * rebuilt once the batches are as long as the pieces.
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

/**
 * A snapshot is due after this many values, however short they are, because updating a log copies
 * lists whose size grows with it.
 */
export const MAX_VALUES = 5000;

/** A snapshot is due early once the log is this many times as long as the state. */
const LOG_TO_STATE_RATIO = 4;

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

/** Serializes the application's state lazily, one piece at a time. */
function* serialized(pieces: Iterable<unknown>): Generator<string, undefined> {
  for (const piece of pieces) yield pieceText(piece);
  return undefined;
}

/**
 * @throws Error if the piece has a Map or a Set, which JSON would write as `{}`. The server then
 *   stops before it shortens its log.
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

const lengthOf = (texts: readonly string[]): number =>
  texts.reduce((sum, text) => sum + text.length, 0);

/** Serializes a state machine as a head and its pieces. */
export function textsOf<V, O, R>(app: Application<V, O, R>, at: Counted<V, R>): readonly string[] {
  const pieces = [...serialized(app.save(at.machine.value))];
  return [headOf(at, pieces.length), ...pieces];
}

/**
 * Serializes a state machine lazily, as the lines of a base. The first call of `next` already takes
 * the first piece. Only the application's iterator refers to the state, so it can free the parts
 * that it has saved.
 */
export function linesOf<V, O, R>(
  app: Application<V, O, R>,
  at: Counted<V, R>,
): Generator<string, undefined> {
  const { value } = at.machine;
  return headed(headOf(at, 0), serialized(app.saveToFiles?.(value) ?? app.save(value)));
}

function* headed(head: string, pieces: Generator<string, undefined>): Generator<string, undefined> {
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

/**
 * A serialization in progress. The state machine `of` is immutable, so it can be serialized across
 * turns.
 */
interface Preparation<V, R> {
  readonly of: Counted<V, R>;
  readonly source: Iterator<string, undefined>;
  readonly pieces: string[];
  /** How many of the batches since the last snapshot `of` already includes. */
  readonly batches: number;
  isDone: boolean;
}

/** Builds the next snapshot from the last one and the entries applied since. */
export class SnapshotTexts<V, O, R> {
  private readonly app: Application<V, O, R>;
  private snapshot: readonly string[] = [];
  /** The total lengths of the last snapshot's head and pieces, and of its batches. */
  private lengths = { pieces: 0, batches: 0 };
  /** The batches since the snapshot, without their brackets. */
  private batches: string[] = [];
  /** The number of client values applied since the snapshot. `size` is their total length. */
  private values = 0;
  private size = 0;
  private preparation: Preparation<V, R> | undefined;

  constructor(app: Application<V, O, R>) {
    this.app = app;
  }

  /** The length of the last snapshot. */
  get length(): number {
    return this.lengths.pieces + this.lengths.batches;
  }

  /** Records an applied value. @param isBatch whether it contains any entries */
  add(value: string, isBatch: boolean): void {
    this.values += 1;
    this.size += value.length;
    if (isBatch) this.batches.push(value.slice(1, -1));
  }

  /** Starts over from this snapshot. */
  begin(snapshot: readonly string[]): void {
    const length = headLength(snapshot);
    this.lengths = {
      pieces: lengthOf(snapshot.slice(0, length)),
      batches: lengthOf(snapshot.slice(length)),
    };
    this.snapshot = snapshot;
    this.batches = [];
    this.values = 0;
    this.size = 0;
    this.preparation = undefined;
  }

  /**
   * Whether a snapshot is due.
   * @param size the threshold for the applied values' total length
   * @param least the threshold for a small state
   */
  isLong(size: number, least: number): boolean {
    return (
      this.size >= Math.min(size, Math.max(least, LOG_TO_STATE_RATIO * this.lengths.pieces)) ||
      this.values >= MAX_VALUES
    );
  }

  /**
   * Serializes the next piece of the state as of the first call. Returns `undefined` when the
   * snapshot needs no more pieces.
   */
  prepare(live: Counted<V, R>, needsBase: boolean = false): string | undefined {
    const { pieces, batches } = this.lengths;
    if (this.preparation === undefined && !needsBase && batches + this.size < pieces)
      return undefined;
    this.preparation ??= {
      of: live,
      source: serialized(this.app.save(live.machine.value)),
      pieces: [],
      batches: this.batches.length,
      isDone: false,
    };
    const { value: piece, done = false } = this.preparation.source.next();
    this.preparation.isDone = done;
    if (piece !== undefined) this.preparation.pieces.push(piece);
    return piece;
  }

  /** The position of the prepared pieces, once they are complete. */
  get nextBase(): number | undefined {
    return this.preparation?.isDone === true ? this.preparation.of.count : undefined;
  }

  isPreparing(): boolean {
    return this.preparation?.isDone === false;
  }

  /**
   * Returns the next snapshot: the prepared pieces, or else the last snapshot, followed by one
   * batch with the entries applied since.
   */
  next(live: Counted<V, R>): readonly string[] {
    const { preparation, snapshot, batches } = this;
    if (preparation?.isDone === true) {
      const { of, pieces, batches: known } = preparation;
      return followed([headOf(of, pieces.length), ...pieces], batches.slice(known));
    }
    return snapshot.length === 0 ? textsOf(this.app, live) : followed(snapshot, batches);
  }
}

function followed(texts: readonly string[], batches: readonly string[]): readonly string[] {
  return batches.length === 0 ? texts : [...texts, encodeBatch(batches)];
}
