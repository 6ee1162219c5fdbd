/**
 * The pages of reported bugs, as `explore --out` writes them and a static server hosts them under a
 * path.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { AxeResults } from 'axe-core';
import { type Browser, chromium } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, type TestContext, vi } from 'vitest';
import { faultLists } from '../../../conformance/bindings/mutants.ts';
import { xraft33 } from '../../../conformance/bindings/raft/reports.ts';
import {
  descriptionOf,
  pageFileOf,
  previewFileOf,
} from '../../../conformance/explorer/api/bug-page.ts';
import type { Library } from '../../../conformance/explorer/api/types.ts';
import { serve } from '../../../conformance/explorer/open/serve.ts';
import { builtLibrary } from '../../../scripts/bug-pages/library.ts';
import {
  crop,
  HASHES_FILE,
  hashOf,
  PUBLIC,
  previews,
  staticTab,
} from '../../../scripts/bug-pages/previews.ts';
import {
  pathOf,
  reportedBugs,
  storedStates,
  subjectOf,
  violates,
} from '../../../scripts/bug-pages/states.ts';
import { Folder } from '../cli/support.ts';
import { realChromium } from '../engines/real.ts';
import { harmIn } from './harm.ts';

const HOSTED = 'https://example.org/explorer/';
const PATH = 'some/path/';
const AGAIN = 'run npm run generate bug-pages';
const reports = reportedBugs.flatMap((bug) => bug.reports);
const folder = new Folder();
let server: Awaited<ReturnType<typeof serve>>;
let library: Library;
let launched: Promise<Browser> | undefined;

const urlOf = (file: string): string => `${server.address}${PATH}${file}`;

function browser(ctx: TestContext): Promise<Browser> {
  launched ??= chromium.launch({
    executablePath: realChromium(ctx),
    args: ['--no-sandbox'],
    timeout: 120_000,
  });
  return launched;
}

beforeAll(async () => {
  folder.write({ 'package.json': JSON.stringify({ lockstep: { explorer: HOSTED } }) });
  expect(await folder.run(['explore', '--out', PATH])).toMatchObject({ code: 0 });
  server = await serve(folder.path, new Map(), 0);
  library = await builtLibrary(join(folder.path, PATH));
});

afterAll(async () => {
  await (await launched)?.close();
  server.close();
  folder.remove();
});

describe('the catalogue', () => {
  it('mutant titles and explanations contain no issue numbers or URLs', () => {
    const citing = faultLists
      .flatMap(({ mutants }) => mutants)
      .filter(({ title, why }) => /#\d|[A-Z]{3,}-\d|https?:/.test(title + why));
    expect(citing.map(({ id }) => id)).toEqual([]);
  });

  it('no two real-world bugs listed in the explorer share an id, URL, title or summary', () => {
    expect(reports.length).toBeGreaterThan(10);
    for (const field of ['id', 'url', 'title', 'summary'] as const)
      expect(new Set(reports.map((report) => report[field])).size, field).toBe(reports.length);
  });

  it.for(reportedBugs)(
    'the trace shown on the page of the bug $key ends in a property violation that does visible harm, and names its first wrong step',
    async (bug) => {
      const state = storedStates()[bug.key] ?? expect.unreachable(AGAIN);
      const session = await library.open(subjectOf(bug, state.model));
      const path = pathOf(state);
      const view = await session.view(path);
      expect(violates(view, state.property), AGAIN).toBe(true);
      const before = await Promise.all(
        path.steps.map((_, n) => session.view({ ...path, steps: path.steps.slice(0, n) })),
      );
      // The mutant must be the cause, so the specification refuses at least one step.
      const wrong = path.steps.findIndex((step, n) => before[n]?.steps[step]?.side === 'code') + 1;
      expect(view.cause?.wrong?.step).toBe(wrong);
      expect(view.cause?.wrong?.faults).not.toEqual([]);
      expect(before.slice(0, wrong).flatMap((legal) => harmIn(legal) ?? [])).toEqual([]);
      // A rollback removes the evidence, so the harm may be in the state before it.
      const harm = [view, ...before.slice(-1)].flatMap((one) => harmIn(one) ?? []);
      const admitsNoHarm = bug.reports.every(({ difference }) =>
        difference?.includes('loses no data'),
      );
      expect(harm.length === 0, 'the page shows no harm').toBe(admitsNoHarm);
    },
  );

  it('a commit point that is merely ahead of the log violates a property of ours, but is no harm', async () => {
    const session = await library.open({
      kind: 'model',
      protocol: 'pull-raft',
      model: 'CommitPointInLog_bug',
      mutant: 'P7',
    });
    const view = await session.view({
      initial: 0,
      steps: '0.0.0.1.2.3.2.2.2.2.2.3.4.6.2.5.7.7.9.10.6.7'.split('.').map(Number),
    });
    expect([violates(view, 'CommitPointInLog'), harmIn(view)]).toEqual([true, undefined]);
  });
});

describe('a preview image', () => {
  it.for(previews)(
    'the preview image $file is a 1200 by 630 PNG of less than 30 kB',
    ({ file }) => {
      const png = readFileSync(new URL(file, PUBLIC));
      expect([png.toString('latin1', 1, 4), png.readUInt32BE(16), png.readUInt32BE(20)]).toEqual([
        'PNG',
        1200,
        630,
      ]);
      expect(png.length).toBeLessThan(30_000);
    },
  );

  it("a bug page links to its preview image by a relative URL if the site's public URL is not configured", async () => {
    vi.stubEnv('LOCKSTEP_EXPLORER', '');
    await folder.run(['explore', '--out', 'plain']);
    expect(folder.read(`plain/${pageFileOf(xraft33)}`)).toContain(
      `"og:image" content="./${previewFileOf(xraft33)}"`,
    );
    expect(folder.read(`${PATH}index.html`)).toContain(`"og:image" content="${HOSTED}preview.png"`);
  });
});

describe('in a browser', () => {
  it('each bug page shows its Open Graph tags, source link and violating state without JavaScript', async (ctx) => {
    const tab = await staticTab(await browser(ctx));
    const hashes: Record<string, string> = {};
    for (const report of reports) {
      await tab.goto(urlOf(pageFileOf(report)));
      const tag = (name: string): Promise<string | null> =>
        tab.locator(`meta[property="og:${name}"]`).getAttribute('content');
      const link = tab.locator('.bug a').getAttribute('href');
      expect(
        await Promise.all([tab.title(), tag('title'), tag('description'), tag('image'), link]),
      ).toEqual([
        `${report.title} | Lockstep`,
        report.title,
        descriptionOf(report),
        `${HOSTED}${previewFileOf(report)}`,
        report.url,
      ]);
      expect([
        await tab.locator('.failure').isVisible(),
        await tab.locator('.stage').isVisible(),
      ]).toEqual([true, true]);
      expect((await fetch(urlOf(previewFileOf(report)))).headers.get('content-type')).toBe(
        'image/png',
      );
      for (const preview of previews.filter(({ page }) => page === pageFileOf(report))) {
        await crop(tab, preview);
        hashes[preview.file] = await hashOf(tab, preview);
      }
    }
    expect(hashes, `A preview image is out of date: ${AGAIN}`).toEqual(
      JSON.parse(readFileSync(HASHES_FILE, 'utf8')),
    );
  });

  it('clicking a bug on the start page opens the interactive explorer at the state that violates the property', async (ctx) => {
    const tab = await (await browser(ctx)).newPage({
      reducedMotion: 'reduce',
      viewport: { width: 390, height: 800 },
    });
    tab.setDefaultTimeout(240_000);
    const errors: string[] = [];
    tab.on('pageerror', (error) => errors.push(error.message));
    await tab.goto(urlOf('index.html'));
    await tab.getByText('more real bugs').click();
    const links = await Promise.all(
      (await tab.locator('.reports a:visible').all()).map((link) => link.getAttribute('href')),
    );
    expect(links.sort()).toEqual(reports.map(pageFileOf).sort());

    await tab.getByRole('link', { name: xraft33.title }).click();
    await tab.locator('#page:not([data-starting]) .bug').waitFor();
    const picture = tab.locator('.failure, .stage');
    const broken = await picture.allTextContents();
    const built = await staticTab(await browser(ctx));
    await built.goto(urlOf(pageFileOf(xraft33)));
    expect(broken).toEqual(await built.locator('.failure, .stage').allTextContents());

    await tab.addScriptTag({ path: createRequire(import.meta.url).resolve('axe-core/axe.min.js') });
    const { violations }: AxeResults = await tab.evaluate('axe.run(".bug, .why")');
    expect(violations).toEqual([]);
    expect(await tab.evaluate('document.documentElement.scrollWidth')).toBe(390);

    await tab.getByRole('button', { name: 'First wrong step' }).click();
    await expect.poll(() => picture.allTextContents()).not.toEqual(broken);
    await tab.getByRole('button', { name: 'Broken state' }).click();
    await expect.poll(() => picture.allTextContents()).toEqual(broken);

    // Another subject must not appear under this bug's title.
    await tab.locator('a.home').click();
    await tab.locator('.start').waitFor();
    expect([tab.url(), await tab.title(), errors]).toEqual([
      urlOf('index.html#/'),
      'Lockstep explorer',
      [],
    ]);
  });
});
