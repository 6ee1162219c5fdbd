/**
 * Runs the paths of a replay on a live system. One system is kept for as long as each step follows
 * the one before, so that a trace takes linear time. The caller judges the results, by a
 * specification or by the states of the trace.
 */
import { type Action, type Driver, isFailure, type Reply } from '../adapters/contract/contract.ts';
import type { Coroutine } from '../compare/coroutine.ts';

/** A step of the code, linked to the step before it, so that a path grows in constant time. */
export interface Step {
  /** Undefined for `create`. */
  readonly action: Action | undefined;
  readonly before: this | undefined;
}

/** Undefined if only a search can tell the result; see `Driver.advance`. */
type Seen = Reply['state'] | undefined;

export class Follower {
  /** True once a kept system has had a timer that nothing fires. */
  hasIdleTimers = false;
  private readonly driver: Driver;
  /** The last step of the system that the driver keeps. */
  private kept: Step | undefined;

  constructor(driver: Driver) {
    this.driver = driver;
  }

  isAt(step: Step | undefined): boolean {
    return this.kept === step;
  }

  /** Takes a step on the kept system, wherever that is. */
  *advance(step: Step, wantsKey: boolean = false): Coroutine<Seen> {
    const { driver } = this;
    const seen = driver.advance && (yield* driver.advance(step.action, wantsKey));
    this.kept = seen && step;
    this.hasIdleTimers ||= driver.hasIdleTimer === true;
    return seen;
  }

  /**
   * Brings the kept system to a step, or else a new system.
   * @returns false if a step on the way fails, or needs a search
   */
  *reach(last: Step): Coroutine<boolean> {
    for (const step of this.isAt(last) ? [] : stepsTo(last)) {
      const seen = yield* this.advance(step);
      if (seen === undefined || isFailure(seen)) return false;
    }
    return true;
  }

  /**
   * Tries each action after a step, on new systems. The kept system ends first, because they may
   * need its port or file.
   */
  *search(step: Step, next: readonly Action[], extraSeconds: number = 0): Coroutine<Reply> {
    yield* this.release(false);
    const path = actionsTo(step);
    const [reply] = yield* this.driver.run([{ node: undefined, path, next, extraSeconds }]);
    return reply ?? { state: { error: 'no reply' }, next: [] };
  }

  *release(hasFailed: boolean): Coroutine<void> {
    this.kept = undefined;
    if (this.driver.release !== undefined) yield* this.driver.release(hasFailed);
  }
}

export function stepsTo<S extends Step>(last: S): readonly S[] {
  const steps: S[] = [];
  for (let step: S | undefined = last; step !== undefined; step = step.before) steps.push(step);
  return steps.reverse();
}

export function actionsTo(last: Step): readonly Action[] {
  return stepsTo(last).flatMap(({ action }) => action ?? []);
}
