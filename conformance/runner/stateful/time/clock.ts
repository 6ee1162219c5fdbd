/**
 * A virtual clock, whose timers fire only when the runner says so. `clock-globals.ts` gives it to
 * unchanged code.
 */
import { AsyncResource } from 'node:async_hooks';
import { Random, TlaError } from '../../../checker/index.ts';

/** Node runs a timer with a longer delay as if it had none. */
const MAX_DELAY = 2 ** 31 - 1;
/**
 * After this many timers without delay in one action, each takes 1 ms, because a loop of them would
 * stop the clock.
 */
const MAX_INSTANT = 200;

/** Has the methods of Node's `Timeout`. */
export class Timer {
  readonly id: number;
  readonly callback: () => void;
  readonly delay: number;
  readonly repeats: boolean;
  due = 0;
  private readonly clock: Clock;
  private isClosed = false;
  private isReferenced = true;

  constructor(clock: Clock, id: number, callback: () => void, delay: number, repeats: boolean) {
    this.clock = clock;
    this.id = id;
    // `AsyncResource.bind` does the same, but is slow enough to show in a profile.
    const context = new AsyncResource('VirtualTimer');
    this.callback = () => context.runInAsyncScope(callback);
    this.delay = delay;
    this.repeats = repeats;
  }

  refresh(): this {
    this.due = this.clock.now + this.delay;
    this.clock.timers.delete(this.id);
    if (!this.isClosed) this.clock.timers.set(this.id, this);
    return this;
  }

  close(): this {
    this.isClosed = true;
    return this.refresh();
  }

  ref(): this {
    this.isReferenced = true;
    return this;
  }

  unref(): this {
    this.isReferenced = false;
    return this;
  }

  hasRef(): boolean {
    return this.isReferenced;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  [Symbol.toPrimitive](): number {
    return this.id;
  }
}

export class Clock {
  /** The milliseconds since the start. */
  now = 0;
  /** The timers that have yet to fire, by their ids. */
  readonly timers: Map<number, Timer> = new Map();
  /** Supplies `Math.random`, because delays often have jitter. */
  readonly random: Random;
  /** Set once the code has read the time or a random number, or has started a timer. */
  isUsed = false;
  /** While this is set, `advance` makes no progress. */
  isPaused = false;
  onSet: ((timer: Timer) => void) | undefined;
  /**
   * Asked when a timer becomes due. It returns the milliseconds for which the event loop is too
   * busy to fire any timer.
   */
  lateness: (() => number) | undefined;
  /** The number of timers so far, which is also the id of the last one. */
  made = 0;
  /** No timer fires before this time. Late timers keep their order, as they do in Node. */
  private busyUntil = 0;
  private instant = 0;
  /** The calls of `advance` that have not returned. */
  private readonly goals: { readonly time: number; readonly resolve: () => void }[] = [];

  constructor(random: Random = Random.forRun(1, 0)) {
    this.random = random;
  }

  set(callback: () => void, milliseconds: number, repeats: boolean = false): Timer {
    const asked = milliseconds >= 1 && milliseconds <= MAX_DELAY ? Math.trunc(milliseconds) : 0;
    const delay = asked || (repeats || ++this.instant > MAX_INSTANT ? 1 : 0);
    const timer = new Timer(this, ++this.made, callback, delay, repeats).refresh();
    this.isUsed = true;
    this.onSet?.(timer);
    return timer;
  }

  get hasHadTimer(): boolean {
    return this.made > 0;
  }

  get isAdvancing(): boolean {
    return this.goals.length > 0;
  }

  /** False if `step` has nothing to do. */
  get hasStep(): boolean {
    for (const { due } of this.timers.values()) if (due <= this.now) return true;
    return this.isAdvancing || this.instant > 0;
  }

  /** Identifies the time that is left for each timer, and for each call of `advance`. */
  key(): string {
    const times = [
      ...this.pending().map(({ due }) => Math.max(due, this.busyUntil)),
      ...this.goals.map(({ time }) => time),
    ];
    return times.map((time) => time - this.now).join();
  }

  /** Lets `lateness` decide whether a timer that becomes due is late. */
  delay(timer: Timer): void {
    if (timer.due > this.busyUntil) this.busyUntil = timer.due + (this.lateness?.() ?? 0);
  }

  /** The timers in the order in which they are due. */
  pending(): readonly Timer[] {
    return [...this.timers.values()].sort((a, b) => a.due - b.due);
  }

  /** Moves the time forward to a timer, and calls it. */
  fire(timer: Timer): void {
    this.now = Math.max(this.now, timer.due, this.busyUntil);
    if (timer.repeats) timer.refresh();
    else this.timers.delete(timer.id);
    timer.callback();
  }

  /**
   * Lets `step` move the time forward. The promise resolves when it has.
   * @param isStalled true if timers fire only at the end
   */
  advance(milliseconds: number, isStalled: boolean = false): Promise<void> {
    if (!Number.isFinite(milliseconds) || milliseconds < 0)
      throw new TlaError(
        'config',
        `world.${isStalled ? 'stall' : 'advance'} needs a number of milliseconds that is 0 or more, not ${milliseconds}`,
      );
    const time = (this.goals.at(-1)?.time ?? this.now) + milliseconds;
    if (isStalled) this.busyUntil = Math.max(this.busyUntil, time);
    return new Promise((resolve) => this.goals.push({ time, resolve }));
  }

  /**
   * Fires one timer that is due, or ends a call of `advance`.
   * @returns false if there is nothing to do
   */
  step(): boolean {
    const [timer] = this.pending();
    const goal = this.isPaused ? undefined : this.goals[0];
    const limit = goal?.time ?? this.now;
    const isDue = timer !== undefined && timer.due <= limit;
    if (isDue && goal !== undefined) this.delay(timer);
    if (isDue && this.busyUntil <= limit) this.fire(timer);
    else if (goal !== undefined) {
      this.now = goal.time;
      this.goals.shift()?.resolve();
    } else {
      this.instant = 0;
      return false;
    }
    return true;
  }
}
