import { asRecord } from '../../core/assert.ts';
import type { Digest } from '../server/digests/digester.ts';
import { cloneJson, firstDifference, isPlain } from '../server/values/json.ts';
import { isSortedMap } from '../server/values/sorted-map.ts';
import type { Steps } from '../server/world/steps.ts';
import { digestOf, mix } from './digest.ts';
import type { Codec } from './machine.ts';

/**
 * Hashes a state that has a codec. A member that has loaded a snapshot has the defaults that
 * `decode` adds, and other members lack them.
 */

/**
 * A state with fewer values always gets a full digest, which is cheap and settles a difference at
 * once.
 */
const SMALL = 1000;

/**
 * A rough sum over JSON data, which is much faster than a digest. It shows whether a codec has
 * added or replaced values.
 */
export function weightOf(data: unknown): number {
  if (typeof data === 'string') return mix(data.length, data.charCodeAt(0));
  if (typeof data === 'number' || typeof data === 'boolean') return mix(-1, Number(data) * 1001);
  if (typeof data !== 'object' || data === null) return Number(data === null);
  let sum = 2;
  if (Array.isArray(data) || isSortedMap(data))
    for (const item of data.values()) sum = (sum + weightOf(item)) | 0;
  else for (const key in data) sum = (sum + weightOf(asRecord(data)[key])) | 0;
  return sum;
}

/** Whether `after` is the JSON data `before`, apart from added properties. */
function isExtended(before: unknown, after: unknown): boolean {
  if (typeof before !== 'object' || typeof after !== 'object' || before === null || after === null)
    return before === after;
  if (Array.isArray(before))
    return (
      Array.isArray(after) &&
      before.length === after.length &&
      before.every((item, n) => isExtended(item, after[n]))
    );
  if (!isPlain(before) || !isPlain(after)) return false;
  for (const key in before) {
    const part = asRecord(before)[key];
    if (part !== undefined && !isExtended(part, asRecord(after)[key])) return false;
  }
  return true;
}

/** @param isFull whether to hash the state also as a snapshot would restore it */
export function* digestWith<S>(codec: Codec<S>, state: S, isFull: boolean): Steps<Digest> {
  const data = codec.encode(state);
  const own = yield* digestOf(data, 'encoded');
  if (!isFull && own.cost >= SMALL) return { ...own, isQuick: true };
  try {
    const copy = codec.decode(cloneJson(data));
    yield;
    const again = codec.encode(copy);
    const { digest, cost } = yield* digestOf(again, 'encoded');
    // `firstDifference` is far slower, but also finds defaults that are not encoded as properties.
    const onlyAdds =
      digest !== own.digest &&
      (isExtended(data, again) || firstDifference(state, copy, 'state') === undefined);
    return { digest: own.digest, cost: own.cost + 2 * cost, ...(onlyAdds && { reloaded: digest }) };
  } catch {
    // A snapshot reports a `decode` that fails.
    return own;
  }
}
