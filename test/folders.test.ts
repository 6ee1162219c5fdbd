/**
 * The layout that docs/architecture.md describes. dependency-cruiser checks imports between files;
 * this checks whole folders.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { expect, it } from 'vitest';

const root = fileURLToPath(new URL('..', import.meta.url));

/** The pairs of folders that import each other. A folder and its subfolder count as two folders. */
function mutualImports(files: ReadonlyMap<string, string>): readonly string[] {
  const edges = new Map<string, string>();
  for (const [path, text] of files) {
    for (const { fileName } of ts.preProcessFile(text).importedFiles) {
      if (fileName.startsWith('.'))
        edges.set(
          `${dirname(path)} ${dirname(join(dirname(path), fileName))}`,
          `${path} imports ${fileName}`,
        );
    }
  }
  return [...edges].flatMap(([edge, example]) => {
    const [from = '', to = ''] = edge.split(' ');
    const back = edges.get(`${to} ${from}`);
    return from < to && back !== undefined ? [`${example}, and ${back}`] : [];
  });
}

it('the import cycle check finds two folders that import each other through different files', () => {
  const files = new Map([
    ['a/one.ts', "import { x } from './b/two.ts';\nimport './four.ts';"],
    ['a/b/three.ts', "export type { Y } from '../four.ts';"],
    ['c/five.ts', "import '../a/one.ts';"],
  ]);
  expect(mutualImports(files)).toEqual([
    'a/one.ts imports ./b/two.ts, and a/b/three.ts imports ../four.ts',
  ]);
});

it('no two folders import each other', () => {
  const paths = ['src', 'conformance', 'scripts']
    .flatMap((top) => readdirSync(join(root, top), { recursive: true, withFileTypes: true }))
    .filter((entry) => /\.tsx?$/.test(entry.name))
    .map((entry) => relative(root, join(entry.parentPath, entry.name)))
    // An entry point lists all subfolders, and none of them imports it.
    .filter((path) => !/^conformance\/\w+\/index(-node)?\.ts$/.test(path));
  expect(paths).toContain('src/core/index.ts');
  expect(
    mutualImports(new Map(paths.map((path) => [path, readFileSync(join(root, path), 'utf8')]))),
  ).toEqual([]);
});

it('conformance/ and its tests have exactly the folders that the architecture page lists', () => {
  const page = readFileSync(join(root, 'docs/architecture.md'), 'utf8');
  const listed = [...page.matchAll(/^\d+\. \*\*`(\w+)\/`/gm)].map(([, name]) => name).sort();
  for (const parent of ['conformance', 'test/conformance']) {
    const folders = readdirSync(join(root, parent), { withFileTypes: true }).filter((entry) =>
      entry.isDirectory(),
    );
    expect(folders.map(({ name }) => name).sort()).toEqual(listed);
  }
});

const FEATURES = {
  raft: ['members', 'snapshots', 'reads', 'leases'],
  'pull-raft': ['members', 'snapshots', 'reads'],
  'multi-paxos': ['members', 'snapshots', 'reads'],
};

it.each(Object.entries(FEATURES))(
  'each feature of protocol %s has a page or a section in spec/ and matching source and test files',
  (protocol, features) => {
    const readme = readFileSync(join(root, 'spec', protocol, 'README.md'), 'utf8').toLowerCase();
    const pages = features
      .filter((feature) => !readme.includes(`\n## ${feature}\n`))
      .map((feature) => `spec/${protocol}/${feature}.md`);
    const code = features
      .map((feature) => `${protocol}/${feature}`)
      .flatMap((name) => [`src/${name}.ts`, `test/src/${name}.test.ts`]);
    expect([...pages, ...code].filter((path) => !existsSync(join(root, path)))).toEqual([]);
  },
);
