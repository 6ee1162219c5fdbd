/**
 * Generated code skips irrelevant messages, unchanged conjuncts of invariants, and steps that no
 * action property reads. These tests compare it with the plain layout, which has one slot per
 * variable and skips much less.
 */
import { describe, expect, it } from 'vitest';
import {
  type CheckResult,
  checkModel,
  loadModel,
} from '../../../../conformance/checker/published.ts';

const SPEC = `EXTENDS Naturals, FiniteSets
CONSTANTS a1, a2
VARIABLES bal, high, msgs
vars == <<bal, high, msgs>>
A == {a1, a2}
Ballot == 1..3
Ask == "ask"
Send(m) == msgs' = msgs \\cup {m}
Init == bal = [a \\in A |-> 0] /\\ high = 0 /\\ msgs = {}
Request(b) == Send([type |-> Ask, bal |-> b]) /\\ UNCHANGED <<bal, high>>
Answer(a, b) ==
  /\\ [type |-> Ask, bal |-> b] \\in msgs
  /\\ b > bal[a]
  /\\ bal' = [bal EXCEPT ![a] = b]
  /\\ Send([type |-> "answer", bal |-> b, from |-> a, was |-> bal[a]])
  /\\ UNCHANGED high
Is(m, t, b) == m.type = t /\\ m.bal = b
Count(a, b) == \\E m \\in msgs : Is(m, "answer", b) /\\ a = m.from /\\ b > high /\\ high' = b /\\ UNCHANGED <<bal, msgs>>
Drop == high = 3 /\\ \\E m \\in msgs : m.type = Ask /\\ msgs' = msgs \\ {m} /\\ UNCHANGED <<bal, high>>
Next == \\/ \\E b \\in Ballot : Request(b) \\/ \\E a \\in A : Answer(a, b) \\/ Count(a, b)
        \\/ Drop
AtLeast(b) == \\A m \\in msgs : m.bal >= b
Known == [type : {"ask"}, bal : Ballot] \\cup [type : {"answer"}, bal : Ballot, from : A, was : 0..1]
RECURSIVE Bits(_, _)
Bits(n, k) == IF n = 0 THEN 0 ELSE (n % 2) * k + Bits(n \\div 2, k)
`;

function run(
  definition: string,
  kind: string,
  layout: 'learned' | 'plain',
  spec: string = SPEC,
): CheckResult {
  const text = `---- MODULE M ----\n${spec}Claim == ${definition}\n====\n`;
  const cfg = `INIT Init\nNEXT Next\nCONSTANTS a1 = a1 a2 = a2\n${kind} Claim\nCHECK_DEADLOCK FALSE\n`;
  const model = loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: cfg }, () => undefined);
  return checkModel(model, layout === 'plain' ? { layout } : {});
}

function summary(r: CheckResult): unknown {
  return [
    r.verdict,
    r.property,
    r.generated,
    r.distinct,
    r.depth,
    r.message,
    r.trace?.states.length,
    r.actions,
  ];
}

function same(definition: string, kind: string, verdict: string): void {
  const learned = run(definition, kind, 'learned');
  expect(learned.verdict).toBe(verdict);
  expect(summary(learned)).toEqual(summary(run(definition, kind, 'plain')));
}

describe('invariants', () => {
  it.each([
    ['every message', 'ok', '\\A m \\in msgs : m.bal \\in Ballot'],
    [
      'old messages and a changed variable',
      'safety',
      '\\A m \\in msgs : m.type = "answer" => m.bal = bal[m.from]',
    ],
    [
      'messages and a variable in a LET',
      'safety',
      'LET top == high IN \\A m \\in msgs : m.bal + 1 >= top',
    ],
    ['messages and a variable in an argument', 'safety', 'AtLeast(high - 1)'],
    [
      'messages and a variable in nested arguments',
      'safety',
      'LET P(x) == AtLeast(x - 1) IN P(high)',
    ],
    [
      'pairs of messages',
      'safety',
      '\\A m, n \\in msgs : m.type = "answer" /\\ n.type = "answer" => m.bal < n.bal + 2',
    ],
    [
      'the uniqueness of answers',
      'ok',
      '\\A m, n \\in msgs : m.type = "answer" /\\ n.type = "answer" /\\ m.from = n.from => (m.bal = n.bal => m = n)',
    ],
    [
      'a message that is removed',
      'safety',
      '\\A m \\in msgs : \\E n \\in msgs : n.type = Ask /\\ n.bal = m.bal',
    ],
    ['a condition that becomes true', 'safety', 'high > 1 => \\A m \\in msgs : m.bal > 1'],
    [
      'a constant premise',
      'safety',
      'bal[a1] >= 0 => /\\ TRUE /\\ \\A m \\in msgs : m.type = "answer" => m.was < 2',
    ],
    ['a set of messages', 'safety', 'msgs \\subseteq Known'],
    [
      'elements of other sets',
      'safety',
      '\\A a \\in A : \\A m \\in msgs : (m.type = "answer" /\\ m.from = a) => bal[a] <= m.bal',
    ],
    [
      'a range that grows',
      'safety',
      '\\A n \\in 0..high : \\E m \\in msgs \\cup {[bal |-> 0]} : m.bal = n',
    ],
    ['an operator of constants', 'safety', '\\A m \\in msgs : Bits(m.bal, 1) + Bits(m.bal, 2) < 6'],
    [
      'a quantifier for each message',
      'safety',
      '\\A m \\in msgs : \\E b \\in Ballot : m.bal = b /\\ (m.type = Ask \\/ b < 3)',
    ],
    ['a missing field', 'error', '\\A m \\in msgs : m.was >= 0'],
  ])(
    'optimizing the memory layout of states does not change whether an invariant holds (invariant about %s)',
    (_, verdict, definition) => same(definition, 'INVARIANT', verdict),
  );
});

describe('action properties', () => {
  it.each([
    ['that most steps do not affect', 'ok', "[][high' >= high]_vars"],
    [
      'that a step to a known state violates',
      'safety',
      "[][Cardinality(msgs') >= Cardinality(msgs)]_vars",
    ],
    ['that fail when their variable is unchanged', 'safety', "[][high' > high]_vars"],
    ['that fail only in some states', 'safety', "[][high' > high \\/ high < 3]_vars"],
    ['of two variables', 'safety', "[][high' = high => \\A a \\in A : bal'[a] # 2]_vars"],
  ])(
    'optimizing the memory layout of states does not change whether action properties hold (properties %s)',
    (_, verdict, definition) => same(definition, 'PROPERTY', verdict),
  );
});

describe('messages of an unexpected shape', () => {
  const odd = (message: string): string => `EXTENDS Naturals
CONSTANTS a1, a2
VARIABLES x, msgs
Init == x = 0 /\\ msgs = {}
Put == x' = x + 1 /\\ x < 40 /\\ msgs' = msgs \\cup {[type |-> "m", to |-> x % 7, n |-> x]}
Odd == x = 40 /\\ x' = 41 /\\ msgs' = msgs \\cup {${message}}
Get(i) == \\E m \\in msgs : m.type = "m" /\\ m.to = i /\\ x' = m.n /\\ UNCHANGED msgs
Next == Put \\/ Odd \\/ \\E i \\in 0..6 : Get(i)
`;
  it.each([
    ['lack a field', 'error', '[type |-> "m", n |-> 1]'],
    ['lack a field but have another type', 'ok', '[type |-> "n", n |-> 1]'],
    ['cannot be compared, but are of another type', 'ok', '[type |-> "n", to |-> "x", n |-> 1]'],
    ['contain model values', 'ok', '[type |-> "m", to |-> a1, n |-> 1]'],
  ])(
    'optimizing how states are stored does not change the verdict if messages differ in their fields or types (some %s)',
    (_, verdict, message) => {
      const learned = run('TRUE', 'INVARIANT', 'learned', odd(message));
      expect(learned.verdict).toBe(verdict);
      expect(summary(learned)).toEqual(summary(run('TRUE', 'INVARIANT', 'plain', odd(message))));
    },
  );
});
