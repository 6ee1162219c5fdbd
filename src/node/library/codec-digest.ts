import { asRecord } from '../../core/assert.ts';
import type { Digest } from '../server/digests/digester.ts';
import { cloneJson } from '../server/values/json.ts';
import { isSortedMap } from '../server/values/sorted-map.ts';
import type { Steps } from '../server/world/steps.ts';
import { digestOf, mix } from './digest.ts';
import type { Codec } from './machine.ts';
import { keepsData } from './same-state.ts';

/** Hashes a state that has a codec, with and without the defaults that `decode` adds. */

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
    const onlyAdds =
      digest !== own.digest && keepsData({ state, data }, { state: copy, data: again });
    return { digest: own.digest, cost: own.cost + 2 * cost, ...(onlyAdds && { reloaded: digest }) };
  } catch {
    // A snapshot reports a `decode` that fails.
    return own;
  }
}
