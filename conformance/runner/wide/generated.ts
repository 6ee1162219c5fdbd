/**
 * Tests the states of a binding's arbitrary, and shrinks the first that fails. Only this file and
 * drawn.ts load fast-check.
 */
import { type Arbitrary, check, PreconditionFailure, property } from 'fast-check';
import { usageError } from '../../checker/index.ts';
import { messageOf } from '../../support/index.ts';
import { typedAs } from '../compare/cast.ts';
import type { StateArbitrary } from '../compare/wide.ts';

export { drawn } from './drawn.ts';

/** Shrinking stops after this many attempts, so that the result is the same on every host. */
const MAX_ATTEMPTS = 1500;

export interface StateTests<S> {
  /** Tests a new state. */
  passes(state: S): boolean;
  /** Tests a smaller form of the state that has failed. */
  stillFails(state: S): boolean;
}

/**
 * Returns a small state that fails, or undefined if all pass. An exception from a test is thrown
 * again, and not shrunk.
 */
export function failingState<S>(
  arbitrary: StateArbitrary<S>,
  { count, seed }: { readonly count: number; readonly seed: number },
  tests: StateTests<S>,
): { readonly state: S } | undefined {
  let failing: { readonly state: S } | undefined;
  let thrown: { readonly error: unknown } | undefined;
  let attempts = 0;
  const holds = (state: S): boolean => {
    if (failing !== undefined && ++attempts > MAX_ATTEMPTS) throw new PreconditionFailure(true);
    try {
      if (failing === undefined ? tests.passes(state) : !tests.stillFails(state)) return true;
    } catch (error) {
      thrown = { error };
      // This tells fast-check to stop.
      throw new PreconditionFailure(true);
    }
    failing = { state };
    return false;
  };
  try {
    check(property(typedAs<Arbitrary<S>>(arbitrary), holds), { numRuns: count, seed });
  } catch (error) {
    // If the generator fails only while it shrinks, the difference still stands.
    if (failing === undefined)
      throw usageError(`The generator of wide.states failed: ${messageOf(error)}`);
  }
  if (thrown !== undefined) throw thrown.error;
  return failing;
}
