/** Which part of a violated formula is false, and for which values. */
import { describe, expect, it } from 'vitest';
import { reasonsOf } from '../../../../conformance/checker/index.ts';
import {
  type CheckResult,
  checkModel,
  loadModel,
} from '../../../../conformance/checker/published.ts';

const LINES = String.raw`EXTENDS Integers, FiniteSets, Sequences
CONSTANT P
VARIABLES votes, log
Init == votes = [p \in P |-> 0] /\ log = [p \in P |-> <<>>]
Vote(p) == votes' = [votes EXCEPT ![p] = @ + 1] /\ UNCHANGED log
Write(p) == log' = [log EXCEPT ![p] = Append(@, votes[p])] /\ UNCHANGED votes
Next == \E p \in P : Vote(p) \/ Write(p)
Odd(n) == n % 2 = 1
Few(p) == /\ votes[p] < 9  \* so many
          /\ \A i \in DOMAIN log[p] :
                log[p][i] (* at least *) < 2
`;

type Found = Parameters<typeof reasonsOf>[1];
const found = (result: CheckResult): Found => ({
  ...result,
  states: (result.trace?.states ?? []).map(({ values }) => values),
});

/** The reasons of the violation of a formula, as text. */
function reasons(formula: string, { of = 'INVARIANT', size = 2 } = {}): readonly string[] {
  const text = `---- MODULE M ----\n${LINES}Wrong == ${formula}\n====\n`;
  const processes = Array.from({ length: size }, (_, i) => `p${i + 1}`).join(', ');
  const cfg = `INIT Init\nNEXT Next\nCONSTANT P = {${processes}}\n${of} Wrong\nCHECK_DEADLOCK FALSE\n`;
  const model = loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: cfg }, () => undefined);
  const result = checkModel(model);
  expect(result.verdict).toBe('safety');
  return reasonsOf(model, found(result)).map(({ formula: part, value, names, loc }) => {
    const there = text.split('\n')[loc.line - 1]?.slice(loc.col - 1) ?? '';
    // A set element has no source text.
    if (!/^\d/.test(part)) expect(there.slice(0, 3)).toBe(part.slice(0, 3));
    return `${part} is ${value}${names.map((n) => `, ${n.name} = ${n.value}`).join('')}`;
  });
}

describe('a violated invariant', () => {
  it.each<readonly [formula: string, expected: readonly string[]]>([
    [
      String.raw`votes[CHOOSE p \in P : TRUE] = 0`,
      [String.raw`votes[CHOOSE p \in P : TRUE] = 0 is false`],
    ],
    [String.raw`\A p \in P : votes[p] >= 0 /\ votes[p] < 2`, ['votes[p] < 2 is false, p = p1']],
    [
      String.raw`\A p \in P : votes[p] >= 0 /\ Few(p)`,
      ['Few(p) is false, p = p1', 'log[p][i] < 2 is false, p = p1, i = 1'],
    ],
    [
      String.raw`~ \E p, q \in P : p # q /\ votes[p] = 1 /\ votes[q] = 2`,
      [String.raw`p # q /\ votes[p] = 1 /\ votes[q] = 2 is true, p = p2, q = p1`],
    ],
    [
      String.raw`\A <<p, q>> \in P \X {1, 2} : votes[p] # q`,
      ['votes[p] # q is false, p = p1, q = 1'],
    ],
    [
      String.raw`LET big == {p \in P : votes[p] > 0} IN big \subseteq P /\ Cardinality(big) < 2`,
      ['Cardinality(big) < 2 is false'],
    ],
    // The premise is shown only if the conclusion cannot be split further.
    [
      String.raw`\A p \in P : votes[p] > 1 => log[p] # <<>>`,
      ['votes[p] > 1 => log[p] # <<>> is false, p = p1'],
    ],
    [
      String.raw`\A p \in P : votes[p] > 1 => log[p] = <<>> /\ \A q \in P : votes[q] > 0`,
      ['votes[q] > 0 is false, p = p1, q = p2'],
    ],
    [
      String.raw`\A p \in P : IF votes[p] = 0 THEN TRUE ELSE log[p] = <<>> /\ Odd(votes[p])`,
      ['Odd(votes[p]) is false, p = p1', 'n % 2 = 1 is false, n = 2'],
    ],
    [
      String.raw`votes \in [P -> {0, 1}]`,
      [String.raw`votes[p1] \in {0, 1} is false, votes[p1] = 2`],
    ],
    [
      String.raw`[a |-> votes, b |-> 1] \in [a: [P -> 0..1], b: Nat]`,
      [
        String.raw`[a |-> votes, b |-> 1].a[p1] \in 0..1 is false, [a |-> votes, b |-> 1].a[p1] = 2`,
      ],
    ],
    [
      String.raw`log \in [P -> Seq({0})]`,
      [String.raw`log[p1][1] \in {0} is false, log[p1][1] = 1`],
    ],
    [String.raw`{votes[p] : p \in P} \subseteq 0..1`, [String.raw`2 \in 0..1 is false`]],
    [
      String.raw`\A p \in P : <<p, votes[p]>> \in P \X {0}`,
      [String.raw`<<p, votes[p]>>[2] \in {0} is false, p = p1, <<p, votes[p]>>[2] = 1`],
    ],
    [
      String.raw`votes[CHOOSE p \in P : TRUE] \in {0}`,
      [String.raw`votes[CHOOSE p \in P : TRUE] \in {0} is false`],
    ],
    [
      String.raw`\A p \in P : votes[p] = 0 \/ votes[p] = 1`,
      [String.raw`votes[p] = 0 \/ votes[p] = 1 is false, p = p1`],
    ],
  ])(
    'the checker reports the subformula and the values that violate the invariant %s',
    (formula, expected) => {
      expect(reasons(formula)).toEqual(expected);
    },
  );

  it('the checker reports the false subformula of an action property or an initial-state property', () => {
    const of = 'PROPERTY';
    expect(reasons(String.raw`[][\A p \in P : votes'[p] <= 1]_votes`, { of })).toEqual([
      "votes'[p] <= 1 is false, p = p1",
    ]);
    const copies = String.raw`\A p \in P : votes[p] = 0 /\ [][votes'[p] < 2]_votes`;
    expect(reasons(copies, { of })).toEqual(["votes'[p] < 2 is false, p = p1"]);
    expect(reasons(String.raw`(\A p \in P : votes[p] = 1) /\ [][Next]_votes`, { of })).toEqual([
      'votes[p] = 1 is false, p = p1',
    ]);
  });
});

it('the explanation of a false ASSUME names the false subformula and the value of its bound variable', () => {
  const check = (assumed: string): readonly unknown[] => {
    const text = `---- MODULE M ----\nEXTENDS Integers\nASSUME Small == \\A n \\in 1 .. 5 : ${assumed}\n====\n`;
    const model = loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: '' }, () => undefined);
    return reasonsOf(model, found(checkModel(model)));
  };
  expect(check('n < 4')).toMatchObject([
    { formula: 'n < 4', value: false, names: [{ name: 'n', value: '4' }] },
  ]);
  expect(check('n < 6')).toEqual([]);
});
