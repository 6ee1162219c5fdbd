/** Runs JavaScript nodes in this thread, each with a virtual clock of its own. */
import { deserialize, serialize } from 'node:v8';
import { Random, TlaError } from '../../checker/index.ts';
import { type Failure, requireFields, toJson, typedAs, type Waiting } from '../../runner/index.ts';
import { Clock, Tracker, Work } from '../../runner/index-node.ts';
import { messageOf } from '../../support/index.ts';
import type { Input, Nodes, Output } from './nodes.ts';

/** What the kit gives to a node that exchanges messages of type `M`. */
export interface RaftWorld<M = unknown> {
  /** The node's name: n1, n2 and so on. */
  readonly node: string;
  /** The names of the other nodes. */
  readonly peers: readonly string[];
  /** Sends a copy of a message. */
  readonly send: (to: string, message: M) => void;
  /** Sends a request, and resolves to the result of the receiver's `deliver`. It rejects after a second of virtual time without a reply. */
  readonly call: <R = unknown>(to: string, request: M) => Promise<R>;
}

/** What `read` returns. Indexes count from 1. */
export interface RaftState {
  readonly term: number | bigint;
  /** `follower`, `precandidate`, `candidate` or `leader`, in any case. */
  readonly role: string;
  /** The entries after the snapshot. `command` is the string that `submit` received, and anything else for other entries. */
  readonly log: readonly { readonly term: number | bigint; readonly command?: unknown }[];
  readonly commitIndex: number | bigint;
  /** The number of entries that a snapshot has replaced. */
  readonly snapshotIndex?: number | bigint;
  /** The commands in the state machine, in order. */
  readonly applied?: readonly unknown[];
}

/** The functions that bind a node `N` with messages `M`. Each may be async. */
export interface RaftAdapter<N, M> {
  create(world: RaftWorld<M>): N | Promise<N>;
  /** If the message came from `world.call`, the result is the reply. */
  deliver(node: N, message: M, from: string): unknown;
  /** Gives a leader a command. A promise that it returns may reject, or never settle. */
  submit(node: N, command: string): unknown;
  read(node: N): RaftState | Promise<RaftState>;
  /** Fires the node's next timer, or lets some time pass. Code that uses `setTimeout` or `setInterval` needs no `tick`. */
  tick?(node: N): unknown;
  /** Makes a new node from what a crashed one has stored. The old node's timers never fire, and its messages are lost. */
  restart?(node: N, world: RaftWorld<M>): N | Promise<N>;
  /** Releases a node's resources at the end of a run. */
  teardown?(node: N): unknown;
}

interface Envelope {
  readonly bytes: Buffer;
  /** The id of a call, in its request and in its reply. */
  readonly request?: number;
  readonly reply?: number;
}

/** A node between two restarts. */
interface Life<N> {
  readonly node: N;
  readonly names: readonly string[];
  readonly work: Work;
  readonly clock: Clock;
  readonly outbox: { readonly to: string; readonly message: Envelope }[];
  readonly calls: Map<number, (reply: unknown) => void>;
}

const CALL_TIMEOUT_MS = 1000;
const WAIT_MS = 10;

export class InProcessNodes<N, M> implements Nodes {
  refusal: string | undefined;
  private readonly adapter: RaftAdapter<N, M>;
  private readonly seconds: number;
  private readonly tracker: Tracker = new Tracker();
  private readonly lives: Map<string, Life<N>> = new Map();
  private calls = 0;

  constructor(adapter: RaftAdapter<N, M>, seconds: number) {
    this.adapter = adapter;
    this.seconds = seconds;
  }

  get pending(): string | undefined {
    return this.tracker.pending;
  }

  *create(name: string, names: readonly string[]): Waiting<Output | Failure> {
    yield* this.remove(name);
    const clock = new Clock(Random.forRun(1, names.indexOf(name)));
    return yield* this.observed(this.begin(name, names, clock, (world) => this.adapter.create(world)));
  }

  step(name: string, input: Input): Waiting<Output | Failure> {
    return this.observed(this.act(name, input));
  }

  isDue(name: string): boolean {
    const clock = this.lives.get(name)?.clock;
    return clock?.pending().some(({ due }) => due <= clock.now + WAIT_MS) === true;
  }

  content(message: unknown): unknown {
    return deserialize(typedAs<Envelope>(message).bytes);
  }

  *close(): Waiting<void> {
    try {
      for (const name of this.lives.keys()) yield* this.remove(name);
    } finally {
      this.tracker.stop();
    }
  }

  private *remove(name: string): Waiting<void> {
    const life = this.lives.get(name);
    this.lives.delete(name);
    try {
      if (life !== undefined && this.adapter.teardown) yield* this.finish(life.work, 'teardown', () => this.adapter.teardown?.(life.node));
    } catch (error) {
      throw new TlaError('config', `The teardown of ${name} fails: ${messageOf(error)}`);
    }
  }

  private *begin(name: string, names: readonly string[], clock: Clock, make: (world: RaftWorld<M>) => N | Promise<N>): Waiting<Life<N>> {
    const parts: Omit<Life<N>, 'node'> = { names, clock, work: new Work(false, clock), outbox: [], calls: new Map() };
    const world: RaftWorld<M> = {
      node: name,
      peers: names.filter((peer) => peer !== name),
      send: (to, message) => void parts.outbox.push({ to, message: { bytes: bytesOf(message) } }),
      call: (to, request) => {
        const id = ++this.calls;
        parts.outbox.push({ to, message: { bytes: bytesOf(request), request: id } });
        return new Promise((resolve, reject) => {
          const timer = clock.set(() => reject(new Error(`the call from ${name} to ${to} got no reply`)), CALL_TIMEOUT_MS);
          parts.calls.set(id, (reply) => {
            timer.close();
            resolve(typedAs(reply));
          });
        });
      },
    };
    const life = { ...parts, node: yield* this.finish(parts.work, 'create or restart', () => make(world)) };
    this.lives.set(name, life);
    return life;
  }

  private *act(name: string, input: Input): Waiting<Life<N>> {
    const life = this.lives.get(name);
    if (life === undefined) throw new Error(`internal: there is no node ${name}`);
    const { node, names, work } = life;
    if (input.type === 'Restart') {
      const clock = new Clock(life.clock.random);
      clock.now = life.clock.now + 1;
      return yield* this.begin(name, names, clock, (world) => (this.adapter.restart ? this.adapter.restart(node, world) : node));
    }
    // A handler may wait for later messages, so its promise is not awaited.
    const result = this.tracker.run(work, () => this.handle(life, input));
    if (result instanceof Promise)
      result.catch((error: unknown) => {
        if (input.type === 'Submit') this.refusal = messageOf(error);
        else work.failure ??= { error };
      });
    yield* this.settle(work);
    return life;
  }

  private handle({ node, clock, outbox, calls }: Life<N>, input: Exclude<Input, { type: 'Restart' }>): unknown {
    const { adapter } = this;
    switch (input.type) {
      case 'Submit':
        return adapter.submit(node, input.command);
      case 'Wait':
        return clock.advance(WAIT_MS);
      case 'Tick': {
        const [timer] = clock.pending();
        return adapter.tick ? adapter.tick(node) : timer && clock.fire(timer);
      }
      case 'Deliver': {
        const { bytes, request, reply }: Envelope = typedAs(input.message);
        // A Buffer in the message would otherwise share its memory with later duplicates.
        const message = deserialize(Buffer.from(bytes));
        if (reply !== undefined) return calls.get(reply)?.(message);
        const result = adapter.deliver(node, message, input.from);
        if (request === undefined) return result;
        return Promise.resolve(result).then((value) => outbox.push({ to: input.from, message: { bytes: bytesOf(value), reply: request } }));
      }
    }
  }

  private *observed(step: Waiting<Life<N>>): Waiting<Output | Failure> {
    try {
      const { node, work, outbox } = yield* step;
      const where = 'The result of `read`';
      const state = yield* this.finish(work, 'read', () => this.adapter.read(node));
      return { variables: requireFields(toJson(state, where), where), sent: outbox.splice(0) };
    } catch (error) {
      if (error instanceof TlaError) throw error;
      return { error: messageOf(error), cause: error };
    }
  }

  /** Calls a function that must return without the help of timers or other nodes. */
  private *finish<T>(work: Work, what: string, code: () => T | Promise<T>): Waiting<T> {
    const made = this.tracker.run(work, code);
    let result = made instanceof Promise ? undefined : { value: made };
    if (made instanceof Promise) {
      made.then(
        (value) => {
          result = { value };
        },
        (error: unknown) => {
          work.failure ??= { error };
        },
      );
      yield* this.tracker.drain(work, this.seconds, () => result === undefined && work.failure === undefined);
    }
    yield* this.settle(work);
    if (result !== undefined) return result.value;
    throw new TlaError('config', `${what} did not return within ${this.seconds} s. It must not wait for a timer, a leader or another node`);
  }

  /** Lets promises, file operations and timers without delay finish. @throws the error of a promise that nothing handles */
  private *settle(work: Work): Waiting<void> {
    const { tracker, seconds } = this;
    const isBusy = work.hasTasks || tracker.run(work, () => work.clock?.step());
    if (isBusy && !(yield* tracker.drain(work, seconds, () => false))) throw new Error(`the step did not end within ${seconds} s`);
    yield* tracker.settle(work, seconds);
  }
}

function bytesOf(message: unknown): Buffer {
  try {
    return serialize(message);
  } catch (error) {
    throw new TlaError('config', `A message must be data, without functions or promises: ${messageOf(error)}`);
  }
}
