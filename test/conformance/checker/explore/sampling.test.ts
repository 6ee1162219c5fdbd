/** The walk that samples states finds late shapes, and has no influence on the search. */
import { describe, expect, it } from 'vitest';
import {
  layoutWithoutProperties,
  learnLayout,
} from '../../../../conformance/checker/explore/sampling.ts';
import {
  checkModel,
  Heap,
  loadModel,
  type Model,
} from '../../../../conformance/checker/published.ts';
import { THRESHOLDS } from '../../../../conformance/checker/values/thresholds.ts';

/**
 * A model with the variables x, y and n. Each step changes n, which counts up, or y, which makes
 * the levels wide.
 */
function model(
  init: string,
  step: string,
  invariant = 'TRUE',
  smallSpecification = THRESHOLDS.smallSpecification,
): Model {
  const text = `---- MODULE M ----
EXTENDS Integers, Sequences, TLC
VARIABLES x, y, n
Init == x = ${init} /\\ y = 0 /\\ n = 0
Wide == y' \\in 0..40 /\\ UNCHANGED <<x, n>>
Deep == n < 30 /\\ n' = n + 1 /\\ x' = (${step}) /\\ UNCHANGED y
Next == Wide \\/ Deep
Inv == ${invariant}
====`;
  const config = { path: 'M.cfg', text: 'INIT Init\nNEXT Next\nINVARIANT Inv' };
  return loadModel(
    { path: 'M.tla', text },
    config,
    () => undefined,
    new Heap(undefined, { ...THRESHOLDS, smallSpecification }),
  );
}

function outcome(m: Model, layout: 'plain' | 'learned'): unknown {
  const { verdict, message, generated, distinct, trace } = checkModel(m, { layout });
  const states = trace?.states.map(({ values }) => values.map((value) => m.heap.toText(value)));
  return { verdict, message, generated, distinct, states, warnings: [...m.run.warnings.values()] };
}

it('the checker picks a fixed-size encoding for a tuple variable only if the tuple has the same length in all sampled states', () => {
  expect(learnLayout(model('<<0, 0>>', '<<n, n>>')).shapes[0]?.k).toBe('fn');
  expect(learnLayout(model('<<0, 0>>', 'IF n < 29 THEN <<n, n>> ELSE <<n>>')).shapes[0]?.k).toBe(
    'atom',
  );
});

it('for a small specification, the checker does not sample states in advance to choose a compact state encoding', () => {
  expect(layoutWithoutProperties(model('<<0, 0>>', 'x', 'n < 40'))).toBeUndefined();
  expect(layoutWithoutProperties(model('<<0, 0>>', 'x', 'n < 40', 0))?.slots).toBe(4);
});

it('the checker finds a violation using under 64 MiB for values, although a sequence variable doubles in length at every step', () => {
  const m = model('<<0>>', '[i \\in 1..2 * Len(x) |-> i]', 'n < 8');
  expect(checkModel(m).verdict).toBe('safety');
  expect(m.heap.bytes()).toBeLessThan(2 ** 26);
});

describe.each([0, THRESHOLDS.smallSpecification])('with smallSpecification = %i', (limit) => {
  it.each([
    ['an error beyond the violation', '0', 'IF n < 20 THEN x ELSE 1 \\div (n - n)', 'n < 12'],
    [
      'a warning beyond the violation',
      '<<0>>',
      '[x EXCEPT ![IF n < 20 THEN 1 ELSE 2] = n]',
      'n < 12',
    ],
    // The search creates "s0" before "s40". The walk, which prefers the last successor, would
    // create "s40" first.
    [
      'the order of new strings',
      '{}',
      'IF n < 10 THEN x ELSE {"s" \\o ToString(y), "s" \\o ToString(40 - y)}',
      'n < 11 \\/ y < 40',
    ],
  ])(
    'optimizing the memory layout of states does not change the result of a model check (case: %s)',
    (_, init, step, invariant) => {
      const expected = outcome(model(init, step, invariant), 'plain');
      expect(expected).toMatchObject({ verdict: 'safety' });
      expect(outcome(model(init, step, invariant, limit), 'learned')).toEqual(expected);
    },
  );
});

it('a constant defined with RandomElement gets a new value when the same model is checked with another seed', () => {
  const text =
    '---- MODULE M ----\nEXTENDS Naturals, TLC\nVARIABLE x\nDrawn == RandomElement(1..9999)\nInit == x = Drawn + 1\nNext == FALSE\n====';
  const load = (): Model =>
    loadModel(
      { path: 'M.tla', text },
      { path: 'M.cfg', text: 'INIT Init\nNEXT Next' },
      () => undefined,
    );
  const initial = (m: Model, seed: number): unknown =>
    checkModel(m, { seed }).trace?.states[0]?.values;
  const reused = load();
  expect(initial(reused, 1)).not.toEqual(initial(load(), 2));
  expect(initial(reused, 2)).toEqual(initial(load(), 2));
});

describe('a concatenation', () => {
  it('of sequences does not end the walk', () => {
    expect(layoutWithoutProperties(model('<<>>', 'x \\o <<n>>', 'TRUE', 0))).toBeDefined();
  });

  it('of strings does, because only the search may create a string', () => {
    expect(layoutWithoutProperties(model('"a"', 'x \\o "b"', 'TRUE', 0))).toBeUndefined();
  });
});
