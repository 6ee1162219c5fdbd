/** Code that the bindings of all message-passing protocols share. */

import {
  at,
  kept,
  mapOf,
  type Network,
  none,
  type Observed,
  type System,
  type Tagged,
} from '../../../src/core/index.ts';
import {
  type Abstraction,
  type HelperCall,
  type InvalidInput,
  ofPart,
  type RequiredStep,
  type SpecStep,
  type Tla,
  type TlaValue,
} from '../../index.ts';

/** A system, of which only the processes are read. */
export interface Processes<P> {
  readonly processes: Readonly<Record<string, P>>;
}

// These functions select a part of a state. Variables that use the same function are computed
// together.

export function processesOf<P>(s: { readonly processes: P }): P {
  return s.processes;
}

export function networkOf<N>(s: { readonly network: N }): N {
  return s.network;
}

export function historyOf<H>(s: { readonly history: H }): H {
  return s.history;
}

/**
 * Computes the variable `[i \in names |-> value(processes[i])]`. It converts only the processes
 * that differ from those of its last call, because the successors of a state share most of their
 * processes and variables.
 */
export function perProcess<P>(
  t: Tla,
  names: readonly string[],
  value: (p: P) => TlaValue,
): Abstraction<Processes<P>> {
  const last = names.map(
    (name): { readonly name: string; process: P | undefined; value: TlaValue } => {
      return { name, process: undefined, value: t.bool(false) };
    },
  );
  const byName = Object.fromEntries(last.map((entry) => [entry.name, entry]));
  let result: TlaValue | undefined;
  return ofPart(processesOf<Processes<P>['processes']>, (all) => {
    for (const entry of last) {
      const process = at(all, entry.name);
      if (process === entry.process) continue;
      const converted = value(process);
      if (converted !== entry.value) result = undefined;
      entry.process = process;
      entry.value = converted;
    }
    result ??= t.fn(names, (name) => at(byName, name).value);
    return result;
  });
}

/**
 * Marks a step that the server must take once. It need not repeat the step, even if the step is
 * still enabled.
 */
export function once(step: SpecStep): RequiredStep<never> {
  return { name: step.name, parameters: step.parameters, unless: [step] };
}

/** Tests required steps as if only these messages were in flight. */
export function requiredIn<M>(
  network: Network<M>,
  ...steps: readonly RequiredStep<never>[]
): readonly (Omit<RequiredStep<never>, 'replacing'> & {
  readonly replacing: { readonly network: Network<M> };
})[] {
  const replacing = { network };
  // The fields are listed, because a spread that adds a field is slow.
  return steps.map(({ name, parameters, unless = none() }) => ({
    name,
    parameters,
    unless,
    replacing,
  }));
}

// To explain a divergence, the runner evaluates a protocol's helper functions on the acting process
// and on the message that it receives.

/**
 * Evaluates a function of the code that is also a definition of the specification. `a` is an action
 * or event of process `i`.
 */
export type Helper<P, M> = (
  s: Processes<P>,
  a: { readonly i: string; readonly m?: M },
) => readonly HelperCall[];

/** Constructors of helpers, one for each kind of parameter list. */
interface Asked<P, M extends Tagged> {
  /** For a definition of the form `Helper(i)`. */
  readonly ofProcess: (is: (p: P, i: string) => TlaValue) => Helper<P, M>;
  /** For a definition of the form `Helper(i, m)`, where `m` is a message of one type. */
  readonly ofMessage: <K extends M['type']>(
    type: K,
    is: (p: P, m: Extract<M, { readonly type: K }>, i: string) => TlaValue,
  ) => Helper<P, M>;
  /**
   * For a definition of the form `Helper(S, ...more)`. It is evaluated on one set of processes of
   * each size.
   */
  readonly ofSets: (
    all: readonly string[],
    more: readonly TlaValue[],
    is: (S: readonly string[]) => boolean,
  ) => readonly HelperCall[];
}

function isOf<M extends Tagged, K extends M['type']>(
  m: M | undefined,
  type: K,
): m is Extract<M, { readonly type: K }> {
  return m?.type === type;
}

/**
 * Creates the constructors of helpers.
 * @param message converts a message to a value of the specification
 */
export function asked<P, M extends Tagged>(t: Tla, message: (m: M) => TlaValue): Asked<P, M> {
  return {
    ofProcess:
      (is) =>
      (s, { i }) => [{ of: [t.model(i)], is: is(at(s.processes, i), i) }],
    ofMessage:
      (type, is) =>
      (s, { i, m }) =>
        isOf(m, type) ? [{ of: [t.model(i), message(m)], is: is(at(s.processes, i), m, i) }] : [],
    ofSets: (all, more, is) =>
      [...all, undefined].map((_, n) => {
        const S = all.slice(n);
        return { of: [t.set(S.map(t.model)), ...more], is: t.bool(is(S)) };
      }),
  };
}

// A running server must ignore messages from unknown senders and messages for other servers. A
// model never delivers such messages.

/** A server name that no model uses. */
const UNKNOWN_SERVER = 'stranger';

/** The event of a message arriving at server `i`. */
interface Received<M> {
  readonly type: 'Receive';
  readonly i: string;
  readonly m: M;
}

/**
 * Returns the messages that each server must ignore in a state: one from an unknown sender, and one
 * for another server.
 * @param message builds a message that the server would act on if the sender and the recipient were
 *   right
 * @param more builds further messages that the server must ignore
 */
export function invalidInputsOf<P extends object, M, H>(
  servers: readonly string[],
  message: (to: string, from: string, p: P) => M,
  ...more: readonly ((to: string, p: P) => M)[]
): (
  s: Observed<System<P, M>, H>,
) => readonly InvalidInput<Observed<System<P, M>, H>, Received<M>>[] {
  const known = mapOf(servers, (i) =>
    kept((p: P): readonly { readonly network: Network<M>; readonly action: Received<M> }[] => {
      const others = servers.filter((j) => j !== i).slice(0, 1);
      const sent = [
        message(i, UNKNOWN_SERVER, p),
        ...others.map((j) => message(j, j, p)),
        ...more.map((make) => make(i, p)),
      ];
      return sent.map((m) => ({ network: [m], action: { type: 'Receive', i, m } }));
    }),
  );
  return (s) =>
    servers.flatMap((i) =>
      at(
        known,
        i,
      )(at(s.processes, i)).map(({ network, action }) => ({ in: { ...s, network }, action })),
    );
}
