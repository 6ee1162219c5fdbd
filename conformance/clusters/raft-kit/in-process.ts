/** Runs JavaScript nodes in this thread, each with a virtual clock of its own. */
import { Random, TlaError } from '../../checker/index.ts';
import {
  type Coroutine,
  type Failure,
  type Fields,
  typedAs,
  type Unchecked,
} from '../../runner/index.ts';
import { Clock, Tracker, Work } from '../../runner/index-node.ts';
import { isAnyError, isAnyPromise, messageOf } from '../../support/index.ts';
import type { RaftAdapter, RaftWorld } from './adapter.ts';
import { copyOf, variablesOf } from './copy.ts';
import { diskOf } from './disk.ts';
import {
  type Answer,
  answerOf,
  HOOKS,
  type Input,
  type Nodes,
  type Output,
  type Status,
} from './nodes.ts';

interface Envelope {
  readonly body: unknown;
  /** The id of a call, in its request and in its reply. */
  readonly request?: number;
  readonly reply?: number;
}

type Handled = Exclude<Input, { type: 'Restart' }>;

/** A node between two restarts. */
interface Life<N> {
  node: N;
  readonly names: readonly string[];
  readonly work: Work;
  readonly clock: Clock;
  readonly outbox: { readonly to: string; readonly message: Envelope }[];
  readonly calls: Map<number, (reply: unknown) => void>;
  readonly answers: Answer[];
  readonly durable: Map<string, unknown>;
  /** Each function ends a pause. */
  readonly paused: (() => void)[];
  /** The deliveries that start together with the next step. */
  readonly overlapping: Handled[];
}

const CALL_TIMEOUT_MS = 1000;
const WAIT_MS = 10;

/** The milliseconds until a clock's next timer. */
function nextTimer(clock: Clock): number {
  let due = Number.POSITIVE_INFINITY;
  for (const timer of clock.timers.values()) due = Math.min(due, timer.due);
  return due - clock.now;
}

function emptied<T>(items: T[]): readonly T[] {
  return items.length === 0 ? [] : items.splice(0);
}

function fireTimer(clock: Clock): void {
  const [timer] = clock.pending();
  if (timer !== undefined) clock.fire(timer);
}

/** The errors with which a hook cannot refuse a request, because a mistake in code raises them. */
function isBug(error: unknown): error is Error {
  return (
    [TypeError, ReferenceError, RangeError, SyntaxError].some((kind) => isAnyError(error, kind)) ||
    (isAnyError(error) && error.name === 'AssertionError')
  );
}

export class InProcessNodes<N, M> implements Nodes {
  readonly refusals: Map<Input['type'], string> = new Map();
  isSlow: boolean;
  private readonly adapter: RaftAdapter<N, M>;
  private readonly seconds: number;
  private readonly tracker: Tracker = new Tracker();
  private readonly lives: Map<string, Life<N>> = new Map();
  private supports: Status['supports'];
  private calls = 0;
  private adapterError: TlaError | undefined;
  /** The pauses of the current step so far, and the number of the pause to hold. */
  private readonly pauses = { reached: 0, held: 0 };

  constructor(adapter: RaftAdapter<N, M>, seconds: number) {
    this.adapter = adapter;
    this.isSlow = adapter.teardown !== undefined;
    this.seconds = seconds;
    this.supports = HOOKS.filter((hook) => adapter[hook]);
    if (!adapter.tick) this.supports = [...this.supports, 'time'];
  }

  get unawaited(): readonly Unchecked[] {
    return [...this.tracker.unawaited.values()];
  }

  *create(name: string, names: readonly string[]): Coroutine<Output | Failure> {
    yield* this.remove(name);
    const clock = new Clock(Random.forRun(1, names.indexOf(name)));
    try {
      return yield* this.observe(
        yield* this.begin(name, names, clock, new Map(), (world) => this.adapter.create(world)),
      );
    } catch (error) {
      return this.failureOf(error);
    }
  }

  *step(name: string, input: Input): Coroutine<Output | Failure> {
    const life = this.lives.get(name);
    if (life === undefined) throw new Error(`internal: there is no node ${name}`);
    const { work, clock, overlapping } = life;
    work.cause = input.type;
    this.pauses.reached = 0;
    this.pauses.held = input.pause ?? 0;
    try {
      if (input.type === 'Restart') return yield* this.observe(yield* this.restart(name, life));
      if (input.overlaps) {
        overlapping.push(input);
        return yield* this.observe(life);
      }
      if (overlapping.length > 0)
        for (const earlier of overlapping.splice(0)) this.start(life, earlier);

      const time = input.after ?? (input.type === 'Wait' ? WAIT_MS : 0);
      if (input.type === 'Wait' || (time > 0 && nextTimer(clock) <= time))
        yield* this.pass(life, time);
      else clock.now += time;
      if (input.type !== 'Wait') this.start(life, input);
      if (!this.isIdle(work)) yield* this.settle(work);
      return yield* this.observe(life);
    } catch (error) {
      return this.failureOf(error);
    }
  }

  isDue(name: string): boolean {
    const life = this.lives.get(name);
    return life !== undefined && nextTimer(life.clock) <= WAIT_MS;
  }

  content(message: unknown): unknown {
    return typedAs<Envelope>(message).body;
  }

  *close(): Coroutine<void> {
    try {
      for (const name of this.lives.keys()) yield* this.remove(name);
    } finally {
      this.tracker.stop();
    }
  }

  private *remove(name: string): Coroutine<void> {
    const life = this.lives.get(name);
    this.lives.delete(name);
    try {
      if (life !== undefined && this.adapter.teardown)
        yield* this.finish(life.work, 'teardown', () => this.adapter.teardown?.(life.node));
    } catch (error) {
      throw new TlaError('config', `The teardown of ${name} fails: ${messageOf(error)}`);
    }
  }

  private *begin(
    name: string,
    names: readonly string[],
    clock: Clock,
    durable: Map<string, unknown>,
    make: (world: RaftWorld<M>) => N | Promise<N>,
  ): Coroutine<Life<N>> {
    const life: Life<N> = {
      // It is set below, because the node needs its world first.
      node: typedAs(undefined),
      names,
      clock,
      work: new Work(false, clock),
      outbox: [],
      calls: new Map(),
      answers: [],
      durable,
      paused: [],
      overlapping: [],
    };
    const pause = (): Promise<void> =>
      ++this.pauses.reached === this.pauses.held
        ? new Promise((resolve) => life.paused.push(resolve))
        : Promise.resolve();
    const world: RaftWorld<M> = {
      node: name,
      pause,
      disk: diskOf(durable, pause),
      peers: names.filter((peer) => peer !== name),
      send: (to, message) => void life.outbox.push({ to, message: { body: this.copied(message) } }),
      call: (to, request) => {
        const id = ++this.calls;
        life.outbox.push({ to, message: { body: this.copied(request), request: id } });
        return new Promise((resolve, reject) => {
          const timer = clock.set(
            () => reject(new Error(`the call from ${name} to ${to} got no reply`)),
            CALL_TIMEOUT_MS,
          );
          life.calls.set(id, (reply) => {
            timer.close();
            resolve(typedAs(reply));
          });
        });
      },
    };
    life.node = yield* this.finish(life.work, 'create or restart', () => make(world));
    this.lives.set(name, life);
    return life;
  }

  private restart(name: string, { node, names, clock: old, durable }: Life<N>): Coroutine<Life<N>> {
    const { adapter } = this;
    const clock = new Clock(old.random);
    clock.now = old.now + 1;
    return this.begin(name, names, clock, new Map(durable), (world) =>
      adapter.restart ? adapter.restart(node, world) : node,
    );
  }

  /** Lets time pass, and fires the timers that become due. */
  private *pass({ work, clock }: Life<N>, milliseconds: number): Coroutine<void> {
    const end = clock.now + milliseconds;
    for (;;) {
      if (!this.isIdle(work)) yield* this.settle(work);
      if (clock.now + nextTimer(clock) > end) break;
      this.tracker.run(work, () => fireTimer(clock));
    }
    clock.now = end;
  }

  /** A handler may wait for later messages, so its promise is not awaited. */
  private start(life: Life<N>, input: Handled): void {
    const result = this.tracker.run(life.work, () => this.handle(life, input));
    if (result === undefined || !isAnyPromise(result)) return;
    result.catch((error: unknown) => {
      life.work.failure ??= { error };
    });
  }

  /**
   * Most Rafts catch the errors of their transport, so this one is also kept for the end of the
   * step.
   */
  private copied(message: unknown): unknown {
    try {
      return copyOf(message);
    } catch (error) {
      this.adapterError = new TlaError(
        'config',
        `A message must be data, without functions or promises: ${messageOf(error)}`,
      );
      throw this.adapterError;
    }
  }

  private throwTransportError(): void {
    const { adapterError } = this;
    this.adapterError = undefined;
    if (adapterError !== undefined) throw adapterError;
  }

  /** Calls a hook that may refuse, with an exception or with a rejection. */
  private request(
    { type }: Input,
    hook: () => unknown,
    onResult: (result: unknown) => unknown = () => {},
  ): unknown {
    const onError = (error: unknown): void => {
      if (error instanceof TlaError) throw error;
      if (isBug(error)) {
        const message = `${error.name} in \`${type.toLowerCase()}\`: ${error.message}\nTo refuse a request, use a plain Error.`;
        throw Object.assign(new Error(message), { stack: error.stack });
      }
      this.refusals.set(type, messageOf(error));
    };
    try {
      const result = hook();
      // An object may be a promise of another library.
      return typeof result === 'object'
        ? Promise.resolve(result).then(onResult, onError)
        : onResult(result);
    } catch (error) {
      return onError(error);
    }
  }

  private handle(
    { node, work, clock, outbox, calls, answers, paused }: Life<N>,
    input: Handled,
  ): unknown {
    const { adapter } = this;
    switch (input.type) {
      case 'Submit':
        return this.request(
          input,
          () => adapter.submit(node, input.command),
          (result) =>
            adapter.acknowledges &&
            result !== false &&
            answers.push({ id: input.command, value: '' }),
        );
      case 'Query':
        return this.request(
          input,
          () => adapter.query?.(node),
          (result) => answers.push(answerOf(input.id, result)),
        );
      case 'Transfer':
        return this.request(input, () => adapter.transfer?.(node, input.to));
      case 'Compact':
        return this.request(input, () => adapter.compact?.(node));
      case 'Reconfigure':
        return this.request(input, () =>
          adapter.reconfigure?.(node, {
            change: input.change,
            member: input.member,
            members: input.members,
          }),
        );
      case 'Resume':
        return paused.shift()?.();
      case 'Wait':
        return undefined;
      case 'Tick':
        return adapter.tick ? adapter.tick(node) : fireTimer(clock);
      case 'Deliver': {
        const { body, request, reply }: Envelope = typedAs(input.message);
        // The node may change the message, which a duplicate or a report must not show.
        const message: M = typedAs(copyOf(body));
        if (reply !== undefined) return calls.get(reply)?.(message);
        const result = adapter.deliver(node, message, input.from);
        // Only async handlers can overlap.
        if (work.hasTasks && !this.supports.includes('overlap'))
          this.supports = [...this.supports, 'overlap'];
        if (request === undefined) return result;
        return Promise.resolve(result).then((value) =>
          outbox.push({ to: input.from, message: { body: this.copied(value), reply: request } }),
        );
      }
    }
  }

  private *observe(life: Life<N>): Coroutine<Output> {
    const { node, work, outbox, answers, paused } = life;
    const pauses = this.pauses.reached;
    // `read` may use the storage, and must not be held.
    this.pauses.held = 0;
    let variables: Fields;
    if (paused.length > 0) variables = yield* this.readInPause(life);
    else {
      const state = this.tracker.run(work, () => this.adapter.read(node));
      const isReady = this.isIdle(work) && !isAnyPromise(state);
      variables = variablesOf(isReady ? state : yield* this.finish(work, 'read', () => state));
    }
    this.throwTransportError();

    const next = Math.max(1, nextTimer(life.clock));
    const status = {
      supports: this.supports,
      answers: emptied(answers),
      pauses,
      paused: paused.length,
      due: next <= WAIT_MS,
      next,
    };
    return { variables, status, sent: emptied(outbox) };
  }

  /** @throws the errors of the binding and of the kit, which are not the node's bugs */
  private failureOf(error: unknown): Failure {
    this.pauses.held = 0;
    this.throwTransportError();
    if (error instanceof TlaError) throw error;
    return { error: messageOf(error), cause: error };
  }

  /** During a pause, `read` may wait for a lock, or fail on a half-updated state. */
  private *readInPause({ node, work }: Life<N>): Coroutine<Fields> {
    let fields: Fields = {};
    const attempt = async (): Promise<void> => {
      fields = variablesOf(await this.adapter.read(node));
    };
    this.tracker.run(work, attempt).catch(() => {});
    yield* this.settle(work);
    return fields;
  }

  /** Calls a function that must return without the help of timers or other nodes. */
  private *finish<T>(work: Work, what: string, code: () => T | Promise<T>): Coroutine<T> {
    const made = this.tracker.run(work, code);
    let result = isAnyPromise(made) ? undefined : { value: made };
    if (isAnyPromise(made)) {
      made.then(
        (value) => {
          result = { value };
        },
        (error: unknown) => {
          work.failure ??= { error };
        },
      );
      yield* this.tracker.drain(
        work,
        this.seconds,
        () => result === undefined && work.failure === undefined,
      );
    }
    if (!this.isIdle(work)) yield* this.settle(work);
    if (result !== undefined) return result.value;
    throw new TlaError(
      'config',
      `${what} did not return within ${this.seconds} s. It must not wait for a timer, a leader or another node`,
    );
  }

  /** Whether `settle` has nothing to do, as after most steps of synchronous code. */
  private isIdle(work: Work): boolean {
    return !work.hasTasks && work.clock?.hasStep !== true && !this.tracker.hasStrayError;
  }

  /**
   * Lets promises, file operations and timers without delay finish.
   * @throws the error of a promise that nothing handles
   */
  private *settle(work: Work): Coroutine<void> {
    const { tracker, seconds } = this;
    this.isSlow ||= work.hasTasks;
    const isBusy = work.hasTasks || tracker.run(work, () => work.clock?.step());
    if (isBusy && !(yield* tracker.drain(work, seconds, () => false)))
      throw new Error(`the step did not end within ${seconds} s`);
    yield* tracker.settle(work, seconds);
  }
}
