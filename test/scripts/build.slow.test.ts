/**
 * The build strips types without checking them, so the type checker must see every module. Bundling
 * must not change how modules behave.
 */

import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, posix, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import ts from 'typescript';
import { afterAll, describe, expect, it } from 'vitest';
import {
  bundle,
  declarations,
  loadedWith,
  mainModule,
  readSources,
} from '../../scripts/build/bundle.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** The files that the compiler reads for a project. */
function readFor(folder: string): readonly string[] {
  const host: ts.ParseConfigFileHost = {
    ...ts.sys,
    onUnRecoverableConfigFileDiagnostic: ({ messageText }) => {
      throw new Error(ts.flattenDiagnosticMessageText(messageText, '\n'));
    },
  };
  return (
    ts.getParsedCommandLineOfConfigFile(join(folder, 'tsconfig.json'), {}, host)?.fileNames ?? []
  );
}

/** The page is built separately, and the templates are shipped as source. */
const APART: readonly string[] = [join('explorer', 'page'), join('workflows', 'init', 'templates')];

it.each([
  ['src', ['src', 'src/node']],
  ['conformance', ['conformance', 'conformance/checker']],
] as const)('type checking covers every source file in %s', (part, projects) => {
  const folder = join(root, part);
  const read = projects.flatMap((project) => readFor(join(root, project)));
  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name.endsWith('.ts'))
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((file) => !APART.some((name) => file.startsWith(join(folder, name) + sep)));
  expect(read.length).toBeGreaterThan(10);
  expect(files.filter((file) => !read.includes(file))).toEqual([]);
});

it("when the build traces a file's imports, it follows a re-exported name to its defining module and skips the re-exporting one", () => {
  const modules = new Map([
    [
      'a/main.ts',
      "import { type All, one as first } from './door.ts';\nimport type { Two } from './two.ts';\n",
    ],
    ['a/door.ts', "export { one } from './deep/one.ts';\nexport { two } from './two.ts';\n"],
    ['a/deep/one.ts', "import { three } from '../three.ts';\n"],
  ]);
  expect([...loadedWith(modules, 'a/main.ts')]).toEqual([
    'a/main.ts',
    'a/deep/one.ts',
    'a/three.ts',
  ]);
});

it('the built entry point is small, and the server command does not load the model checker', async () => {
  const files = await bundle(root, readSources(root));
  const imported = (name: string): readonly string[] =>
    [...String(files.get(name)).matchAll(/^(?:import|export) (?:.* from )?"([^"]+)";$/gm)].map(
      ([, from = '']) => from,
    );
  // The entry point is one file, which loads the command only when it runs in the main thread.
  const main = await mainModule(root);
  expect(
    [...main.matchAll(/(?:from |import\()"([^"]+)"/g)]
      .map(([, from]) => from)
      .filter((from) => !from?.startsWith('node:')),
  ).toEqual(['./run.js']);
  expect(main.length).toBeLessThan(30_000);
  // A server must not load the model checker.
  const loaded = new Set(['conformance/cli/run.js', 'chunks/node.js']);
  for (const name of loaded)
    for (const from of imported(name))
      if (from.startsWith('.')) loaded.add(posix.join(posix.dirname(name), from));
  expect(loaded).toContain('chunks/command.js');
  expect(
    [...loaded].filter((name) => String(files.get(name)).includes('LockstepServer')),
  ).toHaveLength(1);
  expect(loaded).not.toContain('chunks/engine.js');
  expect(String(files.get('chunks/engine.js')).length).toBeGreaterThan(100_000);
});

describe('a small package', () => {
  const place = mkdtempSync(join(tmpdir(), 'lockstep-build-'));
  afterAll(() => rmSync(place, { recursive: true, force: true }));

  const write = (folder: string, files: Iterable<readonly [string, string | Uint8Array]>): void => {
    for (const [name, content] of files) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), content);
    }
  };
  write(place, [
    [
      'package.json',
      JSON.stringify({
        type: 'module',
        dependencies: {},
        exports: { './one': { default: './dist/src/one.js' } },
      }),
    ],
    [
      'src/one.ts',
      "export { Shared } from './deep/shared.ts';\nexport type { Told } from './told.ts';\n",
    ],
    ['src/told.ts', 'export interface Told { readonly a: number }\n'],
    [
      'src/deep/shared.ts',
      "export class Shared {}\nexport const thread: string = new URL('./thread.ts', import.meta.url).href;\nexport const page: string = new URL('./page.css', import.meta.url).href;\n",
    ],
    ['src/deep/page.css', 'p {}'],
    ['src/deep/thread.ts', "export { Shared, page, thread } from './shared.ts';\n"],
    ['conformance/cli/run.ts', "export { Shared } from '../../src/deep/shared.ts';\n"],
  ]);

  it('three bundled entry points that import the same class share a single copy of it', async () => {
    const files = await bundle(place, readSources(place));
    write(join(place, 'dist'), files);
    const load = (name: string): Promise<Readonly<Record<string, unknown>>> =>
      import(pathToFileURL(join(place, 'dist', name)).href);
    const one = await load('src/one.js');
    const command = await load('conformance/cli/run.js');
    const thread = await load('src/deep/thread.js');
    expect(one.Shared).toBeTypeOf('function');
    expect(command.Shared).toBe(one.Shared);
    expect(thread.Shared).toBe(one.Shared);
    const beside = (name: string): string => pathToFileURL(join(place, 'dist/src/deep', name)).href;
    expect([thread.thread, thread.page]).toEqual([beside('thread.ts'), beside('page.css')]);
    expect(files.has('src/deep/page.css')).toBe(true);
  });

  it("the build emits .d.ts files only for modules that the package's exports reach", () => {
    expect([...declarations(readSources(place)).keys()].sort()).toEqual([
      'src/deep/shared.d.ts',
      'src/one.d.ts',
      'src/told.d.ts',
    ]);
  });
});
