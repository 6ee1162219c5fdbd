/**
 * Renders a bug's page to HTML when the explorer is built, so that the broken state is visible
 * before any script has run.
 */
import { renderToString } from 'preact-render-to-string';
import type { BugPage } from '../api/bug-page.ts';
import type { Library } from '../api/types.ts';
import { Explorer } from './explorer.tsx';
import { openBug } from './open.ts';

export async function prerender(library: Library, bug: BugPage): Promise<string> {
  const opened = await openBug(library, bug, bug.link);
  // The controls do nothing until the script has started, and their other options and tooltips
  // would be a quarter of the page.
  return renderToString(<Explorer opened={opened} onFiles={() => {}} />)
    .replace(/(?<=<\/option>)<option(?![^>]* selected)[^>]*>[^<]*<\/option>/g, '')
    .replace(/ title="[^"]*"/g, '');
}
