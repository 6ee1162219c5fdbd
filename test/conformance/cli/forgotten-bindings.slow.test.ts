/** No command may pass while a binding of the project never runs. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { packageRoot } from '../../../conformance/runner/index-node.ts';
import { Folder, spec } from './support.ts';

const HELPER = `import { liveBinding } from 'lockstep-consensus/live';
export const make = (protocol, stride) => liveBinding({
  protocol,
  spec: 'Dial.tla',
  create: () => ({ x: 0 }),
  handlers: { Turn(dial) { dial.x = (dial.x + stride) % 4; } },
  read: ({ x }) => ({ x }),
});`;
const MAKE = "import { make } from './helper.js';\n";
const GOOD = `${MAKE}export const good = make('good', 1);\n`;

function project(files: Readonly<Record<string, string>>): Folder {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write({
    ...spec('Dial', "Init == x = 0\nTurn == x' = (x + 1) % 4\nNext == Turn"),
    'package.json': '{ "type": "module" }',
    'helper.js': HELPER,
    ...files,
  });
  mkdirSync(join(folder.path, 'node_modules'));
  symlinkSync(packageRoot(), join(folder.path, 'node_modules', 'lockstep-consensus'));
  return folder;
}

test('a binding that its file does not export is an error', async () => {
  const folder = project({ 'binding.js': `${GOOD}const bad = make('bad', 2);` });
  const { code, err } = await folder.run(['conform']);
  expect(err).toContain('binding.js:3: the binding bad is not exported');
  expect(code).toBe(1);
});

test.each<[string, string, Record<string, string>?]>([
  ['is copied', "const base = make('a', 1);\nexport const b = { ...base, protocol: 'b' };"],
  [
    'is wrapped',
    "const base = make('a', 1);\nexport const b = { ...base, open: (use) => base.open(use) };",
  ],
  ['is exported in a list', "export default ['a', 'b'].map((name) => make(name, 1));"],
  [
    'belongs to an imported module',
    "export { a } from './all.js';",
    { 'all.js': `${MAKE}export const a = make('a', 1);\nexport const b = make('b', 1);` },
  ],
])('a binding needs no export of its own if it %s', async (_, text, files = {}) => {
  const folder = project({ 'binding.js': MAKE + text, ...files });
  expect(await folder.run(['conform', 'binding.js'])).toMatchObject({ code: 0 });
});

test.each([['replay'], ['mutate']])('a plain `%s` runs every file of bindings', async (command) => {
  const folder = project({
    'binding.js': GOOD,
    'second.js': `${MAKE}export const bad = make('bad', 2);`,
  });
  const { code, out } = await folder.run([command]);
  expect(out).toMatch(
    /Bindings +\.\/binding\.js: exit code \d+.*\n +\.\/second\.js: exit code [1-9]/,
  );
  expect(code).not.toBe(0);
});
