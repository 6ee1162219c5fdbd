/** The playground in a real browser: reloads, links, drafts, and the way to a counterexample. */
import { createHash } from 'node:crypto';
import type { Page } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { Folder } from '../cli/support.ts';
import { Explorer } from './browser.ts';

const MODULE = `---- MODULE Pair ----
\\* größer <b>&amp;</b> 😀
EXTENDS Naturals
(* --algorithm Pair
variables count = [i \\in {"p", "q"} |-> 0], other = 0;
begin
  a: while TRUE do count["q"] := count["q"] + 1; end while;
end algorithm *)
Small == \\A i \\in DOMAIN count : count[i] < 2
====
`;
const CONFIG = 'INVARIANT Small\n';

const folder = new Folder();
const explorer = new Explorer(folder.path);
afterAll(async () => {
  await explorer.close();
  folder.remove();
});

const box = (page: Page, name: string) => page.getByRole('textbox', { name, exact: true });
const click = (page: Page, name: string): Promise<void> =>
  page.getByRole('button', { name, exact: true }).click();
const texts = (page: Page): Promise<string[]> =>
  Promise.all([box(page, 'Module').inputValue(), box(page, 'Configuration').inputValue()]);

async function type(page: Page, module: string, config: string = CONFIG): Promise<void> {
  await box(page, 'Module').fill(module);
  await box(page, 'Configuration').fill(config);
}

it('a module typed into the playground is still there after a reload, and after its Share link is opened in another browser', async (ctx) => {
  const author = await explorer.open(ctx, '#check');
  await type(author, MODULE);
  await author.reload();
  expect(await texts(author)).toEqual([MODULE, CONFIG]);
  await click(author, 'Share');
  const link = new URL(await author.locator('.share input').inputValue(), author.url()).href;

  // Another browser profile, with a draft of its own.
  const reader = await explorer.open(ctx, '#check');
  const own = '---- MODULE Own ----\n====\n';
  await type(reader, own, '');
  await reader.goto(link);
  await expect.poll(() => texts(reader)).toEqual([MODULE, CONFIG]);
  await click(reader, 'Check');
  expect(await reader.locator('.claim').textContent()).toBe(
    'VIOLATED: Small does not hold after 2 steps, on a shortest path.',
  );
  await click(reader, 'See how it happens');
  expect(await reader.locator('.failure h2').textContent()).toBe(
    'Small is violated: count["q"] is 2, so count[i] < 2 is false for i = "q"',
  );
  expect(await reader.locator('.failure mark').allTextContents()).toEqual(['count[i] < 2']);
  expect(await reader.locator('[data-involved="true"] dt').allTextContents()).toEqual(['count']);
  await expect
    .poll(() => reader.locator('[data-read="true"]').allTextContents())
    .toEqual(['q1 → 2']);
  await reader.goBack();
  await box(reader, 'Configuration').fill('INVARIANT Other');
  expect(await reader.locator('.verdict').count()).toBe(0);
  await reader.reload();
  expect(await texts(reader)).toEqual([MODULE, 'INVARIANT Other']);
  const draft = await reader.locator('option', { hasText: 'Own,' }).getAttribute('value');
  await reader.getByRole('combobox').selectOption(draft);
  await expect.poll(() => texts(reader)).toEqual([own, '']);

  await reader.goto(link.slice(0, -20));
  expect(await reader.getByRole('alert').textContent()).toContain('This link is incomplete');
});

it('edits made in two browser tabs of the playground do not overwrite each other', async (ctx) => {
  const first = await explorer.open(ctx, '#check');
  await type(first, MODULE);
  const second = await first.context().newPage();
  await second.goto(first.url());
  expect(await texts(second)).toEqual([MODULE, CONFIG]);
  await box(first, 'Configuration').fill('first');
  await box(second, 'Configuration').fill('second');
  await Promise.all([first.reload(), second.reload()]);
  expect([(await texts(first))[1], (await texts(second))[1]]).toEqual(['first', 'second']);
});

/** Fills the storage to its real limit. */
const FILL = `for (let size = 2 ** 22, n = 0; size >= 1; ) { try { localStorage.setItem('f' + n++, 'x'.repeat(size)); } catch { size /= 2; } }`;
const BLOCK = `Object.defineProperty(window, 'localStorage', { get() { throw new DOMException('blocked', 'SecurityError'); } })`;

it('the playground warns if localStorage is full or blocked, and still keeps the text across a reload', async (ctx) => {
  const page = await explorer.open(ctx, '#check');
  await page.evaluate(FILL);
  for (const config of ['full', 'blocked']) {
    await type(page, MODULE, config);
    expect(await page.locator('.drafts').textContent()).toContain('Not saved');
    await page.addInitScript(BLOCK);
    await page.reload();
    expect(await texts(page)).toEqual([MODULE, config]);
  }
});

it("the playground's Share button says that a module is too large for a link if it exceeds the size limit", async (ctx) => {
  const page = await explorer.open(ctx, '#check');
  const noise = Array.from({ length: 1000 }, (_, n) =>
    createHash('sha512').update(String(n)).digest('base64'),
  ).join('');
  const module = `---- MODULE Slow ----\nEXTENDS Naturals\nASSUME \\A a, b, c \\in 1..100000 : a + b # c - 200000\n====\n${noise}`;
  await type(page, module, '');
  await click(page, 'Share');
  expect(await page.locator('.share').textContent()).toMatch(
    /too large for a link\. .* the limit is 64,000/,
  );
  await click(page, 'Close');
  await click(page, 'Check');
  await click(page, 'Stop');
  expect(await page.locator('pre.notice').textContent()).toBe('Stopped after 0 states.');
  await page.reload();
  expect(await texts(page)).toEqual([module, '']);
  expect(explorer.complaints).toEqual([]);
});
