/**
 * Random walks are determined by their seed, and compare all steps in each state that they visit.
 */
import { describe, expect, test } from 'vitest';
import { withProgram } from '../../../../conformance/checker/index.ts';
import type { LockstepResult } from '../../../../conformance/runner/compare/result.ts';
import type { WalkOptions } from '../../../../conformance/runner/compare/walk.ts';
import { walks } from './at-once.ts';
import { next, type Plant, type Toy, toyBinding, toySpec, WITH_TICK } from './toy.ts';

function walk(
  options: Partial<WalkOptions> = {},
  plant: Plant = {},
  model = toySpec(),
): LockstepResult {
  return withProgram(model, (program) =>
    walks(program, toyBinding(plant), { walks: 20, depth: 30, seed: 1, ...options }),
  );
}

/** The code states that the walks visit, in order. */
function route(seed: number): readonly string[] {
  const seen: string[] = [];
  const plant: Plant = {
    next(s: Toy, a) {
      seen.push(JSON.stringify(s));
      return next(s, a);
    },
  };
  walk({ seed, walks: 3 }, plant);
  return seen;
}

describe('the seed', () => {
  test('the same seed gives the same walks', () => {
    expect(route(7)).toEqual(route(7));
    expect(walk({ seed: 7 })).toEqual({ ...walk({ seed: 7 }), seconds: expect.any(Number) });
  });

  test('a different seed gives different walks', () => {
    expect(route(7)).not.toEqual(route(8));
  });
});

test('walks that find no divergence are not reported as a complete search', () => {
  const result = walk();
  expect(result).toMatchObject({ verdict: 'identical', complete: false, depth: 31 });
  expect(result.states).toBeGreaterThan(50);
  expect(result.transitions).toBeGreaterThan(result.states);
  for (const name of ['Increment', 'Announce', 'Lose', 'Reset'])
    expect(result.actions.get(name)).toBeGreaterThan(0);
});

test('states and transitions are counted once, however often walks revisit them', () => {
  const result = walk({ walks: 200, depth: 100 });
  expect(result.states).toBe(144);
  expect(result.transitions).toBe(768);
});

describe('planted bugs', () => {
  test('a walk reports a bug with a reproducible path from the initial state', () => {
    const plant: Plant = {
      next: (s, a) => (a.type === 'Lose' && s.msgs.length === 4 ? undefined : next(s, a)),
    };
    const result = walk({}, plant);
    expect(result).toMatchObject({ verdict: 'divergent', complete: false });
    expect(result.divergence).toMatchObject({ kind: 'spec-only' });
    expect(result.divergence?.path[0]?.label).toBeUndefined();
    expect(result.divergence?.path.length).toBeGreaterThan(8);
    const again = walk({}, plant);
    expect(again.divergence?.path.map((p) => p.label)).toEqual(
      result.divergence?.path.map((p) => p.label),
    );
  });

  test('a random walk reports an initial state of the specification that the code lacks', () => {
    expect(walk({}, { init: [] }).divergence?.kind).toBe('initial');
  });

  test("a random walk reports an action that exists only in the code but changes the specification's variables", () => {
    const plant: Plant = {
      actions: WITH_TICK,
      next: (s, a) => (a.type === 'Tick' ? { ...s, hidden: (s.hidden ?? 0) + 1 } : next(s, a)),
    };
    expect(walk({}, plant).verdict).toBe('identical');
    const bad: Plant = {
      ...plant,
      next: (s, a) =>
        a.type === 'Tick' && s.hidden === 3 ? { ...s, msgs: [] } : (plant.next ?? next)(s, a),
    };
    expect(walk({}, bad).divergence?.kind).toBe('not-a-stutter');
  });
});

test('random walks are inconclusive if neither code nor specification can take any step', () => {
  const model = toySpec((t) => t.replace('count[n] < Max\n', 'count[n] < 0\n'));
  const result = walk(
    {},
    { next: (s, a) => (a.type === 'Increment' ? undefined : next(s, a)) },
    model,
  );
  expect(result).toMatchObject({ verdict: 'incomplete', message: 'no step was compared' });
});
