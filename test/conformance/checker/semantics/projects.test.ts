import { describe, expect, it } from 'vitest';
import { checkModel, loadModel, TlaError } from '../../../../conformance/checker/published.ts';
import { filesOf, MODULES, OVERRIDES, type Row, TEMPORAL } from './projects.ts';

function answerOf(row: Row): { readonly answer: string; readonly warnings: string } {
  const files = filesOf(row);
  const source = (path: string) => ({ path, text: files[path] ?? '' });
  try {
    const model = loadModel(source('M.tla'), source('M.cfg'), (name) =>
      `${name}.tla` in files ? source(`${name}.tla`) : undefined,
    );
    const { verdict, error } = checkModel(model, { audit: 'all' });
    return { answer: error?.errorClass ?? verdict, warnings: model.warnings.join('\n') };
  } catch (error) {
    if (error instanceof TlaError) return { answer: error.errorClass, warnings: '' };
    throw error;
  }
}

describe.each([
  ['overrides', OVERRIDES],
  ['modules', MODULES],
  ['temporal formulas', TEMPORAL],
])('%s', (_, rows) => {
  it.each(rows)('the answer is $answer if $title', (row) => {
    expect(answerOf(row)).toEqual({
      answer: row.answer,
      warnings: row.warning === undefined ? '' : expect.stringContaining(row.warning),
    });
  });
});
