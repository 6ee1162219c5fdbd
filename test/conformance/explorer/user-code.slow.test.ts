/** A failure of a user's code in the HTML report and in the explorer. */
import { execFileSync } from 'node:child_process';
import { expect, it, type TestContext } from 'vitest';
import { NO_GUARD, shelfProject } from '../cli/shelf.ts';
import type { Folder } from '../cli/support.ts';
import { doorProject } from '../runner/report/door.ts';
import { Explorer } from './browser.ts';

/** The code opens a locked door. */
function faultyDoor(): Folder {
  const code = `const secret = 1;
function Open(s) {
  return s.door === 'open' ? undefined : { door: 'open' }; // <img src=x>
}
`;
  return doorProject(
    ['binding.mjs', 'const moves', `${code}const moves`],
    ['binding.mjs', '{ type }) => (s.door', "{ type }) => type === 'Open' ? Open(s) : (s.door"],
  );
}

function open(ctx: TestContext, folder: Folder, words: readonly string[]) {
  const explorer = new Explorer(folder.path, ...words);
  ctx.onTestFinished(() => explorer.close());
  return explorer.open(ctx);
}

/** The arguments of a report's `See it` command. */
function wordsIn(report: string): readonly string[] {
  const [, command] = /See it: .*? explore (.*) --open/.exec(report) ?? [];
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${command}`], { encoding: 'utf8' });
  return words.trimEnd().split('\n');
}

it("the report and its command show the false guard, the wrong step and the user's function", async (ctx) => {
  const folder = faultyDoor();
  const { out } = await folder.run(['conform', 'binding.mjs', '--report', 'report']);
  expect(folder.read('report/index.html')).toMatch(
    /<mark>&gt; 7 \| Open ==.*with door = .*function Open.*&lt;img src=x.*<dt>Bounds/s,
  );

  const page = await open(ctx, folder, wordsIn(out));
  expect(await page.locator('.refusal').textContent()).toMatch(/is false.*door = "locked"/);
  expect(await page.locator('.wrong-step').textContent()).toBe('2Openwrong step');
  expect(await page.locator('.listing', { hasText: 'binding.mjs:2' }).textContent()).toContain(
    '<img src=x>',
  );

  const served = await fetch(new URL('/subject.json', page.url()));
  expect(await served.text()).not.toContain('secret');
});

it('the command marks the false guard of a step with a string', async (ctx) => {
  const folder = shelfProject(NO_GUARD);
  const { out } = await folder.run(['conform', 'binding.mjs']);

  const page = await open(ctx, folder, wordsIn(out));
  expect(await page.locator('.refusal').textContent()).toContain('"atlas" \\notin lent');
  await page.locator('.source [data-guard=fails]', { hasText: 'b \\notin lent' }).waitFor();
});

it("the command of a race names the specification's step", async (ctx) => {
  const folder = shelfProject(
    ['shelf.mjs', 'lend(book)', 'async lend(book)'],
    ['shelf.mjs', 'this.lent.set', 'await null; this.lent.set'],
  );
  const { out } = await folder.run(['conform', 'binding.mjs']);
  expect(out).toContain(`--call 'Lend("atlas")'`);

  const page = await open(ctx, folder, wordsIn(out));
  expect(await page.locator('.wrong-step').textContent()).toContain('in one tick');
  await page.locator('.listing', { hasText: 'async lend' }).waitFor();
});

it("a binding opens its model's specification, with the functions of its actions", async (ctx) => {
  const page = await open(ctx, faultyDoor(), ['binding.mjs', '--model', 'no_key', '--at', '0']);
  await page.locator('.source select').selectOption('Open');
  await page.locator('.listing', { hasText: 'function Open' }).waitFor();
});

it.each([
  [['--call', 'Open'], '--call needs --differs'],
  [['--code', 'binding.mjs:2'], '--code needs --differs'],
  [
    ['--at', '0:0123456789abcdef', '--differs', 'code-only:Open', '--code', 'binding.mjs:99'],
    'there is no line',
  ],
  [['--model', 'absent'], 'absent'],
])('explore refuses a binding with %j', async (words, message) => {
  const { code, err } = await faultyDoor().run(['explore', 'binding.mjs', ...words]);
  expect(code).not.toBe(0);
  expect(err).toContain(message);
});
