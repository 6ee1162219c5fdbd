/**
 * Runs the steps of a replay on a stateful system. One system for each node is kept for as long as
 * each step follows the one before, so that a trace takes linear time. An oracle judges the
 * results, by a specification or by the states of the trace.
 */
import { stopwatch } from '../../support/index.ts';
import type { Coroutine } from '../compare/coroutine.ts';
import type { Action, Driver, Reply, Request } from '../stateful/contract/contract.ts';

/** A step of the code, linked to the step before it, so that a path grows in constant time. */
export interface Step {
  /** Undefined for `create`. */
  readonly action: Action | undefined;
  readonly before: this | undefined;
  /** Set if the system is a node of a network. */
  readonly node?: string | undefined;
}

/** Returns true if a step has the right result. */
export type Oracle<S> = (step: S, seen: Reply['state']) => boolean;

export interface Taken<S> {
  readonly step: S;
  /** Undefined if only a search can tell the result; see `Driver.advance`. */
  readonly seen: Reply['state'] | undefined;
}

export class Follower {
  /** True once a kept system has had a timer that nothing fires. */
  hasIdleTimers = false;
  private readonly driver: Driver;
  /** The last step of each system that the driver keeps, by its node. */
  private readonly kept: Map<string | undefined, Step> = new Map();
  private readonly seconds: () => number = stopwatch();

  constructor(driver: Driver) {
    this.driver = driver;
  }

  /**
   * Takes steps on the kept systems, wherever those are.
   * @returns the first step that the oracle rejects, or that needs a search
   */
  *follow<S extends Step>(
    steps: Iterable<S>,
    isRight: Oracle<S>,
    wantsKey: boolean = false,
  ): Coroutine<Taken<S> | undefined> {
    for (const step of steps) {
      const seen = yield* this.advance(step, wantsKey);
      if (seen === undefined || !isRight(step, seen)) return { step, seen };
    }
    return undefined;
  }

  /** Like `follow`, for the steps that bring the kept system to a step, or else a new system. */
  reach<S extends Step>(last: S, isRight: Oracle<S>): Coroutine<Taken<S> | undefined> {
    return this.follow(stepsTo(last, this.kept.get(last.node)), isRight);
  }

  /**
   * Takes a step after its path, and leaves its result to the caller.
   * @returns an earlier step if `reach` stops there
   */
  *take<S extends Step>(
    step: S,
    isRight: Oracle<S>,
    wantsKey: boolean = false,
  ): Coroutine<Taken<S>> {
    const stop = step.before && (yield* this.reach(step.before, isRight));
    return stop ?? { step, seen: yield* this.advance(step, wantsKey) };
  }

  /** Notes that the last step of a node has changed nothing, so that it is still at this step. */
  stayAt(step: Step): void {
    this.kept.set(step.node, step);
  }

  /** Answers requests on new systems. The kept ones end first, because they may hold a port. */
  *search(requests: readonly Request[]): Coroutine<readonly Reply[]> {
    yield* this.release(false);
    // A child process answers only after the whole path, which the replay has had time to take.
    const extraSeconds = Math.floor(2 * this.seconds());
    return yield* this.driver.run(requests.map((request) => ({ extraSeconds, ...request })));
  }

  *release(hasFailed: boolean): Coroutine<void> {
    this.kept.clear();
    if (this.driver.release !== undefined) yield* this.driver.release(hasFailed);
  }

  private *advance(step: Step, wantsKey: boolean): Coroutine<Reply['state'] | undefined> {
    const { driver, kept } = this;
    const seen = driver.advance && (yield* driver.advance(step.node, step.action, wantsKey));
    if (seen === undefined) kept.delete(step.node);
    else kept.set(step.node, step);
    this.hasIdleTimers ||= driver.hasIdleTimer === true;
    return seen;
  }
}

/** The path to a step. If it leads through `start`, only the steps after that are returned. */
export function stepsTo<S extends Step>(last: S, start?: Step): readonly S[] {
  const steps: S[] = [];
  for (let step: S | undefined = last; step !== undefined && step !== start; step = step.before)
    steps.push(step);
  return steps.reverse();
}

export function actionsTo(last: Step): readonly Action[] {
  return stepsTo(last).flatMap(({ action }) => action ?? []);
}
