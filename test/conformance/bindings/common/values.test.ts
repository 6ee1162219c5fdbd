import { expect, it } from 'vitest';
import { scalarFields } from '../../../../conformance/bindings/common/values.ts';
import { Heap } from '../../../../conformance/checker/index.ts';
import { createTla } from '../../../../conformance/runner/compare/tla.ts';

const t = createTla(new Heap());
const vote = { type: 'Vote', to: 's1', term: 0, granted: false };
const specified = t.record({
  type: t.str('Vote'),
  to: t.model('s1'),
  term: t.int(0),
  granted: t.bool(false),
});

it("a message converts to the specification's record, without its undefined and omitted fields", () => {
  expect(t.record(scalarFields(t, { ...vote, from: undefined, promise: 3 }, ['promise']))).toBe(
    specified,
  );
});

it.each([
  { term: undefined },
  { term: '0' },
  { term: [0] },
  { granted: 0 },
  { to: null },
  { extra: 1 },
])("a message with %o differs from the specification's record", (change) => {
  expect(t.record(scalarFields(t, { ...vote, ...change }))).not.toBe(specified);
});
