/**
 * Decides how long a scheduler step waits for real I/O. Nothing tells a slow reply from one that
 * needs another step, as when a query waits for a row lock, or a request for a server whose store
 * is wrapped. So the wait depends on what else could happen.
 *
 * While other steps are possible, a wrong guess only changes the schedule, and the wait is brief.
 * If there is no other step, the call would count as waiting for a later action, and a wrong guess
 * would blame correct code. So that wait lasts for the binding's whole `timeout`, until calls of
 * this action have been seen to outlast it.
 */
import type { HeldCalls } from './held-calls.ts';
import type { Tasks } from './tasks.ts';

/** In milliseconds. A failure is confirmed with the patient waits. */
const BRIEF = { usual: 5, patient: 100 } as const;
const AFTER_OUTLASTING = { usual: 50, patient: 1000 } as const;
/** A call with a pending timer may be asleep, or the timer may be the time limit of its request. */
const BEFORE_TIMER = 1000;

export class Patience {
  private readonly tasks: Tasks;
  private readonly held: HeldCalls;
  /** The types of the actions whose calls have outlasted a long wait, in any system. */
  private readonly outlasting: Set<string>;
  private readonly mode: 'usual' | 'patient';
  /** The number of this group's calls that seem to wait for another call inside the code. */
  private queued = 0;

  constructor(tasks: Tasks, held: HeldCalls, outlasting: Set<string>, isPatient: boolean) {
    this.tasks = tasks;
    this.held = held;
    this.outlasting = outlasting;
    this.mode = isPatient ? 'patient' : 'usual';
  }

  /** The milliseconds of silence after which the step ends. Infinity stands for the `timeout`. */
  milliseconds(hasTimer: boolean): number {
    const { held, mode } = this;
    const hasSteps = held.parked.length > 0;
    const isExpected =
      held.all.some((call) => call.isInFlight) || this.unparked > (hasSteps ? this.queued : 0);
    // A reply to this group may also wake a call of an earlier one.
    if (!isExpected) return this.tasks.waiting.some((task) => task.isRunning) ? BRIEF[mode] : 0;
    if (hasSteps) return BRIEF[mode];
    if (this.runningTypes.every((type) => this.outlasting.has(type))) return AFTER_OUTLASTING[mode];
    return hasTimer ? BEFORE_TIMER : Infinity;
  }

  /** Call this if a wait has ended without a reply. */
  giveUp(): void {
    const { held } = this;
    if (held.parked.length === 0) for (const type of this.runningTypes) this.outlasting.add(type);
    else held.block();
    this.queued = Math.max(0, this.unparked);
  }

  endGroup(): void {
    this.queued = 0;
  }

  private get runningTypes(): readonly string[] {
    return this.tasks.group.filter((task) => task.isRunning).map(({ action }) => action.type);
  }

  /**
   * The number of running calls that wait for no step. Calls are only counted, because a wrapped
   * call in a server does not show which request it serves.
   */
  private get unparked(): number {
    return this.runningTypes.length - this.held.parked.length;
  }
}
