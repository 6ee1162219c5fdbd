import { describe, expect, it } from 'vitest';
import { compileProgram } from '../../../../conformance/checker/compile/program/program.ts';
import { learnLayout } from '../../../../conformance/checker/explore/sampling.ts';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';

function modelOf(step: string) {
  const text = String.raw`---- MODULE M ----
EXTENDS Integers
VARIABLE r
Init == r = [a |-> 0, b |-> 0]
Set(a) == r' = [b |-> r.a, a |-> a]
ByTag(tag, i) == IF tag # "add" THEN Set(987654) ELSE Set((r.a + i) % 20)
ByTuple(call) == ByTag(call[1], call[2])
ByRecord(call) == ByTag(call.tag, call.by)
Next == \E i \in 1 .. 19 : r.a >= 0 /\ ${step}
====`;
  const config = { path: 'M.cfg', text: 'INIT Init NEXT Next' };
  return loadModel({ path: 'M.tla', text }, config, () => undefined);
}

describe('an operator that branches on a tag', () => {
  it.each(['ByTag("add", i)', 'ByTuple(<<"add", i>>)', 'ByRecord([tag |-> "add", by |-> i])'])(
    'gets only the branch of %s, and builds no record',
    (step) => {
      const model = modelOf(step);
      expect(checkModel(model, { audit: 'all' })).toMatchObject({ verdict: 'ok', distinct: 381 });
      const { text } = compileProgram(model, learnLayout(model));
      expect(text).not.toContain(String(model.heap.int(987654)));
      expect(text).not.toContain('recFrom');
    },
  );

  it.each([
    String.raw`ByTuple(<<"add", i, 1 \div r.a>>)`,
    String.raw`ByRecord([tag |-> "add", by |-> i, unused |-> 1 \div r.a])`,
    'ByTuple(<<"add">>)',
    'ByRecord([tag |-> "add"])',
    'ByTag(i, i)',
  ])('still reports the error in %s', (step) => {
    expect(checkModel(modelOf(step), { audit: 'off' }).verdict).toBe('error');
  });
});
