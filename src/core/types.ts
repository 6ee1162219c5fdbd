/**
 * The types that all protocols share. A protocol is a few pure functions from a state and an input
 * to the next state and the messages to send. All nondeterminism comes from the inputs.
 */

/**
 * An input of a process or an action of a system. Its `type` is the name that the specification
 * uses.
 */
export interface Tagged {
  readonly type: string;
}

/** The result of one input: the next state and the messages to send. */
export interface Step<S, M> {
  readonly state: S;
  readonly send: readonly M[];
  /**
   * If set, the received message stays in flight, because the step reacted to it without consuming
   * it.
   */
  readonly keep?: true;
}

/** A step, or `undefined` if a guard is false and the action is therefore not enabled. */
export type Outcome<S, M> = Step<S, M> | undefined;

/**
 * The code of a protocol's processes. If there are several kinds of process, `S` is the union of
 * their states.
 *
 * The driver writes `durable(state)` to disk whenever it changes, and only then sends the messages
 * in `send`. A crash before the write therefore undoes the whole step, and no action has to decide
 * what to persist.
 */
export interface Protocol<C, S, I extends Tagged, M, D> {
  init(config: C, self: string): S;
  step(config: C, self: string, state: S, input: I): Outcome<S, M>;
  /**
   * The part of a state that must survive a crash. The result is plain data at any size, so
   * `JSON.stringify` and `structuredClone` accept it. A long log is copied into an array, which
   * takes time proportional to its length; an unchanged log gives the same array again.
   */
  durable(state: S): D;
  /** The state of a process that restarts from the result of `durable`. */
  restart(config: C, self: string, durable: D): S;
}

/**
 * A system as a model checker sees it: the initial states, the possible actions, and the effect of
 * each action.
 */
export interface Model<S, A extends Tagged> {
  init(): readonly S[];
  /**
   * Returns every action instance that the specification's Next ranges over, enabled or not. `next`
   * checks the guards.
   */
  actions(state: S): Iterable<A>;
  next(state: S, action: A): S | undefined;
}

/**
 * The messages in flight, with one element per copy. They are sorted, so networks with the same
 * messages are deeply equal.
 */
export type Network<M> = readonly M[];

/** The state of a system: the state of each process, by name, and the network. */
export interface System<S, M> {
  readonly processes: Readonly<Record<string, S>>;
  readonly network: Network<M>;
}

/**
 * Describes how to perform one action of the specification: which process gets which input, or what
 * the network does.
 */
export type Move<I, M> =
  /** The process acts without receiving a message, for example on a timeout or a client request. */
  | { readonly kind: 'act'; readonly at: string; readonly input: I }
  /**
   * The process receives the first message that `input` accepts. The action is disabled if no such
   * message is in flight.
   */
  | { readonly kind: 'receive'; readonly at: string; readonly input: (message: M) => I | undefined }
  /**
   * The process receives exactly this message. The action is disabled if the message is not in
   * flight.
   */
  | { readonly kind: 'deliver'; readonly at: string; readonly message: M; readonly input: I }
  /** The process reads all messages in flight without consuming them. */
  | { readonly kind: 'gather'; readonly at: string; readonly input: (inFlight: Network<M>) => I }
  /** The process crashes and restarts from its durable state. */
  | { readonly kind: 'restart'; readonly at: string }
  /** The network loses one copy of a message. */
  | { readonly kind: 'lose'; readonly message: (message: M) => boolean }
  /** The network duplicates a message. */
  | { readonly kind: 'duplicate'; readonly message: (message: M) => boolean };

/**
 * Everything needed to build a system from a protocol: its processes, its actions and its kind of
 * network.
 *
 * - `set`: a message stays in flight and can be delivered any number of times.
 * - `bag`: each delivery removes one copy, unless the step sets `keep`.
 * - `once`: like `bag`, but sending a message that is already in flight adds no copy.
 */
export interface Assembly<C, S, I extends Tagged, M, D, A extends Tagged> {
  readonly protocol: Protocol<C, S, I, M, D>;
  readonly network: 'set' | 'bag' | 'once';
  processes(config: C): readonly string[];
  /** Returns the actions whose parameters depend only on the configuration. */
  actions(config: C): readonly A[];
  /**
   * Returns the actions that a message in flight makes possible. Different messages may yield equal
   * actions.
   */
  deliveries?(config: C, message: M): readonly A[];
  move(config: C, action: A): Move<I, M>;
  /**
   * The model's bounds that depend on the state of a process, such as a last term. The process gets
   * an input only if this returns true, so the protocol itself needs no bounds.
   */
  allows?(config: C, self: string, state: S, input: I): boolean;
}

/** A system's state together with its history variables. */
export type Observed<S, H> = S & { readonly history: H };

/**
 * Maintains history variables, which properties refer to but no process can read. An observer
 * affects the system in only one way: it can rule out a step, such as a request that a client makes
 * only once.
 */
export interface Observer<S, A extends Tagged, H> {
  init(): H;
  /** Returns the history after a step, or `undefined` to rule the step out. */
  next(history: H, before: S, action: A, after: S): H | undefined;
}
