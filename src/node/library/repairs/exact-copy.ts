import { InvalidValueError } from '../errors.ts';
import type { Codec } from '../machine.ts';
import { compared } from '../same-state.ts';
import { afterRound } from './apply.ts';
import { ForeignObjectError } from './editor.ts';
import { LayoutComparison } from './find.ts';
import { type Fix, pathTo, placeAt, type Repairs, type Round } from './format.ts';

/** A round can uncover more: the parts of a split object are compared only in the next one. */
const MAX_ROUNDS = 4;

export interface ExactCopy<S> {
  readonly copy: S;
  /** They turn the output of `decode` into `copy`. */
  readonly repairs: Repairs;
  /** See `Comparison.isChanged`. It describes the output of `decode`. */
  readonly isChanged: boolean;
}

function problemOf(round: Round, fix: Fix, root: string): string {
  if (fix.sameAs !== undefined)
    return `is no longer the same object as ${pathTo(round, fix.sameAs, root)}`;
  if (fix.isSplit === true) return 'is shared with another part';
  if (fix.absent !== undefined) return `has the further property ${fix.absent[0]}`;
  if (fix.unset !== undefined) return `lacks the value undefined at ${fix.unset[0]}`;
  return fix.prototype === undefined ? 'has another order' : 'has another class';
}

function unrepaired(round: Round, root: string, cause: string): InvalidValueError {
  const n = round.fixAt.findIndex((fix) => fix >= 0);
  const path = pathTo(round, n, root);
  const problem = problemOf(round, placeAt(round, n).fix ?? {}, root);
  const message = `${path} ${problem} after encode and decode. Lockstep cannot repair that, because ${cause}`;
  return new InvalidValueError({ path, message });
}

/**
 * Decodes a state, and repairs the copy until it has the state's layout.
 * @param data returns the output of `encode`, as a new value each time
 * @param root the state's name in error paths
 * @param keepsDefaults whether the copy keeps the properties that `decode` has added
 * @throws InvalidValueError if the copy lacks a part of the state, or cannot be repaired
 */
export function exactCopy<S>(
  state: S,
  codec: Codec<S>,
  data: () => unknown,
  root: string,
  keepsDefaults: boolean = false,
): ExactCopy<S> {
  const { contents } = codec;
  const compare = (copy: S): { layouts: LayoutComparison; isChanged: boolean } => {
    const { fault, isChanged, pairsByPosition } = compared(state, copy, contents, root);
    if (fault !== undefined) throw new InvalidValueError(fault);
    const rules = { contents, pairsByPosition, keepsDefaults };
    return { layouts: new LayoutComparison(state, copy, rules), isChanged };
  };
  let copy = codec.decode(data());
  const { layouts: first, isChanged } = compare(copy);
  const repairs: Round[] = [];
  for (let round = first.round(); round !== undefined; round = compare(copy).layouts.round()) {
    if (repairs.push(round) > MAX_ROUNDS)
      throw unrepaired(round, root, 'it is in a private field, or cannot be changed');
    // An object that is in two copies belongs to the program, so the repairs go to a second one.
    if (repairs.length === 1) copy = codec.decode(data());
    try {
      copy = afterRound(copy, round, contents, (x) => first.isInCopy(x));
    } catch (error) {
      if (!(error instanceof ForeignObjectError)) throw error;
      throw unrepaired(round, root, 'decode returns an object that it has not created');
    }
  }
  return { copy, repairs, isChanged };
}
