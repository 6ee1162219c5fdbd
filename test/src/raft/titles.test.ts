/**
 * Every test of the core must cite a section or figure of the paper, or a section of the thesis.
 */
import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { actions } from '../../../src/raft/index.ts';
import { testsIn, titles, uncalled, unnamed } from '../titles.ts';

/** The test files that need no citation, with their subjects. */
const BESIDE: Readonly<Record<string, string>> = {
  'decode.test.ts': 'what comes from the network',
  'history.test.ts': 'the history variables of the specification',
  'names.test.ts': 'code and specification side by side',
  'progress.slow.test.ts': 'the properties that mutants break',
  'titles.test.ts': 'these titles',
};

const folder = new URL('./', import.meta.url);
const texts = testsIn(folder, Object.keys(BESIDE));
const files = [...texts.keys()];

/** The paper has sections 1 to 12 and figures to 16; the dissertation has chapters to 12. */
const NAMED = /\b(sections? (1[0-2]|[2-9])\b|thesis ([3-9]|1[01])\b|Figures? (1[0-6]|[1-9])\b)/;

describe('the tests of the core', () => {
  it.each(files)(
    'every test title in the file %s cites a section of the Raft paper or thesis',
    (name) => {
      const text = texts.get(name) ?? '';
      expect(titles(text).length).toBeGreaterThan(0);
      expect(unnamed(text, NAMED)).toEqual([]);
    },
  );

  it('the tests call every Raft action', () => {
    expect(uncalled(Object.keys(actions), texts)).toEqual([]);
  });

  it('the list of test files whose titles need not cite the Raft paper names only files that exist', () => {
    expect(files.length).toBeGreaterThan(10);
    expect(readdirSync(folder)).toEqual(expect.arrayContaining(Object.keys(BESIDE)));
  });
});

describe('the citation check', () => {
  it('the check of test titles reports each title that cites no existing section or figure of the Raft paper', () => {
    const text =
      "describe('a', () => { it('b', f); it.each(x)('c %s', g); }); it('section 13', f); it(`Figure`, f);";
    expect(unnamed(text, NAMED)).toEqual(['a: b', 'a: c %s', 'section 13', 'Figure']);
  });

  it('a test counts as citing the Raft paper or thesis if the citation is in its own title or in the title of its `describe` block', () => {
    const text =
      "describe('section 5.2', () => { it('b', f); }); it('c (thesis 4.1)', f); describe('d', () => { it.each(x)('Figure 13, %s', f); });";
    expect(titles(text)).toHaveLength(3);
    expect(unnamed(text, NAMED)).toEqual([]);
  });
});
