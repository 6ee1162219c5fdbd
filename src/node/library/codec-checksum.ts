import type { Digest, Hash, Hashes } from '../server/checksums/digester.ts';
import { cloneJson } from '../server/values/json.ts';
import type { Steps } from '../server/world/steps.ts';
import { checksumOf, mix } from './checksum.ts';
import { deepCopy } from './deep-copy.ts';
import { unsavable } from './errors.ts';
import { withKnownValues } from './known-values.ts';
import type { Codec, Outcome } from './machine.ts';
import { compared } from './same-state.ts';
import { valueChecksumOf } from './value-checksum.ts';

/** Hashes a value that has a codec, with and without the defaults that `decode` adds. */

/**
 * A state with fewer values always gets a full checksum, which is cheap and settles a difference at
 * once.
 */
const SMALL = 1000;

/** See `Hashes` in digester.ts for `digest`, `exact` and `lenient`. */
interface ValueHashes {
  readonly digest: number;
  readonly exact: number;
  readonly lenient: number;
  /** The number of values in the encoded data. */
  readonly size: number;
  readonly cost: number;
  readonly isReadable: boolean;
  readonly isJson: boolean;
  readonly hasKnownValues: boolean;
}

function* encodedChecksumOf(data: unknown): Steps<Digest | undefined> {
  try {
    return yield* checksumOf(data, 'encoded');
  } catch {
    return undefined;
  }
}

/**
 * Where possible, the exact hash does not depend on the codec, so that a corrected codec raises no
 * alarm.
 * @param data the output of `encode`
 * @throws TypeError if the value cannot be read, and the data is not JSON
 */
export function* hashesOf<T>(value: T, data: unknown, codec: Codec<T>): Steps<ValueHashes> {
  const encoded = yield* encodedChecksumOf(data);
  const { digest = 0, cost: size = 0 } = encoded ?? {};
  let hasKnownValues = false;
  const contents = withKnownValues(codec.contents, () => {
    hasKnownValues = true;
  });
  const lenient = yield* valueChecksumOf(value, contents);
  const own = hasKnownValues ? yield* valueChecksumOf(value, codec.contents) : lenient;
  let exact = own.digest ?? (yield* checksumOf(data, 'plain')).digest;
  // Only the encoded data tells one class or function from another.
  if (own.digest !== undefined && own.hasCode) exact = mix(exact, digest) >>> 0;
  return {
    digest,
    exact,
    lenient: lenient.digest ?? exact,
    size,
    cost: size + lenient.cost + (hasKnownValues ? own.cost : 0),
    isReadable: lenient.digest !== undefined,
    isJson: encoded !== undefined,
    hasKnownValues,
  };
}

/** @param again the hashes of the state as `decode` restores it */
function digestOf(own: ValueHashes, again: ValueHashes, hasContents: boolean): Digest {
  const hash = (kind: 'digest' | 'exact' | 'lenient'): Hash => ({
    digest: own[kind],
    ...(again[kind] !== own[kind] && { reloaded: again[kind] }),
  });
  return {
    ...hash('digest'),
    exact: hash('exact'),
    lenient: { ...hash('lenient'), isNeeded: own.hasKnownValues, hasContents },
    cost: again === own ? own.cost : own.cost + 2 * again.cost,
  };
}

/** @param data the result as JSON data */
function* resultHashes(data: unknown, codec: Codec<unknown> | undefined): Steps<Hashes> {
  if (codec === undefined) return yield* checksumOf(data, 'plain');
  const hashes = yield* hashesOf(codec.decode(cloneJson(data)), data, codec);
  return digestOf(hashes, hashes, codec.contents !== undefined);
}

export function* outcomeHashes(
  outcomes: readonly Outcome[],
  codec: Codec<unknown> | undefined,
): Steps<Hashes> {
  let sum = 0;
  let exact = 0;
  const lenient = { digest: 0, isNeeded: false, hasContents: codec?.contents !== undefined };
  for (const { result, rejected, invalid, isApplied } of outcomes) {
    // The wording of a refusal may change.
    const isRefused = rejected !== undefined || (invalid !== undefined && isApplied !== true);
    const hashes: Hashes =
      result === undefined ? { digest: Number(isRefused) } : yield* resultHashes(result, codec);
    sum = mix(sum, hashes.digest);
    exact = mix(exact, (hashes.exact ?? hashes).digest);
    lenient.digest = mix(lenient.digest, (hashes.lenient ?? hashes).digest) >>> 0;
    lenient.isNeeded ||= hashes.lenient?.isNeeded === true;
  }
  return { digest: sum >>> 0, ...(codec && { exact: { digest: exact >>> 0 }, lenient }) };
}

/**
 * A state that its codec does not restore still gets a checksum, because its servers go on. They
 * then agree if their decoded copies do, since the lost part may be a mere cache.
 * @param isFull whether to hash the state also as `decode` restores it
 * @param lost is told of a part that the codec loses
 * @returns `undefined` if only that codec could hash the state
 * @throws if the codec throws
 */
export function* checksumWith<S>(
  codec: Codec<S>,
  state: S,
  isFull: boolean,
  lost: (error: Error) => void,
): Steps<Digest | undefined> {
  const hasContents = codec.contents !== undefined;
  const data = codec.encode(state);
  const own = yield* hashesOf(state, data, codec);
  if (!isFull && own.size >= SMALL && own.isReadable)
    return { ...digestOf(own, own, hasContents), isQuick: true };
  const copy = codec.decode(own.isJson ? cloneJson(data) : deepCopy(data));
  const { fault } = compared(state, copy, codec.contents, 'state');
  if (fault !== undefined && own.isJson) lost(unsavable(fault));
  const isSuspect = fault !== undefined || !own.isJson;
  if (isSuspect && !own.isReadable) return undefined;
  yield;
  const again = yield* hashesOf(copy, codec.encode(copy), codec);
  return { ...digestOf(own, again, hasContents), isSuspect };
}
