/** In a real browser, the explorer blames only what is wrong, and loses none of the user's work. */
import type { Page } from 'playwright-core';
import { afterAll, describe, expect, it } from 'vitest';
import { Folder } from '../cli/support.ts';
import { button, drop, Explorer, position, search } from './browser.ts';

const POOL = `---- MODULE Pool ----
CONSTANT Worker
VARIABLE borrowers
Init == borrowers = {}
Borrow(w) == /\\ w \\notin borrowers
             /\\ borrowers' = borrowers \\cup {w}
Empty == /\\ borrowers = Worker
         /\\ borrowers' = {}
Next == Empty \\/ \\E w \\in Worker : Borrow(w)
Wanted == TRUE
TheExpression == TRUE
====
`;
const COUNTER = `---- MODULE Counter ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Next == x' = x + 1
====
`;
const BEHAVIOUR = 'INIT Init\nNEXT Next\n';

const folder = new Folder();
folder.write({ 'Pool.tla': POOL, 'Pool.cfg': `${BEHAVIOUR}CONSTANT Worker = {w1, w2}\n` });
const explorer = new Explorer(folder.path, 'Pool.tla');
afterAll(async () => {
  await explorer.close();
  folder.remove();
  expect(explorer.complaints).toEqual([]);
});

const take = (page: Page, label: string): Promise<void> => button(page, `take ${label}`).click();
const outcome = (page: Page): Promise<string | null> =>
  page.locator('dialog .message').textContent();

/** A trace of the pool, with the borrowers of each state. */
function traceOf(...states: readonly (readonly string[])[]): { name: string; text: string } {
  const values = states.map((workers) => ({ borrowers: { '#set': workers } }));
  return { name: 'pool.itf.json', text: JSON.stringify({ vars: ['borrowers'], states: values }) };
}

describe('a model that plants a bug', () => {
  it.for(['xraft-33', 'ccf-8094'])(
    'on the page of %s, "the code as it is" violates no invariant',
    async (id, ctx) => {
      const page = await explorer.open(ctx, `bug-${id}.html`);
      await page.locator('#page:not([data-starting])').waitFor();
      await page.getByLabel('Code', { exact: true }).first().selectOption('the code as it is');
      await page.locator('.bug').waitFor({ state: 'detached' });
      await button(page, 'Search').click();
      await page.getByLabel('A violated invariant').check();
      await page.locator('dialog .primary').click();
      await page.locator('dialog .message, .failure').waitFor();
      expect(await page.locator('.failure').count()).toBe(0);
      expect(await outcome(page)).toMatch(/^No state matches/);
    },
  );

  it.for(['raft/ElectionSafety_bug', 'pull-raft/noterm_bug'])(
    'the menu of %s does not call its bug "the code as it is"',
    async (model, ctx) => {
      const page = await explorer.open(ctx, `#${model}`);
      const chosen = () => page.locator('.mutants option:checked').textContent();
      expect(await chosen()).toBe('the bug that this model plants');
      await page.locator('.mutants').selectOption('the code as it is');
      await expect.poll(() => page.locator('.mutants option[value=""]').count()).toBe(0);
      expect(await chosen()).toBe('the code as it is');
    },
  );

  it("Xraft's page says in which term the counted vote was given", async (ctx) => {
    const page = await explorer.open(ctx, 'bug-xraft-33.html');
    expect(await page.locator('.notes').textContent()).toContain("s2's vote from term 1");
  });
});

describe("a model's bounds", () => {
  it('a step that leaves them is marked, and Search and Walk work after it', async (ctx) => {
    const page = await explorer.open(ctx, '#basic-raft/small');
    expect(await button(page, 'take Timeout s1').getAttribute('data-outside')).toBe('false');
    expect(await button(page, 'take Timeout s2').getAttribute('data-outside')).toBe('true');
    await take(page, 'Timeout s2');
    await expect.poll(() => page.locator('.bounds').textContent()).toMatch(/^Step 1 left the/);
    await button(page, 'Walk').click();
    await position(page).toBe('11 of 11');
    await page.goBack();
    await position(page).toBe('1 of 1');
    await search(page, 'state[s2] = "Leader"');
    await page.locator('[data-leads=true]').waitFor();
  });

  it('Search tests the states just outside them, and names them if it finds nothing', async (ctx) => {
    const page = await explorer.open(ctx, '');
    await drop(
      page,
      { name: 'Counter.tla', text: COUNTER.replace('====', 'Small == x < 3\n====') },
      { name: 'Counter.cfg', text: `${BEHAVIOUR}CONSTRAINT Small\n` },
    );
    await search(page, 'x = 4');
    expect(await outcome(page)).toMatch(/^No state matches within the bounds.* 3 states/);
    await search(page, 'x = 3');
    await position(page).toBe('3 of 3');
    await page.keyboard.press('h');
    await position(page).toBe('2 of 3');
    await button(page, 'Walk').click();
    expect(await page.getByRole('alert').textContent()).toContain('every step from here leaves');
  });
});

describe('Search', () => {
  it("names the configuration's model values, and remembers its expression", async (ctx) => {
    const page = await explorer.open(ctx, '#paxos/small');
    const expression = 'maxBal[a1] = 2 /\\ \\E a2 \\in Acceptor : learned[l1] # a2';
    await search(page, expression);
    await position(page).toBe('2 of 2');
    await button(page, 'Search').click();
    expect(await page.getByRole('textbox').inputValue()).toBe(expression);
  });

  it('works whatever names the specification defines, and keeps its own out of errors', async (ctx) => {
    const page = await explorer.open(ctx);
    const errors: string[] = [];
    for (const wrong of ['borrower = {}', 'borrowers =', '1', "borrowers' = {}", '[]TRUE']) {
      await search(page, wrong);
      errors.push(String(await page.locator('dialog .bad').textContent()));
      await button(page, 'Close').click();
    }
    expect(errors[0]).toMatch(/does not define borrower \(line 1, column 1\).*borrowers/s);
    expect(errors[1]).toBe('The expression is incomplete.');
    expect(errors.join()).not.toMatch(/TheExpression|====|invariant|PROPERTY/i);
    await search(page, 'Wanted /\\ TheExpression /\\ borrowers = {w1, w2}');
    await position(page).toBe('2 of 2');
  });
});

describe('a trace', () => {
  it("is not blamed for a report's failure", async (ctx) => {
    const page = await explorer.open(ctx);
    await take(page, 'Borrow w1');
    await position(page).toBe('1 of 1');
    await page.goto(`${page.url()}&differs=code-only:Borrow(w1)`);
    await page.locator('.failure').waitFor();
    await drop(page, traceOf([], ['w1']));
    await position(page).toBe('0 of 1');
    await button(page, 'To the end').click();
    await position(page).toBe('1 of 1');
    expect(await page.locator('.failure, .why').count()).toBe(0);
    await page.goBack();
    await page.locator('.failure').waitFor();
  });

  it('that is refused opens in red, after its legal steps and with the false guard', async (ctx) => {
    const page = await explorer.open(ctx, undefined, { viewport: { width: 320, height: 800 } });
    const { name, text } = traceOf([], ['w1'], []);
    const chooser = page.waitForEvent('filechooser');
    await page.getByText('Open a trace').click();
    await (await chooser).setFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(text) });
    await position(page).toBe('1 of 1');
    expect(await page.locator('.notice.bad').textContent()).toContain('state 2 to state 3');
    expect(await page.locator('.failure h2').textContent()).toContain('is nearest to Empty,');
    expect(await page.locator('.refusal').textContent()).toContain('borrowers = Worker is false');
  });

  it('of another specification leaves the path and the URL as they were', async (ctx) => {
    const page = await explorer.open(ctx, '#basic-raft/small');
    await button(page, 'Walk').click();
    await position(page).toBe('10 of 10');
    const url = page.url();
    await drop(page, traceOf([], ['w1']));
    expect(await page.getByRole('alert').textContent()).toContain('pool.itf.json');
    await position(page).toBe('10 of 10');
    expect(page.url()).toBe(url);
    await button(page, 'Close this message').click();
    expect(await page.getByRole('alert').count()).toBe(0);
  });
});

describe('the playground', () => {
  const box = (page: Page, name: string) => page.getByRole('textbox', { name, exact: true });

  it('checks an unbounded counter up to its limit, without flooding the page', async (ctx) => {
    const page = await explorer.open(ctx, '#check');
    await page.evaluate(`{
      window.messages = 0;
      window.MessageChannel = class extends MessageChannel {
        constructor() { super(); this.port1.addEventListener('message', () => messages++); }
      };
    }`);
    await box(page, 'Module').fill(COUNTER);
    await box(page, 'Configuration').fill(BEHAVIOUR);
    await button(page, 'Check').click();
    expect(await page.locator('.verdict').getAttribute('data-verdict')).toBe('incomplete');
    expect(await page.evaluate('messages')).toBeLessThan(10_000);
  });

  it('refuses to draw a counterexample that would stop the page', async (ctx) => {
    const page = await explorer.open(ctx, '#check');
    await box(page, 'Module').fill(COUNTER.replace('====', 'Small == x < 6000\n===='));
    await box(page, 'Configuration').fill(`${BEHAVIOUR}INVARIANT Small`);
    await button(page, 'Check').click();
    await button(page, 'See how it happens').click();
    expect(await page.locator('pre.notice').textContent()).toContain('shows at most 5,000');
  });

  it('stays open when text or a wrong file is dropped on it', async (ctx) => {
    const page = await explorer.open(ctx, '#check');
    await box(page, 'Module').fill(COUNTER);
    const isLeftToBrowser = await page.evaluate(`['dragover', 'drop'].every((type) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.setData('text/plain', 'Init');
      const event = new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true });
      return document.querySelector('textarea').dispatchEvent(event);
    })`);
    expect(isLeftToBrowser).toBe(true);
    await drop(page, { name: 'Counter.cfg', text: BEHAVIOUR });
    expect(await page.getByRole('alert').textContent()).toContain('is a configuration');
    expect(await box(page, 'Module').inputValue()).toBe(COUNTER);
  });

  it('is one click away from its counterexample and from the start page', async (ctx) => {
    const page = await explorer.open(ctx, '#check');
    await box(page, 'Module').fill(COUNTER);
    await box(page, 'Configuration').fill(BEHAVIOUR);
    await button(page, 'Step through it').click();
    await button(page, 'Edit').click();
    expect(await box(page, 'Module').inputValue()).toBe(COUNTER);
    expect(await page.locator('.drafts').textContent()).toContain('Saved in this browser');
    await page.locator('a.home').click();
    await expect
      .poll(() => page.locator('.work a').allTextContents())
      .toEqual(['Pool.tla with Pool.cfg', 'Counter, your latest draft']);
  });
});

describe('explore --out', () => {
  it('links the start page to the subject, and removes the subject of an earlier site', async (ctx) => {
    const page = await explorer.open(ctx, '');
    await page.route('**/*', (route) => {
      const { pathname } = new URL(route.request().url());
      return route.fulfill({
        path: `${folder.path}/site${pathname.replace(/\/$/, '/index.html')}`,
      });
    });
    expect(await folder.run(['explore', 'Pool.tla', '--out', 'site'])).toMatchObject({ code: 0 });
    await page.reload();
    await page.getByRole('link', { name: 'Pool.tla with Pool.cfg' }).click();
    await button(page, 'take Borrow w1').waitFor();

    expect(await folder.run(['explore', '--out', 'site'])).toMatchObject({ code: 0 });
    expect(folder.list()).not.toContain('site/subject.json');
    expect(folder.read('site/hosted.json')).not.toContain('Pool');
  });

  it('writes nothing for a specification with a syntax error', async () => {
    folder.write({ 'Counter.tla': COUNTER.replace('x + 1', 'x +'), 'Counter.cfg': BEHAVIOUR });
    const { code, err } = await folder.run(['explore', 'Counter.tla', '--out', 'broken']);
    expect(code).not.toBe(0);
    expect(err).toMatch(/Counter\.tla:\d+/);
    expect(folder.list()).not.toContain('broken');
  });
});
