/** In a real browser, the explorer's buttons stay in place, and its labels can be read. */
import { afterAll, expect, it } from 'vitest';
import { button, drop, Explorer, position, search } from './browser.ts';

const explorer = new Explorer(process.cwd());
afterAll(async () => {
  await explorer.close();
  expect(explorer.complaints).toEqual([]);
});

/** The two actions take turns, and have different numbers of lines. */
const TURNS = `---- MODULE Turns ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Short == x = 0 /\\ x' = 1
Long == /\\ x = 1${'\n        /\\ x > 0'.repeat(8)}
        /\\ x' = 0
Next == Short \\/ Long
====
`;

it.for([1280, 390])('five clicks in one place take five steps at %s px', async (width, ctx) => {
  const page = await explorer.open(ctx, '', { viewport: { width, height: 900 } });
  if (width > 1000) await drop(page, { name: 'Turns.tla', text: TURNS });
  else await page.goto(`${page.url()}#raft/replication`);
  await button(page, 'Walk').click();
  await position(page).toBe('10 of 10');
  await page.keyboard.press('g');
  await position(page).toBe('0 of 10');
  const { x = 0, y = 0 } = (await button(page, 'Step forward').boundingBox()) ?? {};
  for (const at of [1, 2, 3, 4, 5]) {
    await page.mouse.click(x + 8, y + 8);
    await position(page).toBe(`${at} of 10`);
    await page.locator('.listing').first().waitFor();
    expect(await button(page, 'Step forward').boundingBox()).toMatchObject({ x, y });
  }
});

it('steps with the same action and parameters have different labels', async (ctx) => {
  const page = await explorer.open(ctx, '#basic-raft/two-terms');
  await search(page, 'state[s1] = "Leader" /\\ Len(log[s1]) = 2');
  const buttons = page.getByRole('button', { name: /^take AppendEntries s1, s2/ });
  await buttons.first().waitFor();
  const labels = await buttons.allTextContents();
  expect(labels.length).toBeGreaterThan(1);
  expect(new Set(labels).size).toBe(labels.length);
  expect(labels.filter((label) => !label.includes('entries'))).toEqual([]);
});

it('Play continues after a step that the user chose', async (ctx) => {
  const page = await explorer.open(ctx, '#basic-raft/two-terms');
  await button(page, 'take Timeout s1').click();
  await position(page).toBe('1 of 1');
  await button(page, 'Play').click();
  await page.locator('.marks [data-sign=commit]').waitFor();
  expect(await page.locator('.events li').nth(1).textContent()).toContain('Timeout(s1)');
});

it("the path shows the whole names of Paxos's actions", async (ctx) => {
  const page = await explorer.open(ctx, '#paxos/default', {
    viewport: { width: 1200, height: 800 },
  });
  await search(page, 'chosen # {}');
  await page.locator('.events .label', { hasText: 'Phase2b' }).first().waitFor();
  const cut = await page
    .locator('.events .label', { hasText: 'Phase' })
    .evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth).length);
  expect(cut).toBe(0);
});

it('the mark of a guard that holds for only some choices is explained', async (ctx) => {
  const page = await explorer.open(ctx, '');
  const text = `---- MODULE Some ----
VARIABLE x
Init == x = 1
Next == \\E y \\in {x, 2} : y # x /\\ x' = y
====
`;
  await drop(page, { name: 'Some.tla', text });
  await page.locator('.step').click();
  await page.locator('[data-guard=both]').first().waitFor();
  expect(await page.locator('.source h2').textContent()).toContain('true for some choices');
});

it("the playground's line numbers scroll with the text", async (ctx) => {
  const page = await explorer.open(ctx, '#check');
  const editor = page.getByRole('textbox', { name: 'Module' });
  await editor.fill('x\n'.repeat(99));
  const numbers = page.locator('.gutter pre').first();
  expect(await numbers.textContent()).toMatch(/^1\n2\n.*\n100$/s);
  await editor.evaluate((one) => one.scrollTo(0, 300));
  const { y = 0 } = (await editor.boundingBox()) ?? {};
  await expect.poll(async () => (await numbers.boundingBox())?.y).toBeCloseTo(y + 1 - 300, 0);
  const height = await editor.evaluate((one) => one.scrollHeight);
  expect(Math.abs(((await numbers.boundingBox())?.height ?? 0) - height)).toBeLessThan(2);
});

it.for(['stale-follower', 'false-majority', 'two-numbers', 'retried-command'])(
  'on a phone, the story %s fits the width, and its buttons hide no second protocol',
  async (id, ctx) => {
    const page = await explorer.open(ctx, `#story/${id}`, {
      viewport: { width: 390, height: 800 },
    });
    const cards = page.locator('.card');
    await cards.first().waitFor();
    if ((await cards.count()) > 1)
      expect((await page.locator('nav').boundingBox())?.y).toBeGreaterThan(
        (await cards.last().locator('.outcome').boundingBox())?.y ?? Number.NaN,
      );
    await page.setViewportSize({ width: 320, height: 800 });
    for (const dot of await page.locator('.dot').all()) {
      await dot.click();
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(320);
    }
  },
);
