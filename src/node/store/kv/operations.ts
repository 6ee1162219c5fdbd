import { asRecord } from '../../../core/assert.ts';
import { parsed } from '../../../replica/records.ts';
import { NO_INTEGER } from '../parsing/numbers.ts';
import { keysIn } from './commands/call.ts';
import { all, decodePart, type Part } from './commands/serialize.ts';
import { calls } from './commands/table.ts';

/**
 * What clients may ask of the key-value store, and what it says. Keys and values are bytes: text each of whose characters is one byte
 * (latin1), so that any bytes can be kept.
 */

/** An operation on one key. */
export type KeyOp =
  | { readonly type: 'get'; readonly key: string }
  | { readonly type: 'exists'; readonly key: string }
  /** `when`: only if the key is there, or only if it is not. `old`: the response is the value that there was, as to `get`. */
  | { readonly type: 'set'; readonly key: string; readonly value: string; readonly when?: 'absent' | 'present'; readonly old?: true }
  | { readonly type: 'delete'; readonly key: string; readonly old?: true }
  /** Adds to a value that is an integer in decimal digits; a key that is not there counts as 0. */
  | { readonly type: 'increment'; readonly key: string; readonly by: number }
  /** Sets the value if it is `expected`; `null`: if the key is not there. */
  | { readonly type: 'compareAndSet'; readonly key: string; readonly expected: string | null; readonly value: string };

/** Several operations, one after another, with nothing of anybody else in between. All keys are of one group: that of the first. */
export interface Transaction {
  readonly type: 'transaction';
  readonly ops: readonly KeyOp[];
}

/**
 * What a client has sent without waiting for answers: as one operation it keeps its order, and takes one round. Only so much of it is done,
 * from the beginning on, as has answers of `MAX_ANSWER` together, but one at least. All keys are of one group.
 */
interface Pipeline {
  readonly type: 'pipeline';
  readonly ops: readonly (KeyOp | Transaction)[];
}

export type KvOp = KeyOp | Transaction | Pipeline;

/** What an operation on one key leads to. */
export type KeyResponse =
  /** To `get`; `null`: the key is not there. */
  | { readonly type: 'value'; readonly value: string | null }
  /** To `exists`: is it there? To `set`, `delete` and `compareAndSet`: did it do what it says? */
  | { readonly type: 'done'; readonly changed: boolean }
  /** To `increment`: the new value. */
  | { readonly type: 'integer'; readonly value: number }
  /** Nothing was changed. */
  | { readonly type: 'error'; readonly message: string };

/** To each of its operations. In place of it there is an error if the values in it would be longer than `MAX_ANSWER`: nothing was changed. */
export interface TransactionResponse {
  readonly type: 'transaction';
  readonly responses: readonly KeyResponse[];
}

/** To those of its operations that were done. */
export interface PipelineResponse {
  readonly type: 'pipeline';
  readonly responses: readonly (KeyResponse | TransactionResponse)[];
}

export type KvResponse = KeyResponse | TransactionResponse | PipelineResponse;

export function isWrongType(response: KvResponse): boolean {
  return response.type === 'error' && response.message.startsWith('WRONGTYPE ');
}

/** The longest key, in bytes. */
export const MAX_KEY = 4096;
/** The longest value, in bytes. */
export const MAX_VALUE = 1_048_576;
export { MAX_ANSWER } from './commands/call.ts';

/** Is there a character that is no byte? */
const NO_BYTES = /[^\0-\xff]/;

function refusalOfValue(value: string): string | undefined {
  if (value.length > MAX_VALUE) return `a value of ${value.length} bytes is too long: at most ${MAX_VALUE}`;
  return NO_BYTES.test(value) ? 'a value is made of bytes' : undefined;
}

/** Why an operation cannot be done, whatever the store has in it; `undefined`: it can. */
export function refusalOf(op: {
  readonly key: string;
  readonly value?: string;
  readonly by?: number;
  readonly words?: readonly string[];
}): string | undefined {
  if (op.words !== undefined) return op.words.map(refusalOfValue).find((refusal) => refusal !== undefined) ?? refusalOf({ key: op.key });
  if (op.key.length > MAX_KEY) return `a key of ${op.key.length} bytes is too long: at most ${MAX_KEY}`;
  if (NO_BYTES.test(op.key)) return 'a key is made of bytes';
  if (op.by !== undefined && !Number.isSafeInteger(op.by)) return NO_INTEGER;
  return op.value === undefined ? undefined : refusalOfValue(op.value);
}

/**
 * What a node's store can do beyond `KvOp`: keys expire, and hold structures. These operations need log format 2 (formats.ts).
 * Times are those of the log, in milliseconds.
 */

/** When a key is gone: after so long, or from a time since 1970 on. */
export type Due = { readonly after: number } | { readonly at: number };

/** Is there no time at which the key is gone, or is there one; is the new one later, or earlier? A key that does not expire is due last of all. */
export type DueCondition = 'never' | 'some' | 'later' | 'earlier';

/** An operation on one key. */
export type StoreKeyOp =
  | KeyOp
  /** `set` with a time at which the key is gone; `kept`: the one that it has. */
  | {
      readonly type: 'put';
      readonly key: string;
      readonly value: string;
      readonly due: Due | 'kept';
      readonly when?: 'absent' | 'present';
      readonly old?: true;
    }
  /** Another time at which the key is gone, if all conditions hold; `null`: never. `old`: the response is the value, as to `get`. */
  | {
      readonly type: 'expire';
      readonly key: string;
      readonly due: Due | null;
      readonly when?: readonly DueCondition[];
      readonly old?: true;
    }
  /** The time at which the key is gone, or how much of it is left: an integer, -1 for never, -2 where there is no such key. */
  | { readonly type: 'due'; readonly key: string; readonly as: 'at' | 'left' }
  /** Writes over a part of the value, from a byte on or, where none is said, at its end; what is missing before it becomes zeros. The response is the new length. */
  | { readonly type: 'write'; readonly key: string; readonly value: string; readonly at?: number }
  /**
   * What the key has, and until when, as a short text; `null`: there is no such key. Two states of a key have two marks, and who finds the same mark
   * again finds the same state. The response is a value.
   */
  | { readonly type: 'mark'; readonly key: string }
  | CallOp
  /** Gives the key a structure, or a part more of it. To do it again changes nothing. `due`: when it is gone. */
  | { readonly type: 'fill'; readonly key: string; readonly part: Part; readonly due?: number }
  | RangeOp;

/**
 * A command on structures, in its words (structures/calls.ts); with `ask` it changes nothing. The response is a value: `Said` as JSON. `key`: the first
 * that it names.
 */
export interface CallOp {
  readonly type: 'ask' | 'call';
  readonly key: string;
  readonly words: readonly string[];
  /** For what is drawn by chance. */
  readonly seed?: number;
  /** The time by which it is done, if the log knows no later one: who has been told the answer already was told it by that time. */
  readonly now?: number;
}

/** An operation on all keys of a group, which is that of `key`, or on none of them. */
export type RangeOp =
  /**
   * Looks at about `count` keys, beginning where the one before has ended (`from`; at first 0). The response is a value: `Scan` as JSON. `match`: a
   * pattern, as in Redis. `kind`: only keys of this type.
   */
  | {
      readonly type: 'scan';
      readonly key: string;
      readonly from: number;
      readonly count: number;
      readonly match?: string;
      readonly kind?: string;
    }
  /** How many keys there are: an integer. */
  | { readonly type: 'size'; readonly key: string }
  /** Removes all of them. */
  | { readonly type: 'clear'; readonly key: string }
  /** The time by which keys are due there, in milliseconds since 1970: an integer. */
  | { readonly type: 'time'; readonly key: string };

/** The keys that were found, and where to go on; `null`: those were all. */
export interface Scan {
  readonly keys: readonly string[];
  readonly next: number | null;
}

/** A key, and the mark that it must have. */
export interface Expected {
  readonly key: string;
  readonly mark: string | null;
}

export type StoreTransaction =
  | { readonly type: 'transaction'; readonly ops: readonly StoreKeyOp[] }
  /**
   * Is done only if all keys have the marks that are expected, which may be other keys than those of the operations. Otherwise nothing is changed, and
   * the response is `done`: false.
   */
  | { readonly type: 'conditional'; readonly expected: readonly Expected[]; readonly ops: readonly StoreKeyOp[] };

interface StorePipeline {
  readonly type: 'pipeline';
  readonly ops: readonly (StoreKeyOp | StoreTransaction)[];
}

export type StoreOp = StoreKeyOp | StoreTransaction | StorePipeline;

const READS: readonly string[] = ['get', 'exists', 'due', 'mark', 'ask', 'scan', 'size', 'time'];

export function isRead(op: StoreOp): boolean {
  return 'ops' in op ? op.ops.every(isRead) : READS.includes(op.type);
}

/** By what an operation finds its group: its first key. */
export function keyOf(op: StoreOp): string {
  if (!('ops' in op)) return op.key;
  const [first] = op.ops;
  return first === undefined ? '' : keyOf(first);
}

/** How long the keys and values are that an operation carries. */
export function lengthOf(op: StoreKeyOp): number {
  if ('words' in op) return op.words.reduce((sum, word) => sum + word.length, 0);
  return op.key.length + ('value' in op ? op.value.length : 0);
}

/** All keys that an operation names. */
export function keysOf(op: StoreKeyOp): readonly string[] {
  if (!('words' in op)) return [op.key];
  const call = calls.get(op.words[0] ?? '');
  return call === undefined ? [op.key] : keysIn(op.words, call.keys);
}

// What follows reads operations and responses from data of unknown origin: JSON that another server has sent, or that the log has.

/** What a list consists of; `undefined` where it is none, or empty, or one of its elements is not what it should be. */
function several<T>(x: unknown, element: (x: unknown) => T | undefined): readonly T[] | undefined {
  return Array.isArray(x) && x.length > 0 ? all(x, element) : undefined;
}

function decodeKeyOp(x: unknown): KeyOp | undefined {
  const { type, key, value, when, by, expected, old } = asRecord(Object(x));
  if (typeof key !== 'string') return undefined;
  switch (type) {
    case 'get':
    case 'exists':
      return { type, key };
    case 'delete':
      if (old === undefined) return { type, key };
      return old === true ? { type, key, old } : undefined;
    case 'set':
      if (typeof value !== 'string') return undefined;
      if (when === undefined && old === undefined) return { type, key, value };
      if (old !== undefined && old !== true) return undefined;
      if (when !== undefined && when !== 'absent' && when !== 'present') return undefined;
      return { type, key, value, ...(when && { when }), ...(old && { old }) };
    case 'increment':
      return typeof by === 'number' ? { type, key, by } : undefined;
    case 'compareAndSet':
      return typeof value === 'string' && (typeof expected === 'string' || expected === null) ? { type, key, expected, value } : undefined;
    default:
      return undefined;
  }
}

/** Several operations as one of this type. */
function decodeSeveral<T extends string, O>(
  x: unknown,
  wanted: T,
  element: (x: unknown) => O | undefined,
): { readonly type: T; readonly ops: readonly O[] } | undefined {
  const { type, ops } = asRecord(Object(x));
  const found = type === wanted ? several(ops, element) : undefined;
  return found && { type: wanted, ops: found };
}

function decodeUnit(x: unknown): KeyOp | Transaction | undefined {
  return decodeSeveral(x, 'transaction', decodeKeyOp) ?? decodeKeyOp(x);
}

/** An operation. */
export function decode(x: unknown): KvOp | undefined {
  return decodeSeveral(x, 'pipeline', decodeUnit) ?? decodeUnit(x);
}

function decodeOneResponse(x: unknown): KeyResponse | undefined {
  const { type, value, changed, message } = asRecord(Object(x));
  switch (type) {
    case 'value':
      return typeof value === 'string' || value === null ? { type, value } : undefined;
    case 'done':
      return typeof changed === 'boolean' ? { type, changed } : undefined;
    case 'integer':
      return typeof value === 'number' ? { type, value } : undefined;
    case 'error':
      return typeof message === 'string' ? { type, message } : undefined;
    default:
      return undefined;
  }
}

function decodeUnitResponse(x: unknown): KeyResponse | TransactionResponse | undefined {
  const { type, responses } = asRecord(Object(x));
  if (type !== 'transaction') return decodeOneResponse(x);
  const found = several(responses, decodeOneResponse);
  return found && { type, responses: found };
}

/** A response. */
export function decodeResponse(x: unknown): KvResponse | undefined {
  const { type, responses } = asRecord(Object(x));
  if (type !== 'pipeline') return decodeUnitResponse(x);
  const found = several(responses, decodeUnitResponse);
  return found && { type, responses: found };
}

function decodeDue(x: unknown): Due | undefined {
  const { after, at } = asRecord(Object(x));
  if (Number.isSafeInteger(after) && at === undefined) return { after: Number(after) };
  return Number.isSafeInteger(at) && after === undefined ? { at: Number(at) } : undefined;
}

const CONDITIONS: readonly DueCondition[] = ['never', 'some', 'later', 'earlier'];
const decodeCondition = (x: unknown): DueCondition | undefined => CONDITIONS.find((condition) => condition === x);

const isTextOrNothing = (x: unknown): x is string | undefined => x === undefined || typeof x === 'string';
const isNumberOrNothing = (x: unknown): x is number | undefined => x === undefined || Number.isSafeInteger(x);

function decodeCall(type: CallOp['type'], key: string, { words, seed, now }: Readonly<Record<string, unknown>>): CallOp | undefined {
  const found = several(words, (x) => (typeof x === 'string' ? x : undefined));
  if (found === undefined || !isNumberOrNothing(seed) || !isNumberOrNothing(now)) return undefined;
  return { type, key, words: found, ...(seed !== undefined && { seed }), ...(now !== undefined && { now }) };
}

function decodeStoreKeyOp(x: unknown): StoreKeyOp | undefined {
  const { type, key, due, when, as, old } = asRecord(Object(x));
  switch (type) {
    case 'put': {
      const set = decodeKeyOp({ ...asRecord(Object(x)), type: 'set' });
      const found = due === 'kept' ? due : decodeDue(due);
      return set?.type === 'set' && found !== undefined ? { ...set, type, due: found } : undefined;
    }
    case 'expire': {
      const found = due === null ? due : decodeDue(due);
      const conditions = when === undefined ? [] : several(when, decodeCondition);
      if (typeof key !== 'string' || found === undefined || conditions === undefined || (old !== undefined && old !== true))
        return undefined;
      return { type, key, due: found, ...(when !== undefined && { when: conditions }), ...(old && { old }) };
    }
    case 'write': {
      const { value, at } = asRecord(Object(x));
      if (typeof key !== 'string' || typeof value !== 'string') return undefined;
      if (at === undefined) return { type, key, value };
      return typeof at === 'number' && Number.isSafeInteger(at) && at >= 0 && at <= MAX_VALUE ? { type, key, value, at } : undefined;
    }
    case 'due':
      return typeof key === 'string' && (as === 'at' || as === 'left') ? { type, key, as } : undefined;
    case 'mark':
    case 'size':
    case 'clear':
    case 'time':
      return typeof key === 'string' ? { type, key } : undefined;
    case 'scan': {
      const { from, count, match, kind } = asRecord(Object(x));
      if (typeof key !== 'string' || typeof from !== 'number' || typeof count !== 'number') return undefined;
      if (!isTextOrNothing(match) || !isTextOrNothing(kind)) return undefined;
      return { type, key, from, count, ...(match !== undefined && { match }), ...(kind !== undefined && { kind }) };
    }
    case 'ask':
    case 'call':
      return typeof key === 'string' ? decodeCall(type, key, asRecord(Object(x))) : undefined;
    case 'fill': {
      const part = decodePart(asRecord(Object(x)).part);
      if (typeof key !== 'string' || part === undefined || (due !== undefined && typeof due !== 'number')) return undefined;
      return { type, key, part, ...(due !== undefined && { due }) };
    }
    default:
      return decodeKeyOp(x);
  }
}

function decodeExpected(x: unknown): Expected | undefined {
  const { key, mark } = asRecord(Object(x));
  return typeof key === 'string' && (typeof mark === 'string' || mark === null) ? { key, mark } : undefined;
}

function decodeStoreUnit(x: unknown): StoreKeyOp | StoreTransaction | undefined {
  const conditional = decodeSeveral(x, 'conditional', decodeStoreKeyOp);
  if (conditional === undefined) return decodeSeveral(x, 'transaction', decodeStoreKeyOp) ?? decodeStoreKeyOp(x);
  const expected = several(asRecord(Object(x)).expected, decodeExpected);
  return expected && { ...conditional, expected };
}

/** An operation of a node's store. */
export function decodeStoreOp(x: unknown): StoreOp | undefined {
  return decodeSeveral(x, 'pipeline', decodeStoreUnit) ?? decodeStoreUnit(x);
}

/** What a `scan` has found, from its text. */
export function decodeScan(text: string): Scan | undefined {
  const { keys, next } = asRecord(Object(parsed(text)));
  const found = Array.isArray(keys) ? keys.filter((key) => typeof key === 'string') : undefined;
  return found !== undefined && (next === null || typeof next === 'number') ? { keys: found, next } : undefined;
}
