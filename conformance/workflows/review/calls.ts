/**
 * Compares the changed functions of Lockstep's own protocols call by call, while the new version
 * takes its check.
 *
 * These functions are pure, and all code that calls them is unchanged (changed-functions.ts).
 * So if each call returns what the old function returns, the old version would have reached the
 * same states and taken the same steps, and need not run.
 *
 * Invariant: `callsAgree` is true only if every call in this thread has agreed, including the calls
 * made while the modules were loading. One difference counts for all later models of the thread,
 * because a module may have cached its result. Anything doubtful counts as a difference. That only
 * costs time, because the review then runs the old version too.
 *
 * Tests: test/conformance/workflows/review/calls.test.ts.
 */
import { isDraft } from '../../../src/core/immer.ts';

type AnyFunction = (...args: readonly unknown[]) => unknown;

const compared: Set<string> = new Set();
let hasDiffered = false;

/** Wraps the new version of a function. The modules of the new version call this as they load. */
export function comparedWith(name: string, before: AnyFunction, now: AnyFunction): AnyFunction {
  compared.add(name);
  return (...args) => {
    // A callback or a draft could notice that it is used twice.
    hasDiffered ||= args.some((arg) => typeof arg === 'function' || isDraft(arg));
    if (hasDiffered) return now(...args);

    let expected: unknown;
    try {
      expected = before(...args);
    } catch {
      hasDiffered = true;
    }

    let isSame = false;
    try {
      const result = now(...args);
      isSame = isSameData(expected, result);
      return result;
    } finally {
      hasDiffered ||= !isSame;
    }
  };
}

/** Whether these functions are being compared, and no call has differed so far. */
export function callsAgree(names: readonly string[] | undefined): boolean {
  return names !== undefined && !hasDiffered && names.every((name) => compared.has(name));
}

/** The order of keys counts, because the code may depend on it. */
function isSameData(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (!isPlain(a) || !isPlain(b) || Array.isArray(a) !== Array.isArray(b)) return false;

  const left = Reflect.ownKeys(a);
  const right = Reflect.ownKeys(b);
  return (
    left.length === right.length &&
    left.every((key, i) => key === right[i] && isSameData(a[key], b[key]))
  );
}

function isPlain(value: unknown): value is Readonly<Record<PropertyKey, unknown>> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === Array.prototype;
}
