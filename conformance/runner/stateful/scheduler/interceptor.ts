/** The scheduler, as the wrappers of `world.wrap` see it. */
import type { Scheduling } from '../contract/contract.ts';
import type { Held } from './held-calls.ts';
import type { Seen } from './seen.ts';

export type Holding = Partial<Pick<Held, 'queue' | 'isOpen'>>;

export interface Interceptor {
  readonly settings: Scheduling;
  readonly seen: Seen;
  /** Outside of steps, as in `create` and `read`, wrapped calls run at once. */
  readonly isInStep: boolean;
  /** True if a wrapped call that is made now waits for a step. */
  readonly holdsCalls: boolean;
  /**
   * Counts a wrapped call.
   * @returns false if the step has made so many that it fails
   */
  admit(text: () => string): boolean;
  /** @returns undefined if the call is to run at once */
  hold(text: () => string, perform: () => unknown, how?: Holding): Held | undefined;
  /** Runs a held call now. Only its result waits for a step. */
  runNow(call: Held): void;
  /**
   * Runs a call at once. If it returns a promise, the code gets the result only in a later step.
   * @param isWhole true if the wrapped calls that it makes are parts of it, and run at once
   */
  holdResult(text: () => string, perform: () => unknown, isWhole?: boolean): unknown;
  /** Runs the target of a held call ahead of its step. */
  inside<T>(call: Held, perform: () => T): T;
  /** Forgets a call that has turned out to be synchronous. */
  release(call: Held): void;
  /**
   * Returns a function that runs a callback of the current wrapped call, as in
   * `db.transaction(work)`. The callback's own wrapped calls are held again.
   */
  caller(): (callback: () => unknown) => unknown;
}
