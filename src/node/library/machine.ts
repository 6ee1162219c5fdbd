import { asGiven } from '../../core/assert.ts';
import { assert, read } from '../../core/index.ts';
import { parsed } from '../../replica/records.ts';
import type { Application } from '../server/application.ts';
import { type Copied, type Fault, firstDifference, frozenCopy, jsonCopy } from '../server/json.ts';
import { OptionError } from '../server/options.ts';
import { InvalidValueError, messageOf, RejectedError } from './errors.ts';

/** A user's state machine, and how a server runs it. */

/** Converts values that JSON cannot hold, such as a Map or a Date, to JSON data and back. */
export interface Codec<T> {
  encode(value: T): unknown;
  /** Gets what `encode` returned, after a trip through JSON. It may throw, to refuse a command. */
  decode(data: unknown): T;
}

/** What `apply` returns. */
export type Next<S, R> = undefined extends R ? { readonly state: S; readonly result?: R } : { readonly state: S; readonly result: R };

/** An `apply` that returns `N`. */
export type Apply<S, C, N = { readonly state: S }> = (state: S, command: C, context: { readonly time: number }) => N;

/** The results of the `apply` function `F`. Its branches may give results of different types, or none. */
export type ResultOf<F> = F extends (...args: never) => infer N ? ResultIn<N> : never;

type ResultIn<N> = N extends { readonly result: infer R } ? R : 'result' extends keyof N ? N['result' & keyof N] : undefined;

/** What an application replicates. `S` is the type of its state, `C` of its commands, and `R` of their results. */
export interface StateMachine<S, C, R = undefined> {
  /** The state before the first command. That command takes its member's value to all others, and from then on this option has no effect. */
  readonly initial: S;
  /**
   * Gives the next state, and a result for the caller of `submit`. Every member runs it for every command, so it must depend on its arguments alone.
   * `time` is the leader's clock when it took the command, in milliseconds since 1970. It never goes back.
   *
   * Throw `RejectedError` to refuse a command. Any other exception stops the member, because another member might not throw. To recover, correct `apply`
   * and start the member again.
   */
  readonly apply: Apply<S, C, Next<S, R>>;
  /** Without a codec, a value must be JSON data. A state without a codec is also frozen, and is checked after every command. */
  readonly codec?: {
    readonly state?: Codec<S>;
    readonly command?: Codec<C>;
    readonly result?: Codec<R>;
  };
}

/** A `StateMachine` as an argument. The compiler finds the types of the results from `F`, the type of `apply`. */
export interface Inferred<S, C, F> {
  readonly initial: S;
  /** See `StateMachine.apply`. */
  readonly apply: F & Apply<S, C>;
  readonly codec?: NoInfer<StateMachine<S, C, ResultOf<F>>['codec']>;
}

/** Any machine, as the library sees it. */
export type Machine<S, C> = StateMachine<S, C, unknown>;

/** The state as the server holds it. Each command makes a new box, even if it changes the state in place. */
export interface Box<S> {
  readonly state: S;
  /** No command was applied yet, so this is the member's own initial state, which the log will replace. */
  readonly isLocal?: true;
}

/** What became of one command. */
export interface Outcome {
  readonly result?: unknown;
  readonly rejected?: string;
  readonly invalid?: Fault;
  /** The invalid value is the result, and the state has changed. */
  readonly isApplied?: boolean;
}

/** One operation of the server. The initial state is JSON text; a member leaves it out once it knows that the log has one. */
export type Batch = readonly [initial: string | null, ...commands: readonly unknown[]];

/**
 * The most characters of JSON in one command or result. A batch ends once its results together have as many, and the member sends the rest again.
 * Logs depend on this number, so it must not change.
 */
export const MAX_VALUE: number = 2 ** 22;
const MAX_INITIAL = 2 ** 24;

/** So many times `apply` is run again on a state that is not frozen: see `checkIgnoredWrites`. */
const MAX_RECHECKS = 10;

/** A snapshot is written in pieces of so many characters. */
const PIECE = 2 ** 20;

/** For data that goes to the application, which may keep or change it. */
function jsonCopyOf(data: unknown): unknown {
  return typeof data === 'object' ? JSON.parse(JSON.stringify(data)) : data;
}

function decoded<T>(data: unknown, codec: Codec<T> | undefined): T {
  return codec === undefined ? asGiven(data) : codec.decode(data);
}

/** The JSON data for a value, if the value comes back from it. @param root what to call the value in a path */
export function encoded<T>(value: T, codec: Codec<T> | undefined, root: string): Copied {
  if (codec === undefined) return jsonCopy(value, root);
  try {
    const data = jsonCopy(codec.encode(value), `encode(${root})`);
    if (data.fault !== undefined) return data;
    const path = firstDifference(value, decoded(jsonCopyOf(data.copy), codec), root);
    return path === undefined ? data : { fault: { path, message: `${path} is different after encode and decode` } };
  } catch (error) {
    return { fault: { path: root, message: `the codec threw for the ${root}: ${messageOf(error)}` } };
  }
}

/** The result for the caller of `submit`. @throws ReplicationError */
export function resultOf<R>({ result, rejected, invalid, isApplied }: Outcome, codec: Codec<R> | undefined): R {
  if (rejected !== undefined) throw new RejectedError(rejected);
  if (invalid !== undefined) throw new InvalidValueError(invalid, isApplied);
  try {
    return result === undefined ? asGiven(result) : decoded(jsonCopyOf(result), codec);
  } catch (error) {
    throw new InvalidValueError({ path: 'result', message: `the codec threw for the result: ${messageOf(error)}` }, true);
  }
}

/** Why a value is too long, if it is. */
export function tooLong(path: string, length: number, limit: number = MAX_VALUE): Fault | undefined {
  return length > limit ? { path, message: `${path} has ${length} characters as JSON, but the limit is ${limit}` } : undefined;
}

/** Outside of strict mode, JavaScript ignores a write to a frozen object, and the command would seem to succeed. @throws TypeError */
function checkIgnoredWrites<S, C>(machine: Machine<S, C>, state: S, data: unknown, time: number): void {
  const copy = asGiven<S>(jsonCopyOf(state));
  machine.apply(copy, decoded(jsonCopyOf(data), machine.codec?.command), { time });
  if (JSON.stringify(copy) !== JSON.stringify(state)) throw new TypeError(`apply changes its argument (${FROZEN})`);
}

const FROZEN = 'the state is frozen: return a changed copy';

/** @throws Error if `apply` throws anything but a RejectedError, or returns no state */
function execute<S, C>(machine: Machine<S, C>, box: Box<S>, data: unknown, time: number): readonly [Box<S>, Outcome] {
  const { codec } = machine;
  const command = decoded(data, codec?.command);
  let next: Next<S, unknown>;
  try {
    next = machine.apply(box.state, command, { time });
  } catch (error) {
    if (error instanceof RejectedError) return [box, { rejected: error.message.slice(0, MAX_VALUE) }];
    const isFrozen = error instanceof TypeError && /not extensible|read only|Cannot delete/.test(error.message);
    throw isFrozen ? new TypeError(`${error.message} (${FROZEN})`, { cause: error }) : error;
  }
  if (typeof next !== 'object' || next === null || !('state' in next))
    throw new TypeError('apply must return { state } or { state, result }');
  const state = codec?.state === undefined ? frozenCopy(next.state, 'state') : { copy: next.state };
  if (state.fault !== undefined) return [box, { invalid: state.fault }];
  const after = { state: asGiven<S>(state.copy) };
  if (next.result === undefined) return [after, {}];
  const result = encoded(next.result, codec?.result, 'result');
  return [after, result.fault === undefined ? { result: result.copy } : { invalid: result.fault, isApplied: true }];
}

/** Applies commands until their results are too long for one answer. @param recheck is told of each command that left the state as it was */
function executeBatch<S, C>(
  machine: Machine<S, C>,
  before: Box<S>,
  commands: readonly unknown[],
  time: number,
  recheck: (state: S, data: unknown) => void,
): { readonly value: Box<S>; readonly response: readonly Outcome[] } {
  let [value, total] = [before, 0];
  const response: Outcome[] = [];
  for (const data of commands) {
    if (total >= MAX_VALUE) break;
    const [after, outcome] = execute(machine, value, data, time);
    if (after !== value && after.state === value.state) recheck(after.state, data);
    const length = JSON.stringify(outcome.result)?.length ?? 0;
    const invalid = tooLong('result', length);
    response.push(invalid === undefined ? outcome : { invalid, isApplied: true });
    total += length + (outcome.rejected?.length ?? 0);
    value = after;
  }
  return { value, response };
}

/** A state of its own, from JSON text. */
function loaded<S>(text: string, codec: Codec<S> | undefined): Box<S> | undefined {
  const data = parsed(text);
  if (data === undefined) return undefined;
  if (codec !== undefined) return { state: decoded(data, codec) };
  const state = frozenCopy(data, 'state');
  return state.fault === undefined ? { state: asGiven(state.copy) } : undefined;
}

/** The whole text is made at once, because a state with a codec may change in place. @throws Error before the log is shortened, if it could not be loaded */
function saved<S>(state: S, codec: Codec<S> | undefined): readonly string[] {
  const data = codec === undefined ? { copy: state } : jsonCopy(codec.encode(state), 'encode(state)');
  if (data.fault !== undefined)
    throw new Error(`the state cannot be saved: ${data.fault.message}. Correct the codec, and start the member again`);
  const text = JSON.stringify(data.copy);
  if (codec !== undefined) decoded(data.copy, codec);
  return Array.from({ length: Math.ceil(text.length / PIECE) }, (_, n) => text.slice(n * PIECE, (n + 1) * PIECE));
}

/** @throws OptionError */
function checkMachine<S, C>({ apply, codec = {} }: Machine<S, C>): void {
  if (typeof apply !== 'function') throw new OptionError('apply must be a function');
  if (apply.constructor.name === 'AsyncFunction') throw new OptionError('apply must not be async: it gives the next state at once');
  for (const [name, part] of Object.entries<Codec<unknown> | undefined>(codec)) {
    const isWhole = part === undefined || (typeof part.encode === 'function' && typeof part.decode === 'function');
    if (!['state', 'command', 'result'].includes(name) || !isWhole)
      throw new OptionError(`codec.${name} is wrong: codec takes state, command and result, each as { encode, decode }`);
  }
}

/** A user's machine, ready to run. */
export interface Prepared<S, C> {
  readonly app: Application<Box<S>, Batch, readonly Outcome[]>;
  readonly codec: Machine<S, C>['codec'];
  /** The initial state as JSON. */
  readonly initial: string;
}

/** @throws OptionError, InvalidValueError */
export function prepare<S, C>(machine: Machine<S, C>): Prepared<S, C> {
  checkMachine(machine);
  const { codec } = machine;
  const data = encoded(machine.initial, codec?.state, 'initial');
  const initial = data.fault === undefined ? JSON.stringify(data.copy) : '';
  const fault = data.fault ?? tooLong('initial', initial.length, MAX_INITIAL);
  if (fault !== undefined) throw new InvalidValueError(fault);
  const begun = (text: string | null): Box<S> => {
    const box = loaded(text ?? '', codec?.state);
    assert(box !== undefined, 'the first command in the log has no initial state');
    return box;
  };
  const init: Box<S> = { ...begun(initial), isLocal: true };
  let rechecks = codec?.state === undefined ? MAX_RECHECKS : 0;
  const app: Prepared<S, C>['app'] = {
    machine: {
      init,
      execute: (box, [first, ...commands], time = 0) =>
        executeBatch(machine, box.isLocal ? begun(first) : box, commands, time, (state, command) => {
          if (rechecks-- > 0) checkIgnoredWrites(machine, state, command, time);
        }),
      query: () => [],
    },
    isRead: () => false,
    key: () => '',
    decode: (x) => (Array.isArray(x) && (x[0] === null || typeof x[0] === 'string') ? [x[0], ...x.slice(1)] : undefined),
    decodeResponse: (x) => (Array.isArray(x) ? x : undefined),
    save: ({ state, isLocal }) => (isLocal ? [] : saved(state, codec?.state)),
    load: (pieces) => (pieces.length === 0 ? init : loaded(read.list(read.text)(pieces)?.join('') ?? '', codec?.state)),
  };
  return { app, codec, initial };
}
