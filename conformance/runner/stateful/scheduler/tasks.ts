/**
 * The scheduler's record of calls. A task is one call of a handler, and a group is the tasks that
 * overlap.
 */

import {
  type Action,
  BACKGROUND,
  type Call,
  type Effects,
  type Json,
} from '../contract/contract.ts';
import type { ActionText } from '../values/action-text.ts';

/**
 * Further repetitions count as a loop that changes nothing. Without this limit, code that polls
 * would have infinitely many states.
 */
const MAX_REPEATS = 3;

export class Task {
  readonly action: Action;
  /** The tasks of its group that had returned before it started. */
  readonly after: readonly Task[];
  /** True until the handler's own promise has settled. */
  isPending = false;
  /** The number of its pending calls in `world.calls`. */
  tracked = 0;
  /**
   * True if it has left work behind without a promise for it, as a function with a callback does.
   * Its end is then unknown.
   */
  isDetached = false;
  /** True if it has called `world.advance`. */
  advancesTime = false;
  /** True if the binding held it back while another call was in progress. */
  isSkipped = false;
  /** With `returns`, its result. It stays undefined for `UNCHANGED`. */
  result: Json | undefined;
  /** The steps that it has reported with `world.took` and `world.owes`. */
  steps: readonly Action[] | undefined;
  owed: readonly Action[] | undefined;
  private readonly earlier: readonly Task[];
  private readonly actionText: ActionText;
  /** What it has awaited so far. This stands for its local variables, which no key can see. */
  private readonly trail: string[] = [];
  /** How often it has repeated an entry of its trail, as in a loop that retries. */
  private repeats = 0;

  constructor(action: Action, earlier: readonly Task[], actionText: ActionText) {
    this.actionText = actionText;
    this.action = action;
    this.earlier = earlier;
    this.after = this.isBackground
      ? []
      : earlier.filter((task) => !task.isRunning && !task.isDetached && !task.isBackground);
  }

  get isRunning(): boolean {
    return this.isPending || this.tracked > 0;
  }

  get isBackground(): boolean {
    return this.action.type === BACKGROUND;
  }

  /** Its name in reports. */
  get text(): string {
    const { actionText } = this;
    const own = actionText(this.action);
    const twins = this.earlier.filter(({ action }) => actionText(action) === own).length;
    return twins === 0 ? own : `${own} #${twins + 1}`;
  }

  awaited(entry: string): void {
    if (this.trail.includes(entry)) this.repeats = Math.min(this.repeats + 1, MAX_REPEATS);
    else this.trail.push(entry);
  }

  /** @param isActive true if its code may still run, so that its local variables matter */
  key(isActive: boolean): unknown {
    const { action, isRunning, isDetached, isSkipped, result, steps, owed } = this;
    const after = this.after.map((task) => this.earlier.indexOf(task));
    return [
      action,
      after,
      isRunning,
      isDetached,
      isSkipped,
      { result },
      steps,
      owed,
      isActive && [this.repeats, ...this.trail],
    ];
  }
}

export class Tasks {
  group: readonly Task[] = [];
  /** The tasks of earlier groups that were still running when the last group ended. */
  waiting: readonly Task[] = [];
  readonly actionText: ActionText;

  constructor(actionText: ActionText) {
    this.actionText = actionText;
  }

  get all(): readonly Task[] {
    return this.waiting.length === 0 ? this.group : [...this.group, ...this.waiting];
  }

  get running(): Task | undefined {
    return this.all.find((task) => task.isRunning);
  }

  add(action: Action): Task {
    const task = new Task(action, this.group, this.actionText);
    this.group = [...this.group, task];
    return task;
  }

  /** The task that stands for all work that no call awaits. */
  background(): Task {
    return this.group.find((task) => task.isBackground) ?? this.add({ type: BACKGROUND });
  }

  /**
   * The calls for which a serial order must exist. Each reported step counts as a call, so the
   * steps of two tasks may interleave.
   */
  calls(): readonly Call[] {
    const calls: Call[] = [];
    const lastOf = new Map<Task, number>();
    const resumed = this.waiting.filter(({ result }) => result !== undefined);
    for (const task of this.group) {
      let after = task.after.flatMap((earlier) => lastOf.get(earlier) ?? []);
      const actions = task.steps ?? [task.action];
      for (const [i, action] of actions.entries()) {
        const result = i === actions.length - 1 ? task.result : undefined;
        const keepsResult =
          result === undefined && resumed.length === 0 && task.steps === undefined;
        lastOf.set(
          task,
          calls.push({
            action,
            after,
            isReported: task.steps !== undefined,
            isSkipped: task.isSkipped,
            result,
            keepsResult,
          }) - 1,
        );
        after = [calls.length - 1];
      }
    }
    return [
      ...calls,
      ...resumed.map(({ result }) => ({ action: { type: BACKGROUND }, after: [], result })),
    ];
  }

  /**
   * The steps that all calls of the group require. A step that only one call requires may be
   * enabled again by the other call.
   */
  owed(): readonly Action[] | undefined {
    const [first, ...others] = this.group.filter((task) => !task.isBackground);
    return first?.owed?.filter((step) =>
      others.every(({ owed }) =>
        owed?.some((other) => JSON.stringify(other) === JSON.stringify(step)),
      ),
    );
  }

  /** Ends the group. */
  close(): Pick<Effects, 'waits' | 'resumes'> {
    const { group, waiting } = this;
    this.group = [];
    this.waiting = [...waiting, ...group].filter((task) => task.isRunning);
    if (waiting.length + this.waiting.length === 0) return {};
    for (const task of this.waiting) task.result = undefined;
    return {
      waits: group.filter((task) => task.isPending).map(({ action }) => action),
      resumes: waiting.filter((task) => !task.isRunning).map(({ action }) => action),
    };
  }
}
