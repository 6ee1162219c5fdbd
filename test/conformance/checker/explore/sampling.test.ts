import { expect, it } from 'vitest';
import { compileProgram } from '../../../../conformance/checker/compile/program/program.ts';
import { Samples } from '../../../../conformance/checker/explore/sampling.ts';
import { loaded } from '../../engines/embedded/support.ts';

it.each([
  ['<<>>', '<<1>>', 'enough'],
  // Strings sort in the order of their creation, so only the search may create one.
  ['"a"', '"b"', 'stopped'],
])('the walk for a layout that joins %s and %s ends with %s', (first, next, end) => {
  const { model } = loaded(
    String.raw`EXTENDS Sequences
VARIABLE s
Init == s = ${first}
Next == s' = s \o ${next}`,
    'INIT Init NEXT Next',
  );
  const samples = new Samples(model);
  expect(samples.walk(compileProgram(model, samples.plain, samples.compiled))).toBe(end);
});
