import type { Codec } from '../../../../src/node/library/machine.ts';
import { isExtended, stateDifference } from '../../../../src/node/library/same-state.ts';
import {
  anyDifference,
  cloneJson,
  isPlain,
  MAX_DEPTH,
} from '../../../../src/node/server/values/json.ts';
import { isSortedMap } from '../../../../src/node/server/values/sorted-map.ts';

/**
 * Applies the library's definition of "the same state" to a user's states and results. The
 * simulator keeps them as encoded data, because `apply` may change a state in place.
 */

/** Immutable.js marks its collections with this key, so that its copies recognize each other's. */
function isImmutableCollection(x: object): x is Iterable<unknown> {
  return '@@__IMMUTABLE_ITERABLE__@@' in x;
}

/** The parts of a standard container, or `undefined` for an instance of any other class. */
function partsOf(x: object): readonly unknown[] | undefined {
  if (Array.isArray(x) || isPlain(x)) return Object.values(x);
  if (x instanceof Date || ArrayBuffer.isView(x)) return [];
  if (isSortedMap(x) || isImmutableCollection(x)) return [...x];
  if (x instanceof Map || x instanceof Set)
    return x.constructor === Map || x.constructor === Set ? [...x] : undefined;
  return undefined;
}

/** Whether a comparison sees all of a value. It cannot see the private fields of a user's class. */
function isVisible(x: unknown, level = 0): boolean {
  if (typeof x !== 'object' || x === null) return typeof x !== 'function';
  return level < MAX_DEPTH && (partsOf(x)?.every((part) => isVisible(part, level + 1)) ?? false);
}

/**
 * Returns the path of a difference between two encoded values, or `undefined` if they are the same.
 * Both must have passed the check `CodecRestores`.
 */
export function valueDifference(
  a: unknown,
  b: unknown,
  codec: Codec<unknown> | undefined,
  root: string,
): string | undefined {
  const path = anyDifference(a, b, root);
  if (path === undefined || codec === undefined || a === undefined || b === undefined) return path;
  const [ours, theirs] = [a, b].map((data) => codec.decode(cloneJson(data)));
  if (isVisible(ours) && isVisible(theirs))
    return stateDifference({ state: ours, codec }, { state: theirs, codec }, root);
  // `CodecRestores` may have missed a loss, which then shows only in the encoded data.
  const withDefaults = (data: unknown, value: unknown): unknown => {
    const again = cloneJson(codec.encode(value));
    return isExtended(data, again) ? again : data;
  };
  return anyDifference(withDefaults(a, ours), withDefaults(b, theirs), root);
}
