/** Code that the bindings of all message-passing protocols share. */

import { at, kept, type Model, mapOf, type Network, none, type Observed, type System, type Tagged } from '../../../src/core/index.ts';
import type { HelperCall, OwedStep, SpecStep, Stranger, Tla, TlaValue } from '../../runner/index.ts';

// These functions select a part of a state. Variables that use the same function are computed together.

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
 * Returns a function that computes `[i \in names |-> value(processes[i])]`. It converts only the processes that differ from those of its
 * last call, because the successors of a state share most of their processes and variables.
 */
export function perProcess<P>(t: Tla, names: readonly string[], value: (p: P) => TlaValue): (all: Readonly<Record<string, P>>) => TlaValue {
  const last = names.map((name): { readonly name: string; process: P | undefined; value: TlaValue } => {
    return { name, process: undefined, value: t.bool(false) };
  });
  const byName = Object.fromEntries(last.map((entry) => [entry.name, entry]));
  let result: TlaValue | undefined;
  return (all) => {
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
  };
}

/** An action of server `i`. It has at most one more parameter, which is a server, a set of voters, a term, a value or a read. */
interface ServerAction {
  readonly type: string;
  readonly i: string;
  readonly j?: string;
  readonly t?: number;
  readonly v?: string;
  readonly r?: string;
  readonly voters?: readonly string[];
}

/** Maps an action to the specification's step with the same name and parameters, such as `UpdateTerm(s1, 2)`. */
export function specStepOf(t: Tla): (a: ServerAction) => SpecStep {
  const others = ({ j, t: term, v, r, voters }: ServerAction): readonly TlaValue[] => {
    if (voters !== undefined) return [t.set(voters.map(t.model))];
    if (term !== undefined) return [t.int(term)];
    const name = j ?? v ?? r;
    return name === undefined ? [] : [t.model(name)];
  };
  return (a) => ({ name: a.type, parameters: [t.model(a.i), ...others(a)] });
}

/** Wraps a model so that its actions have the names that the specification uses. */
export function renamed<S, A extends Tagged, N extends Tagged & { readonly action: A }>(
  code: Model<S, A>,
  named: (a: A) => N,
): Model<S, N> {
  const name = kept(named);
  return {
    init: () => code.init(),
    actions: (s) => [...code.actions(s)].map(name),
    next: (s, { action }) => code.next(s, action),
  };
}

/** Marks a step that the server must take once. It need not repeat the step, even if the step is still enabled. */
export function once(step: SpecStep): OwedStep<never> {
  return { name: step.name, parameters: step.parameters, unless: [step] };
}

/** Tests owed steps as if only these messages were in flight. */
export function owedIn<M>(
  network: Network<M>,
  ...steps: readonly OwedStep<never>[]
): readonly (Omit<OwedStep<never>, 'replacing'> & { readonly replacing: { readonly network: Network<M> } })[] {
  const replacing = { network };
  // The fields are listed, because a spread that adds a field is slow.
  return steps.map(({ name, parameters, unless = none() }) => ({ name, parameters, unless, replacing }));
}

// To explain a divergence, the runner evaluates a protocol's helper functions on the acting process and on the message that it receives.

/** The part of a system that helpers read. */
interface Processes<P> {
  readonly processes: Readonly<Record<string, P>>;
}

/** Evaluates a function of the code that is also a definition of the specification. `a` is an action or event of process `i`. */
export type Helper<P, M> = (s: Processes<P>, a: { readonly i: string; readonly m?: M }) => readonly HelperCall[];

/** Constructors of helpers, one for each kind of parameter list. */
interface Asked<P, M extends Tagged> {
  /** For a definition of the form `Helper(i)`. */
  readonly ofProcess: (is: (p: P, i: string) => TlaValue) => Helper<P, M>;
  /** For a definition of the form `Helper(i, m)`, where `m` is a message of one type. */
  readonly ofMessage: <K extends M['type']>(
    type: K,
    is: (p: P, m: Extract<M, { readonly type: K }>, i: string) => TlaValue,
  ) => Helper<P, M>;
  /** For a definition of the form `Helper(S, ...more)`. It is evaluated on one set of processes of each size. */
  readonly ofSets: (all: readonly string[], more: readonly TlaValue[], is: (S: readonly string[]) => boolean) => readonly HelperCall[];
}

function isOf<M extends Tagged, K extends M['type']>(m: M | undefined, type: K): m is Extract<M, { readonly type: K }> {
  return m?.type === type;
}

/** Creates the constructors of helpers. @param message converts a message to a value of the specification */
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

// A running server must ignore messages from unknown senders and messages for other servers. A model never delivers such messages.

/** A server name that no model uses. */
const STRANGER = 'stranger';

/** The event of a message arriving at server `i`. */
interface Received<M> {
  readonly type: 'Receive';
  readonly i: string;
  readonly m: M;
}

/**
 * Returns the messages that each server must ignore in a state: one from an unknown sender, and one for another server.
 * @param message builds a message that the server would act on if the sender and the recipient were right
 * @param more builds further messages that the server must ignore
 */
export function strangersOf<P extends object, M, H>(
  servers: readonly string[],
  message: (to: string, from: string, p: P) => M,
  ...more: readonly ((to: string, p: P) => M)[]
): (s: Observed<System<P, M>, H>) => readonly Stranger<Observed<System<P, M>, H>, Received<M>>[] {
  const known = mapOf(servers, () => new WeakMap<P, readonly { readonly network: Network<M>; readonly action: Received<M> }[]>());
  return (s) =>
    servers.flatMap((i) => {
      const p = at(s.processes, i);
      let found = at(known, i).get(p);
      if (found === undefined) {
        const others = servers.filter((j) => j !== i).slice(0, 1);
        const sent = [message(i, STRANGER, p), ...others.map((j) => message(j, j, p)), ...more.map((make) => make(i, p))];
        found = sent.map((m) => ({ network: [m], action: { type: 'Receive', i, m } }));
        at(known, i).set(p, found);
      }
      return found.map(({ network, action }) => ({ in: { ...s, network }, action }));
    });
}
