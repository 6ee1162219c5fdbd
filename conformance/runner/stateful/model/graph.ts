/**
 * Records what a stateful system does: its states, and the result of each action in them. A state
 * is reached by replaying its path on a new system. With a network, each node has its own states,
 * so a step of a node runs only once, however many global states contain it.
 */
import { TlaError } from '../../../checker/index.ts';
import { getOrCompute, truncate } from '../../../support/index.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import {
  type Action,
  type Driver,
  type Effects,
  type Failure,
  type Fields,
  isFailure,
  type Observation,
  type Reply,
  type Sent,
  type Tried,
} from '../contract/contract.ts';
import { withPairs } from '../scheduler/steps.ts';

/** A state of the system, or of one node. */
export interface NodeState {
  readonly id: number;
  /** The node's position in `Graph.nodes`. */
  readonly node: number;
  readonly seen: Observation;
  /** The action that first led here. */
  readonly via: Edge | undefined;
  readonly depth: number;
  /** Identifies a state that is kept apart from all others. It is -1 for the other states. */
  readonly apart: number;
  /**
   * The values of the variables that `read` returns, once the specification has shown what the JSON
   * means.
   */
  values: readonly number[] | undefined;
  /**
   * An earlier state with the same key and values. Its JSON differs, for example in the order of a
   * set.
   */
  same: NodeState | undefined;
  /** The results of the system's own actions. */
  own: readonly Edge[] | undefined;
  received: Map<Message, readonly Edge[]> | undefined;
}

export interface Message extends Sent {
  readonly id: number;
  /** The receiver's position in `Graph.nodes`. */
  readonly node: number;
  /** The value of `message`, once the specification has sent it. */
  value: number | undefined;
}

/** An action and its result. */
export interface Edge extends Pick<Effects, 'steps' | 'owed' | 'calls' | 'waits' | 'resumes'> {
  readonly type: string;
  readonly action: Action;
  readonly text: string | undefined;
  readonly from: NodeState;
  /** Undefined if the code failed. */
  to: NodeState | undefined;
  failure: Failure | undefined;
  readonly received: Message | undefined;
  readonly sent: readonly Message[];
}

/** A state whose own actions are to be run, and the messages to deliver in it. */
export interface Wanted {
  readonly local: NodeState;
  readonly messages: readonly Message[];
}

/** A path of one node. */
export interface Route {
  readonly node: number;
  readonly path: readonly Action[];
}

/**
 * The check cannot go on. If `between` is set, the report names a field in which the systems differ
 * after these two paths.
 */
export class Unfinished extends TlaError {
  readonly between: readonly [Route, Route] | undefined;
  readonly advice: string;

  constructor(message: string, advice: string, between?: readonly [Route, Route]) {
    super('usage', message);
    this.advice = advice;
    this.between = between;
  }

  /** Keeps the error of the code that has led to this one. */
  after(cause: unknown): this {
    this.cause = cause;
    return this;
  }
}

/** The keys grow without bound, or differ between replays. */
export class UnusableKey extends Unfinished {}

export interface GraphOptions {
  readonly driver: Driver;
  actionText(action: Action): string;
  /** The names of the nodes. A system without a network is a single node without a name. */
  readonly nodes: readonly (string | undefined)[];
  /** The actions to try if the system does not list its own. */
  actions(node: number): readonly Action[];
  /** Validates a new state. @throws TlaError */
  validate(seen: Observation): void;
  /** True if these variables are those of a recorded state. */
  fits(variables: Fields, local: NodeState): boolean;
  /**
   * The paths whose states must not be merged with others, because a test has shown that they
   * differ.
   */
  readonly apart: readonly Route[];
  /** True if only the merger can tell whether two states are the same. */
  readonly isSplit: boolean;
  /** False if a replay may reach another key. */
  keysRepeat(): boolean;
  /** What to do if a replay reaches other variables. */
  readonly advice: string;
}

const NO_MESSAGES: readonly Message[] = [];

export class Graph {
  readonly options: GraphOptions;
  /** The initial state of each node. */
  readonly roots: NodeState[] = [];
  /** The states whose actions have been run, in that order. */
  readonly expanded: NodeState[] = [];
  /** The error that `create` raised. */
  failure: Failure | undefined;
  private readonly locals: Map<string, NodeState> = new Map();
  private readonly messages: Map<string, Message> = new Map();
  /**
   * The states that are kept apart, by their predecessor and action. An initial state has the
   * number of its node.
   */
  private readonly apart: Map<string, number> = new Map();

  constructor(options: GraphOptions) {
    this.options = options;
    for (const { node, path } of options.apart) {
      let at = node;
      for (const action of path) {
        const step = JSON.stringify([at, action]);
        at = getOrCompute(this.apart, step, () => options.nodes.length + this.apart.size);
      }
    }
  }

  *start(): Coroutine<void> {
    const { driver, nodes } = this.options;
    while (this.roots.length < nodes.length && this.failure === undefined) {
      const node = this.roots.length;
      const [reply] = yield* driver.run([{ node: nodes[node], path: [], next: [] }]);
      this.startWith(reply?.state ?? { error: 'no reply' });
    }
  }

  /** Records the initial state of the next node. */
  startWith(state: Reply['state']): void {
    const node = this.roots.length;
    const apart = this.options.apart.some((route) => route.node === node) ? node : -1;
    if (isFailure(state)) this.failure = state;
    else this.roots.push(this.localFor(node, state, undefined, apart));
  }

  /** Runs what is missing. After a crash it may run less, but always the first entry. */
  *expand(wanted: readonly Wanted[]): Coroutine<void> {
    const { driver, nodes, actions } = this.options;
    const requests = wanted.map(({ local, messages }) => ({
      node: nodes[local.node],
      path: routeTo(local).path,
      next: [
        ...(local.own === undefined
          ? withPairs(local.seen.actions ?? actions(local.node), local.seen)
          : []),
        ...messages.map(delivery),
      ],
    }));
    const replies = yield* driver.run(requests);
    for (const [i, reply] of replies.entries()) {
      const one = wanted[i];
      if (one !== undefined) this.record(one, reply);
    }
  }

  /** Records one action that the caller has run. */
  add(local: NodeState, tried: Tried): Edge {
    const edge = this.edgeFor(local, tried, undefined);
    if (local.own === undefined) this.expanded.push(local);
    local.own = [...(local.own ?? []), edge];
    return edge;
  }

  remove(edge: Edge): void {
    edge.from.own = edge.from.own?.filter((other) => other !== edge);
  }

  private record({ local, messages }: Wanted, { state, next }: Reply): void {
    this.requireSame(local, state);
    const own: Edge[] = [];
    const received = new Map(messages.map((message): [Message, Edge[]] => [message, []]));
    for (const tried of next) {
      const message =
        messages.length === 0 ? undefined : messages.find((m) => isDelivery(tried.action, m));
      ((message && received.get(message)) ?? own).push(this.edgeFor(local, tried, message));
    }
    if (local.own === undefined) this.expanded.push(local);
    local.own ??= own;
    for (const [message, edges] of received) {
      local.received ??= new Map();
      local.received.set(message, edges);
    }
  }

  /** True if an observation is that of a recorded state. */
  matches(seen: Reply['state'], local: NodeState, isKeyless: boolean = false): boolean {
    const { keysRepeat, fits } = this.options;
    return (
      !isFailure(seen) &&
      (isKeyless || !keysRepeat() || seen.key === local.seen.key) &&
      fits(seen.variables, local)
    );
  }

  /** @throws Unfinished */
  requireSame(local: NodeState, seen: Reply['state']): void {
    if (this.matches(seen, local)) return;
    const route = routeTo(local);
    const path = ['create', ...edgesTo(local).map((edge) => this.text(edge))].join(', ');
    const [before, now] = [local.seen.variables, isFailure(seen) ? {} : seen.variables].map((x) =>
      truncate(JSON.stringify(x), 200),
    );
    if (this.matches(seen, local, true))
      throw new UnusableKey(
        `the system is not deterministic: ${path} gave two different keys`,
        'Leave the field out of the `key`',
        [route, route],
      );
    const what = isFailure(seen)
      ? `failed the second time (${seen.error})`
      : `gave ${before} the first time and ${now} the second time`;
    throw new Unfinished(`the system is not deterministic: ${path} ${what}`, this.options.advice, [
      route,
      route,
    ]).after(isFailure(seen) ? seen.cause : undefined);
  }

  /** Makes an edge, without adding it to its state. */
  edgeFor(from: NodeState, { action, seen, text }: Tried, received: Message | undefined): Edge {
    const { steps, owed, calls, waits, resumes, sent } = isFailure(seen) ? NO_EFFECTS : seen;
    const edge: Edge = {
      type: action.type,
      action,
      text,
      from,
      to: undefined,
      failure: isFailure(seen) ? seen : undefined,
      received,
      sent:
        sent === undefined || sent.length === 0
          ? NO_MESSAGES
          : sent.map((one) => this.messageFor(one)),
      steps,
      owed,
      calls,
      waits,
      resumes,
    };
    const apart = from.apart < 0 ? undefined : this.apart.get(JSON.stringify([from.apart, action]));
    if (!isFailure(seen)) edge.to = this.localFor(from.node, seen, edge, apart ?? -1);
    return edge;
  }

  private localFor(
    node: number,
    seen: Observation,
    via: Edge | undefined,
    apart: number,
  ): NodeState {
    const identity = this.options.isSplit
      ? String(this.locals.size)
      : `${node} ${apart} ${JSON.stringify(seen.variables)}${seen.key ?? ''}`;
    return getOrCompute(this.locals, identity, () => {
      this.options.validate(seen);
      const depth = via === undefined ? 0 : via.from.depth + 1;
      return {
        id: this.locals.size,
        node,
        seen,
        via,
        depth,
        apart,
        values: undefined,
        same: undefined,
        own: undefined,
        received: undefined,
      };
    });
  }

  /** @throws TlaError if the receiver does not exist */
  messageFor({ to, message, payload }: Sent): Message {
    const identity = JSON.stringify({
      to,
      message: message ?? undefined,
      payload: payload ?? undefined,
    });
    return getOrCompute(this.messages, identity, () => {
      const { nodes } = this.options;
      const node = nodes.indexOf(String(to));
      if (node < 0) {
        const known =
          nodes[0] === undefined
            ? 'the binding has no `network`'
            : `the nodes are ${nodes.join(', ')}`;
        throw new TlaError(
          'config',
          `The code sends a message to ${JSON.stringify(to)}, but ${known}`,
        );
      }
      return {
        id: this.messages.size,
        node,
        to,
        message: message ?? undefined,
        payload: payload ?? undefined,
        value: undefined,
      };
    });
  }

  /** Formats an action: `Acquire(c1)`, or with a network `s1: Campaign`. */
  text({ from, action, text, received }: Edge): string {
    const node = this.options.nodes[from.node];
    // A delivery may have a message and a payload, and one of them is enough to recognize it.
    const named =
      received === undefined
        ? action
        : { type: action.type, message: received.message ?? received.payload ?? null };
    const own = text ?? this.options.actionText(named);
    return node === undefined ? own : `${node}: ${own}`;
  }
}

const NO_EFFECTS: Effects = {};

export function delivery({ message, payload }: Message): Action {
  return {
    type: 'Receive',
    ...(message === undefined ? {} : { message }),
    ...(payload === undefined ? {} : { payload }),
  };
}

function isDelivery(action: Action, { message, payload }: Message): boolean {
  return action.type === 'Receive' && action.message === message && action.payload === payload;
}

/** The state that stands for all states with the same key and values. */
export function merged(local: NodeState): NodeState {
  return local.same ?? local;
}

export function edgesFrom(local: NodeState): readonly Edge[] {
  return local.received === undefined
    ? (local.own ?? [])
    : [...(local.own ?? []), ...[...local.received.values()].flat()];
}

export function edgesTo(local: NodeState): readonly Edge[] {
  const edges: Edge[] = [];
  for (let edge = local.via; edge !== undefined; edge = edge.from.via) edges.push(edge);
  return edges.reverse();
}

/** Names a field in which the systems differ after two paths, if the driver can find one. */
export function* differingField(
  { options: { driver, nodes } }: Graph,
  { between }: Unfinished,
): Coroutine<string | undefined> {
  if (between === undefined || driver.difference === undefined) return undefined;
  const [a, b] = between;
  try {
    return yield* driver.difference(nodes[a.node], a.path, b.path);
  } catch {
    // A system that is not deterministic may fail on this replay too. A message is useful without
    // the field.
    return undefined;
  }
}

export function routeTo(local: NodeState): Route {
  return { node: local.node, path: edgesTo(local).map((edge) => edge.action) };
}
