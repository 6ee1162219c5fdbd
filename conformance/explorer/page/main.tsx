/** The entry point of the start page and of the pages of reported bugs. */

import { render } from 'preact';
import { messageOf } from '../../support/index.ts';
import { BUG_DATA, type BugPage } from '../api/bug-page.ts';
import { parseLink } from '../api/link.ts';
import { App } from './app.tsx';
import { openLibrary } from './library.ts';
import { openBug } from './open.ts';

/**
 * Goes to index.html if the fragment names another subject, because this page's title and preview
 * would be wrong for it.
 */
function leaves(bug: BugPage, hash: string): boolean {
  if (parseLink(hash)?.subject === parseLink(bug.link)?.subject) return false;
  location.replace(`index.html${hash}`);
  return true;
}

/**
 * The built page already shows the broken state. Preact reuses those elements, so nothing moves
 * when the explorer takes over.
 */
async function startBug(root: HTMLElement, bug: BugPage): Promise<void> {
  const hash = location.hash || bug.link;
  if (leaves(bug, hash)) return;
  addEventListener(
    'hashchange',
    (event) => leaves(bug, location.hash) && event.stopImmediatePropagation(),
  );
  const library = await openLibrary();
  render(<App library={library} first={await openBug(library, bug, hash)} />, root);
  delete root.dataset.starting;
}

async function start(root: HTMLElement): Promise<void> {
  const data = document.getElementById(BUG_DATA)?.textContent;
  if (data !== undefined && data !== null) return startBug(root, JSON.parse(data));
  render(<App library={await openLibrary()} />, root);
}

const root = document.getElementById('page');
if (root === null) throw new Error('The page has lost its root.');
start(root).catch((error: unknown) => {
  root.textContent = `The explorer could not start: ${messageOf(error)}`;
});
