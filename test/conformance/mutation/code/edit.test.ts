/** A mutant names a function and a guard, or a piece of code in that function. */
import { describe, expect, it } from 'vitest';
import { type Edit, mutate, StaleMutant } from '../../../../conformance/mutation/edit.ts';

const file = 'a.ts';
const SOURCE = `import { update } from './core.ts';

export function Vote(s, m) {
  // if (m.term < 0) return undefined;
  if (m.term !== s.term) return undefined;
  if (m.granted) return undefined;
  if (
    m.granted &&
    has(s.votes, ')')
  )
    return undefined;
  return update(s, {
    votes: 1,
  });
}

/** Another function with the same code. */
export const Other = (s, m) => {
  if (m.term !== s.term) return undefined;
  return update(s, { votes: 1 });
};
`;

const apply = (edit: Edit, ...also: Edit[]): string =>
  mutate({ id: 'T1', title: 'a test', ...edit, also }, file, SOURCE);

describe('an edit', () => {
  it.each<[string, Edit, string, string]>([
    [
      'deletes a guard',
      { file, in: 'Vote', guard: 'm.term' },
      '  if (m.term !== s.term) return undefined;\n',
      '',
    ],
    [
      'prefers an exact match of a guard to a partial match',
      { file, in: 'Vote', guard: 'm.granted' },
      '  if (m.granted) return undefined;\n',
      '',
    ],
    [
      'replaces a condition',
      { file, in: 'Vote', guard: 'has(', condition: 'x' },
      "m.granted &&\n    has(s.votes, ')')",
      'x',
    ],
    [
      'ignores formatting',
      { file, in: 'Vote', find: '{ votes: 1 }', replace: '$&' },
      '{\n    votes: 1,\n  }',
      '$&',
    ],
    [
      'finds a function declared with const',
      { file, in: 'Other', find: '1', replace: '2' },
      '{ votes: 1 }',
      '{ votes: 2 }',
    ],
  ])(
    "a mutant's edit of one function leaves the rest of the source file unchanged (the edit %s)",
    (_, edit, before, after) => {
      expect(apply(edit)).toBe(SOURCE.replace(before, () => after));
    },
  );

  it('applying a mutant that needs imports adds only those that the file lacks', () => {
    const text = apply({
      file,
      in: 'Vote',
      guard: 'm.term',
      imports: { './core.ts': ['update', 'insert'] },
    });
    expect(text.match(/^import.*/gm)).toEqual([
      "import { insert } from './core.ts';",
      "import { update } from './core.ts';",
    ]);
  });

  it('applying a mutant that deletes two guards from one file removes both guards', () => {
    const text = apply(
      { file, in: 'Vote', guard: 'm.term' },
      { file, in: 'Other', guard: 'm.term' },
      { file: 'b.ts', in: 'B', guard: 'b' },
    );
    expect(text).not.toContain('s.term');
  });

  it.each<[string, Edit, string]>([
    [
      'the function is gone',
      { file, in: 'Vot', guard: 'm.term' },
      'The mutant T1 (a test) does not fit a.ts: the file does not declare Vot',
    ],
    [
      'the guard is gone',
      { file, in: 'Other', guard: 'm.ter' },
      'of Other, but matches 0. Its guards are:\n  m.term !== s.term',
    ],
    ['two guards match', { file, in: 'Vote', guard: 'granted' }, 'of Vote, but matches 2'],
    [
      'the code is only in a comment',
      { file, in: 'Vote', find: '< 0', replace: '' },
      'occurs 0 times',
    ],
    ['the code occurs twice', { file, in: 'Vote', find: 'term', replace: '' }, 'occurs 2 times'],
    ['there is no code to find', { file, in: 'Vote', find: '', replace: 'x' }, 'occurs 0 times'],
    [
      'it changes only the formatting',
      { file, in: 'Vote', find: 'votes: 1', replace: 'votes:1' },
      'changes nothing',
    ],
    ['the text has moved', { file, at: 1, find: 'import', replace: '' }, 'no longer at 1'],
  ])(
    'a mutant that no longer fits the source code is reported as stale (case: %s)',
    (_, edit, message) => {
      expect(() => apply(edit)).toThrow(StaleMutant);
      expect(() => apply(edit)).toThrow(message);
    },
  );
});
