/** A success of TLC does not cover the checks that it skips or can get wrong. */
import { expect, it } from 'vitest';
import { parseConfig } from '../../../../conformance/checker/index.ts';
import { loadModel } from '../../../../conformance/checker/published.ts';
import { uncheckedByTlc } from '../../../../conformance/engines/tlc/unchecked.ts';

const text = String.raw`---- MODULE Token ----
EXTENDS TLC
CONSTANT S
VARIABLE owner
Init == owner \in S
Next == owner' \in S
Moves == [][Next]_owner
Returns == \A s \in S : []<>(owner = s)
Swaps == Permutations(S)
Held == owner \in S
Spec == Init /\ Moves /\ WF_owner(Next)
====`;
const ALL = 'SPECIFICATION Spec PROPERTIES Held Moves Returns';

it.for([
  ['a search', '', false, undefined],
  ['a search with symmetry', 'SYMMETRY Swaps', false, ['property Returns']],
  ['a search with a view', 'VIEW Held', false, ['property Returns']],
  ['a search with a constraint and fairness', 'CONSTRAINT Held', false, ['property Returns']],
  ['a simulation', '', true, ['property Held', 'property Returns']],
] as const)(
  'the result of a TLC run marks a property as unchecked if TLC could have missed a violation, as for liveness with SYMMETRY (%s)',
  ([, more, random, expected]) => {
    const config = { path: 'Token.cfg', text: `CONSTANT S = {a, b} ${ALL} ${more}` };
    const model = loadModel({ path: 'Token.tla', text }, config, () => undefined);
    expect(uncheckedByTlc(parseConfig(config), model, random)?.unchecked).toEqual(expected);
  },
);

it.for([
  [ALL, undefined],
  [`${ALL} VIEW Held`, ['property Held', 'property Moves', 'property Returns']],
] as const)(
  'TLC can miss liveness violations under a VIEW, so all properties count as unchecked if Lockstep cannot tell which are liveness (%s)',
  ([config, expected]) => {
    expect(
      uncheckedByTlc(parseConfig({ path: 'Token.cfg', text: config }), undefined, false)?.unchecked,
    ).toEqual(expected);
  },
);
