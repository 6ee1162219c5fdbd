/** Refinement: each code step must equal a sequence of specification steps. */
import { describe, expect, test } from 'vitest';
import { withProgram } from '../../../../conformance/checker/index.ts';
import { anyBinding, notWritten, titleOf } from '../../../../conformance/runner/compare/binding.ts';
import { divergenceText, divergenceTrace } from '../../../../conformance/runner/report/text.ts';
import { replay, walks } from './at-once.ts';
import {
  BALLOT_CONFIG,
  type Ballot,
  type BallotAction,
  ballotBinding,
  ballotDivergence,
  ballotSpec,
  checkBallot,
  claims,
  type Entry,
  next,
  nodeOf,
  type Plant,
} from './ballot.ts';

const labels = (plant: Plant): readonly (string | undefined)[] =>
  ballotDivergence(plant).path.map((p) => p.label);

/** Counts the code's states and transitions independently of the runner. */
function counted(
  step: (s: Ballot, a: BallotAction) => Ballot | undefined,
  within: (s: Ballot, t: Ballot) => boolean = () => true,
) {
  const code = ballotBinding().code(() => 0);
  const found = new Map(code.init().map((s) => [JSON.stringify(s), s]));
  let steps = 0;
  for (const s of found.values()) {
    for (const a of code.actions(s)) {
      const t = step(s, a);
      if (t === undefined) continue;
      steps += 1;
      if (within(s, t)) found.set(JSON.stringify(t), t);
    }
  }
  return { states: found.size, transitions: steps };
}

describe('code that refines the specification', () => {
  test('the refinement check passes if each step of the code equals a sequence of zero or more specification steps', () => {
    const result = checkBallot();
    expect(result).toMatchObject({
      verdict: 'identical',
      complete: true,
      divergence: undefined,
      ...counted(next),
    });
    const { actions, sequences } = result;
    expect([...actions.keys()]).toEqual(['Request', 'Repaint']);
    expect((actions.get('Request') ?? 0) + (actions.get('Repaint') ?? 0)).toBe(result.transitions);
    expect(sequences?.map((s) => s.steps)).toEqual([[], ['Paint', 'Paint'], ['Raise', 'Vote']]);
    expect(sequences?.reduce((sum, s) => sum + s.count, 0)).toBe(result.transitions);
    // The same binding is not identical: more than one step is an error there.
    expect(() => checkBallot({ relation: 'identical' })).toThrow(
      /Request is bound to 2 steps .* needs relation: 'refines'/,
    );
  });

  test('a step of the code passes if it matches any one outcome of a nondeterministic specification action', () => {
    const once: Plant = {
      claims: (s, a, from) => (a.type === 'Repaint' ? [s.paint(a.n)] : claims(s, a, from)),
    };
    expect(checkBallot(once)).toMatchObject({ verdict: 'identical', complete: true });
    const back: Plant = {
      claims: (s, a, from) =>
        a.type === 'Repaint' ? [s.paint(a.n), s.wash(a.n), s.paint(a.n)] : claims(s, a, from),
    };
    expect(checkBallot(back)).toMatchObject({ verdict: 'identical', complete: true });
  });

  test.each([
    ['CONSTRAINT Low\n', (_: Ballot, t: Ballot) => Object.values(t).every((n) => n.term < 2)],
    [
      'ACTION_CONSTRAINT Slow\n',
      (s: Ballot, t: Ballot) =>
        Object.keys(t).every((n) => nodeOf(t, n).term <= nodeOf(s, n).term + 1),
    ],
  ])(
    'a wrong step of the code fails the refinement check even if a constraint excludes that step from the search (%s)',
    (constraint, within) => {
      const model = (): ReturnType<typeof ballotSpec> =>
        ballotSpec(`${BALLOT_CONFIG}${constraint}`);
      expect(checkBallot({}, model())).toMatchObject({
        verdict: 'identical',
        complete: true,
        ...counted(next, within),
      });
      const wrong: Plant = {
        next: (s, a) =>
          a.type === 'Request' && a.t === 2
            ? { ...s, [a.n]: { term: 2, voted: false, colour: 0 } }
            : next(s, a),
      };
      expect(checkBallot(wrong, model()).verdict).toBe('divergent');
    },
  );

  test('the refinement check fails on an initial state that only the code has, but not on one that only the specification has', () => {
    const other: Ballot = {
      n1: { term: 0, voted: true, colour: 0 },
      n2: { term: 0, voted: false, colour: 0 },
    };
    expect(checkBallot({ init: [other] }).divergence).toMatchObject({ kind: 'initial' });
    const more = checkBallot({}, ballotSpec(BALLOT_CONFIG.replace('INIT Init', 'INIT Either')));
    expect(more).toMatchObject({
      verdict: 'identical',
      complete: true,
      states: counted(next).states,
    });
  });

  test('if a binding declares that its mapping from code actions to TLA+ steps ignores the state, each action is mapped only once', () => {
    let asked = 0;
    const result = checkBallot({
      stateless: true,
      claims: (s, a) => {
        asked += 1;
        return a.type === 'Repaint' ? [s.paint(a.n)] : [s.raise(a.n, a.t), s.vote(a.n)];
      },
      next: (s, a) => (a.type === 'Request' && a.t <= nodeOf(s, a.n).term ? undefined : next(s, a)),
    });
    expect(result).toMatchObject({ verdict: 'identical', complete: true });
    expect(asked).toBe(8);
  });

  const rest =
    (entry: Entry): Entry =>
    (...args) =>
      entry(...args);

  test.each<[string, (entry: Entry) => Entry]>([
    ['a rest parameter', rest],
    [
      'a rest parameter after the action',
      (entry) =>
        (a, ...others) =>
          entry(a, ...others),
    ],
    [
      'a parameter with a default',
      (entry) =>
        (a, from = {}) =>
          entry(a, from),
    ],
    ['a bound function', (entry) => rest(entry).bind(undefined)],
    [
      '`arguments`',
      (entry) =>
        new Function('entry', 'return function (a) { return entry(a, arguments[1]); }')(entry),
    ],
  ])('a mapping of actions that reads the state through %s is asked in every state', (_, wrap) => {
    expect(checkBallot({ wrap })).toMatchObject({ verdict: 'identical', complete: true });
  });

  test('the refinement check is inconclusive if the code only ever stutters', () => {
    const result = checkBallot({ next: (s) => s, claims: () => [] });
    expect(result).toMatchObject({ verdict: 'incomplete', message: 'no step was compared' });
  });

  test('random walks fail if a code action does two specification steps but its binding lists only the first', () => {
    const run = (plant: Plant) =>
      withProgram(ballotSpec(), (p) =>
        walks(p, ballotBinding(plant), { walks: 20, depth: 10, seed: 1 }),
      );
    expect(run({})).toMatchObject({ verdict: 'identical', complete: false, message: undefined });
    expect(run({ claims: (s, a, from) => claims(s, a, from).slice(0, 1) })).toMatchObject({
      verdict: 'divergent',
    });
  });

  test('a binding that checks refinement keeps its name and is still marked "refines" after its type parameters are erased', () => {
    const binding = anyBinding(ballotBinding());
    expect([titleOf(binding), binding.relation]).toEqual(['ballot/step', 'refines']);
  });
});

describe('code that does not refine the specification', () => {
  test("if a binding lists an action's specification steps in the wrong order, the check fails at the first disabled step", () => {
    const plant: Plant = { claims: (s, a, from) => [...claims(s, a, from)].reverse() };
    const d = ballotDivergence(plant);
    expect(d).toMatchObject({
      kind: 'no-sequence',
      message:
        "the code's Request(n1, 1) is bound to Vote(n1); Raise(n1, 1): the specification cannot take Vote(n1), step 1 of 2",
      sequence: { steps: ['Vote(n1)', 'Raise(n1, 1)'], at: 0 },
      source: { spec: 'spec/Ballot.tla:15:1', action: 'Request' },
      step: { label: 'Request(n1, 1)' },
      spec: [],
    });
    expect(d.path).toHaveLength(1);
    expect(d.code).toHaveLength(1);
  });

  test.each<[string, Plant, string]>([
    [
      'a step left out',
      { claims: (s, a, from) => claims(s, a, from).slice(0, 1) },
      'is bound to Raise(n1, 1): the specification can take it, but reaches another state',
    ],
    [
      'an extra effect',
      {
        next: (s, a) =>
          a.type === 'Request' && nodeOf(s, a.n).term === 0
            ? { ...s, [a.n]: { term: a.t, voted: true, colour: 1 } }
            : next(s, a),
      },
      'is bound to Raise(n1, 1); Vote(n1): the specification can take them all, but reaches another state',
    ],
    [
      'an extra step that is disabled',
      {
        claims: (s, a, from) =>
          a.type === 'Request' ? [...claims(s, a, from), s.vote(a.n)] : claims(s, a, from),
      },
      'the specification cannot take Vote(n1), step 3 of 3, after the earlier steps',
    ],
    [
      'a single disabled step',
      { claims: (s, a) => [s.wash(a.n)] },
      'is bound to Wash(n1), which the specification cannot take here',
    ],
    [
      'a state change mapped to no step',
      { claims: () => [] },
      "the code's action Request is bound to no step of the specification, but changes its variables",
    ],
    [
      'nondeterministic steps with no matching outcome',
      {
        claims: (s, a, from) =>
          a.type === 'Repaint' ? [s.paint(a.n), s.wash(a.n)] : claims(s, a, from),
      },
      'is bound to Paint(n1); Wash(n1): the specification can take them all',
    ],
    [
      'an exception in the code',
      {
        next: () => {
          throw new Error('no luck');
        },
      },
      'the code raised an error in',
    ],
  ])(
    'a failed refinement check names the cause in its message (planted fault: %s)',
    (_, plant, message) => {
      expect(ballotDivergence(plant).message).toContain(message);
    },
  );

  test('the path to a divergence shows each code action with its specification steps', () => {
    const late: Plant = {
      claims: (s, a, from) =>
        a.type === 'Repaint' ? [s.wash(a.n), s.paint(a.n)] : claims(s, a, from),
    };
    expect(labels(late)).toEqual([undefined, 'Request(n1, 1) = Raise(n1, 1); Vote(n1)']);
  });

  test('if a code action maps to several TLA+ steps, the failure report shows which of them the specification can and cannot take', () => {
    const model = ballotSpec();
    const reported = (plant: Plant): string => {
      const { divergence } = checkBallot(plant, model);
      if (divergence === undefined) return '';
      const variables = model.module.variables.map((v) => v.name);
      return divergenceText({ heap: model.heap, variables }, divergence, {
        code: 'src/ballot.ts:1',
        notes: [],
        shortest: true,
      });
    };
    const stuck = reported({
      claims: (s, a, from) =>
        a.type === 'Request' ? [...claims(s, a, from), s.vote(a.n)] : claims(s, a, from),
    });
    for (const part of [
      'Can the specification take these steps?\n  1  Raise(n1, 1)  yes\n  2  Vote(n1)      yes\n  3  Vote(n1)      no\n',
      'With the first 2 steps:\n  term[n1]: 0 -> 1\n  voted[n1]: FALSE -> TRUE\n',
      'Request(n1, 1), only in the code:\n  term[n1]: 0 -> 1\n',
      'spec: spec/Ballot.tla:15:1\ncode: src/ballot.ts:1\n',
    ])
      expect(stuck).toContain(part);
    const painted = reported({
      next: (s, a) =>
        a.type === 'Repaint' && next(s, a) !== undefined
          ? { ...s, [a.n]: { ...nodeOf(s, a.n), colour: 3 } }
          : next(s, a),
    });
    expect(painted).toContain(
      'Can the specification take these steps?\n  1  Paint(n1)  yes\n  2  Paint(n1)  yes\n',
    );
    expect(painted).toContain('After all steps, to one of 2 states:\n');
    expect(painted).toContain(
      '(the closest pair of next states; the specification has 2 and the code has 1):\n  colour[n1]: spec ',
    );
  });

  test('replaying the trace of a failed refinement check reproduces the same error message', () => {
    const model = ballotSpec();
    const late: Plant = {
      claims: (s, a, from) => (a.type === 'Repaint' ? [s.wash(a.n)] : claims(s, a, from)),
    };
    const { divergence } = checkBallot(late, model);
    if (divergence === undefined) throw new Error('no divergence was found');
    const trace = divergenceTrace(
      model.module.variables.map((v) => v.name),
      divergence,
    );
    expect(trace.states).toHaveLength(2);
    const again = (plant: Plant) =>
      withProgram(model, (p) => replay(p, ballotBinding(plant), [{ name: 't', trace }]));
    expect(again(late).divergence?.message).toBe(divergence.message);
    const mended = again({});
    expect(mended).toMatchObject({ verdict: 'identical', transitions: 1 });
    expect(mended.actions.get('Request')).toBe(1);
  });
});

test('random walks are inconclusive if they reach an action whose code is still a "not written yet" stub', () => {
  const binding = ballotBinding({
    next: (s, a) => (a.type === 'Repaint' ? notWritten('Repaint') : next(s, a)),
  });
  const result = withProgram(ballotSpec(), (program) =>
    walks(program, binding, { walks: 3, depth: 5, seed: 1 }),
  );
  expect(result).toMatchObject({ verdict: 'incomplete', message: 'not written yet: Repaint' });
});
