/** Checks links to documents and headings. readme-links.test.ts checks links to lines of code. */
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { anchors, deadLinks, deadLinksOf, markdownFiles } from '../../scripts/site/pages.ts';
import { deadReferences } from '../../scripts/site/shipped.ts';
import { Folder } from '../conformance/cli/support.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const files = markdownFiles(root);

describe('links in the documents', () => {
  it.each(files)('the Markdown file %s has no broken links', (path) => {
    expect(deadLinksOf(`${root}/${path}`)).toEqual([]);
  });

  it('every test, script and tool source that a page names by its path exists', () => {
    const named = files.flatMap(
      (path) =>
        readFileSync(`${root}/${path}`, 'utf8').match(
          /(?<=`)(?:conformance|scripts|test\/[\w-]+)\/[\w./-]+(?=`)/g,
        ) ?? [],
    );
    expect(named).not.toEqual([]);
    expect(
      named.filter((path) => !path.includes('PROTOCOL') && !existsSync(`${root}/${path}`)),
    ).toEqual([]);
  });

  it('the link check includes the README, docs/ and spec/, but not node_modules', () => {
    expect(files).toEqual(
      expect.arrayContaining([
        'README.md',
        'CHANGELOG.md',
        'docs/design/checker.md',
        'docs/reference/cli.md',
        'spec/raft/README.md',
      ]),
    );
    expect(files.some((path) => path.includes('node_modules'))).toBe(false);
  });
});

describe('the link checker', () => {
  it('the link check reports links to missing files and headings', () => {
    const links =
      '[a](no.md) [b](questions.md#no) [c](questions.md#why-majorities) [d](https://example.org/x) [e](#here)';
    expect(deadLinks(links, `${root}/docs`)).toEqual(['no.md', 'questions.md#no', '#here']);
    expect(deadLinks(`${links}\n## Here`, `${root}/docs`)).toEqual(['no.md', 'questions.md#no']);
  });

  it('the check of an installed package reports dead links and pictures in any folder, and missing pages that messages name', (ctx) => {
    const folder = new Folder();
    ctx.onTestFinished(() => folder.remove());
    folder.write({
      'docs/a.md':
        '# Here\n[a](#here) [b](../test/b.ts "title") [![c](c.png)](a.md) <img src="d.png">\n\n[e]: e.md',
      'templates/README.md': '[a](../docs/a.md#gone)',
      'dist/main.js': JSON.stringify([
        'See docs/f.md.',
        'see "Here" in docs/a.md',
        'see "Gone" in docs/a.md',
      ]),
    });
    expect(deadReferences(folder.path)).toEqual([
      'dist/main.js: "Gone" in docs/a.md',
      'dist/main.js: docs/f.md',
      ...['../test/b.ts', 'c.png', 'd.png', 'e.md'].map((target) => `docs/a.md: ${target}`),
      'templates/README.md: ../docs/a.md#gone',
    ]);
  });

  it('the link check derives heading anchors as GitHub does', () => {
    const page =
      '# One, two: `three`\n## [Four](x.md) & five\n## Same\n## Same\n```sh\n# no heading\n```';
    expect(anchors(page)).toEqual(['one-two-three', 'four--five', 'same', 'same-1']);
  });
});
