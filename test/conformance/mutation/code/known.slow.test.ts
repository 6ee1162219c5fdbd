/**
 * The lists of equivalent and surviving mutants use generated ids, so they must be updated when the
 * code changes.
 */
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { known } from '../../../../conformance/bindings/known.ts';
import { catalogues } from '../../../../conformance/bindings/mutants.ts';
import { withReasons } from '../../../../conformance/mutation/code/select-node.ts';
import { generateAll, projectOf } from '../../../../conformance/mutation/code/survey-node.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const own = catalogues.filter(({ beside }) => beside === undefined);

it.each(own.map((catalogue) => [catalogue.protocol, catalogue] as const))(
  'the list of known surviving and equivalent mutants names no mutant that has ceased to exist (protocol %s)',
  async (protocol, catalogue) => {
    const { mutants } = await generateAll(projectOf(root, catalogue));
    expect(withReasons(mutants, known[protocol] ?? {})).toHaveLength(mutants.length);
  },
);

it('every file of known surviving or equivalent mutants belongs to a protocol that mutation testing covers', () => {
  const protocols = catalogues.map(({ protocol }) => protocol);
  expect(protocols).toEqual(expect.arrayContaining(Object.keys(known)));
  const withCode = Object.entries(known).filter(
    ([, lists]) => 'equivalent' in lists || 'surviving' in lists,
  );
  expect(own.map(({ protocol }) => protocol)).toEqual(
    expect.arrayContaining(withCode.map(([protocol]) => protocol)),
  );
});
