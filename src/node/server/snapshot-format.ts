import type { Machine, Response, Session } from '../../client/index.ts';
import { asGiven } from '../../core/assert.ts';
import { read } from '../../core/index.ts';
import { parsed } from '../../replica/records.ts';
import { type Application, UnreadableError } from './application.ts';
import { encodeBatch } from './batch.ts';

/**
 * The state machine of a group as texts, which is how snapshots have it:
 *
 *     {"count":9,"time":1700000000000,"sessions":{...},"pieces":2}     the head: all but the value of the application
 *     ["key","value",...]                                              that value, in pieces
 *     ["other key","value",...]
 *     [["x",1700000000001,4,7,7,{"type":"set",...}],...]               what was applied since, one batch for each snapshot
 *
 * Most snapshots only add a batch to the one before, so they are quick and write little. The pieces are made anew once as much has followed them as they are
 * long.
 */

/** A machine, and how many entries of clients it has seen: the index of the last one in the log of clients. */
export interface Counted<V, R> {
  readonly machine: Machine<V, R>;
  readonly count: number;
}

/** After so many values a snapshot is due, however short they are: keeping a log means copying lists of its length. */
const MAX_VALUES = 5000;

const { all, fieldsOf, index, list, peek, record } = read;

/** A snapshot that writes the machine anew is worth it once the log is so many times as long. */
const TIMES = 4;

/** A head is an object, a batch is a list. */
function isHead(text: string | undefined): text is string {
  return text?.startsWith('{') === true;
}

function headOf<V, R>({ machine: { time, sessions }, count }: Counted<V, R>, pieces: number): string {
  return JSON.stringify({ count, time, sessions, pieces });
}

/** The value of the application, a piece at a time: each is made when it is asked for. */
function* piecesOf<V, O, R>(app: Application<V, O, R>, value: V): Generator<string, undefined> {
  for (const piece of app.save(value)) yield textOf(piece);
  return undefined;
}

/** @throws Error if the piece has a Map or a Set, which JSON would write as `{}`. The server then stops before it shortens its log. */
function textOf(piece: unknown): string {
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

/** How many of the texts are the head and its pieces; the others are batches. */
function headLength([head]: readonly string[]): number {
  return isHead(head) ? 1 + (index(peek(parsed(head), 'pieces')) ?? 0) : 0;
}

const lengthOf = (texts: readonly string[]): number => texts.reduce((sum, text) => sum + text.length, 0);

/** A machine as a head and all of its pieces. */
export function textsOf<V, O, R>(app: Application<V, O, R>, at: Counted<V, R>): readonly string[] {
  const pieces = [...piecesOf(app, at.machine.value)];
  return [headOf(at, pieces.length), ...pieces];
}

function sessionReader<V, O, R>(app: Application<V, O, R>): (x: unknown) => Session<R> | undefined {
  const response = (x: unknown): Response<R> | undefined => {
    // JSON leaves out a response that is `undefined`.
    const alone = index(fieldsOf(x, ['serial'])?.[0]);
    if (alone !== undefined) return { serial: alone, response: asGiven(undefined) };
    const fields = fieldsOf(x, ['serial', 'response']) ?? [];
    const [serial, said] = [index(fields[0]), app.decodeResponse(fields[1])];
    return serial === undefined || said === undefined ? undefined : { serial, response: said };
  };
  return (x) => {
    const fields = fieldsOf(x, ['id', 'lowest', 'responses', 'active']) ?? [];
    const found = [index(fields[0]), index(fields[1]), list(response)(fields[2]), index(fields[3])] as const;
    if (!all(found)) return undefined;
    const [id, lowest, responses, active] = found;
    return { id, lowest, responses, active };
  };
}

/**
 * The machine that the head and its pieces stand for, and the batches behind them. Where there is no head there are batches alone.
 * @throws Error where they are none of this application
 */
export function readTexts<V, O, R>(
  app: Application<V, O, R>,
  texts: readonly string[],
): { readonly start?: Counted<V, R>; readonly batches: readonly string[] } {
  const [head] = texts;
  if (!isHead(head)) return { batches: texts };
  const fields = fieldsOf(parsed(head), ['count', 'time', 'sessions', 'pieces']) ?? [];
  const found = [index(fields[0]), index(fields[1]), record(sessionReader(app))(fields[2]), index(fields[3])] as const;
  if (all(found)) {
    const [count, time, sessions, pieces] = found;
    const value = texts.length > pieces ? app.load(texts.slice(1, pieces + 1).map(parsed)) : undefined;
    if (value !== undefined) return { start: { count, machine: { time, sessions, value } }, batches: texts.slice(pieces + 1) };
  }
  throw new UnreadableError('a snapshot is not one of this application');
}

/** A machine whose pieces are being made. The machine itself never changes. */
interface Preparation<V, R> {
  readonly of: Counted<V, R>;
  readonly source: Iterator<string, undefined>;
  readonly pieces: string[];
  /** How many batches since the last snapshot are in the machine. */
  readonly batches: number;
  isDone: boolean;
}

/** What the last snapshot has, what was applied since, and the pieces for the next one. */
export class SnapshotTexts<V, O, R> {
  private readonly app: Application<V, O, R>;
  private snapshot: readonly string[] = [];
  /** How long the head of the snapshot is with its pieces, and the batches behind them. */
  private lengths = { pieces: 0, batches: 0 };
  /** The batches since the snapshot, without their brackets. */
  private batches: string[] = [];
  /** All values of clients since then, batches or not: how many, and how long they are. */
  private values = 0;
  private size = 0;
  private preparation: Preparation<V, R> | undefined;

  constructor(app: Application<V, O, R>) {
    this.app = app;
  }

  /** A value was applied. @param isBatch does it have entries? */
  add(value: string, isBatch: boolean): void {
    this.values += 1;
    this.size += value.length;
    if (isBatch) this.batches.push(value.slice(1, -1));
  }

  /** This is the last snapshot from now on. */
  begin(snapshot: readonly string[]): void {
    const length = headLength(snapshot);
    this.lengths = { pieces: lengthOf(snapshot.slice(0, length)), batches: lengthOf(snapshot.slice(length)) };
    [this.snapshot, this.batches, this.values, this.size, this.preparation] = [snapshot, [], 0, 0, undefined];
  }

  /** @param size of what follows it, after which a snapshot is due @param least the same for a machine that is much shorter */
  isLong(size: number, least: number): boolean {
    return this.size >= Math.min(size, Math.max(least, TIMES * this.lengths.pieces)) || this.values >= MAX_VALUES;
  }

  /** Makes the next piece of the machine as it is at the first call; `undefined`: there is nothing more to make before the snapshot. */
  prepare(live: Counted<V, R>): string | undefined {
    const { pieces, batches } = this.lengths;
    if (this.preparation === undefined && batches + this.size < pieces) return undefined;
    this.preparation ??= {
      of: live,
      source: piecesOf(this.app, live.machine.value),
      pieces: [],
      batches: this.batches.length,
      isDone: false,
    };
    const { value: piece, done = false } = this.preparation.source.next();
    this.preparation.isDone = done;
    if (piece !== undefined) this.preparation.pieces.push(piece);
    return piece;
  }

  isPreparing(): boolean {
    return this.preparation?.isDone === false;
  }

  /** The texts of the next snapshot: the pieces that were prepared, or those of the last one; and behind them what was applied since, as one batch. */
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
