/** The audit, against a compiler in which `*` is broken on purpose. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { AuditFailure } from '../../../../conformance/checker/audit/opinion.ts';
import { NATIVES } from '../../../../conformance/checker/compile/natives/natives.ts';
import { value } from '../../../../conformance/checker/compile/natives/support.ts';
import { simulateModel } from '../../../../conformance/checker/explore/simulate.ts';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';
import { liveBinding } from '../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { Folder, spec } from '../../cli/support.ts';

/** Makes the compiled `a * b` return `a`. */
function breakMultiplication(): void {
  const right = NATIVES['Naturals!*'];
  const wrong: typeof right = (g, args, ctx) => g.gen(value(args, 0), ctx);
  Object.assign(NATIVES, { 'Naturals!*': wrong });
  onTestFinished(() => void Object.assign(NATIVES, { 'Naturals!*': right }));
}

function model({ init = 'x = 0', next = "x' = (x + 1) % 4", P = 'TRUE', config = '', more = '' }) {
  const spec = 'Init /\\ [][Next]_x /\\ WF_x(Next)';
  const text = `---- MODULE M ----\nEXTENDS Integers, TLC\nVARIABLE x\n${more}\nInit == ${init}\nNext == ${next}\nP == ${P}\nSpec == ${spec}\n====`;
  return loadModel(
    { path: 'M.tla', text },
    { path: 'M.cfg', text: `SPECIFICATION Spec\n${config}` },
    () => undefined,
  );
}

describe('the audit of a faulty compiler', () => {
  it.each([
    ['loses an initial state', { init: 'x \\in 0 .. 1 * 2' }],
    ['adds an initial state', { init: 'x \\in 0 .. 1 * 0' }],
    ['loses a successor', { next: "x' \\in 0 .. 1 * 2" }],
    ['adds a successor', { next: "x' \\in 0 .. 1 * 0" }],
    ['hides a violated invariant', { P: 'x * 2 < 5', config: 'INVARIANT P' }],
    [
      'hides a violation outside the constraints',
      { P: 'x * 2 < 5', more: 'C == x < 3', config: 'INVARIANT P CONSTRAINT C' },
    ],
    ['hides a violated action property', { P: "[][x' * 2 < 5]_x", config: 'PROPERTY P' }],
    ['hides a violated initial property', { P: 'x + 1 * 2 = 1', config: 'PROPERTY P' }],
    ['hides an evaluation error', { next: `x' = x * "a"` }],
    ['hides a false assumption', { more: 'ASSUME 1 * 2 = 1' }],
    ['narrows a constraint', { P: 'x < 1 * 3', config: 'CONSTRAINT P' }],
    ['narrows an action constraint', { P: "x' < 1 * 3", config: 'ACTION_CONSTRAINT P' }],
    ['merges states in a view', { P: '1 * x', config: 'VIEW P' }],
    ['invents a violated invariant', { P: 'x < 1 * 9', config: 'INVARIANT P' }],
    ['invents a step to a violation', { next: "x' = 1 * 0", P: 'x = 0', config: 'INVARIANT P' }],
    ['invents a deadlock', { next: "1 * 0 = x /\\ x' = x" }],
    ['invents a violated temporal property', { P: '[]<>(x = 9 * 0)', config: 'PROPERTY P' }],
  ])(
    'the reference interpreter catches a bug planted in the TLA+ compiler (the bug %s)',
    (_, parts) => {
      expect(checkModel(model(parts)).audit).toBeDefined();
      breakMultiplication();
      expect(() => checkModel(model(parts))).toThrow(AuditFailure);
      expect(checkModel(model(parts), { audit: 'off' }).audit).toBeUndefined();
    },
  );

  it('the reference interpreter catches a compiler bug that makes a valid expression fail to evaluate', () => {
    breakMultiplication();
    expect(() =>
      checkModel(model({ next: "x' = <<0>>[(0 - 1) * (0 - 1)]" }), { audit: 'all' }),
    ).toThrow(/interpreter: no error/);
  });

  it('if a compiler bug hides an invariant violation, the reference interpreter reports the violating state', () => {
    breakMultiplication();
    const parts = { next: "x' \\in 1 .. 5", P: 'x * 2 < 5', config: 'INVARIANT P' };
    expect(() => checkModel(model(parts), { audit: 'all' })).toThrow(/x = 3/);
  });

  it('one state that is too costly for the reference interpreter does not end the audit of a formula that it has evaluated before', () => {
    breakMultiplication();
    const costly = '\\A i \\in 1 .. 200, j \\in 1 .. (IF x = 4 THEN 1000 ELSE 100) : i + j > 1';
    const parts = {
      next: "x' = (x + 1) % 12",
      P: `(${costly}) /\\ x * 2 < 12`,
      config: 'INVARIANT P',
    };
    expect(() => checkModel(model(parts))).toThrow(AuditFailure);
  });

  it('during a simulation, the reference interpreter catches a compiler bug that hides an invariant violation', () => {
    breakMultiplication();
    expect(() =>
      simulateModel(model({ P: 'x * 2 < 5', config: 'INVARIANT P' }), {
        runs: 1,
        depth: 5,
        seed: 0,
      }),
    ).toThrow(AuditFailure);
  });

  it.each([
    ['makes the specification match wrong code', '1 * 2', 'TRUE'],
    ['makes the specification differ from correct code', '(2 * 0) + 1', 'TRUE'],
    ['hides a violated invariant from the runner', '1', 'x * 2 < 2'],
  ])(
    'during a conformance check, the reference interpreter catches a bug planted in the TLA+ compiler (the bug %s)',
    async (_, next, invariant) => {
      const folder = new Folder();
      onTestFinished(() => folder.remove());
      folder.write(
        spec(
          'M',
          `Init == x = 0\nSet == x' = ${next}\nNext == Set\nInv == ${invariant}`,
          'INIT Init\nNEXT Next\nINVARIANT Inv\n',
        ),
      );
      const actions = () => [{ type: 'Set' }];
      const binding = liveBinding({
        spec: 'M.tla',
        create: () => ({ x: 0 }),
        actions,
        handlers: { Set: (s) => Object.assign(s, { x: 1 }) },
        read: (s) => s,
      });
      breakMultiplication();
      await expect(expectLockstep(binding, { root: folder.path })).rejects.toThrow(
        'reference interpreter disagree',
      );
    },
  );

  it('when compiled code and interpreter disagree, the error shows the formula, both values and the state', () => {
    breakMultiplication();
    expect(() => checkModel(model({ P: 'x * 2 < 5', config: 'INVARIANT P' }))).toThrow(
      /P \(M.tla:7:1\).*\n.*TRUE\n.*FALSE\n {2}x = 3$/,
    );
  });
});

describe('an audit of all states, which remembers the truth of formulas', () => {
  const twoCounters = {
    more: 'VARIABLE y\nY == y',
    init: 'x = 0 /\\ y = 0',
    next: "x' = x /\\ y' \\in 0 .. 3",
  };

  it.each([
    ['a variable behind a definition', { P: 'x = 0 /\\ Y * 2 < 5', config: 'INVARIANT P' }],
    [
      'a variable behind an override',
      { more: 'VARIABLE y\nY == 0\nZ == y', P: 'Y * 2 < 5', config: 'INVARIANT P CONSTANT Y <- Z' },
    ],
    [
      'a variable inside a LAMBDA',
      { P: 'LET At(F(_)) == F(2) IN At(LAMBDA n : y * n) < 5', config: 'INVARIANT P' },
    ],
    ['the next state', { P: "[][Y' * 2 < 5]_y", config: 'PROPERTY P' }],
  ])('catches a compiler bug that shows only after a change of %s', (_, parts) => {
    expect(checkModel(model({ ...twoCounters, ...parts }), { audit: 'all' }).verdict).toBe(
      'safety',
    );
    breakMultiplication();
    expect(() => checkModel(model({ ...twoCounters, ...parts }), { audit: 'all' })).toThrow(
      /compiler: +TRUE\n +interpreter: FALSE.*y'? = 3/s,
    );
  });
});

describe('the audit of a model with 8,191 states', () => {
  const tree = "IF x < 4095 THEN x' \\in {x + x + 1, x + x + 2} ELSE x' = x";

  it('by default, the reference interpreter rechecks only a small sample of the states that the checker finds', () => {
    expect(checkModel(model({ next: tree })).audit?.states).toBeLessThan(300);
    expect(checkModel(model({ next: tree }), { audit: 'all' }).audit).toEqual({
      states: 8191,
      unevaluated: [],
    });
  });

  it.each([
    ['an action that fires in one state', `(${tree}) \\/ (x = 7001 /\\ x' = 1 * 2)`],
    [
      'a level of one state',
      `IF x = 8190 THEN x' = -1 ELSE IF x = -1 THEN x' = 1 * 2 ELSE ${tree}`,
    ],
  ])(
    'the reference interpreter catches a compiler bug that affects one state among thousands (case: %s)',
    (_, next) => {
      breakMultiplication();
      expect(() => checkModel(model({ next }))).toThrow(AuditFailure);
    },
  );
});

it.each([
  ['TLCGet', { P: 'TLCGet("level") < 9', config: 'INVARIANT P' }],
  ['too much work', { P: '\\E s \\in SUBSET (0 .. 19) : x \\notin s', config: 'INVARIANT P' }],
  ['a temporal property', { P: '[]<>(x = 0)', config: 'PROPERTY P' }],
])(
  'a model check lists a property as not cross-checked if the reference interpreter cannot evaluate it (reason: %s)',
  (reason, parts) => {
    expect(checkModel(model(parts))).toMatchObject({
      verdict: 'ok',
      audit: { states: 4, unevaluated: [{ name: 'P', reason }] },
    });
  },
);

it('a model check reports that some states were too large for the reference interpreter to recheck', () => {
  const { verdict, audit } = checkModel(
    model({ init: 'x = <<0>>', next: "x' = IF x[1] < 60 THEN <<x[1] + 1, x, x>> ELSE x" }),
  );
  expect([verdict, audit?.unevaluated]).toEqual([
    'ok',
    expect.arrayContaining([{ name: 'some states', reason: 'too large a value' }]),
  ]);
});

it('a counterexample is marked as confirmed only if the reference interpreter can replay its steps', () => {
  const confirmed = (next: string) =>
    checkModel(model({ next, P: 'x = 0', config: 'INVARIANT P' })).audit?.confirmed;
  expect([confirmed("x' = 1"), confirmed("x' = RandomElement({1})")]).toEqual([true, false]);
});

it("cross-checking with the reference interpreter does not change a model check's PrintT output or coverage counts", () => {
  const observed = (audit: 'all' | 'off') => {
    const printed: string[] = [];
    const next = "x < 3 /\\ PrintT(x) /\\ x' = x + 1";
    const { coverage, generated } = checkModel(model({ next }), {
      audit,
      coverage: true,
      onPrint: (text) => printed.push(text),
    });
    return { printed, coverage, generated };
  };
  expect(observed('all')).toEqual({ ...observed('off'), printed: ['0', '1', '2'] });
});

it('a counterexample has no step that the ACTION_CONSTRAINT forbids, even if a VIEW merges states', () => {
  const more = "View == (x + 1) \\div 2\nKept == x' % 2 = 0";
  const viewed = model({
    next: "x' \\in {x + 1, x + 2}",
    P: 'x # 4',
    more,
    config: 'INVARIANT P VIEW View ACTION_CONSTRAINT Kept',
  });
  expect(
    checkModel(viewed).trace?.states.map(({ values: [x = 0] }) => viewed.heap.toText(x)),
  ).toEqual(['0', '2', '4']);
});
