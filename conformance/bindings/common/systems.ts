/**
 * What the bindings of systems of processes have in common: the parts of a state, the steps of a server, what is asked when a difference is told, and
 * messages of strangers.
 */

import { at, type Model, mapOf, type Network, type Observed, type System, type Tagged } from '../../../src/core/index.ts';
import type { HelperCall, OwedStep, SpecStep, Stranger } from '../../lockstep/binding.ts';
import type { Tla, TlaValue } from '../../lockstep/tla.ts';
import { kept } from '../../system/remember.ts';

// The parts of a system with a history, on which variables depend. Each is one function, so that variables of one part are computed together.

export function processesOf<P>(s: { readonly processes: P }): P {
  return s.processes;
}

export function networkOf<N>(s: { readonly network: N }): N {
  return s.network;
}

export function historyOf<H>(s: { readonly history: H }): H {
  return s.history;
}

// The step of a specification that an action of one server is, where both have the same names and the same parameters, in one order.

/** An action of server i: about another server or several, or with a term, a value or a read. */
interface ServerAction {
  readonly type: string;
  readonly i: string;
  readonly j?: string;
  readonly t?: number;
  readonly v?: string;
  readonly r?: string;
  readonly voters?: readonly string[];
}

/** Names the step: `AppendEntries(s1, s2)`, `UpdateTerm(s1, 2)`, `Timeout(s1)`. */
export function specStepOf(t: Tla): (a: ServerAction) => SpecStep {
  const others = ({ j, t: term, v, r, voters }: ServerAction): readonly TlaValue[] => {
    if (voters !== undefined) return [t.set(voters.map(t.model))];
    if (term !== undefined) return [t.int(term)];
    const name = j ?? v ?? r;
    return name === undefined ? [] : [t.model(name)];
  };
  return (a) => ({ name: a.type, parameters: [t.model(a.i), ...others(a)] });
}

/** The code with its actions under the names that they have in the specification. */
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

/** Owed, and paid when it was taken: the step may be possible again after that. */
export function once(step: SpecStep): OwedStep<never> {
  return { ...step, unless: [step] };
}

// What the helpers of a protocol are asked when a difference is told: things about the process that acts, and about the message that it gets.

/** A system of processes P, as far as helpers look at it. */
interface Processes<P> {
  readonly processes: Readonly<Record<string, P>>;
}

/** One definition that the code has as a function, too. `a`: an action or an event of one process, which may bring a message. */
export type Helper<P, M> = (s: Processes<P>, a: { readonly i: string; readonly m?: M }) => readonly HelperCall[];

/** Helpers by what they take. */
interface Asked<P, M extends Tagged> {
  /** `Helper(i)`. */
  readonly ofProcess: (is: (p: P, i: string) => TlaValue) => Helper<P, M>;
  /** `Helper(i, m)` for messages of one type. */
  readonly ofMessage: <K extends M['type']>(
    type: K,
    is: (p: P, m: Extract<M, { readonly type: K }>, i: string) => TlaValue,
  ) => Helper<P, M>;
  /** `Helper(S)` or `Helper(S, all)` for sets of processes: some of each size. */
  readonly ofSets: (all: readonly string[], more: readonly TlaValue[], is: (S: readonly string[]) => boolean) => readonly HelperCall[];
}

function isOf<M extends Tagged, K extends M['type']>(m: M | undefined, type: K): m is Extract<M, { readonly type: K }> {
  return m?.type === type;
}

/** @param message a message as a value of the specification */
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

// Messages that a running server gets and must ignore: in a model only servers send, and each reads only what is for it.

/** A name that no model has. */
const STRANGER = 'stranger';

/** A message that comes to a server. */
interface Received<M> {
  readonly type: 'Receive';
  readonly i: string;
  readonly m: M;
}

/**
 * What every server gets in a state: a message of a stranger, and one that is for another server. `message`: one that a server with this state
 * would not ignore if it came to it from a server; `more`: others that it ignores.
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
