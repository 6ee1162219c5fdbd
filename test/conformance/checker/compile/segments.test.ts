/**
 * Invariants in a model that is large enough to store its messages as a segment and its functions
 * as slots. The audit is off.
 */
import { expect, it } from 'vitest';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';

function verdictOf(formula: string, action = 'FALSE'): string {
  const text = String.raw`---- MODULE M ----
EXTENDS Integers, FiniteSets, Bags, TLC
VARIABLES sent, numbers, words, nested, point
Note(n) == [from |-> n]
Done == Cardinality(sent) = 8
Init == sent = {} /\ numbers = [i \in 1 .. 2 |-> 0] /\ words = [i \in 1 .. 2 |-> "0"] /\ nested = <<numbers, numbers>> /\ point = [x |-> 0, y |-> 1]
Next == UNCHANGED <<numbers, words, nested, point>> /\ ((Done /\ ${action}) \/ \E n \in 1 .. 8 : sent' = sent \cup {Note(n)})
Inv == Done => ${formula}
====`;
  const model = loadModel(
    { path: 'M.tla', text },
    { path: 'M.cfg', text: 'INIT Init NEXT Next INVARIANT Inv' },
    () => undefined,
  );
  return checkModel(model, { audit: 'off' }).verdict;
}

it.each([
  ['\\A i \\in 1 .. 2 : {Note(1)} \\subseteq sent', 'ok'],
  ['\\A i \\in 1 .. 2 : {Note(9)} \\subseteq sent', 'safety'],
  ['Note(9) \\notin sent', 'ok'],
  ['Note("1") \\notin sent', 'error'],
  ['point \\in [y : {1}, x : {0}]', 'ok'],
  ['point \\in [x : Nat, y : {0}]', 'safety'],
  ['point \\in [x : Nat, z : Nat]', 'safety'],
  ['point \\in [x : Nat]', 'safety'],
  ['UNION {1} = 1', 'error'],
  ['DOMAIN nested[3] = {1, 2}', 'error'],
  ['\\A i \\in DOMAIN nested[3] : TRUE', 'error'],
  ['SortSeq(<<2, 3, 9, 1>>, LAMBDA a, b : a + 2 = b) = <<2, 3, 9, 1>>', 'ok'],
  ['numbers # words', 'error'],
  ['IsABag(SetToBag(sent) (-) SetToBag({Note("1")}))', 'error'],
  ['[<<a, b>> \\in {<<1, 2, 3>>} |-> a] # <<>>', 'error'],
])(
  'an ill-typed invariant gives an evaluation error, while a well-typed one holds or is violated (%s gives "%s")',
  (formula, verdict) => {
    expect(verdictOf(formula)).toBe(verdict);
  },
);

it('a set difference is an evaluation error if it has to compare a string with a number in a record field', () => {
  expect(verdictOf('TRUE', `sent' = sent \\ {Note("1")}`)).toBe('error');
});

it("the built-in operator BagIn gives the same answer in an action's guard as in an invariant", () => {
  expect(verdictOf('~BagIn(1, numbers)', "BagIn(1, numbers) /\\ sent' = 0")).toBe('ok');
});

it('an ill-typed expression in an action raises no error if a guard before it is always false', () => {
  const text = String.raw`---- MODULE M ----
EXTENDS Integers
VARIABLE f
Init == f = [a |-> 0, b |-> 0]
Look(k) == f.a < 0 /\ f[k] = 0 /\ UNCHANGED f
Next == (\E k \in {{}, {1}} : Look(k)) \/ \E k \in {"a", "b"} : f' = [f EXCEPT ![k] = (@ + 1) % 40]
====`;
  const model = loadModel(
    { path: 'M.tla', text },
    { path: 'M.cfg', text: 'INIT Init NEXT Next' },
    () => undefined,
  );
  expect(checkModel(model)).toMatchObject({ verdict: 'ok', distinct: 1600 });
});

it('cached steps reach every one of 70 messages, also when more loops are recorded than can skip messages', () => {
  const text = String.raw`---- MODULE M ----
EXTENDS Integers
VARIABLES sent, turn
Init == sent = {[n |-> n] : n \in 1 .. 70} /\ turn = 0
Take(t) == turn = t /\ \E m \in sent : m.n = 1 + (t % 70) /\ turn' = t + 1 /\ sent' = (sent \ {m}) \cup {[n |-> 1 + ((t + 69) % 70)]}
Next == \E t \in 0 .. 699 : Take(t)
====`;
  const model = loadModel(
    { path: 'M.tla', text },
    { path: 'M.cfg', text: 'INIT Init NEXT Next CHECK_DEADLOCK FALSE' },
    () => undefined,
  );
  expect(checkModel(model, { audit: 'off' })).toMatchObject({
    verdict: 'ok',
    distinct: 701,
    generated: 701,
  });
});
