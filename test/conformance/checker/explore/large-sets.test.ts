/** Operators on finite sets that are too large to list. */
import { describe, expect, it } from 'vitest';
import {
  type CheckResult,
  checkModel,
  Heap,
  loadModel,
} from '../../../../conformance/checker/published.ts';
import { THRESHOLDS, type Thresholds } from '../../../../conformance/checker/values/thresholds.ts';

/** The same code runs as at the real limits, in a thousandth of the time. */
const LOW: Thresholds = {
  ...THRESHOLDS,
  maxSet: 1000,
  maxPowerSet: 4096,
  maxTested: 2 ** 15,
  maxUnionWalk: 4096,
};

/** The line of the first definition after the head. */
const LINE = 7;

function check(body: string, cfg: string, thresholds: Thresholds = LOW): CheckResult {
  const text = String.raw`---- MODULE M ----
EXTENDS Integers, Sequences, FiniteSets, TLC, Randomization, SequencesExt, FiniteSetsExt, Functions
VARIABLE x
Grid == (1..40) \X (1..40)
Huge == SUBSET (1..50)
Corner == {p \in Grid : p[1] + p[2] <= 3}
${body}
====`;
  const model = loadModel(
    { path: 'M.tla', text },
    { path: 'M.cfg', text: cfg },
    () => undefined,
    new Heap(undefined, thresholds),
  );
  return checkModel(model, { checkDeadlock: false });
}

/** The expression is the value of a variable, so it has to be listed. */
function withValue(expression: string, invariant: string, thresholds?: Thresholds): CheckResult {
  return check(
    `Init == x = (${expression})\nNext == UNCHANGED x\nInv == ${invariant}`,
    'INIT Init\nNEXT Next\nINVARIANT Inv',
    thresholds,
  );
}

it.each([
  ['Corner', 'x = {<<1, 1>>, <<1, 2>>, <<2, 1>>}'],
  [String.raw`{f \in [1..11 -> BOOLEAN] : \A i \in 2..11 : f[i]}`, 'Cardinality(x) = 2'],
  [String.raw`{r \in [a : 1..40, b : 1..40] : r.a * r.b = 1}`, 'x = {[a |-> 1, b |-> 1]}'],
  [String.raw`UNION {s \in SUBSET (1..13) : Cardinality(s) = 1}`, 'x = 1..13'],
  [
    String.raw`[all |-> SUBSET Corner, pairs |-> Corner \X Corner]`,
    'Cardinality(x.all) = 8 /\\ Cardinality(x.pairs) = 9',
  ],
  [String.raw`(Corner \cup {<<0, 0>>}) \ {<<1, 1>>}`, 'x = {<<0, 0>>, <<1, 2>>, <<2, 1>>}'],
  [String.raw`Grid \ ((1..40) \X (2..40))`, String.raw`x = (1..40) \X {1}`],
  [String.raw`Huge \cap SUBSET {50, 51}`, 'x = {{}, {50}}'],
  [String.raw`[p \in Grid |-> p[1]]`, String.raw`x[<<7, 9>>] = 7 /\ x = [p \in Grid |-> p[1]]`],
  [
    String.raw`<<IsFiniteSet(Corner), IsFiniteSet(SeqOf({0, 1}, 50)), Corner \subseteq Grid>>`,
    'x = <<TRUE, TRUE, TRUE>>',
  ],
  [String.raw`Grid = (1..40) \X (1..41)`, '~x'],
  [String.raw`CHOOSE s \in BoundedSeq({0, 1}, 50) : Len(s) = 2 /\ s[1] = 1`, 'x = <<1, 0>>'],
  [
    String.raw`<<Cardinality(kSubset(9, 1..40)), CHOOSE s \in kSubset(9, 1..40) : 10 \in s>>`,
    String.raw`x = <<273438880, (1..8) \cup {10}>>`,
  ],
  ['RandomElement(Corner)', String.raw`x \in Corner`],
  ['RandomSubset(9, Corner)', 'x = Corner'],
  ...[
    'Huge',
    String.raw`Huge \ {{}}`,
    '[1..3 -> Huge]',
    String.raw`{s \in Huge : 1 \in s}`,
    'SeqOf({0, 1}, 50)',
    'kSubset(9, 1..40)',
  ].map((set) => [`RandomSubset(5, ${set})`, `Cardinality(x) = 5 /\\ x \\subseteq ${set}`]),
])(
  "the expression %s evaluates correctly although it uses a set with more elements than the checker's set size limit",
  (expression, invariant) => {
    expect(withValue(expression, invariant)).toMatchObject({
      verdict: 'ok',
      message: undefined,
      distinct: 1,
    });
  },
);

it('the checker can filter a set of more than a million elements within its default limits', () => {
  const diagonal = String.raw`{p \in (1..1001) \X (1..1001) : p[1] = p[2]}`;
  expect(withValue(diagonal, 'Cardinality(x) = 1001', THRESHOLDS)).toMatchObject({
    verdict: 'ok',
    distinct: 1,
  });
});

it('[{1} -> S] equals [{2} -> S] if S is the empty set', () => {
  const none = String.raw`(SUBSET {1}) \ (SUBSET {1})`;
  expect(withValue(`[{1} -> ${none}] = [{2} -> ${none}]`, 'x', THRESHOLDS).verdict).toBe('ok');
});

it.each([
  ['Grid', 'it has more than 1000 elements'],
  [String.raw`<<1, [a |-> Grid]>>`, 'it has more than 1000 elements'],
  [String.raw`{p \in Grid : p[1] > 1}`, 'it has more than 1000 elements'],
  [String.raw`{s \in Huge : s = {}}`, 'more than 32768 elements would have to be tested'],
  ['SeqOf({0, 1}, 50)', 'it has more than 1000 elements'],
  [String.raw`[s \in Huge |-> 0] @@ <<>>`, 'it has more than 4096 elements'],
  ['SetToSeq(Grid)', 'it has more than 1000 elements'],
  ['Max([a |-> 1..20000000].a)', 'it has more than 16777216 elements'],
  ['Permutations(1..15)', 'it has more than 4096 elements'],
  ['RandomSetOfSubsets(2, 2, Grid)', 'it has more than 1000 elements'],
  ['Last(<<>>)', 'is outside the domain'],
])(
  'an expression that cannot be evaluated, such as an oversized set, gives an error with its line number: %s',
  (expression, message) => {
    const { error } = withValue(expression, 'TRUE');
    expect(error?.message).toContain(message);
    expect(error?.loc).toMatchObject({ source: { path: 'M.tla' }, line: LINE });
  },
);

describe('a refinement that chooses among too many sequences', () => {
  const refine = (item: number): CheckResult =>
    check(
      String.raw`Wide == [][\E s \in BoundedSeq({0, 1}, 45) : x' = s \o x]_x
Init == x = <<>>
Next == Len(x) < 6 /\ x' = <<1, ${item}>> \o x`,
      'INIT Init\nNEXT Next\nPROPERTY Wide',
    );

  it('the checker can evaluate \\E over a set of sequences that is too large to enumerate, if a short sequence satisfies the formula', () => {
    expect(refine(0)).toMatchObject({ verdict: 'ok', distinct: 4 });
  });

  it('\\E s \\in BoundedSeq({0, 1}, 45) with no witness fails with a "too large" error that gives the source line', () => {
    const { error } = refine(2);
    expect(error?.message).toContain('The union is too large');
    expect(error?.loc).toMatchObject({ source: { path: 'M.tla' }, line: LINE });
  });
});
