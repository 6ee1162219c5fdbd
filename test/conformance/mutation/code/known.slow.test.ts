/**
 * The lists of equivalent and surviving mutants use generated ids, so they must be updated when the
 * code changes.
 */
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { known } from '../../../../conformance/bindings/known.ts';
import { faultLists } from '../../../../conformance/bindings/mutants.ts';
import { withReasons } from '../../../../conformance/mutation/code/select.ts';
import { generateAll, mutatedCodeOf } from '../../../../conformance/mutation/code/survey.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const own = faultLists.filter(({ beside }) => beside === undefined);

it.each(own.map((faultList) => [faultList.protocol, faultList] as const))(
  'the list of known surviving and equivalent mutants names no mutant that has ceased to exist (protocol %s)',
  async (protocol, faultList) => {
    const { mutants } = await generateAll(mutatedCodeOf(root, faultList));
    expect(withReasons(mutants, known[protocol] ?? {})).toHaveLength(mutants.length);
  },
);

it('every file of known surviving or equivalent mutants belongs to a protocol that mutation testing covers', () => {
  const protocols = faultLists.map(({ protocol }) => protocol);
  expect(protocols).toEqual(expect.arrayContaining(Object.keys(known)));
  const withCode = Object.entries(known).filter(
    ([, lists]) => 'equivalent' in lists || 'surviving' in lists,
  );
  expect(own.map(({ protocol }) => protocol)).toEqual(
    expect.arrayContaining(withCode.map(([protocol]) => protocol)),
  );
});
