/** Runs a JavaScript system in this thread. It waits only if the code starts asynchronous work. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { Random, TlaError, usageError } from '../../../checker/index.ts';
import { getOrCompute, groupBy, messageOf, truncate } from '../../../support/index.ts';
import { messageWithLine } from '../../../support/index-node.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import { fromJson, requireActions, requireFields, toJson } from '../../compare/to-json.ts';
import type { Limit } from '../../notes/caveats.ts';
import type { Unchecked } from '../../notes/notes.ts';
import {
  type Action,
  CHOICES,
  type Chooser,
  type Driver,
  type Effects,
  type Failure,
  type Fields,
  isFailure,
  isList,
  type Json,
  MAX_CHOICES,
  type Observation,
  type Reply,
  type Request,
  type Scheduling,
  type SequenceDriver,
  type Setting,
  type TakenStep,
  type Tried,
  type WatchedRoute,
} from '../contract/contract.ts';
import { withoutResult, withResult } from '../contract/returns.ts';
import {
  firstDifference,
  hashOfText,
  type Snapshot,
  snapshot,
  structuralKey,
} from '../keys/key.ts';
import { Outside } from '../keys/outside.ts';
import { hiddenGap, keyGap, type Watched } from '../keys/variables.ts';
import { RACES, Work } from '../pending-work/deferred.ts';
import { isPromise, Stuck, Waiter } from '../pending-work/waiter.ts';
import type { Context } from '../scheduler/held-calls.ts';
import { type Scheduled, Scheduler, type SchedulerStep } from '../scheduler/scheduler.ts';
import { Seen } from '../scheduler/seen.ts';
import { callsOf } from '../scheduler/steps.ts';
import { wrapperTargets } from '../scheduler/targets.ts';
import { Surroundings } from '../scheduler/world.ts';
import { Timer } from '../time/clock.ts';
import { plainActionText } from '../values/action-text.ts';
import { type AnyAdapter, dispatch, requireHandler, schedulingOf } from './adapter.ts';
import { UnknownNames } from './unknown-names.ts';

/**
 * A system that is dropped gets this many steps to end its calls, because a call may retry for
 * ever.
 */
const MAX_WIND_DOWN = 32;
/** The random walks that find out whether an action advances the time. */
const PROBE = { walks: 8, steps: 24 } as const;

/** One system with its surroundings. */
interface Instance {
  readonly system: unknown;
  readonly around: Surroundings;
  readonly scheduler: Scheduler;
  readonly work: Work;
  /** With `returns`, the last result of a call. */
  result: Json;
  /** The path that it has taken. Undefined if no race needs the keys along it. */
  prefix: Prefix | undefined;
}

/**
 * A node in the tree of all paths. It keeps the key after its last scheduler step, which each
 * longer path would otherwise compute again.
 */
interface Prefix {
  key?: string;
  next?: Map<Action, Prefix>;
}

interface Attempt extends Tried {
  readonly step: SchedulerStep | undefined;
}

/**
 * The parts of a key that a report can name: the system's fields unless it has its own key, and the
 * pending wrapped calls.
 */
interface KeyParts {
  readonly fields: Snapshot | undefined;
  readonly calls: readonly string[];
}

const VIRTUAL_CLOCK =
  'the clock was virtual, so a bug that needs other timing or other random numbers may be missed';

export class InProcess implements Driver, SequenceDriver {
  readonly sequenceDriver: SequenceDriver = this;
  unproved: string | undefined;
  isKeyPartial = false;
  hidden: readonly Unchecked[] = [];
  private readonly seen: Seen = new Seen();
  private readonly paths: Prefix = {};
  private isProbed = false;
  /** The first calls of the probe, all of which have returned. */
  private readonly firstCalls: Action[] = [];
  private scheduling: Scheduling;
  private readonly waiter: Waiter;
  private readonly context: AsyncLocalStorage<Context> = new AsyncLocalStorage();
  private readonly adapter: AnyAdapter;
  private readonly setting: Setting;
  /** The objects of the runner that a system may hold. They are not part of its state. */
  private readonly worlds: WeakSet<object> = new WeakSet();
  /** The systems that have not been torn down, oldest first. */
  private readonly alive: Instance[] = [];
  /** Set only while a difference is explained, so the search passes ordinary objects. */
  private names: UnknownNames | undefined;

  /** @param overlap the number of calls that may overlap, or undefined for single calls */
  constructor(adapter: AnyAdapter, overlap: number | undefined, setting: Setting) {
    this.adapter = adapter;
    this.setting = setting;
    this.scheduling = schedulingOf(adapter, overlap);
    this.waiter = new Waiter(setting.timeout);
    if (adapter.clock !== undefined) this.unproved = VIRTUAL_CLOCK;
    if (overlap !== undefined)
      this.unproved =
        overlap === 1
          ? 'only one call ran at a time'
          : `only groups of up to ${overlap} overlapping calls were tried`;
  }

  get pending(): string | undefined {
    return this.waiter.tracker.pending;
  }

  get unawaited(): readonly Unchecked[] {
    const { adapter, scheduling, seen } = this;
    // The stage of races fires the timers that single calls leave behind.
    const isLastStage =
      scheduling.overlap !== undefined || adapter.copy !== undefined || !seen.isAsync;
    return [
      ...this.waiter.tracker.unawaited.values(),
      ...(isLastStage ? seen.unfired(scheduling) : []),
    ];
  }

  get isAsync(): boolean {
    return this.seen.isAsync;
  }

  get hasResults(): boolean {
    return this.seen.returning.size > 0 || this.seen.hasTrackedResult;
  }

  get isUnprovable(): boolean {
    const { isVirtual, overlap } = this.scheduling;
    return isVirtual && (this.isAsync || this.seen.usesClock || overlap !== undefined);
  }

  get needsSequences(): boolean {
    return this.isUnprovable || this.adapter.clock !== undefined;
  }

  get hasIdleTimer(): boolean {
    return this.scheduling.firesTimers && (this.alive[0]?.scheduler.clock.timers.size ?? 0) > 0;
  }

  get ticks(): ReadonlySet<string> {
    return this.seen.ticks;
  }

  get note(): string | undefined {
    return this.seen.notes(this.scheduling).join('\n') || undefined;
  }

  notTried(hasRaces: boolean): readonly Limit[] {
    const { adapter, scheduling, seen } = this;
    return [
      ...seen.notTried(scheduling, hasRaces && adapter.concurrency !== 1),
      ...seen.notCompared(),
    ];
  }

  *run(requests: readonly Request[]): Coroutine<readonly Reply[]> {
    yield* this.probe(requests[0]?.node);
    const replies: Reply[] = [];
    for (const request of requests) {
      const reply = yield* this.withTeardown(this.answer(request), ({ state }) => isFailure(state));
      replies.push(reply);
      if (reply.next.some(isStuck)) break;
    }
    return replies;
  }

  *advance(
    node: string | undefined,
    action: Action | undefined,
    wantsKey: boolean,
  ): Coroutine<Observation | Failure | undefined> {
    if (action === undefined) return yield* this.open(false, node);
    let hasChoice = false;
    const choose: Chooser = (count, position) => {
      const given = choicesOf(action)[position];
      hasChoice ||= given === undefined && count > 1;
      return given ?? 0;
    };
    const { seen } = yield* this.take(action, choose, wantsKey, node);
    return hasChoice && !isFailure(seen) ? undefined : seen;
  }

  *open(isPatient: boolean, node?: string): Coroutine<Observation | Failure> {
    yield* this.probe(node);
    const position = this.positionOf(node);
    if (position >= 0) yield* this.tearDown(position, false, 1);
    try {
      const instance = yield* this.replay(node, [], { isPatient, isKeyless: true });
      return yield* this.observe(instance, {}, true);
    } catch (error) {
      return failure(error);
    }
  }

  *take(
    step: Action,
    choose: Chooser,
    wantsKey: boolean = false,
    node?: string,
  ): Coroutine<TakenStep> {
    const instance = this.alive[this.positionOf(node)];
    if (instance === undefined) throw new Error('internal: the driver keeps no system');
    const { scheduler, around } = instance;
    let seen: Observation | Failure;
    try {
      seen = yield* this.observe(instance, yield* this.step(instance, step, choose), !wantsKey);
    } catch (error) {
      seen = failure(error);
    }

    // The second call of a pair does not start if the first one has ruled it out.
    const { started, isAsync = false, isVoid = false } = scheduler.step;
    const action = started.length === 1 ? callsOf(step)[0] : step;
    return {
      action: around.taken.length === 0 ? action : { ...action, [CHOICES]: around.taken },
      seen,
      text: scheduler.text(),
      isAsync,
      isVoid: isVoid && started.length > 1,
    };
  }

  /** The position of a node's kept system in `alive`, or -1. */
  private positionOf(node: string = ''): number {
    return this.alive.findIndex(({ around }) => around.world.node === node);
  }

  release(hasFailed: boolean): Coroutine<void> {
    return this.tearDown(0, hasFailed);
  }

  *difference(
    node: string | undefined,
    a: readonly Action[],
    b: readonly Action[],
  ): Coroutine<string | undefined> {
    if (this.adapter.key !== undefined && this.scheduling.overlap === undefined) return undefined;
    const left = yield* this.withTeardown(this.snapshotAfter(node, a));
    const right = yield* this.withTeardown(this.snapshotAfter(node, b));
    const call = left.calls.find((text) => !right.calls.includes(text));
    return (
      (left.fields && right.fields && firstDifference(left.fields, right.fields)) ??
      (call && `the wrapped call ${truncate(call, 200)}`)
    );
  }

  *unknownNames(routes: readonly Pick<Request, 'node' | 'path'>[]): Coroutine<readonly string[]> {
    const names = new UnknownNames();
    this.names = names;
    for (const { node, path } of routes) {
      try {
        yield* this.withTeardown(this.replay(node, path, { isKeyless: true }));
      } catch {
        // The path may end with the error that is being reported.
      }
    }
    this.names = undefined;
    return names.notes();
  }

  *watchOutside(routes: readonly WatchedRoute[]): Coroutine<void> {
    if (this.adapter.key !== undefined) return;
    const outside = new Outside();
    try {
      yield* outside.compare(routes, (node, path) =>
        this.withTeardown(this.watch(outside, node, path)),
      );
      this.hidden = [...outside.lost].map(hiddenGap);
    } catch (error) {
      this.hidden = [keyGap(`the search for other state failed (${failure(error).error})`)];
      this.unproved ??= 'the key may miss state';
    }
    if (outside.changed === undefined) return;
    this.isKeyPartial = true;
    this.unproved ??= `the actions change ${outside.changed}, which is outside the system`;
  }

  private *watch(
    outside: Outside,
    node: string | undefined,
    path: readonly Action[],
  ): Coroutine<Watched> {
    const instance = yield* this.replay(node, []);
    // The functions of the world lead to the runner's own variables.
    const ofWorld = new Set<unknown>(Object.values(instance.around.world));
    const unwrap = (x: object): unknown => (ofWorld.has(x) ? 'world' : this.unwrap(x));
    const look = outside.around(instance.system, Object.values(this.adapter.handlers), unwrap);
    const before = look();
    for (const action of path) yield* this.step(instance, action);
    return { before, after: look(), key: this.keyOf(instance) };
  }

  close(): void {
    this.waiter.tracker.stop();
    this.context.disable();
  }

  /**
   * If an action advances the time, then the specification describes the timers, and the scheduler
   * must leave them alone. A few random walks find that out before the search. If they miss the
   * action, `world.advance` later fails with advice, so a miss cannot cause a pass. Races must know
   * that action too, because it does not count as one of their calls.
   */
  *probe(node?: string): Coroutine<void> {
    const { scheduling, seen } = this;
    const { firesTimers, overlap } = scheduling;
    if (this.isProbed || (!firesTimers && overlap === undefined)) return;
    this.isProbed = true;
    this.scheduling = whileProbing(scheduling);
    // Nodes have clocks of their own, and their timeouts are actions.
    if (node !== undefined) return;
    for (let walk = 0; walk < PROBE.walks && seen.ticks.size === 0; walk++) {
      try {
        yield* this.withTeardown(
          this.wander(Random.forRun(1, walk), walk === 0 ? this.firstCalls : []),
        );
      } catch (error) {
        // The check reports an error with its shortest path.
        if (error instanceof Stuck) break;
      }
    }
    this.seen.waiting.clear();
    this.scheduling = { ...scheduling, firesTimers: firesTimers && seen.ticks.size === 0 };
  }

  /** @param returned receives the calls, up to the first one that does not return */
  private *wander(random: Random, returned: Action[]): Coroutine<void> {
    const instance = yield* this.replay(undefined, []);
    for (let step = 0; step < PROBE.steps && this.seen.ticks.size === 0; step++) {
      // The type is drawn first, because a tick has no parameters and may be one among hundreds of
      // actions.
      const byType = groupBy(this.listed(instance) ?? this.setting.actions, ({ type }) => type);
      const action = random.pick(random.pick([...byType.values()]) ?? []);
      if (action === undefined) return;
      const { waits = [] } = yield* this.step(instance, action);
      if (waits.length === 0 && returned.length === step) returned.push(action);
    }
  }

  *firstNewFailure(): Coroutine<Action | undefined> {
    const { scheduling, firstCalls } = this;
    if (firstCalls.length === 0) return undefined;
    this.scheduling = whileProbing(scheduling);
    let current: Action | undefined;
    try {
      const instance = yield* this.replay(undefined, [], { isPatient: true, isKeyless: true });
      for (const call of firstCalls) {
        current = call;
        const { waits = [] } = yield* this.step(instance, call);
        if (waits.length > 0) return call;
      }
      return undefined;
    } catch (error) {
      if (error instanceof TlaError) throw error;
      return current;
    } finally {
      yield* this.release(true);
      this.scheduling = scheduling;
    }
  }

  /** Tears down the systems that a computation creates. */
  private *withTeardown<T>(
    computation: Coroutine<T>,
    isFailed?: (result: T) => boolean,
  ): Coroutine<T> {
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

  /**
   * @param hasFailed true if there is an earlier error, which an error of `teardown` must not hide
   */
  private *tearDown(from: number, hasFailed: boolean, count: number = Infinity): Coroutine<void> {
    for (const instance of this.alive.splice(from, count)) {
      const { system, work, around } = instance;
      yield* this.windDown(instance);
      around.wrappers.restore();
      if (work.clock !== undefined) work.traffic.reset();
      try {
        if (this.adapter.teardown !== undefined)
          yield* this.waiter.perform(work, () => this.adapter.teardown?.(system), 'teardown');
      } catch (error) {
        if (!hasFailed)
          throw new TlaError(
            'config',
            `\`teardown\` must work in every state, but it failed: ${messageWithLine(error)}`,
          );
      }
    }
  }

  private *windDown({ scheduler, around, work }: Instance): Coroutine<void> {
    // The code may still report steps or make choices.
    around.begin(() => 0);
    for (
      let left = MAX_WIND_DOWN, step = scheduler.windDown();
      left > 0 && step !== undefined;
      left--, step = scheduler.windDown()
    ) {
      try {
        yield* this.waiter.perform(work, step, 'teardown');
      } catch {
        // These steps are on no path of the search, which finds an error when it takes them itself.
        return;
      }
    }
  }

  private *snapshotAfter(node: string | undefined, path: readonly Action[]): Coroutine<KeyParts> {
    const instance = yield* this.replay(node, path);
    return {
      fields: this.adapter.key === undefined ? this.snapshotOf(instance) : undefined,
      calls: instance.scheduler.heldCalls(),
    };
  }

  private snapshotOf(instance: Instance): Snapshot {
    return snapshot(instance.system, this.unwrap);
  }

  private *answer(request: Request): Coroutine<Reply> {
    let base: Instance;
    let state: Observation;
    try {
      base = yield* this.replay(request.node, request.path, request);
      state = yield* this.observe(base, {}, request.isKeyless);
    } catch (error) {
      return { state: failure(error), next: [] };
    }
    const key =
      this.scheduling.overlap === undefined && !this.isUnprovable && state.key !== undefined
        ? this.keyOf(base)
        : state.key;
    if (key !== state.key)
      this.unproved ??=
        '`read` changes the system, and the actions were tried only on systems that had not been read';
    // The next system may need the same port or file.
    if (this.adapter.copy === undefined) yield* this.tearDown(0, false);
    const next: Tried[] = [];
    // After a call that leaves no callback, a call in the same tick is no different from a later
    // one.
    const atomic = new Set<Action>();
    for (const action of request.next) {
      const [first, second] = callsOf(action);
      if (second !== undefined && (atomic.has(first) || this.seen.ticks.has(second.type))) continue;
      const waiting = [action];
      for (const variant of waiting) {
        const attempt = this.attempt(request, base, variant, waiting);
        const { step, ...tried } = yield* this.withTeardown(attempt, ({ seen }) => isFailure(seen));
        if (step !== undefined && !step.isAsync && waiting.length === 1) atomic.add(action);
        if (step?.isVoid) continue;
        next.push(tried);
        if (isStuck(tried)) return { state, next };
      }
    }
    if (this.adapter.copy !== undefined && key !== undefined && this.keyOf(base) !== key)
      throw new TlaError(
        'config',
        '`copy` is too shallow: an action on the copy changed the original',
      );
    return { state, next };
  }

  /**
   * Runs one action on a new system. It appends the action's other combinations of choices to
   * `variants`.
   */
  private *attempt(
    { node, path, isKeyless }: Request,
    base: Instance,
    action: Action,
    variants: Action[],
  ): Coroutine<Attempt> {
    let scheduler: Scheduler | undefined;
    try {
      const instance =
        this.adapter.copy === undefined
          ? yield* this.replay(node, path, { isKeyless })
          : yield* this.copied(base);
      scheduler = instance.scheduler;
      const effects = yield* this.step(instance, action);
      const given = choicesOf(action);
      const { options, taken: made } = instance.around;
      for (let i = given.length; i < options.length; i++)
        for (let option = 1; option < (options[i] ?? 0); option++)
          variants.push({ ...action, [CHOICES]: [...made.slice(0, i), option] });
      if (variants.length > MAX_CHOICES)
        throw usageError(`${action.type} has more than ${MAX_CHOICES} combinations of choices`);
      return {
        action: made.length === 0 ? action : { ...action, [CHOICES]: made },
        seen: yield* this.observe(instance, effects, isKeyless),
        text: scheduler.text(),
        step: scheduler.step,
      };
    } catch (error) {
      return { action, seen: failure(error), text: scheduler?.text(), step: scheduler?.step };
    }
  }

  private *copied(base: Instance): Coroutine<Instance> {
    const copy = {
      ...base,
      scheduler: this.schedulerFor(() => base.around),
      system: yield* this.waiter.perform(
        base.work,
        () => this.adapter.copy?.(base.system) ?? base.system,
        'create',
      ),
    };
    this.alive.push(copy);
    if (this.keyOf(copy) === this.keyOf(base)) return copy;
    const where = firstDifference(this.snapshotOf(base), this.snapshotOf(copy)) ?? 'its key';
    throw new TlaError(
      'config',
      `\`copy\` is not faithful: the copy differs in ${where}. It must also keep the objects that fields share`,
    );
  }

  private *replay(
    node: string | undefined,
    path: readonly Action[],
    { isPatient = false, isKeyless = false } = {},
  ): Coroutine<Instance> {
    const scheduler = this.schedulerFor(() => around, isPatient);
    const around: Surroundings = new Surroundings(node ?? '', scheduler);
    this.worlds.add(around.world);
    const work = new Work(isPatient, this.scheduling.isVirtual ? scheduler.clock : undefined);
    if (this.scheduling.isVirtual) {
      work.stepper = scheduler;
      work.traffic.reset();
    }
    // The code gets copies, because it may keep and change them.
    const { constants } = this.setting;
    const copy = fromJson<Fields>(constants);
    const create = (): unknown =>
      this.adapter.create(this.names?.ofConstants(constants, copy) ?? copy, around.world);
    const result = toJson(this.adapter.returns?.initial, '`returns.initial`');
    const prefix = isKeyless || this.scheduling.overlap === undefined ? undefined : this.paths;
    const instance = {
      prefix,
      system: yield* this.waiter.perform(work, create, 'create'),
      around,
      scheduler,
      work,
      result,
    };
    this.alive.push(instance);
    this.setting.watcher?.onCreate(instance.system);
    for (const action of path) yield* this.step(instance, action);
    return instance;
  }

  private schedulerFor(around: () => Surroundings, isPatient: boolean = false): Scheduler {
    const { scheduling: settings, context, seen } = this;
    const { actionText = plainActionText, watcher } = this.setting;
    const choose = (): boolean => around().world.choose([false, true]);
    return new Scheduler({ settings, context, seen, actionText, watcher }, choose, isPatient);
  }

  /** Makes one step of the scheduler. */
  private *step(instance: Instance, action: Action, choose?: Chooser): Coroutine<Effects> {
    const { adapter, waiter } = this;
    const { system, around, scheduler, work } = instance;
    const { overlap, isVirtual } = this.scheduling;
    const scheduled: Scheduled = {
      start: (call) => dispatch(adapter, system, call, around.world, this.names),
      hasCallbacks: () => work.hasTasks || work.clock?.hasStep === true,
      lists: (call) =>
        this.listed(instance)?.some((other) => JSON.stringify(other) === JSON.stringify(call)) ??
        true,
      finalKey: () => {
        const { prefix } = instance;
        if (prefix !== undefined) prefix.key ??= this.keyOf(instance);
        return prefix?.key ?? '';
      },
    };
    if (instance.prefix !== undefined) {
      instance.prefix.next ??= new Map();
      instance.prefix = getOrCompute(instance.prefix.next, action, () => ({}));
    }
    around.begin(choose ?? ((_, position) => choicesOf(action)[position] ?? 0));
    if (isVirtual && scheduler.isQuiet) work.traffic.reset();
    work.cause = overlap === undefined ? action.type : RACES;
    const { taskCount } = work;
    yield* waiter.perform(work, () => scheduler.begin(action, scheduled), 'the handler');
    if (work.taskCount > taskCount) scheduler.noteCallbacks();
    while (overlap === undefined && scheduler.awaitsTimer)
      yield* waiter.perform(work, () => scheduler.fireTimer(), 'the handler');
    const effects = scheduler.finish(around.end(), scheduled);
    if (scheduler.result !== undefined) instance.result = scheduler.result;
    this.noteClock(instance);
    return effects;
  }

  private noteClock({ scheduler: { clock } }: Instance): void {
    this.seen.usesTimers ||= clock.hasHadTimer;
    this.seen.usesClock ||= clock.isUsed && this.scheduling.isVirtual;
    if (this.seen.usesClock) this.unproved ??= VIRTUAL_CLOCK;
  }

  /**
   * Calls a function of the binding that only looks at the system, so that it sees the system's
   * time.
   */
  private looking<T>({ work }: Instance, code: () => T): T {
    return work.clock === undefined ? code() : this.waiter.tracker.run(work, code);
  }

  private listed(instance: Instance): readonly Action[] | undefined {
    const { adapter, setting } = this;
    const listed =
      adapter.actions &&
      this.looking(instance, () => adapter.actions?.(instance.system, fromJson(setting.constants)));
    const actions =
      listed &&
      requireActions(toJson(listed, 'The result of `actions`'), 'The result of `actions`');
    for (const action of actions ?? []) requireHandler(adapter, action);
    return actions;
  }

  private *observe(
    instance: Instance,
    effects: Effects,
    isKeyless: boolean = false,
  ): Coroutine<Observation> {
    const { adapter, setting } = this;
    const { system, around, scheduler, work } = instance;
    const { returns } = adapter;
    // The key comes first, because a replay does not call `read`.
    const key = isKeyless
      ? undefined
      : ((this.isUnprovable ? instance.prefix?.key : undefined) ?? this.keyOf(instance));
    // The variables are not compared while calls overlap, and `read` may need a lock that one of
    // them holds.
    let read = scheduler.isBusy ? {} : this.looking(instance, () => adapter.read(system));
    if (isPromise(read)) read = yield* this.waiter.resultOf<object>(work, read, 'read');
    const result = 'The result of `read`';
    const own = this.looking(instance, () => requireFields(toJson(read, result), result));
    const variables = returns === undefined ? own : withResult(own, returns, instance.result);
    const actions = this.listed(instance);
    this.noteClock(instance);
    this.unproved ??= around.unproved;
    // V8 gives each object a shape of its own if it begins with a spread and then gets more fields.
    if (this.scheduling.overlap === undefined) return { variables, key, actions, ...effects };
    return {
      variables: returns === undefined ? variables : withoutResult(variables, returns),
      key: key && `${key} ${scheduler.key()}`,
      actions: scheduler.steps(actions ?? setting.actions),
      isBusy: scheduler.isBusy,
      hasRoomForPair: scheduler.room >= 2,
      ...effects,
    };
  }

  private keyOf(instance: Instance): string {
    const { scheduler, work } = instance;
    const { isUnprovable } = this;
    const isOwn = this.adapter.key !== undefined;
    const state = isOwn
      ? this.looking(instance, () => this.adapter.key?.(instance.system))
      : instance.system;
    if (isOwn && state === undefined) throw new TlaError('config', '`key` returns nothing');
    const timers = scheduler.isBusy && this.scheduling.firesTimers ? '' : (work.clock?.key() ?? '');
    const pending = isOwn ? timers : timers + scheduler.waitingKey();
    if (typeof state === 'string') return hashOfText(state) + pending;
    const isQuick = isUnprovable && !isOwn && instance.around.world.node === '';
    const { key, unseen } = keyOrError(() => structuralKey(state, this.unwrap, isQuick));
    // Naming one function or promise would suggest that an exhaustive search is within reach.
    if (isUnprovable) this.unproved ??= unseen && 'the key cannot see all of the state';
    this.unproved ??=
      unseen &&
      `${isOwn ? 'the result of `key` is not plain data' : 'the default key cannot see all of the state'}: ${unseen}`;
    this.isKeyPartial ||= !isOwn && unseen !== undefined;
    return key + pending;
  }

  private readonly unwrap = (x: object): unknown => {
    if (x instanceof Timer) return 'timer';
    return this.worlds.has(x) ? 'world' : (wrapperTargets.get(x) ?? x);
  };
}

/**
 * The check ends at an action that is stuck, and each further one could cost another time limit.
 */
function isStuck({ seen }: Tried): boolean {
  return isFailure(seen) && seen.cause instanceof Stuck;
}

function whileProbing(scheduling: Scheduling): Scheduling {
  return { ...scheduling, overlap: undefined, firesTimers: false };
}

function choicesOf(action: Action): readonly number[] {
  const choices = action[CHOICES];
  return isList(choices) ? choices.map(Number) : [];
}

/** Computing a key is the runner's own work, so its errors must not be blamed on the code. */
function keyOrError<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (error instanceof TlaError) throw error;
    throw new TlaError(
      'config',
      `The key of the system cannot be computed: ${messageOf(error)}. Give the binding a \`key\` with only the state that matters`,
    );
  }
}

/** A mistake in the binding is rethrown, so that it is not blamed on the code. */
function failure(error: unknown): Failure {
  if (error instanceof TlaError) throw error;
  return { error: messageOf(error), cause: error };
}
