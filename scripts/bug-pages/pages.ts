/** Writes one static page for each report of a bug, from the explorer's `index.html`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runnerImport } from 'vite';
import {
  BUG_DATA,
  type BugPage,
  descriptionOf,
  pageFileOf,
  previewFileOf,
} from '../../conformance/explorer/api/bug-page.ts';
import { formatLink, formatSubject } from '../../conformance/explorer/api/link.ts';
import type { Library } from '../../conformance/explorer/api/types.ts';
import { xmlAttribute } from '../../conformance/support/text/escape.ts';
import { messageOf } from '../../conformance/support/text/message.ts';
import { builtLibrary } from './library.ts';
import {
  type BrokenState,
  pathOf,
  type ReportedBug,
  reportedBugs,
  storedStates,
  subjectOf,
  violates,
} from './states.ts';

type Prerender = (library: Library, bug: BugPage) => Promise<string>;

const PRERENDER = fileURLToPath(
  new URL('../../conformance/explorer/page/prerender.tsx', import.meta.url),
);

/**
 * Replaces the part of the match that follows the pattern's group.
 * @throws Error if the template lacks the pattern
 */
function fill(html: string, pattern: RegExp, content: string): string {
  if (!pattern.test(html)) throw new Error(`index.html has no match for ${pattern}`);
  return html.replace(pattern, (_, before: string) => `${before}${content}`);
}

function pageOf(template: string, bug: BugPage, picture: string | undefined): string {
  const { report } = bug;
  const tags = {
    description: descriptionOf(report),
    'og:title': report.title,
    'og:description': descriptionOf(report),
    'og:image': `./${previewFileOf(report)}`,
    'og:image:alt': `The servers and their logs in the broken state: ${report.title}`,
  };
  let html = fill(template, /(<title>)[^<]*/, xmlAttribute(`${report.title} | Lockstep`));
  for (const [name, text] of Object.entries(tags))
    html = fill(html, new RegExp(`(="${name}" content=")[^"]*`), xmlAttribute(text));
  const data = `<script type="application/json" id="${BUG_DATA}">${JSON.stringify(bug).replaceAll('<', '\\u003c')}</script>`;
  html = fill(html, /(<body>)/, data);
  return picture === undefined
    ? html
    : fill(html, /(<div id="page")><p class="opening">[^<]*<\/p>/, ` data-starting>${picture}`);
}

/**
 * Returns a library that reuses one session for all reports of the bug.
 * @throws Error if the path no longer violates the property
 */
async function libraryFor(
  library: Library,
  bug: ReportedBug,
  state: BrokenState,
): Promise<Library> {
  const session = await library.open(subjectOf(bug, state.model));
  if (!violates(await session.view(pathOf(state)), state.property))
    throw new Error(`Its path no longer violates ${state.property}.`);
  return { ...library, open: async () => session };
}

/**
 * People edit a protocol and then explore it, so a missing or outdated path must not fail the
 * build. The tests catch both.
 */
function warn({ key }: ReportedBug, reason: string): undefined {
  console.error(
    `The page of ${key} cannot show its broken state. ${reason} Run npm run generate bug-pages.`,
  );
}

/** Loads the page's components and the built library, which together draw a bug's state. */
async function loadRenderer(
  folder: string,
): Promise<{ readonly library: Library; readonly prerender: Prerender }> {
  const { module } = await runnerImport<{ readonly prerender: Prerender }>(PRERENDER, {
    logLevel: 'warn',
  });
  return { library: await builtLibrary(folder), prerender: module.prerender };
}

/**
 * @param folder the built explorer
 * @param isDrawn whether to check each stored path, and to put its last state into the HTML
 */
export async function writeBugPages(folder: string, isDrawn = true): Promise<void> {
  const renderer = isDrawn ? await loadRenderer(folder) : undefined;
  const template = readFileSync(join(folder, 'index.html'), 'utf8');
  const states = storedStates();
  for (const bug of reportedBugs) {
    const state = states[bug.key] ?? warn(bug, 'No path is stored.');
    if (state === undefined) continue;
    const path = pathOf(state);
    const subject = await formatSubject(subjectOf(bug, state.model));
    const link = formatLink({
      subject,
      trail: { path, at: path.steps.length, marks: [] },
      state: undefined,
      story: undefined,
    });
    const opened =
      renderer &&
      (await libraryFor(renderer.library, bug, state).catch((error: unknown) =>
        warn(bug, messageOf(error)),
      ));
    for (const report of bug.reports) {
      const page: BugPage = { report, link, isStale: isDrawn && opened === undefined };
      writeFileSync(
        join(folder, pageFileOf(report)),
        pageOf(template, page, opened && (await renderer?.prerender(opened, page))),
      );
    }
  }
}
