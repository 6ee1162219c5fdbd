/** The four stories in a real browser. */
import type { Page } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { Explorer, faultsOf } from './browser.ts';

const explorer = new Explorer(process.cwd(), '--story', 'retried-command', '--without-rule');
afterAll(() => explorer.close());

const DESKTOP = 1280;
const PHONE = 390;

/** What each protocol has announced at the end, with the rule and without it. */
const ENDINGS = [
  { id: 'stale-follower', on: ['Committed: v1 decided'], off: ['Committed: v1 lost'] },
  {
    id: 'false-majority',
    on: ['Learned: v2 decided', 'Committed: nothing'],
    off: ['Learned: v1 lost v2 decided', 'Committed: v1 lost'],
  },
  {
    id: 'two-numbers',
    on: ['Learned: v1 decided', 'Committed: v1 decided'],
    off: ['Learned: v1 lost v2 decided', 'Committed: v1 lost v2 decided'],
  },
  {
    id: 'retried-command',
    on: ['Placed: order 1 decided'],
    off: ['Placed: order 1 decided order 2 wrong'],
  },
];

const texts = async (page: Page, selector: string): Promise<readonly string[]> =>
  (await page.locator(selector).allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim());

/** The labels and buttons that stick out of their card or bar. */
const STICKING_OUT = `[...document.querySelectorAll('.arrows li > span, .token, nav button')].filter((part) => {
  const [inner, outer] = [part, part.closest('.card, nav')].map((element) => element.getBoundingClientRect());
  return inner.left < outer.left - 1 || inner.right > outer.right + 1;
}).map((part) => part.textContent)`;

it.for(ENDINGS)(
  'the story $id is safe with its rule and shows the loss without it, on a desktop and a phone',
  async ({ id, on, off }, ctx) => {
    const page = await explorer.open(ctx, `#story/${id}`, {
      viewport: { width: PHONE, height: 800 },
    });
    const steps = await page.locator('.dot').count();
    for (const hasRule of [true, false]) {
      await page.locator('.card, .notice').first().waitFor();
      expect(await texts(page, '.notice')).toEqual([]);
      for (let step = 1; step <= steps; step++) {
        await page.keyboard.press(step === 1 ? 'Home' : 'ArrowRight');
        expect(await texts(page, 'h3 .count')).toEqual([`${step} of ${steps}`]);
        expect(await texts(page, '.guarantee strong')).toEqual(
          on.map(() => (hasRule || step < steps ? 'holds' : 'broken')),
        );
        expect(await page.evaluate(STICKING_OUT)).toEqual([]);
      }
      for (const width of [DESKTOP, PHONE]) {
        // Each position of the switch and each width meets both themes.
        expect(
          await faultsOf(page, width, hasRule === (width === PHONE) ? 'dark' : 'light'),
        ).toEqual([]);
        expect(await texts(page, '.announced')).toEqual(hasRule ? on : off);
        const tops = await page
          .locator('.card')
          .evaluateAll((cards) => cards.map((card) => card.getBoundingClientRect().top));
        expect(new Set(tops).size).toBe(width === PHONE ? on.length : 1);
      }
      await page.keyboard.press(' ');
    }
    expect(explorer.complaints).toEqual([]);
  },
);

it('the command opens a story, whose URL keeps the switch and the step, and whose states open in the full explorer', async (ctx) => {
  const page = await explorer.open(ctx);
  const rule = page.getByRole('switch');
  expect(await rule.isChecked()).toBe(false);
  await page.keyboard.press('End');
  await page.reload();
  await expect.poll(() => texts(page, '.guarantee strong')).toEqual(['broken']);
  expect(await page.locator('del').textContent()).toContain('WasExecuted');
  await rule.click();
  await expect.poll(() => texts(page, '.guarantee strong')).toEqual(['holds']);
  await page.getByRole('button', { name: 'Remove the rule' }).click();
  await expect.poll(() => new URL(page.url()).hash).toBe('#story/retried-command?rule=off&step=5');
  await page.getByRole('link', { name: 'explore from this state' }).click();
  expect(await page.locator('.properties').textContent()).toContain(
    'AtMostOnceApplied is violated',
  );
  await page.goBack();
  await page.getByRole('button', { name: 'All stories' }).click();
  await page.locator('.story-list').waitFor();
  const links = await page
    .locator('main a')
    .evaluateAll((all) => all.slice(0, 4).map((link) => link.getAttribute('href')));
  expect(links).toEqual(ENDINGS.map(({ id }) => `#story/${id}`));
});
