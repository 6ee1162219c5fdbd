/** Tests the pages and links of the documentation site without rendering it. */
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import {
  contents,
  markdownFiles,
  pageOf,
  reachableDocuments,
  siteLink,
} from '../../scripts/site/pages.ts';
import { sourcePage } from '../../scripts/site/source.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

describe('the contents', () => {
  it('the sidebar lists every page of the reference once', () => {
    const links = contents(root).flatMap(({ items }) => items.map(({ link }) => link));
    const pages = markdownFiles(root).filter((path) => path.startsWith('docs/reference/'));
    expect(links.filter((link) => link.startsWith('/reference/')).sort()).toEqual(
      pages.map((path) => path.slice('docs'.length, -'.md'.length)).sort(),
    );
  });

  it('every page of the site can be reached from the sidebar', () => {
    const pages = markdownFiles(root).filter((path) => pageOf(path) !== undefined);
    expect([...reachableDocuments(root)].sort()).toEqual(pages);
  });
});

describe('siteLink', () => {
  it.each([
    ['README.md', 'docs/design/checker.md', '/design/checker.md'],
    [
      'docs/questions.md',
      '../spec/paxos/README.md#duelling-proposers',
      '/spec/paxos/index.md#duelling-proposers',
    ],
    ['spec/raft/README.md', '../../README.md', '/index.md'],
    ['spec/raft/README.md', '../README.md', '/spec/index.md'],
    ['spec/raft/README.md', 'Raft.tla#L12', '/source/spec/raft/Raft.tla.html#L12'],
    ['spec/raft/README.md', 'manifest.json', '/spec/raft/models.md'],
    ['docs/generated/spec/raft/models.md', 'Raft.tla', '/source/spec/raft/Raft.tla.html'],
    ['README.md', 'src/raft', '/source/src/raft/index.html'],
    ['docs/reference/cli.md', '#exit-codes', '#exit-codes'],
    ['docs/reference/cli.md', 'https://example.org/a.md', 'https://example.org/a.md'],
  ])(
    'the docs site turns links to repository files into links to its own pages, and keeps other links (in %s, %s gives %s)',
    (document, href, expected) => {
      expect(siteLink(root, document, href).href).toBe(expected);
    },
  );

  it('building the docs site fails on a link to a missing file', () => {
    expect(() => siteLink(root, 'README.md', 'docs/no.md')).toThrow(
      'README.md: docs/no.md is not there',
    );
  });

  it('building the docs site fails on a link to a file that the site does not show', () => {
    expect(() => siteLink(root, 'README.md', 'scripts/site.ts')).toThrow(
      'README.md: scripts/site.ts is not on the site',
    );
  });
});

describe('sourcePage', () => {
  it('the docs site renders a source file as one syntax-highlighted HTML element per line', () => {
    const page = sourcePage('/x/', 'spec/a/A.tla', '(* one\n   two < 3 *)\nInit == "a"\n');
    const lines = [
      ...page.matchAll(/<span id="L(\d+)">.*?<\/a>(.*?)<\/span>(?=<span id|<\/pre>)/g),
    ].map(([, n, text]) => [n, text]);
    expect(lines).toEqual([
      ['1', '<span class="c">(* one</span>'],
      ['2', '<span class="c">   two &lt; 3 *)</span>'],
      ['3', 'Init == <span class="s">&quot;a&quot;</span>'],
    ]);
    expect(page).toContain('<a href="/x/source/spec/a/index.html">a</a>');
  });
});
