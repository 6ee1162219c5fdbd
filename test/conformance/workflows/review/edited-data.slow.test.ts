import { expect, test } from 'vitest';
import { Dial, type Edit, reviewArgs } from './support.ts';

const FILES = {
  'stride.js': `import { readFileSync } from 'node:fs';
export const { stride } = JSON.parse(readFileSync(new URL('dial.json', import.meta.url), 'utf8'));`,
  'dial.json': '{ "stride": 1, "limit": 50 }',
  'other.json': '{ "limit": 50 }',
};

test.each<[Edit, string]>([
  [['dial.json', '50', '500'], 'unreached'],
  [['dial.json', ', ', ',\n'], 'unchanged'],
  [['other.json', '50', '500'], 'unchanged'],
])('the review of the edit %j of a data file is %s', async (edit, verdict) => {
  const { out } = await new Dial(FILES).commit().edit(edit).run(reviewArgs('HEAD', '--json'));
  expect(JSON.parse(out).verdict).toBe(verdict);
});

test('a review passes an edit of a data file once that is accepted', async () => {
  const dial = new Dial(FILES).commit().edit(['dial.json', '50', '500']);
  const { code, out } = await dial.run(reviewArgs('HEAD', '--accept', 'unreached=dial.json'));
  expect(out).toContain('TESTED');
  expect(code).toBe(0);
});
