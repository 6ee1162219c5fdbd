/**
 * The links of a real `review` open on the failure in a browser, both as a command and on a hosted
 * page.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Folder } from '../cli/support.ts';
import { Explorer } from './browser.ts';

const folder = new Folder();
const project = new Folder(join(folder.path, 'project'));
const HOSTED = 'https://example.org/explorer/';

function git(...args: readonly string[]): void {
  execFileSync(
    'git',
    ['-c', 'user.name=Somebody', '-c', 'user.email=somebody@example.org', ...args],
    {
      cwd: project.path,
      stdio: 'ignore',
    },
  );
}

beforeAll(async () => {
  await folder.run(['init', 'project', '--example', 'counter']);
  git('init', '--initial-branch', 'main');
  git('add', '--all');
  git('commit', '--message', 'Begin');
});
afterAll(() => folder.remove());

type Edit = readonly [file: string, right: string, wrong: string];

/** Plants a bug and reviews it. @returns the commands or URLs that the review prints */
async function linksAfter(
  edits: readonly Edit[],
  ...flags: readonly string[]
): Promise<readonly string[]> {
  git('checkout', '.');
  for (const [file, right, wrong] of edits)
    project.write({ [file]: project.read(file).replace(right, wrong) });
  const { out } = await project.run([
    'review',
    '--workers',
    '1',
    '--mutant-seconds',
    '0',
    '--verbose',
    ...flags,
  ]);
  return [...out.matchAll(/See it: (.*)/g)].map(([, link = '']) => link);
}

async function shows(page: Page, headline: RegExp): Promise<void> {
  await expect
    .poll(() => page.locator('.failure').allTextContents())
    .toEqual([expect.stringMatching(headline)]);
}

it('a link printed by `lockstep review` opens a page that names the step on which code and specification disagree', async (ctx) => {
  const [command = ''] = await linksAfter([['src/counter.ts', '> limit', '>= limit']]);
  // A shell splits the command, so that its quotes are tested too.
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${command}`], { encoding: 'utf8' }).split(
    '\n',
  );
  const explorer = new Explorer(project.path, ...words.slice(2, words.indexOf('--open')));
  ctx.onTestFinished(() => explorer.close());
  const page = await explorer.open(ctx);
  const refused = /^The specification allows the step Add\(3\), but the code does not take it/;
  await shows(page, refused);
  await page.reload();
  await shows(page, refused);
  await page.keyboard.press('ArrowLeft');
  await page.locator('.failure').waitFor({ state: 'detached' });
  await page.keyboard.press('ArrowRight');
  await shows(page, refused);

  /**
   * Opens a hosted link in the same tab. Its fragment contains the specification, so any copy of
   * the page can open it.
   */
  const follow = (link = ''): Promise<unknown> =>
    page.goto(new URL(`/${link.slice(HOSTED.length)}`, page.url()).href);
  const hosted = (...edits: readonly Edit[]): Promise<readonly string[]> =>
    linksAfter(edits, '--explorer', HOSTED);
  const looserCode: Edit = ['src/counter.ts', '> limit', '> limit + 1'];
  const looserSpec: Edit = ['spec/Counter.tla', 'count + k <= Limit', 'count + k <= Limit + 1'];

  await follow((await hosted(looserCode))[0]);
  await shows(
    page,
    /^The code takes the step Add\(\d\), which the specification does not allow.*now, count: \d+ -> 11/,
  );
  // The source arrives after the headline.
  const falseGuards = page.locator('.source [data-guard=fails]');
  await expect
    .poll(() => falseGuards.allTextContents())
    .toContainEqual(expect.stringContaining('count + k <= Limit'));

  const [changed, disagreeing] = await hosted(looserSpec);
  await follow(changed);
  await shows(
    page,
    /^The step Add\(\d\) is possible now, but was not before.*the specification changed/,
  );
  await follow(disagreeing);
  await shows(page, /^The specification allows the step Add\(\d\), but the code does not take it/);

  await follow((await hosted(looserCode, looserSpec)).at(-1));
  await shows(page, /is violated/);
  expect(explorer.complaints).toEqual([]);
});

it.for([
  [['--at', '0:0123456789abcdef', '--differs', 'Add(3)'], '--differs needs a step from a report'],
  [['--differs', 'code-only:Add(3)'], '--differs needs --at'],
  [['--detail', 'count: 7 -> 10'], '--detail needs --differs'],
] as const)('lockstep explore rejects the invalid options %j', async ([flags, message]) => {
  expect(await project.run(['explore', 'spec/Counter.tla', ...flags])).toMatchObject({
    code: 1,
    err: expect.stringContaining(message),
  });
});
