/**
 * The preview images. Each is a screenshot of a bug's page as the build wrote it, before any script
 * has run.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { logCabin44 } from '../../conformance/bindings/raft/reports.ts';
import { pageFileOf, previewFileOf } from '../../conformance/explorer/api/bug-page.ts';
import { reportedBugs } from './states.ts';

export interface Preview {
  /** The image, relative to `PUBLIC`. */
  readonly file: string;
  /** The page to take it from, relative to the built explorer. */
  readonly page: string;
  readonly hasTitle: boolean;
}

/** The folder that the build copies into the explorer. */
export const PUBLIC: URL = new URL('../../conformance/explorer/page/public/', import.meta.url);
export const HASHES_FILE: URL = new URL('previews.json', import.meta.url);

export const previews: readonly Preview[] = [
  ...reportedBugs.flatMap(({ reports }) =>
    reports.map((r) => ({ file: previewFileOf(r), page: pageFileOf(r), hasTitle: true })),
  ),
  // The start page and the README show Figure 8, which is LogCabin's bug.
  { file: 'preview.png', page: pageFileOf(logCabin44), hasTitle: false },
];

/** Opens a tab that cannot load the explorer's script, so that it keeps showing the built HTML. */
export async function staticTab(browser: Browser, deviceScaleFactor = 1): Promise<Page> {
  const tab = await browser.newPage({
    colorScheme: 'light',
    reducedMotion: 'reduce',
    deviceScaleFactor,
  });
  await tab.route('**/*.js', (route) => route.abort());
  return tab;
}

const CLUTTER =
  '.toolbar, .player, .panels, .why, .cause, .bug > :not(h2), .failure > .quiet, .arrows, .stage > footer';

/** Removes everything from the open page except the title, the headline and the servers. */
export async function crop(tab: Page, { hasTitle }: Preview): Promise<void> {
  const selector = hasTitle ? CLUTTER : `${CLUTTER}, .bug`;
  await tab.evaluate(
    `for (const element of document.querySelectorAll(${JSON.stringify(selector)})) element.remove()`,
  );
}

/**
 * Hashes an image together with the text that it should show, which is the text of the cropped
 * page. The hash ignores styles, because they change more often than the meaning, and pixels differ
 * between machines.
 */
export async function hashOf(cropped: Page, { file }: Preview): Promise<string> {
  return createHash('sha256')
    .update(String(await cropped.locator('main').textContent()))
    .update(readFileSync(new URL(file, PUBLIC)))
    .digest('hex')
    .slice(0, 16);
}
