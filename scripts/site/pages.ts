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

/** A document's path on the site, or undefined if it is not published. */
export function pageOf(path: string): string | undefined {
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

/** Rewrites a document's link for the site. Throws if the target does not exist. */
export function siteLink(root: string, document: string, href: string): SiteLink {
  if (href.startsWith(LOCAL_EXPLORER))
    return { href: href.replace(LOCAL_EXPLORER, '/explorer/index.html'), apart: true };
  if (/^(?:[a-z]+:|#)/.test(href)) return { href, apart: false };
  const [path = '', anchor] = href.split('#');
  const target = posix.join(posix.dirname(document), path).replace(/\/$/, '');
  const hash = anchor === undefined ? '' : `#${anchor}`;
  const page = pageOf(target);
  const found = statSync(join(root, target), { throwIfNoEntry: false });
  if (found === undefined) throw new Error(`${document}: ${href} is not there`);
  if (page !== undefined) return { href: `/${page}${hash}`, apart: false };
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
      if (entry.name === 'node_modules') return [];
      const path = `${folder}/${entry.name}`;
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

/** The table of contents, in reading order. A test checks that it lists every page once. */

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

/** Documents by their path in the repository, with a shorter title where the heading is long. */
const SECTIONS: Readonly<Record<string, readonly (readonly [path: string, title?: string])[]>> = {
  Start: [
    ['README.md', 'Overview'],
    ['docs/getting-started.md'],
    ['docs/results.md', 'Reading a result'],
    ['docs/model-names.md'],
    ['docs/glossary.md'],
    ['docs/cli.md', 'Command reference'],
    ['docs/api.md', 'The API'],
  ],
  'Learn the protocols': [
    ['docs/stories.md'],
    ['spec/README.md'],
    ['spec/basic/README.md'],
    ['spec/consensus/README.md', 'What the protocols share'],
    ['docs/explorer.md'],
    ['docs/features.md', 'Features'],
    ['spec/paxos/README.md', 'Paxos'],
    ['spec/multi-paxos/README.md', 'MultiPaxos'],
    ['spec/raft/README.md', 'Raft'],
    ['spec/pull-raft/README.md', 'Pull-based Raft'],
    ['spec/client/README.md', 'Client sessions'],
    ['spec/storage/README.md', 'Storage'],
    ['docs/raft-and-pull-raft.md', 'Raft and pull-based Raft'],
    ['spec/bridge/README.md', 'Raft is Paxos'],
    ['spec/progress/README.md'],
    ['spec/recovery/README.md', 'Recovery'],
    ['spec/store/README.md'],
    ['spec/safeguards/README.md', 'Identity and divergence'],
    ['spec/raft-kit/README.md', 'Any Raft, observed'],
    ['docs/proofs.md'],
    ['docs/authors.md'],
  ],
  'Check my code': [
    ['docs/from-code.md', 'Tutorial'],
    ['docs/bindings.md'],
    ['docs/typescript.md'],
    ['docs/test-runners.md'],
    ['docs/four-checks.md'],
    ['docs/raft-kit.md'],
    ['docs/raft-kit-languages.md'],
    ['docs/raft-lab.md'],
    ['docs/pure-bindings.md'],
    ['docs/wide-models.md'],
    ['docs/races.md'],
    ['docs/other-languages.md', 'Go, Rust and Python'],
    ['docs/replay.md'],
    ['docs/validate.md'],
    ['docs/raft-logs.md'],
    ['docs/other-logs.md', 'Logs of other implementations'],
    ['docs/model-checker.md'],
    ['docs/tlc-and-apalache.md'],
    ['docs/expected-verdicts.md'],
    ['docs/vacuity.md'],
    ['docs/mutation.md'],
    ['docs/mutating-code.md'],
    ['docs/ci.md'],
    ['docs/review.md'],
    ['docs/related-tools.md'],
  ],
  'Embed a protocol': [
    ['docs/library.md'],
    ['docs/running.md'],
    ['docs/operating.md'],
    ['docs/upgrading.md'],
    ['docs/trace-log.md', 'Trace logs'],
    ['docs/simulation.md', 'Simulation'],
    ['docs/nemesis.md'],
  ],
};

/** Folders whose pages are all listed, under their own headings. */
const LISTED = { 'Questions and answers': 'docs/notes', Decisions: 'docs/adr' };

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

/** The other pages in a protocol's folder: its models and its features. */
function featurePages(root: string, readme: string): readonly string[] {
  if (!readme.startsWith('spec/')) return [];
  const folder = posix.dirname(readme);
  const names = readdirSync(join(root, folder)).filter(
    (name) => name.endsWith('.md') && name !== 'README.md',
  );
  return names.sort().map((name) => `${folder}/${name}`);
}

/** The sidebar. */
export function contents(root: string): readonly Section[] {
  const named = Object.entries(SECTIONS).map(([text, items]) => ({
    text,
    // All three paths then fit on the screen. The current page's section opens by itself.
    collapsed: text !== 'Start',
    items: items.flatMap(([path, title]) => [
      entry(root, path, title),
      ...featurePages(root, path).map((page) => entry(root, page)),
    ]),
  }));
  const listed = Object.entries(LISTED).map(([text, folder]) => {
    const pages = readdirSync(join(root, folder)).filter(
      (name) => name.endsWith('.md') && name !== 'README.md',
    );
    const items = [
      entry(root, `${folder}/README.md`),
      ...pages.sort().map((name) => entry(root, `${folder}/${name}`)),
    ];
    return { text, collapsed: true, items };
  });
  return [
    ...named,
    ...listed,
    {
      text: 'The project',
      collapsed: true,
      items: [
        'docs/benchmarks.md',
        'docs/architecture.md',
        'docs/checker-internals.md',
        'docs/development.md',
        'CHANGELOG.md',
        'CONTRIBUTING.md',
        'SECURITY.md',
      ].map((path) => entry(root, path)),
    },
  ];
}
