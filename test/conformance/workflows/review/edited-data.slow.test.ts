import { expect, test } from 'vitest';
import { Dial, type Edit, printedAcceptance, reviewArgs } from './support.ts';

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

test('a review passes an edit of a data file once that is accepted, but no later edit', async () => {
  const dial = new Dial(FILES).commit().edit(['dial.json', '50', '500']);
  const option = printedAcceptance((await dial.run(reviewArgs('HEAD'))).out);
  const { code, out } = await dial.run(reviewArgs('HEAD', ...option));
  expect(out).toContain('TESTED');
  expect(code).toBe(0);

  dial.commit().edit(['dial.json', '500', '600']);
  expect((await dial.run(reviewArgs('HEAD', ...option))).code).toBe(21);
});
