/** The explanation of a violated property in a user's specification. */
import { describe, expect, it } from 'vitest';
import { checkModel, loadModel } from '../../../conformance/checker/published.ts';
import type { Failure, Value } from '../../../conformance/explorer/api/types.ts';
import { explainViolation } from '../../../conformance/explorer/session/explain.ts';

const MODULE = `---- MODULE T ----
EXTENDS Naturals, Sequences, FiniteSets, TLC
VARIABLES x, pc, log, msgs
vars == <<x, pc, log, msgs>>
Init == x = 0 /\\ pc = [i \\in 1..3 |-> "out"] /\\ log = <<>> /\\ msgs = {}
Next == /\\ x < 2 /\\ x' = x + 1 /\\ pc' = [pc EXCEPT ![x + 2] = "in"]
        /\\ log' = Append(log, [term |-> 2 - x]) /\\ msgs' = msgs \\cup {[to |-> x]}
In(i) == pc[i] = "in"
`;

function explained(definitions: string, config = 'INVARIANT P'): Failure {
  const model = loadModel(
    { path: 'T.tla', text: `${MODULE}${definitions}\n====\n` },
    { path: 'T.cfg', text: `INIT Init NEXT Next CHECK_DEADLOCK FALSE ${config}` },
    () => undefined,
  );
  const { verdict, trace } = checkModel(model);
  const [state, before] = (trace?.states ?? [])
    .map(({ values }) => ({ values, fpA: 0, fpB: 0 }))
    .reverse();
  if (verdict !== 'safety' || state === undefined) throw new Error(`The verdict is ${verdict}`);
  return explainViolation(model, 'P', { state, before });
}

const keyText = (key: Value): string => (key.kind === 'atom' ? key.text : key.kind);
const readsOf = ({ reads = [] }: Failure): string =>
  [...new Set(reads.map((r) => [r.variable, ...r.keys.map(keyText)].join('/')))].join(' ');

describe('the explanation of a violation', () => {
  it.each([
    ['P == Len(log) < 9 /\\ x < 2', 'x is 2, so x < 2 is false', 'x'],
    [
      'P == \\A i, j \\in 1..3 : i # j => ~(In(i) /\\ In(j))',
      'pc[2] and pc[3] are both "in", so In(i) /\\ In(j) is true for i = 2, j = 3',
      'pc/2 pc/3',
    ],
    [
      'P == \\A n \\in 2..Len(log) : LET e == log[n - 1] IN e.term <= log[n].term',
      'log[1].term is 2 and log[2].term is 1, so e.term <= log[n].term is false for n = 2',
      'log/1/"term" log/2/"term"',
    ],
    [
      'P == \\A m \\in msgs : m.to < 1',
      'msgs contains [to |-> 1], so m.to < 1 is false for m = [to |-> 1]',
      'msgs/record',
    ],
    [
      'P == x \\in Nat /\\ pc \\in [1..3 -> {"out"}]',
      'pc[2] is "in", so pc[2] \\in {"out"} is false',
      'pc/2',
    ],
    ['P == Cardinality({i \\in 1..3 : In(i)}) < 2', 'pc is <<"out", "in", "in">>', 'pc'],
    [
      'P == IF x = 1 THEN FALSE ELSE TRUE',
      'x is 1, so IF x = 1 THEN FALSE ELSE TRUE is false',
      'x',
    ],
    [
      'P == (x > 5 /\\ log[7] = 1) \\/ x = 0',
      'x is 1 and log is <<[term |-> 2]>>, so (x > 5 /\\ log[7] = 1) \\/ x = 0 is false',
      'x log',
    ],
    [
      'RECURSIVE F(_)\nF(n) == IF n = 0 THEN x ELSE F(n - 1)\nP == F(3) < 1',
      'x is 1, so F(3) < 1 is false',
      'x',
    ],
    [
      'All(Q(_)) == \\A i \\in 1..3 : Q(i)\nP == All(LAMBDA i : ~In(i))',
      'pc is <<"out", "in", "out">>, so All(LAMBDA i : ~In(i)) is false',
      'pc',
    ],
  ])(
    'the explanation of a violated invariant names the false subformula and its values (invariant %s)',
    (definitions, reason, reads) => {
      const failure = explained(definitions);
      expect([failure.sentence, readsOf(failure)]).toEqual([`P is violated: ${reason}`, reads]);
    },
  );

  it('the explanation of a violated action property gives the value before and after the step', () => {
    const failure = explained(
      "P == [][x' > x /\\ \\A i \\in 1..3 : pc'[i] = pc[i]]_vars",
      'PROPERTY P',
    );
    expect(failure.sentence).toBe(
      `P is violated: pc[2] goes from "out" to "in", so pc'[i] = pc[i] is false for i = 2`,
    );
    expect(failure.variables).toEqual(['pc']);
  });

  it('the one-sentence summary of a violated invariant omits a long record, which is shown with the source excerpt instead', () => {
    const { sentence, excerpt } = explained(
      'P == \\A m \\in {[to |-> 1, text |-> "too long for a headline by far"]} : x < m.to',
    );
    expect(sentence).toBe('P is violated: x is 1, so x < m.to is false');
    expect(excerpt?.caption).toContain('too long for a headline by far');
  });

  it('if the .cfg file overrides a definition with Old <- New, the explanation of a violation quotes the body of New', () => {
    const failure = explained(
      'Old == Len(log) < 1\nNew == x < 1\nP == Old',
      'INVARIANT P CONSTANT Old <- New',
    );
    expect(failure.sentence).toBe('P is violated: x is 1, so x < 1 is false');
  });

  it('the explorer highlights the false subformula in the source excerpt', () => {
    const { excerpt } = explained(
      'P ==\r\n  /\\ x >= 0 \\* größer\r\n  /\\ \\A i \\in 1..3 : x + i < 4 \\* small',
    );
    expect(excerpt).toEqual({
      path: 'T.tla',
      line: 9,
      lines: [
        ['P ==', '', ''],
        ['  /\\ x >= 0 \\* größer', '', ''],
        ['  /\\ \\A i \\in 1..3 : ', 'x + i < 4', ' \\* small'],
      ],
      caption: 'The marked part is false for i = 3',
    });
  });

  it('the explorer omits the explanation if the property takes too long to re-evaluate', () => {
    const failure = explained('P == x = 0 \\/ \\E a, b \\in 1..2000 : a * b + x = 0');
    expect(failure).toEqual({
      property: 'P',
      sentence: 'P is violated',
      servers: [],
      variables: [],
    });
  });

  it("a violation is still explained if fully expanding the property's definitions would take exponential time", () => {
    const chain = Array.from(
      { length: 40 },
      (_, n) => `D${n + 1}(a) == IF a = 0 THEN D${n}(a) ELSE D${n}(a + 1)`,
    );
    expect(explained(['D0(a) == x + a', ...chain, 'P == D40(0) < 1'].join('\n')).variables).toEqual(
      ['x'],
    );
  });
});
