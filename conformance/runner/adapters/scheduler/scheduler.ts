/**
 * Decides when the code of one system runs. The search asks for one move at a time, and all promise
 * callbacks run between two moves:
 *
 * - start a call, which is an action of the specification;
 * - start two calls in one tick, so that their promise callbacks interleave;
 * - let a wrapped call run, and return at once or in a later move, as a remote database does;
 * - fire the next timer, unless the binding moves the time itself.
 *
 * Calls that overlap form a group. The group ends when the system is quiet, and must then match
 * some serial order of its calls. Without `overlap`, only the first move exists: wrapped calls and
 * awaited timers complete within it, so each call is a whole group.
 *
 * With a virtual clock, a system is quiet once no move but a new call could make progress, and a
 * call that is still running waits for a later action. With real clocks, it is quiet once all calls
 * have returned.
 */
import type { AsyncLocalStorage } from 'node:async_hooks';
import { TlaError } from '../../../checker/index.ts';
import { grouped, messageOf, truncate } from '../../../support/index.ts';
import { isNotWritten } from '../../compare/binding.ts';
import { UNCHANGED } from '../binding/returns.ts';
import { NEVER_RETURNS } from '../check/stuck.ts';
import { type Action, BACKGROUND, type Effects, type Json, type Scheduling } from '../contract.ts';
import { digest } from '../keys/key.ts';
import { isPromise } from '../pending-work/waiter.ts';
import { Clock, type Timer } from '../time/clock.ts';
import type { ActionText } from '../values/action-text.ts';
import { toJson } from '../values/to-json.ts';
import { callsOf, PENDING, PHASE } from './moves.ts';
import type { Seen } from './seen.ts';
import { type Task, Tasks } from './tasks.ts';
import { valueText } from './wrap.ts';

/** Follows the code through its callbacks, to tell on whose behalf it runs. */
export interface Context {
  readonly task: Task | undefined;
  /** Set inside the target of a wrapped call. */
  readonly inside?: Held;
}

/** A wrapped call or a timer. */
interface Awaited {
  readonly task: Task | undefined;
  /** The system's key after the move that made it. */
  madeIn?: string;
}

/** A wrapped call that has not returned. */
interface Held extends Awaited {
  readonly text: string;
  /**
   * True if it was made while the time moved. The time then waits for it, or every later timer of
   * that tick would be late.
   */
  readonly pausesClock: boolean;
  run(): Promise<Result>;
  isRunning?: boolean;
  result?: Result;
}

interface Result {
  readonly text: string;
  deliver(): void;
}

/** What the current move has done. */
export interface Move {
  readonly started: Task[];
  text?: () => string;
  /**
   * True if it has left callbacks, so that a further call in the same tick could make a difference.
   */
  isAsync?: boolean;
  /** The promise of `world.advance`, if the move has called it. */
  advanced?: Promise<void>;
  isLate?: true;
  /** Set if the move has turned out to be impossible. */
  isVoid?: true;
}

/** The scheduler's view of a system. */
export interface Scheduled {
  act(action: Action): unknown;
  /** True if the code has left callbacks that have yet to run. */
  hasCallbacks(): boolean;
  /** True if the binding would try this action now. */
  lists(action: Action): boolean;
  key(): string;
  /** The key at the end of the move. */
  finalKey(): string;
}

/**
 * With real clocks, no call starts while this many timers are pending, or they could pile up
 * without bound.
 */
const MAX_TIMERS = 6;
/**
 * With a virtual clock, at most this many timers of a group fire while a wrapped call is held. An
 * interval could overtake it for ever.
 */
const MAX_OVERTAKES = 2;
/** A call that has not returned after this many timers counts as stuck. */
const MAX_FIRED = 500;
/**
 * A loop of wrapped calls that complete at once never yields to the event loop, so no time limit
 * could end it.
 */
const MAX_CALLS_IN_MOVE = 10_000;

export class Scheduler {
  readonly clock: Clock = new Clock();
  readonly settings: Scheduling;
  /** With `returns`, the result of the last call that had one. */
  result: Json | undefined;
  move: Move = { started: [] };
  private readonly context: AsyncLocalStorage<Context>;
  private readonly seen: Seen;
  private readonly tasks: Tasks;
  private readonly held: Held[] = [];
  private readonly timers: Map<Timer, Awaited> = new Map();
  private group: { fired: number; overtakes: number; isReported?: true } = {
    fired: 0,
    overtakes: 0,
  };
  private callsInMove = 0;
  private isTimeRead = false;
  /** Outside of moves, as in `create` and `read`, wrapped calls run at once. */
  private isInMove = false;
  private failure: { readonly error: unknown } | undefined;

  /** @param choose makes the search try both answers */
  constructor(
    settings: Scheduling,
    context: AsyncLocalStorage<Context>,
    seen: Seen,
    choose: () => boolean,
    actionText: ActionText,
  ) {
    const { overlap, lateness } = settings;
    this.tasks = new Tasks(actionText);
    this.settings = settings;
    this.context = context;
    this.seen = seen;
    if (overlap !== undefined)
      this.clock.onSet = (timer) => void this.timers.set(timer, { task: context.getStore()?.task });
    // One delay for each move keeps the number of choices linear in the number of timers.
    if (lateness !== undefined)
      this.clock.lateness = () => {
        if (!this.isInMove || this.move.isLate || !choose()) return 0;
        this.move.isLate = true;
        return lateness;
      };
  }

  get isBusy(): boolean {
    const { overlap, isVirtual } = this.settings;
    if (overlap === undefined) return false;
    return isVirtual
      ? this.held.some((call) => !call.isRunning) || this.awaitsTimer
      : this.tasks.running !== undefined;
  }

  /** True if a running call may be waiting for a timer that the scheduler can fire. */
  get awaitsTimer(): boolean {
    return (
      this.settings.firesTimers && this.clock.timers.size > 0 && this.tasks.running !== undefined
    );
  }

  /** The number of further calls that may start now. */
  get room(): number {
    const { overlap = 1, isVirtual } = this.settings;
    const { group } = this.tasks;
    if (isVirtual) return overlap - group.filter((task) => !task.isBackground).length;
    const unawaited = this.held.filter((call) => this.ownerOf(call) === undefined).length;
    return this.clock.timers.size >= MAX_TIMERS ? 0 : overlap - Math.max(group.length, unawaited);
  }

  /**
   * The moves that are possible now, except for pairs: `own` if another call may start, and the
   * completions.
   */
  moves(own: readonly Action[]): readonly Action[] {
    const move = (awaited: Awaited | undefined, at: number, phase: string): Action => ({
      type: this.ownerOf(awaited)?.action.type ?? BACKGROUND,
      [PENDING]: at,
      [PHASE]: phase,
    });
    const completions = this.held.flatMap((call, i) =>
      call.isRunning
        ? []
        : (call.result === undefined ? ['return', 'run'] : ['return']).map((phase) =>
            move(call, i, phase),
          ),
    );
    const [timer] = this.settings.firesTimers ? this.clock.pending() : [];
    if (timer !== undefined && (completions.length === 0 || this.group.overtakes < MAX_OVERTAKES))
      completions.push(move(this.timers.get(timer), 0, 'fire'));
    if (this.room <= 0) return completions;
    // A race between different calls is easier to read, so it should be found first.
    const { actionText } = this.tasks;
    const started = this.tasks.group.map(({ action }) => actionText(action));
    const isStarted = (action: Action): number =>
      Number(started.length > 0 && started.includes(actionText(action)));
    return [
      ...own
        .filter((action) => this.mayJoin(action))
        .toSorted((a, b) => isStarted(a) - isStarted(b)),
      ...completions,
    ];
  }

  /**
   * Begins a move. The caller waits for the result and for all callbacks, and then calls `finish`.
   * @throws the code's error
   */
  begin(action: Action, system: Scheduled): unknown {
    const { overlap, isVirtual } = this.settings;
    const at = action[PENDING];
    this.isInMove = true;
    this.callsInMove = 0;
    this.move = { started: [] };
    if (action[PHASE] === 'fire') return this.fireTimer();
    if (typeof at === 'number') return this.complete(at, action[PHASE] === 'return');
    const [first, second] = callsOf(action);
    let ended = this.start(first, system);
    if (second !== undefined && !(this.mayJoin(second) && system.lists(second)))
      this.move.isVoid = true;
    else if (second !== undefined) ended = Promise.all([ended, this.startSecond(second, system)]);
    return overlap === undefined || isVirtual ? ended : undefined;
  }

  private mayJoin({ type }: Action): boolean {
    const isStarted = (other: string): boolean =>
      this.tasks.group.some(({ action }) => action.type === other);
    return !this.settings.neverOverlap.some(
      ([a, b]) => (a === type && isStarted(b)) || (b === type && isStarted(a)),
    );
  }

  /**
   * Released bindings, which have real clocks, hold a call back without `world.skip`. Such a call
   * changes nothing when it starts, and returns at once or before the first call. A lost call looks
   * the same, so a verdict that rests on this guess says so.
   */
  private startSecond(action: Action, system: Scheduled): Promise<unknown> | undefined {
    if (this.settings.isVirtual) return this.start(action, system);
    const { move } = this;
    const before = system.key();
    const first = this.currentTask();
    const ended = this.start(action, system);
    const task = this.currentTask();
    if (system.key() !== before) return ended;
    const excuseIfOver = (): void => {
      task.seemsSkipped ||= !task.isRunning;
    };
    queueMicrotask(excuseIfOver);
    return ended?.then(() => this.move === move && first.isRunning && excuseIfOver());
  }

  /** @returns a promise for the end of the call, unless it has ended */
  private start(action: Action, system: Scheduled): Promise<unknown> | undefined {
    const { settings, seen, move } = this;
    const task = this.tasks.add(action);
    move.started.push(task);
    task.isPending = true;
    // A context slows down every promise, so it is set only where something reads it.
    const made =
      settings.overlap === undefined
        ? system.act(action)
        : this.context.run({ task }, system.act, action);
    if (isPromise(made) || system.hasCallbacks()) this.noteCallbacks();
    const end = (value: unknown): void => {
      task.isPending = false;
      if (value === UNCHANGED || (made !== undefined && made === move.advanced)) return;
      if (settings.comparesResults) task.result = toJson(value, `The result of ${action.type}`);
      else if (value !== undefined) seen.returning.add(action.type);
    };
    if (isPromise(made)) return this.watched(task, Promise.resolve(made).then(end));
    task.isDetached = settings.isVirtual && move.isAsync === true && task.tracked === 0;
    return void end(made);
  }

  /**
   * Records that the move has left callbacks. Those of `world.advance` do not count, because no
   * call shares their tick.
   */
  noteCallbacks(): void {
    if (this.move.advanced !== undefined) return;
    this.move.isAsync = true;
    this.seen.isAsync = true;
  }

  /** Makes a call of `world.calls` a part of the current task. */
  track(call: Promise<void>): void {
    const task = this.currentTask();
    const end = (): void => {
      task.tracked -= 1;
    };
    task.tracked += 1;
    void this.watched(task, call.then(end));
  }

  /**
   * Only a call that joins another one is excused. Alone, it must take its step if that is enabled.
   */
  skip(): void {
    const task = this.isInMove ? this.currentTask() : undefined;
    if (task !== undefined && task !== this.tasks.group[0]) task.isSkipped = true;
  }

  /**
   * Like `skip`, but for a guard that the user wrote. It may hide a bug of the code, so the verdict
   * names the action.
   */
  holdBack(): void {
    if (this.isInMove) this.seen.heldBack.add(this.currentTask().action.type);
    this.skip();
  }

  private currentTask(): Task {
    const own = this.context.getStore()?.task;
    return (
      (own && this.tasks.group.includes(own) ? own : this.move.started.at(-1)) ??
      this.tasks.background()
    );
  }

  /**
   * A rejection fails the move in which it happens. The report names the call that rejected, if the
   * move's own text does not.
   */
  private watched(task: Task, call: Promise<void>): Promise<void> {
    return call.catch((error: unknown) => {
      const [first, second] = this.move.started;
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
  }

  /**
   * Records taken or owed steps until the end of the group.
   * @returns false if they are to be compared at once instead
   */
  report(kind: 'steps' | 'owed', steps: readonly Action[]): boolean {
    if (this.settings.overlap === undefined || !this.settings.isVirtual || !this.isInMove)
      return false;
    const task = this.currentTask();
    task[kind] = [...(task[kind] ?? []), ...steps];
    return true;
  }

  /**
   * Runs a callback that the code has passed to a wrapped function, as in `db.transaction(work)`.
   * Its own wrapped calls are held again.
   */
  callBack(call: () => unknown): unknown {
    return this.context.run({ task: this.context.getStore()?.task }, call);
  }

  /**
   * Holds a wrapped call until the search completes it. Calls that its target makes belong to it.
   */
  async intercept(text: () => string, perform: () => unknown): Promise<unknown> {
    const { task, inside } = this.context.getStore() ?? {};
    this.seen.isAsync ||= this.isInMove;
    if (this.isInMove && ++this.callsInMove > MAX_CALLS_IN_MOVE) {
      this.failure ??= {
        error: new Error(
          `it still calls ${text()} after ${grouped(MAX_CALLS_IN_MOVE)} wrapped calls, so it seems to poll for ever`,
        ),
      };
      // A loop that retries would catch a rejection.
      return new Promise(() => {});
    }
    if (this.settings.overlap === undefined || !this.isInMove || inside?.isRunning)
      return perform();
    return new Promise((resolve, reject) => {
      const run = async (): Promise<Result> => {
        try {
          const value = await perform();
          return {
            text: value === undefined ? 'returns' : `returns ${valueText(value)}`,
            deliver: () => resolve(value),
          };
        } catch (error) {
          return { text: `throws ${String(error)}`, deliver: () => reject(error) };
        }
      };
      this.held.push({ text: text(), task, pausesClock: this.clock.isAdvancing, run });
      this.pauseClock();
    });
  }

  private pauseClock(): void {
    this.clock.isPaused = this.held.some((call) => call.pausesClock && !call.isRunning);
  }

  private async complete(at: number, returns: boolean): Promise<void> {
    const { move } = this;
    const call = this.held[at];
    if (call === undefined) throw new Error('a call that was pending in an earlier run is missing');
    const task = this.ownerOf(call) ?? this.tasks.background();
    const hasRun = call.result !== undefined;
    move.text = () => moveText(task, call.text, 'runs');
    call.isRunning = true;
    this.pauseClock();
    const result =
      call.result ?? (await this.context.run({ task: call.task, inside: call }, call.run));
    call.result = result;
    call.isRunning = false;
    if (returns) {
      move.text = () => moveText(task, call.text, `${hasRun ? '' : 'runs and '}${result.text}`);
      this.held.splice(this.held.indexOf(call), 1);
      task.awaited(`${call.madeIn} ${call.text} ${result.text}`);
      result.deliver();
    }
    this.pauseClock();
  }

  /** Fires the timer that is due first. @throws the code's error */
  fireTimer(): void {
    const { group, tasks, settings } = this;
    const [timer] = this.clock.pending();
    if (timer === undefined)
      throw new Error('a timer that was pending in an earlier run is missing');
    if (settings.isVirtual && ++group.fired > MAX_FIRED)
      throw new Error(`${tasks.running?.text ?? 'a call'} ${STILL_RUNNING}`);
    if (settings.isVirtual && this.held.some((call) => !call.isRunning)) group.overtakes += 1;
    if (settings.overlap !== undefined) {
      const origin = this.timers.get(timer);
      const task = this.ownerOf(origin) ?? tasks.background();
      task.awaited(`${origin?.madeIn} fires`);
      this.move.text = () => moveText(task, `a timer of ${timer.delay} ms`, 'fires');
    }
    this.seen.longestFired = Math.max(this.seen.longestFired, timer.delay);
    this.clock.delay(timer);
    this.clock.fire(timer);
  }

  /** `world.advance`, or `world.stall` if `isStalled`. @throws TlaError */
  advance(milliseconds: number, isStalled: boolean): Promise<void> {
    const { isVirtual, firesTimers } = this.settings;
    if (!isVirtual || (firesTimers && this.isInMove))
      throw new TlaError(
        'config',
        `world.${isStalled ? 'stall' : 'advance'} needs \`clock: 'virtual'\` in the binding`,
      );
    if (this.isInMove) this.seen.ticks.add(this.currentTask().action.type);
    this.move.advanced = this.clock.advance(milliseconds, isStalled);
    return this.move.advanced;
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
    return task && (task.isRunning || (this.settings.isVirtual && this.tasks.group.includes(task)))
      ? task
      : undefined;
  }

  /**
   * Ends a move.
   * @returns its effects, with the group's calls if the system is quiet
   * @throws the code's error
   */
  finish(effects: Effects, system: Scheduled): Effects {
    const { settings, tasks, move, held, clock } = this;
    this.isInMove = false;
    // No time passes within a tick. And steps that are compared at once would have to cover both
    // calls.
    if (move.started.length > 1 && (move.advanced !== undefined || effects.steps !== undefined))
      move.isVoid = true;
    if (this.failure !== undefined) throw this.failure.error;
    this.seen.isAsync ||=
      settings.firesTimers && (clock.timers.size > 0 || this.seen.longestFired >= 0);
    if (settings.overlap === undefined) {
      for (const { delay } of clock.timers.values())
        this.seen.longestIdle = Math.max(this.seen.longestIdle, delay);
      if (settings.comparesResults) this.keepResult();
      return { ...effects, ...this.closeGroup() };
    }
    const stuck =
      settings.isVirtual || held.length + clock.timers.size > 0 ? undefined : tasks.running;
    if (stuck !== undefined)
      throw new Error(
        `${stuck.text} ${NEVER_RETURNS}. If it should wait for a later action, set \`clock: 'virtual'\``,
      );
    if (effects.steps !== undefined) this.group.isReported = true;
    if (!this.isBusy) {
      for (const { delay } of clock.timers.values())
        this.seen.longestLeft = Math.max(this.seen.longestLeft, delay);
      return {
        owed: tasks.owed(),
        ...effects,
        calls: this.group.isReported ? [] : tasks.calls(),
        ...this.closeGroup(),
      };
    }
    const fresh = this.pending().filter((one) => one.madeIn === undefined);
    const now = fresh.length === 0 ? '' : system.finalKey();
    for (const one of fresh) one.madeIn = now;
    return effects;
  }

  private closeGroup(): Effects {
    this.group = { fired: 0, overtakes: 0 };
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

  /** Describes the current move, unless the action's own text does. */
  text(): string | undefined {
    const { started, text, isLate } = this.move;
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
    this.isInMove = false;
    const at = this.held.findIndex((call) => !call.isRunning);
    if (at >= 0) return () => this.complete(at, true);
    const [timer] = this.tasks.running === undefined ? [] : this.clock.pending();
    return timer && (() => this.clock.fire(timer));
  }

  /** Lets code go on that polls with `setImmediate`, because the move would otherwise never end. */
  unblock(): void {
    const at = this.held.findIndex((call) => !call.isRunning);
    if (at >= 0) void this.complete(at, true);
    else if (this.awaitsTimer) this.fireTimer();
  }

  /** Describes the wrapped calls that have not returned. */
  heldCalls(): readonly string[] {
    return this.held.map(({ text }) => text);
  }

  /** The calls that wait for a later action, which stand for state that a key may not see. */
  waitingKey(): string {
    return JSON.stringify(this.tasks.waiting.map(({ action }) => action));
  }

  private pending(): readonly (Awaited & Partial<Held>)[] {
    return [...this.held, ...this.clock.pending().flatMap((timer) => this.timers.get(timer) ?? [])];
  }

  /**
   * Identifies the calls in progress. Only the order of timers counts, because the delays of a
   * retry may grow for ever.
   */
  key(): string {
    const { isVirtual } = this.settings;
    if (isVirtual && !this.isBusy) return '';
    const { all } = this.tasks;
    const pending = this.pending().map((one) => {
      const owner = this.ownerOf(one);
      return [
        owner && all.indexOf(owner),
        one.text,
        one.isRunning === true,
        one.result?.text,
        (owner ?? isVirtual) && one.madeIn,
      ];
    });
    const isActive = (task: Task): boolean =>
      task.isRunning ||
      (isVirtual && (task.isBackground || this.pending().some((one) => one.task === task)));
    const tasks = all.map((task) => task.key(isActive(task)));
    return digest(
      JSON.stringify([
        pending,
        tasks,
        this.group.isReported,
        this.group.overtakes,
        this.isTimeRead && this.clock.now,
      ]),
    );
  }
}

const STILL_RUNNING = `has not returned after ${MAX_FIRED} timers. If it should wait for a later action, set \`clock: 'virtual'\`, so that only \`world.advance\` fires timers`;

function moveText(task: Task, subject: string, verb: string): string {
  return `${task.isBackground ? '' : `${task.text}: `}${truncate(subject, 100)} ${truncate(verb, 110)}`;
}
