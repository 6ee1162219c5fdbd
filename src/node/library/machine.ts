import { asGiven } from '../../core/assert.ts';
import { read } from '../../core/index.ts';
import { parsed } from '../../replica/records.ts';
import type { Application } from '../application.ts';
import { type Copied, type Fault, firstDifference, frozenCopy, jsonCopy } from '../json.ts';
import { OptionError } from '../options.ts';
import { InvalidValueError, messageOf, RejectedError } from './errors.ts';

/** A user's state machine, and how a server runs it. */

/** Converts values that JSON cannot hold, such as a Map or a Date, to JSON data and back. */
export interface Codec<T> {
  encode(value: T): unknown;
  /** Gets what `encode` returned, after a trip through JSON. It may throw, to refuse a command. */
  decode(data: never): T;
}

/** What an application replicates. `S` is the type of its state, `C` of its commands, and `R` of their results. */
export interface StateMachine<S, C, R = undefined> {
  /** The state before the first command. It must be the same on every member, and at every start. */
  readonly initial: S;
  /**
   * Gives the next state, and a result for the caller of `submit`. Every member runs it for every command, so it must depend on its arguments alone.
   * `time` is the leader's clock when it took the command, in milliseconds since 1970. It never goes back.
   *
   * Throw `RejectedError` to refuse a command. Any other exception stops the member, because another member might not throw. To recover, correct `apply`
   * and start the member again.
   */
  readonly apply: (state: S, command: C, context: { readonly time: number }) => { readonly state: S; readonly result?: R };
  /** Without a codec, a value must be JSON data. A state without a codec is also frozen, and is checked after every command. */
  readonly codec?: { readonly state?: Codec<NoInfer<S>>; readonly command?: Codec<NoInfer<C>>; readonly result?: Codec<NoInfer<R>> };
}

/** The state as the server holds it. Each command makes a new box, even if it changes the state in place. */
export interface Box<S> {
  readonly state: S;
}

/** What became of one command. */
export interface Outcome {
  readonly result?: unknown;
  readonly rejected?: string;
  readonly invalid?: Fault;
  /** The invalid value is the result, and the state has changed. */
  readonly isApplied?: boolean;
}

/** One operation of the server is a batch of encoded commands. */
export type Batch = readonly unknown[];

/** A snapshot is written in pieces of so many characters. */
const PIECE = 2 ** 20;

function decoded<T>(data: unknown, codec: Codec<T> | undefined): T {
  return codec === undefined ? asGiven(data) : codec.decode(asGiven(data));
}

/** The JSON data for a value, if the value comes back from it. @param root what to call the value in a path */
export function encoded<T>(value: T, codec: Codec<T> | undefined, root: string): Copied {
  if (codec === undefined) return jsonCopy(value, root);
  try {
    const data = jsonCopy(codec.encode(value), `encode(${root})`);
    if (data.fault !== undefined) return data;
    // `decode` gets a copy of its own, as it may keep or change its argument.
    const path = firstDifference(value, decoded(structuredClone(data.copy), codec), root);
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
    return result === undefined ? asGiven(result) : decoded(result, codec);
  } catch (error) {
    throw new InvalidValueError({ path: 'result', message: `the codec threw for the result: ${messageOf(error)}` }, true);
  }
}

/** @throws Error if `apply` throws anything but a RejectedError, or returns no state */
function execute<S, C, R>({ apply, codec }: StateMachine<S, C, R>, box: Box<S>, data: unknown, time: number): readonly [Box<S>, Outcome] {
  const command = decoded(data, codec?.command);
  let next: ReturnType<typeof apply>;
  try {
    next = apply(box.state, command, { time });
  } catch (error) {
    if (error instanceof RejectedError) return [box, { rejected: error.message }];
    const isFrozen = error instanceof TypeError && /not extensible|read only|Cannot delete/.test(error.message);
    throw isFrozen ? new TypeError(`${error.message} (the state is frozen: return a changed copy)`, { cause: error }) : error;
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

/** The machine as an application of the server. @throws OptionError, InvalidValueError */
export function applicationOf<S, C, R>(machine: StateMachine<S, C, R>): Application<Box<S>, Batch, readonly Outcome[]> {
  const { apply, codec } = machine;
  if (typeof apply !== 'function') throw new OptionError('apply must be a function');
  if (apply.constructor.name === 'AsyncFunction') throw new OptionError('apply must not be async: it gives the next state at once');
  const initial = encoded(machine.initial, codec?.state, 'initial');
  if (initial.fault !== undefined) throw new InvalidValueError(initial.fault);
  const initialText = JSON.stringify(initial.copy);
  return {
    machine: {
      // Each machine begins with a state of its own.
      get init(): Box<S> {
        return asGiven(loaded(initialText, codec?.state));
      },
      execute: (before, batch, time = 0) => {
        let value = before;
        const response = batch.map((data) => {
          const [after, outcome] = execute(machine, value, data, time);
          value = after;
          return outcome;
        });
        return { value, response };
      },
      query: () => [],
    },
    isRead: () => false,
    key: () => '',
    decode: (x) => (Array.isArray(x) ? x : undefined),
    decodeResponse: (x) => (Array.isArray(x) ? x : undefined),
    save: ({ state }) => saved(state, codec?.state),
    load: (pieces) => loaded(read.list(read.text)(pieces)?.join('') ?? '', codec?.state),
  };
}
