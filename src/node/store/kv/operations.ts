import { propertiesOf } from '../../../core/assert.ts';
import { parsed } from '../../../core/json.ts';
import { NO_INTEGER } from '../parsing/numbers.ts';
import { keysIn, MAX_ANSWER } from './commands/call.ts';
import { all, decodePart, type Part } from './commands/serialize.ts';
import { calls } from './commands/table.ts';

/**
 * The operations and responses of the key-value store. Keys and values are byte strings, with one
 * character per byte (latin1).
 */

/** An operation on one key. */
export type KeyOp =
  | { readonly type: 'get'; readonly key: string }
  | { readonly type: 'exists'; readonly key: string }
  /**
   * `when` requires the key to be absent or present. With `old`, the response is the previous
   * value.
   */
  | {
      readonly type: 'set';
      readonly key: string;
      readonly value: string;
      readonly when?: 'absent' | 'present';
      readonly old?: true;
    }
  | { readonly type: 'delete'; readonly key: string; readonly old?: true }
  /** Adds to a decimal integer. A missing key counts as 0. */
  | { readonly type: 'increment'; readonly key: string; readonly by: number }
  /** Sets the value if it equals `expected`. `null` expects a missing key. */
  | {
      readonly type: 'compareAndSet';
      readonly key: string;
      readonly expected: string | null;
      readonly value: string;
    };

/**
 * Operations that are executed atomically, in order. All keys must belong to the first key's group.
 */
export interface Transaction {
  readonly type: 'transaction';
  readonly ops: readonly KeyOp[];
}

/**
 * Operations that a client sent without waiting for answers. They are executed in order, in one
 * round, until their responses reach `MAX_ANSWER`. The first is always executed. All keys must
 * belong to one group.
 */
interface Pipeline {
  readonly type: 'pipeline';
  readonly ops: readonly (KeyOp | Transaction)[];
}

export type KvOp = KeyOp | Transaction | Pipeline;

/** The response to an operation on one key. */
export type KeyResponse =
  /** For `get`. `null` means that the key is missing. */
  | { readonly type: 'value'; readonly value: string | null }
  /**
   * For `exists`, whether the key exists. For `set`, `delete` and `compareAndSet`, whether the
   * operation took effect.
   */
  | { readonly type: 'done'; readonly changed: boolean }
  /** For `increment`, the new value. */
  | { readonly type: 'integer'; readonly value: number }
  /** Nothing was changed. */
  | { readonly type: 'error'; readonly message: string };

/**
 * One response per operation. If the values would exceed `MAX_ANSWER`, the transaction changes
 * nothing and returns an error instead.
 */
export interface TransactionResponse {
  readonly type: 'transaction';
  readonly responses: readonly KeyResponse[];
}

/** The responses to the operations that were executed. */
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
export { MAX_ANSWER };
/** A scan stops once the keys that it found have this many bytes. */
export const MAX_SCAN: number = MAX_ANSWER / 2;

/** Matches a character that is not a byte. */
const NO_BYTES = /[^\0-\xff]/;

function refusalOfValue(value: string): string | undefined {
  if (value.length > MAX_VALUE)
    return `a value of ${value.length} bytes is too long: at most ${MAX_VALUE}`;
  return NO_BYTES.test(value) ? 'a value is made of bytes' : undefined;
}

/**
 * Returns why an operation is invalid regardless of the store's contents, or `undefined` if it is
 * valid.
 */
export function refusalOf(op: {
  readonly key: string;
  readonly value?: string;
  readonly by?: number;
  readonly words?: readonly string[];
}): string | undefined {
  if (op.words !== undefined)
    return (
      op.words.map(refusalOfValue).find((refusal) => refusal !== undefined) ??
      refusalOf({ key: op.key })
    );
  if (op.key.length > MAX_KEY)
    return `a key of ${op.key.length} bytes is too long: at most ${MAX_KEY}`;
  if (NO_BYTES.test(op.key)) return 'a key is made of bytes';
  if (op.by !== undefined && !Number.isSafeInteger(op.by)) return NO_INTEGER;
  return op.value === undefined ? undefined : refusalOfValue(op.value);
}

/**
 * The operations below extend `KvOp` with expiry and structures, and need log format 2
 * (formats.ts). Times are log times, in milliseconds.
 */

/** An expiry time, either relative or in milliseconds since 1970. */
export type Due = { readonly after: number } | { readonly at: number };

/**
 * The conditions NX, XX, GT and LT of Redis's EXPIRE, in this order. A key without expiry counts as
 * expiring last.
 */
export type DueCondition = 'never' | 'some' | 'later' | 'earlier';

/** An operation on one key. */
export type StoreKeyOp =
  | KeyOp
  /** Like `set`, with an expiry time. `kept` keeps the current one. */
  | {
      readonly type: 'put';
      readonly key: string;
      readonly value: string;
      readonly due: Due | 'kept';
      readonly when?: 'absent' | 'present';
      readonly old?: true;
    }
  /**
   * Changes the expiry time if all conditions hold. `null` removes it. With `old`, the response is
   * the value.
   */
  | {
      readonly type: 'expire';
      readonly key: string;
      readonly due: Due | null;
      readonly when?: readonly DueCondition[];
      readonly old?: true;
    }
  /**
   * Returns the expiry time or the remaining time as an integer. It is -1 for a key without expiry,
   * and -2 for a missing key.
   */
  | { readonly type: 'due'; readonly key: string; readonly as: 'at' | 'left' }
  /**
   * Overwrites the value from the offset `at`, or appends to it, and pads any gap with zeros. The
   * response is the new length.
   */
  | { readonly type: 'write'; readonly key: string; readonly value: string; readonly at?: number }
  /**
   * Returns a short string that identifies the key's value and expiry time, or `null` for a missing
   * key. Equal marks mean equal states.
   */
  | { readonly type: 'mark'; readonly key: string }
  | CallOp
  /**
   * Restores one part of a structure, with the expiry time `due`. It may remove the parts that
   * follow it.
   */
  | { readonly type: 'fill'; readonly key: string; readonly part: Part; readonly due?: number }
  | RangeOp;

/**
 * A command on structures, given as its words (commands/table.ts). `ask` is read-only, and `key` is
 * the command's first key. The response is a value that holds `Reply` as JSON.
 */
export interface CallOp {
  readonly type: 'ask' | 'call';
  readonly key: string;
  readonly words: readonly string[];
  /** The seed for random choices. */
  readonly seed?: number;
  /**
   * The time at which to execute it, unless the log's time is later. A script sets it to the time
   * of its dry run, so the result matches its reply.
   */
  readonly now?: number;
}

/** An operation on a whole group. `key` only selects the group. */
export type RangeOp =
  /**
   * Examines about `count` keys from the cursor `from`, which starts at 0. `match` is a Redis
   * pattern, and `kind` filters by type. The response is a value that holds `Scan` as JSON.
   */
  | {
      readonly type: 'scan';
      readonly key: string;
      readonly from: number;
      readonly count: number;
      readonly match?: string;
      readonly kind?: string;
    }
  /** Counts the keys. */
  | { readonly type: 'size'; readonly key: string }
  /** Removes all keys. */
  | { readonly type: 'clear'; readonly key: string }
  /** Returns the time that decides expiry, in milliseconds since 1970. */
  | { readonly type: 'time'; readonly key: string };

export type ScanOp = Extract<RangeOp, { readonly type: 'scan' }>;

/** The keys that a scan found, and the next cursor, which is `null` at the end. */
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
   * Executed only if every key in `expected` has the given mark. Otherwise nothing changes, and the
   * response is `done` with `changed: false`.
   */
  | {
      readonly type: 'conditional';
      readonly expected: readonly Expected[];
      readonly ops: readonly StoreKeyOp[];
    };

interface StorePipeline {
  readonly type: 'pipeline';
  readonly ops: readonly (StoreKeyOp | StoreTransaction)[];
}

export type StoreOp = StoreKeyOp | StoreTransaction | StorePipeline;

const READS: readonly string[] = ['get', 'exists', 'due', 'mark', 'ask', 'scan', 'size', 'time'];

export function isRead(op: StoreOp): boolean {
  return 'ops' in op ? op.ops.every(isRead) : READS.includes(op.type);
}

/** Returns an operation's first key, which selects its group. */
export function keyOf(op: StoreOp): string {
  if (!('ops' in op)) return op.key;
  const [first] = op.ops;
  return first === undefined ? '' : keyOf(first);
}

/** The total length of an operation's keys and values. */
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

// The decoders below validate untrusted JSON from other servers or from the log.

/** Decodes a non-empty list. Returns `undefined` if it or any element is invalid. */
function several<T>(x: unknown, element: (x: unknown) => T | undefined): readonly T[] | undefined {
  return Array.isArray(x) && x.length > 0 ? all(x, element) : undefined;
}

function decodeKeyOp(x: unknown): KeyOp | undefined {
  const { type, key, value, when, by, expected, old } = propertiesOf(x);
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
      return typeof value === 'string' && (typeof expected === 'string' || expected === null)
        ? { type, key, expected, value }
        : undefined;
    default:
      return undefined;
  }
}

/** Decodes a transaction or a pipeline of the type `wanted`. */
function decodeSeveral<T extends string, O>(
  x: unknown,
  wanted: T,
  element: (x: unknown) => O | undefined,
): { readonly type: T; readonly ops: readonly O[] } | undefined {
  const { type, ops } = propertiesOf(x);
  const found = type === wanted ? several(ops, element) : undefined;
  return found && { type: wanted, ops: found };
}

function decodeUnit(x: unknown): KeyOp | Transaction | undefined {
  return decodeSeveral(x, 'transaction', decodeKeyOp) ?? decodeKeyOp(x);
}

export function decode(x: unknown): KvOp | undefined {
  return decodeSeveral(x, 'pipeline', decodeUnit) ?? decodeUnit(x);
}

function decodeOneResponse(x: unknown): KeyResponse | undefined {
  const { type, value, changed, message } = propertiesOf(x);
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
  const { type, responses } = propertiesOf(x);
  if (type !== 'transaction') return decodeOneResponse(x);
  const found = several(responses, decodeOneResponse);
  return found && { type, responses: found };
}

export function decodeResponse(x: unknown): KvResponse | undefined {
  const { type, responses } = propertiesOf(x);
  if (type !== 'pipeline') return decodeUnitResponse(x);
  const found = several(responses, decodeUnitResponse);
  return found && { type, responses: found };
}

function decodeDue(x: unknown): Due | undefined {
  const { after, at } = propertiesOf(x);
  if (Number.isSafeInteger(after) && at === undefined) return { after: Number(after) };
  return Number.isSafeInteger(at) && after === undefined ? { at: Number(at) } : undefined;
}

const CONDITIONS: readonly DueCondition[] = ['never', 'some', 'later', 'earlier'];
const decodeCondition = (x: unknown): DueCondition | undefined =>
  CONDITIONS.find((condition) => condition === x);

const isTextOrNothing = (x: unknown): x is string | undefined =>
  x === undefined || typeof x === 'string';
const isNumberOrNothing = (x: unknown): x is number | undefined =>
  x === undefined || Number.isSafeInteger(x);

function decodeCall(
  type: CallOp['type'],
  key: string,
  { words, seed, now }: Readonly<Record<string, unknown>>,
): CallOp | undefined {
  const found = several(words, (x) => (typeof x === 'string' ? x : undefined));
  if (found === undefined || !isNumberOrNothing(seed) || !isNumberOrNothing(now)) return undefined;
  return {
    type,
    key,
    words: found,
    ...(seed !== undefined && { seed }),
    ...(now !== undefined && { now }),
  };
}

function decodeExpire(key: string, x: unknown): StoreKeyOp | undefined {
  const { due, when, old } = propertiesOf(x);
  const found = due === null ? due : decodeDue(due);
  const conditions = when === undefined ? [] : several(when, decodeCondition);
  if (found === undefined || conditions === undefined || (old !== undefined && old !== true))
    return undefined;
  return {
    type: 'expire',
    key,
    due: found,
    ...(when !== undefined && { when: conditions }),
    ...(old && { old }),
  };
}

function decodeWrite(key: string, x: unknown): StoreKeyOp | undefined {
  const { value, at } = propertiesOf(x);
  if (typeof value !== 'string') return undefined;
  if (at === undefined) return { type: 'write', key, value };
  return typeof at === 'number' && Number.isSafeInteger(at) && at >= 0 && at <= MAX_VALUE
    ? { type: 'write', key, value, at }
    : undefined;
}

function decodeKeyScan(key: string, x: unknown): StoreKeyOp | undefined {
  const { from, count, match, kind } = propertiesOf(x);
  if (typeof from !== 'number' || typeof count !== 'number') return undefined;
  if (!isTextOrNothing(match) || !isTextOrNothing(kind)) return undefined;
  return {
    type: 'scan',
    key,
    from,
    count,
    ...(match !== undefined && { match }),
    ...(kind !== undefined && { kind }),
  };
}

function decodeStoreKeyOp(x: unknown): StoreKeyOp | undefined {
  const { type, key, due, as } = propertiesOf(x);
  if (typeof key !== 'string') return undefined;
  switch (type) {
    case 'put': {
      const set = decodeKeyOp({ ...propertiesOf(x), type: 'set' });
      const found = due === 'kept' ? due : decodeDue(due);
      return set?.type === 'set' && found !== undefined ? { ...set, type, due: found } : undefined;
    }
    case 'expire':
      return decodeExpire(key, x);
    case 'write':
      return decodeWrite(key, x);
    case 'due':
      return as === 'at' || as === 'left' ? { type, key, as } : undefined;
    case 'mark':
    case 'size':
    case 'clear':
    case 'time':
      return { type, key };
    case 'scan':
      return decodeKeyScan(key, x);
    case 'ask':
    case 'call':
      return decodeCall(type, key, propertiesOf(x));
    case 'fill': {
      const part = decodePart(propertiesOf(x).part);
      if (part === undefined || (due !== undefined && typeof due !== 'number')) return undefined;
      return { type, key, part, ...(due !== undefined && { due }) };
    }
    default:
      return decodeKeyOp(x);
  }
}

function decodeExpected(x: unknown): Expected | undefined {
  const { key, mark } = propertiesOf(x);
  return typeof key === 'string' && (typeof mark === 'string' || mark === null)
    ? { key, mark }
    : undefined;
}

function decodeStoreUnit(x: unknown): StoreKeyOp | StoreTransaction | undefined {
  const conditional = decodeSeveral(x, 'conditional', decodeStoreKeyOp);
  if (conditional === undefined)
    return decodeSeveral(x, 'transaction', decodeStoreKeyOp) ?? decodeStoreKeyOp(x);
  const expected = several(propertiesOf(x).expected, decodeExpected);
  return expected && { ...conditional, expected };
}

export function decodeStoreOp(x: unknown): StoreOp | undefined {
  return decodeSeveral(x, 'pipeline', decodeStoreUnit) ?? decodeStoreUnit(x);
}

/** Parses the response to a `scan`. */
export function decodeScan(text: string): Scan | undefined {
  const { keys, next } = propertiesOf(parsed(text));
  const found = Array.isArray(keys) ? keys.filter((key) => typeof key === 'string') : undefined;
  return found !== undefined && (next === null || typeof next === 'number')
    ? { keys: found, next }
    : undefined;
}
