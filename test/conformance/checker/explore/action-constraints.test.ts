import { expect, it } from 'vitest';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';

it('an error in an action constraint is reported even if its step leads to a known state', () => {
  const text = `---- MODULE M ----
EXTENDS Integers, TLC
VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 3
Grows == Assert(x' > x, "x fell")
====`;
  const model = loadModel(
    { path: 'M.tla', text },
    { path: 'M.cfg', text: 'INIT Init NEXT Next ACTION_CONSTRAINT Grows' },
    () => undefined,
  );
  expect(checkModel(model)).toMatchObject({
    verdict: 'error',
    message: expect.stringContaining('x fell'),
  });
});
