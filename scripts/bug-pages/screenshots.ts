/** Takes the preview images. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { crop, hashOf, type Preview, PUBLIC, previews, staticTab } from './previews.ts';

/** The size that the Open Graph tags in index.html declare. */
const WIDTH = 1200;
const HEIGHT = 630;

/**
 * Link previews are shown small, so each image uses the largest of these scales at which everything
 * fits.
 */
const SCALES: readonly number[] = [1.5, 1.25, 1];

const STYLE = `
  body, .explorer, main { background: var(--paper) !important; }
  .stage { border: 0; }
  .story.bug { display: block; }
  .story.bug h2 { font-size: 1.2rem; }
`;

async function fits(tab: Page, address: string, preview: Preview, scale: number): Promise<boolean> {
  const size = { width: WIDTH / scale, height: HEIGHT / scale };
  await tab.setViewportSize(size);
  await tab.goto(new URL(preview.page, address).href);
  await crop(tab, preview);
  await tab.addStyleTag({ content: STYLE });
  if ((await tab.locator('.failure').count()) === 0)
    throw new Error(`${preview.page} shows no failure.`);
  const stage = await tab.locator('.stage').boundingBox();
  return stage !== null && stage.y + stage.height <= size.height;
}

async function screenshot(
  tabs: ReadonlyMap<number, Page>,
  address: string,
  preview: Preview,
): Promise<string> {
  for (const [scale, tab] of tabs) {
    if (!(await fits(tab, address, preview, scale))) continue;
    const image = compressed(await tab.screenshot());
    writeFileSync(new URL(preview.file, PUBLIC), image);
    return hashOf(tab, preview);
  }
  throw new Error(`The servers of ${preview.page} do not fit into ${WIDTH} by ${HEIGHT} pixels.`);
}

/**
 * Writes the images, and returns their hashes by file name.
 * @param address the URL of the built explorer
 */
export async function takePreviews(
  browser: Browser,
  address: string,
): Promise<Readonly<Record<string, string>>> {
  const tabs = new Map<number, Page>();
  for (const scale of SCALES) tabs.set(scale, await staticTab(browser, scale));
  mkdirSync(new URL('previews', PUBLIC), { recursive: true });
  const hashes: Record<string, string> = {};
  for (const preview of previews) hashes[preview.file] = await screenshot(tabs, address, preview);
  return hashes;
}

const MAX_BYTES = 30_000;

/** Uses as many colours as the size limit allows, up to 32. */
function compressed(input: Buffer, colours = 32): Buffer {
  const image = execFileSync('pngquant', ['--nofs', '--strip', String(colours), '-'], { input });
  return image.length < MAX_BYTES || colours <= 16 ? image : compressed(input, colours - 2);
}
