/** The second opinion on made-up answers, which cover each way in which an engine can be wrong. */
import { describe, expect, it } from 'vitest';
import { loadModel } from '../../../conformance/checker/index.ts';
import { withSecondOpinion } from '../../../conformance/engines/embedded/second-opinion.ts';
import { type Answer, emptyAnswer } from '../../../conformance/engines/engine.ts';

const DIAL = String.raw`---- MODULE Dial ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Next == x < 3 /\ x' = x + 1
Fair == Init /\ [][Next]_x /\ WF_x(Next)
Nowhere == x \in {}
Endless == x' = x + 1
Costly == x' = x + 1 /\ (x = 2 => \A a, b, c \in 1..9999 : a + b + c + x > 0)
Low == x < 2
Slow == [][x' < 2]_x
Arrives == <>(x = 3)
====`;

const PLAIN = 'INIT Init NEXT Next CHECK_DEADLOCK FALSE';

/** @param values the values of `x` in the counterexample */
function opinionOn(
  config: string,
  claim: Partial<Answer>,
  values?: readonly number[],
  loop?: number,
): Answer['secondOpinion'] {
  const model = loadModel(
    { path: 'Dial.tla', text: DIAL },
    { path: 'Dial.cfg', text: config },
    () => undefined,
  );
  const { heap } = model;
  const states = values?.map((x, index) => ({ index, action: undefined, values: [heap.int(x)] }));
  const trace = states && { heap, itf: { vars: ['x'], states, loop, description: undefined } };
  const question = { spec: 'Dial.tla', config: 'Dial.cfg', libraries: [] };
  return withSecondOpinion({ ...emptyAnswer('tlc', '2'), ...claim, trace }, question, model)
    .secondOpinion;
}

describe('a counterexample', () => {
  const low = [`${PLAIN} INVARIANT Low`, { verdict: 'safety', property: 'Low' }] as const;
  const unnamed = [`${PLAIN} INVARIANT Low`, { verdict: 'safety' }] as const;
  const slow = [`${PLAIN} PROPERTY Slow`, { verdict: 'safety', property: 'Slow' }] as const;
  const stuck = ['INIT Init NEXT Next', { verdict: 'deadlock' }] as const;
  const late = { verdict: 'liveness', property: 'Arrives' } as const;

  it.each([
    ['an invariant', ...low, [0, 1, 2], undefined],
    ['a property without a name', ...unnamed, [0, 1, 2], undefined],
    ['an action property', ...slow, [0, 1, 2], undefined],
    ['a deadlock', ...stuck, [0, 1, 2, 3], undefined],
    ['a temporal property', `${PLAIN} PROPERTY Arrives`, late, [0, 1], 1],
  ])('is confirmed if it is real (%s)', (_, config, claim, values, loop) => {
    expect(opinionOn(config, claim, values, loop)).toEqual({ kind: 'followed' });
  });

  it.each([
    ['Init does not allow the first state of this trace', ...low, [1, 2], undefined],
    ['Next does not allow step 1 of this trace', ...low, [0, 2], undefined],
    ['Low holds in this trace', ...low, [0, 1], undefined],
    ['every property holds in this trace', ...unnamed, [0, 1], undefined],
    ['Slow holds in this trace', ...slow, [0, 1], undefined],
    ['the last state has a successor', ...stuck, [0, 1], undefined],
    ['Next does not allow step 2 of this trace', `${PLAIN} PROPERTY Arrives`, late, [0, 1], 0],
    ['this behaviour is not fair', 'SPECIFICATION Fair PROPERTY Arrives', late, [0, 1], 1],
  ])('is refuted if %s', (why, config, claim, values, loop) => {
    expect(opinionOn(config, claim, values, loop)).toMatchObject({
      kind: 'disagrees',
      ours: `that ${why}`,
    });
  });
});

describe('a pass', () => {
  const ok = { verdict: 'ok' } as const;

  it.each([
    ['a violation of Low after 2 steps', `${PLAIN} INVARIANT Low`],
    ['a violation of Slow after 2 steps', `${PLAIN} PROPERTY Slow`],
    ['a deadlock after 3 steps', 'INIT Init NEXT Next'],
    ['a violation of Arrives in an infinite behaviour', `${PLAIN} PROPERTY Arrives`],
  ])('is refuted by %s', (ours, config) => {
    expect(opinionOn(config, ok)).toEqual({ kind: 'disagrees', theirs: 'no violation', ours });
  });

  it('is not tested for what the engine has left out', () => {
    const unchecked = ['deadlock', 'property Arrives'];
    expect(opinionOn('INIT Init NEXT Next PROPERTY Arrives', { ...ok, unchecked })).toEqual({
      kind: 'searched',
      states: 4,
    });
  });

  it('is not confirmed by a search without states', () => {
    expect(opinionOn('INIT Nowhere NEXT Next', ok)).toEqual({
      kind: 'none',
      why: 'it finds no initial state',
    });
  });

  it('is tested in a limited number of states', () => {
    expect(opinionOn('INIT Init NEXT Endless', ok)).toEqual({ kind: 'searched', states: 10_001 });
  });

  it('is tested with a limited amount of work', () => {
    expect(opinionOn('INIT Init NEXT Costly', ok)).toEqual({ kind: 'searched', states: 3 });
  });
});
