import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';

/**
 * Maps the repository's documents and links to paths on the site. VitePress renders README.md,
 * docs/ and the pages of spec/ in place, so the same files can be read in the repository.
 */

/** The documents that are pages, each with its path on the site. */
const PAGES: readonly (readonly [from: RegExp, to: string])[] = [
  [/^README\.md$/, 'index.md'],
  [/^CHANGELOG\.md$/, 'changelog.md'],
  [/^CONTRIBUTING\.md$/, 'contributing.md'],
  [/^SECURITY\.md$/, 'security.md'],
  [/^docs\/((?:[\w-]+\/)*)README\.md$/, '$1index.md'],
  [/^docs\/((?:[\w-]+\/)*[\w-]+\.md)$/, '$1'],
  [/^spec\/((?:[\w-]+\/)?)README\.md$/, 'spec/$1index.md'],
  [/^(spec\/[\w-]+\/[\w-]+\.md)$/, '$1'],
];

/**
 * The folder where scripts/site.ts writes the pages that only the site has. It mirrors the
 * repository, so these pages link to other files as a document in that place would.
 */
export const GENERATED = 'docs/generated';

function placeOf(document: string): string {
  return document.replace(`${GENERATED}/`, '');
}

/** Documents link to a manifest, which the repository and the package have. The site has tables. */
const MANIFEST = /^(spec\/[\w-]+)\/manifest\.json$/;

/** A document's path on the site, or undefined if it is not published. */
export function pageOf(document: string): string | undefined {
  const path = placeOf(document);
  const found = PAGES.find(([from]) => from.test(path));
  return found === undefined ? undefined : path.replace(found[0], found[1]);
}

/**
 * The anchor of a heading, as GitHub makes it: links in the documents have to work in both places.
 */
export function slug(heading: string): string {
  return heading
    .trim()
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_\- ]/gu, '')
    .replaceAll(' ', '-');
}

/** The files and folders that the site shows as source. */
export const SOURCES: readonly string[] = [
  'spec',
  'src',
  'conformance',
  'docs/deploy',
  'docs/examples',
  'action.yml',
];

export interface SiteLink {
  readonly href: string;
  /**
   * Not rendered by VitePress: a page that shows a source file, or a part of the site that another
   * program makes.
   */
  readonly apart: boolean;
}

/** Documents link to the explorer that `lockstep explore` serves. The site has its own copy. */
const LOCAL_EXPLORER = 'http://localhost:4747/';

/** Rewrites a document's link for the site. Throws if the site lacks the target. */
export function siteLink(root: string, document: string, href: string): SiteLink {
  if (href.startsWith(LOCAL_EXPLORER))
    return { href: href.replace(LOCAL_EXPLORER, '/explorer/index.html'), apart: true };
  if (/^(?:[a-z]+:|#)/.test(href)) return { href, apart: false };
  const [path = '', anchor] = href.split('#');
  const target = posix.join(posix.dirname(placeOf(document)), path).replace(/\/$/, '');
  const hash = anchor === undefined ? '' : `#${anchor}`;
  const page = pageOf(target.replace(MANIFEST, '$1/models.md'));
  const found = statSync(join(root, target), { throwIfNoEntry: false });
  if (found === undefined) throw new Error(`${document}: ${href} is not there`);
  if (page !== undefined) return { href: `/${page}${hash}`, apart: false };
  if (!SOURCES.some((source) => `${target}/`.startsWith(`${source}/`)))
    throw new Error(`${document}: ${href} is not on the site`);
  return {
    href: `/source/${target}${found.isDirectory() ? '/index' : ''}.html${hash}`,
    apart: true,
  };
}

/** The site's base path from SITE_BASE, such as `/` or `/name/`. */
export function siteBase(): string {
  return `/${process.env.SITE_BASE ?? ''}/`.replace(/\/+/g, '/');
}

/** The documents of the repository, and the links between them. */

/** The folders that contain documents. Installed and built files in them are skipped. */
const FOLDERS: readonly string[] = ['docs', 'spec', 'test'];

/**
 * All Markdown files of the repository, as paths from its root. SKILL.md is left out, because it
 * repeats a page.
 */
export function markdownFiles(root: string): readonly string[] {
  const below = (folder: string): readonly string[] =>
    readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
      const path = `${folder}/${entry.name}`;
      if (entry.name === 'node_modules' || path === GENERATED) return [];
      return entry.isDirectory() ? below(path) : path.endsWith('.md') ? [path] : [];
    });
  return [
    ...readdirSync(root).filter((name) => name.endsWith('.md') && name !== 'SKILL.md'),
    ...FOLDERS.flatMap(below),
  ].sort();
}

/** A document without its blocks of code, which have no headings and no links. */
function prose(document: string): string {
  return document.replace(/^```[\s\S]*?^```/gm, '');
}

/** The heading anchors of a document. As on GitHub, a repeated heading gets a number. */
export function anchors(document: string): readonly string[] {
  const seen = new Map<string, number>();
  return [...prose(document).matchAll(/^#+ (.*)$/gm)].map(([, title = '']) => {
    const anchor = slug(title.replace(/\]\([^)]*\)/g, ''));
    const before = seen.get(anchor) ?? 0;
    seen.set(anchor, before + 1);
    return before === 0 ? anchor : `${anchor}-${before}`;
  });
}

/** The target of an inline link or picture, of a link definition, or of an HTML link or picture. */
const TARGET =
  /(?<=\]\()[^()\s]+(?=(?: "[^"]*")?\))|(?<=^\[[^\]^\n]+\]: )\S+|(?<=<(?:a|img) [^>]*\b(?:href|src)=")[^"]+/gm;

/**
 * The broken links of a document. External links are not followed, and `relink` checks line
 * numbers.
 */
export function deadLinks(document: string, folder: string): readonly string[] {
  return [...prose(document).matchAll(TARGET)].flatMap(([link]) => {
    if (/^[a-z]+:/.test(link)) return [];
    const [path = '', anchor] = link.split('#');
    const file = join(folder, path);
    if (!existsSync(file)) return [link];
    if (anchor === undefined || /^L\d+$/.test(anchor)) return [];
    return anchors(path === '' ? document : readFileSync(file, 'utf8')).includes(anchor)
      ? []
      : [link];
  });
}

export function deadLinksOf(file: string): readonly string[] {
  return deadLinks(readFileSync(file, 'utf8'), dirname(file));
}

/** The table of contents, in reading order. */

export interface Entry {
  readonly text: string;
  /** The path on the site, from its root. */
  readonly link: string;
}

export interface Section {
  readonly text: string;
  readonly items: readonly Entry[];
  readonly collapsed?: boolean;
}

const reference = (...names: readonly string[]): readonly (readonly [string])[] =>
  names.map((name) => [`docs/reference/${name}.md`]);

/**
 * Documents by their path in the repository, with a shorter title where the heading is long. The
 * other pages are reached through links.
 */
const SECTIONS: Readonly<Record<string, readonly (readonly [path: string, title?: string])[]>> = {
  Start: [['README.md', 'Overview'], ['docs/tutorial.md'], ['docs/results.md']],
  'The protocols': [
    ['docs/stories.md'],
    ['spec/basic/README.md', 'Raft'],
    ['docs/raft-and-pull-raft.md', 'Pull-based Raft'],
    ['spec/paxos/README.md', 'Paxos'],
    ['spec/README.md', 'All specifications'],
    ['docs/questions.md'],
    ['docs/proofs.md', 'What is proved'],
  ],
  'Check your code': [
    ['docs/reducers.md', 'Reducers'],
    ['docs/ci.md'],
    ['docs/replay.md'],
    ['docs/review.md'],
    ['docs/typescript.md'],
    ['docs/races.md'],
    ['docs/validate.md'],
    ['docs/mutation.md'],
    ['docs/other-languages.md', 'Other languages'],
    ['docs/raft-kit.md', 'Your own Raft'],
    ['docs/raft-lab.md', "MIT's Raft lab"],
  ],
  'Embed a protocol': [['docs/library.md'], ['docs/running.md'], ['docs/operating.md']],
  Reference: [
    ...reference('install', 'cli', 'api', 'bindings', 'pure-bindings', 'test-runners'),
    ...reference('models', 'model-checker', 'tlc-and-apalache'),
    ...reference('trace-logs', 'explorer'),
    ...reference('simulation', 'glossary', 'benchmarks'),
    ['docs/upgrading.md'],
  ],
  Design: [
    ['docs/architecture.md'],
    ['docs/design/checker.md', 'The checker'],
    ['docs/design/runner.md', 'The runner'],
    ['docs/design/raft-kit.md', 'The Raft kit'],
    ['docs/design/server.md', 'The server'],
    ['docs/design/build.md', 'The build and CI'],
  ],
  'The project': [['CHANGELOG.md'], ['CONTRIBUTING.md'], ['SECURITY.md']],
};

const OPEN: readonly string[] = ['Start', 'The protocols', 'Check your code'];

/** The heading of a document, without its markup. */
function heading(root: string, path: string): string {
  const [, title = path] = /^# (.*)$/m.exec(readFileSync(join(root, path), 'utf8')) ?? [];
  return title.replaceAll('`', '');
}

function entry(root: string, path: string, title?: string): Entry {
  const page = pageOf(path);
  if (page === undefined) throw new Error(`${path} is no page of the site`);
  return {
    text: title ?? heading(root, path),
    link: `/${page.replace(/(^|\/)index\.md$/, '$1').replace(/\.md$/, '')}`,
  };
}

/** The sidebar. */
export function contents(root: string): readonly Section[] {
  return Object.entries(SECTIONS).map(([text, items]) => ({
    text,
    collapsed: !OPEN.includes(text),
    items: items.map(([path, title]) => entry(root, path, title)),
  }));
}

/** The documents that a reader can reach from the sidebar, through any number of links. */
export function reachableDocuments(root: string): ReadonlySet<string> {
  const reached = new Set(Object.values(SECTIONS).flatMap((items) => items.map(([path]) => path)));
  for (const path of reached)
    for (const [link] of prose(readFileSync(join(root, path), 'utf8')).matchAll(TARGET)) {
      const target = posix.join(posix.dirname(path), link.replace(/#.*/, ''));
      if (pageOf(target) !== undefined) reached.add(target);
    }
  return reached;
}
