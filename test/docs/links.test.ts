/** Every link from one document to another, or to a heading, leads somewhere; links to lines are held by readme-links.test.ts. */
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { anchors, deadLinks, deadLinksOf, markdownFiles } from '../../scripts/site/pages.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const files = markdownFiles(root);

describe('the links of', () => {
  it.each(files)('%s lead somewhere', (path) => {
    expect(deadLinksOf(`${root}/${path}`)).toEqual([]);
  });

  it('all documents', () => {
    expect(files).toEqual(
      expect.arrayContaining(['README.md', 'CHANGELOG.md', 'docs/adr/README.md', 'docs/cli.md', 'spec/raft/README.md']),
    );
    expect(files.some((path) => path.includes('node_modules'))).toBe(false);
  });
});

describe('what is found', () => {
  it('are links to files and headings that are not there', () => {
    const links = '[a](no.md) [b](README.md#no) [c](README.md#questions-and-answers) [d](https://example.org/x) [e](#here)';
    expect(deadLinks(links, `${root}/docs/notes`)).toEqual(['no.md', 'README.md#no', '#here']);
    expect(deadLinks(`${links}\n## Here`, `${root}/docs/notes`)).toEqual(['no.md', 'README.md#no']);
  });

  it('are the anchors that GitHub makes', () => {
    const page = '# One, two: `three`\n## [Four](x.md) & five\n## Same\n## Same\n```sh\n# no heading\n```';
    expect(anchors(page)).toEqual(['one-two-three', 'four--five', 'same', 'same-1']);
  });
});
