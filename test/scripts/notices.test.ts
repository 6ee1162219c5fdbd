/** The notice file lists what a real bundler includes from a small project. */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { afterEach, beforeEach, expect, it } from 'vitest';
import {
  NOTICE_FILE,
  noticesOf,
  recordModules,
  writeNotices,
} from '../../scripts/build/notices.ts';
import { Folder } from '../conformance/cli/support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

function install(path: string, version: string, code = 'export const f = () => Date.now();') {
  const name = path.split('node_modules/').at(-1);
  folder.write({
    [`node_modules/${path}/package.json`]: JSON.stringify({ name, version, license: 'ISC' }),
    [`node_modules/${path}/index.js`]: code,
    [`node_modules/${path}/LICENSE.md`]: `Terms of ${name} ${version}`,
  });
}

/** Bundles the code as one part, and returns the list at the start of the notice file. */
async function listedAfter(part: 'program' | 'explorer', code: string) {
  const root = realpathSync(folder.path);
  folder.write({ 'main.js': code });
  const included = new Set<string>();
  const build = await rolldown({
    input: join(root, 'main.js'),
    plugins: [recordModules(included)],
  });
  await build.generate();
  await build.close();
  await writeNotices(root, part, noticesOf(root, included));
  return folder.read(`dist/${NOTICE_FILE}`).match(/(?<=^- ).*/gm);
}

it('lists indirect packages and each version of a package, but no unused package', async () => {
  install('@scope/a', '1', "import { f } from 'b'; export const g = () => f();");
  install('@scope/a/node_modules/b', '2');
  install('b', '3');
  install('unused', '4');
  const code = "export { g } from '@scope/a'; export { f } from 'b'; import 'unused';";
  expect(await listedAfter('program', code)).toEqual([
    '@scope/a, version 1 (ISC)',
    'b, version 2 (ISC)',
    'b, version 3 (ISC)',
  ]);
  expect(folder.read(`dist/${NOTICE_FILE}`)).toContain('b, version 2 (ISC)\n\nTerms of b 2\n');
});

it("a build replaces its own entries, and keeps the other part's entries", async () => {
  for (const name of ['old', 'new', 'page']) install(name, '1');
  await listedAfter('program', "export { f } from 'old';");
  await listedAfter('explorer', "export { f } from 'page';");
  expect(await listedAfter('program', "export { f } from 'new';")).toEqual([
    'new, version 1 (ISC)',
    'page, version 1 (ISC)',
  ]);
});

it.each([
  ['name', { 'node_modules/a/package.json': '{ "name": "a", "version": "1" }' }],
  ['text', { 'node_modules/a/LICENSE.md': '' }],
])('a bundled package without the %s of its licence fails the build', async (_, files) => {
  install('a', '1');
  folder.write(files);
  await expect(listedAfter('program', "export { f } from 'a';")).rejects.toThrow('a is bundled');
});

it("a clone in a project's node_modules does not list itself", () => {
  install('clone', '1');
  const root = join(folder.path, 'node_modules/clone');
  expect(noticesOf(root, [join(root, 'index.js')])).toEqual([]);
});
