/** Marks the error of a call that has reached the binding's `timeout`. A slow host can cause it. */
import { isAnyError } from '../../../support/index.ts';

/** A mark works where `instanceof` would not: a binding may import another copy of this module. */
const TIMED_OUT = Symbol.for('lockstep.timedOut');

export function asTimeout(error: Error): Error {
  return Object.assign(error, { [TIMED_OUT]: true });
}

/** Whether an error or its cause has the mark. */
export function isTimeout(error: unknown): boolean {
  const hasMark = (one: unknown): boolean => isAnyError(one) && TIMED_OUT in one;
  return hasMark(error) || (isAnyError(error) && hasMark(error.cause));
}
