/**
 * The command `lockstep explore` and a real browser, for the tests of the page. Both are started
 * when the first test needs them.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { AxeResults } from 'axe-core';
import {
  type Browser,
  type BrowserContextOptions,
  chromium,
  type Locator,
  type Page,
} from 'playwright-core';
import { expect, type TestContext } from 'vitest';
import { run } from '../../../conformance/cli/run.ts';
import { realChromium } from '../engines/real.ts';

export interface Shown {
  readonly name: string;
  readonly text: string;
}

/** The default viewport and colour scheme. */
const USUAL: BrowserContextOptions = {
  viewport: { width: 1280, height: 800 },
  colorScheme: 'light',
  reducedMotion: 'reduce',
};

export function launch(ctx: TestContext): Promise<Browser> {
  const executablePath = realChromium(ctx);
  return chromium.launch({ executablePath, args: ['--no-sandbox'], timeout: 120_000 });
}

export class Explorer {
  private readonly argv: readonly string[];
  private readonly cwd: string;
  private browser: Promise<Browser> | undefined;
  private address: Promise<string> | undefined;
  private ended: Promise<number> | undefined;
  private isOver = false;
  /** Uncaught errors in the pages. */
  readonly complaints: string[] = [];

  constructor(cwd: string, ...argv: readonly string[]) {
    [this.cwd, this.argv] = [cwd, argv];
  }

  /** Opens the page at `hash`, or by default at the URL that the command printed. */
  async open(ctx: TestContext, hash?: string, options: BrowserContextOptions = {}): Promise<Page> {
    this.browser ??= launch(ctx);
    this.address ??= this.serve();
    const [address, browser] = await Promise.all([this.address, this.browser]);
    const context = await browser.newContext({ ...USUAL, ...options });
    // An open page keeps its worker and its memory.
    ctx.onTestFinished(() => context.close());
    context.setDefaultTimeout(240_000);
    const page = await context.newPage();
    page.on('pageerror', (error) => this.complaints.push(error.message));
    await page.goto(hash === undefined ? address : new URL(`/${hash}`, address).href);
    await page.locator('.start, .explorer').waitFor();
    return page;
  }

  async close(): Promise<void> {
    this.isOver = true;
    await (await this.browser)?.close();
    await this.ended;
  }

  /** Runs the command until `close`. */
  private serve(): Promise<string> {
    return new Promise((resolve, reject) => {
      let said = '';
      const io = {
        cwd: this.cwd,
        columns: 120,
        colors: false,
        live: false,
        out: (text: string): void => resolve(text.trim()),
        err: (text: string): void => {
          said += text;
        },
        interrupted: () => this.isOver,
        setOutputOnAbort: () => {},
      };
      this.ended = run(['explore', ...this.argv, '--port', '0'], io);
      this.ended.then(() => reject(new Error(said)), reject);
    });
  }
}

/**
 * The serious accessibility faults and the horizontal overflow of the page, at this width and in
 * this theme.
 */
export async function faultsOf(
  page: Page,
  width: number,
  colorScheme: 'light' | 'dark',
): Promise<readonly string[]> {
  if (await page.evaluate('window.axe === undefined'))
    await page.addScriptTag({
      content: readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8'),
    });
  await page.setViewportSize({ width, height: 800 });
  await page.emulateMedia({ colorScheme });
  const { violations, passes }: AxeResults = await page.evaluate(
    "axe.run({ resultTypes: ['violations'] })",
  );
  const serious = violations.filter(({ impact }) => impact === 'serious' || impact === 'critical');
  const scrollWidth: number = await page.evaluate('document.documentElement.scrollWidth');
  return [
    ...serious.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`)),
    ...(passes.length > 10 ? [] : ['axe checked too little']),
    ...(scrollWidth === width ? [] : [`the page is ${scrollWidth} wide`]),
  ].map((fault) => `${width} ${colorScheme}: ${fault}`);
}

export const button = (page: Page, name: string): Locator =>
  page.getByRole('button', { name, exact: true });

/** Polls the timeline's counter, such as `3 of 10`. */
export const position = (page: Page): ReturnType<typeof expect.poll<string | null>> =>
  expect.poll(() => page.locator('.player .count').textContent());

/** Starts a search, and opens its dialog first if needed. */
export async function search(page: Page, expression: string): Promise<void> {
  if ((await page.getByRole('dialog').count()) === 0) await button(page, 'Search').click();
  await page.getByRole('textbox').fill(expression);
  await page.locator('dialog .primary').click();
}

/** Drops files on the page, as the mouse would. */
export async function drop(page: Page, ...files: readonly Shown[]): Promise<void> {
  // The script is a string because the tests are compiled without DOM types.
  const data = await page.evaluateHandle(`(() => {
    const transfer = new DataTransfer();
    for (const { name, text } of ${JSON.stringify(files)}) transfer.items.add(new File([text], name));
    return transfer;
  })()`);
  await page.dispatchEvent('body', 'drop', { dataTransfer: data });
}
