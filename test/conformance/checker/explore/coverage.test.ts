/**
 * Guard coverage finds the guards that are deliberately one-sided, and its counts match the
 * expected values.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { ActionCoverage } from '../../../../conformance/checker/compile/actions/guards.ts';
import {
  mergeCoverage,
  summarizeCoverage,
} from '../../../../conformance/checker/explore/result.ts';
import { simulateModel } from '../../../../conformance/checker/explore/simulate.ts';
import { withProgram } from '../../../../conformance/checker/explore/stepper.ts';
import {
  type CheckResult,
  checkModel,
  loadModel,
  type Model,
} from '../../../../conformance/checker/published.ts';

const SPEC = join(dirname(fileURLToPath(import.meta.url)), '../../../../spec');

/** Matches a counter in the generated code. */
const COUNTER = /\bG_\d+\[\d+\]\+\+;/;

function model(body: string, cfg = 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n'): Model {
  const text = `---- MODULE M ----\nEXTENDS Integers\n${body}\n====\n`;
  return loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: cfg }, () => undefined);
}

/** The parts of a result that coverage must not change. */
function outcome(r: CheckResult): unknown {
  const { verdict, generated, distinct, depth, initial, actions, complete } = r;
  return { verdict, generated, distinct, depth, initial, actions, complete };
}

/** Checks with and without coverage, and compares. */
function covered(m: () => Model): readonly ActionCoverage[] {
  const plain = checkModel(m());
  const counted = checkModel(m(), { coverage: 'decisive' });
  expect(plain).not.toHaveProperty('coverage');
  expect(outcome(counted)).toEqual(outcome(plain));
  expect(new Map(counted.coverage?.map((a) => [a.name, a.fired]))).toEqual(
    new Map(plain.actions.map((a) => [a.name, a.generated])),
  );
  return counted.coverage ?? [];
}

/** Formats each guard as `text: true/false`, keyed by its action's name and firing count. */
function seen(body: string, cfg?: string): Readonly<Record<string, readonly string[]>> {
  return Object.fromEntries(
    covered(() => model(body, cfg)).map((a) => [
      `${a.name} ${a.fired}`,
      a.guards.map((g) => `${g.kind === 'branch' ? 'branch ' : ''}${g.text}: ${g.true}/${g.false}`),
    ]),
  );
}

describe('guard counts', () => {
  it('coverage counts how often each guard is true and false, even a guard that is constant or never true', () => {
    expect(
      seen(String.raw`VARIABLE x
Init == x = 0
Up(i) == /\ i # 2   \* constant
         /\ x < 3
         /\ x' = x + i
Stop == /\ x >= 0
        /\ x > 9
        /\ x' = 0
Next == (\E i \in 1..2 : Up(i)) \/ Stop`),
    ).toEqual({ 'Up 3': ['i # 2: 4/4', 'x < 3: 3/1'], 'Stop 0': ['x >= 0: 4/0', 'x > 9: 0/4'] });
  });

  it('coverage counts how often guards inside LET, IF and \\E are true and false', () => {
    expect(
      seen(String.raw`VARIABLES x, s
Init == x = 0 /\ s = {1, 2}
Take == /\ \E m \in s :
             LET d == m - x IN
             /\ d > 0
             /\ IF m > 1 THEN /\ x = 0 /\ x' = 2
                         ELSE x' = 1
        /\ UNCHANGED s
Next == Take`),
    ).toEqual({ 'Take 2': ['d > 0: 3/3', 'branch m > 1: 2/1', 'x = 0: 1/1'] });
  });

  it('coverage counts guards inside CASE, an implication and a disjunction of actions', () => {
    expect(
      seen(String.raw`VARIABLE x
Init == x = 0
A == CASE x = 0 -> x' = 1
       [] x = 1 -> x < 1 /\ x' = 2
       [] OTHER -> FALSE
B == /\ x # 7
     /\ \/ x = 0 /\ x' = 2
        \/ x = 2 /\ x' = 1
C == /\ x = 5 => x' = 5
     /\ x = 5
     /\ x' = 5
Next == A \/ B \/ C`),
    ).toEqual({
      'A 1': ['branch x = 0: 1/2', 'branch x = 1: 1/1', 'x < 1: 0/1'],
      'B 2': ['x # 7: 3/0', 'x = 0: 1/2', 'x = 2: 1/2'],
      // Where x = 5 assigns x', the last conjunct is a test.
      'C 0': ['branch x = 5: 0/3', 'x = 5: 0/3', "x' = 5: 0/0"],
    });
  });

  it('the coverage report lists a condition such as x >= 0 \\/ x < 5 as one guard instead of two', () => {
    expect(
      seen(String.raw`VARIABLES x, y
Init == x = 0 /\ y = 0
A == /\ (x < 2 /\ y = 0)
     /\ x >= 0 \/ x < 5 \/ x = 7
     /\ \E i \in {0, 1} : x = i
     /\ \A i \in {0, 1} : x >= i \/ x = 0
     /\ x' = x + 1 /\ y' = y
     /\ x' # 2
     /\ x' < 5 /\ x' > 0
Next == A`),
    ).toEqual({
      // Each true disjunct continues the action. Two hold in both states, and in the first state
      // both disjuncts under \A hold for i = 0.
      'A 4': [
        'x < 2: 2/0',
        'y = 0: 2/0',
        'x >= 0 \\/ x < 5 \\/ x = 7: 2/0',
        '\\E i \\in {0, 1} : x = i: 4/0',
        '\\A i \\in {0, 1} : x >= i \\/ x = 0: 4/0',
        "x' # 2: 4/2",
        "x' < 5: 4/0",
        "x' > 0: 4/0",
      ],
    });
  });
});

describe('conjuncts that are not guards', () => {
  it('coverage does not count TRUE, UNCHANGED or Assert as guards', () => {
    expect(
      seen(String.raw`LOCAL INSTANCE TLC
VARIABLES x, y
Same == UNCHANGED y
A == TRUE /\ Assert(x >= 0, "") /\ x < 1 /\ x' = 1 /\ Same /\ UNCHANGED <<y>>
Init == x = 0 /\ y = 0
Next == A`),
    ).toEqual({ 'A 1': ['x < 1: 1/1'] });
  });
});

describe('definitions', () => {
  const HELPER = String.raw`VARIABLES up, t
Init == up = [i \in 1..2 |-> i = 1] /\ t = 0
Leader(i) == /\ up[i]
             /\ t < 2
Idle(i) == ~ up[i]
A(i) == Leader(i) /\ t' = t + 1 /\ UNCHANGED up
B(i) == /\ Idle(i)
        /\ t = 2
        /\ Leader(i)
        /\ t' = 0
        /\ UNCHANGED up
C == Leader(1) /\ Leader(2) /\ UNCHANGED <<up, t>>
Next == (\E i \in 1..2 : A(i) \/ B(i)) \/ C`;

  it('if several actions call the same operator, coverage counts its guards separately for each call', () => {
    const at = (line: number, col: number): string => `M.tla:${line}:${col}`;
    const never = { decides: 'never' };
    const up = { at: at(5, 17), text: 'up[i]', kind: 'guard', decides: 'alone' };
    const t = { at: at(6, 17), text: 't < 2', kind: 'guard', decides: 'alone' };
    expect(covered(() => model(HELPER))).toEqual([
      {
        name: 'A',
        fired: 2,
        guards: [
          { ...up, via: [at(8, 9)], true: 3, false: 3 },
          { ...t, via: [at(8, 9)], true: 2, false: 1 },
        ],
      },
      {
        name: 'B',
        fired: 0,
        guards: [
          { at: at(9, 12), text: 'Idle(i)', kind: 'guard', ...never, true: 3, false: 3 },
          { at: at(10, 12), text: 't = 2', kind: 'guard', ...never, true: 1, false: 2 },
          { ...up, ...never, via: [at(11, 12)], true: 0, false: 1 },
          { ...t, ...never, via: [at(11, 12)], true: 0, false: 0 },
        ],
      },
      {
        name: 'C',
        fired: 0,
        guards: [
          { ...up, ...never, via: [at(14, 6)], true: 3, false: 0 },
          { ...t, ...never, via: [at(14, 6)], true: 2, false: 1 },
          { ...up, via: [at(14, 19)], true: 0, false: 2 },
          { ...t, ...never, via: [at(14, 19)], true: 0, false: 0 },
        ],
      },
    ]);
  });

  it('coverage still lists guards that a false constant or an empty set makes unreachable', () => {
    expect(
      seen(
        String.raw`CONSTANT N
VARIABLE x
Init == x = 0
A == /\ N > 5
     /\ x = 0
     /\ x' = 1
B == /\ \E i \in {} : x = i /\ x' = i
C == IF N > 5 THEN x = 1 /\ x' = 2 ELSE x < 1 /\ x' = 1
Next == A \/ B \/ C`,
        'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\nCONSTANT N = 3\n',
      ),
    ).toEqual({
      'A 0': ['N > 5: 0/2', 'x = 0: 0/0'],
      'B 0': ['x = i: 0/0'],
      'C 1': ['branch N > 5: 0/2', 'x = 1: 0/0', 'x < 1: 1/1'],
    });
  });

  it('coverage still lists an action by name if it is quantified over an empty set', () => {
    const of = (s: string): readonly ActionCoverage[] =>
      covered(() =>
        model(
          String.raw`CONSTANT S
VARIABLE x
Init == x = 0
A(i) == x < i /\ x' = i
B(i) == /\ x = i
        /\ x' = 0
C == x' = 0
Next == (\E i \in S : A(i) \/ \E j \in 1..2 : B(j)) \/ C`,
          `INIT Init\nNEXT Next\nCONSTANT S = ${s}\n`,
        ),
      );
    expect(
      of('{}').map((a) => [a.name, a.fired, a.guards.map((g) => [g.text, g.true, g.false])]),
    ).toEqual([
      ['A', 0, [['x < i', 0, 0]]],
      ['B', 0, [['x = i', 0, 0]]],
      ['C', 1, []],
    ]);
    const both = mergeCoverage([of('{}'), of('{1, 2}')]);
    expect(both).toEqual(
      of('{1, 2}').map((a) => (a.name === 'C' ? { ...a, fired: a.fired + 1 } : a)),
    );
    expect(summarizeCoverage(both).full).toBe(true);
  });

  it('coverage counts how often a guard is true and false even if the guard is an argument of an operator', () => {
    expect(
      seen(String.raw`VARIABLES x, y
RECURSIVE Below(_)
Below(n) == n > 0 /\ (x = n \/ Below(n - 1))
Init == x = 1 /\ y = 0
When(P, Q) == P /\ Q
A == When(x = 1, x' = 2) /\ UNCHANGED y
B == /\ x = 1 \/ Below(3)
     /\ IF y = 0 THEN y' = 1 ELSE y' = 0
     /\ x > 1 /\ x # 9 /\ x + 1 # 1 /\ x + 2 # 2 /\ x + 3 # 3
     /\ UNCHANGED x
Next == A \/ B`),
    ).toEqual({
      'A 1': ['x = 1: 1/2'],
      'B 2': [
        'x = 1 \\/ Below(3): 3/0',
        // Both disjuncts hold in the first state, and each continues the action.
        'branch y = 0: 3/1',
        'x > 1: 2/2',
        'x # 9: 2/0',
        'x + 1 # 1: 2/0',
        'x + 2 # 2: 2/0',
        'x + 3 # 3: 2/0',
      ],
    });
  });
});

describe('MC/DC coverage of guards', () => {
  const deciding = (body: string): readonly string[] =>
    covered(() => model(body)).flatMap((a) => a.guards.map((g) => `${g.text}: ${g.decides}`));

  it('coverage marks the guard x < 4 as redundant if the same action also has the stronger guard x < 3', () => {
    expect(
      deciding(String.raw`VARIABLE x
Init == x = 0
Up == /\ x < 4
      /\ x < 3
      /\ x' = x + 1
Pick == /\ x \in 1..2
        /\ <<2, 3>>[x] = 3
        /\ x' = 4
Back == x = 4 /\ x' = 0
Next == Up \/ Pick \/ Back`),
    ).toEqual([
      'x < 4: never',
      'x < 3: alone',
      'x \\in 1..2: error',
      '<<2, 3>>[x] = 3: alone',
      'x = 4: alone',
    ]);
  });

  it('coverage reports for each guard whether it was ever the only reason why its action was disabled', () => {
    expect(
      deciding(String.raw`VARIABLE x
Init == x = 0
A == /\ x = 0 \/ x = 1
     /\ \E d \in 1..2 : /\ d > 1
                        /\ x' = x + d
     /\ x' < 4
     /\ x' < 9
Next == A \/ (x > 1 /\ x' = 1)`),
    ).toEqual([
      'x = 0 \\/ x = 1: never',
      'd > 1: alone',
      "x' < 4: never",
      "x' < 9: never",
      'x > 1: alone',
    ]);
  });

  it('the coverage analysis that looks for redundant guards causes no extra PrintT output', () => {
    const printed: string[] = [];
    const noisy = model(String.raw`LOCAL INSTANCE TLC
VARIABLE x
Init == x = 0
Next == x < 1 /\ PrintT("up") /\ x' = 1`);
    const { coverage } = checkModel(noisy, {
      coverage: 'decisive',
      onPrint: (text) => printed.push(text),
    });
    expect([printed, coverage?.[0]?.guards[0]?.decides]).toEqual([['"up"'], undefined]);
  });
});

describe('coverage of a whole specification', () => {
  const spec = (folder: string, name: string, config: string): Model => {
    const read = (module: string): { path: string; text: string } => {
      const path = join(
        SPEC,
        /^(Voting|Consensus)$/.test(module) ? 'consensus' : folder,
        `${module}.tla`,
      );
      return { path, text: readFileSync(path, 'utf8') };
    };
    const path = join(SPEC, folder, `${config}.cfg`);
    return loadModel(read(name), { path, text: readFileSync(path, 'utf8') }, read);
  };
  const voting = (): Model => spec('consensus', 'MCVoting', 'models/MCVoting_small');

  it('collecting coverage does not change the result of checking the Voting specification', () => {
    expect(summarizeCoverage(covered(voting))).toEqual({
      actions: 2,
      fired: 2,
      guards: 5,
      both: 5,
      idle: 0,
      full: true,
    });
  });

  it('in the Paxos model every action is taken, and every guard is true in some state and false in another', () => {
    const { coverage, ...result } = checkModel(spec('paxos', 'MCPaxos', 'models/MCPaxos_small'), {
      coverage: 'decisive',
    });
    expect(summarizeCoverage(coverage ?? [])).toEqual({
      actions: 9,
      fired: 9,
      guards: 15,
      both: 15,
      idle: 0,
      full: true,
    });
    expect(coverage?.map((a) => a.fired)).toEqual(result.actions.map((a) => a.generated));
  });

  it('a simulation collects coverage without changing its result', () => {
    const options = { runs: 20, depth: 20, seed: 1 };
    const plain = simulateModel(voting(), options);
    const counted = simulateModel(voting(), { ...options, coverage: true });
    expect(outcome(counted)).toEqual(outcome(plain));
    expect(counted.coverage?.map((a) => a.fired)).toEqual(plain.actions.map((a) => a.generated));
  });

  it('the generated code contains no counters when coverage is off', () => {
    const text = (coverage?: boolean): string => withProgram(voting(), (p) => p.text, { coverage });
    expect(text(false)).toBe(text());
    expect(text()).not.toMatch(COUNTER);
    expect(text(true)).toMatch(COUNTER);
  });
});

describe('merged coverage', () => {
  const guard = { at: 'M.tla:1:1', text: 'x', kind: 'guard' } as const;
  const one: readonly ActionCoverage[] = [
    { name: 'A', fired: 1, guards: [{ ...guard, true: 1, false: 0 }] },
  ];
  const other: readonly ActionCoverage[] = [
    { name: 'A', fired: 2, guards: [{ ...guard, true: 0, false: 4 }] },
    { name: 'B', fired: 0, guards: [] },
  ];

  it('merging coverage adds up the counts of each action and guard', () => {
    expect(mergeCoverage([one, other])).toEqual([
      { name: 'A', fired: 3, guards: [{ ...guard, true: 1, false: 4 }] },
      { name: 'B', fired: 0, guards: [] },
    ]);
    expect(mergeCoverage([one])).toEqual(one);
  });

  it('merged coverage marks a guard as redundant only if it was redundant in every run', () => {
    const run = (
      ...decides: readonly ('alone' | 'error' | 'never')[]
    ): readonly ActionCoverage[] => [
      {
        name: 'A',
        fired: 1,
        guards: decides.map((d, i) => ({
          ...guard,
          at: `M.tla:${i}:1`,
          true: 1,
          false: 1,
          decides: d,
        })),
      },
    ];
    const both = mergeCoverage([run('alone', 'never', 'never'), run('never', 'error', 'never')]);
    expect(both[0]?.guards.map((g) => g.decides)).toEqual(['alone', 'error', 'never']);
    expect(summarizeCoverage(both)).toMatchObject({ full: true, idle: 1 });
  });

  it('coverage is full only if there are actions, each was taken, and each guard was seen both true and false', () => {
    expect(summarizeCoverage(one)).toEqual({
      actions: 1,
      fired: 1,
      guards: 1,
      both: 0,
      idle: 0,
      full: false,
    });
    expect(summarizeCoverage(mergeCoverage([one, other]))).toEqual({
      actions: 2,
      fired: 1,
      guards: 1,
      both: 1,
      idle: 0,
      full: false,
    });
    expect(summarizeCoverage(mergeCoverage([one, other]).slice(0, 1)).full).toBe(true);
    expect(summarizeCoverage([]).full).toBe(false);
  });

  it('coverage data survives structuredClone', () => {
    const coverage = covered(() =>
      model("VARIABLE x\nInit == x = 0\nA == x < 1 /\\ x' = 1\nNext == A"),
    );
    expect(structuredClone(coverage)).toEqual(coverage);
  });
});
