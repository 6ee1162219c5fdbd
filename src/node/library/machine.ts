import { asGiven } from '../../core/assert.ts';
import {
  type Copied,
  cloneJson,
  type Fault,
  firstDifference,
  frozenCopy,
  jsonCopy,
} from '../server/values/json.ts';
import { messageOf } from '../server/world/errors.ts';
import type { Steps } from '../server/world/steps.ts';
import { InvalidValueError, RejectedError } from './errors.ts';
import { FROZEN, type WriteCheck } from './ignored-writes.ts';
import { kindOf } from './schedule.ts';

/** A user's state machine, and the execution of its commands. */

/**
 * Converts values that JSON cannot hold, such as a Map or a Date, to JSON data and back. A state's
 * decoded copy is compared with the state, by these rules:
 *
 * - The order of an array counts, but not the order of a `Map`, a `Set` or an object's keys.
 *   Checksums follow the same rule, except that a state with a cycle is hashed as the output of
 *   `encode`, whose order then counts.
 * - `decode` may add defaults, if `apply` treats a missing property like its default. For example,
 *   `decode` may fill in `retries: 0` if `apply` reads `job.retries ?? 0`. Checksums then take
 *   several times as long, because each one also decodes the state.
 * - `decode` may return two objects for one that the state refers to twice.
 * - A `Buffer` equals a `Uint8Array` with the same bytes. An error's `stack` does not count, nor
 *   the `lastIndex` of a regular expression that is not sticky, nor the freezing of a collection.
 * - The values of Luxon, Moment, Temporal, big.js, decimal.js, bignumber.js and lru-cache are
 *   compared by their meaning. A date's zone and chosen locale count.
 * - Other `#private` fields, closures, a `WeakMap`, and accessors outside a class cannot be
 *   compared, and count as lost. Use ordinary properties and methods, or give the codec a function
 *   `contents`, such as `(x) => (x instanceof Queue ? x.toArray() : undefined)`.
 *
 * A snapshot repairs the order, the defaults, the shared objects, the buffers, the freezing, the
 * signs of zeros and the `lastIndex` of its copy. `apply` must not depend on any other difference
 * that these rules allow.
 */
export interface Codec<T> {
  encode(value: T): unknown;
  /**
   * Receives the output of `encode` after a round trip through JSON. It may throw to refuse a
   * command.
   */
  decode(data: unknown): T;
  /**
   * Is called for each object in a state, and returns the data that stands for it in comparisons
   * and checksums, or `undefined` for the object's own properties. It serves for classes with
   * private fields, closures or caches. Data that it leaves out is not protected from a lossy
   * codec.
   */
  readonly contents?: ((part: object) => unknown) | undefined;
}

/** The return type of `apply`: the next state and the command's result. */
export type Next<S, R> = undefined extends R
  ? { readonly state: S; readonly result?: R }
  : { readonly state: S; readonly result: R };

/** The type of an `apply` function that returns `N`. */
export type Apply<S, C, N = { readonly state: S }> = (
  state: S,
  command: C,
  context: { readonly time: number },
) => N;

/** The union of the result types that the `apply` function `F` can return. */
export type ResultOf<F> = F extends (...args: never) => infer N ? ResultIn<N> : never;

type ResultIn<N> = N extends { readonly result: infer R }
  ? R
  : 'result' extends keyof N
    ? N['result' & keyof N]
    : undefined;

/** The options that govern changes to a state machine's code. */
export interface Evolving<S> {
  /**
   * Raise it by one whenever `apply` gives another state or result for an old command, or the
   * state's form or a codec changes. Default: 1.
   */
  readonly version?: number;
  /**
   * The state machine of the version before. It applies all commands until every server has the new
   * version.
   */
  readonly previous?: Evolving<unknown> & {
    readonly initial: unknown;
    readonly apply: Apply<never, never, unknown>;
    readonly codec?: unknown;
  };
  /**
   * Converts the state of `previous`. Like `apply`, it must depend on its argument alone. Default:
   * the state stays as it is.
   */
  readonly migrate?: (state: never) => S;
  /**
   * With false, this server does not notice that it applies commands differently, and deletes its
   * stored checksums. Default: true.
   */
  readonly digests?: boolean;
}

/**
 * A state machine to replicate. `S` is the type of its state, `C` of its commands, and `R` of their
 * results.
 */
export interface StateMachine<S, C, R = undefined> extends Evolving<S> {
  /**
   * The state before the first command. All servers adopt the value of the server that submits that
   * command, and ignore this option afterwards.
   */
  readonly initial: S;
  /**
   * Gives the next state, and a result for the caller of `submit`. Every server runs it for every
   * command, so it must depend on its arguments alone. `time` is the cluster's time when the leader
   * took the command, in milliseconds since 1970. It never goes back.
   *
   * Throw `RejectedError` to refuse a command. Any other exception stops the server, because
   * another server might not throw. To recover, correct `apply` and start the server again.
   */
  readonly apply: Apply<S, C, Next<S, R>>;
  /**
   * Without a codec, a value must be JSON data. A state without a codec may also contain
   * `SortedMap`s, and is checked and frozen after every command.
   */
  readonly codec?: {
    readonly state?: Codec<S>;
    readonly command?: Codec<C>;
    readonly result?: Codec<R>;
  };
}

/** A `StateMachine` whose result type the compiler infers from `F`, the type of `apply`. */
export interface Inferred<S, C, F> extends Evolving<NoInfer<S>> {
  readonly initial: S;
  /** See `StateMachine.apply`. */
  readonly apply: F & Apply<S, C>;
  readonly codec?: NoInfer<StateMachine<S, C, ResultOf<F>>['codec']>;
}

/** A state machine with any result type. */
export type Machine<S, C> = StateMachine<S, C, unknown>;

/**
 * Wraps the state. Each command creates a new box, so a change is visible even if `apply` changes
 * the state in place.
 */
export interface Box<S> {
  readonly state: S;
  /** The version of the state machine that the state belongs to. Default: 1. */
  readonly version?: number;
  /**
   * Batches of versions below this one were encoded with other codecs. They have no effect, and
   * their members encode the commands again.
   */
  readonly floor?: number | undefined;
  /**
   * No command was applied yet, so this is the server's own initial state, which the log will
   * replace.
   */
  readonly isLocal?: true;
}

/** The outcome of one command. */
export interface Outcome {
  readonly result?: unknown;
  readonly rejected?: string;
  readonly invalid?: Fault;
  /** Set if the invalid value is the result, in which case the state has changed. */
  readonly isApplied?: boolean;
}

/**
 * The maximum JSON length of one command or result. A batch stops when its results reach this
 * total, and the server resends the remaining commands. Replaying a log depends on this number, so
 * it must not change.
 */
export const MAX_VALUE: number = 2 ** 22;

export function decoded<T>(data: unknown, codec: Codec<T> | undefined): T {
  return codec === undefined ? asGiven(data) : codec.decode(data);
}

/**
 * Encodes a command or a result as JSON data, and checks that decoding restores it. Replaying a log
 * depends on this check, so it must not change.
 * @param root the value's name in error paths
 */
export function encoded<T>(value: T, codec: Codec<T> | undefined, root: string): Copied {
  if (codec === undefined) return jsonCopy(value, root);
  try {
    const data = jsonCopy(codec.encode(value), `encode(${root})`);
    if (data.fault !== undefined) return data;
    const path = firstDifference(value, decoded(cloneJson(data.copy), codec), root);
    return path === undefined
      ? data
      : { fault: { path, message: `${path} is different after encode and decode` } };
  } catch (error) {
    return {
      fault: { path: root, message: `the codec threw for the ${root}: ${messageOf(error)}` },
    };
  }
}

/** Decodes the result for the caller of `submit`. @throws ReplicationError */
export function resultOf<R>(
  { result, rejected, invalid, isApplied }: Outcome,
  codec: Codec<R> | undefined,
): R {
  if (rejected !== undefined) throw new RejectedError(rejected);
  if (invalid !== undefined) throw new InvalidValueError(invalid, isApplied);
  try {
    return result === undefined ? asGiven(result) : decoded(cloneJson(result), codec);
  } catch (error) {
    throw new InvalidValueError(
      { path: 'result', message: `the codec threw for the result: ${messageOf(error)}` },
      true,
    );
  }
}

/** Returns a fault if `length` exceeds the limit. */
export function tooLong(
  path: string,
  length: number,
  limit: number = MAX_VALUE,
): Fault | undefined {
  return length > limit
    ? { path, message: `${path} has ${length} characters as JSON, but the limit is ${limit}` }
    : undefined;
}

/** The state after a command, and the command's outcome. */
export type Executed<S> = readonly [Box<S>, Outcome];

/** Executes one encoded command. */
export type Execute<S> = (box: Box<S>, data: unknown, time: number) => Executed<S>;

/** @throws Error if `apply` throws anything but a RejectedError, or returns no state */
export function execute<S, C>(
  machine: Machine<S, C>,
  box: Box<S>,
  data: unknown,
  time: number,
): Executed<S> {
  const { codec } = machine;
  const command = decoded(data, codec?.command);
  let next: Next<S, unknown>;
  try {
    next = machine.apply(box.state, command, { time });
  } catch (error) {
    if (error instanceof RejectedError)
      return [box, { rejected: error.message.slice(0, MAX_VALUE) }];
    const isFrozen =
      error instanceof TypeError && /not extensible|read only|Cannot delete/.test(error.message);
    throw isFrozen ? new TypeError(`${error.message} (${FROZEN})`, { cause: error }) : error;
  }
  if (typeof next !== 'object' || next === null || !('state' in next))
    throw new TypeError('apply must return { state } or { state, result }');
  const state = codec?.state === undefined ? frozenCopy(next.state, 'state') : { copy: next.state };
  if (state.fault !== undefined) return [box, { invalid: state.fault }];
  const after = { ...box, state: asGiven<S>(state.copy) };
  if (next.result === undefined) return [after, {}];
  const result = encoded(next.result, codec?.result, 'result');
  return [
    after,
    result.fault === undefined
      ? { result: result.copy }
      : { invalid: result.fault, isApplied: true },
  ];
}

/** Like `execute`, for a frozen state. It also throws if it notices an ignored write. */
export function withWriteCheck<S, C>(machine: Machine<S, C>, check: WriteCheck): Execute<S> {
  return (box, data, time) => {
    const kind = kindOf(data);
    // `apply` may change its command.
    const copy = check.isDue(box.state, kind) ? cloneJson(data) : undefined;
    const executed = execute(machine, box, data, time);
    const [after] = executed;
    if (after !== box && (check.isUnusual(box.state, after.state, kind) || copy !== undefined))
      check.repeat(box.state, (view) =>
        machine.apply(view, decoded(copy ?? data, machine.codec?.command), { time }),
      );
    return executed;
  };
}

/** Applies commands until their results are too long for one answer. */
export function* executeBatch<S>(
  executeOne: Execute<S>,
  before: Box<S>,
  commands: readonly unknown[],
  time: number,
): Steps<{ readonly value: Box<S>; readonly response: readonly Outcome[] }> {
  let value = before;
  let total = 0;
  const response: Outcome[] = [];
  for (const data of commands) {
    if (total >= MAX_VALUE) break;
    yield;
    const [after, outcome] = executeOne(value, data, time);
    const length = JSON.stringify(outcome.result)?.length ?? 0;
    const invalid = tooLong('result', length);
    response.push(invalid === undefined ? outcome : { invalid, isApplied: true });
    total += length + (outcome.rejected?.length ?? 0);
    value = after;
  }
  return { value, response };
}
