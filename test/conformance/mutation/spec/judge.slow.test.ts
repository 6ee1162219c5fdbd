/** Each verdict is compared with the check of a specification whose text was edited. */
import { assert, describe, expect, it } from 'vitest';
import { type Program, withoutProperties } from '../../../../conformance/checker/index.ts';
import { checkModel } from '../../../../conformance/checker/published.ts';
import type { SpecMutant } from '../../../../conformance/mutation/spec/mutants.ts';
import { loadSetup } from '../../../../conformance/mutation/spec/original.ts';
import type { SpecReport } from '../../../../conformance/mutation/spec/report.ts';
import { judged, type Modules, setupOf, tla } from './support.ts';

const QUEUE = tla(
  'Queue',
  String.raw`CONSTANTS P, None
VARIABLES q, owner, turns, on
vars == <<q, owner, turns, on>>
RECURSIVE Count(_, _)
Count(s, p) == IF Len(s) < 1 THEN 0 ELSE Count(Tail(s), p) + (IF Head(s) = p THEN 1 ELSE 0)
Init == q = <<>> /\ owner = None /\ turns = [p \in P |-> [asked |-> 0, had |-> 0]] /\ on = FALSE
Ask(p) == LET Room == Len(q) < 2 /\ Len(q) # 5 IN
    /\ Room
    /\ Count(q, p) = 0
    /\ owner # p
    /\ turns[p].asked < 2
    /\ q' = Append(q, p)
    /\ turns' = [turns EXCEPT ![p].asked = @ + 1, ![p].had = turns[p].asked]
    /\ UNCHANGED <<owner, on>>
Enter ==
    /\ q # <<>>
    /\ owner = None
    /\ owner' = Head(q)
    /\ q' = Tail(q)
    /\ UNCHANGED <<turns, on>>
Leave(p) ==
    /\ owner = p
    /\ owner' = None
    /\ UNCHANGED <<q, turns, on>>
Switch ==
    /\ ~on
    /\ on' = ~on
    /\ UNCHANGED <<q, owner, turns>>
Rest == on /\ UNCHANGED vars
Next == Enter \/ Switch \/ Rest \/ \E p \in P : Ask(p) \/ Leave(p)
Spec == Init /\ [][Next]_vars /\ WF_vars(Enter) /\ WF_vars(Switch) /\ WF_vars(Next) /\ \A p \in P : WF_vars(Leave(p))
Single == \A i \in DOMAIN q : q[i] # owner
Few == \A p \in P : turns[p].asked <= 2
Waits == ENABLED Enter => owner = None
Hands == [][owner # None /\ owner' # owner => owner' = None]_vars
Served == \A p \in P : (\E i \in DOMAIN q : q[i] = p) ~> owner = p
Settles == <>[]on
Short == Len(q) < 2
Once == \A p \in P : turns'[p].asked < 2
Perms == Permutations(P)
Shown == <<q, owner, on, [p \in P |-> turns[p].asked]>>`,
);

const SAFETY = ['INVARIANT Single', 'INVARIANT Few', 'INVARIANT Waits', 'PROPERTY Hands'];
const MAX_STATES = 3000;

/** The text of the specification with one mutant. */
function edited({ kind, title, text, line, column }: SpecMutant) {
  const target = / leaves (\w+) unchanged/.exec(title)?.[1];
  const comparison =
    kind === 'comparison'
      ? title.slice(title.indexOf(' with ') + 6, -` for ${text}`.length)
      : undefined;
  const update =
    kind === 'assignment' && target === undefined ? `${text.split(' = ')[0]} = @` : undefined;
  const replacement =
    comparison ?? update ?? (target === undefined ? 'TRUE' : `${target}' = ${target}`);
  const lines = (QUEUE.Queue ?? '').split('\n');
  const old = lines[line - 1] ?? '';
  expect(old.slice(column - 1).startsWith(text), title).toBe(true);
  lines[line - 1] = old.slice(0, column - 1) + replacement + old.slice(column - 1 + text.length);
  return { Queue: lines.join('\n') };
}

/**
 * The states with their distances, and the steps. A symmetry or a view is not applied, but `key`
 * merges states as the view does.
 */
function graphOf(modules: Modules, config: string, key: (values: string[]) => string) {
  const model = {
    ...withoutProperties(loadSetup(setupOf(modules, config))),
    symmetry: undefined,
    view: undefined,
    checkDeadlock: false,
  };
  const names = [] as string[];
  const depths = new Map();
  const steps = new Set();
  const step = (program: Program, { from, to }: { from: number; to: number }) => {
    names[to] ??= key(program.readT().map((value) => model.heap.toText(value)));
    if (!depths.has(names[to])) depths.set(names[to], from < 0 ? 0 : depths.get(names[from]) + 1);
    if (names[from] !== names[to]) steps.add(`${names[from]} -> ${names[to]}`);
  };
  checkModel(model, { witness: { step }, maxStates: MAX_STATES });
  return { depths, steps };
}

describe.each([
  ['no reduction', '', SAFETY],
  ['deadlock off', 'CHECK_DEADLOCK FALSE', ['INVARIANT Few']],
  ['a constraint', 'CONSTRAINT Short', SAFETY],
  ['an action constraint', 'ACTION_CONSTRAINT Once', SAFETY],
  ['symmetry', 'SYMMETRY Perms', SAFETY],
  ['a view', 'VIEW Shown', SAFETY],
  ['liveness', 'CONSTRAINT Few', ['INVARIANT Few', 'PROPERTY Served', 'PROPERTY Settles']],
])('with %s', (_, extra, properties) => {
  const config = (some: string[]) =>
    `CONSTANTS P = {${extra.startsWith('SYMMETRY') ? 'a, b, c' : 'a, b'}} None = None\nSPECIFICATION Spec\n${extra}\n${some.join('\n')}`;
  const key = (values: string[]) =>
    extra.startsWith('VIEW') ? values.join().replace(/had \|-> \d+/g, '') : values.join();
  const check = (modules: Modules, some: string[]) =>
    checkModel(loadSetup(setupOf(modules, config(some))), { maxStates: MAX_STATES });

  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: a scenario reads best in one piece
  it('a specification mutant is killed exactly if model checking a copy of the source with that edit fails', () => {
    const reports = judged([setupOf(QUEUE, config(properties))], {
      maxStates: MAX_STATES,
      only: /^(?!Init|Spec)/,
    });
    expect(new Set(reports.map(({ verdict }) => verdict))).toEqual(
      new Set(['killed', 'survived', 'equivalent']),
    );
    const original = graphOf(QUEUE, config([]), key);
    for (const report of reports) {
      const { title, verdict, by, depth, path, noticedBy, isExhaustive } = report;
      const modules = edited(report);
      const result = check(modules, properties);
      if (result.verdict !== 'ok' && result.verdict !== 'incomplete') {
        const wanted =
          result.property ?? (result.verdict === 'error' ? 'an evaluation error' : 'deadlock');
        expect({ title, verdict, by, depth }).toEqual({
          title,
          verdict: 'killed',
          by: wanted,
          depth: (result.trace?.states.length ?? 0) - 1,
        });
        for (const property of isExhaustive ? properties : []) {
          const alone = checkModel(loadSetup(setupOf(modules, config([property]))), {
            checkDeadlock: false,
          });
          expect(noticedBy[property.replace(/^\w+ /, '')], `${title}, ${property}`).toBe(
            alone.trace && alone.trace.states.length - 1,
          );
        }
        continue;
      }
      const { depths, steps } = graphOf(modules, config([]), key);
      const isSame =
        steps.size === original.steps.size && [...steps].every((step) => original.steps.has(step));
      expect({ title, verdict }).toEqual({ title, verdict: isSame ? 'equivalent' : 'survived' });
      if (isSame) continue;
      assert(path !== undefined, title);
      const nearest = Math.min(
        ...[...depths]
          .filter(([state]) => !original.depths.has(state))
          .map(([, distance]) => distance),
      );
      const states = path.steps.map(({ state }) => key(Object.values(state)));
      const last = states.slice(-2).join(' -> ');
      if (nearest < Infinity)
        expect([title, path.shows, states.length - 1, original.depths.has(states.at(-1))]).toEqual([
          title,
          'state',
          nearest,
          false,
        ]);
      else
        expect([title, steps.has(last), original.steps.has(last)]).toEqual([
          title,
          path.shows === 'step',
          path.shows === 'lost',
        ]);
    }
  });
});

const said = (reports: readonly SpecReport[]) =>
  reports.map(({ title, verdict, by }) => `${title}: ${verdict}, ${by}`);
const small = (body: string, config: string, options: Parameters<typeof judged>[1]) =>
  judged(
    [setupOf(tla('M', body), `INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n${config}`)],
    options,
  );

describe('a dropped fairness condition', () => {
  it('a mutant that drops a fairness condition is killed only if a liveness property needs that condition', () => {
    const body = String.raw`VARIABLES x, y
A == x = 0 /\ x' = 1 /\ UNCHANGED y
B == y' = 1 - y /\ UNCHANGED x
Spec == x = 0 /\ y = 0 /\ [][A \/ B]_<<x, y>> /\ WF_x(A) /\ WF_y(B) /\ WF_<<x, y>>(A \/ B)
Done == <>(x = 1)`;
    const reports = judged([setupOf(tla('M', body), 'SPECIFICATION Spec\nPROPERTY Done')], {
      only: /WF_/,
    });
    expect(said(reports)).toEqual([
      'Spec without WF_x(A): killed, Done',
      'Spec without WF_y(B): equivalent, the other conditions imply this one',
      String.raw`Spec without WF_<<x, y>>(A \/ B): equivalent, the other conditions imply this one`,
    ]);
    const fewer = tla('M', body.replace(String.raw` /\ WF_<<x, y>>(A \/ B)`, ''));
    const [survivor] = judged([setupOf(fewer, 'SPECIFICATION Spec\nPROPERTY Done')], {
      only: /WF_y/,
    });
    expect(survivor).toMatchObject({
      verdict: 'survived',
      path: { shows: 'behaviour', loop: 1, steps: [{}, { action: 'A' }] },
    });
  });

  it('a mutant that deletes WF_x(B) from the helper Fair(B) == WF_x(B) is killed by a liveness property', () => {
    const body =
      "VARIABLE x\nA == x' = 1\nFair(B) == WF_x(B)\nSpec == x = 0 /\\ [][A]_x /\\ Fair(A)\nDone == <>(x = 1)";
    const reports = judged([setupOf(tla('M', body), 'SPECIFICATION Spec\nPROPERTY Done')], {
      only: /WF_/,
    });
    expect(said(reports)).toEqual(['Fair without WF_x(B): killed, Done']);
  });
});

describe('a dropped conjunct of Init', () => {
  it('if one definition initialises two variables, mutating it does not start either variable with a value that only the other can have', () => {
    const modules = {
      ...tla(
        'M',
        "VARIABLES a, b\nA == INSTANCE C WITH c <- a\nB == INSTANCE C WITH c <- b\nInit == A!Zero /\\ B!Zero\nNext == a' = 1 /\\ b' = 2\nInv == b # 1",
      ),
      ...tla('C', 'VARIABLE c\nZero == c = 0'),
    };
    const reports = judged([setupOf(modules, 'INIT Init\nNEXT Next\nINVARIANT Inv')], {
      only: /^Zero/,
    });
    expect(reports).toMatchObject([{ verdict: 'survived' }]);
  });

  it('a mutant of Init starts a variable with a value that the original specification reaches only later', () => {
    const body =
      "VARIABLES x, y, z\nInit == x = 0 /\\ y = 0 /\\ z = 0\nNext == x < 2 /\\ x' = x + 1 /\\ y' = y + 1 /\\ z' = z\nInv == y <= x";
    const reports = small(body, 'INVARIANT Inv', { only: /^Init/ });
    expect(
      reports.map(({ verdict, depth, path }) => [verdict, depth, path?.steps[0]?.state]),
    ).toEqual([
      ['survived', undefined, { x: '1', y: '0', z: '0' }],
      ['killed', 0, undefined],
      ['equivalent', undefined, undefined],
    ]);
  });
});

describe('a property', () => {
  it('mutating a definition that both an action and an invariant use changes only the action, so the invariant can kill the mutant', () => {
    const body =
      "VARIABLE x\nLow == x < 2\nInit == x = 0\nNext == Low /\\ x' = x + 1\nInv == ~Low => x = 2";
    expect(said(small(body, 'INVARIANT Inv', { only: /^Low/ }))).toEqual([
      'Low with x <= 2 for x < 2: killed, Inv',
    ]);
  });

  it('deleting the guard x = 0 from action A is detected by the invariant ENABLED A => x = 0', () => {
    const body =
      "VARIABLE x\nA == x = 0 /\\ x' = 1\nB == x' = 1\nInit == x = 0\nNext == A \\/ B\nInv == ENABLED A => x = 0";
    expect(said(small(body, 'INVARIANT Inv', { only: /^A without/, maxStates: 10 }))).toEqual([
      'A without x = 0: killed, Inv',
    ]);
  });

  it('an assertion or a postcondition can kill a mutant', () => {
    const body = `VARIABLE x\nInit == x = 0\nNext == x < 2 /\\ Assert(x < 3, "large") /\\ x' = x + 1\nThree == TLCGet("stats").diameter = 3`;
    expect(said(small(body, 'POSTCONDITION Three', { only: /x < 2/ }))).toEqual([
      'Next without x < 2: killed, an assertion',
      'Next with x <= 2 for x < 2: killed, Three',
    ]);
  });

  it('a mutant is killed if any one of several models detects it', () => {
    const modules = tla(
      'M',
      "CONSTANT N\nVARIABLE x\nInit == x = 0\nNext == x < N /\\ x # 2 /\\ x' = x + 1\nInv == x < 3",
    );
    const setups = [1, 4].map((n) =>
      setupOf(
        modules,
        `CONSTANT N = ${n}\nINIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE`,
        `n${n}`,
      ),
    );
    expect(judged(setups.slice(0, 1), { only: /x # 2/ })).toMatchObject([
      { verdict: 'equivalent' },
    ]);
    expect(judged(setups, { only: /x # 2/ })).toMatchObject([
      { verdict: 'killed', by: 'Inv', depth: 3, models: ['n4'] },
    ]);
  });
});

describe('a mutant', () => {
  it('a mutant of one action is reported as equivalent if Next as a whole still allows exactly the same steps', () => {
    const body =
      "VARIABLE x\nA == x = 0 /\\ x' = 1\nB == x' = 1\nInit == x \\in {0, 2}\nNext == A \\/ B";
    expect(small(body, '', { only: /^A / })).toMatchObject([
      { verdict: 'equivalent' },
      { verdict: 'equivalent' },
    ]);
  });

  it('a mutant that removes the only self-loop is killed by deadlock', () => {
    const body =
      "VARIABLE x\nInit == x = 0\nNext == \\E k \\in 0..0 : x' = k /\\ IF x < 0 THEN FALSE ELSE TRUE";
    const reports = judged([setupOf(tla('M', body), 'INIT Init\nNEXT Next')], { only: /<=/ });
    expect(said(reports)).toEqual(['Next with x <= 0 for x < 0: killed, deadlock']);
  });

  it('if an ACTION_CONSTRAINT refers to a mutated action, the constraint allows the new steps that the mutation adds', () => {
    const body =
      "VARIABLE x\nA == x = 0 /\\ x' = 1\nB == x' = 1\nInit == x \\in {0, 2}\nNext == A \\/ B\nOnlyA == A";
    expect(small(body, 'ACTION_CONSTRAINT OnlyA', { only: /^A without/ })).toMatchObject([
      { verdict: 'survived', path: { shows: 'step' } },
    ]);
  });

  it('a mutation of `e` in `INSTANCE M WITH v <- e` takes effect even where module M uses `v` under ENABLED', () => {
    const modules = {
      ...tla(
        'M',
        "VARIABLES n, m\nI == INSTANCE C WITH on <- m > 0\nInit == n = 0 /\\ m = 0\nNext == I!Go /\\ m' = m\nInv == n = 0",
      ),
      ...tla('C', "VARIABLES n, on\nUp == on /\\ n' = 1\nGo == ENABLED Up /\\ Up"),
    };
    const reports = judged(
      [setupOf(modules, 'INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE')],
      { only: /m >= 0/ },
    );
    expect(reports).toMatchObject([{ verdict: 'killed', by: 'Inv' }]);
  });

  it('deleting a guard that is just a Boolean variable does not affect other uses of that variable in the action', () => {
    const modules = {
      ...tla(
        'M',
        'VARIABLES n, on\nI == INSTANCE C\nInit == n = 0 /\\ on \\in BOOLEAN\nNext == I!Up\nInv == n # 7',
      ),
      ...tla('C', "VARIABLES n, on\nUp == on /\\ n' = (IF on THEN 1 ELSE 7) /\\ on' = on"),
    };
    const reports = judged(
      [setupOf(modules, 'INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE')],
      { only: /^Up without/ },
    );
    expect(said(reports)).toEqual(['Up without on: killed, Inv']);
  });

  it('the search of a mutant with infinitely many states stops at a state or depth limit', () => {
    const wide =
      "VARIABLE s\nInit == s = <<>>\nNext == Len(s) # 2 /\\ \\E v \\in 1..2 : s' = Append(s, v)";
    expect(said(small(wide, '', { only: /# 2/, maxStates: 500 }))).toEqual([
      'Next without Len(s) # 2: survived, no property notices it in the first 501 states',
    ]);
    const [deep] = small(wide.replace('1..2', '1..1'), '', { only: /# 2/ });
    expect(deep).toMatchObject({
      verdict: 'survived',
      isExhaustive: false,
      states: 1000,
      path: { shows: 'state', steps: { length: 4 } },
    });
  });

  it('the report of a surviving mutant shows a new state that it reaches, even if that state has a record with an extra field', () => {
    const body =
      "VARIABLE f\nInit == f = [a |-> 0]\nNext == \\/ f.a # 3 /\\ f' = [f EXCEPT !.a = @ + 1]\n        \\/ f.a = 9 /\\ f' = [a |-> 0, b |-> 0]";
    expect(small(body, '', { only: /= 9/ })).toMatchObject([
      { verdict: 'survived', path: { steps: [{}, { state: { f: '[a |-> 0, b |-> 0]' } }] } },
    ]);
  });

  it('a mutant that differs only in the last of many states is still killed', () => {
    const body =
      "VARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == \\/ x < 150 /\\ x' = x + 1 /\\ y' = y\n        \\/ y < 150 /\\ y' = y + 1 /\\ x' = x\n        \\/ x + y > 300 /\\ x # 999 /\\ x' = -1 /\\ y' = y\nInv == x >= 0";
    expect(said(small(body, 'INVARIANT Inv', { only: /for x \+ y|999/ }))).toEqual([
      'Next with x + y >= 300 for x + y > 300: killed, Inv',
      'Next without x # 999: equivalent, it has the same state graph',
    ]);
  });
});
