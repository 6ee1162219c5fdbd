/**
 * The browser tests that involve every protocol. They are apart from page.slow.test.ts, so that CI
 * can reuse that file after a change to Paxos.
 */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { pageFolder } from '../../../conformance/explorer/open/serve.ts';
import { Explorer, faultsOf } from './browser.ts';

const explorer = new Explorer(process.cwd());
afterAll(() => explorer.close());

describe('a story', () => {
  it('every guided story can be stepped through to its end, with a caption for each step', async (ctx) => {
    const page = await explorer.open(ctx, '');
    const stories = await page
      .locator('.stories:not(.reports) a')
      .evaluateAll((links) => links.map((link) => link.getAttribute('href') ?? ''));
    expect(stories.length).toBeGreaterThanOrEqual(5);
    for (const story of stories) {
      const told = await explorer.open(ctx, story);
      const next = told.locator('.story button.primary');
      const count = Number(
        /of (\d+)/.exec(String(await told.locator('.story .count').textContent()))?.[1],
      );
      expect(count).toBeGreaterThan(1);
      for (let at = 2; at <= count; at++) {
        // The keyboard is faster, because each click waits for animations to end.
        await next.press('Enter');
        await expect
          .poll(() => told.locator('.story .count').textContent())
          .toBe(`${at} of ${count}`);
        expect(await told.locator('.story p[aria-live]').textContent()).not.toBe('');
      }
      expect(await told.locator('.story').textContent()).toContain('The end');
      // The rule that prevents the bug is highlighted.
      await told.locator('.listing [data-rule=true]').first().waitFor();
      await told.close();
    }
  });
});

describe('the page', () => {
  const looks = [1280, 390].flatMap((width) =>
    (['light', 'dark'] as const).map((colorScheme) => ({ width, colorScheme })),
  );

  it.for(['', '#check', '#story/stale-read/end', '#raft/replication?path=0.0.0.0'])(
    'the page /%s has no serious accessibility fault or horizontal overflow, narrow or wide, light or dark',
    async (hash, ctx) => {
      const page = await explorer.open(ctx, hash);
      await page.locator('.protocols, .listing, .typed').first().waitFor();
      for (const { width, colorScheme } of looks)
        expect(await faultsOf(page, width, colorScheme)).toEqual([]);
    },
  );

  it('on a phone, the code is below its specification, and no line of either is cut off', async (ctx) => {
    const page = await explorer.open(ctx, '#paxos/small?path=0.0', {
      viewport: { width: 390, height: 800 },
    });
    const [spec, code] = await Promise.all(
      [0, 1].map((n) => page.locator('.listing').nth(n).boundingBox()),
    );
    expect([spec?.width, code?.width]).toEqual([390, 390]);
    expect(
      await page
        .locator('.listing > .scroll')
        .evaluateAll((all) => all.map((one) => one.scrollWidth)),
    ).toEqual([390, 390]);
  });

  it('the built explorer is smaller than 2.5 MB', () => {
    const built = pageFolder();
    // No page loads the bugs' preview images. bug-pages.slow.test.ts limits their size.
    const paths = readdirSync(built, { recursive: true, encoding: 'utf8' }).filter(
      (path) => !path.startsWith('previews'),
    );
    const files = paths.map((path) => statSync(join(built, path)));
    const weight = files.filter((file) => file.isFile()).reduce((sum, { size }) => sum + size, 0);
    expect(weight).toBeGreaterThan(500_000);
    expect(weight).toBeLessThan(2_500_000);
  });

  it('no page threw an uncaught error in the earlier tests', () => {
    expect(explorer.complaints).toEqual([]);
  });
});
