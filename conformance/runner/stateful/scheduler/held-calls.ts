/**
 * The wrapped calls of one system that have not returned. A call is held, then runs, and then has a
 * result. The scheduler decides when it runs, and when the code gets that result.
 *
 * A call to a real database may run without an end, because it waits for a lock that another call
 * holds. Such a call is blocked: its step ends, so that the other call can go on, and a later step
 * waits for it again. That step is offered whether or not the reply has come, because the steps of
 * a race must not depend on the speed of the machine.
 */
import { type AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import type { Clock } from '../time/clock.ts';
import type { Task } from './tasks.ts';
import { valueText } from './value-text.ts';

/** Follows the code through its callbacks, to tell on whose behalf it runs. */
export interface Context {
  readonly task: Task | undefined;
  /** Set inside the target of a wrapped call, whose own wrapped calls run at once. */
  readonly inside?: Held;
  /** Set in code that a wrapped call waits for, and whose wrapped calls are held again. */
  readonly parent?: Held | undefined;
}

/** A wrapped call or a timer. */
export interface Awaited {
  readonly task: Task | undefined;
  /** The system's key after the step that made it. */
  madeIn?: string;
}

interface Result {
  readonly text: string;
  deliver(): void;
}

export class Held implements Awaited {
  readonly text: string;
  readonly task: Task | undefined;
  /**
   * True if it was made while the time moved. The time then waits for it, or every later timer of
   * that tick would be late.
   */
  readonly pausesClock: boolean;
  madeIn?: string;
  /** Calls with the same queue run and return in their order. */
  queue: object | undefined;
  /**
   * True if it may be the user's own code, so that the wrapped calls that it makes are held too.
   */
  isOpen = false;
  /** True if it has run as soon as the code made it. */
  hasRunAtOnce = false;
  /** The caller's async context, in which the code may keep its current transaction. */
  readonly scope: AsyncResource = new AsyncResource('HeldCall');
  /** True once a report would have shown its arguments. */
  isShown = false;
  isRunning = false;
  isBlocked = false;
  /** True if it is blocked, and nothing has happened since then that could have freed it. */
  hasJustWaited = false;
  /** True if it waits for code that has made wrapped calls of its own, as a transaction does. */
  hasChildren = false;
  result: Result | undefined;
  /** Called when it has a result, if the current step lets it return. */
  onResult: (() => void) | undefined;
  readonly promise: Promise<unknown>;
  resolve: (value: unknown) => void = () => {};
  private reject: (error: unknown) => void = () => {};
  private readonly perform: () => unknown;

  constructor(text: string, perform: () => unknown, task: Task | undefined, pausesClock: boolean) {
    this.text = text;
    this.perform = perform;
    this.task = task;
    this.pausesClock = pausesClock;
    this.promise = new Promise((resolve, reject) => {
      this.resolve = resolve;
      this.reject = reject;
    });
  }

  /** True if only a step of the scheduler lets it go on. */
  get needsStep(): boolean {
    return !this.isRunning || this.isBlocked;
  }

  /** True if it runs, and waits for nothing that the scheduler holds. */
  get isInFlight(): boolean {
    return !this.needsStep && !this.hasChildren;
  }

  async outcome(): Promise<Result> {
    try {
      const value = await this.perform();
      return {
        text: value === undefined ? 'returns' : `returns ${valueText(value)}`,
        deliver: () => this.resolve(value),
      };
    } catch (error) {
      return { text: `throws ${String(error)}`, deliver: () => this.reject(error) };
    }
  }
}

export class HeldCalls {
  /** Oldest first. */
  readonly all: Held[] = [];
  private readonly clock: Clock;
  private readonly context: AsyncLocalStorage<Context>;

  constructor(clock: Clock, context: AsyncLocalStorage<Context>) {
    this.clock = clock;
    this.context = context;
  }

  /** The calls that only a step lets go on. */
  get parked(): readonly Held[] {
    return this.all.filter((call) => call.needsStep);
  }

  /** The calls that a step may resume. Waiting for the same call again would only cost time. */
  get resumable(): readonly Held[] {
    const { parked } = this;
    const first = parked.filter(
      (call) =>
        call.queue === undefined || call === parked.find(({ queue }) => queue === call.queue),
    );
    const hopeful = first.filter((call) => !call.hasJustWaited);
    return hopeful.length > 0 ? hopeful : first;
  }

  /** Call this when code has run, which may free a blocked call. */
  noteProgress(): void {
    for (const call of this.all) call.hasJustWaited = false;
  }

  add(call: Held): void {
    const parent = this.context.getStore()?.parent;
    if (parent !== undefined) parent.hasChildren = true;
    this.all.push(call);
    this.pauseClock();
  }

  remove(call: Held): void {
    if (this.all.includes(call)) this.all.splice(this.all.indexOf(call), 1);
    this.pauseClock();
  }

  /**
   * Runs a call unless it has begun.
   * @param onReturn if given, the code gets the result as soon as there is one
   */
  async resume(call: Held, onReturn?: (result: string) => void): Promise<void> {
    call.isBlocked = false;
    call.onResult =
      onReturn &&
      (() => {
        this.remove(call);
        this.noteProgress();
        onReturn(call.result?.text ?? '');
        call.result?.deliver();
      });
    if (call.isRunning) return;

    if (call.result === undefined) {
      call.isRunning = true;
      this.noteProgress();
      this.pauseClock();
      const context = { task: call.task, ...(call.isOpen ? { parent: call } : { inside: call }) };
      call.result = await call.scope.runInAsyncScope(() =>
        this.context.run(context, () => call.outcome()),
      );
      call.isRunning = false;
      this.pauseClock();
    }
    call.onResult?.();
  }

  /** Gives up waiting for the calls in flight, in favour of other steps. */
  block(): void {
    for (const call of this.all.filter(({ isInFlight }) => isInFlight)) {
      call.isBlocked = true;
      call.hasJustWaited = true;
      call.onResult = undefined;
    }
  }

  private pauseClock(): void {
    this.clock.isPaused = this.all.some((call) => call.pausesClock && !call.isRunning);
  }
}
