/**
 * The selection of `npm run guards`, which looks for guards that the code has and the specification
 * lacks.
 */
import { expect, it } from 'vitest';
import { loadCompiler } from '../../conformance/mutation/code/sources.ts';
import { failuresOf, guardsOf } from '../../scripts/guards/select.ts';
import { mutantsOf } from '../conformance/mutation/code/mutants-of.ts';

const ts = loadCompiler();
const idsIn = (body: string, file: string = 'src/p/actions.ts'): readonly string[] =>
  guardsOf(mutantsOf(ts, file, `function Append(s) { ${body} }`), {});

const ORIGINAL = 'if (s.isFollower) return undefined; return next(s);';

it.each([
  `if (s.log.length > 20) return undefined; ${ORIGINAL}`,
  `if (s.log.length > 20) return { state: s, send: [] }; ${ORIGINAL}`,
  ORIGINAL.replace('s.isFollower', 's.isFollower || s.log.length > 20'),
  ORIGINAL.replace('next(s)', 's.log.length > 20 ? undefined : next(s)'),
])(
  "when a guard is added to an action's code, mutation testing generates at least one new mutant (for example, in %s)",
  (body) => {
    expect(idsIn(body).filter((id) => !idsIn(ORIGINAL).includes(id))).not.toEqual([]);
  },
);

it("mutation testing of the code's guards skips mutants that are already recorded as harmless or as undetected", () => {
  expect(idsIn(ORIGINAL, 'src/p/invariants.ts')).toEqual([]);
  const mutants = mutantsOf(ts, 'src/p/actions.ts', `function Append(s) { ${ORIGINAL} }`);
  const listed = guardsOf(mutants, {}).map((id) => ({
    id,
    reason: 'Only a faulty server triggers it.',
  }));
  expect([
    listed.length,
    guardsOf(mutants, { equivalent: listed }),
    guardsOf(mutants, { surviving: listed }),
  ]).toEqual([1, [], []]);
});

it('the mutation check of guards counts a surviving or undecided mutant as a failure', () => {
  const mutants = ['killed', 'survived', 'incomplete'].map((id) => ({
    id,
    verdict: id,
    title: '',
    file: 'a.ts',
    line: 1,
    message: null,
  }));
  expect([...failuresOf({ mutants }).keys()]).toEqual(['survived', 'incomplete']);
});
