/** The ways to a story: its URL, the manual, the site and the command line. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseStoryLink } from '../../../conformance/explorer/api/story.ts';
import { storyLink } from '../../../conformance/explorer/open/subjects.ts';
import { aboutStories } from '../../../conformance/explorer/session/story.ts';
import { siteLink } from '../../../scripts/site/pages.ts';

it('the manual links to every story, and the site turns these into links to its own explorer', () => {
  const links = readFileSync(new URL('../../../docs/stories.md', import.meta.url), 'utf8').match(
    /http:[^)]+/g,
  );
  expect(links?.map((link) => siteLink('.', 'docs/stories.md', link).href)).toEqual(
    aboutStories.map(({ id }) => `/explorer/index.html${storyLink(id, true)}`),
  );
});

it('a URL whose step is outside the story opens the nearest step', () => {
  const frames = ['-1', 'x', '2.5', '99'].map(
    (step) => parseStoryLink(`#story/two-numbers?step=${step}`, aboutStories)?.at,
  );
  expect(frames).toEqual([0, 0, 1, 5]);
});

it('an unknown story is refused with the names of the known ones', () => {
  expect(() => storyLink('three-numbers', true)).toThrow(
    /no story three-numbers; there are: stale-follower, /,
  );
});
