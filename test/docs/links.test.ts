/** Checks links to documents and headings. readme-links.test.ts checks links to lines of code. */
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { anchors, deadLinks, deadLinksOf, markdownFiles } from '../../scripts/site/pages.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const files = markdownFiles(root);

describe('links in the documents', () => {
  it.each(files)('the Markdown file %s has no broken links', (path) => {
    expect(deadLinksOf(`${root}/${path}`)).toEqual([]);
  });

  it('the link check includes the README, docs/ and spec/, but not node_modules', () => {
    expect(files).toEqual(
      expect.arrayContaining(['README.md', 'CHANGELOG.md', 'docs/adr/README.md', 'docs/cli.md', 'spec/raft/README.md']),
    );
    expect(files.some((path) => path.includes('node_modules'))).toBe(false);
  });
});

describe('the link checker', () => {
  it('the link check reports links to missing files and headings', () => {
    const links = '[a](no.md) [b](README.md#no) [c](README.md#questions-and-answers) [d](https://example.org/x) [e](#here)';
    expect(deadLinks(links, `${root}/docs/notes`)).toEqual(['no.md', 'README.md#no', '#here']);
    expect(deadLinks(`${links}\n## Here`, `${root}/docs/notes`)).toEqual(['no.md', 'README.md#no']);
  });

  it('the link check derives heading anchors as GitHub does', () => {
    const page = '# One, two: `three`\n## [Four](x.md) & five\n## Same\n## Same\n```sh\n# no heading\n```';
    expect(anchors(page)).toEqual(['one-two-three', 'four--five', 'same', 'same-1']);
  });
});
