/** The verdict on a mutant, tested with a tiny counter. */
import { beforeAll, describe, expect, it } from 'vitest';
import { KeptProgram } from '../../../../conformance/checker/index.ts';
import { loadModel } from '../../../../conformance/checker/published.ts';
import {
  type Assessed,
  mutationVerdict,
} from '../../../../conformance/cli/print/mutation-verdict.ts';
import { consequence } from '../../../../conformance/mutation/code/consequence.ts';
import { type Finding, judge } from '../../../../conformance/mutation/code/judge.ts';
import { reportOf } from '../../../../conformance/mutation/code/run.ts';
import { anySubject, type Properties } from '../../../../conformance/mutation/fault-list.ts';
import type { MutantReport } from '../../../../conformance/mutation/verdict.ts';
import type { Binding } from '../../../../conformance/runner/compare/binding.ts';

/** All mutants share one compiled program, as in a real run. */
let program: KeptProgram;
beforeAll(async () => {
  program = new KeptProgram(
    loadModel(
      { path: 'Count.tla', text: SPEC },
      { path: 'Count.cfg', text: 'INIT Init\nNEXT Next\n' },
      () => undefined,
    ),
  );
});

const SPEC = `---- MODULE Count ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Up(n) == x + n <= 4 /\\ x' = x + n
Reset == x = 4 /\\ x' = 0
Next == (\\E n \\in {1, 2} : Up(n)) \\/ Reset
====
`;

type Action = { readonly type: 'Up'; readonly n: number } | { readonly type: 'Reset' };
interface Counter {
  readonly x: number;
}
type Next = (s: Counter, a: Action) => Counter | undefined;

const right: Next = (s, a) => {
  if (a.type === 'Reset') return s.x === 4 ? { x: 0 } : undefined;
  return s.x + a.n <= 4 ? { x: s.x + a.n } : undefined;
};

function code(next: Next, initial = 0) {
  const actions: readonly Action[] = [
    { type: 'Up', n: 1 },
    { type: 'Up', n: 2 },
    { type: 'Reset' },
  ];
  return { init: () => [{ x: initial }], actions: () => actions, next };
}

function binding(next: Next, initial?: number): Binding<Counter, Action> {
  return {
    protocol: 'count',
    spec: 'Count.tla',
    models: [],
    code: () => code(next, initial),
    refinement: (t) => ({
      variables: { x: (s) => t.int(s.x) },
      actions: {
        Up: (a) => [{ name: 'Up', parameters: [t.int(a.n)] }],
        Reset: () => [{ name: 'Reset', parameters: [] }],
      },
    }),
    source: (name) => ({ file: 'count.ts', name }),
  };
}

const properties: Properties<Counter, Action> = {
  states: { AtMostFour: (s: Counter) => s.x <= 4 },
  steps: { Moves: (s: Counter, t: Counter) => s.x !== t.x },
};

function find(mutant: Next, original: Next = right, initial?: number, maxStates?: number): Finding {
  const subject = anySubject({
    mutant: binding(mutant, initial),
    original: binding(original),
    properties: () => properties,
  });
  return judge(program, subject, {
    breaks: 'AtMostFour',
    ...(maxStates === undefined ? {} : { maxStates }),
  });
}

describe('a mutant', () => {
  it('a mutant that takes a step that the specification forbids is killed, and the violated property is reported', () => {
    const finding = find((s, a) => (a.type === 'Up' && s.x < 6 ? { x: s.x + a.n } : right(s, a)));
    expect(finding).toMatchObject({ verdict: 'killed', by: 'lockstep: code-only Up(2)', depth: 3 });
    expect(finding.violation).toEqual({ property: 'AtMostFour', depth: 3 });
  });

  it('a mutant that omits a step of the specification is killed at that step', () => {
    expect(find((s, a) => (a.type === 'Reset' ? undefined : right(s, a)))).toMatchObject({
      verdict: 'killed',
      by: 'lockstep: spec-only Reset',
      depth: 3,
      violation: undefined,
    });
  });

  it('a mutant whose step reaches a different state is killed', () => {
    expect(
      find((s, a) => (a.type === 'Reset' && s.x === 4 ? { x: 1 } : right(s, a))),
    ).toMatchObject({
      verdict: 'killed',
      by: 'lockstep: Reset leads elsewhere',
    });
  });

  it('a mutant that throws an exception is killed', () => {
    const finding = find((s, a) => {
      if (s.x === 3) throw new Error('three');
      return right(s, a);
    });
    expect(finding).toMatchObject({ verdict: 'killed', depth: 3 });
    expect(finding.by).toMatch(/^lockstep: the code raised an error in Up\(1\): three/);
  });

  it('a mutant with a wrong initial state is killed at depth 0', () => {
    expect(find(right, right, 1)).toMatchObject({
      verdict: 'killed',
      by: 'lockstep: the code has an initial state that the specification lacks',
      depth: 0,
    });
  });

  it('a mutant that only makes a needless copy of the state still conforms to the specification', () => {
    expect(find((s, a) => right({ ...s }, a))).toMatchObject({
      verdict: 'identical',
      by: undefined,
      states: 5,
    });
  });

  it('the check of a mutant is inconclusive if it stops at the state limit', () => {
    expect(find(right, right, 0, 2)).toMatchObject({ verdict: 'incomplete', by: undefined });
  });

  it('a mutant does not count as killed if the unmutated code diverges from the specification in the same way', () => {
    const wrong: Next = (s, a) => (a.type === 'Reset' ? undefined : right(s, a));
    expect(find(wrong, wrong)).toMatchObject({ verdict: 'blind', violation: undefined });
  });

  it('a mutant that corrupts a field that the specification does not see is killed when a later step diverges', () => {
    const original: Next = (s, a) => ('stuck' in s ? undefined : right(s, a));
    const mutant: Next = (s, a) =>
      s.x === 0 && a.type === 'Up' ? { x: a.n, stuck: true } : original(s, a);
    expect(find(mutant, original)).toMatchObject({
      verdict: 'killed',
      by: 'lockstep: spec-only Up(1)',
      depth: 2,
    });
  });
});

describe('the search for a property that a mutant violates', () => {
  const up: Next = (s, a) => (a.type === 'Up' ? { x: s.x + a.n } : undefined);
  const start = [{ state: { x: 0 }, depth: 10 }];

  it('if a mutant violates an invariant, the invariant is reported with the depth of its earliest violation', () => {
    expect(consequence(code(up), start, properties, 'AtMostFour')).toEqual({
      property: 'AtMostFour',
      depth: 13,
    });
  });

  it("if a mutant's violation is too deep for the exhaustive search, repeatable random walks find it", () => {
    const far = { states: { Under30: (s: Counter) => s.x < 30 }, steps: {} };
    const limits = { states: 5, walks: 10, steps: 40 };
    const found = consequence(code(up), start, far, 'Under30', { limits });
    expect(found?.depth).toBeGreaterThanOrEqual(25);
    expect(consequence(code(up), start, far, 'Under30', { limits })).toEqual(found);
    expect(
      consequence(code(up), start, far, 'Under30', { limits: { ...limits, walks: 0 } }),
    ).toBeUndefined();
  });

  it('if a mutant is expected to violate one property but violates another, the other property is reported', () => {
    const stuck: Next = (s, a) => (a.type === 'Up' && s.x < 4 ? { x: s.x } : undefined);
    expect(consequence(code(stuck), start, properties, 'AtMostFour')).toEqual({
      property: 'Moves',
      depth: 11,
    });
  });

  it("the search for a mutant's invariant violations does not continue past a state outside the state constraint", () => {
    const within = (s: Counter): boolean => s.x <= 2;
    expect(consequence(code(up), start, properties, 'AtMostFour', { within })).toBeUndefined();
    expect(
      consequence(
        code(up),
        start,
        { states: { AtMostTwo: (s: Counter) => s.x <= 2 }, steps: {} },
        'AtMostTwo',
        { within },
      ),
    ).toEqual({
      property: 'AtMostTwo',
      depth: 12,
    });
  });

  it('if a mutant gets stuck in a state where a property says that some action must be enabled, that property is reported as violated', () => {
    const stuck: Next = (s, a) => (s.x === 4 ? undefined : right(s, a));
    const enabled = {
      Resets: (s: Counter, can: readonly Action[]) =>
        s.x < 4 || can.some((a) => a.type === 'Reset'),
    };
    expect(consequence(code(right), start, { ...properties, enabled }, 'Resets')).toBeUndefined();
    expect(consequence(code(stuck), start, { ...properties, enabled }, 'Resets')).toEqual({
      property: 'Resets',
      depth: 12,
    });
  });

  it('a mutant is reported as unable to reach a required state only if the search has covered all of its states', () => {
    const short: Next = (s, a) => (a.type === 'Up' && s.x < 2 ? right(s, a) : undefined);
    const reachable = { Four: (s: Counter) => s.x === 4 };
    const beginning = [{ state: { x: 0 }, depth: 0 }];
    const of = (next: Next, starts = beginning, limits = { states: 100, walks: 0, steps: 0 }) =>
      consequence(code(next), starts, { ...properties, reachable }, 'Four', { limits });
    expect(of(right)).toBeUndefined();
    expect(of(short)).toEqual({ property: 'Four', depth: 2 });
    expect(of(short, [...start, ...beginning])).toEqual({ property: 'Four', depth: 2 });
    expect(of(short, beginning, { states: 2, walks: 0, steps: 0 })).toBeUndefined();
  });

  it("if the search is restricted to one property, a mutant's violations of other properties are not reported", () => {
    const stuck: Next = (s, a) => (a.type === 'Up' && s.x < 4 ? { x: s.x } : undefined);
    expect(
      consequence(code(stuck), start, properties, 'AtMostFour', { alone: true }),
    ).toBeUndefined();
    expect(consequence(code(up), start, properties, 'AtMostFour', { alone: true })).toEqual({
      property: 'AtMostFour',
      depth: 13,
    });
  });

  it('the search for violated properties finds none in unmutated code', () => {
    expect(consequence(code(right), start, properties, 'AtMostFour')).toBeUndefined();
  });
});

describe('the verdict', () => {
  const bug = {
    id: 'B',
    title: 'a bug',
    why: '',
    breaks: '',
    file: '',
    in: '',
    find: '',
    replace: '',
  };
  const control = { ...bug, id: 'C', control: true } as const;
  const said = (verdict: Finding['verdict'], name = 'small') => ({
    model: name,
    verdict,
    by: 'lockstep: a step',
    depth: 3,
    states: 7,
    violation: undefined,
    message: undefined,
  });
  const of = (
    mutant: typeof bug,
    verdicts: readonly Finding['verdict'][],
    failure?: string,
  ): MutantReport =>
    reportOf(
      mutant,
      verdicts.map((v, i) => said(v, `model${i}`)),
      1,
      failure === undefined ? undefined : { message: failure },
    );

  it('an undetected mutant is reported as "equivalent" if it is declared harmless, and as "survived" otherwise', () => {
    expect(of(control, ['identical', 'identical'])).toMatchObject({
      verdict: 'equivalent',
      models: ['model0', 'model1'],
      states: 14,
    });
    expect(of(bug, ['identical', 'identical'])).toMatchObject({
      verdict: 'survived',
      by: 'lockstep: identical (model0, model1)',
    });
  });

  it.each([
    ['a process that failed', of(control, ['identical'], 'out of memory')],
    ['a limit', of(control, ['identical', 'incomplete'])],
    ['a divergence in the original code', of(bug, ['blind'])],
    ['no finding at all', of(bug, [])],
  ])(
    'a mutant counts as neither killed nor survived if its check gives no usable result (cause: %s)',
    (_, report) => {
      expect(report.verdict).toBe('incomplete');
    },
  );

  const killed = of(bug, ['identical', 'killed']);
  const survived = of(bug, ['identical']);
  const equivalent = of(control, ['identical']);
  const falseAlarm = of(control, ['killed']);
  const undecided = of(bug, []);
  const untried = [{ name: 'a.ts:f', text: 'f', mutants: 1 }];

  it.each<[string, readonly MutantReport[], Partial<Assessed>, number]>([
    ['only kills and controls', [killed, equivalent], {}, 0],
    ['no mutant', [], {}, 21],
    ['an undecided mutant', [killed, undecided], {}, 21],
    ['an accepted undecided mutant', [killed, undecided], { accept: { undecided: ['B'] } }, 0],
    ['an undecided mutant that is a listed survivor', [{ ...undecided, reason: 'Slow.' }], {}, 0],
    ['a false alarm', [falseAlarm, undecided, killed], {}, 20],
    ['a survivor', [survived, undecided, falseAlarm], {}, 22],
    ['a function that no model runs', [killed], { untried }, 21],
    ['a sufficient score', [killed, survived], { minScore: 50 }, 0],
    ['a lower score', [killed, survived], { minScore: 51 }, 22],
    ['a false alarm beside a sufficient score', [killed, falseAlarm], { minScore: 50 }, 20],
    ['a score that an undecided mutant decides', [killed, undecided], { minScore: 51 }, 21],
    ['a score that is reached without it', [killed, undecided], { minScore: 50 }, 0],
    ['a score that an unused function lowers', [killed], { untried, minScore: 51 }, 22],
    [
      'a score without an excluded function',
      [killed],
      { untried, minScore: 100, accept: { untried: ['a.ts:f'] } },
      0,
    ],
    ['an interruption', [killed], { isInterrupted: true, minScore: 0 }, 21],
  ])('a run with %s gets its exit code', (_, reports, more, exitCode) => {
    const run = { reports, models: [], survived: 'Missed.', seconds: 0, command: '', ...more };
    expect(mutationVerdict(run).exitCode).toBe(exitCode);
  });
});
