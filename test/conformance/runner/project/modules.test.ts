import { expect, it } from 'vitest';
import { constantValue } from '../../../../conformance/checker/index.ts';
import type { Model } from '../../../../conformance/checker/published.ts';
import { loadSharedModel } from '../../../../conformance/runner/project/modules.ts';

function load(n: number, { own = 10, extended = 100 } = {}): Model {
  const spec = {
    path: 'Top.tla',
    text: `---- MODULE Top ----\nEXTENDS Part\nCONSTANT N\nSum == N + ${own} + Extended\n====`,
  };
  const part = {
    path: 'Part.tla',
    text: `---- MODULE Part ----\nEXTENDS Naturals\nExtended == ${extended}\n====`,
  };
  return loadSharedModel(spec, { path: 'Top.cfg', text: `CONSTANT N = ${n}` }, (name) =>
    name === 'Part' ? part : undefined,
  );
}

const sumOf = (model: Model): number => model.heap.intVal(constantValue(model, 'Sum'));

it('two models of one specification share the parsed module, but each has its own constants', () => {
  const one = load(1);
  const two = load(2);
  expect(two.module).toBe(one.module);
  expect([sumOf(one), sumOf(two)]).toEqual([111, 112]);
});

it('a cached TLA+ module is loaded again if any of its files has changed', () => {
  expect([load(1), load(1, { own: 20 }), load(1, { own: 20, extended: 200 })].map(sumOf)).toEqual([
    111, 121, 221,
  ]);
});
