/**
 * Lets the runner choose the order in which awaited calls complete. A wrapped call runs at one moment and returns at the same or a
 * later one, as with a remote database. Calls of `act` that overlap form a group, which is compared when all of them have returned.
 */
import type { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate } from 'node:timers/promises';
import { inspect } from 'node:util';
import { truncate } from '../../support/index.ts';
import { typedAs } from '../compare/cast.ts';
import { type Action, BACKGROUND, type Call } from './contract.ts';
import { actionText } from './graph.ts';
import { digest } from './key.ts';
import { NEVER_RETURNS } from './stuck.ts';

/** A function whose result must be awaited, or an object with such methods. */
export type Awaitable<T> = T extends (...args: infer P) => infer R
  ? (...args: P) => Promise<Awaited<R>>
  : T extends Iterable<unknown> | Date
    ? T
    : { [K in keyof T]: Awaitable<T[K]> };

/** One call of `act`. */
export interface Task extends Call {
  /** Its name in reports. */
  readonly text: string;
  isRunning: boolean;
  /** What it has awaited so far. This stands for its local variables, which no key can see. */
  readonly trail: Set<string>;
  /** How often it has repeated an entry of its trail, as in a loop that retries. */
  repeats: number;
}

/** A wrapped call or a timer that has not completed. */
interface Pending {
  readonly id: number;
  readonly text: string;
  readonly task: Task | undefined;
  /** For a timer, the time at which it fires. */
  readonly due: number | undefined;
  /** The system's key when the call was made. */
  madeIn: string | undefined;
  run(): Promise<Result>;
  result: Result | undefined;
}

interface Result {
  readonly text: string;
  deliver(): void;
}

/** The field that marks an action as the completion of a pending call. Its value is the call's position. */
const PENDING = '#pending';
const PHASE = '#phase';

/** No call starts while this many timers are pending, or they could pile up without bound. */
const MAX_TIMERS = 6;

/** Further repetitions count as a loop that changes nothing. Without this limit, code that polls would have infinitely many states. */
const MAX_REPEATS = 3;

export class Scheduler {
  /** The target of each wrapper. */
  readonly targets: Map<object, object> = new Map();
  private readonly concurrency: number;
  private readonly currentTask: AsyncLocalStorage<Task>;
  private tasks: Task[] = [];
  private readonly pending: Pending[] = [];
  private made = 0;
  private time = 0;
  private isTimeRead = false;
  /** Outside of actions, as in `create` and `read`, wrapped calls run at once. */
  private isInAction = false;
  /** Set once the current group has reported its own steps. */
  private isReported = false;
  private failure: { readonly error: unknown } | undefined;

  /** @param currentTask finds the call of `act` that makes a wrapped call */
  constructor(concurrency: number, currentTask: AsyncLocalStorage<Task>) {
    this.currentTask = currentTask;
    this.concurrency = concurrency;
  }

  get isBusy(): boolean {
    return this.tasks.some((task) => task.isRunning);
  }

  wrap<T extends object>(name: string, target: T): Awaitable<T> {
    return typedAs(this.wrapped(name, target, undefined));
  }

  /** Also wraps nested objects, for clients such as `db.account.get()`. */
  private wrapped(name: string, x: unknown, self: unknown): unknown {
    if (typeof x === 'function') {
      const wrapper = (...args: readonly unknown[]): unknown => this.call(name, args, () => Reflect.apply(x, self, args));
      this.targets.set(wrapper, x);
      return wrapper;
    }
    if (typeof x !== 'object' || x === null || (self !== undefined && Object.prototype.toString.call(x) !== '[object Object]')) return x;
    // A proxy of the target itself could not replace the methods of a frozen object.
    const wrapper = new Proxy({}, { get: (_, field) => this.wrapped(`${name}.${String(field)}`, Reflect.get(x, field), x) });
    this.targets.set(wrapper, x);
    return wrapper;
  }

  private async call(name: string, args: readonly unknown[], perform: () => unknown): Promise<unknown> {
    if (!this.isInAction) return perform();
    return new Promise((resolve, reject) => {
      this.add(`${name}(${args.map(valueText).join(', ')})`, undefined, async () => {
        // Calls that the target makes belong to this one.
        this.isInAction = false;
        try {
          const value = await perform();
          return { text: value === undefined ? 'returns' : `returns ${valueText(value)}`, deliver: () => resolve(value) };
        } catch (error) {
          return { text: `throws ${String(error)}`, deliver: () => reject(error) };
        } finally {
          this.isInAction = true;
        }
      });
    });
  }

  setTimeout(callback: () => void, milliseconds: number): number {
    const result = { text: 'fires', deliver: callback };
    return this.add(`a timer of ${milliseconds} ms`, this.time + Math.max(0, milliseconds || 0), async () => result);
  }

  clearTimeout(timer: number | undefined): void {
    const at = this.pending.findIndex(({ id, due }) => id === timer && due !== undefined);
    if (at >= 0) this.pending.splice(at, 1);
  }

  now(): number {
    this.isTimeRead = true;
    return this.time;
  }

  private add(text: string, due: number | undefined, run: Pending['run']): number {
    this.made += 1;
    this.pending.push({ id: this.made, text, task: this.currentTask.getStore(), due, madeIn: undefined, run, result: undefined });
    return this.made;
  }

  /** The actions that are possible now: the completions, and `own` if another call may start. */
  actions(own: readonly Action[]): readonly Action[] {
    const soonest = Math.min(...this.pending.map(({ due }) => due ?? Infinity));
    const firstTimer = this.pending.find(({ due }) => due === soonest);
    const completions = this.pending.flatMap((one, i) => {
      const type = one.task?.isRunning === true ? one.task.action.type : BACKGROUND;
      if (one.due !== undefined && one !== firstTimer) return [];
      const phases = one.due === undefined && one.result === undefined ? ['return', 'run'] : ['return'];
      return phases.map((phase) => ({ type, [PENDING]: i, [PHASE]: phase }));
    });
    const timers = this.pending.filter(({ due }) => due !== undefined).length;
    const unawaited = this.pending.filter(({ due, task }) => due === undefined && task?.isRunning !== true).length;
    if (Math.max(this.tasks.length, unawaited) >= this.concurrency || timers >= MAX_TIMERS) return completions;
    // A race between different calls is easier to read, so it should be found first.
    const isStarted = (action: Action): number => Number(this.tasks.some((task) => actionText(task.action) === actionText(action)));
    return [...own.toSorted((a, b) => isStarted(a) - isStarted(b)), ...completions];
  }

  /** Starts a call or completes a pending one, and waits until nothing more can happen. @returns the text for reports @throws the code's error */
  async step(action: Action, act: () => unknown): Promise<string> {
    const at = action[PENDING];
    this.isInAction = true;
    try {
      const taken = typeof at === 'number' ? await this.complete(at, action[PHASE] === 'return') : this.start(action, act);
      await setImmediate();
      const text = typeof taken === 'string' ? taken : `${taken.text}${taken.isRunning ? ' starts' : ''}`;
      if (this.failure !== undefined) throw this.failure.error;
      const stuck = this.pending.length === 0 ? this.tasks.find((task) => task.isRunning) : undefined;
      if (stuck === undefined) return text;
      throw new Error(`${stuck.text} ${NEVER_RETURNS}`);
    } finally {
      this.isInAction = false;
    }
  }

  private start(action: Action, act: () => unknown): Task {
    const task = this.join(action, true);
    const fail = (error: unknown): void => {
      this.failure ??= { error };
    };
    const end = (): void => {
      task.isRunning = false;
    };
    void this.currentTask.run(task, async () => act()).then(end, fail);
    return task;
  }

  private join(action: Action, isRunning: boolean): Task {
    const after = this.tasks.flatMap((task, i) => (task.isRunning || task.action.type === BACKGROUND ? [] : [i]));
    const twins = this.tasks.filter((task) => actionText(task.action) === actionText(action)).length;
    const text = `${actionText(action)}${twins === 0 ? '' : ` #${twins + 1}`}`;
    const task = { action, text, after: isRunning ? after : [], isRunning, trail: new Set<string>(), repeats: 0 };
    this.tasks.push(task);
    return task;
  }

  private async complete(at: number, returns: boolean): Promise<string> {
    const one = this.pending[at];
    if (one === undefined) throw new Error('a call that was pending in an earlier run is missing');
    const task = one.task?.isRunning === true ? one.task : undefined;
    if (task === undefined && !this.tasks.some(({ action }) => action.type === BACKGROUND)) this.join({ type: BACKGROUND }, false);
    const text = `${task === undefined ? '' : `${task.text}: `}${truncate(one.text, 100)}`;
    const hasRun = one.result !== undefined;
    one.result ??= await one.run();
    if (!returns) return `${text} runs`;
    this.pending.splice(this.pending.indexOf(one), 1);
    this.time = one.due ?? this.time;
    const entry = `${one.madeIn} ${one.due === undefined ? one.text : ''} ${one.result.text}`;
    if (task?.trail.has(entry) === true) task.repeats = Math.min(task.repeats + 1, MAX_REPEATS);
    task?.trail.add(entry);
    const { deliver } = one.result;
    if (task === undefined) deliver();
    else this.currentTask.run(task, deliver);
    return `${text} ${hasRun || one.due !== undefined ? '' : 'runs and '}${truncate(one.result.text, 100)}`;
  }

  /** Ends a step. @param isReported true if the step reported its own steps @returns the group of calls, if its last call has returned */
  settle(key: () => string, isReported: boolean): readonly Call[] | undefined {
    const fresh = this.pending.filter((one) => one.madeIn === undefined);
    const now = fresh.length === 0 ? '' : key();
    for (const one of fresh) one.madeIn = now;
    this.isReported ||= isReported;
    if (this.isBusy) return undefined;
    const calls = this.isReported ? [] : this.tasks.map(({ action, after }) => ({ action, after }));
    this.tasks = [];
    this.isReported = false;
    return calls;
  }

  /** Describes the wrapped calls that have not returned. */
  calls(): readonly string[] {
    return this.pending.flatMap(({ text, due }) => (due === undefined ? [text] : []));
  }

  /** Identifies the calls in progress. */
  key(): string {
    const pending = this.pending.map(({ text, task, due, madeIn, result }) => {
      const owner = task?.isRunning === true ? this.tasks.indexOf(task) : -1;
      // Only the order of timers counts, because the delays of a retry may grow for ever.
      const what = due === undefined ? [text, result?.text] : this.pending.filter((other) => (other.due ?? due) < due).length;
      return JSON.stringify([owner, what, owner < 0 ? '' : madeIn]);
    });
    const tasks = this.tasks.map(({ action, after, isRunning, trail, repeats }) => [action, after, isRunning && [repeats, ...trail]]);
    return digest(JSON.stringify([pending, tasks, this.isReported, this.isTimeRead && this.time]));
  }
}

function valueText(value: unknown): string {
  return inspect(value, { breakLength: Infinity, compact: true, depth: 6 });
}
