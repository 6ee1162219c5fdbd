import {
  assert,
  at,
  insert,
  type Network,
  none,
  type Outcome,
  type Step,
  type System,
  type Tagged,
} from '../../../../src/core/index.ts';
import { Distinct, HASH_MASK, scrambled } from './distinct.ts';

/**
 * Caches for searching a system. The same process, message or network occurs in thousands of
 * states, so equal values are interned and each step is computed once. This affects only object
 * identity, because steps are pure functions.
 */

/** The processes of a system, by name. */
type Processes<S> = System<S, unknown>['processes'];

/** The cached outcome of one action of one process. */
interface CachedStep<S, I, M, A> {
  /**
   * The input, and the message or network that it was built from. The outcome is reused if either
   * is the same object.
   */
  readonly input: I | undefined;
  readonly source: object | undefined;
  /** The step and the process's new state. Undefined if the action is disabled. */
  readonly result:
    | { readonly step: Step<S, M>; readonly process: KnownProcess<S, I, M, A> }
    | undefined;
}

/** The cache for one state of one process. */
interface KnownProcess<S, I, M, A> {
  readonly id: number;
  readonly state: S;
  readonly done: Map<A, CachedStep<S, I, M, A>>;
  /** Maps a list of actions to the ones that are enabled in this state. */
  readonly enabled: Map<readonly A[], readonly A[]>;
}

/** The result of an action: the new states of all processes. */
interface Turn<S, I, M, A> {
  readonly done: CachedStep<S, I, M, A>;
  readonly processes: Processes<S>;
  /** The step, which includes the messages to send. */
  readonly step: Step<S, M>;
}

/** The cache for one combination of process states. */
interface KnownProcesses<S, I, M, A> {
  readonly all: Processes<S>;
  /** The processes, in the order of their names. */
  readonly each: readonly KnownProcess<S, I, M, A>[];
  readonly turns: Map<A, Turn<S, I, M, A>>;
  /** The next combination with the same hash. */
  readonly other: KnownProcesses<S, I, M, A> | undefined;
}

/** The cache for one network. */
interface KnownNetwork<M> {
  readonly network: Network<M>;
  /** The sum of the messages' hashes, which can be updated without building the next network. */
  readonly hash: number;
  /** The result of sending each list of messages. */
  readonly after: Map<readonly M[], Network<M>>;
  /** The next network with the same hash. */
  readonly other: KnownNetwork<M> | undefined;
}

/** Caches the steps of a system. `S` and `M` must be plain data. */
export class Memory<S, I, M, A extends Tagged> {
  /** The total number of cached entries. */
  size = 0;
  private readonly step: (name: string, state: S, input: I | undefined) => Outcome<S, M>;
  private readonly names: readonly string[];
  private readonly processes: Distinct<S, KnownProcess<S, I, M, A>>;
  private readonly messages: Distinct<M, { readonly hash: number; readonly message: M }>;
  private readonly knownProcesses: Map<Processes<S>, KnownProcesses<S, I, M, A>> = new Map();
  private readonly processesByHash: Map<number, KnownProcesses<S, I, M, A>> = new Map();
  private readonly knownNetworks: Map<Network<M>, KnownNetwork<M>> = new Map();
  private readonly networksByHash: Map<number, KnownNetwork<M>> = new Map();
  /** The last lookups, because all steps from one state repeat them. */
  private lastProcesses: KnownProcesses<S, I, M, A> | undefined;
  private lastNetwork: KnownNetwork<M> | undefined;

  /** @param step computes one step of a process; an undefined input means a restart */
  constructor(
    names: readonly string[],
    step: (name: string, state: S, input: I | undefined) => Outcome<S, M>,
  ) {
    this.names = names;
    this.step = step;
    this.processes = new Distinct((state, id) =>
      this.counted({ id, state, done: new Map(), enabled: new Map() }),
    );
    this.messages = new Distinct((message, id) => this.counted({ hash: scrambled(id), message }));
  }

  private counted<X>(x: X): X {
    this.size += 1;
    return x;
  }

  /** Returns the interned copy of `processes`. */
  same(processes: Processes<S>): Processes<S> {
    return this.of(processes).all;
  }

  /**
   * Returns the result of a process's action, or `undefined` if it is disabled. An undefined
   * `input` means a restart.
   */
  turn(
    processes: Processes<S>,
    name: string,
    action: A,
    input: I | undefined,
    source: object | undefined,
  ): Turn<S, I, M, A> | undefined {
    const here = this.of(processes);
    const known = here.turns.get(action);
    if (known !== undefined && isSame(known.done, input, source)) return known;
    const process = this.process(here, name);
    let done = process.done.get(action);
    if (done === undefined || !isSame(done, input, source)) {
      const outcome = this.step(name, process.state, input);
      done = this.counted({ input, source, result: outcome && this.interned(outcome) });
      process.done.set(action, done);
    }
    const { result } = done;
    if (result === undefined) return undefined;
    const after =
      result.process === process
        ? here
        : this.joined(here.each.with(this.names.indexOf(name), result.process));
    const turn = this.counted({ done, processes: after.all, step: result.step });
    here.turns.set(action, turn);
    return turn;
  }

  private interned(step: Step<S, M>): CachedStep<S, I, M, A>['result'] {
    const process = this.processes.of(step.state);
    return {
      step: {
        ...step,
        state: process.state,
        send: step.send.map((m) => this.messages.of(m).message),
      },
      process,
    };
  }

  private process({ each }: KnownProcesses<S, I, M, A>, name: string): KnownProcess<S, I, M, A> {
    const process = each[this.names.indexOf(name)];
    if (process === undefined) assert(false, `no entry for ${name}`);
    return process;
  }

  /**
   * Filters out the actions that are known to be disabled. Each action must have the same input on
   * every call.
   */
  open(processes: Processes<S>, name: string, actions: readonly A[]): readonly A[] {
    const { done, enabled } = this.process(this.of(processes), name);
    const found = enabled.get(actions);
    if (found !== undefined) return found;
    const rest: A[] = [];
    let isComplete = true;
    for (const action of actions) {
      const step = done.get(action);
      if (step === undefined) isComplete = false;
      if (step === undefined || step.result !== undefined) rest.push(action);
    }
    if (isComplete) enabled.set(actions, this.counted(rest));
    return rest;
  }

  /**
   * Adds messages to a network of the kind `set`, and interns the result.
   * @param sent the messages of a turn, which are interned
   */
  send(network: Network<M>, sent: readonly M[]): Network<M> {
    if (sent.length === 0) return network;
    const known = this.network(network);
    let result = known.after.get(sent);
    if (result === undefined) {
      result = this.grown(known, sent).network;
      known.after.set(sent, this.counted(result));
    }
    return result === known.network ? network : result;
  }

  private grown(known: KnownNetwork<M>, sent: readonly M[]): KnownNetwork<M> {
    const added: M[] = [];
    let { hash } = known;
    for (const m of sent) {
      if (known.network.includes(m) || added.includes(m)) continue;
      added.push(m);
      hash = (hash + this.messages.of(m).hash) & HASH_MASK;
    }
    if (added.length === 0) return known;
    return (
      this.found(hash, known.network, added) ??
      this.stored(hash, added.reduce(insert, known.network))
    );
  }

  private of(processes: Processes<S>): KnownProcesses<S, I, M, A> {
    if (this.lastProcesses?.all !== processes)
      this.lastProcesses =
        this.knownProcesses.get(processes) ??
        this.joined(this.names.map((name) => this.processes.of(at(processes, name))));
    return this.lastProcesses;
  }

  private joined(each: KnownProcesses<S, I, M, A>['each']): KnownProcesses<S, I, M, A> {
    let hash = 0;
    for (const { id } of each) hash = scrambled(hash + id);
    const other = this.processesByHash.get(hash);
    for (let known = other; known !== undefined; known = known.other)
      if (known.each.every((p, k) => p === each[k])) return known;
    const all: Record<string, S> = {};
    each.forEach(({ state }, k) => {
      all[this.names[k] ?? ''] = state;
    });
    const fresh = this.counted({ all, each, turns: new Map(), other });
    this.processesByHash.set(hash, fresh);
    this.knownProcesses.set(all, fresh);
    return fresh;
  }

  private network(network: Network<M>): KnownNetwork<M> {
    if (this.lastNetwork?.network !== network)
      this.lastNetwork = this.knownNetworks.get(network) ?? this.known(network);
    return this.lastNetwork;
  }

  private known(network: Network<M>): KnownNetwork<M> {
    const known = network.map((m) => this.messages.of(m));
    const hash = known.reduce((sum, m) => (sum + m.hash) & HASH_MASK, 0);
    const messages = known.map((m) => m.message);
    return this.found(hash, messages, none()) ?? this.stored(hash, messages);
  }

  /** Returns the known network that consists of `base` and `added`. */
  private found(hash: number, base: Network<M>, added: readonly M[]): KnownNetwork<M> | undefined {
    let known = this.networksByHash.get(hash);
    while (known !== undefined && !isUnion(known.network, base, added)) known = known.other;
    return known;
  }

  private stored(hash: number, network: Network<M>): KnownNetwork<M> {
    const known = this.counted({
      network,
      hash,
      after: new Map(),
      other: this.networksByHash.get(hash),
    });
    this.networksByHash.set(hash, known);
    this.knownNetworks.set(network, known);
    return known;
  }
}

/**
 * Returns true if `network` has exactly the messages of `base` and `added`, which have none in
 * common. All messages must be interned.
 */
function isUnion<M>(network: Network<M>, base: Network<M>, added: readonly M[]): boolean {
  if (network.length !== base.length + added.length) return false;
  let matched = 0;
  for (const m of network) {
    if (m === base[matched]) matched += 1;
    else if (!added.includes(m)) return false;
  }
  return true;
}

/** Returns true if the cached step applies to this input. */
function isSame(
  done: { readonly input: unknown; readonly source: object | undefined },
  input: unknown,
  source: object | undefined,
): boolean {
  return done.input === input || (source !== undefined && done.source === source);
}
