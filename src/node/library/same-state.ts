import { asRecord } from '../../core/assert.ts';
import { anyDifference, firstDifference, isPlain } from '../server/values/json.ts';
import { type Codec, encoded, reloaded } from './machine.ts';

/**
 * Defines "the same state" for the digests, the test cluster and the simulator. A member that has
 * loaded a snapshot has the defaults that `decode` adds, and other members lack them. So two states
 * are the same if they are equal, or become equal once both have those defaults. A round trip
 * through the codec may stand in for a state only if it has lost nothing, because it would
 * otherwise hide the loss.
 */

/** A state, and the codec of the member that has it. */
interface Held<S> {
  readonly state: S;
  readonly codec: Codec<S> | undefined;
}

/** A state, and the output of `encode` for it. */
interface WithData<S> {
  readonly state: S;
  readonly data: unknown;
}

/** Whether `after` is the JSON data `before`, apart from added properties. */
export function isExtended(before: unknown, after: unknown): boolean {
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

/**
 * Whether a round trip has lost nothing that a digest covers, which is only the encoded data.
 * Members store and exchange digests that depend on the answer, so it must not change.
 */
export function keepsData<S>(before: WithData<S>, after: WithData<S>): boolean {
  // `firstDifference` is far slower, but also finds defaults that are not encoded as properties.
  return (
    isExtended(before.data, after.data) ||
    firstDifference(before.state, after.state, 'state') === undefined
  );
}

function withDefaults<S>({ state, codec }: Held<S>): S {
  return codec === undefined || encoded(state, codec, 'state').fault !== undefined
    ? state
    : reloaded(state, codec);
}

/**
 * Returns the path of a difference, or `undefined` if the states are the same.
 * @param root the first part of that path
 */
export function stateDifference<S>(a: Held<S>, b: Held<S>, root: string): string | undefined {
  if (anyDifference(a.state, b.state, root) === undefined) return undefined;
  return anyDifference(withDefaults(a), withDefaults(b), root);
}
