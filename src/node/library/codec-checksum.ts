import type { Digest } from '../server/checksums/digester.ts';
import { cloneJson } from '../server/values/json.ts';
import type { Steps } from '../server/world/steps.ts';
import { checksumOf, mix } from './checksum.ts';
import { InvalidValueError } from './errors.ts';
import type { Codec } from './machine.ts';
import { restored } from './same-state.ts';
import { valueChecksumOf } from './value-checksum.ts';

/** Hashes a value that has a codec, with and without the defaults that `decode` adds. */

/**
 * A state with fewer values always gets a full checksum, which is cheap and settles a difference at
 * once.
 */
const SMALL = 1000;

/** See `Digest` for `digest` and `exact`. */
interface Hashes {
  readonly digest: number;
  readonly exact: number;
  /** The number of values in the encoded data. */
  readonly size: number;
  readonly cost: number;
  readonly isReadable: boolean;
}

/**
 * Where possible, the exact hash does not depend on the codec, so that a corrected codec raises no
 * alarm.
 * @param data the output of `encode`
 */
export function* hashesOf<T>(value: T, data: unknown, codec: Codec<T>): Steps<Hashes> {
  const { digest, cost: size } = yield* checksumOf(data, 'encoded');
  const own = yield* valueChecksumOf(value, codec.contents);
  const found = { digest, size, cost: size + own.cost, isReadable: own.digest !== undefined };
  if (own.digest === undefined)
    return { ...found, exact: (yield* checksumOf(data, 'plain')).digest };
  // Only the encoded data tells one class or function from another.
  return { ...found, exact: own.hasCode ? mix(own.digest, digest) >>> 0 : own.digest };
}

/**
 * @param isFull whether to hash the state also as a snapshot would restore it
 * @throws InvalidValueError if a full checksum finds that a snapshot would not restore the state
 */
export function* checksumWith<S>(codec: Codec<S>, state: S, isFull: boolean): Steps<Digest> {
  const data = codec.encode(state);
  const { digest, exact, size, cost, isReadable } = yield* hashesOf(state, data, codec);
  const own = { digest, exact: { digest: exact }, cost };
  if (!isFull && size >= SMALL && isReadable) return { ...own, isQuick: true };
  try {
    const { copy } = restored(state, codec, 'state', cloneJson(data));
    yield;
    const again = yield* hashesOf(copy, codec.encode(copy), codec);
    return {
      digest,
      ...(again.digest !== digest && { reloaded: again.digest }),
      exact: { digest: exact, ...(again.exact !== exact && { reloaded: again.exact }) },
      cost: cost + 2 * again.cost,
    };
  } catch (error) {
    if (error instanceof InvalidValueError) throw error;
    // A snapshot reports a `decode` that fails.
    return own;
  }
}
