/** Tells whether a user's function can see an argument, so that its result may be cached. */
import { getOrCompute } from '../../support/index.ts';

/** Matches the source of a function whose parameters have no rest parameter, default or comment. */
const PLAIN_PARAMETERS = /^[^.=/)]*(\)|=>)/;
/** A bound function or a proxy shows no source. */
const HIDDEN_PARAMETERS = /\barguments\b|\[native code\]/;
const hasExactLength = new WeakMap<object, boolean>();

/**
 * True if a function of the binding cannot receive more arguments than these, such as the state.
 * Its `length` is not enough, because that is 0 for `(...args) =>`.
 */
export function takesAtMost(entry: (...args: never[]) => unknown, count: number): boolean {
  if (entry.length > count) return false;
  return getOrCompute(
    hasExactLength,
    entry,
    () => PLAIN_PARAMETERS.test(String(entry)) && !HIDDEN_PARAMETERS.test(String(entry)),
  );
}
