/** The exhaustive comparison passes correct code, and finds each kind of planted difference. */
import { describe, expect, test } from 'vitest';
import { KeptProgram } from '../../../../conformance/checker/index.ts';
import { checkModel } from '../../../../conformance/checker/published.ts';
import { lockstep } from './at-once.ts';
import {
  checkToy,
  divergenceIn,
  next,
  type Plant,
  TOY_CONFIG,
  type Toy,
  toyBinding,
  toySpec,
  WITH_TICK,
} from './toy.ts';

describe('conforming code', () => {
  test('the comparison visits as many states and transitions as the model checker', () => {
    const result = checkToy();
    const spec = checkModel(toySpec());
    expect(result).toMatchObject({
      verdict: 'identical',
      complete: true,
      divergence: undefined,
      states: spec.distinct,
      depth: spec.depth,
    });
    expect(result.transitions).toBe(spec.generated - spec.initial);
    for (const { name, generated } of spec.actions)
      expect(result.actions.get(name)).toBe(generated);
  });

  test('several code actions may map to the same specification step', () => {
    const result = checkToy({ actions: [...WITH_TICK, { type: 'Increment', n: 'n1' }] });
    expect(result).toMatchObject({ verdict: 'identical', states: 144 });
  });

  test('code and specification are also compared on a step that leads to a state outside the CONSTRAINT', () => {
    const model = (): ReturnType<typeof toySpec> =>
      toySpec((t) => t, `${TOY_CONFIG}CONSTRAINT Few\n`);
    expect(checkToy({}, model())).toMatchObject({
      verdict: 'identical',
      states: checkModel(model()).distinct,
    });
    const outside = divergenceIn(
      { next: (s, a) => (a.type === 'Increment' && s.count[a.n] === 1 ? undefined : next(s, a)) },
      model(),
    );
    expect(outside.message).toBe('the specification takes Increment(n1) here, the code does not');
  });

  test('an action that exists only in the code may change state that the specification does not model', () => {
    const result = checkToy({
      actions: WITH_TICK,
      next: (s, a) =>
        a.type === 'Tick' ? { ...s, hidden: ((s.hidden ?? 0) + 1) % 3 } : next(s, a),
      init: [{ count: { n1: 0, n2: 0 }, msgs: [], hidden: 0 }],
    });
    expect(result).toMatchObject({ verdict: 'identical', complete: true, states: 3 * 144 });
    expect(result.actions.get('Tick')).toBe(3 * 144);
  });
});

describe('divergent code', () => {
  test('the conformance check reports a specification step that the code does not take', () => {
    const d = divergenceIn({
      next: (s, a) => (a.type === 'Reset' && a.n === 'n2' ? undefined : next(s, a)),
    });
    expect(d).toMatchObject({
      kind: 'spec-only',
      message: 'the specification takes Reset(n2) here, the code does not',
      code: [],
    });
    expect(d.path.map((p) => p.label)).toEqual([undefined, 'Increment(n2)', 'Increment(n2)']);
    expect(d.spec).toHaveLength(1);
    expect(d.step).toMatchObject({ label: 'Reset(n2)', action: { name: 'Reset' } });
    expect(d.source).toEqual({ spec: 'spec/Toy.tla:16:1', action: 'Reset' });
  });

  test('code that swaps the effects of Increment(n1) and Increment(n2) fails the check', () => {
    const d = divergenceIn({
      next: (s, a) => next(s, a.type === 'Increment' ? { ...a, n: a.n === 'n1' ? 'n2' : 'n1' } : a),
    });
    expect(d).toMatchObject({ step: { label: 'Increment(n1)' }, path: [{ label: undefined }] });
  });

  test('the conformance check reports a code step that the specification does not allow', () => {
    const d = divergenceIn({
      next: (s, a) =>
        a.type === 'Reset' && s.count[a.n] === 1
          ? { ...s, count: { ...s.count, [a.n]: 0 } }
          : next(s, a),
    });
    expect(d).toMatchObject({
      kind: 'code-only',
      message: 'the code takes Reset(n1) here, the specification does not',
      spec: [],
    });
    expect(d.path).toHaveLength(2);
    expect(d.code).toHaveLength(1);
  });

  test('the conformance check reports a step that leads to different states in code and specification', () => {
    const d = divergenceIn({
      next: (s, a) =>
        a.type === 'Announce' && s.count[a.n] === 2
          ? { ...s, msgs: [...s.msgs, { from: a.n, value: 1 }] }
          : next(s, a),
    });
    expect(d).toMatchObject({
      kind: 'spec-only',
      message: 'Announce(n1) leads to different states',
    });
    expect([d.spec.length, d.code.length, d.path.length]).toEqual([1, 1, 3]);
  });

  test.each<[string, (s: Toy) => Toy]>([
    ['adds a message instead of counting', (s) => ({ ...s, msgs: [{ from: 'n1', value: 2 }] })],
    ['leaves the state unchanged', (s) => s],
  ])(
    'a divergence is reported if the specification increments a counter and the code does not (the code %s)',
    (_, wrong) => {
      const d = divergenceIn({
        next: (s, a) => (a.type === 'Increment' && s.count[a.n] === 0 ? wrong(s) : next(s, a)),
      });
      expect(d.message).toBe('Increment(n1) leads to different states');
      expect(d.path).toHaveLength(1);
    },
  );

  test('the conformance check reports an initial state that only the code has', () => {
    const start: Toy = { count: { n1: 0, n2: 0 }, msgs: [] };
    const d = divergenceIn({ init: [start, { ...start, count: { n1: 1, n2: 0 } }] });
    expect(d).toMatchObject({
      kind: 'initial',
      message: 'the code has an initial state that the specification lacks',
      path: [],
    });
  });

  test('the conformance check reports an initial state that only the specification has', () => {
    const model = toySpec((t) =>
      t.replace(
        'count = [n \\in Node |-> 0]',
        'count \\in {[n \\in Node |-> 0], [n \\in Node |-> 1]}',
      ),
    );
    expect(divergenceIn({}, model)).toMatchObject({
      kind: 'initial',
      message: 'the specification has an initial state that the code lacks',
    });
  });

  test('the conformance check reports code with no initial state', () => {
    expect(divergenceIn({ init: [] }).kind).toBe('initial');
  });

  test("a divergence is reported if an action that exists only in the code changes the specification's variables", () => {
    const d = divergenceIn({
      actions: WITH_TICK,
      next: (s, a) => (a.type === 'Tick' ? { ...s, count: { ...s.count, n1: 2 } } : next(s, a)),
    });
    expect(d.kind).toBe('not-a-stutter');
    expect(d.message).toBe(
      "the code's action Tick is bound to no step of the specification, but changes its variables",
    );
    expect(d.source?.action).toBe('Tick');
  });

  test("the conformance check reports a step whose parameter is outside the specification's range", () => {
    const d = divergenceIn({
      actions: [...WITH_TICK, { type: 'Lose', n: 'n1', v: 7 }],
      next: (s, a) => (a.type === 'Lose' && a.v === 7 ? s : next(s, a)),
    });
    expect(d).toMatchObject({
      kind: 'no-such-step',
      message: 'the code took Lose(n1, 7), which is not a step of the specification',
    });
  });

  test('the conformance check reports an exception in the code with the step that threw it', () => {
    const d = divergenceIn({
      next: (s, a) => {
        if (a.type === 'Lose' && a.v === 2) throw new RangeError('out of range');
        return next(s, a);
      },
    });
    expect(d).toMatchObject({
      kind: 'code-failed',
      message: 'the code raised an error in Lose(n1, 2): out of range',
    });
  });

  test("the conformance check reports an exception in the binding's state mapping", () => {
    const d = divergenceIn({
      variables: (all) => ({
        ...all,
        count: (s) => {
          if (s.msgs.length > 1) throw new Error('too many messages');
          return all.count(s);
        },
      }),
    });
    expect(d.message).toMatch(/^the code raised an error in Announce\(n\d\): too many messages$/);
  });

  test('a mismatch between code and specification is reported with a shortest path from the initial state', () => {
    const d = divergenceIn({
      next: (s, a) => (a.type === 'Lose' && s.msgs.length === 4 ? undefined : next(s, a)),
    });
    expect(d.path).toHaveLength(9);
    expect(new Set(d.path.map((p) => p.values.join())).size).toBe(9);
  });
});

describe('state that the specification does not model', () => {
  test('code states that differ only in fields that the specification does not see are explored separately', () => {
    const remember = (s: Toy, a: Parameters<typeof next>[1]): Toy | undefined => {
      const to = next(s, a);
      return to === undefined ? undefined : a.type === 'Reset' ? { ...to, hidden: 1 } : to;
    };
    const result = checkToy({ next: remember });
    expect(result.verdict).toBe('identical');
    expect(result.states).toBeGreaterThan(144);
  });

  test('the comparison finds a bug that depends on a field that the specification does not see', () => {
    // After Reset, the specification returns to a known state, but the code's hidden field differs.
    const d = divergenceIn({
      next: (s, a) => {
        if (a.type === 'Announce' && s.hidden === 1 && s.count[a.n] === 1) return undefined;
        const to = next(s, a);
        return to === undefined ? undefined : a.type === 'Reset' ? { ...to, hidden: 1 } : to;
      },
    });
    expect(d.message).toMatch(/^the specification takes Announce\(n\d\) here, the code does not$/);
    expect(d.path.map((p) => p.label)).toContain('Reset(n1)');
  });
});

describe('incomplete comparisons', () => {
  test('the conformance check is inconclusive if the model has more states than maxStates', () => {
    const result = checkToy({}, toySpec(), { maxStates: 20 });
    expect(result).toMatchObject({
      verdict: 'incomplete',
      complete: false,
      message: 'the limit of 20 states was reached',
    });
    expect(checkToy({}, toySpec(), { maxStates: 144 }).verdict).toBe('identical');
  });

  test('the conformance check is inconclusive if the specification has more initial states than maxStates', () => {
    const model = toySpec((t) =>
      t.replace('count = [n \\in Node |-> 0]', 'count \\in [Node -> 0..99]'),
    );
    const message = 'the specification has more initial states than the limit of 20';
    expect(checkToy({}, model, { maxStates: 20 })).toMatchObject({
      verdict: 'incomplete',
      message,
    });
  });

  test('the conformance check is inconclusive if neither code nor specification can take any step', () => {
    const model = toySpec((t) => t.replace('count[n] < Max\n', 'count[n] < 0\n'));
    const result = checkToy(
      { next: (s, a) => (a.type === 'Increment' ? undefined : next(s, a)) },
      model,
    );
    expect(result).toMatchObject({
      verdict: 'incomplete',
      complete: false,
      transitions: 0,
      message: 'no step was compared',
    });
  });

  test('the comparison reports an action that is never enabled as taken 0 times', () => {
    const model = toySpec((t) => t.replace('count[n] = Max\n', 'count[n] > Max\n'));
    const result = checkToy(
      { next: (s, a) => (a.type === 'Reset' ? undefined : next(s, a)) },
      model,
    );
    expect(result.verdict).toBe('identical');
    expect(result.actions.get('Reset')).toBe(0);
    expect(result.actions.get('Tick')).toBe(0);
  });
});

test('an evaluation error in the specification is thrown with its line', () => {
  const model = toySpec((t) => t.replace('count[n] > 0\n', 'count[n] > "zero"\n'));
  expect(() => checkToy({}, model)).toThrow(
    expect.objectContaining({
      errorClass: 'evaluation',
      loc: expect.objectContaining({ line: 10 }),
    }),
  );
});

test('onProgress is called repeatedly during a comparison', () => {
  const seen: number[] = [];
  const plant: Plant = {
    actions: WITH_TICK,
    next: (s, a) => (a.type === 'Tick' ? { ...s, hidden: ((s.hidden ?? 0) + 1) % 10 } : next(s, a)),
  };
  checkToy(plant, toySpec(), { onProgress: (p) => seen.push(p.states) });
  expect(seen.length).toBeGreaterThan(1);
});

test('if the code has a set where the specification has a function, the check reports a mismatch instead of crashing', () => {
  const variables: Plant['variables'] = (all) => ({
    ...all,
    count: (s) => (s.count.n1 === 2 ? all.msgs(s) : all.count(s)),
  });
  const learned = divergenceIn({ variables });
  const plain = KeptProgram.ofValues(toySpec()).run((program) =>
    lockstep(program, toyBinding({ variables })),
  );
  expect(learned.kind).not.toBe('code-failed');
  expect(learned.message).toBe(plain.divergence?.message);
});
