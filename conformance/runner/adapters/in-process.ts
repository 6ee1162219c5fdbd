/** Runs a JavaScript system in this thread. It waits only if the code starts asynchronous work. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { TlaError, usageError } from '../../checker/index.ts';
import { messageOf, truncate } from '../../support/index.ts';
import { typedAs } from '../compare/cast.ts';
import { awaited, type Waiting } from '../compare/waiting.ts';
import { Clock, Timer } from './clock.ts';
import {
  type Action,
  CHOICES,
  type Driver,
  type Effects,
  type Failure,
  isFailure,
  isList,
  type Json,
  type Observation,
  type Reply,
  type Request,
  type Setting,
  type Tried,
} from './contract.ts';
import { Tracker, Work } from './deferred.ts';
import { digest, firstDifference, type Snapshot, snapshot, structuralKey } from './key.ts';
import { Outside } from './outside.ts';
import { type Returns, UNCHANGED, withResult } from './returns.ts';
import { Scheduler, type Task } from './scheduler.ts';
import { fromJson, requireActions, requireFields, toJson } from './to-json.ts';
import { Surroundings, type World } from './world.ts';

/** The functions that bind a system `S` with actions `A` and constants `C`. */
export interface Adapter<S, A, C> {
  /** Creates the system in its initial state. */
  create(constants: C, world: World): S | Promise<S>;
  /** Performs an action. The result is awaited, and compared only if `returns` is set. An exception is a finding. */
  act(system: S, action: A, world: World): unknown;
  /** Returns the specification's variables as plain values. It may leave out variables that the steps determine. */
  read(system: S): object | Promise<object>;
  /** Returns a value that identifies the whole state, hidden parts included. The default is everything reachable from the system. */
  key?(system: S): unknown;
  /** Copies a system, so that a path is replayed once per state and not once per action. */
  copy?(system: S): S;
  /** Lists the actions to try. The default is every step of the specification. */
  actions?(system: S, constants: C): readonly A[];
  /** Releases what a system holds. It is called once for each system that `create` or `copy` has returned. */
  teardown?(system: S): unknown;
  /** Compares the result of `act` with a variable, or with a field of one. */
  readonly returns?: Returns | undefined;
  /** Gives the code virtual timers and clocks, which only `world.advance` moves. The promise of `act` may then wait for a later action. */
  readonly clock?: 'virtual' | undefined;
  /** The number of calls of `act` that may overlap. It enables `world.wrap` and timers. */
  readonly concurrency?: number | undefined;
}

/** The check fails if one action can make more combinations of choices than this. */
const MAX_CHOICES = 10_000;

/** One system with its surroundings. */
interface Instance<S> {
  readonly system: S;
  readonly around: Surroundings;
  readonly scheduler: Scheduler | undefined;
  readonly work: Work;
  /** With `returns`, the last result of `act`. */
  result: Json;
}

/** The parts of a key that a report can name: the system's fields unless it has its own key, and the pending wrapped calls. */
interface KeyParts {
  readonly fields: Snapshot | undefined;
  readonly calls: readonly string[];
}

/** What the runner waits for. */
type Caller = 'create' | 'act' | 'read' | 'teardown' | 'A wrapped function';

const VIRTUAL_CLOCK = 'the clock was virtual, so a bug that needs other timing or other random numbers may be missed';
const STILL_WAITS = 'some calls of `act` were left waiting for a later action or for `world.advance`';
const NO_LOCK = 'It must not wait for a lock or another call';
const IF_LATE: Readonly<Record<Caller, string>> = {
  create: 'If it waits for a virtual timer, call `world.advance` before it waits',
  act: "If it should wait for a later action or a timer, set `clock: 'virtual'`, or do not return its promise",
  read: NO_LOCK,
  teardown: NO_LOCK,
  'A wrapped function': NO_LOCK,
};

/** The options that a binding cannot combine with `clock`. */
const EXCLUDE_CLOCK = ['concurrency', 'copy', 'returns'] as const;

export class InProcess<S, A, C> implements Driver {
  gap: string | undefined;
  isKeyPartial = false;
  private hasWaitingCall = false;
  private readonly tracker: Tracker = new Tracker();
  private readonly currentTask: AsyncLocalStorage<Task> = new AsyncLocalStorage();
  private readonly adapter: Adapter<S, A, C>;
  private readonly setting: Setting;
  /** The objects of the runner that a system may hold. They are not part of its state. */
  private readonly worlds: WeakSet<object> = new WeakSet();
  /** The systems that have not been torn down, oldest first. */
  private readonly alive: Instance<S>[] = [];

  constructor(adapter: Adapter<S, A, C>, setting: Setting) {
    this.adapter = adapter;
    this.setting = setting;
    if (adapter.concurrency !== undefined) this.gap = `only groups of up to ${adapter.concurrency} overlapping calls were tried`;
    if (adapter.clock !== undefined) this.gap = VIRTUAL_CLOCK;
  }

  get pending(): string | undefined {
    return this.tracker.pending ?? (this.hasWaitingCall ? STILL_WAITS : undefined);
  }

  *run(requests: readonly Request[]): Waiting<readonly Reply[]> {
    const replies: Reply[] = [];
    for (const request of requests) {
      const reply = yield* this.withTeardown(this.answer(request), ({ state }) => isFailure(state));
      replies.push(reply);
      if (reply.next.some(isStuck)) break;
    }
    return replies;
  }

  *advance(action: Action | undefined): Waiting<Observation | Failure | undefined> {
    if (action === undefined) yield* this.release(false);
    try {
      const instance = this.alive[0] ?? (yield* this.replay(undefined, []));
      if (action !== undefined) {
        yield* this.step(instance, action);
        if (instance.around.options.slice(choicesOf(action).length).some((count) => count > 1)) return undefined;
      }
      return yield* this.observe(instance, {}, true);
    } catch (error) {
      return failure(error);
    }
  }

  release(hasFailed: boolean): Waiting<void> {
    return this.tearDown(0, hasFailed);
  }

  *difference(node: string | undefined, a: readonly Action[], b: readonly Action[]): Waiting<string | undefined> {
    if (this.adapter.key !== undefined && this.adapter.concurrency === undefined) return undefined;
    const left = yield* this.withTeardown(this.snapshotAfter(node, a));
    const right = yield* this.withTeardown(this.snapshotAfter(node, b));
    const call = left.calls.find((text) => !right.calls.includes(text));
    return (
      (left.fields && right.fields && firstDifference(left.fields, right.fields)) ?? (call && `the wrapped call ${truncate(call, 200)}`)
    );
  }

  *watchOutside(routes: readonly Pick<Request, 'node' | 'path'>[]): Waiting<void> {
    if (this.adapter.key !== undefined || this.gap !== undefined) return;
    const outside = new Outside();
    try {
      for (const { node, path } of routes)
        if (this.gap === undefined && !outside.isExhausted) yield* this.withTeardown(this.watch(outside, node, path));
    } catch (error) {
      this.gap = `the search for state outside the system failed: ${failure(error).error}`;
    }
  }

  private *watch(outside: Outside, node: string | undefined, path: readonly Action[]): Waiting<void> {
    const instance = yield* this.replay(node, []);
    const look = outside.around(instance.system, this.adapter.act, (x) => this.unwrap(instance, x));
    const before = look();
    for (const action of path) yield* this.step(instance, action);
    // Vitest turns each imported module into a variable that the user has never seen.
    const name = firstDifference(before, look())?.replace(/^the field |__vi\w+__\./g, '');
    if (name === undefined) return;
    this.isKeyPartial = true;
    this.gap = `the actions change ${name}, which is outside the system; keep it in what \`create\` returns, or write a \`key\``;
  }

  close(): void {
    this.tracker.stop();
    this.currentTask.disable();
  }

  /** Tears down the systems that a computation creates. */
  private *withTeardown<T>(computation: Waiting<T>, isFailed?: (result: T) => boolean): Waiting<T> {
    const kept = this.alive.length;
    let hasFailed = true;
    try {
      const result = yield* computation;
      hasFailed = isFailed?.(result) === true;
      return result;
    } finally {
      yield* this.tearDown(kept, hasFailed);
    }
  }

  /** @param hasFailed true if there is an earlier error, which an error of `teardown` must not hide */
  private *tearDown(kept: number, hasFailed: boolean): Waiting<void> {
    for (const { system, work } of this.alive.splice(kept)) {
      try {
        if (this.adapter.teardown !== undefined) yield* this.perform(work, () => this.adapter.teardown?.(system), 'teardown');
      } catch (error) {
        if (!hasFailed) throw new TlaError('config', `\`teardown\` must work in every state, but it failed: ${messageOf(error)}`);
      }
    }
  }

  private *snapshotAfter(node: string | undefined, path: readonly Action[]): Waiting<KeyParts> {
    const instance = yield* this.replay(node, path);
    return { fields: this.adapter.key === undefined ? this.snapshotOf(instance) : undefined, calls: instance.scheduler?.calls() ?? [] };
  }

  private snapshotOf(instance: Instance<S>): Snapshot {
    return snapshot(instance.system, (x) => this.unwrap(instance, x));
  }

  private *answer(request: Request): Waiting<Reply> {
    let base: Instance<S>;
    let state: Observation;
    try {
      base = yield* this.replay(request.node, request.path, request.isPatient);
      state = yield* this.observe(base, {}, request.isKeyless);
    } catch (error) {
      return { state: failure(error), next: [] };
    }
    const key = base.scheduler === undefined && state.key !== undefined ? this.keyOf(base) : state.key;
    if (key !== state.key) this.gap ??= '`read` changes the system, and the actions were tried only on systems that had not been read';
    // The next system may need the same port or file.
    if (this.adapter.copy === undefined) yield* this.tearDown(0, false);
    const next: Tried[] = [];
    for (const action of request.next) {
      const waiting = [action];
      for (const variant of waiting) {
        const tried = yield* this.withTeardown(this.attempt(request, base, variant, waiting), ({ seen }) => isFailure(seen));
        next.push(tried);
        if (isStuck(tried)) return { state, next };
      }
    }
    if (this.adapter.copy !== undefined && key !== undefined && this.keyOf(base) !== key)
      throw new TlaError('config', '`copy` is too shallow: an action on the copy changed the original');
    return { state, next };
  }

  /** Runs one action on a new system. It appends the action's other combinations of choices to `variants`. */
  private *attempt({ node, path, isKeyless }: Request, base: Instance<S>, action: Action, variants: Action[]): Waiting<Tried> {
    try {
      const instance = this.adapter.copy === undefined ? yield* this.replay(node, path) : yield* this.copied(base);
      const { effects, text } = yield* this.step(instance, action);
      const given = choicesOf(action);
      const { options } = instance.around;
      const made = options.map((_, i) => given[i] ?? 0);
      for (let i = given.length; i < options.length; i++)
        for (let option = 1; option < (options[i] ?? 0); option++) variants.push({ ...action, [CHOICES]: [...made.slice(0, i), option] });
      if (variants.length > MAX_CHOICES) throw usageError(`${action.type} has more than ${MAX_CHOICES} combinations of choices`);
      return {
        action: made.length === 0 ? action : { ...action, [CHOICES]: made },
        seen: yield* this.observe(instance, effects, isKeyless),
        text,
      };
    } catch (error) {
      return { action, seen: failure(error) };
    }
  }

  private *copied(base: Instance<S>): Waiting<Instance<S>> {
    const copy = { ...base, system: yield* this.perform(base.work, () => this.adapter.copy?.(base.system) ?? base.system, 'create') };
    this.alive.push(copy);
    if (this.keyOf(copy) === this.keyOf(base)) return copy;
    const where = firstDifference(this.snapshotOf(base), this.snapshotOf(copy)) ?? 'its key';
    throw new TlaError('config', `\`copy\` is not faithful: the copy differs in ${where}. It must also keep the objects that fields share`);
  }

  private *replay(node: string | undefined, path: readonly Action[], isPatient: boolean = false): Waiting<Instance<S>> {
    const { concurrency } = this.adapter;
    const scheduler = concurrency === undefined ? undefined : new Scheduler(concurrency, this.currentTask);
    const clock = this.adapter.clock && new Clock();
    const around = new Surroundings(node ?? '', scheduler, clock);
    this.worlds.add(around.world);
    const excludesClock = EXCLUDE_CLOCK.find((option) => this.adapter[option] !== undefined);
    const work = new Work(isPatient, clock, excludesClock);
    // The code gets copies, because it may keep and change them.
    const create = (): S | Promise<S> => this.adapter.create(fromJson(this.setting.constants), around.world);
    const result = toJson(this.adapter.returns?.initial, '`returns.initial`');
    const instance = { system: yield* this.perform(work, create, 'create'), around, scheduler, work, result };
    this.alive.push(instance);
    for (const action of path) yield* this.step(instance, action);
    return instance;
  }

  private *step(instance: Instance<S>, action: Action): Waiting<{ readonly effects: Effects; readonly text: string | undefined }> {
    const { system, around, scheduler, work } = instance;
    const act = (): unknown => this.adapter.act(system, fromJson(action), around.world);
    around.begin(choicesOf(action));
    if (scheduler === undefined) {
      const result = yield* this.perform(work, act, 'act');
      if (this.adapter.returns !== undefined && result !== UNCHANGED) instance.result = toJson(result, 'The result of `act`');
      return { effects: around.end(), text: undefined };
    }
    const text = yield* this.perform(work, () => scheduler.step(action, act), 'A wrapped function');
    const effects = around.end();
    const calls = scheduler.settle(() => this.keyOf(instance), effects.steps !== undefined);
    return { effects: { ...effects, calls }, text };
  }

  /** Calls the code, and waits for its result and for the work that it has started. */
  private *perform<T>(work: Work, code: () => T | PromiseLike<T>, what: Caller): Waiting<T> {
    const made = this.tracker.run(work, code);
    let result: T;
    if (work.clock !== undefined) result = yield* this.untilIdle(work, made, what);
    else result = isPromise(made) ? yield* this.inTime(made, what) : made;
    // Closing often rejects the calls that still wait. That is no finding, so only the callbacks run.
    if (what !== 'teardown') yield* this.tracker.settle(work, this.setting.timeout);
    else if (work.hasTasks) yield* this.tracker.drain(work, this.setting.timeout, () => false);
    if (what === 'teardown') work.failure = undefined;
    return result;
  }

  /** With a virtual clock, a call that only a later action can end stays pending. If it fails then, that action fails. */
  private *untilIdle<T>(work: Work, made: T | PromiseLike<T>, what: Caller): Waiting<T> {
    const call: { isOver?: true; value?: T; failure?: Work['failure'] } = {};
    Promise.resolve(made).then(
      (value) => Object.assign(call, { isOver: true, value }),
      (error: unknown) => {
        work.failure ??= { error };
        Object.assign(call, { isOver: true, failure: { error } });
      },
    );
    const needsResult = what === 'create' || what === 'read';
    if (!(yield* this.tracker.drain(work, this.setting.timeout, (hasOpen) => !call.isOver && (hasOpen || needsResult))))
      throw this.late(
        what,
        needsResult ? IF_LATE[what] : 'It waits for real I/O or a real timer, or its callbacks never end. Replace that part with a fake',
      );
    if (call.failure !== undefined) throw call.failure.error;
    this.hasWaitingCall ||= what === 'act' && !call.isOver;
    return typedAs(call.value);
  }

  /** Calls a function of the binding that only looks at the system, so that it sees the system's time. */
  private looking<T>({ work }: Instance<S>, code: () => T): T {
    return work.clock === undefined ? code() : this.tracker.run(work, code);
  }

  private *observe(instance: Instance<S>, effects: Effects, isKeyless: boolean = false): Waiting<Observation> {
    const { adapter, setting } = this;
    const { system, around, scheduler, work } = instance;
    // The key comes first, because a replay does not call `read`.
    const key = isKeyless ? undefined : this.keyOf(instance);
    let read = this.looking(instance, () => adapter.read(system));
    if (isPromise(read)) read = yield* work.clock === undefined ? this.inTime(read, 'read') : this.untilIdle(work, read, 'read');
    const result = 'The result of `read`';
    const own = this.looking(instance, () => requireFields(toJson(read, result), result));
    const variables = adapter.returns === undefined ? own : withResult(own, adapter.returns, instance.result);
    const listed = this.looking(instance, () => adapter.actions?.(system, fromJson(setting.constants)));
    const actions = listed && requireActions(toJson(listed, 'The result of `actions`'), 'The result of `actions`');
    this.gap ??= around.gap;
    if (scheduler === undefined) return { ...effects, variables, key, actions };
    return {
      ...effects,
      variables,
      key: `${key} ${scheduler.key()}`,
      actions: scheduler.actions(actions ?? setting.actions),
      isBusy: scheduler.isBusy,
    };
  }

  private keyOf(instance: Instance<S>): string {
    const isOwn = this.adapter.key !== undefined;
    const state = isOwn ? this.looking(instance, () => this.adapter.key?.(instance.system)) : instance.system;
    if (isOwn && state === undefined) throw new TlaError('config', '`key` returns nothing');
    const { clock } = instance.work;
    const delays = clock?.pending().map(({ due }) => due - clock.now) ?? [];
    const timers = delays.join();
    if (typeof state === 'string') return digest(state) + timers;
    const { key, gap } = structuralKey(state, (x) => this.unwrap(instance, x));
    this.gap ??= gap && `${isOwn ? 'the result of `key` is not plain data' : 'the default key cannot see all of the state'}: ${gap}`;
    this.isKeyPartial ||= !isOwn && gap !== undefined;
    return key + timers;
  }

  private unwrap({ scheduler }: Instance<S>, x: object): unknown {
    if (x instanceof Timer) return 'timer';
    return this.worlds.has(x) ? 'world' : (scheduler?.targets.get(x) ?? x);
  }

  private late(what: Caller, advice: string): Error {
    const text = `${what} did not return within the binding's \`timeout\` of ${this.setting.timeout} s. ${advice}`;
    return what === 'act' || what === 'create' ? new Stuck(text) : new TlaError('config', text);
  }

  private *inTime<T>(promise: PromiseLike<T>, what: Caller): Waiting<T> {
    let timer: NodeJS.Timeout | undefined;
    const limit = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(this.late(what, IF_LATE[what])), this.setting.timeout * 1000);
    });
    try {
      return yield* awaited(Promise.race([promise, limit]));
    } finally {
      clearTimeout(timer);
    }
  }
}

class Stuck extends Error {}

/** The check ends at an action that is stuck, and each further one could cost another time limit. */
function isStuck({ seen }: Tried): boolean {
  return isFailure(seen) && seen.cause instanceof Stuck;
}

function isPromise<T>(x: T | PromiseLike<T>): x is PromiseLike<T> {
  return typeof x === 'object' && x !== null && 'then' in x && typeof x.then === 'function';
}

function choicesOf(action: Action): readonly number[] {
  const choices = action[CHOICES];
  return isList(choices) ? choices.map(Number) : [];
}

/** A mistake in the binding is rethrown, so that it is not blamed on the code. */
function failure(error: unknown): Failure {
  if (error instanceof TlaError) throw error;
  return { error: messageOf(error), cause: error };
}
