/**
 * Simulation is repeatable, checks the properties in each step, and never reports a complete
 * search.
 */
import { describe, expect, test } from 'vitest';
import {
  type SimulateOptions,
  type SimulateResult,
  simulateModel,
} from '../../../../conformance/checker/explore/simulate.ts';
import { checkModel, loadModel, type Model } from '../../../../conformance/checker/published.ts';
import { Random } from '../../../../conformance/checker/values/chance.ts';
import { TOY_CONFIG, toySpec } from '../../runner/compare/toy.ts';

function simulate(
  options: Partial<SimulateOptions> = {},
  model: Model = toySpec(),
): SimulateResult {
  return simulateModel(model, { runs: 10, depth: 20, seed: 1, ...options });
}

/** The labels of the steps of each behaviour. */
function labels(result: SimulateResult): readonly string[] {
  return result.behaviours.map((b) =>
    b.states.map((s) => `${s.action?.name}(${s.action?.parameters.map((p) => p.value)})`).join(' '),
  );
}

describe('Random', () => {
  test("the simulator's random number generator spreads 10,000 draws evenly over five values", () => {
    const random = new Random(42);
    const counts = [0, 0, 0, 0, 0];
    for (let i = 0; i < 10_000; i++) {
      const n = random.below(5);
      counts[n] = (counts[n] ?? 0) + 1;
    }
    for (const count of counts) expect(Math.abs(count - 2000)).toBeLessThan(200);
  });

  test('the random number generator always produces the same known numbers for a fixed seed', () => {
    const random = new Random(2026);
    expect(Array.from({ length: 8 }, () => random.below(100))).toEqual([
      45, 30, 66, 61, 15, 22, 68, 80,
    ]);
  });

  test('two simulations take the same random walks with the same seed, and different walks with different seeds', () => {
    const first = simulate({ keep: true, seed: 9 });
    expect(labels(first)).toEqual(labels(simulate({ keep: true, seed: 9 })));
    expect(labels(first)).not.toEqual(labels(simulate({ keep: true, seed: 10 })));
  });
});

test('a simulation of 50 random walks evaluates Init only once, as TLC does', () => {
  const text = `---- MODULE Start ----
EXTENDS TLC, Integers, Randomization
VARIABLE x
Init == PrintT("asked") /\\ x \\in RandomSubset(2, 1 .. 1000)
Next == x' = x
====
`;
  const cfg = { path: 'Start.cfg', text: 'INIT Init\nNEXT Next\n' };
  const model = loadModel({ path: 'Start.tla', text: text }, cfg, () => undefined);
  const said: string[] = [];
  const result = simulate({ runs: 50, depth: 2, onPrint: (line) => void said.push(line) }, model);
  expect(said).toEqual(['"asked"']);
  expect(result).toMatchObject({ initial: 2, distinct: 2 });
});

describe('a run without violation', () => {
  test('a simulation that finds no violation passes, but does not claim to have explored every state', () => {
    const result = simulate();
    expect(result).toMatchObject({
      verdict: 'ok',
      complete: false,
      depth: 21,
      initial: 1,
      behaviours: [],
      simulation: { runs: 10, depth: 20, seed: 1 },
    });
    expect(result.distinct).toBeGreaterThan(20);
    expect(result.generated).toBeGreaterThan(result.distinct);
    for (const action of result.actions) expect(action.generated).toBeGreaterThan(0);
  });

  test('a long simulation of a small model with a CONSTRAINT counts the same number of distinct states as an exhaustive search', () => {
    const model = toySpec((t) => t, `${TOY_CONFIG}CONSTRAINT Few\n`);
    const within = checkModel(toySpec((t) => t, `${TOY_CONFIG}CONSTRAINT Few\n`)).distinct;
    expect(simulate({ runs: 200 }, model).distinct).toBe(within);
  });
});

describe('a violation', () => {
  test('a simulation reports a violated invariant with its trace', () => {
    const model = toySpec((t) => t, `${TOY_CONFIG}INVARIANT Few\n`);
    const result = simulate({ keep: true }, model);
    expect(result).toMatchObject({
      verdict: 'safety',
      property: 'Few',
      message: 'Invariant Few is violated',
      complete: false,
    });
    expect(result.trace?.states.at(-1)?.action?.name).toBe('Increment');
    expect(result.trace?.states.length).toBeGreaterThan(2);
    expect(result.behaviours.at(-1)).toEqual(result.trace);
  });

  test('a simulation reports a violated action property', () => {
    const model = toySpec(
      (t) =>
        t.replace('Few ==', "Grows == [][\\A n \\in Node : count[n] <= count[n]']_count\nFew =="),
      `${TOY_CONFIG}PROPERTY Grows\n`,
    );
    expect(simulate({}, model)).toMatchObject({
      verdict: 'safety',
      message: 'Action property Grows is violated',
    });
  });

  test('a simulation reports a deadlock unless deadlock checking is off', () => {
    const change = (text: string): string =>
      text.replace(/Next == [\s\S]*?(?=Few)/, 'Next == \\E n \\in Node : Increment(n)\n');
    expect(simulate({}, toySpec(change))).toMatchObject({ verdict: 'deadlock' });
    expect(simulate({ checkDeadlock: false }, toySpec(change))).toMatchObject({ verdict: 'ok' });
  });

  test('a simulation reports an evaluation error with its location and trace', () => {
    const result = simulate(
      {},
      toySpec((t) => t.replace('count[n] = Max\n', 'count[n] = Max /\\ count["x"] = 1\n')),
    );
    expect(result.verdict).toBe('error');
    expect(result.error?.loc?.line).toBe(16);
    expect(result.trace).toBeDefined();
  });

  test('a simulation reports a false assumption', () => {
    const model = toySpec((t) => t.replace('Init ==', 'ASSUME Max > 5\nInit =='));
    expect(simulate({}, model)).toMatchObject({ verdict: 'assumption', behaviours: [] });
  });
});

test('a simulation calls onProgress repeatedly', () => {
  let calls = 0;
  simulate({ runs: 20, onProgress: () => calls++ });
  expect(calls).toBeGreaterThan(1);
});
