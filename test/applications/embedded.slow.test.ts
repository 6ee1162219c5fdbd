/** Test sequences for small applications on embedded databases, and behind a server. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Shop } from './support.ts';

const shop = new Shop();
beforeAll(() => shop.install('better-sqlite3', '@electric-sql/pglite'));
afterAll(() => shop.remove());

it.each(['sqlite', 'pglite', 'http'])('the shop on %s passes, and fails with a race', (name) => {
  expect(shop.conform(`${name}.mjs`, { VARIANT: 'racy' })).toEqual({
    code: 20,
    out: expect.stringMatching(/DIVERGENT In a race, .* no serial order gives/),
  });
  expect(shop.conform(`${name}.mjs`, { VARIANT: 'correct' })).toEqual({
    code: 0,
    out: expect.stringMatching(/with (\d+) of \1 conflicting pairs/),
  });
});
