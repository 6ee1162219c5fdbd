/**
 * Decides when the code of one system runs. A test sequence or a search asks for one scheduler step
 * at a time, and all promise callbacks run between two steps:
 *
 * - start a call, which is an action of the specification;
 * - start two calls in one tick, so that their promise callbacks interleave;
 * - let a wrapped call run, and return at once or in a later step, as a remote database does;
 * - fire the next timer, unless the binding advances the time itself.
 *
 * Calls that overlap form a group. The group ends when the system is quiet, and must then match
 * some serial order of its calls. Without `overlap`, only the first step exists: wrapped calls and
 * awaited timers complete within it, so each call is a whole group.
 *
 * A system is quiet once no step but a new call could make progress. A call that is still running
 * then waits for a later action.
 */
import type { AsyncLocalStorage } from 'node:async_hooks';
import { Random, TlaError } from '../../../checker/index.ts';
import { grouped, messageOf, truncate } from '../../../support/index.ts';
import { isNotWritten } from '../../compare/binding.ts';
import { toJson } from '../../compare/to-json.ts';
import {
  type Action,
  BACKGROUND,
  type Effects,
  type Json,
  type ResultWatcher,
  type Scheduling,
} from '../contract/contract.ts';
import { UNCHANGED } from '../contract/returns.ts';
import { hashOfText } from '../keys/key.ts';
import type { Stepper } from '../pending-work/deferred.ts';
import { isPromise } from '../pending-work/waiter.ts';
import { Clock, type Timer } from '../time/clock.ts';
import type { ActionText } from '../values/action-text.ts';
import { isPlainPromise } from './handles.ts';
import { type Awaited, type Context, Held, HeldCalls } from './held-calls.ts';
import type { Holding, Interceptor } from './interceptor.ts';
import { Patience } from './patience.ts';
import type { Seen } from './seen.ts';
import { callsOf, MAX_TICKS, PENDING, PHASE } from './steps.ts';
import { type Task, Tasks } from './tasks.ts';

/** What the current step has done. */
export interface SchedulerStep {
  readonly started: Task[];
  text?: () => string;
  /**
   * True if it has left callbacks, so that a further call in the same tick could make a difference.
   */
  isAsync?: boolean;
  /** The promise of `world.advance`, if the step has called it. */
  advanced?: Promise<void>;
  isLate?: true;
  /** The first call that has run at once in it, and returns in a later step. */
  ran?: string;
  /** Set if the step has turned out to be impossible. */
  isVoid?: true;
}

/** The scheduler's view of a system. */
export interface Scheduled {
  /** Calls the action's handler. */
  start(action: Action): unknown;
  /** True if the code has left callbacks that have yet to run. */
  hasCallbacks(): boolean;
  /** True if the binding would try this action now. */
  lists(action: Action): boolean;
  /** The key at the end of the step. */
  finalKey(): string;
}

/**
 * At most this many timers of a group fire while a wrapped call is held, because an interval could
 * overtake it for ever.
 */
const MAX_OVERTAKES = 2;
/** A further timer may fire after this many completions, because a call may poll for its effect. */
const POLLS_BEFORE_TIMER = 32;
/** A call that has not returned after this many timers counts as stuck. */
const MAX_FIRED = 500;
/**
 * A loop of wrapped calls that complete at once never yields to the event loop, so no time limit
 * could end it.
 */
const MAX_CALLS_IN_STEP = 10_000;

/** What the schedulers of one driver share. */
export interface Shared {
  readonly settings: Scheduling;
  readonly context: AsyncLocalStorage<Context>;
  readonly seen: Seen;
  readonly actionText: ActionText;
  readonly watcher?: ResultWatcher | undefined;
}

export class Scheduler implements Interceptor, Stepper {
  readonly clock: Clock;
  readonly settings: Scheduling;
  /** With `returns`, the result of the last call that had one. */
  result: Json | undefined;
  step: SchedulerStep = { started: [] };
  readonly seen: Seen;
  /** Outside of steps, as in `create` and `read`, wrapped calls run at once. */
  isInStep = false;
  private readonly context: AsyncLocalStorage<Context>;
  private readonly watcher: ResultWatcher | undefined;
  private readonly tasks: Tasks;
  private readonly held: HeldCalls;
  private readonly ioWait: Patience;
  /** The ends of the calls in progress. */
  private readonly ends: Set<Promise<void>> = new Set();
  private readonly timers: Map<Timer, Awaited> = new Map();
  private group: { fired: number; overtakes: number; sinceTimer: number } = {
    fired: 0,
    overtakes: 0,
    sinceTimer: 0,
  };
  private isWindingDown = false;
  private callsInStep = 0;
  private isTimeRead = false;
  /** The id of the last timer that was set before the current group. */
  private lastTimerBefore = 0;
  private failure: { readonly error: unknown } | undefined;

  /**
   * @param choose makes the runner try both answers
   * @param isPatient true to wait longer for real I/O
   */
  constructor(
    { settings, context, seen, actionText, watcher }: Shared,
    choose: () => boolean,
    isPatient: boolean = false,
  ) {
    const { overlap, lateness } = settings;
    this.clock = new Clock(Random.forRun(1, watcher?.seed ?? 0));
    this.watcher = watcher;
    this.tasks = new Tasks(actionText);
    this.held = new HeldCalls(this.clock, context);
    this.ioWait = new Patience(this.tasks, this.held, seen.outlasting, isPatient);
    this.settings = settings;
    this.context = context;
    this.seen = seen;
    if (overlap !== undefined)
      this.clock.onSet = (timer) => void this.timers.set(timer, { task: context.getStore()?.task });
    // One delay for each step keeps the number of choices linear in the number of timers.
    if (lateness !== undefined)
      this.clock.lateness = () => {
        if (!this.isInStep || this.step.isLate || !choose()) return 0;
        this.step.isLate = true;
        return lateness;
      };
  }

  get isBusy(): boolean {
    if (this.settings.overlap === undefined) return false;
    return this.held.parked.length > 0 || this.awaitsTimer;
  }

  /** True if a running call may be waiting for a timer that the scheduler can fire. */
  get awaitsTimer(): boolean {
    return (
      this.settings.firesTimers && this.clock.timers.size > 0 && this.tasks.running !== undefined
    );
  }

  /** True between two groups. */
  get isQuiet(): boolean {
    return this.tasks.group.length === 0;
  }

  /**
   * The number of further calls that may start now. The passing of time is no call, because a lock
   * could otherwise never expire between two calls.
   */
  get room(): number {
    const { overlap = 1 } = this.settings;
    const isCall = (task: Task): boolean =>
      !task.isBackground && !(task.advancesTime && overlap > 1);
    return overlap - this.tasks.group.filter(isCall).length;
  }

  /**
   * The steps that are possible now, except for pairs: those of `own` that may start, and the
   * completions.
   */
  steps(own: readonly Action[]): readonly Action[] {
    const { room, settings } = this;
    const ticks = this.tasks.group.filter((task) => task.advancesTime).length;
    const mayStart = ({ type }: Action): boolean =>
      this.seen.ticks.has(type) && settings.overlap !== 1 ? ticks < MAX_TICKS : room > 0;
    return [...own.filter((call) => mayStart(call) && this.mayJoin(call)), ...this.completions()];
  }

  private completions(): readonly Action[] {
    const step = (awaited: Awaited | undefined, at: number, phase: string): Action => ({
      type: this.ownerOf(awaited)?.action.type ?? BACKGROUND,
      [PENDING]: at,
      [PHASE]: phase,
    });
    const completions = this.held.resumable.flatMap((call) => {
      const i = this.held.all.indexOf(call);
      const hasBegun = call.isRunning || call.result !== undefined;
      return (hasBegun ? ['return'] : ['return', 'run']).map((phase) => step(call, i, phase));
    });
    const [timer] = this.settings.firesTimers ? this.clock.pending() : [];
    const { overtakes, sinceTimer } = this.group;
    const mayOvertake = overtakes < MAX_OVERTAKES || sinceTimer >= POLLS_BEFORE_TIMER;
    if (timer !== undefined && (completions.length === 0 || mayOvertake))
      completions.push(step(this.timers.get(timer), 0, 'fire'));
    return completions;
  }

  /**
   * Begins a step. The caller waits for the result and for all callbacks, and then calls `finish`.
   * @throws the code's error
   */
  begin(action: Action, system: Scheduled): unknown {
    const at = action[PENDING];
    this.isInStep = true;
    this.callsInStep = 0;
    if (this.isQuiet) this.lastTimerBefore = this.clock.made;
    this.step = { started: [] };
    if (action[PHASE] === 'fire') return this.fireTimer();
    if (typeof at === 'number') return this.complete(at, action[PHASE] === 'return');
    const [first, second] = callsOf(action);
    const ended = this.start(first, system);
    if (second === undefined) return ended;
    if (this.mayJoin(second) && system.lists(second))
      return Promise.all([ended, this.start(second, system)]);
    this.step.isVoid = true;
    return ended;
  }

  private mayJoin({ type }: Action): boolean {
    const isStarted = (other: string): boolean =>
      this.tasks.group.some(({ action }) => action.type === other);
    return !this.settings.neverOverlap.some(
      ([a, b]) => (a === type && isStarted(b)) || (b === type && isStarted(a)),
    );
  }

  /** @returns a promise for the end of the call, unless it has ended */
  private start(action: Action, system: Scheduled): Promise<unknown> | undefined {
    const { settings, seen, step } = this;
    const task = this.tasks.add(action);
    step.started.push(task);
    task.isPending = true;
    // A context slows down every promise, so it is set only where something reads it.
    const made =
      settings.overlap === undefined
        ? system.start(action)
        : this.context.run({ task }, system.start, action);
    if (isPromise(made) || system.hasCallbacks()) this.noteCallbacks();
    const end = (value: unknown): void => {
      task.isPending = false;
      const hasNoResult = value === UNCHANGED || (made !== undefined && made === step.advanced);
      this.watcher?.onResult(action, hasNoResult ? undefined : value);
      if (hasNoResult) return;
      if (settings.comparesResults) task.result = toJson(value, `The result of ${action.type}`);
      else if (value !== undefined) seen.returning.add(action.type);
    };
    if (isPromise(made)) return this.watched(task, Promise.resolve(made).then(end));
    task.isDetached = step.isAsync === true && task.tracked === 0;
    return void end(made);
  }

  /**
   * Records that the step has left callbacks. Those of `world.advance` do not count, because no
   * call shares their tick.
   */
  noteCallbacks(): void {
    if (this.step.advanced !== undefined) return;
    this.step.isAsync = true;
    this.seen.isAsync = true;
  }

  /** Makes a call of `world.calls` a part of the current task. */
  track(call: Promise<unknown>): void {
    const task = this.currentTask();
    const end = (outcome: unknown): void => {
      task.tracked -= 1;
      this.seen.hasTrackedResult ||= outcome !== undefined;
      this.watcher?.onResult(task.action, outcome);
    };
    task.tracked += 1;
    void this.watched(task, call.then(end));
  }

  /**
   * Only a call that joins another one is excused. Alone, it must take its step if that is enabled.
   */
  skip(): void {
    const task = this.isInStep ? this.currentTask() : undefined;
    if (task !== undefined && task !== this.tasks.group[0]) task.isSkipped = true;
  }

  /**
   * Like `skip`, but for a guard that the user wrote. It may hide a bug of the code, so the verdict
   * names the action.
   */
  holdBack(): void {
    if (this.isInStep) this.seen.heldBack.add(this.currentTask().action.type);
    this.skip();
  }

  private currentTask(): Task {
    const own = this.context.getStore()?.task;
    return (
      (own && this.tasks.group.includes(own) ? own : this.step.started.at(-1)) ??
      this.tasks.background()
    );
  }

  /**
   * A rejection fails the step in which it happens. The report names the call that rejected, if the
   * step's own text does not.
   */
  private watched(task: Task, call: Promise<void>): Promise<void> {
    const end = call.catch((error: unknown) => {
      const [first, second] = this.step.started;
      const isClear =
        (first === task && second === undefined) ||
        error instanceof TlaError ||
        isNotWritten(error);
      task.isPending = false;
      const which = this.tasks.group.includes(task) ? 'call' : 'earlier call';
      this.failure ??= {
        error: isClear
          ? error
          : new Error(`the ${which} ${task.text} rejected: ${messageOf(error)}`, { cause: error }),
      };
    });
    if (this.settings.overlap !== undefined) this.ends.add(end);
    return end;
  }

  /**
   * Records taken or required steps until the end of the group.
   * @returns false if they are to be compared at once instead
   */
  report(kind: 'steps' | 'owed', steps: readonly Action[]): boolean {
    if (this.settings.overlap === undefined || !this.isInStep) return false;
    const task = this.currentTask();
    task[kind] = [...(task[kind] ?? []), ...steps];
    return true;
  }

  get holdsCalls(): boolean {
    const inside = this.context.getStore()?.inside;
    return this.settings.overlap !== undefined && this.isInStep && inside?.isRunning !== true;
  }

  admit(text: () => string): boolean {
    // While winding down, wrapped calls complete at once, so polling would block the thread.
    if (this.isWindingDown) return ++this.callsInStep <= MAX_CALLS_IN_STEP;
    if (!this.isInStep) return true;
    this.seen.isAsync = true;
    this.seen.hasWrappedCalls = true;
    if (++this.callsInStep <= MAX_CALLS_IN_STEP) return true;
    // A loop that retries would catch a rejection.
    this.failure ??= {
      error: new Error(
        `it still calls ${text()} after ${grouped(MAX_CALLS_IN_STEP)} wrapped calls, so it seems to poll for ever`,
      ),
    };
    return false;
  }

  hold(text: () => string, perform: () => unknown, how: Holding = {}): Held | undefined {
    if (!this.holdsCalls) return undefined;
    const call = new Held(text(), perform, this.context.getStore()?.task, this.clock.isAdvancing);
    this.held.add(Object.assign(call, how));
    return call;
  }

  holdResult(text: () => string, perform: () => unknown, isWhole: boolean = false): unknown {
    if (!this.holdsCalls) return perform();
    const task = this.context.getStore()?.task;
    const call = new Held(text(), () => made, task, this.clock.isAdvancing);
    const made: unknown = isWhole
      ? this.inside(call, perform)
      : this.context.run({ task, parent: call }, perform);
    if (!isPlainPromise(made)) return made;

    this.seen.hasWrappedCalls = true;
    this.held.add(call);
    call.hasRunAtOnce = true;
    this.runNow(call);
    return call.promise;
  }

  runNow(call: Held): void {
    call.isShown = this.step.ran === undefined;
    this.step.ran ??= call.text;
    void this.held.resume(call);
  }

  inside<T>(call: Held, perform: () => T): T {
    const { isRunning } = call;
    call.isRunning = true;
    try {
      return this.context.run({ task: call.task, inside: call }, perform);
    } finally {
      call.isRunning = isRunning;
    }
  }

  release(call: Held): void {
    this.held.remove(call);
    if (call.isShown) delete this.step.ran;
  }

  caller(): (callback: () => unknown) => unknown {
    const { task, inside, parent = inside } = this.context.getStore() ?? {};
    // A listener runs on behalf of whichever call has caused its event.
    const taskNow = (): Task | undefined =>
      parent?.isRunning ? task : this.context.getStore()?.task;
    return (callback) => this.context.run({ task: taskNow(), parent }, callback);
  }

  patience(): number {
    const isAwaited = (timer: Timer): boolean => timer.hasRef() && timer.id > this.lastTimerBefore;
    return this.ioWait.milliseconds([...this.clock.timers.values()].some(isAwaited));
  }

  stopWaiting(): void {
    this.ioWait.giveUp();
  }

  private complete(at: number, returns: boolean): Promise<void> {
    const call = this.held.all[at];
    if (call === undefined) throw missing('wrapped call');
    this.group.sinceTimer += 1;
    const task = this.ownerOf(call) ?? this.tasks.background();
    const hasBegun = call.isRunning || call.result !== undefined;
    const subject = call.isShown ? call.text.replace(/\([^)].*/s, '(...)') : call.text;
    let returned: string | undefined;
    this.step.text = () => {
      const end = returned ?? (call.isBlocked ? 'waits' : undefined);
      const verbs = [hasBegun ? undefined : 'runs', end].filter((verb) => verb !== undefined);
      return stepText(task, subject, verbs.join(' and ') || 'waits');
    };
    const onReturn = (result: string): void => {
      returned = result;
      if (call.task?.isRunning === false) this.seen.noteUnawaited(call);
      task.awaited(`${call.madeIn} ${call.text} ${result}`);
    };
    return this.held.resume(call, returns ? onReturn : undefined);
  }

  /** Fires the timer that is due first. @throws the code's error */
  fireTimer(): void {
    const { group, tasks, settings } = this;
    const [timer] = this.clock.pending();
    if (timer === undefined) throw missing('timer');
    if (++group.fired > MAX_FIRED)
      throw new Error(`${tasks.running?.text ?? 'a call'} ${STILL_RUNNING}`);
    if (this.held.parked.length > 0) group.overtakes += 1;
    if (settings.overlap !== undefined) {
      const origin = this.timers.get(timer);
      const task = this.ownerOf(origin) ?? tasks.background();
      task.awaited(`${origin?.madeIn} fires`);
      this.step.text = () => stepText(task, `a timer of ${timer.delay} ms`, 'fires');
    }
    this.seen.longestFired = Math.max(this.seen.longestFired, timer.delay);
    group.sinceTimer = 0;
    this.clock.delay(timer);
    this.clock.fire(timer);
  }

  /** `world.advance`, or `world.stall` if `isStalled`. @throws TlaError */
  advance(milliseconds: number, isStalled: boolean): Promise<void> {
    if (this.settings.firesTimers && this.isInStep)
      throw new TlaError(
        'config',
        `world.${isStalled ? 'stall' : 'advance'} needs \`clock: 'virtual'\` in the binding`,
      );
    if (this.isInStep) {
      const task = this.currentTask();
      task.advancesTime = true;
      this.seen.ticks.add(task.action.type);
    }
    this.step.advanced = this.clock.advance(milliseconds, isStalled);
    return this.step.advanced;
  }

  now(): number {
    this.isTimeRead = true;
    this.clock.isUsed = true;
    return this.clock.now;
  }

  /**
   * The task whose code waits for a wrapped call or a timer. Undefined for work in the background.
   */
  private ownerOf(awaited: Awaited | undefined): Task | undefined {
    const task = awaited?.task;
    return task && (task.isRunning || this.tasks.group.includes(task)) ? task : undefined;
  }

  /**
   * Ends a step.
   * @returns its effects, with the group's calls if the system is quiet
   * @throws the code's error
   */
  finish(effects: Effects, system: Scheduled): Effects {
    const { settings, tasks, step, clock } = this;
    this.isInStep = false;
    // No time passes within a tick.
    if (step.started.length > 1 && step.advanced !== undefined) step.isVoid = true;
    if (this.failure !== undefined) throw this.failure.error;
    this.seen.isAsync ||=
      settings.firesTimers && (clock.timers.size > 0 || this.seen.longestFired >= 0);
    if (settings.overlap === undefined) {
      if (settings.firesTimers) this.seen.noteUnfired(clock);
      if (settings.comparesResults) this.keepResult();
      const { waits, resumes } = this.closeGroup();
      return { waits, resumes, ...effects };
    }
    if (!this.isBusy) {
      if (settings.firesTimers) this.seen.noteUnfired(clock);
      return { owed: tasks.owed(), calls: tasks.calls(), ...this.closeGroup(), ...effects };
    }
    const fresh = this.pending().filter((one) => one.madeIn === undefined);
    const now = fresh.length === 0 ? '' : system.finalKey();
    for (const one of fresh) one.madeIn = now;
    return effects;
  }

  private closeGroup(): Effects {
    this.group = { fired: 0, overtakes: 0, sinceTimer: 0 };
    this.ioWait.endGroup();
    this.ends.clear();
    for (const task of this.tasks.group)
      if (task.isRunning) this.seen.waiting.add(task.action.type);
    return this.tasks.close();
  }

  private keepResult(): void {
    const [first, ...others] = this.tasks.all.filter(({ result }) => result !== undefined);
    if (first === undefined) return;
    const other = others.find(
      ({ result }) => JSON.stringify(result) !== JSON.stringify(first.result),
    );
    if (other !== undefined)
      throw new TlaError(
        'config',
        `${first.text} and ${other.text} return in one step, but \`returns\` holds one result. Use world.calls`,
      );
    this.result = first.result;
  }

  /** Describes the current step, unless the action's own text does. */
  text(): string | undefined {
    const { ran } = this.step;
    const own = this.ownText();
    return own && ran ? `${own}; then ${truncate(ran, 100)} runs` : own;
  }

  private ownText(): string | undefined {
    const { started, text, isLate } = this.step;
    const [first, second] = started;
    if (this.settings.overlap === undefined && !isLate) return undefined;
    const late = isLate ? `, with a timer ${this.settings.lateness} ms late` : '';
    if (first === undefined) return text && `${text()}${late}`;
    if (second !== undefined) return `${first.text} and ${second.text} in one tick`;
    return `${first.text}${first.isRunning && this.isBusy ? ' starts' : ''}${late}`;
  }

  /**
   * Takes a step towards the end of the calls in progress, before the system is dropped. Their
   * `finally` blocks may clear state that outlives the system, such as a module's table of running
   * requests.
   * @returns the step, or undefined if nothing is left to do
   */
  windDown(): (() => unknown) | undefined {
    const step = this.nextStepDown();
    this.isInStep = false;
    this.isWindingDown = step !== undefined;
    this.callsInStep = 0;
    return step;
  }

  private nextStepDown(): (() => unknown) | undefined {
    const [call] = this.held.resumable;
    if (call !== undefined) return () => this.complete(this.held.all.indexOf(call), true);
    if (this.tasks.running === undefined) return undefined;
    // The calls may still have real I/O under way, which must not reach the next system.
    const ends = [...this.ends];
    this.ends.clear();
    if (ends.length > 0) return () => Promise.all(ends);
    const [timer] = this.clock.pending();
    return timer && (() => this.clock.fire(timer));
  }

  /** Lets code go on that polls with `setImmediate`, because the step would otherwise never end. */
  unblock(): void {
    const call = this.held.resumable.find(({ isRunning }) => !isRunning);
    if (call !== undefined) void this.complete(this.held.all.indexOf(call), true);
    else if (this.awaitsTimer) this.fireTimer();
  }

  /** Describes the wrapped calls that have not returned. */
  heldCalls(): readonly string[] {
    return this.held.all.map(({ text }) => text);
  }

  /** The calls that wait for a later action, which stand for state that a key may not see. */
  waitingKey(): string {
    return JSON.stringify(this.tasks.waiting.map(({ action }) => action));
  }

  private pending(): readonly (Awaited & Partial<Held>)[] {
    return [
      ...this.held.all,
      ...this.clock.pending().flatMap((timer) => this.timers.get(timer) ?? []),
    ];
  }

  /**
   * Identifies the calls in progress. Only the order of timers counts, because the delays of a
   * retry may grow for ever.
   */
  key(): string {
    if (!this.isBusy) return '';
    const { all } = this.tasks;
    const pending = this.pending().map((one) => {
      const owner = this.ownerOf(one);
      return [
        owner && all.indexOf(owner),
        one.text,
        one.isRunning === true,
        one.result?.text,
        one.madeIn,
      ];
    });
    const isActive = (task: Task): boolean =>
      task.isRunning || task.isBackground || this.pending().some((one) => one.task === task);
    const tasks = all.map((task) => task.key(isActive(task)));
    return hashOfText(
      JSON.stringify([pending, tasks, this.group.overtakes, this.isTimeRead && this.clock.now]),
    );
  }
}

function missing(what: string): TlaError {
  return new TlaError(
    'config',
    `The system is not deterministic: a ${what} that was pending in an earlier run is missing. Make all state anew in \`create\``,
  );
}

const STILL_RUNNING = `has not returned after ${MAX_FIRED} timers. If it should wait for a later action, set \`clock: 'virtual'\`, so that only \`world.advance\` fires timers`;

function stepText(task: Task, subject: string, verb: string): string {
  return `${task.isBackground ? '' : `${task.text}: `}${truncate(subject, 100)} ${truncate(verb, 110)}`;
}
