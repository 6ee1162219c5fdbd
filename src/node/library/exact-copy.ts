import { afterRound } from './apply-repairs.ts';
import { InvalidValueError } from './errors.ts';
import { LayoutComparison, type Rules } from './find-repairs.ts';
import type { Codec } from './machine.ts';
import { type Fix, pathTo, placeAt, type Repairs, type Round } from './repairs.ts';
import { compared } from './same-state.ts';

/** A round can uncover more: the parts of a split object are compared only in the next one. */
const MAX_ROUNDS = 4;

/**
 * A second copy shows which objects are constants of the program. A state with more objects gets
 * one only if its layout differs, which it does if a constant stands for two of them.
 */
const MAX_DECODED_TWICE = 10_000;

interface Copy<S> {
  readonly copy: S;
  /** They turn the output of `decode` into `copy`. */
  readonly repairs: Repairs;
  /** See `Comparison.isChanged`. It describes the output of `decode`. */
  readonly isChanged: boolean;
  /** The differences that remain in spite of the repairs. */
  readonly remaining?: Round;
}

function problemOf(round: Round, fix: Fix, root: string): string {
  if (fix.sameAs !== undefined)
    return `is no longer the same object as ${pathTo(round, fix.sameAs, root)}`;
  if (fix.isSplit) return 'is shared with another part, or with a constant of the program';
  if (fix.isThawed) return 'is frozen';
  if (fix.overlap) return 'no longer shares its bytes with another view';
  if (fix.absent) return `has the further property ${fix.absent[0]}`;
  if (fix.unset) return `lacks the value undefined at ${fix.unset[0]}`;
  return (fix.items ?? fix.keys) ? 'has another order' : 'is different';
}

function unrepaired(round: Round, root: string): InvalidValueError {
  const n = round.fixAt.findIndex((fix) => fix >= 0);
  const path = pathTo(round, n, root);
  const problem = problemOf(round, placeAt(round, n).fix ?? {}, root);
  const cause =
    'Lockstep cannot repair a private field, nor a copy that `contents` has made, so `decode` must restore this';
  const message = `${path} ${problem} after encode and decode. ${cause}`;
  return new InvalidValueError({ path, message });
}

/**
 * Decodes a state, and repairs the copy's layout as far as that is possible.
 * @param data returns the output of `encode`, as a new value each time
 * @param root the state's name in error paths
 * @param keepsDefaults whether the copy keeps the properties that `decode` has added
 * @throws InvalidValueError if the copy lacks a part of the state
 */
export function bestCopy<S>(
  state: S,
  codec: Codec<S>,
  data: () => unknown,
  root: string,
  keepsDefaults: boolean,
): Copy<S> {
  const { contents } = codec;
  const check = (copy: S): { readonly rules: Rules; readonly isChanged: boolean } => {
    const { fault, isChanged, pairsByPosition } = compared(state, copy, contents, root);
    if (fault !== undefined) throw new InvalidValueError(fault);
    return { rules: { contents, pairsByPosition, keepsDefaults }, isChanged };
  };
  let copy = codec.decode(data());
  let { rules, isChanged } = check(copy);
  const first = new LayoutComparison(state, copy, rules);
  const repairs: Round[] = [];
  if (first.isEqual && first.objects.size > MAX_DECODED_TWICE) return { copy, repairs, isChanged };

  const foreign = first.objects;
  copy = codec.decode(data());
  for (;;) {
    const isLenient = repairs.length > 0;
    const round = new LayoutComparison(state, copy, { ...rules, foreign, isLenient }).round();
    if (round === undefined) return { copy, repairs, isChanged };
    if (repairs.length === MAX_ROUNDS) return { copy, repairs, isChanged, remaining: round };
    repairs.push(round);
    copy = afterRound(copy, round, contents);
    ({ rules } = check(copy));
  }
}

/** Like `bestCopy`. @throws InvalidValueError also if the layout cannot be repaired */
export function exactCopy<S>(
  state: S,
  codec: Codec<S>,
  data: () => unknown,
  root: string,
  keepsDefaults: boolean = false,
): Copy<S> {
  const best = bestCopy(state, codec, data, root, keepsDefaults);
  if (best.remaining !== undefined) throw unrepaired(best.remaining, root);
  return best;
}
