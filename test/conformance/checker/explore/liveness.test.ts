/**
 * Temporal properties. Known cases are compared with TLC's verdicts, and random cases with a direct
 * evaluation of the definitions.
 */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { simulateModel } from '../../../../conformance/checker/explore/simulate.ts';
import {
  type CheckResult,
  checkModel,
  loadModel,
} from '../../../../conformance/checker/published.ts';

function check(
  body: string,
  cfg: string,
): { readonly result: CheckResult; readonly states: readonly string[] } {
  const model = loadModel(
    { path: 'M.tla', text: `---- MODULE M ----\n${body}\n====\n` },
    { path: 'M.cfg', text: cfg },
    () => undefined,
  );
  const result = checkModel(model);
  return {
    result,
    states: (result.trace?.states ?? []).map((s) =>
      s.values.map((v) => model.heap.toText(v)).join(' '),
    ),
  };
}

/** A counter that may stop, and a flag that flips. */
const COUNTER = `EXTENDS Integers
VARIABLES x, y
vars == <<x, y>>
Init == x = 0 /\\ y = 0
Inc == x < 3 /\\ x' = x + 1 /\\ y' = y
Flip == y' = 1 - y /\\ x' = x
Next == Inc \\/ Flip
Spec == Init /\\ [][Next]_vars
Fair == Spec /\\ WF_vars(Inc)
FairFlip == Fair /\\ WF_vars(Flip)
SomeX == Spec /\\ WF_vars(x < 3 /\\ x' = x + 1)
Done == <>(x = 3)
Stay == <>[](x = 3)
Lead == (x = 1) ~> (x = 2)
Often == []<>(y = 1)
Never == <>[](y = 0)
Each == \\A n \\in 0 .. 3 : <>(x = n)
Some == \\E n \\in 4 .. 5 : <>(x = n)
Pairs == \\A <<m, n>> \\in {<<1, 2>>, <<2, 3>>} : x = m ~> x = n
Crossed == \\A <<m, n>> \\in {<<1, 2>>, <<3, 2>>} : x = m ~> x = n
All(S) == \\A n \\in S : <>(x = n)
Within == LET Reaches(n) == <>(x = n) IN Reaches(2) /\\ Reaches(3)
Implied == []<><<Flip>>_vars => <>(y = 1)
`;

/** Two processes and a lock. */
const LOCK = `EXTENDS Integers, FiniteSets
P == {"a", "b"}
VARIABLES pc, lock
vars == <<pc, lock>>
Init == pc = [p \\in P |-> "idle"] /\\ lock = "free"
Try(p) == pc[p] = "idle" /\\ pc' = [pc EXCEPT ![p] = "wait"] /\\ UNCHANGED lock
Enter(p) == pc[p] = "wait" /\\ lock = "free" /\\ lock' = p /\\ pc' = [pc EXCEPT ![p] = "in"]
Leave(p) == pc[p] = "in" /\\ lock' = "free" /\\ pc' = [pc EXCEPT ![p] = "idle"]
Next == \\E p \\in P : Try(p) \\/ Enter(p) \\/ Leave(p)
Weak == Init /\\ [][Next]_vars /\\ \\A p \\in P : WF_vars(Enter(p)) /\\ WF_vars(Leave(p))
Strong == Init /\\ [][Next]_vars /\\ \\A p \\in P : SF_vars(Enter(p)) /\\ WF_vars(Leave(p))
Live == \\A p \\in P : pc[p] = "wait" ~> pc[p] = "in"
Infinite == \\A p \\in P : []<><<Enter(p)>>_vars => []<><<Leave(p)>>_vars
Wanted == \\A p \\in P : []<>(pc[p] = "wait") => []<>(pc[p] = "in")
Never == <>[][~ \\E p \\in P : Enter(p)]_vars
Quiet == (\\E p \\in P : <>[](pc[p] = "idle")) \\/ []<>(lock = "free")
FairLock == WF_vars(\\E p \\in P : Enter(p))
StrongLock == \\A p \\in P : SF_vars(Enter(p))
`;

describe("TLC's verdicts", () => {
  it.each([
    ['Spec', 'Done', 'liveness'],
    ['Fair', 'Done', 'ok'],
    ['Fair', 'Stay', 'ok'],
    ['Spec', 'Lead', 'liveness'],
    ['Fair', 'Lead', 'ok'],
    ['Fair', 'Often', 'liveness'],
    ['FairFlip', 'Often', 'ok'],
    ['Fair', 'Each', 'ok'],
    ['Fair', 'Some', 'liveness'],
    ['Fair', 'Pairs', 'ok'],
    ['Fair', 'Crossed', 'liveness'],
    ['Fair', 'Within', 'ok'],
    ['Spec', 'Implied', 'ok'],
  ])(
    'a counter\'s liveness property passes only if every behaviour that fairness allows satisfies it (spec %s, property %s: "%s")',
    (specification, property, verdict) => {
      const { result } = check(
        COUNTER,
        `SPECIFICATION ${specification}\nPROPERTY ${property}\nCHECK_DEADLOCK FALSE\n`,
      );
      expect(result).toMatchObject({
        verdict,
        distinct: 8,
        generated: 15,
        depth: 5,
        complete: true,
      });
      if (verdict === 'liveness') expect(result.property).toBe(property);
    },
  );

  it.each([
    ['Weak', 'Live', 'liveness'],
    ['Strong', 'Live', 'ok'],
    ['Strong', 'Infinite', 'ok'],
    ['Weak', 'Wanted', 'liveness'],
    ['Strong', 'Wanted', 'ok'],
    ['Strong', 'Never', 'liveness'],
    ['Weak', 'Quiet', 'ok'],
    ['Weak', 'FairLock', 'ok'],
    ['Weak', 'StrongLock', 'liveness'],
    ['Strong', 'StrongLock', 'ok'],
  ])(
    'liveness verdicts for a lock respect the difference between weak and strong fairness (fairness %s, property %s: "%s")',
    (specification, property, verdict) => {
      const { result } = check(
        LOCK,
        `SPECIFICATION ${specification}\nPROPERTY ${property}\nCHECK_DEADLOCK FALSE\n`,
      );
      expect(result).toMatchObject({ verdict, distinct: 8, generated: 15, depth: 4 });
    },
  );

  it.each(['\\A n \\in {x} : <>(x = n)', 'All({y})', 'LET S == {x} IN All(S)', 'All(Nat)'])(
    'the checker rejects a temporal formula that quantifies over a set that is infinite or depends on the state: %s',
    (formula) => {
      const run = (): unknown =>
        check(
          `${COUNTER}Wide == ${formula}`,
          'SPECIFICATION Spec\nPROPERTY Wide\nCHECK_DEADLOCK FALSE\n',
        );
      expect(run).toThrow('A temporal formula can be quantified over constant, finite sets only');
    },
  );

  it('fairness of an action that leaves a variable unassigned is an error', () => {
    const { result } = check(COUNTER, 'SPECIFICATION SomeX\nPROPERTY Done\nCHECK_DEADLOCK FALSE\n');
    expect(result).toMatchObject({ verdict: 'error' });
    expect(result.message).toMatch(/does not specify the next value of y/);
  });
});

describe('counterexamples', () => {
  it('a liveness counterexample ends in a cycle, and names the action that closes it', () => {
    const { result, states } = check(
      LOCK,
      'SPECIFICATION Weak\nPROPERTY Live\nCHECK_DEADLOCK FALSE\n',
    );
    expect(states.map((s) => s.replace(/"/g, ''))).toEqual([
      '[a |-> idle, b |-> idle] free',
      '[a |-> wait, b |-> idle] free',
      '[a |-> wait, b |-> wait] free',
      '[a |-> wait, b |-> in] b',
    ]);
    expect(result.trace).toMatchObject({ loop: 1, back: { name: 'Leave' } });
  });

  it('a liveness counterexample lists every property that it violates', () => {
    const { result } = check(
      COUNTER,
      'SPECIFICATION Spec\nPROPERTIES Lead Done Stay Never\nCHECK_DEADLOCK FALSE\n',
    );
    // The behaviour ends by stuttering, with the flag off.
    expect(result).toMatchObject({ property: 'Lead', properties: ['Lead', 'Done', 'Stay'] });
  });

  it('without fairness, a counterexample can end in a stuttering state', () => {
    const { result, states } = check(
      COUNTER,
      'SPECIFICATION Spec\nPROPERTY Done\nCHECK_DEADLOCK FALSE\n',
    );
    expect(states).toEqual(['0 0']);
    expect(result.trace).toMatchObject({ loop: 0 });
    expect(result.trace?.back).toBeUndefined();
  });
});

describe('temporal properties that a finite prefix violates', () => {
  const body = `${COUNTER}Once == [](y = 1 => [](y = 0 => []~(y = 1)))
Count == Init /\\ [][x' = x + 1 /\\ y' = y]_vars
Back == [](x = 2 => [](x = 2))
Low == [](x = 2 => [](x < 4 \\/ <>(y = 1)))
`;

  it('without fairness, a temporal property that fails after three steps gets a counterexample with no cycle', () => {
    const { result, states } = check(
      body,
      'SPECIFICATION Spec\nPROPERTY Once\nCHECK_DEADLOCK FALSE\n',
    );
    expect(result).toMatchObject({
      verdict: 'safety',
      property: 'Once',
      generated: 7,
      distinct: 5,
      depth: 3,
    });
    expect(result.trace?.loop).toBeUndefined();
    expect(states).toEqual(['0 0', '0 1', '0 0', '0 1']);
  });

  it('in an infinite state space, the search finds a finite trace that violates a temporal property', () => {
    const { result, states } = check(body, 'SPECIFICATION Count\nPROPERTY Back\n');
    expect(result).toMatchObject({
      verdict: 'safety',
      property: 'Back',
      generated: 5,
      distinct: 5,
      depth: 5,
      complete: false,
    });
    expect(states).toEqual(['0 0', '1 0', '2 0', '3 0']);
  });

  it('if the trace to a deadlock also violates a temporal property, the checker reports both problems, as TLC does', () => {
    const { result } = check(
      `${body}Low3 == [](x = 1 => [](x < 3))\nUp == Init /\\ [][Inc]_vars\n`,
      'SPECIFICATION Up\nPROPERTY Low3\n',
    );
    expect(result).toMatchObject({
      verdict: 'deadlock',
      distinct: 4,
      besides: { verdict: 'safety', property: 'Low3' },
    });
    expect(result.besides?.trace?.states).toHaveLength(4);
  });

  it('with fairness, a counterexample ends in a cycle even if its first steps already violate the temporal property', () => {
    const { result } = check(body, 'SPECIFICATION FairFlip\nPROPERTY Once\nCHECK_DEADLOCK FALSE\n');
    expect(result).toMatchObject({ verdict: 'liveness', property: 'Once', distinct: 8 });
    expect(result.trace?.loop).toBeDefined();
  });

  it('a liveness violation stops the search of an infinite state space', () => {
    const { result, states } = check(body, 'SPECIFICATION Count\nPROPERTY Low\n');
    expect(result).toMatchObject({ verdict: 'liveness', property: 'Low', complete: false });
    expect(states.at(-1)).toBe('4 0');
  });

  it('a violated property of the form \\A n \\in S : Init /\\ [][A(n)]_v /\\ []P(n) counts as a safety violation', () => {
    const copies = (next: string): string => `EXTENDS Naturals
VARIABLE count
Up(limit) == [][count' = count + 1 /\\ count' <= limit]_count
Init == count = 0
Next == count < 5 /\\ ${next}
Spec == Init /\\ [][Next]_count
Each == \\A limit \\in 2 .. 4 : Init /\\ Up(limit + 1) /\\ [](count <= limit + 1)
`;
    const cfg = 'SPECIFICATION Spec\nPROPERTY Each\nCHECK_DEADLOCK FALSE\n';
    const { result, states } = check(copies("count' = count + 1"), cfg);
    // As TLC counts them.
    expect(result).toMatchObject({
      verdict: 'safety',
      property: 'Each',
      generated: 5,
      distinct: 5,
    });
    expect(states).toEqual(['0', '1', '2', '3', '4']);
    expect(check(copies("count' = count + 1 /\\ count' < 4"), cfg).result).toMatchObject({
      verdict: 'ok',
      distinct: 4,
    });
  });
});

describe('liveness with SYMMETRY or VIEW', () => {
  const TURNS = `EXTENDS Naturals, TLC
CONSTANT P
VARIABLES turn, n
vars == <<turn, n>>
Init == turn \\in P /\\ n = 0
Next == turn' \\in P \\ {turn} /\\ n' = IF n < 5 THEN n + 1 ELSE n
Spec == Init /\\ [][Next]_vars /\\ WF_vars(Next)
Perms == Permutations(P)
Turn == turn
Up == <>(n = 5)
Back == []<>(n < 5)
Still == \\E p \\in P : <>[](turn = p)
Low == n < 5
`;
  const cfg = (more: string): string => `SPECIFICATION Spec\nCONSTANT P = {p1, p2}\n${more}\n`;

  it.each([
    ['SYMMETRY Perms', 'Up', 'ok', 6],
    ['SYMMETRY Perms', 'Still', 'liveness', 6],
    ['VIEW Turn', 'Up', 'ok', 2],
    ['VIEW Turn', 'Back', 'liveness', 2],
  ])(
    'liveness verdicts stay correct when SYMMETRY or VIEW merges states (%s, property %s, verdict "%s")',
    (joined, property, verdict, distinct) => {
      const { result, states } = check(TURNS, cfg(`${joined}\nPROPERTY ${property}`));
      // The counts come from the reduced search.
      expect(result).toMatchObject({ verdict, distinct, complete: true });
      if (verdict === 'liveness') expect(states.at(-1)).toMatch(/^p[12] 5$/);
    },
  );

  const TALLY = `EXTENDS Naturals
VARIABLES light, tally
Init == light = 0 /\\ tally = 0
Turn == light' = 1 - light /\\ tally' = tally + 1
Wear == light' = (IF tally < 2 THEN 1 - light ELSE 2) /\\ tally' = tally + 1
Spec == Init /\\ [][Turn]_light /\\ WF_light(Turn)
Worn == Init /\\ [][Wear]_light /\\ WF_light(Wear)
Light == light
Off == []<>(light = 0)
Stays == <>[](light = 0)
`;

  it.each([
    ['Spec', 'Off', 'ok'],
    ['Spec', 'Stays', 'liveness'],
    // The light goes on and off twice, and not for ever.
    ['Worn', 'Stays', 'incomplete'],
  ])(
    'a liveness check prints a warning if the VIEW omits a variable that grows forever (spec %s, property %s: "%s")',
    (spec, property, verdict) => {
      const text = { path: 'M.tla', text: `---- MODULE M ----\n${TALLY}\n====\n` };
      const model = loadModel(
        text,
        { path: 'M.cfg', text: `SPECIFICATION ${spec}\nVIEW Light\nPROPERTY ${property}\n` },
        () => undefined,
      );
      expect(checkModel(model).verdict).toBe(verdict);
      expect(model.run.warnings.get('view')).toContain('VIEW Light');
    },
  );

  it('when checking liveness, the checker finds an invariant violation even in a state that VIEW merges with another', () => {
    const { result } = check(TURNS, cfg('VIEW Turn\nPROPERTY Up\nINVARIANT Low'));
    expect(result).toMatchObject({ verdict: 'safety', property: 'Low' });
  });
});

describe('liveness with a constraint', () => {
  const COUNT = `EXTENDS Naturals
VARIABLE n
Init == n = 0
Up == n' = n + 1
Next == Up \\/ (n = 2 /\\ n' = 0)
Few == n < 4
Spec == Init /\\ [][Up]_n /\\ WF_n(Up)
Wide == Init /\\ [][Next]_n /\\ WF_n(Next)
Again == []<>(n = 0)
`;

  it('a liveness property is reported as vacuously true if the CONSTRAINT excludes every fair behaviour', () => {
    const cfg = 'PROPERTY Again\nCONSTRAINT Few\n';
    expect(check(COUNT, `SPECIFICATION Spec\n${cfg}`).result).toMatchObject({
      verdict: 'ok',
      distinct: 4,
      vacuous: ['Again'],
    });
    const { result } = check(COUNT, `SPECIFICATION Wide\n${cfg}`);
    expect(result).toMatchObject({ verdict: 'ok', distinct: 4 });
    expect(result.vacuous).toBeUndefined();
  });
});

describe('liveness in a simulation', () => {
  const simulate = (
    spec: string,
    property: string,
    depth = 50,
  ): ReturnType<typeof simulateModel> => {
    const cfg = `SPECIFICATION ${spec}\nPROPERTY ${property}\nCHECK_DEADLOCK FALSE\n`;
    const model = loadModel(
      { path: 'M.tla', text: `---- MODULE M ----\n${COUNTER}\n====\n` },
      { path: 'M.cfg', text: cfg },
      () => undefined,
    );
    return simulateModel(model, { runs: 20, depth, seed: 1 });
  };

  it('a simulation reports a liveness violation if the behaviour may stutter forever', () => {
    const result = simulate('Spec', 'Done');
    expect(result).toMatchObject({ verdict: 'liveness', property: 'Done' });
    expect(result.trace?.loop).toBeDefined();
  });

  it('a simulation reports a fair cycle that violates a liveness property', () => {
    expect(simulate('Fair', 'Stay')).toMatchObject({ verdict: 'ok' });
    const often = simulate('FairFlip', 'Never');
    expect(often).toMatchObject({ verdict: 'liveness', property: 'Never' });
    expect(often.trace?.back).toMatchObject({ name: 'Flip' });
  });

  it('a random walk that the depth limit cuts off before P holds does not count as a violation of <>P', () => {
    expect(simulate('Fair', 'Done', 2)).toMatchObject({ verdict: 'ok' });
    expect(simulate('Fair', 'Done')).toMatchObject({ verdict: 'ok' });
  });
});

describe('invalid temporal formulas', () => {
  it('the checker rejects <>A if the action A is not of the form <<A>>_v', () => {
    const body = `${COUNTER}Bad == <>(x' = x)\n`;
    expect(() => check(body, 'SPECIFICATION Spec\nPROPERTY Bad\n')).toThrow(
      /not of the form <<A>>_v/,
    );
  });
});

/** A temporal formula that can be printed as TLA+ or evaluated directly. */
type F =
  | { readonly k: 'in'; readonly set: readonly number[] }
  | { readonly k: 'taken'; readonly action: 'A' | 'B' }
  | { readonly k: 'not'; readonly f: F }
  | { readonly k: 'and' | 'or' | 'leads'; readonly f: F; readonly g: F }
  | { readonly k: 'always' | 'eventually'; readonly f: F }
  | { readonly k: 'weak' | 'strong'; readonly action: 'A' | 'B' };

const STATES = 4;

interface Graph {
  readonly A: readonly (readonly [number, number])[];
  readonly B: readonly (readonly [number, number])[];
}

/** A lasso: the state at index `loop` follows the last state. */
interface Behaviour {
  readonly states: readonly number[];
  readonly loop: number;
}

function textOf(f: F): string {
  switch (f.k) {
    case 'in':
      return `(x \\in {${f.set.join(', ')}})`;
    case 'taken':
      return `([]<><<${f.action}>>_x)`;
    case 'not':
      return `(~ ${textOf(f.f)})`;
    case 'and':
      return `(${textOf(f.f)} /\\ ${textOf(f.g)})`;
    case 'or':
      return `(${textOf(f.f)} \\/ ${textOf(f.g)})`;
    case 'leads':
      return `(${textOf(f.f)} ~> ${textOf(f.g)})`;
    case 'always':
      return `([]${textOf(f.f)})`;
    case 'eventually':
      return `(<>${textOf(f.f)})`;
    case 'weak':
      return `WF_x(${f.action})`;
    case 'strong':
      return `SF_x(${f.action})`;
  }
}

/**
 * Does the formula hold of the behaviour that begins at this position? The definitions of
 * Specifying Systems, 8.1 and 8.4.
 */
function holds(graph: Graph, b: Behaviour, f: F, at: number): boolean {
  const from = (i: number): number[] =>
    b.states.flatMap((_, n) => (n >= Math.min(i, b.loop) && (n >= i || n >= b.loop) ? [n] : []));
  const forEver = b.states.flatMap((_, n) => (n >= b.loop ? [n] : []));
  const after = (n: number): number => b.states[n + 1] ?? b.states[b.loop] ?? -1;
  const takes = (action: 'A' | 'B', n: number): boolean => {
    const s = b.states[n];
    const t = after(n);
    return s !== t && graph[action].some(([x, y]) => x === s && y === t);
  };
  const enabled = (action: 'A' | 'B', n: number): boolean =>
    graph[action].some(([x, y]) => x === b.states[n] && x !== y);
  switch (f.k) {
    case 'in':
      return f.set.includes(b.states[at] ?? -1);
    case 'taken':
      return forEver.some((n) => takes(f.action, n));
    case 'not':
      return !holds(graph, b, f.f, at);
    case 'and':
      return holds(graph, b, f.f, at) && holds(graph, b, f.g, at);
    case 'or':
      return holds(graph, b, f.f, at) || holds(graph, b, f.g, at);
    case 'leads':
      return from(at).every(
        (n) => !holds(graph, b, f.f, n) || from(n).some((m) => holds(graph, b, f.g, m)),
      );
    case 'always':
      return from(at).every((n) => holds(graph, b, f.f, n));
    case 'eventually':
      return from(at).some((n) => holds(graph, b, f.f, n));
    case 'weak':
      return forEver.some((n) => !enabled(f.action, n)) || forEver.some((n) => takes(f.action, n));
    case 'strong':
      return forEver.every((n) => !enabled(f.action, n)) || forEver.some((n) => takes(f.action, n));
  }
}

/** All lassos with at most `length` states. */
function behaviours(graph: Graph, length: number): readonly Behaviour[] {
  const steps = [...graph.A, ...graph.B];
  const follows = (s: number | undefined, t: number | undefined): boolean =>
    s === t || steps.some(([x, y]) => x === s && y === t);
  let paths: number[][] = [[0]];
  const out: Behaviour[] = [];
  for (let n = 1; n <= length; n++) {
    for (const path of paths)
      path.forEach((s, loop) => follows(path.at(-1), s) && out.push({ states: path, loop }));
    paths = paths.flatMap((path) =>
      Array.from({ length: STATES }, (_, t) => t).flatMap((t) =>
        follows(path.at(-1), t) ? [[...path, t]] : [],
      ),
    );
  }
  return out;
}

const action = fc.constantFrom('A' as const, 'B' as const);
const formula: fc.Arbitrary<F> = fc.letrec<{ f: F }>((tie) => ({
  f: fc.oneof(
    { maxDepth: 3, depthSize: 'small' },
    fc.record({ k: fc.constant('in' as const), set: fc.subarray([0, 1, 2, 3]) }),
    fc.record({ k: fc.constant('taken' as const), action }),
    fc.record({ k: fc.constant('not' as const), f: tie('f') }),
    fc.record({
      k: fc.constantFrom('and' as const, 'or' as const, 'leads' as const),
      f: tie('f'),
      g: tie('f'),
    }),
    fc.record({ k: fc.constantFrom('always' as const, 'eventually' as const), f: tie('f') }),
    fc.record({ k: fc.constantFrom('weak' as const, 'strong' as const), action }),
  ),
})).f;
const state = fc.integer({ min: 0, max: STATES - 1 });
const edges = fc.uniqueArray(fc.tuple(state, state), {
  minLength: 1,
  maxLength: 6,
  selector: ([s, t]) => s * STATES + t,
});
const fairness = fc.uniqueArray(
  fc.record({ k: fc.constantFrom('weak' as const, 'strong' as const), action }),
  {
    maxLength: 2,
    selector: (f) => f.action,
  },
);

describe('random graphs and formulas', () => {
  it('on random state graphs and temporal formulas, the liveness checker agrees with evaluating the formula directly on behaviours', () => {
    const seen = { ok: 0, liveness: 0, safety: 0 };
    fc.assert(
      fc.property(edges, edges, fairness, formula, (A, B, fair, property) => {
        const graph: Graph = { A, B };
        const set = (pairs: Graph['A']): string =>
          `{${pairs.map(([s, t]) => `<<${s}, ${t}>>`).join(', ')}}`;
        const body = [
          'EXTENDS Integers',
          'VARIABLE x',
          `A == \\E t \\in 0 .. ${STATES - 1} : <<x, t>> \\in ${set(A)} /\\ x' = t`,
          `B == \\E t \\in 0 .. ${STATES - 1} : <<x, t>> \\in ${set(B)} /\\ x' = t`,
          `Spec == x = 0 /\\ [][A \\/ B]_x${fair.map((f) => ` /\\ ${textOf(f)}`).join('')}`,
          // `<>TRUE` keeps the checker from treating the property as an invariant.
          `Property == ${textOf(property)} /\\ <>TRUE`,
        ].join('\n');
        const { result, states } = check(
          body,
          'SPECIFICATION Spec\nPROPERTY Property\nCHECK_DEADLOCK FALSE\n',
        );
        const counterexample = (b: Behaviour): boolean =>
          fair.every((f) => holds(graph, b, f, 0)) && !holds(graph, b, property, 0);
        if (result.verdict === 'ok') {
          seen.ok += 1;
          expect(behaviours(graph, 6).find(counterexample)).toBeUndefined();
        } else {
          seen.liveness += 1;
          if (result.verdict === 'safety') {
            // Every continuation of the path must violate the property.
            seen.safety += 1;
            const path = states.map(Number);
            expect(result.trace?.loop).toBeUndefined();
            const violates = (b: Behaviour): boolean => !holds(graph, b, property, 0);
            const longer = [...A, ...B]
              .filter(([s]) => s === path.at(-1))
              .map(([, t]) => ({ states: [...path, t], loop: path.length }));
            expect(
              [{ states: path, loop: path.length - 1 }, ...longer].every(violates),
              `${body}\n${path}`,
            ).toBe(true);
            return;
          }
          expect(result.verdict).toBe('liveness');
          const loop = result.trace?.loop ?? -1;
          const found: Behaviour = { states: states.map(Number), loop };
          expect(counterexample(found), `${body}\n${JSON.stringify(found)}`).toBe(true);
        }
      }),
      { numRuns: 150, seed: 20 },
    );
    expect(Math.min(seen.ok, seen.liveness, seen.safety)).toBeGreaterThan(10);
  });
});
