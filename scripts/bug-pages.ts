/**
 * Updates the stored data of the explorer's bug pages: the path to each broken state, and the
 * preview images. It needs Chromium and pngquant. Building the explorer needs neither.
 */
import { spawnSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { chromium } from 'playwright-core';
import { pageFolder, serve } from '../conformance/explorer/open/serve.ts';
import { findBrokenState } from './bug-pages/find.ts';
import { builtLibrary, builtTexts } from './bug-pages/library.ts';
import { HASHES_FILE, PUBLIC } from './bug-pages/previews.ts';
import { takePreviews } from './bug-pages/screenshots.ts';
import { type BrokenState, reportedBugs, STATES_FILE, storedStates } from './bug-pages/states.ts';

const json = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

async function updateStates(folder: string): Promise<void> {
  const library = await builtLibrary(folder);
  const texts = builtTexts(folder, 'specifications');
  const stored = storedStates();
  const states: Record<string, BrokenState> = {};
  for (const bug of reportedBugs) {
    const state = await findBrokenState(library, texts, bug, stored[bug.key]);
    console.log(`${bug.key} violates ${state.property} in the model ${state.model}`);
    states[bug.key] = state;
  }
  // Rewriting an unchanged file would trigger a rebuild.
  if (json(states) !== json(stored)) writeFileSync(STATES_FILE, json(states));
}

async function updatePreviews(folder: string): Promise<void> {
  const browser = await chromium.launch({
    executablePath: process.env.CHROMIUM_PATH || '/usr/bin/chromium',
    args: ['--no-sandbox'],
  });
  const { address, close } = await serve(folder, new Map(), 0);
  try {
    rmSync(new URL('previews', PUBLIC), { recursive: true, force: true });
    const hashes = await takePreviews(browser, address);
    writeFileSync(HASHES_FILE, json(hashes));
    console.log(`Wrote ${Object.keys(hashes).length} images. Look at them before you commit them.`);
  } finally {
    close();
    await browser.close();
  }
}

if (spawnSync('pngquant', ['--version']).status !== 0)
  throw new Error('Install pngquant, which compresses the images.');
await updateStates(pageFolder());
await updatePreviews(pageFolder());
