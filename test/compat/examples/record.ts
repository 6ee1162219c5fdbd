/**
 * Records the projects that a release's `init` writes, and the examples of its manual. Run it on a
 * built clone of that release:
 *
 *     node --import tsx test/compat/examples/record.ts CLONE | gzip -9n > test/compat/examples/RELEASE.gz
 */
import { resolve } from 'node:path';
import { markdownFiles } from '../../../scripts/site/pages.ts';
import { Clone } from './clone.ts';
import type { Recorded } from './example.ts';
import { API, apiOf } from './record-api.ts';
import { pageOf } from './record-manual.ts';
import { templatesOf } from './record-templates.ts';
import { TUTORIAL, tutorialsOf } from './record-tutorial.ts';

const clone = new Clone(resolve(process.argv[2] ?? '.'));
const templates = templatesOf(clone);
const projects = templates.flatMap(({ examples }) => examples);
const pages = markdownFiles(clone.root).map((path): Recorded => {
  if (path === TUTORIAL) return { examples: tutorialsOf(clone), applications: [], leftOut: [] };
  return path === API ? apiOf(clone) : pageOf(clone, path, projects);
});
const parts = [...templates, ...pages];
const recorded: Recorded = {
  examples: parts.flatMap(({ examples }) => examples),
  applications: parts.flatMap(({ applications }) => applications),
  leftOut: parts.flatMap(({ leftOut }) => leftOut),
};
console.log(JSON.stringify(recorded));
