import type { Codec } from '../../../../src/node/library/machine.ts';
import { stateDifference } from '../../../../src/node/library/same-state.ts';
import {
  anyDifference,
  cloneJson,
  firstDifference,
} from '../../../../src/node/server/values/json.ts';

/**
 * Applies the library's definition of "the same state" to a user's states and results. The
 * simulator keeps them as encoded data, because `apply` may change a state in place.
 */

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
  const difference = stateDifference({ state: ours, codec }, { state: theirs, codec }, root);
  if (difference?.isHidden !== true) return difference?.path;
  // A result may have private fields. A loss in them shows only in the encoded data.
  const withDefaults = (data: unknown, value: unknown): unknown => {
    const again = cloneJson(codec.encode(value));
    return firstDifference(data, again, root) === undefined ? again : data;
  };
  return anyDifference(withDefaults(a, ours), withDefaults(b, theirs), root);
}
