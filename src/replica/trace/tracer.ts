/**
 * What a server did, written down as it does it: one line of JSON a specification action. docs/trace-log.md says what a line has, and
 * `lockstep validate` looks for a behaviour of the specification that explains all of them.
 *
 * A turn is written before its disk write begins, and before any of its messages is sent. So a process that was killed may have written down
 * one turn that did not happen, the last one; and nothing that another process has seen is missing, unless the end of the file itself was lost.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { compare, type Outcome, type Tagged, type Taken } from '../../core/index.ts';
import type { NewVoters, ReplicaEvent } from '../contract/runnable.ts';

/** A constant that bounds something, where a run has no bound. */
export const NO_LIMIT: number = 2 ** 31 - 1;

/** How many hexadecimal digits of the hash stand for a command: two of a million commands have the same with a chance of 1 to 500,000. */
const DIGITS = 15;

/** What stands for a command in a trace log, which shows no client's data: the beginning of its SHA-256. */
export function commandId(text: string): string {
  return bytesToHex(sha256(utf8ToBytes(text))).slice(0, DIGITS);
}

/**
 * What a log shows of a protocol: in the form of its specification, with 'Nil' for nobody and nothing (no tool reads JSON's null as a value of
 * TLA+), and commands as `commandId` has them.
 */
export interface Traced<C, S, M, I extends Tagged> {
  readonly protocol: string;
  /** The constants of the specification that a run depends on, by name. */
  constants(c: C): Readonly<Record<string, unknown>>;
  /** The parameters of the action beyond the process, by the names that they have in the specification. */
  parameters(c: C, input: I): Readonly<Record<string, unknown>>;
  /** The parameters of a restart, where it has some. */
  restart?(state: S): Readonly<Record<string, unknown>>;
  /**
   * The actions that an event is a reason for, other than a message that was handled: after it, none of them is possible any more, unless it was taken. Those that were need not be named.
   * @param result what the event has led to
   */
  due(c: C, self: string, event: ReplicaEvent<M>, result: Taken<S, M, I>): readonly I[];
  /** The action that a change of several voters at once is, where the protocol has such. */
  newVoters?(change: NewVoters): I;
  /** The message that an action handles; it may have come some events before. */
  handled(input: I): M | undefined;
  /** A received message, without what is bulk in it. */
  message(m: M): Readonly<Record<string, unknown>>;
  /** The variables of a process. What is long is shown by its length and its last element. */
  seen(state: S): Readonly<Record<string, unknown>>;
  /** What is long, in full: after a restart, when it comes from the disk. */
  long(state: S): Readonly<Record<string, unknown>>;
}

/** Writes down what one server does. `S`, `M`, `I`: states, messages and actions of its protocol. */
export interface Tracer<S, M, I extends Tagged> {
  /** The replica of a group has started, with what was on disk, or for the first time. */
  restarted(group: number, state: S): void;
  /** An event of this turn, and what it has led to from the state `before`: the actions that were taken, and those that were not, though there was a reason. */
  event(group: number, before: S, event: ReplicaEvent<M>, result: Taken<S, M, I>): void;
  /** The same for what has to do with time. */
  timed?(group: number, before: S, result: Taken<S, M, I>): void;
  /** The same where several voters were to change at once. */
  newVoters?(group: number, before: S, change: NewVoters, result: Taken<S, M, I>): void;
  /** The replica has met a server that the header does not list. The log ends, with a line that no validation passes over. */
  unlisted?(group: number, server: string): void;
  /** Ends the turn and writes it. To be called before the disk write of the turn begins. */
  flush(): void;
}

/** What a tracer has to know. */
export interface TracerSettings<C, S, M, I extends Tagged> {
  /** The server. */
  readonly self: string;
  /** The constants of a group. */
  config(group: number): C;
  readonly groups: number;
  readonly traced: Traced<C, S, M, I>;
  /** One action: what `Runnable.act` is. */
  act(c: C, self: string, state: S, action: I): Outcome<S, M>;
  /** Takes whole lines. */
  write(text: string): void;
}

/** The version of the format. */
const TRACE_VERSION = 1;

/** What of `after` is not as in `before`. */
function changed(before: Readonly<Record<string, unknown>>, after: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(after).filter(([name, value]) => compare(before[name], value) !== 0));
}

/** The message is needed where the specification says that there is one: for the action that handles it, and for the term that it has. */
function ofMessage<C, S, M, I extends Tagged>(
  traced: Traced<C, S, M, I>,
  input: I,
  received: M | undefined,
): Readonly<Record<string, unknown>> {
  const m = input.type === 'UpdateTerm' ? received : traced.handled(input);
  return m === undefined ? {} : { m: traced.message(m) };
}

/** A tracer, with the header of the log written. A server without one does nothing at all for it. */
export function createTracer<C, S, M, I extends Tagged>(settings: TracerSettings<C, S, M, I>): Tracer<S, M, I> {
  const { self, groups, traced, act, write } = settings;
  let configs = Array.from({ length: groups }, (_, g) => settings.config(g));
  let lines: string[] = [];
  let turn = 0;

  const line = (data: Readonly<Record<string, unknown>>): void => void lines.push(`${JSON.stringify(data)}\n`);

  line({ trace: TRACE_VERSION, protocol: traced.protocol, process: self, groups: configs.map((c) => traced.constants(c)) });

  /** Writes down the actions that were taken, one after another. */
  const actions = (c: C, before: S, taken: readonly I[], lineOf: (input: I) => Readonly<Record<string, unknown>>): void => {
    let state = before;
    let seen = taken.length === 0 ? {} : traced.seen(before);
    for (const input of taken) {
      const outcome = act(c, self, state, input);
      if (outcome === undefined) throw new Error(`${input.type} was taken, and is not enabled`);
      const after = traced.seen(outcome.state);
      line({ ...lineOf(input), seen: changed(seen, after) });
      state = outcome.state;
      seen = after;
    }
  };

  /** The same, and those that were not taken, though there was a reason. */
  const written = (group: number, before: S, { taken }: Taken<S, M, I>, received: M | undefined, due: (c: C) => readonly I[]): void => {
    const c = configs[group];
    if (c === undefined) return;
    const actionOf = (input: I): Readonly<Record<string, unknown>> => {
      return { g: group, turn, action: input.type, ...traced.parameters(c, input), ...ofMessage(traced, input, received) };
    };
    actions(c, before, taken, actionOf);
    // A message that was handled has had its effect.
    const isHandled = received !== undefined && taken.some((input) => traced.handled(input) !== undefined);
    for (const input of isHandled ? [] : due(c))
      if (!taken.some(({ type }) => type === input.type)) line({ ...actionOf(input), taken: false });
  };

  return {
    restarted: (group, state) =>
      line({ g: group, turn, action: 'Restart', ...traced.restart?.(state), seen: traced.seen(state), disk: traced.long(state) }),
    event: (group, before, event, result) =>
      written(group, before, result, event.type === 'Receive' ? event.m : undefined, (c) => traced.due(c, self, event, result)),
    newVoters: (group, before, change, result) => {
      const input = traced.newVoters?.(change);
      written(group, before, result, undefined, () => (input === undefined ? [] : [input]));
    },
    timed: (group, before, { taken }) => {
      const c = configs[group];
      if (c !== undefined) actions(c, before, taken, (input) => ({ g: group, turn, action: input.type, ...traced.parameters(c, input) }));
    },
    unlisted: (group, j) => {
      if (configs.length > 0) line({ g: group, turn, action: 'MeetUnlistedServer', j });
      configs = [];
    },
    flush: () => {
      turn += 1;
      if (lines.length === 0) return;
      const text = lines.join('');
      lines = [];
      write(text);
    },
  };
}
