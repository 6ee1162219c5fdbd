import {
  at,
  compare,
  insert,
  kept,
  mapValues,
  type Network,
  none,
  type Observer,
  type Outcome,
  type Step,
  type System,
  type Tagged,
} from '../../src/core/index.ts';

/**
 * Caches for searching a system. The same process, message or network occurs in thousands of states, so equal values are interned and
 * each step is computed once. This affects only object identity, because steps are pure functions.
 */

/** The processes of a system, by name. */
type Processes<S> = System<S, unknown>['processes'];

/** The cached outcome of one action of one process. */
interface CachedStep<S, I, M> {
  /** The input, and the message or network that it was built from. The outcome is reused if either is the same object. */
  readonly input: I | undefined;
  readonly source: object | undefined;
  readonly outcome: Outcome<S, M>;
}

/** The cache for one state of one process. */
interface KnownProcess<S, I, M, A> {
  readonly id: number;
  readonly state: S;
  readonly done: Map<A, CachedStep<S, I, M>>;
  /** Maps a list of actions to the ones that are enabled in this state. */
  readonly enabled: Map<readonly A[], readonly A[]>;
}

/** The result of an action: the new states of all processes. */
interface Turn<S, I, M> {
  readonly done: CachedStep<S, I, M>;
  readonly processes: Processes<S>;
  /** The step, which includes the messages to send. */
  readonly step: Step<S, M>;
}

/** The cache for one combination of process states. */
interface KnownProcesses<S, I, M, A> {
  readonly all: Processes<S>;
  readonly each: Readonly<Record<string, KnownProcess<S, I, M, A>>>;
  readonly turns: Map<A, Turn<S, I, M>>;
}

/** The cache for one network: the result of sending each list of messages. */
interface KnownNetwork<M> {
  readonly network: Network<M>;
  readonly after: Map<readonly M[], Network<M>>;
}

/** Interns values. They are looked up by their JSON text and then compared, because different values can have the same JSON. */
export class Distinct<T, K> {
  private readonly byText: Map<string, readonly { readonly value: T; readonly known: K }[]> = new Map();
  private readonly own: Map<T, K> = new Map();
  private readonly make: (value: T, id: number) => K;

  /** @param make creates the entry for a new value, which gets the next free id */
  constructor(make: (value: T, id: number) => K) {
    this.make = make;
  }

  of(value: T): K {
    const known = this.own.get(value);
    if (known !== undefined) return known;
    const text = JSON.stringify(value);
    const alike = this.byText.get(text) ?? none();
    const found = alike.find((x) => compare(x.value, value) === 0);
    if (found !== undefined) return found.known;
    const fresh = this.make(value, this.own.size);
    this.byText.set(text, [...alike, { value, known: fresh }]);
    this.own.set(value, fresh);
    return fresh;
  }
}

/** Caches the steps of a system. `S` and `M` must be plain data. */
export class Memory<S, I, M, A extends Tagged> {
  /** The total number of cached entries. */
  size = 0;
  private readonly step: (name: string, state: S, input: I | undefined) => Outcome<S, M>;
  private readonly processes: Distinct<S, KnownProcess<S, I, M, A>>;
  private readonly messages: Distinct<M, { readonly id: number; readonly message: M }>;
  private readonly knownProcesses: Map<Processes<S>, KnownProcesses<S, I, M, A>> = new Map();
  private readonly processesByIds: Map<string, KnownProcesses<S, I, M, A>> = new Map();
  private readonly knownNetworks: Map<Network<M>, KnownNetwork<M>> = new Map();
  private readonly networksByIds: Map<string, KnownNetwork<M>> = new Map();
  /** The last lookups, because all steps from one state repeat them. */
  private lastProcesses: KnownProcesses<S, I, M, A> | undefined;
  private lastNetwork: KnownNetwork<M> | undefined;

  /** @param step computes one step of a process; an undefined input means a restart */
  constructor(step: (name: string, state: S, input: I | undefined) => Outcome<S, M>) {
    this.step = step;
    this.processes = new Distinct((state, id) => this.counted({ id, state, done: new Map(), enabled: new Map() }));
    this.messages = new Distinct((message, id) => this.counted({ id, message }));
  }

  private counted<X>(x: X): X {
    this.size += 1;
    return x;
  }

  /** Returns the interned copy of `processes`. */
  same(processes: Processes<S>): Processes<S> {
    return this.of(processes).all;
  }

  /** Returns the result of a process's action, or `undefined` if it is disabled. An undefined `input` means a restart. */
  turn(processes: Processes<S>, name: string, action: A, input: I | undefined, source: object | undefined): Turn<S, I, M> | undefined {
    const here = this.of(processes);
    const known = here.turns.get(action);
    if (known !== undefined && isSame(known.done, input, source)) return known;
    const process = at(here.each, name);
    let done = process.done.get(action);
    if (done === undefined || !isSame(done, input, source)) {
      const outcome = this.step(name, process.state, input);
      done = this.counted({ input, source, outcome: outcome && { ...outcome, send: outcome.send.map((m) => this.message(m)) } });
      process.done.set(action, done);
    }
    const { outcome: step } = done;
    if (step === undefined) return undefined;
    const turn = this.counted({ done, processes: this.after(here, name, step.state), step });
    here.turns.set(action, turn);
    return turn;
  }

  /** Returns the interned processes after one of them has changed its state. */
  private after(here: KnownProcesses<S, I, M, A>, name: string, state: S): Processes<S> {
    const process = this.processes.of(state);
    return process === here.each[name] ? here.all : this.joined({ ...here.each, [name]: process }).all;
  }

  /** Filters out the actions that are known to be disabled. Each action must have the same input on every call. */
  open(processes: Processes<S>, name: string, actions: readonly A[]): readonly A[] {
    const { done, enabled } = at(this.of(processes).each, name);
    const found = enabled.get(actions);
    if (found !== undefined) return found;
    const rest = actions.filter((action) => !isRefusal(done.get(action)));
    if (actions.every((action) => done.has(action))) enabled.set(actions, this.counted(rest));
    return rest;
  }

  /** Adds messages to a network of the kind `set`, and interns the result. */
  send(network: Network<M>, sent: readonly M[]): Network<M> {
    if (sent.length === 0) return network;
    const { after } = this.network(network);
    let result = after.get(sent);
    if (result === undefined) {
      const all = sent.reduce((all, m) => insert(all, this.message(m)), network);
      result = all === network ? network : this.network(all).network;
      after.set(sent, this.counted(result));
    }
    return result;
  }

  private message(m: M): M {
    return this.messages.of(m).message;
  }

  private of(processes: Processes<S>): KnownProcesses<S, I, M, A> {
    if (this.lastProcesses?.all !== processes)
      this.lastProcesses = this.knownProcesses.get(processes) ?? this.joined(mapValues(processes, (state) => this.processes.of(state)));
    return this.lastProcesses;
  }

  private joined(each: KnownProcesses<S, I, M, A>['each']): KnownProcesses<S, I, M, A> {
    let ids = '';
    for (const name in each) ids += `${at(each, name).id} `;
    let known = this.processesByIds.get(ids);
    if (known === undefined) {
      known = this.counted({ all: mapValues(each, (p) => p.state), each, turns: new Map() });
      this.processesByIds.set(ids, known);
      this.knownProcesses.set(known.all, known);
    }
    return known;
  }

  private network(network: Network<M>): KnownNetwork<M> {
    if (this.lastNetwork?.network !== network) this.lastNetwork = this.knownNetworks.get(network) ?? this.known(network);
    return this.lastNetwork;
  }

  private known(network: Network<M>): KnownNetwork<M> {
    const ids = network.map((m) => this.messages.of(m).id).join(' ');
    let known = this.networksByIds.get(ids);
    if (known === undefined) {
      known = this.counted({ network: network.map((m) => this.message(m)), after: new Map() });
      this.networksByIds.set(ids, known);
      this.knownNetworks.set(known.network, known);
    }
    return known;
  }
}

/** Returns true if the cached step applies to this input. */
function isSame(done: CachedStep<unknown, unknown, unknown>, input: unknown, source: object | undefined): boolean {
  return done.input === input || (source !== undefined && done.source === source);
}

function isRefusal(done: CachedStep<unknown, unknown, unknown> | undefined): boolean {
  return done !== undefined && done.outcome === undefined;
}

/** An event of process i. */
type Event = Tagged & { readonly i: string };

/**
 * Memoizes `f` by the identity of the process state and the event, so `f` must be pure. This works well with `rememberingModel`,
 * which interns process states.
 */
export function perEvent<S extends object, E extends Event, V extends object>(f: (process: S, event: E) => V): (process: S, event: E) => V {
  const known = kept((_: S) => new Map<E, V>());
  return (process, event) => {
    const answers = known(process);
    let answer = answers.get(event);
    if (answer === undefined) {
      answer = f(process, event);
      answers.set(event, answer);
    }
    return answer;
  };
}

/**
 * Caches an observer's results by process state, event and history. The observer sees only the event's own process, so nothing else
 * can affect its result.
 */
export function rememberingObserver<S extends object, M, E extends Event, H>(
  observer: Observer<System<S, M>, E, H>,
): Observer<System<S, M>, E, H> {
  const known = perEvent<S, E, Map<H, H | undefined>>(() => new Map());
  const alone = ({ processes }: System<S, M>, i: string): System<S, M> => ({ processes: { [i]: at(processes, i) }, network: none() });
  return {
    init: () => observer.init(),
    next: (history, before, event, after) => {
      const answers = known(at(before.processes, event.i), event);
      const answer = answers.get(history);
      if (answer !== undefined || answers.has(history)) return answer;
      const fresh = observer.next(history, alone(before, event.i), event, alone(after, event.i));
      answers.set(history, fresh);
      return fresh;
    },
  };
}
