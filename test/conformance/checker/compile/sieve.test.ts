import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { checkModel, Heap, loadModel } from '../../../../conformance/checker/published.ts';
import { HeapStorage } from '../../../../conformance/checker/values/storage.ts';
import { THRESHOLDS } from '../../../../conformance/checker/values/thresholds.ts';

/** Checks a model whose one step evaluates a formula. */
function checked(formula: string, keptCandidates: number, isShared = false, init = 'x = {}') {
  const text = String.raw`---- MODULE M ----
EXTENDS Integers, FiniteSets, Sequences
VARIABLES k, x
S == 1 .. 11 + k
Size(t) == Cardinality({i \in t : TRUE})
Small(t, n) == Size(t) < n
Few(t, n) == Cardinality(t) < n
Pick(v, t) == v' = t /\ S \ v' \subseteq {k}
Init == k \in 1 .. 2 /\ ${init}
Next == x = {} /\ k' = k /\ ${formula}
Unfinished == k = 1 \/ x = {}
====`;
  const config = {
    path: 'M.cfg',
    text: 'INIT Init NEXT Next INVARIANT Unfinished CHECK_DEADLOCK FALSE',
  };
  const heap = new Heap(undefined, { ...THRESHOLDS, keptCandidates });
  const model = loadModel({ path: 'M.tla', text }, config, () => undefined, heap);
  if (isShared) heap.share(2 ** 24);
  const { verdict, distinct, message, trace } = checkModel(model, { audit: 'off' });
  const last = trace?.states.at(-1)?.values.map((value) => heap.toText(value));
  expect(last).toHaveLength(2);
  return { answer: { verdict, distinct, message, last }, values: heap.count };
}

describe('a loop keeps few of the candidates that it rejects, and gives the same answer', () => {
  it.each([
    String.raw`x' = {t \in SUBSET S : Size(t) = k}`,
    String.raw`x' \in {t \in SUBSET S : t \cup {1, 2} = S}`,
    String.raw`x' = {f \in [1 .. 6 + k -> 1 .. 3] : \A i \in 2 .. 6 : f[i] = f[1] /\ f[7] = 1}`,
    String.raw`x' = {r \in [a : 1 .. 60, b : 1 .. 50 + k] : <<r.a, r.b>> \in {<<k, 9>>, <<60, k>>}}`,
    String.raw`x' = {p \in (1 .. 60) \X (1 .. 50 + k) : p[1] * p[2] = 360}`,
    String.raw`x' = {t \in (SUBSET S) \ {{}} : Small(t, k + 1)}`,
    String.raw`x' = CHOOSE t \in SUBSET S : Size(t) > 10 /\ k \notin t`,
    String.raw`x' = {\A t \in SUBSET S : t \cap (S \ t) = {}}`,
    String.raw`x' = {\E t \in SUBSET S : Size(t) = 13}`,
    String.raw`\E t \in SUBSET S : Size(t) = 10 + k /\ x' = t`,
    // Values that the batches create are equal to values that the main program creates later.
    String.raw`LET T == S \ {k} Is(t) == t = T IN x' = {<<t, T>> : t \in {u \in SUBSET S : Is(u)}}`,
    String.raw`x' = {t \in SUBSET S : [name |-> "only here", of |-> t].of = S}`,
    String.raw`x' = {t \in SUBSET S : Size(t) > 11 /\ {u \in SUBSET t : Small(u, 1)} # {}}`,
    String.raw`x' = {t \in (SUBSET S) \cup (SUBSET (20 .. 30)) \cup {{0}} : Small(t, k + 1)}`,
    String.raw`x' = {s \in UNION {[1 .. n -> 1 .. 3] : n \in 6 .. 6 + k} : \A i \in DOMAIN s : s[i] = k}`,
    String.raw`x' = {t \in SUBSET ([a : 1 .. 6] \cup [b : 1 .. 5 + k]) : Small(t, 2)}`,
    String.raw`x' = (SUBSET S) \cap (SUBSET (10 .. 30))`,
    String.raw`x' = {t \in ((SUBSET S) \ {{}}) \cap SUBSET (2 .. 30) : Small(t, 2)}`,
    String.raw`x' = {Size(t) : t \in SUBSET S}`,
    String.raw`\E t \in {u \in SUBSET S : k \in u} : Small(t, 3) /\ x' = t`,
    String.raw`x' = {t \in SUBSET S : Small(t, k')}`,
    String.raw`x' \in SUBSET S /\ Size(x') = k'`,
    String.raw`(x' \subseteq S \/ x' = {0}) /\ Size(x') > 0 /\ (Size(x') = k \/ x' = S)`,
    String.raw`\E t \in SUBSET S : Pick(x, t)`,
    String.raw`LET Mine == Size(x) IN \E t \in SUBSET S : x' = t /\ Mine' = Mine + 10 + k`,
    // An error comes only at one late candidate.
    String.raw`x' = {t \in SUBSET S : 1 \div (Size(t) - 12) > 1}`,
  ])('%s', (formula) => {
    const plain = checked(formula, Infinity);
    expect(plain.values).toBeGreaterThan(3000);
    for (const isShared of [false, true]) {
      const sieved = checked(formula, 100, isShared);
      expect(sieved.answer).toEqual(plain.answer);
      expect(sieved.values).toBeLessThan(1000);
    }
  });
});

it('an initial predicate keeps few of the values that its later conjuncts reject', () => {
  const init = String.raw`x \in SUBSET S /\ (Size(x) = k \/ x = S)`;
  const [plain, sieved] = [Infinity, 100].map((kept) => checked('FALSE', kept, false, init));
  expect(sieved?.answer).toEqual(plain?.answer);
  expect(plain?.values).toBeGreaterThan(3000);
  expect(sieved?.values).toBeLessThan(1000);
});

describe('a loop over subsets skips the sizes that its first conjuncts reject', () => {
  it.each([
    String.raw`x' = {t \in SUBSET S : Cardinality(t) = k}`,
    String.raw`x' = {t \in SUBSET S : t # {} /\ Few(t, 3) /\ k \in t}`,
    String.raw`x' = {t \in (SUBSET S) \ {S} : Cardinality(t) + 2 > Cardinality(S)}`,
    String.raw`x' = CHOOSE t \in SUBSET S : Cardinality(t) > 10 /\ k \notin t`,
    String.raw`x' = {\A t \in SUBSET S : Cardinality(t) = 11 => t \cap {1, 2} # {}}`,
    String.raw`\E t \in SUBSET S : Cardinality(t) \in {1, 10 + k} /\ x' = t`,
    String.raw`x' = {t \in SUBSET S : 1 \div (Cardinality(t) - 12) > 1}`,
    String.raw`x' \in SUBSET S /\ Cardinality(x') = Cardinality(x) + k`,
    String.raw`x' \subseteq S /\ x' # {} /\ Few(x', 3) /\ k \in x'`,
  ])('%s', (formula) => {
    const plain = checked(
      formula.replace(/Cardinality(?=\((t|x')\))/, 'Size').replace('Few', 'Small'),
      Infinity,
    );
    expect(plain.values).toBeGreaterThan(3000);
    for (const kept of [Infinity, 0]) {
      const skipping = checked(formula, kept);
      expect(skipping.answer).toEqual(plain.answer);
      expect(skipping.values).toBeLessThan(1000);
    }
  });

  it.each([
    String.raw`x' = {t \in SUBSET S : 1 \div Cardinality({3, 4, 5, 12} \ t) >= 0 /\ Cardinality(t) = 1}`,
    String.raw`\E t \in SUBSET S : (TRUE \/ 1 \div (Cardinality(t) - 3) > 1) /\ FALSE /\ x' = t`,
  ])('but still meets the error in %s', (formula) => {
    expect(checked(formula, Infinity).answer.message).toBe('Division by zero');
  });

  it('also in an initial predicate', () => {
    const init = (size: string) => String.raw`x \in SUBSET S /\ ${size}(x) = k`;
    const skipping = checked('FALSE', Infinity, false, init('Cardinality'));
    expect(skipping.answer).toEqual(checked('FALSE', Infinity, false, init('Size')).answer);
    expect(skipping.values).toBeLessThan(1000);
  });

  it('but not if the test also needs the elements', () => {
    const formula = String.raw`x' = {t \in SUBSET S : Cardinality(t) + Cardinality(t \cap {12, 13}) = 2}`;
    expect(checked(formula, Infinity).answer.last?.[1]).toMatch(/^\{\{12\}, \{13\}, \{1, 2\}, /);
  });
});

it('an error in an unused name from around the loop does not stop it', () => {
  const formula = String.raw`LET Bad == 1 \div (k - k) IN x' = {t \in SUBSET S : t = S /\ (k > 0 \/ Bad > 0)}`;
  expect(checked(formula, 100).answer).toEqual(checked(formula, Infinity).answer);
});

it('an action still meets an error in a disjunct that a test would skip', () => {
  const formula = String.raw`\E t \in SUBSET S : (TRUE \/ 1 \div (Size(t) - 12) > 1) /\ FALSE /\ x' = t`;
  const { answer } = checked(formula, 100);
  expect(answer).toEqual(checked(formula, Infinity).answer);
  expect(answer.message).toBe('Division by zero');
});

it('a short loop in every state compiles no batch', () => {
  const discarding = vi.spyOn(HeapStorage, 'discarding');
  onTestFinished(() => discarding.mockRestore());
  checked(String.raw`x' = {\E i \in 1 .. 300 : \E t \in SUBSET {i, -i, k} : Small(t, 0)}`, 200);
  expect(discarding).not.toHaveBeenCalled();
  checked(String.raw`x' = {\E t \in SUBSET S : Small(t, 0)}`, 200);
  expect(discarding).toHaveBeenCalled();
});
