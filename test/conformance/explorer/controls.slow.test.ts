/** The explorer's player, keys, history and Share button, and long logs, in a real browser. */
import type { Page } from 'playwright-core';
import { afterAll, describe, expect, it } from 'vitest';
import { mixOf } from '../../../conformance/clusters/simulation/mix.ts';
import { Folder } from '../cli/support.ts';
import { EVENTFUL, tracedRun } from '../runner/validate/traced-run.ts';
import { button, drop, Explorer, position } from './browser.ts';

const folder = new Folder();
folder.write({
  'Tick.tla':
    "---- MODULE Tick ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' = x + 1\n====\n",
  'Tick.cfg': 'INIT Init\nNEXT Next\n',
});
const explorer = new Explorer(folder.path, 'Tick.tla');
afterAll(async () => {
  await explorer.close();
  folder.remove();
  expect(explorer.complaints).toEqual([]);
});

it.for(['basic-raft/small', 'basic-pull-raft/small', 'raft/replication', 'multi-paxos/small'])(
  'Play on the first state of %s starts a run that elects and commits',
  async (model, ctx) => {
    const page = await explorer.open(ctx, `#${model}`);
    await button(page, 'Play').click();
    await position(page).toMatch(/^([1-9]\d*) of \1$/);
    for (const sign of ['leader', 'commit'])
      await expect.poll(() => page.locator(`.marks [data-sign=${sign}]`).count()).toBe(1);
  },
);

it('Play takes random steps in a specification that it does not know', async (ctx) => {
  const page = await explorer.open(ctx);
  await button(page, 'Play').click();
  await position(page).toMatch(/^[1-9]\d* of 20$/);
});

it('on a phone screen, the server diagram stays visible after tapping the Walk and Play buttons', async (ctx) => {
  const page = await explorer.open(ctx, '#raft/replication', {
    viewport: { width: 390, height: 480 },
    hasTouch: true,
  });
  const tap = async (name: string): Promise<void> => {
    expect(await page.evaluate('scrollY')).toBe(0);
    // Playwright's own tap would scroll to the button.
    const { x = 0, y = 0 } = (await button(page, name).boundingBox()) ?? {};
    expect(y, `${name} is on the screen`).toBeLessThan(470);
    await page.touchscreen.tap(x + 8, y + 8);
  };
  const isRowRevealed = `(() => {
    const [row, panel] = ['[aria-current=step]', '.path .scroll'].map((name) => document.querySelector(name).getBoundingClientRect());
    return row.top >= panel.top && row.bottom <= panel.bottom + 1;
  })()`;
  for (const steps of [10, 20]) {
    await tap('Walk');
    await position(page).toBe(`${steps} of ${steps}`);
  }
  await page.waitForFunction(isRowRevealed);
  await tap('Play');
  await position(page).not.toBe('20 of 20');
  await page.waitForFunction(isRowRevealed);
  expect(await page.evaluate('scrollY')).toBe(0);
});

it('playing a guided story shows each caption for a time that grows with its number of words', async (ctx) => {
  const page = await explorer.open(ctx, '');
  await page.clock.install();
  await page.locator('a[href="#story/missing-term"]').click();
  const caption = page.locator('.story p[aria-live]');
  const count = page.locator('.story .count');
  await position(page).toMatch(/^0 of/);
  await page.clock.pauseAt(Date.now() + 600_000);
  await button(page, 'Play').click();
  for (const at of [1, 2, 3]) {
    const words = String(await caption.textContent()).split(' ').length;
    let shown = 0;
    while (String(await count.textContent()).startsWith(`${at} of`)) {
      await page.clock.runFor(500);
      shown += 500;
    }
    // Few people read more than 300 words a minute.
    expect(shown).toBeGreaterThan(500 + 200 * words);
  }
  await page.clock.resume();
  await page.keyboard.press('G');
  await button(page, 'Show the fix').click();
  await page.locator('.story[data-cure=true]').waitFor();
  await page.goBack();
  expect(new URL(page.url()).hash).toBe('');
  await page.locator('.start').waitFor();
});

it("the explorer's keyboard shortcuts still work after a mouse click on a slider, menu or button", async (ctx) => {
  const page = await explorer.open(ctx, '#raft/replication?path=0.0.0.2.1.2.3.4.5.4');
  const controls = [
    '.track input',
    '.seed input',
    '.toolbar select',
    '[aria-label="Step back"]',
    '.events li:nth-child(3) button',
    '.steps summary',
  ];
  // Playing must not reach the end while the test looks at the Pause button.
  await page.clock.install();
  await page.clock.pauseAt(Date.now() + 600_000);
  for (const control of controls) {
    const clickAndPress = async (key: string): Promise<void> => {
      await page.keyboard.press('G');
      await position(page).toBe('9 of 9');
      await page.locator(control).first().click();
      if (control.endsWith('select')) await page.keyboard.press('Escape');
      await page.keyboard.press(key);
    };
    await clickAndPress(' ');
    await page.locator('[aria-label=Pause]').waitFor();
    await page.keyboard.press(' ');
    await clickAndPress('g');
    await position(page).toBe('0 of 9');
  }
  // No press may be lost, even if they come faster than the states.
  await page.evaluate(
    "for (const key of 'lllhh') dispatchEvent(new KeyboardEvent('keydown', { key }))",
  );
  await position(page).toBe('1 of 9');
  await button(page, 'Play').focus();
  await page.keyboard.press('Tab');
  await page.keyboard.press(' ');
  await position(page).toBe('2 of 9');
  expect(await button(page, 'Pause').count()).toBe(0);
});

it("the explorer can step through a cluster's trace logs to the last line, even if they have over 1,000 lines", async (ctx) => {
  // A snapshot could replace the last entry, which the picture must show.
  const mix = { ...EVENTFUL, server: { ...mixOf(1, []).server, snapshotSize: 2 ** 30 } };
  const logs = [...(await tracedRun({ protocol: 'raft', seed: 1, steps: 900, mix }))];
  const page = await explorer.open(ctx, '');
  await drop(
    page,
    ...logs.map(([name, lines]) => ({ name: `${name}.ndjson`, text: lines.join('\n') })),
  );
  const summary = String(await page.getByRole('alert').textContent()).replaceAll(',', '');
  const [explained = 0, undone = 0] = [/explains all (\d+)/, /leaves out (\d+)/].map((count) =>
    Number(count.exec(summary)?.[1] ?? 0),
  );
  const steps = explained - undone;
  expect(steps).toBeGreaterThan(1000);
  await page.getByRole('slider').fill('500');
  await position(page).toBe(`500 of ${steps}`);
  await page.locator('.step').click();
  await expect.poll(() => page.locator('[aria-current=step]').textContent()).toMatch(/^501[A-Z]/);
  // A walk must not cut off the remaining lines.
  await page.keyboard.press('r');
  await position(page).toBe(`511 of ${steps}`);
  expect(page.url()).toMatch(/\?line=511&/);
  await page.keyboard.press('G');
  await position(page).toBe(`${steps} of ${steps}`);
  expect(await page.locator('.steps').textContent()).toContain('This is the last line.');
  const rows = page.locator('.board [data-kind=entry]');
  const newest = Number((await rows.last().locator('th').textContent())?.replace('index', ''));
  expect(newest, 'the picture shows the end of the logs').toBeGreaterThan(await rows.count());
  expect(await rows.last().locator('.token').count()).toBeGreaterThan(0);
  await button(page, 'Share').click();
  expect(await page.getByRole('dialog').textContent()).toContain('A link cannot contain logs');
});

describe('Share', () => {
  const clipboard = (page: Page): Promise<string> =>
    page.evaluate('navigator.clipboard.readText()');

  it('the Share button copies a link only if the explorer has a public URL that is not localhost', async (ctx) => {
    const page = await explorer.open(ctx, undefined, {
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    await page.locator('.step').click();
    await position(page).toBe('1 of 1');
    const shareWith = async (url: string | undefined): Promise<void> => {
      await page.route('**/hosted.json', (route) => route.fulfill({ json: { url } }));
      await page.reload();
      await button(page, 'Share').click();
    };
    for (const url of [undefined, 'http://127.0.0.1:4747/']) {
      await shareWith(url);
      expect(await page.getByRole('dialog').textContent()).toContain(
        'other people cannot open its URL',
      );
      expect(await page.getByRole('dialog').getByRole('textbox').inputValue()).toMatch(/^#spec\//);
      expect(await clipboard(page)).toBe('');
    }
    await shareWith('https://example.org/explorer/');
    await expect.poll(() => clipboard(page)).toMatch(/^https:\/\/example\.org\/explorer\/#spec\//);
    const other = await explorer.open(ctx, new URL(await clipboard(page)).hash);
    await position(other).toBe('1 of 1');
    expect(await other.locator('h1').textContent()).toBe('Tick');
    expect(await other.getByRole('alert').count()).toBe(0);
  });
});
