/** A cluster's trace logs in a real browser. */
import { afterAll, expect, it } from 'vitest';
import { Folder } from '../cli/support.ts';
import { EVENTFUL, type Logs, tracedRun } from '../runner/validate/traced-run.ts';
import { button, drop, Explorer, position, type Shown, search } from './browser.ts';

const folder = new Folder();
const explorer = new Explorer(folder.path);
afterAll(async () => {
  await explorer.close();
  folder.remove();
  expect(explorer.complaints).toEqual([]);
});

const filesOf = (logs: Logs): readonly Shown[] =>
  [...logs].map(([name, lines]) => ({ name: `${name}.ndjson`, text: lines.join('\n') }));

it.for(['raft', 'pull-raft', 'multi-paxos'] as const)(
  'healthy logs of %s offer only searches that work, and mark the first election and commits',
  async (protocol, ctx) => {
    const page = await explorer.open(ctx, '');
    await drop(page, ...filesOf(await tracedRun({ protocol, seed: 1, steps: 600, mix: EVENTFUL })));
    await button(page, 'Search').click();
    const dialog = page.getByRole('dialog');
    expect(await dialog.textContent()).not.toContain('A violated invariant');
    expect(await dialog.textContent()).toContain('contain only parts of');
    await dialog.locator('.primary').click();
    await page.locator('[data-leads=true]').waitFor();
    const [elected] = String(await page.locator('.player .count').textContent()).split(' ');
    expect(await page.locator('.marks [data-sign=leader]').first().getAttribute('title')).toMatch(
      `step ${elected}: `,
    );
    expect(await page.locator('.marks [data-sign=commit]').count()).toBeGreaterThan(0);

    await button(page, 'Search').click();
    for (let n = await dialog.getByRole('radio').count(); n-- > 0; ) {
      await dialog.getByRole('radio').nth(n).check();
      await dialog.locator('.primary').click();
      await page.locator('body:not(:has(dialog)), dialog .message').waitFor();
      expect(await dialog.locator('.bad').allTextContents()).toEqual([]);
      await page.keyboard.press('Escape');
      await dialog.waitFor({ state: 'detached' });
      await button(page, 'Search').click();
    }
  },
);

it.for([
  ['multi-paxos', 'VotersIn(Len(committed)) = {"n1", "n2", "n3"}', /voters: n1 n2 n3(?! ?[;n])/],
  ['pull-raft', '\\A i \\in Server : config[i].voters = Server', /members are n1, n2, n3 /],
] as const)(
  'logs of %s show the voters before and after a change',
  async ([protocol, isChanged, voters], ctx) => {
    const mix = { ...EVENTFUL, changes: 1, spares: 1 };
    const page = await explorer.open(ctx, '');
    await drop(page, ...filesOf(await tracedRun({ protocol, seed: 3, steps: 900, mix })));
    // The start page has a stage too, and stays while the logs are read.
    await button(page, 'Search').waitFor();
    const stage = page.locator('.stage');
    expect(await stage.textContent()).toContain('The voting members are n1, n2 (');
    await search(page, isChanged);
    await page.locator('body:not(:has(dialog)), dialog .message').waitFor();
    expect(await page.locator('dialog .message').allTextContents()).toEqual([]);
    await expect.poll(() => stage.textContent()).toMatch(voters);
  },
);

it('after a reload, edited logs open at the rejected line, with its action and in its group', async (ctx) => {
  const files = filesOf(await tracedRun({ protocol: 'raft', seed: 1, steps: 600, groups: 2 }));
  const write = (edit: (line: string) => string): void =>
    folder.write(
      Object.fromEntries(
        files.map(({ name, text }) => [`logs/${name}`, text.split('\n').map(edit).join('\n')]),
      ),
    );
  write((line) => line);
  const served = new Explorer(folder.path, 'logs');
  ctx.onTestFinished(() => served.close());
  const page = await served.open(ctx);
  const summary = () => expect.poll(() => page.getByRole('alert').textContent());
  await summary().toMatch(/explains all .* of group 0/);
  await position(page).toMatch(/^0 of/);

  write((line) =>
    line.includes('"g":1') ? line.replace('"state":"Leader"', '"state":"Follower"') : line,
  );
  await page.reload();
  await summary().toMatch(/disagree on state.* of group 1/);
  await position(page).toMatch(/^([1-9]\d*) of \1$/);
  expect(await page.locator('.source select').first().inputValue()).toBe('BecomeLeader');

  await page.getByLabel('Group').selectOption('group 0');
  await summary().toMatch(/explains all .* of group 0.* Group 1 fails validation/);

  const other = await explorer.open(ctx, '');
  await drop(other, ...files);
  await other.getByLabel('Group').selectOption('group 1');
  await expect.poll(() => other.getByRole('alert').textContent()).toContain('of group 1');
});
