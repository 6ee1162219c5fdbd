import { expect, it } from 'vitest';
import { bindings } from '../../../conformance/bindings/index.ts';
import { titleOf } from '../../../conformance/runner/compare/binding.ts';
import { selectWithWide } from '../../../conformance/runner/wide/models.ts';

it('`conform` runs a property-based test of every binding by default', () => {
  const models = selectWithWide({ bindings }, undefined, 'exhaustive');
  const withWide = models.filter(({ wide }) => wide !== undefined).map(({ binding }) => binding);
  expect(new Set(withWide.map(titleOf))).toEqual(new Set(bindings.map(titleOf)));
});
