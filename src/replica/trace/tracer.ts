/**
 * Writes a server's trace log, with one line of JSON per specification action
 * (docs/reference/trace-logs.md). `lockstep validate` searches for a behaviour of the specification
 * that explains all lines.
 *
 * A turn is logged before its disk write starts and before its messages are sent. So after a kill,
 * the last logged turn may not have happened. But the log contains everything that another process
 * has seen, unless the end of the file was lost.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { compare, mapOf, type Outcome, type Tagged, type Taken } from '../../core/index.ts';
import type { NewVoters, ReplicaEvent } from '../contract/runnable.ts';

/**
 * The length of a command id in hexadecimal digits. Among a million commands, a collision has a
 * probability below 1 in 500,000.
 */
const DIGITS = 15;

/** Identifies a command by a prefix of its SHA-256, so that trace logs contain no client data. */
export function commandId(text: string): string {
  return bytesToHex(sha256(utf8ToBytes(text))).slice(0, DIGITS);
}

/**
 * Converts a protocol's data to the form that its specification uses. Missing values become 'Nil',
 * because no tool reads JSON's null as a TLA+ value. Commands are replaced by their `commandId`.
 */
export interface Traced<C, S, M, I extends Tagged> {
  readonly protocol: string;
  /** The constants of the specification that a run depends on, by name. */
  constants(c: C): Readonly<Record<string, unknown>>;
  /** The constants that grow when a server meets another. */
  readonly names: readonly string[];
  /** The action's parameters other than the process, by their names in the specification. */
  parameters(c: C, input: I): Readonly<Record<string, unknown>>;
  /** The parameters of a restart, if it has any. */
  restart?(state: S): Readonly<Record<string, unknown>>;
  /**
   * Lists the actions that an event should trigger. Each one that was not taken is logged as
   * disabled. Actions that were taken may be left out.
   * @param result the effects of the event
   */
  due(c: C, self: string, event: ReplicaEvent<M>, result: Taken<S, M, I>): readonly I[];
  /** The action for a change of several voters at once, if the protocol has one. */
  newVoters?(change: NewVoters): I;
  /** The message that an action handles. It may have arrived with an earlier event. */
  handled(input: I): M | undefined;
  /** A received message, without its bulk data. */
  message(m: M): Readonly<Record<string, unknown>>;
  /**
   * The variables of a process. Long sequences are shown as their length and their last element.
   */
  seen(state: S, c?: C): Readonly<Record<string, unknown>>;
  /** The long sequences in full, which are logged after a restart. */
  long(state: S): Readonly<Record<string, unknown>>;
}

/**
 * Logs the actions of one server. `S`, `M` and `I` are the states, messages and actions of its
 * protocol.
 */
export interface Tracer<S, M, I extends Tagged> {
  /** Logs the start or restart of a group's replica. */
  restarted(group: number, state: S): void;
  /**
   * Logs the actions that an event triggered in the state `before`, and those that it should have
   * triggered but found disabled.
   */
  event(group: number, before: S, event: ReplicaEvent<M>, result: Taken<S, M, I>): void;
  /** Like `event`, for leases and CheckQuorum. It logs only the actions that were taken. */
  timed?(group: number, before: S, result: Taken<S, M, I>): void;
  /** Like `event`, for a change of several voters at once. */
  newVoters?(group: number, before: S, change: NewVoters, result: Taken<S, M, I>): void;
  /** The replica has met a server that was not listed. */
  unlisted?(group: number, server: string): void;
  /** Logs the servers that a replica knows, if it accepts servers that were not listed. */
  knows?(group: number, servers: readonly string[]): void;
  /** Writes the lines of this turn. Call it before the turn's disk write starts. */
  flush(): void;
}

export interface TracerSettings<C, S, M, I extends Tagged> {
  readonly self: string;
  /**
   * The constants for these servers, or by default for the servers that are known from the start.
   */
  config(servers?: readonly string[]): C;
  readonly groups: number;
  readonly traced: Traced<C, S, M, I>;
  /** See `Runnable.act`. */
  act(c: C, self: string, state: S, action: I): Outcome<S, M>;
  /** Receives whole lines. */
  write(text: string): void;
}

const TRACE_VERSION = 1;

/** Returns the properties of `after` that differ from `before`. */
function changed(
  before: Readonly<Record<string, unknown>>,
  after: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    Object.entries(after).filter(([name, value]) => compare(before[name], value) !== 0),
  );
}

/** Creates a tracer, and queues the log's header. */
export function createTracer<C, S, M, I extends Tagged>(
  settings: TracerSettings<C, S, M, I>,
): Tracer<S, M, I> {
  const { self, groups, traced, act, write } = settings;
  const first = settings.config();
  const configs = Array.from({ length: groups }, () => first);
  let lines: string[] = [];
  let turn = 0;

  const line = (data: Readonly<Record<string, unknown>>): void =>
    void lines.push(`${JSON.stringify(data)}\n`);

  line({
    trace: TRACE_VERSION,
    protocol: traced.protocol,
    process: self,
    groups: configs.map((c) => traced.constants(c)),
  });

  /** Logs the actions that were taken, in order. */
  const actions = (
    c: C,
    before: S,
    taken: readonly I[],
    lineOf: (input: I) => Readonly<Record<string, unknown>>,
  ): void => {
    let state = before;
    let seen = taken.length === 0 ? {} : traced.seen(before, c);
    for (const input of taken) {
      const outcome = act(c, self, state, input);
      if (outcome === undefined) throw new Error(`${input.type} was taken, and is not enabled`);
      const after = traced.seen(outcome.state, c);
      line({ ...lineOf(input), seen: changed(seen, after) });
      state = outcome.state;
      seen = after;
    }
  };

  /** Logs the actions that were taken, and the expected actions that were disabled. */
  const written = (
    group: number,
    before: S,
    { taken }: Taken<S, M, I>,
    received: M | undefined,
    due: (c: C) => readonly I[],
  ): void => {
    const c = configs[group];
    if (c === undefined) return;
    const actionOf = (input: I): Readonly<Record<string, unknown>> => {
      // `UpdateTerm` handles no message, so it is logged with the one that carried the term.
      const m = input.type === 'UpdateTerm' ? received : traced.handled(input);
      return {
        g: group,
        turn,
        action: input.type,
        ...traced.parameters(c, input),
        ...(m !== undefined && { m: traced.message(m) }),
      };
    };
    actions(c, before, taken, actionOf);
    // If the message was handled, no other action is expected.
    const isHandled =
      received !== undefined && taken.some((input) => traced.handled(input) !== undefined);
    for (const input of isHandled ? [] : due(c))
      if (!taken.some(({ type }) => type === input.type))
        line({ ...actionOf(input), taken: false });
  };

  return {
    restarted: (group, state) =>
      line({
        g: group,
        turn,
        action: 'Restart',
        ...traced.restart?.(state),
        seen: traced.seen(state, first),
        disk: traced.long(state),
      }),
    event: (group, before, event, result) =>
      written(group, before, result, event.type === 'Receive' ? event.m : undefined, (c) =>
        traced.due(c, self, event, result),
      ),
    newVoters: (group, before, change, result) => {
      const input = traced.newVoters?.(change);
      written(group, before, result, undefined, () => (input === undefined ? [] : [input]));
    },
    timed: (group, before, result) => written(group, before, result, undefined, () => []),
    knows: (group, servers) => {
      configs[group] = settings.config(servers);
      const constants = traced.constants(configs[group]);
      line({ names: mapOf(traced.names, (name) => constants[name]), g: group });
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
