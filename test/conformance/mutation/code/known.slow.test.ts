/** What is known of generated mutants goes by their ids: when the text changes, the list has to change with it. */
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { catalogues, known } from '../../../../conformance/bindings/mutants.ts';
import { withReasons } from '../../../../conformance/mutation/code/select-node.ts';
import { generateAll, projectOf } from '../../../../conformance/mutation/code/survey-node.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const own = catalogues.filter(({ beside }) => beside === undefined);

it.each(own.map((catalogue) => [catalogue.protocol, catalogue] as const))(
  'the list of mutants of %s has only such as can be made',
  async (protocol, catalogue) => {
    const { mutants } = await generateAll(projectOf(root, catalogue));
    expect(withReasons(mutants, known[protocol]?.equivalent ?? [], known[protocol]?.surviving ?? [], 'mutants of the code')).toHaveLength(
      mutants.length,
    );
  },
);

it('the lists of mutants are those of protocols that have some', () => {
  const protocols = catalogues.map(({ protocol }) => protocol);
  expect(protocols).toEqual(expect.arrayContaining(Object.keys(known)));
  const withCode = Object.entries(known).filter(([, lists]) => 'equivalent' in lists || 'surviving' in lists);
  expect(own.map(({ protocol }) => protocol)).toEqual(expect.arrayContaining(withCode.map(([protocol]) => protocol)));
});
