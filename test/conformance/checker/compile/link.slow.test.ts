import { expect, it } from 'vitest';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';

it('a program may refer to more values than it gets as parameters', () => {
  // Each action refers to the elements of its own set.
  const actions = Array.from(
    { length: 1100 },
    (_, i) => String.raw`\/ n = ${i} /\ \E k \in {0, ${i + 1}} : n' = k`,
  );
  const text = `---- MODULE M ----\nVARIABLE n\nInit == n = 0\nNext ==\n${actions.join('\n')}\n====`;
  const config = { path: 'M.cfg', text: 'INIT Init NEXT Next CHECK_DEADLOCK FALSE' };
  const model = loadModel({ path: 'M.tla', text }, config, () => undefined);
  expect(checkModel(model)).toMatchObject({ verdict: 'ok', distinct: 1101 });
});
