/** The page of `--report` in a real browser. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, expect, type TestContext, test } from 'vitest';
import { faultsOf, launch } from '../explorer/browser.ts';
import type { Edit } from '../workflows/review/support.ts';
import {
  BOTH_KEEP_ONE,
  BOTH_OVERDRAW,
  KEEPS_ONE,
  NO_GUARD,
  NO_MUTANTS,
  poolProject,
  REVIEW,
  UNREACHED,
  WRONG_VALUE,
} from './pool-project.ts';

let browser: Promise<Browser> | undefined;
afterAll(async () => (await browser)?.close());

const FULL: readonly string[] = [...REVIEW, ...NO_MUTANTS];
const CONFORM: readonly string[] = ['conform', '--workers', '1'];

async function reportOf(
  ctx: TestContext,
  argv: readonly string[],
  ...edits: readonly Edit[]
): Promise<Page> {
  browser ??= launch(ctx);
  const page = await (await browser).newPage();
  ctx.onTestFinished(() => page.close());
  const project = poolProject(...edits);
  await project.run([...argv, '--report', 'made']);
  await page.goto(pathToFileURL(join(project.path, 'made/index.html')).href);
  return page;
}

/** Only the text that a reader sees. */
const textOf = async (page: Page, selector: string): Promise<string> =>
  (await page.locator(selector).allInnerTexts()).join('\n');

/** The lines of the last step in the last diagram. */
const lastStep = (page: Page): Promise<readonly string[]> =>
  page.locator('.way li').last().locator('div').allInnerTexts();

async function expectUsable(page: Page): Promise<void> {
  expect([
    ...(await faultsOf(page, 1280, 'light')),
    ...(await faultsOf(page, 390, 'dark')),
  ]).toEqual([]);
}

test('a refuted change is headed REFUTED, and nothing on its page has passed', async (ctx) => {
  const page = await reportOf(ctx, FULL, NO_GUARD);
  expect(await page.title()).toBe('lockstep review: REFUTED');
  expect(await textOf(page, 'header')).toMatch(/^lockstep review: REFUTED\n.*The check fails/s);
  await page.getByText('2 checks').click();
  expect(await textOf(page, '[aria-label=Checks]')).toMatch(/Pool\/default\s+divergence/);
  expect(await textOf(page, 'body')).not.toMatch(/passed|noted|Worth a look/);
  expect(await page.locator('.good').count()).toBe(0);
  await expectUsable(page);
});

test('a change on which both sides agree passes, and is left to the reader', async (ctx) => {
  const page = await reportOf(ctx, FULL, ...BOTH_KEEP_ONE);
  expect(await textOf(page, 'header')).toMatch(/CHANGED\n.*passes, but you must decide/s);
  expect((await lastStep(page)).slice(1).join(' ')).toMatch(
    /before: borrowers: \+ w\d free: 1 -> 0 .*now: not possible$/,
  );
});

test('an edit that no model reaches is shown with the bounds, and with its acceptance', async (ctx) => {
  const page = await reportOf(ctx, FULL, UNREACHED);
  expect(await textOf(page, 'header')).toMatch(/UNREACHED\n.*pool\.js.*line 2.*does not pass/s);
  expect(await page.locator('header .good').count()).toBe(0);
  expect(await textOf(page, '.facts')).toMatch(
    /Bounds\s+Worker = \{w1, w2, w3\}, Size = 2.*--accept unreached=pool\.js/s,
  );
  expect(await textOf(page, '[aria-label=Models]')).toContain('Size = 2');
  await expectUsable(page);
});

test('a quick review says that it is one', async (ctx) => {
  const page = await reportOf(ctx, [...REVIEW, '--quick'], UNREACHED);
  expect(await textOf(page, 'header')).toMatch(/TESTED\n.*only a quick test/s);
  expect(await textOf(page, '.facts')).toMatch(/Not checked\s+most states/);
});

test("the terminal's changed checks and mutants are on the page", async (ctx) => {
  const page = await reportOf(
    ctx,
    [...REVIEW, '--mutant-seconds', '600'],
    ['pool.js', 'pool.free -= 1', 'pool.free = pool.free - 1'],
    ['Pool.tla', '====', 'Some == free >= 0\n===='],
    ['Pool.cfg', 'NotOverdrawn', 'NotOverdrawn Some'],
  );
  expect(await textOf(page, 'main')).toMatch(/INVARIANT Some was added.*\d of \d mutants? killed/s);
});

test.for([FULL, CONFORM])('%s draws the path to a violation', async (command, ctx) => {
  const page = await reportOf(ctx, command, ...BOTH_OVERDRAW);
  expect(await textOf(page, 'header')).toMatch(/VIOLATED\n.*NotOverdrawn/s);
  expect(await lastStep(page)).toEqual(['3 Borrow(w3)', 'borrowers: + w3', 'free: 0 -> -1']);
});

const STEPS: readonly (readonly [string, Edit, readonly string[]])[] = [
  [
    'a wrong value',
    WRONG_VALUE,
    [
      '2 GiveBack(w1)',
      'specification:',
      'free: 1 -> 2',
      'borrowers: - w1',
      'code:',
      'free: 1 -> 3',
      'borrowers: - w1',
    ],
  ],
  [
    'a step that the specification refuses',
    NO_GUARD,
    ['2 Borrow(w1)', 'specification:', 'does not allow this step', 'code:', 'free: 1 -> 0'],
  ],
  [
    'a step that the code refuses',
    KEEPS_ONE,
    [
      '2 Borrow(w2)',
      'specification:',
      'borrowers: + w2',
      'free: 1 -> 0',
      'code:',
      'does not take this step',
    ],
  ],
];

test.for(STEPS)('the path to %s shows what each side does', async ([, edit, lines], ctx) => {
  expect(await lastStep(await reportOf(ctx, CONFORM, edit))).toEqual(lines);
  expect(await lastStep(await reportOf(ctx, FULL, edit))).toEqual(lines);
});

test("the path cuts no character off, and a user's markup stays text", async (ctx) => {
  const name = `<img src=x>${'W'.repeat(30)}${'幅'.repeat(20)}!`;
  const page = await reportOf(ctx, CONFORM, WRONG_VALUE, ['Pool.cfg', 'w1, w2, w3', `"${name}"`]);
  expect((await lastStep(page)).at(-1)).toBe(`borrowers: - "${name}"`);
  expect(await page.locator('img').count()).toBe(0);

  await expectUsable(page);
  // The script is a string because the tests are compiled without DOM types.
  const [overhang, offset]: readonly number[] = await page.evaluate(`(() => {
    const way = document.querySelector('.way');
    way.scrollLeft = way.scrollWidth;
    const text = document.createRange();
    text.selectNodeContents(way.querySelector('ol'));
    const middle = (element) => (({ top, height }) => top + height / 2)(element.getBoundingClientRect());
    return [
      text.getBoundingClientRect().right - way.getBoundingClientRect().right,
      middle(way.querySelector('.last')) - middle(way.querySelector('li:last-child div')),
    ];
  })()`);
  expect(overhang).toBeLessThan(1);
  expect(offset).toBeCloseTo(0, 0);
});
