import { asRecord } from '../../core/assert.ts';
import type { Loader } from '../server/contract/application.ts';
import {
  freezeJson,
  isPlain,
  jsonFault,
  keysOf,
  MAX_DEPTH,
  setField,
} from '../server/values/json.ts';
import { isSortedMap, mapOf } from '../server/values/sorted-map.ts';
import { TreeBuilder } from '../server/values/sorted-tree.ts';
import { RepeatMerger, type Repeats } from './shared-objects.ts';

/**
 * Splits JSON data of any shape into pieces, and joins the pieces again. The data becomes a flat
 * sequence of tokens, which can be cut anywhere:
 *
 *     {"a":[1,"long"]}     [1],"a",[0],1,[2],"lo","ng",[],[]
 *
 * A scalar or a key is its own token. The other tokens are the five lists below. Snapshots store
 * this format, so it must not change.
 */

const LIST = [0] as const;
const OBJECT = [1] as const;
/** The next token is a part of a string, and more parts follow. */
const PART = [2] as const;
/**
 * Begins a `SortedMap`. Its keys and values follow as in an object, with the keys in ascending
 * order.
 */
const MAP = [3] as const;
/** Ends the innermost list, object or map. */
const END = [] as const;

/** The length of a piece as JSON, not counting escapes. */
const PIECE = 2 ** 17;

/** A list or object that is being split. */
interface Cursor {
  readonly source: Readonly<Record<string | number, unknown>>;
  /** `undefined` for a list. */
  readonly keys: readonly string[] | undefined;
  /** The number of a list's items, or of an object's keys and values together. */
  readonly length: number;
  next: number;
}

/** A `SortedMap` that is being split. */
interface MapCursor {
  readonly entries: Iterator<readonly [string, unknown], undefined>;
  /** The entry whose key was written last, until its value is written too. */
  entry: readonly [string, unknown] | undefined;
}

class Splitter {
  /** The outermost cursor has one item, the data, and writes no tokens of its own. */
  private readonly cursors: (Cursor | MapCursor)[];
  private tokens: unknown[] = [];
  private room = 0;
  /** The remainder of a string that did not fit into the last piece. */
  private rest: string | undefined;

  constructor(data: unknown) {
    this.cursors = [{ source: { 0: data }, keys: undefined, length: 1, next: 0 }];
  }

  get isDone(): boolean {
    return this.cursors.length === 0;
  }

  /** Returns the next piece, or `undefined` if the data is not JSON. */
  piece(size: number): readonly unknown[] | undefined {
    const { rest, cursors } = this;
    this.tokens = [];
    this.room = size;
    this.rest = undefined;
    if (rest !== undefined) this.text(rest);
    for (
      let cursor = cursors.at(-1);
      cursor !== undefined && this.room > 0;
      cursor = cursors.at(-1)
    ) {
      if (!('entries' in cursor ? this.stepInMap(cursor) : this.step(cursor))) return undefined;
    }
    return this.tokens;
  }

  private step(cursor: Cursor): boolean {
    const { source, keys, length } = cursor;
    const n = cursor.next++;
    if (n === length) return this.end();
    const key = keys?.[n >> 1];
    if (key === undefined) return this.value(source[n]);
    if (n % 2 === 1) return this.value(source[key]);
    if (source[key] !== undefined) return this.text(key);
    // JSON leaves out a property that is `undefined`.
    cursor.next += 1;
    return true;
  }

  private stepInMap(cursor: MapCursor): boolean {
    const { entry, entries } = cursor;
    cursor.entry = entry === undefined ? entries.next().value : undefined;
    if (entry !== undefined) return this.value(entry[1]);
    return cursor.entry === undefined ? this.end() : this.text(cursor.entry[0]);
  }

  private end(): boolean {
    this.cursors.pop();
    return this.isDone || this.write(END, 3);
  }

  private value(x: unknown): boolean {
    if (typeof x === 'string') return this.text(x);
    if (typeof x === 'number') return Number.isFinite(x) && this.write(x, x === (x | 0) ? 8 : 20);
    if (typeof x === 'boolean' || x === null) return this.write(x, 6);
    if (typeof x !== 'object' || this.cursors.length > MAX_DEPTH) return false;
    if (Array.isArray(x)) {
      this.cursors.push({ source: asRecord(x), keys: undefined, length: x.length, next: 0 });
      return this.write(LIST, 4);
    }
    if (isSortedMap(x)) {
      this.cursors.push({ entries: x.entries(), entry: undefined });
      return this.write(MAP, 4);
    }
    if (!isPlain(x)) return false;
    const keys = keysOf(x);
    this.cursors.push({ source: asRecord(x), keys, length: 2 * keys.length, next: 0 });
    return this.write(OBJECT, 4);
  }

  private text(x: string): true {
    const { room } = this;
    if (x.length <= room) return this.write(x, x.length + 3);
    this.rest = x.slice(room);
    this.write(PART, 4);
    return this.write(x.slice(0, room), room);
  }

  private write(token: unknown, length: number): true {
    this.tokens.push(token);
    this.room -= length;
    return true;
  }
}

/**
 * Splits data lazily. The data must not change until the last piece is taken. The pieces share only
 * strings with it.
 * @param root the data's name in error paths
 * @throws TypeError if the data is not JSON
 */
export function* split(
  data: unknown,
  root: string,
  size: number = PIECE,
): Generator<readonly unknown[], undefined> {
  for (const splitter = new Splitter(data); !splitter.isDone; ) {
    const piece = splitter.piece(size);
    if (piece === undefined)
      throw new TypeError(jsonFault(data, root)?.message ?? `${root} is not JSON data`);
    if (piece.length > 0) yield piece;
  }
}

/** A list, object or map that is being joined. */
interface Open {
  readonly target: unknown[] | Record<string, unknown> | TreeBuilder;
  /** The keys of an object so far. */
  readonly keys: string[] | undefined;
  /** The key that waits for its value. */
  key: string | undefined;
  /** The depth of the deepest item. */
  deepest: number;
}

function acceptsKey(target: object, key: string): boolean {
  return target instanceof TreeBuilder ? target.accepts(key) : !Object.hasOwn(target, key);
}

/**
 * A list that grows item by item reserves 17 slots at once, so a shorter list is copied to save
 * memory.
 */
const SHORT_LIST = 17;

/** Joins the pieces of `split`, which are untrusted data. */
export class Joiner implements Loader<unknown> {
  private readonly freezes: boolean;
  private readonly merger: RepeatMerger | undefined;
  private readonly open: Open[] = [];
  private data: unknown;
  /** The parts of an unfinished string. */
  private parts: string | undefined;
  private isPartNext = false;

  /** @param freezes whether the data is frozen, like the result of `frozenCopy` */
  constructor(freezes: boolean, repeats?: Repeats) {
    this.freezes = freezes;
    this.merger = repeats && new RepeatMerger(repeats);
  }

  add(piece: unknown): boolean {
    return (
      Array.isArray(piece) && piece.every((token) => this.data === undefined && this.token(token))
    );
  }

  finish(): unknown {
    return this.data;
  }

  private token(x: unknown): boolean {
    if (typeof x === 'string') return this.text(x);
    if (this.isPartNext) return false;
    const isMark = Array.isArray(x) && x.length <= 1;
    if (isMark && x[0] === PART[0]) {
      this.isPartNext = true;
      return true;
    }
    if (this.parts !== undefined) return false;
    if (isMark) return x.length === 0 ? this.end() : this.begin(x[0]);
    if (typeof x === 'number') return Number.isFinite(x) && this.value(x + 0, 0);
    return (typeof x === 'boolean' || x === null) && this.value(x, 0);
  }

  private text(x: string): boolean {
    const text = this.parts === undefined ? x : this.parts + x;
    this.parts = this.isPartNext ? text : undefined;
    this.isPartNext = false;
    return this.parts !== undefined || this.value(text, 0);
  }

  private begin(kind: unknown): boolean {
    if (kind === LIST[0])
      this.open.push({ target: [], keys: undefined, key: undefined, deepest: 0 });
    else if (kind === OBJECT[0])
      this.open.push({ target: {}, keys: [], key: undefined, deepest: 0 });
    else if (kind === MAP[0])
      this.open.push({
        target: new TreeBuilder(this.freezes),
        keys: undefined,
        key: undefined,
        deepest: 0,
      });
    else return false;
    this.merger?.begin();
    return this.open.length <= MAX_DEPTH;
  }

  private end(): boolean {
    const ended = this.open.pop();
    if (ended === undefined || ended.key !== undefined) return false;
    const { target, keys, deepest } = ended;
    if (target instanceof TreeBuilder)
      return this.container(mapOf(target.finish(), target.size), deepest + 1);
    const whole = Array.isArray(target) && target.length < SHORT_LIST ? target.slice() : target;
    if (this.freezes) freezeJson(whole, deepest + 1, keys);
    return this.container(whole, deepest + 1);
  }

  private container(x: object, depth: number): boolean {
    return this.value(this.merger?.end(x) ?? x, depth);
  }

  private value(x: unknown, depth: number): boolean {
    const parent = this.open.at(-1);
    if (parent === undefined) {
      this.data = x;
      return true;
    }
    const { target, keys, key } = parent;
    if (depth > parent.deepest) parent.deepest = depth;
    if (Array.isArray(target)) target.push(x);
    else if (key !== undefined) {
      if (target instanceof TreeBuilder) target.add(key, x, depth);
      else setField(target, key, x);
      parent.key = undefined;
    } else {
      if (typeof x !== 'string' || !acceptsKey(target, x)) return false;
      keys?.push(x);
      parent.key = x;
    }
    return true;
  }
}
